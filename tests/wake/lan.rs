//! A home with a door at the address of a guest: the service, a simulated cluster, and real
//! machines in namespaces.
//!
//! The guest is a namespace behind the bridge of its host, and its card is down while it is off.
//! It has run before, so the switch has learned its MAC address at the port of that host.

use std::fs;
use std::process::Command;

use libtest_mimic::Failed;
use spot_testkit::running::Running;
use spot_testkit::simulator::Simulator;
use tempfile::TempDir;

use super::wires::TestNetwork;

pub const ADDRESS: &str = "10.77.0.60";
pub const CARD: &str = "bc:24:11:00:00:a0";
/// The lines of the service's log that tests wait for.
pub const STANDS_IN: &str = "door films now answers";
pub const FALLS_SILENT: &str = "door films no longer answers";
pub const CALLED: &str = "at the address of door films";
const TOKEN: &str = "11111111-2222-3333-4444-555555555555";

/// Guest 160 is on a host that is on, and PVE knows its address. Guest 161 is on one that is off.
const WORLD: &str = "
cluster: homelab
hosts:
  - { name: host1, votes: 3, mac: 'a8:a1:59:00:00:01', always_on: true, address: 10.77.0.10 }
  - { name: host3, votes: 1, mac: 'a8:a1:59:00:00:03', state: off, boot_seconds: 5 }
