//! The votes as one running corosync knows them, and how each message it receives changes them.
//!
//! Votequorum is not a formula over the hosts that are up. Every member keeps its own table, learns
//! the highest expected votes it has seen, and forgets them only on certain events, so two members
//! of one partition may disagree. Hence there is one [`Member`] per instance, updated by the
//! messages that members exchange when a ring forms. Based on `votequorum(5)` and measurements of
//! corosync 3.1.7; PVE 8 and 9 have the same rules.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::conf::{ActiveOptions, Conf, NodeId, TieBreaker};

/// The default of `last_man_standing_window`.
const LAST_MAN_STANDING_WINDOW: Duration = Duration::from_secs(10);

/// The flags that a member sends along with its votes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Flags {
    pub quorate: bool,
    pub leaving: bool,
    /// The member waits for all hosts before its first quorum.
    pub waiting: bool,
    /// The member has not met another member yet.
    pub first: bool,
    pub registered: bool,
    pub alive: bool,
    /// The QDevice votes for the member.
    pub cast: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PeerState {
    Member,
    Dead,
    Leaving,
}

#[derive(Clone, Copy, Debug)]
struct Peer {
    state: PeerState,
    votes: u32,
    expected: u32,
    flags: Flags,
}

/// Messages between the members of one ring; all receive them in the same order.
#[derive(Clone, Copy, Debug)]
pub enum RingMessage {
    Node { of: NodeId, votes: u32, expected: u32, flags: Flags },
    Device { votes: u32 },
    Expect { votes: u32 },
    Votes { of: NodeId, votes: u32 },
}

/// What the local QDevice daemon reports to its corosync; see [`Flags`].
#[derive(Clone, Copy, Debug, Default)]
pub struct DaemonState {
    pub registered: bool,
    pub alive: bool,
    pub cast: bool,
}

/// When corosync reads its file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Load {
    /// A contradiction in the file is fatal.
    AtStart,
    /// A contradiction in the file disables the QDevice.
    AtReload,
}

/// What a recount of the votes may lower.
#[derive(Clone, Copy, PartialEq, Eq)]
enum MayLower {
    Nothing,
    Quorum,
    /// The expected votes become the number of members, and the quorum follows them.
    ExpectedAndQuorum,
}

/// One corosync instance, from its start to its end.
#[derive(Clone, Debug)]
pub struct Member {
    id: NodeId,
    peers: BTreeMap<NodeId, Peer>,
    device_votes: u32,
    /// Corosync stores it in eight bits.
    quorum: u8,
    quorate: bool,
    two_node: bool,
    wait_for_all: bool,
    /// wait_for_all is not set in the file, so it follows `two_node`.
    wait_for_all_follows: bool,
    waiting: bool,
    last_man_standing: bool,
    window: Duration,
    /// As read at the start; an odd number of votes may disable it temporarily.
    tie_breaker_read: Option<TieBreaker>,
    tie_breaker: Option<TieBreaker>,
    allow_downscale: bool,
    /// With allow_downscale, a leaving host cannot lower the expected votes below this.
    barrier: u32,
    /// With allow_downscale: the highest expected votes so far.
    highest_tracked: u32,
    lowest_id: Option<NodeId>,
    highest_id: Option<NodeId>,
    ring: BTreeSet<NodeId>,
    ring_before: BTreeSet<NodeId>,
    /// A new ring has formed, and has not settled yet.
    syncing: bool,
    /// When the last_man_standing window expires.
    pub due: Option<Duration>,
    /// Whether a QDevice may register; a reload can forbid it.
    pub device_can_operate: bool,
    /// Whether its listener (the QDevice daemon) was notified since it last checked.
    pub quorum_notified: bool,
    pub expected_notified: bool,
}

