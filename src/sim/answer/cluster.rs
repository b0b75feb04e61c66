//! `/cluster`, `/nodes` itself and `/access`: the asked host's own view, never forwarded.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Map, Value, json};
use spot_model::{GuestKind, HostName};

use super::tasks::TaskEntry;
use super::versions::HOST_IN_HA;
use super::{Answer, ApiRefusal, RequestContext, ResponseData, ceph, ha, replication};
use crate::guests::Guest;
use crate::power::{Host, Phase};
use crate::task::{Caller, Task};
use crate::world::REPORTS_KEPT;

/// A host broadcasts this many entries of its task list.
const TASKS_BROADCAST: usize = 25;

pub(super) fn route(context: &mut RequestContext, method: &str, subpath: &[&str]) -> Answer {
    match (method, subpath) {
        ("GET", ["status"]) => audited(context, &[], status),
        ("GET", ["resources"]) => resources(context),
        ("GET", ["tasks"]) => {
            context.check_parameters(&[], &[])?;
            Ok(tasks(context))
        }
        ("GET", ["nextid"]) => {
            let taken: BTreeSet<u32> = context.world.guests().map(|guest| guest.vmid.0).collect();
            let free = (100..).find(|vmid| !taken.contains(vmid)).unwrap_or(100);
            Ok(json!(free.to_string()).into())
        }
        ("GET", ["config"]) => {
            let names = ["nodes", "totem", "join", "qdevice", "apiversion"];
            Ok(json!(names.map(|name| json!({ "name": name }))).into())
        }
        ("GET", ["config", what @ ("nodes" | "totem" | "join")])
            if context.world.has_no_cluster() =>
        {
            context.require_privilege("/", "Sys.Audit")?;
            match *what {
                "nodes" => Ok(json!([]).into()),
                "totem" => Ok(Value::Null.into()),
                _ => Err(ApiRefusal::NoCluster),
            }
        }
        ("GET", ["config", "nodes"]) => audited(context, &[], config_nodes),
        ("GET", ["config", "totem"]) => audited(context, &[], totem),
        ("GET", ["config", "qdevice"]) => audited(context, &[], qdevice),
        ("GET", ["config", "join"]) => audited(context, &["node"], join),
        ("GET", ["options"]) => Ok(options(context).into()),
        ("GET", ["backup"]) => audited(context, &[], |context| context.world.backup_jobs()),
        ("GET", ["replication"]) => replication::configured(context),
        ("GET", ["ceph", what @ ("flags" | "status")]) => {
            context.require_privilege("/", "Sys.Audit")?;
            context.check_parameters(&[], &[])?;
            if *what == "flags" { ceph::flags(context) } else { ceph::status(context) }
        }
        (_, ["ha", subpath @ ..]) => ha::route(context, method, subpath),
        _ => Err(ApiRefusal::NotThere),
    }
}

/// A call that needs Sys.Audit on `/`.
pub(super) fn audited(
    context: &RequestContext,
    known: &[&str],
    read: impl FnOnce(&RequestContext) -> Value,
) -> Answer {
    context.require_privilege("/", "Sys.Audit")?;
    context.check_parameters(known, &[])?;
    Ok(read(context).into())
}

fn status(context: &RequestContext) -> Value {
    let world = &context.world;
    // Without a running corosync, PVE makes up an entry for the host itself.
    if world.standalone {
        let host = &world.hosts[&context.executing_host];
        return json!([{
            "type": "node", "id": format!("node/{}", host.node), "name": host.node,
            "ip": host.address, "local": 1, "nodeid": 0, "online": 1, "level": "",
        }]);
    }

    let hosts: Vec<&Host> = world.hosts().collect();
    let mut entries = vec![json!({
        "type": "cluster",
        "id": "cluster",
        "name": world.cluster(),
        "nodes": hosts.len(),
        "version": world.hardware.config_version(&context.executing_host),
        "quorate": u8::from(world.shows_quorum(&context.executing_host)),
    })];

    entries.extend(hosts.into_iter().map(|host| {
        let mut entry = json!({
            "type": "node",
            "id": format!("node/{}", host.node),
            "name": host.node,
            "nodeid": host.number,
            "local": u8::from(host.name == context.executing_host),
            "online": u8::from(world.sees(&context.executing_host, &host.name)),
            "level": "",
        });
        // The host announces its address itself, and PVE keeps it in memory only.
        if has_heard_from(context, host) {
            entry["ip"] = json!(host.address);
        }
        entry
    }));
    Value::Array(entries)
}

