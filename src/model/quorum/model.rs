//! A model of all corosync instances of a cluster: which hosts communicate, and how a QDevice
//! votes.
//!
//! Hosts boot, stop, crash and are partitioned. The members of each new ring exchange messages in
//! the order in which the token circulates, the QDevice's daemons query their server, and the state
//! settles. The result is what `corosync-quorumtool` shows on each host.
//!
//! Real timing can differ from the model only in the order of the token within one ring, and where
//! that matters, real clusters differ from each other as well. Five such races are known:
//!
//! - which daemon first reaches an lms server that comes back while the network is split;
//! - which ffsplit daemons start before they see a host with other votes;
//! - with wait_for_all beside an lms device, whether a host that rejoins hears itself before the
//!   last quorate member (then it is quorate with them) or after (then it waits for all,
//!   permanently);
//! - whether hosts that boot together meet the others at once, as in this model, or one after the
//!   other. This matters if the others expect more or fewer votes than the newcomers read in their
//!   file: members that are not quorate adopt the value of the first quorate one, and a host that
//!   is quorate by itself never asks;
//! - which host a QDevice makes quorate first when hosts join one that had lost the quorum, for the
//!   same reason. In 7 of 10 cases it is not the lowest one, as in this model.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::conf::{Algorithm, Conf, NodeId};
use super::device::Server;
use super::member::{DaemonState, Member, RingMessage};

/// A QDevice's answers may change the quorum, which triggers a new decision, and each newcomer
/// needs a round of its own. Real clusters settle within three further rounds.
const ROUNDS_AT_MOST: usize = 256;

/// In a new ring the messages start this many places before the lowest ID: 2 1, 1 2 3, 2 3 4 1, 3 4
/// 5 1 2. (Read from the debug logs of some forty new and shrunk rings of two to five members; one
/// differed.)
const FIRST_SENDER_OFFSET: usize = 3;

/// The `corosync-qdevice` of one host.
#[derive(Clone, Copy, Debug, Default)]
struct Daemon {
    running: bool,
    /// ffsplit's daemon exits if the votes do not meet its conditions.
    fit: bool,
    casts: bool,
    /// An lms daemon keeps its vote without a server on hosts with wait_for_all.
    keeps: bool,
    /// Whether it was connected to its server.
    connected: bool,
}

#[derive(Clone, Debug, Default)]
struct Host {
    member: Option<Member>,
    /// The host's part of a partitioned network.
    side: usize,
    daemon: Daemon,
}

/// The result of one round of questions to the QDevice's server.
struct ServerRound {
    /// Whether the server votes for each host that it has decided anew.
    answers: BTreeMap<NodeId, bool>,
    /// No daemon is still waiting to connect. The server accepts one new daemon in each round.
    all_connected: bool,
}

/// The values that one member reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, schemars::JsonSchema)]
pub struct MemberReport {
    pub expected: u32,
    pub total: u32,
    pub quorum: u32,
    pub quorate: bool,
}

/// A cluster whose hosts are all off at first.
#[derive(Clone, Debug)]
pub struct Model {
    conf: Conf,
    hosts: BTreeMap<NodeId, Host>,
    server: Option<Server>,
    now: Duration,
}

impl Model {
    pub fn new(conf: Conf) -> Model {
        let hosts = conf.nodes.keys().map(|id| (*id, Host::default())).collect();
        Model { conf, hosts, server: Some(Server::default()), now: Duration::ZERO }
    }

    pub fn conf(&self) -> &Conf {
        &self.conf
    }

    /// The time that has passed.
    pub fn now(&self) -> Duration {
        self.now
    }

    pub fn up(&self) -> BTreeSet<NodeId> {
        self.members().map(|(id, _)| id).collect()
    }

    pub fn views(&self) -> BTreeMap<NodeId, MemberReport> {
        self.members().map(|(id, member)| (id, view(member))).collect()
    }

    pub fn members(&self) -> impl Iterator<Item = (NodeId, &Member)> {
        self.hosts.iter().filter_map(|(id, host)| Some((*id, host.member.as_ref()?)))
    }

    fn member_mut(&mut self, id: NodeId) -> Option<&mut Member> {
        self.hosts.get_mut(&id)?.member.as_mut()
    }

