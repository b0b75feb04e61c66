//! Each inhibitor once: what it reports, what releases it, that its own switch disables it, and
//! that it applies when it cannot be read.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::{
    BackupJob, BackupSelection, GuestConfiguration, GuestKind, HaStatus, Moment, Observation,
    ObservedCeph, ObservedGuest, ObservedHost, ObservedReplication, ObservedTask, Replications,
    RunState, StampedAnswer, StorageConfig, TaskKind, TaskStarter, Vmid,
};
use spot_policy::Policy;
use spot_policy::text::{PolicyFile, read};

use super::DrainPhase::{Finished, Pending};
use super::answers::{Subject, judge_answer};
use super::*;
use crate::ledger::{Entry, Ledger};
use crate::plan::PreviousTurn;

fn now() -> Moment {
    let civil = "2026-11-23T20:00:00Z".parse().unwrap();
    Moment { civil, monotonic: Duration::from_secs(100_000) }
}

/// host2 provides services to others if `more` says so.
fn policy(more: &str) -> Policy {
    let text = format!(
        "timezone: UTC\nhosts:\n  host1: {{ tier: low }}\n  \
         host2: {{ tier: medium, mac: 'a8:a1:59:00:00:02'{more} }}\n"
    );
    read(&[PolicyFile { name: "home.yaml".into(), text }]).policy.unwrap()
}

fn guest(host: &str) -> ObservedGuest {
    ObservedGuest::plain(GuestKind::Vm, host.into(), RunState::Running)
}

fn answer(seen: &mut Observation, question: Question, answer: Answer) {
    seen.answers.insert(question, StampedAnswer { asked: now(), answer: Ok(answer) });
}

/// Guest 101 runs on host1 and 201 on host2; no inhibitor applies.
fn quiet() -> Observation {
    let mut seen = Observation::blank(now());
    seen.quorate = Some(true);
    for host in ["host1", "host2"] {
        let observed = ObservedHost::plain(host, Some(true));
        seen.hosts.insert(host.into(), observed);
    }
    *seen.guests = [(Vmid(101), guest("host1")), (Vmid(201), guest("host2"))].into();

    seen.storages.push(spot_model::ObservedStorage {
        host: "host1".into(),
        name: "media".into(),
        kind: Some("nfs".into()),
        shared: true,
        content: spot_model::StorageContent::ANY,
        available: true,
        free_bytes: None,
    });

    for vmid in [Vmid(101), Vmid(201)] {
        answer(
            &mut seen,
            Question::Guest(vmid),
            Answer::Guest(GuestConfiguration::default().into()),
        );
    }
    let check = Question::Check { host: "host2".into(), check: "games".into() };
    answer(&mut seen, check, Answer::Check(false));
    answer(&mut seen, Question::BackupJobs, Answer::BackupJobs(vec![]));
    answer(&mut seen, Question::Replications, Answer::Replications(Replications::default()));
    answer(&mut seen, Question::Ceph("host2".into()), Answer::Ceph(Box::default()));
    let no_pools = spot_model::upkeep::ObservedPools::Listed(BTreeMap::new());
    answer(&mut seen, Question::Pools("host2".into()), Answer::Pools(no_pools));
    answer(
        &mut seen,
        Question::HostTraffic("host2".into()),
        Answer::HostTraffic(Default::default()),
    );
    answer(&mut seen, Question::HaStatus, Answer::HaStatus(Box::default()));
    answer(&mut seen, Question::Storages, Answer::Storages(BTreeMap::new()));
    seen
}

fn task(host: &str, kind: &str, id: &str) -> ObservedTask {
    ObservedTask {
        upid: format!("UPID:{host}:{kind}"),
        host: host.into(),
        starter: TaskStarter::Person,
        kind: if kind == "vzdump" { TaskKind::Backup } else { TaskKind::Other },
        guest: id.parse().ok().map(Vmid),
        ha: false,
        label: format!("{kind} of eva@pve"),
        started: now().civil,
        exit_status: None,
        ended_at: None,
    }
}

fn due(guest: u32, storage: &str) -> Answer {
    Answer::BackupJobs(vec![BackupJob {
        repeats: false,
        has_script: false,
        stops_guests: false,
        inherits_mode: false,
        inherits_storage: false,
        fleecing: None,
        id: "nightly".into(),
        storage: Some(storage.into()),
        schedule: "20:20".into(),
        node: None,
        enabled: true,
        next_run: Some(now().civil + Duration::from_secs(1200)),
        whose: BackupSelection::Only([Vmid(guest)].into()),
    }])
}

