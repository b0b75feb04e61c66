//! Relief: which guest leaves a full host for one that is on to help it.
//!
//! Guests that prefer the helper go there anyway. If that is not enough, others follow one by one,
//! the smallest that suffices first. They return when the helper goes, and not before.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{GuestKind, HostName, Vmid};
use spot_policy::WhenFull;

use super::capacity::{Candidate, Reservations, SHOWN_WITHIN, fit};
use crate::plan::constraints::load::{Excess, Margin};
use crate::plan::constraints::migratable::may_ever_go;
use crate::plan::constraints::rules::backoff;
use crate::plan::context::PlanContext;
use crate::reasons::in_use::is_waited_for;
use crate::reasons::{Guest, ReasonSource};

/// No guest moves twice within this time for the sake of the pool, unless its host goes.
const RESTS: Duration = Duration::from_hours(1);

/// Whether `helper` is on because `host` is full.
pub fn helps(ctx: &PlanContext<'_>, helper: &HostName, host: &HostName) -> bool {
    let helps = |it: &_| matches!(it, ReasonSource::Pressure { hosts, .. } if hosts.contains(host));
    ctx.reasons(helper).iter().any(|one| helps(&one.source))
}

/// The next guest of each full host that goes to a helper, and where.
pub fn leaving(ctx: &PlanContext<'_>, promised: &Reservations) -> BTreeMap<Vmid, HostName> {
    let mut leaving = BTreeMap::new();
    for helper in ctx.policy.hosts().keys().filter(|helper| ctx.open_to_guests(helper)) {
        for when in ctx.policy.when_full_rules(helper) {
            let full = when.hosts.iter().filter(|host| helps(ctx, helper, host));
            for host in full.filter(|host| ctx.seen.is_member(host) && !ctx.left_alone(host)) {
                let next = next(ctx, promised, when, (host, helper));
                leaving.extend(next.map(|vmid| (vmid, helper.clone())));
            }
        }
    }
    leaving
}

fn next(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    when: &WhenFull,
    (host, helper): (&HostName, &HostName),
) -> Option<Vmid> {
    let records = ctx.ledger.guests.values().filter_map(|record| record.placed.as_ref());
    let mut left = records.filter(|placed| placed.from == *host);
    if !Excess::of(ctx, host, when, Margin::NONE).full()
        || left.any(|placed| ctx.replan_if_future(placed.at + SHOWN_WITHIN))
    {
        return None;
    }
    let moving = ctx.in_flight_guests();
    let runs = ctx.guests_on(host).filter(|guest| guest.needs_room());
    let (goes, stays): (Vec<_>, Vec<_>) = runs
        .partition(|guest| moving.contains(&guest.vmid) || prefers(ctx, *guest, (host, helper)));
    let memory = |guest: &Guest<'_>| ctx.memory(*guest).unwrap_or(0).cast_signed();
    let cores = |guest: &Guest<'_>| guest.cpu.map_or(0, |cpu| cpu.used_millicores).cast_signed();
    // The guests that prefer the helper may free enough room when they leave.
    let over = Excess::of(ctx, host, when, Margin::RELIEF);
    let bytes = over.bytes.map_or(0, |over| over - goes.iter().map(memory).sum::<i64>());
    let millicores = over.millicores.map_or(0, |over| over - goes.iter().map(cores).sum::<i64>());
    let needed = if bytes > 0 { bytes } else { millicores };
    if needed <= 0 {
        return None;
    }
    let weight = |guest: &Guest<'_>| if bytes > 0 { memory(guest) } else { cores(guest) };
    let mut able: Vec<(i64, Vmid)> = stays
        .into_iter()
        .filter(|guest| able(ctx, promised, *guest, helper))
        .map(|guest| (weight(&guest), guest.vmid))
        .filter(|(weight, _)| *weight > 0)
        .collect();
    able.sort_unstable();
    let enough = able.iter().find(|(weight, _)| *weight >= needed);
    enough.or(able.last()).map(|(_, vmid)| *vmid)
}

/// Whether a guest leaves `host` for `helper` by its own rule.
fn prefers(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    (host, helper): (&HostName, &HostName),
) -> bool {
    let first = guest.preferred_hosts().iter().find(|one| [host, helper].contains(one));
    first == Some(helper) && moves(ctx, guest, helper)
}

fn able(
    ctx: &PlanContext<'_>,
    promised: &Reservations,
    guest: Guest<'_>,
    helper: &HostName,
) -> bool {
    let candidate = Candidate::new(guest, vec![(helper.clone(), 0)]);
    may_help(ctx, guest, helper)
        && guest.lock.is_none()
        && ctx.takes(helper, guest.vmid)
        && fit(ctx, promised, &[candidate]).is_ok()
}

/// Whether a guest of a full host may go to `helper`, as far as known.
pub fn may_help(ctx: &PlanContext<'_>, guest: Guest<'_>, helper: &HostName) -> bool {
    guest.needs_room()
        && guest.rule.is_none_or(|rule| rule.may_run_on(helper))
        && moves(ctx, guest, helper)
}

fn moves(ctx: &PlanContext<'_>, guest: Guest<'_>, helper: &HostName) -> bool {
    let restart_waits = guest.kind == GuestKind::Ct && is_waited_for(ctx, guest);
    !moved_recently(ctx, guest)
        && !restart_waits
        && backoff(ctx, guest.vmid, helper).is_ok()
        && may_ever_go(ctx, guest, helper)
}

/// Whether a guest has moved too recently to move again for the pool.
pub fn moved_recently(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.record.placed.as_ref().is_some_and(|placed| ctx.replan_if_future(placed.at + RESTS))
}
