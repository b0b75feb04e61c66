//! Inhibitors: work or settings that keep a host on although it has no reason to be on, such as a
//! backup, a task or Ceph. Guests that cannot leave are not among them.
//!
//! Each one is active by default, can be switched off under `inhibit:`, counts as active when it
//! cannot be read, and has its own sentence and code. They are checked when a host is about to be
//! drained or powered off, once before that is announced, and rarely while one of them applies;
//! otherwise they cost no requests.

#[cfg(test)]
mod tests;

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, about};
use spot_model::upkeep::ScanKind;
use spot_model::{
    Answer, BackupJob, BackupSelection, CLOCK_SKEW, GuestFacts, HaStatus, HostName, ObservedGuest,
    ObservedReplication, ObservedTask, Question, TaskKind, Vmid,
};
use spot_policy::{BusyWhen, Host, Inhibitor, Serves};

use super::affinity::follows;
use super::rights::shows_pool;
use super::rules::locked;
use super::stopped_ha::{keeps_watchdog_armed, must_leave};
use crate::plan::context::PlanContext;
use crate::reasons::storage::MOUNTED;
use crate::reasons::{Blocked, Blocker, Guest, PlanResult, blocked, outage};

/// How long an answer that shows no inhibitor is valid.
pub(in crate::plan) const CLEAR_FOR: Duration = Duration::from_secs(100);
/// An answer that shows no inhibitor is renewed at this age while the host is being drained,
/// because a person may log in at any time.
const CLEAR_RENEWED_AFTER: Duration = Duration::from_secs(15);
/// An answer that shows an inhibitor is renewed at this age.
const FINDING_RENEWED_AFTER: Duration = Duration::from_secs(300);
/// A question that failed is asked again sooner, because the host asked may just have left.
const FAILURE_RENEWED_AFTER: Duration = Duration::from_secs(60);
/// A backup that begins within this time is waited for, because moving guests takes minutes.
const BACKUP_AWAITED_WITHIN: Duration = Duration::from_secs(1800);
/// Once the drain has begun, only a backup that begins within this time is waited for.
const BACKUP_AWAITED_IN_DRAIN_WITHIN: Duration = Duration::from_secs(300);
/// How long the answer is valid that a host has no Ceph daemons: Ceph is not installed faster than
/// this.
const WITHOUT_CEPH_FOR: Duration = Duration::from_secs(540);
/// Ceph's monitors notice the loss of one of them within this time.
const CEPH_MISSES_AFTER: Duration = Duration::from_secs(30);
/// How long the HA manager keeps its watchdog after the last service has left a host.
const WATCHDOG_IDLE_DELAY: Duration = Duration::from_secs(600);
/// A host stays on for a scrub at most this long in one boot.
const SCRUB_HOLDS_FOR: Duration = Duration::from_hours(24);
/// The same limit for a resilver.
const RESILVER_HOLDS_FOR: Duration = Duration::from_hours(72);
/// How long the answer is valid that a host has no ZFS pools.
const WITHOUT_POOLS_FOR: Duration = Duration::from_secs(540);
/// How often the tasks of a machine are read, so that it goes off soon after the last one has
/// ended.
const MACHINE_TASKS_READ_EVERY: Duration = Duration::from_secs(60);

/// How far the drain of a host has come when its inhibitors are checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DrainPhase {
    /// Guests may still run on the host. The checks that must not hold up a drain are left out.
    Pending,
    /// All guests have left or stopped. The checks that block only the power-off apply too, such as
    /// that of the HA watchdog.
    Finished,
}

/// What stands against a power-off of `host`.
pub fn inhibitors(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &Host,
    phase: DrainPhase,
) -> Vec<Blocker> {
    inhibitors_of(Absence::Sleep, ctx, host, settings, phase)
}

/// Why a host is about to be away.
#[derive(PartialEq, Eq)]
enum Absence {
    Sleep,
    /// Before a reboot no hook sets Ceph's `noout` flag, and a scrub is always waited for.
    Reboot,
}

