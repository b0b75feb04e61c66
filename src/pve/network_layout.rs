//! What the bridges, bonds and VLANs in a host's report mean for waking it.

use std::net::IpAddr;

use spot_model::Mac;

use crate::{Nic, ReportFacts, nics_behind};

impl ReportFacts {
    /// The host's addresses on the cards with these `macs`, or on all its cards if those carry
    /// none. Networks that end inside the host, such as Docker's, are left out.
    pub fn wired_addresses(&self, macs: &[Mac]) -> Vec<IpAddr> {
        let named = self
            .addresses_on(|nic| nic.mac.iter().chain(&nic.own_mac).any(|mac| macs.contains(mac)));
        if named.is_empty() { self.addresses_on(|nic| !nic.made) } else { named }
    }

    fn addresses_on(&self, is_wanted: impl Fn(&Nic) -> bool) -> Vec<IpAddr> {
        self.nics
            .iter()
            .flat_map(|nic| &nic.addresses)
            .filter(|address| nics_behind(&self.nics, address).into_iter().any(&is_wanted))
            .filter_map(|address| address.parse().ok())
            .filter(|address| !matches!(address, IpAddr::V6(six) if six.is_unicast_link_local()))
            .collect()
    }
}
