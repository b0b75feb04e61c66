//! Replies of a host about its guests: the list, configurations, migration preconditions,
//! replication.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::{Scalar, data, flag, number, text, vmid};

/// One guest of `GET /nodes/{n}/qemu` or `/lxc`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuestEntry {
    pub vmid: u32,
    pub status: String,
    pub memory_bytes: Option<u64>,
    pub lock: Option<String>,
    pub template: bool,
}

pub fn guests(body: &[u8]) -> Result<Vec<GuestEntry>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "number")]
        vmid: Option<u64>,
        #[serde(default, deserialize_with = "text")]
        status: Option<String>,
        #[serde(default, deserialize_with = "number")]
        maxmem: Option<u64>,
        #[serde(default, deserialize_with = "text")]
        lock: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        template: Option<bool>,
    }

    let parse = |entry: Entry| {
        Ok(GuestEntry {
            vmid: vmid(entry.vmid).ok_or("a guest without a VMID")?,
            // A missing status is parsed as unknown, which counts as running.
            status: entry.status.unwrap_or_default(),
            memory_bytes: entry.maxmem,
            lock: entry.lock.filter(|lock| !lock.is_empty()),
            template: entry.template == Some(true),
        })
    };
    data::<Vec<Entry>>(body)?.into_iter().map(parse).collect()
}

/// `GET /nodes/{n}/{qemu|lxc}/{vmid}/config`: keys and values as written. PVE lists raw LXC lines
/// as pairs under `lxc`. They are added by their own keys, with the lines of one key joined.
pub fn guest_config(body: &[u8]) -> Result<BTreeMap<String, String>, String> {
    #[derive(Deserialize)]
    struct Wire {
        #[serde(default)]
        lxc: Option<Vec<Vec<Scalar>>>,
        #[serde(flatten)]
        plain: BTreeMap<String, Scalar>,
    }

    let Wire { lxc, plain } = data(body)?;
    let mut lines: BTreeMap<String, String> =
        plain.into_iter().filter_map(|(key, value)| Some((key, value.text()?))).collect();

    for pair in lxc.unwrap_or_default() {
        let mut words = pair.iter().filter_map(Scalar::text);
        if let (Some(key), Some(value)) = (words.next(), words.next()) {
            let joined = lines.entry(key).or_default();
            if !joined.is_empty() {
                joined.push('\n');
            }
            joined.push_str(&value);
        }
    }
    Ok(lines)
}

/// `GET /nodes/{n}/qemu/{vmid}/migrate` (underscores) or `/lxc/…` (dashes).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Precondition {
    pub allowed: Option<Vec<String>>,
    /// Nodes that PVE does not allow as targets, with the reason. Allowed nodes have empty entries
    /// in PVE's reply and are omitted here.
    pub barred: BTreeMap<String, String>,
    pub local_disks: Vec<LocalDisk>,
    /// Host devices, including mapped ones.
    pub devices: Vec<LocalDevice>,
    /// HA resources that migrate along with it.
    pub dependents: Vec<String>,
    /// The host can hand the firewall's state of connections over (PVE 9).
    pub hands_connections_over: bool,
}

/// A volume that PVE lists as local.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LocalDisk {
    pub volume: String,
    pub cdrom: bool,
    pub cloud_init: bool,
    pub unused: bool,
    /// `replicate=0` in the volume's options.
    pub unreplicated: bool,
    pub in_snapshot: bool,
    pub bytes: Option<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocalDevice {
    pub key: String,
    pub mapped: bool,
    /// The device prevents a migration: not mapped, or mapped without live migration while the
    /// guest runs.
    pub prevents_migration: bool,
}

