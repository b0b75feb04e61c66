//! PVE's tasks with their UPIDs and logs, and how each kind of task proceeds, step by step.
//!
//! Texts and times follow the recordings. A migration locks its guest 0.9 s after the request. The
//! guest changes hosts while locked, and lock and task end together some seconds later. A task
//! whose host loses power never writes its last line; the host ends it at its next boot.

use std::sync::OnceLock;
use std::time::Duration;

use jiff::Timestamp;
use serde_json::value::RawValue;
use spot_model::{GuestKind, HostName, Vmid};

use super::flapping::GuestAction;
use super::guests::{GuestRunState, HaRequested};
use super::interruptions::{BackupMode, GuestChange};
use super::world::{QueuedEvent, World};

pub(crate) type TaskId = u64;

/// Tasks that a host remembers; PVE keeps many more, but no client reads them.
const REMEMBERED: usize = 400;
/// A migration locks its guest this long after the request (recorded).
const LOCK_DELAY: Duration = Duration::from_millis(900);
/// How long the target's side of a live migration needs to start.
const OTHER_SIDE_STARTS: Duration = Duration::from_millis(2_500);
/// From the change of hosts to the end of the task (recorded: 7.6 s under load).
const SETTLES: Duration = Duration::from_secs(3);
/// The ssh connection to a host that is off fails after this long (recorded: the task ended after
/// 2.5 s).
const NO_ROUTE_TO_TARGET: Duration = Duration::from_millis(2_500);
const STARTS: Duration = Duration::from_millis(1_500);
/// LXC gives up the start of a container after this time, and then needs a moment to clean up.
const LXC_GIVES_UP: Duration = Duration::from_secs(4);
const LXC_CLEANS_UP: Duration = Duration::from_secs(2);
/// The default time in which a container must stop for its migration.
pub(crate) const RESTART_PATIENCE: Duration = Duration::from_secs(180);
/// The HA manager gives a container this long, and then stops it hard.
const HA_PATIENCE: Duration = Duration::from_secs(60);
const SHORT: Duration = Duration::from_millis(200);
/// How long PVE waits for a guest's lock file.
const LOCK_FILE_WAIT: Duration = Duration::from_secs(10);
/// How fast a VM's memory is written to disk.
const HIBERNATES_BYTES_PER_SECOND: u64 = 250_000_000;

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
    pub ended: Option<(Timestamp, String)>,
    pub log: Vec<String>,
    pub(crate) boot: u64,
    pub(crate) guest: Option<Vmid>,
    pub(crate) aim: TaskAction,
    pub(crate) failure: Option<InjectedFailure>,
    pub(crate) copies: Option<MigrationCopy>,
    /// PVE lists it no more.
    pub(crate) forgotten: bool,
    /// Its entry in the cluster's list once it has ended, which never changes again.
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
    /// It only starts and ends.
    Nothing,
    Migrate {
        to: HostName,
        /// Size of the local disks that are copied.
        local_bytes: u64,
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
        each: Duration,
        left: Vec<Vmid>,
    },
}

impl TaskAction {
    /// What it does to a guest on `from`; `None` if it neither starts, stops nor moves it.
    fn act(&self, from: &HostName) -> Option<GuestAction> {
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
    pub(crate) fn moved(to: HostName, local_bytes: u64, restart: bool) -> TaskAction {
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
    /// It aborts halfway.
    Aborted,
    /// The guest arrives, and a later step fails.
    Problems,
    /// The guest arrives but crashes: PVE cannot resume it there.
    Dies,
    /// The same, but the guest stays paused.
    Pauses,
    /// The target has no space for the guest's disks.
    Full,
}

/// The next step of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// The task locks the guest and begins its main work.
    Lock,
    /// The guest changes hosts.
    Switch,
    /// startall starts this guest.
    StartOne(Vmid),
    /// vzdump continues with its next guest.
    Next,
    Change(Vmid, GuestChange),
    Done,
    Fail(String),
    /// A container had to stop for its migration, but still runs.
    Runs,
    /// The guest shuts down after the task has run into its timeout.
    LateOff,
}

impl Task {
    pub fn running(&self) -> bool {
        self.ended.is_none()
    }

