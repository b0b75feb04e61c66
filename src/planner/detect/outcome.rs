//! The outcome of a request, judged only by observing its effect.
//!
//! A task's OK alone does not prove success: HA tasks end with `OK` although nothing has happened
//! yet, and a guest appears on its target before its lock is released. If an answer was lost, its
//! task is looked up before the request counts as never begun.

mod overtaken;
#[cfg(test)]
mod tests;

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::operation::{InFlight, Outcome};
use spot_model::request::{Migration, Request, RequestResult};
use spot_model::task::names_failed_command;
use spot_model::{
    Answer, CLOCK_SKEW, HostName, Observation, ObservationPart, ObservedGuest, ObservedTask,
    Question, REPORTED_WITHIN, RunState, TaskKind, Vmid,
};

pub(super) use self::overtaken::TaskHost;
use super::{search_for_task, whole_seconds};
use crate::facts::GuestPhase;
use crate::facts::guests::state_storage;
use crate::facts::input::guest_phase::was_hibernated;
use crate::ledger::Ledger;

/// PVE forwards requests with a limit of 30 s. Only after that can a lost request count as never
/// begun.
const LOOK_UP_AFTER: Duration = Duration::from_secs(35);
/// A drained host that has not begun to stop after this time has ignored its power-off request.
const STOP_BEGINS_WITHIN: Duration = Duration::from_mins(10);
/// A node whose API still answers this long after a power-off request without a response has not
/// received it. Without guests, a node stops its API within seconds.
const API_STOPS_WITHIN: Duration = Duration::from_mins(2);
/// How long the effect of a successful task may take: the HA manager works in rounds of 10 s and
/// starts the real migration only then.
const EFFECT_WITHIN: Duration = Duration::from_secs(600);
/// A migration's lock is released with its task; on a real cluster that took less than 0.1 s.
const LOCK_RELEASE_TIMEOUT: Duration = Duration::from_secs(5);
/// The HA manager's task only passes the request on; its migration begins and ends later.
const RELEASED_BY_HA_WITHIN: Duration = Duration::from_secs(300);
/// A host that has left for less than this may have lost only a corosync token, so its requests
/// stay in flight.
const ABSENCE_GRACE: Duration = Duration::from_secs(60);

/// A request in flight, and what its outcome is judged by.
#[derive(Clone, Copy)]
pub(super) struct PendingRequest<'a> {
    pub sent: &'a InFlight,
    pub ledger: &'a Ledger,
    pub seen: &'a Observation,
}

fn failed(sentence: String) -> Option<Outcome> {
    Some(Outcome::Failed { sentence })
}

/// A host went off meanwhile, which is no failure of the guest.
fn host_left(sentence: String) -> Option<Outcome> {
    Some(Outcome::HostLeft { sentence })
}

/// The outcome of a request, once it can be seen.
pub(super) fn outcome(pending: PendingRequest<'_>) -> Option<Outcome> {
    match &pending.sent.result {
        Some(RequestResult::Refused { sentence }) => return failed(sentence.clone()),
        Some(RequestResult::Undelivered { .. }) => return Some(Outcome::NeverBegan),
        Some(
            RequestResult::Accepted { .. }
            | RequestResult::Sent { .. }
            | RequestResult::Ambiguous { .. },
        )
        | None => {}
    }

    match TaskHost::of(pending) {
        TaskHost::Unchanged => {}
        TaskHost::Unsettled => return None,
        lost @ (TaskHost::Booted | TaskHost::Gone) => return overtaken::outcome(pending, lost),
    }

    match &pending.sent.request {
        // These packets belong to an earlier run of the service. Whether or not they were sent,
        // there is nothing to wait for.
        Request::Wake { .. } => Some(Outcome::NeverBegan),
        Request::PowerOff { host } => power_off_outcome(pending, host),
        Request::Migrate { guest, from, to, .. } => migrate_outcome(pending, *guest, from, to),
        Request::Hibernate { guest, host } | Request::ShutDownGuest { guest, host, .. } => {
            guest_outcome(pending, *guest, host, WantedState::Stopped)
        }
        Request::StartGuest { guest, host, .. } | Request::ResumeGuest { guest, host } => {
            guest_outcome(pending, *guest, host, WantedState::Running)
        }
    }
}

