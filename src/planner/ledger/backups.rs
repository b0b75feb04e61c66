//! PVE's backup jobs: when they are due, and which of their runs are in progress.
//!
//! PVE's job list gives a job's next run but not the previous one; its task list shows running
//! backups but not their storage. So every announced due time is kept for a while, and a backup
//! counts for the storages whose jobs were due when it began. A backup that began before the
//! service did counts for all storages, because a host that stays on unnecessarily is the lesser
//! harm.
//!
//! What cannot be read changes nothing here: an open window stays as last known.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{
    BackupDefaults, BackupJob, BackupRun, BackupStage, CLOCK_SKEW, HostName, NeededHosts,
    ObservedTask, is_success,
};

use super::Ledger;
use super::backup_results::JobResult;
use super::backup_wakes::{BackupWakes, Outdated};

/// How long after its due time a backup may begin and still belong to that run. PVE's scheduler
/// runs once a minute and staggers jobs with the same start time.
const MAX_START_DELAY: Duration = Duration::from_secs(10 * 60);
/// After one host has begun a job, the others follow within this time: each runs the job for its
/// own guests with its own scheduler.
pub(crate) const ALL_BEGUN_WITHIN: Duration = Duration::from_secs(3 * 60);
/// How long a past due time is kept. A running backup is matched to it by its start time, and the
/// longest backups take a day or two.
const SLOTS_KEPT_FOR: Duration = Duration::from_secs(3 * 24 * 3600);
/// More than any cluster announces in that time; the oldest are dropped first.
const MAX_SLOTS: usize = 2_000;

/// Stands in place of the result of a backup whose host was lost. That backup may well go on.
pub(crate) const HOST_OUT_OF_REACH: &str = "its host is out of reach";

/// PVE's backups since the service has been watching.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Backups {
    pub jobs: Vec<BackupJob>,
    /// Each host's `/etc/vzdump.conf`, which cannot be read while the host is off.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub defaults: BTreeMap<HostName, BackupDefaults>,
    /// Since when this run of the service has watched the jobs and their tasks.
    pub watched: Option<Timestamp>,
    /// Every announced run, until it is long past.
    slots: Vec<BackupSlot>,
    /// Running backups, by UPID.
    pub running: BTreeMap<String, RunningBackup>,
    /// When each job was last due. A time counts once the job was read again afterwards, and still
    /// had the same schedule.
    pub last_due: BTreeMap<String, Timestamp>,
    pub results: BTreeMap<String, JobResult>,
    #[serde(skip_serializing_if = "BackupWakes::is_empty")]
    pub wakes: BackupWakes,
}

/// A time at which a job was to begin.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct BackupSlot {
    job: String,
    storage: String,
    node: Option<HostName>,
    at: Timestamp,
    /// A backup task has begun for this run.
    begun: bool,
    /// The UPIDs of the tasks that may be this run, and are in the journal. Each host has its own.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    tasks: BTreeSet<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunningBackup {
    pub host: HostName,
    pub started: Timestamp,
    pub storages: BTreeSet<String>,
}

/// Whether the time of a run has come, by the clock of `spot` or because PVE already announces the
/// next run. PVE can be ahead: it has its own clock, and its answer comes a moment after `now`.
fn has_fallen_due(
    last_due: &BTreeMap<String, Timestamp>,
    job: &str,
    at: Timestamp,
    now: Timestamp,
) -> bool {
    at <= now || last_due.get(job) == Some(&at)
}

impl BackupSlot {
    fn has_fallen_due(&self, now: Timestamp, last_due: &BTreeMap<String, Timestamp>) -> bool {
        has_fallen_due(last_due, &self.job, self.at, now)
    }

    /// Whether a backup that `started` on `host` may be this run.
    fn fits(&self, host: &HostName, started: Timestamp) -> bool {
        let is_for_host = self.node.as_ref().is_none_or(|node| node == host);
        is_for_host && self.at <= started + CLOCK_SKEW && started <= self.at + MAX_START_DELAY
    }
}

