//! What is remembered about network storages: which guests need them, and what experience has shown
//! about their servers.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

/// What may serve a storage.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Server {
    /// A host of the cluster, or a machine beside it.
    Host(HostName),
    Guest(Vmid),
}

impl std::fmt::Display for Server {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Server::Host(host) => write!(f, "{host}"),
            Server::Guest(vmid) => write!(f, "guest {vmid}"),
        }
    }
}

/// What a guest needs to start. PVE does not show that while its host is off.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StartNeeds {
    /// Only those on the network.
    pub storages: BTreeSet<String>,
    /// It has "Start at boot", and needs a storage or a guest.
    pub onboot: bool,
}

/// What experience says about a possible server of a storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Experience {
    /// The storage failed when this host went to sleep, so the host is woken again.
    Suspected,
    /// The storage came back with that host.
    Confirmed,
    /// The storage works without it, or does not work with it.
    Refuted,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerRecord {
    pub storage: String,
    pub server: Server,
    pub experience: Experience,
    pub since: Timestamp,
}

/// At most one record for each pair of a storage and a server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServerRecords(Vec<ServerRecord>);

impl ServerRecords {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn with(&self, experience: Experience) -> impl Iterator<Item = &ServerRecord> {
        self.0.iter().filter(move |record| record.experience == experience)
    }

    pub fn of(&self, storage: &str, server: &Server) -> Option<Experience> {
        let mut records = self.0.iter();
        let record = records.find(|record| record.storage == storage && record.server == *server);
        record.map(|record| record.experience)
    }

    pub(super) fn insert(&mut self, record: ServerRecord) {
        self.0.retain(|other| other.storage != record.storage || other.server != record.server);
        self.0.push(record);
    }
}
