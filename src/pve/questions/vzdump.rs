//! What PVE's list of backup jobs leaves out: the defaults of a host, and the next run of old jobs.

use std::collections::BTreeSet;

use spot_model::backup::is_directory;
use spot_model::calendar_event::CalendarEvent;
use spot_model::{Answer, BackupDefaults, BackupJob, HostName};

use super::ApiJob;
use crate::client::ReadError;

impl ApiJob<'_> {
    /// PVE lists a job of `/etc/pve/vzdump.cron` with a schedule, but without its next run. That is
    /// calculated by the clock and the time zone of the `host` that
    /// lists the jobs. It stays unknown if the host does not report those.
    pub(super) async fn calculate_next_runs(
        &mut self,
        host: &HostName,
        jobs: &mut [BackupJob],
    ) -> Result<(), ReadError> {
        if !jobs.iter().any(BackupJob::untimed) {
            return Ok(());
        }

        let endpoints = self.context.endpoints();
        let call = self.context.client.node_local_time(host, endpoints.node(host));
        let now = match self.at(host, call).await {
            Ok(now) => now,
            // A list without these runs would call off the wakes for them.
            Err(why) if why.is_transient() => return Err(why),
            Err(_) => return Ok(()),
        };

        for job in jobs.iter_mut().filter(|job| job.untimed()) {
            job.next_run = CalendarEvent::parse(&job.schedule)
                .and_then(|event| event.next_by_cron_after(now.timestamp(), now.time_zone()));
        }
        Ok(())
    }

    /// PVE answers only for a storage that takes backups, and assumes the default one if none is
    /// named. That request comes first, if a job needs it. The mode and the script are the same for
    /// all, so the first storage of a job that PVE accepts is enough.
    pub(super) async fn backup_defaults(&mut self, host: &HostName) -> Result<Answer, String> {
        let to = self.context.entry_host(host);
        let endpoints = self.context.endpoints();

        let jobs = self.at(&to, self.context.client.backup_jobs(&to)).await?;
        let storages: BTreeSet<Option<String>> = jobs
            .into_iter()
            .filter(|job| job.enabled)
            .map(|job| job.storage.filter(|storage| !is_directory(storage)))
            .collect();

        let mut refusal = "no backup job is enabled".to_owned();
        for storage in storages {
            let call =
                self.context.client.backup_defaults(&to, endpoints.node(host), storage.as_deref());
            match self.at(&to, call).await {
                Err(ReadError::Refused { status: 403 | 500, sentence }) => refusal = sentence,
                // The response only repeats a storage that the request has named.
                Ok(defaults) if storage.is_some() => {
                    return Ok(Answer::BackupDefaults(BackupDefaults { target: None, ..defaults }));
                }
                other => return Ok(Answer::BackupDefaults(other?)),
            }
        }
        Err(refusal)
    }
}