/// The codes of what keeps host2 on; empty if nothing does, `None` while answers are missing.
fn inhibitor_codes(more: &str, seen: &Observation, phase: DrainPhase) -> Option<Vec<String>> {
    let policy = policy(more);
    let ledger = Ledger::default();
    let before = PreviousTurn::default();
    let draft = crate::plan::new_draft(&policy, seen, &ledger, now().civil, &before);
    let ctx = draft.context();
    let host = "host2".into();
    let settings = policy.host(&host).unwrap();

    let objections = inhibitors(&ctx, &host, settings, phase);
    let blocked: Vec<_> = objections.iter().filter_map(Blocker::blocked).collect();
    assert!(blocked.iter().all(|block| !block.remedy.is_empty()), "{blocked:?}");
    let codes = blocked.iter().map(|block| block.code.to_string()).collect();
    (objections.is_empty() || !blocked.is_empty()).then_some(codes)
}

const SERVES: &str = ", serves: [{ storage: media, busy_when: guests }]";
const BACKS_UP: &str = ", serves: [{ storage: pbs, busy_when: backups }]";

/// What keeps host2 on, with the key that switches it off, if there is one.
fn cases() -> Vec<(&'static str, &'static str, Observation, DrainPhase)> {
    let with = |change: &dyn Fn(&mut Observation)| {
        let mut seen = quiet();
        change(&mut seen);
        seen
    };
    let ha = |change: &dyn Fn(&mut HaStatus)| {
        let mut status = HaStatus::default();
        change(&mut status);
        with(&|seen| {
            answer(seen, Question::HaStatus, Answer::HaStatus(Box::new(status.clone())));
        })
    };
    let ceph = |needed: Option<&str>| {
        let needed = needed.map(|words| ("osd.2".to_owned(), words.to_owned()));
        let ceph =
            ObservedCeph { daemons: vec!["osd.2".into()], needed, ..ObservedCeph::default() };
        with(&|seen| {
            answer(seen, Question::Ceph("host2".into()), Answer::Ceph(ceph.clone().into()))
        })
    };

    let replicated = Answer::Replications(Replications {
        jobs: vec![ObservedReplication {
            last_run: None,
            guest: Vmid(101),
            from: "host1".into(),
            to: "host2".into(),
            running: true,
            disabled: false,
            error: None,
        }],
        ..Replications::default()
    });
    let uses = spot_model::GuestConfiguration {
        storages: ["media".to_owned()].into(),
        attached: ["media".to_owned()].into(),
        ..Default::default()
    };

    vec![
        ("backups", "", with(&|seen| seen.tasks.push(task("host2", "vzdump", "201"))), Pending),
        ("backups", "", with(&|seen| answer(seen, Question::BackupJobs, due(201, "pbs"))), Pending),
        (
            "replication",
            "",
            with(&|seen| answer(seen, Question::Replications, replicated.clone())),
            Pending,
        ),
        ("tasks", "", with(&|seen| seen.tasks.push(task("host2", "imgcopy", ""))), Pending),
        (
            "locks",
            "",
            with(&|seen| {
                seen.guests.get_mut(&Vmid(201)).unwrap().lock = Some("snapshot".into());
            }),
            Pending,
        ),
        (
            "stay_tag",
            "",
            with(&|seen| {
                seen.guests.get_mut(&Vmid(201)).unwrap().tags =
                    BTreeSet::from([STAY_TAG.to_owned()]).into();
            }),
            Pending,
        ),
        ("ceph", "", ceph(Some("1 PG would go inactive")), Pending),
        ("ceph", "", ceph(None), Pending),
        (
            "ha",
            "",
            ha(&|status| {
                let service = ("host2".into(), "started".to_owned());
                status.services.insert("ct:300".into(), service);
            }),
            Finished,
        ),
        (
            "ha",
            "",
            ha(&|status| {
                status.agents.insert("host2".into(), "active".into());
            }),
            Finished,
        ),
        (
            "ha",
            "",
            with(&|seen| {
                seen.in_maintenance.insert("host2".into());
            }),
            Pending,
        ),
        (
            "",
            SERVES,
            with(&|seen| {
                answer(seen, Question::Guest(Vmid(101)), Answer::Guest(uses.clone().into()));
            }),
            Finished,
        ),
        ("", BACKS_UP, with(&|seen| seen.tasks.push(task("host1", "vzdump", ""))), Finished),
        ("", BACKS_UP, with(&|seen| answer(seen, Question::BackupJobs, due(101, "pbs"))), Finished),
        ("", ", serves: [{ qnetd: true }]", quiet(), Finished),
        (
            "",
            ", busy_while: [games]",
            with(&|seen| {
                let check = Question::Check { host: "host2".into(), check: "games".into() };
                answer(seen, check, Answer::Check(true));
            }),
            Finished,
        ),
    ]
}

