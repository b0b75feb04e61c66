//! Decides when the load of a guest or host counts as use.
//!
//! Real load is not flat: a player fetches a film in bursts, and an idle guest has a spike whenever
//! its cron jobs run. So load is use when it lasts for more than two minutes or returns within
//! five. A peak that is part of the guest's idle load is use only when it lasts. A signal counts at
//! once.
//!
//! **Does not know:** whose load it is, or what waits for its end.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{LoadRecord, LoadSample, LoadStretch};

/// Load that lasts longer than this counts as use.
pub const LONGEST_SPIKE: Duration = Duration::from_mins(2);
/// Load that returns within this time counts as use, however short it is.
pub const BURST_RETURNS_WITHIN: Duration = Duration::from_mins(5);
/// Load that is not yet use delays a sleep by this much in all.
pub const SPIKES_DELAY_AT_MOST: Duration = Duration::from_mins(6);

/// Whether a guest or host is in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UseState {
    Unused,
    /// There is or was load that may still turn out to be use.
    Uncertain,
    /// The use pauses, and is over at this time unless it goes on.
    Paused {
        over_at: Timestamp,
    },
    Active,
}

impl UseState {
    pub fn is_in_use(self) -> bool {
        matches!(self, UseState::Paused { .. } | UseState::Active)
    }
}

/// The record after one more observation.
pub fn after_sample(before: LoadRecord, sample: LoadSample, now: Timestamp) -> LoadRecord {
    let resumed = (before.sample == LoadSample::Unmeasured).then_some(now);
    let measured_since = resumed.or(before.measured_since);
    let before = LoadRecord { measured_since, peak_since: None, ..before };
    let stretch = match sample {
        LoadSample::Use => Some(LoadStretch { is_use: true, ..with_load(before.stretch, now) }),
        LoadSample::Load => Some(with_load(before.stretch, now)),
        LoadSample::Quiet => before.stretch.map(|stretch| ended(stretch, now)),
        LoadSample::Unmeasured | LoadSample::Awaited | LoadSample::Unreadable => {
            return unmeasured(before, sample, now);
        }
    };

    // The time between two observations counts as use.
    let use_until =
        stretch.filter(|stretch| stretch.is_use).map(|stretch| stretch.until.unwrap_or(now));
    LoadRecord { looked: now, sample, stretch, last_use: use_until.or(before.last_use), ..before }
}

/// The record after an observation of a guest that has load while it may still be starting. Such
/// load does not count as use, however long it lasts. But it may be the first burst of a use.
pub fn after_load_at_start(before: LoadRecord, now: Timestamp) -> LoadRecord {
    let stretch = Some(LoadStretch { since: now, until: None, is_use: false });
    LoadRecord { sample: LoadSample::Load, stretch, ..after_sample(before, LoadSample::Quiet, now) }
}

/// The record after an observation of a peak that is taken for idle load. Unless it lasts, it leaves
/// no trace, so it does not make a use of the next spike either.
pub fn after_usual_peak(before: LoadRecord, now: Timestamp) -> LoadRecord {
    let since = before.peak_since.unwrap_or(now);
    if before.stretch.is_some_and(|stretch| stretch.until.is_none()) {
        after_sample(before, LoadSample::Load, now)
    } else if now > since + LONGEST_SPIKE {
        let stretch = Some(LoadStretch { since, until: None, is_use: true });
        after_sample(LoadRecord { stretch, ..before }, LoadSample::Load, now)
    } else {
        LoadRecord { peak_since: Some(since), ..after_sample(before, LoadSample::Quiet, now) }
    }
}

/// The record with the load of `peaks`, which were wrongly taken for idle load.
pub fn with_peaks(record: LoadRecord, peaks: &LoadRecord) -> LoadRecord {
    let latest = |stretch: &LoadStretch| stretch.until.unwrap_or(Timestamp::MAX);
    LoadRecord {
        stretch: peaks.stretch.into_iter().chain(record.stretch).max_by_key(latest),
        last_use: record.last_use.max(peaks.last_use),
        last_load: peaks.last_load.or(record.last_load),
        ..record
    }
}

/// The stretch to which load at `now` belongs.
fn with_load(last: Option<LoadStretch>, now: Timestamp) -> LoadStretch {
    match last {
        Some(stretch @ LoadStretch { until: None, since, is_use }) => {
            LoadStretch { is_use: is_use || now > since + LONGEST_SPIKE, ..stretch }
        }
        Some(LoadStretch { until: Some(ended), .. }) => {
            LoadStretch { since: now, until: None, is_use: now <= ended + BURST_RETURNS_WITHIN }
        }
        None => LoadStretch { since: now, until: None, is_use: false },
    }
}

