//! Lets `Rc<dyn Clock>` and `Box<dyn Backend>` stand wherever a clock or a backend is expected.
//!
//! Generic code is compiled again for each clock and backend: the real cluster, the demo, stories
//! and the advice. Behind these pointers, the program holds it only once.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use async_trait::async_trait;
use jiff::Timestamp;
use spot_model::request::{Request, RequestResult};
use spot_model::{ClockState, HostName, Moment, Observation, Question, SendErrors, WolTargets};

use crate::{Backend, Clock, WorkGuard};

#[async_trait(?Send)]
impl Clock for Rc<dyn Clock> {
    fn now(&self) -> Moment {
        (**self).now()
    }

    fn working(&self) -> WorkGuard {
        (**self).working()
    }

    async fn sleep_until(&self, at: Duration, working: WorkGuard) -> WorkGuard {
        (**self).sleep_until(at, working).await
    }

    fn state(&self) -> ClockState {
        (**self).state()
    }

    fn booted(&self) -> Option<Timestamp> {
        (**self).booted()
    }

    fn real_second(&self) -> Duration {
        (**self).real_second()
    }
}

#[async_trait(?Send)]
impl Backend for Box<dyn Backend> {
    fn now(&self) -> Moment {
        (**self).now()
    }

    fn booted(&self) -> Option<Timestamp> {
        (**self).booted()
    }

    async fn wait_until(&self, at: Moment) {
        (**self).wait_until(at).await;
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        (**self).observe(questions).await
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        (**self).name_nodes(nodes);
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        (**self).check_senders(targets)
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        (**self).perform(request).await
    }
}