impl Member {
    /// Starts a corosync with this file, alone, or returns why it exits with status 20.
    pub fn start(id: NodeId, conf: &Conf) -> Result<Member, String> {
        if conf.votes_of(id).is_none() {
            return Err("its corosync.conf does not name it among the nodes".into());
        }

        let quorum = &conf.quorum;
        let us = Peer {
            state: PeerState::Member,
            votes: 1,
            expected: 0,
            flags: Flags { first: true, ..Flags::default() },
        };
        let tie_breaker = quorum.tie_breaker();
        let mut member = Member {
            id,
            peers: BTreeMap::from([(id, us)]),
            device_votes: 0,
            quorum: 0,
            quorate: false,
            two_node: quorum.two_node(),
            wait_for_all: quorum.wait_for_all.is_some_and(|on| on > 0),
            wait_for_all_follows: quorum.wait_for_all.is_none(),
            waiting: false,
            last_man_standing: quorum.last_man_standing(),
            window: quorum
                .last_man_standing_window
                .map_or(LAST_MAN_STANDING_WINDOW, |ms| Duration::from_millis(ms.into())),
            tie_breaker_read: tie_breaker.clone(),
            tie_breaker,
            allow_downscale: quorum.allow_downscale(),
            barrier: 0,
            highest_tracked: 0,
            lowest_id: None,
            highest_id: None,
            ring: BTreeSet::new(),
            ring_before: BTreeSet::new(),
            syncing: false,
            due: None,
            device_can_operate: true,
            quorum_notified: false,
            expected_notified: false,
        };

        member.load_conf(conf, Load::AtStart)?;
        member.recount(MayLower::Nothing);
        Ok(member)
    }

    fn load_conf(&mut self, conf: &Conf, load: Load) -> Result<(), String> {
        let starting = load == Load::AtStart;
        let own_votes = conf.votes_of(self.id);
        // A running host that was removed from the list ignores the rest of the file as well.
        let sum = if own_votes.is_some() { conf.votes_sum() } else { 0 };
        let expected = conf.quorum.expected_votes.unwrap_or(0);

        if !starting {
            self.two_node = conf.quorum.two_node();
            self.tie_breaker = self.tie_breaker_read.clone();
        }
        if conf.device.is_some() {
            self.device_can_operate = true;
        }
        if own_votes.is_none() && expected == 0 {
            // Without any information about votes it keeps the current values.
            return Ok(());
        }

        self.reconcile_two_node(conf, starting)?;
        if self.tie_breaker.is_some() && sum % 2 == 1 && !self.wait_for_all {
            if self.last_man_standing {
                if starting {
                    return Err(
                        "auto_tie_breaker with last_man_standing needs wait_for_all where \
                                the votes are odd"
                            .into(),
                    );
                }
                return Ok(());
            }
            self.tie_breaker = None;
        }

        let in_force = ActiveOptions {
            last_man_standing: self.last_man_standing,
            tie_breaker: self.tie_breaker.is_some(),
            allow_downscale: self.allow_downscale,
        };
        if let Some(why) = conf.device_conflict(&in_force) {
            if starting {
                return Err(why);
            }
            self.device_can_operate = false;
        }

        self.load_votes(conf, own_votes, sum);
        self.barrier = self.us().expected;

        if self.wait_for_all {
            if starting {
                self.wait(true);
            }
        } else if self.wait_for_all_follows && self.waiting {
            self.wait(false);
        }

        Ok(())
    }

    /// Settles the conflicts of `two_node` with a QDevice and with a tie breaker.
    fn reconcile_two_node(&mut self, conf: &Conf, starting: bool) -> Result<(), String> {
        if self.two_node && conf.device.is_some() {
            if starting {
                return Err("two_node and a quorum device cannot both be configured".into());
            }
            if self.us().flags.registered {
                self.two_node = false;
            } else {
                self.device_can_operate = false;
            }
        }

        if self.wait_for_all_follows {
            self.wait_for_all = self.two_node;
        }
        if self.two_node && self.tie_breaker.is_some() {
            self.two_node = false;
        }
        Ok(())
    }

    /// Takes over this host's votes, the expected votes and those of the QDevice. `sum` is the
    /// total of all hosts' votes.
    fn load_votes(&mut self, conf: &Conf, own_votes: Option<u32>, sum: u32) {
        let mut expected = conf.quorum.expected_votes.unwrap_or(0);
        let mut nodes_expected = sum;
        let mut device_votes = conf.device.as_ref().map(|device| device.votes);
        if device_votes == Some(None) && expected == 0 && conf.one_each_on_average() {
            device_votes = Some(Some(sum.saturating_sub(1)));
            nodes_expected += sum.saturating_sub(1);
        }
        if self.allow_downscale {
            expected = self.highest_tracked;
        }

        self.us_mut().votes = own_votes.unwrap_or(1);
        if own_votes.is_some() {
            self.us_mut().expected = nodes_expected;
        }
        if expected > 0 {
            self.us_mut().expected = expected;
        }

        match device_votes {
            None => self.device_votes = 0,
            Some(Some(votes)) => self.device_votes = votes,
            Some(None) => {}
        }
    }

