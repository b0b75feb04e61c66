//! What the ledger knows of the QDevice.

use serde::{Deserialize, Serialize};

/// The QDevice as it was last read. A cluster without one has `votes: 0`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredQDevice", into = "StoredQDevice")]
pub struct QDevice {
    /// The `config_version` of corosync.conf at which it was read.
    pub version: u64,
    pub votes: u32,
    pub is_voting: bool,
}

/// The journal stores the fields as a list.
type StoredQDevice = (u64, u32, bool);

impl From<StoredQDevice> for QDevice {
    fn from((version, votes, is_voting): StoredQDevice) -> QDevice {
        QDevice { version, votes, is_voting }
    }
}

impl From<QDevice> for StoredQDevice {
    fn from(device: QDevice) -> StoredQDevice {
        (device.version, device.votes, device.is_voting)
    }
}

/// When the votes of the QDevice count as present.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CountQDevice {
    /// Only if it voted when it was last read.
    IfVoting,
    /// Whatever was last seen of it.
    Always,
}
