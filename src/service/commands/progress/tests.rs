//! The progress of each kind of command, on a ledger and a plan that are made by hand.

use spot_messages::BlockCode;
use spot_model::operation::OperationEvent;
use spot_model::request::{Migration, Request};
use spot_model::{Answer, GuestKind, Moment, ObservedHost, RunState, StampedAnswer};
use spot_planner::facts::blocked;
use spot_planner::facts::priority::pause::ActivePause;
use spot_planner::ledger::{AttemptKind, BlockKey, Failure, Lease, LeaveCause, QDevice};
use spot_planner::plan::{HostState, PowerOffStage, WakeStage};

use super::*;

/// A cluster with host3, for which anna gave a command at second 0.
struct Home {
    progress: ProgressTracker,
    plan: Plan,
    ledger: Ledger,
    seen: Observation,
    entries: Vec<StoredEntry>,
}

fn at(seconds: i64) -> Timestamp {
    Timestamp::from_second(1_800_000_000 + seconds).unwrap()
}

fn host3() -> HostName {
    "host3".into()
}

fn lease(by: &str, since: i64) -> Reason {
    let source = ReasonSource::Lease { by: by.into() };
    let reason = Reason::new(source, ("lease_awake", format!("lease of {by}")), at(since));
    Reason { guests: GuestScope::All, ..reason }
}

fn down() -> Entry {
    Entry::pause(&host3(), "anna", None, None)
}

impl Home {
    fn new(entries: &[Entry]) -> Home {
        let now = Moment { civil: at(0), monotonic: Duration::ZERO };
        let mut seen = Observation::blank(now);
        seen.hosts.insert(host3(), ObservedHost::plain("host3", Some(true)));
        for question in confirmations(&host3(), &seen) {
            let answer = Ok(Answer::LiveGuests(BTreeMap::new()));
            seen.answers.insert(question, StampedAnswer { asked: now, answer });
        }

        let progress = ProgressTracker::default();
        let ledger = Ledger::default();
        let mut home = Home { progress, plan: Plan::default(), ledger, seen, entries: vec![] };
        home.plan.desired.insert(host3(), DesiredState::default());
        home.happened(0, entries);
        home
    }

    /// Of the same home with a pause by anna.
    fn paused() -> Home {
        let mut home = Home::new(&[down()]);
        home.desired().pauses = vec![ActivePause {
            by: PausedBy::Command("anna".into()),
            rank: spot_planner::facts::priority::order::Rank::Down,
            since: Timestamp::UNIX_EPOCH,
            until: None,
        }];
        home
    }

    fn desired(&mut self) -> &mut DesiredState {
        self.plan.desired.get_mut(&host3()).unwrap()
    }

    fn happened(&mut self, seconds: i64, entries: &[Entry]) {
        for entry in entries {
            spot_planner::detect::apply(&mut self.ledger, at(seconds), entry).unwrap();
            self.entries.push(StoredEntry {
                seq: 1,
                at: at(seconds),
                monotonic: Duration::ZERO,
                cluster: "home".into(),
                term: 1,
                kind: String::new(),
                host: None,
                guest: None,
                entry: entry.clone(),
            });
        }
    }

    fn judge(&mut self, seconds: i64, state: HostState) -> Vec<CommandView> {
        self.plan.states.insert(host3(), state);
        let Home { progress, plan, ledger, seen, entries } = self;
        let entries = std::mem::take(entries);
        let now = at(seconds);
        seen.at.civil = now;
        progress
            .update(&TurnSnapshot {
                published: None,
                policy: None,
                plan,
                ledger,
                seen,
                hosts: &[],
                entries: &entries,
                now,
            })
            .unwrap()
    }

    fn annas_command(&mut self, seconds: i64, state: HostState) -> CommandView {
        self.judge(seconds, state)
            .into_iter()
            .find(|command| command.by.as_deref() == Some("anna"))
            .expect("anna's command")
    }
}

#[test]
fn the_last_step_of_a_drain_announces_no_power_off() {
    let mut home =
        Home::new(&[Entry::DrainRequested { host: host3(), by: "anna".into(), command: None }]);
    let drain = home.annas_command(0, HostState::On);
    let Home { plan, ledger, seen, .. } = &home;
    let turn = TurnSnapshot {
        published: None,
        policy: None,
        plan,
        ledger,
        seen,
        hosts: &[],
        entries: &[],
        now: at(0),
    };

    let step = turn.step(&drain, &mut at(0)).applied_to(drain, at(0)).sentence;
    assert!(step.starts_with("spot checks that no guest is left on host3"), "{step}");
}