/// From when a power-off request counts as not carried out if `host` still answers. A machine may
/// go on answering while it shuts down.
pub(super) fn stop_begins_by(sent: &InFlight, seen: &Observation, host: &HostName) -> Timestamp {
    let is_accepted = matches!(sent.result, Some(RequestResult::Accepted { .. }));
    let may_take_long = is_accepted || seen.is_machine(host);
    sent.requested_at + if may_take_long { STOP_BEGINS_WITHIN } else { API_STOPS_WITHIN }
}

fn power_off_outcome(pending: PendingRequest<'_>, host: &HostName) -> Option<Outcome> {
    let PendingRequest { sent, ledger, seen } = pending;
    let record = ledger.host(host);
    if !record.member {
        // Without quorum the host may be up on the other side of a partition, so the power-off
        // stays in flight until the majority has seen it leave.
        return (seen.quorate == Some(true) || seen.is_machine(host)).then_some(Outcome::Effective);
    }

    // The host came up again after the request, so that power-off is over.
    if record.since.is_some_and(|since| since > sent.requested_at) {
        return Some(Outcome::Effective);
    }

    // A power-off in progress shows as a `stopall` task; one that ended long ago belonged to
    // something else.
    let is_shutting_down = seen.tasks.iter().any(|task| {
        let is_recent = task.started >= seen.at.civil - STOP_BEGINS_WITHIN;
        task.host == *host
            && task.is_host_shutdown()
            && task.started >= sent.requested_at - CLOCK_SKEW
            && (task.running() || is_recent)
    });
    let begins_by = stop_begins_by(sent, seen, host);
    if seen.at.civil < begins_by || is_shutting_down {
        return None;
    }

    // Its API still answers and no stop is visible: the request was not carried out.
    let (asked, readiness) = seen.readiness(host, Some(begins_by))?;
    // After a power cut, a node tells of its boot before PVE's report and the ledger do.
    let has_booted_since = !seen.is_machine(host)
        && readiness.uptime_seconds < whole_seconds(asked, sent.requested_at);
    if !readiness.api || has_booted_since {
        return None;
    }

    // The shutdown program of a machine ended with an error. That alone proves nothing, but the
    // machine still answers, so the error is reported as the cause.
    if let Some(RequestResult::Ambiguous { sentence }) = &sent.result
        && seen.is_machine(host)
    {
        return failed(sentence.clone());
    }

    let sentence =
        format!("{host} accepted the request but did not begin to shut down within 10 min");
    Some(outcome_without_effect(sent, sentence))
}

/// A request without an effect has failed if PVE accepted it. Otherwise it never began.
fn outcome_without_effect(sent: &InFlight, sentence: String) -> Outcome {
    if matches!(&sent.result, Some(RequestResult::Accepted { .. })) {
        Outcome::Failed { sentence }
    } else {
        Outcome::NeverBegan
    }
}

/// The outcome of a request that has neither a task nor an effect. If PVE accepted it, the task did
/// exist and may still be at work, so its effect is waited for.
fn without_task(pending: PendingRequest<'_>) -> Option<Outcome> {
    let PendingRequest { sent, seen, .. } = pending;
    if sent.upid().is_none() {
        return Some(outcome_without_effect(sent, phrase!(CAUSES, "outcome/task_gone")));
    }

    let mut allowed = EFFECT_WITHIN;
    if let Request::ShutDownGuest { timeout_seconds, .. } = &sent.request {
        allowed = allowed.max(Duration::from_secs((*timeout_seconds).into()) + REPORTED_WITHIN);
    }
    (seen.at.civil >= sent.requested_at + allowed).then_some(Outcome::Overdue)
}

/// Whether a host has been gone long enough that nothing runs on it any more.
pub(super) fn is_long_gone(host: &HostName, ledger: &Ledger, seen: &Observation) -> bool {
    let since = ledger.host(host).since;
    seen.is_absent(host) && since.is_none_or(|left| seen.at.civil >= left + ABSENCE_GRACE)
}

