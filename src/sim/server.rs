//! The simulated cluster on real sockets: TLS and HTTP/1 with one address per host, and a listener
//! for real wake-up packets.
//!
//! Each host's port behaves like that of a real machine. It refuses connections while the host is
//! off or its API is down, does not answer just after a crash, and drops open connections when the
//! API stops. HTTP follows PVE: errors carry their text as the reason phrase and close the
//! connection. Idle connections are closed after 5 s, all others after 100 requests. Chunked bodies
//! are refused, and so are bodies on GET and DELETE. The hosts' certificates come from one CA, as
//! in PVE.
//!
//! Socket timeouts use real time, answers use simulated time.

mod certificates;
mod devices;
mod wire;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use http_body_util::Full;
use hyper::body::{Bytes, Incoming};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::{TokioIo, TokioTimer};
use spot_model::HostName;
use tokio::net::{TcpListener, TcpSocket, TcpStream, UdpSocket};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio_rustls::TlsAcceptor;

use self::certificates::Certificates;
use super::answer::{ApiRequest, ApiResponse, answer};
use super::clock::SimClock;
use super::memory::{Log, RequestLine};
use super::power::ApiState;
use super::world::{SharedWorld, World};

/// PVE closes a connection that is idle for this long.
const IDLE: Duration = Duration::from_secs(5);
/// PVE serves this many requests on one connection.
const REQUESTS_PER_CONNECTION: u32 = 100;
/// Connections that wait to be accepted.
const BACKLOG: u32 = 256;
/// How long a connection to a silent host stays open, in simulated time; PVE's proxy waits no
/// longer.
const SILENCE: Duration = Duration::from_secs(30);
/// Binding a port again may fail until the old listener is gone.
const BIND_ATTEMPTS: u32 = 50;
const BIND_PAUSE: Duration = Duration::from_millis(20);
/// How often the simulated cluster advances without requests if its clock runs by itself, in real
/// time.
const TICK_INTERVAL: Duration = Duration::from_millis(100);

/// A simulated cluster on its sockets. Dropping it stops the server.
pub struct RunningServer {
    /// `https://127.0.0.1:18006` by host.
    pub urls: BTreeMap<HostName, String>,
    /// SHA-256 of each host's certificate, as PVE writes it.
    pub fingerprints: BTreeMap<HostName, String>,
    /// The URL and the fingerprint of each machine, BMC and socket, by its name.
    pub devices: BTreeMap<String, (String, String)>,
    /// The certificate of the cluster's own CA, in PEM.
    pub ca_pem: String,
    /// The address that receives wake-up packets.
    pub magic: SocketAddr,
    /// Name and secret of the first token.
    pub token: (String, String),
    tasks: Vec<JoinHandle<()>>,
}

impl Drop for RunningServer {
    fn drop(&mut self) {
        for task in &self.tasks {
            task.abort();
        }
    }
}

/// State that all connections share.
struct ServerState<C> {
    world: SharedWorld,
    clock: C,
    log: Option<Log>,
}

impl<C: SimClock> ServerState<C> {
    /// Advances the simulated cluster to the clock's time, then calls `act`.
    fn with_world<R>(&self, act: impl FnOnce(&mut World) -> R) -> R {
        let now = self.clock.now().monotonic;
        let mut world = self.world.lock().expect("no code panics while it holds the world");
        let at = world.start() + now;
        world.advance_to(at);
        act(&mut world)
    }
}

