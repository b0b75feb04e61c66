//! The one list of problems, which every interface shows and the notifications follow.
//!
//! Each turn finds what is wrong now: known causes in [`alerts`], and outcomes in [`symptoms`]. A
//! finding is raised once it has lasted for its delay, unless a raised warning already explains it.
//! From then on it stays on the list until its [`Proof`] is seen, also across a restart.

mod causes;
mod counts;
mod faults;
mod monitors;
mod proof;
mod renewal;
mod skipped_backups;
mod symptoms;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use counts::SymptomCounts;
use faults::is_fault;
pub use faults::{guest_fault, host_fault, listed_fault};
use jiff::Timestamp;
pub use monitors::{MonitorAnswer, monitor_answer};
use proof::Ending;
use renewal::ReportedCauses;
use serde::{Deserialize, Serialize};
use spot_backend::Backend;
use spot_messages::BlockCode;
use spot_messages::problems::{Flag, Proof};
use spot_model::{Observation, Vmid};
use spot_planner::ledger::QUICK_RESTART;
use spot_planner::ledger::backup_results::JobResult;
use spot_planner::plan::Plan;
use spot_planner::status::{GuestView, HostView, ModeCode, Problem, Severity, Status};
use spot_policy::Policy;
use symptoms::Outcomes;

use crate::Service;
use crate::alerts::{self, Alert, AlertKey, AlertTopic};
use crate::journal::Journal;

/// A problem that is found again within this time after its end is still the same one.
pub(crate) const SETTLED: Duration = Duration::from_mins(2);
/// Problems that would be raised within this time of each other are raised together.
pub(crate) const TAKEN_ALONG: Duration = Duration::from_mins(10);
/// A symptom has this long to pass after its cause has.
const RECOVERY_GRACE: Duration = Duration::from_mins(15);
/// The delay of a finding outlasts a restart once it has run for this long.
const TIMER_SAVE_DELAY: Duration = Duration::from_mins(10);
/// The most problems that are followed. Remarks may take only half of these places.
const PROBLEMS_AT_MOST: usize = 500;

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Tracked {
    problem: Problem,
    proof: Proof,
    /// The block that its sentence names as the cause.
    #[serde(default)]
    cause: Option<AlertKey>,
    /// When it is raised, if it lasts.
    due: Timestamp,
    last_found: Timestamp,
    /// The part of the time since it began that does not count towards its delay.
    #[serde(default)]
    paused: Duration,
    /// Since when its host has lost no time, because it has a reason to be on.
    #[serde(default)]
    paused_since: Option<Timestamp>,
    #[serde(default)]
    told: ReportedCauses,
    #[serde(skip)]
    is_found: bool,
    /// When a raised warning last explained it.
    #[serde(default)]
    explained: Option<Timestamp>,
    #[serde(skip)]
    ended: Option<(Timestamp, Ending)>,
}

impl Tracked {
    fn is_open(&self) -> bool {
        self.problem.raised.is_some() && self.ended.is_none()
    }

    /// Its pauses, if it is found again `now`.
    fn paused_by(&self, now: Timestamp) -> Duration {
        let pause = self.paused_since.map(|since| now.duration_since(since).unsigned_abs());
        self.paused + pause.unwrap_or_default()
    }

    /// Whether it is raised by the hours that its host has lost since it was last off.
    fn adds_up(&self) -> bool {
        matches!(self.problem.code, BlockCode::StaysOn | BlockCode::Unproven)
            && self.problem.raised.is_none()
            && self.proof != Proof::CardWorks
    }

    fn is_due_by(&self, time: Timestamp) -> bool {
        self.is_found && self.problem.raised.is_none() && self.due <= time
    }
}

/// The row in the journal.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct SavedProblems {
    tracked: Vec<Tracked>,
    counts: SymptomCounts,
}

impl SavedProblems {
    /// If the row cannot be read, the problems that last are found anew.
    fn read(journal: &Journal) -> SavedProblems {
        let json = journal.saved_problems().ok().flatten();
        json.and_then(|json| serde_json::from_str(&json).ok()).unwrap_or_default()
    }
}

/// The list as the service last saved it.
pub fn remembered(journal: &Journal) -> Vec<Problem> {
    let open = SavedProblems::read(journal).tracked.into_iter().filter(Tracked::is_open);
    by_severity(open.map(|tracked| tracked.problem).collect())
}

