//! The list of problems, from the service or else from its journal. It has what shows only over
//! time, which a single look at the cluster cannot find.

use spot_planner::status::{LocalClock, Problem, Status};
use spot_remote::control::Query;
use spot_service::journal::Journal;
use spot_service::problems::remembered;

use super::{DoctorFinding, DoctorFindings, FindingState};
use crate::cli::query::query_service;
use crate::config::Config;
use crate::connect;

/// The codes of problems that a check reports in words of its own, each with the code of that
/// check. It has read more than the service, so it can print the exact lines that help.
const ALSO_CHECKED: [(&str, &str); 6] = [
    ("clock_unsure", "clock"),
    ("door_not_permitted", "door_capability"),
    ("no_mac", "wake_mac"),
    ("no_url", "names"),
    ("right_missing", "rights"),
    ("unknown_host", "names"),
];

/// They count as warnings, because the exit code speaks of the installation as it is now.
pub(super) async fn problems(config: &Config, checks: &mut DoctorFindings) {
    let Some(mut problems) = listed(config).await else { return };
    if problems.is_empty() {
        return checks.by(told!("problems")).good(told!("problems/none"));
    }
    problems.retain(|problem| !checks.0.iter().any(|finding| reports(finding, problem)));
    let clock = LocalClock { now: crate::cli::now(), zone: jiff::tz::TimeZone::system() };
    let mut by = checks.by(told!("problems"));
    for problem in problems {
        let (since, sentence) = (clock.when(problem.since), clock.localised(&problem.sentence));
        if problem.accepted {
            by.good(told!("problems/accepted", sentence));
        } else {
            let remedy = clock.localised(&problem.remedy);
            by.warning(told!("problems/open", since, sentence, remedy));
        }
    }
}

/// Whether a check has already reported this problem.
fn reports(finding: &DoctorFinding, problem: &Problem) -> bool {
    let (found, listed) = (&finding.sentence, &problem.sentence);
    let is_same_fault = finding.state == FindingState::Fault
        && ALSO_CHECKED.contains(&(problem.code.as_str(), finding.code))
        && problem.host.as_ref().is_none_or(|host| found.contains(host.as_str()));
    is_same_fault || found.ends_with(listed) || listed.ends_with(found)
}

/// `None` if no service has run yet. Other checks report a service or journal that cannot be read.
async fn listed(config: &Config) -> Option<Vec<Problem>> {
    if let Ok(Some(status)) = query_service::<Status>(config, Query::Status).await {
        return Some(status.problems);
    }
    Some(remembered(&Journal::read_only(&connect::journal_path(config)).ok()?))
}
