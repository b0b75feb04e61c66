//! Starts: which stopped guests are started. These are the guests that ran when their host went
//! off, those stopped by `spot`, those that a person asked for, and those that another guest needs.
//! What was stopped manually stays off.
//!
//! They start in PVE's own order (`startup: order=,up=`): one order number after the other, with
//! each guest's delay before the next. PVE's own start of `onboot` guests goes first, because ours
//! would only run into its locks. A guest that a person asked for skips that order.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{phrase, text};
use spot_model::request::{Move, Request};
use spot_model::{HostName, Question, REPORTED_WITHIN, TaskKind, Vmid};

use super::pacing::migrate;
use super::stopping::startup_order;
use super::undo::{is_stopped_by_failed_move, target_after_failed_move};
use crate::facts::backups::backup_resume;
use crate::facts::input::guest_phase::start_unreported_until;
use crate::facts::priority::outage;
use crate::facts::windows::timed;
use crate::facts::{Blocked, Blocker, Guest, Nuance, PlanResult, leases};
use crate::ledger::{
    AttemptKind, GuestState, Lease, LeaseOrigin, SHORT_STAY, STARTALL_BEGINS_WITHIN, StopCause,
};
use crate::plan::constraints::affinity::partners_to_move;
use crate::plan::constraints::harm::harm_allows_move;
use crate::plan::constraints::known::{are_names_known, is_configuration_read};
use crate::plan::constraints::rules::{
    backoff, guest_waits_block, is_off_by_its_rule, unlocked, until_undrained,
};
use crate::plan::constraints::{copies, machines, mounts, needs, pci_cards};
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::placement::capacity::{Candidate, Reservations, first_cause, has_room, place_all};
use crate::plan::state::is_outside;
use crate::reasons::{DesiredState, GuestScope, Reason, ReasonSource};

/// The longest `startup: up=` delay that is taken into account.
const LONGEST_DELAY: Duration = Duration::from_secs(3600);
/// How often a host is asked whether PVE has finished its own starts, while a guest waits for it.
const STARTALL_CHECKED_EVERY: Duration = Duration::from_secs(2);
/// How many guests with the same order number are started at once on one host, as in PVE's own bulk
/// calls.
const STARTS_AT_ONCE: usize = 4;
/// After the power button a hibernated guest waits for this long: the owner may only be changing a
/// disk, and a shutdown of the host would lose what the guest had saved.
const RESUME_DELAY_AFTER_BUTTON: Duration = Duration::from_mins(20);

/// A stopped guest that should run.
pub struct PendingStart<'a> {
    pub guest: Guest<'a>,
    /// A person asked for it by its number, or it is resumed for a backup. It then skips the start
    /// order, and does not move to a host that it prefers.
    pub asked: bool,
    /// The host it moves to first, if it cannot or need not run on its present one.
    pub fetch_to: Option<HostName>,
}

/// Whether a stopped guest should be started now.
pub fn pending_start<'a>(ctx: &PlanContext<'_>, guest: Guest<'a>) -> Option<PendingStart<'a>> {
    if !guest.phase.is_stopped() {
        return None;
    }
    pending_start_for_itself(ctx, guest).or_else(|| {
        let is_needed = ctx.needs.to_start.contains(&guest.vmid);
        let is_for_backup = is_resumed_for_backup(ctx, guest);
        let starts = (is_needed || is_for_backup)
            && ctx.open_to_guests(&guest.host)
            && !ctx.is_being_drained(&guest.host);
        starts.then_some(PendingStart { guest, asked: is_for_backup, fetch_to: None })
    })
}

fn is_resumed_for_backup(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.is_hibernated() && backup_resume::due_job(ctx, guest).is_some()
}

/// Whether a VM that was resumed for its backup would be started now in any case.
pub fn runs_in_any_case(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let returns_with_host = !guest.record.is_only_requested()
        && (ctx.desired_state(&guest.host).is_some_and(DesiredState::brings_guests)
            || starts_for_use_at(ctx, guest).is_some());
    returns_with_host || guest.has_schedule() || ctx.asked_for(guest.vmid)
}

