//! The record of a power-off that was refused, or that waited in vain.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::{BlockCode, Text};

use super::failure::{AttemptKind, Failure};

/// Why a host that nothing needs stayed on the last time, and when the next try begins.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeclinedPowerOff {
    pub since: Timestamp,
    /// When the next try begins.
    pub again: Timestamp,
    /// How many power-offs in a row were declined.
    pub times: u32,
    pub code: BlockCode,
    pub why: String,
    pub remedy: Text,
    /// A fingerprint of the facts behind a refusal. If they change, the next try need not wait for
    /// `again`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rests_on: Option<u64>,
}

impl DeclinedPowerOff {
    /// The first refusal, or the next one after `before`. The caller fills in its cause.
    pub fn after(before: Option<&DeclinedPowerOff>, now: Timestamp) -> DeclinedPowerOff {
        let times = before.map_or(0, |before| before.times).saturating_add(1);
        let declined = DeclinedPowerOff { since: now, times, ..DeclinedPowerOff::default() };
        DeclinedPowerOff { again: declined.pause_ends(AttemptKind::Drain), ..declined }
    }

    /// The end of the pause after an attempt of this kind.
    pub fn pause_ends(&self, tried: AttemptKind) -> Timestamp {
        Failure { times: self.times, at: self.since, because: None, to: None }.until(tried)
    }
}
