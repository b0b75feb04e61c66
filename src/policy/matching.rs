//! The rule of each guest, found without comparing every guest with every rule: there may be
//! thousands of both.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use spot_model::Vmid;

use super::{GuestRule, GuestTraits, Match};

/// A property that a guest must have for a rule to match.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Key<'a> {
    Vmid(Vmid),
    /// In lower case.
    Tag(Cow<'a, str>),
    Pool(&'a str),
    /// The part of the name pattern before its first `*`. Rules without any other property are
    /// filed under the empty name.
    Name(&'a str),
}

/// The rules of a policy, each filed under one of its properties.
pub struct Matcher<'a> {
    rules: &'a [GuestRule],
    filed: BTreeMap<Key<'a>, Vec<usize>>,
    /// The length of each [`Key::Name`].
    name_lengths: BTreeSet<usize>,
}

impl<'a> Matcher<'a> {
    pub(super) fn new(rules: &'a [GuestRule]) -> Matcher<'a> {
        let mut filed = BTreeMap::<Key<'_>, Vec<usize>>::new();
        let mut name_lengths = BTreeSet::new();
        for (number, rule) in rules.iter().enumerate() {
            for key in keys(&rule.matches) {
                if let Key::Name(name) = &key {
                    name_lengths.insert(name.len());
                }
                filed.entry(key).or_default().push(number);
            }
        }
        Matcher { rules, filed, name_lengths }
    }

    /// The first rule that matches a guest.
    pub fn rule(&self, guest: &GuestTraits<'_>) -> Option<&'a GuestRule> {
        let name = guest.name.unwrap_or_default();
        let names =
            self.name_lengths.iter().filter_map(|length| name.get(..*length)).map(Key::Name);
        let tags = guest.tags.iter().map(|tag| Key::Tag(tag.to_ascii_lowercase().into()));
        let others = guest.pool.map(Key::Pool).into_iter().chain([Key::Vmid(guest.vmid)]);

        let applies = |number: &usize| self.rules[*number].matches.applies(guest);
        let first = |key: Key<'_>| self.filed.get(&key)?.iter().copied().find(applies);
        names.chain(tags).chain(others).filter_map(first).min().map(|number| &self.rules[number])
    }
}

fn keys(matches: &Match) -> Vec<Key<'_>> {
    match matches {
        Match { vmids: Some(vmids), .. } => vmids.iter().copied().map(Key::Vmid).collect(),
        Match { tag: Some(tag), .. } => vec![Key::Tag(tag.to_ascii_lowercase().into())],
        Match { pool: Some(pool), .. } => vec![Key::Pool(pool)],
        Match { name, .. } => {
            let name = name.as_deref().unwrap_or_default();
            vec![Key::Name(name.split('*').next().unwrap_or_default())]
        }
    }
}

#[cfg(test)]
mod tests {
    use fastrand::Rng;
    use spot_model::GuestKind;

    use super::*;
    use crate::text::must_read;

    #[test]
    fn the_first_of_all_matching_rules_applies() {
        let mut rng = Rng::with_seed(1);
        let mut drawn = |all: &[&str]| all[rng.usize(..all.len())].to_owned();
        let names = ["'*'", "web", "'web*'", "'*b'", "'w*1'", "'wéb*'"];

        for _ in 0..300 {
            let mut text = "timezone: UTC\nhosts:\n  host1: { tier: low }\nguests:\n".to_owned();
            for _ in 0..5 {
                let property = match drawn(&["vmid", "tag", "pool", "name", "type", "two"]).as_str()
                {
                    "vmid" => format!("vmid: [{}]", drawn(&["100", "101", "100, 101"])),
                    "tag" => format!("tag: {}", drawn(&["a", "B", "c"])),
                    "pool" => format!("pool: {}", drawn(&["home", "lab"])),
                    "name" => format!("name: {}", drawn(&names)),
                    "type" => format!("type: {}", drawn(&["vm", "ct"])),
                    _ => format!("tag: a, name: {}", drawn(&names)),
                };
                text += &format!("  - {{ match: {{ {property} }}, prefer: [host1] }}\n");
            }
            let policy = must_read(&text);
            let matcher = policy.matcher();

            for _ in 0..10 {
                let tags: BTreeSet<String> = [drawn(&["A", "b", "x"]), drawn(&["c", "y"])].into();
                let name = drawn(&["web", "web1", "wéb", "db", ""]);
                let pool = drawn(&["home", "x"]);
                let guest = GuestTraits {
                    vmid: Vmid(drawn(&["100", "101", "102"]).parse().expect("a number")),
                    kind: if drawn(&["vm", "ct"]) == "vm" { GuestKind::Vm } else { GuestKind::Ct },
                    name: Some(name.as_str()).filter(|name| !name.is_empty()),
                    tags: &tags,
                    pool: Some(pool.as_str()).filter(|pool| *pool != "x"),
                };

                let first =
                    policy.guest_rules().iter().position(|rule| rule.matches.applies(&guest));
                let found = matcher.rule(&guest).map(|rule| policy.rule_number(rule));
                assert_eq!(found, first, "{guest:?}\n{text}");
            }
        }
    }
}
