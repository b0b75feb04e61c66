//! Whether a guest only ran for its maintenance. An update script starts a stopped guest and stops
//! it again, which PVE shows like the owner's decision to leave it off.
//!
//! A guest that `spot` stopped still returns with its host if somebody else starts it while that
//! host is on only for a backup or upkeep, and stops it within an hour.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, ObservedGuest, TaskKind, Vmid};

use crate::detect::ChangeDetector;
use crate::facts::Facts;
use crate::facts::power_cycle::end_of_min_on;
use crate::facts::usage::activity::WATCHES_FOR;
use crate::ledger::{Entry, GuestState, StopCause};
use crate::reasons::{GuestScope, Reason, ReasonSource, desires};

/// A guest that runs for longer was probably used, so its stop is final.
const LONGEST_MAINTENANCE: Duration = Duration::from_hours(1);

impl ChangeDetector<'_> {
    /// The entry that follows a `start` for maintenance. It must be made while the ledger still has
    /// the guest as stopped.
    pub(super) fn maintenance_began(&self, start: &Entry) -> Option<Entry> {
        let Entry::GuestRunning { guest, by_others: true, host: Some(host), .. } = start else {
            return None;
        };
        let beside = self.neighbours_if_due_back(*guest)?;

        self.is_on_only_for_maintenance(host, self.at)
            .then(|| Entry::GuestMaintenanceBegan { guest: *guest, beside: beside.clone() })
    }

    /// The entry for a guest that somebody else has `stopped` at that time, if that only ended its
    /// maintenance.
    pub(super) fn maintenance_ended(&self, guest: Vmid, stopped: Timestamp) -> Option<Entry> {
        let record = self.ledger.guest(guest);
        let last = record.last.as_ref()?;
        let started = match record.runs() {
            Some(run) => record.maintenance.is_some().then_some(run.at)?,
            None => self.unnoticed_maintenance_start(guest, &last.host)?,
        };
        if stopped > started + LONGEST_MAINTENANCE || record.pending_stop(self.at).is_some() {
            return None;
        }

        let is_hibernated = self.seen.guests.get(&guest).is_some_and(ObservedGuest::is_hibernated);
        let how = if is_hibernated { StopCause::Hibernated } else { StopCause::ShutDown };
        Some(Entry::GuestMaintenanceEnded { guest, host: last.host.clone(), how })
    }

    /// When a run for maintenance began that was over before the next observation.
    fn unnoticed_maintenance_start(&self, guest: Vmid, host: &HostName) -> Option<Timestamp> {
        self.neighbours_if_due_back(guest)?;
        let start = self.seen.start_of(guest, self.ledger.guest(guest).last_event_at())?;

        self.is_on_only_for_maintenance(host, start.started).then_some(start.started)
    }

    /// The guests that ran beside one that `spot` has stopped and will start again.
    fn neighbours_if_due_back(&self, guest: Vmid) -> Option<&BTreeSet<Vmid>> {
        let record = self.ledger.guest(guest);
        let GuestState::Stopped { how, beside } = &record.last.as_ref()?.what else { return None };
        let is_by_spot =
            matches!(how, StopCause::ShutDown | StopCause::Hibernated | StopCause::ByPolicy);

        (is_by_spot && !record.is_only_requested()).then_some(beside)
    }

    /// Whether `host` is on for a backup or upkeep and for nothing else. A backup that has ended
    /// since the guest was `started` still counts, and a schedule that has begun since does not.
    fn is_on_only_for_maintenance(&self, host: &HostName, started: Timestamp) -> bool {
        let Some(policy) = self.policy else { return false };
        let facts = Facts::new(policy, self.seen, &self.ledger, self.at);
        let (mut desired, ..) = desires(&facts, &BTreeMap::new());
        let mut reasons = desired.remove(host).unwrap_or_default().reasons;
        reasons.retain(|reason| {
            let is_later_schedule = reason.source == ReasonSource::Window
                && !reason.for_backups()
                && reason.since > started;
            reason.source != ReasonSource::Notice && !is_later_schedule
        });

        if reasons.is_empty() {
            return is_in_wake_for_backup(&facts, host, started);
        }
        reasons.iter().all(|reason| {
            reason.is_for_backups_or_upkeep()
                || (reason.is_from_maintenance(&self.ledger)
                    && !self.has_become_use(reason, started))
        })
    }

    /// Whether the guest of `reason` had run for too long `at` that time to be in maintenance.
    fn has_become_use(&self, reason: &Reason, at: Timestamp) -> bool {
        let GuestScope::Only(guest) = reason.guests else { return false };
        self.ledger.guest(guest).runs().is_some_and(|run| at > run.at + LONGEST_MAINTENANCE)
    }
}

/// Whether a backup explains that `host` was on `at` that time. After the backup, the host stays on
/// for the rest of its `min_on`, and until its guests were seen to be idle.
fn is_in_wake_for_backup(facts: &Facts<'_>, host: &HostName, at: Timestamp) -> bool {
    let booted = facts.ledger.host(host).booted;
    let is_in_min_on = facts
        .policy
        .host(host)
        .and_then(|settings| end_of_min_on(facts, host, settings, false))
        .is_some_and(|end| at <= end);

    facts
        .seen
        .tasks
        .iter()
        .filter(|task| task.host == *host && task.kind == TaskKind::Backup)
        .filter(|task| booted <= Some(task.started) && task.started <= at)
        .any(|task| is_in_min_on || task.ended_at.is_none_or(|end| at <= end + WATCHES_FOR))
}
