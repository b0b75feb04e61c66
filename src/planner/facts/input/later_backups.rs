//! The runs of a backup job after its next one. They date what lies ahead, but wake no host.
//!
//! PVE reports only the next run. Later ones are calculated from the job's schedule, and only if
//! that calculation also yields the run that PVE reported.

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::calendar_event::CalendarEvent;
use spot_model::{BackupRun, BackupStage};
use spot_policy::Policy;

/// Enough for a nightly job in the longest agenda or holiday.
pub const RUNS_AT_MOST: usize = 400;

/// The runs after this one that begin between `from` and `end`.
pub fn later_runs(
    run: &BackupRun,
    policy: &Policy,
    from: Timestamp,
    end: Timestamp,
) -> Vec<BackupRun> {
    let Some((next, event, zone)) = calendar(run, policy.zone()) else { return Vec::new() };
    let times = event.runs_after(next.max(from), &zone).take_while(|at| *at < end);
    times.take(RUNS_AT_MOST).map(|at| repeated(run, at)).collect()
}

/// The known `runs`, and those that follow them until `end`.
pub fn with_later_runs(
    policy: &Policy,
    runs: &[BackupRun],
    from: Timestamp,
    end: Timestamp,
) -> Vec<BackupRun> {
    let later = runs.iter().flat_map(|next| later_runs(next, policy, from, end));
    runs.iter().cloned().chain(later).collect()
}

/// The first run of the same job `after` that time, unless that is `run` itself.
pub fn first_later_run(
    run: &BackupRun,
    zone: Option<&TimeZone>,
    after: Timestamp,
) -> Option<BackupRun> {
    if matches!(run.stage, BackupStage::Due(next) if after < next) {
        return None;
    }
    let (_, event, zone) = calendar(run, zone)?;
    Some(repeated(run, event.next_after(after, &zone)?))
}

/// When `run` is due, its schedule, and the time zone of that. PVE does not report the zone, so
/// that of the policy and UTC are tried.
fn calendar(
    run: &BackupRun,
    zone: Option<&TimeZone>,
) -> Option<(Timestamp, CalendarEvent, TimeZone)> {
    let BackupStage::Due(next) = run.stage else { return None };
    let event = CalendarEvent::parse(run.schedule.as_deref()?)?;
    let zone = event.zone_of_run(next, zone.cloned().into_iter().chain([TimeZone::UTC]))?;
    Some((next, event, zone))
}

fn repeated(run: &BackupRun, at: Timestamp) -> BackupRun {
    BackupRun { stage: BackupStage::Due(at), schedule: None, ..run.clone() }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn later_runs_follow_a_schedule_that_explains_the_next_one() {
        let berlin = Policy { zone: TimeZone::get("Europe/Berlin").ok(), ..Policy::default() };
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
            let runs = later_runs(&run, &berlin, from, from + Duration::from_hours(14 * 24));
            assert_eq!(runs.len(), later, "{schedule} {next}");
        }
    }
}
