//! Signals of `spot.yaml`, each read once, and signals that only a policy names.

use spot_io::signals;
use spot_messages::phrase;
use spot_model::{Period, Signal, SignalReading};
use spot_planner::reasons::signal::of_stopped_guests;
use spot_policy::{Condition, Policy};

use super::{DoctorContext, DoctorFindings, FindingState};
use crate::check::signals::{doubt, no_list};
use crate::terminal::output::Console;

pub(super) async fn signals(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let now = visit.seen.at.civil;
    let not_provided = visit.policy.map(|policy| of_stopped_guests(policy, &visit.seen));
    for (name, source) in &visit.config.signals {
        let mut by = checks.by(told!("signal", signal = name));
        if not_provided.as_ref().is_some_and(|names| names.contains(name)) {
            by.good(told!("signal/guest_off", signal = name));
            continue;
        }
        let mut signal = Signal::default();
        signal.take(SignalReading { at: now, value: signals::read(source, now).await });
        if let Some((why, _)) = &signal.fault {
            by.fault(told!("signal/unread", why, signal = name));
            continue;
        }
        let list = summary(&signal.list).map(|list| Console::stdout(now).localised(&list));
        let Some((value, _)) = &signal.last else {
            by.good(told!("signal/later", list = list.unwrap_or_default(), signal = name));
            continue;
        };
        let mut conditions = all_conditions(visit.policy);
        // A condition that can never hold is left out here, because it is reported below.
        let odd = |one: &&Condition| {
            one.signal == *name
                && one.holds(value).is_none()
                && doubt(one, &visit.config.signals).is_none()
        };
        match (conditions.find(odd), list) {
            (Some(condition), _) => by.fault(told!("signal/odd", value, condition, signal = name)),
            (None, Some(list)) => by.good(told!("signal/listed", value, list, signal = name)),
            (None, None) => by.good(told!("signal/read", value, signal = name)),
        }
    }
    for condition in all_conditions(visit.policy) {
        let mut by = checks.by(told!("signal/condition", condition));
        if let Some(doubt) = doubt(condition, &visit.config.signals) {
            by.add(FindingState::Fault, doubt);
        }
    }
    for rule in visit.policy.into_iter().flat_map(Policy::rules) {
        if let Some(doubt) = no_list(rule, &visit.config.signals) {
            checks
                .by(told!("signal/condition", condition = "cheapest"))
                .add(FindingState::Fault, doubt);
        }
    }
}

fn all_conditions(policy: Option<&Policy>) -> impl Iterator<Item = &Condition> {
    policy.into_iter().flat_map(|policy| policy.conditions().chain(policy.guest_conditions()))
}

/// Enough of a list to see a wrong field, factor or time.
fn summary(list: &[Period]) -> Option<String> {
    let by_value = |one: &&Period, other: &&Period| one.value.total_cmp(&other.value);
    let (lowest, highest) = (list.iter().min_by(by_value)?, list.iter().max_by(by_value)?);
    Some(phrase!(
        DOCTOR,
        "signal/list",
        count = list.len(),
        until = list.last()?.until,
        lowest = lowest.value,
        lowest_from = lowest.from,
        highest = highest.value,
        highest_from = highest.from
    ))
}
