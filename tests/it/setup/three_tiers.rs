//! From a cluster as PVE installs it to three tiers: host1 is always on, host2 has its hours, and
//! host3 is off until it is requested.

use std::fs;
use std::io::Write;

use serde_json::{Value, json};
use spot_model::Here;
use spot_policy::text::PolicyFile;
use spot_story::{BundledHome, Story, block_on_local, judge, record};

use super::{Host, POLICY_FILE};

/// The token has its permissions already, because the stand-in for `pveum` grants none.
const STOCK: &str = "
cluster: homelab
hosts:
  - { name: host1, mac: 'a8:a1:59:00:00:01', version: 9.2.11, always_on: true }
  - { name: host2, mac: 'a8:a1:59:00:00:02', version: 9.2.11 }
  - { name: host3, mac: 'a8:a1:59:00:00:03', version: 9.2.11, pools: [{ name: tank, scan_takes: 1h }] }
storages:
  - { name: local, content: 'iso,vztmpl,backup' }
  - { name: local-lvm, kind: lvmthin }
backups: [{ id: nightly, schedule: '03:00', storage: local, vmid: '301', lasts: 20m }]
guests:
  - { vmid: 100, kind: vm, name: router, host: host1, disks: [{ storage: local-lvm }] }
  - { vmid: 201, kind: vm, name: desktop, host: host2, disks: [{ storage: local-lvm }], habits: [{ days: Mon-Fri, from: '09:00', for: 8h }] }
  - { vmid: 301, kind: vm, name: games, host: host3, hostpci: ['0000:01:00.0'], disks: [{ storage: local-lvm }] }
tokens:
  - id: 'spot@pve!spot'
    secret: '11111111-2222-3333-4444-555555555555'
    rights:
      by:
        /: [Sys.Audit, Datastore.Audit, Pool.Audit]
        /vms: [VM.Audit, VM.Migrate, VM.PowerMgmt]
        /nodes/host2: [Sys.Audit, Sys.PowerMgmt]
        /nodes/host3: [Sys.Audit, Sys.PowerMgmt]
";
/// The answers to everything but step 2.
const OTHER_STEPS: [&str; 5] =
    ["--connect=yes", "--grant=yes", "--pve-macs=no", "--test-wake=no", "--arm=no"];
