//! PVE's tasks with their UPIDs and logs, and how each kind of task proceeds, step by step.
//!
//! Texts and times follow the recordings. A migration locks its guest 0.9 s after the request. The
//! guest changes hosts while locked, and lock and task end together some seconds later. A task
//! whose host loses power never writes its last line; the host ends it at its next boot.

mod backup;
mod bulk_actions;
mod guest_power;
mod migration;
pub(crate) mod replication;

use std::ops::ControlFlow;
use std::sync::OnceLock;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::value::RawValue;
use spot_model::{HostName, Vmid};

pub(crate) use self::bulk_actions::BulkAction;
use self::bulk_actions::BulkProgress;
use super::flapping::GuestAction;
use super::guests::{Guest, GuestRunState};
use super::interruptions::{BackupMode, GuestChange};
use super::world::{QueuedEvent, World};

pub(crate) type TaskId = u64;

/// Tasks that a host remembers; PVE keeps many more, but no client reads them.
const TASKS_KEPT_PER_HOST: usize = 400;
/// How long the start of a guest takes.
const STARTS: Duration = Duration::from_millis(1_500);
/// The default time in which a container must stop for its migration.
pub(crate) const RESTART_PATIENCE: Duration = Duration::from_secs(180);
/// How long a step takes that has next to nothing to do.
const SHORT: Duration = Duration::from_millis(200);
/// How long PVE waits for a guest's lock file.
const LOCK_FILE_WAIT: Duration = Duration::from_secs(10);
/// How fast a VM's memory is written to disk.
const HIBERNATES_BYTES_PER_SECOND: u64 = 250_000_000;
/// PVE's exit status of a task that has succeeded.
const EXIT_OK: &str = "OK";
/// PVE's exit status of a task whose log has no last line.
const EXIT_UNEXPECTED: &str = "unexpected status";

/// Who made a request: a user, and the token it used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub user: String,
    pub token: Option<String>,
}

impl Caller {
    pub(crate) fn root() -> Caller {
        Caller { user: "root@pam".into(), token: None }
    }

    /// `user@realm!token`, as in a UPID.
    pub fn id(&self) -> String {
        match &self.token {
            Some(token) => format!("{}!{token}", self.user),
            None => self.user.clone(),
        }
    }
}

/// One task of one host.
#[derive(Clone, Debug)]
pub struct Task {
    pub(crate) id: TaskId,
    pub upid: String,
    pub host: HostName,
    pub pid: u32,
    pub pstart: u64,
    pub started: Timestamp,
    pub kind: String,
    /// The VMID as text, or empty.
    pub subject: String,
    pub caller: Caller,
    /// When the task ended, and its exit status.
    pub ended: Option<(Timestamp, String)>,
    pub log: Vec<String>,
    /// The boot of the host in which the task began.
    pub(crate) boot: u64,
    pub(crate) guest: Option<Vmid>,
    pub(crate) action: TaskAction,
    pub(crate) failure: Option<InjectedFailure>,
    pub(crate) copies: Option<MigrationCopy>,
    /// The guests whose backup this task has begun.
    pub(crate) backed_up: Vec<Vmid>,
    /// The backup of one of these guests has failed.
    has_backup_errors: bool,
    /// PVE has lost the task from its lists.
    pub(crate) forgotten: bool,
    /// The task's JSON in `/cluster/tasks`, cached once the task has ended and no longer changes.
    pub(crate) listed: OnceLock<Box<RawValue>>,
}

/// The data that a migration copies, and since when.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MigrationCopy {
    since: Timestamp,
    bytes: u64,
    bytes_per_second: u64,
}

/// What a task does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TaskAction {
    /// The task only starts and ends.
    Nothing,
    Migrate {
        to: HostName,
        /// Size of the local disks that are copied.
        local_bytes: u64,
        /// A running container is stopped, and started again on the target.
        restart: bool,
        /// The time limit for stopping a container.
        patience: Duration,
        /// `bwlimit`, if given.
        bytes_per_second: Option<u64>,
    },
    Start,
    ShutDown {
        force: bool,
        timeout: Duration,
    },
    Stop,
    Pause,
    Resume,
    Hibernate,
    Backup {
        mode: BackupMode,
        /// How long copying the data of one guest takes.
        each: Duration,
        /// The guests that are still to be backed up.
        left: Vec<Vmid>,
    },
}

