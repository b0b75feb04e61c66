//! What a guest is doing. The plan, the status and the monitors all take the answer from here.
//!
//! PVE's status alone does not tell. `prelaunch` is a stopped VM in its backup, a VM that is loading
//! its saved state, or one that has failed to. `paused` is also a step of a snapshot or a migration.
//! And a guest is listed as running for minutes after its host has gone.
//!
//! Whether a guest may be using its host is another question, which `RunState::may_run` answers for
//! the safety check and for the end of a drain.

#[cfg(test)]
mod tests;

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{
    GuestKind, Observation, ObservedGuest, ObservedTask, REPORTED_WITHIN, RunState, TaskKind, Vmid,
};

use crate::ledger::{GuestRecord, Ledger, StopCause};

/// A VM that is still in `prelaunch` this long after its resume has lost its saved state.
const RESUMES_WITHIN: Duration = Duration::from_mins(2);
/// PVE's report may show what a task did to its guest for this long after the task has ended.
const TASK_SHOWN_FOR: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuestPhase {
    Running,
    /// A VM has suspended itself to its memory.
    Suspended,
    /// A VM is paused until somebody resumes it.
    Paused,
    /// A snapshot, a backup or a migration has paused a running VM, and will resume it.
    PausedByTask,
    /// PVE has stopped a running guest, and will start it again (`detect/interruptions.rs`).
    Restarting,
    /// A hibernated VM has been started, and does not run yet.
    Resuming,
    /// A hibernated VM could not load its saved state. It runs again only after a hard stop.
    ResumeFailed,
    /// QEMU has halted a VM, as after an I/O error. PVE neither migrates it nor shuts it down.
    Halted,
    /// It is shut down or hibernated.
    Stopped,
    /// A VM is stopped, but PVE runs a QEMU process for it to back up its disks.
    StoppedInBackup,
    /// A VM is listed as running during its backup, but was not seen to start. The list of its host
    /// shows a stopped VM in that way too.
    Unconfirmed,
    /// Its host is on, and has not reported it.
    Unreported,
    /// Its host is off, lost or not observed, so PVE's report is outdated or missing.
    OutOfReach,
}

impl GuestPhase {
    pub fn of(
        vmid: Vmid,
        guest: &ObservedGuest,
        record: &GuestRecord,
        seen: &Observation,
    ) -> GuestPhase {
        Evidence { vmid, guest, record, seen }.phase()
    }

    /// `None` if PVE does not list the guest.
    pub fn find(vmid: Vmid, seen: &Observation, ledger: &Ledger) -> Option<GuestPhase> {
        Some(GuestPhase::of(vmid, seen.guests.get(&vmid)?, ledger.guest(vmid), seen))
    }

    /// Whether it is known to be running, so that it can serve its users.
    pub fn is_running(self) -> bool {
        self == GuestPhase::Running
    }

    /// Whether it is known to be stopped, and stays so unless somebody starts it.
    pub fn is_stopped(self) -> bool {
        matches!(self, GuestPhase::Stopped | GuestPhase::StoppedInBackup)
    }

    /// Whether its host is on, and it is not known to be stopped. It need not be working.
    pub fn may_be_up(self) -> bool {
        !self.is_stopped() && self != GuestPhase::OutOfReach
    }

    /// Whether PVE can neither migrate it nor shut it down until its owner acts.
    pub fn is_stuck(self) -> bool {
        matches!(self, GuestPhase::ResumeFailed | GuestPhase::Halted)
    }

    /// Whether it is started, but does not run again until its owner acts.
    pub fn needs_owner(self) -> bool {
        self.is_stuck() || self == GuestPhase::Paused
    }
}

/// Whether the last stop of a VM was a hibernation, so that its start since then is a resume. The
/// ledger has the hibernations by `spot`; only a task shows one by somebody else.
pub fn was_hibernated(vmid: Vmid, record: &GuestRecord, seen: &Observation) -> bool {
    let last_stop = seen
        .tasks
        .iter()
        .filter(|task| task.guest == Some(vmid) && task.succeeded() == Some(true))
        .filter(|task| matches!(task.kind, TaskKind::Stop | TaskKind::Hibernate))
        .max_by_key(|task| task.started);

    match last_stop {
        Some(task) => task.kind == TaskKind::Hibernate,
        None => record.is_resumed || matches!(record.stopped(), Some((_, StopCause::Hibernated))),
    }
}

