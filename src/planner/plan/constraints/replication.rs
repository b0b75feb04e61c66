//! How soon is a running replication read again?

use std::time::Duration;

use crate::plan::context::PlanContext;

/// A running replication is read again after this time. A job may start every minute, and a slower
/// pace can miss every gap between two runs.
pub(super) const REPLICATION_RENEWED_AFTER: Duration = Duration::from_secs(10);

/// Lets the service poll again soon, because a request waits for the end of a replication.
pub(super) fn poll_during_replication(ctx: &PlanContext<'_>) {
    if ctx.is_for_a_request() {
        ctx.set_timer(ctx.now + REPLICATION_RENEWED_AFTER + Duration::from_secs(1));
    }
}
