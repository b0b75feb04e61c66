//! Leases, pauses of a schedule and test wakes that have ended.
//!
//! These endings are derived anew from the ledger in every turn, so a missed turn loses none.

use jiff::Timestamp;
use spot_messages::{about, phrase};
use spot_model::{HostName, Tier};

use crate::facts::Facts;
use crate::facts::hosts::{sender, ways};
use crate::facts::leases::{door, ended, ended_by_manual_shutdown, is_over, stays_after};
use crate::facts::priority::{outage, pause};
use crate::ledger::{BY_HAND, Entry, Lease, LeaseOrigin, Pause};

pub(super) fn endings(facts: &Facts<'_>) -> Vec<Entry> {
    let mut entries = door::ended_uses(facts);
    let quiet_doors: Vec<String> = entries.iter().filter_map(quiet_door).collect();

    for host in facts.ledger.hosts.keys() {
        entries.extend(ended_leases(facts, host, &quiet_doors));
        entries.extend(ended_pauses(facts, host));
        entries.extend(ended_shutdown(facts, host));
        entries.extend(ended_bookings(facts, host));
    }

    for (host, since) in &facts.ledger.test_wakes {
        entries.extend(ended_test_wake(facts, host, *since));
    }
    entries
}

fn quiet_door(entry: &Entry) -> Option<String> {
    let Entry::DoorQuiet { door, .. } = entry else { return None };
    Some(door.clone())
}

/// The leases of `host` that have expired or were ended by its manual shutdown, except those of the
/// `quiet_doors`.
fn ended_leases(facts: &Facts<'_>, host: &HostName, quiet_doors: &[String]) -> Vec<Entry> {
    let record = facts.ledger.host(host);
    // A shutdown ends leases here only while the host is off. Once it is back, `arrival` tells by
    // its boot time whether that was only a reboot.
    let is_off = record.off.is_some() && !record.member;
    let is_off_on_purpose = is_off && !facts.may_be_rebooting(host) && !may_be_an_outage(facts);
    let has_ended = |lease: &Lease| {
        // Whether a manually started guest continues is decided when its host is back.
        let ends_with_host = is_off_on_purpose
            && lease.origin != LeaseOrigin::Start
            && ended_by_manual_shutdown(facts, host, lease);
        (is_over(facts, lease) || ends_with_host) && !quiet_doors.contains(&lease.by)
    };

    let leases: Vec<_> = record.leases.iter().collect();
    ended(&leases, &has_ended).map(|lease| end_of_lease(facts, host, lease)).collect()
}

/// Whether an outage may yet be reported, which would show that a shutdown was not intended. An
/// always-on host that is off reports an outage only when it is back.
fn may_be_an_outage(facts: &Facts<'_>) -> bool {
    let mut always_on = facts.policy.hosts().iter().filter(|(_, host)| host.tier == Tier::Low);
    // The first complete observation after a gap does not show yet which hosts were off in the
    // meantime.
    let hosts_are_unknown = facts.ledger.unseen_since().is_some() || !facts.seen.is_complete();
    hosts_are_unknown || always_on.any(|(host, _)| facts.ledger.host(host).off.is_some())
}

/// The entry that ends a lease, and says why.
fn end_of_lease(facts: &Facts<'_>, host: &HostName, lease: &Lease) -> Entry {
    if !is_over(facts, lease) {
        return lease.ended(host, phrase!(REASONS, "over/shut", host), Some(BY_HAND.to_owned()));
    }

    let has_run_out = lease.until.is_some_and(|until| until <= facts.now);
    let why = if !has_run_out && let Some(guest) = lease.guest {
        if lease.origin == LeaseOrigin::Door {
            format!("guest {guest} was shut down manually")
        } else {
            format!("guest {guest} was shut down {} ago", about(stays_after(facts, guest)))
        }
    } else {
        "it has expired".to_owned()
    };
    lease.ended(host, why, None)
}

fn ended_pauses(facts: &Facts<'_>, host: &HostName) -> Vec<Entry> {
    let is_over = |pause: &Pause| pause::down_or_idle(facts, host, pause).is_none();
    facts.ledger.host(host).end_pauses(host, "it has expired", is_over)
}

fn ended_bookings(facts: &Facts<'_>, host: &HostName) -> Vec<Entry> {
    // The entry gets the time of the observation. If that were before the end of the booking, the
    // ledger would take the entry for a cancellation.
    let has_run_out = |until| facts.has_expired(until) && until <= facts.seen.at.civil;

    facts
        .ledger
        .host(host)
        .off_bookings
        .iter()
        .filter(|booking| has_run_out(booking.until))
        .map(|booking| Entry::OffBookingEnded {
            host: host.clone(),
            booking: booking.clone(),
            why: "it has expired".to_owned(),
        })
        .collect()
}

fn ended_shutdown(facts: &Facts<'_>, host: &HostName) -> Option<Entry> {
    facts.ledger.host(host).manual_shutdown()?;
    // With `enforce`, a manual shutdown does not keep its host off, so it has no end to report.
    let respects_shutdowns = facts.policy.host(host).is_some_and(|settings| !settings.enforce);
    (respects_shutdowns && pause::manual_shutdown(facts, host).is_none())
        .then(|| Entry::ShutdownEnded { host: host.clone(), why: "it has expired".to_owned() })
}

fn ended_test_wake(facts: &Facts<'_>, host: &HostName, since: Timestamp) -> Option<Entry> {
    let record = facts.ledger.host(host);
    let is_proven = record.proven_at.is_some_and(|proven| proven >= since)
        && record.ready.is_some()
        && !ways::test_tries_another_way(facts, host);

    let why = if is_proven {
        "the host woke".to_owned()
    } else if ways::test_has_finished(facts, host, since) {
        "the host is back, but its uptime does not show that spot woke it; if it is slow to start, \
         raise its `boot_within`"
            .to_owned()
    } else if since + ways::TEST_WAKE_TIMEOUT <= facts.now {
        "it did not finish within 3 hours".to_owned()
    } else if outage::suspends(facts, host) {
        "an outage has begun that overrides requests".to_owned()
    } else if let Some(obstacle) = sender::against_test(facts, host)
        && ways::test_wants_it_off(facts, host)
        && !facts.ledger.is_powering_off(host)
    {
        // Otherwise the host would go off whenever the cause is fixed, perhaps hours later.
        obstacle.sentence
    } else if ways::test_stops_waiting_at(facts, host).is_some_and(|at| at <= facts.now) {
        why_test_did_not_begin(facts, host)
    } else {
        return None;
    };

    Some(Entry::TestWakeEnded { host: host.clone(), why })
}

fn why_test_did_not_begin(facts: &Facts<'_>, host: &HostName) -> String {
    let why = format!("{host} could not go off within {}", about(ways::TEST_WAKE_BEGINS_WITHIN));
    let obstacle = facts.ledger.blocked.iter().find(|(key, block)| {
        key.host.as_ref() == Some(host) && (key.code.keeps_on() || block.refused)
    });
    match obstacle {
        Some((_, block)) => format!("{why}: {}", block.sentence),
        None => why,
    }
}
