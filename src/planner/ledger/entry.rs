//! One event, as an [`Entry`], with the sentence that reports it.
//!
//! The journal keeps entries for years. So they are facts in the past tense, and a newer `spot` may
//! add fields but never renames them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};

use jiff::Timestamp;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::problems::Severity;
use spot_messages::{BlockCode, ModeCode, Text};
use spot_model::door::Caller;
use spot_model::operation::{OperationEvent, OperationId};
use spot_model::quorum::QuorumCheck;
use spot_model::request::{Move, Request};
use spot_model::{
    BackupDefaults, BackupJob, CpuModel, Equipment, GuestKind, HookPoint, HostName, Hours, Mac,
    Vmid,
};

use super::backup_results::JobResult;
use super::ceph::{CephChange, CephTrouble};
use super::declined::DeclinedPowerOff;
use super::harm::Harm;
use super::inventory::Inventory;
use super::lease::{CommandNumber, CommandTag, Lease, LeaseOrigin};
use super::links::HourLink;
use super::not_moved::NotMoved;
use super::off_booking::OffBooking;
use super::pause::PausedBy;
use super::storages::{Experience, Server, StartNeeds};
use super::undo_log::Replaced;

/// What a lease or a pause asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Wants {
    #[serde(rename = "awake")]
    On,
    /// The schedule of the host is paused.
    #[serde(rename = "rest")]
    Off,
}

impl std::fmt::Display for Wants {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Wants::On => "awake",
            Wants::Off => "rest",
        })
    }
}

/// How a host left the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LeaveCause {
    /// `spot` powered it off.
    #[serde(rename = "ours")]
    BySpot,
    /// A person or another program shut it down, as its tasks show.
    #[serde(rename = "others")]
    ByOthers,
    /// It was shut down while a UPS on battery called for that, so nobody meant it to be off.
    OnBattery,
    /// It was off before the first observation.
    BeforeFirstLook,
    /// It was lost: a crash, a power cut, a cable.
    Vanished,
}

/// How a host came up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BootCause {
    /// It was on at the very first observation.
    Found,
    #[serde(rename = "called")]
    Woken,
    /// A reboot, or a short power cut.
    #[serde(rename = "break")]
    Reboot,
    /// It vanished and booted while the cluster had HA guests and no quorum.
    Watchdog,
    /// It booted when the power returned after an outage.
    PowerBack,
    ByHand,
    /// Within ten minutes of a power-off by `spot`, and without a wake-up packet.
    CameBack,
}

/// How a guest stopped that `spot` will start again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum StopCause {
    Hibernated,
    ShutDown,
    /// It did not survive its migration.
    Died,
    /// By the clock, or while a `rest_when` holds for it.
    ByPolicy,
    WithHost,
}

impl StopCause {
    /// Whether `spot` stopped the guest to drain its host.
    pub fn is_for_drain(self) -> bool {
        matches!(self, StopCause::ShutDown | StopCause::Hibernated)
    }
}

/// A power-off that is put off because a guest is in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Postponement {
    pub due: Timestamp,
}

/// One event, serialised into the journal: a variant may gain optional fields and is never renamed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "entry", rename_all = "snake_case")]
pub enum Entry {
    /// The service opened the journal.
    Started {
        version: String,
        mode: ModeCode,
        holder: String,
        term: u64,
        /// Until when the previous service was certainly running, if that was after its last entry.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        alive: Option<Timestamp>,
        /// Its machine has booted since the previous service ran, which therefore has not crashed.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        after_boot: bool,
    },
    Stopped,

