//! Guests that need each other: faults of `needs` and `serves`, and the settings of PVE that do not
//! fit them.

use spot_messages::list;
use spot_model::Observation;
use spot_model::Question;
use spot_planner::facts::input::graph::{Graph, are_needs_declared};
use spot_planner::plan::reports::checks::mismatched_needs;
use spot_planner::plan::{PlanContext, fault_of_needs, plan_without_journal};
use spot_policy::Policy;

use super::{CheckRecorder, DoctorContext, DoctorFindings, FindingState};

/// The number of guests whose configuration is read for this check.
const MOST_GUESTS_READ: usize = 1_000;

/// The configurations that show who has a disk on a guest's storage, and who starts at boot.
pub(super) fn questions(policy: &Policy, seen: &Observation) -> Vec<Question> {
    if !are_needs_declared(policy) {
        return Vec::new();
    }
    guest_configurations(seen)
}

/// The configurations of the guests on the hosts that are on.
pub(super) fn guest_configurations(seen: &Observation) -> Vec<Question> {
    seen.guests
        .iter()
        .filter(|(_, observed)| !observed.template && seen.is_member(&observed.host))
        .take(MOST_GUESTS_READ)
        .map(|(vmid, _)| Question::Guest(*vmid))
        .collect()
}

pub(super) fn needs(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let Some(policy) = doctor.policy else { return };
    let has_none = !are_needs_declared(policy)
        && Graph::of(policy, &doctor.seen, &doctor.ledger).has_no_needed_guest();
    if has_none || !doctor.seen.is_complete() {
        return;
    }

    let how = "the guests' configurations, against `needs` and `serves` of their rules";
    let findings_before = findings.0.len();
    plan_without_journal(policy, &doctor.seen, |ctx| {
        let mut results = findings.start("needs", how);
        report_faults(ctx, &mut results);
        for finding in mismatched_needs(ctx) {
            results.add_block(FindingState::Warning, finding);
        }
    });

    if findings.0.len() == findings_before {
        findings.start("needs", how).good(
            "PVE's start order and storages agree with `needs` and `serves` in the guest rules",
        );
    }
}

fn report_faults(ctx: &PlanContext<'_>, results: &mut CheckRecorder<'_>) {
    // PVE shows no names for the guests of a host that is off, so a needed name may only seem to be
    // missing.
    let all_are_named = ctx.guests().all(|guest| guest.name.is_some());
    let mut reported = Vec::new();
    for guest in ctx.guests() {
        let Some(fault) = fault_of_needs(ctx, guest) else { continue };
        let is_certain = all_are_named || ctx.graph.is_in_circle(guest.vmid);

        // The service may know from the history which guest a shared name means.
        let unknown = ctx.graph.unknown_needs().get(&guest.vmid);
        if let Some(need) = unknown.filter(|need| !need.candidates.is_empty()) {
            let name = &need.needed;
            let guests = list(&need.candidates);
            results.warning(
                format!("guest {} needs {name}, but guests {guests} have that name", guest.vmid),
                "write the VMID of the right guest in the policy instead of its name, or rename \
                 the others",
            );
            continue;
        }

        let state = if is_certain { FindingState::Fault } else { FindingState::Unknown };
        let finding = (fault.sentence.clone(), fault.remedy.to_string());
        if !reported.contains(&finding) {
            results.add(state, finding.clone());
            reported.push(finding);
        }
        results.covers(&fault);
    }
}
