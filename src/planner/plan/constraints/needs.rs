//! Whether the guests and hosts that a guest needs are ready for it, and why one of them is not started.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, Text, list, phrase, text};
use spot_model::{HostName, Question, TaskKind};
use spot_policy::Condition;

use super::needed::is_being_stopped;
use super::rules::{guest_waits_block, recent_failure, until_undrained};
use crate::facts::guests::originals::original_of;
use crate::facts::input::graph::UnknownNeed;
use crate::facts::leases::for_guest;
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::pause_against;
use crate::facts::storages::served_by_guest;
use crate::facts::windows::timed;
use crate::facts::{Blocked, Blocker, Facts, Guest, Nuance, PlanResult, blocked};
use crate::ledger::{AttemptKind, GuestState, LeaseOrigin};
use crate::plan::context::PlanContext;
use crate::plan::state::HostState;

/// The owner is told of a needed guest that is not ready this long after its start.
pub const READY_TIMEOUT: Duration = Duration::from_mins(10);
/// Until that timeout, the readiness of the needed guest is checked this often.
pub const READINESS_CHECKED_EVERY: Duration = Duration::from_secs(5);
/// A configuration that could not be read is asked for again after this time.
const CONFIGURATION_RETRIED_AFTER: Duration = Duration::from_secs(15);

/// Why `spot` does not start a needed guest, as a clause about its user, and what would help.
pub struct LeftStopped {
    pub why: String,
    pub remedy: Text,
}

/// Whether everything that `user` needs runs and is ready.
pub fn are_ready(ctx: &PlanContext<'_>, user: Guest<'_>) -> PlanResult {
    if let Some(fault) = fault_of_needs(ctx, user) {
        return fault.lasting();
    }
    if let Some(LeftStopped { why, remedy }) = first_left_stopped(ctx, user) {
        return guest_waits_block(user.vmid, &user.host, why).remedy(remedy).temporary();
    }

    ctx.graph
        .needs_of(user.vmid)
        .filter_map(|vmid| ctx.guest(vmid))
        .try_for_each(|needed| is_ready(ctx, needed, user))?;
    ctx.graph.hosts_needed_by(user.vmid).try_for_each(|needed| is_on(ctx, needed, user))?;
    possible_servers_are_ready(ctx, user)
}

/// Whether a host or machine in the `needs` of `user` is on, and is not about to go off.
fn is_on(ctx: &PlanContext<'_>, needed: &HostName, user: Guest<'_>) -> PlanResult {
    let record = ctx.ledger.host(needed);
    if ctx.state(needed).serves() && !record.prepares_sleep() {
        return Ok(());
    }

    let block = guest_waits_block(user.vmid, &user.host, phrase!(CAUSES, "needs/host", needed));
    match record.drained() {
        Some(_) => until_undrained(block, needed),
        None => block.remedy(text!(CAUSES, "remedy/why", host = needed)),
    }
    .temporary()
}

/// A guest whose configuration cannot be read waits for every guest that it may need.
fn possible_servers_are_ready(ctx: &PlanContext<'_>, user: Guest<'_>) -> PlanResult {
    let configuration = Question::Guest(user.vmid);
    if ctx.seen.answers.get(&configuration).is_none_or(|read| read.answer.is_ok()) {
        return Ok(());
    }

    let Some(server) = ctx
        .graph
        .edges_of(user.vmid)
        .filter(|edge| !edge.is_certain)
        .filter_map(|edge| ctx.guest(edge.serving_guest()?))
        .find(|server| is_ready(ctx, *server, user).is_err())
    else {
        return Ok(());
    };

    ctx.ask_every(configuration, CONFIGURATION_RETRIED_AFTER);
    let why = format!("its configuration cannot be read, and it may need guest {}", server.vmid);
    guest_waits_block(user.vmid, &user.host, why).temporary()
}

