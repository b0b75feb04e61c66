//! Each clause of the gate is left out in turn: then the danger that it alone prevents must be
//! cleared.
//!
//! In the reference home all hosts are up and host3 may be powered off; that case is cleared. For
//! each clause there are worlds, built by one change, in which it alone refuses. A clause without
//! such a world, or one that is not needed in it, fails here.

mod guests;
mod hosts;
mod machines;
mod votes;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::operation::{Operation, OperationEvent};
use spot_model::quorum::{DeviceAlgorithm, DeviceConf, MemberVotes};
use spot_model::request::{Migration, Move, Request, WakeStep};
use spot_model::{
    Answer, ConfiguredVotes, DeviceLink, Evidence, EvidenceKind, Gap, GuestConfiguration,
    GuestKind, Here, LiveGuest, MachineInfo, Membership, Mode, Moment, ObservedGuest, ObservedHost,
    ObservedPower, ObservedTask, Permissions, PowerDeviceInfo, PowerDeviceKind, Question, RunState,
    StampedAnswer, StorageConfig, TaskKind, TaskStarter, Vmid,
};

use super::{CLAUSES, MachineUses, QnetdIn, Refusal, Topic, check};
use crate::test_support::{NOW, World, at, evidence, home, host, power_off, wake};

/// A running migration, requested by `spot` or not.
fn moves(on: &str, guest: &str) -> ObservedTask {
    ObservedTask {
        upid: format!("UPID:{on}:9"),
        host: host(on),
        starter: TaskStarter::Person,
        kind: TaskKind::Migrate,
        guest: guest.parse().ok().map(Vmid),
        ha: false,
        label: "vzmigrate of root@pam".into(),
        started: at(NOW - 30).civil,
        exit_status: None,
        ended_at: None,
    }
}

/// Three hosts with one vote each and a QDevice with two (lms): 5 expected, 3 needed, so host1 and
/// host2 depend on it.
fn by_the_device() -> World {
    changed(power_off(), |w| {
        for name in ["host1", "host2", "host3"] {
            let view = w.evidence(name);
            for member in view.members.values_mut() {
                *member = MemberVotes { votes: 1, device: Some("A,V,NMW".into()) };
            }
            view.conf.votes.insert("host1".into(), 1);
            let algorithm = DeviceAlgorithm::Lms;
            let server = Some("10.0.0.9".to_owned());
            view.conf.device = Some(DeviceConf { algorithm, votes: Some(2), server });
            view.device_votes = Some(2);
        }
    })
}

/// A backup server that is also the iSCSI target of host2 is to go off; nothing uses it.
fn machine_off() -> World {
    changed(home(Request::PowerOff { host: host("filer") }), |w| {
        let observed = ObservedHost {
            listed: false,
            has_url: false,
            ..ObservedHost::plain("filer", Some(true))
        };
        w.seen.hosts.insert(host("filer"), observed);
        let machine = MachineInfo {
            address: "10.0.0.20".into(),
            lists_tasks: true,
            stoppable: true,
            denied: Default::default(),
        };
        w.seen.machines.insert(host("filer"), machine);

        w.bounds.may_power_off.insert(host("filer"));
        let storages = ["tank".to_owned()].into();
        let backups = ["pbs".to_owned()].into();
        w.bounds
            .machines
            .insert(host("filer"), MachineUses { storages, backups, checks: vec!["users".into()] });

        w.tank("iscsi");
        w.answer(Question::Guest(Vmid(201)), Answer::Guest(GuestConfiguration::default().into()));
        w.answer(users(), Answer::Check(false));
        w.answer(Question::MachineTasks(host("filer")), Answer::MachineTasks(vec![]));
    })
}

/// host3 is the only host, and there is no evidence of any votes.
fn standalone_off() -> World {
    changed(power_off(), |w| {
        w.seen.standalone =
            Some(spot_model::StandaloneHost { host: host("host3"), silent_for: None });
        w.seen.hosts.retain(|name, _| *name == host("host3"));
        w.seen.answers.retain(|question, _| !matches!(question, Question::Evidence(_)));
        w.answer(other_nodes(), Answer::OtherNodes(BTreeSet::new()));
        w.reports(&[(203, RunState::Stopped)]);
    })
}

fn other_nodes() -> Question {
    Question::OtherNodes(host("host3"))
}

/// The dangers of a standalone host, by the clause that prevents each.
fn dangers_alone() -> Vec<(&'static str, World)> {
    let alone = |change: fn(&mut World)| changed(standalone_off(), change);
    vec![
        ("no_hidden_guest", alone(|w| w.reports(&[(666, RunState::Stopped)]))),
        ("no_running_guest", alone(|w| w.reports(&[(203, RunState::Running)]))),
        (
            "still_in_no_cluster",
            alone(|w| w.seen.answers.get_mut(&other_nodes()).unwrap().asked = at(NOW - 30)),
        ),
    ]
}

#[test]
fn a_member_that_looks_standalone_is_refused_before_its_guests_stop() {
    let mut world = standalone_off();
    world.answer(other_nodes(), Answer::OtherNodes(["host1".to_owned()].into()));
    assert_eq!(world.verdict(), "in_no_cluster");

    let guest = Vmid(203);
    let kind = GuestKind::Vm;
    let host3 = host("host3");
    world.guest(203).status = RunState::Running;
    world.bounds.may_stop_guests.insert(guest);
    let stop = Request::ShutDownGuest { guest, kind, host: host3.clone(), timeout_seconds: 60 };

    let ruling = check(&[(Move::Drain(host3), stop)], &[], &world.seen, &world.bounds);
    assert_eq!((ruling.cleared.len(), ruling.refusals[0].clause), (0, "in_no_cluster"));
}

fn users() -> Question {
    Question::Check { host: host("filer"), check: "users".into() }
}

/// The plug of host3 is to be switched off; its meter has shown the host off for so long.
fn cut(off_seconds: Option<u64>) -> World {
    changed(wake(), |w| {
        let step = Some(WakeStep { way: "plug3".into(), cut: true, fingerprint: String::new() });
        w.request = Request::Wake { host: host("host3"), targets: vec![], step };
        w.seen.ways.insert(
            "plug3".into(),
            PowerDeviceInfo {
                kind: PowerDeviceKind::Plug,
                sees_off: true,
                measures: true,
                asks_bmc: false,
            },
        );
        let power =
            ObservedPower { milliwatts: None, off_for: off_seconds.map(Duration::from_secs) };
        w.answer(Question::Power("plug3".into()), Answer::Power(power));
    })
}