#[test]
fn a_drain_is_not_refused_for_its_votes_before_the_service_has_counted_them() {
    let mut home =
        Home::new(&[Entry::DrainRequested { host: host3(), by: "anna".into(), command: None }]);
    let short = blocked!("votes_short", hosts = "host3", remaining = 1, needed = 2);
    home.plan.add_refusals(vec![short.host(&host3())]);
    assert_eq!(home.annas_command(5, HostState::On).state, CommandState::UnderWay);

    home.ledger.device = Some(QDevice { version: 1, votes: 0, is_voting: false });
    assert_eq!(home.annas_command(10, HostState::On).state, CommandState::Refused);
}

#[test]
fn up_is_done_a_moment_after_nothing_is_in_progress_any_more() {
    let mut home = Home::new(&[]);
    home.desired().reasons = vec![lease("anna", 0)];
    let wake = Entry::Begun { id: 1, purpose: Move::Wake(host3()), because: String::new() };
    home.happened(0, &[wake]);
    let waking = home.annas_command(0, HostState::Off);
    assert_eq!((waking.state, waking.by.as_deref()), (CommandState::UnderWay, Some("anna")));

    home.happened(80, &[Entry::HostReady { host: host3(), boot_seconds: None }]);
    assert_eq!(home.annas_command(80, HostState::On).state, CommandState::UnderWay);

    home.ledger.operations = Default::default();
    assert_eq!(home.annas_command(81, HostState::On).state, CommandState::UnderWay);
    assert_eq!(home.progress.next(), Some(at(81) + RECHECK_DELAY));

    let done = home.annas_command(82, HostState::On);
    assert_eq!((done.state, done.at), (CommandState::Done, at(82)));
    // What happens later belongs to other commands.
    assert_eq!(home.annas_command(9_000, HostState::Lost), done);
}

#[test]
fn up_gives_the_advice_about_a_refused_token_only_when_it_ends() {
    let mut home = Home::new(&[]);
    home.desired().reasons = vec![lease("anna", 0)];
    home.seen.refused_token = Some("spot@pve!spot".into());
    let block = blocked!("unseen", what = "long advice");
    let BlockKey { code, host, guest } = block.key();
    home.happened(
        0,
        &[Entry::Blocked { code, host, guest, sentence: block.sentence, for_seconds: None }],
    );

    let polls = [(5, "long advice"), (10, "long advice; host2 too"), (100, "long advice")];
    let [first, second, last] = polls.map(|(seconds, what)| {
        home.plan.blocked = vec![blocked!("unseen", what)];
        home.annas_command(seconds, HostState::Unknown).sentence
    });

    assert!(first.starts_with("PVE refuses the API token spot@pve!spot"), "{first}");
    assert_eq!(first, second);
    assert!(last.contains("long advice"), "{last}");
}

#[test]
fn up_is_not_done_before_the_host_itself_has_answered() {
    let mut home = Home::new(&[Entry::HostReady { host: host3(), boot_seconds: None }]);
    home.desired().reasons = vec![lease("anna", 0)];
    let answers = std::mem::take(&mut home.seen.answers);
    assert_eq!(home.annas_command(1, HostState::On).state, CommandState::UnderWay);
    assert!(home.progress.questions.contains(&Question::LiveGuests(host3())));

    home.seen.answers = answers;
    assert_eq!(home.annas_command(2, HostState::On).state, CommandState::Done);
}

#[test]
fn up_waits_five_minutes_for_a_start_and_then_names_the_guest() {
    let mut home = Home::new(&[Entry::HostReady { host: host3(), boot_seconds: None }]);
    home.desired().reasons = vec![lease("anna", 0)];
    let stopped = spot_model::ObservedGuest::plain(GuestKind::Ct, host3(), RunState::Stopped);
    home.seen.guests.insert(Vmid(201), stopped);
    let waits = blocked!("guest_waits", guest = Vmid(201), why = "its storage is not active");
    home.plan.blocked.push(waits.host(&host3()));

    assert_eq!(home.annas_command(299, HostState::On).state, CommandState::UnderWay);
    let done = home.annas_command(300, HostState::On);
    assert!(done.state == CommandState::Done && done.sentence.contains("guest 201"), "{done:?}");
}

