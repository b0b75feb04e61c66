//! Hosts that boot, run, shut down, hang and are lost.
//!
//! The order of a boot and a shutdown is the recorded one: a host joins the cluster some 10 s
//! before its API answers. When it shuts down, guests stop while the API still answers, the API
//! stops some 3 s before the host leaves the cluster, and power goes off well after that. A wake-up
//! packet starts a host only if it is completely off.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{GuestKind, HostName, Mac, Vmid};

use super::file::{CardSetting, HostFile, ProcessorFile, VzdumpFile};
use super::guests::{Guest, GuestRunState};
use super::hardware::QuorumChange;
use super::load::HostNetwork;
use super::qemu::QemuVersion;
use super::tally::SafetyRule;
use super::upkeep::Upkeep;
use super::world::{QueuedEvent, World};
use crate::task::Step;

/// `(sleep 2; poweroff)&`, as PVE does it.
const POWEROFF_DELAY: Duration = Duration::from_secs(2);
/// From the end of the API to leaving the cluster (recorded).
const API_GOES_FIRST: Duration = Duration::from_secs(3);
/// A reboot resets the machine this soon after it has left the cluster; a power-off takes longer.
const RESETS_AFTER_LEAVING: Duration = Duration::from_secs(3);
/// From the last stopped guest to the end of the API (recorded: a host still answers 5 s after the
/// shutdown request, and leaves after 12).
const DAEMONS_STOP: Duration = Duration::from_secs(6);
/// From the end of stopall until the HA agent stops its own guests.
const HA_AGENT_STOPS: Duration = Duration::from_secs(2);
/// The network is up this long before corosync joins; until then connections are refused.
const REFUSES_BEFORE_JOINING: Duration = Duration::from_secs(4);
/// From the start of the guests to the first report of pvestatd.
const FIRST_REPORT_AFTER_STARTALL: Duration = Duration::from_secs(5);
/// From the start of the kernel until corosync joins, at most.
const SYSTEM_STARTS_WITHIN: Duration = Duration::from_secs(60);
/// The interval of pvestatd.
const REPORT_EVERY: Duration = Duration::from_secs(10);
/// What an idle host sends to the other members.
const COROSYNC_BYTES_PER_SECOND: u64 = 20_000;
/// Packets to a lost host go unanswered for this long; then there is no route to it.
const SILENT_AFTER_VANISHING: Duration = Duration::from_secs(40);
/// How long a guest may take to stop before PVE's stopall kills it.
pub(crate) const STOPALL_PATIENCE: u32 = 180;
/// No caller can have seen a start or crash that happened this shortly before its request.
pub(crate) const TOO_RECENT_TO_SEE: Duration = Duration::from_secs(10);
/// The interval of the HA manager.
pub(crate) const HA_ROUND: Duration = Duration::from_secs(10);
/// From the loss of a host to the recovery of its HA guests elsewhere.
const HA_RECOVERY: Duration = Duration::from_secs(120);
/// The same after an orderly shutdown.
const HA_RECOVERY_AFTER_LEAVING: Duration = Duration::from_secs(60);

/// The state of a host between off and on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Off,
    /// On, but its network is not up yet.
    Firmware,
    /// The host's network answers, but no port is open.
    Kernel,
    /// A cluster member whose API does not answer yet.
    Joined,
    Up,
    /// Shutting down; its API still answers.
    Stopping,
    /// The API has stopped, but the host is still a member.
    Closing,
    /// The host has left the cluster, and will lose power soon.
    Unmounting,
    /// The host has left the cluster, but never powers off by itself.
    Hung,
    /// The kernel has crashed; the host still draws power.
    Dead,
}

impl Phase {
    pub fn draws_power(self) -> bool {
        self != Phase::Off
    }

    /// Whether corosync runs.
    pub fn in_cluster(self) -> bool {
        matches!(self, Phase::Joined | Phase::Up | Phase::Stopping | Phase::Closing)
    }

    pub fn api_answers(self) -> bool {
        matches!(self, Phase::Up | Phase::Stopping)
    }
}

/// The next step of a boot or shutdown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PowerStep {
    KernelUp,
    Join,
    ApiUp,
    StartGuests,
    StartScheduler,
    Report,
    StopGuests,
    StopHaGuests,
    CloseApi,
    Leave,
    PowerGone,
}

/// How a host's API reacts to a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ApiState {
    Answers,
    /// No open port: refused at once.
    Refuses,
    /// Packets are dropped: the caller runs into its timeout.
    Silent,
    /// After about three seconds the kernel reports that there is no route.
    NoRoute,
}