/// The dangers of machines and plugs, by the clause that prevents each.
fn dangers_beside() -> Vec<(&'static str, World)> {
    let tasks = || Question::MachineTasks(host("filer"));
    let older = |question: Question| {
        move |w: &mut World| w.seen.answers.get_mut(&question).unwrap().asked = at(NOW - 40)
    };
    let device = |server: &'static str, qnetd_in| {
        changed(machine_off(), |w| {
            w.bounds.device_votes = Some(1);
            w.bounds.qnetd_in = qnetd_in;
            let algorithm = DeviceAlgorithm::Lms;
            let server = Some(server.to_owned());
            w.evidence("host1").conf.device =
                Some(DeviceConf { algorithm, votes: Some(1), server });
        })
    };
    let on_tank = GuestConfiguration {
        attached: ["tank".to_owned()].into(),
        storages: ["tank".to_owned()].into(),
        ..GuestConfiguration::default()
    };

    vec![
        ("proven_off", cut(None)),
        ("proven_off", cut(Some(59))),
        (
            "proven_off",
            changed(cut(Some(60)), |w| {
                let off_for = Some(Duration::from_secs(60));
                let power = ObservedPower { milliwatts: Some(35_000), off_for };
                w.answer(Question::Power("plug3".into()), Answer::Power(power));
            }),
        ),
        ("proven_off", changed(cut(Some(60)), older(Question::Power("plug3".into())))),
        ("absent", changed(cut(Some(60)), |w| w.look("host3").member = Some(true))),
        ("not_here", changed(machine_off(), |w| w.bounds.here = Here::Host(host("filer")))),
        ("may_rest", changed(machine_off(), |w| w.bounds.may_power_off.clear())),
        ("machine_answers", changed(machine_off(), |w| w.look("filer").member = None)),
        (
            "no_backup_to_it",
            changed(machine_off(), |w| {
                w.seen.machines.get_mut(&host("filer")).unwrap().lists_tasks = false;
                w.seen.tasks.push(ObservedTask { kind: TaskKind::Backup, ..moves("host1", "") });
            }),
        ),
        ("no_device_server", device("10.0.0.20", QnetdIn::None)),
        ("no_device_server", device("elsewhere", QnetdIn::Undeclared)),
        (
            "storage_unused",
            changed(machine_off(), |w| {
                w.answer(Question::Guest(Vmid(201)), Answer::Guest(on_tank.into()))
            }),
        ),
        (
            "storage_unused",
            changed(machine_off(), |w| {
                w.answer(Question::Storages, Answer::Storages(BTreeMap::new()))
            }),
        ),
        ("nobody_uses_it", changed(machine_off(), |w| w.answer(users(), Answer::Check(true)))),
        ("nobody_uses_it", changed(machine_off(), older(users()))),
        (
            "no_own_task",
            changed(machine_off(), |w| {
                w.answer(tasks(), Answer::MachineTasks(vec!["verify".into()]))
            }),
        ),
        ("no_own_task", changed(machine_off(), older(tasks()))),
    ]
}

fn migrate(how: Migration) -> World {
    home(Request::Migrate {
        guest: Vmid(201),
        kind: GuestKind::Vm,
        from: host("host2"),
        to: host("host3"),
        how,
        local_disks: false,
        bandwidth: None,
        timeout_seconds: None,
    })
}

fn shut_down() -> World {
    home(Request::ShutDownGuest {
        guest: Vmid(201),
        kind: GuestKind::Vm,
        host: host("host2"),
        timeout_seconds: 60,
    })
}

fn hibernate() -> World {
    home(Request::Hibernate { guest: Vmid(201), host: host("host2") })
}

fn start() -> World {
    home(Request::StartGuest { guest: Vmid(203), kind: GuestKind::Vm, host: host("host3") })
}

/// An observation that was late for its own turn is used in the next one, and its age counts from
/// its own beginning.
#[test]
fn a_clearance_expires_with_its_observation() {
    let mut world = power_off();
    world.seen.at = at(NOW - 14);

    let cleared = world.ruling(&|_| true).cleared;
    assert_eq!(cleared[0].expired(at(NOW)), None);
    assert!(cleared[0].expired(at(NOW + 5)).is_some());
}

impl World {
    fn reports(&mut self, guests: &[(u32, RunState)]) {
        let guests = guests.iter().map(|(vmid, state)| (Vmid(*vmid), state.clone())).collect();
        self.answer(
            Question::ReportedGuests(host("host3")),
            Answer::ReportedGuests(guests, vec![]),
        );
    }

    fn tank(&mut self, kind: &str) {
        let tank = StorageConfig {
            disabled: false,
            hosts: Some([host("host2")].into()),
            ..StorageConfig::plain(kind)
        };
        self.answer(Question::Storages, Answer::Storages([("tank".to_owned(), tank)].into()));
    }

    fn guest(&mut self, vmid: u32) -> &mut ObservedGuest {
        self.seen.guests.get_mut(&Vmid(vmid)).unwrap()
    }

    fn evidence(&mut self, name: &str) -> &mut Evidence {
        let stamped = self.seen.answers.get_mut(&Question::Evidence(host(name))).unwrap();
        match &mut stamped.answer {
            Ok(Answer::Evidence(evidence)) => evidence,
            other => panic!("no evidence: {other:?}"),
        }
    }

    fn each_evidence(&mut self, change: impl Fn(&mut Evidence)) {
        for name in ["host1", "host2", "host3"] {
            change(self.evidence(name));
        }
    }

    /// These hosts see no vote of the QDevice, and show `column` for themselves.
    fn mute(&mut self, names: &[&str], column: &str) {
        for name in names {
            let view = self.evidence(name);
            view.device_votes = Some(0);
            let own = view.members.get_mut(&host(name)).unwrap();
            own.device = Some(column.to_owned());
        }
    }

    fn answer(&mut self, question: Question, answer: Answer) {
        self.seen.answers.insert(question, StampedAnswer { asked: at(NOW), answer: Ok(answer) });
    }

    fn under_way(&mut self, purpose: Move, request: Request) {
        let event = OperationEvent::Intended {
            request_id: 1,
            request,
            at: at(NOW).civil,
            by_configured_votes: false,
        };
        let operation = Operation::begun(1, purpose, at(NOW).civil).after(&event).unwrap();
        self.under_way.push(operation);
    }

    fn questions(&self) -> BTreeSet<Question> {
        self.ruling(&|_| true).questions
    }

    fn refusal(&self) -> Refusal {
        self.ruling(&|_| true).refusals.pop().expect("the request is refused")
    }

    /// The clause that refuses, or `cleared`.
    fn verdict(&self) -> String {
        let ruling = self.ruling(&|_| true);
        match ruling.refusals.first() {
            Some(refusal) => refusal.clause.to_owned(),
            None => "cleared".into(),
        }
    }
}

fn changed(mut world: World, change: impl FnOnce(&mut World)) -> World {
    change(&mut world);
    world
}

/// host3 is to go off with its stopped guest 203, which the HA manager has in this `state`.
fn with_ha_guest(state: &str, requested: &str, shutdown_policy: Option<&str>) -> World {
    changed(power_off(), |w| {
        w.guest(203).ha = Some(state.into());
        let status = spot_model::HaStatus {
            requested: [("vm:203".to_owned(), requested.to_owned())].into(),
            shutdown_policy: shutdown_policy.map(str::to_owned),
            ..Default::default()
        };
        w.answer(Question::HaStatus, Answer::HaStatus(status.into()));
    })
}

