//! When a guest was in use, by its history.
//!
//! What counts as load is the service's judgement, by the thresholds of the guest's rule. If the
//! rule has none, they are set well above the guest's idle level, so that light use shows too.
//! A guest that its owner starts for some hours is in use for as long as it runs, and so
//! is one with a constant load that the service would count as use, and above which no use shows.

#[cfg(test)]
mod tests;

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::{GuestHistory, GuestLoad, HistoryStep, StepState};
use spot_planner::facts::usage::idle_level;
use spot_planner::facts::usage::thresholds::{Sign, Thresholds};
use spot_policy::UseSettings;

use super::week::WeeklyUse;

pub(super) const HALF_HOUR: Duration = Duration::from_mins(30);
/// A shorter burst of load is a timer or an update, and no use. In a step of more than an hour, a
/// use must last for a twelfth of the step.
const SHORTEST_USE: Duration = Duration::from_mins(5);
/// A guest that is started for less than this was started to be used.
const SHORT_RUN: Duration = Duration::from_hours(24);
/// A guest that is stopped for less than this share of the time is a server with a break.
const SELDOM_STOPPED: f64 = 0.25;
/// A guest that is in use for this share of its history counts as always in use.
const ALWAYS: f64 = 0.9;
/// A guest that never runs for this long may be in use whenever its host is on, so its lowest load
/// is that of idling only if uses show above it.
const LONGER_THAN_A_USE: Duration = Duration::from_hours(10);
/// A backup may take this much longer than the longest one that PVE still lists.
const BACKUP_SLACK: f64 = 1.25;
/// Before this hour, load without network traffic is a guest's own maintenance.
const NIGHT_ENDS: i8 = 6;
/// A guest has a client if it exchanges this much more over the network than when it is idle.
const CLIENT_BYTES_PER_SECOND: f64 = 10_000.0;
/// An idle load stays below this multiple of its level.
const IDLE_WAVERS_UP_TO: f64 = 1.5;
/// The lower threshold for a guest that regularly sends less than the default, such as speech.
const LIGHT_SENT_BYTES_PER_SECOND: u64 = 20_000;

/// What a guest did in a half hour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Activity {
    /// PVE has no record, as when its host was off.
    Unknown,
    Idle,
    /// Load of CPU and disk alone at night, for which nobody needs a window.
    OwnJob,
    Use,
    /// A use that the service would see only with a lower threshold for this sign.
    LightUse(Sign),
}

impl Activity {
    pub fn is_use(self) -> bool {
        matches!(self, Activity::Use | Activity::LightUse(_))
    }

    pub fn is_load(self) -> bool {
        self.is_use() || self == Activity::OwnJob
    }
}

/// How a guest usually runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum RunPattern {
    #[default]
    Never,
    /// Its owner starts it, and shuts it down again.
    OnDemand,
    WithItsHost,
}

/// The state of a guest now, which the history shows only a step later.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PresentState {
    Running,
    /// Its host is on, and nothing will start it.
    Stopped,
    /// Its host is off, or `spot` has stopped it and will start it again.
    OffWithHost,
}

/// What the history says about one guest.
#[derive(Clone, Debug, Default)]
pub(super) struct GuestUse {
    pub runs: RunPattern,
    /// Each half hour since PVE first saw it, and what it did then.
    pub half_hours: Vec<(Timestamp, Activity)>,
    /// The length of the newest step.
    pub step: Duration,
    /// What it draws while it is not in use.
    idle: GuestLoad,
    /// The thresholds that the service will use for it, unless its rule has others.
    defaults: Thresholds,
    /// Whether its idle level counts as load, and no use shows above it.
    has_constant_load: bool,
    /// Whether a client has used it over the network.
    pub has_clients: bool,
    /// What it draws while it is in use. For the processors that is the busiest minute of each
    /// step, because the average of work in bursts is below the thresholds that the bursts reach.
    pub load: GuestLoad,
    /// The average while it ran.
    pub memory_bytes: Option<u64>,
}

