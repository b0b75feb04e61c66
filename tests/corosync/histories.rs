//! Plays the histories of `histories.yaml` on real daemons.
//!
//! They are what-if files and use the same reader as an owner's, so that the exact input of `spot
//! quorum --what-if` is tested. Each step begins once the last one has settled, because real
//! corosync takes its own time; so no step has `after`.

use serde_json::{Value, json};
use spot_model::HostName;
use spot_model::quorum::conf::{Algorithm, Conf, TieBreaker};
use spot_model::quorum::whatif::{StepAction, WhatIf};

use crate::cluster::{Cluster, Device, Step};

/// All histories with their names.
pub fn all() -> Vec<(String, Cluster, Vec<Step>)> {
    include_str!("histories.yaml").split("---\n").skip(1).map(parse_history).collect()
}

fn parse_history(file: &str) -> (String, Cluster, Vec<Step>) {
    let name = file
        .lines()
        .next()
        .and_then(|line| line.strip_prefix("# "))
        .expect("a history begins with its name")
        .to_owned();
    let what_if = WhatIf::read(file).unwrap_or_else(|why| panic!("{name}: {why}"));

    let cluster = cluster(&what_if.conf);
    let steps = what_if
        .history
        .iter()
        .map(|step| {
            assert!(step.after.is_none(), "{name}: real corosync takes its own time");
            self::step(&step.act, &cluster)
        })
        .collect();
    (name, cluster, steps)
}

fn cluster(conf: &Conf) -> Cluster {
    let mut quorum: std::collections::BTreeMap<String, Value> = conf
        .quorum
        .numbers()
        .into_iter()
        .filter_map(|(key, value)| Some((key.to_owned(), json!(value?))))
        .collect();
    let node = match &conf.quorum.auto_tie_breaker_node {
        None => None,
        Some(TieBreaker::Lowest) => Some("lowest".to_owned()),
        Some(TieBreaker::Highest) => Some("highest".to_owned()),
        Some(TieBreaker::Listed(ids)) => {
            Some(ids.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "))
        }
    };
    quorum.extend(node.map(|node| ("auto_tie_breaker_node".to_owned(), json!(node))));

    let device = conf.device.map(|device| Device {
        algorithm: match device.algorithm {
            Algorithm::Ffsplit => "ffsplit",
            Algorithm::Lms => "lms",
        },
        votes: device.votes,
    });
    let nodes = conf.nodes.values().map(|node| (node.name.to_string(), node.votes)).collect();
    Cluster { nodes, quorum, device, config_version: 1 }
}

fn step(act: &StepAction, cluster: &Cluster) -> Step {
    let names = |hosts: &std::collections::BTreeSet<HostName>| -> Vec<String> {
        hosts.iter().map(|host| host.to_string()).collect()
    };

    match act {
        StepAction::Up(hosts) => Step::Up(names(hosts)),
        StepAction::Crash(hosts) => Step::Crash(names(hosts)),
        StepAction::Partition(parts) => Step::Partition(parts.iter().map(names).collect()),
        StepAction::Heal => Step::Heal,
        StepAction::Server { alive } => Step::Server(*alive),
        StepAction::Daemon(hosts) => {
            let (host, on) = hosts.first_key_value().expect("a daemon has a host");
            Step::Daemon(host.to_string(), *on)
        }
        StepAction::Expected { votes, on } => Step::Expected(*votes, on.to_string()),
        StepAction::Reload { nodes, quorum } => {
            let votes = nodes.as_ref().map(|nodes| nodes.iter().map(|node| node.votes).collect());
            let keys = quorum
                .numbers()
                .into_iter()
                .filter_map(|(key, value)| Some((key.to_owned(), json!(value?))))
                .collect();
            Step::Reload(votes.unwrap_or_else(|| cluster.votes()), keys)
        }
    }
}
