//! Types for what is observed of a cluster: an [`Observation`], its [`Gap`]s, and the [`Question`]s
//! that go beyond the basic poll.
//!
//! Facts are plain data, stamped with the time they were requested. Missing data is a [`Gap`],
//! never a zero or an absence, and decisions treat a gap as a reason to wait.
//!
//! **Does not know:** policies, the format of PVE's replies, the current time.

mod activity;
pub mod backup;
pub mod calendar_event;
pub mod ceph;
pub mod door;
mod equipment;
pub mod guest;
pub mod guests;
pub mod history;
mod hook;
pub mod host;
pub mod host_services;
mod hours;
pub mod knock;
pub mod machine;
#[warn(clippy::wildcard_enum_match_arm)]
pub mod operation;
pub mod outside_time;
pub mod processor;
pub mod quorum;
pub mod request;
pub mod rights;
mod sender;
mod settings;
pub mod signal;
mod storage_content;
pub mod task;
pub mod upkeep;
mod wake_card;

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;
use std::time::Duration;

pub use activity::{
    CpuMinutes, GuestActivity, HistorySummary, IdleWatch, LoadFigures, LoadGap, LoadRecord,
    LoadSample, LoadStretch, MinutesReading, ObservedLogins, PeakWatch,
};
pub use backup::{
    BackupDefaults, BackupJob, BackupRun, BackupSelection, BackupStage, BackupTarget, NeededHosts,
};
pub use ceph::{CephLayout, CephPool, CephReading, CephStatus, ObservedCeph};
pub use door::{Door, DoorTarget};
pub use equipment::{Equipment, NetworkMount, ObservedEquipment, USUAL_ARCHITECTURE};
pub use guest::{
    GuestConfiguration, GuestKind, HookScript, Interruption, LiveGuest, LocalVolume, MappingUse,
    ObservedGuest, PassthroughDevice, RunState, Traffic, Vmid, VolumeKind,
};
pub use guests::Guests;
pub use history::{GuestHistory, GuestLoad, HistoryStep, HostTraffic, StepState, TrafficMinute};
pub use hook::{HookPoint, HookRun};
pub use host::{
    Cpu, HostName, Mac, Memory, ObservedHost, Readiness, ReportedStatus, Tier, WolTarget,
};
pub use host_services::{
    HaMoveBack, HaPlacement, HaStatus, ObservedReplication, ReplicationRun, Replications,
    StorageConfig,
};
pub use hours::Hours;
use jiff::{SignedDuration, Timestamp};
pub use knock::Knock;
pub use machine::{MachineInfo, ObservedPower, PACKET, PowerDeviceInfo, PowerDeviceKind};
pub use processor::CpuModel;
pub use quorum::{CorosyncConf, Evidence};
pub use sender::{SendErrors, SendFailure, WolTargets};
use serde::{Deserialize, Serialize};
pub use settings::{EvidenceKind, Here, Mode};
pub use signal::{Period, SIGNAL_COUNTS_ON, Signal, SignalReading, SignalValues, Silence};
pub use storage_content::StorageContent;
pub use task::{
    ObservedTask, SHUTDOWN_AT_MOST, TaskKind, TaskStarter, is_success, shutdown_began,
    shutting_down,
};
pub use wake_card::{WakeCard, WolState};

/// Clocks of the hosts and of `spot` may differ by this much.
pub const CLOCK_SKEW: Duration = Duration::from_secs(90);
/// The maximum age of PVE's measurements of a host that is reporting.
pub const REPORTED_WITHIN: Duration = Duration::from_secs(15);

/// One instant on two clocks.
///
/// Time limits within one run use `monotonic` (time since the process, or the simulated cluster,
/// started). Only `civil` is valid across a restart. If the two diverge, the clock was changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// Time since this run started; never adjusted. It comes first, so that moments keep their
    /// order when the wall clock is set back.
    pub monotonic: Duration,
    /// The wall clock.
    pub civil: Timestamp,
}

