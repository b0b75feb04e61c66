//! Checks what `spot` says against what happens in the simulated cluster: reported successes,
//! announced times, and the answers of `/ok`.
//!
//! The checks read the published status, from which replies, notifications and `/ok` are made. They
//! are not part of the story player, so an owner's own story cannot fail by them.

mod events;
mod monitors;
mod successes;
mod times;

use std::cell::RefCell;
use std::time::Duration;

use monitors::Monitors;
use spot_model::request::{Request, RequestResult};
use spot_story::play::{CompletedTurn, Hooks, ScenarioEvent, Simulation};
use spot_story::{STRIDE, Story};
use successes::Successes;
use times::AnnouncedTimes;

/// Observes one play, either as its hooks or as a part of other hooks.
#[derive(Default)]
pub struct Statements(RefCell<Checks>);

#[derive(Default)]
struct Checks {
    successes: Successes,
    times: AnnouncedTimes,
    monitors: Monitors,
    /// The requests of the present turn.
    requests: Vec<Request>,
    found: Vec<(Duration, String)>,
}

impl Statements {
    pub fn note_request(&self, request: &Request) {
        self.0.borrow_mut().requests.push(request.clone());
    }

    /// The false statements since the last call, each with the time at which it proved false.
    pub fn take_false(&self) -> Vec<(Duration, String)> {
        std::mem::take(&mut self.0.borrow_mut().found)
    }

    /// The same as lines for the report about `story`.
    pub fn failures(&self, story: &Story) -> Vec<String> {
        let line = |(at, what)| format!("false statement, {}: {what}", story.times.shown(at));
        self.take_false().into_iter().map(line).collect()
    }
}

impl Hooks for Statements {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    async fn asks(
        &self,
        request: &Request,
        asked: impl Future<Output = RequestResult>,
    ) -> RequestResult {
        self.note_request(request);
        asked.await
    }

    fn happens(&self, stage: &Simulation, event: &ScenarioEvent) {
        let world = stage.world();
        self.0.borrow_mut().times.excuse(&events::concerned_by_input(event, &world), world.now());
    }

    fn turned(&self, stage: &Simulation, turn: &CompletedTurn<'_>, lasts: Duration) -> Duration {
        let Checks { successes, times, monitors, requests, found } = &mut *self.0.borrow_mut();
        let (mut world, published) = (stage.world(), &turn.report.published);
        for (at, event) in world.take_events() {
            times.note_event(&event, at, &world);
            monitors.note_event(&event);
        }
        let requests = std::mem::take(requests);
        let wrong = [
            successes.check(&published.status, &world),
            times.check(published, &requests, &world),
            monitors.check(published, &requests, &world),
        ];
        found.extend(wrong.into_iter().flatten().map(|what| (turn.at, what)));
        lasts
    }
}