    /// Advances the time and fires timers that expire before `then`.
    pub fn pass_until(&mut self, then: Duration) {
        loop {
            let next = self.members().filter_map(|(id, m)| Some((m.due?, id))).min();
            match next {
                Some((due, id)) if due < then => {
                    self.now = self.now.max(due);
                    self.member_mut(id).expect("its timer runs").expire_window();
                    self.query_server();
                }
                Some(_) | None => break,
            }
        }
        self.now = self.now.max(then);
    }

    /// Brings exactly these hosts up: the others stop cleanly, newcomers boot. Returns why a
    /// newcomer's corosync would not start.
    pub fn set_up(&mut self, wanted: &BTreeSet<NodeId>) -> BTreeMap<NodeId, String> {
        let up = self.up();
        self.stop(&up.difference(wanted).copied().collect());
        self.boot(&wanted.difference(&up).copied().collect())
    }

    fn stop(&mut self, leaving: &BTreeSet<NodeId>) {
        if leaving.is_empty() {
            return;
        }

        for id in leaving {
            self.end_daemon(*id);
        }
        self.query_server();

        for id in leaving {
            if let Some(message) = self.member_mut(*id).and_then(Member::leave_message) {
                self.broadcast(*id, &[message]);
            }
        }
        self.crash(leaving);
    }

    /// Hosts go off without leaving the cluster cleanly.
    pub fn crash(&mut self, gone: &BTreeSet<NodeId>) {
        for id in gone {
            if let Some(host) = self.hosts.get_mut(id) {
                host.member = None;
                host.daemon = Daemon::default();
            }
        }
        self.regroup();
    }

    fn boot(&mut self, newcomers: &BTreeSet<NodeId>) -> BTreeMap<NodeId, String> {
        let mut refused = BTreeMap::new();
        let mut booted = Vec::new();
        for id in newcomers {
            match Member::start(*id, &self.conf) {
                Ok(mut member) => {
                    // Every corosync starts alone.
                    let first = member.state_message();
                    member.receive(*id, &first);
                    member.form_ring(&BTreeSet::from([*id]), self.now);
                    for message in member.ring_messages() {
                        member.receive(*id, &message);
                    }
                    member.settle();

                    let host = self.hosts.entry(*id).or_default();
                    host.member = Some(member);
                    host.side = 0;
                    booted.push(*id);
                }
                Err(why) => {
                    refused.insert(*id, why);
                }
            }
        }

        // systemd starts the QDevice's daemon right after corosync, seconds before the host meets
        // others.
        for id in &booted {
            self.start_daemon(*id);
        }
        self.query_server();
        self.regroup();
        refused
    }

    /// Partitions the network; hosts in none of the parts belong to the first.
    pub fn partition(&mut self, parts: &[BTreeSet<NodeId>]) {
        for (id, host) in &mut self.hosts {
            host.side = parts.iter().position(|part| part.contains(id)).unwrap_or(0);
        }
        self.regroup();
    }

    pub fn heal(&mut self) {
        self.partition(&[]);
    }

    /// Starts or stops the QDevice's server.
    pub fn set_server(&mut self, alive: bool) {
        match (&self.server, alive) {
            (None, true) => self.server = Some(Server::default()),
            (Some(_), false) => self.server = None,
            (None, false) | (Some(_), true) => {}
        }
        self.query_server();
    }

    /// Starts or stops `corosync-qdevice` on one host.
    pub fn set_daemon(&mut self, id: NodeId, on: bool) {
        let Some(running) = self
            .hosts
            .get(&id)
            .filter(|host| host.member.is_some())
            .map(|host| host.daemon.running)
        else {
            return;
        };

        match (running, on) {
            (false, true) => self.start_daemon(id),
            (true, false) => self.end_daemon(id),
            (true, true) | (false, false) => {}
        }
        self.query_server();
    }

    /// `pvecm expected`; returns false if corosync refuses it.
    pub fn set_expected(&mut self, id: NodeId, votes: u32) -> bool {
        let Some(message) = self.member_mut(id).and_then(|member| member.set_expected(votes))
        else {
            return false;
        };
        self.broadcast(id, &[message]);
        self.query_server();
        true
    }

