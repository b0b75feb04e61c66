//! Carries out the events of a script: the owner's actions, power cuts, injected faults.
//!
//! One `match` covers every event, so the compiler demands a decision for a new one.

use spot_model::{GuestKind, HostName, Vmid};

use super::guests::{Guest, GuestRunState, HaRequested};
use super::hardware::QuorumChange;
use super::power::Phase;
use super::script::{DeviceState, Event, Load, Subject};
use super::task::{Caller, InjectedFailure, TaskAction};
use super::world::{QueuedEvent, TaskFault, World};

impl World {
    /// Carries out one line of the script.
    pub fn apply_event(&mut self, event: &Event) {
        self.applied.push((self.now, event.clone()));
        let is_deleted = |host: &HostName| self.phase(host).is_none();
        if event.hosts().into_iter().any(is_deleted) || self.apply_to_machine(event) {
            return;
        }
        let now = self.now;
        match event {
            Event::Press(host) => self.press(host),
            Event::Reboot(host) => self.reboot(host),
            Event::Crash(host) => {
                if self.hosts[host].phase.in_cluster() {
                    self.tell(host.as_str(), "its kernel hangs");
                    self.vanish(host, Phase::Dead);
                }
            }
            Event::SwitchOn(host) => {
                if self.hosts[host].phase != Phase::Up {
                    self.host_mut(host).mains = true;
                    self.press(host);
                }
            }
            Event::Cut(host) => {
                self.tell(host.as_str(), "lost power");
                self.host_mut(host).mains = false;
                self.vanish(host, Phase::Off);
            }
            Event::MainsBack(host) => {
                self.tell(host.as_str(), "has power again");
                let there = self.host_mut(host);
                there.mains = true;
                if there.starts_with_power && there.phase == Phase::Off {
                    self.power_on(host);
                }
            }
            Event::BootSlow { host, by } => self.host_mut(host).boot_slower_by = by.0,
            Event::NoBoot(host) => self.host_mut(host).no_boot = true,
            Event::HangInShutdown(host) => self.host_mut(host).hangs_in_shutdown = true,
            Event::BootTwice(host) => self.host_mut(host).boots_twice = true,
            Event::ComesBack(host) => self.host_mut(host).comes_back = true,
            Event::KeepsUptime(host) => self.host_mut(host).keeps_uptime = true,
            Event::FiguresFreeze { host, lasting } => {
                self.host_mut(host).figures_frozen_until = Some(now + lasting.0);
                self.tell(host.as_str(), "its pvestatd hangs");
            }
            Event::TasksFreeze { lasting } => {
                self.tasks_frozen = Some((now, now + lasting.0));
                self.tell("cluster", "the list of tasks stands still");
            }
            Event::LosePackets { host, packets } => self.host_mut(host).packets_to_lose = *packets,
            Event::Ethtool { host, wol, for_good } => {
                let there = self.host_mut(host);
                there.wol = *wol;
                if *for_good {
                    there.wol_after_boot = *wol;
                }
                self.tell("owner", format!("set the Wake-on-LAN of {host} with ethtool"));
            }
            Event::ChangeMac { host, mac } => {
                let there = self.host_mut(host);
                there.mac = Some(*mac);
                there.wakeonlan = Some(mac.to_string());
                self.tell("owner", format!("exchanged the network card of {host}"));
            }
            Event::ApiHang { host, lasting } => {
                self.host_mut(host).api_hangs_until = Some(now + lasting.0);
                self.tell(host.as_str(), "its API hangs");
            }
            Event::ApiDown { host, lasting } => {
                self.host_mut(host).api_down_until = Some(now + lasting.0);
                self.tell(host.as_str(), "its API is down");
            }
            Event::Answers(fault) => self.answer_faults.push(fault.clone()),
            Event::ForgetTasks(host) => {
                for task in self.tasks.values_mut().filter(|task| task.host == *host) {
                    task.forgotten = true;
                }
                self.tell(host.as_str(), "its list of tasks is lost");
            }
            Event::TaskVanishes { kind, guest } => {
                self.task_faults.push(TaskFault {
                    kind: kind.clone(),
                    guest: *guest,
                    failure: InjectedFailure::Vanishes,
                });
            }
            Event::TaskIdle { kind, guest } => {
                self.task_faults.push(TaskFault {
                    kind: kind.clone(),
                    guest: *guest,
                    failure: InjectedFailure::Idle,
                });
            }
            Event::MigrationAborted(guest) => {
                self.fail_migrations(*guest, InjectedFailure::Aborted)
            }
            Event::MigrationProblems(guest) => {
                self.fail_migrations(*guest, InjectedFailure::Problems)
            }
            Event::DiesOnArrival(guest) => self.fail_migrations(*guest, InjectedFailure::Dies),
            Event::PausedOnArrival(guest) => self.fail_migrations(*guest, InjectedFailure::Pauses),
            Event::StorageFull(guest) => self.fail_migrations(*guest, InjectedFailure::Full),
            Event::HibernationFails(guest) => {
                self.task_faults.push(TaskFault {
                    kind: "qmsuspend".into(),
                    guest: Some(*guest),
                    failure: InjectedFailure::Aborted,
                });
            }
            Event::Replicate { guest, to, lasting } => {
                self.replicating.insert(*guest, to.clone());
                self.tell(format!("guest {guest}"), format!("is being replicated to {to}"));
                self.after(lasting.0, QueuedEvent::Replicated(*guest));
            }
            Event::Task { host, kind, lasting } => {
                let task = self.begin(host, kind, None, &Caller::root(), TaskAction::Nothing);
                self.after(lasting.0, QueuedEvent::Ends(task));
            }
            Event::Relocate { guest, to } => {
                self.tell("ha", format!("moves guest {guest} to {to} of its own accord"));
                self.ha_set_requested(*guest, HaRequested::Migrate(to.clone()));
            }
            Event::HaState { guest, state } => self.set_ha_state(*guest, state),
            Event::Configure { guest, config } => self.manually(*guest, |there| {
                there.config.extend(config.clone());
                let name = there.config.remove("name").or(there.config.remove("hostname"));
                if let Some(name) = name {
                    there.name = name;
                }
                if let Some(onboot) = there.config.remove("onboot") {
                    there.onboot = onboot == "1";
                }
                format!("changed the configuration of guest {}", there.vmid)
            }),
            Event::AddBridge { host, bridge } => {
                self.host_mut(host).bridges.insert(bridge.clone());
                self.tell("owner", format!("added the bridge {bridge} to {host}"));
            }
            Event::Upgrade { host, version } => {
                self.host_mut(host).version.clone_from(version);
                self.tell("owner", format!("updated {host} to PVE {version}"));
            }
            Event::Zpool { host, does } => {
                self.host_mut(host).upkeep.pools.iter_mut().for_each(|pool| pool.act(*does, now));
                let command = format!("{does:?}").to_lowercase();
                self.tell("owner", format!("told the ZFS pools of {host} to {command}"));
            }
            Event::UpgradeQemu { host, version } => {
                self.host_mut(host).qemu = *version;
                self.tell("owner", format!("updated {host} to QEMU {version}"));
            }
            Event::HaBlind { host, lasting } => {
                self.ha_blind.insert(host.clone(), now + lasting.0);
                self.tell("ha", format!("does not see {host} online"));
            }
            Event::Maintenance { host, on } => {
                if *on {
                    self.in_maintenance.insert(host.clone())
                } else {
                    self.in_maintenance.remove(host)
                };
                let what = if *on { "took into" } else { "released from" };
                self.tell("owner", format!("{what} maintenance: {host}"));
            }
            Event::ArmHa(armed) => self.ha_disarmed = !armed,
            // A host of the cluster allows it already.
            Event::AllowShutdown(_) => {}
            Event::Reschedule { job, to } => self.reschedule_backup(job, to),
            Event::Noout(set) => self.noout = *set,
            Event::CephNeeded(needed) => self.ceph_needed = *needed,
            Event::DisableStorage { storage, disabled } => {
                if let Some(there) = self.storages.get_mut(storage) {
                    there.file.disabled = *disabled;
                }
            }
            Event::Qdevice(state) => {
                let alive = *state == DeviceState::Alive;
                self.tell("qdevice", if alive { "its server is back" } else { "its server died" });
                if !alive {
                    self.last_crash = Some(now);
                }
                self.change(&QuorumChange::DeviceServer(alive));
            }
            Event::QdeviceDaemon { host, runs } => {
                if !*runs {
                    self.last_crash = Some(now);
                }
                self.change(&QuorumChange::DeviceDaemon(host.clone(), *runs));
            }
            Event::ExpectedVotes(votes) => {
                self.tell("owner", format!("ran `pvecm expected {votes}`"));
                self.change(&QuorumChange::Expect(*votes));
            }
            Event::RaiseConfig(_) => {
                self.tell("owner", "changed corosync.conf");
                self.change(&QuorumChange::RaiseConfig);
            }
            Event::CopyConfig(host) => {
                let newest = self.hosts.keys().map(|other| self.hardware.file_version(other)).max();
                let old = Some(self.hardware.file_version(host)) < newest;
                if old && self.hosts[host].phase.in_cluster() {
                    self.tell("owner", format!("copied corosync.conf to {host}"));
                    self.change(&QuorumChange::CopyConfig(host.clone()));
                }
            }
            Event::EditVotes { host, votes } => {
                self.tell("owner", format!("wrote {votes} votes for {host} into corosync.conf"));
                self.host_mut(host).votes = *votes;
                self.change(&QuorumChange::EditVotes(host.clone(), *votes));
            }
            Event::AddNode { host, mac } => self.add_node(host, *mac),
            Event::DeleteNode(host) => self.delete_node(host),
            Event::Partition(groups) => {
                self.tell("network", "fell apart");
                self.last_crash = Some(now);
                self.change(&QuorumChange::Partition(groups.clone()));
            }
            Event::Heal(_) => {
                self.tell("network", "is whole again");
                self.change(&QuorumChange::Heal);
            }
            Event::ClockStep(ahead) => self.wall.ahead = *ahead,
            Event::ClockState(word) => self.set_clock((*word).into()),
            Event::Storage { storage, active } => {
                if let Some(there) = self.storages.get_mut(storage) {
                    there.active = *active;
                }
            }
            Event::Knock(subject) => {
                let (who, mac) = match subject {
                    Subject::Guest(guest) => (format!("guest {guest}"), self.mac_of(*guest)),
                    Subject::Host(host) => (host.to_string(), self.hosts[host].mac),
                };
                if let Some(mac) = mac {
                    self.tell(&who, "a magic packet for it was sent");
                    self.heard.push(mac);
                    self.magic_packet(&[&[0xff; 6][..], &mac.0.repeat(16)].concat());
                }
            }
            Event::Load(Load { host, guest, cpu, memory, network, disk, bursts }) => {
                if let Some(host) = host {
                    let there = self.host_mut(host);
                    there.cpu = cpu.map_or(there.cpu, |share| share.0);
                    there.memory = memory.map_or(there.memory, |share| share.0);
                }
                if let Some(guest) = guest.and_then(|guest| self.guests.get_mut(&guest)) {
                    guest.cpu = cpu.map_or(guest.cpu, |share| share.0);
                    guest.memory = memory.map_or(guest.memory, |share| share.0);
                    guest.network_rate = network.map_or(guest.network_rate, |rate| rate.0);
                    guest.disk_rate = disk.map_or(guest.disk_rate, |rate| rate.0);
                    if cpu.is_some() || network.is_some() || disk.is_some() || bursts.is_some() {
                        guest.rhythm.bursts = bursts.map(|bursts| bursts.starting(now));
                    }
                    let vmid = guest.vmid;
                    self.follow_rhythm(vmid);
                }
            }
            Event::TokenExpires(id) => {
                if let Some(token) = self.tokens.get_mut(id) {
                    token.expired = true;
                }
            }
            Event::TokenRenewed(id) => {
                if let Some(token) = self.tokens.get_mut(id) {
                    token.expired = false;
                }
            }
            Event::Hide(_)
            | Event::Show(_)
            | Event::CreateGuest(_)
            | Event::MoveGuest { .. }
            | Event::Migrate { .. }
            | Event::LockGuest { .. }
            | Event::UnlockGuest(_)
            | Event::DeleteGuest(_)
            | Event::StartGuest(_)
            | Event::TokenStartsGuest(_)
            | Event::StopGuest(_)
            | Event::PauseGuest(_)
            | Event::SuspendGuest(_)
            | Event::CrashGuest(_)
            | Event::RebootGuest { .. }
            | Event::Snapshot { .. }
            | Event::Rollback { .. }
            | Event::Backup { .. } => self.apply_guest_event(event),
        }
    }

