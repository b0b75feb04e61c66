//! Judges each run of a backup job that involves something which `spot` switches: did every host
//! with covered guests finish its task successfully? Each host on which it failed has a problem
//! until a run succeeds there.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::problems::TRANSIENT_FAULT_GRACE;
use spot_messages::{list, text};
use spot_model::{
    Answer, BackupJob, BackupSelection, CLOCK_SKEW, HostName, ObservedTask, Question, TaskKind,
    Vmid,
};

use super::missed_backups::{BEGINS_WITHIN, relies_on};
use crate::detect::TASK_DIED;
use crate::facts::backups::backup_needs::servers_for;
use crate::facts::priority::outage;
use crate::facts::priority::pause::paused;
use crate::facts::{Blocked, Guest, blocked};
use crate::ledger::backup_results::{HostResult, JobResult, Loss, LossKind, StorageServer};
use crate::ledger::backups::ALL_BEGUN_WITHIN;
use crate::ledger::{Entry, LeaveCause};
use crate::plan::backups::hosts::sleeps_with_storage;
use crate::plan::constraints::out_of_reach::NETWORK_BREAK_AT_MOST;
use crate::plan::context::{PlanContext, StageOutput};
use crate::plan::state::is_outside;

/// PVE repeats a missed run within this time after a boot, unless its start-up still goes on.
const CATCH_UP_TIMEOUT: Duration = Duration::from_mins(10);
/// The status of a task that has run to its end, but has failed for some of its guests.
const SOME_GUESTS_FAILED: &str = "job errors";

/// The journal entries for the jobs whose last run has a result that the ledger does not have yet.
pub fn judge(ctx: &PlanContext<'_>) -> Vec<Entry> {
    let mut entries = Vec::new();
    for run in last_runs(ctx) {
        let known = ctx.ledger.backups.results.get(&run.job.id);
        let result = run.result(known);
        if known != Some(&result) {
            entries.push(Entry::BackupJudged { job: run.job.id.clone(), result: Box::new(result) });
        }
    }
    entries
}

/// Reports the problems of each job. Each is one of the `findings`, unless a host that the job needed
/// is still off: then it is a block in `all`, so that it is shown with that host.
pub fn report(ctx: &PlanContext<'_>, all: &mut StageOutput, findings: &mut Vec<Blocked>) {
    for job in &ctx.ledger.backups.jobs {
        let Some(result) = ctx.ledger.backups.results.get(&job.id) else { continue };

        // The losses that one storage server has caused are a single problem.
        let mut reported = BTreeSet::new();
        for loss in result.losses() {
            let mut problems = describe(ctx, job, result, loss);
            problems.retain(|problem| reported.insert(problem.key()));

            if missing_host(loss).is_some_and(|host| is_off_since(ctx, host, loss.due)) {
                all.blocked.extend(problems);
            } else {
                findings.extend(problems);
            }
        }
    }
}

/// The host that the policy has on for the job, if the run had to do without it.
fn missing_host(loss: &Loss) -> Option<&HostName> {
    match &loss.kind {
        LossKind::NeededHostOff(host) => Some(host),
        LossKind::Skipped => Some(&loss.host),
        LossKind::Failed { .. }
        | LossKind::Unfinished
        | LossKind::Asleep
        | LossKind::Hibernated(_) => None,
    }
}

/// The run of a job that was `due` at that time.
#[derive(Clone, Copy)]
struct Run<'a> {
    ctx: &'a PlanContext<'a>,
    job: &'a BackupJob,
    due: Timestamp,
}

fn last_runs<'a>(ctx: &'a PlanContext<'a>) -> impl Iterator<Item = Run<'a>> {
    let backups = &ctx.ledger.backups;
    backups
        .jobs
        .iter()
        .filter_map(move |job| Some(Run { ctx, job, due: *backups.last_due.get(&job.id)? }))
}

