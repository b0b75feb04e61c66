//! Changes of PVE's backup jobs, backups that began or ended, and when PVE's scheduler starts.

use std::time::Duration;

use spot_model::{Answer, ObservationPart, ObservedTask, Question, TaskKind};

use super::{ChangeDetector, whole_seconds};
use crate::ledger::Entry;

/// A `startall` task that begins within this time after its host became ready is PVE's own
/// start-up. A later one was started by a person.
const STARTUP_BEGINS_WITHIN: Duration = Duration::from_mins(6);

impl ChangeDetector<'_> {
    /// Measures PVE's start-up on the hosts that are woken for backups.
    pub(super) fn note_startups(&mut self) {
        let Some(policy) = self.policy else { return };
        for host in policy.hosts().keys().filter(|host| policy.backups(host).next().is_some()) {
            let record = self.ledger.host(host);
            if !record.member || !record.woken {
                continue;
            }
            let Some(ready) = record.ready else { continue };
            let startups = self.seen.tasks.iter().filter(|task| {
                task.host == *host
                    && task.kind == TaskKind::StartAll
                    && record.booted <= Some(task.started)
                    && task.started < ready + STARTUP_BEGINS_WITHIN
            });
            let Some(ended) = startups.filter_map(|task| task.ended_at).max() else { continue };
            let seconds = whole_seconds(ended, ready);
            if seconds != record.startup_seconds {
                self.note(Entry::StartupMeasured { host: host.clone(), seconds });
            }
        }
    }

    pub(super) fn note_backups(&mut self) {
        if let Some(Answer::BackupJobs(jobs)) = self.seen.last_answer(&Question::BackupJobs) {
            let known = &self.ledger.backups;
            if known.watched.is_none() || known.jobs != *jobs {
                self.note(Entry::BackupJobs { jobs: jobs.clone() });
            }
        }
        if self.ledger.backups.watched.is_none() || !self.seen.has_part(ObservationPart::Tasks) {
            return;
        }
        let tasks: Vec<&ObservedTask> =
            self.seen.tasks.iter().filter(|task| task.kind == TaskKind::Backup).collect();
        let mut entries = self.ended_backups(&tasks);
        entries.extend(self.new_backups(&tasks));
        for entry in entries {
            self.note(entry);
        }
    }

    /// The entries for the backups that the ledger has as running, and that no longer run.
    fn ended_backups(&self, tasks: &[&ObservedTask]) -> Vec<Entry> {
        let mut entries = Vec::new();
        for (upid, backup) in &self.ledger.backups.running {
            // PVE's task list of a host that is gone no longer changes.
            let how = if !self.seen.is_member(&backup.host) {
                "its host is gone".to_owned()
            } else if let Some(task) = tasks.iter().find(|task| task.upid == *upid) {
                let Some(exit_status) = &task.exit_status else { continue };
                exit_status.clone()
            } else {
                "it is no longer listed".to_owned()
            };
            entries.push(Entry::BackupOver { host: backup.host.clone(), upid: upid.clone(), how });
        }
        entries
    }

    /// The entries for the backups that the ledger does not know yet, even if they are over.
    fn new_backups(&self, tasks: &[&ObservedTask]) -> Vec<Entry> {
        let known = &self.ledger.backups;
        let mut entries = Vec::new();
        for task in tasks.iter().filter(|task| !known.running.contains_key(&task.upid)) {
            let is_new =
                if task.running() { self.seen.is_member(&task.host) } else { known.unseen(task) };
            let storages = known.storages_of(task);
            if !is_new || storages.is_empty() {
                continue;
            }
            entries.push(Entry::BackupBegan {
                host: task.host.clone(),
                upid: task.upid.clone(),
                started: task.started,
                storages,
            });
            if let Some(how) = task.exit_status.clone() {
                entries.push(Entry::BackupOver {
                    host: task.host.clone(),
                    upid: task.upid.clone(),
                    how,
                });
            }
        }
        entries
    }
}
