//! Says whether a load is never idle by the service's own measurements, and how it reaches each
//! threshold.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use spot_model::GuestLoad;
use spot_planner::facts::usage::idle_level;
use spot_planner::facts::usage::thresholds::{JUST_ABOVE_IDLE, Sign};
use spot_planner::plan::reports::never_idle::advice::{Advice, Series, SignAdvice, SignThresholds};

/// The time that each [`Load`] of a series stands for. PVE measures no more often than this.
pub(super) const STEP: Duration = Duration::from_secs(10);
const HOUR: Duration = Duration::from_hours(1);
/// A load still reaches a threshold in every hour if it fails to in one of this many.
const MISSING_ONE_IN: usize = 10;

/// One measurement of all signs, in half the space of a [`GuestLoad`].
#[derive(Clone, Copy)]
pub(super) struct Load([f32; Sign::ALL.len()]);

/// How a load behaves that keeps a host on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum LoadPattern {
    /// It has the advice for each sign that is checked. At least one of them is noisy.
    NeverIdle(Advice),
    /// It is idle at times, like real work.
    // Journals up to schema 13 have this name for bursts, without any advice.
    #[serde(alias = "bursts")]
    Varying,
    /// The signal of `in_use.when` shows the use, and not the load.
    Signal,
}

impl From<GuestLoad> for Load {
    fn from(load: GuestLoad) -> Load {
        Load(Sign::ALL.map(|sign| sign.value(&load) as f32))
    }
}

impl Load {
    fn of(&self, sign: Sign) -> f64 {
        f64::from(self.0[sign as usize])
    }
}

impl LoadPattern {
    /// The pattern of a series with one load for each [`STEP`], in which a use is over after
    /// `quiet_for`. `None` for less than an hour, which says nothing.
    pub fn of(
        loads: &[Load],
        thresholds: &SignThresholds,
        quiet_for: Duration,
    ) -> Option<LoadPattern> {
        if loads.len() < steps(HOUR) {
            return None;
        }

        let series = Series { step: STEP, quiet_for };
        let is_load =
            |load: &Load| thresholds.iter().any(|(sign, from)| load.of(*sign) >= *from as f64);
        if !series.is_never_idle(loads.iter().map(is_load)) {
            return Some(LoadPattern::Varying);
        }

        let advice: Advice = thresholds
            .iter()
            .map(|(sign, threshold)| Some((*sign, advise(*sign, *threshold, loads, series)?)))
            .collect::<Option<_>>()?;
        let is_noisy = advice.values().any(|advice| advice.noise.is_some());
        Some(if is_noisy { LoadPattern::NeverIdle(advice) } else { LoadPattern::Varying })
    }
}

fn advise(sign: Sign, present: u64, loads: &[Load], series: Series) -> Option<SignAdvice> {
    let values: Vec<f64> = loads.iter().map(|load| load.of(sign)).collect();
    let level = idle_level::lowest_steady(values.clone(), present as f64)?;

    let reached = steady_noise(&values, level, present as f64);
    Some(SignAdvice::steady(sign, present, level, reached).above_bursts(sign, &values, series))
}

/// The value with which an idle load reaches `threshold`. One that wavers around the threshold has
/// its `level` just below it.
fn steady_noise(values: &[f64], level: f64, threshold: f64) -> Option<f64> {
    if level >= threshold {
        return Some(level);
    }

    let idle: Vec<_> =
        values.iter().map(|value| (*value < level * JUST_ABOVE_IDLE).then_some(*value)).collect();
    reached_hourly(&idle, threshold)
}

/// The typical value at or above `threshold` in the quietest hours, if each hour has one. `None`
/// among the `values` stands for a use, and an hour that is mostly use says nothing.
fn reached_hourly(values: &[Option<f64>], threshold: f64) -> Option<f64> {
    let typical = |hour: &[Option<f64>]| {
        let reached = hour.iter().flatten().copied().filter(|value| *value >= threshold);
        let reached = sorted(reached);
        reached.get(reached.len() / 2).copied().unwrap_or(0.0)
    };

    let hours = values
        .rchunks_exact(steps(HOUR))
        .filter(|hour| hour.iter().flatten().count() * 2 >= hour.len())
        .map(typical);
    let hours = sorted(hours);
    hours.get(hours.len() / MISSING_ONE_IN).copied().filter(|value| *value >= threshold)
}

fn sorted(values: impl Iterator<Item = f64>) -> Vec<f64> {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    values
}

fn steps(length: Duration) -> usize {
    length.div_duration_f64(STEP) as usize
}

#[cfg(test)]
mod tests {
    use std::iter::repeat_n;

    use spot_planner::plan::reports::never_idle::advice::Noise;

    use super::*;

    /// The percent of CPU, and the kB/s of the disks and sent, in each minute.
    type Minutes = fn(u64) -> (f32, f32, f32);

