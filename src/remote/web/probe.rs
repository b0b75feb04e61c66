//! `answers:` of a door: whether the service behind it responds yet.
//!
//! The service is probed only while a client waits, and only until its first answer after each
//! start: a service that is busy later must not close its door.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use spot_io::http::{Proxy, cause, client};
use spot_io::request_log::{logged, ok};
use spot_model::door::DoorCheck;
use tokio::net::TcpStream;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use super::real_time;

/// The time limit of a probe. It can be short, because the service is in the same network.
const WITHIN: Duration = Duration::from_secs(3);
/// After a failure the service is not probed for this long; all clients get that failure.
pub(super) const AGAIN_AFTER: Duration = Duration::from_millis(500);

#[derive(Debug)]
pub(super) struct DoorProbe {
    check: DoorCheck,
    answered: AtomicBool,
    /// The last failure. Its lock lets only one client ask at a time.
    failed: Mutex<Option<(Instant, String)>>,
}

impl DoorProbe {
    pub(super) fn new(check: DoorCheck) -> DoorProbe {
        DoorProbe { check, answered: AtomicBool::new(false), failed: Mutex::default() }
    }

    /// Forgets that the service has answered. Called when its host or guest is not on.
    pub(super) fn forget(&self) {
        self.answered.store(false, Ordering::Relaxed);
    }

    /// Why the service does not answer; `None` if it does.
    pub(super) async fn failure(&self, door: &str) -> Option<String> {
        const KIND: &str = "the service behind door";
        let mut failed = self.failed.lock().await;
        if self.answered.load(Ordering::Relaxed) {
            return None;
        }

        if failed.as_ref().is_none_or(|(at, _)| real_time::now() >= *at + AGAIN_AFTER) {
            let result = match &self.check {
                DoorCheck::Port(address) => {
                    logged(KIND, door, connect(address), ok).await.map(drop)
                }
                DoorCheck::Url(url) => logged(KIND, door, get(url), ok).await,
            };
            self.answered.store(result.is_ok(), Ordering::Relaxed);
            *failed = result.err().map(|why| (real_time::now(), why));
        }
        failed.as_ref().map(|(_, why)| why.clone())
    }
}

/// Connects to `HOST:PORT`, or says why that failed.
pub(super) async fn connect(address: &str) -> Result<TcpStream, String> {
    match timeout(WITHIN, TcpStream::connect(address)).await {
        Ok(connected) => connected.map_err(|fault| fault.to_string()),
        Err(late) => Err(late.to_string()),
    }
}

/// A login page or a 401 is an answer; a service that still loads says 503. Errors omit the URL,
/// because visitors read them.
async fn get(url: &str) -> Result<(), String> {
    let client = client(Proxy::Never).timeout(WITHIN);
    // Plain HTTP needs no CAs, which would otherwise be loaded twice a second.
    let client = if url.starts_with("http://") { client.tls_certs_only([]) } else { client };
    let status = client.build().map_err(cause)?.get(url).send().await.map_err(cause)?.status();
    if status.is_server_error() { Err(status.to_string()) } else { Ok(()) }
}
