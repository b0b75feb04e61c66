//! The control protocol over the HTTP API, for a command line on another machine.
//!
//! Certificates are always verified, and no redirect is followed, so the token goes only where its
//! owner has sent it.

use std::io;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::{self, BoxStream};
use http::header::{AUTHORIZATION, CONTENT_TYPE, HeaderValue, LOCATION};
use spot_backend::{Secret, Stopwatch, connection_error};
use spot_io::http::{Proxy, USER_AGENT, cause, client};
use spot_planner::status::ServiceTrouble;
use tokio_util::codec::{FramedRead, LinesCodec, LinesCodecError};
use tokio_util::io::StreamReader;
use url::{Host, Url};

use super::{ControlError, parse_response};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The service sends its status after every turn, twice a minute or more. A longer silence means
/// that the connection is dead, as after a laptop's sleep.
const SILENT_AT_MOST: Duration = Duration::from_secs(120);
/// Far more than the longest history; whatever sends more is not `spot`.
const LINE_BYTES: usize = 64 << 20;

/// The API of a service, and the token for it.
#[derive(Clone, Debug)]
pub struct RemoteService {
    /// The page's address, ending in `/`.
    page: Url,
    authorization: HeaderValue,
    client: reqwest::Client,
}

impl RemoteService {
    /// `url` is the page's address; `/api/v1` at its end does no harm.
    pub fn new(url: &str, token: &Secret) -> Result<RemoteService, ControlError> {
        let page = page_address(url).ok_or_else(|| {
            refused(
                "SPOT_URL is not a valid address for spot's web UI",
                "write it without a login or a query, such as https://spot.example.org",
            )
        })?;

        let mut authorization = HeaderValue::from_str(&format!("Bearer {}", token.reveal()))
            .map_err(|_| {
                refused(
                    "SPOT_API_TOKEN contains a character that is not allowed in a token",
                    "set it to the token alone",
                )
            })?;
        authorization.set_sensitive(true);

        // A proxy could read the token of a request without TLS.
        let may_use_proxy = page.scheme() == "https" && !is_loopback(&page);
        let proxy = if may_use_proxy { Proxy::FromEnvironment } else { Proxy::Never };
        let client = client(proxy)
            .user_agent(USER_AGENT)
            .connect_timeout(CONNECT_TIMEOUT)
            .build()
            .map_err(|fault| unreached(&page, fault))?;

        Ok(RemoteService { page, authorization, client })
    }

    /// The warning and its remedy, if the token would cross a network unencrypted.
    pub fn exposure(&self) -> Option<(String, String)> {
        let url = &self.page;
        if url.scheme() != "http" || is_loopback(url) {
            return None;
        }

        let warning = format!(
            "Warning: the API token goes to {url} unencrypted, so others in the network can read it"
        );
        Some((warning, "put a proxy with TLS in front of the web UI, and use https://".to_owned()))
    }

    /// Sends one request, and returns its answer for reading.
    pub(super) async fn send(&self, line: String) -> Result<RemoteAnswer, ControlError> {
        let url = &self.page;
        let sent = self
            .client
            .post(format!("{url}api/v1/control"))
            .header(AUTHORIZATION, self.authorization.clone())
            .header(CONTENT_TYPE, "application/json")
            .body(line)
            .send();

        let took = Stopwatch::start();
        let sent = tokio::time::timeout(SILENT_AT_MOST, sent).await;
        match &sent {
            Ok(Ok(response)) => {
                let status = response.status().as_u16();
                tracing::debug!("request to SPOT_URL: status {status} after {took}");
            }
            Ok(Err(_)) | Err(_) => tracing::debug!("request to SPOT_URL: failed after {took}"),
        }

        let response =
            sent.map_err(|_| ControlError::TimedOut)?.map_err(|fault| unreached(url, fault))?;
        let header = |name| response.headers().get(name).and_then(|value| value.to_str().ok());
        let status = response.status();
        if status.is_redirection()
            && let Some(target) = header(LOCATION)
        {
            return Err(refused(
                format!("{url} redirects to {target}, and the API token is not sent there"),
                "if that is spot's page, write its address in SPOT_URL",
            ));
        }

        let not_from_spot = || {
            refused(
                format!(
                    "{url} responds with {status}, but the response does not come from spot's API"
                ),
                "check SPOT_URL, and any proxy in front of the web UI",
            )
        };
        if !header(CONTENT_TYPE).is_some_and(|kind| kind.contains("json")) {
            return Err(not_from_spot());
        }

        let mut answer = RemoteAnswer::new(response);
        if status.is_success() {
            return Ok(answer);
        }

        let first_line = answer.next_line().await?.unwrap_or_default();
        match parse_response(&first_line) {
            Err(refusal @ ControlError::Refused(_)) => Err(refusal),
            Ok(_) | Err(_) => Err(not_from_spot()),
        }
    }
}

