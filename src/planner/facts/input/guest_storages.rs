//! Which storages does a guest need: to start, and while it runs?
//!
//! Its configuration names storages and paths. A path, or the directory of a storage, may lie below
//! a network mount of its host, and then the guest needs that too.

use std::collections::BTreeSet;
use std::path::Path;

use spot_model::{GuestConfiguration, Observation, Vmid};

use super::host_mounts::mount_points;
use crate::ledger::Ledger;

pub struct GuestStorages<'a> {
    /// Without these it does not start, or starts without its data.
    pub for_start: BTreeSet<&'a str>,
    /// It must not lose these while it runs. A CD-ROM image is not among them.
    pub in_use: BTreeSet<&'a str>,
    is_running: bool,
}

impl<'a> GuestStorages<'a> {
    /// By its last known configuration, or for a stopped guest by the journal; `None` if neither
    /// tells.
    pub fn of(seen: &'a Observation, ledger: &'a Ledger, vmid: Vmid) -> Option<GuestStorages<'a>> {
        let guest = seen.guests.get(&vmid)?;
        let record = ledger.guest(vmid);
        let is_running = guest.status.may_run() || record.runs().is_some();

        let Some(config) = seen.guest_facts(vmid) else {
            let for_start = names(&ledger.start_needs.get(&vmid)?.storages);
            let in_use = for_start.clone();
            let is_down = !is_running || !seen.is_member(&guest.host);
            return is_down.then_some(GuestStorages { for_start, in_use, is_running });
        };

        let mut for_start = names(&config.needed);
        let mut in_use = names(&config.attached);
        for (storage, mount_point) in mount_points(seen, ledger, &guest.host) {
            let is_below = |path: &String| Path::new(path).starts_with(mount_point);
            let mut paths = config.host_paths.iter().filter(|path| is_below(path));

            if config.has_virtiofs
                || paths.clone().any(|path| !config.optional_mounts.contains(path))
                || directories(seen, &config.needed).any(is_below)
            {
                for_start.insert(storage);
            }
            if config.has_virtiofs
                || paths.next().is_some()
                || directories(seen, &config.attached).any(is_below)
            {
                in_use.insert(storage);
            }
        }
        Some(GuestStorages { for_start, in_use, is_running })
    }

    /// The storages whose servers are started for it now. Once it runs, its CD-ROM images are not
    /// among them.
    pub fn needed(&self) -> impl Iterator<Item = &'a str> {
        self.for_start.iter().copied().filter(|name| !self.is_running || self.in_use.contains(name))
    }

    pub fn needs(&self, storage: &str) -> bool {
        self.needed().any(|name| name == storage)
    }

    /// The storages whose servers must not be stopped under it now.
    pub fn protected(&self) -> &BTreeSet<&'a str> {
        if self.is_running { &self.in_use } else { &self.for_start }
    }
}

/// Whether a guest that needs a storage or another guest has "Start at boot".
pub fn starts_at_boot(seen: &Observation, ledger: &Ledger, vmid: Vmid) -> bool {
    match seen.guest_facts(vmid) {
        Some(GuestConfiguration { onboot, .. }) => *onboot,
        None => ledger.start_needs.get(&vmid).is_some_and(|needs| needs.onboot),
    }
}

fn names(storages: &BTreeSet<String>) -> BTreeSet<&str> {
    storages.iter().map(String::as_str).collect()
}

/// The directories of those `storages` that have one.
fn directories<'a>(
    seen: &'a Observation,
    storages: &'a BTreeSet<String>,
) -> impl Iterator<Item = &'a String> {
    storages.iter().filter_map(|name| seen.storage_configs()?.get(name)?.path.as_ref())
}
