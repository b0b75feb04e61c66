//! What a drain leaves on its host. It would be lost or fail if the host were retired.

use std::collections::BTreeSet;

use spot_messages::list;
use spot_model::{Answer, HostName, Question};
use spot_planner::facts::input::storage_servers::StorageServers;

use super::TurnSnapshot;

impl TurnSnapshot<'_> {
    /// `sentence`, followed by what remains on `host`.
    pub(super) fn with_remains(&self, host: &HostName, sentence: String) -> String {
        let guests = self.seen.guests_on(host).map(|(vmid, guest)| {
            if guest.template {
                format!("template {vmid}")
            } else {
                format!("stopped guest {vmid}")
            }
        });
        let storages = self
            .served_storages(host)
            .into_iter()
            .map(|storage| format!("the server of storage {storage}"));

        let remains = list(guests.chain(self.replication_jobs(host)).chain(storages));
        if remains.is_empty() {
            sentence
        } else {
            format!("{sentence}. Still on {host}: {remains}")
        }
    }

    fn replication_jobs(&self, host: &HostName) -> Vec<String> {
        let Some(Answer::Replications(replications)) =
            self.seen.last_answer(&Question::Replications)
        else {
            return Vec::new();
        };
        // PVE reverses a job when its guest migrates, so the job still concerns this host.
        replications
            .jobs
            .iter()
            .filter(|job| job.from == *host || job.to == *host)
            .map(|job| format!("a replication job of guest {}", job.guest))
            .collect()
    }

    /// The storages that `host` itself serves.
    fn served_storages(&self, host: &HostName) -> BTreeSet<String> {
        let servers = StorageServers::find(self.policy, self.seen, self.ledger);
        servers.on_host(host).map(|found| found.storage.clone()).collect()
    }
}
