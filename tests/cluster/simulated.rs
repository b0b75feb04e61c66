//! Runs the acceptance test against `spot simulate`, and tests its refusals and its cleanup.

use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};
use libtest_mimic::{Arguments, Trial};
use serde_json::{Value, json};
use spot_testkit::sample;
use spot_testkit::simulator::Simulator;
use tempfile::TempDir;

use crate::acceptance::{self, Failure};
use crate::api::Api;
use crate::description::Description;
use crate::session::Pace;
use crate::steps::{self, Step};

/// At a higher speed, the delays of a busy machine would add up to the time limits of `spot`.
const SPEED: u32 = 30;
/// A late answer makes a boot seem earlier. With a faster firmware, a delay of half a second would
/// put it before the wake-up packet at this speed.
const BOOT_SECONDS: u32 = 120;
const NAME: &str = "lab";
const SECRET: &str = "11111111-2222-3333-4444-555555555555";

type Test = fn(&Path) -> Result<()>;
/// A change to the [`world`] of a suitable cluster.
type Change = fn(&mut Value);

const RUNS: &[(&str, Test)] = &[
    ("the_simulated_cluster_passes", the_simulated_cluster_passes),
    ("a_failed_step_leaves_all_hosts_on", a_failed_step_leaves_all_hosts_on),
    ("a_failed_wake_stops_the_test", a_failed_wake_stops_the_test),
    ("refuses_an_unconfirmed_name", refuses_an_unconfirmed_name),
    ("refuses_the_address_of_another_cluster", refuses_the_address_of_another_cluster),
    ("refuses_an_invalid_file", |_| refuses_an_invalid_file()),
];

/// What makes a cluster unsuitable, and a part of the refusal.
const UNSUITABLE: &[(&str, &str, Change)] = &[
    ("another_guest", "it has guest 101", |world| {
        let guest = json!({ "vmid": 101, "kind": "ct", "host": "host2", "state": "stopped" });
        append(&mut world["guests"], guest);
    }),
    ("a_hidden_vm", "cannot see guest 101 on host1", |world| {
        let guest = json!({ "vmid": 101, "kind": "vm", "host": "host1", "hidden": true });
        append(&mut world["guests"], guest);
    }),
    ("a_hidden_container", "cannot see guest 101 on host3", |world| {
        let guest = json!({ "vmid": 101, "kind": "ct", "host": "host3", "hidden": true });
        append(&mut world["guests"], guest);
    }),
    ("a_token_for_one_guest", "cannot see all guests", |world| {
        let by_path = json!({ "/": ["Sys.Audit"], "/vms/100": ["VM.Audit"] });
        world["tokens"][0]["rights"] = json!({ "by": by_path });
    }),
    ("ceph", "it has Ceph;", |world| world["hosts"][1]["ceph"] = json!(["mon"])),
    ("ha_resources", "it has HA resources", |world| world["guests"][0]["ha"] = json!("started")),
    ("an_offline_node", "host3 is offline", |world| world["hosts"][2]["state"] = json!("off")),
    ("an_unlisted_node", "host4 is not in the file", |world| {
        append(&mut world["hosts"], json!({ "name": "host4" }));
    }),
    ("a_missing_vm", "it has no VM 100", |world| world["guests"] = json!([])),
    ("a_stopped_vm", "VM 100 is stopped", |world| world["guests"][0]["state"] = json!("stopped")),
    ("a_qdevice", "it has a QDevice", |world| world["qdevice"] = json!({ "algorithm": "lms" })),
    ("a_majority_that_sleeps", "cost the quorum", |world| world["hosts"][2]["votes"] = json!(3)),
];

pub fn trials(arguments: &Arguments, program: &Path) -> Vec<Trial> {
    let runs = RUNS.iter().map(|(name, test)| trial(name, program, test));
    let refusals = UNSUITABLE.iter().map(|(name, refusal, change)| {
        trial(&format!("refuses_{name}"), program, |program| {
            Lab::start(program, *change)?.expect_refusal(Some(NAME), refusal)
        })
    });
    sample::of(arguments, runs.chain(refusals).collect(), |_, name| name.starts_with("refuses_"))
}

