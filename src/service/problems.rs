//! The one list of problems, which every interface shows and the notifications follow.
//!
//! Detectors say what is wrong in this turn: known causes in [`alerts`], and outcomes in
//! [`symptoms`]. The [`tracker`] raises a finding once it has lasted for its delay, unless one of
//! its [`causes`] is open or its host is [`expected`] back. From then on it stays on the list until
//! its [`proof`] is seen, also across a restart. Nothing here switches a host or a guest.

mod causes;
mod circumstances;
mod drained_starts;
mod expected;
mod faults;
mod listing;
mod losses;
mod lost_storages;
mod missed_sleeps;
mod monitors;
mod outcomes;
mod power_cuts;
mod proof;
mod raised;
mod reboot_loops;
mod renewal;
mod saved;
mod skipped_backups;
mod symptoms;
mod tracked;
mod tracker;
mod unused_doors;

use std::cell::OnceCell;

use circumstances::Circumstances;
use expected::ExpectedHosts;
pub use faults::{guest_fault, host_fault, listed_fault};
use jiff::Timestamp;
use missed_sleeps::MissedSleeps;
pub use monitors::{MonitorAnswer, monitor_answer};
use outcomes::Outcomes;
pub use saved::remembered;
use saved::{Counts, Revision, SavedProblems};
use spot_backend::Backend;
use spot_messages::BlockCode;
use spot_model::{Here, Observation};
use spot_planner::blocked;
use spot_planner::facts::hosts::sender;
use spot_planner::plan::Plan;
use spot_planner::status::{GuestView, ModeCode, ProblemKey, Severity, Status};
use spot_policy::Policy;
use tracked::{Ending, Tracked};
use tracker::{Class, Tracker};
pub(crate) use tracker::{SETTLED, TAKEN_ALONG};
use unused_doors::DoorWakes;

use crate::Service;
use crate::alerts::{self, Alert};
use crate::journal::Journal;

#[derive(Default)]
pub struct ProblemList {
    tracker: Tracker,
    circumstances: Circumstances,
    counts: Counts,
    sleeps: MissedSleeps,
    door_wakes: DoorWakes,
    /// The backups that the owner has skipped on purpose.
    skipped_backups: Vec<ProblemKey>,
    /// The first turn of this service.
    began: Option<Timestamp>,
    saved: Revision,
}

impl ProblemList {
    /// Takes the list over from the previous service, which was last `alive` at that time.
    pub(crate) fn resumed(journal: &Journal, alive: Option<Timestamp>, now: Timestamp) -> Self {
        let row = SavedProblems::read(journal);
        ProblemList {
            saved: row.revision(),
            tracker: Tracker::resumed(row.tracked, alive, now),
            counts: row.counts,
            sleeps: MissedSleeps::resumed(row.sleeps, alive),
            ..ProblemList::default()
        }
    }

    /// Follows the problems of one turn, and writes the list into its status. `findings` are those
    /// that the status does not show, and `stopped` the guests that it leaves out.
    pub fn update(
        &mut self,
        status: &mut Status,
        findings: Vec<Alert>,
        stopped: &[GuestView],
        policy: Option<&Policy>,
    ) {
        let mut found = alerts::states(status);
        found.extend(findings);
        for alert in &mut found {
            self.qualify(alert);
        }

        let ProblemList { tracker, circumstances, sleeps, .. } = self;
        tracker.follow(Class::Problem, found, status, circumstances, |tracked| {
            if sleeps.has_solved(tracked) && circumstances.would_show(tracked, status) {
                return Some(Ending::Solved);
            }
            circumstances.ending(tracked, status, stopped)
        });
        note_accepted(tracker.all_of(Class::Problem), policy);
        listing::write_into(status, tracker.all_of(Class::Problem));
    }

    /// Follows the events of a finished `status`, and adds all that its notifications need.
    pub fn update_events(&mut self, status: &mut Status, policy: Option<&Policy>) {
        let found = alerts::events(status, *self.began.get_or_insert(status.at));

        let ProblemList { tracker, circumstances, .. } = self;
        tracker.follow(Class::Event, found, status, circumstances, |event| {
            let stands = event.is_open() && alerts::announces_present_wait(&event.problem, status);
            (status.is_complete() && !stands).then_some(Ending::Dropped)
        });
        note_accepted(tracker.all_of(Class::Event), policy);

        let with_phase = |tracked: &Tracked| (tracked.problem.clone(), tracked.phase());
        status.tracked = tracker.tracked.values().map(with_phase).collect();
    }

