//! The example homes under `policies/` must be valid without warnings, match the editor's schema,
//! have votes that the manual allows, and run in a simulation.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use spot_io::policy_source::read_folder;
use spot_model::HostName;
use spot_policy::schema::schema;
use spot_policy::votes::{Votes, never_off};

use crate::fixture::spot;

/// The policies, and the simulated cluster for each.
const HOMES: [(&str, &str); 11] = [
    ("policies/three-tiers", "policies/worlds/three-tiers.yaml"),
    ("policies/machines", "policies/worlds/machines.yaml"),
    ("policies", "policies/worlds/homelab.yaml"),
    ("policies/default-votes", "policies/worlds/default-votes.yaml"),
    ("policies/qdevice", "policies/worlds/qdevice.yaml"),
    ("policies/five-hosts", "policies/worlds/five-hosts.yaml"),
    ("policies/local-model", "policies/worlds/local-model.yaml"),
    ("policies/on-demand", "policies/worlds/on-demand.yaml"),
    ("policies/signals", "policies/worlds/signals.yaml"),
    ("policies/overflow", "policies/worlds/overflow.yaml"),
    ("policies/outage", "policies/worlds/outage.yaml"),
];

fn below_root(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

fn text(path: &str) -> String {
    std::fs::read_to_string(below_root(path)).expect("it can be read")
}

#[test]
fn every_example_policy_is_valid_without_warnings() {
    for (policies, _) in HOMES {
        let reading = read_folder(&below_root(policies)).read();
        assert_eq!(reading.faults, [], "{policies}");
        assert!(reading.policy.is_some());
    }
}

#[test]
fn every_example_policy_matches_and_references_the_schema() {
    let validator = jsonschema::draft202012::new(&schema()).expect("it is a schema");
    for (policies, _) in HOMES {
        for file in read_folder(&below_root(policies)).files {
            let yaml: serde_yaml::Value = serde_yaml::from_str(&file.text).expect("it is YAML");
            let found = serde_json::to_value(yaml).expect("it has a JSON form");
            let faults: Vec<String> =
                validator.iter_errors(&found).map(|fault| fault.to_string()).collect();
            assert_eq!(faults, [""; 0], "{}", file.name);

            let first = file.text.lines().next().expect("it has a first line");
            let named = first
                .strip_prefix("# yaml-language-server: $schema=")
                .unwrap_or_else(|| panic!("{} names no schema", file.name));
            let beside = Path::new(&file.name).parent().expect("it lies in a folder").join(named);
            assert!(beside.exists(), "{} names {named}, which is not there", file.name);
        }
    }
}

/// `SPOT_BLESS=1 cargo test --test it policies::` updates it.
#[test]
fn the_published_schema_is_up_to_date() {
    let output = spot().arg("schema").output();
    let printed = String::from_utf8(output.expect("it runs").stdout).expect("it is text");
    let place = below_root("policies/schema.json");
    if std::env::var_os("SPOT_BLESS").is_some() {
        std::fs::write(&place, &printed).expect("it can be written");
    }
    assert!(text("policies/schema.json") == printed, "policies/schema.json is not `spot schema`");
}

#[test]
fn every_example_has_allowed_votes_with_which_each_host_can_sleep() {
    for (policies, world) in HOMES {
        let policy = read_folder(&below_root(policies)).read().policy.expect("it is valid");
        let world: serde_json::Value =
            serde_yaml::from_str(&text(world)).expect("a world of plain values");
        let hosts = world["hosts"].as_array().expect("it has hosts");
        let votes: BTreeMap<HostName, u32> = hosts
            .iter()
            .map(|host| {
                let name = HostName::new(host["name"].as_str().expect("a name"));
                (name, u32::try_from(host["votes"].as_u64().expect("votes")).expect("a few"))
            })
            .collect();

        let machines: Vec<HostName> = world["machines"]
            .as_array()
            .into_iter()
            .flatten()
            .map(|machine| machine["name"].as_str().expect("a name").into())
            .collect();
        let mut names: Vec<&HostName> = votes.keys().chain(&machines).collect();
        names.sort();
        assert_eq!(names, policy.hosts().keys().collect::<Vec<_>>(), "{policies}");

        let device = world["qdevice"]["votes"].as_u64().unwrap_or(0);
        let storages = world["storages"].as_array().expect("it has storages");
        let even = votes.values().all(|votes| *votes == 1);
        assert!(even || storages.iter().all(|storage| storage["shared"] != true), "{policies}");

        let votes =
            Votes { hosts: votes, device: u32::try_from(device).expect("a few"), has_ha: false };
        let now = "2026-11-28T12:00:00Z".parse().expect("an instant");
        // With one vote each, hosts that cannot be off together take turns.
        let mut short = never_off(&policy, &votes, now);
        short.retain(|shortfall| !even || shortfall.hosts.len() == 1);
        assert_eq!(short, [], "{policies}");
    }
}

#[test]
#[ignore = "slow; tests/run policies runs it"]
fn the_demo_names_the_rules_that_match_none_of_its_guests() {
    let folder = tempfile::tempdir().expect("a folder");
    let policy = "hosts: { host1: { tier: low } }\nguests:\n\
                  - { match: { name: router }, pinned: true }\n\
                  - { match: { name: plex }, otherwise: shutdown }\n";
    std::fs::write(folder.path().join("home.yaml"), policy).expect("written");

    let mut demo = spot();
    demo.env("TMPDIR", folder.path()).args(["demo", "--policies"]).arg(folder.path());
    let line = spot_testkit::running::Running::start(&mut demo).says("No guest");
    assert!(line.contains("matches guests[1] of"), "{line}");
}

#[test]
#[ignore = "slow; tests/run policies runs it"]
fn every_example_runs_in_the_demo_without_a_violation() {
    for (policies, world) in HOMES {
        let output = spot()
            .args(["demo", "--json", "--days", "1"])
            .args(["--policies".as_ref(), below_root(policies).as_os_str()])
            .args(["--world".as_ref(), below_root(world).as_os_str()])
            .output()
            .expect("it runs");

        let said = String::from_utf8_lossy(&output.stdout);
        let complaint = String::from_utf8_lossy(&output.stderr);
        let last = said.lines().last().unwrap_or_default();
        assert!(output.status.success(), "{policies}: {complaint}{last}");

        let summary: serde_json::Value = serde_json::from_str(last).expect("the summary is JSON");
        assert_eq!(
            summary["summary"]["promises_broken"],
            serde_json::json!([]),
            "{policies}: {last}"
        );
        for asked in ["\"wake", "power"] {
            assert!(said.to_lowercase().contains(asked), "{policies}: no {asked} in the story");
        }
    }
}
