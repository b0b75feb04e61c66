//! The real [`MachineLink`]: TCP, HTTP and programs.
//!
//! A certificate is one of the `pins` of its machine or way, or is verified by the system's CAs;
//! nothing switches that off. Redirects and proxies are not followed, because their target would
//! get the credentials. No error contains a URL.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use http::header::{AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, HeaderValue, LOCATION, REFERER};
use rustls::CertificateError;
use spot_backend::connection_error::{describe, find};
use spot_backend::link::{MachineLink, Program, ProgramOutput, WebCall, WebReply};
use spot_backend::{Method, TransportError};
use spot_net::{Fingerprint, Resolver, Trust};
use tokio::time::timeout;

use super::redfish;
use super::setup::{MachinesConfig, PowerDevice};
use crate::http::{Proxy, cause};
use crate::process;
use crate::request_log::logged;

/// Shorter than the limit of any call, so that a machine that is off fails as unreached, and its
/// request is known not to have arrived.
const CONNECT_LIMIT: Duration = Duration::from_millis(2_500);
/// The size limit of an answer.
const LARGEST_BYTES: usize = 1 << 20;

#[derive(Clone)]
pub struct RealLink {
    /// By the name of the machine or way.
    clients: Rc<BTreeMap<String, DeviceClient>>,
}

struct DeviceClient {
    client: reqwest::Client,
    pinned: bool,
}

impl RealLink {
    /// Prepares the clients; sends nothing.
    pub fn new(setup: &MachinesConfig) -> Result<RealLink, String> {
        let mut clients = BTreeMap::new();
        for (name, _) in setup.addresses() {
            let slow = matches!(setup.ways.get(name), Some(PowerDevice::Redfish(_)));
            let limit = if slow { redfish::CONNECT_LIMIT } else { CONNECT_LIMIT };
            let pins = setup.pins.get(name).map(Vec::as_slice);
            let client = client(pins, limit).map_err(|why| format!("{name}: {why}"))?;
            clients.insert(name.to_owned(), DeviceClient { client, pinned: pins.is_some() });
        }
        Ok(RealLink { clients: Rc::new(clients) })
    }
}

fn client(
    pins: Option<&[Fingerprint]>,
    connect_limit: Duration,
) -> Result<reqwest::Client, String> {
    let mut builder = crate::http::client(Proxy::Never)
        .retry(reqwest::retry::never())
        .connect_timeout(connect_limit)
        .pool_max_idle_per_host(0)
        .http1_title_case_headers();
    if let Some(pins) = pins {
        let tls = spot_net::tls_config(&Trust::Pins(pins.to_vec()))?;
        builder = builder.tls_backend_preconfigured(tls);
    }
    builder.build().map_err(cause)
}

/// The fingerprint that a server shows. No certificate is accepted, so no request is sent.
async fn shown_by(call: &WebCall) -> Option<Fingerprint> {
    let refused = client(Some(&[]), call.limit).ok()?.get(&call.url).send().await.err()?;
    spot_net::unpinned(&refused)
}

impl DeviceClient {
    async fn fault(&self, call: &WebCall, error: reqwest::Error) -> TransportError {
        let to = &call.to;
        let error = error.without_url();
        if let Some(shown) = spot_net::unpinned(&error) {
            return TransportError::Untrusted(format!(
                "{to} shows a certificate that is not under its `pins`: {shown}"
            ));
        }

        let why = describe(&error);
        match find::<rustls::Error>(&error) {
            // The pin has matched, and then the proof that the server has the key has failed.
            Some(rustls::Error::InvalidCertificate(fault)) if self.pinned => {
                let flaw = match fault {
                    CertificateError::BadSignature => {
                        "its RSA key is shorter than 2048 bits, or is not the server's own"
                    }
                    _ => "its format is outdated, such as X.509 version 1",
                };
                TransportError::Untrusted(format!(
                    "{to} shows the pinned certificate, but {flaw}; give {to} a new certificate \
                     (version 3, RSA with 2048 bits or more) and pin that, or reach a BMC by `ipmi`"
                ))
            }
            Some(rustls::Error::InvalidCertificate(_)) => {
                let pin = shown_by(call)
                    .await
                    .map_or("FINGERPRINT".into(), |fingerprint| fingerprint.to_string());
                TransportError::Untrusted(format!(
                    "{to} is not trusted ({why}); if this is its own fingerprint, add to {to} in \
                     spot.yaml: pins: [\"{pin}\"]"
                ))
            }
            _ if error.is_connect() || error.is_builder() => {
                TransportError::Unreached(format!("{to} cannot be reached: {why}"))
            }
            _ => TransportError::Lost(format!("{to} sent an incomplete response: {why}")),
        }
    }
}

impl MachineLink for RealLink {
    async fn connect(&self, address: &str, limit: Duration) -> Result<(), TransportError> {
        let (name, port) = address
            .rsplit_once(':')
            .and_then(|(name, port)| Some((name, port.parse().ok()?)))
            .ok_or_else(|| TransportError::Unreached(format!("{address} has no port")))?;

        match timeout(limit, Resolver::shared().connect(name, port)).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(why)) => {
                Err(TransportError::Unreached(format!("{address}: {}", describe(&why))))
            }
            Err(_) => Err(TransportError::Unreached(format!("{address} does not answer"))),
        }
    }

    async fn fetch(&self, call: WebCall) -> Result<WebReply, TransportError> {
        let to = call.to.as_str();
        let device = self.clients.get(to).ok_or_else(|| {
            TransportError::Unreached(format!("spot.yaml names no address for {to}"))
        })?;
        let client = &device.client;

        let mut request = match call.method {
            Method::Get => client.get(&call.url),
            Method::Post => client.post(&call.url),
            Method::Put => client.put(&call.url),
            Method::Delete => client.delete(&call.url),
        };
        if let Some(text) = &call.authorization {
            let mut value = HeaderValue::from_str(text).map_err(|_| {
                TransportError::Unreached(format!("the credential of {to} has a line break"))
            })?;
            value.set_sensitive(true);
            request = request.header(AUTHORIZATION, value);
        }
        if let Some(referer) = &call.referer {
            request = request.header(REFERER, referer);
        }
        request = match call.body.clone() {
            Some(body) if body.starts_with('{') => {
                request.header(CONTENT_TYPE, "application/json").body(body)
            }
            Some(body) => {
                request.header(CONTENT_TYPE, "application/x-www-form-urlencoded").body(body)
            }
            None if call.method == Method::Get => request,
            None => request.header(CONTENT_LENGTH, 0),
        };

        let exchange = async {
            let mut reply = request.timeout(call.limit).send().await?;
            let location = reply
                .headers()
                .get(LOCATION)
                .and_then(|value| value.to_str().ok())
                .map(str::to_owned);
            let status = reply.status().as_u16();

            let mut body = Vec::new();
            while !call.status_only
                && body.len() <= LARGEST_BYTES
                && let Some(part) = reply.chunk().await?
            {
                body.extend_from_slice(&part);
            }
            Ok(WebReply { status, location, body: String::from_utf8_lossy(&body).into() })
        };
        let answered = async {
            match exchange.await {
                Ok(reply) => Ok(reply),
                Err(error) => Err(device.fault(&call, error).await),
            }
        };

        let describe =
            |reply: &WebReply| format!("{}, status {}", call.method.as_str(), reply.status);
        logged("device", to, answered, describe).await
    }

    async fn run(&self, program: Program) -> Result<ProgramOutput, TransportError> {
        process::run(program).await
    }
}
