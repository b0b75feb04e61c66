//! Which leases are in force, and when they end. Users know a lease as a request.

pub mod door;
pub mod requests;

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};
use spot_policy::STAYS_AFTER_GUEST;

use super::priority::outage;
use super::{Facts, Guest};
use crate::ledger::{Lease, LeaseOrigin, StopCause};

/// The leases that keep `host` on. A suspended one goes on after the outage, until its own end.
pub(crate) fn unsuspended<'a>(
    facts: &'a Facts<'_>,
    host: &HostName,
) -> impl Iterator<Item = &'a Lease> {
    active(facts, host).filter(|lease| outage::suspension(facts, host, lease).is_none())
}

/// The leases of `host` that are in force.
pub fn active<'a>(facts: &'a Facts<'_>, host: &HostName) -> impl Iterator<Item = &'a Lease> {
    facts.ledger.host(host).leases.iter().filter(move |lease| is_in_force(facts, host, lease))
}

fn is_in_force(facts: &Facts<'_>, host: &HostName, lease: &Lease) -> bool {
    !is_over(facts, lease) && !ended_by_manual_shutdown(facts, host, lease)
}

/// The leases of `host` that are in force, each with its effective end, which may be earlier than
/// the one granted.
pub fn active_with_ends(facts: &Facts<'_>, host: &HostName) -> Vec<Lease> {
    active(facts, host).map(|lease| Lease { until: end(facts, lease), ..lease.clone() }).collect()
}

/// The leases in force for `guest`, on any host.
pub fn for_guest<'a>(facts: &'a Facts<'_>, guest: Vmid) -> impl Iterator<Item = &'a Lease> {
    // This is asked for every guest, and most have no lease.
    facts.ledger.hosts.iter().flat_map(move |(host, record)| {
        let own = record.leases.iter().filter(move |lease| lease.guest == Some(guest));
        own.filter(move |lease| is_in_force(facts, host, lease))
    })
}

/// The leases for which an end is to be journaled. One entry ends all leases that a holder has for
/// the same guest. So only the last of them is returned, and only if all of them are `over`.
pub(crate) fn ended<'a>(
    leases: &[&'a Lease],
    over: &dyn Fn(&Lease) -> bool,
) -> impl Iterator<Item = &'a Lease> + use<'a> {
    let mut ended: BTreeMap<_, _> =
        leases.iter().map(|lease| ((&lease.by, lease.guest), *lease)).collect();
    for goes_on in leases.iter().filter(|lease| !over(lease)) {
        ended.remove(&(&goes_on.by, goes_on.guest));
    }
    ended.into_values()
}

/// Whether a lease has reached its [`end`], which comes early if its guest was shut down.
pub(crate) fn is_over(facts: &Facts<'_>, lease: &Lease) -> bool {
    end(facts, lease).is_some_and(|end| facts.has_expired(end))
}

/// Whether `host` was shut down manually after `lease` began, which ends the lease.
pub(crate) fn ended_by_manual_shutdown(facts: &Facts<'_>, host: &HostName, lease: &Lease) -> bool {
    facts.shut_down_manually(host).is_some_and(|shut| lease.since <= shut)
}

/// How long the host of `guest` stays on for it after it was shut down.
pub fn stays_after(facts: &Facts<'_>, guest: Vmid) -> Duration {
    let rule = facts.guest(guest).and_then(|guest| guest.rule);
    rule.map_or(STAYS_AFTER_GUEST, |rule| rule.idle)
}

/// A lease for a guest ends half an hour after the guest was shut down, or after the time in its
/// rule.
pub fn end(facts: &Facts<'_>, lease: &Lease) -> Option<Timestamp> {
    if lease.origin == LeaseOrigin::Door {
        return Some(door::end(facts, lease));
    }

    let Some(guest) = lease.guest else { return lease.until };
    let record = facts.ledger.guest(guest);
    let stop_by_schedule = record.stopped().filter(|(stop, cause)| {
        let has_schedule = facts.guest(guest).is_some_and(Guest::has_schedule);
        *cause == StopCause::ByPolicy && stop.at >= lease.since && has_schedule
    });
    let stopped_at =
        record.manual_stop_since(lease.since).or(stop_by_schedule.map(|(stop, _)| stop.at));
    let Some(stopped_at) = stopped_at else { return lease.until };

    let end_after_stop = stopped_at + stays_after(facts, guest);
    Some(lease.until.map_or(end_after_stop, |until| until.min(end_after_stop)))
}