impl Moment {
    /// This moment plus `later`, on both clocks.
    pub fn plus(self, later: Duration) -> Moment {
        Moment { civil: self.civil + later, monotonic: self.monotonic + later }
    }

    /// The monotonic time since `earlier`; zero if it lies in the future.
    pub fn since(self, earlier: Moment) -> Duration {
        self.monotonic.saturating_sub(earlier.monotonic)
    }
}

/// Whether the wall clock can be trusted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClockState {
    /// The owner states that the clock is right.
    Vouched,
    Synchronised,
    Unsynchronised,
    Unknown,
}

/// One storage on one host, from `/cluster/resources`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObservedStorage {
    pub host: HostName,
    pub name: String,
    /// `dir`, `zfspool`, `nfs`, …
    pub kind: Option<String>,
    pub shared: bool,
    pub content: StorageContent,
    pub available: bool,
    pub free_bytes: Option<u64>,
}

/// The requests of a basic poll.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ObservationPart {
    Status,
    /// Read only where the quorum in the status may be out of date. After a failure,
    /// [`Observation::quorate`] is that cached value.
    LiveQuorum,
    Resources,
    Tasks,
}

impl ObservationPart {
    /// Its name in a [`Gap`].
    pub fn name(self) -> &'static str {
        match self {
            ObservationPart::Status => "cluster status",
            ObservationPart::LiveQuorum => "the current quorum",
            ObservationPart::Resources => "resources",
            ObservationPart::Tasks => "tasks",
        }
    }
}

/// Data that could not be read, and why. Displayed as one sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    /// What is missing: `cluster status`, `resources`, `evidence of host2`, …
    pub what: String,
    /// The reason, in one clause: `host1 refused the connection`.
    pub why: String,
}

impl std::fmt::Display for Gap {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "could not see {}: {}", self.what, self.why)
    }
}

