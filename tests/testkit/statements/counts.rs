//! What became of the announced times, so that a check which excuses everything does not go
//! unnoticed.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Mutex;

/// The sum of all plays of this test program.
static TOTAL: Mutex<ClaimCounts> =
    Mutex::new(ClaimCounts { kept: 0, excused: BTreeMap::new(), without_time: 0 });

/// The kind of news after which an announced time need no longer hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Excuse {
    Command,
    /// A connection at a door, or a wake-up packet from a client.
    Client,
    Signal,
    /// The use of a guest has begun or ended.
    Use,
    Policy,
    /// `spot` was down for longer than a restart takes.
    Downtime,
    /// A person or a defect has changed the cluster.
    ClusterEvent,
    /// The status shows a new block, a lack of room, or that a vote is needed.
    Obstacle,
    /// The status shows a new fault, or a request has failed.
    Fault,
}

impl Excuse {
    fn words(self) -> &'static str {
        match self {
            Excuse::Command => "a command",
            Excuse::Client => "a client",
            Excuse::Signal => "a signal",
            Excuse::Use => "the use of a guest",
            Excuse::Policy => "a new policy",
            Excuse::Downtime => "downtime of spot",
            Excuse::ClusterEvent => "an event in the cluster",
            Excuse::Obstacle => "a new obstacle",
            Excuse::Fault => "a new fault",
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClaimCounts {
    pub kept: usize,
    /// Something new occurred before the time. Each time counts for its first excuse only.
    pub excused: BTreeMap<Excuse, usize>,
    /// Power-offs of which `spot` said that they may come later.
    pub without_time: usize,
}

impl ClaimCounts {
    pub(super) fn count_excuse(&mut self, excuse: Excuse) {
        *self.excused.entry(excuse).or_default() += 1;
    }

    pub fn add_to_total(&self) {
        let mut total = TOTAL.lock().expect("counting does not panic");
        total.kept += self.kept;
        total.without_time += self.without_time;
        for (excuse, count) in &self.excused {
            *total.excused.entry(*excuse).or_default() += count;
        }
    }

    /// Prints the lines that `tests/run` adds up, if any time was announced.
    pub fn print_total() {
        let total = TOTAL.lock().expect("counting does not panic");
        if *total != ClaimCounts::default() {
            println!("{total}");
        }
    }
}

impl fmt::Display for ClaimCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ClaimCounts { kept, excused, without_time } = self;
        let overtaken: usize = excused.values().sum();
        write!(f, "Announced times: {kept} kept, {overtaken} overtaken, {without_time} left open")?;

        for (excuse, count) in excused {
            write!(f, "\nOvertaken by {}: {count}", excuse.words())?;
        }
        Ok(())
    }
}
