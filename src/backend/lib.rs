//! The only interface to the outside: [`Backend`] for decisions and actions, [`Clock`] and
//! [`Transport`] for the PVE client.
//!
//! Data crosses it, not calls: facts come in as an [`Observation`], requests go out as a
//! [`Request`]. `pve` implements it, over a real transport or over the simulated cluster, and
//! callers cannot tell them apart. `perform` sends a request and never waits for its effect, which
//! is observed later.
//!
//! **Does not know:** PVE, policies, the gate.

mod clock_offset;
pub mod connection_error;
pub mod link;
mod pointers;
mod real_clock;
pub mod revision;
mod secret;
pub mod state_files;
mod stopwatch;

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddrV4};
use std::time::Duration;

pub use async_trait::async_trait;
pub use clock_offset::ClockOffset;
use jiff::Timestamp;
pub use real_clock::RealClock;
pub use secret::Secret;
use spot_model::request::{Request, RequestResult};
use spot_model::upkeep::CertificateIssuer;
use spot_model::{HostName, Moment, Neighbours, Observation, Question, SendErrors, WolTargets};
pub use stopwatch::Stopwatch;

/// A cluster that can be observed and given requests.
#[async_trait(?Send)]
pub trait Backend {
    fn now(&self) -> Moment;

    /// When the machine that `spot` runs on booted, if known.
    fn booted(&self) -> Option<Timestamp> {
        None
    }

    /// Sleeps until the monotonic time of `at`. It returns earlier when the slow answers that a
    /// turn asked for have arrived.
    async fn wait_until(&self, at: Moment);

    /// One basic poll (3 or 4 API requests), with the answers to `questions` that have arrived.
    ///
    /// Returns within 5 s and never fails: what is late or missing is a gap. Slow answers are
    /// collected in the background and are part of a later observation.
    async fn observe(&mut self, questions: &[Question]) -> Observation;

    /// Sets the cluster's own node name for each host of the policies.
    fn name_nodes(&mut self, nodes: &BTreeMap<HostName, String>);

    /// Finds the hosts for which no wake-up packet could leave this machine. It sends nothing.
    fn check_senders(&self, targets: &WolTargets) -> SendErrors;

    /// Sends one request; after 10 s at most the answer is ambiguous.
    async fn perform(&self, request: &Request) -> RequestResult;
}

/// The source of time. Only the user interfaces ask the operating system directly.
///
/// In the demo and in tests time *jumps*: it stands still while any task works and jumps to the
/// next deadline when all tasks wait. So a working task holds a [`WorkGuard`], and releases it only
/// with [`Clock::sleep_until`] or when it ends.
#[async_trait(?Send)]
pub trait Clock: 'static {
    fn now(&self) -> Moment;

    /// Declares that a task is working, so that time does not jump.
    fn working(&self) -> WorkGuard;

    /// Releases `working` until the monotonic time `at`, then takes it again.
    async fn sleep_until(&self, at: Duration, working: WorkGuard) -> WorkGuard;

    /// Whether the wall clock is synchronised.
    fn state(&self) -> spot_model::ClockState;

    /// When this machine booted, if known.
    fn booted(&self) -> Option<Timestamp> {
        None
    }

    /// How far this clock advances in a real second while a reply is on its way.
    fn real_second(&self) -> Duration {
        Duration::from_secs(1)
    }
}

/// Marks a task as working until it is dropped. It can be sent along with a result, so that time
/// does not jump before the result is read.
#[derive(Default)]
pub struct WorkGuard(Option<Box<dyn FnOnce() + Send>>);

impl WorkGuard {
    /// For clocks that do not jump.
    pub fn untracked() -> WorkGuard {
        WorkGuard(None)
    }

    /// `on_end` is called once, when the work ends.
    pub fn tracked(on_end: impl FnOnce() + Send + 'static) -> WorkGuard {
        WorkGuard(Some(Box::new(on_end)))
    }
}

impl Drop for WorkGuard {
    fn drop(&mut self) {
        if let Some(on_end) = self.0.take() {
            on_end();
        }
    }
}

impl std::fmt::Debug for WorkGuard {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(if self.0.is_some() { "Working" } else { "Working(untracked)" })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Method {
    Get,
    Post,
    Put,
    Delete,
}

impl Method {
    pub fn as_str(self) -> &'static str {
        match self {
            Method::Get => "GET",
            Method::Post => "POST",
            Method::Put => "PUT",
            Method::Delete => "DELETE",
        }
    }
}

/// One API call, independent of the transport.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The host whose address is used; PVE may forward the call to the node in the path.
    pub to: HostName,
    pub method: Method,
    /// Without `/api2/json`: `/nodes/pve3/status`.
    pub path: String,
    /// The query of a GET or DELETE, the form of a POST or PUT.
    pub params: Vec<(String, String)>,
    /// The timeout of the call, at most 45 s.
    pub limit: Duration,
}

/// The reply, uninterpreted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reply {
    pub status: u16,
    /// PVE up to 8.3 names errors only here.
    pub reason: String,
    /// The time on the host that replied.
    pub date: Option<jiff::Timestamp>,
    pub body: Vec<u8>,
}

/// Why no reply came.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TransportError {
    /// Never delivered: refused, no route, name unknown. Nothing was done.
    #[error("{0}")]
    Unreached(String),
    /// The certificate is not the expected one. Nothing was sent.
    #[error("{0}")]
    Untrusted(String),
    /// Sent, but without a complete reply: it may have been carried out.
    #[error("{0}")]
    Lost(String),
}

/// Carries API calls: over TLS to real hosts, or in memory to simulated ones.
#[async_trait(?Send)]
pub trait Transport: 'static {
    async fn send(&self, call: Call) -> Result<Reply, TransportError>;

    /// Whether `host` stays trusted when it shows a new certificate of this issuer.
    fn accepts_renewal(&self, _host: &HostName, _issuer: CertificateIssuer) -> bool {
        true
    }
}

/// How many magic packets were sent, and through which interfaces.
#[derive(Debug)]
pub struct SentPackets {
    pub count: u32,
    pub interfaces: Vec<String>,
}

/// The network of `spot`'s machine, real or simulated, in which it sends magic packets.
#[async_trait(?Send)]
pub trait Waker: 'static {
    /// The neighbour table, without the MAC addresses of routers. It sends nothing.
    fn neighbours(&self) -> Neighbours {
        Neighbours::new()
    }

    /// Whether packets may go only to named addresses; then no relay may send any for `spot`
    /// either.
    fn has_wake_only(&self) -> bool {
        false
    }

    /// The errors that [`Waker::send_wake_packets`] would return now. It sends nothing.
    fn check_senders(&self, targets: &WolTargets) -> SendErrors;

    /// Sends one packet per target. The error says why none could be sent.
    async fn send_wake_packets(
        &self,
        targets: &[spot_model::WolTarget],
    ) -> Result<SentPackets, String>;

    /// The addresses that DNS has for `name`; none if it has none, or may not be asked.
    async fn resolve(&self, _name: &str) -> Vec<IpAddr> {
        Vec::new()
    }

    /// Opens and closes one TCP connection, so that the neighbour table gets an entry for `server`.
    async fn contact(&self, _server: SocketAddrV4) {}
}
