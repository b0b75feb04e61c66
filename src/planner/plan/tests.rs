//! Properties of every plan, over generated worlds: it is total, it changes nothing that must be
//! left alone, and everything wanted but not done has a block with its cause.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use fastrand::Rng;
use jiff::Timestamp;
use spot_model::request::Request;
use spot_model::{
    Answer, ClockState, Gap, GuestConfiguration, GuestKind, HostName, Memory, Moment, Observation,
    ObservedGuest, ObservedHost, PassthroughDevice, Question, Readiness, RunState, StampedAnswer,
    Tier, Vmid,
};
use spot_policy::calendar::Window;
use spot_policy::{
    EvidencePolicy, GuestRule, HostSettings, Match, Migrations, OrElse, Otherwise, Policy,
    QuorumPolicy, Rescue, Rule, WakeHints,
};

use super::{HostState, Plan, PreviousTurn};
use crate::detect::notice;
use crate::ledger::{BootCause, Entry, Lease, Ledger};

const HOSTS: [&str; 4] = ["h1", "h2", "h3", "h4"];

fn now() -> Moment {
    // A Monday, 10:00 in UTC.
    let civil = Timestamp::from_second(1_795_428_000).unwrap();
    Moment { civil, monotonic: Duration::from_secs(100_000) }
}

fn plan(policy: &Policy, seen: &Observation, ledger: &Ledger, now: Moment) -> Plan {
    super::plan(policy, seen, ledger, now, &PreviousTurn::default())
}

fn lease(host: &HostName) -> Entry {
    Lease { by: "eva".into(), ..Lease::default() }.granted(host)
}

fn host(index: usize) -> HostName {
    HostName::from(HOSTS[index])
}

fn one_of<T: Clone>(rng: &mut Rng, all: &[T]) -> T {
    all[rng.usize(..all.len())].clone()
}

fn policy(rng: &mut Rng) -> Policy {
    let mut hosts = BTreeMap::new();
    for (index, name) in HOSTS.iter().enumerate() {
        let tier = if index == 0 { Tier::Low } else { one_of(rng, &[Tier::Medium, Tier::High]) };
        let host = HostSettings {
            node: (*name).into(),
            tier,
            macs: if rng.u8(..8) > 0 { vec!["a8:a1:59:00:00:01".parse().unwrap()] } else { vec![] },
            wake: WakeHints { proven: rng.bool(), ..WakeHints::default() },
            lease: Duration::from_secs(3600),
            enforce: rng.bool(),
            ..HostSettings::default()
        };
        hosts.insert(HostName::from(*name), host);
    }

    let rule = |rng: &mut Rng, tag: &str| GuestRule {
        matches: Match { tag: Some(tag.into()), ..Match::default() },
        prefer: (0..rng.usize(..4)).map(|_| host(rng.usize(..4))).collect(),
        otherwise: one_of(
            rng,
            &[
                Otherwise::Migrate,
                Otherwise::KeepAwake,
                Otherwise::ShutDown,
                Otherwise::Hibernate { or: OrElse::KeepAwake },
                Otherwise::Hibernate { or: OrElse::ShutDown },
            ],
        ),
        restart: rng.bool(),
        pinned: rng.u8(..6) == 0,
        ..GuestRule::default()
    };
    let guests = vec![rule(rng, "a"), rule(rng, "b")];

    let window = Window::parse("0 8 * * *", "10h", "UTC").unwrap();
    let rules = (0..rng.usize(..3))
        .map(|index| Rule {
            name: format!("rule{index}"),
            hosts: vec![host(rng.usize(1..4))],
            run: vec![window.clone()],
            ..Rule::default()
        })
        .collect();

    let quorum = QuorumPolicy {
        spare: Some(rng.u32(..2)),
        evidence: EvidencePolicy::Runtime,
        rescue: one_of(rng, &[Rescue::Wake, Rescue::Tell]),
        qnetd: None,
        voters: Vec::new(),
    };
    Policy {
        hosts,
        guests,
        rules,
        upkeep_backups: Vec::new(),
        rule_files: Default::default(),
        quorum,
        accepted: Vec::new(),
        migrations: Migrations { per_host: 1, bandwidth: None },
        zone: None,
    }
}

