//! The expectations of a story: one [`Expectation`] for each item under `expect:`.

use std::collections::BTreeSet;
use std::fmt;
use std::ops::RangeInclusive;
use std::time::Duration;

use spot_messages::exactly;
use spot_model::{HostName, Vmid};

use super::times::StoryCalendar;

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
pub enum ExpectedState {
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

impl ExpectedState {
    pub fn subject(&self) -> Subject {
        match self {
            ExpectedState::On(host) | ExpectedState::Off(host) => Subject::Host(host.clone()),
            ExpectedState::Running(guest, _)
            | ExpectedState::Stopped(guest)
            | ExpectedState::Saved(guest) => Subject::Guest(*guest),
        }
    }
}

impl fmt::Display for ExpectedState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ExpectedState::On(host) => write!(f, "{host} on"),
            ExpectedState::Off(host) => write!(f, "{host} off"),
            ExpectedState::Running(guest, None) => write!(f, "{guest} running"),
            ExpectedState::Running(guest, Some(host)) => write!(f, "{guest} running on {host}"),
            ExpectedState::Stopped(guest) => write!(f, "{guest} stopped"),
            ExpectedState::Saved(guest) => write!(f, "{guest} saved"),
        }
    }
}

/// What can be limited with `at_most`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CountedEvent {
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

pub(super) const COUNTS: [(&str, CountedEvent); 5] = [
    ("moves", CountedEvent::Moves),
    ("shutdowns", CountedEvent::Shutdowns),
    ("starts", CountedEvent::Starts),
    ("notices", CountedEvent::Notices),
    ("seconds_without_quorum", CountedEvent::SecondsWithoutQuorum),
];

impl fmt::Display for CountedEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = COUNTS.iter().find(|(_, count)| count == self).map_or("", |(word, _)| word);
        f.write_str(&word.replace('_', " "))
    }
}

/// For how long a host draws power.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimeOn {
    pub host: HostName,
    pub at_least: Option<Duration>,
    pub at_most: Option<Duration>,
}

impl fmt::Display for TimeOn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let host = &self.host;
        match (self.at_least.map(exactly), self.at_most.map(exactly)) {
            (Some(least), Some(most)) => write!(f, "{host} on for {least} to {most}"),
            (Some(least), None) => write!(f, "{host} on for at least {least}"),
            (None, Some(most)) => write!(f, "{host} on for at most {most}"),
            (None, None) => write!(f, "{host} on for any time"),
        }
    }
}

/// One item under `expect:`. Times count from the start of the story.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Expectation {
    pub from: Duration,
    /// Equal to `from` for an expectation about one moment.
    pub until: Duration,
    pub states: Vec<ExpectedState>,
    /// For each of these hosts and guests, the status or a notice must show the owner that
    /// something is blocked or wrong.
    pub told: Vec<Subject>,
    /// The codes of blocks or unusual reasons that the status must show for each subject in `of`.
    pub shown_codes: Vec<String>,
    /// A deviation from `states` is accepted if the owner is told about it.
    pub or_told: bool,
    /// A backup of each of these guests must have been completed.
    pub backed_up: Vec<Vmid>,
    pub on_for: Vec<TimeOn>,
    /// The codes of warnings that must have been sent, about each subject in `of`.
    pub warned: Vec<String>,
    /// A warning about each of these must have been sent, whatever its code.
    pub warned_of: Vec<Subject>,
    /// A warning about each of these must have been declared over.
    pub over: Vec<Subject>,
    /// No warning about any of these may have been declared over.
    pub not_over: Vec<Subject>,
    /// Exactly these hooks begin in that time, in this order.
    pub hooks: Option<Vec<String>>,
    pub at_most: Vec<(CountedEvent, u64)>,
    /// The hosts and guests that `shown_codes`, `warned` and `at_most` are about; all, if empty.
    pub of: BTreeSet<Subject>,
}

impl Expectation {
    /// Whether nothing is expected, so that the item cannot fail.
    pub(super) fn is_empty(&self) -> bool {
        self.states.is_empty()
            && self.told.is_empty()
            && self.shown_codes.is_empty()
            && self.at_most.is_empty()
            && self.hooks.is_none()
            && self.backed_up.is_empty()
            && self.on_for.is_empty()
            && self.warned.is_empty()
            && self.warned_of.is_empty()
            && self.over.is_empty()
            && self.not_over.is_empty()
    }

    /// The period in which backups, hours and warnings count. For one moment, it is the whole story
    /// until then.
    pub fn period(&self) -> RangeInclusive<Duration> {
        let from = if self.from == self.until { Duration::ZERO } else { self.from };
        from..=self.until
    }

    /// As one line of text.
    pub fn shown(&self, calendar: &StoryCalendar) -> String {
        let when = if self.from == self.until {
            calendar.shown(self.from)
        } else {
            format!("{} to {}", calendar.shown(self.from), calendar.shown(self.until))
        };

        let mut parts: Vec<String> = self.states.iter().map(ExpectedState::to_string).collect();
        if self.or_told {
            parts.push("or told".to_owned());
        }
        parts.extend(self.told.iter().map(|subject| format!("told of {subject}")));
        parts.extend(self.hooks.iter().map(|hooks| format!("the hooks [{}]", hooks.join(", "))));

        let of: Vec<String> = self.of.iter().map(Subject::to_string).collect();
        let of = if of.is_empty() { String::new() } else { format!(" of {}", of.join(", ")) };
        parts.extend(self.shown_codes.iter().map(|code| format!("the status shows {code}{of}")));
        parts.extend(self.backed_up.iter().map(|guest| format!("{guest} backed up")));
        parts.extend(self.on_for.iter().map(TimeOn::to_string));
        parts.extend(self.warned.iter().map(|code| format!("warning {code}{of}")));
        parts.extend(self.warned_of.iter().map(|subject| format!("a warning about {subject}")));
        parts.extend(self.over.iter().map(|subject| format!("a warning about {subject} is over")));
        parts.extend(
            self.not_over.iter().map(|subject| format!("no warning about {subject} is over")),
        );
        parts
            .extend(self.at_most.iter().map(|(count, most)| format!("at most {most} {count}{of}")));

        format!("{when}: {}", parts.join(", "))
    }
}