    // Commands.
    /// A lease of `spot up` or, if it `wants` the host off, the pause of `spot down`.
    #[serde(rename = "lease_granted")]
    LeaseOrPause {
        host: HostName,
        wants: Wants,
        until: Option<Timestamp>,
        because: Option<String>,
        by: String,
        /// Set if the lease is for this guest alone; other guests are not started for it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        guest: Option<Vmid>,
        #[serde(rename = "claim", default, skip_serializing_if = "is_default")]
        origin: LeaseOrigin,
        /// The lease is for the host alone; no guest is started for it.
        #[serde(default, skip_serializing_if = "is_default")]
        alone: bool,
        /// When the next window opens, for a pause that lasts until then.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        opens: Option<Timestamp>,
        /// The end of an earlier lease of the same holder, if that lasts longer.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        longer: Option<Timestamp>,
        #[serde(default, skip_serializing_if = "is_default")]
        tag: CommandTag,
        /// Set if an undo has brought back this lease or pause: when it originally began.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        restored_since: Option<Timestamp>,
        /// What an undo of its command brings back.
        #[serde(default, skip_serializing_if = "is_default")]
        replaces: Box<Replaced>,
    },
    /// The program that holds a lease still runs. Only the end of the lease changes.
    LeaseExtended {
        host: HostName,
        by: String,
        guest: Option<Vmid>,
        until: Timestamp,
    },
    /// `spot drain` runs a program that may reboot this host, so a shutdown is not meant to last.
    RebootExpected {
        host: HostName,
        by: String,
    },
    /// The `spot drain` of `RebootExpected` has stopped while the host was on. The host stays
    /// drained, and is left to its owner.
    RebootNoLongerExpected {
        host: HostName,
    },
    /// A lease that begins later.
    LeaseBooked {
        host: HostName,
        lease: Lease,
    },
    /// A booked lease has begun, or will never begin.
    BookingEnded {
        host: HostName,
        by: String,
        from: Timestamp,
        guest: Option<Vmid>,
        why: String,
    },
    /// The leases that `by` has for a guest now keep another host on.
    RequestMoved {
        guest: Vmid,
        by: String,
        from: HostName,
        to: HostName,
        /// Set if not the leases have moved, but the booking that begins at this time.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        booked_from: Option<Timestamp>,
    },
    /// `spot down --from`.
    OffBooked {
        host: HostName,
        booking: OffBooking,
    },
    /// A booking to be off is over, or was cancelled.
    OffBookingEnded {
        host: HostName,
        booking: OffBooking,
        why: String,
    },
    /// `spot down --guest`.
    GuestStopRequested {
        guest: Vmid,
        host: HostName,
        by: String,
        /// The guest returns with the next window of its host.
        #[serde(default, skip_serializing_if = "is_default")]
        returns: bool,
    },
    /// Ends one lease; with neither `by` nor `guest`, all leases of the host and the pause of its
    /// schedule.
    LeaseEnded {
        host: HostName,
        why: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        by: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        guest: Option<Vmid>,
        /// Who ended it, if not its holder.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        ended_by: Option<String>,
        /// The command that granted the lease has been undone.
        #[serde(default, skip_serializing_if = "is_default")]
        undone: bool,
    },
    /// The request that opens a door. `guest` is set if it wakes a guest.
    DoorCalled {
        door: String,
        caller: Caller,
        host: HostName,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        guest: Option<Vmid>,
        /// The client has been calling since the last shutdown, so it may be a mounted share.
        #[serde(default, skip_serializing_if = "is_default")]
        reconnects: bool,
    },
    /// The guest of a door ran without answering at `address`; `None` once it has answered.
    DoorUnanswered {
        door: String,
        address: Option<IpAddr>,
    },
    /// All clients that keep calling at the address of a door since a shutdown.
    DoorReconnecting {
        door: String,
        clients: BTreeSet<IpAddr>,
    },
    /// A notification gets a link that keeps its host on for another hour.
    LinkMade {
        #[serde(flatten)]
        link: HourLink,
    },
    LinkUsed {
        host: HostName,
        digest: String,
    },
    /// A door had no request for its `idle`, which ends its lease.
    DoorQuiet {
        door: String,
        /// The door's `idle` in seconds; `None` if spot.yaml no longer has such a door.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        seconds: Option<u64>,
        /// The host that the door kept on until then.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        host: Option<HostName>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        guest: Option<Vmid>,
        /// The lease ends because a UPS is on battery, and the host is to be powered off.
        #[serde(default, skip_serializing_if = "is_default")]
        battery: bool,
    },
    /// `spot down` has ended: the schedule applies again.
    ScheduleResumed {
        host: HostName,
        why: String,
        /// Only the pause of this author has ended.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        only: Option<PausedBy>,
    },
    /// A manual shutdown no longer keeps its host off.
    ShutdownEnded {
        host: HostName,
        why: String,
    },
    #[serde(rename = "emptying_asked")]
    DrainRequested {
        host: HostName,
        by: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        command: Option<CommandNumber>,
    },
    #[serde(rename = "emptying_released")]
    DrainReleased {
        host: HostName,
        by: String,
        /// Only this command is taken back, and another one keeps the host drained.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        only: Option<CommandNumber>,
    },
    Frozen {
        host: HostName,
        by: String,
    },
    #[serde(rename = "thawed")]
    Unfrozen {
        host: HostName,
        by: String,
    },
    /// `spot test-wake`: one supervised power-off and wake.
    #[serde(rename = "proof_asked")]
    TestWakeRequested {
        host: HostName,
        by: String,
    },
    #[serde(rename = "proof_ended")]
    TestWakeEnded {
        host: HostName,
        why: String,
    },

