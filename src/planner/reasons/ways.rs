//! The ways that can switch a host on, and which of them a test wake has yet to try.

use std::time::Duration;

use spot_model::{HostName, PACKET, PowerDeviceKind};

use super::facts::Facts;

/// The longest duration of a test wake, which takes a drain, a shutdown and a boot; after this it
/// has failed.
pub(crate) const PROOF_WITHIN: Duration = Duration::from_hours(3);

/// The ways of its policy that can switch `host` on, in their order.
pub fn usable<'a>(facts: &Facts<'a>, host: &HostName) -> Vec<&'a String> {
    let Some(settings) = facts.policy.host(host) else { return Vec::new() };
    let can = |way: &&String| match facts.seen.ways.get(*way) {
        Some(seen) => seen.kind != PowerDeviceKind::Meter,
        None => *way == PACKET && !settings.macs.is_empty(),
    };
    settings.wake.by.iter().filter(can).collect()
}

/// Whether a test wake of `host` is in progress and has not tried `way` yet.
pub fn untested(facts: &Facts<'_>, host: &HostName, way: &str) -> bool {
    let tried = facts.ledger.host(host).ways.get(way);
    facts.ledger.test_wakes.get(host).is_some_and(|asked| tried.is_none_or(|it| it.at < *asked))
}

/// Whether a test wake goes on with another way. Each round must have tried one, so they end.
pub(crate) fn test_goes_on(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    let tried = record.ways.values().any(|tried| Some(tried.at) >= record.came_up);
    tried && usable(facts, host).into_iter().any(|way| untested(facts, host, way))
}

/// Whether a test wake is to power `host` off now: when it begins, and again for each further way.
pub(super) fn test_wants_it_off(facts: &Facts<'_>, host: &HostName) -> bool {
    let Some(asked) = facts.ledger.test_wakes.get(host) else { return false };
    let record = facts.ledger.host(host);
    let begins = record.came_up.is_none_or(|came_up| came_up <= *asked);
    let tries_next_way = record.ready.is_some() && test_goes_on(facts, host);
    record.off.is_none() && (begins || tries_next_way)
}