fn observation(rng: &mut Rng) -> Observation {
    let mut seen = Observation::blank(now());
    seen.clock =
        one_of(rng, &[ClockState::Synchronised, ClockState::Synchronised, ClockState::Unknown]);
    seen.quorate = one_of(rng, &[Some(true), Some(true), Some(true), Some(false), None]);
    seen.config_version = Some(4);
    seen.seen_from = Some(host(0));
    if rng.u8(..10) == 0 {
        seen.gaps.push(Gap { what: "resources".into(), why: "no response".into() });
    }

    for (index, name) in HOSTS.iter().enumerate() {
        let member = if index == 0 { Some(true) } else { one_of(rng, &[Some(true), Some(false)]) };
        let observed = ObservedHost {
            uptime_seconds: member.filter(|up| *up).map(|_| rng.u64(..100_000)),
            memory: Some(Memory { total_bytes: 32 << 30, used_bytes: rng.u64(..30) << 30 }),
            ..ObservedHost::plain(name, if seen.quorate.is_some() { member } else { None })
        };
        seen.hosts.insert(HostName::from(*name), observed);

        if rng.bool() {
            let readiness = Readiness {
                api: true,
                quorate: rng.u8(..8) > 0,
                uptime_seconds: 5000,
                storages_missing: vec![],
                startall_done: one_of(rng, &[Some(true), Some(false), None]),
                processor: None,
                memory: None,
            };
            let answer = Ok(Answer::Readiness(readiness));
            let question = Question::Readiness(HostName::from(*name));
            seen.answers.insert(question, StampedAnswer { asked: now(), answer });
        }
    }

    for vmid in 100..100 + rng.u32(..8) {
        let guest = ObservedGuest {
            template: rng.u8(..10) == 0,
            tags: BTreeSet::from([one_of(rng, &["a", "b", "c"]).to_owned()]).into(),
            lock: (rng.u8(..10) == 0).then(|| "backup".into()),
            memory_bytes: Some(rng.u64(1..8) << 30),
            ..ObservedGuest::plain(
                one_of(rng, &[GuestKind::Vm, GuestKind::Ct]),
                host(rng.usize(..4)),
                one_of(
                    rng,
                    &[
                        RunState::Running,
                        RunState::Running,
                        RunState::Stopped,
                        RunState::Unknown,
                        RunState::Other("paused".into()),
                    ],
                ),
            )
        };
        seen.guests.insert(Vmid(vmid), guest);

        if rng.u8(..4) > 0 {
            let pci = PassthroughDevice {
                key: "hostpci0".into(),
                mapped: false,
                prevents_migration: true,
            };
            let facts = GuestConfiguration {
                devices: if rng.u8(..4) == 0 { vec![pci] } else { vec![] },
                ..GuestConfiguration::default()
            };
            let answer = Ok(Answer::Guest(facts.into()));
            seen.answers
                .insert(Question::Guest(Vmid(vmid)), StampedAnswer { asked: now(), answer });
        }
    }
    seen
}

/// A possible past: earlier observations, leases, frozen hosts, failures.
fn ledger(rng: &mut Rng, seen: &Observation) -> Ledger {
    let mut ledger = Ledger::default();
    let early = now().civil - Duration::from_secs(7200);
    let take = |ledger: &mut Ledger, minutes: u64, entry: Entry| {
        crate::detect::apply(ledger, early + Duration::from_secs(60 * minutes), &entry).unwrap();
    };

    for index in 1..4 {
        let host = host(index);
        match rng.u8(..10) {
            0 => take(&mut ledger, 1, Entry::Frozen { host, by: "eva".into() }),
            1 | 2 => {
                let pause = Entry::pause(&host, "eva", None, None);
                take(&mut ledger, 1, one_of(rng, &[lease(&host), pause]));
            }
            3 => take(
                &mut ledger,
                1,
                Entry::DrainRequested { host, by: "eva".into(), command: None },
            ),
            4 => take(&mut ledger, 1, Entry::TestWakeRequested { host, by: "eva".into() }),
            5 => take(
                &mut ledger,
                90,
                Entry::WakeFailed { host, attempts: rng.u32(1..7), no_sender: false },
            ),
            6 => {
                let booted = early;
                let how = BootCause::Woken;
                take(&mut ledger, 1, Entry::HostUp { host, booted, how, until: None });
            }
            _ => {}
        }
    }

    if rng.bool() {
        let votes = HOSTS.iter().map(|name| (HostName::from(*name), rng.u32(1..4))).collect();
        take(&mut ledger, 2, Entry::VotesSeen { version: 4, votes });
    }

    for turn in 0..rng.u64(..3) {
        let mut past = seen.clone();
        past.at = Moment {
            civil: early + Duration::from_secs(600 * (turn + 1)),
            monotonic: Duration::from_secs(600 * (turn + 1)),
        };
        past.answers.values_mut().for_each(|stamped| stamped.asked = past.at);
        for entry in notice(None, &ledger, &past).0 {
            crate::detect::apply(&mut ledger, past.at.civil, &entry).unwrap();
        }
    }
    ledger
}