/// Whether a guest that does not run will be started as soon as its host is ready.
pub fn is_due_with_host(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let is_brought = ctx.desired_state(&guest.host).is_some_and(DesiredState::brings_guests);
    if timed::why_down(ctx, guest).is_some() {
        return false;
    }
    let is_requested = requesting_host(ctx, guest).is_some();
    is_requested || (is_brought && ctx.should_run(guest))
}

fn pending_start_for_itself<'a>(
    ctx: &PlanContext<'_>,
    guest: Guest<'a>,
) -> Option<PendingStart<'a>> {
    if timed::why_down(ctx, guest).is_some() {
        return None;
    }

    if let Some(host) = requesting_host(ctx, guest) {
        // A guest that does not start on the host of its lease runs where it can.
        let is_barred =
            harm_allows_move(ctx, guest, host).is_err() && ctx.open_to_guests(&guest.host);
        let stays = *host == guest.host || is_barred;
        let fetch_to =
            if stays { target_after_failed_move(ctx, guest) } else { Some(host.clone()) };
        return ctx.open_to_guests(host).then_some(PendingStart { guest, asked: true, fetch_to });
    }

    if !ctx.should_run(guest) || !ctx.open_to_guests(&guest.host) {
        return None;
    }
    let fetch_to = target_after_failed_move(ctx, guest);
    let starts = starts_on_its_host(ctx, guest) || fetch_to.is_some();
    starts.then_some(PendingStart { guest, asked: false, fetch_to })
}

/// The host that is on for this guest alone, because a person has asked for it since it stopped.
fn requesting_host<'c>(ctx: &'c PlanContext<'_>, guest: Guest<'_>) -> Option<&'c HostName> {
    let stopped_at = guest.record.last_event_at();
    let is_open_request = |reason: &Reason| {
        let still_stands = stopped_at.is_none_or(|at| reason.since > at)
            || guest.record.should_run()
            || guest.record.is_off_after_request();
        reason.guests == GuestScope::Only(guest.vmid)
            && still_stands
            && !reason.is_from_maintenance(ctx.ledger)
    };
    ctx.desired.keys().find(|host| ctx.reasons(host).iter().any(is_open_request))
}

/// Whether a guest that should run is started where it is.
fn starts_on_its_host(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let host = &guest.host;
    let host_stays_on = !ctx.is_being_drained(host) || was_stopped_in_vain(ctx, guest);
    if ctx.desired_state(host).is_some_and(DesiredState::brings_guests) {
        return true;
    }

    // Without a reason that brings guests, some still start because the host stays on anyway.
    if host_stays_on && needs_no_new_reason(ctx, guest) && !awaits_mains(ctx, guest) {
        return true;
    }

    is_stopped_by_failed_move(guest)
        || ctx.returns_after_test(host, guest.vmid)
        || is_host_in_use_again(ctx, guest)
}

/// Whether a guest that stops with its host stays down, because an outage wants that host off.
fn awaits_mains(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.may_sleep_with_host()
        && !ctx.wanted(&guest.host)
        && outage::affecting(ctx, &guest.host, None).is_some()
}

/// Whether a guest starts whenever its host is on. One that `spot` stopped for an earlier sleep of
/// the host does not: it waits for a reason that brings guests.
fn needs_no_new_reason(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let host = ctx.ledger.host(&guest.host);
    // Until it is known how the host came up, `came_up` is that of its previous boot.
    let is_in_this_boot =
        |at| host.off.is_none() && host.came_up.is_none_or(|came_up| at >= came_up);
    let stopped_in_this_boot =
        guest.record.last.as_ref().is_some_and(|last| is_in_this_boot(last.at));

    match guest.record.stopped().map(|(_, how)| how) {
        Some(StopCause::WithHost) => true,
        Some(_) if guest.record.is_stopped_after_maintenance() => guest.has_schedule(),
        // The guest may have been stopped to free its PCI card for the guest that the host is on
        // for.
        Some(StopCause::ByPolicy) => !pci_cards::is_host_on_only_for_others(ctx, guest),
        Some(StopCause::Hibernated) if guest.record.resumed_for_backup => false,
        Some(StopCause::ShutDown | StopCause::Hibernated | StopCause::Died) | None => {
            (stopped_in_this_boot && !is_sleep_only_delayed(ctx, guest)) || guest.has_schedule()
        }
    }
}

