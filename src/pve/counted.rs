//! Counts the API calls of any [`Transport`] by endpoint and outcome.
//!
//! An endpoint is the path without names (`/nodes/{node}/qemu/{vmid}/status/current`), so there are
//! only a few dozen, however many guests there are.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use spot_backend::{Call, Reply, Transport, TransportError};
use spot_model::HostName;
use spot_model::upkeep::CertificateIssuer;

/// More endpoints than `spot` uses; any beyond are counted together.
const ENDPOINTS: usize = 100;
const OTHER: &str = "other";

/// Counts by endpoint and outcome, shared with the code that displays them.
#[derive(Clone, Debug, Default)]
pub struct CallCounts(Arc<Mutex<BTreeMap<(String, &'static str), u64>>>);

impl CallCounts {
    /// The number of calls by endpoint and outcome.
    pub fn counts(&self) -> BTreeMap<(String, &'static str), u64> {
        self.0.lock().expect("nothing panics while it holds this").clone()
    }

    fn count(&self, method: &str, path: &str, answer: &Result<Reply, TransportError>) {
        let endpoint = format!("{method} {}", endpoint(path));
        let outcome = outcome(answer);

        let mut counts = self.0.lock().expect("nothing panics while it holds this");
        let known = counts.keys().any(|(counted, _)| *counted == endpoint);
        // An endpoint usually has up to three outcomes.
        let has_room = counts.len() < ENDPOINTS * 3;
        let key = if known || has_room { endpoint } else { OTHER.to_owned() };
        *counts.entry((key, outcome)).or_default() += 1;
    }
}

/// A transport that counts its calls.
#[derive(Clone, Debug)]
pub struct CountingTransport<T> {
    inner: T,
    calls: CallCounts,
}

impl<T> CountingTransport<T> {
    pub fn new(inner: T) -> CountingTransport<T> {
        CountingTransport { inner, calls: CallCounts::default() }
    }

    pub fn calls(&self) -> CallCounts {
        self.calls.clone()
    }
}

#[spot_backend::async_trait(?Send)]
impl<T: Transport> Transport for CountingTransport<T> {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool {
        self.inner.accepts_renewal(host, issuer)
    }

    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        let method = call.method.as_str();
        let path = call.path.clone();
        let answer = self.inner.send(call).await;
        self.calls.count(method, &path, &answer);
        answer
    }
}

fn outcome(answer: &Result<Reply, TransportError>) -> &'static str {
    match answer {
        Ok(reply) if (200..300).contains(&reply.status) => "ok",
        Ok(reply) if reply.status < 500 => "refused",
        Ok(_) => "failed",
        Err(TransportError::Unreached(_)) => "unreached",
        Err(TransportError::Untrusted(_)) => "untrusted",
        Err(TransportError::Lost(_)) => "lost",
    }
}

/// The path with names replaced by placeholders.
fn endpoint(path: &str) -> String {
    let path = path.split('?').next().unwrap_or(path);

    let mut before = "";
    let mut shown = String::with_capacity(path.len());
    for part in path.split('/').skip(1) {
        let named = match before {
            "nodes" => Some("{node}"),
            "storage" => Some("{storage}"),
            "resources" => Some("{sid}"),
            "backup" => Some("{job}"),
            "zfs" => Some("{pool}"),
            _ if part.starts_with("UPID:") || part.starts_with("UPID%3A") => Some("{upid}"),
            _ if part.bytes().all(|b| b.is_ascii_digit()) && !part.is_empty() => Some("{vmid}"),
            _ => None,
        };
        shown.push('/');
        shown += named.unwrap_or(part);
        // A name is not a keyword of the path, even if it looks like one.
        before = if named.is_some() { "" } else { part };
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_endpoint_contains_no_names() {
        for (path, shown) in [
            ("/cluster/status", "/cluster/status"),
            ("/nodes/pve3/status", "/nodes/{node}/status"),
            ("/nodes/pve3/qemu/201/status/current", "/nodes/{node}/qemu/{vmid}/status/current"),
            ("/nodes/nodes/lxc/7/config?current=1", "/nodes/{node}/lxc/{vmid}/config"),
            (
                "/nodes/a/tasks/UPID:a:1:2:3:qmigrate:201:x:/status",
                "/nodes/{node}/tasks/{upid}/status",
            ),
            ("/nodes/a/storage/local%2Flvm/status", "/nodes/{node}/storage/{storage}/status"),
            ("", ""),
        ] {
            assert_eq!(endpoint(path), shown);
        }
    }

    #[test]
    fn endpoints_beyond_the_limit_share_one_counter() {
        let calls = CallCounts::default();
        for n in 0..1_000 {
            calls.count("GET", &format!("/x{n}"), &Err(TransportError::Lost("late".into())));
        }

        let counts = calls.counts();
        assert_eq!(counts.len(), ENDPOINTS * 3 + 1);
        assert_eq!(counts.values().sum::<u64>(), 1_000);
        assert_eq!(counts[&(OTHER.to_owned(), "lost")], 700);
    }
}
