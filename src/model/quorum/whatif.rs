//! The what-if format: a cluster, which need not exist, its history, and the values that every
//! member would report after each step.
//!
//! `nodes`, `quorum` and `qdevice` use the keys of corosync.conf; `history` lists manual actions
//! and failures. All hosts are off at first. The answers are the settled views just before the next
//! step, so they can be compared with the output of `corosync-quorumtool`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use schemars::JsonSchema;
use serde::Serialize;

use super::conf::{Conf, NodeConf, NodeId, QuorumConf};
pub use super::model::MemberReport;
use super::model::Model;
use super::reading;
use crate::HostName;

/// The time between two steps without `after`, and after the last one.
const BETWEEN: Duration = Duration::from_secs(15);

/// A cluster and its history, valid by construction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WhatIf {
    pub conf: Conf,
    pub history: Vec<Step>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The time since the previous step.
    pub after: Option<Duration>,
    pub act: StepAction,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StepAction {
    /// The hosts that are up afterwards: newcomers boot, the others stop cleanly.
    Up(BTreeSet<HostName>),
    Crash(BTreeSet<HostName>),
    Partition(Vec<BTreeSet<HostName>>),
    Heal,
    /// The QDevice's server.
    Server {
        alive: bool,
    },
    /// `corosync-qdevice` on each host.
    Daemon(BTreeMap<HostName, bool>),
    /// `pvecm expected` on one host.
    Expected {
        votes: u32,
        on: HostName,
    },
    /// A new file, reloaded by every running host.
    Reload {
        nodes: Option<Vec<NodeConf>>,
        quorum: QuorumConf,
    },
}

impl Step {
    /// `up host1, host2 (after 2s)`
    pub fn sentence(&self) -> String {
        let names = |hosts: &BTreeSet<HostName>| {
            if hosts.is_empty() {
                "no host".to_owned()
            } else {
                hosts.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ")
            }
        };

        let action = match &self.act {
            StepAction::Up(hosts) => format!("up: {}", names(hosts)),
            StepAction::Crash(hosts) => format!("crash: {}", names(hosts)),
            StepAction::Partition(parts) => {
                let parts: Vec<String> = parts.iter().map(names).collect();
                format!("partition: {}", parts.join(" | "))
            }
            StepAction::Heal => "heal".into(),
            StepAction::Server { alive: true } => "QDevice server alive".into(),
            StepAction::Server { alive: false } => "QDevice server dead".into(),
            StepAction::Daemon(hosts) => {
                let describe = |(host, on): (&HostName, &bool)| {
                    format!(
                        "corosync-qdevice {} on {host}",
                        if *on { "started" } else { "stopped" }
                    )
                };
                hosts.iter().map(describe).collect::<Vec<_>>().join(", ")
            }
            StepAction::Expected { votes, on } => format!("expected {votes} on {on}"),
            StepAction::Reload { .. } => "reload of a new corosync.conf".into(),
        };

        match self.after {
            Some(after) => format!("{action} (after {} s)", after.as_secs_f32()),
            None => action,
        }
    }
}

/// The state after one step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct StepAnswer {
    /// Counted from 1.
    pub step: usize,
    /// Every host on which corosync is running.
    pub views: BTreeMap<HostName, MemberReport>,
    /// Hosts on which corosync would not start, and why.
    pub refused: BTreeMap<HostName, String>,
}

impl WhatIf {
    /// Parses YAML or JSON. The first error is returned with its line, its path and a correction.
    pub fn read(text: &str) -> Result<WhatIf, String> {
        reading::what_if(text)
    }
}

/// Node ids in the order of the nodes.
pub fn ids(nodes: Vec<NodeConf>) -> BTreeMap<NodeId, NodeConf> {
    (1..).zip(nodes).collect()
}

/// Simulates the history.
pub fn answer(what_if: &WhatIf) -> Vec<StepAnswer> {
    let mut run = WhatIfRun {
        model: Model::new(what_if.conf.clone()),
        ids: what_if.conf.nodes.iter().map(|(id, node)| (node.name.clone(), *id)).collect(),
        at: Duration::ZERO,
    };

    let mut answers = Vec::new();
    for (index, step) in what_if.history.iter().enumerate() {
        let refused = run.apply(&step.act);
        let next = what_if.history.get(index + 1).and_then(|next| next.after).unwrap_or(BETWEEN);
        run.at += next;
        run.model.pass_until(run.at);
        answers.push(StepAnswer { step: index + 1, views: run.views(), refused });
    }
    answers
}

struct WhatIfRun {
    model: Model,
    ids: BTreeMap<HostName, NodeId>,
    at: Duration,
}

impl WhatIfRun {
    /// Carries out a step. Returns the hosts on which corosync would not start, and why.
    fn apply(&mut self, act: &StepAction) -> BTreeMap<HostName, String> {
        match act {
            StepAction::Up(hosts) => {
                let refused = self.model.set_up(&self.ids_of(hosts));
                return refused.into_iter().map(|(id, why)| (self.name(id), why)).collect();
            }
            StepAction::Crash(hosts) => self.model.crash(&self.ids_of(hosts)),
            StepAction::Partition(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.ids_of(part)).collect();
                self.model.partition(&parts);
            }
            StepAction::Heal => self.model.heal(),
            StepAction::Server { alive } => self.model.set_server(*alive),
            StepAction::Daemon(hosts) => {
                for (host, on) in hosts {
                    self.model.set_daemon(self.ids[host], *on);
                }
            }
            StepAction::Expected { votes, on } => {
                self.model.set_expected(self.ids[on], *votes);
            }
            StepAction::Reload { nodes, quorum } => self.reload(nodes.as_deref(), quorum),
        }
        BTreeMap::new()
    }

    fn reload(&mut self, nodes: Option<&[NodeConf]>, quorum: &QuorumConf) {
        let mut conf = self.model.conf().clone();
        conf.quorum = conf.quorum.with(quorum);
        if let Some(nodes) = nodes {
            conf.nodes.clear();
            for node in nodes {
                // A host keeps its ID permanently; a new one gets the next.
                let next = self.ids.values().max().map_or(1, |most| most + 1);
                let id = *self.ids.entry(node.name.clone()).or_insert(next);
                conf.nodes.insert(id, node.clone());
            }
        }
        self.model.reload(conf);
    }

    fn ids_of(&self, hosts: &BTreeSet<HostName>) -> BTreeSet<NodeId> {
        hosts.iter().map(|host| self.ids[host]).collect()
    }

    fn name(&self, id: NodeId) -> HostName {
        let (name, _) = self
            .ids
            .iter()
            .find(|(_, known_id)| **known_id == id)
            .expect("every id was given to a name");
        name.clone()
    }

    fn views(&self) -> BTreeMap<HostName, MemberReport> {
        self.model.views().into_iter().map(|(id, view)| (self.name(id), view)).collect()
    }
}
