//! What `spot` remembers: events as [`Entry`]s, and the state they result in, the [`Ledger`].
//!
//! The journal on disk is a sequence of entries. The ledger is their fold, and `spot` remembers
//! nothing else, so that "since", "already reported" and the last start or stop of every host and
//! guest survive a restart. An entry is a fact in the past tense with its own time. `detect` judges
//! what happened and makes the entries.
//!
//! **Does not know:** that a disk exists, what time it is, what the policies say.

mod apply;
pub mod backup_results;
pub mod backup_wakes;
pub mod backups;
mod ceph;
mod claims;
mod clock_correction;
mod conditions;
mod crashes;
mod declined;
mod door_clients;
mod doors;
mod durations;
mod effect;
mod ended_wakes;
mod energy;
mod entry;
mod entry_builders;
mod evictions;
mod failure;
mod going_off;
mod guest;
mod harm;
mod hooks;
mod host;
mod inventory;
pub mod known_tasks;
pub mod learned;
mod lease;
mod links;
mod maintenance;
mod moved_requests;
mod not_moved;
mod off_booking;
mod off_times;
mod on_cause;
mod on_periods;
mod out_of_reach;
mod pause;
mod plugs;
mod power_cuts;
mod qdevice;
mod sentences;
mod storages;
#[cfg(test)]
mod tests;
mod undo_log;
pub mod upkeep;
mod uses;
mod voters;
mod wake_card;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;
use std::time::Duration;

pub use backups::{Backups, RunningBackup};
pub use ceph::{CephChange, CephRecord, CephRescue, CephSymptom, CephTrouble};
pub use claims::LeaseTally;
pub use clock_correction::ClockCorrection;
pub use conditions::{ConditionRecord, Conditions};
pub use declined::DeclinedPowerOff;
pub use door_clients::{ClientsOfDoor, DoorClients, WakesInVain};
pub use doors::DoorsInUse;
pub use durations::{
    HA_FOLLOW_TIMEOUT, LATE_STOP_WITHIN, NOTICE_BEFORE_SLEEP, POWER_OFF_WAITS_AT_MOST,
    QUICK_RESTART, RESTART_WITHIN, SAVING_LASTS, SHORT_STAY, SHORTEST_SLEEP,
    STARTALL_BEGINS_WITHIN, WAKE_EXPLAINS_BOOT_FOR, WINDOW_COUNTS_AS_OPEN,
};
pub use effect::Effect;
pub use energy::{EnergyAmount, EnergyUse, MonthlyEnergy};
pub use entry::{BootCause, Entry, LeaveCause, Postponement, ScriptRun, StopCause, Wants};
pub use evictions::Evictions;
pub use failure::{AttemptKind, Failure};
pub use guest::{
    EarlierRun, GuestRecord, GuestState, Home, LastGuestEvent, RunOrigin, StopRequest,
};
pub use harm::{Circumstances, Harm};
pub use hooks::{AFTER_ON_TRIES, HookRecord};
pub use host::{
    DrainCommand, EndedLease, HoldRecord, HostHold, HostRecord, OffRecord, Presence, WayAttempt,
};
pub use inventory::{Inventory, ListedGuest, ListedStorage};
use jiff::Timestamp;
pub use learned::{ExpectedWake, LastMigration};
pub use lease::{
    BOOKING_BEGINS, BY_HAND, CommandNumber, CommandTag, Lease, LeaseOrigin, job_holder,
};
pub use links::{HourLink, HourLinks};
pub use maintenance::MaintenanceRun;
pub use not_moved::NotMoved;
pub use off_booking::OffBooking;
pub use off_times::OffTimes;
pub use on_cause::{OnCause, OnKind};
pub use out_of_reach::{BeforeLoss, SavedRun};
pub use pause::{Pause, PausedBy};
pub use plugs::{CutPlug, CutPlugs};
pub use power_cuts::PowerCuts;
pub use qdevice::{CountQDevice, QDevice};
use serde::{Deserialize, Serialize};
use spot_messages::{BlockCode, Text};
use spot_model::operation::{InFlight, Operation, OperationId, RequestId};
use spot_model::request::{Move, Request};
use spot_model::{CowArc, HostName, Hours, Vmid};
pub use storages::{Experience, Server, ServerRecord, ServerRecords, StartNeeds};
pub use undo_log::{Replaced, UndoLog};
pub use uses::{Confirmation, ConfirmedLevel, IdleLevel, LastUse, Uses};
pub use voters::Voters;

/// The number of measured durations kept per host and kind.
pub const SAMPLES: usize = 20;

