//! PVE's own functions that a sleeping host would miss or disturb: high availability, replication,
//! backups, and storages served by a host that may sleep.

use spot_messages::list;
use spot_model::{Answer, HostName, Question};
use spot_planner::plan::{
    VoteOutlook, missed_with_voters, plan_without_journal, voters_without_journal,
};
use spot_policy::{Policy, Serves};
use spot_pve::SurveyedJob;

use super::{DoctorContext, DoctorFindings, FindingState, answer};

pub(super) async fn jobs(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let Some(to) = visit.any_host() else { return };
    high_availability(visit, to, checks).await;
    let Some(policy) = visit.policy else { return };
    replication(visit, policy, to, checks).await;
    backups(visit, policy, to, checks).await;
    serving(visit, policy, checks);
    qdevice_server(visit, policy, checks);
}

/// Unless a policy says where the QDevice's server runs, any guest may be that server. So none is
/// stopped while the QDevice's votes are needed.
fn qdevice_server(visit: &DoctorContext<'_>, policy: &Policy, checks: &mut DoctorFindings) {
    let mut evidence = visit.reports.values().flatten().flat_map(|report| &report.evidence);
    let mut rules = policy.guest_rules().iter();
    if !policy.locates_qnetd()
        && evidence.any(|one| one.conf.device.is_some())
        && rules.any(|rule| rule.otherwise.interrupts() || !rule.run.is_empty())
    {
        checks.by(told!("quorum")).warning(told!("qdevice/unlocated"));
    }
}

async fn high_availability(visit: &DoctorContext<'_>, to: &HostName, checks: &mut DoctorFindings) {
    let mut by = checks.by(told!("ha"));
    let (services, options) =
        (visit.survey.ha_services(to).await, visit.survey.ha_options(to).await);
    let services = match services {
        Ok(services) => services,
        Err(why) => return by.unknown(told!("ha/unknown", why)),
    };
    if services.is_empty() {
        return by.good(told!("ha/none"));
    }
    let guests = list(&services);
    by.good(told!("ha/one_by_one"));
    if options.as_ref().is_ok_and(|options| options.rebalances) {
        by.warning(told!("ha/balances"));
    }
    match options.map(|options| options.shutdown_policy) {
        Ok(Some(policy)) if policy == "migrate" => by.good(told!("ha/migrates", guests)),
        Ok(policy) => {
            let policy = policy.as_deref().unwrap_or("conditional");
            by.warning(told!("ha/stops", guests, policy));
        }
        Err(why) => by.unknown(told!("ha/policy_unknown", why)),
    }
}

/// The owner's name of a node that may be powered off.
fn may_be_off<'a>(visit: &'a DoctorContext<'_>, node: &str) -> Option<&'a HostName> {
    let (name, _) = visit.seen.hosts.iter().find(|(_, look)| look.node == node)?;
    visit.may_power_off().contains(&name).then_some(name)
}

async fn replication(
    visit: &DoctorContext<'_>,
    policy: &Policy,
    to: &HostName,
    checks: &mut DoctorFindings,
) {
    let mut by = checks.by(told!("replication"));
    let jobs = match visit.survey.replications(to).await {
        Ok(jobs) => jobs,
        Err(why) => return by.unknown(told!("replication/unknown", why)),
    };
    let mut collides = false;
    for job in jobs.iter().filter(|job| job.enabled) {
        let Some(target) = job.node.as_deref().and_then(|node| may_be_off(visit, node)) else {
            continue;
        };
        collides = true;
        let guest = job.guest.as_deref().unwrap_or("a guest");
        by.warning(told!(
            "replication/fails",
            guest,
            host = target,
            schedule = job.schedule,
            windows = windows(policy, target),
            job = job.id
        ));
    }
    if !collides {
        by.good(told!("replication/none"));
    }
}

fn windows(policy: &Policy, host: &HostName) -> String {
    let names: Vec<&str> = policy
        .rules()
        .iter()
        .filter(|rule| rule.hosts.contains(host))
        .map(|rule| rule.name.as_str())
        .collect();
    if names.is_empty() { String::new() } else { format!(" ({})", names.join(", ")) }
}

