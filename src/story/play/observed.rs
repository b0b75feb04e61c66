//! The service's access to the simulated cluster, wrapped so that the [`Hooks`] see every call and
//! request.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use spot_backend::{Backend, Call, Reply, Transport, TransportError};
use spot_io::machines::WithMachines;
use spot_model::request::{Request, RequestResult};
use spot_model::upkeep::CertificateIssuer;
use spot_model::{
    Answer, HostName, Moment, Observation, Question, SendErrors, StampedAnswer, WolTargets,
};
use spot_pve::PveBackend;
use spot_sim::{LeapClock, MemoryLink, MemoryTransport, SharedWorld};

use super::{Hooks, Simulation};
use crate::host_hooks::PlayedHooks;
use crate::machines::with_machines;

impl Simulation {
    pub(super) fn backend<K: Hooks>(&self, hooks: &Rc<K>) -> ObservedBackend<K> {
        let transport = ObservedTransport { inner: self.transport(), observer: hooks.clone() };
        let inner = PveBackend::new(transport, self.waker(), self.clock.clone(), self.endpoints())
            .standalone(self.world().is_standalone());
        ObservedBackend {
            inner: with_machines(inner, &self.world),
            observer: hooks.clone(),
            world: self.world.clone(),
            host_hooks: self.host_hooks.clone(),
            check_results: BTreeMap::new(),
            boot_monotonic: self.booted.get(),
        }
    }
}

/// The real backend, which also plays the story's host hooks and passes each request to [`Hooks`].
pub(super) struct ObservedBackend<K> {
    inner: WithMachines<PveBackend, MemoryLink>,
    observer: Rc<K>,
    world: SharedWorld,
    host_hooks: Rc<RefCell<PlayedHooks>>,
    /// The last result of each check, which stays in the observation until it is run again.
    check_results: BTreeMap<Question, StampedAnswer>,
    /// The monotonic time at which the machine of `spot` booted, if it has lost power.
    boot_monotonic: Option<Duration>,
}

#[spot_backend::async_trait(?Send)]
impl<K: Hooks> Backend for ObservedBackend<K> {
    fn now(&self) -> Moment {
        self.inner.now()
    }

    fn booted(&self) -> Option<Timestamp> {
        let now = self.now();
        self.boot_monotonic.map(|boot| now.civil - now.monotonic + boot)
    }

    async fn wait_until(&self, at: Moment) {
        self.inner.wait_until(at).await;
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        self.inner.name_nodes(nodes);
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        self.inner.check_senders(targets)
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        let mut hook_results = Vec::new();
        let mut pve_questions = Vec::new();
        for question in questions {
            if let Question::Check { check, .. } = question
                && let Some(is_busy) = self.host_hooks.borrow().checks.get(check)
            {
                let answer = Ok(Answer::Check(*is_busy));
                let result = StampedAnswer { asked: self.inner.now(), answer };
                self.check_results.insert(question.clone(), result);
                continue;
            }

            let Question::Hook(run) = question else {
                pve_questions.push(question.clone());
                continue;
            };

            let now = self.inner.now();
            let mut world = self.world.lock().expect("nothing is played on after a panic");
            if let Some(result) = self.host_hooks.borrow_mut().result_of(run, now, &mut world) {
                hook_results.push((question.clone(), result));
            }
        }

        let mut seen = self.inner.observe(&pve_questions).await;
        for (question, result) in hook_results.into_iter().chain(self.check_results.clone()) {
            seen.answers.insert(question, result);
        }
        seen
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.observer.on_request(request, self.inner.perform(request)).await
    }
}

struct ObservedTransport<K> {
    inner: MemoryTransport<LeapClock>,
    observer: Rc<K>,
}

impl<K> Clone for ObservedTransport<K> {
    fn clone(&self) -> ObservedTransport<K> {
        ObservedTransport { inner: self.inner.clone(), observer: self.observer.clone() }
    }
}

#[spot_backend::async_trait(?Send)]
impl<K: Hooks> Transport for ObservedTransport<K> {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool {
        self.inner.accepts_renewal(host, issuer)
    }

    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        self.observer.before_call(&call);
        self.inner.send(call).await
    }
}
