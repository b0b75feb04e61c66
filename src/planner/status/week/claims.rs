//! Combines the claims on one host, such as windows, leases and its vote, into the periods in which
//! it is on.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;

use super::WeekPeriod;
use crate::ledger::OnKind;

/// A time in which something keeps a host on.
pub(super) struct OnClaim {
    pub times: Range<Timestamp>,
    pub kind: OnKind,
    pub sentence: String,
    pub wakes: Wakes,
}

/// Whether a claim also wakes a host that is off.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Wakes {
    Never,
    OutsideQuietHours,
    Always,
}

impl OnClaim {
    pub fn new(times: Range<Timestamp>, kind: OnKind, sentence: &str, wakes: Wakes) -> OnClaim {
        OnClaim { times, kind, sentence: sentence.to_owned(), wakes }
    }
}

/// The periods `within` these times in which the claims keep a host on. `is_on` says whether the
/// host is on at the beginning. Where claims overlap, the one whose kind comes first names the
/// period.
pub(super) fn periods(
    mut claims: Vec<OnClaim>,
    within: &Range<Timestamp>,
    mut is_on: bool,
    quiet_until: impl Fn(Timestamp) -> Option<Timestamp>,
) -> Vec<WeekPeriod> {
    claims.sort_by_key(|claim| claim.times.start);
    let edges = claims
        .iter()
        .flat_map(|claim| [claim.times.start, claim.times.end])
        .map(|edge| edge.clamp(within.start, within.end))
        .chain([within.start]);

    let mut coming = claims.iter().peekable();
    let mut present: Vec<&OnClaim> = Vec::new();
    let mut periods = Vec::new();
    for Range { start, end: until } in between(edges) {
        while let Some(claim) = coming.next_if(|claim| claim.times.start <= start) {
            present.push(claim);
        }
        present.retain(|claim| claim.times.end > start);

        // When the host is on in this stretch: any claim keeps a host on, but only some wake one
        // that is off. `until` means that it stays off.
        let from = match present.iter().map(|claim| claim.wakes).max() {
            Some(_) if is_on => start,
            Some(Wakes::Always) => start,
            Some(Wakes::OutsideQuietHours) => quiet_until(start).unwrap_or(start),
            Some(Wakes::Never) | None => until,
        };
        is_on = from < until;
        if is_on && let Some(first) = present.iter().min_by_key(|claim| claim.kind) {
            let sentence = first.sentence.clone();
            WeekPeriod { from, until, kind: first.kind, sentence, open: false }
                .append_to(&mut periods);
        }
    }

    periods
}

/// Lengthens the periods so that a host stays on for its `min_on` after each wake, though not
/// beyond its next wake. A host that is already on at the beginning of `within` was not woken.
pub(super) fn prolong(periods: &mut [WeekPeriod], within: &Range<Timestamp>, min_on: Duration) {
    let mut next_wake = within.end;
    for unbroken in periods.chunk_by_mut(|period, next| period.until == next.from).rev() {
        let woken = unbroken[0].from;
        if within.start < woken
            && let Some(last) = unbroken.last_mut()
        {
            last.until = last.until.max(next_wake.min(woken + min_on));
        }
        next_wake = woken;
    }
}

/// Merges two forecasts into one list: that in which everything uncertain ends `early`, and that in
/// which it ends `late`. A time that only one of them covers is marked as `open`, which means
/// uncertain.
pub(super) fn merged(early: &[WeekPeriod], late: &[WeekPeriod]) -> Vec<WeekPeriod> {
    let mut periods = Vec::new();
    let edges = early.iter().chain(late).flat_map(|period| [period.from, period.until]);
    for Range { start: from, end: until } in between(edges) {
        let [in_early, in_late] = [early, late].map(|course| {
            course
                .get(course.partition_point(|period| period.until <= from))
                .filter(|period| period.from <= from)
        });
        if let Some(period) = in_early.or(in_late) {
            let open = in_early.is_none() || in_late.is_none();
            WeekPeriod { from, until, open, ..period.clone() }.append_to(&mut periods);
        }
    }
    periods
}

/// The parts of `times` that lie in none of the `holes`.
pub(super) fn without(
    times: Range<Timestamp>,
    holes: impl Iterator<Item = Range<Timestamp>>,
) -> Vec<Range<Timestamp>> {
    let mut left = Vec::from([times]);
    for hole in holes {
        let around = |Range { start, end }| [start..hole.start.min(end), hole.end.max(start)..end];
        left = left.into_iter().flat_map(around).collect();
        left.retain(|part| !part.is_empty());
    }
    left
}

/// The times from each edge to the next.
fn between(edges: impl Iterator<Item = Timestamp>) -> Vec<Range<Timestamp>> {
    let mut edges: Vec<_> = edges.collect();
    edges.sort_unstable();
    edges.dedup();
    edges.windows(2).map(|pair| pair[0]..pair[1]).collect()
}