    /// Its state at `then`; `None` if it had not begun.
    pub(crate) fn as_of(&self, then: Timestamp) -> Option<Task> {
        let ended = self.ended.clone().filter(|(at, _)| *at <= then);
        (self.started <= then).then(|| Task { ended, ..self.clone() })
    }
}

impl Task {
    /// The progress line of a migration. PVE writes one each second; only the newest is computed.
    pub(crate) fn progress(&self, now: Timestamp) -> Option<String> {
        if !self.running() {
            return None;
        }
        let MigrationCopy { since, bytes, bytes_per_second } = self.copies?;
        let millis = u64::try_from(now.duration_since(since).as_millis()).ok()?;
        let carried = (bytes_per_second * millis / 1_000).min(bytes);
        let carried = binary(carried);
        let bytes = binary(bytes);
        let speed = binary(bytes_per_second);
        let at = now.strftime("%Y-%m-%d %H:%M:%S");
        Some(format!("{at} migration active, transferred {carried} of {bytes} VM-state, {speed}/s"))
    }
}

/// A size in PVE's notation: `357.9 MiB`.
fn binary(bytes: u64) -> String {
    let units = [("GiB", 30), ("MiB", 20), ("KiB", 10)];
    let (unit, shift) = units.into_iter().find(|(_, shift)| bytes >> shift > 0).unwrap_or(("B", 0));
    let tenths = (bytes * 10) >> shift;
    format!("{}.{} {unit}", tenths / 10, tenths % 10)
}

impl World {
    /// Starts a task on `host`.
    pub(crate) fn begin(
        &mut self,
        host: &HostName,
        kind: &str,
        guest: Option<Vmid>,
        caller: &Caller,
        aim: TaskAction,
    ) -> TaskId {
        let now = self.now;
        let is_same_running_task = |task: &Task| {
            task.running() && task.kind == kind && task.guest == guest && task.caller == *caller
        };
        if guest.is_some()
            && caller.token.is_some()
            && self.tasks.values().any(is_same_running_task)
        {
            self.tally.asked_twice.push(format!("{now}: {kind} {}", guest_text(guest)));
        }
        if caller.token.is_some()
            && let Some(guest) = guest
            && let Some(act) = aim.act(host)
        {
            self.count_act(guest, act);
            self.check_needs(guest, &aim);
        }
        let there = self.host_mut(host);
        there.next_pid += 1;
        let pid = there.next_pid;
        let boot = there.boot;
        let node = there.node.clone();
        let ticks = now.duration_since(there.booted_at).as_millis() / 10;
        let pstart = u64::try_from(ticks).unwrap_or(0);
        let subject = guest_text(guest);
        let upid = format!(
            "UPID:{node}:{pid:08X}:{pstart:08X}:{:08X}:{kind}:{subject}:{}:",
            now.as_second(),
            caller.id()
        );
        self.sequence += 1;
        let id = self.sequence;
        let doomed = self.task_faults.iter().position(|fault| {
            fault.kind == kind && fault.guest.is_none_or(|wanted| Some(wanted) == guest)
        });
        let failure = doomed.map(|index| self.task_faults.remove(index).failure);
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
            aim,
            failure,
            copies: None,
            forgotten: false,
            listed: OnceLock::new(),
        };
        self.tasks.insert(id, task);
        self.forget_old_tasks(host);
        match failure {
            Some(InjectedFailure::Vanishes) => self.then(id, Duration::from_secs(1), Step::Done),
            Some(InjectedFailure::Idle) => self.then(id, Duration::from_secs(2), Step::Done),
            Some(
                InjectedFailure::Aborted
                | InjectedFailure::Problems
                | InjectedFailure::Dies
                | InjectedFailure::Pauses
                | InjectedFailure::Full,
            )
            | None => {
                self.set_to_work(id);
            }
        }
        id
    }

    pub(crate) fn then(&mut self, task: TaskId, after: Duration, step: Step) {
        self.after(after, QueuedEvent::Task(task, step));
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
        for id in of_host.iter().take(of_host.len().saturating_sub(REMEMBERED)) {
            if !self.tasks[id].running() {
                self.tasks.remove(id);
            }
        }
    }

    pub(crate) fn log(&mut self, task: TaskId, line: impl Into<String>) {
        if let Some(task) = self.tasks.get_mut(&task) {
            task.log.push(line.into());
        }
    }

    /// Logs a line with its time, as migrations do.
    fn stamped(&mut self, task: TaskId, line: &str) {
        let at = self.now.strftime("%Y-%m-%d %H:%M:%S").to_string();
        self.log(task, format!("{at} {line}"));
    }

    pub(crate) fn end(&mut self, task: TaskId, text: &str) {
        let now = self.now;
        if let Some(task) = self.tasks.get_mut(&task) {
            let last = if text == "OK" { "TASK OK".into() } else { format!("TASK ERROR: {text}") };
            if text != "unexpected status" {
                task.log.push(last);
            }
            task.ended = Some((now, text.to_owned()));
            let kind = task.kind.clone();
            let guest = task.guest;
            let of_others = guest.is_none() && task.caller.token.is_none();
            let worked = text == "OK" && task.failure != Some(InjectedFailure::Idle);
            self.flapping.ended(&kind, guest, worked);
            if !worked {
                self.circles.outside_reason(now);
            }
            if text != "OK" {
                self.flapping.failed(now, kind, guest);
            } else if of_others {
                self.flapping.new_reason();
            }
        }
    }

