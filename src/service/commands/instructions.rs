//! The instructions that stand for a host, in the order in which they were given.

use std::collections::BTreeSet;

use jiff::{SignedDuration, Timestamp};
use spot_messages::{Text, list, text};
use spot_model::{HostName, Vmid};
use spot_planner::facts::priority::pause::{ActivePause, down_or_idle, pauses};
use spot_planner::ledger::{
    BY_HAND, CommandNumber, DrainCommand, Entry, Lease, LeaseOrigin, Ledger, Pause, PausedBy,
};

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

    /// The instruction in words for the user `reader`: `your request for host3 until 18:00`.
    pub(super) fn describe(&self, host: &HostName, reader: &str) -> Text {
        match self {
            Instruction::Lease(lease) => describe_lease(host, lease, reader),
            Instruction::Pause(pause) => describe_pause(host, pause, reader),
            Instruction::Drain(drain) => describe_drain(host, drain, reader),
            Instruction::TestWake { .. } => format!("the test wake of {host}").into(),
            Instruction::ManualShutdown(_) => format!("the manual shutdown of {host}").into(),
        }
    }
}

impl CommandContext<'_> {
    /// The instructions for `host` that have not run out, the latest last. The lease that a
    /// power button gives is no instruction, and neither is a booking that has not begun.
    pub(super) fn instructions(&self, host: &HostName, user: &str) -> Vec<Instruction> {
        let record = self.ledger.host(host);
        let mut all: Vec<_> =
            record.manual_shutdown().map(Instruction::ManualShutdown).into_iter().collect();
        all.extend(record.drain_commands().into_iter().map(Instruction::Drain));
        all.extend(self.standing_pauses(host).cloned().map(Instruction::Pause));
        if let Some(since) = self.ledger.test_wakes.get(host) {
            let by = record.tested_by.clone().unwrap_or_default();
            all.push(Instruction::TestWake { by, since: *since });
        }
        let own_leases = self.unexpired_leases(host).filter(|lease| lease.by == user);
        all.extend(own_leases.cloned().map(Instruction::Lease));
        all.extend(self.leases_of_others(host, user).into_iter().map(Instruction::Lease));

        all.sort_by_key(Instruction::number);
        all
    }

    /// The number of the latest command of `user` for `host` that still applies.
    pub(super) fn latest_command(&self, host: &HostName, user: &str) -> Option<CommandNumber> {
        self.instructions(host, user)
            .iter()
            .rfind(|instruction| instruction.is_of(user))
            .map(Instruction::number)
    }

    /// The number of the command that is being judged, unless it repeats an earlier one.
    pub(super) fn new_number(&self) -> CommandNumber {
        CommandNumber::after(self.ledger.last_command, self.now.civil)
    }

    /// The leases of `host` that have not run out, including those that go on only if the host
    /// returns from a reboot.
    pub(super) fn unexpired_leases(&self, host: &HostName) -> impl Iterator<Item = &Lease> {
        self.ledger.host(host).leases.iter().filter(|lease| {
            lease.until.is_none_or(|until| self.now.civil < until) || !self.seen.clock_is_trusted()
        })
    }

    /// A sentence for each host that is on in spite of a command to turn it off, and whose last
    /// request is ended by these `entries`.
    pub(super) fn pauses_in_force_again(&self, entries: &[Entry]) -> Vec<Text> {
        let ledger = self.ledger_after(entries).expect("a command concerns no operation");
        let after = CommandContext { ledger: &ledger, ..*self };
        let Some(facts) = after.facts() else { return Vec::new() };

        let loses_last_request = |host: &HostName| {
            !self.active_leases(host).is_empty() && after.active_leases(host).is_empty()
        };
        self.seen
            .members()
            .into_iter()
            .filter(loses_last_request)
            .filter(|host| pauses(&facts, host).iter().any(ActivePause::is_instruction))
            .map(|host| text!(REPLIES, "down/applies_again", host))
            .collect()
    }

    pub(super) fn standing_pauses(&self, host: &HostName) -> impl Iterator<Item = &Pause> {
        let facts = self.facts();
        self.ledger.host(host).pauses.iter().filter(move |pause| {
            facts.as_ref().is_none_or(|facts| down_or_idle(facts, host, pause).is_some())
        })
    }
}

