//! Remembers a day of the load of guests and hosts, and says whether a threshold could tell their
//! use from their idling. The measurements are kept in memory only.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::list;
use spot_model::{HostName, LoadFigures, LoadSample, Observation, ObservedGuest, RunState, Vmid};
use spot_planner::plan::rate_in_words;
use spot_planner::reasons::idle_level::{IdleLevel, MeasuredLoad, NoThresholds, UseThresholds};
use spot_planner::reasons::load::{self, SENT_BYTES_PER_SECOND, Thresholds};
use spot_planner::reasons::{Facts, activity};

const KEPT_FOR: Duration = Duration::from_hours(24);
/// PVE measures no more often than this.
const SHORTEST_STEP: Duration = Duration::from_secs(10);
/// A sample stands for the time until the next one, but for no longer than this.
const LONGEST_STEP: Duration = Duration::from_mins(10);
/// A day of usual polls. A sample takes 32 bytes.
const SAMPLES_AT_MOST: usize = 3000;
/// A shorter time says nothing about a load.
const WATCHED_AT_LEAST: Duration = Duration::from_hours(1);
/// The load of this time before a missed sleep is taken to be what has kept the host on.
const RECENT: Duration = Duration::from_hours(3);
/// Thresholds help if at most one in this many recent samples reaches them.
const RARELY_ONE_IN: usize = 10;

/// How a load behaves that keeps a host on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum LoadPattern {
    Steady(SteadyLoad),
    /// It leaves no room above it in which a use could show.
    FullCpu {
        cpu_percent: u32,
    },
    Bursts,
    /// It is low at other times, and high for hours, like that of real work.
    Varying,
    /// The signal of `in_use.when` shows the use, and not the load.
    Signal,
}

/// A load that never falls clearly below the present thresholds, and higher ones that would help.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct SteadyLoad {
    pub cpu_percent: u32,
    pub bytes_per_second: u64,
    /// The present thresholds that matter, in words: `10 % CPU`.
    pub busy_from: String,
    pub advised_cpu_percent: u32,
    pub advised_kilobytes_per_second: u64,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Measured {
    Guest(Vmid),
    /// The load of a host that none of its guests accounts for.
    Host(HostName),
}

#[derive(Clone, Copy)]
struct Sample {
    at: Timestamp,
    cpu_share: f32,
    bytes_per_second: f32,
    sent_per_second: f32,
}

impl Sample {
    fn load(self) -> MeasuredLoad {
        MeasuredLoad {
            cpu_share: self.cpu_share.into(),
            bytes_per_second: self.bytes_per_second.into(),
        }
    }

    /// The same with only the traffic that was sent.
    fn sent_load(self) -> MeasuredLoad {
        MeasuredLoad { bytes_per_second: self.sent_per_second.into(), ..self.load() }
    }
}

/// How closely a load is followed.
#[derive(Clone, Copy)]
struct Watch {
    step: Duration,
    /// No further guest is followed beyond this number. Its remedy then has no figures.
    followed_at_most: usize,
}

impl Watch {
    /// Every poll, so that bursts show.
    const CLOSE: Watch = Watch { step: SHORTEST_STEP, followed_at_most: 128 };
    /// For a guest that has not had load yet. Its quiet hours must be known when its first long use
    /// comes, or that use would be taken for its lowest load.
    const LOOSE: Watch = Watch { step: Duration::from_mins(5), followed_at_most: 64 };
}

/// What counts as load at present.
struct Criteria {
    thresholds: Thresholds,
    sent_per_second: Option<u64>,
    quiet_for: Duration,
}

#[derive(Default)]
pub(super) struct LoadHistory(BTreeMap<Measured, VecDeque<Sample>>);

impl LoadHistory {
    /// Adds the measurements of one observation.
    pub fn note(&mut self, seen: &Observation, now: Timestamp) {
        self.0.retain(|_, samples| {
            let is_kept = |sample: &Sample| (sample.at..sample.at + KEPT_FOR).contains(&now);
            while samples.front().is_some_and(|sample| !is_kept(sample)) {
                samples.pop_front();
            }
            !samples.is_empty()
        });

        for (host, record) in &seen.activity.hosts {
            self.add(Measured::Host(host.clone()), record.figures, Watch::CLOSE, now);
        }
        for (vmid, guest) in &seen.guests {
            let (figures, watch) = match seen.activity.guests.get(vmid) {
                Some(record) if record.stretch.is_some() => (record.figures, Watch::CLOSE),
                Some(record) => (record.figures, Watch::LOOSE),
                None => (quiet_figures(guest), Watch::LOOSE),
            };
            self.add(Measured::Guest(*vmid), figures, watch, now);
        }
    }