impl Ledger {
    /// Whether the guests of `host` differ from their last backup by `job`. A run that is about to
    /// begin there counts as made.
    pub fn is_outdated_after_present_run(
        &self,
        host: &HostName,
        job: &str,
        now: Timestamp,
    ) -> bool {
        !self.backups.wakes.is_up_to_date(host, job) && !self.awaits_run(host, job, now)
    }

    /// Whether `host` is on in the minutes in which PVE's scheduler begins a run of `job`.
    pub fn awaits_run(&self, host: &HostName, job: &str, now: Timestamp) -> bool {
        self.host(host).member && self.backups.awaited(now).any(|(due, _)| due.id == job)
    }
}

impl Backups {
    pub fn defaults_of(&self, host: &HostName) -> BackupDefaults {
        self.defaults.get(host).cloned().unwrap_or_default()
    }

    /// Whether `job` runs in mode `stop` on `host`.
    pub fn stops_guests(&self, job: &BackupJob, host: &HostName) -> bool {
        if job.inherits_mode { self.defaults_of(host).stops_guests } else { job.stops_guests }
    }

    /// Whether `job` runs a hook script on `host`.
    pub fn has_script_on(&self, job: &BackupJob, host: &HostName) -> bool {
        job.node.as_ref().is_none_or(|node| node == host)
            && (job.has_script || self.defaults_of(host).has_script)
    }

    /// Whether `job` runs a hook script on any host.
    pub fn has_script(&self, job: &BackupJob) -> bool {
        job.has_script || self.defaults.keys().any(|host| self.has_script_on(job, host))
    }

    /// The service restarted, so nothing was observed in between.
    pub(super) fn stop_watching(&mut self) {
        self.watched = None;
    }

    /// Updates the jobs and their announced runs from PVE's job list, as read at `now`.
    pub(super) fn update_jobs(&mut self, now: Timestamp, jobs: &[BackupJob]) {
        self.watched.get_or_insert(now);
        for old in std::mem::replace(&mut self.jobs, jobs.to_vec()) {
            let new = jobs.iter().find(|new| new.id == old.id && new.enabled);
            self.follow_job(now, old, new);
        }

        // A future run that is no longer announced was cancelled or postponed.
        self.slots.retain(|slot| {
            slot.has_fallen_due(now, &self.last_due) && slot.at + SLOTS_KEPT_FOR > now
        });

        for job in jobs {
            let (Some(storage), Some(at)) = (&job.storage, job.next_run) else { continue };
            if !self.slots.iter().any(|slot| slot.job == job.id && slot.at == at) {
                self.slots.push(BackupSlot {
                    job: job.id.clone(),
                    storage: storage.clone(),
                    node: job.node.clone(),
                    at,
                    begun: false,
                    tasks: BTreeSet::new(),
                });
            }
        }

        self.slots.sort_by_key(|slot| slot.at);
        let excess = self.slots.len().saturating_sub(MAX_SLOTS);
        self.slots.drain(..excess);
    }

    /// Compares a job with its previous listing. `new` is `None` if it was deleted or disabled.
    fn follow_job(&mut self, now: Timestamp, old: BackupJob, new: Option<&BackupJob>) {
        if new.is_none() {
            self.last_due.remove(&old.id);
            self.results.remove(&old.id);
        }

        if new.is_none_or(|new| new.whose != old.whose || new.storage != old.storage) {
            self.wakes.outdate_job(&old.id, None, Outdated::JobChanged);
        }

        let Some(due) = old.next_run else { return };
        let Some(new) = new.filter(|new| new.schedule == old.schedule) else {
            // The run that the old schedule has announced will not begin any more.
            self.slots.retain(|slot| slot.begun || slot.job != old.id || slot.at != due);
            return;
        };
        if new.next_run != old.next_run && due <= now + CLOCK_SKEW {
            self.last_due.insert(old.id, due);
        }
    }

