//! A time in which a host is booked to be off: `spot down --from`.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::lease::CommandNumber;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OffBooking {
    pub by: String,
    pub from: Timestamp,
    pub until: Timestamp,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<CommandNumber>,
}

impl OffBooking {
    pub fn number(&self) -> CommandNumber {
        self.command.unwrap_or(CommandNumber::at(self.from))
    }

    pub fn covers(&self, at: Timestamp) -> bool {
        (self.from..self.until).contains(&at)
    }
}
