//! `spot up` and `spot drain` with a program, `--all`, and what both wait for and report.

use std::fs;
use std::os::unix::process::{CommandExt, ExitStatusExt};

use serde_json::{Value, json};
use spot_testkit::running::Running;

use super::Home;

const WORLD: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, votes: 1, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off }
storages: [{ name: nas, shared: true, kind: nfs }]
guests:
  - { vmid: 201, kind: vm, name: web, host: host2, disks: [{ storage: nas }] }
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]
";
const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
";
const WAITS: [&str; 4] = ["--", "sh", "-c", "echo RUNS | tr S Z; exec tail -f /dev/null"];

fn host(home: &Home, name: &str) -> Value {
    home.json(&["status", name, "--json"])["hosts"][0].clone()
}

/// Starts a command with a program that runs until it gets a signal.
fn waiting(home: &Home, args: &[&str]) -> Running {
    let mut job = Running::start(home.command(args).args(WAITS).process_group(0));
    job.says("RUNZ");
    job
}

#[test]
fn a_program_has_a_lease_of_its_own_and_gets_its_output_signals_and_exit_code() {
    let home = Home::new();
    let _service = home.service();
    let leases = |name| host(&home, name)["leases"].as_array().expect("a list").len();

    let first = waiting(&home, &["up", "host3"]);
    assert_eq!(host(&home, "host3")["state"], "awake");

    let (code, out, err) =
        home.spot(&["up", "--all", "--", "sh", "-c", "echo \"$0\"; exit 7", "$HOME *"]);
    assert_eq!((code, out.as_str()), (7, "$HOME *\n"), "{err}");
    assert!(err.contains("host2 is on and ready"), "{err}");
    assert_eq!((leases("host2"), leases("host3")), (0, 1));

    first.signal("TERM");
    assert_eq!((first.ends().0, leases("host3")), (143, 0));

    assert_eq!(home.spot(&["up", "--guest", "router", "--", "./missing"]).0, 127);
    assert_eq!(home.spot(&["up", "host3", "--for", "1h", "--", "true"]).0, 2);
    assert_eq!((home.spot(&["up", "--", "host3"]).0, leases("host3")), (2, 0));
    assert_eq!((home.spot(&["up", "--all"]).0, leases("host2")), (0, 1));
}

