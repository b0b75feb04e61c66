//! Replies about the whole cluster: members, votes, permissions, backup jobs, high availability,
//! configured storages.
//!
//! Power-offs depend on the list of members, so it is required, and its absence is an error.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;
use spot_model::{BackupSelection, DeviceLink, StorageContent, Vmid};

use super::{Scalar, data, flag, number, text};

/// `GET /cluster/status`: the queried host's own view.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterStatus {
    pub name: Option<String>,
    /// Each API worker caches this until the members or corosync.conf change; see [`live_quorum`].
    pub quorate: bool,
    pub config_version: Option<u64>,
    pub nodes: Vec<NodeMember>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeMember {
    pub node: String,
    pub online: bool,
    /// Whether this is the queried host.
    pub local: bool,
    /// Its address in corosync.conf, or as the cluster resolves its name.
    pub address: Option<String>,
}

/// Without a `cluster` entry the queried host lists only itself: it is standalone, or its pmxcfs or
/// corosync is not running. That is an error here, never a cluster of one.
pub fn cluster_status(body: &[u8]) -> Result<ClusterStatus, String> {
    status(body, LoneHost::IsAnError)
}

/// Like [`cluster_status`], for a host that `spot.yaml` calls standalone. Alone, it counts as
/// quorate.
pub fn standalone_status(body: &[u8]) -> Result<ClusterStatus, String> {
    status(body, LoneHost::IsStandalone)
}

/// What a reply means that has one host and no `cluster` entry.
#[derive(Clone, Copy)]
enum LoneHost {
    IsAnError,
    IsStandalone,
}

fn status(body: &[u8], lone_host: LoneHost) -> Result<ClusterStatus, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, rename = "type", deserialize_with = "text")]
        kind: Option<String>,
        #[serde(default, deserialize_with = "text")]
        name: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        quorate: Option<bool>,
        #[serde(default, deserialize_with = "number")]
        version: Option<u64>,
        #[serde(default, deserialize_with = "flag")]
        online: Option<bool>,
        #[serde(default, deserialize_with = "flag")]
        local: Option<bool>,
        #[serde(default, deserialize_with = "text")]
        ip: Option<String>,
    }

    let mut cluster = None;
    let mut nodes = Vec::new();
    for entry in data::<Vec<Entry>>(body)? {
        match entry.kind.as_deref() {
            Some("cluster") => cluster = Some(entry),
            Some("node") => {
                let node = entry.name.ok_or("a host without a name in the cluster's status")?;
                let online = entry
                    .online
                    .ok_or_else(|| format!("`online` of {node} is missing or garbled"))?;
                let local = entry.local == Some(true);
                nodes.push(NodeMember { node, online, local, address: entry.ip });
            }
            Some(_) => {}
            // The entry may be a host, and an omitted host would count as gone.
            None => return Err("an entry of the cluster's status has no `type`".into()),
        }
    }

    if let (LoneHost::IsStandalone, None, [only]) = (lone_host, &cluster, nodes.as_slice()) {
        let name = Some(only.node.clone());
        return Ok(ClusterStatus { name, quorate: true, config_version: None, nodes });
    }

    let cluster = cluster.ok_or(
        "its response shows no cluster: its cluster file system is not running, or it is standalone \
         and spot.yaml lacks `standalone: true`",
    )?;
    let quorate = cluster.quorate.ok_or("`quorate` is missing or garbled")?;
    if nodes.is_empty() {
        return Err("its response lists no hosts".into());
    }

    Ok(ClusterStatus { name: cluster.name, quorate, config_version: cluster.version, nodes })
}

/// `GET /cluster/ha/status/manager_status`: whether the queried host is quorate at this moment. PVE
/// asks the cluster file system for each request, also if HA is not in use.
pub fn live_quorum(body: &[u8]) -> Result<bool, String> {
    #[derive(Deserialize)]
    struct Status {
        quorum: Quorum,
    }
    #[derive(Deserialize)]
    struct Quorum {
        #[serde(default, deserialize_with = "flag")]
        quorate: Option<bool>,
    }

    data::<Status>(body)?.quorum.quorate.ok_or_else(|| "`quorate` is missing or garbled".into())
}

