//! Which hosts may be off together: every set for a few hosts, the smallest forbidden sets for
//! many.
//!
//! Ten hosts have 1023 sets, the most that is worth listing. With more hosts only the smallest
//! forbidden sets are listed, because every larger set that contains one is forbidden too.

use std::collections::BTreeSet;

use crate::HostName;

/// Up to this number of hosts, all sets are listed.
pub const MOST_LISTED: usize = 10;
/// The maximum number of forbidden sets listed.
pub const MOST_FORBIDDEN: usize = 100;
/// The maximum number of sets checked. Many hosts with equal votes have more forbidden sets than
/// are useful in a list.
const MOST_JUDGED: usize = 20_000;

type Set = BTreeSet<HostName>;

/// Every non-empty set of these hosts, smaller ones first; `None` if there are too many hosts.
pub fn every(hosts: &[HostName]) -> Option<Vec<Set>> {
    if hosts.len() > MOST_LISTED {
        return None;
    }

    let of = |mask: u32| -> Set {
        hosts
            .iter()
            .enumerate()
            .filter(|(at, _)| mask >> at & 1 == 1)
            .map(|(_, host)| host.clone())
            .collect()
    };
    let mut sets: Vec<Set> = (1..1u32 << hosts.len()).map(of).collect();
    sets.sort_by_key(|set| (set.len(), set.iter().cloned().collect::<Vec<_>>()));
    Some(sets)
}

/// The smallest sets that may not be off together, and whether the list is complete.
pub fn smallest_forbidden(
    hosts: &[HostName],
    may: &mut dyn FnMut(&Set) -> bool,
) -> (Vec<Set>, bool) {
    let mut forbidden: Vec<Set> = Vec::new();
    // Allowed sets of the current size, each with the index of its last host; larger sets are built
    // from them.
    let mut allowed: Vec<(usize, Set)> = vec![(0, Set::new())];
    let mut judged = 0;

    while !allowed.is_empty() {
        let mut larger = Vec::new();
        for (from, set) in &allowed {
            for (at, host) in hosts.iter().enumerate().skip(*from) {
                let mut set = set.clone();
                set.insert(host.clone());
                if forbidden.iter().any(|small| small.is_subset(&set)) {
                    continue;
                }

                judged += 1;
                if judged > MOST_JUDGED || forbidden.len() >= MOST_FORBIDDEN {
                    return (forbidden, false);
                }
                if may(&set) {
                    larger.push((at + 1, set));
                } else {
                    forbidden.push(set);
                }
            }
        }
        allowed = larger;
    }

    (forbidden, true)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hosts(count: usize) -> Vec<HostName> {
        (1..=count).map(|n| HostName::new(format!("h{n:02}"))).collect()
    }

    #[test]
    fn all_sets_are_listed_for_up_to_ten_hosts() {
        assert_eq!(every(&hosts(10)).unwrap().len(), 1023);
        assert_eq!(every(&hosts(3)).unwrap()[0].len(), 1);
        assert_eq!(every(&hosts(3)).unwrap()[6].len(), 3);
        assert!(every(&hosts(11)).is_none());
    }

    #[test]
    fn the_smallest_forbidden_sets_imply_the_larger_ones() {
        let five = hosts(5);
        let mut may = |set: &BTreeSet<HostName>| set.len() < 3;

        let (forbidden, all) = smallest_forbidden(&five, &mut may);
        assert!(all);
        assert_eq!(forbidden.len(), 10);
        for set in every(&five).unwrap() {
            let held = forbidden.iter().any(|small| small.is_subset(&set));
            assert_eq!(!held, may(&set), "{set:?}");
        }
    }

    #[test]
    fn the_search_over_many_equal_hosts_is_cut_off_and_says_so() {
        let (forbidden, all) = smallest_forbidden(&hosts(32), &mut |set| set.len() < 16);
        assert!(!all && forbidden.len() <= MOST_FORBIDDEN);

        let (forbidden, all) = smallest_forbidden(&hosts(32), &mut |set| set.len() < 2);
        assert!(!all && forbidden.len() == MOST_FORBIDDEN);

        let (forbidden, all) =
            smallest_forbidden(&hosts(32), &mut |set| !set.contains(&HostName::from("h01")));
        assert!(forbidden.len() <= 1, "{all}");
    }
}
