//! The tasks that start, stop and hibernate a guest: what makes them fail, and their effect.

use std::time::Duration;

use spot_model::{GuestKind, HostName, Vmid};

use super::{SHORT, STARTS, Step, TaskId};
use crate::guests::{Guest, GuestRunState};
use crate::world::World;

/// LXC gives up the start of a container after this time, and then needs a moment to clean up.
const LXC_GIVES_UP: Duration = Duration::from_secs(4);
const LXC_CLEANS_UP: Duration = Duration::from_secs(2);

impl World {
    /// Queues the success or the failure of a start.
    pub(super) fn begin_start(&mut self, id: TaskId, vmid: Vmid) {
        let guest = &self.guests[&vmid];
        if matches!(guest.run, GuestRunState::Running | GuestRunState::Prelaunch)
            && guest.lock.is_none()
        {
            let error = format!("{} {vmid} already running", guest.kind_in_capitals());
            return self.queue_task_step(id, SHORT, Step::Fail(error));
        }

        if let Some(error) = self.start_error(guest) {
            if guest.kind == GuestKind::Vm {
                return self.queue_task_step(id, SHORT, Step::Fail(error));
            }
            let cleaned_up_at = self.now + LXC_GIVES_UP + LXC_CLEANS_UP;
            self.guest_mut(vmid).seems_to_run_until = Some(cleaned_up_at);
            return self.queue_task_step(id, LXC_GIVES_UP, Step::Fail(error));
        }

        match self.start_obstacle(guest) {
            Some(error) => self.queue_task_step(id, SHORT, Step::Fail(error)),
            None => self.queue_task_step(id, STARTS, Step::Done),
        }
    }

    /// PVE's error if a storage, a PCI device or a lock keeps a guest from starting right now.
    fn start_obstacle(&self, guest: &Guest) -> Option<String> {
        if let Some(error) = self.offline_for_start(guest) {
            return Some(error);
        }

        if let Some(error) = self.device_in_use(guest.vmid) {
            return Some(error);
        }

        // A lock does not keep a guest from resuming.
        let resumes = guest.hibernated || guest.run != GuestRunState::Stopped;
        if resumes { None } else { guest.lock_error() }
    }

    pub(super) fn complete_start(&mut self, vmid: Vmid, host: &HostName) {
        let guest = self.guests.get_mut(&vmid).expect("the caller has looked the guest up");
        guest.run = GuestRunState::Running;
        guest.qemu = self.hosts[&guest.host].qemu;
        guest.went_with_host = false;
        guest.runs_for_backup = false;
        guest.since = self.now;
        guest.pid = guest.pid.wrapping_add(17);
        let was_hibernated = std::mem::take(&mut guest.hibernated);
        if was_hibernated {
            guest.lock = None;
        }

        let who = guest.log_name();
        let what = if !was_hibernated {
            "started on"
        } else if std::mem::take(&mut guest.has_damaged_state) {
            // PVE removes the state and ends the task with OK anyway.
            guest.run = GuestRunState::Prelaunch;
            "could not load its saved state on"
        } else {
            "resumed from disk on"
        };
        self.log_event(who, format!("{what} {host}"));
        self.update_qdevice_server();
        self.membership_changed();
    }

    /// Queues the end of a shutdown: in time, by force after the timeout, or as a failure.
    pub(super) fn begin_shutdown(
        &mut self,
        id: TaskId,
        vmid: Vmid,
        force: bool,
        timeout: Duration,
    ) {
        let guest = &self.guests[&vmid];
        let shutdown_takes = Duration::from_secs(u64::from(guest.shutdown_seconds));
        if guest.responds_to_shutdown() && shutdown_takes <= timeout {
            return self.queue_task_step(id, shutdown_takes, Step::Done);
        }
        if force {
            self.add_to_task_log(id, "VM still running - terminating now with SIGTERM");
            return self.queue_task_step(id, timeout + SHORT, Step::Done);
        }

        let text = match guest.kind {
            GuestKind::Vm => "VM quit/powerdown failed - got timeout".to_owned(),
            GuestKind::Ct => {
                let seconds = timeout.as_secs();
                format!(
                    "command 'lxc-stop -n {vmid} --nokill --timeout {seconds}' failed: exit code 1"
                )
            }
        };
        let stops_later = guest.responds_to_shutdown();
        self.queue_task_step(id, timeout, Step::Fail(text));
        if stops_later {
            self.queue_task_step(id, shutdown_takes, Step::LateOff);
        }
    }

    /// Stops a guest that follows a shutdown request only after the task has given up.
    pub(super) fn shut_down_late(&mut self, id: TaskId) {
        let task = &self.tasks[&id];
        let vmid = task.guest;
        let host = task.host.clone();
        let requested_at = task.started;

        // A guest that was restarted since then has not received the request.
        if let Some(guest) = vmid.and_then(|vmid| self.guests.get_mut(&vmid))
            && guest.host == host
            && guest.run == GuestRunState::Running
            && guest.since <= requested_at
        {
            guest.run = GuestRunState::Stopped;
            let who = guest.log_name();
            self.log_event(who, "shut down after all");
            self.flapping.new_reason();
        }
    }

    pub(super) fn complete_stop(&mut self, vmid: Vmid, host: &HostName) {
        let guest = self.guest_mut(vmid);
        if guest.run != GuestRunState::Stopped {
            guest.run = GuestRunState::Stopped;
            let who = guest.log_name();
            self.log_event(who, format!("shut down on {host}"));
        }
        self.update_qdevice_server();
        self.membership_changed();
    }

    pub(super) fn complete_hibernation(&mut self, vmid: Vmid, host: &HostName) {
        let guest = self.guest_mut(vmid);
        guest.run = GuestRunState::Stopped;
        guest.hibernated = true;
        guest.lock = Some("suspended".into());

        let who = guest.log_name();
        self.tally.hibernations += 1;
        self.log_event(who, format!("hibernated on {host}"));
    }
}
