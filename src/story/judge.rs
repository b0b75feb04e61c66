//! Compares the outcome of a story with its expectations, never the sentences.

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::exactly;
use spot_model::request::Request;
use spot_sim::Phase;
use spot_sim::guests::GuestRunState;

use super::expect::{CountedEvent, Expectation, ExpectedState, Subject, TimeOn};
use super::format::Story;
use super::record::Recording;
use super::truth::TruthRow;
use super::warnings;

/// One expectation and its violations.
#[derive(Clone, Debug)]
pub struct Verdict {
    pub expected: String,
    /// Empty if it is met.
    pub mismatches: Vec<String>,
}

/// Applies to every story.
const ALWAYS: &str =
    "always: no guest lost or flapping, no quorum taken, nothing asked of a host that vanished";

/// The verdict on each expectation, in the story's order, and at the end on the rules for all
/// stories.
pub fn judge(story: &Story, recording: &Recording) -> Vec<Verdict> {
    let mut verdicts: Vec<Verdict> = story
        .expects
        .iter()
        .map(|expectation| Verdict {
            expected: expectation.shown(&story.times),
            mismatches: recording.mismatches_with(expectation, story),
        })
        .collect();

    let mut mismatches = recording.tally.promises_broken.clone();
    if recording.tally.guests_lost > 0 {
        mismatches.push(format!("guests lost: {}", recording.tally.guests_lost));
    }
    verdicts.push(Verdict { expected: ALWAYS.into(), mismatches });
    verdicts
}

impl Recording {
    fn mismatches_with(&self, expectation: &Expectation, story: &Story) -> Vec<String> {
        let mut differences = self.wrong_states(expectation, story);
        differences.extend(self.wrong_status(expectation));
        differences.extend(self.wrong_actions(expectation));
        differences.extend(self.wrong_totals(expectation, story));
        differences.extend(warnings::missing(expectation, self));
        differences
    }

    /// The hosts and guests that were not in their expected state.
    fn wrong_states(&self, expectation: &Expectation, story: &Story) -> Vec<String> {
        let Expectation { from, until, states, or_told, .. } = expectation;
        let mut differences = Vec::new();
        for state in states {
            if *or_told && self.is_told(&state.subject(), *from) {
                continue;
            }
            let rows = self.truth.during(*from, *until);
            if let Some(row) = rows.iter().find(|row| !is_met(state, row)) {
                let when = story.times.shown(row.at.max(*from));
                differences.push(format!("{when} {}", actual_state(&state.subject(), row)));
            }
        }
        differences
    }

    /// What the status and the notices failed to show.
    fn wrong_status(&self, expectation: &Expectation) -> Vec<String> {
        let Expectation { from, told, of, .. } = expectation;
        let mut differences = Vec::new();
        for subject in told.iter().filter(|subject| !self.is_told(subject, *from)) {
            differences.push(format!("nothing is told of {subject}"));
        }

        for subject in of {
            let shown = self.codes_shown(subject, *from);
            if expectation.shown_codes.iter().any(|code| !shown.contains(code)) {
                differences.push(format!("the status shows [{}] of {subject}", shown.join(", ")));
            }
        }
        differences
    }

    /// Other hooks than expected, and counts above their limits.
    fn wrong_actions(&self, expectation: &Expectation) -> Vec<String> {
        let Expectation { from, until, hooks, at_most, of, .. } = expectation;
        let mut differences = Vec::new();

        let begun: Vec<String> = self
            .hooks
            .iter()
            .filter(|(at, _)| from <= at && at <= until)
            .map(|(_, hook)| hook.clone())
            .collect();
        if hooks.as_ref().is_some_and(|hooks| *hooks != begun) {
            differences.push(format!("the hooks [{}] began", begun.join(", ")));
        }

        for (count, most) in at_most {
            let counted = self.count(*count, of, *from, *until);
            if counted > *most {
                differences.push(format!("{counted} {count}"));
            }
        }
        differences
    }

    /// Missing backups, and hosts that were on for too long or too short a time.
    fn wrong_totals(&self, expectation: &Expectation, story: &Story) -> Vec<String> {
        let mut differences = Vec::new();
        let period = expectation.period();
        let begins = story.times.begins;

        for guest in &expectation.backed_up {
            let within = begins + *period.start()..=begins + *period.end();
            if !self.backups.iter().any(|(at, backed_up)| backed_up == guest && within.contains(at))
            {
                differences.push(format!("no backup of {guest} was completed"));
            }
        }

        for TimeOn { host, at_least, at_most } in &expectation.on_for {
            let on = self.truth.time_on(host, *period.start(), *period.end());
            if at_least.is_some_and(|least| on < least) || at_most.is_some_and(|most| on > most) {
                differences.push(format!("{host} was on for {}", exactly(on)));
            }
        }
        differences
    }

