//! Compares the gate's conservative calculation with the model, exhaustively for small clusters,
//! and checks invariants over random histories.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::HostName;
use spot_model::quorum::conf::{Algorithm, Conf, DeviceSection, NodeConf, NodeId, QuorumConf};
use spot_model::quorum::foresight::{self, CalibratedModel, NextFailure};
use spot_model::quorum::member::{Flags, Member};
use spot_model::quorum::model::{MemberReport, Model};
use spot_model::quorum::{
    CorosyncConf, DeviceAlgorithm, DeviceConf, Evidence, MemberVotes, VoteTally, tally,
};

fn host(id: NodeId) -> HostName {
    HostName::new(format!("n{id}"))
}

fn conf(votes: &[u32], quorum: &QuorumConf, device: Option<DeviceSection>) -> Conf {
    let nodes = (1..)
        .zip(votes)
        .map(|(id, votes)| (id, NodeConf { name: host(id), votes: *votes }))
        .collect();
    Conf { nodes, quorum: quorum.clone(), device }
}

/// The evidence that a member's report would contain.
fn evidence(model: &Model, member: &Member) -> Evidence {
    let device = model.conf().device.map(|device| DeviceConf {
        algorithm: match device.algorithm {
            Algorithm::Ffsplit => DeviceAlgorithm::Ffsplit,
            Algorithm::Lms => DeviceAlgorithm::Lms,
        },
        votes: device.votes,
        server: None,
    });
    let column = |flags: &Flags| {
        let column = match (flags.registered, flags.alive, flags.cast) {
            (false, _, _) => "NR",
            (true, false, _) => "NA,NV,NMW",
            (true, true, false) => "A,NV,NMW",
            (true, true, true) => "A,V,NMW",
        };
        device.is_some().then(|| column.to_owned())
    };
    let cast = member.total() - member.table().map(|(_, votes, _)| votes).sum::<u32>();

    Evidence {
        expected: member.expected(),
        highest_expected: member.expected(),
        total: member.total(),
        quorum: member.quorum(),
        quorate: member.quorate(),
        flags: member.shown_flags(),
        ring: "1.1".into(),
        members: member
            .table()
            .map(|(id, votes, flags)| (host(id), MemberVotes { votes, device: column(&flags) }))
            .collect(),
        device_votes: device.is_some().then_some(cast),
        conf: CorosyncConf {
            config_version: Some(1),
            votes: model.conf().nodes.values().map(|n| (n.name.to_string(), n.votes)).collect(),
            ids: model.conf().nodes.iter().map(|(id, n)| (n.name.to_string(), *id)).collect(),
            device: device.clone(),
            ..CorosyncConf::default()
        },
        guests: Ok(BTreeMap::new()),
        addresses: vec![],
        cards: vec![],
    }
}

fn tallied(model: &Model, stops: &BTreeSet<NodeId>) -> VoteTally {
    let all: BTreeMap<HostName, Evidence> =
        model.members().map(|(id, member)| (host(id), evidence(model, member))).collect();
    let views = all.iter().map(|(host, evidence)| (host.clone(), evidence)).collect();
    tally(&views, &stops.iter().map(|id| host(*id)).collect(), false, true)
}

fn of_mask(mask: u32, among: &BTreeSet<NodeId>) -> BTreeSet<NodeId> {
    among.iter().copied().filter(|id| mask >> (id - 1) & 1 == 1).collect()
}

fn all_quorate(model: &Model) -> bool {
    model.members().all(|(_, member)| member.quorate())
}

/// The results for every set of stops that the conservative rule was tested with.
#[derive(Default)]
struct Count {
    safe: usize,
    refused: usize,
    needlessly: usize,
    wrong: Vec<String>,
}

const SECONDS: Duration = Duration::from_secs(15);

/// Checks every set of stops in this running cluster: all at once and one by one, by clean
/// shutdowns and by a crash.
fn judge(model: &Model, label: &str, count: &mut Count) {
    // The gate refuses earlier if a host is not quorate.
    if !all_quorate(model) {
        return;
    }

    let up = model.up();
    for mask in 1..1u32 << 5 {
        let stops = of_mask(mask, &up);
        if stops.is_empty()
            || stops.len() == up.len()
            || u32::from(mask.count_ones() as u8) != stops.len() as u32
        {
            continue;
        }

        let stay: BTreeSet<NodeId> = up.difference(&stops).copied().collect();
        let mut ends = [model.clone(), model.clone(), model.clone(), model.clone()];
        ends[0].set_up(&stay);
        ends[1].crash(&stops);
        let mut left = up.clone();
        for id in &stops {
            left.remove(id);
            ends[2].set_up(&left);
        }
        let mut left = up.clone();
        for id in stops.iter().rev() {
            left.remove(id);
            ends[3].set_up(&left);
            let later = ends[3].now() + SECONDS;
            ends[3].pass_until(later);
        }

        let kept = ends.iter().all(all_quorate);
        let verdict = tallied(model, &stops);
        match (verdict.keeps(0), kept) {
            (true, true) => count.safe += 1,
            (true, false) => {
                let which: Vec<bool> = ends.iter().map(all_quorate).collect();
                count
                    .wrong
                    .push(format!("{label}: up {up:?} less {stops:?}: {verdict:?} {which:?}"));
            }
            (false, kept) => {
                count.refused += 1;
                count.needlessly += usize::from(kept);
            }
        }
    }
}