    fn add(
        &mut self,
        measured: Measured,
        figures: Option<LoadFigures>,
        watch: Watch,
        now: Timestamp,
    ) {
        let Some(figures) = figures else { return };
        if self.0.len() >= watch.followed_at_most && !self.0.contains_key(&measured) {
            return;
        }

        let samples = self.0.entry(measured).or_default();
        if samples.back().is_some_and(|last| now < last.at + watch.step) {
            return;
        }
        if samples.len() >= SAMPLES_AT_MOST {
            samples.pop_front();
        }
        samples.push_back(Sample {
            at: now,
            cpu_share: load::share(figures.cpu) as f32,
            bytes_per_second: figures.bytes_per_second.unwrap_or(0) as f32,
            sent_per_second: figures.sent_per_second.unwrap_or(0) as f32,
        });
    }

    /// How the load of a `guest` behaves, or without one the own load of `host`. `None` if too
    /// little of it was measured.
    pub fn pattern(
        &self,
        facts: &Facts<'_>,
        host: &HostName,
        guest: Option<Vmid>,
    ) -> Option<LoadPattern> {
        let Some(vmid) = guest else {
            let idle = facts.policy.host(host)?.idle?;
            let thresholds =
                Thresholds { cpu_percent: Some(idle.below_percent), bytes_per_second: None };
            let criteria = Criteria { thresholds, sent_per_second: None, quiet_for: idle.lasts };
            return pattern_of(self.0.get(&Measured::Host(host.clone()))?, &criteria);
        };

        let guest = facts.guest(vmid)?;
        let is_signalled = activity::load_record(facts, guest).is_some_and(|record| {
            matches!(record.sample, LoadSample::Use | LoadSample::Unreadable)
        });
        let thresholds = match activity::thresholds(facts, guest) {
            Some(thresholds) if !is_signalled => thresholds,
            Some(_) | None => return Some(LoadPattern::Signal),
        };

        let criteria = Criteria {
            thresholds,
            sent_per_second: activity::is_sending_watched(guest).then_some(SENT_BYTES_PER_SECOND),
            quiet_for: activity::quiet_for(facts, guest),
        };
        pattern_of(self.0.get(&Measured::Guest(vmid))?, &criteria)
    }
}

/// The figures of a running guest that has no record of load.
fn quiet_figures(guest: &ObservedGuest) -> Option<LoadFigures> {
    if guest.status != RunState::Running {
        return None;
    }

    Some(LoadFigures {
        cpu: guest.cpu?,
        bytes_per_second: guest.traffic.and_then(|traffic| traffic.bytes_per_second),
        sent_per_second: guest.traffic.and_then(|traffic| traffic.sent_per_second),
    })
}

fn pattern_of(samples: &VecDeque<Sample>, criteria: &Criteria) -> Option<LoadPattern> {
    let even = evenly_spaced(samples);
    if SHORTEST_STEP * u32::try_from(even.len()).ok()? < WATCHED_AT_LEAST {
        return None;
    }

    let level = IdleLevel::of(even.iter().map(|sample| sample.load()))?;
    let cpu_percent = level.cpu_percent.round() as u32;
    let timed = samples.iter().map(|sample| (sample.at, sample.load()));
    let advised = level
        .thresholds()
        .and_then(|thresholds| thresholds.unless_bursts(timed, criteria.quiet_for));
    let advised = match advised {
        Ok(advised) => advised,
        Err(NoThresholds::FullCpu) => return Some(LoadPattern::FullCpu { cpu_percent }),
        Err(NoThresholds::Bursts) => return Some(LoadPattern::Bursts),
    };

    let sent_level = IdleLevel::of(even.iter().map(|sample| sample.sent_load()))?;
    let mut busy_from = criteria.reached_by(level, sent_level.bytes_per_second);
    // A load that wavers around a threshold has its lowest level just below it.
    if busy_from.is_empty() && is_rarely_reached(advised, &even) {
        let highest = IdleLevel {
            cpu_percent: f64::from(advised.cpu_percent - 1),
            bytes_per_second: advised.kilobytes_per_second as f64 * 1e3 - 1.0,
        };
        busy_from = criteria.reached_by(highest, highest.bytes_per_second);
    }
    if busy_from.is_empty() {
        return Some(LoadPattern::Varying);
    }

    Some(LoadPattern::Steady(SteadyLoad {
        cpu_percent,
        bytes_per_second: level.bytes_per_second.round() as u64,
        busy_from: list(busy_from),
        advised_cpu_percent: advised.cpu_percent,
        advised_kilobytes_per_second: advised.kilobytes_per_second,
    }))
}

