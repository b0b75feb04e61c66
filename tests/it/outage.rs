//! An outage with Debian's NUT on loopback: its dummy driver, its server and two `upsmon`, with the
//! files of `docs/outage.md`. Their shutdown command only writes a file.
//!
//! NUT lives in real time, and an outage takes hours. So the UPS is first led through its states,
//! and what `spot` reads and `upsmon` does in each becomes the events of a story. The test is
//! `#[ignore]`d: `tests/run` includes it if it finds or can install NUT, and otherwise reports it
//! as skipped.

use std::fs;
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use jiff::Timestamp;
use nix::unistd::Uid;
use spot::config::Config;
use spot_model::SignalValues;
use spot_policy::text::PolicyFile;
use spot_story::{Story, block_on_local, judge, no_bundles, record};
use spot_testkit::ports::free_address;
use spot_testkit::running::Running;
use tempfile::TempDir;

const MANUAL: &str = include_str!("../../docs/outage.md");
const NUT: &str = "/lib/nut";
const NOBODY: u32 = 65_534;
/// Shorter waits than those of NUT.
const QUICK: &str = "POLLFREQ 1\nPOLLFREQALERT 1\nFINALDELAY 0\n";

/// The blocks of the manual that are a file of this name.
fn blocks(name: &str) -> Vec<&'static str> {
    MANUAL.split("```").filter_map(|block| block.strip_prefix(name)?.strip_prefix('\n')).collect()
}

/// NUT's files, in a folder of their own.
struct Ups {
    folder: TempDir,
    at: SocketAddr,
}

impl Ups {
    fn new() -> Ups {
        let at = free_address();
        let ups = Ups { folder: tempfile::tempdir().expect("a folder"), at };
        let folder = ups.folder.path();
        fs::set_permissions(folder, fs::Permissions::from_mode(0o777)).expect("it is ours");

        let driver = blocks("ups.conf")[0].replace("usbhid-ups", "dummy-ups");
        ups.write("ups.conf", &driver.replace("auto", "ups.dev"));
        let listen = format!("127.0.0.1 {}", at.port());
        ups.write("upsd.conf", &blocks("upsd.conf")[0].replace("192.168.1.11 3493", &listen));
        let setter = "[setter]\npassword = set\nactions = SET\n";
        ups.write("upsd.users", &format!("{}{setter}", blocks("upsd.users")[0]));

        for (host, lines) in ["host1", "host2"].into_iter().zip(blocks("upsmon.conf")) {
            let command = format!("echo {host} >> {}/shut-down", folder.display());
            let lines = ups
                .here(lines)
                .replace("/sbin/shutdown -h +0", &command)
                .replace("/etc/killpower", &format!("{}/killpower", folder.display()));
            let commands: Vec<&str> = lines.lines().filter(|line| line.contains("CMD")).collect();
            assert_eq!(commands, [format!("SHUTDOWNCMD \"{command}\"")], "nothing else may run");
            fs::create_dir(folder.join(host)).expect("made");
            ups.write(&format!("{host}/upsmon.conf"), &(lines + QUICK));
        }

        let pin = ["AB"; 32].join(":");
        let config = format!(
            "hosts: {{ host1: {{ url: 'https://{at}', pins: ['{pin}'] }} }}\nhere: host1\n\
             token: {{ id: 'spot@pve!spot', file: token }}\nwake_only: ['{at}']\n{}",
            ups.here(blocks("yaml")[0])
        );
        ups.write("spot.yaml", &config);
        ups
    }

    fn here(&self, lines: &str) -> String {
        lines.replace("192.168.1.11", &self.at.to_string())
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.folder.path().join(name), text).expect("written");
    }

    /// Never as root, and without a `PATH`: it can neither touch the files of a real NUT nor write
    /// to this machine's terminals.
    fn start(&self, program: &str, files: &str, arguments: &[&str]) -> Running {
        let mut command = Command::new(Path::new(NUT).join(program));
        command.args(arguments).env_clear().env("PATH", self.folder.path().join("none"));
        command.env("NUT_CONFPATH", self.folder.path().join(files));
        command.env("NUT_STATEPATH", self.folder.path()).env("NUT_ALTPIDPATH", self.folder.path());
        if Uid::effective().is_root() {
            command.uid(NOBODY).gid(NOBODY);
        }
        Running::start(&mut command)
    }

    /// The driver and the server.
    fn boot(&self, charge: u8) -> [Running; 2] {
        self.write("ups.dev", &format!("ups.status: OL\nbattery.charge: {charge}\n"));
        let mut driver = self.start("dummy-ups", "", &["-a", "ups", "-DD"]);
        driver.says("dstate_init: sock");
        let mut server = self.start("upsd", "", &["-F"]);
        server.says("Connected to UPS");
        [driver, server]
    }

    fn set(&self, server: &mut Running, variable: &str, value: &str) {
        let set = Command::new("upsrw")
            .args(["-s", &format!("{variable}={value}"), "-u", "setter", "-p", "set"])
            .arg(format!("ups@{}", self.at))
            .output()
            .expect("it runs");
        assert!(set.status.success(), "{set:?}");
        server.says(&format!("Set variable: setter@127.0.0.1 set {variable}"));
    }

    /// The signals of `spot.yaml` as a story writes them, once the charge has arrived.
    fn signals(&self, charge: u8) -> String {
        let config = Config::read_without_secrets(self.folder.path().join("spot.yaml"));
        let signals = config.expect("the lines are valid").signals;
        let runtime =
            tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        let read = |name: &str| match runtime
            .block_on(spot_io::signals::read(&signals[name], Timestamp::UNIX_EPOCH))
        {
            Ok(SignalValues::One(value)) => Some(value),
            Ok(SignalValues::List(_)) | Err(_) => None,
        };

        let both =
            || read("charge").filter(|value| *value == charge.to_string()).zip(read("mains"));
        let (charge, mains) = (0..10_000).find_map(|_| both()).expect("the charge arrives");
        format!("{{ mains: {mains}, charge: {charge} }}")
    }

    fn shut_down(&self) -> String {
        fs::read_to_string(self.folder.path().join("shut-down")).unwrap_or_default()
    }
}

