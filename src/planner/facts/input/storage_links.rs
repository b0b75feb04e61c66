//! Which guests and hosts use which storage. Nearly every stage asks this, so it is worked out once
//! in a turn.
//!
//! PVE mounts a storage of type `nfs` or `cifs` on every host that has it. But it checks the
//! connection before it touches such a mount, so one that nobody uses keeps no server on.

use std::collections::BTreeMap;

use spot_model::{HostName, NetworkMount, Observation, ObservedStorage, Tier, Vmid};
use spot_policy::{HostSettings, Policy};

use super::guest_storages::GuestStorages;
use super::host_mounts::{self, MountPoints};
use super::storage_servers::{Server, Source, StorageServer, StorageServers};
use crate::ledger::Ledger;

#[derive(Default)]
pub struct StorageLinks<'a> {
    guests: BTreeMap<Vmid, GuestStorages<'a>>,
    mount_points: BTreeMap<&'a HostName, MountPoints<'a>>,
    /// The [`host_mounts`], by their source.
    mounts: BTreeMap<&'a str, Vec<HostMount<'a>>>,
    /// By the host or machine that serves them.
    served: BTreeMap<HostName, Vec<ServedStorage<'a>>>,
}

#[derive(Clone, Copy)]
struct HostMount<'a> {
    host: &'a HostName,
    /// The host needs the server whenever it is on, because its own programs may use the mount.
    is_always_needed: bool,
}

/// A storage for guests on one of the hosts that get it from its server.
#[derive(Clone)]
pub struct ServedStorage<'a> {
    pub name: String,
    pub host: &'a HostName,
    pub source: Source,
    /// If not, the `after_on` hooks of its server are expected to enable it.
    pub is_enabled: bool,
    /// Its host needs the server whenever it is on, whatever its guests use.
    pub is_always_needed: bool,
}

impl ServedStorage<'_> {
    /// Whether the owner has said that guests use it. They may do so in a way that PVE cannot see.
    pub fn is_declared_for_guests(&self) -> bool {
        matches!(self.source, Source::Policy { for_guests: true, .. })
    }
}

impl<'a> StorageLinks<'a> {
    pub fn new(
        policy: &Policy,
        seen: &'a Observation,
        ledger: &'a Ledger,
        servers: &StorageServers,
    ) -> StorageLinks<'a> {
        let mut links = StorageLinks::default();
        for (vmid, guest) in &seen.guests {
            let mounts = links
                .mount_points
                .entry(&guest.host)
                .or_insert_with(|| MountPoints::of(seen, ledger, &guest.host));
            links
                .guests
                .extend(GuestStorages::of(seen, ledger, mounts, *vmid).map(|of| (*vmid, of)));
        }
        for host in seen.hosts.keys() {
            links.mount_points.entry(host).or_insert_with(|| MountPoints::of(seen, ledger, host));
        }

        for (host, mount) in host_mounts::all(seen, ledger) {
            let is_always_needed = !links.is_used_on_demand(seen, host, mount);
            links
                .mounts
                .entry(&mount.source)
                .or_default()
                .push(HostMount { host, is_always_needed });
        }

