//! Inhibitors: what keeps a host on without a reason of its own, other than its guests.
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
    Answer, BackupJob, BackupSelection, CLOCK_SKEW, GuestFacts, HostName, ObservedGuest,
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

/// How long an answer that found nothing is valid …
pub(in crate::plan) const CLEAR_FOR: Duration = Duration::from_secs(100);
/// … and the age at which it is renewed while the host is being drained: a person may log in at any
/// time.
const RENEWED: Duration = Duration::from_secs(15);
/// How long an answer that found something stands before it is asked for again …
const SELDOM: Duration = Duration::from_secs(300);
/// … and a question without an answer: the host asked may just have left.
const UNREAD_FOR: Duration = Duration::from_secs(60);
/// A backup that begins within this time is waited for, because moving guests takes minutes …
const IMMINENT: Duration = Duration::from_secs(1800);
/// … or within this time, if the drain has begun already.
const AT_ONCE: Duration = Duration::from_secs(300);
/// How long a host without Ceph counts as such: Ceph is not installed faster than this.
const WITHOUT_CEPH_FOR: Duration = Duration::from_secs(540);
/// Ceph's monitors notice the loss of one of them within this time.
const CEPH_MISSES_AFTER: Duration = Duration::from_secs(30);
/// How long the HA manager keeps its watchdog after the last service has left a host.
const WATCHDOG_IDLE_DELAY: Duration = Duration::from_secs(600);
/// How long a scrub keeps its host on in one boot, and a resilver.
const SCRUB_HOLDS_FOR: Duration = Duration::from_hours(24);
const RESILVER_HOLDS_FOR: Duration = Duration::from_hours(72);
/// How long a host without ZFS pools counts as such.
const WITHOUT_POOLS_FOR: Duration = Duration::from_secs(540);
/// How often the tasks of a machine are read while one runs: it goes off soon after the last.
const TASKS_AGAIN: Duration = Duration::from_secs(60);

/// What stands against a power-off of `host`. `empty` adds what concerns only a host without
/// guests: the HA manager's watchdog.
pub fn inhibitors(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &Host,
    empty: bool,
) -> Vec<Blocker> {
    inhibitors_of(Absence::Sleep, ctx, host, settings, empty)
}

#[derive(PartialEq, Eq)]
enum Absence {
    Sleep,
    /// No hook sets Ceph's flag before it, and no `spot down` or outage makes it urgent.
    Reboot,
}

fn inhibitors_of(
    absence: Absence,
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &Host,
    empty: bool,
) -> Vec<Blocker> {
    let is_sleep = absence == Absence::Sleep;
    let machine = ctx.seen.machines.get(host);
    let mut all: Vec<PlanResult> = Vec::new();
    let mut check = |inhibitor, applies: bool, check: &dyn Fn() -> PlanResult| {
        all.extend((applies && !settings.uninhibited.contains(&inhibitor)).then(check));
    };
    // Most inhibitors concern PVE only. For a machine, only its own tasks are checked.
    let (pve, lists_tasks) = (machine.is_none(), machine.is_some_and(|it| it.lists_tasks));

    check(Inhibitor::Tasks, lists_tasks, &|| machine_tasks(ctx, host));
    check(Inhibitor::StayTag, pve, &|| untagged(ctx, host));
    check(Inhibitor::Backups, pve, &|| no_backup(ctx, host));
    check(Inhibitor::Backups, pve, &|| backup_soon(ctx, host));
    check(Inhibitor::Tasks, pve, &|| no_foreign_task(ctx, host));
    check(Inhibitor::Replication, pve, &|| replication(ctx, host));
    check(Inhibitor::Ceph, pve, &|| ceph(ctx, host, is_sleep && hook_to_come(ctx, host)));
    check(Inhibitor::Zfs, pve && !(is_sleep && must_go_off(ctx, host)), &|| zfs(ctx, host));
    check(Inhibitor::Ha, pve, &|| ha(ctx, host, empty));
    check(Inhibitor::Locks, pve, &|| no_lock(ctx, host));
    all.extend(settings.busy_while.iter().map(|check| busy(ctx, host, check)));
    all.extend(serves(ctx, host, settings, empty));
    all.into_iter().filter_map(Result::err).collect()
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
    inhibitors_of(Absence::Reboot, ctx, host, settings, true).into_iter().find(|blocker| {
        blocker.blocked().is_none_or(|block| {
            use BlockCode::{
                BusyWhile, Ceph, ReplicationRunning, ServesBackups, ServesGuests, ZfsScan,
            };
            matches!(
                block.code,
                BusyWhile | Ceph | ReplicationRunning | ServesBackups | ServesGuests | ZfsScan
            )
        })
    })
}