#[test]
fn up_does_not_wait_for_the_next_attempt_after_a_failed_start() {
    let guest = Vmid(201);
    let because = String::new();
    let start = Entry::Begun { id: 1, purpose: Move::Place(guest, host3()), because };
    let mut home = Home::new(&[Entry::HostReady { host: host3(), boot_seconds: None }, start]);
    home.desired().reasons = vec![lease("anna", 0)];
    let stopped = spot_model::ObservedGuest::plain(GuestKind::Ct, host3(), RunState::Stopped);
    home.seen.guests.insert(guest, stopped);
    let failures = &mut home.ledger.guests.entry(guest).or_default().failures;
    failures.insert(AttemptKind::Guest, Failure::again(None, at(5), None));
    let waits = blocked!("guest_waits", guest, why = "its volume does not exist");
    home.plan.blocked.push(waits.host(&host3()));

    let done = home.annas_command(10, HostState::On);
    assert!(done.state == CommandState::Done && done.sentence.contains("its volume"), "{done:?}");
}

#[test]
fn a_start_that_is_planned_and_refused_does_not_fail_the_wake_of_its_host() {
    let mut home = Home::new(&[Entry::HostReady { host: host3(), boot_seconds: None }]);
    home.desired().reasons = vec![lease("anna", 0)];
    let refusal = blocked!("guest_waits", guest = Vmid(201), why = "it was refused").host(&host3());
    let code = refusal.code.clone();
    let host = Some(host3());
    let guest = refusal.guest;
    home.happened(
        0,
        &[Entry::Blocked { code, host, guest, sentence: String::new(), for_seconds: None }],
    );
    home.plan.add_refusals(vec![refusal]);

    let done = home.annas_command(100, HostState::Waking(WakeStage::Settling));
    assert!(done.state == CommandState::Done && done.sentence.contains("refused"), "{done:?}");
}

#[test]
fn down_ends_at_once_or_says_when_or_why_not() {
    let short = blocked!("votes_short", hosts = "host3", remaining = 1, needed = 2);
    let short = short.host(&host3());
    let votes = Reason::new(ReasonSource::Votes, spot_messages::coded!(REASONS, "votes"), at(-60));
    let in_use = spot_messages::coded!(REASONS, "at_work");
    let in_use =
        Reason { until: Some(at(360)), ..Reason::new(ReasonSource::Postponed, in_use, at(10)) };
    for (state, reason, blocked, seconds, expected, said) in [
        (HostState::Off, None, None, 1, CommandState::Done, "is off"),
        (HostState::On, Some(in_use), None, 20, CommandState::UnderWay, "may have to stay on"),
        (HostState::ShutByOthers, None, None, 1, CommandState::UnderWay, "is shutting down"),
        (HostState::On, Some(votes), None, 1, CommandState::Refused, "for the quorum"),
        (HostState::On, Some(lease("bert", 9)), None, 10, CommandState::Cancelled, "bert has"),
        (
            HostState::On,
            None,
            Some((blocked!("min_on", host = host3()), Some(600))),
            200,
            CommandState::UnderWay,
            "cannot go off before",
        ),
        (
            HostState::On,
            None,
            Some((blocked!("min_on", host = host3()), Some(9_000))),
            200,
            CommandState::Refused,
            "cannot go off before",
        ),
        (
            HostState::On,
            None,
            Some((blocked!("backup_running", host = host3()), None)),
            80,
            CommandState::UnderWay,
            "waits until 2027-01-15T08:01:30Z",
        ),
        (
            HostState::On,
            None,
            Some((blocked!("backup_running", host = host3()), None)),
            95,
            CommandState::Refused,
            "backup",
        ),
        (HostState::On, None, Some((short.clone(), None)), 1, CommandState::Refused, "would have"),
        (
            HostState::On,
            None,
            Some((blocked!("stop_failing", host = host3()), Some(600))),
            200,
            CommandState::Refused,
            "next try is at",
        ),
        (HostState::On, None, None, 5 * 3600, CommandState::Late, "longer than 4 h"),
    ] {
        let mut home = Home::paused();
        home.ledger.device = Some(QDevice { version: 1, votes: 0, is_voting: false });
        home.desired().reasons.extend(reason);
        home.annas_command(0, HostState::Unknown);
        if let Some((blocked, until)) = blocked {
            let told = Entry::Blocked {
                code: blocked.code.clone(),
                host: Some(host3()),
                guest: None,
                sentence: String::new(),
                for_seconds: None,
            };
            home.happened(0, &[told]);
            home.plan.add_refusals(vec![blocked.until(until.map(at))]);
        }

        let shown = home.annas_command(seconds, state);
        assert_eq!(shown.state, expected, "{shown:#?}");
        assert!(shown.sentence.contains(said), "{shown:#?}");
        let helps = matches!(expected, CommandState::Refused | CommandState::Cancelled);
        assert!(!helps || !shown.remedy.is_empty(), "{shown:#?}");
    }
}

