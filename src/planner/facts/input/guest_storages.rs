//! Which storages does a guest need: to start, while it runs, and for its backup?
//!
//! Its configuration names storages and paths. A path, or the directory of a storage, may lie below
//! a network mount of its host, and then the guest needs that too.

use std::collections::BTreeSet;

use spot_model::{GuestConfiguration, GuestKind, Observation, RunState, Vmid};

use super::host_mounts::MountPoints;
use crate::ledger::Ledger;

pub struct GuestStorages<'a> {
    /// Without these it does not start, or starts without its data.
    pub for_start: BTreeSet<&'a str>,
    /// It must not lose these while it runs. A CD-ROM image is not among them.
    pub in_use: BTreeSet<&'a str>,
    /// What the backup of a container reads; `None` for a VM, and if that is not known.
    backed_up: Option<BTreeSet<&'a str>>,
    is_running: bool,
}

impl<'a> GuestStorages<'a> {
    /// By its last known configuration, or for a stopped guest by the journal; `None` if neither
    /// tells. `mounts` are those of its host.
    pub(super) fn of(
        seen: &'a Observation,
        ledger: &'a Ledger,
        mounts: &MountPoints<'a>,
        vmid: Vmid,
    ) -> Option<GuestStorages<'a>> {
        let guest = seen.guests.get(&vmid)?;
        let is_running = GuestStorages::is_running(seen, ledger, vmid);

        let Some(config) = seen.guest_facts(vmid) else {
            let for_start = names(&ledger.start_needs.get(&vmid)?.storages);
            let in_use = for_start.clone();
            let is_down = !is_running || !seen.is_member(&guest.host);
            let known = GuestStorages { for_start, in_use, backed_up: None, is_running };
            return is_down.then_some(known);
        };

        let with_mounts = |storages: &'a BTreeSet<String>| {
            let mut names = names(storages);
            names.extend(directories(seen, storages).flat_map(|path| mounts.under(path)));
            names
        };
        let mut for_start = with_mounts(&config.needed);
        let mut in_use = with_mounts(&config.attached);
        let backed_up =
            (guest.kind == GuestKind::Ct).then(|| with_mounts(&config.needed_for_backup));

        for path in &config.host_paths {
            in_use.extend(mounts.under(path));
            if !config.optional_mounts.contains(path) {
                for_start.extend(mounts.under(path));
            }
        }
        in_use.extend(&mounts.sessions);
        if config.has_virtiofs {
            for_start.extend(mounts.all());
            in_use.extend(mounts.all());
        }
        Some(GuestStorages { for_start, in_use, backed_up, is_running })
    }

    /// The storages without which its backup fails. PVE starts a stopped VM for its backup, and also
    /// one that the backup `stops`.
    pub fn for_backup(&self, stops: bool) -> BTreeSet<&'a str> {
        match &self.backed_up {
            Some(volumes) => volumes.clone(),
            None if stops || !self.is_running => self.for_start.clone(),
            None => &self.for_start & &self.in_use,
        }
    }

    /// PVE reports no status for the guests of a host that is off, so the journal counts for those.
    pub(super) fn is_running(seen: &Observation, ledger: &Ledger, vmid: Vmid) -> bool {
        let status = seen.guests.get(&vmid).map(|guest| &guest.status);
        status.is_some_and(|status| status.may_run() && *status != RunState::Unknown)
            || ledger.guest(vmid).runs().is_some()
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
