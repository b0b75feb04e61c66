//! Backups that run or are about to begin. They keep a host on, and a guest where it is.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::{
    Answer, BackupJob, BackupSelection, CLOCK_SKEW, HostName, ObservedGuest, ObservedTask,
    Question, TaskKind, Vmid,
};
use spot_policy::Inhibitor;

use super::answers::{FINDING_RENEWED_AFTER, Subject, judge_answer};
use crate::facts::{Blocker, PlanResult, blocked};
use crate::plan::constraints::rights::shows_pool;
use crate::plan::constraints::rules::{is_backup_running, running_tasks};
use crate::plan::context::PlanContext;

/// A backup that begins within this time is waited for, because moving guests takes minutes.
pub(super) const BACKUP_AWAITED_WITHIN: Duration = Duration::from_secs(1800);
/// Once the drain has begun, only a backup that begins within this time is waited for.
const BACKUP_AWAITED_IN_DRAIN_WITHIN: Duration = Duration::from_secs(300);

pub(super) fn no_backup(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    if is_backup_running(ctx, host) { blocked!("backup_running", host).lasting() } else { Ok(()) }
}

/// Whether a guest may move to a preferred host without missing a backup. PVE lists the guests of a
/// host when a backup begins, and skips a guest that has left before the backup reaches it.
pub fn move_misses_no_backup(
    ctx: &PlanContext<'_>,
    vmid: Vmid,
    guest: &ObservedGuest,
) -> PlanResult {
    let host = &guest.host;
    ctx.ask_every(Question::BackupJobs, FINDING_RENEWED_AFTER);
    if ctx.seen.age(&Question::BackupJobs).is_none() {
        return Err(Blocker::AwaitingData);
    }

    let jobs = &ctx.ledger.backups.jobs;
    let covers_guest =
        |job: &BackupJob| job.enabled && job.covers(host, vmid, guest.pool.as_deref());
    // The backup task of a single guest bears its number.
    let is_backup_of_several = |task: &ObservedTask| {
        task.host == *host && task.kind == TaskKind::Backup && task.guest.is_none()
    };
    let may_be_covered = jobs.is_empty() || jobs.iter().any(covers_guest);
    if may_be_covered && running_tasks(ctx).any(is_backup_of_several) {
        return Err(Blocker::temporary(format!(
            "the backup running on {host} may not have reached it yet"
        )));
    }

    let imminent = next_run(ctx, jobs, BACKUP_AWAITED_IN_DRAIN_WITHIN, &covers_guest)
        .or_else(|| due_backup(ctx, Some(host), &covers_guest));
    if imminent.is_some() {
        return Err(Blocker::temporary(format!("its backup on {host} is about to begin")));
    }
    Ok(())
}

/// Blocks if a backup begins within half an hour and includes guests that are still on `host`.
pub(super) fn no_backup_soon(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    if ctx.guests_on(host).next().is_none() {
        return Ok(());
    }

    let covers_guests = |job: &BackupJob| covers_guests_of(ctx, host, job);
    let within = backups_awaited_within(ctx, host);
    let subject = Subject { host, what: "the backup jobs", code: BlockCode::BackupSoon };
    judge_answer(ctx, Question::BackupJobs, &subject, |answer| {
        let Answer::BackupJobs(jobs) = answer else { return Ok(()) };
        let next = due_backup(ctx, Some(host), &covers_guests)
            .or_else(|| next_run(ctx, jobs, within, &covers_guests));
        let Some((job, at)) = next else { return Ok(()) };
        blocked!("backup_soon", host, job = job.id, at = format!("{at:.0}")).lasting()
    })
}

pub fn covers_guests_of(ctx: &PlanContext<'_>, host: &HostName, job: &BackupJob) -> bool {
    let runs_here = job.node.as_ref().is_none_or(|node| node == host);
    // If PVE does not list the guests of a pool, any guest may belong to it.
    let is_pool_hidden =
        matches!(&job.whose, BackupSelection::Pool(pool) if !shows_pool(ctx, pool));
    runs_here
        && ctx
            .guests_on(host)
            .any(|guest| is_pool_hidden || job.whose.includes(guest.vmid, guest.pool.as_deref()))
}