impl<'a> Run<'a> {
    fn result(self, known: Option<&JobResult>) -> JobResult {
        let due = self.due;
        let same_run = known.filter(|known| known.due == due);
        let mut hosts = same_run.map_or_else(|| self.hosts(), |known| known.hosts.clone());
        for (host, result) in &mut hosts {
            match result {
                HostResult::Pending => {
                    if let Some(found) = self.result_on(host)
                        && self.is_final(&found)
                    {
                        *result = found;
                    }
                }
                HostResult::Lost(_) | HostResult::Excused if self.was_repeated_on(host) => {
                    *result = HostResult::Succeeded
                }
                HostResult::Lost(_) | HostResult::Succeeded | HostResult::Excused => {}
            }
        }

        let losses = hosts.iter().filter_map(|(host, result)| match result {
            HostResult::Lost(kind) => Some(Loss { due, host: host.clone(), kind: kind.clone() }),
            HostResult::Pending | HostResult::Succeeded | HostResult::Excused => None,
        });
        let mut standing: Vec<Loss> = known
            .into_iter()
            .flat_map(JobResult::losses)
            .filter(|loss| self.still_stands(loss, &hosts))
            .cloned()
            .chain(losses)
            .collect();
        standing.sort_by(|left, right| left.kind.cmp(&right.kind));

        let mut named = BTreeSet::new();
        let mut gravest = standing.into_iter().filter(|loss| named.insert(loss.host.clone()));
        JobResult { due, hosts, problem: gravest.next(), other_problems: gravest.collect() }
    }

    /// Whether a `loss` that is already known remains a problem: this run has left its host out, or
    /// is not over. `hosts` are the results of this run so far.
    fn still_stands(self, loss: &Loss, hosts: &BTreeMap<HostName, HostResult>) -> bool {
        let is_left_out = match hosts.get(&loss.host) {
            Some(HostResult::Lost(LossKind::Skipped)) => loss.kind != LossKind::Skipped,
            result => result == Some(&HostResult::Excused),
        };
        let mut pending = hosts.iter().filter(|(_, result)| **result == HostResult::Pending);
        // With `repeat-missed`, another host may stay pending for weeks, so it is not waited for.
        is_left_out || pending.any(|(host, _)| *host == loss.host || !self.job.repeats)
    }

    /// Whether a result may be recorded now. A loss is recorded only when all hosts have begun
    /// their tasks, so that one notification names them all. A loss on a host that the owner keeps
    /// off is recorded sooner: just when the advance warning of `missed_backups` ends, so that no
    /// gap opens between the two warnings.
    fn is_final(self, result: &HostResult) -> bool {
        let after = match result {
            HostResult::Succeeded => return true,
            HostResult::Lost(LossKind::Skipped) => BEGINS_WITHIN,
            HostResult::Lost(LossKind::NeededHostOff(host)) if is_kept_off(self.ctx, host) => {
                BEGINS_WITHIN
            }
            HostResult::Lost(_) | HostResult::Excused | HostResult::Pending => ALL_BEGUN_WITHIN,
        };
        self.ctx.set_timer(self.due + after).has_expired()
    }

    /// The hosts that take part, if `spot` switches one of them or a storage of the job.
    fn hosts(self) -> BTreeMap<HostName, HostResult> {
        let hosts =
            self.ctx.seen.hosts.keys().filter(|host| self.covers(host) && !self.skips(host));
        let is_watched =
            hosts.clone().any(|host| self.ctx.may_sleep(host)) || !self.servers().is_empty();
        if !is_watched {
            return BTreeMap::new();
        }
        hosts.map(|host| (host.clone(), HostResult::Pending)).collect()
    }

    /// Whether `host` sleeps through this run, because nothing has changed since its last backup.
    fn skips(self, host: &HostName) -> bool {
        let Run { ctx, job, due } = self;
        is_off_since(ctx, host, due) && ctx.ledger.backups.is_up_to_date(host, &job.id)
    }