fn of<'a>(
    plan: &'a Plan,
    wanted: impl Fn(&Request) -> bool + 'a,
) -> impl Iterator<Item = &'a Request> {
    plan.moves.iter().flat_map(|planned| &planned.requests).filter(move |request| wanted(request))
}

#[test]
fn every_plan_is_valid_and_explains_every_omission() {
    check_plans(0..200);
}

#[test]
#[ignore = "slow; tests/run unit runs it"]
fn every_plan_is_valid_on_many_more_seeds() {
    check_plans(200..4000);
}

fn check_plans(seeds: std::ops::Range<u64>) {
    for seed in seeds {
        let mut rng = Rng::with_seed(seed);
        let policy = policy(&mut rng);
        let seen = observation(&mut rng);
        let ledger = ledger(&mut rng, &seen);
        let plan = plan(&policy, &seen, &ledger, now());
        let story = || format!("seed {seed}\n{plan:#?}");

        let frozen = |request: &Request| {
            request.hosts().into_iter().any(|host| ledger.host(host).is_frozen())
        };
        assert_eq!(of(&plan, frozen).next(), None, "frozen; {}", story());

        for request in of(&plan, |_| true) {
            match request {
                Request::PowerOff { host } => {
                    assert_ne!(policy.hosts[host].tier, Tier::Low, "{}", story());
                    let used = seen.guests_on(host).any(|(_, g)| g.status.may_run() && !g.template);
                    assert!(!used, "{host} is in use; {}", story());
                    assert!(!plan.desired[host].wanted(), "{host} is wanted; {}", story());
                }
                Request::Wake { host, .. } => {
                    assert!(!seen.members().contains(host), "{host} is up; {}", story());
                }
                Request::Migrate { to, from, .. } => {
                    assert!(plan.desired[to].wanted(), "nothing needs {to}; {}", story());
                    assert_ne!(to, from, "{}", story());
                    assert!(seen.members().contains(to) && seen.members().contains(from));
                }
                Request::Hibernate { host, .. }
                | Request::ShutDownGuest { host, .. }
                | Request::ResumeGuest { host, .. }
                | Request::StartGuest { host, .. } => {
                    assert!(seen.members().contains(host), "{host} is off; {}", story());
                }
            }
        }

        // Without a trusted clock, no running guest is touched and no host powered off.
        if seen.clock != ClockState::Synchronised {
            let runs = |guest: Vmid| seen.guests[&guest].status == RunState::Running;
            for request in plan.moves.iter().flat_map(|planned| &planned.requests) {
                let stops = request.stops_guest() || matches!(request, Request::PowerOff { .. });
                assert!(!stops && !request.guest().is_some_and(runs), "{}", story());
            }
        }

        // Without complete data, hosts are only woken.
        if !seen.is_complete() {
            let beyond_packets = |request: &Request| !matches!(request, Request::Wake { .. });
            assert_eq!(of(&plan, beyond_packets).next(), None, "{}", story());
        }

        // Each difference between the desired and the actual state has a move or a block.
        for (host, desired) in
            plan.desired.iter().filter(|(_, desired)| desired.left_alone.is_none())
        {
            let moved = plan.moves.iter().any(|planned| planned.purpose.host() == host);
            let concerns_host = |on: &Option<HostName>| on.as_ref().is_none_or(|on| on == host);
            let is_blocked = plan.blocked.iter().any(|block| concerns_host(&block.host));
            let done = match plan.states[host] {
                // A drained host stays on until it is undrained.
                HostState::On
                | HostState::Waking(_)
                | HostState::ShuttingDown(_)
                | HostState::ShutByOthers => desired.wanted() || desired.drained.is_some(),
                HostState::Off | HostState::Lost => !desired.wanted(),
                HostState::Unknown => false,
            };
            assert!(done || moved || is_blocked, "{host} is not told; {}", story());
        }
    }
}

