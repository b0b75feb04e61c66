//! Types for guests: a VM or container, its observed state, and its configuration.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{CowArc, Cpu, HostName, Mac, ObservedStorage};

/// A guest's number, unique in the cluster across VMs and containers.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(transparent)]
pub struct Vmid(pub u32);

impl Vmid {
    /// As a value in a sentence, where it can be shown by its name.
    pub fn as_value(&self) -> spot_messages::text::Value<'static> {
        spot_messages::text::Value::Guest(self.0)
    }
}

impl fmt::Display for Vmid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "lowercase")]
pub enum GuestKind {
    Vm,
    Ct,
}

impl GuestKind {
    /// The command that removes a stale lock; it works only on the guest's own host.
    pub fn unlock(self, guest: Vmid, host: &HostName) -> String {
        match self {
            GuestKind::Vm => format!("`qm unlock {guest}` on {host}"),
            GuestKind::Ct => format!("`pct unlock {guest}` on {host}"),
        }
    }

    /// The name of a guest in the HA manager: `vm:100`.
    pub fn service_id(self, guest: Vmid) -> String {
        format!("{self}:{guest}")
    }
}

impl fmt::Display for GuestKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            GuestKind::Vm => "vm",
            GuestKind::Ct => "ct",
        })
    }
}

/// Whether a guest uses its host.
///
/// PVE reports any QMP run state for a VM (`paused`, `prelaunch`, `io-error`, …), and every state
/// except `stopped` uses the host. PVE reports `unknown` after 5 minutes without an update.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunState {
    Running,
    Stopped,
    Unknown,
    /// Any other state that PVE reports, or an [`Interruption`]; the guest uses its host.
    Other(String),
}

/// Why PVE has stopped a guest that it will start again by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Interruption {
    Backup,
    Restart,
}

impl Interruption {
    fn state(self) -> &'static str {
        match self {
            Interruption::Backup => "stopped for a backup",
            Interruption::Restart => "restarting",
        }
    }

    fn lock(self) -> &'static str {
        match self {
            Interruption::Backup => "backup",
            Interruption::Restart => "restart",
        }
    }
}

impl RunState {
    pub fn parse(word: &str) -> RunState {
        match word {
            "running" => RunState::Running,
            "stopped" => RunState::Stopped,
            "unknown" | "" => RunState::Unknown,
            other => RunState::Other(other.to_owned()),
        }
    }

    /// PVE's name for the state.
    pub fn word(&self) -> &str {
        match self {
            RunState::Running => "running",
            RunState::Stopped => "stopped",
            RunState::Unknown => "in an unknown state",
            RunState::Other(word) => word,
        }
    }

    /// A VM in this state migrates live and keeps its state (`QemuMigrate.pm`).
    pub fn moves_live(&self) -> bool {
        match self {
            RunState::Running => true,
            RunState::Other(word) => matches!(word.as_str(), "paused" | "suspended"),
            RunState::Stopped | RunState::Unknown => false,
        }
    }

    /// Whether a VM has suspended itself to its memory. A pause and a hibernation are other states.
    pub fn is_suspended(&self) -> bool {
        matches!(self, RunState::Other(word) if word == "suspended")
    }

    /// Whether QEMU has a process for a VM, but has not let it run.
    pub fn is_prelaunch(&self) -> bool {
        matches!(self, RunState::Other(word) if word == "prelaunch")
    }

    /// Whether PVE has stopped it, and will start it again by itself.
    pub fn is_interrupted(&self) -> bool {
        [Interruption::Backup, Interruption::Restart].iter().any(|why| why.state() == self.word())
    }

    /// Whether it can be shut down: it runs, or does so once it is resumed.
    pub fn can_shut_down(&self) -> bool {
        *self == RunState::Running || self.is_suspended()
    }

    /// Whether the guest may be using its host: any state except `stopped`. That does not mean that
    /// it works; the planner's `GuestPhase` says what a guest is doing.
    pub fn may_run(&self) -> bool {
        match self {
            RunState::Stopped => false,
            RunState::Running | RunState::Unknown | RunState::Other(_) => true,
        }
    }
}

impl fmt::Display for RunState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

