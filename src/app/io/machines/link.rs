//! The real [`MachineLink`]: TCP, HTTP and programs.
//!
//! A certificate is one of the `pins` of its machine or way, or is verified by the system's CAs;
//! nothing switches that off. Redirects and proxies are not followed, because their target would
//! get the credentials. No error contains a URL.

use std::collections::BTreeMap;
use std::process::Stdio;
use std::rc::Rc;
use std::time::Duration;

use http::header::{AUTHORIZATION, CONTENT_LENGTH, CONTENT_TYPE, HeaderValue};
use spot_backend::connection_error::{describe, find};
use spot_backend::link::{MachineLink, Program, ProgramOutput, WebCall, WebReply};
use spot_backend::{Method, TransportError};
use spot_pve::Trust;
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::process::Command;
use tokio::time::timeout;

use super::setup::MachinesConfig;
use crate::io::checks::HANDED_ON;
use crate::io::http::{Proxy, cause};
use crate::io::process::ProcessGroup;

/// Shorter than the limit of any call, so that a machine that is off is never "lost".
const CONNECT_LIMIT: Duration = Duration::from_millis(2_500);
/// The size limit of an answer, and of a program's output.
const LARGEST_BYTES: usize = 1 << 20;
/// The rest of a program's error is cut off.
const LONGEST_COMPLAINT: usize = 160;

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
        let Some((name, arguments)) = program.words.split_first() else {
            return Err(TransportError::Unreached("no program is named".into()));
        };
        // The service's full environment may contain the token's secret, so it is not passed on.
        let handed_on = HANDED_ON.iter().filter_map(|name| Some((name, std::env::var_os(name)?)));
        let mut child = Command::new(name)
            .args(arguments)
            .env_clear()
            .envs(handed_on)
            .envs(program.environment)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .process_group(0)
            .kill_on_drop(true)
            .spawn()
            .map_err(|why| TransportError::Unreached(format!("{name} cannot be run: {why}")))?;
        let mut group = ProcessGroup::of(&child);
        let (output, errors) = (text(child.stdout.take()), text(child.stderr.take()));
        let ended = timeout(program.limit, async { tokio::join!(child.wait(), output, errors) });
        let seconds = program.limit.as_secs();
        let late = || TransportError::Lost(format!("{name} did not end within {seconds} s"));
        let (status, output, errors) = ended.await.map_err(|_| late())?;
        group.disarm();
        let code =
            status.map_err(|why| TransportError::Lost(format!("{name} was lost: {why}")))?.code();
        let last = errors.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default();
        Ok(ProgramOutput {
            code,
            output,
            complaint: last.trim().chars().take(LONGEST_COMPLAINT).collect(),
        })
    }
}

/// What a program writes, up to the limit; one that writes more finds its pipe closed.
async fn text(pipe: Option<impl AsyncRead + Unpin>) -> String {
    let mut bytes = Vec::new();
    if let Some(pipe) = pipe {
        // What was read until then is still of use.
        let _broken = pipe.take(LARGEST_BYTES as u64).read_to_end(&mut bytes).await;
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
