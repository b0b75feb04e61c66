//! Gives a sleep up for a while when its drain keeps being undone. Either a person or another
//! program keeps bringing a guest back, or `spot` itself does, because something cancels each
//! power-off. Every round interrupts guests, so this limit applies whatever the cause.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::ReasonCode;
use spot_model::HostName;
use spot_model::request::Request;

use crate::facts::priority::outage;
use crate::facts::{Blocked, Guest, PlanResult, blocked};
use crate::ledger::{AttemptKind, Entry};
use crate::plan::constraints::rules::sent_off_since;
use crate::plan::context::{PlanContext, PlannedMove};
use crate::reasons::{DesiredState, Reason};

/// The sleep is given up when its drain has been undone this many times.
const UNDONE_AT_MOST: u32 = 3;
const RETRY_DELAY: Duration = Duration::from_hours(24);

/// Whether the guests of `host` may be moved or stopped once more.
pub(super) fn may_evict_again(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    for guest in ctx.running_on(host).map(|guest| guest.vmid) {
        let Some(eviction) = ctx.ledger.evictions.undone(guest, host) else { continue };
        let until = eviction.at + RETRY_DELAY;
        if eviction.times_undone >= UNDONE_AT_MOST
            && !must_try_again(ctx, host, eviction.at)
            && ctx.set_timer(until).is_running()
        {
            return blocked!("sleep_undone", host, guest).until(until).lasting();
        }
    }
    Ok(())
}

/// Whether `host` may be drained for a power-off once more.
pub(super) fn may_drain_again(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    may_evict_again(ctx, host)?;

    let Some(abandoned) = ctx.ledger.host(host).failure(AttemptKind::AbandonedDrain) else {
        return Ok(());
    };
    if abandoned.times < UNDONE_AT_MOST || must_try_again(ctx, host, abandoned.at) {
        return Ok(());
    }

    let next_window = ctx.policy.next_opening(host, abandoned.at, &[]);
    let window_closes = next_window.and_then(|(_, window)| window.closes).unwrap_or(Timestamp::MAX);
    let until = window_closes.min(abandoned.until(AttemptKind::AbandonedDrain));
    if ctx.set_timer(until).has_expired() {
        return Ok(());
    }

    let why = abandoned.because.as_deref().unwrap_or_default();
    blocked!("sleep_undone/drains", host, times = abandoned.times, why).until(until).lasting()
}

fn must_try_again(ctx: &PlanContext<'_>, host: &HostName, given_up: Timestamp) -> bool {
    sent_off_since(ctx, host, given_up) || outage::affecting(ctx, host, None).is_some()
}

/// The entries for the drains that these `moves` undo, although nobody asked for their guests.
/// `objections` says what stands against the power-off of each host.
pub(in crate::plan) fn abandoned_drains(
    ctx: &PlanContext<'_>,
    moves: &[PlannedMove],
    objections: &BTreeMap<HostName, Blocked>,
) -> Vec<Entry> {
    let hosts: BTreeSet<&HostName> = moves
        .iter()
        .flat_map(|planned| &planned.requests)
        .filter_map(Request::guest_and_destination)
        .filter(|(vmid, host)| ctx.guest(*vmid).is_some_and(|guest| undoes_drain(ctx, guest, host)))
        .map(|(_, host)| host)
        .filter(|host| !ctx.reasons(host).iter().any(is_demand))
        .collect();

    hosts
        .into_iter()
        .map(|host| {
            let reason = ctx.desired_state(host).and_then(DesiredState::strongest);
            let why = reason
                .map(|reason| reason.sentence.as_str())
                .or(objections.get(host).map(|block| block.sentence.as_str()))
                .unwrap_or("a guest could not leave");
            Entry::DrainAbandoned { host: host.clone(), why: why.to_owned() }
        })
        .collect()
}

/// Whether the return of `guest` to `host` undoes a drain that has not been counted yet.
fn undoes_drain(ctx: &PlanContext<'_>, guest: Guest<'_>, host: &HostName) -> bool {
    let Some(left) = ctx.ledger.evictions.left_at(guest.vmid, host) else { return false };
    let is_still_away = if guest.host == *host {
        guest.record.last_event_at() == Some(left)
    } else {
        guest.record.arrived() == Some(left)
    };

    let record = ctx.ledger.host(host);
    let is_counted =
        record.failure(AttemptKind::AbandonedDrain).is_some_and(|last| left <= last.at);
    let is_down_undone = ctx.ledger.uses.resumed.get(host).is_some_and(|at| left <= *at);
    let has_new_window = guest.own_window_open_at(ctx.now).is_some_and(|open| left < open.opens);

    is_still_away && !is_counted && !is_down_undone && !has_new_window
}

/// Whether a window, a signal, a command, a wake-up packet or a door is behind `reason`. The
/// codes stand for a booking, a door and a packet, which share their source with other uses.
fn is_demand(reason: &Reason) -> bool {
    reason.source.properties().is_demand
        || matches!(reason.code, ReasonCode::Ahead | ReasonCode::Door | ReasonCode::Knock)
}
