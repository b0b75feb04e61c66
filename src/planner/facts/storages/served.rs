//! The storages of a server: which hosts have them, which of those hosts need it whatever their
//! guests use, and whether a hook may disable them while it sleeps.
//!
//! PVE mounts a storage of type `nfs` or `cifs` on every host that has it. But it checks the
//! connection before it touches such a mount, so one that nobody uses keeps no server on.

use spot_model::{HostName, Observation, ObservedStorage, Question};
use spot_policy::HostSettings;

use crate::facts::input::host_mounts;
use crate::facts::input::storage_servers::{Source, StorageServer, is_pbs};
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

/// Whether hooks may disable a storage before its server sleeps, and enable it again afterwards.
fn may_switch_storages(settings: &HostSettings) -> bool {
    !settings.before_off.is_empty() && !settings.after_on.is_empty()
}

/// A storage for guests on one of the hosts that get it from its server.
#[derive(Clone, Copy)]
pub struct ServedStorage<'a> {
    pub name: &'a String,
    pub host: &'a HostName,
    pub source: &'a Source,
    /// If not, the `after_on` hooks of its server are expected to enable it.
    pub is_enabled: bool,
    /// Its host needs the server whenever it is on, whatever its guests use.
    pub is_always_needed: bool,
}

impl ServedStorage<'_> {
    /// Whether the owner has said that guests use it. They may do so in a way that PVE cannot see.
    pub fn is_declared_for_guests(self) -> bool {
        matches!(self.source, Source::Policy { for_guests: true, .. })
    }
}

/// The storages for guests that a host or machine serves, once for each other host that has them.
pub fn served<'a>(facts: &'a Facts<'_>, server: &HostName) -> Vec<ServedStorage<'a>> {
    let seen = facts.seen;
    let has_hooks = facts.policy.host(server).is_some_and(may_switch_storages);

    let mut served = Vec::new();
    for StorageServer { storage: name, source, .. } in facts.storage_servers.on_host(server) {
        if is_pbs(seen, name) {
            continue;
        }
        let on = |host, is_enabled| ServedStorage {
            name,
            host,
            source,
            is_enabled,
            is_always_needed: false,
        };

        let mut listed = seen.storages.iter().filter(|listed| listed.name == *name).peekable();
        if has_hooks && listed.peek().is_none() {
            served.extend(where_configured(seen, name).map(|host| on(host, false)));
        }
        for listed in listed {
            let storage = on(&listed.host, true);
            // The owner of such a machine expects it to come and go with the hosts that sleep.
            let is_always_needed = seen.is_machine(server)
                && storage.is_declared_for_guests()
                && is_mounted(listed)
                && facts.may_sleep(&listed.host)
                && !has_hooks;
            served.push(ServedStorage { is_always_needed, ..storage });
        }

        let mounted = hosts_that_mount(facts, name).map(|host| on(host, true));
        served.extend(mounted.map(|storage| ServedStorage { is_always_needed: true, ..storage }));
    }

    served.retain(|storage| storage.host != server);
    served
}

/// The hosts that will have a disabled storage when it is enabled.
fn where_configured<'a>(seen: &'a Observation, name: &str) -> impl Iterator<Item = &'a HostName> {
    let config = seen.storage_configs().and_then(|configs| configs.get(name));
    let hosts = seen.hosts.keys().filter(|host| !seen.is_machine(host));
    hosts.filter(move |host| config.is_some_and(|config| config.is_for(host)))
}

/// The hosts that have `storage` as one of their [`host_mounts`].
pub fn hosts_that_mount<'a>(
    facts: &Facts<'a>,
    storage: &str,
) -> impl Iterator<Item = &'a HostName> {
    let mounts = host_mounts::all(facts.seen, facts.ledger);
    mounts.filter(move |(_, mount)| mount.source == storage).map(|(host, _)| host)
}

/// The [`host_mounts`] that a guest serves to other hosts than its own, each with such a host.
pub fn mounts_of_guest<'a>(
    facts: &'a Facts<'_>,
    server: Guest<'_>,
) -> Vec<(&'a String, &'a HostName)> {
    mounts_elsewhere(facts, facts.storage_servers.in_guest(server.vmid), &server.host).collect()
}

/// The [`host_mounts`] that `server` or its guests serve to other hosts, each with such a host.
pub fn mounts_served_at<'a>(
    facts: &'a Facts<'_>,
    server: &'a HostName,
) -> impl Iterator<Item = (&'a String, &'a HostName)> {
    let storages = facts.storage_servers.at(facts.seen, server).map(|found| &found.storage);
    mounts_elsewhere(facts, storages, server)
}

/// Each of these `storages` with each host but `server` that mounts it.
fn mounts_elsewhere<'a>(
    facts: &'a Facts<'_>,
    storages: impl Iterator<Item = &'a String>,
    server: &HostName,
) -> impl Iterator<Item = (&'a String, &'a HostName)> {
    storages
        .flat_map(|storage| hosts_that_mount(facts, storage).map(move |host| (storage, host)))
        .filter(move |(_, host)| *host != server)
}

/// Whether a guest on `host` could use `storage`.
pub fn is_available_to(facts: &Facts<'_>, storage: &str, host: &HostName) -> bool {
    match facts.seen.storage_configs().and_then(|configs| configs.get(storage)) {
        Some(config) => config.is_for(host),
        None => {
            let mounting: Vec<_> = hosts_that_mount(facts, storage).collect();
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

pub fn is_mounted(storage: &ObservedStorage) -> bool {
    matches!(storage.kind.as_deref(), Some("nfs" | "cifs"))
}

/// Whether `server` would have to be on as long as `host` is: for a mount, or for a guest of
/// `host`. A guest whose configuration is unknown may use any storage that is declared for guests.
pub fn keeps_server_on(facts: &Facts<'_>, host: &HostName, server: &HostName) -> bool {
    served(facts, server).into_iter().filter(|storage| storage.host == host).any(|storage| {
        let uses_it = |guest: Guest<'_>| match facts.storages_of(guest) {
            Some(storages) => storages.in_use.contains(storage.name.as_str()),
            None => storage.is_declared_for_guests(),
        };
        let runs = |guest: &Guest<'_>| guest.record.is_in_service();
        storage.is_always_needed || facts.guests_on(host).filter(runs).any(uses_it)
    })
}
