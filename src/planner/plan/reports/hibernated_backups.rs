//! Backups that will fail, because a VM is hibernated and `spot` will not resume it for them.
//! And backups that will shut such a VM down, because PVE resumes it at boot.

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_model::BackupJob;

use super::missed_backups::{NEAR_HORIZON, WARNED_AHEAD, is_held_off, sleeps_through};
use crate::facts::backups::backup_resume::{
    ResumeObstacle, due_job, is_hibernated_by_spot, jobs_of, obstacle,
};
use crate::facts::guests::state_storage;
use crate::facts::{Blocked, Guest, Nuance, blocked};
use crate::plan::constraints::rules::pve_hibernates;
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::placement::immobile_guests::for_guest;
use crate::plan::timeline::Outlook;

/// The next run of a job, and a VM that is hibernated then unless something resumes it.
#[derive(Clone, Copy)]
struct Backup<'a> {
    job: &'a BackupJob,
    at: Timestamp,
    guest: Guest<'a>,
    is_hibernated_by_spot: bool,
}

/// The findings for the VMs that are hibernated now. `planned` has the blocks of this turn.
pub(in crate::plan) fn report(
    ctx: &PlanContext<'_>,
    voters: &Outlook,
    planned: &StageOutput,
) -> Vec<Blocked> {
    let mut found = Vec::new();
    for guest in ctx.guests().filter(|guest| guest.is_hibernated()) {
        for job in jobs_of(ctx, guest) {
            let Some(at) = job.next_run.filter(|at| *at <= ctx.now + WARNED_AHEAD) else {
                continue;
            };
            let backup =
                Backup { job, at, guest, is_hibernated_by_spot: is_hibernated_by_spot(guest) };
            // A host that is kept off has a warning of its own.
            if !is_held_off(ctx, voters, &guest.host, job, at) {
                found.extend(backup.failure(ctx, voters).or_else(|| backup.delay(ctx, planned)));
            }
        }
    }
    found
}

/// The same for a caller without a journal, and also for the VMs that their rules will hibernate.
/// A VM whose rule hibernates it is taken to have been hibernated by `spot`.
pub fn foreseen(ctx: &PlanContext<'_>, voters: &Outlook, job: &BackupJob) -> Vec<Blocked> {
    let Some(at) = job.next_run else { return Vec::new() };

    ctx.guests()
        .filter(|guest| job.covers(&guest.host, guest.vmid, guest.pool.as_deref()))
        .filter_map(|guest| {
            let by_rule = guest.rule.is_some_and(|rule| rule.otherwise.hibernates())
                && pve_hibernates(guest, guest.facts(ctx.seen));
            let will_hibernate = by_rule
                && !guest.phase.is_stopped()
                && for_guest(ctx, guest).is_some_and(|forecast| forecast.stops)
                && !voters.voters_at(ctx.policy, at).contains(&&guest.host);
            if !guest.is_hibernated() && !will_hibernate {
                return None;
            }
            let backup = Backup { job, at, guest, is_hibernated_by_spot: by_rule };
            backup.failure(ctx, voters)
        })
        .collect()
}

