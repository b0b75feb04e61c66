//! Whether a guest can be shut down while its host stays on: by the clock, in an outage, or to make
//! room for another one.
//!
//! **Does not know:** why it is to stop.

use super::migratable::serves_device;
use super::rules::{backoff, could_not_stop, locked};
use super::scene::Scene;
use crate::ledger::Tried;
use crate::reasons::{Guest, May, Not, blocked};
use crate::words::cause;

pub fn may_shut_down(scene: &Scene<'_>, guest: Guest<'_>) -> May {
    let (vmid, host) = (guest.vmid, &guest.host);
    let runs_on = |why: String| blocked!("guest_runs_on", guest = vmid, why).host(host);
    if scene.ledger.at_work_on(vmid) {
        return Ok(());
    }
    let ignores = || {
        let (failed, until) = could_not_stop(scene, guest, Tried::Stop)?;
        let (why, at) = (failed.because.as_deref().unwrap_or("no answer"), format!("{until:.0}"));
        Some(runs_on(cause!("unresponsive", why, at)).until(until))
    };
    let serves =
        || serves_device(scene, vmid, None).map(|it| runs_on(format!("it {}", it.sentence)));
    (guest.ha.is_some().then(|| runs_on(cause!("ha"))))
        .or_else(|| guest.lock.as_ref().map(|lock| locked(guest, lock)))
        .or_else(serves)
        .or_else(ignores)
        .or_else(|| backoff(scene, vmid, host))
        .map_or(Ok(()), |blocked| Err(Not::Yet(blocked)))
}

/// Whether a guest is batch work that ends when another one needs its room.
pub fn finishes(scene: &Scene<'_>, guest: Guest<'_>) -> bool {
    guest.preemptible() && !scene.asked_for(guest.vmid) && may_shut_down(scene, guest).is_ok()
}