impl TaskAction {
    /// What the task does to a guest on `from`; `None` if that is no start, stop or migration.
    fn guest_action(&self, from: &HostName) -> Option<GuestAction> {
        match self {
            TaskAction::Start => Some(GuestAction::Start),
            TaskAction::ShutDown { .. } | TaskAction::Stop | TaskAction::Hibernate => {
                Some(GuestAction::Stop)
            }
            TaskAction::Migrate { to, .. } => {
                Some(GuestAction::Move { from: from.clone(), to: to.clone() })
            }
            TaskAction::Nothing
            | TaskAction::Pause
            | TaskAction::Resume
            | TaskAction::Backup { .. } => None,
        }
    }

    /// A migration with the default limits.
    pub(crate) fn migration(to: HostName, local_bytes: u64, restart: bool) -> TaskAction {
        let patience = RESTART_PATIENCE;
        TaskAction::Migrate { to, local_bytes, restart, patience, bytes_per_second: None }
    }
}

/// An injected fault: the task fails in this way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InjectedFailure {
    /// The task dies without a last line.
    Vanishes,
    /// The task ends with OK without effect.
    Idle,
    /// The task aborts halfway.
    Aborted,
    /// The guest arrives, and a later step fails.
    Problems,
    /// The guest arrives but crashes: PVE cannot resume it there.
    Dies,
    /// The guest arrives but stays paused: PVE cannot resume it there.
    Pauses,
    /// There is no space for the guest's disks on the target, or for its saved state.
    Full,
}

/// The next step of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// The task locks the guest and begins its main work.
    Lock,
    /// The replication with which a migration begins has ended.
    Replicated,
    /// The guest changes hosts.
    Switch,
    /// startall starts this guest.
    StartOne(Vmid),
    /// A bulk action continues with its next guest, if the last one is done.
    Bulk(BulkProgress),
    /// vzdump continues with its next guest.
    Next,
    Change(Vmid, GuestChange),
    Done,
    Fail(String),
    /// A container had to stop for its migration, but still runs.
    ContainerDidNotStop,
    /// The guest shuts down after the task has run into its timeout.
    LateOff,
}

impl Task {
    pub fn running(&self) -> bool {
        self.ended.is_none()
    }

    /// The task as it was at `then`; `None` if it had not begun.
    pub(crate) fn as_of(&self, then: Timestamp) -> Option<Task> {
        let ended = self.ended.clone().filter(|(at, _)| *at <= then);
        (self.started <= then).then(|| Task { ended, ..self.clone() })
    }
}

impl World {
    /// Starts a task on `host`.
    pub(crate) fn begin_task(
        &mut self,
        host: &HostName,
        kind: &str,
        guest: Option<Vmid>,
        caller: &Caller,
        action: TaskAction,
    ) -> TaskId {
        if caller.token.is_some()
            && let Some(vmid) = guest
        {
            self.check_api_request(host, kind, vmid, caller, &action);
        }

        let failure = self.take_task_fault(kind, guest);
        let id = self.list_task(host, kind, guest, caller, action);
        self.tasks.get_mut(&id).expect("just listed").failure = failure;
        self.queue_first_step(id);
        id
    }

    /// Adds a running task to the list of its host.
    fn list_task(
        &mut self,
        host: &HostName,
        kind: &str,
        guest: Option<Vmid>,
        caller: &Caller,
        action: TaskAction,
    ) -> TaskId {
        let now = self.now;
        let host_state = self.host_mut(host);
        host_state.next_pid += 1;
        let pid = host_state.next_pid;
        let boot = host_state.boot;
        let node = host_state.node.clone();

        // The start of the process, in clock ticks since the boot.
        let ticks = now.duration_since(host_state.booted_at).as_millis() / 10;
        let pstart = u64::try_from(ticks).unwrap_or(0);
        let subject = guest.map(|vmid| vmid.to_string()).unwrap_or_default();
        let upid = format!(
            "UPID:{node}:{pid:08X}:{pstart:08X}:{:08X}:{kind}:{subject}:{}:",
            now.as_second(),
            caller.id()
        );

        self.sequence += 1;
        let id = self.sequence;
        let task = Task {
            id,
            upid,
            host: host.clone(),
            pid,
            pstart,
            started: now,
            kind: kind.to_owned(),
            subject,
            caller: caller.clone(),
            ended: None,
            log: Vec::new(),
            boot,
            guest,
            action,
            failure: None,
            copies: None,
            backed_up: Vec::new(),
            has_backup_errors: false,
            forgotten: false,
            listed: OnceLock::new(),
        };

        self.tasks.insert(id, task);
        self.forget_old_tasks(host);
        id
    }