/// Serves `world` at `listen` (its first host; the others on the next ports, or on any free ones if
/// the port is 0) and receives wake-up packets at `magic`. Must be called inside a `LocalSet`.
pub async fn serve<C: SimClock>(
    world: SharedWorld,
    listen: SocketAddr,
    magic: SocketAddr,
    clock: C,
    log: Option<Log>,
) -> Result<RunningServer, String> {
    let shared = Rc::new(ServerState { world, clock, log });
    let hosts: Vec<(HostName, String)> = shared.with_world(|world| {
        world.hosts().map(|host| (host.name.clone(), host.node.clone())).collect()
    });
    let certificates = Certificates::issue(&hosts)?;

    let udp = UdpSocket::bind(magic)
        .await
        .map_err(|error| format!("cannot listen for wake-up packets at {magic}: {error}"))?;
    let magic = udp.local_addr().map_err(|error| error.to_string())?;

    let mut server = RunningServer {
        urls: BTreeMap::new(),
        devices: BTreeMap::new(),
        fingerprints: certificates.fingerprints.clone(),
        ca_pem: certificates.ca_pem.clone(),
        magic,
        token: shared
            .with_world(|world| {
                world.first_token().map(|(id, secret)| (id.to_owned(), secret.to_owned()))
            })
            .unwrap_or_default(),
        tasks: Vec::new(),
    };

    let mut api_states = BTreeMap::new();
    for (index, (name, _)) in hosts.iter().enumerate() {
        let at = nth_address(listen, index, name.as_str())?;
        api_states.insert(name.clone(), server.serve_host(&shared, name, at, &certificates)?);
    }
    server.serve_devices(&shared, listen, hosts.len()).await?;

    let fingerprints = certificates.fingerprints;
    let authority = certificates.ca_pem;
    shared.with_world(move |world| {
        world.set_certificates(&fingerprints, &authority);
        world.watch(move |world| {
            for (name, sender) in &api_states {
                let api_state = world.api_state(name);
                sender.send_if_modified(|old| std::mem::replace(old, api_state) != api_state);
            }
        });
    });

    server.tasks.push(tokio::task::spawn_local(receive_wake_packets(shared.clone(), udp)));
    server.tasks.push(tokio::task::spawn_local(advance_regularly(shared)));
    Ok(server)
}

impl RunningServer {
    /// Opens the port of one host. Returns the sender by which the port learns of changes of the
    /// host's API.
    fn serve_host<C: SimClock>(
        &mut self,
        shared: &Rc<ServerState<C>>,
        name: &HostName,
        at: SocketAddr,
        certificates: &Certificates,
    ) -> Result<watch::Sender<ApiState>, String> {
        let socket =
            reserve(at).map_err(|error| format!("cannot listen at {at} for {name}: {error}"))?;
        let at = socket.local_addr().map_err(|error| error.to_string())?;
        self.urls.insert(name.clone(), format!("https://{at}"));

        let api_state = shared.with_world(|world| world.api_state(name));
        let (sender, receiver) = watch::channel(api_state);
        let port = Port { name: name.clone(), at, shared: shared.clone(), api_state: receiver };
        let tls = certificates.acceptor(name)?;

        // Bound before this function returns, because the caller may use the addresses at once.
        let socket_state = if refuses_connections(api_state) {
            ReservedPort::Reserved(socket)
        } else {
            ReservedPort::Open(socket.listen(BACKLOG).map_err(|error| error.to_string())?)
        };
        self.tasks.push(tokio::task::spawn_local(port.follow_api_state(socket_state, tls)));
        Ok(sender)
    }

    /// Opens a port for each machine, BMC and plug, after those of the hosts. Their certificates
    /// do not come from the cluster's CA.
    async fn serve_devices<C: SimClock>(
        &mut self,
        shared: &Rc<ServerState<C>>,
        listen: SocketAddr,
        host_count: usize,
    ) -> Result<(), String> {
        let names = shared.with_world(|world| world.devices());
        let named: Vec<_> = names.iter().map(|name| (HostName::new(name), name.clone())).collect();
        let certificates = Certificates::issue(&named)?;

        for ((key, name), index) in named.into_iter().zip(host_count..) {
            let at = nth_address(listen, index, &name)?;
            let listener = TcpListener::bind(at)
                .await
                .map_err(|error| format!("cannot listen at {at} for {name}: {error}"))?;
            let at = listener.local_addr().map_err(|error| error.to_string())?;

            let fingerprint = certificates.fingerprints[&key].clone();
            self.devices.insert(name.clone(), (format!("https://{at}"), fingerprint));

            let tls = certificates.acceptor(&key)?;
            let device = devices::DevicePort { name, shared: shared.clone(), tls };
            self.tasks.push(tokio::task::spawn_local(device.listen(listener)));
        }
        Ok(())
    }
}

