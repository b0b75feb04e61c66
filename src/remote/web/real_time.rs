//! The time for sessions, rate limits and timeouts. The cluster's clock may be simulated, but
//! clients wait in real time.

use tokio::time::Instant;

#[expect(
    clippy::disallowed_methods,
    reason = "clients are real, whatever the clock of the cluster says"
)]
pub(super) fn now() -> Instant {
    Instant::now()
}
