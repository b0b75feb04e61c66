//! The expectations of a story: one [`Expectation`] for each item under `expect:`.

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

use super::times::Times;
use spot_model::{HostName, Vmid};

/// A host or a guest.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Subject {
    Host(HostName),
    Guest(Vmid),
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Subject::Host(host) => write!(f, "{host}"),
            Subject::Guest(guest) => write!(f, "{guest}"),
        }
    }
}

/// The expected state of a host or guest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    /// A member of the cluster.
    On(HostName),
    /// The host draws no power.
    Off(HostName),
    /// On this host, or on any if none is given.
    Running(Vmid, Option<HostName>),
    Stopped(Vmid),
    /// Hibernated: stopped, with its memory on disk.
    Saved(Vmid),
}

impl State {
    pub fn subject(&self) -> Subject {
        match self {
            State::On(host) | State::Off(host) => Subject::Host(host.clone()),
            State::Running(guest, _) | State::Stopped(guest) | State::Saved(guest) => {
                Subject::Guest(*guest)
            }
        }
    }
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            State::On(host) => write!(f, "{host} on"),
            State::Off(host) => write!(f, "{host} off"),
            State::Running(guest, None) => write!(f, "{guest} running"),
            State::Running(guest, Some(host)) => write!(f, "{guest} running on {host}"),
            State::Stopped(guest) => write!(f, "{guest} stopped"),
            State::Saved(guest) => write!(f, "{guest} saved"),
        }
    }
}

/// What can be limited with `at_most`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Count {
    /// Migrations that `spot` requested, successful or not.
    Moves,
    /// Guest shutdowns and host power-offs that `spot` requested.
    Shutdowns,
    /// Starts of guests that `spot` requested.
    Starts,
    /// Notices of severity warning or higher.
    Notices,
    SecondsWithoutQuorum,
}

pub(super) const COUNTS: [(&str, Count); 5] = [
    ("moves", Count::Moves),
    ("shutdowns", Count::Shutdowns),
    ("starts", Count::Starts),
    ("notices", Count::Notices),
    ("seconds_without_quorum", Count::SecondsWithoutQuorum),
];

impl fmt::Display for Count {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = COUNTS.iter().find(|(_, count)| count == self).map_or("", |(word, _)| word);
        f.write_str(&word.replace('_', " "))
    }
}

/// One item under `expect:`. Times count from the start of the story.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expectation {
    pub from: Duration,
    /// Equal to `from` for an expectation about one moment.
    pub until: Duration,
    pub states: Vec<State>,
    /// For each of these, the status or a notice must show the owner that something is blocked or
    /// wrong.
    pub told: Vec<Subject>,
    /// A deviation from `states` is accepted if the owner is told about it.
    pub or_told: bool,
    pub at_most: Vec<(Count, u64)>,
    /// Only these are counted; all, if empty.
    pub of: BTreeSet<Subject>,
}

impl Expectation {
    /// As one line of text.
    pub fn shown(&self, times: &Times) -> String {
        let when = if self.from == self.until {
            times.shown(self.from)
        } else {
            format!("{} to {}", times.shown(self.from), times.shown(self.until))
        };
        let mut parts: Vec<String> = self.states.iter().map(State::to_string).collect();
        if self.or_told {
            parts.push("or told".to_owned());
        }
        parts.extend(self.told.iter().map(|subject| format!("told of {subject}")));
        let of: Vec<String> = self.of.iter().map(Subject::to_string).collect();
        let of = if of.is_empty() { String::new() } else { format!(" of {}", of.join(", ")) };
        let counts = self.at_most.iter();
        parts.extend(counts.map(|(count, most)| format!("at most {most} {count}{of}")));
        format!("{when}: {}", parts.join(", "))
    }
}
