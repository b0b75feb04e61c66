//! Sentences about commands and bookings.

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use super::prefixed;
use crate::ledger::{
    BOOKING_BEGINS, BY_HAND, CommandNumber, Entry, HourLink, Lease, LeaseOrigin, OffBooking,
    PausedBy,
};

pub(super) fn pause_begun(
    host: &HostName,
    by: &str,
    until: Option<Timestamp>,
    opens: Option<Timestamp>,
) -> String {
    let time = end(until.or(opens));

    if PausedBy::from(by.to_owned()) == PausedBy::Idleness {
        format!("{host} is idle; it skips its schedule until {time}")
    } else if until.is_some() {
        format!("{by} switches {host} off until {time}")
    } else if opens.is_some() {
        // The host does not stay off until then, because it is woken ahead of a window or backup.
        format!("{by} switches {host} off; it is next needed at {time}")
    } else {
        format!("{by} switches {host} off")
    }
}

pub(super) fn lease_granted(granted: &Entry) -> String {
    let Entry::LeaseOrPause { host, until, because, by, guest, origin, opens, longer, .. } =
        granted
    else {
        return String::new();
    };

    let until = end(until.or(*opens));
    let for_guest = prefixed(" for guest ", guest.as_ref());

    match (origin, guest) {
        (LeaseOrigin::Knock, Some(guest)) => {
            let name = because.as_ref().map_or(String::new(), |name| format!(" ({name})"));
            format!(
                "{by} sent a wake-up packet for guest {guest}{name}; {host} stays on until {until}"
            )
        }
        (LeaseOrigin::Knock, None) => {
            format!("{by} sent a wake-up packet for {host}; it stays on until {until}")
        }
        (LeaseOrigin::Start, Some(guest)) => {
            // A guest that may not be stopped outlasts this lease, so its end is not named.
            format!("guest {guest} keeps {host} on, because it was started manually")
        }
        (LeaseOrigin::Door, _) => format!("{by} is in use and keeps {host} on{for_guest}"),
        (origin, _) if origin.is_manual() => match because {
            Some(guest) => format!("guest {guest} is in use; {host} stays on until {until}"),
            None => format!("{host} stays on until {until}, as it would have after it came on"),
        },
        (_, _) => {
            let because = prefixed(": ", because.as_ref());
            match longer {
                Some(longer) => format!(
                    "{by} needs {host} until {until}{for_guest}{because}; an earlier request by \
                     {by} keeps it on until {longer:.0}"
                ),
                None => format!("{by} keeps {host} on until {until}{for_guest}{because}"),
            }
        }
    }
}

pub(super) fn lease_ended(
    host: &HostName,
    why: &str,
    by: Option<&str>,
    guest: Option<Vmid>,
) -> String {
    let Some(by) = by else {
        return format!("all requests to keep {host} on ended: {why}");
    };

    match guest {
        Some(guest) if by == BY_HAND => {
            format!("the manual start of guest {guest} no longer keeps {host} on: {why}")
        }
        Some(guest) => {
            format!("the request by {by} for guest {guest} on {host} ended: {why}")
        }
        None if by == BY_HAND => {
            format!("the extra time that {host} got when it came on ended: {why}")
        }
        None => format!("the request by {by} for {host} ended: {why}"),
    }
}

pub(super) fn lease_extended(host: &HostName, by: &str, until: Timestamp) -> String {
    format!("{by} extended its request for {host} until {until:.0}")
}

pub(super) fn lease_booked(host: &HostName, lease: &Lease) -> String {
    let Lease { by, since, .. } = lease;
    let until = end(lease.until);
    let because = prefixed(": ", lease.because.as_ref());
    format!("{by} booked {host} to be on from {since:.0} until {until}{because}")
}

pub(super) fn booking_ended(host: &HostName, by: &str, from: Timestamp, why: &str) -> String {
    if why == BOOKING_BEGINS {
        format!("the booking by {by} for {host} begins")
    } else {
        format!("the booking by {by} for {host} from {from:.0} ended: {why}")
    }
}

pub(super) fn request_moved(
    guest: Vmid,
    by: &str,
    from: &HostName,
    to: &HostName,
    booked_from: Option<Timestamp>,
) -> String {
    match booked_from {
        None => {
            format!("the request by {by} for guest {guest} now keeps {to} on instead of {from}")
        }
        Some(begins) => format!(
            "the booking by {by} for guest {guest} at {begins:.0} now wakes {to} instead of \
             {from}"
        ),
    }
}

pub(super) fn off_booked(host: &HostName, booking: &OffBooking) -> String {
    let OffBooking { by, from, until, .. } = booking;
    format!("{by} booked {host} to be off from {from:.0} until {until:.0}")
}

pub(super) fn off_booking_ended(host: &HostName, booking: &OffBooking, why: &str) -> String {
    let OffBooking { by, from, .. } = booking;
    format!("the booking by {by} for {host} to be off from {from:.0} ended: {why}")
}

pub(super) fn schedule_resumed(host: &HostName, why: &str, only: Option<&PausedBy>) -> String {
    match only {
        Some(PausedBy::Command(by)) => {
            format!("the request by {by} to keep {host} off ended: {why}")
        }
        Some(_) => format!("{host} is no longer kept off for being idle: {why}"),
        None => format!("{host} is no longer kept off: {why}"),
    }
}

pub(super) fn shutdown_ended(host: &HostName, why: &str) -> String {
    format!("the manual shutdown of {host} no longer keeps it off: {why}")
}

pub(super) fn guest_stop_requested(guest: Vmid, by: &str) -> String {
    format!("{by} asked spot to shut down guest {guest}")
}

pub(super) fn link_made(link: &HourLink) -> String {
    let HourLink { host, expires, .. } = link;
    format!(
        "a notification has a link that keeps {host} on for another hour, valid until \
         {expires:.0}"
    )
}

pub(super) fn link_used(host: &HostName) -> String {
    format!("the link that keeps {host} on for another hour was used")
}

pub(super) fn drained(host: &HostName, by: &str) -> String {
    format!("{by} drained {host}")
}

pub(super) fn drain_released(host: &HostName, by: &str, only: Option<CommandNumber>) -> String {
    match only {
        None => format!("{by} ended the drain of {host}"),
        Some(_) => format!("{by} took back one drain of {host}, and another one still applies"),
    }
}

pub(super) fn reboot_expected(host: &HostName, by: &str) -> String {
    format!("{by} runs a program that may reboot {host}")
}

pub(super) fn reboot_no_longer_expected(host: &HostName) -> String {
    format!("spot no longer expects a program to reboot {host}")
}

pub(super) fn frozen(host: &HostName, by: &str) -> String {
    format!("{by} froze {host}")
}

pub(super) fn unfrozen(host: &HostName, by: &str) -> String {
    format!("{by} unfroze {host}")
}

/// The end of a lease or a pause, in whole seconds.
fn end(until: Option<Timestamp>) -> String {
    until.map_or("its next window starts".into(), |until| format!("{until:.0}"))
}
