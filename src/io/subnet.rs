//! The subnets in which this machine has an address.

use std::fmt;
use std::net::IpAddr;

use nix::ifaddrs::{InterfaceAddress, getifaddrs};
use nix::sys::socket::SockaddrStorage;
use spot_model::Mac;
use spot_model::door::AddressRange;

/// It is shown as `192.168.1.0/24`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subnet {
    range: AddressRange,
    prefix_length: u8,
    /// This machine's address in it, and the interface that has it.
    pub own_address: IpAddr,
    pub interface: String,
}

impl Subnet {
    /// The smallest subnet of this machine that has `address`.
    pub fn around(address: IpAddr) -> Option<Subnet> {
        getifaddrs()
            .ok()?
            .filter_map(|entry| Subnet::of(&entry))
            .filter(|subnet| subnet.range.contains(address))
            .max_by_key(|subnet| subnet.prefix_length)
    }

    pub fn range(&self) -> AddressRange {
        self.range
    }

    /// The hardware address of its interface.
    pub fn mac(&self) -> Option<Mac> {
        getifaddrs()
            .ok()?
            .filter(|entry| entry.interface_name == self.interface)
            .find_map(|entry| entry.address?.as_link_addr()?.addr())
            .map(Mac)
    }

    fn of(entry: &InterfaceAddress) -> Option<Subnet> {
        let prefix_length = ipnet::ip_mask_to_prefix(ip(entry.netmask?)?).ok()?;
        let own_address = ip(entry.address?)?;
        let range = AddressRange::subnet(own_address, prefix_length)?;
        // A further address of an interface may have a label, as in `vmbr0:1`.
        let interface = entry.interface_name.split(':').next()?.to_owned();
        Some(Subnet { range, prefix_length, own_address, interface })
    }
}

impl fmt::Display for Subnet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.range.first(), self.prefix_length)
    }
}

fn ip(address: SockaddrStorage) -> Option<IpAddr> {
    address
        .as_sockaddr_in()
        .map(|four| IpAddr::V4(four.ip()))
        .or_else(|| address.as_sockaddr_in6().map(|six| IpAddr::V6(six.ip())))
}
