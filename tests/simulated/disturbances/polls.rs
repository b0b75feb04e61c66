//! Which polls a run skips. A run that skips most is several times as fast, but a step can come
//! minutes late in it.

use std::cell::Cell;
use std::time::Duration;

use spot_model::request::{Request, RequestResult};
use spot_service::{Command, CommandReply};
use spot_story::play::{CompletedTurn, Hooks, Pace, ScenarioEvent, Simulation};
use spot_testkit::statements::Statements;

use crate::life::Period;

pub const NEVER: Period = Duration::ZERO..Duration::ZERO;
pub const ALWAYS: Period = Duration::ZERO..Duration::MAX;

/// `spot` takes a quarter of an hour without a turn for its own absence.
const STRIDE: Duration = Duration::from_mins(14);

/// Checks the statements of a run, and gives it the close pace in one period.
pub struct Polls {
    pub statements: Statements,
    close: Period,
    now: Cell<Duration>,
}

impl Polls {
    pub fn close_in(close: Period) -> Polls {
        Polls { statements: Statements::default(), close, now: Cell::default() }
    }
}

impl Hooks for Polls {
    fn turn_interval(&self) -> Option<Duration> {
        // Even the close pace skips polls after five quiet minutes, and that would delay an alarm.
        let is_disturbed = self.close != ALWAYS && self.close.contains(&self.now.get());
        if is_disturbed { None } else { Some(STRIDE) }
    }

    fn pace(&self) -> Pace {
        if self.close.contains(&self.now.get()) { Pace::Close } else { Pace::OnChange }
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
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        self.now.set(turn.at);
        self.statements.after_turn(simulation, turn, lasts)
    }
}
