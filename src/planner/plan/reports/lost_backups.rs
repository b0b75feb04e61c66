//! Backups that have just failed or left guests out, while something that they need was off or not
//! ready. Only the outcome is judged, so this also finds what no forecast has seen coming.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupJob, HostName, ObservedTask, TaskKind};

use super::missed_backups::sleeps_with_storage;
use crate::ledger::LeaveCause;
use crate::plan::context::PlanContext;
use crate::reasons::backup_needs::servers_for;
use crate::reasons::{Blocked, Guest, blocked, paused};

/// Later than this after a run, the ledger may no longer show what was on during it.
const JUDGED_WITHIN: Duration = Duration::from_mins(30);
/// Every host that takes part in a run has begun it after this time.
const BEGUN_WITHIN: Duration = Duration::from_mins(3);
/// A guest that was started this shortly before a run may not have served its storage yet.
const SERVES_WITHIN: Duration = Duration::from_mins(10);

pub fn report(ctx: &PlanContext<'_>) -> Vec<Blocked> {
    let mut lost = Vec::new();
    for job in ctx.ledger.backups.jobs.iter().filter(|job| job.enabled) {
        lost.extend(tasks_of(ctx, job).find_map(|task| failed_without_storage(ctx, job, task)));
        let is_recent =
            |due: &Timestamp| (*due + BEGUN_WITHIN..*due + JUDGED_WITHIN).contains(&ctx.now);
        if let Some(due) = ctx.ledger.backups.due_times(&job.id).find(is_recent) {
            lost.extend(ctx.policy.hosts().keys().filter_map(|host| skipped(ctx, job, host, due)));
        }
    }
    lost
}

fn tasks_of<'a>(
    ctx: &PlanContext<'a>,
    job: &'a BackupJob,
) -> impl Iterator<Item = &'a ObservedTask> + use<'a> {
    let backups = &ctx.ledger.backups;
    let tasks = ctx.seen.tasks.iter();
    tasks.filter(move |task| task.kind == TaskKind::Backup && backups.is_run_of(&job.id, task))
}

fn failed_without_storage(
    ctx: &PlanContext<'_>,
    job: &BackupJob,
    task: &ObservedTask,
) -> Option<Blocked> {
    let ended = task.ended_at.unwrap_or(task.started);
    if task.succeeded() != Some(false) || ended + JUDGED_WITHIN <= ctx.now {
        return None;
    }
    let time = format!("{:.0}", task.started);
    let was_not_serving = |server: &Guest<'_>| match (server.record.runs(), server.record.stopped())
    {
        (Some(start), _) => task.started < start.at + SERVES_WITHIN,
        (None, Some((stop, _))) => stop.at <= ended && !is_kept_off(ctx, &server.host),
        // A person has stopped it.
        (None, None) => false,
    };
    if let Some(server) = servers_for(ctx, job).into_iter().find(was_not_serving) {
        let lost = blocked!("backup_lost/guest", job = job.id, time, guest = server.vmid);
        return Some(lost.host(&server.host));
    }
    let was_unready = |host: &&HostName| {
        let record = ctx.ledger.host(host);
        if record.member {
            record.ready.is_none_or(|ready| task.started < ready)
        } else {
            record.since <= Some(ended) && !is_kept_off(ctx, host)
        }
    };
    let mut servers = ctx.policy.hosts().keys().filter(|host| sleeps_with_storage(ctx, host, job));
    servers.find(was_unready).map(|host| blocked!("backup_lost", job = job.id, time, host))
}

/// PVE silently leaves out the guests of a host that is off when their job is due.
fn skipped(
    ctx: &PlanContext<'_>,
    job: &BackupJob,
    host: &HostName,
    due: Timestamp,
) -> Option<Blocked> {
    let record = ctx.ledger.host(host);
    let was_off = if record.member { due < record.since? } else { record.since? < due };
    let takes_part = !job.repeats && job.node.as_ref().is_none_or(|node| node == host);
    let has_run =
        tasks_of(ctx, job).any(|task| task.host == *host && due < task.started + BEGUN_WITHIN);
    let was_left_out = |guest: Guest<'_>| {
        job.whose.includes(guest.vmid, guest.pool.as_deref()) && guest.record.arrived() < Some(due)
    };
    let is_lost = was_off
        && takes_part
        && !has_run
        && !is_kept_off(ctx, host)
        && ctx.guests_on(host).any(was_left_out);
    is_lost.then(|| blocked!("backup_lost/skipped", job = job.id, host, time = format!("{due:.0}")))
}

/// Whether the owner has chosen to do without this host.
fn is_kept_off(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    record.frozen().is_some()
        || record.drained().is_some()
        || paused(ctx, host).is_some_and(|pause| pause.asked())
        || ctx.pausing_signal(host).is_some()
        || (!record.member && record.off.is_some_and(|off| off.by == LeaveCause::ByOthers))
}
