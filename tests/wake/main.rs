//! Which wake-up packets arrive, and which are lost silently, in real networks.
//!
//! Each case that was once measured is a test: the usual way of sending, and what `spot` does in
//! its place. Receivers capture raw frames on links without any configuration, like the network
//! card of a host that is off. Debian's `wakeonlan` and `etherwake` confirm the format: their
//! packets must wake the simulated hosts.
//!
//! The tests in `doors` have real clients call a guest that is off.
//!
//! Needs root, `ip`, those two programs and the clients; `tests/run wake` installs what is missing.

mod doors;
mod guest;
mod inside;
mod knocks;
mod lan;
mod wires;

use std::process::ExitCode;
use std::time::Duration;

use knocks::{GAMES, Home, LLM, OTHER};
use libtest_mimic::{Arguments, Failed, Trial};
use spot_model::{HostName, WolTarget};
use spot_sim::World;
use spot_testkit::sample;
use wires::{SLEEPER, TestNetwork, done, ways};

/// The first argument of this program when it runs inside a machine.
const INSIDE: &str = "inside";
/// The tests of doors mostly wait for the network, so more of them run together than there are cores.
const DOORS_AT_ONCE: usize = 5;

type Test = fn() -> Result<(), Failed>;

const TESTS: &[(&str, Test)] = &[
    ("a_subnet_broadcast_arrives", a_subnet_broadcast_arrives),
    ("any_port_will_do", any_port_will_do),
    ("a_password_follows_the_addresses", a_password_follows_the_addresses),
    ("an_address_without_its_broadcast_will_do", an_address_without_its_broadcast_will_do),
    ("everybody_needs_a_default_route", a_broadcast_needs_a_default_route),
    ("everybody_goes_out_of_the_wrong_card", a_broadcast_leaves_by_the_wrong_nic),
    ("everybody_from_an_address_arrives", a_broadcast_from_an_address_arrives),
    ("everybody_by_a_device_arrives", a_broadcast_by_interface_arrives),
    ("a_frame_to_everybody_arrives", a_broadcast_frame_arrives),
    ("a_frame_to_the_sleeper_arrives", a_unicast_frame_arrives),
    ("debians_wakeonlan_wakes_a_simulated_host", debians_wakeonlan),
    ("debians_wakeonlan_without_an_address_needs_a_route", debians_wakeonlan_by_route),
    ("debians_etherwake_wakes_a_simulated_host", debians_etherwake),
    ("unicast_arrives_while_the_neighbour_is_known", unicast_while_the_neighbour_is_known),
    ("unicast_is_lost_when_nobody_answers_for_it", unicast_without_an_answer),
    ("a_router_forwards_a_broadcast_only_when_told_to", a_router_forwards_only_when_told),
    ("a_socket_must_ask_for_broadcast", a_socket_must_ask_for_broadcast),
    ("a_lone_address_has_no_broadcast", a_lone_address_has_no_broadcast),
    ("a_learned_port_leads_a_frame_astray", a_learned_port_leads_a_frame_astray),
    ("a_port_without_broadcasts_still_takes_a_frame", a_port_without_broadcasts),
    ("a_card_that_is_down_hears_again_when_up", a_nic_that_was_down_receives_again),
    ("a_bare_bridge_sends_frames", a_bare_bridge_sends_frames),
    ("every_interface_is_used_unless_one_is_named", every_interface_unless_one_is_named),
    ("an_ordinary_user_sends_datagrams", an_ordinary_user_sends_datagrams),
    ("an_interface_that_is_down_is_named", an_interface_that_is_down_is_named),
    ("with_wake_only_nothing_leaves_loopback", with_wake_only_nothing_leaves_loopback),
    ("a_packet_for_a_guest_wakes_its_host", a_packet_for_a_guest_wakes_its_host),
    ("foreign_packets_change_nothing", foreign_packets_change_nothing),
];

