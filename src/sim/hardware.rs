//! Power and membership of the simulated hosts: which run corosync, which see each other, and which
//! are quorate.
//!
//! [`Hardware`] is the trait that lets one test use real corosync daemons; [`ComputedQuorum`] is
//! the ordinary implementation. It counts votes as measured on real corosync 3.1.7 and deliberately
//! shares no code with the safety check: two counts from the same code would always agree and prove
//! nothing.
//!
//! The count, per host and partition: V = votes of the members, plus the device's if it votes for
//! this host; E = the highest expected votes of any member, which only ever rises; Q = E/2 + 1;
//! quorate when V ≥ Q. With wait_for_all a host is not quorate until it has seen all hosts once.
//! With two_node, Q = 1.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::HostName;

/// How long the members need to notice a lost host (token and consensus of a small cluster;
/// recorded: 8 to 10 s after a power cut).
const NOTICE: Duration = Duration::from_millis(8_400);

/// How long a host with an outdated corosync.conf stays before corosync removes it (measured).
const THROWN_OUT_AFTER: Duration = Duration::from_secs(3);

/// What corosync reports on one host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CorosyncReport {
    pub quorate: bool,
    /// `1.48`: the lowest member, and a number that grows with every change.
    pub ring: String,
    pub expected: u32,
    pub highest: u32,
    pub total: u32,
    pub quorum: u32,
    pub flags: Vec<&'static str>,
    pub members: Vec<Member>,
    /// With a QDevice: the votes that it casts for this host and, only if it casts none, the votes
    /// that it is configured to have.
    pub device: Option<(u32, Option<u32>)>,
}

/// One line of the membership table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    pub host: HostName,
    pub number: u32,
    pub votes: u32,
    /// `A,V,NMW` and similar, if a device is configured.
    pub device: Option<&'static str>,
}

/// Rare changes to the quorum from outside.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum QuorumChange {
    /// The owner runs `pvecm expected N` on every member.
    Expect(u32),
    /// The QDevice server stops or starts.
    DeviceServer(bool),
    /// The QDevice daemon stops or starts on one host.
    DeviceDaemon(HostName, bool),
    /// The network splits into these groups; a host in none of them is alone.
    Partition(Vec<BTreeSet<HostName>>),
    /// All hosts see each other again.
    Heal,
    /// The config version rises on every member (and on no other host), and their corosync reads
    /// the file.
    RaiseConfig,
    /// The members' file gives a host other votes in a new version, which corosync reads only when
    /// it restarts.
    EditVotes(HostName, u32),
    /// A host gets the config of the others, and its corosync restarts.
    CopyConfig(HostName),
    /// The members read a file with a further host, which has this number and one vote.
    AddNode(HostName, u32),
    /// The members read a file without this host.
    DeleteNode(HostName),
}

/// Power and membership.
pub trait Hardware: Send {
    /// Corosync starts on `host`.
    fn power_on(&mut self, host: &HostName, at: Timestamp);
    /// `host` leaves in order: the others notice at once.
    fn power_off(&mut self, host: &HostName, at: Timestamp);
    /// `host` is lost: the others notice after a while.
    fn cut(&mut self, host: &HostName, at: Timestamp);
    /// What corosync reports on `host`; `None` if it does not run.
    fn view(&self, host: &HostName) -> Option<CorosyncReport>;
    /// Whether `host` reports a quorate cluster.
    fn quorate(&self, host: &HostName) -> bool {
        self.view(host).is_some_and(|view| view.quorate)
    }
    /// Whether `host` lists `other` as a member.
    fn sees(&self, host: &HostName, other: &HostName) -> bool {
        self.view(host).is_some_and(|view| view.members.iter().any(|member| member.host == *other))
    }
    /// Applies one of the rare changes.
    fn turn(&mut self, change: &QuorumChange, at: Timestamp);
    /// When the next change happens by itself.
    fn next_change_at(&self) -> Option<Timestamp>;
    fn advance_to(&mut self, at: Timestamp);
    /// The version of the config that corosync uses on `host`.
    fn config_version(&self, host: &HostName) -> u64;
    /// The version of the config file on `host`.
    fn file_version(&self, host: &HostName) -> u64;
    /// The output of `corosync-quorumtool` with these options on `host`, if the tool exists (`-l`
    /// is all of `pvecm nodes`, `-siH` nearly all of `pvecm status`). Otherwise the report is
    /// written from the [`CorosyncReport`].
    fn tool_text(&self, _host: &HostName, _options: &str) -> Option<String> {
        None
    }
    /// corosync.conf as `host` shows it, if there is a file.
    fn conf_text(&self, _host: &HostName) -> Option<String> {
        None
    }
    /// A copy of this implementation, and a text of the state that its future depends on; `None`
    /// for real daemons.
    fn fork(&self) -> Option<(Box<dyn Hardware>, String)> {
        None
    }
}