    /// Ends the tasks that an earlier boot of the host left without a last line.
    pub(crate) fn end_lost_tasks(&mut self, host: &HostName) {
        let lost: Vec<TaskId> = self.running_tasks(host).map(|task| task.id).collect();
        for task in lost {
            self.end(task, "unexpected status");
        }
    }

    /// Queues the first step of the task, or its failure.
    fn set_to_work(&mut self, id: TaskId) {
        let task = &self.tasks[&id];
        let aim = task.aim.clone();
        let kind = task.kind.clone();
        let host = task.host.clone();
        let Some(guest) = task.guest else {
            return;
        };
        let Some(there) = self.guests.get(&guest).filter(|there| there.host == host) else {
            let folder = if kind.starts_with("vz") { "lxc" } else { "qemu-server" };
            let node = self.hosts[&host].node.clone();
            let text =
                format!("Configuration file 'nodes/{node}/{folder}/{guest}.conf' does not exist");
            return self.then(id, SHORT, Step::Fail(text));
        };
        let run = there.run;
        let lock = there.lock.clone();
        let hibernated = there.hibernated;
        let what = there.kind_in_capitals();
        let error = if aim == TaskAction::Start { self.start_error(there) } else { None };
        let offline = there.disks.iter().map(|disk| disk.storage.clone()).find(|name| {
            let served = self.storages.get(name).filter(|storage| {
                storage.file.served_by.is_some() || storage.file.served_by_guest.is_some()
            });
            served.is_some_and(|storage| !self.storage_active(storage, &host))
        });
        let busy = self.is_migrating(guest);
        let device = if aim == TaskAction::Start { self.device_in_use(guest) } else { None };
        let locked = lock.as_ref().map(|lock| format!("{what} is locked ({lock})"));
        match aim {
            TaskAction::Nothing | TaskAction::Backup { .. } => {}
            TaskAction::Migrate { to, restart, .. } => {
                self.begin_migration(id, guest, &to, restart)
            }
            TaskAction::Start | TaskAction::Stop | TaskAction::ShutDown { .. } if busy => {
                let file = format!("/var/lock/qemu-server/lock-{guest}.conf");
                let text = format!("can't lock file '{file}' - got timeout");
                self.then(id, LOCK_FILE_WAIT, Step::Fail(text));
            }
            TaskAction::Start if run == GuestRunState::Running && lock.is_none() => {
                self.then(id, SHORT, Step::Fail(format!("{what} {guest} already running")));
            }
            TaskAction::Start if error.is_some() && there.kind == GuestKind::Ct => {
                let container = self.guests.get_mut(&guest).expect("just seen");
                container.seems_to_run_until = Some(self.now + LXC_GIVES_UP + LXC_CLEANS_UP);
                self.then(id, LXC_GIVES_UP, Step::Fail(error.expect("just seen")));
            }
            TaskAction::Start if error.is_some() => {
                self.then(id, SHORT, Step::Fail(error.expect("just seen")));
            }
            TaskAction::Start if offline.is_some() => {
                let text = format!("storage '{}' is not online", offline.expect("just seen"));
                self.then(id, SHORT, Step::Fail(text));
            }
            TaskAction::Start if device.is_some() => {
                self.then(id, SHORT, Step::Fail(device.expect("just seen")));
            }
            TaskAction::Start if hibernated || run != GuestRunState::Stopped => {
                self.then(id, STARTS, Step::Done)
            }
            TaskAction::Start => match locked {
                Some(text) => self.then(id, SHORT, Step::Fail(text)),
                None => self.then(id, STARTS, Step::Done),
            },
            TaskAction::ShutDown { .. } if run == GuestRunState::Stopped => {
                self.then(id, SHORT, Step::Done)
            }
            TaskAction::Stop if run == GuestRunState::Stopped => self.then(id, SHORT, Step::Done),
            TaskAction::ShutDown { force, timeout } => match locked {
                Some(text) => self.then(id, SHORT, Step::Fail(text)),
                None => self.begin_shutdown(id, guest, force, timeout),
            },
            TaskAction::Stop => match locked {
                Some(text) => self.then(id, SHORT, Step::Fail(text)),
                None => self.then(id, Duration::from_secs(1), Step::Done),
            },
            TaskAction::Pause | TaskAction::Resume => self.then(id, SHORT, Step::Done),
            TaskAction::Hibernate => self.then(id, Duration::from_millis(300), Step::Lock),
        }
    }