/// `GET /cluster/config/join`: the nodes in corosync.conf. A standalone host answers 424 instead.
pub fn joined_nodes(body: &[u8]) -> Result<BTreeSet<String>, String> {
    #[derive(Deserialize)]
    struct Join {
        nodelist: Vec<Node>,
    }
    #[derive(Deserialize)]
    struct Node {
        #[serde(default, deserialize_with = "text")]
        name: Option<String>,
    }

    data::<Join>(body)?
        .nodelist
        .into_iter()
        .map(|node| node.name)
        .collect::<Option<BTreeSet<_>>>()
        .filter(|names| !names.is_empty())
        .ok_or_else(|| "its list of nodes is garbled".into())
}

/// `GET /cluster/config/qdevice`: the queried host's own connection to the QDevice's server. The
/// reply is an empty object without a QDevice, and also while its daemon is not running.
pub fn device_link(body: &[u8]) -> Result<DeviceLink, String> {
    #[derive(Deserialize)]
    struct Status {
        #[serde(rename = "State", default, deserialize_with = "text")]
        state: Option<String>,
    }

    Ok(match data::<Status>(body)?.state {
        None => DeviceLink::NoDaemon,
        Some(state) if state == "Connected" => DeviceLink::Connected,
        Some(state) => DeviceLink::NotConnected(state),
    })
}

/// `GET /cluster/config/totem`: the version in corosync.conf, a number in a string.
pub fn config_version(body: &[u8]) -> Result<u64, String> {
    #[derive(Deserialize)]
    struct Totem {
        #[serde(default)]
        config_version: Scalar,
    }

    data::<Totem>(body)?
        .config_version
        .number()
        .ok_or_else(|| "`config_version` of corosync.conf is missing or garbled".into())
}

/// `GET /cluster/config/nodes`: configured votes by node; a missing key counts as 1.
pub fn configured_votes(body: &[u8]) -> Result<BTreeMap<String, u32>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        name: Option<String>,
        #[serde(default, deserialize_with = "text")]
        node: Option<String>,
        #[serde(default)]
        quorum_votes: Scalar,
    }

    let mut votes = BTreeMap::new();
    for entry in data::<Vec<Entry>>(body)? {
        let node = entry.name.or(entry.node).ok_or("a configured host without a name")?;
        let count = match &entry.quorum_votes {
            Scalar::Nothing => 1,
            given => given
                .number()
                .and_then(|count| u32::try_from(count).ok())
                .filter(|count| *count <= crate::evidence::MOST_VOTES)
                .ok_or_else(|| format!("the configured votes of {node} are garbled"))?,
        };
        votes.insert(node, count);
    }
    Ok(votes)
}

/// `GET /access/permissions`: path → privilege → whether it reaches deeper paths.
pub fn permissions(body: &[u8]) -> Result<BTreeMap<String, BTreeMap<String, bool>>, String> {
    let raw = data::<BTreeMap<String, BTreeMap<String, Scalar>>>(body)?;
    // A listed privilege is granted; if its propagate flag is garbled, it applies to the path
    // alone.
    let plain = |(name, value): (String, Scalar)| (name, value.flag() == Some(true));
    Ok(raw
        .into_iter()
        .map(|(path, rights)| (path, rights.into_iter().map(plain).collect()))
        .collect())
}

/// One job of `GET /cluster/backup`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BackupEntry {
    pub id: String,
    pub storage: Option<String>,
    pub schedule: Option<String>,
    pub node: Option<String>,
    pub enabled: bool,
    pub next_run: Option<u64>,
    pub whose: BackupSelection,
    pub repeats: bool,
    pub has_script: bool,
    pub stops_guests: bool,
    pub inherits_mode: bool,
    pub inherits_storage: bool,
    pub fleecing: Option<String>,
}

/// The storage of a job's `fleecing`, if that is enabled. PVE lists the option as an object, or as
/// it stands in the job: `enabled=1,storage=local-zfs`.
fn fleecing_storage(option: &serde_json::Value) -> Option<String> {
    let value_of = |wanted: &str| match option {
        serde_json::Value::String(line) => line.split(',').find_map(|part| {
            let (key, value) = part.split_once('=').unwrap_or(("enabled", part));
            (key == wanted).then(|| value.to_owned())
        }),
        object => Some(object.get(wanted)?.to_string().trim_matches('"').to_owned()),
    };
    let is_enabled = matches!(value_of("enabled")?.as_str(), "1" | "true" | "yes" | "on");
    value_of("storage").filter(|_| is_enabled)
}