    fn covers(self, host: &HostName) -> bool {
        !self.guests_on(host).is_empty()
    }

    fn guests_on(self, host: &HostName) -> Vec<Vmid> {
        self.ctx
            .guests_on(host)
            .filter(|guest| {
                self.job.covers(host, guest.vmid, guest.pool.as_deref())
                    && guest.record.arrived().is_none_or(|arrived| arrived < self.due)
            })
            .map(|guest| guest.vmid)
            .collect()
    }

    fn servers(self) -> Vec<StorageServer> {
        let Run { ctx, job, .. } = self;
        let guests = servers_for(ctx, job)
            .into_iter()
            .filter(|guest| guest.has_schedule() || ctx.may_sleep(&guest.host));
        let hosts = ctx.policy.hosts().keys().filter(|host| sleeps_with_storage(ctx, host, job));
        guests
            .map(|guest| StorageServer { host: guest.host.clone(), guest: Some(guest.vmid) })
            .chain(hosts.map(|host| StorageServer { host: host.clone(), guest: None }))
            .collect()
    }

    /// `None` while the task on `host` runs, may still begin, or cannot be looked up.
    fn result_on(self, host: &HostName) -> Option<HostResult> {
        let is_member = self.ctx.ledger.host(host).member;
        let mut task = self.task_on(host, &self.ctx.seen.tasks);
        if task.is_none() && is_member {
            task = self.task_on(host, self.all_tasks_of(host)?);
        }

        if task.and_then(ObservedTask::succeeded) == Some(true) {
            return Some(HostResult::Succeeded);
        }
        if let Some(task) = task
            && let Some(status) = task.exit_status.clone()
        {
            return Some(self.result_of_failure(task, status));
        }

        if is_member {
            return task.is_none().then_some(HostResult::Lost(LossKind::Unfinished));
        }
        // The cluster does not get the tasks of a host that runs outside it, until that is back.
        if may_run_outside(self.ctx, host) {
            return None;
        }
        self.result_while_off(host, task.is_some())
    }

    /// The result of a task that has failed with this `status`. A hibernated VM or a storage server
    /// that is down may explain it.
    fn result_of_failure(self, task: &ObservedTask, status: String) -> HostResult {
        let mut hibernated = self.guests_on(&task.host);
        hibernated
            .retain(|vmid| self.ctx.guest(*vmid).is_some_and(|guest| was_hibernated(guest, task)));
        if status == SOME_GUESTS_FAILED && !hibernated.is_empty() {
            return HostResult::Lost(LossKind::Hibernated(hibernated));
        }

        let servers = self.servers();
        let mut down = servers.iter().filter(|server| match server.guest {
            Some(guest) => self.ctx.ledger.guest(guest).runs().is_none(),
            None => !self.ctx.seen.is_member(&server.host),
        });
        if let Some(explained) = down.clone().find_map(|server| self.result_without(&server.host)) {
            return explained;
        }

        // A server that runs now may not have been ready then, but PVE's error would name the
        // storage. A task that has died, as in a power cut, says nothing about its storage.
        let down = down.next();
        let names_storage =
            self.job.storage.as_ref().is_some_and(|name| status.contains(&format!("'{name}'")));
        let late = if names_storage { servers.first() } else { None };
        let server = if status == TASK_DIED { None } else { down.or(late).cloned() };
        let was_repeated_without_server =
            self.is_caught_up_on(&task.host) && down.is_some_and(|server| server.host != task.host);
        HostResult::Lost(LossKind::Failed { status, server, was_repeated_without_server })
    }

