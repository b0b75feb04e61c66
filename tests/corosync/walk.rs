//! Applies the steps of a history to a lab, and waits after each one until the cluster has settled.
//!
//! Settled is a state: every running host sees all the members it should, in one ring. A device's
//! daemon has reached its server, or has lost it. And nothing has changed for as long as the
//! slowest timer of this cluster takes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use spot_model::{DeviceLink, Evidence, HostName};
use spot_pve::evidence;

use crate::cluster::{Cluster, Step, report};
use crate::lab::{Ended, Lab, SERVER, SERVER_NUMBER, now, pause, until};

/// How often the members are polled; each poll takes CPU time on a small machine.
const LOOK_EVERY: Duration = Duration::from_millis(250);
/// Longer than any change ever measured, on a busy machine.
const SETTLES_WITHIN: Duration = Duration::from_secs(120);
/// From the start of corosync to its first answer; the longest seen is 4 s.
const ANSWERS_WITHIN: Duration = Duration::from_secs(60);
/// Settled after this long without a change …
const STILL: Duration = Duration::from_millis(1_200);
/// … with a device, whose vote changes some seconds after the membership …
const STILL_WITH_DEVICE: Duration = Duration::from_secs(4);
/// … and with last_man_standing, which lowers the expected votes 10 s after a loss.
const STILL_WITH_WINDOW: Duration = Duration::from_secs(13);

/// A daemon that is just starting reports nothing about its server.
const SILENT: &str = "silent";

/// What every member reports, by its own evidence.
pub type Views = BTreeMap<String, Evidence>;

/// Why a run ends early.
pub enum Cut {
    /// corosync itself aborted (`votequorum.c`: `sender_node != NULL`, upstream issue 63).
    Aborted(String),
    /// It never settled.
    Unsettled(String),
    /// The lab itself failed.
    Broken(String),
}

impl std::fmt::Display for Cut {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Cut::Aborted(name) => write!(f, "corosync aborted on {name}"),
            Cut::Unsettled(why) => write!(f, "it did not settle in {SETTLES_WITHIN:?}: {why}"),
            Cut::Broken(why) => write!(f, "the lab failed: {why}"),
        }
    }
}

pub struct Walk {
    pub lab: Lab,
    /// With its current file.
    pub cluster: Cluster,
    pub up: BTreeSet<String>,
    /// Hosts that should run but ended, with the last lines of their log.
    pub refused: BTreeMap<String, String>,
    groups: Option<Vec<Vec<String>>>,
    server_alive: bool,
    daemons_off: BTreeSet<String>,
}

impl Walk {
    /// Starts with all hosts off and the QDevice server running.
    pub fn begin(cluster: &Cluster) -> Result<Walk, Cut> {
        let lab = Lab::open().map_err(Cut::Broken)?;
        for (name, number) in cluster.names().iter().zip(1..) {
            lab.add(name, number, None).map_err(Cut::Broken)?;
        }
        if cluster.device.is_some() {
            lab.add(SERVER, SERVER_NUMBER, None).map_err(Cut::Broken)?;
            lab.start_server().map_err(Cut::Broken)?;
        }

        let walk = Walk {
            lab,
            cluster: cluster.clone(),
            up: BTreeSet::new(),
            refused: BTreeMap::new(),
            groups: None,
            server_alive: true,
            daemons_off: BTreeSet::new(),
        };
        walk.write_conf()?;
        Ok(walk)
    }

    /// Writes the same file on all hosts, including those that are off.
    fn write_conf(&self) -> Result<(), Cut> {
        let text = self.cluster.conf();
        self.cluster.names().iter().try_for_each(|name| {
            let file = self.lab.file(name, "etc/corosync.conf");
            std::fs::write(file, &text).map_err(|why| Cut::Broken(why.to_string()))
        })
    }

