//! The service at `home` with a cluster, and a phone that sends wake-up packets.
//!
//! The guests are on host1, which is on, and belong to host2 and host3, which are off. `spot`'s own
//! packets go only to the cluster and to the port on which it listens itself.

use std::fs;
use std::time::{Duration, Instant};

use libtest_mimic::Failed;
use spot_testkit::running::Running;
use spot_testkit::simulator::Simulator;
use tempfile::TempDir;

use super::wires::TestNetwork;

const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true }
  - { name: host2, votes: 1, mac: 'a8:a1:59:00:00:02', state: off }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off }
storages: [{ name: shared, shared: true, kind: nfs }]
guests:
  - { vmid: 160, kind: vm, name: games, host: host1, state: stopped, disks: [{ storage: shared }] }
  - { vmid: 161, kind: ct, name: llm, host: host1, state: stopped, disks: [{ storage: shared }] }
  - { vmid: 162, kind: vm, name: other, host: host1, state: stopped, disks: [{ storage: shared }] }
tokens:
  - { id: 'spot@pve!spot', secret: 11111111-2222-3333-4444-555555555555 }
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host2: { tier: medium, mac: 'a8:a1:59:00:00:02', knock: true }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03', knock: true }
guests:
  - { match: { vmid: [160] }, prefer: [host3], knock: true }
  - { match: { vmid: [161] }, prefer: [host2], knock: true }
  - { match: { any: true }, prefer: [host3] }
";

/// The network cards of the guests, as PVE names them in this cluster.
pub const GAMES: &str = "BC:24:11:00:00:A0";
pub const LLM: &str = "BC:24:11:00:00:A1";
pub const OTHER: &str = "BC:24:11:00:00:A2";

pub struct Home {
    pub network: TestNetwork,
    pub service: Running,
    _cluster: Simulator,
    folder: TempDir,
}

impl Home {
    /// Starts the cluster and the service.
    pub fn new() -> Result<Home, Failed> {
        let mut network = TestNetwork::new()?;
        network.machine("phone")?;
        network.cable("phone", "eth0", "p-phone")?;
        network.ip("phone", "addr add 10.77.0.40/24 brd + dev eth0")?;

        let folder = tempfile::tempdir()?;
        let spot = |arguments: &[&str]| {
            let mut command = network.program("home", env!("CARGO_BIN_EXE_spot"));
            command.current_dir(folder.path()).args(arguments);
            command.env_remove("JOURNAL_STREAM").env("NO_COLOR", "1").env("TZ", "UTC");
            command.env("SPOT_TOKEN", "11111111-2222-3333-4444-555555555555");
            command
        };
        fs::write(folder.path().join("world.yaml"), WORLD)?;
        fs::create_dir(folder.path().join("policies"))?;
        fs::write(folder.path().join("policies/home.yaml"), POLICY)?;

        let cluster = Simulator::start(&mut spot(&[]), &["--magic", "127.0.0.1:18009"]);
        let yaml = cluster.config();
        let both = yaml.replace("127.0.0.1:18009\"", "127.0.0.1:18009\", \"127.0.0.1:9\"");
        if both == yaml {
            return Err(format!("packets would go elsewhere:\n{yaml}").into());
        }
        fs::write(folder.path().join("spot.yaml"), both)?;

        let mut service = Running::start(&mut spot(&["--config", "spot.yaml", "run"]));
        service.says("guest 160 has the MAC address");
        service.says("guest 161 has the MAC address");
        Ok(Home { network, service, _cluster: cluster, folder })
    }

    /// Sends a packet from the phone; returns the time until a wake-up packet was sent to `host`.
    #[expect(clippy::disallowed_methods, reason = "it measures how long the wake really takes")]
    pub fn woken_after(&mut self, command: &str, host: &str) -> Result<Duration, Failed> {
        self.network.run("phone", command)?;
        let sent = Instant::now();
        while !self.service.says("packets sent").contains(host) {}
        Ok(sent.elapsed())
    }

    /// Memory of the service in KiB.
    pub fn memory(&self) -> Result<u64, Failed> {
        let status = fs::read_to_string(format!("/proc/{}/status", self.service.child.id()))?;
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
        Ok(line.and_then(|line| line.split_whitespace().next()).ok_or("no figure")?.parse()?)
    }

    /// The output of a `spot` command.
    pub fn asked(&self, arguments: &[&str]) -> Result<String, Failed> {
        let mut command = self.network.program("home", env!("CARGO_BIN_EXE_spot"));
        command.current_dir(self.folder.path()).args(["--config", "spot.yaml"]).args(arguments);
        Ok(String::from_utf8(command.output()?.stdout)?)
    }
}
