//! Each clause of the gate is left out in turn: then the danger that it alone prevents must be
//! cleared.
//!
//! In the reference home all hosts are up and host3 may be powered off; that case is cleared. For
//! each clause there are worlds, built by one change, in which it alone refuses. A clause without
//! such a world, or one that is not needed in it, fails here.

use super::*;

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

/// For each clause, the worlds in which it alone refuses.
pub(super) fn dangers() -> Vec<(&'static str, World)> {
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
