//! The checks of statements can fail: each test plants one false statement in what `spot`
//! publishes, and expects it to be caught.

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use libtest_mimic::{Failed, Trial};
use spot_messages::{BlockCode, ReasonCode};
use spot_model::request::{Request, RequestResult};
use spot_planner::status::{
    BlockView, CommandState, CommandView, CommandWant, HostView, Published, ReasonView, StateCode,
    WakeAheadView,
};
use spot_policy::text::{PolicyFile, render};
use spot_service::{Command, CommandReply, TurnReport};
use spot_story::play::{self, CompletedTurn, Hooks, Pace, ScenarioEvent, Simulation};
use spot_story::{STRIDE, Story, block_on_local, no_bundles};
use spot_testkit::statements::{Excuse, Statements};

/// host2 is on all the time, and host3 is woken shortly before the end.
const POLICY: &str = "{ timezone: UTC,
  hosts: { host1: { tier: low },
    host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } },
    host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } } },
  policies: [{ name: day, hosts: [host2], run: [{ from: '16:00', for: 8h }] },
    { name: evening, hosts: [host3], run: [{ from: '17:45', for: 4h }] }] }";

const HOME: &str = "
home: reference
hosts: [{ name: host2, state: on }, { name: host3, state: off }]
guests: [{ vmid: 201, kind: ct, host: host1, state: stopped, memory_mib: 512, starts_on: [] }]
begins: Mon 17:00
ends: Mon 17:50
expect: [{ at: 'Mon 17:50', on: [host3] }]
";

const SOON: Duration = Duration::from_mins(10);

/// Changes what was published. It also gets the time at which the story began.
type Plant = fn(&mut Published, Timestamp);

struct Case {
    name: &'static str,
    events: &'static str,
    plant: Plant,
    /// A part of the report that must follow.
    caught_as: &'static str,
}

impl Case {
    fn new(name: &'static str, caught_as: &'static str, plant: Plant) -> Case {
        Case { name, events: "", plant, caught_as }
    }
}

pub fn trials() -> Vec<Trial> {
    let mut trials: Vec<_> = [commands(), wakes(), power_offs(), next_tries(), monitors()]
        .into_iter()
        .flatten()
        .map(|case| Trial::test(format!("planted/{}", case.name), move || is_caught(&case)))
        .collect();
    trials.push(Trial::test("planted/nothing", true_statements_are_counted));
    trials.push(Trial::test("planted/replies", false_replies_are_caught));
    trials.push(Trial::test("planted/excuses", news_excuses_only_the_hosts_that_it_can_affect));
    trials
}

fn commands() -> Vec<Case> {
    vec![
        Case::new("success", "wrongly reports", |published, start| {
            add_command(published, CommandState::Done, start);
        }),
        Case::new("time-of-a-command", "host2 GoesOffAt", |published, start| {
            add_command(published, CommandState::UnderWay, start);
        }),
    ]
}

fn wakes() -> Vec<Case> {
    vec![
        Case::new("wake", "host3 WakesAt", |published, start| {
            announce_wake(published, start + SOON)
        }),
        Case::new("sliding-wake", "host3 WakesAt", |published, _| {
            let time = published.status.at + SOON;
            announce_wake(published, time);
        }),
        Case::new("end-of-a-pause", "host3 StaysOffUntil", |published, start| {
            set_reason(host(published, "host3"), ReasonCode::LeaseRest, start + SOON * 30);
        }),
    ]
}

fn power_offs() -> Vec<Case> {
    vec![
        Case::new("notified-power-off", "host2 NotifiedOffAt", |published, start| {
            set_reason(host(published, "host2"), ReasonCode::Notice, start + SOON * 2);
        }),
        Case::new("end-of-a-window", "host2 OffAfterWindowAt", |published, start| {
            let shorter = spot_testkit::story::policy_of("planted", &POLICY.replace("8h", "80m"));
            published.policy = shorter.ok().map(Arc::new);
            // Otherwise the outlook would know the lease that host2 got when it was found on.
            published.outlook = Default::default();
            set_reason(host(published, "host2"), ReasonCode::Window, start + SOON * 2);
        }),
    ]
}

fn next_tries() -> Vec<Case> {
    vec![
        Case::new("next-wake", "host3 RetriesWakeAt", |published, start| {
            add_block(host(published, "host3"), BlockCode::WakeFailing, Some(start + SOON));
        }),
        Case::new("next-try-beside-another-block", "host2 RetriesSleepAt", |published, start| {
            add_block(host(published, "host2"), BlockCode::RestInVain, Some(start + SOON));
            add_block(host(published, "host2"), BlockCode::BackupMissed, None);
        }),
        Case::new("sliding-next-try", "host2 RetriesSleepAt", |published, _| {
            let time = published.status.at + SOON;
            add_block(host(published, "host2"), BlockCode::RestInVain, Some(time));
        }),
    ]
}

fn monitors() -> Vec<Case> {
    let false_alarm = Case::new("alarm-for-a-fine-host", "/ok/host2 is 503", |published, _| {
        host(published, "host2").state = StateCode::Lost;
    });
    let lost_host = Case::new("lost-host", "/ok/host2 is 200", |published, _| {
        published.status.problems.clear();
        host(published, "host2").holds.clear();
        host(published, "host2").state = StateCode::On;
    });
    let failed_start = Case::new("guest-that-cannot-start", "/ok/201 is 200", |published, _| {
        published.status.problems.clear();
        published.status.holds.clear();
    });

    vec![
        false_alarm,
        Case { events: "{ at: 'Mon 17:05', cut: host2 }", ..lost_host },
        Case { events: "{ at: 'Mon 17:05', up: 201, for: 2h }", ..failed_start },
    ]
}