#[test]
fn a_host_goes_off_with_an_ha_guest_only_if_it_is_not_fenced_for_it() {
    for (state, requested, policy, verdict) in [
        ("stopped", "stopped", Some("failover"), "no_fence"),
        ("stopped", "stopped", Some("migrate"), "no_fence"),
        ("started", "started", None, "no_fence"),
        ("stopped", "stopped", Some("freeze"), "cleared"),
        ("stopped", "disabled", None, "cleared"),
        ("error", "started", None, "cleared"),
    ] {
        let found = with_ha_guest(state, requested, policy).verdict();
        assert_eq!(found, verdict, "{state} {requested} {policy:?}");
    }

    let mut unread = with_ha_guest("stopped", "disabled", None);
    unread.seen.answers.remove(&Question::HaStatus);
    assert_eq!(unread.ruling(&|_| true).questions, [Question::HaStatus].into());
}

/// For each clause, the worlds in which it alone refuses.
fn dangers() -> Vec<(&'static str, World)> {
    let live = LiveGuest {
        kind: GuestKind::Vm,
        status: RunState::Running,
        memory_bytes: None,
        lock: None,
        template: false,
    };
    let blind = Permissions {
        token: "spot@pve!spot".into(),
        expires: None,
        by_path: BTreeMap::from([(
            "/vms".to_owned(),
            BTreeMap::from([("VM.Audit".to_owned(), false)]),
        )]),
    };

    vec![
        (
            "known_host",
            changed(migrate(Migration::Live), |w| w.look("host3").node = "LocalHost".into()),
        ),
        ("known_host", changed(wake(), |w| w.look("host3").listed = false)),
        ("no_fence", with_ha_guest("stopped", "stopped", None)),
        ("frozen", changed(power_off(), |w| w.bounds.frozen = [host("host3")].into())),
        ("frozen", changed(migrate(Migration::Live), |w| w.bounds.frozen = [host("host3")].into())),
        ("frozen", changed(wake(), |w| w.bounds.frozen = [host("host3")].into())),
        ("rehearsal", changed(power_off(), |w| w.bounds.mode = Mode::DryRun)),
        ("rehearsal", changed(wake(), |w| w.bounds.mode = Mode::DryRun)),
        (
            "whole_look",
            changed(power_off(), |w| {
                w.seen.gaps.push(Gap { what: "tasks".into(), why: "no response".into() });
            }),
        ),
        ("quorate_now", changed(power_off(), |w| w.seen.quorate = Some(false))),
        ("clock", changed(power_off(), |w| w.bounds.clock_sound = false)),
        ("absent", changed(wake(), |w| w.look("host3").member = Some(true))),
        (
            "guest_free",
            changed(migrate(Migration::Live), |w| {
                let other = shut_down().request;
                w.under_way(Move::Drain(host("host2")), other);
            }),
        ),
        ("guest_as_said", changed(migrate(Migration::Live), |w| w.guest(201).host = host("host1"))),
        (
            "guest_as_said",
            changed(migrate(Migration::Live), |w| w.guest(201).lock = Some("backup".into())),
        ),
        (
            "guest_as_said",
            changed(migrate(Migration::Live), |w| {
                w.guest(201).status = RunState::Other("prelaunch".into());
            }),
        ),
        ("guest_as_said", changed(start(), |w| w.guest(203).status = RunState::Running)),
        ("hosts_up", changed(migrate(Migration::Live), |w| w.look("host3").member = Some(false))),
        (
            "hosts_up",
            changed(migrate(Migration::Live), |w| {
                let request = Request::PowerOff { host: host("host3") };
                w.under_way(Move::PowerOff(host("host3")), request);
            }),
        ),
        ("may_stop_guest", changed(shut_down(), |w| w.bounds.may_stop_guests.clear())),
        ("may_stop_guest", changed(hibernate(), |w| w.bounds.may_hibernate_guests.clear())),
        (
            "may_stop_guest",
            changed(migrate(Migration::Restart), |w| w.bounds.may_restart_guests.clear()),
        ),
        ("own_guest", changed(shut_down(), |w| w.bounds.here = Here::Guest(Vmid(201)))),
        (
            "device_guest",
            changed(migrate(Migration::Restart), |w| {
                w.bounds.qnetd_in = QnetdIn::Guest(Vmid(201));
            }),
        ),
        ("device_guest", changed(shut_down(), |w| w.bounds.qnetd_in = QnetdIn::Any)),
        (
            "device_guest",
            changed(shut_down(), |w| {
                w.bounds.qnetd_in = QnetdIn::Undeclared;
                w.under_way(
                    Move::PowerOff(host("host3")),
                    Request::PowerOff { host: host("host3") },
                );
            }),
        ),
        ("no_ha_stop", changed(shut_down(), |w| w.guest(201).ha = Some("started".into()))),
        (
            "live_only_for_vms",
            changed(migrate(Migration::Live), |w| {
                if let Request::Migrate { kind, .. } = &mut w.request {
                    *kind = GuestKind::Ct;
                }
            }),
        ),
        ("may_start_guest", changed(start(), |w| w.bounds.may_start_guests.clear())),
        ("never_low", changed(power_off(), |w| w.bounds.never = [host("host3")].into())),
        ("not_here", changed(power_off(), |w| w.bounds.here = Here::Host(host("host3")))),
        ("not_here", changed(power_off(), |w| w.bounds.here = Here::Unknown)),
        ("not_here", changed(power_off(), |w| w.bounds.here = Here::Guest(Vmid(203)))),
        ("not_here", changed(power_off(), |w| w.bounds.here = Here::Guest(Vmid(999)))),
        ("may_rest", changed(power_off(), |w| w.bounds.may_power_off.clear())),
        (
            "every_address",
            changed(power_off(), |w| {
                let mut stranger = w.look("host2").clone();
                stranger.member = Some(false);
                stranger.has_url = false;
                w.seen.hosts.insert(host("host4"), stranger);
            }),
        ),
        (
            "one_at_a_time",
            changed(power_off(), |w| {
                let request = Request::PowerOff { host: host("host2") };
                w.under_way(Move::PowerOff(host("host2")), request);
            }),
        ),
        (
            "nothing_in_flight",
            changed(power_off(), |w| {
                let request = migrate(Migration::Live).request;
                w.under_way(Move::Place(Vmid(201), host("host3")), request);
            }),
        ),
        (
            "no_task",
            changed(power_off(), |w| {
                w.seen.tasks.push(ObservedTask {
                    upid: "UPID:host3:1".into(),
                    host: host("host3"),
                    starter: TaskStarter::System,
                    kind: TaskKind::Backup,
                    guest: None,
                    ha: false,
                    label: "vzdump of root@pam".into(),
                    started: at(NOW - 60).civil,
                    exit_status: None,
                    ended_at: None,
                });
            }),
        ),
        ("no_lock", changed(power_off(), |w| w.guest(203).lock = Some("backup".into()))),
        ("nobody_arrives", changed(power_off(), |w| w.guest(201).lock = Some("migrate".into()))),
        ("nobody_arrives", changed(power_off(), |w| w.seen.tasks.push(moves("host2", "201")))),
        ("no_guest_runs", changed(power_off(), |w| w.guest(203).status = RunState::Running)),
        ("no_guest_runs", changed(power_off(), |w| w.guest(203).status = RunState::Unknown)),
        (
            "config_settled",
            changed(power_off(), |w| w.bounds.config_changed_at = Some(at(NOW - 599).civil)),
        ),
        (
            "sees_every_guest",
            changed(power_off(), |w| w.answer(Question::Permissions, Answer::Permissions(blind))),
        ),
        (
            "sees_every_guest",
            changed(power_off(), |w| {
                w.seen.answers.remove(&Question::Permissions);
            }),
        ),
        (
            "evidence",
            changed(power_off(), |w| {
                w.seen.answers.remove(&Question::Evidence(host("host2")));
            }),
        ),
        (
            "evidence",
            changed(power_off(), |w| {
                let question = Question::Evidence(host("host2"));
                w.seen.answers.get_mut(&question).unwrap().asked = at(NOW - 61);
            }),
        ),
        ("same_view", changed(power_off(), |w| w.evidence("host2").ring = "2.4".into())),
        ("every_member_quorate", changed(power_off(), |w| w.evidence("host2").quorate = false)),
        (
            "configured_agrees",
            changed(power_off(), |w| {
                w.each_evidence(|view| {
                    view.conf.votes.insert("host1".into(), 4);
                });
            }),
        ),
        ("configured_agrees", changed(power_off(), |w| w.each_evidence(|view| view.expected = 3))),
        ("votes", changed(power_off(), |w| w.each_evidence(|view| view.quorum = 5))),
        ("votes", changed(power_off(), |w| w.evidence("host2").quorum = 5)),
        ("votes", changed(power_off(), |w| w.bounds.spare = 2)),
        (
            "can_return",
            changed(power_off(), |w| {
                w.each_evidence(|view| {
                    let algorithm = DeviceAlgorithm::Lms;
                    view.conf.device = Some(DeviceConf { algorithm, votes: None, server: None });
                    view.device_votes = Some(0);
                    view.expected = 5;
                    view.quorum = 3;
                });
            }),
        ),
        (
            "no_hidden_guest",
            changed(power_off(), |w| {
                w.evidence("host3").guests = Ok([(Vmid(666), RunState::Stopped)].into());
            }),
        ),
        (
            "no_running_guest",
            changed(power_off(), |w| {
                w.evidence("host3").guests = Ok([(Vmid(203), RunState::Running)].into());
            }),
        ),
        (
            "no_hidden_guest",
            changed(power_off(), |w| w.evidence("host3").guests = Err("cut".into())),
        ),
        (
            "empty_itself",
            changed(power_off(), |w| {
                let question = Question::LiveGuests(host("host3"));
                w.answer(question, Answer::LiveGuests([(Vmid(203), live)].into()));
            }),
        ),
        (
            "empty_itself",
            changed(power_off(), |w| {
                let question = Question::LiveGuests(host("host3"));
                w.seen.answers.get_mut(&question).unwrap().asked = at(NOW - 1);
            }),
        ),
        (
            "empty_itself",
            changed(power_off(), |w| {
                let question = Question::LiveGuests(host("host3"));
                let lock = Some("backup".to_owned());
                let stopped = LiveGuest {
                    kind: GuestKind::Vm,
                    status: RunState::Stopped,
                    lock,
                    memory_bytes: None,
                    template: false,
                };
                w.answer(question, Answer::LiveGuests([(Vmid(203), stopped)].into()));
            }),
        ),
        (
            "survivors_agree",
            changed(power_off(), |w| {
                let members =
                    [(host("host1"), true), (host("host2"), false), (host("host3"), true)];
                let view = Membership {
                    quorate: Ok(true),
                    config_version: Some(4),
                    members: members.into(),
                };
                w.answer(Question::Membership(host("host1")), Answer::Membership(view));
            }),
        ),
        (
            "survivors_agree",
            changed(power_off(), |w| {
                w.seen.answers.remove(&Question::Membership(host("host2")));
            }),
        ),
        (
            "device_still_votes",
            changed(by_the_device(), |w| {
                let link = DeviceLink::NotConnected("Connect failed".into());
                w.answer(Question::Device(host("host2")), Answer::Device(link));
            }),
        ),
        (
            "device_still_votes",
            changed(by_the_device(), |w| {
                w.answer(Question::Device(host("host1")), Answer::Device(DeviceLink::NoDaemon));
            }),
        ),
        (
            "device_still_votes",
            changed(by_the_device(), |w| {
                w.seen.answers.remove(&Question::Device(host("host2")));
            }),
        ),
        (
            "device_still_votes",
            changed(by_the_device(), |w| {
                w.bounds.qnetd_in = QnetdIn::Undeclared;
                w.under_way(Move::Drain(host("host2")), shut_down().request);
            }),
        ),
    ]
}