    fn fail_migrations(&mut self, guest: Vmid, failure: InjectedFailure) {
        for kind in ["qmigrate", "vzmigrate"] {
            self.task_faults.push(TaskFault { kind: kind.into(), guest: Some(guest), failure });
        }
    }

    fn change(&mut self, change: &QuorumChange) {
        let now = self.now;
        self.hardware.turn(change, now);
        self.membership_changed();
    }

    /// Events that concern guests.
    pub(crate) fn apply_guest_event(&mut self, event: &Event) {
        match event {
            Event::CreateGuest(file) => {
                self.put_guest(file);
                let now = self.now;
                let runs = self.hosts[&file.host].phase.in_cluster();
                let there = self.guests.get_mut(&file.vmid).expect("just put");
                there.since = now;
                there.run = if runs { there.run } else { GuestRunState::Stopped };
                self.tell("owner", format!("created {} {} on {}", file.kind, file.vmid, file.host));
            }
            Event::Migrate { guest, to } => self.migrate_manually(*guest, to),
            Event::MoveGuest { guest, to } if !self.can_take(*guest, to) => {}
            Event::MoveGuest { guest, to } => self.manually(*guest, |there| {
                there.host = to.clone();
                format!("moved guest {} to {to}", there.vmid)
            }),
            Event::LockGuest { guest, lock } => self.manually(*guest, |there| {
                there.lock = Some(lock.clone());
                format!("locked guest {} ({lock})", there.vmid)
            }),
            Event::UnlockGuest(guest) => self.manually(*guest, |there| {
                there.lock = None;
                format!("unlocked guest {}", there.vmid)
            }),
            Event::Hide(guest) => self.manually(*guest, |there| {
                there.hidden = true;
                format!("took away every token's right to see guest {}", there.vmid)
            }),
            Event::Show(guest) => self.manually(*guest, |there| {
                there.hidden = false;
                format!("gave back the right to see guest {}", there.vmid)
            }),
            Event::StopGuest(guest) => {
                self.ha_agent_works(*guest);
                self.manually(*guest, |there| {
                    there.run = GuestRunState::Stopped;
                    there.tell_ha("stopped");
                    format!("stopped guest {}", there.vmid)
                });
            }
            Event::PauseGuest(guest) => self.manually(*guest, |there| {
                if there.run == GuestRunState::Running {
                    there.run = GuestRunState::Paused;
                }
                format!("paused guest {}", there.vmid)
            }),
            Event::SuspendGuest(guest) => {
                let able = |there: &&mut Guest| {
                    there.kind == spot_model::GuestKind::Vm && there.run == GuestRunState::Running
                };
                if let Some(there) = self.guests.get_mut(guest).filter(able) {
                    there.run = GuestRunState::Suspended;
                    self.tell(format!("vm {guest}"), "suspended itself");
                    self.device_server_follows();
                    self.membership_changed();
                }
            }
            Event::StartGuest(guest) => {
                let Some(host) = self.guests.get(guest).map(|there| there.host.clone()) else {
                    return;
                };
                if self.hosts[&host].phase.api_answers() && self.quorate(&host) {
                    self.tell("owner", format!("starts guest {guest} on {host}"));
                    if let Some(there) = self.guests.get_mut(guest) {
                        there.tell_ha("started");
                    }
                    self.start_for(&host, *guest, &Caller::root());
                }
            }
            Event::TokenStartsGuest(guest) => {
                let caller = self.tokens.values().next().map(|token| token.caller());
                // Another `spot` also starts no guest without one that it needs.
                if let Some(caller) = caller
                    && let Some(there) = self.guests.get(guest)
                    && self.missing_for(there).is_none()
                {
                    let host = there.host.clone();
                    self.tell("another spot", format!("starts guest {guest} on {host}"));
                    // Its requests are not compared with those of `spot`.
                    self.flapping.new_reason();
                    self.start_for(&host, *guest, &caller);
                }
            }
            Event::DeleteGuest(guest) => self.delete_manually(*guest),
            Event::CrashGuest(guest) => self.crash_guest(*guest),
            Event::RebootGuest { guest, lasting } => self.reboot_guest(*guest, lasting.0),
            Event::Snapshot { guest, lasting } => self.snapshot(*guest, lasting.0),
            Event::Rollback { guest, lasting, starts } => {
                self.roll_back(*guest, lasting.0, *starts)
            }
            Event::Backup { host, mode, guests, lasting } => {
                let there: Vec<Vmid> = guests
                    .iter()
                    .filter(|vmid| self.guests.get(vmid).is_some_and(|guest| guest.host == *host))
                    .copied()
                    .collect();
                if self.hosts[host].phase.api_answers() && !there.is_empty() {
                    let each = lasting.0 / u32::try_from(there.len()).expect("few guests");
                    self.back_up(host, there, *mode, each);
                }
            }
            _ => {}
        }
    }

