//! The parts of corosync.conf that determine the votes: nodelist, quorum section, device section.
//!
//! The keys are those of `corosync.conf(5)`, `votequorum(5)` and `corosync-qdevice(8)`.
//! Contradictions that make corosync exit with status 20 were measured.

use std::collections::BTreeMap;

use crate::HostName;

/// A node ID, numbered from 1 in the order of the nodes.
pub type NodeId = u32;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeConf {
    pub name: HostName,
    /// Defaults to 1.
    pub votes: u32,
}

/// Keys of the quorum section; `None` if the key is missing.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QuorumConf {
    pub two_node: Option<u32>,
    pub wait_for_all: Option<u32>,
    pub last_man_standing: Option<u32>,
    pub last_man_standing_window: Option<u32>,
    pub auto_tie_breaker: Option<u32>,
    pub auto_tie_breaker_node: Option<TieBreaker>,
    pub expected_votes: Option<u32>,
    pub allow_downscale: Option<u32>,
}

/// The half that stays quorate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TieBreaker {
    Lowest,
    Highest,
    Listed(Vec<NodeId>),
}

impl TieBreaker {
    /// Parses `lowest`, `highest`, or IDs separated by blanks.
    pub fn read(text: &str) -> Option<TieBreaker> {
        match text.trim() {
            "lowest" => Some(TieBreaker::Lowest),
            "highest" => Some(TieBreaker::Highest),
            listed => {
                let id = |word: &str| word.parse().ok().filter(|id| *id > 0);
                let ids: Vec<NodeId> = listed.split_whitespace().map(id).collect::<Option<_>>()?;
                (!ids.is_empty()).then_some(TieBreaker::Listed(ids))
            }
        }
    }
}

impl QuorumConf {
    pub fn two_node(&self) -> bool {
        self.two_node.is_some_and(|on| on > 0)
    }

    pub fn last_man_standing(&self) -> bool {
        self.last_man_standing.is_some_and(|on| on > 0)
    }

    pub fn allow_downscale(&self) -> bool {
        self.allow_downscale.is_some_and(|on| on > 0)
    }

    pub fn tie_breaker(&self) -> Option<TieBreaker> {
        let on = self.auto_tie_breaker.is_some_and(|on| on > 0);
        on.then(|| self.auto_tie_breaker_node.clone().unwrap_or(TieBreaker::Lowest))
    }

    /// Every numeric key with its value.
    pub fn numbers(&self) -> [(&'static str, Option<u32>); 7] {
        [
            ("two_node", self.two_node),
            ("wait_for_all", self.wait_for_all),
            ("last_man_standing", self.last_man_standing),
            ("last_man_standing_window", self.last_man_standing_window),
            ("auto_tie_breaker", self.auto_tie_breaker),
            ("expected_votes", self.expected_votes),
            ("allow_downscale", self.allow_downscale),
        ]
    }

    /// This section, overridden by the keys that `newer` contains.
    pub fn with(&self, newer: &QuorumConf) -> QuorumConf {
        QuorumConf {
            two_node: newer.two_node.or(self.two_node),
            wait_for_all: newer.wait_for_all.or(self.wait_for_all),
            last_man_standing: newer.last_man_standing.or(self.last_man_standing),
            last_man_standing_window: newer
                .last_man_standing_window
                .or(self.last_man_standing_window),
            auto_tie_breaker: newer.auto_tie_breaker.or(self.auto_tie_breaker),
            auto_tie_breaker_node: newer
                .auto_tie_breaker_node
                .clone()
                .or_else(|| self.auto_tie_breaker_node.clone()),
            expected_votes: newer.expected_votes.or(self.expected_votes),
            allow_downscale: newer.allow_downscale.or(self.allow_downscale),
        }
    }
}

/// How a QDevice's server assigns its votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Algorithm {
    Ffsplit,
    Lms,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeviceSection {
    pub algorithm: Algorithm,
    pub votes: Option<u32>,
}

/// Active options of a running corosync that conflict with a QDevice.
#[derive(Clone, Copy, Debug)]
pub struct ActiveOptions {
    pub last_man_standing: bool,
    pub tie_breaker: bool,
    pub allow_downscale: bool,
}

/// One corosync.conf, the same on every host.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Conf {
    pub nodes: BTreeMap<NodeId, NodeConf>,
    pub quorum: QuorumConf,
    pub device: Option<DeviceSection>,
}

impl Conf {
    pub fn votes_sum(&self) -> u32 {
        self.nodes.values().fold(0, |sum, node| sum.saturating_add(node.votes))
    }

    pub fn votes_of(&self, id: NodeId) -> Option<u32> {
        self.nodes.get(&id).map(|node| node.votes)
    }

    /// Whether there are as many votes as hosts. This is corosync's only condition for giving a
    /// QDevice one vote fewer than there are hosts.
    pub fn one_each_on_average(&self) -> bool {
        u32::try_from(self.nodes.len()) == Ok(self.votes_sum())
    }

    /// Why the device section conflicts with the rest of the file, or with options active since the
    /// start.
    pub fn device_conflict(&self, in_force: &ActiveOptions) -> Option<String> {
        let device = self.device.as_ref()?;
        let expected = self.quorum.expected_votes.unwrap_or(0);
        let leaves_too_few = |device_votes: u32| {
            device_votes > 0 && i64::from(expected) - i64::from(device_votes) < LEAST_WITHOUT_DEVICE
        };

        let text = if in_force.last_man_standing {
            "a quorum device does not go with last_man_standing"
        } else if in_force.tie_breaker {
            "a quorum device does not go with auto_tie_breaker"
        } else if in_force.allow_downscale {
            "a quorum device does not go with allow_downscale"
        } else if expected > 0 && device.votes.is_none() {
            "the quorum device's votes must be written out where expected_votes is set"
        } else if device.votes.is_none() && !self.one_each_on_average() {
            "the quorum device's votes must be written out where not every node has one vote"
        } else if expected > 0 && device.votes.is_some_and(leaves_too_few) {
            "the quorum device has too many votes, or expected_votes is too low"
        } else {
            return None;
        };
        Some(text.into())
    }
}

/// The minimum of expected votes without those of the QDevice.
const LEAST_WITHOUT_DEVICE: i64 = 2;
