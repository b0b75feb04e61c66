//! The one state machine of problems and events.
//!
//! What a detector finds is pending until it has lasted for its delay, and then open, unless an open
//! warning already explains it. It is solved or dropped when a turn shows that it is over, and
//! forgotten once it has stayed away for [`SETTLED`].

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_messages::problems::{Flag, UNDONE_WITHIN};
use spot_planner::ledger::QUICK_RESTART;
use spot_planner::status::{Phase, Problem, ProblemKey, Severity, Status};

use super::circumstances::Circumstances;
use super::tracked::{Ending, Reading, Tracked};
use super::{causes, proof};
use crate::alerts::Alert;

/// A problem that is found again within this time after its end is still the same one.
pub(crate) const SETTLED: Duration = Duration::from_mins(2);
/// Problems that would be raised within this time of each other are raised together.
pub(crate) const TAKEN_ALONG: Duration = Duration::from_mins(10);
/// The most problems that are followed. Remarks may take only half of these places.
const PROBLEMS_AT_MOST: usize = 500;

/// A turn has one round for each class, because events are worded with the list of problems.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Class {
    Problem,
    Event,
}

impl Class {
    pub fn of(code: &BlockCode) -> Class {
        if code.is_event() { Class::Event } else { Class::Problem }
    }
}

#[derive(Default)]
pub(super) struct Tracker {
    pub tracked: BTreeMap<ProblemKey, Tracked>,
}

impl Tracker {
    /// Goes on from a service that was last `alive` then. After a longer absence, delays begin anew.
    pub fn resumed(mut saved: Vec<Tracked>, alive: Option<Timestamp>, now: Timestamp) -> Tracker {
        let is_quick_restart = alive.is_some_and(|alive| now <= alive + QUICK_RESTART);
        saved.retain(|tracked| is_quick_restart || tracked.problem.raised.is_some());

        for Tracked { problem, reading, .. } in &mut saved {
            *reading = match *reading {
                // It stays ended, and for long enough that the channels send its all-clear.
                Reading::Ended { how, .. } if problem.raised.is_some() => {
                    Reading::Ended { at: now, how }
                }
                Reading::Ended { .. } | Reading::Found | Reading::Unknown => Reading::Unknown,
            };
        }

        let pending = saved.iter_mut().filter(|tracked| tracked.phase() == Phase::Pending);
        for Tracked { delay, last_found, .. } in pending {
            // A problem that was overdue had been explained by a warning. The first turns may not
            // find that warning yet, so it counts as explained now.
            if Some(delay.due) < alive {
                delay.explained = Some(now);
            }
            // The saved time may be hours old.
            if delay.paused_since.is_none() {
                *last_found = now;
            }
        }

        let by_key = saved.into_iter().map(|tracked| (tracked.problem.key(), tracked));
        Tracker { tracked: by_key.collect() }
    }

    /// Follows one round, which has `found` these alerts. For each other one of that class, `ending`
    /// says whether it is over.
    pub fn follow(
        &mut self,
        class: Class,
        found: Vec<Alert>,
        status: &Status,
        circumstances: &Circumstances,
        ending: impl Fn(&Tracked) -> Option<Ending>,
    ) {
        for tracked in self.all_of(class).filter(|tracked| tracked.is_found()) {
            tracked.reading = Reading::Unknown;
        }

        // Of two alerts with the same key, the later one sets the delay.
        for alert in found {
            if self.admits(&alert) {
                self.track(alert, status, circumstances);
            }
        }

        for tracked in self.all_of(class).filter(|tracked| tracked.reading == Reading::Unknown) {
            tracked.reported_causes.interrupt();
            if let Some(how) = ending(tracked) {
                tracked.reading = Reading::Ended { at: status.at, how };
            }
        }

        self.forget_ended(status);
        self.raise(class, status.at);
    }

    pub fn all_of(&mut self, class: Class) -> impl Iterator<Item = &mut Tracked> {
        self.tracked.values_mut().filter(move |tracked| Class::of(&tracked.problem.code) == class)
    }

    /// Whether there is room for `alert`, and no more severe problem with the same key.
    fn admits(&self, alert: &Alert) -> bool {
        match self.tracked.get(&alert.key) {
            Some(known) => {
                let is_current = known.is_open() || known.is_found();
                !is_current || known.problem.severity <= alert.severity
            }
            None if alert.severity == Severity::Remark => self.tracked.len() < PROBLEMS_AT_MOST / 2,
            None => self.tracked.len() < PROBLEMS_AT_MOST,
        }
    }

