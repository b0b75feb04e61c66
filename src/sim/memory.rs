//! In-memory access to the simulated cluster: a [`Transport`] and a [`Waker`] without sockets.
//!
//! The real client runs over it unchanged. A call takes as long as its answer takes on the
//! simulated clock. A call that exceeds its timeout fails, although PVE may still carry it out. A
//! host whose API does not listen refuses the connection.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use jiff::Timestamp;
use serde::Serialize;
use spot_backend::{Call, Method, Reply, SentPackets, Transport, TransportError, Waker};
use spot_model::upkeep::CertificateIssuer;
use spot_model::{HostName, Neighbours, SendErrors, WolTarget, WolTargets};

use super::answer::{ApiRequest, ApiResponse, NEVER, NO_ROUTE_AFTER, answer};
use super::clock::{LeapClock, SimClock};
use super::power::ApiState;
use super::world::{SharedWorld, World};

/// A refused connection comes back within a round trip.
const REFUSAL_DELAY: Duration = Duration::from_millis(1);

impl World {
    /// Advances the simulated cluster with a leaping clock, always before the clock's other users.
    pub fn share(self, clock: &LeapClock) -> SharedWorld {
        let shared = Arc::new(Mutex::new(self));
        let world = shared.clone();
        clock.on_leap(move |at| {
            let mut world = world.lock().expect("no code panics while it holds the world");
            world.advance_to(at);
            world.wall()
        });
        shared
    }
}

/// One request that was served, as `--requests` writes it: one JSON object per line.
#[derive(Clone, Debug, Serialize)]
pub struct RequestLine {
    pub method: String,
    /// Without `/api2/json`.
    pub path: String,
    pub query: serde_json::Map<String, serde_json::Value>,
    pub form: serde_json::Map<String, serde_json::Value>,
    /// The token's name, never its secret; `None` if it is unknown.
    pub token: Option<String>,
    pub status: u16,
    pub at: jiff::Timestamp,
}

impl RequestLine {
    pub(super) fn new(
        request: &ApiRequest,
        response: &ApiResponse,
        at: jiff::Timestamp,
    ) -> RequestLine {
        let object = |params: &[(String, String)]| {
            params.iter().map(|(name, value)| (name.clone(), value.clone().into())).collect()
        };
        RequestLine {
            method: request.method.clone(),
            path: request.path.clone(),
            query: object(&request.query),
            form: object(&request.form),
            token: response.token.clone(),
            status: response.status,
            at,
        }
    }
}

/// Receives every served request.
pub type Log = Arc<dyn Fn(&RequestLine) + Send + Sync>;

/// Passes calls to the simulated cluster in memory.
#[derive(Clone)]
pub struct MemoryTransport<C> {
    world: SharedWorld,
    clock: C,
    authorization: Option<String>,
    log: Option<Log>,
}

impl<C: SimClock> MemoryTransport<C> {
    /// Uses the first token of the simulated cluster.
    pub fn new(world: SharedWorld, clock: C) -> MemoryTransport<C> {
        let authorization = {
            let world = world.lock().expect("no code panics while it holds the world");
            world.first_token().map(|(id, secret)| format!("PVEAPIToken={id}={secret}"))
        };
        MemoryTransport { world, clock, authorization, log: None }
    }

    /// Uses this token instead.
    pub fn asking_as(mut self, id: &str, secret: &str) -> MemoryTransport<C> {
        self.authorization = Some(format!("PVEAPIToken={id}={secret}"));
        self
    }

    /// Logs every request that is served.
    pub fn logging(mut self, log: Log) -> MemoryTransport<C> {
        self.log = Some(log);
        self
    }

    fn request(&self, call: &Call) -> ApiRequest {
        let in_query = matches!(call.method, Method::Get | Method::Delete);
        let (query, form) = if in_query {
            (call.params.clone(), Vec::new())
        } else {
            (Vec::new(), call.params.clone())
        };
        ApiRequest {
            method: call.method.as_str().to_owned(),
            path: call.path.clone(),
            query,
            form,
            authorization: self.authorization.clone(),
        }
    }

    /// The answer to a call, and how long it takes, without waiting.
    fn answer_now(&self, call: &Call) -> (Duration, Result<ApiResponse, TransportError>) {
        let mut world = self.world.lock().expect("no code panics while it holds the world");
        let to = &call.to;
        world.count_request_to_missing(to, call.method.as_str(), &call.path);

        match world.api_state(to) {
            ApiState::Refuses => {
                let fault = TransportError::Unreached(format!("{to} refused the connection"));
                (REFUSAL_DELAY, Err(fault))
            }
            ApiState::NoRoute => {
                let fault = TransportError::Unreached(format!("there is no route to {to}"));
                (NO_ROUTE_AFTER, Err(fault))
            }
            // A lost host accepts no connection, so it cannot have carried out the request.
            ApiState::Silent if world.hosts[to].vanished_at.is_some() => {
                let fault = TransportError::Unreached(format!("{to} did not answer"));
                (NEVER, Err(fault))
            }
            ApiState::Silent => {
                (NEVER, Err(TransportError::Lost(format!("{to} took the request and was silent"))))
            }
            ApiState::Answers => {
                let request = self.request(call);
                let response = answer(&mut world, to, &request);
                if let Some(log) = &self.log {
                    log(&RequestLine::new(&request, &response, world.now()));
                }
                (response.takes, Ok(response))
            }
        }
    }