    /// Every running host reloads the new file; the others read it when they boot.
    ///
    /// One member notifies its ring and speaks last itself, because the token has moved on by then.
    /// A host that is no longer listed is cut off at once, and the token is lost on its way there.
    /// Members whose turn would have come later speak in the next ring instead. (Observed in all of
    /// thirty rings.)
    pub fn reload(&mut self, conf: Conf) {
        self.conf = conf;
        if let Some(server) = &mut self.server {
            server.reloaded();
        }
        for id in self.conf.nodes.keys() {
            self.hosts.entry(*id).or_default();
        }

        let rings: BTreeSet<_> = self.members().map(|(_, member)| member.ring().clone()).collect();
        let mut late = Vec::new();
        for ring in rings {
            let mut outgoing = Vec::new();
            for id in &ring {
                let member = self.hosts.get_mut(id).and_then(|host| host.member.as_mut());
                outgoing.push((*id, member.expect("it is in a ring").reload(&self.conf)));
            }

            outgoing.rotate_left(1);
            let lost = outgoing.iter().position(|(id, _)| !self.listed(*id));
            late.append(&mut outgoing.split_off(lost.unwrap_or(outgoing.len())));
            for (id, messages) in outgoing {
                self.broadcast(id, &messages);
            }
        }

        self.regroup();
        for (id, messages) in late {
            self.broadcast(id, &messages);
        }
        self.query_server();
    }

    fn listed(&self, id: NodeId) -> bool {
        self.conf.nodes.contains_key(&id)
    }

    /// Sends messages to every member in the ring of `from`, including itself, except hosts that
    /// are no longer listed.
    fn broadcast(&mut self, from: NodeId, messages: &[RingMessage]) {
        let Some(ring) = self.hosts[&from].member.as_ref().map(|member| member.ring().clone())
        else {
            return;
        };

        let reached: Vec<NodeId> =
            ring.into_iter().filter(|id| *id == from || self.listed(*id)).collect();
        for message in messages {
            for id in &reached {
                if let Some(member) = self.member_mut(*id) {
                    member.receive(from, message);
                }
            }
        }
    }

    /// Forms new rings according to the network and the running hosts.
    fn regroup(&mut self) {
        let mut sides: BTreeMap<(usize, Option<NodeId>), BTreeSet<NodeId>> = BTreeMap::new();
        for (id, host) in self.hosts.iter().filter(|(_, host)| host.member.is_some()) {
            // A host that is no longer listed is excluded from communication.
            let alone = (!self.listed(*id)).then_some(*id);
            sides.entry((host.side, alone)).or_default().insert(*id);
        }
        let changed: Vec<BTreeSet<NodeId>> = sides
            .into_values()
            .filter(|ring| self.members().any(|(id, m)| ring.contains(&id) && m.ring() != ring))
            .collect();

        for ring in &changed {
            let now = self.now;
            for id in ring {
                self.member_mut(*id).expect("it lives").form_ring(ring, now);
            }

            // Every member composes its messages before it receives the first.
            let mut outgoing: Vec<(NodeId, Vec<RingMessage>)> = self
                .members()
                .filter(|(id, _)| ring.contains(id))
                .map(|(id, member)| (id, member.ring_messages()))
                .collect();
            let members = outgoing.len();
            outgoing.rotate_right(FIRST_SENDER_OFFSET % members);
            for (id, messages) in outgoing {
                self.broadcast(id, &messages);
            }
        }

        // A ring settles only after the QDevice has voted. Settling notifies the daemons, so they
        // query the server once more.
        self.query_server();
        for id in changed.iter().flatten() {
            self.member_mut(*id).expect("it lives").settle();
        }
        self.query_server();
    }

    fn start_daemon(&mut self, id: NodeId) {
        let Some(device) = self.conf.device else { return };
        let Some(member) = self.member_mut(id) else { return };
        if !member.device_can_operate {
            return;
        }

        let fit = match device.algorithm {
            Algorithm::Ffsplit => device.votes == Some(1) && member.all_have_one_vote(),
            Algorithm::Lms => true,
        };
        member.poll(DaemonState { registered: true, alive: false, cast: false });
        let messages: Vec<RingMessage> = member.ring_messages().into_iter().rev().collect();

        let keeps = self.conf.quorum.wait_for_all.is_some_and(|on| on > 0)
            && device.algorithm == Algorithm::Lms;
        let daemon = Daemon { running: true, fit, keeps, ..Daemon::default() };
        self.hosts.get_mut(&id).expect("it lives").daemon = daemon;
        self.broadcast(id, &messages);
    }

