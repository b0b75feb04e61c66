//! The kind and the subject of a finding. By them `spot edit` recognises a finding in two versions
//! of a policy, although its sentence and its line may differ.

use std::collections::BTreeSet;

use spot_model::{HostName, Mac, Vmid};
use spot_policy::{Match, NeededGuest};

/// A guest rule is identified by its `match`, because its position changes with other rules.
/// A wrong value is part of the topic, so that another wrong value in its place is a new finding.
#[derive(Clone, Debug, PartialEq)]
pub enum Topic {
    UnknownNode(HostName, String),
    UndescribedHost(HostName),
    NeverOff(Vec<HostName>),
    Mac(HostName, BTreeSet<Mac>),
    Broadcast(HostName, String),
    UnknownWay(HostName),
    MixedCpuVendors,
    NoBackupJob {
        storage: String,
    },
    /// All causes of a missed backup have one code, so the remedy tells them apart.
    MissedBackup {
        job: Option<Box<str>>,
        host: Option<HostName>,
        remedy: String,
    },
    MissingPermission {
        privilege: &'static str,
        path: String,
    },
    UnmatchedRule(Match),
    NeedsCircle(BTreeSet<Vmid>),
    UnknownNeed(Match, NeededGuest),
    UnknownStorage(Vmid, String),
    KeepsHostOn(Vmid),
    NeverIdle(Vmid),
    ShutDownInsteadOfMoved(Vmid),
    HibernatesNoGuest(Match),
}
