//! Guests of the simulated cluster: what they are, what starts and stops them, what people do to
//! them.
//!
//! A guest belongs to the host whose folder holds its config, as in PVE: that changes at once and
//! survives the loss of the host. Only its host knows whether the guest runs; the other hosts use
//! the last broadcast.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{GuestKind, HostName, Vmid};

use super::file::{DiskFile, GuestFile, GuestState, StartupFile};
use super::habit::Routine;
use super::power::HA_ROUND;
use super::qemu::QemuVersion;
use super::rhythm::Rhythm;
use super::task::{Caller, Step, TaskAction};
use super::world::{QueuedEvent, World};

/// How long startall waits after each guest without an `up` delay (VMs only; containers do not
/// wait).
const UP_DELAY: Duration = Duration::from_secs(3);
/// How long startall needs to start one guest.
const ONE_START: Duration = Duration::from_secs(2);

/// A host reports the figures of its guests more often than this, unless its pvestatd hangs.
const MAX_REPORT_INTERVAL: Duration = Duration::from_secs(30);

/// The share of its processors that an idle guest uses (recorded).
pub(crate) const IDLE_CPU: f64 = 0.0111015205357642;

/// Whether a guest runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuestRunState {
    Stopped,
    Running,
    Paused,
    /// A VM has suspended itself to its memory.
    Suspended,
}

impl GuestRunState {
    /// The QMP state that the host broadcasts.
    pub fn word(self) -> &'static str {
        match self {
            GuestRunState::Stopped => "stopped",
            GuestRunState::Running => "running",
            GuestRunState::Paused => "paused",
            GuestRunState::Suspended => "suspended",
        }
    }

    /// The state in the host's own lists, which do not show a pause.
    pub fn live_word(self) -> &'static str {
        match self {
            GuestRunState::Stopped => "stopped",
            GuestRunState::Running | GuestRunState::Paused | GuestRunState::Suspended => "running",
        }
    }
}

/// A VM or container.
#[derive(Clone, Debug)]
pub struct Guest {
    pub vmid: Vmid,
    pub kind: GuestKind,
    pub name: String,
    pub host: HostName,
    pub run: GuestRunState,
    /// When it last started.
    pub since: Timestamp,
    pub memory_mib: u64,
    pub lock: Option<String>,
    pub hibernated: bool,
    pub template: bool,
    pub hidden: bool,
    /// That of the host on which it was made.
    pub(crate) architecture: String,
    /// That of the host on which it was started.
    pub qemu: QemuVersion,
    pub(crate) cores: u32,
    /// The share of its processors that it uses.
    pub(crate) cpu: f64,
    /// The share of its memory that its host counts as used.
    pub(crate) memory: f64,
    /// What its network cards and disks carry, in bytes per second.
    pub(crate) network_rate: u64,
    pub(crate) disk_rate: u64,
    pub(crate) rhythm: Rhythm,
    pub(crate) disks: Vec<DiskFile>,
    pub(crate) onboot: bool,
    pub(crate) startup: StartupFile,
    /// As PVE keeps them: `a;b`.
    pub(crate) tags: String,
    pub(crate) pool: Option<String>,
    pub(crate) hostpci: Vec<String>,
    pub(crate) config: BTreeMap<String, String>,
    pub(crate) replicated_to: BTreeSet<HostName>,
    pub(crate) starts_on: Option<BTreeSet<HostName>>,
    pub(crate) needs: BTreeSet<Vmid>,
    pub(crate) boot_seconds: Option<u32>,
    /// When it last arrived by a live migration, which renews `since` without a boot.
    pub(crate) migrated_live: Option<Timestamp>,
    pub(crate) deaf: bool,
    pub(crate) shutdown_seconds: u32,
    pub(crate) protection: bool,
    pub(crate) ha: Option<Ha>,
    pub(crate) ha_with: BTreeSet<Vmid>,
    pub(crate) ha_apart: BTreeSet<Vmid>,
    pub(crate) ha_likes: BTreeMap<HostName, u32>,
    pub(crate) ha_strict: bool,
    pub(crate) ha_stays: bool,
    pub(crate) ha_avoids: bool,
    pub(crate) pid: u32,
    /// A restart migration starts it again at the end.
    pub(crate) to_start_again: bool,
    /// It crashed in its last migration.
    pub(crate) died: bool,
    /// It stopped with its host and has not been started since.
    pub(crate) went_with_host: bool,
    /// It was stopped and runs only for its backup.
    pub(crate) runs_for_backup: bool,
    /// PVE lists a container as running while LXC tries to start it, and until it has cleaned up.
    pub(crate) seems_to_run_until: Option<Timestamp>,
    /// What its host last broadcast about it.
    pub(crate) figures: Option<Figures>,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Figures {
    pub at: Timestamp,
    pub status: &'static str,
    pub uptime: u64,
    /// Bytes since it started.
    pub network: u64,
    pub disk: u64,
}

/// The HA state of a guest.
#[derive(Clone, Debug)]
pub(crate) struct Ha {
    pub requested: String,
    pub state: String,
    pub next: Option<HaRequested>,
}

#[derive(Clone, Debug)]
pub(crate) enum HaRequested {
    Migrate(HostName),
    Start,
    Stop,
}

impl Guest {
    /// PVE passes a start or stop of one of its resources to the HA manager.
    pub(crate) fn tell_ha(&mut self, state: &str) {
        if let Some(ha) = &mut self.ha {
            ha.requested = state.into();
            ha.state = state.into();
        }
    }