/// One guest in `/cluster/resources`.
///
/// `host`, `lock` and `tags` are exact. `status` and all measurements are up to 10 s old, and up to
/// 5 minutes out of date after a host has died.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObservedGuest {
    pub kind: GuestKind,
    pub host: HostName,
    /// PVE drops the name 5 minutes after a host went off.
    pub name: Option<String>,
    pub status: RunState,
    pub template: bool,
    pub tags: CowArc<BTreeSet<String>>,
    pub pool: Option<String>,
    /// `backup`, `migrate`, `suspended`, …
    pub lock: Option<String>,
    /// Configured memory.
    pub memory_bytes: Option<u64>,
    /// The memory that its host spends on it. That includes a VM's own cache, but neither a
    /// container's nor what a balloon has returned.
    pub used_bytes: Option<u64>,
    pub cpu: Option<Cpu>,
    /// The HA state, if HA manages the guest.
    pub ha: Option<String>,
    pub uptime_seconds: Option<u64>,
    pub traffic: Option<Traffic>,
}

/// What a guest's network cards and disks carry together. PVE only counts the bytes since its
/// start, so the rate needs two observations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Traffic {
    pub bytes: u64,
    pub bytes_per_second: Option<u64>,
    /// The part that it has sent over the network.
    pub sent_bytes: u64,
    pub sent_per_second: Option<u64>,
    /// The part that it has received.
    pub received_bytes: u64,
    pub received_per_second: Option<u64>,
}

/// A lock that prevents actions. A hibernated guest is locked until it is resumed, which does not
/// count.
fn busy_lock(lock: Option<&str>) -> Option<&str> {
    lock.filter(|lock| *lock != "suspended")
}

impl ObservedGuest {
    /// A guest of which PVE reports nothing else.
    pub fn plain(kind: GuestKind, host: HostName, status: RunState) -> ObservedGuest {
        ObservedGuest {
            kind,
            host,
            name: None,
            status,
            template: false,
            tags: CowArc::default(),
            pool: None,
            lock: None,
            memory_bytes: None,
            used_bytes: None,
            cpu: None,
            ha: None,
            uptime_seconds: None,
            traffic: None,
        }
    }

    /// Marks a guest that PVE has stopped and will start again. It then counts as running and as
    /// locked, even if PVE has released the lock.
    pub fn interrupt(&mut self, cause: Interruption) {
        self.status = RunState::Other(cause.state().to_owned());
        self.lock.get_or_insert_with(|| cause.lock().to_owned());
    }

    pub fn locked_by_migration(&self) -> bool {
        self.lock.as_deref() == Some("migrate")
    }

    pub fn locked_by_backup(&self) -> bool {
        self.lock.as_deref() == Some("backup")
    }

    pub fn is_hibernated(&self) -> bool {
        self.lock.as_deref() == Some("suspended")
    }

    /// Whether it is stopped, and neither hibernated nor being worked on.
    pub fn is_plainly_stopped(&self) -> bool {
        self.status == RunState::Stopped && self.lock.is_none()
    }

    /// When it started, as PVE last reported it.
    pub fn up_since(&self, now: Timestamp) -> Option<Timestamp> {
        now.checked_sub(Duration::from_secs(self.uptime_seconds?)).ok()
    }

    /// Its lock, unless the guest is merely hibernated.
    pub fn busy_lock(&self) -> Option<&str> {
        busy_lock(self.lock.as_deref())
    }
}

impl LiveGuest {
    /// Its lock, unless the guest is merely hibernated.
    pub fn busy_lock(&self) -> Option<&str> {
        busy_lock(self.lock.as_deref())
    }
}

/// One guest in the list of its own host (`/nodes/{n}/qemu`, `/nodes/{n}/lxc`): exact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LiveGuest {
    pub kind: GuestKind,
    pub status: RunState,
    /// Configured memory.
    pub memory_bytes: Option<u64>,
    pub lock: Option<String>,
    pub template: bool,
}

