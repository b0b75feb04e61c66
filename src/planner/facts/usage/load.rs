//! Decides when the load of a guest or host counts as use.
//!
//! Real load is not flat: a player fetches a film in bursts, and an idle guest has a spike whenever
//! its cron jobs run. So load is use when it lasts for more than two minutes or returns within
//! five. A signal counts at once.
//!
//! **Does not know:** whose load it is, or what waits for its end.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{Cpu, LoadRecord, LoadSample, LoadStretch};
use spot_policy::{BytesPerSecond, Idle, UseSettings};

/// Unless the policy says otherwise, a guest has load from this share of its processors.
pub const USUAL_PERCENT: u32 = 10;
/// In a guest with many processors, this share of a single one is load. A job on a graphics card
/// takes no more.
const ONE_CORE_PERCENT: f64 = 90.0;
/// A guest also has load from this much traffic over its network cards and disks. An idle one only
/// writes its logs.
pub const USUAL_BYTES_PER_SECOND: u64 = 1_000_000;
/// A guest also has load while it sends this much over the network. Music takes
/// about 40 kB/s, and a film 250 kB/s or more.
pub const SENT_BYTES_PER_SECOND: u64 = 30_000;
/// Load that lasts longer than this counts as use.
pub const LONGEST_SPIKE: Duration = Duration::from_mins(2);
/// Load that returns within this time counts as use, however short it is.
pub const BURST_RETURNS_WITHIN: Duration = Duration::from_mins(5);
/// Load that is not yet use delays a sleep by this much in all.
pub const SPIKES_DELAY_AT_MOST: Duration = Duration::from_mins(6);

/// The levels from which a guest has load. Reaching one of them is enough.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Thresholds {
    pub cpu_percent: Option<f64>,
    pub bytes_per_second: Option<u64>,
    pub sent_per_second: Option<u64>,
}

impl Thresholds {
    /// The defaults for a guest with few processors.
    pub const USUAL: Thresholds = Thresholds {
        cpu_percent: Some(USUAL_PERCENT as f64),
        bytes_per_second: Some(USUAL_BYTES_PER_SECOND),
        sent_per_second: Some(SENT_BYTES_PER_SECOND),
    };

    /// The thresholds of a guest with these settings and so many processors. `idle` is that of its
    /// host.
    pub fn of(settings: &UseSettings, idle: Option<Idle>, cores: u32) -> Thresholds {
        let usual_percent = match idle {
            Some(idle) => f64::from(idle.below_percent),
            None => f64::from(USUAL_PERCENT).min(ONE_CORE_PERCENT / f64::from(cores.max(1))),
        };
        let rate =
            |threshold, usual| settings.applied(threshold, |BytesPerSecond(rate)| rate, usual);

        Thresholds {
            cpu_percent: settings.applied(settings.cpu_percent, f64::from, usual_percent),
            bytes_per_second: rate(settings.traffic, USUAL_BYTES_PER_SECOND),
            sent_per_second: rate(settings.sent, SENT_BYTES_PER_SECOND),
        }
    }

    /// Whether no load counts at all.
    pub fn is_empty(self) -> bool {
        self == Thresholds::default()
    }

    /// The threshold for the processors as it is shown.
    pub fn whole_cpu_percent(self) -> Option<u32> {
        self.cpu_percent.map(|percent| percent.round().max(1.0) as u32)
    }

    /// Whether these measurements are load. `cpu_share` is 1 if all processors are busy.
    pub fn is_load(self, cpu_share: f64, bytes_per_second: f64, sent_per_second: f64) -> bool {
        let reaches =
            |rate: f64, least: Option<u64>| least.is_some_and(|least| rate >= least as f64);
        self.cpu_percent.is_some_and(|percent| cpu_share >= percent / 100.0)
            || reaches(bytes_per_second, self.bytes_per_second)
            || reaches(sent_per_second, self.sent_per_second)
    }
}

/// The share of the processors that is busy.
pub fn share(cpu: Cpu) -> f64 {
    cpu.used_millicores as f64 / (f64::from(cpu.cores.max(1)) * 1000.0)
}

/// Whether a guest or host is in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum UseState {
    Unused,
    /// There is or was load that may still turn out to be use.
    Uncertain,
    /// The use pauses, and is over at this time unless it goes on.
    Paused {
        over_at: Timestamp,
    },
    Active,
}

impl UseState {
    pub fn is_in_use(self) -> bool {
        matches!(self, UseState::Paused { .. } | UseState::Active)
    }
}

/// The record after one more observation.
pub fn after_sample(before: LoadRecord, sample: LoadSample, now: Timestamp) -> LoadRecord {
    let resumed = (before.sample == LoadSample::Unmeasured).then_some(now);
    let before = LoadRecord { measured_since: resumed.or(before.measured_since), ..before };
    let stretch = match sample {
        LoadSample::Use => Some(LoadStretch { is_use: true, ..with_load(before.stretch, now) }),
        LoadSample::Load => Some(with_load(before.stretch, now)),
        LoadSample::Quiet => before.stretch.map(|stretch| ended(stretch, now)),
        LoadSample::Unmeasured | LoadSample::Awaited | LoadSample::Unreadable => {
            return unmeasured(before, sample, now);
        }
    };

    // The time between two observations counts as use.
    let use_until =
        stretch.filter(|stretch| stretch.is_use).map(|stretch| stretch.until.unwrap_or(now));
    LoadRecord { looked: now, sample, stretch, last_use: use_until.or(before.last_use), ..before }
}

/// The record after an observation of a guest that has load while it may still be starting. Such
/// load does not count as use, however long it lasts. But it may be the first burst of a use.
pub fn after_load_at_start(before: LoadRecord, now: Timestamp) -> LoadRecord {
    let stretch = Some(LoadStretch { since: now, until: None, is_use: false });
    LoadRecord { sample: LoadSample::Load, stretch, ..after_sample(before, LoadSample::Quiet, now) }
}