/// Each sample repeated for as many steps as it stands for. Polls are closer while something
/// happens, and those minutes must not weigh more.
fn evenly_spaced(samples: &VecDeque<Sample>) -> Vec<&Sample> {
    samples
        .iter()
        .zip(samples.iter().skip(1))
        .flat_map(|(sample, next)| {
            let lasts = next.at.duration_since(sample.at).unsigned_abs().min(LONGEST_STEP);
            std::iter::repeat_n(sample, lasts.div_duration_f64(SHORTEST_STEP).round() as usize)
        })
        .collect()
}

fn is_rarely_reached(thresholds: UseThresholds, even: &[&Sample]) -> bool {
    let thresholds = Thresholds::from(thresholds);
    let recent = even.iter().rev().take(RECENT.div_duration_f64(SHORTEST_STEP) as usize);
    let all = recent.len();
    let reached = recent
        .map(|sample| sample.load())
        .filter(|load| thresholds.is_load(load.cpu_share, load.bytes_per_second))
        .count();
    reached * RARELY_ONE_IN <= all
}

impl Criteria {
    /// The thresholds that this load reaches, in words.
    fn reached_by(&self, level: IdleLevel, sent_per_second: f64) -> Vec<String> {
        let Thresholds { cpu_percent, bytes_per_second } = self.thresholds;
        let cpu = cpu_percent
            .filter(|from| level.cpu_percent.round() >= f64::from(*from))
            .map(|from| format!("{from} % CPU"));
        let traffic = bytes_per_second
            .filter(|from| level.bytes_per_second >= *from as f64)
            .map(rate_in_words);
        let sent = self
            .sent_per_second
            .filter(|from| sent_per_second >= *from as f64)
            .map(|from| format!("{} sent", rate_in_words(from)));

        cpu.into_iter().chain(traffic.or(sent)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The pattern of so many minutes with this CPU load, under the usual thresholds.
    fn pattern(minutes: u64, percent_at: fn(u64) -> f32) -> Option<LoadPattern> {
        let samples = (0..minutes).map(|minute| Sample {
            at: Timestamp::UNIX_EPOCH + Duration::from_mins(minute),
            cpu_share: percent_at(minute) / 100.0,
            bytes_per_second: 0.0,
            sent_per_second: 0.0,
        });
        let criteria = Criteria {
            thresholds: Thresholds::USUAL,
            sent_per_second: Some(SENT_BYTES_PER_SECOND),
            quiet_for: Duration::from_mins(20),
        };
        pattern_of(&samples.collect(), &criteria)
    }

    fn advised_cpu(pattern: Option<LoadPattern>) -> Option<u32> {
        let LoadPattern::Steady(steady) = pattern? else { return None };
        Some(steady.advised_cpu_percent)
    }

    #[test]
    fn a_threshold_is_advised_only_where_it_would_let_the_host_sleep() {
        let late_game = |minute| if minute < 480 { 18.0 } else { 50.0 };
        assert_eq!(advised_cpu(pattern(720, late_game)), Some(27));

        let wavering = |minute| if minute % 2 == 0 { 8.0 } else { 11.0 };
        assert_eq!(advised_cpu(pattern(720, wavering)), Some(12));

        let nightly_render = |minute| if minute < 360 { 7.0 } else { 60.0 };
        assert_eq!(pattern(720, nightly_render), Some(LoadPattern::Varying));
    }

    #[test]
    fn half_an_hour_after_a_restart_shows_no_level() {
        assert_eq!(pattern(30, |_| 50.0), None);
    }
}
