//! Combines the claims on one host, such as windows, leases and its vote, into the periods in which
//! it is on.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;

use super::hours::WeekPeriod;
use super::own_hours::{OwnPeriod, OwnReason, Wakes};
use crate::ledger::OnKind;

/// A time in which something keeps a host on.
pub(super) struct OnClaim {
    pub times: Range<Timestamp>,
    pub kind: OnKind,
    pub sentence: String,
    pub wakes: Wakes,
    pub ends_with_backup: bool,
    /// The guests may change in this time, so that a backup becomes due.
    pub is_use: bool,
}

/// How long a host stays on after each wake.
pub(super) struct MinOn {
    pub shown: Duration,
    /// A claim that begins within this time after the wake finds the host still on. This differs
    /// from the shown time, because `min_on` counts from the boot.
    pub reaches: Duration,
    /// The times in which the host may be on for something that is not among the claims.
    pub possible_stays: Vec<Range<Timestamp>>,
}

impl MinOn {
    /// The earliest boot of a host that is needed `at` that time.
    fn counts_from(&self, at: Timestamp) -> Timestamp {
        self.possible_stays
            .iter()
            .filter(|stay| at <= stay.end.max(stay.start + self.shown))
            .map(|stay| stay.start)
            .fold(at, Ord::min)
    }
}

impl From<&OwnPeriod<'_>> for OnClaim {
    fn from(period: &OwnPeriod<'_>) -> OnClaim {
        let (kind, sentence) = period.cause();
        let ends_with_backup = !period.is_ahead
            && matches!(period.reason, OwnReason::Stay(stay) if stay.ends_with_backup);
        OnClaim {
            times: period.times.clone(),
            kind,
            sentence,
            wakes: period.wakes,
            ends_with_backup,
            is_use: !period.is_ahead && period.reason.is_use(),
        }
    }
}

impl OnClaim {
    pub fn new(times: Range<Timestamp>, kind: OnKind, sentence: &str, wakes: Wakes) -> OnClaim {
        let sentence = sentence.to_owned();
        OnClaim { times, kind, sentence, wakes, ends_with_backup: false, is_use: kind.is_use() }
    }
}

/// The periods `within` these times in which the claims keep a host on. `is_on` says whether the
/// host is on at the beginning. Where claims overlap, the one whose kind comes first names the
/// period.
pub(super) fn periods(
    mut claims: Vec<OnClaim>,
    within: &Range<Timestamp>,
    mut is_on: bool,
    min_on: MinOn,
    quiet_until: impl Fn(Timestamp) -> Option<Timestamp>,
) -> Vec<WeekPeriod> {
    claims.sort_by_key(|claim| claim.times.start);
    let edges = claims
        .iter()
        .flat_map(|claim| [claim.times.start, claim.times.end])
        .map(|edge| edge.clamp(within.start, within.end))
        .chain([within.start, within.end]);

    let mut coming = claims.iter().peekable();
    let mut present: Vec<&OnClaim> = Vec::new();
    let mut periods: Vec<WeekPeriod> = Vec::new();
    let mut woken: Option<Timestamp> = None;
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
        if start < from
            && let Some((woken, last)) = woken.zip(periods.last_mut())
            && last.until == start
        {
            is_on = until <= woken + min_on.reaches;
            last.until =
                if is_on { until } else { (woken + min_on.shown).clamp(start, from.min(until)) };
            if is_on {
                continue;
            }
        }

        // The plan knows the `min_on` of a host that is woken now.
        if !is_on && within.start < from && from < until {
            woken = Some(min_on.counts_from(from));
        }
        is_on = from < until;
        if is_on && let Some(first) = present.iter().min_by_key(|claim| claim.kind) {
            let sentence = first.sentence.clone();
            let ends_with_backup = first.ends_with_backup;
            WeekPeriod { from, until, kind: first.kind, sentence, open: false, ends_with_backup }
                .append_to(&mut periods);
        }
    }

    periods
}

/// Merges the periods of several `courses` into one list. A time that only some of them cover is
/// marked as `open`, which means uncertain. The first course that covers a time names it.
pub(super) fn merged(courses: &[&[WeekPeriod]]) -> Vec<WeekPeriod> {
    let mut periods = Vec::new();
    let edges = courses.iter().copied().flatten().flat_map(|period| [period.from, period.until]);
    for Range { start: from, end: until } in between(edges) {
        let covering: Vec<_> = courses
            .iter()
            .filter_map(|course| course.get(course.partition_point(|period| period.until <= from)))
            .filter(|period| period.from <= from)
            .collect();
        if let Some(&period) = covering.first() {
            let open = covering.len() < courses.len();
            WeekPeriod { from, until, open, ..period.clone() }.append_to(&mut periods);
        }
    }
    periods
}

/// The times from each edge to the next.
fn between(edges: impl Iterator<Item = Timestamp>) -> Vec<Range<Timestamp>> {
    let mut edges: Vec<_> = edges.collect();
    edges.sort_unstable();
    edges.dedup();
    edges.windows(2).map(|pair| pair[0]..pair[1]).collect()
}