fn main() -> ExitCode {
    let words: Vec<String> = std::env::args().skip(1).collect();
    if words.first().is_some_and(|word| word == INSIDE) {
        return match inside::act(&words[1..]) {
            Ok(()) => ExitCode::SUCCESS,
            Err(why) => {
                eprintln!("{why}");
                ExitCode::FAILURE
            }
        };
    }

    let arguments = Arguments::from_args();
    let missing = missing().map(|why| format!("no namespaces for wake-up packets: {why}"));
    let trials_of = |tests: &[(&str, Test)]| {
        let trials = tests.iter().map(|(name, test)| Trial::test(*name, *test)).collect();
        sample::unless_missing(missing.as_deref(), trials)
    };

    let test_threads = arguments.test_threads.or(Some(DOORS_AT_ONCE));
    let side_by_side = Arguments { test_threads, ..arguments.clone() };
    let doors = libtest_mimic::run(&side_by_side, trials_of(doors::TESTS));
    let packets = libtest_mimic::run(&arguments, trials_of(TESTS));
    if doors.has_failed() { doors.exit_code() } else { packets.exit_code() }
}

/// Why the test cannot run here.
fn missing() -> Option<String> {
    for program in ["ip", "wakeonlan", "etherwake", "setpriv", "sysctl", "curl", "ssh", "smbclient"]
    {
        if done("sh", &["-c", &format!("command -v {program}")]).is_err() {
            return Some(format!("{program} is not installed"));
        }
    }

    let name = format!("spot-{}-try", std::process::id());
    done("ip", &["netns", "add", &name])
        .and_then(|_| done("ip", &["netns", "del", &name]))
        .err()
        .map(|why| why.message().unwrap_or("no namespaces (root?)").to_owned())
}

/// The sleeping host as a policy describes it.
fn way() -> WolTarget {
    WolTarget {
        mac: SLEEPER.parse().expect("an address"),
        broadcast: None,
        interface: None,
        password_credential: None,
        relay: None,
    }
}

/// Sends `spot`'s own round of packets from `home`; returns its output.
fn send_wake_packets(network: &TestNetwork, way: &WolTarget) -> Result<String, Failed> {
    network.says("home", &["volley", &serde_json::to_string(&[way])?])
}

/// Everything that `spot` sends to one host from one address.
const WHOLE: [&str; 6] = [
    "broadcast frame",
    "frame to the sleeper",
    "udp 10.77.0.255:7",
    "udp 10.77.0.255:9",
    "udp 255.255.255.255:7",
    "udp 255.255.255.255:9",
];

/// The packets that arrive at the sleeping host while `send` runs.
fn arriving(
    network: &TestNetwork,
    send: impl FnOnce() -> Result<(), Failed>,
) -> Result<Vec<String>, Failed> {
    let listener = network.listen("sleeper", "eno1")?;
    send()?;
    Ok(ways(&network.heard(listener, "p-sleeper")?))
}

/// Sends a datagram from `home`; returns the kernel's result and the packets that arrived.
fn datagram(network: &TestNetwork, arguments: &[&str]) -> Result<(String, Vec<String>), Failed> {
    let mut said = String::new();
    let words = [&["udp"], arguments].concat();
    let arrived = arriving(network, || {
        said = network.says("home", &words)?;
        Ok(())
    })?;
    Ok((said, arrived))
}

fn arrives(network: &TestNetwork, arguments: &[&str]) -> Result<(), Failed> {
    let (said, arrived) = datagram(network, arguments)?;
    same(&said.as_str(), &"sent")?;
    same(&arrived, &vec![format!("udp {}", arguments[0])])
}

/// All packets of `spot` arrive, even where other ways of sending fail.
fn spot_arrives(network: &TestNetwork, expected: &[&str]) -> Result<(), Failed> {
    let arrived = arriving(network, || send_wake_packets(network, &way()).map(drop))?;
    same(&arrived, &expected.iter().map(|way| (*way).to_owned()).collect())
}

fn same<T: PartialEq + std::fmt::Debug>(got: &T, expected: &T) -> Result<(), Failed> {
    if got == expected {
        return Ok(());
    }
    Err(format!("expected {expected:?}, got {got:?}").into())
}

fn a_subnet_broadcast_arrives() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    arrives(&network, &["10.77.0.255:9"])?;
    spot_arrives(&network, &WHOLE)?;

    // In the network, 102 bytes follow Ethernet, IP and UDP headers; in a bare frame only the
    // Ethernet header.
    let listener = network.listen("sleeper", "eno1")?;
    send_wake_packets(&network, &way())?;
    for heard in network.heard(listener, "p-sleeper")? {
        let expected = if heard.how().starts_with("udp") { 144 } else { 116 };
        same(&heard.frame.len(), &expected)?;
    }
    Ok(())
}

