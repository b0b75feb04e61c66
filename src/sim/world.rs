//! The simulated cluster itself: a deterministic state machine with its own time.
//!
//! All future events are in one queue, ordered by time; [`World::advance_to`] carries them out in
//! that order. It makes no system calls, and all randomness comes from the seed, so the same file,
//! script and requests give the same result.
//!
//! The parts are separate files: `hardware` (membership and votes), `power` (hosts that boot and
//! shut down), `guests` (VMs and containers), `task` (PVE's tasks), `rights` (tokens), `answer`
//! (the API).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::{ClockState, HostName, Mac, Vmid};

use super::ceph_state::Ceph;
use super::circles::Circles;
use super::clock::WallClockError;
use super::file::{DeviceFile, DeviceKind, HostFile, Power, StorageFile, WorldFile};
use super::flapping::{Flapping, GuestAction};
use super::guests::{Guest, GuestRunState};
use super::habit::GuestUsage;
use super::hardware::{ComputedQuorum, CorosyncReport, Hardware, QDeviceConfig};
use super::jobs::Job;
use super::machines::{ExternalDevices, MachineStage};
use super::played::Played;
use super::power::{Host, Phase, PowerStep};
use super::rights::Token;
use super::script::{AnswerFault, Event, Scripted};
use super::tally::{LoggedEvent, SafetyRule, Tally};
use super::task::{Step, Task, TaskId};
use super::upkeep::Upkeep;

/// PVE keeps a broadcast value for five minutes (`status.c`).
pub(crate) const REPORTS_KEPT: Duration = Duration::from_secs(300);

/// A simulated cluster shared between servers, a clock and a test.
pub type SharedWorld = Arc<Mutex<World>>;

/// A simulated cluster.
#[derive(Clone)]
pub struct World {
    pub(crate) cluster: String,
    pub(crate) start: Timestamp,
    pub(crate) now: Timestamp,
    /// A counter that orders events of one instant and makes secrets and digests differ.
    pub(crate) sequence: u64,
    /// All future events, by their time and their `sequence` number.
    pub(crate) due: BTreeMap<(Timestamp, u64), QueuedEvent>,
    pub(crate) hardware: Box<dyn Hardware>,
    pub(crate) hosts: BTreeMap<HostName, Host>,
    pub(crate) devices: ExternalDevices,
    pub(crate) guests: BTreeMap<Vmid, Guest>,
    pub(crate) habits: GuestUsage,
    pub(crate) played: Played,
    pub(crate) storages: BTreeMap<String, Storage>,
    pub(crate) tasks: BTreeMap<TaskId, Task>,
    pub(crate) tokens: BTreeMap<String, Token>,
    /// The QDevice.
    pub(crate) device: Option<DeviceFile>,
    pub(crate) wait_for_all: bool,
    pub(crate) two_node: bool,
    pub(crate) standalone: bool,
    /// The other nodes in the corosync.conf of a host that only looks standalone.
    pub(crate) unseen_nodes: Vec<String>,
    pub(crate) backups: Vec<Job>,
    pub(crate) link_bytes_per_second: u64,
    /// Replications in progress: guest, target.
    pub(crate) replicating: BTreeMap<Vmid, HostName>,
    pub(crate) shutdown_policy: Option<String>,
    pub(crate) ha_disarmed: bool,
    /// Hosts in the HA manager's maintenance mode.
    pub(crate) in_maintenance: BTreeSet<HostName>,
    /// Hosts that the HA manager considers offline, and until when.
    pub(crate) ha_blind: BTreeMap<HostName, Timestamp>,
    pub(crate) ceph: Ceph,
    /// What PVE answers about its firewall, by path.
    pub(crate) firewall: BTreeMap<String, serde_json::Value>,
    /// The interfaces of the machine of `spot` through which no wake-up packet can leave.
    pub(crate) interfaces_down: BTreeSet<String>,
    pub(crate) answer_faults: Vec<AnswerFault>,
    pub(crate) task_faults: Vec<TaskFault>,
    /// From when and until when the cluster's task list stands still.
    pub(crate) tasks_frozen: Option<(Timestamp, Timestamp)>,
    pub(crate) wall: WallClockError,
    pub(crate) tally: Tally,
    pub(crate) flapping: Flapping,
    pub(crate) stranding: Stranding,
    pub(crate) circles: Circles,
    pub(crate) log: Vec<LoggedEvent>,
    /// What the script and the users have done, with its time.
    pub(crate) applied: Vec<(Timestamp, Event)>,
    /// Counts events, except the regular reports of the hosts.
    pub(crate) changes: u64,
    /// When a host or the QDevice was last lost: no caller could foresee harm within seconds of
    /// that.
    pub(crate) last_crash: Option<Timestamp>,
    /// Network cards for which wake-up packets were sent, until a caller takes the list.
    pub(crate) woken_macs: Vec<Mac>,
    /// The certificate of the cluster's CA in PEM, if the cluster is served on sockets.
    pub(crate) authority: Option<String>,
    /// Called after time has passed; the server then opens and closes its ports.
    watcher: Option<Watcher>,
}

