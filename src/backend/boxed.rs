//! One type for every clock, transport, waker and backend.
//!
//! Code that is generic over these traits is compiled again for each combination of them: the real
//! cluster, the demo, stories and the advice. Behind these types, the program holds it only once.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddrV4};
use std::pin::Pin;
use std::rc::Rc;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::request::{Request, RequestResult};
use spot_model::upkeep::CertificateIssuer;
use spot_model::{
    ClockState, HostName, Moment, Neighbours, Observation, Question, SendErrors, WolTarget,
    WolTargets,
};

use crate::{
    Backend, Call, Clock, Reply, SentPackets, Transport, TransportError, Waker, WorkGuard,
};

type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + 'a>>;

/// Any [`Clock`].
#[derive(Clone)]
pub struct AnyClock(Rc<dyn DynClock>);

impl AnyClock {
    pub fn new(clock: impl Clock) -> AnyClock {
        AnyClock(Rc::new(clock))
    }
}

impl Clock for AnyClock {
    fn now(&self) -> Moment {
        self.0.now()
    }

    fn working(&self) -> WorkGuard {
        self.0.working()
    }

    fn sleep_until(&self, at: Duration, working: WorkGuard) -> impl Future<Output = WorkGuard> {
        self.0.sleep_until(at, working)
    }

    fn state(&self) -> ClockState {
        self.0.state()
    }

    fn booted(&self) -> Option<Timestamp> {
        self.0.booted()
    }

    fn real_second(&self) -> Duration {
        self.0.real_second()
    }
}

trait DynClock {
    fn now(&self) -> Moment;
    fn working(&self) -> WorkGuard;
    fn sleep_until(&self, at: Duration, working: WorkGuard) -> BoxFuture<'_, WorkGuard>;
    fn state(&self) -> ClockState;
    fn booted(&self) -> Option<Timestamp>;
    fn real_second(&self) -> Duration;
}

impl<T: Clock> DynClock for T {
    fn now(&self) -> Moment {
        Clock::now(self)
    }

    fn working(&self) -> WorkGuard {
        Clock::working(self)
    }

    fn sleep_until(&self, at: Duration, working: WorkGuard) -> BoxFuture<'_, WorkGuard> {
        Box::pin(Clock::sleep_until(self, at, working))
    }

    fn state(&self) -> ClockState {
        Clock::state(self)
    }

    fn booted(&self) -> Option<Timestamp> {
        Clock::booted(self)
    }

    fn real_second(&self) -> Duration {
        Clock::real_second(self)
    }
}

/// Any [`Transport`].
#[derive(Clone)]
pub struct AnyTransport(Rc<dyn DynTransport>);

impl AnyTransport {
    pub fn new(transport: impl Transport) -> AnyTransport {
        AnyTransport(Rc::new(transport))
    }
}

impl Transport for AnyTransport {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool {
        self.0.accepts_renewal(host, issuer)
    }

    fn send(&self, call: Call) -> impl Future<Output = Result<Reply, TransportError>> {
        self.0.send(call)
    }
}

trait DynTransport {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool;
    fn send(&self, call: Call) -> BoxFuture<'_, Result<Reply, TransportError>>;
}

impl<T: Transport> DynTransport for T {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool {
        Transport::accepts_renewal(self, host, issuer)
    }

    fn send(&self, call: Call) -> BoxFuture<'_, Result<Reply, TransportError>> {
        Box::pin(Transport::send(self, call))
    }
}

/// Any [`Waker`].
#[derive(Clone)]
pub struct AnyWaker(Rc<dyn DynWaker>);

impl AnyWaker {
    pub fn new(waker: impl Waker) -> AnyWaker {
        AnyWaker(Rc::new(waker))
    }
}

impl Waker for AnyWaker {
    fn neighbours(&self) -> Neighbours {
        self.0.neighbours()
    }

    fn has_wake_only(&self) -> bool {
        self.0.has_wake_only()
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        self.0.check_senders(targets)
    }

    async fn send_wake_packets(&self, targets: &[WolTarget]) -> Result<SentPackets, String> {
        self.0.send_wake_packets(targets).await
    }

    async fn resolve(&self, name: &str) -> Vec<IpAddr> {
        self.0.resolve(name).await
    }

    async fn contact(&self, server: SocketAddrV4) {
        self.0.contact(server).await;
    }
}

trait DynWaker {
    fn neighbours(&self) -> Neighbours;
    fn has_wake_only(&self) -> bool;
    fn check_senders(&self, targets: &WolTargets) -> SendErrors;
    fn send_wake_packets<'a>(
        &'a self,
        targets: &'a [WolTarget],
    ) -> BoxFuture<'a, Result<SentPackets, String>>;
    fn resolve<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Vec<IpAddr>>;
    fn contact(&self, server: SocketAddrV4) -> BoxFuture<'_, ()>;
}

impl<T: Waker> DynWaker for T {
    fn neighbours(&self) -> Neighbours {
        Waker::neighbours(self)
    }

    fn has_wake_only(&self) -> bool {
        Waker::has_wake_only(self)
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        Waker::check_senders(self, targets)
    }

    fn send_wake_packets<'a>(
        &'a self,
        targets: &'a [WolTarget],
    ) -> BoxFuture<'a, Result<SentPackets, String>> {
        Box::pin(Waker::send_wake_packets(self, targets))
    }

    fn resolve<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Vec<IpAddr>> {
        Box::pin(Waker::resolve(self, name))
    }

    fn contact(&self, server: SocketAddrV4) -> BoxFuture<'_, ()> {
        Box::pin(Waker::contact(self, server))
    }
}

/// Any [`Backend`].
pub struct AnyBackend(Box<dyn DynBackend>);

impl AnyBackend {
    pub fn new(backend: impl Backend + 'static) -> AnyBackend {
        AnyBackend(Box::new(backend))
    }
}

impl Backend for AnyBackend {
    fn now(&self) -> Moment {
        self.0.now()
    }

    fn booted(&self) -> Option<Timestamp> {
        self.0.booted()
    }

    fn wait_until(&self, at: Moment) -> impl Future<Output = ()> {
        self.0.wait_until(at)
    }

    async fn observe(&mut self, questions: &[Question]) -> Observation {
        self.0.observe(questions).await
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        self.0.name_nodes(nodes);
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        self.0.check_senders(targets)
    }

    async fn perform(&self, request: &Request) -> RequestResult {
        self.0.perform(request).await
    }
}

trait DynBackend {
    fn now(&self) -> Moment;
    fn booted(&self) -> Option<Timestamp>;
    fn wait_until(&self, at: Moment) -> BoxFuture<'_, ()>;
    fn observe<'a>(&'a mut self, questions: &'a [Question]) -> BoxFuture<'a, Observation>;
    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>);
    fn check_senders(&self, targets: &WolTargets) -> SendErrors;
    fn perform<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, RequestResult>;
}

impl<T: Backend> DynBackend for T {
    fn now(&self) -> Moment {
        Backend::now(self)
    }

    fn booted(&self) -> Option<Timestamp> {
        Backend::booted(self)
    }

    fn wait_until(&self, at: Moment) -> BoxFuture<'_, ()> {
        Box::pin(Backend::wait_until(self, at))
    }

    fn observe<'a>(&'a mut self, questions: &'a [Question]) -> BoxFuture<'a, Observation> {
        Box::pin(Backend::observe(self, questions))
    }

    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>) {
        Backend::name_nodes(self, nodes);
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        Backend::check_senders(self, targets)
    }

    fn perform<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, RequestResult> {
        Box::pin(Backend::perform(self, request))
    }
}