/// An entry of `local_disks`.
#[derive(Deserialize)]
struct Disk {
    #[serde(default, deserialize_with = "text")]
    volid: Option<String>,
    #[serde(default, deserialize_with = "flag")]
    shared: Option<bool>,
    #[serde(default, deserialize_with = "flag")]
    cdrom: Option<bool>,
    #[serde(default, deserialize_with = "flag")]
    is_cloudinit: Option<bool>,
    #[serde(default, deserialize_with = "flag")]
    is_unused: Option<bool>,
    #[serde(default, deserialize_with = "flag")]
    replicate: Option<bool>,
    #[serde(default)]
    referenced_in_snapshot: Scalar,
    #[serde(default, deserialize_with = "number")]
    size: Option<u64>,
}

/// An entry of `mapped-resource-info`.
#[derive(Default, Deserialize)]
struct Mapping {
    #[serde(default, rename = "live-migration", deserialize_with = "flag")]
    live: Option<bool>,
}

/// The reply that [`precondition`] reads.
#[derive(Deserialize)]
struct Wire {
    #[serde(default, deserialize_with = "flag")]
    running: Option<bool>,
    #[serde(default, alias = "allowed-nodes")]
    allowed_nodes: Option<Vec<String>>,
    #[serde(default, alias = "not-allowed-nodes")]
    not_allowed_nodes: Option<BTreeMap<String, serde_json::Value>>,
    #[serde(default)]
    local_disks: Option<Vec<Disk>>,
    #[serde(default)]
    local_resources: Option<Vec<String>>,
    #[serde(default, rename = "mapped-resources")]
    mapped: Option<Vec<String>>,
    #[serde(default, rename = "mapped-resource-info")]
    mapping: Option<BTreeMap<String, Mapping>>,
    #[serde(default, rename = "dependent-ha-resources")]
    dependents: Option<Vec<String>>,
    #[serde(default, rename = "has-dbus-vmstate", deserialize_with = "flag")]
    hands_connections_over: Option<bool>,
}

pub fn precondition(body: &[u8]) -> Result<Precondition, String> {
    let wire = data::<Wire>(body)?;

    let mapped = wire.mapped.unwrap_or_default();
    let mapping = wire.mapping.unwrap_or_default();
    let running = wire.running != Some(false);
    let mut keys = wire.local_resources.unwrap_or_default();
    keys.extend(mapped.iter().filter(|name| !keys.contains(name)).cloned().collect::<Vec<_>>());
    let device = |key: String| {
        let is_mapped = mapped.contains(&key);
        let live = mapping.get(&key).is_some_and(|info| info.live == Some(true));
        let cannot_move_now = running && !live;
        let prevents_migration = !is_mapped || cannot_move_now;
        LocalDevice { key, mapped: is_mapped, prevents_migration }
    };

    let mut local_disks = Vec::new();
    for disk in wire.local_disks.unwrap_or_default() {
        if disk.shared == Some(true) {
            continue;
        }
        let volume = disk.volid.ok_or("a local disk without a name")?;
        let cloud_init = disk.is_cloudinit == Some(true) || volume.contains("-cloudinit");
        local_disks.push(LocalDisk {
            cdrom: disk.cdrom == Some(true) && !cloud_init,
            cloud_init,
            unused: disk.is_unused == Some(true),
            unreplicated: disk.replicate == Some(false),
            in_snapshot: !matches!(disk.referenced_in_snapshot, Scalar::Nothing)
                && disk.referenced_in_snapshot.flag() != Some(false),
            bytes: disk.size,
            volume,
        });
    }

    let barred = wire
        .not_allowed_nodes
        .unwrap_or_default()
        .into_iter()
        .filter_map(|(node, why)| Some((node, why_barred(&why)?)))
        .collect();

    Ok(Precondition {
        allowed: wire.allowed_nodes,
        barred,
        local_disks,
        devices: keys.into_iter().map(device).collect(),
        dependents: wire.dependents.unwrap_or_default(),
        hands_connections_over: wire.hands_connections_over == Some(true),
    })
}

