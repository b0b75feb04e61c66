//! One reason for a host to be on.

pub(crate) mod later;
mod source;
pub mod wake_blocks;

use jiff::Timestamp;
pub use source::{ReasonSource, Urgency};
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
    /// The schedule whose window this reason is. It is only reported.
    pub schedule: Option<String>,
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
    /// Their rules would have them shut down, but they are all guests of the HA manager.
    pub stay_because_of_ha: bool,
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
            [] if self.stay_because_of_ha => coded!(REASONS, "pool/ha", guests),
            [] => coded!(REASONS, "pool/bound", guests),
            hosts => coded!(REASONS, "pool", guests, hosts = list(hosts)),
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
            schedule: None,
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
        self.source.properties().is_window && self.guests != GuestScope::All
    }

    /// Whether it is for a job of PVE, which changes nothing for the guests and their users.
    pub fn is_for_backups_or_upkeep(&self) -> bool {
        self.for_backups() || self.source == ReasonSource::Upkeep
    }

    /// Whether `upkeep` implies it, so that the owner has written no schedule for it.
    pub fn is_upkeep(&self) -> bool {
        self.is_for_backups_or_upkeep() && self.schedule.is_none()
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
        is_long_enough && !self.for_backups() && self.source.properties().invites_guests
    }

    pub fn commanded(&self) -> bool {
        self.source.urgency() == Urgency::Commanded
    }
}
