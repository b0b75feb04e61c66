//! The page's socket, and limits on the number and slowness of connections.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use axum::body::Body;
use axum::extract::Request;
use axum::{Extension, Router};
use futures_util::{StreamExt, stream};
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use nix::sys::socket::setsockopt;
use nix::sys::socket::sockopt::TcpUserTimeout;
use spot_planner::facts::Blocked;
use spot_planner::status::ServiceTrouble;
use spot_service::TaskFaults;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::time::timeout_at;

use super::{PeerAddress, Web, auth, real_time};

/// The most connections; a browser opens up to six.
const CONNECTIONS: usize = 128;
/// The most connections of one client, or requests at once if it comes through a trusted proxy. An
/// unknown proxy for a whole home is one client.
const AT_ONCE: usize = 48;
/// The time limit for the header of a request, also of the next one on an open connection, and
/// for the body of a form or a push. Slow clients keep others waiting for that long.
const SENT_WITHIN: Duration = Duration::from_secs(5);
/// The size limit of a request's header and of the read buffer.
const HEAD_BYTES: usize = 32 * 1024;
const HEADERS: usize = 64;
/// A client that accepts no data for this long is disconnected, so that it frees its slot.
const WRITE_TIMEOUT: Duration = Duration::from_secs(60);

/// The pause before the next attempt to bind an unavailable address.
const BIND_RETRY_DELAY: Duration = Duration::from_secs(30);

/// Opens the page's socket.
pub async fn bind(listen: SocketAddr) -> Result<TcpListener, ServiceTrouble> {
    TcpListener::bind(listen).await.map_err(|fault| bind_trouble(listen, &fault))
}

fn bind_trouble(listen: SocketAddr, fault: &std::io::Error) -> ServiceTrouble {
    ServiceTrouble {
        sentence: format!("the web UI cannot listen at {listen}: {fault}"),
        remedy: "give another address as `page: { listen: … }` in spot.yaml, or stop what listens \
                 there"
            .into(),
    }
}

/// Binds the page's socket once the address is available; the service works without it until then.
pub async fn bind_when_available(listen: SocketAddr, faults: &TaskFaults) -> TcpListener {
    let listener =
        once_available(listen, |fault| faults.report(None, bind_trouble(listen, &fault))).await;
    tracing::info!("the web UI is at {}", super::url_of(listener.local_addr().unwrap_or(listen)));
    listener
}

/// Tries until the address can be bound; until then the first failure is a problem on the list.
#[expect(
    clippy::disallowed_methods,
    reason = "an address of this machine is real, whatever the clock of the cluster says"
)]
pub(super) async fn once_available(
    listen: SocketAddr,
    report: impl Fn(std::io::Error) -> Arc<Blocked>,
) -> TcpListener {
    let mut reported = None;
    loop {
        match TcpListener::bind(listen).await {
            Ok(listener) => return listener,
            Err(fault) if reported.is_none() => {
                let problem = reported.insert(report(fault));
                tracing::error!("{}; {}; it is tried again", problem.sentence, problem.remedy);
            }
            Err(_) => {}
        }
        tokio::time::sleep(BIND_RETRY_DELAY).await;
    }
}

/// Answers connections until dropped. Must be called inside a `LocalSet`.
pub(super) async fn serve(listener: TcpListener, web: &Web) {
    let slots = Arc::new(Semaphore::new(CONNECTIONS));
    let router = web.router();

    loop {
        // If all slots are taken, new connections wait in the listener's queue.
        let slot = slots.clone().acquire_owned().await.expect("it is never closed");
        match listener.accept().await {
            Ok((stream, from)) => {
                let from = from.ip();
                let client = if auth::trusted(&web.state.settings.proxies, from) {
                    // A trusted proxy has many clients, so their requests are counted instead.
                    None
                } else {
                    let Some(client) = web.state.clients.admit(from) else { continue };
                    Some(client)
                };

                let router = router.clone();
                // Sends small answers at once.
                let _ = stream.set_nodelay(true);
                let _ = set_write_timeout(&stream, WRITE_TIMEOUT);
                tokio::task::spawn_local(async move {
                    serve_connection(stream, router, from).await;
                    drop((slot, client));
                });
            }
            // No file descriptors are left, for example; closed connections free some.
            Err(_) => pause().await,
        }
    }
}

/// The connections and requests of each client that are under way.
#[derive(Clone, Debug, Default)]
pub(super) struct ClientLimits(Arc<Mutex<BTreeMap<IpAddr, ClientUsage>>>);