/// The stretch to which load at `now` belongs.
fn with_load(last: Option<LoadStretch>, now: Timestamp) -> LoadStretch {
    match last {
        Some(stretch @ LoadStretch { until: None, since, is_use }) => {
            LoadStretch { is_use: is_use || now > since + LONGEST_SPIKE, ..stretch }
        }
        Some(LoadStretch { until: Some(ended), .. }) => {
            LoadStretch { since: now, until: None, is_use: now <= ended + BURST_RETURNS_WITHIN }
        }
        None => LoadStretch { since: now, until: None, is_use: false },
    }
}

fn ended(stretch: LoadStretch, now: Timestamp) -> LoadStretch {
    LoadStretch { until: stretch.until.or(Some(now)), ..stretch }
}

/// The record after a sample that measured nothing, for example during a backup. Such time does not
/// count as quiet, so the end of a use moves by as much. It neither begins a use nor makes one of a
/// spike.
fn unmeasured(before: LoadRecord, sample: LoadSample, now: Timestamp) -> LoadRecord {
    let passed = Duration::try_from(now.duration_since(before.looked)).unwrap_or_default();
    let stretch = before.stretch.map(|stretch| {
        if stretch.is_use {
            LoadStretch { until: stretch.until.map(|until| until + passed), ..stretch }
        } else {
            ended(stretch, now)
        }
    });

    let last_use = before.last_use.map(|at| at + passed);
    LoadRecord { looked: now, sample, stretch, last_use, ..before }
}

/// What a record says at `now`, if a use is over after `quiet_for` without any.
pub fn state(record: &LoadRecord, quiet_for: Duration, now: Timestamp) -> UseState {
    let goes_on = record.stretch.is_some_and(|stretch| stretch.is_use && stretch.until.is_none());
    if goes_on || record.sample == LoadSample::Unreadable {
        return UseState::Active;
    }
    if let Some(over_at) = record.last_use.map(|last| last + quiet_for).filter(|at| now < *at) {
        return UseState::Paused { over_at };
    }

    let has_recent_spike = record.stretch.is_some_and(|stretch| {
        !stretch.is_use && stretch.until.is_none_or(|ended| now < ended + BURST_RETURNS_WITHIN)
    });
    if has_recent_spike { UseState::Uncertain } else { UseState::Unused }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One observation a minute. `#` is load, `S` a signal that holds, `?` not measured, and `!` a
    /// signal that cannot be read. The answer has `A`ctive, `p`aused, `u`ncertain, or a dot.
    fn states_after(samples: &str) -> String {
        let mut record = LoadRecord::default();
        let next_state = |(symbol, minute): (char, u64)| {
            let sample = match symbol {
                '#' => LoadSample::Load,
                'S' => LoadSample::Use,
                '?' => LoadSample::Unmeasured,
                '!' => LoadSample::Unreadable,
                _ => LoadSample::Quiet,
            };

            let now = Timestamp::UNIX_EPOCH + Duration::from_mins(minute);
            record = after_sample(record, sample, now);
            match state(&record, Duration::from_mins(8), now) {
                UseState::Unused => '.',
                UseState::Uncertain => 'u',
                UseState::Paused { .. } => 'p',
                UseState::Active => 'A',
            }
        };

        samples.chars().zip(0..).map(next_state).collect()
    }

    #[test]
    fn each_threshold_replaces_only_its_own_default() {
        for (in_use, cores, expected) in [
            ("wait", 4, (Some(10.0), Some(1_000_000), Some(30_000))),
            ("wait", 18, (Some(5.0), Some(1_000_000), Some(30_000))),
            ("{ cpu: 25% }", 18, (Some(25.0), Some(1_000_000), Some(30_000))),
            ("{ sent: ignore }", 4, (Some(10.0), Some(1_000_000), None)),
            ("{ when: streams > 0 }", 4, (None, None, None)),
            ("{ when: streams > 0, traffic: 2 MB/s }", 4, (None, Some(2_000_000), None)),
        ] {
            let policy = spot_policy::text::must_read(&format!(
                "hosts: {{ a: {{ tier: low }} }}\nguests: [{{ match: {{ any: true }}, in_use: {in_use} }}]"
            ));
            let found =
                Thresholds::of(policy.guest_rules()[0].use_settings().unwrap(), None, cores);
            let found = (found.cpu_percent, found.bytes_per_second, found.sent_per_second);
            assert_eq!(found, expected, "{in_use} with {cores} cores");
        }
    }

    #[test]
    fn load_is_use_when_it_lasts_or_returns() {
        for (what, samples, expected) in [
            ("a spike", ".#.......", ".uuuuuu.."),
            ("two minutes", "###......", "uuuuuuuu."),
            ("longer", "####.........", "uuuApppppppp."),
            ("bursts", "#.....#..", "uuuuuuApp"),
            ("spikes that are further apart", "#......#.", "uuuuuu.uu"),
            ("a spike prolongs no use", "S......#......", "Appppppppuuuu."),
            ("a signal", ".S.", ".Ap"),
            ("a backup begins no use", ".????.#", "......u"),
            ("nor does it join two spikes", "#???????#", "uuuuuu..u"),
            ("it prolongs a use by its length", "S.???........", "Appppppppppp."),
            ("and keeps one going", "S??????????.", "AAAAAAAAAAAp"),
            ("frequent replications end", "S.?..?..?..?..", "Apppppppppppp."),
            ("an unreadable signal leaves no trace", ".!!.", ".AA."),
        ] {
            assert_eq!(states_after(samples), expected, "{what}");
        }
    }
}