    /// The result on a host that is off now, and has no finished task for this run.
    fn result_while_off(self, host: &HostName, has_begun: bool) -> Option<HostResult> {
        let Run { ctx, job, due } = self;
        let record = ctx.ledger.host(host);
        let was_off = is_off_since(ctx, host, due);
        // If the host went to sleep after a run that this service did not watch, its task can be
        // looked up only when it is on again.
        let is_unknown = !was_off
            && ctx.ledger.backups.watched > Some(due)
            && record.off.is_some_and(|off| !off.is_unwanted());
        // After a reboot, the host's own list of tasks shows what has become of the run.
        let is_rebooting =
            !was_off && ctx.shut_down_manually(host).is_some() && ctx.may_be_rebooting(host);
        let is_open = is_rebooting || (!has_begun && (job.repeats || is_unknown));
        // A backup goes on through a break in the network.
        let may_go_on = has_begun && record.is_out_of_reach();
        let wait = if may_go_on { NETWORK_BREAK_AT_MOST } else { ALL_BEGUN_WITHIN };
        if is_open || ctx.set_timer(record.since? + wait).is_running() {
            return None;
        }

        // The owner's wish to have it off does not excuse a run that its crash has cut short.
        if !was_off && record.off.is_some_and(|off| off.is_unwanted()) {
            return Some(HostResult::Lost(LossKind::Unfinished));
        }
        if was_off
            && is_commanded_off(ctx, host)
            && was_warned_of(ctx, host, due)
            && relies_on(ctx, host, job, due)
        {
            return Some(HostResult::Lost(LossKind::Skipped));
        }

        // It was not woken, because the server of all its disks was kept off.
        let mut sources = ctx.ledger.backups.wakes.source_hosts(&job.id);
        if was_off
            && let Some((server, _)) = sources.find(|(server, users)| {
                users.contains(host) && is_off_since(ctx, server, due) && is_kept_off(ctx, server)
            })
            && !is_kept_off(ctx, host)
        {
            return self.result_without(server);
        }

        let kind = if was_off { LossKind::Asleep } else { LossKind::Unfinished };
        self.result_without(host).or(Some(HostResult::Lost(kind)))
    }

    /// The result if the run had to do without `host` against the policy, or by the owner's choice.
    fn result_without(self, host: &HostName) -> Option<HostResult> {
        let Run { ctx, job, due } = self;
        if is_off_since(ctx, host, due) && relies_on(ctx, host, job, due) {
            return Some(HostResult::Lost(LossKind::NeededHostOff(host.clone())));
        }
        is_kept_off(ctx, host).then_some(HostResult::Excused)
    }

    /// The host's own list of tasks, read after the task of this run should have begun. The list of
    /// the cluster has only the latest tasks.
    fn all_tasks_of(self, host: &HostName) -> Option<&'a [ObservedTask]> {
        let Run { ctx, job, due } = self;
        let delays_this_run = |task: &&ObservedTask| {
            let delays_catching_up = job.repeats && task.kind == TaskKind::StartAll;
            task.host == *host && (task.kind == TaskKind::Backup || delays_catching_up)
        };

        let ends = ctx
            .seen
            .tasks
            .iter()
            .filter(delays_this_run)
            .map(|task| if task.running() { ctx.now } else { task.ended_at.unwrap_or(due) });
        let mut begun_by = ends.fold(due, Timestamp::max) + ALL_BEGUN_WITHIN;
        if job.repeats {
            begun_by = begun_by.max(ctx.ledger.host(host).ready? + CATCH_UP_TIMEOUT);
        }
        if ctx.set_timer(begun_by).is_running() {
            return None;
        }

