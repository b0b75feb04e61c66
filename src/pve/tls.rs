//! The [`Transport`] to real hosts: HTTPS to each host's own address, with its certificate pinned
//! or verified against the cluster's own CA or a public one. This check cannot be switched off.
//!
//! Each host has its own certificate and therefore its own client. Reads reuse connections. A
//! request that changes something always opens a new one: a reused connection may break during the
//! request (PVE closes idle ones after 5 s), and such a request must never be repeated.
//!
//! The token's secret is sent in one header, marked as sensitive, and appears in no error, log line
//! or `Debug` output.

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use http::header::{
    AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, DATE, HeaderValue, TRANSFER_ENCODING,
};
use jiff::fmt::rfc2822;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use rustls::CertificateError;
pub use spot_backend::Secret;
use spot_backend::connection_error::{certificate_problem, find};
use spot_backend::{Call, ClockOffset, Method, Reply, Transport, TransportError};
use spot_model::HostName;
use spot_model::upkeep::CertificateIssuer;
use spot_net::tls::{Mismatch, NotPublic, client_config, has_expired, is_not_valid_yet};
use spot_net::{Resolver, Trust};

/// A LAN answers within milliseconds. A host that is off never answers while its address is still
/// in the kernel's neighbour table.
const CONNECT_LIMIT: Duration = Duration::from_secs(5);
/// PVE closes idle connections after 5 s; a client that keeps them longer may use a closed one.
const IDLE_LIMIT: Duration = Duration::from_secs(4);
/// `/cluster/resources` of 10,000 guests is about 4 MiB; a report is well below 1 MiB.
const BODY_LIMIT_BYTES: usize = 16 << 20;

/// One host's own address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApiAddress {
    /// `https://192.168.1.11:8006`, without a path.
    pub url: String,
    pub trust: Trust,
}

/// Everything needed to reach a cluster's API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    pub addresses: BTreeMap<HostName, ApiAddress>,
    /// `user@realm!name`.
    pub token: String,
    pub secret: Secret,
}

impl AsRef<Access> for Access {
    fn as_ref(&self) -> &Access {
        self
    }
}

/// HTTPS to every host of `spot.yaml`.
#[derive(Clone)]
pub struct TlsTransport {
    addresses: Arc<BTreeMap<HostName, HostConnection>>,
    authorization: HeaderValue,
}

struct HostConnection {
    url: String,
    trust: Trust,
    /// Reuses connections.
    reads: reqwest::Client,
    /// Opens a new connection for each request.
    requests: reqwest::Client,
}

impl fmt::Debug for TlsTransport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.addresses.values().map(|connection| &connection.url)).finish()
    }
}

impl TlsTransport {
    /// Prepares a client per host; sends nothing.
    pub fn new(access: impl AsRef<Access>) -> Result<TlsTransport, String> {
        TlsTransport::with_clock_offset(access, &ClockOffset::default())
    }

    /// Like [`TlsTransport::new`], but a certificate that is not valid yet by the system clock is
    /// verified again at the time that `offset` gives.
    pub fn with_clock_offset(
        access: impl AsRef<Access>,
        offset: &ClockOffset,
    ) -> Result<TlsTransport, String> {
        let access = access.as_ref();
        let text = format!("PVEAPIToken={}={}", access.token, access.secret.reveal());
        let mut authorization = HeaderValue::from_str(&text).map_err(|_| {
            format!("the secret of the token {} holds a character no token has", access.token)
        })?;
        authorization.set_sensitive(true);

        let connection = |(host, address): (&HostName, &ApiAddress)| {
            let refused = |why: String| format!("{host}: {why}");
            let tls = client_config(&address.trust, offset.clone()).map_err(refused)?;
            let reads = client(tls.clone(), usize::MAX).map_err(refused)?;
            let requests = client(tls, 0).map_err(refused)?;
            let url = address.url.trim_end_matches('/').to_owned();
            Ok((
                host.clone(),
                HostConnection { url, trust: address.trust.clone(), reads, requests },
            ))
        };
        let addresses = access.addresses.iter().map(connection).collect::<Result<_, String>>()?;

        Ok(TlsTransport { addresses: Arc::new(addresses), authorization })
    }
}

