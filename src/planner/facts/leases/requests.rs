//! Which host holds a request for a guest.
//!
//! A request is a lease or a booking of one host: the one on which the guest is, or a better one
//! that it is about to move to. When the guest is somewhere else and will not come, the request
//! moves to the host of the guest. A request that a drain has displaced returns afterwards, and
//! its guest with it.
//!
//! The lease of a manual start moves with its guest too (`detect/effects.rs`), and that of a door
//! with the next request at that door.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{GuestConfiguration, HostName, RunState};

use super::active;
use crate::facts::guests::obstacle::migration_method;
use crate::facts::input::own_times::is_scheduled_within;
use crate::facts::priority::outage;
use crate::facts::{Blocker, Facts, Guest};
use crate::ledger::{AttemptKind, Entry, Lease, SHORTEST_SLEEP};

/// A requested guest reaches a host within this time after that host is ready, unless something
/// blocks its move.
const ARRIVES_WITHIN: Duration = Duration::from_mins(10);

/// A host that is still on this long after its window has another reason.
const JUST_CLOSED_FOR: Duration = Duration::from_mins(1);

/// A request, with the host that holds it and the guest that it is for.
#[derive(Clone, Copy)]
struct GuestRequest<'a> {
    facts: &'a Facts<'a>,
    holder: &'a HostName,
    lease: &'a Lease,
    guest: Guest<'a>,
}

/// The entries that move requests to the hosts on which their guests will run.
pub(crate) fn moves(facts: &Facts<'_>) -> Vec<Entry> {
    if !facts.seen.is_complete() || facts.seen.quorate != Some(true) {
        return Vec::new();
    }

    let mut entries = Vec::new();
    for (holder, record) in &facts.ledger.hosts {
        // The leases of one user for one guest move together, and the newest of them decides.
        let mut leases: Vec<_> = active(facts, holder).collect();
        leases.sort_by_key(|lease| lease.since);
        let newest: BTreeMap<_, _> =
            leases.into_iter().map(|lease| ((&lease.by, lease.guest), lease)).collect();

        let request = |lease| GuestRequest::new(facts, holder, lease);
        entries.extend(newest.into_values().filter_map(|lease| request(lease)?.move_of_lease()));
        entries
            .extend(record.bookings.iter().filter_map(|lease| request(lease)?.move_of_booking()));
    }
    entries
}

/// The leases of other hosts for guests that are still on `host`, each with its holder.
pub(crate) fn waiting_on<'a>(
    facts: &'a Facts<'_>,
    host: &'a HostName,
) -> impl Iterator<Item = (&'a HostName, &'a Lease)> {
    facts
        .ledger
        .hosts
        .keys()
        .filter(move |other| *other != host)
        .flat_map(|other| active(facts, other).map(move |lease| (other, lease)))
        .filter(move |(holder, lease)| {
            GuestRequest::new(facts, holder, lease)
                .is_some_and(|request| request.guest.host == *host && !request.is_left_off())
        })
}

/// The leases of other hosts that cannot be served if `host` goes off now, each with its holder.
/// Their guests are on `host`, and would not leave it in time.
pub fn stranded_by_power_off(facts: &Facts<'_>, host: &HostName) -> Vec<(HostName, Lease)> {
    waiting_on(facts, host)
        .filter_map(|(holder, lease)| GuestRequest::new(facts, holder, lease))
        .filter(|request| !request.leaves_with_drain())
        .map(|request| (request.holder.clone(), request.lease.clone()))
        .collect()
}

/// Whether `host` will still hold this booking when it begins. That is open if its guest is on
/// another host, which may be off by then.
pub(crate) fn is_host_certain(facts: &Facts<'_>, host: &HostName, booking: &Lease) -> bool {
    GuestRequest::new(facts, host, booking).is_none_or(|request| {
        request.guest.host == *host || is_planned_on(facts, &request.guest.host, booking.since)
    })
}

/// Whether the policy has `host` on `at` a later time.
fn is_planned_on(facts: &Facts<'_>, host: &HostName, at: Timestamp) -> bool {
    facts.now < at
        && facts.ledger.host(host).drained().is_none()
        && is_scheduled_within(facts.policy, facts.ledger, host, at..at)
}

impl<'a> GuestRequest<'a> {
    fn new(facts: &'a Facts<'a>, holder: &'a HostName, lease: &'a Lease) -> Option<Self> {
        if !lease.origin.is_requested() {
            return None;
        }
        let guest = facts.guest(lease.guest?)?;
        Some(GuestRequest { facts, holder, lease, guest })
    }

    fn move_of_lease(self) -> Option<Entry> {
        let GuestRequest { facts, holder, lease, guest } = self;
        let was_moved_since =
            guest.record.placed.as_ref().is_some_and(|moved| lease.since <= moved.at);
        let to = self.new_holder(was_moved_since)?;
        let record = facts.ledger.host(to);

        // An outage decides by itself where guests go, and what is started.
        let is_in_outage = |host| outage::affecting(facts, host, Some(guest)).is_some();
        if self.is_left_off() || is_in_outage(holder) || is_in_outage(to) {
            return None;
        }

        if facts.seen.is_absent(to) {
            // The lease must not wake a host that may be open for repair.
            if record.drained().is_some() {
                return None;
            }
            if let Some(down) = record.downs().find(|down| lease.since < down.since) {
                let why = format!("guest {} was shut down with {to}", guest.vmid);
                return Some(lease.ended(holder, why, Some(down.by.clone().into())));
            }
        }

        lease.moved(holder, to)
    }

