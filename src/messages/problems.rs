//! The definition of each block and problem: whether and when the owner is told, whether monitors
//! raise an alarm, and what must be seen before it is over.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::BlockCode;

pub const AT_ONCE: Duration = Duration::ZERO;
/// A shorter loss of quorum is normal: corosync needs this long to form a new ring.
const NEW_RING_WITHIN: Duration = Duration::from_secs(30);
/// A command that is undone within this time causes no notification.
pub const UNDONE_WITHIN: Duration = Duration::from_mins(1);
/// A fault that needs the owner is sent when further turns have shown it too.
const CONFIRMATION_DELAY: Duration = Duration::from_mins(1);
/// The reboot of a standalone host or a QDevice looks like its loss, so it has this long to return.
pub const REBOOT_GRACE: Duration = Duration::from_mins(5);
/// A fault that may pass by itself, as with a reboot, is sent if it has not by then.
pub const TRANSIENT_FAULT_GRACE: Duration = Duration::from_mins(10);
/// A guest that should run has waited this long before the owner is told.
const GUEST_WAITS_FOR: Duration = Duration::from_mins(30);
/// The forecast of a missed backup changes with the voters, so it must stand for a while.
const FORECAST_STANDS_FOR: Duration = Duration::from_hours(1);
/// A host that should be off is reported after this time on.
pub const WASTES_POWER_FOR: Duration = Duration::from_hours(6);
/// The last policy stays in force, so its source may be away for long.
const POLICY_UNREACHED_FOR: Duration = Duration::from_hours(6);
/// Any other block is worth a remark after this time.
const MINOR_BLOCK_LASTS: Duration = Duration::from_hours(24);

