//! The row of the journal in which problems outlast a restart, and when it is worth a write.

use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_planner::status::{Problem, ProblemKey, Severity};

use super::listing::by_severity;
use super::missed_sleeps::{self, SleepRecords};
use super::power_cuts::PowerCutWatch;
use super::reboot_loops::RebootLoops;
use super::tracked::Tracked;
use super::tracker::Tracker;
use super::unused_doors::UnusedWakes;
use crate::journal::{Journal, JournalStore, StateRow};

/// A finding that is not raised yet is saved once it has lasted this long, so that a restart does
/// not begin its delay anew.
const TIMER_SAVE_DELAY: Duration = Duration::from_mins(10);

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct SavedProblems {
    pub tracked: Vec<Tracked>,
    pub counts: Counts,
    pub sleeps: SleepRecords,
}

/// What the detectors of repeated symptoms remember.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Counts {
    pub unused_wakes: UnusedWakes,
    pub reboot_loops: RebootLoops,
    pub power_cut: PowerCutWatch,
}

/// All whose change is worth a write to the journal.
#[derive(Default, PartialEq)]
pub(super) struct Revision(Vec<ProblemRevision>, Counts, missed_sleeps::Revision);

#[derive(PartialEq)]
struct ProblemRevision {
    key: ProblemKey,
    severity: Severity,
    raised: Option<Timestamp>,
    is_open: bool,
    accepted: bool,
    day_last_found: i64,
    paused_since: Option<Timestamp>,
}

impl SavedProblems {
    /// If the row cannot be read, the problems that last are found anew.
    pub fn read(journal: &Journal) -> SavedProblems {
        journal.state(StateRow::Problems).unwrap_or_default()
    }

    pub fn revision(&self) -> Revision {
        Revision::of(self.tracked.iter(), &self.counts, &self.sleeps)
    }
}

impl Revision {
    fn of<'t>(
        tracked: impl Iterator<Item = &'t Tracked>,
        counts: &Counts,
        sleeps: &SleepRecords,
    ) -> Revision {
        let problems =
            tracked.map(|tracked @ Tracked { problem, last_found, delay, .. }| ProblemRevision {
                key: problem.key(),
                severity: problem.severity,
                raised: problem.raised,
                is_open: tracked.is_open(),
                accepted: problem.accepted,
                day_last_found: last_found.as_second() / 86_400,
                paused_since: delay.paused_since,
            });
        Revision(problems.collect(), counts.clone(), sleeps.revision())
    }

    /// Writes the row if it differs from this revision, which was the last one written.
    pub fn save_changes(
        &mut self,
        store: &mut JournalStore,
        tracker: &Tracker,
        counts: &Counts,
        sleeps: &SleepRecords,
    ) {
        let worth_saving = || tracker.tracked.values().filter(|tracked| is_worth_saving(tracked));
        let revision = Revision::of(worth_saving(), counts, sleeps);
        if revision == *self {
            return;
        }

        let tracked = worth_saving().cloned().collect();
        let saved = SavedProblems { tracked, counts: counts.clone(), sleeps: sleeps.clone() };
        // The turn itself reports a journal that cannot be written, and the next one tries again.
        if store.save_state(StateRow::Problems, &saved).is_ok() {
            *self = revision;
        }
    }
}

/// An event is found again after a restart, or is no longer news.
fn is_worth_saving(Tracked { problem, last_found, .. }: &Tracked) -> bool {
    let has_lasted = problem.raised.is_some() || problem.since + TIMER_SAVE_DELAY <= *last_found;
    has_lasted && !problem.code.is_event()
}

/// The list as the service last saved it.
pub fn remembered(journal: &Journal) -> Vec<Problem> {
    let open = SavedProblems::read(journal).tracked.into_iter().filter(Tracked::is_open);
    by_severity(open.map(|tracked| tracked.problem).collect())
}