fn inhibitors_of(
    absence: Absence,
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &Host,
    phase: DrainPhase,
) -> Vec<Blocker> {
    let is_sleep = absence == Absence::Sleep;
    let mut verdicts: Vec<PlanResult> = Vec::new();
    let mut check = |inhibitor: Inhibitor, judge: &dyn Fn() -> PlanResult| {
        if !settings.uninhibited.contains(&inhibitor) {
            verdicts.push(judge());
        }
    };
    // Most inhibitors concern PVE only. For a machine, only its own tasks are checked.
    if let Some(machine) = ctx.seen.machines.get(host) {
        if machine.lists_tasks {
            check(Inhibitor::Tasks, &|| machine_tasks(ctx, host));
        }
    } else {
        check(Inhibitor::StayTag, &|| untagged(ctx, host));
        check(Inhibitor::Backups, &|| no_backup(ctx, host));
        check(Inhibitor::Backups, &|| backup_soon(ctx, host));
        check(Inhibitor::Tasks, &|| no_foreign_task(ctx, host));
        check(Inhibitor::Replication, &|| replication(ctx, host));
        let hook_may_set_flag = is_sleep && hook_to_come(ctx, host);
        check(Inhibitor::Ceph, &|| ceph(ctx, host, hook_may_set_flag));
        let may_interrupt_scan = is_sleep && must_go_off(ctx, host);
        if !may_interrupt_scan {
            check(Inhibitor::Zfs, &|| zfs(ctx, host));
        }
        check(Inhibitor::Ha, &|| ha(ctx, host, phase));
        check(Inhibitor::Locks, &|| no_lock(ctx, host));
    }
    verdicts.extend(settings.busy_while.iter().map(|check| busy_while(ctx, host, check)));
    verdicts.extend(serves(ctx, host, settings, phase));
    verdicts.into_iter().filter_map(Result::err).collect()
}

/// Whether `spot down` or an outage wants the host off. Neither waits for a scrub or a resilver,
/// because ZFS continues those after a boot.
fn must_go_off(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    ctx.desired_state(host).is_some_and(|desired| desired.commanded_off(record))
        || outage::affecting(ctx, host, None).is_some()
}

/// The work that a reboot of a drained host would interrupt. The host comes back, so tags and
/// mounts do not count.
pub(in crate::plan) fn against_reboot(ctx: &PlanContext<'_>, host: &HostName) -> Option<Blocker> {
    let settings = ctx.policy.host(host)?;
    let blockers = inhibitors_of(Absence::Reboot, ctx, host, settings, DrainPhase::Finished);
    blockers.into_iter().find(blocks_reboot)
}

/// Whether an inhibitor stands for work that a reboot would interrupt. A missing answer might.
fn blocks_reboot(blocker: &Blocker) -> bool {
    use BlockCode::{BusyWhile, Ceph, ReplicationRunning, ServesBackups, ServesGuests, ZfsScan};
    let Some(block) = blocker.blocked() else { return true };
    matches!(
        block.code,
        BusyWhile | Ceph | ReplicationRunning | ServesBackups | ServesGuests | ZfsScan
    )
}

/// Describes the data that an inhibitor needs, for the block that is reported if that data cannot
/// be read.
struct Subject<'a> {
    host: &'a HostName,
    /// For a sentence: `the backup jobs`.
    what: &'a str,
    code: BlockCode,
}

impl Subject<'_> {
    /// An inhibitor that cannot be read counts as active.
    fn unreadable<T>(&self, why: &str) -> PlanResult<T> {
        let blocked = blocked!("unread", host = self.host, what = self.what, why);
        Blocked { code: self.code.clone(), ..blocked }.part(&Blocked::UNREAD).lasting()
    }
}

