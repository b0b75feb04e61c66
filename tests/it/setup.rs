//! `spot setup`: as a person at a terminal in the demo, and as a script on a PVE host whose
//! `pveum`, `systemctl` and `/etc/pve` are stand-ins in a temporary folder.

mod hibernation;
mod three_tiers;
mod token;

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpListener};
use std::process::{Command, Stdio};

use base64::Engine as _;
use tempfile::TempDir;

use super::init::Talking;
use crate::fixture::{Home, PROGRAM, SECRET, run};

const ARROW_DOWN: &str = "\x1b[B";

/// The demo on a terminal that can be redrawn, with its files in `folder`.
fn demo(folder: &TempDir) -> Talking {
    let line = format!("exec '{PROGRAM}' demo --setup");
    Talking::start(
        Command::new("script")
            .envs([("NO_COLOR", "1"), ("TZ", "UTC"), ("COLUMNS", "1000"), ("TERM", "xterm")])
            .env("TMPDIR", folder.path())
            .args(["-qefc", &line, "/dev/null"]),
    )
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_person_gets_from_nothing_to_an_active_service_in_the_demo() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut talk = demo(&folder);
    let mut reply = |after: &[&str], answer: &str| {
        after.iter().for_each(|text| talk.says(text));
        talk.answer(answer);
    };

    reply(&["pveum user token add spot@pve spot", "Run these commands? [y/n]"], "");
    reply(&["An answer is needed", "Run these commands? [y/n]"], "y");
    // This Enter comes before the advice, and must not accept it.
    reply(&["runs as a dry run"], "");

    reply(&["Step 2 of 5", "When should host2 be on?"], "at night");
    reply(&["names no hours", "When should host2 be on?"], "");
    reply(&["When should host3 be on?"], "");
    reply(&["off whenever host2 is", "[none]"], "router");
    reply(&["router (100) is not in this list", "[none]"], "");
    reply(&["off whenever host3 is", "[none]"], "");
    reply(&["only 1 at a time", "Which do you want?", "arrow keys"], "");

    reply(&["WHAT WILL HAPPEN", "Enter saves this as"], "99");
    reply(&["type a number from 1 to", "Enter saves this as"], "1");
    reply(&["When should host2 be on?"], "");
    reply(&["The lines of the proposal are unchanged", "Enter saves this as"], "4");
    reply(&["games (301) on host3", "arrow keys"], "junk");
    reply(&["Answer with a number from 1 to 2"], "keep");
    reply(&["Stays on for games", "Enter saves this as"], "4");
    reply(&["games (301) on host3", "arrow keys"], "shutdown");
    reply(&["start when somebody connects"], "");
    reply(
        &["Shuts down with host3", "wake host2 and host3 when needed", "Enter saves this as"],
        "",
    );

    reply(&["pveum acl modify /nodes/host3 --roles SpotNode", "Run these commands? [y/n]"], "y");
    reply(&["is disabled on NIC eno1 of host3", "check again"], "");
    reply(&["is enabled on NIC eno1 of host3", "games", "Test now?"], "y");

    reply(&["host2 woke by packet", "host3 woke by packet", "(Enter for none)"], "no");
    reply(&["The address must begin", "(Enter for none)"], "");
    reply(&["mode: act", "hosts by itself? [y/n]"], "y");
    reply(
        &[
            "spot is active.",
            "nobody will be warned",
            "Password: ",
            "  With these votes",
            "pveum user delete",
            "git.md",
            "End the demo",
        ],
        ARROW_DOWN,
    );

    reply(&["Test wakes (passed: host2 and host3)", "Mode (active)"], &ARROW_DOWN.repeat(3));
    reply(&["Where the web UI listens"], "203.0.113.7:8010");
    reply(&["cannot listen at 203.0.113.7:8010", "Where the web UI listens"], "");
    reply(&["Make these changes? [y/n]"], "n");
    reply(&["The password of the web UI is in", "End the demo"], "");

    let (code, said) = talk.ends();
    assert_eq!(code, 0, "{said}");
    assert!(!said.contains(SECRET) && !said.contains("/nodes/host1"), "{said}");
    assert!(!said.contains("minute is over →"), "a minute's wait needs no remedy: {said}");
    let woken = said.split_once("waking host3").expect("it is woken").1;
    assert!(!woken.contains("moving the guests"), "{woken}");
    assert_eq!(fs::read_dir(folder.path()).expect("it stays").count(), 0, "nothing is left");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn ctrl_c_at_a_question_ends_the_demo_and_leaves_nothing() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut talk = demo(&folder);
    talk.says("Run these commands? [y/n]");
    talk.answer("\x03");
    assert_eq!(talk.ends().0, 130);
    assert_eq!(fs::read_dir(folder.path()).expect("it stays").count(), 0);
}

