//! The worlds and helpers that the tests of the gate share, and the tests of whole requests.

mod dangers;
mod dry_run;
mod freshness;
mod guests;
mod hosts;
mod leaving;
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

/// corosync.conf in this version, with this number of votes for host1.
fn configured(first: u32, config_version: u64) -> Answer {
    let hosts = [(host("host1"), first), (host("host2"), 1), (host("host3"), 1)].into();
    Answer::ConfiguredVotes(ConfiguredVotes { hosts, config_version })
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

fn assert_refused(world: &World, code: &str, remedy: &str) {
    let ruling = world.ruling(&|_| true);
    let refusal = ruling.refusals.first().unwrap_or_else(|| panic!("{code} is cleared"));
    assert_eq!(refusal.code, code, "{}", refusal.sentence);
    assert!(refusal.remedy.contains(remedy), "{}", refusal.remedy);
    assert!(!refusal.waiting && !refusal.sentence.is_empty());
}
