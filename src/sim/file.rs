//! The world file as people write it: read and checked here, turned into a `World` elsewhere.
//!
//! Everything except the hosts' names is optional; the defaults are those of an ordinary home.
//! Unknown keys are refused, because a misspelt fault would make a test pass without testing
//! anything.

mod checks;

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{GuestKind, HostName, Mac, Vmid};
use spot_yaml::reader::complaint;

use super::ceph_state::CephPoolFile;
use super::habit::Habit;
use super::interruptions::BackupMode;
use super::load::IdleLoad;
use super::qemu::QemuVersion;
use super::rhythm::Spikes;
use super::script::Scripted;
use super::upkeep::{CertificateFile, PoolFile};

/// No machine boots or shuts down faster than this.
pub const LEAST_BOOT_SECONDS: u32 = 5;
pub const LEAST_SHUTDOWN_SECONDS: u32 = 14;

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WorldFile {
    #[serde(default = "default_cluster")]
    pub cluster: String,
    #[serde(default = "default_start")]
    pub start: Timestamp,
    #[serde(default)]
    pub seed: u64,
    pub hosts: Vec<HostFile>,
    #[serde(default)]
    pub machines: Vec<MachineFile>,
    /// The names of BMCs and plugs in `spot.yaml`; by default `bmc-HOST` and `plug-HOST`.
    #[serde(default)]
    pub ways: BTreeMap<String, WayFile>,
    #[serde(default)]
    pub storages: Vec<StorageFile>,
    #[serde(default)]
    pub guests: Vec<GuestFile>,
    #[serde(default)]
    pub qdevice: Option<DeviceFile>,
    /// The one host shows no cluster.
    #[serde(default)]
    pub standalone: bool,
    /// The host only looks standalone: its corosync has never started, and corosync.conf also names
    /// these nodes.
    #[serde(default)]
    pub unseen_nodes: Vec<String>,
    #[serde(default)]
    pub wait_for_all: bool,
    #[serde(default)]
    pub two_node: bool,
    #[serde(default = "default_config_version")]
    pub config_version: u64,
    #[serde(default)]
    pub tokens: Vec<TokenFile>,
    /// `ha: shutdown_policy` of the datacenter's options.
    #[serde(default)]
    pub shutdown_policy: Option<String>,
    /// `ha-manager crm-command disarm-ha freeze`: the HA manager carries out no requests.
    #[serde(default)]
    pub ha_disarmed: bool,
    /// The options, rules and security groups of PVE's firewall, by their paths in its API.
    #[serde(default)]
    pub firewall: BTreeMap<String, serde_json::Value>,
    /// Ceph's flag `noout`.
    #[serde(default)]
    pub noout: bool,
    /// By default size 3 and `min_size` 2, if at least three hosts have OSDs.
    #[serde(default)]
    pub ceph_pool: Option<CephPoolFile>,
    /// Ceph considers none of its daemons safe to stop.
    #[serde(default)]
    pub ceph_needed: bool,
    /// The time zone of the hosts, which backup schedules use; UTC by default.
    #[serde(default)]
    pub timezone: Option<String>,
    /// Entries of `/cluster/backup`, returned as they are except for `lasts`; the jobs run.
    #[serde(default)]
    pub backups: Vec<serde_json::Map<String, serde_json::Value>>,
    /// How far PVE's history of the load reaches back at the start.
    #[serde(default = "default_history")]
    pub history_days: u16,
    /// Speed of a migration.
    #[serde(default = "default_link")]
    pub link_megabytes_per_second: u64,
    #[serde(default)]
    pub script: Vec<Scripted>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct HostFile {
    pub name: HostName,
    /// PVE's name for it, if different.
    #[serde(default)]
    pub node: Option<String>,
    #[serde(default = "one")]
    pub votes: u32,
    #[serde(default)]
    pub mac: Option<Mac>,
    #[serde(default)]
    pub address: Option<String>,
    #[serde(default = "default_version")]
    pub version: String,
    #[serde(default = "default_host_memory")]
    pub memory_gib: u64,
    #[serde(default = "default_host_cores")]
    pub cores: u32,
    /// From power-on to cluster membership.
    #[serde(default = "default_boot")]
    pub boot_seconds: u32,
    /// From membership to an API that answers (recorded: 7 to 14).
    #[serde(default = "default_api")]
    pub api_seconds: u32,
    /// From an API that answers to `startall`, which the host's first report follows (recorded: up
    /// to 30).
    #[serde(default = "default_startall")]
    pub startall_seconds: u32,
    /// From the shutdown request to power-off, without guests.
    #[serde(default = "default_shutdown")]
    pub shutdown_seconds: u32,
    #[serde(default = "default_report")]
    pub report_seconds: u32,
    /// The shares that it mounts by fstab.
    #[serde(default)]
    pub mounts: Vec<MountFile>,
    /// The hosts and machines to whose iSCSI targets it logs in without PVE.
    #[serde(default)]
    pub iscsi_sessions: Vec<HostName>,
    /// SecureOn: packets without these six bytes at their end are ignored.
    #[serde(default)]
    pub wol_password: Option<String>,
    /// The Wake-on-LAN of its network card after each boot.
    #[serde(default)]
    pub wol: CardSetting,
    /// A power-off of this host breaks a safety rule.
    #[serde(default)]
    pub always_on: bool,
    /// Boots by itself when power returns.
    #[serde(default)]
    pub starts_with_power: bool,
    /// A reverse proxy passes calls on to its API, and answers 502 while that cannot be reached.
    #[serde(default)]
    pub behind_proxy: bool,
    #[serde(default)]
    pub state: Power,
    /// Its processor; by default the same on all hosts.
    #[serde(default)]
    pub processor: ProcessorFile,
    #[serde(default = "default_architecture")]
    pub architecture: String,
    /// The bridges and VNets that guests can use there. Every host has `vmbr0` as well.
    #[serde(default)]
    pub bridges: BTreeSet<String>,
    /// Further bridges, which have no port and are not VLAN-aware.
    #[serde(default)]
    pub isolated_bridges: BTreeSet<String>,
    #[serde(default)]
    pub qemu: QemuVersion,
    /// Its ZFS pools.
    #[serde(default)]
    pub pools: Vec<PoolFile>,
    #[serde(default)]
    pub certificate: Option<CertificateFile>,
    /// The hook scripts on its own storages: `local:snippets/up.sh`.
    #[serde(default)]
    pub snippets: BTreeSet<String>,
    /// How many devices each PCI resource mapping has there.
    #[serde(default)]
    pub pci_mappings: BTreeMap<String, u8>,
    #[serde(default)]
    pub vzdump: VzdumpFile,
    /// Its Ceph daemons: `mon`, `mgr`, `mds`, or the number of an OSD.
    #[serde(default)]
    pub ceph: Vec<String>,
    /// Ceph's flag `noout` for this host alone.
    #[serde(default)]
    pub noout: bool,
    /// PVE's `wakeonlan` property; by default the MAC address, `""` for none.
    #[serde(default)]
    pub wakeonlan: Option<String>,
    /// The host has a BMC that speaks Redfish.
    #[serde(default)]
    pub bmc: bool,
    /// The host is behind a switched plug with a meter, and starts when that is switched on.
    #[serde(default)]
    pub plug: bool,
}

/// A host's `/etc/vzdump.conf`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct VzdumpFile {
    pub mode: BackupMode,
    pub script: Option<String>,
    pub storage: Option<String>,
}