#[test]
fn a_safe_request_is_cleared() {
    for world in [
        power_off(),
        by_the_device(),
        migrate(Migration::Live),
        migrate(Migration::Restart),
        shut_down(),
        hibernate(),
        start(),
        wake(),
        machine_off(),
        cut(Some(60)),
        standalone_off(),
    ] {
        assert_eq!(world.verdict(), "cleared", "{}", world.request);
    }
}

#[test]
fn each_clause_prevents_its_own_danger() {
    let mut needed: BTreeSet<&str> = BTreeSet::new();
    for (clause, world) in dangers().into_iter().chain(dangers_beside()).chain(dangers_alone()) {
        assert_eq!(world.verdict(), clause, "{}", world.request);

        let without = world.ruling(&|name| name != clause);
        assert_eq!(
            without.cleared.len(),
            1,
            "without {clause}, still refused by {:?}",
            without.refusals.first().map(|refusal| refusal.clause)
        );
        needed.insert(clause);
    }

    // The last look repeats it; only a drain depends on it alone, which has a test of its own.
    needed.insert("in_no_cluster");
    let all: BTreeSet<&str> = CLAUSES.iter().map(|clause| clause.name).collect();
    assert_eq!(needed, all, "every clause has a world that needs it");
}

#[test]
fn open_hooks_are_cleared_in_place_of_a_power_off_and_only_if_that_would_be() {
    let mut world = power_off();
    world.bounds.hooks_open.insert(host("host3"));
    let ruling = world.ruling(&|_| true);
    assert_eq!((ruling.cleared, ruling.hooks_cleared), (vec![], [host("host3")].into()));

    world.bounds.spare = 2;
    assert!(world.ruling(&|_| true).hooks_cleared.is_empty());
}

