//! Sentences about votes and the QDevice.

use std::collections::{BTreeMap, BTreeSet};

use spot_messages::list;
use spot_model::HostName;
use spot_model::quorum::QuorumCheck;

pub(super) fn checked(host: &HostName, quorum: QuorumCheck) -> String {
    format!("quorum check passed: without {host}, {quorum}")
}

pub(super) fn config_version(version: u64) -> String {
    format!("corosync.conf has config_version {version}")
}

pub(super) fn votes(votes: &BTreeMap<HostName, u32>) -> String {
    let votes: Vec<_> = votes.iter().map(|(host, votes)| format!("{host} {votes}")).collect();
    format!("votes in corosync.conf: {}", votes.join(", "))
}

pub(super) fn voters_chosen(hosts: &BTreeSet<HostName>, called: &BTreeSet<HostName>) -> String {
    if hosts.is_empty() {
        "no host has to stay on for its vote".to_owned()
    } else if called.is_empty() {
        format!("kept on for the quorum: {}", list(hosts))
    } else {
        format!("kept on for the quorum: {}, to be replaced by {}", list(hosts), list(called))
    }
}

pub(super) fn qdevice(votes: u32, cast: bool) -> String {
    if votes == 0 {
        return "there is no QDevice".to_owned();
    }

    let votes = spot_model::quorum::votes(votes);
    if cast {
        format!("the QDevice has {votes} and casts them")
    } else {
        format!("the QDevice has {votes} but does not cast them")
    }
}
