//! What the next observation reads, and how soon it is due.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::Backend;
use spot_model::operation::{InFlight, Operation};
use spot_model::request::{Move, Request};
use spot_model::{HostName, Observation, Question};
use spot_planner::detect;
use spot_planner::ledger::{AttemptKind, HostRecord};
use spot_planner::plan::{HostState, Plan};

use super::Service;
use super::power_off_watch::PowerOffWatch;

/// The interval of turns while requests are in flight, answers are missing, or a host is coming up
/// or going down.
pub(super) const BUSY_INTERVAL: Duration = Duration::from_secs(2);
/// The interval while an operation is open that needs only time, or while the journal cannot be
/// written.
pub(super) const WAITING_INTERVAL: Duration = Duration::from_secs(15);
/// The interval while nothing is in progress.
pub(super) const QUIET_INTERVAL: Duration = Duration::from_secs(30);
/// The shortest interval, however soon the plan changes. (Only a question that was not asked yet
/// is asked at once.)
const SOONEST: Duration = Duration::from_millis(500);
/// An answer older than this is awaited when it is requested again.
const OLD_ANSWER: Duration = Duration::from_secs(300);
/// A dead host is woken again for days, and only this many attempts shorten the interval.
const WATCHED_WAKES: u32 = 3;

impl<S: Backend> Service<S> {
    /// Stores the questions for the next observation, and returns whether a new one is urgent.
    pub(super) fn queue_questions(
        &mut self,
        plan: &Plan,
        more: BTreeSet<Question>,
        seen: &Observation,
    ) -> bool {
        let mut questions = plan.questions.clone();
        questions.extend(more);
        questions.retain(|question| seen.can_answer(question));
        let anew = questions.iter().any(|question| self.is_new(question, seen));
        let outcomes = detect::questions(self.store.ledger(), seen);
        questions.extend(outcomes.into_iter().filter(|question| seen.can_answer(question)));
        self.questions = questions;
        anew
    }

    /// Whether a question is urgent because it was neither asked in this turn nor answered a moment
    /// ago. The question whether a powered-off host has come up is never urgent.
    fn is_new(&self, question: &Question, seen: &Observation) -> bool {
        let answered = seen.answers.get(question);
        let lately =
            answered.is_some_and(|known| seen.turn_began.since(known.asked) < BUSY_INTERVAL);
        let is_new = !lately && !self.questions.contains(question);
        is_new && !self.can_wait(question, seen) && !matches!(question, Question::Up(_))
    }

    /// Whether a question can wait for the next regular turn. While requests are in flight, the
    /// configuration of a running guest can wait, but not that of a guest that is to be started.
    /// Questions about tasks can always wait, because the requests in flight set that interval.
    fn can_wait(&self, question: &Question, seen: &Observation) -> bool {
        match question {
            Question::Guest(guest) => {
                let runs = seen.guests.get(guest).is_some_and(|guest| guest.status.may_run());
                runs && self.store.ledger().in_flight().next().is_some()
            }
            Question::Task(_) | Question::TaskProgress(_) | Question::Power(_) => true,
            _ => false,
        }
    }

    pub(super) fn pace(&self, plan: &Plan, seen: &Observation, waiting: bool) -> Duration {
        let ledger = self.store.ledger();
        let open = || ledger.operations.values().filter(|one| one.open());
        let confirms = |record: &HostRecord| record.answering.is_some() && record.ready.is_none();
        let boots = |(host, state): (&HostName, &HostState)| {
            state.in_transition() && confirms(ledger.host(host))
        };
        let wakes = |Operation { purpose, .. }: &Operation| {
            matches!(purpose, Move::Wake(_)) && !seems_dead(ledger.host(purpose.host()))
        };
        let waking = open().any(wakes) || plan.states.iter().any(boots);
        let in_flight = ledger.in_flight().any(|(_, _, asked)| !is_watched(asked, seen));
        // A question that could not be answered is not urgent.
        let grown_old = |question: &Question| match seen.answers.get(question) {
            Some(known) => known.answer.is_ok() && seen.turn_began.since(known.asked) > OLD_ANSWER,
            None => true,
        };
        let unanswered =
            self.questions.iter().any(|one| grown_old(one) && !self.can_wait(one, seen));
        let refused = PowerOffWatch::recently_refused(ledger, seen.at.civil);
        // A drain that is between two requests goes on as soon as it can.
        let pauses = |one: &Operation| {
            matches!(one.purpose, Move::Drain(_))
                && one.in_flight.is_empty()
                && plan.awaits(&one.purpose)
        };
        if waiting || waking || in_flight || unanswered || refused || open().any(pauses) {
            return BUSY_INTERVAL;
        }
        if open().next().is_some() || plan.states.values().any(|state| state.in_transition()) {
            WAITING_INTERVAL
        } else {
            QUIET_INTERVAL
        }
    }

    /// The time until the next turn at the latest.
    pub(super) fn until_next(&self, plan: &Plan, pace: Duration, now: Timestamp) -> Duration {
        if pace.is_zero() {
            return pace;
        }
        let edge = plan.revisit_at.into_iter().chain(self.commands.next()).min();
        let edge = edge.map(|at| at.duration_since(now));
        let edge =
            edge.map(|left| if left.is_negative() { Duration::ZERO } else { left.unsigned_abs() });
        edge.map_or(pace, |edge| edge.min(pace)).max(SOONEST)
    }
}

/// Whether a host is off, and so many wakes have failed that the next one is not watched closely.
fn seems_dead(record: &HostRecord) -> bool {
    let failed = record.failure(AttemptKind::Wake).map_or(0, |failure| failure.times);
    !record.member && failed >= WATCHED_WAKES
}

/// Whether the backend reports the end of this request's task by itself, so that the service need
/// not poll for it. This holds only for migrations, and not for the last guest of a host, because a
/// power-off may follow it at once.
fn is_watched(asked: &InFlight, seen: &Observation) -> bool {
    let Request::Migrate { from, .. } = &asked.request else { return false };
    let Some(upid) = asked.upid() else { return false };
    let runs = match seen.answers.get(&Question::Task(upid.clone())) {
        Some(known) => known.task_runs(),
        None => asked.requested_at >= seen.turn_began.civil,
    };
    // A task that the cluster lists as ended is no longer asked about, so its answer stays old.
    let ended = seen.tasks.iter().any(|task| task.upid == *upid && !task.running());
    runs && !ended && seen.guests_on(from).filter(|(_, guest)| guest.status.may_run()).count() > 1
}