/// Lets `judge` decide by the last answer to `question`, and asks again before that answer expires.
/// An all-clear expires sooner than a finding. Without a valid answer, the result is
/// [`Blocker::AwaitingData`].
fn judge_answer(
    ctx: &PlanContext<'_>,
    question: Question,
    subject: &Subject<'_>,
    judge: impl FnOnce(&Answer) -> PlanResult,
) -> PlanResult {
    let Some(stamped) = ctx.seen.answers.get(&question) else {
        ctx.ask(question);
        return Err(Blocker::AwaitingData);
    };
    let age = ctx.seen.turn_began.since(stamped.asked);
    let verdict = match &stamped.answer {
        Ok(answer) => judge(answer),
        Err(gap) => subject.unreadable(&gap.why),
    };
    let renewed_after = match (&stamped.answer, &verdict) {
        (Err(_), _) => FAILURE_RENEWED_AFTER,
        (Ok(_), Err(_)) => FINDING_RENEWED_AFTER,
        (Ok(_), Ok(())) => CLEAR_RENEWED_AFTER,
    };
    if age > renewed_after {
        ctx.ask(question);
    }
    let is_valid = match &verdict {
        Ok(()) => age <= CLEAR_FOR,
        // An outdated finding is not reported before the question was asked again. But a block that
        // was already reported stays until the new answer arrives. Otherwise it would be lifted and
        // reported again each time.
        Err(blocker) => {
            let is_reported = blocker
                .blocked()
                .is_some_and(|block| ctx.ledger.blocked.contains_key(&block.key()));
            is_reported || age <= renewed_after + CLEAR_FOR
        }
    };
    if is_valid { verdict } else { Err(Blocker::AwaitingData) }
}

/// Whether a hook is still to run before the sleep. It may set Ceph's flag or disable a storage, so
/// those are judged after it.
pub(super) fn hook_to_come(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let Some(settings) = ctx.policy.host(host) else { return false };
    ctx.ledger.host(host).hooks.next_before_off(&settings.before_off).is_some()
}

/// Waits for an answer that is newer than the last hook of `host`.
fn read_since_hooks(ctx: &PlanContext<'_>, host: &HostName, question: &Question) -> PlanResult {
    let ended = ctx.ledger.host(host).hooks.ended_at;
    if ctx.seen.answers.get(question).is_none_or(|read| Some(read.asked.civil) >= ended) {
        return Ok(());
    }
    ctx.ask(question.clone());
    Err(Blocker::AwaitingData)
}

/// The tag with which an owner keeps a guest, and so its host, where it is.
pub const STAY_TAG: &str = "spot-stay";

/// Blocks while a running guest on `host` has the [`STAY_TAG`].
pub fn untagged(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let tagged = ctx.running_on(host).find(|guest| guest.tags.contains(STAY_TAG));
    tagged.map_or(Ok(()), |guest| blocked!("spot_stay", host, guest = guest.vmid).lasting())
}

/// Blocks while another program or a person has locked a guest on `host`. The locks of hibernated
/// guests and of migrations by `spot` do not count.
fn no_lock(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    for guest in ctx.guests_on(host) {
        let Some(lock) = guest.busy_lock() else { continue };
        // A running backup has its own sentence.
        let already_reported = guest.locked_by_backup() && no_backup(ctx, host).is_err();
        let is_ours = ctx.ledger.has_request_for(guest.vmid) || follows(ctx, guest);
        if !already_reported && !is_ours {
            return locked(guest, lock).lasting();
        }
    }
    Ok(())
}

fn running_tasks<'a>(ctx: &PlanContext<'a>) -> impl Iterator<Item = &'a ObservedTask> {
    // The task list of a host that is off no longer changes.
    let is_on_member = move |task: &&ObservedTask| ctx.seen.is_member(&task.host);
    ctx.seen.tasks.iter().filter(|task| task.running()).filter(is_on_member)
}

fn no_backup(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let is_running =
        running_tasks(ctx).any(|task| task.kind == TaskKind::Backup && task.host == *host);
    if is_running { blocked!("backup_running", host).lasting() } else { Ok(()) }
}

