//! The one list of problems, which every interface shows and the notifications follow.
//!
//! Each turn finds what is wrong now: known causes in [`alerts`], and outcomes in [`symptoms`]. A
//! finding is raised once it has lasted for its delay, unless a raised warning already explains it
//! or its host is [`expected`] back. From then on it stays on the list until its [`Proof`] is seen,
//! also across a restart.

mod causes;
mod counts;
mod drained_starts;
mod expected;
mod faults;
mod inactive_storages;
mod losses;
mod missed_sleeps;
mod monitors;
mod outcomes;
mod power_cuts;
mod proof;
mod raised;
mod reboot_loops;
mod renewal;
mod skipped_backups;
mod symptoms;

use std::cell::OnceCell;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use counts::SymptomCounts;
use expected::ExpectedHosts;
use faults::is_fault;
pub use faults::{guest_fault, host_fault, listed_fault};
use jiff::Timestamp;
use losses::Loss;
use missed_sleeps::{MissedSleeps, SleepRecords};
pub use monitors::{MonitorAnswer, monitor_answer};
use outcomes::Outcomes;
use proof::Ending;
use renewal::ReportedCauses;
use serde::{Deserialize, Serialize};
use spot_backend::Backend;
use spot_messages::BlockCode;
use spot_messages::problems::{AT_ONCE, Flag, Proof};
use spot_model::{HostName, Observation, Vmid};
use spot_planner::facts::Facts;
use spot_planner::facts::hosts::sender;
use spot_planner::ledger::backup_results::JobResult;
use spot_planner::ledger::{Ledger, QUICK_RESTART};
use spot_planner::plan::Plan;
use spot_planner::status::{GuestView, HostView, ModeCode, Problem, Severity, Status};
use spot_policy::Policy;

use crate::Service;
use crate::alerts::{self, Alert, AlertKey, AlertTopic};
use crate::journal::{Journal, JournalStore};

/// A problem that is found again within this time after its end is still the same one.
pub(crate) const SETTLED: Duration = Duration::from_mins(2);
/// Problems that would be raised within this time of each other are raised together.
pub(crate) const TAKEN_ALONG: Duration = Duration::from_mins(10);
/// After a cause has ended, its symptom has this long to disappear before it is raised itself.
const RECOVERY_GRACE: Duration = Duration::from_mins(15);
/// A finding that is not raised yet is saved once it has lasted this long, so that a restart does
/// not begin its delay anew.
const TIMER_SAVE_DELAY: Duration = Duration::from_mins(10);
/// The most problems that are followed. Remarks may take only half of these places.
const PROBLEMS_AT_MOST: usize = 500;

#[derive(Clone, Debug, Serialize, Deserialize)]
struct TrackedProblem {
    problem: Problem,
    proof: Proof,
    /// The block that the problem's sentence names as the cause.
    #[serde(default)]
    cause: Option<AlertKey>,
    /// When the problem is raised, if it lasts until then.
    due: Timestamp,
    last_found: Timestamp,
    /// The time since the problem began that does not count towards its delay.
    #[serde(default)]
    paused: Duration,
    /// Since when the delay is paused. While the host has a reason to be on, it wastes no power.
    #[serde(default)]
    paused_since: Option<Timestamp>,
    /// The causes of this problem that have been reported to the owner.
    #[serde(default, rename = "told")]
    reported_causes: ReportedCauses,
    /// Whether the problem was found in this turn.
    #[serde(skip)]
    is_found: bool,
    /// When a raised warning last explained this problem as one of its symptoms.
    #[serde(default)]
    explained: Option<Timestamp>,
    /// A wake fails because no packet can be sent. That is over as soon as one can, even if the
    /// host is no longer needed.
    #[serde(default)]
    lacks_sender: bool,
    /// A wake fails because its host is lost. See [`causes::follows_from_loss`].
    #[serde(default)]
    follows_from_loss: bool,
    /// Whether a host that is expected back explains the problem in this turn.
    #[serde(skip)]
    awaits_host: bool,
    /// That host is the problem's own, and has gone down in a power cut.
    #[serde(skip)]
    awaits_boot_after_cut: bool,
    /// If that host returns early, the problem has until then to disappear.
    #[serde(skip)]
    clears_by: Option<Timestamp>,
    #[serde(skip)]
    ended: Option<Ended>,
}

/// When and how a problem has ended.
#[derive(Clone, Copy, Debug)]
struct Ended {
    at: Timestamp,
    how: Ending,
}

