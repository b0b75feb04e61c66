//! Running tasks that `spot` did not start, on a host of the cluster or on a machine beside it.

use std::time::Duration;

use spot_messages::BlockCode;
use spot_model::{Answer, HostName, ObservedTask, Question, TaskKind};

use super::answers::{Subject, judge_answer};
use crate::facts::{Nuance, PlanResult, blocked};
use crate::plan::constraints::affinity::is_following_partner;
use crate::plan::constraints::rules::running_tasks;
use crate::plan::context::PlanContext;

/// How often the tasks of a machine are read, so that it goes off soon after the last one has
/// ended.
const MACHINE_TASKS_READ_EVERY: Duration = Duration::from_secs(60);
/// A start or a stop of guests that takes longer than this may hang.
const BRIEF_TASK_AT_MOST: Duration = Duration::from_mins(5);

/// The hosts on which a guest is being restored, which may read or write any storage.
pub fn hosts_with_restore<'a>(ctx: &PlanContext<'a>) -> impl Iterator<Item = &'a HostName> {
    running_tasks(ctx).filter(|task| task.kind == TaskKind::Restore).map(|task| &task.host)
}

/// Blocks while a task runs on `host` that `spot` did not start. Backups are left to their own
/// inhibitor, and an open console counts only for a day.
pub(super) fn no_foreign_task(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
    // The task that will probably last is named. Among those a console comes last, because closing
    // it does not help while another task runs.
    let foreign = foreign_tasks(ctx, host);
    match foreign
        .into_iter()
        .min_by_key(|task| (is_brief(ctx, task), task.kind == TaskKind::Console))
    {
        None => Ok(()),
        Some(task) if task.kind == TaskKind::Console => {
            let block = match task.guest {
                Some(number) => {
                    blocked!("task_running/guest_console", host, number, task = task.label)
                }
                None => blocked!("task_running/console", host, task = task.label),
            };
            block.nuance(Nuance::Console).lasting()
        }
        Some(task) => blocked!("task_running", host, task = task.label).lasting(),
    }
}

/// Whether tasks of others run on `host`, and all of them will probably end within minutes.
pub fn has_only_brief_tasks(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let foreign = foreign_tasks(ctx, host);
    !foreign.is_empty() && foreign.iter().all(|task| is_brief(ctx, task))
}

fn is_brief(ctx: &PlanContext<'_>, task: &ObservedTask) -> bool {
    use TaskKind::{Hibernate, Restart, Start, StartAll, Stop};
    matches!(task.kind, Start | StartAll | Stop | Restart | Hibernate)
        && ctx.now < task.started + BRIEF_TASK_AT_MOST
}

fn foreign_tasks<'a>(ctx: &PlanContext<'a>, host: &HostName) -> Vec<&'a ObservedTask> {
    running_tasks(ctx)
        .filter(|task| {
            task.forgotten_at().is_none_or(|at| ctx.now < at)
                && task.concerns(host, ctx.seen)
                && task.kind != TaskKind::Backup
                && !is_for_our_request(ctx, task)
                && !moves_partner_along(ctx, task)
        })
        .collect()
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
    task.moves() && guest.is_some_and(|guest| is_following_partner(ctx, guest))
}

pub(super) fn no_machine_task(ctx: &PlanContext<'_>, host: &HostName) -> PlanResult {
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
