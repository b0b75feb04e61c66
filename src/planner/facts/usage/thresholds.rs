//! From which load a guest is busy: by its rule, or else by the defaults, which its idle level or
//! `spot learn` may raise.
//!
//! **Does not know:** whose load it is, or for how long that must last.

use std::fmt;

use serde::{Deserialize, Serialize};
use spot_model::GuestLoad;
use spot_model::history::rate_in_words;
use spot_policy::{BytesPerSecond, Idle, UseSettings};

/// Unless the policy says otherwise, a guest has load from this share of its processors.
const USUAL_PERCENT: u32 = 10;
/// In a guest with many processors, this share of a single one is load. A job on a graphics card
/// takes no more. So it is also the limit of an idle level.
const ONE_CORE_PERCENT: f64 = 90.0;
/// A guest also has load from this much traffic over its network cards and disks. An idle one only
/// writes its logs. It is also the limit of an idle level, for all traffic and for what is received.
pub const USUAL_BYTES_PER_SECOND: u64 = 1_000_000;
/// A guest also has load while it sends this much over the network. Music takes about 40 kB/s.
const SENT_BYTES_PER_SECOND: u64 = 30_000;
/// A film takes 250 kB/s or more. So a guest has load while it receives this much, and it is the
/// limit of an idle level for what is sent.
const FILM_BYTES_PER_SECOND: u64 = 200_000;
/// An idle load wavers, but stays below this multiple of its level.
pub const JUST_ABOVE_IDLE: f64 = 1.5;
/// The threshold of the advice is this multiple of a low idle level, to notice light uses too.
const WELL_ABOVE_IDLE: f64 = 4.0;
/// No threshold of the advice is lower than these.
const LOWEST_PERCENT: f64 = 5.0;
const LOWEST_BYTES_PER_SECOND: f64 = 20_000.0;
/// Above this level the processors have no room left in which a use could show.
const HIGHEST_IDLE_PERCENT: f64 = 90.0;

/// A measure by which a guest can be busy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Sign {
    /// In percent.
    Cpu,
    /// In bytes per second, over network cards and disks.
    Traffic,
    /// In bytes per second.
    Sent,
    /// In bytes per second. It has no key: a rule with `traffic` or `sent` switches it off.
    Received,
}

impl Sign {
    pub const ALL: [Sign; 4] = [Sign::Cpu, Sign::Traffic, Sign::Sent, Sign::Received];

    pub fn value(self, load: &GuestLoad) -> f64 {
        match self {
            Sign::Cpu => load.cpu * 100.0,
            Sign::Traffic => load.bytes_per_second,
            Sign::Sent => load.sent_per_second,
            Sign::Received => load.received_per_second,
        }
    }

    /// Its default for a quiet guest with few processors.
    pub fn usual(self) -> f64 {
        match self {
            Sign::Cpu => f64::from(USUAL_PERCENT),
            Sign::Traffic => USUAL_BYTES_PER_SECOND as f64,
            Sign::Sent => SENT_BYTES_PER_SECOND as f64,
            Sign::Received => FILM_BYTES_PER_SECOND as f64,
        }
    }

    /// Its default for a quiet guest with so many processors. `idle` is that of its host.
    fn default_for(self, idle: Option<Idle>, cores: u32) -> f64 {
        match (self, idle) {
            (Sign::Cpu, Some(idle)) => f64::from(idle.below_percent),
            (Sign::Cpu, None) => self.usual().min(self.limit(cores)),
            (Sign::Traffic | Sign::Sent | Sign::Received, _) => self.usual(),
        }
    }

    /// A steady load of this much or more is real work, unless the owner says otherwise.
    pub fn limit(self, cores: u32) -> f64 {
        match self {
            Sign::Cpu => ONE_CORE_PERCENT / f64::from(cores.max(1)),
            Sign::Traffic | Sign::Received => USUAL_BYTES_PER_SECOND as f64,
            Sign::Sent => FILM_BYTES_PER_SECOND as f64,
        }
    }

