//! Why a host that is off is left off, although it has reasons to be on.

use spot_model::HostName;

use super::facts::Facts;
use super::reason::{Reason, Urgency};
use super::schedule::{ActivePause, paused};
use super::{May, blocked, outage};
use crate::ledger::PausedBy;

pub fn may_wake(facts: &Facts<'_>, host: &HostName, reasons: &[Reason]) -> May {
    let asked_after = |at| reasons.iter().any(|reason| reason.commanded() && reason.since > at);
    if facts.ledger.host(host).drained().is_some_and(|drained| !asked_after(drained.since)) {
        return blocked!("off_while_emptied", host).lasting();
    }
    // The UPS client shut the host down on low battery. Only a request made after that may wake it.
    if outage::shut_down(facts, host).is_some_and(|at| !asked_after(at)) {
        return blocked!("off_on_battery", host).temporary();
    }
    let by_schedule = |reason: &Reason| reason.source.urgency() <= Urgency::Scheduled;
    // A machine is still woken for the hosts that are on and need its storage.
    let can_wait = |reason: &Reason| {
        (reason.source.urgency() == Urgency::Needed && !facts.seen.is_machine(host))
            || by_schedule(reason)
    };
    if reasons.iter().all(can_wait) && outage::reported(facts, host, None).is_some() {
        return blocked!("off_on_battery/waits", host).temporary();
    }
    let quiet = facts.policy.quiet_now(host, facts.now);
    let quiet = quiet.filter(|_| reasons.iter().all(by_schedule));
    quiet.map_or(Ok(()), |quiet| blocked!("quiet", host).until(quiet.closes).temporary())
}

/// The pause by which a person keeps a host off, so that neither a door nor a guest wakes it.
pub fn pause_against_use(facts: &Facts<'_>, host: &HostName) -> Option<ActivePause> {
    let record = facts.ledger.host(host);
    let has_named_end = record.pause.as_ref().is_some_and(|pause| pause.until.is_some());
    paused(facts, host).filter(|pause| match pause.by {
        PausedBy::Shutdown => true,
        // A `spot down` without an end applied only to the users of that time.
        PausedBy::Command(_) => has_named_end,
        PausedBy::Idleness => false,
    })
}