/// Judges the answer to a question while it is fresh enough for its result, and asks again before
/// it expires.
fn asked(
    ctx: &PlanContext<'_>,
    question: Question,
    (host, what, code): (&HostName, &str, BlockCode),
    judge: impl FnOnce(&Answer) -> PlanResult,
) -> PlanResult {
    let Some(stamped) = ctx.seen.answers.get(&question) else {
        ctx.ask(question);
        return Err(Blocker::AwaitingData);
    };
    let age = ctx.seen.turn_began.since(stamped.asked);
    let found = match &stamped.answer {
        Ok(answer) => judge(answer),
        Err(gap) => unread(host, what, code, &gap.why),
    };
    let good_for = match (&stamped.answer, &found) {
        (Err(_), _) => UNREAD_FOR,
        (Ok(_), Err(_)) => SELDOM,
        (Ok(_), Ok(())) => RENEWED,
    };
    if age > good_for {
        ctx.ask(question);
    }
    // A block that was already reported stays until the new answer arrives. Otherwise it would be
    // lifted and reported again each time.
    let reported = |blocker: &Blocker| {
        blocker.blocked().is_some_and(|it| ctx.ledger.blocked.contains_key(&it.key()))
    };
    // An outdated finding is not reported: the question is asked again first.
    let stands =
        found.as_ref().is_err_and(|blocker| age <= good_for + CLEAR_FOR || reported(blocker));
    if stands || age <= CLEAR_FOR { found } else { Err(Blocker::AwaitingData) }
}

/// Whether a hook is still to run before the sleep. It may set Ceph's flag or disable a storage, so
/// those are judged after it.
pub(super) fn hook_to_come(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let next = |it: &Host| ctx.ledger.host(host).hooks.next_before_off(&it.before_off).is_some();
    ctx.policy.host(host).is_some_and(next)
}

/// Waits for an answer that is newer than the last hook of `host`.
fn read_since_hooks(ctx: &PlanContext<'_>, host: &HostName, question: &Question) -> PlanResult {
    let ended = ctx.ledger.host(host).hooks.ended_at;
    if ctx.seen.answers.get(question).is_none_or(|known| Some(known.asked.civil) >= ended) {
        return Ok(());
    }
    ctx.ask(question.clone());
    Err(Blocker::AwaitingData)
}

/// What cannot be read counts as active.
fn unread(host: &HostName, what: &str, code: BlockCode, why: &str) -> PlanResult {
    Blocked { code, ..blocked!("unread", host, what, why) }.part(&Blocked::UNREAD).lasting()
}

/// The tag with which an owner keeps a guest, and so its host, where it is.
pub const STAY_TAG: &str = "spot-stay";

pub fn untagged(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let tagged = ctx.running_on(host).find(|guest| guest.tags.contains(STAY_TAG));
    tagged.map_or(Ok(()), |it| blocked!("spot_stay", host, guest = it.vmid).lasting())
}

/// A guest locked by another program or person. (Hibernated guests are always locked, and
/// migrations by `spot` have their own lock.)
fn no_lock(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    ctx.guests_on(host).try_for_each(|guest| {
        let Some(lock) = guest.busy_lock() else { return Ok(()) };
        // A running backup has its own sentence.
        let already_reported = guest.locked_by_backup() && no_backup(ctx, host).is_err();
        let ours = ctx.ledger.has_request_for(guest.vmid) || follows(ctx, guest);
        if already_reported || ours { Ok(()) } else { locked(guest, lock).lasting() }
    })
}

