//! What stops or pauses a running guest for a while and then lets it run again: a backup in mode
//! `stop` or `suspend`, a snapshot with memory, a rollback, a reboot, and the HA manager after a
//! crash.
//!
//! The order of locks, tasks and states is that of PVE 9.2 (`VZDump.pm`, `VZDump/QemuServer.pm`,
//! `VZDump/LXC.pm`, `AbstractConfig.pm`). Most of these stops and starts have no task of their own.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use spot_model::{GuestKind, Vmid};

use super::guests::{Guest, GuestRunState, HaRequested};
use super::task::{Caller, Step, TaskAction, TaskId};
use super::world::World;

/// The time between two steps that follow each other directly.
const MOMENT: Duration = Duration::from_secs(3);

/// What a backup does to a running guest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum BackupMode {
    #[default]
    Snapshot,
    Suspend,
    Stop,
}

/// One of the changes that a task makes to its guest while it runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum GuestChange {
    Lock(&'static str),
    Unlock(&'static str),
    Stop,
    Start,
    Pause,
    Resume,
    /// A task of root that changes nothing by itself.
    EmptyTask(&'static str),
    /// An ordinary start, as a task of root.
    StartTask,
}

impl World {
    /// Queues what the backup `task` does to a guest whose data takes `copying`, and returns how
    /// long the whole backup of that guest takes. `None` if it fails.
    pub(crate) fn interrupt_for_backup(
        &mut self,
        task: TaskId,
        vmid: Vmid,
        mode: BackupMode,
        copying: Duration,
    ) -> Option<Duration> {
        let Some(guest) = self.unlocked_running_guest(vmid) else { return Some(copying) };
        let shutdown = shutdown_time(guest);

        match (mode, guest.kind) {
            // PVE shows a frozen container as running.
            (BackupMode::Snapshot, _) | (BackupMode::Suspend, GuestKind::Ct) => Some(copying),
            (BackupMode::Suspend, GuestKind::Vm) => {
                self.change_guest(vmid, GuestChange::EmptyTask("qmpause"));
                self.change_guest(vmid, GuestChange::Pause);
                // Two calls, so that both delays count from now: the VM resumes after a moment,
                // but the task `qmresume` appears only when the data is copied.
                self.queue_changes(task, vmid, &[(MOMENT, GuestChange::Resume)]);
                self.queue_changes(task, vmid, &[(copying, GuestChange::EmptyTask("qmresume"))]);
                Some(copying + MOMENT)
            }
            // The backup fails, because the guest ignores the shutdown request.
            (BackupMode::Stop, _) if guest.deaf => None,
            // The backup fails, because PVE refuses to stop a guest that HA keeps running.
            (BackupMode::Stop, _) if guest.ha_wants(&guest.host) => None,
            // A VM runs again as soon as its backup has begun.
            (BackupMode::Stop, GuestKind::Vm) => {
                let subtask = self.begin_for(vmid, "qmshutdown");
                self.queue_changes(subtask, vmid, &[(shutdown, GuestChange::Stop)]);
                self.queue_task_step(subtask, shutdown, Step::Done);
                self.queue_changes(task, vmid, &[(shutdown + MOMENT, GuestChange::Start)]);
                Some(shutdown + MOMENT + copying)
            }
            (BackupMode::Stop, GuestKind::Ct) => {
                let changes = [
                    (shutdown, GuestChange::Stop),
                    (copying, GuestChange::Unlock("backup")),
                    (MOMENT, GuestChange::Start),
                ];
                Some(self.queue_changes(task, vmid, &changes))
            }
        }
    }

    /// A snapshot with memory, during which a VM is paused.
    pub(crate) fn snapshot(&mut self, vmid: Vmid, lasting: Duration) {
        let Some(guest) = self.unlocked_running_guest(vmid) else { return };
        let lock = (Duration::ZERO, GuestChange::Lock("snapshot"));
        let unlock = GuestChange::Unlock("snapshot");
        match guest.kind {
            GuestKind::Vm => {
                let pause = (Duration::ZERO, GuestChange::Pause);
                let changes = [lock, pause, (lasting, GuestChange::Resume), (MOMENT, unlock)];
                self.run_task_for(vmid, "qmsnapshot", &changes);
            }
            GuestKind::Ct => self.run_task_for(vmid, "vzsnapshot", &[lock, (lasting, unlock)]),
        }
    }

    /// A rollback stops its guest hard. The guest runs again if the snapshot has its memory, or the
    /// owner has asked for a start.
    pub(crate) fn roll_back(&mut self, vmid: Vmid, lasting: Duration, starts: bool) {
        let Some(guest) = self.unlocked_running_guest(vmid) else { return };
        let (kind, start) = match guest.kind {
            GuestKind::Vm => ("qmrollback", GuestChange::Start),
            GuestKind::Ct => ("vzrollback", GuestChange::StartTask),
        };

        let mut changes = vec![
            (Duration::ZERO, GuestChange::Stop),
            (MOMENT, GuestChange::Lock("rollback")),
            (lasting, GuestChange::Unlock("rollback")),
        ];
        if starts {
            changes.push((MOMENT, start));
        }
        self.run_task_for(vmid, kind, &changes);
    }

    /// A reboot through PVE, after which the guest is stopped for `lasting`. PVE starts a VM again
    /// with a task of root, whoever asked for the reboot.
    pub(crate) fn reboot_guest(&mut self, vmid: Vmid, lasting: Duration) {
        let Some(guest) = self.unlocked_running_guest(vmid) else { return };
        let (kind, start) = match guest.kind {
            GuestKind::Vm => ("qmreboot", GuestChange::StartTask),
            GuestKind::Ct => ("vzreboot", GuestChange::Start),
        };
        let changes = [(shutdown_time(guest), GuestChange::Stop), (lasting, start)];
        self.run_task_for(vmid, kind, &changes);
    }

    /// The process of a guest ends. If the HA manager has the guest, it starts it again.
    pub(crate) fn crash_guest(&mut self, vmid: Vmid) {
        let Some(guest) = self.unlocked_running_guest(vmid) else { return };
        let is_managed = guest.ha_wants(&guest.host);
        self.change_guest(vmid, GuestChange::Stop);
        if is_managed {
            self.ha_set_requested(vmid, HaRequested::Start);
        }
    }

    pub(crate) fn change_guest(&mut self, vmid: Vmid, change: GuestChange) {
        let now = self.now;
        let Some(guest) = self.guests.get_mut(&vmid) else { return };
        if !self.hosts[&guest.host].phase.api_answers() {
            return;
        }

        let host = guest.host.clone();
        let who = format!("{} {vmid}", guest.kind);
        match (change, guest.run) {
            (GuestChange::Lock(lock), _) => guest.lock = Some(lock.to_owned()),
            (GuestChange::Unlock(lock), _) => self.unlock(vmid, lock),
            (GuestChange::Stop, _) => {
                guest.run = GuestRunState::Stopped;
                self.log_event(who, format!("stopped on {host}"));
            }
            (GuestChange::Start, GuestRunState::Stopped) => {
                guest.run = GuestRunState::Running;
                guest.since = now;
                self.log_event(who, format!("was started again by PVE on {host}"));
            }
            (GuestChange::Pause, GuestRunState::Running) => guest.run = GuestRunState::Paused,
            (GuestChange::Resume, GuestRunState::Paused) => guest.run = GuestRunState::Running,
            (GuestChange::Start | GuestChange::Pause | GuestChange::Resume, _) => {}
            (GuestChange::EmptyTask(kind), _) => self.run_task_for(vmid, kind, &[]),
            (GuestChange::StartTask, _) => _ = self.start_guest_as(&host, vmid, &Caller::root()),
        }

        self.update_qdevice_server();
        self.membership_changed();
    }

    fn unlocked_running_guest(&self, vmid: Vmid) -> Option<&Guest> {
        let guest = self.guests.get(&vmid)?;
        let is_available = guest.lock.is_none() && self.hosts[&guest.host].phase.api_answers();
        (is_available && guest.run == GuestRunState::Running).then_some(guest)
    }

    /// Begins a task of root for a guest.
    fn begin_for(&mut self, vmid: Vmid, kind: &str) -> TaskId {
        let host = self.guests[&vmid].host.clone();
        self.begin_task(&host, kind, Some(vmid), &Caller::root(), TaskAction::Nothing)
    }

    /// Begins a task of root that makes these changes and then ends.
    fn run_task_for(&mut self, vmid: Vmid, kind: &str, changes: &[(Duration, GuestChange)]) {
        let task = self.begin_for(vmid, kind);
        let takes = self.queue_changes(task, vmid, changes);
        self.queue_task_step(task, takes, Step::Done);
    }

    /// Queues changes, and returns how long they take. The first delay counts from now, and each
    /// further one from the change before it.
    fn queue_changes(
        &mut self,
        task: TaskId,
        vmid: Vmid,
        changes: &[(Duration, GuestChange)],
    ) -> Duration {
        let mut after = Duration::ZERO;
        for (delay, change) in changes {
            after += *delay;
            self.queue_task_step(task, after, Step::Change(vmid, *change));
        }
        after
    }
}

fn shutdown_time(guest: &Guest) -> Duration {
    Duration::from_secs(guest.shutdown_seconds.into())
}