impl BlockCode {
    /// Everything that follows from this code alone.
    pub fn definition(&self) -> Definition {
        use AlertKind::*;
        use BlockCode::*;
        use Fault::*;
        use Flag::*;
        use Proof::*;

        match self {
            // The quorum.
            NoQuorum => urgent(Quorum, NEW_RING_WITHIN).fault(Always),
            RescueImpossible | RescueReported => urgent(Quorum, AT_ONCE).fault(Always),
            DeviceSilent => warning(Quorum, REBOOT_GRACE).fault(Always),
            HaNoSpareVote => warning(Quorum, TRANSIENT_FAULT_GRACE).with(&[ListedAtOnce]),
            Rescue => warning(Quorum, NEW_RING_WITHIN).until(VotesSuffice),
            VotesInDisorder => {
                warning(Quorum, TRANSIENT_FAULT_GRACE).fault(OnceRaised).with(&[StopsAllPowerOffs])
            }
            WatchdogReset => warning(Quorum, AT_ONCE).until(QuietWeek),

            // Hosts.
            ConfigRose | PlugOff => urgent(Hosts, AT_ONCE).fault(Always),
            HostLost => urgent(Hosts, CONFIRMATION_DELAY).until(HostBack).fault(Always),
            OutageHeld => urgent(Hosts, CONFIRMATION_DELAY),
            CephTrouble => warning(Hosts, AT_ONCE),
            CephUnread => warning(Service, REBOOT_GRACE).with(&[FullDelay]),
            CertificateEnds | ScrubOverdue => warning(Hosts, CONFIRMATION_DELAY),
            DrainedLong => warning(Hosts, AT_ONCE).with(&[LoggedOnce]),
            HookFailed => {
                warning(Hosts, CONFIRMATION_DELAY).until(HostSeen).fault(Always).with(&[KeepsOn])
            }
            HostNotReady => warning(Hosts, AT_ONCE).until(HostReady).with(&[FullDelay]),
            HoursLost => warning(Hosts, AT_ONCE).with(&[Event]),
            LeaseSuspended => warning(Hosts, AT_ONCE),
            LowAbsent | NotReady | Outside => {
                warning(Hosts, TRANSIENT_FAULT_GRACE).until(HostReady).fault(Always)
            }
            NoSender => warning(Hosts, TRANSIENT_FAULT_GRACE).with(&[KeepsOn, FullDelay]),
            NotSent => warning(Hosts, CONFIRMATION_DELAY).until(HostReady).fault(Always),
            RebootLoop => warning(Hosts, AT_ONCE).until(HostSeen),
            RebootStuck => warning(Hosts, AT_ONCE).until(HostReady).fault(Always),
            SleepUndone => warning(Hosts, AT_ONCE).until(QuietWeek).with(&[KeepsOn, Lasting]),
            SlowStop => warning(Hosts, TRANSIENT_FAULT_GRACE).until(HostOff).fault(Always),
            StaysOn => warning(Hosts, WASTES_POWER_FOR).until(HostOff),
            StaysOnDaily => warning(Hosts, AT_ONCE).until(QuietWeek),
            StopFailing => warning(Hosts, AT_ONCE).until(HostOff).fault(Always).with(&[Retried]),
            WakeFailing => warning(Hosts, AT_ONCE).until(HostReady).fault(Always).with(&[Retried]),
            ZfsSuspended => warning(Hosts, AT_ONCE).with(&[KeepsOn]),
            ShutByHand => remark(Hosts, TRANSIENT_FAULT_GRACE).until(HostSeen).with(&[IntendedOff]),

            // Guests.
            GuestLeftPaused => urgent(Guests, AT_ONCE).until(GuestRuns).fault(Always),
            DoorAddressWrong | GuestRunsOn => warning(Guests, CONFIRMATION_DELAY),
            DoorAddressTaken => warning(Guests, CONFIRMATION_DELAY).until(DoorListens),
            DoorUnused | HostFenced => warning(Guests, AT_ONCE).until(QuietWeek),
            GuestWaits => warning(Guests, GUEST_WAITS_FOR).until(GuestRuns),
            NeededNotReady => warning(Guests, AT_ONCE).until(GuestRuns),
            NeedsCircle | NeedsUnknown => warning(Guests, TRANSIENT_FAULT_GRACE),
            RunsWithout => warning(Guests, TRANSIENT_FAULT_GRACE).until(HostSeen),
            StartedInDrain => warning(Guests, AT_ONCE).until(DrainEnded),
            DoorInVain => remark(Guests, AT_ONCE),
            GuestOff => remark(Guests, TRANSIENT_FAULT_GRACE).until(GuestRuns),

            // Policies.
            PolicyRefused => warning(Policies, CONFIRMATION_DELAY).fault(Always).with(&[Local]),
            PolicyUnreached => warning(Policies, POLICY_UNREACHED_FOR).with(&[Local]),
            StorageLost => warning(Policies, TRANSIENT_FAULT_GRACE).until(HostSeen),
            NeedsMismatch => remark(Policies, TRANSIENT_FAULT_GRACE).until(HostSeen),
            NoBackupJob | TrafficUncounted => remark(Policies, TRANSIENT_FAULT_GRACE),

            // The service itself, and backups.
            AnotherSpot => urgent(Service, AT_ONCE).fault(Always).with(&[BlocksAll]),
            Trouble => urgent(Service, CONFIRMATION_DELAY).fault(Always).with(&[Local]),
            BackupFailed | BackupLost => warning(Service, AT_ONCE),
            BackupHeldOff => warning(Service, TRANSIENT_FAULT_GRACE).with(&[Event, Forecast]),
            // The same VM is hibernated again every night, which must not warn every night.
            BackupHibernated | BackupStopsGuest => {
                warning(Service, TRANSIENT_FAULT_GRACE).until(QuietWeek).with(&[FullDelay])
            }
            BackupStuck => warning(Service, AT_ONCE),
            BackupWake => warning(Hosts, CONFIRMATION_DELAY),
            BackupMissed => warning(Service, FORECAST_STANDS_FOR),
            BackupsUnseen => warning(Service, TRANSIENT_FAULT_GRACE).with(&[FullDelay]),
            ClockUnsure | PoolHidden => {
                warning(Service, TRANSIENT_FAULT_GRACE).fault(Always).with(&[BlocksAll])
            }
            DoorNotPermitted | DoorUnusable => {
                warning(Service, TRANSIENT_FAULT_GRACE).until(DoorListens)
            }
            DoorWithoutTarget | KnockDeaf | NoPrices => warning(Service, TRANSIENT_FAULT_GRACE),
            NoUrl => {
                warning(Service, TRANSIENT_FAULT_GRACE).fault(Always).with(&[StopsAllPowerOffs])
            }
            ChannelFailing => warning(Service, AT_ONCE).with(&[Local]),
            ServiceCrashing => warning(Service, AT_ONCE).fault(Always).with(&[Local]),
            DeadManFailing => warning(Service, TRANSIENT_FAULT_GRACE).with(&[Local, FullDelay]),
            MqttLoginRefused => warning(Service, AT_ONCE).with(&[Local]),
            // The broker may run in a guest that sleeps.
            MqttUnreachable => remark(Service, TRANSIENT_FAULT_GRACE).with(&[Local, FullDelay]),
            NotListening => warning(Service, TRANSIENT_FAULT_GRACE).with(&[Local]),
            RightMissing => warning(Service, TRANSIENT_FAULT_GRACE).fault(WhenArmed),
            SignalUnread => warning(Service, TRANSIENT_FAULT_GRACE).with(&[LoggedOnce]),
            TokenExpires => warning(Service, CONFIRMATION_DELAY),
            Unseen => warning(Service, TRANSIENT_FAULT_GRACE)
                .fault(OnceRaised)
                .with(&[BlocksAll, LoggedOnce]),
            SignalAsleep => remark(Service, MINOR_BLOCK_LASTS),

            // News that is only sent.
            CameBack | FoundOn => warning(Hosts, AT_ONCE).with(&[Event, OnlySent]),
            GoesOff => warning(Hosts, AT_ONCE).with(&[Event, OnlySent, Forecast]),
            LeaseEnded => warning(Hosts, UNDONE_WITHIN).with(&[Event, OnlySent]),
            PolicyTaken => remark(Policies, AT_ONCE).with(&[Event, OnlySent]),
            PowerCut => remark(Hosts, AT_ONCE).with(&[Event, OnlySent]),

            // Blocks that matter only if they last.
            Unproven => warning(Holds, WASTES_POWER_FOR).until(CardWorks).with(&[KeepsOn, Use]),
            BackupRunning | ServesBackups => MINOR.with(&[KeepsOn, AwaitsTask, ExcusesSleep]),
            ReplicationRunning | TaskRunning => MINOR.with(&[KeepsOn, AwaitsTask]),
            BackupSoon => MINOR.with(&[KeepsOn, IntendedWait, ExcusesSleep]),
            BusyWhile => MINOR.with(&[KeepsOn, Use, IntendedWait]),
            ServesGuests => MINOR.with(&[KeepsOn, Use, IntendedWait, ServesOthers]),
            Ceph => MINOR.with(&[KeepsOn, ExcusesSleep]),
            Ha | Unread => MINOR.with(&[KeepsOn]),
            Door | Evidence | FrozenUnknown | GuestCannotCome | GuestLocked | KnockUnread
            | Maintenance | NoOff | Obstacle | PoolExchange | PowerOffsAnHour | UnknownHost
            | Unwatched | WayUnknown => MINOR,
            GuestInUse => MINOR.with(&[IntendedWait]),
            GuestNeeded => MINOR.with(&[KeepsOn, Use, Need, Lasting, IntendedWait, ServesOthers]),
            GuestStays => MINOR.with(&[KeepsOn, Use, Lasting]),
            StorageMounted => MINOR.with(&[KeepsOn, Lasting, ServesOthers]),
            NeverTogether => MINOR.with(&[Limit]),
            NoMac => MINOR.with(&[Lasting]),
            OffOnBattery | StartsADay => MINOR.with(&[IntendedOff]),
            RestInVain => MINOR.with(&[KeepsOn, Retried]),
            ServesQnetd => MINOR.with(&[KeepsOn, Lasting, IntendedOn]),
            SpotStay => MINOR.with(&[KeepsOn, Use, Lasting, IntendedOn]),
            StillNeeded => MINOR.with(&[Need]),
            VotesShort => MINOR.with(&[KeepsOn, Use, Lasting, IntendedWait, ExcusesSleep]),

            // These end by themselves or are intended. `HostMissing` is sent as `HostLost`.
            Busy => SILENT.with(&[KeepsOn]),
            GuestCopy | HostFrozen | HostMissing | OffWhileEmptied => SILENT,
            MinOff | NotSilentYet | Quiet => SILENT.with(&[IntendedOff]),
            MinOn => SILENT.with(&[IntendedWait, ExcusesSleep]),
            CephRecovery | ZfsScan => SILENT.with(&[KeepsOn, IntendedWait, ExcusesSleep]),

            // A refusal of the safety check, or a code from another version of `spot`.
            Other(_) => MINOR,
        }
    }

