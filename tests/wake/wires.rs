//! Network namespaces as machines, veth pairs as cables, and the packets on them.
//!
//! Every test network has three machines: `home` runs `spot` and has the bridge `vmbr0`, like any
//! PVE host; `switch`; and `sleeper`, whose interface `eno1` is up and unconfigured, like a network
//! card that waits for a wake-up packet. The machine's own network is never used.
//!
//! Commands inside a machine are this test's own program, started by `ip netns exec`: entering a
//! namespace from the running process would need `unsafe`.

use std::io::{BufRead, BufReader, Read};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};

use libtest_mimic::Failed;

/// The sleeper's MAC address.
pub const SLEEPER: &str = "a8:a1:59:00:00:03";

static HOUSES: AtomicU32 = AtomicU32::new(0);

/// One test network, removed when dropped.
pub struct TestNetwork {
    name: String,
    machines: Vec<String>,
}

impl TestNetwork {
    /// `home` at 10.77.0.11/24 on `vmbr0`, the switch, and the sleeper.
    pub fn new() -> Result<TestNetwork, Failed> {
        let network = TestNetwork::wired()?;
        network.ip("home", "addr add 10.77.0.11/24 brd + dev vmbr0")?;
        Ok(network)
    }

    /// The same without an address at `home`.
    pub fn wired() -> Result<TestNetwork, Failed> {
        let number = HOUSES.fetch_add(1, Ordering::Relaxed);
        let name = format!("spot-{}-{number}", std::process::id());
        let mut network = TestNetwork { name, machines: Vec::new() };
        for machine in ["home", "switch", "sleeper"] {
            network.machine(machine)?;
        }

        network.ip("home", "link add vmbr0 type bridge")?;
        network.ip("switch", "link add ports type bridge")?;
        network.cable("home", "nic0", "p-home")?;
        network.ip("home", "link set nic0 master vmbr0")?;
        network.ip("home", "link set vmbr0 up")?;
        network.ip("switch", "link set ports up")?;

        network.cable("sleeper", "eno1", "p-sleeper")?;
        network.ip("sleeper", &format!("link set eno1 address {SLEEPER}"))?;
        network.ip("sleeper", "link set eno1 arp off")?;
        Ok(network)
    }

    /// Adds a machine with only a loopback interface, and without automatic IPv6 traffic.
    pub fn machine(&mut self, machine: &str) -> Result<(), Failed> {
        let name = self.inside(machine);
        done("ip", &["netns", "add", &name])?;
        self.machines.push(name);
        self.run(machine, "sysctl -qw net.ipv6.conf.all.disable_ipv6=1")?;
        self.run(machine, "sysctl -qw net.ipv6.conf.default.disable_ipv6=1")?;
        self.ip(machine, "link set lo up")
    }

    /// Connects `machine` to the switch, with both ends up.
    pub fn cable(&self, machine: &str, interface: &str, port: &str) -> Result<(), Failed> {
        let other = self.inside(machine);
        self.ip(
            "switch",
            &format!("link add {port} type veth peer name {interface} netns {other}"),
        )?;
        self.ip("switch", &format!("link set {port} master ports"))?;
        self.ip("switch", &format!("link set {port} up"))?;
        self.ip(machine, &format!("link set {interface} up"))
    }

    /// A cable between two interfaces, each given with its machine; both ends are up.
    pub fn wire(&self, end: (&str, &str), other: (&str, &str)) -> Result<(), Failed> {
        let far = self.inside(other.0);
        self.ip(
            end.0,
            &format!("link add {} up type veth peer name {} netns {far}", end.1, other.1),
        )?;
        self.ip(other.0, &format!("link set {} up", other.1))
    }

    fn inside(&self, machine: &str) -> String {
        format!("{}-{machine}", self.name)
    }

    pub fn ip(&self, machine: &str, arguments: &str) -> Result<(), Failed> {
        let name = self.inside(machine);
        let mut words = vec!["-n", name.as_str()];
        words.extend(arguments.split(' '));
        done("ip", &words).map(drop)
    }

    /// Runs a system program inside a machine; returns its output.
    pub fn run(&self, machine: &str, command: &str) -> Result<String, Failed> {
        let name = self.inside(machine);
        let mut words = vec!["netns", "exec", &name];
        words.extend(command.split(' '));
        done("ip", &words)
    }