    /// Whether these settings replace its default, so that no idle level changes its threshold.
    pub fn is_set_by(self, settings: &UseSettings) -> bool {
        match self {
            Sign::Cpu => settings.cpu_percent.is_some(),
            Sign::Traffic => settings.traffic.is_some(),
            Sign::Sent => settings.sent.is_some(),
            Sign::Received => false,
        }
    }

    /// The key under `in_use` and the value that give this sign a `threshold`, or ignore it. What a
    /// guest receives can only be ignored, by naming the default for its traffic.
    pub fn written(self, threshold: Option<u64>) -> (&'static str, String) {
        let rate = |rate| BytesPerSecond(rate).to_string();
        let (key, value) = match self {
            Sign::Cpu => ("cpu", threshold.map(|percent| format!("{percent}%"))),
            Sign::Traffic => ("traffic", threshold.map(rate)),
            Sign::Sent => ("sent", threshold.map(rate)),
            Sign::Received => ("traffic", Some(rate(USUAL_BYTES_PER_SECOND))),
        };
        (key, value.unwrap_or_else(|| "ignore".to_owned()))
    }

    /// A value for this sign's key in a rule, for a guest with this idle `level`. It has no limit,
    /// because the owner confirms it. `None` if no use could reach it, or if the sign has no key.
    pub fn threshold_for_rule(self, level: f64) -> Option<u64> {
        let above = |lowest: f64| {
            (level * WELL_ABOVE_IDLE).clamp(lowest, self.usual().max(level * JUST_ABOVE_IDLE))
        };
        let in_tens_of_kilobytes =
            |rate: f64| ((rate / 10_000.0).round() as u64).saturating_mul(10_000);

        match self {
            Sign::Cpu => {
                let percent = above(LOWEST_PERCENT).min(level.midpoint(100.0));
                (level.round() <= HIGHEST_IDLE_PERCENT).then_some(percent.round() as u64)
            }
            Sign::Traffic => Some(in_tens_of_kilobytes(above(LOWEST_BYTES_PER_SECOND))),
            Sign::Sent => Some(in_tens_of_kilobytes(above(self.usual()))),
            Sign::Received => None,
        }
    }
}

/// A `default` with room for an idle `level` to waver. A use that would reach the default on a quiet
/// guest still reaches the result.
fn with_margin(default: f64, level: f64) -> f64 {
    (level * JUST_ABOVE_IDLE).min(level + default).max(default)
}

/// The levels from which a guest has load. Reaching one of them is enough.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Thresholds {
    pub cpu_percent: Option<f64>,
    pub bytes_per_second: Option<u64>,
    pub sent_per_second: Option<u64>,
    pub received_per_second: Option<u64>,
}

impl Thresholds {
    /// The defaults for a quiet guest with few processors.
    pub const USUAL: Thresholds = Thresholds {
        cpu_percent: Some(USUAL_PERCENT as f64),
        bytes_per_second: Some(USUAL_BYTES_PER_SECOND),
        sent_per_second: Some(SENT_BYTES_PER_SECOND),
        received_per_second: Some(FILM_BYTES_PER_SECOND),
    };

    /// The thresholds of a guest with these settings, so many processors and this idle `level`.
    /// `idle` is that of its host.
    pub fn of(
        settings: &UseSettings,
        idle: Option<Idle>,
        cores: u32,
        level: GuestLoad,
    ) -> Thresholds {
        Thresholds::with_defaults(settings, |sign| {
            let (default, level) = (sign.default_for(idle, cores), sign.value(&level));
            Some(if level < sign.limit(cores) { with_margin(default, level) } else { default })
        })
    }