impl GuestUse {
    /// `stated` are the thresholds of its rule, and `jobs` the times in which it may have been
    /// backed up or replicated.
    pub fn of(
        history: &GuestHistory,
        state: PresentState,
        stated: Option<Thresholds>,
        jobs: &[Range<Timestamp>],
        zone: &TimeZone,
    ) -> GuestUse {
        let samples = &history.steps;
        let first = samples.iter().position(|sample| sample.state != StepState::Unknown);
        let samples = &samples[first.unwrap_or(samples.len())..];
        let ShortRuns { started_for_use, last_was_short } = ShortRuns::of(samples);
        let idle = idle_level(samples);
        let learned = idle_level::counted(samples).unwrap_or_default();
        let defaults =
            Thresholds::of(&UseSettings::USUAL, None, history.cores.unwrap_or(1), learned);
        let loaded = match stated.or(defaults.advised(&idle)) {
            Some(thresholds) => used_steps(samples, idle, thresholds, jobs),
            None => vec![false; samples.len()],
        };

        let shows_use = started_for_use.contains(&true) || loaded.contains(&true);
        let has_constant_load = stated.unwrap_or(defaults).is_load(&idle) && !shows_use;

        let light = light_signs(samples, &loaded, idle, stated.unwrap_or(defaults));

        let mut half_hours = Vec::new();
        let mut loads = Vec::new();
        let mut memory = Vec::new();
        for (index, sample) in samples.iter().enumerate() {
            let mut activity = Activity::Idle;
            let mut may_be_own_job = false;
            match sample.state {
                StepState::Unknown => activity = Activity::Unknown,
                StepState::Stopped => {}
                StepState::Running { average, peak, memory_bytes } => {
                    if started_for_use[index] || loaded[index] || has_constant_load {
                        activity = light[index].map_or(Activity::Use, Activity::LightUse);
                        may_be_own_job = !started_for_use[index] && !has_client(&average, &idle);
                        loads.push(GuestLoad { cpu: peak.cpu, ..average });
                    }
                    memory.extend(memory_bytes.map(|bytes| bytes as f64));
                }
            }

            let starts = std::iter::successors(Some(sample.from), |at| Some(*at + HALF_HOUR));
            half_hours.extend(starts.take_while(|at| *at < sample.until).map(|at| {
                let is_own_job = may_be_own_job && zone.to_datetime(at).hour() < NIGHT_ENDS;
                (at, if is_own_job { Activity::OwnJob } else { activity })
            }));
        }

        let last = samples.iter().rfind(|sample| sample.state != StepState::Unknown);
        let is_stopped = match state {
            PresentState::Running => false,
            PresentState::Stopped => true,
            PresentState::OffWithHost => last.is_none_or(|last| last.state == StepState::Stopped),
        };
        let runs = match last_was_short {
            None if state != PresentState::Running => RunPattern::Never,
            Some(false) if is_stopped => RunPattern::OnDemand,
            Some(true) => RunPattern::OnDemand,
            None | Some(false) => RunPattern::WithItsHost,
        };

        let load = GuestLoad {
            cpu: mean(loads.iter().map(|load| load.cpu)).unwrap_or_default(),
            bytes_per_second: mean(loads.iter().map(|load| load.bytes_per_second))
                .unwrap_or_default(),
            ..GuestLoad::default()
        };
        let memory_bytes = mean(memory.into_iter()).map(|bytes| bytes as u64);
        let step = samples.last().map(HistoryStep::length).unwrap_or_default();
        let has_clients = loads.iter().any(|load| has_client(load, &idle));
        GuestUse {
            runs,
            half_hours,
            step,
            idle,
            defaults,
            has_constant_load,
            has_clients,
            load,
            memory_bytes,
        }
    }

    /// The thresholds that its rule needs: higher ones where its idle load reaches a default, and
    /// lower ones where the defaults would miss its regular use.
    pub fn thresholds(&self, zone: &TimeZone) -> Vec<(Sign, u64)> {
        let advised = self.defaults.advised(&self.idle).filter(|_| self.is_used_at_times());
        let Some(advised) = advised else { return Vec::new() };
        let is_regularly_missed = |sign| {
            let light_use = self.when(|activity| activity == Activity::LightUse(sign));
            !WeeklyUse::of(&light_use, zone, true).regular().is_empty()
        };

        let mut needed: Vec<_> = advised
            .shown()
            .filter(|(sign, _)| self.defaults.is_reached(*sign, &self.idle))
            .collect();
        needed.extend(light_thresholds(&self.idle, self.defaults).into_iter().flat_map(
            |thresholds| thresholds.shown().filter(|(sign, _)| is_regularly_missed(*sign)),
        ));

        // Either key for traffic also switches off the default for what a guest receives.
        let names_traffic = needed.iter().any(|(sign, _)| *sign != Sign::Cpu);
        if self.defaults.is_reached(Sign::Received, &self.idle) && !names_traffic {
            needed.extend(self.defaults.shown().filter(|(sign, _)| *sign == Sign::Traffic));
        }
        needed
    }

