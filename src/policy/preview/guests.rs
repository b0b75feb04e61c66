//! Describes changes in the rules for guests, which are compared by the guests they match.

use std::fmt::Write;

use spot_messages::list;
use spot_model::GuestKind;

use super::described;
use crate::describe::Describe;
use crate::keys::Section;
use crate::{GuestRule, Match};

pub(super) fn guests(before: &[GuestRule], after: &[GuestRule], changes: &mut Vec<String>) {
    let labels = |rules: &[GuestRule]| -> Vec<String> {
        rules.iter().map(|rule| guests_matching(&rule.matches)).collect()
    };
    let was = labels(before);
    let is = labels(after);
    for (label, rule) in was.iter().zip(before) {
        match is.iter().position(|other| other == label).and_then(|place| after.get(place)) {
            Some(now) if now == rule => {}
            Some(now) => {
                changes.push(format!("{label}: {}", changed_settings(rule, now)));
            }
            None => changes.push(format!("{label}: their rule is removed")),
        }
    }
    for (label, rule) in is.iter().zip(after).filter(|(label, _)| !was.contains(label)) {
        changes.push(format!("{label}: a new rule, {}", describe(rule)));
    }
    let kept = |labels: &[String], others: &[String]| -> Vec<String> {
        labels.iter().filter(|label| others.contains(label)).cloned().collect()
    };
    if kept(&was, &is) != kept(&is, &was) {
        changes.push(
            "the order of the guest rules changes; the first that matches applies".to_owned(),
        );
    }
}

/// `guests with tag gpu`
pub fn guests_matching(matches: &Match) -> String {
    let Match { any, vmids, tag, name, pool, kind } = matches;
    let has_no_other_key = *matches == Match { any: *any, ..Match::default() };
    if *any && has_no_other_key {
        return "all other guests".into();
    }
    let mut label = match kind {
        Some(GuestKind::Vm) => "VMs".to_owned(),
        Some(GuestKind::Ct) => "containers".to_owned(),
        None => "guests".to_owned(),
    };
    if let Some(vmids) = vmids {
        let _ = write!(label, " {}", list(vmids));
    }
    for (what, value) in [("with tag", tag), ("named", name), ("of pool", pool)] {
        if let Some(value) = value {
            let _ = write!(label, " {what} {value}");
        }
    }
    label
}

/// The settings of a rule that have changed.
fn changed_settings(before: &GuestRule, after: &GuestRule) -> String {
    described("guest", "", before.changes(after)).collect::<Vec<_>>().join(", ")
}

fn describe(rule: &GuestRule) -> String {
    let otherwise = rule.otherwise.describe();
    match rule.prefer.as_slice() {
        [] => format!("otherwise {otherwise}"),
        _ => format!("prefer {}, otherwise {otherwise}", rule.prefer.describe()),
    }
}
