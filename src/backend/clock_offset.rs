//! How far the service's estimate of the time is ahead of the system clock.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use jiff::SignedDuration;

/// An offset that all its clones share. The service sets it, and the verifier of certificates reads
/// it. It is zero while the system clock is trusted.
#[derive(Clone, Debug, Default)]
pub struct ClockOffset(Arc<AtomicI64>);

impl ClockOffset {
    pub fn set(&self, offset: SignedDuration) {
        self.0.store(offset.as_secs(), Ordering::Relaxed);
    }

    pub fn get(&self) -> SignedDuration {
        SignedDuration::from_secs(self.0.load(Ordering::Relaxed))
    }
}
