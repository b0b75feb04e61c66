//! The replication jobs of a guest: when one runs, and what a failed run writes into its log.
//!
//! As recorded, the error of a run names only the command that has failed. The cause is an earlier
//! line of the log.

use spot_model::HostName;

use crate::guests::Guest;
use crate::world::World;

/// The job that replicates a guest to one host.
#[derive(Clone, Copy)]
pub(crate) struct ReplicationJob<'a> {
    pub guest: &'a Guest,
    pub target: &'a HostName,
    pub number: usize,
}

pub(crate) struct FailedRun {
    /// What PVE and the programs that it ran have printed before the end.
    output: Vec<String>,
    pub error: String,
}

impl World {
    /// One job for each replica of a guest, and one for a first run that is in progress.
    pub(crate) fn replication_jobs<'a>(
        &'a self,
        guest: &'a Guest,
    ) -> impl Iterator<Item = ReplicationJob<'a>> {
        let new_target =
            self.replicating.get(&guest.vmid).filter(|to| !guest.replicated_to.contains(*to));
        let targets = guest.replicated_to.iter().chain(new_target);
        targets.enumerate().map(move |(number, target)| ReplicationJob { guest, target, number })
    }

    /// Whether a job runs, by its schedule or as the first step of a migration to its target.
    pub(crate) fn is_replicating(&self, job: ReplicationJob<'_>) -> bool {
        let ReplicationJob { guest, target, .. } = job;
        self.replicating.get(&guest.vmid) == Some(target)
            || self
                .running_tasks(&guest.host)
                .filter(|task| task.guest == Some(guest.vmid))
                .any(|task| task.prepares_migration_to(target, self.now))
    }
}

impl ReplicationJob<'_> {
    pub fn id(self) -> String {
        format!("{}-{}", self.guest.vmid, self.number)
    }

    /// The log of a run, without the time and the job's ID in front of each line.
    pub fn log(self, failure: Option<&FailedRun>) -> Vec<String> {
        let mut lines =
            vec!["start replication job".to_owned(), format!("volumes => {}", self.volume())];
        match failure {
            Some(FailedRun { output, error }) => {
                lines.extend(output.iter().cloned());
                lines.push(format!("end replication job with error: {error}"));
            }
            None => lines.push("end replication job".to_owned()),
        }
        lines
    }

    /// A run while the target is off.
    pub fn without_target(self, world: &World) -> FailedRun {
        let address = &world.hosts[self.target].address;
        let no_route = format!(
            "(remote_prepare_local_job) ssh: connect to host {address} port 22: No route to host"
        );
        let command = format!("{} -- pvesr prepare-local-job {}", self.ssh(world), self.id());
        FailedRun { output: vec![no_route], error: failure_of(&command, 255) }
    }

    /// A run that fails with the guest's `replication_error`, if it has one.
    pub fn failed_transfer(self, world: &World) -> Option<FailedRun> {
        let cause = self.guest.replication_error.clone()?;
        let volume = self.volume();
        let snapshot = format!("__replicate_{}_{}__", self.id(), world.now().as_second());

        let output = vec![
            format!("incremental sync '{volume}' ({snapshot})"),
            "total estimated size is 65536".to_owned(),
            cause,
            failure_of(&format!("zfs recv -F -x encryption -- {}", volume.replace(':', "/")), 1),
            format!("delete previous replication snapshot '{snapshot}' on {volume}"),
        ];
        let stream = format!("{volume} zfs - -with-snapshots 1 -snapshot {snapshot}");
        let ssh = self.ssh(world);
        let command =
            format!("set -o pipefail && pvesm export {stream} | {ssh} -- pvesm import {stream}");
        Some(FailedRun { output, error: failure_of(&command, 255) })
    }

    fn volume(self) -> String {
        let storage = self.guest.disks.first().map_or("local-zfs", |disk| &disk.storage);
        format!("{storage}:vm-{}-disk-0", self.guest.vmid)
    }

    fn ssh(self, world: &World) -> String {
        let target = &world.hosts[self.target];
        let node = &target.node;
        format!(
            "/usr/bin/ssh -e none -o 'BatchMode=yes' -o 'HostKeyAlias={node}' -o \
             'UserKnownHostsFile=/etc/pve/nodes/{node}/ssh_known_hosts' -o \
             'GlobalKnownHostsFile=none' root@{}",
            target.address
        )
    }
}

fn failure_of(command: &str, exit_code: u8) -> String {
    format!("command '{command}' failed: exit code {exit_code}")
}
