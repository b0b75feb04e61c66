//! Warns if hosts can never be off together as planned, because the others would lose the quorum.
//!
//! Such a policy is valid, and the gate simply keeps one of the hosts on. But the owner expects
//! them to be off, and would look for the cause elsewhere. Only configured votes are known here, so
//! this is a warning in advance, never a permission: the gate checks every power-off.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use spot_messages::list;
use spot_model::{HostName, Tier};

use super::calendar::Opening;
use super::{HostSettings, Policy, outlook};

/// Votes in corosync.conf by host, and those of a QDevice that stays available.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Votes {
    pub hosts: BTreeMap<HostName, u32>,
    pub device: u32,
    /// The HA manager has guests, so a loss of the quorum resets hosts.
    pub has_ha: bool,
}

impl Votes {
    pub fn all(&self) -> u32 {
        self.hosts.values().fold(self.device, |sum, votes| sum.saturating_add(*votes))
    }

    /// The majority, and the spare votes.
    pub fn needed(&self, policy: &Policy) -> u32 {
        (self.all() / 2 + 1).saturating_add(self.spare(policy))
    }

    /// `quorum.spare`, or its default.
    pub fn spare(&self, policy: &Policy) -> u32 {
        policy.quorum().spare.unwrap_or_else(|| self.default_spare())
    }

    /// With HA, the spare votes with which the cluster outlasts the reboot of any host while others
    /// sleep. There are none if such a reboot costs the quorum even with all hosts on.
    pub fn default_spare(&self) -> u32 {
        let largest = self.hosts.values().copied().max().unwrap_or(0);
        let above_majority = self.all().saturating_sub(self.all() / 2 + 1);
        if self.has_ha && largest <= above_majority { largest } else { 0 }
    }
}

/// Hosts that should be off together by policy, but cannot be because of the votes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NeverOff {
    pub hosts: Vec<HostName>,
    /// The votes that would remain without them.
    pub remaining: u32,
    /// The majority plus the spare votes.
    pub needed: u32,
    /// The spare votes are those that HA gets by default.
    pub spares_for_ha: bool,
}

impl NeverOff {
    /// `with these votes host2 and host3 can never be off together: 1 vote would remain and 2 are
    /// needed`
    pub fn sentence(&self) -> String {
        let names: Vec<&str> = self.hosts.iter().map(HostName::as_str).collect();
        let can = match names.as_slice() {
            [only] => format!("{only} can never be off"),
            [] => "no host can ever be off".to_owned(),
            several => format!("{} can never be off together", list(several)),
        };
        let NeverOff { remaining, needed, .. } = self;
        let stay = if *remaining == 1 {
            "1 vote would remain"
        } else {
            &format!("{remaining} votes would remain")
        };
        let why = if self.spares_for_ha {
            ", because spot keeps a spare vote for HA (`quorum.spare`)"
        } else {
            ""
        };
        format!("with these votes {can}: {stay} and {needed} are needed{why}")
    }
}

/// The maximum number of openings examined over all windows: in 400 days, more than two hundred a
/// day.
const OPENINGS_AT_MOST: usize = 100_000;
/// For larger sets only the whole group that is off at the same time is reported, because more
/// combinations would not help.
const LARGEST_SET: usize = 3;
const REPORTED_AT_MOST: usize = 20;

/// The smallest sets of hosts that should be off together at some time in the 400 days from `now`,
/// but whose votes are needed.
pub fn never_off(policy: &Policy, votes: &Votes, now: Timestamp) -> Vec<NeverOff> {
    let all = votes.all();
    let needed = votes.needed(policy);
    let votes_without = |hosts: &BTreeSet<&HostName>| {
        let gone = hosts.iter().filter_map(|host| votes.hosts.get(*host)).sum::<u32>();
        all.saturating_sub(gone)
    };

    let mut found: Vec<BTreeSet<&HostName>> = Vec::new();
    for asleep in off_together(policy, now) {
        let mut has_small_set = false;
        for size in 1..=LARGEST_SET.min(asleep.len()) {
            for set in sets(&asleep, size) {
                if votes_without(&set) < needed {
                    has_small_set = true;
                    if !found.iter().any(|smaller| smaller.is_subset(&set)) {
                        found.push(set);
                    }
                }
            }
        }

        if !has_small_set && votes_without(&asleep) < needed && !found.contains(&asleep) {
            found.push(asleep);
        }
    }

    found
        .sort_by_key(|set| (set.len(), set.iter().map(|host| (*host).clone()).collect::<Vec<_>>()));
    let describe = |set: BTreeSet<&HostName>| NeverOff {
        remaining: votes_without(&set),
        needed,
        spares_for_ha: policy.quorum().spare.is_none() && votes.default_spare() > 0,
        hosts: set.into_iter().cloned().collect(),
    };
    found.into_iter().take(REPORTED_AT_MOST).map(describe).collect()
}

