//! The settings of the web page and of its doors.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

use spot_model::door::{Door, DoorCheck, DoorForward};
use spot_pve::Secret;
use spot_remote::web::ApiToken;

/// The web page and all other HTTP endpoints.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageConfig {
    pub listen: SocketAddr,
    /// Without a password nobody can log in.
    pub password: Option<Secret>,
    /// The names that browsers may use for it, in addition to addresses and names without a dot.
    pub names: Vec<String>,
    /// Whether even reading requires a login.
    pub private: bool,
    /// Reverse proxies whose headers about the client are trusted.
    pub proxies: Vec<IpAddr>,
    /// Where browsers reach it, without a `/` at the end; for links on other sites.
    pub url: Option<String>,
    /// Whether the owner wrote `url`; otherwise it follows from `listen`.
    pub url_is_written: bool,
    /// The tokens of the HTTP API, by the names that hold their leases.
    pub tokens: BTreeMap<String, ApiToken>,
}

impl PageConfig {
    /// The address for links that leave the home network, such as those in notifications.
    pub fn written_url(&self) -> Option<String> {
        if self.url_is_written { self.url.clone() } else { None }
    }
}

/// A door, and its access rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DoorConfig {
    pub door: Door,
    /// The token for requests through the web page. It is empty for a door that only listens at a
    /// port or address of its own.
    pub token: Secret,
    pub forward: Option<DoorForward>,
    pub answers: Option<DoorCheck>,
}

impl DoorConfig {
    /// The token of the door's URL on the web page; `None` if the door has no such URL.
    pub fn route_token(&self) -> Option<&str> {
        Some(self.token.reveal()).filter(|token| !token.is_empty())
    }
}