/// Every set of running hosts in this cluster, reached in two ways.
fn judge_cluster(conf: &Conf, server: bool, count: &mut Count) {
    let all: BTreeSet<NodeId> = conf.nodes.keys().copied().collect();
    let label = |way: &str| {
        let votes: Vec<u32> = conf.nodes.values().map(|node| node.votes).collect();
        format!("{votes:?} {:?} {:?} server {server} {way}", conf.quorum, conf.device)
    };

    for mask in 1..1u32 << all.len() {
        let live = of_mask(mask, &all);
        let mut booted = Model::new(conf.clone());
        booted.set_server(server);
        booted.set_up(&live);
        judge(&booted, &label("booted"), count);

        let mut shrunk = Model::new(conf.clone());
        shrunk.set_up(&all);
        shrunk.set_server(server);
        shrunk.set_up(&live);
        shrunk.pass_until(SECONDS);
        judge(&shrunk, &label("shrunk"), count);
    }
}

fn vote_vectors(hosts: u32) -> impl Iterator<Item = Vec<u32>> {
    (0..5u32.pow(hosts)).map(move |code| (0..hosts).map(|i| code / 5u32.pow(i) % 5).collect())
}

fn devices() -> Vec<Option<DeviceSection>> {
    let mut devices = vec![None];
    for algorithm in [Algorithm::Ffsplit, Algorithm::Lms] {
        for votes in [None, Some(1), Some(2), Some(4)] {
            devices.push(Some(DeviceSection { algorithm, votes }));
        }
    }
    devices
}

fn report(count: &Count) {
    println!("safe {}, refused {} ({} needlessly)", count.safe, count.refused, count.needlessly);
    let some = count.wrong.iter().take(TOLD_AT_MOST).cloned().collect::<Vec<_>>().join("\n");
    assert!(count.wrong.is_empty(), "{} called safe and lost:\n{some}", count.wrong.len());
    assert!(count.safe > 0 && count.refused > 0);
}

const TOLD_AT_MOST: usize = 40;

/// Covers every cluster of up to 4 hosts with 0 to 4 votes, every kind of QDevice alive or dead,
/// every set of running hosts and every set of stops: if the conservative rule calls a stop safe,
/// all remaining hosts stay quorate.
#[test]
#[ignore = "slow; tests/run votequorum runs it"]
fn stops_that_the_cautious_rule_allows_leave_all_survivors_quorate() {
    let mut count = Count::default();
    let plain = QuorumConf::default();
    for hosts in 1..=4 {
        for votes in vote_vectors(hosts) {
            for device in devices() {
                // The distribution of votes matters only for ties, so with four hosts only
                // ascending and descending orders are tested.
                if hosts == 4 && !votes.is_sorted() && !votes.iter().rev().is_sorted() {
                    continue;
                }
                let conf = conf(&votes, &plain, device);
                judge_cluster(&conf, true, &mut count);
                if device.is_some() {
                    judge_cluster(&conf, false, &mut count);
                }
            }
        }
    }

    report(&count);
}

/// The same with every option of the quorum section; the rule relies on none of them.
#[test]
#[ignore = "slow; tests/run votequorum runs it"]
fn no_quorum_option_makes_a_safe_stop_lose_quorum() {
    let mut count = Count::default();
    for hosts in 1..=4 {
        // With three hosts only ascending votes, with four only up to one vote each; other cases
        // would merely take longer.
        let most = if hosts < 4 { 4 } else { 1 };
        let few = |votes: &Vec<u32>| votes.is_sorted() && votes.iter().all(|count| *count <= most);
        for votes in vote_vectors(hosts).filter(|votes| hosts < 3 || few(votes)) {
            for switches in 0..1u32 << 7 {
                let on = |bit: u32| (switches >> bit & 1 == 1).then_some(1);
                let quorum = QuorumConf {
                    two_node: on(0),
                    wait_for_all: on(1),
                    last_man_standing: on(2),
                    auto_tie_breaker: on(3),
                    allow_downscale: on(4),
                    expected_votes: on(5).map(|_| 1 + votes.iter().sum::<u32>() / 2),
                    ..QuorumConf::default()
                };
                let device =
                    on(6).map(|_| DeviceSection { algorithm: Algorithm::Lms, votes: Some(1) });
                judge_cluster(&conf(&votes, &quorum, device), true, &mut count);
            }
        }
    }

    report(&count);
}

