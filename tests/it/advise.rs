//! `spot advise` from outside, on a simulated cluster with PVE's defaults and a read-only token.

mod questions;
mod quorum;

use std::fs;
use std::io::Write;

use serde_json::{Value, json};
use spot_testkit::root;

use crate::fixture::{Home, Shape, exit_and_output, spot};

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

const SPEED: u32 = 20;

/// Runs `spot advise` at a terminal, at which these lines are typed.
fn typed(home: &Home, lines: &[&str]) -> (i32, String, String) {
    typed_with(home, &[], lines)
}

fn typed_with(home: &Home, options: &[&str], lines: &[&str]) -> (i32, String, String) {
    let terminal = nix::pty::openpty(None, None).expect("a terminal");
    let mut keyboard = fs::File::from(terminal.master);
    // Ctrl-D ends the input, in case the program asks one question too many.
    write!(keyboard, "{}\n\x04", lines.join("\n")).expect("typed");
    exit_and_output(
        &home.command(&["advise"]).args(options).stdin(terminal.slave).output().expect("it runs"),
    )
}

fn advise(home: &Home, args: &[&str]) -> Value {
    let advice = home.json(&[&["advise", "--json"], args].concat());
    Shape::named("advise").holds(&advice);
    advice
}

fn hours_off(advice: &Value) -> f64 {
    advice["savings"]["week"]["hosts"][0]["hours_off"].as_f64().expect("a number")
}

/// What the one screen says of a guest: its fate, and its sentence.
fn fate(advice: &Value, vmid: u32) -> (&str, &str) {
    let guests = advice["summary"]["guests"].as_array().expect("a list");
    let guest = guests.iter().find(|guest| guest["vmid"] == vmid).expect("a line");
    (guest["fate"].as_str().expect("text"), guest["sentence"].as_str().expect("text"))
}

