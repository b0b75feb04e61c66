//! Placement: each guest belongs on the first host of its rule's `prefer` that has a reason which
//! brings guests, and will be on for another half hour.
//!
//! A guest that was moved manually stays there until a better host has a newer reason. A guest
//! without a rule belongs where it was last put manually. Memory is a hard limit with a reserve;
//! capacity reserved earlier in the same turn counts as taken.

use std::collections::BTreeMap;

use spot_messages::{BlockCode, phrase};
use spot_model::request::{Migration, Move, Request};
use spot_model::{GuestKind, HostName, ObservedTask, REPORTED_WITHIN, Vmid};

use super::pacing::migrate;
use super::preempt;
use super::resume::resume;
use super::start::{self, PendingStart};
use crate::facts::{Blocked, Blocker, Guest, Nuance, PlanResult, blocked};
use crate::ledger::{AttemptKind, StopCause};
use crate::plan::constraints::affinity::{partners_may_go, partners_to_move};
use crate::plan::constraints::harm::harm_allows_move;
use crate::plan::constraints::inhibit::backups::move_misses_no_backup;
use crate::plan::constraints::load::Margin;
use crate::plan::constraints::migratable::{may_arrive, may_ever_go, may_go, migratable};
use crate::plan::constraints::restart::use_allows_move;
use crate::plan::constraints::rules::{
    asked_since, backoff, guest_waits_block, guest_waits_for, is_backup_running, locked,
};
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::placement::capacity::{
    Candidate, Placement, Reservations, first_cause, fit, has_room, is_reported, is_room_uncertain,
    place_all,
};
use crate::plan::placement::relief;
use crate::reasons::{GuestScope, ReasonSource};

/// Guests checked in detail for each target: more than ever begin at once.
const CHECKED_FOR_EACH_TARGET: usize = 20;

/// Moves every guest that has a better place, and starts every guest that should run. Hosts on
/// their way off are drained as a whole.
pub fn place(ctx: &PlanContext<'_>, reservations: &mut Reservations) -> StageOutput {
    let moving = ctx.in_flight_guests();
    let relieving = relief::next_relief_moves(ctx, reservations);

    let mut output = StageOutput::default();
    let mut preferences: BTreeMap<usize, Vec<Preference<'_>>> = BTreeMap::new();
    let mut starts: BTreeMap<&HostName, Vec<PendingStart<'_>>> = BTreeMap::new();
    let mut batch_starts: Vec<PendingStart<'_>> = Vec::new();

    for guest in ctx.guests() {
        let vmid = guest.vmid;
        if moving.contains(&vmid) {
            continue;
        }
        if !ctx.seen.is_member(&guest.host) {
            output.blocked.extend(start::report_host_off(ctx, reservations, guest));
            continue;
        }
        let runs = guest.phase.is_running();
        if ctx.left_alone(&guest.host) || (runs && ctx.is_being_drained(&guest.host)) {
            continue;
        }
        if guest.status.is_suspended() {
            output.add(resume(ctx, guest));
            continue;
        }

        let preference = match relieving.get(&vmid) {
            Some(helper) => Some(relief_preference(guest, helper)),
            None => preference(ctx, reservations, guest),
        };
        if runs {
            if let Some(preference) = preference
                && !guest.record.runs_for_backup()
            {
                let number = guest.rule.map_or(usize::MAX, |rule| ctx.policy.rule_number(rule));
                preferences.entry(number).or_default().push(preference);
            }
        } else if let Some(pending) = ordinary_start(ctx, guest) {
            match where_to_start(ctx, reservations, &pending, preference) {
                StartPlace::Here => starts.entry(&guest.seen.host).or_default().push(pending),
                StartPlace::Elsewhere(host) => {
                    output.add(start::move_before_start(ctx, reservations, &pending, &host));
                }
                StartPlace::OnceAwake(host) => {
                    let because = why_preferred(guest, &host);
                    output.add(StageOutput::moving(Move::Place(vmid, host), because, vec![]));
                }
            }
        } else {
            output.blocked.extend(start::report_hibernated(ctx, guest));
            batch_starts.extend(preempt::pending_start(ctx, guest));
        }
    }

    for (host, waiting) in starts {
        output.add(start::start(ctx, reservations, host, waiting));
    }
    output.add(fill_preferred_hosts(ctx, reservations, preferences));
    output.add(preempt::start(ctx, reservations, batch_starts));
    output
}