/// One simulated machine.
#[derive(Clone, Debug)]
pub struct Host {
    pub name: HostName,
    pub node: String,
    pub number: u32,
    pub votes: u32,
    pub mac: Option<Mac>,
    pub address: String,
    pub version: String,
    pub phase: Phase,
    pub always_on: bool,
    /// PVE's `wakeonlan` property of the node.
    pub(crate) wakeonlan: Option<String>,
    pub(crate) memory_bytes: u64,
    pub(crate) processor: ProcessorFile,
    pub(crate) cores: u32,
    pub(crate) boot_takes: Duration,
    pub(crate) api_takes: Duration,
    pub(crate) startall_after: Duration,
    pub(crate) shutdown_takes: Duration,
    pub(crate) report_takes: Duration,
    pub(crate) mounts: Vec<crate::file::MountFile>,
    /// The mount points of those whose servers were off at its boot.
    pub(crate) unmounted: BTreeSet<String>,
    pub(crate) iscsi_sessions: Vec<HostName>,
    /// The SecureOn password that a wake-up packet must end with.
    pub(crate) password: Option<[u8; 6]>,
    pub(crate) wol: CardSetting,
    pub(crate) wol_after_boot: CardSetting,
    pub(crate) starts_with_power: bool,
    pub(crate) behind_proxy: bool,
    /// Counts boots; steps queued for an earlier boot are dropped.
    pub(crate) boot: u64,
    /// Whether power reaches the machine.
    pub(crate) mains: bool,
    pub(crate) booted_at: Timestamp,
    pub(crate) joined_at: Timestamp,
    /// Since when its scheduler of backup jobs has run in this boot.
    pub(crate) scheduler_since: Option<Timestamp>,
    /// The backup jobs with `repeat-missed` that were due while that scheduler did not run.
    pub(crate) missed_jobs: BTreeSet<usize>,
    /// When the host crashed or lost power as a cluster member, unless it has started since.
    pub(crate) vanished_at: Option<Timestamp>,
    /// The orderly shutdown that is under way.
    pub(crate) shutdown_request: Option<PowerOffOrigin>,
    /// The host has been quorate in this boot.
    pub(crate) had_quorum: bool,
    /// The host has lost that quorum, and the log has a line about it.
    pub(crate) missed_quorum: bool,
    pub(crate) cached_quorum: Option<CachedQuorum>,
    pub(crate) next_pid: u32,
    /// The last broadcast of its pvestatd.
    pub(crate) reported_at: Option<Timestamp>,
    pub(crate) reported_uptime: u64,
    pub(crate) api_hangs_until: Option<Timestamp>,
    pub(crate) api_down_until: Option<Timestamp>,
    pub(crate) boot_slower_by: Duration,
    /// The next boot stops in the firmware.
    pub(crate) no_boot: bool,
    pub(crate) hangs_in_shutdown: bool,
    pub(crate) boots_twice: bool,
    /// After its next power-off, the host starts by itself.
    pub(crate) comes_back: bool,
    pub(crate) keeps_uptime: bool,
    pub(crate) has_login: bool,
    /// pvestatd hangs until then: the other hosts keep showing its last broadcast.
    pub(crate) reports_frozen_until: Option<Timestamp>,
    pub(crate) packets_to_lose: u32,
    pub(crate) architecture: String,
    pub(crate) bridges: BTreeSet<String>,
    /// The bridges that have no port and are not VLAN-aware.
    pub(crate) isolated_bridges: BTreeSet<String>,
    pub qemu: QemuVersion,
    pub upkeep: Upkeep,
    /// The hook scripts on its own storages.
    pub(crate) snippets: BTreeSet<String>,
    pub(crate) pci_mappings: BTreeMap<String, u8>,
    pub(crate) vzdump: VzdumpFile,
    /// Its Ceph daemons: `mon`, `mgr`, `mds`, or the number of an OSD.
    pub(crate) ceph: Vec<String>,
    /// The shares of its processors and memory that the host itself uses.
    pub(crate) cpu: f64,
    pub(crate) network: HostNetwork,
    pub(crate) memory: f64,
    /// When the HA agent last worked on a service here, in this boot.
    pub(crate) ha_busy_at: Option<Timestamp>,
    /// SHA-256 of its certificate, in PVE's notation.
    pub fingerprint: String,
}

/// What the API of a host last saw of the quorum, and when that becomes invalid.
#[derive(Clone, Debug)]
pub(crate) struct CachedQuorum {
    pub members: Vec<HostName>,
    pub config_version: u64,
    pub quorate: bool,
}

/// Who requests a shutdown. The safety rules judge only requests over the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestedBy {
    Api,
    Owner,
}

/// Who asked for a power-off, and when.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PowerOffOrigin {
    pub at: Timestamp,
    pub over_api: bool,
    /// The host boots again at once.
    pub reboot: bool,
}