    /// Adds to an `alert` what its detector cannot know.
    fn qualify(&self, alert: &mut Alert) {
        if self.skipped_backups.contains(&alert.key) {
            alert.severity = Severity::Remark;
        }
        if alert.key.code != BlockCode::HostLost {
            return;
        }

        let Circumstances { losses, expected, .. } = &self.circumstances;
        if let Some((host, loss)) =
            alert.key.host.as_ref().and_then(|host| losses.get_key_value(host))
        {
            loss.explain(alert, host, expected.back_by(host));
        }
        // Whether the host is missed is decided once. If it is needed only later, its wake is
        // judged like any other.
        if let Some(known) = self.tracker.tracked.get(&alert.key).filter(|known| known.is_open()) {
            alert.severity = known.problem.severity;
        }
    }

    /// Notes the circumstances that only a policy can show.
    fn look_closer(&mut self, outcomes: &Outcomes<'_>, here: &Here) {
        let Outcomes { seen, ledger, plan, .. } = *outcomes;
        let circumstances = &mut self.circumstances;

        circumstances.unread_guests.retain(|guest| !proof::signals_are_read(*guest, outcomes));
        for tracked in self.tracker.tracked.values() {
            if let Some(guest) = proof::immobile_guest(tracked)
                && let Some(host) = &tracked.problem.host
                && proof::lets_host_sleep(guest, outcomes)
            {
                circumstances.freed_guests.push(guest);
                self.sleeps.forget_missed(host);
            }
        }
        circumstances.unreachable = seen
            .send_failures
            .keys()
            .filter(|host| sender::why_unreachable(outcomes.facts(), host).is_some())
            .cloned()
            .collect();

        // Working out the facts takes time, and in most turns no host is missing.
        if expected::may_apply(ledger) || self.counts.power_cut.applies(ledger) {
            circumstances.expected = ExpectedHosts::find(outcomes.facts(), here);
            circumstances.losses = losses::find(outcomes.facts(), plan, &circumstances.expected);
        }
    }
}

fn note_accepted<'t>(all: impl Iterator<Item = &'t mut Tracked>, policy: Option<&Policy>) {
    let Some(policy) = policy else { return };
    for Tracked { problem, .. } in all {
        problem.accepted = policy
            .accepted
            .iter()
            .any(|acceptance| acceptance.covers(problem.code.as_str(), problem.subjects()));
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
        let findings = self.detect_problems(status, plan, seen);
        let policy = self.policy.as_ref().map(|in_force| &*in_force.policy);
        let list = &mut self.problems;

        let raised_before = raised::times(&list.tracker);
        list.update(status, findings, stopped, policy);
        list.counts.power_cut.follow(policy, seen, self.store.ledger(), plan, status);

        raised::record(&list.tracker, &raised_before, &mut self.store, self.backend.now());
        list.saved.save_changes(&mut self.store, &list.tracker, &list.counts, &list.sleeps.records);
    }

    /// Runs the detectors that need more than the status, and notes the circumstances of this turn.
    fn detect_problems(&mut self, status: &Status, plan: &Plan, seen: &Observation) -> Vec<Alert> {
        let ledger = self.store.ledger();
        let list = &mut self.problems;
        let is_armed = status.mode == ModeCode::Act;

        list.skipped_backups = skipped_backups::intended(ledger, &list.skipped_backups, status.at);
        let problems = list.tracker.tracked.values().map(|tracked| &tracked.problem);
        list.circumstances = Circumstances {
            unjudged: proof::unjudged(seen),
            backup_results: ledger.backups.results.clone(),
            leased_for_backups: plan.reports.leased_for_backups.clone(),
            unread_guests: problems.filter_map(proof::guest_with_unread_signal).collect(),
            ..Circumstances::default()
        };

        let mut blocks = plan.reports.findings.clone();
        blocks.extend(self.task_faults.all());
        blocks.extend(drained_starts::find(ledger));
        blocks.extend(list.counts.reboot_loops.follow(seen, ledger, status.at));
        if let Some(times) = ledger.repeated_crashes(status.at) {
            blocks.push(blocked!("service_crashing", times));
        }
        let mut findings: Vec<Alert> = blocks
            .iter()
            .filter(|block| is_armed || block.code != BlockCode::BackupLost)
            .filter_map(|block| alerts::finding_alert(block, status))
            .collect();

        let Some(in_force) = &self.policy else { return findings };
        let policy = &in_force.policy;
        let outcomes = Outcomes { status, policy, plan, seen, ledger, facts: OnceCell::new() };
        list.look_closer(&outcomes, &self.settings.here);

        if is_armed {
            findings.extend(outcomes.symptoms(&mut list.sleeps));
            findings.extend(list.door_wakes.follow(&mut list.counts.unused_wakes, status, ledger));
        }
        findings.extend(lost_storages::find(&self.storage_watch.storages, &outcomes));
        findings.extend(losses::silent_hosts(&list.circumstances.losses));
        findings
    }
}
