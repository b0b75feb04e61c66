//! Who serves the storage of a job, and what the policy has on when that job runs.

use jiff::Timestamp;
use spot_model::{BackupJob, HostName};

use crate::facts::Guest;
use crate::facts::input::graph::{Edge, User};
use crate::facts::input::upkeep_runs::{Run, UpkeepRun};
use crate::plan::context::PlanContext;
use crate::plan::placement::immobile_guests::for_guest;

/// Whether `host` may sleep, and the storage of a job is gone while it does.
pub fn sleeps_with_storage(ctx: &PlanContext<'_>, host: &HostName, job: &BackupJob) -> bool {
    ctx.may_sleep(host) && lost_with(ctx, host, job).any(|edge| edge.user == User::Writer)
}

/// The certain needs of `job` that `host` serves, itself or by a guest that sleeps with it.
pub fn lost_with<'c>(
    ctx: &'c PlanContext<'c>,
    host: &'c HostName,
    job: &BackupJob,
) -> impl Iterator<Item = &'c Edge> + use<'c> {
    ctx.graph.edges_of_job(job).iter().filter(move |edge| {
        let server = edge.serving_guest().and_then(|vmid| ctx.guest(vmid));
        edge.is_certain
            && edge.to == *host
            && server.is_none_or(|server| sleeps_with_host(ctx, server))
    })
}

pub fn servers_of<'a>(ctx: &PlanContext<'a>, storage: &str) -> impl Iterator<Item = Guest<'a>> {
    ctx.graph.guests_serving(storage).iter().filter_map(|vmid| ctx.guest(*vmid))
}

/// Whether a guest stays on its host, stopped, while the host is off, instead of migrating.
pub fn sleeps_with_host(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.stays_with_host() || for_guest(ctx, guest).is_some_and(|forecast| forecast.stops)
}

/// Whether `for_backups` or `upkeep` wants `host` on for the run of a job at this time.
pub fn is_on_for(ctx: &PlanContext<'_>, host: &HostName, job: &BackupJob, at: Timestamp) -> bool {
    let run = UpkeepRun { policy: ctx.policy, ledger: ctx.ledger, job, now: ctx.now, at };
    job.storage.as_ref().is_some_and(|storage| ctx.policy.is_on_for_backups(host, storage))
        || run.needs(host)
}