type Watcher = Arc<dyn Fn(&World) + Send + Sync>;

/// An event in the queue.
#[derive(Clone, Debug)]
pub(crate) enum QueuedEvent {
    /// A step of a host, which is dropped unless the host is still in the boot with this number.
    Host(HostName, u64, PowerStep),
    /// The same for a machine beside the cluster.
    Machine(HostName, u64, MachineStage),
    Task(TaskId, Step),
    Script(Box<Event>),
    /// The HA manager checks a guest.
    HaRound(Vmid),
    /// The HA manager fences a host for its stopped guests.
    HaFence(HostName),
    /// The deadline for rescuing a guest that a migration left stopped, with the start of that
    /// migration.
    Stranded(Vmid, Timestamp),
    /// The use of a guest begins or ends.
    Habits(Vmid),
    /// A burst or a spike of a guest begins or ends.
    Rhythm(Vmid),
    /// A backup job starts.
    Backup(usize),
    /// A replication ends.
    Replicated(Vmid),
    /// Another program's task ends.
    Ends(TaskId),
}

/// A storage and its current state.
#[derive(Clone, Debug)]
pub(crate) struct Storage {
    pub file: StorageFile,
    pub active: bool,
}

/// An injected fault for the next task of this kind.
#[derive(Clone, Debug)]
pub(crate) struct TaskFault {
    pub kind: String,
    pub guest: Option<Vmid>,
    pub failure: super::task::InjectedFailure,
}

/// The moves of API tokens that left a guest stopped, and what may excuse their caller.
#[derive(Clone, Debug, Default)]
pub(crate) struct Stranding {
    /// When each of these moves began. A further request for the guest removes it.
    pub untried: BTreeMap<Vmid, Timestamp>,
    /// The last event of the script, or the last answer that went wrong.
    pub last_fault: Option<Timestamp>,
    /// The last command, signal or edge of a window.
    pub last_news: Option<Timestamp>,
}

/// The membership and votes of a world file's cluster, with all hosts off.
fn computed_quorum(file: &WorldFile, hosts: &BTreeMap<HostName, Host>) -> ComputedQuorum {
    let votes: Vec<(HostName, u32, u32)> =
        hosts.values().map(|host| (host.name.clone(), host.number, host.votes)).collect();
    let device = file.qdevice.as_ref().map(|device| QDeviceConfig {
        ffsplit: device.algorithm == DeviceKind::Ffsplit,
        votes: device.votes,
        server_alive: true,
    });
    ComputedQuorum::new(&votes, device, file.wait_for_all, file.config_version)
        .with_two_node(file.two_node)
}

impl World {
    /// Reads a world file (see [`crate`]). The error is one sentence that includes the
    /// place.
    pub fn read(text: &str) -> Result<World, String> {
        let mut file = WorldFile::read(text)?;
        let entries = std::mem::take(&mut file.backups);
        let zone = match &file.timezone {
            None => TimeZone::UTC,
            Some(name) => TimeZone::get(name).map_err(|_| {
                format!("`timezone: {name}` is not a time zone such as Europe/Berlin")
            })?,
        };
        let backups = entries
            .into_iter()
            .zip(1..)
            .map(|(entry, number)| Job::read(entry, number, &zone))
            .collect::<Result<_, String>>()?;
        let devices = ExternalDevices::read(&file, &zone)?;

        let mut world = World::new(file, zone);
        world.set_devices(devices);
        world.backups = backups;
        world.schedule_backups();
        Ok(world)
    }

