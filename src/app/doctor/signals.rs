//! Signals of `spot.yaml`, each read once, and signals that only a policy names.

use spot_io::signals::{self, SignalSource};
use spot_model::{Period, Signal, SignalReading};
use spot_planner::ledger::Ledger;
use spot_planner::reasons::signal::of_stopped_guests;
use spot_policy::{Condition, Policy};

use super::{CheckRecorder, DoctorContext, DoctorFindings, FindingState};
use crate::check::signals::{mismatch, missing_price_list};
use crate::terminal::output::Console;

pub(super) async fn signals(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let not_provided =
        doctor.policy.map(|policy| of_stopped_guests(policy, &doctor.seen, &Ledger::default()));
    for (name, source) in &doctor.config.signals {
        let mut results =
            findings.start("signal", format!("reading signal `{name}` of spot.yaml once"));
        if not_provided.as_ref().is_some_and(|names| names.contains(name)) {
            results.good(format!("{name} is not read now, because no guest that provides it runs"));
            continue;
        }
        read_once(doctor, name, source, &mut results).await;
    }

    for condition in all_conditions(doctor.policy) {
        let mut results =
            findings.start("signal", format!("`{condition}` of the policies, and spot.yaml"));
        if let Some(finding) = mismatch(condition, &doctor.config.signals) {
            results.add(FindingState::Fault, finding);
        }
    }

    for rule in doctor.policy.into_iter().flat_map(Policy::rules) {
        if let Some(finding) = missing_price_list(rule, &doctor.config.signals) {
            findings
                .start("signal", "`cheapest` of the policies, and spot.yaml")
                .add(FindingState::Fault, finding);
        }
    }
}

/// Reads a signal, and compares its value with the conditions that name it.
async fn read_once(
    doctor: &DoctorContext<'_>,
    name: &str,
    source: &SignalSource,
    results: &mut CheckRecorder<'_>,
) {
    let now = doctor.seen.at.civil;
    let mut signal = Signal::default();
    signal.take(SignalReading { at: now, value: signals::logged_read(name, source, now).await });
    if let Some((why, _)) = &signal.fault {
        results.fault(
            format!("signal {name} cannot be read: {why}"),
            format!("correct `{name}` under `signals:` in spot.yaml, or start its source"),
        );
        return;
    }

    let list = summary(&signal.list).map(|list| Console::stdout(now).localised(&list));
    let Some((value, _)) = &signal.last else {
        results.good(format!("signal {name} has no value yet; {}", list.unwrap_or_default()));
        return;
    };

    // A condition that can never hold is left out here, because it is reported below.
    let incomparable = all_conditions(doctor.policy).find(|condition| {
        condition.signal == name
            && condition.holds(value).is_none()
            && mismatch(condition, &doctor.config.signals).is_none()
    });
    match (incomparable, list) {
        (Some(condition), _) => results.fault(
            format!("signal {name} is {value}, which cannot be compared by `{condition}`"),
            format!("correct the policy, or `{name}` under `signals:` in spot.yaml"),
        ),
        (None, Some(list)) => results.good(format!("signal {name} is {value}; {list}")),
        (None, None) => results.good(format!("signal {name} is {value}")),
    }
}

fn all_conditions(policy: Option<&Policy>) -> impl Iterator<Item = &Condition> {
    policy.into_iter().flat_map(|policy| policy.conditions().chain(policy.guest_conditions()))
}

/// Describes a signal's list in enough detail for the owner to notice a wrong field, factor or
/// time.
fn summary(list: &[Period]) -> Option<String> {
    let by_value = |left: &&Period, right: &&Period| left.value.total_cmp(&right.value);
    let lowest = list.iter().min_by(by_value)?;
    let highest = list.iter().max_by(by_value)?;
    let count = list.len();
    let until = list.last()?.until;

    let lowest = format!("{} from {}", lowest.value, lowest.from);
    let highest = format!("{} from {}", highest.value, highest.from);
    Some(format!(
        "its list has {count} values until {until}. The lowest is {lowest}, the highest {highest}"
    ))
}