/// Whether the asked host has heard from `host` since its own last start.
fn has_heard_from(context: &RequestContext, host: &Host) -> bool {
    let world = &context.world;
    world.sees(&context.executing_host, &host.name)
        || host.reported_at.is_some_and(|at| at >= world.hosts[&context.executing_host].joined_at)
}

/// A test of whether the asked host still keeps the values that were broadcast at a given time.
fn is_still_kept(context: &RequestContext) -> impl Fn(Timestamp) -> bool + use<> {
    let now = context.world.now();
    let joined_at = context.world.hosts[&context.executing_host].joined_at;
    let kept = REPORTS_KEPT.try_into().expect("minutes");
    move |at| at >= joined_at && now.duration_since(at) < kept
}

fn resources(context: &RequestContext) -> Answer {
    context.check_parameters(&["type"], &[])?;
    let kind = context.choice("type", &["vm", "storage", "node", "sdn"])?;
    let wanted = |name: &str| kind.as_deref().is_none_or(|kind| kind == name);

    let seen = context.world.guests().filter(|guest| wanted("vm") && sees_guest(context, guest));
    let guests = GuestEntry::list(context, seen);

    let mut entries = Vec::new();
    if wanted("node") {
        let used = context.world.used();
        entries.extend(context.world.hosts().map(|host| {
            let mut entry = node_entry(context, host, used[&host.name]);
            // PVE keeps these two keys of a host's broadcast for longer than its usage.
            let since = context.world.hosts[&context.executing_host].joined_at;
            if host.reported_at.is_some_and(|at| at >= since) {
                entry.insert("cgroup-mode".into(), json!(2));
                if host.architecture != spot_model::USUAL_ARCHITECTURE {
                    entry.insert("host-arch".into(), json!(host.architecture));
                }
            }
            let word = if context.world.in_maintenance.contains(&host.name) {
                "maintenance"
            } else {
                "online"
            };
            if context.is_at_least(HOST_IN_HA) {
                entry.insert("hastate".into(), json!(word));
            }
            Value::Object(entry)
        }));
    }

    if wanted("storage") {
        entries.extend(storage_resources(context));
    }
    if wanted("sdn") {
        entries.extend(context.world.hosts().filter_map(|host| zone_resource(context, host)));
    }

    let all: Vec<_> =
        guests.iter().map(Resource::Guest).chain(entries.iter().map(Resource::Other)).collect();
    Ok(ResponseData::new(&all))
}

/// An entry of `/cluster/resources`.
#[derive(Serialize)]
#[serde(untagged)]
enum Resource<'a> {
    Guest(&'a GuestEntry<'a>),
    Other(&'a Value),
}

pub(super) fn sees_guest(context: &RequestContext, guest: &Guest) -> bool {
    context.has_privilege(&format!("/vms/{}", guest.vmid), "VM.Audit")
}

/// A guest as the cluster lists it.
#[derive(Serialize)]
pub(super) struct GuestEntry<'a> {
    id: String,
    #[serde(rename = "type")]
    kind: &'static str,
    vmid: u32,
    node: &'a str,
    status: &'static str,
    #[serde(flatten)]
    usage: Option<GuestUsage<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    lock: Option<&'a str>,
    #[serde(skip_serializing_if = "str::is_empty")]
    tags: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pool: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    hastate: Option<&'a str>,
}

/// What its host last broadcast about a guest.
#[derive(Serialize)]
struct GuestUsage<'a> {
    name: &'a str,
    template: u8,
    uptime: u64,
    cpu: f64,
    maxcpu: serde_json::Number,
    mem: u64,
    maxmem: u64,
    disk: u64,
    maxdisk: u64,
    netin: u64,
    netout: u64,
    diskread: u64,
    diskwrite: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    memhost: Option<u64>,
}