impl Host {
    pub(crate) fn new(file: &HostFile, number: u32) -> Host {
        let seconds = |count: u32| Duration::from_secs(u64::from(count));
        let password = file.wol_password.as_ref().and_then(|text| text.parse::<Mac>().ok());
        let mac = file.mac.map(|mac| mac.to_string());

        Host {
            name: file.name.clone(),
            node: file.node.clone().unwrap_or_else(|| file.name.to_string()),
            number,
            votes: file.votes,
            mac: file.mac,
            address: file.address.clone().unwrap_or_else(|| format!("10.0.0.{}", 10 + number)),
            version: file.version.clone(),
            phase: Phase::Off,
            always_on: file.always_on,
            wakeonlan: file.wakeonlan.clone().or(mac).filter(|text| !text.is_empty()),
            memory_bytes: file.memory_gib << 30,
            processor: file.processor.clone(),
            cores: file.cores,
            boot_takes: seconds(file.boot_seconds),
            api_takes: seconds(file.api_seconds),
            startall_after: seconds(file.startall_seconds),
            shutdown_takes: seconds(file.shutdown_seconds),
            report_takes: seconds(file.report_seconds),
            mounts: file.mounts.clone(),
            unmounted: BTreeSet::new(),
            iscsi_sessions: file.iscsi_sessions.clone(),
            password: password.map(|mac| mac.0),
            wol: file.wol,
            wol_after_boot: file.wol,
            starts_with_power: file.starts_with_power,
            behind_proxy: file.behind_proxy,
            boot: 0,
            mains: true,
            booted_at: Timestamp::UNIX_EPOCH,
            scheduler_since: None,
            missed_jobs: BTreeSet::new(),
            joined_at: Timestamp::UNIX_EPOCH,
            vanished_at: None,
            shutdown_request: None,
            had_quorum: false,
            missed_quorum: false,
            cached_quorum: None,
            next_pid: 1_000,
            reported_at: None,
            reported_uptime: 0,
            api_hangs_until: None,
            api_down_until: None,
            boot_slower_by: Duration::ZERO,
            no_boot: false,
            hangs_in_shutdown: false,
            boots_twice: false,
            comes_back: false,
            keeps_uptime: false,
            has_login: false,
            reports_frozen_until: None,
            packets_to_lose: 0,
            architecture: file.architecture.clone(),
            bridges: file
                .bridges
                .union(&file.isolated_bridges)
                .cloned()
                .chain(["vmbr0".to_owned()])
                .collect(),
            isolated_bridges: file.isolated_bridges.clone(),
            qemu: file.qemu,
            upkeep: Upkeep::default(),
            snippets: file.snippets.clone(),
            pci_mappings: file.pci_mappings.clone(),
            vzdump: file.vzdump.clone(),
            ceph: file.ceph.clone(),
            cpu: 0.0171471172962227,
            network: HostNetwork {
                sent: COROSYNC_BYTES_PER_SECOND,
                received: COROSYNC_BYTES_PER_SECOND,
            },
            memory: 0.0,
            ha_busy_at: None,
            fingerprint: invented_fingerprint(number),
        }
    }

    pub fn uptime_seconds(&self, now: Timestamp) -> u64 {
        u64::try_from(now.duration_since(self.booted_at).as_secs()).unwrap_or(0)
    }

    /// `8` of `8.4.21`.
    pub(crate) fn major(&self) -> u32 {
        self.release().0
    }

    /// Whether its report has the output of `ethtool`.
    pub(crate) fn reports_ethtool(&self) -> bool {
        self.version_numbers() >= (9, 2, 7)
    }

    /// `(8, 4, 21)` of `8.4.21`.
    fn version_numbers(&self) -> (u32, u32, u32) {
        let (major, minor) = self.release();
        let patch = self.version.split(['.', '-']).nth(2).and_then(|part| part.parse().ok());
        (major, minor, patch.unwrap_or(0))
    }

    /// `(8, 4)` of `8.4.21`, `(7, 4)` of `7.4-17`.
    pub(crate) fn release(&self) -> (u32, u32) {
        let mut parts = self.version.split(['.', '-']).map(|part| part.parse().ok());
        (parts.next().flatten().unwrap_or(8), parts.next().flatten().unwrap_or(0))
    }
}

/// The part of a boot before the kernel starts. What makes a server slow is its firmware.
pub(crate) fn firmware_takes(boot: Duration) -> Duration {
    (boot / 3).max(boot.saturating_sub(SYSTEM_STARTS_WITHIN))
}

/// A fingerprint for simulations without real certificates.
fn invented_fingerprint(number: u32) -> String {
    let pair = |index: u32| format!("{:02X}", (index * 7 + number * 31) % 256);
    (0..32).map(pair).collect::<Vec<_>>().join(":")
}

impl World {
    /// Puts a host into the state of one that has been up for days.
    pub(crate) fn set_long_running(&mut self, name: &HostName) {
        let now = self.now;
        let host = self.host_mut(name);
        host.phase = Phase::Up;
        host.boot = 1;
        host.booted_at = now - Duration::from_secs(6 * 86_400 + 3_600 * u64::from(host.number));
        host.joined_at = host.booted_at + Duration::from_secs(30);
        host.scheduler_since = Some(host.joined_at);

        let first = Duration::from_millis(3_300) * host.number;
        self.hardware.power_on(name, now);
        self.membership_changed();
        self.report(name);
        self.queue_after(first, QueuedEvent::Host(name.clone(), 1, PowerStep::Report));
    }

