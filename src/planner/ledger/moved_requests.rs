//! Moves a request for a guest from the record of one host to that of another.

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use super::Ledger;
use super::lease::Lease;

impl Ledger {
    /// Moves the leases that `by` has for `guest` or, with `booked_from`, that one booking.
    pub(super) fn move_request(
        &mut self,
        guest: Vmid,
        by: &str,
        booked_from: Option<Timestamp>,
        [from, to]: [&HostName; 2],
    ) {
        let is_meant = |lease: &mut Lease| {
            (lease.guest, lease.by.as_str()) == (Some(guest), by)
                && booked_from.is_none_or(|begins| lease.since == begins)
        };

        let source = self.host_mut(from);
        let list = if booked_from.is_some() { &mut source.bookings } else { &mut source.leases };
        let mut moved: Vec<_> = list.extract_if(.., is_meant).collect();
        for lease in &mut moved {
            let first = lease.tag.asked_on.take().unwrap_or_else(|| from.clone());
            lease.tag.asked_on = (first != *to).then_some(first);
        }
        let undo_log = source.undo_log.clone();

        let target = self.host_mut(to);
        if booked_from.is_some() {
            target.bookings.extend(moved);
        } else {
            target.leases.extend(moved);
            target.was_asked_for = true;
            target.undo_log.take_over(undo_log, guest);
        }
    }
}
