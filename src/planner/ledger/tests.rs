//! The fold of entries, and the changes noticed of hosts and guests.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::operation::{OperationEvent, Outcome};
use spot_model::request::{Migration, RequestResult};
use spot_model::{
    Answer, ClockState, ConfiguredVotes, GuestKind, LiveGuest, Moment, Observation, ObservedGuest,
    ObservedHost, ObservedTask, Question, Readiness, ReportedStatus, RunState, StampedAnswer,
    TaskKind, TaskStarter,
};

use super::*;
use crate::detect::apply;

const GUEST: Vmid = Vmid(202);

fn notice(ledger: &Ledger, seen: &Observation) -> Vec<Entry> {
    crate::detect::notice(None, ledger, seen).0
}

fn apply_all(ledger: &mut Ledger, at: Timestamp, entries: &[Entry]) {
    for entry in entries {
        apply(ledger, at, entry).unwrap();
    }
}

fn at(seconds: u64) -> Timestamp {
    Timestamp::UNIX_EPOCH + Duration::from_secs(1_000_000 + seconds)
}

fn host3() -> HostName {
    "host3".into()
}

fn after(entries: &[(u64, Entry)]) -> Ledger {
    let mut ledger = Ledger::default();
    for (seconds, entry) in entries {
        apply(&mut ledger, at(*seconds), entry).unwrap();
    }
    ledger
}

fn left(leaving: LeaveCause) -> Entry {
    Entry::HostLeft {
        host: host3(),
        leaving,
        config_version: None,
        seconds: None,
        began: None,
        gone: None,
    }
}

fn came() -> Entry {
    Entry::HostJoined { host: host3(), first_look: false, same_boot: false }
}

fn up(how: BootCause, until: Option<u64>) -> Entry {
    Entry::HostUp { host: host3(), booted: at(0), how, until: until.map(at) }
}

fn lease(by: &str, guest: Option<Vmid>, until: u64) -> Entry {
    Lease { by: by.into(), until: Some(at(until)), guest, ..Lease::default() }.granted(&host3())
}

fn ended(by: &str, guest: Option<Vmid>) -> Entry {
    Entry::LeaseEnded {
        host: host3(),
        why: String::new(),
        by: Some(by.into()),
        guest,
        ended_by: None,
        undone: false,
    }
}

/// host3 is up, its arrival is decided, and guest 202 runs there.
fn at_work() -> Vec<(u64, Entry)> {
    let back = Entry::GuestRunning {
        guest: GUEST,
        why: String::new(),
        by_others: false,
        host: Some(host3()),
    };
    vec![(0, came()), (1, up(BootCause::Woken, None)), (10, back)]
}

#[test]
fn leases_are_counted_by_holder_and_end_separately() {
    let held = |entries: &[(u64, Entry)]| {
        let ledger = after(entries);
        let mut held: Vec<(String, Option<u32>)> = ledger
            .host(&host3())
            .leases
            .iter()
            .map(|lease| (lease.by.clone(), lease.guest.map(|guest| guest.0)))
            .collect();
        held.sort();
        // The independent count of the safety check agrees.
        assert_eq!(ledger.claims.any_in_force(&host3(), at(50), &[]), !held.is_empty());
        held
    };

    let all = vec![
        (1, lease("anna", None, 100)),
        (2, lease("bert", None, 100)),
        (3, lease("anna", Some(GUEST), 100)),
        (4, up(BootCause::ByHand, Some(100))),
    ];
    let named = |by: &str, guest| (by.to_owned(), guest);
    let anna = named("anna", None);
    let bert = named("bert", None);
    let manual = named("by hand", None);
    let for_guest = named("anna", Some(202));

    assert_eq!(held(&all), [anna.clone(), for_guest.clone(), bert.clone(), manual.clone()]);

    let without = |entry: Entry| held(&[all.clone(), vec![(5, entry)]].concat());
    assert_eq!(without(ended("anna", None)), [for_guest.clone(), bert.clone(), manual.clone()]);
    assert_eq!(without(ended("anna", Some(GUEST))), [anna.clone(), bert.clone(), manual]);
    assert_eq!(without(ended("by hand", None)), [anna, for_guest, bert]);
    let why = String::new();
    assert_eq!(
        without(Entry::LeaseEnded {
            host: host3(),
            why,
            by: None,
            guest: None,
            ended_by: None,
            undone: false
        }),
        []
    );
}