    /// The pattern of so many minutes under the thresholds of `in_use: wait`.
    fn pattern(minutes: u64, load_at: Minutes) -> Option<LoadPattern> {
        let loads: Vec<Load> = (0..minutes)
            .map(load_at)
            .map(|(cpu_percent, disk, sent)| {
                Load([cpu_percent, (disk + sent) * 1e3, sent * 1e3, 0.0])
            })
            .flat_map(|load| repeat_n(load, 6))
            .collect();
        let thresholds = [(Sign::Cpu, 10), (Sign::Traffic, 1_000_000), (Sign::Sent, 30_000)];
        LoadPattern::of(&loads, &thresholds.into(), Duration::from_mins(20))
    }

    /// `high` for the first `lasts` of `every` minutes, and otherwise `low`.
    fn job(minute: u64, (lasts, every): (u64, u64), high: f32, low: f32) -> f32 {
        if minute % every < lasts { high } else { low }
    }

    #[test]
    fn only_the_signs_that_the_idle_load_reaches_are_raised() {
        let cases: [(&str, Minutes, _); 12] = [
            ("an idle VM", |_| (13.0, 20.0, 1.0), (Some(20), 1_000, 30)),
            (
                "a late game",
                |at| (job(at, (480, 720), 18.0, 50.0), 0.0, 0.0),
                (Some(27), 1_000, 30),
            ),
            ("a cron job", |at| (job(at, (1, 5), 28.0, 1.0), 0.0, 0.0), (Some(42), 1_000, 30)),
            ("a small waver", |at| (job(at, (3, 6), 8.0, 11.0), 0.0, 0.0), (Some(12), 1_000, 30)),
            ("a wide one", |at| (11.0 + (at * 7 % 11) as f32, 0.0, 0.0), (Some(30), 1_000, 30)),
            ("single peaks", |at| (job(at, (1, 60), 60.0, 13.0), 0.0, 0.0), (Some(20), 1_000, 30)),
            (
                "peaks in one evening",
                |at| (if at < 180 { job(at, (1, 4), 60.0, 13.0) } else { 13.0 }, 0.0, 0.0),
                (Some(20), 1_000, 30),
            ),
            (
                "a film in bursts",
                |at| (13.0, 0.0, if at < 180 { job(at, (1, 4), 5e3, 0.0) } else { 0.0 }),
                (Some(20), 1_000, 30),
            ),
            ("seeding", |at| (3.0, 0.0, job(at, (30, 720), 10.0, 200.0)), (Some(10), 1_000, 300)),
            ("a recorder", |_| (25.0, 2e3, 0.0), (Some(38), 3_000, 30)),
            ("full processors", |_| (95.0, 0.0, 0.0), (None, 1_000, 30)),
            ("full peaks", |at| (job(at, (1, 3), 100.0, 1.0), 0.0, 0.0), (None, 1_000, 30)),
        ];

        for (what, load_at, (cpu, traffic, sent)) in cases {
            let Some(LoadPattern::NeverIdle(advice)) = pattern(720, load_at) else {
                panic!("{what} is {:?}", pattern(720, load_at));
            };
            let advised: Vec<_> = advice.values().map(|advice| advice.threshold).collect();
            assert_eq!(advised, [cpu, Some(traffic * 1_000), Some(sent * 1_000)], "{what}");
        }
    }

    #[test]
    fn a_load_that_is_idle_at_times_gets_no_thresholds() {
        let cases: [(&str, Minutes); 2] = [
            ("a nightly render", |at| (job(at, (360, 720), 7.0, 60.0), 0.0, 0.0)),
            ("an hourly job", |at| (job(at, (3, 60), 40.0, 1.0), 0.0, 0.0)),
        ];

        for (what, load_at) in cases {
            assert_eq!(pattern(720, load_at), Some(LoadPattern::Varying), "{what}");
        }
    }

    #[test]
    fn only_short_peaks_of_cpu_are_told_from_the_bursts_of_a_use() {
        use Noise::{Bursts, Peaks};
        let cases: [(&str, Minutes, _, _); 4] = [
            ("cron", |at| (job(at, (1, 5), 40.0, 1.0), 0.0, 0.0), Sign::Cpu, (Peaks(40), Some(60))),
            (
                "a job",
                |at| (job(at, (4, 15), 40.0, 1.0), 0.0, 0.0),
                Sign::Cpu,
                (Bursts(40), Some(60)),
            ),
            (
                "a player",
                |at| (1.0, 0.0, job(at, (1, 4), 500.0, 0.0)),
                Sign::Sent,
                (Bursts(500_000), None),
            ),
            (
                "a disk",
                |at| (13.0, job(at, (1, 4), 5e3, 0.0), 0.0),
                Sign::Traffic,
                (Bursts(5_000_000), None),
            ),
        ];

        for (what, load_at, sign, (noise, threshold)) in cases {
            let Some(LoadPattern::NeverIdle(advice)) = pattern(720, load_at) else {
                panic!("{what} is {:?}", pattern(720, load_at));
            };
            let found = (advice[&sign].noise, advice[&sign].threshold);
            assert_eq!(found, (Some(noise), threshold), "{what}");
        }
    }

    #[test]
    fn half_an_hour_after_a_restart_shows_no_level() {
        assert_eq!(pattern(30, |_| (50.0, 0.0, 0.0)), None);
    }
}
