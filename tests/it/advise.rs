//! `spot advise` from outside, on a simulated cluster with PVE's defaults and a read-only token.

use std::fs;
use std::process::{Command, Stdio};

use serde_json::{Value, json};
use spot_testkit::root;
use spot_testkit::running::Running;
use tempfile::TempDir;

/// The desktop is used on working days. host1 has the votes alone.
const WORLD: &str = "
start: 2026-06-08T04:00:00Z
hosts:
  - { name: host1, votes: 2, version: '9.2.11', mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, version: '9.2.11', mac: 'a8:a1:59:00:00:02' }
storages: [{ name: local-zfs, kind: zfspool }]
guests:
  - { vmid: 101, kind: ct, name: dns, host: host2, disks: [{ storage: local-zfs, gib: 2 }] }
  - { vmid: 102, kind: vm, name: gpu, host: host2, hostpci: ['0000:01:00.0'], disks: [{ storage: local-zfs }] }
  - vmid: 103
    kind: vm
    name: desktop
    host: host2
    disks: [{ storage: local-zfs, gib: 64 }]
    habits: [{ days: Mon-Fri, from: '09:00', for: 8h }]
tokens:
  - id: 'spot@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights: { by: { /: [Sys.Audit, Datastore.Audit, Pool.Audit], /vms: [VM.Audit] } }
";

struct Home {
    folder: TempDir,
    _cluster: Running,
}

fn spot() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_spot"));
    command.env("NO_COLOR", "1").env("TZ", "UTC").env("COLUMNS", "1000").stdin(Stdio::null());
    command
}

impl Home {
    /// A cluster and its `spot.yaml`, without a policy.
    fn of(world: &str) -> Home {
        let folder = tempfile::tempdir().expect("a folder");
        fs::write(folder.path().join("world.yaml"), world).expect("written");
        let mut cluster = Running::start(
            spot()
                .current_dir(folder.path())
                .args(["simulate", "--world", "world.yaml", "--requests", "requests.jsonl"])
                .args(["--listen", "127.0.0.1:0", "--magic", "127.0.0.1:0", "--speed", "20"]),
        );
        cluster.says("serving until");
        let lines = cluster.seen.iter().skip_while(|line| *line != "hosts:");
        let config: String =
            lines.take_while(|line| !line.is_empty()).map(|it| it.clone() + "\n").collect();
        fs::write(folder.path().join("spot.yaml"), config).expect("written");
        Home { folder, _cluster: cluster }
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.folder.path().join(name)).unwrap_or_default()
    }

    /// The exit code, standard output and standard error.
    fn spot(&self, args: &[&str]) -> (i32, String, String) {
        let mut command = spot();
        command.current_dir(self.folder.path()).args(["--config", "spot.yaml"]).args(args);
        let output = command.env("SPOT_TOKEN", "11111111-2222-3333-4444-555555555555").output();
        let (output, text) =
            (output.expect("it runs"), |bytes| String::from_utf8(bytes).expect("text"));
        (output.status.code().unwrap_or(-1), text(output.stdout), text(output.stderr))
    }

    fn advice(&self, args: &[&str]) -> Value {
        let (code, out, err) = self.spot(&[&["advise", "--json"], args].concat());
        assert_eq!(code, 0, "{err}");
        let advice = serde_json::from_str(&out).expect("JSON");
        let schema =
            fs::read_to_string(root().join("tests/shapes/advise.schema.json")).expect("there");
        let schema = jsonschema::validator_for(&serde_json::from_str(&schema).expect("JSON"));
        let faults =
            Vec::from_iter(schema.expect("a schema").iter_errors(&advice).map(|it| it.to_string()));
        assert_eq!(faults, [""; 0]);
        advice
    }
}

fn hours_off(advice: &Value) -> f64 {
    advice["savings"]["week"]["hosts"][0]["hours_off"].as_f64().expect("a number")
}