/// The state of the task behind a request.
enum TaskState {
    Running,
    Ended {
        upid: String,
        ok: bool,
        exit_status: String,
        /// As reported by PVE, if it was.
        ended_at: Option<Timestamp>,
    },
    /// PVE does not know it: it never began, or PVE has lost its list of tasks.
    Absent,
    /// Not known yet.
    Unknown,
}

fn task_of(pending: PendingRequest<'_>, host: &HostName) -> TaskState {
    let PendingRequest { sent, seen, .. } = pending;
    match ha_managers_migration(pending).map(|task| &task.upid).or(sent.upid()) {
        Some(upid) => task_by_upid(seen, upid),
        None => lost_task(sent, host, seen),
    }
}

/// The migration that the HA manager has begun for a request. For an HA guest, the task of the
/// request only passes it on to the manager. So it is this later task, on the same host, that has
/// the outcome and the cause of a failure.
pub(super) fn ha_managers_migration<'a>(pending: PendingRequest<'a>) -> Option<&'a ObservedTask> {
    let PendingRequest { sent, seen, .. } = pending;
    let upid = sent.upid()?;
    if !sent.request.migrates() {
        return None;
    }

    let request = seen.tasks.iter().find(|task| task.upid == *upid && task.ha)?;
    seen.tasks
        .iter()
        .filter(|task| task.moves() && !task.ha)
        .filter(|task| (&task.host, task.guest) == (&request.host, request.guest))
        .filter(|task| task.started >= request.started)
        .min_by_key(|task| task.started)
}

fn task_by_upid(seen: &Observation, upid: &String) -> TaskState {
    let listed = seen.tasks.iter().find(|task| task.upid == *upid);
    if let Some(task) = listed
        && !task.running()
    {
        return state_of(task);
    }

    match seen.answers.get(&Question::Task(upid.clone())).map(|stamped| &stamped.answer) {
        Some(Ok(Answer::Task(Some(task)))) => state_of(task),
        Some(Ok(Answer::Task(None))) => TaskState::Absent,
        Some(Ok(_) | Err(_)) | None => {
            if listed.is_some() {
                TaskState::Running
            } else {
                TaskState::Unknown
            }
        }
    }
}

/// The task of a request, if that is a migration.
fn migration_task(pending: PendingRequest<'_>) -> Option<TaskState> {
    let Request::Migrate { from, .. } = &pending.sent.request else { return None };
    Some(task_of(pending, from))
}

fn state_of(task: &ObservedTask) -> TaskState {
    match (&task.exit_status, task.succeeded()) {
        (Some(exit_status), Some(ok)) => TaskState::Ended {
            upid: task.upid.clone(),
            ok,
            exit_status: exit_status.clone(),
            ended_at: task.ended_at,
        },
        (None, _) | (_, None) => TaskState::Running,
    }
}

/// The task of a request whose answer was lost: the newest of its kind for its guest since then.
fn lost_task(sent: &InFlight, host: &HostName, seen: &Observation) -> TaskState {
    let kind = sent.request.task();
    let guest = sent.request.guest();
    let answered =
        seen.answers.get(&search_for_task(sent, host)).and_then(|stamped| match &stamped.answer {
            Ok(Answer::Tasks(tasks)) => Some((stamped.asked.civil, tasks)),
            Ok(_) | Err(_) => None,
        });

    let candidates = answered.iter().flat_map(|(_, tasks)| tasks.iter()).chain(&seen.tasks);
    // Tasks of the HA manager run on the host that got the request, all others on the guest's own
    // host.
    let is_on_its_host = |task: &ObservedTask| task.host == *host || task.ha;
    let found = candidates
        .filter(|task| Some(task.kind) == kind && task.guest == guest && is_on_its_host(task))
        .filter(|task| task.started >= sent.requested_at - CLOCK_SKEW)
        .max_by_key(|task| (task.started, task.exit_status.is_some()));

    match (found, answered) {
        (Some(task), _) => state_of(task),
        (None, Some((at, _))) if at >= sent.requested_at + LOOK_UP_AFTER => TaskState::Absent,
        (None, Some(_)) | (None, None) => TaskState::Unknown,
    }
}

