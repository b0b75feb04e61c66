//! Checks a world file as a whole: names are unique, and refer to something that exists.

use std::collections::BTreeSet;

use spot_model::{GuestKind, HostName, Vmid};

use super::{
    GuestState, LEAST_BOOT_SECONDS, LEAST_SHUTDOWN_SECONDS, MachineFile, WayFile, WorldFile,
};
use crate::habit::Habit;
use crate::rhythm::Spikes;

/// Worlds larger than this are refused: PVE itself supports no larger cluster.
const HOSTS_AT_MOST: usize = 32;

impl WorldFile {
    /// The error is a sentence about the first fault.
    pub(super) fn check(&self) -> Result<(), String> {
        self.check_cluster()?;
        self.check_hosts()?;
        self.check_machines()?;
        self.check_ways()?;
        self.check_storages()?;
        self.check_guests()?;
        self.check_needed_guests()?;
        self.check_qdevice()?;
        self.check_script()
    }

    fn check_cluster(&self) -> Result<(), String> {
        if self.hosts.is_empty() {
            return Err("the world has no hosts: give it at least one under `hosts:`".into());
        }
        if self.hosts.len() > HOSTS_AT_MOST {
            let many = self.hosts.len();
            return Err(format!("the world has {many} hosts; {HOSTS_AT_MOST} is the limit"));
        }
        if self.standalone && (self.hosts.len() > 1 || self.qdevice.is_some()) {
            return Err("`standalone` is for a single host without a QDevice".into());
        }
        if self.ceph_pool.is_some_and(|pool| !(1..=pool.size).contains(&pool.min_size)) {
            return Err("`min_size` of `ceph_pool` must be between 1 and its `size`".into());
        }
        if !self.standalone && !self.unseen_nodes.is_empty() {
            return Err("`unseen_nodes` needs `standalone: true`".into());
        }
        Ok(())
    }

    fn check_hosts(&self) -> Result<(), String> {
        let mut names = BTreeSet::new();
        let mut nodes = BTreeSet::new();
        for host in &self.hosts {
            if !names.insert(&host.name) {
                return Err(format!("two hosts are called `{}`", host.name));
            }
            if !nodes.insert(host.node.clone().unwrap_or_else(|| host.name.to_string())) {
                return Err(format!("two hosts have the node name of `{}`", host.name));
            }

            if host.boot_seconds < LEAST_BOOT_SECONDS
                || host.shutdown_seconds < LEAST_SHUTDOWN_SECONDS
            {
                return Err(format!(
                    "`{}` is faster than any machine: give boot_seconds {LEAST_BOOT_SECONDS} or \
                     more and shutdown_seconds {LEAST_SHUTDOWN_SECONDS} or more",
                    host.name
                ));
            }
        }
        Ok(())
    }

    fn check_machines(&self) -> Result<(), String> {
        let mut machines = BTreeSet::new();
        for MachineFile { name, .. } in &self.machines {
            if self.has_host(name) || !machines.insert(name) {
                return Err(format!("`machines`: two hosts or machines are called `{name}`"));
            }
        }
        Ok(())
    }

    fn check_ways(&self) -> Result<(), String> {
        let switches = self.switches();
        let has_hardware = |way: &WayFile| match way {
            WayFile::Assistant(host) => switches.contains(&WayFile::Plug(host.clone())),
            WayFile::Button(host) => switches.contains(&WayFile::Redfish(host.clone())),
            WayFile::Redfish(_) | WayFile::Plug(_) => switches.contains(way),
        };
        if let Some((name, _)) = self.ways.iter().find(|(_, way)| !has_hardware(way)) {
            return Err(format!(
                "`ways`: give the host of `{name}` its `bmc: true` or `plug: true`"
            ));
        }
        Ok(())
    }

    fn check_storages(&self) -> Result<(), String> {
        for storage in &self.storages {
            let what = format!("storage `{}`", storage.name);
            let server = storage.served_by.iter().filter(|server| !self.has_machine(server));
            for host in storage.hosts.iter().flatten().chain(server) {
                self.require_host(host, &what)?;
            }

            if let Some(base) = &storage.base
                && !self.storages.iter().any(|other| other.name == *base && other.base.is_none())
            {
                return Err(format!(
                    "the `base` of {what} is `{base}`; name a storage that has no `base` itself"
                ));
            }
        }
        Ok(())
    }

