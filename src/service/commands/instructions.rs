//! The instructions that stand for a host, in the order in which they were given.

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_messages::{Text, text};
use spot_model::HostName;
use spot_planner::ledger::{
    BY_HAND, CommandNumber, DrainCommand, Lease, LeaseOrigin, Ledger, Pause, PausedBy,
};
use spot_planner::reasons::pause::down_or_idle;

use super::CommandContext;

/// Something that `spot undo` can take back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Instruction {
    Lease(Lease),
    Pause(Pause),
    Drain(DrainCommand),
    TestWake { by: String, since: Timestamp },
    ManualShutdown(Timestamp),
}

impl Instruction {
    pub(super) fn number(&self) -> CommandNumber {
        match self {
            Instruction::Lease(lease) => lease.number(),
            Instruction::Pause(pause) => pause.number(),
            Instruction::Drain(drain) => drain.number,
            Instruction::TestWake { since, .. } | Instruction::ManualShutdown(since) => {
                CommandNumber::at(*since)
            }
        }
    }

    pub(super) fn is_of(&self, user: &str) -> bool {
        match self {
            Instruction::Lease(Lease { by, .. })
            | Instruction::Drain(DrainCommand { by, .. })
            | Instruction::TestWake { by, .. } => by == user,
            Instruction::Pause(pause) => pause.is_of(user),
            Instruction::ManualShutdown(_) => user == BY_HAND,
        }
    }

    /// The instruction as `reader` is told of it: `your lease of host3 until 18:00`.
    pub(super) fn describe(&self, host: &HostName, reader: &str) -> Text {
        match self {
            Instruction::Lease(lease) => describe_lease(host, lease, reader),
            Instruction::Pause(pause) => describe_pause(host, pause, reader),
            Instruction::Drain(drain) => {
                format!("{} drain of {host}", whose(&drain.by, reader)).into()
            }
            Instruction::TestWake { .. } => format!("the test wake of {host}").into(),
            Instruction::ManualShutdown(_) => format!("the manual shutdown of {host}").into(),
        }
    }
}

impl CommandContext<'_> {
    /// The instructions for `host` that have not run out, the latest last. The lease of a power
    /// button is none, and neither is a booking that has not begun.
    pub(super) fn instructions(&self, host: &HostName, user: &str) -> Vec<Instruction> {
        let record = self.ledger.host(host);
        let mut all = Vec::from_iter(record.manual_shutdown().map(Instruction::ManualShutdown));
        all.extend(record.drain_commands().into_iter().map(Instruction::Drain));
        all.extend(self.standing_pauses(host).cloned().map(Instruction::Pause));
        if let Some(since) = self.ledger.test_wakes.get(host) {
            let by = record.tested_by.clone().unwrap_or_default();
            all.push(Instruction::TestWake { by, since: *since });
        }
        let own_leases = self.unexpired_leases(host).filter(|lease| lease.by == user);
        all.extend(own_leases.cloned().map(Instruction::Lease));
        let (leases_of_others, _) = self.others(host, user, true);
        all.extend(leases_of_others.into_iter().map(Instruction::Lease));
        all.sort_by_key(Instruction::number);
        all
    }

    /// The number of the latest command of `user` for `host` that still applies.
    pub(super) fn latest_command(&self, host: &HostName, user: &str) -> Option<CommandNumber> {
        let all = self.instructions(host, user);
        all.iter().rfind(|instruction| instruction.is_of(user)).map(Instruction::number)
    }

    /// The number of the command that is being judged, unless it repeats an earlier one.
    pub(super) fn new_number(&self) -> CommandNumber {
        CommandNumber::after(self.ledger.last_command, self.now.civil)
    }

    /// These include the leases that go on only if their host returns from a reboot.
    pub(super) fn unexpired_leases(&self, host: &HostName) -> impl Iterator<Item = &Lease> {
        let leases = self.ledger.host(host).leases.iter();
        leases.filter(|lease| {
            lease.until.is_none_or(|until| self.now.civil < until) || !self.seen.clock_is_trusted()
        })
    }

    pub(super) fn standing_pauses(&self, host: &HostName) -> impl Iterator<Item = &Pause> {
        let facts = self.facts();
        self.ledger.host(host).pauses.iter().filter(move |pause| {
            facts.as_ref().is_none_or(|facts| down_or_idle(facts, host, pause).is_some())
        })
    }
}

