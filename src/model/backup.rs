//! PVE's backup jobs and their runs.
//!
//! PVE decides when a job runs and reports it (`next-run`). Later runs follow from its schedule.
//! PVE does not list the storage that a running backup writes to, so a run is identified by its
//! start time.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use jiff::tz::{Offset, TimeZone};
use serde::{Deserialize, Serialize};

use super::calendar_event::CalendarEvent;
use super::{HostName, Vmid};

/// One entry of `/cluster/backup`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupJob {
    pub id: String,
    /// The storage to which it writes. For a directory on its host, that is the path or
    /// [`SOME_DIRECTORY`]. `None` until the defaults of the hosts have been filled in.
    pub storage: Option<String>,
    /// A systemd calendar event, as configured in PVE.
    pub schedule: String,
    /// Runs on this host only; otherwise on every host, for the guests there.
    pub node: Option<HostName>,
    pub enabled: bool,
    /// As reported by PVE, or calculated for a job of `vzdump.cron`. `None` for a disabled job, and
    /// if it is unknown.
    pub next_run: Option<Timestamp>,
    #[serde(default)]
    pub whose: BackupSelection,
    /// Whether PVE catches up after boot on runs that were missed while the host was off.
    #[serde(default)]
    pub repeats: bool,
    /// The job itself names a hook script.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_script: bool,
    /// The job itself has mode `stop`, so it shuts running guests down.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stops_guests: bool,
    /// The job names no mode, so that of each host's [`BackupDefaults`] applies.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inherits_mode: bool,
    /// The job names neither a storage nor a directory, so `storage` follows from the hosts'
    /// [`BackupDefaults`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inherits_storage: bool,
    /// The storage on which the backup of a VM keeps what the VM overwrites meanwhile.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fleecing: Option<String>,
}

/// What a host's `/etc/vzdump.conf` sets for the jobs that do not set it themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct BackupDefaults {
    pub has_script: bool,
    /// The mode is `stop`.
    pub stops_guests: bool,
    /// `None` if unknown. It is read only while a job depends on it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub target: Option<BackupTarget>,
}

/// Where PVE writes a backup if neither its job nor `/etc/vzdump.conf` names a place.
pub const DEFAULT_STORAGE: &str = "local";

/// Stands for a storage if `/etc/vzdump.conf` names a directory. No storage can have this name.
pub const SOME_DIRECTORY: &str = "a directory";

/// Whether the `storage` of a job is a directory instead of a storage of PVE.
pub fn is_directory(storage: &str) -> bool {
    storage.starts_with('/') || storage == SOME_DIRECTORY
}

/// Where a host writes the backups of a job that names no place.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BackupTarget {
    Storage(String),
    Directory,
}

impl BackupJob {
    /// Whether the job backs up this guest while it is on `host`.
    pub fn covers(&self, host: &HostName, guest: Vmid, pool: Option<&str>) -> bool {
        self.node.as_ref().is_none_or(|node| node == host) && self.whose.includes(guest, pool)
    }

    /// The VMIDs in its list for which `exists` is false. PVE tries to back those up on every host
    /// on which the job runs, and fails (`PVE/API2/VZDump.pm`).
    pub fn deleted_guests(&self, exists: impl Fn(Vmid) -> bool) -> Vec<Vmid> {
        match &self.whose {
            BackupSelection::Only(named) => {
                named.iter().copied().filter(|vmid| !exists(*vmid)).collect()
            }
            BackupSelection::AllBut(_) | BackupSelection::Pool(_) => Vec::new(),
        }
    }

    /// Its first run after `time`, by its schedule. If `zone` does not explain the run that PVE has
    /// reported, the offset nearest to UTC that does is taken.
    pub fn run_after(&self, time: Timestamp, zone: Option<&TimeZone>) -> Option<Timestamp> {
        let event = CalendarEvent::parse(&self.schedule)?;
        let quarter_hours = (0..=14 * 4).flat_map(|count| [count, -count]);
        let offsets = quarter_hours.filter_map(|count| Offset::from_seconds(count * 15 * 60).ok());
        let zones = zone.cloned().into_iter().chain(offsets.map(TimeZone::fixed));
        event.next_after(time, &event.zone_of_run(self.next_run?, zones)?)
    }

    /// The job is active, but the time of its next run is unknown.
    pub fn untimed(&self) -> bool {
        self.enabled && self.next_run.is_none()
    }
}

/// Which guests a job backs up.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BackupSelection {
    AllBut(BTreeSet<Vmid>),
    Only(BTreeSet<Vmid>),
    Pool(String),
}

impl Default for BackupSelection {
    fn default() -> BackupSelection {
        BackupSelection::AllBut(BTreeSet::new())
    }
}

impl BackupSelection {
    pub fn includes(&self, guest: Vmid, pool: Option<&str>) -> bool {
        match self {
            BackupSelection::AllBut(left_out) => !left_out.contains(&guest),
            BackupSelection::Only(named) => named.contains(&guest),
            BackupSelection::Pool(name) => pool == Some(name),
        }
    }
}

/// The jobs that write to one storage and need a host that may sleep, and those hosts.
#[derive(Default)]
pub struct NeededHosts<'a> {
    pub jobs: Vec<&'a str>,
    pub hosts: BTreeSet<&'a HostName>,
}

/// One run of a backup job that writes to a storage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupRun {
    /// Empty for a backup whose job is not known.
    pub job: String,
    pub storage: String,
    pub stage: BackupStage,
    /// The schedule of its job, if this is the job's next run.
    pub schedule: Option<String>,
    /// The hosts that this run does not need, although a policy wakes them for backups to its
    /// storage.
    pub spares: BTreeSet<HostName>,
    /// The hosts that `upkeep` may wake for its job, each with the hosts whose backup needs it.
    pub upkeep_for: BTreeMap<HostName, BTreeSet<HostName>>,
    /// The hosts that may sleep, and serve its storage.
    pub target_hosts: Vec<HostName>,
    /// The hosts that may sleep and serve disks, each with the hosts that can back up nothing
    /// without it.
    pub source_hosts: BTreeMap<HostName, BTreeSet<HostName>>,
}

impl BackupRun {
    pub fn new(storage: &str, stage: BackupStage) -> BackupRun {
        BackupRun {
            job: String::new(),
            storage: storage.into(),
            stage,
            schedule: None,
            spares: BTreeSet::new(),
            upkeep_for: BTreeMap::new(),
            target_hosts: Vec::new(),
            source_hosts: BTreeMap::new(),
        }
    }

    /// Those of `runs` that may need `host`.
    pub fn needing<'r>(host: &HostName, runs: &'r [BackupRun]) -> Cow<'r, [BackupRun]> {
        let may_need = |run: &&BackupRun| !run.spares.contains(host);
        if runs.iter().all(|run| may_need(&run)) {
            Cow::Borrowed(runs)
        } else {
            runs.iter().filter(may_need).cloned().collect()
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackupStage {
    /// PVE will start it at this time.
    Due(Timestamp),
    Running {
        since: Timestamp,
    },
    Ended {
        since: Timestamp,
        at: Timestamp,
    },
}
