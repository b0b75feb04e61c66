//! The version, the bridges, the addresses and the mounts of a host, from its report.
//!
//! `GET /nodes/{n}/network` would need a further privilege, silently leaves out what the token may
//! not see, and lists bridges that are only configured. The report shows what the kernel has.

use std::collections::BTreeSet;

use spot_model::Equipment;

use super::evidence::{command, interface_addresses, section};

/// What `report` shows. A part that cannot be read stays unknown.
pub fn read(report: &str) -> Equipment {
    let output = |title, name| command(&section(report, title).ok()?, name).ok();
    let versions = output("general system info", "pveversion --verbose").unwrap_or_default();
    let addresses =
        output("info about network", "ip -details -statistics address").unwrap_or_default();
    let bridges = bridges(&addresses, &section(report, "info about network").unwrap_or_default());

    Equipment {
        architecture: None,
        version: version(&versions),
        bridges_without_vlans: &bridges & &without_vlans(&addresses),
        bridges,
        addresses: interface_addresses(report).into_iter().collect(),
        mounts: crate::mounts::read(report),
    }
}

/// `pve-manager: 9.2.11 (running version: 9.2.11/14a22df35955d97d)`
fn version(versions: &str) -> Option<String> {
    let line = versions.lines().find_map(|line| line.strip_prefix("pve-manager: "))?;
    line.split_whitespace().next().map(str::to_owned)
}

/// The bridges of Linux and Open vSwitch, which include the VNets of PVE's SDN. `network` has the
/// host's configuration files.
fn bridges(addresses: &str, network: &[&str]) -> BTreeSet<String> {
    let mut bridges = BTreeSet::new();
    let mut interface = None;
    for line in addresses.lines() {
        if !line.starts_with(char::is_whitespace) {
            // `3: vmbr0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 …`
            interface = line.split(": ").nth(1);
        } else if matches!(line.split_whitespace().next(), Some("bridge" | "openvswitch")) {
            bridges.extend(interface);
        }
    }

    let configured: BTreeSet<_> = network
        .iter()
        .filter_map(|line| line.trim_start().strip_prefix("iface "))
        .filter_map(|rest| rest.split_whitespace().next())
        .collect();

    // A bridge that PVE has made for a running guest disappears with that guest.
    bridges
        .iter()
        .filter(|name| configured.contains(**name) || !is_made_for_a_guest(name, &bridges))
        .map(|name| (*name).to_owned())
        .collect()
}

/// The Linux bridges that are not VLAN-aware, and to which only guests are connected.
fn without_vlans(addresses: &str) -> BTreeSet<String> {
    const PORTS_OF_GUESTS: [&str; 3] = ["tap", "veth", "fwpr"];

    let mut plain = BTreeSet::new();
    let mut connected = BTreeSet::new();
    let mut interface = "";
    for line in addresses.lines() {
        if !line.starts_with(char::is_whitespace) {
            interface = line.split(": ").nth(1).unwrap_or_default();
            if !PORTS_OF_GUESTS.iter().any(|prefix| interface.starts_with(prefix)) {
                connected.extend(line.split(' ').skip_while(|word| *word != "master").nth(1));
            }
        } else if line.contains(" vlan_filtering 0") {
            plain.insert(interface);
        }
    }

    plain.difference(&connected).map(|name| (*name).to_owned()).collect()
}

/// PVE adds `fwbr100i0` for the firewall of a guest and `vmbr0v10` for its VLAN when it starts.
fn is_made_for_a_guest(name: &str, bridges: &BTreeSet<&str>) -> bool {
    let begins_with_digit = |text: &str| text.starts_with(|c: char| c.is_ascii_digit());
    let of_firewall = name.strip_prefix("fwbr").or(name.strip_prefix("fwln"));
    of_firewall.is_some_and(begins_with_digit)
        || name
            .rsplit_once('v')
            .is_some_and(|(bridge, tag)| bridges.contains(bridge) && tag.parse::<u16>().is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    const REPORT: &str = "\
==== general system info ====

# pveversion --verbose
proxmox-ve: 9.2.0 (running kernel: 6.17.2-pve)
pve-manager: 9.2.11 (running version: 9.2.11/14a22df35955d97d)

==== info about virtual guests ====

# ip -details -statistics address
9: described: <UP> mtu 1500
    bridge forward_delay 0

==== info about network ====

# ip -details -statistics address
2: eno1: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc mq master vmbr0 state UP
    bridge_slave state forwarding priority 32
3: vmbr0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP
    link/ether a8:a1:59:00:00:02 brd ff:ff:ff:ff:ff:ff promiscuity 0
    bridge forward_delay 0 hello_time 200 max_age 2000
4: vmbr1: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UNKNOWN
    openvswitch numtxqueues 1 numrxqueues 1
5: dev10: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP
    bridge forward_delay 0
6: fwbr100i0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP
    bridge forward_delay 0
7: vmbr0v10: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500 qdisc noqueue state UP
    bridge forward_delay 0

# ip -details -4 route show
";

    #[test]
    fn the_report_shows_the_version_and_the_bridges_that_last() {
        let found = read(REPORT);
        assert_eq!(found.version.as_deref(), Some("9.2.11"));
        assert_eq!(found.bridges.iter().collect::<Vec<_>>(), ["dev10", "vmbr0", "vmbr1"]);
    }

    #[test]
    fn only_a_plain_bridge_without_a_port_refuses_vlan_tags() {
        let with_filtering = |flag: u8| {
            let report = REPORT
                .replace("forward_delay 0", &format!("vlan_filtering {flag}"))
                .replace("6: fwbr", "8: tap100i0: <UP> master dev10\n6: fwbr");
            read(&report).bridges_without_vlans.into_iter().collect::<Vec<_>>()
        };
        assert_eq!(with_filtering(0), ["dev10"]);
        assert!(with_filtering(1).is_empty());
    }

    #[test]
    fn a_report_without_these_commands_shows_nothing() {
        assert_eq!(read(&REPORT.replace("# ", "#")), Equipment::default());
        assert_eq!(read(""), Equipment::default());
    }
}
