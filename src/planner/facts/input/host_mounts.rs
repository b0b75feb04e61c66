//! The NFS and CIFS mounts of hosts that are no storage of PVE, such as those of fstab.
//!
//! Each counts as a storage with the name of its source, like `nas:/tank/films`. PVE neither checks
//! such a mount before it is touched nor mounts it again, so its server is needed whenever its host
//! is on.

use std::path::Path;

use spot_model::{HostName, NetworkMount, Observation};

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
    equipment.mounts.iter().filter(|mount| !is_of_pve(seen, mount))
}

/// The mounts of all hosts.
pub fn all<'a>(
    seen: &'a Observation,
    ledger: &'a Ledger,
) -> impl Iterator<Item = (&'a HostName, &'a NetworkMount)> {
    let hosts = seen.hosts.keys();
    hosts.flat_map(|host| of_host(seen, ledger, host).map(move |mount| (host, mount)))
}

/// The mounts that `host` can share with a guest: those of its storages, and its own. Each is the
/// name of a storage with a mount point.
pub fn mount_points<'a>(
    seen: &'a Observation,
    ledger: &'a Ledger,
    host: &HostName,
) -> Vec<(&'a str, &'a str)> {
    let configs = seen.storage_configs().into_iter().flatten();
    configs
        .filter(|(_, config)| config.is_mounted() && config.is_for(host))
        .filter_map(|(name, config)| Some((name.as_str(), config.path.as_deref()?)))
        .chain(
            of_host(seen, ledger, host).map(|mount| (mount.source.as_str(), mount.path.as_str())),
        )
        .collect()
}

/// Whether PVE has made a mount for one of its storages.
fn is_of_pve(seen: &Observation, mount: &NetworkMount) -> bool {
    let configs = seen.storage_configs().into_iter().flatten();
    configs
        .filter(|(_, config)| config.is_mounted())
        .filter_map(|(_, config)| config.path.as_ref())
        .any(|path| Path::new(&mount.path).starts_with(path))
}