impl TrackedProblem {
    fn is_open(&self) -> bool {
        self.problem.raised.is_some() && self.ended.is_none()
    }

    /// Whether the owner knows of it. The alarm about a lost host stands for its failed wakes.
    fn is_reported(&self) -> bool {
        self.problem.raised.is_some() || (self.follows_from_loss && self.explained.is_some())
    }

    /// The total length of its pauses, if it is found again `now`.
    fn paused_by(&self, now: Timestamp) -> Duration {
        let pause = self.paused_since.map(|since| now.duration_since(since).unsigned_abs());
        self.paused + pause.unwrap_or_default()
    }

    /// Whether the delay of this problem counts all the hours that its host was on in vain since it
    /// was last off. Such a delay is paused, not reset, while the problem is not found.
    fn delay_accumulates(&self) -> bool {
        matches!(self.problem.code, BlockCode::StaysOn | BlockCode::Unproven)
            && self.problem.raised.is_none()
            && self.proof != Proof::CardWorks
    }

    /// Whether `alert`, which has the same key, is still this problem and takes over its times.
    fn is_continued_by(&self, alert: &Alert) -> bool {
        // Another fault of the policy is another problem.
        let is_other_fault =
            alert.key.topic == AlertTopic::PolicyRefused && self.problem.sentence != alert.sentence;
        // A remark that turns into a warning has the delay of that warning.
        !is_other_fault && self.problem.severity >= alert.severity
    }

    /// Whether this status would show the problem if it were still there.
    fn would_be_found(&self, key: &AlertKey, status: &Status) -> bool {
        if !key.topic.needs_observation() {
            return true;
        }
        // A turn in which nothing may be done does not look for most problems.
        let is_halted =
            status.trouble.is_some() || status.holds.iter().any(|block| block.code.blocks_all());
        status.is_complete() && (!is_halted || self.is_checked_while_halted(status))
    }

    fn is_checked_while_halted(&self, status: &Status) -> bool {
        if self.problem.fault || self.problem.code.blocks_all() {
            return true;
        }
        self.proof == Proof::VotesSuffice && status.quorate == Some(true)
    }

    /// Whether this is a warning of a missed backup whose host is `leased` for the next run. That
    /// does not fix the policy, so it earns neither an all-clear nor a second warning afterwards.
    fn is_hidden_by_lease(&self, leased: &[(HostName, String)]) -> bool {
        let Problem { code, host, part, .. } = &self.problem;
        *code == BlockCode::BackupMissed
            && self.is_open()
            && leased
                .iter()
                .any(|(on, job)| host.as_ref() == Some(on) && part.as_ref() == Some(job))
    }

    /// Whether this is a warning about a guest whose move now waits for a backup. Its earlier cause
    /// is not checked during that time.
    fn is_hidden_by_backup(&self, status: &Status) -> bool {
        let mut blocks = status.holds.iter().filter(|block| block.guest == self.problem.guest);
        self.problem.code == BlockCode::GuestWaits
            && self.is_open()
            && blocks.any(alerts::waits_for_backup)
    }

    fn is_due_by(&self, time: Timestamp) -> bool {
        self.is_found && !self.awaits_host && self.problem.raised.is_none() && self.due <= time
    }
}

/// The row in the journal.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct SavedProblems {
    tracked: Vec<TrackedProblem>,
    counts: SymptomCounts,
    sleeps: SleepRecords,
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
    let open = SavedProblems::read(journal).tracked.into_iter().filter(TrackedProblem::is_open);
    by_severity(open.map(|tracked| tracked.problem).collect())
}

#[derive(Default)]
pub struct ProblemList {
    tracked: BTreeMap<AlertKey, TrackedProblem>,
    counts: SymptomCounts,
    sleeps: MissedSleeps,
    /// The problems that cannot end in this turn, because the observation lacks the answer that
    /// would show them.
    unjudged: Vec<BlockCode>,
    /// What came of the last run of each backup job.
    backup_results: BTreeMap<String, JobResult>,
    /// The backups that the owner has skipped on purpose.
    skipped_backups: Vec<AlertKey>,
    /// See [`spot_planner::plan::Reports::leased_for_backups`].
    leased_for_backups: Vec<(HostName, String)>,
    expected: ExpectedHosts,
    losses: BTreeMap<HostName, Loss>,
    /// The guests whose signal is a problem, and has not been read since.
    unread_guests: Vec<Vmid>,
    /// The hosts that `spot` has no means to wake.
    unreachable: Vec<HostName>,
    /// The state at the last write to the journal. The list is written again when it differs from
    /// this.
    saved: (Vec<Revision>, SymptomCounts, missed_sleeps::Revision),
}

