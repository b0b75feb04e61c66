//! Listens for the sleeping host's magic packet at a network card, as its firmware would.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, UdpSocket};
use std::os::fd::{AsRawFd, OwnedFd};
use std::sync::mpsc::{Sender, TryRecvError, channel};
use std::thread::JoinHandle;

use anyhow::{Context, Result};
use nix::errno::Errno;
use nix::ifaddrs::getifaddrs;
use nix::sys::socket::{self, AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType, sockopt};
use nix::sys::time::{TimeVal, TimeValLike};

use crate::namespaces::Machine;

pub const SLEEPER_MAC: [u8; 6] = [0xa8, 0xa1, 0x59, 0, 0, 2];
const BROADCAST_MAC: [u8; 6] = [0xff; 6];
/// How often an idle listener checks whether it should stop.
const STOP_CHECK_MILLISECONDS: i64 = 200;

pub struct Capture {
    /// The thread ends when this is dropped.
    keep_running: Sender<()>,
    thread: JoinHandle<Result<BTreeSet<String>>>,
}

impl Capture {
    /// Each magic packet is also passed on to `simulator`, whose host then boots.
    pub fn start(machine: &Machine, card: &str, simulator: Option<UdpSocket>) -> Result<Capture> {
        let listener = machine.enter(|| listen(card))?;
        let magic_packet = [&BROADCAST_MAC[..], &SLEEPER_MAC.repeat(16)].concat();
        let (keep_running, owner) = channel();

        let thread = std::thread::spawn(move || {
            let mut kinds = BTreeSet::new();
            let mut buffer = [0; 2048];
            loop {
                let should_stop = owner.try_recv() == Err(TryRecvError::Disconnected);
                let frame = match socket::recv(listener.as_raw_fd(), &mut buffer, MsgFlags::empty())
                {
                    Ok(length) => &buffer[..length],
                    Err(Errno::EAGAIN) if should_stop => return Ok(kinds),
                    Err(Errno::EAGAIN | Errno::EINTR) => continue,
                    Err(error) => return Err(error.into()),
                };

                if frame.windows(magic_packet.len()).any(|part| part == magic_packet) {
                    kinds.insert(kind_of(frame));
                    if let Some(simulator) = &simulator {
                        simulator.send(&magic_packet)?;
                    }
                }
            }
        });
        Ok(Capture { keep_running, thread })
    }

    /// Reads the frames that are still queued, and returns the kinds of all that have arrived.
    pub fn finish(self) -> Result<BTreeSet<String>> {
        drop(self.keep_running);
        self.thread.join().expect("the listener does not panic")
    }
}

fn listen(card: &str) -> Result<OwnedFd> {
    let address = getifaddrs()?
        .filter(|interface| interface.interface_name == card)
        .find_map(|interface| interface.address?.as_link_addr().copied())
        .with_context(|| format!("there is no interface {card}"))?;

    let flags = SockFlag::SOCK_CLOEXEC;
    let listener =
        socket::socket(AddressFamily::Packet, SockType::Raw, flags, SockProtocol::EthAll)?;
    socket::bind(listener.as_raw_fd(), &address)?;

    let timeout = TimeVal::milliseconds(STOP_CHECK_MILLISECONDS);
    socket::setsockopt(&listener, sockopt::ReceiveTimeout, &timeout)?;
    Ok(listener)
}

/// `udp 192.168.1.255:9`, `raw broadcast` or `raw unicast`.
fn kind_of(frame: &[u8]) -> String {
    const IPV4: u16 = 0x0800;
    const WAKE_ON_LAN: u16 = 0x0842;
    let number_at = |offset: usize| u16::from_be_bytes([frame[offset], frame[offset + 1]]);

    match number_at(12) {
        IPV4 if frame.starts_with(&BROADCAST_MAC) => {
            let destination = Ipv4Addr::new(frame[30], frame[31], frame[32], frame[33]);
            format!("udp {destination}:{}", number_at(36))
        }
        WAKE_ON_LAN if frame.starts_with(&BROADCAST_MAC) => "raw broadcast".into(),
        WAKE_ON_LAN if frame.starts_with(&SLEEPER_MAC) => "raw unicast".into(),
        _ => format!("a frame with the header {:02x?}", &frame[..14]),
    }
}
