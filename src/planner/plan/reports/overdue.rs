//! Reports each guest that should run but does not, ten minutes after its host was ready, with a
//! remedy. A guest whose start has failed is also reported while that start is tried again, and
//! so is a VM that has failed to resume from hibernation.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::text;
use spot_model::{HostName, REPORTED_WITHIN, Vmid};

use crate::facts::{Blocked, Guest, GuestPhase, blocked};
use crate::ledger::AttemptKind;
use crate::plan::constraints::rules::{
    guest_waits_block, is_off_by_its_rule, recent_failure, until_undrained,
};
use crate::plan::context::{PlanContext, StageOutput};
use crate::reasons::{GuestScope, Reason, ReasonSource};

/// A guest without obstacles starts within this time.
const GUEST_START_TIMEOUT: Duration = Duration::from_secs(600);
/// A host with a reason to be on should be ready within this time.
const HOST_READY_TIMEOUT: Duration = Duration::from_secs(900);

/// The blocks for overdue guests. `known` has the blocks and moves of the other stages.
pub fn report(ctx: &PlanContext<'_>, known: &StageOutput) -> Vec<Blocked> {
    let blocked: BTreeSet<Vmid> = known.blocked.iter().filter_map(|block| block.guest).collect();
    let planned = known.moves.iter().filter_map(|planned| planned.purpose.guest());
    // A guest with an open operation may have started a moment ago, before PVE shows it running.
    let begun = ctx
        .ledger
        .operations
        .values()
        .filter(|operation| operation.open())
        .filter_map(|operation| operation.purpose.guest());
    let under_way: BTreeSet<Vmid> = planned.chain(begun).chain(ctx.in_flight_guests()).collect();

    ctx.guests()
        .filter(|guest| !blocked.contains(&guest.vmid))
        .filter_map(|guest| {
            if under_way.contains(&guest.vmid) {
                block_if_retried(ctx, guest)
            } else if ctx.should_run(guest) {
                block_if_overdue(ctx, guest)
            } else {
                None
            }
        })
        .chain(ctx.guests().filter_map(|guest| block_if_resume_failed(ctx, guest)))
        .collect()
}

/// A failed start stays a block during the next try, so that no monitor reports a recovery.
fn block_if_retried(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let failure = recent_failure(ctx, guest.vmid, AttemptKind::Guest)?;
    awaited_on(ctx, guest)?;
    let because = failure.because.as_ref().map_or(String::new(), |why| format!(" ({why})"));
    let why = format!("its last request failed{because}; spot is trying again");
    Some(guest_waits_block(guest.vmid, &guest.host, why))
}

/// Only a hard stop helps a VM that has lost its saved state, and that is left to its owner.
fn block_if_resume_failed(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    if guest.phase == GuestPhase::Resuming {
        ctx.set_timer(ctx.now + REPORTED_WITHIN);
    }
    (guest.phase == GuestPhase::ResumeFailed)
        .then(|| blocked!("guest_left_paused/resume", host = guest.host, guest = guest.vmid))
}

/// Every guest that should run now and does not, whatever the cause, with the host that wants it.
pub fn missing_guests(ctx: &PlanContext<'_>) -> Vec<(Vmid, HostName)> {
    let is_due = |guest: &Guest<'_>| ctx.should_run(*guest) || ctx.asked_for(guest.vmid);
    ctx.guests()
        .filter(is_due)
        .filter_map(|guest| {
            let (host, since) = awaited_on(ctx, guest)?;
            let is_left_off =
                !ctx.should_run(guest) && guest.record.manual_stop_since(since).is_some();
            (!is_left_off).then_some((guest.vmid, host))
        })
        .collect()
}

/// The host that waits for a guest which does not run, and since when.
fn awaited_on(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<(HostName, Timestamp)> {
    if guest.phase.may_be_up() || guest.preemptible() {
        return None;
    }

    let (host, since) = host_that_wants(ctx, guest)?;
    // A guest is not fetched from a host that is off or frozen; both are reported elsewhere.
    // But a request cannot follow its guest to a host that no policy names.
    let frozen = ctx.ledger.host(&guest.host).is_frozen();
    let is_out_of_reach = host != guest.host && !ctx.seen.is_member(&guest.host);
    let strands_request = ctx.policy.host(&guest.host).is_none() && ctx.asked_for(guest.vmid);
    if frozen || (is_out_of_reach && !strands_request) {
        return None;
    }
    Some((host, since))
}

fn block_if_overdue(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let vmid = guest.vmid;
    let (host, since) = awaited_on(ctx, guest)?;
    if ctx.seen.is_absent(&host) && ctx.policy.quiet_now(&host, ctx.now).is_some() {
        return None;
    }

    let opened = guest.rule.and_then(|rule| rule.window_at(ctx.now).0).map(|open| open.opens);
    let stopped = guest.record.last_event_at().max(opened)?;
    // A host that is shutting down starts no guest, although the ledger still has it as ready.
    let ready = if ctx.ledger.is_powering_off(&host) { None } else { ctx.ledger.host(&host).ready };
    let due = match ready {
        Some(ready) => since.max(ready).max(stopped) + GUEST_START_TIMEOUT,
        None => since.max(stopped) + HOST_READY_TIMEOUT,
    };
    if ctx.set_timer(due).is_running() {
        return None;
    }

    if ctx.ledger.host(&host).drained().is_some() {
        let block = guest_waits_block(vmid, &host, format!("{host} is drained"));
        return Some(until_undrained(block, &host));
    }

    let (why, remedy) = if ready.is_none() {
        (format!("{host} is not ready"), text!(CAUSES, "remedy/why", host))
    } else if guest.record.failures.contains_key(&AttemptKind::Guest) {
        (format!("it has not started on {host} within 10 min"), text!(CAUSES, "remedy/start", vmid))
    } else {
        let elsewhere =
            if guest.host == host { String::new() } else { format!(" is on {}, and", guest.host) };
        let why = format!("it{elsewhere} should run on {host}, but spot has not tried to start it");
        (why, text!(CAUSES, "remedy/up_guest", vmid))
    };
    Some(guest_waits_block(vmid, &host, why).remedy(remedy))
}

/// The first host with a reason that brings this guest, even if it cannot take it, and since when.
fn host_that_wants(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<(HostName, Timestamp)> {
    guest.preferred_hosts().iter().chain([&guest.host]).find_map(|host| {
        let desired = ctx.desired_state(host).filter(|desired| desired.left_alone.is_none())?;
        let reasons =
            desired.reasons.iter().filter(|reason| expects_guest(ctx, guest, host, reason));
        Some((host.clone(), reasons.map(|reason| reason.since).min()?))
    })
}

/// Whether `guest` should be running by now because of this reason of `host`.
fn expects_guest(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    host: &HostName,
    reason: &Reason,
) -> bool {
    // A backup delays nothing as long as the window has not opened.
    let is_early = reason.source == ReasonSource::Ahead && guest.locked_by_backup();
    let is_off_on_purpose =
        reason.guests == GuestScope::All && is_off_by_its_rule(ctx, guest, host);

    reason.brings(guest.vmid)
        && !reason.is_from_maintenance(ctx.ledger)
        && !is_early
        && !is_off_on_purpose
}
