//! Replication jobs, their state and their logs, as recorded from PVE 9.2.

use serde_json::{Value, json};
use spot_model::{GuestKind, HostName};

use super::{Answer, RequestContext, ResponseData, failed};
use crate::guests::Guest;
use crate::task::replication::{FailedRun, ReplicationJob};
use crate::world::World;

/// The schedule of every job, and the time between two of its runs.
const SCHEDULE: &str = "*/15";
const RUNS_EVERY_SECONDS: i64 = 900;
/// The last run of a job began this long ago, unless the script has started one.
const LAST_RUN_SECONDS_AGO: i64 = 300;
/// After the boot of its target, a job keeps the error from the time before for this long.
const FIRST_RUN_AFTER_SECONDS: u64 = 600;
/// How many lines of a log are returned without `limit`.
const LOG_LIMIT: u64 = 50;

/// `GET /cluster/replication`: the configuration of all jobs.
pub(super) fn configured(context: &RequestContext) -> Answer {
    context.check_parameters(&[], &[])?;
    let jobs: Value = visible_jobs(context).map(|job| configuration(context.world, job)).collect();
    Ok(jobs.into())
}

/// `GET /nodes/{n}/replication`: the jobs of the guests on that host, with their state.
pub(super) fn states(context: &mut RequestContext) -> Answer {
    let wanted = context.number("guest")?;
    let jobs: Value = visible_jobs(context)
        .filter(|job| job.guest.host == context.executing_host)
        .filter(|job| wanted.is_none_or(|vmid| vmid == u64::from(job.guest.vmid.0)))
        .map(|job| state(context.world, job))
        .collect();
    Ok(jobs.into())
}

/// `GET /nodes/{n}/replication/{id}/log`: the log of the job's last run.
pub(super) fn log(context: &RequestContext, id: &str) -> Answer {
    let start = context.number("start")?.unwrap_or(0);
    let limit = context.number("limit")?.unwrap_or(LOG_LIMIT);
    let world = &context.world;
    let Some(job) = visible_jobs(context).find(|job| job.id() == id) else {
        return Err(failed(format!("no such replication job '{id}'")));
    };

    let lines = job.log(last_failure(world, job).as_ref());
    let at = world.now().strftime("%Y-%m-%d %H:%M:%S");
    let data: Value = lines
        .iter()
        .zip(1..)
        .skip(usize::try_from(start).unwrap_or(usize::MAX))
        .take(usize::try_from(limit).unwrap_or(usize::MAX))
        .map(|(line, n)| json!({ "n": n, "t": format!("{at} {id}: {line}") }))
        .collect();
    Ok(ResponseData { total: Some(lines.len()), ..ResponseData::new(&data) })
}

fn visible_jobs<'a>(context: &'a RequestContext) -> impl Iterator<Item = ReplicationJob<'a>> {
    let is_visible =
        |guest: &&Guest| context.has_privilege(&format!("/vms/{}", guest.vmid), "VM.Audit");
    context
        .world
        .guests()
        .filter(is_visible)
        .flat_map(|guest| context.world.replication_jobs(guest))
}

fn configuration(world: &World, job: ReplicationJob<'_>) -> Value {
    json!({
        "id": job.id(), "guest": job.guest.vmid.0, "jobnum": job.number, "type": "local",
        "source": world.hosts[&job.guest.host].node, "target": world.hosts[job.target].node,
        "schedule": SCHEDULE,
    })
}

fn state(world: &World, job: ReplicationJob<'_>) -> Value {
    let ReplicationJob { guest, target, .. } = job;
    let now = world.now().as_second();
    let played = world.played.replications.get(&guest.vmid);
    let (last_run, duration) = played
        .map(|run| (run.began.as_second(), run.takes.as_secs_f64()))
        .filter(|(began, takes)| now < began + *takes as i64 + RUNS_EVERY_SECONDS)
        .unwrap_or((now - LAST_RUN_SECONDS_AGO, 2.5));
    let every = played
        .and_then(|run| Some(run.began.as_second() - run.previous?.as_second()))
        .filter(|gap| now <= last_run + gap)
        .map_or(RUNS_EVERY_SECONDS, |gap| gap.min(RUNS_EVERY_SECONDS));
    let has_synced = guest.replicated_to.contains(target);

    let mut state = configuration(world, job);
    state["vmtype"] = json!(if guest.kind == GuestKind::Vm { "qemu" } else { "lxc" });
    state["last_sync"] = json!(if has_synced { last_run } else { 0 });
    state["last_try"] = json!(last_run);
    state["next_sync"] = json!(last_run + every);
    state["fail_count"] = json!(0);
    if has_synced {
        state["duration"] = json!(duration);
    }

    if let Some(failure) = last_failure(world, job) {
        state["fail_count"] = json!(3);
        state["error"] = json!(failure.error);
    }
    // PVE plans no run while the target of a failed job is off.
    if !world.sees(&guest.host, target) {
        state["next_sync"] = json!(0);
    }
    if world.is_replicating(job) {
        state["pid"] = json!(4_000 + guest.vmid.0);
    }
    state
}

fn last_failure(world: &World, job: ReplicationJob<'_>) -> Option<FailedRun> {
    if was_off_lately(world, &job.guest.host, job.target) {
        return Some(job.without_target(world));
    }
    job.failed_transfer(world)
}

fn was_off_lately(world: &World, source: &HostName, target: &HostName) -> bool {
    !world.sees(source, target)
        || world.hosts[target].uptime_seconds(world.now()) < FIRST_RUN_AFTER_SECONDS
}