fn trial(name: &str, program: &Path, test: impl Fn(&Path) -> Result<()> + Send + 'static) -> Trial {
    let program = program.to_owned();
    Trial::test(name, move || test(&program).map_err(|error| format!("{error:#}").into()))
}

fn the_simulated_cluster_passes(program: &Path) -> Result<()> {
    let lab = Lab::start(program, |_| {})?;

    lab.run(Some(NAME), steps::ALL)?;

    assert_eq!(lab.offline_nodes()?, [""; 0]);
    assert_eq!(lab.power_offs()?, ["host2", "host3", "host3", "host3", "host3"]);
    assert_eq!(lab.into_tally()?["promises_broken"], json!([]));
    Ok(())
}

fn a_failed_step_leaves_all_hosts_on(program: &Path) -> Result<()> {
    let lab = Lab::start(program, |_| {})?;
    let crash: Step = ("crash", |session| {
        steps::power_off(session)?;
        session.kill_service();
        bail!("on purpose")
    });

    let problems = lab.expect_failure(&[crash])?;

    assert_eq!(problems, ["the step \"crash\" failed: on purpose"]);
    assert_eq!(lab.power_offs()?, ["host3"]);
    assert_eq!(lab.offline_nodes()?, [""; 0]);
    Ok(())
}

fn a_failed_wake_stops_the_test(program: &Path) -> Result<()> {
    let mut lab = Lab::start(program, |world| world["hosts"][1]["mac"] = json!(mac(9)))?;
    lab.cluster.hosts.get_mut("host2").context("no host2")?.boot_within = Some("2m".into());

    let problems = lab.expect_failure(steps::ALL)?;

    assert!(problems[0].contains("host2 did not wake"), "{problems:?}");
    assert_eq!(problems[1..], ["host2 is off; switch it on manually"]);
    assert_eq!(lab.power_offs()?, ["host2"]);
    Ok(())
}

fn refuses_an_unconfirmed_name(program: &Path) -> Result<()> {
    let lab = Lab::start(program, |_| {})?;
    lab.expect_refusal(None, "its name was not confirmed")?;
    lab.expect_refusal(Some("another"), "its name was not confirmed")
}

fn refuses_the_address_of_another_cluster(program: &Path) -> Result<()> {
    let mut lab = Lab::start(program, |_| {})?;
    let mut other = Lab::start(program, |world| world["cluster"] = json!("office"))?;
    lab.cluster.hosts.extend(other.cluster.hosts.remove_entry("host3"));

    lab.expect_refusal(Some(NAME), "leads to host3 in the cluster office")
}

fn refuses_an_invalid_file() -> Result<()> {
    let example = include_str!("example.yaml");
    Description::parse(example)?;

    for (right, wrong, expected) in [
        ("always_on: pve1", "always_on: pve4", "not in `hosts`"),
        ("  pve2:", "  pve1:", "three entries"),
        ("    mac:", "    # mac:", "pve2 has no wake method"),
        ("https://", "http://", "must begin with https://"),
        ("vm: 100", "vmid: 100", "unknown field `vmid`"),
    ] {
        let error = Description::parse(&example.replace(right, wrong)).err().context(wrong)?;
        assert!(error.to_string().contains(expected), "{error}");
    }
    Ok(())
}

/// A simulated cluster on loopback, and its description.
struct Lab<'a> {
    program: &'a Path,
    cluster: Description,
    simulator: Simulator,
    directory: TempDir,
}

