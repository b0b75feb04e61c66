//! The key `page`: the address of the web page, and who may use it.

use std::net::{IpAddr, SocketAddr};

use spot_pve::Secret;

use super::{ConfigReader, Located};
use crate::config::{PageConfig, keys};

/// Shorter passwords can be guessed even at a limited rate.
const PASSWORD_CHARACTERS: usize = 8;

impl ConfigReader<'_> {
    pub(super) fn page(&mut self, at: &Located<'_>) -> Option<PageConfig> {
        let entries = self.entries(at, &keys::PAGE)?;
        let listen: Option<SocketAddr> = match entries.get("listen") {
            Some(at) => self.socket_address(at),
            None => {
                self.fault(at, "`page` has no `listen`: write ADDRESS:PORT such as 127.0.0.1:8010")
            }
        };
        let password = entries.get("password").map(|at| self.page_password(at));
        let names = entries.get("names").map_or(Some(Vec::new()), |at| self.names(at));
        let private = entries.get("private").map_or(Some(true), |at| self.read.yes_or_no(at));
        let proxies = entries.get("proxies").map_or(Some(Vec::new()), |at| self.proxies(at));
        let url = entries.get("url").map(|at| {
            let help = "write where browsers reach the web UI, such as https://spot.example.org";
            let bare = |uri: &http::Uri| uri.path() == "/" && uri.query().is_none();
            let read = |text: &str| web_address(text).filter(bare).map(|_| text.to_owned());
            self.value(at, help, read).map(|url| url.trim_end_matches('/').to_owned())
        });
        let tokens = entries.get("tokens").map(|at| self.api_tokens(at)).unwrap_or_default();

        // An inner `None` is a fault that was already reported.
        let password = match password {
            Some(password) => Some(password?),
            None => None,
        };
        let mut names = names?;
        let private = private?;
        let proxies = proxies?;
        let listen = listen?;
        let url = match url {
            Some(url) => Some(url?),
            None if listen.ip().is_unspecified() || listen.ip().is_loopback() => None,
            None => Some(format!("http://{listen}")),
        };

        let url_is_written = entries.contains_key("url");
        // The host name in `url` is allowed without being repeated in `names`.
        if url_is_written && let Some(uri) = url.as_deref().and_then(web_address) {
            names.extend(uri.host().map(str::to_ascii_lowercase));
        }

        Some(PageConfig { listen, password, names, private, proxies, url, url_is_written, tokens })
    }

    fn page_password(&mut self, at: &Located<'_>) -> Option<Secret> {
        let (secret, place) = self.secret_at(at)?;
        if secret.reveal().chars().count() < PASSWORD_CHARACTERS {
            return self.fault(
                &place,
                format!(
                    "the web UI's password is too short: anyone who guesses it can power hosts off; \
                     give it {PASSWORD_CHARACTERS} characters or more"
                ),
            );
        }
        Some(secret)
    }

    fn proxies(&mut self, at: &Located<'_>) -> Option<Vec<IpAddr>> {
        const HELP: &str = "write an address such as 127.0.0.1";
        let items = self.read.list_or_one(at, HELP)?;
        items.iter().map(|item| self.value(item, HELP, |text| text.parse().ok())).collect()
    }

    fn names(&mut self, at: &Located<'_>) -> Option<Vec<String>> {
        const HELP: &str =
            "write only a name, such as spot.example.org, without scheme, port or path";
        let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'.';
        let name = |text: &str| text.bytes().all(is_allowed).then(|| text.to_ascii_lowercase());
        let items = self.read.list_or_one(at, HELP)?;
        items.iter().map(|item| self.value(item, HELP, name)).collect()
    }
}

/// An `http` or `https` URL with a host, and without a password.
pub(super) fn web_address(text: &str) -> Option<http::Uri> {
    let uri: http::Uri = text.parse().ok()?;
    let plain =
        uri.authority().is_some_and(|at| !at.host().is_empty() && !at.as_str().contains('@'));
    (plain && matches!(uri.scheme_str(), Some("http" | "https"))).then_some(uri)
}