/// Every set of hosts without an open window at some time in the 400 days from `now`; the largest
/// first.
///
/// Fixed voters and hosts without an address for waking are never powered off, so they are in none
/// of the sets.
pub fn off_together(policy: &Policy, now: Timestamp) -> Vec<BTreeSet<&HostName>> {
    let may_sleep = |host: &HostSettings| host.tier != Tier::Low && host.can_wake();
    // The number of open windows for each host.
    let mut open: BTreeMap<&HostName, u32> = policy
        .hosts()
        .iter()
        .filter(|(name, host)| may_sleep(host) && !policy.quorum().voters.contains(name))
        .map(|(name, _)| (name, 0))
        .collect();

    let mut found: BTreeSet<BTreeSet<&HostName>> = BTreeSet::new();
    let mut edges = edges(policy, now).into_iter().peekable();
    let mut at = now;
    loop {
        // Edges at the same instant are processed together, so that no host appears to be off for
        // zero time.
        while let Some(edge) = edges.next_if(|edge| edge.at <= at) {
            for host in edge.hosts {
                if let Some(count) = open.get_mut(host) {
                    *count = if edge.opens { *count + 1 } else { count.saturating_sub(1) };
                }
            }
        }

        found.insert(open.iter().filter(|(_, open)| **open == 0).map(|(host, _)| *host).collect());
        let Some(next) = edges.peek() else { break };
        at = next.at;
    }

    let mut found: Vec<BTreeSet<&HostName>> = found.into_iter().collect();
    found.sort_by_key(|set| std::cmp::Reverse(set.len()));
    found
}

/// The start or end of a window, with its hosts.
struct Edge<'p> {
    at: Timestamp,
    opens: bool,
    hosts: &'p [HostName],
}

/// Every edge of every window in the 400 days from `now`, in order.
fn edges(policy: &Policy, now: Timestamp) -> Vec<Edge<'_>> {
    let mut edges = Vec::new();
    let mut end = outlook::end(now);
    let windows: Vec<_> = policy
        .rules()
        .iter()
        // It is unknown when a signal will require its hosts.
        .filter(|rule| rule.when.is_none())
        .flat_map(|rule| rule.run.iter().map(|window| (window, rule.hosts.as_slice())))
        .collect();

    let most_per_window = OPENINGS_AT_MOST / windows.len().max(1);
    for (window, hosts) in windows {
        let mut opening = window.open_at(now).or_else(|| window.next_after(now));
        let mut seen = 0;
        while let Some(Opening { opens, closes }) = opening.filter(|opening| opening.opens < end) {
            if seen == most_per_window {
                // Further openings of this window are unknown, so the search ends here.
                end = opens;
                break;
            }
            seen += 1;
            edges.push(Edge { at: opens, opens: true, hosts });
            edges.extend(closes.map(|at| Edge { at, opens: false, hosts }));
            opening = window.next_after(opens);
        }
    }

    edges.retain(|edge| edge.at < end);
    edges.sort_by_key(|edge| edge.at);
    edges
}

/// Every subset of `size` hosts.
fn sets<'h>(hosts: &BTreeSet<&'h HostName>, size: usize) -> Vec<BTreeSet<&'h HostName>> {
    let mut sets: Vec<BTreeSet<&HostName>> = vec![BTreeSet::new()];
    for _ in 0..size {
        let mut larger = Vec::new();
        for set in &sets {
            let last = set.last().copied();
            let after = hosts.iter().filter(|host| last.is_none_or(|last| **host > last));
            larger.extend(after.map(|host| set.iter().copied().chain([*host]).collect()));
        }
        sets = larger;
    }
    sets
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::must_read;

    fn describe(policy: &str, votes: &[(&str, u32)], device: u32) -> String {
        let hosts = votes.iter().map(|(host, votes)| (HostName::from(*host), *votes)).collect();
        let now = "2026-11-28T12:00:00Z".parse().unwrap();
        let found = never_off(&must_read(policy), &Votes { hosts, device, has_ha: false }, now);
        found.iter().map(NeverOff::sentence).collect::<Vec<_>>().join("\n")
    }

    const HOSTS: &str = r#"timezone: Europe/Berlin
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02" }
  host3: { tier: high, mac: "a8:a1:59:00:00:03" }
