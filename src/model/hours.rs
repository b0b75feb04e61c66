//! The hours that were chosen within one window of a policy with `cheapest:`.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hours {
    pub policy: String,
    /// When the window opens in which they lie.
    pub window: Timestamp,
    pub from: Timestamp,
    pub until: Timestamp,
    /// Their mean price; `None` if no list covered them.
    pub price: Option<String>,
}
