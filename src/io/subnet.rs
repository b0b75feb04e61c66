//! The subnets in which this machine has an address.

use std::fmt;
use std::net::IpAddr;

use nix::ifaddrs::{InterfaceAddress, getifaddrs};
use nix::sys::socket::SockaddrStorage;
use spot_model::door::AddressRange;

/// It is shown as `192.168.1.0/24`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Subnet {
    range: AddressRange,
    prefix_length: u32,
}

impl Subnet {
    /// The smallest subnet of this machine that has `address`.
    pub fn around(address: IpAddr) -> Option<Subnet> {
        let subnets = getifaddrs().ok()?.filter_map(|entry| Subnet::of(&entry));
        let around = subnets.filter(|subnet| subnet.range.contains(address));
        around.max_by_key(|subnet| subnet.prefix_length)
    }

    pub fn range(self) -> AddressRange {
        self.range
    }

    fn of(entry: &InterfaceAddress) -> Option<Subnet> {
        let prefix_length = match ip(entry.netmask?)? {
            IpAddr::V4(mask) => mask.to_bits().count_ones(),
            IpAddr::V6(mask) => mask.to_bits().count_ones(),
        };
        let range = AddressRange::subnet(ip(entry.address?)?, prefix_length)?;
        Some(Subnet { range, prefix_length })
    }
}

impl fmt::Display for Subnet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.range.first(), self.prefix_length)
    }
}

fn ip(address: SockaddrStorage) -> Option<IpAddr> {
    let four = address.as_sockaddr_in().map(|four| IpAddr::V4(four.ip()));
    four.or_else(|| address.as_sockaddr_in6().map(|six| IpAddr::V6(six.ip())))
}