        let question = Question::Tasks { host: host.clone(), guest: None, since: due - CLOCK_SKEW };
        ctx.ask_every(question.clone(), ALL_BEGUN_WITHIN);
        let Answer::Tasks(tasks) = ctx.seen.answer(&question, ALL_BEGUN_WITHIN)? else {
            return None;
        };
        Some(tasks)
    }

    /// The task of this run on `host`.
    ///
    /// A task does not name its job. PVE starts the jobs that are due together in the order of
    /// their IDs; otherwise this run's task is the first one that is not that of a later job.
    fn task_on(self, host: &HostName, tasks: &'a [ObservedTask]) -> Option<&'a ObservedTask> {
        let mut tasks: Vec<_> =
            tasks.iter().filter(|task| self.is_followed_by(task, host)).collect();
        tasks.sort_by_key(|task| (task.started, &task.upid));
        let all_begun = tasks.first()?.started + ALL_BEGUN_WITHIN;
        let begun = tasks.partition_point(|task| task.started < all_begun);

        let runs: Vec<_> = last_runs(self.ctx).filter(|run| run.starts_task_on(host)).collect();
        let together: Vec<_> = runs.iter().filter(|run| self.begins_with(**run, host)).collect();
        if together.len() > 1 {
            if begun == together.len() {
                let position = together.iter().filter(|run| run.job.id < self.job.id).count();
                return tasks.get(position).copied();
            }
            if begun < together.len() && self.ctx.set_timer(all_begun).is_running() {
                return None;
            }
        }

        let mut candidates = tasks
            .into_iter()
            .filter(|task| self.has_all_guests(task) && !self.belongs_to_later_run(task, &runs));
        let first = candidates.next()?;
        let rivals = candidates.filter(|task| together.len() > 1 && task.started < all_begun);
        // Of tasks that cannot be told apart, a success must not hide a failure.
        [first].into_iter().chain(rivals).min_by_key(|task| match task.succeeded() {
            Some(false) => 0,
            None => 1,
            Some(true) => 2,
        })
    }

    /// Whether `task` began too late for this run, and on time for one of the other `runs`.
    fn belongs_to_later_run(self, task: &ObservedTask, runs: &[Run<'_>]) -> bool {
        let is_on_time =
            |run: &Run<'_>| (run.due..run.due + ALL_BEGUN_WITHIN).contains(&task.started);
        !is_on_time(&self) && runs.iter().any(is_on_time)
    }

    /// A job for all guests starts a task even on a host where it covers none of them. So does one
    /// that lists a deleted guest.
    fn starts_task_on(self, host: &HostName) -> bool {
        let is_for_all = matches!(self.job.whose, BackupSelection::AllBut(_));
        let runs_there = self.job.node.as_ref().is_none_or(|node| node == host);
        (runs_there && (is_for_all || !deleted_guests(self.ctx, self.job).is_empty()))
            || self.covers(host)
    }

    /// Whether PVE starts this run and the `other` at the same time on `host`.
    fn begins_with(self, other: Run<'_>, host: &HostName) -> bool {
        if self.is_caught_up_on(host) { other.is_caught_up_on(host) } else { other.due == self.due }
    }

    /// Whether `host` slept through this run, so that PVE repeats it after the boot.
    fn is_caught_up_on(self, host: &HostName) -> bool {
        let record = self.ctx.ledger.host(host);
        self.job.repeats
            && record.power_offs.back().is_none_or(|left| *left < self.due)
            && record.booted > Some(self.due)
    }

    /// Whether `task` is a backup on `host` that began when or after this run was due. Both times
    /// are by the clock of PVE.
    fn is_followed_by(self, task: &ObservedTask, host: &HostName) -> bool {
        task.kind == TaskKind::Backup && task.host == *host && self.due <= task.started
    }

    /// Whether `task` may cover all guests of this run on its host. PVE names a guest in a task
    /// only if it backs up no other.
    fn has_all_guests(self, task: &ObservedTask) -> bool {
        task.guest.is_none_or(|only| self.guests_on(&task.host).iter().all(|guest| *guest == only))
    }

    /// Whether the owner has repeated the run. With several jobs for the guests of one host,
    /// nothing shows which of them that was.
    fn was_repeated_on(self, host: &HostName) -> bool {
        self.ctx
            .seen
            .tasks
            .iter()
            .filter(|task| self.is_followed_by(task, host))
            .any(|task| task.succeeded() == Some(true) && self.is_repeated_by(task))
            && !self.other_jobs().any(|other| other.covers(host))
    }

    /// Whether `task` backs up the guests of this run, and does not belong to another job.
    fn is_repeated_by(self, task: &ObservedTask) -> bool {
        if !self.has_all_guests(task) {
            return false;
        }
        // The task names a guest, and this run has no other on that host.
        if task.guest.is_some() {
            return true;
        }
        // The task of a job for one guest bears its number, so one without it is for other guests.
        if matches!(&self.job.whose, BackupSelection::Only(named) if named.len() == 1) {
            return false;
        }
        !self.other_jobs().any(|other| other.may_have_started(task))
    }

    /// The other enabled jobs, each as if it had been due at the same time.
    fn other_jobs(self) -> impl Iterator<Item = Run<'a>> {
        let Run { ctx, job, due } = self;
        ctx.ledger
            .backups
            .jobs
            .iter()
            .filter(move |other| other.enabled && other.id != job.id)
            .map(move |other| Run { ctx, job: other, due })
    }

    /// Whether PVE's scheduler may have started `task` for any run of this job.
    fn may_have_started(self, task: &ObservedTask) -> bool {
        let is_on_time = || {
            let due = self.job.run_after(task.started - ALL_BEGUN_WITHIN, self.ctx.policy.zone());
            due.is_none_or(|due| due <= task.started)
        };
        self.starts_task_on(&task.host) && (self.job.repeats || is_on_time())
    }
}

