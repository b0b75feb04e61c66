//! The Ethernet frames that a door at an address reads and sends: ARP (RFC 826), RARP (RFC 903),
//! and the first bytes of TCP and UDP over IPv4. Anybody in the network may have sent them.

use std::net::Ipv4Addr;

use spot_model::Mac;
use spot_model::door::{Port, Protocol};

pub const IPV4: u16 = 0x0800;
pub const ARP: u16 = 0x0806;
const RARP: u16 = 0x8035;
pub const TCP: u8 = 6;
pub const UDP: u8 = 17;
/// The bits of IPv4's fragment offset. Only the first fragment has the port.
pub const FRAGMENT_OFFSET: u16 = 0x1fff;
pub const SYN: u8 = 0x02;
/// FIN, SYN, RST and ACK; the first segment of a connection has only SYN of them.
pub const CONNECTION_FLAGS: u8 = 0x17;
/// The beginning of every ARP packet here: Ethernet, IPv4, and the lengths of their addresses.
const ETHERNET_AND_IPV4: [u8; 6] = [0, 1, 8, 0, 6, 4];
const REQUEST: u16 = 1;
const REPLY: u16 = 2;
const REVERSE_REQUEST: u16 = 3;
const EVERYBODY: Mac = Mac([0xff; 6]);
const NOBODY: Mac = Mac([0; 6]);
const SHORTEST_FRAME: usize = 60;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Frame {
    Arp(Arp),
    Request(Request),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arp {
    /// The Ethernet source, which may differ from `sender_mac`.
    pub source: Mac,
    pub is_request: bool,
    pub sender_mac: Mac,
    pub sender: Ipv4Addr,
    pub target: Ipv4Addr,
}

/// A TCP SYN or a UDP datagram.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    pub to_mac: Mac,
    pub from: Ipv4Addr,
    pub to: Ipv4Addr,
    pub port: Port,
}

/// `None` for every other frame, and for one that is cut short.
pub fn parse(frame: &[u8]) -> Option<Frame> {
    let to_mac = Mac(bytes(frame, 0)?);
    let source = Mac(bytes(frame, 6)?);
    match number(frame, 12)? {
        ARP => arp(source, frame.get(14..)?).map(Frame::Arp),
        IPV4 => request(to_mac, frame.get(14..)?).map(Frame::Request),
        _ => None,
    }
}

fn arp(source: Mac, packet: &[u8]) -> Option<Arp> {
    let operation = number(packet, 6)?;
    let is_known = bytes(packet, 0)? == ETHERNET_AND_IPV4 && [REQUEST, REPLY].contains(&operation);
    is_known.then_some(Arp {
        source,
        is_request: operation == REQUEST,
        sender_mac: Mac(bytes(packet, 8)?),
        sender: bytes::<4>(packet, 14)?.into(),
        target: bytes::<4>(packet, 24)?.into(),
    })
}

fn request(to_mac: Mac, packet: &[u8]) -> Option<Request> {
    let version = packet.first()? >> 4;
    let header_words = packet.first()? & 0xf;
    if version != 4 || header_words < 5 || number(packet, 6)? & FRAGMENT_OFFSET != 0 {
        return None;
    }

    let payload = packet.get(usize::from(header_words) * 4..)?;
    let protocol = match *packet.get(9)? {
        TCP if payload.get(13)? & CONNECTION_FLAGS == SYN => Protocol::Tcp,
        UDP => Protocol::Udp,
        _ => return None,
    };

    let from = bytes::<4>(packet, 12)?.into();
    let to = bytes::<4>(packet, 16)?.into();
    Some(Request { to_mac, from, to, port: Port { protocol, number: number(payload, 2)? } })
}

fn bytes<const N: usize>(packet: &[u8], at: usize) -> Option<[u8; N]> {
    packet.get(at..)?.first_chunk().copied()
}

fn number(packet: &[u8], at: usize) -> Option<u16> {
    bytes(packet, at).map(u16::from_be_bytes)
}

/// An ARP request from this machine's own address. A probe from 0.0.0.0 would look like an address
/// conflict to a booting Windows.
pub fn arp_request(own_mac: Mac, own_address: Ipv4Addr, address: Ipv4Addr) -> Vec<u8> {
    arp_frame((EVERYBODY, own_mac, ARP), REQUEST, (own_mac, own_address), (NOBODY, address))
}