    pub fn uptime_seconds(&self, now: Timestamp) -> u64 {
        match self.run {
            GuestRunState::Stopped => 0,
            GuestRunState::Running | GuestRunState::Paused | GuestRunState::Suspended => {
                u64::try_from(now.duration_since(self.since).as_secs()).unwrap_or(0)
            }
        }
    }

    /// The state that its host believes it to be in.
    pub(crate) fn shown_state(&self, now: Timestamp) -> GuestRunState {
        if Some(now) < self.seems_to_run_until { GuestRunState::Running } else { self.run }
    }

    /// What its host broadcasts about it at `now`.
    pub(crate) fn figures_at(&self, now: Timestamp) -> Figures {
        // The counters begin anew with each start.
        let last = self.figures.filter(|last| last.at >= self.since && last.uptime > 0);
        let from = last.map_or(self.since, |last| last.at);
        let passed = u64::try_from(now.duration_since(from).as_millis()).unwrap_or(0);
        let runs = self.run != GuestRunState::Stopped;
        let carried = |before: fn(&Figures) -> u64, rate: u64| {
            let rate = if self.load_pauses() { 0 } else { rate };
            if runs { last.as_ref().map_or(0, before) + rate * passed / 1_000 } else { 0 }
        };
        Figures {
            at: now,
            status: self.shown_state(now).word(),
            uptime: self.uptime_seconds(now),
            network: carried(|last| last.network, self.network_rate),
            disk: carried(|last| last.disk, self.disk_rate),
        }
    }

    /// The share of its processors that it uses now.
    pub(crate) fn cpu_share(&self) -> f64 {
        if self.run == GuestRunState::Suspended {
            return 0.0;
        }
        let own = if self.load_pauses() { IDLE_CPU.min(self.cpu) } else { self.cpu };
        own.max(self.rhythm.spike_cpu)
    }

    /// The share of its processors and the bytes per second of the load that goes on, without its
    /// spikes. `None` while PVE cannot show it, or it comes in bursts that are short or far apart.
    pub fn lasting_load(&self, now: Timestamp) -> Option<(f64, u64)> {
        let is_reported =
            self.figures.is_some_and(|figures| now <= figures.at + MAX_REPORT_INTERVAL);
        let is_plain = self.rhythm.bursts.is_none_or(|bursts| bursts.is_plain_to_see());
        let is_shown = is_reported && !self.hidden && self.lock.is_none();
        (is_shown && is_plain).then_some((self.cpu, self.network_rate + self.disk_rate))
    }

    /// The bytes per second that it sends over the network while it has load.
    pub fn sending_rate(&self) -> u64 {
        self.network_rate
    }

    fn load_pauses(&self) -> bool {
        self.run == GuestRunState::Suspended || self.rhythm.between_bursts
    }

