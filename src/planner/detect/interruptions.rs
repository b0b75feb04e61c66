//! Guests that PVE has stopped and will start again by itself: for a backup in mode `stop`, in a
//! rollback or a reboot, and under the HA manager after a crash.
//!
//! PVE shows such a guest as stopped, like one that was switched off. Here it gets a state and a
//! lock of its own, so that it is neither started nor counted as off, and keeps what it needs.

use std::collections::BTreeMap;
use std::time::Duration;

use spot_model::{
    Interruption, Moment, Observation, ObservedGuest, ObservedTask, RunState, TaskKind,
    TaskStarter, Vmid,
};

use crate::ledger::Ledger;

/// PVE unlocks a guest before it starts it again, and its report lags behind that start. A guest
/// that is still stopped after this time counts as switched off.
const RUNS_AGAIN_WITHIN: Duration = Duration::from_secs(60);
/// How long after its end a task may be the reason why a guest shows as stopped.
pub(super) const EXPLAINS_STOP_FOR: Duration = Duration::from_mins(3);

/// The state that is kept between observations, to limit how long a guest counts as interrupted.
#[derive(Debug, Default)]
pub struct Interruptions {
    /// Since when each interrupted guest should have been running again.
    awaited_since: BTreeMap<Vmid, Moment>,
}

impl Interruptions {
    /// Marks the interrupted guests in `seen`.
    pub fn mark(&mut self, seen: &mut Observation, ledger: &Ledger) {
        let awaited_before = std::mem::take(&mut self.awaited_since);
        let mut interrupted = Vec::new();
        for (vmid, guest) in seen.guests.iter() {
            if !has_stopped_unasked(seen, ledger, *vmid, guest) {
                continue;
            }
            let Some((cause, phase)) = cause(seen, *vmid, guest) else { continue };
            if phase == Phase::AwaitingStart {
                let since = awaited_before.get(vmid).copied().unwrap_or(seen.at);
                self.awaited_since.insert(*vmid, since);
                if seen.at.since(since) >= RUNS_AGAIN_WITHIN {
                    continue;
                }
            }
            interrupted.push((*vmid, cause));
        }

        for (vmid, cause) in interrupted {
            if let Some(guest) = seen.guests.get_mut(&vmid) {
                guest.interrupt(cause);
            }
        }
    }
}

/// Whether a guest that ran shows as stopped on a host that is on, without a request of `spot`.
fn has_stopped_unasked(
    seen: &Observation,
    ledger: &Ledger,
    vmid: Vmid,
    guest: &ObservedGuest,
) -> bool {
    guest.status == RunState::Stopped
        && ledger.guest(vmid).runs().is_some()
        && seen.is_member(&guest.host)
        && !ledger.has_request_for(vmid)
}

/// How far the interruption of a guest has come.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// The task that stopped the guest still runs.
    InProgress,
    /// No such task runs, so PVE should start the guest any moment.
    AwaitingStart,
}

/// What has interrupted a stopped guest, and how far that has come.
fn cause(seen: &Observation, vmid: Vmid, guest: &ObservedGuest) -> Option<(Interruption, Phase)> {
    let is_recent = |task: &&ObservedTask| {
        task.host == guest.host
            && task.ended_at.is_none_or(|ended| seen.at.civil < ended + EXPLAINS_STOP_FOR)
    };
    let recent = || seen.tasks.iter().filter(is_recent);

    let last_stopping_task = recent()
        .filter(|task| task.guest == Some(vmid) && may_have_stopped_guest(task))
        .max_by_key(|task| task.started);
    if let Some(task) = last_stopping_task {
        let phase = if task.running() { Phase::InProgress } else { Phase::AwaitingStart };
        return (task.kind == TaskKind::Restart).then_some((Interruption::Restart, phase));
    }

    let backups = || recent().filter(|task| task.may_back_up(vmid));
    if guest.locked_by_backup() {
        // The lock alone proves no backup, because a power cut leaves it behind.
        return backups()
            .any(ObservedTask::running)
            .then_some((Interruption::Backup, Phase::InProgress));
    }

    if guest.lock.is_some() {
        return None;
    }
    if guest.ha.as_deref() == Some("started") {
        return Some((Interruption::Restart, Phase::AwaitingStart));
    }

    let had_backup = backups().next().is_some();
    had_backup.then_some((Interruption::Backup, Phase::AwaitingStart))
}

fn may_have_stopped_guest(task: &ObservedTask) -> bool {
    let stops = matches!(
        task.kind,
        TaskKind::Stop | TaskKind::Hibernate | TaskKind::Migrate | TaskKind::Restart
    );
    stops && task.starter != TaskStarter::Backup && task.succeeded() != Some(false)
}