#[test]
fn a_wait_that_ends_during_a_turn_is_no_refusal() {
    let mut blocked = Home::paused();
    blocked.plan.add_refusals(vec![blocked!("min_on", host = host3()).until(at(600))]);
    let told = Entry::Blocked {
        code: BlockCode::MinOn,
        host: Some(host3()),
        guest: None,
        sentence: String::new(),
        for_seconds: None,
    };
    blocked.happened(0, &[told]);

    let mut needed = Home::paused();
    let votes = Reason::new(ReasonSource::Votes, spot_messages::coded!(REASONS, "votes"), at(-60));
    needed.desired().reasons.push(Reason { until: Some(at(600)), ..votes });

    for mut home in [blocked, needed] {
        let waiting = home.annas_command(599, HostState::On);
        assert_eq!(waiting.state, CommandState::UnderWay, "{waiting:#?}");
        // The cluster was read at second 599, and the turn ends at second 601.
        let Home { progress, plan, ledger, seen, .. } = &mut home;
        let turn = TurnSnapshot {
            published: None,
            policy: None,
            plan,
            ledger,
            seen,
            hosts: &[],
            entries: &[],
            now: at(601),
        };
        let shown = progress.update(&turn).unwrap().remove(0);
        assert_eq!((shown.state, shown.sentence), (waiting.state, waiting.sentence));
    }
}

#[test]
fn each_long_step_of_a_down_names_its_end_and_keeps_to_it() {
    let mut home = Home::paused();
    let said = |home: &mut Home, seconds, stage, ends: i64| {
        let sentence = home.annas_command(seconds, HostState::ShuttingDown(stage)).sentence;
        assert!(sentence.ends_with(&format!("until about {}", at(ends))), "{sentence}");
    };
    let brief = home.annas_command(0, HostState::ShuttingDown(PowerOffStage::Checking)).sentence;
    assert!(!brief.contains("until"), "{brief}");

    let intended = |request_id, request, seconds| Entry::Progress {
        id: 1,
        event: OperationEvent::Intended {
            request_id,
            request,
            at: at(seconds),
            by_configured_votes: false,
        },
    };
    let guest = Vmid(202);
    let kind = GuestKind::Vm;
    let migration = Request::Migrate {
        guest,
        kind,
        from: host3(),
        to: "host1".into(),
        how: Migration::Live,
        local_disks: false,
        bandwidth: None,
        timeout_seconds: None,
    };
    let begun = Entry::Begun { id: 1, purpose: Move::Drain(host3()), because: String::new() };
    home.happened(9, &[begun, intended(1, migration, 9)]);
    for (estimate, told) in [(310, 300), (370, 300), (420, 420)] {
        home.plan.reports.migrated_at = Some(at(estimate));
        said(&mut home, 10, PowerOffStage::Draining, told);
    }

    let shutdown = Request::ShutDownGuest { guest, kind, host: host3(), timeout_seconds: 600 };
    home.happened(500, &[intended(2, shutdown, 500)]);
    said(&mut home, 500, PowerOffStage::Draining, 480);
    said(&mut home, 540, PowerOffStage::Draining, 1080);

    let late = home.annas_command(1200, HostState::ShuttingDown(PowerOffStage::Draining)).sentence;
    assert!(late.ends_with("longer than usual"), "{late}");
}

#[test]
fn a_command_waits_for_its_host_and_not_for_a_door_or_a_stopped_guest() {
    let mut home = Home::paused();
    let door = blocked!("door", door = "door web", why = "it was ended").host(&host3());
    home.plan
        .blocked
        .extend([door, blocked!("guest_off", guest = Vmid(131), since = "18:00").host(&host3())]);
    home.plan.add_refusals(vec![blocked!("min_on", host = host3()).until(at(60))]);
    assert_eq!(home.annas_command(0, HostState::On).hold, Some(BlockCode::MinOn));
}

