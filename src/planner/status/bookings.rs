//! Bookings as all interfaces show them: `spot up --from` and `spot down --from`.

use std::fmt::Display;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

use super::{HostView, LeaseView, Status, WindowView};
use crate::ledger::{Lease, Ledger, OffBooking, Wants};

/// A time in which a person has booked a host to be on, or off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BookingView {
    pub host: HostName,
    pub wants: Wants,
    pub by: String,
    pub from: Timestamp,
    pub until: Timestamp,
    /// The guest for which the host is booked.
    pub guest: Option<Vmid>,
    /// The host that was first chosen for the guest, if another one holds the request now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub asked_on: Option<HostName>,
}

impl Status {
    /// The bookings to be on as windows, the earliest first.
    pub fn booked_windows(&self) -> Vec<WindowView> {
        let to_be_on = self.bookings.iter().filter(|booking| booking.wants == Wants::On);
        to_be_on.map(WindowView::booked).collect()
    }

    /// All bookings, the earliest first, including those to be on that have become leases.
    pub fn bookings_with_begun(&self) -> Vec<BookingView> {
        let mut bookings = self.bookings.clone();
        for host in &self.hosts {
            bookings.extend(host.leases.iter().filter_map(|lease| BookingView::begun(host, lease)));
        }
        bookings.sort_by_key(|booking| booking.from);
        bookings
    }

    /// When the bookings of `host` begin, or have begun. Those that have moved to another host with
    /// their guest are included.
    pub fn booking_beginnings(&self, host: &HostName) -> Vec<Timestamp> {
        self.bookings_with_begun()
            .iter()
            .filter(|booking| booking.host == *host || booking.asked_on.as_ref() == Some(host))
            .map(|booking| booking.from)
            .collect()
    }
}

impl BookingView {
    /// All bookings, the earliest first. A booking to be on is listed only until it begins, because
    /// it then becomes a lease.
    pub fn all(ledger: &Ledger) -> Vec<BookingView> {
        let mut bookings = Vec::new();
        for (host, record) in &ledger.hosts {
            bookings.extend(record.bookings.iter().map(|lease| BookingView::on(host, lease)));
            bookings.extend(record.off_bookings.iter().map(|off| BookingView::off(host, off)));
        }
        bookings.sort_by_key(|booking| booking.from);
        bookings
    }

    pub fn on(host: &HostName, lease: &Lease) -> BookingView {
        BookingView {
            host: host.clone(),
            wants: Wants::On,
            by: lease.by.clone(),
            from: lease.tag.booked_from.unwrap_or(lease.since),
            until: lease.until.unwrap_or(lease.since),
            guest: lease.guest,
            asked_on: lease.tag.asked_on.clone(),
        }
    }

    /// The booking that has become this lease, if there was one.
    fn begun(host: &HostView, lease: &LeaseView) -> Option<BookingView> {
        Some(BookingView {
            host: host.name.clone(),
            wants: Wants::On,
            by: lease.by.clone(),
            from: lease.booked_from?,
            until: lease.until?,
            guest: lease.guest,
            asked_on: lease.asked_on.clone(),
        })
    }

    pub fn off(host: &HostName, booking: &OffBooking) -> BookingView {
        let OffBooking { by, from, until, .. } = booking.clone();
        BookingView {
            host: host.clone(),
            wants: Wants::Off,
            by,
            from,
            until,
            guest: None,
            asked_on: None,
        }
    }

    /// `on` or `off`.
    pub fn state(&self) -> &'static str {
        match self.wants {
            Wants::On => "on",
            Wants::Off => "off",
        }
    }

    /// A key that distinguishes this booking from others of its host that begin at the same time.
    pub fn key(&self) -> String {
        format!("{}-{}-{}", self.state(), self.guest.map_or(0, |guest| guest.0), self.by)
    }

    /// The beginning of the booking in the form that `spot undo --from` accepts. It is local time
    /// if the policies have a `zone` and the time is unambiguous there, and UTC otherwise.
    pub fn typed_beginning(&self, zone: Option<&TimeZone>) -> String {
        typed_time(self.from, zone)
    }

    /// The booking as the subject of a sentence.
    pub fn describe(&self) -> String {
        self.describe_for(&self.host)
    }

    /// The same for a booking that several `hosts` share.
    pub fn describe_for(&self, hosts: impl Display) -> String {
        let BookingView { by, from, until, .. } = self;
        let state = self.state();
        format!("the booking by {by} to have {hosts} {state} from {from:.0} until {until:.0}")
    }
}

/// A time as it is typed after `--from` or `--until`: in `zone`, unless it is ambiguous there.
pub fn typed_time(time: Timestamp, zone: Option<&TimeZone>) -> String {
    let unambiguous =
        zone.filter(|zone| zone.to_timestamp(zone.to_datetime(time)).is_ok_and(|at| at == time));
    match unambiguous {
        Some(zone) => zone.to_datetime(time).strftime("%Y-%m-%dT%H:%M").to_string(),
        None => time.strftime("%Y-%m-%dT%H:%M+00:00").to_string(),
    }
}