/// Data that decisions need beyond the basic poll.
///
/// Asked with the next observation. A slow answer arrives with a later one, stamped with the time
/// its request began.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Question {
    /// Runtime evidence of one member, from its own `/nodes/{n}/report` (6 to 11 s on real
    /// servers).
    Evidence(HostName),
    /// The guests on the host, read from the host itself.
    LiveGuests(HostName),
    /// Makes the basic poll bypass PVE's cache of the quorum. It has no [`Answer`]: the result is
    /// [`Observation::quorate`].
    LiveQuorum,
    /// Which members the host itself sees, and whether it is quorate at this moment. Quick;
    /// decisions use it only if it was asked in the same turn. A gap shows that its API is down.
    Membership(HostName),
    /// The host's own connection to the QDevice's server (`/cluster/config/qdevice`). Quick;
    /// decisions use it only if it was asked in the same turn.
    Device(HostName),
    /// The other nodes that the host's corosync.conf names (`/cluster/config/join`). Only this
    /// tells a standalone host from a member whose corosync has never started.
    OtherNodes(HostName),
    /// Every guest of a standalone host, hidden ones included, from its own report. Such a host has
    /// no votes, so its report is no [`Evidence`].
    ReportedGuests(HostName),
    /// Does a host that is not a member answer at its own address?
    Up(HostName),
    /// Is the host's API up, does it see quorum, are its storages active?
    Readiness(HostName),
    /// The permissions of `spot`'s token, by path (`/access/permissions`).
    Permissions,
    /// Votes and version of corosync.conf (`/cluster/config/nodes` and `/cluster/config/totem`).
    ConfiguredVotes,
    /// PVE's backup jobs with their next runs (`/cluster/backup`).
    BackupJobs,
    /// The host's `/etc/vzdump.conf` (`/nodes/{n}/vzdump/defaults`).
    BackupDefaults(HostName),
    /// The address that PVE itself uses to wake a host (`/nodes/{n}/config`).
    WakeAddress(HostName),
    /// Configuration and migration preconditions of a guest.
    Guest(Vmid),
    /// The past load of a guest, from the host that is asked first (`rrddata`).
    GuestHistory(Vmid),
    /// The same for the last day, in minutes or half hours.
    GuestDay(Vmid),
    /// The same for the last hour, in minutes.
    GuestMinutes(Vmid),
    /// The traffic of a host in the last hour, from its own `rrddata` and that of its guests.
    HostTraffic(HostName),
    /// Every replication job, read from every member.
    Replications,
    /// The HA manager's status, and the shutdown policy.
    HaStatus,
    /// Ceph's daemons on a host, and whether Ceph can do without them.
    Ceph(HostName),
    /// The hosts that have a monitor or OSDs.
    CephLayout,
    /// The state of Ceph as a whole. It is read once a minute, however often it is asked for.
    CephStatus,
    /// The machine versions that the host's QEMU can run.
    QemuMachines(HostName),
    /// The host's ZFS pools, each with its latest scrub or resilver.
    Pools(HostName),
    /// The host's certificates, and the time zone in which its timers run.
    Certificates(HostName),
    /// The configured storages.
    Storages,
    /// The addresses that DNS has for the name of a storage's server.
    Addresses(String),
    /// Connects to the server of a storage, so that the neighbour table gets its MAC address.
    Contact(std::net::SocketAddrV4),
    /// A check from `spot.yaml`: is this host in use?
    Check { host: HostName, check: String },
    /// The end of a hook whose start is in the journal. It runs once, when this is first asked; a
    /// failure is a gap.
    Hook(HookRun),
    /// The tasks that run on a machine beside the cluster, by its own list.
    MachineTasks(HostName),
    /// What the BMC or the meter of this way shows.
    Power(String),
    /// The status of a task, read from the host in its UPID.
    Task(String),
    /// The cause in a failed task's log. A migration's exit status says only that it was aborted.
    TaskReason(String),
    /// The progress of a running migration, from the newest line of its log.
    TaskProgress(String),
    /// A host's tasks for one guest since an instant, to find out whether a request with a lost
    /// reply was carried out.
    Tasks { host: HostName, guest: Option<Vmid>, since: Timestamp },
}

/// An answer to a [`Question`].
#[derive(Clone, Debug, PartialEq)]
pub enum Answer {
    Evidence(CowArc<Evidence>),
    LiveGuests(BTreeMap<Vmid, LiveGuest>),
    Membership(Membership),
    Device(DeviceLink),
    OtherNodes(BTreeSet<String>),
    /// With the network cards of the same report.
    ReportedGuests(BTreeMap<Vmid, RunState>, Vec<WakeCard>),
    Up(bool),
    Addresses(Vec<std::net::IpAddr>),
    Contacted,
    Readiness(Readiness),
    Permissions(Permissions),
    ConfiguredVotes(ConfiguredVotes),
    BackupJobs(Vec<BackupJob>),
    BackupDefaults(BackupDefaults),
    /// `None`: PVE has no address for this host.
    WakeAddress(Option<Mac>),
    Guest(CowArc<GuestConfiguration>),
    GuestHistory(CowArc<GuestHistory>),
    HostTraffic(HostTraffic),
    Replications(Replications),
    HaStatus(Box<HaStatus>),
    Ceph(Box<ObservedCeph>),
    CephLayout(CephLayout),
    CephStatus(CephReading),
    QemuMachines(BTreeSet<String>),
    Pools(upkeep::ObservedPools),
    Certificates {
        certificates: Vec<upkeep::Certificate>,
        zone: String,
    },
    Storages(BTreeMap<String, StorageConfig>),
    /// Whether the host is busy.
    Check(bool),
    HookSucceeded,
    /// What keeps a backup server busy, each in a sentence.
    MachineTasks(Vec<String>),
    Power(ObservedPower),
    Task(Option<ObservedTask>),
    /// `None`: the log names no cause.
    TaskReason(Option<String>),
    /// `None`: the log shows no progress yet.
    TaskProgress(Option<MigrationProgress>),
    Tasks(Vec<ObservedTask>),
}