fn migrate_outcome(
    pending: PendingRequest<'_>,
    guest: Vmid,
    from: &HostName,
    to: &HostName,
) -> Option<Outcome> {
    let seen = pending.seen;
    if !seen.has_part(ObservationPart::Resources) {
        return None;
    }
    let Some(observed) = seen.guests.get(&guest) else {
        return failed(format!("guest {guest} is no longer listed"));
    };

    let task = &task_of(pending, from);
    if observed.host == *to {
        return outcome_on_target(pending, guest, observed, task);
    }

    if observed.host != *from && observed.lock.is_none() {
        return failed(format!("guest {guest} was moved manually to {}", observed.host));
    }
    outcome_without_arrival(pending, guest, to, observed, task)
}

/// The outcome of a migration whose guest PVE shows on the target. The guest counts as arrived only
/// when it is unlocked and its task has ended, because PVE shows the new node seconds before that.
fn outcome_on_target(
    pending: PendingRequest<'_>,
    guest: Vmid,
    observed: &ObservedGuest,
    task: &TaskState,
) -> Option<Outcome> {
    if let Some(sentence) = describe_leftover_lock(pending, guest, observed, task) {
        return failed(sentence);
    }

    let task_is_over = matches!(task, TaskState::Ended { .. } | TaskState::Absent);
    if observed.lock.is_some() || !task_is_over {
        return None;
    }

    let target = &observed.host;
    if is_long_gone(target, pending.ledger, pending.seen) {
        return Some(arrived_and_left(guest, target, task));
    }
    arrival_outcome(pending, guest, target, observed)
}

/// The outcome of a migration whose guest is not on the target.
fn outcome_without_arrival(
    pending: PendingRequest<'_>,
    guest: Vmid,
    to: &HostName,
    observed: &ObservedGuest,
    task: &TaskState,
) -> Option<Outcome> {
    let PendingRequest { sent, seen, .. } = pending;
    // While it is locked the migration is not over, unless the lock was left behind.
    if observed.locked_by_migration() {
        return failed(describe_leftover_lock(pending, guest, observed, task)?);
    }

    match task {
        TaskState::Ended { ok: false, exit_status, ended_at, .. } => {
            if container_is_unsettled(pending, guest, observed, *ended_at) {
                return None;
            }
            failed(result_with_cause(pending, exit_status, *ended_at)?)
        }
        TaskState::Ended { ok: true, ended_at, .. } => {
            if arrived_and_moved_on(pending, guest, to) {
                Some(Outcome::Effective)
            } else if seen.at.civil < task_end(sent, *ended_at) + EFFECT_WITHIN {
                None
            } else if observed.ha.is_some() {
                failed(format!(
                    "the HA manager accepted the request, but did not move guest {guest}"
                ))
            } else {
                failed(format!("its task ended OK, and guest {guest} did not move"))
            }
        }
        TaskState::Absent => without_task(pending),
        TaskState::Running | TaskState::Unknown => None,
    }
}

/// Whether it is too early to judge a container whose migration has failed. It may still be started
/// again where it was, or PVE's report may not show that start yet. Only its uptime tells whether
/// it was interrupted.
fn container_is_unsettled(
    pending: PendingRequest<'_>,
    guest: Vmid,
    observed: &ObservedGuest,
    ended_at: Option<Timestamp>,
) -> bool {
    let PendingRequest { sent, seen, .. } = pending;
    let restarts = matches!(sent.request, Request::Migrate { how: Migration::Restart, .. });
    let unreported = seen.at.civil < task_end(sent, ended_at) + REPORTED_WITHIN;
    let left_to_ha =
        observed.status == RunState::Stopped && ha_manager_will_start(pending, guest, observed);
    restarts && (unreported || left_to_ha)
}

/// When a task ended, but never before its request: its host's clock may be far behind.
fn task_end(sent: &InFlight, ended_at: Option<Timestamp>) -> Timestamp {
    ended_at.map_or(sent.requested_at, |ended| ended.max(sent.requested_at))
}