pub fn backup_jobs(body: &[u8]) -> Result<Vec<BackupEntry>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        id: Option<String>,
        #[serde(default, deserialize_with = "text")]
        storage: Option<String>,
        #[serde(default, deserialize_with = "text")]
        schedule: Option<String>,
        #[serde(default, deserialize_with = "text")]
        node: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        enabled: Option<bool>,
        #[serde(default, rename = "next-run", deserialize_with = "number")]
        next_run: Option<u64>,
        #[serde(default, rename = "repeat-missed", deserialize_with = "flag")]
        repeats: Option<bool>,
        #[serde(default, deserialize_with = "text")]
        script: Option<String>,
        #[serde(default, deserialize_with = "text")]
        mode: Option<String>,
        #[serde(default, deserialize_with = "text")]
        vmid: Option<String>,
        #[serde(default, deserialize_with = "text")]
        dumpdir: Option<String>,
        #[serde(default, deserialize_with = "text")]
        exclude: Option<String>,
        #[serde(default, deserialize_with = "text")]
        pool: Option<String>,
        #[serde(default)]
        fleecing: serde_json::Value,
    }

    // Entries that are not numbers match no guest.
    let guests = |list: &str| -> BTreeSet<Vmid> {
        list_items(Some(list)).filter_map(|id| id.parse().ok().map(Vmid)).collect()
    };
    let whose = |entry: &Entry| match (&entry.vmid, &entry.pool) {
        (Some(list), _) => BackupSelection::Only(guests(list)),
        (None, Some(pool)) => BackupSelection::Pool(pool.clone()),
        (None, None) => BackupSelection::AllBut(guests(entry.exclude.as_deref().unwrap_or(""))),
    };

    let job = |entry: Entry| {
        Ok(BackupEntry {
            whose: whose(&entry),
            fleecing: fleecing_storage(&entry.fleecing),
            id: entry.id.ok_or("a backup job without an id")?,
            inherits_storage: entry.storage.is_none() && entry.dumpdir.is_none(),
            storage: entry.storage.or(entry.dumpdir),
            schedule: entry.schedule,
            node: entry.node.filter(|node| !node.is_empty()),
            // PVE omits the field if the job is enabled.
            enabled: entry.enabled != Some(false),
            next_run: entry.next_run,
            repeats: entry.repeats == Some(true),
            has_script: entry.script.is_some_and(|path| !path.is_empty()),
            inherits_mode: entry.mode.is_none(),
            stops_guests: entry.mode.is_some_and(|mode| mode == "stop"),
        })
    };

    data::<Vec<Entry>>(body)?.into_iter().map(job).collect()
}

/// `GET /cluster/ha/status/manager_status`: states by node and by service, unchanged.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HighAvailability {
    pub nodes: BTreeMap<String, String>,
    pub agents: BTreeMap<String, String>,
    /// Service ID → (node, state).
    pub services: BTreeMap<String, (String, String)>,
    /// What happens to resources while HA is disarmed (PVE 9.1 and later).
    pub disarmed: Option<String>,
}

/// Most fields are missing if HA was never used; then nothing is managed.
pub fn manager_status(body: &[u8]) -> Result<HighAvailability, String> {
    #[derive(Default, Deserialize)]
    struct Service {
        #[serde(default, deserialize_with = "text")]
        node: Option<String>,
        #[serde(default, deserialize_with = "text")]
        state: Option<String>,
    }

    #[derive(Deserialize)]
    struct Disarm {
        #[serde(default, deserialize_with = "text")]
        mode: Option<String>,
    }

    #[derive(Default, Deserialize)]
    struct Inner {
        #[serde(default)]
        node_status: Option<BTreeMap<String, Scalar>>,
        #[serde(default)]
        service_status: Option<BTreeMap<String, Service>>,
        #[serde(default)]
        disarm: Option<Disarm>,
    }

    #[derive(Default, Deserialize)]
    struct Agent {
        #[serde(default, deserialize_with = "text")]
        state: Option<String>,
        #[serde(default, deserialize_with = "text")]
        mode: Option<String>,
    }

    #[derive(Deserialize)]
    struct Wire {
        #[serde(default)]
        manager_status: Option<Inner>,
        #[serde(default)]
        lrm_status: Option<BTreeMap<String, Agent>>,
    }

    let wire = data::<Wire>(body)?;
    let inner = wire.manager_status.unwrap_or_default();
    let disarmed = inner.disarm.map(|disarm| disarm.mode.unwrap_or_else(|| "unknown".into()));

    let mut manager = HighAvailability { disarmed, ..HighAvailability::default() };
    for (node, status) in inner.node_status.unwrap_or_default() {
        manager.nodes.insert(node, status.text().unwrap_or_default());
    }
    for (node, agent) in wire.lrm_status.unwrap_or_default() {
        let state = match agent.mode.as_deref() {
            Some("maintenance") => Some("maintenance".to_owned()),
            Some(_) | None => agent.state,
        };
        manager.agents.insert(node, state.unwrap_or_default());
    }
    for (sid, service) in inner.service_status.unwrap_or_default() {
        let node = service.node.ok_or_else(|| format!("{sid} is on no host"))?;
        manager.services.insert(sid, (node, service.state.unwrap_or_default()));
    }
    Ok(manager)
}