    /// How the address of `name` reacts to a connection now.
    pub fn api_state(&self, name: &HostName) -> ApiState {
        let Some(host) = self.hosts.get(name) else {
            return ApiState::NoRoute;
        };
        let is_ahead = |instant: Option<Timestamp>| instant.is_some_and(|until| self.now < until);
        match host.phase {
            Phase::Up | Phase::Stopping if is_ahead(host.api_down_until) => ApiState::Refuses,
            Phase::Up | Phase::Stopping if is_ahead(host.api_hangs_until) => ApiState::Silent,
            Phase::Up | Phase::Stopping => ApiState::Answers,
            Phase::Kernel | Phase::Joined | Phase::Closing | Phase::Unmounting | Phase::Hung => {
                ApiState::Refuses
            }
            Phase::Off | Phase::Firmware | Phase::Dead => {
                let silent = host.vanished_at.map(|at| at + SILENT_AFTER_VANISHING);
                if is_ahead(silent) { ApiState::Silent } else { ApiState::NoRoute }
            }
        }
    }

    /// What the firmware does with a frame. It wakes on six times FF and sixteen times its own
    /// address anywhere in the frame, followed by the password if one is set. Returns the hosts
    /// that woke.
    pub fn magic_packet(&mut self, frame: &[u8]) -> Vec<HostName> {
        let mut woken = Vec::new();
        for name in self.hosts.keys().cloned().collect::<Vec<_>>() {
            let host = self.host_mut(&name);
            if !is_packet_for(host, frame) {
                continue;
            }

            if host.packets_to_lose > 0 {
                host.packets_to_lose -= 1;
                self.log_event(name.as_str(), "a wake-up packet was lost on its way");
            } else if host.phase == Phase::Off
                && matches!(host.wol, CardSetting::Disarmed | CardSetting::Unsupported)
            {
                self.log_event(name.as_str(), "its network card ignored a wake-up packet");
            } else if host.phase == Phase::Off && host.mains {
                self.log_event(name.as_str(), "firmware got the wake-up packet");
                self.tally.wakes += 1;
                self.power_on(&name);
                woken.push(name);
            }
        }

        woken.extend(self.wake_machines(frame));
        woken
    }

    /// Starts the machine, which has power.
    pub(crate) fn power_on(&mut self, name: &HostName) {
        let now = self.now;
        let host = self.host_mut(name);
        host.phase = Phase::Firmware;
        host.boot += 1;
        host.wol = host.wol_after_boot;
        host.scheduler_since = None;
        host.vanished_at = None;
        host.shutdown_request = None;
        host.had_quorum = false;
        host.missed_quorum = false;
        host.next_pid = 1_000;

        let boot = host.boot;
        let takes = host.boot_takes + host.boot_slower_by;
        let kernel_starts = firmware_takes(host.boot_takes) + host.boot_slower_by / 3;
        host.boot_slower_by = Duration::ZERO;
        if std::mem::take(&mut host.no_boot) {
            self.log_event(name.as_str(), "stays in its firmware");
            return;
        }

        host.has_login = false;
        if !host.keeps_uptime {
            host.booted_at = now + kernel_starts;
        }
        let kernel = takes.saturating_sub(REFUSES_BEFORE_JOINING);
        self.queue_after(kernel, QueuedEvent::Host(name.clone(), boot, PowerStep::KernelUp));
        self.queue_after(takes, QueuedEvent::Host(name.clone(), boot, PowerStep::Join));
    }

    /// Begins an orderly shutdown, unless one is under way.
    ///
    /// PVE checks nothing here and accepts a second request as well.
    pub(crate) fn request_shutdown(&mut self, name: &HostName, by: RequestedBy) {
        let over_api = by == RequestedBy::Api;
        let now = self.now;
        let host = self.host_mut(name);
        if host.shutdown_request.is_some_and(|asked| asked.over_api) && over_api {
            self.tally.asked_twice.push(format!("{now}: to power off {name}"));
        }

        let host = self.host_mut(name);
        if host.shutdown_request.is_some() || !host.phase.api_answers() {
            return;
        }

        host.shutdown_request = Some(PowerOffOrigin { at: now, over_api, reboot: false });
        let boot = host.boot;
        self.queue_after(
            POWEROFF_DELAY,
            QueuedEvent::Host(name.clone(), boot, PowerStep::StopGuests),
        );
        if over_api {
            self.count_power_off(name);
        }
    }

