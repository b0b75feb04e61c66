//! Whether Ceph will let the hosts sleep that run its daemons.

use spot_model::{Observation, Question, Tier};
use spot_planner::plan::{CephVerdict, ceph_verdict};
use spot_policy::{HostSettings, Inhibitor, Policy};

use super::{DoctorContext, DoctorFindings, FindingState};

pub(super) fn ceph(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let Some(policy) = doctor.policy else { return };

    for host in doctor.hosts_that_may_sleep() {
        let how = format!("Ceph's status and flags, and its ok-to-stop for each daemon of {host}");
        let mut results = findings.start("ceph", how);
        match ceph_verdict(policy, &doctor.seen, host) {
            Some(CephVerdict::Spares) => {
                results.good(format!("Ceph lets {host} sleep while its other hosts are on"));
            }
            Some(CephVerdict::NeedsForNow(block) | CephVerdict::KeepsOn(block)) => {
                results.add_block(FindingState::Warning, block);
            }
            None => {}
        }

        if let Some(gap) = doctor.seen.gap(&Question::Ceph(host.clone()))
            && doctor.awake.contains_key(host)
        {
            results.unknown(
                format!("{host} stays on as long as Ceph cannot be read: {}", gap.why),
                format!("check `ceph -s` on {host}"),
            );
        }
    }
}

/// What the service will ask before each sleep, for the hosts that are on.
pub(super) fn questions(policy: &Policy, seen: &Observation) -> Vec<Question> {
    let is_checked = |host: &HostSettings| {
        host.tier != Tier::Low && !host.uninhibited.contains(&Inhibitor::Ceph)
    };
    seen.members()
        .into_iter()
        .filter(|host| policy.host(host).is_some_and(is_checked))
        .map(Question::Ceph)
        .collect()
}
