//! Sends wake-up packets.
//!
//! The kernel's routes choose the interface of a packet to 255.255.255.255, and the wrong choice
//! causes no error. Each round of packets therefore leaves by *every* local interface. There is one
//! socket per address, bound to it (and to its interface if permitted). It sends to the subnet's
//! broadcast address and to 255.255.255.255, at ports 9 and 7. If permitted, the same bytes are
//! also sent as a bare frame (`raw`). Measurements showed which of these a network card needs; the
//! others do no harm.
//!
//! Frames leave by the interfaces that have an IPv4 address, and by the one that a policy names. A
//! host with fifty guests has a hundred further interfaces, none of which leads to another host.
//!
//! A sent packet does not prove that the host woke; later observations show that.

pub mod listener;
mod raw;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::net::{Ipv4Addr, SocketAddr};
use std::rc::Rc;

use nix::ifaddrs::getifaddrs;
use nix::net::if_::InterfaceFlags;
use raw::{EthernetLink, FrameSocket};
use spot_backend::{SentPackets, Waker};
use spot_model::{Mac, WolTarget};
use tokio::net::UdpSocket;

/// `discard` and `echo`, the ports that the makers of network cards and PVE use.
const PORTS: [u16; 2] = [9, 7];

/// Returns the password of a credential by its name.
type Passwords = Rc<dyn Fn(&str) -> Result<String, String>>;

/// Sends on the real network.
#[derive(Clone)]
pub struct NetworkWaker {
    /// If not empty, packets go only to these addresses.
    wake_only: Vec<SocketAddr>,
    passwords: Passwords,
}

impl std::fmt::Debug for NetworkWaker {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("NetworkWaker").field("wake_only", &self.wake_only).finish_non_exhaustive()
    }
}

impl NetworkWaker {
    /// `passwords` returns the SecureOn password stored under a credential's name.
    pub fn new(
        wake_only: Vec<SocketAddr>,
        passwords: impl Fn(&str) -> Result<String, String> + 'static,
    ) -> NetworkWaker {
        NetworkWaker { wake_only, passwords: Rc::new(passwords) }
    }

    fn packet(&self, target: &WolTarget) -> Result<Vec<u8>, String> {
        let mut bytes = magic_packet(target.mac);
        if let Some(name) = &target.password_credential {
            let text = (self.passwords)(name)?;
            bytes.extend(password(&text).ok_or_else(|| {
                format!(
                    "the credential `{name}` is not a SecureOn password: six pairs of hexadecimal \
                     digits (aa:bb:cc:dd:ee:ff) or four numbers (1.2.3.4)"
                )
            })?);
        }
        Ok(bytes)
    }
}

/// Six times FF, then sixteen times the address.
pub fn magic_packet(mac: Mac) -> Vec<u8> {
    wake_on_lan::MagicPacket::new(&mac.0).magic_bytes().to_vec()
}

/// A SecureOn password: six bytes in hexadecimal or four in decimal.
fn password(text: &str) -> Option<Vec<u8>> {
    let text = text.trim();
    if let Ok(four) = text.parse::<Ipv4Addr>() {
        return Some(four.octets().to_vec());
    }
    let pairs: Vec<&str> = text.split([':', '-']).collect();
    let two_hex = |p: &&str| p.len() == 2 && p.bytes().all(|b| b.is_ascii_hexdigit());
    if pairs.len() != 6 || !pairs.iter().all(two_hex) {
        return None;
    }
    pairs.iter().map(|pair| u8::from_str_radix(pair, 16).ok()).collect()
}

/// A local address from which packets can be sent.
#[derive(Clone, Debug, PartialEq, Eq)]
struct SourceAddress {
    interface: String,
    address: Ipv4Addr,
    broadcast: Option<Ipv4Addr>,
}

/// Everything from which packets can be sent: addresses, and links by interface name.
#[derive(Default)]
struct Interfaces {
    sources: Vec<SourceAddress>,
    links: BTreeMap<String, EthernetLink>,
}