    /// Checks what an API token requests for a guest against the safety rules.
    fn check_api_request(
        &mut self,
        host: &HostName,
        kind: &str,
        vmid: Vmid,
        caller: &Caller,
        action: &TaskAction,
    ) {
        let is_same_running_task = |task: &Task| {
            task.running()
                && task.kind == kind
                && task.guest == Some(vmid)
                && task.caller == *caller
        };
        if self.tasks.values().any(is_same_running_task) {
            self.tally.asked_twice.push(format!("{}: {kind} {vmid}", self.now));
        }

        if let Some(guest_action) = action.guest_action(host) {
            self.count_request(vmid, guest_action);
            self.check_needs(vmid, action);
        }
    }

    /// Removes and returns the first injected fault that waits for such a task.
    fn take_task_fault(&mut self, kind: &str, guest: Option<Vmid>) -> Option<InjectedFailure> {
        let index = self.task_faults.iter().position(|fault| {
            fault.kind == kind && fault.guest.is_none_or(|wanted| Some(wanted) == guest)
        })?;
        Some(self.task_faults.remove(index).failure)
    }

    pub(crate) fn queue_task_step(&mut self, task: TaskId, after: Duration, step: Step) {
        self.queue_after(after, QueuedEvent::Task(task, step));
    }

    pub(crate) fn upid(&self, task: TaskId) -> String {
        self.tasks[&task].upid.clone()
    }

    pub(crate) fn running_tasks(&self, host: &HostName) -> impl Iterator<Item = &Task> {
        let host = host.clone();
        self.tasks.values().filter(move |task| task.host == host && task.running())
    }

    /// The tasks that PVE lists, oldest first.
    pub(crate) fn listed_tasks(&self) -> impl DoubleEndedIterator<Item = &Task> {
        self.tasks.values().filter(|task| !task.forgotten)
    }

    /// The task with this UPID, on any host.
    pub fn task(&self, upid: &str) -> Option<&Task> {
        self.listed_tasks().find(|task| task.upid == upid)
    }

    fn forget_old_tasks(&mut self, host: &HostName) {
        let of_host: Vec<TaskId> =
            self.tasks.values().filter(|task| task.host == *host).map(|task| task.id).collect();
        for id in of_host.iter().take(of_host.len().saturating_sub(TASKS_KEPT_PER_HOST)) {
            if !self.tasks[id].running() {
                self.tasks.remove(id);
            }
        }
    }

    pub(crate) fn add_to_task_log(&mut self, task: TaskId, line: impl Into<String>) {
        if let Some(task) = self.tasks.get_mut(&task) {
            task.log.push(line.into());
        }
    }

    /// Logs a line with its time, as migrations do.
    fn add_to_task_log_with_time(&mut self, task: TaskId, line: &str) {
        let at = self.now.strftime("%Y-%m-%d %H:%M:%S").to_string();
        self.add_to_task_log(task, format!("{at} {line}"));
    }

    /// Ends a task with PVE's exit status, and informs the checks for flapping.
    pub(crate) fn end_task(&mut self, id: TaskId, exit_status: &str) {
        let now = self.now;
        let Some(task) = self.tasks.get_mut(&id) else { return };
        match exit_status {
            EXIT_OK => task.log.push("TASK OK".into()),
            EXIT_UNEXPECTED => {}
            warnings if warnings.starts_with("WARNINGS: ") => {
                task.log.push(format!("TASK {warnings}"))
            }
            error => task.log.push(format!("TASK ERROR: {error}")),
        }
        task.ended = Some((now, exit_status.to_owned()));

        let is_ok = exit_status == EXIT_OK;
        let worked = is_ok && task.failure != Some(InjectedFailure::Idle);
        self.flapping.ended(&task.kind, task.guest, worked);
        if !worked {
            self.circles.outside_reason(now);
        }
        if !is_ok {
            self.flapping.failed(now, task.kind.clone(), task.guest);
        } else if task.guest.is_none() && task.caller.token.is_none() {
            // A task of PVE or of the owner on the host itself may have held requests back.
            self.flapping.new_reason();
        }
    }

    /// Ends the tasks that an earlier boot of the host left without a last line.
    pub(crate) fn end_lost_tasks(&mut self, host: &HostName) {
        let lost: Vec<TaskId> = self.running_tasks(host).map(|task| task.id).collect();
        for task in lost {
            self.end_task(task, EXIT_UNEXPECTED);
        }
    }

