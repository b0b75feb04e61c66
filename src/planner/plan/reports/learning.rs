//! What `spot learn` finds in the history of a guest: its lowest steady load since it came into use,
//! and whether the guest is idle once that load no longer counts.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{GuestLoad, HistoryStep, LoadFigures};

use super::never_idle::advice::{self, Advice, Noise, Series};
use super::never_idle::against_learning;
use crate::facts::usage::activity::{load_record, use_state};
use crate::facts::usage::idle_level::{self, HalfHour, WHOLE_DAY};
use crate::facts::usage::load::UseState;
use crate::facts::usage::settings::{
    KnownIdleLoad, cores, quiet_for, thresholds, thresholds_at, use_settings,
};
use crate::facts::usage::thresholds::{Sign, Thresholds};
use crate::facts::{Facts, Guest};
use crate::ledger::ConfirmedLevel;

/// Less of a load may be the beginning of anything.
const SHORTEST_LOAD: Duration = Duration::from_hours(1);
const MINUTE: Duration = Duration::from_mins(1);
/// Load in so many of the last minutes is more than a peak.
const LASTING_MINUTES: usize = 3;
/// So many minutes without load are more than the pause between two peaks.
const QUIET_MINUTES: usize = 5;

pub enum Finding {
    /// Its load does not count as use anyway.
    AlreadyIdle,
    /// Its load is known well enough from this time on.
    TooEarly { ready_at: Timestamp },
    /// PVE's history lacks its load.
    NoHistory,
    /// Only a rule with this advice would make the guest idle.
    NeedsRule { why: &'static str, advice: Advice },
    Learned {
        level: ConfirmedLevel,
        thresholds: Thresholds,
        /// Its load at this moment is above the new thresholds too.
        is_still_busy: bool,
    },
}

/// Judges a running guest by the steps of its last `day`, and the `minutes` of its last hour.
pub fn find(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    day: &[HistoryStep],
    minutes: &[HistoryStep],
) -> Finding {
    let present = thresholds(facts, guest);
    let mut half_hours = idle_level::last_half_hours(day);
    if half_hours.first().is_some_and(|newest| newest.until + SHORTEST_LOAD < facts.now) {
        half_hours.clear();
    }

    let Some(since) = came_into_use(facts, guest, present, &half_hours) else {
        return Finding::AlreadyIdle;
    };
    if facts.now < since + SHORTEST_LOAD {
        return Finding::TooEarly { ready_at: since + SHORTEST_LOAD };
    }

    let since = since.max(facts.now - WHOLE_DAY);
    let loads = half_hours.iter().filter(|half| since <= half.from).map(|half| half.load);
    let Some(level) = idle_level::of(&loads.collect::<Vec<_>>()).map(ConfirmedLevel::new) else {
        return Finding::NoHistory;
    };

    let known = KnownIdleLoad::of(&facts.ledger.uses, guest.vmid);
    let confirmed = KnownIdleLoad { confirmed: Some(level.load()), ..known };
    let after = thresholds_at(facts, guest, cores(guest), confirmed);
    let minutes = minutes.iter().filter(|step| since <= step.from).filter_map(HistoryStep::average);
    let recent = RecentLoad::of(facts, guest, minutes.collect());

    let advice = recent.advise(present, after, &level.load());
    if let Some(why) = against_learning(guest, &advice) {
        return Finding::NeedsRule { why, advice };
    }

    // That was the load of a use which has ended some minutes ago.
    if present.is_load(&level.load()) && recent.has_fallen_below(present) {
        return Finding::AlreadyIdle;
    }
    Finding::Learned { level, thresholds: after, is_still_busy: recent.is_busy_by(after) }
}

/// Since when a guest has been in use, and at most since the last `spot learn`; `None` if it is idle.
/// PVE's history may show a use from before the service has watched the guest.
fn came_into_use(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    thresholds: Thresholds,
    half_hours: &[HalfHour],
) -> Option<Timestamp> {
    let uses = &facts.ledger.uses;
    let confirmed_at = uses.confirmed.get(&guest.vmid).map(|confirmation| confirmation.at);
    let is_in_use = match use_state(facts, guest) {
        // This is only the quiet time after the last `spot learn`.
        UseState::Paused { over_at } => {
            confirmed_at.is_none_or(|at| at + quiet_for(facts, guest) + MINUTE < over_at)
        }
        UseState::Active => true,
        UseState::Uncertain | UseState::Unused => false,
    };

    // The load may have begun at any time in the oldest of these.
    let busy = half_hours.iter().take_while(|half| thresholds.is_load(&half.load));
    let by_history = busy.last().map(|oldest| oldest.until);
    // A journal of schema 13 does not say when a use began.
    let by_journal = uses.began(guest.vmid, facts.now).or(facts.ledger.started);

    let since = by_history.into_iter().chain(by_journal.filter(|_| is_in_use)).min()?;
    Some(confirmed_at.map_or(since, |at| at.max(since)))
}

/// The load of a guest in the last hour.
struct RecentLoad {
    minutes: Vec<GuestLoad>,
    /// The last load that a poll has found. PVE's minutes flatten a short burst, and this does not.
    last_poll: GuestLoad,
    /// An idle level can account for short peaks of its CPU usage.
    may_have_idle_peaks: bool,
    series: Series,
}

impl RecentLoad {
    fn of(facts: &Facts<'_>, guest: Guest<'_>, minutes: Vec<GuestLoad>) -> RecentLoad {
        let last_load = load_record(facts, guest).and_then(|record| record.last_load);
        RecentLoad {
            minutes,
            last_poll: last_load.map(LoadFigures::load).unwrap_or_default(),
            may_have_idle_peaks: use_settings(guest).is_some_and(|set| !Sign::Cpu.is_set_by(set)),
            series: Series { step: MINUTE, quiet_for: quiet_for(facts, guest) },
        }
    }

