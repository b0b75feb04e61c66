//! The real [`MachineLink`]: TCP, HTTP and programs.
//!
//! A certificate is one of the `pins` of its machine or way, or is verified by the system's CAs;
//! nothing switches that off. Redirects and proxies are not followed, because their target would
//! get the credentials. No error contains a URL.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use http::header::{AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, HeaderValue};
use spot_backend::connection_error::{describe, find};
use spot_backend::link::{MachineLink, Program, ProgramOutput, WebCall, WebReply};
use spot_backend::{Method, TransportError};
use spot_pve::Trust;
use tokio::time::timeout;

use super::setup::MachinesConfig;
use crate::io::http::{Proxy, cause};
use crate::io::process;

/// Shorter than the limit of any call, so that a machine that is off is never "lost".
const CONNECT_LIMIT: Duration = Duration::from_millis(2_500);
/// The size limit of an answer.
const LARGEST_BYTES: usize = 1 << 20;

#[derive(Clone)]
pub struct RealLink {
    /// By the name of the machine or way.
    clients: Rc<BTreeMap<String, reqwest::Client>>,
}

impl RealLink {
    /// Prepares the clients; sends nothing.
    pub fn new(setup: &MachinesConfig) -> Result<RealLink, String> {
        let mut clients = BTreeMap::new();
        for (name, _) in setup.addresses() {
            let client = client(setup, name).map_err(|why| format!("{name}: {why}"))?;
            clients.insert(name.to_owned(), client);
        }
        Ok(RealLink { clients: Rc::new(clients) })
    }
}

fn client(setup: &MachinesConfig, name: &str) -> Result<reqwest::Client, String> {
    let mut builder = crate::io::http::client(Proxy::Never)
        .retry(reqwest::retry::never())
        .connect_timeout(CONNECT_LIMIT)
        .pool_max_idle_per_host(0)
        .http1_title_case_headers();
    if let Some(pins) = setup.pins.get(name) {
        let tls = spot_pve::tls_config(&Trust::Pins(pins.clone()))?;
        builder = builder.tls_backend_preconfigured(tls);
    }
    builder.build().map_err(cause)
}

fn fault(to: &str, error: reqwest::Error) -> TransportError {
    if let Some(shown) = spot_pve::unpinned(&error) {
        return TransportError::Untrusted(format!(
            "{to} shows a certificate that is not under its `pins`: {shown}"
        ));
    }
    let error = error.without_url();
    let why = describe(&error);
    if let Some(rustls::Error::InvalidCertificate(_)) = find::<rustls::Error>(&error) {
        TransportError::Untrusted(format!(
            "{to} is not trusted ({why}); write its fingerprint under its `pins`"
        ))
    } else if error.is_connect() || error.is_builder() {
        TransportError::Unreached(format!("{to} cannot be reached: {why}"))
    } else {
        TransportError::Lost(format!("{to} gave no whole answer: {why}"))
    }
}

impl MachineLink for RealLink {
    async fn connect(&self, address: &str, limit: Duration) -> Result<(), TransportError> {
        match timeout(limit, tokio::net::TcpStream::connect(address)).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(why)) => {
                Err(TransportError::Unreached(format!("{address}: {}", describe(&why))))
            }
            Err(_) => Err(TransportError::Unreached(format!("{address} does not answer"))),
        }
    }

    async fn fetch(&self, call: WebCall) -> Result<WebReply, TransportError> {
        let to = call.to.as_str();
        let unknown = || TransportError::Unreached(format!("spot.yaml names no address for {to}"));
        let client = self.clients.get(to).ok_or_else(unknown)?;
        let mut request = match call.method {
            Method::Get => client.get(&call.url),
            Method::Post => client.post(&call.url),
            Method::Put => client.put(&call.url),
            Method::Delete => client.delete(&call.url),
        };
        if let Some(text) = &call.authorization {
            let unfit =
                || TransportError::Unreached(format!("the credential of {to} has a line break"));
            let mut value = HeaderValue::from_str(text).map_err(|_| unfit())?;
            value.set_sensitive(true);
            request = request.header(AUTHORIZATION, value);
        }
        request = match call.body {
            Some(body) if body.starts_with('{') => {
                request.header(CONTENT_TYPE, "application/json").body(body)
            }
            Some(body) => {
                request.header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(body)
            }
            None if call.method == Method::Get => request,
            None => request.header(CONTENT_LENGTH, 0),
        };
        let mut reply = request.timeout(call.limit).send().await.map_err(|why| fault(to, why))?;
        let mut body = Vec::new();
        while body.len() <= LARGEST_BYTES
            && let Some(part) = reply.chunk().await.map_err(|why| fault(to, why))?
        {
            body.extend_from_slice(&part);
        }
        Ok(WebReply {
            status: reply.status().as_u16(),
            body: String::from_utf8_lossy(&body).into(),
        })
    }

    async fn run(&self, program: Program) -> Result<ProgramOutput, TransportError> {
        process::run(program).await
    }
}
