//! What a guest draws while nobody uses it: its lowest steady load.
//!
//! The service, `spot learn`, the checks of a policy and the advice ask this of PVE's history. The
//! warning about a guest that is never idle asks it of the service's own measurements.
//!
//! **Does not know:** whose load it is, or which rule the guest has.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{GuestLoad, HistoryStep, HistorySummary};

use super::thresholds::{JUST_ABOVE_IDLE, Sign};

/// The level comes from the last hours in which the guest ran, so many of them.
const LAST_WEEK: Duration = Duration::from_hours(168);
/// It counts once there are so many. The history of PVE 9.0 is no longer than a week, and may lack
/// some steps.
const COUNTS_AFTER: Duration = Duration::from_hours(160);
/// In them, the guest must have run for this long without a break. A desktop that only runs while
/// somebody works with it never does.
pub const WHOLE_DAY: Duration = Duration::from_hours(24);
/// A stop is no break if the history shows no more of it than this, as for a backup. One of less than
/// an hour can cover most of two steps of half an hour.
const LONGEST_SHORT_STOP: Duration = Duration::from_hours(1);
/// Finer steps are averaged over this time, so that a cron job is part of the level.
const HALF_HOUR: Duration = Duration::from_mins(30);
/// A level is steady if the guest stays at or below it in one of this many samples. Anything rarer
/// is a lull.
const STEADY_ONE_IN: usize = 20;

/// What a history says about the idle load; `None` if the guest never ran.
pub fn summary(steps: &[HistoryStep]) -> Option<HistorySummary> {
    let week = last_week(steps);
    Some(HistorySummary {
        level: of(&running_loads(week))?,
        ran_for: runs(week).map(length).sum(),
        has_whole_day: between_breaks(week).into_iter().any(|run| length(run) >= WHOLE_DAY),
    })
}

/// Whether the level of a history raises the thresholds.
pub fn counts(summary: &HistorySummary) -> bool {
    summary.has_whole_day && summary.ran_for >= COUNTS_AFTER
}

/// The level in a history, if it counts.
pub fn counted(steps: &[HistoryStep]) -> Option<GuestLoad> {
    summary(steps).filter(counts).map(|summary| summary.level)
}

/// The end of a history in which the guest ran for [`LAST_WEEK`], or all of it.
fn last_week(steps: &[HistoryStep]) -> &[HistoryStep] {
    let mut ran_for = Duration::ZERO;
    let first = steps.iter().rposition(|step| {
        ran_for += step.average().map_or(Duration::ZERO, |_| step.length());
        ran_for >= LAST_WEEK
    });
    &steps[first.unwrap_or(0)..]
}

/// Like [`runs`], but two runs with only a short stop between them are one.
fn between_breaks(steps: &[HistoryStep]) -> Vec<&[HistoryStep]> {
    let mut found: Vec<Range<usize>> = Vec::new();
    for (at, step) in steps.iter().enumerate().filter(|(_, step)| step.average().is_some()) {
        match found.last_mut() {
            Some(run) if step.from <= steps[run.end - 1].until + LONGEST_SHORT_STOP => {
                run.end = at + 1;
            }
            Some(_) | None => found.push(at..at + 1),
        }
    }
    found.into_iter().map(|run| &steps[run]).collect()
}

/// The average load of a guest in about half an hour.
#[derive(Clone, Copy, Debug)]
pub struct HalfHour {
    pub from: Timestamp,
    pub until: Timestamp,
    pub load: GuestLoad,
}

/// The whole half hours of the last run in a history, the newest first.
pub fn last_half_hours(steps: &[HistoryStep]) -> Vec<HalfHour> {
    let run = between_breaks(steps).pop().unwrap_or_default();
    let running: Vec<_> = run.iter().filter_map(|step| Some((step, step.average()?))).collect();
    let Some((newest, _)) = running.last() else { return Vec::new() };

    let steps_in_each = HALF_HOUR.div_duration_f64(newest.length()).ceil() as usize;
    let averaged = |steps: &[(&HistoryStep, GuestLoad)]| {
        let mean = |value: fn(&GuestLoad) -> f64| {
            steps.iter().map(|(_, load)| value(load)).sum::<f64>() / steps.len() as f64
        };
        let load = GuestLoad {
            cpu: mean(|load| load.cpu),
            bytes_per_second: mean(|load| load.bytes_per_second),
            sent_per_second: mean(|load| load.sent_per_second),
            received_per_second: mean(|load| load.received_per_second),
        };
        Some(HalfHour { from: steps.first()?.0.from, until: steps.last()?.0.until, load })
    };
    running.rchunks_exact(steps_in_each).filter_map(averaged).collect()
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

    /// A history of so many steps at each percentage of CPU. At 0 the guest is stopped.
    fn history(step: Duration, parts: &[(usize, u32)]) -> Vec<HistoryStep> {
        let states = parts.iter().flat_map(|&(steps, percent)| {
            let average = load(f64::from(percent), 0.0);
            let running = StepState::Running { average, peak: average, memory_bytes: None };
            std::iter::repeat_n(if percent == 0 { StepState::Stopped } else { running }, steps)
        });

        let at = |number: u32| Timestamp::UNIX_EPOCH + step * number;
        let step = |(state, number)| HistoryStep { from: at(number), until: at(number + 1), state };
        states.zip(0..).map(step).collect()
    }

    #[test]
    fn the_level_is_that_of_the_last_week_if_that_has_a_whole_day() {
        let evenings = [(12, 14), (36, 0)];
        for (what, half_hours, expected) in [
            ("a server", vec![(1_440, 12)], Some(12)),
            ("a new one after 159 hours", vec![(318, 12)], None),
            ("and after 160", vec![(320, 12)], Some(12)),
            ("a job of six days", vec![(1_000, 1), (288, 20)], Some(1)),
            ("a new load after a week", vec![(1_000, 1), (336, 20)], Some(20)),
            ("a nightly backup in stop mode", [(46, 12), (2, 0)].repeat(8), Some(12)),
            ("a longer break every night", [(45, 12), (3, 0)].repeat(8), None),
            ("a desktop", evenings.repeat(30), None),
            ("that was left on long ago", [vec![(60, 2)], evenings.repeat(30)].concat(), None),
        ] {
            let level = counted(&history(HALF_HOUR, &half_hours));
            assert_eq!(level.map(|level| (level.cpu * 100.0).round() as u32), expected, "{what}");
        }
    }

    #[test]
    fn half_hours_average_the_minutes_of_the_last_run() {
        let cron = [(1, 41), (4, 1)].repeat(14);
        let minutes = history(Duration::from_mins(1), &[vec![(90, 50), (90, 0)], cron].concat());

        let found = last_half_hours(&minutes);
        let percents: Vec<_> = found.iter().map(|half| (half.load.cpu * 100.0).round()).collect();
        assert_eq!(percents, [9.0, 9.0]);
        assert_eq!(found[0].until, minutes[minutes.len() - 1].until);
    }
}
