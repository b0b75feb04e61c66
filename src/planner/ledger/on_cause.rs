//! The one cause to which the hours of a host are attributed, when the owner asks where they went.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use spot_messages::{ReasonCode, Text};
use spot_model::Vmid;

/// The kinds of causes. If several hold, the first one counts: the hours that the owner has asked
/// for are never blamed on something that they would change.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum OnKind {
    AlwaysOn,
    /// A window or a signal of a policy.
    Schedule,
    /// A backup job, a ZFS scrub or the renewal of a certificate. The journal has these as
    /// `Schedule`, with the code `upkeep`.
    Upkeep,
    /// A lease, the power button, or a guest that a person started.
    Person,
    /// A door, a wake-up packet, or load.
    InUse,
    /// Guests that fit nowhere else, or that need its storage.
    Guests,
    Vote,
    /// It should be off, and something prevents that.
    Blocked,
    /// It is frozen or in no policy, or `spot` is in a dry run.
    LeftAlone,
    /// The notice before a sleep, the drain, the shutdown, or a test wake.
    Switching,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OnCause {
    pub kind: OnKind,
    /// The code of the reason or block.
    pub code: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub guest: Option<Vmid>,
    pub sentence: String,
    /// What would save these hours.
    #[serde(default)]
    pub remedy: Text,
}

impl OnKind {
    /// Whether the guests of a host that is on for this may change, so that a backup becomes due.
    pub fn is_use(self) -> bool {
        !matches!(self, OnKind::Upkeep | OnKind::Blocked | OnKind::Switching)
    }
}

impl OnCause {
    pub fn shown_kind(&self) -> OnKind {
        if self.code == ReasonCode::Upkeep.as_str() { OnKind::Upkeep } else { self.kind }
    }

    /// Whether both are the same cause, so that their hours are added up. Sentences about blocks,
    /// the pool and votes can change over time, and are ignored. Other sentences are compared,
    /// because they name the policy, the person or the guest.
    pub fn is_same_as(&self, other: &OnCause) -> bool {
        let sentence_varies = matches!(self.kind, OnKind::Blocked | OnKind::Guests | OnKind::Vote);
        (self.kind, &self.code, self.guest) == (other.kind, &other.code, other.guest)
            && (sentence_varies || self.sentence == other.sentence)
    }
}
