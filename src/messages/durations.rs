//! Durations in words, with three degrees of precision.

use std::time::Duration;

/// A length in seconds, and its name.
type Unit = (u64, &'static str);

const DAYS: Unit = (86_400, "days");
const HOURS: Unit = (3_600, "h");
const MINUTES: Unit = (60, "min");
const SECONDS: Unit = (1, "s");

/// A rounded duration: `45 s`, `12 min`, `3 h`, `2 days`.
pub fn about(length: Duration) -> String {
    let seconds = length.as_secs();
    in_units(seconds, fitting_units(seconds).take(1))
}

/// A duration exact to the minute: `90 min`, `4 h 30 min`, `2 days 6 h`.
pub fn exactly(length: Duration) -> String {
    let seconds = match length.as_secs() {
        seconds @ 0..120 => seconds,
        seconds => (seconds + 30) / 60 * 60,
    };
    in_units(seconds, fitting_units(seconds))
}

/// A duration as precise as a policy gives it: `45 s`, `1 h 30 min`, `48 h`.
pub fn length(length: Duration) -> String {
    in_units(length.as_secs(), [HOURS, MINUTES, SECONDS])
}

/// The largest unit that fits at least twice, and the smaller ones.
fn fitting_units(seconds: u64) -> impl Iterator<Item = Unit> {
    [DAYS, HOURS, MINUTES]
        .into_iter()
        .skip_while(move |(size, _)| seconds < 2 * size)
        .chain([SECONDS])
}

fn in_units(mut seconds: u64, units: impl IntoIterator<Item = Unit>) -> String {
    let mut parts = Vec::new();
    for (size, name) in units {
        if seconds >= size {
            parts.push(format!("{} {name}", seconds / size));
            seconds %= size;
        }
    }
    if parts.is_empty() { "0 s".to_owned() } else { parts.join(" ") }
}