    /// Counts a power-off that was requested over the API, and the safety rules that it breaks.
    fn count_power_off(&mut self, name: &HostName) {
        let now = self.now;
        self.tally.power_offs += 1;
        let circle = self.circles.powered_off(now, name);
        self.count_circle(circle);

        if self.hosts[name].always_on {
            self.broken(
                SafetyRule::AlwaysOn,
                format!("{name} is always on, and was asked to power off"),
            );
        }

        let cut_off: Vec<(Vmid, GuestKind, Timestamp)> = self
            .guests
            .values()
            .filter(|guest| guest.host == *name && guest.run != GuestRunState::Stopped)
            .map(|guest| (guest.vmid, guest.kind, guest.since))
            .collect();
        for (vmid, kind, since) in cut_off {
            if now.duration_since(since) <= TOO_RECENT_TO_SEE.try_into().expect("seconds") {
                self.count_bad_luck(format!(
                    "{kind} {vmid} was started on {name} as it was asked off"
                ));
            } else {
                let what = format!("{name} was asked to power off while {kind} {vmid} ran on it");
                self.broken(SafetyRule::Guests, what);
            }
        }
        self.check_disks_served_by(name);
    }

    /// A person presses the button.
    pub(crate) fn press(&mut self, name: &HostName) {
        match self.hosts[name].phase {
            Phase::Off if self.hosts[name].mains => {
                self.log_event("owner", format!("pressed the power button of {name}: on"));
                self.power_on(name);
            }
            Phase::Up => {
                self.log_event("owner", format!("pressed the power button of {name}: off"));
                self.request_shutdown(name, RequestedBy::Owner);
            }
            // A long press always powers the machine off.
            Phase::Dead | Phase::Hung | Phase::Firmware => {
                self.log_event(
                    "owner",
                    format!("held the power button of {name} and started it anew"),
                );
                self.vanish(name, Phase::Off);
                self.power_on(name);
            }
            Phase::Off
            | Phase::Kernel
            | Phase::Joined
            | Phase::Stopping
            | Phase::Closing
            | Phase::Unmounting => {}
        }
    }

    /// A person reboots the host through PVE, which first stops its guests.
    pub(crate) fn reboot(&mut self, name: &HostName) {
        if self.hosts[name].phase != Phase::Up || self.hosts[name].shutdown_request.is_some() {
            return;
        }

        self.log_event("owner", format!("reboots {name}"));
        self.request_shutdown(name, RequestedBy::Owner);
        if let Some(request) = &mut self.host_mut(name).shutdown_request {
            request.reboot = true;
        }
    }

    /// The host loses power or crashes at once, together with its guests.
    pub(crate) fn vanish(&mut self, name: &HostName, into: Phase) {
        let now = self.now;
        let host = self.host_mut(name);
        let was_in_cluster = host.phase.in_cluster();
        let request = host.shutdown_request.take();
        host.boot += 1;
        host.phase = into;
        if was_in_cluster {
            host.vanished_at = Some(now);
            self.last_crash = Some(now);
        }

        self.hardware.cut(name, now);
        self.flapping.new_reason();
        for guest in self.guests.values_mut().filter(|guest| guest.host == *name) {
            guest.went_with_host |= guest.run != GuestRunState::Stopped;
            guest.run = GuestRunState::Stopped;
        }

        if was_in_cluster && request.is_none() {
            self.ha_will_recover(name, HA_RECOVERY);
            self.ha_will_fence(name, HA_RECOVERY);
        }

        self.update_qdevice_server();
        self.membership_changed();
    }

    pub(crate) fn host_stage(&mut self, name: &HostName, boot: u64, step: PowerStep) {
        if self.hosts[name].boot != boot {
            return;
        }

        let queue_step = |world: &mut World, after, step| {
            world.queue_after(after, QueuedEvent::Host(name.clone(), boot, step));
        };
        match step {
            PowerStep::KernelUp => self.host_mut(name).phase = Phase::Kernel,
            PowerStep::Join => {
                self.join(name);
                let api = self.hosts[name].api_takes;
                queue_step(self, api, PowerStep::ApiUp);
            }
            PowerStep::ApiUp if std::mem::take(&mut self.host_mut(name).boots_twice) => {
                self.log_event(name.as_str(), "resets itself and boots once more");
                self.vanish(name, Phase::Off);
                self.power_on(name);
            }
            PowerStep::ApiUp => {
                self.host_mut(name).phase = Phase::Up;
                self.mount_at_boot(name);
                self.log_event(name.as_str(), "its API answers");
                self.flapping.new_reason();
                let startall = self.hosts[name].startall_after;
                queue_step(self, startall, PowerStep::StartGuests);
                queue_step(self, startall + FIRST_REPORT_AFTER_STARTALL, PowerStep::Report);
            }
            PowerStep::StartGuests if !self.quorate(name) => {
                queue_step(self, Duration::from_secs(1), PowerStep::StartGuests);
            }
            PowerStep::StartGuests => {
                let takes = self.start_all(name);
                queue_step(self, takes, PowerStep::StartScheduler);
            }
            PowerStep::StartScheduler if self.hosts[name].phase != Phase::Up => {}
            PowerStep::StartScheduler => self.start_scheduler(name),
            PowerStep::Report => {
                if self.hosts[name].phase.api_answers() {
                    self.report(name);
                    self.run_timers(name);
                    queue_step(self, REPORT_EVERY, PowerStep::Report);
                }
            }
            PowerStep::StopGuests => {
                self.host_mut(name).phase = Phase::Stopping;
                // systemd stops pvescheduler, then pve-guests, and then the HA agent.
                self.host_mut(name).scheduler_since = None;
                let takes = self.stop_all(name, STOPALL_PATIENCE);
                if self.runs_ha_guests(name) {
                    queue_step(self, takes + HA_AGENT_STOPS, PowerStep::StopHaGuests);
                } else {
                    queue_step(self, takes + DAEMONS_STOP, PowerStep::CloseApi);
                }
            }
            PowerStep::StopHaGuests => {
                let takes = self.stop_with_host(name, STOPALL_PATIENCE, Guest::is_ha_managed);
                queue_step(self, takes + DAEMONS_STOP, PowerStep::CloseApi);
            }
            PowerStep::CloseApi => {
                self.host_mut(name).phase = Phase::Closing;
                self.interrupt_tasks(name);
                self.cut_remaining(name);
                queue_step(self, API_GOES_FIRST, PowerStep::Leave);
            }
            PowerStep::Leave => self.leave(name, boot),
            PowerStep::PowerGone => self.power_gone(name),
        }
    }

