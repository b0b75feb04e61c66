//! A run of a hook: a program or URL of `spot.yaml` that a policy names for a host.

use std::fmt;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::HostName;

/// When a hook runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum HookPoint {
    BeforeOff,
    AfterOn,
}

/// Its key in a policy.
impl fmt::Display for HookPoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            HookPoint::BeforeOff => "before_off",
            HookPoint::AfterOn => "after_on",
        })
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct HookRun {
    pub host: HostName,
    pub hook: String,
    pub point: HookPoint,
    /// When it was written to the journal, which tells it from other runs of the same hook.
    pub since: Timestamp,
}
