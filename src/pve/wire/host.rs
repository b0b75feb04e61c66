//! Replies about a single host: uptime, CPU, missing storages, its address for waking, its Ceph
//! daemons.

use serde::Deserialize;
use spot_model::{CpuModel, Mac, Memory, StorageContent};

use super::{Scalar, data, flag, number, text};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeStatus {
    pub uptime_seconds: u64,
    pub processor: Option<CpuModel>,
    pub memory: Option<Memory>,
}

/// `GET /nodes/{n}/status`.
pub fn node_status(body: &[u8]) -> Result<NodeStatus, String> {
    #[derive(Deserialize)]
    struct Status {
        #[serde(default, deserialize_with = "super::uptime")]
        uptime: Option<u64>,
        /// A garbled value counts as missing: without a known CPU no guest is migrated.
        #[serde(default)]
        cpuinfo: serde_json::Value,
        #[serde(default)]
        memory: serde_json::Value,
    }

    let status = data::<Status>(body)?;
    let text = |key: &str| status.cpuinfo.get(key).and_then(serde_json::Value::as_str);
    let processor = text("model").map(|model| CpuModel {
        model: model.trim().to_owned(),
        vendor: text("vendor").map(str::to_owned),
        flags: text("flags").unwrap_or("").split_whitespace().map(str::to_owned).collect(),
    });

    let bytes = |key: &str| status.memory.get(key).and_then(serde_json::Value::as_u64);
    let memory = bytes("total")
        .zip(bytes("used"))
        .map(|(total_bytes, used_bytes)| Memory { total_bytes, used_bytes });

    let uptime = status.uptime.ok_or("`uptime` is missing or garbled")?;
    Ok(NodeStatus { uptime_seconds: uptime, processor, memory })
}

/// `GET /nodes/{n}/time`: seconds since 1970.
pub fn node_time(body: &[u8]) -> Result<i64, String> {
    #[derive(Deserialize)]
    struct Time {
        #[serde(default, deserialize_with = "number")]
        time: Option<u64>,
    }

    data::<Time>(body)?
        .time
        .and_then(|time| i64::try_from(time).ok())
        .ok_or_else(|| "`time` is missing or garbled".into())
}

/// `GET /nodes/{n}/services/{service}/state`. PVE reports `unknown` if it could not ask systemd.
pub fn service_runs(body: &[u8]) -> Result<bool, String> {
    #[derive(Deserialize)]
    struct Service {
        #[serde(default, deserialize_with = "text")]
        state: Option<String>,
    }

    let state = data::<Service>(body)?.state.filter(|state| state != "unknown");
    Ok(state.ok_or("the state of the service is missing")? == "running")
}

/// `GET /nodes/{n}/storage`: enabled but inactive storages for guest disks. Backup storages are
/// left out, because the host can take guests without them.
pub fn storages_missing(body: &[u8]) -> Result<Vec<String>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        storage: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        enabled: Option<bool>,
        #[serde(default, deserialize_with = "flag")]
        active: Option<bool>,
        #[serde(default, deserialize_with = "text")]
        content: Option<String>,
    }

    let for_disks = |entry: &Entry| StorageContent::parse(entry.content.as_deref()).holds_disks;

    data::<Vec<Entry>>(body)?
        .into_iter()
        .filter(|entry| {
            entry.enabled != Some(false) && entry.active != Some(true) && for_disks(entry)
        })
        .map(|entry| entry.storage.ok_or_else(|| "a storage without a name".to_owned()))
        .collect()
}

/// The `wakeonlan` option of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WakeProperty {
    pub mac: Mac,
    pub interface: Option<String>,
}

/// `[mac=]MAC[,bind-interface=IFACE][,broadcast-address=IPv4]`, in any order.
pub fn wake_property(line: &str) -> Option<WakeProperty> {
    let value_of = |key: &str| {
        line.split(',')
            .map(|part| part.split_once('=').unwrap_or(("mac", part)))
            .find_map(|(name, value)| (name == key).then_some(value))
    };

    let mac = value_of("mac")?.parse().ok()?;
    Some(WakeProperty { mac, interface: value_of("bind-interface").map(str::to_owned) })
}

/// The MAC address in `wakeonlan` of `GET /nodes/{n}/config`.
pub fn wake_address(body: &[u8]) -> Result<Option<Mac>, String> {
    #[derive(Deserialize)]
    struct Config {
        #[serde(default, deserialize_with = "text")]
        wakeonlan: Option<String>,
    }

    let Some(property) = data::<Config>(body)?.wakeonlan.filter(|text| !text.is_empty()) else {
        return Ok(None);
    };

    let parsed = wake_property(&property)
        .ok_or_else(|| format!("`wakeonlan` is `{property}`, which names no address"))?;
    Ok(Some(parsed.mac))
}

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

/// A monitor, a manager or a metadata server of Ceph.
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

/// `GET /nodes/{n}/storage/{s}/content`: the volumes that the token may see.
pub fn volumes(body: &[u8]) -> Result<Vec<String>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        volid: Option<String>,
    }

    data::<Vec<Entry>>(body)?
        .into_iter()
        .map(|entry| entry.volid.ok_or_else(|| "a volume without a name".into()))
        .collect()
}

/// `GET /nodes/{n}/capabilities/qemu/migration`: whether the host takes over the firewall's state
/// of a VM's connections.
pub fn takes_connections(body: &[u8]) -> Result<bool, String> {
    #[derive(Deserialize)]
    struct Wire {
        #[serde(default, rename = "has-dbus-vmstate", deserialize_with = "flag")]
        able: Option<bool>,
    }

    Ok(data::<Wire>(body)?.able == Some(true))
}

/// `GET /nodes/{n}/ceph/osd`: numbers of the OSDs below `node` in the tree.
pub fn ceph_disks(body: &[u8], node: &str) -> Result<Vec<u64>, String> {
    fn collect_osds(
        tree: &serde_json::Value,
        node: &str,
        is_below_host: bool,
        found: &mut Vec<u64>,
    ) {
        let field = |key: &str| tree.get(key).and_then(|value| value.as_str()).unwrap_or("");
        let is_the_host = field("type") == "host" && field("name") == node;
        let is_below_host = is_below_host || is_the_host;
        if is_below_host && field("type") == "osd" {
            let id = tree.get("id").cloned().unwrap_or_default();
            let read = serde_json::from_value::<Scalar>(id).ok().and_then(|id| id.number());
            found.extend(read);
        }

        for child in tree.get("children").and_then(|list| list.as_array()).into_iter().flatten() {
            collect_osds(child, node, is_below_host, found);
        }
    }

    let tree = data::<serde_json::Value>(body)?;
    let root = tree.get("root").ok_or("the response holds no tree of disks")?;
    let mut found = Vec::new();
    let is_below_host = false;
    collect_osds(root, node, is_below_host, &mut found);
    Ok(found)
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
