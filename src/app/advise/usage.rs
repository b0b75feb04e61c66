//! When a guest was in use, by its history.
//!
//! The limits of use are those of the service. A guest that its owner starts for some hours is in
//! use for as long as it runs.

use std::time::Duration;

use jiff::Timestamp;
use spot_planner::reasons::load::{USUAL_BYTES_PER_SECOND, USUAL_PERCENT};
use spot_pve::{GuestLoad, LoadSample, SampleState};

pub(super) const HALF_HOUR: Duration = Duration::from_mins(30);
/// A shorter burst is a timer or an update. In a long step it must be a twelfth of the step.
const SHORTEST_USE: Duration = Duration::from_mins(5);
/// A guest that is started for less than this was started to be used.
const SHORT_RUN: Duration = Duration::from_hours(24);
/// A guest that is stopped for less than this share of the time is a server with a break.
const SELDOM_STOPPED: f64 = 0.25;
/// A guest that is in use for this share of its history counts as always in use.
const ALWAYS: f64 = 0.9;

/// How a guest usually runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum RunPattern {
    #[default]
    Never,
    /// Its owner starts it, and shuts it down again.
    OnDemand,
    WithItsHost,
}

/// What the history says about one guest.
#[derive(Clone, Debug, Default)]
pub(super) struct GuestUse {
    pub runs: RunPattern,
    /// Each half hour since PVE first saw it, and whether it was in use then.
    pub half_hours: Vec<(Timestamp, bool)>,
    /// The length of the newest step.
    pub step: Duration,
    /// The average while it was in use.
    pub load: GuestLoad,
    /// The average while it ran.
    pub memory_bytes: Option<u64>,
}

impl GuestUse {
    pub fn of(samples: &[LoadSample], runs_now: bool) -> GuestUse {
        let first = samples.iter().position(|one| one.state != SampleState::Unknown);
        let samples = &samples[first.unwrap_or(samples.len())..];
        let (mut started_for_use, mut last_was_short) = short_runs(samples);
        let known = samples.iter().filter(|one| one.state != SampleState::Unknown);
        let stopped = mean(known.map(|one| f64::from(u8::from(one.state == SampleState::Stopped))));
        if stopped.is_some_and(|share| share < SELDOM_STOPPED) {
            started_for_use.fill(false);
            last_was_short = Some(false);
        }
        let idle = idle_load(samples);
        let (mut half_hours, mut loads, mut memory) = (Vec::new(), Vec::new(), Vec::new());
        for (sample, started) in samples.iter().zip(started_for_use) {
            let mut used = false;
            if let SampleState::Running { average, peak, memory_bytes } = sample.state {
                used = started || is_busy(length(sample), average, peak, idle);
                loads.extend(used.then_some(average));
                memory.extend(memory_bytes.map(|bytes| bytes as f64));
            }
            let starts = std::iter::successors(Some(sample.from), |at| Some(*at + HALF_HOUR));
            half_hours.extend(starts.take_while(|at| *at < sample.until).map(|at| (at, used)));
        }
        let last = samples.iter().rfind(|one| one.state != SampleState::Unknown);
        let is_stopped = !runs_now && last.is_none_or(|last| last.state == SampleState::Stopped);
        let runs = match last_was_short {
            None if !runs_now => RunPattern::Never,
            Some(false) if is_stopped => RunPattern::OnDemand,
            Some(true) => RunPattern::OnDemand,
            None | Some(false) => RunPattern::WithItsHost,
        };
        let load = GuestLoad {
            cpu: mean(loads.iter().map(|one| one.cpu)).unwrap_or_default(),
            bytes_per_second: mean(loads.iter().map(|one| one.bytes_per_second))
                .unwrap_or_default(),
        };
        let memory_bytes = mean(memory.into_iter()).map(|bytes| bytes as u64);
        let step = samples.last().map(length).unwrap_or_default();
        GuestUse { runs, half_hours, step, load, memory_bytes }
    }

    /// How far its history reaches back.
    pub fn known_for(&self) -> Duration {
        HALF_HOUR * u32::try_from(self.half_hours.len()).unwrap_or(u32::MAX)
    }

    /// The share of its history in which it was in use.
    pub fn share(&self) -> f64 {
        mean(self.half_hours.iter().map(|(_, used)| f64::from(u8::from(*used)))).unwrap_or_default()
    }

    pub fn is_always_busy(&self) -> bool {
        self.share() >= ALWAYS
    }

    /// The start and end of each use.
    pub fn periods(&self) -> impl Iterator<Item = (Timestamp, Timestamp)> {
        let runs = self.half_hours.chunk_by(|(_, one), (_, next)| one == next);
        runs.filter(|run| run[0].1).map(|run| (run[0].0, run[run.len() - 1].0 + HALF_HOUR))
    }
}

fn length(sample: &LoadSample) -> Duration {
    sample.until.duration_since(sample.from).unsigned_abs()
}