    /// The time that the clocks of all hosts show.
    fn time(&self) -> Timestamp {
        self.world.lock().expect("no code panics while it holds the world").now()
    }

    /// The reply of the proxy in front of `host`, if it has one that cannot reach it.
    fn reply_of_proxy(&self, host: &HostName) -> Option<Reply> {
        let world = self.world.lock().expect("no code panics while it holds the world");
        let is_behind_proxy = world.host(host).is_some_and(|host| host.behind_proxy);
        (is_behind_proxy && world.api_state(host) != ApiState::Answers).then(|| Reply {
            status: 502,
            reason: "Bad Gateway".into(),
            date: Some(world.now()),
            body: b"<html><body><h1>502 Bad Gateway</h1></body></html>".to_vec(),
        })
    }

    fn boot_of(&self, host: &HostName) -> Option<u64> {
        let world = self.world.lock().expect("no code panics while it holds the world");
        world.host(host).filter(|host| host.phase.api_answers()).map(|host| host.boot)
    }
}

#[spot_backend::async_trait(?Send)]
impl<C: SimClock> Transport for MemoryTransport<C> {
    fn accepts_renewal(&self, host: &HostName, _issuer: CertificateIssuer) -> bool {
        let world = self.world.lock().expect("no code panics while it holds the world");
        world.host(host).is_none_or(|host| !host.upkeep.is_pinned())
    }

    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        let began = self.clock.now().monotonic;
        if let Some(reply) = self.reply_of_proxy(&call.to) {
            self.clock.pass_until(began + REFUSAL_DELAY).await;
            return Ok(reply);
        }

        let before = self.boot_of(&call.to);
        let (takes, outcome) = self.answer_now(&call);
        self.clock.pass_until(began + takes.min(call.limit)).await;

        if takes > call.limit {
            let to = &call.to;
            let limit = call.limit.as_secs_f64();
            return Err(match outcome {
                Err(TransportError::Unreached(_)) => {
                    TransportError::Unreached(format!("{to} took no connection within {limit} s"))
                }
                Ok(_) | Err(TransportError::Lost(_) | TransportError::Untrusted(_)) => {
                    TransportError::Lost(format!("{to} gave no answer within {limit} s"))
                }
            });
        }

        let response = outcome?;
        if self.boot_of(&call.to) != before {
            return Err(TransportError::Lost(format!("{} went away before it answered", call.to)));
        }
        Ok(Reply {
            status: response.status,
            reason: response.reason,
            date: Some(self.time()),
            body: response.body,
        })
    }
}

/// Sends wake-up packets to the simulated cluster in memory.
#[derive(Clone)]
pub struct MemoryWaker {
    world: SharedWorld,
}

impl MemoryWaker {
    pub fn new(world: SharedWorld) -> MemoryWaker {
        MemoryWaker { world }
    }

    fn send_error(&self, targets: &[WolTarget]) -> Option<String> {
        let world = self.world.lock().expect("no code panics while it holds the world");
        let name = targets.first()?.interface.as_deref().unwrap_or("vmbr0");
        world.interfaces_down.contains(name).then(|| format!("the interface {name} has no link"))
    }
}

#[spot_backend::async_trait(?Send)]
impl Waker for MemoryWaker {
    fn neighbours(&self) -> Neighbours {
        self.world.lock().expect("no code panics while it holds the world").neighbours()
    }

    async fn resolve(&self, name: &str) -> Vec<std::net::IpAddr> {
        let world = self.world.lock().expect("no code panics while it holds the world");
        world.resolve(name).map(Into::into).into_iter().collect()
    }

    async fn contact(&self, server: std::net::SocketAddrV4) {
        self.world.lock().expect("no code panics while it holds the world").contact(*server.ip());
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        targets
            .iter()
            .filter_map(|(host, targets)| Some((host.clone(), self.send_error(targets)?)))
            .collect()
    }