    /// The same for a `level` that the owner has confirmed as idle load. It has no limit, and a
    /// default that it reaches becomes what a rule for that load would have.
    pub fn confirmed(
        settings: &UseSettings,
        idle: Option<Idle>,
        cores: u32,
        level: GuestLoad,
    ) -> Thresholds {
        Thresholds::with_defaults(settings, |sign| {
            let (default, level) = (sign.default_for(idle, cores), sign.value(&level));
            if sign == Sign::Received {
                Some(default.max(level * JUST_ABOVE_IDLE))
            } else if level < default {
                Some(with_margin(default, level))
            } else {
                sign.threshold_for_rule(level).map(|threshold| threshold as f64)
            }
        })
    }

    /// The thresholds of `settings`, and otherwise the `default` of each sign, if it has one.
    fn with_defaults(settings: &UseSettings, default: impl Fn(Sign) -> Option<f64>) -> Thresholds {
        let default_rate = |sign| default(sign).map(|rate| rate as u64);
        let rate = |threshold, sign| {
            settings.applied(threshold, |BytesPerSecond(rate)| Some(rate), default_rate(sign))?
        };
        let percent = |percent| Some(f64::from(percent));
        let judges_traffic_itself =
            settings.traffic.is_some() || settings.sent.is_some() || settings.when.is_some();

        Thresholds {
            cpu_percent: settings
                .applied(settings.cpu_percent, percent, default(Sign::Cpu))
                .flatten(),
            bytes_per_second: rate(settings.traffic, Sign::Traffic),
            sent_per_second: rate(settings.sent, Sign::Sent),
            received_per_second: default_rate(Sign::Received).filter(|_| !judges_traffic_itself),
        }
    }

    /// The higher threshold of each sign. A sign counts only if it does in both.
    pub fn at_least(self, other: Thresholds) -> Thresholds {
        let higher = |own: Option<u64>, other: Option<u64>| Some(own?.max(other?));
        Thresholds {
            cpu_percent: self.cpu_percent.zip(other.cpu_percent).map(|(own, other)| own.max(other)),
            bytes_per_second: higher(self.bytes_per_second, other.bytes_per_second),
            sent_per_second: higher(self.sent_per_second, other.sent_per_second),
            received_per_second: higher(self.received_per_second, other.received_per_second),
        }
    }

    /// The thresholds that the advice proposes instead of these defaults, for a guest with this idle
    /// `level`. They are lower if it is quiet, and higher only where its level reaches a default.
    /// `None` if that level leaves the processors no room.
    pub fn advised(self, level: &GuestLoad) -> Option<Thresholds> {
        let rate = |sign: Sign, at_most: Option<u64>| {
            let for_rule = sign.threshold_for_rule(sign.value(level));
            if self.is_reached(sign, level) { for_rule } else { for_rule.min(at_most) }
        };
        // A rule with `traffic` must still notice the film that its guest receives.
        let film = level.bytes_per_second as u64 / 10_000 * 10_000 + FILM_BYTES_PER_SECOND;

        let percent = Sign::Cpu.threshold_for_rule(Sign::Cpu.value(level))? as f64;
        let default_percent = self.cpu_percent.filter(|_| !self.is_reached(Sign::Cpu, level));
        Some(Thresholds {
            cpu_percent: Some(default_percent.map_or(percent, |default| default.min(percent))),
            bytes_per_second: rate(Sign::Traffic, self.bytes_per_second.min(Some(film))),
            sent_per_second: rate(Sign::Sent, self.sent_per_second),
            received_per_second: None,
        })
    }

    /// Whether no load counts at all.
    pub fn is_empty(self) -> bool {
        self == Thresholds::default()
    }

    /// The threshold for the processors as it is shown.
    pub fn whole_cpu_percent(self) -> Option<u32> {
        self.cpu_percent.map(|percent| percent.round().max(1.0) as u32)
    }

    /// The signs that count, each with its threshold as it is shown.
    pub fn shown(self) -> impl Iterator<Item = (Sign, u64)> {
        let cpu = self.whole_cpu_percent().map(u64::from);
        let values = [cpu, self.bytes_per_second, self.sent_per_second, self.received_per_second];
        Sign::ALL.into_iter().zip(values).filter_map(|(sign, value)| Some((sign, value?)))
    }

