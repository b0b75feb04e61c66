//! The requests that a door ignores, such as those of a monitor.

use std::net::IpAddr;

use ipnet::IpNet;

/// The addresses from `first` to `last`, which are of the same family.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AddressRange {
    first: IpAddr,
    last: IpAddr,
}

impl AddressRange {
    /// Reads `192.168.1.5`, `192.168.1.0/28` or `192.168.1.5-192.168.1.9`, also for IPv6.
    pub fn parse(text: &str) -> Option<AddressRange> {
        let address = |text: &str| text.trim().parse::<IpAddr>().ok().map(|ip| ip.to_canonical());
        if let Some((network, length)) = text.split_once('/') {
            return AddressRange::subnet(address(network)?, length.parse().ok()?);
        }
        let (first, last) = text.split_once('-').unwrap_or((text, text));
        let first = address(first)?;
        let last = address(last)?;
        (first.is_ipv4() == last.is_ipv4() && first <= last).then_some(AddressRange { first, last })
    }

    /// The address in `192.168.1.5/24`, which is how `ip a` prints that of a single device. `None`
    /// if `text` is no subnet, or is written with the subnet's first address.
    pub fn device_in_subnet(text: &str) -> Option<IpAddr> {
        let address = text.split_once('/')?.0.trim().parse::<IpAddr>().ok()?.to_canonical();
        (AddressRange::parse(text)?.first != address).then_some(address)
    }

    pub fn subnet(address: IpAddr, length: u8) -> Option<AddressRange> {
        let subnet = IpNet::new(address, length).ok()?;
        Some(AddressRange { first: subnet.network(), last: subnet.broadcast() })
    }

    pub fn first(&self) -> IpAddr {
        self.first
    }

    pub fn includes(&self, other: AddressRange) -> bool {
        self.contains(other.first) && self.contains(other.last)
    }

    pub fn contains(&self, address: IpAddr) -> bool {
        (self.first..=self.last).contains(&address.to_canonical())
    }
}

impl From<IpAddr> for AddressRange {
    fn from(address: IpAddr) -> AddressRange {
        AddressRange { first: address.to_canonical(), last: address.to_canonical() }
    }
}

/// An ignored request neither wakes nor prolongs anything.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Ignored {
    pub clients: Vec<AddressRange>,
    /// Paths of HTTP requests; one that ends in `*` stands for all that begin like it.
    pub paths: Vec<String>,
    /// Parts of the `User-Agent` of HTTP requests, in small letters.
    pub agents: Vec<String>,
}

impl Ignored {
    pub fn is_empty(&self) -> bool {
        *self == Ignored::default()
    }

    pub fn has_client(&self, client: IpAddr) -> bool {
        self.clients.iter().any(|range| range.contains(client))
    }

    /// The query of `target` does not count.
    pub fn has_path(&self, target: &str) -> bool {
        let path = target.split_once('?').map_or(target, |(path, _)| path);
        self.paths.iter().any(|ignored| match ignored.strip_suffix('*') {
            Some(beginning) => path.starts_with(beginning),
            None => path == ignored,
        })
    }

    pub fn has_agent(&self, agent: &str) -> bool {
        let agent = agent.to_lowercase();
        self.agents.iter().any(|part| agent.contains(part))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_range_has_its_ends_and_nothing_beyond() {
        for (range, inside, outside) in [
            ("192.0.2.5", ["192.0.2.5", "::ffff:192.0.2.5"], ["192.0.2.4", "192.0.2.6"]),
            ("192.0.2.21/28", ["192.0.2.16", "192.0.2.31"], ["192.0.2.15", "192.0.2.32"]),
            ("192.0.2.5/32", ["192.0.2.5", "192.0.2.5"], ["192.0.2.4", "192.0.2.6"]),
            ("192.0.2.5-192.0.2.9", ["192.0.2.5", "192.0.2.9"], ["192.0.2.4", "192.0.2.10"]),
            ("0.0.0.0/0", ["0.0.0.0", "255.255.255.255"], ["::", "fd00::1"]),
            ("fd00::/64", ["fd00::", "fd00::ffff:0:0:1"], ["fd00:0:0:1::", "192.0.2.5"]),
        ] {
            let parsed = AddressRange::parse(range).unwrap();
            let has = |address: &str| parsed.contains(address.parse().unwrap());
            assert_eq!((inside.map(has), outside.map(has)), ([true; 2], [false; 2]), "{range}");
        }

        for text in
            ["", "kuma", "192.0.2.0/33", "192.0.2.9-192.0.2.5", "192.0.2.5-9", "1.1.1.1-::1"]
        {
            assert_eq!(AddressRange::parse(text), None, "{text}");
        }
    }

    #[test]
    fn a_path_matches_whole_unless_it_ends_in_a_star() {
        let paths = ["/", "/health", "/api/*"].map(str::to_owned).into();
        let ignored = Ignored { paths, ..Ignored::default() };
        assert!(["/", "/health?full=1", "/api/tags"].iter().all(|path| ignored.has_path(path)));
        assert!(!["/chat", "/healthy", "/api", ""].iter().any(|path| ignored.has_path(path)));
    }
}