    /// The reference home: three hosts with 3, 1 and 1 votes and a handful of guests.
    pub fn reference() -> World {
        World::read(super::REFERENCE).expect("the reference world is tested")
    }

    fn new(file: WorldFile, zone: TimeZone) -> World {
        let hosts: BTreeMap<HostName, Host> = file
            .hosts
            .iter()
            .zip(1..)
            .map(|(host, number)| (host.name.clone(), Host::new(host, number)))
            .collect();
        let hardware = computed_quorum(&file, &hosts);
        let ceph = Ceph::new(&file);
        let storage =
            |file: &StorageFile| (file.name.clone(), Storage { file: file.clone(), active: true });
        let history = Duration::from_hours(24 * u64::from(file.history_days));

        let mut world = World {
            cluster: file.cluster,
            start: file.start,
            now: file.start,
            sequence: file.seed.wrapping_mul(1_000),
            due: BTreeMap::new(),
            hardware: Box::new(hardware),
            hosts,
            devices: ExternalDevices::default(),
            guests: BTreeMap::new(),
            habits: GuestUsage::new(zone, file.seed, file.start - history),
            played: Played::default(),
            storages: file.storages.iter().map(storage).collect(),
            tasks: BTreeMap::new(),
            tokens: Token::all(&file.tokens),
            device: file.qdevice,
            wait_for_all: file.wait_for_all,
            two_node: file.two_node,
            standalone: file.standalone,
            unseen_nodes: file.unseen_nodes,
            backups: Vec::new(),
            link_bytes_per_second: file.link_megabytes_per_second.max(1) * 1_000_000,
            replicating: BTreeMap::new(),
            shutdown_policy: file.shutdown_policy,
            ha_disarmed: file.ha_disarmed,
            in_maintenance: BTreeSet::new(),
            ha_blind: BTreeMap::new(),
            ceph,
            firewall: file.firewall,
            interfaces_down: BTreeSet::new(),
            answer_faults: Vec::new(),
            task_faults: Vec::new(),
            tasks_frozen: None,
            wall: WallClockError::default(),
            tally: Tally::default(),
            flapping: Flapping::default(),
            stranding: Stranding::default(),
            circles: Circles::default(),
            log: Vec::new(),
            applied: Vec::new(),
            changes: 0,
            woken_macs: Vec::new(),
            last_crash: None,
            authority: None,
            watcher: None,
        };

        for guest in &file.guests {
            world.add_guest(guest);
            let has_run = world.guests[&guest.vmid].run != GuestRunState::Stopped;
            world.played.ran_before.insert(guest.vmid, has_run);
        }
        for host in &file.hosts {
            world.set_running(host);
        }
        world.add_script(file.script);
        world
    }

    /// Puts a host into the state that it has had for a long time when the simulation begins.
    fn set_running(&mut self, file: &HostFile) {
        self.host_mut(&file.name).upkeep = Upkeep::new(&file.pools, file.certificate, self.now);
        match file.state {
            Power::On => self.set_long_running(&file.name),
            Power::Off => {
                for guest in self.guests.values_mut().filter(|guest| guest.host == file.name) {
                    guest.run = GuestRunState::Stopped;
                }
            }
        }
    }

    /// Adds lines to the script; those in the past happen at once.
    pub fn add_script(&mut self, script: Vec<Scripted>) {
        for line in script {
            let at = line.at(self.start).max(self.now);
            self.queue_at(at, QueuedEvent::Script(Box::new(line.event)));
        }
    }

    pub fn now(&self) -> Timestamp {
        self.now
    }

    pub fn start(&self) -> Timestamp {
        self.start
    }

    /// The time zone of the hosts.
    pub fn zone(&self) -> &TimeZone {
        &self.habits.zone
    }

    pub fn cluster(&self) -> &str {
        &self.cluster
    }

    /// The counts so far.
    pub fn tally(&self) -> Tally {
        self.tally.clone()
    }

    /// How long a running part of the cluster has been without the quorum that it had before.
    pub fn without_quorum(&self) -> Duration {
        self.tally.without_quorum
    }

    /// The log so far, oldest line first.
    pub fn log(&self) -> &[LoggedEvent] {
        &self.log
    }