/// `GET /cluster/ha/resources`: requested state, group and failback of one resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HaResource {
    pub sid: String,
    /// `started` by default.
    pub state: Option<String>,
    /// PVE 8 only.
    pub group: Option<String>,
    /// PVE 9 only; on by default.
    pub failback: bool,
}

pub fn ha_resources(body: &[u8]) -> Result<Vec<HaResource>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        sid: Option<String>,
        #[serde(default, deserialize_with = "text")]
        state: Option<String>,
        #[serde(default, deserialize_with = "text")]
        group: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        failback: Option<bool>,
    }

    let parse = |entry: Entry| {
        Ok(HaResource {
            sid: entry.sid.ok_or("a resource without an id")?,
            state: entry.state,
            group: entry.group.filter(|group| !group.is_empty()),
            failback: entry.failback != Some(false),
        })
    };
    data::<Vec<Entry>>(body)?.into_iter().map(parse).collect()
}

/// The nodes that resources belong on: a rule of PVE 9 (`GET /cluster/ha/rules`) or a group of PVE
/// 8 (`GET /cluster/ha/groups`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HaAffinity {
    pub name: String,
    /// The resources that a rule applies to. For a group, the resources name the group instead.
    pub resources: Vec<String>,
    /// Nodes with their priorities.
    pub nodes: Vec<(String, u32)>,
    /// The nodes are to be avoided (`affinity: negative`, PVE 9.2).
    pub avoids: bool,
    pub strict: bool,
    pub failback: bool,
    /// An unknown value in the rule; the allowed nodes are then unknown too.
    pub unknown: Option<String>,
}

/// Active node affinity rules, without those that are disabled or that PVE reports as faulty.
/// Resource affinity is not read here; PVE includes it in its migration precondition.
pub fn ha_rules(body: &[u8]) -> Result<Vec<HaAffinity>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        rule: Option<String>,
        #[serde(default, rename = "type", deserialize_with = "text")]
        kind: Option<String>,
        #[serde(default, deserialize_with = "text")]
        resources: Option<String>,
        #[serde(default, deserialize_with = "text")]
        nodes: Option<String>,
        #[serde(default, deserialize_with = "text")]
        affinity: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        strict: Option<bool>,
        #[serde(default, deserialize_with = "flag")]
        disable: Option<bool>,
        #[serde(default)]
        errors: Option<serde_json::Value>,
    }

    let is_active = |entry: &Entry| {
        let errors = entry.errors.as_ref().and_then(|errors| errors.as_object());
        entry.kind.as_deref() != Some("resource-affinity")
            && entry.disable != Some(true)
            && errors.is_none_or(serde_json::Map::is_empty)
    };

    let parse = |entry: Entry| {
        let unknown = match (entry.kind.as_deref(), entry.affinity.as_deref()) {
            (Some("node-affinity"), None | Some("positive" | "negative")) => None,
            (Some("node-affinity"), Some(word)) => Some(format!("affinity: {word}")),
            (kind, _) => Some(format!("type: {}", kind.unwrap_or("none"))),
        };
        Ok(HaAffinity {
            name: entry.rule.ok_or("a rule without a name")?,
            resources: list_items(entry.resources.as_deref()).map(str::to_owned).collect(),
            nodes: with_priorities(entry.nodes.as_deref()),
            avoids: entry.affinity.as_deref() == Some("negative"),
            strict: entry.strict == Some(true),
            failback: true,
            unknown,
        })
    };

    data::<Vec<Entry>>(body)?.into_iter().filter(is_active).map(parse).collect()
}