    /// Applies one step, and waits until the cluster has settled.
    pub fn take(&mut self, step: &Step) -> Result<Views, Cut> {
        self.refused.clear();
        match step {
            Step::Up(names) => self.have_up(names)?,
            Step::Crash(names) => {
                std::thread::scope(|scope| {
                    for name in names {
                        scope.spawn(|| self.lab.cut(name));
                    }
                });
                for name in names {
                    self.lab.link_down(name).map_err(Cut::Broken)?;
                    self.up.remove(name);
                    self.daemons_off.remove(name);
                }
            }
            Step::Partition(groups) => {
                self.lab.part(groups).map_err(Cut::Broken)?;
                self.groups = Some(groups.clone());
            }
            Step::Heal => {
                self.lab.heal().map_err(Cut::Broken)?;
                self.groups = None;
            }
            Step::Server(true) if !self.server_alive => {
                self.lab.start_server().map_err(Cut::Broken)?;
                self.server_alive = true;
            }
            Step::Server(true) => {}
            Step::Server(false) => {
                self.lab.cut(SERVER);
                self.server_alive = false;
            }
            Step::Daemon(name, true) => {
                self.daemons_off.remove(name);
                self.lab.start_device(name).map_err(Cut::Broken)?;
            }
            Step::Daemon(name, false) => {
                self.daemons_off.insert(name.clone());
                self.lab.stop_device(name);
            }
            Step::Expected(votes, name) => {
                let votes = votes.to_string();
                // The exit status is ignored, because only the resulting state is compared.
                self.lab.output(name, &["corosync-quorumtool", "-e", &votes]);
            }
            Step::Reload(votes, quorum) => {
                self.cluster.reload(votes, quorum);
                self.write_conf()?;
                // One member informs all others that it sees.
                let mut told: BTreeSet<HostName> = BTreeSet::new();
                for name in self.up.clone() {
                    if told.insert(HostName::new(name.clone())) {
                        self.lab.output(&name, &["corosync-cfgtool", "-R"]);
                        told.extend(self.company(&name));
                    }
                }
            }
        }

        self.settle()
    }

    fn have_up(&mut self, names: &[String]) -> Result<(), Cut> {
        let wanted: BTreeSet<String> = names.iter().cloned().collect();
        let gone: Vec<String> = self.up.difference(&wanted).cloned().collect();
        let new: Vec<String> = wanted.difference(&self.up).cloned().collect();

        std::thread::scope(|scope| {
            let stops: Vec<_> =
                gone.iter().map(|name| scope.spawn(|| self.lab.stop(name))).collect();
            stops.into_iter().try_for_each(|stop| stop.join().expect("stopping does not panic"))
        })
        .map_err(Cut::Broken)?;
        for name in &gone {
            self.daemons_off.remove(name);
        }
        self.up = wanted;

        if let Some(groups) = &mut self.groups {
            // New hosts join the part with the first name of the first list.
            for group in groups.iter_mut() {
                group.retain(|name| !new.contains(name));
            }
            if let Some(first) = groups.first_mut() {
                first.extend(new.iter().cloned());
            }
            let groups = groups.clone();
            self.lab.part(&groups).map_err(Cut::Broken)?;
        }

        for name in &new {
            self.lab.boot(name).map_err(Cut::Broken)?;
        }
        for name in &new {
            let lab = &self.lab;
            until(ANSWERS_WITHIN, || !lab.runs(name) || lab.quorumtool(name, "-s").is_some());
            if self.cluster.device.is_some() && lab.runs(name) {
                lab.start_device(name).map_err(Cut::Broken)?;
            }
        }
        Ok(())
    }

    /// The members that `name` should see, itself included.
    fn company(&self, name: &String) -> BTreeSet<HostName> {
        let side = self
            .groups
            .as_ref()
            .and_then(|groups| groups.iter().find(|group| group.contains(name)));
        self.up
            .iter()
            .filter(|other| side.is_none_or(|group| group.contains(other)))
            .map(HostName::new)
            .collect()
    }

