//! Which guests and hosts have which storage. The graph joins this with the servers.
//!
//! PVE mounts a storage of type `nfs` or `cifs` on every host that has it. But it checks the
//! connection before it touches such a mount, so one that nobody uses keeps no server on.

use std::collections::BTreeMap;

use spot_model::{HostName, NetworkMount, Observation, ObservedStorage, Vmid};
use spot_policy::{HostSettings, Policy};

use super::guest_storages::GuestStorages;
use super::host_mounts::{self, MountPoints};
use super::storage_servers::{Server, Source, StorageServer, StorageServers};
use crate::ledger::Ledger;

pub struct StorageLinks<'a> {
    pub(super) seen: &'a Observation,
    pub(super) ledger: &'a Ledger,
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
    /// The host's own programs may use it at any time.
    is_lasting: bool,
}

/// A storage for guests on one of the hosts that get it from its server.
#[derive(Clone)]
pub struct ServedStorage<'a> {
    pub name: String,
    pub host: &'a HostName,
    pub source: Source,
    /// If not, the `after_on` hooks of its server are expected to enable it.
    pub is_enabled: bool,
    /// It is a storage of type `nfs` or `cifs`.
    pub is_file_share: bool,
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
        let mut links = StorageLinks {
            seen,
            ledger,
            guests: BTreeMap::new(),
            mount_points: BTreeMap::new(),
            mounts: BTreeMap::new(),
            served: BTreeMap::new(),
        };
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
            let is_lasting = !links.is_used_on_demand(seen, host, mount);
            links.mounts.entry(&mount.source).or_default().push(HostMount { host, is_lasting });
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

    /// Whether systemd mounts a share again whenever it is used, and PVE shows what it is for
    /// without touching it all the time.
    fn is_used_on_demand(&self, seen: &Observation, host: &HostName, mount: &NetworkMount) -> bool {
        let storages = || host_mounts::storages_on(seen, host, mount);
        let has_guest = || {
            let mut guests = seen.guests_on(host).filter_map(|(vmid, _)| self.of_guest(*vmid));
            guests.any(|storages| storages.in_use.contains(mount.source.as_str()))
        };
        mount.is_automount
            && storages().all(|(_, config)| config.disabled)
            && (storages().next().is_some() || has_guest())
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
            is_file_share: false,
        };

        let mut served = Vec::new();
        if has_hooks && listed.is_empty() {
            let hosts = where_configured(seen, &found.storage);
            served.extend(hosts.map(|host| ServedStorage { is_enabled: false, ..on(host) }));
        }
        for listed in listed.iter().copied() {
            served.push(ServedStorage { is_file_share: is_mounted(listed), ..on(&listed.host) });
        }
        served.extend(self.hosts_that_mount(&found.storage).map(on));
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

    /// The same for all hosts and machines, each storage with its server.
    pub fn all_served(&self) -> impl Iterator<Item = (&HostName, &ServedStorage<'a>)> {
        self.served.iter().flat_map(|(server, all)| all.iter().map(move |one| (server, one)))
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

    /// The mounts whose servers are needed whenever their hosts are on: each host with a source.
    pub(super) fn lasting_mounts(&self) -> impl Iterator<Item = (&'a HostName, &'a str)> {
        self.mounts.iter().flat_map(|(source, mounts)| {
            mounts.iter().filter(|mount| mount.is_lasting).map(|mount| (mount.host, *source))
        })
    }

    /// Whether a guest on `host` could use `storage`.
    pub fn is_available_to(&self, storage: &str, host: &HostName) -> bool {
        match self.seen.storage_configs().and_then(|configs| configs.get(storage)) {
            Some(config) => config.is_for(host),
            None => {
                let mut mounting = self.hosts_that_mount(storage).peekable();
                mounting.peek().is_none() || mounting.any(|other| other == host)
            }
        }
    }

    fn mounts_of<'s>(&'s self, storage: &str) -> impl Iterator<Item = HostMount<'a>> + use<'a, 's> {
        self.mounts.get(storage).into_iter().flatten().copied()
    }
}

/// Whether hooks may disable a storage before its server sleeps, and enable it again afterwards.
pub(super) fn may_switch_storages(settings: &HostSettings) -> bool {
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