#[test]
fn a_new_lease_never_shortens_an_earlier_one_of_the_same_holder() {
    let ledger = after(&[(1, lease("anna", None, 900)), (2, lease("anna", None, 100))]);
    let longest = ledger.host(&host3()).leases.iter().filter_map(|lease| lease.until).max();
    assert_eq!(longest, Some(at(900)));
    assert!(ledger.claims.any_in_force(&host3(), at(800), &[]));
}

#[test]
fn the_independent_count_keeps_leases_after_a_power_cut_and_drops_them_after_a_shutdown() {
    let stands = |then: &[(u64, Entry)]| {
        let begins = [(1, lease("anna", None, 9000)), (10, left(LeaveCause::ByOthers))];
        after(&[&begins, then].concat()).claims.any_in_force(&host3(), at(8000), &[])
    };

    let outage = Entry::PowerWasOut { from: at(9), until: at(60) };
    assert!(stands(&[(70, outage), (71, up(BootCause::PowerBack, None))]));

    let ended = ended("anna", None);
    assert!(!stands(&[(70, ended), (71, up(BootCause::ByHand, Some(900)))]));

    // Anna asks again, for a shorter time.
    assert!(!stands(&[(70, lease("anna", None, 900)), (71, up(BootCause::Woken, None))]));
}

#[test]
fn an_outage_ends_only_the_leases_of_hosts_that_came_up_with_it() {
    for (booted, stands) in [(100, true), (4_900, false)] {
        let how = BootCause::ByHand;
        let until = Some(at(9_000));
        let up = Entry::HostUp { host: host3(), booted: at(booted), how, until };
        let outage = Entry::PowerWasOut { from: at(4_000), until: at(5_000) };
        let ledger = after(&[(booted, came()), (booted + 1, up), (5_100, outage)]);

        assert_eq!(!ledger.host(&host3()).leases.is_empty(), stands, "{booted}");
        // The independent count of the safety check agrees.
        assert_eq!(ledger.claims.any_in_force(&host3(), at(6_000), &[]), stands, "{booted}");
    }
}

#[test]
fn only_guests_that_ran_when_their_host_stopped_are_started_again() {
    let stopped = |how| Entry::GuestStopped {
        guest: GUEST,
        kind: GuestKind::Vm,
        host: host3(),
        how,
        beside: BTreeSet::new(),
        not_moved: None,
        stays_off: false,
    };
    let off = Entry::GuestLeftAlone { guest: GUEST, why: String::new() };
    let table = [
        ("it runs", vec![], false),
        ("its host was powered off", vec![left(LeaveCause::BySpot)], true),
        ("its host vanished", vec![left(LeaveCause::Vanished)], true),
        ("its host was shut down by hand", vec![left(LeaveCause::ByOthers)], true),
        ("spot stopped it", vec![stopped(StopCause::ShutDown)], true),
        (
            "spot saved it, and the host went",
            vec![stopped(StopCause::Hibernated), left(LeaveCause::BySpot)],
            true,
        ),
        ("stopped manually", vec![off.clone()], false),
        ("stopped manually before its host left", vec![off, left(LeaveCause::BySpot)], false),
    ];

    for (what, entries, runs_again) in table {
        let later = entries.into_iter().map(|entry| (100, entry));
        let ledger = after(&at_work().into_iter().chain(later).collect::<Vec<_>>());
        assert_eq!(ledger.guests[&GUEST].should_run(), runs_again, "{what}");
    }
}

#[test]
fn shutdowns_around_an_outage_were_not_manual() {
    let is_manual = |seconds| {
        let out = Entry::PowerWasOut { from: at(1_000), until: at(5_000) };
        let ledger = after(&[
            (0, came()),
            (1, up(BootCause::Woken, None)),
            (seconds, left(LeaveCause::ByOthers)),
            (5_100, out),
        ]);
        ledger.host(&host3()).off.is_some_and(|off| off.is_manual())
    };

    assert_eq!([100, 900, 1_500, 1_700].map(is_manual), [true, false, false, true]);
}