/// The start of a stopped guest that should run, unless it is batch work that only fills spare
/// capacity.
fn ordinary_start<'a>(ctx: &PlanContext<'_>, guest: Guest<'a>) -> Option<PendingStart<'a>> {
    let pending = start::pending_start(ctx, guest)?;
    let is_needed = ctx.needs.to_start.contains(&guest.vmid);
    (pending.asked || is_needed || !guest.preemptible()).then_some(pending)
}

/// Where a stopped guest is started.
enum StartPlace {
    Here,
    /// It moves to this host first.
    Elsewhere(HostName),
    /// It waits for this host, which is being woken.
    OnceAwake(HostName),
}

fn where_to_start(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    pending: &PendingStart<'_>,
    preference: Option<Preference<'_>>,
) -> StartPlace {
    let guest = pending.guest;
    let mut target = pending.fetch_to.clone();
    // A guest that was asked for starts on the host of its lease, which would fetch it back from
    // any other.
    if !pending.asked
        && let Some(preference) = preference
    {
        target = preference
            .better
            .into_iter()
            .map(|(host, _)| host)
            .find(|host| can_start_on(ctx, reservations, guest, host))
            .or(target);
    }

    let next = target.as_ref().unwrap_or(&guest.host);
    let awaited =
        awaited_hosts(ctx, pending, next).find(|host| can_start_on(ctx, reservations, guest, host));
    if let Some(host) = awaited {
        return StartPlace::OnceAwake(host.clone());
    }
    target.map_or(StartPlace::Here, StartPlace::Elsewhere)
}

/// Whether a stopped guest can be moved to `host` for its start. It does not wait for a host that
/// it cannot migrate to, and starts where it is.
fn can_start_on(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    guest: Guest<'_>,
    host: &HostName,
) -> bool {
    let died = guest.record.stopped().is_some_and(|(_, how)| how == StopCause::Died);
    let vms_die_there = may_arrive(ctx, guest.vmid, Migration::Live, host).is_err();
    let would_die_again = died && vms_die_there;
    guest.record.stranded_on(host).is_none()
        && may_ever_go(ctx, guest, host)
        && has_room(ctx, reservations, guest, host)
        && !would_die_again
}

/// The hosts that a stopped guest prefers to `next`, and that are being woken. It waits for them,
/// because a container that has started elsewhere may have to stay there all day.
/// It does not wait for a host whose last wake has failed.
fn awaited_hosts<'a>(
    ctx: &PlanContext<'_>,
    pending: &PendingStart<'a>,
    next: &HostName,
) -> impl Iterator<Item = &'a HostName> {
    let guest = pending.guest;
    let waits = !pending.asked && !guest.pinned();
    guest.preferred_hosts().iter().take_while(move |host| waits && *host != next).filter(
        move |host| {
            let brings =
                ctx.desired_state(host).is_some_and(|desired| desired.brings(guest.vmid, ctx.now));
            let failed = ctx.ledger.host(host).failure(AttemptKind::Wake).is_some();
            brings && !failed && ctx.is_coming_up(host)
        },
    )
}

/// A guest that prefers another host.
struct Preference<'a> {
    guest: Guest<'a>,
    /// Better hosts, the best first, with their rank.
    better: Vec<(HostName, u32)>,
    /// The rank of its present host.
    present_rank: u32,
    /// Whether it leaves because its host is full.
    relieves: bool,
}

impl Preference<'_> {
    fn best_host(&self) -> &HostName {
        &self.better[0].0
    }

    /// Why it moves to `host`.
    fn because(&self, host: &HostName) -> String {
        if self.relieves {
            return phrase!(REASONS, "pressure", hosts = self.guest.host);
        }
        why_preferred(self.guest, host)
    }
}

