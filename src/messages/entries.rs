//! The kinds of journal entries, as far as an interface selects entries by them.

use EntryKind::*;

use super::codes;

codes! {
    /// The name of a journal entry.
    EntryKind {
        BackupBegan "backup_began"
        BackupDefaultsSeen "backup_defaults_seen"
        BackupJobs "backup_jobs"
        BackupJudged "backup_judged"
        BackupOver "backup_over"
        Begun "begun"
        CephSeen "ceph_seen"
        ConfigVersion "config_version"
        DeviceSeen "device_seen"
        DoorQuiet "door_quiet"
        EmptyingAsked "emptying_asked"
        EmptyingReleased "emptying_released"
        Frozen "frozen"
        GuestBack "guest_back"
        GuestCards "guest_cards"
        GuestKnown "guest_known"
        GuestLeftAlone "guest_left_alone"
        GuestMoved "guest_moved"
        GuestMovedAway "guest_moved_away"
        GuestNotMoved "guest_not_moved"
        GuestParked "guest_parked"
        GuestStateStorage "guest_state_storage"
        GuestStopRequested "guest_stop_requested"
        HealthSeen "health_seen"
        Held "held"
        HoldLifted "hold_lifted"
        HooksDue "hooks_due"
        HostAnswered "host_answered"
        HostCame "host_came"
        HostEquipped "host_equipped"
        HostFenced "host_fenced"
        HostLeft "host_left"
        HostProcessor "host_processor"
        HostReady "host_ready"
        HostUp "host_up"
        InventorySeen "inventory_seen"
        LeaseEnded "lease_ended"
        LeaseGranted "lease_granted"
        MappingShared "mapping_shared"
        OnFor "on_for"
        PowerWasOut "power_was_out"
        PostponementEnded "postponement_ended"
        Progress "progress"
        QuorumChecked "quorum_checked"
        Refused "refused"
        ScheduleResumed "schedule_resumed"
        ShutdownEnded "shutdown_ended"
        SleepPostponed "sleep_postponed"
        Started "started"
        StopFailed "stop_failed"
        StoragesMissing "storages_missing"
        Stopped "stopped"
        Thawed "thawed"
        UseChanged "use_changed"
        VotesSeen "votes_seen"
        WakeCardSeen "wake_card_seen"
        WakeEstimated "wake_estimated"
        WakeFailed "wake_failed"
        StartupMeasured "startup_measured"
        WakeServed "wake_served"
    }
}

impl EntryKind {
    /// What matters to users: commands, hosts that go on and off, where guests run.
    pub const OUTCOMES: &[EntryKind] = &[
        LeaseGranted,
        EmptyingAsked,
        EmptyingReleased,
        Frozen,
        Thawed,
        PowerWasOut,
        HostReady,
        HostLeft,
        WakeFailed,
        HostFenced,
        GuestMoved,
        GuestMovedAway,
        GuestParked,
        GuestBack,
        GuestLeftAlone,
        BackupJudged,
        QuorumChecked,
        StopFailed,
        SleepPostponed,
        Held,
        Refused,
    ];

    /// What tells a user how far a command is. The service's own sentences say the rest.
    pub const OF_COMMANDS: &[EntryKind] = &[
        HostReady,
        GuestMoved,
        GuestMovedAway,
        GuestParked,
        GuestBack,
        GuestLeftAlone,
        QuorumChecked,
        StopFailed,
    ];

    /// What the timeline is computed from.
    pub const OF_TIMELINE: &[EntryKind] = &[
        BackupBegan,
        BackupOver,
        Begun,
        DoorQuiet,
        GuestBack,
        GuestMoved,
        GuestMovedAway,
        GuestParked,
        HostCame,
        HostLeft,
        HostReady,
        LeaseEnded,
        LeaseGranted,
        OnFor,
        Progress,
        Refused,
        Started,
        StopFailed,
        Stopped,
        WakeFailed,
    ];

    pub const OF_BACKUPS: &[EntryKind] = &[BackupBegan, BackupOver];
}
