//! The packet socket of a door at an address. A filter in the kernel passes only the frames about
//! that address, so that other traffic costs little and is never read.

use std::io;
use std::net::Ipv4Addr;
use std::os::fd::{AsRawFd, OwnedFd};

use nix::libc::{
    self, BPF_ABS, BPF_ALU, BPF_AND, BPF_B, BPF_H, BPF_IND, BPF_JEQ, BPF_JGE, BPF_JGT, BPF_JMP,
    BPF_JSET, BPF_LD, BPF_LDX, BPF_MSH, BPF_RET, BPF_W,
};
use nix::sys::socket::sockopt::SetStruct;
use nix::sys::socket::{MsgFlags, bind, recv, send, setsockopt};
use socket2::{Domain, SockFilter, SockRef, Socket, Type};
use spot_model::door::{PortRange, Protocol};
use tokio::net::UdpSocket;

use super::frames::{self, Frame};
use super::network::Interface;

/// Enough for the headers of Ethernet, IPv4 with all options, and TCP.
const READ_BYTES: u16 = 128;
/// Places that a filter can read beside the frame: its direction, and whether it had a VLAN tag.
const PACKET_TYPE: u32 = 0xffff_f004;
const VLAN_TAG_PRESENT: u32 = 0xffff_f030;
/// The length of the Ethernet header.
const PAYLOAD: u32 = 14;

#[derive(Clone, Copy, Debug)]
struct AddMembership;
#[derive(Clone, Copy, Debug)]
struct DropMembership;
nix::setsockopt_impl!(
    AddMembership,
    libc::SOL_PACKET,
    libc::PACKET_ADD_MEMBERSHIP,
    libc::packet_mreq,
    SetStruct<libc::packet_mreq>
);
nix::setsockopt_impl!(
    DropMembership,
    libc::SOL_PACKET,
    libc::PACKET_DROP_MEMBERSHIP,
    libc::packet_mreq,
    SetStruct<libc::packet_mreq>
);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hearing<'p> {
    ArpOnly,
    /// Also the requests to these ports, which needs the promiscuous mode. The kernel ends that
    /// mode when the socket is closed, also in a crash.
    Requests(&'p [PortRange]),
}

pub struct FilteredSocket {
    /// Really a packet socket. Tokio has no type for one, and `UdpSocket` receives by the same
    /// system call.
    socket: UdpSocket,
    address: Ipv4Addr,
    interface_index: i32,
    is_promiscuous: bool,
}

impl FilteredSocket {
    /// Opens a socket that at first receives only ARP packets about `address`.
    pub fn open(interface: &Interface, address: Ipv4Addr) -> io::Result<FilteredSocket> {
        let link = interface.link()?;
        let all_types = i32::from((libc::ETH_P_ALL as u16).to_be());
        let socket = Socket::new(Domain::PACKET, Type::RAW, Some(all_types.into()))?;
        socket.set_nonblocking(true)?;

        attach(&socket, &[DROP])?;
        bind(socket.as_raw_fd(), &link)?;
        // Discard the frames that arrived, at any interface, before the first filter was attached.
        while recv(socket.as_raw_fd(), &mut [0], MsgFlags::empty()).is_ok() {}
        attach(&socket, &filter(address, Hearing::ArpOnly))?;

        let socket = UdpSocket::from_std(OwnedFd::from(socket).into())?;
        let interface_index = i32::try_from(link.ifindex()).map_err(io::Error::other)?;
        Ok(FilteredSocket { socket, address, interface_index, is_promiscuous: false })
    }

    pub fn hear(&mut self, hearing: Hearing<'_>) -> io::Result<()> {
        let promiscuous = hearing != Hearing::ArpOnly;
        if std::mem::replace(&mut self.is_promiscuous, promiscuous) == promiscuous {
            return Ok(());
        }

        attach(&SockRef::from(&self.socket), &filter(self.address, hearing))?;

        let mode = libc::packet_mreq {
            mr_ifindex: self.interface_index,
            mr_type: libc::PACKET_MR_PROMISC as u16,
            mr_alen: 0,
            mr_address: [0; 8],
        };
        if promiscuous {
            setsockopt(&self.socket, AddMembership, &mode)?;
        } else {
            setsockopt(&self.socket, DropMembership, &mode)?;
        }
        Ok(())
    }

    /// `None` for a frame that has passed the filter but is malformed.
    pub async fn receive(&self) -> io::Result<Option<Frame>> {
        let mut bytes = [0; READ_BYTES as usize];
        let length = self.socket.recv(&mut bytes).await?;
        Ok(frames::parse(&bytes[..length]))
    }

    /// A frame that finds the queue full is lost, as it may be on the cable.
    pub fn send(&self, frame: &[u8]) -> io::Result<()> {
        match send(self.socket.as_raw_fd(), frame, MsgFlags::empty()) {
            Ok(_) | Err(nix::Error::EAGAIN | nix::Error::ENOBUFS) => Ok(()),
            Err(why) => Err(why.into()),
        }
    }
}

