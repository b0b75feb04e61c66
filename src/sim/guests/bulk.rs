//! What the boot and the shutdown of a host do to its guests: PVE's startall and stopall.

use std::time::Duration;

use spot_model::{GuestKind, HostName, Vmid};

use super::{Guest, GuestRunState};
use crate::task::{Caller, Step, TaskAction, TaskId};
use crate::world::World;

/// How long startall waits after each guest without an `up` delay (VMs only; containers do not
/// wait).
const UP_DELAY: Duration = Duration::from_secs(3);
/// startall has begun this long after the API of its host is up.
const STARTALL_BEGINS_WITHIN: Duration = Duration::from_secs(5);
/// How long startall needs to start one guest.
const ONE_START: Duration = Duration::from_secs(2);

impl World {
    /// PVE's startall after a boot: starts `onboot` guests in order, one at a time. Returns how long
    /// it will take.
    pub(crate) fn start_all(&mut self, host: &HostName) -> Duration {
        for guest in self.guests.values_mut().filter(|guest| guest.host == *host) {
            // A boot removes a lock left behind by a backup.
            if guest.lock.as_deref() == Some("backup") {
                guest.lock = None;
            }
        }

        let mut wanted: Vec<&Guest> = self
            .guests
            .values()
            .filter(|guest| guest.host == *host && guest.onboot && !guest.template)
            .filter(|guest| guest.run == GuestRunState::Stopped && guest.ha.is_none())
            .collect();
        wanted.sort_by_key(|guest| guest.place_in_order());

        let pause = |guest: &Guest| match (guest.startup.up, guest.kind) {
            (Some(seconds), _) => Duration::from_secs(u64::from(seconds)),
            (None, GuestKind::Vm) => UP_DELAY,
            (None, GuestKind::Ct) => Duration::ZERO,
        };
        let plan: Vec<(Vmid, Duration)> =
            wanted.iter().map(|guest| (guest.vmid, ONE_START + pause(guest))).collect();

        let task = self.begin_task(host, "startall", None, &Caller::root(), TaskAction::Nothing);
        self.date_back_to_boot(task, host);
        let mut at = Duration::from_millis(100);
        for (vmid, takes) in plan {
            self.queue_task_step(task, at, Step::StartOne(vmid));
            at += takes;
        }
        self.queue_task_step(task, at, Step::Done);
        at
    }

    /// PVE begins its startall right after the boot, and waits for the quorum within that task.
    fn date_back_to_boot(&mut self, startall: TaskId, host: &HostName) {
        let host = &self.hosts[host];
        let began = host.joined_at + host.api_takes + STARTALL_BEGINS_WITHIN;
        let task = self.tasks.get_mut(&startall).expect("it has just begun");
        if began < task.started {
            let [old, new] = [task.started, began].map(|at| format!(":{:08X}:", at.as_second()));
            task.upid = task.upid.replace(&old, &new);
            task.started = began;
        }
    }

    /// PVE's stopall at a shutdown, which skips the guests of the HA manager. Returns how long it
    /// will take.
    pub(crate) fn stop_all(&mut self, host: &HostName, patience_seconds: u32) -> Duration {
        let task = self.begin_task(host, "stopall", None, &Caller::root(), TaskAction::Nothing);
        let takes = self.stop_with_host(host, patience_seconds, |guest| !guest.is_ha_managed());
        self.queue_task_step(task, takes, Step::Done);
        takes
    }

    pub(crate) fn runs_ha_guests(&self, host: &HostName) -> bool {
        self.guests
            .values()
            .filter(|guest| guest.host == *host)
            .any(|guest| guest.is_ha_managed() && guest.run != GuestRunState::Stopped)
    }

    /// Shuts the selected guests down in reverse order and stops those that exceed their timeout.
    /// Returns how long it will take.
    pub(crate) fn stop_with_host(
        &mut self,
        host: &HostName,
        patience_seconds: u32,
        is_selected: fn(&Guest) -> bool,
    ) -> Duration {
        let mut running: Vec<Guest> = self
            .guests
            .values()
            .filter(|guest| guest.host == *host && guest.run != GuestRunState::Stopped)
            .filter(|guest| is_selected(guest))
            .cloned()
            .collect();
        running.sort_by_key(|guest| std::cmp::Reverse(guest.place_in_order()));

        let mut longest = Duration::from_millis(300);
        for guest in running {
            if guest.lock.as_deref() == Some("backup") {
                self.unlock(guest.vmid, "backup");
            }

            let patience = guest.startup.down.unwrap_or(patience_seconds);
            let timeout = Duration::from_secs(u64::from(patience));
            let kind = match guest.kind {
                GuestKind::Vm => "qmshutdown",
                GuestKind::Ct => "vzshutdown",
            };
            let stops_in_time = guest.responds_to_shutdown() && guest.shutdown_seconds <= patience;
            let takes = if stops_in_time {
                Duration::from_secs(u64::from(guest.shutdown_seconds))
            } else {
                self.count_lost(host, guest.vmid, "stopped hard by the shutdown of");
                timeout
            };

            let action = TaskAction::ShutDown { force: true, timeout };
            self.begin_task(host, kind, Some(guest.vmid), &Caller::root(), action);
            self.guests.get_mut(&guest.vmid).expect("just listed").went_with_host = true;
            longest = longest.max(takes + Duration::from_millis(500));
        }
        longest
    }

    /// Records a guest that the shutdown of its host harmed; it counts if the API requested the
    /// shutdown.
    fn count_lost(&mut self, host: &HostName, guest: Vmid, how: &str) {
        self.log_event(format!("guest {guest}"), format!("{how} {host}"));
        let request = self.hosts[host].shutdown_request.filter(|request| request.over_api);
        let unforeseen = request.is_some_and(|request| self.guests[&guest].since >= request.at);
        match request {
            Some(_) if unforeseen => self.tally.bad_luck += 1,
            Some(_) => self.tally.guests_lost += 1,
            None => {}
        }
    }

    /// Guests that still run when the daemons of their host stop are cut off.
    pub(crate) fn cut_remaining(&mut self, host: &HostName) {
        let running: Vec<Vmid> = self
            .guests
            .values()
            .filter(|guest| guest.host == *host && guest.run != GuestRunState::Stopped)
            .map(|guest| guest.vmid)
            .collect();
        for vmid in running {
            self.count_lost(host, vmid, "cut off by the shutdown of");
            self.guests.get_mut(&vmid).expect("just listed").run = GuestRunState::Stopped;
        }
    }
}