/// A QDevice as configured.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QDeviceConfig {
    pub ffsplit: bool,
    /// `None` if the file does not say.
    pub votes: Option<u32>,
    pub server_alive: bool,
}

/// Membership and votes, computed without corosync.
#[derive(Clone, Debug)]
pub struct ComputedQuorum {
    hosts: BTreeMap<HostName, Node>,
    device: Option<QDeviceConfig>,
    wait_for_all: bool,
    two_node: bool,
    /// Version of the newest file; a host that was off during the change has an older one.
    file_version: u64,
    sequence: u32,
}

#[derive(Clone, Debug)]
struct Node {
    number: u32,
    votes: u32,
    /// Its votes in the newest file.
    file_votes: u32,
    running: bool,
    /// The host is lost, and the others notice at this time.
    noticed_at: Option<Timestamp>,
    thrown_out_at: Option<Timestamp>,
    /// Corosync compares versions once: when it first meets other members after its start.
    compared: bool,
    config_version: u64,
    file_version: u64,
    /// Hosts with the same number are in the same network partition.
    partition: usize,
    device_daemon: bool,
    expected: u32,
    /// Has seen all hosts, or a quorate member, since it last lost quorum.
    seen_all: bool,
    quorate: bool,
    /// The lowest member, and the sequence number of the membership.
    ring: (u32, u32),
    members: BTreeSet<HostName>,
}

impl Node {
    fn new(number: u32, votes: u32, config_version: u64) -> Node {
        Node {
            number,
            votes,
            file_votes: votes,
            running: false,
            noticed_at: None,
            thrown_out_at: None,
            compared: false,
            config_version,
            file_version: config_version,
            partition: 0,
            device_daemon: true,
            expected: 0,
            seen_all: false,
            quorate: false,
            ring: (number, 0),
            members: BTreeSet::new(),
        }
    }
}

impl ComputedQuorum {
    /// `hosts` has the name, the node ID and the votes of each host. All start off.
    pub fn new(
        hosts: &[(HostName, u32, u32)],
        device: Option<QDeviceConfig>,
        wait_for_all: bool,
        config_version: u64,
    ) -> ComputedQuorum {
        let hosts = hosts
            .iter()
            .map(|(name, number, votes)| (name.clone(), Node::new(*number, *votes, config_version)))
            .collect();
        ComputedQuorum {
            hosts,
            device,
            wait_for_all,
            two_node: false,
            file_version: config_version,
            sequence: 4,
        }
    }

    /// Sets `two_node`, which also turns `wait_for_all` on.
    pub fn with_two_node(self, two_node: bool) -> ComputedQuorum {
        ComputedQuorum { two_node, wait_for_all: self.wait_for_all || two_node, ..self }
    }

    fn node(&mut self, host: &HostName) -> &mut Node {
        self.hosts.get_mut(host).expect("the world asks only for hosts it has")
    }

    /// Votes that the config gives the device; by default one less than there are hosts.
    fn device_votes(&self) -> u32 {
        let default = u32::try_from(self.hosts.len()).expect("few hosts").saturating_sub(1);
        self.device.as_ref().map_or(0, |device| device.votes.unwrap_or(default))
    }

    /// Corosync reads the file of its host, which may be an older version.
    fn read_file(&mut self, host: &HostName) {
        let is_newest = self.hosts[host].file_version == self.file_version;
        let expected = self.expected_by_file(is_newest);

        let node = self.node(host);
        node.config_version = node.file_version;
        node.expected = expected;
        if is_newest {
            node.votes = node.file_votes;
        }
    }

