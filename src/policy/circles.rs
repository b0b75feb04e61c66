//! Finds guests that need each other by the rules alone. A circle through tags, pools or storages
//! shows only in the cluster, and is a block there.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::guests::{GuestRule, Match};
use super::needs::NeededGuest;

/// Real homes have a few needed guests. Beyond this number only the service looks for circles.
const MOST_GUESTS_CHECKED: usize = 200;

/// The first circle, which ends with the guest that it begins with, and that guest's rule.
pub(super) fn first_circle<'a>(rules: &[&'a GuestRule]) -> Option<(usize, Vec<&'a NeededGuest>)> {
    let named: BTreeSet<&NeededGuest> = rules.iter().flat_map(|rule| &rule.needs).collect();
    let named = named.into_iter().take(MOST_GUESTS_CHECKED);
    let rule_numbers: BTreeMap<&NeededGuest, usize> = named
        .filter_map(|guest| {
            Some((guest, rules.iter().position(|rule| is_rule_of(&rule.matches, guest))?))
        })
        .collect();
    rule_numbers.iter().find_map(|(first, number)| {
        let mut visited = BTreeSet::new();
        let mut paths = VecDeque::from([vec![*first]]);
        while let Some(path) = paths.pop_front() {
            let last = *path.last()?;
            let Some(rule) = rule_numbers.get(last).map(|number| rules[*number]) else { continue };
            // A rule for several guests may name one of them, which does not need itself.
            for next in rule.needs.iter().filter(|next| *next != last || is_for_one(&rule.matches))
            {
                let longer = [path.as_slice(), &[next]].concat();
                if next == *first {
                    return Some((*number, longer));
                } else if visited.insert(next) {
                    paths.push_back(longer);
                }
            }
        }
        None
    })
}

/// Whether a rule names this guest, and asks nothing else of it.
fn is_rule_of(matches: &Match, guest: &NeededGuest) -> bool {
    let no_other_property =
        matches.tag.is_none() && matches.pool.is_none() && matches.kind.is_none();
    no_other_property
        && match (guest, &matches.vmids, &matches.name) {
            (NeededGuest::Number(vmid), Some(vmids), None) => vmids.contains(vmid),
            (NeededGuest::Name(name), None, Some(own)) => own == name,
            (_, _, _) => false,
        }
}

fn is_for_one(matches: &Match) -> bool {
    matches.vmids.as_ref().is_none_or(|vmids| vmids.len() == 1)
}
