//! What hosts and machines serve to the cluster: storages, backups and the QDevice.

use std::collections::BTreeSet;

use spot_gate::{MachineUses, QnetdIn};
use spot_model::{HostName, Observation};
use spot_planner::facts::input::storage_servers::{Source, StorageServers, is_pbs};
use spot_planner::ledger::Ledger;
use spot_policy::{HostSettings, Policy, Qnetd, Serves};

pub(super) fn uses(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    machine: &HostName,
) -> Option<MachineUses> {
    let host = policy.host(machine)?;
    let mut uses = MachineUses { checks: host.busy_while.clone(), ..MachineUses::default() };
    uses.backups.extend(policy.backups(machine).map(|(_, jobs)| jobs.storage.clone()));

    for served in StorageServers::find(Some(policy), seen, ledger).on_host(machine) {
        let name = &served.storage;
        let is_for_guests = match served.source {
            Source::Policy { for_guests: true, for_backups: false } => true,
            Source::Policy { for_guests: true, .. } => !is_pbs(seen, name),
            _ => seen
                .storage_configs()
                .and_then(|configs| configs.get(name))
                .is_some_and(|config| !config.is_pbs()),
        };
        if is_for_guests {
            uses.storages.insert(name.clone());
        }
        if served.takes_backups(seen) {
            uses.backups.insert(name.clone());
        }
    }
    Some(uses)
}

/// Hosts whose power-off would stop the QDevice's server, which runs on them or in one of their
/// guests.
pub(super) fn qnetd_on(policy: &Policy, seen: &Observation) -> BTreeSet<HostName> {
    let serves = |host: &HostSettings| host.serves.contains(&Serves::Qnetd);
    let hosts = policy.hosts().iter().filter(|(_, host)| serves(host)).map(|(name, _)| name);
    let guest = match policy.quorum().qnetd {
        Some(Qnetd::Guest(guest)) => seen.guests.get(&guest).map(|guest| &guest.host),
        Some(Qnetd::Outside) | None => None,
    };
    hosts.chain(guest).cloned().collect()
}

pub(super) fn qnetd_in(policy: &Policy, seen: &Observation, ledger: &Ledger) -> QnetdIn {
    match policy.quorum().qnetd {
        Some(Qnetd::Guest(guest)) => return QnetdIn::Guest(guest),
        Some(Qnetd::Outside) => return QnetdIn::None,
        None => {}
    }
    if policy.hosts().values().any(|host| host.serves.contains(&Serves::Qnetd)) {
        return QnetdIn::None;
    }

    // The policy does not say where qnetd runs. That matters only while a QDevice casts its votes.
    let (Some((_, votes)), Some(device)) = (&ledger.votes, ledger.device) else {
        return QnetdIn::None;
    };
    if !device.is_voting {
        return QnetdIn::None;
    }

    let members = seen.members();
    let stopping = ledger.stopping();
    let stays = |host: &HostName| members.contains(host) && !stopping.contains(host);
    let present: u32 = votes.iter().filter(|(host, _)| stays(host)).map(|(_, votes)| votes).sum();
    let needed = (votes.values().sum::<u32>() + device.votes) / 2 + 1;
    if present < needed { QnetdIn::Any } else { QnetdIn::Undeclared }
}