#[test]
fn unknown_facts_are_requested_stage_by_stage() {
    let mut world = power_off();
    world.seen.answers.clear();
    let ruling = world.ruling(&|_| true);
    let evidence = ["host1", "host2", "host3"].map(|name| Question::Evidence(host(name)));
    let expected: BTreeSet<Question> =
        evidence.into_iter().chain([Question::Permissions]).collect();
    assert_eq!(ruling.questions, expected);
    assert!(ruling.refusals[0].waiting);

    // With the evidence present, the last look is requested from every remaining member and the
    // host itself.
    let mut world = power_off();
    world
        .seen
        .answers
        .retain(|question, _| matches!(question, Question::Evidence(_) | Question::Permissions));
    let last = [
        Question::LiveGuests(host("host3")),
        Question::Membership(host("host1")),
        Question::Membership(host("host2")),
    ];
    assert_eq!(world.ruling(&|_| true).questions, last.into());

    // A request that is refused anyway costs no question.
    world.bounds.clock_sound = false;
    assert!(world.ruling(&|_| true).questions.is_empty());
}

#[test]
fn a_drain_begins_only_if_its_host_may_go_off() {
    let ask = |world: &World| {
        let guest = Vmid(203);
        let kind = GuestKind::Vm;
        let host3 = host("host3");
        let stop = Request::ShutDownGuest { guest, kind, host: host3, timeout_seconds: 60 };
        let mut world = world.clone();
        world.guest(203).status = RunState::Running;
        world.bounds.may_stop_guests.insert(guest);
        let drain = [(Move::Drain(host("host3")), stop)];
        let mut ruling = check(&drain, &[], &world.seen, &world.bounds);
        (ruling.refusals.pop(), ruling.questions)
    };

    // One of its guests still runs: that is no objection.
    let mut world = power_off();
    world.guest(203).status = RunState::Running;
    world.evidence("host3").guests = Ok([(Vmid(203), RunState::Running)].into());
    assert_eq!(ask(&world), (None, BTreeSet::new()));

    // What no drain can change is reported before any guest is stopped.
    world.evidence("host3").guests = Ok([(Vmid(666), RunState::Stopped)].into());
    assert_eq!(ask(&world).0.map(|refusal| refusal.clause), Some("no_hidden_guest"));

    let mut world = power_off();
    world.each_evidence(|view| view.quorum = 5);
    let (refusal, _) = ask(&world);
    assert!(refusal.is_some_and(|refusal| refusal.costly && !refusal.waiting));

    // Without evidence it is asked for, and nothing else is.
    let mut world = power_off();
    world.seen.answers.retain(|question, _| !matches!(question, Question::Evidence(_)));
    let (refusal, questions) = ask(&world);
    assert!(refusal.is_some_and(|refusal| refusal.waiting));
    assert!(questions.iter().all(|question| matches!(question, Question::Evidence(_))));
}

#[test]
fn a_guest_list_older_than_the_last_departure_is_requested_again() {
    let mut world = power_off();
    world.evidence("host3").guests = Ok([(Vmid(203), RunState::Running)].into());
    let own = Question::Evidence(host("host3"));
    let asked = world.seen.answers[&own].asked.civil;
    world.bounds.last_left.insert(host("host3"), asked);
    assert_eq!(world.ruling(&|_| true).questions, [own.clone()].into());

    // A newer list is accepted.
    world.bounds.last_left.insert(host("host3"), asked - Duration::from_secs(1));
    assert_eq!(world.verdict(), "no_running_guest");
    assert!(world.questions().is_empty());
}

#[test]
fn a_lock_left_by_a_failed_migration_names_the_unlock_command() {
    let mut world = power_off();
    world.guest(201).lock = Some("migrate".into());
    let refusal = world.ruling(&|_| true).refusals.remove(0);
    assert_eq!(refusal.clause, "nobody_arrives");
    assert!(refusal.remedy.contains("`qm unlock 201` on host2"), "{}", refusal.remedy);
    assert!(refusal.sentence.contains("without a task"), "{}", refusal.sentence);

    // While its task runs there is nothing to unlock.
    world.seen.tasks.push(ObservedTask {
        upid: "UPID:host2:7".into(),
        host: host("host2"),
        starter: TaskStarter::Person,
        kind: TaskKind::Migrate,
        guest: Some(Vmid(201)),
        ha: false,
        label: "qmigrate of root@pam".into(),
        started: at(NOW - 30).civil,
        exit_status: None,
        ended_at: None,
    });
    let refusal = world.ruling(&|_| true).refusals.remove(0);
    assert!(!refusal.remedy.contains("unlock"), "{}", refusal.remedy);
}

#[test]
fn evidence_expires_with_any_later_change() {
    let asked_for_again = |change: fn(&mut World)| {
        let world = changed(power_off(), change);
        let ruling = world.ruling(&|_| true);
        ruling.questions.iter().any(|question| matches!(question, Question::Evidence(_)))
    };

    assert!(asked_for_again(|w| w.look("host2").member = Some(false)), "a member left");
    assert!(asked_for_again(|w| w.seen.config_version = Some(5)), "corosync.conf changed");
    assert!(
        asked_for_again(|w| {
            for stamped in w.seen.answers.values_mut() {
                stamped.asked = at(NOW - 50);
            }
            w.look("host2").uptime_seconds = Some(10);
        }),
        "a member booted"
    );
    assert!(!asked_for_again(|_| {}));
}

/// The wall clock was set back in between, so by its time the old answer would be the newer one.
#[test]
fn an_answer_from_before_the_turn_is_stale_whatever_the_wall_clock_says() {
    let mut world = power_off();
    let last_look = Question::LiveGuests(host("host3"));
    let asked = &mut world.seen.answers.get_mut(&last_look).unwrap().asked;
    *asked = Moment { monotonic: at(NOW - 1).monotonic, civil: at(NOW + 3_600).civil };
    assert_eq!(world.verdict(), "empty_itself");
}

/// A container has no lock until it has stopped, and a guest hidden from the API token never shows
/// one.
#[test]
fn a_migrating_guest_counts_as_arriving_unless_spot_moves_it_elsewhere() {
    let mut world = power_off();
    world.seen.tasks.push(moves("host2", "999"));
    assert_eq!(world.verdict(), "nobody_arrives", "hidden from our token");

    world.look("host2").member = Some(false);
    assert_ne!(
        world.verdict(),
        "nobody_arrives",
        "the list of a host that is gone stays as it was"
    );

    let mut world = power_off();
    world.seen.tasks.push(moves("host2", "201"));
    let Request::Migrate { guest, kind, how, .. } = migrate(Migration::Live).request else {
        panic!()
    };
    let to_host1 = Request::Migrate {
        guest,
        kind,
        from: host("host2"),
        to: host("host1"),
        how,
        local_disks: false,
        bandwidth: None,
        timeout_seconds: None,
    };
    world.under_way(Move::Drain(host("host2")), to_host1);
    assert_eq!(world.verdict(), "cleared");
}

