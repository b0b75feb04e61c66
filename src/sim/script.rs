//! Events of the simulated cluster as a world file lists them: the owner's actions, power cuts,
//! injected faults.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use serde::{Deserialize, Serialize};
use spot_model::{ClockState, HostName, Mac, Vmid};

use super::file::{CardSetting, GuestFile};
pub use super::interruptions::BackupMode;
use super::notations::span;
pub use super::notations::{Rate, Share, Span};
use super::qemu::QemuVersion;
use super::rhythm::Bursts;
use super::upkeep::PoolAction;

/// When an event happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum When {
    At(Timestamp),
    /// This long after the start of the simulation.
    After(Duration),
}

/// One line of a script: `{after: 2h, press: host3}` or `{at: 2026-01-05T08:00:00Z, crash: host2}`.
#[derive(Clone, Debug, Deserialize)]
#[serde(try_from = "serde_json::Map<String, serde_json::Value>")]
pub struct Scripted {
    pub when: When,
    pub event: Event,
}

impl Scripted {
    pub fn after(after: Duration, event: Event) -> Scripted {
        Scripted { when: When::After(after), event }
    }

    /// The instant at which the event happens if the simulation began at `start`.
    pub fn at(&self, start: Timestamp) -> Timestamp {
        match self.when {
            When::At(at) => at,
            When::After(after) => start + after,
        }
    }
}

/// The line as a world file would have it, in JSON, which is also YAML.
impl std::fmt::Display for Scripted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let mut line = serde_json::Map::new();
        match self.when {
            When::At(at) => line.insert("at".into(), at.to_string().into()),
            When::After(after) => line.insert("after".into(), String::from(Span(after)).into()),
        };
        let event = serde_json::to_value(&self.event).map_err(|_| std::fmt::Error)?;
        line.extend(event.as_object().cloned().unwrap_or_default());
        f.write_str(&serde_json::Value::Object(line).to_string())
    }
}

impl TryFrom<serde_json::Map<String, serde_json::Value>> for Scripted {
    type Error = String;

    fn try_from(mut line: serde_json::Map<String, serde_json::Value>) -> Result<Scripted, String> {
        let text = |value: serde_json::Value| value.as_str().unwrap_or_default().to_owned();
        let when = match (line.remove("at"), line.remove("after")) {
            (Some(at), None) => {
                let at = text(at);
                When::At(at.parse().map_err(|_| {
                    format!("`at: {at}` is not an instant such as 2026-01-05T08:00:00Z")
                })?)
            }
            (None, Some(after)) => When::After(span(&text(after))?),
            (Some(_), Some(_)) | (None, None) => {
                return Err("a line of the script needs one of `at:` and `after:`".into());
            }
        };

        if line.len() != 1 {
            return Err("a line of the script needs exactly one event beside its time".into());
        }
        let event = serde_json::from_value(serde_json::Value::Object(line))
            .map_err(|error| error.to_string())?;
        Ok(Scripted { when, event })
    }
}

/// The names of all events.
pub fn events() -> &'static [&'static str] {
    names::<Event>()
}

/// The names of an enum's variants, or of a struct's fields.
pub(super) fn names<T: serde::de::DeserializeOwned>() -> &'static [&'static str] {
    let mut names: &'static [&'static str] = &[];
    // serde passes the names to this deserializer, which then refuses.
    let _ = T::deserialize(Names(&mut names));
    names
}

/// A deserializer that only collects names.
struct Names<'n>(&'n mut &'static [&'static str]);

impl<'de> serde::Deserializer<'de> for Names<'_> {
    type Error = serde::de::value::Error;

    fn deserialize_any<V: serde::de::Visitor<'de>>(self, _: V) -> Result<V::Value, Self::Error> {
        Err(serde::de::Error::custom("only names are heard here"))
    }

    fn deserialize_enum<V: serde::de::Visitor<'de>>(
        self,
        _name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        *self.0 = variants;
        self.deserialize_any(visitor)
    }

    fn deserialize_struct<V: serde::de::Visitor<'de>>(
        self,
        _name: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Self::Error> {
        *self.0 = fields;
        self.deserialize_any(visitor)
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf option
        unit unit_struct newtype_struct seq tuple tuple_struct map identifier ignored_any
    }
}

