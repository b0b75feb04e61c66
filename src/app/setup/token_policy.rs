//! The `token-policy` of PVE 9.3, which may limit how long an API token is valid.
//!
//! `spot`'s tokens always have privilege separation, so `require-privilege-separation` needs
//! nothing. `default-to-max-lifetime` needs nothing either, because the date is always given.

use std::time::Duration;

use jiff::Timestamp;

/// How long a token is valid if it needs an expiry date, and the policy allows this much.
const DEFAULT_LIFETIME: Duration = Duration::from_hours(365 * 24);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct TokenPolicy {
    requires_expiry: bool,
    max_lifetime: Option<Duration>,
    /// An existing token cannot get a later expiry date.
    pub forbids_extension: bool,
}

impl TokenPolicy {
    /// From `datacenter.cfg`: `token-policy: max-lifetime=86400,require-expiry=1`
    pub(super) fn parse(datacenter_cfg: &str) -> TokenPolicy {
        let line = datacenter_cfg.lines().find_map(|line| line.strip_prefix("token-policy:"));
        let value = |key: &str| {
            line?
                .split(',')
                .filter_map(|option| option.trim().split_once('='))
                .find(|(name, _)| *name == key)
                .map(|(_, value)| value)
        };
        let is_set = |key| matches!(value(key), Some("1" | "on" | "yes" | "true"));
        let seconds = value("max-lifetime").and_then(|seconds| seconds.parse().ok());

        TokenPolicy {
            requires_expiry: is_set("require-expiry"),
            max_lifetime: seconds.filter(|seconds| *seconds > 0).map(Duration::from_secs),
            forbids_extension: is_set("disallow-expiry-extension"),
        }
    }

    /// The expiry date of a new token; `None` if it needs none.
    pub(super) fn required_expiry(&self, now: Timestamp) -> Option<Timestamp> {
        (self.requires_expiry || self.max_lifetime.is_some()).then(|| self.next_expiry(now))
    }

    /// The expiry date of a token that is created or extended `now`.
    pub(super) fn next_expiry(&self, now: Timestamp) -> Timestamp {
        now + self.max_lifetime.map_or(DEFAULT_LIFETIME, |most| most.min(DEFAULT_LIFETIME))
    }
}
