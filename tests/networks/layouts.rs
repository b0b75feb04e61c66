//! The network layouts of the machine that runs `spot`.
//!
//! ```text
//! sender             switch                                listeners
//!   eno1 ── port1      lan    192.168.1.1/24, VLAN 10  ──  sleeper
//!   eno2 ── port2      other  10.10.10.1/24, untagged  ──  bystander
//! ```
//!
//! A layout configures the sender, and attaches its two ports to the networks of the switch.

use anyhow::Result;

use crate::namespaces::{Machine, check_isolated, output_of};
use crate::open_vswitch::OpenVswitch;

#[derive(Clone, Copy, Debug)]
pub enum Layout {
    /// PVE's default.
    PlainBridge,
    /// `vmbr0` is only for guests, and the address is on `eno2`, in the same network.
    BridgeWithoutAddress,
    /// The address is on `vmbr0.10`.
    VlanAwareBridge,
    /// The address is on `vmbr0v10`, whose port is `eno1.10`.
    BridgePerVlan,
    ActiveBackupBond,
    LacpBond,
    /// The address is on an internal port with the tag 10.
    OpenVswitch,
    /// The default route leads to the other network, by `eno2`.
    SecondNetwork,
    /// The sender is only in the other network, and the switch routes.
    OtherSubnet,
}

impl Layout {
    /// Whether it needs more of the kernel than bridges and veth pairs.
    pub fn needs_modules(self) -> bool {
        use Layout::*;
        match self {
            PlainBridge | BridgeWithoutAddress | SecondNetwork | OtherSubnet => false,
            VlanAwareBridge | BridgePerVlan | ActiveBackupBond | LacpBond | OpenVswitch => true,
        }
    }

    /// The sender's interface that has its main address.
    pub fn interface(self) -> &'static str {
        use Layout::*;
        match self {
            PlainBridge | ActiveBackupBond | LacpBond | SecondNetwork | OtherSubnet => "vmbr0",
            BridgeWithoutAddress => "eno2",
            VlanAwareBridge => "vmbr0.10",
            BridgePerVlan => "vmbr0v10",
            OpenVswitch => "vlan10",
        }
    }
}

