//! Which of the tracked problems the status lists, and which of them are faults for a monitor.

use std::cmp::Reverse;

use spot_messages::StateCode;
use spot_messages::problems::{Flag, Proof};
use spot_planner::ledger::Wants;
use spot_planner::status::{Phase, Problem, Severity, Status};

use super::faults::is_fault;
use super::proof::host_of;
use super::tracked::{Tracked, Wait};

pub(super) fn write_into<'t>(status: &mut Status, all: impl Iterator<Item = &'t mut Tracked>) {
    let mut listed = Vec::new();
    let mut solved = Vec::new();
    for tracked in all {
        tracked.problem.fault = if tracked.is_found() {
            is_fault(&tracked.problem, status)
        } else {
            tracked.problem.fault && awaits_retry(tracked, status)
        };

        let problem = &tracked.problem;
        match tracked.phase() {
            Phase::Pending | Phase::Open => listed.extend(as_listed(tracked)),
            Phase::Solved if problem.raised.is_some() => solved.push(problem.clone()),
            Phase::Solved | Phase::Dropped => {}
        }
    }

    status.problems = by_severity(listed);
    status.solved = solved;
}

/// A fault lasts while its host is woken or powered off again, and while a host that has failed to
/// wake is still wanted. Otherwise a monitor would report a recovery at each attempt or pause.
fn awaits_retry(tracked: &Tracked, status: &Status) -> bool {
    host_of(&tracked.problem, status).is_some_and(|host| {
        let is_missed = host.state == StateCode::Off && host.desired == Some(Wants::On);
        host.is_in_transition() || (tracked.proof == Proof::HostReady && is_missed)
    })
}

fn as_listed(tracked: &Tracked) -> Option<Problem> {
    let problem = &tracked.problem;
    if tracked.is_reported() || problem.code.has(Flag::ListedAtOnce) {
        return Some(problem.clone());
    }

    // A host that still has its time to boot needs nobody's attention.
    let is_booting = matches!(tracked.delay.wait, Some(Wait::ForBootAfterCut { .. }));
    let severity = if is_booting { Severity::Remark } else { problem.severity };
    problem.fault.then(|| Problem { severity, ..problem.clone() })
}

pub(super) fn by_severity(mut problems: Vec<Problem>) -> Vec<Problem> {
    problems.sort_by_key(|problem| (problem.accepted, Reverse(problem.severity)));
    problems
}