/// Votes according to corosync.conf. They are used only for planning and display.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VoteCount {
    pub expected: u32,
    pub present: u32,
    pub needed: u32,
}

/// The key of a reported block.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BlockKey {
    pub code: BlockCode,
    pub host: Option<HostName>,
    pub guest: Option<Vmid>,
}

impl BlockKey {
    /// The key under which a refusal of `request` is reported.
    pub fn of(code: BlockCode, request: &Request) -> BlockKey {
        BlockKey { code, host: Some(request.hosts()[0].clone()), guest: request.guest() }
    }
}

/// Since when something has been blocked, and when and how it was last reported.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BlockRecord {
    pub since: Timestamp,
    #[serde(rename = "told")]
    pub reported_at: Timestamp,
    pub sentence: String,
    /// Whether the block is a refusal of the safety check.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refused: bool,
    /// The remedy of a refusal, and its end if that is known.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<(Text, Option<Timestamp>)>,
}

/// The origin of the policy in force.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PolicyRecord {
    pub author: Option<String>,
    pub subject: Option<String>,
    pub committed: Option<Timestamp>,
    /// When the policy came into force.
    pub taken: Timestamp,
    /// What the policy changed when it came into force, one sentence each.
    #[serde(default)]
    pub changes: Vec<String>,
}

/// The state that all entries result in.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Ledger {
    /// Time of the newest entry.
    pub noted_at: Option<Timestamp>,
    pub hosts: BTreeMap<HostName, HostRecord>,
    #[serde(with = "pairs")]
    pub guests: CowArc<BTreeMap<Vmid, GuestRecord>>,
    /// What ran on each lost host, which may only be out of reach.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub before_loss: BTreeMap<HostName, BeforeLoss>,
    /// Hosts with a test wake in progress, and since when.
    #[serde(rename = "proving")]
    pub test_wakes: BTreeMap<HostName, Timestamp>,
    /// When the power last returned after an outage.
    pub power_back: Option<Timestamp>,
    /// When that outage began.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub power_cuts: Option<PowerCuts>,
    /// The leases as the safety check counts them, independently of the hosts' records.
    pub claims: LeaseTally,
    pub in_use: DoorsInUse,
    #[serde(default, skip_serializing_if = "DoorClients::is_empty")]
    pub door_clients: DoorClients,
    pub conditions: Conditions,
    #[serde(skip_serializing_if = "CephRecord::is_empty")]
    pub ceph: CephRecord,
    #[serde(skip_serializing_if = "Uses::is_empty")]
    pub uses: Uses,
    #[serde(skip_serializing_if = "CutPlugs::is_empty")]
    #[serde(rename = "cut_sockets")]
    pub cut_plugs: CutPlugs,
    #[serde(skip_serializing_if = "HourLinks::is_empty")]
    pub links: HourLinks,
    #[serde(skip_serializing_if = "Evictions::is_empty")]
    pub evictions: Evictions,
    /// The hours chosen for policies with `cheapest:`, those of the last week included.
    pub hours: Vec<Hours>,
    /// Open operations, and ended ones that still have requests in flight.
    #[serde(with = "pairs")]
    #[serde(rename = "undertakings")]
    pub operations: CowArc<BTreeMap<OperationId, Operation>>,
    #[serde(rename = "last_undertaking")]
    pub last_operation: OperationId,
    pub last_request: RequestId,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub last_command: Option<CommandNumber>,
    pub config_version: Option<u64>,
    /// When config_version last changed; `None` if never since the journal began.
    pub config_changed: Option<Timestamp>,
    /// Configured votes by host, with the config_version they were read at.
    pub votes: Option<(u64, BTreeMap<HostName, u32>)>,
    /// `None` until the cluster has been asked for its QDevice.
    pub device: Option<QDevice>,
    /// When the QDevice was last seen to stop voting.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub device_failed: Option<Timestamp>,
    /// Whether a majority is always quorate, with no option of corosync.conf that changes this.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plain_majority: Option<bool>,
    #[serde(skip_serializing_if = "Voters::is_empty")]
    pub voters: Voters,
    pub backups: Backups,
    /// Only of the guests that need anything.
    #[serde(with = "pairs", skip_serializing_if = "BTreeMap::is_empty")]
    pub start_needs: CowArc<BTreeMap<Vmid, StartNeeds>>,
    #[serde(skip_serializing_if = "ServerRecords::is_empty")]
    pub servers: ServerRecords,
    /// The guests and storages of a standalone host. No other host can list them while it is off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub inventory: Option<Inventory>,
    /// Kept because PVE forgets it 5 minutes after their host went off.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub templates: BTreeSet<Vmid>,
    /// Tasks that belong to `spot`, or were reported as another `spot`'s.
    pub tasks: known_tasks::KnownTasks,
    /// When another `spot` was last seen using the same API token, and what it did.
    #[serde(rename = "stranger")]
    pub other_instance: Option<(Timestamp, String)>,
    /// The same for a task from before the start of the service, which may have been its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_task: Option<(Timestamp, String)>,
    /// While the clock is in doubt: when it was last trusted.
    pub clock_stepped: Option<Timestamp>,
    /// Reported blocks that still apply.
    #[serde(with = "pairs")]
    pub blocked: CowArc<BTreeMap<BlockKey, BlockRecord>>,
    /// The beginning and the end of the last period in which the cluster could not be observed.
    pub was_unseen: Option<(Timestamp, Timestamp)>,
    /// The commit of the policy in force.
    pub policy: Option<String>,
    /// The author, subject and changes of that commit.
    pub policy_record: Option<PolicyRecord>,
    /// Why a newer policy was refused, as reported.
    pub policy_refused: Option<String>,
    /// Since when the source of policies has been reported as unreachable.
    pub policies_unreached: Option<Timestamp>,
    pub term: u64,
    /// When a service last started.
    pub started: Option<Timestamp>,
    /// The time of the last entry before `started`. The previous service ran at least until then.
    pub noted_before: Option<Timestamp>,
    /// When a service last started after more than a quick restart.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub back_from_absence: Option<Timestamp>,
    /// Whether a service is running: started, and not stopped since.
    pub watched: bool,
    /// How many runs had crashed when this one began.
    pub crashes: u32,
}