fn running<'a>(ctx: &PlanContext<'a>) -> impl Iterator<Item = &'a ObservedTask> {
    // The task list of a host that is off no longer changes.
    let up = move |task: &&ObservedTask| ctx.seen.is_member(&task.host);
    ctx.seen.tasks.iter().filter(|task| task.running()).filter(up)
}

fn no_backup(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let here = running(ctx).any(|task| task.kind == TaskKind::Backup && task.host == *host);
    if here { blocked!("backup_running", host).lasting() } else { Ok(()) }
}

/// Whether a guest that prefers another host may leave before its backup: PVE lists a host's guests
/// when the backup begins, and a guest that has left before its turn is not backed up at all.
pub fn backed_up(ctx: &PlanContext<'_>, vmid: Vmid, guest: &ObservedGuest) -> PlanResult {
    let host = &guest.host;
    ctx.ask_every(Question::BackupJobs, SELDOM);
    ctx.seen.age(&Question::BackupJobs).ok_or(Blocker::AwaitingData)?;
    let jobs = &ctx.ledger.backups.jobs;
    let its = |job: &BackupJob| job.enabled && job.covers(host, vmid, guest.pool.as_deref());
    // The backup task of a single guest bears its number.
    let several = |task: &ObservedTask| {
        task.host == *host && task.kind == TaskKind::Backup && task.guest.is_none()
    };
    if running(ctx).any(several) && (jobs.is_empty() || jobs.iter().any(its)) {
        return Err(Blocker::temporary(format!(
            "the backup running on {host} may not have reached it yet"
        )));
    }
    if next_run(ctx, jobs, AT_ONCE, &its).or_else(|| awaited(ctx, Some(host), &its)).is_some() {
        return Err(Blocker::temporary(format!("its backup on {host} is about to begin")));
    }
    Ok(())
}

/// A backup that begins within half an hour and includes guests that are still there.
fn backup_soon(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    if ctx.guests_on(host).next().is_none() {
        return Ok(());
    }
    let theirs = |job: &BackupJob| covers_guests_of(ctx, host, job);
    let within = backups_awaited_within(ctx, host);
    let soon = |(job, at): (&BackupJob, Timestamp)| {
        blocked!("backup_soon", host, job = job.id, at = format!("{at:.0}")).lasting()
    };
    asked(ctx, Question::BackupJobs, (host, "the backup jobs", BlockCode::BackupSoon), |answer| {
        let Answer::BackupJobs(jobs) = answer else { return Ok(()) };
        awaited(ctx, Some(host), &theirs)
            .or_else(|| next_run(ctx, jobs, within, &theirs))
            .map_or(Ok(()), soon)
    })
}

fn covers_guests_of(ctx: &PlanContext<'_>, host: &HostName, job: &BackupJob) -> bool {
    let here = job.node.as_ref().is_none_or(|node| node == host);
    // If PVE does not list the guests of a pool, any guest may belong to it.
    let untold = matches!(&job.whose, BackupSelection::Pool(pool) if !shows_pool(ctx, pool));
    here && ctx.guests_on(host).any(|it| untold || job.whose.includes(it.vmid, it.pool.as_deref()))
}

/// A drain that has begun continues, unless the backup is only minutes away.
fn backups_awaited_within(ctx: &PlanContext<'_>, host: &HostName) -> Duration {
    if ctx.ledger.draining(host) { AT_ONCE } else { IMMINENT }
}

/// Whether the next run of `job` is so near that `host` does not sleep before it.
pub(in crate::plan) fn waits_for_next_run(
    ctx: &PlanContext<'_>,
    host: &HostName,
    job: &BackupJob,
) -> bool {
    let is_within = |time| job.next_run.is_some_and(|at| at <= ctx.now + time);
    let is_on = ctx.seen.is_member(host) && !ctx.ledger.power_off_progress(host).is_requested();
    let Some(settings) = ctx.policy.host(host).filter(|_| is_on && is_within(IMMINENT)) else {
        return false;
    };
    let storage =
        job.storage.clone().map(|name| Serves::Storage { name, busy_when: BusyWhen::Backups });
    storage.is_some_and(|storage| settings.serves.contains(&storage))
        || (!settings.uninhibited.contains(&Inhibitor::Backups)
            && is_within(backups_awaited_within(ctx, host))
            && covers_guests_of(ctx, host, job))
}

