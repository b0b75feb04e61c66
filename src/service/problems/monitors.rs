//! What `/ok/HOST` and `/ok/GUEST` answer. The web UI only puts it into words.

use spot_planner::status::{GuestView, HostView, Published, RunCode};

use super::faults::{guest_fault, host_fault, is_known_to_be_off, listed_fault};

#[derive(Debug)]
pub enum MonitorAnswer<'p> {
    HostIsFine(&'p HostView),
    GuestRuns(&'p GuestView),
    GuestIsOffOnPurpose(&'p GuestView),
    /// It is paused, for example, or PVE has not reported it yet.
    GuestHasNoKnownFault(&'p GuestView),
    /// One sentence for each fault.
    Faults(Vec<String>),
    NoSuchName,
}

/// The answer for a host, or for a guest by its number or name. `blind` says why `spot` knows
/// nothing about the present, if that is so.
pub fn monitor_answer<'p>(
    name: &str,
    published: &'p Published,
    blind: Option<String>,
) -> MonitorAnswer<'p> {
    let status = &published.status;
    let Some(host) = status.hosts.iter().find(|host| host.name.as_str() == name) else {
        return match blind {
            Some(why) => MonitorAnswer::Faults(vec![why]),
            None => of_guest(name, published),
        };
    };
    let listed = listed_fault(host, status).map(|fault| fault.sentence.clone());
    match listed.or(blind).or_else(|| host_fault(host, status)) {
        Some(fault) => MonitorAnswer::Faults(vec![fault]),
        None => MonitorAnswer::HostIsFine(host),
    }
}

/// Of several guests with one name, those that run are meant.
fn of_guest<'p>(name: &str, published: &'p Published) -> MonitorAnswer<'p> {
    let status = &published.status;
    let guests = || status.guests.iter().chain(&published.stopped);
    let runs = |guest: &&GuestView| guest.status == RunCode::Running;

    let mut named: Vec<_> = guests().filter(|guest| guest.vmid.to_string() == name).collect();
    if named.is_empty() {
        named.extend(guests().filter(|guest| guest.name.as_deref() == Some(name)));
    }
    if named.iter().any(runs) {
        named.retain(runs);
    }
    let Some(&first) = named.first() else { return MonitorAnswer::NoSuchName };

    let faults: Vec<_> = named.iter().filter_map(|guest| guest_fault(guest, status)).collect();
    if !faults.is_empty() {
        MonitorAnswer::Faults(faults)
    } else if runs(&first) {
        MonitorAnswer::GuestRuns(first)
    } else if is_known_to_be_off(first, status) {
        MonitorAnswer::GuestIsOffOnPurpose(first)
    } else {
        MonitorAnswer::GuestHasNoKnownFault(first)
    }
}