    /// Another program inside a machine, not yet started.
    pub fn program(&self, machine: &str, program: &str) -> Command {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &self.inside(machine), program]);
        command
    }

    /// This program inside a machine.
    pub fn own(&self, machine: &str, arguments: &[&str]) -> Result<Command, Failed> {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &self.inside(machine)]);
        command.arg(std::env::current_exe()?).arg(super::INSIDE).args(arguments);
        Ok(command)
    }

    /// Runs this program inside a machine; returns its output.
    pub fn says(&self, machine: &str, arguments: &[&str]) -> Result<String, Failed> {
        let output = self.own(machine, arguments)?.output()?;
        if !output.status.success() {
            let said = String::from_utf8_lossy(&output.stderr).into_owned();
            return Err(format!("{arguments:?} on {machine}: {said}").into());
        }
        Ok(String::from_utf8(output.stdout)?.trim().to_owned())
    }

    /// Starts to listen at an interface.
    pub fn listen(&self, machine: &str, interface: &str) -> Result<Listener, Failed> {
        let mut command = self.own(machine, &["hear", interface])?;
        let mut child = command.stdout(Stdio::piped()).stdin(Stdio::null()).spawn()?;
        let mut heard = BufReader::new(child.stdout.take().ok_or("no output")?);

        let mut line = String::new();
        heard.read_line(&mut line)?;
        if line.trim() != "ready" {
            return Err(format!("no listener at {interface} of {machine}: {line}").into());
        }
        Ok(Listener { child, heard })
    }

    /// The wake-up packets that `listener` receives at the far end of the switch's `port`.
    /// A mark sent last signals the end, so that the test never waits for missing packets.
    pub fn heard(&self, listener: Listener, port: &str) -> Result<Vec<Heard>, Failed> {
        self.says("switch", &["mark", port])?;
        listener.end()
    }
}

impl Drop for TestNetwork {
    fn drop(&mut self) {
        for machine in &self.machines {
            let _ = Command::new("ip").args(["netns", "del", machine]).status();
        }
    }
}

/// A listener at an interface.
pub struct Listener {
    child: Child,
    heard: BufReader<ChildStdout>,
}

impl Listener {
    pub fn end(mut self) -> Result<Vec<Heard>, Failed> {
        let mut told = String::new();
        self.heard.read_to_string(&mut told)?;
        if !self.child.wait()?.success() {
            return Err("the mark was never heard".into());
        }
        told.lines().map(Heard::read).collect()
    }
}

/// One frame that contains a wake-up packet for the sleeper.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heard {
    pub frame: Vec<u8>,
}

impl Heard {
    fn read(line: &str) -> Result<Heard, Failed> {
        let frame = (0..line.len())
            .step_by(2)
            .map(|at| u8::from_str_radix(line.get(at..at + 2).unwrap_or("?"), 16))
            .collect::<Result<_, _>>()?;
        Ok(Heard { frame })
    }

    /// Its kind: `udp 10.77.0.255:9`, `broadcast frame`, `frame to the sleeper`.
    pub fn how(&self) -> String {
        let frame = &self.frame;
        match (&frame[12..14], &frame[..6]) {
            ([0x08, 0x42], [0xff, 0xff, 0xff, 0xff, 0xff, 0xff]) => "broadcast frame".into(),
            ([0x08, 0x42], _) => "frame to the sleeper".into(),
            _ => {
                let to: Vec<String> = frame[30..34].iter().map(u8::to_string).collect();
                let port = u16::from_be_bytes([frame[36], frame[37]]);
                format!("udp {}:{port}", to.join("."))
            }
        }
    }
}

/// The kinds of all frames, sorted.
pub fn ways(heard: &[Heard]) -> Vec<String> {
    let mut ways: Vec<String> = heard.iter().map(Heard::how).collect();
    ways.sort();
    ways
}

impl Drop for Listener {
    fn drop(&mut self) {
        // Stops the listener if a test failed early.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Runs a command that must succeed; returns its output.
pub fn done(program: &str, arguments: &[&str]) -> Result<String, Failed> {
    let output = Command::new(program).args(arguments).stdin(Stdio::null()).output()?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let said = String::from_utf8_lossy(&output.stderr).into_owned();
    Err(format!("{program} {}: {said}", arguments.join(" ")).into())
}
