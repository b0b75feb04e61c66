//! Which votes count for a power-off, and what a refusal says about them.

use super::dangers::dangers;
use super::*;

/// The address of the QDevice's server in [`by_the_device`].
const SERVER: &str = "10.0.0.9";

/// The membership as a host reports it in the last look.
fn membership(host2_is_up: bool, quorate: bool, config_version: u64) -> Answer {
    let members = [(host("host1"), true), (host("host2"), host2_is_up), (host("host3"), true)];
    let config_version = Some(config_version);
    Answer::Membership(Membership { quorate: Ok(quorate), config_version, members: members.into() })
}

/// host2 has vanished, so host1 would remain alone with the QDevice.
fn without_host2() -> World {
    changed(by_the_device(), |w| {
        w.look("host2").member = Some(false);
        w.each_evidence(|view| {
            view.members.remove(&host("host2"));
            view.total = 4;
        });
        w.answer(Question::Membership(host("host1")), membership(false, true, 4));
    })
}

fn by_the_file(votes_of_host1: u32, config_version: u64) -> World {
    changed(power_off(), |w| {
        w.bounds.evidence = EvidenceKind::Configured;
        w.answer(Question::ConfiguredVotes, configured(votes_of_host1, config_version));
    })
}

#[test]
fn a_busy_host_counts_as_staying_unless_it_is_stopping_all_its_guests() {
    let mut world = changed(power_off(), |w| w.bounds.spare = 1);
    world.seen.tasks.push(task(TaskKind::Other, "host2", NOW - 5, None));
    assert_eq!(world.verdict(), "cleared");

    world.seen.tasks.push(task(TaskKind::StopAll, "host2", NOW - 60, None));
    assert_eq!(world.verdict(), "votes");
}

#[test]
fn an_uptime_may_lag_15_seconds_before_it_shows_a_boot_since_the_evidence() {
    for (uptime, verdict) in [(35, "cleared"), (34, "evidence")] {
        let mut world = changed(power_off(), |w| w.look("host2").uptime_seconds = Some(uptime));
        let evidence = Question::Evidence(host("host1"));
        world.seen.answers.get_mut(&evidence).unwrap().asked = at(NOW - 50);
        assert_eq!(world.verdict(), verdict, "{uptime}");
    }
}

#[test]
fn an_older_corosync_conf_is_read_again_and_a_newer_one_is_refused() {
    assert_eq!(by_the_file(3, 3).questions(), [Question::ConfiguredVotes].into());
    let refusal = by_the_file(3, 5).refusal();
    assert_eq!((refusal.clause, refusal.waiting), ("evidence", false));
}

#[test]
fn half_of_the_configured_votes_is_not_enough() {
    assert_eq!(by_the_file(0, 4).verdict(), "votes");
    assert_eq!(by_the_file(1, 4).verdict(), "cleared");
}

fn recorded_votes(world: &World) -> Option<String> {
    world.ruling(&|_| true).cleared[0].quorum().map(|quorum| quorum.to_string())
}

#[test]
fn a_clearance_has_the_votes_that_were_counted() {
    let with_spare = changed(power_off(), |w| w.bounds.spare = 1);
    let with_drained_host = changed(power_off(), |w| w.bounds.drained = [host("host2")].into());

    for (world, expected) in [
        (power_off(), "4 of 5 votes remain, and 3 are needed"),
        (with_spare, "4 of 5 votes remain, and 3 are needed, plus 1 to spare"),
        (with_drained_host, "3 of 5 votes remain, and 3 are needed"),
        (by_the_device(), "4 of 5 votes remain (2 from the QDevice), and 3 are needed"),
        (
            by_the_file(1, 4),
            "2 of 3 votes remain, and 2 are needed (according to corosync.conf, with \
             `evidence: configured`)",
        ),
    ] {
        assert_eq!(recorded_votes(&world).as_deref(), Some(expected));
    }
}

#[test]
fn only_the_power_off_of_a_member_has_votes() {
    for world in [standalone_off(), machine_off(), wake()] {
        assert_eq!(recorded_votes(&world), None);
    }
}

#[test]
fn a_refusal_says_how_many_votes_remain_and_how_many_are_needed() {
    let world = changed(power_off(), |w| w.each_evidence(|view| view.quorum = 5));
    let expected = "without host3 the cluster would have 4 votes, but it needs 5";
    assert_eq!(world.refusal().sentence, expected);

    let world = changed(by_the_device(), |w| w.bounds.spare = 2);
    let expected = "without host3 the cluster would have 4 votes, but it needs 3 and 2 to spare";
    assert_eq!(world.refusal().sentence, expected);
}

#[test]
fn a_drained_host_does_not_count_as_staying_and_is_named_in_the_remedy() {
    let mut world = changed(power_off(), |w| w.bounds.spare = 1);
    world.bounds.drained.insert(host("host2"));
    let refusal = world.refusal();
    assert_eq!(refusal.clause, "votes");
    assert!(refusal.remedy.contains("undrain host2"), "{refusal:?}");
}

#[test]
fn a_dead_qdevice_is_not_blamed_if_its_votes_would_not_be_enough() {
    let mut world = changed(by_the_device(), |w| w.bounds.spare = 2);
    world.mute(&["host1", "host2", "host3"], "A,NV,NMW");
    assert_eq!(world.refusal().code, "votes");
}

