//! One reason for a host to be on, and the table of how its source is treated.

use jiff::Timestamp;
use spot_messages::{ReasonCode, coded, list};
use spot_model::{HostName, Vmid};

use crate::ledger::{Ledger, OnKind, SHORT_STAY};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reason {
    pub source: ReasonSource,
    pub code: ReasonCode,
    pub sentence: String,
    pub since: Timestamp,
    /// `None`: until its cause ends.
    pub until: Option<Timestamp>,
    /// When the use of a guest stops counting at the latest. It is only reported.
    pub latest_end: Option<Timestamp>,
    /// The guest whose use this reason is. It is only reported.
    pub used_guest: Option<Vmid>,
    pub guests: GuestScope,
}

/// The guests that a reason brings to the host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GuestScope {
    None,
    /// All that belong there.
    All,
    Only(Vmid),
}

/// The guests that would have no place without a host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CarriedGuests {
    pub guests: Vec<Vmid>,
    /// The other hosts that they may use, which have no room for them.
    pub full: Vec<HostName>,
    /// With this much more memory in the first of these they would fit; 0 if memory does not help.
    pub bytes: u64,
}

impl CarriedGuests {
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
pub enum ReasonSource {
    AlwaysOn,
    Window,
    /// A window that opens soon.
    Ahead,
    /// A signal's condition holds, or held until a moment ago.
    Signal {
        holds: bool,
    },
    /// A person or program asked for it, by a command or a wake-up packet.
    Lease {
        by: String,
    },
    /// The host takes over guests from these hosts, which are full.
    Pressure {
        hosts: Vec<HostName>,
    },
    /// The host runs guests that have no room elsewhere.
    Pool,
    /// A guest is to run that lies on this host, or needs a storage that this host serves.
    Fetch,
    /// Another guest needs a stopped guest that lies on this host.
    NeededGuest,
    /// It is used or about to be: by a door, the power button, a later lease, its storage.
    Use,
    /// Its sleep is due or close, and would interrupt a guest that is in use.
    Postponed,
    /// PVE's timer for a scrub or a renewal is due.
    Upkeep,
    /// Ceph got into trouble while it was off.
    Ceph,
    /// Without its votes there is no quorum.
    Rescue,
    Votes,
    /// It is to take the vote over from a more expensive host.
    NextVoter,
    /// The host stays on for half an hour, because its power-off was not announced.
    Notice,
    TestWake,
}

/// How urgently a host is woken for a reason. Each level overrides more than the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Urgency {
    /// The wake waits for the end of the host's `min_off` and of its quiet hours.
    Early,
    /// The wake waits for the end of quiet hours.
    Scheduled,
    /// The host is woken in quiet hours too.
    Needed,
    /// The host is woken even in a dry run, and while it is drained.
    Commanded,
    /// The wake does not wait for the machines that serve the host's storages. Such a reason never
    /// counts as new, so it does not cut short the wait after a failed wake.
    Vital,
}

impl ReasonSource {
    pub fn urgency(&self) -> Urgency {
        match self {
            ReasonSource::Ahead | ReasonSource::Signal { .. } | ReasonSource::NextVoter => {
                Urgency::Early
            }
            ReasonSource::Window
            | ReasonSource::Pressure { .. }
            | ReasonSource::Pool
            | ReasonSource::Upkeep
            | ReasonSource::Fetch => Urgency::Scheduled,
            ReasonSource::Use
            | ReasonSource::NeededGuest
            | ReasonSource::Postponed
            | ReasonSource::Notice => Urgency::Needed,
            ReasonSource::Lease { .. } | ReasonSource::TestWake => Urgency::Commanded,
            ReasonSource::AlwaysOn
            | ReasonSource::Ceph
            | ReasonSource::Rescue
            | ReasonSource::Votes => Urgency::Vital,
        }
    }
}

impl Reason {
    /// A reason without an end that brings no guests.
    pub fn new(source: ReasonSource, (code, sentence): (&str, String), since: Timestamp) -> Reason {
        Reason {
            source,
            code: code.into(),
            sentence,
            since,
            until: None,
            latest_end: None,
            used_guest: None,
            guests: GuestScope::None,
        }
    }

    /// Its kind, by which reasons are ranked.
    pub fn kind(&self) -> OnKind {
        use ReasonCode::{AtWork, Door, Knock, Storage};
        match &self.source {
            ReasonSource::AlwaysOn => OnKind::AlwaysOn,
            ReasonSource::Window | ReasonSource::Ahead | ReasonSource::Signal { .. } => {
                OnKind::Schedule
            }
            ReasonSource::Lease { .. } | ReasonSource::Use => {
                if matches!(self.code, AtWork | Door | Knock) {
                    OnKind::InUse
                } else if self.code == Storage {
                    OnKind::Guests
                } else {
                    OnKind::Person
                }
            }
            ReasonSource::Upkeep => OnKind::Schedule,
            ReasonSource::Postponed => OnKind::InUse,
            ReasonSource::Pressure { .. }
            | ReasonSource::Pool
            | ReasonSource::Fetch
            | ReasonSource::Ceph
            | ReasonSource::NeededGuest => OnKind::Guests,
            ReasonSource::Rescue | ReasonSource::Votes | ReasonSource::NextVoter => OnKind::Vote,
            ReasonSource::Notice | ReasonSource::TestWake => OnKind::Switching,
        }
    }

    /// Whether this reason brings `guest` to the host.
    pub fn brings(&self, guest: Vmid) -> bool {
        [GuestScope::All, GuestScope::Only(guest)].contains(&self.guests)
    }

    /// Whether it is for PVE's backups, whose end nobody knows.
    pub fn for_backups(&self) -> bool {
        matches!(self.source, ReasonSource::Window | ReasonSource::Ahead)
            && self.guests != GuestScope::All
    }

    /// Whether it is for a job of PVE, which changes nothing for the guests and their users.
    pub fn is_for_backups_or_upkeep(&self) -> bool {
        self.for_backups() || self.source == ReasonSource::Upkeep
    }

    /// Whether it exists only because a guest was started for its maintenance.
    pub fn is_from_maintenance(&self, ledger: &Ledger) -> bool {
        let GuestScope::Only(guest) = self.guests else { return false };
        matches!(self.code, ReasonCode::GuestByHand | ReasonCode::AtWork)
            && ledger.guest(guest).maintenance.is_some()
    }

    /// Whether it holds for long enough to be worth a migration or a start.
    pub fn lasts(&self, now: Timestamp) -> bool {
        let is_long_enough = self.until.is_none_or(|until| until > now + SHORT_STAY);
        is_long_enough
            && !self.for_backups()
            && !matches!(
                self.source,
                ReasonSource::TestWake
                    | ReasonSource::Notice
                    | ReasonSource::Fetch
                    | ReasonSource::Upkeep
                    | ReasonSource::Ceph
                    | ReasonSource::Postponed
                    | ReasonSource::NeededGuest
            )
    }

    pub fn commanded(&self) -> bool {
        self.source.urgency() == Urgency::Commanded
    }
}
