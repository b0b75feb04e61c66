//! What is known to keep a guest from starting, even while its host is off. Neither a door nor a
//! wake-up packet wakes a host for such a guest.

use spot_messages::phrase;

use super::needs::{fault_of_needs, was_stopped_manually};
use super::rules::guest_waits_block;
use crate::facts::guests::originals::with_same_mac;
use crate::facts::{Blocked, Facts, Guest, blocked};
use crate::ledger::AttemptKind;

/// Fewer failed starts in a row may be bad luck.
const FAILED_STARTS: u32 = 3;

pub fn why_unstartable(facts: &Facts<'_>, guest: Guest<'_>) -> Option<Blocked> {
    // PVE shows the names of guests only while their host is on. As long as any name is missing, a
    // wake may still reveal the guest that `needs` names.
    if let Some(fault) = fault_of_needs(facts, guest)
        && facts.guests().all(|other| other.traits().name.is_some())
    {
        return Some(fault);
    }

    stopped_need(facts, guest)
        .or_else(|| running_twin(facts, guest))
        .or_else(|| failing_start(facts, guest))
}

fn stopped_need(facts: &Facts<'_>, user: Guest<'_>) -> Option<Blocked> {
    let vmid = facts.graph.all_needs_of(user.vmid).find(|vmid| {
        facts.guest(*vmid).is_some_and(|needed| was_stopped_manually(facts, needed, user))
    })?;
    let why = phrase!(CAUSES, "needs/stopped", needed = vmid);
    let remedy = phrase!(CAUSES, "remedy/up_guest", vmid);
    Some(guest_waits_block(user.vmid, &user.host, why).remedy(remedy))
}

fn running_twin(facts: &Facts<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let twin = with_same_mac(facts, guest.vmid)
        .into_iter()
        .find(|twin| twin.record.runs().is_some() && facts.seen.is_member(&twin.host))?;
    Some(blocked!("guest_waits/mac", guest = guest.vmid, other = twin.vmid))
}

/// Blocks a guest whose last starts have all failed, until the usual pause after a failure is over.
fn failing_start(facts: &Facts<'_>, guest: Guest<'_>) -> Option<Blocked> {
    let failure = guest.record.failures.get(&AttemptKind::Guest)?;
    let keeps_failing = failure.to.is_none() && failure.times >= FAILED_STARTS;
    if !keeps_failing || facts.now >= failure.until(AttemptKind::Guest) {
        return None;
    }

    let why = format!("its last {} starts have failed", failure.times);
    let remedy = phrase!(CAUSES, "remedy/up_guest", vmid = guest.vmid);
    Some(guest_waits_block(guest.vmid, &guest.host, why).remedy(remedy))
}