#[derive(Default)]
pub struct ProblemList {
    tracked: BTreeMap<AlertKey, Tracked>,
    counts: SymptomCounts,
    /// The problems that cannot end in this turn.
    unjudged: Vec<BlockCode>,
    /// What came of the last run of each backup job.
    backup_results: BTreeMap<String, JobResult>,
    /// The backups that the owner has skipped on purpose.
    skipped_backups: Vec<AlertKey>,
    /// The guests whose signal is a problem, and has not been read since.
    unread_guests: Vec<Vmid>,
    /// What the journal has, as far as a change of it is worth a write.
    saved: (Vec<Revision>, SymptomCounts),
}

/// A problem, its severity, when it was raised, whether it is accepted, the day it was last found,
/// and the beginning of its pause.
type Revision = (AlertKey, Severity, Option<Timestamp>, bool, i64, Option<Timestamp>);

impl ProblemList {
    /// Takes the list over from the previous service. After a longer absence, delays begin anew.
    pub(crate) fn resumed(journal: &Journal, alive: Option<Timestamp>, now: Timestamp) -> Self {
        let SavedProblems { tracked, counts } = SavedProblems::read(journal);
        let tracked = tracked.into_iter().map(|tracked| ((&tracked.problem).into(), tracked));
        let mut list = ProblemList { tracked: tracked.collect(), counts, ..Self::default() };
        list.saved = list.revisions();
        let is_quick = alive.is_some_and(|alive| now <= alive + QUICK_RESTART);
        list.tracked.retain(|_, tracked| is_quick || tracked.is_open());
        // These had joined a cause, which the first turns may not find yet.
        for tracked in list.tracked.values_mut() {
            if tracked.problem.raised.is_none() && Some(tracked.due) < alive {
                tracked.explained = Some(now);
            }
        }
        list
    }

    /// Follows one turn, and writes the list into its status. `findings` are those that the status
    /// does not show, and `stopped` the guests that it leaves out.
    pub fn update(
        &mut self,
        status: &mut Status,
        findings: Vec<Alert>,
        stopped: &[GuestView],
        policy: Option<&Policy>,
    ) {
        for tracked in self.tracked.values_mut() {
            tracked.is_found = false;
        }
        // Of two alerts with the same key, the later one sets the delay.
        for mut alert in alerts::states(status).into_iter().chain(findings) {
            if self.skipped_backups.contains(&alert.key) {
                alert.severity = Severity::Remark;
            }
            self.note(alert, status);
        }
        self.end_those_not_found(status, stopped);
        self.withhold_all_clears_of_backups(status.at);
        self.raise(status.at);
        let (mut listed, mut solved) = (Vec::new(), Vec::new());
        for Tracked { problem, is_found, ended, .. } in self.tracked.values_mut() {
            if let Some(policy) = policy {
                let mut accepted = policy.accepted.iter();
                problem.accepted =
                    accepted.any(|item| item.covers(problem.code.as_str(), problem.subjects()));
            }
            // Otherwise a monitor would report a recovery at every new attempt.
            let is_retried =
                host_of(problem, status).is_some_and(|host| host.state.is_in_transition());
            problem.fault =
                if *is_found { is_fault(problem, status) } else { problem.fault && is_retried };
            match ended {
                None if problem.fault || problem.raised.is_some() => listed.push(problem.clone()),
                Some((_, Ending::Solved)) if problem.raised.is_some() => {
                    solved.push(problem.clone())
                }
                None | Some(_) => {}
            }
        }
        (status.problems, status.solved) = (by_severity(listed), solved);
    }

