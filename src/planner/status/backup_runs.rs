//! The windows for the coming runs of backup jobs.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::BackupRun;
use spot_policy::calendar::Opening;
use spot_policy::{ForBackups, Policy};

pub(super) use crate::facts::input::later_backups::later_runs;

/// How long a backup is assumed to take until one has been observed.
pub(super) const ASSUMED_BACKUP: Duration = Duration::from_hours(1);

/// The known `runs`, and those that follow them until `end`.
pub(super) fn with_later_runs(
    policy: &Policy,
    runs: &[BackupRun],
    from: Timestamp,
    end: Timestamp,
) -> Vec<BackupRun> {
    let later = runs.iter().flat_map(|next| later_runs(next, policy, from, end));
    runs.iter().cloned().chain(later).collect()
}

/// The windows of `for_backups`, the one open at `from` first.
pub(super) fn for_backups(
    jobs: &ForBackups,
    backups: &[BackupRun],
    from: Timestamp,
    end: Timestamp,
) -> Vec<Opening> {
    let mut found: Vec<Opening> = jobs.open_at(backups, from).into_iter().collect();
    let mut after = from;
    while let Some(next) = jobs.next_after(backups, after).filter(|next| next.opens < end) {
        found.push(next);
        after = next.opens;
    }
    found
}