#[test]
fn a_closed_pipe_is_no_success_of_a_program_that_did_not_run() {
    let home = Home::new();
    let _service = home.service();
    let (_, unread) = std::io::pipe().expect("a pipe");
    let ended = home.command(&["up", "host3", "--", "touch", "ran"]).stderr(unread).status();
    assert_eq!((ended.expect("it runs").code(), home.path("ran").exists()), (Some(1), false));
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn no_program_runs_for_a_host_that_does_not_wake_or_whose_vote_is_needed() {
    let home = Home::of(WORLD, &POLICY.replace("00:03',", "00:99', boot_within: 2m,"));
    let _service = home.service();

    for command in [["up", "host3"], ["drain", "host2"]] {
        let (code, _, err) = home.spot(&[&command[..], &["--", "touch", "ran"]].concat());
        assert!(code == 1 && !home.path("ran").exists(), "{code}: {err}");
    }
    assert_eq!(host(&home, "host3")["leases"], json!([]));
}

#[test]
fn a_rolling_drain_refuses_its_own_host_and_stops_at_a_failure_or_ctrl_c() {
    let home = Home::of(WORLD, POLICY);
    home.configure(|config| config.replace("here: outside", "here: host1"));
    let _service = home.service();
    let drained = || ["host2", "host3"].map(|name| host(&home, name)["emptying"] == true);

    let (code, _, err) = home.spot(&["drain", "host2", "host1", "--", "true"]);
    assert!(code == 1 && err.contains("spot itself runs on host1"), "{code}: {err}");
    assert_eq!(drained(), [false, false]);

    let (code, _, err) = home.spot(&["drain", "host2", "host3", "--", "false"]);
    assert!(code == 1 && err.contains("Stopped at host2: false ended with exit code 1"), "{err}");
    assert!(err.contains("drain host2 host3 -- false"), "{err}");
    assert_eq!(drained(), [true, false]);

    let job = waiting(&home, &["drain", "host2", "host3"]);
    job.signal("INT");
    let (code, said) = job.ends();
    assert!(code == 1 && said.contains("host2 stays drained"), "{code}: {said}");
    assert_eq!(drained(), [true, false]);
}

#[test]
fn a_rolling_drain_waits_for_another_job_and_for_work_on_its_host() {
    let home = Home::of(WORLD, &POLICY.replace("tier: high,", "tier: high, busy_while: [users],"));
    home.configure(|config| format!("{config}checks: {{ users: {{ run: [/bin/true] }} }}\n"));
    let _service = home.service();

    let render = waiting(&home, &["up", "host3"]);
    let mut update = Running::start(&mut home.command(&["drain", "host3", "--", "touch", "ran"]));
    update.says("is using host3");
    render.signal("TERM");
    update.says("users");
    assert!(!home.path("ran").exists());
}

#[test]
#[ignore = "needs curl"]
fn hosts_with_equal_votes_reboot_one_after_the_other() {
    let home = Home::of(WORLD, POLICY);
    let _service = home.service();
    let config: Value = serde_yaml::from_str(&home.config).expect("YAML");
    let update = format!(
        "'{}' --config spot.yaml status --json > $1.json
curl -fsSk --noproxy '*' -H \"Authorization: PVEAPIToken=root@pam!full=$SPOT_TOKEN\" \
-d command=reboot {}/api2/json/nodes/$1/status",
        env!("CARGO_BIN_EXE_spot"),
        config["hosts"]["host1"]["url"].as_str().expect("an address"),
    );
    fs::write(home.path("update"), update).expect("written");

    let (code, _, err) = home.spot(&["drain", "host3", "host2", "--", "sh", "update", "{host}"]);
    assert_eq!(code, 0, "{err}");

    for (at, name) in [(1, "host2"), (2, "host3")] {
        let before = fs::read_to_string(home.path(&format!("{name}.json"))).expect("it ran");
        let hosts = serde_json::from_str::<Value>(&before).expect("JSON")["hosts"].take();
        assert!((0..3).all(|other| hosts[other]["state"] == "awake"), "{hosts:#}");
        assert_eq!(hosts[at]["guests"], json!([]));
        let after = host(&home, name);
        assert!(after["emptying"] == false && after["since"] != hosts[at]["since"], "{after:#}");
    }
}

#[test]
fn a_drain_names_what_remains_on_its_host() {
    let more = "kind: nfs }, { name: films, shared: true, kind: nfs, served_by: host2 }, { name: tank, kind: zfspool }]
guests:
  - { vmid: 100, kind: vm, host: host1, disks: [{ storage: tank }], replicated_to: [host2] }
  - { vmid: 202, kind: vm, host: host2, state: stopped }
  - { vmid: 900, kind: vm, host: host2, state: stopped, template: true }";
    let home = Home::of(&WORLD.replace("kind: nfs }]\nguests:", more), POLICY);
    let _service = home.service();

    let (code, out, err) = home.spot(&["drain", "host2"]);
    for part in ["stopped guest 202", "template 900", "a replication job of", "storage films"] {
        assert!(code == 0 && out.contains(part), "{part}: {out}{err}");
    }
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn a_test_wake_and_up_return_only_when_the_guests_of_the_host_run_again() {
    let more = "guests:
  - { vmid: 202, kind: ct, name: wiki, host: host2 }
  - { vmid: 203, kind: vm, name: mail, host: host2, onboot: true, startup: { order: 1, up: 90 } }";
    let world = WORLD.replace("guests:", more).replace("votes: 1, always", "votes: 3, always");
    let rule = "guests: [{ match: { vmid: [202, 203] }, prefer: [host2], otherwise: shutdown }]";
    let home = Home::of(&world, &format!("{POLICY}{rule}"));
    let _service = home.service();

    let all = json!([201, 202, 203]);
    for (command, guests) in [("test-wake", &all), ("down", &json!([])), ("up", &all)] {
        let (code, out, err) = home.spot(&[command, "host2"]);
        assert_eq!((code, &host(&home, "host2")["guests"]), (0, guests), "{command}: {out}{err}");
    }
}

/// host2 and host3 are on, each with one member of an etcd cluster. `more` extends their rule.
fn etcd_home(more: &str, speed: u32) -> Home {
    let world = WORLD.replace(", state: off", "").replace(
        "guests:",
        "guests:
  - { vmid: 302, kind: vm, name: etcd2, host: host2 }
  - { vmid: 303, kind: vm, name: etcd3, host: host3 }",
    );
    let rules =
        "policies: [{ name: day, hosts: [host2, host3], run: [{ from: '04:00', for: 16h }] }]
guests:
  - match: { vmid: [302, 303] }
    pinned: true
    otherwise: shutdown
    ";
    Home::at_speed(&world, &format!("{POLICY}{rules}{more}"), speed)
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn a_rolling_drain_gives_up_if_a_guest_is_not_ready_within_half_an_hour() {
    let home = etcd_home("ready_when: etcd = open", 120);
    let closed = spot_testkit::ports::free_address();
    home.configure(|config| format!("{config}signals: {{ etcd: {{ port: '{closed}' }} }}\n"));
    let _service = home.service();

    let (code, _, err) = home.spot(&["drain", "host2", "host3", "--", "touch", "{host}"]);
    assert!(code == 1 && err.contains("within 30 min: guest etcd2 is not ready"), "{code}: {err}");
    assert_eq!(["host2", "host3"].map(|name| home.path(name).exists()), [true, false]);
    assert!(!home.read("requests.jsonl").contains("303/status/shutdown"));
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn a_rolling_drain_waits_until_the_guests_of_the_last_host_have_run_for_two_minutes() {
    let home = etcd_home("", super::SPEED);
    let _service = home.service();

    let (code, _, err) = home.spot(&["drain", "host2", "host3", "--", "true"]);
    assert!(code == 0 && err.contains("Waiting before host3 is drained"), "{code}: {err}");

    let requests = fs::read_to_string(home.path("requests.jsonl")).expect("written");
    let time_of = |path: &str| -> jiff::Timestamp {
        let line = requests.lines().find(|line| line.contains(path)).expect(path);
        let request: Value = serde_json::from_str(line).expect("JSON");
        request["at"].as_str().and_then(|at| at.parse().ok()).expect(line)
    };
    let between = time_of("303/status/shutdown").duration_since(time_of("302/status/start"));
    assert!(between.as_secs() >= 120, "{between:#}");
}

#[test]
fn up_fails_for_a_host_whose_api_is_dead() {
    let script = "script: [{ after: 4m, api_down: { host: host2, for: 9h } }, { after: 4m, stop_guest: 201 }]";
    let home = Home::of(&format!("{WORLD}{script}"), POLICY);
    let mut service = home.service();
    service.says("guest 201 stays off");
    let (code, out, err) = home.spot(&["up", "host2"]);
    assert!(code == 1 && format!("{out}{err}").contains("API does not answer"), "{out}{err}");
}

#[test]
fn words_that_are_no_program_drain_nothing() {
    let home = Home::of(WORLD, POLICY);
    let _service = home.service();

    for (program, why) in [("./updaet", "no program ./updaet"), ("./world.yaml", "chmod +x")] {
        let (code, _, err) = home.spot(&["drain", "host2", "--", program]);
        assert!(code == 1 && err.contains(why), "{code}: {err}");
        assert_eq!(host(&home, "host2")["emptying"], false);
    }

    assert_eq!(home.spot(&["up", "host2", "--", "host3"]).0, 127);
}

#[test]
fn up_dies_of_sigint_only_if_its_program_did() {
    let home = Home::of(WORLD, POLICY);
    let _service = home.service();
    for (script, expected) in [("kill -INT $$", (None, Some(2))), ("exit 130", (Some(130), None))] {
        let status = home
            .command(&["up", "host2", "--", "sh", "-c", script])
            .output()
            .expect("it runs")
            .status;
        assert_eq!((status.code(), status.signal()), expected);
        assert!(!host(&home, "host2")["leases"].to_string().contains("(job "));
    }
}

/// `spot` is held until the program has handled the signal, so that a second one cannot merge with
/// it. The program ends when `spot` has forwarded a later signal.
#[test]
fn a_signal_to_the_process_group_reaches_the_program_once() {
    let home = Home::of(WORLD, POLICY);
    let _service = home.service();
    let script = "trap 'echo terminated' TERM
kill -STOP $PPID; kill -TERM 0; kill -CONT $PPID
trap exit USR1; while '$0' --config spot.yaml status > /dev/null; do kill -USR1 $PPID; done";
    let script = script.replace("$0", env!("CARGO_BIN_EXE_spot"));

    let job = home.command(&["up", "host2", "--", "sh", "-c", &script]).process_group(0).output();
    assert_eq!(String::from_utf8_lossy(&job.expect("it runs").stdout), "terminated\n");
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn a_rolling_drain_goes_on_after_a_restart_of_the_service() {
    let home = Home::of(WORLD, POLICY);
    let service = home.service();
    let script = "mkfifo go; echo RUNS | tr S Z; cat go";
    let mut job = Running::start(&mut home.command(&["drain", "host3", "--", "sh", "-c", script]));
    job.says("RUNZ");

    let now = home.json(&["status", "--json"])["at"].take();
    drop(service);
    fs::write(home.path("go"), "").expect("the program reads it");
    job.says("in case it reboots");

    let clock = format!("{}@{}", now.as_str().expect("a time"), super::SPEED);
    let _service = Running::start(&mut home.command(&["run", "--clock", &clock]));
    let (code, said) = job.ends();
    assert_eq!((code, &host(&home, "host3")["leases"]), (0, &json!([])), "{said}");
}

#[test]
fn why_knows_a_template_and_does_not_advise_a_number_for_a_number() {
    let template =
        "guests:\n  - { vmid: 900, kind: vm, host: host2, state: stopped, template: true }";
    let home = Home::of(&WORLD.replace("guests:", template), POLICY);
    let _service = home.service();

    let (code, out, err) = home.spot(&["why", "900"]);
    assert!(code == 0 && out.starts_with("900 is a template on host2"), "{code}: {out}{err}");
    let (code, _, err) = home.spot(&["why", "901"]);
    assert!(code == 2 && err.contains("no guest with the number 901"), "{code}: {err}");
}