"#;

    #[test]
    fn in_the_reference_home_both_hosts_may_be_off() {
        assert_eq!(describe(HOSTS, &[("host1", 3), ("host2", 1), ("host3", 1)], 0), "");
        let spare = format!("{HOSTS}quorum: {{ spare: 1 }}\n");
        assert_eq!(
            describe(&spare, &[("host1", 3), ("host2", 1), ("host3", 1)], 0),
            "with these votes host2 and host3 can never be off together: 3 votes would remain and 4 are needed"
        );
    }

    #[test]
    fn with_three_equal_votes_one_host_may_be_off() {
        assert_eq!(
            describe(HOSTS, &[("host1", 1), ("host2", 1), ("host3", 1)], 0),
            "with these votes host2 and host3 can never be off together: 1 vote would remain and 2 are needed"
        );
    }

    #[test]
    fn hosts_that_are_never_off_together_cause_no_warning() {
        let shifts = r#"policies:
  - { name: day, hosts: [host2], run: [{ from: 0 6 * * *, to: 0 20 * * * }] }
  - { name: night, hosts: [host3], run: [{ from: 0 18 * * *, to: 0 8 * * * }] }
"#;
        let votes = [("host1", 1), ("host2", 1), ("host3", 1)];
        assert_eq!(describe(&format!("{HOSTS}{shifts}"), &votes, 0), "");
        let gap = shifts.replace("0 18", "0 21");
        assert!(describe(&format!("{HOSTS}{gap}"), &votes, 0).contains("host2 and host3"));
    }

    #[test]
    fn hosts_off_together_are_searched_over_400_days_from_now() {
        // Both hosts are on at all times except the night of one exception, more than sixty
        // openings away. Once it has passed, the warning disappears.
        let home = |date: &str| {
            format!(
                "{HOSTS}policies:\n  - {{ name: a, hosts: [host2, host3], except: [{date}], \
                 run: [{{ from: 0 0 * * *, to: 0 12 * * * }}, {{ from: 0 12 * * *, to: 0 1 * * * }}] }}\n"
            )
        };
        let votes = [("host1", 1), ("host2", 1), ("host3", 1)];
        assert!(describe(&home("2027-12-20"), &votes, 0).contains("host2 and host3"));
        assert_eq!(describe(&home("2026-11-20"), &votes, 0), "");
        assert_eq!(describe(&home("2028-02-20"), &votes, 0), "");
    }

    #[test]
    fn a_fixed_voter_is_not_expected_to_be_off() {
        let fixed = format!("{HOSTS}quorum: {{ voters: [host2] }}\n");
        assert_eq!(describe(&fixed, &[("host1", 1), ("host2", 1), ("host3", 1)], 0), "");
    }

    #[test]
    fn a_host_that_cannot_be_woken_stays_on() {
        let bare = HOSTS.replace(", mac: \"a8:a1:59:00:00:03\"", "");
        assert_eq!(describe(&bare, &[("host1", 1), ("host2", 1), ("host3", 1)], 0), "");
    }

    #[test]
    fn two_hosts_without_a_device_stay_on() {
        let home = include_str!("../../policies/qdevice/qdevice.yaml");
        let votes = [("nuc", 1), ("vault", 1)];
        assert_eq!(describe(home, &votes, 1), "");
        assert_eq!(
            describe(home, &votes, 0),
            "with these votes vault can never be off: 1 vote would remain and 2 are needed"
        );
    }

    #[test]
    fn many_hosts_are_searched_quickly() {
        let mut hosts = String::from("timezone: UTC\nhosts:\n  host1: { tier: low }\n");
        let mut votes = vec![("host1".to_owned(), 1)];
        for n in 2..32 {
            hosts += &format!("  host{n}: {{ tier: high, mac: \"a8:a1:59:00:00:{n:02x}\" }}\n");
            votes.push((format!("host{n}"), 1));
        }
        let votes: Vec<(&str, u32)> =
            votes.iter().map(|(host, votes)| (host.as_str(), *votes)).collect();

        assert!(
            describe(&hosts, &votes, 0)
                .contains("host9 can never be off together: 1 vote would remain")
        );
    }

    #[test]
    fn ha_gets_a_spare_vote_by_default_wherever_one_can_help() {
        for (host_votes, device, has_ha, spare) in [
            (&[1, 1, 1][..], 0, true, 1),
            (&[1, 1, 1], 0, false, 0),
            (&[1, 1], 0, true, 0),
            (&[1, 1], 1, true, 1),
            (&[3, 1, 1], 0, true, 0),
            (&[2, 2, 1, 1, 1], 0, true, 2),
        ] {
            let name = |number: u32| HostName::new(format!("host{number}"));
            let hosts = (1..).map(name).zip(host_votes.iter().copied()).collect();
            let votes = Votes { hosts, device, has_ha };

            assert_eq!(votes.spare(&must_read(HOSTS)), spare, "{votes:?}");
            assert_eq!(votes.spare(&must_read(&format!("{HOSTS}quorum: {{ spare: 0 }}\n"))), 0);
        }
    }
}