/// Whether the host of a guest is on only for the half hour before its power-off, after which the
/// guest would be stopped again.
fn is_sleep_only_delayed(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    matches!(ctx.reasons(&guest.host), [only] if only.source == ReasonSource::Notice)
        && guest.may_sleep_with_host()
}

/// Whether a guest is down only because it was stopped for a migration that then failed. Such a
/// guest is started again, and so keeps its host on. One that has run since the failure does not
/// count.
fn was_stopped_in_vain(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.record.failures.get(&AttemptKind::Restart).is_some_and(|failed| {
        let to_another_host = failed.to.as_ref().is_some_and(|to| *to != guest.host);
        let last_change = guest.record.last_event_at();
        let stopped_for_it = last_change.is_none_or(|at| at <= failed.at + REPORTED_WITHIN);
        to_another_host && stopped_for_it && ctx.now < failed.until(AttemptKind::Restart)
    })
}

/// Whether a guest that `spot` stopped starts again because its host is in use: a person switched
/// that host on or uses its door, and it stays on for more than half an hour. Such use moves no
/// guest there.
fn is_host_in_use_again(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    starts_for_use_at(ctx, guest).is_some_and(|at| ctx.set_timer(at).has_expired())
}

/// When a guest starts because its host is in use, if the host is.
fn starts_for_use_at(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Timestamp> {
    let host = &guest.host;
    let leases: Vec<&Lease> =
        leases::unsuspended(ctx, host).filter(|lease| is_long_use_of_host(ctx, lease)).collect();
    if leases.is_empty() || ctx.ledger.test_wakes.contains_key(host) {
        return None;
    }

    let record = ctx.ledger.host(host);
    let hibernated = matches!(guest.record.stopped(), Some((_, StopCause::Hibernated)));
    let only_by_button = leases.iter().all(|lease| lease.origin.is_manual());
    match record.booted.max(record.came_up) {
        Some(on_since) if hibernated && only_by_button => {
            Some(on_since + RESUME_DELAY_AFTER_BUTTON)
        }
        Some(_) | None => Some(ctx.now),
    }
}

/// Says why a hibernated guest does not resume right after the power button.
pub fn report_hibernated(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let vmid = guest.vmid;
    let host = &guest.host;
    if !ctx.should_run(guest) || guest.preemptible() || !ctx.open_to_guests(host) {
        return None;
    }
    let at = starts_for_use_at(ctx, guest).filter(|at| ctx.now < *at)?;

    let why = format!(
        "{host} was just switched on manually, and if you shut it down again, a guest that had \
         resumed would lose its saved state"
    );
    let block = guest_waits_block(vmid, host, why).nuance(Nuance::InTurn);
    Some(block.remedy(text!(CAUSES, "remedy/resume", vmid)).until(Some(at)))
}

fn is_long_use_of_host(ctx: &PlanContext<'_>, lease: &Lease) -> bool {
    let by_use = lease.origin.is_manual() || lease.origin == LeaseOrigin::Door;
    let long = leases::end(ctx, lease).is_none_or(|end| end > ctx.now + SHORT_STAY);
    by_use && lease.guest.is_none() && long
}

/// Reports a guest that should run and whose host is off, while another host that it prefers is on:
/// `spot` cannot fetch a guest from a host that is off.
pub fn report_host_off(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    guest: Guest<'_>,
) -> Option<Blocked> {
    let vmid = guest.vmid;
    let host = &guest.host;
    if !ctx.should_run(guest) || guest.preemptible() || ctx.is_coming_up(host) {
        return None;
    }

    let state_and_remedy = |command: String| {
        if ctx.desired_state(host).is_some_and(|desired| desired.may_be_rebooting) {
            format!("was shut down or rebooted manually; if it stays off, run `{command}`")
        } else if is_outside(ctx.seen, ctx.ledger, host) {
            "is outside the cluster".to_owned()
        } else {
            format!("is off; run `{command}`")
        }
    };
    if guest.has_schedule() {
        let is_off = state_and_remedy(phrase!(CAUSES, "remedy/up_guest", vmid));
        return Some(guest_waits_block(
            vmid,
            host,
            format!("its window is open, and its host ({host}) {is_off}"),
        ));
    }

    if guest.pinned() {
        return None;
    }

    let is_in_rule = guest.rule.is_some_and(|rule| rule.prefer.contains(host));
    let target = guest
        .preferred_hosts()
        .iter()
        .filter(|other| !is_off_by_its_rule(ctx, guest, other))
        .find(|other| ctx.brings_guest(other, vmid) && has_room(ctx, reservations, guest, other))?;

    let command = if is_in_rule {
        phrase!(CAUSES, "remedy/up_guest", vmid)
    } else {
        phrase!(CAUSES, "remedy/up", host)
    };
    let wake_failed = ctx.ledger.host(host).failure(AttemptKind::Wake).is_some();
    let is_off =
        if wake_failed { "does not come up".to_owned() } else { state_and_remedy(command) };
    let why = format!("it cannot move to {target} from {host}, which {is_off}");
    Some(guest_waits_block(vmid, host, why))
}

/// Moves a stopped guest to the host where it will start.
pub fn move_before_start(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    pending: &PendingStart<'_>,
    host: &HostName,
) -> StageOutput {
    let purpose = Move::Place(pending.guest.vmid, host.clone());
    let guest = pending.guest;
    let because = match guest.record.stranded_on(&guest.host) {
        Some(_) => format!("it does not run on {}", guest.host),
        None if pending.asked => "it was requested".to_owned(),
        None => "it belongs there".to_owned(),
    };

    if let Err(blocker) = may_start(ctx, guest) {
        return StageOutput::objections([&blocker]);
    }
    let migration = migrate(ctx, guest, host).and_then(|request| {
        reserve_room(ctx, reservations, guest, host)?;
        Ok(request)
    });

    let why = match migration {
        Ok(request) => return StageOutput::moving(purpose, because, vec![request]),
        Err(blocker) if blocker == Blocker::AwaitingData || ctx.awaits_memory_report(host) => {
            return StageOutput::moving(purpose, because, vec![]);
        }
        Err(Blocker::Intrinsic(Blocked { sentence, remedy, .. })) => {
            format!("it {sentence} and is stopped on {}; {remedy}", guest.host)
        }
        Err(blocker) => blocker.to_string(),
    };
    StageOutput::blocked(guest_waits_block(guest.vmid, host, why))
}

/// Starts the guests on `host` that should run there.
pub fn start(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    host: &HostName,
    waiting: Vec<PendingStart<'_>>,
) -> StageOutput {
    let mut output = StageOutput::default();
    let mut startable = startable_in_order(ctx, reservations, host, waiting, &mut output);

    // The host's free memory is unclear if it has not reported yet, or if a guest is starting,
    // whose memory may count both as used and as reserved.
    let memory_is_unclear =
        ctx.awaits_memory_report(host) || ctx.guests_starting_on(host).next().is_some();
    // A guest without room does not delay the others.
    startable.retain(|(_, pending)| {
        match reserve_room(ctx, &mut reservations.clone(), pending.guest, host) {
            Err(why) if !memory_is_unclear => {
                output.add(StageOutput::blocked(guest_waits_block(pending.guest.vmid, host, why)));
                false
            }
            Ok(()) | Err(_) => true,
        }
    });

    let startall_is_known = startall_state(ctx, host) != Startall::Unknown;
    if !startable.is_empty() && !startall_is_known {
        ctx.ask(Question::Readiness(host.clone()));
    }
    let next_count = if startall_is_known { how_many_start_next(ctx, host, &startable) } else { 0 };

    let mut follows_a_delay = false;
    for (position, (_, pending)) in startable.iter().enumerate() {
        let vmid = pending.guest.vmid;
        let begins = position < next_count && !follows_a_delay;
        let has_room = reserve_room(ctx, reservations, pending.guest, host).is_ok();
        let start =
            Request::StartGuest { guest: vmid, kind: pending.guest.kind, host: host.clone() };
        let requests = if begins && has_room { vec![start] } else { vec![] };
        follows_a_delay |= begins && startup_delay(ctx, vmid) > Duration::ZERO;

        let purpose = Move::Place(vmid, host.clone());
        output.add(StageOutput::moving(purpose, why_started(ctx, pending), requests));
    }
    output
}

/// Those of the `waiting` guests that may start, each with its order number and sorted by it. What
/// the others wait for is added to `output`.
fn startable_in_order<'a>(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    host: &HostName,
    waiting: Vec<PendingStart<'a>>,
    output: &mut StageOutput,
) -> Vec<(u32, PendingStart<'a>)> {
    let mut startable = Vec::new();
    let has_names = are_names_known(ctx, host);
    for pending in waiting {
        let vmid = pending.guest.vmid;
        if !ensure_start_data_read(ctx, pending.guest, host)
            || !has_names
            || has_just_started(ctx, pending.guest)
        {
            let purpose = Move::Place(vmid, host.clone());
            output.add(StageOutput::moving(purpose, "its configuration is read first", vec![]));
        } else if let Err(blocker) = may_start(ctx, pending.guest) {
            // The memory of a guest that has to wait stays reserved, so that no other takes it. If
            // there is none, the blocker is still the cause to report.
            let _ = reserve_room(ctx, reservations, pending.guest, host);
            output.add(StageOutput::objections([&blocker]));
        } else {
            let order = if pending.asked { 0 } else { startup_order(ctx, vmid) };
            startable.push((order, pending));
        }
    }

    startable.sort_by_key(|(order, pending)| (*order, pending.guest.vmid));
    startable
}