/// Whether `guest` did arrive on `target` and was moved on at once, for example by the HA manager.
fn arrived_and_moved_on(pending: PendingRequest<'_>, guest: Vmid, target: &HostName) -> bool {
    let PendingRequest { sent, seen, .. } = pending;
    seen.tasks.iter().any(|task| {
        task.host == *target
            && task.guest == Some(guest)
            && task.moves()
            && !task.ha
            && task.started > sent.requested_at
            && task.succeeded() == Some(true)
    })
}

/// The task of a migration that failed without naming a cause; its log has it.
pub(super) fn task_without_cause(pending: PendingRequest<'_>) -> Option<String> {
    let TaskState::Ended { ok: false, exit_status, upid, .. } = migration_task(pending)? else {
        return None;
    };
    let lacks_cause =
        RESULTS_WITHOUT_CAUSE.contains(&exit_status.as_str()) || names_failed_command(&exit_status);
    lacks_cause.then_some(upid)
}

/// Task results that name no cause.
const RESULTS_WITHOUT_CAUSE: [&str; 2] = ["migration aborted", "migration problems"];
/// How long to wait for the log of such a task, which names the cause.
const REASON_WITHIN: Duration = Duration::from_secs(60);

/// A task's result with the cause from its log; `None` while that is being read.
fn result_with_cause(
    pending: PendingRequest<'_>,
    exit_status: &str,
    ended_at: Option<Timestamp>,
) -> Option<String> {
    let PendingRequest { sent, seen, .. } = pending;
    let Some(upid) = task_without_cause(pending) else { return Some(exit_status.to_owned()) };

    match seen.answers.get(&Question::TaskReason(upid)).map(|stamped| &stamped.answer) {
        Some(Ok(Answer::TaskReason(Some(reason)))) if names_failed_command(exit_status) => {
            Some(reason.clone())
        }
        Some(Ok(Answer::TaskReason(Some(reason)))) => Some(format!("{exit_status}: {reason}")),
        Some(Ok(_) | Err(_)) => Some(exit_status.to_owned()),
        None => {
            let late = seen.at.civil >= task_end(sent, ended_at) + REASON_WITHIN;
            late.then(|| exit_status.to_owned())
        }
    }
}

/// The sentence for a migration that has ended and left its guest locked, which only the owner can
/// fix. The guest's own host is asked, because PVE's report of the lock may be old.
fn describe_leftover_lock(
    pending: PendingRequest<'_>,
    guest: Vmid,
    observed: &ObservedGuest,
    task: &TaskState,
) -> Option<String> {
    let PendingRequest { sent, seen, .. } = pending;
    let TaskState::Ended { exit_status, ended_at: Some(ended), .. } = task else { return None };
    let live = Question::LiveGuests(observed.host.clone());
    let Some(Answer::LiveGuests(guests)) = seen.answer(&live, Duration::ZERO) else { return None };

    let locked = guests.get(&guest).is_some_and(|live| live.lock.as_deref() == Some("migrate"));
    let is_migrating =
        seen.tasks.iter().any(|task| task.running() && task.moves() && task.guest == Some(guest));
    let within = if observed.ha.is_some() { RELEASED_BY_HA_WITHIN } else { LOCK_RELEASE_TIMEOUT };
    let late = seen.at.civil >= task_end(sent, Some(*ended)) + within;

    (locked && !is_migrating && late)
        .then(|| format!("its task ended ({exit_status}) and left guest {guest} locked (migrate)"))
}

/// Whether the task of a request has ended.
pub(super) fn task_has_ended(pending: PendingRequest<'_>) -> bool {
    matches!(task_of(pending, pending.sent.request.hosts()[0]), TaskState::Ended { .. })
}

/// Whether PVE knows no task of a request.
pub(super) fn task_is_absent(pending: PendingRequest<'_>) -> bool {
    matches!(task_of(pending, pending.sent.request.hosts()[0]), TaskState::Absent)
}

/// Whether only the target itself can tell if a guest runs: a container was stopped for its
/// migration, and a VM whose task failed may have died on arrival. PVE's report may be older than
/// that.
pub(super) fn only_target_can_tell(pending: PendingRequest<'_>) -> bool {
    let request = &pending.sent.request;
    matches!(request, Request::Migrate { how: Migration::Restart, .. })
        || failed_at(pending).is_some()
}