/// An identifier for each lease, pause, drain, booking, freeze, manual shutdown and test wake, by
/// which a button of the web UI says what it ends. An identifier stays the same while its subject
/// exists, and is never used again.
pub(crate) fn standing_names(ledger: &Ledger) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (host, record) in &ledger.hosts {
        for lease in record.leases.iter().chain(&record.bookings) {
            // A request keeps its name when it moves to another host.
            let first = lease.tag.asked_on.as_ref().unwrap_or(host);
            let guest = lease.guest.map_or(0, |guest| guest.0);
            names.insert(format!("{first}/lease-{guest}/{}", lease.number()));
        }

        let mut add =
            |kind: &str, number: CommandNumber| names.insert(format!("{host}/{kind}/{number}"));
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

/// A lease as the object of a sentence for `reader`: `anna's request for host3 until 18:00`.
pub(super) fn describe_lease(host: &HostName, lease: &Lease, reader: &str) -> Text {
    let by = &lease.by;
    let until = until_phrase(lease.until);
    match (lease.origin, lease.guest) {
        (LeaseOrigin::Start, Some(guest)) => describe_starts(host, &[guest].into()),
        (LeaseOrigin::Door, _) => format!("the request for {host} by {by}").into(),
        (
            LeaseOrigin::Requested | LeaseOrigin::RequestedWithoutLength | LeaseOrigin::Knock,
            guest,
        ) => {
            let guest = guest.map_or(String::new(), |guest| format!("guest {guest} on "));
            let because = lease.because.as_ref().map_or(String::new(), |why| format!(" ({why})"));
            format!("{} request for {guest}{host}{until}{because}", whose(by, reader)).into()
        }
        (LeaseOrigin::Button | LeaseOrigin::Start, _) => {
            format!("the extra time{until} that {host} got when it was switched on manually").into()
        }
        (LeaseOrigin::Found | LeaseOrigin::CameBack, _) => {
            format!("the extra time{until} that {host} got when spot found it running").into()
        }
    }
}

/// The leases that a reply names. Of one person's requests for the same thing, that is only the one
/// that ends last.
pub(super) fn longest_requests(leases: &[Lease]) -> Vec<&Lease> {
    let end = |lease: &Lease| lease.until.unwrap_or(Timestamp::MAX);
    let is_longest = |(index, lease): &(usize, &Lease)| {
        let is_alike = |other: &Lease| {
            other.origin.is_requested() && (&other.by, other.guest) == (&lease.by, lease.guest)
        };
        let mut others = leases.iter().enumerate().filter(|(_, other)| is_alike(other));
        !lease.origin.is_requested()
            || others.all(|(position, other)| (end(other), position) <= (end(lease), *index))
    };
    leases.iter().enumerate().filter(is_longest).map(|(_, lease)| lease).collect()
}

/// Several leases, joined by `and`. Those of manually started guests are named together.
pub(super) fn describe_leases(host: &HostName, leases: &[Lease], reader: &str) -> String {
    let (started, requested): (Vec<&Lease>, Vec<&Lease>) =
        longest_requests(leases).into_iter().partition(|lease| lease.origin == LeaseOrigin::Start);
    let mut descriptions: Vec<Text> =
        requested.into_iter().map(|lease| describe_lease(host, lease, reader)).collect();

    let guests: BTreeSet<_> = started.iter().filter_map(|lease| lease.guest).collect();
    if !guests.is_empty() {
        descriptions.push(describe_starts(host, &guests));
    }
    descriptions.join(" and ")
}

/// The leases of guests that were started manually, possibly before `spot` was installed.
fn describe_starts(host: &HostName, guests: &BTreeSet<Vmid>) -> Text {
    let were = if guests.len() == 1 { "was" } else { "were" };
    let guests = list(guests.iter().map(|guest| format!("guest {guest}")));
    format!("the extra time that {host} got when {guests} {were} started in PVE").into()
}

pub(super) fn describe_drain(host: &HostName, drain: &DrainCommand, reader: &str) -> Text {
    format!("{} drain of {host}", whose(&drain.by, reader)).into()
}

pub(super) fn describe_pause(host: &HostName, pause: &Pause, reader: &str) -> Text {
    let until = until_phrase(pause.until);
    match &pause.by {
        PausedBy::Command(by) | PausedBy::Booking(by) => {
            format!("{} request to keep {host} off{until}", whose(by, reader)).into()
        }
        PausedBy::Shutdown => format!("the manual shutdown of {host}").into(),
        PausedBy::Idleness => format!("the time off that began when {host} was idle").into(),
    }
}

/// The sentence for an instruction that a command leaves standing.
pub(super) fn still_applies(instruction: &Text) -> Text {
    format!("{instruction} still applies").into()
}

fn whose(author: &str, reader: &str) -> String {
    if author == reader { "your".to_owned() } else { format!("{author}'s") }
}

pub(super) fn until_phrase(until: Option<Timestamp>) -> String {
    until.map_or(String::new(), |until| format!(" until {until:.0}"))
}

/// When an instruction began, and when it ends.
pub(super) struct Term {
    pub since: Timestamp,
    pub until: Option<Timestamp>,
}

impl Term {
    /// Whether both were asked for with the same `--until` or the same `--for`.
    pub(super) fn is_same_as(&self, other: &Term) -> bool {
        self.until == other.until || self.length() == other.length()
    }

    fn length(&self) -> Option<SignedDuration> {
        self.until.map(|until| until.duration_since(self.since))
    }
}
