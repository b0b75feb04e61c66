//! What is remembered of the network card that wakes a host.

use serde::{Deserialize, Serialize};
use spot_model::WolState;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct WakeCardRecord {
    /// As of the host's last report.
    pub name: String,
    pub wol: WolState,
    /// Whether it was armed when the host last went off.
    pub armed_at_power_off: bool,
    /// Whether it was armed when the host was last seen to wake.
    pub armed_for_last_wake: bool,
}

impl WakeCardRecord {
    pub fn is_empty(&self) -> bool {
        *self == WakeCardRecord::default()
    }
}