/// An answer, or the reason why there is none, with the time the request began.
#[derive(Clone, Debug, PartialEq)]
pub struct StampedAnswer {
    pub asked: Moment,
    pub answer: Result<Answer, Gap>,
}

impl StampedAnswer {
    /// Whether it says that a task is still running.
    pub fn task_runs(&self) -> bool {
        matches!(&self.answer, Ok(Answer::Task(Some(task))) if task.running())
    }
}

/// Every observation gets a copy of what was seen, which seldom changes and may be large. So copies
/// share their data until one of them is modified.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct CowArc<T>(Arc<T>);

/// The latest answer to every question.
pub type Answers = CowArc<BTreeMap<Question, StampedAnswer>>;

impl<T> From<T> for CowArc<T> {
    fn from(data: T) -> CowArc<T> {
        CowArc(Arc::new(data))
    }
}

impl<T> Deref for CowArc<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T: Clone> DerefMut for CowArc<T> {
    fn deref_mut(&mut self) -> &mut T {
        Arc::make_mut(&mut self.0)
    }
}

impl<'a, T> IntoIterator for &'a CowArc<T>
where
    &'a T: IntoIterator,
{
    type Item = <&'a T as IntoIterator>::Item;
    type IntoIter = <&'a T as IntoIterator>::IntoIter;

    fn into_iter(self) -> Self::IntoIter {
        (&*self.0).into_iter()
    }
}

/// The amount of data a migration has transferred, from its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MigrationProgress {
    pub bytes: u64,
    /// The total: of the memory, or of the disk that is being copied.
    pub of_bytes: u64,
    pub bytes_a_second: Option<u64>,
}

/// The votes in the file corosync.conf, which corosync may not have loaded yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfiguredVotes {
    pub hosts: BTreeMap<HostName, u32>,
    /// The version in the file; [`Observation::config_version`] is the active one.
    pub config_version: u64,
}

/// The cluster as one member sees it (`/cluster/status`, never forwarded by PVE).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Membership {
    /// Whether it is quorate at this moment, or why that could not be read.
    pub quorate: Result<bool, String>,
    /// The `config_version` that its corosync has loaded.
    pub config_version: Option<u64>,
    /// Every configured host; true = online in this host's view.
    pub members: BTreeMap<HostName, bool>,
}

/// The state of one host's connection to the QDevice's server.
///
/// No other quick answer shows the QDevice's votes. A cluster whose QDevice has just died has the
/// same members and the same quorum until a host leaves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DeviceLink {
    Connected,
    /// The reason as corosync-qdevice gives it: `Connect failed`.
    NotConnected(String),
    /// No QDevice is configured, or its daemon is not running there; PVE's reply is the same.
    NoDaemon,
}

/// Permissions of `spot`'s token: path → privilege → whether it applies to deeper paths (`GET
/// /access/permissions`). A listed privilege is granted, and the value is PVE's propagate flag.
///
/// A deeper entry *replaces* inherited ones (`pve-access-control`, `AccessControl.pm#roles`). Paths
/// without any privilege are not listed, so hidden guests show up only in a host's report.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Permissions {
    /// `user@realm!name`: the token.
    pub token: String,
    pub by_path: BTreeMap<String, BTreeMap<String, bool>>,
    /// When the token or its user expires; `None` if never, or if PVE does not show it.
    pub expires: Option<Timestamp>,
}

impl Permissions {
    /// Whether `privilege` holds on `path`: the deepest listed ancestor decides.
    pub fn allow(&self, path: &str, privilege: &str) -> bool {
        if let Some(privileges) = self.by_path.get(path) {
            return privileges.contains_key(privilege);
        }

        let mut at = path;
        while at != "/" {
            at = match at.rfind('/') {
                Some(0) | None => "/",
                Some(end) => &at[..end],
            };
            if let Some(privileges) = self.by_path.get(at) {
                return privileges.get(privilege) == Some(&true);
            }
        }
        false
    }