/// The address for `name`, `index` ports above `listen`. Port 0 stays 0, which means any free port.
fn nth_address(listen: SocketAddr, index: usize, name: &str) -> Result<SocketAddr, String> {
    let mut address = listen;
    if listen.port() != 0 {
        let port = u16::try_from(usize::from(listen.port()) + index)
            .map_err(|_| format!("there is no port for {name} above {listen}"))?;
        address.set_port(port);
    }
    Ok(address)
}

/// Binds without listening: this reserves the port, and connections are refused.
fn reserve(at: SocketAddr) -> std::io::Result<TcpSocket> {
    let socket = if at.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    socket.set_reuseaddr(true)?;
    socket.bind(at)?;
    Ok(socket)
}

/// Passes wake-up packets from the network to the simulated cluster.
async fn receive_wake_packets<C: SimClock>(shared: Rc<ServerState<C>>, udp: UdpSocket) {
    let mut frame = [0; 2_048];
    loop {
        if let Ok((length, _)) = udp.recv_from(&mut frame).await {
            shared.with_world(|world| world.magic_packet(&frame[..length]));
        }
    }
}

/// Advances the simulated cluster regularly while its clock runs by itself.
async fn advance_regularly<C: SimClock>(shared: Rc<ServerState<C>>) {
    let mut ticks = tokio::time::interval(TICK_INTERVAL);
    loop {
        ticks.tick().await;
        shared.with_world(|_| {});
    }
}

/// Whether a connection is refused at once.
fn refuses_connections(api_state: ApiState) -> bool {
    match api_state {
        ApiState::Refuses | ApiState::NoRoute => true,
        ApiState::Answers | ApiState::Silent => false,
    }
}

/// A reserved port, listening or not.
enum ReservedPort {
    Reserved(TcpSocket),
    Open(TcpListener),
}

/// One host's address.
struct Port<C> {
    name: HostName,
    at: SocketAddr,
    shared: Rc<ServerState<C>>,
    api_state: watch::Receiver<ApiState>,
}

impl<C: SimClock> Port<C> {
    /// Listens exactly while the host's API would; never returns by itself.
    async fn follow_api_state(mut self, socket_state: ReservedPort, tls: TlsAcceptor) {
        let mut socket_state = Some(socket_state);
        loop {
            let api_state = *self.api_state.borrow_and_update();
            let current = match socket_state.take() {
                Some(socket_state) => socket_state,
                None => match self.bind_again().await {
                    Some(socket) => ReservedPort::Reserved(socket),
                    None => return,
                },
            };

            socket_state = match (refuses_connections(api_state), current) {
                (true, ReservedPort::Reserved(socket)) => {
                    if self.api_state.changed().await.is_err() {
                        return;
                    }
                    Some(ReservedPort::Reserved(socket))
                }
                // The listener is dropped, and the port is bound again without listening.
                (true, ReservedPort::Open(_)) => None,
                (false, ReservedPort::Reserved(socket)) => {
                    socket.listen(BACKLOG).ok().map(ReservedPort::Open)
                }
                (false, ReservedPort::Open(listener)) => {
                    self.accept_connections(&listener, &tls).await;
                    Some(ReservedPort::Open(listener))
                }
            };
        }
    }

