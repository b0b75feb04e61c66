//! When a guest was in use, by its history.
//!
//! What counts as load is the service's judgement, by the thresholds of the guest's rule. If the
//! rule has none, they are set well above the guest's idle level, and the proposal writes them into
//! the rule. A guest that its owner starts for some hours is in use for as long as it runs, and so
//! is one with a constant load that the service would count as use, and above which no use shows.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{GuestHistory, GuestLoad, HistoryStep, StepState};
use spot_planner::facts::usage::idle_level;
use spot_planner::facts::usage::thresholds::{Sign, Thresholds};
use spot_policy::UseSettings;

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
    /// Each half hour since PVE first saw it, and whether it was in use then.
    pub half_hours: Vec<(Timestamp, bool)>,
    /// The length of the newest step.
    pub step: Duration,
    /// What it draws while it is not in use.
    idle: GuestLoad,
    /// The thresholds that the service will use for it, unless its rule has others.
    defaults: Thresholds,
    /// Whether its idle level counts as load, and no use shows above it.
    has_constant_load: bool,
    /// The average while it was in use.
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

        let mut half_hours = Vec::new();
        let mut loads = Vec::new();
        let mut memory = Vec::new();
        for ((sample, started), loaded) in samples.iter().zip(started_for_use).zip(loaded) {
            let mut used = false;
            if let StepState::Running { average, memory_bytes, .. } = sample.state {
                used = started || loaded || has_constant_load;
                if used {
                    loads.push(average);
                }
                if let Some(bytes) = memory_bytes {
                    memory.push(bytes as f64);
                }
            }
            let starts = std::iter::successors(Some(sample.from), |at| Some(*at + HALF_HOUR));
            half_hours.extend(starts.take_while(|at| *at < sample.until).map(|at| (at, used)));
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
        GuestUse { runs, half_hours, step, idle, defaults, has_constant_load, load, memory_bytes }
    }

    /// The thresholds that tell its use from its idling, if its history shows both, as far as they
    /// differ from its defaults.
    pub fn thresholds(&self) -> Vec<(Sign, u64)> {
        let advised = self.defaults.advised(&self.idle).filter(|_| self.is_used_at_times());
        let differs = |advised: &(Sign, u64)| self.defaults.shown().all(|usual| usual != *advised);
        advised.into_iter().flat_map(Thresholds::shown).filter(differs).collect()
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
        self.has_constant_load || self.share() >= ALWAYS
    }

    /// Whether its history shows use at some hours, and none at others.
    pub fn is_used_at_times(&self) -> bool {
        self.share() > 0.0 && !self.is_always_busy()
    }

    /// The start and end of each use.
    pub fn periods(&self) -> impl Iterator<Item = (Timestamp, Timestamp)> {
        self.half_hours
            .chunk_by(|(_, used), (_, next)| used == next)
            .filter(|run| run[0].1)
            .map(|run| (run[0].0, run[run.len() - 1].0 + HALF_HOUR))
    }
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
        .map(|sample| match busy_share(sample, idle, thresholds) {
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
fn busy_share(sample: &HistoryStep, idle: GuestLoad, thresholds: Thresholds) -> Option<f64> {
    let StepState::Running { average, peak, .. } = sample.state else { return None };
    let step = sample.length();
    let shortest = SHORTEST_USE.max(step / 12).div_duration_f64(step);

    SIGNS_OF_USE
        .into_iter()
        .filter_map(|sign| {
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

#[cfg(test)]
mod tests {
    use super::PresentState::{OffWithHost, Running, Stopped};
    use super::*;

    /// One half hour for each character: no data, stopped, idle, a spike of a minute, ten busy
    /// minutes, busy, music, an empty game server, full processors, and a download without load on
    /// the processors.
    fn history(text: &str) -> GuestHistory {
        let load =
            |cpu, bytes_per_second| GuestLoad { cpu, bytes_per_second, ..GuestLoad::default() };
        let running = |average, peak| StepState::Running { average, peak, memory_bytes: None };
        let sample = |(sign, at): (char, u32)| {
            let state = match sign {
                ' ' => StepState::Unknown,
                '_' => StepState::Stopped,
                '.' => running(load(0.01, 100.0), load(0.02, 900.0)),
                '!' => running(load(0.03, 100.0), load(0.6, 900.0)),
                't' => running(load(0.07, 100.0), load(0.2, 900.0)),
                '#' => running(load(0.4, 100.0), load(0.9, 900.0)),
                'm' => running(load(0.01, 4e4), load(0.02, 6e4)),
                'g' => running(load(0.18, 12e3), load(0.21, 15e3)),
                'F' => running(load(0.98, 100.0), load(1.0, 900.0)),
                _ => running(load(0.01, 3e6), load(0.02, 5e6)),
            };
            let from = Timestamp::UNIX_EPOCH + HALF_HOUR * at;
            HistoryStep { from, until: from + HALF_HOUR, state }
        };
        GuestHistory { steps: text.chars().zip(0..).map(sample).collect(), cores: Some(2) }
    }

    fn judged(text: &str, state: PresentState) -> (String, RunPattern) {
        let found = GuestUse::of(&history(text), state, None, &[]);
        (
            found.half_hours.iter().map(|(_, used)| if *used { '#' } else { '-' }).collect(),
            found.runs,
        )
    }

    #[test]
    fn load_is_use_unless_it_lasts_only_a_minute() {
        assert_eq!(judged("  ..!.t.#.n.", Running), ("----#-#-#-".into(), RunPattern::WithItsHost));
    }

    #[test]
    fn music_is_use_of_a_guest_that_is_otherwise_quiet() {
        assert_eq!(judged("...mm...", Running).0, "---##---");
        assert_eq!(thresholds("...mm..."), [(Sign::Cpu, 5), (Sign::Traffic, 20_000)]);
    }

    fn thresholds(text: &str) -> Vec<(Sign, u64)> {
        GuestUse::of(&history(text), Running, None, &[]).thresholds()
    }

    #[test]
    fn a_use_shows_above_an_idle_level_that_is_higher_than_the_usual_threshold() {
        let day = format!("{}####gggg", "g".repeat(40));
        assert_eq!(judged(&day, Running).0, day.replace('g', "-"));
        // After a whole day, the service raises the default for the processors by itself.
        assert_eq!(thresholds(&day), [(Sign::Traffic, 50_000)]);
    }

    #[test]
    fn a_constant_load_is_always_busy_unless_the_service_takes_it_for_idle_load() {
        let whole_day = |sign: &str| sign.repeat(48);
        let with_a_night_off = |sign: &str| format!("{0}{1}{0}", sign.repeat(36), " ".repeat(12));

        for (text, expected) in [
            (whole_day("g"), false),
            (with_a_night_off("g"), true),
            (whole_day("F"), true),
            (with_a_night_off("F"), true),
            (whole_day("n"), true),
            (with_a_night_off("n"), true),
        ] {
            let found = GuestUse::of(&history(&text), Running, None, &[]);
            assert_eq!((found.is_always_busy(), found.thresholds()), (expected, vec![]), "{text}");
        }
    }

    #[test]
    fn the_load_of_a_guest_whose_host_is_on_only_for_its_use_is_no_idle_level() {
        let evenings = format!("######{}", " ".repeat(42)).repeat(3);
        assert_eq!(judged(&evenings, OffWithHost).0, evenings.replace(' ', "-"));
        assert_eq!(thresholds(&evenings), [(Sign::Cpu, 5), (Sign::Traffic, 20_000)]);
    }

    #[test]
    fn a_high_idle_level_is_found_in_short_evenings_with_uses_above_it() {
        let evenings = format!("ggggg##ggggg{}", " ".repeat(36)).repeat(3);
        assert_eq!(thresholds(&evenings), [(Sign::Cpu, 27), (Sign::Traffic, 50_000)]);
    }

    #[test]
    fn the_thresholds_of_a_rule_count_in_the_history_too() {
        let only_traffic = Thresholds { cpu_percent: None, ..Thresholds::USUAL };
        let found = GuestUse::of(&history("..#.m.n."), Running, Some(only_traffic), &[]);
        assert_eq!(found.periods().count(), 1);
    }

    #[test]
    fn the_load_of_a_backup_prolongs_a_use_and_is_none_itself() {
        let at = |step: u32| Timestamp::UNIX_EPOCH + HALF_HOUR * step;
        let found =
            GuestUse::of(&history("..nn...##n..n."), Running, None, &[at(2)..at(4), at(9)..at(10)]);
        assert_eq!(found.periods().collect::<Vec<_>>(), [(at(7), at(10)), (at(12), at(13))]);
    }

    #[test]
    fn a_guest_that_a_person_started_is_in_use_but_not_one_that_came_with_its_host() {
        assert_eq!(judged("__...__", OffWithHost), ("--###--".into(), RunPattern::OnDemand));
        assert_eq!(judged(".  .#.  ", OffWithHost), ("----#---".into(), RunPattern::WithItsHost));
        let for_good = format!("_{}", ".".repeat(60));
        assert_eq!(judged(&for_good, Running), ("-".repeat(61), RunPattern::WithItsHost));
        assert_eq!(judged("...._....", Running), ("-".repeat(9), RunPattern::WithItsHost));
        assert_eq!(judged("___", OffWithHost).1, RunPattern::Never);
        assert_eq!(judged("", Running).1, RunPattern::WithItsHost);
    }

    #[test]
    fn a_stop_counts_before_the_history_shows_it() {
        assert_eq!(judged("........", Stopped).1, RunPattern::OnDemand);
        assert_eq!(judged("......._", Stopped).1, RunPattern::OnDemand);
        assert_eq!(judged("........", OffWithHost).1, RunPattern::WithItsHost);
    }
}
