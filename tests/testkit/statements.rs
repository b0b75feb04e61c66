//! Checks what `spot` says against what happens in the simulated cluster: reported successes,
//! announced times, and the answers of `/ok`.
//!
//! The checks read the replies, and the published status from which notifications and `/ok` are
//! made. They are not part of the story player, so an owner's own story cannot fail by them.

mod announcement;
mod claims;
mod contradictions;
mod counts;
mod events;
mod forecasts;
mod latent;
mod monitors;
mod sentences;
mod starts;
mod successes;
mod times;

use std::cell::RefCell;
use std::time::Duration;

use contradictions::Contradictions;
pub use counts::{ClaimCounts, Excuse};
use events::{Home, Input, excuse_for};
use forecasts::ForecastTimes;
use monitors::Monitors;
use spot_model::HostName;
use spot_model::request::{Request, RequestResult};
use spot_planner::status::Published;
use spot_service::journal::StoredEntry;
use spot_service::{Command, CommandReply};
use spot_sim::World;
use spot_story::play::{CompletedTurn, Hooks, ScenarioEvent, Simulation};
use spot_story::{STRIDE, Story};
use successes::Successes;
use times::AnnouncedTimes;

/// Observes one play, either as its hooks or as a part of other hooks.
#[derive(Default)]
pub struct Statements {
    checks: RefCell<Checks>,
}

#[derive(Default)]
struct Checks {
    successes: Successes,
    times: AnnouncedTimes,
    forecasts: ForecastTimes,
    monitors: Monitors,
    contradictions: Contradictions,
    /// The requests of the present turn.
    requests: Vec<Request>,
    /// What the service was asked or told since the last turn.
    inputs: Vec<Input>,
    found: Vec<(Duration, String)>,
}

/// What `spot` has said and done in one turn, and how things really are.
struct Turn<'t> {
    published: &'t Published,
    entries: &'t [StoredEntry],
    requests: &'t [Request],
    world: &'t World,
}

impl Turn<'_> {
    fn wakes(&self, name: &HostName) -> bool {
        self.requests
            .iter()
            .any(|request| matches!(request, Request::Wake { host, .. } if host == name))
    }

    fn powers_off(&self, name: &HostName) -> bool {
        self.requests
            .iter()
            .any(|request| matches!(request, Request::PowerOff { host } if host == name))
    }
}

impl Statements {
    pub fn note_request(&self, request: &Request) {
        self.checks.borrow_mut().requests.push(request.clone());
    }

    /// The false statements since the last call, each with the time at which it proved false.
    pub fn take_false(&self) -> Vec<(Duration, String)> {
        std::mem::take(&mut self.checks.borrow_mut().found)
    }

    pub fn counts(&self) -> ClaimCounts {
        self.checks.borrow().times.counts.clone()
    }

    /// The false statements as lines for the report about `story`.
    pub fn failures(&self, story: &Story) -> Vec<String> {
        self.take_false()
            .into_iter()
            .map(|(at, what)| format!("false statement, {}: {what}", story.times.shown(at)))
            .collect()
    }
}

impl Hooks for Statements {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    async fn on_request(
        &self,
        request: &Request,
        response: impl Future<Output = RequestResult>,
    ) -> RequestResult {
        self.note_request(request);
        response.await
    }

    fn on_event(&self, _simulation: &Simulation, event: &ScenarioEvent) {
        self.checks.borrow_mut().inputs.extend(Input::all_of(event));
    }

    fn on_reply(
        &self,
        _simulation: &Simulation,
        _by: &str,
        command: &Command,
        reply: &CommandReply,
    ) {
        self.checks.borrow_mut().forecasts.note_reply(command, reply);
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let Checks {
            successes,
            times,
            forecasts,
            monitors,
            contradictions,
            requests,
            inputs,
            found,
        } = &mut *self.checks.borrow_mut();
        let mut world = simulation.world();
        let published = &turn.report.published;
        let events = world.take_events();
        let home = Home { world: &world, published };

        for input in inputs.drain(..) {
            let hosts = home.concerned_by_input(&input);
            let excuse = home.excuse_for_input(&input);
            times.excuse(&hosts, excuse, world.now());
            if excuse != Excuse::Use {
                forecasts.excuse(&hosts, excuse, &mut times.counts);
            }
            // The reply to a command already knows that command.
            if excuse != Excuse::Command {
                forecasts.note_event(&hosts, world.now());
            }
        }

        for (at, event) in events {
            times.note_event(&event, at, &home);
            monitors.note_event(&event);
            let excuse = excuse_for(&event);
            if excuse != Excuse::Use {
                let hosts = home.concerned_by_switching(home.concerned_by(&event));
                forecasts.excuse(&hosts, excuse, &mut times.counts);
                forecasts.note_event(&hosts, at);
            }
        }

        let requests = std::mem::take(requests);
        let failing = times.note_requests(&requests, &home);
        forecasts.excuse(&home.concerned_by_switching(failing), Excuse::Fault, &mut times.counts);

        let entries = &turn.report.entries;
        let checked = Turn { published, entries, requests: &requests, world: &world };
        let wrong = [
            successes.check(&published.status, &world),
            times.check(&checked),
            forecasts.check(&checked, &mut times.counts),
            monitors.check(&checked),
            contradictions.check(&published.status),
        ];
        found.extend(wrong.into_iter().flatten().map(|what| (turn.at, what)));
        lasts
    }
}
