//! Replication jobs that fail: because a host sleeps, or although both hosts are on.

use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_advise::replication::ReplicationCheck;
use spot_messages::phrase;
use spot_model::HostName;
use spot_planner::plan::Outlook;
use spot_policy::{Policy, zones};
use spot_pve::{ReplicationFailure, SurveyedJob};

use super::{DoctorContext, DoctorFindings, FindingState};
use crate::check::Diagnosis;

/// A run may still fail this soon after a boot, before the host's pools and SSH are ready.
const READY_AFTER_BOOT: Duration = Duration::from_mins(10);

pub(super) async fn replication(
    doctor: &DoctorContext<'_>,
    policy: &Policy,
    voters: &Outlook,
    api_host: &HostName,
    findings: &mut DoctorFindings,
) {
    let mut results =
        findings.start("replication", "GET /cluster/replication, against the policies");
    let jobs = match doctor.survey.replications(api_host).await {
        Ok(jobs) => jobs,
        Err(why) => {
            results.unknown(format!("replication jobs are not known: {why}"), "try again");
            return;
        }
    };

    let zone_name = doctor.survey.time_zone(api_host, &doctor.awake[api_host]).await;
    let zone_of_hosts = zone_name.ok().and_then(|name| zones::zone(&name));
    let zone = zone_of_hosts.or_else(|| policy.zone().cloned()).unwrap_or(TimeZone::UTC);
    let check = ReplicationCheck { policy, seen: &doctor.seen, voters, zone: &zone };

    let conflicts: Vec<_> = jobs.iter().filter_map(|job| conflict(&check, job)).collect();
    if conflicts.is_empty() {
        results.good("no replication runs while its target may be off");
    }
    for conflict in conflicts {
        results.add(FindingState::Warning, conflict);
    }

    if !jobs.is_empty() {
        failing_jobs(doctor, findings).await;
    }
}

fn conflict(check: &ReplicationCheck<'_>, job: &SurveyedJob) -> Option<Diagnosis> {
    let conflict = check.conflict(job)?;
    let host = &conflict.host;
    let has_windows = check.policy.rules().iter().any(|rule| rule.hosts.contains(host));

    Some(match job.ha_guest_with_old_replica(check.seen, has_windows) {
        Some(guest) => Diagnosis {
            sentence: phrase!(ADVISE, "old_replica", guest, host),
            remedy: phrase!(ADVISE, "old_replica/remedy", host),
        },
        None => Diagnosis { remedy: conflict.remedy(), sentence: conflict.sentence },
    })
}

async fn failing_jobs(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let mut results = findings.start("replication_failing", "GET /nodes/NODE/replication");

    for (source, node) in &doctor.awake {
        match lasting_failures(doctor, source, node).await {
            Ok(failures) => {
                for failure in failures {
                    results.add(FindingState::Warning, failure);
                }
            }
            Err(why) => results.unknown(
                format!("the state of the replication jobs on {source} is not known: {why}"),
                "try again",
            ),
        }
    }
}

async fn lasting_failures(
    doctor: &DoctorContext<'_>,
    source: &HostName,
    node: &str,
) -> Result<Vec<Diagnosis>, String> {
    let jobs = doctor.survey.replications_of(source, node).await?;
    // The times of a job are by the clock of its host, which may differ from ours.
    let seconds = doctor.survey.clock_seconds(source, node).await?;
    let now = Timestamp::from_second(seconds.cast_signed()).map_err(|why| why.to_string())?;

    Ok(jobs.iter().filter_map(|job| lasting_failure(doctor, source, job, now)).collect())
}

/// A job that has failed repeatedly, and last did so while both of its hosts were on.
fn lasting_failure(
    doctor: &DoctorContext<'_>,
    source: &HostName,
    job: &SurveyedJob,
    now: Timestamp,
) -> Option<Diagnosis> {
    let ReplicationFailure { runs, last_try, error } = job.failure.as_ref()?;
    let seen = &doctor.seen;
    let target = job.target(seen)?;

    let was_ready = |host: &HostName| {
        let booted = seen.hosts.get(host).and_then(|observed| observed.up_since(now));
        seen.is_member(host) && booted.is_some_and(|at| at + READY_AFTER_BOOT <= *last_try)
    };
    let keeps_failing = job.enabled && *runs > 1 && was_ready(source) && was_ready(target);

    let id = &job.id;
    keeps_failing.then(|| Diagnosis {
        sentence: format!(
            "the replication job {id} keeps failing although {source} and {target} are on, so a \
             migration will probably fail too: {error}"
        ),
        remedy: format!("remove that cause; `pvesr run --id {id} --verbose` on {source} tries again and prints the whole log"),
    })
}