/// The token has the rights for host2 already, and one too many.
const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', version: 9.2.11, wol: disarmed }
tokens:
  - id: 'spot@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights:
      by:
        /: [Sys.Audit, Datastore.Audit, Pool.Audit]
        /vms: [VM.Audit, VM.Migrate, VM.PowerMgmt]
        /nodes/host1: [Sys.Audit, Sys.PowerMgmt]
        /nodes/host2: [Sys.Audit, Sys.PowerMgmt]
";
/// A router keeps host2 on, and host3 can sleep. The token has the rights for that.
const WORLD_WITH_GUESTS: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', version: 9.2.11 }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', version: 9.2.11 }
storages: [{ name: local-zfs, kind: zfspool }]
guests:
  - { vmid: 201, kind: vm, name: router, host: host2, hostpci: ['0000:01:00.0'], disks: [{ storage: local-zfs }] }
  - vmid: 301
    kind: vm
    name: desktop
    host: host3
    disks: [{ storage: local-zfs }]
    habits: [{ days: Mon-Fri, from: '09:00', for: 8h }]
tokens:
  - id: 'spot@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights:
      by:
        /: [Sys.Audit, Datastore.Audit, Pool.Audit]
        /vms: [VM.Audit, VM.Migrate, VM.PowerMgmt]
        /nodes/host3: [Sys.Audit, Sys.PowerMgmt]
";
const MEMBERS: &str = r#"{ "nodename": "host1", "version": 4,
  "cluster": { "name": "homelab", "version": 2, "nodes": 2, "quorate": 1 },
  "nodelist": { "host1": { "id": 1, "online": 1, "ip": "127.0.0.1" },
                "host2": { "id": 2, "online": 1, "ip": "127.0.0.1" } } }"#;
/// It keeps `user.cfg` as PVE does, and fails for an ACL while the file `broken` exists.
const PVEUM: &str = r#"#!/bin/sh
echo "pveum $*" >> ran
case "$1 $2" in
    "role add") echo "role:$3:$5:" >> pve/user.cfg ;;
    "user add") echo "user:$3:1:0::::::" >> pve/user.cfg ;;
    "user token") echo "token:$4!$5:0:1::" >> pve/user.cfg; echo "{\"value\":\"$(cat secret)\"}" ;;
    acl*) if [ -e broken ]; then echo "cfs-lock 'file-user_cfg' error" >&2; exit 255; fi ;;
esac
"#;
/// The lock `running` tells when the service has ended.
const SYSTEMCTL: &str = r#"#!/bin/sh
echo "systemctl $*" >> ran
if [ "$1" = daemon-reload ]; then [ ! -e broken ]; exit; fi
if [ "$1" = reload ]; then kill -HUP "$(cat pid)"; exit; fi
if [ -e pid ]; then kill "$(cat pid)"; flock running true; fi
flock --no-fork running ./spot --config etc/spot.yaml run $(cat run-options 2> /dev/null) >> log 2>&1 &
echo $! > pid
"#;

/// A PVE host of a simulated cluster, with nothing of `spot` on it.
struct Host {
    home: Home,
    options: Vec<String>,
    /// The option that confirms the certificate of host1.
    fingerprint: String,
}

impl Host {
    fn new() -> Host {
        Host::of(WORLD)
    }

    fn of(world: &str) -> Host {
        let home = Home::before_setup(&format!("start: {:.0}{world}", now()), 20, "etc/spot.yaml");
        let first = home.cluster.url("host1");
        home.write_with_mode("pve/local/pve-ssl.pem", &certificate_of(&first), 0o640);
        home.write_with_mode("pve/.members", MEMBERS, 0o640);
        home.write_with_mode("secret", SECRET, 0o600);
        home.write_with_mode("bin/pveum", PVEUM, 0o755);
        home.write_with_mode("bin/pvesh", "#!/bin/sh\necho \"pvesh $*\" >> ran\n", 0o755);
        home.write_with_mode("bin/systemctl", SYSTEMCTL, 0o755);
        std::os::unix::fs::symlink(PROGRAM, home.path("spot")).expect("linked");

        let mut options = vec![
            "--clock=trust".into(),
            format!("--url={first}"),
            format!("--wake-only={}", home.cluster.wake_address()),
        ];
        for host in ["host2", "host3"].into_iter().filter(|host| world.contains(host)) {
            options.push(format!("--host={host}={}", home.cluster.url(host)));
        }
        let fingerprint = format!("--fingerprint={}", home.cluster.fingerprint("host1"));
        Host { home, options, fingerprint }
    }

