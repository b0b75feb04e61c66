//! The runs of a backup job after its next one, for display only.
//!
//! PVE reports only the next run. Later ones are calculated from the job's schedule, and only if
//! that calculation also yields the run that PVE reported.

use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::calendar_event::CalendarEvent;
use spot_model::{BackupRun, BackupStage};
use spot_policy::calendar::Opening;
use spot_policy::{ForBackups, Policy};

/// How long a backup is assumed to take until one has been observed.
pub(super) const ASSUMED_BACKUP: Duration = Duration::from_hours(1);

/// Enough for a nightly job in the longest agenda.
const RUNS_AT_MOST: usize = 400;

/// The runs after this one that begin between `from` and `end`. PVE does not report the time
/// zone of a schedule, so that of the policy and UTC are tried.
pub(super) fn later_runs(
    run: &BackupRun,
    zone: Option<&TimeZone>,
    from: Timestamp,
    end: Timestamp,
) -> Vec<BackupRun> {
    let event = run.schedule.as_deref().and_then(CalendarEvent::parse);
    let (BackupStage::Due(next), Some(event)) = (run.stage, event) else { return Vec::new() };
    let zones = zone.cloned().into_iter().chain([TimeZone::UTC]);
    let Some(zone) = event.zone_of_run(next, zones) else {
        return Vec::new();
    };

    let due = |at| BackupRun { stage: BackupStage::Due(at), schedule: None, ..run.clone() };
    event
        .runs_after(next.max(from), &zone)
        .take_while(|at| *at < end)
        .take(RUNS_AT_MOST)
        .map(due)
        .collect()
}

/// The known `runs`, and those that follow them until `end`.
pub(super) fn with_later_runs(
    policy: &Policy,
    runs: &[BackupRun],
    from: Timestamp,
    end: Timestamp,
) -> Vec<BackupRun> {
    let later = runs.iter().flat_map(|next| later_runs(next, policy.zone(), from, end));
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn later_runs_follow_a_schedule_that_explains_the_next_one() {
        let berlin = TimeZone::get("Europe/Berlin").unwrap();
        // A Monday.
        let from: Timestamp = "2026-11-23T12:00:00Z".parse().unwrap();
        for (schedule, next, later) in [
            ("02:30", "2026-11-24T01:30:00Z", 13),
            ("02:30", "2026-11-24T02:30:00Z", 13),
            ("daily", "2026-11-23T23:00:00Z", 13),
            ("mon..fri 21:00", "2026-11-23T20:00:00Z", 9),
            ("*-*-* 03:00", "2026-11-24T02:00:00Z", 13),
            ("sun 01:00", "2026-11-29T00:00:00Z", 1),
            ("02:30", "2026-11-24T07:30:00Z", 0),
            ("monthly", "2026-11-30T23:00:00Z", 0),
        ] {
            let stage = BackupStage::Due(next.parse().unwrap());
            let run = BackupRun { schedule: Some(schedule.into()), ..BackupRun::new("pbs", stage) };
            let runs = later_runs(&run, Some(&berlin), from, from + Duration::from_hours(14 * 24));
            assert_eq!(runs.len(), later, "{schedule} {next}");
        }
    }
}