pub fn ha_groups(body: &[u8]) -> Result<Vec<HaAffinity>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        group: Option<String>,
        #[serde(default, deserialize_with = "text")]
        nodes: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        restricted: Option<bool>,
        #[serde(default, deserialize_with = "flag")]
        nofailback: Option<bool>,
    }

    let parse = |entry: Entry| {
        Ok(HaAffinity {
            name: entry.group.ok_or("a group without a name")?,
            resources: Vec::new(),
            nodes: with_priorities(entry.nodes.as_deref()),
            avoids: false,
            strict: entry.restricted == Some(true),
            failback: entry.nofailback != Some(true),
            unknown: None,
        })
    };
    data::<Vec<Entry>>(body)?.into_iter().map(parse).collect()
}

/// PVE keeps lists as typed: separated by commas, semicolons or blanks.
fn list_items(list: Option<&str>) -> impl Iterator<Item = &str> {
    let is_separator = |sign: char| matches!(sign, ',' | ';' | '\0') || sign.is_whitespace();
    list.unwrap_or_default().split(is_separator).filter(|part| !part.is_empty())
}

/// Parses `host1:2,host2`; the default priority is 0.
fn with_priorities(list: Option<&str>) -> Vec<(String, u32)> {
    list_items(list)
        .map(|part| match part.split_once(':') {
            Some((node, priority)) => (node.to_owned(), priority.parse().unwrap_or(0)),
            None => (part.to_owned(), 0),
        })
        .collect()
}

/// `GET /cluster/options`: `ha.shutdown_policy`, from a parsed or an unparsed option.
pub fn shutdown_policy(body: &[u8]) -> Result<Option<String>, String> {
    #[derive(Deserialize)]
    struct Options {
        #[serde(default)]
        ha: Option<serde_json::Value>,
    }

    Ok(match data::<Options>(body)?.ha {
        Some(serde_json::Value::String(line)) => line
            .split(',')
            .find_map(|part| part.trim().strip_prefix("shutdown_policy="))
            .map(str::to_owned),
        Some(value) => {
            value.get("shutdown_policy").and_then(|word| word.as_str()).map(str::to_owned)
        }
        None => None,
    })
}

/// `GET /storage`: the configuration of one storage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StorageEntry {
    pub name: String,
    pub server: Option<String>,
    pub other_servers: Vec<String>,
    pub path: Option<String>,
    pub kind: String,
    pub disabled: bool,
    pub nodes: Option<Vec<String>>,
    pub content: StorageContent,
    /// The storage of its base volume.
    pub base: Option<String>,
}

/// The address or name in `server`, which may end with a port.
fn without_port(server: &str) -> Option<&str> {
    match server.strip_prefix('[') {
        Some(bracketed) => bracketed.split(']').next(),
        None if server.matches(':').count() == 1 => server.split(':').next(),
        None => Some(server),
    }
}

/// The types of storage that PVE itself has. A plugin may name its server under any key.
const BUILT_IN_STORAGES: [&str; 15] = [
    "btrfs",
    "cephfs",
    "cifs",
    "dir",
    "esxi",
    "glusterfs",
    "iscsi",
    "iscsidirect",
    "lvm",
    "lvmthin",
    "nfs",
    "pbs",
    "rbd",
    "zfs",
    "zfspool",
];

/// The servers in a list, in which each may have a port.
fn servers_in(list: &str) -> impl Iterator<Item = String> {
    list_items(Some(list)).filter_map(without_port).map(str::to_owned)
}