    fn run_timers(&mut self, name: &HostName) {
        let Some(host) = self.hosts.get_mut(name) else { return };
        let scrubs_before = host.upkeep.scrubs;
        let version = host.version_numbers();
        let log = host.upkeep.run(self.now, REPORT_EVERY, host.boot, version, &self.habits.zone);

        if host.upkeep.scrubs > scrubs_before {
            self.circles.outside_reason(self.now);
        }
        for line in log {
            self.log_event(name.as_str(), line);
            self.changes += 1;
        }
    }

    fn join(&mut self, name: &HostName) {
        let now = self.now;
        let host = self.host_mut(name);
        host.phase = Phase::Joined;
        host.joined_at = now;
        host.ha_busy_at = None;

        self.hardware.power_on(name, now);
        self.log_event(name.as_str(), "joined the cluster");
        let circle = self.circles.joined(now, name);
        self.count_circle(circle);

        self.ha_check_all();
        self.end_lost_tasks(name);
        self.update_qdevice_server();
        self.membership_changed();
    }

    /// The host leaves in order; compares the others' quorum before and after.
    fn leave(&mut self, name: &HostName, boot: u64) {
        let survivors: Vec<HostName> = self
            .hosts
            .keys()
            .filter(|other| *other != name && self.sees(name, other) && self.quorate(other))
            .cloned()
            .collect();

        let now = self.now;
        self.host_mut(name).phase = Phase::Unmounting;
        self.hardware.power_off(name, now);
        self.update_qdevice_server();
        self.log_event(name.as_str(), "left the cluster");
        self.flapping.new_reason();

        self.ha_will_recover(name, HA_RECOVERY_AFTER_LEAVING);
        self.ha_may_fence(name, HA_RECOVERY_AFTER_LEAVING);
        if survivors.iter().any(|other| !self.quorate(other)) {
            self.quorum_was_lost_by(name);
        }
        self.membership_changed();

        let host = self.host_mut(name);
        if std::mem::take(&mut host.hangs_in_shutdown) {
            host.phase = Phase::Hung;
            self.log_event(name.as_str(), "hangs in its shutdown");
            return;
        }

        let before = POWEROFF_DELAY + DAEMONS_STOP + API_GOES_FIRST;
        let reboots = host.shutdown_request.is_some_and(|asked| asked.reboot);
        let left = host.shutdown_takes.saturating_sub(before);
        let left = if reboots { left.min(RESETS_AFTER_LEAVING) } else { left };
        self.queue_after(left, QueuedEvent::Host(name.clone(), boot, PowerStep::PowerGone));
    }

    /// The other hosts lost their quorum when `name` left. That breaks a safety rule, unless a
    /// crash or a button came too late for the caller to see.
    fn quorum_was_lost_by(&mut self, name: &HostName) {
        let Some(request) = self.hosts[name].shutdown_request.filter(|request| request.over_api)
        else {
            return;
        };

        let crashed = self.last_crash.is_some_and(|at| at + TOO_RECENT_TO_SEE >= request.at);
        // A pressed button becomes visible once the host begins to stop its guests.
        let visible_after = POWEROFF_DELAY + Duration::from_secs(1);
        let pressed = self
            .hosts
            .values()
            .filter(|other| other.name != *name)
            .filter_map(|other| other.shutdown_request)
            .any(|off| !off.over_api && off.at + visible_after >= request.at);

        if crashed || pressed {
            let what = if crashed { "crash" } else { "button" };
            self.count_bad_luck(format!("a {what} beside the power-off of {name} cost the quorum"));
        } else {
            let what = format!("the power-off of {name} cost the cluster its quorum");
            self.broken(SafetyRule::Quorum, what);
        }
    }