/// What is wrong with the `needs` of `user`, if anything: they form a circle, or name a guest that
/// does not exist or is ambiguous.
pub fn fault_of_needs(facts: &Facts<'_>, user: Guest<'_>) -> Option<Blocked> {
    let guest = user.vmid;
    let host = &user.host;
    if facts.graph.is_in_circle(guest) {
        let guests = list(facts.graph.circle_of(guest));
        return Some(blocked!("needs_circle", guests).guest(guest).host(host));
    }

    let UnknownNeed { needed, candidates } = facts.graph.unknown_needs().get(&guest)?;
    let fault = if !candidates.is_empty() {
        blocked!("needs_unknown/ambiguous", guest, needed, guests = list(candidates))
    } else {
        blocked!("needs_unknown", guest, needed)
    };
    Some(fault.host(host))
}

/// Whether a guest is known to run, and not only for its backup.
pub fn is_running(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    ctx.seen.is_member(&guest.host) && guest.record.runs().is_some()
}

/// Whether a guest runs only as batch work, which nobody has asked for.
pub fn is_batch_work(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.preemptible() && !ctx.asked_for(guest.vmid) && !ctx.needs.to_start.contains(&guest.vmid)
}

/// The first guest that `user` needs, itself or through others, and that `spot` leaves stopped.
pub fn first_left_stopped(ctx: &PlanContext<'_>, user: Guest<'_>) -> Option<LeftStopped> {
    ctx.graph.all_needs_of(user.vmid).find_map(|vmid| left_stopped(ctx, ctx.guest(vmid)?, user))
}

/// Why `spot` does not start `needed` for `user`, or does not keep it running for it.
pub fn left_stopped(
    ctx: &PlanContext<'_>,
    needed: Guest<'_>,
    user: Guest<'_>,
) -> Option<LeftStopped> {
    let vmid = needed.vmid;
    let host = &needed.host;
    let start_it = phrase!(CAUSES, "remedy/up_guest", vmid).into();
    if ctx.needs.to_start.contains(&vmid) {
        return None;
    }

    // A preemptible `user` does not keep `needed` running, so every cause to stop `needed` counts.
    // For other users only a `rest_when` counts, and not even that while both guests already run.
    let kept_down = if is_batch_work(ctx, user) {
        timed::why_down(ctx, needed)
    } else if is_running(ctx, user) && is_running(ctx, needed) {
        None
    } else {
        timed::why_stopped_by_signal(ctx, needed)
    };
    if let Some(because) = kept_down {
        let why = format!("it needs guest {vmid}, which is to be stopped: {because}");
        return Some(LeftStopped { why, remedy: start_it });
    }

    if is_running(ctx, needed) || needed.phase.is_running() {
        return None;
    }

    if was_stopped_manually(ctx, needed, user) {
        return Some(LeftStopped {
            why: phrase!(CAUSES, "needs/stopped", needed = vmid),
            remedy: start_it,
        });
    }
    if original_of(ctx, needed).is_some() {
        return Some(LeftStopped {
            why: format!("it needs guest {vmid}, which looks like a copy of another guest"),
            remedy: start_it,
        });
    }

    let state = unavailable_host(ctx, needed, user)?;
    let why = format!("it needs guest {vmid} on {host}, which {state}");
    Some(LeftStopped { why, remedy: text!(CAUSES, "remedy/why", host) })
}

/// A guest that a person stopped stays off, unless `spot up` has asked for it or its user since.
pub(super) fn was_stopped_manually(facts: &Facts<'_>, needed: Guest<'_>, user: Guest<'_>) -> bool {
    let stopped = needed.record.last.as_ref().filter(|last| last.what == GuestState::Off);
    let by_command = for_guest(facts, user.vmid).filter(|lease| {
        matches!(lease.origin, LeaseOrigin::Requested | LeaseOrigin::RequestedWithoutLength)
    });
    let last_request =
        by_command.chain(for_guest(facts, needed.vmid)).map(|lease| lease.since).max();
    stopped.is_some_and(|stop| last_request.is_none_or(|at| at < stop.at))
        && !timed::should_run(facts, needed)
}

