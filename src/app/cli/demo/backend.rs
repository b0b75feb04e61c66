//! The demo's wrapper around the real backend. It skips the turns that would only repeat the last
//! one, which are most of a day's.

use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::Backend;
use spot_model::request::{Request, RequestResult};
use spot_model::{HostName, Moment, Observation, Question, SendErrors, WolTargets};
use spot_planner::status::Published;
use spot_sim::SharedWorld;
use spot_story::STRIDE;
use tokio::sync::watch;

/// If the service waits this long after a turn, nothing is in progress.
const IDLE_WAIT: Duration = Duration::from_secs(29);
/// This long after a change, PVE has reported it, and turns have seen that.
const SETTLE_TIME: Duration = Duration::from_secs(90);

/// What the service publishes. It is set once the service exists, which needs the backend first.
pub type Publications = Rc<OnceCell<watch::Receiver<Arc<Published>>>>;

/// A backend whose waits last until the cluster changes or the plan is due. Without `publications`
/// it skips nothing.
pub struct DemoBackend<B> {
    inner: B,
    world: SharedWorld,
    publications: Publications,
    /// The number of changes in the cluster so far.
    changes: Cell<u64>,
    /// When something last happened, by the monotonic clock.
    last_activity: Cell<Duration>,
}

impl<B: Backend> DemoBackend<B> {
    pub fn new(inner: B, world: SharedWorld, publications: Publications) -> DemoBackend<B> {
        DemoBackend {
            inner,
            world,
            publications,
            changes: Cell::default(),
            last_activity: Cell::default(),
        }
    }

    /// How long after `began` the next turn must come at the latest; `None` while work is under
    /// way.
    fn longest_wait(&self, began: Moment) -> Option<Duration> {
        let published = self.publications.get()?.borrow();
        if !published.plan.moves.is_empty() || !published.status.operations.is_empty() {
            self.last_activity.set(began.monotonic);
            return None;
        }

        let due = published.plan.revisit_at.map(|due| due.duration_since(began.civil));
        Some(due.map_or(STRIDE, |due| Duration::try_from(due).unwrap_or_default().min(STRIDE)))
    }

    fn has_settled(&self) -> bool {
        let now = self.now().monotonic;
        let changes = self.world.lock().expect("no code panics while it holds the world").changes();
        if self.changes.replace(changes) != changes {
            self.last_activity.set(now);
        }
        now >= self.last_activity.get() + SETTLE_TIME
    }
}

#[spot_backend::async_trait(?Send)]
impl<B: Backend> Backend for DemoBackend<B> {
    fn now(&self) -> Moment {
        self.inner.now()
    }

    fn booted(&self) -> Option<Timestamp> {
        self.inner.booted()
    }

    async fn wait_until(&self, at: Moment) {
        let began = self.now();
        let longest = self.longest_wait(began);
        self.inner.wait_until(at).await;

        let Some(longest) = longest else { return };
        let mut step_began = began;
        // A step that is shorter than `IDLE_WAIT` means that the service waits for something
        // specific, such as an answer of PVE, so the next turn is not skipped.
        while self.now().since(step_began) >= IDLE_WAIT
            && self.now().since(began) + IDLE_WAIT <= longest
            && self.has_settled()
        {
            step_began = self.now();
            self.inner.wait_until(step_began.plus(IDLE_WAIT)).await;
        }
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        self.inner.observe(questions).await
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
