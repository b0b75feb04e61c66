//! The built program, used like a person or a script uses it, with a simulated cluster on loopback.
//!
//! There are no sleeps: each test waits for printed lines, with a time limit. Simulated time runs
//! forty times as fast as real time, so a boot takes two seconds.

mod announced;
mod another_hour;
mod bookings;
mod bundle;
mod demo;
mod edit;
mod edit_mistakes;
mod guests_in_use;
mod one_subject;
mod outlook;
mod own_failures;
mod policy_edits;
mod problems;
mod programs;
mod public_certificate;
mod reload;
mod statements;
mod untested_hosts;
mod voters;

use std::fs;
use std::path::Path;
use std::process::Stdio;

use serde_json::Value;
use spot_testkit::running::Running;
use tempfile::TempDir;

use crate::fixture::{Home, SPEED, START, Shape, exit_and_output, spot};

const WORLD: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off }
storages: [{ name: shared, shared: true, kind: nfs }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1 }
  - { vmid: 201, kind: vm, name: \"desk\\e[2Jtop\", host: host1, tags: [desktop], disks: [{ storage: shared }] }
tokens:
  - { id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }
  - { id: 'zfew@pve!few', secret: '11111111-2222-3333-4444-666666666666', rights: { by: { /: [Sys.Audit] } } }
  - { id: 'zold@pve!old', secret: '11111111-2222-3333-4444-777777777777', expired: true }
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', lease: 2h }
guests:
  - match: { vmid: [100] }
    pinned: true
  - match: { any: true }
    prefer: [host3, host1]
policies:
  - name: office-hours
    hosts: [host2]
    run: [{ from: '0 20 * * *', for: 1h }]
";

impl Home {
    /// The home of most tests of the command line.
    fn new() -> Home {
        Home::of(WORLD, POLICY)
    }
}

#[test]
fn every_read_command_prints_the_documented_json() {
    let home = Home::new();
    let _service = home.service();
    for (shape, args) in [
        ("status", &["status", "--json"][..]),
        ("plan", &["plan", "--json"]),
        ("why", &["why", "host3", "--json"]),
        ("agenda", &["agenda", "--days", "3", "--json"]),
        ("history", &["history", "--json"]),
        ("week", &["history", "--week", "--json"]),
        ("quorum", &["quorum", "--json"]),
        ("advice", &["quorum", "--advise", "--json"]),
        ("check", &["check", "--format", "json"]),
        ("doctor", &["doctor", "--json"]),
    ] {
        Shape::named(shape).holds(&home.json(args));
    }

    // Names come from the cluster, so control characters are escaped on a terminal.
    let (_, out, _) = home.spot(&["history"]);
    assert!(!out.contains('\u{1b}'), "{out:?}");
    let is_receipt = |line: &str| line.ends_with(": accepted") || line.ends_with(": done");
    assert!(!out.lines().any(is_receipt), "{out}");
}

/// A hypothetical cluster needs no configuration, service or real cluster.
#[test]
fn what_if_needs_only_a_file() {
    let folder = tempfile::tempdir().expect("a folder");
    let spot = |args: &[&str]| {
        let mut command = spot();
        command.current_dir(folder.path()).args(["--config", "/nowhere/spot.yaml", "quorum"]);
        exit_and_output(&command.args(args).output().expect("spot starts"))
    };
    let write =
        |name: &str, text: &str| fs::write(folder.path().join(name), text).expect("written");

    let home = "nodes: [{name: n1, votes: 3}, {name: n2}, {name: n3, votes: 1}]
history: [{up: [n1]}, {up: [n1, n2, n3]}, {crash: [n1], after: 2s}]
";
    write("home.yaml", home);
    let (code, out, err) = spot(&["--what-if", "home.yaml", "--json"]);
    assert_eq!(code, 0, "{err}");
    let answers: serde_json::Value = serde_json::from_str(&out).expect("JSON");
    Shape::named("what-if").holds(&answers);
    let view = |total, quorate| serde_json::json!({"expected": 5, "total": total, "quorum": 3, "quorate": quorate});
    assert_eq!(answers[0]["views"], serde_json::json!({"n1": view(3, true)}));
    assert_eq!(
        answers[2]["views"],
        serde_json::json!({"n2": view(2, false), "n3": view(2, false)})
    );

    // The same as JSON, with votes that corosync refuses.
    write(
        "odd.json",
        r#"{"nodes": [{"name": "n1", "votes": 3}, {"name": "n2", "votes": 1}],
            "qdevice": {"algorithm": "lms"}, "history": [{"up": ["n1"]}]}"#,
    );
    let (code, out, _) = spot(&["--what-if", "odd.json", "--json"]);
    let answers: serde_json::Value = serde_json::from_str(&out).expect("JSON");
    assert!(code == 0 && answers[0]["refused"]["n1"].is_string(), "{out}");

    let (code, out, _) = spot(&["--what-if", "home.yaml"]);
    assert!(code == 0 && out.contains("3. crash: n1 (after 2 s)"), "{out}");

    // A fault contains its line, its path and a correction.
    write("bad.yaml", &home.replace("{up: [n1]}", "{up: [n9]}"));
    let (code, _, err) = spot(&["--what-if", "bad.yaml", "--json"]);
    assert!(code == 2 && err.contains("line 2: history[0].up[0]: nodes has no host n9"), "{err}");
    assert_eq!(spot(&["--what-if", "missing.yaml"]).0, 2);

    // Advice for these nodes and a policy.
    write(
        "policy.yaml",
        "timezone: UTC
hosts:
  n1: { tier: low }
  n2: { tier: high, mac: \"a8:a1:59:00:00:02\" }
  n3: { tier: high, mac: \"a8:a1:59:00:00:03\" }
",
    );
    write("equal.yaml", "nodes: [{name: n1}, {name: n2}, {name: n3}]\n");
    let args = ["--advise", "--what-if", "equal.yaml", "--policies", "policy.yaml"];
    let (code, out, err) = spot(&[&args[..], &["--json"]].concat());
    assert_eq!(code, 0, "{err}");
    let advice: serde_json::Value = serde_json::from_str(&out).expect("JSON");
    Shape::named("advice").holds(&advice);
    assert_eq!(advice["with_reserve"]["kind"], "votes");
    assert_eq!(advice["with_reserve"]["hosts"][0]["votes"], 3);

    let (code, out, _) = spot(&args);
    assert!(code == 0 && out.contains("+    quorum_votes: 3"), "{out}");
}

#[test]
fn a_host_is_woken_and_powered_off_by_commands() {
    let home = Home::new();
    let _service = home.service();

    let (code, out, err) = home.spot(&["up", "host3", "--for", "1h", "--because", "a test"]);
    assert_eq!(code, 0, "{out}{err}");
    assert!(out.contains("waking host3"), "{out}");
    assert!(out.contains("host3 is on and ready, with guest desk"), "{out}");

    let done = |status: &Value| status["commands"][0]["state"] == "done";
    let status = home.json(&["status", "--json"]);
    Shape::named("status").holds(&status);
    assert!(done(&status), "the status says the same: {status:#}");
    let host3 = status["hosts"]
        .as_array()
        .expect("hosts")
        .iter()
        .find(|host| host["name"] == "host3")
        .expect("host3");
    assert_eq!((&host3["state"], &host3["desired"]), (&"awake".into(), &"awake".into()));
    assert_eq!(host3["leases"][0]["because"], "a test");
    assert_eq!(host3["guests"], serde_json::json!([201]));

    // In the first minutes the safety check waits until corosync.conf has been unchanged for long
    // enough, and the command says until when.
    let (code, out, err) = home.spot(&["down", "host3"]);
    assert_eq!(code, 0, "{out}{err}");
    assert!(out.contains("host3 can go off from ") && out.ends_with("host3 is off\n"), "{out}");

    let (_, at_removal, _) = home.spot(&["hosts-off"]);
    assert!(at_removal.contains("host3 is off") && !at_removal.contains("host1"), "{at_removal}");
    let requests = home.read("requests.jsonl");
    assert!(requests.contains("\"command\":\"shutdown\""), "a power-off was asked for");
    assert!(!requests.contains("11111111-2222"), "the secret is never written");
}

#[test]
fn a_lease_is_booked_for_later_and_released() {
    let home = Home::new();
    let later = ["up", "host3", "--from", "tomorrow 23:00", "--until", "01:00"];
    let (code, _, err) = home.spot(&later);
    assert!(code == 2 && err.contains("no service runs"), "{code}: {err}");

    let _service = home.service();
    let (code, out, err) = home.spot(&later);
    assert_eq!(code, 0, "{out}{err}");
    let status = home.json(&["status", "--json"]);
    Shape::named("status").holds(&status);
    let time = |edge: &str| status["bookings"][0][edge].as_str()?.parse::<jiff::Timestamp>().ok();
    let (opens, closes) = time("from").zip(time("until")).expect("it is booked");
    assert_eq!(closes.duration_since(opens).as_hours(), 2, "it ends on the next day");

    assert_eq!(home.spot(&["release", "host3"]).0, 0);
    assert!(home.json(&["status", "--json"])["bookings"][0].is_null());
}

#[test]
fn a_drain_shows_its_effect_on_guests_first_and_undrain_ends_only_the_drain() {
    let home = Home::new();
    let _service = home.service();
    let host3 = || {
        let status = home.json(&["status", "--json"]);
        let hosts = status["hosts"].as_array().expect("hosts").clone();
        hosts.into_iter().find(|host| host["name"] == "host3").expect("host3")
    };

    // `wake` is another name of `up`.
    let (code, out, err) = home.spot(&["wake", "host3", "--for", "2h"]);
    assert_eq!(code, 0, "{out}{err}");

    let (code, out, err) = home.spot(&["drain", "host3"]);
    assert!(code == 0 && out.starts_with("host3 will be drained"), "{code}: {out}{err}");
    let (before, _) = out.split_once("top  will be migrated to host1").expect(&out);
    assert!(before.contains("Guests on host3:\n  desk") && !before.contains("moved"), "{out}");
    assert_eq!((&host3()["emptying"], &host3()["guests"]), (&true.into(), &serde_json::json!([])));

    assert_eq!(home.spot(&["undrain", "host3"]).0, 0);
    assert_eq!(
        (&host3()["emptying"], &host3()["leases"][0]["wants"]),
        (&false.into(), &"awake".into())
    );

    let (code, out, err) = home.spot(&["up", "--guest", "router"]);
    assert!(code == 0 && out.contains("router runs on host1"), "{code}: {out}{err}");
}

/// A home in which the wake of host3 lasts long enough to be interrupted, also on a busy machine.
fn slow_boot() -> String {
    WORLD.replace("name: host3,", "name: host3, boot_seconds: 300,")
}

#[test]
fn ctrl_c_leaves_the_work_to_the_service() {
    let home = Home::of(&slow_boot(), &POLICY.replace("lease: 2h", "lease: 2h, before_off: long"));
    let hook = "hooks: { long: { run: [/bin/sleep, '60'], within: 20m } }
";
    home.configure(|config| format!("{config}{hook}"));
    let mut service = home.service();

    let mut up = Running::start(&mut home.command(&["up", "host3"]));
    up.says("waking host3");
    up.signal("INT");
    let (code, said) = up.ends();
    assert_eq!(code, 1, "{said}");
    assert!(said.contains("The service continues"), "{said}");
    assert!(said.contains("undo host3"), "{said}");
    service.says("host3 is ready");

    // Only `undo` brings back the lease that a `down` has ended.
    let mut down = Running::start(&mut home.command(&["down", "host3", "--yes"]));
    down.says("hook long of host3 runs");
    down.signal("INT");
    let (_, said) = down.ends();
    assert!(said.contains("undo host3"), "{said}");
}

/// The service is stopped and started again, as for an update.
#[test]
fn a_command_goes_on_when_the_service_is_restarted() {
    let home = Home::of(&slow_boot(), POLICY);
    let service = home.service();
    let mut up = Running::start(&mut home.command(&["up", "host3"]));
    up.says("waking host3");

    service.signal("KILL");
    service.ends();
    up.says("The service has stopped");

    // spot.yaml was written when the cluster's time began.
    let began = fs::metadata(home.path("spot.yaml")).and_then(|file| file.modified());
    let passed = began.expect("it is there").elapsed().expect("in the past") * SPEED;
    let now = START.parse::<jiff::Timestamp>().expect("an instant") + passed;
    let clock = format!("{now}@{SPEED}");
    let _again = Running::start(&mut home.command(&["run", "--clock", &clock]));

    let (code, said) = up.ends();
    assert!(code == 0 && said.contains("host3 is on and ready"), "{code}: {said}");
}

/// At this speed, a service that starts three seconds after its cluster is two minutes behind.
#[test]
fn a_faster_clock_is_trusted_if_the_configuration_says_so() {
    let home = Home::new();
    assert!(home.config.contains("clock: trust"), "{}", home.config);
    let behind = format!("2026-11-23T04:00:00Z@{SPEED}");
    let mut service = Running::start(&mut home.command(&["run", "--clock", &behind]));
    service.says("host1 is ready");
}

#[test]
fn a_refusal_exits_with_1_and_an_error_with_2() {
    let home = Home::new();
    let service = home.service();

    let (code, _, err) = home.spot(&["up", "host9"]);
    assert_eq!(code, 1, "{err}");
    assert!(err.contains("host9") && err.contains("host1, host2, host3"), "{err}");
    let (code, _, err) = home.spot(&["up", "host1"]);
    assert!(code == 1 && err.contains("tier low"), "{code}: {err}");

    assert_eq!(home.spot(&["freeze", "host3"]).0, 0);
    let (code, _, err) = home.spot(&["up", "host3"]);
    assert!(
        code == 1
            && err.contains("frozen")
            && err.contains("spot --config spot.yaml unfreeze host3"),
        "{err}"
    );
    let (code, _, err) = home.spot(&["down", "host3"]);
    assert!(code == 1 && err.contains("frozen"), "{code}: {err}");
    assert_eq!(home.spot(&["unfreeze", "host3"]).0, 0);

    let (code, out, _) = home.spot(&["quorum", "--off", "host1"]);
    assert!(code == 1 && out.contains("loses its quorum"), "{code}: {out}");
    let (code, _, err) = home.spot(&["why", "host9"]);
    assert!(code == 2 && err.contains("host9"), "{code}: {err}");

    // Without the service, a command that needs it says so.
    drop(service);
    let (code, _, err) = home.spot(&["freeze", "host3"]);
    assert!(code == 2 && err.contains("no service runs"), "{code}: {err}");
}

#[test]
fn quorum_reports_problems_with_the_votes() {
    // ffsplit with uneven votes: corosync does not start on a booting host.
    let world = WORLD.replace("storages:", "qdevice: { algorithm: ffsplit, votes: 1 }\nstorages:");
    let home = Home::of(&world, POLICY);
    let (code, out, err) = home.spot(&["quorum"]);
    let remedy = out.lines().any(|line| line.trim_start().starts_with("→"));
    assert!(code == 0 && out.contains("ffsplit") && remedy, "{code}: {out}{err}");

    let (_, out, _) = home.spot(&["quorum", "--json"]);
    let shown: Value = serde_json::from_str(&out).expect("a document");
    assert_eq!(shown["disorders"][0]["code"], "qdevice_faulty", "{out}");

    // If the safety check would refuse, the answer is no, however many votes there are.
    let (code, out, err) = home.spot(&["quorum", "--off", "host3"]);
    assert!(code == 1 && out.contains("could not rejoin"), "{code}: {out}{err}");
}

/// Configured votes are counted as in the safety check: a QDevice is expected, but never credited.
#[test]
fn configured_votes_are_labelled_and_counted_as_in_the_safety_check() {
    let world = WORLD.replace("storages:", "qdevice: { algorithm: lms, votes: 4 }\nstorages:");
    let policy = format!("{POLICY}quorum: {{ evidence: configured }}\n");
    let home = Home::of(&world, &policy);
    let (code, out, err) = home.spot(&["quorum", "--off", "host3", "--json"]);
    assert_eq!(code, 1, "{out}{err}");
    let shown: Value = serde_json::from_str(&out).expect("a document");
    Shape::named("quorum").holds(&shown);
    assert_eq!((&shown["source"], &shown["needed"]), (&"configured".into(), &5.into()), "{out}");
    let off = &shown["off"];
    assert_eq!((&off["remaining"], &off["credit"]), (&3.into(), &0.into()), "{out}");

    let (_, out, _) = home.spot(&["quorum"]);
    assert!(out.contains("which is less reliable"), "{out}");
}

#[test]
fn without_the_service_the_journal_is_shown_with_its_age() {
    let home = Home::new();
    let (code, _, err) = home.spot(&["status"]);
    assert!(code == 2 && err.contains("there is no journal"), "{code}: {err}");

    let service = home.service();
    service.signal("TERM");
    let (code, said) = service.ends();
    assert_eq!(code, 0, "{said}");

    for (shape, args) in [
        ("status", &["status", "--json"][..]),
        ("plan", &["plan", "--json"]),
        ("why", &["why", "host3", "--json"]),
        ("history", &["history", "--json"]),
        ("week", &["history", "--week", "--json"]),
    ] {
        let (code, out, err) = home.spot(args);
        assert!(code == 0 && err.contains("No service runs"), "{args:?} {code}: {err}");
        Shape::named(shape).holds(&serde_json::from_str(&out).expect("JSON"));
    }

    let (_, out, _) = home.spot(&["plan"]);
    assert!(out.starts_with("There is no plan, because no service"), "{out}");
    let (_, _, err) = home.spot(&["history", "--host", "host9"]);
    assert!(err.contains("The journal has nothing about host9"), "{err}");
}

#[test]
fn without_the_service_a_lease_that_a_manual_shutdown_ended_is_not_shown() {
    use spot_planner::ledger::{Entry, Lease, LeaveCause};
    let home = Home::new();
    fs::create_dir(home.path("state")).expect("made");
    let mut journal =
        spot_service::journal::Journal::open(&home.path("state/journal.db"), "homelab", "test")
            .expect("a new journal");

    let lease = |host: &str| Lease { by: "anna".into(), ..Lease::default() }.granted(&host.into());
    let (began, gone, config_version, seconds) = Default::default();
    let host = "host3".into();
    let leaving = LeaveCause::ByOthers;
    let shut = Entry::HostLeft { began, gone, host, leaving, config_version, seconds };
    let civil = START.parse().expect("a time");
    let at = spot_model::Moment { civil, monotonic: std::time::Duration::ZERO };
    journal.record(at, &[lease("host2"), lease("host3"), shut]).expect("written");
    drop(journal);

    let holder = |host| home.json(&["why", host, "--json"])["host"]["leases"][0]["by"].clone();
    assert_eq!([holder("host2"), holder("host3")], ["anna".into(), Value::Null]);
}

#[test]
fn an_unreachable_or_outdated_service_is_reported() {
    let home = Home::new();
    let mut service = home.service();
    // A command that only asks the service needs no secret.
    let asked = home.command(&["status"]).env_remove("SPOT_TOKEN").output().expect("it runs");
    let (code, out, err) = exit_and_output(&asked);
    assert!(code == 0 && out.contains("host1") && err.is_empty(), "{code}: {out}{err}");

    home.configure(|config| config.replace("mode: act", "mode: dry-run"));
    let (code, out, _) = home.spot(&["doctor"]);
    assert!(code == 1 && out.contains("still runs on the old one"), "{code}: {out}");
    // With --config there is no systemd unit to restart.
    assert!(out.contains("send SIGHUP to `spot --config spot.yaml run`"), "{out}");

    home.configure(|config| config.replace("socket: spot.sock", "socket: other.sock"));
    for (args, exit) in [(&["status"][..], 0), (&["up", "host3", "--yes"], 2), (&["doctor"], 1)] {
        let (code, out, err) = home.spot(args);
        let said = out + &err;
        assert!(code == exit && said.contains("does not answer at"), "{code}: {said}");
        assert!(!said.to_lowercase().contains("no service runs"), "{said}");
    }

    // The service creates a deleted socket again after a turn.
    home.configure(|config| config.to_owned());
    fs::remove_file(home.path("spot.sock")).expect("it was there");
    service.says("was made again");
    let (code, _, err) = home.spot(&["status"]);
    assert!(code == 0 && err.is_empty(), "{code}: {err}");
}

#[test]
fn without_a_config_the_error_says_how_to_create_one() {
    let output = spot().args(["--config", "/nowhere/spot.yaml", "status"]).output();
    let (code, _, err) = exit_and_output(&output.expect("it runs"));
    assert!(code == 2 && err.contains("name yours with --config FILE"), "{code}: {err}");
    assert!(err.contains("`spot --config /nowhere/spot.yaml init`"), "{err}");
}

/// Each file has a fault, and the message names the file that was read.
#[test]
fn the_nearest_spot_yaml_is_used_and_named() {
    let folder = tempfile::tempdir().expect("a folder");
    let at = |name: &str| folder.path().join(name);
    for name in ["named.yaml", "here/spot.yaml", "own/spot/spot.yaml", ".config/spot/spot.yaml"] {
        fs::create_dir_all(at(name).parent().expect("a folder")).expect("made");
        fs::write(at(name), "mode: often\n").expect("written");
    }
    let run = |directory: &str, config_home: &str, args: &[&str]| {
        let mut command = spot();
        command
            .current_dir(at(directory))
            .env("HOME", folder.path())
            .env("XDG_CONFIG_HOME", config_home);
        exit_and_output(&command.args(args).output().expect("it runs")).2
    };
    let own = at("own").display().to_string();

    for (directory, config_home, args, read) in [
        ("here", own.as_str(), &["status"][..], "./spot.yaml"),
        ("here", own.as_str(), &["--config", "../named.yaml", "status"], "../named.yaml"),
        ("", own.as_str(), &["status"], "/own/spot/spot.yaml"),
        ("", "", &["status"], "/.config/spot/spot.yaml"),
    ] {
        let err = run(directory, config_home, args);
        assert!(err.contains(&format!("{read}:1: ")), "{read}: {err}");
        assert_eq!(err.contains("Using "), args.len() == 1, "{err}");
    }
}

#[test]
fn usage_errors_exit_with_2_and_name_the_mistake() {
    for (args, named) in [
        (&["frobnicate"][..], "frobnicate"),
        (&["up"], "HOST"),
        (&["up", "host 3"], "host 3"),
        (&["up", "host3", "--for", "soon"], "soon"),
        (&["up", "host3", "--for", "1h", "--until", "18:00"], "--until"),
        (&["up", "--guest", "7"], "from 100 on"),
        (&["agenda", "--days", "0"], "0"),
        (&["agenda", "--from", "yesterday"], "yesterday"),
        (&["status", "--jsno"], "--jsno"),
        (&["simulate"], "--world"),
        (&["--config", "nowhere.yaml", "status"], "nowhere.yaml"),
        (&["demo", "--policies", "nowhere"], "nowhere"),
    ] {
        let (code, out, err) = exit_and_output(&spot().args(args).output().expect("it runs"));
        assert_eq!(code, 2, "{args:?}: {out}{err}");
        assert!(err.contains(named), "{args:?}: {err}");
        assert!(out.is_empty(), "{args:?}: {out}");
    }
}

#[test]
fn help_manual_and_completions_exist_and_a_closed_pipe_is_no_error() {
    for args in [&["--help"][..], &["man"], &["completions", "bash"], &["up", "--help"]] {
        let (code, out, err) = exit_and_output(&spot().args(args).output().expect("it runs"));
        assert!(code == 0 && out.len() > 300, "{args:?} {code}: {err}");
    }

    let mut child = spot()
        .args(["man"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("it runs");
    drop(child.stdout.take());
    let (code, _, err) = exit_and_output(&child.wait_with_output().expect("it ends"));
    assert!(code == 0 && err.is_empty(), "{code}: {err}");
}

#[test]
fn policies_are_checked_and_their_windows_listed_without_a_cluster() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("home.yaml");
    let run = |args: &[&str]| {
        exit_and_output(&spot().current_dir(folder.path()).args(args).output().expect("it runs"))
    };

    fs::write(&file, POLICY).expect("written");
    let (code, out, err) = run(&["check", "home.yaml"]);
    assert!(code == 0 && out.contains("valid"), "{code}: {out}{err}");

    let (code, out, err) = run(&[
        "agenda",
        "--policies",
        ".",
        "--from",
        "2026-11-23T20:30:00Z",
        "--days",
        "1",
        "--json",
    ]);
    assert_eq!(code, 0, "{err}");
    let agenda: Value = serde_json::from_str(&out).expect("JSON");
    Shape::named("agenda").holds(&agenda);
    let opens = |at: &str, to: &str| serde_json::json!({"host": "host2", "policy": "office-hours", "opens": at, "closes": to});
    assert_eq!(
        agenda["windows"],
        serde_json::json!([
            opens("2026-11-23T20:00:00Z", "2026-11-23T21:00:00Z"),
            opens("2026-11-24T20:00:00Z", "2026-11-24T21:00:00Z"),
        ])
    );

    fs::write(&file, POLICY.replace("hosts: [host2]", "hosts: [host4]")).expect("written");
    let (code, out, _) = run(&["check", "home.yaml"]);
    assert!(code == 1 && out.contains("host4") && out.contains("^^^^^"), "{code}: {out}");

    let (code, out, _) = run(&["check", "home.yaml", "--format", "json"]);
    assert_eq!(code, 1);
    let check: Value = serde_json::from_str(&out).expect("JSON");
    Shape::named("check").holds(&check);
    let faults: Vec<_> = check["faults"].as_array().expect("faults").iter().collect();
    let found: Vec<_> = faults.iter().map(|fault| (&fault["line"], &fault["severity"])).collect();
    assert_eq!(found, [(&14.into(), &"error".into())], "{faults:#?}");

    let (code, _, err) = run(&["agenda", "--policies", "."]);
    assert!(code == 2 && err.contains("host4"), "{code}: {err}");
    let (code, _, err) = run(&["check", "--config", "none.yaml"]);
    assert!(code == 2 && err.contains("which policies"), "{code}: {err}");
    let (code, _, err) = run(&["agenda", "--config", "none.yaml"]);
    assert!(code == 2 && err.contains("--policies"), "{code}: {err}");
}

/// Three equal votes; host2 has another MAC address than its owner believes, and a container that
/// stays.
const MISFIT_WORLD: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, votes: 1, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02' }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off }
storages: [{ name: shared, shared: true, kind: nfs }, { name: pbs, kind: pbs, content: backup }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, disks: [{ storage: shared }] }
  - { vmid: 201, kind: ct, name: build, host: host2, tags: [build], disks: [{ storage: shared }] }
backups: [{ id: nightly, schedule: '23:00', storage: pbs, all: 1 }]
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]
";

const MISFIT_POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:22' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
guests:
  - match: { tag: gpu }
    prefer: [host3]
  - match: { tag: build }
    prefer: [host2, host1]
policies:
  - name: office-hours
    hosts: [host3]
    run: [{ from: '0 20 * * *', for: 1h }]
  - name: attic
    hosts: [host2]
    for_backups: { storage: attic }
";

#[test]
fn policies_are_compared_with_the_cluster() {
    let home = Home::of(MISFIT_WORLD, MISFIT_POLICY);
    let check = home.json(&["check", "--live", "--format", "json"]);
    Shape::named("check").holds(&check);

    let warnings: Vec<(u64, &str, &str)> = check["faults"]
        .as_array()
        .expect("a list")
        .iter()
        .map(|fault| {
            assert_eq!(fault["severity"], "warning", "{fault}");
            let word = |key: &str| fault[key].as_str().expect("text");
            (fault["line"].as_u64().expect("a line"), word("path"), word("message"))
        })
        .collect();

    let other = "host2 is woken at a8:a1:59:00:00:22, and PVE would wake it at a8:a1:59:00:00:02";
    let jobs = "no backup job writes to `attic`, so policy attic wakes no host for one";
    let votes = "with these votes host2 and host3 can never be off together: 1 vote would remain and \
                 2 are needed";
    for expected in [
        (5, "hosts.host2.mac", other),
        (16, "policies[1].name", jobs),
        (8, "guests[0].match", "no guest of the cluster matches this rule"),
        (5, "hosts.host2", votes),
    ] {
        assert!(warnings.contains(&expected), "{expected:?} is not among {warnings:#?}");
    }
    assert_eq!(warnings.len(), 4, "{warnings:#?}");

    let live = &check["live"];
    assert_eq!(live["rules"][1]["guests"][0]["vmid"], 201);
    assert_eq!(live["unmatched"][0]["vmid"], 100);
    assert_eq!(live["stuck"][0]["vmid"], 201, "{live:#}");
    assert_eq!(live["addresses"][0]["cluster"], "a8:a1:59:00:00:02");
    let unseen =
        "could not compare the MAC address of host3 with PVE's setting, because host3 is not on";
    assert_eq!(live["gaps"], serde_json::json!([unseen]));

    let (code, out, _) = home.spot(&["check", "--live"]);
    assert!(code == 0 && out.contains("Guests that cannot move"), "{out}");
    assert!(out.contains("pvesh set /nodes/host2/config --wakeonlan a8:a1:59:00:00:22"), "{out}");
    let (_, out, err) = home.spot(&["doctor"]);
    assert!(out.contains(jobs), "{out}{err}");

    // An unknown host name is an error.
    let odd = MISFIT_POLICY.replace("host2", "host4");
    fs::write(home.path("policies/home.yaml"), odd).expect("written");
    let (code, out, _) = home.spot(&["check", "--live", "--format", "json"]);
    let check: Value = serde_json::from_str(&out).expect("JSON");
    Shape::named("check").holds(&check);
    let first = check["faults"]
        .as_array()
        .expect("a list")
        .iter()
        .find(|fault| fault["severity"] == "error")
        .unwrap_or_else(|| panic!("{check:#}"));
    assert_eq!((code, &first["message"]), (1, &"the cluster has no node named `host4`".into()));

    // Without the cluster there is nothing to compare with.
    home.configure(|_| "hosts: { host1: { url: 'https://127.0.0.1:1' } }\n".into());
    let (code, out, err) = home.spot(&["check", "--live"]);
    assert!(code == 2 && out.is_empty() && !err.is_empty(), "{code}: {out}{err}");
}

#[test]
fn a_mistyped_name_in_needs_or_serves_is_found_in_the_cluster() {
    let check = |keys: &str| {
        let policy = MISFIT_POLICY.replace("prefer: [host2, host1]", keys);
        let (code, out, _) = Home::of(MISFIT_WORLD, &policy).spot(&["check", "--live"]);
        (code, out)
    };

    let (code, out) = check("needs: [ruoter]");
    assert!(code == 1 && out.contains("guest 201 needs guest ruoter"), "{code}: {out}");
    let (code, out) = check("serves: sahred");
    assert!(code == 0 && out.contains("guest 201 serves storage sahred"), "{code}: {out}");
    let (code, out) = check("needs: [router]");
    assert!(code == 0 && !out.contains("needs guest"), "{code}: {out}");
}

/// `pvecm qdevice setup` writes no `votes` for lms. Corosync then gives the QDevice one vote fewer
/// than there are hosts.
#[test]
fn a_qdevice_without_written_votes_lets_hosts_be_off_together() {
    let world = MISFIT_WORLD.to_owned() + "qdevice: { algorithm: lms }\n";
    let home = Home::of(&world, MISFIT_POLICY);
    for command in [&["check", "--live"][..], &["doctor", "-v"]] {
        let (_, out, err) = home.spot(command);
        assert!(out.contains("host2") && !out.contains("can never be off"), "{out}{err}");
    }
}

/// The output of `doctor` for a changed `spot.yaml`.
fn doctor(home: &Home, token: &str, change: impl Fn(&str) -> String) -> (i32, String) {
    home.configure(change);
    let mut command = home.command(&["doctor"]);
    command.env("SPOT_TOKEN", token);
    let (code, out, err) = exit_and_output(&command.output().expect("it runs"));
    (code, out + &err)
}

#[test]
fn problems_of_an_installation_are_reported_with_a_remedy() {
    let home = Home::new();
    let right = "11111111-2222-3333-4444-555555555555";
    let (code, said) = doctor(&home, right, |config| config.to_owned());
    assert!(code == 0 && said.contains("No errors"), "{said}");

    let (code, said) = doctor(&home, "11111111-2222-3333-4444-000000000000", |c| c.to_owned());
    assert!(code == 1 && said.contains("does not accept the token"), "a wrong token: {said}");
    assert!(!said.contains("host1 is off"), "it runs: {said}");
    assert!(!said.contains("4444-0000"), "the secret is never shown: {said}");

    let old = |config: &str| config.replace("root@pam!full", "zold@pve!old");
    let (code, said) = doctor(&home, "11111111-2222-3333-4444-777777777777", old);
    assert!(code == 1 && said.contains("does not accept the token"), "expired: {said}");

    let few = |config: &str| config.replace("root@pam!full", "zfew@pve!few");
    let (code, said) = doctor(&home, "11111111-2222-3333-4444-666666666666", few);
    assert_eq!(code, 1, "{said}");
    assert!(said.contains("lacks VM.Audit VM.Migrate VM.PowerMgmt on /vms"), "{said}");
    assert!(said.contains("pveum acl modify /vms --roles SpotGuest --users"), "{said}");

    let shown = home.cluster.fingerprint("host1");
    let wrong = "AB".to_owned() + &":AB".repeat(31);
    let (code, said) = doctor(&home, right, |config| config.replace(&shown, &wrong));
    assert_eq!(code, 1, "{said}");
    let other = said.contains("shows a certificate that is not pinned in spot.yaml");
    assert!(other && said.contains(&format!("- \"{shown}\"")), "the pin to add: {said}");

    // No process listens at ports 1 to 3.
    let unreachable = |config: &str| {
        let mut config = config.to_owned();
        for (line, port) in home.config.lines().filter(|line| line.contains("url:")).zip(1..) {
            let (before, after) = line.split_once("127.0.0.1:").expect("an address");
            let (_, after) = after.split_once('"').expect("quoted");
            config = config.replace(line, &format!("{before}127.0.0.1:{port}\"{after}"));
        }
        config
    };
    let (code, said) = doctor(&home, right, unreachable);
    assert!(code == 1 && said.contains("refused"), "all endpoints down: {said}");

    let (code, said) = doctor(&home, right, |config| config.replace("here: outside\n", ""));
    assert!(code == 1 && said.contains("here: HOST"), "here not known: {said}");

    // A host of the cluster has no address.
    let two = |config: &str| {
        let mut lines: Vec<&str> = config.lines().collect();
        lines.retain(|line| !line.starts_with("  host3:"));
        lines.join("\n") + "\n"
    };
    let (code, said) = doctor(&home, right, two);
    assert!(code == 1 && said.contains("host3 has no address"), "{said}");
    let pin = home.cluster.fingerprint("host3");
    assert!(said.contains(&format!("pins: [\"{pin}\"]")), "the lines to add: {said}");

    // Policy and cluster use different names.
    fs::write(home.path("policies/home.yaml"), POLICY.replace("host3", "host4")).expect("written");
    let (code, said) = doctor(&home, right, |config| config.to_owned());
    assert!(code == 1 && said.contains("the policy names host4"), "{said}");
}

#[test]
fn a_service_that_cannot_start_reports_the_cause() {
    let home = Home::new();
    let run = |args: &[&str]| home.spot(args);
    let first = home.service();
    let (code, _, err) = run(&["run", "--clock", "2026-11-23T05:00:00Z@100"]);
    assert!(code == 2 && err.contains("another spot"), "a second service: {code}: {err}");
    drop(first);

    home.configure(|config| config.replace("state: state", "state: world.yaml/state"));
    let (code, _, err) = run(&["run"]);
    assert!(code == 2 && err.contains("cannot be written"), "no state folder: {code}: {err}");

    home.configure(|config| config.replace("https://127.0.0.1", "https://192.0.2.1"));
    let (code, _, err) = run(&["run", "--clock", "2026-11-23T05:00:00Z@100"]);
    assert!(code == 2 && err.contains("not on loopback"), "{code}: {err}");

    home.configure(|config| config.replace("mode: act", "mode: often\nmoed: act"));
    let (code, _, err) = run(&["run"]);
    assert!(code == 2 && err.contains("2 errors") && err.contains("`mode`"), "{code}: {err}");
    assert!(!err.contains("often"), "this is the service's log: {err}");
    assert!(err.contains("`moed`"), "a misspelt key is no secret: {err}");

    home.configure(|config| config.to_owned());
    let journal = home.path("state/journal.db");
    mark_as_newer(&journal);
    let (code, _, err) = run(&["run"]);
    assert!(code == 2 && err.contains("newer spot"), "{code}: {err}");
    let (code, _, err) = run(&["status"]);
    assert!(code == 2 && err.contains("newer spot"), "{code}: {err}");
}

/// Marks a journal as written by a later version.
fn mark_as_newer(journal: &Path) {
    let database = rusqlite::Connection::open(journal).expect("it is a database");
    database.pragma_update(None, "user_version", 99).expect("it can be written");
}

#[test]
fn an_invalid_policy_is_refused_and_the_last_good_one_stays() {
    let home = Home::new();
    let mut service = home.service();
    let before = home.json(&["status", "--json"]);

    let policy = home.path("policies/home.yaml");
    fs::write(&policy, POLICY.replace("tier: high", "tier: hihg")).expect("written");
    service.signal("HUP");
    service.says("hihg");
    service.says("policy refused");

    let after = home.json(&["status", "--json"]);
    Shape::named("status").holds(&after);
    assert_eq!(after["policy"]["commit"], before["policy"]["commit"]);
    assert!(after["policy"]["refused"].as_str().is_some_and(|text| text.contains("hihg")));
    let (_, out, _) = home.spot(&["status"]);
    assert!(out.contains("a newer policy was refused"), "{out}");

    fs::write(&policy, POLICY.replace("lease: 2h", "lease: 3h")).expect("written");
    service.signal("HUP");
    service.says("is in force");
    assert_eq!(home.json(&["status", "--json"])["policy"]["refused"], Value::Null);
}

#[test]
fn in_a_dry_run_a_command_needs_a_confirmation() {
    let home = Home::new();
    home.configure(|config| config.replace("mode: act", "mode: dry-run"));
    let _service = home.service();
    let (code, _, err) = home.spot(&["up", "host3"]);
    assert!(code == 2 && err.contains("--yes"), "without a terminal it needs --yes: {code}: {err}");

    let (code, out, err) = home.spot(&["up", "host3", "--yes"]);
    assert_eq!(code, 0, "{out}{err}");
}

#[test]
fn in_an_outage_a_script_wakes_a_host_with_a_warning() {
    use std::io::{BufRead, BufReader, Write};
    let ups = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let signals = format!(
        "signals: {{ mains: {{ url: 'http://{}/' }} }}\n",
        ups.local_addr().expect("bound")
    );
    std::thread::spawn(move || {
        for mut asker in ups.incoming().flatten() {
            BufReader::new(&asker).lines().map_while(Result::ok).find(String::is_empty);
            let _gone = asker.write_all(
                b"HTTP/1.1 200 OK\r\nContent-Length: 7\r\nConnection: close\r\n\r\nbattery",
            );
        }
    });

    let rules = "  - { name: ups, hosts: [host3], rest_when: mains = battery }
  - { name: strict, hosts: [host2], rest_when: { is: mains = battery, over_leases: true } }
";
    let home = Home::of(WORLD, &format!("{POLICY}{rules}"));
    home.configure(|config| format!("{config}{signals}"));
    let _service = home.service();
    let rests = |_| home.spot(&["why", "host3", "--json"]).1.contains("\"rested\"");
    assert!((0..1_000).any(rests), "the outage begins to count");

    let (code, out, err) = home.spot(&["up", "host3", "--for", "10m"]);
    assert!(code == 0 && out.contains("host3 will use the battery"), "{code}: {out}{err}");
    let (code, out, err) = home.spot(&["up", "host2"]);
    assert!(code == 1 && err.contains("over_leases"), "{code}: {out}{err}");
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn up_and_down_work_without_the_service() {
    let home = Home::new();
    // This service uses the real clock; the cluster still runs forty times as fast.
    let (code, out, err) = home.spot(&["up", "host3"]);
    assert_eq!(code, 0, "{out}{err}");
    assert!(err.contains("nothing turns the host off"), "{err}");
    assert!(out.contains("host3 is on and ready"), "{out}");

    let (code, out, err) = home.spot(&["up", "--guest", "201"]);
    assert!(code == 0 && out.contains("runs on host3"), "{code}: {out}{err}");
}

/// Only an orderly stop switches a socket on again that the wake has switched off.
#[test]
#[ignore = "slow; tests/run cli runs it"]
fn without_the_service_a_signal_does_not_kill_a_command() {
    for (signal, expected, words) in [("TERM", 1, "Stopped."), ("HUP", 0, "host3 is on and ready")]
    {
        let home = Home::new();
        let mut up = Running::start(&mut home.command(&["up", "host3"]));
        up.says("waking host3");
        up.signal(signal);
        let (code, said) = up.ends();
        assert!(code == expected && said.contains(words), "{signal}: {code}: {said}");
    }
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_demo_shows_a_day_without_a_violation() {
    let folder = tempfile::tempdir().expect("a folder");
    let requests = folder.path().join("requests.jsonl");
    let demo =
        spot().args(["demo", "--json", "--requests"]).arg(&requests).output().expect("it runs");
    let (code, out, err) = exit_and_output(&demo);
    assert_eq!(code, 0, "{err}");

    let lines: Vec<Value> = out.lines().map(|l| serde_json::from_str(l).expect("JSON")).collect();
    let (last, events) = lines.split_last().expect("a summary");
    let summary = &last["summary"];
    assert_eq!(summary["promises_broken"], serde_json::json!([]));
    assert_eq!(
        (&summary["guests_lost"], &summary["seconds_without_quorum"]),
        (&0.into(), &0.into())
    );
    for some in ["wakes", "power_offs", "migrations"] {
        assert!(summary[some].as_u64().is_some_and(|count| count >= 1), "{some}: {summary}");
    }
    assert!(summary["awake_hours"]["host1"].as_f64().is_some_and(|hours| hours > 23.9));

    let has_kind = |kind: &str| events.iter().any(|event| event["kind"] == kind);
    assert!(has_kind("lease_granted"));
    assert!(has_kind("sleep_postponed") && has_kind("quorum_checked"));
    assert_eq!(events.iter().filter(|event| event["kind"] == "started").count(), 1, "one run");
    for (host, at_most) in [("host2", 8.0), ("host3", 5.0)] {
        assert!(summary["awake_hours"][host].as_f64().is_some_and(|on| on < at_most), "{summary}");
    }

    let served = fs::read_to_string(&requests).expect("written");
    let first: Value = serde_json::from_str(served.lines().next().expect("a request")).unwrap();
    for key in ["method", "path", "query", "form", "token", "status", "at"] {
        assert!(first.get(key).is_some(), "{key}: {first}");
    }
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_demo_tells_a_day_with_default_votes_in_about_forty_lines() {
    let policies = spot_testkit::root().join("policies/default-votes");
    let demo = spot()
        .args(["demo", "--policies"])
        .arg(policies)
        .env("COLUMNS", "80")
        .output()
        .expect("it runs");
    let (code, out, err) = exit_and_output(&demo);
    assert_eq!(code, 0, "{err}");

    let (day, _) = out.split_once("What to try next").expect(&out);
    assert!(day.lines().count() <= 42, "{out}");
    for once in [
        "the power-off of host3 waits: a backup runs on host3",
        "guest desktop runs only on host3, so it is shut down while host3 is off",
        "host2 is off: nothing needs it",
        "quorum check for host2: 2 of 3 votes remain, and 2 are needed",
        "▒ quorum",
        "guest minecraft moved host2 → host3 by live migration",
        "refused: host2 stays on",
        "(2 live)",
    ] {
        assert_eq!(day.matches(once).count(), 1, "{once}: {out}");
    }
}

#[test]
#[ignore = "slow; tests/run cli runs it"]
fn the_demo_wakes_a_host_and_lets_it_sleep_by_the_policy_of_the_readme() {
    let readme = include_str!("../../README.md");
    let policy = readme.split("```yaml\n").nth(1).and_then(|rest| rest.split("```").next());
    let folder = TempDir::new().expect("a folder");
    fs::write(folder.path().join("home.yaml"), policy.expect("a policy")).expect("written");

    let demo = spot().args(["demo", "--policies"]).arg(folder.path()).output();
    let (code, out, err) = exit_and_output(&demo.expect("it runs"));
    assert_eq!(code, 0, "{err}");
    for part in ["host2 is off", "host3 is off", "▒████████████▒", "QDevice would save"]
    {
        assert!(out.contains(part), "{part}: {out}");
    }
}

/// A guest that stays keeps its host on for months.
#[test]
#[ignore = "slow; tests/run cli runs it"]
fn hosts_are_left_in_peace_while_a_guest_keeps_one_on() {
    let folder = TempDir::new().expect("a folder");
    let at = |name: &str| folder.path().join(name);
    let world = "hosts:\n- { name: host1, mac: 'a8:a1:59:00:00:01', memory_gib: 32, votes: 3 }\n\
                 - { name: host2, mac: 'a8:a1:59:00:00:02', memory_gib: 32 }\n\
                 guests:\n- { vmid: 200, kind: vm, name: files, host: host2 }\n\
                 - { vmid: 201, kind: vm, name: games, host: host2 }\n";
    let policy = "hosts:\n  host1: { tier: low }\n  host2: { tier: medium, \
                  mac: 'a8:a1:59:00:00:02', wake: { proven: true } }\n\
                  guests:\n- { match: { vmid: 200 }, pinned: true, otherwise: keep-awake }\n\
                  - { match: { any: true }, prefer: host2, otherwise: keep-awake }\n";
    fs::create_dir(at("policies")).expect("a folder");
    fs::write(at("world.yaml"), world).expect("written");
    fs::write(at("policies/home.yaml"), policy).expect("written");

    let mut demo = spot();
    demo.args(["demo", "--world"]).arg(at("world.yaml")).arg("--policies").arg(at("policies"));
    let (code, out, err) =
        exit_and_output(&demo.arg("--requests").arg(at("requests")).output().expect("it runs"));
    assert!(code == 0 && out.contains("guest files keeps host2 on"), "{out}{err}");

    let served = fs::read_to_string(at("requests")).expect("written");
    let quiet = ["/cluster/status", "/cluster/resources", "/cluster/tasks", "/cluster/backup"];
    let others = served.lines().filter(|line| !quiet.iter().any(|path| line.contains(path)));
    assert!(others.count() < 100, "in one day");
}

#[test]
fn the_demo_plays_stories_and_counts_those_that_pass() {
    let folder = TempDir::new().expect("a folder");
    let write = |name: &str, expect: &str| {
        let policy = "timezone: UTC, hosts: { host1: { tier: low } }";
        let story = format!(
            "home: reference\npolicy: {{ {policy} }}\nbegins: Mon 07:30\nends: Mon 09:00\n\
             events: [{{ at: Mon 08:00, press: host3 }}]\nexpect: [{expect}]\n"
        );
        fs::write(folder.path().join(name), story).expect("a story can be written");
    };
    write("a.yaml", "{ at: Mon 08:30, on: [host3], running: { 101: host1 } }");
    let played = |json: &[&str]| {
        let mut demo = spot();
        demo.args(["demo", "--story"]).arg(folder.path()).args(json);
        exit_and_output(&demo.output().expect("it runs"))
    };

    let (code, out, err) = played(&[]);
    assert_eq!((code, out.lines().last()), (0, Some("1 passed, 0 failed")), "{out}{err}");
    assert!(out.contains("pressed the power button of host3: on"), "{out}");
    assert!(out.contains("ok      Mon 08:30: host3 on, 101 running on host1"), "{out}");

    write("b.yaml", "{ from: Mon 08:30, off: [host3] }");
    write("c.yaml", "{ from: Mon 08:30, off: [host4] }");
    let (code, out, err) = played(&[]);
    assert_eq!((code, out.lines().last()), (1, Some("1 passed, 2 failed")), "{out}{err}");
    assert!(out.contains("host3 off; but Mon 08:30 host3 is on"), "{out}");
    assert!(out.contains("this home has no host `host4`"), "{out}");

    let (code, out, _) = played(&["--json"]);
    let lines: Vec<Value> =
        out.lines().map(|line| serde_json::from_str(line).expect("each line is JSON")).collect();
    let passed: Vec<&Value> = lines.iter().map(|line| &line["passed"]).collect();
    assert_eq!((code, passed), (1, vec![&true.into(), &false.into(), &false.into(), &1.into()]));
}