/// Whether this process may open packet sockets.
pub fn is_permitted() -> bool {
    // Closing a packet socket takes the kernel many milliseconds, and the answer never changes.
    static PERMITTED: std::sync::LazyLock<bool> = std::sync::LazyLock::new(|| {
        !Socket::new(Domain::PACKET, Type::RAW, None).is_err_and(|why| is_refusal(&why))
    });
    *PERMITTED
}

/// The capability is missing, or a sandbox forbids the whole address family.
pub fn is_refusal(why: &io::Error) -> bool {
    matches!(why.raw_os_error(), Some(libc::EPERM | libc::EACCES | libc::EAFNOSUPPORT))
}

fn attach(socket: &Socket, program: &[Instruction]) -> io::Result<()> {
    let encoded: Vec<_> = program
        .iter()
        .map(|&(code, if_true, if_false, value)| {
            SockFilter::new(code as u16, if_true, if_false, value)
        })
        .collect();
    socket.attach_filter(&encoded)
}

/// Classic BPF: an operation, how far it jumps if its test holds and if not, and its operand.
type Instruction = (u32, u8, u8, u32);

const ACCEPT: Instruction = statement(BPF_RET, READ_BYTES as u32);
const DROP: Instruction = statement(BPF_RET, 0);

const fn statement(code: u32, value: u32) -> Instruction {
    (code, 0, 0, value)
}

fn load(size: u32, at: u32) -> Instruction {
    statement(BPF_LD | size | BPF_ABS, at)
}

/// Runs `block` only if the loaded value passes the test.
fn when(test: u32, value: u32, block: &[Instruction]) -> Vec<Instruction> {
    [&[(BPF_JMP | test, 0, jump_over(block), value)], block].concat()
}

/// Runs `block` only if the loaded value fails the test.
fn unless(test: u32, value: u32, block: &[Instruction]) -> Vec<Instruction> {
    [&[(BPF_JMP | test, jump_over(block), 0, value)], block].concat()
}

fn jump_over(block: &[Instruction]) -> u8 {
    u8::try_from(block.len()).expect("a door has few ports")
}

/// The filter for frames about `address`. It drops outgoing frames, and those with a VLAN tag,
/// which belong to another network that may use the same addresses.
fn filter(address: Ipv4Addr, hearing: Hearing<'_>) -> Vec<Instruction> {
    let address = address.to_bits();
    let arp = [
        vec![load(BPF_W, PAYLOAD + 14)],
        when(BPF_JEQ, address, &[ACCEPT]),
        vec![load(BPF_W, PAYLOAD + 24)],
        when(BPF_JEQ, address, &[ACCEPT]),
        vec![DROP],
    ];
    let requests = match hearing {
        Hearing::ArpOnly => Vec::new(),
        Hearing::Requests(ports) => request_filter(address, ports),
    };

    [
        vec![load(BPF_W, VLAN_TAG_PRESENT)],
        unless(BPF_JEQ, 0, &[DROP]),
        vec![load(BPF_W, PACKET_TYPE)],
        when(BPF_JEQ, libc::PACKET_OUTGOING.into(), &[DROP]),
        vec![load(BPF_H, 12)],
        when(BPF_JEQ, frames::ARP.into(), &arp.concat()),
        requests,
        vec![DROP],
    ]
    .concat()
}

/// The part of the filter that accepts TCP SYNs and UDP datagrams to `ports`. It expects the
/// EtherType to be loaded already.
fn request_filter(address: u32, ports: &[PortRange]) -> Vec<Instruction> {
    let to_ports = |protocol: Protocol| {
        let mut block = vec![statement(BPF_LD | BPF_H | BPF_IND, PAYLOAD + 2)];
        for range in ports.iter().filter(|range| range.protocol == protocol) {
            let up_to_last = unless(BPF_JGT, range.last.into(), &[ACCEPT]);
            block.extend(when(BPF_JGE, range.first.into(), &up_to_last));
        }
        block.push(DROP);
        block
    };

    [
        unless(BPF_JEQ, frames::IPV4.into(), &[DROP]),
        vec![load(BPF_W, PAYLOAD + 16)],
        unless(BPF_JEQ, address, &[DROP]),
        vec![load(BPF_H, PAYLOAD + 6)],
        when(BPF_JSET, frames::FRAGMENT_OFFSET.into(), &[DROP]),
        // From here on, indirect loads skip the IPv4 header.
        vec![statement(BPF_LDX | BPF_B | BPF_MSH, PAYLOAD), load(BPF_B, PAYLOAD + 9)],
        when(BPF_JEQ, frames::UDP.into(), &to_ports(Protocol::Udp)),
        unless(BPF_JEQ, frames::TCP.into(), &[DROP]),
        vec![
            statement(BPF_LD | BPF_B | BPF_IND, PAYLOAD + 13),
            statement(BPF_ALU | BPF_AND, frames::CONNECTION_FLAGS.into()),
        ],
        when(BPF_JEQ, frames::SYN.into(), &to_ports(Protocol::Tcp)),
    ]
    .concat()
}