/// Why a node is not allowed, as one clause; `None` for an allowed one.
fn why_barred(why: &serde_json::Value) -> Option<String> {
    let fields = why.as_object().filter(|fields| !fields.is_empty())?;
    let words = |key: &str| -> Vec<String> {
        fields
            .get(key)
            .and_then(|list| list.as_array())
            .into_iter()
            .flatten()
            .filter_map(obstacle_name)
            .collect()
    };
    let joined = |keys: [&str; 2]| keys.into_iter().flat_map(words).collect::<Vec<_>>().join(", ");

    let storages = joined(["unavailable_storages", "unavailable-storages"]);
    let resources = joined(["unavailable-resources", "unavailable_resources"]);
    let affinity = joined(["blocking-ha-resources", "blocking_ha_resources"]);
    let has_node_affinity = words("blocking-ha-resources").iter().any(String::is_empty);

    Some(match (storages.as_str(), resources.as_str(), affinity.as_str()) {
        ("", "", _) if has_node_affinity => {
            "its node affinity rule in the HA manager does not".into()
        }
        ("", "", "") => "PVE does not say why".into(),
        ("", "", sids) => format!("an affinity rule keeps it away from {sids}"),
        ("", resources, _) => format!("no device is mapped there for {resources}"),
        (storages, _, _) => format!("it has no storage {storages}"),
    })
}

/// The storage, device or HA resource in one entry of a node's obstacles. An HA resource comes as
/// `{"sid": "vm:101", "cause": "resource-affinity"}`. With the cause `node-affinity`, `sid` is the
/// guest itself and no obstacle, so the name is empty.
fn obstacle_name(entry: &serde_json::Value) -> Option<String> {
    if let Some(name) = entry.as_str() {
        return Some(name.to_owned());
    }

    let fields = entry.as_object()?;
    let field = |key: &str| fields.get(key).and_then(serde_json::Value::as_str);
    if field("cause") == Some("node-affinity") {
        return Some(String::new());
    }
    Some(field("sid").unwrap_or_default().to_owned())
}

/// `GET /nodes/{n}/replication`: the jobs of one node's guests.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replication {
    pub guest: u32,
    pub target: String,
    /// Whether it is running now.
    pub running: bool,
    /// Whether it has succeeded at least once.
    pub synced: bool,
    pub disabled: bool,
    pub error: Option<String>,
    pub last_run: Option<spot_model::ReplicationRun>,
}

pub fn replications(body: &[u8]) -> Result<Vec<Replication>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "number")]
        guest: Option<u64>,
        #[serde(default, deserialize_with = "text")]
        target: Option<String>,
        #[serde(default, deserialize_with = "number")]
        pid: Option<u64>,
        #[serde(default, deserialize_with = "number")]
        last_sync: Option<u64>,
        #[serde(default, deserialize_with = "number")]
        last_try: Option<u64>,
        #[serde(default, deserialize_with = "number")]
        next_sync: Option<u64>,
        #[serde(default)]
        duration: super::Scalar,
        #[serde(default, deserialize_with = "flag")]
        disable: Option<bool>,
        #[serde(default, deserialize_with = "text")]
        remove_job: Option<String>,
        #[serde(default, deserialize_with = "text")]
        error: Option<String>,
    }

    let time = |seconds: Option<u64>| {
        spot_model::outside_time::from_seconds(seconds.filter(|seconds| *seconds > 0)?)
    };
    let parse = |entry: Entry| {
        let seconds = entry.duration.real().unwrap_or_default();
        let last_run = time(entry.last_try).map(|began| spot_model::ReplicationRun {
            began,
            took: std::time::Duration::try_from_secs_f64(seconds).unwrap_or_default(),
            next: time(entry.next_sync),
        });

        Ok(Replication {
            last_run,
            guest: vmid(entry.guest).ok_or("a replication job without a guest")?,
            target: entry.target.ok_or("a replication job without a target")?,
            running: entry.pid.is_some_and(|pid| pid > 0),
            synced: entry.last_sync.is_some_and(|at| at > 0),
            disabled: entry.disable == Some(true) || entry.remove_job.is_some(),
            error: entry.error.filter(|text| !text.is_empty()),
        })
    };
    data::<Vec<Entry>>(body)?.into_iter().map(parse).collect()
}
