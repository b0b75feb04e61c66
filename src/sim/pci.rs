//! PCI resource mappings, and changes of PCI devices that wait until their VM has stopped.

use std::collections::BTreeMap;

use super::guests::{Guest, GuestRunState, StartedWith};
use super::world::World;

fn is_pci(key: &str) -> bool {
    key.starts_with("hostpci")
}

fn mapping_in(line: &str) -> Option<&str> {
    line.split(',').find_map(|option| option.strip_prefix("mapping="))
}

impl Guest {
    /// PCI devices cannot be hot-plugged, so a change of the `config` must not affect this run.
    pub(crate) fn keep_pci_devices_until_stop(&mut self) {
        let lines = self
            .current_config()
            .filter(|(key, _)| is_pci(key))
            .map(|(key, line)| (key.clone(), line.clone()))
            .collect();
        self.started_with = Some(StartedWith { at: self.since, lines });
    }

    /// The lines of `config` without pending changes.
    pub(crate) fn current_config(&self) -> impl Iterator<Item = (&String, &String)> {
        let kept = self
            .started_with
            .as_ref()
            .filter(|start| start.at == self.since && self.run != GuestRunState::Stopped);

        self.config
            .iter()
            .filter(move |(key, _)| kept.is_none() || !is_pci(key))
            .chain(kept.into_iter().flat_map(|start| &start.lines))
    }

    /// The mapping of each of its mapped devices.
    fn mappings(&self) -> impl Iterator<Item = &str> {
        self.current_config()
            .filter(|(key, _)| is_pci(key))
            .map(|(_, line)| line)
            .chain(&self.hostpci)
            .filter(|line| !line.contains("mdev="))
            .filter_map(|line| mapping_in(line))
    }
}

impl World {
    /// Whether a line of a guest's `hostpci` names a mapping that its host has.
    pub(crate) fn is_mapped(&self, guest: &Guest, line: &str) -> bool {
        mapping_in(line).is_some_and(|name| self.hosts[&guest.host].pci_mappings.contains_key(name))
    }

    /// Whether the `others` on its host leave too few devices of a mapping for `guest`.
    pub(crate) fn lacks_mapped_device(&self, guest: &Guest, others: &[&Guest]) -> bool {
        guest.mappings().any(|name| {
            let needed = others
                .iter()
                .flat_map(|other| other.mappings())
                .chain(guest.mappings())
                .filter(|other| *other == name)
                .count();
            let devices = self.hosts[&guest.host].pci_mappings.get(name);
            devices.is_some_and(|devices| needed > usize::from(*devices))
        })
    }

    /// The entries of each mapping, as PVE lists them.
    pub(crate) fn pci_mappings(&self) -> BTreeMap<&str, Vec<String>> {
        let mut mappings: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        for host in self.hosts() {
            for (name, devices) in &host.pci_mappings {
                let entry =
                    |bus| format!("id=8086:4680,node={},path=0000:{bus:02x}:00.0", host.node);
                mappings.entry(name).or_default().extend((1..=*devices).map(entry));
            }
        }
        mappings
    }
}