    /// `VM` or `CT`, as error texts write it.
    pub(crate) fn kind_in_capitals(&self) -> &'static str {
        match self.kind {
            GuestKind::Vm => "VM",
            GuestKind::Ct => "CT",
        }
    }

    pub(crate) fn responds_to_shutdown(&self) -> bool {
        !self.deaf && self.run == GuestRunState::Running
    }

    /// Whether the HA manager should keep it running on `host`.
    pub(crate) fn ha_wants(&self, host: &HostName) -> bool {
        self.host == *host && self.ha.as_ref().is_some_and(|ha| ha.requested == "started")
    }

    /// The cores that PVE shows: a container with `cpulimit` may have a fraction of one.
    pub(crate) fn shown_cores(&self) -> serde_json::Number {
        let limit = if self.kind == GuestKind::Ct { self.config.get("cpulimit") } else { None };
        limit.and_then(|limit| limit.parse().ok()).unwrap_or_else(|| self.cores.into())
    }

    pub fn pool(&self) -> Option<&str> {
        self.pool.as_deref()
    }

    pub fn tags(&self) -> BTreeSet<String> {
        self.tags.split(';').filter(|tag| !tag.is_empty()).map(str::to_owned).collect()
    }

    /// PVE's start order: by `order`, guests without one last, then by number.
    fn place_in_order(&self) -> (u32, Vmid) {
        (self.startup.order.unwrap_or(u32::MAX), self.vmid)
    }
}

impl World {
    /// Adds a guest in the state that its file gives.
    pub(crate) fn put_guest(&mut self, file: &GuestFile) {
        let run = match file.state {
            GuestState::Running => GuestRunState::Running,
            GuestState::Paused => GuestRunState::Paused,
            GuestState::Stopped | GuestState::Hibernated => GuestRunState::Stopped,
        };
        let hibernated = file.state == GuestState::Hibernated;
        let lock = file.lock.clone().or(hibernated.then(|| "suspended".to_owned()));
        let default_name = match file.kind {
            GuestKind::Vm => format!("VM {}", file.vmid),
            GuestKind::Ct => format!("CT{}", file.vmid),
        };
        let ha = file.ha.as_deref().and_then(Ha::requested);
        let guest = Guest {
            vmid: file.vmid,
            kind: file.kind,
            name: file.name.clone().unwrap_or(default_name),
            host: file.host.clone(),
            run: if file.template { GuestRunState::Stopped } else { run },
            since: self.now - Duration::from_secs(5 * 86_400),
            memory_mib: file.memory_mib,
            lock,
            hibernated,
            template: file.template,
            hidden: file.hidden,
            architecture: self.hosts[&file.host].architecture.clone(),
            qemu: self.hosts[&file.host].qemu,
            cores: file.cores,
            cpu: IDLE_CPU,
            memory: 1.0,
            network_rate: 0,
            disk_rate: 0,
            rhythm: Rhythm::with_spikes(file.spikes),
            disks: file.disks.clone().unwrap_or_default(),
            onboot: file.onboot,
            startup: file.startup.clone(),
            tags: file.tags.iter().map(String::as_str).collect::<Vec<_>>().join(";"),
            pool: file.pool.clone(),
            hostpci: file.hostpci.clone(),
            config: file.config.clone(),
            replicated_to: file.replicated_to.clone(),
            starts_on: file.starts_on.clone(),
            needs: file.needs.clone(),
            boot_seconds: file.boot_seconds,
            migrated_live: None,
            deaf: file.deaf,
            shutdown_seconds: file.shutdown_seconds,
            protection: file.protection,
            ha,
            ha_with: file.ha_with.clone(),
            ha_apart: file.ha_apart.clone(),
            ha_likes: file.ha_likes.clone(),
            ha_strict: file.ha_strict,
            ha_stays: file.ha_stays,
            ha_avoids: file.ha_avoids,
            pid: 2_000 + file.vmid.0,
            to_start_again: false,
            died: false,
            went_with_host: false,
            runs_for_backup: false,
            seems_to_run_until: None,
            figures: None,
        };
        self.guests.insert(guest.vmid, guest);
        self.follow_rhythm(file.vmid);
        // The agent has tried to start a guest before the manager gave it up.
        if file.ha.as_deref() == Some("error") {
            self.ha_agent_works(file.vmid);
        }
        if !file.habits.is_empty() {
            let on_demand = file.state == GuestState::Stopped;
            let routine = Routine { habits: file.habits.clone(), on_demand };
            self.habits.routines.insert(file.vmid, routine);
            self.at(self.now, QueuedEvent::Habits(file.vmid));
        }
    }