fn client(
    tls: rustls::ClientConfig,
    max_idle_connections: usize,
) -> Result<reqwest::Client, String> {
    reqwest::Client::builder()
        .tls_backend_preconfigured(tls)
        .https_only(true)
        .http1_only()
        .no_proxy()
        .dns_resolver(Resolver::shared().clone())
        .redirect(reqwest::redirect::Policy::none())
        .retry(reqwest::retry::never())
        .connect_timeout(CONNECT_LIMIT)
        .pool_idle_timeout(IDLE_LIMIT)
        .pool_max_idle_per_host(max_idle_connections)
        .build()
        .map_err(|why| format!("cannot prepare TLS: {}", innermost_cause(&why)))
}

#[spot_backend::async_trait(?Send)]
impl Transport for TlsTransport {
    fn accepts_renewal(&self, host: &HostName, issuer: CertificateIssuer) -> bool {
        match self.addresses.get(host).map(|connection| &connection.trust) {
            Some(Trust::Pins(_)) => false,
            Some(Trust::Either(..)) => issuer == CertificateIssuer::Cluster,
            Some(Trust::Public { .. }) => issuer != CertificateIssuer::Cluster,
            Some(Trust::Authority(_)) | None => true,
        }
    }

    async fn send(&self, call: Call) -> Result<Reply, TransportError> {
        let Some(connection) = self.addresses.get(&call.to) else {
            let why = format!("spot.yaml names no address for {}", call.to);
            return Err(TransportError::Unreached(why));
        };

        let host = &call.to;
        match tokio::time::timeout(call.limit, self.deliver(connection, &call)).await {
            Ok(Ok(reply)) => Ok(reply),
            Ok(Err(failure)) => Err(failure.fault(host, connection)),
            Err(_) => {
                let seconds = call.limit.as_secs();
                Err(TransportError::Lost(format!("{host} did not respond within {seconds} s")))
            }
        }
    }
}

/// Why no reply came, before it is turned into a message.
enum Failure {
    Http(reqwest::Error),
    TooLong,
}

impl TlsTransport {
    /// Repeats a read once if its connection breaks, and never a request that changes something.
    async fn deliver(&self, connection: &HostConnection, call: &Call) -> Result<Reply, Failure> {
        let first = self.send_once(connection, call).await;
        match (call.method, &first) {
            (Method::Get, Err(Failure::Http(why))) if !why.is_connect() && !why.is_builder() => {
                self.send_once(connection, call).await
            }
            (Method::Get | Method::Post | Method::Put | Method::Delete, _) => first,
        }
    }

    async fn send_once(&self, connection: &HostConnection, call: &Call) -> Result<Reply, Failure> {
        let params = encoded_params(&call.params);
        let mut url = format!("{}/api2/json{}", connection.url, encoded_path(&call.path));
        let in_query = matches!(call.method, Method::Get | Method::Delete);
        if in_query && !params.is_empty() {
            url = format!("{url}?{params}");
        }

        let request = match call.method {
            Method::Get => connection.reads.get(url),
            Method::Post => connection.requests.post(url),
            Method::Put => connection.requests.put(url),
            Method::Delete => connection.requests.delete(url),
        };
        let mut request = request.header(AUTHORIZATION, self.authorization.clone());
        if !in_query {
            let form = "application/x-www-form-urlencoded";
            // Always sends a length: PVE rejects chunked bodies, and an empty body would have no
            // header.
            request = request
                .header(CONTENT_TYPE, form)
                .header(CONTENT_LENGTH, params.len())
                .body(params);
        }

        let mut response = request.send().await.map_err(Failure::Http)?;
        let status = response.status();
        let phrase = response.extensions().get::<hyper::ext::ReasonPhrase>();
        let reason = match phrase {
            Some(phrase) => String::from_utf8_lossy(phrase.as_bytes()).into_owned(),
            // hyper keeps a reason phrase only if it differs from the standard one.
            None => status.canonical_reason().unwrap_or("").to_owned(),
        };

        // PVE's error replies have no length, and end when it closes the connection. Before
        // pve-http-server 5.2.1 it closed without TLS's `close_notify`. That read error is ignored,
        // because the reply is complete by then.
        let headers = response.headers();
        let until_closed = !status.is_success()
            && !headers.contains_key(CONTENT_LENGTH)
            && !headers.contains_key(TRANSFER_ENCODING);

        // `Sun, 20 Dec 2026 06:50:14 GMT`
        let date = headers
            .get(DATE)
            .and_then(|date| date.to_str().ok())
            .and_then(|date| rfc2822::DateTimeParser::new().parse_timestamp(date).ok());

        let mut body = Vec::new();
        loop {
            let chunk = match response.chunk().await {
                Ok(Some(chunk)) => chunk,
                Ok(None) => break,
                Err(_) if until_closed => break,
                Err(error) => return Err(Failure::Http(error)),
            };
            if body.len() + chunk.len() > BODY_LIMIT_BYTES {
                return Err(Failure::TooLong);
            }
            body.extend_from_slice(&chunk);
        }

        Ok(Reply { status: status.as_u16(), reason, date, body })
    }
}