    /// Each half hour of its history, and whether its activity `counts`.
    pub fn when(&self, counts: impl Fn(Activity) -> bool) -> Vec<(Timestamp, bool)> {
        self.half_hours.iter().map(|(at, activity)| (*at, counts(*activity))).collect()
    }

    /// How far its history reaches back.
    pub fn known_for(&self) -> Duration {
        HALF_HOUR * u32::try_from(self.half_hours.len()).unwrap_or(u32::MAX)
    }

    /// The share of its history in which it was in use.
    pub fn share(&self) -> f64 {
        let loads = self.half_hours.iter().map(|(_, activity)| activity.is_load());
        mean(loads.map(f64::from)).unwrap_or_default()
    }

    pub fn is_always_busy(&self) -> bool {
        self.has_constant_load || self.share() >= ALWAYS
    }

    /// Whether its history shows use at some hours, and none at others.
    pub fn is_used_at_times(&self) -> bool {
        self.share() > 0.0 && !self.is_always_busy()
    }

    /// The start and end of each time in which its activity `counts`.
    pub fn periods(
        &self,
        counts: fn(Activity) -> bool,
    ) -> impl Iterator<Item = (Timestamp, Timestamp)> {
        self.half_hours
            .chunk_by(move |(_, activity), (_, next)| counts(*activity) == counts(*next))
            .filter(move |run| counts(run[0].1))
            .map(|run| (run[0].0, run[run.len() - 1].0 + HALF_HOUR))
    }
}

fn has_client(average: &GuestLoad, idle: &GuestLoad) -> bool {
    let network = |load: &GuestLoad| load.sent_per_second + load.received_per_second;
    network(average) >= network(idle) * IDLE_WAVERS_UP_TO + CLIENT_BYTES_PER_SECOND
}

/// The thresholds below the `defaults` that are still well above a guest's `idle` level. `traffic`
/// is never among them, because it includes what a guest writes to its logs.
fn light_thresholds(idle: &GuestLoad, defaults: Thresholds) -> Option<Thresholds> {
    let advised = defaults.advised(idle)?;
    let is_silent = idle.sent_per_second * 4.0 <= LIGHT_SENT_BYTES_PER_SECOND as f64;
    Some(Thresholds {
        cpu_percent: advised.cpu_percent.filter(|_| advised.cpu_percent < defaults.cpu_percent),
        sent_per_second: is_silent.then_some(LIGHT_SENT_BYTES_PER_SECOND),
        ..Thresholds::default()
    })
}

/// For each step of a use that the service would miss with its `thresholds`, the sign whose light
/// threshold shows that use.
fn light_signs(
    samples: &[HistoryStep],
    loaded: &[bool],
    idle: GuestLoad,
    thresholds: Thresholds,
) -> Vec<Option<Sign>> {
    let light = light_thresholds(&idle, thresholds).unwrap_or_default();
    let steps: Vec<_> = samples.iter().zip(loaded).collect();

    let mut signs = Vec::new();
    for run in steps.chunk_by(|(_, is_loaded), (_, next)| is_loaded == next) {
        let shows = |signs: &[Sign], thresholds| {
            let busy = run.iter().filter_map(|(step, _)| busy_share(step, idle, thresholds, signs));
            busy.count() * 2 >= run.len()
        };
        let is_missed = *run[0].1 && !shows(&Sign::ALL, thresholds);
        let sign =
            [Sign::Cpu, Sign::Sent].into_iter().find(|sign| is_missed && shows(&[*sign], light));
        signs.extend(std::iter::repeat_n(sign, run.len()));
    }
    signs
}

fn mean(values: impl Iterator<Item = f64>) -> Option<f64> {
    let (sum, count) = values.fold((0.0, 0.0), |(sum, count), value| (sum + value, count + 1.0));
    (count > 0.0).then(|| sum / count)
}

/// The runs of less than [`SHORT_RUN`] that a person began or ended.
struct ShortRuns {
    /// For each sample, whether it belongs to such a run.
    started_for_use: Vec<bool>,
    /// Whether the guest's last run was one; `None` if the guest never ran.
    last_was_short: Option<bool>,
}