    /// A running guest can only migrate to a host that is on, has quorum and stays on.
    fn can_take(&self, guest: Vmid, to: &HostName) -> bool {
        let running =
            self.guests.get(&guest).is_some_and(|there| there.run != GuestRunState::Stopped);
        let there = &self.hosts[to];
        !running || (there.phase.api_answers() && self.quorate(to) && there.asked_off.is_none())
    }

    /// Another program or a person starts an ordinary migration.
    fn migrate_manually(&mut self, guest: Vmid, to: &HostName) {
        let Some(there) = self.guests.get(&guest) else {
            return;
        };
        let from = there.host.clone();
        let kind = there.kind;
        let is_unlocked = there.lock.is_none();
        let restart = kind == GuestKind::Ct && there.run != GuestRunState::Stopped;
        let can_leave = self.hosts[&from].phase.api_answers() && self.quorate(&from) && from != *to;
        if !can_leave || !is_unlocked || there.ha.is_some() || !self.can_take(guest, to) {
            return;
        }
        self.tell("owner", format!("migrates guest {guest} to {to}"));
        let name = if kind == GuestKind::Ct { "vzmigrate" } else { "qmigrate" };
        let aim = TaskAction::moved(to.clone(), 1, restart);
        self.begin(&from, name, Some(guest), &Caller::root(), aim);
    }

