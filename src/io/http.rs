//! The one builder of HTTP clients, for everything but the API of PVE.
//!
//! A client follows no redirect, because the target would get the credentials. It also works on a
//! system without any CA: plain HTTP needs none, and no certificate is accepted there.

use std::sync::atomic::{AtomicBool, Ordering};

use spot_backend::connection_error::describe;
use spot_net::Resolver;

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

/// Only a yes is remembered, so that CAs count as soon as they are installed.
fn system_has_authorities() -> bool {
    static FOUND: AtomicBool = AtomicBool::new(false);
    let found = FOUND.load(Ordering::Relaxed) || reqwest::Client::builder().build().is_ok();
    FOUND.store(found, Ordering::Relaxed);
    found
}
