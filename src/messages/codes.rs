//! Codes on which decisions depend: the macro that defines them, and those of blocks and reasons.
//!
//! The JSON, the journal and the metrics have them as text. A code that no decision needs, or that
//! comes from another version of `spot`, is `Other` and keeps its text.

#[macro_export]
macro_rules! codes {
    ($(#[$about:meta])* $name:ident { $($code:ident $text:literal)* }) => {
        $(#[$about])*
        #[derive(Clone, Debug, PartialEq, Eq)]
        #[derive(serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
        #[serde(from = "String", into = "String")]
        #[schemars(extend("examples" = $name::KNOWN))]
        pub enum $name {
            $($code,)*
            /// In two boxes, so that it is no larger than the reference to a known code.
            Other(Box<Box<str>>),
        }

        impl $name {
            /// All but `Other`.
            pub const KNOWN: &[$name] = &[$($name::$code),*];

            pub fn as_str(&self) -> &str {
                match self {
                    $($name::$code => $text,)*
                    $name::Other(text) => text,
                }
            }
        }

        impl Default for $name {
            fn default() -> $name {
                $name::Other(Box::default())
            }
        }

        impl From<&str> for $name {
            fn from(text: &str) -> $name {
                match text {
                    $($text => $name::$code,)*
                    _ => $name::Other(Box::new(text.into())),
                }
            }
        }

        impl From<String> for $name {
            fn from(text: String) -> $name {
                text.as_str().into()
            }
        }

        impl From<$name> for String {
            fn from(code: $name) -> String {
                code.as_str().to_owned()
            }
        }

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str(self.as_str())
            }
        }

        impl Ord for $name {
            fn cmp(&self, other: &$name) -> std::cmp::Ordering {
                self.as_str().cmp(other.as_str())
            }
        }

        impl PartialOrd for $name {
            fn partial_cmp(&self, other: &$name) -> Option<std::cmp::Ordering> {
                Some(self.cmp(other))
            }
        }
    };
}

codes! {
    /// Why something is blocked, or what is wrong. [`BlockCode::definition`] says what follows.
    BlockCode {
        AnotherSpot "another_spot"
        BackupFailed "backup_failed"
        BackupHeldOff "backup_held_off"
        BackupHibernated "backup_hibernated"
        BackupLost "backup_lost"
        BackupMissed "backup_missed"
        BackupRunning "backup_running"
        BackupSoon "backup_soon"
        BackupStuck "backup_stuck"
        BackupStopsGuest "backup_stops_guest"
        BackupWake "backup_wake"
        BackupsUnseen "backups_unseen"
        Busy "busy"
        BusyWhile "busy_while"
        CameBack "came_back"
        Ceph "ceph"
        CephRecovery "ceph_recovery"
        CephTrouble "ceph_trouble"
        CephUnread "ceph_unread"
        CertificateEnds "certificate_ends"
        ChannelFailing "channel_failing"
        ClockUnsure "clock_unsure"
        ConfigRose "config_rose"
        DeadManFailing "dead_man_failing"
        DeviceSilent "device_silent"
        Door "door"
        DoorAddressTaken "door_address_taken"
        DoorAddressWrong "door_address_wrong"
        DoorInVain "door_in_vain"
        DoorNotPermitted "door_not_permitted"
        DoorUnusable "door_unusable"
        DoorUnused "door_unused"
        DoorWithoutTarget "door_without_target"
        DrainedLong "drained_long"
        Evidence "evidence"
        FoundOn "found_on"
        FrozenUnknown "frozen_unknown"
        GoesOff "goes_off"
        GuestCannotCome "guest_cannot_come"
        GuestCopy "guest_copy"
        GuestInUse "guest_in_use"
        GuestLeftPaused "guest_left_paused"
        GuestLocked "guest_locked"
        GuestNeeded "guest_needed"
        GuestOff "guest_off"
        GuestRunsOn "guest_runs_on"
        GuestStays "guest_stays"
        GuestWaits "guest_waits"
        Ha "ha"
        HaNoSpareVote "ha_no_spare_vote"
        HookFailed "hook_failed"
        HostFenced "host_fenced"
        HostFrozen "host_frozen"
        HostLost "host_lost"
        HostMissing "host_missing"
        HostNotReady "host_not_ready"
        HoursLost "hours_lost"
        KnockDeaf "knock_deaf"
        KnockUnread "knock_unread"
        LeaseEnded "lease_ended"
        LeaseSuspended "lease_suspended"
        LowAbsent "low_absent"
        Maintenance "maintenance"
        MinOff "min_off"
        MinOn "min_on"
        MqttLoginRefused "mqtt_login_refused"
        MqttUnreachable "mqtt_unreachable"
        NeededNotReady "needed_not_ready"
        NeedsCircle "needs_circle"
        NeedsMismatch "needs_mismatch"
        NeedsUnknown "needs_unknown"
        NeverTogether "never_together"
        NoBackupJob "no_backup_job"
        NoMac "no_mac"
        NoOff "no_off"
        NoPrices "no_prices"
        NoQuorum "no_quorum"
        NoSender "no_sender"
        NoUrl "no_url"
        NotListening "not_listening"
        NotReady "not_ready"
        NotSent "not_sent"
        NotSilentYet "not_silent_yet"
        Obstacle "obstacle"
        OffOnBattery "off_on_battery"
        OffWhileEmptied "off_while_emptied"
        OutageHeld "outage_held"
        Outside "outside"
        PolicyRefused "policy_refused"
        PolicyTaken "policy_taken"
        PolicyUnreached "policy_unreached"
        PoolExchange "pool_exchange"
        PoolHidden "pool_hidden"
        PowerCut "power_cut"
        PowerOffsAnHour "power_offs_an_hour"
        Quiet "quiet"
        RebootLoop "reboot_loop"
        RebootStuck "reboot_stuck"
        ReplicationRunning "replication_running"
        Rescue "rescue"
        RescueImpossible "rescue_impossible"
        RescueReported "rescue_told"
        RestInVain "rest_in_vain"
        RightMissing "right_missing"
        RunsWithout "runs_without"
        ScrubOverdue "scrub_overdue"
        ServesBackups "serves_backups"
        ServesGuests "serves_guests"
        ServesQnetd "serves_qnetd"
        ServiceCrashing "service_crashing"
        ShutByHand "shut_by_hand"
        SignalAsleep "signal_asleep"
        SignalUnread "signal_unread"
        SleepUndone "sleep_undone"
        SlowStop "slow_stop"
        PlugOff "socket_off"
        SpotStay "spot_stay"
        StartedInDrain "started_in_drain"
        StartsADay "starts_a_day"
        StaysOn "stays_on"
        StaysOnDaily "stays_on_daily"
        StillNeeded "still_needed"
        StopFailing "stop_failing"
        StorageLost "storage_lost"
        StorageMounted "storage_mounted"
        TaskRunning "task_running"
        TokenExpires "token_expires"
        TrafficUncounted "traffic_uncounted"
        Trouble "trouble"
        UnknownHost "unknown_host"
        Unproven "unproven"
        Unread "unread"
        Unseen "unseen"
        Unwatched "unwatched"
        VotesInDisorder "votes_in_disorder"
        VotesShort "votes_short"
        WakeFailing "wake_failing"
        WatchdogReset "watchdog_reset"
        WayUnknown "way_unknown"
        ZfsScan "zfs_scan"
        ZfsSuspended "zfs_suspended"
    }
}