    fn check_guests(&self) -> Result<(), String> {
        let mut vmids = BTreeSet::new();
        for guest in &self.guests {
            let what = format!("guest {}", guest.vmid);
            self.require_host(&guest.host, &what)?;
            for host in guest.replicated_to.iter().chain(guest.ha_likes.keys()) {
                self.require_host(host, &what)?;
            }

            if !vmids.insert(guest.vmid) {
                return Err(format!("two guests have the number {}", guest.vmid));
            }
            if guest.vmid.0 < 100 {
                return Err(format!("{what}: PVE's numbers begin at 100"));
            }

            let paused = matches!(guest.state, GuestState::Paused | GuestState::Hibernated);
            if guest.kind == GuestKind::Ct && paused {
                return Err(format!("{what}: a container can be running or stopped"));
            }

            if let Some(fault) = guest.habits.iter().find_map(Habit::fault) {
                return Err(format!("a habit of {what}: {fault}"));
            }
            if let Some(fault) = guest.spikes.as_ref().and_then(Spikes::fault) {
                return Err(format!("the spikes of {what}: {fault}"));
            }

            for disk in guest.disks.iter().flatten() {
                if !self.storages.iter().any(|storage| storage.name == disk.storage) {
                    return Err(format!(
                        "{what} has a disk on `{}`, which is not under `storages:`",
                        disk.storage
                    ));
                }
            }
        }
        Ok(())
    }

    fn check_needed_guests(&self) -> Result<(), String> {
        let servers = self.storages.iter().filter_map(|storage| storage.served_by_guest.as_ref());
        let unknown = self
            .guests
            .iter()
            .flat_map(|guest| &guest.needs)
            .chain(servers)
            .find(|guest| !self.has_guest(**guest));
        if let Some(guest) = unknown {
            return Err(format!(
                "`needs` or `served_by_guest` names {guest}, which is not a guest here"
            ));
        }
        Ok(())
    }

    fn check_qdevice(&self) -> Result<(), String> {
        let Some(device) = &self.qdevice else { return Ok(()) };
        if let Some(host) = &device.server_on {
            self.require_host(host, "qdevice.server_on")?;
        }
        if let Some(guest) = device.server_in.filter(|guest| !self.has_guest(*guest)) {
            return Err(format!("qdevice.server_in names {guest}, which is not a guest here"));
        }
        Ok(())
    }

    fn check_script(&self) -> Result<(), String> {
        for scripted in &self.script {
            for name in scripted.event.hosts() {
                let is_for_machine = scripted.event.takes_machines() && self.has_machine(name);
                if !is_for_machine {
                    self.require_host(name, "the script")?;
                }
            }
        }
        Ok(())
    }

    /// `what` is the part of the file that names `host`.
    fn require_host(&self, host: &HostName, what: &str) -> Result<(), String> {
        if self.has_host(host) {
            Ok(())
        } else {
            Err(format!("{what} names `{host}`, which is not under `hosts:`"))
        }
    }

    fn has_host(&self, name: &HostName) -> bool {
        self.hosts.iter().any(|host| host.name == *name)
    }

    fn has_machine(&self, name: &HostName) -> bool {
        self.machines.iter().any(|machine| machine.name == *name)
    }

    fn has_guest(&self, vmid: Vmid) -> bool {
        self.guests.iter().any(|guest| guest.vmid == vmid)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_replica_or_an_affinity_needs_a_host_of_the_world() {
        for key in ["replicated_to: [typo]", "ha_likes: { typo: 1 }"] {
            let text = format!(
                "cluster: home\nhosts: [{{ name: host1, mac: 'a8:a1:59:00:00:01' }}]\n\
                 guests: [{{ vmid: 100, kind: vm, host: host1, {key} }}]"
            );
            let world: WorldFile = serde_yaml::from_str(&text).unwrap();
            let expected = "guest 100 names `typo`, which is not under `hosts:`";
            assert_eq!(world.check(), Err(expected.to_owned()));
        }
    }
}