/// The partitions of the running hosts, as their members report them.
fn rings(model: &Model) -> BTreeSet<BTreeSet<NodeId>> {
    model.members().map(|(_, member)| member.ring().clone()).collect()
}

/// Applies one random event to the cluster.
fn random_event(model: &mut Model, random: &mut fastrand::Rng) {
    let all: Vec<NodeId> = model.conf().nodes.keys().copied().collect();
    let mut random_subset =
        || -> BTreeSet<NodeId> { all.iter().copied().filter(|_| random.bool()).collect() };
    let group = random_subset();
    let other = random_subset();

    match random.u32(0..6) {
        0 | 1 => {
            model.set_up(&group.union(&other).copied().collect());
        }
        2 => model.crash(&group.intersection(&other).copied().collect()),
        3 => model.partition(&[
            group.clone(),
            all.iter().copied().filter(|id| !group.contains(id)).collect(),
        ]),
        4 => model.heal(),
        _ => model.set_server(random.bool()),
    }

    let later = model.now() + SECONDS;
    model.pass_until(later);
}

const HISTORIES: u64 = 400;
const STEPS: usize = 12;

/// In any random history without options of the quorum section, the members of a ring agree on each
/// other's votes, all rings together count every vote once, and no two rings are quorate. No member
/// expects fewer votes than the file contains or than it counts itself.
#[test]
fn votes_are_counted_once_and_only_one_partition_is_quorate() {
    for seed in 0..HISTORIES {
        let mut random = fastrand::Rng::with_seed(seed);
        let votes: Vec<u32> = (0..random.usize(2..6)).map(|_| random.u32(0..5)).collect();
        let device = random.bool().then(|| DeviceSection {
            algorithm: if random.bool() { Algorithm::Ffsplit } else { Algorithm::Lms },
            votes: Some(random.u32(1..4)),
        });
        let mut model = Model::new(conf(&votes, &QuorumConf::default(), device));

        for step in 0..STEPS {
            let before = model.views();
            random_event(&mut model, &mut random);
            let label = format!("seed {seed}, step {step}: {votes:?} {device:?}");

            let own = |id: &NodeId| votes[*id as usize - 1];
            let mut counted = 0;
            for ring in rings(&model) {
                let sum: u32 = ring.iter().map(own).sum();
                counted += sum;
                for (id, member) in model.members().filter(|(id, _)| ring.contains(id)) {
                    let seen: u32 = member.table().map(|(_, votes, _)| votes).sum();
                    assert_eq!(seen, sum, "{label}: n{id} of {ring:?}");
                    let extra = member.total() - sum;
                    assert!(
                        extra == 0 || device.is_some_and(|d| d.votes == Some(extra)),
                        "{label}"
                    );
                }
            }
            assert_eq!(counted, model.up().iter().map(own).sum::<u32>(), "{label}");

            let ruling = rings(&model)
                .iter()
                .filter(|ring| model.members().any(|(id, m)| ring.contains(&id) && m.quorate()))
                .count();
            // The votes of an lms QDevice are expected only after they were seen together with all
            // others. A ring that boots may find them cast for another ring; then two rings may be
            // quorate.
            let lms = device.is_some_and(|device| device.algorithm == Algorithm::Lms);
            assert!(lms || ruling <= 1, "{label}: two rings are quorate: {:?}", model.views());

            for (id, view) in model.views() {
                let all: u32 = votes.iter().sum();
                let least = if device.is_none() { all } else { all.max(view.total) };
                assert!(view.expected >= least, "{label}: n{id} expects {}", view.expected);
                assert!(device.is_some() || view.expected == all, "{label}: n{id}");
                // While a member runs, no event here lowers its expected votes below those of the
                // file.
                let was = before.get(&id).map_or(0, |was| was.expected.min(all));
                assert!(view.expected >= was, "{label}: n{id} forgot");
            }
        }
    }
}

