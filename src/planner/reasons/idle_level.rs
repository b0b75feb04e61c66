//! What a guest draws while nobody uses it, and which thresholds of `in_use` lie safely above that.
//!
//! The advice asks this of PVE's history, and the service of its own measurements.
//!
//! **Does not know:** whose load it is, or which rule the guest has.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{LoadRecord, LoadSample};

use super::load::{self, Thresholds, USUAL_BYTES_PER_SECOND, USUAL_PERCENT};

/// A level is steady if the guest stays at or below it in one of this many samples. Anything rarer
/// is a lull.
const STEADY_ONE_IN: usize = 20;
/// Load is use from this multiple of the idle level …
const ABOVE_IDLE: f64 = 4.0;
/// … but a threshold is capped at the usual one or at this multiple, whichever is higher.
const JUST_ABOVE_IDLE: f64 = 1.5;
/// No threshold is lower than these. Music at 320 kbit/s takes 40 kB/s.
const LOWEST_PERCENT: f64 = 5.0;
const LOWEST_BYTES_PER_SECOND: f64 = 20_000.0;
/// Above this level the processors have no room left in which a use could show.
pub const HIGHEST_IDLE_PERCENT: u32 = 90;
/// Fewer stretches of load than this may be separate uses.
const FEWEST_BURSTS: usize = 4;

/// The load of a guest at one moment, or its average over one step of the history.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct MeasuredLoad {
    /// 1 if all its processors are busy.
    pub cpu_share: f64,
    /// Over its network cards and disks together, as `in_use.traffic` counts it.
    pub bytes_per_second: f64,
}

/// The lowest steady load of a guest.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct IdleLevel {
    pub cpu_percent: f64,
    pub bytes_per_second: f64,
}

/// Values for `in_use.cpu` and `in_use.traffic`. A rule needs both, because setting one switches
/// the default of the other off.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct UseThresholds {
    pub cpu_percent: u32,
    pub kilobytes_per_second: u64,
}

/// Why no threshold can separate the use of a guest from its idling.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoThresholds {
    /// Its load comes in short bursts, which look like those of a use.
    Bursts,
    /// It idles above [`HIGHEST_IDLE_PERCENT`].
    FullCpu,
}

impl IdleLevel {
    /// The level in samples that each stand for about the same length of time, in any order. `None`
    /// without samples.
    pub fn of(samples: impl IntoIterator<Item = MeasuredLoad>) -> Option<IdleLevel> {
        let (percents, rates) = samples
            .into_iter()
            .map(|sample| (sample.cpu_share * 100.0, sample.bytes_per_second))
            .unzip();

        Some(IdleLevel {
            cpu_percent: lowest_steady(percents, f64::from(USUAL_PERCENT))?,
            bytes_per_second: lowest_steady(rates, USUAL_BYTES_PER_SECOND as f64)?,
        })
    }

    /// The thresholds that this level stays below. The only error is [`NoThresholds::FullCpu`].
    pub fn thresholds(self) -> Result<UseThresholds, NoThresholds> {
        if self.cpu_percent.round() > f64::from(HIGHEST_IDLE_PERCENT) {
            return Err(NoThresholds::FullCpu);
        }

        // A use must be able to reach the threshold.
        let halfway_to_full = self.cpu_percent.midpoint(100.0);
        let percent =
            above(self.cpu_percent, LOWEST_PERCENT, f64::from(USUAL_PERCENT)).min(halfway_to_full);
        let rate =
            above(self.bytes_per_second, LOWEST_BYTES_PER_SECOND, USUAL_BYTES_PER_SECOND as f64);

        Ok(UseThresholds {
            cpu_percent: percent.round() as u32,
            kilobytes_per_second: (rate / 10_000.0).round() as u64 * 10,
        })
    }
}