    /// Queues the first step of the task, or its failure.
    fn queue_first_step(&mut self, id: TaskId) {
        let task = &self.tasks[&id];
        // These two faults end the task without any work.
        if task.failure == Some(InjectedFailure::Vanishes) {
            return self.queue_task_step(id, Duration::from_secs(1), Step::Done);
        }
        if task.failure == Some(InjectedFailure::Idle) {
            return self.queue_task_step(id, Duration::from_secs(2), Step::Done);
        }

        // A console runs on the host whose web interface is open, wherever its guest is.
        let Some(vmid) = task.guest.filter(|_| task.kind != "vncproxy") else { return };
        let Some(guest) = self.guests.get(&vmid).filter(|guest| guest.host == task.host) else {
            let directory = if task.kind.starts_with("vz") { "lxc" } else { "qemu-server" };
            let node = &self.hosts[&task.host].node;
            let text =
                format!("Configuration file 'nodes/{node}/{directory}/{vmid}.conf' does not exist");
            return self.queue_task_step(id, SHORT, Step::Fail(text));
        };

        let is_stopped = guest.run == GuestRunState::Stopped;
        let lock_error = guest.lock_error();
        let action = task.action.clone();
        match action {
            TaskAction::Nothing | TaskAction::Backup { .. } => {}
            TaskAction::Migrate { .. } => self.begin_migration(id, vmid),
            TaskAction::Start | TaskAction::Stop | TaskAction::ShutDown { .. }
                if self.is_migrating_from(vmid, &task.host) =>
            {
                let file = format!("/var/lock/qemu-server/lock-{vmid}.conf");
                let text = format!("can't lock file '{file}' - got timeout");
                self.queue_task_step(id, LOCK_FILE_WAIT, Step::Fail(text));
            }
            TaskAction::Start => self.begin_start(id, vmid),
            TaskAction::ShutDown { .. } | TaskAction::Stop if is_stopped => {
                self.queue_task_step(id, SHORT, Step::Done)
            }
            TaskAction::ShutDown { force, timeout } => match lock_error {
                Some(text) => self.queue_task_step(id, SHORT, Step::Fail(text)),
                None => self.begin_shutdown(id, vmid, force, timeout),
            },
            TaskAction::Stop => match lock_error {
                Some(text) => self.queue_task_step(id, SHORT, Step::Fail(text)),
                None => self.queue_task_step(id, Duration::from_secs(1), Step::Done),
            },
            TaskAction::Pause | TaskAction::Resume => self.queue_task_step(id, SHORT, Step::Done),
            TaskAction::Hibernate if guest.lock.as_deref() == Some("backup") => {
                let text = "cannot suspend to disk during backup".to_owned();
                self.queue_task_step(id, SHORT, Step::Fail(text));
            }
            TaskAction::Hibernate => {
                self.queue_task_step(id, Duration::from_millis(300), Step::Lock)
            }
        }
    }

    /// A migration holds the guest's lock file from the start. That file is local to its source.
    fn is_migrating_from(&self, guest: Vmid, source: &HostName) -> bool {
        let moves = |task: &Task| matches!(task.action, TaskAction::Migrate { .. });
        self.running_tasks(source).any(|task| task.guest == Some(guest) && moves(task))
    }

    /// Carries out one step of a task, unless the task or its host is gone.
    pub(crate) fn task_step(&mut self, id: TaskId, step: Step) {
        let Some(task) = self.tasks.get(&id) else {
            return;
        };
        let is_same_boot = self.hosts[&task.host].boot == task.boot;
        if step == Step::LateOff && is_same_boot {
            return self.shut_down_late(id);
        }
        if !is_same_boot || !task.running() {
            return;
        }

        let host = task.host.clone();
        let started = task.started;
        if self.end_by_injected_failure(id, &step).is_break() {
            return;
        }

        match step {
            Step::Lock => self.lock_step(id),
            Step::Replicated => self.end_replication_of_migration(id),
            Step::Switch => self.switch_hosts(id),
            Step::StartOne(guest) => {
                self.start_guest_as(&host, guest, &Caller::root());
            }
            Step::Bulk(progress) => self.continue_bulk(id, progress),
            Step::Next => self.next_backup(id),
            Step::Change(guest, change) => self.change_guest(guest, change),
            Step::Done => self.complete_task(id),
            Step::Fail(text) => self.abort_task(id, &text),
            Step::ContainerDidNotStop => {
                let took = self.now.duration_since(started).as_secs();
                let took = format!("{:02}:{:02}:{:02}", took / 3600, took / 60 % 60, took % 60);
                let error = "container did not stop";
                self.add_to_task_log_with_time(
                    id,
                    &format!("ERROR: migration aborted (duration {took}): {error}"),
                );
                self.abort_task(id, "migration aborted");
            }
            Step::LateOff => {}
        }

        self.nothing_runs_without_power(id);
        // The step may have started or stopped the guest in which the QDevice server runs.
        if self.device.as_ref().is_some_and(|device| device.server_in.is_some()) {
            self.update_qdevice_server();
            self.membership_changed();
        }
    }

