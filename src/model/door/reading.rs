//! Reads the keys of a door that `spot.yaml` and stories have in common.

use std::net::Ipv4Addr;

use spot_yaml::reader::{Located, Reader};
use spot_yaml::yaml::Value;

use super::ignore::{AddressRange, Ignored};
use super::own_address::{Gateway, OwnAddress, PortRange};

/// Each entry of `ports` lengthens the filter that the kernel runs for a packet.
const PORT_RANGES_AT_MOST: usize = 64;
/// The keys that have a meaning only beside `ports`.
const BESIDE_PORTS: [&str; 3] = ["address", "mac", "gateway"];
const PORTS_HELP: &str = "write ports such as `[8096, 27015/udp, 2456-2458/udp]`";
const IGNORE_HELP: &str = "write an IP address, a range such as 192.168.1.0/28, a path such as \
                           /health, or `{ agent: Uptime-Kuma }`";

/// A single value, parsed by `read`.
pub fn parsed<T>(
    reader: &mut Reader<'_>,
    at: &Located<'_>,
    help: &str,
    read: impl FnOnce(&str) -> Option<T>,
) -> Option<T> {
    let text = reader.word(at, help)?.trim();
    let found = read(text);
    if found.is_none() {
        reader.refuse(&at.place(), format!("`{text}` is not valid here"), help);
    }
    found
}

/// The key `ignore`. Only a door that takes HTTP requests knows paths and user agents.
pub fn ignored(reader: &mut Reader<'_>, at: &Located<'_>, takes_http: bool) -> Option<Ignored> {
    let items = match at.node.value {
        Value::Map(_) => vec![at.clone()],
        _ => reader.list_or_one(at, IGNORE_HELP)?,
    };

    let mut ignored = Ignored::default();
    let errors = reader.errors();
    for item in &items {
        add_ignored(reader, item, &mut ignored);
    }

    if !takes_http && (!ignored.paths.is_empty() || !ignored.agents.is_empty()) {
        let message = "this door takes no HTTP requests, so it sees no path and no user agent";
        reader.error(&at.key_place(), message, "write the addresses of the clients");
    }
    (reader.errors() == errors).then_some(ignored)
}

fn add_ignored(reader: &mut Reader<'_>, at: &Located<'_>, ignored: &mut Ignored) -> Option<()> {
    if let Value::Map(_) = at.node.value {
        let help = "write a part of the user agent, such as `{ agent: Uptime-Kuma }`";
        let agent = reader.fields(at, &["agent"])?.need(reader, "agent", help)?;
        ignored.agents.push(reader.word(&agent, help)?.trim().to_lowercase());
    } else if reader.word(at, IGNORE_HELP)?.starts_with('/') {
        let help = "write a path without a query; only its last character may be `*`";
        ignored.paths.push(parsed(reader, at, help, path)?);
    } else {
        ignored.clients.push(parsed(reader, at, IGNORE_HELP, AddressRange::parse)?);
    }
    Some(())
}

fn path(text: &str) -> Option<String> {
    let fixed = text.strip_suffix('*').unwrap_or(text);
    (!fixed.contains(['*', '?', ' '])).then(|| text.to_owned())
}

/// The keys `ports`, `address`, `mac` and `gateway`; `Some(None)` for a door without them.
pub fn own_address<'n>(
    reader: &mut Reader<'_>,
    get: impl Fn(&str) -> Option<Located<'n>>,
) -> Option<Option<OwnAddress>> {
    let Some(ports_at) = get("ports") else {
        let Some((key, at)) = BESIDE_PORTS.iter().find_map(|key| Some((key, get(key)?))) else {
            return Some(None);
        };
        reader.error(&at.key_place(), format!("a door with `{key}` needs `ports`"), PORTS_HELP);
        return None;
    };

    let errors = reader.errors();
    let ports = ports(reader, &ports_at).unwrap_or_default();
    let address = get("address").and_then(|at| {
        parsed(reader, &at, "write the IPv4 address alone, such as 192.168.1.60", device_address)
    });
    let mac = get("mac").and_then(|at| {
        parsed(reader, &at, "write a MAC address such as bc:24:11:00:00:65", |text| {
            text.parse().ok()
        })
    });
    let gateway = get("gateway")
        .and_then(|at| {
            parsed(
                reader,
                &at,
                "write `ignore`, `wakes` or the IPv4 address of the router",
                gateway,
            )
        })
        .unwrap_or_default();

    let settings = OwnAddress { address, mac, ports, gateway, api_addresses: Vec::new() };
    (reader.errors() == errors).then_some(Some(settings))
}

fn ports(reader: &mut Reader<'_>, at: &Located<'_>) -> Option<Vec<PortRange>> {
    let items = reader.list_or_one(at, PORTS_HELP)?;
    if !(1..=PORT_RANGES_AT_MOST).contains(&items.len()) {
        let message = format!("`ports` must have between 1 and {PORT_RANGES_AT_MOST} entries");
        reader.error(&at.key_place(), message, PORTS_HELP);
    }
    Some(items.iter().filter_map(|at| parsed(reader, at, PORTS_HELP, PortRange::parse)).collect())
}

/// An address that one device in a network can have.
fn device_address(text: &str) -> Option<Ipv4Addr> {
    let address: Ipv4Addr = text.parse().ok()?;
    let for_many = address.is_broadcast() || address.is_multicast();
    (!for_many && !address.is_unspecified() && !address.is_loopback()).then_some(address)
}

fn gateway(text: &str) -> Option<Gateway> {
    match text {
        "ignore" => Some(Gateway::Ignored),
        "wakes" => Some(Gateway::Wakes),
        address => device_address(address).map(Gateway::IgnoredAt),
    }
}