#[test]
fn every_inhibitor_has_its_own_code() {
    let codes: Vec<String> = cases()
        .into_iter()
        .map(|(_, more, seen, phase)| inhibitor_codes(more, &seen, phase))
        .map(|codes| codes.expect("it is known").remove(0))
        .collect();

    let expected = [
        "backup_running",
        "backup_soon",
        "replication_running",
        "task_running",
        "guest_locked",
        "spot_stay",
        "ceph",
        "ceph",
        "ha",
        "ha",
        "maintenance",
        "serves_guests",
        "serves_backups",
        "serves_backups",
        "serves_qnetd",
        "busy_while",
    ];
    assert_eq!(codes, expected);
}

#[test]
fn a_machine_stays_on_until_it_has_a_way_to_shut_down() {
    for (stoppable, expected) in [(false, Some("no_off")), (true, None)] {
        let (policy, ledger, before) = (policy(""), Ledger::default(), PreviousTurn::default());
        let host = "host2".into();
        let mut seen = quiet();
        let machine = spot_model::MachineInfo {
            address: "nas".into(),
            lists_tasks: true,
            stoppable,
            denied: Default::default(),
        };
        seen.machines.insert("host2".into(), machine);

        let draft = crate::plan::new_draft(&policy, &seen, &ledger, now().civil, &before);
        let ctx = draft.context();
        let desired = ctx.desired_state(&host).unwrap();
        let objection = crate::plan::constraints::machines::may_go_off(&ctx, &host, desired).err();
        let block = objection.as_ref().and_then(Blocker::blocked);
        assert_eq!(block.map(|block| block.code.as_str()), expected);
    }
}

#[test]
fn each_inhibitor_is_disabled_only_by_its_own_key() {
    for (key, more, seen, phase) in cases() {
        for (name, _) in Inhibitor::ALL {
            let off = format!("{more}, inhibit: {{ {name}: false }}");
            let is_inhibited = inhibitor_codes(&off, &seen, phase) != Some(vec![]);
            assert_eq!(
                is_inhibited,
                *name != key,
                "{name}: {:?}",
                inhibitor_codes(&off, &seen, phase)
            );
        }
    }
}

#[test]
fn work_on_other_hosts_blocks_no_power_off() {
    assert_eq!(inhibitor_codes("", &quiet(), Pending), Some(vec![]));

    let mut seen = quiet();
    answer(&mut seen, Question::BackupJobs, due(101, "pbs"));
    assert_eq!(inhibitor_codes("", &seen, Pending), Some(vec![]), "a backup of a guest on host1");

    seen.tasks.push(task("host1", "imgcopy", ""));
    assert_eq!(inhibitor_codes("", &seen, Pending), Some(vec![]), "a task on host1");
}

/// While an old answer is being renewed, a block that was reported neither ends nor begins anew.
#[test]
fn a_reported_block_stands_until_the_new_answer() {
    let mut seen = quiet();
    let config = StorageConfig::plain("nfs");
    answer(&mut seen, Question::Storages, Answer::Storages([("media".to_owned(), config)].into()));
    let policy = policy(SERVES);
    let before = PreviousTurn::default();
    let later = Moment { monotonic: now().monotonic + Duration::from_secs(540), ..now() };
    seen.turn_began = later;

    let code = "storage_mounted";
    let reported = Entry::Blocked {
        code: code.into(),
        host: Some("host2".into()),
        guest: None,
        sentence: "it is mounted".into(),
        for_seconds: None,
    };

    let mut ledger = Ledger::default();
    for expected in [false, true] {
        {
            let draft = crate::plan::new_draft(&policy, &seen, &ledger, now().civil, &before);
            let ctx = draft.context();
            let host = &"host2".into();
            let subject = Subject { host, what: "the storages", code: code.into() };
            let verdict = judge_answer(&ctx, Question::Storages, &subject, |_| {
                crate::blocked!("storage_mounted", host, storage = "media", by = "host1").lasting()
            });
            assert_eq!(
                matches!(verdict, Err(Blocker::Lasting(block)) if block.code.as_str() == code),
                expected
            );
            assert!(ctx.take_questions().contains(&Question::Storages));
        }
        crate::detect::apply(&mut ledger, now().civil, &reported).unwrap();
    }
}