/// The purpose of a local volume.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum VolumeKind {
    Disk,
    /// Generated by PVE from the configuration; small, and never replicated.
    CloudInit,
    /// A VM's EFI variables, if they are in no snapshot.
    EfiVariables,
    /// The state of a VM's TPM, if it is in no snapshot.
    TpmState,
    /// Detached, but still owned by the guest.
    Unused,
    /// Inserted in a drive; PVE does not migrate local images.
    Iso,
    /// A directory or device of the host, mounted by its path.
    Mount,
}

impl VolumeKind {
    /// Whether it is a few megabytes that PVE keeps for a VM.
    pub fn is_small(self) -> bool {
        matches!(self, VolumeKind::CloudInit | VolumeKind::EfiVariables | VolumeKind::TpmState)
    }
}

/// A volume of a guest on a storage that is not shared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocalVolume {
    /// `local-lvm:vm-100-disk-0`; for a mount, its path on the host.
    pub name: String,
    pub kind: VolumeKind,
    /// Included in PVE's replication (unless its options contain `replicate=0`).
    pub replicated: bool,
    /// A linked clone: depends on a base volume on the same storage.
    pub linked: bool,
    pub bytes: Option<u64>,
}

impl LocalVolume {
    /// Its storage; `None` for a mount.
    pub fn storage(&self) -> Option<&str> {
        let (storage, _) = self.name.split_once(':')?;
        (self.kind != VolumeKind::Mount).then_some(storage)
    }
}

/// A device of the host that a guest uses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PassthroughDevice {
    /// `hostpci0`, `usb1`, `dev0`, …
    pub key: String,
    /// Mapped by PVE's resource mapping, so other hosts may have an equivalent device.
    pub mapped: bool,
    /// Prevents a migration of the guest in its current state.
    #[serde(rename = "holds")]
    pub prevents_migration: bool,
}

impl PassthroughDevice {
    /// The name for messages: `a PCI device (hostpci0)`.
    pub fn described(&self) -> String {
        let kind = match self.key.trim_end_matches(|c: char| c.is_ascii_digit()) {
            "hostpci" => "a PCI device",
            "usb" => "a USB device",
            "serial" => "a serial port of its host",
            "parallel" => "a parallel port of its host",
            "clipboard=vnc" => "a clipboard over VNC",
            _ => "a device of its host",
        };
        let mapped = if self.mapped { ", mapped" } else { "" };
        format!("{kind} ({}{mapped})", self.key)
    }
}

/// A VM's use of a PCI resource mapping. At its start, PVE gives it the first free devices.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MappingUse {
    /// How many devices the VM takes.
    pub takes: u32,
    /// How many the mapping has on each host. Empty if the API token may not see the mapping.
    pub devices: BTreeMap<HostName, u32>,
}

/// A guest's hook script on a storage that is not shared. PVE does not start the guest without it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HookScript {
    /// `local:snippets/gpu.sh`
    pub volume: String,
    /// Whether each host that was asked has it. Empty if the API token may not list snippets.
    pub is_on: BTreeMap<HostName, bool>,
}

impl HookScript {
    pub fn storage(&self) -> &str {
        self.volume.split(':').next().unwrap_or_default()
    }
}

