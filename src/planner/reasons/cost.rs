//! What it costs to have a host on, compared with others.

use std::collections::BTreeMap;

use spot_model::{HostName, Tier};

use super::facts::Facts;

/// Without `watts:`, any number of hosts of tier `medium` costs less than one of tier `high`.
const HIGH_TIER: u64 = 1_000;

/// The cost of each of `hosts`: by `watts:` if all of them have it, else by tier.
pub fn costs<'h>(facts: &Facts<'_>, hosts: &[&'h HostName]) -> BTreeMap<&'h HostName, u64> {
    let metered = hosts.iter().all(|host| facts.watts(host).is_some());
    let cost = |host: &HostName| match facts.watts(host).filter(|_| metered) {
        Some(watts) => watts.round().max(1.0) as u64,
        None if facts.tier(host) == Some(Tier::High) => HIGH_TIER,
        None => 1,
    };
    hosts.iter().map(|host| (*host, cost(host))).collect()
}