impl Interfaces {
    /// Every interface that is up, supports broadcasts and is not loopback.
    fn list() -> Result<Interfaces, String> {
        let found = getifaddrs().map_err(|why| format!("cannot list network interfaces: {why}"))?;
        let mut interfaces = Interfaces::default();
        for interface in found {
            let flags = interface.flags;
            let up = flags.contains(InterfaceFlags::IFF_UP | InterfaceFlags::IFF_BROADCAST);
            if !up || flags.contains(InterfaceFlags::IFF_LOOPBACK) {
                continue;
            }
            let name = interface.interface_name;
            let link = interface.address.as_ref().and_then(|address| address.as_link_addr());
            if let Some(link) = link.copied().and_then(EthernetLink::new) {
                interfaces.links.insert(name.clone(), link);
            }
            let ip = |address: Option<nix::sys::socket::SockaddrStorage>| {
                address.as_ref().and_then(|a| a.as_sockaddr_in()).map(|a| a.ip())
            };
            let Some(address) = ip(interface.address) else {
                continue;
            };
            let mask = ip(interface.netmask);
            // For an address without its own broadcast address, the kernel reports the address
            // itself; with a 32-bit netmask there is no subnet to broadcast to.
            let broadcast = [ip(interface.broadcast), mask.map(|mask| directed(address, mask))];
            let broadcast = broadcast.into_iter().flatten().find(|to| *to != address);
            interfaces.sources.push(SourceAddress { interface: name, address, broadcast });
        }
        Ok(interfaces)
    }

    /// The links by which the frames of `target` are sent.
    fn links(&self, target: &WolTarget) -> Vec<(&str, &EthernetLink)> {
        let with_address = |name: &str| self.sources.iter().any(|s| s.interface == name);
        let chosen = |name: &str| match &target.interface {
            Some(wanted) => wanted == name,
            None => with_address(name),
        };
        let links = self.links.iter().map(|(name, link)| (name.as_str(), link));
        links.filter(|(name, _)| chosen(name)).collect()
    }
}

/// The interfaces by which packets would be sent.
pub fn interfaces() -> Result<Vec<String>, String> {
    let interfaces = Interfaces::list()?.sources.into_iter();
    let names: BTreeSet<String> = interfaces.map(|source| source.interface).collect();
    Ok(names.into_iter().collect())
}

/// Whether an interface exists, even without an address; then only frames can use it.
pub fn takes_frames(interface: &str) -> bool {
    Interfaces::list().is_ok_and(|interfaces| interfaces.links.contains_key(interface))
}

fn directed(address: Ipv4Addr, mask: Ipv4Addr) -> Ipv4Addr {
    Ipv4Addr::from(u32::from(address) | !u32::from(mask))
}

/// The destinations of a wake-up packet from `source`.
fn destinations(target: &WolTarget, source: &SourceAddress) -> BTreeSet<SocketAddr> {
    let addresses = match target.broadcast {
        Some(given) => vec![given],
        None => source.broadcast.into_iter().chain([Ipv4Addr::BROADCAST]).collect(),
    };
    let at = |address: Ipv4Addr| PORTS.map(|port| SocketAddr::from((address, port)));
    addresses.into_iter().flat_map(at).collect()
}

impl Waker for NetworkWaker {
    fn has_wake_only(&self) -> bool {
        !self.wake_only.is_empty()
    }

    async fn send_wake_packets(&self, targets: &[WolTarget]) -> Result<SentPackets, String> {
        if targets.is_empty() {
            return Err("no hardware address is known to send packets to".into());
        }
        let mut sent = SendReport::default();
        if self.wake_only.is_empty() {
            let interfaces = Interfaces::list()?;
            let frames = match FrameSocket::open() {
                Ok(frames) => frames,
                Err(why) => {
                    sent.record("a socket for frames", Err(why));
                    None
                }
            };
            for target in targets {
                self.by_every_interface(target, &interfaces, frames.as_ref(), &mut sent).await;
            }
        } else {
            for target in targets {
                self.by_wake_only(target, &mut sent).await;
            }
        }
        sent.result()
    }
}

/// The result of a round of packets.
#[derive(Default)]
struct SendReport {
    packets: BTreeMap<String, u32>,
    faults: BTreeSet<String>,
}

impl SendReport {
    fn record(&mut self, by: &str, outcome: std::io::Result<usize>) {
        match outcome {
            Ok(_) => *self.packets.entry(by.to_owned()).or_default() += 1,
            Err(why) => {
                self.faults.insert(format!("{by}: {why}"));
            }
        }
    }