    // Observations.
    #[serde(rename = "host_came")]
    HostJoined {
        host: HostName,
        first_look: bool,
        /// According to its last report the host never stopped, and only its membership was
        /// interrupted. The report may be old: the host's own next answer decides.
        same_boot: bool,
    },
    /// A plug that was switched off for a wake has been seen on again.
    #[serde(rename = "socket_restored")]
    PlugRestored {
        host: HostName,
        way: String,
    },
    /// A host is up after a wake. `woke` says whether this way from its policy woke it.
    WayTried {
        host: HostName,
        way: String,
        woke: bool,
    },
    /// From now on the hours of the host are attributed to this cause.
    OnFor {
        host: HostName,
        cause: super::on_cause::OnCause,
        /// What it usually draws while it is on.
        watts: Option<u32>,
    },
    /// What the hosts have used since the last entry of this kind.
    EnergyCounted {
        month: String,
        used: BTreeMap<HostName, super::energy::EnergyUse>,
    },
    /// When and how the host came up; decided once.
    HostUp {
        host: HostName,
        booted: Timestamp,
        how: BootCause,
        /// Until when it stays on because it was switched on manually.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        until: Option<Timestamp>,
    },
    /// An always-on host was without power, so what other hosts did around that time was not
    /// intended.
    PowerWasOut {
        from: Timestamp,
        until: Timestamp,
    },
    /// The API of the host answered once, and the host saw quorum.
    HostAnswered {
        host: HostName,
        uptime_seconds: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        processor: Option<CpuModel>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        memory_bytes: Option<u64>,
    },
    /// The processor of a host that answered before `spot` recorded processors.
    HostProcessor {
        host: HostName,
        processor: CpuModel,
    },
    /// The architecture, PVE version or bridges of a host were first seen, or have changed.
    HostEquipped {
        host: HostName,
        equipment: Equipment,
    },
    /// Running VMs hold more devices of a PCI mapping together than were seen there before.
    MappingShared {
        host: HostName,
        mapping: String,
        devices: u32,
    },
    /// The host has answered with quorum a second time, so it may take guests.
    HostReady {
        host: HostName,
        boot_seconds: Option<u64>,
    },
    /// The storages for guests without which a host became ready, if they have changed.
    StoragesMissing {
        host: HostName,
        storages: BTreeSet<String>,
    },
    HostLeft {
        /// When its shutdown began, if a person or another program started it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        began: Option<Timestamp>,
        /// When it was last seen, if it left unobserved.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        gone: Option<Timestamp>,
        host: HostName,
        leaving: LeaveCause,
        config_version: Option<u64>,
        seconds: Option<u64>,
    },
    /// A wake ahead of a window has begun, with this estimate.
    WakeEstimated {
        host: HostName,
        policy: String,
        opens: Timestamp,
        boot_seconds: u64,
        guests: u32,
        move_seconds: u64,
    },
    /// All expected guests have arrived: how long it took, and how long was expected.
    WakeServed {
        host: HostName,
        opens: Timestamp,
        expected_seconds: u64,
        took_seconds: u64,
    },
    /// Guests have no room without this host.
    PoolNeeds {
        host: HostName,
    },
    /// The guests have had room without this host `since` then.
    PoolSpares {
        host: HostName,
        since: Timestamp,
    },
    /// The host was silent before the first wake-up packet and booted after it.
    WakeProven {
        host: HostName,
        print: String,
    },
    WakeUnproven {
        host: HostName,
        why: String,
    },
    /// The policy states that the host wakes, with these wake settings.
    WakeVouched {
        host: HostName,
        print: String,
    },
    /// The report of the host shows that somebody is logged in, or no longer does.
    LoginsChanged {
        host: HostName,
        logged_in: bool,
    },
    /// The host has traffic of its own, such as a film from a share, or no longer has.
    TrafficChanged {
        host: HostName,
        sends: bool,
    },
    /// The history of a host cannot be read, so its sleep waits for a while.
    TrafficUnread {
        host: HostName,
        why: String,
    },
    /// The ZFS pools or the certificates of a host have changed.
    HealthSeen {
        host: HostName,
        health: super::upkeep::HostHealth,
    },
    /// The host is on, or is being woken, in the window for a chore.
    UpkeepTried {
        host: HostName,
        chore: super::upkeep::Chore,
        until: Timestamp,
    },
    /// The report of the host shows another state of the card that wakes it.
    WakeCardSeen {
        host: HostName,
        card: String,
        wol: spot_model::WolState,
    },
    WakeFailed {
        host: HostName,
        attempts: u32,
        /// No packet has left, and the check of the sender showed why.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        no_sender: bool,
    },
    /// Packets can be sent again, so the wakes that failed for lack of a sender no longer count.
    SenderRestored {
        host: HostName,
    },
    GuestMoved {
        guest: Vmid,
        from: HostName,
        to: HostName,
        /// The bytes that the migration transferred.
        bytes: Option<u64>,
        /// The duration of its task.
        seconds: Option<u64>,
        /// How many other migrations from or to either host ran at the same time.
        beside: u32,
    },
    /// A VM migrated live to a host where an earlier one had died.
    GuestSurvived {
        guest: Vmid,
        host: HostName,
    },
    /// After a live migration by `spot`, PVE could not resume the VM.
    GuestLeftPaused {
        guest: Vmid,
        host: HostName,
    },
    /// A move by `spot` did harm to the guest, or the guest did not start after that move.
    GuestHarmed {
        guest: Vmid,
        to: HostName,
        harm: Box<Harm>,
    },
    /// The circumstances of a harmful move have changed, so it counts no longer.
    GuestHarmDropped {
        guest: Vmid,
        to: HostName,
    },
    /// A person, a program or the HA manager moved a guest.
    GuestMovedAway {
        guest: Vmid,
        from: HostName,
        to: HostName,
    },
    /// A guest stopped, and will be started again.
    #[serde(rename = "guest_parked")]
    GuestStopped {
        guest: Vmid,
        kind: GuestKind,
        host: HostName,
        how: StopCause,
        /// The guests that ran on its host together with it.
        beside: BTreeSet<Vmid>,
        /// Why it was stopped instead of being migrated.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        not_moved: Option<NotMoved>,
        /// It only ran for a request, so it is started again only if its host stays on after all.
        #[serde(default, skip_serializing_if = "is_default")]
        stays_off: bool,
    },
    /// A drain is about to shut down or hibernate this guest instead of migrating it.
    GuestNotMoved {
        guest: Vmid,
        why: NotMoved,
    },
    /// The HA manager has fenced a sleeping host, and has taken this guest from it.
    HostFenced {
        host: HostName,
        guest: Vmid,
    },
    /// Several guests have the name of `guest`. `means` is the one that the name refers to from now
    /// on, or `None` if that is `guest` itself.
    GuestNameDecided {
        guest: Vmid,
        means: Option<Vmid>,
    },
    /// A guest was seen to run.
    #[serde(rename = "guest_back")]
    GuestRunning {
        guest: Vmid,
        why: String,
        /// A person or a program started it.
        #[serde(default, skip_serializing_if = "is_default")]
        by_others: bool,
        /// The host on which it runs, if that was recorded.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        host: Option<HostName>,
    },
    /// `spot` has resumed a hibernated VM because `job` is about to back it up.
    GuestResumedForBackup {
        guest: Vmid,
        job: String,
        /// The VM last ran only for a request, so it still does not return with its host.
        #[serde(default, skip_serializing_if = "is_default")]
        stays_off: bool,
    },
    /// A VM that was resumed for its backup has got another reason to run.
    GuestKeptAfterBackup {
        guest: Vmid,
    },
    /// Somebody else has started a guest that `spot` had stopped, while its host was on only for a
    /// backup or upkeep.
    GuestMaintenanceBegan {
        guest: Vmid,
        /// The guests that ran beside it before `spot` stopped it.
        beside: BTreeSet<Vmid>,
    },
    /// Such a guest was soon stopped again, and still returns with its host.
    GuestMaintenanceEnded {
        guest: Vmid,
        host: HostName,
        how: StopCause,
    },
    /// The start of this guest that follows continues the run that a backup's hook script ended.
    GuestRestartedByHook {
        guest: Vmid,
    },
    /// The start of this guest that was just noted came from the hook script of another guest.
    GuestStartedByScript {
        guest: Vmid,
        host: HostName,
        script_of: Vmid,
        run: ScriptRun,
    },
    /// A guest, or a host with `idle:`, is in use from now on, or has been quiet since then.
    UseChanged {
        host: HostName,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        guest: Option<Vmid>,
        quiet_since: Option<Timestamp>,
    },
    /// PVE's history shows what a guest draws while nobody uses it.
    IdleLevelLearned {
        guest: Vmid,
        level: super::IdleLevel,
        /// The load by which the guest has been in use for days no longer counts.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        ends_use: bool,
    },
    /// `spot learn`: this load is the idle load of a guest.
    IdleLoadConfirmed {
        guest: Vmid,
        host: HostName,
        level: super::ConfirmedLevel,
        by: String,
    },
    /// `spot learn --forget`
    IdleLoadForgotten {
        guest: Vmid,
        host: HostName,
        by: String,
    },
    /// A host stays on for a guest that is or may be in use, and `until` then at the latest if that is set.
    SleepPostponed {
        host: HostName,
        guest: Vmid,
        is_in_use: bool,
        until: Option<Timestamp>,
        postponement: Postponement,
    },
    /// The host has stayed on, and its sleep is no longer due or no longer waits.
    PostponementEnded {
        host: HostName,
        /// The host has another reason to be on, so the use may well go on.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        stays_on: bool,
    },
    /// PVE could not start a guest at boot, because a storage was missing. `spot` will start it.
    GuestStartFailed {
        guest: Vmid,
        host: HostName,
        why: String,
    },
    /// A guest was shut down or died, and stays off until it is started manually.
    GuestLeftAlone {
        guest: Vmid,
        why: String,
    },
    /// A guest was deleted, or its number belongs to another guest now.
    GuestGone {
        guest: Vmid,
    },
    /// Facts that PVE forgets 5 minutes after the guest's host went off.
    GuestKnown {
        guest: Vmid,
        name: Option<String>,
        memory_bytes: Option<u64>,
    },
    /// The network cards of a guest. PVE does not report them while its host is off.
    GuestCards {
        guest: Vmid,
        macs: BTreeSet<Mac>,
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        addresses: BTreeMap<Ipv4Addr, Mac>,
        /// The addresses of storage servers for which one of these cards has answered.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        answered: BTreeMap<Ipv4Addr, Mac>,
    },
    /// Where PVE saves the memory of a VM when it is hibernated; `None` if a device prevents that.
    GuestStateStorage {
        guest: Vmid,
        storage: Option<String>,
        /// It has "Start at boot", so PVE resumes it from there when its host boots.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        onboot: bool,
    },
    /// What a guest needs to start, if that has changed.
    GuestNeeds {
        guest: Vmid,
        needs: StartNeeds,
    },
    /// What a sleep or a wake has shown about a possible server of a storage.
    ServerJudged {
        storage: String,
        server: Server,
        experience: Experience,
    },
    /// The guests that are templates have changed.
    TemplatesSeen {
        templates: BTreeSet<Vmid>,
    },
    /// The guests and storages of a standalone host.
    InventorySeen {
        host: HostName,
        inventory: Inventory,
    },
    /// A condition on a signal counts from now on, or no longer.
    #[serde(rename = "signal_turned")]
    ConditionChanged {
        condition: String,
        counts: bool,
        reading: String,
    },
    /// The hours that a policy takes in one of its windows, in place of any chosen before.
    HoursChosen {
        hours: Hours,
    },
    ConfigVersion {
        version: u64,
    },
    /// Configured votes by host, as of that config_version.
    VotesSeen {
        version: u64,
        votes: BTreeMap<HostName, u32>,
    },
    /// The QDevice: its configured votes, and whether it casts them now. 0 votes: there is no
    /// QDevice.
    DeviceSeen {
        version: u64,
        votes: u32,
        cast: bool,
        /// Whether a majority is always quorate, if that is known.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        plain_majority: Option<bool>,
    },
    CephSeen {
        change: CephChange,
    },
    /// The host is off, and is to be woken for Ceph.
    CephRescueBegan {
        host: HostName,
        why: CephTrouble,
    },
    CephRescueEnded {
        host: HostName,
    },
    /// These hosts are on for their votes, and the `called` ones are to take a vote over.
    VotersChosen {
        hosts: BTreeSet<HostName>,
        #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
        called: BTreeSet<HostName>,
    },
    /// PVE had started the "Start at boot" guests this long after the host was ready.
    StartupMeasured {
        host: HostName,
        seconds: u64,
    },
    /// The mode, script or storage in a host's `/etc/vzdump.conf` has changed.
    BackupDefaultsSeen {
        host: HostName,
        defaults: BackupDefaults,
    },
    /// PVE's backup jobs, with the next run of each.
    BackupJobs {
        jobs: Vec<BackupJob>,
    },
    /// A backup began; it counts for these storages.
    BackupBegan {
        host: HostName,
        upid: String,
        started: Timestamp,
        storages: BTreeSet<String>,
    },
    /// The backup ended, or its host is gone.
    BackupOver {
        host: HostName,
        upid: String,
        how: String,
    },
    /// These backup jobs need the host, which `upkeep` may therefore wake for them.
    BackupNeedsChanged {
        host: HostName,
        jobs: super::backup_wakes::JobNeeds,
        /// The guests of that host which each of these jobs covers.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        guests: super::backup_wakes::CoveredGuests,
        /// The jobs that write to a storage of that host.
        #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
        targets: BTreeSet<String>,
        /// For each job, the hosts whose guests in it all have a disk on that host.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        sources: super::backup_wakes::JobNeeds,
    },
    /// The host is in use, so its guests may differ from their last backup.
    UsedSinceBackup {
        host: HostName,
        /// Since when its sleep has waited for a guest, if that is the only use.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        wait: Option<Timestamp>,
    },
    /// More is known about the last run of a backup job.
    BackupJudged {
        job: String,
        result: Box<JobResult>,
    },
    /// A power-off by `spot` had no effect.
    #[serde(rename = "stop_failed")]
    PowerOffFailed {
        host: HostName,
        sentence: String,
    },
    /// A host that nothing needs stays on for now: the safety check refused its power-off, or it
    /// waited for too long. Guests that were stopped for it are started again.
    #[serde(rename = "sleep_declined")]
    PowerOffDeclined {
        host: HostName,
        #[serde(flatten)]
        declined: DeclinedPowerOff,
    },
    /// `spot` brings guests back that had left for a power-off, although nobody asked for them.
    DrainAbandoned {
        host: HostName,
        why: String,
    },
    /// The clock is not synchronised, or most other machines have another time.
    ClockStepped {
        /// How far it is ahead of the hosts; zero if they do not contradict it.
        seconds: i64,
        trusted_until: Option<Timestamp>,
    },
    ClockCorrected {
        correction: super::ClockCorrection,
    },
    ClockSettled,

