//! PVE's tasks as decisions use them: who started a task, and what it does.
//!
//! PVE's task types such as `qmshutdown` are translated once, where its replies are parsed
//! (`pve::tasks`); no other code compares them.

use jiff::{SignedDuration, Timestamp};

use super::{HostName, Observation, Vmid};

/// Who started a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskStarter {
    /// `spot`'s API token, possibly used by another instance.
    Us,
    Person,
    /// Another API token.
    Program,
    /// PVE itself: while a host boots or shuts down, or in its daily update.
    System,
    /// A backup in mode `stop`, which shuts a VM down and starts it again without a task. PVE shows
    /// the same if root shuts a VM down during a backup.
    Backup,
}

/// What a task does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TaskKind {
    Start,
    /// A shutdown or a stop of a guest.
    Stop,
    /// A reboot of a guest or a rollback, which stop it and may start it again without a task.
    Restart,
    Hibernate,
    Migrate,
    Delete,
    Backup,
    /// Restores a guest from a backup. PVE does not say from which storage.
    Restore,
    /// Takes or removes a snapshot.
    Snapshot,
    /// Starts guests of a host: at its boot if the starter is `System`, or else in a Bulk Start.
    StartAll,
    /// Stops guests of a host: at its shutdown if the starter is `System`, or else in a Bulk
    /// Shutdown.
    StopAll,
    /// A console of the web interface, which runs as long as its browser tab is open.
    Console,
    Other,
}

/// A task in PVE's `/cluster/tasks` (about 25 per host, including every running one).
///
/// The list of a host that is off no longer changes, so `spot` ignores running tasks of absent
/// hosts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ObservedTask {
    /// `UPID:node:…`, unchanged.
    pub upid: String,
    pub host: HostName,
    pub starter: TaskStarter,
    pub kind: TaskKind,
    pub guest: Option<Vmid>,
    /// Only passes a request on to the HA manager, which acts later.
    pub ha: bool,
    /// For display: `qmigrate of root@pam`.
    pub label: String,
    pub started: Timestamp,
    /// `None` while it runs; then its exit status (`OK`, `WARNINGS: 2`, `migration aborted`, …).
    pub exit_status: Option<String>,
    /// The end time by its host's clock.
    pub ended_at: Option<Timestamp>,
}

impl ObservedTask {
    /// Whether it moves a guest to another host.
    pub fn moves(&self) -> bool {
        self.kind == TaskKind::Migrate
    }

    /// Whether it is a backup that may cover `guest`. The task of a backup of several guests names
    /// none of them.
    pub fn may_back_up(&self, guest: Vmid) -> bool {
        self.kind == TaskKind::Backup && self.guest.is_none_or(|only| only == guest)
    }

    /// Whether it runs on `host`, or is the console of a guest there. PVE runs a console on the host
    /// whose web interface is open.
    pub fn concerns(&self, host: &HostName, seen: &Observation) -> bool {
        let guest = self.guest.and_then(|vmid| seen.guests.get(&vmid));
        let is_guest_there = guest.is_some_and(|guest| guest.host == *host);
        self.host == *host || (self.kind == TaskKind::Console && is_guest_there)
    }

    pub fn running(&self) -> bool {
        self.exit_status.is_none()
    }

    /// From when it counts as forgotten, and no longer keeps its host on. Only a console ever does.
    pub fn forgotten_at(&self) -> Option<Timestamp> {
        (self.kind == TaskKind::Console).then(|| self.started + CONSOLE_COUNTS_FOR)
    }

    pub fn succeeded(&self) -> Option<bool> {
        self.exit_status.as_deref().map(is_success)
    }

    /// Whether it is the task with which PVE starts the guests of a host that has booted.
    pub fn is_host_boot(&self) -> bool {
        self.kind == TaskKind::StartAll && self.starter == TaskStarter::System
    }

    /// Whether it is the task with which PVE stops the guests of a host that shuts down. A Bulk
    /// Shutdown by root counts too, until the client has ruled that out (`pve::bulk_actions`).
    pub fn is_host_shutdown(&self) -> bool {
        self.kind == TaskKind::StopAll && self.starter == TaskStarter::System
    }

    /// Whether its user is `root@pam` without a token, as for a script on the host.
    pub fn is_by_root(&self) -> bool {
        self.upid.ends_with(":root@pam:")
    }

    /// Whether a person or another program started it.
    pub fn by_others(&self) -> bool {
        matches!(self.starter, TaskStarter::Person | TaskStarter::Program)
    }
}

/// PVE treats `OK` and `WARNINGS: n` as success (`pve-common`, `UPID.pm#status_is_error`).
pub fn is_success(exit_status: &str) -> bool {
    exit_status == "OK" || exit_status.starts_with("WARNINGS: ")
}

/// An open console keeps its host on for this long, like everything else that a person has begun.
const CONSOLE_COUNTS_FOR: SignedDuration = SignedDuration::from_hours(24);

/// If a host is still on this long after the last sign of a shutdown, the shutdown hangs or was
/// cancelled.
pub const SHUTDOWN_AT_MOST: SignedDuration = SignedDuration::from_mins(15);

/// Whether a host that booted at `up_since` is shutting down, judged by its tasks. When systemd
/// stops `pve-guests`, all guests but those of the HA manager are stopped (`pve-manager`,
/// `pve-guests.service`). Then the HA manager stops its guests, or with `shutdown_policy=migrate`
/// moves them away, which may take long (`pve-ha-manager`).
///
/// Without running guests the task itself ends within a second, while the host may stay on for
/// minutes.
pub fn shutting_down(
    tasks: &[ObservedTask],
    host: &HostName,
    up_since: Option<Timestamp>,
    now: Timestamp,
) -> bool {
    shutdown_began(tasks, host, up_since, now, SHUTDOWN_AT_MOST).is_some()
}

/// When that shutdown began, if its last sign is at most `age` old.
pub fn shutdown_began(
    tasks: &[ObservedTask],
    host: &HostName,
    up_since: Option<Timestamp>,
    now: Timestamp,
    age: SignedDuration,
) -> Option<Timestamp> {
    let on_host = || tasks.iter().filter(|task| task.host == *host);
    let began = on_host()
        .filter(|task| task.is_host_shutdown())
        .filter(|task| up_since.is_none_or(|since| task.started >= since))
        .map(|task| task.started)
        .max()?;

    let mut later_tasks: Vec<_> = on_host().filter(|task| task.started >= began).collect();
    later_tasks.sort_by_key(|task| task.started);

    let mut last_sign = began;
    for task in later_tasks {
        // Other work proves nothing, because the API accepts it until late in a shutdown.
        let has_booted = task.is_host_boot() && task.started > began;
        let has_stayed_on = task.started.duration_since(last_sign) > SHUTDOWN_AT_MOST;
        if has_booted || has_stayed_on {
            return None;
        }
        if may_be_part_of_shutdown(task) {
            let ended = if task.running() { now } else { task.ended_at.unwrap_or(task.started) };
            last_sign = last_sign.max(ended);
        }
    }

    (now.duration_since(last_sign) <= age).then_some(began)
}

/// PVE runs the steps of a shutdown as root, never with an API token.
fn may_be_part_of_shutdown(task: &ObservedTask) -> bool {
    matches!(task.kind, TaskKind::StopAll | TaskKind::Stop | TaskKind::Migrate)
        && !matches!(task.starter, TaskStarter::Us | TaskStarter::Program)
}

/// Whether an error of PVE is a command line with its exit code. The cause then stands only in the
/// log of the task.
pub fn names_failed_command(error: &str) -> bool {
    error.starts_with("command '")
}