    /// What `of` must name in an `accept` of this problem.
    pub fn subject(&self) -> Subject {
        use BlockCode::*;

        match self {
            AnotherSpot | ClockUnsure | DeadManFailing | KnockDeaf | NeverTogether | NoQuorum
            | PolicyRefused | PolicyUnreached | PoolHidden | ServiceCrashing | Trouble | Unseen => {
                Subject::Cluster
            }
            MqttLoginRefused | MqttUnreachable | PolicyTaken | PowerCut => Subject::Cluster,
            CameBack | FoundOn | GoesOff | LeaseEnded => Subject::HostOrGuest,
            BackupFailed | BackupHeldOff | BackupLost | BackupMissed | BackupSoon
            | ChannelFailing | Door | DoorAddressTaken | DoorAddressWrong | DoorInVain
            | DoorNotPermitted | DoorUnusable | DoorUnused | DoorWithoutTarget | FrozenUnknown
            | NeedsMismatch | NoBackupJob | NoUrl | ServesBackups | StorageLost | UnknownHost => {
                Subject::AnyName
            }
            BackupHibernated | BackupStopsGuest => Subject::AnyName,
            CephRecovery | CephTrouble | CephUnread => Subject::HostOrGuest,
            BackupWake | NoSender | ZfsSuspended | BackupStuck | StartedInDrain | RebootLoop => {
                Subject::HostOrGuest
            }
            BackupsUnseen | DeviceSilent | HaNoSpareVote | NeedsCircle | NoPrices
            | NotListening | RescueImpossible | RightMissing | TokenExpires | VotesInDisorder
            | Other(_) => Subject::Varies,
            BackupRunning | Busy | BusyWhile | Ceph | CertificateEnds | ConfigRose
            | DrainedLong | Evidence | GuestCannotCome | GuestCopy | GuestInUse
            | GuestLeftPaused | GuestLocked | GuestNeeded | GuestOff | GuestRunsOn | GuestStays
            | GuestWaits | Ha | HookFailed | HostFenced | HostFrozen | HostLost | HostMissing
            | HostNotReady | HoursLost | KnockUnread | LeaseSuspended | LowAbsent | Maintenance
            | MinOff | MinOn | NeededNotReady | NeedsUnknown | NoMac | NoOff | NotReady
            | NotSent | NotSilentYet | Obstacle | OffOnBattery | OffWhileEmptied | OutageHeld
            | Outside | PoolExchange | PowerOffsAnHour | Quiet | RebootStuck
            | ReplicationRunning | Rescue | RescueReported | RestInVain | RunsWithout
            | ScrubOverdue | ServesGuests | ServesQnetd | ShutByHand | SignalAsleep
            | SignalUnread | SleepUndone | SlowStop | PlugOff | SpotStay | StartsADay | StaysOn
            | StaysOnDaily | StillNeeded | StopFailing | StorageMounted | TaskRunning
            | TrafficUncounted | Unproven | Unread | Unwatched | VotesShort | WakeFailing
            | WatchdogReset | WayUnknown | ZfsScan => Subject::HostOrGuest,
        }
    }

