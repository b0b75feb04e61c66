//! One round of wake-up packets, which is either sent or only checked.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use nix::sys::socket::{setsockopt, sockopt};
use spot_backend::SentPackets;
use spot_model::{Mac, WolTarget};

use super::raw::{EthernetLink, FrameSocket};
use super::{Interfaces, SourceAddress, destinations};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Purpose {
    Send,
    /// Finds out whether at least one packet could leave.
    Check,
}

/// What the rounds of several hosts share. Each part is prepared only if it is needed: the check
/// runs in every poll, and the kernel takes milliseconds to close a socket for frames.
#[derive(Default)]
pub(super) struct Network {
    interfaces: OnceCell<Result<Interfaces, String>>,
    frames: OnceCell<io::Result<Option<FrameSocket>>>,
}

pub(super) struct Round {
    purpose: Purpose,
    /// The number of packets by interface.
    packets: BTreeMap<String, u32>,
    errors: BTreeSet<String>,
}

impl Round {
    pub fn new(purpose: Purpose) -> Round {
        Round { purpose, packets: BTreeMap::new(), errors: BTreeSet::new() }
    }

    pub fn by_every_interface(&mut self, target: &WolTarget, packet: &[u8], network: &Network) {
        let interfaces = match network.interfaces.get_or_init(Interfaces::list) {
            Ok(interfaces) => interfaces,
            Err(why) => return self.fail(why.clone()),
        };

        let sources: Vec<_> = interfaces
            .sources
            .iter()
            .filter(|source| target.interface.as_ref().is_none_or(|name| *name == source.interface))
            .collect();
        for source in &sources {
            self.by_udp(target, packet, source);
            if self.purpose == Purpose::Check && !self.packets.is_empty() {
                return;
            }
        }

        let links = interfaces.links(target);
        if sources.is_empty() && links.is_empty() {
            return self.fail(why_no_interface(target, interfaces));
        }
        for (name, link) in links {
            match network.frames.get_or_init(FrameSocket::open) {
                Ok(Some(socket)) => self.by_frames(target.mac, packet, socket, name, link),
                Ok(None) if sources.is_empty() => self.fail(format!(
                    "the interface {name} has no IPv4 address, and spot lacks CAP_NET_RAW to send \
                     without one"
                )),
                Ok(None) => {}
                Err(why) => self.fail(format!("cannot open a socket for raw frames: {why}")),
            }
        }
    }

    pub fn by_wake_only(&mut self, target: &WolTarget, packet: &[u8], addresses: &[SocketAddr]) {
        for destination in addresses {
            let any: IpAddr = match destination {
                SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
                SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
            };
            let outcome = match self.purpose {
                Purpose::Send => {
                    udp_socket(any).and_then(|socket| socket.send_to(packet, destination)).map(drop)
                }
                Purpose::Check => Ok(()),
            };
            self.record(target.mac, &format!("wake_only {destination}"), destination, outcome);
        }
    }

    pub fn fail(&mut self, why: String) {
        self.errors.insert(why);
    }

    /// One packet counts as success; without any, the error gives the reason.
    pub fn result(self) -> Result<SentPackets, String> {
        if self.packets.is_empty() {
            return Err(self.errors.into_iter().collect::<Vec<_>>().join("; "));
        }
        Ok(SentPackets {
            count: self.packets.values().sum(),
            interfaces: self.packets.into_keys().collect(),
        })
    }

    fn by_udp(&mut self, target: &WolTarget, packet: &[u8], source: &SourceAddress) {
        let interface = &source.interface;
        let socket = match udp_socket(source.address.into()) {
            Ok(socket) => socket,
            Err(why) => return self.fail(format!("{interface}: {why}")),
        };
        // Before Linux 5.7 this needs a capability; without it, the bound address decides.
        let _ = setsockopt(&socket, sockopt::BindToDevice, &interface.into());

        for destination in destinations(target, source) {
            let outcome = match self.purpose {
                Purpose::Send => socket.send_to(packet, destination).map(drop),
                // For UDP this only looks up the route, as a send would.
                Purpose::Check => socket.connect(destination),
            };
            self.record(target.mac, interface, destination, outcome);
        }
    }

    fn by_frames(
        &mut self,
        mac: Mac,
        packet: &[u8],
        socket: &FrameSocket,
        interface: &str,
        link: &EthernetLink,
    ) {
        match self.purpose {
            Purpose::Send => {
                for (destination, outcome) in socket.send(link, mac, packet) {
                    self.record(mac, interface, destination, outcome.map(drop));
                }
            }
            Purpose::Check => self.record(mac, interface, mac, Ok(())),
        }
    }

    /// Counts and logs one packet. Its content is not logged, because it may include the SecureOn
    /// password.
    fn record(&mut self, mac: Mac, by: &str, destination: impl Display, outcome: io::Result<()>) {
        if self.purpose == Purpose::Send {
            let result = outcome.as_ref().map_or_else(ToString::to_string, |()| "sent".to_owned());
            tracing::debug!("wake-up packet for {mac} via {by} to {destination}: {result}");
        }

        match outcome {
            Ok(()) => *self.packets.entry(by.to_owned()).or_default() += 1,
            Err(why) => self.fail(format!("{by}: {why}")),
        }
    }
}

fn why_no_interface(target: &WolTarget, interfaces: &Interfaces) -> String {
    match &target.interface {
        Some(name) if interfaces.unplugged.contains(name) => {
            format!("the interface {name} has no link")
        }
        Some(name) => format!("the interface {name} is not there, or not up"),
        None if !interfaces.unplugged_with_address.is_empty() => {
            let names: Vec<_> = interfaces.unplugged_with_address.iter().cloned().collect();
            format!("there is no link on {}", names.join(" or "))
        }
        None => "no network interface is up and has an IPv4 address; without one, name the \
                 interface in `wake.interface`"
            .to_owned(),
    }
}

/// A socket that never blocks. Its empty buffer has room for the few packets of a round.
fn udp_socket(address: IpAddr) -> io::Result<UdpSocket> {
    let socket = UdpSocket::bind((address, 0))?;
    socket.set_broadcast(true)?;
    socket.set_nonblocking(true)?;
    Ok(socket)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_check_names_what_is_wrong_with_the_interface() {
        let loopback =
            SourceAddress { interface: "lo".into(), address: Ipv4Addr::LOCALHOST, broadcast: None };
        let interfaces = Interfaces {
            sources: vec![loopback],
            unplugged: ["eno2".to_owned()].into(),
            ..Interfaces::default()
        };
        let network = Network { interfaces: Ok(interfaces).into(), frames: Ok(None).into() };

        for (interface, expected) in [
            (None, None),
            (Some("lo"), None),
            (Some("eno2"), Some("the interface eno2 has no link")),
            (Some("eno3"), Some("the interface eno3 is not there, or not up")),
        ] {
            let target = WolTarget {
                mac: "a8:a1:59:00:00:02".parse().unwrap(),
                broadcast: Some(Ipv4Addr::new(127, 255, 255, 255)),
                interface: interface.map(str::to_owned),
                password_credential: None,
                relay: None,
            };
            let mut round = Round::new(Purpose::Check);
            round.by_every_interface(&target, &[], &network);
            assert_eq!(round.result().err().as_deref(), expected);
        }
    }
}