#[test]
fn a_snapshot_is_read_back_unchanged() {
    let ledger = after(&[at_work(), vec![(20, lease("anna", Some(GUEST), 100))]].concat());
    let text = serde_json::to_string(&ledger).unwrap();
    assert_eq!(serde_json::from_str::<Ledger>(&text).unwrap(), ledger);
}

/// In production, a question is asked a moment after the observation began.
#[test]
fn votes_answered_in_the_same_turn_are_stored() {
    let moment = |millis| Moment {
        civil: at(0) + Duration::from_millis(millis),
        monotonic: Duration::from_millis(millis),
    };
    let mut seen = Observation::blank(moment(0));
    seen.quorate = Some(true);
    seen.config_version = Some(4);
    let file = ConfiguredVotes { hosts: [("host1".into(), 3)].into(), config_version: 4 };
    let answer = Ok(Answer::ConfiguredVotes(file));
    let asked = moment(7);
    seen.answers.insert(Question::ConfiguredVotes, StampedAnswer { asked, answer });

    let noticed = notice(&Ledger::default(), &seen);
    let votes = [("host1".into(), 3)].into();
    assert!(noticed.contains(&Entry::VotesSeen { version: 4, votes }), "{noticed:?}");

    // After a change of the file, that answer is outdated.
    seen.at = moment(60_000);
    seen.config_version = Some(5);
    let noticed = notice(&Ledger::default(), &seen);
    assert!(!noticed.iter().any(|entry| matches!(entry, Entry::VotesSeen { .. })), "{noticed:?}");
}

/// An observation in which host3 is absent.
fn absent(seconds: u64, quorate: bool) -> Observation {
    let monotonic = Duration::from_secs(seconds);
    let mut seen = Observation::blank(Moment { civil: at(seconds), monotonic });
    seen.quorate = Some(quorate);
    seen.config_version = Some(4);
    seen.clock = ClockState::Synchronised;
    let host = ObservedHost {
        reported: ReportedStatus::Offline,
        ..ObservedHost::plain("host3", Some(false))
    };
    seen.hosts.insert(host3(), host);
    seen
}

/// An observation in which host3 is a member and reports its own uptime.
fn present(seconds: u64, uptime_seconds: u64) -> Observation {
    let mut seen = absent(seconds, true);
    let host = seen.hosts.get_mut(&host3()).unwrap();
    host.member = Some(true);
    host.uptime_seconds = Some(uptime_seconds);

    let readiness = Readiness {
        api: true,
        quorate: true,
        uptime_seconds,
        storages_missing: vec![],
        startall_done: None,
        processor: None,
        memory: None,
    };
    let answer = Ok(Answer::Readiness(readiness));
    seen.answers.insert(Question::Readiness(host3()), StampedAnswer { asked: seen.at, answer });
    seen
}

fn leavings(entries: &[Entry]) -> Vec<LeaveCause> {
    entries
        .iter()
        .filter_map(|entry| {
            let Entry::HostLeft { leaving, .. } = entry else { return None };
            Some(*leaving)
        })
        .collect()
}

/// host3 is ready, and its power-off is in flight.
fn asked_to_stop(answer: RequestResult) -> Ledger {
    let request = Request::PowerOff { host: host3() };
    let events = [
        OperationEvent::Intended { request_id: 1, request, at: at(10), by_configured_votes: false },
        OperationEvent::Answered { request_id: 1, answer },
    ];

    let purpose = Move::PowerOff(host3());
    let mut entries = vec![(0, came()), (1, up(BootCause::Woken, None))];
    entries.push((2, Entry::HostReady { host: host3(), boot_seconds: None }));
    entries.push((10, Entry::Begun { id: 1, purpose, because: String::new() }));
    entries.extend(events.map(|event| (10, Entry::Progress { id: 1, event })));
    after(&entries)
}