/// Whether a guest may move to a preferred host without missing a backup. PVE lists the guests of a
/// host when a backup begins, and skips a guest that has left before the backup reaches it.
pub fn backed_up(ctx: &PlanContext<'_>, vmid: Vmid, guest: &ObservedGuest) -> PlanResult {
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
fn backup_soon(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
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

fn covers_guests_of(ctx: &PlanContext<'_>, host: &HostName, job: &BackupJob) -> bool {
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
pub(in crate::plan) fn waits_for_next_run(
    ctx: &PlanContext<'_>,
    host: &HostName,
    job: &BackupJob,
) -> bool {
    let Some(settings) = ctx.policy.host(host) else { return false };
    let begins_within = |time: Duration| job.next_run.is_some_and(|at| at <= ctx.now + time);
    let is_on = ctx.seen.is_member(host) && !ctx.ledger.power_off_progress(host).is_requested();
    if !is_on || !begins_within(BACKUP_AWAITED_WITHIN) {
        return false;
    }
    let serves_its_storage = job.storage.clone().is_some_and(|name| {
        settings.serves.contains(&Serves::Storage { name, busy_when: BusyWhen::Backups })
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
pub(in crate::plan) fn backup_soon_at(
    ctx: &PlanContext<'_>,
    host: &HostName,
    at: Timestamp,
) -> Option<Blocker> {
    if ctx.policy.host(host)?.uninhibited.contains(&Inhibitor::Backups) {
        return None;
    }
    let within = at.duration_since(ctx.now).unsigned_abs() + BACKUP_AWAITED_WITHIN;
    let covers_guests = |job: &BackupJob| covers_guests_of(ctx, host, job);
    let (job, due) = next_run(ctx, &ctx.ledger.backups.jobs, within, &covers_guests)?;
    Some(Blocker::Lasting(blocked!("backup_soon", host, job = job.id, at = format!("{due:.0}"))))
}

type JobFilter<'a> = &'a dyn Fn(&BackupJob) -> bool;

/// A relevant job that is due, unless its backup has begun on `host`.
fn due_backup<'a>(
    ctx: &PlanContext<'a>,
    host: Option<&HostName>,
    is_relevant: JobFilter<'_>,
) -> Option<(&'a BackupJob, Timestamp)> {
    let has_begun = |due: Timestamp| {
        let mut backups = ctx.seen.tasks.iter().filter(|task| task.kind == TaskKind::Backup);
        backups.any(|task| Some(&task.host) == host && task.started + CLOCK_SKEW >= due)
    };
    ctx.ledger.backups.awaited(ctx.now).find(|(job, at)| is_relevant(job) && !has_begun(*at))
}

/// The first relevant job to begin `within` this time.
fn next_run<'a>(
    ctx: &PlanContext<'_>,
    jobs: &'a [BackupJob],
    within: Duration,
    is_relevant: JobFilter<'_>,
) -> Option<(&'a BackupJob, Timestamp)> {
    let runs = jobs.iter().filter(|job| job.enabled).filter_map(|job| Some((job, job.next_run?)));
    let soon =
        runs.filter(|(job, at)| ctx.now < *at && *at <= ctx.now + within && is_relevant(job));
    soon.min_by_key(|(_, at)| *at)
}

/// Blocks while a task runs on `host` that `spot` did not start. Backups are left to their own
/// inhibitor, and an open console counts only for a day.
fn no_foreign_task(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let foreign = running_tasks(ctx).find(|task| {
        task.forgotten_at().is_none_or(|at| ctx.now < at)
            && task.host == *host
            && task.kind != TaskKind::Backup
            && !is_for_our_request(ctx, task)
            && !moves_partner_along(ctx, task)
    });
    foreign.map_or(Ok(()), |task| blocked!("task_running", host, task = task.label).lasting())
}

/// Whether `task` carries out a request of `spot`. Beside its UPID, it is recognised by its kind
/// and its guest, because the tasks that the HA manager starts for `spot` belong to root, and the
/// answer with the UPID may have been lost.
fn is_for_our_request(ctx: &PlanContext<'_>, task: &ObservedTask) -> bool {
    ctx.ledger.in_flight().any(|(_, _, in_flight)| {
        let request = &in_flight.request;
        let same_kind =
            if request.migrates() { task.moves() } else { request.task() == Some(task.kind) };
        in_flight.upid() == Some(&task.upid) || (same_kind && request.guest() == task.guest)
    })
}

/// Whether the HA manager moves the guest of `task` along with one that `spot` migrates.
fn moves_partner_along(ctx: &PlanContext<'_>, task: &ObservedTask) -> bool {
    let guest = task.guest.and_then(|vmid| ctx.guest(vmid));
    task.moves() && guest.is_some_and(|guest| follows(ctx, guest))
}

fn machine_tasks(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let question = Question::MachineTasks(host.clone());
    ctx.ask_every(question.clone(), MACHINE_TASKS_READ_EVERY);
    let subject = Subject { host, what: "the task list", code: BlockCode::TaskRunning };
    judge_answer(ctx, question, &subject, |answer| {
        let Answer::MachineTasks(tasks) = answer else { return Ok(()) };
        tasks
            .first()
            .map_or(Ok(()), |task| blocked!(MACHINES, "task_running", host, task).lasting())
    })
}

fn busy_while(ctx: &PlanContext<'_>, host: &HostName, check: &str) -> PlanResult {
    let question = Question::Check { host: host.clone(), check: check.to_owned() };
    let subject = Subject { host, what: "a check", code: BlockCode::BusyWhile };
    judge_answer(ctx, question, &subject, |answer| {
        let busy = matches!(answer, Answer::Check(true));
        if busy { blocked!("busy_while", host, check).lasting() } else { Ok(()) }
    })
}

fn replication(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let subject = Subject { host, what: "the replication", code: BlockCode::ReplicationRunning };
    judge_answer(ctx, Question::Replications, &subject, |answer| {
        let Answer::Replications(replications) = answer else { return Ok(()) };
        let mut jobs = replications.jobs.iter();
        let running = jobs.find(|job| job.running && (job.from == *host || job.to == *host));
        let Some(ObservedReplication { guest, from, to, .. }) = running else { return Ok(()) };
        let blocked = blocked!("replication_running", host, guest = *guest, from, to);
        Blocked { guest: None, ..blocked }.lasting()
    })?;
    let Some(Answer::Replications(replications)) = ctx.seen.last_answer(&Question::Replications)
    else {
        return Ok(());
    };
    for (other, why) in &replications.unread {
        // A host that is starting or shutting down replicates nothing.
        if ctx.seen.is_member(other) && !ctx.state(other).in_transition() {
            return subject.unreadable(why);
        }
    }
    Ok(())
}

/// Blocks while a scrub or a resilver runs on `host`, up to a time limit.
fn zfs(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let record = ctx.ledger.host(host);
    let question = Question::Pools(host.clone());
    let health = record.upkeep.health.updated_by(ctx.seen, host);
    let has_no_pools =
        health.pools.is_empty() && ctx.seen.answer(&question, WITHOUT_POOLS_FOR).is_some();
    if has_no_pools {
        return Ok(());
    }
    let subject = Subject { host, what: "its ZFS pools", code: BlockCode::Unread };
    judge_answer(ctx, question, &subject, |_| {
        for (pool, kind, since) in health.running_scans() {
            let limit = match kind {
                ScanKind::Scrub => SCRUB_HOLDS_FOR,
                ScanKind::Resilver => RESILVER_HOLDS_FOR,
            };
            // A scan that ZFS resumes after a boot keeps the date of its first start.
            let since = record.booted.map_or(since, |booted| booted.max(since));
            if ctx.replan_if_future(since + limit) {
                return blocked!("zfs_scan", host, kind, pool, limit = about(limit)).lasting();
            }
        }
        Ok(())
    })
}

fn ceph(ctx: &PlanContext<'_>, host: &HostName, hook_may_set_flag: bool) -> PlanResult {
    let question = Question::Ceph(host.clone());
    let has_daemons =
        |answer: &Answer| matches!(answer, Answer::Ceph(ceph) if !ceph.daemons.is_empty());
    if ctx.seen.answer(&question, WITHOUT_CEPH_FOR).is_some_and(|answer| !has_daemons(answer)) {
        return Ok(());
    }
    read_since_hooks(ctx, host, &question)?;
    let subject = Subject { host, what: "Ceph", code: BlockCode::Ceph };
    judge_answer(ctx, question.clone(), &subject, |answer| {
        let Answer::Ceph(ceph) = answer else { return Ok(()) };
        if let Some((daemon, words)) = &ceph.needed {
            blocked!("ceph", host, daemon, words).lasting()
        } else if ceph.misses_noout() && !hook_may_set_flag {
            blocked!("ceph/flag", host, daemons = ceph.daemons.join(", ")).lasting()
        } else {
            Ok(())
        }
    })?;
    read_since_last_host_left(ctx, question)
}

/// Waits for an answer from after Ceph has noticed the last host that left. An earlier answer still
/// counts on the daemons of that host.
fn read_since_last_host_left(ctx: &PlanContext<'_>, question: Question) -> PlanResult {
    let absent = ctx.ledger.hosts.values().filter(|record| !record.member);
    let Some(left_at) = absent.filter_map(|record| record.since).max() else { return Ok(()) };
    let noticed_at = left_at + CEPH_MISSES_AFTER;
    if ctx.seen.answers.get(&question).is_some_and(|read| read.asked.civil >= noticed_at) {
        return Ok(());
    }
    if !ctx.replan_if_future(noticed_at) {
        ctx.ask(question);
    }
    Err(Blocker::AwaitingData)
}

/// Blocks while `host` is in maintenance mode, while HA services would remain there, or while its
/// watchdog is armed. HA services whose guests run do not block, because they migrate like any
/// other guest.
fn ha(ctx: &PlanContext<'_>, host: &HostName, phase: DrainPhase) -> PlanResult {
    if ctx.seen.in_maintenance.contains(host) {
        return blocked!("maintenance", host).lasting();
    }
    let subject = Subject { host, what: "the HA manager's view", code: BlockCode::Ha };
    judge_answer(ctx, Question::HaStatus, &subject, |answer| {
        let Answer::HaStatus(status) = answer else { return Ok(()) };
        if status.hosts.get(host).is_some_and(|state| state == "maintenance") {
            return blocked!("maintenance", host).lasting();
        }
        no_ha_service_remains(ctx, host, status, phase)?;
        if status.armed(host) { armed_watchdog(ctx, host, phase) } else { Ok(()) }
    })
}

fn no_ha_service_remains(
    ctx: &PlanContext<'_>,
    host: &HostName,
    status: &HaStatus,
    phase: DrainPhase,
) -> PlanResult {
    let immovable = status.immovable_on(host);
    if let Some(mode) = status.disarmed_mode()
        && !immovable.is_empty()
    {
        return blocked!("ha/disarmed", host, mode, sids = immovable.join(", ")).lasting();
    }
    let remaining: Vec<&str> = status
        .ha_managed(host)
        .filter(|(sid, state)| remains_active(ctx, host, sid, state, phase))
        .map(|(sid, _)| sid)
        .collect();
    let Some(first) = remaining.first() else { return Ok(()) };
    block_of_ha_services(host, &remaining, first, status.shutdown_policy.as_deref()).lasting()
}

/// Judges a host whose watchdog is armed. Its drain may go on, but its power-off waits.
fn armed_watchdog(ctx: &PlanContext<'_>, host: &HostName, phase: DrainPhase) -> PlanResult {
    let managed = ctx.guests_on(host).filter(|guest| guest.ha.is_some());
    let (leaving, staying): (Vec<_>, Vec<_>) =
        managed.partition(|guest| leaves_with_drain(ctx, *guest));
    // A drain does not move a guest that the HA manager has given up. That is reported now, so that
    // no other guest is stopped in vain.
    let is_given_up = |guest: &Guest<'_>| matches!(guest.ha.as_deref(), Some("error" | "stopped"));
    if let Some(guest) = staying.into_iter().find(is_given_up) {
        return keeps_watchdog_armed(guest).lasting();
    }
    if phase == DrainPhase::Pending || !leaving.is_empty() {
        return Ok(());
    }
    ctx.ask_every(Question::HaStatus, FAILURE_RENEWED_AFTER);
    blocked!("ha/armed", host).until(disarmed_at(ctx, host)).temporary()
}

/// Whether an active service of the HA manager will still be on `host` after its drain. A drain
/// does not move a guest that should run and is stopped.
fn remains_active(
    ctx: &PlanContext<'_>,
    host: &HostName,
    sid: &str,
    state: &str,
    phase: DrainPhase,
) -> bool {
    let number = sid.split_once(':').and_then(|(_, number)| number.parse().ok());
    let Some(guest) = number.and_then(|number| ctx.guest(Vmid(number))) else {
        return phase == DrainPhase::Finished;
    };
    // The guest's own state is newer than the answer of the HA manager.
    let is_active = guest.ha.as_deref().is_some_and(|state| state != "stopped");
    let moves = matches!(state, "migrate" | "relocate");
    if guest.host != *host || !is_active || ctx.ledger.has_request_for(guest.vmid) {
        return false;
    }
    match phase {
        DrainPhase::Finished => true,
        DrainPhase::Pending => guest.is_plainly_stopped() && !moves,
    }
}

fn leaves_with_drain(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    ctx.ledger.has_request_for(guest.vmid) || must_leave(ctx, guest) != Ok(None)
}

/// When the HA manager closes its watchdog, if a guest has left the host lately.
fn disarmed_at(ctx: &PlanContext<'_>, host: &HostName) -> Option<Timestamp> {
    let last = *ctx.ledger.last_left().get(host)?;
    Some(last + WATCHDOG_IDLE_DELAY).filter(|until| *until > ctx.now)
}

fn block_of_ha_services(
    host: &HostName,
    sids: &[&str],
    sid: &str,
    policy: Option<&str>,
) -> Blocked {
    let what = match policy {
        Some("migrate") => "it would wait until it has moved them",
        Some("failover") => "they would stop and start elsewhere",
        Some("freeze") => "they would stop until the host is back",
        Some(_) | None => "they would stop and start elsewhere a minute later",
    };
    blocked!(
        "ha",
        host,
        sids = sids.join(", "),
        sid,
        policy = policy.unwrap_or("conditional"),
        what
    )
}

/// The hosts on which a guest is being restored, which may read or write any storage.
pub(super) fn restores<'a>(ctx: &PlanContext<'a>) -> impl Iterator<Item = &'a HostName> {
    running_tasks(ctx).filter(|task| task.kind == TaskKind::Restore).map(|task| &task.host)
}

/// One verdict for each check of what `host` provides to others, according to `serves:` in the
/// policy.
fn serves(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &Host,
    phase: DrainPhase,
) -> Vec<PlanResult> {
    let mut verdicts = Vec::new();
    for served in &settings.serves {
        match served {
            // A QDevice without votes means that the cluster has none.
            Serves::Qnetd if ctx.ledger.device.is_some_and(|(_, votes, _)| votes == 0) => {}
            Serves::Qnetd => verdicts.push(blocked!("serves_qnetd", host).lasting()),
            Serves::Storage { name, busy_when } => {
                verdicts.push(match busy_when {
                    BusyWhen::Guests => guests_use(ctx, host, name, phase),
                    BusyWhen::Backups => backups_use(ctx, host, name),
                });
                if let Some(on) = restores(ctx).find(|on| *on != host) {
                    let blocked = blocked!("serves_backups/restore", host, storage = name, on);
                    verdicts.push(blocked.lasting());
                }
                verdicts.push(mounted(ctx, host, name));
            }
        }
    }
    verdicts
}

/// Blocks while a guest on another host uses `storage`. A guest whose host sleeps together with
/// `host` blocks only the power-off, not the drain: it may be waiting for a guest of `host` to stop
/// first.
fn guests_use(
    ctx: &PlanContext<'_>,
    host: &HostName,
    storage: &str,
    phase: DrainPhase,
) -> PlanResult {
    let is_exempt =
        |vmid: Vmid| phase == DrainPhase::Pending && ctx.needs.stopping_together.contains(&vmid);
    let elsewhere = ctx.guests().filter(|guest| guest.host != *host && !is_exempt(guest.vmid));
    let user = storage_user(ctx, host, elsewhere, |config| config.storages.contains(storage))?;
    let Some(user) = user else { return Ok(()) };
    let blocked = blocked!("serves_guests", host, storage, guest = user.vmid, on = user.host);
    Blocked { guest: None, ..blocked }.lasting()
}

/// The first of `guests` that runs, and whose configuration `uses` a storage that `host` or one of
/// its guests serves. One user is enough to block, so the configurations of the others are asked
/// for only while no user is known.
pub(super) fn storage_user<'a>(
    ctx: &PlanContext<'_>,
    host: &HostName,
    guests: impl Iterator<Item = Guest<'a>>,
    uses: impl Fn(&GuestFacts) -> bool,
) -> PlanResult<Option<Guest<'a>>> {
    let mut unknown = Vec::new();
    for guest in guests.filter(|guest| guest.status.may_run() && ctx.seen.is_member(&guest.host)) {
        let stamped = ctx.seen.answers.get(&Question::Guest(guest.vmid));
        let age = stamped.map(|read| ctx.seen.turn_began.since(read.asked));
        match stamped.map(|read| &read.answer) {
            Some(Ok(Answer::Guest(config))) if uses(config) => {
                if age > Some(FINDING_RENEWED_AFTER) {
                    ctx.ask_facts(guest.vmid);
                }
                return Ok(Some(guest));
            }
            Some(Ok(Answer::Guest(_))) if age <= Some(FINDING_RENEWED_AFTER) => {}
            // PVE does not answer for a guest that is being hibernated or moved. Giving up the
            // sleep for that would start the guests again that have just been stopped.
            Some(Err(_)) if ctx.ledger.has_request_for(guest.vmid) => unknown.push(guest.vmid),
            Some(Err(gap)) => {
                if age > Some(CLEAR_RENEWED_AFTER) {
                    ctx.ask_facts(guest.vmid);
                }
                let what = "what other guests have on its storage";
                let subject = Subject { host, what, code: BlockCode::ServesGuests };
                return subject.unreadable(&gap.to_string());
            }
            Some(Ok(_)) | None => unknown.push(guest.vmid),
        }
    }
    if unknown.is_empty() {
        return Ok(None);
    }
    for vmid in unknown {
        ctx.ask_facts(vmid);
    }
    Err(Blocker::AwaitingData)
}

