//! Receives wake-up packets that other devices send for watched network cards.
//!
//! They arrive as datagrams at ports 9, 7 and 40000 and, if permitted, as bare frames of EtherType
//! 0x0842.
//! Frames are captured at every port of a bridge, because the bridge would forward a frame for a
//! guest that is off past this machine. A kernel filter drops all other traffic. Packets for other
//! cards are ignored.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io;
use std::net::Ipv4Addr;
use std::os::fd::OwnedFd;
use std::time::Duration;

use nix::ifaddrs::getifaddrs;
use socket2::{Domain, Protocol, SockFilter, Socket, Type};
use spot_backend::Clock;
use spot_model::{Knock, Mac};
use tokio::net::UdpSocket;

use super::PORTS;

/// The ports to which `spot` itself sends, and that of pfSense and OPNsense.
pub const HEARD_AT: [u16; 3] = [PORTS[0], PORTS[1], 40_000];
/// All frame types (`ETH_P_ALL`), captured before a bridge forwards them …
const EVERYTHING: u16 = 3;
/// … and a filter for Wake-on-LAN: load the type, compare it, accept or drop the frame.
const WAKE_ON_LAN: [SockFilter; 4] = [
    SockFilter::new(0x28, 0, 0, 12),
    SockFilter::new(0x15, 0, 1, 0x0842),
    SockFilter::new(0x06, 0, 0, u32::MAX),
    SockFilter::new(0x06, 0, 0, 0),
];
/// The length of the Ethernet header: receiver, sender and type.
const HEADER: usize = 14;
/// Longer than any frame of that type.
const LONGEST: usize = 2048;
/// Packets are sent in bursts; only the first of each counts.
const BURST: Duration = Duration::from_secs(2);

/// The sockets that receive wake-up packets.
pub struct KnockListener {
    datagrams: [io::Result<UdpSocket>; HEARD_AT.len()],
    /// `None` without the privilege; then only datagrams are received.
    frames: Option<UdpSocket>,
}

impl KnockListener {
    pub async fn open() -> KnockListener {
        let [nine, seven, other] = HEARD_AT.map(bind);
        KnockListener { datagrams: [nine.await, seven.await, other.await], frames: frames().ok() }
    }

    /// Tries the ports again that were not available.
    pub async fn retry(&mut self) {
        for (port, socket) in HEARD_AT.into_iter().zip(&mut self.datagrams) {
            if socket.is_err() {
                *socket = bind(port).await;
            }
        }
    }

    /// The ports at which datagrams are received.
    pub fn ports(&self) -> Vec<u16> {
        HEARD_AT
            .into_iter()
            .zip(&self.datagrams)
            .filter_map(|(port, socket)| socket.is_ok().then_some(port))
            .collect()
    }

    /// Why datagrams cannot be received; almost all senders use them.
    pub fn faults(&self) -> Vec<String> {
        HEARD_AT
            .iter()
            .zip(&self.datagrams)
            .filter_map(|(port, socket)| {
                Some(format!("UDP port {port}: {}", socket.as_ref().err()?))
            })
            .collect()
    }

    /// Reports every packet for a card that is `waited_for`; never returns.
    pub async fn listen(
        &self,
        clock: &impl Clock,
        waited_for: impl Fn(Mac) -> bool,
        pass_on: impl Fn(Knock),
    ) {
        // The last sender and time for each card.
        let last: RefCell<BTreeMap<Mac, (String, Duration)>> = RefCell::default();
        let hear = |bytes: &[u8], from: &dyn Fn() -> String| {
            let Some(mac) = target_mac(bytes).filter(|mac| waited_for(*mac)) else { return };
            let now = clock.now();
            let from = from();
            let before = last.borrow_mut().insert(mac, (from.clone(), now.monotonic));
            if before.is_none_or(|(who, at)| who != from || now.monotonic >= at + BURST) {
                let from_here = is_here(&from);
                pass_on(Knock { mac, from, from_here, at: now.civil });
            }
        };

        let [nine, seven, other] = &self.datagrams;
        tokio::join!(
            hear_datagrams(nine.as_ref().ok(), &hear),
            hear_datagrams(seven.as_ref().ok(), &hear),
            hear_datagrams(other.as_ref().ok(), &hear),
            hear_frames(self.frames.as_ref(), &hear),
        );
    }
}

