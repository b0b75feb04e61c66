//! Which hosts the backup jobs need, and which hosts have not changed since their last backup.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

/// For each job that needs one host: the hosts whose backup needs it. It is among them itself if
/// the job covers guests that sleep with it.
pub type JobNeeds = BTreeMap<String, BTreeSet<HostName>>;

/// The guests of one host that each job covers.
pub type CoveredGuests = BTreeMap<String, BTreeSet<Vmid>>;

/// Why the last backup of a host by some job is no longer enough.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outdated {
    Used,
    RunFailed,
    NewGuest,
    JobChanged,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct BackupWakes {
    needs: BTreeMap<HostName, JobNeeds>,
    /// The jobs that have begun on each host since it was last in use, and get no retry.
    up_to_date: BTreeMap<HostName, BTreeSet<String>>,
    /// The jobs that have been up to date on each host, and are no longer. This is only shown.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    outdated: BTreeMap<HostName, BTreeMap<String, Outdated>>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    covered: BTreeMap<HostName, CoveredGuests>,
    /// The jobs that write to a storage of each host.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    targets: BTreeMap<HostName, BTreeSet<String>>,
    /// For each host and job, the hosts that can back up none of their guests without it.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    sources: BTreeMap<HostName, JobNeeds>,
    /// The last wait for a guest that has made a backup due, unless there was other use since.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    waits: BTreeMap<HostName, Timestamp>,
}

impl BackupWakes {
    pub fn is_empty(&self) -> bool {
        *self == BackupWakes::default()
    }

    pub fn needs_of(&self, host: &HostName) -> Option<&JobNeeds> {
        self.needs.get(host)
    }

    /// The hosts that `job` needs, each with the hosts whose backup needs it.
    pub fn needed_by(&self, job: &str) -> impl Iterator<Item = (&HostName, &BTreeSet<HostName>)> {
        self.needs.iter().filter_map(move |(host, jobs)| Some((host, jobs.get(job)?)))
    }

    /// Whether `job` needs `host` for the backup of the guests of `user`.
    pub fn is_needed_for(&self, host: &HostName, job: &str, user: &HostName) -> bool {
        self.needs_of(host).and_then(|jobs| jobs.get(job)).is_some_and(|users| users.contains(user))
    }

    pub fn has_any_up_to_date(&self, host: &HostName) -> bool {
        self.up_to_date.contains_key(host)
    }

    pub fn outdated_on(&self, host: &HostName) -> BTreeMap<String, Outdated> {
        self.outdated.get(host).cloned().unwrap_or_default()
    }

    pub fn covered_on(&self, host: &HostName) -> Option<&CoveredGuests> {
        self.covered.get(host)
    }

    pub fn targets_on(&self, host: &HostName) -> BTreeSet<String> {
        self.targets.get(host).cloned().unwrap_or_default()
    }

    /// The hosts that may sleep, and serve the storage to which `job` writes.
    pub fn target_hosts(&self, job: &str) -> impl Iterator<Item = &HostName> {
        self.targets.iter().filter(move |(_, jobs)| jobs.contains(job)).map(|(host, _)| host)
    }

    pub fn sources_on(&self, host: &HostName) -> JobNeeds {
        self.sources.get(host).cloned().unwrap_or_default()
    }

    /// The hosts that serve disks for `job`, each with the hosts that can back up nothing without it.
    pub fn source_hosts(
        &self,
        job: &str,
    ) -> impl Iterator<Item = (&HostName, &BTreeSet<HostName>)> {
        self.sources.iter().filter_map(move |(host, jobs)| Some((host, jobs.get(job)?)))
    }

    pub fn last_wait(&self, host: &HostName) -> Option<Timestamp> {
        self.waits.get(host).copied()
    }

    pub(super) fn is_up_to_date(&self, host: &HostName, job: &str) -> bool {
        self.up_to_date.get(host).is_some_and(|jobs| jobs.contains(job))
    }

    /// A guest that a job newly covers makes that job due.
    pub(super) fn set_needs(&mut self, host: &HostName, jobs: &JobNeeds, guests: &CoveredGuests) {
        let before = self.covered.insert(host.clone(), guests.clone()).unwrap_or_default();
        self.covered.retain(|_, jobs| !jobs.is_empty());
        for (job, covered) in guests {
            if before.get(job).is_some_and(|known| !covered.is_subset(known)) {
                self.outdate_job(job, Some(host), Outdated::NewGuest);
            }
        }

        self.needs.insert(host.clone(), jobs.clone());
        self.needs.retain(|_, jobs| !jobs.is_empty());
    }

    pub(super) fn set_targets(&mut self, host: &HostName, jobs: &BTreeSet<String>) {
        self.targets.insert(host.clone(), jobs.clone());
        self.targets.retain(|_, jobs| !jobs.is_empty());
    }

    pub(super) fn set_sources(&mut self, host: &HostName, jobs: &JobNeeds) {
        self.sources.insert(host.clone(), jobs.clone());
        self.sources.retain(|_, jobs| !jobs.is_empty());
    }

    pub(super) fn job_began(&mut self, host: &HostName, job: String) {
        // Other hosts are never woken by this record.
        if self.needs.get(host).is_some_and(|jobs| jobs.contains_key(&job)) {
            self.outdated.retain(|on, jobs| {
                if on == host {
                    jobs.remove(&job);
                }
                !jobs.is_empty()
            });
            self.up_to_date.entry(host.clone()).or_default().insert(job);
        }
    }

    pub(super) fn outdate_host(&mut self, host: &HostName, wait: Option<Timestamp>) {
        for job in self.up_to_date.remove(host).unwrap_or_default() {
            self.outdated.entry(host.clone()).or_default().insert(job, Outdated::Used);
        }
        match wait {
            Some(since) => self.waits.insert(host.clone(), since),
            None => self.waits.remove(host),
        };
    }

    /// Forgets the last run of `job`: on one `host`, or else everywhere.
    pub(super) fn outdate_job(&mut self, job: &str, host: Option<&HostName>, why: Outdated) {
        self.up_to_date.retain(|on, jobs| {
            if host.is_none_or(|host| host == on) && jobs.remove(job) {
                self.outdated.entry(on.clone()).or_default().insert(job.to_owned(), why);
            }
            !jobs.is_empty()
        });
    }
}
