//! What the ledger knows of Ceph: its hosts, what is wrong while one of them is off, and the hosts
//! that were woken for it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::list;
use spot_model::HostName;

/// A host that was woken for Ceph stays on until there has been no trouble for this long.
const CALM_FOR: Duration = Duration::from_mins(30);
/// After a second such wake within this time, the host stays on for as long.
const REPEATED_WITHIN: Duration = Duration::from_hours(24);

/// Why Ceph may need the hosts that are off.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CephTrouble {
    Inactive,
    TimedOut,
    HostLost(HostName),
}

/// What the last reading of Ceph's status has shown. It may still pass by itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CephSymptom {
    pub kind: CephTrouble,
    /// When the first reading of this kind was requested.
    pub since: Timestamp,
    /// The same for any kind, because timeouts and inactive placement groups may alternate.
    pub failing_since: Timestamp,
}

/// A change of what is known about Ceph.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CephChange {
    Hosts(BTreeSet<HostName>),
    Recovering(bool),
    Symptom(Option<CephSymptom>),
    Trouble(Option<CephTrouble>),
}

/// A wake of one host for Ceph.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CephRescue {
    pub since: Timestamp,
    pub why: CephTrouble,
    /// It is the second one within a day.
    pub is_repeated: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CephRecord {
    /// The hosts with a monitor or OSDs. A Ceph that has stalled no longer tells them.
    pub hosts: BTreeSet<HostName>,
    /// When a check before a sleep first found the recovery that is still going on.
    pub recovering_since: Option<Timestamp>,
    pub symptom: Option<CephSymptom>,
    /// What has lasted for long enough to wake hosts, and still holds.
    pub trouble: Option<CephTrouble>,
    trouble_ended: Option<Timestamp>,
    /// The hosts that are to be on for Ceph.
    pub rescues: BTreeMap<HostName, CephRescue>,
    last_rescued: BTreeMap<HostName, Timestamp>,
}

impl CephRecord {
    pub(super) fn is_empty(&self) -> bool {
        *self == CephRecord::default()
    }

    /// When the host of a rescue may sleep again; `None` while the trouble lasts.
    pub fn end_of(&self, rescue: &CephRescue) -> Option<Timestamp> {
        if self.trouble.is_some() {
            return None;
        }

        let calm = self.trouble_ended.unwrap_or(rescue.since) + CALM_FOR;
        Some(if rescue.is_repeated { calm.max(rescue.since + REPEATED_WITHIN) } else { calm })
    }

    pub(super) fn apply(&mut self, at: Timestamp, change: &CephChange) {
        match change {
            CephChange::Hosts(hosts) => self.hosts.clone_from(hosts),
            CephChange::Recovering(recovers) => self.recovering_since = recovers.then_some(at),
            CephChange::Symptom(symptom) => self.symptom.clone_from(symptom),
            CephChange::Trouble(trouble) => {
                self.trouble.clone_from(trouble);
                self.trouble_ended = trouble.is_none().then_some(at);
            }
        }
    }

    pub(super) fn begin_rescue(&mut self, at: Timestamp, host: &HostName, why: &CephTrouble) {
        let last = self.last_rescued.insert(host.clone(), at);
        let is_repeated = last.is_some_and(|last| at < last + REPEATED_WITHIN);
        self.rescues.insert(host.clone(), CephRescue { since: at, why: why.clone(), is_repeated });
    }

    pub(super) fn times_mut(&mut self) -> impl Iterator<Item = &mut Timestamp> {
        self.symptom
            .iter_mut()
            .flat_map(|symptom| [&mut symptom.since, &mut symptom.failing_since])
            .chain(&mut self.recovering_since)
            .chain(&mut self.trouble_ended)
            .chain(self.rescues.values_mut().map(|rescue| &mut rescue.since))
            .chain(self.last_rescued.values_mut())
    }
}

impl fmt::Display for CephTrouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CephTrouble::Inactive => f.write_str("placement groups became inactive"),
            CephTrouble::TimedOut => f.write_str("requests to Ceph timed out"),
            CephTrouble::HostLost(host) => write!(f, "{host} was lost"),
        }
    }
}

impl fmt::Display for CephChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CephChange::Hosts(hosts) if hosts.is_empty() => f.write_str("no host runs Ceph"),
            CephChange::Hosts(hosts) => write!(f, "Ceph has monitors or OSDs on {}", list(hosts)),
            CephChange::Recovering(true) => f.write_str("Ceph is recovering"),
            CephChange::Recovering(false) => f.write_str("Ceph is no longer recovering"),
            CephChange::Symptom(Some(symptom)) => {
                write!(f, "{}; spot checks Ceph again", symptom.kind)
            }
            CephChange::Symptom(None) => f.write_str("spot no longer sees Ceph fail"),
            CephChange::Trouble(Some(why)) => write!(f, "Ceph needs all its hosts, because {why}"),
            CephChange::Trouble(None) => f.write_str("Ceph needs no further host"),
        }
    }
}