/// When a migration's task failed, wherever its guest is now.
pub(super) fn failed_at(pending: PendingRequest<'_>) -> Option<Timestamp> {
    let TaskState::Ended { ok: false, ended_at, .. } = migration_task(pending)? else {
        return None;
    };
    Some(ended_at.unwrap_or(pending.sent.requested_at))
}

/// The HA manager starts a migrated container in one of its next rounds.
fn ha_manager_will_start(
    pending: PendingRequest<'_>,
    guest: Vmid,
    observed: &ObservedGuest,
) -> bool {
    let PendingRequest { sent, seen, .. } = pending;
    let moved = seen
        .tasks
        .iter()
        .filter(|task| task.moves() && task.guest == Some(guest))
        .filter_map(|task| task.ended_at)
        .max();
    observed.ha.is_some() && seen.at.civil < moved.unwrap_or(sent.requested_at) + EFFECT_WITHIN
}

/// The outcome for a guest whose target has left since. Only its task can tell, because a migration
/// ends OK after the guest was started there.
fn arrived_and_left(guest: Vmid, to: &HostName, task: &TaskState) -> Outcome {
    if matches!(task, TaskState::Ended { ok: true, .. }) {
        Outcome::Effective
    } else {
        Outcome::HostLeft {
            sentence: format!("{to} left before guest {guest} was seen to run there"),
        }
    }
}

/// The outcome for a guest on its target: success if it runs as before. PVE's report is up to 10 s
/// old, so only the target's own list can prove that it has stopped.
fn arrival_outcome(
    pending: PendingRequest<'_>,
    guest: Vmid,
    to: &HostName,
    observed: &ObservedGuest,
) -> Option<Outcome> {
    let PendingRequest { sent, seen, .. } = pending;
    let should_run =
        matches!(&sent.request, Request::Migrate { how, .. } if *how != Migration::Offline);
    let seems_to_run = observed.status.may_run() && observed.status != RunState::Unknown;
    let report_shows_success = seems_to_run || !should_run;
    if report_shows_success && !only_target_can_tell(pending) {
        return Some(Outcome::Effective);
    }

    // Wait for the target's guest list of this very turn. An older one may be from before the end
    // of the task, and describe the guest on its way.
    seen.answer(&Question::LiveGuests(to.clone()), Duration::ZERO)?;
    if !should_run {
        return Some(Outcome::Effective);
    }

    // A state that contradicts the task's result must last. If PVE could not resume the guest, the
    // host's list calls it running, and PVE's report shows it paused a moment later. And the list
    // may have been read just before the task started a container and ended.
    let task_failed_at = failed_at(pending);
    if let Some(TaskState::Ended { ok, ended_at, .. }) = migration_task(pending)
        && ok != observed.status.may_run()
        && seen.at.civil < task_end(sent, ended_at) + REPORTED_WITHIN
    {
        return None;
    }

    let how = match &observed.status {
        RunState::Other(_) if task_failed_at.is_some() => format!("is {}", observed.status),
        RunState::Running | RunState::Other(_) => return Some(Outcome::Effective),
        RunState::Unknown => return None,
        RunState::Stopped if ha_manager_will_start(pending, guest, observed) => return None,
        RunState::Stopped => "does not run".into(),
    };

    let Some(TaskState::Ended { ok: false, exit_status, ended_at, .. }) = migration_task(pending)
    else {
        return failed(format!("guest {guest} moved to {to} and {how} there"));
    };
    let why = result_with_cause(pending, &exit_status, ended_at)?;
    failed(format!("guest {guest} moved to {to} and {how} there ({why})"))
}

/// The state in which a request is to leave its guest.
#[derive(Clone, Copy, PartialEq, Eq)]
enum WantedState {
    Running,
    Stopped,
}

