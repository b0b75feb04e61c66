//! Predicts the cluster's next states with the model, starting from the values that the members
//! report now.
//!
//! The model simulates the reported configuration from a cold boot to the present members. Its
//! predictions are used only if every value then equals the reported one. Otherwise (lowered
//! expected votes, an edit not reloaded, a hanging daemon) nothing is predicted.

use std::collections::{BTreeMap, BTreeSet};

use super::conf::{Algorithm, Conf, DeviceSection, NodeConf, NodeId, QuorumConf, TieBreaker};
use super::model::Model;
use super::{CorosyncConf, DeviceAlgorithm, Evidence};
use crate::HostName;

/// A model whose values match those of the members.
#[derive(Clone, Debug)]
pub struct CalibratedModel {
    model: Model,
    ids: BTreeMap<HostName, NodeId>,
    /// The hosts without which the QDevice's server does not run.
    server_hosts: BTreeSet<HostName>,
}

/// A single failure that may come next.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NextFailure {
    Host(HostName),
    QDevice,
}

impl CalibratedModel {
    /// `host` translates names in corosync.conf to those used in the evidence.
    pub fn of(
        evidence: &BTreeMap<HostName, &Evidence>,
        host: impl Fn(&HostName) -> HostName,
    ) -> Option<CalibratedModel> {
        let (_, any) = evidence.first_key_value()?;
        let conf = conf(&any.conf)?;
        let ids: BTreeMap<HostName, NodeId> =
            conf.nodes.iter().map(|(id, node)| (host(&node.name), *id)).collect();
        let all: BTreeSet<NodeId> = ids.values().copied().collect();
        let up: BTreeSet<NodeId> =
            evidence.keys().map(|host| ids.get(host).copied()).collect::<Option<_>>()?;
        let voting = evidence.values().any(|view| view.device_votes.is_some_and(|votes| votes > 0));

        let matches_evidence = |model: &Model| {
            let views = model.views();
            ids.iter().filter(|(_, id)| up.contains(id)).all(|(host, id)| {
                views.get(id).is_some_and(|view| {
                    let seen = evidence[host];
                    (view.expected, view.total, view.quorum, view.quorate)
                        == (seen.expected, seen.total, seen.quorum, seen.quorate)
                })
            })
        };

        // Either all hosts were up at some time, or never since the members booted.
        for first in [&all, &up] {
            let mut model = Model::new(conf.clone());
            model.set_up(first);
            model.set_server(voting);
            model.set_up(&up);
            if matches_evidence(&model) {
                return Some(CalibratedModel { model, ids, server_hosts: BTreeSet::new() });
            }
        }
        None
    }

    /// The same cluster with a QDevice whose server fails together with any of `server_hosts`.
    #[must_use]
    pub fn with_server_on(self, server_hosts: BTreeSet<HostName>) -> CalibratedModel {
        CalibratedModel { server_hosts, ..self }
    }

    /// The cluster after these hosts have stopped.
    pub fn without(&self, stops: &BTreeSet<HostName>) -> CalibratedModel {
        let mut after = self.clone();
        let stay = self
            .model
            .up()
            .into_iter()
            .filter(|id| !stops.iter().any(|host| self.ids.get(host) == Some(id)))
            .collect();

        if !self.server_hosts.is_disjoint(stops) {
            after.model.set_server(false);
        }
        after.model.set_up(&stay);
        after
    }

    /// Whether any host is up, and all of them are quorate.
    pub fn quorate(&self) -> bool {
        let views = self.model.views();
        !views.is_empty() && views.values().all(|view| view.quorate)
    }

    /// The single failures after which the remaining hosts would lose the quorum.
    pub fn lost_with(&self) -> Vec<NextFailure> {
        let up = self.model.up();
        let mut lost = Vec::new();
        for (host, id) in self.ids.iter().filter(|(_, id)| up.contains(id)) {
            let mut after = self.clone();
            if self.server_hosts.contains(host) {
                after.model.set_server(false);
            }
            after.model.crash(&BTreeSet::from([*id]));
            if !after.quorate() {
                lost.push(NextFailure::Host(host.clone()));
            }
        }

        if self.model.conf().device.is_some() {
            let mut after = self.clone();
            after.model.set_server(false);
            if !after.quorate() {
                lost.push(NextFailure::QDevice);
            }
        }
        lost
    }
}

/// The parts of a report's corosync.conf that determine the votes, with its node IDs. `None` if it
/// contains something that the model does not cover, or if an ID is missing.
pub fn conf(shown: &CorosyncConf) -> Option<Conf> {
    let number = |key: &str| match shown.quorum.get(key) {
        None => Some(None),
        Some(text) => text.trim().parse::<u32>().ok().map(Some),
    };

    let node = |(name, votes): (&String, &u32)| {
        let id = *shown.ids.get(name)?;
        Some((id, NodeConf { name: HostName::new(name), votes: *votes }))
    };
    let nodes: BTreeMap<NodeId, NodeConf> = shown.votes.iter().map(node).collect::<Option<_>>()?;

    let device = match &shown.device {
        None => None,
        Some(device) => Some(DeviceSection {
            algorithm: match device.algorithm {
                DeviceAlgorithm::Ffsplit => Algorithm::Ffsplit,
                DeviceAlgorithm::Lms => Algorithm::Lms,
                DeviceAlgorithm::Other(_) => return None,
            },
            votes: device.votes,
        }),
    };

    Some(Conf {
        nodes,
        quorum: QuorumConf {
            two_node: number("two_node")?,
            wait_for_all: number("wait_for_all")?,
            last_man_standing: number("last_man_standing")?,
            last_man_standing_window: number("last_man_standing_window")?,
            auto_tie_breaker: number("auto_tie_breaker")?,
            expected_votes: number("expected_votes")?,
            allow_downscale: number("allow_downscale")?,
            auto_tie_breaker_node: match shown.quorum.get("auto_tie_breaker_node") {
                None => None,
                Some(text) => Some(TieBreaker::read(text)?),
            },
        },
        device,
    })
}
