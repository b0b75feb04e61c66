//! Leases, pauses of a schedule and test wakes that have ended, or go on.
//!
//! They are derived anew in every turn from the ledger, so a missed turn has no effect.

use std::time::Duration;

use spot_messages::{about, reason};
use spot_model::{Cpu, HostName, Tier};

use super::effects::TEN_MINUTES;
use crate::ledger::{BY_HAND, Entry, Lease, LeaseOrigin};
use crate::reasons::lease::{ended, is_over, is_shut, stays_after};
use crate::reasons::{Facts, Guest, door, paused, ways};

/// The longest duration of a test wake, which takes a drain, a shutdown and a boot; after this it
/// has failed.
const PROOF_WITHIN: Duration = Duration::from_secs(3 * 3600);
/// A guest that uses more than this share of its processors is at work.
const AT_WORK_PERCENT: u64 = 10;
/// A host goes on for this long after the last work of a guest that came up with it …
const GOES_ON: Duration = Duration::from_secs(50 * 60);
/// … which is noted this long before its end: earlier than that end is announced.
const NOTED_BEFORE: Duration = Duration::from_secs(35 * 60);
/// … and for at most this long after its boot.
const LONGEST: Duration = Duration::from_secs(24 * 3600);

/// PVE started the guests of a host that was switched on manually, so nobody asked for them. One is
/// a reason only while it is at work: a game goes on, an idle mail server keeps no host on.
pub(super) fn goes_on(facts: &Facts<'_>) -> Vec<Entry> {
    facts.policy.hosts().keys().filter_map(|host| goes_on_with(facts, host)).collect()
}

fn goes_on_with(facts: &Facts<'_>, host: &HostName) -> Option<Entry> {
    let record = facts.ledger.host(host);
    let lease = record.leases.iter().find(|lease| lease.origin.is_manual())?;
    let (came, until) = record.came_up.zip(lease.until)?;
    let later = (facts.now + GOES_ON).min(came + LONGEST);
    if facts.now + NOTED_BEFORE < until || later <= until {
        return None;
    }
    let at_work =
        |cpu: Cpu| cpu.used_millicores * 100 > u64::from(cpu.cores) * 1000 * AT_WORK_PERCENT;
    let came_along = |guest: &Guest<'_>| {
        let moved = guest.record.placed.as_ref().is_some_and(|placed| placed.at > came);
        guest.status.may_run() && !moved && !guest.preemptible()
    };
    let mut guests = facts.guests_on(host).filter(came_along);
    let guest = guests.find(|guest| guest.cpu.is_some_and(at_work))?;
    let (until, because) = (Some(later), Some(guest.vmid.to_string()));
    Some(Lease { until, because, ..lease.clone() }.granted(host))
}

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
        let off = record.off.is_some_and(|off| !lost && off.at + TEN_MINUTES <= facts.now);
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
        let late = *since + PROOF_WITHIN <= facts.now;
        if proven || late {
            let why = if proven { reason!("over/proven") } else { reason!("over/late") };
            entries.push(Entry::TestWakeEnded { host: host.clone(), why });
        }
    }
    entries
}