    fn note(&mut self, alert: Alert, status: &Status) {
        let Alert { key, kind, severity, sentence, remedy, after, cause, .. } = alert;
        let places =
            if severity == Severity::Remark { PROBLEMS_AT_MOST / 2 } else { PROBLEMS_AT_MOST };
        let known = self.tracked.get(&key);
        let is_outranked = |known: &Tracked| {
            (known.is_open() || known.is_found) && known.problem.severity > severity
        };
        if known.map_or(self.tracked.len() >= places, is_outranked) {
            return;
        }
        // Another fault of the policy is another problem.
        let known = known.filter(|known| {
            key.topic != AlertTopic::PolicyRefused || known.problem.sentence == sentence
        });
        // A remark that turns into a warning has the delay of that warning.
        let known = known.filter(|known| known.problem.severity >= severity);
        let mut problem = Problem {
            code: key.topic.code().into(),
            host: key.host.as_deref().map(Into::into),
            guest: key.guest.as_ref().and_then(|guest| guest.parse().ok()).map(Vmid),
            part: key.part.clone(),
            kind,
            severity,
            since: known.map_or(status.at, |known| known.problem.since.min(status.at)),
            raised: known.and_then(|known| known.problem.raised),
            sentence,
            remedy,
            fault: false,
            accepted: known.is_some_and(|known| known.problem.accepted),
        };
        let mut told = known.map(|known| known.told.clone()).unwrap_or_default();
        if told.has_new_cause(&problem, status.at) {
            problem.raised = Some(status.at);
        }
        // A host cannot go off while it has a reason to be on, so its time to recover begins after.
        let was_paused = known.is_some_and(|known| known.paused_since.is_some());
        let explained = known
            .and_then(|known| known.explained)
            .map(|at| if was_paused { status.at } else { at });
        let recovered = explained.map_or(Timestamp::MIN, |explained| explained + RECOVERY_GRACE);
        let paused = known.map_or(Duration::ZERO, |known| known.paused_by(status.at));
        let tracked = Tracked {
            proof: proof::required(&problem, status),
            cause,
            due: recovered.max(problem.since + paused + after),
            paused,
            paused_since: None,
            last_found: status.at,
            told,
            is_found: true,
            explained,
            ended: None,
            problem,
        };
        self.tracked.insert(key, tracked);
    }

    fn end_those_not_found(&mut self, status: &Status, stopped: &[GuestView]) {
        let is_observed = status.is_complete();
        // A turn in which nothing may be done does not look for most problems.
        let is_halted =
            status.trouble.is_some() || status.holds.iter().any(|hold| hold.code.blocks_all());
        self.tracked.retain(|key, tracked| {
            if !tracked.is_found {
                tracked.told.interrupt();
            }
            let is_always_judged = tracked.problem.fault
                || tracked.problem.code.blocks_all()
                || (tracked.proof == Proof::VotesSuffice && status.quorate == Some(true));
            let can_end =
                !key.topic.needs_observation() || (is_observed && (is_always_judged || !is_halted));
            let is_judged = !self.unjudged.contains(&tracked.problem.code);
            if can_end && is_judged && !tracked.is_found && tracked.ended.is_none() {
                // The signal of a guest is reported only while it keeps a host on.
                let is_unread = proof::guest_with_unread_signal(&tracked.problem)
                    .is_some_and(|guest| self.unread_guests.contains(&guest));
                let proof = if is_unread { Proof::QuietWeek } else { tracked.proof };
                let ending =
                    proof::ending(proof, &tracked.problem, tracked.last_found, status, stopped);
                tracked.ended = ending.map(|ending| (status.at, ending));
            }
            match tracked.ended {
                None => true,
                Some((at, _)) if tracked.adds_up() => {
                    tracked.paused_since.get_or_insert(at);
                    host_of(&tracked.problem, status).is_some_and(|host| !host.state.is_down())
                }
                Some((at, _)) => status.at < at + SETTLED,
            }
        });
    }

    /// A lost backup is solved only by a run that succeeds. The forecast of a missed backup also
    /// ends when that backup is lost, which is no all-clear either.
    fn withhold_all_clears_of_backups(&mut self, now: Timestamp) {
        for Tracked { problem, ended, .. } in self.tracked.values_mut().filter(|it| !it.is_found) {
            let result = problem.part.as_ref().and_then(|job| self.backup_results.get(job));
            let is_dropped = match problem.code {
                BlockCode::BackupMissed => {
                    let loss = result.and_then(|result| result.problem.as_ref());
                    loss.is_some_and(|loss| now < loss.due + RECOVERY_GRACE)
                }
                BlockCode::BackupFailed | BlockCode::BackupLost => {
                    let has_succeeded = result.is_some_and(JobResult::has_succeeded);
                    ended.is_some() && !has_succeeded
                }
                _ => false,
            };
            if is_dropped {
                *ended = Some((ended.map_or(now, |(at, _)| at), Ending::Dropped));
            }
        }
    }

    /// Raises what is due, causes before their symptoms.
    fn raise(&mut self, now: Timestamp) {
        let soon = self.tracked.iter().filter(|(_, tracked)| tracked.is_due_by(now + TAKEN_ALONG));
        let mut soon = Vec::from_iter(
            soon.map(|(key, tracked)| (causes::rank(&tracked.problem), key.clone())),
        );
        soon.sort();
        soon.retain(|(_, key)| !self.joins_its_cause(key, now));
        let due =
            soon.iter().map(|(_, key)| &self.tracked[key]).filter(|tracked| tracked.due <= now);
        let Some(loudest) = due.map(|tracked| tracked.problem.severity).max() else { return };
        for (_, key) in soon {
            if !self.joins_its_cause(&key, now)
                && let Some(Tracked { problem, due, .. }) = self.tracked.get_mut(&key)
            {
                let is_taken_along = !problem.code.has(Flag::FullDelay)
                    && loudest >= problem.severity.min(Severity::Warning);
                problem.raised = (*due <= now || is_taken_along).then_some(now);
            }
        }
    }

