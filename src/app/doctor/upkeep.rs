//! The scrubs and certificates of the hosts that sleep. For one that is off, the journal has them.

use spot_messages::list;
use spot_model::upkeep::ObservedPools;
use spot_model::{Answer, HostName, Observation, Question};
use spot_planner::plan::reports::upkeep::warnings;
use spot_service::journal::Journal;

use super::{ANSWER_TIMEOUT, CheckRecorder, DoctorContext, DoctorFindings, FindingState};
use crate::connect;
use crate::terminal::output::Console;

pub(super) async fn upkeep(
    doctor: &DoctorContext<'_>,
    findings: &mut DoctorFindings,
) -> anyhow::Result<()> {
    let Some(policy) = doctor.policy else { return Ok(()) };
    let hosts = doctor.hosts_that_may_sleep();
    let questions: Vec<_> = doctor
        .awake
        .keys()
        .filter(|host| hosts.contains(host))
        .cloned()
        .flat_map(|host| [Question::Pools(host.clone()), Question::Certificates(host)])
        .collect();
    let seen = if questions.is_empty() {
        doctor.seen.clone()
    } else {
        let mut backend =
            connect::backend(doctor.config, Some(policy), spot_backend::RealClock::trusted())?;
        backend.observe_once(&questions, ANSWER_TIMEOUT).await
    };

    let journal = Journal::read_only(&connect::journal_path(doctor.config));
    let ledger = journal.and_then(|journal| journal.replay()).unwrap_or_default();
    for (host, settings) in policy.hosts().iter().filter(|(host, _)| hosts.contains(host)) {
        let mut results = findings.start(
            "upkeep",
            format!(
                "the ZFS pools and certificates of {host}, or spot's last reading while it is off"
            ),
        );
        report_unread_pools(&seen, host, &mut results);

        let mut record = ledger.host(host).upkeep.clone();
        record.update(record.health.updated_by(&seen, host));
        let overdue = warnings(host, settings, &record, seen.at.civil);
        if overdue.is_empty() && !record.health.pools.is_empty() {
            results.good(format!(
                "no scrub of the ZFS pools of {host} is overdue: {}",
                list(record.health.pools.keys())
            ));
        }
        for mut warning in overdue {
            warning.sentence = Console::stdout(seen.at.civil).localised(&warning.sentence);
            results.add_block(FindingState::Warning, warning);
        }
    }
    Ok(())
}

fn report_unread_pools(seen: &Observation, host: &HostName, results: &mut CheckRecorder<'_>) {
    let pools = Question::Pools(host.clone());
    if seen.last_answer(&pools) == Some(&Answer::Pools(ObservedPools::Forbidden)) {
        results.warning(
            format!(
                "the API token may not read the ZFS pools of {host}, so no scrub or resilver keeps \
                 it on"
            ),
            format!("if {host} uses ZFS, grant the token `Sys.Audit` on `/`"),
        );
    } else if let Some(gap) = seen.gap(&pools) {
        results.unknown(
            format!("{host} stays on as long as its ZFS pools cannot be read: {}", gap.why),
            format!("check `zpool status` on {host}, or set `inhibit: {{zfs: false}}` for it"),
        );
    }
}