    /// Another program uses the API token of `spot`.
    #[serde(rename = "stranger_seen")]
    OtherInstanceSeen {
        upid: String,
        what: String,
        /// The task began before this service started, so it may be one of `spot`'s own that a
        /// restored or empty journal lacks.
        #[serde(default, skip_serializing_if = "is_default")]
        before_start: bool,
    },

    // Hooks.
    /// Written before the hook runs. If no `HookEnded` follows, the service stopped while the hook
    /// ran.
    HookStarted {
        host: HostName,
        hook: String,
        point: HookPoint,
        /// For a hook of `before_off`: the hooks of `after_on` that the policy names to undo it.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        after_on: Vec<String>,
    },
    HookEnded {
        host: HostName,
        hook: String,
        /// Why it failed, with the end of its output.
        failure: Option<String>,
    },
    /// The hooks of `after_on` are to run: the host is ready, its power-off was `given_up`, or a
    /// user has asked to retry the failed ones.
    HooksDue {
        host: HostName,
        hooks: Vec<String>,
        given_up: bool,
    },

    // Operations.
    Begun {
        id: OperationId,
        purpose: Move,
        because: String,
    },
    Progress {
        id: OperationId,
        event: OperationEvent,
    },
    /// Written together with the intent to power off a member of a cluster. Machines and
    /// standalone hosts have none.
    QuorumChecked {
        id: OperationId,
        host: HostName,
        quorum: QuorumCheck,
    },