    /// Empties the log, so that a long run does not collect it.
    pub fn take_log(&mut self) -> Vec<LoggedEvent> {
        std::mem::take(&mut self.log)
    }

    /// The events that were carried out since the last call.
    pub fn take_events(&mut self) -> Vec<(Timestamp, Event)> {
        std::mem::take(&mut self.applied)
    }

    pub fn hosts(&self) -> impl Iterator<Item = &Host> {
        self.hosts.values()
    }

    pub fn guests(&self) -> impl Iterator<Item = &Guest> {
        self.guests.values()
    }

    /// The hosts and machines that serve a storage, themselves or by a guest.
    pub fn storage_hosts(&self) -> impl Iterator<Item = &HostName> {
        self.storages.values().filter_map(|storage| {
            let guest = storage.file.served_by_guest.and_then(|vmid| self.guest(vmid));
            guest.map(|guest| &guest.host).or(storage.file.served_by.as_ref())
        })
    }

    /// Guests that crashed in a migration.
    pub fn died(&self) -> impl Iterator<Item = Vmid> {
        self.guests.values().filter(|guest| guest.died).map(|guest| guest.vmid)
    }

    /// Guests that stopped with their host and have not been started since.
    pub fn went_with_host(&self) -> impl Iterator<Item = Vmid> {
        self.guests.values().filter(|guest| guest.went_with_host).map(|guest| guest.vmid)
    }

    /// What corosync reports on `host`.
    pub fn view(&self, host: &HostName) -> Option<CorosyncReport> {
        self.hardware.view(host)
    }

    /// Replaces the implementation of power and membership; every host must be off.
    pub fn over(mut self, hardware: Box<dyn Hardware>) -> World {
        assert!(
            self.hosts.values().all(|host| host.phase == Phase::Off),
            "membership cannot change hands while hosts run"
        );
        self.hardware = hardware;
        self
    }

    /// The wall clock of the host on which `spot` runs.
    pub fn wall(&self) -> WallClockError {
        self.wall
    }

    /// When the next event happens.
    pub fn next_event_at(&self) -> Option<Timestamp> {
        let queued = self.due.keys().next().map(|(at, _)| *at);
        [queued, self.hardware.next_change_at()].into_iter().flatten().min()
    }

    /// Carries out all events up to and including `to`; does nothing if `to` is in the past.
    pub fn advance_to(&mut self, to: Timestamp) {
        while let Some(next) = self.next_event_at().filter(|next| *next <= to) {
            self.move_time_to(next);
            if self.hardware.next_change_at().is_some_and(|at| at <= next) {
                self.hardware.advance_to(next);
                self.changes += 1;
                self.membership_changed();
            } else if let Some((_, due)) = self.due.pop_first() {
                self.carry_out(due);
            }
        }

        self.move_time_to(to);
        if let Some(watcher) = self.watcher.clone() {
            watcher(self);
        }
    }

    /// Has `watcher` called whenever time has passed.
    pub fn watch(&mut self, watcher: impl Fn(&World) + Send + Sync + 'static) {
        self.watcher = Some(Arc::new(watcher));
    }

    /// Sets the hosts' certificate fingerprints and the cluster's CA certificate (PEM).
    pub fn set_certificates(&mut self, fingerprints: &BTreeMap<HostName, String>, authority: &str) {
        self.authority = Some(authority.to_owned());
        for (name, fingerprint) in fingerprints {
            if let Some(host) = self.hosts.get_mut(name) {
                host.fingerprint.clone_from(fingerprint);
            }
        }
    }

    /// Network cards for which wake-up packets were sent since the last call.
    pub fn take_woken_macs(&mut self) -> Vec<Mac> {
        std::mem::take(&mut self.woken_macs)
    }

    /// While this number stays the same, only time has passed.
    pub fn changes(&self) -> u64 {
        self.changes
    }

