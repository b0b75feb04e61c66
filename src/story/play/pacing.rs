//! Waits between two turns of a run, and skips the turns that would find nothing new.

use std::time::Duration;

use spot_backend::{Backend, Clock};
use spot_service::TurnReport;

use super::{Hooks, Pace, QUIET, ScenarioRun, Simulation};

/// After this long without an event, further turns would find nothing new.
const CALM: Duration = Duration::from_secs(300);
/// `CALM` for [`Pace::InHaste`]: PVE has reported what happened, and a turn has seen that.
const CALM_IN_HASTE: Duration = Duration::from_secs(40);

/// While work is under way, [`Pace::OnChange`] looks at the cluster in these steps …
const BUSY_STEP: Duration = Duration::from_secs(2);
/// … and lets at most this time pass without a turn.
const BUSY_PAUSE: Duration = Duration::from_secs(30);

impl ScenarioRun {
    pub(super) async fn wait_after_turn(
        &mut self,
        simulation: &Simulation,
        backend: &impl Backend,
        report: &TurnReport,
        hooks: &impl Hooks,
    ) {
        if hooks.pace() == Pace::OnChange {
            self.wait_for_change(simulation, backend, report, hooks).await;
        } else {
            self.wait_for_next_turn(simulation, backend, report, hooks).await;
        }
    }

    fn next_event(&self, hooks: &impl Hooks) -> Duration {
        let next = self.events.last().map_or(self.lasts, |(after, _)| *after);
        next.min(self.lasts).min(hooks.next_reaction())
    }

    /// Waits until the next turn is due, and then until the cluster changes or the plan does. The
    /// longer nothing has happened, the further apart are the turns in between.
    async fn wait_for_change(
        &mut self,
        simulation: &Simulation,
        backend: &impl Backend,
        report: &TurnReport,
        hooks: &impl Hooks,
    ) {
        let began = simulation.clock.now();
        let plan = &report.published.plan;
        if !report.entries.is_empty() {
            self.last_activity = began.monotonic;
        }

        let service_waits = report.revisit.monotonic.saturating_sub(began.monotonic);
        let calm = began.monotonic - self.last_activity;
        // The cluster is checked after every `step`, and the next turn comes after `pause` at the
        // latest.
        let (step, pause) = if service_waits >= QUIET {
            (QUIET, calm * 5)
        } else if report.requests_sent > 0 {
            (BUSY_STEP, BUSY_PAUSE)
        } else {
            (BUSY_STEP, (calm * 8).min(BUSY_PAUSE).max(calm / 8))
        };

        let until_revisit = plan
            .revisit_at
            .map(|at| at.duration_since(began.civil))
            .map_or(pause, |left| Duration::try_from(left).unwrap_or_default());
        let pause = pause.min(until_revisit).min(hooks.turn_interval().unwrap_or_default());
        // Never earlier than the service wants, and at once if it wants that.
        let pause = if service_waits.is_zero() { service_waits } else { pause.max(service_waits) };
        let pause = pause.min(self.next_event(hooks).saturating_sub(began.monotonic));

        let mut waited = service_waits.min(pause);
        loop {
            backend.wait_until(began.plus(waited)).await;
            let now = simulation.clock.now().monotonic;
            let changes = simulation.world().changes();
            // What falls due may take a further turn before it leaves a trace in the journal.
            let is_due = plan.revisit_at.is_some_and(|at| at <= simulation.clock.now().civil);
            if std::mem::replace(&mut self.changes, changes) != changes || is_due {
                self.last_activity = now;
                return;
            }

            // The wait ends early for an answer that the next turn needs.
            if waited == pause || now < began.monotonic + waited {
                return;
            }
            waited = pause.min(waited + step);
        }
    }

    /// Waits until the next turn is due. With a `turn_interval` it also skips turns that would
    /// repeat the last one: nothing has happened for long, and no work is due.
    async fn wait_for_next_turn(
        &mut self,
        simulation: &Simulation,
        backend: &impl Backend,
        report: &TurnReport,
        hooks: &impl Hooks,
    ) {
        let began = simulation.clock.now();
        let next = self.next_event(hooks);
        let wait = |until: Duration| {
            let now = simulation.clock.now();
            backend.wait_until(now.plus(until.saturating_sub(now.monotonic)))
        };

        let until = report.revisit.monotonic.min(next);
        // Turns with work in progress are not skipped: after a leap, every answer would be
        // outdated.
        let has_moves = !report.published.plan.moves.is_empty();
        let is_busy = until < began.monotonic + QUIET;
        let busy_counts = is_busy && hooks.pace() == Pace::Close;
        if has_moves || !report.entries.is_empty() || busy_counts {
            self.last_activity = began.monotonic;
        }

        wait(until).await;
        let Some(stride) = hooks.turn_interval() else { return };
        if is_busy {
            return;
        }

        let calm = if hooks.pace() == Pace::InHaste { CALM_IN_HASTE } else { CALM };
        let until_revisit = report
            .published
            .plan
            .revisit_at
            .map(|at| at.duration_since(began.civil))
            .map_or(stride, |left| Duration::try_from(left).unwrap_or_default());
        let latest = (began.monotonic + until_revisit.min(stride)).min(next);

        loop {
            let now = simulation.clock.now().monotonic;
            let changes = simulation.world().changes();
            if std::mem::replace(&mut self.changes, changes) != changes {
                self.last_activity = now;
            }
            if now < self.last_activity + calm || now + QUIET > latest {
                return;
            }

            wait(now + QUIET).await;
            // An answer has arrived that the next turn needs.
            if simulation.clock.now().monotonic < now + QUIET {
                return;
            }
        }
    }
}