    fn end_daemon(&mut self, id: NodeId) {
        let Some(host) = self.hosts.get_mut(&id) else { return };
        host.daemon = Daemon::default();
        let Some(member) = &mut host.member else { return };
        if member.registered() {
            member.poll(DaemonState::default());
            let message = member.state_message();
            self.broadcast(id, &[message]);
        }
    }

    /// The daemons query their server and update their members until nothing changes.
    fn query_server(&mut self) {
        let Some(device) = self.conf.device else { return };
        for _ in 0..ROUNDS_AT_MOST {
            let asking = self.collect_notifications(device.algorithm);
            let ServerRound { answers, all_connected } = self.ask_server(device.algorithm, asking);
            if !self.update_members(&answers) && all_connected {
                break;
            }
        }
    }

    /// The hosts whose daemons were notified of a quorum change. When the expected votes change,
    /// the ffsplit daemon checks the votes again.
    fn collect_notifications(&mut self, algorithm: Algorithm) -> BTreeSet<NodeId> {
        let mut asking = BTreeSet::new();
        for (id, host) in &mut self.hosts {
            let Some(member) = &mut host.member else { continue };
            let expected = std::mem::take(&mut member.expected_notified);
            match algorithm {
                Algorithm::Ffsplit if expected && !member.all_have_one_vote() => {
                    host.daemon.fit = false;
                }
                Algorithm::Ffsplit | Algorithm::Lms => {}
            }

            if std::mem::take(&mut member.quorum_notified) {
                asking.insert(*id);
                if !host.daemon.connected {
                    host.daemon.casts = false;
                }
            }
        }
        asking
    }

    /// Connects the daemons that can reach the server, and gets its answers for those in `asking`.
    fn ask_server(&mut self, algorithm: Algorithm, mut asking: BTreeSet<NodeId>) -> ServerRound {
        let alive = self.server.is_some();
        let mut rings = BTreeMap::new();
        for (id, host) in &mut self.hosts {
            let Some(member) = &host.member else { continue };
            let connected = host.daemon.running && host.daemon.fit && alive;
            if host.daemon.connected && !connected {
                host.daemon.casts &= host.daemon.running && host.daemon.keeps && member.quorate();
            }
            host.daemon.connected = connected;
            if connected {
                rings.insert(*id, member.ring().clone());
            }
        }

        let Some(server) = &mut self.server else {
            return ServerRound { answers: BTreeMap::new(), all_connected: true };
        };
        asking.append(&mut server.connected(&rings));
        let answers = server.answer(algorithm, &self.conf.nodes.keys().copied().collect(), &asking);
        ServerRound { answers, all_connected: server.len() == rings.len() }
    }

    /// Updates the members; returns whether anything changed.
    fn update_members(&mut self, answers: &BTreeMap<NodeId, bool>) -> bool {
        let mut news = Vec::new();
        for (id, host) in &mut self.hosts {
            if !host.daemon.running {
                continue;
            }
            let Some(member) = &mut host.member else { continue };
            if let Some(vote) = answers.get(id) {
                host.daemon.casts = *vote;
            }

            let alive = host.daemon.fit && member.device_can_operate;
            let cast = alive && host.daemon.casts;
            if member.poll(DaemonState { registered: true, alive, cast }) {
                news.push((*id, member.state_message()));
            }
        }

        // In an idle ring the lowest member holds the token. It passes the token on first, and so
        // speaks last.
        news.sort_by_key(|(id, _)| {
            let ring = self.hosts[id].member.as_ref().map(Member::ring);
            ring.and_then(BTreeSet::first) == Some(id)
        });
        for (id, message) in &news {
            self.broadcast(*id, &[*message]);
        }

        !news.is_empty() || self.members().any(|(_, m)| m.quorum_notified || m.expected_notified)
    }
}

fn view(member: &Member) -> MemberReport {
    MemberReport {
        expected: member.expected(),
        total: member.total(),
        quorum: member.quorum(),
        quorate: member.quorate(),
    }
}