    fn settle(&mut self) -> Result<Views, Cut> {
        let still = if self.cluster.flag("last_man_standing") {
            STILL_WITH_WINDOW
        } else if self.cluster.device.is_some() {
            STILL_WITH_DEVICE
        } else {
            STILL
        };

        let began = now();
        let mut since = now();
        let mut last: Result<Views, String> = Err("no host was asked yet".into());
        while began.elapsed() < SETTLES_WITHIN {
            self.note_the_dead()?;
            let look = self.look();
            if look != last {
                since = now();
                last = look;
            } else if last.is_ok() && since.elapsed() >= still {
                return last.map_err(Cut::Unsettled);
            }
            pause(LOOK_EVERY);
        }

        Err(Cut::Unsettled(last.err().unwrap_or_else(|| "it went on changing".into())))
    }

    /// A host that ended by itself was refused by corosync, or aborted by its known bug.
    fn note_the_dead(&mut self) -> Result<(), Cut> {
        for name in self.up.clone() {
            match self.lab.ended(&name) {
                None => {}
                Some(Ended::Signal) => return Err(Cut::Aborted(name)),
                Some(Ended::Code(code)) => {
                    self.up.remove(&name);
                    self.refused.insert(name, format!("corosync ended with code {code}"));
                }
            }
        }
        Ok(())
    }

    /// Polls all members; the error says what has not settled yet.
    fn look(&self) -> Result<Views, String> {
        let mut views = Views::new();
        for name in &self.up {
            let view = self.view(name)?;
            let company = self.company(name);
            let members: BTreeSet<HostName> = view.members.keys().cloned().collect();
            if members != company {
                return Err(format!("{name} sees {members:?}, not {company:?}"));
            }
            if let Some(other) = views.values().find(|other: &&Evidence| {
                other.members.keys().eq(view.members.keys()) && other.ring != view.ring
            }) {
                return Err(format!("rings {} and {} differ", other.ring, view.ring));
            }

            self.device_settled(name)?;
            views.insert(name.clone(), view);
        }
        Ok(views)
    }

    /// What `name` reports, parsed like a report of PVE.
    pub fn view(&self, name: &str) -> Result<Evidence, String> {
        let silent = || format!("{name} does not answer");
        let nodes = self.lab.quorumtool(name, "-l").ok_or_else(silent)?;
        let status = self.lab.quorumtool(name, "-siH").ok_or_else(silent)?;
        let report = report(self.cluster.config_version, &nodes, &status, &self.cluster.conf());
        evidence::read(&report, name, |node| HostName::from(node))
            .map_err(|why| format!("{name}: {why}\n{nodes}{status}"))
    }

    /// The connection of the device's daemon on `name` to its server, by its own tool.
    pub fn device_link(&self, name: &str) -> DeviceLink {
        if !self.lab.device_runs(name) {
            return DeviceLink::NoDaemon;
        }

        let shown = self
            .lab
            .output(name, &["timeout", "5", "corosync-qdevice-tool", "-s"])
            .map(|output| String::from_utf8_lossy(&output.stdout).into_owned())
            .unwrap_or_default();
        match shown.lines().find_map(|line| line.trim().strip_prefix("State:")).map(str::trim) {
            Some("Connected") => DeviceLink::Connected,
            Some(state) => DeviceLink::NotConnected(state.to_owned()),
            None => DeviceLink::NotConnected(SILENT.to_owned()),
        }
    }

    /// Checks that the daemon has reached its server, or has noticed its failure.
    fn device_settled(&self, name: &str) -> Result<(), String> {
        let settled = self.cluster.device.is_none()
            || match self.device_link(name) {
                DeviceLink::NoDaemon => true,
                DeviceLink::Connected => self.server_alive,
                DeviceLink::NotConnected(state) => !self.server_alive && state != SILENT,
            };
        if settled { Ok(()) } else { Err(format!("the device of {name} is on its way")) }
    }
}
