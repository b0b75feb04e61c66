//! `in_use` of a guest's rule: whether `spot` waits while the guest is in use, and what counts as
//! use.

use std::fmt;
use std::time::Duration;

use serde_json::json;
use spot_messages::length;
use spot_yaml::reader::{Located, Reader};
use spot_yaml::yaml::{Value, brief};

use super::condition::{CONDITION, Condition};
use super::frame::ParseContext;
use super::keys::{Notation, Section, nested, section, value};
use super::notations::SOME_LENGTH;
use super::patterns::{BANDWIDTH, SOME_SHARE};
use super::scalars::{self, ValueError};
use crate::describe::Describe;

const CPU_HELP: &str = "write 1 to 100 percent, such as `5%`, or `ignore`";
const TRAFFIC_HELP: &str =
    "write bytes or bits a second, such as `20 kB/s` or `1 Mbit/s`, or `ignore`";

#[derive(Clone, Debug, PartialEq)]
pub enum InUse {
    /// It is not interrupted while it is in use.
    Wait(UseSettings),
    /// Its load is no sign of use.
    Ignore,
}

/// The value from which one measure of load is a sign of use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Threshold<T> {
    From(T),
    Ignore,
}

section! {
    /// When a guest counts as in use, and how long `spot` waits for it to become idle.
    pub struct UseSettings {
        /// The guest is in use when its CPU usage reaches this value, such as `25%`. The default is
        /// 10 % of its CPUs or 90 % of one core, whichever is less; or `idle.below` of its host.
        /// With `ignore`, its CPU usage does not count.
        "cpu" cpu_percent: Option<Threshold<u32>> = CPU, None;
        /// The guest is in use when its network and disk traffic reaches this rate: by default `1
        /// MB/s`. With `ignore`, its traffic does not count.
        "traffic" traffic: Option<Threshold<BytesPerSecond>> = TRAFFIC, None;
        /// The guest is in use when it sends this much over the network: by default `30 kB/s`. With
        /// `ignore`, this sign does not count.
        "sent" sent: Option<Threshold<BytesPerSecond>> = TRAFFIC, None;
        /// The guest is in use while this condition is true, or its signal cannot be read: `streams
        /// > 0`. With this key, only those of `cpu`, `traffic` and `sent` apply that you set.
        "when" when: Option<Condition> = CONDITION, None;
        /// The guest counts as idle after this long without activity: by default 20 minutes, or
        /// `idle.for` of its host.
        "quiet_for" quiet_for: Option<Duration> = SOME_LENGTH, None;
        /// The longest time that spot postpones stopping a guest that is in use. It is a length,
        /// not a time of day. Without this key, spot waits for as long as the use lasts.
        "at_most" at_most: Option<Duration> = SOME_LENGTH, None;
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BytesPerSecond(pub u64);

impl InUse {
    pub const WAIT: InUse = InUse::Wait(UseSettings::USUAL);

    /// What it waits for, unless the load is ignored.
    pub fn settings(&self) -> Option<&UseSettings> {
        match self {
            InUse::Wait(settings) => Some(settings),
            InUse::Ignore => None,
        }
    }
}

impl UseSettings {
    pub const USUAL: UseSettings = UseSettings {
        cpu_percent: None,
        traffic: None,
        sent: None,
        when: None,
        quiet_for: None,
        at_most: None,
    };

    /// The value that applies for one of its thresholds; `None` if that sign does not count.
    pub fn applied<T, U>(
        &self,
        threshold: Option<Threshold<T>>,
        value: impl FnOnce(T) -> U,
        default: U,
    ) -> Option<U> {
        match threshold {
            Some(Threshold::From(from)) => Some(value(from)),
            Some(Threshold::Ignore) => None,
            None => self.when.is_none().then_some(default),
        }
    }

    /// Whether it says itself what counts as use.
    pub fn names_signs(&self) -> bool {
        self.cpu_percent.is_some()
            || self.traffic.is_some()
            || self.sent.is_some()
            || self.when.is_some()
    }
}

impl<T: fmt::Display> Describe for Threshold<T> {
    fn describe(&self) -> String {
        match self {
            Threshold::From(from) => from.to_string(),
            Threshold::Ignore => "ignore".into(),
        }
    }
}

impl fmt::Display for BytesPerSecond {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            bytes if bytes % 1_000_000 == 0 => write!(f, "{} MB/s", bytes / 1_000_000),
            bytes if bytes >= 1_000 => write!(f, "{} kB/s", bytes / 1_000),
            bytes => write!(f, "{bytes} B/s"),
        }
    }
}

