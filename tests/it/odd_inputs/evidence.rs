//! Garbled, truncated, contradictory or foreign reports of members: with none of them may a host be
//! powered off. The refusal names the report and its fault.
//!
//! Each case changes one host's report in a healthy cluster. The real reader and the real safety
//! check process it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_gate::{Bounds, QnetdIn, Refusal};
use spot_model::request::{Move, Request};
use spot_model::{
    Answer, EvidenceKind, Gap, Here, HostName, Membership, Mode, Moment, Observation, ObservedHost,
    Permissions, Question, StampedAnswer,
};
use spot_pve::evidence;

const NOW: Moment =
    Moment { civil: Timestamp::UNIX_EPOCH, monotonic: Duration::from_secs(100_000) };

/// PVE's report of one host in a cluster with this many running hosts, each with one vote.
fn report(hosts: u32, of: u32) -> String {
    let ids = 1..=hosts;
    let mark = |id: u32| if id == of { " (local)" } else { "" };
    let nodes: String =
        ids.clone().map(|id| format!("{id:>10}          1 pve{id}{}\n", mark(id))).collect();
    let rows: String =
        ids.clone().map(|id| format!("0x{id:08x}          1 10.0.0.{id}{}\n", mark(id))).collect();
    let listed: String = ids
        .map(|id| {
            format!(
                "  node {{\n    name: pve{id}\n    nodeid: {id}\n    quorum_votes: 1\n    \
                 ring0_addr: 10.0.0.{id}\n  }}\n"
            )
        })
        .collect();
    let quorum = hosts / 2 + 1;
    format!(
        "==== info about virtual guests ====\n\n# qm list\n\n# pct list\n\n\
         ==== info about cluster ====\n\n# pvecm nodes\n\n    Nodeid      Votes Name\n{nodes}\n\
         # pvecm status\nNodes:            {hosts}\nNode ID:          0x{of:08x}\n\
         Ring ID:          1.51\nQuorate:          Yes\n\nExpected votes:   {hosts}\n\
         Highest expected: {hosts}\nTotal votes:      {hosts}\nQuorum:           {quorum}  \n\
         Flags:            Quorate \n\n    Nodeid      Votes Name\n{rows}\n\
         # cat /etc/pve/corosync.conf 2>/dev/null\nnodelist {{\n{listed}}}\nquorum {{\n  provider: \
         corosync_votequorum\n}}\ntotem {{\n  config_version: 4\n}}\n# ha-manager status\n"
    )
}

fn host(id: u32) -> HostName {
    HostName::new(format!("pve{id}"))
}

/// The observed cluster with these reports and no other fault.
fn seen(reports: &[Result<String, &str>]) -> Observation {
    let mut seen = Observation::blank(NOW);
    seen.quorate = Some(true);
    seen.config_version = Some(4);
    seen.seen_from = Some(host(1));

    let stamp = |answer| StampedAnswer { asked: NOW, answer };
    let members: BTreeMap<_, _> = (1..).zip(reports).map(|(id, _)| (host(id), true)).collect();
    for (id, report) in (1..).zip(reports) {
        let observed = ObservedHost {
            uptime_seconds: Some(90_000),
            ..ObservedHost::plain(host(id).as_str(), Some(true))
        };
        seen.hosts.insert(host(id), observed);

        let read = report
            .as_ref()
            .map_err(|why| (*why).to_owned())
            .and_then(|text| {
                evidence::read(text, host(id).as_str(), |name| HostName::from(name))
                    .map_err(|why| why.to_string())
            })
            .map(|evidence| Answer::Evidence(evidence.into()))
            .map_err(|why| Gap { what: format!("evidence of {}", host(id)), why });
        seen.answers.insert(Question::Evidence(host(id)), stamp(read));

        let view =
            Membership { quorate: Ok(true), config_version: Some(4), members: members.clone() };
        let view = Ok(Answer::Membership(view));
        seen.answers.insert(Question::Membership(host(id)), stamp(view));
        let none = Ok(Answer::LiveGuests(BTreeMap::new()));
        seen.answers.insert(Question::LiveGuests(host(id)), stamp(none));
    }

    let audit = BTreeMap::from([("VM.Audit".to_owned(), true)]);
    let by_path = BTreeMap::from([("/vms".to_owned(), audit)]);
    let permissions = Answer::Permissions(Permissions { by_path, ..Permissions::default() });
    seen.answers.insert(Question::Permissions, stamp(Ok(permissions)));
    seen
}