    /// Whether `load` reaches the threshold of this sign.
    pub fn is_reached(self, sign: Sign, load: &GuestLoad) -> bool {
        let reaches =
            |least: Option<u64>| least.is_some_and(|least| sign.value(load) >= least as f64);
        match sign {
            Sign::Cpu => self.cpu_percent.is_some_and(|percent| load.cpu >= percent / 100.0),
            Sign::Traffic => reaches(self.bytes_per_second),
            Sign::Sent => reaches(self.sent_per_second),
            Sign::Received => reaches(self.received_per_second),
        }
    }

    /// Whether `load` reaches any threshold.
    pub fn is_load(self, load: &GuestLoad) -> bool {
        Sign::ALL.into_iter().any(|sign| self.is_reached(sign, load))
    }

    /// Whether `load` reaches the threshold for the processors, and no other.
    pub fn is_cpu_alone(self, load: &GuestLoad) -> bool {
        Sign::ALL.into_iter().all(|sign| self.is_reached(sign, load) == (sign == Sign::Cpu))
    }
}

/// `12 % CPU, 1 MB/s of network and disk traffic or 60 kB/s sent`
impl fmt::Display for Thresholds {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = |(sign, from)| match sign {
            Sign::Cpu => format!("{from} % CPU"),
            Sign::Traffic => format!("{} of network and disk traffic", rate_in_words(from)),
            Sign::Sent => format!("{} sent", rate_in_words(from)),
            Sign::Received => format!("{} received", rate_in_words(from)),
        };