/// Whether the configurations are known that the start of `guest` depends on: its own, for the
/// start order and the devices, and those of the guests that may have its MAC address or its PCI
/// cards. Missing ones are asked for.
fn ensure_start_data_read(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    // Not part of the chain below, so that the MAC addresses are asked for in the same turn as the
    // guest's own configuration.
    let are_macs_read = copies::ensure_macs_read(ctx, guest);
    is_configuration_read(ctx, guest.vmid, host)
        && are_macs_read
        && pci_cards::are_holders_known(ctx, guest.vmid, host)
}

fn why_started(ctx: &PlanContext<'_>, pending: &PendingStart<'_>) -> &'static str {
    if pending.asked && !ctx.asked_for(pending.guest.vmid) {
        "PVE cannot back it up while it is hibernated"
    } else if pending.asked && is_wanted_only_for_backups(ctx, pending.guest) {
        "a backup needs it"
    } else if pending.asked {
        "it was requested"
    } else if ctx.needs.to_start.contains(&pending.guest.vmid) {
        "another guest needs it"
    } else if pending.guest.has_schedule() {
        "its window is open"
    } else {
        "it was running before"
    }
}

fn is_wanted_only_for_backups(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    ctx.desired
        .values()
        .flat_map(|desired| &desired.reasons)
        .filter(|reason| reason.guests == GuestScope::Only(guest.vmid))
        .all(Reason::for_backups)
}