const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn with_more_votes_for_host1() {
    let steps =
        [" up --all", "set `quorum_votes` of host1 to 3", "Total votes: 5", " release host2"];
    let changed = STOCK.replace("always_on: true", "always_on: true, votes: 3");
    set_up_and_live_a_week(&["more"], &steps, &changed);
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn with_a_qdevice() {
    let steps = [" up --all", "qdevice setup 192.168.1.5 --force", "`votes: 2`", " release host2"];
    let changed = format!("{STOCK}qdevice: {{ algorithm: lms, votes: 2, server: 192.168.1.5 }}\n");
    set_up_and_live_a_week(&["a qdevice", "192.168.1.5"], &steps, &changed);
}

#[test]
#[ignore = "slow; tests/run setup runs it"]
fn two_hosts_get_their_policy_before_the_qdevice_and_their_saving_after_it() {
    let pair: String = STOCK
        .lines()
        .filter(|line| !line.contains("host3") && !line.contains("backups:"))
        .map(|line| format!("{line}\n"))
        .collect();
    let before = Host::of(&pair);

    let (code, said, _) =
        typed(&before, &OTHER_STEPS, &["", "", "a qdevice", "192.168.1.5", "", ""]);
    assert!(code == 1 && said.contains("You must still set up the QDevice"), "{code}: {said}");
    let promised = kwh_after("you save up to ", &said);
    let policy = before.text(POLICY_FILE);
    let qnetd = "quorum: { qnetd: outside }";
    assert!(policy.contains(qnetd) && policy.contains("host2-hours"), "{policy}");
    drop(before);

    let after = Host::of(&format!("{pair}qdevice: {{ algorithm: ffsplit, server: 192.168.1.5 }}"));
    after.setup(&["--connect=yes", "--accept=no"]);
    after.home.write(POLICY_FILE, &policy);

    // The second line of the menu ends the setup.
    let (code, said, _) = typed(&after, &[], &["2"]);
    assert!(code == 0 && !said.contains("Guests: see the proposal"), "{said}");
    let saving = kwh_after("Your policy saves about ", &said);
    assert!((saving - promised).abs() < 0.02 * promised, "{promised} kWh were promised: {said}");

    after.home.write(POLICY_FILE, &policy.replace(qnetd, ""));
    let (code, said, _) = typed(&after, &[], &["3"]);
    assert!(code == 0 && said.contains("1. Quorum: say where the QDevice runs"), "{said}");
}

/// `remedy` is what the owner types at the question about the votes, and `changed` the cluster after the `steps`.
fn set_up_and_live_a_week(remedy: &[&str], steps: &[&str], changed: &str) {
    let before = Host::of(STOCK);
    let answers = [&OTHER_STEPS[..], &["--off=host3=always"]].concat();
    let (code, said, _) =
        typed(&before, &answers, &[&["", "", ""][..], remedy, &["", ""]].concat());
    assert_eq!(code, 0, "{said}");

    let mut rest = said.as_str();
    for step in steps {
        rest = rest.split_once(step).unwrap_or_else(|| panic!("{step} is not next: {said}")).1;
    }
    assert!(rest.contains("To wait only once") && !said.contains("To revert"), "{said}");

    let promised = kwh_after("This saves about ", &said) + kwh_after("up to another ", &said);
    let policy = before.text(POLICY_FILE);
    drop(before);

    let after = Host::of(changed);
    after.setup(&["--connect=yes", "--accept=no"]);
    after.home.write(POLICY_FILE, &policy);

    // The second line of the menu ends the setup.
    let (code, said, _) = typed(&after, &[], &["2"]);
    assert!(code == 0 && !said.contains("up to another"), "{said}");
    let saving = kwh_after("Your policy saves about ", &said);
    assert!((saving - promised).abs() < 0.02 * promised, "{promised} kWh were promised: {said}");
    drop(after);

    assert_eq!(mismatches_of_a_week(changed, &policy), [""; 0], "{policy}");
}

/// Runs the setup at a terminal, at which these lines are typed.
fn typed(host: &Host, options: &[&str], lines: &[&str]) -> (i32, String, String) {
    let terminal = nix::pty::openpty(None, None).expect("a terminal");
    let mut keyboard = fs::File::from(terminal.master);
    // Ctrl-D ends the input, in case the program asks one question too many.
    write!(keyboard, "{}\n\x04", lines.join("\n")).expect("typed");
    host.setup_with_input(options, terminal.slave.into())
}

fn kwh_after(words: &str, said: &str) -> f64 {
    let rest = said.split_once(words).unwrap_or_else(|| panic!("no `{words}` in: {said}")).1;
    rest.split_once(" kWh").and_then(|(kwh, _)| kwh.parse().ok()).expect(rest)
}

/// Runs the service from Sunday noon, when all hosts are on, to the end of the next Sunday.
fn mismatches_of_a_week(world: &str, policy: &str) -> Vec<String> {
    let mut world: Value = serde_yaml::from_str(world).expect("YAML");
    let mut policy: Value = serde_yaml::from_str(policy).expect("YAML");
    world["start"] = json!("2026-01-04T12:00:00Z");
    world.as_object_mut().expect("a mapping").remove("tokens");
    for host in ["host2", "host3"] {
        policy["hosts"][host]["wake"] = json!({ "proven": true });
    }

    let story = json!({
        "home": "three tiers", "policy": policy, "begins": "Sun 12:00", "ends": "Sun 23:59 +1w",
        "events": [{ "at": "Wed 19:00", "up": "host3", "for": "2h" }],
        "expect": expectations(),
    });
    let home = |_: &str| {
        Ok(BundledHome {
            world: world.clone(),
            policy: Default::default(),
            here: Here::Host("host1".into()),
            doors: Default::default(),
            at: "2026-01-04T12:00:00Z".parse().expect("a time"),
            initial_entries: Box::new(|_, _| Vec::new()),
        })
    };

    let read =
        Story::read(&PolicyFile { name: "week.yaml".into(), text: story.to_string() }, &home);
    let story = read.story.unwrap_or_else(|| panic!("{:?}", read.faults));
    let recording = block_on_local(record(&story));
    judge(&story, &recording).into_iter().flat_map(|verdict| verdict.mismatches).collect()
}

fn expectations() -> Vec<Value> {
    let mut all = Vec::new();
    for day in DAYS {
        let mut expect = |from: &str, until: &str, key: &str, value: Value| {
            let at = |time: &str| match day {
                "Sun" if time >= "12:00" => format!("Sun {time} +1w"),
                _ => format!("{day} {time}"),
            };
            all.push(json!({ "from": at(from), "until": at(until), key: value }));
        };

        if day.starts_with('S') {
            expect("00:00", "23:59", "off", json!(["host2"]));
        } else {
            expect("00:00", "08:15", "off", json!(["host2"]));
            expect("08:35", "17:00", "running", json!({ "201": "host2" }));
            expect("17:45", "23:59", "off", json!(["host2"]));
        }

        if day == "Sun" {
            // The monthly scrub.
            expect("00:30", "01:15", "on", json!(["host3"]));
        } else {
            expect("00:00", "02:40", "off", json!(["host3"]));
        }

        // host3 is backed up in the first night, and in the night after its use.
        if matches!(day, "Mon" | "Thu") {
            expect("03:00", "03:45", "backed_up", json!([301]));
        } else {
            expect("02:40", "03:45", "off", json!(["host3"]));
        }

        if day == "Wed" {
            expect("03:45", "18:59", "off", json!(["host3"]));
            expect("19:05", "21:00", "running", json!({ "301": "host3" }));
            expect("21:15", "23:59", "off", json!(["host3"]));
        } else {
            expect("03:45", "23:59", "off", json!(["host3"]));
        }
    }
    all
}
