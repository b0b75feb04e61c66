//! Lets a command read and print times by the clock of its service, and guests by their names.
//!
//! The two clocks differ in the demo, and on a machine that has started without a time server.

use std::sync::OnceLock;

use jiff::SignedDuration;

use super::status_with_all_guests;
use super::target::Target;
use crate::terminal::output;

/// A smaller difference between the clocks may only be the age of the service's last poll.
const MAX_STATUS_AGE: SignedDuration = SignedDuration::from_mins(5);

static CLOCK_OFFSET: OnceLock<SignedDuration> = OnceLock::new();

/// How far the clock of the service is ahead of this machine's.
pub fn clock_offset() -> SignedDuration {
    CLOCK_OFFSET.get().copied().unwrap_or_default()
}

/// Asks the service for its time and its guests. If that fails, the command itself will say why.
pub async fn adopt(service: Target<'_>) {
    let Some(status) = status_with_all_guests(service).await else { return };

    let offset = status.at.duration_since(crate::now());
    if offset.abs() > MAX_STATUS_AGE {
        CLOCK_OFFSET.get_or_init(|| offset);
    }

    output::set_guest_names(status.guest_names());
}
