//! Which guests go on running, and so keep their host on, when all windows and leases have ended.
//!
//! A guest goes on running if its rule does not let it stop, or if something lasting depends on it:
//! another such guest, a guest on a host that stays on, or the mount of such a host. The pool, the
//! choice of the voters and the forecasts look ahead with this. The drain makes its own checks.

use std::collections::BTreeSet;

use spot_messages::phrase;
use spot_model::{GuestKind, HostName, Vmid};

use super::evacuation::{intrinsic_obstacle, may_stop};
use crate::facts::{Blocked, Guest, blocked};
use crate::plan::constraints::migratable::may_ever_go;
use crate::plan::constraints::needed::{remedy_for_need, serves_disks, why_needed};
use crate::plan::constraints::rules::fallback_hosts;
use crate::plan::context::PlanContext;

/// Says which hosts are assumed to stay on, beside those that are always on.
pub type StaysOn<'s> = &'s dyn Fn(&HostName) -> bool;

/// The [`StaysOn`] that assumes no host to stay on beside those that are always on.
pub fn only_always_on(_host: &HostName) -> bool {
    false
}

/// A guest that keeps `host` on, whichever other hosts are on.
pub fn stuck_guest(ctx: &PlanContext<'_>, host: &HostName) -> Option<Vmid> {
    let may_not_stop =
        || ctx.guests_on(host).filter(|guest| guest.needs_room() && !may_stop(ctx, *guest));
    // The rules are checked first, because that needs no request to PVE.
    may_not_stop()
        .find(|guest| guest.pinned() || fallback_hosts(ctx, *guest).next().is_none())
        .or_else(|| may_not_stop().find(|guest| cannot_migrate(ctx, *guest)))
        .or_else(|| kept_for_others(ctx, host, &only_always_on))
        .map(|guest| guest.vmid)
}

/// A guest that went down with `host`, is started again with it, and will then keep it on.
pub fn stuck_after_its_start<'a>(ctx: &PlanContext<'a>, host: &HostName) -> Option<Guest<'a>> {
    ctx.guests_on(host).filter(|guest| guest.record.should_run()).find(|guest| {
        let runs_on = !guest.may_sleep_with_host() && !guest.has_schedule() && !guest.preemptible();
        runs_on && cannot_migrate(ctx, *guest)
    })
}

/// Whether a running guest needs room on some host for good.
pub fn must_run(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.needs_room()
        && (!may_stop(ctx, guest) || lasting_need(ctx, guest, &only_always_on).is_some())
}

/// A guest that keeps `host` on, or has it woken, because it is needed for good and cannot leave
/// without an interruption.
pub fn kept_for_others<'a>(
    ctx: &PlanContext<'a>,
    host: &HostName,
    stays_on: StaysOn<'_>,
) -> Option<Guest<'a>> {
    if ctx.graph.has_no_needed_guest() {
        return None;
    }

    let is_off = !ctx.seen.is_member(host);
    ctx.guests_on(host).find(|guest| {
        if !guest.phase.may_be_up() && !guest.record.should_run() {
            return false;
        }
        if lasting_need(ctx, *guest, stays_on).is_none() {
            return false;
        }
        // Only a VM on a host that is on can leave without an interruption, by a live migration.
        is_off || guest.kind == GuestKind::Ct || cannot_migrate(ctx, *guest)
    })
}

/// Whether a guest can migrate to no host that its rule allows, whichever of them are on.
pub fn cannot_migrate(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let targets = fallback_hosts(ctx, guest).map(|(target, _)| target);
    intrinsic_obstacle(ctx, guest, targets).is_some()
}

/// What would still depend on a guest if its own host went to sleep. The sentence of the result has
/// no subject, so that it can follow the name of that guest.
pub fn lasting_need(
    ctx: &PlanContext<'_>,
    needed: Guest<'_>,
    stays_on: StaysOn<'_>,
) -> Option<Blocked> {
    let vmid = needed.vmid;
    let host = &needed.host;
    let stays_on = |other: &HostName| other != host && (ctx.is_always_on(other) || stays_on(other));

    let (why, remedy) = if let Some(user) = lasting_user(ctx, vmid, &stays_on) {
        (why_needed(ctx, needed, user), remedy_for_need(ctx, needed, user))
    } else {
        let mount = ctx.graph.mounts_of(vmid).find(|mount| stays_on(&mount.from))?;
        let (storage, by) = (mount.storage_name(), &mount.from);
        (phrase!(CAUSES, "needed/mount", storage, by), phrase!(CAUSES, "remedy/mount", storage, by))
    };
    Some(blocked!("obstacle/needed", why).guest(vmid).remedy(remedy))
}

/// A guest that goes on running and needs this one, itself or through others that run.
fn lasting_user(ctx: &PlanContext<'_>, needed: Vmid, stays_on: StaysOn<'_>) -> Option<Vmid> {
    // Most guests have no users, and then nothing needs to be allocated.
    ctx.graph.users_of(needed).next()?;

    let mut visited = BTreeSet::from([needed]);
    let mut pending = vec![needed];
    while let Some(next) = pending.pop() {
        let users = ctx.graph.users_of(next).filter(|user| visited.insert(*user));
        for user in users.filter_map(|user| ctx.guest(user)) {
            if !runs_or_will_start(ctx, user, stays_on) {
                continue;
            }
            if goes_on_running(ctx, user, stays_on) {
                return Some(user.vmid);
            }
            pending.push(user.vmid);
        }
    }
    None
}

/// Batch work does not count, because it is stopped instead of keeping another guest running.
fn runs_or_will_start(ctx: &PlanContext<'_>, user: Guest<'_>, stays_on: StaysOn<'_>) -> bool {
    let will_start = stays_on(&user.host) && !user.preemptible() && ctx.should_run(user);
    will_start || (ctx.seen.is_member(&user.host) && user.needs_room())
}

/// Whether neither the clock nor the sleep of a host stops a guest.
fn goes_on_running(ctx: &PlanContext<'_>, user: Guest<'_>, stays_on: StaysOn<'_>) -> bool {
    let can_move_to_running_host = || {
        fallback_hosts(ctx, user).any(|(host, _)| stays_on(host) && may_ever_go(ctx, user, host))
    };
    let outlasts_sleeps =
        || stays_on(&user.host) || !may_stop(ctx, user) || can_move_to_running_host();
    ctx.graph.is_in_circle(user.vmid) || (!user.has_schedule() && outlasts_sleeps())
}

/// The running guests that may have a disk on the storage of a guest whose host may sleep. Only
/// their configurations show whether they need that guest.
pub fn possible_disk_users(ctx: &PlanContext<'_>) -> Vec<Vmid> {
    let mut on_sleepers = ctx.guests().filter(|guest| !ctx.is_always_on(&guest.host));
    if ctx.graph.has_no_needed_guest() || !on_sleepers.any(|guest| serves_disks(ctx, guest)) {
        return Vec::new();
    }

    ctx.guests()
        .filter(|guest| guest.needs_room() && ctx.seen.is_member(&guest.host))
        .filter(|guest| guest.lock.is_none())
        .map(|guest| guest.vmid)
        .collect()
}
