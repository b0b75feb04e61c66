//! Records each problem once when it is raised, for the history and the log.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_model::Moment;
use spot_planner::ledger::Entry;
use spot_planner::status::{Problem, ProblemKey};
use tracing::Span;

use super::tracker::Tracker;
use crate::entry_log;
use crate::journal::JournalStore;

/// When each problem was last raised.
type RaisedTimes = BTreeMap<ProblemKey, Timestamp>;

pub(super) fn times(tracker: &Tracker) -> RaisedTimes {
    tracker
        .tracked
        .iter()
        .filter_map(|(key, tracked)| Some((key.clone(), tracked.problem.raised?)))
        .collect()
}

/// Journals the problems that have been raised since `before` was taken.
pub(super) fn record(
    tracker: &Tracker,
    before: &RaisedTimes,
    store: &mut JournalStore,
    now: Moment,
) {
    let entries: Vec<Entry> = tracker
        .tracked
        .iter()
        .filter(|(key, tracked)| {
            tracked.problem.raised.is_some_and(|raised| before.get(*key) != Some(&raised))
        })
        .map(|(_, tracked)| entry_for(&tracked.problem))
        .collect();
    if entries.is_empty() {
        return;
    }

    // Entries are logged once they are written. A problem must reach the log in any case.
    if store.record(now, &entries).is_err() {
        for entry in &entries {
            entry_log::write(entry, &entry.to_string(), &Span::none());
        }
    }
}

fn entry_for(problem: &Problem) -> Entry {
    let Problem { code, host, guest, severity, accepted, sentence, .. } = problem.clone();
    Entry::ProblemRaised { code, host, guest, severity, accepted, sentence }
}
