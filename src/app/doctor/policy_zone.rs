//! Whether the policy is in UTC although the hosts are not, which is rarely meant.

use spot_advise::time_zone;
use spot_policy::Policy;

use super::{DoctorContext, DoctorFindings, FindingState};

pub(super) async fn policy_zone(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let is_in_utc = doctor.policy.and_then(Policy::zone).is_some_and(time_zone::is_utc);
    if !is_in_utc {
        return;
    }

    let Some(host) = doctor.any_host() else { return };
    // Other checks report a host that does not answer.
    let Ok(cluster) = doctor.survey.cluster(host).await else { return };
    let of_hosts = time_zone::of_hosts(&doctor.survey, host, &cluster).await;
    let Some(zone) = of_hosts.filter(|zone| !time_zone::is_utc(zone)) else { return };

    let zone = time_zone::name(&zone);
    let sentence = format!("the hours of the policy are in UTC, but the hosts are in {zone}");
    let remedy = format!("if you mean local hours, write `timezone: {zone}` in the policy");
    let how = "comparing `timezone` of the policy with GET /nodes/NODE/time";
    let mut results = findings.start("policy_zone", how);
    results.add(FindingState::Warning, (sentence, remedy));
}