fn mean(values: impl Iterator<Item = f64>) -> Option<f64> {
    let (sum, count) = values.fold((0.0, 0.0), |(sum, count), one| (sum + one, count + 1.0));
    (count > 0.0).then(|| sum / count)
}

/// For each sample whether it belongs to a short run that a person began or ended, and whether the
/// last run was one. A guest that comes and goes with its host is never seen as stopped.
fn short_runs(samples: &[LoadSample]) -> (Vec<bool>, Option<bool>) {
    let runs = |one: &LoadSample| matches!(one.state, SampleState::Running { .. });
    let stopped = |at: usize| samples.get(at).is_some_and(|one| one.state == SampleState::Stopped);
    let (mut marks, mut last) = (Vec::new(), None);
    for run in samples.chunk_by(|one, next| runs(one) == runs(next)) {
        let at = marks.len();
        let by_person = at.checked_sub(1).is_some_and(stopped) || stopped(at + run.len());
        let short =
            runs(&run[0]) && by_person && run.iter().map(length).sum::<Duration>() < SHORT_RUN;
        marks.extend(run.iter().map(|_| short));
        last = runs(&run[0]).then_some(short).or(last);
    }
    (marks, last)
}

/// The two figures of a load, each as a multiple of its limit.
fn levels(load: GuestLoad) -> [f64; 2] {
    [
        load.cpu * 100.0 / f64::from(USUAL_PERCENT),
        load.bytes_per_second / USUAL_BYTES_PER_SECOND as f64,
    ]
}

/// The usual levels while the guest is not in use.
fn idle_load(samples: &[LoadSample]) -> [f64; 2] {
    [0, 1].map(|figure| {
        let below = |sample: &LoadSample| match sample.state {
            SampleState::Running { average, .. } => {
                Some(levels(average)[figure]).filter(|it| *it < 1.0)
            }
            SampleState::Unknown | SampleState::Stopped => None,
        };
        let mut all: Vec<f64> = samples.iter().filter_map(below).collect();
        all.sort_by(f64::total_cmp);
        all.get(all.len() / 2).copied().unwrap_or_default()
    })
}

/// Whether a step had use. If only its busiest minute reached a limit, the average shows how long
/// that lasted at least.
fn is_busy(step: Duration, average: GuestLoad, peak: GuestLoad, idle: [f64; 2]) -> bool {
    let shortest = SHORTEST_USE.max(step / 12).div_duration_f64(step);
    let figures = levels(average).into_iter().zip(levels(peak)).zip(idle);
    figures.into_iter().any(|((average, peak), idle)| {
        average >= 1.0 || peak >= 1.0 && (average - idle) / (peak - idle) >= shortest
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One half hour for each character: no data, stopped, idle, a spike of a minute, ten busy
    /// minutes, busy, and a download without load on the processors.
    fn history(text: &str) -> Vec<LoadSample> {
        let load = |cpu, bytes_per_second| GuestLoad { cpu, bytes_per_second };
        let running = |average, peak| SampleState::Running { average, peak, memory_bytes: None };
        let sample = |(sign, at): (char, u32)| {
            let state = match sign {
                ' ' => SampleState::Unknown,
                '_' => SampleState::Stopped,
                '.' => running(load(0.01, 100.0), load(0.02, 900.0)),
                '!' => running(load(0.03, 100.0), load(0.6, 900.0)),
                't' => running(load(0.07, 100.0), load(0.2, 900.0)),
                '#' => running(load(0.4, 100.0), load(0.9, 900.0)),
                _ => running(load(0.01, 3e6), load(0.02, 5e6)),
            };
            let from = Timestamp::UNIX_EPOCH + HALF_HOUR * at;
            LoadSample { from, until: from + HALF_HOUR, state }
        };
        text.chars().zip(0..).map(sample).collect()
    }

    fn judged(text: &str, runs_now: bool) -> (String, RunPattern) {
        let found = GuestUse::of(&history(text), runs_now);
        (
            found.half_hours.iter().map(|(_, used)| if *used { '#' } else { '-' }).collect(),
            found.runs,
        )
    }

    #[test]
    fn load_is_use_unless_it_lasts_only_a_minute() {
        assert_eq!(judged("  ..!.t.#.n.", true), ("----#-#-#-".into(), RunPattern::WithItsHost));
    }

    #[test]
    fn a_guest_that_a_person_started_is_in_use_but_not_one_that_came_with_its_host() {
        assert_eq!(judged("__...__", false), ("--###--".into(), RunPattern::OnDemand));
        assert_eq!(judged(".  .#.  ", false), ("----#---".into(), RunPattern::WithItsHost));
        let for_good = format!("_{}", ".".repeat(60));
        assert_eq!(judged(&for_good, true), ("-".repeat(61), RunPattern::WithItsHost));
        assert_eq!(judged("...._....", true), ("-".repeat(9), RunPattern::WithItsHost));
        assert_eq!(judged("___", false).1, RunPattern::Never);
        assert_eq!(judged("", true).1, RunPattern::WithItsHost);
    }
}