    pub fn has(&self, flag: Flag) -> bool {
        self.definition().flags.contains(&flag)
    }

    /// The codes that the status can show, and that a policy can accept.
    pub fn shown() -> impl Iterator<Item = &'static BlockCode> {
        BlockCode::KNOWN.iter().filter(|code| !code.has(Flag::OnlySent))
    }

    pub fn is_event(&self) -> bool {
        self.has(Flag::Event)
    }

    pub fn keeps_on(&self) -> bool {
        self.has(Flag::KeepsOn)
    }

    pub fn blocks_all(&self) -> bool {
        self.has(Flag::BlocksAll)
    }

    pub fn stops_all_power_offs(&self) -> bool {
        self.has(Flag::StopsAllPowerOffs)
    }

    pub fn is_limit(&self) -> bool {
        self.has(Flag::Limit)
    }

    /// Whether it names a backup that a host misses by being off. Nothing waits for it.
    pub fn is_missed_backup(&self) -> bool {
        matches!(self, BlockCode::BackupMissed | BlockCode::BackupHeldOff)
    }

    pub fn is_need(&self) -> bool {
        self.has(Flag::Need)
    }

    pub fn tried_again(&self) -> bool {
        self.has(Flag::Retried)
    }

    /// Whether the time of such a block is that of the next try, as after a failure or a refusal of
    /// the safety check. Nobody knows when it ends.
    pub fn is_retried(&self) -> bool {
        self.tried_again() || matches!(self, BlockCode::Evidence | BlockCode::Other(_))
    }

    pub fn serves_others(&self) -> bool {
        self.has(Flag::ServesOthers)
    }

    pub fn is_lasting(&self) -> bool {
        self.has(Flag::Lasting)
    }

    pub fn is_reported_once(&self) -> bool {
        self.has(Flag::LoggedOnce)
    }
}

