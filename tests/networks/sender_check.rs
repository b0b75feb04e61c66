//! A host to which no packet can be sent stays on, and a failed send is shown at once.
//!
//! In these cases the policy names `vmbr0`. Without an address on it, root could still send raw
//! frames, but the service under the shipped unit can send nothing.

use std::time::Duration;

use anyhow::{Result, ensure};
use spot_testkit::running::Running;

use crate::Case;
use crate::delivery::{RAW_FRAMES, UDP_IN_LAN};
use crate::home::{Home, Host2, Setup, items};
use crate::layouts::Layout::{self, *};
use crate::layouts::Network;

pub const CASES: &[Case] = &[
    Case::new(VlanAwareBridge, "a_test_wake_is_refused", a_test_wake_is_refused),
    Case::new(
        VlanAwareBridge,
        "doctor_names_the_right_interface",
        doctor_names_the_right_interface,
    ),
    Case::new(BridgeWithoutAddress, "a_test_wake_is_refused", a_test_wake_is_refused),
    Case::new(
        BridgeWithoutAddress,
        "doctor_names_the_right_interface",
        doctor_names_the_right_interface,
    ),
    Case::new(BridgeWithoutAddress, "raw_frames_are_enough", raw_frames_are_enough),
    Case::new(BridgeWithoutAddress, "a_relay_is_enough", a_relay_is_enough),
    Case::new(BridgeWithoutAddress, "the_host_stays_on", the_host_stays_on),
    Case::new(PlainBridge, "the_check_is_repeated", the_check_is_repeated),
    Case::new(BridgeWithoutAddress, "down_warns_and_obeys", down_warns_and_obeys),
    Case::new(BridgeWithoutAddress, "up_shows_a_failed_send", up_shows_a_failed_send),
    Case::new(PlainBridge, "a_test_wake_shows_a_failed_send", a_test_wake_shows_a_failed_send),
];

const UNTESTED: &str = "interface: vmbr0";
const PROVEN: &str = "interface: vmbr0, proven: true";
const CAUSE: &str = "vmbr0 has no IPv4 address";

const ADD_ADDRESS: &str = "address add 192.168.1.21/24 dev vmbr0";
const REMOVE_ADDRESS: &str = "address flush dev vmbr0";

const MIGRATION: &str = "/nodes/host2/qemu/100/migrate";
const POWER_OFF: &str = "/nodes/host2/status";

fn a_test_wake_is_refused(layout: Layout) -> Result<()> {
    let home = start(layout, Host2::On, UNTESTED)?;

    let output = home.run(1, "test-wake host2")?;

    ensure!(output.contains(CAUSE), "{output}");
    ensure!(home.changes()?.is_empty(), "{:?}", home.changes()?);
    home.expect_frames(&[], &[])
}

fn doctor_names_the_right_interface(layout: Layout) -> Result<()> {
    let home = start(layout, Host2::On, UNTESTED)?;

    let output = home.run(1, "doctor")?;

    ensure!(output.contains(CAUSE), "{output}");
    ensure!(output.contains(&format!("interface: {}", layout.interface())), "{output}");
    home.expect_frames(&[], &[])
}

fn raw_frames_are_enough(layout: Layout) -> Result<()> {
    let setup = Setup { host2: Host2::On, wake: UNTESTED, raw_frames: true };
    let home = Home::start(Network::new(layout)?, setup)?;
    wait_for_link(&home)?;

    home.run(0, "test-wake host2")?;
    home.expect_frames(RAW_FRAMES, &[])
}

/// The relay is simulated, so its packet is not on the test network.
fn a_relay_is_enough(layout: Layout) -> Result<()> {
    let home = start(layout, Host2::DueToSleep, "interface: vmbr0, proven: true, relay: host1")?;

    wait_for_request(&home, POWER_OFF)?;
    home.run(0, "up host2 --alone")?;

    wait_for_request(&home, "/nodes/host2/wakeonlan")?;
    home.expect_frames(&[], &[])
}