    /// Whether an open warning explains this finding. If so, that is noted.
    fn joins_its_cause(&mut self, key: &AlertKey, now: Timestamp) -> bool {
        let symptom = &self.tracked[key].problem;
        let is_explained = self
            .tracked
            .values()
            .any(|cause| cause.is_open() && causes::explains(cause, symptom, now));
        if let Some(symptom) = self.tracked.get_mut(key).filter(|_| is_explained) {
            symptom.explained = Some(now);
        }
        is_explained
    }

    fn worth_saving(&self) -> impl Iterator<Item = (&AlertKey, &Tracked)> {
        self.tracked.iter().filter(|(_, Tracked { problem, last_found, .. })| {
            problem.raised.is_some() || problem.since + TIMER_SAVE_DELAY <= *last_found
        })
    }

    fn revisions(&self) -> (Vec<Revision>, SymptomCounts) {
        let revisions =
            self.worth_saving().map(|(key, Tracked { problem, last_found, paused_since, .. })| {
                let day = last_found.as_second() / 86_400;
                (
                    key.clone(),
                    problem.severity,
                    problem.raised,
                    problem.accepted,
                    day,
                    *paused_since,
                )
            });
        (revisions.collect(), self.counts.completed())
    }
}

impl<S: Backend> Service<S> {
    /// Writes the list into the status of this turn, and saves it if it has changed.
    pub(crate) fn list_problems(
        &mut self,
        status: &mut Status,
        plan: &Plan,
        seen: &Observation,
        stopped: &[GuestView],
    ) {
        let policy = self.policy.as_ref().map(|in_force| &*in_force.policy);
        let crashes = self.store.ledger().repeated_crashes(status.at);
        let crashing = crashes.map(|times| spot_planner::blocked!("service_crashing", times));
        let found = plan.findings.iter().cloned().chain(self.task_faults.all()).chain(crashing);
        let found = found
            .filter(|found| status.mode == ModeCode::Act || found.code != BlockCode::BackupLost);
        let mut findings =
            Vec::from_iter(found.filter_map(|found| alerts::finding_alert(&found, status)));
        if let Some(policy) = policy.filter(|_| status.mode == ModeCode::Act) {
            let outcomes = Outcomes { status, policy, plan, seen, ledger: self.store.ledger() };
            findings.extend(outcomes.symptoms(&mut self.problems.counts));
        }
        self.problems.unjudged = proof::unjudged(seen);
        self.problems.backup_results.clone_from(&self.store.ledger().backups.results);
        self.problems.skipped_backups = skipped_backups::intended(
            self.store.ledger(),
            &self.problems.skipped_backups,
            status.at,
        );
        let tracked = self.problems.tracked.values();
        self.problems.unread_guests = tracked
            .filter_map(|tracked| proof::guest_with_unread_signal(&tracked.problem))
            .filter(|guest| {
                policy.is_none_or(|policy| {
                    !proof::signals_are_read(*guest, policy, seen, self.store.ledger())
                })
            })
            .collect();
        self.problems.update(status, findings, stopped, policy);
        let revisions = self.problems.revisions();
        if revisions != self.problems.saved {
            let tracked =
                self.problems.worth_saving().map(|(_, tracked)| tracked.clone()).collect();
            let saved = SavedProblems { tracked, counts: self.problems.counts.completed() };
            let json = serde_json::to_string(&saved).expect("problems are always JSON");
            // The turn itself reports a journal that cannot be written, and the next one tries
            // again.
            if self.store.save_problems(&json).is_ok() {
                self.problems.saved = revisions;
            }
        }
    }
}

fn by_severity(mut problems: Vec<Problem>) -> Vec<Problem> {
    problems.sort_by_key(|problem| (problem.accepted, Reverse(problem.severity)));
    problems
}

fn host_of<'a>(problem: &Problem, status: &'a Status) -> Option<&'a HostView> {
    status.hosts.iter().find(|host| problem.host.as_ref() == Some(&host.name))
}