/// How a block or problem is treated.
#[derive(Clone, Copy, Debug)]
pub struct Definition {
    /// `None` if it never becomes a problem.
    pub alert: Option<AlertRule>,
    pub fault: Fault,
    pub proof: Proof,
    flags: &'static [Flag],
}

/// How the owner is told of a problem.
#[derive(Clone, Copy, Debug)]
pub struct AlertRule {
    pub kind: AlertKind,
    pub severity: Severity,
    /// The problem is raised once it has lasted for this long.
    pub after: Duration,
}

const SILENT: Definition =
    Definition { alert: None, fault: Fault::Never, proof: Proof::NotFound, flags: &[] };
const MINOR: Definition = remark(AlertKind::Holds, MINOR_BLOCK_LASTS);

const fn remark(kind: AlertKind, after: Duration) -> Definition {
    Definition { alert: Some(AlertRule { kind, severity: Severity::Remark, after }), ..SILENT }
}

const fn warning(kind: AlertKind, after: Duration) -> Definition {
    Definition { alert: Some(AlertRule { kind, severity: Severity::Warning, after }), ..SILENT }
}

const fn urgent(kind: AlertKind, after: Duration) -> Definition {
    Definition { alert: Some(AlertRule { kind, severity: Severity::Urgent, after }), ..SILENT }
}

impl Definition {
    fn until(self, proof: Proof) -> Definition {
        Definition { proof, ..self }
    }

    fn fault(self, fault: Fault) -> Definition {
        Definition { fault, ..self }
    }

    fn with(self, flags: &'static [Flag]) -> Definition {
        Definition { flags, ..self }
    }
}