    #[expect(
        clippy::disallowed_methods,
        reason = "sockets are real, and so is the time the kernel keeps an address"
    )]
    async fn bind_again(&self) -> Option<TcpSocket> {
        for _ in 0..BIND_ATTEMPTS {
            if let Ok(socket) = reserve(self.at) {
                return Some(socket);
            }
            tokio::time::sleep(BIND_PAUSE).await;
        }
        None
    }

    /// Accepts connections until the API stops.
    async fn accept_connections(&mut self, listener: &TcpListener, tls: &TlsAcceptor) {
        loop {
            tokio::select! {
                changed = self.api_state.changed() => {
                    let has_stopped = refuses_connections(*self.api_state.borrow());
                    if changed.is_err() || has_stopped {
                        return;
                    }
                }
                accepted = listener.accept() => {
                    let Ok((stream, _)) = accepted else { continue };
                    let connection = Connection {
                        name: self.name.clone(),
                        shared: self.shared.clone(),
                        api_state: self.api_state.clone(),
                        served: Arc::new(AtomicU32::new(0)),
                    };
                    tokio::task::spawn_local(connection.serve_connection(stream, tls.clone()));
                }
            }
        }
    }
}

/// One connection.
struct Connection<C> {
    name: HostName,
    shared: Rc<ServerState<C>>,
    api_state: watch::Receiver<ApiState>,
    served: Arc<AtomicU32>,
}

impl<C: SimClock> Connection<C> {
    async fn serve_connection(self, stream: TcpStream, tls: TlsAcceptor) {
        let _ = stream.set_nodelay(true);
        if self.shared.with_world(|world| world.api_state(&self.name)) == ApiState::Silent {
            return self.be_silent().await;
        }

        let Ok(Ok(stream)) = tokio::time::timeout(IDLE, tls.accept(stream)).await else {
            return;
        };

        let mut api_state = self.api_state.clone();
        let this = Rc::new(self);
        let service = service_fn(move |request| {
            let this = this.clone();
            async move { this.serve(request).await }
        });
        let connection = http1::Builder::new()
            .timer(TokioTimer::new())
            .header_read_timeout(IDLE)
            .max_headers(64)
            .serve_connection(TokioIo::new(stream), service);

        tokio::select! {
            // Such an error is the caller's: it disconnected or did not speak HTTP.
            _ = connection => {}
            // A stopped API drops its open connections.
            () = until_api_stops(&mut api_state) => {}
        }
    }

    async fn be_silent(&self) {
        let until = self.shared.clock.now().monotonic + SILENCE;
        self.shared.clock.pass_until(until).await;
    }

    /// One request; an error ends the connection without an answer.
    async fn serve(&self, request: Request<Incoming>) -> Result<Response<Full<Bytes>>, Silenced> {
        let count = self.served.fetch_add(1, Ordering::Relaxed) + 1;
        let request = match wire::read(request).await {
            Ok(request) => request,
            Err(refusal) => return Ok(wire::refused(refusal)),
        };

        let began = self.shared.clock.now().monotonic;
        let answered = self.shared.with_world(|world| match world.api_state(&self.name) {
            ApiState::Answers => Some((answer(world, &self.name, &request), world.now())),
            ApiState::Refuses | ApiState::Silent | ApiState::NoRoute => None,
        });
        let Some((response, at)) = answered else {
            self.be_silent().await;
            return Err(Silenced);
        };
        self.log_request(&request, &response, at);

        let takes = if response.lost { SILENCE } else { response.takes };
        self.shared.clock.pass_until(began + takes).await;
        if response.lost {
            return Err(Silenced);
        }

        let last = count >= REQUESTS_PER_CONNECTION;
        let now = self.shared.with_world(|world| world.now());
        Ok(wire::dated(wire::written(response, last), now))
    }

    fn log_request(&self, request: &ApiRequest, response: &ApiResponse, at: jiff::Timestamp) {
        if let Some(log) = &self.shared.log {
            log(&RequestLine::new(request, response, at));
        }
    }
}

/// Returns once the API refuses connections; a silent host keeps the open ones.
async fn until_api_stops(api_state: &mut watch::Receiver<ApiState>) {
    // The sender lives as long as the simulated cluster: an error means that the server has
    // stopped.
    let _ = api_state.wait_for(|state| refuses_connections(*state)).await;
}

/// The connection ends without an answer.
#[derive(Debug, thiserror::Error)]
#[error("the host went silent")]
struct Silenced;

#[cfg(test)]
mod tests;