    fn expected_by_file(&self, is_newest: bool) -> u32 {
        let votes = |node: &Node| if is_newest { node.file_votes } else { node.votes };
        let hosts: u32 = self.hosts.values().map(votes).sum();
        // Explicit `votes` count once the device is seen; the default counts at once.
        match &self.device {
            Some(device) if device.votes.is_none() => hosts + self.device_votes(),
            Some(_) | None => hosts,
        }
    }

    /// The members as a host in `partition` sees them: running hosts, and lost ones not yet
    /// noticed.
    fn members_of(&self, partition: usize) -> BTreeSet<HostName> {
        let counted = |node: &Node| node.running || node.noticed_at.is_some();
        self.hosts
            .iter()
            .filter(|(_, node)| counted(node) && node.partition == partition)
            .map(|(name, _)| name.clone())
            .collect()
    }

    /// Whether the QDevice server votes for `members`.
    fn device_votes_for(&self, members: &BTreeSet<HostName>) -> bool {
        let Some(device) = self.device.as_ref().filter(|device| device.server_alive) else {
            return false;
        };

        let lowest = |group: &BTreeSet<HostName>| {
            group.iter().map(|host| self.hosts[host].number).min().unwrap_or(u32::MAX)
        };
        let partitions: BTreeSet<usize> =
            self.hosts.values().filter(|node| node.running).map(|node| node.partition).collect();
        let others: Vec<BTreeSet<HostName>> = partitions
            .into_iter()
            .map(|partition| self.members_of(partition))
            .filter(|group| group != members)
            .collect();

        if device.ffsplit {
            // ffsplit refuses to work unless every host has one vote and the device has one too.
            if device.votes != Some(1) || self.hosts.values().any(|node| node.votes != 1) {
                return false;
            }

            match (members.len() * 2).cmp(&self.hosts.len()) {
                Ordering::Greater => true,
                Ordering::Less => false,
                // Of two halves, the one with the lowest number wins.
                Ordering::Equal => {
                    let other_half = others.iter().find(|group| group.len() == members.len());
                    other_half.is_none_or(|group| lowest(members) < lowest(group))
                }
            }
        } else {
            // lms counts hosts, not votes; the lowest number breaks a tie.
            let rank = |group: &BTreeSet<HostName>| (group.len(), std::cmp::Reverse(lowest(group)));
            others.iter().all(|group| rank(members) > rank(group))
        }
    }

    /// Recounts the votes after a change.
    fn recount(&mut self) {
        let running: Vec<HostName> = self.names(|node| node.running);
        // Each step uses the result of the one before it, from all members.
        self.form_rings(&running);
        self.raise_expected_votes(&running);
        self.decide_quorum(&running);
    }

    fn form_rings(&mut self, running: &[HostName]) {
        for host in running {
            let partition = self.hosts[host].partition;
            let members = self.members_of(partition);
            if self.hosts[host].members != members {
                self.sequence += 1;
                let lowest = members.iter().map(|name| self.hosts[name].number).min().unwrap_or(0);
                let ring = (lowest, self.sequence);
                // All hosts of a partition share one new ring.
                for other in running.iter().filter(|name| members.contains(*name)) {
                    let node = self.node(other);
                    node.members = members.clone();
                    node.ring = ring;
                }
            }
        }
    }

    fn raise_expected_votes(&mut self, running: &[HostName]) {
        for host in running {
            let members = self.hosts[host].members.clone();
            let votes: u32 = members.iter().map(|name| self.hosts[name].votes).sum();
            let most = members.iter().map(|name| self.hosts[name].expected).max().unwrap_or(0);
            let expected = most.max(votes + self.device_votes());
            self.node(host).expected = expected;
        }
    }

