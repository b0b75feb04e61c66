//! Wake-up packets as bare Ethernet frames (EtherType 0x0842), without IP.
//!
//! A frame needs no address, no route and no neighbour entry. It can leave by an unconfigured
//! interface, and no kernel rewrites it on the way. One frame is a broadcast (`ff:ff:ff:ff:ff:ff`),
//! because a switch that learned the host's address on another port would misdirect a unicast
//! frame. The other goes to the host's own address, because some ports block broadcasts. Sending
//! needs `CAP_NET_RAW`; without it only UDP packets are sent.
//!
//! The destination address of such a send is the interface. The kernel's list of interfaces
//! contains it in that form, so it is not built by hand.

use std::io;
use std::os::fd::{AsRawFd, OwnedFd};

use nix::errno::Errno;
use nix::sys::socket::{AddressFamily, LinkAddr, MsgFlags, SockFlag, SockType, sendto, socket};
use spot_model::Mac;

/// Wake-on-LAN's own EtherType.
const WAKE_ON_LAN: [u8; 2] = [0x08, 0x42];
const BROADCAST: [u8; 6] = [0xff; 6];
/// Ethernet's hardware type in the kernel (`ARPHRD_ETHER`).
const ETHERNET: u16 = 1;

/// An Ethernet interface as the kernel lists it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EthernetLink(LinkAddr);

impl EthernetLink {
    /// `None` for other hardware, which needs another frame format.
    pub fn new(address: LinkAddr) -> Option<EthernetLink> {
        (address.hatype() == ETHERNET && address.halen() == BROADCAST.len())
            .then_some(EthernetLink(address))
    }

    /// Puts `payload` into a frame from this interface.
    fn frame(&self, to: [u8; 6], payload: &[u8]) -> Vec<u8> {
        let own = self.0.addr().unwrap_or_default();
        [&to[..], &own, &WAKE_ON_LAN, payload].concat()
    }
}

/// A socket for frames.
#[derive(Debug)]
pub struct FrameSocket(OwnedFd);

impl FrameSocket {
    /// `None` without the privilege.
    pub fn open() -> io::Result<Option<FrameSocket>> {
        let flags = SockFlag::SOCK_CLOEXEC | SockFlag::SOCK_NONBLOCK;
        match socket(AddressFamily::Packet, SockType::Raw, flags, None) {
            Ok(socket) => Ok(Some(FrameSocket(socket))),
            // A sandbox may forbid the whole address family.
            Err(Errno::EPERM | Errno::EACCES | Errno::EAFNOSUPPORT) => Ok(None),
            Err(why) => Err(why.into()),
        }
    }

    /// Sends a broadcast and a frame to `mac`; returns both results.
    pub fn send(
        &self,
        link: &EthernetLink,
        mac: Mac,
        payload: &[u8],
    ) -> [(Mac, io::Result<usize>); 2] {
        [BROADCAST, mac.0].map(|to| {
            let frame = link.frame(to, payload);
            let sent = sendto(self.0.as_raw_fd(), &frame, &link.0, MsgFlags::MSG_DONTWAIT);
            (Mac(to), sent.map_err(io::Error::from))
        })
    }
}
