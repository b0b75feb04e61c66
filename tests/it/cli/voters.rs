//! Turns with the vote: what the commands say about them, and what they cost in requests.

use std::time::Duration;

use serde_json::json;
use spot_model::{Here, Mode};
use spot_sim::World;
use spot_testkit::{home, story};

use super::{Home, Shape};

const WORLD: &str = "
cluster: homelab
start: 2026-11-23T05:00:00Z
hosts:
  - { name: host1, votes: 1, always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03' }
guests: [{ vmid: 100, kind: vm, name: router, host: host1 }]
tokens: [{ id: 'root@pam!full', secret: '11111111-2222-3333-4444-555555555555' }]
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', wake: { proven: true } }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', wake: { proven: true } }
policies:
  - { name: render, hosts: [host3], run: [{ from: '0 4 * * *', to: '30 17 * * *' }] }
";

#[test]
fn status_why_and_agenda_name_the_voter_and_its_handover() {
    const HANDOVER: &str = "the cluster needs its votes until it is replaced by host2";
    let home = Home::of(WORLD, POLICY);
    let mut service = home.service();
    service.says("kept on for the quorum: host3");

    let (_, out, err) = home.spot(&["status", "--verbose"]);
    let (_, voters) = out.split_once("ON FOR THE QUORUM").unwrap_or_else(|| panic!("{out}{err}"));
    let line = voters.lines().find(|line| line.contains(HANDOVER) && line.contains("17:30"));
    assert!(line.is_some_and(|line| line.trim_start().starts_with("host3")), "{out}");

    let (_, out, err) = home.spot(&["agenda"]);
    let (successor, _) = out.split_once("\nhost3\n").unwrap_or_else(|| panic!("{out}{err}"));
    assert!(successor.contains("17:30-Tue 04:30 quorum"), "{out}");

    let (_, out, err) = home.spot(&["why", "host3"]);
    assert!(out.contains(HANDOVER) && out.contains("turn off at 17:30"), "{out}{err}");

    let agenda = home.json(&["agenda", "--json"]);
    Shape::named("agenda").holds(&agenda);
    let voter = json!({ "host": "host3", "sentence": HANDOVER, "until": "2026-11-23T17:30:00Z" });
    assert_eq!(agenda["voters"], json!([voter]));
}

#[test]
fn check_and_doctor_know_that_a_resting_voter_is_back_for_its_backup() {
    let world = WORLD.replace(
        "host: host1 }]",
        "host: host1 }, { vmid: 103, kind: ct, host: host2, state: stopped }]",
    ) + "storages: [{ name: nas, kind: nfs, shared: true, content: backup }]
backups:
  - { id: at-night, schedule: '23:00', storage: nas, vmid: '103' }
  - { id: at-noon, schedule: '12:00', storage: nas, vmid: '103' }
";
    let home = Home::of(&world, &POLICY.replace("tier: medium", "tier: medium, upkeep: false"));

    for command in [&["check", "--live"][..], &["doctor"]] {
        let (_, out, err) = home.spot(command);
        let said = format!("{out}{err}");
        assert!(said.contains("at-noon") && !said.contains("at-night"), "{command:?}: {said}");
    }
}

/// In this morning host3 takes the vote and gives it back.
#[test]
#[ignore = "slow; tests/run cli runs it"]
fn a_quiet_turn_on_a_stock_cluster_needs_three_requests() {
    let world = story::shaped(json!({ "shape": "stock" })).to_string();
    let policy = story::policy(&spot_testkit::root().join("tests/testkit/policies/stock.yaml"));
    let stock = home::Home {
        name: "stock".into(),
        world: World::read(&world).expect("the shape is sound"),
        policies: [("policy.yaml".to_owned(), policy)].into(),
        mode: Mode::Act,
        here: Here::Host("host1".into()),
        on_disk: false,
        lasts: Duration::from_hours(7),
        events: Vec::new(),
        faults: None,
    };

    let played = home::play(stock, None);
    assert_eq!((played.tally.wakes, played.tally.power_offs), (2, 2), "{}", played.log());
    let calls = played.quiet_calls.iter().sum::<usize>();
    let turns = played.quiet_calls.len();
    assert!(turns > 600 && calls <= 3 * turns, "{calls} calls in {turns} quiet turns");
}