/// How soon a backup must begin for `host` to stay on for it. The time is shorter during a drain,
/// so that a drain is called off only for a backup that is minutes away.
fn backups_awaited_within(ctx: &PlanContext<'_>, host: &HostName) -> Duration {
    if ctx.ledger.draining(host) { BACKUP_AWAITED_IN_DRAIN_WITHIN } else { BACKUP_AWAITED_WITHIN }
}

/// Whether the next run of `job` is so near that `host` does not sleep before it.
pub fn waits_for_next_run(ctx: &PlanContext<'_>, host: &HostName, job: &BackupJob) -> bool {
    let Some(settings) = ctx.policy.host(host) else { return false };
    let begins_within = |time: Duration| job.next_run.is_some_and(|at| at <= ctx.now + time);
    let is_on = ctx.seen.is_member(host) && !ctx.ledger.is_powering_off(host);
    if !is_on || !begins_within(BACKUP_AWAITED_WITHIN) {
        return false;
    }

    let serves_its_storage = ctx.storage_servers.on_host(host).any(|served| {
        job.storage.as_ref() == Some(&served.storage) && served.takes_backups(ctx.seen)
    });
    if serves_its_storage {
        return true;
    }

    // Otherwise the host waits only for a backup of its own guests.
    !settings.uninhibited.contains(&Inhibitor::Backups)
        && begins_within(backups_awaited_within(ctx, host))
        && covers_guests_of(ctx, host, job)
}

/// The backup that `host` would wait for if its sleep began at the future time `at`.
pub fn backup_soon_at(ctx: &PlanContext<'_>, host: &HostName, at: Timestamp) -> Option<Blocker> {
    if ctx.policy.host(host)?.uninhibited.contains(&Inhibitor::Backups) {
        return None;
    }

    let within = at.duration_since(ctx.now).unsigned_abs() + BACKUP_AWAITED_WITHIN;
    let covers_guests = |job: &BackupJob| covers_guests_of(ctx, host, job);
    let (job, due) = next_run(ctx, &ctx.ledger.backups.jobs, within, &covers_guests)?;
    Some(Blocker::Lasting(blocked!("backup_soon", host, job = job.id, at = format!("{due:.0}"))))
}

/// The times before the next backups of its guests in which `host` does not begin a sleep. Each ends
/// when its backup starts.
pub fn waits_for_backups(ctx: &PlanContext<'_>, host: &HostName) -> Vec<Range<Timestamp>> {
    if ctx
        .policy
        .host(host)
        .is_none_or(|settings| settings.uninhibited.contains(&Inhibitor::Backups))
    {
        return Vec::new();
    }

    ctx.ledger
        .backups
        .jobs
        .iter()
        .filter(|job| job.enabled && covers_guests_of(ctx, host, job))
        .filter_map(|job| job.next_run)
        .map(|starts| starts - BACKUP_AWAITED_WITHIN..starts)
        .collect()
}

pub(super) type JobFilter<'a> = &'a dyn Fn(&BackupJob) -> bool;

/// A relevant job that is due, unless its backup has begun on `host`.
pub(super) fn due_backup<'a>(
    ctx: &PlanContext<'a>,
    host: Option<&HostName>,
    is_relevant: JobFilter<'_>,
) -> Option<(&'a BackupJob, Timestamp)> {
    let has_begun = |due: Timestamp| {
        ctx.seen
            .tasks
            .iter()
            .filter(|task| task.kind == TaskKind::Backup)
            .any(|task| Some(&task.host) == host && task.started + CLOCK_SKEW >= due)
    };
    ctx.ledger.backups.awaited(ctx.now).find(|(job, at)| is_relevant(job) && !has_begun(*at))
}

/// The first relevant job to begin `within` this time.
pub(super) fn next_run<'a>(
    ctx: &PlanContext<'_>,
    jobs: &'a [BackupJob],
    within: Duration,
    is_relevant: JobFilter<'_>,
) -> Option<(&'a BackupJob, Timestamp)> {
    jobs.iter()
        .filter(|job| job.enabled)
        .filter_map(|job| Some((job, job.next_run?)))
        .filter(|(job, at)| ctx.now < *at && *at <= ctx.now + within && is_relevant(job))
        .min_by_key(|(_, at)| *at)
}