    fn delete_manually(&mut self, guest: Vmid) {
        let Some((host, kind)) =
            self.guests.get(&guest).map(|there| (there.host.clone(), there.kind))
        else {
            return;
        };
        // If the host is off, only the config file is removed, without a task.
        if self.hosts[&host].phase.api_answers() {
            let name = if kind == GuestKind::Ct { "vzdestroy" } else { "qmdestroy" };
            let task = self.begin(&host, name, Some(guest), &Caller::root(), TaskAction::Nothing);
            self.end(task, "OK");
        }
        self.guests.remove(&guest);
        self.tell("owner", format!("deleted guest {guest}"));
    }

    fn manually(&mut self, guest: Vmid, act: impl FnOnce(&mut Guest) -> String) {
        if let Some(there) = self.guests.get_mut(&guest) {
            let what = act(there);
            self.tell("owner", what);
            self.device_server_follows();
            self.membership_changed();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::answer::{ApiRequest, answer};
    use crate::random_faults::{FaultScope, draw_faults};

    /// The reference home with a QDevice, HA and a host whose storage others use.
    const STORMY: &str = "
hosts:
  - { name: a, mac: '02:00:00:00:00:01', starts_with_power: true }
  - { name: b, mac: '02:00:00:00:00:02', version: '9.2.11' }
  - { name: c, mac: '02:00:00:00:00:03', state: off }
storages: [{ name: s, shared: true, served_by: b }, { name: l }]
qdevice: { algorithm: lms, votes: 2, server_in: 100 }
guests:
  - { vmid: 100, kind: vm, host: a, onboot: true, disks: [{ storage: s }] }
  - { vmid: 101, kind: vm, host: b, ha: started, disks: [{ storage: s }] }
  - { vmid: 102, kind: ct, host: b, onboot: true, disks: [{ storage: l }] }
  - { vmid: 103, kind: vm, host: a, state: hibernated, disks: [{ storage: s }] }
";

    const READS: [&str; 12] = [
        "/cluster/status",
        "/cluster/resources",
        "/cluster/tasks",
        "/cluster/ha/status/current",
        "/cluster/ha/status/manager_status",
        "/cluster/config/qdevice",
        "/access/permissions",
        "/nodes/a/report",
        "/nodes/b/status",
        "/nodes/b/qemu",
        "/nodes/c/storage",
        "/nodes/a/qemu/100/migrate",
    ];

    /// Any request may come at any time, even a senseless one.
    fn drawn(random: &mut fastrand::Rng) -> ApiRequest {
        let node = random.choice(["a", "b", "c"]).expect("a node");
        let vmid = random.u32(100..104);
        let kind = if vmid == 102 { "lxc" } else { "qemu" };
        let guest = format!("/nodes/{node}/{kind}/{vmid}");
        let target = random.choice(["a", "b", "c"]).expect("a node").to_string();
        let with = |name: &str, value: &str| (name.to_owned(), value.to_owned());
        let (method, path, form) = match random.u8(0..10) {
            0 => (
                "POST",
                format!("{guest}/migrate"),
                vec![with("target", &target), with("online", "1")],
            ),
            1 => (
                "POST",
                format!("{guest}/migrate"),
                vec![with("target", &target), with("restart", "1")],
            ),
            2 => ("POST", format!("{guest}/status/start"), vec![]),
            3 => ("POST", format!("{guest}/status/shutdown"), vec![with("timeout", "20")]),
            4 => ("POST", format!("{guest}/status/suspend"), vec![with("todisk", "1")]),
            5 => ("POST", format!("/nodes/{node}/status"), vec![with("command", "shutdown")]),
            6 => ("POST", format!("/nodes/{node}/wakeonlan"), vec![]),
            _ => ("GET", random.choice(READS).expect("a read").to_string(), vec![]),
        };
        let authorization = Some(format!(
            "PVEAPIToken={}={}",
            crate::rights::DEFAULT_TOKEN,
            crate::rights::DEFAULT_SECRET
        ));
        ApiRequest { method: method.into(), path, query: vec![], form, authorization }
    }

    fn describe(seed: u64) -> Vec<String> {
        let mut world = World::read(STORMY).expect("a world");
        let fault_scope = FaultScope::over(&world, Duration::from_secs(7_200), 25);
        world.add_script(draw_faults(seed, &fault_scope));
        let mut random = fastrand::Rng::with_seed(seed);
        for _ in 0..400 {
            let asked = random.choice(&fault_scope.hosts).expect("a host").clone();
            answer(&mut world, &asked, &drawn(&mut random));
            world.advance_to(world.now() + Duration::from_secs(random.u64(0..40)));
            assert!(world.next_event_at().is_none_or(|next| next > world.now()), "seed {seed}");
            for guest in world.guests() {
                let host = world.host(&guest.host).expect("a host");
                let runs = guest.run != GuestRunState::Stopped;
                assert!(
                    !runs || host.phase.draws_power(),
                    "seed {seed}: {} runs on nothing:\n{}",
                    guest.vmid,
                    world.story().iter().map(|one| format!("{one}\n")).collect::<String>()
                );
            }
        }
        world.story().iter().map(ToString::to_string).collect()
    }

    #[test]
    fn random_faults_keep_the_cluster_consistent_and_are_reproducible() {
        for seed in 0..60 {
            assert_eq!(describe(seed), describe(seed), "seed {seed}");
        }
    }
}