/// corosync rejected an edit: its file is newer than the version in use, and no report will ever
/// match.
#[test]
fn a_corosync_conf_that_is_not_in_effect_is_reported() {
    let mut world = power_off();
    for name in ["host1", "host2", "host3"] {
        let mut newer = evidence();
        newer.conf.config_version = Some(5);
        world.answer(Question::Evidence(host(name)), Answer::Evidence(newer.into()));
    }

    let refusal = &world.ruling(&|_| true).refusals[0];
    assert!(!refusal.waiting && refusal.costly);
    assert!(
        refusal.sentence.contains("version 5, and corosync still runs version 4"),
        "{refusal:?}"
    );
}

#[test]
fn a_leaving_host_in_maintenance_is_named_in_the_remedy() {
    let mut world = power_off();
    world.bounds.spare = 1;
    world.seen.in_maintenance = [host("host2")].into();

    let refusal = &world.ruling(&|_| true).refusals[0];
    assert_eq!(refusal.clause, "votes");
    assert!(refusal.remedy.contains("node-maintenance disable host2"), "{}", refusal.remedy);
}

#[test]
fn missing_evidence_names_its_host() {
    let mut world = power_off();
    let gap = Gap { what: "evidence of host2".into(), why: "its report stops at `pvecm`".into() };
    let question = Question::Evidence(host("host2"));
    world.seen.answers.insert(question, StampedAnswer { asked: at(NOW), answer: Err(gap) });

    let refusal = &world.ruling(&|_| true).refusals[0];
    assert!(!refusal.waiting);
    assert!(refusal.sentence.contains("host2"), "{}", refusal.sentence);
}

#[test]
fn only_one_power_off_is_cleared_per_turn() {
    let world = power_off();
    let requests = ["host2", "host3"]
        .map(|name| (Move::PowerOff(host(name)), Request::PowerOff { host: host(name) }));
    let mut seen = world.seen.clone();
    seen.guests.get_mut(&Vmid(201)).unwrap().host = host("host1");
    let live = Answer::LiveGuests(BTreeMap::new());
    let stamped = StampedAnswer { asked: at(NOW), answer: Ok(live) };
    seen.answers.insert(Question::LiveGuests(host("host2")), stamped);

    let ruling = check(&requests, &[], &seen, &world.bounds);
    assert_eq!(ruling.cleared.len(), 1);
    assert_eq!(ruling.refusals[0].clause, "one_at_a_time");
}

#[test]
fn a_host_that_is_shut_down_manually_counts_as_off() {
    // Three equal votes: host2 is being shut down manually, so host3 must stay on.
    let mut world = power_off();
    world.each_evidence(|view| {
        view.members.get_mut(&host("host1")).unwrap().votes = 1;
        view.conf.votes.insert("host1".into(), 1);
        view.expected = 3;
        view.total = 3;
        view.quorum = 2;
    });
    assert_eq!(world.verdict(), "cleared");

    world.seen.tasks.push(ObservedTask {
        upid: "UPID:host2:1".into(),
        host: host("host2"),
        starter: TaskStarter::System,
        kind: TaskKind::StopAll,
        guest: None,
        ha: false,
        label: "stopall of root@pam".into(),
        started: at(NOW - 5).civil,
        exit_status: None,
        ended_at: None,
    });
    assert_eq!(world.verdict(), "votes");

    // Without guests that task ends within a second, and the host is on for minutes after it.
    let last = world.seen.tasks.len() - 1;
    world.seen.tasks[last].exit_status = Some("OK".into());
    assert_eq!(world.verdict(), "votes");

    // Other work proves nothing, but the start of its guests after a boot does.
    for (kind, verdict) in [(TaskKind::Console, "votes"), (TaskKind::StartAll, "cleared")] {
        let mut goes_on = world.clone();
        goes_on.seen.tasks.push(task(kind, "host2", NOW - 2, Some(NOW - 1)));
        assert_eq!(goes_on.verdict(), verdict, "{kind:?}");
    }

    // A Bulk Shutdown that has ended leaves the host on.
    let mut bulk = world.clone();
    bulk.seen.tasks[last].starter = TaskStarter::Person;
    assert_eq!(bulk.verdict(), "cleared");

    // A shutdown before the last boot, or long ago, does not count.
    for began in [NOW - 4_500, NOW - 1_000] {
        world.seen.tasks[last].started = at(began).civil;
        assert_eq!(world.verdict(), "cleared", "{began}");
    }
}

/// corosync.conf in this version, with this number of votes for host1.
fn configured(first: u32, config_version: u64) -> Answer {
    let hosts = [(host("host1"), first), (host("host2"), 1), (host("host3"), 1)].into();
    Answer::ConfiguredVotes(ConfiguredVotes { hosts, config_version })
}

#[test]
fn configured_evidence_uses_the_file_and_credits_no_device() {
    let mut world = power_off();
    world.bounds.evidence = EvidenceKind::Configured;
    // The other members' reports may be missing; the host's own is needed for its list of all
    // guests.
    world
        .seen
        .answers
        .retain(|question, _| !matches!(question, Question::Evidence(of) if *of != host("host3")));
    assert_eq!(world.verdict(), "evidence");

    world.answer(Question::ConfiguredVotes, configured(3, 4));
    assert_eq!(world.verdict(), "cleared");

    // The votes in use may differ from those in a file that corosync has not applied.
    world.answer(Question::ConfiguredVotes, configured(3, 5));
    assert_eq!(world.verdict(), "evidence");
    world.answer(Question::ConfiguredVotes, configured(3, 4));

    // A QDevice that this evidence never includes still counts towards the needed votes.
    world.bounds.device_votes = Some(4);
    assert_eq!(world.verdict(), "votes");
    world.bounds.device_votes = None;
    assert_eq!(world.verdict(), "votes");

    world.bounds.device_votes = Some(0);
    let own = world.seen.answers.remove(&Question::Evidence(host("host3"))).unwrap();
    assert_eq!(world.verdict(), "no_hidden_guest");
    world.seen.answers.insert(Question::Evidence(host("host3")), own);

    world.look("host2").member = Some(false);
    world.evidence("host3").members.remove(&host("host2"));
    for name in ["host1", "host3"] {
        let members = [("host1", true), ("host2", false), ("host3", true)]
            .map(|(name, up)| (host(name), up))
            .into();
        let view = Membership { quorate: Ok(true), config_version: Some(4), members };
        world.answer(Question::Membership(host(name)), Answer::Membership(view));
    }
    assert_eq!(world.verdict(), "cleared");

    world.answer(Question::ConfiguredVotes, configured(1, 4));
    assert_eq!(world.verdict(), "votes");
}

#[test]
fn in_a_dry_run_only_manual_commands_are_carried_out() {
    let mut world = power_off();
    world.bounds.mode = Mode::DryRun;
    assert_eq!(world.verdict(), "rehearsal");
    world.bounds.commanded = [host("host3")].into();
    assert_eq!(world.verdict(), "cleared");
}

