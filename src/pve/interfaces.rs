//! The network interfaces in a host's report.

use spot_model::Mac;

/// One interface as `ip -details address` shows it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Nic {
    pub name: String,
    pub mac: Option<Mac>,
    /// The permanent address, if it differs from the current one.
    pub own_mac: Option<Mac>,
    pub addresses: Vec<String>,
    /// The bridge or bond it is part of.
    pub master: Option<String>,
    /// The interface on which a VLAN lies.
    pub carrier: Option<String>,
    /// A virtual interface: a bridge, a bond, a VLAN, a guest's tap or veth.
    pub made: bool,
    /// A bridge or an internal port of Open vSwitch.
    pub is_ovs: bool,
    /// The mode of a Linux bond, such as `802.3ad`.
    pub bond_mode: Option<String>,
    /// The tag of a VLAN interface.
    pub vlan: Option<u16>,
}

/// Further types of virtual interfaces, as `ip -details` names them.
const VIRTUAL_TYPES: [&str; 7] =
    ["bridge", "veth", "tun", "vxlan", "dummy", "macvlan", "wireguard"];
/// Enough for 32 bridges and a thousand guests; anything longer is no list of network cards.
const NICS_AT_MOST: usize = 4_096;

/// The interfaces in a report's `ip -details -statistics address`.
pub(crate) fn nics(report: &str) -> Vec<Nic> {
    let lines = report
        .lines()
        .skip_while(|line| !line.starts_with("# ip -details -statistics a"))
        .skip(1)
        .take_while(|line| !line.starts_with("# ") && !line.starts_with("===="));

    let mut nics: Vec<Nic> = Vec::new();
    for line in lines {
        if let Some(nic) = heading(line) {
            if nics.len() == NICS_AT_MOST {
                break;
            }
            nics.push(nic);
            continue;
        }

        let Some(nic) = nics.last_mut() else { continue };
        let mut words = line.split_whitespace();
        match words.next() {
            Some("link/ether") => {
                nic.mac = words.next().and_then(|word| word.parse().ok());
                nic.own_mac = words
                    .skip_while(|word| *word != "permaddr")
                    .nth(1)
                    .and_then(|word| word.parse().ok());
            }
            Some("inet" | "inet6") => {
                let address = words.next().and_then(|word| word.split('/').next());
                nic.addresses.extend(address.map(str::to_owned));
            }
            Some("bond") => {
                nic.made = true;
                nic.bond_mode = words.skip_while(|word| *word != "mode").nth(1).map(str::to_owned);
            }
            Some("vlan") => {
                nic.made = true;
                nic.vlan =
                    words.skip_while(|word| *word != "id").nth(1).and_then(|id| id.parse().ok());
            }
            Some("openvswitch") => {
                nic.made = true;
                nic.is_ovs = true;
            }
            Some(word) => nic.made |= VIRTUAL_TYPES.contains(&word),
            None => {}
        }
    }

    nics
}

/// `2: enp1s0: <BROADCAST,…> mtu 1500 qdisc fq master vmbr0 state UP …`
fn heading(line: &str) -> Option<Nic> {
    let (number, rest) = line.split_once(": ")?;
    number.parse::<u32>().ok()?;
    let (name, rest) = rest.split_once(": ")?;
    // `eno1.7@eno1` or `vlan7@eno1` is a VLAN on eno1.
    let (name, on) = name.split_once('@').map_or((name, None), |(name, on)| (name, Some(on)));
    let master = rest.split_whitespace().skip_while(|word| *word != "master").nth(1);

    Some(Nic {
        name: name.to_owned(),
        master: master.map(str::to_owned),
        carrier: on.map(str::to_owned),
        made: on.is_some(),
        ..Nic::default()
    })
}