/// Tells `client` where `sleeper` is. The frame comes from `own_mac`, so that no switch moves the
/// card of a guest that has just come up.
pub fn arp_reply(own_mac: Mac, sleeper: (Mac, Ipv4Addr), client: (Mac, Ipv4Addr)) -> Vec<u8> {
    arp_frame((client.0, own_mac, ARP), REPLY, sleeper, client)
}

/// Teaches the switches that `mac` is at this port, as QEMU does after a migration.
pub fn rarp(mac: Mac) -> Vec<u8> {
    let card = (mac, Ipv4Addr::UNSPECIFIED);
    arp_frame((EVERYBODY, mac, RARP), REVERSE_REQUEST, card, card)
}

fn arp_frame(
    (to, from, kind): (Mac, Mac, u16),
    operation: u16,
    sender: (Mac, Ipv4Addr),
    target: (Mac, Ipv4Addr),
) -> Vec<u8> {
    let mut frame =
        [&to.0[..], &from.0, &kind.to_be_bytes(), &ETHERNET_AND_IPV4, &operation.to_be_bytes()]
            .concat();
    for (mac, address) in [sender, target] {
        frame.extend(mac.0.into_iter().chain(address.octets()));
    }
    frame.resize(SHORTEST_FRAME, 0);
    frame
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A SYN from 10.77.0.40 to port 8096 of 10.77.0.60.
    const OPENING: &str = "bc24110000a0 020000000040 0800 4500003c1c4640004006 0000 0a4d0028 \
                           0a4d003c d4311fa0 00000001 00000000 a002faf000000000";

    fn opening() -> Vec<u8> {
        let hex = OPENING.replace(' ', "");
        (0..hex.len())
            .step_by(2)
            .map(|at| u8::from_str_radix(&hex[at..at + 2], 16).unwrap())
            .collect()
    }

    fn port_after(change: impl Fn(&mut Vec<u8>)) -> Option<String> {
        let mut frame = opening();
        change(&mut frame);
        let Frame::Request(request) = parse(&frame)? else { return None };
        Some(request.port.to_string())
    }

    #[test]
    fn only_the_first_packet_of_a_connection_is_a_request() {
        assert_eq!(port_after(|_| ()).unwrap(), "8096");
        assert_eq!(port_after(|frame| frame[47] = 0xc2).unwrap(), "8096", "with ECN");
        assert_eq!(port_after(|frame| frame[23] = UDP).unwrap(), "8096/udp");

        let with_options = |frame: &mut Vec<u8>| {
            frame[14] = 0x46;
            frame.splice(34..34, [1; 4]);
        };
        assert_eq!(port_after(with_options).unwrap(), "8096");

        for (what, at, byte) in [
            ("SYN-ACK", 47, 0x12),
            ("ACK", 47, 0x10),
            ("RST", 47, 0x04),
            ("ping", 23, 1),
            ("a later fragment", 21, 1),
            ("too short a header", 14, 0x44),
            ("a VLAN tag", 12, 0x81),
        ] {
            assert_eq!(port_after(|frame| frame[at] = byte), None, "{what}");
        }
    }

    #[test]
    fn damaged_frames_cause_no_panic_and_those_cut_short_are_dropped() {
        let question = arp_request(Mac([2; 6]), [10, 77, 0, 40].into(), [10, 77, 0, 60].into());
        let mut random = fastrand::Rng::with_seed(63);
        for (whole, needed) in [(opening(), 48), (question, 42)] {
            for length in 0..=whole.len() {
                assert_eq!(parse(&whole[..length]).is_some(), length >= needed, "{length} bytes");
            }

            let mut damaged = || {
                let mut frame = whole.clone();
                for _ in 0..3 {
                    frame[random.usize(12..whole.len())] = random.u8(..);
                }
                parse(&frame[..random.usize(30..=whole.len())])
            };
            let read = (0..50_000).filter_map(|_| damaged()).count();
            assert!((1..50_000).contains(&read), "{read}");
        }
    }
}
