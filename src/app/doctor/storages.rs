//! Storages whose server `spot` may stop. PVE does not know that a server is one of its hosts or
//! guests, so the policy must say it.

use spot_model::{Observation, Question};
use spot_planner::facts::Facts;
use spot_planner::facts::input::storage_servers::Certainty;
use spot_planner::plan::reports::undeclared_storages::undeclared_storages;
use spot_policy::Policy;

use super::{DoctorContext, DoctorFindings, FindingState, needs};

/// The configurations that show which guest serves a storage, and which ones use it.
pub(super) fn questions(seen: &Observation) -> Vec<Question> {
    let mut configs = seen.storage_configs().into_iter().flatten();
    if configs.any(|(_, config)| config.server.is_some()) {
        needs::guest_configurations(seen)
    } else {
        Vec::new()
    }
}

/// Adds the addresses that the reports show: those of their own hosts, and those in corosync.conf.
pub(super) fn add_reported_addresses(doctor: &mut DoctorContext<'_>) {
    let seen = &mut doctor.seen;
    for (reporter, report) in &doctor.reports {
        let Some(evidence) = report.as_ref().ok().and_then(|report| report.evidence.as_ref().ok())
        else {
            continue;
        };

        for (host, observed) in &seen.hosts {
            let addresses =
                &mut seen.equipment.entry(host.clone()).or_default().equipment.addresses;
            let in_file = evidence.conf.addresses.get(&observed.node);
            addresses.extend(in_file.into_iter().flatten().cloned());
            if host == reporter {
                addresses.extend(evidence.addresses.iter().cloned());
            }
        }
    }
}

pub(super) fn undeclared(
    doctor: &DoctorContext<'_>,
    policy: &Policy,
    findings: &mut DoctorFindings,
) {
    let mut results = findings.start(
        "serves",
        "GET /storage, the addresses of hosts and guests and this machine's neighbour table, \
         against `serves` of the policies",
    );
    if doctor.seen.storage_configs().is_none() {
        results.unknown("the storages of PVE could not be read", "try again");
        return;
    }

    let facts = Facts::new(policy, &doctor.seen, &doctor.ledger, doctor.seen.at.civil);
    let undeclared = undeclared_storages(&facts);
    if undeclared.is_empty() {
        results.good(
            "every storage on a host or machine that may be off, or in a guest that may stop, is \
             named in its policy, as far as spot can tell who serves it",
        );
    }
    for storage in undeclared {
        let state = match storage.certainty {
            Certainty::Known => FindingState::Fault,
            Certainty::Likely(_) => FindingState::Warning,
        };
        results.add_block(state, storage.finding(&facts));
    }
}