    // Blocks and refusals; reported once, when they change.
    #[serde(rename = "held")]
    Blocked {
        code: BlockCode,
        host: Option<HostName>,
        guest: Option<Vmid>,
        sentence: String,
        /// Reported again, because it has been blocked for this long.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        for_seconds: Option<u64>,
    },
    #[serde(rename = "hold_lifted")]
    BlockLifted {
        code: BlockCode,
        host: Option<HostName>,
        guest: Option<Vmid>,
        /// As last reported, if that is known.
        #[serde(default, skip_serializing_if = "String::is_empty")]
        sentence: String,
    },
    Refused {
        request: Request,
        clause: BlockCode,
        sentence: String,
        /// Its remedy, and its end if that is known.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        advice: Option<(Text, Option<Timestamp>)>,
    },
    /// A problem has lasted long enough to be reported to the owner.
    ProblemRaised {
        code: BlockCode,
        host: Option<HostName>,
        guest: Option<Vmid>,
        severity: Severity,
        /// The policy names it under `accept`.
        #[serde(default, skip_serializing_if = "is_default")]
        accepted: bool,
        sentence: String,
    },

    // Policies.
    /// Another policy is in force from now on.
    #[serde(rename = "policy_taken")]
    PolicyApplied {
        commit: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        author: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        subject: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        committed: Option<Timestamp>,
        /// The commit previously in force is no longer part of its branch.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        rewritten: bool,
        /// The changes, one sentence each; empty if no policy was in force before.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        changes: Vec<String>,
    },
    PolicyRefused {
        sentence: String,
    },
    /// The source of policies has not answered for a while; the policy in force stays.
    PoliciesUnreached {
        sentence: String,
    },
    /// The source answers again.
    PoliciesReached,
    /// The running service took up a changed `spot.yaml`.
    ConfigReloaded {
        /// The keys that have changed.
        changes: Vec<String>,
    },