/// The body of an answer, line by line.
pub(super) struct RemoteAnswer(BoxStream<'static, Result<String, LinesCodecError>>);

impl RemoteAnswer {
    fn new(response: reqwest::Response) -> RemoteAnswer {
        let chunks = stream::try_unfold(response, |mut response| async move {
            let chunk = tokio::time::timeout(SILENT_AT_MOST, response.chunk()).await?;
            let chunk = chunk.map_err(|fault| io::Error::other(cause(fault)))?;
            io::Result::Ok(chunk.map(|chunk| (chunk, response)))
        });
        let lines = LinesCodec::new_with_max_length(LINE_BYTES);
        RemoteAnswer(FramedRead::new(StreamReader::new(chunks), lines).boxed())
    }

    /// The next line; `None` at the end of the body. Cancelling the future loses no bytes.
    pub(super) async fn next_line(&mut self) -> Result<Option<String>, ControlError> {
        self.0.next().await.transpose().map_err(|fault| match fault {
            LinesCodecError::Io(fault) => ControlError::Broken(fault),
            too_long => ControlError::Unexpected(too_long.to_string()),
        })
    }
}

/// The address of the web UI, ending in `/`; `None` unless `text` is a plain HTTP or HTTPS URL.
fn page_address(text: &str) -> Option<Url> {
    let mut url = Url::parse(text).ok()?;
    let has_login = !url.username().is_empty() || url.password().is_some();
    let is_http = matches!(url.scheme(), "http" | "https");
    if !is_http || has_login || url.query().is_some() || url.fragment().is_some() {
        return None;
    }

    let path = url.path().trim_end_matches('/');
    let path = format!("{}/", path.strip_suffix("/api/v1").unwrap_or(path));
    url.set_path(&path);
    Some(url)
}

fn is_loopback(url: &Url) -> bool {
    match url.host() {
        Some(Host::Ipv4(address)) => address.is_loopback(),
        Some(Host::Ipv6(address)) => address.to_canonical().is_loopback(),
        Some(Host::Domain(name)) => name == "localhost",
        None => false,
    }
}

/// The error for a request that got no answer, with the remedy that fits its cause.
fn unreached(url: &Url, fault: reqwest::Error) -> ControlError {
    if is_certificate_error(&fault) {
        return refused(
            format!("the certificate of {url} is not accepted: {}", cause(fault)),
            "add the CA that signed it to this machine's trusted CAs, or name its file in \
             SSL_CERT_FILE",
        );
    }
    refused(
        format!("spot at {url} cannot be reached: {}", cause(fault)),
        "check SPOT_URL, and that the service runs and has `page:` in its spot.yaml",
    )
}

fn is_certificate_error(fault: &reqwest::Error) -> bool {
    matches!(
        connection_error::find::<rustls::Error>(fault),
        Some(rustls::Error::InvalidCertificate(_) | rustls::Error::NoCertificatesPresented)
    )
}

fn refused(sentence: impl Into<String>, remedy: &str) -> ControlError {
    ControlError::Refused(ServiceTrouble { sentence: sentence.into(), remedy: remedy.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_plain_http_beyond_this_machine_is_warned_of() {
        for (url, warned) in [
            ("http://127.0.0.1:8010", false),
            ("http://[::1]:8010/", false),
            ("http://localhost:8010/api/v1", false),
            ("https://spot.example.org", false),
            ("http://192.0.2.11:8010", true),
            ("http://localhost.example.org", true),
            ("http://127.0.0.1.example.org", true),
        ] {
            let service = RemoteService::new(url, &Secret::new("0123456789abcdef")).unwrap();
            assert_eq!(service.exposure().is_some(), warned, "{url}");
            assert!(!format!("{service:?}").contains("0123456789abcdef"));
        }
    }

    #[test]
    fn no_part_of_the_address_is_dropped() {
        let read = |text| page_address(text).map(String::from);
        assert_eq!(read("https://a.lan/spot/api/v1/").as_deref(), Some("https://a.lan/spot/"));
        for odd in ["pve1:8010", "ftp://a.lan", "http://anna:pw@a.lan", "http://a.lan/?token=x"] {
            assert_eq!(read(odd), None, "{odd}");
        }
    }
}
