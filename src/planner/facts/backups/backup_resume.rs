//! Whether a hibernated VM is resumed for a backup. PVE cannot back it up otherwise, because
//! hibernation locks it.
//!
//! Only a VM that `spot` hibernated is resumed. That moves no guest, and wakes no host.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupJob, HostName, Vmid};

use crate::facts::priority::outage;
use crate::facts::windows::timed;
use crate::facts::{Facts, Guest};
use crate::ledger::StopCause;

/// A VM is resumed this long before its job, if its host is on by then.
pub const RESUMED_AHEAD: Duration = Duration::from_mins(15);
/// Nobody knows how long a backup takes. So a VM is not resumed for one job if another one would
/// shut it down within this time.
const STOP_JOB_MARGIN: Duration = Duration::from_hours(6);

/// Why a hibernated VM is not resumed for a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ResumeObstacle<'a> {
    HibernatedManually,
    /// This job would shut the VM down, and so close its open work.
    StopMode(&'a BackupJob),
    Drained,
    /// Its host is frozen, in maintenance, or not in the policy.
    LeftAlone,
    Outage,
    /// A `rest_when` keeps the VM down.
    Signal,
    OutsideItsHours,
    /// It needs this guest, which is not started for a backup.
    Needs(Vmid),
}

/// The enabled jobs that back up `guest` on its present host.
pub fn jobs_of<'a>(facts: &Facts<'a>, guest: Guest<'_>) -> impl Iterator<Item = &'a BackupJob> {
    facts.ledger.backups.jobs.iter().filter(move |job| {
        job.enabled && job.covers(&guest.host, guest.vmid, guest.pool.as_deref())
    })
}

/// Whether `spot` has hibernated a guest, and it has not run since.
pub fn is_hibernated_by_spot(guest: Guest<'_>) -> bool {
    match guest.record.stopped() {
        Some((_, cause)) => cause == StopCause::Hibernated,
        None => guest.record.is_off_after_request() && guest.is_hibernated(),
    }
}

/// The job for which a VM that `spot` hibernated is to be resumed now.
pub fn due_job<'a>(facts: &Facts<'a>, guest: Guest<'_>) -> Option<&'a BackupJob> {
    if !is_hibernated_by_spot(guest) {
        return None;
    }
    job_within(facts, guest, RESUMED_AHEAD)
}

/// A job that begins `within` this time, and for which `spot` would resume the VM.
pub fn job_within<'a>(
    facts: &Facts<'a>,
    guest: Guest<'_>,
    within: Duration,
) -> Option<&'a BackupJob> {
    let is_near = |at: &Timestamp| facts.now < *at && *at <= facts.now + within;
    jobs_of(facts, guest).find(|job| {
        job.next_run.filter(is_near).is_some_and(|at| obstacle(facts, guest, job, at).is_none())
    })
}

/// What keeps `spot` from resuming a VM that it hibernated for the run of `job` at this time.
pub fn obstacle<'a>(
    facts: &Facts<'a>,
    guest: Guest<'_>,
    job: &'a BackupJob,
    at: Timestamp,
) -> Option<ResumeObstacle<'a>> {
    let host = &guest.host;
    let record = facts.ledger.host(host);
    let stop_job = if facts.ledger.backups.stops_guests(job, &guest.host) {
        Some(job)
    } else {
        stop_job_near(facts, guest, at)
    };

    if let Some(stop_job) = stop_job {
        Some(ResumeObstacle::StopMode(stop_job))
    } else if guest.has_schedule() && guest.own_window_open_at(at).is_none() {
        Some(ResumeObstacle::OutsideItsHours)
    } else if record.drained().is_some() {
        Some(ResumeObstacle::Drained)
    } else if record.is_frozen()
        || facts.seen.in_maintenance.contains(host)
        || facts.policy.host(host).is_none()
    {
        Some(ResumeObstacle::LeftAlone)
    } else if outage::affecting(facts, host, Some(guest)).is_some() {
        Some(ResumeObstacle::Outage)
    } else if timed::why_stopped_by_signal(facts, guest).is_some() {
        Some(ResumeObstacle::Signal)
    } else {
        unavailable_need(facts, guest, job, at).map(ResumeObstacle::Needs)
    }
}

/// A job in mode `stop` that may reach `guest` while it runs for a backup at this time.
fn stop_job_near<'a>(facts: &Facts<'a>, guest: Guest<'_>, at: Timestamp) -> Option<&'a BackupJob> {
    let resumed_at = at - RESUMED_AHEAD;
    jobs_of(facts, guest).filter(|job| facts.ledger.backups.stops_guests(job, &guest.host)).find(
        |job| {
            let is_in_progress = resumed_at <= facts.now
                && facts.ledger.backups.is_in_progress(job, &guest.host, facts.now);
            is_in_progress
                || job
                    .next_run
                    .is_some_and(|next| resumed_at <= next && next < at + STOP_JOB_MARGIN)
        },
    )
}

/// A guest that `user` needs, that does not run, and that cannot simply be started beside it or on
/// a host that is woken for the same `job`.
fn unavailable_need(
    facts: &Facts<'_>,
    user: Guest<'_>,
    job: &BackupJob,
    at: Timestamp,
) -> Option<Vmid> {
    let is_on = |host: &HostName| {
        *host == user.host || facts.ledger.backups.wakes.is_needed_for(host, &job.id, &user.host)
    };

    facts
        .graph
        .all_needs_of(user.vmid)
        .filter_map(|vmid| facts.guest(vmid))
        .filter(|needed| needed.record.runs().is_none())
        .find(|needed| {
            let would_lose_work =
                needed.is_hibernated() && stop_job_near(facts, *needed, at).is_some();
            !is_on(&needed.host) || !needed.record.should_run() || would_lose_work
        })
        .map(|needed| needed.vmid)
}