/// host2 serves the storage of the render on host3, and its pinned cameras keep it on to the end.
const STORY: &str = r#"
home: reference
hosts: [{ name: host2, boot_seconds: 240 }]
storages: [{ name: tank, shared: true, kind: nfs, served_by: host2 }]
guests:
  - { vmid: 150, kind: vm, name: render, host: host1, disks: [{ storage: tank }] }
  - { vmid: 151, kind: vm, name: cameras, host: host2, onboot: true, disks: [{ storage: nas }] }
settings: { signals: FIRST }
policy:
  timezone: Europe/Berlin
  hosts:
    host1: { tier: low }
    host2:
      { tier: medium, mac: "a8:a1:59:00:00:02", serves: [{ storage: tank, busy_when: guests }] }
    host3: { tier: high, mac: "a8:a1:59:00:00:03" }
  guests:
    - { match: { vmid: [150] }, prefer: [host3], otherwise: shutdown }
    - { match: { any: true }, pinned: true }
  policies:
    - { name: day, hosts: [host2, host3], run: [{ from: "0 8 * * *", for: 10h }] }
    - { name: first, hosts: [host2, host3], rest_when: "mains = battery" }
    - { name: second, hosts: [host2, host3], rest_when: "charge < 60" }
begins: Mon 07:30
events:
EVENTS
ends: Mon 14:00
expect:
  - { from: "Mon 08:15", until: "Mon 10:01", running: { 150: host3 } }
  - { from: "Mon 10:10", until: "Mon 12:14", off: [host3], stopped: [150] }
  - { from: "Mon 08:15", until: "Mon 10:39", on: [host1, host2], running: [100, 151] }
  - { from: "Mon 10:50", until: "Mon 11:29", off: [host1, host2, host3] }
  - { from: "Mon 11:40", on: [host1], running: [100] }
  - { from: "Mon 10:50", until: "Mon 12:14", off: [host2] }
  - { from: "Mon 12:15", until: "Mon 12:18", stopped: [150] }
  - { from: "Mon 12:30", on: [host2, host3], running: { 150: host3, 151: host2 } }
"#;

#[test]
#[ignore = "needs NUT; tests/run installs it"]
fn upsmon_ends_what_spot_has_left_on_and_all_returns_with_the_mains() {
    let ups = Ups::new();
    let [driver, mut server] = ups.boot(100);
    let first = ups.signals(100);
    let mut events = Vec::new();
    let mut happens = |at: &str, what: &str| events.push(format!("  - {{ at: Mon {at}, {what} }}"));
    let state = |server: &mut Running, status: &str, charge: u8| {
        ups.set(server, "ups.status", status);
        ups.set(server, "battery.charge", &charge.to_string());
        format!("signal: {}", ups.signals(charge))
    };

    // Before `upsmon` starts: that of NUT 2.8.0 never shuts down once it has seen a calibration.
    happens("09:00", &state(&mut server, "OB CAL DISCHRG", 90));
    happens("09:30", &state(&mut server, "OL CHRG", 99));

    let mut monitors = ["host1", "host2"].map(|host| {
        let upsmon = ups.start("upsmon", host, &["-F", "-p"]);
        server.says("logged into UPS");
        upsmon
    });
    happens("10:00", &state(&mut server, "OB DISCHRG", 95));
    happens("10:20", &state(&mut server, "OB DISCHRG", 55));
    monitors.iter_mut().for_each(|upsmon| drop(upsmon.says("on battery")));
    assert_eq!(ups.shut_down(), "");

    ups.set(&mut server, "ups.status", "OB DISCHRG LB");
    for mut upsmon in monitors {
        upsmon.says("Executing automatic power-fail shutdown");
        assert_eq!(upsmon.ends().0, 0);
    }
    assert_eq!(ups.shut_down(), "host2\nhost1\n");
    assert!(ups.folder.path().join("killpower").exists(), "the UPS is to cut its outlets");

    happens("10:40", "press: host2");
    happens("10:41", "press: host1");
    happens("10:41", "service_down: 52m");
    for host in ["host1", "host2", "host3"] {
        happens("10:48", &format!("cut: {host}"));
    }

    // The forced shutdown goes on even if the mains return now, and `spot` wakes nothing into it.
    assert_eq!(state(&mut server, "OL CHRG", 9), "signal: { mains: battery, charge: 9 }");

    drop((server, driver));
    let [_driver, mut server] = ups.boot(10);
    happens("11:30", &format!("signal: {}", ups.signals(10)));
    for host in ["host1", "host2", "host3"] {
        happens("11:30", &format!("mains_back: {host}"));
    }
    happens("12:00", &state(&mut server, "OL CHRG", 60));

    let text = STORY.replace("FIRST", &first).replace("EVENTS", &events.join("\n"));
    let reading = Story::read(&PolicyFile { name: "outage.yaml".into(), text }, &no_bundles);
    let story = reading.story.unwrap_or_else(|| panic!("{:?}", reading.faults));

    let record = block_on_local(record(&story));
    for verdict in judge(&story, &record) {
        assert!(verdict.mismatches.is_empty(), "{}: {:?}", verdict.expected, verdict.mismatches);
    }
}