/// Until when PVE may list a guest as stopped although a task has started it since it stopped.
pub fn start_unreported_until(
    vmid: Vmid,
    record: &GuestRecord,
    seen: &Observation,
) -> Option<Timestamp> {
    let start = seen.start_of(vmid, record.last_event_at())?;
    let ended = start.ended_at?;
    start.succeeded()?.then(|| ended + REPORTED_WITHIN)
}

/// What the phase of one guest is derived from.
struct Evidence<'a> {
    vmid: Vmid,
    guest: &'a ObservedGuest,
    record: &'a GuestRecord,
    seen: &'a Observation,
}

impl Evidence<'_> {
    fn phase(&self) -> GuestPhase {
        let guest = self.guest;
        let status = &guest.status;
        if *status != RunState::Stopped && !self.seen.is_member(&guest.host) {
            return GuestPhase::OutOfReach;
        }

        match status {
            RunState::Stopped => GuestPhase::Stopped,
            RunState::Unknown => GuestPhase::Unreported,
            RunState::Running if self.may_run_only_for_backup() => GuestPhase::Unconfirmed,
            RunState::Running => GuestPhase::Running,
            RunState::Other(_) if status.is_interrupted() => GuestPhase::Restarting,
            RunState::Other(_) if status.is_suspended() => GuestPhase::Suspended,
            RunState::Other(_) if status.is_prelaunch() => self.phase_in_prelaunch(),
            RunState::Other(_) if self.is_worked_on() => GuestPhase::PausedByTask,
            RunState::Other(_) if guest.kind == GuestKind::Vm && status.moves_live() => {
                GuestPhase::Paused
            }
            RunState::Other(_) => GuestPhase::Halted,
        }
    }

    fn may_run_only_for_backup(&self) -> bool {
        self.guest.kind == GuestKind::Vm
            && self.guest.locked_by_backup()
            && self.record.runs().is_none()
    }

    fn phase_in_prelaunch(&self) -> GuestPhase {
        let is_launched_by_backup = self.is_launched_by_backup();
        if !is_launched_by_backup && was_hibernated(self.vmid, self.record, self.seen) {
            return if self.is_resume_overdue() {
                GuestPhase::ResumeFailed
            } else {
                GuestPhase::Resuming
            };
        }

        let is_in_backup = is_launched_by_backup || self.guest.locked_by_backup();
        if is_in_backup && self.record.runs().is_none() {
            GuestPhase::StoppedInBackup
        } else if is_in_backup || self.is_worked_on() {
            GuestPhase::PausedByTask
        } else {
            GuestPhase::Halted
        }
    }

    /// Whether the VM's process began during a backup, and without a start task. The lock is not
    /// enough to tell, because PVE releases it about ten seconds before it reports the VM stopped.
    fn is_launched_by_backup(&self) -> bool {
        let now = self.seen.at.civil;
        let launched = self.guest.up_since(now).unwrap_or(now);

        let has_start_task =
            self.seen.start_of(self.vmid, Some(launched - TASK_SHOWN_FOR)).is_some();
        let has_backup = self.current_tasks().any(|task| {
            task.host == self.guest.host
                && task.may_back_up(self.vmid)
                && task.started <= launched + REPORTED_WITHIN
        });
        has_backup && !has_start_task
    }

    /// PVE keeps the lock of the hibernation while it loads the state, however long that takes. A
    /// backup can lock the VM only afterwards.
    fn is_resume_overdue(&self) -> bool {
        if self.guest.lock.is_some() && !self.guest.locked_by_backup() {
            return false;
        }

        let now = self.seen.at.civil;
        let start_ended =
            self.seen.start_of(self.vmid, None).map(|task| task.ended_at.unwrap_or(now));
        let resumed = start_ended.max(self.guest.up_since(now));
        resumed.is_some_and(|resumed| now >= resumed + RESUMES_WITHIN)
    }

    /// Whether a task has locked the guest, or has just released it.
    fn is_worked_on(&self) -> bool {
        self.guest.lock.is_some()
            || self.current_tasks().any(|task| {
                task.guest == Some(self.vmid)
                    && task.kind != TaskKind::Console
                    && task.succeeded() == Some(true)
            })
    }

    /// The tasks that run, or whose end PVE's report may not show yet.
    fn current_tasks(&self) -> impl Iterator<Item = &ObservedTask> {
        let now = self.seen.at.civil;
        self.seen
            .tasks
            .iter()
            .filter(move |task| task.ended_at.is_none_or(|ended| now < ended + TASK_SHOWN_FOR))
    }
}
