//! The kernel's neighbour table: which MAC address has answered for which IPv4 address. Reading it
//! sends nothing, so it shows only the addresses that this machine has talked to.

use std::collections::BTreeSet;
use std::fs;
use std::net::{IpAddr, Ipv4Addr, SocketAddrV4};
use std::time::Duration;

use spot_model::{Mac, Neighbours};
use spot_net::Resolver;
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::arp_proxy::network::{ROUTES, gateways};

/// The systemd unit hides `/proc/net`, but not `/proc/self`.
const TABLE: &str = "/proc/self/net/arp";
/// `ATF_COM`: the address has answered.
const COMPLETE: u32 = 0x2;
/// A neighbour answers within milliseconds, and a working DNS server within a second.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

/// The addresses of `name`; none if DNS does not answer in time and never has.
pub async fn resolve(name: &str) -> Vec<IpAddr> {
    let answer = timeout(ANSWER_TIMEOUT, Resolver::shared().addresses(name)).await;
    answer.ok().and_then(Result::ok).unwrap_or_default()
}

/// Makes the kernel ask for the MAC address of `server`. It does so even if the connection fails.
pub async fn contact(server: SocketAddrV4) {
    let _ = timeout(ANSWER_TIMEOUT, TcpStream::connect(server)).await;
}

/// The neighbours of this machine; none if the kernel does not show them.
pub fn read() -> Neighbours {
    match (fs::read_to_string(TABLE), fs::read_to_string(ROUTES)) {
        (Ok(table), Ok(routes)) => without_routers(&table, &gateways(&routes)),
        (Err(_), _) | (_, Err(_)) => Neighbours::new(),
    }
}

/// A router may answer for addresses behind it (proxy ARP), so its MAC address says nothing about
/// who has them.
fn without_routers(table: &str, gateways: &BTreeSet<Ipv4Addr>) -> Neighbours {
    let entries: Vec<_> = table.lines().filter_map(complete_entry).collect();
    let routers: BTreeSet<Mac> = entries
        .iter()
        .filter(|(address, _)| gateways.contains(address))
        .map(|(_, mac)| *mac)
        .collect();

    entries.into_iter().filter(|(_, mac)| !routers.contains(mac)).collect()
}

/// `192.168.1.30  0x1  0x2  bc:24:11:00:00:d2  *  vmbr0`
fn complete_entry(line: &str) -> Option<(Ipv4Addr, Mac)> {
    let columns: Vec<&str> = line.split_whitespace().collect();
    let [address, _hardware, flags, mac, ..] = columns[..] else { return None };

    let flags = u32::from_str_radix(flags.strip_prefix("0x")?, 16).ok()?;
    if flags & COMPLETE == 0 {
        return None;
    }
    Some((address.parse().ok()?, mac.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_complete_entries_count_and_none_with_the_mac_address_of_a_router() {
        let table = "\
IP address       HW type     Flags       HW address            Mask     Device
192.168.1.1      0x1         0x2         bc:24:11:00:00:01     *        vmbr0
192.168.1.30     0x1         0x2         bc:24:11:00:00:d2     *        vmbr0
192.168.1.31     0x1         0x0         bc:24:11:00:00:d3     *        vmbr0
192.168.1.32     0x1         0x0         00:00:00:00:00:00     *        vmbr0
192.168.1.33     0x1         0x6         bc:24:11:00:00:d4     *        vmbr0
192.168.1.200    0x1         0x2         bc:24:11:00:00:01     *        vmbr0
";

        let found = without_routers(table, &[Ipv4Addr::new(192, 168, 1, 1)].into());

        let found: Vec<_> = found.iter().map(|(address, mac)| format!("{address} {mac}")).collect();
        assert_eq!(found, ["192.168.1.30 bc:24:11:00:00:d2", "192.168.1.33 bc:24:11:00:00:d4"]);
    }
}
