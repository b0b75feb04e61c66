//! Accepts addresses in common notations: copied from a browser, without a port, IPv6 without
//! brackets.

use std::net::{Ipv6Addr, SocketAddr};

use spot_io::address::Address;

/// PVE's default port.
pub const PVE_PORT: u16 = 8006;

/// The URL of PVE's API, `https://ADDRESS:PORT`, from any notation of its address.
pub fn api(text: &str) -> Result<String, String> {
    let text = text.trim();
    // In `https://root:password@…` only the address is quoted.
    let shown = text.rsplit_once('@').map_or(text, |(_, address)| address);
    let refuse = |why: &str| Err(format!("{why}, not `{shown}`"));
    if shown != text {
        return refuse("the address must be https://ADDRESS:8006 without a user or a password");
    }

    let (scheme, rest) = text.split_once("://").unwrap_or(("https", text));
    if !scheme.eq_ignore_ascii_case("https") {
        return refuse("the address must be https://ADDRESS:8006, because PVE uses only https");
    }

    let end = rest.find(['/', '?', '#']).unwrap_or(rest.len());
    let (authority, suffix) = rest.split_at(end);
    // PVE's web interface adds `#…` to its URL, and its consoles add `?…`.
    let path = suffix.split(['?', '#']).next().unwrap_or_default().trim_end_matches('/');
    if !["", "/api2", "/api2/json"].contains(&path) {
        return refuse("the address must be https://ADDRESS:8006 without a path");
    }

    let authority = bracketed(authority)?;
    match Address::parse(&authority) {
        Some(Address { host, port }) => {
            Ok(format!("https://{}", Address { host, port: port.or(Some(PVE_PORT)) }))
        }
        None => {
            refuse("the address must be https://ADDRESS:8006, such as https://192.168.1.11:8006")
        }
    }
}

/// Adds the brackets that an IPv6 address needs before a port.
fn bracketed(authority: &str) -> Result<String, String> {
    match (authority.parse::<Ipv6Addr>(), split_bare_ipv6(authority)) {
        (Ok(_), Some((address, PVE_PORT))) => {
            Err(format!("`{authority}` may end in a port: write https://[{address}]:{PVE_PORT}"))
        }
        (Ok(address), _) => Ok(format!("[{address}]")),
        (Err(_), Some((address, port))) => Ok(format!("[{address}]:{port}")),
        (Err(_), None) => Ok(authority.to_owned()),
    }
}

/// An IPv6 address and a port without the brackets between them, which no URL may have.
fn split_bare_ipv6(authority: &str) -> Option<(Ipv6Addr, u16)> {
    let (address, port) = authority.rsplit_once(':')?;
    Some((address.parse().ok()?, port.parse().ok()?))
}

/// Parses the `NAME:PORT` of a server; `usual` is its port if none is written.
pub fn server(text: &str, usual: Option<u16>) -> Option<(String, u16)> {
    match Address::parse(text) {
        Some(Address { host, port }) => Some((host, port.or(usual)?)),
        None => split_bare_ipv6(text).map(|(address, port)| (address.to_string(), port)),
    }
}

/// The URL with its scheme in lower case, because `HTTPS://` means the same.
pub fn small_scheme(url: &str) -> String {
    match url.split_once("://") {
        Some((scheme, rest)) if scheme.eq_ignore_ascii_case("https") => format!("https://{rest}"),
        Some((scheme, rest)) if scheme.eq_ignore_ascii_case("http") => format!("http://{rest}"),
        Some(_) | None => url.to_owned(),
    }
}

/// A bare IPv6 address in brackets; any other text as it is.
pub fn with_brackets(text: &str) -> String {
    text.parse::<Ipv6Addr>().map_or_else(|_| text.to_owned(), |address| format!("[{address}]"))
}

/// Parses `ADDRESS:PORT`; `localhost` is accepted as an address.
pub fn socket(text: &str) -> Option<SocketAddr> {
    let text = text.trim();
    let on_loopback = text.strip_prefix("localhost:").map(|port| format!("127.0.0.1:{port}"));
    on_loopback.as_deref().unwrap_or(text).parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_incomplete_address_is_completed() {
        for (text, meant) in [
            ("192.168.1.11", "https://192.168.1.11:8006"),
            ("https://host1.lan/", "https://host1.lan:8006"),
            ("HTTPS://host1.lan", "https://host1.lan:8006"),
            ("https://[fd00::1]:8007", "https://[fd00::1]:8007"),
            ("https://10.0.0.2:8006/#v1:0:18:4:::::::", "https://10.0.0.2:8006"),
            ("https://10.0.0.2:8006/?console=shell&node=a#x", "https://10.0.0.2:8006"),
            ("https://10.0.0.2:8006/api2/json", "https://10.0.0.2:8006"),
            ("fd00::1", "https://[fd00::1]:8006"),
            ("https://fd00::1/", "https://[fd00::1]:8006"),
            ("2001:db8:0:0:0:0:0:2:8007", "https://[2001:db8::2]:8007"),
        ] {
            assert_eq!(api(text).as_deref(), Ok(meant), "{text}");
        }

        for (text, why) in [
            ("", "must be https://"),
            ("http://192.168.1.11", "only https"),
            ("https://a/b", "without a path"),
            ("https://root:secret@host1", "not `host1`"),
            ("https://:8006", "must be https://"),
            ("fd00::1:8006", "write https://[fd00::1]:8006"),
            ("a b", "must be https://"),
        ] {
            let said = api(text).unwrap_err();
            assert!(said.contains(why) && !said.contains("secret"), "{text}: {said}");
        }
    }
}