    /// Whether the status, or a notice sent by then, showed the owner that something about
    /// `subject` is blocked or wrong.
    fn is_told(&self, subject: &Subject, at: Duration) -> bool {
        !self.codes_shown(subject, at).is_empty()
            || self
                .notices
                .iter()
                .any(|(sent, about)| *sent <= at && about.contains(&subject.to_string()))
    }

    fn codes_shown(&self, subject: &Subject, at: Duration) -> Vec<String> {
        let codes = self
            .shown
            .iter()
            .rfind(|(since, _)| *since <= at)
            .and_then(|(_, about)| about.get(&subject.to_string()));
        codes.into_iter().flatten().cloned().collect()
    }

    fn count(
        &self,
        what: CountedEvent,
        of: &BTreeSet<Subject>,
        from: Duration,
        until: Duration,
    ) -> u64 {
        let within = |at: Duration| from <= at && at <= until;
        let requested = |counts: fn(&Request) -> Option<Subject>| {
            self.requests
                .iter()
                .filter(|(at, _)| within(*at))
                .filter_map(|(_, request)| counts(request))
                .filter(|subject| of.is_empty() || of.contains(subject))
                .count()
        };

        let counted = match what {
            CountedEvent::Moves => requested(moves),
            CountedEvent::Shutdowns => requested(shuts_down),
            CountedEvent::Starts => requested(starts),
            CountedEvent::Notices => {
                let of: Vec<String> = of.iter().map(Subject::to_string).collect();
                let is_wanted = |about: &BTreeSet<String>| {
                    of.is_empty() || of.iter().any(|subject| about.contains(subject))
                };
                self.notices.iter().filter(|(at, about)| within(*at) && is_wanted(about)).count()
            }
            CountedEvent::SecondsWithoutQuorum => {
                let rows = self.truth.during(from, until);
                let seconds_by =
                    |row: Option<&TruthRow>| row.map_or(0, |row| row.without_quorum.as_secs());
                return seconds_by(rows.last()) - seconds_by(rows.first());
            }
        };
        counted as u64
    }
}

fn moves(request: &Request) -> Option<Subject> {
    match request {
        Request::Migrate { guest, .. } => Some(Subject::Guest(*guest)),
        Request::Wake { .. }
        | Request::Hibernate { .. }
        | Request::ShutDownGuest { .. }
        | Request::ResumeGuest { .. }
        | Request::StartGuest { .. }
        | Request::PowerOff { .. } => None,
    }
}

fn starts(request: &Request) -> Option<Subject> {
    let Request::StartGuest { guest, .. } = request else { return None };
    Some(Subject::Guest(*guest))
}

fn shuts_down(request: &Request) -> Option<Subject> {
    match request {
        Request::ShutDownGuest { guest, .. } => Some(Subject::Guest(*guest)),
        Request::PowerOff { host } => Some(Subject::Host(host.clone())),
        Request::Wake { .. }
        | Request::Migrate { .. }
        | Request::Hibernate { .. }
        | Request::ResumeGuest { .. }
        | Request::StartGuest { .. } => None,
    }
}

fn is_met(state: &ExpectedState, row: &TruthRow) -> bool {
    let phase = |name| row.hosts.iter().find(|(host, _)| host == name).map(|(_, phase)| *phase);
    let guest = |vmid| row.guests.iter().find(|guest| guest.vmid == vmid);
    let runs = |vmid| guest(vmid).filter(|guest| guest.run == GuestRunState::Running);
    match state {
        ExpectedState::On(host) => phase(host).is_some_and(Phase::in_cluster),
        ExpectedState::Off(host) => phase(host) == Some(Phase::Off),
        ExpectedState::Running(vmid, on) => {
            runs(*vmid).is_some_and(|guest| on.as_ref().is_none_or(|host| guest.host == *host))
        }
        ExpectedState::Stopped(vmid) => runs(*vmid).is_none(),
        ExpectedState::Saved(vmid) => guest(*vmid)
            .is_some_and(|guest| guest.run == GuestRunState::Stopped && guest.hibernated),
    }
}

/// The actual state, for the report of a failed expectation.
fn actual_state(subject: &Subject, row: &TruthRow) -> String {
    match subject {
        Subject::Host(name) => {
            let phase = row
                .hosts
                .iter()
                .find(|(host, _)| host == name)
                .map_or("gone", |(_, phase)| word(*phase));
            format!("{name} is {phase}")
        }
        Subject::Guest(vmid) => match row.guests.iter().find(|guest| guest.vmid == *vmid) {
            Some(guest) => {
                let saved = if guest.hibernated { " (saved)" } else { "" };
                format!("{vmid} is {}{saved} on {}", guest.run.word(), guest.host)
            }
            None => format!("{vmid} is gone"),
        },
    }
}

fn word(phase: Phase) -> &'static str {
    match phase {
        Phase::Off => "off",
        Phase::Firmware | Phase::Kernel => "starting",
        Phase::Joined | Phase::Up => "on",
        Phase::Stopping | Phase::Closing | Phase::Unmounting => "shutting down",
        Phase::Hung => "stuck in its shutdown",
        Phase::Dead => "crashed",
    }
}