    /// Paths with guests where `VM.Audit` is missing, so that guests may be hidden.
    pub fn blind_spots(&self) -> Vec<String> {
        let deeper = self
            .by_path
            .keys()
            .map(String::as_str)
            .filter(|path| path.starts_with("/vms/") && !self.allow(path, "VM.Audit"));
        // A grant on /vms that does not propagate shows no guest at all.
        let below = if self.allow("/vms/0", "VM.Audit") { None } else { Some("/vms") };
        below.into_iter().chain(deeper).map(str::to_owned).collect()
    }
}

/// The host of a `spot.yaml` with `standalone: true`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StandaloneHost {
    pub host: HostName,
    /// For how long nothing has answered at its address; `None` while something does.
    pub silent_for: Option<Duration>,
}

/// The MAC address that has answered for each IPv4 address in the network of `spot`'s machine.
pub type Neighbours = BTreeMap<Ipv4Addr, Mac>;

/// Everything observed of the cluster at one time.
#[derive(Clone, Debug, PartialEq)]
pub struct Observation {
    /// Set by the service: only what people ask for is carried out.
    pub is_dry_run: bool,
    /// When this observation began.
    pub at: Moment,
    /// When the turn began; later than `at` if it uses an earlier observation that arrived late.
    pub turn_began: Moment,
    pub clock: ClockState,
    /// Set by the service: when the machine that `spot` runs on booted, if that is known.
    pub own_boot: Option<Timestamp>,
    /// Set by the service: the host that `spot` runs on, which is on even if it is not a member.
    pub own_host: Option<HostName>,
    /// How far each host's clock is ahead of the local one, by its latest reply.
    pub clocks: BTreeMap<HostName, SignedDuration>,
    /// The cluster's name, if it was read.
    pub cluster: Option<String>,
    /// The host that was asked; this is its view.
    pub seen_from: Option<HostName>,
    /// Set if `spot.yaml` says that its one host is in no cluster.
    pub standalone: Option<StandaloneHost>,
    /// Whether that host is quorate; `None` is a gap. A standalone host has no quorum to lose.
    pub quorate: Option<bool>,
    pub config_version: Option<u64>,
    /// The ID of the API token, if the cluster cannot be read and PVE has refused that token.
    pub refused_token: Option<String>,
    /// Since when the API of each host has responded without showing that host to be ready.
    pub unready_since: BTreeMap<HostName, Timestamp>,
    /// Every host that is configured in `spot.yaml` or listed by PVE.
    pub hosts: BTreeMap<HostName, ObservedHost>,
    /// What each host offers to guests.
    pub equipment: BTreeMap<HostName, ObservedEquipment>,
    /// What the last report of each host says about logins.
    pub logins: BTreeMap<HostName, ObservedLogins>,
    /// The hosts that are machines beside the cluster.
    pub machines: BTreeMap<HostName, MachineInfo>,
    /// The ways of `spot.yaml`, by name.
    pub ways: BTreeMap<String, PowerDeviceInfo>,
    /// Set by the service: the hosts for which no wake-up packet can leave its machine.
    pub send_failures: BTreeMap<HostName, SendFailure>,
    /// The servers of storages that are in the neighbour table of `spot`'s machine.
    pub neighbours: Neighbours,
    /// Hosts in the HA manager's maintenance mode, as PVE lists them (8.3 and later).
    pub in_maintenance: BTreeSet<HostName>,
    /// Every guest that `spot`'s token can see.
    pub guests: CowArc<Guests>,
    pub storages: CowArc<Vec<ObservedStorage>>,
    /// Running and recent tasks; empty with a gap named `tasks` if they could not be read.
    pub tasks: CowArc<Vec<ObservedTask>>,
    /// The latest answer to every question, until it expires.
    pub answers: Answers,
    /// Signals of `spot.yaml`, by name.
    pub signals: BTreeMap<String, Signal>,
    /// Doors of `spot.yaml` by the holder of their leases, with the time of the last request.
    pub doors: BTreeMap<String, Door>,
    pub activity: GuestActivity,
    pub gaps: Vec<Gap>,
}