impl<'a> GuestEntry<'a> {
    pub fn list(
        context: &'a RequestContext,
        guests: impl Iterator<Item = &'a Guest>,
    ) -> Vec<GuestEntry<'a>> {
        let is_still_kept = is_still_kept(context);
        let is_pve_9 = context.is_pve_9();
        guests.map(|guest| GuestEntry::new(context, guest, &is_still_kept, is_pve_9)).collect()
    }

    fn new(
        context: &'a RequestContext,
        guest: &'a Guest,
        is_still_kept: &impl Fn(Timestamp) -> bool,
        is_pve_9: bool,
    ) -> GuestEntry<'a> {
        let world = &context.world;
        let kind = match guest.kind {
            GuestKind::Vm => "qemu",
            GuestKind::Ct => "lxc",
        };

        let known = guest.last_report.filter(|report| is_still_kept(report.at));
        let usage = known.map(|known| {
            let runs = known.status != "stopped";
            let memory = guest.memory_mib << 20;
            let used = if runs { (memory as f64 * guest.memory) as u64 } else { 0 };
            GuestUsage {
                name: &guest.name,
                template: guest.template.into(),
                uptime: known.uptime,
                cpu: if runs { guest.cpu_share() } else { 0.0 },
                maxcpu: guest.shown_cores(),
                mem: used,
                maxmem: memory,
                disk: 0,
                maxdisk: guest.disks.first().map_or(0, |disk| disk.gib << 30),
                netin: known.received,
                netout: known.sent,
                diskread: known.disk,
                diskwrite: 0,
                memhost: is_pve_9.then_some(used),
            }
        });

        // A token that may see the guest does not necessarily see its pool.
        let sees_pool = |pool: &&str| context.has_privilege(&format!("/pool/{pool}"), "Pool.Audit");
        GuestEntry {
            id: format!("{kind}/{}", guest.vmid),
            kind,
            vmid: guest.vmid.0,
            node: &world.hosts[&guest.host].node,
            status: known.map_or("unknown", |known| known.status),
            usage,
            lock: guest.lock.as_deref(),
            tags: &guest.tags,
            pool: guest.pool.as_deref().filter(sees_pool),
            hastate: guest.ha.as_ref().map(|ha| ha.state.as_str()),
        }
    }
}

/// The fields that `/nodes` and `/cluster/resources` share.
fn node_entry(context: &RequestContext, host: &Host, (cpu, mem): (f64, u64)) -> Map<String, Value> {
    let world = &context.world;
    let member = world.sees(&context.executing_host, &host.name);
    let known = host.reported_at.filter(|at| is_still_kept(context)(*at));
    let status = match (member, known) {
        (false, _) => "offline",
        (true, Some(_)) => "online",
        (true, None) => "unknown",
    };

    let mut entry = Map::new();
    entry.insert("id".into(), json!(format!("node/{}", host.node)));
    entry.insert("node".into(), json!(host.node));
    entry.insert("type".into(), json!("node"));
    entry.insert("status".into(), json!(status));

    if known.is_none() {
        return entry;
    }
    entry.insert("level".into(), json!(""));
    if !context.has_privilege(&format!("/nodes/{}", host.node), "Sys.Audit") {
        return entry;
    }

    entry.insert("maxcpu".into(), json!(host.cores));
    entry.insert("maxmem".into(), json!(host.memory_bytes));
    entry.insert("maxdisk".into(), json!(270_553_174_016_u64));
    if member {
        entry.insert("disk".into(), json!(20_683_005_952_u64));
        entry.insert("cpu".into(), json!(cpu));
        entry.insert("mem".into(), json!(mem));
        entry.insert("uptime".into(), json!(host.reported_uptime));
    }
    entry
}

pub(super) fn nodes(context: &RequestContext) -> Value {
    let used = context.world.used();
    let entry = |host: &Host| {
        let mut entry = node_entry(context, host, used[&host.name]);
        entry.insert("ssl_fingerprint".into(), json!(host.fingerprint));
        Value::Object(entry)
    };
    context.world.hosts().map(entry).collect()
}