fn the_host_stays_on(layout: Layout) -> Result<()> {
    let home = start(layout, Host2::DueToSleep, PROVEN)?;

    wait_until_kept_on(&home)?;
    ensure!(home.changes()?.is_empty(), "{:?}", home.changes()?);

    // Nothing else has kept it on, and a successful check sends nothing either.
    home.network.sender.ip(ADD_ADDRESS)?;
    wait_for_request(&home, POWER_OFF)?;
    home.expect_frames(&[], &[])
}

/// The address disappears while the last guest is leaving.
fn the_check_is_repeated(layout: Layout) -> Result<()> {
    let home = start(layout, Host2::DueToSleep, PROVEN)?;

    wait_for_request(&home, MIGRATION)?;
    home.network.sender.ip(REMOVE_ADDRESS)?;

    home.wait_until("the VM has left", || Ok(items(&home.host2()?["guests"]).count() == 0))?;
    wait_until_kept_on(&home)?;
    ensure!(!was_requested(&home, POWER_OFF)?, "host2 was powered off");
    home.expect_frames(&[], &[])
}

fn down_warns_and_obeys(layout: Layout) -> Result<()> {
    let home = start(layout, Host2::On, PROVEN)?;

    let output = home.run(0, "down host2")?;

    ensure!(output.contains(CAUSE), "{output}");
    ensure!(home.changes()? == [MIGRATION, POWER_OFF], "{:?}", home.changes()?);
    Ok(())
}

fn up_shows_a_failed_send(layout: Layout) -> Result<()> {
    let home = start(layout, Host2::Off, PROVEN)?;

    let up = Running::start(&mut home.spot("up host2"));

    expect_failed_send(home, up)
}

fn a_test_wake_shows_a_failed_send(layout: Layout) -> Result<()> {
    let home = start(layout, Host2::On, UNTESTED)?;
    wait_for_link(&home)?;

    let test_wake = Running::start(&mut home.spot("test-wake host2"));
    wait_for_request(&home, POWER_OFF)?;
    home.network.sender.ip(REMOVE_ADDRESS)?;

    expect_failed_send(home, test_wake)
}

/// The command shows the cause while it still waits, so it succeeds once the network is repaired.
fn expect_failed_send(home: Home, mut command: Running) -> Result<()> {
    command.says(CAUSE);
    let why = home.run(0, "why host2")?;
    ensure!(why.contains("packets sent: 0"), "{why}");

    home.network.sender.ip(ADD_ADDRESS)?;
    home.wait_for_exit(0, command)?;
    home.expect_frames(UDP_IN_LAN, &[])
}

fn start(layout: Layout, host2: Host2, wake: &'static str) -> Result<Home> {
    Home::start(Network::new(layout)?, Setup { host2, wake, raw_frames: false })
}

/// Waits until the service has seen the link of `vmbr0`. Before that, it refuses a test wake.
fn wait_for_link(home: &Home) -> Result<()> {
    home.wait_until("vmbr0 has a link", || home.network.sender.has_link("vmbr0"))?;

    let last_poll = home.now()?;
    home.wait_until("the service has polled again", || Ok(home.now()? > last_poll))
}

/// Waits until host2 should sleep and the sender blocks that, and then for long enough that a
/// power-off would have followed.
fn wait_until_kept_on(home: &Home) -> Result<()> {
    home.wait_until("the sender keeps host2 on", || {
        ensure!(!was_requested(home, POWER_OFF)?, "host2 was powered off");

        let host = home.host2()?;
        Ok(host["desired"] == "rest"
            && items(&host["holds"]).any(|hold| hold["code"] == "no_sender"))
    })?;

    let end = home.now()? + Duration::from_mins(2);
    home.wait_until("two more minutes have passed", || Ok(home.now()? >= end))
}

fn wait_for_request(home: &Home, path: &str) -> Result<()> {
    home.wait_until(&format!("{path} is requested"), || was_requested(home, path))
}

fn was_requested(home: &Home, path: &str) -> Result<bool> {
    Ok(home.changes()?.iter().any(|requested| requested == path))
}
