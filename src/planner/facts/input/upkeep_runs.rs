//! Whether `upkeep` wakes a host for one run of a backup job that needs it. It does so only if some
//! host will make a backup then, and has anything new to back up.
//!
//! [`Run::wakes`] is the one rule. The plan applies it to the next run, and the timeline to all.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{BackupJob, HostName};
use spot_policy::Policy;

use super::own_times::is_on_within;
use crate::ledger::Ledger;

/// A host that is on this shortly before a run is expected to be on for it. That leaves a server
/// enough time to boot.
const STILL_ON_AFTER: Duration = Duration::from_hours(1);

/// How the hosts stand at one run of a job.
pub trait Run {
    /// The hosts whose backup needs `host`, if `upkeep` may wake it.
    fn users_of(&self, host: &HostName) -> Option<&BTreeSet<HostName>>;
    /// Whether its guests may differ from their last backup.
    fn has_changes(&self, host: &HostName) -> bool;
    /// Whether it is on for anything else.
    fn is_on(&self, host: &HostName) -> bool;
    fn is_kept_off(&self, host: &HostName) -> bool;
    /// The hosts that serve the storage of the job.
    fn target_hosts(&self) -> impl Iterator<Item = &HostName>;
    /// The hosts that serve disks, each with the hosts that can back up nothing without it.
    fn source_hosts(&self) -> impl Iterator<Item = (&HostName, &BTreeSet<HostName>)>;

    /// Whether `host` is wanted for the run. That is pointless while its storage or the server of
    /// all its disks is kept off, and the backup then stays due.
    fn wakes(&self, host: &HostName) -> bool {
        let is_missing = |server| server != host && self.is_kept_off(server) && !self.is_on(server);
        let has_its_disks = |user: &HostName| {
            !self.source_hosts().any(|(server, users)| users.contains(user) && is_missing(server))
        };
        self.needs_for(host, has_its_disks) && !self.target_hosts().any(is_missing)
    }

    /// Whether the run would be missed without `host`, for its own guests or as a server.
    fn needs(&self, host: &HostName) -> bool {
        self.needs_for(host, |_| true)
    }

    /// The same, counting only the backups of the hosts for which `counts` holds.
    fn needs_for(&self, host: &HostName, counts: impl Fn(&HostName) -> bool) -> bool {
        let mut found = vec![host];
        let mut next = 0;
        // A server that is woken for others makes its own backup too, which may need further ones.
        while let Some(server) = found.get(next).copied() {
            next += 1;
            for user in self.users_of(server).into_iter().flatten() {
                let backs_up =
                    if user == server { self.has_changes(user) } else { self.is_on(user) };
                if backs_up && counts(user) {
                    return true;
                }
                if !found.contains(&user) && !self.is_kept_off(user) {
                    found.push(user);
                }
            }
        }
        false
    }
}

/// The run of `job` that is due `at` that time, as seen `now`.
#[derive(Clone, Copy)]
pub struct UpkeepRun<'a> {
    pub policy: &'a Policy,
    pub ledger: &'a Ledger,
    pub job: &'a BackupJob,
    pub now: Timestamp,
    pub at: Timestamp,
}

impl UpkeepRun<'_> {
    /// The hosts that `upkeep` wakes for some backups to the same storage, but not for this run.
    pub fn spared(self) -> BTreeSet<HostName> {
        let rules = self.policy.upkeep_backups.iter().filter(|rule| {
            rule.for_backups.as_ref().map(|jobs| &jobs.storage) == self.job.storage.as_ref()
        });
        let is_spared = |host: &&HostName| {
            self.is_left_off(host) || self.has_missed_beginning(host) || !self.wakes(host)
        };
        rules.flat_map(|rule| &rule.hosts).filter(is_spared).cloned().collect()
    }

    /// Whether `host` was still kept off when the run began, so that PVE has skipped the run there.
    fn has_missed_beginning(self, host: &HostName) -> bool {
        let record = self.ledger.host(host);
        !record.member && record.ends_of_times_off().any(|end| self.at < end && end <= self.now)
    }

    /// A host that a person has shut down may have its case open. Only its next window ends that.
    fn is_left_off(self, host: &HostName) -> bool {
        self.ledger.host(host).manual_shutdown().is_some() && !self.is_used_before(host)
    }

    /// A host that is off although it is wanted now may not come up. Its use counts once it has.
    fn is_used_before(self, host: &HostName) -> bool {
        let UpkeepRun { policy, ledger, now, at, .. } = self;
        let is_on = |times| is_on_within(policy, ledger, host, times);
        now <= at && is_on(now..at) && (ledger.host(host).member || !is_on(now..now))
    }

    fn is_held_off(self, host: &HostName) -> bool {
        let record = self.ledger.host(host);
        record.hold.is_some()
            || record.booked_off_until(self.at).is_some()
            || record.pauses.iter().any(|pause| pause.until > Some(self.at))
    }
}

impl Run for UpkeepRun<'_> {
    fn users_of(&self, host: &HostName) -> Option<&BTreeSet<HostName>> {
        let jobs = self.ledger.backups.wakes.needs_of(host)?;
        let storage = self.job.storage.as_deref().unwrap_or_default();
        jobs.get(&self.job.id).filter(|_| self.policy.leaves_to_upkeep(host, storage))
    }

    fn has_changes(&self, host: &HostName) -> bool {
        let UpkeepRun { ledger, job, now, at, .. } = *self;
        let is_present_run = ledger.backups.has_fallen_due(&job.id, at, now);
        let is_outdated = if is_present_run {
            // After a backup of seconds, the safety check still waits for the run to begin everywhere.
            !ledger.backups.is_up_to_date(host, &job.id) || ledger.awaits_run(host, &job.id, now)
        } else {
            ledger.is_outdated_after_present_run(host, &job.id, now)
        };
        is_outdated || self.is_used_before(host)
    }

    fn is_on(&self, host: &HostName) -> bool {
        let UpkeepRun { policy, ledger, job, now, at } = *self;
        let is_up = ledger.host(host).member || ledger.waking(host).is_some();
        if is_up && at <= now + STILL_ON_AFTER {
            return true;
        }

        let has_rule =
            job.storage.as_ref().is_some_and(|storage| policy.is_on_for_backups(host, storage));
        !self.is_held_off(host) && (has_rule || is_on_within(policy, ledger, host, at..at))
    }

    fn is_kept_off(&self, host: &HostName) -> bool {
        self.is_held_off(host) || self.is_left_off(host)
    }

    fn target_hosts(&self) -> impl Iterator<Item = &HostName> {
        self.ledger.backups.wakes.target_hosts(&self.job.id)
    }

    fn source_hosts(&self) -> impl Iterator<Item = (&HostName, &BTreeSet<HostName>)> {
        self.ledger.backups.wakes.source_hosts(&self.job.id)
    }
}
