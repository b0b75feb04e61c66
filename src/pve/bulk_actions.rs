//! Is this `startall` or `stopall` a bulk action of a person, or the boot or shutdown of its host?
//!
//! PVE writes the same tasks for both if the person is root@pam. In doubt a task counts as PVE's
//! own, so a host that may be shutting down counts as leaving.
//!
//! - A `stopall` is a Bulk Shutdown only if it has ended, and pvescheduler runs afterwards in the
//!   same boot. In a shutdown, systemd stops pvescheduler before `stopall` begins (`pve-manager`,
//!   `pvescheduler.service`). Running guests prove nothing, because `stopall` skips HA guests.
//! - A `startall` is a Bulk Start if it began long after the boot, or after another one.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use spot_model::{HostName, Moment, Observation, ObservedTask, TaskKind, TaskStarter};

use super::client::ReadError;
use super::questions::ApiJob;
use super::tasks::{boots_and_shutdowns, is_step_of_boot_or_shutdown};

/// PVE's own `startall` begins within this time after the boot.
const BOOT_STARTS_GUESTS_WITHIN: SignedDuration = SignedDuration::from_mins(15);
/// How often a host that does not respond is asked about one `stopall`. After that, the task counts
/// as a shutdown of the host.
const CHECKS_AT_MOST: u32 = 5;
/// The time between two such attempts.
const CHECKED_EVERY: Duration = Duration::from_secs(30);

/// What a `stopall` of root has turned out to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StopAll {
    BulkShutdown,
    HostShutdown,
    /// Its host was asked, but has not responded.
    Unknown {
        checks: u32,
        last_check: Moment,
    },
}

/// What is kept between polls to recognise bulk actions.
#[derive(Default)]
pub struct BulkActions {
    /// By UPID, for as long as PVE lists the task.
    stopalls: BTreeMap<String, StopAll>,
    /// When each host was last seen to be down. The uptime of PVE in a container shows no boot.
    last_down: BTreeMap<HostName, Moment>,
}

impl BulkActions {
    /// Notes the hosts that are down, and forgets the tasks that PVE no longer lists.
    pub fn remember(&mut self, seen: &Observation) {
        let is_silent = seen.standalone.as_ref().is_some_and(|only| only.silent_for.is_some());
        for host in seen.hosts.keys().filter(|host| is_silent || seen.is_absent(host)) {
            self.last_down.insert(host.clone(), seen.at);
        }

        if seen.is_complete() {
            self.stopalls.retain(|upid, _| seen.tasks.iter().any(|task| task.upid == *upid));
        }
    }

    /// Whether `task` is a `stopall` of root that has ended, and may still turn out to be a Bulk
    /// Shutdown.
    pub fn is_undecided(&self, task: &ObservedTask) -> bool {
        task.is_host_shutdown()
            && !task.running()
            && self.stopalls.get(&task.upid).is_none_or(
                |known| matches!(known, StopAll::Unknown { checks, .. } if *checks < CHECKS_AT_MOST),
            )
    }

    /// The `stopall` tasks about which their hosts must be asked now.
    pub fn due_checks(&mut self, seen: &Observation) -> Vec<ObservedTask> {
        let mut due = Vec::new();
        for task in &seen.tasks {
            if !seen.is_complete() || !self.is_undecided(task) {
                continue;
            }
            if self.boot_time(seen, &task.host) > Some(task.started) || !seen.is_member(&task.host)
            {
                self.stopalls.insert(task.upid.clone(), StopAll::HostShutdown);
                continue;
            }

            let checks = match self.stopalls.get(&task.upid) {
                None => 0,
                Some(StopAll::Unknown { checks, last_check })
                    if seen.at.since(*last_check) >= CHECKED_EVERY =>
                {
                    *checks
                }
                Some(_) => continue,
            };
            let unknown = StopAll::Unknown { checks: checks + 1, last_check: seen.at };
            self.stopalls.insert(task.upid.clone(), unknown);
            due.push(task.clone());
        }

        due
    }

    /// Gives the bulk actions in `seen`, and the tasks that they ran for guests, to the person.
    pub fn attribute(&self, seen: &mut Observation) {
        let is_bulk_action = |task: &ObservedTask| {
            self.stopalls.get(&task.upid) == Some(&StopAll::BulkShutdown)
                || self.is_bulk_start(seen, task)
        };
        let (by_person, by_pve): (Vec<_>, Vec<_>) =
            boots_and_shutdowns(seen.tasks.iter()).into_iter().partition(is_bulk_action);
        if by_person.is_empty() {
            return;
        }

        for task in seen.tasks.iter_mut().filter(|task| task.starter == TaskStarter::System) {
            let is_for_guest =
                matches!(task.kind, TaskKind::Start | TaskKind::Stop | TaskKind::Hibernate);
            if by_person.contains(task)
                || (is_for_guest && !is_step_of_boot_or_shutdown(task, &by_pve))
            {
                task.starter = TaskStarter::Person;
            }
        }
    }

    fn is_bulk_start(&self, seen: &Observation, task: &ObservedTask) -> bool {
        let has_uptime =
            seen.hosts.get(&task.host).is_some_and(|host| host.uptime_seconds.is_some());
        if !task.is_host_boot() || !has_uptime {
            return false;
        }
        let Some(booted) = self.boot_time(seen, &task.host) else { return false };

        let precedes_it = |other: &ObservedTask| {
            other.host == task.host
                && other.is_host_boot()
                && (booted..task.started).contains(&other.started)
        };
        task.started.duration_since(booted) > BOOT_STARTS_GUESTS_WITHIN
            || seen.tasks.iter().any(precedes_it)
    }

    /// When `host` last booted or was seen to be down, by the clock that dates its tasks.
    fn boot_time(&self, seen: &Observation, host: &HostName) -> Option<Timestamp> {
        let uptime = seen.hosts.get(host)?.uptime_seconds.map(Duration::from_secs);
        let since_down = self.last_down.get(host).map(|at| seen.at.since(*at));
        let up_for = uptime.into_iter().chain(since_down).min()?;

        // A host that was not asked lately most likely has the same time as the one that was.
        let ahead = seen.clocks.get(host).or_else(|| seen.clocks.get(seen.seen_from.as_ref()?));
        let now = seen.at.civil.checked_add(ahead.copied().unwrap_or_default()).ok()?;
        now.checked_sub(up_for).ok()
    }
}

/// Asks the host of a `stopall` that has ended what it was, and stores the result.
pub async fn check(job: &mut ApiJob<'_>, stopall: &ObservedTask) {
    let Ok(found) = read(job, stopall).await else { return };
    let mut cache = job.context().cache.borrow_mut();
    cache.bulk_actions.stopalls.insert(stopall.upid.clone(), found);
}

async fn read(job: &mut ApiJob<'_>, stopall: &ObservedTask) -> Result<StopAll, ReadError> {
    let context = job.context();
    let endpoints = context.endpoints();
    let node = endpoints.node(&stopall.host);
    let to = context.entry_host(&stopall.host);

    if !job.at(&to, context.client.scheduler_runs(&to, node)).await? {
        return Ok(StopAll::HostShutdown);
    }

    // The uptime is read after the scheduler's state, so that a reboot in between shows.
    let uptime = job.at(&to, context.client.node_status(&to, node)).await?.uptime_seconds;
    let now = job.at(&to, context.client.node_time(&to, node)).await?;

    let age = u64::try_from(now - stopall.started.as_second());
    let is_same_boot = age.is_ok_and(|age| age < uptime);
    Ok(if is_same_boot { StopAll::BulkShutdown } else { StopAll::HostShutdown })
}
