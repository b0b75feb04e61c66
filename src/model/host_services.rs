//! Types for services that may need a host without any guest on it: replication, the HA manager,
//! storages that other hosts mount.

use std::collections::{BTreeMap, BTreeSet};

use super::{GuestKind, HostName, StorageContent, Vmid};

/// One replication job, as listed by the host of its guest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObservedReplication {
    pub guest: Vmid,
    pub from: HostName,
    pub to: HostName,
    pub running: bool,
    pub disabled: bool,
    /// The error of its last run.
    pub error: Option<String>,
    pub last_run: Option<ReplicationRun>,
}

/// The last run of a replication job, which may still go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicationRun {
    pub began: jiff::Timestamp,
    /// How long the last run that has ended took.
    pub took: std::time::Duration,
    pub next: Option<jiff::Timestamp>,
}

/// The replication jobs of all members.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Replications {
    pub jobs: Vec<ObservedReplication>,
    /// Members that could not be read, and why.
    pub unread: BTreeMap<HostName, String>,
}

/// The HA manager's status, and how it treats a shutdown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HaStatus {
    /// `online`, `maintenance`, `unknown`, `fence`, `gone`.
    pub hosts: BTreeMap<HostName, String>,
    /// `active`, `wait_for_agent_lock`, `maintenance`, `lost_agent_lock`.
    pub agents: BTreeMap<HostName, String>,
    /// Location and state by service ID (`vm:100`).
    pub services: BTreeMap<String, (HostName, String)>,
    /// The state that the owner has requested, by service ID. The manager's own state is `stopped`
    /// both for `stopped` and for `disabled`.
    pub requested: BTreeMap<String, String>,
    /// `conditional` by default.
    pub shutdown_policy: Option<String>,
    /// By service ID (`vm:100`): where the resource belongs, if there is a rule for it.
    pub places: BTreeMap<String, HaPlacement>,
    /// How resources are treated while HA is disarmed: `ignore` leaves them to other programs,
    /// `freeze` keeps each one as it is, whatever is requested.
    pub disarmed: Option<String>,
}

/// Where a resource belongs, by its node affinity rule or its group (PVE 8).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HaPlacement {
    /// The name of the rule or group.
    pub name: String,
    pub by_group: bool,
    /// The resource runs on no other host.
    pub strict: bool,
    /// The resource moves to its preferred host as soon as that host is online.
    pub failback: bool,
    /// The priority of each host; the highest is preferred.
    pub hosts: BTreeMap<HostName, u32>,
    /// The rule names the hosts to avoid; `hosts` are the others.
    pub avoids: bool,
    /// An unknown value in the rule; where the resource belongs is then unknown too.
    pub unknown: Option<String>,
}

/// Why the HA manager would move a guest away from a host again.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HaMoveBack {
    pub place: HaPlacement,
    pub not_to: HostName,
    /// The host it would be moved to, unless `not_to` is not allowed at all.
    pub to: Option<HostName>,
}

impl HaStatus {
    /// Services on `host` that the HA manager would stop or move when the host goes down.
    pub fn ha_managed<'a>(
        &'a self,
        host: &'a HostName,
    ) -> impl Iterator<Item = (&'a str, &'a str)> {
        self.active_on(host).filter(move |(_, state)| !self.ignores() && *state != "freeze")
    }

    /// Services on `host` that are not known to be stopped.
    fn active_on<'a>(&'a self, host: &'a HostName) -> impl Iterator<Item = (&'a str, &'a str)> {
        self.services.iter().filter_map(move |(sid, (on, state))| {
            let stopped = matches!(state.as_str(), "stopped" | "disabled" | "ignored" | "error");
            (on == host && !stopped).then_some((sid.as_str(), state.as_str()))
        })
    }

    /// Whether the HA manager would fence a host that goes off with this stopped service on it. It
    /// then moves the configuration to another host, without local disks (`next_state_stopped`).
    /// Under the shutdown policy `migrate` it does so when somebody starts the guest.
    pub fn fences_for_stopped(&self, sid: &str) -> bool {
        let requested = self.requested.get(sid).map(String::as_str);
        !matches!(requested, Some("disabled" | "ignored"))
            && self.shutdown_policy.as_deref() != Some("freeze")
            && self.disarmed.is_none()
    }

    /// HA is disarmed, and its resources are treated like any other guest.
    pub fn ignores(&self) -> bool {
        self.disarmed.as_deref() == Some("ignore")
    }

    /// The mode in which HA is disarmed and ignores requests for its resources. Unknown modes count
    /// as one.
    pub fn disarmed_mode(&self) -> Option<&str> {
        if self.ignores() { None } else { self.disarmed.as_deref() }
    }

    /// Services on `host` that would stay there, whatever is requested of the HA manager.
    pub fn immovable_on<'a>(&'a self, host: &'a HostName) -> Vec<&'a str> {
        if self.disarmed_mode().is_none() {
            return Vec::new();
        }
        self.active_on(host).map(|(sid, _)| sid).collect()
    }

    /// Why the HA manager would move a guest away from `host` again. It moves each resource with
    /// failback to the online host with the highest priority, in the same round in which the
    /// resource arrived elsewhere (`pve-ha-manager`, `select_service_node`).
    pub fn moved_back_by_ha(
        &self,
        kind: GuestKind,
        guest: Vmid,
        host: &HostName,
    ) -> Option<HaMoveBack> {
        let place = self.places.get(&kind.service_id(guest))?;
        if self.ignores() {
            return None;
        }

        // Unlisted hosts come last, or are not allowed.
        let priority = |host: &HostName| match place.hosts.get(host) {
            Some(priority) => Some(i64::from(*priority)),
            None => (!place.strict).then_some(-1),
        };
        let move_back = |to| HaMoveBack { place: place.clone(), not_to: host.clone(), to };
        if place.unknown.is_some() {
            return Some(move_back(None));
        }
        let Some(here) = priority(host) else { return Some(move_back(None)) };

        self.hosts
            .iter()
            .filter(|(_, state)| *state == "online")
            .filter_map(|(other, _)| Some((priority(other)?, other)))
            .filter(|(priority, _)| place.failback && *priority > here)
            .max()
            .map(|(_, other)| move_back(Some(other.clone())))
    }

    /// Whether the agent holds its watchdog. It does so until ten minutes after its last service
    /// has left, even a stopped or disabled one.
    pub fn armed(&self, host: &HostName) -> bool {
        self.agents.get(host).is_some_and(|state| state == "active" || state == "lost_agent_lock")
    }
}

