//! What follows from guests that need each other: needed guests are started and their hosts woken,
//! and no request interrupts one before those that need it have stopped.
//!
//! A needed guest gives its host a reason to be on only until the guest runs. From then on it
//! blocks the host's sleep instead, so that no other guests are brought there.

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_messages::coded;
use spot_model::request::{Migration, Move, Request};
use spot_model::{HostName, Vmid};

use super::due::is_due_to_start;
use super::servers;
use super::stopping::shutdown;
use crate::facts::backups::backup_needs::{possible_servers, servers_for};
use crate::facts::input::graph::User;
use crate::facts::input::storage_servers::Server;
use crate::facts::leases::for_guest;
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::pause_against;
use crate::facts::windows::timed;
use crate::facts::{Guest, blocked};
use crate::plan::constraints::inhibit::backups::waits_for_next_run;
use crate::plan::constraints::inhibit::must_go_off;
use crate::plan::constraints::needed::{
    Interruption, active_users, is_unneeded, nothing_goes_first,
};
use crate::plan::constraints::needs::{
    LeftStopped, fault_of_needs, first_left_stopped, is_batch_work, is_running, left_stopped,
    why_not_woken,
};
use crate::plan::constraints::shutdown::yields;
use crate::plan::context::{PlanContext, PlanDraft, PlannedMove, StageOutput};
use crate::reasons::schedule::SERVERS_START_AHEAD;
use crate::reasons::{Reason, ReasonSource, storage};

/// Notes the guests that are started for others, and gives their hosts a reason to be on. Those
/// hosts may start further guests with needs, so this is repeated until nothing is new.
pub fn start_needed(draft: &mut PlanDraft<'_>) -> StageOutput {
    let users: Vec<_> = draft.graph.all_users().filter_map(|vmid| draft.guest(vmid)).collect();

    let for_backups = needed_for_backups(&draft.context());
    if !for_backups.is_empty() {
        draft.needs.to_start.extend(for_backups);
        servers::add_reasons(draft);
    }

    let mut needed_hosts = BTreeSet::new();
    loop {
        let known = (needed_hosts.len(), draft.needs.to_start.len());
        let mut reasons = start_for_mounts(draft);
        reasons.extend(start_for_guests(draft, &users));

        for (host, reason) in reasons {
            if needed_hosts.insert(host.clone()) {
                draft.add_reason(&host, reason);
            }
        }
        if known == (needed_hosts.len(), draft.needs.to_start.len()) {
            return report(&draft.context(), &users);
        }
        servers::add_reasons(draft);
    }
}

/// Notes the guests that are started for these `users`, and returns the reasons of their hosts.
fn start_for_guests(draft: &mut PlanDraft<'_>, users: &[Guest<'_>]) -> Vec<(HostName, Reason)> {
    let mut reasons = Vec::new();
    for user in users {
        let ctx = &draft.context();
        if !is_active(ctx, *user) {
            continue;
        }

        let keeps_needs_running = !is_batch_work(ctx, *user);
        let stopped = stopped_needs(ctx, *user);
        reasons.extend(stopped.iter().filter_map(|needed| reason_for_host(ctx, *needed, *user)));

        let stopped: Vec<_> = stopped.iter().map(|needed| needed.vmid).collect();
        if keeps_needs_running {
            draft.needs.about_to_start.extend(&stopped);
            if !is_running(&draft.context(), *user) {
                draft.needs.about_to_start.insert(user.vmid);
            }
        }
        draft.needs.to_start.extend(stopped);
    }
    reasons
}

/// Notes the guests that are started because another host mounts their shares or repeats a backup,
/// and returns the reasons of their hosts.
fn start_for_mounts(draft: &mut PlanDraft<'_>) -> Vec<(HostName, Reason)> {
    let ctx = &draft.context();
    let mut reasons = Vec::new();
    let mut servers = Vec::new();
    for server in ctx.graph.serving_guests().into_iter().filter_map(|vmid| ctx.guest(vmid)) {
        let host = &server.host;
        if !server.record.should_run() || !may_start_as_server(ctx, server) {
            continue;
        }

        let edges = ctx.graph.edges_to(&Server::Guest(server.vmid));
        for mount in edges.filter(|edge| edge.user == User::Host) {
            let user = &mount.from;
            let Some(since) = storage::wanted_since(ctx, user, ctx.reasons(user)) else { continue };
            if pause_against(ctx, host, Wish::demand(since)).is_none() {
                let text = storage::need_of_host(mount);
                reasons.push((host.clone(), Reason::new(ReasonSource::NeededGuest, text, since)));
                servers.push(server.vmid);
            }
        }
    }

    draft.needs.to_start.extend(servers);
    reasons
}

