//! When is a host on for its own reasons, which are all but its vote and the needs of other hosts?
//!
//! [`own_reasons`] is the one list of them. The reports of missed backups read their stated times.
//! The timeline and its choice of voters read the [`OwnHours`] that follow from them.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::HostName;
use spot_policy::Policy;
use spot_policy::calendar::Opening;

use super::host::{Assumption, HostOutlook, shown_lead};
use super::stay::{Ending, ForeseenStay, StaySource, Trust};
use crate::facts::input::own_times::{self, without};
use crate::ledger::OnKind;
use crate::plan::placement::pool::stay::SHORTEST_VOTE_TURN;
use crate::reasons::schedule::is_remainder_too_short;

/// One reason for a host to be on, now or later.
#[derive(Clone, Copy)]
pub enum OwnReason<'a> {
    Window { policy: &'a str, opening: Opening },
    Stay(&'a ForeseenStay),
}

/// Whether something that keeps a host on also wakes it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Wakes {
    Never,
    OutsideQuietHours,
    Always,
}

/// A time in which a reason counts.
pub struct OwnPeriod<'a> {
    pub reason: OwnReason<'a>,
    pub times: Range<Timestamp>,
    pub wakes: Wakes,
    /// The reason has not begun yet: the host boots for it, or has too little time for a sleep.
    pub is_ahead: bool,
    /// When the reason ends, or a pause interrupts it.
    pub reason_ends: Timestamp,
    pub trust: Trust,
}

/// The periods of one host under one assumption.
pub struct OwnHours<'a> {
    pub assumption: Assumption,
    /// Ordered by their beginning. They may overlap.
    pub periods: Vec<OwnPeriod<'a>>,
    /// The times in which its schedule is paused, so that it goes off without notice.
    pub pauses: Vec<Range<Timestamp>>,
}

/// The windows of `host` that touch these `times`, and all its stays. Without an `outlook`, only
/// the policy is known.
pub fn own_reasons<'a>(
    policy: &'a Policy,
    host: &'a HostName,
    outlook: Option<&'a HostOutlook>,
    times: Range<Timestamp>,
) -> impl Iterator<Item = OwnReason<'a>> {
    let windows = own_times::windows(policy, host, times)
        .filter(move |(policy, opening)| {
            outlook.is_none_or(|outlook| !outlook.awaits_prices(policy, opening.opens))
        })
        .map(|(policy, opening)| OwnReason::Window { policy, opening });

    windows.chain(own_stays(outlook))
}

/// The part of that list that is not windows, and needs no calendar.
pub fn own_stays(outlook: Option<&HostOutlook>) -> impl Iterator<Item = OwnReason<'_>> {
    outlook.into_iter().flat_map(|outlook| &outlook.stays).map(OwnReason::Stay)
}

impl OwnReason<'_> {
    pub fn source(self) -> StaySource {
        match self {
            OwnReason::Window { .. } => StaySource::Schedule,
            OwnReason::Stay(stay) => stay.source,
        }
    }

    pub fn is_window(self) -> bool {
        matches!(self, OwnReason::Window { .. })
    }

    pub fn is_use(self) -> bool {
        match self {
            OwnReason::Window { .. } => true,
            OwnReason::Stay(stay) => stay.is_use,
        }
    }

    pub fn has_unknown_end(self) -> bool {
        matches!(self, OwnReason::Stay(stay) if stay.earliest_end < stay.latest_end)
    }

    /// Its times as the policy or a command states them. They are empty if no end is stated.
    pub fn stated_times(self) -> Range<Timestamp> {
        match self {
            OwnReason::Window { opening, .. } => {
                opening.opens..opening.closes.unwrap_or(Timestamp::MAX)
            }
            OwnReason::Stay(stay) => stay.from..stay.stated_end.unwrap_or(stay.from),
        }
    }
}

impl OwnPeriod<'_> {
    /// How the week and the agenda name it.
    pub fn cause(&self) -> (OnKind, String) {
        if self.is_ahead {
            return (OnKind::Switching, "it is needed soon".to_owned());
        }
        match self.reason {
            OwnReason::Window { policy, .. } => {
                (OnKind::Schedule, phrase!(REASONS, "window", policy))
            }
            OwnReason::Stay(stay) => (stay.kind, stay.sentence.clone()),
        }
    }

    fn is_ended_by_idleness(&self, outlook: &HostOutlook) -> bool {
        let stated = self.reason.stated_times();
        let idle_from = outlook.terms.idle_after.map(|idle| stated.start + idle);
        self.reason.is_window() && idle_from == Some(self.times.end) && self.times.end < stated.end
    }
}

impl<'a> OwnHours<'a> {
    pub fn new(
        outlook: &HostOutlook,
        reasons: &[OwnReason<'a>],
        assumption: Assumption,
    ) -> OwnHours<'a> {
        let pauses = outlook.pauses_if(assumption).collect();
        let mut hours = OwnHours { assumption, periods: Vec::new(), pauses };
        for reason in reasons {
            hours.add(outlook, *reason);
        }

        hours.periods.sort_by_key(|period| period.times.start);
        hours.add_idle_pauses(outlook);
        hours
    }

