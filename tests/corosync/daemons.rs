//! Real corosync daemons as the power and membership of a simulated cluster: power starts and stops
//! daemons in a lab, and each host shows the output of its `corosync-quorumtool`.
//!
//! A watcher per running member calls the tool twenty times a second. Its answers provide the
//! views, and the most important result: whether a quorate member that was not being stopped ever
//! lost quorum.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader};
use std::sync::mpsc::{self, Sender};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;
use spot_sim::hardware::{CorosyncReport, Hardware, Member, QuorumChange};

use crate::cluster::Cluster;
use crate::lab::{BETWEEN, Handle, SERVER};

/// How often each member reports whether it is quorate.
const WATCH_EVERY: Duration = Duration::from_millis(50);

/// The tool's flags for the device's daemon on a member: alive or not, voting or not, or not
/// registered.
const STATES: [&str; 4] = ["A,V,NMW", "A,NV,NMW", "NA,NV,NMW", "NR"];

/// Flags that can appear in a home.
const FLAGS: [&str; 3] = ["Quorate", "Qdevice", "WaitForAll"];

/// State shared between the simulated cluster and the test.
#[derive(Clone)]
pub struct Daemons(Arc<Inner>);

struct Inner {
    lab: Handle,
    state: Mutex<State>,
    /// One worker per host, so that a boot never overtakes a stop.
    hands: Mutex<BTreeMap<HostName, Sender<Action>>>,
}

struct State {
    cluster: Cluster,
    hosts: BTreeMap<HostName, Seen>,
    /// A view has changed since the simulated cluster last read it.
    changed: bool,
    /// Members that changed from `Quorate: Yes` to No without being stopped.
    lost: Vec<String>,
    samples: usize,
}

#[derive(Default)]
struct Seen {
    view: Option<CorosyncReport>,
    was_quorate: bool,
    stopping: bool,
    /// The version that corosync uses, and that of the file.
    config_version: u64,
    file_version: u64,
}

enum Action {
    Boot,
    Stop,
    Cut,
}

impl Daemons {
    /// Uses a lab in which every host of `cluster` is a machine that is off.
    pub fn over(lab: Handle, cluster: &Cluster) -> Daemons {
        let version = cluster.config_version;
        let seen = || Seen { config_version: version, file_version: version, ..Seen::default() };
        let names = cluster.names();
        let hosts: BTreeMap<HostName, Seen> =
            names.iter().map(|name| (HostName::from(name.as_str()), seen())).collect();
        let state =
            State { cluster: cluster.clone(), hosts, changed: false, lost: Vec::new(), samples: 0 };
        let inner = Inner { lab, state: Mutex::new(state), hands: Mutex::default() };
        let daemons = Daemons(Arc::new(inner));

        for name in &names {
            daemons.write_conf(name);
        }
        daemons
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.state.lock().expect("not poisoned")
    }

    /// The members that lost quorum, and the number of answers.
    pub fn lost(&self) -> (Vec<String>, usize) {
        let state = self.state();
        (state.lost.clone(), state.samples)
    }

    /// Clears the expected losses.
    pub fn forgive(&self) {
        self.state().lost.clear();
    }

    /// How many members `host` sees, if it is quorate.
    pub fn company(&self, host: &str) -> Option<usize> {
        let state = self.state();
        let view = state.hosts.get(&HostName::from(host))?.view.as_ref()?;
        view.quorate.then_some(view.members.len())
    }

    /// The votes that the QDevice casts for `host`, as the host itself shows them.
    pub fn device_votes(&self, host: &str) -> Option<u32> {
        let state = self.state();
        let (votes, _) = state.hosts.get(&HostName::from(host))?.view.as_ref()?.device?;
        Some(votes)
    }

    /// Starts or kills the QDevice's server at once, even while the simulated cluster stands still.
    pub fn device_server(&self, runs: bool) {
        let lab = &self.0.lab;
        if runs { lab.start_server().expect("the server starts") } else { lab.cut(SERVER) }
    }

    fn write_conf(&self, name: &str) {
        let text = self.state().cluster.conf();
        std::fs::write(self.0.lab.file(name, "etc/corosync.conf"), text)
            .expect("a file of the lab can be written");
    }

    /// Queues an action for the host's worker.
    fn have(&self, host: &HostName, action: Action) {
        let mut hands = self.0.hands.lock().expect("not poisoned");
        let hand = hands.entry(host.clone()).or_insert_with(|| {
            let (hand, actions) = mpsc::channel();
            let daemons = self.clone();
            let host = host.clone();
            std::thread::spawn(move || {
                for action in actions {
                    daemons.act(&host, &action);
                }
            });
            hand
        });
        hand.send(action).expect("the worker lives as long as its hand");
    }

