//! What the bridges, bonds and VLANs in a host's report mean for waking it.

use std::net::IpAddr;

use spot_model::{Mac, WakeCard, WolState};

use crate::{Nic, ReportFacts, nics_behind};

/// A Linux bond.
#[derive(Debug)]
pub struct Bond<'a> {
    pub name: &'a str,
    pub uses_lacp: bool,
    pub cards: Vec<&'a WakeCard>,
}

impl ReportFacts {
    /// The bond that the card with this name is part of.
    pub fn bond_of(&self, card: &str) -> Option<Bond<'_>> {
        let master_of = |name: &str| self.nic(name)?.master.as_deref();
        let name = master_of(card)?;
        Some(Bond {
            name,
            uses_lacp: self.nic(name)?.bond_mode.as_ref()? == "802.3ad",
            cards: self.cards.iter().filter(|card| master_of(&card.name) == Some(name)).collect(),
        })
    }

    /// The cabled cards that support Wake-on-LAN, if none with one of these `macs` does. Those that
    /// have it enabled come first.
    pub fn better_cards(&self, macs: &[Mac]) -> Vec<&WakeCard> {
        if !WakeCard::best_for(&self.cards, macs).is_some_and(|card| card.lacks_wol()) {
            return Vec::new();
        }

        [WolState::Armed, WolState::Disarmed]
            .into_iter()
            .flat_map(|state| self.cards.iter().filter(move |card| card.wol == state))
            .collect()
    }

    /// The host's IPv4 addresses in tagged VLANs, each with its tag.
    pub fn vlan_addresses(&self) -> Vec<(u16, IpAddr)> {
        let mut found = Vec::new();
        for nic in &self.nics {
            let of_port = || {
                self.nics
                    .iter()
                    .filter(|port| port.master.as_ref() == Some(&nic.name))
                    .find_map(|port| port.vlan)
            };
            // Linux does not know the tags of Open vSwitch, so only the name can show those.
            let Some(tag) = nic.vlan.or_else(of_port).or_else(|| vlan_in_name(&nic.name)) else {
                continue;
            };
            let addresses = nic.addresses.iter().filter_map(|address| address.parse().ok());
            found.extend(addresses.map(|address| (tag, IpAddr::V4(address))));
        }
        found
    }

    /// The host's addresses on the cards with these `macs`, or on all its cards if those carry
    /// none. Networks that end inside the host, such as Docker's, are left out.
    pub fn wired_addresses(&self, macs: &[Mac]) -> Vec<IpAddr> {
        let named = self
            .addresses_on(|nic| nic.mac.iter().chain(&nic.own_mac).any(|mac| macs.contains(mac)));
        if named.is_empty() { self.addresses_on(|nic| !nic.made) } else { named }
    }

    fn nic(&self, name: &str) -> Option<&Nic> {
        self.nics.iter().find(|nic| nic.name == name)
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

/// The tag in a conventional name of an interface: `vmbr0.10`, `vmbr0v10` or `vlan10`.
pub fn vlan_in_name(interface: &str) -> Option<u16> {
    let tag = interface
        .rsplit_once('.')
        .or_else(|| interface.strip_prefix("vmbr")?.split_once('v'))
        .map(|(_, tag)| tag)
        .or_else(|| interface.strip_prefix("vlan"))?;
    tag.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorded(layout: &str) -> ReportFacts {
        let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/recorded/linux/network");
        let text = std::fs::read_to_string(format!("{directory}/report-{layout}.txt")).unwrap();
        ReportFacts::read(&text, "host2", |node| node.into())
    }

    #[test]
    fn the_recorded_layouts_are_understood() {
        let lan = "192.168.1.12";
        for (layout, address, cards, vlan, lacp) in [
            ("plain", lan, "eno1", None, None),
            ("aware", lan, "eno1", Some(10), None),
            ("trad", lan, "eno1", Some(10), None),
            ("bond-ab", lan, "eno1 eno2", None, Some(false)),
            ("bond-lacp", lan, "eno1 eno2", Some(10), Some(true)),
            ("ovs", lan, "eno1 eno2", Some(10), None),
            ("second", lan, "eno1", None, None),
            ("mesh", lan, "eno1 eno2", None, None),
            ("tengig", lan, "enp3s0", None, None),
            ("v6", "fd00:1::12", "eno1 eno2", None, None),
        ] {
            let report = recorded(layout);
            let behind = nics_behind(&report.nics, address);
            let names: Vec<_> = behind.iter().map(|nic| nic.name.as_str()).collect();
            assert_eq!(names.join(" "), cards, "{layout}");
            assert_eq!(report.bond_of("eno1").map(|bond| bond.uses_lacp), lacp, "{layout}");

            let address: IpAddr = address.parse().unwrap();
            let mut wired = report.wired_addresses(&["a8:a1:59:00:01:02".parse().unwrap()]);
            wired.dedup();
            assert_eq!(wired, [address], "{layout}");
            assert_eq!(
                report.vlan_addresses(),
                vlan.map(|tag| (tag, address)).as_slice(),
                "{layout}"
            );
        }
    }

    #[test]
    fn the_networks_of_docker_and_vpns_are_not_wired() {
        let expected = [[10, 10, 10, 2], [192, 168, 1, 12]].map(IpAddr::from);
        assert_eq!(recorded("second").wired_addresses(&[]), expected);
    }

    #[test]
    fn conventional_names_show_their_vlan() {
        assert_eq!(["vmbr0.10", "vmbr0v10", "vlan10"].map(vlan_in_name), [Some(10); 3]);
        assert_eq!(["vmbr10", "enp3s0v1"].map(vlan_in_name), [None; 2]);
    }
}