#[test]
fn unasked_it_only_reads_and_stops_no_guest() {
    let home = Home::of(WORLD);
    let advice = home.advice(&[]);
    assert_eq!(advice["gaps"], json!([]));
    assert_eq!(advice["hosts"][0]["windows"], json!([{ "from": "Mon-Fri 08:30", "for": "9h" }]));
    let offered = |vmid: u32| {
        let groups = advice["guests"].as_array().expect("a list");
        let group = groups.iter().find(|it| it["guests"][0]["vmid"] == vmid).expect("a group");
        assert_eq!(group["chosen"], "keep");
        group["choices"]
            .as_array()
            .expect("a list")
            .iter()
            .map(|it| it["kind"].clone())
            .collect::<Value>()
    };
    assert_eq!(offered(101), json!(["replicate", "restart", "stop", "move-once", "keep"]));
    assert_eq!(offered(102), json!(["stop", "keep"]));
    assert_eq!(offered(103), json!(["move", "replicate", "stop", "move-once", "keep"]));
    assert_eq!(hours_off(&advice), 0.0);
    assert!(!advice["policy"]["text"].as_str().expect("text").contains("guests:"), "{advice:#}");
    assert!(!home.folder.path().join("policies").exists());
    assert!(home.read("requests.jsonl").lines().all(|line| line.contains("\"GET\"")));

    let (code, _, err) = home.spot(&["advise", "--choose", "gpu=move"]);
    assert!(code == 2 && err.contains("choose one of stop, keep"), "{err}");
}

#[test]
fn the_written_policy_keeps_what_the_owner_said_and_saves_what_was_forecast() {
    let home = Home::of(WORLD);
    let old = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: 'a8:a1:59:00:00:02', wake: { proven: true }, lease: 2h }
guests:
  - { match: { name: gpu }, knock: true }
policies:
  - { name: by-day, hosts: [host2], run: [{ from: '0 8 * * *', for: 14h }], except: [12-24] }
";
    fs::create_dir(home.folder.path().join("policies")).expect("made");
    fs::write(home.folder.path().join("policies/own.yaml"), old).expect("written");
    let (code, _, err) = home.spot(&["advise", "--write", "policies/second.yaml"]);
    assert!(code == 2 && err.contains("would stand beside"), "{err}");
    let choices =
        ["--choose", "dns=move-once", "--choose", "desktop=replicate", "--choose", "stop"];
    let figures = ["--watts", "host2=50", "--price", "0,40 EUR", "--write"];
    let advice = home.advice(&[&choices[..], &figures].concat());

    let new = home.read("policies/own.yaml");
    assert_eq!(
        (home.read("policies/own.yaml.old"), json!(new)),
        (old.into(), advice["policy"]["text"].clone())
    );
    for part in [
        "lease: 2h",
        "except: [12-24]",
        "watts: 50",
        "vmid: [102] }, knock: true, otherwise: shutdown",
    ] {
        assert!(new.contains(part), "{part}: {new}");
    }
    assert!(!new.contains("proven") && !new.contains("by-day"), "{new}");
    assert_eq!(home.spot(&["check"]).0, 0);
    let steps = advice["next_steps"].to_string();
    for command in
        ["pct migrate 101 host1 --restart", "pvesr create-local-job 103-0 host1", "test-wake host2"]
    {
        assert!(steps.contains(command), "{command}: {steps}");
    }
    // Five windows of nine hours, with a boot and two moves each.
    let (off, savings) = (hours_off(&advice), &advice["savings"]);
    assert!((120.0..123.0).contains(&off), "{savings:#}");
    let money = savings["a_year"]["money"].as_f64().expect("a number");
    assert!((money - off * 52.18 * 0.05 * 0.4).abs() < 0.1, "{savings:#}");
    assert_eq!(savings["week"]["missed"], json!([]));
    assert!(!advice["assumed"].to_string().contains("kWh"), "{advice:#}");
}

