//! Why a host that is off is left off, although it has reasons to be on.

use spot_model::HostName;

use super::facts::Facts;
use super::reason::{Reason, Urgency};
use super::{May, blocked, outage, signal};

pub fn may_wake(facts: &Facts<'_>, host: &HostName, reasons: &[Reason]) -> May {
    let asked_after = |at| reasons.iter().any(|one| one.commanded() && one.since > at);
    if facts.ledger.host(host).drained().is_some_and(|drained| !asked_after(drained.since)) {
        return blocked!("off_while_emptied", host).lasting();
    }
    // The UPS client shut the host down on low battery. Only a request made after that may wake it.
    if outage::shut_down(facts, host).is_some_and(|at| !asked_after(at)) {
        return blocked!("off_on_battery", host).temporary();
    }
    let by_schedule = |reason: &Reason| reason.source.urgency() <= Urgency::Scheduled;
    if reasons.iter().all(by_schedule) && signal::reported_outage(facts, host).is_some() {
        return blocked!("off_on_battery/waits", host).temporary();
    }
    let quiet = facts.policy.quiet_now(host, facts.now);
    let quiet = quiet.filter(|_| reasons.iter().all(by_schedule));
    quiet.map_or(Ok(()), |quiet| blocked!("quiet", host).until(quiet.closes).temporary())
}