/// Whether a guest prefers another host, and which.
fn preference<'a>(
    ctx: &PlanContext<'a>,
    reservations: &Reservations,
    guest: Guest<'a>,
) -> Option<Preference<'a>> {
    if guest.pinned() || guest.preemptible() {
        return None;
    }

    let preferred_hosts = guest.preferred_hosts();
    let ranked = || (0u32..).zip(preferred_hosts);
    let present_rank = match ranked().find(|(_, host)| **host == guest.host) {
        Some((rank, _)) => rank,
        None => u32::try_from(preferred_hosts.len()).unwrap_or(u32::MAX),
    };

    let better: Vec<(HostName, u32)> = ranked()
        .filter(|(rank, host)| {
            *rank < present_rank
                && may_leave_for(ctx, guest, host)
                && ctx.brings_guest(host, guest.vmid)
        })
        .filter(|(_, host)| !works_against_pool(ctx, reservations, guest, host))
        .map(|(rank, host)| (host.clone(), rank))
        .collect();
    let (_, best_rank) = better.first()?;

    // If an even better host is coming up, the guest waits for it, so that it does not move twice.
    if ranked()
        .filter(|(rank, _)| rank < best_rank)
        .any(|(_, host)| ctx.is_coming_up(host) && may_leave_for(ctx, guest, host))
    {
        return None;
    }
    Some(Preference { guest, present_rank, relieves: false, better })
}

/// Why a running guest stays where it is, although a host that it prefers is on and could take it.
/// `None` if it has no such host, or one of them invites it.
pub fn why_not_invited(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<String> {
    if !guest.phase.is_running() || guest.preemptible() || ctx.is_being_drained(&guest.host) {
        return None;
    }

    let better: Vec<&HostName> = guest
        .preferred_hosts()
        .iter()
        .take_while(|host| **host != guest.host)
        .filter(|host| ctx.open_to_guests(host) && ctx.wanted(host))
        .collect();
    let invites =
        |host: &&HostName| may_leave_for(ctx, guest, host) && ctx.brings_guest(host, guest.vmid);
    if better.iter().any(invites) {
        return None;
    }

    let host = better.into_iter().find(|host| may_ever_go(ctx, guest, host))?;
    let reasons = ctx.reasons(host);
    let other_guest = reasons.iter().find_map(|reason| match reason.guests {
        GuestScope::Only(other) => Some(other),
        GuestScope::All | GuestScope::None => None,
    });

    let why = if !may_leave_for(ctx, guest, host) {
        format!("it was moved to {} manually while {host} was on", guest.host)
    } else if reasons.iter().any(|reason| reason.guests == GuestScope::All) {
        format!("{host} may stay on for less than half an hour")
    } else if let Some(other) = other_guest {
        format!("{host} is on for guest {other}, which brings no other guest along")
    } else {
        format!("{host} is on for a reason that brings no guests along")
    };
    Some(format!("It does not move to {host}, because {why}. `spot up {host}` brings it there."))
}

/// A guest that a person has moved to its present host stays there until the `better` host has a
/// reason to be on that is newer than that move.
fn may_leave_for(ctx: &PlanContext<'_>, guest: Guest<'_>, better: &HostName) -> bool {
    let home = guest.record.home.as_ref().filter(|home| home.host == guest.host);
    let Some(moved_at) = home.and_then(|home| home.since) else { return true };
    ctx.reasons(better).iter().any(|reason| reason.since > moved_at)
}

/// Whether a move to a better host would undo the relief of a full host, or fill one again.
fn works_against_pool(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    guest: Guest<'_>,
    to: &HostName,
) -> bool {
    if relief::helps(ctx, &guest.host, to) {
        return true;
    }

    let is_only_a_helper = ctx
        .reasons(to)
        .iter()
        .filter(|reason| reason.brings(guest.vmid))
        .all(|reason| matches!(reason.source, ReasonSource::Pressure { .. }))
        && !ctx.returns_after_test(to, guest.vmid);
    if is_only_a_helper && relief::moved_recently(ctx, guest) {
        return true;
    }
    would_fill_again(ctx, reservations, guest, to)
}

/// A guest does not return to an always-on host if that would fill it and so wake a helper host.
fn would_fill_again(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    guest: Guest<'_>,
    to: &HostName,
) -> bool {
    let has_limits = ctx.is_always_on(to) && ctx.policy.limits(to).next().is_some();
    if !has_limits || guest.record.placed.is_none() {
        return false;
    }
    let within_limits = reservations.clone().within_limits(Some(Margin::NONE));
    let candidate = Candidate::for_host(guest, to);
    fit(ctx, &within_limits, &[candidate]).is_err()
}

/// A guest that leaves a full host.
fn relief_preference<'a>(guest: Guest<'a>, helper: &HostName) -> Preference<'a> {
    Preference { guest, present_rank: 1, relieves: true, better: vec![(helper.clone(), 0)] }
}