async fn backups(
    visit: &DoctorContext<'_>,
    policy: &Policy,
    to: &HostName,
    checks: &mut DoctorFindings,
) {
    let mut by = checks.by(told!("backups"));
    let mut reports = visit.reports.values().filter_map(|report| report.as_ref().ok());
    let evidence = reports.find_map(|report| report.evidence.as_ref().ok());
    let voters = voters_without_journal(policy, &visit.seen, evidence);
    let (mut collides, mut reported) = (false, Vec::new());
    if let (Some(Ok(Answer::BackupJobs(jobs))), Some(Ok(Answer::Storages(storages)))) =
        (answer(&visit.seen, &Question::BackupJobs), answer(&visit.seen, &Question::Storages))
    {
        let missed = plan_without_journal(policy, &visit.seen, |ctx| {
            let of_jobs = jobs.iter().flat_map(|job| {
                let missed = missed_with_voters(ctx, &voters, std::slice::from_ref(job), storages);
                missed.into_iter().map(|block| (job.id.clone(), block))
            });
            Vec::from_iter(of_jobs)
        });
        for (job, one) in missed {
            collides = true;
            reported.extend(one.host.map(|host| (job, host)));
            by.add(FindingState::Warning, (one.sentence, one.remedy.into()));
        }
    }
    let jobs = match visit.survey.backup_jobs(to).await {
        Ok(jobs) => jobs,
        Err(why) => return by.unknown(told!("backups/unknown", why)),
    };
    for job in jobs.iter().filter(|job| job.enabled) {
        for host in affected_hosts(visit, policy, job) {
            let is_reported = reported.iter().any(|(id, of)| *id == job.id && of == host);
            if is_reported || covered(policy, &voters, host, job) {
                continue;
            }
            collides = true;
            let after =
                if job.repeats_missed { "; PVE repeats it after the next boot" } else { "" };
            by.warning(told!(
                "backups/off",
                job = job.id,
                schedule = job.schedule,
                host,
                after,
                storage = job.storage.as_deref().unwrap_or("STORAGE")
            ));
        }
    }
    if !collides {
        by.good(told!("backups/fit"));
    }
}

/// Hosts that may be powered off and that the job needs: the one that serves its storage, and the
/// one it is bound to. (If the latter has guests, they have been reported already.)
fn affected_hosts<'a>(
    visit: &'a DoctorContext<'_>,
    policy: &'a Policy,
    job: &SurveyedJob,
) -> Vec<&'a HostName> {
    let serves = |host: &&HostName| {
        let serves = policy.host(host).map(|host| host.serves.as_slice()).unwrap_or_default();
        serves.iter().any(|one| match one {
            Serves::Storage { name, .. } => Some(name) == job.storage.as_ref(),
            Serves::Qnetd => false,
        })
    };
    let bound = job.node.as_deref().and_then(|node| may_be_off(visit, node));
    let bound = bound.filter(|host| visit.seen.guests_on(host).next().is_none());
    let mut hosts: Vec<&HostName> = visit.may_power_off().into_iter().filter(serves).collect();
    hosts.extend(bound);
    hosts.sort();
    hosts.dedup();
    hosts
}

/// Whether a window, its vote or a policy for backups keeps `host` on at the next run of the job.
fn covered(policy: &Policy, voters: &VoteOutlook, host: &HostName, job: &SurveyedJob) -> bool {
    let for_backups =
        job.storage.as_ref().is_some_and(|storage| policy.is_on_for_backups(host, storage));
    let next = job.next_run.and_then(spot_model::outside_time::from_seconds);
    let votes = next.is_some_and(|at| voters.voters_at(policy, at).contains(&host));
    for_backups || votes || next.is_some_and(|at| policy.opening(host, at, &[]).is_some())
}

/// A shared storage whose server is a host that may be powered off. PVE does not know this, so the
/// policy must say it.
fn serving(visit: &DoctorContext<'_>, policy: &Policy, checks: &mut DoctorFindings) {
    let mut by = checks.by(told!("serves"));
    let declared = |host: &HostName, name: &str| {
        let serves = policy.host(host).map(|host| host.serves.as_slice()).unwrap_or_default();
        serves.iter().any(|one| match one {
            Serves::Storage { name: declared, .. } => declared == name,
            Serves::Qnetd => false,
        })
    };
    let mut well = true;
    for (storage, server) in servers(visit) {
        let Some(host) =
            visit.may_power_off().into_iter().find(|host| is_served_by(visit, host, server))
        else {
            continue;
        };
        if !declared(host, storage) {
            well = false;
            by.fault(told!("serves/unnamed", host, storage));
        }
    }
    if well {
        by.good(told!("serves/named"));
    }
}

/// Storages and the addresses of their servers, as listed by any host.
fn servers<'a>(visit: &'a DoctorContext<'_>) -> impl Iterator<Item = (&'a String, &'a String)> {
    let reports = visit.reports.values().filter_map(|report| report.as_ref().ok());
    reports.take(1).flat_map(|report| &report.servers)
}

/// Whether a server's address belongs to `host`, by its own addresses or those in corosync.conf.
fn is_served_by(visit: &DoctorContext<'_>, host: &HostName, server: &str) -> bool {
    let node = visit.seen.hosts.get(host).map_or(host.as_str(), |look| look.node.as_str());
    let reports = visit
        .reports
        .iter()
        .filter_map(|(name, report)| Some((name, report.as_ref().ok()?.evidence.as_ref().ok()?)));
    let known = reports.flat_map(|(name, shown)| {
        let own = shown.addresses.iter().filter(move |_| name == host);
        own.chain(shown.conf.addresses.get(node).into_iter().flatten())
    });
    let mut known = known;
    known.any(|address| address == server)
}
