//! Guests of the simulated cluster: what they are, what starts and stops them, what people do to
//! them.
//!
//! A guest belongs to the host whose folder holds its config, as in PVE: that changes at once and
//! survives the loss of the host. Only its host knows whether the guest runs; the other hosts use
//! the last broadcast.

mod bulk;
mod ha_manager;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{GuestKind, HostName, Vmid};

use super::file::{DiskFile, GuestFile, GuestState, StartupFile};
use super::habit::Routine;
use super::load::{Draw, GuestLoad};
use super::power::Host;
use super::qemu::QemuVersion;
use super::rhythm::Rhythm;
use super::task::{Caller, TaskAction};
use super::world::{QueuedEvent, World};

/// A host reports the usage of its guests more often than this, unless its pvestatd hangs.
const MAX_REPORT_INTERVAL: Duration = Duration::from_secs(30);

/// Whether a guest runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuestRunState {
    Stopped,
    Running,
    Paused,
    /// A VM has suspended itself to its memory.
    Suspended,
    /// QEMU has a process for the VM, but has not let it run: during the backup of a stopped VM, or
    /// after it has failed to load a saved state.
    Prelaunch,
}

impl GuestRunState {
    /// The QMP state that the host broadcasts.
    pub fn word(self) -> &'static str {
        match self {
            GuestRunState::Stopped => "stopped",
            GuestRunState::Running => "running",
            GuestRunState::Paused => "paused",
            GuestRunState::Suspended => "suspended",
            GuestRunState::Prelaunch => "prelaunch",
        }
    }

    /// The state in the host's own lists, which do not show a pause.
    pub fn live_word(self) -> &'static str {
        match self {
            GuestRunState::Stopped => "stopped",
            GuestRunState::Running
            | GuestRunState::Paused
            | GuestRunState::Suspended
            | GuestRunState::Prelaunch => "running",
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
    /// When the guest last started.
    pub since: Timestamp,
    pub memory_mib: u64,
    pub lock: Option<String>,
    pub hibernated: bool,
    pub template: bool,
    pub hidden: bool,
    /// The architecture of the host on which the guest was created.
    pub(crate) architecture: String,
    /// The QEMU version of the host on which the guest was started.
    pub qemu: QemuVersion,
    pub cores: u32,
    /// The share of its memory that its host counts as used.
    pub(crate) memory: f64,
    pub(crate) load: GuestLoad,
    pub(crate) rhythm: Rhythm,
    pub(crate) disks: Vec<DiskFile>,
    pub(crate) onboot: bool,
    pub(crate) startup: StartupFile,
    /// As PVE keeps them: `a;b`.
    pub(crate) tags: String,
    pub(crate) pool: Option<String>,
    pub(crate) hostpci: Vec<String>,
    pub(crate) config: BTreeMap<String, String>,
    pub(crate) started_with: Option<StartedWith>,
    pub(crate) replicated_to: BTreeSet<HostName>,
    pub(crate) replication_seconds: u32,
    pub(crate) replication_error: Option<String>,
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
    /// The container was stopped for its migration, which starts it again at the end.
    pub(crate) to_start_again: bool,
    /// The guest crashed in its last migration.
    pub(crate) died: bool,
    /// The guest stopped with its host and has not been started since.
    pub(crate) went_with_host: bool,
    /// The VM was stopped, and vzdump has started it only for its backup.
    pub(crate) runs_for_backup: bool,
    /// PVE lists a container as running while LXC tries to start it, and until it has cleaned up.
    pub(crate) seems_to_run_until: Option<Timestamp>,
    /// The target of a live migration with local disks reports the VM as paused until then.
    pub(crate) seems_paused_until: Option<Timestamp>,
    /// QEMU will fail to load the state at the next resume from hibernation.
    pub(crate) has_damaged_state: bool,
    /// What its host last broadcast about it.
    pub(crate) last_report: Option<GuestReport>,
}

/// The `hostpci` lines of a VM's `config` with which it was started, if they were changed since.
#[derive(Clone, Debug)]
pub(crate) struct StartedWith {
    pub at: Timestamp,
    pub lines: BTreeMap<String, String>,
}

/// What pvestatd broadcasts about a guest.
#[derive(Clone, Copy, Debug)]
pub(crate) struct GuestReport {
    pub at: Timestamp,
    pub status: &'static str,
    pub uptime: u64,
    /// Bytes since it started.
    pub sent: u64,
    pub received: u64,
    pub disk: u64,
}

/// The HA state of a guest.
#[derive(Clone, Debug)]
pub(crate) struct Ha {
    /// The state in `resources.cfg`.
    pub requested: String,
    /// The state that the HA manager shows.
    pub state: String,
    /// The request that the HA manager carries out in its next round.
    pub next: Option<HaRequested>,
}

#[derive(Clone, Debug)]
pub(crate) enum HaRequested {
    Migrate(HostName),
    Start,
    Stop,
}

