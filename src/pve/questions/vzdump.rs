//! Reads a host's defaults for backups.

use std::collections::BTreeSet;

use spot_model::{Answer, BackupDefaults, HostName};

use super::ApiJob;
use crate::client::ReadError;

impl ApiJob<'_> {
    /// PVE answers only for a storage that takes backups, and assumes the default one if none is
    /// named. That request comes first, if a job needs it. The mode and the script are the same for
    /// all, so the first storage of a job that PVE accepts is enough.
    pub(super) async fn backup_defaults(&mut self, host: &HostName) -> Result<Answer, String> {
        let to = self.context.entry_host(host);
        let endpoints = self.context.endpoints();

        let jobs = self.at(&to, self.context.client.backup_jobs(&to)).await?;
        let storages: BTreeSet<Option<String>> =
            jobs.into_iter().filter(|job| job.enabled).map(|job| job.storage).collect();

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
