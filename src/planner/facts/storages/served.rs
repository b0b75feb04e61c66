//! Questions about the storages of a server: who needs them, and whether a hook may disable them
//! while it sleeps.

use spot_model::{HostName, ObservedStorage, Question};

use crate::facts::{Facts, Guest};

/// Whether `storage` may be disabled only until the `after_on` hooks of its server have run.
pub fn awaits_hook(facts: &Facts<'_>, storage: &str) -> bool {
    facts.policy.hosts().iter().any(|(host, settings)| {
        !settings.after_on.is_empty()
            && may_serve(facts, host, storage)
            && !are_storages_read_since_hooks(facts, host)
    })
}

/// Whether `host` or one of its guests serves `storage`, or the policy implies it by waking a
/// machine for the backups to it.
fn may_serve(facts: &Facts<'_>, host: &HostName, storage: &str) -> bool {
    facts.storage_servers.at(facts.seen, host).any(|found| found.storage == storage)
        || (facts.seen.is_machine(host) && facts.policy.is_on_for_backups(host, storage))
}

fn are_storages_read_since_hooks(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    let Some((ready, ended)) = record.ready.zip(record.hooks.ended_at) else { return false };

    ready <= ended
        && record.hooks.running.is_none()
        && !record.prepares_sleep()
        && facts.seen.was_asked_since(&Question::Storages, ended)
}

/// The mounts of fstab that a guest serves to other hosts than its own, each with such a host.
pub fn mounts_of_guest<'a>(
    facts: &'a Facts<'_>,
    server: Guest<'_>,
) -> Vec<(&'a String, &'a HostName)> {
    mounts_elsewhere(facts, facts.storage_servers.in_guest(server.vmid), &server.host).collect()
}

/// The mounts of fstab that `server` or its guests serve to other hosts, each with such a host.
pub fn mounts_served_at<'a>(
    facts: &'a Facts<'_>,
    server: &'a HostName,
) -> impl Iterator<Item = (&'a String, &'a HostName)> {
    let storages = facts.storage_servers.at(facts.seen, server).map(|found| &found.storage);
    mounts_elsewhere(facts, storages, server)
}

/// Each of these `storages` with each host but `server` that always needs it as a mount.
fn mounts_elsewhere<'a>(
    facts: &'a Facts<'_>,
    storages: impl Iterator<Item = &'a String>,
    server: &HostName,
) -> impl Iterator<Item = (&'a String, &'a HostName)> {
    storages
        .flat_map(|storage| {
            facts.links.hosts_that_always_need(storage).map(move |host| (storage, host))
        })
        .filter(move |(_, host)| *host != server)
}

/// Whether a guest on `host` could use `storage`.
pub fn is_available_to(facts: &Facts<'_>, storage: &str, host: &HostName) -> bool {
    match facts.seen.storage_configs().and_then(|configs| configs.get(storage)) {
        Some(config) => config.is_for(host),
        None => {
            let mounting: Vec<_> = facts.links.hosts_that_mount(storage).collect();
            mounting.is_empty() || mounting.contains(&host)
        }
    }
}

/// The storages of PVE that a guest serves, once for each host that has them.
pub fn served_by_guest<'a>(
    facts: &'a Facts<'_>,
    server: Guest<'_>,
) -> impl Iterator<Item = &'a ObservedStorage> + use<'a> {
    let storages = &facts.seen.storages;
    let servers = &facts.storage_servers;
    servers
        .in_guest(server.vmid)
        .flat_map(move |name| storages.iter().filter(move |storage| storage.name == *name))
}

/// Whether `server` would have to be on as long as `host` is: for a mount, or for a guest of
/// `host`. A guest whose configuration is unknown may use any storage that is declared for guests.
pub fn keeps_server_on(facts: &Facts<'_>, host: &HostName, server: &HostName) -> bool {
    facts.links.served_by(server).iter().filter(|storage| storage.host == host).any(|storage| {
        let uses_it = |guest: Guest<'_>| match facts.storages_of(guest) {
            Some(storages) => storages.in_use.contains(storage.name.as_str()),
            None => storage.is_declared_for_guests(),
        };
        let runs = |guest: &Guest<'_>| guest.record.is_in_service();
        storage.is_always_needed || facts.guests_on(host).filter(runs).any(uses_it)
    })
}