impl Observation {
    /// An observation without any data.
    pub fn blank(at: Moment) -> Observation {
        Observation {
            is_dry_run: false,
            at,
            turn_began: at,
            clock: ClockState::Unknown,
            own_boot: None,
            own_host: None,
            clocks: BTreeMap::new(),
            cluster: None,
            seen_from: None,
            standalone: None,
            quorate: None,
            config_version: None,
            refused_token: None,
            unready_since: BTreeMap::new(),
            hosts: BTreeMap::new(),
            equipment: BTreeMap::new(),
            logins: BTreeMap::new(),
            machines: BTreeMap::new(),
            ways: BTreeMap::new(),
            send_failures: BTreeMap::new(),
            neighbours: Neighbours::new(),
            in_maintenance: BTreeSet::new(),
            guests: CowArc::default(),
            storages: CowArc::default(),
            tasks: CowArc::default(),
            answers: Answers::default(),
            signals: BTreeMap::new(),
            doors: BTreeMap::new(),
            activity: GuestActivity::default(),
            gaps: Vec::new(),
        }
    }

    /// Whether the wall clock can be trusted. If its synchronisation is unknown, it is enough that
    /// other machines can be compared with it. The comparison itself is made elsewhere.
    pub fn clock_is_trusted(&self) -> bool {
        match self.clock {
            ClockState::Vouched | ClockState::Synchronised => true,
            ClockState::Unsynchronised => false,
            ClockState::Unknown if self.standalone.is_some() => !self.clocks.is_empty(),
            // In a cluster, one of the hosts may be this machine.
            ClockState::Unknown => self.clocks.len() > 1,
        }
    }

    /// Whether the one host is standalone and known not to be up, so that PVE cannot be asked.
    pub fn standalone_is_off(&self) -> bool {
        self.standalone.as_ref().is_some_and(|standalone| self.is_absent(&standalone.host))
    }

    /// Whether anything is there to answer `question`.
    pub fn can_answer(&self, question: &Question) -> bool {
        match question {
            Question::Check { .. }
            | Question::Hook(_)
            | Question::MachineTasks(_)
            | Question::Power(_) => true,
            Question::Readiness(host) if self.is_machine(host) => true,
            _of_pve => !self.standalone_is_off(),
        }
    }

    /// Whether the basic poll was complete: status, resources and tasks were all read.
    pub fn is_complete(&self) -> bool {
        self.quorate.is_some()
            && self.has_part(ObservationPart::Resources)
            && self.has_part(ObservationPart::Tasks)
    }

    /// Whether this part of the basic poll was read.
    pub fn has_part(&self, part: ObservationPart) -> bool {
        !self.gaps.iter().any(|gap| gap.what == part.name())
    }

    /// The last known configuration of a guest, whatever its age.
    pub fn guest_facts(&self, guest: Vmid) -> Option<&GuestConfiguration> {
        match &self.answers.get(&Question::Guest(guest))?.answer {
            Ok(Answer::Guest(facts)) => Some(facts),
            Ok(_) | Err(_) => None,
        }
    }

    /// The storages as they were last read from the cluster's configuration, whatever their age.
    pub fn storage_configs(&self) -> Option<&BTreeMap<String, StorageConfig>> {
        match self.last_answer(&Question::Storages)? {
            Answer::Storages(storages) => Some(storages),
            _ => None,
        }
    }