    /// Volumes on local storages that further config lines name: key, volume, line.
    pub(crate) fn local_lines<'a>(&self, guest: &'a Guest) -> Vec<(&'a str, &'a str, &'a str)> {
        let local = |(key, line): (&'a String, &'a String)| {
            let volume = line.split(',').next().unwrap_or("");
            let (storage, _) = volume.split_once(':')?;
            let known = self.storages.contains_key(storage) && !self.is_shared(storage);
            known.then_some((key.as_str(), volume, line.as_str()))
        };
        guest.config.iter().filter_map(local).collect()
    }

    /// Unlike the state of a TPM and a cloud-init drive, PVE counts EFI variables as a local disk.
    pub(crate) fn has_local_efi_disk(&self, guest: &Guest) -> bool {
        self.local_lines(guest).iter().any(|(key, ..)| *key == "efidisk0")
    }

    /// How much of the local disks of a guest a migration `to` that host copies.
    pub(crate) fn bytes_to_copy(&self, guest: &Guest, to: &HostName) -> u64 {
        // A replica needs only the changes of the last minutes.
        if guest.replicated_to.contains(to) {
            return 1;
        }
        let local_disks = guest.disks.iter().filter(|disk| !self.is_shared(&disk.storage));
        let mut bytes: u64 = local_disks.map(|disk| disk.gib << 30).sum();
        if self.has_local_efi_disk(guest) {
            bytes += 4 << 20;
        }
        // PVE copies a container's volume on a local storage even if it is marked as shared.
        if guest.kind == GuestKind::Ct {
            let lines = self.local_lines(guest).into_iter();
            let sizes = lines.filter_map(|(.., line)| line.split_once("size=")?.1.split_once('G'));
            bytes += sizes.filter_map(|(gib, _)| gib.parse::<u64>().ok()).sum::<u64>() * (1 << 30);
        }
        bytes
    }

    pub(crate) fn is_shared(&self, storage: &str) -> bool {
        self.storages.get(storage).is_some_and(|storage| storage.file.shared)
    }

    /// PVE's refusal to start a guest that needs a PCI device of another one on its host.
    pub(crate) fn device_in_use(&self, guest: Vmid) -> Option<String> {
        let there = self.guests.get(&guest).filter(|there| !there.hostpci.is_empty())?;
        let starts: BTreeSet<Vmid> = self
            .running_tasks(&there.host)
            .filter(|task| task.aim == TaskAction::Start)
            .filter_map(|task| task.guest)
            .collect();
        let up =
            |other: &&Guest| other.run != GuestRunState::Stopped || starts.contains(&other.vmid);
        let others = self.guests.values().filter(|other| other.host == there.host);
        others.filter(|other| other.vmid != guest).filter(up).find_map(|other| {
            let device = there.hostpci.iter().find(|device| other.hostpci.contains(device))?;
            let device = device.split(',').next()?;
            let holder = other.vmid;
            Some(format!("PCI device '{device}' already in use by VMID '{holder}'"))
        })
    }

    /// Starts a guest with a task of its host.
    pub(crate) fn start_for(&mut self, host: &HostName, guest: Vmid, caller: &Caller) -> u64 {
        let kind = match self.guests.get(&guest).map(|guest| guest.kind) {
            Some(GuestKind::Ct) => "vzstart",
            Some(GuestKind::Vm) | None => "qmstart",
        };
        self.begin(host, kind, Some(guest), caller, TaskAction::Start)
    }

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
        let task = self.begin(host, "startall", None, &Caller::root(), TaskAction::Nothing);
        let mut at = Duration::from_millis(100);
        for (vmid, takes) in plan {
            self.then(task, at, Step::StartOne(vmid));
            at += takes;
        }
        self.then(task, at, Step::Done);
        at
    }

    /// PVE's stopall: shuts the guests down in reverse order and stops those that exceed their
    /// timeout. Returns how long it will take.
    pub(crate) fn stop_all(&mut self, host: &HostName, patience_seconds: u32) -> Duration {
        let task = self.begin(host, "stopall", None, &Caller::root(), TaskAction::Nothing);
        let mut running: Vec<Guest> = self
            .guests
            .values()
            .filter(|guest| guest.host == *host && guest.run != GuestRunState::Stopped)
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
            let asked = guest.responds_to_shutdown() && guest.shutdown_seconds <= patience;
            let takes = if asked {
                Duration::from_secs(u64::from(guest.shutdown_seconds))
            } else {
                self.count_lost(host, guest.vmid, "stopped hard by the shutdown of");
                timeout
            };
            let aim = TaskAction::ShutDown { force: true, timeout };
            self.begin(host, kind, Some(guest.vmid), &Caller::root(), aim);
            self.guests.get_mut(&guest.vmid).expect("just listed").went_with_host = true;
            longest = longest.max(takes + Duration::from_millis(500));
        }
        self.then(task, longest, Step::Done);
        longest
    }

    /// Records a guest that the shutdown of its host harmed; it counts if the API requested the
    /// shutdown.
    fn count_lost(&mut self, host: &HostName, guest: Vmid, how: &str) {
        self.tell(format!("guest {guest}"), format!("{how} {host}"));
        let asked = self.hosts[host].asked_off.filter(|asked| asked.over_api);
        let unforeseen = asked.is_some_and(|asked| self.guests[&guest].since >= asked.at);
        match asked {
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

    /// The HA manager handles a request in its next round.
    pub(crate) fn ha_set_requested(&mut self, guest: Vmid, requested: HaRequested) {
        let round = i64::try_from(HA_ROUND.as_secs()).expect("seconds");
        let next = (self.now.as_second() / round + 1) * round;
        if let Some(ha) = self.guests.get_mut(&guest).and_then(|there| there.ha.as_mut()) {
            ha.next = Some(requested);
        }
        if let Ok(at) = Timestamp::from_second(next) {
            self.at(at, QueuedEvent::HaRound(guest));
        }
    }

    /// A host with HA guests is gone: the HA manager recovers them after a delay.
    pub(crate) fn ha_will_recover(&mut self, host: &HostName, after: Duration) {
        let wanted: Vec<Vmid> =
            self.guests.values().filter(|guest| guest.ha_wants(host)).map(|g| g.vmid).collect();
        for guest in wanted {
            self.after(after, QueuedEvent::HaRound(guest));
        }
    }

    /// Whether the HA manager considers a host online.
    pub(crate) fn ha_sees(&self, host: &HostName) -> bool {
        let blind = self.ha_blind.get(host).is_some_and(|until| self.now < *until);
        self.hosts[host].phase.in_cluster() && !blind
    }

    /// One round of the HA manager for one guest: carries out a request, or recovers it from a dead
    /// host.
    pub(crate) fn ha_round(&mut self, vmid: Vmid) {
        let Some(guest) = self.guests.get_mut(&vmid) else {
            return;
        };
        let host = guest.host.clone();
        let run = guest.run;
        let Some(ha) = &mut guest.ha else {
            return;
        };
        let requested = ha.next.take();
        if self.ha_disarmed {
            return self.flapping.new_reason();
        }
        if !self.hosts[&host].phase.in_cluster() {
            return self.ha_recover(vmid);
        }
        if !self.quorate(&host) {
            return self.flapping.new_reason();
        }
        let root = Caller::root();
        let state = |world: &mut World, state: &str| {
            if let Some(ha) = world.guests.get_mut(&vmid).and_then(|guest| guest.ha.as_mut()) {
                ha.state = state.into();
            }
        };
        match requested {
            Some(HaRequested::Migrate(to)) if self.ha_sees(&to) => {
                for moving in self.kept_together(vmid) {
                    self.ha_migrate(moving, &to);
                }
            }
            // The HA manager silently drops a migration to a host that it considers offline.
            Some(HaRequested::Migrate(_)) => {
                self.flapping.new_reason();
            }
            Some(HaRequested::Start) if run == GuestRunState::Stopped => {
                state(self, "started");
                self.start_for(&host, vmid, &root);
            }
            Some(HaRequested::Stop) if run != GuestRunState::Stopped => {
                state(self, "stopped");
                self.ha_agent_works(vmid);
                let kind = if self.guests[&vmid].kind == GuestKind::Ct {
                    "vzshutdown"
                } else {
                    "qmshutdown"
                };
                let aim = TaskAction::ShutDown { force: true, timeout: Duration::from_secs(60) };
                self.begin(&host, kind, Some(vmid), &root, aim);
            }
            Some(HaRequested::Start | HaRequested::Stop) | None => self.ha_goes_home(vmid),
        }
    }

    /// The HA manager checks all its guests in the next round.
    pub(crate) fn ha_check_all(&mut self) {
        let placed = |guest: &&Guest| guest.ha.is_some() && !guest.ha_likes.is_empty();
        let all: Vec<Vmid> = self.guests.values().filter(placed).map(|guest| guest.vmid).collect();
        for guest in all {
            self.after(HA_ROUND, QueuedEvent::HaRound(guest));
        }
    }

    /// Migrates a running guest if a host that it prefers to its own is online.
    fn ha_goes_home(&mut self, vmid: Vmid) {
        let guest = &self.guests[&vmid];
        if guest.run == GuestRunState::Stopped || guest.lock.is_some() || guest.ha_likes.is_empty()
        {
            return;
        }
        let avoids = guest.ha_avoids;
        let rank = |host: &HostName| match guest.ha_likes.get(host) {
            Some(_) if avoids => 0,
            Some(likes) => likes + 1,
            None => u32::from(avoids),
        };
        let allowed = |host: &HostName| !guest.ha_strict || rank(host) > 0;
        let there = self.hosts.keys().filter(|host| self.ha_sees(host) && allowed(host));
        let Some(best) = there.max_by_key(|host| rank(host)).cloned() else { return };
        let may_stay = allowed(&guest.host);
        if !may_stay || !guest.ha_stays && rank(&best) > rank(&guest.host) {
            self.ha_migrate(vmid, &best);
        }
    }

    /// A guest, and the guests that the HA manager migrates with it.
    fn kept_together(&self, vmid: Vmid) -> Vec<Vmid> {
        let partners = self.guests[&vmid].ha_with.iter().copied();
        let managed =
            |partner: &Vmid| self.guests.get(partner).is_some_and(|guest| guest.ha.is_some());
        [vmid].into_iter().chain(partners.filter(managed)).collect()
    }

    fn ha_migrate(&mut self, vmid: Vmid, to: &HostName) {
        let Some(guest) = self.guests.get_mut(&vmid).filter(|guest| guest.host != *to) else {
            return;
        };
        let from = guest.host.clone();
        let is_container = guest.kind == GuestKind::Ct;
        let restart = is_container && guest.run != GuestRunState::Stopped;
        if let Some(ha) = &mut guest.ha {
            ha.state = "migrate".into();
        }
        self.ha_agent_works(vmid);
        // The HA manager always migrates with `with-local-disks`.
        let local_bytes = self.bytes_to_copy(&self.guests[&vmid], to);
        let kind = if is_container { "vzmigrate" } else { "qmigrate" };
        self.begin(
            &from,
            kind,
            Some(vmid),
            &Caller::root(),
            TaskAction::moved(to.clone(), local_bytes, restart),
        );
    }

    /// Moves the config of an HA guest away from a dead host and starts the guest elsewhere.
    fn ha_recover(&mut self, vmid: Vmid) {
        let from = self.guests[&vmid].host.clone();
        let able = |name: &&HostName| self.hosts[*name].phase.api_answers() && self.quorate(name);
        let Some(to) = self.hosts.keys().find(able).cloned() else {
            return;
        };
        if !self.guests[&vmid].ha_wants(&from) {
            return;
        }
        self.guests.get_mut(&vmid).expect("just seen").host = to.clone();
        self.tell("ha", format!("recovers guest {vmid} from {from} on {to}"));
        self.start_for(&to, vmid, &Caller::root());
    }
}
