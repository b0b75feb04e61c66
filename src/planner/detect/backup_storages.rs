//! The storage of a backup job that names none. PVE takes it from the `/etc/vzdump.conf` of each
//! host, which only the journal knows while that host is off.

use std::collections::BTreeMap;

use spot_model::backup::{DEFAULT_STORAGE, SOME_DIRECTORY};
use spot_model::{Answer, BackupJob, BackupTarget, HostName, Observation, Question};
use spot_policy::Policy;

use crate::ledger::Ledger;

/// Whether [`complete_backup_jobs`] has anything to do.
pub fn has_job_without_storage(seen: &Observation) -> bool {
    matches!(
        seen.last_answer(&Question::BackupJobs),
        Some(Answer::BackupJobs(jobs)) if jobs.iter().any(|job| job.inherits_storage)
    )
}

/// Fills in the storage of each observed job that names none.
pub fn complete_backup_jobs(seen: &mut Observation, ledger: &Ledger, policy: Option<&Policy>) {
    if !has_job_without_storage(seen) {
        return;
    }

    let journaled = ledger.backups.defaults.clone();
    let targets: BTreeMap<HostName, BackupTarget> = journaled
        .into_iter()
        .chain(seen.backup_defaults())
        .filter(|(host, _)| seen.hosts.contains_key(host))
        .filter_map(|(host, defaults)| Some((host, defaults.target?)))
        .collect();

    if let Some(stamped) = seen.answers.get_mut(&Question::BackupJobs)
        && let Ok(Answer::BackupJobs(jobs)) = &mut stamped.answer
    {
        for job in jobs.iter_mut().filter(|job| job.inherits_storage) {
            job.storage = storage_of(job, &targets, policy);
        }
    }
}

/// If the hosts of a job differ, the storage for which the policy wakes a host counts, or else one
/// that the owner has set. A host that was never read is assumed to be like the others.
fn storage_of(
    job: &BackupJob,
    targets: &BTreeMap<HostName, BackupTarget>,
    policy: Option<&Policy>,
) -> Option<String> {
    let is_awaited = |name: &str| {
        policy.is_some_and(|policy| {
            policy.hosts().keys().any(|host| policy.is_on_for_backups(host, name))
        })
    };
    let importance = |target: &&BackupTarget| match target {
        BackupTarget::Storage(name) => Some((is_awaited(name), name != DEFAULT_STORAGE)),
        BackupTarget::Directory => None,
    };

    let of_its_node = job.node.as_ref().and_then(|node| targets.get(node));
    match of_its_node.or_else(|| targets.values().max_by_key(importance)) {
        Some(BackupTarget::Storage(name)) => Some(name.clone()),
        Some(BackupTarget::Directory) => Some(SOME_DIRECTORY.to_owned()),
        None => Some(DEFAULT_STORAGE.to_owned()),
    }
}