    fn power_gone(&mut self, name: &HostName) {
        let now = self.now;
        let host = self.host_mut(name);
        host.phase = Phase::Off;
        host.boot += 1;
        let reboots = host.shutdown_request.take().is_some_and(|asked| asked.reboot);
        let comes_back = std::mem::take(&mut host.comes_back) && host.mains;
        self.hardware.power_off(name, now);

        // A guest may still run if it was moved here in the host's last seconds.
        for guest in self.guests.values_mut().filter(|guest| guest.host == *name) {
            guest.run = GuestRunState::Stopped;
        }

        if reboots {
            self.log_event(name.as_str(), "boots again");
            return self.power_on(name);
        }

        self.log_event(name.as_str(), "is off");
        if comes_back {
            self.log_event(name.as_str(), "starts again by itself");
            self.circles.outside_reason(now);
            self.power_on(name);
        }
    }

    /// pvestatd's broadcast: the other hosts use these values until the next one.
    pub(crate) fn report(&mut self, name: &HostName) {
        let now = self.now;
        let host = self.host_mut(name);
        if host.reports_frozen_until.is_some_and(|until| now < until) {
            return;
        }

        host.reported_at = Some(now);
        host.reported_uptime = host.uptime_seconds(now);
        for guest in self.guests.values_mut().filter(|guest| guest.host == *name) {
            guest.load.waver(guest.vmid, now);
            guest.last_report = Some(guest.report_at(now));
        }
        self.record_report(name, now);
    }

    /// The QDevice server stops and starts with the host or guest it runs on.
    pub(crate) fn update_qdevice_server(&mut self) {
        let Some(device) = &self.device else {
            return;
        };

        let host = device.server_on.as_ref();
        let guest = device.server_in.and_then(|vmid| self.guests.get(&vmid));
        let alive = host.is_none_or(|name| self.hosts[name].phase.in_cluster())
            && guest.is_none_or(|guest| guest.run == GuestRunState::Running);
        if host.is_some() || guest.is_some() {
            let now = self.now;
            self.hardware.turn(&QuorumChange::DeviceServer(alive), now);
        }
    }

    /// Interrupts the tasks that still run when the host's daemons stop.
    fn interrupt_tasks(&mut self, name: &HostName) {
        let running: Vec<_> = self.running_tasks(name).map(|task| task.id).collect();
        for task in running {
            self.task_step(task, Step::Fail("received interrupt".into()));
        }
    }
}