impl Guest {
    /// Records a manual start or stop of an HA guest, which PVE passes to the HA manager.
    pub(crate) fn set_ha_request(&mut self, state: &str) {
        if let Some(ha) = &mut self.ha {
            ha.requested = state.into();
            ha.state = state.into();
        }
    }

    pub fn uptime_seconds(&self, now: Timestamp) -> u64 {
        match self.run {
            GuestRunState::Stopped => 0,
            GuestRunState::Running
            | GuestRunState::Paused
            | GuestRunState::Suspended
            | GuestRunState::Prelaunch => {
                u64::try_from(now.duration_since(self.since).as_secs()).unwrap_or(0)
            }
        }
    }

    /// The state that its host believes it to be in.
    pub(crate) fn shown_state(&self, now: Timestamp) -> GuestRunState {
        let seems_to_run = self.seems_to_run_until.is_some_and(|until| now < until);
        let seems_paused = self.seems_paused_until.is_some_and(|until| now < until);
        if seems_to_run {
            GuestRunState::Running
        } else if seems_paused && self.run == GuestRunState::Running {
            GuestRunState::Paused
        } else {
            self.run
        }
    }

    /// What its host broadcasts about it at `now`.
    pub(crate) fn report_at(&self, now: Timestamp) -> GuestReport {
        // The counters begin anew with each start.
        let last = self.last_report.filter(|last| last.at >= self.since && last.uptime > 0);
        let from = last.map_or(self.since, |last| last.at);
        let passed = u64::try_from(now.duration_since(from).as_millis()).unwrap_or(0);
        let runs = self.run != GuestRunState::Stopped;
        let counter = |before: fn(&GuestReport) -> u64, rate: f64| {
            if runs { last.as_ref().map_or(0, before) + rate as u64 * passed / 1_000 } else { 0 }
        };
        let draw = self.draw();

        GuestReport {
            at: now,
            status: self.shown_state(now).word(),
            uptime: self.uptime_seconds(now),
            sent: counter(|last| last.sent, draw.sent),
            received: counter(|last| last.received, draw.received),
            disk: counter(|last| last.disk, draw.disk),
        }
    }

    /// What it draws now, while it has a process.
    fn draw(&self) -> Draw {
        if matches!(self.run, GuestRunState::Suspended | GuestRunState::Prelaunch) {
            return Draw::default();
        }
        let draw = self.load.present(self.rhythm.between_bursts);
        Draw { cpu: draw.cpu.max(self.rhythm.spike_cpu), ..draw }
    }

    /// The share of its processors that it uses now.
    pub(crate) fn cpu_share(&self) -> f64 {
        self.draw().cpu
    }

    /// The guest's steady load, without spikes. `None` while PVE cannot show the load, or if it
    /// comes in bursts that are short or far apart.
    pub fn lasting_load(&self, now: Timestamp) -> Option<Draw> {
        let is_reported =
            self.last_report.is_some_and(|report| now <= report.at + MAX_REPORT_INTERVAL);
        let is_easy_to_detect = self.rhythm.bursts.is_none_or(|bursts| bursts.is_easy_to_detect());
        let is_shown = is_reported && !self.hidden && self.lock.is_none();
        (is_shown && is_easy_to_detect).then(|| self.load.steady())
    }

    /// The `idle_load` of its file, or nothing.
    pub fn idle_load(&self) -> Draw {
        self.load.stated_idle()
    }

    /// `VM` or `CT`, as error texts write it.
    pub(crate) fn kind_in_capitals(&self) -> &'static str {
        match self.kind {
            GuestKind::Vm => "VM",
            GuestKind::Ct => "CT",
        }
    }

    /// `vm 100`, as the log of events names the guest.
    pub(crate) fn log_name(&self) -> String {
        format!("{} {}", self.kind, self.vmid)
    }

    /// PVE's error for an action on the guest, if the guest is locked.
    pub(crate) fn lock_error(&self) -> Option<String> {
        let lock = self.lock.as_ref()?;
        Some(format!("{} is locked ({lock})", self.kind_in_capitals()))
    }

    pub(crate) fn responds_to_shutdown(&self) -> bool {
        !self.deaf && self.run == GuestRunState::Running
    }

    pub(crate) fn is_ha_managed(&self) -> bool {
        self.ha.is_some()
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
    pub(crate) fn place_in_order(&self) -> (u32, Vmid) {
        (self.startup.order.unwrap_or(u32::MAX), self.vmid)
    }
}