/// The parts of a problem whose change is worth a write to the journal.
#[derive(PartialEq)]
struct Revision {
    key: AlertKey,
    severity: Severity,
    raised: Option<Timestamp>,
    accepted: bool,
    day_last_found: i64,
    paused_since: Option<Timestamp>,
}

impl ProblemList {
    /// Takes the list over from the previous service. After a longer absence, delays begin anew.
    pub(crate) fn resumed(journal: &Journal, alive: Option<Timestamp>, now: Timestamp) -> Self {
        let SavedProblems { tracked, counts, sleeps } = SavedProblems::read(journal);
        let tracked =
            tracked.into_iter().map(|tracked| ((&tracked.problem).into(), tracked)).collect();
        let sleeps = MissedSleeps::resumed(sleeps, alive);
        let mut list = ProblemList { tracked, counts, sleeps, ..Self::default() };
        list.saved = list.revisions();

        let is_quick_restart = alive.is_some_and(|alive| now <= alive + QUICK_RESTART);
        list.tracked.retain(|_, tracked| is_quick_restart || tracked.is_open());

        // A problem that was overdue and not raised had been explained by a warning. The first
        // turns may not find that warning yet, so it counts as explained now.
        for tracked in list.tracked.values_mut() {
            if tracked.problem.raised.is_none() && alive.is_some_and(|alive| tracked.due < alive) {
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
            if alert.key.topic == AlertTopic::Lost {
                self.explain_loss(&mut alert);
            }
            self.track(alert, status);
        }

        self.end_those_not_found(status, stopped);
        self.forget_ended(status);
        self.withhold_all_clears_of_backups(status.at);
        self.raise(status.at);
        self.write_into(status, policy);
    }

    /// Adds what is known of its cause to the `alert` about a lost host.
    fn explain_loss(&self, alert: &mut Alert) {
        let host = alert.key.host.as_deref().map(HostName::from);
        if let Some((host, loss)) = host.and_then(|host| self.losses.get_key_value(&host)) {
            loss.explain(alert, host, self.expected.back_by(host));
        }

        // Whether the host is missed is decided once. If it is needed only later, its wake is
        // judged like any other.
        if let Some(known) = self.tracked.get(&alert.key).filter(|known| known.is_open()) {
            alert.severity = known.problem.severity;
        }
    }

    fn write_into(&mut self, status: &mut Status, policy: Option<&Policy>) {
        let mut listed = Vec::new();
        let mut solved = Vec::new();
        for tracked in self.tracked.values_mut() {
            let is_reported = tracked.is_reported();
            let TrackedProblem { problem, is_found, ended, awaits_boot_after_cut, .. } = tracked;
            if let Some(policy) = policy {
                problem.accepted = policy
                    .accepted
                    .iter()
                    .any(|acceptance| acceptance.covers(problem.code.as_str(), problem.subjects()));
            }

            // A fault lasts while its host is woken or powered off again. Otherwise a monitor would
            // report a recovery at every new attempt.
            let is_retried = host_of(problem, status).is_some_and(|host| host.is_in_transition());
            problem.fault =
                if *is_found { is_fault(problem, status) } else { problem.fault && is_retried };

            let is_listed_early = problem.fault || problem.code.has(Flag::ListedAtOnce);
            match ended {
                // A host that still has its time to boot needs nobody's attention.
                None if problem.fault && *awaits_boot_after_cut && !is_reported => {
                    listed.push(Problem { severity: Severity::Remark, ..problem.clone() })
                }
                None if is_listed_early || is_reported => listed.push(problem.clone()),
                Some(Ended { how: Ending::Solved, .. }) if problem.raised.is_some() => {
                    solved.push(problem.clone())
                }
                None | Some(_) => {}
            }
        }

        status.problems = by_severity(listed);
        status.solved = solved;
    }

    /// Whether the list has room for `alert`, and no more severe problem with the same key.
    fn admits(&self, alert: &Alert) -> bool {
        match self.tracked.get(&alert.key) {
            Some(known) => {
                let is_current = known.is_open() || known.is_found;
                !is_current || known.problem.severity <= alert.severity
            }
            None if alert.severity == Severity::Remark => self.tracked.len() < PROBLEMS_AT_MOST / 2,
            None => self.tracked.len() < PROBLEMS_AT_MOST,
        }
    }

    fn track(&mut self, alert: Alert, status: &Status) {
        if !self.admits(&alert) {
            return;
        }

        let known = self.tracked.get(&alert.key).filter(|known| known.is_continued_by(&alert));
        let Alert { key, kind, severity, sentence, remedy, details, after, cause, .. } = alert;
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
            details,
            fault: false,
            accepted: known.is_some_and(|known| known.problem.accepted),
        };

        let mut reported_causes =
            known.map(|known| known.reported_causes.clone()).unwrap_or_default();
        if reported_causes.has_new_cause(&problem, cause.as_ref(), status.at) {
            problem.raised = Some(status.at);
        }

        let lacks_sender = causes::lacks_sender(&problem, known, &self.unreachable);
        let follows_from_loss = causes::follows_from_loss(&problem, &self.losses);
        // A host cannot go off while it has a reason to be on. So after a pause, the grace in which
        // an explained symptom may disappear begins anew.
        let was_paused = known.is_some_and(|known| known.paused_since.is_some());
        let explained = known
            .filter(|known| known.lacks_sender == lacks_sender)
            .filter(|known| known.follows_from_loss == follows_from_loss)
            .and_then(|known| known.explained)
            .map(|at| if was_paused { status.at } else { at });
        let recovered = explained.map_or(Timestamp::MIN, |explained| explained + RECOVERY_GRACE);
        let paused = known.map_or(Duration::ZERO, |known| known.paused_by(status.at));

        let back_by = self.expected.explains_until(&problem);
        let clears_by = match back_by {
            Some(back_by) => Some(back_by.min(status.at + after)),
            None => known.and_then(|known| known.clears_by),
        };
        let awaited = back_by.or(clears_by).unwrap_or(Timestamp::MIN);
        let loss = problem.host.as_ref().and_then(|host| self.losses.get(host));

        let tracked = TrackedProblem {
            proof: proof::required(&problem, status),
            cause,
            due: recovered.max(awaited).max(problem.since + paused + after),
            paused,
            paused_since: None,
            last_found: status.at,
            reported_causes,
            is_found: true,
            explained,
            lacks_sender,
            follows_from_loss,
            awaits_host: back_by.is_some(),
            awaits_boot_after_cut: back_by.is_some() && loss.is_some_and(Loss::is_power_cut),
            clears_by,
            ended: None,
            problem,
        };
        self.tracked.insert(key, tracked);
    }