codes! {
    /// Why a host is on, off or left alone: the rows of the table `reasons`.
    ReasonCode {
        Ahead "ahead"
        AlwaysOn "always_on"
        AtWork "at_work"
        ByHand "by_hand"
        CameBack "came_back"
        CephRescue "ceph_rescue"
        Door "door"
        Emptying "emptying"
        FoundOn "found_on"
        Frozen "frozen"
        GuestByHand "guest_by_hand"
        Idle "idle"
        Knock "knock"
        LeaseAwake "lease_awake"
        LeaseRest "lease_rest"
        BookedOff "booked_off"
        NeededGuest "needed_guest"
        NextVoter "next_voter"
        Nothing "nothing"
        Notice "notice"
        Pool "pool"
        Pressure "pressure"
        Proving "proving"
        Rescue "rescue"
        Rested "rested"
        ShutByHand "shut_by_hand"
        Signal "signal"
        Storage "storage"
        Unmanaged "unmanaged"
        Upkeep "upkeep"
        VotePassed "vote_passed"
        Votes "votes"
        Window "window"
    }
}

impl ReasonCode {
    /// Whether a host is on or off as intended. Every other reason means that something is wrong.
    pub fn ordinary(&self) -> bool {
        use ReasonCode::*;
        matches!(
            self,
            AlwaysOn
                | Window
                | Ahead
                | LeaseAwake
                | Door
                | Knock
                | AtWork
                | Signal
                | Rested
                | Pool
                | Pressure
                | NextVoter
                | VotePassed
                | Storage
                | NeededGuest
                | Idle
                | LeaseRest
                | BookedOff
                | Emptying
                | Frozen
                | Proving
                | Unmanaged
                | Upkeep
                | Nothing
        )
    }

    /// Whether it speaks for the host being off.
    pub fn keeps_off(&self) -> bool {
        use ReasonCode::*;
        matches!(self, LeaseRest | BookedOff | ShutByHand | Idle | Rested)
    }

    /// Whether the host stays on because somebody used it or asked for it, until a certain time.
    pub fn by_person(&self) -> bool {
        use ReasonCode::*;
        matches!(self, LeaseAwake | Knock | ByHand | FoundOn | CameBack | GuestByHand)
    }
}

codes! {
    /// Whether automatic requests are carried out.
    ModeCode { DryRun "rehearse" Act "act" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_code_keeps_its_text() {
        for text in ["unseen", "of_a_newer_spot"] {
            let json = format!("\"{text}\"");
            let code: BlockCode = serde_json::from_str(&json).unwrap();
            assert_eq!(code == BlockCode::Unseen, text == "unseen");
            assert_eq!(serde_json::to_string(&code).unwrap(), json);
        }
    }
}
