//! The NFS and CIFS mounts of hosts that are no storage of PVE, such as those of fstab, and the
//! iSCSI sessions that belong to none.
//!
//! Each counts as a storage with the name of its source, like `nas:/tank/films`. PVE neither checks
//! such a mount before it is touched nor mounts it again, so its server is needed whenever its host
//! is on. An automount is the exception, if only guests' mount points or disabled storages lie on it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use spot_model::{HostName, NetworkMount, Observation, StorageConfig};

use crate::ledger::Ledger;

/// The mounts of `host` by its last report, even if it is off.
pub fn of_host<'a>(
    seen: &'a Observation,
    ledger: &'a Ledger,
    host: &HostName,
) -> impl Iterator<Item = &'a NetworkMount> + use<'a> {
    let reported = seen.equipment.get(host).filter(|observed| observed.reported.is_some());
    let equipment = match reported {
        Some(observed) if seen.storage_configs().is_some() => &observed.equipment,
        Some(_) | None => &ledger.host(host).equipment,
    };

    let configs = seen.storage_configs().into_iter().flat_map(BTreeMap::values);
    let of_pve: BTreeSet<&Path> = configs
        .filter(|config| config.is_mounted() && !equipment.mounts.is_empty())
        .filter_map(|config| Some(Path::new(config.path.as_ref()?)))
        .collect();
    equipment
        .mounts
        .iter()
        .filter(move |mount| !Path::new(&mount.path).ancestors().any(|path| of_pve.contains(path)))
}

/// The mounts of all hosts.
pub fn all<'a>(
    seen: &'a Observation,
    ledger: &'a Ledger,
) -> impl Iterator<Item = (&'a HostName, &'a NetworkMount)> {
    let hosts = seen.hosts.keys();
    hosts.flat_map(|host| of_host(seen, ledger, host).map(move |mount| (host, mount)))
}

/// The storages of `host` whose directories lie on `mount`. pvestatd touches an enabled one every ten
/// seconds, and hangs if the server of a hard mount is off.
pub fn storages_on<'a>(
    seen: &'a Observation,
    host: &HostName,
    mount: &NetworkMount,
) -> impl Iterator<Item = (&'a String, &'a StorageConfig)> {
    seen.storage_configs().into_iter().flatten().filter(|(_, config)| {
        config.is_for(host) && config.path.as_ref().is_some_and(|path| mount.contains(path))
    })
}

/// The network mounts of a host: those of its storages, and its own. Each is known by the name of
/// its storage.
#[derive(Default)]
pub struct MountPoints<'a> {
    by_path: BTreeMap<&'a Path, Vec<&'a str>>,
    /// Nothing shows which of the host's local storages lie on these iSCSI targets.
    pub sessions: Vec<&'a str>,
}

impl<'a> MountPoints<'a> {
    pub fn of(seen: &'a Observation, ledger: &'a Ledger, host: &HostName) -> MountPoints<'a> {
        let configs = seen.storage_configs().into_iter().flatten();
        let of_storages = configs
            .filter(|(_, config)| config.is_mounted() && config.is_for(host))
            .filter_map(|(name, config)| Some((name, config.path.as_ref()?)));
        let (sessions, own): (Vec<_>, Vec<_>) =
            of_host(seen, ledger, host).partition(|mount| mount.is_iscsi_session());
        let own = own.into_iter().map(|mount| (&mount.source, &mount.path));

        let sessions = sessions.into_iter().map(|session| session.source.as_str()).collect();
        let mut points = MountPoints { by_path: BTreeMap::new(), sessions };
        for (storage, path) in of_storages.chain(own) {
            points.by_path.entry(Path::new(path)).or_default().push(storage);
        }
        points
    }

    pub fn all(&self) -> impl Iterator<Item = &'a str> {
        self.by_path.values().flatten().copied()
    }

    /// The mounts on which `path` lies.
    pub fn under(&self, path: &str) -> Vec<&'a str> {
        let by_path: &BTreeMap<&Path, Vec<&'a str>> = &self.by_path;
        let mounts = Path::new(path).ancestors().filter_map(|above| by_path.get(above));
        mounts.flatten().copied().collect()
    }
}
