//! The commands of this test's program when it runs inside a machine: send, listen, mark.
//!
//! The senders here are plain sockets, used in the usual ways; [`send_wake_packets`] is `spot`'s
//! own.

use std::error::Error;
use std::ffi::OsString;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::{AsRawFd, OwnedFd};

use nix::errno::Errno;
use nix::sys::socket::{
    AddressFamily, LinkAddr, MsgFlags, SockFlag, SockProtocol, SockType, bind, recv, sendto,
    setsockopt, socket, sockopt,
};
use nix::sys::time::{TimeVal, TimeValLike};
use spot_backend::Waker;
use spot_io::wol::{NetworkWaker, magic_packet};
use spot_model::{Mac, WolTarget};

use super::guest;
use super::wires::SLEEPER;

/// An EtherType for experiments: it marks the end of the test.
const MARK: [u8; 2] = [0x88, 0xb5];
/// A mark arrives at once; a listener without one has lost its interface.
const LISTEN_SECONDS: i64 = 20;

pub type Outcome = Result<(), Box<dyn Error>>;

pub fn act(arguments: &[String]) -> Outcome {
    let words: Vec<&str> = arguments.iter().map(String::as_str).collect();
    match words.as_slice() {
        ["hear", interface] => hear(interface),
        ["mark", interface] => {
            let frame = [&[0xff; 6][..], &own(interface)?, &MARK, &[0; 46]].concat();
            throw(interface, &frame)
        }
        ["frame", interface, to] => {
            let sleeper: Mac = SLEEPER.parse()?;
            let to = if *to == "broadcast" { [0xff; 6] } else { sleeper.0 };
            let frame = [&to[..], &own(interface)?, &[0x08, 0x42], &magic_packet(sleeper)].concat();
            throw(interface, &frame)
        }
        ["learn", interface, from] => {
            let from: Mac = from.parse()?;
            throw(interface, &[&[0xff; 6][..], &from.0, &[0x88, 0xb6], &[0; 46]].concat())
        }
        ["flood", to, packets] => flood(to.parse()?, packets.parse()?),
        ["serve", name] => guest::serve(name),
        ["tag", trunk, access] => guest::tag(trunk, access),
        ["crowd", count, what @ ..] => guest::crowd(what, count.parse()?),
        ["udp", to, how @ ..] => udp(to.parse()?, how),
        ["volley", ways, only @ ..] => send_wake_packets(ways, only),
        other => Err(format!("there is no {other:?}").into()),
    }
}

/// Sends this many wake-up packets, each for another unknown card.
fn flood(to: SocketAddr, packets: u32) -> Outcome {
    let socket = UdpSocket::bind("0.0.0.0:0")?;
    socket.set_broadcast(true)?;
    for number in 0..packets {
        let [_, a, b, c] = number.to_be_bytes();
        // The kernel may refuse a packet while its queue is full.
        let _ = socket.send_to(&magic_packet(Mac([2, 0, 0, a, b, c])), to);
    }
    Ok(())
}

/// Sends an ordinary datagram, and prints the result.
fn udp(to: SocketAddr, how: &[&str]) -> Outcome {
    let mut from = "0.0.0.0";
    let mut device = None;
    let mut broadcast = true;
    for word in how {
        match word.split_once('=') {
            Some(("from", address)) => from = address,
            Some(("device", name)) => device = Some(name),
            _ => broadcast = false,
        }
    }

    let socket = UdpSocket::bind((from, 0))?;
    socket.set_broadcast(broadcast)?;
    if let Some(name) = device {
        setsockopt(&socket, sockopt::BindToDevice, &OsString::from(name))?;
    }

    match socket.send_to(&magic_packet(SLEEPER.parse()?), to) {
        Ok(_) => println!("sent"),
        Err(why) => println!("{:?}", Errno::from_raw(why.raw_os_error().unwrap_or(0))),
    }
    Ok(())
}

/// Sends `spot`'s own round of packets by `ways` (JSON), and only to `only` if that is given.
fn send_wake_packets(ways: &str, only: &[&str]) -> Outcome {
    let ways: Vec<WolTarget> = serde_json::from_str(ways)?;
    let only = only.iter().map(|at| at.parse()).collect::<Result<_, _>>()?;
    let sockets = NetworkWaker::new(only, |_| Ok("01:02:03:04:05:06".into()));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    match runtime.block_on(sockets.send_wake_packets(&ways)) {
        Ok(sent) => println!("{} by {}", sent.count, sent.interfaces.join(", ")),
        Err(why) => println!("none: {why}"),
    }
    Ok(())
}

/// The link address of an interface, for sending and receiving frames.
pub fn link(interface: &str) -> Result<LinkAddr, Box<dyn Error>> {
    nix::ifaddrs::getifaddrs()?
        .filter(|found| found.interface_name == interface)
        .find_map(|found| found.address.as_ref().and_then(|a| a.as_link_addr()).copied())
        .ok_or_else(|| format!("there is no interface {interface}").into())
}

pub fn own(interface: &str) -> Result<[u8; 6], Box<dyn Error>> {
    link(interface)?.addr().ok_or_else(|| "it has no address".into())
}

pub fn frames(listens: bool) -> Result<OwnedFd, Box<dyn Error>> {
    let everything = listens.then_some(SockProtocol::EthAll);
    Ok(socket(AddressFamily::Packet, SockType::Raw, SockFlag::SOCK_CLOEXEC, everything)?)
}

fn throw(interface: &str, frame: &[u8]) -> Outcome {
    sendto(frames(false)?.as_raw_fd(), frame, &link(interface)?, MsgFlags::empty())?;
    Ok(())
}

/// Prints every frame that contains a wake-up packet for the sleeping host at any position, as its
/// firmware looks for one. Ends at the mark.
fn hear(interface: &str) -> Outcome {
    let socket = frames(true)?;
    bind(socket.as_raw_fd(), &link(interface)?)?;
    setsockopt(&socket, sockopt::ReceiveTimeout, &TimeVal::seconds(LISTEN_SECONDS))?;
    println!("ready");

    let wanted = magic_packet(SLEEPER.parse()?);
    let mut frame = [0; 2048];
    loop {
        let length = match recv(socket.as_raw_fd(), &mut frame, MsgFlags::empty()) {
            Ok(length) => length,
            // Reported once when the interface goes down; frames arrive again once it is up.
            Err(Errno::ENETDOWN) => continue,
            Err(why) => return Err(why.into()),
        };

        let frame = &frame[..length];
        if frame[12..14] == MARK {
            return Ok(());
        }
        if frame.windows(wanted.len()).any(|part| part == wanted) {
            let hex: String = frame.iter().map(|byte| format!("{byte:02x}")).collect();
            println!("{hex}");
        }
    }
}
