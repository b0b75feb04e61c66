//! Which backup jobs a host can sleep through, although it is woken for backups to their storage:
//! for example a job that runs only on another node and writes to that node's own disk.
//!
//! A needless wake costs less than a lost backup, so a job is left out only if that is certain.

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_model::{BackupJob, BackupRun, HostName, Observation, ObservedStorage};
use spot_policy::Policy;

use super::graph::Graph;
use super::storage_servers::StorageServers;
use super::upkeep_runs::UpkeepRun;
use crate::ledger::Ledger;

/// The storage that PVE creates on each host's own disk.
const OWN_DIRECTORY: &str = "local";

/// What is known of the jobs, and of what serves their storages.
#[derive(Clone, Copy)]
pub struct ForeignBackups<'a> {
    pub policy: &'a Policy,
    pub seen: &'a Observation,
    pub ledger: &'a Ledger,
}

impl<'a> ForeignBackups<'a> {
    /// PVE's backups that are due or running, each with the hosts that it spares.
    pub fn runs(self, now: Timestamp) -> Vec<BackupRun> {
        let ForeignBackups { policy, ledger, .. } = self;
        ledger.backups.runs(now, |job, at| {
            &self.spared_by(job) | &UpkeepRun { policy, ledger, job, now, at }.spared()
        })
    }

    /// The hosts that may sleep through `job`, although their policy wakes them for backups to its
    /// storage.
    pub fn spared_by(self, job: &BackupJob) -> BTreeSet<HostName> {
        let (Some(node), Some(storage)) = (&job.node, &job.storage) else { return BTreeSet::new() };

        let mut hosts: BTreeSet<_> = self
            .policy
            .hosts()
            .iter()
            .filter(|(host, settings)| {
                *host != node && settings.serves.is_empty() && self.has_own_job(host, storage)
            })
            .map(|(host, _)| host.clone())
            .collect();
        // A hook script may need any host.
        if hosts.is_empty() || self.ledger.backups.has_script(job) {
            return BTreeSet::new();
        }

        let servers = StorageServers::find(Some(self.policy), self.seen, self.ledger);
        // Any host may serve a shared storage whose server is unknown.
        if self.local_storage(storage, node).is_none() && !self.has_server(storage, &servers) {
            return BTreeSet::new();
        }

        let graph = Graph::with(self.policy, self.seen, self.ledger, &servers);
        hosts.retain(|host| {
            servers.on_host(host).next().is_none() && !self.may_run_a_server(host, &graph)
        });
        hosts
    }

    /// The hosts that sleep through `job` only because its storage is a directory that is not
    /// marked as shared. Such a directory may still be the mount of another host's export.
    pub fn spared_by_unshared_directory(self, job: &BackupJob) -> BTreeSet<HostName> {
        let (Some(node), Some(storage)) = (&job.node, &job.storage) else { return BTreeSet::new() };
        let is_directory = self
            .local_storage(storage, node)
            .is_some_and(|local| local.kind.as_deref() == Some("dir"));
        let servers = StorageServers::find(Some(self.policy), self.seen, self.ledger);
        if !is_directory || storage == OWN_DIRECTORY || self.has_server(storage, &servers) {
            return BTreeSet::new();
        }

        self.spared_by(job)
    }

    /// Whether a job explains why `host` is woken for backups to `storage`. If none does, the owner
    /// must have meant the jobs of other hosts.
    fn has_own_job(self, host: &HostName, storage: &str) -> bool {
        let may_run_on_host = |job: &BackupJob| {
            job.enabled
                && job.storage.as_deref() == Some(storage)
                && job.node.as_ref().is_none_or(|node| node == host)
        };
        self.policy.is_on_for_backups(host, storage)
            && !self.seen.is_machine(host)
            && self.ledger.backups.jobs.iter().any(may_run_on_host)
    }

    /// The entry of `storage`, if it lies on `node` itself.
    fn local_storage(self, storage: &str, node: &HostName) -> Option<&'a ObservedStorage> {
        self.seen
            .storages
            .iter()
            .find(|listed| listed.host == *node && listed.name == storage && !listed.shared)
    }

    /// Whether it is known what serves `storage`. A machine that is woken for backups to it is taken
    /// to be its server.
    fn has_server(self, storage: &str, servers: &StorageServers) -> bool {
        let mut machines = self.seen.machines.keys();
        servers.has_server(storage)
            || machines.any(|machine| self.policy.is_on_for_backups(machine, storage))
    }

    /// Whether a guest that serves any storage, or that such a guest needs, may be on `host`.
    fn may_run_a_server(self, host: &HostName, graph: &Graph) -> bool {
        graph
            .with_needs(graph.serving_guests())
            .into_iter()
            .any(|vmid| self.seen.guests.get(&vmid).is_none_or(|guest| guest.host == *host))
    }
}
