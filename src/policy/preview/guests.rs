//! Describes changes in the rules for guests, which are compared by the guests they match.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use jiff::civil::Date;
use spot_messages::list;
use spot_model::{GuestKind, Vmid};

use super::described;
use super::schedules::exceptions;
use crate::keys::Section;
use crate::{GuestRule, Match, Otherwise};

pub(super) fn guests(
    before: &[GuestRule],
    after: &[GuestRule],
    today: Date,
    changes: &mut Vec<String>,
) {
    // Both calls need the lists before they are split.
    let (before, after) = (split_along(before, after), split_along(after, before));
    let labels = |rules: &[GuestRule]| -> Vec<String> {
        rules.iter().map(|rule| subject(&rule.matches)).collect()
    };
    let was = labels(&before);
    let is = labels(&after);
    let new_place = |label: &String| is.iter().position(|other| other == label);

    for (label, rule) in was.iter().zip(&before) {
        match new_place(label).and_then(|place| after.get(place)) {
            Some(now) if now == rule => {}
            Some(now) => {
                changes.push(format!("{label}: {}", changed_settings(rule, now)));
                if let Some((was, is)) = rule.run.first().zip(now.run.first()) {
                    changes.extend(exceptions(label, was, is, today));
                }
            }
            None if is_one_guest(&rule.matches) => {
                changes.push(format!("{label}: its rule is removed"));
            }
            None => changes.push(format!("{label}: their rule is removed")),
        }
    }

    for (label, rule) in is.iter().zip(&after).filter(|(label, _)| !was.contains(label)) {
        changes.push(format!("{label}: a new rule, {}", describe(rule)));
    }

    let kept = |labels: &[String], others: &[String]| -> Vec<String> {
        labels.iter().filter(|label| others.contains(label)).cloned().collect()
    };
    let places = || -> Vec<_> {
        was.iter()
            .zip(&before)
            .filter_map(|(label, rule)| Some((new_place(label)?, &rule.matches)))
            .collect()
    };
    if kept(&was, &is) != kept(&is, &was) && swaps_overlapping_rules(&places()) {
        changes.push(
            "the order of the guest rules changes; the first that matches applies".to_owned(),
        );
    }
}

fn is_one_guest(matches: &Match) -> bool {
    matches.vmids.as_ref().is_some_and(|vmids| vmids.len() == 1)
}

/// Like [`guests_matching`], but in the singular for one VMID.
fn subject(matches: &Match) -> String {
    let plural = if is_one_guest(matches) { "" } else { "s" };
    label_of(matches, plural)
}

/// Splits each list of VMIDs into the parts that share a rule in `others`. So a guest that joins or
/// leaves a list is compared alone. A VMID that an earlier rule takes is left out.
fn split_along(rules: &[GuestRule], others: &[GuestRule]) -> Vec<GuestRule> {
    let mut split = Vec::new();
    for (place, rule) in rules.iter().enumerate() {
        let Some(vmids) = &rule.matches.vmids else {
            split.push(rule.clone());
            continue;
        };

        let mut parts = BTreeMap::<Option<usize>, BTreeSet<Vmid>>::new();
        for &vmid in vmids {
            if first_listing(rules, vmid, &rule.matches) == Some(place) {
                parts.entry(first_listing(others, vmid, &rule.matches)).or_default().insert(vmid);
            }
        }

        for vmids in parts.into_values() {
            let mut part = rule.clone();
            part.matches.vmids = Some(vmids);
            split.push(part);
        }
    }

    split
}

/// The place of the first rule that lists `vmid`, and whose other properties are those of `like`.
fn first_listing(rules: &[GuestRule], vmid: Vmid, like: &Match) -> Option<usize> {
    let without_vmids = |matches: &Match| Match { vmids: None, ..matches.clone() };
    rules.iter().position(|rule| {
        rule.matches.vmids.as_ref().is_some_and(|vmids| vmids.contains(&vmid))
            && without_vmids(&rule.matches) == without_vmids(like)
    })
}

/// Whether two rules that can match the same guest change their order. `places` has the new place
/// of each rule, in the old order.
fn swaps_overlapping_rules(places: &[(usize, &Match)]) -> bool {
    let may_overlap = |one: &Match, other: &Match| match (&one.vmids, &other.vmids) {
        (Some(one), Some(other)) => !one.is_disjoint(other),
        _ => true,
    };
    places.iter().enumerate().any(|(index, &(place, one))| {
        let earlier = &places[..index];
        earlier.iter().any(|&(other_place, other)| other_place > place && may_overlap(one, other))
    })
}

/// `guests with tag gpu`
pub fn guests_matching(matches: &Match) -> String {
    label_of(matches, "s")
}

/// `ending` is that of the noun.
fn label_of(matches: &Match, ending: &str) -> String {
    let Match { any, vmids, tag, name, pool, kind } = matches;
    let has_no_other_key = *matches == Match { any: *any, ..Match::default() };
    if *any && has_no_other_key {
        return "all other guests".into();
    }

    let mut label = match kind {
        Some(GuestKind::Vm) => format!("VM{ending}"),
        Some(GuestKind::Ct) => format!("container{ending}"),
        None => format!("guest{ending}"),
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

/// Every key that a new rule has in its file. `otherwise` always applies, so it is named too, unless
/// the explanation of `pinned` says the same.
fn describe(rule: &GuestRule) -> String {
    let is_listed = |key: &str| {
        (key == "otherwise" && !pins_host(rule)) || (key != "match" && rule.written.has(key))
    };
    let settings: Vec<String> = rule
        .values()
        .into_iter()
        .filter(|(key, _)| is_listed(key))
        .map(|(key, value)| match key {
            "pinned" if rule.pinned => format!("pinned{}", explanation(key, rule)),
            _ => format!("{key} {value}{}", explanation(key, rule)),
        })
        .collect();
    settings.join(", ")
}

fn pins_host(rule: &GuestRule) -> bool {
    rule.pinned && rule.otherwise == Otherwise::KeepAwake
}

/// What a key does, where its name suggests something else.
fn explanation(key: &str, rule: &GuestRule) -> &'static str {
    match key {
        "pinned" if pins_host(rule) => {
            " (a guest is never moved, and its host stays on while it runs)"
        }
        "pinned" if rule.pinned => " (a guest is never moved)",
        "restart" if rule.restart => " (a container may be restarted to move it)",
        "restart" => " (a container is not restarted to move it)",
        "run" => " (no host is woken for these hours)",
        _ => "",
    }
}