    fn act(&self, host: &HostName, action: &Action) {
        let lab = &self.0.lab;
        let name = host.as_str();
        // At the end of a test the lab is removed first, so all commands fail.
        match action {
            Action::Boot => {
                if lab.boot(name).is_ok() {
                    self.watch(host.clone());
                }
            }
            Action::Stop => drop(lab.stop(name)),
            Action::Cut => {
                lab.cut(name);
                drop(lab.link_down(name));
            }
        }
    }

    /// Watches `host` until its corosync ends.
    fn watch(&self, host: HostName) {
        let Some(mut process) =
            self.0.lab.watch(host.as_str(), "corosync-quorumtool -siH", WATCH_EVERY)
        else {
            return;
        };
        let Some(output) = process.stdout.take() else { return };

        let daemons = self.clone();
        std::thread::spawn(move || {
            let mut text = String::new();
            let mut answered = false;
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                if line != BETWEEN {
                    text += &line;
                    text.push('\n');
                    continue;
                }

                let view = daemons.read(&text);
                text.clear();
                if view.is_some() && !std::mem::replace(&mut answered, true) {
                    daemons.start_device(&host);
                }
                daemons.note(&host, view);
            }

            daemons.note(&host, None);
            let _ = process.wait();
        });
    }

    fn start_device(&self, host: &HostName) {
        if self.state().cluster.device.is_some() {
            let _ = self.0.lab.start_device(host.as_str());
        }
    }

    /// Records one answer of a member.
    fn note(&self, host: &HostName, view: Option<CorosyncReport>) {
        let mut state = self.state();
        state.samples += 1;
        let seen = state.hosts.get_mut(host).expect("a host of the cluster");
        let lost = match &view {
            Some(view) if view.quorate => {
                seen.was_quorate = true;
                None
            }
            Some(view) if seen.was_quorate && !seen.stopping => {
                seen.was_quorate = false;
                Some(format!(
                    "{host}: {} of {} needed, ring {}",
                    view.total, view.quorum, view.ring
                ))
            }
            Some(_) | None => None,
        };

        let changed = seen.view != view;
        seen.view = view;
        state.changed |= changed;
        state.lost.extend(lost);
    }

    /// Parses the output of the tool.
    fn read(&self, text: &str) -> Option<CorosyncReport> {
        let value = |name: &str| {
            text.lines()
                .filter_map(|line| line.split_once(':'))
                .find(|(key, _)| *key == name)
                .map(|(_, value)| value.trim())
        };
        let figure = |name: &str| value(name)?.split_whitespace().next()?.parse().ok();

        let names = self.state().cluster.names();
        let mut table = text.lines().skip_while(|line| !line.contains("Nodeid"));
        let with_device = table.next()?.contains("Qdevice");
        let mut members = Vec::new();
        let mut device = None;
        for line in table.take_while(|line| !line.trim().is_empty()) {
            let mut words = line.split_whitespace();
            let number = u32::from_str_radix(words.next()?.strip_prefix("0x")?, 16).ok()?;
            let votes = words.next()?.parse().ok()?;
            let Some(at) = usize::try_from(number).ok()?.checked_sub(1) else {
                // Node id 0 is the device: the votes that it casts for this host.
                device = Some((votes, None));
                continue;
            };

            let host = HostName::from(names.get(at)?.as_str());
            let word = words.next();
            let state = if with_device { word } else { None };
            let state = state.and_then(|state| STATES.into_iter().find(|known| *known == state));
            members.push(Member { host, number, votes, device: state });
        }

        let flags: Vec<&str> = value("Flags")?.split_whitespace().collect();
        Some(CorosyncReport {
            quorate: value("Quorate")? == "Yes",
            ring: value("Ring ID")?.to_owned(),
            expected: figure("Expected votes")?,
            highest: figure("Highest expected")?,
            total: figure("Total votes")?,
            quorum: figure("Quorum")?,
            flags: FLAGS.into_iter().filter(|flag| flags.contains(flag)).collect(),
            members,
            device,
        })
    }

    /// Writes a new version of the file on every running member.
    fn new_file(&self, votes: &[u32]) -> Vec<HostName> {
        let running: Vec<HostName> = {
            let mut state = self.state();
            state.cluster.reload(votes, &BTreeMap::new());
            let version = state.cluster.config_version;
            state
                .hosts
                .iter_mut()
                .filter(|(_, seen)| seen.view.is_some())
                .map(|(host, seen)| {
                    seen.file_version = version;
                    host.clone()
                })
                .collect()
        };

        for host in &running {
            self.write_conf(host.as_str());
        }
        running
    }

    /// Raises the config version on every running member and reloads it.
    fn raise_config(&self) {
        let votes = self.state().cluster.votes();
        let running = self.new_file(&votes);
        if let Some(host) = running.first() {
            self.0.lab.output(host.as_str(), &["corosync-cfgtool", "-R"]);
        }

        let mut state = self.state();
        for (_, seen) in state.hosts.iter_mut().filter(|(host, _)| running.contains(host)) {
            seen.config_version = seen.file_version;
        }
    }

    fn edit_votes(&self, host: &HostName, votes: u32) {
        let nodes = self.state().cluster.nodes.clone();
        let votes: Vec<_> = nodes
            .iter()
            .map(|(name, had)| if name == host.as_str() { votes } else { *had })
            .collect();
        self.new_file(&votes);
    }

    fn expect(&self, votes: u32) {
        let votes = votes.to_string();
        let hosts: Vec<HostName> = self.state().hosts.keys().cloned().collect();

        // One member informs all others.
        let _ = hosts.iter().find_map(|host| {
            self.0.lab.output(host.as_str(), &["corosync-quorumtool", "-e", &votes])
        });
    }
}