    fn carry_out(&mut self, event: QueuedEvent) {
        if !matches!(event, QueuedEvent::Host(_, _, PowerStep::Report)) {
            self.changes += 1;
        }

        // What people and other programs do may justify new requests.
        let is_from_outside = matches!(
            event,
            QueuedEvent::Script(_)
                | QueuedEvent::Habits(_)
                | QueuedEvent::Backup(_)
                | QueuedEvent::Replicated(_)
                | QueuedEvent::Ends(_)
        );

        match event {
            QueuedEvent::Host(host, boot, step) => self.host_stage(&host, boot, step),
            QueuedEvent::Machine(name, boot, stage) => self.machine_stage(&name, boot, stage),
            QueuedEvent::Task(task, step) => self.task_step(task, step),
            QueuedEvent::Script(event) => {
                self.stranding.last_fault = Some(self.now);
                self.apply_event(&event);
            }
            QueuedEvent::HaFence(host) => self.ha_fence(&host),
            QueuedEvent::Stranded(guest, began) => self.count_stranded(guest, began),
            QueuedEvent::Habits(guest) => self.follow_habits(guest),
            QueuedEvent::Rhythm(guest) => self.follow_rhythm(guest),
            QueuedEvent::HaRound(guest) => self.ha_round(guest),
            QueuedEvent::Replicated(guest) => {
                self.replicating.remove(&guest);
            }
            QueuedEvent::Ends(task) => self.end_if_running(task),
            QueuedEvent::Backup(job) => self.run_backup(job),
        }

        if is_from_outside {
            self.flapping.new_reason();
            self.circles.outside_reason(self.now);
        }
    }

    /// Advances the time and updates the counts that depend on it.
    fn move_time_to(&mut self, to: Timestamp) {
        // Many things happen at the same instant.
        let passed = Duration::try_from(to.duration_since(self.now)).unwrap_or_default();
        if passed.is_zero() {
            return;
        }

        for host in self.hosts.values().filter(|host| host.phase.draws_power()) {
            *self.tally.awake.entry(host.name.clone()).or_default() += passed;
        }
        for machine in self.devices.machines.values().filter(|machine| machine.phase.draws_power())
        {
            *self.tally.awake.entry(machine.name.clone()).or_default() += passed;
        }
        if self.quorum_is_missed() {
            self.tally.without_quorum += passed;
        }

        self.count_use(to, passed);
        self.now = to;
    }

    /// Whether a running host has lost the quorum that it had.
    fn quorum_is_missed(&self) -> bool {
        self.hosts.values().any(|host| {
            host.had_quorum
                && !self.hardware.quorate(&host.name)
                && self.hardware.view(&host.name).is_some()
        })
    }

    /// Must be called after every change of membership or votes.
    pub(crate) fn membership_changed(&mut self) {
        for name in self.hosts.keys().cloned().collect::<Vec<_>>() {
            self.refresh_quorum_cache(&name);
            let quorate = self.quorate(&name);
            let host = self.host_mut(&name);
            if host.had_quorum && !quorate && host.phase.in_cluster() && !host.missed_quorum {
                host.missed_quorum = true;
                self.log_event(name.as_str(), "lost quorum");
                self.flapping.new_reason();
            } else if quorate {
                let returned = std::mem::take(&mut host.missed_quorum);
                host.had_quorum = true;
                if returned {
                    self.log_event(name.as_str(), "has quorum again");
                    self.flapping.new_reason();
                }
            }
        }
    }

    /// Whether the world is a single host that shows no cluster.
    pub fn is_standalone(&self) -> bool {
        self.standalone
    }

    /// Whether there is no corosync.conf.
    pub(crate) fn has_no_cluster(&self) -> bool {
        self.standalone && self.unseen_nodes.is_empty()
    }

    /// Whether `host` itself sees a quorate cluster.
    pub fn quorate(&self, host: &HostName) -> bool {
        self.hardware.quorate(host)
    }

    /// Whether `by` lists `seen` as a member.
    pub fn sees(&self, by: &HostName, seen: &HostName) -> bool {
        self.hardware.sees(by, seen)
    }

    pub fn host(&self, name: &HostName) -> Option<&Host> {
        self.hosts.get(name)
    }

    /// The host that PVE calls `node`.
    pub fn by_node(&self, node: &str) -> Option<&Host> {
        self.hosts.values().find(|host| host.node == node)
    }

    pub fn guest(&self, vmid: Vmid) -> Option<&Guest> {
        self.guests.get(&vmid)
    }

    pub(crate) fn host_mut(&mut self, name: &HostName) -> &mut Host {
        self.hosts.get_mut(name).expect("names of hosts are checked when the world is read")
    }

