//! When PVE's backup and replication jobs run, and when their load was on a guest.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::calendar_event::CalendarEvent;
use spot_model::{Observation, ObservedTask, TaskKind, Vmid};

use super::reading::Findings;

const WEEK: Duration = Duration::from_hours(7 * 24);
/// A replication is assumed to load its guest for this long, and a backup for at least this long.
const USUAL_JOB: Duration = Duration::from_mins(30);
/// A job that runs for more than this share of the time is ignored, because it would hide every
/// use.
const LARGEST_SHARE_OF_TIME: f64 = 0.3;

/// The runs of a job in the week after `from`, if they are the same in every week.
pub(super) fn weekly_runs(
    schedule: &str,
    zone: &TimeZone,
    from: Timestamp,
) -> Option<Vec<Timestamp>> {
    let event = CalendarEvent::parse(schedule).filter(CalendarEvent::is_weekly)?;
    Some(event.runs_after(from, zone).take_while(|at| *at <= from + WEEK).collect())
}

/// The longest of the backups that PVE still lists.
pub(super) fn longest_backup(seen: &Observation) -> Option<Duration> {
    listed_backups(seen)
        .filter(|task| task.succeeded() == Some(true))
        .filter_map(|task| task.ended_at?.duration_since(task.started).try_into().ok())
        .max()
        .map(|longest: Duration| longest.max(Duration::from_mins(1)))
}

fn listed_backups(seen: &Observation) -> impl Iterator<Item = &ObservedTask> {
    seen.tasks.iter().filter(|task| task.kind == TaskKind::Backup)
}

/// The times within `history` in which a guest may have been backed up or replicated.
pub(super) fn times_of_load(
    findings: &Findings,
    vmid: Vmid,
    history: &Range<Timestamp>,
    zone: &TimeZone,
) -> Vec<Range<Timestamp>> {
    let pool = findings.seen.guests.get(&vmid).and_then(|observed| observed.pool.as_deref());
    let backup_lasts = longest_backup(&findings.seen).unwrap_or_default().max(USUAL_JOB);

    let mut times = Vec::new();
    for job in findings.backups().iter().filter(|job| job.whose.includes(vmid, pool)) {
        times.extend(past_runs(&job.schedule, backup_lasts, history, zone));
    }

    let replications = findings
        .replications
        .iter()
        .filter(|job| job.enabled && job.guest == Some(vmid.to_string()));
    for job in replications {
        times.extend(past_runs(&job.schedule, USUAL_JOB, history, zone));
    }

    // The task list also has the backups that no schedule explains, such as manual ones.
    let listed = listed_backups(&findings.seen)
        .filter(|task| task.guest == Some(vmid))
        .filter_map(|task| Some(task.started..task.ended_at?));
    times.extend(listed);
    times
}

fn past_runs(
    schedule: &str,
    lasts: Duration,
    history: &Range<Timestamp>,
    zone: &TimeZone,
) -> Vec<Range<Timestamp>> {
    let Some(event) = CalendarEvent::parse(schedule) else { return Vec::new() };

    // A shorter history counts as a week. In a few hours, a single backup would exceed the share.
    let length = history.end.duration_since(history.start).unsigned_abs();
    let most = (length.max(WEEK).div_duration_f64(lasts) * LARGEST_SHARE_OF_TIME) as usize;

    let runs: Vec<_> = event
        .runs_after(history.start - lasts, zone)
        .take_while(|at| *at < history.end)
        .take(most + 1)
        .map(|at| at..at + lasts)
        .collect();
    if runs.len() > most { Vec::new() } else { runs }
}
