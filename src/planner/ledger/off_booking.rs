//! A time in which a host is booked to be off: `spot down --from`.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OffBooking {
    pub by: String,
    pub from: Timestamp,
    pub until: Timestamp,
}

impl OffBooking {
    pub fn covers(&self, at: Timestamp) -> bool {
        (self.from..self.until).contains(&at)
    }
}
