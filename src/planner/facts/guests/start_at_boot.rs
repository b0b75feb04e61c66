//! Whether PVE is going to start a guest with "Start at boot" by itself.

use std::time::Duration;

use crate::facts::input::guest_storages::starts_at_boot;
use crate::facts::{Facts, Guest};

/// PVE has begun to start the guests of a host within this time after it has joined the cluster.
const STARTS_BEGIN_WITHIN: Duration = Duration::from_mins(5);

/// Whether PVE is going to start a guest by itself, provided that its host comes up or just has.
pub fn is_started_by_boot(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let host = facts.ledger.host(&guest.host);
    let is_still_to_come = |joined| {
        facts.now < joined + STARTS_BEGIN_WITHIN
            && facts.seen.hosts.get(&guest.host).is_some_and(|observed| {
                observed
                    .up_since(facts.now)
                    .is_none_or(|booted| joined < booted + STARTS_BEGIN_WITHIN)
            })
            && guest.record.last_event_at().is_none_or(|at| at < joined)
    };
    starts_at_boot(facts.seen, facts.ledger, guest.vmid)
        && (!host.member || host.since.is_some_and(is_still_to_come))
}