impl Failure {
    fn fault(self, host: &HostName, connection: &HostConnection) -> TransportError {
        let url = &connection.url;
        let why = match self {
            Failure::TooLong => {
                let limit = BODY_LIMIT_BYTES >> 20;
                return TransportError::Lost(format!("{host} answered more than {limit} MiB"));
            }
            Failure::Http(why) => why,
        };

        if let Some(mismatch) = find::<Mismatch>(&why) {
            return TransportError::Untrusted(format!(
                "{host} ({url}) shows another certificate than the one pinned: {mismatch}. If its certificate was renewed, the new one belongs under its `pins` in spot.yaml (spot doctor shows the line); if not, another machine answers in its place"
            ));
        }
        if find::<rustls::Error>(&why).is_some_and(has_expired) {
            return TransportError::Untrusted(format!(
                "{host} ({url}) shows a certificate that has expired. To renew it, run `pvecm updatecerts --force && systemctl restart pveproxy` on {host}"
            ));
        }
        if find::<rustls::Error>(&why).is_some_and(is_not_valid_yet) {
            return TransportError::Untrusted(format!(
                "{host} ({url}) shows a certificate that is not valid yet, so the clock of spot's machine is probably behind. Check it with `date`, and set it"
            ));
        }
        if let Some(refused) = find::<NotPublic>(&why) {
            return TransportError::Untrusted(format!(
                "{host} ({url}) shows {refused}. `pvenode cert info` on {host} shows its certificates, and spot doctor says what to change"
            ));
        }
        if let Some(rustls::Error::InvalidCertificate(CertificateError::BadSignature)) =
            find::<rustls::Error>(&why)
        {
            return TransportError::Untrusted(format!(
                "{host} ({url}) shows a certificate whose key it does not have: another machine answers in its place"
            ));
        }
        if let Some(rustls::Error::InvalidCertificate(error)) = find::<rustls::Error>(&why) {
            let why = certificate_problem(error);
            return TransportError::Untrusted(format!(
                "{host} ({url}) shows a certificate that the `ca` file does not vouch for: it {why}. If {host} has got another one, its fingerprint belongs under its `pins` in spot.yaml (spot doctor shows the line); if not, another machine answers in its place"
            ));
        }

        let cause = innermost_cause(&why);
        if why.is_connect() || why.is_builder() {
            TransportError::Unreached(format!("{host} ({url}) cannot be reached: {cause}"))
        } else {
            TransportError::Lost(format!(
                "{host} ({url}) was lost before its response was complete: {cause}"
            ))
        }
    }
}

/// The innermost message of an error, without the URL that reqwest would add.
fn innermost_cause(error: &reqwest::Error) -> String {
    let mut messages: Vec<String> = Vec::new();
    let mut at: Option<&(dyn Error + 'static)> = error.source();
    // Error chains are shorter; the limit guards against a circular one.
    for _ in 0..10 {
        let Some(cause) = at else { break };
        let text = cause.to_string();
        if messages.last().is_none_or(|last| !last.contains(&text)) {
            messages.push(text);
        }
        at = cause.source();
    }

    match messages.pop() {
        Some(innermost) => innermost,
        None if error.is_timeout() => "no response in time".into(),
        None => "the HTTP client gave up".into(),
    }
}

/// The characters with a meaning in URLs are escaped, so that a UPID's `!` and `@` stay intact.
const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');
const ESCAPED_IN_PATHS: &AsciiSet = &ESCAPED.remove(b'/').remove(b':');

fn encoded_path(path: &str) -> String {
    utf8_percent_encode(path, ESCAPED_IN_PATHS).to_string()
}

fn encoded_params(params: &[(String, String)]) -> String {
    params
        .iter()
        .map(|(key, value)| {
            format!("{}={}", utf8_percent_encode(key, ESCAPED), utf8_percent_encode(value, ESCAPED))
        })
        .collect::<Vec<_>>()
        .join("&")
}

#[cfg(test)]
mod tests;
