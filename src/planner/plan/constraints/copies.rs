//! Keeps `spot` from starting a copy of a guest, or two guests with one MAC address.
//!
//! `facts/input/identity.rs` says what a copy is. This file requests guest configurations for their
//! MAC addresses. A guest that a person asks for with a command is started in any case.

use std::time::Duration;

use spot_model::request::Request;
use spot_model::{Question, REPORTED_WITHIN, Vmid};

use super::out_of_reach::may_be_running;
use crate::facts::guests::originals::{
    Original, has_door, original_of, share_a_mac, with_same_mac,
};
use crate::facts::leases::for_guest;
use crate::facts::{Blocked, Guest, PlanResult, blocked};
use crate::ledger::LeaseOrigin;
use crate::plan::context::{PlanContext, PlannedMove};

/// Before one start, the configurations of at most this many other guests are read.
const MOST_GUESTS_COMPARED: usize = 200;
/// Guests with the same MAC address are read again this often, to see whether one was changed.
const SHARED_MAC_READ_EVERY: Duration = Duration::from_mins(10);
/// The configuration of a new guest is asked for again if it could not be read this long ago.
const FAILED_READ_COUNTS_FOR: Duration = Duration::from_mins(1);

/// Whether a guest is no copy, and no running guest has its MAC address.
pub fn may_start(ctx: &PlanContext<'_>, guest: Guest<'_>) -> PlanResult {
    if is_commanded(ctx, guest.vmid) {
        return Ok(());
    }
    if let Some(original) = original_of(ctx, guest) {
        return block_of_copy(ctx, guest.vmid, original).lasting();
    }

    let Some(twin) =
        with_same_mac(ctx, guest.vmid).into_iter().find(|twin| may_be_running(ctx, *twin))
    else {
        return Ok(());
    };
    // Nobody waits for batch work, so it is reported as a copy instead of as a waiting guest.
    if guest.preemptible() {
        return block_of_copy(ctx, guest.vmid, Original::SameMac(twin.vmid)).lasting();
    }

    watch_macs(ctx, [guest.vmid, twin.vmid]);
    blocked!("guest_waits/mac", guest = guest.vmid, other = twin.vmid).host(&guest.host).lasting()
}

fn is_commanded(ctx: &PlanContext<'_>, vmid: Vmid) -> bool {
    for_guest(ctx, vmid).any(|lease| {
        matches!(lease.origin, LeaseOrigin::Requested | LeaseOrigin::RequestedWithoutLength)
    })
}

fn block_of_copy(ctx: &PlanContext<'_>, guest: Vmid, original: Original) -> Blocked {
    match original {
        Original::SameName(other) => blocked!("guest_copy", guest, other),
        Original::SameMac(other) => {
            watch_macs(ctx, [guest, other]);
            blocked!("guest_copy/mac", guest, other)
        }
    }
}

fn watch_macs(ctx: &PlanContext<'_>, guests: [Vmid; 2]) {
    for guest in guests.into_iter().filter_map(|vmid| ctx.guest(vmid)) {
        if is_readable(ctx, guest) {
            ctx.ask_every(Question::Guest(guest.vmid), SHARED_MAC_READ_EVERY);
        }
    }
}

fn is_readable(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    ctx.seen.is_member(&guest.host) && guest.busy_lock().is_none()
}

/// Whether all configurations have been read that [`may_start`] needs to compare MAC addresses.
/// Missing ones are asked for.
pub fn ensure_macs_read(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    if is_commanded(ctx, guest.vmid) || !is_readable(ctx, guest) {
        return true;
    }

    // A guest without any recorded event is new, and may be a copy of any other. An older one need
    // only be compared with those that have started since it stopped. (`None` is less than any
    // time, so a new guest passes every other through this filter.)
    let stopped_at = guest.record.last_event_at();
    let others = ctx.guests().filter(|other| {
        other.kind == guest.kind && other.record.runs().map(|last| last.at) >= stopped_at
    });

    let mut are_read = stopped_at.is_some() || ensure_new_guest_read(ctx, guest.vmid);
    for other in others.take(MOST_GUESTS_COMPARED).filter(|other| other.record.macs.is_empty()) {
        if is_readable(ctx, other) && ctx.seen.age(&Question::Guest(other.vmid)).is_none() {
            ctx.ask_for_configuration(other.vmid);
            are_read = false;
        }
    }
    are_read
}

/// Whether the configuration of a new guest was read after its last task; if not, it is asked for.
/// A restore writes the configuration last, and PVE's report shows the name later still.
fn ensure_new_guest_read(ctx: &PlanContext<'_>, vmid: Vmid) -> bool {
    let changed_at = ctx
        .seen
        .tasks
        .iter()
        .filter(|task| task.guest == Some(vmid))
        .filter_map(|task| task.ended_at)
        .filter(|at| *at <= ctx.now)
        .max();
    if changed_at.is_some_and(|at| ctx.set_timer(at + REPORTED_WITHIN).is_running()) {
        return false;
    }

    let is_read = ctx.seen.answers.get(&Question::Guest(vmid)).is_some_and(|read| {
        let is_recent = ctx.seen.turn_began.since(read.asked) < FAILED_READ_COUNTS_FOR;
        changed_at.is_none_or(|at| read.asked.civil >= at) && (read.answer.is_ok() || is_recent)
    });
    if !is_read {
        ctx.ask_for_configuration(vmid);
    }
    is_read
}

/// Of the guests with one MAC address that this plan would start together, only the first starts.
pub fn start_one_for_each_mac(ctx: &PlanContext<'_>, moves: &mut [PlannedMove]) {
    let mut starting: Vec<Vmid> = Vec::new();
    for planned in moves {
        planned.requests.retain(|request| {
            let Request::StartGuest { guest, .. } = request else { return true };
            let is_first = !starting.iter().any(|other| share_a_mac(ctx, *guest, *other));
            starting.push(*guest);
            is_first
        });
    }
}

/// The copies that stay off although `spot` starts guests like them.
pub fn report(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut blocks = Vec::new();
    for guest in ctx.guests().filter(|guest| guest.record.runs().is_none()) {
        if looks_startable(ctx, guest)
            && let Some(original) = original_of(ctx, guest)
            && !is_commanded(ctx, guest.vmid)
        {
            blocks.push(block_of_copy(ctx, guest.vmid, original));
        }
    }
    blocks
}

/// Whether the rule or the name of `guest` might lead the owner to expect that `spot` starts it.
fn looks_startable(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let meant = guest.record.name_means.unwrap_or(guest.vmid);
    guest.rule.is_some_and(|rule| rule.knock || rule.preemptible || !rule.serves.is_empty())
        || guest.has_schedule()
        || guest.record.should_run()
        || ctx.graph.users_of(meant).next().is_some()
        || has_door(ctx, meant)
}
