//! How many votes are kept above the quorum, and against what.
//!
//! Spare votes that the policy names hold against everything. Those that HA gets by default yield
//! to `spot down`, a drain, a test wake and an outage.

use spot_model::HostName;
use spot_policy::votes::Votes;

use crate::facts::priority::outage;
use crate::facts::priority::pause::{ActivePause, pauses};
use crate::facts::{Facts, leases};

/// The spare votes that the policy names.
pub fn named(facts: &Facts<'_>) -> u32 {
    facts.policy.quorum().spare.unwrap_or(0)
}

/// The spare votes that are kept for HA, because the policy names none.
pub fn by_default(facts: &Facts<'_>) -> u32 {
    let Some((_, hosts)) = &facts.ledger.votes else { return 0 };
    if facts.policy.quorum().spare.is_some() || !facts.seen.has_ha_guests() {
        return 0;
    }

    let device = facts.ledger.device.map_or(0, |device| device.votes);
    Votes { hosts: hosts.clone(), device, has_ha: true }.default_spare()
}

/// The spare votes that must remain when `host` goes off.
pub fn without(facts: &Facts<'_>, host: &HostName) -> u32 {
    let is_waived = facts.ledger.host(host).drained().is_some()
        || facts.ledger.test_wakes.contains_key(host)
        || is_ordered_off(facts, host);
    named(facts) + if is_waived { 0 } else { by_default(facts) }
}

/// Whether `spot down` or an outage wants `host` off, and no request keeps it on.
pub fn is_ordered_off(facts: &Facts<'_>, host: &HostName) -> bool {
    let is_wanted_off = pauses(facts, host).iter().any(ActivePause::is_command)
        || outage::affecting(facts, host, None).is_some();
    is_wanted_off && leases::unsuspended(facts, host).next().is_none()
}