fn any_port_will_do() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    arrives(&network, &["10.77.0.255:7"])?;
    arrives(&network, &["10.77.0.255:40000"])
}

fn a_password_follows_the_addresses() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    let way = WolTarget { password_credential: Some("wol".into()), ..way() };

    let listener = network.listen("sleeper", "eno1")?;
    send_wake_packets(&network, &way)?;
    let heard = network.heard(listener, "p-sleeper")?;

    same(&ways(&heard), &WHOLE.map(str::to_owned).to_vec())?;
    for packet in heard {
        same(&packet.frame.ends_with(&[1, 2, 3, 4, 5, 6]), &true)?;
    }
    Ok(())
}

fn an_address_without_its_broadcast_will_do() -> Result<(), Failed> {
    let network = TestNetwork::wired()?;
    network.ip("home", "addr add 10.77.0.11/24 dev vmbr0")?;
    arrives(&network, &["10.77.0.255:9"])?;
    spot_arrives(&network, &WHOLE)
}

fn a_broadcast_needs_a_default_route() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    let (said, arrived) = datagram(&network, &["255.255.255.255:9"])?;
    same(&said.as_str(), &"ENETUNREACH")?;
    same(&arrived, &Vec::new())?;
    spot_arrives(&network, &WHOLE)?;

    network.ip("home", "route add default via 10.77.0.1 dev vmbr0")?;
    arrives(&network, &["255.255.255.255:9"])
}

/// A second network at `home`, with the default route: `vmbr1` at 10.88.0.11/24.
fn second_network(network: &mut TestNetwork) -> Result<(), Failed> {
    network.machine("elsewhere")?;
    let other = "link add vmbr1 type veth peer name out netns";
    let elsewhere = network.own("elsewhere", &[])?;
    let name = elsewhere.get_args().nth(2).expect("its name").to_string_lossy().into_owned();
    network.ip("home", &format!("{other} {name}"))?;
    network.ip("home", "addr add 10.88.0.11/24 brd + dev vmbr1")?;
    network.ip("home", "link set vmbr1 up")?;
    network.ip("elsewhere", "link set out up")?;
    network.ip("home", "route add default via 10.88.0.1 dev vmbr1")
}

/// The packets that leave by the second network while `send` runs.
fn leaving_elsewhere(
    network: &TestNetwork,
    send: impl FnOnce() -> Result<(), Failed>,
) -> Result<Vec<String>, Failed> {
    let listener = network.listen("elsewhere", "out")?;
    send()?;
    network.says("home", &["mark", "vmbr1"])?;
    Ok(ways(&listener.end()?))
}

fn a_broadcast_leaves_by_the_wrong_nic() -> Result<(), Failed> {
    let mut network = TestNetwork::new()?;
    second_network(&mut network)?;

    let (said, arrived) = datagram(&network, &["255.255.255.255:9"])?;
    same(&said.as_str(), &"sent")?;
    same(&arrived, &Vec::new())?;

    let elsewhere = leaving_elsewhere(&network, || {
        network.says("home", &["udp", "255.255.255.255:9"]).map(drop)
    })?;
    same(&elsewhere, &vec!["udp 255.255.255.255:9".to_owned()])?;
    spot_arrives(&network, &WHOLE)
}

fn a_broadcast_from_an_address_arrives() -> Result<(), Failed> {
    let mut network = TestNetwork::new()?;
    second_network(&mut network)?;
    network.ip("home", "route del default")?;
    arrives(&network, &["255.255.255.255:9", "from=10.77.0.11"])
}

fn a_broadcast_by_interface_arrives() -> Result<(), Failed> {
    let mut network = TestNetwork::new()?;
    second_network(&mut network)?;
    arrives(&network, &["255.255.255.255:9", "device=vmbr0"])
}

fn a_broadcast_frame_arrives() -> Result<(), Failed> {
    let network = TestNetwork::wired()?;
    let send = || network.says("home", &["frame", "vmbr0", "broadcast"]).map(drop);
    same(&arriving(&network, send)?, &vec!["broadcast frame".to_owned()])
}

fn a_unicast_frame_arrives() -> Result<(), Failed> {
    let network = TestNetwork::wired()?;
    let send = || network.says("home", &["frame", "vmbr0", "sleeper"]).map(drop);
    same(&arriving(&network, send)?, &vec!["frame to the sleeper".to_owned()])
}