    /// The runs to which a backup belongs, by job and time.
    pub fn runs_of(&self, backup: &RunningBackup) -> Vec<(String, Timestamp)> {
        self.slots
            .iter()
            .filter(|slot| {
                backup.storages.contains(&slot.storage) && slot.fits(&backup.host, backup.started)
            })
            .map(|slot| (slot.job.clone(), slot.at))
            .collect()
    }

    pub(super) fn began(
        &mut self,
        upid: &str,
        host: &HostName,
        started: Timestamp,
        storages: &BTreeSet<String>,
    ) {
        let backup = RunningBackup { host: host.clone(), started, storages: storages.clone() };
        for (job, _) in self.runs_of(&backup) {
            self.wakes.job_began(host, job);
        }
        self.running.insert(upid.to_owned(), backup);

        for slot in self.slots.iter_mut().filter(|slot| slot.fits(host, started)) {
            slot.tasks.insert(upid.to_owned());
        }
    }

    /// A backup has ended, and `how` is its exit status or the reason why that is unknown.
    pub(super) fn ended(&mut self, upid: &str, how: &str) {
        let Some(backup) = self.running.remove(upid) else { return };
        if is_success(how) {
            return;
        }

        // A failed run gets one more wake. A job that keeps failing needs its owner.
        for (job, _) in self.runs_of(&backup) {
            let has_failed_before = self
                .results
                .get(&job)
                .is_some_and(|result| result.losses().any(|loss| loss.host == backup.host));
            if !has_failed_before {
                self.wakes.outdate_job(&job, Some(&backup.host), Outdated::RunFailed);
            }
        }
    }

    /// Whether the run of `job` that is due `at` that time is no longer to come.
    pub fn has_fallen_due(&self, job: &str, at: Timestamp, now: Timestamp) -> bool {
        has_fallen_due(&self.last_due, job, at, now)
    }

    /// Whether `job` has backed up the guests of `host`, and that host has not been in use since.
    pub fn is_up_to_date(&self, host: &HostName, job: &str) -> bool {
        self.wakes.is_up_to_date(host, job) && !self.runs_on(job, host)
    }

    /// Whether a task of `job` is running on `host`.
    pub fn runs_on(&self, job: &str, host: &HostName) -> bool {
        let running = self.running.values().filter(|backup| backup.host == *host);
        running.flat_map(|backup| self.runs_of(backup)).any(|(id, _)| id == job)
    }