    /// Like [`SendReport::record`], for one packet that is written to the debug log. Its content is
    /// not, because it may include the SecureOn password.
    fn record_packet(
        &mut self,
        mac: Mac,
        by: &str,
        destination: impl Display,
        outcome: std::io::Result<usize>,
    ) {
        match &outcome {
            Ok(_) => tracing::debug!("wake-up packet for {mac} via {by} to {destination}: sent"),
            Err(why) => {
                tracing::debug!("wake-up packet for {mac} via {by} to {destination}: {why}")
            }
        }
        self.record(by, outcome);
    }

    /// One sent packet counts as success; without any, the error gives the reason.
    fn result(self) -> Result<SentPackets, String> {
        let faults: Vec<String> = self.faults.into_iter().collect();
        if self.packets.is_empty() {
            return Err(if faults.is_empty() {
                "no network interface is up and has an IPv4 address; without one, name the \
                 interface in `wake.interface`"
                    .into()
            } else {
                format!("no packet could be sent ({})", faults.join("; "))
            });
        }
        Ok(SentPackets {
            count: self.packets.values().sum(),
            interfaces: self.packets.into_keys().collect(),
        })
    }
}

impl NetworkWaker {
    async fn by_every_interface(
        &self,
        target: &WolTarget,
        interfaces: &Interfaces,
        frames: Option<&FrameSocket>,
        sent: &mut SendReport,
    ) {
        let packet = match self.packet(target) {
            Ok(packet) => packet,
            Err(why) => {
                sent.faults.insert(why);
                return;
            }
        };
        let wanted = |source: &&SourceAddress| {
            target.interface.as_ref().is_none_or(|wanted| *wanted == source.interface)
        };
        let mut has_tried = false;
        for source in interfaces.sources.iter().filter(wanted) {
            has_tried = true;
            let socket = match socket(source).await {
                Ok(socket) => socket,
                Err(why) => {
                    sent.record(&source.interface, Err(why));
                    continue;
                }
            };
            for destination in destinations(target, source) {
                let outcome = socket.send_to(&packet, destination).await;
                sent.record_packet(target.mac, &source.interface, destination, outcome);
            }
        }
        let links = interfaces.links(target);
        if let Some(frames) = frames {
            for (name, link) in &links {
                has_tried = true;
                for (destination, outcome) in frames.send(link, target.mac, &packet) {
                    sent.record_packet(target.mac, name, destination, outcome);
                }
            }
        }
        if !has_tried && let Some(wanted) = &target.interface {
            sent.faults.insert(if links.is_empty() {
                format!("the interface {wanted} is not there, or not up")
            } else {
                format!(
                    "the interface {wanted} has no IPv4 address, and frames without one need the \
                     right CAP_NET_RAW"
                )
            });
        }
    }

    async fn by_wake_only(&self, target: &WolTarget, sent: &mut SendReport) {
        let packet = match self.packet(target) {
            Ok(packet) => packet,
            Err(why) => {
                sent.faults.insert(why);
                return;
            }
        };
        for destination in &self.wake_only {
            let by = format!("wake_only {destination}");
            let outcome = send_plain(&packet, *destination).await;
            sent.record_packet(target.mac, &by, destination, outcome);
        }
    }
}

async fn socket(source: &SourceAddress) -> std::io::Result<UdpSocket> {
    let socket = UdpSocket::bind((source.address, 0)).await?;
    socket.set_broadcast(true)?;
    // Needs a privilege that ordinary users lack; without it, the address bound above decides.
    let _ = socket.bind_device(Some(source.interface.as_bytes()));
    Ok(socket)
}

async fn send_plain(packet: &[u8], destination: SocketAddr) -> std::io::Result<usize> {
    let any: SocketAddr = match destination {
        SocketAddr::V4(_) => (Ipv4Addr::UNSPECIFIED, 0).into(),
        SocketAddr::V6(_) => (std::net::Ipv6Addr::UNSPECIFIED, 0).into(),
    };
    let socket = UdpSocket::bind(any).await?;
    socket.set_broadcast(true)?;
    socket.send_to(packet, destination).await
}

#[cfg(test)]
mod tests {
    use super::*;

    fn target(mac: &str) -> WolTarget {
        WolTarget {
            mac: mac.parse().unwrap(),
            broadcast: None,
            interface: None,
            password_credential: None,
            relay: None,
        }
    }