    /// A file that may not exist yet.
    fn text(&self, name: &str) -> String {
        fs::read_to_string(self.home.path(name)).unwrap_or_default()
    }

    /// The exit code, the output, and the commands that were run.
    fn setup(&self, answers: &[&str]) -> (i32, String, String) {
        self.setup_with_input(answers, Stdio::null())
    }

    fn setup_command(&self, answers: &[&str]) -> Command {
        let mut command = self.home.command(&["setup", "--pve-folder=pve", "--unit=spot"]);
        command.env("PATH", format!("{}:/usr/bin:/bin", self.home.path("bin").display()));
        command.arg("--units-folder=units").args(&self.options).args(answers);
        command
    }

    fn setup_with_input(&self, answers: &[&str], input: Stdio) -> (i32, String, String) {
        self.home.write("ran", "");
        let (code, said) = run(self.setup_command(answers).stdin(input));

        let ran = self.text("ran");
        let shown = said.replace('\'', "");
        assert!(ran.lines().all(|line| shown.contains(line)), "{ran}was not all shown:\n{said}");
        assert!(!said.contains(SECRET), "{said}");
        (code, said, ran)
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        if let Ok(service) = self.text("pid").trim().parse() {
            // An error means that it has ended already.
            let _ = nix::sys::signal::kill(
                nix::unistd::Pid::from_raw(service),
                nix::sys::signal::SIGKILL,
            );
        }
    }
}

#[expect(clippy::disallowed_methods, reason = "the setup runs by the real clock")]
fn now() -> jiff::Timestamp {
    jiff::Timestamp::now()
}