    /// The address that `server` is, or those that DNS last had for that name. An IPv6 address may
    /// stand in brackets.
    pub fn addresses_of(&self, server: &str) -> Vec<std::net::IpAddr> {
        if let Ok(address) = server.trim_matches(['[', ']']).parse() {
            return vec![address];
        }
        match self.last_answer(&Question::Addresses(server.to_owned())) {
            Some(Answer::Addresses(addresses)) => addresses.clone(),
            _ => Vec::new(),
        }
    }

    /// The last known backup defaults of the hosts, whatever their age.
    pub fn backup_defaults(&self) -> impl Iterator<Item = (HostName, BackupDefaults)> {
        self.hosts.keys().filter_map(|host| {
            match self.last_answer(&Question::BackupDefaults(host.clone()))? {
                Answer::BackupDefaults(defaults) => Some((host.clone(), defaults.clone())),
                _ => None,
            }
        })
    }

    /// What was last read about Ceph on `host`, whatever its age.
    pub fn ceph(&self, host: &HostName) -> Option<&ObservedCeph> {
        match self.last_answer(&Question::Ceph(host.clone()))? {
            Answer::Ceph(ceph) => Some(ceph),
            _ => None,
        }
    }

    /// The last known rights of the API token, whatever their age.
    pub fn permissions(&self) -> Option<&Permissions> {
        match &self.answers.get(&Question::Permissions)?.answer {
            Ok(Answer::Permissions(permissions)) => Some(permissions),
            Ok(_) | Err(_) => None,
        }
    }

    /// Whether a person or another program has begun to shut `host` down, by the uptime that it
    /// reports now. Without guests, the task that shows this ends at once, and the host answers
    /// until its services have stopped.
    pub fn is_shutting_down(&self, host: &HostName) -> bool {
        let now = self.at.civil;
        let up_since = self.hosts.get(host).and_then(|observed| observed.up_since(now));
        shutting_down(&self.tasks, host, up_since, now)
    }

    /// Whether `host` may count as shutting down only because PVE has no report of it from its
    /// present boot: it shows no uptime, or still that of the boot before.
    pub fn awaits_first_report(&self, host: &HostName) -> bool {
        let has_no_uptime = self.hosts.get(host).is_some_and(|seen| seen.uptime_seconds.is_none());
        let booted_by_own_answer = self.readiness(host, None).and_then(|(asked, readiness)| {
            asked.checked_sub(Duration::from_secs(readiness.uptime_seconds)).ok()
        });
        let has_booted_since = booted_by_own_answer
            .is_some_and(|booted| !shutting_down(&self.tasks, host, Some(booted), self.at.civil));

        self.is_shutting_down(host) && (has_no_uptime || has_booted_since)
    }

    /// The names of the shared storages that can hold the disks of guests.
    pub fn shared_disk_storages(&self) -> BTreeSet<&str> {
        self.storages
            .iter()
            .filter(|storage| storage.shared && storage.content.holds_disks)
            .map(|storage| storage.name.as_str())
            .collect()
    }

    /// Whether the HA manager is in charge of any guest.
    pub fn has_ha_guests(&self) -> bool {
        self.guests.values().filter_map(|guest| guest.ha.as_deref()).any(|state| state != "ignored")
    }

    /// PVE's name of `host`, which its commands need. The policy may use another one.
    pub fn node<'a>(&'a self, host: &'a HostName) -> &'a str {
        self.hosts.get(host).map_or(host.as_str(), |observed| &observed.node)
    }

    /// Whether `host` is a machine beside the cluster.
    pub fn is_machine(&self, host: &HostName) -> bool {
        self.machines.contains_key(host)
    }

    /// Whether PVE lists `host`, or `spot.yaml` names it as a machine.
    pub fn knows(&self, host: &HostName) -> bool {
        self.is_machine(host) || self.hosts.get(host).is_some_and(|observed| observed.listed)
    }

    /// The reading of the BMC or meter named `way`, if it was read at most `age` ago.
    pub fn power(&self, way: &str, age: Duration) -> Option<&ObservedPower> {
        let Answer::Power(power) = self.answer(&Question::Power(way.to_owned()), age)? else {
            return None;
        };
        Some(power)
    }