/// Maps with other keys than strings, stored as lists of pairs, because JSON allows only strings as
/// keys. Copies share them: the ledger is copied before every entry, and most entries change none.
mod pairs {
    use std::collections::BTreeMap;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};
    use spot_model::CowArc;

    pub fn serialize<K: Serialize, V: Serialize, S: Serializer>(
        map: &BTreeMap<K, V>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(map)
    }

    pub fn deserialize<'de, K, V, D>(deserializer: D) -> Result<CowArc<BTreeMap<K, V>>, D::Error>
    where
        K: Deserialize<'de> + Ord,
        V: Deserialize<'de>,
        D: Deserializer<'de>,
    {
        let pairs = Vec::<(K, V)>::deserialize(deserializer)?;
        Ok(pairs.into_iter().collect::<BTreeMap<K, V>>().into())
    }
}

static NEVER_SEEN_HOST: LazyLock<HostRecord> = LazyLock::new(HostRecord::default);
static NEVER_SEEN_GUEST: LazyLock<GuestRecord> = LazyLock::new(GuestRecord::default);

impl Ledger {
    /// What is remembered of a host; an empty record for one that was never seen.
    pub fn host(&self, host: &HostName) -> &HostRecord {
        self.hosts.get(host).unwrap_or(&NEVER_SEEN_HOST)
    }

    /// What is remembered of a guest; an empty record for one that was never seen.
    pub fn guest(&self, guest: Vmid) -> &GuestRecord {
        self.guests.get(&guest).unwrap_or(&NEVER_SEEN_GUEST)
    }

    /// When a guest last left each host because `spot` migrated or stopped it.
    pub fn last_left(&self) -> BTreeMap<HostName, Timestamp> {
        let mut last_left: BTreeMap<HostName, Timestamp> = BTreeMap::new();
        for record in self.guests.values() {
            let moved = record.placed.as_ref().map(|placed| (&placed.from, placed.at));
            let was_stopped = record.should_run() || record.is_off_after_request();
            let stopped =
                record.last.as_ref().filter(|_| was_stopped).map(|stop| (&stop.host, stop.at));
            for (host, at) in moved.into_iter().chain(stopped) {
                let latest = last_left.entry(host.clone()).or_insert(at);
                *latest = at.max(*latest);
            }
        }
        last_left
    }

    /// Hosts that a person has drained.
    pub fn drained(&self) -> impl Iterator<Item = &HostName> {
        self.hosts.iter().filter(|(_, record)| record.drained().is_some()).map(|(host, _)| host)
    }

    pub fn frozen(&self) -> impl Iterator<Item = &HostName> {
        self.hosts.iter().filter(|(_, record)| record.is_frozen()).map(|(host, _)| host)
    }

    /// The open operation with this purpose.
    pub fn operation(&self, purpose: &Move) -> Option<&Operation> {
        self.operations.values().find(|operation| operation.open() && operation.purpose == *purpose)
    }

