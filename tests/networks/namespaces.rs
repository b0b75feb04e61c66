//! Network namespaces as machines, and veth pairs as cables.

use std::fs::{self, File};
use std::process::Command;
use std::sync::atomic::{AtomicU32, Ordering};

use anyhow::{Context, Result, ensure};
use nix::sched::{CloneFlags, setns};
use serde_json::Value;

/// The kinds of interface that lead nowhere but to another interface.
const VIRTUAL_KINDS: [&str; 5] = ["veth", "bridge", "vlan", "bond", "openvswitch"];

/// A new network namespace, which is removed when it is dropped.
pub struct Machine {
    name: String,
}

impl Machine {
    pub fn new(role: &str) -> Result<Machine> {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let name = format!("spot-{}-{number}-{role}", std::process::id());

        output_of(Command::new("ip").args(["netns", "add", &name]))
            .context("cannot create a network namespace; this test needs root and iproute2")?;
        Ok(Machine { name })
    }

    pub fn command(&self, program: &str) -> Command {
        let mut command = Command::new("ip");
        command.args(["netns", "exec", &self.name, program]);
        command
    }

    /// Runs one command of `ip` for each line.
    pub fn ip(&self, lines: &str) -> Result<()> {
        let batch = tempfile::NamedTempFile::new()?;
        fs::write(&batch, lines)?;
        output_of(Command::new("ip").args(["-n", &self.name, "-batch"]).arg(batch.path()))
            .with_context(|| lines.to_owned())?;
        Ok(())
    }

    /// Connects a new `port` of this machine to a new `interface` of another. Both are down.
    pub fn connect(&self, port: &str, other: &Machine, interface: &str) -> Result<()> {
        self.ip(&format!("link add {port} type veth peer name {interface} netns {}", other.name))
    }

    /// Switches on a setting below `/proc/sys/net/ipv4`.
    pub fn enable(&self, setting: &str) -> Result<()> {
        self.enter(|| Ok(fs::write(format!("/proc/sys/net/ipv4/{setting}"), "1")?))
    }

    /// Runs `action` on a thread in this namespace. A socket that it opens stays in the namespace.
    pub fn enter<T: Send>(&self, action: impl FnOnce() -> Result<T> + Send) -> Result<T> {
        let namespace = File::open(format!("/run/netns/{}", self.name))?;
        std::thread::scope(|scope| {
            let thread = scope.spawn(|| {
                setns(namespace, CloneFlags::CLONE_NEWNET)?;
                action()
            });
            thread.join().expect("the action does not panic")
        })
    }

    /// The kernel reports the link of a new interface up to a second late.
    pub fn has_link(&self, interface: &str) -> Result<bool> {
        let links = self.list(["link", "show"])?;
        Ok(links.iter().any(|link| link["ifname"] == interface && link["operstate"] == "UP"))
    }

    fn list(&self, what: [&str; 2]) -> Result<Vec<Value>> {
        let json =
            output_of(Command::new("ip").args(["-n", &self.name, "-json", "-d"]).args(what))?;
        Ok(serde_json::from_str(&json)?)
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        let _ = Command::new("ip").args(["netns", "del", &self.name]).status();
    }
}

/// Fails if the kernel shows an interface by which a frame could leave these machines.
pub fn check_isolated(machines: &[&Machine]) -> Result<()> {
    for machine in machines {
        let namespaces = machine.list(["netns", "list-id"])?;
        let is_ours = |id: &Value| {
            namespaces
                .iter()
                .filter(|namespace| namespace["nsid"] == *id)
                .any(|namespace| machines.iter().any(|other| namespace["name"] == other.name))
        };

        for link in machine.list(["link", "show"])? {
            let is_virtual = link["link_type"] == "loopback"
                || VIRTUAL_KINDS.iter().any(|kind| link["linkinfo"]["info_kind"] == *kind);
            // Some kernels put unused tunnel interfaces, such as sit0, in every new namespace.
            let is_unused = link["operstate"] == "DOWN" && link["linkinfo"].is_object();
            ensure!(
                (is_virtual || is_unused) && link.get("link_netnsid").is_none_or(is_ours),
                "the interface {} of {} leads out of the test network",
                link["ifname"],
                machine.name
            );
        }
    }
    Ok(())
}

/// The standard output of a command that must succeed.
pub fn output_of(command: &mut Command) -> Result<String> {
    let output = command.output().with_context(|| format!("cannot run {command:?}"))?;
    ensure!(output.status.success(), "{command:?}: {}", String::from_utf8_lossy(&output.stderr));
    Ok(String::from_utf8(output.stdout)?)
}
