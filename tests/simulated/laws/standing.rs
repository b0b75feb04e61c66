//! The instructions that stand, as a reader of the published JSON sees them.

use std::collections::BTreeSet;
use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};
use spot_model::Vmid;
use spot_planner::status::Status;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Also a booking to be on, which becomes a lease when it begins.
    Lease,
    Pause,
    BookedOff,
    Drain,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Instruction {
    pub kind: Kind,
    pub by: String,
    pub guest: Option<Vmid>,
    /// `None`: it has begun.
    pub from: Option<Timestamp>,
    pub until: Option<Timestamp>,
}

/// The instructions for one host at one moment, and the requests for guests, which may be on any.
#[derive(Clone, Debug, Default)]
pub struct Standing {
    pub at: Timestamp,
    pub host_is_on: bool,
    instructions: BTreeSet<Instruction>,
    /// The requests that other hosts hold.
    elsewhere: BTreeSet<Instruction>,
}

/// The fields that leases, pauses and bookings have in common.
#[derive(Deserialize)]
struct Published {
    wants: Option<String>,
    by: String,
    guest: Option<Vmid>,
    from: Option<Timestamp>,
    until: Option<Timestamp>,
}

impl Standing {
    pub fn read(status: &Status, name: &str) -> Standing {
        let document = json!(status);
        let host = items(&document["hosts"]).find(|host| host["name"] == name).expect("the host");
        let leases = items(&document["hosts"]).flat_map(|holder| {
            items(&holder["leases"]).map(move |lease| (&holder["name"], lease, Kind::Pause))
        });
        let bookings = items(&document["bookings"])
            .map(|booking| (&booking["host"], booking, Kind::BookedOff));

        let mut instructions = BTreeSet::new();
        let mut elsewhere = BTreeSet::new();
        for (holder, published, off) in leases.chain(bookings) {
            let instruction = Instruction::read(published, off);
            if *holder == name {
                instructions.insert(instruction);
            } else if instruction.guest.is_some() {
                elsewhere.insert(instruction.clone());
                instructions.insert(instruction);
            }
        }

        if host["emptying"] == true {
            let drain = items(&document["commands"])
                .find(|command| command["host"] == name && command["want"] == "drain")
                .expect("its drain");
            let by = drain["by"].as_str().expect("its author").to_owned();
            let kind = Kind::Drain;
            instructions.insert(Instruction { kind, by, guest: None, from: None, until: None });
        }

        Standing { at: status.at, host_is_on: host["state"] == "awake", instructions, elsewhere }
    }

    /// Whether another host holds a request of this user.
    pub fn has_request_elsewhere(&self, user: &str) -> bool {
        self.elsewhere.iter().any(|request| request.by == user)
    }

    /// Whether another host holds this request.
    pub fn is_elsewhere(&self, request: &Instruction) -> bool {
        self.elsewhere.contains(request)
    }

    /// These instructions at a later time: some have begun, and some have run out.
    pub fn as_of(&self, now: Timestamp) -> BTreeSet<Instruction> {
        self.instructions
            .iter()
            .filter(|instruction| instruction.until.is_none_or(|end| now < end))
            .map(|instruction| Instruction {
                from: instruction.from.filter(|from| now < *from),
                ..instruction.clone()
            })
            .collect()
    }

    pub fn now(&self) -> BTreeSet<Instruction> {
        self.as_of(self.at)
    }
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

impl Instruction {
    /// It is of the kind `off` unless it wants its host on.
    fn read(published: &Value, off: Kind) -> Instruction {
        let Published { wants, by, guest, from, until } =
            Published::deserialize(published).expect("an instruction has these fields");
        let kind = if wants.as_deref() == Some("awake") { Kind::Lease } else { off };
        Instruction { kind, by, guest, from, until }
    }

    fn differs_only_in_end(&self, other: &Instruction) -> bool {
        *self == Instruction { until: self.until, ..other.clone() }
    }

    /// Whether this one asks for all that `other` does. An end that nobody named cannot be
    /// compared with a time.
    pub fn covers(&self, other: &Instruction) -> bool {
        self.differs_only_in_end(other)
            && self.until.is_some() == other.until.is_some()
            && self.until >= other.until
    }

    /// Whether this is `earlier`, with an end that is later by `delay` at most.
    pub fn renews(&self, earlier: &Instruction, delay: Duration) -> bool {
        self.covers(earlier) && self.until <= earlier.until.map(|until| until + delay)
    }
}

impl fmt::Display for Instruction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let noun = match self.kind {
            Kind::Lease => "lease",
            Kind::Pause => "time off",
            Kind::BookedOff => "booked time off",
            Kind::Drain => "drain",
        };
        write!(f, "{}'s {noun}", self.by)?;
        if let Some(guest) = self.guest {
            write!(f, " for guest {guest}")?;
        }
        if let Some(from) = self.from {
            write!(f, " from {from:.0}")?;
        }
        if let Some(until) = self.until {
            write!(f, " until {until:.0}")?;
        }
        Ok(())
    }
}