/// Whether a guest was hibernated when `task` began. After a boot, `spot` resumes a VM moments after
/// PVE has repeated a missed job.
fn was_hibernated(guest: Guest<'_>, task: &ObservedTask) -> bool {
    let is_resumed_since = guest.rule.is_some_and(|rule| rule.otherwise.hibernates())
        && !guest.record.started_manually
        && guest.record.runs().is_some_and(|run| task.started <= run.at);
    guest.is_hibernated() || is_resumed_since
}

fn deleted_guests(ctx: &PlanContext<'_>, job: &BackupJob) -> Vec<Vmid> {
    job.deleted_guests(|vmid| ctx.seen.guests.contains_key(&vmid))
}

/// The hosts on which a job has failed whose storage needs `server`.
fn hosts_failed_with(result: &JobResult, server: &StorageServer) -> String {
    let needs_server = |loss: &&Loss| matches!(&loss.kind, LossKind::Failed { server: Some(own), .. } if own == server);
    list(result.losses().filter(needs_server).map(|loss| &loss.host))
}

/// The problem of a job on one host; one for each VM if it has failed for hibernated VMs.
fn describe(
    ctx: &PlanContext<'_>,
    backup_job: &BackupJob,
    result: &JobResult,
    loss: &Loss,
) -> Vec<Blocked> {
    let job = &backup_job.id;
    let time = format!("{:.0}", loss.due);
    let on = &loss.host;
    let deleted = deleted_guests(ctx, backup_job);

    let problem = match &loss.kind {
        LossKind::Hibernated(guests) => {
            let describe =
                |guest: Vmid| blocked!("backup_hibernated/failed", job, guest, time, host = on);
            return guests.iter().copied().map(describe).collect();
        }
        LossKind::Failed { status, .. } if status == SOME_GUESTS_FAILED && !deleted.is_empty() => {
            let guests = list(deleted.iter().map(|guest| format!("guest {guest}")));
            blocked!("backup_lost/deleted", job, host = on, time, guests)
        }
        LossKind::NeededHostOff(host) => describe_absence(ctx, backup_job, host, &time),
        LossKind::Skipped => describe_absence(ctx, backup_job, on, &time),
        LossKind::Failed { status, server: Some(server), was_repeated_without_server: true } => {
            blocked!("backup_lost/repeated", job, host = on, time, status, server)
        }
        LossKind::Failed { status, server, .. } => match server {
            Some(server @ StorageServer { host, guest: Some(guest) }) => {
                let on = hosts_failed_with(result, server);
                blocked!("backup_lost/guest", job, on, time, status, guest = *guest).host(host)
            }
            Some(server @ StorageServer { host, .. }) => {
                let on = hosts_failed_with(result, server);
                blocked!("backup_lost/server", job, on, time, status, host)
            }
            None => {
                let covered = Run { ctx, job: backup_job, due: loss.due }.guests_on(on);
                let guests = list(covered.iter().map(|guest| format!("guest {guest}")));
                let guests =
                    if guests.is_empty() { "no guest any more".to_owned() } else { guests };
                if ctx.may_sleep(on) {
                    blocked!("backup_lost/sleeper", job, host = on, guests, time, status)
                } else {
                    blocked!("backup_lost", job, host = on, guests, time, status)
                }
            }
        },
        LossKind::Unfinished => blocked!("backup_lost/unfinished", job, host = on, time),
        LossKind::Asleep => blocked!("backup_lost/skipped", job, host = on, time),
    };
    vec![problem]
}