/// A name for everything that a button can end. It stays the same for as long as that stands, and
/// is never used again.
pub(crate) fn standing_names(ledger: &Ledger) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (host, record) in &ledger.hosts {
        let mut add =
            |kind: &str, number: CommandNumber| names.insert(format!("{host}/{kind}/{number}"));
        for lease in record.leases.iter().chain(&record.bookings) {
            add(&format!("lease-{}", lease.guest.map_or(0, |guest| guest.0)), lease.number());
        }
        for pause in &record.pauses {
            add("pause", pause.number());
        }
        for drain in record.drain_commands() {
            add("drain", drain.number);
        }
        for booking in &record.off_bookings {
            add("off", booking.number());
        }
        let others = [
            ("freeze", record.frozen().map(|freeze| freeze.since)),
            ("shutdown", record.manual_shutdown()),
            ("test", ledger.test_wakes.get(host).copied()),
        ];
        for (kind, since) in others {
            if let Some(since) = since {
                add(kind, CommandNumber::at(since));
            }
        }
    }
    names
}

/// A lease as the object of a sentence for `reader`: `anna's lease of host3 until 18:00`.
pub(super) fn describe_lease(host: &HostName, lease: &Lease, reader: &str) -> Text {
    let by = &lease.by;
    let until = until_phrase(lease.until);
    match (lease.origin, lease.guest) {
        (LeaseOrigin::Start, Some(guest)) => {
            format!("the lease of guest {guest} on {host}, which was started manually").into()
        }
        (LeaseOrigin::Door, _) => format!("the use of {by} on {host}").into(),
        (
            LeaseOrigin::Requested | LeaseOrigin::RequestedWithoutLength | LeaseOrigin::Knock,
            guest,
        ) => {
            let guest = guest.map_or(String::new(), |guest| format!(" for guest {guest}"));
            let because = lease.because.as_ref().map_or(String::new(), |why| format!(" ({why})"));
            format!("{} lease of {host}{guest}{until}{because}", whose(by, reader)).into()
        }
        (LeaseOrigin::Button | LeaseOrigin::Start, _) => text!(REPLIES, "others/button", until),
        (LeaseOrigin::Found | LeaseOrigin::CameBack, _) => text!(REPLIES, "others/found", until),
    }
}

pub(super) fn describe_pause(host: &HostName, pause: &Pause, reader: &str) -> Text {
    let until = until_phrase(pause.until);
    match &pause.by {
        PausedBy::Command(by) | PausedBy::Booking(by) => {
            format!("{} pause of {host}{until}", whose(by, reader)).into()
        }
        PausedBy::Shutdown => format!("the manual shutdown of {host}").into(),
        PausedBy::Idleness => format!("the pause that began when {host} was idle").into(),
    }
}

fn whose(author: &str, reader: &str) -> String {
    if author == reader { "your".to_owned() } else { format!("{author}'s") }
}

fn until_phrase(until: Option<Timestamp>) -> String {
    until.map_or(String::new(), |until| format!(" until {until:.0}"))
}

/// Whether two instructions, each given as its beginning and its end, were asked for with the same
/// `--until` or the same `--for`.
pub(super) fn has_same_term(
    earlier: (Timestamp, Option<Timestamp>),
    later: (Timestamp, Option<Timestamp>),
) -> bool {
    let length = |(since, until): (Timestamp, Option<Timestamp>)| {
        until.map(|until| until.duration_since(since))
    };
    earlier.1 == later.1 || length(earlier) == length(later)
}