/// Whether a guest was started a moment ago, which PVE's report does not show yet.
fn has_just_started(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let start = ctx.seen.start_of(guest.vmid, guest.record.last_event_at());
    let by_task = start.map(|task| task.ended_at.unwrap_or(task.started));
    let by_journal = guest.record.runs().map(|run| run.at);
    by_task
        .max(by_journal)
        .is_some_and(|started| ctx.set_timer(started + REPORTED_WITHIN).is_running())
}

/// `startup: up=`: the delay before the next guest starts.
fn startup_delay(ctx: &PlanContext<'_>, vmid: Vmid) -> Duration {
    Duration::from_secs(
        ctx.seen.guest_facts(vmid).and_then(|facts| facts.startup_seconds).unwrap_or(0).into(),
    )
}

/// How many guests from the front may start now: those with the same order number, or none while an
/// earlier one is starting or its delay runs.
fn how_many_start_next(
    ctx: &PlanContext<'_>,
    host: &HostName,
    startable: &[(u32, PendingStart<'_>)],
) -> usize {
    let Some((first_order, pending)) = startable.first() else { return 0 };
    if pending.asked {
        return startable.iter().take_while(|(_, pending)| pending.asked).count();
    }

    let mut starting = 0;
    for guest in ctx.guests_starting_on(host) {
        starting += 1;
        if !is_configuration_read(ctx, guest, host)
            || startup_order(ctx, guest) < *first_order
            || startup_delay(ctx, guest) > Duration::ZERO
        {
            return 0;
        }
    }
    if startup_delay_may_run(ctx, host) {
        return 0;
    }

    let with_same_order = startable.iter().take_while(|(order, _)| order == first_order).count();
    with_same_order.min(STARTS_AT_ONCE.saturating_sub(starting))
}

/// Whether the `startup: up=` delay of a guest that has started on `host` is not over, or not
/// known.
fn startup_delay_may_run(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    for (vmid, record) in &ctx.ledger.guests {
        let started =
            record.runs().filter(|last| last.host == *host && ctx.now < last.at + LONGEST_DELAY);
        let Some(last) = started else { continue };
        let delay = startup_delay(ctx, *vmid);
        let waits = delay > Duration::ZERO && ctx.set_timer(last.at + delay).is_running();
        if waits || !is_configuration_read(ctx, *vmid, host) {
            return true;
        }
    }
    false
}

/// An unavailable storage on `host` that the guest needs: a start without it would only fail.
fn missing_storage<'a>(ctx: &'a PlanContext<'_>, vmid: Vmid, host: &HostName) -> Option<&'a str> {
    let needed = &ctx.storages_of(ctx.guest(vmid)?)?.for_start;
    ctx.seen
        .storages
        .iter()
        .filter(|storage| storage.host == *host)
        .filter(|storage| !ctx.seen.is_active(storage))
        .map(|storage| storage.name.as_str())
        .find(|name| needed.contains(name))
}

/// The block of a guest whose storage is inactive. It names the storage's server if that is not on.
fn waits_for_storage(ctx: &PlanContext<'_>, guest: Guest<'_>, name: &str) -> Blocked {
    let target = &guest.host;
    let absent_server = ctx.policy.hosts().keys().find(|server| {
        ctx.state(server).is_known_not_to_serve()
            && ctx.links.served_by(server).iter().any(|storage| storage.name == name)
    });

    let Some(server) = absent_server else {
        let why = phrase!(CAUSES, "storage_inactive", name, target);
        return guest_waits_block(guest.vmid, target, why);
    };
    let why = phrase!(CAUSES, "storage_inactive/server", name, target, server);
    let block = guest_waits_block(guest.vmid, target, why);
    match ctx.ledger.host(server).drained() {
        Some(_) => until_undrained(block, server),
        None => block.remedy(text!(CAUSES, "remedy/why", host = server)),
    }
}

fn servers_are_ready(ctx: &PlanContext<'_>, guest: Guest<'_>) -> PlanResult {
    needs::are_ready(ctx, guest)?;

    let asleep = machines::storage_asleep(ctx, guest.vmid);
    match asleep.or_else(|| missing_storage(ctx, guest.vmid, &guest.host)) {
        Some(storage) => waits_for_storage(ctx, guest, storage).temporary(),
        None => Ok(()),
    }
}

fn may_start(ctx: &PlanContext<'_>, guest: Guest<'_>) -> PlanResult {
    let vmid = guest.vmid;
    let host = &guest.host;
    // Without quorum PVE starts no guest, so nothing else needs to be checked.
    if ctx.seen.quorate == Some(false) {
        return guest_waits_block(vmid, host, phrase!(CAUSES, "no_quorum")).temporary();
    }
    backoff(ctx, vmid, host)?;

    if startall_runs(ctx, host) {
        let block =
            guest_waits_block(vmid, host, phrase!(CAUSES, "startall", host)).nuance(Nuance::InTurn);
        return block.remedy(phrase!(CAUSES, "remedy/startall", host)).temporary();
    }
    // The last guests of that `startall` are still listed as stopped when it ends.
    let unreported_until = start_unreported_until(vmid, guest.record, ctx.seen);
    if guest.record.should_run()
        && unreported_until.is_some_and(|until| ctx.set_timer(until).is_running())
    {
        return Err(Blocker::AwaitingData);
    }

    copies::may_start(ctx, guest)?;
    mounts::are_mounted(ctx, guest, servers_are_ready(ctx, guest))?;

    // A hibernated guest is locked too, and its start resumes it.
    unlocked(ctx, guest, guest.busy_lock())
}

/// Reserves the memory of a guest on `host`, and space for the disks that migrate with it, if there
/// is enough.
fn reserve_room(
    ctx: &PlanContext<'_>,
    reservations: &mut Reservations,
    guest: Guest<'_>,
    host: &HostName,
) -> PlanResult {
    let mut candidate = Candidate::for_host(guest, host);
    candidate.along = partners_to_move(ctx, guest, host);
    if guest.host == *host {
        candidate.starts_in_place = true;
        candidate.local_disks = false;
        candidate.had_capacity = had_capacity(ctx, reservations, guest.vmid, host);
    }
    place_all(ctx, reservations, &[candidate]).map(drop).map_err(first_cause)
}

/// Whether a guest is known to fit on `host`, because it ran there before together with all guests
/// that run there now or are about to. PVE itself starts a guest without checking memory.
fn had_capacity(
    ctx: &PlanContext<'_>,
    reservations: &Reservations,
    vmid: Vmid,
    host: &HostName,
) -> bool {
    let last = ctx.ledger.guest(vmid).last.as_ref();
    let Some(GuestState::Stopped { how, beside }) =
        last.filter(|last| last.host == *host).map(|last| &last.what)
    else {
        return false;
    };

    let mut neighbours =
        ctx.running_on(host).map(|other| other.vmid).chain(reservations.guests_bound_for(host));
    *how != StopCause::Died && neighbours.all(|other| other == vmid || beside.contains(&other))
}

/// Whether PVE is still starting `onboot` guests on a host that came up; if so, it is asked again
/// soon.
pub fn startall_runs(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let runs = startall_state(ctx, host) == Startall::Unfinished;
    if runs {
        ctx.ask(Question::Readiness(host.clone()));
        ctx.set_timer(ctx.now + STARTALL_CHECKED_EVERY);
    }
    runs
}

/// How far PVE has come with its own start of the `onboot` guests on a host that came up.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Startall {
    /// The host has not been asked since it came up.
    Unknown,
    /// The task runs, or is still to begin: it exists only once `pve-guests` has begun, which
    /// `startall-onboot-delay` can delay by up to 5 minutes.
    Unfinished,
    Finished,
}

fn startall_state(ctx: &PlanContext<'_>, host: &HostName) -> Startall {
    // A `startall` that is run again after the boot shows only in the list of tasks.
    if ctx
        .seen
        .tasks
        .iter()
        .any(|task| task.host == *host && task.kind == TaskKind::StartAll && task.running())
    {
        return Startall::Unfinished;
    }

    let since = ctx.ledger.host(host).since;
    let last_read = ctx.seen.answers.get(&Question::Readiness(host.clone()));
    if last_read.is_none_or(|read| since.is_some_and(|since| read.asked.civil < since)) {
        return Startall::Unknown;
    }

    let is_finished = ctx.seen.readiness(host, since).is_some_and(|(_, readiness)| {
        let is_too_late_to_begin = readiness.uptime_seconds > STARTALL_BEGINS_WITHIN.as_secs();
        readiness.startall_done.unwrap_or(is_too_late_to_begin)
    });
    if is_finished { Startall::Finished } else { Startall::Unfinished }
}