/// The outcome of a start, resume, shutdown or hibernation: whether the guest is seen running.
fn guest_outcome(
    pending: PendingRequest<'_>,
    guest: Vmid,
    host: &HostName,
    wanted: WantedState,
) -> Option<Outcome> {
    let PendingRequest { sent, ledger, seen } = pending;
    if !seen.has_part(ObservationPart::Resources) {
        return None;
    }
    let Some(observed) = seen.guests.get(&guest) else {
        return failed(format!("guest {guest} is no longer listed"));
    };

    let should_run = wanted == WantedState::Running;
    let record = ledger.guest(guest);
    let phase = GuestPhase::of(guest, observed, record, seen);
    if should_run && phase == GuestPhase::ResumeFailed {
        return failed(format!("guest {guest} could not load its saved state"));
    }

    // A backup may launch QEMU again before the stop of its VM was seen.
    let is_down = phase.is_stopped() || observed.status.is_prelaunch();
    let runs = !is_down && observed.status != RunState::Unknown && phase != GuestPhase::Suspended;
    let has_wanted_state = if should_run { runs } else { is_down };
    let is_resume =
        matches!(sent.request, Request::StartGuest { .. }) && was_hibernated(guest, record, seen);
    let is_its_start =
        |task: &ObservedTask| task.guest == Some(guest) && task.kind == TaskKind::Start;

    match task_of(pending, host) {
        TaskState::Running | TaskState::Unknown => None,
        // PVE shows a container as running while its start fails, and for a moment afterwards.
        TaskState::Ended { ok: false, ended_at, .. }
            if should_run && runs && seen.at.civil < task_end(sent, ended_at) + REPORTED_WITHIN =>
        {
            None
        }
        TaskState::Ended { ok: true, ended_at, .. }
            if is_resume && !is_start_reported(pending, observed, ended_at) =>
        {
            None
        }
        TaskState::Ended { ended_at, .. } if has_wanted_state => {
            is_state_current(pending, observed, ended_at).then_some(Outcome::Effective)
        }
        TaskState::Ended { ok: false, exit_status, .. }
            if matches!(sent.request, Request::Hibernate { .. }) =>
        {
            failed(state_storage::explain_failure(seen, ledger, guest, host, exit_status))
        }
        TaskState::Ended { ok: false, exit_status, .. } => failed(exit_status),
        // The guest did stop, but somebody started it again at once. Only the task of that start
        // shows this: the reported uptime may still be that of the previous run.
        TaskState::Ended { ok: true, ended_at: Some(ended_at), .. }
            if !should_run
                && seen.tasks.iter().any(|task| is_its_start(task) && task.started >= ended_at) =>
        {
            Some(Outcome::Effective)
        }
        TaskState::Ended { ok: true, ended_at, .. } => {
            if seen.at.civil < task_end(sent, ended_at) + EFFECT_WITHIN {
                return None;
            }
            let state = if should_run { "does not run" } else { "still runs" };
            failed(format!("its task ended OK, and guest {guest} {state}"))
        }
        TaskState::Absent if has_wanted_state => {
            is_state_current(pending, observed, None).then_some(Outcome::Effective)
        }
        TaskState::Absent => without_task(pending),
    }
}

/// Whether PVE's report has the process that a start has launched, or has had the time for that. The
/// list of the host is quicker, but shows a VM as running even if its resume has failed. A state
/// that is taken from that list has no uptime yet.
fn is_start_reported(
    pending: PendingRequest<'_>,
    observed: &ObservedGuest,
    ended_at: Option<Timestamp>,
) -> bool {
    let PendingRequest { sent, seen, .. } = pending;
    let has_new_uptime = observed.uptime_seconds > Some(0)
        && observed.up_since(seen.at.civil) >= Some(sent.requested_at);
    has_new_uptime || seen.at.civil >= task_end(sent, ended_at) + REPORTED_WITHIN
}

/// Whether the observed state of a guest is newer than the end of its task. That is so if its host
/// has listed its guests in this turn. If the host was asked but does not answer, it is enough that
/// PVE has had the time for its next report.
fn is_state_current(
    pending: PendingRequest<'_>,
    observed: &ObservedGuest,
    ended_at: Option<Timestamp>,
) -> bool {
    let PendingRequest { sent, seen, .. } = pending;
    let list_of_host = Question::LiveGuests(observed.host.clone());
    let is_reported = seen.at.civil >= task_end(sent, ended_at) + REPORTED_WITHIN;
    seen.answer(&list_of_host, Duration::ZERO).is_some()
        || (is_reported && seen.was_asked_since(&list_of_host, sent.requested_at))
}
