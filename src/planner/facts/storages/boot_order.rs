//! Which servers must be ready before a host boots?
//!
//! PVE mounts the file systems of fstab and starts the guests with "Start at boot" before `spot` can
//! intervene. A container whose server is not ready then starts on an empty directory.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_model::HostName;

use super::served::mounts_of_guest;
use crate::facts::input::guest_storages::starts_at_boot;
use crate::facts::input::storage_links::ServedStorage;
use crate::facts::input::storage_servers::{Server, host_of};
use crate::facts::{Facts, Guest};

/// PVE has begun to start the guests of a host within this time after it has joined the cluster.
const STARTS_BEGIN_WITHIN: Duration = Duration::from_mins(5);

/// The servers elsewhere that `host` waits for, if they are on their way. Hosts that need each
/// other do not wait for each other.
pub fn awaited_by(facts: &Facts<'_>, host: &HostName) -> BTreeSet<Server> {
    let mut servers = needed_at_boot(facts, host);
    servers.retain(|server| {
        host_of(facts.seen, server).is_some_and(|first| !hosts_before(facts, first).contains(host))
    });
    servers
}

/// The hosts that `host` needs at its boot, itself or through others.
pub fn hosts_before(facts: &Facts<'_>, host: &HostName) -> BTreeSet<HostName> {
    let mut found = BTreeSet::new();
    let mut pending = vec![host.clone()];
    while let Some(next) = pending.pop() {
        let servers = needed_at_boot(facts, &next);
        let hosts = servers.iter().filter_map(|server| host_of(facts.seen, server).cloned());
        pending.extend(hosts.filter(|host| found.insert(host.clone())));
    }
    found
}

fn needed_at_boot(facts: &Facts<'_>, host: &HostName) -> BTreeSet<Server> {
    if facts.dependencies.is_empty() && facts.storage_servers.iter().next().is_none() {
        return BTreeSet::new();
    }

    let at_boot: Vec<_> = facts
        .guests_on(host)
        .filter(|guest| starts_at_boot(facts.seen, facts.ledger, guest.vmid))
        .collect();
    let is_needed = |server: &HostName, storage: &ServedStorage<'_>| {
        let is_machine = facts.seen.is_machine(server);
        let needs_it = |guest: &Guest<'_>| match facts.storages_of(*guest) {
            Some(storages) => storages.for_start.contains(storage.name.as_str()),
            None => is_machine,
        };
        storage.is_always_needed
            || (is_machine && storage.is_declared_for_guests())
            || at_boot.iter().any(needs_it)
    };

    let hosts = facts.policy.hosts().keys().filter(|server| {
        let mut storages = facts.links.served_by(server).iter();
        storages.any(|storage| storage.host == host && is_needed(server, storage))
    });
    let for_mounts = facts.dependencies.servers().map(|(_, vmid)| vmid).filter(|vmid| {
        let mounts = facts.guest(*vmid).map(|server| mounts_of_guest(facts, server));
        mounts.into_iter().flatten().any(|(_, by)| by == host)
    });
    let guests = at_boot
        .iter()
        .flat_map(|guest| facts.dependencies.transitive_needs_of(guest.vmid))
        .chain(for_mounts)
        .filter(|vmid| facts.guest(*vmid).is_some_and(|guest| guest.host != *host));

    hosts.cloned().map(Server::Host).chain(guests.map(Server::Guest)).collect()
}

/// Whether PVE is going to start a guest by itself, provided that its host comes up or just has.
pub fn is_started_by_boot(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let host = facts.ledger.host(&guest.host);
    let is_still_to_come = |joined| {
        facts.now < joined + STARTS_BEGIN_WITHIN
            && facts.seen.hosts.get(&guest.host).is_some_and(|observed| {
                observed
                    .up_since(facts.now)
                    .is_none_or(|booted| joined < booted + STARTS_BEGIN_WITHIN)
            })
            && guest.record.last_event_at().is_none_or(|at| at < joined)
    };
    starts_at_boot(facts.seen, facts.ledger, guest.vmid)
        && (!host.member || host.since.is_some_and(is_still_to_come))
}
