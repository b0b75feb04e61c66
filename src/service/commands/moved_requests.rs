//! Requests that have moved to another host with their guest.
//!
//! Commands for the host that holds a request now treat it like any other. In addition, its author
//! can still take it back with a command for the host that the first reply named.

use spot_model::{HostName, Vmid};
use spot_planner::ledger::{Entry, Lease};

use super::{CommandContext, LeaseRequest};

impl CommandContext<'_> {
    /// The leases that `by` took on `host` and that other hosts hold now, each with its holder.
    pub(super) fn moved_leases(&self, host: &HostName, by: &str) -> Vec<(&HostName, &Lease)> {
        let mut moved = Vec::new();
        for holder in self.ledger.hosts.keys().filter(|holder| *holder != host) {
            let own = self
                .unexpired_leases(holder)
                .filter(|lease| lease.by == by && was_asked_on(lease, host));
            moved.extend(own.map(|lease| (holder, lease)));
        }
        moved
    }

    /// The bookings to be on that `host` holds or that were made for it, each with its holder.
    pub(super) fn booked_leases(&self, host: &HostName) -> Vec<(&HostName, &Lease)> {
        let mut bookings = Vec::new();
        for (holder, record) in &self.ledger.hosts {
            let meant =
                record.bookings.iter().filter(|lease| holder == host || was_asked_on(lease, host));
            bookings.extend(meant.map(|lease| (holder, lease)));
        }
        bookings
    }

    /// The entries that move the user's earlier request for `guest` to the host that gets the `new`
    /// one, so that it is repeated or replaced there.
    pub(super) fn gather_requests(
        &self,
        guest: Vmid,
        to: &HostName,
        new: &LeaseRequest<'_>,
    ) -> Vec<Entry> {
        let is_earlier = |lease: &&Lease| lease.guest == Some(guest) && lease.by == new.by;
        self.ledger
            .hosts
            .iter()
            .filter(|(holder, _)| *holder != to)
            .filter_map(|(holder, record)| match new.from {
                Some(from) => record
                    .bookings
                    .iter()
                    .filter(is_earlier)
                    .find(|booking| booking.since == from)?
                    .booking_moved(holder, to),
                None => {
                    self.active_leases_held_by(holder).iter().find(is_earlier)?.moved(holder, to)
                }
            })
            .collect()
    }
}

fn was_asked_on(lease: &Lease, host: &HostName) -> bool {
    lease.tag.asked_on.as_ref() == Some(host)
}