impl Hardware for Daemons {
    fn power_on(&mut self, host: &HostName, _at: Timestamp) {
        if let Some(seen) = self.state().hosts.get_mut(host) {
            seen.stopping = false;
            seen.was_quorate = false;
            seen.config_version = seen.file_version;
        }
        self.have(host, Action::Boot);
    }

    fn power_off(&mut self, host: &HostName, _at: Timestamp) {
        if let Some(seen) = self.state().hosts.get_mut(host) {
            seen.stopping = true;
        }
        self.have(host, Action::Stop);
    }

    fn cut(&mut self, host: &HostName, _at: Timestamp) {
        if let Some(seen) = self.state().hosts.get_mut(host) {
            seen.stopping = true;
        }
        self.have(host, Action::Cut);
    }

    fn view(&self, host: &HostName) -> Option<CorosyncReport> {
        self.state().hosts.get(host)?.view.clone()
    }

    fn turn(&mut self, change: &QuorumChange, _at: Timestamp) {
        let lab = &self.0.lab;
        match change {
            QuorumChange::Expect(votes) => self.expect(*votes),
            QuorumChange::DeviceServer(runs) => self.device_server(*runs),
            QuorumChange::DeviceDaemon(host, true) => {
                lab.start_device(host.as_str()).expect("a daemon starts");
            }
            QuorumChange::DeviceDaemon(host, false) => lab.stop_device(host.as_str()),
            QuorumChange::Partition(groups) => {
                let groups: Vec<Vec<String>> = groups
                    .iter()
                    .map(|group| group.iter().map(ToString::to_string).collect())
                    .collect();
                lab.part(&groups).expect("a bridge can be made");
            }
            QuorumChange::Heal => lab.heal().expect("cards can be plugged in again"),
            QuorumChange::RaiseConfig => self.raise_config(),
            QuorumChange::EditVotes(host, votes) => self.edit_votes(host, *votes),
            QuorumChange::AddNode(..) | QuorumChange::DeleteNode(_) => {
                panic!("the hosts of a lab are fixed")
            }
            QuorumChange::CopyConfig(host) => {
                let mut state = self.state();
                let version = state.cluster.config_version;
                if let Some(seen) = state.hosts.get_mut(host) {
                    seen.config_version = version;
                    seen.file_version = version;
                }
                drop(state);
                self.write_conf(host.as_str());
                self.have(host, Action::Boot);
            }
        }
    }

    /// Observed changes apply at once; future ones are unknown.
    fn next_change_at(&self) -> Option<Timestamp> {
        self.state().changed.then_some(Timestamp::UNIX_EPOCH)
    }

    fn advance_to(&mut self, _at: Timestamp) {
        self.state().changed = false;
    }

    fn config_version(&self, host: &HostName) -> u64 {
        self.state().hosts.get(host).map_or(0, |seen| seen.config_version)
    }

    fn file_version(&self, host: &HostName) -> u64 {
        self.state().hosts.get(host).map_or(0, |seen| seen.file_version)
    }

    fn tool_text(&self, host: &HostName, options: &str) -> Option<String> {
        self.0.lab.quorumtool(host.as_str(), options)
    }

    fn conf_text(&self, _host: &HostName) -> Option<String> {
        Some(self.state().cluster.conf())
    }
}