/// A storage in the cluster's configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StorageConfig {
    /// The address or name of its server, if it has one.
    pub server: Option<String>,
    /// The further servers that it names, as the storage of a plugin or of Ceph may.
    pub other_servers: Vec<String>,
    /// Its directory on the hosts, if it has one.
    pub path: Option<String>,
    /// `nfs`, `cifs`, `dir`, …
    pub kind: String,
    pub disabled: bool,
    /// Hosts that use it; `None` means all.
    pub hosts: Option<BTreeSet<HostName>>,
    pub content: StorageContent,
    /// The storage on which it lies, as LVM does on a LUN of an iSCSI storage.
    pub base: Option<String>,
}

impl StorageConfig {
    /// Whether it is on a Proxmox Backup Server.
    pub fn is_pbs(&self) -> bool {
        self.kind == "pbs"
    }

    /// Whether it is a network file system, which PVE mounts on each host that has it.
    pub fn is_mounted(&self) -> bool {
        matches!(self.kind.as_str(), "nfs" | "cifs")
    }

    /// The addresses and names of its servers.
    pub fn servers(&self) -> impl Iterator<Item = &String> {
        self.server.iter().chain(&self.other_servers)
    }

    /// An enabled storage of this `kind` that every host has, for any content.
    pub fn plain(kind: &str) -> StorageConfig {
        StorageConfig {
            server: None,
            other_servers: Vec::new(),
            path: None,
            kind: kind.to_owned(),
            disabled: false,
            hosts: None,
            content: StorageContent::ANY,
            base: None,
        }
    }

    /// Whether it is configured for `host`, even if it is disabled.
    pub fn is_for(&self, host: &HostName) -> bool {
        self.hosts.as_ref().is_none_or(|hosts| hosts.contains(host))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Where a guest that prefers host2 to host1 would be moved to from each host.
    fn taken(strict: bool, failback: bool, online: &[&str]) -> Vec<String> {
        let name = |host: &&str| HostName::from(*host);
        let place = HaPlacement {
            name: "mail".into(),
            by_group: false,
            strict,
            failback,
            hosts: BTreeMap::from([("host1".into(), 1), ("host2".into(), 2)]),
            avoids: false,
            unknown: None,
        };
        let status = HaStatus {
            hosts: online.iter().map(|host| (name(host), "online".to_owned())).collect(),
            places: BTreeMap::from([("vm:120".to_owned(), place)]),
            ..HaStatus::default()
        };

        assert_eq!(
            status.moved_back_by_ha(GuestKind::Vm, Vmid(121), &"host1".into()),
            None,
            "it belongs nowhere"
        );

        let from =
            |host: &&str| match status.moved_back_by_ha(GuestKind::Vm, Vmid(120), &name(host)) {
                None => "stays".to_owned(),
                Some(HaMoveBack { to: Some(to), .. }) => to.to_string(),
                Some(HaMoveBack { to: None, .. }) => "never".to_owned(),
            };
        ["host1", "host2", "host3"].iter().map(from).collect()
    }

    #[test]
    fn a_disarmed_ha_manager_freezes_or_ignores_its_guests() {
        let host = HostName::from("host1");
        let with = |mode: Option<&str>, state: &str| HaStatus {
            services: BTreeMap::from([("vm:120".to_owned(), (host.clone(), state.to_owned()))]),
            disarmed: mode.map(str::to_owned),
            ..HaStatus::default()
        };

        for (mode, state, cared, stuck) in [
            (None, "started", 1, 0),
            (None, "freeze", 0, 0),
            (Some("ignore"), "started", 0, 0),
            (Some("freeze"), "freeze", 0, 1),
            (Some("freeze"), "stopped", 0, 0),
            (Some("a new mode"), "started", 1, 1),
        ] {
            let status = with(mode, state);
            let found = (status.ha_managed(&host).count(), status.immovable_on(&host).len());
            assert_eq!(found, (cared, stuck), "{mode:?} {state}");
        }
    }

    #[test]
    fn ha_moves_a_guest_to_the_online_host_with_the_highest_priority() {
        let all = ["host1", "host2", "host3"];
        assert_eq!(taken(false, true, &all), ["host2", "stays", "host2"]);
        assert_eq!(taken(false, true, &["host1", "host3"]), ["stays", "stays", "host1"]);
        assert_eq!(taken(false, false, &all), ["stays", "stays", "stays"]);
        assert_eq!(taken(true, false, &all), ["stays", "stays", "never"]);
        assert_eq!(taken(true, true, &all), ["host2", "stays", "never"]);
    }
}
