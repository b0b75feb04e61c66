//! What an entry changes beyond what it says itself. Effects are journaled with their entry, so a
//! rule that changes later does not change the past.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use super::failure::Tried;
use super::host::{Off, Pause};
use super::lease::Lease;
use spot_model::{HostName, Vmid};

/// Each gives the new value of what it names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Effect {
    Off(HostName, Off),
    /// When a host came up, and whether `spot` woke it.
    Came(HostName, Timestamp, bool),
    Pause(HostName, Option<Pause>),
    Leases(HostName, Vec<Lease>),
    /// The config_version with which a host left.
    LeftWith(HostName, Option<u64>),
    /// By how many seconds a wake counts as longer than estimated; negative if shorter.
    Late(HostName, i64),
    /// The speed of its migrations, in bytes per second.
    Pace(HostName, u64),
    /// These guests stopped with their host.
    WentDown(HostName, Timestamp, BTreeSet<Vmid>),
    /// A VM did not survive its migration to this host.
    Deadly(HostName),
    /// One more failure of a guest, with its cause and its target.
    Failed(Vmid, Tried, Option<String>, Option<HostName>),
    Succeeded(Vmid, Tried),
    /// The run of a backup job that was due then has begun.
    Begun(String, Timestamp),
    /// Until when earlier services have watched the cluster.
    Watched(Option<Timestamp>),
}