    #[test]
    fn a_magic_packet_is_six_ff_and_sixteen_addresses() {
        for mac in ["a8:a1:59:00:00:03", "00:11:22:33:44:55", "fe:ff:ff:ff:ff:ff"] {
            let mac: Mac = mac.parse().unwrap();
            let mut by_hand = vec![0xFF; 6];
            for _ in 0..16 {
                by_hand.extend_from_slice(&mac.0);
            }
            assert_eq!(magic_packet(mac), by_hand);
        }
    }

    #[test]
    fn a_wol_password_has_four_or_six_bytes() {
        assert_eq!(password("aa:bb:cc:dd:ee:0f\n").unwrap(), [0xaa, 0xbb, 0xcc, 0xdd, 0xee, 0x0f]);
        assert_eq!(password("192.168.1.20").unwrap(), [192, 168, 1, 20]);
        for bad in ["", "aa:bb", "300.1.1.1", "aa:bb:cc:dd:ee:+f", "hunter2"] {
            assert_eq!(password(bad), None, "{bad}");
        }
    }

    #[test]
    fn every_interface_gets_subnet_and_global_broadcasts_at_both_ports() {
        let source = SourceAddress {
            interface: "vmbr0".into(),
            address: Ipv4Addr::new(192, 168, 1, 11),
            broadcast: Some(Ipv4Addr::new(192, 168, 1, 255)),
        };
        let mut target = target("a8:a1:59:00:00:03");
        let shown: Vec<String> =
            destinations(&target, &source).iter().map(|t| t.to_string()).collect();
        assert_eq!(
            shown,
            ["192.168.1.255:7", "192.168.1.255:9", "255.255.255.255:7", "255.255.255.255:9"]
        );
        target.broadcast = Some(Ipv4Addr::new(10, 0, 0, 255));
        let shown: Vec<String> =
            destinations(&target, &source).iter().map(|t| t.to_string()).collect();
        assert_eq!(shown, ["10.0.0.255:7", "10.0.0.255:9"]);
        assert_eq!(
            directed(Ipv4Addr::new(10, 1, 2, 3), Ipv4Addr::new(255, 255, 254, 0)),
            Ipv4Addr::new(10, 1, 3, 255)
        );
    }

    #[tokio::test]
    async fn packets_are_sent_only_to_wake_only() {
        let here = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let elsewhere = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let sockets = NetworkWaker::new(vec![here.local_addr().unwrap()], |name| {
            assert_eq!(name, "wol-host3");
            Ok("1.2.3.4".into())
        });
        let mut second = target("a8:a1:59:00:00:13");
        second.broadcast = Some(Ipv4Addr::new(127, 255, 255, 255));
        second.password_credential = Some("wol-host3".into());
        let targets = [target("a8:a1:59:00:00:03"), second];
        let sent = sockets.send_wake_packets(&targets).await.unwrap();
        assert_eq!(
            (sent.count, sent.interfaces),
            (2, vec![format!("wake_only {}", here.local_addr().unwrap())])
        );
        let mut bytes = [0; 200];
        let (first, _) = here.recv_from(&mut bytes).await.unwrap();
        assert_eq!(bytes[..first], magic_packet(targets[0].mac)[..]);
        let (second, _) = here.recv_from(&mut bytes).await.unwrap();
        assert_eq!((second, &bytes[102..106]), (106, &[1, 2, 3, 4][..]));
        assert!(elsewhere.try_recv(&mut bytes).is_err());
        assert!(here.try_recv(&mut bytes).is_err());
    }

    #[tokio::test]
    async fn packets_that_cannot_be_sent_say_why() {
        let sockets = NetworkWaker::new(vec!["127.0.0.1:9".parse().unwrap()], |name| {
            Err(format!("there is no credential `{name}`"))
        });
        assert!(sockets.send_wake_packets(&[]).await.unwrap_err().contains("no hardware address"));
        let mut target = target("a8:a1:59:00:00:03");
        target.password_credential = Some("wol".into());
        assert!(
            sockets
                .send_wake_packets(&[target.clone()])
                .await
                .unwrap_err()
                .contains("no credential `wol`")
        );
        let sockets =
            NetworkWaker::new(vec!["127.0.0.1:9".parse().unwrap()], |_| Ok("secret!".into()));
        let why = sockets.send_wake_packets(&[target]).await.unwrap_err();
        assert!(why.contains("is not a SecureOn password") && !why.contains("secret!"), "{why}");
    }
}