#[test]
fn only_packets_and_unsent_requests_are_settled_while_the_cluster_cannot_be_seen() {
    let blind = Observation::blank(Moment { civil: at(900), monotonic: Duration::from_secs(900) });
    let stopping = asked_to_stop(RequestResult::Accepted { task: None });
    assert_eq!(notice(&stopping, &blind), []);

    // The answer was never stored, because the service stopped or its disk was full.
    let request = Request::Wake { host: host3(), targets: Vec::new(), step: None };
    let request_id = 1;
    let by_configured_votes = false;
    let event = OperationEvent::Intended { request_id, request, at: at(10), by_configured_votes };
    let begun = Entry::Begun { id: 1, purpose: Move::Wake(host3()), because: String::new() };
    let waking = after(&[(10, begun), (10, Entry::Progress { id: 1, event })]);
    let event = OperationEvent::Settled { request_id, outcome: Outcome::NeverBegan };
    let settled = [Entry::Progress { id: 1, event }];
    assert_eq!(notice(&waking, &blind), settled);

    let unsent = asked_to_stop(RequestResult::Undelivered { sentence: "no route".into() });
    assert_eq!(notice(&unsent, &blind), settled);
}

#[test]
fn without_quorum_no_orderly_shutdown_is_recorded() {
    let mut ledger = asked_to_stop(RequestResult::Accepted { task: None });

    let noticed = notice(&ledger, &absent(20, false));
    assert_eq!(leavings(&noticed), [LeaveCause::Vanished]);
    apply_all(&mut ledger, at(20), &noticed);
    // It may be up on the other side of a partition: the power-off stays in flight.
    assert_eq!(ledger.in_flight().count(), 1, "{noticed:?}");
    assert_eq!(ledger.host(&host3()).presence(), Presence::Lost);

    // The majority sees it gone: it went off as requested.
    let noticed = notice(&ledger, &absent(30, true));
    assert_eq!(leavings(&noticed), [LeaveCause::BySpot]);
    apply_all(&mut ledger, at(30), &noticed);
    assert_eq!(ledger.in_flight().count(), 0);
    assert_eq!(ledger.host(&host3()).presence(), Presence::Off);
    assert_eq!(notice(&ledger, &absent(40, true)), []);
}

/// The disk stalled, so the request was never sent; then the power failed.
#[test]
fn a_host_lost_before_its_power_off_was_sent_counts_as_lost() {
    let ledger =
        asked_to_stop(RequestResult::Undelivered { sentence: "the disk stood still".into() });
    assert_eq!(leavings(&notice(&ledger, &absent(20, true))), [LeaveCause::Vanished]);
}

fn task(
    starter: TaskStarter,
    kind: TaskKind,
    guest: Option<Vmid>,
    started: u64,
    ended: Option<u64>,
) -> ObservedTask {
    ObservedTask {
        upid: format!("UPID:host3:{starter:?}:{kind:?}:{started}"),
        host: host3(),
        starter,
        kind,
        guest,
        ha: false,
        label: String::new(),
        started: at(started),
        exit_status: ended.map(|_| "OK".into()),
        ended_at: ended.map(at),
    }
}

#[test]
fn a_manual_shutdown_is_recognised_by_the_hosts_tasks() {
    let ledger = after(&at_work());
    for (starter, kind, expected) in [
        (TaskStarter::System, TaskKind::StopAll, LeaveCause::ByOthers),
        (TaskStarter::Person, TaskKind::Other, LeaveCause::Vanished),
    ] {
        let mut seen = absent(1_020, true);
        seen.tasks.push(task(starter, kind, None, 1_015, None));
        assert_eq!(leavings(&notice(&ledger, &seen)), [expected], "{kind:?}");
    }
}

/// What happens to a guest that stopped while its host is on, depending on who stopped it.
#[test]
fn a_guest_that_was_stopped_manually_stays_off() {
    let table = [
        ("from inside, or it died", vec![], false),
        (
            "a person",
            vec![task(TaskStarter::Person, TaskKind::Stop, Some(GUEST), 595, Some(598))],
            false,
        ),
        (
            "a program",
            vec![task(TaskStarter::Program, TaskKind::Stop, Some(GUEST), 595, Some(598))],
            false,
        ),
        (
            "its host, which shuts down",
            vec![task(TaskStarter::System, TaskKind::StopAll, None, 590, None)],
            true,
        ),
    ];

    for (who, tasks, runs_again) in table {
        let mut ledger = after(&at_work());
        let mut seen = present(600, 600);
        *seen.tasks = tasks;
        seen.guests.insert(GUEST, vm(RunState::Stopped));

        let noticed = notice(&ledger, &seen);
        apply_all(&mut ledger, at(600), &noticed);

        assert!(ledger.guests[&GUEST].runs().is_none(), "{who}: {noticed:?}");
        assert_eq!(ledger.guests[&GUEST].should_run(), runs_again, "{who}: {noticed:?}");
    }
}