impl Guest {
    /// A guest in the state that its file gives, on `host`.
    fn new(file: &GuestFile, host: &Host, now: Timestamp) -> Guest {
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

        Guest {
            vmid: file.vmid,
            kind: file.kind,
            name: file.name.clone().unwrap_or(default_name),
            host: file.host.clone(),
            run: if file.template { GuestRunState::Stopped } else { run },
            since: now - Duration::from_secs(5 * 86_400),
            memory_mib: file.memory_mib,
            lock,
            hibernated,
            template: file.template,
            hidden: file.hidden,
            architecture: host.architecture.clone(),
            qemu: host.qemu,
            cores: file.cores,
            memory: 1.0,
            load: GuestLoad::new(file.idle_load),
            rhythm: Rhythm::with_spikes(file.spikes),
            disks: file.disks.clone().unwrap_or_default(),
            onboot: file.onboot,
            startup: file.startup.clone(),
            tags: file.tags.iter().map(String::as_str).collect::<Vec<_>>().join(";"),
            pool: file.pool.clone(),
            hostpci: file.hostpci.clone(),
            config: file.config.clone(),
            started_with: None,
            replicated_to: file.replicated_to.clone(),
            replication_seconds: file.replication_seconds,
            replication_error: file.replication_error.clone(),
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
            seems_paused_until: None,
            has_damaged_state: false,
            last_report: None,
        }
    }
}

impl World {
    /// Adds a guest in the state that its file gives.
    pub(crate) fn add_guest(&mut self, file: &GuestFile) {
        let guest = Guest::new(file, &self.hosts[&file.host], self.now);
        self.guests.insert(guest.vmid, guest);
        self.follow_rhythm(file.vmid);

        // A guest gets into the state `error` only after the HA agent has tried to start it.
        if file.ha.as_deref() == Some("error") {
            self.note_ha_agent_work(file.vmid);
        }

        if !file.habits.is_empty() {
            let on_demand = file.state == GuestState::Stopped;
            let routine = Routine { habits: file.habits.clone(), on_demand };
            self.habits.routines.insert(file.vmid, routine);
            self.queue_at(self.now, QueuedEvent::Habits(file.vmid));
        }
    }

    /// The volumes on local storages in the guest's `config`, each as key, volume and whole line.
    pub(crate) fn local_lines<'a>(&self, guest: &'a Guest) -> Vec<(&'a str, &'a str, &'a str)> {
        guest
            .config
            .iter()
            .filter_map(|(key, line)| {
                let volume = line.split(',').next().unwrap_or("");
                let (storage, _) = volume.split_once(':')?;
                let known = self.storages.contains_key(storage) && !self.is_shared(storage);
                known.then_some((key.as_str(), volume, line.as_str()))
            })
            .collect()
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

        let mut bytes: u64 = guest
            .disks
            .iter()
            .filter(|disk| !self.is_shared(&disk.storage))
            .map(|disk| disk.gib << 30)
            .sum();
        if self.has_local_efi_disk(guest) {
            bytes += 4 << 20;
        }

        // PVE copies a container's volume on a local storage even if it is marked as shared.
        if guest.kind == GuestKind::Ct {
            let gib: u64 = self
                .local_lines(guest)
                .into_iter()
                .filter_map(|(.., line)| line.split_once("size=")?.1.split_once('G'))
                .filter_map(|(gib, _)| gib.parse::<u64>().ok())
                .sum();
            bytes += gib * (1 << 30);
        }
        bytes
    }

    pub(crate) fn is_shared(&self, storage: &str) -> bool {
        self.storages.get(storage).is_some_and(|storage| storage.file.shared)
    }

    /// PVE's refusal to start a guest that needs a PCI device of another one on its host.
    pub(crate) fn device_in_use(&self, vmid: Vmid) -> Option<String> {
        let guest = self.guests.get(&vmid)?;
        let starting: BTreeSet<Vmid> = self
            .running_tasks(&guest.host)
            .filter(|task| task.action == TaskAction::Start)
            .filter_map(|task| task.guest)
            .collect();
        let holds_its_devices =
            |other: &&Guest| other.run != GuestRunState::Stopped || starting.contains(&other.vmid);
        let others: Vec<&Guest> = self
            .guests
            .values()
            .filter(|other| other.host == guest.host && other.vmid != vmid)
            .filter(holds_its_devices)
            .collect();

        if self.lacks_mapped_device(guest, &others) {
            return Some("could not find a free device for 'hostpci0'".to_owned());
        }
        others.iter().find_map(|other| {
            let device = guest
                .hostpci
                .iter()
                .find(|device| other.hostpci.contains(device) && !self.is_mapped(guest, device))?;
            let device = device.split(',').next()?;
            let holder = other.vmid;
            Some(format!("PCI device '{device}' already in use by VMID '{holder}'"))
        })
    }

    /// Starts a guest with a task of its host.
    pub(crate) fn start_guest_as(&mut self, host: &HostName, guest: Vmid, caller: &Caller) -> u64 {
        let kind = match self.guests.get(&guest).map(|guest| guest.kind) {
            Some(GuestKind::Ct) => "vzstart",
            Some(GuestKind::Vm) | None => "qmstart",
        };
        self.begin_task(host, kind, Some(guest), caller, TaskAction::Start)
    }
}