/// Fills hosts with the guests that prefer them: rule after rule in the policy's order, the guests
/// of one rule as a set.
fn fill_preferred_hosts<'a>(
    ctx: &PlanContext<'a>,
    reservations: &mut Reservations,
    preferences: BTreeMap<usize, Vec<Preference<'a>>>,
) -> StageOutput {
    let mut output = StageOutput::default();
    // How many guests of each target were checked in detail. Beyond `CHECKED_FOR_EACH_TARGET` they
    // wait for a later turn, and their configuration is not read until then.
    let mut checked: BTreeMap<HostName, usize> = BTreeMap::new();
    for mut preferences in preferences.into_values() {
        preferences.retain_mut(|preference| {
            let verdict = drop_failed_targets(ctx, preference)
                .and_then(|()| use_allows_move(ctx, preference.guest, preference.best_host()));
            output.add(StageOutput::objections(verdict.as_ref().err()));
            verdict.is_ok()
        });

        for preference in &mut preferences {
            drop_impossible_targets(ctx, preference);
        }

        for (preference, placement) in better_placements(ctx, reservations, &preferences) {
            let target = match placement {
                Ok(Placement::At(target)) => target,
                // Its rule keeps it away from the better hosts, so there is nothing to report.
                Ok(Placement::Stays) if kept_apart(ctx, preference) => continue,
                Ok(Placement::Stays | Placement::Stopped) => {
                    let why = why_no_room(ctx, reservations, preference);
                    output.add(report_unplaced(ctx, preference, why));
                    continue;
                }
                Err(why) => {
                    output.add(report_unplaced(ctx, preference, why));
                    continue;
                }
            };

            if let Some((better, _)) = preference
                .better
                .iter()
                .take_while(|(host, _)| *host != target)
                .find(|(host, _)| ctx.awaits_memory_report(host))
            {
                let purpose = Move::Place(preference.guest.vmid, better.clone());
                output.add(StageOutput::moving(purpose, preference.because(better), vec![]));
                continue;
            }
            output.add(plan_migration(ctx, &mut checked, preference, target));
        }
    }
    output
}

/// Drops hosts that cannot take the guest while another one may. (The last one stays, so that its
/// obstacle is reported.)
fn drop_impossible_targets(ctx: &PlanContext<'_>, preference: &mut Preference<'_>) {
    if preference.better.len() < 2 {
        return;
    }

    let how = match preference.guest.kind {
        GuestKind::Vm => Migration::Live,
        GuestKind::Ct => Migration::Restart,
    };
    let mut possible = preference.better.clone();
    possible.retain(|(host, _)| {
        let never =
            may_go(ctx, preference.guest, how, host).is_err_and(|blocker| blocker.is_lasting());
        !never && may_arrive(ctx, preference.guest.vmid, how, host).is_ok()
    });
    if !possible.is_empty() {
        preference.better = possible;
    }
}