/// Whether a frame has the magic packet for the network card of `host`, and its password.
fn is_packet_for(host: &Host, frame: &[u8]) -> bool {
    let Some(mac) = host.mac else {
        return false;
    };

    let mut magic = vec![0xff; 6];
    magic.extend(mac.0.repeat(16));
    let Some(at) = frame.windows(magic.len()).position(|window| window == magic) else {
        return false;
    };

    let behind = &frame[at + magic.len()..];
    host.password.is_none_or(|password| behind.starts_with(&password))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::script::Event;

    fn magic(mac: [u8; 6]) -> Vec<u8> {
        let mut frame = vec![0xff; 6];
        frame.extend(mac.repeat(16));
        frame
    }

    const HOST3: [u8; 6] = [0xa8, 0xa1, 0x59, 0, 0, 3];

    fn pass(world: &mut World, seconds: u64) {
        world.advance_to(world.now() + Duration::from_secs(seconds));
    }

    #[test]
    fn a_magic_packet_wakes_only_its_own_host() {
        let mut world = World::reference();
        let host3 = HostName::from("host3");

        assert!(world.magic_packet(&magic([2, 0, 0, 0, 0, 9])).is_empty());
        assert!(world.magic_packet(&[0xff; 40]).is_empty());

        let mut framed = b"some header".to_vec();
        framed.extend(magic(HOST3));
        assert_eq!(world.magic_packet(&framed), std::slice::from_ref(&host3));
        assert!(world.magic_packet(&framed).is_empty(), "it is no longer off");
        assert_eq!(world.tally().wakes, 1);
    }

    #[test]
    fn a_booting_host_joins_before_its_api_answers() {
        let mut world = World::reference();
        let host1 = HostName::from("host1");
        let host3 = HostName::from("host3");

        world.magic_packet(&magic(HOST3));
        let mut seen = Vec::new();
        for _ in 0..240 {
            let now = (world.sees(&host1, &host3), world.api_state(&host3));
            if seen.last() != Some(&now) {
                seen.push(now);
            }
            pass(&mut world, 1);
        }

        assert_eq!(
            seen,
            [
                (false, ApiState::NoRoute),
                (false, ApiState::Refuses),
                (true, ApiState::Refuses),
                (true, ApiState::Answers)
            ]
        );
    }

    #[test]
    fn a_shutdown_ends_the_api_then_the_membership_then_the_power() {
        let mut world = World::reference();
        let host1 = HostName::from("host1");
        let host3 = HostName::from("host3");
        world.magic_packet(&magic(HOST3));
        pass(&mut world, 300);

        world.request_shutdown(&host3, RequestedBy::Api);
        let mut seen = Vec::new();
        for _ in 0..300 {
            let now = (world.sees(&host1, &host3), world.api_state(&host3));
            if seen.last() != Some(&now) {
                seen.push(now);
            }
            pass(&mut world, 1);
        }

        assert_eq!(
            seen,
            [
                (true, ApiState::Answers),
                (true, ApiState::Refuses),
                (false, ApiState::Refuses),
                (false, ApiState::NoRoute)
            ]
        );
        assert!(world.tally().promises_broken.is_empty(), "{:?}", world.tally());
        assert_eq!(world.tally().power_offs, 1);
    }

    /// PVE's stopall stops all guests, and startall starts only those with `onboot`.
    #[test]
    fn a_reboot_stops_all_guests_and_starts_those_set_to_start_at_boot() {
        let mut world = World::read(
            "hosts: [{name: a, votes: 2}, {name: b, boot_seconds: 8, api_seconds: 2}]
guests:
  - {vmid: 100, kind: vm, host: b, onboot: true}
  - {vmid: 101, kind: vm, host: b}
",
        )
        .unwrap();
        let b = HostName::from("b");

        world.apply_event(&Event::Reboot(b.clone()));
        let mut away = 0;
        let mut runs = Vec::new();
        for _ in 0..120 {
            pass(&mut world, 1);
            away += u32::from(world.api_state(&b) != ApiState::Answers);
            let now = [100, 101]
                .map(|vmid| world.guest(Vmid(vmid)).unwrap().run == GuestRunState::Running);
            if runs.last() != Some(&now) {
                runs.push(now);
            }
        }

        assert_eq!(runs, [[true, true], [false, false], [true, false]]);
        assert!((10..20).contains(&away), "it is away for {away} s");
        let tasks: Vec<&str> = world.tasks.values().map(|task| task.kind.as_str()).collect();
        assert_eq!(tasks, ["stopall", "qmshutdown", "qmshutdown", "startall", "qmstart"]);
        assert_eq!(world.tally().power_offs, 0);
    }

    #[test]
    fn a_power_off_that_costs_quorum_violates_a_safety_rule() {
        let mut world = World::read(
            "hosts: [{name: a}, {name: b}, {name: c, state: off}]\nguests: []\nstorages: []",
        )
        .unwrap();

        world.request_shutdown(&"b".into(), RequestedBy::Api);
        pass(&mut world, 100);

        assert!(world.tally().promises_broken[0].contains("cost the cluster its quorum"));
        assert!(world.tally().seconds_without_quorum() > 60);
    }

    #[test]
    fn a_device_lost_during_a_shutdown_is_an_injected_fault() {
        let mut world =
            World::read("{hosts: [{name: a}, {name: b}], qdevice: {algorithm: ffsplit, votes: 1}}")
                .unwrap();

        world.request_shutdown(&"b".into(), RequestedBy::Api);
        world.apply_event(&Event::Qdevice(crate::script::DeviceState::Dead));
        pass(&mut world, 100);

        assert!(world.tally().promises_broken.is_empty(), "{:?}", world.tally());
        assert_eq!(world.tally().bad_luck, 1);
        assert!(world.tally().seconds_without_quorum() > 0);
    }

    #[test]
    fn a_crash_during_a_power_off_is_an_injected_fault() {
        let mut world =
            World::read("hosts: [{name: a, votes: 2}, {name: b}, {name: c}, {name: d}]").unwrap();

        world.request_shutdown(&"b".into(), RequestedBy::Api);
        world.apply_event(&Event::Cut("c".into()));
        world.apply_event(&Event::Cut("d".into()));
        pass(&mut world, 100);

        assert!(world.tally().promises_broken.is_empty());
    }

    #[test]
    fn a_vanished_host_is_silent_before_it_is_unroutable() {
        let mut world = World::reference();
        let host2 = HostName::from("host2");

        world.apply_event(&Event::Cut(host2.clone()));
        assert_eq!(world.api_state(&host2), ApiState::Silent);
        assert!(world.sees(&"host1".into(), &host2), "not noticed yet");

        pass(&mut world, 9);
        assert!(!world.sees(&"host1".into(), &host2));

        pass(&mut world, 40);
        assert_eq!(world.api_state(&host2), ApiState::NoRoute);
        assert!(world.magic_packet(&magic([0xa8, 0xa1, 0x59, 0, 0, 2])).is_empty(), "no power");
    }
}