/// All requests in these tests have a purpose of host3.
#[test]
fn in_a_dry_run_indirect_requests_for_a_commanded_host_wait() {
    let mut world = migrate(Migration::Live);
    world.bounds.mode = Mode::DryRun;
    world.bounds.commanded = [host("host2")].into();
    assert_eq!(world.verdict(), "rehearsal");
    world.bounds.commanded = [host("host3")].into();
    assert_eq!(world.verdict(), "cleared");
}

fn task(kind: TaskKind, name: &str, began: u64, ended: Option<u64>) -> ObservedTask {
    ObservedTask {
        upid: format!("UPID:{name}:{kind:?}:{began}"),
        host: host(name),
        starter: TaskStarter::System,
        kind,
        guest: None,
        ha: false,
        label: String::new(),
        started: at(began).civil,
        exit_status: ended.map(|_| "OK".into()),
        ended_at: ended.map(|ended| at(ended).civil),
    }
}

/// With `shutdown_policy=migrate` the HA manager moves guests away after `stopall`, which may take
/// long.
#[test]
fn a_host_whose_shutdown_waits_for_migrations_counts_as_leaving() {
    // Three of five votes are needed, plus one to spare: host1 and host2 have four.
    let mut world = changed(power_off(), |w| w.bounds.spare = 1);
    world.seen.tasks.push(task(TaskKind::StopAll, "host2", NOW - 1500, Some(NOW - 1499)));
    assert_eq!(world.verdict(), "cleared", "hours ago, and it is still there");

    world.seen.tasks.push(task(TaskKind::Migrate, "host2", NOW - 1400, Some(NOW - 60)));
    assert_eq!(world.verdict(), "votes");

    let mut world = migrate(Migration::Live);
    *world.seen.tasks = vec![
        task(TaskKind::StopAll, "host3", NOW - 20, Some(NOW - 19)),
        task(TaskKind::Migrate, "host3", NOW - 10, Some(NOW - 5)),
    ];
    assert_eq!(world.verdict(), "hosts_up", "no guest is sent there");

    world.seen.tasks.push(task(TaskKind::Other, "host3", NOW - 3, None));
    assert_eq!(world.verdict(), "hosts_up", "other work does not end a shutdown");
}

#[test]
fn a_host_without_a_report_since_its_shutdown_is_not_said_to_shut_down() {
    let sentence = |world: &World| world.ruling(&|_| true).refusals[0].sentence.to_string();
    let mut world = migrate(Migration::Live);
    *world.seen.tasks = vec![task(TaskKind::StopAll, "host3", NOW - 200, Some(NOW - 199))];

    world.look("host3").uptime_seconds = Some(3_600);
    assert_eq!(sentence(&world), "host3 is shutting down");

    world.look("host3").uptime_seconds = None;
    assert_eq!(
        sentence(&world),
        "spot waits for the first report of host3 since its last shutdown"
    );
}

#[test]
fn a_later_stop_of_a_guest_does_not_prolong_a_shutdown_that_never_came() {
    for (starter, began) in [(TaskStarter::Us, NOW - 700), (TaskStarter::Person, NOW - 60)] {
        let mut world = changed(power_off(), |w| w.bounds.spare = 1);
        *world.seen.tasks = vec![
            task(TaskKind::StopAll, "host2", NOW - 1500, Some(NOW - 1499)),
            ObservedTask { starter, ..task(TaskKind::Stop, "host2", began, Some(began + 5)) },
        ];
        assert_eq!(world.verdict(), "cleared", "{starter:?}");
    }
}

#[test]
fn a_host_in_maintenance_does_not_count_as_staying() {
    let mut world = changed(power_off(), |w| w.bounds.spare = 1);
    assert_eq!(world.verdict(), "cleared");
    world.seen.in_maintenance.insert(host("host2"));
    assert_eq!(world.verdict(), "votes");
}

/// Some 10 s pass before the HA manager begins a requested migration.
#[test]
fn a_guest_that_the_ha_manager_will_move_may_be_arriving() {
    for state in ["migrate", "relocate"] {
        let mut world = power_off();
        world.guest(201).ha = Some(state.into());
        assert_eq!(world.verdict(), "nobody_arrives");
        world.guest(201).ha = Some("started".into());
        assert_eq!(world.verdict(), "cleared");
    }
}