    /// Reloads the file; returns its messages to the others.
    pub fn reload(&mut self, conf: &Conf) -> Vec<RingMessage> {
        let votes = self.us().votes;
        let expected = self.us().expected;
        self.load_conf(conf, Load::AtReload)
            .expect("nothing in the file ends a corosync that runs");

        let mut messages = self.ring_messages();
        if self.us().votes != votes {
            messages.push(RingMessage::Votes { of: self.id, votes: self.us().votes });
        }
        if self.us().expected != expected {
            messages.push(RingMessage::Expect { votes: self.us().expected });
        }
        messages
    }

    fn us(&self) -> &Peer {
        &self.peers[&self.id]
    }

    fn us_mut(&mut self) -> &mut Peer {
        self.peers.get_mut(&self.id).expect("it knows itself from its start")
    }

    fn wait(&mut self, waiting: bool) {
        self.waiting = waiting;
        self.us_mut().flags.waiting = waiting;
    }

    /// The message with its own state.
    pub fn state_message(&self) -> RingMessage {
        let Peer { votes, expected, flags, .. } = *self.us();
        RingMessage::Node { of: self.id, votes, expected, flags }
    }

    /// Its messages when a ring forms.
    pub fn ring_messages(&self) -> Vec<RingMessage> {
        vec![self.state_message(), RingMessage::Device { votes: self.device_votes }]
    }

    /// Announces that it leaves, if the file lets a leaving host lower the expected votes.
    pub fn leave_message(&mut self) -> Option<RingMessage> {
        self.allow_downscale.then(|| {
            self.us_mut().flags.leaving = true;
            self.state_message()
        })
    }

    /// A ring of these members has formed.
    pub fn form_ring(&mut self, ring: &BTreeSet<NodeId>, now: Duration) {
        self.syncing = true;
        if ring.len() > 1 {
            self.us_mut().flags.first = false;
        }

        let left: Vec<NodeId> = self.ring.difference(ring).copied().collect();
        for id in &left {
            if let Some(peer) = self.peers.get_mut(id) {
                peer.state = PeerState::Dead;
            }
        }

        if self.last_man_standing {
            let quorum = usize::from(self.quorum);
            let fewer = ring.len() >= quorum && !left.is_empty();
            let tied = ring.len() <= quorum
                && self.tie_breaker.is_some()
                && self.lowest_id.is_some_and(|id| self.sees(id));
            if fewer || tied {
                self.due = Some(now + self.window);
            }
        }

        self.ring_before = std::mem::replace(&mut self.ring, ring.clone());
    }

    fn sees(&self, id: NodeId) -> bool {
        self.peers.get(&id).is_some_and(|peer| peer.state == PeerState::Member)
    }

    /// The ring has exchanged its messages.
    pub fn settle(&mut self) {
        self.recount(MayLower::Nothing);
        self.quorum_notified = true;
        self.syncing = false;
    }

    /// The last_man_standing window has expired.
    pub fn expire_window(&mut self) {
        self.due = None;
        if self.quorate {
            self.recount(MayLower::ExpectedAndQuorum);
        }
    }

    pub fn receive(&mut self, from: NodeId, message: &RingMessage) {
        match *message {
            RingMessage::Node { of, votes, expected, flags } => {
                self.receive_node(of, votes, expected, flags)
            }
            RingMessage::Device { votes } => {
                let sender_quorate = self.peers.get(&from).is_some_and(|peer| peer.flags.quorate);
                let before = self.device_votes;
                self.device_votes =
                    if !self.quorate && sender_quorate { votes } else { before.max(votes) };
                if self.device_votes != before {
                    self.recount(MayLower::Nothing);
                }
            }
            RingMessage::Expect { votes } => {
                self.expect(votes);
                self.expected_notified = true;
                self.barrier = votes;
                if self.allow_downscale {
                    let tracked = self.highest_tracked;
                    self.us_mut().expected = self.us().expected.max(tracked);
                }
                self.recount(MayLower::Quorum);
            }
            RingMessage::Votes { of, votes } => {
                if let Some(peer) = self.peers.get_mut(&of) {
                    peer.votes = votes;
                    self.recount(MayLower::Quorum);
                }
            }
        }
    }