impl UseThresholds {
    /// These thresholds, unless bursts would keep the guest in use even with them. `samples` are
    /// single observations, the oldest first, and a use is over after `quiet_for` without load.
    pub fn unless_bursts(
        self,
        samples: impl IntoIterator<Item = (Timestamp, MeasuredLoad)>,
        quiet_for: Duration,
    ) -> Result<UseThresholds, NoThresholds> {
        let thresholds = Thresholds::from(self);
        let mut record = LoadRecord::default();
        let mut stretches = 0;
        let mut quiet = 0_usize;
        let mut quiet_but_in_use = 0;
        for (at, measured) in samples {
            if thresholds.is_load(measured.cpu_share, measured.bytes_per_second) {
                stretches += usize::from(record.sample != LoadSample::Load);
                record = load::after_sample(record, LoadSample::Load, at);
            } else {
                record = load::after_sample(record, LoadSample::Quiet, at);
                quiet += 1;
                quiet_but_in_use += usize::from(load::state(&record, quiet_for, at).is_in_use());
            }
        }

        let has_bursts = stretches >= FEWEST_BURSTS && quiet_but_in_use > quiet / 2;
        if has_bursts { Err(NoThresholds::Bursts) } else { Ok(self) }
    }
}

impl From<UseThresholds> for Thresholds {
    fn from(thresholds: UseThresholds) -> Thresholds {
        Thresholds {
            cpu_percent: Some(thresholds.cpu_percent),
            bytes_per_second: Some(thresholds.kilobytes_per_second.saturating_mul(1_000)),
        }
    }
}

/// The lower quartile of the values that are no use: those below the `usual` threshold, or close to
/// the lowest steady value. Leaving the others out finds the level even if the guest is in use for
/// most of the time.
fn lowest_steady(mut values: Vec<f64>, usual: f64) -> Option<f64> {
    values.sort_by(f64::total_cmp);

    let lowest = *values.get(values.len() / STEADY_ONE_IN)?;
    let use_from = usual.max(lowest * JUST_ABOVE_IDLE);
    let unused = values.partition_point(|value| *value < use_from);
    values.get(unused / 4).copied()
}

fn above(level: f64, lowest: f64, usual: f64) -> f64 {
    (level * ABOVE_IDLE).clamp(lowest, usual.max(level * JUST_ABOVE_IDLE))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measured(percent: f64, kilobytes: f64) -> MeasuredLoad {
        MeasuredLoad { cpu_share: percent / 100.0, bytes_per_second: kilobytes * 1e3 }
    }

    /// The level, in percent and kB/s, of so many samples of each load.
    fn level_of(loads: &[(usize, f64, f64)]) -> Option<(f64, f64)> {
        let samples = loads.iter().flat_map(|&(count, percent, kilobytes)| {
            std::iter::repeat_n(measured(percent, kilobytes), count)
        });
        let level = IdleLevel::of(samples)?;
        Some((level.cpu_percent.round(), level.bytes_per_second / 1e3))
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
    fn thresholds_lie_above_the_level_and_within_reach_of_a_use() {
        for (cpu_percent, kilobytes, expected) in [
            (0.0, 0.0, Ok((5, 20))),
            (4.0, 190.0, Ok((10, 760))),
            (18.0, 12.0, Ok((27, 50))),
            (25.0, 2e3, Ok((38, 3_000))),
            (90.0, 0.0, Ok((95, 20))),
            (91.0, 0.0, Err(NoThresholds::FullCpu)),
        ] {
            let found = IdleLevel { cpu_percent, bytes_per_second: kilobytes * 1e3 }
                .thresholds()
                .map(|found| (found.cpu_percent, found.kilobytes_per_second));
            assert_eq!(found, expected, "{cpu_percent} %, {kilobytes} kB/s");
        }
    }

    #[test]
    fn load_counts_as_bursts_only_if_it_keeps_the_guest_in_use() {
        for (what, every, lasts, is_bursts) in [
            ("a cron job", 5, 1, true),
            ("a longer job every quarter of an hour", 15, 4, true),
            ("an hourly spike", 60, 1, false),
            ("one long game", 360, 330, false),
        ] {
            let samples = (0..360).map(|minute| {
                let percent = if minute % every < lasts { 20.0 } else { 1.0 };
                (Timestamp::UNIX_EPOCH + Duration::from_mins(minute), measured(percent, 0.0))
            });
            let thresholds = UseThresholds { cpu_percent: 5, kilobytes_per_second: 20 };
            let found = thresholds.unless_bursts(samples, Duration::from_mins(20));
            assert_eq!(found.is_err(), is_bursts, "{what}");
        }
    }
}