    fn end_those_not_found(&mut self, status: &Status, stopped: &[GuestView]) {
        for (key, tracked) in self.tracked.iter_mut().filter(|(_, tracked)| !tracked.is_found) {
            tracked.reported_causes.interrupt();
            if tracked.ended.is_some()
                || self.unjudged.contains(&tracked.problem.code)
                || tracked.is_hidden_by_lease(&self.leased_for_backups)
                || tracked.is_hidden_by_backup(status)
                || !tracked.would_be_found(key, status)
            {
                continue;
            }

            // The signal of a guest is reported only while it keeps a host on.
            let is_unread = proof::guest_with_unread_signal(&tracked.problem)
                .is_some_and(|guest| self.unread_guests.contains(&guest));
            let can_send_again = tracked.lacks_sender
                && tracked
                    .problem
                    .host
                    .as_ref()
                    .is_some_and(|host| !self.unreachable.contains(host));
            let proof = if is_unread {
                Proof::QuietWeek
            } else if can_send_again {
                Proof::NotFound
            } else {
                tracked.proof
            };

            let host = tracked.problem.host.as_ref();
            let is_solved = self.sleeps.has_solved(&tracked.problem, tracked.last_found)
                && !host.is_some_and(|host| self.counts.still_waits_daily(host));
            let ending = if is_solved {
                Some(Ending::Solved)
            } else {
                proof::ending(proof, tracked, status, stopped)
            };
            tracked.ended = ending.map(|how| Ended { at: status.at, how });
        }
    }

    /// Forgets the problems that have ended for good. One whose hours add up is only paused, until
    /// its host is down.
    fn forget_ended(&mut self, status: &Status) {
        self.tracked.retain(|_, tracked| match tracked.ended {
            None => true,
            Some(Ended { at, .. }) if tracked.delay_accumulates() => {
                tracked.paused_since.get_or_insert(at);
                host_of(&tracked.problem, status).is_some_and(|host| !host.state.is_down())
            }
            Some(Ended { at, .. }) => status.at < at + SETTLED,
        });
    }

