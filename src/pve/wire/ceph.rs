//! Responses about Ceph: its daemons, flags, pools and status.

use std::collections::BTreeMap;

use serde::Deserialize;
use spot_model::{CephPool, CephStatus};

use super::{data, flag, number, text};

/// `GET /nodes/{n}/ceph/mon`: every monitor's name and host.
pub fn ceph_monitors(body: &[u8]) -> Result<Vec<CephDaemon>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        name: Option<String>,
        #[serde(default, deserialize_with = "text")]
        host: Option<String>,
    }

    let parse = |entry: Entry| {
        let name = entry.name.ok_or("a Ceph monitor without a name")?;
        // PVE names a monitor after its host.
        Ok(CephDaemon { node: entry.host.unwrap_or_else(|| name.clone()), name })
    };
    data::<Vec<Entry>>(body)?.into_iter().map(parse).collect()
}

/// A monitor, an OSD, a manager or a metadata server of Ceph.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CephDaemon {
    pub name: String,
    pub node: String,
}

/// `GET /nodes/{n}/ceph/mgr` and `/mds`: the running daemons of the cluster.
pub fn ceph_daemons(body: &[u8]) -> Result<Vec<CephDaemon>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        name: Option<String>,
        #[serde(default, deserialize_with = "text")]
        host: Option<String>,
        #[serde(default, deserialize_with = "text")]
        state: Option<String>,
    }

    data::<Vec<Entry>>(body)?
        .into_iter()
        .filter(|entry| !matches!(entry.state.as_deref(), Some("stopped" | "unknown")))
        .map(|entry| {
            let name = entry.name.ok_or("a daemon of Ceph without a name")?;
            Ok(CephDaemon { node: entry.host.unwrap_or_else(|| name.clone()), name })
        })
        .collect()
}

/// An OSD, or a bucket such as a host or a rack.
#[derive(Deserialize)]
struct CrushItem {
    #[serde(default, deserialize_with = "number")]
    id: Option<u64>,
    #[serde(default, deserialize_with = "text")]
    name: Option<String>,
    #[serde(default, rename = "type", deserialize_with = "text")]
    kind: Option<String>,
    children: Option<Vec<CrushItem>>,
}

impl CrushItem {
    /// The OSDs at or below this item, which lies in the bucket of `host`.
    fn osds(&self, host: Option<&str>) -> Vec<CephDaemon> {
        if self.kind.as_deref() == Some("osd")
            && let Some((id, node)) = self.id.zip(host)
        {
            return vec![CephDaemon { name: id.to_string(), node: node.to_owned() }];
        }

        let host = if self.kind.as_deref() == Some("host") { self.name.as_deref() } else { host };
        self.children.iter().flatten().flat_map(|child| child.osds(host)).collect()
    }
}

/// `GET /nodes/{n}/ceph/osd`: the OSDs of all hosts, each named by its number.
pub fn ceph_disks(body: &[u8]) -> Result<Vec<CephDaemon>, String> {
    #[derive(Deserialize)]
    struct Tree {
        root: Option<CrushItem>,
    }

    Ok(data::<Tree>(body)?.root.ok_or("the response holds no tree of disks")?.osds(None))
}

/// `GET /cluster/ceph/flags`: whether `noout` is set.
pub fn ceph_noout(body: &[u8]) -> Result<bool, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        name: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        value: Option<bool>,
    }

    Ok(data::<Vec<Entry>>(body)?
        .iter()
        .find(|entry| entry.name.as_deref() == Some("noout"))
        .is_some_and(|entry| entry.value == Some(true)))
}

/// `GET /nodes/{n}/ceph/cmd-safety`: `None` if it is safe, else Ceph's reason.
pub fn ceph_safety(body: &[u8]) -> Result<Option<String>, String> {
    #[derive(Deserialize)]
    struct Wire {
        #[serde(default, deserialize_with = "flag")]
        safe: Option<bool>,
        #[serde(default, deserialize_with = "text")]
        status: Option<String>,
    }

    let wire = data::<Wire>(body)?;
    let objection =
        || wire.status.map(|text| text.trim().to_owned()).filter(|text| !text.is_empty());
    Ok(match wire.safe {
        Some(true) => None,
        Some(false) => Some(objection().unwrap_or_else(|| "not safe".into())),
        None => return Err("`safe` is missing or garbled".into()),
    })
}

