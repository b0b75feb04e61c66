//! What a guest draws while nobody uses it, and which thresholds of `in_use` lie safely above that.
//!
//! The advice asks this of PVE's history, and the service of its own measurements.
//!
//! **Does not know:** whose load it is, or which rule the guest has.

use super::load::{SENT_BYTES_PER_SECOND, Thresholds, USUAL_BYTES_PER_SECOND, USUAL_PERCENT};

/// A level is steady if the guest stays at or below it in one of this many samples. Anything rarer
/// is a lull.
const STEADY_ONE_IN: usize = 20;
/// Load is use from this multiple of the idle level …
const ABOVE_IDLE: f64 = 4.0;
/// … but a threshold is capped at the usual one or at this multiple, whichever is higher.
pub const JUST_ABOVE_IDLE: f64 = 1.5;
/// No threshold is lower than these. Music at 320 kbit/s takes 40 kB/s.
const LOWEST_PERCENT: f64 = 5.0;
const LOWEST_BYTES_PER_SECOND: f64 = 20_000.0;
/// Above this level the processors have no room left in which a use could show.
const HIGHEST_IDLE_PERCENT: f64 = 90.0;

/// The average load of a guest over one step of the history.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct MeasuredLoad {
    /// 1 if all its processors are busy.
    pub cpu_share: f64,
    /// Over its network cards and disks together, as `in_use.traffic` counts it.
    pub bytes_per_second: f64,
    /// The part of that which it sends over the network.
    pub sent_per_second: f64,
}

/// The lowest steady load of a guest.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct IdleLevel {
    pub cpu_percent: f64,
    pub bytes_per_second: f64,
    pub sent_per_second: f64,
}

/// Values for `in_use.cpu`, `in_use.traffic` and `in_use.sent`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct UseThresholds {
    pub cpu_percent: u32,
    pub bytes_per_second: u64,
    /// `None` if the threshold for all traffic is low enough to notice music.
    pub sent_per_second: Option<u64>,
}

impl IdleLevel {
    /// The level in samples that each stand for about the same length of time, in any order. `None`
    /// without samples.
    pub fn of(samples: impl IntoIterator<Item = MeasuredLoad>) -> Option<IdleLevel> {
        let samples: Vec<_> = samples.into_iter().collect();
        let level = |value: fn(&MeasuredLoad) -> f64, usual: f64| {
            lowest_steady(samples.iter().map(value).collect(), usual)
        };

        Some(IdleLevel {
            cpu_percent: level(|load| load.cpu_share * 100.0, f64::from(USUAL_PERCENT))?,
            bytes_per_second: level(|load| load.bytes_per_second, USUAL_BYTES_PER_SECOND as f64)?,
            sent_per_second: level(|load| load.sent_per_second, SENT_BYTES_PER_SECOND as f64)?,
        })
    }

    /// The thresholds that this level stays below; `None` if it leaves the processors no room.
    pub fn thresholds(self) -> Option<UseThresholds> {
        let bytes_per_second = traffic_above(self.bytes_per_second);
        let may_miss_music = bytes_per_second > SENT_BYTES_PER_SECOND;

        Some(UseThresholds {
            cpu_percent: cpu_percent_above(self.cpu_percent)?,
            bytes_per_second,
            sent_per_second: may_miss_music.then(|| sent_above(self.sent_per_second)),
        })
    }
}

impl From<UseThresholds> for Thresholds {
    fn from(thresholds: UseThresholds) -> Thresholds {
        Thresholds {
            cpu_percent: Some(thresholds.cpu_percent.into()),
            bytes_per_second: Some(thresholds.bytes_per_second),
            sent_per_second: thresholds.sent_per_second,
        }
    }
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

/// A value for `in_use.cpu` above this level; `None` if no use could reach one.
pub fn cpu_percent_above(level: f64) -> Option<u32> {
    let halfway_to_full = level.midpoint(100.0);
    let percent = above(level, LOWEST_PERCENT, f64::from(USUAL_PERCENT)).min(halfway_to_full);
    (level.round() <= HIGHEST_IDLE_PERCENT).then_some(percent.round() as u32)
}

/// A value for `in_use.traffic` above this level.
pub fn traffic_above(level: f64) -> u64 {
    round_rate(above(level, LOWEST_BYTES_PER_SECOND, USUAL_BYTES_PER_SECOND as f64))
}

/// A value for `in_use.sent` above this level.
pub fn sent_above(level: f64) -> u64 {
    let usual = SENT_BYTES_PER_SECOND as f64;
    round_rate(above(level, usual, usual))
}

fn above(level: f64, lowest: f64, usual: f64) -> f64 {
    (level * ABOVE_IDLE).clamp(lowest, usual.max(level * JUST_ABOVE_IDLE))
}

/// To whole tens of kB/s.
fn round_rate(bytes_per_second: f64) -> u64 {
    ((bytes_per_second / 10_000.0).round() as u64).saturating_mul(10_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn measured(percent: f64, kilobytes: f64) -> MeasuredLoad {
        MeasuredLoad {
            cpu_share: percent / 100.0,
            bytes_per_second: kilobytes * 1e3,
            sent_per_second: 0.0,
        }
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
        for (cpu_percent, kilobytes, sent_kilobytes, expected) in [
            (0.0, 0.0, 0.0, Some((5, 20_000, None))),
            (4.0, 190.0, 2.0, Some((10, 760_000, Some(30_000)))),
            (4.0, 200.0, 200.0, Some((10, 800_000, Some(300_000)))),
            (18.0, 12.0, 12.0, Some((27, 50_000, Some(30_000)))),
            (25.0, 2e3, 0.0, Some((38, 3_000_000, Some(30_000)))),
            (90.0, 0.0, 0.0, Some((95, 20_000, None))),
            (91.0, 0.0, 0.0, None),
        ] {
            let level = IdleLevel {
                cpu_percent,
                bytes_per_second: kilobytes * 1e3,
                sent_per_second: sent_kilobytes * 1e3,
            };
            let found = level
                .thresholds()
                .map(|found| (found.cpu_percent, found.bytes_per_second, found.sent_per_second));
            assert_eq!(found, expected, "{level:?}");
        }
    }
}