    fn track(&mut self, alert: Alert, status: &Status, circumstances: &Circumstances) {
        let now = status.at;
        let known = self.tracked.remove(&alert.key).filter(|known| continues(&alert, known));
        let known = known.as_ref();

        let Alert { key, kind, severity, sentence, remedy, details, after, cause } = alert;
        let ProblemKey { code, host, guest, part, nuance } = key.clone();
        let mut problem = Problem {
            code,
            host,
            guest,
            part,
            nuance,
            kind,
            severity,
            since: known.map_or(now, |known| known.problem.since.min(now)),
            raised: known.and_then(|known| known.problem.raised),
            sentence,
            remedy,
            details,
            fault: false,
            accepted: known.is_some_and(|known| known.problem.accepted),
        };

        let mut reported_causes =
            known.map(|known| known.reported_causes.clone()).unwrap_or_default();
        if reported_causes.has_new_cause(&problem, cause.as_ref(), now) {
            problem.raised = Some(now);
        }

        let wake_fault = circumstances.wake_fault(&problem, known);
        let mut delay = known.map(|known| known.delay).unwrap_or_default();
        if known.is_some_and(|known| known.wake_fault != wake_fault) {
            delay.explained = None;
        }
        delay.resume(now);
        delay.wait = circumstances.wait(&problem, delay.wait, now + after);
        delay.set_due(problem.since, after, reported_causes.present_since());

        let tracked = Tracked {
            proof: proof::required(&problem, cause.as_ref(), status),
            problem,
            cause,
            wake_fault,
            last_found: now,
            delay,
            reported_causes,
            reading: Reading::Found,
        };
        self.tracked.insert(key, tracked);
    }

    /// Forgets the problems that have ended for good. One whose hours add up is only paused, until
    /// its host is down.
    fn forget_ended(&mut self, status: &Status) {
        self.tracked.retain(|_, tracked| match tracked.reading {
            Reading::Found | Reading::Unknown => true,
            Reading::Ended { .. } if tracked.delay_accumulates() => {
                tracked.delay.paused_since.get_or_insert(tracked.last_found);
                proof::host_of(&tracked.problem, status).is_some_and(|host| !host.state.is_down())
            }
            Reading::Ended { at, .. } => status.at < at + SETTLED,
        });
    }

    /// Raises what is due, causes before their symptoms.
    fn raise(&mut self, class: Class, now: Timestamp) {
        let mut candidates: Vec<_> = self
            .all_of(class)
            .filter(|tracked| tracked.is_due_by(now + TAKEN_ALONG))
            .map(|tracked| (causes::rank(&tracked.problem), tracked.problem.key()))
            .collect();
        candidates.sort();
        // Symptoms of a warning that is open already must not cause others to be raised early.
        candidates.retain(|(_, key)| !self.note_if_explained(key, now));

        let due = candidates.iter().map(|(_, key)| &self.tracked[key]);
        let due = due.filter(|tracked| tracked.delay.due <= now);
        // Events follow in a round of their own, and join what the first round has raised.
        let just_raised = self.tracked.values().filter(|tracked| {
            class == Class::Event && tracked.is_open() && tracked.problem.raised == Some(now)
        });
        let Some(highest) = due.chain(just_raised).map(|tracked| tracked.problem.severity).max()
        else {
            return;
        };

        for (_, key) in candidates {
            // Its cause may have been raised earlier in this loop.
            if !self.note_if_explained(&key, now)
                && let Some(Tracked { problem, delay, .. }) = self.tracked.get_mut(&key)
                && (delay.due <= now || is_taken_along(problem, highest, now))
            {
                problem.raised = Some(now);
            }
        }
    }

    /// Whether an open warning explains this finding. If so, that is noted.
    fn note_if_explained(&mut self, key: &ProblemKey, now: Timestamp) -> bool {
        let symptom = &self.tracked[key];
        let is_explained = self.tracked.values().any(|cause| causes::explains(cause, symptom, now));
        if is_explained && let Some(symptom) = self.tracked.get_mut(key) {
            symptom.delay.explained = Some(now);
        }
        is_explained
    }
}

/// Whether `alert` is still the `known` problem with its key, and takes over its times.
fn continues(alert: &Alert, known: &Tracked) -> bool {
    // Another fault of the policy is another problem.
    let is_other_fault =
        alert.key.code == BlockCode::PolicyRefused && known.problem.sentence != alert.sentence;
    // A remark that turns into a warning has the delay of that warning.
    !is_other_fault && known.problem.severity >= alert.severity
}

/// Whether a problem that is due soon is raised early, to share the notification of another one with
/// this `severity`. A remark takes only other remarks along.
fn is_taken_along(problem: &Problem, severity: Severity, now: Timestamp) -> bool {
    let may_be_undone = problem.code.is_event() && now < problem.since + UNDONE_WITHIN;
    !may_be_undone
        && !problem.code.has(Flag::FullDelay)
        && severity >= problem.severity.min(Severity::Warning)
}
