//! What a host offers to the guests that move to it, beyond memory and storages.

use std::collections::BTreeSet;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::Moment;

/// PVE names the architecture of a host only if it is not this one.
pub const USUAL_ARCHITECTURE: &str = "x86_64";

/// What is known of a host. A part that is `None` or empty has not been read.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Equipment {
    /// `x86_64` or `aarch64`.
    pub architecture: Option<String>,
    /// The version of PVE: `9.2.11`.
    pub version: Option<String>,
    /// The bridges and VNets that exist there now, without those that are only configured.
    pub bridges: BTreeSet<String>,
    /// Those of them on which PVE refuses a VLAN tag: they are not VLAN-aware, and have no port.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub bridges_without_vlans: BTreeSet<String>,
    /// The IP addresses of its interfaces. The ledger keeps only those that serve a storage.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub addresses: BTreeSet<String>,
    /// Its NFS and CIFS mounts, and its iSCSI sessions. The ledger keeps only those that are no storage of PVE.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub mounts: BTreeSet<NetworkMount>,
}

/// A network file system that a host has mounted, or mounts when it boots. An iSCSI session outside
/// PVE's storages counts as one too.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NetworkMount {
    /// Its mount point; empty for an iSCSI session.
    pub path: String,
    /// `nas:/tank/films`, `//nas/films`, or the name of an iSCSI target.
    pub source: String,
    /// The address or name of its server.
    pub server: String,
    /// systemd mounts it whenever it is used (`x-systemd.automount`).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_automount: bool,
}

impl NetworkMount {
    pub fn is_iscsi_session(&self) -> bool {
        self.path.is_empty()
    }

    /// Whether `path` lies on it.
    pub fn contains(&self, path: &str) -> bool {
        !self.is_iscsi_session() && Path::new(path).starts_with(&self.path)
    }
}

impl Equipment {
    pub fn architecture(&self) -> &str {
        self.architecture.as_deref().unwrap_or(USUAL_ARCHITECTURE)
    }

    /// This equipment, with each part replaced that `newer` knows to be different.
    #[must_use]
    pub fn updated_by(&self, newer: &Equipment) -> Equipment {
        let architecture = newer.architecture.as_ref().filter(|name| *name != self.architecture());
        let network = if newer.bridges.is_empty() { self } else { newer };
        Equipment {
            architecture: architecture.or(self.architecture.as_ref()).cloned(),
            version: newer.version.as_ref().or(self.version.as_ref()).cloned(),
            bridges: network.bridges.clone(),
            bridges_without_vlans: network.bridges_without_vlans.clone(),
            addresses: network.addresses.clone(),
            mounts: network.mounts.clone(),
        }
    }
}

/// The equipment of a host as far as this run of `spot` has seen it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ObservedEquipment {
    pub equipment: Equipment,
    /// When the host's report was last asked for with success. It has the version and the bridges.
    pub reported: Option<Moment>,
    /// The mount points of the network file systems that were mounted then.
    pub mounted: BTreeSet<String>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_not_read_again_stays_known() {
        let known = Equipment {
            architecture: Some("aarch64".into()),
            version: Some("9.1.10".into()),
            bridges: ["vmbr0".to_owned()].into(),
            bridges_without_vlans: ["vmbr0".to_owned()].into(),
            addresses: ["10.9.0.2".to_owned()].into(),
            mounts: [NetworkMount {
                path: "/mnt/films".into(),
                source: "nas:/films".into(),
                server: "nas".into(),
                is_automount: false,
            }]
            .into(),
        };
        assert_eq!(known.updated_by(&Equipment::default()), known);

        let usual = Equipment { architecture: Some("x86_64".into()), ..Equipment::default() };
        assert_eq!(known.updated_by(&usual).architecture(), "x86_64");
        assert_eq!(Equipment::default().updated_by(&usual), Equipment::default(), "it is no news");
    }
}