    /// Ends the task if its injected failure strikes at this step.
    fn end_by_injected_failure(&mut self, id: TaskId, step: &Step) -> ControlFlow<()> {
        let task = &self.tasks[&id];
        match (task.failure, step) {
            (Some(InjectedFailure::Vanishes), _) => {
                // It has done no work, and so has not interrupted a container either.
                if let (TaskAction::Migrate { .. }, Some(guest)) = (&task.action, task.guest) {
                    self.flapping.may_retry(self.now, guest);
                }
                self.end_task(id, EXIT_UNEXPECTED);
            }
            (Some(InjectedFailure::Idle), _) => {
                self.flapping.new_reason();
                self.end_task(id, EXIT_OK);
            }
            (Some(InjectedFailure::Aborted), Step::Switch) => {
                let error = "ERROR: migration aborted (duration 00:00:30): Can't connect to \
                             destination address using public key";
                self.add_to_task_log_with_time(id, error);
                self.abort_task(id, "migration aborted");
            }
            (Some(InjectedFailure::Aborted), Step::Done)
                if task.action == TaskAction::Hibernate =>
            {
                let error =
                    "unable to save VM state and RAM - qemu_savevm_state_complete_precopy error -5";
                self.abort_task(id, error);
            }
            // The VM keeps running, and PVE leaves its lock behind.
            (Some(InjectedFailure::Full), Step::Done) if task.action == TaskAction::Hibernate => {
                let error = "query-savevm failed with error 'qemu_savevm_state_iterate error -5'";
                self.end_task(id, error);
            }
            (Some(InjectedFailure::Full), Step::Switch) => {
                let error = "ERROR: storage migration for disk to target failed: no space left";
                self.add_to_task_log_with_time(id, error);
                self.abort_task(id, "migration aborted");
            }
            _ => return ControlFlow::Continue(()),
        }
        ControlFlow::Break(())
    }

    /// Stops a guest that the task started again although its host has lost power meanwhile.
    fn nothing_runs_without_power(&mut self, id: TaskId) {
        let vmid = self.tasks.get(&id).and_then(|task| task.guest);
        if let Some(guest) = vmid.and_then(|vmid| self.guests.get_mut(&vmid))
            && !self.hosts[&guest.host].phase.draws_power()
        {
            guest.run = GuestRunState::Stopped;
        }
    }

    /// Locks the guest and begins the long part of the work.
    fn lock_step(&mut self, id: TaskId) {
        let task = &self.tasks[&id];
        let Some(vmid) = task.guest else { return };
        let action = task.action.clone();
        let link = self.link_bytes_per_second;
        let Some(guest) = self.guests.get_mut(&vmid) else {
            return self.end_task(id, "migration aborted");
        };

        match action {
            TaskAction::Migrate { to, local_bytes, restart, bytes_per_second, .. } => {
                let link = bytes_per_second.map_or(link, |limit| limit.min(link));
                guest.lock = Some("migrate".into());
                let live = guest.run != GuestRunState::Stopped && !restart;
                if guest.run != GuestRunState::Stopped && restart {
                    guest.run = GuestRunState::Stopped;
                    guest.to_start_again = true;
                }

                let memory = if live { guest.memory_mib << 20 } else { 0 };
                let copying = Duration::from_millis((memory + local_bytes) * 1_000 / link);
                let replicating = guest
                    .replicated_to
                    .contains(&to)
                    .then(|| Duration::from_secs(guest.replication_seconds.into()));
                let starting = if live { migration::OTHER_SIDE_STARTS } else { SHORT * 3 };
                let before = replicating.unwrap_or_default() + starting;
                let since = self.now + before;
                let bytes = memory + local_bytes;
                if let Some(task) = self.tasks.get_mut(&id) {
                    task.copies = Some(MigrationCopy { since, bytes, bytes_per_second: link });
                }

                if let Some(takes) = replicating {
                    self.queue_task_step(id, takes, Step::Replicated);
                }
                self.queue_task_step(id, before + copying, Step::Switch);
            }
            TaskAction::Hibernate => {
                guest.lock = Some("suspending".into());
                let bytes = guest.memory_mib << 20;
                let takes = Duration::from_millis(bytes * 1_000 / HIBERNATES_BYTES_PER_SECOND);
                self.queue_task_step(id, takes + STARTS, Step::Done);
            }
            TaskAction::Nothing
            | TaskAction::Start
            | TaskAction::ShutDown { .. }
            | TaskAction::Stop
            | TaskAction::Pause
            | TaskAction::Resume
            | TaskAction::Backup { .. } => {}
        }
    }

