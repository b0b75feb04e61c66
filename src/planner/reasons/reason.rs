//! One reason for a host to be on, and the table of how its source is treated.

use jiff::Timestamp;

use spot_model::{HostName, Vmid};
use crate::ledger::HALF_AN_HOUR;
use spot_messages::{ReasonCode, coded, list};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reason {
    pub source: Source,
    pub code: ReasonCode,
    pub sentence: String,
    pub since: Timestamp,
    /// `None`: until its cause ends.
    pub until: Option<Timestamp>,
    pub guests: Brings,
}

/// The guests that a reason brings to the host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Brings {
    None,
    /// All that belong there.
    All,
    Only(Vmid),
}

/// The guests that would have no place without a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Carries {
    pub guests: Vec<Vmid>,
    /// The other hosts that they may use, which have no room for them.
    pub full: Vec<HostName>,
    /// With this much more memory in the first of these they would fit; 0 if memory does not help.
    pub bytes: u64,
}

impl Carries {
    /// `guest 141`, `guests 141 and 142`, `guests 141, 142, 143 and 5 more`.
    pub fn named(&self) -> String {
        const NAMED: usize = 4;
        let mut names: Vec<String> = self.guests.iter().map(Vmid::to_string).collect();
        if names.len() > NAMED {
            names.truncate(NAMED - 1);
            names.push(format!("{} more", self.guests.len() - names.len()));
        }
        format!("guest{} {}", if names.len() == 1 { "" } else { "s" }, list(&names))
    }

    pub fn coded(&self) -> (&'static str, String) {
        let guests = self.named();
        match self.full.as_slice() {
            [] => coded!(REASONS, "pool/bound", guests),
            hosts => coded!(REASONS, "pool", guests, hosts = list(hosts)),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Source {
    AlwaysOn,
    Window,
    /// A window that opens soon.
    Ahead,
    /// A signal's condition holds, or held until a moment ago.
    Signal {
        holds: bool,
    },
    /// A person or program asked for it, by a command or a magic packet.
    Lease {
        by: String,
    },
    /// It helps these hosts, which are full.
    Pressure {
        hosts: Vec<HostName>,
    },
    /// It carries guests that have no room elsewhere.
    Pool,
    /// A guest is to run that lies there, or needs its storage.
    Fetch,
    /// It is used or about to be: by a door, the power button, a later lease, its storage.
    Use,
    /// Without its votes there is no quorum.
    Rescue,
    Votes,
    /// Half an hour, because the end was not announced.
    Notice,
    Proving,
}

/// How a host is woken for a reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    /// After its `min_off`, and not in quiet hours.
    Early,
    /// Not in quiet hours.
    Scheduled,
    Needed,
    /// Also in a dry run, and while it is drained.
    Commanded,
    /// Before the machines with its storages. Such a reason is never new, so it ends no pause after
    /// a failed wake.
    Vital,
}

impl Source {
    pub fn urgency(&self) -> Urgency {
        match self {
            Source::Ahead | Source::Signal { .. } => Urgency::Early,
            Source::Window | Source::Pressure { .. } | Source::Pool | Source::Fetch => {
                Urgency::Scheduled
            }
            Source::Use | Source::Notice => Urgency::Needed,
            Source::Lease { .. } | Source::Proving => Urgency::Commanded,
            Source::AlwaysOn | Source::Rescue | Source::Votes => Urgency::Vital,
        }
    }
}

impl Reason {
    /// A reason without an end that brings no guests.
    pub fn new(source: Source, (code, sentence): (&str, String), since: Timestamp) -> Reason {
        Reason { source, code: code.into(), sentence, since, until: None, guests: Brings::None }
    }

    /// Whether this reason brings `guest` to the host.
    pub fn brings(&self, guest: Vmid) -> bool {
        [Brings::All, Brings::Only(guest)].contains(&self.guests)
    }

    /// Whether it is for PVE's backups, whose end nobody knows.
    pub fn for_backups(&self) -> bool {
        matches!(self.source, Source::Window | Source::Ahead) && self.guests != Brings::All
    }

    /// Whether it holds for long enough to be worth a migration or a start.
    pub fn lasts(&self, now: Timestamp) -> bool {
        let long = self.until.is_none_or(|until| until > now + HALF_AN_HOUR);
        long && !self.for_backups()
            && !matches!(self.source, Source::Proving | Source::Notice | Source::Fetch)
    }

    pub fn commanded(&self) -> bool {
        self.source.urgency() == Urgency::Commanded
    }
}