#[test]
fn a_guest_that_stays_is_a_refusal_as_soon_as_it_has_been_read_anew() {
    for (read, expected) in [
        (None, CommandState::Refused),
        (Some(0), CommandState::Refused),
        (Some(-9), CommandState::UnderWay),
    ] {
        let guest = Vmid(202);
        let mut home = Home::paused();
        home.plan.add_refusals(vec![blocked!(
            "guest_stays",
            host = host3(),
            guest,
            why = "pinned"
        )]);
        if let Some(read) = read {
            let asked = Moment { civil: at(read), monotonic: Duration::ZERO };
            let answer = Ok(Answer::Guest(Default::default()));
            home.seen.answers.insert(Question::Guest(guest), StampedAnswer { asked, answer });
        }

        let shown = home.annas_command(0, HostState::On);
        assert_eq!((shown.state, shown.hold), (expected, Some(BlockCode::GuestStays)));
    }
}

#[test]
fn a_command_that_no_longer_stands_tells_who_ended_it() {
    let mut home = Home::new(&[Lease { by: "anna".into(), ..Lease::default() }.granted(&host3())]);
    home.desired().reasons = vec![lease("anna", 0)];
    home.annas_command(0, HostState::Off);

    home.desired().reasons.clear();
    let by = Some("anna".into());
    let why = "bert ended it".into();
    let ended_by = Some("bert".into());
    home.happened(
        5,
        &[Entry::LeaseEnded { host: host3(), why, by, guest: None, ended_by, undone: false }],
    );

    let ended = home.annas_command(5, HostState::Off);
    assert_eq!(ended.state, CommandState::Cancelled);
    assert!(ended.sentence.ends_with("bert ended it"), "{ended:#?}");
    assert!(home.judge(5 + 600, HostState::Off).is_empty(), "it is shown for ten minutes");
}

#[test]
fn a_test_wake_is_done_only_if_the_host_woke() {
    let off = |config_version| Entry::HostLeft {
        began: None,
        gone: None,
        host: host3(),
        leaving: LeaveCause::BySpot,
        config_version,
        seconds: None,
    };
    for (woke, expected) in [(true, CommandState::Done), (false, CommandState::Cancelled)] {
        let mut home = Home::new(&[Entry::TestWakeRequested { host: host3(), by: "anna".into() }]);
        assert_eq!(home.annas_command(0, HostState::On).by.as_deref(), Some("anna"));
        home.happened(60, &[off(None)]);
        assert_eq!(home.annas_command(60, HostState::Off).state, CommandState::UnderWay);

        let proven = Entry::WakeProven { host: host3(), print: "mac".into() };
        home.happened(200, &[proven][..usize::from(woke)]);
        home.happened(201, &[Entry::TestWakeEnded { host: host3(), why: "it failed".into() }]);
        assert_eq!(home.annas_command(201, HostState::On).state, expected);
    }
}

#[test]
fn without_a_plan_no_command_ends() {
    let mut home = Home::paused();
    let now = at(0);
    let blank = |home: &mut Home| {
        let plan = Plan::default();
        let entries = [];
        let Home { progress, ledger, seen, .. } = home;
        progress.update(&TurnSnapshot {
            published: None,
            policy: None,
            plan: &plan,
            ledger,
            seen,
            hosts: &[],
            entries: &entries,
            now,
        })
    };

    assert_eq!(blank(&mut home), None);
    let before = home.judge(0, HostState::On);
    assert_eq!(blank(&mut home), Some(before));
}

/// The journal may take a minute to list the guests of a host that has just been found on.
#[test]
fn up_for_a_running_guest_does_not_wait_for_the_journal() {
    let guest = Vmid(201);
    let mut home = Home::new(&[]);
    home.desired().reasons = vec![Reason { guests: GuestScope::Only(guest), ..lease("anna", 0) }];
    let running = spot_model::ObservedGuest::plain(GuestKind::Ct, host3(), RunState::Running);
    home.seen.guests.insert(guest, running);
    assert_eq!(home.annas_command(1, HostState::On).state, CommandState::Done);
}