/// Reports a guest without a place. While its configuration or the memory of its target is still
/// unknown, the move stays planned instead.
fn report_unplaced(
    ctx: &PlanContext<'_>,
    preference: &Preference<'_>,
    why: Blocker,
) -> StageOutput {
    let vmid = preference.guest.vmid;
    let target = preference.best_host().clone();
    if awaits_data_for_move(ctx, preference.guest, &target) {
        let because = preference.because(&target);
        return StageOutput::moving(Move::Place(vmid, target), because, vec![]);
    }
    StageOutput::blocked(guest_waits_block(vmid, &target, why))
}

/// Whether it is too early to say that `guest` has no room on `target`.
fn awaits_data_for_move(ctx: &PlanContext<'_>, guest: Guest<'_>, target: &HostName) -> bool {
    if let Err(blocker) = migratable(ctx, guest) {
        return blocker == Blocker::AwaitingData;
    }
    if ctx.awaits_memory_report(target) {
        return true;
    }
    // A block that the owner already sees is not lifted only because another guest is arriving.
    !is_reported(ctx, guest.vmid, &BlockCode::GuestWaits) && is_room_uncertain(ctx, guest, target)
}

fn candidate<'a>(ctx: &PlanContext<'a>, preference: &Preference<'a>) -> Candidate<'a> {
    Candidate {
        stays: Some(preference.present_rank),
        along: partners_to_move(ctx, preference.guest, preference.best_host()),
        ..Candidate::new(preference.guest, preference.better.clone())
    }
}

/// Where the guest of each preference goes. If they do not all fit, each is placed alone.
fn better_placements<'w, 'a>(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    preferences: &'w [Preference<'a>],
) -> Vec<(&'w Preference<'a>, PlanResult<Placement>)> {
    let candidates: Vec<Candidate<'_>> =
        preferences.iter().map(|preference| candidate(ctx, preference)).collect();
    if let Ok(placements) = place_all(ctx, reservations, &candidates) {
        return preferences.iter().zip(placements.into_iter().map(Ok)).collect();
    }

    let place_alone = |candidate: &Candidate<'_>| {
        place_all(ctx, reservations, std::slice::from_ref(candidate))
            .map_err(first_cause)?
            .pop()
            .ok_or(Blocker::AwaitingData)
    };
    preferences.iter().zip(candidates.iter().map(place_alone)).collect()
}

/// Whether another guest of its `apart` group runs on every better host.
fn kept_apart(ctx: &PlanContext<'_>, preference: &Preference<'_>) -> bool {
    let group = preference.guest.apart();
    let runs_in_group = |guest: Guest<'_>| !guest.phase.is_stopped() && guest.apart() == group;
    group.is_some()
        && preference.better.iter().all(|(host, _)| ctx.guests_on(host).any(runs_in_group))
}

/// Why a guest stays although a better host is on.
fn why_no_room(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    preference: &Preference<'_>,
) -> Blocker {
    let candidate = Candidate { stays: None, ..candidate(ctx, preference) };
    fit(ctx, reservations, &[candidate])
        .err()
        .map_or_else(|| Blocker::lasting(phrase!(CAUSES, "memory_needed")), first_cause)
}

/// Plans the migration of a guest, with its request unless it has to wait.
fn plan_migration(
    ctx: &PlanContext<'_>,
    checked: &mut BTreeMap<HostName, usize>,
    preference: &Preference<'_>,
    target: HostName,
) -> StageOutput {
    let vmid = preference.guest.vmid;
    let because = preference.because(&target);
    let purpose = Move::Place(vmid, target.clone());

    let after_backup = backup_allows_move(ctx, preference.guest);
    if let Err(Blocker::Temporary(why)) = &after_backup {
        let block = guest_waits_block(vmid, &target, &why.sentence).nuance(Nuance::AfterBackup);
        return StageOutput::blocked(block.remedy(phrase!(CAUSES, "remedy/backup_ends")));
    }

    let checked_before = checked.entry(target.clone()).or_default();
    match after_backup
        .and_then(|()| migration_request(ctx, preference.guest, &target, *checked_before))
    {
        Ok(requests) => {
            *checked_before += 1;
            StageOutput::moving(purpose, because, requests)
        }
        // The move is wanted, but waits for an answer or for the guests ahead of it.
        Err(Blocker::AwaitingData) => StageOutput::moving(purpose, because, vec![]),
        Err(Blocker::Intrinsic(why)) => StageOutput::blocked(cannot_come(vmid, &target, &why)),
        Err(Blocker::Temporary(why)) => StageOutput::blocked(guest_waits_for(vmid, &target, &why)),
        Err(Blocker::Lasting(why)) => {
            StageOutput::blocked(guest_waits_block(vmid, &target, why.sentence))
        }
    }
}

