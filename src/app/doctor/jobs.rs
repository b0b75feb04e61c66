//! PVE's own functions that a sleeping host would miss or disturb: high availability, replication,
//! backups, and storages served by a host that may sleep.

use spot_messages::list;
use spot_model::{Answer, BackupJob, HostName, Question};
use spot_planner::facts::input::foreign_backups::ForeignBackups;
use spot_planner::ledger::Ledger;
use spot_planner::plan::reports::hibernated_backups;
use spot_planner::plan::{
    Outlook, missed, moved_from_node, plan_without_journal, voters_without_journal,
};
use spot_policy::Policy;

use super::backups::JOBS_NOT_LISTED;
use super::quorum::HOW_VOTES_ARE_READ;
use super::replication::replication;
use super::{DoctorContext, DoctorFindings, FindingState, answer_to, storages};

pub(super) async fn jobs(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let Some(api_host) = doctor.any_host() else { return };
    high_availability(doctor, api_host, findings).await;

    let Some(policy) = doctor.policy else { return };
    let evidence = doctor
        .reports
        .values()
        .filter_map(|report| report.as_ref().ok())
        .find_map(|report| report.evidence.as_ref().ok());
    let voters = voters_without_journal(policy, &doctor.seen, evidence);

    replication(doctor, policy, &voters, api_host, findings).await;
    backups(doctor, policy, &voters, findings);
    storages::servers(doctor, policy, findings);
    qdevice_server(doctor, policy, findings);
}

/// Unless a policy says where the QDevice's server runs, any guest may be that server. So none is
/// stopped while the QDevice's votes are needed.
fn qdevice_server(doctor: &DoctorContext<'_>, policy: &Policy, findings: &mut DoctorFindings) {
    let has_qdevice = doctor
        .reports
        .values()
        .flatten()
        .flat_map(|report| &report.evidence)
        .any(|evidence| evidence.conf.device.is_some());
    let stops_guests =
        policy.guest_rules().iter().any(|rule| rule.otherwise.interrupts() || !rule.run.is_empty());

    if has_qdevice && stops_guests && !policy.locates_qnetd() {
        findings.start("qdevice", HOW_VOTES_ARE_READ).warning(
            "no policy says where the QDevice runs, so no guest is stopped while its vote is \
                 needed",
            "write `quorum: { qnetd: outside }` in a policy, or the VMID of the guest that \
                 runs corosync-qnetd",
        );
    }
}

async fn high_availability(
    doctor: &DoctorContext<'_>,
    api_host: &HostName,
    findings: &mut DoctorFindings,
) {
    let mut results = findings.start("ha", "GET /cluster/ha/resources and GET /cluster/options");
    let services = doctor.survey.ha_services(api_host).await;
    let options = doctor.survey.ha_options(api_host).await;
    let services = match services {
        Ok(services) => services,
        Err(why) => {
            results.unknown(
                format!("whether the HA manager runs guests is not known: {why}"),
                "try again",
            );
            return;
        }
    };
    if services.is_empty() {
        results.good("the HA manager runs no guest");
        return;
    }

    let guests = list(&services);
    results.good("spot moves HA guests one by one");
    if options.as_ref().is_ok_and(|options| options.rebalances) {
        results.warning(
            "the HA manager balances guests by itself, and may fill a host that spot has just \
             emptied",
            "`ha-manager set SID --auto-rebalance 0` for each guest of hosts that sleep; or \
             Datacenter → Options → Cluster Resource Scheduling",
        );
    }

    match options.map(|options| options.shutdown_policy) {
        Ok(Some(policy)) if policy == "migrate" => results
            .good(format!("the HA manager runs {guests} and migrates them when a host shuts down")),
        Ok(policy) => {
            let policy = policy.as_deref().unwrap_or("conditional");
            results.warning(
                format!(
                    "the HA manager runs {guests}; its shutdown policy `{policy}` stops them with \
                     their host"
                ),
                "in Datacenter → Options → HA Settings, or `pvesh set /cluster/options --ha \
                 shutdown_policy=migrate`",
            );
        }
        Err(why) => results.unknown(
            format!("the shutdown policy of the HA manager is not known: {why}"),
            "try again",
        ),
    }
}

fn backups(
    doctor: &DoctorContext<'_>,
    policy: &Policy,
    voters: &Outlook,
    findings: &mut DoctorFindings,
) {
    let mut results =
        findings.start("backups", "GET /cluster/backup, against the windows of the policies");
    let jobs = match answer_to(&doctor.seen, &Question::BackupJobs) {
        Some(Ok(Answer::BackupJobs(jobs))) => jobs,
        Some(Err(why)) => {
            results.unknown(format!("backup jobs are not known: {why}"), "try again");
            return;
        }
        Some(Ok(_)) | None => {
            results.with_code("backup_jobs").unknown(JOBS_NOT_LISTED, "try again");
            return;
        }
    };
    let storages = match answer_to(&doctor.seen, &Question::Storages) {
        Some(Ok(Answer::Storages(storages))) => storages.clone(),
        Some(_) | None => Default::default(),
    };

    let mut collides = false;
    plan_without_journal(policy, &doctor.seen, |ctx| {
        let hibernated = jobs
            .iter()
            .filter(|job| job.enabled)
            .flat_map(|job| hibernated_backups::foreseen(ctx, voters, job));
        for skipped in hibernated.chain(moved_from_node(ctx, voters, jobs)) {
            collides = true;
            results.add_block(FindingState::Warning, skipped);
        }

        for missed in missed(ctx, voters, jobs, &storages) {
            collides = true;
            results.add_block(FindingState::Warning, missed);
        }
    });

    if !collides {
        results.good("every host that a backup needs is on for it");
    }
    for (sentence, remedy) in doubts_about_jobs(doctor, policy, jobs) {
        results.warning(sentence, remedy);
    }
}

/// Jobs that list deleted guests, or whose directory may belong to a host that sleeps through them;
/// each as a sentence and its remedy.
fn doubts_about_jobs(
    doctor: &DoctorContext<'_>,
    policy: &Policy,
    jobs: &[BackupJob],
) -> Vec<(String, String)> {
    let seen = &doctor.seen;
    let mut ledger = Ledger::default();
    ledger.backups.defaults = doctor.seen.backup_defaults().collect();
    ledger.backups.jobs = jobs.to_vec();

    let mut doubts = Vec::new();
    for job in jobs.iter().filter(|job| job.enabled) {
        let id = &job.id;
        let deleted = job.deleted_guests(|vmid| seen.guests.contains_key(&vmid));
        if !deleted.is_empty() && seen.is_complete() {
            let guests = list(deleted.iter().map(|guest| format!("guest {guest}")));
            doubts.push((
                format!(
                    "backup job {id} lists {guests}, which spot does not find; PVE \
                     fails a job that lists a deleted guest"
                ),
                "remove deleted guests from the job under Datacenter → Backup".to_owned(),
            ));
        }

        let spared =
            ForeignBackups { policy, seen, ledger: &ledger }.spared_by_unshared_directory(job);
        if let Some((storage, node)) = job.storage.as_ref().zip(job.node.as_ref())
            && !spared.is_empty()
        {
            let hosts = list(&spared);
            doubts.push((
                format!(
                    "backup job {id} does not wake {hosts}, because its storage {storage} is not \
                     marked as shared, and so seems to be a disk of {node}"
                ),
                format!(
                    "if that directory is mounted from another host, add `serves: [{{ storage: \
                     {storage}, busy_when: backups }}]` to that host in its policy"
                ),
            ));
        }
    }
    doubts
}