    /// An entry of a kind that is no longer written. Only the history reads it.
    Note {
        who: String,
        sentence: String,
        /// The history shows it only among the details.
        is_step: bool,
    },
}

/// A run that the hook script of another guest began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScriptRun {
    /// The guest was due to come back with its host anyway, and still is.
    DueBack,
    /// The guest stays off once `spot` has stopped it for its host.
    Unrequested,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Entry {
    /// The lease that this entry grants, if it is written `at` that time.
    pub fn lease(&self, at: Timestamp) -> Option<Lease> {
        let Entry::LeaseOrPause {
            until,
            because,
            by,
            guest,
            origin,
            alone,
            tag,
            restored_since,
            ..
        } = self.clone()
        else {
            return None;
        };

        let since = restored_since.unwrap_or(at);
        Some(Lease { by, origin, since, until, because, guest, alone, tag })
    }

    /// The number of the command that this entry records.
    #[expect(clippy::wildcard_enum_match_arm, reason = "no other command can be undone")]
    pub fn command(&self) -> Option<CommandNumber> {
        match self {
            Entry::LeaseOrPause { tag, .. } => tag.command,
            Entry::LeaseBooked { lease, .. } => lease.tag.command,
            Entry::OffBooked { booking, .. } => booking.command,
            Entry::DrainRequested { command, .. } => *command,
            _others => None,
        }
    }
}
