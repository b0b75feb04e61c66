//! A QDevice: the hosts that its server votes for.
//!
//! The server knows the cluster only through the connected daemons, each of which reports its
//! host's ring. `ffsplit` decides anew for all hosts whenever anything changes; a daemon that
//! disconnects is still counted in the decision about its own departure. `lms` decides for one host
//! at a time, when that host's ring or quorum changes, and remembers its last answer. Based on
//! `corosync-qnetd(8)`, `corosync-qdevice(8)` and measurements.

use std::collections::{BTreeMap, BTreeSet};

use super::conf::{Algorithm, NodeId};

/// A daemon connected to the server.
#[derive(Clone, Debug)]
struct Client {
    ring: BTreeSet<NodeId>,
    /// lms: the last answer; `None` for a new connection.
    last: Option<bool>,
}

/// The server while it is running.
#[derive(Clone, Debug, Default)]
pub(super) struct Server {
    clients: BTreeMap<NodeId, Client>,
    /// ffsplit: the hosts it votes for, until anything changes.
    chosen: Option<BTreeSet<NodeId>>,
    /// ffsplit: whether anything has changed since.
    stale: bool,
    /// The last daemon that disconnected, until anything else changes.
    gone: Option<NodeId>,
}

impl Server {
    /// Sets the connected daemons with their rings; returns those affected by the change. New
    /// daemons connect one after the other, the lowest first. In reality this is a race, and under
    /// lms the first one to connect during a network split gets the vote.
    pub fn connected(&mut self, rings: &BTreeMap<NodeId, BTreeSet<NodeId>>) -> BTreeSet<NodeId> {
        let gone = self.clients.keys().rfind(|id| !rings.contains_key(id)).copied();
        self.clients.retain(|id, _| rings.contains_key(id));

        let mut changed = BTreeSet::new();
        for (id, client) in &mut self.clients {
            if client.ring != rings[id] {
                client.ring.clone_from(&rings[id]);
                changed.insert(*id);
            }
        }
        if let Some((id, ring)) = rings.iter().find(|(id, _)| !self.clients.contains_key(id)) {
            self.clients.insert(*id, Client { ring: ring.clone(), last: None });
            changed.insert(*id);
        }

        if gone.is_some() || !changed.is_empty() {
            self.stale = true;
            self.gone = if changed.is_empty() { gone } else { None };
        }
        changed
    }

    /// The file has changed, and every daemon reports it.
    pub fn reloaded(&mut self) {
        self.stale = true;
        self.gone = None;
    }

    /// The number of connected daemons.
    pub fn len(&self) -> usize {
        self.clients.len()
    }

    /// The answers for the hosts that are decided anew. `asking` contains those whose ring or
    /// quorum changed.
    pub fn answer(
        &mut self,
        algorithm: Algorithm,
        nodes: &BTreeSet<NodeId>,
        asking: &BTreeSet<NodeId>,
    ) -> BTreeMap<NodeId, bool> {
        match algorithm {
            Algorithm::Ffsplit => {
                if std::mem::take(&mut self.stale) {
                    self.chosen = self.ffsplit_winner(nodes);
                }
                let chosen = self.chosen.as_ref();
                self.clients
                    .keys()
                    .map(|id| (*id, chosen.is_some_and(|ring| ring.contains(id))))
                    .collect()
            }
            Algorithm::Lms => {
                let mut answers = BTreeMap::new();
                for id in asking {
                    if let Some(vote) = self.lms_vote(*id) {
                        answers.insert(*id, vote);
                    }
                }
                answers
            }
        }
    }

    /// ffsplit: a part with more than half of the configured hosts. Between two halves, the one
    /// with more connected daemons wins, then the one with the lowest configured ID.
    fn ffsplit_winner(&self, nodes: &BTreeSet<NodeId>) -> Option<BTreeSet<NodeId>> {
        let counts = |id: &&NodeId| self.clients.contains_key(id) || self.gone == Some(**id);
        let connected = |ring: &BTreeSet<NodeId>| ring.iter().filter(counts).count();
        let preferred = nodes.first()?;

        let mut best: Option<&BTreeSet<NodeId>> = None;
        for ring in self.clients.values().map(|client| &client.ring) {
            let better = match (2 * ring.len()).cmp(&nodes.len()) {
                std::cmp::Ordering::Less => false,
                std::cmp::Ordering::Greater => true,
                std::cmp::Ordering::Equal => {
                    let other = best.map_or(0, connected);
                    let wins_tie = connected(ring) == other && ring.contains(preferred);
                    connected(ring) > other || wins_tie
                }
            };
            if better {
                best = Some(ring);
            }
        }
        best.cloned()
    }

    /// lms: the ring with the most connected daemons, then the one with the lowest ID. A new daemon
    /// gets no answer while another ring has the vote.
    fn lms_vote(&mut self, id: NodeId) -> Option<bool> {
        let us = self.clients.get(&id)?.clone();
        let mut sizes: BTreeMap<&BTreeSet<NodeId>, usize> = BTreeMap::new();
        for client in self.clients.values() {
            *sizes.entry(&client.ring).or_default() += 1;
        }

        let vote = if sizes.len() == 1 {
            true
        } else {
            let other_votes = |client: &Client| client.ring != us.ring && client.last == Some(true);
            if us.last.is_none() && self.clients.values().any(other_votes) {
                return Some(false);
            }
            let most = sizes.values().copied().max().unwrap_or(0);
            let leaders: Vec<_> = sizes.iter().filter(|(_, size)| **size == most).collect();
            match leaders.as_slice() {
                [(ring, _)] => **ring == &us.ring,
                _ => self.clients.first_key_value().is_some_and(|(_, low)| low.ring == us.ring),
            }
        };

        self.clients.get_mut(&id).expect("it was found above").last = Some(vote);
        Some(vote)
    }
}
