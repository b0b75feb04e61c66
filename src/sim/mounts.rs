//! The network file systems that hosts have mounted, for a storage of PVE or by fstab.

use std::path::Path;
use std::time::Duration;

use spot_model::{HostName, Vmid};

use super::file::{MountFile, StorageFile};
use super::power::Phase;
use super::world::World;

/// While the server of a mount is off, a report kills `pvesm status` and `df` after ten seconds each.
const REPORT_DELAY: Duration = Duration::from_secs(20);

impl StorageFile {
    pub(crate) fn is_mounted(&self) -> bool {
        matches!(self.kind.as_str(), "nfs" | "cifs")
    }

    /// Its `path` in PVE's configuration.
    pub(crate) fn directory(&self) -> Option<String> {
        self.path.clone().or_else(|| self.is_mounted().then(|| format!("/mnt/pve/{}", self.name)))
    }
}

impl World {
    /// The mounts of `host`, each with the address of its server, if that is known.
    pub(crate) fn mounts(&self, host: &HostName) -> Vec<(MountFile, Option<String>)> {
        let of_storages = self
            .storages
            .values()
            .map(|storage| &storage.file)
            .filter(|file| file.is_mounted() && !file.disabled)
            .filter(|file| file.hosts.as_ref().is_none_or(|hosts| hosts.contains(host)))
            .filter_map(|file| {
                let mount = MountFile {
                    path: file.directory()?,
                    served_by: file.served_by.clone(),
                    served_by_guest: file.served_by_guest,
                    automount: false,
                };
                Some((mount, self.server_address(file)))
            });
        let of_fstab = self.hosts[host].mounts.iter().map(|mount| {
            (mount.clone(), self.usual_address(mount.served_by_guest, mount.served_by.as_ref()))
        });
        of_storages.chain(of_fstab).collect()
    }

    /// The address of a guest that serves something, or else of a host or machine.
    pub(crate) fn usual_address(
        &self,
        guest: Option<Vmid>,
        host: Option<&HostName>,
    ) -> Option<String> {
        match guest {
            Some(Vmid(number)) => Some(format!("10.1.{}.{}", number / 100 % 256, number % 100 + 1)),
            None => Some(self.address(host?).to_owned()),
        }
    }

    /// Notes the mounts that fail at the boot of `host`. The owner of a NAS in a guest of that host
    /// is assumed to have a hook script that mounts its shares.
    pub(crate) fn mount_at_boot(&mut self, host: &HostName) {
        let is_own = |guest: Vmid| self.guests.get(&guest).is_some_and(|guest| guest.host == *host);
        let failed = self.hosts[host]
            .mounts
            .iter()
            .filter(|mount| !mount.automount && !mount.served_by_guest.is_some_and(is_own))
            .filter(|mount| self.is_dead(mount))
            .map(|mount| mount.path.clone())
            .collect();
        self.host_mut(host).unmounted = failed;
    }

    /// `mount -a`
    pub(crate) fn mount_all(&mut self, host: &HostName) {
        let mounts = self.hosts[host].mounts.iter();
        let dead: Vec<_> =
            mounts.filter(|mount| self.is_dead(mount)).map(|mount| mount.path.clone()).collect();
        self.host_mut(host).unmounted.retain(|path| dead.contains(path));
    }

    /// Whether `path` lies below a mount of fstab whose server is off.
    pub(crate) fn is_below_dead_mount(&self, path: Option<&str>, host: &HostName) -> bool {
        let Some((path, host)) = path.zip(self.hosts.get(host)) else { return false };
        host.mounts
            .iter()
            .any(|mount| Path::new(path).starts_with(&mount.path) && self.is_dead(mount))
    }

    fn is_dead(&self, mount: &MountFile) -> bool {
        let is_off = |server| !self.phase(server).is_some_and(Phase::in_cluster);
        mount.served_by.as_ref().is_some_and(is_off)
            || mount.served_by_guest.is_some_and(|guest| !self.is_serving(guest))
    }

    /// How long the system report of `host` takes now.
    pub(crate) fn report_time(&self, host: &HostName) -> Duration {
        let hangs = self.mounts(host).iter().any(|(mount, _)| self.is_dead(mount));
        self.hosts[host].report_takes + if hangs { REPORT_DELAY } else { Duration::ZERO }
    }
}