    /// Keeps a false all-clear about a backup from being sent. A failed or lost backup counts as
    /// solved only after a run that succeeds. The forecast that a backup will be missed also
    /// disappears when it has come true, and is then dropped silently.
    fn withhold_all_clears_of_backups(&mut self, now: Timestamp) {
        let not_found = self.tracked.values_mut().filter(|tracked| !tracked.is_found);
        for TrackedProblem { problem, ended, .. } in not_found {
            let result = problem.part.as_ref().and_then(|job| self.backup_results.get(job));
            let is_dropped = match problem.code {
                BlockCode::BackupMissed => result
                    .into_iter()
                    .flat_map(JobResult::losses)
                    .any(|loss| now < loss.due + RECOVERY_GRACE),
                BlockCode::BackupFailed | BlockCode::BackupLost => {
                    let has_succeeded = result.is_some_and(JobResult::has_succeeded);
                    ended.is_some() && !has_succeeded
                }
                _ => false,
            };
            if is_dropped {
                let at = ended.map_or(now, |ended| ended.at);
                *ended = Some(Ended { at, how: Ending::Dropped });
            }
        }
    }

    /// Raises what is due, causes before their symptoms.
    fn raise(&mut self, now: Timestamp) {
        let mut candidates: Vec<_> = self
            .tracked
            .iter()
            .filter(|(_, tracked)| tracked.is_due_by(now + TAKEN_ALONG))
            .map(|(key, tracked)| (causes::rank(&tracked.problem), key.clone()))
            .collect();
        candidates.sort();
        // Symptoms of a warning that is open already must not cause others to be raised early.
        candidates.retain(|(_, key)| !self.note_if_explained(key, now));

        let highest_due_severity = candidates
            .iter()
            .map(|(_, key)| &self.tracked[key])
            .filter(|tracked| tracked.due <= now)
            .map(|tracked| tracked.problem.severity)
            .max();
        let Some(highest_due_severity) = highest_due_severity else { return };

        for (_, key) in candidates {
            // Its cause may have been raised earlier in this loop.
            if self.note_if_explained(&key, now) {
                continue;
            }
            let Some(TrackedProblem { problem, due, .. }) = self.tracked.get_mut(&key) else {
                continue;
            };
            // A problem that is due soon is raised early, so that it shares the notification. But a
            // due remark takes only other remarks along.
            let is_taken_along = !problem.code.has(Flag::FullDelay)
                && highest_due_severity >= problem.severity.min(Severity::Warning);
            if *due <= now || is_taken_along {
                problem.raised = Some(now);
            }
        }
    }

    /// Whether an open warning explains this finding. If so, that is noted.
    fn note_if_explained(&mut self, key: &AlertKey, now: Timestamp) -> bool {
        let symptom = &self.tracked[key];
        let is_explained = self.tracked.values().any(|cause| causes::covers(cause, symptom, now));
        if is_explained && let Some(symptom) = self.tracked.get_mut(key) {
            symptom.explained = Some(now);
        }
        is_explained
    }

    fn worth_saving(&self) -> impl Iterator<Item = (&AlertKey, &TrackedProblem)> {
        self.tracked.iter().filter(|(_, TrackedProblem { problem, last_found, .. })| {
            problem.raised.is_some() || problem.since + TIMER_SAVE_DELAY <= *last_found
        })
    }

    fn revisions(&self) -> (Vec<Revision>, SymptomCounts, missed_sleeps::Revision) {
        let revisions = self.worth_saving().map(|(key, tracked)| Revision {
            key: key.clone(),
            severity: tracked.problem.severity,
            raised: tracked.problem.raised,
            accepted: tracked.problem.accepted,
            day_last_found: tracked.last_found.as_second() / 86_400,
            paused_since: tracked.paused_since,
        });
        (revisions.collect(), self.counts.completed(), self.sleeps.revision())
    }

    /// Copies the facts of this turn that decide whether a problem is due or may end, and whether a
    /// failed backup is only a remark. [`ProblemList::update`] reads them, so this must come first.
    fn refresh_facts(
        &mut self,
        policy: Option<&Policy>,
        seen: &Observation,
        ledger: &Ledger,
        now: Timestamp,
    ) {
        self.unjudged = proof::unjudged(seen);
        self.backup_results.clone_from(&ledger.backups.results);
        self.skipped_backups = skipped_backups::intended(ledger, &self.skipped_backups, now);

        self.unreachable = seen
            .send_failures
            .keys()
            .filter(|host| {
                let facts = policy.map(|policy| Facts::new(policy, seen, ledger, now));
                facts.is_some_and(|facts| sender::why_unreachable(&facts, host).is_some())
            })
            .cloned()
            .collect();

        self.unread_guests = self
            .tracked
            .values()
            .filter_map(|tracked| proof::guest_with_unread_signal(&tracked.problem))
            .filter(|guest| {
                policy.is_none_or(|policy| !proof::signals_are_read(*guest, policy, seen, ledger))
            })
            .collect();
    }