pub fn storages(body: &[u8]) -> Result<Vec<StorageEntry>, String> {
    #[derive(Deserialize)]
    struct Entry {
        #[serde(default, deserialize_with = "text")]
        storage: Option<String>,
        #[serde(default, rename = "type", deserialize_with = "text")]
        kind: Option<String>,
        #[serde(default, deserialize_with = "flag")]
        disable: Option<bool>,
        #[serde(default, deserialize_with = "text")]
        nodes: Option<String>,
        #[serde(default, deserialize_with = "text")]
        server: Option<String>,
        #[serde(default, deserialize_with = "text")]
        portal: Option<String>,
        #[serde(default, deserialize_with = "text")]
        monhost: Option<String>,
        #[serde(default, deserialize_with = "text")]
        content: Option<String>,
        #[serde(default, deserialize_with = "text")]
        base: Option<String>,
        #[serde(default, deserialize_with = "text")]
        path: Option<String>,
        #[serde(flatten)]
        others: BTreeMap<String, serde_json::Value>,
    }

    let parse = |entry: Entry| {
        let nodes = entry.nodes.filter(|nodes| !nodes.is_empty());
        let is_plugin =
            entry.kind.as_deref().is_some_and(|kind| !BUILT_IN_STORAGES.contains(&kind));
        let named = [&entry.server, &entry.portal, &entry.monhost].into_iter().flatten();
        let in_other_settings = entry
            .others
            .values()
            .filter_map(|value| value.as_str().filter(|_| is_plugin))
            .flat_map(servers_in)
            .filter(|server| server.parse::<std::net::IpAddr>().is_ok());

        let mut servers = Vec::new();
        for server in named.flat_map(|list| servers_in(list)).chain(in_other_settings) {
            if !servers.contains(&server) {
                servers.push(server);
            }
        }

        let mut servers = servers.into_iter();
        Ok(StorageEntry {
            server: servers.next(),
            other_servers: servers.collect(),
            path: entry.path,
            name: entry.storage.ok_or("a storage without a name")?,
            kind: entry.kind.unwrap_or_default(),
            disabled: entry.disable == Some(true),
            nodes: nodes.map(|nodes| list_items(Some(&nodes)).map(str::to_owned).collect()),
            content: StorageContent::parse(entry.content.as_deref()),
            base: entry.base.and_then(|volume| Some(volume.split_once(':')?.0.to_owned())),
        })
    };
    data::<Vec<Entry>>(body)?.into_iter().map(parse).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_address_in_the_storage_of_a_plugin_names_a_server() {
        let body = br#"{"data":[
            {"storage":"a","type":"truenasplugin","tn_api_host":"192.168.1.30","tn_api_port":443,
             "tn_dataset":"tank/pve","tn_discovery_portal":"10.9.0.30:3260"},
            {"storage":"b","type":"dir","comment":"192.168.1.31"}]}"#;

        let [plugin, built_in] = storages(body).unwrap().try_into().unwrap();

        assert_eq!(plugin.server.as_deref(), Some("192.168.1.30"));
        assert_eq!(plugin.other_servers, ["10.9.0.30"]);
        assert_eq!(built_in.server, None);
    }

    #[test]
    fn one_setting_may_list_several_servers() {
        let body = br#"{"data":[
            {"storage":"a","type":"nvmeof","portals":"10.9.0.30:4420,[fd00::30]:4420"},
            {"storage":"b","type":"rbd","monhost":"10.9.0.31 mon2.lan:6789;10.9.0.33"}]}"#;

        let servers: Vec<Vec<String>> = storages(body)
            .unwrap()
            .into_iter()
            .map(|entry| entry.server.into_iter().chain(entry.other_servers).collect())
            .collect();

        assert_eq!(servers[0], ["10.9.0.30", "fd00::30"]);
        assert_eq!(servers[1], ["10.9.0.31", "mon2.lan", "10.9.0.33"]);
    }

    #[test]
    fn a_job_has_a_storage_for_fleecing_only_if_that_is_enabled() {
        for (option, expected) in [
            (r#"{"enabled":"1","storage":"fast"}"#, Some("fast")),
            (r#"{"enabled":1,"storage":"fast"}"#, Some("fast")),
            (r#""enabled=1,storage=fast""#, Some("fast")),
            (r#""1,storage=fast""#, Some("fast")),
            (r#"{"enabled":"0","storage":"fast"}"#, None),
            (r#""storage=fast""#, None),
            ("null", None),
        ] {
            let body = format!(r#"{{"data":[{{"id":"nightly","fleecing":{option}}}]}}"#);
            let jobs = backup_jobs(body.as_bytes()).unwrap();
            assert_eq!(jobs[0].fleecing.as_deref(), expected, "{option}");
        }
    }

    #[test]
    fn the_server_of_an_iscsi_storage_is_its_portal_without_the_port() {
        for (portal, server) in [
            ("192.168.1.21", "192.168.1.21"),
            ("filer.lan:3260", "filer.lan"),
            ("[fd00::21]:3260", "fd00::21"),
            ("fd00::21", "fd00::21"),
        ] {
            let body =
                format!(r#"{{"data":[{{"storage":"lun","type":"iscsi","portal":"{portal}"}}]}}"#);
            assert_eq!(storages(body.as_bytes()).unwrap()[0].server.as_deref(), Some(server));
        }
    }
}