/// Its stop counts only if it was not started again before the host was lost.
#[test]
fn a_guest_that_was_restarted_before_its_host_was_lost_runs_again() {
    for (restarted, runs_again) in [(false, false), (true, true)] {
        let mut ledger = after(&at_work());
        let mut seen = absent(1_020, true);
        seen.tasks.push(task(TaskStarter::Person, TaskKind::Stop, Some(GUEST), 900, Some(903)));
        if restarted {
            seen.tasks.push(task(
                TaskStarter::Person,
                TaskKind::Start,
                Some(GUEST),
                906,
                Some(908),
            ));
        }

        let noticed = notice(&ledger, &seen);
        apply_all(&mut ledger, at(1_020), &noticed);

        assert_eq!(ledger.guests[&GUEST].should_run(), runs_again, "{restarted}: {noticed:?}");
    }
}

/// Its owner still works there.
#[test]
fn a_guest_that_is_started_again_right_after_its_shutdown_was_started_manually() {
    let host = host3();
    let request = Request::ShutDownGuest {
        guest: GUEST,
        kind: GuestKind::Vm,
        host: host.clone(),
        timeout_seconds: 60,
    };
    let ours = task(TaskStarter::Us, TaskKind::Stop, Some(GUEST), 500, Some(515));
    let answer = RequestResult::Accepted { task: Some(ours.upid.clone()) };
    let events = [
        OperationEvent::Intended {
            request_id: 1,
            request,
            at: at(500),
            by_configured_votes: false,
        },
        OperationEvent::Answered { request_id: 1, answer },
    ];

    let mut entries = at_work();
    let because = String::new();
    entries.push((500, Entry::Begun { id: 1, purpose: Move::Drain(host), because }));
    entries.extend(events.map(|event| (500, Entry::Progress { id: 1, event })));

    let mut seen = present(520, 520);
    *seen.tasks =
        vec![ours, task(TaskStarter::Person, TaskKind::Start, Some(GUEST), 516, Some(518))];
    let guest = ObservedGuest { uptime_seconds: Some(3), ..vm(RunState::Running) };
    seen.guests.insert(GUEST, guest);

    // The first observation concludes that it stopped, the second that it was started.
    let mut ledger = after(&entries);
    let noticed = notice(&ledger, &seen);
    apply_all(&mut ledger, at(520), &noticed);
    let noticed = notice(&ledger, &seen);

    let back = |entry: &Entry| matches!(entry, Entry::GuestRunning { by_others: true, .. });
    assert!(noticed.iter().any(back), "{noticed:?}");
}

#[test]
fn a_request_without_an_answer_claims_no_later_task_of_its_guest() {
    let request = Request::StartGuest { guest: GUEST, kind: GuestKind::Vm, host: host3() };
    let answer = RequestResult::Ambiguous { sentence: "no response within 10 s".into() };
    let events = [
        (
            20,
            OperationEvent::Intended {
                request_id: 1,
                request,
                at: at(20),
                by_configured_votes: false,
            },
        ),
        (30, OperationEvent::Answered { request_id: 1, answer }),
        (40, OperationEvent::Settled { request_id: 1, outcome: Outcome::Effective }),
    ];

    let purpose = Move::Place(GUEST, host3());
    let mut entries = vec![(20, Entry::Begun { id: 1, purpose, because: String::new() })];
    entries.extend(events.map(|(at, event)| (at, Entry::Progress { id: 1, event })));
    let ledger = after(&entries);

    let ours = |kind, started| {
        let task = task(TaskStarter::Program, kind, Some(GUEST), started, Some(started + 3));
        ledger.tasks.may_be_ours(&task)
    };
    assert!(ours(TaskKind::Start, 21));
    assert!(!ours(TaskKind::Stop, 200));
}

fn vm(status: RunState) -> ObservedGuest {
    ObservedGuest {
        name: Some("desktop".into()),
        memory_bytes: Some(4 << 30),
        ..ObservedGuest::plain(GuestKind::Vm, host3(), status)
    }
}