    pub(crate) fn queue_at(&mut self, at: Timestamp, event: QueuedEvent) {
        self.sequence += 1;
        self.due.insert((at, self.sequence), event);
    }

    pub(crate) fn queue_after(&mut self, after: Duration, event: QueuedEvent) {
        self.queue_at(self.now + after, event);
    }

    pub(crate) fn log_event(&mut self, who: impl Into<String>, what: impl Into<String>) {
        let event = LoggedEvent { at: self.now, who: who.into(), what: what.into() };
        self.log.push(event);
    }

    /// Counts a broken safety rule and logs it.
    pub fn broken(&mut self, rule: SafetyRule, what: String) {
        *self.tally.broken.entry(rule).or_default() += 1;
        self.log_event("promise", format!("broken: {what}"));
        self.tally.promises_broken.push(format!("{}: {what}", self.now));
    }

    /// Something has happened outside of the cluster that may justify new requests: a command, the
    /// edge of a window or a lease, another policy or signal.
    pub fn has_news(&mut self) {
        self.flapping.informed = true;
        self.stranding.last_news = Some(self.now);
        self.flapping.new_reason();
        self.explains_circles();
    }

    /// Reports a cause for a host's next power-off or wake that does not justify repeating a
    /// request for a guest at once: a test wake, a window ahead, a try after a failure.
    pub fn explains_circles(&mut self) {
        self.circles.outside_reason(self.now);
    }

    /// Counts a finding of [`Circles`] as a broken rule, but only if a caller reports commands and
    /// windows: without them, an ordinary schedule looks like a circle.
    pub(crate) fn count_circle(&mut self, circle: Option<String>) {
        if self.flapping.informed
            && let Some(circle) = circle
        {
            self.broken(SafetyRule::Flapping, circle);
        }
    }

    /// Counts a broken rule if a request for a guest repeats earlier ones without a new reason.
    pub(crate) fn count_request(&mut self, guest: Vmid, action: GuestAction) {
        self.stranding.untried.remove(&guest);
        let circle = self.circles.requested(self.now, guest, &action);
        if let Some(flaps) = self.flapping.count(self.now, guest, action) {
            self.broken(SafetyRule::Flapping, flaps);
        } else {
            self.count_circle(circle);
        }
    }

    /// Counts and logs harm that no caller could foresee, which breaks no safety rule.
    pub(crate) fn count_bad_luck(&mut self, what: String) {
        self.log_event("bad luck", what);
        self.tally.bad_luck += 1;
    }

    pub(crate) fn set_clock(&mut self, state: ClockState) {
        self.wall.state = state;
    }

    /// Whether `storage` can be used on `host` now.
    pub(crate) fn storage_active(&self, storage: &Storage, host: &HostName) -> bool {
        let file = &storage.file;
        let is_on_host = file.hosts.as_ref().is_none_or(|hosts| hosts.contains(host));
        let is_up = |server: &HostName| self.phase(server).is_some_and(Phase::in_cluster);
        let is_served = file.served_by.as_ref().is_none_or(is_up)
            && file.served_by_guest.is_none_or(|guest| self.is_serving(guest))
            && !self.is_below_dead_mount(file.path.as_deref(), host);
        let is_base_active =
            self.base_of(storage).is_none_or(|base| self.storage_active(base, host));
        is_on_host && storage.active && !file.disabled && is_served && is_base_active
    }

    fn base_of(&self, storage: &Storage) -> Option<&Storage> {
        self.storages.get(storage.file.base.as_ref()?)
    }

    /// The storage with this `name`, and the one on which it lies.
    pub(crate) fn storage_and_base(&self, name: &str) -> impl Iterator<Item = &Storage> {
        std::iter::successors(self.storages.get(name), |storage| self.base_of(storage))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_reference_home_is_quorate_with_host3_off() {
        let world = World::reference();
        assert!(world.quorate(&"host1".into()));
        let host3 = world.host(&"host3".into()).expect("host3");
        assert_eq!(host3.phase, Phase::Off);
    }

    #[test]
    fn a_clock_set_back_changes_nothing() {
        let mut world = World::reference();
        let now = world.now();
        world.advance_to(now - Duration::from_secs(60));
        assert_eq!(world.now(), now);
    }
}