/// The backup that a sleep `at` that later time would wait for.
pub(in crate::plan) fn backup_soon_at(
    ctx: &PlanContext<'_>,
    host: &HostName,
    at: Timestamp,
) -> Option<Blocker> {
    ctx.policy.host(host).filter(|settings| !settings.uninhibited.contains(&Inhibitor::Backups))?;
    let within = at.duration_since(ctx.now).unsigned_abs() + IMMINENT;
    let theirs = |job: &BackupJob| covers_guests_of(ctx, host, job);
    let (job, due) = next_run(ctx, &ctx.ledger.backups.jobs, within, &theirs)?;
    Some(Blocker::Lasting(blocked!("backup_soon", host, job = job.id, at = format!("{due:.0}"))))
}

type Jobs<'a> = &'a dyn Fn(&BackupJob) -> bool;

/// One of `these` jobs that is due, unless its backup has begun `on` that host.
fn awaited<'a>(
    ctx: &PlanContext<'a>,
    on: Option<&HostName>,
    these: Jobs<'_>,
) -> Option<(&'a BackupJob, Timestamp)> {
    let begun = |due: Timestamp| {
        let mut backups = ctx.seen.tasks.iter().filter(|task| task.kind == TaskKind::Backup);
        backups.any(|task| Some(&task.host) == on && task.started + CLOCK_SKEW >= due)
    };
    ctx.ledger.backups.awaited(ctx.now).find(|(job, at)| these(job) && !begun(*at))
}

/// The first of `these` jobs to begin `within` this time.
fn next_run<'a>(
    ctx: &PlanContext<'_>,
    jobs: &'a [BackupJob],
    within: Duration,
    these: Jobs<'_>,
) -> Option<(&'a BackupJob, Timestamp)> {
    let runs = jobs.iter().filter_map(|job| Some((job, job.next_run.filter(|_| job.enabled)?)));
    let soon = runs.filter(|(job, at)| ctx.now < *at && *at <= ctx.now + within && these(job));
    soon.min_by_key(|(_, at)| *at)
}

/// Any task on the host that `spot` did not start. (Backups have their own sentence.) A console
/// counts for a day.
fn no_foreign_task(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    // Guests that the HA manager moves along with one of ours are ours too.
    let along = |task: &ObservedTask| {
        let guest = task.guest.and_then(|guest| ctx.guest(guest));
        task.moves() && guest.is_some_and(|guest| follows(ctx, guest))
    };
    let ours = |task: &ObservedTask| {
        ctx.ledger.in_flight().any(|(_, _, asked)| {
            // Tasks that the HA manager starts for us belong to root, and an answer may have been
            // lost.
            let same_kind = match asked.request.migrates() {
                true => task.moves(),
                false => asked.request.task() == Some(task.kind),
            };
            asked.upid() == Some(&task.upid) || (same_kind && asked.request.guest() == task.guest)
        })
    };
    let mut tasks = running(ctx).filter(|task| task.forgotten_at().is_none_or(|at| ctx.now < at));
    let task = tasks.find(|task| {
        task.host == *host && task.kind != TaskKind::Backup && !ours(task) && !along(task)
    });
    task.map_or(Ok(()), |task| blocked!("task_running", host, task = task.label).lasting())
}

fn machine_tasks(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let question = Question::MachineTasks(host.clone());
    ctx.ask_every(question.clone(), TASKS_AGAIN);
    asked(ctx, question, (host, "the task list", BlockCode::TaskRunning), |answer| {
        let Answer::MachineTasks(tasks) = answer else { return Ok(()) };
        tasks
            .first()
            .map_or(Ok(()), |task| blocked!(MACHINES, "task_running", host, task).lasting())
    })
}

