//! vzdump's task, which backs up the guests of one host one after the other.

use std::time::Duration;

use spot_model::{GuestKind, HostName, Vmid};

use super::{Caller, EXIT_OK, SHORT, Step, TaskAction, TaskId};
use crate::guests::GuestRunState;
use crate::interruptions::BackupMode;
use crate::world::World;

impl World {
    /// Continues with the next guest of a backup, or ends it.
    pub(super) fn next_backup(&mut self, id: TaskId) {
        let Some(TaskAction::Backup { mode, each, left }) =
            self.tasks.get(&id).map(|task| task.action.clone())
        else {
            return;
        };

        let mut left = left.into_iter();
        if let Some(finished) = self.tasks.get_mut(&id).and_then(|task| task.guest.take()) {
            self.unlock(finished, "backup");
        }
        let Some(next) = left.next() else {
            let has_failed = self.tasks[&id].has_backup_errors;
            return self.end_task(id, if has_failed { "job errors" } else { EXIT_OK });
        };

        let now = self.now;
        let takes = self.may_back_up(next, mode).and_then(|()| {
            self.interrupt_for_backup(id, next, mode, each)
                .ok_or_else(|| "it cannot be stopped".to_owned())
        });
        if let Some(guest) = self.guests.get_mut(&next).filter(|guest| guest.lock.is_none()) {
            guest.lock = Some("backup".into());
            // vzdump launches QEMU for a stopped VM, without a task of its own.
            if guest.kind == GuestKind::Vm && guest.run == GuestRunState::Stopped {
                guest.run = GuestRunState::Prelaunch;
                guest.runs_for_backup = true;
                guest.since = now;
            }
        }

        self.add_to_task_log(id, format!("INFO: Starting Backup of VM {next}"));
        if let Err(why) = &takes {
            self.add_to_task_log(id, format!("ERROR: Backup of VM {next} failed - {why}"));
            self.tally.backup_errors += u32::from(self.guests.contains_key(&next));
        }

        let task = self.tasks.get_mut(&id).expect("it runs");
        task.guest = Some(next);
        task.backed_up.push(next);
        task.has_backup_errors |= takes.is_err();
        task.action = TaskAction::Backup { mode, each, left: left.collect() };
        self.queue_task_step(id, takes.unwrap_or(SHORT), Step::Next);
    }

    /// vzdump cannot lock a guest that is locked already, such as a hibernated VM
    /// (`PVE/AbstractConfig.pm`). It would wait for another backup, so that lock does not count.
    /// It also needs the disks, and for a VM that it starts, all that the start needs.
    fn may_back_up(&self, vmid: Vmid, mode: BackupMode) -> Result<(), String> {
        let guest = self.guests.get(&vmid).ok_or_else(|| format!("unable to find VM '{vmid}'"))?;
        if let Some(lock) = guest.lock.as_deref().filter(|lock| *lock != "backup") {
            return Err(format!("VM is locked ({lock})"));
        }

        let is_started = guest.kind == GuestKind::Vm
            && (guest.run == GuestRunState::Stopped || mode == BackupMode::Stop);
        let error =
            if is_started { self.offline_for_start(guest) } else { self.offline_disk(guest) };
        error.map_or(Ok(()), Err)
    }

    /// Backs up several guests of one host, one at a time.
    pub(crate) fn back_up(
        &mut self,
        host: &HostName,
        guests: Vec<Vmid>,
        mode: BackupMode,
        each: Duration,
    ) {
        let id = self.begin_task(host, "vzdump", None, &Caller::root(), TaskAction::Nothing);
        let task = self.tasks.get_mut(&id).expect("just begun");
        if let [only_guest] = guests.as_slice() {
            task.subject = only_guest.to_string();
        }
        task.action = TaskAction::Backup { mode, each, left: guests };

        self.log_event(host.as_str(), "a backup began");
        self.queue_task_step(id, SHORT, Step::Next);
    }

    /// A backup that fails before it begins.
    pub(crate) fn backup_fails(&mut self, host: &HostName, why: &str) {
        let id = self.begin_task(host, "vzdump", None, &Caller::root(), TaskAction::Nothing);
        self.tally.backup_errors += 1;
        self.log_event(host.as_str(), format!("a backup failed: {why}"));
        self.queue_task_step(id, SHORT, Step::Fail(why.to_owned()));
    }
}