/// Why no guest is started for `user` on the host of `needed`, as a clause about that host: `is
/// drained`. `None` if the host is available.
fn unavailable_host(ctx: &PlanContext<'_>, needed: Guest<'_>, user: Guest<'_>) -> Option<String> {
    let host = &needed.host;
    if ctx.left_alone(host) {
        return Some("is frozen, in maintenance or in no policy".to_owned());
    }
    if ctx.drained_by_command(host) {
        return Some("is drained".to_owned());
    }
    if is_batch_work(ctx, user) && !ctx.stays_on_for(host, Duration::ZERO) {
        return Some("is not woken or kept on for this guest".to_owned());
    }

    let stays_on = ctx.seen.is_member(host) && !ctx.ledger.has_begun_power_off(host);
    if stays_on || ctx.wanted(host) { None } else { why_not_woken(ctx, needed, user) }
}

/// Why the host of `needed` is not woken or kept on for `user`. The rules are those of a door.
pub fn why_not_woken(ctx: &PlanContext<'_>, needed: Guest<'_>, user: Guest<'_>) -> Option<String> {
    let host = &needed.host;
    let starts_by_its_rule = user.has_schedule() || user.preemptible();
    let only_by_its_rule = starts_by_its_rule && !ctx.asked_for(user.vmid);
    let is_tested = ctx.desired_state(host).is_some_and(|desired| desired.off_for_test_wake);

    if only_by_its_rule || is_tested {
        Some("is not woken or kept on for this guest".to_owned())
    } else if outage::against_use(ctx, host, Some(needed)).is_some() {
        Some("is not woken or kept on during an outage".to_owned())
    } else if !ctx.ledger.host(host).member
        && pause_against(ctx, host, Wish::demand(ctx.now)).is_some()
    {
        Some("was switched off manually".to_owned())
    } else {
        None
    }
}

fn is_ready(ctx: &PlanContext<'_>, needed: Guest<'_>, user: Guest<'_>) -> PlanResult {
    let vmid = needed.vmid;
    let started = match needed.record.runs() {
        Some(run) if keeps_running(ctx, needed, user) => run.at,
        Some(_) | None => return not_running_yet(ctx, needed, user).temporary(),
    };
    let Some(missing) = missing_for_readiness(ctx, needed, started, &user.host)? else {
        return Ok(());
    };

    if ctx.set_timer(started + READY_TIMEOUT).has_expired() {
        let blocked = blocked!("needed_not_ready", guest = user.vmid, needed = vmid, missing);
        return blocked.host(&user.host).temporary();
    }

    ctx.set_timer(ctx.now + READINESS_CHECKED_EVERY);
    let why = format!("it needs guest {vmid}, which is not ready yet: {missing}");
    let blocked = guest_waits_block(user.vmid, &user.host, why).nuance(Nuance::InTurn);
    blocked.until(started + READY_TIMEOUT).temporary()
}

/// The block of a `user` that waits for the start of `needed`.
fn not_running_yet(ctx: &PlanContext<'_>, needed: Guest<'_>, user: Guest<'_>) -> Blocked {
    let why = format!("it needs guest {}, which does not run yet", needed.vmid);
    let expected = expected_start(ctx, needed, user);
    let blocked = guest_waits_block(user.vmid, &user.host, why).until(expected);
    let is_in_turn =
        expected.is_some() && recent_failure(ctx, needed.vmid, AttemptKind::Guest).is_none();
    if is_in_turn { blocked.nuance(Nuance::InTurn) } else { blocked }
}

/// Whether `needed` runs, and is not about to stop.
fn keeps_running(ctx: &PlanContext<'_>, needed: Guest<'_>, user: Guest<'_>) -> bool {
    let vmid = needed.vmid;
    let state = ctx.state(&needed.host);
    let has_stop_task = ctx.seen.tasks.iter().any(|task| {
        let stops = matches!(task.kind, TaskKind::Stop | TaskKind::Hibernate);
        stops && task.guest == Some(vmid) && task.running()
    });
    let goes_with_host = matches!(state, HostState::ShuttingDown(_))
        && !ctx.needs.about_to_start.contains(&user.vmid);
    let stops = has_stop_task
        || goes_with_host
        || ctx.stopping.contains(&vmid)
        || is_being_stopped(ctx, vmid);

    needed.phase.is_running() && state.serves() && !stops
}