fn storage_resources(context: &RequestContext) -> Vec<Value> {
    let world = &context.world;
    let is_still_kept = is_still_kept(context);
    let mut entries = Vec::new();
    for storage in world.storages.values() {
        let file = &storage.file;
        if file.disabled
            || !context.has_privilege(&format!("/storage/{}", file.name), "Datastore.Audit")
        {
            continue;
        }

        let has_storage =
            |host: &&Host| file.hosts.as_ref().is_none_or(|hosts| hosts.contains(&host.name));
        for host in world.hosts().filter(has_storage) {
            let known = host.reported_at.is_some_and(&is_still_kept);
            let active = world.storage_active(storage, &host.name);
            // For a host that has left, PVE keeps showing the last broadcast.
            let available = known && (active || !world.sees(&context.executing_host, &host.name));

            let mut entry = json!({
                "id": format!("storage/{}/{}", host.node, file.name),
                "storage": file.name,
                "node": host.node,
                "type": "storage",
                "plugintype": file.kind,
                "status": if available { "available" } else { "unknown" },
                "shared": u8::from(file.shared),
                "content": file.content,
            });
            if available {
                entry["disk"] = json!(20_683_010_048_u64);
                entry["maxdisk"] = json!(270_553_174_016_u64);
            }
            entries.push(entry);
        }
    }
    entries
}

/// The zone that PVE lists for every host, whether it exists or not.
fn zone_resource(context: &RequestContext, host: &Host) -> Option<Value> {
    if !context.has_privilege("/sdn/zones/localnetwork", "SDN.Audit") {
        return None;
    }

    let node = &host.node;
    if context.is_pve_9() {
        return Some(json!({
            "id": format!("network/{node}/zone/localnetwork"), "type": "network", "node": node,
            "network": "localnetwork", "network-type": "zone", "status": "ok",
        }));
    }
    Some(json!({
        "id": format!("sdn/{node}/localnetwork"), "type": "sdn", "node": node,
        "sdn": "localnetwork", "status": "ok",
    }))
}

/// The task lists that all hosts broadcast; the list of a host that is off stays as it was.
fn tasks(context: &RequestContext) -> ResponseData {
    let world = &context.world;
    let sees_all = context.has_privilege("/", "Sys.Audit");
    let caller = context.token.caller();

    let frozen_at = world.tasks_frozen.filter(|(_, until)| world.now < *until).map(|(at, _)| at);
    let tasks_then: Option<Vec<Task>> = frozen_at
        .map(|then| world.listed_tasks().filter_map(|task| Task::as_of(task, then)).collect());
    let all: Vec<&Task> = match &tasks_then {
        Some(then) => then.iter().collect(),
        None => world.listed_tasks().collect(),
    };

    let mut by_host: BTreeMap<&HostName, (Vec<&Task>, Vec<&Task>)> = BTreeMap::new();
    for task in all.into_iter().rev() {
        let (running, ended) = by_host.entry(&task.host).or_default();
        if task.running() { running.push(task) } else { ended.push(task) }
    }

    let mut entries = Vec::new();
    for host in world.hosts().filter(|host| has_heard_from(context, host)) {
        let Some((running, ended)) = by_host.get(&host.name) else { continue };
        let room_for_ended = TASKS_BROADCAST.saturating_sub(running.len());
        let visible = running
            .iter()
            .chain(ended.iter().take(room_for_ended))
            .filter(|task| sees_all || task.caller == caller);
        entries.extend(visible.map(|task| cluster_task(&host.node, task)));
    }
    ResponseData::new(&entries)
}

fn cluster_task<'a>(node: &str, task: &'a Task) -> Cow<'a, RawValue> {
    let entry = || {
        let mut entry = TaskEntry::new(node, task);
        entry.pstart = None;
        if task.running() {
            entry.status = None;
        } else {
            entry.pid = None;
        }
        to_raw_value(&entry).expect("JSON that was made here can be written")
    };

    if task.running() {
        return Cow::Owned(entry());
    }
    Cow::Borrowed(task.listed.get_or_init(entry))
}

fn config_nodes(context: &RequestContext) -> Value {
    let entry = |host: &Host| {
        json!({
            "node": host.node,
            "name": host.node,
            "nodeid": host.number.to_string(),
            "quorum_votes": host.votes.to_string(),
            "ring0_addr": host.address,
        })
    };
    context.world.hosts().map(entry).collect()
}

fn totem(context: &RequestContext) -> Value {
    json!({
        "cluster_name": context.world.cluster(),
        "config_version": context.world.hardware.file_version(&context.executing_host).to_string(),
        "interface": { "0": { "linknumber": "0" } },
        "ip_version": "ipv4-6",
        "link_mode": "passive",
        "secauth": "on",
        "version": "2",
    })
}