guests:
  - vmid: 160
    kind: ct
    name: jellyfin
    host: host1
    state: stopped
    config: { net0: 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:A0,ip=10.77.0.60/24,type=veth' }
  - { vmid: 161, kind: vm, name: games, host: host3, state: stopped }
tokens:
  - { id: 'spot@pve!spot', secret: 11111111-2222-3333-4444-555555555555 }
";

const POLICY: &str = "
timezone: UTC
hosts:
  host1: { tier: low }
  host3: { tier: high, mac: 'a8:a1:59:00:00:03' }
guests:
  - { match: { any: true }, pinned: true, otherwise: shutdown }
";

pub struct Lan {
    /// The programs in the machines; the first serves the guest's ports.
    pub programs: Vec<Running>,
    service: Option<Running>,
    pub network: TestNetwork,
    /// The machine that runs `spot`.
    pub here: &'static str,
    pub folder: TempDir,
}

impl Lan {
    /// The guest is off, and the television at 10.77.0.40 is at the switch.
    pub fn new() -> Result<Lan, Failed> {
        let network = TestNetwork::new()?;
        let folder = tempfile::tempdir()?;
        let mut lan = Lan { programs: Vec::new(), service: None, network, here: "home", folder };

        lan.bridge("host3", "switch")?;
        lan.device("guest", "host3", ADDRESS)?;
        lan.network.ip("guest", &format!("link set eth0 address {CARD}"))?;
        lan.serve("guest")?;
        lan.device("tv", "switch", "10.77.0.40")?;
        lan.reaches("tv", "guest")?;
        lan.network.ip("guest", "link set eth0 down")?;
        lan.network.ip("tv", "neigh flush all")?;

        fs::write(lan.folder.path().join("world.yaml"), WORLD)?;
        fs::create_dir(lan.folder.path().join("policies"))?;
        fs::write(lan.folder.path().join("policies/home.yaml"), POLICY)?;
        Ok(lan)
    }

    /// A new machine whose `eth0` is at the bridge of `switch`.
    fn plug(&mut self, machine: &str, switch: &str) -> Result<(), Failed> {
        let bridge = if switch == "home" { "vmbr0" } else { "ports" };
        self.network.machine(machine)?;
        self.network.wire((switch, &format!("p-{machine}")), (machine, "eth0"))?;
        self.network.ip(switch, &format!("link set p-{machine} master {bridge}"))
    }

    /// A further switch, or the bridge of a host.
    pub fn bridge(&mut self, machine: &str, switch: &str) -> Result<(), Failed> {
        self.plug(machine, switch)?;
        self.network.ip(machine, "link add ports up type bridge")?;
        self.network.ip(machine, "link set eth0 master ports")
    }

    pub fn device(&mut self, machine: &str, switch: &str, address: &str) -> Result<(), Failed> {
        self.plug(machine, switch)?;
        self.network.ip(machine, &format!("addr add {address}/24 dev eth0"))
    }

    /// Starts a command of this test's own program, and waits until it is ready.
    pub fn keep_running(&mut self, machine: &str, words: &[&str]) -> Result<(), Failed> {
        let mut program = Running::start(&mut self.network.own(machine, words)?);
        program.says("ready");
        self.programs.push(program);
        Ok(())
    }

    pub fn serve(&mut self, machine: &str) -> Result<(), Failed> {
        self.keep_running(machine, &["serve", machine])
    }

    /// Starts the cluster, and writes a `spot.yaml` with these further lines.
    pub fn configure(&mut self, mode: &str, lines: &str) -> Result<(), Failed> {
        let cluster = Simulator::start(&mut self.spot(&[]), &[]);
        let yaml = cluster.config().replace("mode: act", &format!("mode: {mode}"));
        fs::write(self.folder.path().join("spot.yaml"), format!("{yaml}\n{lines}\n"))?;
        self.programs.push(cluster.process);
        Ok(())
    }

    /// Starts the service; `wrapper` is a command that runs it.
    pub fn start(&mut self, wrapper: &[&str]) {
        let run = ["--config", "spot.yaml", "run"];
        self.service = Some(Running::start(self.spot(wrapper).args(run)));
    }

    /// Starts the service with the door `films`, and waits until that stands in.
    pub fn arp_proxy(&mut self, door: &str) -> Result<(), Failed> {
        self.configure("act", &format!("doors: {{ films: {{ {door} }} }}"))?;
        self.start(&[]);
        self.logs(STANDS_IN);
        Ok(())
    }

    /// As by a crash.
    pub fn kill_service(&mut self) {
        self.service = None;
    }

    /// The first line of the service's log with this text, as soon as there is one.
    pub fn logs(&mut self, text: &str) -> String {
        let service = self.service.as_mut().expect("the service runs");
        let earlier = service.seen.iter().find(|line| line.contains(text)).cloned();
        earlier.unwrap_or_else(|| service.says(text))
    }

    fn spot(&self, wrapper: &[&str]) -> Command {
        let mut command = self.network.program(self.here, "env");
        command.args(wrapper).arg(env!("CARGO_BIN_EXE_spot")).current_dir(self.folder.path());
        command.env_remove("JOURNAL_STREAM").env("NO_COLOR", "1").env("TZ", "UTC");
        command.env("SPOT_TOKEN", TOKEN);
        command
    }

    /// The output of a `spot` command, with single blanks between all words.
    pub fn asked(&self, arguments: &str) -> Result<String, Failed> {
        let mut command = self.spot(&[]);
        let output = command.args(["--config", "spot.yaml"]).args(arguments.split(' ')).output()?;
        let said = String::from_utf8([output.stdout, output.stderr].concat())?;
        Ok(said.split_whitespace().collect::<Vec<_>>().join(" "))
    }

    /// Starts a client. It uses no proxy, and none of this machine's settings.
    pub fn client(&self, machine: &str, command: &str) -> Running {
        let mut client = self.network.program(machine, "env");
        client.args(["-i", "PATH=/usr/bin:/bin"]).args(command.split(' '));
        Running::start(client.current_dir(self.folder.path()))
    }

    /// One attempt of `curl` at the guest's address.
    pub fn curl(&self, machine: &str, seconds: u32) -> Running {
        self.client(machine, &format!("curl -q -sS --max-time {seconds} http://{ADDRESS}:8096/"))
    }

    /// One attempt gets the answer of `server`, within the time between two checks of the door.
    pub fn reaches(&self, machine: &str, server: &str) -> Result<(), Failed> {
        let (_, said) = self.curl(machine, 30).ends();
        if said == format!("hello from {server}") {
            return Ok(());
        }
        Err(format!("{machine} did not reach {server}: {said}").into())
    }

    /// The card of the guest comes up, and sends nothing by itself.
    pub fn boot_guest(&self) -> Result<(), Failed> {
        self.network.ip("guest", "link set eth0 up")
    }

    pub fn is_promiscuous(&self) -> Result<bool, Failed> {
        Ok(!self.network.run("home", "ip -details link show vmbr0")?.contains("promiscuity 0"))
    }
}