/// The loss of a run for which `host` was off.
fn describe_absence(
    ctx: &PlanContext<'_>,
    backup_job: &BackupJob,
    host: &HostName,
    time: &str,
) -> Blocked {
    let job = &backup_job.id;
    // The server may still be on, but it sleeps by the time the owner repeats the run.
    let server = ctx
        .policy
        .hosts()
        .keys()
        .filter(|other| *other != host)
        .find(|other| sleeps_with_storage(ctx, other, backup_job))
        .map(|host| text!(CAUSES, "remedy/up_server", host))
        .unwrap_or_default();

    if ctx.ledger.host(host).is_frozen() {
        blocked!("backup_failed/frozen", host, job, time, server)
    } else if ctx.ledger.host(host).drained().is_some() {
        blocked!("backup_failed/drained", host, job, time, server)
    } else if ctx.ledger.host(host).is_out_of_reach() {
        blocked!("backup_failed/lost", host, job, time, server)
    } else if outage::against_use(ctx, host, None).is_some() {
        blocked!("backup_failed/outage", host, job, time)
    } else {
        blocked!("backup_failed", host, job, time, server)
    }
}

fn is_off_since(ctx: &PlanContext<'_>, host: &HostName, at: Timestamp) -> bool {
    let record = ctx.ledger.host(host);
    !record.member
        && record.since.is_none_or(|since| since < at)
        && !is_outside(ctx.seen, ctx.ledger, host)
}

/// Whether `host` is on outside the cluster, or is lost and has not been asked about that yet, as
/// after a restart of the service.
fn may_run_outside(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let can_be_asked = ctx.seen.hosts.get(host).is_some_and(|observed| observed.has_url);
    let is_unasked = can_be_asked && ctx.seen.age(&Question::Up(host.clone())).is_none();
    is_outside(ctx.seen, ctx.ledger, host)
        || (is_unasked && ctx.ledger.host(host).is_out_of_reach())
}

/// Whether the owner has chosen to do without this host.
fn is_kept_off(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    let was_shut_down_manually =
        !record.member && record.off.is_some_and(|off| off.by == LeaveCause::ByOthers);
    is_commanded_off(ctx, host) || ctx.pausing_signal(host).is_some() || was_shut_down_manually
}

/// Whether a command of the owner keeps this host from waking for its backups.
fn is_commanded_off(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    record.is_frozen()
        || record.drained().is_some()
        || paused(ctx, host).is_some_and(|pause| pause.is_instruction())
}

/// Whether the owner froze, drained or sent off `host` early enough to be warned before the backup
/// was `due`, or has booked that time off.
fn was_warned_of(ctx: &PlanContext<'_>, host: &HostName, due: Timestamp) -> bool {
    let record = ctx.ledger.host(host);
    let set_aside = record.frozen().into_iter().chain(record.drained()).map(|mark| mark.since);
    set_aside.chain(record.down_since()).any(|since| since + TRANSIENT_FAULT_GRACE <= due)
        || record.booked_off_until(due).is_some()
}
