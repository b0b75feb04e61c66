//! The host and the port in an address or a URL, as the `url` crate reads them.

use std::fmt;
use std::net::IpAddr;

use url::{Host, Url};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    /// A name in small letters, or an IP address without brackets, as resolvers want it.
    pub host: String,
    pub port: Option<u16>,
}

impl Address {
    /// Reads `HOST` or `HOST:PORT`, and nothing more. An IPv6 address stands in brackets.
    pub fn parse(text: &str) -> Option<Address> {
        if text.contains(['/', '?', '#', '@']) || text.ends_with(':') {
            return None;
        }
        // This scheme has no usual port, so every port that is written is kept.
        Address::of_url(&format!("tcp://{text}"))
    }

    /// The server that a URL names; without a port, at the usual one of its scheme.
    pub fn of_url(text: &str) -> Option<Address> {
        let url = Url::parse(text).ok()?;
        let host = match url.host()? {
            Host::Domain(name) => name.to_ascii_lowercase(),
            Host::Ipv4(address) => address.to_string(),
            Host::Ipv6(address) => address.to_string(),
        };
        Some(Address { host, port: url.port_or_known_default() })
    }

    /// Whether it is an IP address of this machine itself. Names are not looked up.
    pub fn is_loopback(&self) -> bool {
        self.host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.host.parse() {
            Ok(IpAddr::V6(address)) => write!(f, "[{address}]")?,
            Ok(IpAddr::V4(_)) | Err(_) => f.write_str(&self.host)?,
        }
        self.port.map_or(Ok(()), |port| write!(f, ":{port}"))
    }
}

/// The name or IP address in a URL or in `HOST:PORT`; empty if it is neither.
pub fn host_of(place: &str) -> String {
    Address::parse(place)
        .or_else(|| Address::of_url(place))
        .map(|address| address.host)
        .unwrap_or_default()
}

/// Whether `text` looks like an address with a login, such as `https://token@host` or
/// `user:password@host`. A URL parser cannot tell, because people do not encode their passwords.
pub fn may_have_login(text: &str) -> bool {
    text.rsplit_once('@').is_some_and(|(login, _)| login.contains(':'))
}

/// Whether `text` is an address, which may contain a secret, where a path is expected.
pub fn is_address_not_path(text: &str) -> bool {
    let begins_with_login = text.split('/').next().is_some_and(|first| first.contains(':'));
    text.contains("://") || (begins_with_login && may_have_login(text)) || begins_with_token(text)
}

/// Whether `text` looks like `TOKEN@HOST/OWNER/REPOSITORY` or `TOKEN@HOST/REPOSITORY.git`.
fn begins_with_token(text: &str) -> bool {
    let Some((authority, path)) = text.split_once(['/', ':']) else { return false };
    let Some((token, host)) = authority.rsplit_once('@') else { return false };

    let path = path.trim_end_matches('/');
    !token.is_empty() && (path.ends_with(".git") || (host.contains('.') && path.contains('/')))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_and_port_are_told_apart() {
        for (text, host, port) in [
            ("NAS.lan", "nas.lan", None),
            ("nas.lan:80", "nas.lan", Some(80)),
            ("192.168.1.5:3493", "192.168.1.5", Some(3493)),
            ("[::1]", "::1", None),
            ("[fd00::7]:623", "fd00::7", Some(623)),
        ] {
            let address = Address::parse(text).unwrap();
            assert_eq!((address.host.as_str(), address.port), (host, port));
            assert_eq!(address.to_string(), text.to_lowercase());
            assert_eq!(host_of(&format!("http://me:pw@{text}/a?b=c:1")), host);
        }

        for text in ["", ":22", "nas:", "nas:x", "nas:70000", "::1", "a b", "me@nas", "nas/x"] {
            assert_eq!(Address::parse(text), None, "{text}");
        }
    }
}