/// The stopped servers of a job that is about to run on their host, whatever that host is on for.
fn needed_for_backups(ctx: &PlanContext<'_>) -> Vec<Vmid> {
    let mut needed = Vec::new();
    for job in ctx.ledger.backups.jobs.iter().filter(|job| job.enabled) {
        let Some(at) = job.next_run else { continue };
        let hosts = ctx.policy.hosts().keys().filter(|host| waits_for_next_run(ctx, host, job));
        for host in hosts {
            let servers = servers_for(ctx, job).into_iter().chain(possible_servers(ctx, job, host));
            let due = servers
                .filter(|server| server.host == *host && ctx.should_run(*server))
                .filter(|server| may_start_as_server(ctx, *server))
                .filter(|_| ctx.set_timer(at - SERVERS_START_AHEAD).has_expired());
            needed.extend(due.map(|server| server.vmid));
        }
    }
    needed
}

/// Whether a server is stopped, and nothing keeps it from being started for a mount or a backup.
fn may_start_as_server(ctx: &PlanContext<'_>, server: Guest<'_>) -> bool {
    let host = &server.host;
    // Mounts do not hold up such a power-off, so they must not undo it either.
    let is_sent_off = ctx.seen.is_member(host) && must_go_off(ctx, host);
    !is_running(ctx, server)
        && timed::why_stopped_by_signal(ctx, server).is_none()
        && !ctx.left_alone(host)
        && !ctx.drained_by_command(host)
        && !is_sent_off
        && outage::against_use(ctx, host, Some(server)).is_none()
}

/// Whether a guest runs and goes on running, or is to be started.
fn is_active(ctx: &PlanContext<'_>, user: Guest<'_>) -> bool {
    if is_running(ctx, user) {
        return !is_about_to_stop(ctx, user);
    }
    // Nothing is started or kept running for a guest that cannot start anyway.
    is_due_to_start(ctx, user)
        && fault_of_needs(ctx, user).is_none()
        && first_left_stopped(ctx, user).is_none()
}

/// Whether a running guest stops with its host, or because a policy wants it down.
fn is_about_to_stop(ctx: &PlanContext<'_>, user: Guest<'_>) -> bool {
    let host = &user.host;
    let goes_with_host =
        !ctx.wanted(host) && ctx.ledger.has_begun_power_off(host) && user.may_sleep_with_host();
    let is_due_to_stop =
        timed::why_down(ctx, user).is_some() && active_users(ctx, user.vmid).next().is_none();
    goes_with_host || is_due_to_stop
}

/// The guests that `user` needs, itself or through others, which do not run and may be started.
fn stopped_needs<'a>(ctx: &PlanContext<'a>, user: Guest<'_>) -> Vec<Guest<'a>> {
    ctx.graph
        .all_needs_of(user.vmid)
        .filter_map(|vmid| ctx.guest(vmid))
        .filter(|needed| !is_running(ctx, *needed) || needed.status.is_suspended())
        .filter(|needed| {
            fault_of_needs(ctx, *needed).is_none() && left_stopped(ctx, *needed, user).is_none()
        })
        .collect()
}

fn reason_for_host(
    ctx: &PlanContext<'_>,
    needed: Guest<'_>,
    user: Guest<'_>,
) -> Option<(HostName, Reason)> {
    // A host that goes to sleep with both of them is not kept on to start one of them first.
    let sleeps_with_it = user.host == needed.host && user.may_sleep_with_host();
    if sleeps_with_it || why_not_woken(ctx, needed, user).is_some() {
        return None;
    }

    let text = coded!(REASONS, "needed_guest", guest = needed.vmid, user = user.vmid);
    let reason = Reason::new(ReasonSource::NeededGuest, text, needed_since(ctx, user));
    Some((needed.host.clone(), reason))
}

