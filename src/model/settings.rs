//! The owner's settings that both the safety check and the status need.

use crate::{HostName, Vmid};

/// Whether automatic requests are carried out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Only commands of a person, after a confirmation.
    DryRun,
    Act,
}

/// Where `spot` itself runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Here {
    Host(HostName),
    Guest(Vmid),
    Outside,
    /// Unknown: nothing is powered off.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EvidenceKind {
    /// The present reports of the members themselves.
    Runtime,
    /// Only corosync.conf and `/cluster/status`: weaker, and only if the policy says so.
    Configured,
}
