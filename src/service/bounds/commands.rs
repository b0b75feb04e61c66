//! What people have asked for. Only that is carried out in a dry run.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use spot_model::{HostName, Mode, Observation, Vmid};
use spot_planner::facts::input::graph::Graph;
use spot_planner::ledger::{Lease, LeaseOrigin, Ledger, Pause, StopCause};

#[derive(Default)]
pub(super) struct Commanded {
    pub hosts: BTreeSet<HostName>,
    pub guests: BTreeSet<Vmid>,
}

pub(super) fn commanded(
    seen: &Observation,
    ledger: &Ledger,
    graph: &Graph,
    mode: Mode,
    now: Timestamp,
) -> Commanded {
    let mut commanded = Commanded::default();
    for (host, record) in &ledger.hosts {
        let leases: Vec<_> =
            record.leases.iter().filter(|lease| is_command(lease, mode, now)).collect();
        if !leases.is_empty()
            || record.pauses.iter().any(Pause::is_command)
            || record.drained().is_some()
            || ledger.test_wakes.contains_key(host)
        {
            commanded.hosts.insert(host.clone());
        }
        commanded.guests.extend(leases.iter().filter_map(|lease| lease.guest));
    }

    // A request for a guest includes the guests that it needs, and a wake of their hosts.
    let needed: Vec<Vmid> =
        commanded.guests.iter().flat_map(|guest| graph.all_needs_of(*guest)).collect();
    let their_hosts = needed.iter().filter_map(|vmid| Some(&seen.guests.get(vmid)?.host));
    commanded.hosts.extend(their_hosts.filter(|host| !seen.is_member(host)).cloned());
    commanded.guests.extend(needed);

    // In a dry run only a command stops guests, and starting them again is part of that command.
    for (vmid, record) in &ledger.guests {
        if record.stopped().is_some_and(|(_, cause)| cause != StopCause::WithHost) {
            commanded.guests.insert(*vmid);
        }
    }
    commanded
}

/// Nobody confirms a magic packet, so it does not count in a dry run.
fn is_command(lease: &Lease, mode: Mode, now: Timestamp) -> bool {
    lease.origin.is_requested()
        && lease.until.is_none_or(|until| now < until)
        && !(lease.origin == LeaseOrigin::Knock && mode == Mode::DryRun)
}

/// The guests that have left a host for its test wake, with that host.
pub(super) fn left_for_test(ledger: &Ledger) -> BTreeMap<Vmid, HostName> {
    let mut guests = BTreeMap::new();
    for (vmid, record) in &ledger.guests {
        if let Some((host, _)) = &record.left_for_test {
            guests.insert(*vmid, host.clone());
        }
    }
    guests
}