/// Since when `user` has been running or wanted. A wake that failed is tried again at once only for
/// a newer reason.
fn needed_since(ctx: &PlanContext<'_>, user: Guest<'_>) -> Timestamp {
    let leased = for_guest(ctx, user.vmid).map(|lease| lease.since).max();
    let brought = ctx
        .reasons(&user.host)
        .iter()
        .filter(|reason| reason.brings(user.vmid))
        .map(|reason| reason.since.min(ctx.now))
        .min();
    let last_event = user.record.last_event_at();
    leased.max(brought).max(last_event).or(ctx.ledger.started).unwrap_or(ctx.now)
}

/// Reports circles of needs, names that fit no guest, and guests that run without one that they
/// need.
fn report(ctx: &PlanContext<'_>, users: &[Guest<'_>]) -> StageOutput {
    if !ctx.seen.is_complete() {
        return StageOutput::default();
    }

    let unknown = ctx.graph.unknown_needs().keys().filter_map(|vmid| ctx.guest(*vmid));
    let faults = users.iter().copied().chain(unknown).filter_map(|user| fault_of_needs(ctx, user));
    let deprived = users
        .iter()
        .filter(|user| is_running(ctx, **user) && is_active(ctx, **user))
        .filter(|user| !is_batch_work(ctx, **user))
        .filter_map(|user| {
            let LeftStopped { why, remedy } = first_left_stopped(ctx, *user)?;
            Some(blocked!("runs_without", guest = user.vmid, why).host(&user.host).remedy(remedy))
        });

    // `and` drops the duplicates.
    StageOutput::default().and(faults.chain(deprived).collect())
}

/// Removes every planned request that would interrupt a guest on which anything still depends.
/// Batch work that needs such a guest is shut down, so that the request can follow in a later turn.
pub fn stop_users_first(ctx: &PlanContext<'_>, moves: &mut Vec<PlannedMove>) {
    let mut yielding = Vec::new();
    for planned in moves.iter_mut() {
        let is_drain = matches!(planned.purpose, Move::Drain(_));
        let interruption = if is_drain { Interruption::Drain } else { Interruption::Shutdown };
        planned.requests.retain(|request| {
            let Some(guest) = interrupted_guest(request).and_then(|vmid| ctx.guest(vmid)) else {
                return true;
            };
            add_yielding_users(ctx, guest, &mut yielding);
            is_unneeded(ctx, guest, interruption, &nothing_goes_first).is_ok()
        });
    }

    for (user, needed) in yielding {
        plan_stop_of_batch_work(ctx, moves, user, needed);
    }
}

/// Adds the shutdown of `user`, batch work that needs the guest `needed`, unless `moves` deal with
/// `user` already.
fn plan_stop_of_batch_work(
    ctx: &PlanContext<'_>,
    moves: &mut Vec<PlannedMove>,
    user: Guest<'_>,
    needed: Vmid,
) {
    let purpose = Move::Stop(user.vmid, user.host.clone());
    let has_move = moves.iter().any(|planned| planned.purpose == purpose);
    let has_request = moves
        .iter()
        .flat_map(|planned| &planned.requests)
        .any(|request| request.guest() == Some(user.vmid));
    if has_move || has_request {
        return;
    }

    let may_stop_now = !ctx.ledger.has_request_for(user.vmid)
        && is_unneeded(ctx, user, Interruption::Shutdown, &nothing_goes_first).is_ok();
    let requests = if may_stop_now { vec![shutdown(ctx, user)] } else { Vec::new() };
    let because =
        format!("it is preemptible, and needs guest {needed}, which spot is about to stop");
    moves.push(PlannedMove { purpose, because, requests });
}

fn interrupted_guest(request: &Request) -> Option<Vmid> {
    let restarts = matches!(request, Request::Migrate { how: Migration::Restart, .. });
    if restarts || request.stops_guest() { request.guest() } else { None }
}

/// Collects the batch work that needs `needed`, itself or through other batch work.
fn add_yielding_users<'a>(
    ctx: &PlanContext<'a>,
    needed: Guest<'_>,
    yielding: &mut Vec<(Guest<'a>, Vmid)>,
) {
    for user in active_users(ctx, needed.vmid).filter(|user| yields(ctx, *user)) {
        if yielding.iter().all(|(known, _)| known.vmid != user.vmid) {
            yielding.push((user, needed.vmid));
            add_yielding_users(ctx, user, yielding);
        }
    }
}