type PacketHandler<'h> = &'h dyn Fn(&[u8], &dyn Fn() -> String);

async fn bind(port: u16) -> io::Result<UdpSocket> {
    UdpSocket::bind((Ipv4Addr::UNSPECIFIED, port)).await
}

async fn hear_datagrams(socket: Option<&UdpSocket>, hear: PacketHandler<'_>) {
    let Some(socket) = socket else { return };
    let mut bytes = [0; LONGEST];
    loop {
        // An error concerns no wake-up packet, and the next packet is still received.
        if let Ok((length, from)) = socket.recv_from(&mut bytes).await {
            hear(&bytes[..length], &|| from.ip().to_string());
        }
    }
}

async fn hear_frames(socket: Option<&UdpSocket>, hear: PacketHandler<'_>) {
    let Some(socket) = socket else { return };
    let mut bytes = [0; LONGEST];
    loop {
        // An interface that goes down causes one error; its packets are received again once it is
        // up.
        if let Ok(length) = socket.recv(&mut bytes).await
            && let Some((header, packet)) = bytes[..length].split_at_checked(HEADER)
            && let Ok(from) = header[6..12].try_into()
        {
            hear(packet, &|| Mac(from).to_string());
        }
    }
}

/// A packet socket for the Wake-on-LAN frames of every interface. Tokio has no type for one, and
/// `UdpSocket` receives by the same system call.
fn frames() -> io::Result<UdpSocket> {
    let protocol = Protocol::from(i32::from(EVERYTHING.to_be()));
    let socket = Socket::new(Domain::PACKET, Type::RAW, Some(protocol))?;
    socket.attach_filter(&WAKE_ON_LAN)?;
    socket.set_nonblocking(true)?;
    UdpSocket::from_std(std::net::UdpSocket::from(OwnedFd::from(socket)))
}

/// The card that a wake-up packet is for: six times FF, then sixteen times its address, at any
/// position.
fn target_mac(bytes: &[u8]) -> Option<Mac> {
    let magic = |bytes: &&[u8]| {
        let (first, addresses) = bytes.split_at(6);
        first == [0xff; 6] && addresses.chunks(6).all(|address| address == &addresses[..6])
    };
    let found = bytes.windows(6 + 16 * 6).find(magic)?;
    Some(Mac(found[6..12].try_into().ok()?))
}

/// Whether an IP or MAC address belongs to this machine.
fn is_here(from: &str) -> bool {
    getifaddrs().into_iter().flatten().filter_map(|interface| interface.address).any(|address| {
        let ip = address.as_sockaddr_in().map(|ip| ip.ip().to_string());
        let card = address.as_link_addr().and_then(|link| link.addr());
        ip.or(card.map(|card| Mac(card).to_string())).is_some_and(|text| text == from)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wol::magic_packet;

    #[test]
    fn a_magic_packet_is_found_at_any_position() {
        let mac: Mac = "bc:24:11:00:00:65".parse().unwrap();
        let packet = magic_packet(mac);
        assert_eq!(target_mac(&packet), Some(mac));
        assert_eq!(target_mac(&[&[0xff; 9][..], &packet, &[1, 2, 3, 4, 5, 6]].concat()), Some(mac));

        let mut broken = packet.clone();
        broken[60] ^= 1;
        for other in [&broken[..], &packet[..101], &[0xff; 5], &[]] {
            assert_eq!(target_mac(other), None);
        }
    }
}
