//! The one builder of HTTP clients, for everything but the API of PVE.
//!
//! A client follows no redirect, because the target would get the credentials. It also works on a
//! system without any CA: plain HTTP needs none, and no certificate is accepted there.

use std::sync::atomic::{AtomicBool, Ordering};

use reqwest::header::LOCATION;
use spot_backend::connection_error::describe;
use spot_net::Resolver;
use url::Url;

/// How `spot` names itself to servers on the internet.
pub const USER_AGENT: &str = concat!("spot/", env!("CARGO_PKG_VERSION"));

/// Whether requests go through the proxy that `https_proxy` or `http_proxy` names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Proxy {
    /// For servers that may be on the internet.
    FromEnvironment,
    /// For devices and services in the home network.
    Never,
}

/// The caller adds its own time limits and headers.
pub fn client(proxy: Proxy) -> reqwest::ClientBuilder {
    // An error means that a provider is already installed.
    let _ = rustls::crypto::ring::default_provider().install_default();
    let builder = reqwest::Client::builder().redirect(reqwest::redirect::Policy::none());
    let builder = if system_has_authorities() { builder } else { builder.tls_certs_only([]) };
    match proxy {
        Proxy::FromEnvironment => builder,
        Proxy::Never => builder.no_proxy().dns_resolver(Resolver::shared().clone()),
    }
}

/// Why a request failed. The URL is left out, because it may contain a secret.
pub fn cause(error: reqwest::Error) -> String {
    describe(&error.without_url())
}

/// The status of a response for a message. For a redirect to another server it names that server,
/// so it is not for hooks, checks and notifications, whose host name may itself be the secret.
pub fn status_of(response: &reqwest::Response) -> String {
    let status = response.status();
    if !status.is_redirection() {
        return status.to_string();
    }

    let location = response.headers().get(LOCATION).and_then(|value| value.to_str().ok());
    match location.and_then(|location| other_server(response.url().as_str(), location)) {
        Some(server) => format!("{status}, which leads to {server}"),
        None => status.to_string(),
    }
}

/// The scheme, host and port to which a redirect from `url` leads, unless they stay the same. The
/// rest of the `location` is left out, because it may repeat a secret of the URL.
pub fn other_server(url: &str, location: &str) -> Option<String> {
    let from = Url::parse(url).ok()?;
    let target = from.join(location).ok()?.origin();
    (target.is_tuple() && target != from.origin()).then(|| target.ascii_serialization())
}

/// Only a yes is remembered, so that CAs count as soon as they are installed.
fn system_has_authorities() -> bool {
    static FOUND: AtomicBool = AtomicBool::new(false);
    let found = FOUND.load(Ordering::Relaxed) || reqwest::Client::builder().build().is_ok();
    FOUND.store(found, Ordering::Relaxed);
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_server_of_a_redirect_is_named() {
        for (location, expected) in [
            ("https://192.0.2.4/rpc?key=hunter2", Some("https://192.0.2.4")),
            ("http://me:hunter2@plug.example:8080/hunter2", Some("http://plug.example:8080")),
            ("http://192.0.2.4:80/login", None),
            ("/login?next=hunter2", None),
            ("data:,hunter2", None),
        ] {
            let server = other_server("http://192.0.2.4/rpc?key=hunter2", location);
            assert_eq!(server.as_deref(), expected, "{location}");
        }
    }
}