/// What a guest's configuration and PVE's precondition say about migrating it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GuestConfiguration {
    /// The guest's host at that time; after a migration the other fields are out of date.
    pub on: Option<HostName>,
    /// The guest was locked at that time, so PVE did not say where it may migrate.
    pub was_locked: bool,
    /// Volumes on storages that are not shared, and mounts of host paths.
    pub local: Vec<LocalVolume>,
    /// Passed-through host devices.
    pub devices: Vec<PassthroughDevice>,
    /// The PCI devices that only one running guest can have: addresses, with their function or as a
    /// whole.
    pub cards: BTreeSet<String>,
    /// The PCI resource mappings from which it takes devices, by name.
    pub mappings: BTreeMap<String, MappingUse>,
    /// Every storage that holds a disk, an inserted image, an unused volume or the hook script of
    /// it, or a folder that it mounts. This and the next two sets include the storages on which
    /// those are based.
    pub storages: BTreeSet<String>,
    /// The storages that it needs to start: all but those of unused volumes and optional mounts.
    pub needed: BTreeSet<String>,
    /// The storages without which its backup fails.
    pub needed_for_backup: BTreeSet<String>,
    /// The storages of its attached disks, without those of CD-ROM drives.
    pub disk_storages: BTreeSet<String>,
    /// The storages that it cannot lose while it runs: those of its attached disks, its mount
    /// points and its hook script, and those on which they are based.
    pub attached: BTreeSet<String>,
    /// The files and directories of its host that it has as disks or mount points.
    pub host_paths: BTreeSet<String>,
    /// It has a `virtiofs` directory, whose path its configuration does not show.
    pub has_virtiofs: bool,
    /// Its option `vmstatestorage`.
    pub configured_state_storage: Option<String>,
    /// Whether it has snapshots.
    pub snapshots: bool,
    /// The active CPU type, by PVE's name: `host`, `x86-64-v2-AES`, `custom-lab`; `None` is PVE's
    /// default. A change takes effect only after the VM has been stopped.
    pub cpu: Option<String>,
    /// Hosts that PVE allows as targets by configuration, including offline ones. `None` if PVE has
    /// no such call (containers before 9.0).
    pub allowed: Option<BTreeSet<HostName>>,
    /// Why PVE does not allow a host as target, in one clause.
    pub barred: BTreeMap<HostName, String>,
    /// HA resources that migrate along with it (PVE 9: positive affinity).
    pub dependents: Vec<String>,
    /// Hosts to which PVE has replicated it at least once.
    pub replicated_to: BTreeSet<HostName>,
    /// A replication of it is running. A migration would wait ten seconds for its lock and then
    /// fail.
    pub replicating: bool,
    /// Targets of all its replication jobs, including disabled ones. While the guest is running,
    /// PVE migrates it only to these hosts.
    pub replication_targets: BTreeSet<HostName>,
    /// Started when its host boots.
    pub onboot: bool,
    /// `startup: order=`; guests without it come last.
    pub startup_order: Option<u32>,
    /// `startup: up=`: seconds until the next guest is started.
    pub startup_seconds: Option<u32>,
    /// `startup: down=`: seconds PVE waits for a shutdown.
    pub shutdown_seconds: Option<u32>,
    pub protection: bool,
    /// The hardware addresses of its network cards.
    pub macs: BTreeSet<Mac>,
    /// The fixed IPv4 addresses in its configuration, each with its card.
    pub addresses: BTreeMap<std::net::Ipv4Addr, Mac>,
    /// The bridges and VNets of its network cards.
    pub bridges: BTreeSet<String>,
    /// Those of them on which a card has a VLAN tag.
    pub tagged_bridges: BTreeSet<String>,
    /// The VLAN tags of its network cards.
    pub vlans: BTreeSet<u16>,
    /// Sockets times cores of a VM. Its host must have as many CPUs, even if `vcpus` is lower.
    pub processors: Option<u32>,
    /// The machine version of a running VM, as hosts list it: `pc-q35-9.2`, `pc-q35-9.2+pve1`.
    pub machine: Option<String>,
    pub hook_script: Option<HookScript>,
    /// It has a hook script, on any storage.
    pub has_hook_script: bool,
    /// Devices and folders of its host that a container mounts if they are there. It starts without
    /// them on a host that lacks them.
    pub optional_mounts: Vec<String>,
    /// Its host can hand the firewall's state of its connections over in a live migration.
    pub hands_connections_over: bool,
    /// Changes when the owner changes its configuration, but not by a migration or a backup.
    pub checksum: Option<u32>,
}

impl GuestConfiguration {
    /// Whether it takes a PCI device for itself, by its address or from a mapping.
    pub fn has_cards(&self) -> bool {
        !self.cards.is_empty() || !self.mappings.is_empty()
    }