    /// A migration holds the guest's lock file from the start.
    fn is_migrating(&self, guest: Vmid) -> bool {
        let moves = |task: &Task| matches!(task.aim, TaskAction::Migrate { .. });
        self.tasks.values().any(|task| task.guest == Some(guest) && task.running() && moves(task))
    }

    fn begin_shutdown(&mut self, id: TaskId, guest: Vmid, force: bool, timeout: Duration) {
        let there = &self.guests[&guest];
        let heeds = Duration::from_secs(u64::from(there.shutdown_seconds));
        if there.responds_to_shutdown() && heeds <= timeout {
            return self.then(id, heeds, Step::Done);
        }
        if force {
            self.log(id, "VM still running - terminating now with SIGTERM");
            return self.then(id, timeout + SHORT, Step::Done);
        }
        let text = match there.kind {
            GuestKind::Vm => "VM quit/powerdown failed - got timeout".to_owned(),
            GuestKind::Ct => {
                let seconds = timeout.as_secs();
                format!(
                    "command 'lxc-stop -n {guest} --nokill --timeout {seconds}' failed: exit code 1"
                )
            }
        };
        let late = there.responds_to_shutdown();
        self.then(id, timeout, Step::Fail(text));
        if late {
            self.then(id, heeds, Step::LateOff);
        }
    }

    fn begin_migration(&mut self, id: TaskId, guest: Vmid, to: &HostName, restart: bool) {
        let there = &self.guests[&guest];
        let running = there.run != GuestRunState::Stopped;
        let node = self.hosts[to].node.clone();
        let address = self.hosts[to].address.clone();
        let what = there.kind_in_capitals();
        let devices: Vec<String> =
            (0..there.hostpci.len()).map(|index| format!("hostpci{index}")).collect();
        if !self.hosts[to].phase.in_cluster() {
            self.stamped(id, &format!("ssh: connect to host {address} port 22: No route to host"));
            let error = "Can't connect to destination address using public key";
            self.stamped(id, &format!("ERROR: migration aborted (duration 00:00:01): {error}"));
            return self.then(id, NO_ROUTE_TO_TARGET, Step::Fail("migration aborted".into()));
        }
        self.stamped(
            id,
            &format!("starting migration of {what} {guest} to node '{node}' ({address})"),
        );
        if !devices.is_empty() {
            let error =
                format!("can't migrate VM which uses local devices: {}", devices.join(", "));
            self.stamped(id, &format!("ERROR: migration aborted (duration 00:00:00): {error}"));
            return self.then(id, LOCK_DELAY, Step::Fail("migration aborted".into()));
        }
        let there = &self.guests[&guest];
        let TaskAction::Migrate { local_bytes, .. } = self.tasks[&id].aim else {
            return;
        };
        let image = self.local_lines(there).into_iter().find_map(|(_, volume, line)| {
            let image = line.split(',').any(|option| option == "media=cdrom");
            (image && !volume.contains("cloudinit")).then(|| volume.to_owned())
        });
        if there.kind == GuestKind::Vm
            && let Some(volume) = image
        {
            let error = format!("can't migrate local disk '{volume}': local cdrom image");
            self.stamped(id, &format!("ERROR: Problem found while scanning volumes - {error}"));
            return self.then(id, LOCK_DELAY, Step::Fail("migration aborted".into()));
        }
        let there = &self.guests[&guest];
        let is_live = running && there.kind == GuestKind::Vm;
        if is_live && let Some(error) = self.lack_for_live_migration(there, to) {
            self.stamped(id, &format!("ERROR: online migrate failure - {error}"));
            return self.then(id, OTHER_SIDE_STARTS, Step::Fail("migration aborted".into()));
        }
        let has_local = there.disks.iter().any(|disk| !self.is_shared(&disk.storage))
            || self.has_local_efi_disk(there);
        if running && there.kind == GuestKind::Vm && has_local && local_bytes == 0 {
            let error = "can't live migrate attached local disks without with-local-disks option";
            self.stamped(id, &format!("ERROR: Problem found while scanning volumes - {error}"));
            return self.then(id, LOCK_DELAY, Step::Fail("migration aborted".into()));
        }
        if running && restart {
            let shutdown_takes = Duration::from_secs(u64::from(there.shutdown_seconds));
            let TaskAction::Migrate { patience, .. } = self.tasks[&id].aim else {
                return;
            };
            if there.ha.is_some() {
                let is_cut_off = !there.responds_to_shutdown() || shutdown_takes > HA_PATIENCE;
                if is_cut_off {
                    self.count_fault(format!("the HA manager stops container {guest} hard"));
                }
                return self.then(
                    id,
                    if is_cut_off { HA_PATIENCE } else { shutdown_takes },
                    Step::Lock,
                );
            }
            // After `lxc-stop` gives up, PVE waits as long again and five seconds more.
            let waits = patience * 2 + Duration::from_secs(5);
            let responds = there.responds_to_shutdown();
            if responds && shutdown_takes <= waits {
                return self.then(id, shutdown_takes, Step::Lock);
            }
            self.then(id, waits, Step::Runs);
            if responds {
                self.then(id, shutdown_takes, Step::LateOff);
            }
            return;
        }
        self.then(id, LOCK_DELAY, Step::Lock);
    }

