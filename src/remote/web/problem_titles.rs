//! The short title of each problem. Its sentence, with the cause, stands below it.

use spot_messages::BlockCode;
use spot_planner::status::{Problem, escaped};

use super::page::PageContext;

pub(super) fn title(ctx: &PageContext<'_>, problem: &Problem) -> String {
    let host = problem.host.as_ref().map_or("A host".to_owned(), |host| escaped(host.as_str()));
    let guest = problem.guest.map_or("A guest".to_owned(), |guest| ctx.title(&ctx.guest(guest)));
    match title_of(&problem.code) {
        Title::OfHost(predicate) => format!("{host} {predicate}"),
        Title::OfGuest(predicate) => format!("{guest} {predicate}"),
        Title::Whole(title) => title.to_owned(),
    }
}

enum Title {
    /// What follows the name of the host.
    OfHost(&'static str),
    /// What follows the name of the guest.
    OfGuest(&'static str),
    Whole(&'static str),
}

fn title_of(code: &BlockCode) -> Title {
    use BlockCode::*;
    use Title::*;
    match code {
        NoQuorum => Whole("The cluster has lost its quorum"),
        Rescue | RescueImpossible | RescueReported => Whole("The cluster is short of votes"),
        DeviceSilent => Whole("The QDevice is not voting"),
        HaNoSpareVote => Whole("HA has no spare vote"),
        VotesInDisorder => Whole("The votes are inconsistent"),
        WatchdogReset => OfHost("was reset by its watchdog"),

        ConfigRose => OfHost("may be unable to rejoin"),
        PlugOff => OfHost("has no mains power"),
        HostLost | HostMissing => OfHost("is lost"),
        OutageHeld => OfHost("stays on during the outage"),
        CertificateEnds => OfHost("needs a new certificate"),
        ScrubOverdue => OfHost("is overdue for a scrub"),
        ZfsSuspended => OfHost("has a suspended ZFS pool"),
        CephTrouble => OfHost("is needed by Ceph"),
        CephUnread => Whole("spot cannot watch Ceph"),
        DrainedLong => OfHost("is still drained"),
        HookFailed => OfHost("has a failed hook"),
        HostNotReady | NotReady => OfHost("is not ready"),
        HoursLost => OfHost("missed some of its hours"),
        LeaseSuspended => OfHost("is off although it was requested"),
        LowAbsent => OfHost("should always be on"),
        Outside => OfHost("is outside the cluster"),
        NoSender | NotSent => OfHost("cannot be woken"),
        WakeFailing => OfHost("did not wake"),
        RebootLoop => OfHost("keeps rebooting"),
        RebootStuck => OfHost("did not come back"),
        SlowStop | StopFailing => OfHost("did not power off"),
        StaysOn | StaysOnDaily | SleepUndone => OfHost("stays on too long"),
        ShutByHand => OfHost("was shut down manually"),
        HostFenced => OfHost("was fenced"),
        Unproven => OfHost("needs a test wake"),

        GuestLeftPaused => OfGuest("is paused"),
        GuestWaits | GuestOff | GuestCannotCome => OfGuest("is not running as it should"),
        GuestRunsOn => OfGuest("is still running"),
        StartedInDrain => OfGuest("was started on a drained host"),
        NeededNotReady | RunsWithout => Whole("A guest lacks something it needs"),
        NeedsCircle | NeedsUnknown | NeedsMismatch => Whole("A guest's needs are unclear"),
        DoorUnused | DoorInVain => Whole("Connections wake a guest that nobody uses"),
        DoorAddressWrong | DoorAddressTaken | DoorNotPermitted | DoorUnusable
        | DoorWithoutTarget => Whole("Wake on connection does not work"),

        PolicyRefused => Whole("The policy has an error"),
        PolicyUnreached => Whole("The policy cannot be fetched"),
        StorageLost => Whole("A storage failed after a stop"),
        NoBackupJob | TrafficUncounted | UnknownHost => Whole("The policy does not match PVE"),

        BackupFailed | BackupLost => Whole("A backup failed"),
        BackupHeldOff | BackupMissed => Whole("A backup will be missed"),
        BackupHibernated => OfGuest("gets no backup while hibernated"),
        BackupStuck => Whole("A backup seems to hang"),
        BackupStopsGuest => OfGuest("will be shut down by a backup"),
        BackupWake => OfHost("will be woken for a backup"),
        BackupsUnseen => Whole("spot cannot see the backups"),
        AnotherSpot => Whole("A second spot is running"),
        Trouble => Whole("spot is not switching any hosts"),
        ClockUnsure => Whole("The clock may be wrong"),
        PoolHidden | RightMissing => Whole("The API token lacks a permission"),
        TokenExpires => Whole("The API token expires soon"),
        KnockDeaf | NotListening => Whole("spot cannot listen on a port"),
        NoPrices => Whole("Prices are missing"),
        NoUrl => Whole("spot.yaml lacks a host's address"),
        ChannelFailing => Whole("Notifications are not delivered"),
        DeadManFailing => Whole("The monitor cannot be reached"),
        MqttLoginRefused => Whole("The MQTT broker refuses spot's login"),
        MqttUnreachable => Whole("The MQTT broker cannot be reached"),
        ServiceCrashing => Whole("spot keeps crashing"),
        SignalUnread | SignalAsleep => Whole("A signal cannot be read"),
        Unseen => Whole("spot gets no data from PVE"),

        _ if code.is_limit() => Whole("This cluster has a limit"),
        _ if code.keeps_on() => OfHost("stays on"),
        _ => Whole("An action is blocked"),
    }
}
