//! The service and a simulated cluster on the sender of a test network.
//!
//! The API of the cluster is on the sender's loopback, but the service has no `wake_only`: host2
//! boots only if a magic packet crosses the network and reaches its card.

use std::collections::BTreeSet;
use std::fs;
use std::net::UdpSocket;
use std::os::unix::fs::chown;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use jiff::Timestamp;
use serde_json::{Value, json};
use spot_model::Mac;
use spot_testkit::running::Running;
use spot_testkit::simulator::Simulator;
use tempfile::TempDir;

use crate::capture::{Capture, SLEEPER_MAC};
use crate::layouts::Network;
use crate::namespaces::output_of;
use crate::qemu;

pub const PROGRAM: &str = env!("CARGO_BIN_EXE_spot");
const UNIT: &str = include_str!("../../deploy/spot.service");
const RAW_FRAMES_DROP_IN: &str = include_str!("../../deploy/raw-frames.conf");
const NOBODY: u32 = 65_534;
const SECRET: &str = "11111111-2222-3333-4444-555555555555";
const START: &str = "2026-11-23T05:00:00Z";
const TIMEOUT: Duration = Duration::from_mins(3);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Default)]
pub struct Setup {
    pub host2: Host2,
    /// The entries of host2's `wake` in the policy, such as `interface: vmbr0`.
    pub wake: &'static str,
    /// Whether the unit has the drop-in `raw-frames.conf`.
    pub raw_frames: bool,
}

/// How host2 begins. While it is on, it has a running VM.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum Host2 {
    #[default]
    Off,
    On,
    /// Its last reason to be on ends just after the ten minutes for which a new service only
    /// watches corosync.conf.
    DueToSleep,
}

pub struct Home {
    service: Running,
    sleeper: Capture,
    bystander: Capture,
    _simulator: Simulator,
    pub network: Network,
    directory: TempDir,
}

impl Home {
    pub fn start(network: Network, setup: Setup) -> Result<Home> {
        network.check_isolated()?;

        let directory = tempfile::tempdir()?;
        let path = directory.path();
        chown(path, Some(NOBODY), Some(NOBODY))?;
        fs::create_dir(path.join("policies"))?;
        fs::write(path.join("policies/home.yaml"), setup.policy())?;
        fs::write(path.join("world.yaml"), setup.world().to_string())?;

        // An emulated CPU cannot keep up with a fast clock.
        let speed = if qemu::is_guest() { "1" } else { "15" };
        let simulator = Simulator::start(
            &mut command(&network, path, PROGRAM),
            &["--requests", "requests.jsonl", "--speed", speed],
        );
        let mut config: serde_yaml::Mapping = serde_yaml::from_str(&simulator.config())?;
        config.remove("wake_only");
        fs::write(path.join("spot.yaml"), serde_yaml::to_string(&config)?)?;

        let to_simulator = network.sender.enter(|| Ok(UdpSocket::bind("127.0.0.1:0")?))?;
        to_simulator.connect(simulator.wake_address())?;
        let sleeper = Capture::start(&network.listeners, "sleeper", Some(to_simulator))?;
        let bystander = Capture::start(&network.listeners, "bystander", None)?;

        let mut service = Running::start(
            command(&network, path, "setpriv")
                .args(setup.privileges())
                .args([PROGRAM, "--config", "spot.yaml", "run"])
                .arg(format!("--clock={START}@{speed}")),
        );
        service.says("host1 is ready");
        Ok(Home { service, sleeper, bystander, _simulator: simulator, network, directory })
    }

    /// A command of `spot`. Unlike the service, it runs as root.
    pub fn spot(&self, arguments: &str) -> Command {
        let mut spot = command(&self.network, self.directory.path(), PROGRAM);
        spot.args(["--config", "spot.yaml", "--yes"]).args(arguments.split(' '));
        spot
    }

    /// Runs a command that must end with this exit code, and returns its output.
    pub fn run(&self, expected: i32, arguments: &str) -> Result<String> {
        self.wait_for_exit(expected, Running::start(&mut self.spot(arguments)))
            .with_context(|| format!("spot {arguments}"))
    }

    pub fn wait_for_exit(&self, expected: i32, mut command: Running) -> Result<String> {
        self.wait_until("the command has ended", || Ok(command.child.try_wait()?.is_some()))?;

        let (code, output) = command.ends();
        ensure!(code == expected, "exit code {code} instead of {expected}:\n{output}");
        Ok(output)
    }

    fn status(&self) -> Result<Value> {
        Ok(serde_json::from_str(&output_of(&mut self.spot("status --json"))?)?)
    }

    /// The time of the service's latest poll.
    pub fn now(&self) -> Result<Timestamp> {
        Ok(serde_json::from_value(self.status()?["at"].take())?)
    }