        match &self.shown().map(words).collect::<Vec<_>>()[..] {
            [] => f.write_str("no load at all"),
            [only] => f.write_str(only),
            [first @ .., last] => write!(f, "{} or {last}", first.join(", ")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The percent of CPU, and the kB/s in all, sent and received; 0 for a sign that does not count.
    fn thresholds(in_use: &str, cores: u32, level: [f64; 3]) -> [u64; 4] {
        thresholds_by(Thresholds::of, in_use, cores, level)
    }

    fn thresholds_by(
        rule: fn(&UseSettings, Option<Idle>, u32, GuestLoad) -> Thresholds,
        in_use: &str,
        cores: u32,
        [cpu, sent, received]: [f64; 3],
    ) -> [u64; 4] {
        let policy = spot_policy::text::must_read(&format!(
            "hosts: {{ a: {{ tier: low }} }}\nguests: [{{ match: {{ any: true }}, in_use: {in_use} }}]"
        ));
        let level = GuestLoad {
            cpu: cpu / 100.0,
            bytes_per_second: (sent + received) * 1e3,
            sent_per_second: sent * 1e3,
            received_per_second: received * 1e3,
        };

        let found = rule(policy.guest_rules()[0].use_settings().unwrap(), None, cores, level);
        Sign::ALL.map(|sign| match found.shown().find(|(shown, _)| *shown == sign) {
            Some((Sign::Cpu, percent)) => percent,
            Some((_, rate)) => rate / 1_000,
            None => 0,
        })
    }

    #[test]
    fn each_threshold_replaces_only_its_own_default() {
        for (in_use, cores, expected) in [
            ("wait", 4, [10, 1_000, 30, 200]),
            ("wait", 18, [5, 1_000, 30, 200]),
            ("{ cpu: 25% }", 18, [25, 1_000, 30, 200]),
            ("{ sent: ignore }", 4, [10, 1_000, 0, 0]),
            ("{ traffic: 2 MB/s }", 4, [10, 2_000, 30, 0]),
            ("{ when: streams > 0 }", 4, [0, 0, 0, 0]),
            ("{ when: streams > 0, traffic: 2 MB/s }", 4, [0, 2_000, 0, 0]),
        ] {
            assert_eq!(
                thresholds(in_use, cores, [0.0; 3]),
                expected,
                "{in_use} with {cores} cores"
            );
        }
    }

    #[test]
    fn an_idle_level_below_its_limit_raises_the_default() {
        for (what, cores, level, expected) in [
            ("a quiet guest", 4, [4.0, 5.0, 5.0], [10, 1_000, 30, 200]),
            ("by half", 4, [12.0, 40.0, 200.0], [18, 1_000, 60, 300]),
            ("by the default at most", 1, [40.0, 120.0, 500.0], [50, 1_000, 150, 700]),
            ("just below the limits", 4, [20.0, 190.0, 0.0], [30, 1_000, 220, 200]),
            ("also that of all traffic", 4, [1.0, 0.0, 900.0], [10, 1_350, 30, 1_100]),
            ("real work", 4, [25.0, 200.0, 2e3], [10, 1_000, 30, 200]),
            ("many processors", 18, [4.0, 0.0, 0.0], [6, 1_000, 30, 200]),
        ] {
            assert_eq!(thresholds("wait", cores, level), expected, "{what}");
        }

        let stated = thresholds("{ cpu: 8%, sent: 20 kB/s }", 4, [12.0, 40.0, 0.0]);
        assert_eq!(stated, [8, 1_000, 20, 0]);
    }

    #[test]
    fn a_confirmed_level_raises_the_defaults_without_a_limit() {
        for (what, in_use, level, expected) in [
            ("a monitoring agent", "wait", [8.0, 40.0, 5.0], [12, 1_000, 60, 200]),
            ("a recorder", "wait", [30.0, 0.0, 2e3], [45, 3_000, 30, 3_000]),
            ("full processors", "wait", [95.0, 0.0, 0.0], [0, 1_000, 30, 200]),
            ("a threshold of the rule", "{ cpu: 20% }", [30.0, 400.0, 0.0], [20, 1_000, 600, 200]),
        ] {
            assert_eq!(thresholds_by(Thresholds::confirmed, in_use, 4, level), expected, "{what}");
        }
    }

    #[test]
    fn the_advice_exceeds_a_default_only_for_a_level_beyond_its_limit() {
        for (what, cores, [cpu, traffic, sent], expected) in [
            ("a quiet guest", 2, [1.0, 0.0, 0.0], [5, 20_000, 30_000]),
            ("a noisy one", 2, [30.0, 190e3, 120e3], [40, 390_000, 150_000]),
            ("a recorder", 4, [25.0, 2e6, 0.0], [38, 3_000_000, 30_000]),
        ] {
            let level = GuestLoad {
                cpu: cpu / 100.0,
                bytes_per_second: traffic,
                sent_per_second: sent,
                received_per_second: 0.0,
            };
            let advised = Thresholds::of(&UseSettings::USUAL, None, cores, level).advised(&level);
            let advised: Vec<_> = advised.unwrap().shown().map(|(_, value)| value).collect();
            assert_eq!(advised, expected, "{what}");
        }
    }

    #[test]
    fn the_threshold_for_a_rule_lies_above_the_level_and_within_reach_of_a_use() {
        for (sign, level, expected) in [
            (Sign::Cpu, 0.0, Some(5)),
            (Sign::Cpu, 4.0, Some(10)),
            (Sign::Cpu, 25.0, Some(38)),
            (Sign::Cpu, 90.0, Some(95)),
            (Sign::Cpu, 91.0, None),
            (Sign::Traffic, 0.0, Some(20_000)),
            (Sign::Traffic, 190e3, Some(760_000)),
            (Sign::Traffic, 2e6, Some(3_000_000)),
            (Sign::Sent, 12e3, Some(30_000)),
            (Sign::Sent, 200e3, Some(300_000)),
        ] {
            assert_eq!(sign.threshold_for_rule(level), expected, "{sign:?} at {level}");
        }
    }
}