/// The QDevice daemon of the asked host. PVE answers `{}` if it does not run or none is configured.
fn qdevice(context: &RequestContext) -> Value {
    let world = &context.world;
    let view = world.view(&context.executing_host);
    let Some((device, view)) = world.device.as_ref().zip(view) else {
        return json!({});
    };

    // systemd stops corosync-qdevice at the start of a shutdown, long before the API.
    let is_shutting_down = world.hosts[&context.executing_host].phase == Phase::Stopping;
    if is_shutting_down || !view.flags.contains(&"Qdevice") {
        return json!({});
    }

    let connected = view.device.is_some_and(|(cast, _)| cast > 0);
    let ffsplit = device.algorithm == crate::file::DeviceKind::Ffsplit;
    let last = world.now().strftime("%Y-%m-%dT%H:%M:%S");
    let mut entry = json!({
        "Model": "Net",
        "QNetd host": format!("{}:5403", device.server),
        "State": if connected { "Connected" } else { "Connect failed" },
        "Algorithm": if ffsplit { "Fifty-Fifty split" } else { "LMS" },
        "Tie-breaker": "Node with lowest node ID",
    });
    let vote = if connected { " (cast vote)" } else { "" };
    entry["Last poll call"] = json!(format!("{last}{vote}"));
    entry
}

fn join(context: &RequestContext) -> Value {
    let entry = |host: &Host| {
        json!({
            "name": host.node,
            "nodeid": host.number.to_string(),
            "quorum_votes": host.votes.to_string(),
            "ring0_addr": host.address,
            "pve_addr": host.address,
            "pve_fp": host.fingerprint,
        })
    };
    let unseen = context.world.unseen_nodes.iter().zip(2..).map(|(node, number): (_, u32)| {
        json!({ "name": node, "nodeid": number.to_string(), "quorum_votes": "1" })
    });

    json!({
        "nodelist": context.world.hosts().map(entry).chain(unseen).collect::<Value>(),
        "preferred_node": context.world.hosts[&context.executing_host].node,
        "totem": totem(context),
        "config_digest": context.world.digest("corosync.conf"),
    })
}

fn options(context: &RequestContext) -> Value {
    let tags: BTreeSet<String> = context
        .world
        .guests()
        .filter(|guest| sees_guest(context, guest))
        .flat_map(Guest::tags)
        .collect();

    if context.has_privilege("/", "Sys.Audit") {
        let mut options = json!({
            "allowed-tags": tags, "description": "", "mac_prefix": "BC:24:11",
        });
        if let Some(policy) = &context.world.shutdown_policy {
            options["ha"] = json!({ "shutdown_policy": policy });
        }
        options
    } else {
        json!({ "allowed-tags": tags })
    }
}

/// The rights of the asking token itself, which every token may read.
pub(super) fn permissions(context: &RequestContext) -> Answer {
    context.check_parameters(&["path", "userid"], &[])?;
    let major = context.world.hosts[&context.executing_host].major();
    let token = match context.params.get("userid") {
        Some(other) if *other != context.token.id => {
            context.require_privilege("/access", "Sys.Audit")?;
            // Other users do not exist here and have no rights.
            let Some(user) = context.token.its_user().filter(|user| user.id == *other) else {
                return Ok(Value::Object(Map::new()).into());
            };
            user
        }
        Some(_) | None => context.token.clone(),
    };

    let as_numbers = |rights: BTreeMap<String, bool>| -> Value {
        rights.into_iter().map(|(name, propagates)| (name, json!(u8::from(propagates)))).collect()
    };
    let data: Map<String, Value> = match context.params.get("path") {
        Some(path) => {
            let rights = context.world.rights_on(&token, path, major);
            std::iter::once((path.clone(), as_numbers(rights))).collect()
        }
        None => context
            .world
            .all_rights(&token, major)
            .into_iter()
            .map(|(path, rights)| (path, as_numbers(rights)))
            .collect(),
    };
    Ok(Value::Object(data).into())
}

/// Whether a task belongs to the asking token; some lists show only those.
pub(super) fn is_own(context: &RequestContext, caller: &Caller) -> bool {
    context.token.caller() == *caller
}
