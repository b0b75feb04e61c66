//! Which frames of `spot up` arrive in each layout.

use anyhow::{Context, Result, ensure};

use crate::Case;
use crate::home::{Home, Setup};
use crate::layouts::Layout::{self, *};
use crate::layouts::Network;
use crate::namespaces::Machine;

pub const CASES: &[Case] = &[
    Case::new(PlainBridge, "an_outside_link_is_refused", an_outside_link_is_refused),
    Case::new(PlainBridge, "udp_arrives", udp_arrives),
    Case::new(PlainBridge, "udp_and_raw_frames_arrive", udp_and_raw_frames_arrive),
    Case::new(VlanAwareBridge, "udp_arrives", udp_arrives),
    Case::new(VlanAwareBridge, "udp_and_raw_frames_arrive", udp_and_raw_frames_arrive),
    Case::new(BridgePerVlan, "udp_and_raw_frames_arrive", udp_and_raw_frames_arrive),
    Case::new(ActiveBackupBond, "the_second_cable_is_enough", the_second_cable_is_enough),
    Case::new(LacpBond, "udp_and_raw_frames_arrive", udp_and_raw_frames_arrive),
    Case::new(OpenVswitch, "udp_and_raw_frames_arrive", udp_and_raw_frames_arrive),
    Case::new(SecondNetwork, "each_network_gets_its_broadcasts", each_network_gets_its_broadcasts),
    Case::new(SecondNetwork, "only_a_named_interface_is_used", only_a_named_interface_is_used),
    Case::new(OtherSubnet, "nothing_crosses_the_router", nothing_crosses_the_router),
    Case::new(
        OtherSubnet,
        "the_router_must_forward_broadcasts",
        the_router_must_forward_broadcasts,
    ),
];

pub const UDP_IN_LAN: &[&str] = &[
    "udp 192.168.1.255:7",
    "udp 192.168.1.255:9",
    "udp 255.255.255.255:7",
    "udp 255.255.255.255:9",
];
const UDP_IN_OTHER: &[&str] =
    &["udp 10.10.10.255:7", "udp 10.10.10.255:9", "udp 255.255.255.255:7", "udp 255.255.255.255:9"];
pub const RAW_FRAMES: &[&str] = &["raw broadcast", "raw unicast"];

/// The test's own safeguard. The "outside" is one more empty namespace.
fn an_outside_link_is_refused(layout: Layout) -> Result<()> {
    let network = Network::new(layout)?;
    let outside = Machine::new("outside")?;
    network.switch.connect("uplink", &outside, "eth0")?;

    let error = Home::start(network, Setup::default()).err().context("the service was started")?;
    ensure!(error.to_string().contains("\"uplink\""), "{error:#}");
    Ok(())
}

fn udp_arrives(layout: Layout) -> Result<()> {
    let home = Home::start(Network::new(layout)?, Setup::default())?;

    home.run(0, "up host2")?;
    home.expect_frames(UDP_IN_LAN, &[])
}

fn udp_and_raw_frames_arrive(layout: Layout) -> Result<()> {
    let home = Home::start(Network::new(layout)?, Setup { raw_frames: true, ..Setup::default() })?;

    home.run(0, "up host2")?;
    home.expect_frames(&[UDP_IN_LAN, RAW_FRAMES].concat(), &[])
}

fn the_second_cable_is_enough(layout: Layout) -> Result<()> {
    let home = Home::start(Network::new(layout)?, Setup::default())?;
    home.network.switch.ip("link set port1 down")?;

    home.run(0, "up host2")?;
    home.expect_frames(UDP_IN_LAN, &[])
}

fn each_network_gets_its_broadcasts(layout: Layout) -> Result<()> {
    let home = Home::start(Network::new(layout)?, Setup::default())?;

    home.run(0, "up host2")?;
    home.expect_frames(UDP_IN_LAN, UDP_IN_OTHER)
}

fn only_a_named_interface_is_used(layout: Layout) -> Result<()> {
    let setup = Setup { wake: "interface: vmbr0", ..Setup::default() };
    let home = Home::start(Network::new(layout)?, setup)?;

    home.run(0, "up host2")?;
    home.expect_frames(UDP_IN_LAN, &[])
}

fn nothing_crosses_the_router(layout: Layout) -> Result<()> {
    let home = Home::start(Network::new(layout)?, Setup { raw_frames: true, ..Setup::default() })?;

    wake_in_vain(&home)?;
    home.expect_frames(&[], &[UDP_IN_OTHER, RAW_FRAMES].concat())
}

fn the_router_must_forward_broadcasts(layout: Layout) -> Result<()> {
    let setup = || Setup { wake: "broadcast: 192.168.1.255", ..Setup::default() };

    let home = Home::start(Network::new(layout)?, setup())?;
    wake_in_vain(&home)?;
    home.expect_frames(&[], &[])?;

    let home = Home::start(Network::new(layout)?, setup())?;
    home.network.switch.enable("conf/all/bc_forwarding")?;
    home.network.switch.enable("conf/other/bc_forwarding")?;
    home.run(0, "up host2")?;
    home.expect_frames(&["udp 192.168.1.255:7", "udp 192.168.1.255:9"], &[])
}

fn wake_in_vain(home: &Home) -> Result<()> {
    // On the fast clock, three rounds take less time than a new port may need to come up.
    home.wait_until("the bridges forward", || home.network.bridges_forward())?;

    home.run(0, "up host2 --no-wait")?;
    home.wait_until("three rounds were sent", || {
        Ok(home.host2()?["wake"]["volleys"].as_u64() >= Some(3))
    })
}