impl<'a> Lab<'a> {
    fn start(program: &'a Path, change: Change) -> Result<Lab<'a>> {
        let directory = tempfile::tempdir()?;
        let path = |name: &str| directory.path().join(name);

        let mut world = world();
        change(&mut world);
        fs::write(path("world.yaml"), world.to_string())?;
        let simulator = Simulator::start(
            Command::new(program).current_dir(&directory),
            &["--requests", "requests.jsonl", "--speed", &SPEED.to_string()],
        );

        let host = |number: u8| {
            let name = format!("host{number}");
            let pins = [simulator.fingerprint(&name)];
            json!({ "url": simulator.url(&name), "pins": pins, "mac": mac(number) })
        };
        let description = json!({
            "hosts": { "host1": host(1), "host2": host(2), "host3": host(3) },
            "always_on": "host1",
            "token": { "id": "spot@pve!spot", "file": "token" },
            "vm": 100,
            "wake_only": [simulator.wake_address()],
        });
        fs::write(path("token"), SECRET)?;
        fs::write(path("cluster.yaml"), description.to_string())?;

        let cluster = Description::read(&path("cluster.yaml"))?;
        Ok(Lab { program, cluster, simulator, directory })
    }

    fn run(&self, confirmed: Option<&str>, steps: &[Step]) -> Result<()> {
        let pace = Pace::Simulated { speed: SPEED };
        acceptance::run(&self.cluster, confirmed, self.program, pace, steps)
    }

    fn expect_refusal(&self, confirmed: Option<&str>, expected: &str) -> Result<()> {
        let error = self.run(confirmed, steps::ALL).err().context("the cluster was accepted")?;
        ensure!(format!("{error:#}").contains(expected), "expected `{expected}`: {error:#}");

        let changes = self.changed_paths()?;
        ensure!(changes.is_empty(), "the refused cluster was changed: {changes:?}");
        Ok(())
    }

    fn expect_failure(&self, steps: &[Step]) -> Result<Vec<String>> {
        let error = self.run(Some(NAME), steps).err().context("the test passed")?;
        let failure: Failure = error.downcast()?;
        fs::remove_dir_all(failure.logs)?;
        Ok(failure.problems)
    }

    fn offline_nodes(&self) -> Result<Vec<String>> {
        Ok(Api::new(&self.cluster)?.membership("host1")?.offline)
    }

    /// The paths of all requests other than reads.
    fn changed_paths(&self) -> Result<Vec<String>> {
        let log = fs::read_to_string(self.directory.path().join("requests.jsonl"))?;
        let requests: Vec<Value> =
            log.lines().map(serde_json::from_str).collect::<Result<_, _>>()?;
        Ok(requests
            .iter()
            .filter(|request| request["method"] != "GET")
            .filter_map(|request| request["path"].as_str().map(str::to_owned))
            .collect())
    }

    /// The hosts that were asked to shut down, in order.
    fn power_offs(&self) -> Result<Vec<String>> {
        Ok(self
            .changed_paths()?
            .iter()
            .filter_map(|path| path.strip_prefix("/nodes/")?.strip_suffix("/status"))
            .map(str::to_owned)
            .collect())
    }

    /// Stops the simulator, and returns what it has counted.
    fn into_tally(mut self) -> Result<Value> {
        self.simulator.process.signal("TERM");
        Ok(serde_json::from_str(&self.simulator.process.says("promises_broken"))?)
    }
}

fn world() -> Value {
    json!({
        "cluster": NAME,
        "hosts": [
            { "name": "host1", "mac": mac(1), "always_on": true },
            { "name": "host2", "mac": mac(2), "boot_seconds": BOOT_SECONDS },
            { "name": "host3", "mac": mac(3), "boot_seconds": BOOT_SECONDS },
        ],
        // Large enough that its migration lasts for several polls.
        "guests": [{ "vmid": 100, "kind": "vm", "host": "host1", "memory_mib": 8192 }],
        "tokens": [{ "id": "spot@pve!spot", "secret": SECRET, "rights": "suffices" }],
    })
}

fn mac(number: u8) -> String {
    format!("a8:a1:59:00:00:{number:02}")
}

fn append(list: &mut Value, item: Value) {
    list.as_array_mut().expect("the world has this list").push(item);
}