/// Blocks while a backup may write to `storage`, or soon will. PVE does not list the target storage
/// of a running backup, so any backup on another host counts. The target of a backup that is due is
/// known from its job.
fn backups_use(ctx: &PlanContext<'_>, host: &HostName, storage: &str) -> PlanResult {
    let elsewhere =
        running_tasks(ctx).find(|task| task.kind == TaskKind::Backup && task.host != *host);
    if let Some(task) = elsewhere {
        return blocked!("serves_backups", host, storage, on = task.host).lasting();
    }
    let writes_to_storage = |job: &BackupJob| job.storage.as_deref() == Some(storage);
    let subject = Subject { host, what: "the backup jobs", code: BlockCode::ServesBackups };
    judge_answer(ctx, Question::BackupJobs, &subject, |answer| {
        let Answer::BackupJobs(jobs) = answer else { return Ok(()) };
        let next = due_backup(ctx, None, &writes_to_storage)
            .or_else(|| next_run(ctx, jobs, BACKUP_AWAITED_WITHIN, &writes_to_storage));
        let Some((job, at)) = next else { return Ok(()) };
        blocked!("serves_backups/due", host, storage, job = job.id, at = format!("{at:.0}"))
            .lasting()
    })
}

/// Blocks while `storage` is a network file system that is still enabled on another host that is
/// on, because its mount would hang there.
fn mounted(ctx: &PlanContext<'_>, host: &HostName, storage: &str) -> PlanResult {
    if hook_to_come(ctx, host) {
        return Ok(());
    }
    unmounted_elsewhere(ctx, host, storage, |by, kind| {
        blocked!("storage_mounted", host, storage, by, kind).lasting()
    })
}

/// Lets `judge` decide about each other host that has `storage` mounted, given the storage's type.
pub(super) fn unmounted_elsewhere(
    ctx: &PlanContext<'_>,
    host: &HostName,
    storage: &str,
    judge: impl Fn(&HostName, &str) -> PlanResult,
) -> PlanResult {
    if ctx.seen.standalone_is_off() {
        return Ok(());
    }
    read_since_hooks(ctx, host, &Question::Storages)?;
    let subject = Subject { host, what: "who mounts the storage", code: BlockCode::StorageMounted };
    judge_answer(ctx, Question::Storages, &subject, |answer| {
        let Answer::Storages(storages) = answer else { return Ok(()) };
        let Some(config) = storages.get(storage) else { return Ok(()) };
        if config.disabled || !MOUNTED.contains(&config.kind.as_str()) {
            return Ok(());
        }
        let members = ctx.seen.members();
        let mut mounting = members.iter().filter(|member| {
            *member != host && config.hosts.as_ref().is_none_or(|hosts| hosts.contains(*member))
        });
        mounting.try_for_each(|by| judge(by, &config.kind))
    })
}