/// The time by which the stopped guest `needed` is expected to run, if it is being started. A
/// command for `user` waits until then. The wait begins anew with each request for `user`, and when
/// the host of `needed` is woken or becomes ready.
fn expected_start(ctx: &PlanContext<'_>, needed: Guest<'_>, user: Guest<'_>) -> Option<Timestamp> {
    if !ctx.needs.to_start.contains(&needed.vmid) {
        return None;
    }

    let its_block = ctx
        .ledger
        .blocked
        .iter()
        .find(|(key, _)| key.guest == Some(user.vmid) && key.code == BlockCode::GuestWaits);
    let waits_since = its_block.map_or(ctx.now, |(_, block)| block.since);
    let requested = for_guest(ctx, user.vmid).map(|lease| lease.since).max();
    let woken = ctx.ledger.waking(&needed.host).map(|wake| wake.since);
    let ready = ctx.ledger.host(&needed.host).ready;

    let since = [requested, woken, ready].into_iter().flatten().fold(waits_since, Ord::max);
    Some(since + READY_TIMEOUT).filter(|until| ctx.now < *until)
}

/// What is still missing before `needed` is ready for a guest on `user_host`: the storages that it
/// serves and its `ready_when`, or with neither, PVE's own startup delay.
pub fn missing_for_readiness(
    ctx: &PlanContext<'_>,
    needed: Guest<'_>,
    started: Timestamp,
    user_host: &HostName,
) -> PlanResult<Option<String>> {
    let mut storages: Vec<_> = served_by_guest(ctx, needed).collect();
    let is_listed_there = storages.iter().any(|storage| storage.host == *user_host);
    let host = if is_listed_there { user_host } else { &needed.host };
    storages.retain(|storage| storage.host == *host);

    // `is_active` may assume that a storage works which PVE has not reported yet. While the guest
    // that serves it may still be booting, only a report of PVE is trusted.
    let may_be_booting = ctx.now < started + READY_TIMEOUT;
    if let Some(inactive) = storages
        .iter()
        .filter(|storage| !storage.available)
        .find(|storage| may_be_booting || !ctx.seen.is_active(storage))
    {
        return Ok(Some(phrase!(CAUSES, "storage_inactive", name = inactive.name, target = host)));
    }

    if let Some(condition) = needed.rule.and_then(|rule| rule.ready_when.as_ref()) {
        return Ok(why_unfulfilled(ctx, condition));
    }
    if !storages.is_empty() {
        return Ok(None);
    }

    if !ctx.seen.answers.contains_key(&Question::Guest(needed.vmid)) {
        ctx.ask_for_configuration(needed.vmid);
        return Err(Blocker::AwaitingData);
    }
    let seconds = ctx.seen.guest_facts(needed.vmid).and_then(|config| config.startup_seconds);
    let over_at = started + Duration::from_secs(seconds.unwrap_or(0).into());
    Ok(ctx.set_timer(over_at).is_running().then(|| "its startup delay is not over".to_owned()))
}

/// Why the `ready_when` of a guest is not fulfilled; `None` if it is.
fn why_unfulfilled(ctx: &PlanContext<'_>, condition: &Condition) -> Option<String> {
    let signal = ctx.seen.signals.get(&condition.signal);
    if let Some((why, _)) = signal.and_then(|signal| signal.fault.as_ref()) {
        return Some(format!("signal {} cannot be read ({why})", condition.signal));
    }

    let holds = signal
        .and_then(|signal| signal.last.as_ref())
        .is_some_and(|(value, _)| condition.holds(value) == Some(true));
    (!holds).then(|| format!("`{condition}` is not true"))
}
