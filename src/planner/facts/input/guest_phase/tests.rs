//! The states that PVE shows alike, and what tells them apart.

use jiff::Timestamp;
use spot_model::{Moment, ObservedHost, TaskStarter};

use super::*;
use crate::facts::GuestPhase::*;
use crate::ledger::{GuestState, LastGuestEvent};

const VM: Vmid = Vmid(130);

fn seconds_ago(seconds: u64) -> Timestamp {
    "2026-11-23T20:00:00Z".parse::<Timestamp>().unwrap() - Duration::from_secs(seconds)
}

/// A VM on host2.
struct Case {
    guest: ObservedGuest,
    record: GuestRecord,
    seen: Observation,
}

fn vm(status: &str, uptime_seconds: u64) -> Case {
    let mut seen = Observation::blank(Moment { civil: seconds_ago(0), monotonic: Duration::ZERO });
    seen.hosts.insert("host2".into(), ObservedHost::plain("host2", Some(true)));

    let mut guest = ObservedGuest::plain(GuestKind::Vm, "host2".into(), RunState::parse(status));
    guest.uptime_seconds = Some(uptime_seconds);
    Case { guest, record: GuestRecord::default(), seen }
}

impl Case {
    fn locked(mut self, lock: &str) -> Case {
        self.guest.lock = Some(lock.into());
        self
    }

    fn recorded(mut self, what: GuestState) -> Case {
        self.record.last =
            Some(LastGuestEvent { at: seconds_ago(9_000), host: "host2".into(), what });
        self
    }

    fn hibernated(self) -> Case {
        self.recorded(GuestState::Stopped { how: StopCause::Hibernated, beside: [].into() })
    }

    /// Adds a successful task that `began` and `ended` this many seconds ago.
    fn after(mut self, kind: TaskKind, began: u64, ended: u64) -> Case {
        self.seen.tasks.push(ObservedTask {
            upid: format!("UPID:{began}"),
            host: "host2".into(),
            starter: TaskStarter::System,
            kind,
            guest: Some(VM),
            ha: false,
            label: String::new(),
            started: seconds_ago(began),
            exit_status: Some("OK".into()),
            ended_at: Some(seconds_ago(ended)),
        });
        self
    }

    fn phase(&self) -> GuestPhase {
        GuestPhase::of(VM, &self.guest, &self.record, &self.seen)
    }
}

#[test]
fn a_stopped_vm_stays_stopped_during_its_backup_and_until_the_next_report() {
    assert_eq!(vm("prelaunch", 600).locked("backup").phase(), StoppedInBackup);

    let unlocked = || vm("prelaunch", 600).after(TaskKind::Backup, 610, 8);
    assert_eq!(unlocked().phase(), StoppedInBackup);
    assert_eq!(unlocked().hibernated().phase(), StoppedInBackup);
}

#[test]
fn a_vm_that_may_be_running_in_its_backup_never_counts_as_stopped() {
    let in_backup = |status| vm(status, 600).locked("backup");

    assert_eq!(in_backup("running").phase(), Unconfirmed);
    assert_eq!(in_backup("paused").phase(), PausedByTask);
    assert_eq!(in_backup("running").recorded(GuestState::Runs).phase(), Running);
    assert_eq!(in_backup("prelaunch").recorded(GuestState::Runs).phase(), PausedByTask);
}

#[test]
fn a_resume_has_failed_two_minutes_after_its_task() {
    let loading = || vm("prelaunch", 600).hibernated();

    assert_eq!(loading().locked("suspended").phase(), Resuming);
    assert_eq!(loading().after(TaskKind::Start, 601, 119).phase(), Resuming);
    assert_eq!(loading().after(TaskKind::Start, 601, 120).phase(), ResumeFailed);
    assert_eq!(loading().after(TaskKind::Backup, 60, 5).phase(), ResumeFailed);
}

#[test]
fn only_a_vm_that_was_hibernated_can_fail_to_resume() {
    assert_eq!(vm("prelaunch", 600).phase(), Halted);
    assert_eq!(vm("prelaunch", 600).after(TaskKind::Hibernate, 900, 890).phase(), ResumeFailed);
}

#[test]
fn a_pause_right_after_a_migration_is_only_an_old_report() {
    assert_eq!(vm("paused", 14).after(TaskKind::Migrate, 28, 1).phase(), PausedByTask);
    assert_eq!(vm("paused", 74).after(TaskKind::Migrate, 88, 61).phase(), Paused);
}

#[test]
fn a_guest_may_be_listed_as_stopped_for_seconds_after_its_start() {
    let until = |case: Case| start_unreported_until(VM, &case.record, &case.seen);
    let stopped = || vm("stopped", 0).hibernated();

    let just_started = stopped().after(TaskKind::Start, 4, 2);
    assert_eq!(until(just_started), Some(seconds_ago(2) + REPORTED_WITHIN));
    assert_eq!(until(stopped().after(TaskKind::Start, 20_000, 19_990)), None);
    assert_eq!(until(stopped()), None);
}
