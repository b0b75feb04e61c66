//! Whether a guest can be shut down while its host stays on: by the clock, in an outage, or to make
//! room for another one.

use spot_messages::phrase;

use super::migratable::device_allows_stop;
use super::needed::{Dependent, Interruption, is_being_stopped, is_unneeded};
use super::rules::{backoff, failed_stop, ignored_shutdown, unlocked};
use crate::facts::windows::timed;
use crate::facts::{Guest, PlanResult, blocked};
use crate::ledger::AttemptKind;
use crate::plan::context::PlanContext;

pub fn may_shut_down(ctx: &PlanContext<'_>, guest: Guest<'_>) -> PlanResult {
    let vmid = guest.vmid;
    let host = &guest.host;
    let runs_on = |why: String| blocked!("guest_runs_on", guest = vmid, why).host(host);
    if ctx.ledger.has_request_for(vmid) {
        return Ok(());
    }

    if guest.ha.is_some() {
        return runs_on(phrase!(CAUSES, "ha")).temporary();
    }
    unlocked(ctx, guest, guest.lock.as_deref())?;
    if let Err(blocker) = device_allows_stop(ctx, vmid, None) {
        // The usual remedy is a manual shutdown, which might end the quorum. So the remedy of the
        // cause is given instead.
        let remedy = blocker.blocked().map(|cause| cause.remedy.clone());
        return runs_on(blocker.to_string()).remedy(remedy.unwrap_or_default()).temporary();
    }

    if let Some((failed, until)) = failed_stop(ctx, guest, AttemptKind::Stop) {
        let why = failed.because.as_deref().unwrap_or("no response");
        let at = format!("{until:.0}");
        return runs_on(ignored_shutdown(guest, why, &at)).until(until).temporary();
    }
    backoff(ctx, vmid, host)?;

    is_unneeded(ctx, guest, Interruption::Shutdown, &|dependent| match dependent {
        Dependent::Guest(user) => stops_anyway(ctx, user),
        Dependent::Host(_) => false,
    })
}

/// Whether `user` will stop before the guest that it needs: by itself, or because it is batch work.
pub fn stops_anyway(ctx: &PlanContext<'_>, user: Guest<'_>) -> bool {
    stops_by_itself(ctx, user) || yields(ctx, user)
}

/// Whether a guest is being stopped, or a policy wants it down now.
fn stops_by_itself(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let is_due = timed::why_down(ctx, guest).is_some() && guest.status.can_shut_down();
    is_being_stopped(ctx, guest.vmid)
        || (is_due && !ctx.left_alone(&guest.host) && may_shut_down(ctx, guest).is_ok())
}

/// Whether a guest is batch work that is stopped so that a guest which it needs can stop.
pub fn yields(ctx: &PlanContext<'_>, user: Guest<'_>) -> bool {
    user.status.can_shut_down() && !ctx.left_alone(&user.host) && is_stoppable_batch_work(ctx, user)
}

/// Whether the request that interrupts a guest has to wait until other guests or hosts have
/// stopped. Batch work is not waited for here: `stop_users_first` shuts it down only once that
/// request is planned.
pub fn waits_for_dependents(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    interruption: Interruption,
) -> bool {
    !ctx.ledger.has_request_for(guest.vmid)
        && is_unneeded(ctx, guest, interruption, &|dependent| is_yielding(ctx, dependent)).is_err()
}

pub fn is_yielding(ctx: &PlanContext<'_>, dependent: Dependent<'_>) -> bool {
    matches!(dependent, Dependent::Guest(user) if yields(ctx, user))
}

/// Whether a guest is batch work that ends when another one needs its room.
pub fn is_stoppable_batch_work(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.preemptible() && !ctx.asked_for(guest.vmid) && may_shut_down(ctx, guest).is_ok()
}
