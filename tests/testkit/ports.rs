//! Ports for programs that must be told beforehand where to listen.

use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::sync::atomic::{AtomicU32, Ordering};

/// These lie below the ports that Linux gives to clients and to listeners that ask for any port.
const FIRST_PORT: u32 = 20_000;
const PORTS: u32 = 12_000;
/// Test programs that run side by side begin this far apart.
const PORTS_A_PROGRAM: u32 = 101;

/// A loopback address at which nothing listens, and which no other test of this program gets.
pub fn free_address() -> SocketAddr {
    static TRIED: AtomicU32 = AtomicU32::new(0);

    (0..PORTS)
        .find_map(|_| {
            let next = std::process::id() * PORTS_A_PROGRAM + TRIED.fetch_add(1, Ordering::Relaxed);
            let port = u16::try_from(FIRST_PORT + next % PORTS).ok()?;
            TcpListener::bind((Ipv4Addr::LOCALHOST, port))
                .and_then(|listener| listener.local_addr())
                .ok()
        })
        .expect("a port is free")
}