    /// Whether `host` is a member of the cluster in this view, or a machine that is up.
    pub fn is_member(&self, host: &HostName) -> bool {
        self.hosts.get(host).is_some_and(|observed| observed.member == Some(true))
    }

    /// The last task that starts a guest or has started it, if it began after `since`.
    pub fn start_of(&self, guest: Vmid, since: Option<Timestamp>) -> Option<&ObservedTask> {
        self.tasks
            .iter()
            .filter(|task| task.guest == Some(guest) && task.kind == TaskKind::Start)
            .filter(|task| since.is_none_or(|since| task.started > since))
            .filter(|task| task.succeeded() != Some(false))
            .max_by_key(|task| task.started)
    }

    /// Whether `host` is known not to be a member.
    pub fn is_absent(&self, host: &HostName) -> bool {
        self.hosts.get(host).is_some_and(|observed| observed.member == Some(false))
    }

    /// Whether a storage is active. Until its host's first report PVE has no status of it, so what
    /// the host's own API said when it came up counts.
    pub fn is_active(&self, storage: &ObservedStorage) -> bool {
        if storage.available {
            return true;
        }
        let host = self.hosts.get(&storage.host);
        if host.is_some_and(|observed| observed.reported == ReportedStatus::Online) {
            return false;
        }

        let is_missing = self.is_member(&storage.host)
            && self
                .readiness(&storage.host, None)
                .is_some_and(|(_, readiness)| readiness.storages_missing.contains(&storage.name));
        !is_missing
    }

    /// Members of the cluster in this view. Machines beside the cluster are not included.
    pub fn members(&self) -> BTreeSet<HostName> {
        self.hosts
            .iter()
            .filter(|(name, host)| host.member == Some(true) && !self.is_machine(name))
            .map(|(name, _)| name.clone())
            .collect()
    }

    /// The answer to `question`, if there is one and its request began at most `age` ago.
    pub fn answer(&self, question: &Question, age: Duration) -> Option<&Answer> {
        let stamped = self.answers.get(question)?;
        let fresh = self.turn_began.since(stamped.asked) <= age;
        if fresh { stamped.answer.as_ref().ok() } else { None }
    }

    /// The latest answer to `question`, however old.
    pub fn last_answer(&self, question: &Question) -> Option<&Answer> {
        self.answer(question, Duration::MAX)
    }

    /// Why the latest request for `question` got no answer.
    pub fn gap(&self, question: &Question) -> Option<&Gap> {
        self.answers.get(question)?.answer.as_ref().err()
    }

    /// Whether `question` has an answer or a gap from a request that began at `since` or later.
    pub fn was_asked_since(&self, question: &Question, since: Timestamp) -> bool {
        let since = since.min(self.turn_began.civil);
        self.answers.get(question).is_some_and(|known| known.asked.civil >= since)
    }

    /// How long ago `question` was asked.
    pub fn age(&self, question: &Question) -> Option<Duration> {
        Some(self.turn_began.since(self.answers.get(question)?.asked))
    }

    /// The readiness that `host` reported and the time of the request, unless that is before
    /// `since`.
    pub fn readiness(
        &self,
        host: &HostName,
        since: Option<Timestamp>,
    ) -> Option<(Timestamp, &Readiness)> {
        let StampedAnswer { asked, answer } =
            self.answers.get(&Question::Readiness(host.clone()))?;
        let Ok(Answer::Readiness(readiness)) = answer else { return None };
        since.is_none_or(|since| asked.civil >= since).then_some((asked.civil, readiness))
    }

    /// Guests on `host`, running or not, as `/cluster/resources` places them.
    pub fn guests_on<'a>(
        &'a self,
        host: &HostName,
    ) -> impl Iterator<Item = (&'a Vmid, &'a ObservedGuest)> + use<'a> {
        self.guests.on(host)
    }
}