#[test]
fn a_policy_that_closes_too_early_is_shown_with_every_use_that_it_misses() {
    let home = Home::of(WORLD);
    let early = "timezone: UTC
hosts: { host1: { tier: low }, host2: { tier: high, mac: 'a8:a1:59:00:00:02' } }
guests: [{ match: { any: true }, otherwise: shutdown }]
policies: [{ name: early, hosts: [host2], run: [{ from: 'Mon-Thu 08:00', for: 10h }, { from: 'Fri 08:00', for: 4h }] }]
";
    fs::write(home.folder.path().join("early.yaml"), early).expect("written");
    let (code, out, err) = home.spot(&["advise", "--policy", "early.yaml"]);
    assert_eq!(code, 0, "{err}");
    let missed = Vec::from_iter(out.lines().filter(|line| line.contains("desktop (103): ")));
    assert!(matches!(missed[..], [one] if one.contains("Fri 05 Jun 12:0")), "{out}");
    assert!(out.contains("host2 draws 80 W") && !out.contains("THE POLICY"), "{out}");
}

#[test]
fn keeping_the_voter_on_is_not_priced_as_if_it_could_sleep() {
    let third = "  - { name: host3, version: '9.2.11', mac: 'a8:a1:59:00:00:03', memory_gib: 128 }\nstorages:";
    let home = Home::of(&WORLD.replace("votes: 2, ", "").replace("storages:", third));
    let policy = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
";
    fs::create_dir(home.folder.path().join("policies")).expect("made");
    fs::write(home.folder.path().join("policies/own.yaml"), policy).expect("written");
    let advice = home.advice(&["--price", "32 ct"]);
    assert!(advice["guests"].to_string().contains("host2 is on for its vote"), "{advice:#}");
    assert!(advice["next_steps"].to_string().contains("--price '0.32'"), "{advice:#}");
}

#[test]
fn too_little_history_gives_no_hours_and_no_shutdown() {
    let home = Home::of(&format!("history_days: 3{WORLD}"));
    let advice = home.advice(&["--choose", "stop"]);
    let (host, text) = (&advice["hosts"][0], advice["policy"]["text"].as_str().expect("text"));
    assert_eq!((&host["enough_history"], &host["windows"]), (&json!(false), &json!([])));
    assert!(host["notes"][0].as_str().expect("text").contains("3 days of history"), "{host}");
    assert!(!text.contains("shutdown") && !text.contains("run:"), "{text}");
}

#[test]
fn quiet_guests_are_not_stopped_for_good() {
    let quiet = WORLD.replace("    habits: [{ days: Mon-Fri, from: '09:00', for: 8h }]\n", "");
    let home = Home::of(&quiet);
    let old = "timezone: UTC
hosts: { host1: { tier: low }, host2: { tier: high, mac: 'a8:a1:59:00:00:02' } }
guests: [{ match: { name: dns }, otherwise: shutdown }]
policies: [{ name: by-day, hosts: [host2], run: [{ from: '08:00', for: 14h }] }]
";
    fs::create_dir(home.folder.path().join("policies")).expect("made");
    fs::write(home.folder.path().join("policies/own.yaml"), old).expect("written");
    let advice = home.advice(&["--choose", "stop"]);
    let text = advice["policy"]["text"].as_str().expect("text");
    assert!(text.contains("name: by-day") && !text.contains("vmid"), "{text}");
}

#[test]
fn the_demo_advises_a_home_with_default_votes_on_both_versions_of_pve() {
    let folder = tempfile::tempdir().expect("a folder");
    let world = fs::read_to_string(root().join("src/app/cli/demo/habits.yaml")).expect("there");
    let old = folder.path().join("old.yaml");
    fs::write(&old, world.replace("9.2.11", "8.4.21")).expect("written");
    let said = |args: &[&str]| {
        let output = spot().args(["demo", "--advise"]).args(args).output().expect("it runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).expect("text")
    };
    let new = said(&[]);
    for part in ["only 1 at a time", "transcoder (302) was used", "for_backups", "That saves"] {
        assert!(new.contains(part), "{part}: {new}");
    }
    let old = said(&["--world", old.to_str().expect("text")]);
    assert!(old.contains("steps of three hours") && old.contains("host2-in-use"), "{old}");
}
