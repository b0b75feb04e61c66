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
//!
//! The check before a power-off runs the same round, up to the system call that would send.

pub mod listener;
mod raw;
mod round;

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, SocketAddr};
use std::rc::Rc;

use nix::ifaddrs::getifaddrs;
use nix::net::if_::InterfaceFlags;
use raw::EthernetLink;
use round::{Network, Purpose, Round};
use spot_backend::{SentPackets, Waker};
use spot_model::{Mac, Neighbours, SendErrors, WolTarget, WolTargets};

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

    fn round(
        &self,
        purpose: Purpose,
        targets: &[WolTarget],
        network: &Network,
    ) -> Result<SentPackets, String> {
        if targets.is_empty() {
            return Err("no hardware address is known to send packets to".into());
        }

        let mut round = Round::new(purpose);
        for target in targets {
            match self.packet(target) {
                Ok(packet) if self.has_wake_only() => {
                    round.by_wake_only(target, &packet, &self.wake_only);
                }
                Ok(packet) => round.by_every_interface(target, &packet, network),
                Err(why) => round.fail(why),
            }
        }
        round.result()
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
    /// The interfaces without a carrier. The kernel drops their packets and reports no error.
    unplugged: BTreeSet<String>,
    /// Those of them that have an IPv4 address.
    unplugged_with_address: BTreeSet<String>,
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
            if !flags.intersects(InterfaceFlags::IFF_RUNNING | InterfaceFlags::IFF_LOWER_UP) {
                if interface.address.is_some_and(|address| address.as_sockaddr_in().is_some()) {
                    interfaces.unplugged_with_address.insert(name.clone());
                }
                interfaces.unplugged.insert(name);
                continue;
            }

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
            let broadcast = [ip(interface.broadcast), mask.map(|mask| directed(address, mask))]
                .into_iter()
                .flatten()
                .find(|to| *to != address);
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
        self.links
            .iter()
            .map(|(name, link)| (name.as_str(), link))
            .filter(|(name, _)| chosen(name))
            .collect()
    }
}

/// The interfaces by which packets would be sent.
pub fn interfaces() -> Result<Vec<String>, String> {
    let names: BTreeSet<String> =
        Interfaces::list()?.sources.into_iter().map(|source| source.interface).collect();
    Ok(names.into_iter().collect())
}

/// The interfaces that are up, but have no link.
#[derive(Debug, Default)]
pub struct Unplugged {
    pub all: BTreeSet<String>,
    /// Those of them that have an IPv4 address.
    pub with_address: BTreeSet<String>,
}

pub fn unplugged_interfaces() -> Unplugged {
    let interfaces = Interfaces::list().unwrap_or_default();
    Unplugged { all: interfaces.unplugged, with_address: interfaces.unplugged_with_address }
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
    addresses
        .into_iter()
        .flat_map(|address| PORTS.map(|port| SocketAddr::from((address, port))))
        .collect()
}

#[spot_backend::async_trait(?Send)]
impl Waker for NetworkWaker {
    fn neighbours(&self) -> Neighbours {
        crate::neighbours::read()
    }

    async fn resolve(&self, name: &str) -> Vec<std::net::IpAddr> {
        if self.has_wake_only() { Vec::new() } else { crate::neighbours::resolve(name).await }
    }

    async fn contact(&self, server: std::net::SocketAddrV4) {
        if !self.has_wake_only() {
            crate::neighbours::contact(server).await;
        }
    }

    fn has_wake_only(&self) -> bool {
        !self.wake_only.is_empty()
    }

    fn check_senders(&self, targets: &WolTargets) -> SendErrors {
        let network = Network::default();
        targets
            .iter()
            .filter_map(|(host, targets)| {
                let why = self.round(Purpose::Check, targets, &network).err()?;
                Some((host.clone(), why))
            })
            .collect()
    }

    async fn send_wake_packets(&self, targets: &[WolTarget]) -> Result<SentPackets, String> {
        self.round(Purpose::Send, targets, &Network::default())
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::UdpSocket;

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
        let waker = NetworkWaker::new(vec![here.local_addr().unwrap()], |name| {
            assert_eq!(name, "wol-host3");
            Ok("1.2.3.4".into())
        });
        let mut second = target("a8:a1:59:00:00:13");
        second.broadcast = Some(Ipv4Addr::new(127, 255, 255, 255));
        second.password_credential = Some("wol-host3".into());
        let targets = [target("a8:a1:59:00:00:03"), second];

        let sent = waker.send_wake_packets(&targets).await.unwrap();
        assert_eq!(
            (sent.count, sent.interfaces),
            (2, vec![format!("wake_only {}", here.local_addr().unwrap())])
        );

        let mut bytes = [0; 200];
        let (first, _) = here.recv_from(&mut bytes).await.unwrap();
        assert_eq!(bytes[..first], magic_packet(targets[0].mac)[..]);
        let (second, _) = here.recv_from(&mut bytes).await.unwrap();
        assert_eq!((second, &bytes[102..106]), (106, &[1, 2, 3, 4][..]));

        // Tokio's `try_recv` may report an empty socket without asking the kernel.
        let nothing_more = here.into_std().unwrap().recv(&mut bytes).unwrap_err();
        assert_eq!(nothing_more.kind(), std::io::ErrorKind::WouldBlock);
    }

    #[tokio::test]
    async fn wake_only_counts_as_able_to_send_and_gets_nothing_from_a_check() {
        let receiver = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let waker = NetworkWaker::new(vec![receiver.local_addr().unwrap()], |_| unreachable!());
        let checked =
            WolTarget { interface: Some("absent0".into()), ..target("a8:a1:59:00:00:02") };
        assert!(waker.check_senders(&[("host2".into(), vec![checked])].into()).is_empty());

        let woken = [target("a8:a1:59:00:00:03")];
        waker.send_wake_packets(&woken).await.unwrap();
        let mut first = [0; 102];
        receiver.recv(&mut first).await.unwrap();
        assert_eq!(first[..], magic_packet(woken[0].mac));
    }

    #[tokio::test]
    async fn packets_that_cannot_be_sent_say_why() {
        let waker = NetworkWaker::new(vec!["127.0.0.1:9".parse().unwrap()], |name| {
            Err(format!("there is no credential `{name}`"))
        });
        assert!(waker.send_wake_packets(&[]).await.unwrap_err().contains("no hardware address"));

        let mut target = target("a8:a1:59:00:00:03");
        target.password_credential = Some("wol".into());
        assert!(
            waker
                .send_wake_packets(&[target.clone()])
                .await
                .unwrap_err()
                .contains("no credential `wol`")
        );

        let waker =
            NetworkWaker::new(vec!["127.0.0.1:9".parse().unwrap()], |_| Ok("secret!".into()));
        let why = waker.send_wake_packets(&[target]).await.unwrap_err();
        assert!(why.contains("is not a SecureOn password") && !why.contains("secret!"), "{why}");
    }

    #[tokio::test]
    async fn a_storage_server_is_looked_up_and_contacted_only_without_wake_only() {
        let server = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        server.set_nonblocking(true).unwrap();
        let SocketAddr::V4(address) = server.local_addr().unwrap() else { unreachable!() };

        for (wake_only, may_send) in [(vec![address.into()], false), (Vec::new(), true)] {
            let waker = NetworkWaker::new(wake_only, |_| unreachable!());
            waker.contact(address).await;

            assert_eq!(server.accept().is_ok(), may_send);
            // An address is resolved without asking DNS.
            assert_eq!(waker.resolve("127.0.0.1").await.len(), usize::from(may_send));
        }
    }
}