    fn receive_node(&mut self, of: NodeId, votes: u32, expected: u32, flags: Flags) {
        let before = self.peers.get(&of).copied();
        let unknown = Peer { state: PeerState::Dead, votes: 0, expected: 0, flags };
        let peer = self.peers.entry(of).or_insert(unknown);
        peer.flags = flags;
        peer.votes = votes;
        peer.state = if flags.leaving { PeerState::Leaving } else { PeerState::Member };

        // A member without quorum adopts the expected votes of one that has it.
        let adopts_expected = !self.quorate && flags.quorate;
        if adopts_expected {
            self.us_mut().expected = expected;
        }
        let ours = self.us().expected;
        let believed = if flags.quorate || self.allow_downscale { expected } else { ours };
        self.peers.get_mut(&of).expect("put there above").expected = believed;

        if self.last_man_standing && votes > 1 {
            // last_man_standing works only with one vote per host.
            self.last_man_standing = false;
            self.due = None;
        }

        let now = self.peers[&of];
        let changed = before.is_none_or(|before| {
            before.votes != now.votes
                || before.expected != now.expected
                || before.flags != now.flags
                || before.state != now.state
        });
        if changed || of == self.id || flags.first {
            let may_lower = if flags.leaving {
                MayLower::ExpectedAndQuorum
            } else if adopts_expected {
                MayLower::Quorum
            } else {
                MayLower::Nothing
            };
            self.recount(may_lower);
        }

        // Read again, because its own message may have changed its flags meanwhile.
        let flags = self.peers[&of].flags;
        if self.wait_for_all && !flags.waiting && flags.quorate {
            self.wait(false);
        }
    }

    /// Sets the expected votes of every member it sees.
    fn expect(&mut self, votes: u32) {
        if votes > 0 {
            for peer in self.peers.values_mut() {
                if peer.state == PeerState::Member {
                    peer.expected = votes;
                }
            }
        }
    }

    fn members(&self) -> impl Iterator<Item = (&NodeId, &Peer)> {
        self.peers.iter().filter(|(_, peer)| peer.state == PeerState::Member)
    }

    /// The votes present, as it reports them; the QDevice's count only if cast for this host.
    pub fn total(&self) -> u32 {
        let device = if self.us().flags.cast { self.device_votes } else { 0 };
        self.members().fold(device, |sum, (_, peer)| sum.saturating_add(peer.votes))
    }

    /// Calculates the quorum anew, and whether this member has it.
    fn recount(&mut self, may_lower: MayLower) {
        let by_members = may_lower == MayLower::ExpectedAndQuorum;
        let nodes = self.members().count();
        let most =
            self.members().fold(self.device_votes, |sum, (_, p)| sum.saturating_add(p.votes));
        let present = u32::try_from(nodes).unwrap_or(u32::MAX) + u32::from(self.device_votes > 0);
        let expect = if by_members { present } else { 0 };

        if most > self.us().expected {
            self.us_mut().expected = most;
            self.expected_notified = true;
        }
        if self.allow_downscale {
            self.highest_tracked = self.highest_tracked.max(self.us().expected);
        }

        let asked =
            if expect > 0 && self.allow_downscale { expect.max(self.barrier) } else { expect };
        // Corosync stores it in eight bits.
        #[expect(clippy::cast_possible_truncation, reason = "as corosync itself wraps it")]
        let kept = self.majority(may_lower, asked) as u8;
        self.quorum = kept;

        self.expect(expect);
        self.update_quorate();
    }

    /// The quorum for `asked` expected votes (0: the highest value that any member expects).
    fn majority(&self, may_lower: MayLower, asked: u32) -> u32 {
        let total = self.total();
        let highest = match asked {
            0 => self.members().map(|(_, peer)| peer.expected).max().unwrap_or(0),
            asked => asked,
        };

        let half = |votes: u32| u32::try_from((u64::from(votes) + 2) / 2).unwrap_or(u32::MAX);
        let mut quorum = half(highest).max(half(total));
        if may_lower == MayLower::Nothing {
            quorum = quorum.max(self.quorum.into());
        }

        let voters = self.members().count() + usize::from(self.us().flags.cast);
        if self.two_node && voters <= 2 { 1 } else { quorum }
    }

