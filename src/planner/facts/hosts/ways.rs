//! The ways that can switch a host on, and which of them a test wake has yet to try.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, PACKET, PowerDeviceKind};

use crate::facts::Facts;

/// The longest duration of a test wake, which takes a drain, a shutdown and a boot; after this it
/// has failed.
pub(crate) const TEST_WAKE_TIMEOUT: Duration = Duration::from_hours(3);
/// A test wake ends if its host has not begun to go off within this time. Later, its user would no
/// longer be watching, and its guests might be in use.
pub(crate) const TEST_WAKE_BEGINS_WITHIN: Duration = Duration::from_mins(30);
/// How much later than the timestamp of a turn's entries an answer may arrive in that turn.
const MAX_ANSWER_LAG: Duration = Duration::from_secs(30);

/// The ways of its policy that can switch `host` on, in their order.
pub fn usable<'a>(facts: &Facts<'a>, host: &HostName) -> Vec<&'a String> {
    let Some(settings) = facts.policy.host(host) else { return Vec::new() };
    let can_switch_on = |way: &&String| match facts.seen.ways.get(*way) {
        Some(seen) => seen.kind != PowerDeviceKind::Meter,
        None => *way == PACKET && !settings.macs.is_empty(),
    };
    settings.wake.by.iter().filter(can_switch_on).collect()
}

/// Whether a test wake of `host` is in progress and has not tried `way` yet.
pub fn untested(facts: &Facts<'_>, host: &HostName, way: &str) -> bool {
    let Some(asked) = facts.ledger.test_wakes.get(host) else { return false };
    facts.ledger.host(host).ways.get(way).is_none_or(|tried| tried.at < *asked)
}

/// Whether a test wake continues with another way to wake the host. It does only if its last round
/// really tried a way, and it has had fewer power-offs than there are ways. So it ends whatever the
/// host reports of its boots.
pub(crate) fn test_tries_another_way(facts: &Facts<'_>, host: &HostName) -> bool {
    let Some(asked) = facts.ledger.test_wakes.get(host) else { return false };
    let record = facts.ledger.host(host);

    // A machine without an uptime counts as booted when it answers, which is slightly after the
    // time of that turn's entries. The margin keeps the way that woke it from seeming older than
    // the boot.
    let came_up = record.came_up.map(|at| at - MAX_ANSWER_LAG);
    let last_round = came_up.max(record.power_offs.back().copied());
    let has_tried_a_way =
        record.ways.values().any(|tried| last_round.is_none_or(|round| tried.at >= round));

    let ways = usable(facts, host);
    has_tried_a_way
        && record.power_offs_since(*asked) < ways.len()
        && ways.into_iter().any(|way| untested(facts, host, way))
}

/// Whether a test wake is to power `host` off now: when it begins, and again for each further way.
pub(crate) fn test_wants_it_off(facts: &Facts<'_>, host: &HostName) -> bool {
    let Some(asked) = facts.ledger.test_wakes.get(host) else { return false };
    let record = facts.ledger.host(host);
    let begins = record.came_up.is_none_or(|came_up| came_up <= *asked)
        && record.power_offs_since(*asked) == 0;
    let tries_next_way = record.ready.is_some() && test_tries_another_way(facts, host);
    record.off.is_none() && (begins || tries_next_way)
}

/// When a test wake ends that is waiting to drain or power off `host`; `None` if it is not waiting.
/// The time counts anew for each further way, and after each guest that has left.
pub(crate) fn test_stops_waiting_at(facts: &Facts<'_>, host: &HostName) -> Option<Timestamp> {
    let asked = *facts.ledger.test_wakes.get(host)?;
    if !test_wants_it_off(facts, host) || facts.ledger.has_begun_power_off(host) {
        return None;
    }

    let departures = facts.ledger.guests.values().filter_map(|guest| guest.left_for_test.as_ref());
    let last_step = departures
        .filter(|(from, _)| from == host)
        .map(|(_, at)| *at)
        .chain(facts.ledger.host(host).ready)
        .fold(asked, Timestamp::max);
    Some(last_step + TEST_WAKE_BEGINS_WITHIN)
}

/// Whether the host of a test wake is back from a power-off, and no further one follows.
pub(crate) fn test_has_finished(facts: &Facts<'_>, host: &HostName, asked: Timestamp) -> bool {
    let record = facts.ledger.host(host);
    let is_back = record.ready.is_some() && !record.is_boot_undecided();
    is_back && record.power_offs_since(asked) > 0 && !test_tries_another_way(facts, host)
}
