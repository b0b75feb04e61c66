//! Changes of PVE's backup jobs, backups that began or ended, and when PVE's scheduler starts.

use std::time::Duration;

use spot_model::{Answer, HostName, ObservationPart, ObservedTask, Question, TaskKind};

use super::ChangeDetector;
use crate::ledger::Entry;

/// A bulk start that begins later than this after a host is ready is a person's.
const STARTUP_BEGINS_WITHIN: Duration = Duration::from_mins(6);

impl ChangeDetector<'_> {
    /// Measures PVE's start-up on the hosts that are woken for backups.
    pub(super) fn note_startups(&mut self) {
        let Some(policy) = self.policy else { return };
        for host in policy.hosts().keys().filter(|host| policy.backups(host).next().is_some()) {
            let record = self.ledger.host(host);
            let Some(ready) = record.ready.filter(|_| record.member && record.woken) else {
                continue;
            };
            let startups = self.seen.tasks.iter().filter(|task| {
                task.host == *host
                    && task.kind == TaskKind::StartAll
                    && record.booted <= Some(task.started)
                    && task.started < ready + STARTUP_BEGINS_WITHIN
            });
            let Some(ended) = startups.filter_map(|task| task.ended_at).max() else { continue };
            let seconds = u64::try_from(ended.duration_since(ready).as_secs()).unwrap_or(0);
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
        // PVE's task list of a host that is gone no longer changes.
        let there = |host: &HostName| self.seen.is_member(host);
        let backups: Vec<&ObservedTask> =
            self.seen.tasks.iter().filter(|task| task.kind == TaskKind::Backup).collect();
        let mut entries = Vec::new();
        for (upid, backup) in &self.ledger.backups.running {
            let task = backups.iter().find(|task| task.upid == *upid);
            let how = match task.map(|task| &task.exit_status) {
                _ if !there(&backup.host) => "its host is gone".to_owned(),
                None => "it is no longer listed".to_owned(),
                Some(Some(how)) => how.clone(),
                Some(None) => continue,
            };
            let host = backup.host.clone();
            entries.push(Entry::BackupOver { host, upid: upid.clone(), how });
        }
        for task in backups {
            let backups = &self.ledger.backups;
            let news = !backups.running.contains_key(&task.upid)
                && match &task.exit_status {
                    None => there(&task.host),
                    Some(_) => backups.unseen(task),
                };
            let storages = backups.storages_of(task);
            if !news || storages.is_empty() {
                continue;
            }
            let (host, upid) = (task.host.clone(), task.upid.clone());
            let (started, over) = (task.started, (host.clone(), upid.clone()));
            entries.push(Entry::BackupBegan { host, upid, started, storages });
            if let (Some(how), (host, upid)) = (task.exit_status.clone(), over) {
                entries.push(Entry::BackupOver { host, upid, how });
            }
        }
        for entry in entries {
            self.note(entry);
        }
    }
}