impl ShortRuns {
    /// A run counts as a person's if the guest was seen stopped before or after it. A guest that
    /// comes and goes with its host is never seen stopped.
    fn of(samples: &[HistoryStep]) -> ShortRuns {
        if is_seldom_stopped(samples) {
            let started_for_use = vec![false; samples.len()];
            return ShortRuns { started_for_use, last_was_short: Some(false) };
        }

        let runs = |sample: &HistoryStep| matches!(sample.state, StepState::Running { .. });
        let stopped =
            |at: usize| samples.get(at).is_some_and(|sample| sample.state == StepState::Stopped);
        let mut started_for_use = Vec::new();
        let mut last_was_short = None;
        for run in samples.chunk_by(|sample, next| runs(sample) == runs(next)) {
            let at = started_for_use.len();
            let is_running = runs(&run[0]);
            let by_person = at.checked_sub(1).is_some_and(stopped) || stopped(at + run.len());
            let is_short = is_running && by_person && idle_level::length(run) < SHORT_RUN;
            started_for_use.extend(std::iter::repeat_n(is_short, run.len()));
            if is_running {
                last_was_short = Some(is_short);
            }
        }

        ShortRuns { started_for_use, last_was_short }
    }
}

fn is_seldom_stopped(samples: &[HistoryStep]) -> bool {
    let stopped = samples
        .iter()
        .filter(|sample| sample.state != StepState::Unknown)
        .map(|sample| f64::from(u8::from(sample.state == StepState::Stopped)));
    mean(stopped).is_some_and(|share| share < SELDOM_STOPPED)
}

/// The signs by which a use is looked for. Each is judged on its own.
const SIGNS_OF_USE: [Sign; 2] = [Sign::Cpu, Sign::Traffic];

/// The load of a guest while it is not in use.
fn idle_level(samples: &[HistoryStep]) -> GuestLoad {
    let has_idled =
        idle_level::runs(samples).any(|run| idle_level::length(run) >= LONGER_THAN_A_USE);
    let reaches = |thresholds: Thresholds, load: &GuestLoad| {
        SIGNS_OF_USE.iter().any(|sign| thresholds.is_reached(*sign, load))
    };

    let mut loads = idle_level::running_loads(samples);
    let level = idle_level::of(&loads).unwrap_or_default();
    let has_uses_above = Thresholds::USUAL
        .advised(&level)
        .is_some_and(|above| loads.iter().any(|load| reaches(above, load)));
    if has_idled || has_uses_above {
        return level;
    }

    loads.retain(|load| !reaches(Thresholds::USUAL, load));
    idle_level::of(&loads).unwrap_or_default()
}

/// What a step shows.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StepLoad {
    Idle,
    Use,
    /// Load that a backup or a replication explains.
    Job,
}

/// For each step, whether its load was use. The load of a job counts only if no idle step separates
/// it from a use.
fn used_steps(
    samples: &[HistoryStep],
    idle: GuestLoad,
    thresholds: Thresholds,
    jobs: &[Range<Timestamp>],
) -> Vec<bool> {
    let steps: Vec<_> = samples
        .iter()
        .map(|sample| match busy_share(sample, idle, thresholds, &SIGNS_OF_USE) {
            None => StepLoad::Idle,
            Some(busy) if busy <= share_of_jobs(sample, jobs) * BACKUP_SLACK => StepLoad::Job,
            Some(_) => StepLoad::Use,
        })
        .collect();

    steps
        .chunk_by(|step, next| *step != StepLoad::Idle && *next != StepLoad::Idle)
        .flat_map(|run| std::iter::repeat_n(run.contains(&StepLoad::Use), run.len()))
        .collect()
}

/// The least share of a step for which the guest was busy; `None` if that is too short for a use.
/// PVE keeps only the average and the busiest minute, so this is the share for which the load of
/// that minute must have lasted to give that average.
fn busy_share(
    sample: &HistoryStep,
    idle: GuestLoad,
    thresholds: Thresholds,
    signs: &[Sign],
) -> Option<f64> {
    let StepState::Running { average, peak, .. } = sample.state else { return None };
    let step = sample.length();
    let shortest = SHORTEST_USE.max(step / 12).div_duration_f64(step);

    signs
        .iter()
        .filter_map(|&sign| {
            let above_idle = |load| sign.value(load) - sign.value(&idle);
            let share = above_idle(&average) / above_idle(&peak);
            let lasts = thresholds.is_reached(sign, &peak) && share >= shortest;
            // One very busy minute hides how long the rest of a high load has lasted.
            let is_high = thresholds.is_reached(sign, &average)
                && Thresholds::USUAL.is_reached(sign, &average);
            (lasts || is_high).then_some(share.min(1.0))
        })
        .max_by(f64::total_cmp)
}

fn share_of_jobs(sample: &HistoryStep, jobs: &[Range<Timestamp>]) -> f64 {
    let overlaps = jobs.iter().map(|job| {
        job.end.min(sample.until).duration_since(job.start.max(sample.from)).as_secs_f64().max(0.0)
    });
    overlaps.sum::<f64>() / sample.length().as_secs_f64()
}
