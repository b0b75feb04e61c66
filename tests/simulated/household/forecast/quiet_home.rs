//! Runs a home in which nothing happens but the events of its story, and compares its hours with
//! the agenda. Nothing excuses a difference.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use spot_backend::Clock;
use spot_model::request::{Request, RequestResult};
use spot_planner::status::Published;
use spot_service::{Command, CommandReply, PolicyUpdate, entry_view};
use spot_story::block_on_local;
use spot_story::play::{self, CompletedTurn, Hooks, Pace, ScenarioEvent, Simulation};
use spot_testkit::statements::Statements;

use super::{Verdict, compare, write_log};
use crate::diary::Diary;
use crate::house::read_story;
use crate::periods::{hours, minutes};

/// `spot` takes a quarter of an hour without a turn for its own absence.
const STRIDE: Duration = minutes(14);
/// The service has read the cluster within this time after its start.
const FIRST_READ_AFTER: Duration = minutes(1);
/// The agenda is read again at this interval, so that it is checked from all kinds of states.
const READ_EVERY: Duration = hours(5);

#[derive(Default)]
pub struct Record {
    diary: Diary,
    /// What `spot` has published since the last event, and when.
    snapshots: Vec<(Duration, Arc<Published>)>,
    log: Vec<(Duration, String)>,
    /// The reply to each accepted command.
    pub replies: Vec<String>,
    pub last: Option<Arc<Published>>,
}

#[derive(Default)]
struct Observer {
    record: RefCell<Record>,
    statements: Statements,
}

pub fn yaml(text: &str) -> Value {
    serde_yaml::from_str(text).expect("this is YAML")
}

/// The home and the policy of the README, after both hosts have passed their test wake.
pub fn readme_home() -> Value {
    let readme = include_str!("../../../../README.md");
    let policy = readme.split("```").find_map(|block| block.strip_prefix("yaml\n"));

    let mut story = yaml(include_str!("../../../it/manual/readme-home.yaml"));
    story["policy"] = yaml(policy.expect("the README has a policy"));
    for host in ["host2", "host3"] {
        story["policy"]["hosts"][host]["wake"] = json!({ "proven": true });
    }
    story["events"] = json!([]);
    story["expect"] = json!([]);
    story
}

pub fn run(story: &Value) -> Record {
    let scenario = read_story(story.to_string()).home();
    if let PolicyUpdate::Refused { sentence } = &scenario.policy {
        panic!("the policy is refused: {sentence}");
    }

    let observer = Rc::new(Observer::default());
    let simulation = block_on_local(play::play(scenario, &observer));

    let mut record = observer.record.take();
    for event in simulation.world().log().iter().filter(|event| event.who == "promise") {
        let at = event.at.duration_since(simulation.start).unsigned_abs();
        record.diary.promises_broken.push((at, event.what.clone()));
    }
    record.diary.promises_broken.extend(observer.statements.take_false());
    record
}

/// Runs a story, and checks every agenda after its last event up to its end. The share of open
/// hours is that of the first agenda.
pub(super) fn check(name: &str, story: &Value) -> Verdict {
    let Record { diary, snapshots, mut log, .. } = run(story);
    let parsed = read_story(story.to_string());
    let ends = parsed.home().lasts;

    let mut verdicts =
        snapshots.iter().filter(|(taken, _)| *taken < ends).map(|(taken, published)| {
            compare(name, &parsed, published, &(*taken..ends), &diary, &mut log)
        });
    let mut verdict = verdicts.next().expect("the story goes on after its last event");
    verdict.is_right = verdict.is_right && verdicts.all(|later| later.is_right);

    verdict.promises_broken = diary.promises_broken.len();
    for (at, what) in &diary.promises_broken {
        eprintln!("{name}, {}: {what}", parsed.times.shown(*at));
        log.push((*at, format!("WRONG: {what}")));
    }
    if !verdict.is_right || verdict.promises_broken > 0 {
        write_log(name, story, &parsed, log);
    }
    verdict
}

impl Hooks for Observer {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn pace(&self) -> Pace {
        Pace::OnChange
    }

    async fn on_request(
        &self,
        request: &Request,
        response: impl Future<Output = RequestResult>,
    ) -> RequestResult {
        self.statements.on_request(request, response).await
    }

    fn on_event(&self, simulation: &Simulation, event: &ScenarioEvent) {
        self.statements.on_event(simulation, event);
    }

    fn on_reply(&self, simulation: &Simulation, by: &str, command: &Command, reply: &CommandReply) {
        self.statements.on_reply(simulation, by, command, reply);
        if let CommandReply::Accepted { sentences, .. } = reply {
            let reply = sentences.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ");
            let mut record = self.record.borrow_mut();
            record.log.push((simulation.clock.now().monotonic, format!("reply: {reply}")));
            record.replies.push(reply);
        }
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        self.statements.after_turn(simulation, turn, lasts);

        let mut record = self.record.borrow_mut();
        record.diary.look_at(&simulation.world(), turn.at);
        for stored in &turn.report.entries {
            record.log.push((stored.monotonic, entry_view(stored).sentence));
        }

        let published = &turn.report.published;
        let due =
            record.snapshots.last().map_or(FIRST_READ_AFTER, |(taken, _)| *taken + READ_EVERY);
        if !turn.more_to_come && due <= turn.at {
            record.snapshots.push((turn.at, published.clone()));
        }
        record.last = Some(published.clone());
        lasts
    }
}