#[test]
fn in_a_dry_run_only_a_requested_guest_is_started() {
    let mut world = start();
    world.bounds.mode = Mode::DryRun;
    assert_eq!(world.verdict(), "rehearsal");
    world.bounds.commanded_guests = [Vmid(201)].into();
    assert_eq!(world.verdict(), "rehearsal", "another guest was asked for");
    world.bounds.commanded_guests = [Vmid(203)].into();
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn a_hibernated_guest_is_locked_and_its_host_may_power_off() {
    let mut world = power_off();
    world.guest(203).lock = Some("suspended".into());
    assert_eq!(world.verdict(), "cleared");

    let mut world = start();
    world.guest(203).lock = Some("suspended".into());
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn only_a_suspended_vm_is_resumed_and_only_for_a_request_or_its_stop() {
    let resume = |state: &str| {
        let mut world = home(Request::ResumeGuest { guest: Vmid(201), host: host("host2") });
        world.guest(201).status = RunState::parse(state);
        world
    };
    assert_eq!(resume("suspended").verdict(), "cleared");
    assert_ne!(resume("paused").verdict(), "cleared");

    let mut world = resume("suspended");
    world.bounds.may_stop_guests.clear();
    world.bounds.may_hibernate_guests.clear();
    world.bounds.may_start_guests.clear();
    assert_ne!(world.verdict(), "cleared");

    world.bounds.may_start_guests.insert(Vmid(201));
    assert_eq!(world.verdict(), "cleared");
}

/// A disorder of the votes: its code, how it arises, and a part of its remedy.
type Named = (&'static str, fn(&mut World), &'static str);

/// Each disorder of the votes is refused with its own code and the command that resolves it.
#[test]
fn each_problem_with_the_votes_has_its_own_refusal() {
    let named: &[Named] = &[
        ("rings_differ", |w| w.evidence("host2").ring = "2.4".into(), "`pvecm status` on host1"),
        (
            "votes_disagree",
            |w| w.evidence("host2").members.get_mut(&host("host3")).unwrap().votes = 0,
            "`systemctl restart corosync` on host3",
        ),
        ("expected_disagrees", |w| w.evidence("host3").expected = 4, "`pvecm expected 5`"),
        (
            "corosync_conf_differs",
            |w| {
                let conf = &mut w.evidence("host2").conf;
                conf.quorum.insert("two_node".into(), "1".into());
            },
            "`systemctl restart pve-cluster`",
        ),
        (
            "waiting_for_all",
            |w| {
                w.each_evidence(|view| {
                    view.quorate = false;
                    view.flags = ["WaitForAll".to_owned()].into();
                });
            },
            "quorum.cancel_wait_for_all u8 1` on host1",
        ),
        (
            "not_quorate",
            |w| {
                w.each_evidence(|view| {
                    view.quorate = false;
                    view.quorum = 6;
                });
            },
            "`pvecm status` on host1",
        ),
        (
            "votes_not_reloaded",
            |w| {
                w.each_evidence(|view| {
                    view.conf.votes.insert("host2".into(), 2);
                });
            },
            "`corosync-cfgtool -R`",
        ),
        ("expected_lowered", |w| w.each_evidence(|view| view.expected = 3), "`pvecm expected 5`"),
        ("expected_raised", |w| w.each_evidence(|view| view.expected = 6), "`pvecm expected 5`"),
        (
            "qdevice_not_reloaded",
            |w| {
                let algorithm = DeviceAlgorithm::Lms;
                let server = None;
                let device = DeviceConf { algorithm, votes: Some(4), server };
                w.each_evidence(|view| view.conf.device = Some(device.clone()));
            },
            "`corosync-cfgtool -R`",
        ),
        (
            "qdevice_still_counted",
            |w| w.each_evidence(|view| view.device_votes = Some(0)),
            "`systemctl restart corosync` on one host at a time",
        ),
    ];
    for (code, change, remedy) in named {
        let world = changed(power_off(), change);
        assert_refused(&world, code, remedy);
    }

    let by_device: &[Named] = &[
        ("qdevice_dead", |w| w.mute(&["host1", "host2", "host3"], "A,NV,NMW"), "corosync-qnetd"),
        (
            "qdevice_daemon_off",
            |w| w.mute(&["host2"], "NR"),
            "`systemctl restart corosync-qdevice` on host2",
        ),
        ("qdevice_no_vote", |w| w.mute(&["host2"], "A,NV,NMW"), "`corosync-qdevice-tool -s`"),
        (
            "qdevice_votes_not_reloaded",
            |w| w.each_evidence(|view| view.conf.device.as_mut().unwrap().votes = Some(3)),
            "`corosync-cfgtool -R`",
        ),
        (
            "qdevice_faulty",
            |w| {
                w.each_evidence(|view| {
                    view.conf.device.as_mut().unwrap().algorithm = DeviceAlgorithm::Ffsplit;
                    view.members.get_mut(&host("host1")).unwrap().votes = 3;
                    view.conf.votes.insert("host1".into(), 3);
                });
            },
            "device section",
        ),
    ];
    for (code, change, remedy) in by_device {
        let world = changed(by_the_device(), change);
        assert_refused(&world, code, remedy);
    }

    // A dead QDevice does not matter if there are enough votes without it.
    let world = changed(by_the_device(), |w| {
        w.each_evidence(|view| {
            view.expected = 3;
            view.quorum = 2;
        });
        w.mute(&["host1", "host2", "host3"], "A,NV,NMW");
    });
    assert_eq!(world.verdict(), "cleared");
}

fn assert_refused(world: &World, code: &str, remedy: &str) {
    let ruling = world.ruling(&|_| true);
    let refusal = ruling.refusals.first().unwrap_or_else(|| panic!("{code} is cleared"));
    assert_eq!(refusal.code, code, "{}", refusal.sentence);
    assert!(refusal.remedy.contains(remedy), "{}", refusal.remedy);
    assert!(!refusal.waiting && !refusal.sentence.is_empty());
}

/// `spot quorum` promises nothing that a clause about votes would refuse.
#[test]
fn no_outlook_is_good_if_a_vote_clause_would_refuse() {
    let topic_of =
        |name| CLAUSES.iter().find(|clause| clause.name == name).expect("a clause").topic;
    let mut refusing = BTreeSet::new();
    for (clause, world) in dangers() {
        let about_votes = matches!(topic_of(clause), Topic::Counting | Topic::Staying);
        if !about_votes || !matches!(world.request, Request::PowerOff { .. }) {
            continue;
        }

        refusing.insert(clause);
        let under_way: Vec<&Operation> = world.under_way.iter().collect();
        let alone = BTreeSet::from([host("host3")]);
        let verdict = super::quorum_verdict(&alone, &under_way, &world.seen, &world.bounds);
        let against = verdict.expect("there are hosts").against.map(|refusal| refusal.clause);
        assert_eq!(against, Some(clause));

        let all = super::against_all(&host("host3"), &under_way, &world.seen, &world.bounds);
        let expected = (topic_of(clause) == Topic::Counting).then_some(clause);
        assert_eq!(all.map(|refusal| refusal.clause), expected);
    }

    let about_votes: BTreeSet<&str> = [
        "quorate_now",
        "evidence",
        "same_view",
        "every_member_quorate",
        "configured_agrees",
        "votes",
        "can_return",
    ]
    .into();
    assert_eq!(refusing, about_votes);
}

/// `spot quorum` asks about sets of hosts; the clauses answer, and nothing is cleared.
#[test]
fn an_outlook_equals_the_result_of_the_vote_clauses() {
    let world = power_off();
    let verdict = |world: &World, hosts: &[&str]| {
        let hosts: BTreeSet<_> = hosts.iter().map(|name| host(name)).collect();
        let remaining_votes = super::remaining_votes(&[], &world.seen, &world.bounds)(&hosts);
        let verdict = super::quorum_verdict(&hosts, &[], &world.seen, &world.bounds)
            .expect("there are hosts");
        assert_eq!(verdict.tally, remaining_votes);

        let first = hosts.first().expect("there are hosts");
        let all = super::against_all(first, &[], &world.seen, &world.bounds);
        let votes_suffice = remaining_votes.is_some_and(|tally| tally.keeps(world.bounds.spare));
        assert_eq!(all.is_none() && votes_suffice, verdict.against.is_none());

        (
            verdict.tally.map(|tally| (tally.remaining, tally.credit, tally.needed)),
            verdict.against.map(|refusal| refusal.code),
        )
    };

    assert_eq!(verdict(&world, &["host3"]), (Some((4, 0, 3)), None));
    assert_eq!(verdict(&world, &["host2", "host3"]), (Some((3, 0, 3)), None));
    assert_eq!(verdict(&world, &["host1"]), (Some((2, 0, 3)), Some("votes")));
    let all = ["host1", "host2", "host3"];
    assert_eq!(verdict(&world, &all), (Some((0, 0, 3)), Some("votes")));

    let lowered = changed(power_off(), |w| w.each_evidence(|view| view.expected = 3));
    assert_eq!(verdict(&lowered, &["host3"]), (Some((4, 0, 3)), Some("expected_lowered")));

    let mut silent = power_off();
    silent.seen.answers.remove(&Question::Evidence(host("host2")));
    assert_eq!(verdict(&silent, &["host3"]), (None, Some("evidence")));

    silent.bounds.evidence = EvidenceKind::Configured;
    silent.answer(Question::ConfiguredVotes, configured(3, 4));
    silent.bounds.device_votes = Some(4);
    assert_eq!(verdict(&silent, &["host3"]), (Some((4, 0, 5)), Some("votes")));

    assert!(super::quorum_verdict(&BTreeSet::new(), &[], &world.seen, &world.bounds).is_none());
}