impl Describe for InUse {
    fn describe(&self) -> String {
        let Some(settings) = self.settings() else { return "ignore".into() };
        let given = [
            settings.cpu_percent.map(|cpu| match cpu {
                Threshold::From(percent) => format!("cpu {percent} %"),
                Threshold::Ignore => "cpu ignore".into(),
            }),
            settings.traffic.map(|rate| format!("traffic {}", rate.describe())),
            settings.sent.map(|rate| format!("sent {}", rate.describe())),
            settings.when.as_ref().map(|condition| format!("when {}", condition.describe())),
            settings.quiet_for.map(|quiet| format!("quiet for {}", length(quiet))),
            settings.at_most.map(|limit| format!("at most {}", length(limit))),
        ];
        let given: Vec<String> = given.into_iter().flatten().collect();
        if given.is_empty() { "wait".into() } else { format!("wait ({})", given.join(", ")) }
    }
}

pub(super) const IN_USE: Notation<InUse> = Notation {
    schema: || json!({"anyOf": [{"enum": ["wait", "ignore"]}, UseSettings::schema()]}),
    read,
};

const CPU: Notation<Threshold<u32>> =
    value!(threshold_schema(SOME_SHARE), CPU_HELP, |text| threshold(text, cpu));

const TRAFFIC: Notation<Threshold<BytesPerSecond>> =
    value!(threshold_schema(BANDWIDTH), TRAFFIC_HELP, |text| threshold(text, traffic));

fn threshold_schema(pattern: &str) -> serde_json::Value {
    json!({"anyOf": [{"type": "string", "pattern": pattern}, {"enum": ["ignore"]}]})
}

fn threshold<T>(
    text: &str,
    read: fn(&str) -> Result<T, ValueError>,
) -> Result<Threshold<T>, ValueError> {
    if text == "ignore" { Ok(Threshold::Ignore) } else { read(text).map(Threshold::From) }
}

fn read(reader: &mut Reader<'_>, at: &Located<'_>, ctx: &mut ParseContext) -> Option<InUse> {
    if matches!(at.node.value, Value::Map(_)) {
        return nested(reader, at, ctx).map(InUse::Wait);
    }
    let waits = reader.one_of(at, &[("wait", true), ("ignore", false)])?;
    Some(if waits { InUse::WAIT } else { InUse::Ignore })
}

fn cpu(text: &str) -> Result<u32, ValueError> {
    match text.trim().strip_suffix('%') {
        Some(percent) => scalars::whole(percent.trim(), 1, 100),
        None => {
            scalars::fault(format!("`{}` is not a share of the processors", brief(text)), CPU_HELP)
        }
    }
}

fn traffic(text: &str) -> Result<BytesPerSecond, ValueError> {
    let mut digits = text.chars().filter(char::is_ascii_digit).peekable();
    if digits.peek().is_some() && digits.all(|digit| digit == '0') {
        return scalars::fault("with a traffic of zero it would always be in use", TRAFFIC_HELP);
    }
    scalars::bandwidth(text).map(BytesPerSecond)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::{ParsedPolicy, PolicyFile, read};

    fn with_rule(keys: &str) -> ParsedPolicy {
        let text = format!(
            "hosts: {{ host1: {{ tier: low }} }}\nguests: [{{ match: {{ any: true }}, {keys} }}]\n"
        );
        read(&[PolicyFile { name: "home.yaml".into(), text }])
    }

    #[test]
    fn every_form_is_read() {
        for (written, meant) in [
            ("wait", "wait"),
            ("{}", "wait"),
            ("ignore", "ignore"),
            ("{ traffic: 20 kB/s, at_most: 3h }", "wait (traffic 20 kB/s, at most 3 h)"),
            ("{ cpu: 5%, traffic: 8 Mbit/s }", "wait (cpu 5 %, traffic 1 MB/s)"),
            ("{ cpu: 20%, sent: 30 kB/s }", "wait (cpu 20 %, sent 30 kB/s)"),
            ("{ cpu: ignore, sent: ignore }", "wait (cpu ignore, sent ignore)"),
            ("{ when: streams > 0, quiet_for: 5m }", "wait (when `streams > 0`, quiet for 5 min)"),
        ] {
            let reading = with_rule(&format!("otherwise: shutdown, in_use: {written}"));
            assert!(reading.faults.is_empty(), "{written}: {:?}", reading.faults);
            assert_eq!(reading.policy.unwrap().guest_rules()[0].in_use.describe(), meant);
        }
    }

    #[test]
    fn a_faulty_form_is_reported_once_with_its_remedy() {
        for (keys, remedy) in [
            ("in_use: true", "`wait`"),
            ("in_use: [wait]", "`wait`"),
            ("in_use: { cpu: 0.1 }", "`5%`"),
            ("in_use: { traffic: 0 kB/s }", "`20 kB/s`"),
            ("in_use: { traffic: 20 kB }", "a second"),
            ("in_use: { sent: 0 kB/s }", "`20 kB/s`"),
            ("in_use: { when: streams }", "a comparison"),
            ("in_use: { at_mots: 3h }", "`at_most`"),
            ("in_use: wait, preemptible: true, prefer: [host1]", "remove `in_use`"),
        ] {
            let faults = with_rule(keys).faults;
            assert!(faults.len() == 1 && faults[0].help.contains(remedy), "{keys}: {faults:?}");
        }
    }
}