    /// Carries out one step of a task, unless the task or its host is gone.
    pub(crate) fn task_step(&mut self, id: TaskId, step: Step) {
        let Some(task) = self.tasks.get(&id) else {
            return;
        };
        let alive = self.hosts[&task.host].boot == task.boot;
        if step == Step::LateOff && alive {
            return self.late_off(id);
        }
        if !alive || !task.running() {
            return;
        }
        match (task.failure, &step) {
            (Some(InjectedFailure::Vanishes), _) => return self.end(id, "unexpected status"),
            (Some(InjectedFailure::Idle), _) => {
                self.flapping.new_reason();
                return self.end(id, "OK");
            }
            (Some(InjectedFailure::Aborted), Step::Switch) => {
                let error = "ERROR: migration aborted (duration 00:00:30): Can't connect to \
                             destination address using public key";
                self.stamped(id, error);
                return self.abort(id, "migration aborted");
            }
            (Some(InjectedFailure::Aborted), Step::Done) if task.aim == TaskAction::Hibernate => {
                return self.abort(
                    id,
                    "unable to save VM state and RAM - qemu_savevm_state_complete_precopy error -5",
                );
            }
            (Some(InjectedFailure::Full), Step::Switch) => {
                let error = "ERROR: storage migration for disk to target failed: no space left";
                self.stamped(id, error);
                return self.abort(id, "migration aborted");
            }
            (
                Some(
                    InjectedFailure::Aborted
                    | InjectedFailure::Problems
                    | InjectedFailure::Dies
                    | InjectedFailure::Pauses
                    | InjectedFailure::Full,
                )
                | None,
                _,
            ) => {}
        }
        match step {
            Step::Lock => self.lock_step(id),
            Step::Switch => self.switch(id),
            Step::StartOne(guest) => {
                let host = task.host.clone();
                self.start_for(&host, guest, &Caller::root());
            }
            Step::Next => self.next_backup(id),
            Step::Change(guest, change) => self.change_guest(guest, change),
            Step::Done => self.done(id),
            Step::Fail(text) => self.abort(id, &text),
            Step::Runs => {
                let took = self.now.duration_since(task.started).as_secs();
                let took = format!("{:02}:{:02}:{:02}", took / 3600, took / 60 % 60, took % 60);
                let error = "container did not stop";
                self.stamped(id, &format!("ERROR: migration aborted (duration {took}): {error}"));
                self.abort(id, "migration aborted");
            }
            Step::LateOff => {}
        }
        self.nothing_runs_without_power(id);
        // The QDevice server may run in this guest, so it stops with it.
        if self.device.as_ref().is_some_and(|device| device.server_in.is_some()) {
            self.device_server_follows();
            self.membership_changed();
        }
    }

    /// Stops a guest that the task started again although its host has lost power meanwhile.
    fn nothing_runs_without_power(&mut self, id: TaskId) {
        let guest = self.tasks.get(&id).and_then(|task| task.guest);
        if let Some(there) = guest.and_then(|vmid| self.guests.get_mut(&vmid))
            && !self.hosts[&there.host].phase.draws_power()
        {
            there.run = GuestRunState::Stopped;
        }
    }

    fn late_off(&mut self, id: TaskId) {
        let task = &self.tasks[&id];
        let guest = task.guest;
        let host = task.host.clone();
        let asked = task.started;
        // A guest that was restarted since then has not received the request.
        if let Some(there) = guest.and_then(|vmid| self.guests.get_mut(&vmid))
            && there.host == host
            && there.run == GuestRunState::Running
            && there.since <= asked
        {
            there.run = GuestRunState::Stopped;
            let who = format!("{} {}", there.kind, there.vmid);
            self.tell(who, "shut down after all");
            self.flapping.new_reason();
        }
    }

