//! Whether a guest can be shut down while its host stays on: by the clock, in an outage, or to make
//! room for another one.

use super::migratable::device_allows_stop;
use super::rules::{backoff, could_not_stop, unlocked};
use crate::plan::scene::Scene;
use crate::ledger::Tried;
use crate::reasons::{Guest, May, blocked};
use spot_messages::cause;

pub fn may_shut_down(scene: &Scene<'_>, guest: Guest<'_>) -> May {
    let (vmid, host) = (guest.vmid, &guest.host);
    let runs_on = |why: String| blocked!("guest_runs_on", guest = vmid, why).host(host);
    if scene.ledger.at_work_on(vmid) {
        return Ok(());
    }
    if guest.ha.is_some() {
        return runs_on(cause!("ha")).yet();
    }
    unlocked(guest, guest.lock.as_deref())?;
    device_allows_stop(scene, vmid, None).or_else(|not| runs_on(not.to_string()).yet())?;
    if let Some((failed, until)) = could_not_stop(scene, guest, Tried::Stop) {
        let (why, at) = (failed.because.as_deref().unwrap_or("no answer"), format!("{until:.0}"));
        return runs_on(cause!("unresponsive", why, at)).until(until).yet();
    }
    backoff(scene, vmid, host)
}

/// Whether a guest is batch work that ends when another one needs its room.
pub fn finishes(scene: &Scene<'_>, guest: Guest<'_>) -> bool {
    guest.preemptible() && !scene.asked_for(guest.vmid) && may_shut_down(scene, guest).is_ok()
}