    async fn send_wake_packets(&self, targets: &[WolTarget]) -> Result<SentPackets, String> {
        if let Some(why) = self.send_error(targets) {
            return Err(why);
        }

        let mut world = self.world.lock().expect("no code panics while it holds the world");
        let mut sent = 0;
        for target in targets {
            let mut frame = wake_on_lan::MagicPacket::new(&target.mac.0).magic_bytes().to_vec();
            // The configuration names a credential; in memory the name itself is the password.
            if let Some(password) = target
                .password_credential
                .as_ref()
                .and_then(|text| text.parse::<spot_model::Mac>().ok())
            {
                frame.extend(password.0);
            }
            world.magic_packet(&frame);
            sent += 1;
        }

        let interface = targets.iter().find_map(|target| target.interface.clone());
        Ok(SentPackets {
            count: sent,
            interfaces: vec![interface.unwrap_or_else(|| "vmbr0".into())],
        })
    }
}

#[cfg(test)]
mod tests {
    use spot_backend::Clock;

    use super::*;

    fn call(to: &str, method: Method, path: &str, params: &[(&str, &str)], limit: u64) -> Call {
        Call {
            to: to.into(),
            method,
            path: path.into(),
            params: params.iter().map(|(k, v)| ((*k).into(), (*v).into())).collect(),
            limit: Duration::from_secs(limit),
        }
    }

    fn with(
        world: World,
        test: impl AsyncFnOnce(MemoryTransport<LeapClock>, SharedWorld, LeapClock),
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            let clock = LeapClock::new(world.start());
            let shared = world.share(&clock);
            let transport = MemoryTransport::new(shared.clone(), clock.clone());
            test(transport, shared, clock).await;
        });
    }

    #[test]
    fn an_answer_takes_simulated_time() {
        with(World::reference(), async |transport, _, clock| {
            let work = clock.working();
            let reply =
                transport.send(call("host1", Method::Get, "/version", &[], 5)).await.unwrap();
            assert_eq!((reply.status, reply.reason.as_str()), (200, "OK"));
            let before = clock.now().monotonic;
            assert!(!before.is_zero());

            let path = "/nodes/host1/report";
            let reply = transport.send(call("host1", Method::Get, path, &[], 45)).await.unwrap();
            assert!(String::from_utf8_lossy(&reply.body).contains("Expected votes:   5"));
            assert!(clock.now().monotonic - before >= Duration::from_secs(8));
            drop(work);
        });
    }

    #[test]
    fn a_timeout_shorter_than_the_answer_loses_it() {
        with(World::reference(), async |transport, _, clock| {
            let work = clock.working();
            let path = "/nodes/host1/report";
            let lost = transport.send(call("host1", Method::Get, path, &[], 3)).await.unwrap_err();
            assert!(matches!(lost, TransportError::Lost(_)), "{lost}");
            assert_eq!(clock.now().monotonic, Duration::from_secs(3));
            drop(work);
        });
    }

    #[test]
    fn a_host_that_is_off_is_unreachable_directly_and_through_others() {
        with(World::reference(), async |transport, _, clock| {
            let work = clock.working();
            let fault =
                transport.send(call("host3", Method::Get, "/version", &[], 5)).await.unwrap_err();
            assert!(matches!(fault, TransportError::Unreached(_)), "{fault}");

            let path = "/nodes/host3/status";
            let reply = transport.send(call("host1", Method::Get, path, &[], 5)).await.unwrap();
            assert_eq!((reply.status, reply.reason.as_str()), (595, "No route to host"));
            assert!(reply.body.is_empty());
            drop(work);
        });
    }

    #[test]
    fn a_live_migration_locks_moves_and_finishes_in_this_order() {
        with(World::reference(), async |transport, world, clock| {
            let mut work = clock.working();
            let params = [("target", "host1"), ("online", "1")];
            let path = "/nodes/host2/qemu/203/migrate";
            let reply =
                transport.send(call("host1", Method::Post, path, &params, 10)).await.unwrap();
            assert_eq!(reply.status, 200, "{}", String::from_utf8_lossy(&reply.body));

            let mut seen = Vec::new();
            for _ in 0..400 {
                let now = {
                    let world = world.lock().unwrap();
                    let guest = world.guest(spot_model::Vmid(203)).unwrap();
                    let running = world.running_tasks(&"host2".into()).count();
                    (guest.host.to_string(), guest.lock.clone(), running)
                };
                if seen.last() != Some(&now) {
                    seen.push(now);
                }
                let next = clock.now().monotonic + Duration::from_millis(100);
                work = clock.sleep_until(next, work).await;
            }

            let migrate = Some("migrate".to_owned());
            assert_eq!(
                seen,
                [
                    ("host2".to_owned(), None, 1),
                    ("host2".to_owned(), migrate.clone(), 1),
                    ("host1".to_owned(), migrate, 1),
                    ("host1".to_owned(), None, 0),
                ]
            );
            assert_eq!(world.lock().unwrap().tally().migrations, 1);
            drop(work);
        });
    }
}