    /// The hosts that the jobs need, by the storage that they write to.
    pub fn needed_hosts(&self) -> BTreeMap<&str, NeededHosts<'_>> {
        let mut by_storage: BTreeMap<&str, NeededHosts<'_>> = BTreeMap::new();
        for job in self.jobs.iter().filter(|job| self.wakes.needed_by(&job.id).next().is_some()) {
            let Some(storage) = &job.storage else { continue };
            let needed = by_storage.entry(storage).or_default();
            needed.jobs.push(&job.id);
            needed.hosts.extend(self.wakes.needed_by(&job.id).map(|(host, _)| host));
        }
        by_storage
    }

    pub(super) fn mark_begun(&mut self, job: &str, due: Timestamp) {
        for slot in &mut self.slots {
            if slot.job == job && slot.at == due {
                slot.begun = true;
            }
        }
    }

    /// The storages for which a backup counts; none if no job was due.
    pub fn storages_of(&self, task: &ObservedTask) -> BTreeSet<String> {
        if self.watched.is_some_and(|watched| task.started < watched) {
            return self.jobs.iter().filter_map(|job| job.storage.clone()).collect();
        }

        self.slots
            .iter()
            .filter(|slot| slot.fits(&task.host, task.started))
            .map(|slot| slot.storage.clone())
            .collect()
    }

    /// Whether a finished backup must still be journaled, because all of it lay between two
    /// observations: it shows that a run has begun, or it has failed.
    pub fn unseen(&self, task: &ObservedTask) -> bool {
        let watched = self.watched.is_some_and(|watched| task.started >= watched);
        let runs = || self.slots.iter().filter(|slot| slot.fits(&task.host, task.started));
        let is_new_failure = || {
            task.succeeded() == Some(false)
                && runs().next().is_some()
                && !runs().any(|slot| slot.tasks.contains(&task.upid))
        };
        watched && (runs().any(|slot| !slot.begun) || is_new_failure())
    }

    /// Jobs that are due and that PVE's scheduler may not have begun yet.
    pub fn awaited(&self, now: Timestamp) -> impl Iterator<Item = (&BackupJob, Timestamp)> {
        self.slots
            .iter()
            .filter(move |slot| {
                slot.has_fallen_due(now, &self.last_due) && now < slot.at + ALL_BEGUN_WITHIN
            })
            .filter_map(|slot| {
                let job = self.jobs.iter().find(|job| job.id == slot.job && job.enabled)?;
                Some((job, slot.at))
            })
    }

    /// Whether `job` is about to begin or runs on `host`.
    pub fn is_in_progress(&self, job: &BackupJob, host: &HostName, now: Timestamp) -> bool {
        self.awaited(now).any(|(due, _)| due.id == job.id) || self.runs_on(&job.id, host)
    }

    /// Every run that is due or in progress, as the policies' windows need them. `spared_by` names
    /// the hosts that the run of a job at that time needs nothing of.
    pub fn runs(
        &self,
        now: Timestamp,
        spared_by: impl Fn(&BackupJob, Timestamp) -> BTreeSet<HostName>,
    ) -> Vec<BackupRun> {
        let job_of = |slot: &BackupSlot| self.jobs.iter().find(|job| job.id == slot.job);
        let spares =
            |slot: &BackupSlot| job_of(slot).map(|job| spared_by(job, slot.at)).unwrap_or_default();

        let is_awaited = |slot: &&BackupSlot| !slot.begun || now < slot.at + ALL_BEGUN_WITHIN;
        let mut runs: Vec<_> = self
            .slots
            .iter()
            .filter(is_awaited)
            .map(|slot| BackupRun {
                job: slot.job.clone(),
                storage: slot.storage.clone(),
                stage: BackupStage::Due(slot.at),
                schedule: job_of(slot)
                    .filter(|job| job.next_run == Some(slot.at))
                    .map(|job| job.schedule.clone()),
                spares: spares(slot),
                target_hosts: self.wakes.target_hosts(&slot.job).cloned().collect(),
                source_hosts: self
                    .wakes
                    .source_hosts(&slot.job)
                    .map(|(host, users)| (host.clone(), users.clone()))
                    .collect(),
                upkeep_for: self
                    .wakes
                    .needed_by(&slot.job)
                    .map(|(host, users)| (host.clone(), users.clone()))
                    .collect(),
            })
            .collect();

        for backup in self.running.values() {
            for storage in &backup.storages {
                let slots = self.slots.iter().filter(|slot| {
                    slot.storage == *storage && slot.fits(&backup.host, backup.started)
                });
                // A running backup counts from the time it was due. Otherwise its window would seem
                // to open a second time when the task starts.
                let since = slots.clone().map(|slot| slot.at).fold(backup.started, Timestamp::min);
                let job = slots.clone().next().map(|slot| slot.job.clone()).unwrap_or_default();
                let spared_by_all = slots.map(&spares).reduce(|all, next| &all & &next);
                runs.push(BackupRun {
                    job,
                    spares: spared_by_all.unwrap_or_default(),
                    ..BackupRun::new(storage, BackupStage::Running { since })
                });
            }
        }

        runs
    }
}

#[cfg(test)]
mod tests {
    use spot_model::BackupSelection;

    use super::*;

    fn at(time: &str) -> Timestamp {
        format!("2026-11-24T{time}:00Z").parse().expect("an instant")
    }

    fn job(id: &str, storage: &str, next: &str) -> BackupJob {
        BackupJob {
            repeats: false,
            has_script: false,
            stops_guests: false,
            inherits_mode: false,
            inherits_storage: false,
            fleecing: None,
            id: id.into(),
            storage: Some(storage.into()),
            schedule: String::new(),
            node: None,
            enabled: true,
            next_run: Some(at(next)),
            whose: BackupSelection::default(),
        }
    }

