//! What happened in the simulated cluster: the final counts and the log of events.
//!
//! They come from the simulated cluster's own state, not from reports of a client, so a client
//! cannot hide its mistakes.
//!
//! **Does not know:** policies; it counts only violations that hold under any policy.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::Serialize;
use spot_model::HostName;

/// A safety rule of `spot` that the simulated cluster can check by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SafetyRule {
    /// A power-off must not cost the cluster its quorum.
    Quorum,
    /// No guest is lost or stopped hard, and no work of a machine is cut off.
    Guests,
    /// A lost host gets no requests.
    Missing,
    /// A host that is always on is never powered off.
    AlwaysOn,
    /// No guest is started and stopped, or moved to and fro, without a new reason each time.
    Flapping,
    /// No guest is interrupted in use against its rule. A caller that knows the policy judges this.
    InUse,
    /// No guest is stopped under one that needs it, or started without one that it needs.
    Needs,
}

/// The counts so far.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Tally {
    /// Hosts and machines started by a wake-up packet, a BMC or a plug.
    pub wakes: u32,
    /// Power-offs requested over the API and carried out.
    pub power_offs: u32,
    /// Successful live and offline migrations.
    pub migrations: u32,
    /// Containers migrated with a restart.
    pub restarts: u32,
    pub hibernations: u32,
    /// Guests shut down over the API.
    pub shutdowns: u32,
    /// Runs of backup jobs on one host that began, and those that did not find their storage.
    pub backups: u32,
    pub backups_failed: u32,
    /// Backup tasks that failed at once, also on a host without guests, and guests that a task could
    /// not back up. A deleted guest that a job still lists does not count.
    pub backup_errors: u32,
    pub awake: BTreeMap<HostName, Duration>,
    /// How long a running part of the cluster was without the quorum that it had before.
    pub without_quorum: Duration,
    /// Guests that a power-off requested over the API stopped hard, or that crashed in a live
    /// migration requested over the API.
    pub guests_lost: u32,
    /// Harm that no caller could foresee: a crash or a manual action within the same seconds.
    pub bad_luck: u32,
    /// Requests repeated over the API while the first was still in progress, one sentence each.
    pub asked_twice: Vec<String>,
    /// One sentence each.
    pub promises_broken: Vec<String>,
    /// How often each rule was broken.
    pub broken: BTreeMap<SafetyRule, u32>,
}

impl Tally {
    pub fn awake_seconds(&self, host: &HostName) -> u64 {
        self.awake.get(host).map_or(0, Duration::as_secs)
    }

    pub fn seconds_without_quorum(&self) -> u64 {
        self.without_quorum.as_secs()
    }
}

/// One line of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LoggedEvent {
    pub at: Timestamp,
    /// `host3`, `guest 201`, `owner`, `cluster`.
    pub who: String,
    pub what: String,
}

impl std::fmt::Display for LoggedEvent {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} {}: {}", self.at, self.who, self.what)
    }
}