/// An event in the simulated cluster.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Event {
    /// A person presses the power button: a host that is off starts, one that is on shuts down.
    Press(HostName),
    /// The owner reboots the host through PVE, which stops its guests first.
    Reboot(HostName),
    /// The kernel crashes: the machine only draws power.
    Crash(HostName),
    /// A person switches the host on; one that is on stays as it is.
    SwitchOn(HostName),
    /// Power is cut.
    Cut(HostName),
    /// Power returns; the host boots if it is set to do so.
    MainsBack(HostName),
    /// The next boot takes this much longer.
    BootSlow {
        host: HostName,
        by: Span,
    },
    /// The next boot stops in the firmware.
    NoBoot(HostName),
    /// The next shutdown hangs after the host has left the cluster.
    HangInShutdown(HostName),
    /// The next boot resets just before the API answers, and starts over.
    BootTwice(HostName),
    /// After its next power-off, the host starts by itself.
    ComesBack(HostName),
    /// From now on its uptime goes on through every boot, as that of PVE in a container does.
    KeepsUptime(HostName),
    /// A person logs in to a host, as by SSH.
    Login(HostName),
    Logout(HostName),
    /// A person runs `mount -a` on a host.
    MountAll(HostName),
    /// pvestatd hangs: the other hosts show outdated usage of the host and its guests.
    FiguresFreeze {
        host: HostName,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// The cluster's task list stands still; the host's own list stays up to date.
    TasksFreeze {
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// This many wake-up packets for the host are lost.
    LosePackets {
        host: HostName,
        packets: u32,
    },
    /// The owner sets the Wake-on-LAN of the network card, until the next boot or for good.
    Ethtool {
        host: HostName,
        wol: CardSetting,
        #[serde(default)]
        for_good: bool,
    },
    /// The network card is replaced.
    ChangeMac {
        host: HostName,
        mac: Mac,
    },
    /// The API accepts connections and never answers.
    ApiHang {
        host: HostName,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// The API daemon is down: connections are refused.
    ApiDown {
        host: HostName,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// Some answers of the API go wrong.
    Answers(AnswerFault),
    /// PVE loses the host's list of tasks; those that run go on.
    ForgetTasks(HostName),
    /// The next task of this kind disappears without effect.
    TaskVanishes {
        kind: String,
        guest: Option<Vmid>,
    },
    /// The next task of this kind ends OK without effect.
    TaskIdle {
        kind: String,
        guest: Option<Vmid>,
    },
    /// The next migration of the guest aborts halfway.
    MigrationAborted(Vmid),
    /// The next migration of the guest arrives, and its task ends in `migration problems`.
    MigrationProblems(Vmid),
    /// The next migration of the guest arrives, and the guest crashes there.
    DiesOnArrival(Vmid),
    /// The next migration of the guest arrives, and PVE cannot resume the guest there.
    PausedOnArrival(Vmid),
    /// The next migration of the guest fails: the target has no space for its disks.
    StorageFull(Vmid),
    /// The next hibernation of the guest fails halfway.
    HibernationFails(Vmid),
    /// The next hibernation of the guest fails for lack of space, and leaves it locked.
    StateStorageFull(Vmid),
    /// The next resume of the guest from hibernation ends with OK, but the guest does not run.
    ResumeFails(Vmid),
    /// PVE replicates a guest's disks.
    Replicate {
        guest: Vmid,
        to: HostName,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// Another program's task on a host.
    Task {
        host: HostName,
        kind: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        guest: Option<Vmid>,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// The HA manager migrates a guest by itself (fail-back, rebalancing).
    Relocate {
        guest: Vmid,
        to: HostName,
    },
    /// `ha-manager set SID --state STATE`.
    HaState {
        guest: Vmid,
        state: String,
    },
    /// The owner sets lines of a guest's configuration.
    Configure {
        guest: Vmid,
        config: std::collections::BTreeMap<String, String>,
    },
    /// The owner adds a bridge to a host.
    AddBridge {
        host: HostName,
        bridge: String,
    },
    /// The owner updates PVE on a host, without a reboot.
    Upgrade {
        host: HostName,
        version: String,
    },
    /// The owner starts or pauses a scan of all ZFS pools of the host.
    Zpool {
        host: HostName,
        does: PoolAction,
    },
    /// VMs that start there from now on get the machine version of this QEMU.
    UpgradeQemu {
        host: HostName,
        version: QemuVersion,
    },
    /// The HA manager considers a host offline for this long, whatever corosync reports.
    HaBlind {
        host: HostName,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// The HA manager's maintenance mode.
    Maintenance {
        host: HostName,
        on: bool,
    },
    /// `ha-manager crm-command arm-ha`, or `disarm-ha freeze`.
    ArmHa(bool),
    /// The owner grants the right that a machine with `refuses_shutdown` has missed.
    AllowShutdown(HostName),
    /// Ceph's flag `noout`.
    Noout(bool),
    /// Ceph considers none of its daemons safe to stop.
    CephNeeded(bool),
    /// `ceph osd set-group noout HOST`
    NooutFor(HostName),
    /// Placement groups are recovering.
    CephRecovers(bool),
    /// Requests to Ceph time out, while PVE responds.
    CephTimesOut(bool),
    /// One OSD of the host fails.
    OsdFails(HostName),
    OsdWorks(HostName),
    /// `pvesm set NAME --disable`.
    DisableStorage {
        storage: String,
        disabled: bool,
    },
    /// No token can see the guest any more.
    Hide(Vmid),
    Show(Vmid),
    TokenExpires(String),
    TokenRenewed(String),
    CreateGuest(Box<GuestFile>),
    /// The owner moves the guest manually, at once.
    MoveGuest {
        guest: Vmid,
        to: HostName,
    },
    /// Another program migrates the guest in the ordinary way.
    Migrate {
        guest: Vmid,
        to: HostName,
    },
    LockGuest {
        guest: Vmid,
        lock: String,
    },
    UnlockGuest(Vmid),
    DeleteGuest(Vmid),
    StartGuest(Vmid),
    /// Another program starts the guest with the first token.
    TokenStartsGuest(Vmid),
    /// A manual hard stop.
    StopGuest(Vmid),
    PauseGuest(Vmid),
    /// A running VM suspends itself to its memory, as Windows may.
    SuspendGuest(Vmid),
    /// The process of a guest ends, without a task.
    CrashGuest(Vmid),
    /// A reboot through PVE, in which the guest is stopped for this long.
    RebootGuest {
        guest: Vmid,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// A snapshot of a running guest, of a VM with its memory.
    Snapshot {
        guest: Vmid,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// A rollback of a running guest, which runs again afterwards if it `starts`.
    Rollback {
        guest: Vmid,
        #[serde(rename = "for")]
        lasting: Span,
        #[serde(default)]
        starts: bool,
    },
    /// PVE's Bulk Start, by root@pam like the other bulk actions.
    BulkStart(BulkSelection),
    BulkShutdown(BulkSelection),
    /// Hibernates VMs. That of the datacenter pauses them.
    BulkSuspend(BulkSelection),
    BulkMigrate {
        host: HostName,
        #[serde(default)]
        guests: BTreeSet<Vmid>,
        #[serde(default)]
        datacenter: bool,
        to: HostName,
    },
    /// A backup of the guests on one host, one at a time.
    Backup {
        host: HostName,
        #[serde(default)]
        mode: BackupMode,
        guests: BTreeSet<Vmid>,
        #[serde(rename = "for")]
        lasting: Span,
    },
    /// The owner gives a backup job another schedule.
    Reschedule {
        job: String,
        to: String,
    },
    Qdevice(DeviceState),
    QdeviceDaemon {
        host: HostName,
        runs: bool,
    },
    ExpectedVotes(u32),
    RaiseConfig(bool),
    /// The owner copies corosync.conf to a host that was removed for its outdated one, and starts
    /// corosync there.
    CopyConfig(HostName),
    /// The owner gives a host other votes in corosync.conf, and no running corosync reloads the
    /// file.
    EditVotes {
        host: HostName,
        votes: u32,
    },
    /// `pvecm add` on a new host, which is on.
    AddNode {
        host: HostName,
        mac: Mac,
    },
    /// `pvecm delnode` for a host that is off and has no guests.
    DeleteNode(HostName),
    Partition(Vec<BTreeSet<HostName>>),
    Heal(bool),
    /// The wall clock is wrong by this much from now on, such as `-1h`; `0s` corrects it.
    ClockStep(SignedDuration),
    ClockState(ClockWord),
    /// No wake-up packet can leave through this interface of the machine of `spot`.
    InterfaceDown(String),
    InterfaceUp(String),
    Storage {
        storage: String,
        active: bool,
    },
    /// A wake-up packet for a network card of this guest or host.
    Knock(Subject),
    /// The load of a guest, or of a host itself, from now on.
    Load(Load),
    /// What a guest draws from now on while nobody uses it.
    IdleLoad(NewIdleLoad),
}

/// The guests of a bulk action.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct BulkSelection {
    /// The host that runs the task.
    pub host: HostName,
    /// By default all guests. All actions but a migration then skip HA guests.
    #[serde(default)]
    pub guests: BTreeSet<Vmid>,
    /// The action of PVE 9 for the whole datacenter, which takes guests of any host.
    #[serde(default)]
    pub datacenter: bool,
}

/// The number of a guest, or the name of a host.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(untagged)]
pub enum Subject {
    Guest(Vmid),
    Host(HostName),
}

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Load {
    #[serde(default)]
    pub host: Option<HostName>,
    #[serde(default)]
    pub guest: Option<Vmid>,
    /// The share of its processors.
    #[serde(default)]
    pub cpu: Option<Share>,
    /// The share of a host's memory, or of the memory that a guest was given.
    #[serde(default)]
    pub memory: Option<Share>,
    /// What a guest sends over the network, or a host besides its guests.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub network: Option<Rate>,
    /// The same for what it receives.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received: Option<Rate>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk: Option<Rate>,
    /// The guest has this load only in bursts, the first of them now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bursts: Option<Bursts>,
}

/// The values that it leaves out stay as they are.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct NewIdleLoad {
    pub guest: Vmid,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cpu: Option<Share>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub network: Option<Rate>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub received: Option<Rate>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk: Option<Rate>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum DeviceState {
    Alive,
    Dead,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ClockWord {
    Synchronised,
    Unsynchronised,
    Unknown,
}

impl From<ClockWord> for ClockState {
    fn from(word: ClockWord) -> ClockState {
        match word {
            ClockWord::Synchronised => ClockState::Synchronised,
            ClockWord::Unsynchronised => ClockState::Unsynchronised,
            ClockWord::Unknown => ClockState::Unknown,
        }
    }
}

/// Which answers go wrong, how often, and how.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct AnswerFault {
    /// The host that is asked; any by default.
    #[serde(default)]
    pub host: Option<HostName>,
    /// A part of the path; any by default.
    #[serde(default)]
    pub path: Option<String>,
    /// `GET`, `POST`, …; any by default.
    #[serde(default)]
    pub method: Option<String>,
    #[serde(default = "once")]
    pub times: u32,
    pub how: Wrong,
}

fn once() -> u32 {
    1
}

/// How an answer goes wrong.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Wrong {
    /// This status with an empty body, as from PVE's proxy; the request is not carried out.
    Status(u16),
    /// 200 without a body.
    Empty,
    /// The body is truncated.
    Half,
    /// Numbers become strings, strings become lists, and nulls and booleans become `true`.
    Types,
    /// 500 with this text in the status line and an empty body, as older PVE reports most errors.
    Reason(String),
    /// The request is carried out, but its answer comes after every timeout.
    ActThenTimeOut,
    /// The request is neither carried out nor answered.
    Hang,
}

impl Event {
    /// Whether the event can happen to a machine beside the cluster, too.
    pub fn takes_machines(&self) -> bool {
        matches!(
            self,
            Event::Press(_)
                | Event::Reboot(_)
                | Event::Crash(_)
                | Event::SwitchOn(_)
                | Event::Cut(_)
                | Event::MainsBack(_)
                | Event::BootSlow { .. }
                | Event::NoBoot(_)
                | Event::AllowShutdown(_)
                | Event::HangInShutdown(_)
                | Event::LosePackets { .. }
                | Event::ApiDown { .. }
                | Event::Task { .. }
                | Event::Knock(Subject::Host(_))
        )
    }

    /// Every host that the event names, so that a misspelt name is refused when the file is read.
    pub fn hosts(&self) -> Vec<&HostName> {
        match self {
            Event::Press(host)
            | Event::Reboot(host)
            | Event::Crash(host)
            | Event::ForgetTasks(host)
            | Event::SwitchOn(host)
            | Event::CopyConfig(host)
            | Event::DeleteNode(host)
            | Event::Cut(host)
            | Event::MainsBack(host)
            | Event::NoBoot(host)
            | Event::AllowShutdown(host)
            | Event::HangInShutdown(host)
            | Event::BootTwice(host)
            | Event::ComesBack(host)
            | Event::KeepsUptime(host)
            | Event::Login(host)
            | Event::Logout(host)
            | Event::MountAll(host)
            | Event::NooutFor(host)
            | Event::OsdFails(host)
            | Event::OsdWorks(host)
            | Event::FiguresFreeze { host, .. }
            | Event::Migrate { to: host, .. }
            | Event::BootSlow { host, .. }
            | Event::LosePackets { host, .. }
            | Event::Ethtool { host, .. }
            | Event::ChangeMac { host, .. }
            | Event::ApiHang { host, .. }
            | Event::ApiDown { host, .. }
            | Event::MoveGuest { to: host, .. }
            | Event::Replicate { to: host, .. }
            | Event::Relocate { to: host, .. }
            | Event::Task { host, .. }
            | Event::HaBlind { host, .. }
            | Event::AddBridge { host, .. }
            | Event::Upgrade { host, .. }
            | Event::Zpool { host, .. }
            | Event::UpgradeQemu { host, .. }
            | Event::Maintenance { host, .. }
            | Event::Backup { host, .. }
            | Event::EditVotes { host, .. }
            | Event::Knock(Subject::Host(host))
            | Event::QdeviceDaemon { host, .. } => vec![host],
            Event::BulkStart(bulk) | Event::BulkShutdown(bulk) | Event::BulkSuspend(bulk) => {
                vec![&bulk.host]
            }
            Event::BulkMigrate { host, to, .. } => vec![host, to],
            Event::Load(load) => load.host.iter().collect(),
            Event::CreateGuest(guest) => vec![&guest.host],
            Event::Answers(fault) => fault.host.iter().collect(),
            Event::Partition(groups) => groups.iter().flatten().collect(),
            Event::Knock(Subject::Guest(_))
            | Event::IdleLoad(_)
            | Event::TaskVanishes { .. }
            | Event::TaskIdle { .. }
            | Event::MigrationAborted(_)
            | Event::MigrationProblems(_)
            | Event::DiesOnArrival(_)
            | Event::PausedOnArrival(_)
            | Event::StorageFull(_)
            | Event::HibernationFails(_)
            | Event::StateStorageFull(_)
            | Event::ResumeFails(_)
            | Event::ArmHa(_)
            | Event::HaState { .. }
            | Event::Configure { .. }
            | Event::Noout(_)
            | Event::CephNeeded(_)
            | Event::CephRecovers(_)
            | Event::CephTimesOut(_)
            | Event::DisableStorage { .. }
            | Event::Reschedule { .. }
            | Event::Hide(_)
            | Event::Show(_)
            | Event::TokenExpires(_)
            | Event::TokenRenewed(_)
            | Event::TasksFreeze { .. }
            | Event::LockGuest { .. }
            | Event::UnlockGuest(_)
            | Event::DeleteGuest(_)
            | Event::StartGuest(_)
            | Event::TokenStartsGuest(_)
            | Event::StopGuest(_)
            | Event::PauseGuest(_)
            | Event::SuspendGuest(_)
            | Event::CrashGuest(_)
            | Event::RebootGuest { .. }
            | Event::Snapshot { .. }
            | Event::Rollback { .. }
            | Event::Qdevice(_)
            | Event::ExpectedVotes(_)
            | Event::RaiseConfig(_)
            | Event::AddNode { .. }
            | Event::Heal(_)
            | Event::ClockStep(_)
            | Event::ClockState(_)
            | Event::InterfaceDown(_)
            | Event::InterfaceUp(_)
            | Event::Storage { .. } => Vec::new(),
        }
    }
}
