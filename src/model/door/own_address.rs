//! A door at the address of its guest or machine: its settings, and what the service and the
//! listener at the network tell each other.

use std::collections::BTreeSet;
use std::fmt;
use std::net::{IpAddr, Ipv4Addr};

use serde::{Deserialize, Serialize};

use super::ignore::Ignored;
use crate::Mac;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Protocol {
    Tcp,
    Udp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Port {
    pub protocol: Protocol,
    pub number: u16,
}

impl fmt::Display for Port {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Port { protocol, number } = *self;
        PortRange { protocol, first: number, last: number }.fmt(f)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PortRange {
    pub protocol: Protocol,
    pub first: u16,
    pub last: u16,
}

impl PortRange {
    /// Reads `8096`, `8096/tcp`, `27015/udp` or `27015-27020/udp`.
    pub fn parse(text: &str) -> Option<PortRange> {
        let (numbers, protocol) = text.split_once('/').unwrap_or((text, "tcp"));
        let protocol = match protocol.to_lowercase().as_str() {
            "tcp" => Protocol::Tcp,
            "udp" => Protocol::Udp,
            _ => return None,
        };
        let (first, last) = numbers.split_once('-').unwrap_or((numbers, numbers));
        let first = first.parse().ok()?;
        let last = last.parse().ok()?;
        (0 < first && first <= last).then_some(PortRange { protocol, first, last })
    }

    pub fn first_port(&self) -> Port {
        Port { protocol: self.protocol, number: self.first }
    }

    pub fn contains(&self, port: Port) -> bool {
        self.protocol == port.protocol && (self.first..=self.last).contains(&port.number)
    }
}

impl fmt::Display for PortRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.first)?;
        if self.last != self.first {
            write!(f, "-{}", self.last)?;
        }
        f.write_str(if self.protocol == Protocol::Udp { "/udp" } else { "" })
    }
}

/// What becomes of requests from the router's own address. Its ARP requests are always answered,
/// because it sends them for the clients behind it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Gateway {
    /// Requests from the routers of the machine that `spot` runs on wake nothing.
    #[default]
    Ignored,
    /// Like `Ignored`, and also for this router of the guest's network.
    IgnoredAt(Ipv4Addr),
    Wakes,
}

/// The settings of a door at the address of its guest or machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OwnAddress {
    /// `None`: as PVE's configuration of the guest, or the machine's entry in `spot.yaml`, says.
    pub address: Option<Ipv4Addr>,
    /// `None`: as PVE's configuration of the guest, or the machine's policy, says.
    pub mac: Option<Mac>,
    pub ports: Vec<PortRange>,
    pub gateway: Gateway,
    /// The addresses at which `spot.yaml` reaches the hosts. They wake nothing.
    pub api_addresses: Vec<IpAddr>,
}

/// The sender of a request at a door.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Caller {
    pub client: IpAddr,
    /// The port at the guest's own address; `None` for a request that was sent to `spot` itself.
    pub port: Option<Port>,
}

/// The guest or machine behind a door, as the network knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sleeper {
    pub address: Ipv4Addr,
    /// The network card that has the address.
    pub mac: Mac,
    /// All its cards. Linux answers for an address on any of them.
    pub cards: BTreeSet<Mac>,
}

/// What the listener may do at the address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Duty {
    /// The listener answers nothing, because the door may start nothing.
    Silent,
    /// The guest is off.
    Proxy,
    /// The guest is off, and is being started.
    ProxyWhileStarting,
    /// The guest runs or may run, but its network may not be up yet. A listener that already
    /// answers for the guest continues; no other begins to.
    Finish,
}

/// What the service tells the listener of one door after each turn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ArpProxyOrder {
    pub duty: Duty,
    pub sleeper: Sleeper,
    pub ports: Vec<PortRange>,
    pub gateway: Gateway,
    /// The door's ignored clients, and the hosts of the cluster.
    pub ignored: Ignored,
    /// Clients whose requests wake nothing at present, so that they need no turn.
    pub reconnecting: BTreeSet<IpAddr>,
}

/// What the listener of one door has found.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum ArpProxyReport {
    #[default]
    Silent,
    Proxying,
    /// The guest or machine itself answers, although it counts as off.
    SleeperAnswers,
    /// Another device has the address.
    Taken(Mac),
    /// This machine has no Ethernet interface in the subnet.
    NoInterface,
    /// The service lacks `CAP_NET_RAW`.
    NotPermitted,
    Failed(String),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ports_are_shown_as_they_are_written() {
        for text in ["8096", "27015/udp", "27015-27020/udp", "1-65535"] {
            assert_eq!(PortRange::parse(text).unwrap().to_string(), text);
        }
        assert_eq!(PortRange::parse("22/TCP"), PortRange::parse("22"));
        for text in ["", "0", "65536", "ssh", "9-7", "22/sctp", "udp/53", "22/"] {
            assert_eq!(PortRange::parse(text), None, "{text}");
        }
    }
}
