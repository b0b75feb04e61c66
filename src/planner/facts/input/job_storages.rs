//! Which storages does a backup job need? Its target, and those of the volumes that it backs up, on
//! every host on which PVE starts its task. Templates are backed up like stopped guests.

use std::collections::BTreeSet;

use spot_model::{BackupJob, BackupSelection, GuestKind, HostName, Vmid};

use super::storage_links::StorageLinks;

impl<'a> StorageLinks<'a> {
    /// The guests of `host` that `job` backs up.
    pub fn covered_on(&self, job: &BackupJob, host: &HostName) -> impl Iterator<Item = Vmid> {
        self.seen
            .guests_on(host)
            .filter(|(vmid, guest)| job.covers(&guest.host, **vmid, guest.pool.as_deref()))
            .map(|(vmid, _)| *vmid)
    }

    /// The hosts on which PVE starts a task for `job`, if they are on. A job for all guests gets one
    /// even where it has no guest (`PVE/API2/VZDump.pm`).
    pub fn hosts_with_task(&self, job: &BackupJob) -> impl Iterator<Item = &'a HostName> {
        let is_for_all = matches!(job.whose, BackupSelection::AllBut(_));
        self.seen
            .hosts
            .keys()
            .filter(|host| !self.seen.is_machine(host))
            .filter(|host| job.node.as_ref().is_none_or(|node| node == *host))
            .filter(move |host| is_for_all || self.covered_on(job, host).next().is_some())
    }

    /// The target of `job`, the mounts of `host` on which it lies, and the storage for fleecing.
    pub fn written(&self, job: &'a BackupJob, host: &HostName) -> Vec<&'a str> {
        let target = job.storage.as_deref().filter(|target| self.is_available_to(target, host));
        let Some(target) = target else { return Vec::new() };

        let config = self.seen.storage_configs().and_then(|configs| configs.get(target));
        let directory = config.and_then(|config| config.path.as_deref()).unwrap_or(target);
        let mut storages = self.mounts_under(host, directory);
        storages.push(target);

        let is_fleeced = |vmid: Vmid| {
            let guest = &self.seen.guests[&vmid];
            guest.kind == GuestKind::Vm && !guest.template
        };
        if let Some(fleecing) = &job.fleecing
            && self.covered_on(job, host).any(is_fleeced)
        {
            storages.push(fleecing);
        }
        storages
    }

    /// What `job` reads for a guest that it backs up; `None` if that is not known.
    pub fn read_for(&self, job: &BackupJob, vmid: Vmid) -> Option<BTreeSet<&'a str>> {
        let stops = self.ledger.backups.stops_guests(job, &self.seen.guests.get(&vmid)?.host);
        Some(self.of_guest(vmid)?.for_backup(stops))
    }

    /// Whether the task of `job` on `host` is known to need `storage`, whoever serves that.
    pub fn is_needed_by(&self, storage: &str, job: &'a BackupJob, host: &HostName) -> bool {
        let mut read = self.covered_on(job, host).filter_map(|vmid| self.read_for(job, vmid));
        self.written(job, host).contains(&storage) || read.any(|names| names.contains(storage))
    }
}