#[test]
fn equal_observations_give_equal_plans() {
    for seed in 0..200 {
        let drawn = || {
            let mut rng = Rng::with_seed(seed);
            let policy = policy(&mut rng);
            let seen = observation(&mut rng);
            let ledger = ledger(&mut rng, &seen);
            plan(&policy, &seen, &ledger, now())
        };
        assert_eq!(drawn(), drawn());
    }
}

/// Two drains of one turn are planned separately; the second must know the targets of the first.
#[test]
fn anti_affinity_holds_across_the_assignments_of_one_turn() {
    use super::placement::capacity::{Candidate, Placement, Reservations, place_all};
    use crate::facts::Blocker;

    let mut rng = Rng::with_seed(1);
    let mut policy = policy(&mut rng);
    let mut seen = observation(&mut rng);
    policy.guests.truncate(1);
    policy.guests[0].apart = Some("twins".into());
    policy.guests[0].prefer = vec![];
    for observed in seen.hosts.values_mut() {
        observed.memory = Some(Memory { total_bytes: 32 << 30, used_bytes: 1 << 30 });
    }
    seen.guests.clear();
    for (vmid, on) in [(Vmid(100), host(1)), (Vmid(101), host(2))] {
        let guest = ObservedGuest {
            tags: BTreeSet::from(["a".to_owned()]).into(),
            memory_bytes: Some(1 << 30),
            ..ObservedGuest::plain(GuestKind::Vm, on, RunState::Running)
        };
        seen.guests.insert(vmid, guest);
    }

    let ledger = Ledger::default();
    let before = PreviousTurn::default();
    let draft = super::new_draft(&policy, &seen, &ledger, now().civil, &before);
    let ctx = draft.context();
    let candidate = |vmid| Candidate::new(ctx.guest(vmid).unwrap(), vec![(host(0), 0)]);
    let mut reservations = Reservations::default();

    let first = place_all(&ctx, &mut reservations, &[candidate(Vmid(100))]);
    assert_eq!(first, Ok(vec![Placement::At(host(0))]));

    let second = place_all(&ctx, &mut reservations, &[candidate(Vmid(101))]).unwrap_err();
    assert!(
        matches!(&second[0].1, Blocker::Lasting(why) if why.sentence.contains("`apart: twins`"))
    );
}

/// Each report runs dozens of commands on its host.
#[test]
fn an_unavailable_report_is_not_requested_in_every_turn() {
    let policy = policy(&mut Rng::with_seed(1));
    let mut seen = Observation::blank(now());
    seen.quorate = Some(true);
    seen.config_version = Some(4);
    seen.seen_from = Some("h1".into());
    let report = Question::Evidence("h1".into());
    let asked = |seen: &Observation| {
        plan(&policy, seen, &Ledger::default(), now()).questions.contains(&report)
    };

    assert!(asked(&seen), "nothing is known of a QDevice yet");
    for (seconds, again) in [(0, false), (290, false), (310, true)] {
        let ago = Duration::from_secs(seconds);
        let then = Moment { civil: now().civil - ago, monotonic: now().monotonic - ago };
        let gap = Gap { what: "evidence of h1".into(), why: "corosync does not run".into() };
        let answer = Err(gap);
        seen.answers.insert(report.clone(), StampedAnswer { asked: then, answer });
        assert_eq!(asked(&seen), again, "after {seconds} s");
    }
}

/// `unseen` also stops the count of off time, and backdates the crash of a host.
#[test]
fn a_hidden_pool_does_not_count_as_a_cluster_that_is_not_seen() {
    let mut policy = policy(&mut Rng::with_seed(1));
    policy.guests[0].matches = Match { pool: Some("lab".into()), ..Match::default() };
    let seen = Observation {
        clock: ClockState::Vouched,
        quorate: Some(true),
        ..Observation::blank(now())
    };

    let code = super::plan_without_journal(&policy, &seen, super::may_act)
        .unwrap_err()
        .blocked()
        .map(|block| block.code.clone());
    assert_eq!(code, Some(spot_messages::BlockCode::PoolHidden));
}