/// Passes the frames sent by `command` to the firmware of a simulated host.
fn wakes_a_simulated_host(network: &TestNetwork, command: &str, how: &str) -> Result<(), Failed> {
    let listener = network.listen("sleeper", "eno1")?;
    network.run("home", command)?;
    let heard = network.heard(listener, "p-sleeper")?;
    same(&ways(&heard), &vec![how.to_owned()])?;

    let yaml = format!(
        "hosts:\n  - {{ name: host1 }}\n  - {{ name: host3, mac: '{SLEEPER}', state: off }}\n"
    );
    let mut world = World::read(&yaml)?;
    same(&world.magic_packet(&heard[0].frame), &vec![HostName::from("host3")])
}

fn debians_wakeonlan() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    let command = format!("wakeonlan -i 10.77.0.255 {SLEEPER}");
    wakes_a_simulated_host(&network, &command, "udp 10.77.0.255:9")
}

fn debians_wakeonlan_by_route() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    network.ip("home", "route add default via 10.77.0.1 dev vmbr0")?;
    wakes_a_simulated_host(&network, &format!("wakeonlan {SLEEPER}"), "udp 255.255.255.255:9")
}

fn debians_etherwake() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    let command = format!("etherwake -i vmbr0 {SLEEPER}");
    wakes_a_simulated_host(&network, &command, "frame to the sleeper")?;
    let command = format!("etherwake -b -i vmbr0 {SLEEPER}");
    wakes_a_simulated_host(&network, &command, "broadcast frame")
}

fn unicast_while_the_neighbour_is_known() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    for state in ["permanent", "stale"] {
        let entry = format!("neigh replace 10.77.0.13 lladdr {SLEEPER} dev vmbr0 nud {state}");
        network.ip("home", &entry)?;
        arrives(&network, &["10.77.0.13:9"])?;
    }
    Ok(())
}

/// How often the neighbour is checked until the kernel gives up, three seconds after the request.
const NEIGHBOUR_LOOKS: u32 = 2_000;

fn unicast_without_an_answer() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    let listener = network.listen("sleeper", "eno1")?;
    same(&network.says("home", &["udp", "10.77.0.13:9"])?.as_str(), &"sent")?;

    let given_up = |_: &u32| {
        network.run("home", "ip neigh show 10.77.0.13").is_ok_and(|state| state.contains("FAILED"))
    };
    (0..NEIGHBOUR_LOOKS).find(given_up).ok_or("the kernel never gave the neighbour up")?;
    same(&ways(&network.heard(listener, "p-sleeper")?), &Vec::new())?;
    spot_arrives(&network, &WHOLE)
}

fn a_router_forwards_only_when_told() -> Result<(), Failed> {
    let mut network = TestNetwork::wired()?;
    // `home` is behind a router here: 10.99.0.0/24 at `home`, 10.77.0.0/24 at the sleeping host.
    network.machine("router")?;
    network.cable("router", "lan", "p-router")?;
    let router = network.own("router", &[])?;
    let name = router.get_args().nth(2).expect("its name").to_string_lossy().into_owned();
    network.ip("home", &format!("link add up0 type veth peer name wan netns {name}"))?;
    network.ip("home", "link set nic0 down")?;
    network.ip("home", "addr add 10.99.0.11/24 brd + dev up0")?;
    network.ip("home", "link set up0 up")?;
    network.ip("router", "addr add 10.99.0.1/24 brd + dev wan")?;
    network.ip("router", "addr add 10.77.0.1/24 brd + dev lan")?;
    network.ip("router", "link set wan up")?;
    network.ip("home", "route add default via 10.99.0.1 dev up0")?;
    network.run("router", "sysctl -qw net.ipv4.ip_forward=1")?;

    let far = WolTarget { broadcast: Some([10, 77, 0, 255].into()), ..way() };
    let arrived =
        |network: &TestNetwork| arriving(network, || send_wake_packets(network, &far).map(drop));
    let (said, lost) = datagram(&network, &["10.77.0.255:9"])?;
    same(&said.as_str(), &"sent")?;
    same(&lost, &Vec::new())?;

    network.run("router", "sysctl -qw net.ipv4.conf.wan.bc_forwarding=1")?;
    same(&arrived(&network)?, &Vec::new())?;

    network.run("router", "sysctl -qw net.ipv4.conf.all.bc_forwarding=1")?;
    let expected = ["udp 10.77.0.255:7".to_owned(), "udp 10.77.0.255:9".to_owned()];
    same(&arrived(&network)?, &expected.to_vec())
}

