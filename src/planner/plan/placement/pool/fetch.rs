//! Wakes a host for stopped guests that lie there and should run again: `spot` had stopped them, or
//! the host was lost. The host is woken once. The guests then start or move, and it sleeps again.
//!
//! Also keeps a host on until a requested guest has left it for the host that it was requested on.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, coded};
use spot_model::{GuestConfiguration, HostName};

use crate::facts::Guest;
use crate::facts::guests::obstacle::migration_method;
use crate::facts::leases::requests;
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::kept_off_against;
use crate::ledger::StopCause;
use crate::plan::context::PlanContext;
use crate::plan::placement::capacity::{Reservations, has_room, is_reported};
use crate::plan::placement::evacuation::may_stop;
use crate::reasons::{GuestScope, Reason, ReasonSource};

/// A host that was woken for a stopped guest stays on for it this long at most.
const FETCH_WITHIN: Duration = Duration::from_mins(30);

pub fn reasons(ctx: &PlanContext<'_>) -> Vec<(HostName, Reason)> {
    let mut reasons: Vec<(HostName, Reason)> = Vec::new();
    for guest in ctx.guests() {
        let Some(reason) = reason_to_fetch(ctx, guest) else { continue };
        let host = guest.host.clone();
        if !reasons.iter().any(|(other, known)| *other == host && known.guests == reason.guests) {
            reasons.push((host, reason));
        }
    }

    reasons.extend(
        ctx.policy
            .hosts()
            .keys()
            .filter_map(|host| Some((host.clone(), reason_to_hand_over(ctx, host)?))),
    );
    reasons
}

/// The reason of `host` to stay on for a requested guest that its sleep would stop, or leave behind.
fn reason_to_hand_over(ctx: &PlanContext<'_>, host: &HostName) -> Option<Reason> {
    let record = ctx.ledger.host(host);
    let is_going_off = !record.member || ctx.ledger.is_powering_off(host);
    if is_going_off || record.hold.is_some() || ctx.wanted(host) {
        return None;
    }

    requests::waiting_on(ctx, host).find_map(|(to, lease)| {
        let guest = ctx.guest(lease.guest?)?;
        let would_be_down = guest.phase.is_stopped() || guest.may_sleep_with_host();
        let is_overruled = record.down_since() > Some(lease.since)
            || ctx.ledger.test_wakes.contains_key(host)
            || outage::affecting(ctx, host, Some(guest)).is_some();
        let sentence = coded!(REASONS, "left_behind/requested", guest = guest.vmid, to);
        (would_be_down && !is_overruled)
            .then(|| Reason::new(ReasonSource::Fetch, sentence, lease.since))
    })
}

/// The reason of its host to be on for this guest, if it has one.
fn reason_to_fetch(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Reason> {
    let (stopped, cause) = guest.record.stopped()?;
    let host = &guest.host;
    let record = ctx.ledger.host(host);
    let stopped_with_host = cause == StopCause::WithHost;
    // A guest that was lost with its host is new demand, which takes priority over an earlier plain
    // `spot down`. That command was to leave it running.
    let wish = if stopped_with_host { Wish::demand(stopped.at) } else { Wish::ROUTINE };
    if guest.preemptible()
        || record.hold.is_some()
        || kept_off_against(ctx, host, wish)
        || ctx.wanted(host)
    {
        return None;
    }

    let since = match cause {
        StopCause::WithHost => {
            // The guest is fetched only if a regular sleep of its host would have left it running,
            // there or on another host.
            (!guest.may_sleep_with_host() || belongs_elsewhere(ctx, guest)).then_some(stopped.at)
        }
        _ if guest.has_schedule() => None,
        StopCause::ShutDown | StopCause::Hibernated => preferred_since(ctx, guest),
        StopCause::ByPolicy => outage_ended(ctx, guest),
        StopCause::Died => None,
    };
    let since = since?.max(stopped.at);
    if !ctx.should_run(guest) {
        return None;
    }

    let is_due = match (record.off, record.came_up) {
        // Only a host that was lost is woken, not one that was meant to go off.
        (Some(off), _) if stopped_with_host => off.is_unwanted(),
        // The host is woken once: not if it has gone off after the guest became due.
        (Some(off), _) => off.at < since,
        // A lock keeps the host on anyway. The guest gets its time once the owner has removed it.
        (None, _) if stopped_with_host && is_reported(ctx, guest.vmid, &BlockCode::GuestLocked) => {
            true
        }
        // The host is back. A guest that does not start keeps it on only for a while.
        (None, came_up) => came_up
            .max(guest.record.unlocked_at)
            .is_some_and(|at| stopped.at < at && ctx.now < at + FETCH_WITHIN),
    };

    let guests = if stopped_with_host { GuestScope::None } else { GuestScope::Only(guest.vmid) };
    let sentence = coded!(REASONS, "left_behind", guest = guest.vmid);
    is_due.then(|| Reason { guests, ..Reason::new(ReasonSource::Fetch, sentence, since) })
}

/// Whether a host that a guest prefers is on.
fn belongs_elsewhere(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let is_on = |other: &HostName| *other != guest.host && ctx.open_to_guests(other);
    !guest.pinned() && guest.preferred_hosts().iter().any(is_on)
}

/// Since when another host has been ready for a guest that `spot` had moved to where it lies. That
/// is a better host, or after an unscheduled stay any that the guest prefers: a request must not
/// cost a guest its usual hours.
fn preferred_since(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Timestamp> {
    let placed = guest.record.placed.as_ref().filter(|placed| placed.to == guest.host)?;
    let may_go_to_any =
        was_stay_unscheduled(ctx, guest, placed.at) && can_leave_running(ctx, guest);
    let target = guest
        .preferred_hosts()
        .iter()
        .take_while(|other| may_go_to_any || **other != guest.host)
        .filter(|other| ctx.brings_guest(other, guest.vmid))
        .find(|other| has_room(ctx, &Reservations::in_flight(ctx), guest, other))?;

    ctx.reasons(target)
        .iter()
        .filter(|reason| reason.brings(guest.vmid))
        .map(|reason| reason.since)
        .filter(|since| *since <= ctx.now)
        .max()
        .max(ctx.ledger.host(target).ready)
}

/// Whether no window of its host was open between the arrival of a guest and its stop.
fn was_stay_unscheduled(ctx: &PlanContext<'_>, guest: Guest<'_>, arrived: Timestamp) -> bool {
    let next = ctx.policy.next_opening(&guest.host, arrived, &[]);
    ctx.policy.scheduled(&guest.host, arrived, &[]).next().is_none()
        && next.is_none_or(|(_, opening)| {
            guest.record.last_event_at().is_none_or(|at| at < opening.opens)
        })
}

/// A fetched guest starts where it lies, so it must be able to migrate while it runs.
fn can_leave_running(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let unknown = GuestConfiguration::default();
    migration_method(ctx.seen, guest, true, guest.facts(ctx.seen).unwrap_or(&unknown)).is_ok()
}

/// When the outage ended that stopped a guest, which would have run on otherwise.
fn outage_ended(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<Timestamp> {
    let ended = ctx
        .policy
        .guest_rest_conditions(guest.traits())
        .filter_map(|(_, rest)| ctx.ledger.conditions.changed_at(&rest.is))
        .max()?;
    if may_stop(ctx, guest) { None } else { Some(ended) }
}