fn busy(ctx: &PlanContext<'_>, host: &HostName, check: &str) -> PlanResult {
    let question = Question::Check { host: host.clone(), check: check.to_owned() };
    asked(ctx, question, (host, "a check", BlockCode::BusyWhile), |answer| {
        let busy = matches!(answer, Answer::Check(true));
        if busy { blocked!("busy_while", host, check).lasting() } else { Ok(()) }
    })
}

fn replication(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let (what, code) = ("the replication", BlockCode::ReplicationRunning);
    asked(ctx, Question::Replications, (host, what, code.clone()), |answer| {
        let Answer::Replications(all) = answer else { return Ok(()) };
        let its =
            |job: &&ObservedReplication| job.running && (job.from == *host || job.to == *host);
        let Some(ObservedReplication { guest, from, to, .. }) = all.jobs.iter().find(its) else {
            return Ok(());
        };
        let blocked = blocked!("replication_running", host, guest = *guest, from, to);
        Blocked { guest: None, ..blocked }.lasting()
    })?;
    // A host that is starting or shutting down replicates nothing.
    let stays = |other: &HostName| ctx.seen.is_member(other) && !ctx.state(other).in_transition();
    let Some(Answer::Replications(all)) = ctx.seen.last_answer(&Question::Replications) else {
        return Ok(());
    };
    let silent = all.unread.iter().find(|(other, _)| stays(other));
    silent.map_or(Ok(()), |(_, why)| unread(host, what, code, why))
}