    /// A booking does not return to its first host merely because the host of its guest is on: that
    /// may have been woken for this very booking.
    fn move_of_booking(self) -> Option<Entry> {
        let may_return = is_planned_on(self.facts, &self.guest.host, self.lease.since);
        self.lease.booking_moved(self.holder, self.new_holder(may_return)?)
    }

    /// The host that should hold the request, if that is another one.
    fn new_holder(self, may_return: bool) -> Option<&'a HostName> {
        let GuestRequest { facts, holder, lease, guest } = self;
        if facts.ledger.has_request_for(guest.vmid) || guest.locked_by_migration() {
            return None;
        }

        let first =
            lease.tag.asked_on.as_ref().filter(|first| may_return && !self.was_switched_off(first));
        let host = first
            .into_iter()
            .chain([holder])
            .find(|host| self.will_move_to(host))
            .unwrap_or(&guest.seen.host);
        (host != holder && facts.policy.host(host).is_some()).then_some(host)
    }

    /// Whether a person has stopped the guest since the request began.
    fn is_left_off(self) -> bool {
        self.guest.record.manual_stop_since(self.lease.since).is_some()
    }

    /// Whether a person has switched `host` off since the request began.
    fn was_switched_off(self, host: &HostName) -> bool {
        let down = self.facts.ledger.host(host).down_since();
        down.max(self.facts.shut_down_manually(host)) >= Some(self.lease.since)
    }

    /// Whether the guest would migrate to `host` if that held the request.
    fn will_move_to(self, host: &HostName) -> bool {
        let GuestRequest { facts, lease, guest, .. } = self;
        let takes_guests = facts.policy.host(host).is_some()
            && facts.ledger.host(host).hold.is_none()
            && !facts.seen.in_maintenance.contains(host);
        let was_harmed = guest.record.harms.get(host).is_some_and(|harm| lease.since <= harm.at);
        takes_guests && !was_harmed && self.is_better(host) && self.can_leave()
    }

    /// Whether the guest belongs on `host` rather than where it is. It stays where a person has put
    /// it since the request began.
    fn is_better(self, host: &HostName) -> bool {
        let GuestRequest { facts, lease, guest, .. } = self;
        if facts.ledger.host(&guest.host).drained().is_some() {
            return true;
        }
        let home = guest.record.home.as_ref().filter(|home| home.host == guest.host);
        let was_put_there = home.is_some_and(|home| home.since >= Some(lease.since));
        let mut better = guest.preferred_hosts().iter().take_while(|other| **other != guest.host);
        !was_put_there && better.any(|other| other == host)
    }

    /// Whether the host of the guest would go off now, and be woken for this booking before its
    /// sleep has been worthwhile.
    fn is_due_to_sleep_just_before(self) -> bool {
        let GuestRequest { facts, lease, guest, .. } = self;
        let Some(settings) = facts.policy.host(&guest.host) else { return false };
        let sleep = settings.min_off.max(SHORTEST_SLEEP);
        let is_scheduled =
            |from| is_scheduled_within(facts.policy, facts.ledger, &guest.host, from..facts.now);
        let window_has_closed =
            is_scheduled(facts.now - JUST_CLOSED_FOR) && !is_scheduled(facts.now);

        (facts.now..facts.now + sleep).contains(&(lease.since - facts.lead(self.holder)))
            && active(facts, &guest.host).next().is_none()
            && !facts.ledger.voters.hosts.contains(&guest.host)
            && !facts.ledger.uses.postponed.contains_key(&guest.host)
            && (window_has_closed || facts.ledger.is_leaving(&guest.host))
    }

    /// Whether the guest can leave its host when the request begins.
    fn can_leave(self) -> bool {
        let GuestRequest { facts, lease, guest, .. } = self;
        let host = &guest.host;
        let is_on = is_planned_on(facts, host, lease.since)
            || (facts.seen.is_member(host) && !self.is_due_to_sleep_just_before());
        let is_hibernated = guest.lock.is_some() && guest.busy_lock().is_none();
        let runs = guest.status == RunState::Running;
        let is_bound = guest.pinned() || is_hibernated || (runs && guest.preemptible());

        // A stopped guest is not started on a host that its rule does not name. Its obstacle is
        // reported instead.
        let may_run_here = runs || guest.preferred_hosts().contains(host);
        let unknown = GuestConfiguration::default();
        let method =
            migration_method(facts.seen, guest, runs, guest.facts(facts.seen).unwrap_or(&unknown));
        let stays = is_bound || (may_run_here && matches!(method, Err(Blocker::Intrinsic(_))));

        is_on && !stays && !facts.ledger.host(host).is_frozen()
    }

    /// Whether a drain of its present host would take the guest to the holder of the request.
    fn leaves_with_drain(self) -> bool {
        let GuestRequest { facts, holder, lease, guest } = self;
        if facts.ledger.is_stopping(guest.vmid) {
            return false;
        }
        if facts.ledger.has_request_for(guest.vmid) {
            return true;
        }

        let record = facts.ledger.host(holder);
        let is_awaited = match record.ready {
            Some(ready) => facts.now < ready.max(lease.since) + ARRIVES_WITHIN,
            None => {
                facts.ledger.waking(holder).is_some() && record.failure(AttemptKind::Wake).is_none()
            }
        };
        guest.status == RunState::Running && is_awaited && !facts.is_leaving(holder)
    }
}