    /// Locks the guest and begins the long part of the work.
    fn lock_step(&mut self, id: TaskId) {
        let task = &self.tasks[&id];
        let Some(guest) = task.guest else { return };
        let aim = task.aim.clone();
        let link = self.link_bytes_per_second;
        let Some(there) = self.guests.get_mut(&guest) else {
            return self.end(id, "migration aborted");
        };
        match aim {
            TaskAction::Migrate { local_bytes, restart, bytes_per_second, .. } => {
                let link = bytes_per_second.map_or(link, |limit| limit.min(link));
                there.lock = Some("migrate".into());
                let live = there.run != GuestRunState::Stopped && !restart;
                if there.run != GuestRunState::Stopped && restart {
                    there.run = GuestRunState::Stopped;
                    there.to_start_again = true;
                }
                let memory = if live { there.memory_mib << 20 } else { 0 };
                let copying = Duration::from_millis((memory + local_bytes) * 1_000 / link);
                let before = if live { OTHER_SIDE_STARTS } else { SHORT * 3 };
                let since = self.now + before;
                let bytes = memory + local_bytes;
                if let Some(task) = self.tasks.get_mut(&id) {
                    task.copies = Some(MigrationCopy { since, bytes, bytes_per_second: link });
                }
                self.then(id, before + copying, Step::Switch);
            }
            TaskAction::Hibernate => {
                there.lock = Some("suspending".into());
                let bytes = there.memory_mib << 20;
                let takes = Duration::from_millis(bytes * 1_000 / HIBERNATES_BYTES_PER_SECOND);
                self.then(id, takes + STARTS, Step::Done);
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

    /// Moves the config to the target's folder, and with it the guest to that host.
    fn switch(&mut self, id: TaskId) {
        let task = &self.tasks[&id];
        let Some(guest) = task.guest else { return };
        let TaskAction::Migrate { to, .. } = task.aim.clone() else { return };
        let from = task.host.clone();
        // A host that is shutting down accepts no guests, because its daemons stop first.
        let target = &self.hosts[&to];
        let reachable = target.phase.in_cluster() && target.asked_off.is_none();
        if !reachable || !self.quorate(&from) {
            return self.abort(id, "migration aborted");
        }
        if let Some(there) = self.guests.get_mut(&guest) {
            // PVE reverses the direction of the replication.
            if there.replicated_to.remove(&to) {
                there.replicated_to.insert(from.clone());
            }
            there.host = to.clone();
            let live = there.run != GuestRunState::Stopped && !there.to_start_again;
            let type_of = there.config.get("cpu").map(String::as_str).unwrap_or_default();
            let as_its_host = matches!(type_of.split(',').next(), Some("host" | "max"));
            if live && as_its_host && self.hosts[&from].processor != self.hosts[&to].processor {
                self.crashes(id, guest);
            }
            let there = self.guests.get_mut(&guest).expect("it has just moved");
            let settles = if there.run == GuestRunState::Stopped && !there.to_start_again {
                SHORT
            } else {
                SETTLES
            };
            self.then(id, settles, Step::Done);
        }
    }

    /// The guest crashes on a host with another processor; PVE does not notice and reports OK.
    fn crashes(&mut self, id: TaskId, guest: Vmid) {
        let there = self.guests.get_mut(&guest).expect("it has just moved");
        there.run = GuestRunState::Stopped;
        let who = format!("{} {guest}", there.kind);
        self.flapping.new_reason();
        self.tell(who, "crashed: it ran with its host's processor, and this is another");
        match self.tasks[&id].caller.token {
            Some(_) => self.tally.guests_lost += 1,
            None => self.tally.bad_luck += 1,
        }
    }

    /// Ends a failed task and releases its locks.
    pub(crate) fn abort(&mut self, id: TaskId, text: &str) {
        let task = &self.tasks[&id];
        let guest = task.guest;
        let kind = task.kind.clone();
        let aim = task.aim.clone();
        let migrating = matches!(aim, TaskAction::Migrate { .. });
        if migrating && let Some(there) = guest.and_then(|vmid| self.guests.get_mut(&vmid)) {
            if there.lock.as_deref() == Some("migrate") {
                there.lock = None;
            }
            if std::mem::take(&mut there.to_start_again) {
                there.run = GuestRunState::Running;
                there.since = self.now;
            } else {
                self.flapping.may_retry(self.now, there.vmid);
            }
            if let Some(ha) = &mut there.ha {
                ha.settle();
            }
        }
        if let Some(vmid) = guest {
            if matches!(aim, TaskAction::Backup { .. }) {
                self.unlock(vmid, "backup");
            } else if aim == TaskAction::Hibernate {
                self.unlock(vmid, "suspending");
            }
        }
        self.end(id, text);
        if let Some(vmid) = guest {
            self.tell(format!("guest {vmid}"), format!("{kind} failed: {text}"));
        }
    }

    pub(crate) fn end_if_running(&mut self, id: TaskId) {
        if self.tasks.get(&id).is_some_and(Task::running) {
            self.end(id, "OK");
        }
    }

    pub(crate) fn unlock(&mut self, guest: Vmid, lock: &str) {
        if let Some(there) = self.guests.get_mut(&guest)
            && there.lock.as_deref() == Some(lock)
        {
            there.lock = None;
            if std::mem::take(&mut there.runs_for_backup) {
                there.run = GuestRunState::Stopped;
            }
        }
    }

    /// Completes the work: its effect, its count and its log line.
    fn done(&mut self, id: TaskId) {
        let now = self.now;
        let task = &self.tasks[&id];
        let aim = task.aim.clone();
        let from = task.host.clone();
        let started = task.started;
        let over_api = task.caller.token.is_some();
        let guest = task.guest.filter(|vmid| self.guests.contains_key(vmid));
        // A container that does not start on its new host stays there, stopped.
        let there = guest.and_then(|vmid| self.guests.get(&vmid));
        let dies = task.failure == Some(InjectedFailure::Dies)
            && matches!(aim, TaskAction::Migrate { .. });
        // The HA manager starts a container that it has migrated in a later round.
        let by_manager = there.is_some_and(|there| there.to_start_again && there.ha.is_some());
        let starts = there.is_none_or(|there| {
            let up = self.hosts[&there.host].phase.in_cluster();
            !there.to_start_again || by_manager || up && !dies && self.start_error(there).is_none()
        });
        let pauses = task.failure == Some(InjectedFailure::Pauses)
            && matches!(aim, TaskAction::Migrate { .. });
        let problems = task.failure == Some(InjectedFailure::Problems) || dies || pauses || !starts;
        let error = if starts { None } else { there.and_then(|there| self.start_error(there)) };
        let error =
            error.or((dies || pauses).then(|| "tunnel replied 'ERR: resume failed'".into()));
        if let Some(error) = error {
            self.stamped(id, &format!("ERROR: {error}"));
        }
        self.end(id, if problems { "migration problems" } else { "OK" });
        let Some(guest) = guest else {
            return;
        };
        let took = f64::from(u32::try_from(now.duration_since(started).as_millis()).unwrap_or(0));
        let there = self.guests.get_mut(&guest).expect("it is there");
        let who = format!("{} {guest}", there.kind);
        match aim {
            TaskAction::Nothing | TaskAction::Backup { .. } => {}
            TaskAction::Migrate { to, restart, .. } => {
                there.lock = None;
                if let Some(ha) = &mut there.ha {
                    ha.settle();
                    for agent in
                        self.hosts.values_mut().filter(|host| [&from, &to].contains(&&host.name))
                    {
                        agent.ha_busy_at = Some(now);
                    }
                }
                let ran = there.run != GuestRunState::Stopped || there.to_start_again;
                let moved = if restart { "by a restart" } else { "live" };
                let how = match there.run {
                    GuestRunState::Stopped if !there.to_start_again => "stopped",
                    GuestRunState::Stopped
                    | GuestRunState::Running
                    | GuestRunState::Paused
                    | GuestRunState::Suspended => moved,
                };
                if std::mem::take(&mut there.to_start_again) {
                    if starts && !by_manager {
                        there.run = GuestRunState::Running;
                        there.since = now;
                    }
                    self.tally.restarts += 1;
                } else {
                    // PVE counts the uptime of the new process.
                    there.since = now;
                    there.migrated_live = Some(now);
                    self.tally.migrations += 1;
                }
                let died = dies && there.run != GuestRunState::Stopped;
                let paused = pauses && !restart && there.run == GuestRunState::Running;
                if paused {
                    there.run = GuestRunState::Paused;
                    self.tally.bad_luck += 1;
                }
                if died {
                    there.run = GuestRunState::Stopped;
                    there.died = true;
                    self.tally.bad_luck += 1;
                }
                if over_api && ran && there.run == GuestRunState::Stopped {
                    self.watch_stranded(guest, started);
                }
                let seconds = took / 1_000.0;
                self.tell(who.clone(), format!("moved {from} → {to} ({how}, {seconds:.1} s)"));
                if paused {
                    self.tell(who.clone(), "was not resumed there, and is paused");
                }
                if died {
                    self.tell(who, "died as it arrived");
                }
                if by_manager {
                    self.ha_set_requested(guest, HaRequested::Start);
                }
                self.ha_check_all();
            }
            TaskAction::Start => {
                there.run = GuestRunState::Running;
                there.qemu = self.hosts[&there.host].qemu;
                there.went_with_host = false;
                there.since = now;
                there.pid = there.pid.wrapping_add(17);
                let woke = std::mem::take(&mut there.hibernated);
                if woke {
                    there.lock = None;
                }
                let what = if woke { "resumed from disk on" } else { "started on" };
                self.tell(who, format!("{what} {from}"));
                self.device_server_follows();
                self.membership_changed();
            }
            TaskAction::ShutDown { .. } | TaskAction::Stop => {
                let was = std::mem::replace(&mut there.run, GuestRunState::Stopped);
                if was != GuestRunState::Stopped {
                    if over_api && matches!(aim, TaskAction::ShutDown { .. }) {
                        self.tally.shutdowns += 1;
                    }
                    self.tell(who, format!("shut down on {from}"));
                }
                self.device_server_follows();
                self.membership_changed();
            }
            TaskAction::Pause => there.run = GuestRunState::Paused,
            TaskAction::Resume => there.run = GuestRunState::Running,
            TaskAction::Hibernate => {
                there.run = GuestRunState::Stopped;
                there.hibernated = true;
                there.lock = Some("suspended".into());
                self.tally.hibernations += 1;
                self.tell(who, format!("hibernated on {from}"));
            }
        }
    }

    /// Continues with the next guest of a backup, or ends it.
    fn next_backup(&mut self, id: TaskId) {
        let Some(TaskAction::Backup { mode, each, left }) =
            self.tasks.get(&id).map(|task| task.aim.clone())
        else {
            return;
        };
        let mut left = left.into_iter();
        if let Some(finished) = self.tasks.get_mut(&id).and_then(|task| task.guest.take()) {
            self.unlock(finished, "backup");
        }
        let Some(next) = left.next() else {
            let has_failed = self.tasks[&id].log.iter().any(|line| line.starts_with("ERROR: "));
            return self.end(id, if has_failed { "job errors" } else { "OK" });
        };
        let now = self.now;
        let takes = self.interrupt_for_backup(id, next, mode, each);
        if let Some(there) = self.guests.get_mut(&next).filter(|there| there.lock.is_none()) {
            there.lock = Some("backup".into());
            // vzdump starts a stopped VM itself, paused and without a task of its own.
            if there.kind == GuestKind::Vm
                && there.run == GuestRunState::Stopped
                && !there.hibernated
            {
                (there.run, there.runs_for_backup, there.since) =
                    (GuestRunState::Paused, true, now);
            }
        }
        self.log(id, format!("INFO: Starting Backup of VM {next}"));
        if takes.is_none() {
            self.log(id, format!("ERROR: Backup of VM {next} failed - it cannot be stopped"));
        }
        let task = self.tasks.get_mut(&id).expect("it runs");
        task.guest = Some(next);
        task.aim = TaskAction::Backup { mode, each, left: left.collect() };
        self.then(id, takes.unwrap_or(SHORT), Step::Next);
    }

    /// Backs up several guests of one host, one at a time.
    pub(crate) fn back_up(
        &mut self,
        host: &HostName,
        guests: Vec<Vmid>,
        mode: BackupMode,
        each: Duration,
    ) {
        let id = self.begin(host, "vzdump", None, &Caller::root(), TaskAction::Nothing);
        let task = self.tasks.get_mut(&id).expect("just begun");
        task.aim = TaskAction::Backup { mode, each, left: guests };
        if let [only_guest] = task_subject(&task.aim) {
            task.subject = only_guest.to_string();
        }
        self.tell(host.as_str(), "a backup began");
        self.then(id, SHORT, Step::Next);
    }
}

impl World {
    /// A backup that fails before it begins.
    pub(crate) fn backup_fails(&mut self, host: &HostName, why: &str) {
        let id = self.begin(host, "vzdump", None, &Caller::root(), TaskAction::Nothing);
        self.tell(host.as_str(), format!("a backup failed: {why}"));
        self.then(id, SHORT, Step::Fail(why.to_owned()));
    }
}

fn guest_text(guest: Option<Vmid>) -> String {
    guest.map(|vmid| vmid.to_string()).unwrap_or_default()
}

fn task_subject(aim: &TaskAction) -> &[Vmid] {
    match aim {
        TaskAction::Backup { left, .. } => left,
        TaskAction::Nothing
        | TaskAction::Migrate { .. }
        | TaskAction::Start
        | TaskAction::ShutDown { .. }
        | TaskAction::Stop
        | TaskAction::Pause
        | TaskAction::Resume
        | TaskAction::Hibernate => &[],
    }
}
