//! Whether `upkeep` wakes a host for one run of a backup job that needs it. It does so only if some
//! host will make a backup then, and has anything new to back up.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupJob, HostName};
use spot_policy::Policy;

use crate::ledger::Ledger;

/// A host that is on this shortly before a run is expected to be on for it. That leaves a server
/// enough time to boot.
const STILL_ON_AFTER: Duration = Duration::from_hours(1);

/// The run of `job` that is due `at` that time, as seen `now`.
#[derive(Clone, Copy)]
pub struct UpkeepRun<'a> {
    pub policy: &'a Policy,
    pub ledger: &'a Ledger,
    pub job: &'a BackupJob,
    pub now: Timestamp,
    pub at: Timestamp,
}

impl<'a> UpkeepRun<'a> {
    /// The hosts that `upkeep` wakes for some backups to the same storage, but not for this run.
    pub fn spared(self) -> BTreeSet<HostName> {
        let rules = self.policy.upkeep_backups.iter().filter(|rule| {
            rule.for_backups.as_ref().map(|jobs| &jobs.storage) == self.job.storage.as_ref()
        });
        rules.flat_map(|rule| &rule.hosts).filter(|host| !self.wakes(host)).cloned().collect()
    }

    /// Whether the run would be missed without `host`, for its own guests or as a server.
    pub fn needs(self, host: &HostName) -> bool {
        self.users_of(host)
            .any(|user| if user == host { self.has_changes(host) } else { self.will_back_up(user) })
    }

    fn wakes(self, host: &HostName) -> bool {
        !self.is_left_off(host) && self.needs(host)
    }

    /// A host that a person has shut down may have its case open. Only its next window ends that.
    fn is_left_off(self, host: &HostName) -> bool {
        self.ledger.host(host).manual_shutdown().is_some() && self.opening_before(host).is_none()
    }

    /// When the next window of `host` opens, unless that is after this run.
    fn opening_before(self, host: &HostName) -> Option<Timestamp> {
        let (_, window) = self.policy.next_opening(host, self.now, &[])?;
        (window.opens <= self.at).then_some(window.opens)
    }

    /// Whether a window opens before this run, and is not spent in a time for which the owner keeps
    /// `host` off.
    fn is_used_before(self, host: &HostName) -> bool {
        let Some(opens) = self.opening_before(host) else { return false };

        let record = self.ledger.host(host);
        let pause_ends = record.pauses.iter().filter_map(|pause| pause.until);
        match pause_ends.chain(record.booked_off_until(opens)).max() {
            Some(end) if opens < end => {
                end <= self.at && self.policy.is_on_between(host, end, self.at)
            }
            Some(_) | None => true,
        }
    }

    fn users_of(self, host: &HostName) -> impl Iterator<Item = &'a HostName> + use<'a> {
        let storage = self.job.storage.as_deref().unwrap_or_default();
        let needs = if self.policy.leaves_to_upkeep(host, storage) {
            self.ledger.backups.wakes.needs_of(host)
        } else {
            None
        };
        needs.and_then(|jobs| jobs.get(&self.job.id)).into_iter().flatten()
    }

    fn has_changes(self, host: &HostName) -> bool {
        !self.ledger.backups.is_up_to_date(host, &self.job.id) || self.is_used_before(host)
    }

    /// Whether `host` will be on for this run, and so write to the storage of the job.
    fn will_back_up(self, host: &HostName) -> bool {
        let UpkeepRun { policy, ledger, job, now, at } = self;
        let record = ledger.host(host);
        let is_on = record.member || ledger.waking(host).is_some();
        if is_on && at <= now + STILL_ON_AFTER {
            return true;
        }

        let is_held_off = record.hold.is_some()
            || record.booked_off_until(at).is_some()
            || record.pauses.iter().any(|pause| pause.until > Some(at));
        let is_booked = record
            .bookings
            .iter()
            .any(|lease| lease.since <= at && lease.until.is_none_or(|until| at < until));
        let has_rule =
            job.storage.as_ref().is_some_and(|storage| policy.is_on_for_backups(host, storage));
        let is_woken_for_own_guests = self.users_of(host).any(|user| user == host)
            && self.has_changes(host)
            && !self.is_left_off(host);

        !is_held_off
            && (is_booked
                || has_rule
                || is_woken_for_own_guests
                || policy.is_on_between(host, at, at))
    }
}