impl Backup<'_> {
    fn failure(self, ctx: &PlanContext<'_>, voters: &Outlook) -> Option<Blocked> {
        let Backup { job, at, guest, .. } = self;
        let host = &guest.host;
        let is_resumed_at_boot = self.is_resumed_at_boot(ctx);
        let is_stopped_by_job = ctx.ledger.backups.stops_guests(job, host);
        if self.runs_by_then(ctx) || (is_resumed_at_boot && !is_stopped_by_job) {
            return None;
        }

        let is_asleep = sleeps_through(ctx, voters, host, job);
        // A job that skips the host altogether is reported as missed.
        if is_asleep && !job.repeats {
            return None;
        }

        if is_resumed_at_boot {
            let time = format!("{at:.0}");
            let guest = guest.vmid;
            return Some(blocked!("backup_stops_guest", job = job.id, time, guest, host));
        }

        let found = if self.is_hibernated_by_spot {
            obstacle(ctx, guest, job, at)
        } else {
            Some(ResumeObstacle::HibernatedManually)
        };
        match found {
            Some(obstacle) => self.describe(ctx, obstacle),
            None if is_asleep => {
                let time = format!("{at:.0}");
                let guest = guest.vmid;
                Some(blocked!("backup_hibernated/catch_up", job = job.id, time, guest, host))
            }
            None => None,
        }
    }

    /// PVE resumes a VM with "Start at boot" itself, and the host boots before the job unless it
    /// stays on until then.
    fn is_resumed_at_boot(self, ctx: &PlanContext<'_>) -> bool {
        let Backup { at, guest, .. } = self;
        let stays_on = ctx.is_always_on(&guest.host)
            || (ctx.ledger.host(&guest.host).member && at <= ctx.now + NEAR_HORIZON);

        !stays_on && state_storage::starts_at_boot(ctx, guest)
    }

    /// Whether `spot` resumes the VM for another reason before the job.
    fn runs_by_then(self, ctx: &PlanContext<'_>) -> bool {
        let Backup { at, guest, .. } = self;
        let host = &guest.host;
        let record = ctx.ledger.host(host);
        if record.drained().is_some() || record.is_frozen() {
            return false;
        }

        if let Some(rule) = guest.rule
            && guest.has_schedule()
        {
            return self.is_hibernated_by_spot && rule.window_at(at).0.is_some();
        }

        let returns_with_host = self.is_hibernated_by_spot && !guest.record.is_off_after_request();
        ctx.asked_for(guest.vmid)
            || (returns_with_host && ctx.policy.opening(host, at, &[]).is_some())
    }

    fn describe(self, ctx: &PlanContext<'_>, obstacle: ResumeObstacle<'_>) -> Option<Blocked> {
        let host = &self.guest.host;
        let guest = self.guest.vmid;
        let job = &self.job.id;
        let time = format!("{:.0}", self.at);
        // An outage or a signal may well be over before a job that is hours away.
        let if_near = |why: &str| (self.at <= ctx.now + NEAR_HORIZON).then(|| self.because(why));

        match obstacle {
            ResumeObstacle::HibernatedManually => {
                Some(blocked!("backup_hibernated/manually", job, time, guest, host))
            }
            ResumeObstacle::StopMode(stop_job) => {
                let stopper = &stop_job.id;
                Some(blocked!("backup_hibernated/stop_mode", job, time, guest, host, stopper))
            }
            ResumeObstacle::OutsideItsHours => {
                Some(blocked!("backup_hibernated/hours", job, time, guest, host))
            }
            ResumeObstacle::Drained => Some(self.because(&format!("{host} is drained"))),
            ResumeObstacle::LeftAlone => Some(self.because(&format!(
                "{host} is frozen, in maintenance mode or missing from the policy"
            ))),
            ResumeObstacle::Needs(needed) => {
                Some(self.because(&format!("it needs guest {needed}, which does not run")))
            }
            ResumeObstacle::Outage => if_near("there is a power outage"),
            ResumeObstacle::Signal => if_near("a `rest_when` condition keeps it stopped"),
        }
    }

    /// The finding for a resume that is due but blocked, for example by a lack of memory.
    fn delay(self, ctx: &PlanContext<'_>, planned: &StageOutput) -> Option<Blocked> {
        due_job(ctx, self.guest).filter(|due| due.id == self.job.id)?;
        let block = planned.blocked.iter().find(|block| {
            block.code == BlockCode::GuestWaits
                && block.guest == Some(self.guest.vmid)
                && block.nuance != Some(Nuance::InTurn)
        })?;
        Some(self.because(&format!("its start is blocked ({})", block.sentence)))
    }

    fn because(self, why: &str) -> Blocked {
        let Backup { job, at, guest, .. } = self;
        let time = format!("{at:.0}");
        blocked!(
            "backup_hibernated",
            job = job.id,
            time,
            guest = guest.vmid,
            host = guest.host,
            why
        )
    }
}