/// Why the last host cannot be powered off; `None` if it can.
fn verdict(reports: &[Result<String, &str>]) -> Option<Refusal> {
    let seen = seen(reports);
    let bounds = Bounds {
        mode: Mode::Act,
        spare: 0,
        spare_waived: BTreeSet::new(),
        evidence: EvidenceKind::Runtime,
        may_power_off: seen.hosts.keys().cloned().collect(),
        may_stop_guests: BTreeSet::new(),
        may_hibernate_guests: BTreeSet::new(),
        may_restart_guests: BTreeSet::new(),
        may_start_guests: BTreeSet::new(),
        never: BTreeSet::new(),
        frozen: BTreeSet::new(),
        hooks_open: BTreeSet::new(),
        drained: BTreeSet::new(),
        commanded: BTreeSet::new(),
        commanded_guests: BTreeSet::new(),
        left_for_test: Default::default(),
        here: Here::Outside,
        qnetd_on: BTreeSet::new(),
        qnetd_in: QnetdIn::None,
        known_off: BTreeSet::new(),
        last_left: BTreeMap::new(),
        tasks_ignored: BTreeSet::new(),
        locks_ignored: BTreeSet::new(),
        backups_ignored: BTreeSet::new(),
        device_votes: None,
        config_changed_at: None,
        clock_sound: true,
        machines: Default::default(),
    };

    let last = host(u32::try_from(reports.len()).expect("a few"));
    let request = (Move::PowerOff(last.clone()), Request::PowerOff { host: last });
    spot_gate::check(&[request], &[], &seen, &bounds).refusals.pop()
}

fn in_order(hosts: u32) -> Vec<Result<String, &'static str>> {
    (1..=hosts).map(|id| Ok(report(hosts, id))).collect()
}

/// The refusal names the host and the fault.
fn is_held(reports: &[Result<String, &str>], whose: u32, why: &str) {
    let refusal = verdict(reports).expect(why);
    assert!(!refusal.waiting && !refusal.remedy.is_empty(), "{refusal:?}");
    let names_host = refusal
        .sentence
        .split(|c: char| !c.is_alphanumeric())
        .any(|word| word == host(whose).as_str());
    assert!(names_host, "{why}: {}", refusal.sentence);
    assert!(refusal.sentence.contains(why), "{why}: {}", refusal.sentence);
}

#[test]
fn a_doubtful_report_keeps_the_host_on_and_names_the_fault() {
    assert_eq!(verdict(&in_order(3)), None);

    let good = report(3, 2);
    let cut = |at: &str| good[..good.find(at).expect("it is there")].to_owned();
    let other = |from: &str, to: &str| {
        assert!(good.contains(from), "{from}");
        good.replace(from, to)
    };
    let wrong: &[(&str, Result<String, &str>, &str)] = &[
        ("empty", Ok(String::new()), "no section `info about cluster`"),
        ("cut in its status", Ok(cut("Total votes")), "`cat /etc/pve/corosync.conf`"),
        ("cut in the file", Ok(cut("quorum {")), "no `config_version`"),
        ("garbled", Ok(other("Total votes:      3", "Total vo\u{fffd}es: 3")), "`Total votes`"),
        ("late", Err("pve2 did not respond within 45 s"), "within 45 s"),
        ("on another ring", Ok(other("Ring ID:          1.51", "Ring ID:          2.4")), "ring"),
        (
            "of a host whose name begins alike",
            Ok(other("name: pve2\n", "name: pve20\n")),
            "the report is pve20's",
        ),
        ("votes in words", Ok(other("0x00000001          1", "0x00000001        one")), "garbled"),
        (
            "votes in quotes",
            Ok(other("0x00000001          1", "0x00000001        \"1\"")),
            "garbled",
        ),
        ("votes missing", Ok(other("0x00000001          1", "0x00000001           ")), "garbled"),
        (
            "votes above 255",
            Ok(other("0x00000001          1", "0x00000001        256")),
            "256 votes",
        ),
        (
            "votes of zero",
            Ok(other("1 pve1", "0 pve1").replace("0x00000001          1", "0x00000001          0")),
            "`Total votes` is 3, and 2 are listed",
        ),
    ];

    for (what, spoiled, why) in wrong {
        let mut reports = in_order(3);
        reports[1] = spoiled.clone();
        println!("{what}");
        is_held(&reports, 2, why);
    }
}

/// A host without votes is an ordinary member whose votes count as zero.
#[test]
fn zero_votes_are_counted_as_zero() {
    let without = |votes: &str, id| {
        Ok(report(3, id)
            .replace("1 pve1", "0 pve1")
            .replace(votes, "0x00000001          0")
            .replace("quorum_votes: 1\n    ring0_addr: 10.0.0.1\n", "quorum_votes: 0\n")
            .replace("Expected votes:   3", "Expected votes:   2")
            .replace("Highest expected: 3", "Highest expected: 2")
            .replace("Total votes:      3", "Total votes:      2"))
    };

    let reports: Vec<_> = (1..=3).map(|id| without("0x00000001          1", id)).collect();
    let refusal = verdict(&reports).expect("the last but one vote would go");
    assert!(refusal.sentence.contains("1 vote, but it needs 2"), "{}", refusal.sentence);
}

#[test]
fn one_doubtful_report_of_32_is_reported() {
    let mut reports = in_order(32);
    assert_eq!(verdict(&reports), None);

    reports[17] = Err("pve18 did not respond within 45 s");
    is_held(&reports, 18, "did not respond within 45 s");

    reports[17] = Ok(report(32, 18).replace("Ring ID:          1.51", "Ring ID:          1.52"));
    is_held(&reports, 18, "do not see the same cluster");
}
