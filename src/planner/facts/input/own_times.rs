//! When the policy and the commands have a host on. This is the first layer of the timeline, as far
//! as it follows from the journal alone. The decisions that look ahead read it.

use std::ops::Range;

use jiff::Timestamp;
use spot_model::{HostName, Tier};
use spot_policy::Policy;
use spot_policy::calendar::Opening;

use crate::ledger::Ledger;

/// The most windows of one schedule that are listed: one every five minutes for a month.
const WINDOWS_AT_MOST: usize = 10_000;

/// The windows of `host` that touch these `times` and depend on no signal, each with its policy.
pub fn windows<'a>(
    policy: &'a Policy,
    host: &'a HostName,
    times: Range<Timestamp>,
) -> impl Iterator<Item = (&'a str, Opening)> {
    let is_in_range = move |opening: &Opening| opening.opens <= times.end;
    let rules =
        policy.rules().iter().filter(move |rule| rule.hosts.contains(host) && rule.when.is_none());

    rules.flat_map(move |rule| {
        let (open, next) = rule.open_at(times.start);
        let later = std::iter::successors(next.filter(is_in_range), move |last| {
            let (_, next) = rule.open_at(last.opens);
            next.filter(is_in_range)
        });
        let openings = open.into_iter().chain(later).take(WINDOWS_AT_MOST);
        openings.map(|opening| (rule.name.as_str(), opening))
    })
}

/// Whether its tier, a request or a window that is not skipped has `host` on at any of these
/// `times`, whose end is included.
pub fn is_on_within(
    policy: &Policy,
    ledger: &Ledger,
    host: &HostName,
    times: Range<Timestamp>,
) -> bool {
    let record = ledger.host(host);
    let mut requests =
        record.leases.iter().filter(|lease| lease.origin.is_requested()).chain(&record.bookings);

    requests.any(|lease| touches(lease.since..lease.until.unwrap_or(Timestamp::MAX), &times))
        || is_scheduled_within(policy, ledger, host, times)
}

/// The same without its requests.
pub fn is_scheduled_within(
    policy: &Policy,
    ledger: &Ledger,
    host: &HostName,
    times: Range<Timestamp>,
) -> bool {
    if policy.host(host).is_none_or(|settings| settings.tier == Tier::Low) {
        return true;
    }

    let record = ledger.host(host);
    let times_off = record.stated_times_off();
    windows(policy, host, times.clone())
        .filter(|(_, window)| !record.skips_window(window.opens))
        .map(|(_, window)| window.opens..window.closes.unwrap_or(Timestamp::MAX))
        .flat_map(|window| without(window, &times_off))
        .any(|part| touches(part, &times))
}

fn touches(part: Range<Timestamp>, times: &Range<Timestamp>) -> bool {
    part.start <= times.end && times.start < part.end
}

/// The parts of `times` that lie in none of the `holes`.
pub fn without(times: Range<Timestamp>, holes: &[Range<Timestamp>]) -> Vec<Range<Timestamp>> {
    if times.is_empty() {
        return Vec::new();
    }

    let mut left = Vec::from([times]);
    for hole in holes {
        let around = |Range { start, end }| [start..hole.start.min(end), hole.end.max(start)..end];
        left = left.into_iter().flat_map(around).filter(|part| !part.is_empty()).collect();
    }
    left
}
