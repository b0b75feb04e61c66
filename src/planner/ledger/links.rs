//! The unused links in notifications with which the owner keeps a host on for another hour.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::HostName;

/// The record of one link. It has only a digest of the key, so the link cannot be rebuilt from the
/// journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HourLink {
    pub host: HostName,
    /// The SHA-256 of its key.
    pub digest: String,
    pub expires: Timestamp,
    /// The announced power-off, from which the hour counts.
    pub goes_off: Option<Timestamp>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HourLinks(Vec<HourLink>);

impl HourLinks {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The link with this digest, if it can still be used.
    pub fn valid(&self, digest: &str, now: Timestamp) -> Option<&HourLink> {
        self.0.iter().find(|link| link.digest == digest && now < link.expires)
    }

    pub(super) fn made(&mut self, at: Timestamp, link: &HourLink) {
        self.0.retain(|earlier| at < earlier.expires);
        self.0.push(link.clone());
    }

    pub(super) fn used(&mut self, digest: &str) {
        self.0.retain(|link| link.digest != digest);
    }
}
