//! Doors at the address of a guest, with real clients that know nothing of `spot`.
//!
//! Each client makes one attempt. It begins while the guest is off, and must succeed.

use libtest_mimic::Failed;
use spot_testkit::running::Running;

use super::lan::{ADDRESS, CALLED, CARD, FALLS_SILENT, Lan, STANDS_IN};
use super::{Test, same};

pub const TESTS: &[(&str, Test)] = &[
    ("door_in_a_vlan_wakes_for_a_udp_client", in_a_vlan),
    ("door_behind_a_second_switch_wakes_the_host_for_curl", behind_a_second_switch),
    ("door_behind_a_router_wakes_for_ssh_and_not_for_monitors", behind_a_router),
    ("door_in_a_container_wakes_for_smbclient", in_a_container),
    ("door_yields_to_another_device", another_device),
    ("door_yields_to_a_guest_that_is_started_by_hand", started_by_hand),
    ("door_wakes_a_machine", for_a_machine),
    ("door_says_what_it_lacks", what_it_lacks),
    ("door_that_contradicts_pve_is_reported", contradicts_pve),
    ("door_in_a_dry_run_answers_nothing", in_a_dry_run),
    ("door_under_a_flood_fills_no_journal", under_a_flood),
    ("door_killed_while_it_asks", || killed(Step::Asks)),
    ("door_killed_while_it_stands_in", || killed(Step::StandsIn)),
    ("door_killed_after_its_answer", || killed(Step::Answered)),
    ("door_killed_after_the_request", || killed(Step::Called)),
];

const FILMS: &str = "guest: jellyfin, ports: [22, 445, 8096, 60-69/udp]";
/// Longer than a start takes, even on a busy machine.
const PATIENCE: u32 = 55;

fn has(text: &str, part: &str) -> Result<(), Failed> {
    if text.contains(part) { Ok(()) } else { Err(format!("no `{part}` in: {text}").into()) }
}

fn is_served(client: Running) -> Result<(), Failed> {
    same(&client.ends(), &(0, "hello from guest".to_owned()))
}

/// Nobody answers the ARP requests of this client, so its attempt fails early.
fn is_not_answered(lan: &Lan, machine: &str) -> Result<(), Failed> {
    const COULD_NOT_CONNECT: i32 = 7;
    same(&lan.curl(machine, PATIENCE).ends().0, &COULD_NOT_CONNECT)
}

fn behind_a_second_switch() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.bridge("attic", "switch")?;
    lan.device("laptop", "attic", "10.77.0.41")?;
    let card = "bc:24:11:00:00:a1";
    lan.network.ip("guest", &format!("link set eth0 address {card}"))?;
    lan.arp_proxy(&format!("guest: 161, address: {ADDRESS}, mac: '{card}', ports: 8096"))?;

    let curl = lan.curl("laptop", 2 * PATIENCE);
    has(&lan.logs("sent by wake_only"), "host3")?;
    has(&lan.network.run("laptop", "ip neigh")?, &format!("{ADDRESS} dev eth0 lladdr {card}"))?;
    same(&lan.is_promiscuous()?, &true)?;

    lan.logs("guest 161 runs");
    lan.boot_guest()?;
    is_served(curl)?;

    lan.logs(FALLS_SILENT);
    same(&lan.is_promiscuous()?, &false)?;
    has(&lan.asked("why host3")?, "10.77.0.41 connected to port 8096")?;
    has(&lan.asked("history")?, "10.77.0.41 connected to port 8096")
}

fn behind_a_router() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.device("router", "switch", "10.77.0.1")?;
    lan.network.machine("laptop")?;
    lan.network.wire(("router", "far"), ("laptop", "eth0"))?;
    lan.network.ip("router", "addr add 10.88.0.1/24 dev far")?;
    lan.network.run("router", "sysctl -qw net.ipv4.ip_forward=1")?;
    lan.network.ip("laptop", "addr add 10.88.0.7/24 dev eth0")?;
    lan.network.ip("laptop", "route add default via 10.88.0.1")?;
    lan.network.ip("home", "route add default via 10.77.0.1")?;
    lan.device("host1", "switch", "10.77.0.10")?;
    lan.arp_proxy(&format!("{FILMS}, ignore: [10.77.0.32/28]"))?;

    let others = ["router", "host1", "home"].map(|machine| lan.curl(machine, 3));
    is_not_answered(&lan, "tv")?;
    others.into_iter().for_each(|curl| drop(curl.ends()));

    let _ssh = lan.client("laptop", &format!("ssh -F none -o BatchMode=yes {ADDRESS} true"));
    has(&lan.logs(CALLED), "10.88.0.7 connected to port 22")?;
    lan.boot_guest()?;
    lan.network.ip("guest", "route add default via 10.77.0.1")?;
    lan.programs[0].says("SSH-2.0-OpenSSH");
    Ok(())
}