    /// How this load with its steady `level` reaches the `present` thresholds, and whether it has
    /// bursts above those that it would have `after` the command.
    fn advise(&self, present: Thresholds, after: Thresholds, level: &GuestLoad) -> Advice {
        let mut advice = advice::for_steady_load(present, level);
        for (sign, threshold) in after.shown() {
            let Some(of_sign) = advice.get_mut(&sign) else { continue };
            let height = |minute: &GuestLoad| {
                let poll = after.is_reached(sign, minute).then(|| sign.value(&self.last_poll));
                sign.value(minute).max(poll.unwrap_or_default())
            };

            of_sign.threshold = of_sign.threshold.map(|advised| advised.max(threshold));
            let values: Vec<f64> = self.minutes.iter().map(height).collect();
            *of_sign = of_sign.above_bursts(sign, &values, self.series);
        }

        // Bursts may reach further thresholds than the minutes show, or show in no minute at all.
        let has_bursts = advice.values().any(|of| matches!(of.noise, Some(Noise::Bursts(_))));
        let changes_nothing = after == present && self.is_poll_busy_by(after);
        for (sign, of_sign) in advice.iter_mut().filter(|_| has_bursts || changes_nothing) {
            let height = sign.value(&self.last_poll);
            if of_sign.threshold.is_some_and(|threshold| height >= threshold as f64) {
                *of_sign = of_sign.above(*sign, height, Noise::Bursts);
            }
        }
        advice
    }

    fn has_fallen_below(&self, thresholds: Thresholds) -> bool {
        let last = self.minutes.last_chunk::<QUIET_MINUTES>();
        last.is_some_and(|last| last.iter().all(|minute| !thresholds.is_load(minute)))
    }

    fn is_poll_busy_by(&self, thresholds: Thresholds) -> bool {
        let may_be_idle_peak = self.may_have_idle_peaks && thresholds.is_cpu_alone(&self.last_poll);
        thresholds.is_load(&self.last_poll) && !may_be_idle_peak
    }

    fn is_busy_by(&self, thresholds: Thresholds) -> bool {
        let lasts = self
            .minutes
            .last_chunk::<LASTING_MINUTES>()
            .is_some_and(|last| last.iter().all(|minute| thresholds.is_load(minute)));
        lasts || self.is_poll_busy_by(thresholds)
    }
}
