//! Leases that begin later. Until then each is like a window: its host is woken in time.
//! Then it becomes an ordinary lease.

use spot_messages::coded;
use spot_model::HostName;

use super::reason::{GuestScope, Reason, ReasonSource};
use super::schedule;
use crate::facts::Facts;
use crate::facts::priority::outage;
use crate::facts::priority::pause::allows_staying_on;
use crate::ledger::{BOOKING_BEGINS, CommandTag, Entry, Lease};

pub(super) fn reasons(facts: &Facts<'_>, host: &HostName) -> Vec<Reason> {
    let bookings = &facts.ledger.host(host).bookings;
    if bookings.is_empty() {
        return Vec::new();
    }
    let Some(settings) = facts.policy.host(host) else { return Vec::new() };

    // A host that was sent off does not stay on to wait for the booking. It is woken again in time.
    let soon = if allows_staying_on(facts, host) {
        schedule::soon(facts, host, settings)
    } else {
        facts.lead(host)
    };

    let reason = |booked: &Lease| {
        let sentence = coded!(REASONS, "ahead/lease", by = booked.by);
        // A guest that is asked for starts with the lease itself.
        let guests = if booked.brings_guests() { GuestScope::All } else { GuestScope::None };
        Reason {
            until: booked.until,
            guests,
            ..Reason::new(ReasonSource::Use, sentence, booked.since)
        }
    };

    bookings
        .iter()
        .filter(|booking| booking.since <= facts.now + soon)
        .filter(|booking| outage::suspension(facts, host, booking).is_none())
        .map(reason)
        .collect()
}

/// The bookings whose time has come.
pub(crate) fn begun(facts: &Facts<'_>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (host, record) in &facts.ledger.hosts {
        for booked in record.bookings.iter().filter(|booking| booking.since <= facts.now) {
            let is_unexpired = booked.until.is_none_or(|until| facts.now < until);
            // A drained host that is off may be open for repair. Like an outage, that makes the
            // booking wait: its lease would count as a new command, and wake the host.
            let is_drained_and_off = record.drained().is_some() && !record.member;
            if is_unexpired && (is_drained_and_off || outage::keeps_off(facts, host)) {
                continue;
            }

            if is_unexpired {
                let tag = CommandTag { booked_from: Some(booked.since), ..booked.tag.clone() };
                entries.push(booked.unbooked(host, BOOKING_BEGINS.to_owned()));
                entries.push(Lease { tag, ..booked.clone() }.granted(host));
            } else if !facts.is_clock_in_doubt() {
                // While the clock is in doubt, a booking may begin, but is never dropped as over.
                entries.push(booked.unbooked(host, "it has expired".to_owned()));
            }
        }
    }
    entries
}