        let mut listed: BTreeMap<&str, Vec<&ObservedStorage>> = BTreeMap::new();
        if servers.iter().next().is_some() {
            for storage in &seen.storages {
                listed.entry(&storage.name).or_default().push(storage);
            }
        }
        for found in servers.iter() {
            let Server::Host(server) = &found.server else { continue };
            let listed = listed.get(found.storage.as_str()).map_or(&[][..], Vec::as_slice);
            let mut served = links.users_of(policy, seen, server, found, listed);
            served.retain(|storage| storage.host != server);
            links.served.entry(server.clone()).or_default().extend(served);
        }
        links
    }

    /// Whether systemd mounts a share again whenever it is used, and PVE shows what it is for.
    fn is_used_on_demand(&self, seen: &Observation, host: &HostName, mount: &NetworkMount) -> bool {
        let source = mount.source.as_str();
        let has_storage = || {
            let configs = seen.storage_configs().into_iter().flat_map(BTreeMap::values);
            let paths =
                configs.filter(|config| config.is_for(host)).flat_map(|config| &config.path);
            paths.flat_map(|path| self.mounts_under(host, path)).any(|under| under == source)
        };
        let has_guest = || {
            let mut guests = seen.guests_on(host).filter_map(|(vmid, _)| self.of_guest(*vmid));
            guests.any(|storages| storages.in_use.contains(source))
        };
        mount.is_automount && (has_storage() || has_guest())
    }

    /// A storage of `server` on each host that has it. `listed` is what PVE lists of it.
    fn users_of(
        &self,
        policy: &Policy,
        seen: &'a Observation,
        server: &HostName,
        found: &StorageServer,
        listed: &[&'a ObservedStorage],
    ) -> Vec<ServedStorage<'a>> {
        // A backup server holds no disks of guests.
        if listed.iter().any(|listed| listed.kind.as_deref() == Some("pbs")) {
            return Vec::new();
        }

        let has_hooks = policy.host(server).is_some_and(may_switch_storages);
        let on = |host| ServedStorage {
            name: found.storage.clone(),
            host,
            source: found.source.clone(),
            is_enabled: true,
            is_always_needed: false,
        };

        let mut served = Vec::new();
        if has_hooks && listed.is_empty() {
            let hosts = where_configured(seen, &found.storage);
            served.extend(hosts.map(|host| ServedStorage { is_enabled: false, ..on(host) }));
        }
        for listed in listed.iter().copied() {
            let storage = on(&listed.host);
            // The owner of such a machine expects it to come and go with the hosts that sleep.
            let is_always_needed = seen.is_machine(server)
                && storage.is_declared_for_guests()
                && is_mounted(listed)
                && policy.host(&listed.host).is_some_and(|settings| settings.tier != Tier::Low)
                && !has_hooks;
            served.push(ServedStorage { is_always_needed, ..storage });
        }
        for HostMount { host, is_always_needed } in self.mounts_of(&found.storage) {
            served.push(ServedStorage { is_always_needed, ..on(host) });
        }
        served
    }

    /// The storages that a guest needs, if that is known.
    pub fn of_guest(&self, vmid: Vmid) -> Option<&GuestStorages<'a>> {
        self.guests.get(&vmid)
    }

    /// The storages for guests that a host or machine serves, once for each other host that has them.
    pub fn served_by(&self, server: &HostName) -> &[ServedStorage<'a>] {
        self.served.get(server).map_or(&[], Vec::as_slice)
    }

    /// The network mounts of `host` on which `path` lies.
    pub fn mounts_under(&self, host: &HostName, path: &str) -> Vec<&'a str> {
        self.mount_points.get(host).map(|mounts| mounts.under(path)).unwrap_or_default()
    }

    /// The hosts that have `storage` as one of their [`host_mounts`].
    pub fn hosts_that_mount<'s>(
        &'s self,
        storage: &str,
    ) -> impl Iterator<Item = &'a HostName> + use<'a, 's> {
        self.mounts_of(storage).map(|mount| mount.host)
    }

    /// Those of them that need its server whenever they are on.
    pub fn hosts_that_always_need<'s>(
        &'s self,
        storage: &str,
    ) -> impl Iterator<Item = &'a HostName> + use<'a, 's> {
        self.mounts_of(storage).filter(|mount| mount.is_always_needed).map(|mount| mount.host)
    }

    fn mounts_of<'s>(&'s self, storage: &str) -> impl Iterator<Item = HostMount<'a>> + use<'a, 's> {
        self.mounts.get(storage).into_iter().flatten().copied()
    }
}

/// Whether hooks may disable a storage before its server sleeps, and enable it again afterwards.
fn may_switch_storages(settings: &HostSettings) -> bool {
    !settings.before_off.is_empty() && !settings.after_on.is_empty()
}

/// The hosts that will have a disabled storage when it is enabled.
fn where_configured<'a>(seen: &'a Observation, name: &str) -> impl Iterator<Item = &'a HostName> {
    let config = seen.storage_configs().and_then(|configs| configs.get(name));
    let hosts = seen.hosts.keys().filter(|host| !seen.is_machine(host));
    hosts.filter(move |host| config.is_some_and(|config| config.is_for(host)))
}

fn is_mounted(storage: &ObservedStorage) -> bool {
    matches!(storage.kind.as_deref(), Some("nfs" | "cifs"))
}