    fn backup(started: &str) -> ObservedTask {
        ObservedTask {
            upid: format!("UPID:{started}"),
            host: "host1".into(),
            starter: spot_model::TaskStarter::Person,
            kind: spot_model::TaskKind::Backup,
            guest: None,
            ha: false,
            label: String::new(),
            started: at(started),
            exit_status: None,
            ended_at: None,
        }
    }

    fn watched() -> Backups {
        let mut backups = Backups::default();
        backups.update_jobs(at("00:00"), &[job("a", "pbs", "02:00"), job("b", "nas", "04:00")]);
        backups
    }

    /// For example `pbs due 02:00`, `pbs runs 02:00`.
    fn describe(backups: &Backups, now: &str) -> Vec<String> {
        let time = |at: Timestamp| at.strftime("%H:%M").to_string();
        backups
            .runs(at(now), |_, _| BTreeSet::new())
            .into_iter()
            .map(|run| match run.stage {
                BackupStage::Due(at) => format!("{} due {}", run.storage, time(at)),
                BackupStage::Running { since } => format!("{} runs {}", run.storage, time(since)),
                BackupStage::Ended { .. } => format!("{} is over", run.storage),
            })
            .collect()
    }

    #[test]
    fn a_backup_counts_for_the_storages_of_its_due_jobs() {
        let backups = watched();
        for (started, storages) in
            [("02:01", &["pbs"][..]), ("01:50", &[]), ("02:11", &[]), ("04:10", &["nas"])]
        {
            let found: Vec<String> = backups.storages_of(&backup(started)).into_iter().collect();
            assert_eq!(found, storages, "{started}");
        }

        let mut anew = backups;
        anew.stop_watching();
        anew.update_jobs(at("03:00"), &[job("a", "pbs", "12:00"), job("b", "nas", "04:00")]);
        let both: BTreeSet<String> = ["nas".to_owned(), "pbs".to_owned()].into();
        assert_eq!(anew.storages_of(&backup("02:40")), both, "it began while spot was stopped");
    }

    #[test]
    fn a_short_failed_backup_is_journaled_once_although_another_host_has_begun_the_run() {
        let mut backups = watched();
        let storages = backups.storages_of(&backup("02:01"));
        backups.began("UPID:02:01", &"host2".into(), at("02:01"), &storages);
        backups.mark_begun("a", at("02:00"));

        let failed = ObservedTask { exit_status: Some("job errors".into()), ..backup("02:02") };
        assert!(backups.unseen(&failed));

        backups.began(&failed.upid, &failed.host, failed.started, &storages);
        assert!(!backups.unseen(&failed));
    }

    #[test]
    fn a_run_is_due_until_it_begins_and_runs_until_it_ends() {
        let mut backups = watched();
        assert_eq!(describe(&backups, "01:00"), ["pbs due 02:00", "nas due 04:00"]);

        let task = backup("02:01");
        let host = task.host.clone();
        let storages = backups.storages_of(&task);
        let running = RunningBackup { host, started: task.started, storages };
        backups.runs_of(&running).iter().for_each(|(job, at)| backups.mark_begun(job, *at));
        backups.running.insert(task.upid.clone(), running);

        // The other hosts may begin a little later.
        assert_eq!(
            describe(&backups, "02:02"),
            ["pbs due 02:00", "nas due 04:00", "pbs runs 02:00"]
        );

        // PVE's list already shows tomorrow's run; the running backup is remembered.
        backups.update_jobs(at("02:05"), &[job("a", "pbs", "23:00"), job("b", "nas", "04:00")]);
        assert_eq!(
            describe(&backups, "03:00"),
            ["nas due 04:00", "pbs due 23:00", "pbs runs 02:00"]
        );

        backups.running.clear();
        assert_eq!(describe(&backups, "03:30"), ["nas due 04:00", "pbs due 23:00"]);

        // A postponed or deleted job is no longer due.
        backups.update_jobs(at("03:40"), &[job("a", "pbs", "22:00")]);
        assert_eq!(describe(&backups, "03:45"), ["pbs due 22:00"]);
    }
}