#[test]
fn unreadable_data_counts_as_active() {
    let serves = format!("{SERVES}, busy_while: [games]");
    let questions: Vec<Question> = quiet().answers.keys().cloned().collect();
    let mut unread = Vec::new();
    for question in questions.iter().filter(|question| **question != Question::Guest(Vmid(201))) {
        let mut seen = quiet();
        let gap = spot_model::Gap { what: "it".into(), why: "no response".into() };
        seen.answers.insert(question.clone(), StampedAnswer { asked: now(), answer: Err(gap) });
        let codes = inhibitor_codes(&serves, &seen, Pending);
        assert_eq!(
            codes.as_ref().map(|codes| !codes.is_empty()),
            Some(true),
            "{question:?}: {codes:?}"
        );
        unread.push(codes);

        seen.answers.remove(question);
        assert_eq!(inhibitor_codes(&serves, &seen, Pending), None, "{question:?}");
    }

    assert_eq!(unread.len(), 9);
}

#[test]
fn a_failed_reading_of_the_history_does_not_end_known_traffic() {
    let host = HostName::from("host2");
    let policy = policy("");
    let mut ledger = Ledger::default();
    let record = ledger.hosts.entry(host.clone()).or_default();
    record.member = true;
    record.sends_since = Some(now().civil);

    let quiet_minute = |back| spot_model::TrafficMinute {
        until: now().civil - Duration::from_mins(back),
        bytes_per_second: 0,
    };
    let minutes = (0..10).rev().map(quiet_minute).collect();
    let no_traffic = Answer::HostTraffic(spot_model::HostTraffic { minutes, ..Default::default() });
    let gap = spot_model::Gap { what: "it".into(), why: "no response".into() };

    for (answer, ends) in [(Ok(no_traffic), true), (Err(gap), false)] {
        let mut seen = quiet();
        let read = StampedAnswer { asked: now(), answer };
        seen.answers.insert(Question::HostTraffic(host.clone()), read);

        let facts = crate::facts::Facts::new(&policy, &seen, &ledger, now().civil);
        assert_eq!(!crate::facts::hosts::traffic::changed(&facts).is_empty(), ends);
    }
}

#[test]
fn the_absence_of_ceph_and_zfs_is_read_again_before_it_expires() {
    let host = HostName::from("host2");
    let policy = policy("");
    let ledger = Ledger::default();
    let before = PreviousTurn::default();

    for question in [Question::Ceph(host.clone()), Question::Pools(host.clone())] {
        for (minutes, is_asked, is_valid) in [(8, false, true), (10, true, true), (12, true, false)]
        {
            let mut seen = quiet();
            seen.answers.get_mut(&question).unwrap().asked.monotonic -=
                Duration::from_mins(minutes);
            let draft = crate::plan::new_draft(&policy, &seen, &ledger, now().civil, &before);
            let ctx = draft.context();

            let blockers = inhibitors(&ctx, &host, policy.host(&host).unwrap(), Pending);

            assert_eq!(blockers.is_empty(), is_valid, "{question:?} after {minutes} min");
            assert_eq!(ctx.take_questions().contains(&question), is_asked, "{minutes} min");
        }
    }
}

#[test]
fn a_reboot_does_not_count_on_a_hook_to_set_noout() {
    let hooked = ", before_off: [noout]";
    let host = HostName::from("host2");
    let policy = policy(hooked);
    let ledger = Ledger::default();
    let mut seen = quiet();

    for noout in [false, true] {
        let ceph = ObservedCeph { daemons: vec!["osd.2".into()], noout, ..ObservedCeph::default() };
        answer(&mut seen, Question::Ceph(host.clone()), Answer::Ceph(ceph.into()));
        assert_eq!(inhibitor_codes(hooked, &seen, Finished), Some(vec![]));
        let (work, _) = crate::plan::work_against_reboot(&policy, &seen, &ledger, now(), &host);
        assert_eq!(work.is_none(), noout);
    }
}

#[test]
fn a_reboot_waits_for_a_resilver_even_after_spot_down() {
    use spot_model::upkeep::{ObservedPools, PoolScan, ScanKind, ZfsPool};

    let host = HostName::from("host2");
    let mut ledger = Ledger::default();
    let mut seen = quiet();
    let down = Entry::pause(&host, "anna", None, None);
    crate::detect::apply(&mut ledger, now().civil, &down).unwrap();

    let scan = PoolScan::Running { kind: ScanKind::Resilver, since: Some(now().civil) };
    let pools = [("tank".to_owned(), ZfsPool { healthy: false, suspended: false, scan })].into();
    answer(&mut seen, Question::Pools(host.clone()), Answer::Pools(ObservedPools::Listed(pools)));

    let policy = policy("");
    let before = PreviousTurn::default();
    let draft = crate::plan::new_draft(&policy, &seen, &ledger, now().civil, &before);
    let ctx = draft.context();

    assert!(inhibitors(&ctx, &host, policy.host(&host).unwrap(), Finished).is_empty());
    assert_eq!(against_reboot(&ctx, &host).unwrap().blocked().unwrap().code, BlockCode::ZfsScan);
}