/// `GET /nodes/{n}/ceph/pool`
pub fn ceph_pools(body: &[u8]) -> Result<Vec<CephPool>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        pool_name: Option<String>,
        #[serde(default, deserialize_with = "number")]
        size: Option<u64>,
        #[serde(default, deserialize_with = "number")]
        min_size: Option<u64>,
        #[serde(default, deserialize_with = "number")]
        crush_rule: Option<u64>,
    }

    let parse = |entry: Entry| {
        let Entry { pool_name, size, min_size, crush_rule } = entry;
        Some(CephPool { name: pool_name?, size: size?, min_size: min_size?, crush_rule })
    };
    let pools: Option<Vec<_>> = data::<Vec<Entry>>(body)?.into_iter().map(parse).collect();
    pools.ok_or_else(|| "a pool without its name or size".to_owned())
}

/// The placement groups that are in one state, such as `active+undersized+degraded`.
#[derive(Deserialize)]
struct PgState {
    state_name: String,
    #[serde(default, deserialize_with = "number")]
    count: Option<u64>,
}

impl PgState {
    fn has(&self, word: &str) -> bool {
        self.state_name.split('+').any(|part| part == word)
    }

    /// A stale group shows its last state, from before all its OSDs went down.
    fn is_inactive(&self) -> bool {
        !self.has("active") || self.has("stale")
    }

    /// A recovery that has no room, or misses objects, does not end by waiting.
    fn is_recovering(&self) -> bool {
        let has = |word: &str| self.has(word);
        let stuck =
            ["backfill_toofull", "recovery_toofull", "backfill_unfound", "recovery_unfound"];
        let is_queued =
            (has("recovery_wait") || has("backfill_wait")) && !stuck.into_iter().any(has);
        has("recovering") || has("backfilling") || is_queued
    }
}

#[derive(Deserialize)]
struct HealthDetail {
    message: String,
}

impl HealthDetail {
    /// The name in `host host3 has flags noout` or `osd.4 has flags nodown,noout`.
    fn noout_for(&self) -> Option<String> {
        let (subject, flags) = self.message.split_once(" has flags ")?;
        let name = subject.strip_prefix("host ").unwrap_or(subject);
        flags.split(',').any(|flag| flag.trim() == "noout").then(|| name.to_owned())
    }
}

/// `GET /cluster/ceph/status`
pub fn ceph_status(body: &[u8]) -> Result<CephStatus, String> {
    #[derive(Deserialize)]
    struct Status {
        health: Health,
        pgmap: PgMap,
    }

    #[derive(Deserialize)]
    struct Health {
        #[serde(default)]
        checks: BTreeMap<String, HealthCheck>,
    }

    #[derive(Deserialize)]
    struct HealthCheck {
        #[serde(default)]
        detail: Vec<HealthDetail>,
    }

    #[derive(Deserialize)]
    struct PgMap {
        pgs_by_state: Vec<PgState>,
    }

    let Status { health, pgmap } = data(body)?;
    // Ceph lists a state only if at least one group is in it.
    let count = |is_counted: fn(&PgState) -> bool| {
        pgmap
            .pgs_by_state
            .iter()
            .filter(|state| is_counted(state))
            .map(|state| state.count.unwrap_or(1))
            .fold(0, u64::saturating_add)
    };

    let is_clean = count(|state| state.is_inactive() || !state.has("clean")) == 0;
    let lacks_daemon =
        health.checks.contains_key("MON_DOWN") || health.checks.contains_key("OSD_DOWN");
    let noout_for = health
        .checks
        .get("OSD_FLAGS")
        .into_iter()
        .flat_map(|check| &check.detail)
        .filter_map(HealthDetail::noout_for)
        .collect();

    Ok(CephStatus {
        inactive_pgs: count(PgState::is_inactive),
        recovering_pgs: count(PgState::is_recovering),
        is_healthy: is_clean && !lacks_daemon,
        noout_for,
    })
}