/// A running scrub or resilver.
fn zfs(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    let (record, question) = (ctx.ledger.host(host), Question::Pools(host.clone()));
    let health = record.upkeep.health.updated_by(ctx.seen, host);
    let has_no_pools =
        health.pools.is_empty() && ctx.seen.answer(&question, WITHOUT_POOLS_FOR).is_some();
    if has_no_pools {
        return Ok(());
    }
    asked(ctx, question, (host, "its ZFS pools", BlockCode::Unread), |_| {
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
    let (question, unread) = (Question::Ceph(host.clone()), (host, "Ceph", BlockCode::Ceph));
    let serves = |known: &Answer| matches!(known, Answer::Ceph(seen) if !seen.daemons.is_empty());
    if ctx.seen.answer(&question, WITHOUT_CEPH_FOR).is_some_and(|known| !serves(known)) {
        return Ok(());
    }
    read_since_hooks(ctx, host, &question)?;
    asked(ctx, question.clone(), unread, |answer| {
        let Answer::Ceph(seen) = answer else { return Ok(()) };
        match (&seen.needed, !seen.misses_noout() || hook_may_set_flag) {
            (Some((daemon, words)), _) => blocked!("ceph", host, daemon, words).lasting(),
            (None, false) => {
                blocked!("ceph/flag", host, daemons = seen.daemons.join(", ")).lasting()
            }
            (None, true) => Ok(()),
        }
    })?;
    // Hosts that left after the answer still counted in it.
    let left = ctx.ledger.hosts.values().filter(|record| !record.member);
    let counts = left.filter_map(|record| record.since).max().map(|at| at + CEPH_MISSES_AFTER);
    let asked = ctx.seen.answers.get(&question).map(|known| known.asked.civil);
    let Some(counts) = counts.filter(|_| asked < counts) else { return Ok(()) };
    if !ctx.replan_if_future(counts) {
        ctx.ask(question);
    }
    Err(Blocker::AwaitingData)
}

/// HA services whose guests run migrate like any other guest. Those that would remain, and the
/// watchdog, block the power-off.
fn ha(ctx: &PlanContext<'_>, host: &HostName, empty: bool) -> PlanResult {
    if ctx.seen.in_maintenance.contains(host) {
        return blocked!("maintenance", host).lasting();
    }
    let unread = (host, "the HA manager's view", BlockCode::Ha);
    asked(ctx, Question::HaStatus, unread, |answer| {
        let Answer::HaStatus(status) = answer else { return Ok(()) };
        if status.hosts.get(host).is_some_and(|word| word == "maintenance") {
            return blocked!("maintenance", host).lasting();
        }
        let stuck = status.immovable_on(host);
        if let Some(mode) = status.disarmed_mode().filter(|_| !stuck.is_empty()) {
            return blocked!("ha/disarmed", host, mode, sids = stuck.join(", ")).lasting();
        }
        let remaining = status.ha_managed(host).filter(|it| remains_active(ctx, host, *it, empty));
        let sids: Vec<&str> = remaining.map(|(sid, _)| sid).collect();
        if let Some(first) = sids.first() {
            return ha_services(host, &sids, first, status.shutdown_policy.as_deref()).lasting();
        }
        if !status.armed(host) {
            return Ok(());
        }
        let managed = ctx.guests_on(host).filter(|guest| guest.ha.is_some());
        let (leaving, staying): (Vec<_>, Vec<_>) =
            managed.partition(|it| leaves_with_drain(ctx, *it));
        // A drain does not move a guest that the HA manager has given up, so no other guest is
        // stopped in vain for it.
        let given_up = |guest: &Guest<'_>| matches!(guest.ha.as_deref(), Some("error" | "stopped"));
        if let Some(guest) = staying.into_iter().find(given_up) {
            return keeps_watchdog_armed(guest).lasting();
        }
        if !empty || !leaving.is_empty() {
            return Ok(());
        }
        ctx.ask_every(Question::HaStatus, UNREAD_FOR);
        blocked!("ha/armed", host).until(disarmed_at(ctx, host)).temporary()
    })
}

/// Whether an active service of the HA manager will still be on `host` after its drain, which
/// leaves a guest where it is that should run and does not.
fn remains_active(
    ctx: &PlanContext<'_>,
    host: &HostName,
    (sid, state): (&str, &str),
    empty: bool,
) -> bool {
    let number = sid.split_once(':').and_then(|(_, number)| number.parse().ok());
    let Some(guest) = number.and_then(|number| ctx.guest(Vmid(number))) else { return empty };
    // The guest's own state is newer than the answer of the HA manager.
    let is_active = guest.ha.as_deref().is_some_and(|state| state != "stopped");
    let moves = matches!(state, "migrate" | "relocate");
    let is_left_behind = empty || (guest.is_plainly_stopped() && !moves);
    guest.host == *host && is_active && is_left_behind && !ctx.ledger.has_request_for(guest.vmid)
}

fn leaves_with_drain(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    ctx.ledger.has_request_for(guest.vmid) || must_leave(ctx, guest) != Ok(None)
}

/// When the HA manager closes its watchdog, if a guest has left the host lately.
fn disarmed_at(ctx: &PlanContext<'_>, host: &HostName) -> Option<Timestamp> {
    let last = *ctx.ledger.last_left().get(host)?;
    Some(last + WATCHDOG_IDLE_DELAY).filter(|until| *until > ctx.now)
}

fn ha_services(host: &HostName, sids: &[&str], sid: &str, policy: Option<&str>) -> Blocked {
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
    running(ctx).filter(|task| task.kind == TaskKind::Restore).map(|task| &task.host)
}

/// Services that the host provides to others, according to the policy.
fn serves(ctx: &PlanContext<'_>, host: &HostName, settings: &Host, empty: bool) -> Vec<PlanResult> {
    let mut verdicts = Vec::new();
    for served in &settings.serves {
        match served {
            // 0: the cluster has no QDevice.
            Serves::Qnetd if matches!(ctx.ledger.device, Some((_, 0, _))) => {}
            Serves::Qnetd => verdicts.push(blocked!("serves_qnetd", host).lasting()),
            Serves::Storage { name, busy_when } => {
                verdicts.push(match busy_when {
                    BusyWhen::Guests => guests_use(ctx, host, name, empty),
                    BusyWhen::Backups => backups_use(ctx, host, name),
                });
                verdicts.extend(restores(ctx).find(|on| *on != host).map(|on| {
                    blocked!("serves_backups/restore", host, storage = name, on).lasting()
                }));
                verdicts.push(mounted(ctx, host, name));
            }
        }
    }
    verdicts
}

/// A guest that runs on another host and uses `storage`. One that stops together with `host` delays
/// only its power-off: it may be waiting for a guest of `host` to stop first.
fn guests_use(ctx: &PlanContext<'_>, host: &HostName, storage: &str, empty: bool) -> PlanResult {
    let elsewhere = ctx.guests().filter(|guest| {
        guest.host != *host && (empty || !ctx.needs.stopping_together.contains(&guest.vmid))
    });
    let user = storage_user(ctx, host, elsewhere, |config| config.storages.contains(storage))?;
    let Some(user) = user else { return Ok(()) };
    let blocked = blocked!("serves_guests", host, storage, guest = user.vmid, on = user.host);
    Blocked { guest: None, ..blocked }.lasting()
}

/// The first of `guests` that runs and `uses` a storage of `host` or of one of its guests. One is
/// enough, so no other is asked about while it is known.
pub(super) fn storage_user<'a>(
    ctx: &PlanContext<'_>,
    host: &HostName,
    guests: impl Iterator<Item = Guest<'a>>,
    uses: impl Fn(&GuestFacts) -> bool,
) -> PlanResult<Option<Guest<'a>>> {
    let mut unknown = Vec::new();
    for guest in guests.filter(|guest| guest.status.may_run() && ctx.seen.is_member(&guest.host)) {
        let stamped = ctx.seen.answers.get(&Question::Guest(guest.vmid));
        let age = stamped.map(|one| ctx.seen.turn_began.since(one.asked));
        match stamped.map(|one| &one.answer) {
            Some(Ok(Answer::Guest(config))) if uses(config) => {
                if age > Some(SELDOM) {
                    ctx.ask_facts(guest.vmid);
                }
                return Ok(Some(guest));
            }
            Some(Ok(Answer::Guest(_))) if age <= Some(SELDOM) => {}
            // PVE does not answer for a guest that is being hibernated or moved. Giving up the
            // sleep for that would start the guests again that have just been stopped.
            Some(Err(_)) if ctx.ledger.has_request_for(guest.vmid) => unknown.push(guest.vmid),
            Some(Err(gap)) => {
                if age > Some(RENEWED) {
                    ctx.ask_facts(guest.vmid);
                }
                let what = "what other guests have on its storage";
                return unread(host, what, BlockCode::ServesGuests, &gap.to_string())
                    .map(|()| None);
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

/// PVE does not list the target storage of a running backup, so any backup on another host may use
/// this one. A backup that is due is known from its job.
fn backups_use(ctx: &PlanContext<'_>, host: &HostName, storage: &str) -> PlanResult {
    let elsewhere = running(ctx).find(|task| task.kind == TaskKind::Backup && task.host != *host);
    if let Some(task) = elsewhere {
        return blocked!("serves_backups", host, storage, on = task.host).lasting();
    }
    let due = |(job, at): (&BackupJob, Timestamp)| {
        blocked!("serves_backups/due", host, storage, job = job.id, at = format!("{at:.0}"))
            .lasting()
    };
    let to_it = |job: &BackupJob| job.storage.as_deref() == Some(storage);
    let unread = (host, "the backup jobs", BlockCode::ServesBackups);
    asked(ctx, Question::BackupJobs, unread, |answer| {
        let Answer::BackupJobs(jobs) = answer else { return Ok(()) };
        awaited(ctx, None, &to_it)
            .or_else(|| next_run(ctx, jobs, IMMINENT, &to_it))
            .map_or(Ok(()), due)
    })
}

/// A network file system that remains enabled on a host that stays on: its mount would hang there.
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
    let unread = (host, "who mounts the storage", BlockCode::StorageMounted);
    asked(ctx, Question::Storages, unread, |answer| {
        let Answer::Storages(storages) = answer else { return Ok(()) };
        let config =
            storages.get(storage).filter(|it| !it.disabled && MOUNTED.contains(&&*it.kind));
        let Some(config) = config else { return Ok(()) };
        let members = ctx.seen.members();
        let mut mounting = members.iter().filter(|member| {
            *member != host && config.hosts.as_ref().is_none_or(|hosts| hosts.contains(*member))
        });
        mounting.try_for_each(|by| judge(by, &config.kind))
    })
}