#[test]
fn the_effect_of_one_more_failure_is_derived_from_the_members_reports() {
    let foretold =
        |votes: &[u32], device: Option<DeviceSection>, off: &[NodeId], stops: &[NodeId]| {
            let mut model = Model::new(conf(votes, &QuorumConf::default(), device));
            let all = model.conf().nodes.keys().copied().collect();
            model.set_up(&all);
            model.set_up(&all.difference(&off.iter().copied().collect()).copied().collect());

            let shown: BTreeMap<HostName, Evidence> =
                model.members().map(|(id, member)| (host(id), evidence(&model, member))).collect();
            let views = shown.iter().map(|(host, evidence)| (host.clone(), evidence)).collect();
            let now =
                CalibratedModel::of(&views, HostName::clone).expect("the model shows the same");
            now.without(&stops.iter().map(|id| host(*id)).collect()).lost_with()
        };
    let hosts =
        |ids: &[NodeId]| ids.iter().map(|id| NextFailure::Host(host(*id))).collect::<Vec<_>>();

    assert_eq!(foretold(&[3, 1, 1], None, &[], &[]), hosts(&[1]));
    assert_eq!(foretold(&[1, 1, 1], None, &[], &[]), hosts(&[]));
    assert_eq!(foretold(&[1, 1, 1], None, &[], &[3]), hosts(&[1, 2]));
    assert_eq!(foretold(&[1, 1, 1], None, &[3], &[]), hosts(&[1, 2]));

    let half = Some(DeviceSection { algorithm: Algorithm::Ffsplit, votes: Some(1) });
    assert_eq!(foretold(&[1, 1], half, &[], &[]), hosts(&[]));
    assert_eq!(
        foretold(&[1, 1], half, &[], &[2]),
        [NextFailure::Host(host(1)), NextFailure::QDevice],
        "the last one is lost with itself"
    );
}

/// Measured on 5/1/1/1/1 with lms and wait_for_all after n5 was cut off: n3 rejoined quorate in 4
/// of 6 runs, and waited for all in 2. The order of messages in its ring decides. With the token's
/// usual order n1 speaks last in a ring of four.
#[test]
fn with_lms_and_wait_for_all_a_rejoining_host_may_wait_depending_on_message_order() {
    let quorum = QuorumConf { wait_for_all: Some(1), ..QuorumConf::default() };
    let lms = Some(DeviceSection { algorithm: Algorithm::Lms, votes: Some(8) });
    let rejoined = |joiner: NodeId, away: NodeId| {
        let mut model = Model::new(conf(&[5, 1, 1, 1, 1], &quorum, lms));
        let all: BTreeSet<NodeId> = model.conf().nodes.keys().copied().collect();
        model.set_up(&all);
        let most = all.iter().copied().filter(|id| *id != away).collect();
        model.partition(&[most, BTreeSet::from([away])]);
        model.crash(&BTreeSet::from([joiner]));
        model.set_up(&all);
        model.views()[&joiner]
    };

    let figures = |view: MemberReport| (view.expected, view.total, view.quorum, view.quorate);
    assert_eq!(figures(rejoined(3, 5)), (17, 16, 9, true), "it hears n4 and n1 after itself");
    assert_eq!(figures(rejoined(1, 5)), (17, 16, 9, false), "it hears itself last");
}

/// `auto_tie_breaker_node` refers to IDs, and messages arrive in their order, so the model must use
/// the IDs of the file.
#[test]
fn the_forecast_uses_the_node_ids_of_the_file() {
    let shown = CorosyncConf {
        votes: BTreeMap::from([("attic".to_owned(), 1), ("cellar".to_owned(), 1)]),
        ids: BTreeMap::from([("attic".to_owned(), 7), ("cellar".to_owned(), 2)]),
        quorum: BTreeMap::from([
            ("auto_tie_breaker".to_owned(), "1".to_owned()),
            ("auto_tie_breaker_node".to_owned(), "7 2".to_owned()),
        ]),
        ..CorosyncConf::default()
    };

    let known = foresight::conf(&shown).expect("all of it is known");
    let names: Vec<(NodeId, &str)> =
        known.nodes.iter().map(|(id, node)| (*id, node.name.as_str())).collect();
    assert_eq!(names, [(2, "cellar"), (7, "attic")]);

    let mut model = Model::new(known);
    model.set_up(&BTreeSet::from([2, 7]));
    model.set_up(&BTreeSet::from([7]));
    assert!(all_quorate(&model), "the tie goes to number 7");

    // Without a known ID there is no prediction, because a made-up one could be wrong.
    let without = CorosyncConf { ids: BTreeMap::from([("attic".to_owned(), 7)]), ..shown };
    assert_eq!(foresight::conf(&without), None);
}