    /// Ends a failed task and releases its locks.
    pub(crate) fn abort_task(&mut self, id: TaskId, text: &str) {
        let task = &self.tasks[&id];
        let vmid = task.guest;
        let kind = task.kind.clone();
        let action = task.action.clone();

        let migrating = matches!(action, TaskAction::Migrate { .. });
        if migrating && let Some(guest) = vmid.and_then(|vmid| self.guests.get_mut(&vmid)) {
            if guest.lock.as_deref() == Some("migrate") {
                guest.lock = None;
            }
            if std::mem::take(&mut guest.to_start_again) {
                guest.run = GuestRunState::Running;
                guest.since = self.now;
            } else {
                self.flapping.may_retry(self.now, guest.vmid);
            }
            if let Some(ha) = &mut guest.ha {
                ha.settle();
            }
        }

        if let Some(vmid) = vmid {
            if matches!(action, TaskAction::Backup { .. }) {
                self.unlock(vmid, "backup");
            } else if action == TaskAction::Hibernate {
                self.unlock(vmid, "suspending");
            }
        }

        self.end_task(id, text);
        if let Some(vmid) = vmid {
            self.log_event(format!("guest {vmid}"), format!("{kind} failed: {text}"));
        }
    }

    pub(crate) fn end_if_running(&mut self, id: TaskId) {
        if self.tasks.get(&id).is_some_and(Task::running) {
            self.end_task(id, EXIT_OK);
        }
    }

    pub(crate) fn unlock(&mut self, vmid: Vmid, lock: &str) {
        if let Some(guest) = self.guests.get_mut(&vmid)
            && guest.lock.as_deref() == Some(lock)
        {
            guest.lock = None;
            // A VM that was started during its backup keeps running.
            if std::mem::take(&mut guest.runs_for_backup) && guest.run == GuestRunState::Prelaunch {
                guest.run = GuestRunState::Stopped;
            }
        }
    }

    /// Ends a task that has run to its end, and applies its effect to the guest.
    fn complete_task(&mut self, id: TaskId) {
        let task = &self.tasks[&id];
        let action = task.action.clone();
        let host = task.host.clone();
        let over_api = task.caller.token.is_some();
        let vmid = task.guest.filter(|vmid| self.guests.contains_key(vmid));

        let arrival = self.arrival(task);
        let has_problems = task.failure == Some(InjectedFailure::Problems) || arrival.has_failed();
        for line in &arrival.log {
            self.add_to_task_log_with_time(id, line);
        }
        self.end_task(id, if has_problems { "migration problems" } else { EXIT_OK });

        let Some(vmid) = vmid else { return };
        match action {
            TaskAction::Nothing | TaskAction::Backup { .. } => {}
            TaskAction::Migrate { .. } => self.complete_migration(id, vmid, &arrival),
            TaskAction::Start => self.complete_start(vmid, &host),
            TaskAction::ShutDown { .. } => {
                if over_api && self.guests[&vmid].run != GuestRunState::Stopped {
                    self.tally.shutdowns += 1;
                }
                self.complete_stop(vmid, &host);
            }
            TaskAction::Stop => self.complete_stop(vmid, &host),
            TaskAction::Pause => self.guest_mut(vmid).run = GuestRunState::Paused,
            TaskAction::Resume => self.guest_mut(vmid).run = GuestRunState::Running,
            TaskAction::Hibernate => self.complete_hibernation(vmid, &host),
        }
    }

    fn guest_mut(&mut self, vmid: Vmid) -> &mut Guest {
        self.guests.get_mut(&vmid).expect("the caller has looked the guest up")
    }
}