impl VzdumpFile {
    /// The storage of a job that names neither one nor a directory.
    pub(crate) fn default_storage(&self) -> &str {
        self.storage.as_deref().unwrap_or("local")
    }
}

/// Whether a network card wakes its host, and what `ethtool` shows of that.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CardSetting {
    #[default]
    Armed,
    Disarmed,
    Unsupported,
    /// The card is shown as disarmed, but the firmware arms it at each power-off.
    Firmware,
    /// The card's driver shows no Wake-on-LAN at all, but the firmware wakes the host.
    Unshown,
    /// The card is armed, and shows that any packet to its address would wake the host too.
    Unicast,
}

/// A machine beside the cluster.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MachineFile {
    pub name: HostName,
    #[serde(default)]
    pub kind: MachineKind,
    #[serde(default)]
    pub state: Power,
    #[serde(default)]
    pub mac: Option<Mac>,
    /// From power-on until it serves.
    #[serde(default = "default_boot")]
    pub boot_seconds: u32,
    #[serde(default = "default_shutdown")]
    pub shutdown_seconds: u32,
    #[serde(default)]
    pub starts_with_power: bool,
    #[serde(default)]
    pub bmc: bool,
    #[serde(default)]
    pub plug: bool,
    /// The machine answers every request to shut down with 403.
    #[serde(default)]
    pub refuses_shutdown: bool,
    /// What a backup server allows the token of `spot`.
    #[serde(default)]
    pub token: PbsToken,
    /// The jobs that a backup server runs by itself: `{ id: garbage_collection, schedule: daily,
    /// lasts: 20m }`.
    #[serde(default)]
    pub jobs: Vec<serde_json::Map<String, serde_json::Value>>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MachineKind {
    /// A NAS or a PC: it answers at a URL, and another one shuts it down.
    #[default]
    Plain,
    /// A machine that answers like a Proxmox Backup Server.
    Pbs,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PbsToken {
    #[default]
    Suffices,
    WrongSecret,
    NoPermissions,
    /// It has the role Audit on `/system/tasks`.
    TasksOnly,
    /// It has the role Audit on `/system`.
    AuditOnly,
}

impl PbsToken {
    /// Those of its privileges on `path` that matter to `spot`.
    pub(crate) fn privileges(self, path: &str) -> &'static [&'static str] {
        match (self, path) {
            (PbsToken::Suffices, "/system/status") => &["Sys.Audit", "Sys.PowerManagement"],
            (PbsToken::Suffices | PbsToken::TasksOnly, "/system/tasks")
            | (PbsToken::AuditOnly, _) => &["Sys.Audit"],
            _ => &[],
        }
    }
}

