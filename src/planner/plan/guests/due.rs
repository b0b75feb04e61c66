//! Whether a stopped guest will really run, so that what it needs is started for it.

use super::{preempt, start};
use crate::facts::backups::backup_resume::jobs_of;
use crate::facts::guests::start_at_boot::is_started_by_boot;
use crate::facts::{Guest, GuestPhase};
use crate::plan::constraints::needs::is_batch_work;
use crate::plan::context::PlanContext;
use crate::reasons::Reason;
use crate::reasons::reason::wake_blocks;

/// Whether a stopped guest that should run will use its storages: it is started, or its host is on
/// for its backup. Many reasons of a host start only one guest, or none.
pub fn will_use_storages(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    if ctx.needs.to_start.contains(&guest.vmid) {
        return true;
    }
    if !ctx.wanted(&guest.host) || ctx.left_alone(&guest.host) {
        return false;
    }

    let is_backed_up = || {
        ctx.reasons(&guest.host).iter().any(Reason::for_backups)
            && jobs_of(ctx, guest).next().is_some()
    };
    // A host that has just joined the cluster has not reported its stopped guests yet.
    (guest.phase.may_be_up() && guest.phase != GuestPhase::Unreported)
        || start::is_due_with_host(ctx, guest)
        || guest.has_schedule()
        || ctx.guests_starting_on(&guest.host).any(|vmid| vmid == guest.vmid)
        || is_due_to_start(ctx, guest)
        || is_backed_up()
}

/// Whether a stopped guest is to be started, now or as soon as its host is ready.
pub fn is_due_to_start(ctx: &PlanContext<'_>, user: Guest<'_>) -> bool {
    let host = &user.host;
    if is_batch_work(ctx, user) {
        return preempt::pending_start(ctx, user).is_some();
    }
    let is_started_by_pve = ctx.wanted(host) && is_started_by_boot(ctx, user);
    if ctx.open_to_guests(host) {
        return is_started_by_pve
            || start::pending_start(ctx, user)
                .is_some_and(|start| start.asked || start.fetch_to.is_some() || ctx.wanted(host));
    }

    if ctx.left_alone(host) || ctx.drained_by_command(host) {
        return false;
    }
    let comes_up =
        ctx.seen.is_member(host) || wake_blocks::may_wake(ctx, host, ctx.reasons(host)).is_ok();
    comes_up && (start::is_due_with_host(ctx, user) || is_started_by_pve)
}