fn a_socket_must_ask_for_broadcast() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    let (said, arrived) = datagram(&network, &["10.77.0.255:9", "plain"])?;
    same(&said.as_str(), &"EACCES")?;
    same(&arrived, &Vec::new())
}

fn a_lone_address_has_no_broadcast() -> Result<(), Failed> {
    let network = TestNetwork::wired()?;
    network.ip("home", "addr add 10.77.0.11/32 dev vmbr0")?;
    network.ip("home", "route add 10.77.0.0/24 dev vmbr0")?;

    let (said, arrived) = datagram(&network, &["10.77.0.255:9"])?;
    same(&said.as_str(), &"sent")?;
    same(&arrived, &Vec::new())?;
    // Without a subnet there is no subnet broadcast, but the other packets still arrive.
    let expected = [WHOLE[0], WHOLE[1], WHOLE[4], WHOLE[5]];
    spot_arrives(&network, &expected)
}

fn a_learned_port_leads_a_frame_astray() -> Result<(), Failed> {
    let mut network = TestNetwork::new()?;
    network.machine("other")?;
    network.cable("other", "eth0", "p-other")?;
    // The switch has learned the host's address on another port.
    network.says("other", &["learn", "eth0", SLEEPER])?;

    let send = || network.says("home", &["frame", "vmbr0", "sleeper"]).map(drop);
    same(&arriving(&network, send)?, &Vec::new())?;
    let expected: Vec<&str> =
        WHOLE.into_iter().filter(|way| *way != "frame to the sleeper").collect();
    spot_arrives(&network, &expected)
}

fn a_port_without_broadcasts() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    network.run("switch", "bridge link set dev p-sleeper bcast_flood off")?;
    let (said, arrived) = datagram(&network, &["10.77.0.255:9"])?;
    same(&said.as_str(), &"sent")?;
    same(&arrived, &Vec::new())?;
    spot_arrives(&network, &["frame to the sleeper"])
}

fn a_nic_that_was_down_receives_again() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    let listener = network.listen("sleeper", "eno1")?;
    network.ip("sleeper", "link set eno1 down")?;
    send_wake_packets(&network, &way())?;
    network.ip("sleeper", "link set eno1 up")?;
    same(&ways(&network.heard(listener, "p-sleeper")?), &Vec::new())?;
    spot_arrives(&network, &WHOLE)
}

/// An interface without an address is used if the policy names it, and otherwise not.
fn a_bare_bridge_sends_frames() -> Result<(), Failed> {
    let network = TestNetwork::wired()?;
    let said = send_wake_packets(&network, &way())?;
    let cause = "none: no network interface is up and has an IPv4 address; without one, name the \
                 interface in `wake.interface`";
    same(&said.as_str(), &cause)?;

    let named = WolTarget { interface: Some("vmbr0".into()), ..way() };
    let arrived = arriving(&network, || send_wake_packets(&network, &named).map(drop))?;
    same(&arrived, &WHOLE[..2].iter().map(|way| (*way).to_owned()).collect())
}

fn every_interface_unless_one_is_named() -> Result<(), Failed> {
    let mut network = TestNetwork::new()?;
    second_network(&mut network)?;

    let all = leaving_elsewhere(&network, || {
        same(&send_wake_packets(&network, &way())?.as_str(), &"12 by vmbr0, vmbr1")
    })?;
    same(&all.len(), &WHOLE.len())?;

    let named = WolTarget { interface: Some("vmbr0".into()), ..way() };
    let strays = leaving_elsewhere(&network, || {
        same(&send_wake_packets(&network, &named)?.as_str(), &"6 by vmbr0")
    })?;
    same(&strays, &Vec::new())
}

