//! The guests that have a disk on a storage whose server is known, but not declared by `serves`.
//!
//! Such a server is not stopped under them. That is all that follows without `serves`: nothing is
//! woken, started or stopped for it, and the mount of a host counts for nothing. So these relations
//! are kept out of `dependencies`.

use spot_model::{GuestFacts, HostName};
use spot_policy::{BusyWhen, Serves};

use crate::facts::input::storage_servers::Server;
use crate::facts::{Facts, Guest};

/// Some storages of one server.
#[derive(Default)]
pub struct UndeclaredDiskStorages<'a>(Vec<&'a String>);

impl<'a> UndeclaredDiskStorages<'a> {
    /// Those that a guest serves.
    pub fn of_guest(facts: &'a Facts<'_>, server: Guest<'_>) -> UndeclaredDiskStorages<'a> {
        let storages = storages_for_disks(facts)
            .filter(|(_, found)| **found == Server::Guest(server.vmid))
            .map(|(storage, _)| storage)
            .filter(|storage| !server.served_storages().contains(storage));
        UndeclaredDiskStorages(storages.collect())
    }

    /// Those that a host or machine serves itself. `busy_when: backups` protects no disks.
    pub fn of_host(facts: &'a Facts<'_>, server: &HostName) -> UndeclaredDiskStorages<'a> {
        let is_declared = |storage: &String| {
            let for_guests = Serves::Storage { name: storage.clone(), busy_when: BusyWhen::Guests };
            facts.policy.host(server).is_some_and(|settings| settings.serves.contains(&for_guests))
        };
        let storages = storages_for_disks(facts)
            .filter(|(_, found)| matches!(found, Server::Host(host) if host == server))
            .map(|(storage, _)| storage)
            .filter(|storage| !is_declared(storage));
        UndeclaredDiskStorages(storages.collect())
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The one on which a guest with this `config` has a disk or mount point.
    pub fn attached_in(&self, config: &GuestFacts) -> Option<&'a String> {
        self.0.iter().copied().find(|storage| config.attached.contains(*storage))
    }

    /// The one that `user` has attached, by its last known configuration.
    pub fn used_by(&self, facts: &Facts<'_>, user: Guest<'_>) -> Option<&'a String> {
        self.attached_in(facts.seen.guest_facts(user.vmid)?)
    }

    /// Whether `user` does or could use one, because its host has it.
    pub fn may_be_used_by(&self, facts: &Facts<'_>, user: Guest<'_>) -> bool {
        let config = |storage: &&String| facts.seen.storage_configs()?.get(*storage);
        self.0.iter().filter_map(config).any(|config| config.is_for(&user.host))
            || self.used_by(facts, user).is_some()
    }
}

/// The storages with a known server, but for those of backup servers.
fn storages_for_disks<'a>(facts: &'a Facts<'_>) -> impl Iterator<Item = (&'a String, &'a Server)> {
    let configs = facts.seen.storage_configs();
    facts.storage_servers.known().filter(move |(storage, _)| {
        configs.and_then(|configs| configs.get(*storage)).is_some_and(|config| !config.is_pbs())
    })
}

/// Whether any guest is known to serve a storage for disks.
pub fn has_guest_server(facts: &Facts<'_>) -> bool {
    storages_for_disks(facts).any(|(_, server)| matches!(server, Server::Guest(_)))
}

/// Whether `user` has a disk on a storage that another guest is known to serve.
pub fn has_disk_in_guest(facts: &Facts<'_>, user: Guest<'_>) -> bool {
    let Some(config) = facts.seen.guest_facts(user.vmid) else { return false };
    storages_for_disks(facts).any(|(storage, server)| {
        matches!(server, Server::Guest(vmid) if *vmid != user.vmid)
            && config.attached.contains(storage)
    })
}

/// Whether a guest that runs for as long as `host` is on keeps `server` on, which is on now.
pub fn keeps_server_on(facts: &Facts<'_>, host: &HostName, server: &HostName) -> bool {
    let storages = UndeclaredDiskStorages::of_host(facts, server);
    if storages.is_empty() || host == server || !facts.seen.is_member(server) {
        return false;
    }
    facts
        .guests_on(host)
        .any(|user| runs_with_its_host(user) && storages.used_by(facts, user).is_some())
}

/// Whether a guest runs whenever its host is on.
pub fn runs_with_its_host(guest: Guest<'_>) -> bool {
    let runs = guest.record.runs().is_some() || guest.record.should_run();
    runs && !guest.has_schedule() && !guest.preemptible()
}
