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
use spot_model::{HostName, Moment, Observation, Question, SendErrors, WolTargets};
use spot_pve::PveBackend;
use spot_sim::{LeapClock, MemoryLink, MemoryTransport, SharedWorld};

use super::{Hooks, Simulation};
use crate::host_hooks::PlayedHooks;
use crate::machines::with_machines;

impl Simulation {
    pub(super) fn backend<K: Hooks>(&self, hooks: &Rc<K>) -> ObservedBackend<K> {
        let transport = ObservedTransport { inner: self.transport(), hooks: hooks.clone() };
        let inner = PveBackend::new(transport, self.waker(), self.clock.clone(), self.endpoints())
            .standalone(self.world().is_standalone());
        ObservedBackend {
            inner: with_machines(inner, &self.world),
            hooks: hooks.clone(),
            world: self.world.clone(),
            host_hooks: self.host_hooks.clone(),
            booted: self.booted.get(),
        }
    }
}

/// The real backend, which also plays the story's host hooks and passes each request to [`Hooks`].
pub(super) struct ObservedBackend<K> {
    inner: WithMachines<PveBackend, MemoryLink>,
    hooks: Rc<K>,
    world: SharedWorld,
    host_hooks: Rc<RefCell<PlayedHooks>>,
    booted: Option<Duration>,
}

impl<K: Hooks> Backend for ObservedBackend<K> {
    fn now(&self) -> Moment {
        self.inner.now()
    }

    fn booted(&self) -> Option<Timestamp> {
        let now = self.now();
        self.booted.map(|booted| now.civil - now.monotonic + booted)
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
        let mut ends = Vec::new();
        let mut others = Vec::new();
        for question in questions {
            let Question::Hook(run) = question else {
                others.push(question.clone());
                continue;
            };

            let now = self.inner.now();
            let mut world = self.world.lock().expect("nothing is played on after a panic");
            let end = self.host_hooks.borrow_mut().end_of(run, now, &mut world);
            ends.extend(end.map(|end| (question.clone(), end)));
        }

        let mut seen = self.inner.observe(&others).await;
        for (question, end) in ends {
            seen.answers.insert(question, end);
        }
        seen
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.hooks.on_request(request, self.inner.perform(request)).await
    }
}

struct ObservedTransport<K> {
    inner: MemoryTransport<LeapClock>,
    hooks: Rc<K>,
}

impl<K> Clone for ObservedTransport<K> {
    fn clone(&self) -> ObservedTransport<K> {
        ObservedTransport { inner: self.inner.clone(), hooks: self.hooks.clone() }
    }
}

impl<K: Hooks> Transport for ObservedTransport<K> {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool {
        self.inner.accepts_renewal(host, issuer)
    }

    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        self.hooks.before_call(&call);
        self.inner.send(call).await
    }
}
