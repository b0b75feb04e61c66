//! How an idle load reaches the thresholds of its guest, and which thresholds it would not reach.
//!
//! Each sign is judged on its own, and keeps its threshold unless the idle load reaches it, so that
//! the guest's new thresholds still notice as many real uses as they can.
//!
//! **Does not know:** whose load it is, or whether polls or PVE's history have shown it.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{GuestLoad, LoadRecord, LoadSample};

use crate::facts::usage::load;
use crate::facts::usage::thresholds::{Sign, Thresholds};

/// A load is never idle if it counts as use for this share of the time. The rest allows for a lull.
const NEVER_IDLE_SHARE: f64 = 0.8;
/// Fewer stretches of load than this may be separate uses.
const FEWEST_BURSTS: usize = 4;

/// The threshold of each sign that is checked.
pub type SignThresholds = BTreeMap<Sign, u64>;
pub type Advice = BTreeMap<Sign, SignAdvice>;

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct SignAdvice {
    /// The lowest steady value, or the average with its peaks.
    pub level: u64,
    /// How the idle load reaches the present threshold, if it does.
    pub noise: Option<Noise>,
    /// The threshold for a new rule; `None` if no use could reach one.
    pub threshold: Option<u64>,
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Noise {
    /// It stays at this value, or wavers up to it.
    Steady(u64),
    /// Short peaks of CPU usage, which an idle level can account for.
    Peaks(u64),
    /// Any other load that returns every few minutes. It looks like that of a use.
    Bursts(u64),
}

/// The advice for a guest with these `thresholds` whose load stays at `level`.
pub fn for_steady_load(thresholds: Thresholds, level: &GuestLoad) -> Advice {
    let advise = |(sign, present): (Sign, u64)| {
        let value = sign.value(level);
        let reached = thresholds.is_reached(sign, level).then_some(value);
        (sign, SignAdvice::steady(sign, present, value, reached))
    };
    thresholds.shown().map(advise).collect()
}

impl SignAdvice {
    /// The advice for a `level` that has `reached` the `present` threshold with that value, or not.
    pub fn steady(sign: Sign, present: u64, level: f64, reached: Option<f64>) -> SignAdvice {
        SignAdvice {
            level: level.round() as u64,
            noise: reached.map(|value| Noise::Steady(value.round() as u64)),
            threshold: if reached.is_some() {
                sign.threshold_for_rule(level)
            } else {
                Some(present)
            },
        }
    }

    /// This advice with a threshold that is above load of this `height` too. Traffic in bursts can
    /// only be ignored, because its height depends on how long it is measured.
    pub fn above(self, sign: Sign, height: f64, noise: fn(u64) -> Noise) -> SignAdvice {
        SignAdvice {
            noise: Some(noise(height.round() as u64)),
            threshold: sign.threshold_for_rule(height).filter(|_| sign == Sign::Cpu),
            ..self
        }
    }

    /// The same for all bursts among `values` that would keep the guest in use.
    pub fn above_bursts(mut self, sign: Sign, values: &[f64], series: Series) -> SignAdvice {
        // Each round raises the threshold by a percent at least, until no use could reach it.
        while let Some(threshold) = self.threshold {
            let is_load = || values.iter().map(|value| *value >= threshold as f64);
            if !series.replay(is_load(), after_load).has_bursts() {
                break;
            }

            let mut reached: Vec<f64> =
                values.iter().copied().filter(|value| *value >= threshold as f64).collect();
            reached.sort_by(f64::total_cmp);
            let height = reached[reached.len() / 2];

            let are_peaks = sign == Sign::Cpu
                && !matches!(self.noise, Some(Noise::Bursts(_)))
                && !series.replay(is_load(), load::after_usual_peak).has_bursts();
            self = self.above(sign, height, if are_peaks { Noise::Peaks } else { Noise::Bursts });
            if are_peaks {
                self.level = (values.iter().sum::<f64>() / values.len() as f64).round() as u64;
            }
        }
        self
    }
}

/// How a series of measurements is read.
#[derive(Clone, Copy)]
pub struct Series {
    /// The time that each measurement stands for.
    pub step: Duration,
    /// A use is over after this time without load.
    pub quiet_for: Duration,
}

/// What the service would make of a series. The times are in steps.
#[derive(Default)]
struct Replay {
    stretches: usize,
    in_use: usize,
    all: usize,
    quiet: usize,
    quiet_but_in_use: usize,
}

impl Series {
    /// Whether load in these steps counts as use for nearly all of the time.
    pub fn is_never_idle(self, is_load: impl Iterator<Item = bool>) -> bool {
        let replay = self.replay(is_load, after_load);
        replay.in_use as f64 >= replay.all as f64 * NEVER_IDLE_SHARE
    }

    fn replay(
        self,
        is_load: impl Iterator<Item = bool>,
        after_load: fn(LoadRecord, Timestamp) -> LoadRecord,
    ) -> Replay {
        let mut replay = Replay::default();
        let mut record = LoadRecord::default();
        let mut was_load = false;
        for (is_load, step) in is_load.zip(0..) {
            let at = Timestamp::UNIX_EPOCH + self.step * step;
            record = if is_load {
                after_load(record, at)
            } else {
                load::after_sample(record, LoadSample::Quiet, at)
            };

            let is_in_use = load::state(&record, self.quiet_for, at).is_in_use();
            replay.stretches += usize::from(is_load && !was_load);
            replay.all += 1;
            replay.in_use += usize::from(is_in_use);
            replay.quiet += usize::from(!is_load);
            replay.quiet_but_in_use += usize::from(!is_load && is_in_use);
            was_load = is_load;
        }
        replay
    }
}

fn after_load(record: LoadRecord, at: Timestamp) -> LoadRecord {
    load::after_sample(record, LoadSample::Load, at)
}

impl Replay {
    /// Whether bursts keep the guest in use for most of the time between them.
    fn has_bursts(&self) -> bool {
        self.stretches >= FEWEST_BURSTS
            && self.quiet_but_in_use as f64 >= self.quiet as f64 * NEVER_IDLE_SHARE
    }
}