/// The client is another guest of the same host.
fn in_a_container() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.device("container", "home", "10.77.0.12")?;
    lan.device("desktop", "home", "10.77.0.41")?;
    lan.here = "container";
    lan.arp_proxy(FILMS)?;

    let list = format!("smbclient -s /dev/null -N -t {PATIENCE} -p 445 -L {ADDRESS}");
    let _smbclient = lan.client("desktop", &list);
    has(&lan.logs(CALLED), "10.77.0.41 connected to port 445")?;
    lan.boot_guest()?;
    lan.programs[0].says("SMB");
    Ok(())
}

/// The switch has the guest's network untagged, except at the port of `home`.
fn in_a_vlan() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.network.ip("switch", "link set p-home nomaster")?;
    lan.network.wire(("switch", "vlan20"), ("switch", "p-vlan20"))?;
    lan.network.ip("switch", "link set p-vlan20 master ports")?;
    lan.keep_running("switch", &["tag", "p-home", "vlan20"])?;

    lan.network.ip("home", "addr flush dev vmbr0")?;
    lan.network.ip("home", "addr add 10.66.0.11/24 dev vmbr0")?;
    lan.network.ip("home", "link set vmbr0 promisc on")?;
    lan.network.wire(("home", "vlan20"), ("home", "vmbr0.20"))?;
    lan.network.ip("home", "link set vlan20 arp off")?;
    lan.network.ip("home", "addr add 10.77.0.11/24 dev vmbr0.20")?;
    lan.keep_running("home", &["tag", "vmbr0", "vlan20"])?;
    lan.arp_proxy(FILMS)?;

    let tftp = lan.client("tv", &format!("curl -q -sS -m {PATIENCE} tftp://{ADDRESS}/file"));
    has(&lan.logs(CALLED), "10.77.0.40 connected to port 69/udp")?;
    lan.boot_guest()?;
    is_served(tftp)
}

/// The device comes while `spot` stands in, and says nothing by itself.
fn another_device() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.arp_proxy(FILMS)?;
    lan.device("printer", "switch", ADDRESS)?;
    lan.network.ip("printer", "link set eth0 address 02:00:00:00:00:99")?;
    lan.serve("printer")?;

    for _ in 0..10 {
        lan.reaches("tv", "printer")?;
        lan.network.ip("tv", "neigh flush all")?;
    }

    let warning = "the device 02:00:00:00:00:99 has its address";
    lan.logs(warning);
    same(&lan.is_promiscuous()?, &false)?;
    has(&lan.asked("doctor")?, warning)?;
    same(&lan.asked("history")?.contains(CALLED), &false)
}

/// The client knows the MAC address, the switch sends its frames to `spot`, and neither PVE nor the
/// guest says that it runs.
fn started_by_hand() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.arp_proxy(FILMS)?;
    lan.network.ip("tv", &format!("neigh replace {ADDRESS} lladdr {CARD} dev eth0"))?;

    lan.boot_guest()?;
    lan.reaches("tv", "guest")?;
    lan.logs(FALLS_SILENT);
    has(&lan.asked("doctor --verbose")?, "door films can listen for 10.77.0.60 on vmbr0")
}

/// `spot` itself keeps asking the machine whether it serves, which must not wake it.
fn for_a_machine() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    let policy = format!("hosts: {{ nas: {{ tier: medium, mac: '{CARD}', busy_while: [smb] }} }}");
    std::fs::write(lan.folder.path().join("policies/nas.yaml"), policy)?;
    let lines = format!(
        "machines: {{ nas: {{ tcp: '{ADDRESS}:445', off: {{ run: [/bin/true] }} }} }}\n\
         checks: {{ smb: {{ run: [/bin/true] }} }}\n\
         doors: {{ films: {{ host: nas, ports: [445, 8096] }} }}"
    );
    lan.configure("act", &lines)?;
    lan.start(&[]);
    lan.logs(STANDS_IN);

    let curl = lan.curl("tv", PATIENCE);
    has(&lan.logs(CALLED), "10.77.0.40 connected to port 8096")?;
    has(&lan.logs("sent by wake_only"), "nas")?;
    lan.boot_guest()?;
    is_served(curl)
}

