//! Carries out the events of a script: the owner's actions, power cuts, injected faults.
//!
//! One `match` covers every event, so the compiler demands a decision for a new one.

mod guests;

use spot_model::{HostName, Mac, Vmid};

use super::file::CardSetting;
use super::guests::HaRequested;
use super::hardware::QuorumChange;
use super::load::SetLoad;
use super::played::PlayedReplication;
use super::power::Phase;
use super::script::{BulkSelection, DeviceState, Event, Load, NewIdleLoad, Subject};
use super::task::{BulkAction, Caller, InjectedFailure, TaskAction};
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
            Event::Crash(host) => self.crash_host(host),
            Event::SwitchOn(host) => self.switch_on_manually(host),
            Event::Cut(host) => self.cut_power(host),
            Event::MainsBack(host) => self.restore_power(host),
            Event::BootSlow { host, by } => self.host_mut(host).boot_slower_by = by.0,
            Event::NoBoot(host) => self.host_mut(host).no_boot = true,
            Event::HangInShutdown(host) => self.host_mut(host).hangs_in_shutdown = true,
            Event::BootTwice(host) => self.host_mut(host).boots_twice = true,
            Event::ComesBack(host) => self.host_mut(host).comes_back = true,
            Event::Login(host) => self.host_mut(host).has_login = true,
            Event::Logout(host) => self.host_mut(host).has_login = false,
            Event::MountAll(host) => self.mount_all(host),
            Event::KeepsUptime(host) => self.host_mut(host).keeps_uptime = true,
            Event::FiguresFreeze { host, lasting } => {
                self.host_mut(host).reports_frozen_until = Some(now + lasting.0);
                self.log_event(host.as_str(), "its pvestatd hangs");
            }
            Event::TasksFreeze { lasting } => {
                self.tasks_frozen = Some((now, now + lasting.0));
                self.log_event("cluster", "the list of tasks stands still");
            }
            Event::LosePackets { host, packets } => self.host_mut(host).packets_to_lose = *packets,
            Event::InterfaceDown(name) => {
                self.interfaces_down.insert(name.clone());
                self.log_event("network", format!("spot's interface {name} is down"));
            }
            Event::InterfaceUp(name) => {
                self.interfaces_down.remove(name);
                self.log_event("network", format!("spot's interface {name} is up"));
            }
            Event::Ethtool { host, wol, for_good } => self.set_wake_on_lan(host, *wol, *for_good),
            Event::ChangeMac { host, mac } => self.change_mac(host, *mac),
            Event::ApiHang { host, lasting } => {
                self.host_mut(host).api_hangs_until = Some(now + lasting.0);
                self.log_event(host.as_str(), "its API hangs");
            }
            Event::ApiDown { host, lasting } => {
                self.host_mut(host).api_down_until = Some(now + lasting.0);
                self.log_event(host.as_str(), "its API is down");
            }
            Event::Answers(fault) => self.answer_faults.push(fault.clone()),
            Event::ForgetTasks(host) => self.forget_tasks(host),
            Event::TaskVanishes { kind, guest } => {
                self.inject_task_fault(kind, *guest, InjectedFailure::Vanishes)
            }
            Event::TaskIdle { kind, guest } => {
                self.inject_task_fault(kind, *guest, InjectedFailure::Idle)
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
                self.inject_task_fault("qmsuspend", Some(*guest), InjectedFailure::Aborted)
            }
            Event::StateStorageFull(guest) => {
                self.inject_task_fault("qmsuspend", Some(*guest), InjectedFailure::Full)
            }
            Event::ResumeFails(guest) => self.damage_saved_state(*guest),
            Event::Replicate { guest, to, lasting } => {
                self.replicating.insert(*guest, to.clone());
                let previous = self.played.replications.get(guest).map(|run| run.began);
                let run = PlayedReplication { began: self.now, takes: lasting.0, previous };
                self.played.replications.insert(*guest, run);
                self.log_event(format!("guest {guest}"), format!("is being replicated to {to}"));
                self.queue_after(lasting.0, QueuedEvent::Replicated(*guest));
            }
            Event::Task { host, kind, guest, lasting } => {
                let task =
                    self.begin_task(host, kind, *guest, &Caller::root(), TaskAction::Nothing);
                self.queue_after(lasting.0, QueuedEvent::Ends(task));
            }
            Event::Relocate { guest, to } => {
                self.log_event("ha", format!("moves guest {guest} to {to} of its own accord"));
                self.ha_set_requested(*guest, HaRequested::Migrate(to.clone()));
            }
            Event::HaState { guest, state } => self.set_ha_state(*guest, state),
            Event::Configure { guest, config } => self.configure_guest(*guest, config),
            Event::AddBridge { host, bridge } => {
                self.host_mut(host).bridges.insert(bridge.clone());
                self.log_event("owner", format!("added the bridge {bridge} to {host}"));
            }
            Event::Upgrade { host, version } => {
                self.host_mut(host).version.clone_from(version);
                self.log_event("owner", format!("updated {host} to PVE {version}"));
            }
            Event::Zpool { host, does } => {
                for pool in &mut self.host_mut(host).upkeep.pools {
                    pool.act(*does, now);
                }
                let command = format!("{does:?}").to_lowercase();
                self.log_event("owner", format!("told the ZFS pools of {host} to {command}"));
            }
            Event::UpgradeQemu { host, version } => {
                self.host_mut(host).qemu = *version;
                self.log_event("owner", format!("updated {host} to QEMU {version}"));
            }
            Event::HaBlind { host, lasting } => {
                self.ha_blind.insert(host.clone(), now + lasting.0);
                self.log_event("ha", format!("does not see {host} online"));
            }
            Event::Maintenance { host, on } => self.set_maintenance(host, *on),
            Event::ArmHa(armed) => self.ha_disarmed = !armed,
            // A host of the cluster allows it already.
            Event::AllowShutdown(_) => {}
            Event::Reschedule { job, to } => self.reschedule_backup(job, to),
            Event::Noout(set) => self.ceph.noout = *set,
            Event::NooutFor(host) => {
                self.ceph.noout_for.insert(host.clone());
            }
            Event::CephNeeded(needed) => self.ceph.needs_all = *needed,
            Event::CephRecovers(recovers) => self.ceph.is_recovering = *recovers,
            Event::CephTimesOut(times_out) => self.ceph.times_out = *times_out,
            Event::OsdFails(host) => {
                self.ceph.failed_disks.insert(host.clone());
                self.log_event(host.as_str(), "one of its OSDs has failed");
            }
            Event::OsdWorks(host) => {
                self.ceph.failed_disks.remove(host);
                self.log_event(host.as_str(), "its OSDs work again");
            }
            Event::DisableStorage { storage, disabled } => {
                if let Some(storage) = self.storages.get_mut(storage) {
                    storage.file.disabled = *disabled;
                }
            }
            Event::Qdevice(state) => self.set_qdevice_server(*state),
            Event::QdeviceDaemon { host, runs } => {
                if !*runs {
                    self.last_crash = Some(now);
                }
                self.change_quorum(&QuorumChange::DeviceDaemon(host.clone(), *runs));
            }
            Event::ExpectedVotes(votes) => {
                self.log_event("owner", format!("ran `pvecm expected {votes}`"));
                self.change_quorum(&QuorumChange::Expect(*votes));
            }
            Event::RaiseConfig(_) => {
                self.log_event("owner", "changed corosync.conf");
                self.change_quorum(&QuorumChange::RaiseConfig);
            }
            Event::CopyConfig(host) => self.copy_corosync_conf(host),
            Event::EditVotes { host, votes } => {
                self.log_event(
                    "owner",
                    format!("wrote {votes} votes for {host} into corosync.conf"),
                );
                self.host_mut(host).votes = *votes;
                self.change_quorum(&QuorumChange::EditVotes(host.clone(), *votes));
            }
            Event::AddNode { host, mac } => self.add_node(host, *mac),
            Event::DeleteNode(host) => self.delete_node(host),
            Event::Partition(groups) => {
                self.log_event("network", "fell apart");
                self.last_crash = Some(now);
                self.change_quorum(&QuorumChange::Partition(groups.clone()));
            }
            Event::Heal(_) => {
                self.log_event("network", "is whole again");
                self.change_quorum(&QuorumChange::Heal);
            }
            Event::ClockStep(ahead) => self.wall.ahead = *ahead,
            Event::ClockState(word) => self.set_clock((*word).into()),
            Event::Storage { storage, active } => {
                if let Some(storage) = self.storages.get_mut(storage) {
                    storage.active = *active;
                }
            }
            Event::Knock(subject) => self.send_magic_packet(subject),
            Event::Load(load) => self.set_load(load),
            Event::IdleLoad(load) => self.set_idle_load(load),
            Event::TokenExpires(id) | Event::TokenRenewed(id) => {
                if let Some(token) = self.tokens.get_mut(id) {
                    token.expired = matches!(event, Event::TokenExpires(_));
                    token.expires_after = None;
                }
            }
            Event::CreateGuest(file) => self.create_guest(file),
            Event::DeleteGuest(guest) => self.delete_manually(*guest),
            Event::Migrate { guest, to } => self.migrate_manually(*guest, to),
            Event::MoveGuest { guest, to } => self.move_manually(*guest, to),
            Event::LockGuest { guest, lock } => self.lock_manually(*guest, lock),
            Event::UnlockGuest(guest) => self.unlock_manually(*guest),
            Event::Hide(guest) => self.hide_guest(*guest),
            Event::Show(guest) => self.show_guest(*guest),
            Event::StartGuest(guest) => self.start_manually(*guest),
            Event::TokenStartsGuest(guest) => self.start_with_token(*guest),
            Event::StopGuest(guest) => self.stop_manually(*guest),
            Event::PauseGuest(guest) => self.pause_manually(*guest),
            Event::SuspendGuest(guest) => self.suspend_to_memory(*guest),
            Event::CrashGuest(guest) => self.crash_guest(*guest),
            Event::RebootGuest { guest, lasting } => self.reboot_guest(*guest, lasting.0),
            Event::Snapshot { guest, lasting } => self.snapshot(*guest, lasting.0),
            Event::Rollback { guest, lasting, starts } => {
                self.roll_back(*guest, lasting.0, *starts)
            }
            Event::BulkStart(selection) => self.begin_bulk(BulkAction::Start, selection),
            Event::BulkShutdown(selection) => self.begin_bulk(BulkAction::Shutdown, selection),
            Event::BulkSuspend(selection) => self.begin_bulk(BulkAction::Suspend, selection),
            Event::BulkMigrate { host, guests, datacenter, to } => {
                let selection = BulkSelection {
                    host: host.clone(),
                    guests: guests.clone(),
                    datacenter: *datacenter,
                };
                self.begin_bulk(BulkAction::Migrate(to.clone()), &selection)
            }
            Event::Backup { host, mode, guests, lasting } => {
                self.back_up_manually(host, guests, *mode, lasting.0)
            }
        }
    }

    fn crash_host(&mut self, host: &HostName) {
        if self.hosts[host].phase.in_cluster() {
            self.log_event(host.as_str(), "its kernel hangs");
            self.vanish(host, Phase::Dead);
        }
    }

    fn switch_on_manually(&mut self, host: &HostName) {
        if self.hosts[host].phase != Phase::Up {
            self.host_mut(host).mains = true;
            self.press(host);
        }
    }

    fn cut_power(&mut self, host: &HostName) {
        self.log_event(host.as_str(), "lost power");
        self.host_mut(host).mains = false;
        self.vanish(host, Phase::Off);
    }

    fn restore_power(&mut self, host: &HostName) {
        self.log_event(host.as_str(), "has power again");
        let server = self.host_mut(host);
        server.mains = true;
        if server.starts_with_power && server.phase == Phase::Off {
            self.power_on(host);
        }
    }

    fn set_wake_on_lan(&mut self, host: &HostName, wol: CardSetting, for_good: bool) {
        let server = self.host_mut(host);
        server.wol = wol;
        if for_good {
            server.wol_after_boot = wol;
        }
        self.log_event("owner", format!("set the Wake-on-LAN of {host} with ethtool"));
    }

    fn change_mac(&mut self, host: &HostName, mac: Mac) {
        let server = self.host_mut(host);
        server.mac = Some(mac);
        server.wakeonlan = Some(mac.to_string());
        self.log_event("owner", format!("exchanged the network card of {host}"));
    }

    fn forget_tasks(&mut self, host: &HostName) {
        for task in self.tasks.values_mut().filter(|task| task.host == *host) {
            task.forgotten = true;
        }
        self.log_event(host.as_str(), "its list of tasks is lost");
    }

    fn set_maintenance(&mut self, host: &HostName, on: bool) {
        if on {
            self.in_maintenance.insert(host.clone())
        } else {
            self.in_maintenance.remove(host)
        };
        let what = if on { "took into" } else { "released from" };
        self.log_event("owner", format!("{what} maintenance: {host}"));
    }

    fn set_qdevice_server(&mut self, state: DeviceState) {
        let alive = state == DeviceState::Alive;
        self.log_event("qdevice", if alive { "its server is back" } else { "its server died" });
        if !alive {
            self.last_crash = Some(self.now);
        }
        self.change_quorum(&QuorumChange::DeviceServer(alive));
    }

    fn copy_corosync_conf(&mut self, host: &HostName) {
        let newest = self.hosts.keys().map(|other| self.hardware.file_version(other)).max();
        let is_outdated = Some(self.hardware.file_version(host)) < newest;
        if is_outdated && self.hosts[host].phase.in_cluster() {
            self.log_event("owner", format!("copied corosync.conf to {host}"));
            self.change_quorum(&QuorumChange::CopyConfig(host.clone()));
        }
    }

    fn send_magic_packet(&mut self, subject: &Subject) {
        let (who, mac) = match subject {
            Subject::Guest(guest) => (format!("guest {guest}"), self.mac_of(*guest)),
            Subject::Host(host) => (host.to_string(), self.hosts[host].mac),
        };
        if let Some(mac) = mac {
            self.log_event(&who, "a wake-up packet for it was sent");
            self.woken_macs.push(mac);
            self.magic_packet(&[&[0xff; 6][..], &mac.0.repeat(16)].concat());
        }
    }

    fn set_load(&mut self, load: &Load) {
        let Load { host, guest, cpu, memory, network, received, disk, bursts } = load;
        if let Some(host) = host {
            let host = self.host_mut(host);
            host.cpu = cpu.map_or(host.cpu, |share| share.0);
            host.memory = memory.map_or(host.memory, |share| share.0);
            host.network.sent = network.map_or(host.network.sent, |rate| rate.0);
            host.network.received = received.map_or(host.network.received, |rate| rate.0);
        }

        if let Some(guest) = guest.and_then(|guest| self.guests.get_mut(&guest)) {
            let rates = [*network, *received, *disk];
            guest.load.set = SetLoad::of(*cpu, rates).or(guest.load.set);
            guest.memory = memory.map_or(guest.memory, |share| share.0);
            if cpu.is_some() || rates.iter().any(Option::is_some) || bursts.is_some() {
                guest.rhythm.bursts = bursts.map(|bursts| bursts.starting(self.now));
            }
            let vmid = guest.vmid;
            self.follow_rhythm(vmid);
        }
    }

    fn set_idle_load(&mut self, load: &NewIdleLoad) {
        let NewIdleLoad { guest, cpu, network, received, disk } = *load;
        if let Some(guest) = self.guests.get_mut(&guest) {
            guest.load.change_idle(SetLoad::of(cpu, [network, received, disk]));
        }
    }

    /// Makes the next task of this kind fail: that of `guest`, or any.
    fn inject_task_fault(&mut self, kind: &str, guest: Option<Vmid>, failure: InjectedFailure) {
        self.task_faults.push(TaskFault { kind: kind.into(), guest, failure });
    }

    fn fail_migrations(&mut self, guest: Vmid, failure: InjectedFailure) {
        for kind in ["qmigrate", "vzmigrate"] {
            self.inject_task_fault(kind, Some(guest), failure);
        }
    }

    fn change_quorum(&mut self, change: &QuorumChange) {
        let now = self.now;
        self.hardware.turn(change, now);
        self.membership_changed();
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::answer::{ApiRequest, answer};
    use crate::guests::GuestRunState;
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
                    world.log().iter().map(|line| format!("{line}\n")).collect::<String>()
                );
            }
        }

        world.log().iter().map(ToString::to_string).collect()
    }

    #[test]
    fn random_faults_keep_the_cluster_consistent_and_are_reproducible() {
        for seed in 0..60 {
            assert_eq!(describe(seed), describe(seed), "seed {seed}");
        }
    }
}
