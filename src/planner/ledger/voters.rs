//! The last choice of voters: the hosts that are kept on for the quorum, and those that are being
//! woken to replace one of them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::HostName;

/// Older starts and handovers no longer matter.
const RETENTION: Duration = Duration::from_hours(48);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Voters {
    pub hosts: BTreeSet<HostName>,
    /// The hosts that are to take a vote over as soon as they are ready, and since when.
    pub called: BTreeMap<HostName, Timestamp>,
    /// When each former voter was replaced.
    pub passed: BTreeMap<HostName, Timestamp>,
    /// Each host that came up because it was called to take a vote over, and when it came up.
    starts: Vec<(HostName, Timestamp)>,
}

impl Voters {
    pub fn is_empty(&self) -> bool {
        *self == Voters::default()
    }

    /// How often `host` has been started to take a vote over since then.
    pub fn starts_since(&self, host: &HostName, since: Timestamp) -> usize {
        self.starts.iter().filter(|(started, at)| started == host && *at >= since).count()
    }

    /// Notes a new choice. `came_up` says when a host joined the cluster, if it is a member.
    pub(super) fn choose(
        &mut self,
        at: Timestamp,
        hosts: &BTreeSet<HostName>,
        called: &BTreeSet<HostName>,
        came_up: impl Fn(&HostName) -> Option<Timestamp>,
    ) {
        let no_longer_called = self.called.keys().filter(|host| !called.contains(*host));
        for host in no_longer_called {
            if let Some(started) = came_up(host) {
                self.starts.push((host.clone(), started));
            }
        }
        self.starts.retain(|(_, started)| at < *started + RETENTION);

        let since = |host: &HostName| self.called.get(host).copied().unwrap_or(at);
        self.called = called.iter().map(|host| (host.clone(), since(host))).collect();

        for former_voter in self.hosts.difference(hosts) {
            self.passed.insert(former_voter.clone(), at);
        }
        self.passed.retain(|host, passed| !hosts.contains(host) && at < *passed + RETENTION);
        self.hosts.clone_from(hosts);
    }
}