    fn update_quorate(&mut self) {
        let total = self.total();
        let expected = self.us().expected;
        if self.wait_for_all && self.waiting {
            if total != expected {
                return;
            }
            self.wait(false);
        }

        let mut quorate = u32::from(self.quorum) <= total;
        if quorate {
            // Includes itself, even after it has announced that it leaves.
            let ids: Vec<NodeId> = self.members().map(|(id, _)| *id).chain([self.id]).collect();
            self.lowest_id = ids.iter().min().copied();
            self.highest_id = ids.iter().max().copied();
        }

        let split_off = i64::try_from(self.ring_before.len()).unwrap_or(i64::MAX)
            - i64::try_from(self.ring.len()).unwrap_or(0);
        if total == expected / 2 && split_off < i64::from(self.quorum) && self.wins_tie() {
            quorate = true;
        }

        let changed = self.quorate != quorate;
        self.quorate = quorate;
        self.us_mut().flags.quorate = quorate;
        if self.wait_for_all {
            self.wait(!quorate);
        }
        if changed && !self.syncing {
            self.quorum_notified = true;
        }
    }

    fn wins_tie(&self) -> bool {
        match &self.tie_breaker {
            None => false,
            Some(TieBreaker::Lowest) => self.lowest_id.is_some_and(|id| self.sees(id)),
            Some(TieBreaker::Highest) => self.highest_id.is_some_and(|id| self.sees(id)),
            Some(TieBreaker::Listed(ids)) => {
                let here = ids.iter().position(|id| self.ring.contains(id));
                here.is_some_and(|at| !ids[..at].iter().any(|id| self.ring_before.contains(id)))
            }
        }
    }

    /// `corosync-quorumtool -e`: returns the message to all, or nothing if it is refused.
    pub fn set_expected(&mut self, votes: u32) -> Option<RingMessage> {
        let total = self.total();
        let quorum = self.majority(MayLower::Quorum, votes);
        if votes < total || (self.quorate && quorum > total) {
            return None;
        }
        self.expect(votes);
        Some(RingMessage::Expect { votes })
    }

    /// Records the state reported by the local QDevice daemon; returns whether anything changed.
    pub fn poll(&mut self, daemon: DaemonState) -> bool {
        let DaemonState { registered, alive, cast } = daemon;
        let before = self.us().flags;
        self.us_mut().flags = Flags { registered, alive, cast, ..before };
        self.us().flags != before
    }

    pub fn registered(&self) -> bool {
        self.us().flags.registered
    }

    /// Whether every member ever seen, and the QDevice, has one vote; the ffsplit daemon checks
    /// this.
    pub fn all_have_one_vote(&self) -> bool {
        self.device_votes == 1 && self.peers.values().all(|peer| peer.votes == 1)
    }

    /// The membership table: votes and flags of every member it sees.
    pub fn table(&self) -> impl Iterator<Item = (NodeId, u32, Flags)> {
        self.members().map(|(id, peer)| (*id, peer.votes, peer.flags))
    }

    /// The flags by the names of `corosync-quorumtool`, without the QDevice's.
    pub fn shown_flags(&self) -> BTreeSet<String> {
        let flags = [
            (self.quorate, "Quorate"),
            (self.two_node, "2Node"),
            (self.wait_for_all, "WaitForAll"),
            (self.last_man_standing, "LastManStanding"),
            (self.tie_breaker.is_some(), "AutoTieBreaker"),
            (self.allow_downscale, "AllowDownscale"),
        ];
        flags.iter().filter(|(on, _)| *on).map(|(_, name)| (*name).to_owned()).collect()
    }

    pub fn ring(&self) -> &BTreeSet<NodeId> {
        &self.ring
    }

    pub fn expected(&self) -> u32 {
        self.us().expected
    }

    pub fn quorum(&self) -> u32 {
        self.quorum.into()
    }

    pub fn quorate(&self) -> bool {
        self.quorate
    }
}
