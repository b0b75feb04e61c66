//! Finds guests that need each other by the rules alone. A circle through tags, pools or storages
//! shows only in the cluster, where the planner reports it.

use std::collections::{BTreeMap, BTreeSet};

use super::guests::{GuestRule, Match};
use super::needs::NeededGuest;

/// The first circle, which ends with the guest that it begins with, and that guest's rule.
pub(super) fn first_circle<'a>(rules: &[&'a GuestRule]) -> Option<(usize, Vec<&'a NeededGuest>)> {
    let mut rule_numbers: BTreeMap<NeededGuest, usize> = BTreeMap::new();
    for (number, rule) in rules.iter().enumerate() {
        for guest in named_guests(&rule.matches) {
            rule_numbers.entry(guest).or_insert(number);
        }
    }

    let needed: BTreeSet<&NeededGuest> = rules.iter().flat_map(|rule| &rule.needs).collect();
    // A depth-first search. Each level of `untried` has the guests that may follow at that depth.
    let mut untried = vec![needed.into_iter().collect::<Vec<_>>().into_iter()];
    let mut path: Vec<&NeededGuest> = Vec::new();
    let mut depths: BTreeMap<&NeededGuest, usize> = BTreeMap::new();
    loop {
        let Some(guest) = untried.last_mut()?.next() else {
            untried.pop();
            path.pop();
            continue;
        };

        let Some(&number) = rule_numbers.get(guest) else { continue };
        match depths.get(guest) {
            Some(&depth) if path.get(depth) == Some(&guest) => {
                return Some((number, [&path[depth..], &[guest]].concat()));
            }
            Some(_) => {}
            None => {
                depths.insert(guest, path.len());
                path.push(guest);
                untried.push(needs_of(guest, rules[number]).into_iter());
            }
        }
    }
}

/// The guests that `guest` needs by its rule. If a rule for several guests names one of them under
/// `needs`, that guest is not taken to need itself.
fn needs_of<'a>(guest: &NeededGuest, rule: &'a GuestRule) -> Vec<&'a NeededGuest> {
    rule.needs.iter().filter(|needed| *needed != guest || is_for_one(&rule.matches)).collect()
}

/// The guests that a rule names, if it asks nothing else of them.
fn named_guests(matches: &Match) -> Vec<NeededGuest> {
    if matches.tag.is_some() || matches.pool.is_some() || matches.kind.is_some() {
        return Vec::new();
    }
    match (&matches.vmids, &matches.name) {
        (Some(vmids), None) => vmids.iter().copied().map(NeededGuest::Number).collect(),
        (None, Some(name)) => vec![NeededGuest::Name(name.clone())],
        (Some(_), Some(_)) | (None, None) => Vec::new(),
    }
}

/// `a needs b needs a`. The middle of a long circle is left out.
pub(super) fn describe(circle: &[&NeededGuest]) -> String {
    const NAMED_AT_EACH_END: usize = 3;
    let mut names: Vec<_> = circle.iter().map(ToString::to_string).collect();
    if names.len() > 2 * NAMED_AT_EACH_END + 1 {
        names.splice(NAMED_AT_EACH_END..names.len() - NAMED_AT_EACH_END, ["…".to_owned()]);
    }
    names.join(" needs ")
}

fn is_for_one(matches: &Match) -> bool {
    matches.vmids.as_ref().is_none_or(|vmids| vmids.len() == 1)
}

#[cfg(test)]
mod tests {
    use spot_model::Vmid;

    use super::*;
    use crate::text::must_read;

    #[test]
    fn a_long_chain_is_accepted_until_it_is_closed_to_a_circle() {
        let mut text = "hosts: { a: { tier: low } }\nguests:\n".to_owned();
        for vmid in 100..357 {
            text += &format!("  - {{ match: {{ vmid: [{vmid}] }}, needs: [{}] }}\n", vmid + 1);
        }
        let mut rules = must_read(&text).guest_rules().to_vec();
        rules[256].needs = vec![NeededGuest::Number(Vmid(100))];

        let (rule, circle) = first_circle(&rules.iter().collect::<Vec<_>>()).unwrap();
        assert_eq!((rule, circle.len()), (0, 258));
        let shown = "100 needs 101 needs 102 needs … needs 355 needs 356 needs 100";
        assert_eq!(describe(&circle), shown);
    }
}