    pub fn at(&self, at: Timestamp) -> impl Iterator<Item = &OwnPeriod<'a>> {
        self.periods
            .iter()
            .take_while(move |period| period.times.start <= at)
            .filter(move |period| at < period.times.end)
    }

    /// The periods that begin after `at`.
    pub fn after(&self, at: Timestamp) -> &[OwnPeriod<'a>] {
        &self.periods[self.periods.partition_point(|period| period.times.start <= at)..]
    }

    /// Whether the host stays on for the notice if its vote ends `at` that time. In a pause it does
    /// not, unless a signal has ended that pause.
    pub fn gets_notice_at(&self, at: Timestamp) -> bool {
        self.pauses.iter().filter(|pause| pause.contains(&at)).all(|pause| {
            self.after(pause.start)
                .iter()
                .take_while(|period| period.times.start <= at)
                .any(|period| period.reason.source() == StaySource::Demand)
        })
    }

    /// Adds the parts of a reason that no pause covers. If it begins on time, the time before it
    /// counts too: the host is woken ahead, and does not go off for less than its shortest sleep.
    fn add(&mut self, outlook: &HostOutlook, reason: OwnReason<'a>) {
        let assumption = self.assumption;
        let (times, trust, lead) = match reason {
            OwnReason::Window { .. } => {
                let (times, trust) = window_if(assumption, outlook, reason.stated_times());
                (times, trust, None)
            }
            OwnReason::Stay(stay) => {
                (stay.from..stay.end(assumption.ending), stay.trust, stay.lead)
            }
        };

        let (wakes, pauses) = match reason.source() {
            StaySource::Schedule => (Wakes::OutsideQuietHours, self.pauses.clone()),
            StaySource::Demand => {
                (Wakes::OutsideQuietHours, outlook.pauses_against_demand_if(assumption).collect())
            }
            StaySource::Delay => (Wakes::Never, Vec::new()),
            StaySource::Lease | StaySource::Booking | StaySource::Other => {
                (Wakes::Always, Vec::new())
            }
        };
        let parts = without(times.clone(), &pauses);

        let is_planned = matches!(
            reason.source(),
            StaySource::Schedule | StaySource::Demand | StaySource::Booking
        );
        if let Some(first) = parts.first().filter(|first| is_planned && first.start == times.start)
        {
            let growth = match assumption.ending {
                Ending::Early => Duration::ZERO,
                Ending::Late => outlook.lead_may_grow_by,
            };
            let lead = shown_lead(lead.unwrap_or(outlook.lead) + growth);
            let delay = if assumption.is_hindered { outlook.terms.min_off } else { Duration::ZERO };
            let lead = lead.saturating_sub(shown_lead(delay));
            let gap = outlook.shortest_gap_if(assumption.ending);
            let pauses_in_gap: Vec<_> = if outlook.may_stay_on_in_pause {
                outlook.pauses_against_demand_if(assumption).collect()
            } else {
                self.pauses.clone()
            };

            let reason_ends = first.end;
            for (before, wakes, pauses) in
                [(lead, wakes, &pauses), (gap, Wakes::Never, &pauses_in_gap)]
            {
                let ahead =
                    without(times.start - before..times.start, pauses).into_iter().map(|times| {
                        OwnPeriod { reason, times, wakes, is_ahead: true, reason_ends, trust }
                    });
                self.periods.extend(ahead);
            }
        }

        for part in parts {
            // A pause has covered the beginning of a window, and the rest is not worth a wake.
            let is_too_short = reason.is_window()
                && times.start < part.start
                && part.end == times.end
                && is_remainder_too_short(part.start, part.end, outlook.terms.min_on);
            self.periods.push(OwnPeriod {
                reason,
                wakes: if is_too_short { Wakes::Never } else { wakes },
                is_ahead: false,
                reason_ends: part.end,
                times: part,
                trust,
            });
        }
    }

    /// A host whose window has ended for idleness is paused until its next window or backup.
    fn add_idle_pauses(&mut self, outlook: &HostOutlook) {
        let ends_pause = |period: &&OwnPeriod<'_>| {
            period.reason.source() == StaySource::Schedule && period.wakes != Wakes::Never
        };
        let idle: Vec<_> = self
            .periods
            .iter()
            .filter(|period| period.is_ended_by_idleness(outlook))
            .map(|period| {
                let next = self.after(period.times.end).iter().find(ends_pause);
                period.times.end..next.map_or(Timestamp::MAX, |next| next.times.start)
            })
            .collect();
        self.pauses.extend(idle);
    }
}

/// The times of a window with these `stated` times, and how it counts for the vote.
fn window_if(
    assumption: Assumption,
    outlook: &HostOutlook,
    stated: Range<Timestamp>,
) -> (Range<Timestamp>, Trust) {
    let Some(idle_after) = outlook.terms.idle_after else { return (stated, Trust::AT_ONCE) };

    let Range { start, end } = stated;
    let end = if assumption.is_hindered { end.min(start + idle_after) } else { end };
    (start..end, Trust::From(start + SHORTEST_VOTE_TURN))
}