/// The home without its GPU, so that host2 can sleep as proposed.
fn without_gpu() -> String {
    WORLD
        .lines()
        .filter(|line| !line.contains("name: gpu"))
        .map(|line| format!("{line}\n"))
        .collect()
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn unasked_it_only_reads_and_stops_no_guest() {
    let home = Home::without_policy(WORLD, SPEED);
    let advice = advise(&home, &[]);
    assert_eq!(advice["gaps"], json!([]));
    assert_eq!(advice["hosts"][0]["windows"], json!([{ "from": "Mon-Fri 08:30", "for": "8h30m" }]));

    let offered = |vmid: u32| {
        let groups = advice["guests"].as_array().expect("a list");
        let group =
            groups.iter().find(|group| group["guests"][0]["vmid"] == vmid).expect("a group");
        assert_eq!(group["chosen"], "keep");
        group["choices"]
            .as_array()
            .expect("a list")
            .iter()
            .map(|choice| choice["kind"].clone())
            .collect::<Value>()
    };
    assert_eq!(offered(101), json!(["replicate", "restart", "stop", "move-once", "keep"]));
    assert_eq!(offered(102), json!(["stop", "keep"]));
    assert_eq!(offered(103), json!(["move", "replicate", "stop", "move-once", "keep"]));

    assert_eq!(hours_off(&advice), 0.0);
    assert!(!advice["policy"]["text"].as_str().expect("text").contains("vmid"), "{advice:#}");
    assert!(!advice["next_steps"].to_string().contains("mode: act"), "there is nothing to arm");
    assert!(!home.path("policies").exists());
    assert!(home.read("requests.jsonl").lines().all(|line| line.contains("\"GET\"")));

    let (code, _, err) = home.spot(&["advise", "--choose", "gpu=move"]);
    assert!(code == 2 && err.contains("choose one of shutdown, keep"), "{err}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn no_guest_is_moved_away_from_the_storage_of_its_backups() {
    let screen_if_on = |hosts: &str| {
        let vault = format!("{{ name: vault, kind: dir, content: backup, hosts: [{hosts}] }}");
        let world = without_gpu().replace("zfspool }]", &format!("zfspool }}, {vault}]"))
            + "backups: [{ id: nightly, schedule: '03:00', storage: vault, vmid: '101' }]\n";
        let (code, out, err) = typed(&Home::without_policy(&world, SPEED), &["", "", ""]);
        assert_eq!(code, 0, "{out}{err}");
        out
    };

    let with_storage = screen_if_on("host1, host2");
    assert!(with_storage.contains("Moves to host1 permanently."), "{with_storage}");
    let without = screen_if_on("host2");
    assert!(without.contains("Stays on for dns (101). To change that, type 2."), "{without}");
    assert!(!without.contains("would have failed"), "{without}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn the_written_policy_keeps_what_the_owner_said_and_saves_what_was_forecast() {
    let home = Home::without_policy(WORLD, SPEED);
    let old = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: high, mac: 'a8:a1:59:00:00:02', wake: { proven: true }, lease: 2h }
guests:
  - { match: { name: gpu }, knock: true }
policies:
  - { name: by-day, hosts: [host2], run: [{ from: '0 8 * * *', for: 14h }], except: [12-24] }
";
    home.write("policies/own.yaml", old);

    let (code, _, err) = home.spot(&["advise", "--write", "policies/second.yaml"]);
    assert!(code == 2 && err.contains("would be in the same directory as"), "{err}");

    let choices =
        ["--choose", "dns=move-once", "--choose", "desktop=replicate", "--choose", "shutdown"];
    let figures = ["--off", "history", "--watts", "host2=50", "--price", "0,40 EUR", "--write"];
    let advice = advise(&home, &[&choices[..], &figures].concat());

    let new = home.read("policies/own.yaml");
    assert_eq!(
        (home.read("policies/own.yaml.old"), json!(new)),
        (old.into(), advice["policy"]["text"].clone())
    );
    for part in [
        "wake: { proven: true }, lease: 2h",
        "except: [12-24]",
        "watts: 50",
        "vmid: [102] }, knock: true, otherwise: shutdown",
    ] {
        assert!(new.contains(part), "{part}: {new}");
    }
    assert!(!new.contains("by-day"), "{new}");
    assert_eq!(home.spot(&["check"]).0, 0);

    let steps = advice["next_steps"].to_string();
    for command in
        ["pct migrate 101 host1 --restart", "pvesr create-local-job 103-0 host1", "test-wake host2"]
    {
        assert!(steps.contains(command), "{command}: {steps}");
    }

    // Five windows of eight and a half hours, with a boot and two moves each.
    let off = hours_off(&advice);
    let savings = &advice["savings"];
    assert!((122.5..125.5).contains(&off), "{savings:#}");
    let money = savings["a_year"]["money"].as_f64().expect("a number");
    assert!((money - off * 52.18 * 0.05 * 0.4).abs() < 0.1, "{savings:#}");
    assert_eq!(savings["week"]["missed"], json!([]));
    assert!(!advice["assumed"].to_string().contains("kWh"), "{advice:#}");
    assert!(home.read("spot.yaml").ends_with("\nprice: 0.40 EUR\n"));

    let again = advise(&home, &["--price", "0,355"]);
    assert!(again["next_steps"].to_string().contains("--price '0.355 EUR'"), "{again:#}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_policy_that_closes_too_early_is_shown_with_every_use_that_it_misses() {
    let home = Home::without_policy(WORLD, SPEED);
    let early = "timezone: UTC
hosts: { host1: { tier: low }, host2: { tier: high, mac: 'a8:a1:59:00:00:02' } }
guests: [{ match: { any: true }, otherwise: shutdown, in_use: ignore }]
policies: [{ name: early, hosts: [host2], run: [{ from: 'Mon-Thu 08:00', for: 10h }, { from: 'Fri 08:00', for: 4h }] }]
";
    home.write("early.yaml", early);

    let (code, out, err) = home.spot(&["advise", "--policy", "early.yaml", "--log-level=debug"]);
    assert_eq!(code, 0, "{err}");
    let missed: Vec<_> = out.lines().filter(|line| line.contains("desktop (103): ")).collect();
    assert!(matches!(missed[..], [line] if line.contains("Fri 05 Jun 12:0")), "{out}");
    assert!(out.contains("host2 draws 80 W") && !out.contains("THE POLICY"), "{out}");

    assert!(err.contains("GET "), "the real requests are logged: {err}");
    assert!(!err.contains("POST ") && !err.contains("power off"), "the replay is logged: {err}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn keeping_the_voter_on_is_not_priced_as_if_it_could_sleep() {
    let third = "  - { name: host3, version: '9.2.11', mac: 'a8:a1:59:00:00:03', memory_gib: 128 }\nstorages:";
    let home =
        Home::without_policy(&WORLD.replace("votes: 2, ", "").replace("storages:", third), SPEED);
    let policy = "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02' }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
";
    home.write("policies/own.yaml", policy);

    let advice = advise(&home, &["--price", "32 ct"]);
    assert!(advice["guests"].to_string().contains("host2 is often on anyway"), "{advice:#}");
    assert!(advice["next_steps"].to_string().contains("--price '0.32'"), "{advice:#}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn too_little_history_gives_no_hours_and_no_shutdown() {
    let home = Home::without_policy(&format!("history_days: 3{WORLD}"), SPEED);
    let suggested = advise(&home, &["--yes"]);
    assert_eq!(suggested["summary"]["hosts"][1]["sentence"], "Always on.");

    let advice = advise(&home, &["--off", "history", "--choose", "shutdown"]);
    let host = &advice["hosts"][0];
    let text = advice["policy"]["text"].as_str().expect("text");
    assert_eq!((&host["enough_history"], &host["windows"]), (&json!(false), &json!([])));
    assert!(host["notes"][0].as_str().expect("text").contains("3 days of history"), "{host}");
    assert!(!text.contains("vmid") && !text.contains("run:"), "{text}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn quiet_guests_are_not_stopped_for_good() {
    let quiet = WORLD.replace("    habits: [{ days: Mon-Fri, from: '09:00', for: 8h }]\n", "");
    let home = Home::without_policy(&quiet, SPEED);
    let old = "timezone: UTC
hosts: { host1: { tier: low }, host2: { tier: high, mac: 'a8:a1:59:00:00:02' } }
guests: [{ match: { name: dns }, otherwise: shutdown }]
policies: [{ name: by-day, hosts: [host2], run: [{ from: '08:00', for: 14h }] }]
";
    home.write("policies/own.yaml", old);

    let advice = advise(&home, &["--off", "history"]);
    let text = advice["policy"]["text"].as_str().expect("text");
    assert!(text.contains("name: by-day") && !text.contains("vmid"), "{text}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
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
    for part in ["only 1 at a time", "transcoder (302) was used", "This saves about"] {
        assert!(new.contains(part), "{part}: {new}");
    }

    let old = said(&["--world", old.to_str().expect("text")]);
    assert!(old.contains("steps of three hours") && old.contains("host2-hours"), "{old}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn several_typed_windows_are_saved_and_offered_again() {
    let home = Home::without_policy(&without_gpu(), SPEED);
    let hours = "on Mon-Fri 19:00-01:00, Sat,Sun 09:00-24:00";

    let advice = advise(&home, &["--yes", "--write", "--off", &format!("host2={hours}")]);
    assert_eq!(advice["hosts"][0]["hours_a_week"], 60.0);
    let saved = home.read("policies/home.yaml");
    assert!(saved.contains(r#"from: "Mon-Fri 19:00", to: "01:00""#), "{saved}");
    assert!(saved.contains(r#"from: "Sat,Sun 09:00", to: "24:00""#), "{saved}");

    let (code, out, err) = typed(&home, &["", "", ""]);
    let asked = err.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(code == 0 && asked.contains(&hours.replace("on ", "on? [")), "{out}{err}");
    assert!(out.contains("On Mon-Fri 19:00-01:00 and Sat,Sun 09:00-24:00."), "{out}");
    assert_eq!(home.read("policies/home.yaml").matches("as you chose").count(), 1);
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_noisy_guest_needs_no_threshold_unless_it_is_beyond_the_limits() {
    let idling = "{ from: '00:00', for: 24h, cpu: 18% }";
    let policy_for = |habits: &str| {
        let world = without_gpu().replace("{ days: Mon-Fri, from: '09:00', for: 8h }", habits);
        let options = ["--yes", "--choose", "desktop=shutdown", "--off", "on 17:00-23:00"];
        let advice = advise(&Home::without_policy(&world, SPEED), &options);
        advice["policy"]["text"].as_str().expect("text").to_owned()
    };

    let with_films = policy_for(&format!("{idling}, {{ from: '20:00', for: 2h, cpu: 60% }}"));
    assert!(!with_films.contains("cpu:") && !with_films.contains("ignore"), "{with_films}");

    let constant = policy_for(&idling.replace("18%", "95%"));
    assert!(constant.contains("in_use: ignore"), "{constant}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn on_a_standalone_host_dns_is_named_and_stopped_only_by_its_owner() {
    let world =
        without_gpu().replace("votes: 2, ", "").replace("hosts:", "standalone: true\nhosts:");
    let world: String = world
        .lines()
        .filter(|line| !line.contains("name: host1"))
        .map(|line| format!("{line}\n"))
        .collect();
    let home = Home::without_policy(&world, SPEED);

    for options in [&["advise"][..], &["advise", "--yes"]] {
        let (code, said) = home.run(options);
        let about_guests = said.to_lowercase();
        assert!(
            code == 0 && !about_guests.contains("migra") && !about_guests.contains(" move"),
            "{said}"
        );
    }

    let proposed = advise(&home, &["--yes", "--choose", "shutdown"]);
    assert_eq!((fate(&proposed, 101).0, hours_off(&proposed)), ("keeps_host_on", 0.0));
    assert!(proposed["summary"]["obstacles"].to_string().contains("--choose 101=shutdown"));
    assert!(!proposed["next_steps"].to_string().contains("mode: act"), "{proposed:#}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_backup_gets_no_window_and_a_mount_is_called_by_its_real_path() {
    let world = without_gpu()
        .replace("for: 8h }]", "for: 8h }, { from: '03:00', for: 25m, network: 80 MB/s }]")
        .replace("gib: 2 }]", "gib: 2 }], config: { mp0: '/tank/lists,mp=/lists' }");
    let jobs = "backups:
  - { schedule: '*-*-* 03:00', storage: local-zfs, vmid: '103' }
  - { schedule: monthly, vmid: '103' }";
    let home = Home::without_policy(&format!("{world}{jobs}"), SPEED);

    let advice = advise(&home, &[]);
    assert_eq!(advice["hosts"][0]["windows"], json!([{ "from": "Mon-Fri 08:30", "for": "8h30m" }]));
    let block = advice["savings"]["week"]["hosts"][0]["blocked_by"].to_string();
    assert!(block.contains("/tank/lists") && !advice.to_string().contains("/srv"), "{block}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_policy_that_would_mean_something_else_as_one_file_is_not_saved() {
    let home = Home::without_policy(&without_gpu(), SPEED);
    home.write("policies/a.yaml", "timezone: UTC\nhosts: { host1: { tier: low } }\n");
    home.write(
        "policies/b.yaml",
        "timezone: Asia/Tokyo
hosts: { host2: { tier: high, mac: 'a8:a1:59:00:00:02', quiet: [{ from: '22:00', to: '06:00' }] } }
",
    );

    let (code, _, err) = home.spot(&["advise", "--write", "merged.yaml"]);
    assert!(code == 2 && err.contains("would change their meaning"), "{err}");
    assert!(!home.path("merged.yaml").exists());
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_guest_is_not_moved_away_from_the_nas_that_it_would_keep_running() {
    let guests = "
  - { vmid: 110, kind: vm, name: truenas, host: host2, onboot: true, disks: [{ storage: local-zfs }] }
  - { vmid: 112, kind: ct, name: frigate, host: host2, onboot: true, disks: [{ storage: local-zfs }] }
tokens:";
    let home = Home::without_policy(&without_gpu().replace("\ntokens:", guests), SPEED);

    let options = ["--yes", "--choose", "truenas=shutdown", "--needed-by", "truenas=frigate"];
    let summary = advise(&home, &options)["summary"].to_string();
    assert!(!summary.contains("moved_once"), "{summary}");
    assert!(
        summary.contains("To let host2 sleep, add `--choose 101=shutdown --choose 112="),
        "{summary}"
    );

    let offered = ["--choose", "101=shutdown", "--choose", "112=shutdown"];
    let followed = advise(&home, &[&options[..], &offered].concat());
    assert!(hours_off(&followed) > 100.0, "{followed:#}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_nas_a_player_and_a_recorder_get_their_rules_commands_and_door() {
    let guests = "
  - { vmid: 110, kind: vm, name: truenas, host: host2, onboot: true, hostpci: ['0000:02:00.0'], disks: [{ storage: local-zfs }] }
  - { vmid: 111, kind: ct, name: frigate, host: host2, disks: [{ storage: local-zfs }], habits: [{ from: '00:00', for: 24h, network: 2 MB/s }] }
  - vmid: 112
    kind: ct
    name: navidrome
    host: host2
    onboot: true
    disks: [{ storage: local-zfs }]
    config: { net0: 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:12,ip=192.168.1.60/24' }
    habits: [{ from: '13:00', for: 1h, varies: 11h, chance: 40%, cpu: 2%, network: 40 kB/s }]
tokens:";
    let tank = "zfspool }, { name: tank, kind: nfs, shared: true, served_by_guest: 110 }]";
    let home = Home::without_policy(
        &without_gpu().replace("\ntokens:", guests).replace("zfspool }]", tank),
        SPEED,
    );

    let advice = advise(
        &home,
        &["--yes", "--choose", "truenas,frigate=shutdown", "--needed-by", "truenas=112", "--write"],
    );

    let policy = home.read("policies/home.yaml").split_whitespace().collect::<Vec<_>>().join(" ");
    for part in ["serves: tank", "in_use: ignore", "needs: [110]"] {
        assert!(policy.contains(part), "{part}: {policy}");
    }

    let steps = advice["next_steps"].to_string();
    let grant = "cp /usr/share/doc/spot/examples/raw-frames.conf";
    for command in ["qm set 110 --startup order=1", grant] {
        assert!(steps.contains(command), "{command}: {steps}");
    }

    let door = "navidrome: { guest: 112, address: 192.168.1.60, ports: [4533] }";
    assert!(home.read("spot.yaml").contains(door), "{advice:#}");
    assert!(
        fate(&advice, 111).1.contains("even if it is in use") && hours_off(&advice) > 90.0,
        "{advice:#}"
    );
    assert_eq!(home.spot(&["check"]).0, 0);
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_nas_is_not_promised_to_sleep_under_the_disk_of_an_always_on_guest() {
    let guests = "
  - { vmid: 110, kind: vm, name: truenas, host: host2, onboot: true, hostpci: ['0000:02:00.0'], disks: [{ storage: local-zfs }] }
  - { vmid: 111, kind: vm, name: photos, host: host1, onboot: true, disks: [{ storage: tank }] }
tokens:";
    let tank = "zfspool }, { name: tank, kind: nfs, shared: true, served_by_guest: 110 }]";
    let home = Home::without_policy(
        &without_gpu().replace("\ntokens:", guests).replace("zfspool }]", tank),
        SPEED,
    );

    let advice = advise(&home, &["--yes", "--choose", "truenas=keep"]).to_string();

    assert!(advice.contains("needs it all the time"), "{advice}");
    assert!(!advice.contains("110=shutdown"), "{advice}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_history_too_short_to_show_habits_gets_a_door() {
    let player = "
  - vmid: 112
    kind: ct
    name: jellyfin
    host: host2
    onboot: true
    disks: [{ storage: local-zfs }]
    config: { net0: 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:01:12,ip=192.168.1.60/24' }
    habits: [{ from: '19:00', for: 3h }]
tokens:";

    for (version, has_door) in [("9.2.11", false), ("8.4.21", true)] {
        let home = Home::without_policy(
            &without_gpu().replace("\ntokens:", player).replace("9.2.11", version),
            SPEED,
        );
        let advice = advise(&home, &["--yes", "--choose", "jellyfin=shutdown"]);
        let doors = advice["summary"]["doors"].to_string();
        assert_eq!(doors.contains("192.168.1.60"), has_door, "{advice:#}");
    }
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn an_evening_that_ran_late_lengthens_no_window_because_use_is_waited_for() {
    let films = "{ from: '19:00', for: 3h }, { from: '21:30', for: 2h, chance: 10% }";
    let home = Home::without_policy(
        &without_gpu().replace("{ days: Mon-Fri, from: '09:00', for: 8h }", films),
        SPEED,
    );

    let advice = advise(&home, &["--yes"]);
    let host = &advice["hosts"][0];
    assert!(host["week"].to_string().contains("#+"), "no evening ran late: {host:#}");
    assert_eq!(host["windows"][0]["for"], "3h30m", "{host:#}");
    assert_eq!((fate(&advice, 103).0, &advice["savings"]["week"]["missed"]), ("off", &json!([])));
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn no_move_is_offered_to_a_host_without_the_bridge_and_each_report_is_read_once() {
    // Without PVE's own setting, only the report of a host shows its MAC address.
    let world = without_gpu()
        .replace("always_on: true", "wakeonlan: '', always_on: true")
        .replace("00:02' }", "00:02', wakeonlan: '', bridges: [iot] }")
        .replace("gib: 2 }]", "gib: 2 }], config: { net1: 'name=eth1,bridge=iot' }");
    let home = Home::without_policy(&world, SPEED);

    let advice = advise(&home, &["--yes"]);
    assert_eq!((fate(&advice, 101).0, &advice["gaps"]), ("keeps_host_on", &json!([])));
    assert!(advice["policy"]["text"].to_string().contains("a8:a1:59:00:00:02"), "{advice:#}");

    let requests = home.read("requests.jsonl");
    let reads = |host: &str| requests.matches(&format!("/nodes/{host}/report")).count();
    assert_eq!([reads("host1"), reads("host2")], [1, 1]);

    let (code, _, err) = home.spot(&["advise", "--choose", "dns=move-once"]);
    assert!(code == 2 && err.contains("choose one of shutdown, keep"), "{err}");

    home.write(
        "policies/moves.yaml",
        "timezone: UTC
hosts: { host1: { tier: low }, host2: { tier: high, mac: 'a8:a1:59:00:00:02' } }
guests: [{ match: { any: true }, restart: true, local_disks: move }]
",
    );

    let judged = advise(&home, &["--policy", "policies/moves.yaml"]);
    let block = judged["savings"]["week"]["hosts"][0]["blocked_by"].to_string();
    assert!(hours_off(&judged) == 0.0 && block.contains("bridge iot"), "{judged:#}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn assumed_watts_are_saved_and_called_assumed_until_the_owner_corrects_them() {
    let home = Home::without_policy(&without_gpu(), SPEED);
    let is_assumed = |advice: Value| advice["assumed"].to_string().contains("host2 draws");
    assert!(is_assumed(advise(&home, &["--yes", "--write"])));
    let first = home.read("policies/home.yaml");
    assert!(first.contains("watts: 40 }    # The watts are assumed."), "{first}");
    assert_eq!(first.matches("watts:").count(), 1, "{first}");

    assert!(is_assumed(advise(&home, &["--write"])));
    assert_eq!(home.read("policies/home.yaml"), first);

    home.write("policies/home.yaml", &first.replace("watts: 40", "watts: 62"));
    assert!(!is_assumed(advise(&home, &["--write"])));
    let corrected = home.read("policies/home.yaml");
    assert!(corrected.contains("watts: 62") && !corrected.contains("assumed"), "{corrected}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn assumed_watts_do_not_make_the_host_of_the_higher_tier_the_cheaper_one() {
    let third = "  - { name: host3, version: '9.2.11', mac: 'a8:a1:59:00:00:03' }\nstorages:";
    let home = Home::without_policy(&WORLD.replace("storages:", third), SPEED);
    home.write(
        "policies/home.yaml",
        "timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', watts: 100 }
  host3: { tier: low, mac: 'a8:a1:59:00:00:03' }
",
    );

    let text = advise(&home, &["--off", "host3=always"])["policy"]["text"].to_string();
    assert_eq!(text.matches("watts").count(), 1, "{text}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_guest_that_a_tag_stops_gets_its_own_limits_only_while_it_has_that_tag() {
    let frigate = "
  - { vmid: 111, kind: ct, name: frigate, host: host2, tags: [spot-stop], disks: [{ storage: local-zfs }], habits: [{ from: '00:00', for: 24h, network: 2 MB/s }] }
tokens:";
    let policy = "timezone: UTC
hosts: { host1: { tier: low }, host2: { tier: low } }
guests: [{ match: { tag: spot-stop }, otherwise: shutdown }]
";
    let home = Home::at_speed(&without_gpu().replace("\ntokens:", frigate), policy, SPEED);

    let advice = advise(&home, &["--yes", "--off", "host2=history"]);
    let text = advice["policy"]["text"].as_str().expect("text");
    let rule = "{ match: { vmid: [111], tag: spot-stop }, otherwise: shutdown, in_use: ignore }";
    assert!(text.contains(rule) && text.contains("run:"), "{text}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn equal_hosts_both_take_the_vote_unless_one_of_them_is_kept_on() {
    let third = "  - { name: host3, version: '9.2.11', mac: 'a8:a1:59:00:00:03' }\nstorages:";
    let games = "  - { vmid: 104, kind: vm, name: games, host: host3, disks: [{ storage: local-zfs }], habits: [{ from: '19:00', for: 3h }] }\ntokens:";
    let world = without_gpu().replace("votes: 2, ", "").replace("storages:", third);
    let home = Home::without_policy(&world.replace("tokens:", games), SPEED);

    for (choice, voters) in [("games=shutdown", 2), ("games=keep", 0)] {
        let advice = advise(&home, &["--choose", "dns,desktop=shutdown", "--choose", choice]);
        let hours = advice["summary"]["hosts"].to_string();
        assert_eq!(hours.matches("the quorum needs its vote").count(), voters, "{hours}");
        let is_cheap = advice["guests"].to_string().contains("host2 is often on anyway");
        assert_eq!(is_cheap, voters > 0, "{advice:#}");
    }
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn a_stopped_guest_that_starts_at_boot_is_decided_like_one_that_runs() {
    let wiki = "  - { vmid: 104, kind: ct, name: wiki, host: host2, state: stopped, onboot: true, disks: [{ storage: local-zfs }] }\ntokens:";
    let home = Home::without_policy(&without_gpu().replace("tokens:", wiki), SPEED);
    let advice = advise(&home, &["--yes", "--choose", "wiki=shutdown"]);
    assert!(fate(&advice, 104).0 == "off" && hours_off(&advice) > 100.0, "{advice:#}");
}

#[test]
#[ignore = "slow; tests/run advise runs it"]
fn the_address_and_the_ports_of_a_door_are_asked_for() {
    let home = Home::without_policy(&without_gpu(), SPEED);
    let lines =
        ["", "", "3", "shutdown", "y", "desktop", "192.168.1.60", "rdp", "3389,3389/udp", ""];

    let (code, out, err) = typed(&home, &lines);
    assert_eq!(code, 0, "{out}{err}");
    assert!(err.contains("is not an IPv4 address") && err.contains("names no ports"), "{err}");
    let door = "desktop: { guest: 103, address: 192.168.1.60, ports: [3389, 3389/udp] }";
    assert!(home.read("spot.yaml").contains(door) && !out.contains("--door"), "{out}");
}
