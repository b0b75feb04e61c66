//! A backend whose time can be set apart from the system clock.

use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut, Range};
use std::time::Duration;

use jiff::{SignedDuration, Timestamp};
use spot_backend::Backend;
use spot_model::request::{Request, RequestResult};
use spot_model::{HostName, Moment, Observation, Question, SendErrors, WolTargets};

/// Gives the time of the system clock, or an estimate that advances with the monotonic clock.
pub(crate) struct AdjustedTime<S> {
    pub inner: S,
    /// The monotonic times to which the estimate applies.
    estimated: Range<Duration>,
    /// The estimated time at which the monotonic clock was zero.
    origin: Timestamp,
}

impl<S: Backend> AdjustedTime<S> {
    pub fn new(inner: S) -> Self {
        AdjustedTime { inner, estimated: Range::default(), origin: Timestamp::UNIX_EPOCH }
    }

    pub fn is_estimating(&self) -> bool {
        self.estimated.end == Duration::MAX
    }

    /// Takes `now` as the right time, and dates everything since the monotonic time `from` by it.
    pub fn estimate(&mut self, from: Duration, now: Moment) {
        self.estimated = from..Duration::MAX;
        self.origin = now.civil - now.monotonic;
    }

    /// Returns to the system clock. Cached answers keep their estimated dates.
    pub fn end_estimate(&mut self) {
        self.estimated.end = self.estimated.end.min(self.inner.now().monotonic);
    }

    /// What must be added to a time of the system clock.
    pub fn offset(&self) -> SignedDuration {
        let system = self.inner.now();
        self.adjusted(system).civil.duration_since(system.civil)
    }

    /// Dates an observation and its answers by the estimate.
    pub fn adjust(&self, seen: &mut Observation) {
        seen.at = self.adjusted(seen.at);
        seen.turn_began = self.adjusted(seen.turn_began);
        // The answers are shared with a cache, and changing one copies them all.
        if seen.answers.values().any(|answer| self.adjusted(answer.asked) != answer.asked) {
            for answer in seen.answers.values_mut() {
                answer.asked = self.adjusted(answer.asked);
            }
        }
    }

    fn adjusted(&self, at: Moment) -> Moment {
        if self.estimated.contains(&at.monotonic) {
            Moment { civil: self.origin + at.monotonic, ..at }
        } else {
            at
        }
    }
}

#[spot_backend::async_trait(?Send)]
impl<S: Backend> Backend for AdjustedTime<S> {
    fn now(&self) -> Moment {
        self.adjusted(self.inner.now())
    }

    fn booted(&self) -> Option<Timestamp> {
        self.inner.booted().map(|booted| booted + self.offset())
    }

    async fn wait_until(&self, at: Moment) {
        self.inner.wait_until(at).await;
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        let mut seen = self.inner.observe(questions).await;
        self.adjust(&mut seen);
        seen
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        self.inner.name_nodes(nodes);
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        self.inner.check_senders(targets)
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.inner.perform(request).await
    }
}

impl<S> Deref for AdjustedTime<S> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.inner
    }
}

impl<S> DerefMut for AdjustedTime<S> {
    fn deref_mut(&mut self) -> &mut S {
        &mut self.inner
    }
}
