//! Leases, pauses of a schedule and test wakes that have ended.
//!
//! They are derived anew in every turn from the ledger, so a missed turn has no effect.

use spot_messages::{about, reason};
use spot_model::Tier;

use super::arrival::OUTAGE_REPORTED_WITHIN;
use crate::ledger::{BY_HAND, Entry, Lease, LeaseOrigin};
use crate::reasons::lease::{ended, is_over, is_shut, stays_after};
use crate::reasons::{Facts, door, paused, ways};

pub(super) fn over(facts: &Facts<'_>) -> Vec<Entry> {
    let mut entries = door::quiet(facts);
    let door = |entry: &Entry| {
        let Entry::DoorQuiet { door, .. } = entry else { return None };
        Some(door.clone())
    };
    let quiet: Vec<String> = entries.iter().filter_map(door).collect();
    let low = facts.policy.hosts().iter().filter(|(_, settings)| settings.tier == Tier::Low);
    let mut lost = low.map(|(name, _)| facts.ledger.host(name).off.is_some());
    // The first complete look after a gap does not show yet which hosts were off in the meantime.
    let blind = facts.ledger.unseen_since().is_some();
    let lost = lost.any(|off| off) || blind || !facts.seen.is_complete();
    for (host, record) in &facts.ledger.hosts {
        // An always-on host that went off at the same time may still report an outage, and then the
        // shutdown was not intended.
        let off =
            record.off.is_some_and(|off| !lost && off.at + OUTAGE_REPORTED_WITHIN <= facts.now);
        let expired = |lease: &Lease| is_over(facts, lease);
        // Whether a manually started guest continues is decided when its host is back.
        let shut = |lease: &Lease| {
            off && lease.origin != LeaseOrigin::Start && is_shut(facts, host, lease)
        };
        let over = |lease: &Lease| (expired(lease) || shut(lease)) && !quiet.contains(&lease.by);
        entries.extend(ended(&Vec::from_iter(&record.leases), &over).map(|lease| {
            let early = lease.until.is_none_or(|until| facts.now < until);
            let why = match (expired(lease), lease.guest.filter(|_| early)) {
                (false, _) => reason!("over/shut", host),
                (true, Some(guest)) if lease.origin == LeaseOrigin::Door => {
                    reason!("over/door", guest)
                }
                (true, Some(guest)) => {
                    reason!("over/guest", guest, idle = about(stays_after(facts, guest)))
                }
                (true, None) => reason!("over/time"),
            };
            lease.ended(host, why, (!expired(lease)).then(|| BY_HAND.to_owned()))
        }));
        // A manual shutdown pauses the schedule only of a host that is in the policy without
        // `enforce`.
        let heeded = facts.policy.host(host).is_some_and(|settings| !settings.enforce);
        let pause = record.pause.as_ref().filter(|pause| heeded || !pause.is_manual());
        if pause.is_some() && paused(facts, host).is_none() {
            entries.push(Entry::ScheduleResumed { host: host.clone(), why: reason!("over/time") });
        }
    }
    for (host, since) in &facts.ledger.test_wakes {
        let record = facts.ledger.host(host);
        let proven = record.proven_at.is_some_and(|proven| proven >= *since)
            && record.ready.is_some()
            && !ways::test_goes_on(facts, host);
        let late = *since + ways::PROOF_WITHIN <= facts.now;
        let why = if proven {
            reason!("over/proven")
        } else if ways::test_is_through(facts, host, *since) {
            reason!("over/unproven")
        } else if late {
            reason!("over/late")
        } else {
            continue;
        };
        entries.push(Entry::TestWakeEnded { host: host.clone(), why });
    }
    entries
}