    /// Whether both need the same PCI device, so that PVE starts only one of them.
    pub fn shares_card(&self, other: &GuestConfiguration) -> bool {
        let is_part_of = |card: &str, whole: &str| {
            card.strip_prefix(whole).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        self.cards.iter().any(|ours| {
            other.cards.iter().any(|theirs| is_part_of(ours, theirs) || is_part_of(theirs, ours))
        })
    }

    /// A device whose state PVE cannot save, so that the guest cannot be hibernated. (USB devices
    /// and ports are reattached.)
    pub fn blocks_hibernation(&self) -> Option<&PassthroughDevice> {
        let is_reattached = |device: &PassthroughDevice| {
            let kind = device.key.trim_end_matches(|c: char| c.is_ascii_digit());
            matches!(kind, "usb" | "serial" | "parallel")
        };
        self.devices.iter().find(|device| !is_reattached(device))
    }

    /// The storage to which PVE saves the memory of this VM when it is hibernated (`qemu-server`,
    /// `QemuConfig.pm#find_vmstate_storage`). `None` if a storage of its disks is not among `known`.
    pub fn state_storage<'a>(&'a self, known: &'a [ObservedStorage]) -> Option<&'a str> {
        const FILE_BASED: [&str; 6] = ["dir", "nfs", "cifs", "cephfs", "glusterfs", "btrfs"];

        if let Some(configured) = &self.configured_state_storage {
            return Some(configured);
        }

        let mut candidates: Vec<&ObservedStorage> = self
            .disk_storages
            .iter()
            .map(|name| known.iter().find(|storage| storage.name == *name))
            .collect::<Option<_>>()?;
        candidates.retain(|storage| !storage.content.refuses_vm_state);
        if candidates.iter().any(|storage| storage.shared) {
            candidates.retain(|storage| storage.shared);
        }

        let chosen = candidates
            .iter()
            .rfind(|storage| storage.kind.as_deref().is_some_and(|kind| FILE_BASED.contains(&kind)))
            .or(candidates.first());
        Some(chosen.map_or("local", |storage| &storage.name))
    }

    /// The size of its local volumes by storage, as far as it is known, that a migration to any of
    /// `hosts` would copy. Volumes already replicated to all of these hosts are left out.
    pub fn copied_volumes<'a>(
        &self,
        hosts: impl IntoIterator<Item = &'a HostName>,
    ) -> BTreeMap<String, u64> {
        let replicated = hosts.into_iter().all(|host| self.replicated_to.contains(host));
        let mut bytes: BTreeMap<String, u64> = BTreeMap::new();
        for volume in self.local.iter().filter(|volume| !(replicated && volume.replicated)) {
            if let (Some(storage), Some(size)) = (volume.storage(), volume.bytes) {
                *bytes.entry(storage.to_owned()).or_default() += size;
            }
        }
        bytes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_is_saved_to_a_shared_storage_first_and_then_to_one_with_files() {
        let known = [
            ("ceph", "rbd", true, "images"),
            ("hdd", "dir", false, "images"),
            ("lvm", "lvmthin", false, "images"),
            ("nas", "nfs", true, "images"),
            ("ssd", "dir", false, "images"),
            ("zfs", "zfspool", false, "images"),
            ("disks", "nfs", true, "vm-vol,ct-vol"),
            ("states", "nfs", true, "vm-vol,vm-state"),
        ]
        .map(|(name, kind, shared, content)| ObservedStorage {
            host: "host2".into(),
            name: name.into(),
            kind: Some(kind.into()),
            shared,
            content: crate::StorageContent::parse(Some(content)),
            available: true,
            free_bytes: None,
        });

        for (disks, expected) in [
            ("", Some("local")),
            ("lvm zfs", Some("lvm")),
            ("hdd ssd zfs", Some("ssd")),
            ("ceph ssd", Some("ceph")),
            ("ceph nas", Some("nas")),
            ("disks", Some("local")),
            ("disks lvm", Some("lvm")),
            ("lvm states", Some("states")),
            ("hidden ssd", None),
        ] {
            let disk_storages = disks.split_whitespace().map(str::to_owned).collect();
            let facts = GuestConfiguration { disk_storages, ..GuestConfiguration::default() };
            assert_eq!(facts.state_storage(&known), expected, "{disks}");
        }
    }

    #[test]
    fn a_stale_lock_names_the_unlock_command_and_its_host() {
        let host = HostName::from("host2");
        assert_eq!(GuestKind::Vm.unlock(Vmid(201), &host), "`qm unlock 201` on host2");
        assert_eq!(GuestKind::Ct.unlock(Vmid(102), &host), "`pct unlock 102` on host2");
    }
}