/// The kind of an alert, as named in `only:`.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum AlertKind {
    /// Quorum lost, or a host woken to restore it.
    Quorum,
    /// Lost hosts, failed wakes and shutdowns, a host that would be removed from the cluster.
    Hosts,
    /// Guests that wait to be started again or migrated.
    Guests,
    /// Refused policies, and the changes of a commit.
    Policies,
    /// Faults of the service itself: its disk, clock or rights, or a second `spot`.
    Service,
    /// What has been blocked for a day.
    Holds,
}

/// How soon a person should react.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum Severity {
    /// When there is time.
    Remark,
    /// Today.
    Warning,
    /// Now.
    Urgent,
}

impl Severity {
    pub fn word(self) -> &'static str {
        match self {
            Severity::Remark => "remark",
            Severity::Warning => "warning",
            Severity::Urgent => "urgent",
        }
    }
}

/// What a problem is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// The whole cluster, or `spot` itself.
    Cluster,
    /// A host of the policy, or a guest.
    HostOrGuest,
    /// Also something that the policy need not know, such as a door or a backup job.
    AnyName,
    /// It has a subject only at times.
    Varies,
}

/// When `/ok` answers 503 because of a problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    Never,
    Always,
    /// Only after its delay, because a single missing answer is no fault.
    OnceRaised,
    /// Not in a dry run, which may have a read-only token.
    WhenArmed,
}

/// What must be seen before a problem is over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Proof {
    /// Every complete observation would show the problem.
    NotFound,
    /// Only an observation of its host would.
    HostSeen,
    HostBack,
    HostReady,
    HostOff,
    /// Its host is off, or the guest that kept it on no longer would.
    GuestMayLeave,
    WakeProven,
    CardWorks,
    VotesSuffice,
    GuestRuns,
    DoorListens,
    DrainEnded,
    QuietWeek,
}

impl Proof {
    pub fn awaits_sleep(self) -> bool {
        matches!(self, Proof::HostOff | Proof::GuestMayLeave)
    }
}

/// A property of a block or problem on which a decision depends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Flag {
    /// It keeps a host on, which costs its owner money.
    KeepsOn,
    /// The guests of its host may change while it lasts, so they need another backup.
    Use,
    /// It concerns the whole cluster; hosts have no blocks of their own then.
    BlocksAll,
    /// No host at all can be powered off, whichever one it names.
    StopsAllPowerOffs,
    /// It names a limit of the cluster, and nothing that waits or has gone wrong.
    Limit,
    /// A guest goes on running because others need it, which is what the policy asks for.
    Need,
    /// Its host stays on because other hosts or their guests use it.
    ServesOthers,
    /// It follows a failure, and its `until` is the time of the next try.
    Retried,
    /// It does not end by waiting while nothing is in progress.
    Lasting,
    /// It is logged only once, because its sentence changes although the cause is the same.
    LoggedOnce,
    /// What was missed stays missed, so it is sent once and never declared over.
    Event,
    /// The event appears in no status, only in a notification.
    OnlySent,
    /// The event is still to come, so it is not sent once it is no longer expected.
    Forecast,
    /// It lies in the service, so it can end while the cluster cannot be observed.
    Local,
    /// It follows from the configuration, so only its notification waits for the delay.
    ListedAtOnce,
    /// It is normal while hosts boot, so it is never raised early along with other problems.
    FullDelay,
    /// The owner wants a sleep to wait for it, so that time does not count as wasted.
    IntendedWait,
    /// The same, unless the task that it waits for hangs.
    AwaitsTask,
    /// The owner has chosen it or the cluster needs it, so no sleep counts as missed because of it.
    ExcusesSleep,
    /// The owner has chosen that the host does not sleep.
    IntendedOn,
    /// A person or the policy keeps the host off although it has a reason to be on.
    IntendedOff,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_block_has_a_definition_of_its_own() {
        let undefined: Vec<_> = crate::BLOCKED
            .iter()
            .filter_map(|(name, ..)| name.split('/').next())
            .filter(|name| matches!(BlockCode::from(*name), BlockCode::Other(_)))
            .collect();

        assert_eq!(undefined, [""; 0], "add these to `BlockCode`");
    }
}