fn host<'p>(published: &'p mut Published, name: &str) -> &'p mut HostView {
    published.status.hosts.iter_mut().find(|host| host.name.as_str() == name).expect(name)
}

fn add_command(published: &mut Published, state: CommandState, start: Timestamp) {
    published.status.commands.get_or_insert_default().push(CommandView {
        id: "planted".into(),
        want: CommandWant::Down,
        by: None,
        host: "host2".into(),
        guest: None,
        since: start,
        state,
        at: start,
        sentence: String::new(),
        remedy: Default::default(),
        until: Some(start + SOON),
        hold: None,
        undoable: false,
        step: None,
    });
}

fn announce_wake(published: &mut Published, time: Timestamp) {
    let ahead = &mut host(published, "host3").ahead;
    *ahead = ahead.take().map(|ahead| WakeAheadView { wakes_at: time, ..ahead });
}

fn set_reason(host: &mut HostView, code: ReasonCode, until: Timestamp) {
    host.main_reason = None;
    host.reasons = vec![ReasonView {
        schedule: None,
        code,
        sentence: String::new(),
        since: None,
        until: Some(until),
        remedy: Default::default(),
    }];
}

fn add_block(host: &mut HostView, code: BlockCode, until: Option<Timestamp>) {
    host.holds.push(BlockView {
        code,
        host: Some(host.name.clone()),
        guest: None,
        part: None,
        nuance: None,
        sentence: String::new(),
        remedy: Default::default(),
        until,
    });
}

/// Stands between the service and the checks.
struct Planter {
    plant: Plant,
    /// A sentence that is added to each reply.
    planted_reply: Option<&'static str>,
    statements: Statements,
}

impl Hooks for Planter {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn pace(&self) -> Pace {
        Pace::OnChange
    }

    async fn on_request(
        &self,
        request: &Request,
        asked: impl Future<Output = RequestResult>,
    ) -> RequestResult {
        self.statements.on_request(request, asked).await
    }

    fn on_event(&self, simulation: &Simulation, event: &ScenarioEvent) {
        self.statements.on_event(simulation, event);
    }

    fn on_reply(&self, simulation: &Simulation, by: &str, command: &Command, reply: &CommandReply) {
        let mut reply = reply.clone();
        if let CommandReply::Accepted { sentences, .. } = &mut reply {
            sentences.extend(self.planted_reply.map(Into::into));
        }
        self.statements.on_reply(simulation, by, command, &reply);
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let mut report = TurnReport::clone(turn.report);
        (self.plant)(Arc::make_mut(&mut report.published), simulation.start);
        self.statements.after_turn(simulation, &CompletedTurn { report: &report, ..*turn }, lasts)
    }
}

fn play(events: &str, plant: Plant) -> Result<Rc<Planter>, Failed> {
    play_with(events, Planter { plant, planted_reply: None, statements: Statements::default() })
}

fn play_with(events: &str, planter: Planter) -> Result<Rc<Planter>, Failed> {
    let text = format!("{HOME}policy: {POLICY}\nevents: [{events}]\n");
    let file = PolicyFile { name: "planted.yaml".into(), text };
    let reading = Story::read(&file, &no_bundles);
    let story = if reading.faults.is_empty() { reading.story } else { None };
    let story = story.ok_or_else(|| render(&reading.faults, &[file]))?;

    let planter = Rc::new(planter);
    block_on_local(play::play(story.home(), &planter));
    Ok(planter)
}

fn is_caught(case: &Case) -> Result<(), Failed> {
    let found = play(case.events, case.plant)?.statements.take_false();
    if !found.iter().any(|(_, what)| what.contains(case.caught_as)) {
        return Err(format!("`{}` is not among {found:?}", case.caught_as).into());
    }
    if !case.events.is_empty() {
        assert_eq!(play(case.events, |_, _| ())?.statements.take_false(), []);
    }
    Ok(())
}

fn false_replies_are_caught() -> Result<(), Failed> {
    for (sentence, is_false) in [
        ("host2 will be on for 10 min, until 2026-01-05T17:15:00Z", true),
        ("host2 will be on for 10 min, until 2026-01-05T17:15:00Z or later", false),
        ("host3 will stay off until 2026-01-05T19:00:00Z or later", true),
    ] {
        let statements = Statements::default();
        let planter = Planter { plant: |_, _| (), planted_reply: Some(sentence), statements };
        let played = play_with("{ at: 'Mon 17:05', up: host2, for: 10m }", planter)?;

        let found = played.statements.take_false();
        assert_eq!(found.len(), usize::from(is_false), "{sentence}: {found:?}");
    }
    Ok(())
}

fn news_excuses_only_the_hosts_that_it_can_affect() -> Result<(), Failed> {
    let planted_reply = Some("host3 will stay off until 2026-01-05T19:00:00Z or later");

    for (news, is_excuse) in [
        ("cut: host2", false),
        ("crash_guest: 201", false),
        ("boot_slow: { host: host3, by: 1s }", true),
    ] {
        let planter =
            Planter { plant: |_, _| (), planted_reply, statements: Statements::default() };
        let events =
            format!("{{ at: 'Mon 17:05', up: host2, for: 10m }}, {{ at: 'Mon 17:10', {news} }}");
        let statements = &play_with(&events, planter)?.statements;

        let found = statements.take_false();
        assert_eq!(found.len(), usize::from(!is_excuse), "{news}: {found:?}");
        if is_excuse {
            assert!(statements.counts().excused.contains_key(&Excuse::ClusterEvent));
        }
    }
    Ok(())
}

fn true_statements_are_counted() -> Result<(), Failed> {
    let statements = &play("", |_, _| ())?.statements;
    assert_eq!(statements.take_false(), []);
    assert!(statements.counts().kept > 0, "the wake of host3 was announced, and came");
    Ok(())
}
