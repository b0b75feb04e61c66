//! What a guest draws while nobody uses it: its lowest steady load.
//!
//! The service, the checks of a policy and the advice ask this of PVE's history. The warning about a
//! guest that is never idle asks it of the service's own measurements.
//!
//! **Does not know:** whose load it is, or which rule the guest has.

use std::time::Duration;

use spot_model::{GuestLoad, HistoryStep, HistorySummary};

use super::thresholds::{JUST_ABOVE_IDLE, Sign};

/// The level of a guest counts once it has run for this long without a break. A desktop that only
/// runs while somebody works with it never does.
pub const WHOLE_DAY: Duration = Duration::from_hours(24);
/// A level is steady if the guest stays at or below it in one of this many samples. Anything rarer
/// is a lull.
const STEADY_ONE_IN: usize = 20;

/// What a history says about the idle load; `None` if the guest never ran.
pub fn summary(steps: &[HistoryStep]) -> Option<HistorySummary> {
    let mut whole_days = runs(steps).filter(|run| length(run) >= WHOLE_DAY);
    Some(HistorySummary {
        level: of(&running_loads(steps))?,
        ran_for: runs(steps).map(length).sum(),
        day_ended: whole_days.next_back().and_then(<[_]>::last).map(|step| step.until),
    })
}

/// The level in a history, if it counts.
pub fn counted(steps: &[HistoryStep]) -> Option<GuestLoad> {
    summary(steps).filter(|summary| summary.day_ended.is_some()).map(|summary| summary.level)
}

/// The stretches of a history in which the guest ran without a break.
pub fn runs(steps: &[HistoryStep]) -> impl DoubleEndedIterator<Item = &[HistoryStep]> {
    steps.split(|step| step.average().is_none())
}

pub fn length(run: &[HistoryStep]) -> Duration {
    run.iter().map(HistoryStep::length).sum()
}

/// The load in each step of a history in which the guest ran. The first and the last step of a run
/// are left out, because they may include its start or its shutdown.
pub fn running_loads(steps: &[HistoryStep]) -> Vec<GuestLoad> {
    let whole_steps = runs(steps).flat_map(|run| match run {
        [_, between @ .., _] if !between.is_empty() => between,
        short => short,
    });
    whole_steps.filter_map(HistoryStep::average).collect()
}

/// The level in loads that each stand for about the same length of time, in any order. `None`
/// without any.
pub fn of(loads: &[GuestLoad]) -> Option<GuestLoad> {
    let level = |sign: Sign| {
        lowest_steady(loads.iter().map(|load| sign.value(load)).collect(), sign.usual())
    };

    Some(GuestLoad {
        cpu: level(Sign::Cpu)? / 100.0,
        bytes_per_second: level(Sign::Traffic)?,
        sent_per_second: level(Sign::Sent)?,
        received_per_second: level(Sign::Received)?,
    })
}

/// The lower quartile of the values that are no use: those below the `usual` threshold, or close to
/// the lowest steady value. Leaving the others out finds the level even if the guest is in use for
/// most of the time.
pub fn lowest_steady(mut values: Vec<f64>, usual: f64) -> Option<f64> {
    values.sort_by(f64::total_cmp);

    let lowest = *values.get(values.len() / STEADY_ONE_IN)?;
    let use_from = usual.max(lowest * JUST_ABOVE_IDLE);
    let unused = values.partition_point(|value| *value < use_from);
    values.get(unused / 4).copied()
}

#[cfg(test)]
mod tests {
    use jiff::Timestamp;
    use spot_model::StepState;

    use super::*;

    fn load(percent: f64, kilobytes: f64) -> GuestLoad {
        GuestLoad {
            cpu: percent / 100.0,
            bytes_per_second: kilobytes * 1e3,
            ..GuestLoad::default()
        }
    }

    /// The level, in percent and kB/s, of so many samples of each load.
    fn level_of(loads: &[(usize, f64, f64)]) -> Option<(f64, f64)> {
        let samples = loads.iter().flat_map(|&(count, percent, kilobytes)| {
            std::iter::repeat_n(load(percent, kilobytes), count)
        });
        let level = of(&samples.collect::<Vec<_>>())?;
        Some(((level.cpu * 100.0).round(), level.bytes_per_second / 1e3))
    }

    #[test]
    fn the_level_is_the_lowest_load_that_is_more_than_a_lull() {
        assert_eq!(level_of(&[(40, 18.0, 12.0), (8, 60.0, 900.0)]), Some((18.0, 12.0)));
        assert_eq!(level_of(&[(47, 25.0, 2e3), (1, 2.0, 10.0)]), Some((25.0, 2e3)));
        assert_eq!(level_of(&[(47, 3.0, 200.0), (1, 3.0, 10.0)]), Some((3.0, 200.0)));
        assert_eq!(level_of(&[(40, 60.0, 3e3), (8, 1.0, 2.0)]), Some((1.0, 2.0)));
        assert_eq!(level_of(&[(40, 60.0, 3e3), (8, 18.0, 2.0)]), Some((18.0, 2.0)));
        assert_eq!(level_of(&[]), None);
    }

    #[test]
    fn the_level_counts_only_after_a_day_without_a_break() {
        let counts = |runs: &[usize]| {
            let average = load(12.0, 40.0);
            let running = StepState::Running { average, peak: average, memory_bytes: None };
            let states = runs
                .iter()
                .flat_map(|hours| std::iter::repeat_n(running, *hours).chain([StepState::Stopped]));
            let hour = |number: u64| Timestamp::UNIX_EPOCH + Duration::from_hours(number);
            let step = |(state, at)| HistoryStep { from: hour(at), until: hour(at + 1), state };
            counted(&states.zip(0..).map(step).collect::<Vec<_>>()).is_some()
        };

        assert!(!counts(&[23, 23, 23]));
        assert!(counts(&[24, 6, 6]));
    }
}
