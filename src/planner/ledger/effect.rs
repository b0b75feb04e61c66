//! What an entry changes beyond what it says itself. Effects are journaled with their entry, so a
//! rule that changes later does not change the past.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

use super::entry::Postponement;
use super::failure::AttemptKind;
use super::guest::RunOrigin;
use super::host::OffRecord;
use super::lease::Lease;
use super::out_of_reach::BeforeLoss;

/// One further change to the ledger. A variant carries the new value, not a rule to compute it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Effect {
    Off(HostName, OffRecord),
    /// When a host came up, and whether `spot` woke it.
    #[serde(rename = "came")]
    CameUp(HostName, Timestamp, bool),
    Leases(HostName, Vec<Lease>),
    /// The config_version with which a host left.
    LeftWith(HostName, Option<u64>),
    /// By how many seconds a wake counts as longer than estimated; negative if shorter.
    Late(HostName, i64),
    /// The speed of a host's migrations, in bytes per second.
    #[serde(rename = "pace")]
    LinkSpeed(HostName, u64),
    /// These guests stopped with their host.
    WentDown(HostName, Timestamp, BTreeSet<Vmid>),
    /// A host is lost, but its guests may still be running.
    OutOfReach(HostName, BeforeLoss),
    /// A lost host is back. These guests have kept running, and its sleep is still postponed.
    BackInReach(HostName, BTreeSet<Vmid>, Option<Postponement>),
    StartedOnRequest(Vmid, bool),
    RunOrigin(Vmid, Option<RunOrigin>),
    /// This guest ran only for a request and its host is now off, so it is not started when the
    /// host returns.
    OffAfterRequest(Vmid),
    /// The host for whose test wake a guest was moved or stopped.
    LeftForTest(Vmid, Option<HostName>),
    /// A VM did not survive its migration to this host.
    #[serde(rename = "deadly")]
    MigrationKilledGuest(HostName),
    /// One more failure of a guest, with its cause and its target.
    Failed(Vmid, AttemptKind, Option<String>, Option<HostName>),
    Succeeded(Vmid, AttemptKind),
    /// A guest has moved to this host without harm.
    MovedUnharmed(Vmid, HostName),
    /// The run of this backup job that was due at this time has begun.
    Begun(String, Timestamp),
    /// Until when earlier services have watched the cluster.
    Watched(Option<Timestamp>),
}