    /// The entry of host2 in `spot status --json`.
    pub fn host2(&self) -> Result<Value> {
        let status = self.status()?;
        items(&status["hosts"]).find(|host| host["name"] == "host2").cloned().context("no host2")
    }

    /// The paths of all requests to the cluster, other than reads.
    pub fn changes(&self) -> Result<Vec<String>> {
        let log = fs::read_to_string(self.directory.path().join("requests.jsonl"))?;
        // The last line may be incomplete.
        let requests: Vec<Value> = log
            .split_inclusive('\n')
            .filter(|line| line.ends_with('\n'))
            .map(serde_json::from_str)
            .collect::<Result<_, _>>()?;

        Ok(requests
            .iter()
            .filter(|request| request["method"] != "GET")
            .filter_map(|request| request["path"].as_str().map(str::to_owned))
            .collect())
    }

    #[expect(clippy::disallowed_methods, reason = "other processes are polled in real time")]
    pub fn wait_until(
        &self,
        goal: &str,
        mut condition: impl FnMut() -> Result<bool>,
    ) -> Result<()> {
        let began = Instant::now();
        while !condition()? {
            ensure!(
                began.elapsed() < TIMEOUT,
                "gave up waiting until {goal}; the service logged:\n{}",
                self.service.lines.try_iter().collect::<Vec<_>>().join("\n")
            );
            std::thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Stops the service, and checks which kinds of frame have arrived in each network.
    pub fn expect_frames(self, at_sleeper: &[&str], at_bystander: &[&str]) -> Result<()> {
        drop(self.service);

        for (card, capture, expected) in
            [("sleeper", self.sleeper, at_sleeper), ("bystander", self.bystander, at_bystander)]
        {
            let expected: BTreeSet<_> = expected.iter().map(|kind| (*kind).to_owned()).collect();
            let arrived = capture.finish()?;
            ensure!(arrived == expected, "the {card} got {arrived:?} instead of {expected:?}");
        }
        Ok(())
    }
}

impl Setup {
    fn world(&self) -> Value {
        let (state, guests) = match self.host2 {
            Host2::Off => ("off", json!([])),
            // Its migration lasts long enough for a test to change the network meanwhile.
            Host2::On | Host2::DueToSleep => {
                ("on", json!([{ "vmid": 100, "kind": "vm", "host": "host2", "memory_mib": 8192 }]))
            }
        };
        json!({
            "start": START,
            "hosts": [
                { "name": "host1", "address": "192.168.1.10", "votes": 2, "always_on": true },
                {
                    "name": "host2", "address": "192.168.1.12", "mac": Mac(SLEEPER_MAC),
                    "state": state, "boot_seconds": 5, "api_seconds": 1,
                },
            ],
            "guests": guests,
            "tokens": [{ "id": "spot@pve!spot", "secret": SECRET, "rights": "suffices" }],
        })
    }

    fn policy(&self) -> String {
        let lease = if self.host2 == Host2::DueToSleep { "11m" } else { "4h" };
        let mac = Mac(SLEEPER_MAC);
        let wake = self.wake;
        format!(
            "
timezone: UTC
hosts:
  host1: {{ tier: low }}
  host2: {{ tier: high, mac: '{mac}', wake: {{ {wake} }}, lease: {lease}, min_on: 1m }}
guests:
  - {{ match: {{ any: true }}, in_use: ignore }}
"
        )
    }

    /// The arguments of `setpriv` for an ordinary user with the capabilities of the shipped unit.
    fn privileges(&self) -> Vec<String> {
        let drop_in = if self.raw_frames { RAW_FRAMES_DROP_IN } else { "" };
        let capabilities: String = UNIT
            .lines()
            .chain(drop_in.lines())
            .filter_map(|line| line.strip_prefix("AmbientCapabilities="))
            .flat_map(str::split_whitespace)
            .map(|name| name.to_lowercase().replace("cap_", ",+"))
            .collect();

        vec![
            format!("--reuid={NOBODY}"),
            format!("--regid={NOBODY}"),
            "--clear-groups".into(),
            format!("--inh-caps=-all{capabilities}"),
            format!("--ambient-caps=-all{capabilities}"),
        ]
    }
}

pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// A program on the sender, without the settings of whoever runs the tests.
fn command(network: &Network, directory: &Path, program: &str) -> Command {
    let mut command = network.sender.command(program);
    command
        .current_dir(directory)
        .env_clear()
        .env("PATH", std::env::var_os("PATH").unwrap_or_default())
        .envs([("SPOT_TOKEN", SECRET), ("TZ", "UTC"), ("NO_COLOR", "1"), ("COLUMNS", "1000")]);
    command
}
