//! Whether wake-up packets can leave the machine that `spot` runs on.

use std::collections::BTreeMap;

use jiff::Timestamp;

use crate::{HostName, WolTarget};

/// Where the wake-up packets of each host go.
pub type WolTargets = BTreeMap<HostName, Vec<WolTarget>>;

/// The hosts to which no packet can be sent, each with the cause.
pub type SendErrors = BTreeMap<HostName, String>;

/// Why no packet can be sent to a host, and since when every check has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SendFailure {
    pub why: String,
    pub since: Timestamp,
}
