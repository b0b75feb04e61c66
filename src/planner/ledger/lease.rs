//! A lease, and where it comes from.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

/// The holder of the lease of a host that was switched on manually.
pub const BY_HAND: &str = "by hand";
/// Why a booking ends when it becomes a lease. Journals have these words.
pub const BOOKING_BEGINS: &str = "the booked time begins";

/// The identity of a person's command: the millisecond in which it was given, or the next number
/// that was free. So instructions that no command made can be ordered among commands by their time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct CommandNumber(i64);

impl CommandNumber {
    pub fn at(time: Timestamp) -> CommandNumber {
        CommandNumber(time.as_millisecond())
    }

    /// The number of a command that is given `now`, and after the `last` one.
    pub fn after(last: Option<CommandNumber>, now: Timestamp) -> CommandNumber {
        let by_time = CommandNumber::at(now);
        match last {
            Some(CommandNumber(last)) => by_time.max(CommandNumber(last + 1)),
            None => by_time,
        }
    }
}

impl std::fmt::Display for CommandNumber {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

/// What ties a lease to the command that made it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CommandTag {
    /// `None` if no command made it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub command: Option<CommandNumber>,
    /// The beginning of the booking that has become this lease.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub booked_from: Option<Timestamp>,
    /// A `spot down` had ended the lease, and `spot undo` has brought it back.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_restored: bool,
    /// The host that the command chose for its guest, if another one holds the request now.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub asked_on: Option<HostName>,
}

impl CommandTag {
    pub fn is_empty(&self) -> bool {
        *self == CommandTag::default()
    }
}

/// A lease: the reason of a person or program for a host to be on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lease {
    pub by: String,
    #[serde(rename = "claim")]
    pub origin: LeaseOrigin,
    pub since: Timestamp,
    pub until: Option<Timestamp>,
    pub because: Option<String>,
    /// Set if the lease is for this guest alone; other guests are not started for it.
    pub guest: Option<Vmid>,
    /// The lease is for the host alone; no guest is started for it.
    #[serde(default)]
    pub alone: bool,
    #[serde(default, skip_serializing_if = "CommandTag::is_empty")]
    pub tag: CommandTag,
}

/// The text between the user and the number in the name of a job: `anna (job 7)`.
const JOB_MARK: &str = " (job ";

/// The name under which a job of this user holds its leases. A job is one run of `spot up` or `spot
/// drain` with a program.
pub fn job_holder(user: &str, number: u32) -> String {
    format!("{user}{JOB_MARK}{number})")
}

impl Lease {
    /// The number by which this lease is ordered among commands, pauses and other leases.
    pub fn number(&self) -> CommandNumber {
        self.tag.command.unwrap_or(CommandNumber::at(self.since))
    }

    /// The user whose job holds this lease, if a job does.
    pub fn job_user(&self) -> Option<&str> {
        self.by.rsplit_once(JOB_MARK).map(|(user, _)| user)
    }

    /// Whether its holder has said when it ends, or has booked it.
    pub fn has_named_end(&self) -> bool {
        self.origin == LeaseOrigin::Requested || self.tag.booked_from.is_some()
    }

    /// Whether this lease also starts the guests that are stopped on its host. Guests on other
    /// hosts migrate there only if the host stays on for long enough.
    pub fn brings_guests(&self) -> bool {
        self.origin.is_requested() && self.guest.is_none() && !self.alone
    }
}

/// The origin of a lease.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LeaseOrigin {
    /// A person or a program asked for it.
    #[default]
    #[serde(rename = "asked")]
    Requested,
    /// Like `Requested`, but without a length: it lasts for the host's `lease`, or until the host
    /// is idle.
    #[serde(rename = "asked_open")]
    RequestedWithoutLength,
    /// A wake-up packet asked for it.
    Knock,
    /// The host was switched on manually.
    Button,
    /// The host was on when `spot` first observed it; a person may be using it.
    Found,
    /// The host came up again right after `spot` had powered it off: manually, or by itself.
    CameBack,
    /// A guest was started manually.
    Start,
    /// Requests at a door of `spot.yaml`: the lease has no end of its own.
    Door,
}

impl LeaseOrigin {
    /// Whether the host was switched on manually, or counts as such.
    pub fn is_manual(self) -> bool {
        matches!(self, LeaseOrigin::Button | LeaseOrigin::Found | LeaseOrigin::CameBack)
    }

    /// Whether the lease was given without an end, so that it ends as soon as its host is idle.
    pub fn is_open_ended(self) -> bool {
        matches!(
            self,
            LeaseOrigin::RequestedWithoutLength | LeaseOrigin::Knock | LeaseOrigin::Start
        )
    }

    /// Whether a person or program asked for it, by a command or a wake-up packet.
    pub fn is_requested(self) -> bool {
        matches!(
            self,
            LeaseOrigin::Requested | LeaseOrigin::RequestedWithoutLength | LeaseOrigin::Knock
        )
    }
}