    fn decide_quorum(&mut self, running: &[HostName]) {
        let met_quorate: BTreeSet<HostName> = running
            .iter()
            .filter(|host| {
                let is_quorate =
                    |name: &HostName| self.hosts[name].seen_all && self.hosts[name].quorate;
                self.hosts[*host].members.iter().any(is_quorate)
            })
            .cloned()
            .collect();

        for host in running {
            let total = self.total(host);
            let quorum = self.quorum(host);
            let sees_all = total == self.hosts[host].expected;
            let waits_for_all = self.wait_for_all;
            let met = met_quorate.contains(host);

            let node = self.node(host);
            node.seen_all |= sees_all || met || !waits_for_all;
            node.quorate = total >= quorum && node.seen_all;
            // With wait_for_all, the wait begins anew whenever quorum is lost.
            node.seen_all &= node.quorate || !waits_for_all;
        }
    }

    fn names(&self, which: impl Fn(&Node) -> bool) -> Vec<HostName> {
        self.hosts.iter().filter(|(_, node)| which(node)).map(|(name, _)| name.clone()).collect()
    }

    /// Votes that the device casts for this host.
    fn cast_for(&self, host: &HostName) -> u32 {
        let node = &self.hosts[host];
        let casts = node.device_daemon && self.device_votes_for(&node.members);
        if casts { self.device_votes() } else { 0 }
    }

    fn total(&self, host: &HostName) -> u32 {
        let of_members: u32 =
            self.hosts[host].members.iter().map(|name| self.hosts[name].votes).sum();
        of_members + self.cast_for(host)
    }

    fn quorum(&self, host: &HostName) -> u32 {
        if self.two_node && self.hosts[host].members.len() <= 2 {
            1
        } else {
            self.hosts[host].expected / 2 + 1
        }
    }

    /// A host that started with a config older than the other members' is removed after a while;
    /// any other host gets the cluster's file.
    fn compare_versions(&mut self, at: Timestamp) {
        for host in self.names(|node| node.running && !node.compared) {
            let partition = self.hosts[&host].partition;
            let partners = self.names(|node| node.running && node.partition == partition);
            let newest = partners.iter().map(|name| self.hosts[name].config_version).max();
            let node = self.node(&host);
            node.compared = partners.len() > 1;
            if node.compared && Some(node.config_version) < newest {
                node.thrown_out_at = Some(at + THROWN_OUT_AFTER);
            }
        }

        let newest = self.file_version;
        for host in self.names(|node| node.compared && node.thrown_out_at.is_none()) {
            self.node(&host).file_version = newest;
        }
    }

    /// Every running host gets a new version of the file.
    fn new_file(&mut self) -> Vec<HostName> {
        self.file_version += 1;
        let version = self.file_version;
        let running = self.names(|node| node.running);
        for host in &running {
            self.node(host).file_version = version;
        }
        running
    }

    fn reload_new_file(&mut self) {
        for host in self.new_file() {
            self.read_file(&host);
        }
    }

    fn stop(&mut self, host: &HostName) {
        let node = self.node(host);
        node.running = false;
        node.noticed_at = None;
        node.thrown_out_at = None;
        node.compared = false;
        node.quorate = false;
        node.members.clear();
    }
}

impl Hardware for ComputedQuorum {
    fn power_on(&mut self, host: &HostName, at: Timestamp) {
        self.read_file(host);

        let node = self.node(host);
        node.running = true;
        node.noticed_at = None;
        node.compared = false;
        node.device_daemon = true;
        node.seen_all = false;
        node.quorate = false;
        node.members.clear();

        self.compare_versions(at);
        self.recount();
    }

    fn power_off(&mut self, host: &HostName, _at: Timestamp) {
        self.stop(host);
        self.recount();
    }

    fn cut(&mut self, host: &HostName, at: Timestamp) {
        if self.hosts[host].running {
            self.stop(host);
            self.node(host).noticed_at = Some(at + NOTICE);
        }
    }

