//! Whether the quiet hours of a host prevent its wake for a backup.
//!
//! Quiet hours only prevent wakes. A host that an earlier window has woken stays on into them, so
//! what counts is the first wake of the unbroken time for which the host is wanted. The host's
//! present state does not count: a late film would otherwise end the warning for one night.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{Answer, BackupJob, HostName, Question, Tier};

use crate::facts::input::own_times::windows;
use crate::facts::power_cycle::shortest_sleep;
use crate::plan::context::PlanContext;
use crate::plan::timeline::{Cause, Outlook};
use crate::reasons::schedule::time_off::is_not_ready;

/// Windows that follow each other without a sleep are traced back this far.
const LOOKS_BACK: Duration = Duration::from_hours(7 * 24);

/// Whether `host` is off `at` the run of `job`, because its quiet hours cover every wake that would
/// have it on in time.
pub fn prevent_wake(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    host: &HostName,
    job: &BackupJob,
    at: Timestamp,
) -> bool {
    let Some(settings) = ctx.policy.host(host) else { return false };
    if settings.quiet.is_empty() || settings.tier == Tier::Low {
        return false;
    }

    let is_woken_in_time = |wanted_from: Timestamp| {
        let quiet = ctx.policy.quiet_now(host, wanted_from - ctx.lead(host));
        quiet.is_none_or(|quiet| quiet.closes.is_some_and(|end| !is_not_ready(ctx, host, end, at)))
    };
    let shortest_sleep = shortest_sleep(ctx.ledger.host(host), settings);

    let mut wanted_from = at - time_before(ctx, host, job).unwrap_or_default();
    while at < wanted_from + LOOKS_BACK {
        // A host that is on at any time from here on does not sleep before the run.
        let awake_from = wanted_from - shortest_sleep;
        // A request and the vote both wake it in quiet hours.
        if is_woken_in_time(wanted_from)
            || voters.is_on_for(&[Cause::Request, Cause::Vote], ctx.policy, host, awake_from..at)
        {
            return false;
        }

        match first_opening(ctx, host, awake_from..wanted_from) {
            Some(earlier) if earlier < wanted_from => wanted_from = earlier,
            Some(_) | None => break,
        }
    }
    true
}

/// How long before each run of `job` a `for_backups` wants `host` on; `None` if not for this job.
fn time_before(ctx: &PlanContext<'_>, host: &HostName, job: &BackupJob) -> Option<Duration> {
    ctx.policy
        .written_backups(host)
        .filter(|wanted| job.storage.as_ref() == Some(&wanted.storage))
        .map(|wanted| wanted.before)
        .max()
}

/// When the first window opens that touches these `times`: one of a schedule, or one for a backup.
pub fn first_opening(
    ctx: &PlanContext<'_>,
    host: &HostName,
    times: Range<Timestamp>,
) -> Option<Timestamp> {
    let jobs = match ctx.seen.last_answer(&Question::BackupJobs) {
        Some(Answer::BackupJobs(jobs)) => jobs.as_slice(),
        Some(_) | None => &[],
    };
    let for_backups = jobs.iter().filter(|job| job.enabled).filter_map(|job| {
        let before = time_before(ctx, host, job)?;
        Some(job.run_after(times.start, ctx.policy.zone())? - before)
    });

    windows(ctx.policy, host, times.clone())
        .map(|(_, window)| window.opens)
        .chain(for_backups)
        .min()
}
