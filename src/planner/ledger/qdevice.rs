//! What the ledger knows of the QDevice.

use serde::{Deserialize, Serialize};

/// The QDevice as it was last read. A cluster without one has `votes: 0`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct QDevice {
    /// The `config_version` of corosync.conf at which it was read.
    pub version: u64,
    pub votes: u32,
    pub is_voting: bool,
}

/// When the votes of the QDevice count as present.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CountQDevice {
    /// Only if it voted when it was last read.
    IfVoting,
    /// Whatever was last seen of it.
    Always,
}