fn an_ordinary_user_sends_datagrams() -> Result<(), Failed> {
    let mut network = TestNetwork::new()?;
    second_network(&mut network)?;
    let json = serde_json::to_string(&[way()])?;
    let sender = network.own("home", &["volley", &json])?;
    let words: Vec<String> =
        sender.get_args().map(|word| word.to_string_lossy().into_owned()).collect();

    // Runs as another user without any privileges.
    let (netns, program) = words.split_at(3);
    let user = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--no-new-privs"];
    let mut all: Vec<&str> = netns.iter().map(String::as_str).collect();
    all.extend(user);

    // That user may not be able to read the program's own folder, so it is copied to an open one.
    let folder = tempfile::tempdir()?;
    done("chmod", &["755", &folder.path().display().to_string()])?;
    let copy = folder.path().join("sender");
    std::fs::copy(&program[0], &copy)?;
    let copy = copy.display().to_string();
    all.push(&copy);
    all.extend(program[1..].iter().map(String::as_str));

    let listener = network.listen("sleeper", "eno1")?;
    let said = done("ip", &all)?;
    same(&said.trim(), &"8 by vmbr0, vmbr1")?;
    let expected: Vec<String> = WHOLE[2..].iter().map(|way| (*way).to_owned()).collect();
    same(&ways(&network.heard(listener, "p-sleeper")?), &expected)
}

fn an_interface_that_is_down_is_named() -> Result<(), Failed> {
    let network = TestNetwork::new()?;
    network.ip("home", "link add vmbr9 type bridge")?;
    for name in ["vmbr9", "eno7"] {
        let wrong = WolTarget { interface: Some(name.into()), ..way() };
        let expected = format!("none: the interface {name} is not there, or not up");
        same(&send_wake_packets(&network, &wrong)?, &expected)?;
    }
    Ok(())
}

fn with_wake_only_nothing_leaves_loopback() -> Result<(), Failed> {
    let mut network = TestNetwork::new()?;
    second_network(&mut network)?;
    let way = WolTarget {
        broadcast: Some([10, 77, 0, 255].into()),
        interface: Some("vmbr0".into()),
        ..way()
    };
    let json = serde_json::to_string(&[way])?;

    let elsewhere = network.listen("elsewhere", "out")?;
    let arrived = arriving(&network, || {
        let said = network.says("home", &["volley", &json, "127.0.0.1:9999"])?;
        same(&said.as_str(), &"1 by wake_only 127.0.0.1:9999")
    })?;
    same(&arrived, &Vec::new())?;
    network.says("home", &["mark", "vmbr1"])?;
    same(&ways(&elsewhere.end()?), &Vec::new())
}

/// The time limit from a received packet to our own.
const AT_ONCE: Duration = Duration::from_secs(1);

/// A busy machine may stall once, but a service that waits for its next turn is late each time.
fn a_packet_for_a_guest_wakes_its_host() -> Result<(), Failed> {
    let mut late = Vec::new();
    for _ in 0..3 {
        let took = wake_two_hosts_for_guests()?;
        if took.iter().all(|took| *took < AT_ONCE) {
            return Ok(());
        }
        late.push(took);
    }
    Err(format!("{late:?}").into())
}

/// Returns how long each wake took.
fn wake_two_hosts_for_guests() -> Result<[Duration; 2], Failed> {
    let mut home = Home::new()?;
    // As pfSense and OPNsense send it; other tests use the usual port.
    let command = format!("wakeonlan -i 10.77.0.255 -p 40000 {GAMES}");
    let took = [
        home.woken_after(&command, "host3")?,
        home.woken_after(&format!("etherwake -i eth0 {LLM}"), "host2")?,
    ];

    let why = home.asked(&["why", "host3"])?;
    let knocked = why.contains("10.77.0.40 sent a wake-up packet for guest games");
    // Our packets for host3 arrived at the same ports, and must not count as packets from others.
    let own = why.contains("sent it a wake-up packet");
    same(&(knocked, own), &(true, false)).map_err(|_| why)?;
    Ok(took)
}

fn foreign_packets_change_nothing() -> Result<(), Failed> {
    let mut home = Home::new()?;
    let memory = home.memory()?;

    home.network.says("phone", &["flood", "10.77.0.255:9", "100000"])?;
    home.network.run("phone", &format!("wakeonlan -i 10.77.0.255 {OTHER}"))?;
    let before = home.service.seen.len();
    home.woken_after(&format!("wakeonlan -i 10.77.0.255 {GAMES}"), "host3")?;

    let told = home.service.seen[before..].join("\n");
    same(&told.matches("; host3 stays on until").count(), &1).map_err(|_| told)?;
    let grown = home.memory()?.saturating_sub(memory);
    same(&(grown < 8_000), &true).map_err(|_| format!("{grown} KiB more").into())
}