/// The BMC or the plug of a host or machine.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum WayFile {
    Redfish(HostName),
    Plug(HostName),
    /// The same plug through Home Assistant, and so without a timer of its own.
    Assistant(HostName),
    /// A URL that presses the power button of a host with a BMC, unless it is on, as a PiKVM does.
    Button(HostName),
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProcessorFile {
    #[serde(default = "default_model")]
    pub model: String,
    #[serde(default = "default_vendor")]
    pub vendor: String,
    #[serde(default = "default_flags")]
    pub flags: String,
}

impl Default for ProcessorFile {
    fn default() -> ProcessorFile {
        ProcessorFile { model: default_model(), vendor: default_vendor(), flags: default_flags() }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Power {
    #[default]
    On,
    Off,
}

/// An NFS mount that is no storage of PVE.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MountFile {
    pub path: String,
    /// The host or machine that serves it.
    #[serde(default)]
    pub served_by: Option<HostName>,
    #[serde(default)]
    pub served_by_guest: Option<Vmid>,
    /// It has the option `x-systemd.automount`.
    #[serde(default)]
    pub automount: bool,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StorageFile {
    pub name: String,
    #[serde(default)]
    pub shared: bool,
    #[serde(default = "default_storage_kind")]
    pub kind: String,
    #[serde(default = "default_content")]
    pub content: String,
    /// The hosts that have it; all by default.
    #[serde(default)]
    pub hosts: Option<BTreeSet<HostName>>,
    /// Disabled by the owner (`pvesm set NAME --disable 1`).
    #[serde(default)]
    pub disabled: bool,
    /// This host serves it: the storage is inactive everywhere while the host is off.
    #[serde(default)]
    pub served_by: Option<HostName>,
    /// This guest serves it: the storage is active only while the guest runs and has booted.
    #[serde(default)]
    pub served_by_guest: Option<Vmid>,
    /// The name or address under which PVE knows its server, if that is not the usual one. A host
    /// has such an address on a further interface.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server: Option<String>,
    /// DNS resolves that name to the usual address of its server.
    #[serde(default)]
    pub in_dns: bool,
    /// The guest that serves it is in another network than `spot`'s machine, and so never in its
    /// neighbour table.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mac_unseen: bool,
    /// `spot`'s machine does not use it, so that guest is in its neighbour table only after `spot`
    /// has connected to it.
    #[serde(default)]
    pub mac_on_contact: bool,
    /// Its directory, if that is not PVE's default.
    #[serde(default)]
    pub path: Option<String>,
    /// It lies on this storage, as LVM does on a LUN, and is active only while that one is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub base: Option<String>,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct GuestFile {
    pub vmid: Vmid,
    pub kind: GuestKind,
    #[serde(default)]
    pub name: Option<String>,
    pub host: HostName,
    #[serde(default)]
    pub state: GuestState,
    #[serde(default = "default_guest_memory")]
    pub memory_mib: u64,
    #[serde(default = "one")]
    pub cores: u32,
    #[serde(default)]
    pub disks: Option<Vec<DiskFile>>,
    #[serde(default)]
    pub onboot: bool,
    #[serde(default)]
    pub startup: StartupFile,
    #[serde(default)]
    pub tags: BTreeSet<String>,
    #[serde(default)]
    pub pool: Option<String>,
    #[serde(default)]
    pub lock: Option<String>,
    /// PCI addresses passed through.
    #[serde(default)]
    pub hostpci: Vec<String>,
    /// More lines of its configuration, as PVE writes them: `ide2: "local:iso/x.iso,media=cdrom"`.
    #[serde(default)]
    pub config: BTreeMap<String, String>,
    /// Hosts that have a replica of its local disks.
    #[serde(default)]
    pub replicated_to: BTreeSet<HostName>,
    /// How long the replication takes with which a migration to one of those hosts begins.
    #[serde(default)]
    pub replication_seconds: u32,
    /// What ZFS prints when every further run of its replication fails, also in a migration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replication_error: Option<String>,
    /// The hosts on which it starts, for a cause that no configuration shows; all by default.
    #[serde(default)]
    pub starts_on: Option<BTreeSet<HostName>>,
    /// The guests that it cannot work without, such as a NAS whose shares it mounts from inside.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub needs: BTreeSet<Vmid>,
    /// From its start until it serves its storages; half a minute by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub boot_seconds: Option<u32>,
    /// Ignores a shutdown request.
    #[serde(default)]
    pub deaf: bool,
    /// How long its shutdown takes.
    #[serde(default = "default_guest_shutdown")]
    pub shutdown_seconds: u32,
    /// The state requested from the HA manager, if that manages the guest.
    #[serde(default)]
    pub ha: Option<String>,
    /// Guests that the HA manager keeps on the same host (PVE 9: positive affinity).
    #[serde(default)]
    pub ha_with: BTreeSet<Vmid>,
    /// Guests that the HA manager keeps on other hosts (negative affinity).
    #[serde(default)]
    pub ha_apart: BTreeSet<Vmid>,
    /// The hosts that the guest prefers (node affinity); a higher number is a stronger preference.
    #[serde(default)]
    pub ha_likes: BTreeMap<HostName, u32>,
    /// The guest may run only on the hosts of `ha_likes`.
    #[serde(default)]
    pub ha_strict: bool,
    /// The HA manager does not move the guest back to the hosts of `ha_likes`.
    #[serde(default)]
    pub ha_stays: bool,
    /// The guest avoids the hosts of `ha_likes` instead (PVE 9.2: `affinity: negative`).
    #[serde(default)]
    pub ha_avoids: bool,
    #[serde(default)]
    pub protection: bool,
    #[serde(default)]
    pub template: bool,
    /// No token may see it.
    #[serde(default)]
    pub hidden: bool,
    /// What it draws while it runs, unless a habit or a `load` replaces that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub idle_load: Option<IdleLoad>,
    /// When people use the guest. If its `state` is `stopped`, they start it for each use.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub habits: Vec<Habit>,
    /// Short load that does not come from people, such as that of cron jobs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub spikes: Option<Spikes>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum GuestState {
    #[default]
    Running,
    Stopped,
    Paused,
    Hibernated,
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct DiskFile {
    pub storage: String,
    #[serde(default = "default_disk")]
    pub gib: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct StartupFile {
    #[serde(default)]
    pub order: Option<u32>,
    #[serde(default)]
    pub up: Option<u32>,
    #[serde(default)]
    pub down: Option<u32>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DeviceFile {
    pub algorithm: DeviceKind,
    #[serde(default)]
    pub votes: Option<u32>,
    /// Address of its server.
    #[serde(default = "default_qnetd")]
    pub server: String,
    /// The server runs on this host and fails with it.
    #[serde(default)]
    pub server_on: Option<HostName>,
    /// The server runs in this guest and fails with it.
    #[serde(default)]
    pub server_in: Option<Vmid>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum DeviceKind {
    Ffsplit,
    Lms,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenFile {
    /// `user@realm!name`.
    pub id: String,
    pub secret: String,
    #[serde(default)]
    pub rights: RightsFile,
    /// The rights of the token's user, if the token itself has fewer (`--privsep 1`).
    #[serde(default)]
    pub user_rights: Option<RightsFile>,
    /// PVE refuses it like an unknown token.
    #[serde(default)]
    pub expired: bool,
    /// Its expiry date, as the time since the start.
    #[serde(default)]
    pub expires_in_days: Option<u16>,
}

/// `full`, `suffices` (the minimum that `spot` needs), or privileges by path.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RightsFile {
    #[default]
    Full,
    Suffices,
    /// The minimum without access to pools.
    Poolless,
    /// path → privileges; an entry on a deeper path replaces the inherited ones.
    By(BTreeMap<String, Vec<String>>),
}

fn default_cluster() -> String {
    "homelab".into()
}

fn default_start() -> Timestamp {
    // A Monday morning in winter, well before the first window opens.
    "2026-01-05T05:00:00Z".parse().expect("an instant")
}

fn default_config_version() -> u64 {
    5
}

fn default_history() -> u16 {
    30
}

fn default_link() -> u64 {
    110
}

fn default_version() -> String {
    "8.4.21".into()
}

fn default_architecture() -> String {
    spot_model::USUAL_ARCHITECTURE.into()
}

fn default_host_memory() -> u64 {
    32
}

fn default_host_cores() -> u32 {
    8
}

fn default_model() -> String {
    "Example CPU".into()
}

fn default_vendor() -> String {
    "AuthenticAMD".into()
}

fn default_flags() -> String {
    "fpu vme de pse tsc msr".into()
}

fn default_boot() -> u32 {
    75
}

fn default_api() -> u32 {
    10
}

fn default_startall() -> u32 {
    2
}

fn default_shutdown() -> u32 {
    40
}

fn default_report() -> u32 {
    8
}

fn default_storage_kind() -> String {
    "dir".into()
}

fn default_content() -> String {
    "images,rootdir".into()
}

fn default_guest_memory() -> u64 {
    2048
}

fn default_guest_shutdown() -> u32 {
    15
}

fn default_disk() -> u64 {
    8
}

fn default_qnetd() -> String {
    "10.0.0.9".into()
}

fn one() -> u32 {
    1
}

impl WorldFile {
    /// Reads a world file. The error is one sentence that includes the place.
    pub fn read(text: &str) -> Result<WorldFile, String> {
        let yaml: serde_yaml::Value = serde_yaml::from_str(text)
            .map_err(|error| complaint(text).unwrap_or_else(|| error.to_string()))
            .map_err(|why| format!("the world is not YAML: {why}"))?;
        if yaml.is_null() {
            return Err("the world is empty: give it at least one host under `hosts:`".into());
        }

        // Converted to JSON first, in which an enum is written as `key: value` rather than `!Tag`.
        let json: serde_json::Value = serde_json::to_value(yaml)
            .map_err(|error| format!("the world uses YAML that has no plain form: {error}"))?;
        let file: WorldFile = serde_path_to_error::deserialize(json)
            .map_err(|error| format!("the world's `{}`: {}", error.path(), error.inner()))?;

        file.check()?;
        Ok(file)
    }

    /// Every BMC and plug.
    pub fn switches(&self) -> Vec<WayFile> {
        let hosts = self.hosts.iter().map(|host| (&host.name, host.bmc, host.plug));
        let machines =
            self.machines.iter().map(|machine| (&machine.name, machine.bmc, machine.plug));

        let mut switches = Vec::new();
        for (name, has_bmc, has_plug) in hosts.chain(machines) {
            if has_bmc {
                switches.push(WayFile::Redfish(name.clone()));
            }
            if has_plug {
                switches.push(WayFile::Plug(name.clone()));
            }
        }
        switches
    }
}
