//! Replies about a single host: uptime, CPU, missing storages, its address for waking.

use serde::Deserialize;
use spot_model::{CpuModel, Mac, Memory, StorageContent};

use super::{data, flag, number, text};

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

/// The same, in the time zone that the host reports.
pub fn node_local_time(body: &[u8]) -> Result<jiff::Zoned, String> {
    #[derive(Deserialize)]
    struct Zone {
        timezone: String,
    }

    let now = jiff::Timestamp::from_second(node_time(body)?).map_err(|why| why.to_string())?;
    now.in_tz(&data::<Zone>(body)?.timezone).map_err(|why| why.to_string())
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

    // PVE lists the storages in another order each time.
    let mut entries = data::<Vec<Entry>>(body)?;
    entries.sort_by(|left, right| left.storage.cmp(&right.storage));
    entries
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