/// A guest does not move during its backup, nor just before it.
fn backup_allows_move(ctx: &PlanContext<'_>, guest: Guest<'_>) -> PlanResult {
    let vmid = guest.vmid;
    if guest.locked_by_backup() && is_backup_running(ctx, &guest.host) {
        return Err(Blocker::temporary("it is being backed up".to_owned()));
    }

    // A guest that a person asked for does not wait for its backup. Any other lock is reported
    // instead, because it may outlast the backup.
    let was_requested = guest.record.last_event_at().is_some_and(|at| asked_since(ctx, vmid, at));
    if was_requested || guest.lock.is_some() {
        return Ok(());
    }
    move_misses_no_backup(ctx, vmid, &guest)
}

/// The request to migrate a guest; none while its configuration is being read.
fn migration_request(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    target: &HostName,
    checked_before: usize,
) -> PlanResult<Vec<Request>> {
    let vmid = guest.vmid;
    // A lock is reported unless it comes from a migration or from a request of `spot`.
    if let Some(lock) = guest.lock.as_deref()
        && !guest.locked_by_migration()
        && !ctx.ledger.has_request_for(vmid)
    {
        return Err(Blocker::temporary(format!("it is locked ({lock})")));
    }
    if has_lock_of_dead_migration(ctx, guest) {
        return locked(guest, "migrate").temporary();
    }

    if guest.lock.is_some() || checked_before >= CHECKED_FOR_EACH_TARGET {
        return Err(Blocker::AwaitingData);
    }

    match migrate(ctx, guest, target) {
        Ok(request) => {
            partners_may_go(ctx, guest, target)?;
            Ok(vec![request])
        }
        // A guest that waits for an answer counts among those that were checked for its target.
        Err(Blocker::AwaitingData) => Ok(vec![]),
        Err(blocker) => Err(blocker),
    }
}

/// Whether a guest is locked by a migration whose task is gone, for example with its host.
fn has_lock_of_dead_migration(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let may_hold_lock = |task: &ObservedTask| match task.ended_at {
        Some(ended) => ctx.now < ended + REPORTED_WITHIN,
        None => ctx.seen.is_member(&task.host),
    };
    let mut migrations =
        ctx.seen.tasks.iter().filter(|task| task.moves() && task.guest == Some(guest.vmid));
    guest.locked_by_migration() && !migrations.any(may_hold_lock)
}

fn cannot_come(vmid: Vmid, host: &HostName, obstacle: &Blocked) -> Blocked {
    blocked!("guest_cannot_come", host, guest = vmid, why = obstacle.sentence)
        .remedy(obstacle.remedy.clone())
}

fn why_preferred(guest: Guest<'_>, host: &HostName) -> String {
    let is_in_rule = guest.rule.is_some_and(|rule| rule.prefer.contains(host));
    if is_in_rule { format!("its rule prefers {host}") } else { format!("it belongs on {host}") }
}

/// Removes hosts to which an earlier move did harm, and says why if none is left.
fn drop_failed_targets(ctx: &PlanContext<'_>, preference: &mut Preference<'_>) -> PlanResult {
    let guest = preference.guest;
    let best_host = preference.best_host().clone();
    preference.better.retain(|(host, _)| harm_allows_move(ctx, guest, host).is_ok());
    match preference.better.first() {
        Some((host, _)) => backoff(ctx, guest.vmid, host),
        None => harm_allows_move(ctx, guest, &best_host),
    }
}
