//! Guests that need each other: faults of `needs` and `serves`, and the settings of PVE that do not
//! fit them.

use spot_messages::list;
use spot_model::Observation;
use spot_model::Question;
use spot_planner::plan::reports::checks::mismatched_needs;
use spot_planner::plan::{PlanContext, fault_of_needs, plan_without_journal};
use spot_planner::reasons::dependencies::are_declared;
use spot_policy::Policy;

use super::{CheckRecorder, DoctorContext, DoctorFindings, FindingState};

/// The number of guests whose configuration is read for this check.
const MOST_GUESTS_READ: usize = 1_000;

/// The configurations that show who has a disk on a guest's storage, and who starts at boot.
pub(super) fn questions(policy: &Policy, seen: &Observation) -> Vec<Question> {
    let readable = seen.guests.iter().filter(|(_, it)| !it.template && seen.is_member(&it.host));
    let most = if are_declared(policy) { MOST_GUESTS_READ } else { 0 };
    readable.take(most).map(|(vmid, _)| Question::Guest(*vmid)).collect()
}

pub(super) fn needs(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let policy = visit.policy.filter(|policy| are_declared(policy) && visit.seen.is_complete());
    let Some(policy) = policy else { return };
    let findings_before = checks.0.len();
    plan_without_journal(policy, &visit.seen, |ctx| {
        let mut by = checks.by(told!("needs"));
        report_faults(ctx, &mut by);
        for finding in mismatched_needs(ctx) {
            by.add_block(FindingState::Warning, finding);
        }
    });
    if checks.0.len() == findings_before {
        checks.by(told!("needs")).good(told!("needs/fit"));
    }
}

fn report_faults(ctx: &PlanContext<'_>, by: &mut CheckRecorder<'_>) {
    // The name that is missing may be that of a guest whose host is off.
    let all_are_named = ctx.guests().all(|guest| guest.name.is_some());
    let mut reported = Vec::new();
    for guest in ctx.guests() {
        let Some(fault) = fault_of_needs(ctx, guest) else { continue };
        let is_certain = all_are_named || ctx.dependencies.is_in_circle(guest.vmid);
        // The service may know from the history which guest a shared name means.
        let unknown = ctx.dependencies.unknown_needs().get(&guest.vmid);
        if let Some(need) = unknown.filter(|need| !need.candidates.is_empty()) {
            let (name, guests) = (&need.needed, list(&need.candidates));
            by.warning(told!("needs/ambiguous", guest = guest.vmid, name, guests));
            continue;
        }
        let state = if is_certain { FindingState::Fault } else { FindingState::Unknown };
        let finding = (fault.sentence.clone(), fault.remedy.to_string());
        if !reported.contains(&finding) {
            by.add(state, finding.clone());
            reported.push(finding);
        }
        by.covers(&fault);
    }
}