fn certificate_of(url: &str) -> String {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let shown = runtime.expect("a runtime").block_on(spot_pve::presented_certificate(url));
    let text =
        base64::engine::general_purpose::STANDARD.encode(shown.expect("it answers").certificate);
    format!("-----BEGIN CERTIFICATE-----\n{text}\n-----END CERTIFICATE-----\n")
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_script_changes_only_what_it_agrees_to_and_goes_on_after_a_failure() {
    let host = Host::new();
    let (code, said, ran) = host.setup(&[]);
    assert!(code == 2 && said.contains("--connect yes"), "{code}: {said}");
    assert!(ran.is_empty() && !host.home.path("etc").exists(), "{ran}");

    host.home.write("broken", "");
    let (code, said, _) = host.setup(&["--connect=yes"]);
    assert!(code == 2 && said.contains("failed: cfs-lock"), "{code}: {said}");
    assert!(!host.home.path("etc/spot.yaml").exists());

    fs::remove_file(host.home.path("broken")).expect("removed");
    let (code, said, ran) = host.setup(&["--connect=yes"]);
    assert!(code == 2 && said.contains("--accept yes"), "{code}: {said}");
    assert!(!ran.contains(" add ") && !ran.contains("SpotNode"), "the token is used: {ran}");
    assert!(ran.ends_with("systemctl enable --now spot\n"), "{ran}");

    let own = host.text("etc/spot.yaml") + "# my own comment\n";
    assert!(own.contains("\nmode: dry-run\n") && own.contains("\nhere: host1\n"), "{own}");
    host.home.write("etc/spot.yaml", &own);
    let (_, said) = host.home.run(&["status"]);
    assert!(said.contains("no policy is in force") && !said.contains("last valid"), "{said}");

    let (code, said, ran) = host.setup(&["--yes"]);
    assert_eq!(code, 0, "{said}\n{}", host.text("log"));
    assert!(ran.contains("pveum acl delete /nodes/host1 --roles SpotNode"), "{ran}");
    assert!(said.contains("post-up /usr/sbin/ethtool -s $IFACE wol g"), "{said}");
    assert!(said.contains("host2 is not tested"), "--yes is not enough for that: {said}");
    assert!(said.contains("host2 stays on until it has passed a test wake"), "{said}");

    let armed = host.text("etc/spot.yaml");
    let password = host.text("etc/credentials/page-password");
    assert!(armed.starts_with(&own.replace("\nmode: dry-run", "\nmode: act")), "{armed}");
    assert!(armed.contains("  url: \"http://127.0.0.1:") && !armed.contains(password.trim()));
    assert!(said.contains(&format!("Password: {password}")), "{said}");

    let policy = host.text("etc/policies/home.yaml");
    let (code, said, ran) = host.setup(&["--grant=no", "--arm=no"]);
    assert_eq!((code, ran.as_str()), (0, "systemctl reload spot\n"), "{said}");
    assert!(said.contains("--wake-only have no effect"), "{said}");
    assert_eq!(host.text("etc/spot.yaml"), armed.replace("\nmode: act", "\nmode: dry-run"));
    assert_eq!(host.text("etc/policies/home.yaml"), policy);
    assert_eq!(host.text("etc/credentials/page-password"), password);
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn the_rule_for_pves_firewall_is_only_printed() {
    let firewall = "firewall: { /cluster/firewall/options: { enable: 1 } }\n";
    let host = Host::of(&format!("{WORLD}{firewall}"));
    let port = host.home.web_address().port();
    let page = format!("--page=0.0.0.0:{port}");

    let (code, said, ran) = host.setup(&["--yes", "--test-wake=no", &page]);
    assert_eq!(code, 0, "{said}\n{}", host.text("log"));
    let rule = format!("--source 127.0.0.0/8 --proto tcp --dport {port} ");
    assert!(said.contains(&rule) && !ran.contains("firewall"), "{said}\n{ran}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_host_that_a_guest_keeps_on_is_not_granted_tested_or_missed() {
    let host = Host::of(WORLD_WITH_GUESTS);
    // The first run knows it from the advice, and the second from the policy.
    for hours in [&["--off=host2=01:00-07:00"][..], &[]] {
        let (code, said, ran) = host.setup(&[&UNTESTED[..], hours].concat());
        assert_eq!(code, 0, "{said}");
        assert!(!ran.contains("/nodes/") && said.contains("host2 cannot sleep"), "{said}");
        assert!(said.contains("powers off and wakes host3.") && !said.contains("ERROR"), "{said}");
        assert!(said.contains("Reading the history of the guests, 2 in all"), "progress: {said}");
    }

    let (_, said) = host.home.run(&["doctor", "-v"]);
    assert!(said.contains("may not power off host2") && !said.contains("token lacks"), "{said}");

    // Now the router may be stopped, and the desktop may not.
    let policy = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: medium, mac: 'a8:a1:59:00:00:03' }
guests: [{ match: { name: router }, otherwise: shutdown }]
";
    fs::write(host.home.path("etc/policies/home.yaml"), policy).expect("written");
    let (_, said) = host.home.run(&["doctor"]);
    assert!(said.contains("lacks Sys.PowerMgmt on /nodes/host2"), "{said}");

    let (_, said, ran) = host.setup(&["--grant=yes"]);
    assert!(ran.contains("modify /nodes/host2") && ran.contains("delete /nodes/host3"), "{said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_host_with_a_new_certificate_keeps_its_permission() {
    let host = Host::of(&WORLD_WITH_GUESTS.replace("kind: zfspool", "kind: nfs, shared: true"));
    let answers = ["--yes", "--test-wake=no", "--arm=no"];
    let (code, said, _) = host.setup(&answers);
    assert_eq!(code, 0, "{said}");

    // Only the configuration of the desktop shows that it can leave host3.
    let policy = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: low }
  host3: { tier: medium, mac: 'a8:a1:59:00:00:03' }
guests: [{ match: { name: desktop }, prefer: [host3, host1], otherwise: keep-awake }]
";
    host.home.write("etc/policies/home.yaml", policy);
    let mut config = host.text("etc/spot.yaml").replace("\nca:", "\n# ca:");
    let [first, second] = ["host1", "host2"].map(|name| host.home.cluster.fingerprint(name));
    for (name, pin) in [("host1", first), ("host2", second), ("host3", ["AB"; 32].join(":"))] {
        let heading = format!("  {name}:\n");
        config = config.replace(&heading, &format!("{heading}    pins: ['{pin}']\n"));
    }
    host.home.write("etc/spot.yaml", &config);

    let (_, said, ran) = host.setup(&answers);

    assert!(!ran.contains("/nodes/"), "{said}");
    assert!(said.contains("another certificate than the one pinned"), "{said}");
    assert!(said.contains("keeps its permission to power off host3"), "{said}");
}

/// The address of a signal that always reads `battery`.
fn ups_on_battery() -> SocketAddr {
    let server = TcpListener::bind("127.0.0.1:0").expect("a port");
    let at = server.local_addr().expect("it is bound");
    std::thread::spawn(move || {
        for peer in server.incoming().map_while(Result::ok) {
            // The headers are skipped.
            BufReader::new(&peer)
                .lines()
                .map_while(Result::ok)
                .take_while(|line| !line.is_empty())
                .for_each(drop);

            // The service may have ended.
            let _gone = (&peer).write_all(b"HTTP/1.0 200 OK\r\nContent-Length: 7\r\n\r\nbattery");
        }
    });
    at
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn the_question_about_a_test_wake_names_an_outage() {
    let host = Host::of(WORLD_WITH_GUESTS);
    let answers = ["--yes", "--test-wake=no", "--arm=no"];
    let (code, said, _) = host.setup(&answers);
    assert!(code == 0 && !said.contains("battery") && !said.contains("woken once"), "{said}");

    let signal = format!("signals: {{ mains: {{ url: 'http://{}/' }} }}\n", ups_on_battery());
    fs::write(host.home.path("etc/spot.yaml"), host.text("etc/spot.yaml") + &signal)
        .expect("written");
    let rest = "rest_when: { is: 'mains = battery', for: 1s }";
    let policy = format!("policies: [{{ name: ups, hosts: [host3], {rest} }}]");
    fs::write(host.home.path("etc/policies/ups.yaml"), policy).expect("written");

    Command::new(host.home.path("bin/systemctl"))
        .current_dir(host.home.path(""))
        .arg("restart")
        .status()
        .expect("it runs");
    let mut log =
        Talking::start(Command::new("tail").args(["-fn", "+1"]).arg(host.home.path("log")));
    log.says("mains is battery");

    let (_, said, _) = host.setup(&answers);
    assert!(said.contains("(policy ups), and host3 will use the battery"), "{said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn the_policy_of_init_is_not_armed_without_the_advice() {
    let host = Host::of(WORLD_WITH_GUESTS);
    let mut init = vec!["init", "--yes", "--token-file=secret", "--here=host1", &host.fingerprint];
    init.extend(host.options.iter().map(String::as_str));
    let (_, said) = host.home.run(&init);
    assert!(host.text("etc/policies/home.yaml").contains("by-day"), "{said}");

    let answers = ["--connect=yes", "--grant=yes", "--test-wake=no", "--arm=yes"];
    let (code, said, ran) = host.setup(&answers);
    assert!(code == 2 && said.contains("--accept yes") && !ran.contains("pveum"), "{code}: {said}");
    assert!(host.text("etc/spot.yaml").contains("\nmode: dry-run\n"));

    let (code, said, _) = host.setup(&["--accept=yes", "--test-wake=no", "--arm=no"]);
    assert!(code == 0 && said.contains("WHAT WILL HAPPEN"), "{code}: {said}");

    let (code, said, _) = host.setup(&answers);
    assert!(code == 0 && said.contains("spot is active") && !said.contains("Step 2"), "{said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_door_at_the_address_of_a_guest_gets_its_capability_after_a_yes() {
    const DROP_IN: &str = "units/spot.service.d/spot-setup-raw-frames.conf";
    let host = Host::of(WORLD_WITH_GUESTS);
    let setup = |answers: &[&str]| host.setup(&[answers, &["--test-wake=no", "--arm=no"]].concat());

    // No interface is in this subnet, so nothing is sent there.
    let (code, said, _) =
        setup(&["--connect=yes", "--accept=yes", "--door=desktop=203.0.113.7:3389"]);
    assert!(code == 2 && said.contains("--raw-frames yes"), "{code}: {said}");
    assert!(said.contains("    AmbientCapabilities=CAP_NET_RAW\n"), "{said}");

    let (code, said, ran) = setup(&["--raw-frames=no"]);
    assert!(code == 0 && ran.is_empty() && !host.home.path("units").exists(), "{code}: {said}");

    host.home.write("broken", "");
    let (code, said, _) = setup(&["--raw-frames=yes"]);
    assert!(code == 2 && !host.home.path(DROP_IN).exists(), "{code}: {said}");
    fs::remove_file(host.home.path("broken")).expect("removed");

    let (code, said, ran) = setup(&["--raw-frames=yes"]);
    assert_eq!((code, ran.as_str()), (0, "systemctl daemon-reload\nsystemctl restart spot\n"));
    assert!(host.text(DROP_IN).contains("\nAmbientCapabilities=CAP_NET_RAW\n"), "{said}");
    assert!(said.contains(&format!("    rm {DROP_IN};")), "{said}");

    let (code, said, ran) = setup(&[]);
    assert!(code == 0 && ran.is_empty(), "{code}: {said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn on_a_standalone_host_nothing_is_changed() {
    let host = Host::new();
    host.home.write("pve/.members", r#"{ "nodename": "pve", "version": 0 }"#);
    let (code, said, ran) = host.setup(&["--yes"]);
    assert!(code == 1 && said.contains("Install spot on another machine"), "{code}: {said}");
    assert!(ran.is_empty() && !host.home.path("etc").exists(), "{ran}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn on_another_machine_the_commands_are_only_printed() {
    let host = Host::new();
    let fingerprint = host.fingerprint.clone();
    fs::remove_dir_all(host.home.path("pve")).expect("removed");
    let (code, said, ran) = host.setup(&["--yes", &fingerprint]);
    assert!(code == 2 && said.contains("--token-file") && ran.is_empty(), "{code}: {said}");
    assert!(said.contains("    pveum user token add spot@pve spot --privsep 1"), "{said}");

    let answers = [&fingerprint, "--token-file=secret", "--connect=yes", "--accept=no"];
    let (code, said, ran) = host.setup(&answers);
    assert_eq!((code, ran.as_str()), (1, "systemctl enable --now spot\n"), "{said}");
    assert!(host.text("etc/spot.yaml").contains("\nhere: outside\n"));
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn in_a_guest_the_risk_of_a_power_cut_is_shown_before_the_question_about_arming() {
    let guest = "guests:\n  - { vmid: 100, kind: ct, name: spot, host: host1 }";
    let host =
        Host::of(&WORLD_WITH_GUESTS.replace("votes: 3", "votes: 1").replace("guests:", guest));
    fs::remove_dir_all(host.home.path("pve")).expect("removed");

    let access = [&host.fingerprint, "--token-file=secret", "--here=100", "--connect=yes"];
    let (code, said, _) = host.setup(&[&access[..], &["--accept=yes", "--test-wake=no"]].concat());
    assert!(code == 2 && said.contains("--arm yes"), "{code}: {said}");
    let arming = said.split_once("Step 5").expect("the last step").1;
    assert!(arming.contains("spot runs in a guest, which starts after a power cut"), "{said}");
}

const POLICY_FILE: &str = "etc/policies/home.yaml";
const UNTESTED: [&str; 2] = ["--yes", "--test-wake=no"];

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_first_policy_has_the_time_zone_of_the_hosts_on_a_machine_in_utc() {
    const ZONE: &str = "timezone: America/Los_Angeles";
    let host = Host::of(&format!("\n{ZONE}{WORLD}"));
    let mut init = vec!["init", "--yes", "--token-file=secret", "--here=host1", &host.fingerprint];
    init.extend(host.options.iter().map(String::as_str));
    let (_, said) = host.home.run(&init);
    assert!(host.text(POLICY_FILE).contains(ZONE) && said.contains("Los_Angeles"), "{said}");

    fs::remove_file(host.home.path(POLICY_FILE)).expect("removed");
    let (_, said, _) = host.setup(&["--yes", "--off=01:00-07:00", "--test-wake=no", "--arm=no"]);
    assert!(said.contains("America/Los_Angeles, as on your hosts"), "{said}");
    let policy = host.text(POLICY_FILE);
    assert!(policy.contains(ZONE) && policy.contains("07:00"), "{policy}");
    assert!(!host.home.run(&["doctor"]).1.contains(ZONE));

    fs::write(host.home.path(POLICY_FILE), policy.replace(ZONE, "timezone: Etc/UTC"))
        .expect("written");
    let (_, said) = host.home.run(&["doctor"]);
    assert!(said.contains("the policy are in UTC") && said.contains(ZONE), "{said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_host_that_has_joined_is_added_and_one_that_has_left_is_named() {
    let host = Host::of(WORLD_WITH_GUESTS);
    host.setup(&["--connect=yes", "--accept=no"]);

    // The files are from a time when the cluster had `old` instead of host3.
    let config = host.text("etc/spot.yaml").replace("  host3:", "  old:");
    let url = host.options.last().and_then(|option| option.rsplit('=').next()).expect("of host3");
    let gone = TcpListener::bind("127.0.0.1:0").and_then(|port| port.local_addr()).expect("a port");
    fs::write(host.home.path("etc/spot.yaml"), config.replace(url, &format!("https://{gone}")))
        .expect("written");
    let policy = r#"timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: "a8:a1:59:00:00:02", wake: { proven: true }, watts: 33 }
  old: { tier: high, mac: "a8:a1:59:00:00:09" }
policies:
  # Mine.
  - { name: mine, hosts: [host2, old], run: [{ from: "06:15", for: 3h }] }
"#;
    fs::write(host.home.path(POLICY_FILE), policy).expect("written");

    let (code, said, _) = host.setup(&UNTESTED);
    assert!(code == 0 && said.contains("host3 has joined"), "{code}: {said}");
    for part in
        ["old is no longer in", &gone.to_string(), "home.yaml:5: ", "home.yaml:8: ", "wakes host3."]
    {
        assert!(said.contains(part), "{part}: {said}");
    }
    assert!(host.text("etc/spot.yaml").contains(&format!("host3: {{ url: \"{url}\"")));

    // A later change of one choice keeps the owner's lines too.
    assert_eq!(host.setup(&["--yes", "--test-wake=no", "--watts=host3=50"]).0, 0);
    let saved = host.text(POLICY_FILE);
    for line in policy.lines().chain(["a8:a1:59:00:00:03", "host3-hours"]) {
        assert!(saved.contains(line), "{line}: {saved}");
    }

    let (code, said, _) = host.setup(&["--yes"]);
    assert!(code == 0 && said.contains("old is no longer in") && !said.contains("ERROR"), "{said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn weekdays_the_price_and_the_mac_for_pve_are_saved_and_pass_the_check() {
    let host = Host::of(&WORLD.replace("wol: disarmed", "wakeonlan: ''"));
    let (code, said, ran) = host.setup(&["--yes", "--test-wake=no", "--off=Mon-Fri 18:00-08:00"]);
    let hours = "On Tue-Fri 08:00-18:00 and Sat 08:00 to Mon 18:00.";
    assert!(code == 0 && said.contains(hours), "{code}: {said}");
    assert!(said.contains("saves power only once it has passed its test wake"), "{said}");
    assert!(host.text("etc/spot.yaml").contains("\nprice: 0.30 EUR"));
    assert!(ran.contains("pvesh set /nodes/host2/config --wakeonlan a8:a1:59:00:00:02"), "{ran}");
    assert!(
        host.home.run(&["doctor"]).1.contains("pvenode config set --wakeonlan a8:a1:59:00:00:02")
    );

    let (code, said) = host.home.run(&["check", "--live"]);
    assert!(code == 0 && !said.contains("warning"), "{said}");

    assert_eq!(host.home.run(&["up", "host2", "--no-wait"]).0, 0);
    let (_, said, _) = host.setup(&UNTESTED);
    assert!(said.contains("--test-in-use") && !said.contains("wakes host2."), "{said}");
    assert!(!said.contains(&now().strftime("%Y-%m-%dT").to_string()), "local times: {said}");

    let (_, said, _) = host.setup(&["--yes", "--test-in-use", "--test-wake=no"]);
    assert!(said.contains("wakes host2.") && !said.contains("cannot be tested"), "{said}");
    assert!(said.contains("pveum user token remove spot@pve spot"), "{said}");

    fs::write(host.home.path(POLICY_FILE), host.text(POLICY_FILE) + "doors: {}\n")
        .expect("written");
    assert!(host.home.run(&["check"]).1.contains("`doors` belongs in spot.yaml"));
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn without_a_mac_nothing_is_promised_and_the_next_run_fills_it_in() {
    let host = Host::of(&WORLD.replace("wol: disarmed", "state: off"));
    let (code, said, _) = host.setup(&["--yes", "--allow-off"]);
    assert!(
        code == 1 && said.contains("could not read the MAC address of host2"),
        "{code}: {said}"
    );
    assert!(!said.contains("kWh (") && !said.contains("spot is active"), "{said}");

    let awake = Host::new();
    awake.setup(&["--connect=yes", "--accept=no"]);
    fs::copy(host.home.path(POLICY_FILE), awake.home.path(POLICY_FILE)).expect("copied");
    let (code, said, _) = awake.setup(&UNTESTED);
    assert!(code == 0 && awake.text(POLICY_FILE).contains("a8:a1:59:00:00:02"), "{code}: {said}");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn with_ha_guests_a_spare_vote_is_kept_unless_the_owner_has_chosen_the_risk() {
    let guest = "guests:\n  - { vmid: 100, kind: vm, host: host1, ha: started }";
    let host =
        Host::of(&WORLD_WITH_GUESTS.replace("votes: 3", "votes: 1").replace("guests:", guest));

    let (code, said, _) = host.setup(&UNTESTED);
    assert!(
        code == 1 && said.contains("HA may reset") && said.contains("--spare 0"),
        "{code}: {said}"
    );

    let proposal = || host.home.run(&["advise", "--yes", "--json"]).1;
    assert!(!proposal().contains("spare: "));
    let (code, said, _) = host.setup(&["--yes", "--test-wake=no", "--spare=0"]);
    assert!(code == 0 && said.contains("up --all` before every reboot"), "{code}: {said}");
    assert!(proposal().contains("spare: 0"));
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_blocked_test_wake_is_waited_for_and_not_left_to_run_after_the_setup() {
    for (backup_lasts, words) in
        [("16m", "the test wake has passed"), ("2h", "cancels the test wake of host2")]
    {
        let task = format!("task: {{ host: host2, kind: vzdump, for: {backup_lasts} }}");
        let world = WORLD.replace("wol: disarmed", "wol: armed");
        let host = Host::of(&format!("{world}script: [{{ after: 1s, {task} }}]"));
        host.home.write("run-options", &format!("--clock {:.0}@20", now()));

        let (_, said, _) = host.setup(&["--yes", "--arm=no"]);
        assert!(said.contains(words), "{said}");
        assert!(said.contains("The setup waits") && !said.contains("has not passed"), "{said}");
    }
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn the_guest_that_prevents_the_test_of_a_nas_host_is_named() {
    let tank = "zfspool }, { name: tank, kind: nfs, shared: true, served_by_guest: 201 }]";
    let world = WORLD_WITH_GUESTS
        .replace("zfspool }]", tank)
        .replace("name: router", "name: truenas")
        .replace("    disks: [{ storage: local-zfs }]", "    disks: [{ storage: tank }]")
        .replace(
            "/nodes/host3:",
            "/nodes/host2: [Sys.Audit, Sys.PowerMgmt]\n        /nodes/host3:",
        );
    let host = Host::of(&world);
    host.setup(&["--connect=yes", "--accept=no"]);
    let policy = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: medium, mac: 'a8:a1:59:00:00:03' }
guests:
  - { match: { name: truenas }, otherwise: shutdown, serves: tank }
  - { match: { any: true }, otherwise: shutdown }
";
    host.home.write(POLICY_FILE, policy);

    let (_, said, _) = host.setup(&["--yes", "--test-wake=no", "--arm=no"]);
    assert!(said.contains("host2 cannot be tested now"), "{said}");
    assert!(said.contains("which guest 301 uses; stop guest 301"), "{said}");
}

/// A setup that waits for the test wake of host2, which a long backup blocks.
fn waiting_for_a_test_wake() -> (Host, Talking) {
    let task = "task: { host: host2, kind: vzdump, for: 12h }";
    let world = WORLD.replace("wol: disarmed", "wol: armed");
    let host = Host::of(&format!("{world}script: [{{ after: 1s, {task} }}]"));
    host.home.write("run-options", &format!("--clock {:.0}@20", now()));
    let (code, said, _) = host.setup(&["--yes", "--arm=no", "--test-wake=no"]);
    assert_eq!(code, 0, "{said}");

    let mut setup = Talking::start(&mut host.setup_command(&["--yes", "--arm=no"]));
    setup.says("The setup waits");
    (host, setup)
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn the_wait_for_a_test_wake_outlasts_a_restart_of_the_service() {
    let (host, mut setup) = waiting_for_a_test_wake();

    let clock = host.home.json(&["status", "--json"])["at"].as_str().map(str::to_owned);
    host.home.write("run-options", &format!("--clock {}@20", clock.expect("a time")));
    assert_eq!(run(host.home.program("sh").args(["bin/systemctl", "restart", "spot"])).0, 0);

    setup.says("host2 was not tested");
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn a_second_run_waits_for_the_test_wake_that_the_first_has_left() {
    let (host, first_run) = waiting_for_a_test_wake();
    drop(first_run);

    let (code, said, _) = host.setup(&["--yes", "--arm=no"]);
    assert_eq!(code, 1, "{said}");
    assert!(said.contains("A test wake of host2 is still in progress"), "{said}");
    assert!(said.contains("undo host2` cancels") && !said.contains("Testing"), "{said}");
}