fn what_it_lacks() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    let far = "games: { guest: 161, address: 10.66.0.61, ports: 27015/udp }";
    lan.configure("act", &format!("doors: {{ films: {{ {FILMS} }}, {far} }}"))?;
    lan.start(&["setpriv", "--bounding-set", "-net_raw"]);

    lan.logs("door films wakes nothing, because the service lacks the capability CAP_NET_RAW");
    lan.logs("until spot has read the MAC address of guest 161 on host3");
    has(&lan.asked("doctor")?, "raw-frames.conf /etc/systemd/system/spot.service.d/")?;

    lan.asked("up --guest 161 --no-wait")?;
    lan.logs("door games wakes nothing, because spot has no interface in the subnet of 10.66.0.61");
    Ok(())
}

fn contradicts_pve() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    let films = format!("films: {{ {FILMS}, address: 10.77.0.60, mac: '02:00:00:00:00:99' }}");
    let music =
        "music: { guest: jellyfin, address: 10.77.0.61, ports: 4533, ignore: 10.77.0.5/24 }";
    lan.configure("act", &format!("doors: {{ {films}, {music} }}"))?;
    lan.start(&[]);

    lan.logs("its `mac` is 02:00:00:00:00:99");
    is_not_answered(&lan, "tv")?;

    let findings = lan.asked("doctor")?;
    has(&findings, "its `mac` is 02:00:00:00:00:99")?;
    has(&findings, "door music listens at 10.77.0.61, but")?;
    has(&findings, "door music ignores every client in the subnet")
}

fn in_a_dry_run() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.configure("dry-run", &format!("doors: {{ films: {{ {FILMS} }} }}"))?;
    lan.start(&[]);
    lan.logs("guest 160 has the MAC address");

    // Together these take longer than the door would need to begin.
    is_not_answered(&lan, "tv")?;
    is_not_answered(&lan, "tv")?;
    same(&lan.is_promiscuous()?, &false)
}

fn under_a_flood() -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.arp_proxy(FILMS)?;

    for frames in [&["arp"][..], &["70"], &["69", "tagged"]] {
        lan.network.says("tv", &[&["crowd", "20000"], frames].concat())?;
    }

    let curl = lan.curl("tv", PATIENCE);
    has(&lan.logs(CALLED), "10.77.0.40 connected to port 8096")?;
    lan.network.says("tv", &["crowd", "20000", "69"])?;
    lan.logs("guest 160 runs");
    lan.boot_guest()?;
    is_served(curl)?;

    let history: serde_json::Value =
        serde_json::from_str(&lan.asked("history --last 500 --json")?)?;
    let entries = history["entries"].as_array().ok_or("no entries")?;
    same(&(entries.len() < 40), &true).map_err(|_| format!("{history:#}").into())
}

/// How far the door has come.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Asks,
    StandsIn,
    Answered,
    Called,
}

fn killed(step: Step) -> Result<(), Failed> {
    let mut lan = Lan::new()?;
    lan.configure("act", &format!("doors: {{ films: {{ {FILMS} }} }}"))?;
    lan.start(&[]);
    lan.logs(if step == Step::Asks { "guest 160 has the MAC address" } else { STANDS_IN });

    if step == Step::Answered {
        lan.client("tv", &format!("curl -q -sS -m 3 http://{ADDRESS}:81/")).ends();
        has(&lan.network.run("tv", "ip neigh")?, CARD)?;
    }
    let waiting = (step == Step::Called).then(|| lan.curl("tv", PATIENCE));
    if waiting.is_some() {
        lan.logs(CALLED);
    }

    lan.kill_service();
    same(&lan.is_promiscuous()?, &false)?;

    lan.boot_guest()?;
    // Until a client that has the answer asks again, it depends on some frame from the guest. Every
    // real guest sends one at its boot, for example to find its router.
    let _boots = (step >= Step::Answered).then(|| lan.client("guest", "curl -q http://10.77.0.1/"));
    lan.reaches("tv", "guest")?;
    waiting.map_or(Ok(()), is_served)
}