pub fn kernel_has_modules() -> Result<bool> {
    let probe = Machine::new("probe")?;
    let links = probe.ip("link add bond0 type bond
        link add vmbr0 type bridge vlan_filtering 1
        link add vmbr0.10 link vmbr0 type vlan id 10");
    Ok(links.is_ok() && output_of(probe.command("ovs-dpctl").args(["add-dp", "probe"])).is_ok())
}

pub struct Network {
    open_vswitch: Option<OpenVswitch>,
    pub sender: Machine,
    pub switch: Machine,
    /// Has the two listening cards, which have no address, like that of a host that is off.
    pub listeners: Machine,
}

impl Network {
    pub fn new(layout: Layout) -> Result<Network> {
        let mut network = Network::cabled()?;
        network.configure_switch(layout)?;
        network.configure_sender(layout)?;
        network.assign_addresses(layout)?;
        Ok(network)
    }

    pub fn check_isolated(&self) -> Result<()> {
        check_isolated(&[&self.sender, &self.switch, &self.listeners])
    }

    /// Whether all ports of all bridges forward. The kernel notices a new link up to a second late.
    pub fn bridges_forward(&self) -> Result<bool> {
        let ports = |machine: &Machine| output_of(machine.command("bridge").arg("link"));
        let all_ports = ports(&self.sender)? + &ports(&self.switch)?;
        Ok(all_ports.lines().all(|port| port.contains("state forwarding")))
    }

    fn cabled() -> Result<Network> {
        let sender = Machine::new("sender")?;
        let switch = Machine::new("switch")?;
        let listeners = Machine::new("listeners")?;

        switch.connect("port1", &sender, "eno1")?;
        switch.connect("port2", &sender, "eno2")?;
        switch.connect("port3", &listeners, "sleeper")?;
        switch.connect("port4", &listeners, "bystander")?;
        listeners.ip("link set sleeper up\nlink set bystander up")?;
        switch.ip("link add lan up type bridge
            link add other up type bridge
            address add 192.168.1.1/24 dev lan
            address add 10.10.10.1/24 dev other
            link set port3 up master lan
            link set port4 up master other")?;
        switch.enable("ip_forward")?;

        Ok(Network { open_vswitch: None, sender, switch, listeners })
    }

    fn configure_switch(&self, layout: Layout) -> Result<()> {
        self.switch.ip(match layout {
            Layout::PlainBridge => "link set port1 up master lan",
            Layout::OtherSubnet => "link set port1 up master other",
            Layout::BridgeWithoutAddress | Layout::ActiveBackupBond => {
                "link set port1 up master lan
                 link set port2 up master lan"
            }
            Layout::SecondNetwork => {
                "link set port1 up master lan
                 link set port2 up master other"
            }
            Layout::VlanAwareBridge | Layout::BridgePerVlan | Layout::OpenVswitch => {
                "link set port1 up master other
                 link add port1.10 link port1 up master lan type vlan id 10"
            }
            Layout::LacpBond => {
                "link add lag up type bond mode 802.3ad miimon 100 lacp_rate fast
                 link set port1 master lag
                 link set port2 master lag
                 link set lag master lan"
            }
        })
    }

    fn configure_sender(&mut self, layout: Layout) -> Result<()> {
        let sender = &self.sender;
        let bridge_on_bond = |mode: &str| {
            sender.ip(&format!(
                "link add bond0 up type bond miimon 100 mode {mode}
                 link set eno1 master bond0
                 link set eno2 master bond0
                 link add vmbr0 up type bridge
                 link set bond0 master vmbr0"
            ))
        };

        match layout {
            Layout::PlainBridge
            | Layout::BridgeWithoutAddress
            | Layout::SecondNetwork
            | Layout::OtherSubnet => sender.ip("link add vmbr0 up type bridge
                link set eno1 up master vmbr0")?,
            Layout::VlanAwareBridge => {
                sender.ip("link add vmbr0 up type bridge vlan_filtering 1
                    link set eno1 up master vmbr0
                    link add vmbr0.10 link vmbr0 type vlan id 10")?;
                for member in ["vlan add vid 10 dev eno1", "vlan add vid 10 dev vmbr0 self"] {
                    output_of(sender.command("bridge").args(member.split(' ')))?;
                }
            }
            Layout::BridgePerVlan => sender.ip("link add vmbr0 up type bridge
                link set eno1 up master vmbr0
                link add vmbr0v10 type bridge
                link add eno1.10 link eno1 up master vmbr0v10 type vlan id 10")?,
            Layout::ActiveBackupBond => bridge_on_bond("active-backup")?,
            Layout::LacpBond => bridge_on_bond("802.3ad lacp_rate fast")?,
            Layout::OpenVswitch => {
                let commands = "add-br vmbr0 -- add-port vmbr0 eno1 \
                    -- add-port vmbr0 vlan10 tag=10 -- set interface vlan10 type=internal";
                self.open_vswitch = Some(OpenVswitch::start(sender, commands)?);
                sender.ip("link set eno1 up\nlink set vmbr0 up")?;
            }
        }
        Ok(())
    }

    fn assign_addresses(&self, layout: Layout) -> Result<()> {
        let subnet = if matches!(layout, Layout::OtherSubnet) { "10.10.10" } else { "192.168.1" };
        let interface = layout.interface();
        self.sender.ip(&format!(
            "link set lo up
             link set {interface} up
             address add {subnet}.11/24 dev {interface}
             route add default via {subnet}.1"
        ))?;

        if matches!(layout, Layout::SecondNetwork) {
            self.sender.ip("link set eno2 up
                address add 10.10.10.11/24 dev eno2
                route replace default via 10.10.10.1")?;
        }
        Ok(())
    }
}