    fn save_if_changed(&mut self, store: &mut JournalStore) {
        let revisions = self.revisions();
        if revisions == self.saved {
            return;
        }

        let tracked = self.worth_saving().map(|(_, tracked)| tracked.clone()).collect();
        let sleeps = self.sleeps.records.clone();
        let saved = SavedProblems { tracked, counts: self.counts.completed(), sleeps };
        let json = serde_json::to_string(&saved).expect("problems are always JSON");
        // The turn itself reports a journal that cannot be written, and the next one tries again.
        if store.save_problems(&json).is_ok() {
            self.saved = revisions;
        }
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
        let ledger = self.store.ledger();
        let is_armed = status.mode == ModeCode::Act;

        let mut blocks = plan.reports.findings.clone();
        blocks.extend(self.task_faults.all());
        blocks.extend(drained_starts::find(ledger));
        blocks.extend(self.problems.counts.reboot_loops.follow(seen, ledger, status.at));
        if let Some(times) = ledger.repeated_crashes(status.at) {
            blocks.push(spot_planner::blocked!("service_crashing", times));
        }

        let mut findings: Vec<Alert> = blocks
            .iter()
            .filter(|block| is_armed || block.code != BlockCode::BackupLost)
            .filter_map(|block| alerts::finding_alert(block, status))
            .collect();
        if is_armed && let Some(policy) = policy {
            let outcomes = Outcomes { status, policy, plan, seen, ledger, facts: OnceCell::new() };
            let ProblemList { counts, sleeps, .. } = &mut self.problems;
            findings.extend(outcomes.symptoms(counts, sleeps));
        }

        let mut undone_sleeps = Vec::new();
        if let Some(policy) = policy {
            let storages = &mut self.problems.counts.inactive_storages;
            // These have had their delay already, and a guest may be without its disk.
            let confirmed = storages.follow(policy, seen, ledger, status.at);
            undone_sleeps = confirmed.entries;
            let alerts =
                confirmed.findings.iter().filter_map(|block| alerts::finding_alert(block, status));
            findings.extend(alerts.map(|alert| Alert { after: AT_ONCE, ..alert }));
        }

        self.problems.refresh_facts(policy, seen, ledger, status.at);
        self.problems.leased_for_backups.clone_from(&plan.reports.leased_for_backups);

        // Working out the facts takes time, and in most turns no host is missing.
        let needs_facts =
            expected::may_apply(ledger) || self.problems.counts.power_cut.applies(ledger);
        let facts = match policy {
            Some(policy) if needs_facts => Some(Facts::new(policy, seen, ledger, status.at)),
            Some(_) | None => None,
        };
        (self.problems.expected, self.problems.losses) = facts
            .as_ref()
            .map(|facts| {
                let expected = ExpectedHosts::find(facts, &self.settings.here);
                let losses = losses::find(facts, plan, &expected);
                (expected, losses)
            })
            .unwrap_or_default();
        findings.extend(losses::silent_hosts(&self.problems.losses));

        let raised_before = self.problems.raised_times();
        self.problems.update(status, findings, stopped, policy);
        if let Some(facts) = &facts {
            self.problems.counts.power_cut.follow(facts, plan, status);
        }
        self.problems.counts.power_cut.write_into(status);

        if !undone_sleeps.is_empty() {
            // The store reports a failure itself, and the next turn makes these entries again.
            let _ = self.store.record(self.backend.now(), &undone_sleeps);
        }
        self.problems.record_raised(&raised_before, &mut self.store, self.backend.now());
        self.problems.save_if_changed(&mut self.store);
    }
}

fn by_severity(mut problems: Vec<Problem>) -> Vec<Problem> {
    problems.sort_by_key(|problem| (problem.accepted, Reverse(problem.severity)));
    problems
}

fn host_of<'a>(problem: &Problem, status: &'a Status) -> Option<&'a HostView> {
    status.hosts.iter().find(|host| problem.host.as_ref() == Some(&host.name))
}