    fn view(&self, host: &HostName) -> Option<CorosyncReport> {
        let node = self.hosts.get(host).filter(|node| node.running)?;
        let cast = self.cast_for(host);

        let device_column = |name: &HostName| {
            self.device.as_ref()?;
            let other = &self.hosts[name];
            Some(match (other.device_daemon, cast > 0) {
                (false, _) => "NR",
                (true, true) => "A,V,NMW",
                (true, false) => "A,NV,NMW",
            })
        };
        let mut members: Vec<Member> = node
            .members
            .iter()
            .map(|name| Member {
                host: name.clone(),
                number: self.hosts[name].number,
                votes: self.hosts[name].votes,
                device: device_column(name),
            })
            .collect();
        members.sort_by_key(|member| member.number);

        let mut flags = Vec::new();
        if self.two_node {
            flags.push("2Node");
        }
        if node.quorate {
            flags.push("Quorate");
        }
        if self.wait_for_all {
            flags.push("WaitForAll");
        }
        if self.device.is_some() && node.device_daemon {
            flags.push("Qdevice");
        }

        let highest = node.members.iter().map(|name| self.hosts[name].expected).max();
        Some(CorosyncReport {
            quorate: node.quorate,
            ring: format!("{:x}.{:x}", node.ring.0, node.ring.1),
            expected: node.expected,
            highest: highest.unwrap_or(node.expected),
            total: self.total(host),
            quorum: self.quorum(host),
            flags,
            members,
            device: self.device.as_ref().map(|_| (cast, (cast == 0).then(|| self.device_votes()))),
        })
    }

    fn quorate(&self, host: &HostName) -> bool {
        self.hosts.get(host).is_some_and(|node| node.running && node.quorate)
    }

    fn sees(&self, host: &HostName, other: &HostName) -> bool {
        self.hosts.get(host).is_some_and(|node| node.running && node.members.contains(other))
    }

    fn fork(&self) -> Option<(Box<dyn Hardware>, String)> {
        let mut plain = self.clone();
        // The ring's number only counts up, so it is left out.
        plain.sequence = 0;
        plain.hosts.values_mut().for_each(|node| node.ring.1 = 0);
        Some((Box::new(self.clone()), format!("{plain:?}")))
    }

    fn turn(&mut self, change: &QuorumChange, at: Timestamp) {
        match change {
            QuorumChange::Expect(votes) => {
                for host in self.names(|node| node.running) {
                    // Corosync refuses a value that would cost the members their quorum.
                    if *votes >= self.total(&host) {
                        self.node(&host).expected = *votes;
                    }
                }
            }
            QuorumChange::DeviceServer(alive) => {
                if let Some(device) = &mut self.device {
                    device.server_alive = *alive;
                }
            }
            QuorumChange::DeviceDaemon(host, runs) => self.node(host).device_daemon = *runs,
            QuorumChange::Partition(groups) => {
                let first_unused = groups.len();
                for (index, (name, node)) in self.hosts.iter_mut().enumerate() {
                    let group = groups.iter().position(|group| group.contains(name));
                    node.partition = group.unwrap_or(first_unused + index);
                }
            }
            QuorumChange::Heal => self.hosts.values_mut().for_each(|node| node.partition = 0),
            QuorumChange::RaiseConfig => self.reload_new_file(),
            QuorumChange::AddNode(host, number) => {
                self.hosts.insert(host.clone(), Node::new(*number, 1, self.file_version + 1));
                self.reload_new_file();
            }
            QuorumChange::DeleteNode(host) => {
                self.hosts.remove(host);
                self.reload_new_file();
            }
            QuorumChange::EditVotes(host, votes) => {
                self.node(host).file_votes = *votes;
                self.new_file();
            }
            QuorumChange::CopyConfig(host) => {
                let version = self.file_version;
                self.node(host).file_version = version;
                self.power_on(host, at);
            }
        }

        self.compare_versions(at);
        self.recount();
    }

    fn next_change_at(&self) -> Option<Timestamp> {
        self.hosts.values().flat_map(|node| [node.noticed_at, node.thrown_out_at]).flatten().min()
    }

    fn advance_to(&mut self, at: Timestamp) {
        let due = |instant: Option<Timestamp>| instant.is_some_and(|when| when <= at);
        let noticed = self.names(|node| due(node.noticed_at));
        let thrown_out = self.names(|node| due(node.thrown_out_at));

        for host in &noticed {
            self.node(host).noticed_at = None;
        }
        for host in &thrown_out {
            self.stop(host);
        }

        if !noticed.is_empty() || !thrown_out.is_empty() {
            self.recount();
        }
    }

