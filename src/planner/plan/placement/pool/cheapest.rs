//! The cheapest set of hosts that is enough.

/// Up to this many hosts, every set is tried.
const MAX_HOSTS_FOR_FULL_SEARCH: usize = 6;

/// For each host, whether it is in the cheapest set that is `enough`. `costs` are in ascending
/// order, and of equal sets the one with earlier hosts wins. All hosts together count as enough.
pub fn cheapest(costs: &[u64], enough: impl Fn(&[bool]) -> bool) -> Vec<bool> {
    let hosts = costs.len();
    if hosts <= MAX_HOSTS_FOR_FULL_SEARCH {
        let from_bits =
            |bits: u32| (0..hosts).map(|host| bits >> host & 1 == 1).collect::<Vec<_>>();
        // The set of all hosts is left out, because it need not be tried.
        let mut sets: Vec<Vec<bool>> = (0..(1 << hosts) - 1).map(from_bits).collect();
        sets.sort_by_key(|set| cost(costs, set));
        return sets.into_iter().find(|set| enough(set)).unwrap_or_else(|| vec![true; hosts]);
    }

    // Add the cheapest hosts until the set is enough, then remove those that turn out not to be
    // needed.
    let mut set = vec![false; hosts];
    let mut chosen = 0;
    while chosen < hosts && !enough(&set) {
        set[chosen] = true;
        chosen += 1;
    }

    for host in (0..chosen.saturating_sub(1)).rev() {
        set[host] = false;
        if !enough(&set) {
            set[host] = true;
        }
    }
    set
}

pub fn cost(costs: &[u64], set: &[bool]) -> u64 {
    costs.iter().zip(set).filter(|(_, chosen)| **chosen).map(|(cost, _)| cost).sum()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The hosts chosen, by their places, if together they must hold `needed`.
    fn chosen(hosts: &[(u64, u64)], needed: u64) -> Vec<usize> {
        let (costs, sizes): (Vec<u64>, Vec<u64>) = hosts.iter().copied().unzip();
        let set = cheapest(&costs, |set| cost(&sizes, set) >= needed);
        (0..hosts.len()).filter(|host| set[*host]).collect()
    }

    #[test]
    fn the_cheapest_set_is_taken() {
        let hosts = [(40, 16), (40, 16), (70, 64)];
        assert_eq!(chosen(&hosts, 0), [0_usize; 0]);
        assert_eq!(chosen(&hosts, 16), [0], "the first of two equal ones");
        assert_eq!(chosen(&hosts, 20), [2], "one large host costs less than two small ones");
        assert_eq!(chosen(&hosts, 90), [0, 1, 2]);
    }

    #[test]
    fn among_many_hosts_none_is_taken_in_vain() {
        let mut hosts = vec![(10, 1); 8];
        hosts.extend([(50, 64), (90, 64)]);
        assert_eq!(chosen(&hosts, 3), [0, 1, 2]);
        assert_eq!(chosen(&hosts, 65), [0, 8]);
    }
}