    /// The open wake of `host`.
    pub fn waking(&self, host: &HostName) -> Option<&Operation> {
        self.operation(&Move::Wake(host.clone()))
    }

    /// Whether guests are leaving `host`.
    pub fn draining(&self, host: &HostName) -> bool {
        self.operation(&Move::Drain(host.clone())).is_some()
    }

    /// Every lease with its host, whether or not it still counts.
    pub fn leases(&self) -> impl Iterator<Item = (&HostName, &Lease)> {
        self.hosts
            .iter()
            .flat_map(|(host, record)| record.leases.iter().map(move |lease| (host, lease)))
    }

    pub fn door_lease(&self, door: &str) -> Option<(&HostName, &Lease)> {
        self.leases().find(|(_, lease)| lease.origin == LeaseOrigin::Door && lease.by == door)
    }

    /// When the policy in force came into force.
    pub fn policy_in_force_since(&self) -> Option<Timestamp> {
        self.policy_record.as_ref().map(|record| record.taken)
    }

    /// Whether a service has been running from `since` until now, apart from a quick restart. If
    /// not, the time since then includes time in which `spot` could neither observe nor act.
    pub fn is_watched_since(&self, since: Timestamp) -> bool {
        const NEGLIGIBLE_ABSENCE: Duration = Duration::from_mins(1);

        let was_quick_restart =
            |started| self.noted_before.is_some_and(|last| started <= last + NEGLIGIBLE_ABSENCE);
        self.started.is_none_or(|started| started <= since || was_quick_restart(started))
    }

    /// Since when the cluster could not be observed, if that is so now.
    pub fn unseen_since(&self) -> Option<Timestamp> {
        self.blocked
            .iter()
            .find(|(key, _)| key.code == BlockCode::Unseen)
            .map(|(_, block)| block.since)
    }

    /// The refusals of the safety check that have not been lifted.
    pub fn refused(&self) -> impl Iterator<Item = &BlockKey> {
        self.blocked.iter().filter(|(_, block)| block.refused).map(|(key, _)| key)
    }

    /// The last start or stop of a guest, unless it was before its host came up or before `spot`
    /// last moved the guest. `spot` moves a stopped guest only to start it, so a move counts like a
    /// boot.
    pub fn since_boot(&self, guest: Vmid) -> Option<&LastGuestEvent> {
        let record = self.guest(guest);
        let moved = record.placed.as_ref().map(|placed| placed.at);
        let last = record.last.as_ref()?;
        let host = self.host(&last.host);
        let counts_from = host.came_up.max(host.booted).max(moved);
        counts_from.is_none_or(|from| last.at >= from).then_some(last)
    }

    /// Every request in flight, including those of ended operations.
    pub fn in_flight(&self) -> impl Iterator<Item = (&Operation, RequestId, &InFlight)> {
        self.operations.values().flat_map(|operation| {
            operation.in_flight.iter().map(move |(id, sent)| (operation, *id, sent))
        })
    }

    /// Every request in flight, without the operation that it belongs to.
    pub fn requested(&self) -> impl Iterator<Item = &Request> {
        self.in_flight().map(|(_, _, sent)| &sent.request)
    }

    /// The votes of `members` as far as they are known for planning; the gate does not use them.
    pub fn vote_count(
        &self,
        members: &BTreeSet<HostName>,
        qdevice: CountQDevice,
    ) -> Option<VoteCount> {
        let (_, votes) = self.votes.as_ref()?;
        let device_votes = self.device.map_or(0, |device| device.votes);
        let counts_device =
            qdevice == CountQDevice::Always || self.device.is_some_and(|device| device.is_voting);

        let expected = votes.values().sum::<u32>() + device_votes;
        let member_votes: u32 =
            votes.iter().filter(|(host, _)| members.contains(*host)).map(|(_, votes)| votes).sum();
        let present = member_votes + if counts_device { device_votes } else { 0 };
        Some(VoteCount { expected, present, needed: expected / 2 + 1 })
    }

    /// Whether a request of `spot` for `guest` is in flight; then the guest's lock belongs to
    /// `spot` too.
    pub fn has_request_for(&self, guest: Vmid) -> bool {
        self.requested().any(|request| request.guest() == Some(guest))
    }

    /// Whether `spot` has asked this guest to stop, and waits for that.
    pub fn is_stopping(&self, guest: Vmid) -> bool {
        self.requested().any(|request| request.stops_guest() && request.guest() == Some(guest))
    }
}