/// The live migration of a VM from host1 to host3 was requested at 100 s and failed at 150 s. Now
/// PVE shows the VM on `host`, stopped.
fn failed_migration(
    now: u64,
    host: &str,
    lock: Option<&str>,
    more: Vec<(u64, Entry)>,
) -> (Ledger, Observation) {
    let runs = Entry::GuestRunning {
        guest: GUEST,
        why: String::new(),
        by_others: false,
        host: Some("host1".into()),
    };
    let request = Request::Migrate {
        guest: GUEST,
        kind: GuestKind::Vm,
        from: "host1".into(),
        to: host3(),
        how: Migration::Live,
        local_disks: false,
        bandwidth: None,
        timeout_seconds: None,
    };

    let mut migration = task(TaskStarter::Us, TaskKind::Migrate, Some(GUEST), 100, Some(150));
    migration.host = "host1".into();
    migration.exit_status = Some("migration aborted".into());
    let answer = RequestResult::Accepted { task: Some(migration.upid.clone()) };
    let events = [
        OperationEvent::Intended {
            request_id: 1,
            request,
            at: at(100),
            by_configured_votes: false,
        },
        OperationEvent::Answered { request_id: 1, answer },
    ];

    let purpose = Move::Place(GUEST, host3());
    let mut entries = vec![(0, came()), (1, up(BootCause::Woken, None)), (10, runs)];
    entries.push((100, Entry::Begun { id: 1, purpose, because: String::new() }));
    entries.extend(events.map(|event| (100, Entry::Progress { id: 1, event })));
    entries.extend(more);

    let mut seen = present(now, now);
    seen.tasks.push(migration);
    let lock = lock.map(str::to_owned);
    let guest = ObservedGuest { host: host.into(), lock: lock.clone(), ..vm(RunState::Stopped) };
    let kind = guest.kind;
    let status = guest.status.clone();
    let live = LiveGuest { kind, status, memory_bytes: None, lock, template: false };
    let answer = Ok(Answer::LiveGuests([(GUEST, live)].into()));
    seen.answers
        .insert(Question::LiveGuests(host.into()), StampedAnswer { asked: seen.at, answer });
    seen.guests.insert(GUEST, guest);
    (after(&entries), seen)
}

/// A host that loses its power while a VM arrives has not killed it.
#[test]
fn a_death_on_arrival_counts_against_a_host_that_stayed_up() {
    let cut = vec![(110, left(LeaveCause::Vanished)), (200, came())];
    for (more, barred_until) in [(vec![], Some(at(300 + 3600))), (cut, None)] {
        let (mut ledger, seen) = failed_migration(300, "host3", None, more);
        let noticed = notice(&ledger, &seen);
        apply_all(&mut ledger, at(300), &noticed);

        assert!(ledger.guest(GUEST).should_run(), "{noticed:?}");
        let died = ledger.host(&host3()).failure(AttemptKind::Arrival);
        assert_eq!(died.map(|died| died.until(AttemptKind::Arrival)), barred_until, "{noticed:?}");
    }
}

/// Its own host still shows the lock a few seconds after the task has ended.
#[test]
fn a_migration_that_leaves_its_lock_behind_is_settled_with_its_task() {
    for (now, settled) in [(152, false), (160, true)] {
        let (mut ledger, seen) = failed_migration(now, "host1", Some("migrate"), vec![]);
        let noticed = notice(&ledger, &seen);
        apply_all(&mut ledger, at(now), &noticed);
        assert_eq!(ledger.in_flight().count() == 0, settled, "{now}: {noticed:?}");
    }
}

#[test]
fn a_correction_of_the_clock_also_moves_a_drain_that_waits_behind_a_freeze() {
    let by = "anna".to_owned();
    let correction = ClockCorrection { since: at(0), by: jiff::SignedDuration::from_hours(-1) };
    let ledger = after(&[
        (3700, Entry::DrainRequested { host: host3(), by: by.clone(), command: None }),
        (3710, Entry::Frozen { host: host3(), by }),
        (120, Entry::ClockCorrected { correction }),
    ]);

    assert_eq!(ledger.host(&host3()).drained().map(|drain| drain.since), Some(at(100)));
}