fn ended(stretch: LoadStretch, now: Timestamp) -> LoadStretch {
    LoadStretch { until: stretch.until.or(Some(now)), ..stretch }
}

/// The record after a sample that measured nothing, for example during a backup. Such time does not
/// count as quiet, so the end of a use moves by as much. It neither begins a use nor makes one of a
/// spike.
fn unmeasured(before: LoadRecord, sample: LoadSample, now: Timestamp) -> LoadRecord {
    let passed = Duration::try_from(now.duration_since(before.looked)).unwrap_or_default();
    let stretch = before.stretch.map(|stretch| {
        if stretch.is_use {
            LoadStretch { until: stretch.until.map(|until| until + passed), ..stretch }
        } else {
            ended(stretch, now)
        }
    });

    let last_use = before.last_use.map(|at| at + passed);
    LoadRecord { looked: now, sample, stretch, last_use, ..before }
}

/// What a record says at `now`, if a use is over after `quiet_for` without any.
pub fn state(record: &LoadRecord, quiet_for: Duration, now: Timestamp) -> UseState {
    let goes_on = record.stretch.is_some_and(|stretch| stretch.is_use && stretch.until.is_none());
    if goes_on || record.sample == LoadSample::Unreadable {
        return UseState::Active;
    }
    if let Some(over_at) = record.last_use.map(|last| last + quiet_for).filter(|at| now < *at) {
        return UseState::Paused { over_at };
    }

    let has_recent_spike = record.stretch.is_some_and(|stretch| {
        !stretch.is_use && stretch.until.is_none_or(|ended| now < ended + BURST_RETURNS_WITHIN)
    });
    let may_last = record.peak_since.is_some();
    if has_recent_spike || may_last { UseState::Uncertain } else { UseState::Unused }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One observation a minute. `#` is load, `^` a usual peak, `S` a signal that holds, `?` not measured, and `!` a
    /// signal that cannot be read. The answer has `A`ctive, `p`aused, `u`ncertain, or a dot.
    fn states_after(samples: &str) -> String {
        let mut record = LoadRecord::default();
        let next_state = |(symbol, minute): (char, u64)| {
            let sample = match symbol {
                '#' => LoadSample::Load,
                'S' => LoadSample::Use,
                '?' => LoadSample::Unmeasured,
                '!' => LoadSample::Unreadable,
                _ => LoadSample::Quiet,
            };

            let now = Timestamp::UNIX_EPOCH + Duration::from_mins(minute);
            record = match symbol {
                '^' => after_usual_peak(record, now),
                _ => after_sample(record, sample, now),
            };
            match state(&record, Duration::from_mins(8), now) {
                UseState::Unused => '.',
                UseState::Uncertain => 'u',
                UseState::Paused { .. } => 'p',
                UseState::Active => 'A',
            }
        };

        samples.chars().zip(0..).map(next_state).collect()
    }

    #[test]
    fn load_is_use_when_it_lasts_or_returns() {
        for (what, samples, expected) in [
            ("a spike", ".#.......", ".uuuuuu.."),
            ("two minutes", "###......", "uuuuuuuu."),
            ("longer", "####.........", "uuuApppppppp."),
            ("bursts", "#.....#..", "uuuuuuApp"),
            ("spikes that are further apart", "#......#.", "uuuuuu.uu"),
            ("a spike prolongs no use", "S......#......", "Appppppppuuuu."),
            ("usual peaks", "^..^..^.", "u..u..u."),
            ("a spike between them", "^.#.^......", "u.uuuuuu..."),
            ("load of their height that lasts", "^^^^^..", "uuuAApp"),
            ("a use that falls to their height", "####^^..", "uuuAAApp"),
            ("a signal", ".S.", ".Ap"),
            ("a backup begins no use", ".????.#", "......u"),
            ("nor does it join two spikes", "#???????#", "uuuuuu..u"),
            ("it prolongs a use by its length", "S.???........", "Appppppppppp."),
            ("and keeps one going", "S??????????.", "AAAAAAAAAAAp"),
            ("frequent replications end", "S.?..?..?..?..", "Apppppppppppp."),
            ("an unreadable signal leaves no trace", ".!!.", ".AA."),
        ] {
            assert_eq!(states_after(samples), expected, "{what}");
        }
    }
}