#[derive(Debug, Default)]
struct ClientUsage {
    count: usize,
    /// Whether the log says that it reached its limit.
    is_logged: bool,
}

/// One connection or request of a client. It counts towards the client's limit until it is dropped.
#[derive(Debug)]
pub(super) struct ClientSlot {
    client: IpAddr,
    limits: ClientLimits,
}

impl ClientLimits {
    /// `None` if the client has reached its limit: one that opens connections and never reads must
    /// not use up all of them.
    pub(super) fn admit(&self, client: IpAddr) -> Option<ClientSlot> {
        let client = client.to_canonical();
        let mut all = self.all();
        let usage = all.entry(client).or_default();
        if usage.count >= AT_ONCE {
            if !std::mem::replace(&mut usage.is_logged, true) {
                tracing::warn!(
                    "{client} has {AT_ONCE} connections to the web UI, and further ones are refused; \
                     if it is a proxy, add `proxies: {client}` under `page:` in spot.yaml"
                );
            }
            return None;
        }

        usage.count += 1;
        Some(ClientSlot { client, limits: self.clone() })
    }

    fn all(&self) -> MutexGuard<'_, BTreeMap<IpAddr, ClientUsage>> {
        self.0.lock().expect("no code panics while it counts")
    }
}

impl Drop for ClientSlot {
    fn drop(&mut self) {
        let mut all = self.limits.all();
        if let Some(usage) = all.get_mut(&self.client) {
            usage.count -= 1;
            if usage.count == 0 {
                all.remove(&self.client);
            }
        }
    }
}

/// Serves one connection until it ends.
pub(super) async fn serve_connection(
    stream: impl AsyncRead + AsyncWrite + Unpin + 'static,
    router: Router,
    from: IpAddr,
) {
    let router = router.layer(Extension(PeerAddress(from)));
    let serving = http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(SENT_WITHIN)
        .max_buf_size(HEAD_BYTES)
        .max_headers(HEADERS)
        .serve_connection(TokioIo::new(stream), TowerToHyperService::new(router));
    // An error here means that the client has disconnected.
    let _ = serving.await;
}

/// Lets the body of a request fail if it does not arrive in time, which ends its connection.
pub(super) async fn limit_body_time(request: Request) -> Request {
    let deadline = real_time::now() + SENT_WITHIN;
    request.map(|body| {
        let chunks = stream::try_unfold(body.into_data_stream(), move |mut rest| async move {
            let chunk = timeout_at(deadline, rest.next()).await.map_err(axum::Error::new)?;
            Ok::<_, axum::Error>(chunk.transpose()?.map(|chunk| (chunk, rest)))
        });
        Body::from_stream(chunks)
    })
}

/// The kernel closes the connection if the client accepts no data for `patience`.
fn set_write_timeout(stream: &TcpStream, patience: Duration) -> nix::Result<()> {
    let milliseconds = u32::try_from(patience.as_millis()).expect("a minute or so");
    setsockopt(stream, TcpUserTimeout, &milliseconds)
}

/// Waits briefly before the next attempt to accept or to make a connection.
#[expect(clippy::disallowed_methods, reason = "sockets are real; no clock of a site is waited for")]
pub(super) async fn pause() {
    tokio::time::sleep(Duration::from_millis(200)).await;
}

#[cfg(test)]
mod tests {
    use tokio::io::AsyncWriteExt;

    use super::*;

    #[tokio::test]
    async fn a_client_that_does_not_read_is_disconnected() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let peer = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        let (mut stream, _) = listener.accept().await.unwrap();
        set_write_timeout(&stream, Duration::from_millis(300)).unwrap();

        let endless = async { while stream.write_all(&[0; 65_536]).await.is_ok() {} };
        tokio::time::timeout(Duration::from_secs(30), endless).await.expect("it is over");
        drop(peer);
    }

    #[test]
    fn one_client_cannot_use_all_connections() {
        let limits = ClientLimits::default();
        let greedy = "192.0.2.1".parse().unwrap();
        let other = "192.0.2.2".parse().unwrap();

        let mut slots: Vec<ClientSlot> = std::iter::from_fn(|| limits.admit(greedy)).collect();
        assert_eq!(slots.len(), AT_ONCE);
        assert!(limits.admit("::ffff:192.0.2.1".parse().unwrap()).is_none(), "it is the same one");
        assert!(limits.admit(other).is_some(), "another one is still let in");

        slots.pop();
        assert!(limits.admit(greedy).is_some(), "who leaves makes room");

        slots.clear();
        assert!(limits.all().is_empty(), "closed connections are forgotten");
    }
}