#[test]
fn the_qdevice_does_not_count_if_its_server_goes_off_with_the_host() {
    for (name, verdict) in [("host3", "votes"), ("host2", "cleared")] {
        let mut world = by_the_device();
        world.bounds.qnetd_on.insert(host(name));
        assert_eq!(world.verdict(), verdict, "the policy names {name}");

        let mut world = by_the_device();
        world.each_evidence(|view| view.conf.device.as_mut().unwrap().server = Some(name.into()));
        assert_eq!(world.verdict(), verdict, "corosync.conf names {name}");

        let mut world = by_the_device();
        world.each_evidence(|view| {
            view.conf.addresses.insert(name.into(), vec![SERVER.into()]);
        });
        assert_eq!(world.verdict(), verdict, "corosync.conf gives {name} that address");

        let mut world = by_the_device();
        world.evidence(name).addresses.push(SERVER.into());
        assert_eq!(world.verdict(), verdict, "{name} reports that address");
    }
}

#[test]
fn an_lms_qdevice_does_not_count_after_a_host_has_vanished() {
    let refusal = without_host2().refusal();
    assert_eq!(refusal.clause, "votes");
    assert!(refusal.remedy.contains("`pvecm delnode host2`"), "{refusal:?}");
}

#[test]
fn an_lms_qdevice_counts_only_if_no_host_is_up_outside_the_cluster() {
    let mut world = changed(without_host2(), |w| w.bounds.known_off = [host("host2")].into());
    let is_up = Question::Up(host("host2"));
    assert_eq!(world.questions(), [is_up.clone()].into());

    world.answer(is_up.clone(), Answer::Up(true));
    assert_eq!(world.verdict(), "device_still_votes");

    world.answer(is_up, Answer::Up(false));
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn an_ffsplit_qdevice_counts_without_asking_the_hosts_that_are_off() {
    let mut world = by_the_device();
    world.seen.hosts.insert(host("host4"), ObservedHost::plain("host4", Some(false)));
    world.bounds.known_off = [host("host4")].into();
    world.each_evidence(|view| {
        view.conf.votes.insert("host4".into(), 1);
        let device = view.conf.device.as_mut().unwrap();
        device.algorithm = DeviceAlgorithm::Ffsplit;
        device.votes = Some(1);
        view.device_votes = Some(1);
        view.total = 4;
    });

    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn the_qdevice_counts_while_a_guest_stops_that_is_known_not_to_be_its_server() {
    let mut world = changed(by_the_device(), |w| w.bounds.qnetd_in = QnetdIn::Guest(Vmid(202)));
    world.under_way(Move::Drain(host("host2")), shut_down().request);
    assert_eq!(world.verdict(), "cleared");
}

#[test]
fn the_last_look_notices_a_lost_quorum_and_a_new_corosync_conf() {
    for (quorate, config_version) in [(false, 4), (true, 5)] {
        let mut world = power_off();
        let view = membership(true, quorate, config_version);
        world.answer(Question::Membership(host("host2")), view);
        assert_eq!(world.verdict(), "survivors_agree", "{quorate} {config_version}");
    }
}

#[test]
fn nothing_is_powered_off_while_the_live_quorum_cannot_be_read() {
    for mut world in [power_off(), machine_off()] {
        let what = spot_model::ObservationPart::LiveQuorum.name().into();
        world.seen.gaps.push(Gap { what, why: "no response".into() });
        assert_eq!(world.verdict(), "whole_look");
    }
}

#[test]
fn the_last_look_needs_the_live_quorum_of_every_remaining_host() {
    let mut world = power_off();
    let Answer::Membership(mut view) = membership(true, true, 4) else { panic!() };
    view.quorate = Err("no response".into());

    world.answer(Question::Membership(host("host2")), Answer::Membership(view));

    assert_eq!(world.verdict(), "survivors_agree");
}

#[test]
fn spare_votes_are_waived_only_for_the_host_that_the_bounds_name() {
    for (waived, verdict) in [("host3", "cleared"), ("host2", "votes")] {
        let mut world = changed(power_off(), |w| w.bounds.spare = 2);
        world.bounds.spare_waived.insert(waived.into());
        assert_eq!(world.verdict(), verdict);
    }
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
        let verdict = crate::quorum_verdict(&alone, &under_way, &world.seen, &world.bounds);
        let against = verdict.expect("there are hosts").against.map(|refusal| refusal.clause);
        assert_eq!(against, Some(clause));

        let all = crate::against_all(&host("host3"), &under_way, &world.seen, &world.bounds);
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
        let remaining_votes = crate::remaining_votes(&[], &world.seen, &world.bounds)(&hosts);
        let verdict = crate::quorum_verdict(&hosts, &[], &world.seen, &world.bounds)
            .expect("there are hosts");
        assert_eq!(verdict.tally, remaining_votes);

        let first = hosts.first().expect("there are hosts");
        let all = crate::against_all(first, &[], &world.seen, &world.bounds);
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

    assert!(crate::quorum_verdict(&BTreeSet::new(), &[], &world.seen, &world.bounds).is_none());
}
