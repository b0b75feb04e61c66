//! Whether a guest can be shut down while its host stays on: by the clock, in an outage, or to make
//! room for another one.

use spot_messages::cause;

use super::migratable::device_allows_stop;
use super::rules::{backoff, could_not_stop, unlocked};
use crate::ledger::AttemptKind;
use crate::plan::context::PlanContext;
use crate::reasons::{Guest, May, blocked};

pub fn may_shut_down(ctx: &PlanContext<'_>, guest: Guest<'_>) -> May {
    let (vmid, host) = (guest.vmid, &guest.host);
    let runs_on = |why: String| blocked!("guest_runs_on", guest = vmid, why).host(host);
    if ctx.ledger.has_request_for(vmid) {
        return Ok(());
    }
    if guest.ha.is_some() {
        return runs_on(cause!("ha")).temporary();
    }
    unlocked(guest, guest.lock.as_deref())?;
    if let Err(not) = device_allows_stop(ctx, vmid, None) {
        // To shut it down manually might end the quorum, so the remedy is that of the cause.
        let remedy = not.blocked().map(|cause| cause.remedy.clone());
        return runs_on(not.to_string()).remedy(remedy.unwrap_or_default()).temporary();
    }
    if let Some((failed, until)) = could_not_stop(ctx, guest, AttemptKind::Stop) {
        let (why, at) = (failed.because.as_deref().unwrap_or("no answer"), format!("{until:.0}"));
        return runs_on(cause!("unresponsive", why, at)).until(until).temporary();
    }
    backoff(ctx, vmid, host)
}

/// Whether a guest is batch work that ends when another one needs its room.
pub fn finishes(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.preemptible() && !ctx.asked_for(guest.vmid) && may_shut_down(ctx, guest).is_ok()
}
