//! The result of a command that is no longer active.

use spot_messages::{list, phrase, remedied, text};
use spot_planner::ledger::Entry;
use spot_planner::status::{CommandState, CommandView, CommandWant};

use super::TurnSnapshot;

impl TurnSnapshot<'_> {
    pub(super) fn ended(&self, command: CommandView) -> CommandView {
        if let (CommandWant::StopGuest, Some(guest)) = (command.want, command.guest)
            && self.ledger.guest(guest).stop_request.is_some()
        {
            return self.progress_of_stop(command, guest);
        }

        let proven_at = self.ledger.host(&command.host).proven_at;
        if command.want == CommandWant::TestWake && proven_at >= Some(command.since) {
            return self.result_of_test_wake(command);
        }

        let sentence = match self.entries.iter().rfind(|stored| ends(&stored.entry, &command)) {
            Some(stored) => stored.entry.to_string(),
            None => phrase!(COMMANDS, "ended"),
        };
        let remedy = text!(COMMANDS, "ended/see", host = &command.host);
        CommandView { remedy, ..command.with_state(self.now, CommandState::Cancelled, sentence) }
    }

    /// The result of a test whose host has woken. Some of its ways to wake may still have failed.
    fn result_of_test_wake(&self, command: CommandView) -> CommandView {
        let host = &command.host;
        let ways_that = |woke: bool| {
            let of_test = self
                .ledger
                .host(host)
                .ways
                .iter()
                .filter(|(_, attempt)| attempt.at >= command.since && attempt.woke == woke);
            list(of_test.map(|(way, _)| way))
        };
        let ways = ways_that(true);
        let failed = ways_that(false);

        if !failed.is_empty() {
            let (_, sentence, remedy) = remedied!(MACHINES, "tested/partly", host, ways, failed);
            let refused = command.with_state(self.now, CommandState::Refused, sentence);
            return CommandView { remedy, ..refused };
        }

        let ways = if ways.is_empty() { "packet" } else { &ways };
        let sentence = format!("{host} woke by {ways}: the test wake has passed");
        command.with_state(self.now, CommandState::Done, sentence)
    }
}

/// Whether `entry` ends `command`.
fn ends(entry: &Entry, command: &CommandView) -> bool {
    match (entry, command.want) {
        (Entry::LeaseEnded { host, by, guest, .. }, CommandWant::Up) => {
            *host == command.host && *guest == command.guest && (by.is_none() || *by == command.by)
        }
        (Entry::ScheduleResumed { host, .. }, CommandWant::Down)
        | (Entry::DrainReleased { host, .. }, CommandWant::Drain)
        | (Entry::TestWakeEnded { host, .. }, CommandWant::TestWake) => *host == command.host,
        _ => false,
    }
}