    fn config_version(&self, host: &HostName) -> u64 {
        self.hosts[host].config_version
    }

    fn file_version(&self, host: &HostName) -> u64 {
        self.hosts[host].file_version
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: Timestamp = Timestamp::UNIX_EPOCH;

    fn names() -> [HostName; 4] {
        ["host1", "host2", "host3", "host4"].map(HostName::from)
    }

    fn hardware(votes: &[u32], device: Option<(bool, Option<u32>)>, wait: bool) -> ComputedQuorum {
        let hosts: Vec<(HostName, u32, u32)> =
            names().into_iter().zip(1..).zip(votes).map(|((n, i), v)| (n, i, *v)).collect();
        let device =
            device.map(|(ffsplit, votes)| QDeviceConfig { ffsplit, votes, server_alive: true });
        ComputedQuorum::new(&hosts, device, wait, 1)
    }

    fn all_on(hardware: &mut ComputedQuorum) {
        for name in hardware.names(|_| true) {
            hardware.power_on(&name, START);
        }
    }

    fn vote_count(hardware: &ComputedQuorum, host: usize) -> (u32, u32, u32, bool) {
        let view = hardware.view(&names()[host]).expect("it runs");
        (view.expected, view.total, view.quorum, view.quorate)
    }

    #[test]
    fn with_votes_three_one_one_only_the_first_host_is_quorate_alone() {
        let [host1, host2, host3, _] = names();
        let mut hardware = hardware(&[3, 1, 1], None, false);

        hardware.power_on(&host1, START);
        assert_eq!(vote_count(&hardware, 0), (5, 3, 3, true));

        all_on(&mut hardware);
        assert_eq!(vote_count(&hardware, 2), (5, 5, 3, true));

        hardware.power_off(&host1, START);
        assert_eq!(vote_count(&hardware, 1), (5, 2, 3, false));

        hardware.power_on(&host1, START);
        hardware.power_off(&host2, START);
        hardware.power_off(&host3, START);
        assert_eq!(vote_count(&hardware, 0), (5, 3, 3, true));
    }

    #[test]
    fn a_vanished_host_counts_until_corosync_notices() {
        let [_, _, three, _] = names();
        let mut hardware = hardware(&[1, 1, 1], None, false);
        all_on(&mut hardware);

        hardware.cut(&three, START);
        assert_eq!(vote_count(&hardware, 0), (3, 3, 2, true));

        let noticed = hardware.next_change_at().expect("the others will notice");
        hardware.advance_to(noticed);
        assert_eq!(vote_count(&hardware, 0), (3, 2, 2, true));
        assert_eq!(hardware.next_change_at(), None);
    }

    #[test]
    fn a_dead_device_counts_against_every_partition() {
        // 1/1/1 lms: E5 Q3. With the server any single host is quorate, without it all three are
        // needed.
        let [_, two, three, _] = names();
        let mut hardware = hardware(&[1, 1, 1], Some((false, Some(2))), false);
        all_on(&mut hardware);
        assert_eq!(vote_count(&hardware, 0), (5, 5, 3, true));

        hardware.power_off(&two, START);
        hardware.power_off(&three, START);
        assert_eq!(vote_count(&hardware, 0), (5, 3, 3, true));

        hardware.turn(&QuorumChange::DeviceServer(false), START);
        assert_eq!(vote_count(&hardware, 0), (5, 1, 3, false));

        hardware.power_on(&two, START);
        assert_eq!(vote_count(&hardware, 0), (5, 2, 3, false));

        hardware.power_on(&three, START);
        assert_eq!(vote_count(&hardware, 0), (5, 3, 3, true));
        assert_eq!(hardware.view(&three).unwrap().device, Some((0, Some(2))));
    }

    #[test]
    fn ffsplit_always_gives_its_vote_to_one_half() {
        let mut four = hardware(&[1, 1, 1, 1], Some((true, Some(1))), false);
        all_on(&mut four);

        let [host1, host2, host3, _] = names();
        four.power_off(&host1, START);
        four.power_off(&host2, START);
        assert_eq!(vote_count(&four, 2), (5, 3, 3, true));

        four.power_off(&host3, START);
        assert_eq!(vote_count(&four, 3), (5, 1, 3, false));

        // Uneven votes: the daemon gives up, but its vote still counts as expected.
        let mut uneven = hardware(&[3, 1, 1], Some((true, Some(1))), false);
        all_on(&mut uneven);
        uneven.power_off(&host2, START);
        uneven.power_off(&host3, START);
        assert_eq!(vote_count(&uneven, 0), (6, 3, 4, false));
    }

    #[test]
    fn wait_for_all_applies_again_after_a_loss_of_quorum() {
        let [host1, host2, host3, _] = names();
        let mut hardware = hardware(&[1, 1, 1], None, true);

        hardware.power_on(&host1, START);
        hardware.power_on(&host2, START);
        assert_eq!(vote_count(&hardware, 0), (3, 2, 2, false));

        hardware.power_on(&host3, START);
        assert_eq!(vote_count(&hardware, 0), (3, 3, 2, true));

        hardware.power_off(&host2, START);
        assert_eq!(vote_count(&hardware, 0), (3, 2, 2, true));

        hardware.power_off(&host3, START);
        hardware.power_on(&host2, START);
        assert_eq!(vote_count(&hardware, 0), (3, 2, 2, false), "all votes are needed again");
    }

    #[test]
    fn a_host_with_an_old_corosync_conf_cannot_join() {
        let [_, _, three, _] = names();
        let mut hardware = hardware(&[3, 1, 1], None, false);
        all_on(&mut hardware);
        hardware.power_off(&three, START);
        hardware.turn(&QuorumChange::RaiseConfig, START);

        hardware.power_on(&three, START);
        assert_eq!(hardware.view(&three).unwrap().members.len(), 3);

        hardware.advance_to(START + THROWN_OUT_AFTER);
        assert!(hardware.view(&three).is_none());
        assert_eq!(vote_count(&hardware, 0), (5, 4, 3, true));

        hardware.turn(&QuorumChange::CopyConfig(three.clone()), START + THROWN_OUT_AFTER);
        assert_eq!(hardware.next_change_at(), None, "it stays");
        assert_eq!(hardware.view(&three).unwrap().members.len(), 3);
    }

    #[test]
    fn edited_votes_apply_after_a_restart_or_reload_of_corosync() {
        let [_, two, three, _] = names();
        let mut hardware = hardware(&[1, 1, 1], None, false);
        all_on(&mut hardware);
        hardware.power_off(&two, START);

        hardware.turn(&QuorumChange::EditVotes(three.clone(), 3), START);
        assert_eq!(vote_count(&hardware, 2), (3, 2, 2, true));
        assert_eq!((hardware.config_version(&three), hardware.file_version(&three)), (1, 2));

        // It was off and has the old file, which is also the version that the running hosts use.
        hardware.power_on(&two, START);
        assert_eq!((hardware.next_change_at(), hardware.file_version(&two)), (None, 2));

        hardware.power_off(&three, START);
        hardware.power_on(&three, START);
        assert_eq!(vote_count(&hardware, 0), (5, 5, 3, true));
        // Only a starting host compares versions: the others stay, each with its own.
        assert_eq!((hardware.next_change_at(), hardware.config_version(&two)), (None, 1));

        hardware.turn(&QuorumChange::EditVotes(three.clone(), 1), START);
        hardware.turn(&QuorumChange::RaiseConfig, START);
        assert_eq!((vote_count(&hardware, 1), hardware.config_version(&two)), ((3, 3, 2, true), 4));
    }

    #[test]
    fn lowered_expected_votes_last_until_a_member_joins() {
        let [_, two, three, _] = names();
        let mut hardware = hardware(&[1, 1, 1], None, false);
        all_on(&mut hardware);
        hardware.power_off(&two, START);
        hardware.power_off(&three, START);

        hardware.turn(&QuorumChange::Expect(1), START);
        assert_eq!(vote_count(&hardware, 0), (1, 1, 1, true));

        hardware.power_on(&two, START);
        assert_eq!(vote_count(&hardware, 0).0, 3);
    }
}
