//! `/cluster`, `/nodes` itself and `/access`: the asked host's own view, never forwarded.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Map, Value, json};
use spot_model::{GuestKind, HostName};

use super::node::TaskEntry;
use super::versions::HOST_IN_HA;
use super::{Answer, ApiRefusal, RequestContext, ResponseData, bad, failed, host_services};
use crate::guests::{Guest, HaRequested};
use crate::power::Host;
use crate::task::{Caller, Task};
use crate::world::FIGURES_KEPT;

/// A host broadcasts this many entries of its task list.
const TASKS_BROADCAST: usize = 25;

pub(super) fn route(asking: &mut RequestContext, method: &str, rest: &[&str]) -> Answer {
    match (method, rest) {
        ("GET", ["status"]) => audited(asking, &[], status),
        ("GET", ["resources"]) => resources(asking),
        ("GET", ["tasks"]) => {
            asking.takes_only(&[], &[])?;
            Ok(tasks(asking))
        }
        ("GET", ["nextid"]) => {
            let taken: BTreeSet<u32> = asking.world.guests().map(|guest| guest.vmid.0).collect();
            let free = (100..).find(|vmid| !taken.contains(vmid)).unwrap_or(100);
            Ok(json!(free.to_string()).into())
        }
        ("GET", ["config"]) => {
            let names = ["nodes", "totem", "join", "qdevice", "apiversion"];
            Ok(json!(names.map(|name| json!({ "name": name }))).into())
        }
        ("GET", ["config", what @ ("nodes" | "totem" | "join")])
            if asking.world.has_no_cluster() =>
        {
            asking.need("/", "Sys.Audit")?;
            match *what {
                "nodes" => Ok(json!([]).into()),
                "totem" => Ok(Value::Null.into()),
                _ => Err(ApiRefusal::NoCluster),
            }
        }
        ("GET", ["config", "nodes"]) => audited(asking, &[], config_nodes),
        ("GET", ["config", "totem"]) => audited(asking, &[], totem),
        ("GET", ["config", "qdevice"]) => audited(asking, &[], qdevice),
        ("GET", ["config", "join"]) => audited(asking, &["node"], join),
        ("GET", ["options"]) => Ok(options(asking).into()),
        ("GET", ["backup"]) => audited(asking, &[], |asking| asking.world.backup_jobs()),
        ("GET", ["replication"]) => {
            asking.takes_only(&[], &[])?;
            Ok(Value::Array(host_services::replications(asking, false, |_| true)).into())
        }
        ("GET", ["ceph", "flags"]) => {
            asking.need("/", "Sys.Audit")?;
            asking.takes_only(&[], &[])?;
            host_services::flags(asking)
        }
        ("GET", ["ha", "status", "current"]) => audited(asking, &[], ha_current),
        ("GET", ["ha", "status", "manager_status"]) => audited(asking, &[], manager_status),
        ("GET", ["ha", "resources"]) => audited(asking, &["type"], ha_resources),
        ("GET", ["ha", "resources", sid]) => ha_resource(asking, sid),
        ("GET", ["ha", "groups"]) if asking.is_pve_9() => {
            asking.need("/", "Sys.Audit")?;
            Err(failed("cannot index groups: ha groups have been migrated to rules"))
        }
        ("GET", ["ha", "groups"]) => audited(asking, &[], ha_groups),
        ("GET", ["ha", "rules"]) if asking.is_pve_9() => {
            audited(asking, &["type", "resource"], ha_rules)
        }
        ("POST", ["ha", "resources", sid, "migrate" | "relocate"]) => ha_migrate(asking, sid),
        _ => Err(ApiRefusal::NotThere),
    }
}

/// A call that needs Sys.Audit on `/`.
fn audited(
    asking: &RequestContext,
    known: &[&str],
    give: impl FnOnce(&RequestContext) -> Value,
) -> Answer {
    asking.need("/", "Sys.Audit")?;
    asking.takes_only(known, &[])?;
    Ok(give(asking).into())
}

fn status(asking: &RequestContext) -> Value {
    let world = &asking.world;
    // Without a running corosync, PVE makes up an entry for the host itself.
    if world.standalone {
        let host = &world.hosts[&asking.at];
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
        "version": world.hardware.config_version(&asking.at),
        "quorate": u8::from(world.quorate(&asking.at)),
    })];
    entries.extend(hosts.into_iter().map(|host| {
        let mut entry = json!({
            "type": "node",
            "id": format!("node/{}", host.node),
            "name": host.node,
            "nodeid": host.number,
            "local": u8::from(host.name == asking.at),
            "online": u8::from(world.sees(&asking.at, &host.name)),
            "level": "",
        });
        // The host announces its address itself, and PVE keeps it in memory only.
        if announced(asking, host) {
            entry["ip"] = json!(host.address);
        }
        entry
    }));
    Value::Array(entries)
}

/// Whether the asked host has heard from `host` since its own last start.
fn announced(asking: &RequestContext, host: &Host) -> bool {
    let world = &asking.world;
    world.sees(&asking.at, &host.name)
        || host.reported_at.is_some_and(|at| at >= world.hosts[&asking.at].joined_at)
}

/// Whether the asked host still keeps a figure that was broadcast at a time.
fn fresh(asking: &RequestContext) -> impl Fn(Timestamp) -> bool + use<> {
    let now = asking.world.now();
    let joined_at = asking.world.hosts[&asking.at].joined_at;
    let kept = FIGURES_KEPT.try_into().expect("minutes");
    move |at| at >= joined_at && now.duration_since(at) < kept
}

fn resources(asking: &RequestContext) -> Answer {
    asking.takes_only(&["type"], &[])?;
    let kind = asking.word("type", &["vm", "storage", "node", "sdn"])?;
    let wanted = |name: &str| kind.as_deref().is_none_or(|kind| kind == name);
    let seen = asking.world.guests().filter(|guest| wanted("vm") && sees_guest(asking, guest));
    let guests = GuestEntry::of(asking, seen);
    let mut entries = Vec::new();
    if wanted("node") {
        let used = asking.world.used();
        entries.extend(asking.world.hosts().map(|host| {
            let mut entry = node_figures(asking, host, used[&host.name]);
            // Taken from the host's own broadcast, which is kept longer than its figures.
            let since = asking.world.hosts[&asking.at].joined_at;
            if host.reported_at.is_some_and(|at| at >= since) {
                entry.insert("cgroup-mode".into(), json!(2));
                if host.architecture != spot_model::USUAL_ARCHITECTURE {
                    entry.insert("host-arch".into(), json!(host.architecture));
                }
            }
            let word = if asking.world.in_maintenance.contains(&host.name) {
                "maintenance"
            } else {
                "online"
            };
            if asking.since(HOST_IN_HA) {
                entry.insert("hastate".into(), json!(word));
            }
            Value::Object(entry)
        }));
    }
    if wanted("storage") {
        entries.extend(storage_resources(asking));
    }
    if wanted("sdn") {
        entries.extend(asking.world.hosts().filter_map(|host| zone_resource(asking, host)));
    }
    let guests = guests.iter().map(Resource::Guest);
    let all: Vec<Resource<'_>> = guests.chain(entries.iter().map(Resource::Other)).collect();
    Ok(ResponseData::of(&all))
}

/// An entry of `/cluster/resources`.
#[derive(Serialize)]
#[serde(untagged)]
enum Resource<'a> {
    Guest(&'a GuestEntry<'a>),
    Other(&'a Value),
}

pub(super) fn sees_guest(asking: &RequestContext, guest: &Guest) -> bool {
    asking.may(&format!("/vms/{}", guest.vmid), "VM.Audit")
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
    figures: Option<GuestFigures<'a>>,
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
struct GuestFigures<'a> {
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
    pub fn of(
        asking: &'a RequestContext,
        guests: impl Iterator<Item = &'a Guest>,
    ) -> Vec<GuestEntry<'a>> {
        let fresh = fresh(asking);
        let is_pve_9 = asking.is_pve_9();
        guests.map(|guest| GuestEntry::new(asking, guest, &fresh, is_pve_9)).collect()
    }

    fn new(
        asking: &'a RequestContext,
        guest: &'a Guest,
        fresh: &impl Fn(Timestamp) -> bool,
        is_pve_9: bool,
    ) -> GuestEntry<'a> {
        let world = &asking.world;
        let kind = match guest.kind {
            GuestKind::Vm => "qemu",
            GuestKind::Ct => "lxc",
        };
        let known = guest.figures.filter(|figures| fresh(figures.at));
        let figures = known.map(|known| {
            let runs = known.status != "stopped";
            let memory = guest.memory_mib << 20;
            let used = if runs { (memory as f64 * guest.memory) as u64 } else { 0 };
            GuestFigures {
                name: &guest.name,
                template: guest.template.into(),
                uptime: known.uptime,
                cpu: if runs { guest.cpu_share() } else { 0.0 },
                maxcpu: guest.shown_cores(),
                mem: used,
                maxmem: memory,
                disk: 0,
                maxdisk: guest.disks.first().map_or(0, |disk| disk.gib << 30),
                netin: 0,
                netout: known.network,
                diskread: known.disk,
                diskwrite: 0,
                memhost: is_pve_9.then_some(used),
            }
        });
        // A token that may see the guest does not necessarily see its pool.
        let may = |pool: &&str| asking.may(&format!("/pool/{pool}"), "Pool.Audit");
        GuestEntry {
            id: format!("{kind}/{}", guest.vmid),
            kind,
            vmid: guest.vmid.0,
            node: &world.hosts[&guest.host].node,
            status: known.map_or("unknown", |known| known.status),
            figures,
            lock: guest.lock.as_deref(),
            tags: &guest.tags,
            pool: guest.pool.as_deref().filter(may),
            hastate: guest.ha.as_ref().map(|ha| ha.state.as_str()),
        }
    }
}

/// The fields that `/nodes` and `/cluster/resources` share.
fn node_figures(
    asking: &RequestContext,
    host: &Host,
    (cpu, mem): (f64, u64),
) -> Map<String, Value> {
    let world = &asking.world;
    let member = world.sees(&asking.at, &host.name);
    let known = host.reported_at.filter(|at| fresh(asking)(*at));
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
    if !asking.may(&format!("/nodes/{}", host.node), "Sys.Audit") {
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

pub(super) fn nodes(asking: &RequestContext) -> Value {
    let used = asking.world.used();
    let entry = |host: &Host| {
        let mut entry = node_figures(asking, host, used[&host.name]);
        entry.insert("ssl_fingerprint".into(), json!(host.fingerprint));
        Value::Object(entry)
    };
    asking.world.hosts().map(entry).collect()
}

fn storage_resources(asking: &RequestContext) -> Vec<Value> {
    let world = &asking.world;
    let fresh = fresh(asking);
    let mut entries = Vec::new();
    for storage in world.storages.values() {
        let file = &storage.file;
        if file.disabled || !asking.may(&format!("/storage/{}", file.name), "Datastore.Audit") {
            continue;
        }
        let there =
            |host: &&Host| file.hosts.as_ref().is_none_or(|hosts| hosts.contains(&host.name));
        for host in world.hosts().filter(there) {
            let known = host.reported_at.is_some_and(&fresh);
            let active = world.storage_active(storage, &host.name);
            let available = known && (active || !world.sees(&asking.at, &host.name));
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
fn zone_resource(asking: &RequestContext, host: &Host) -> Option<Value> {
    let seen = asking.may("/sdn/zones/localnetwork", "SDN.Audit");
    if !seen {
        return None;
    }
    let node = &host.node;
    if asking.is_pve_9() {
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
fn tasks(asking: &RequestContext) -> ResponseData {
    let world = &asking.world;
    let root = asking.may("/", "Sys.Audit");
    let me = asking.token.caller();
    let mut entries = Vec::new();
    let frozen = world.tasks_frozen.filter(|(_, until)| world.now < *until).map(|(at, _)| at);
    let of_then = |then| -> Vec<Task> {
        world.listed_tasks().filter_map(|task| Task::as_of(task, then)).collect()
    };
    let of_then = frozen.map(of_then);
    let all: Vec<&Task> = match &of_then {
        Some(then) => then.iter().collect(),
        None => world.listed_tasks().collect(),
    };
    let mut of_host: BTreeMap<&HostName, (Vec<&Task>, Vec<&Task>)> = BTreeMap::new();
    for task in all.into_iter().rev() {
        let (running, ended) = of_host.entry(&task.host).or_default();
        if task.running() { running.push(task) } else { ended.push(task) }
    }
    for host in world.hosts().filter(|host| announced(asking, host)) {
        let Some((running, ended)) = of_host.get(&host.name) else { continue };
        let few = TASKS_BROADCAST.saturating_sub(running.len());
        let listed = running.iter().chain(ended.iter().take(few));
        let mine = listed.filter(|task| root || task.caller == me);
        entries.extend(mine.map(|task| cluster_task(&host.node, task)));
    }
    ResponseData::of(&entries)
}

fn cluster_task<'a>(node: &str, task: &'a Task) -> Cow<'a, RawValue> {
    let entry = || {
        let mut entry = TaskEntry::of(node, task);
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

fn config_nodes(asking: &RequestContext) -> Value {
    let entry = |host: &Host| {
        json!({
            "node": host.node,
            "name": host.node,
            "nodeid": host.number.to_string(),
            "quorum_votes": host.votes.to_string(),
            "ring0_addr": host.address,
        })
    };
    asking.world.hosts().map(entry).collect()
}

fn totem(asking: &RequestContext) -> Value {
    json!({
        "cluster_name": asking.world.cluster(),
        "config_version": asking.world.hardware.file_version(&asking.at).to_string(),
        "interface": { "0": { "linknumber": "0" } },
        "ip_version": "ipv4-6",
        "link_mode": "passive",
        "secauth": "on",
        "version": "2",
    })
}

/// The QDevice daemon of the asked host. PVE answers `{}` if it does not run or none is configured.
fn qdevice(asking: &RequestContext) -> Value {
    let world = &asking.world;
    let view = world.view(&asking.at);
    let Some((device, view)) = world.device.as_ref().zip(view) else {
        return json!({});
    };
    if !view.flags.contains(&"Qdevice") {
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

fn join(asking: &RequestContext) -> Value {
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
    let unseen = asking.world.unseen_nodes.iter().zip(2..).map(|(node, number): (_, u32)| {
        json!({ "name": node, "nodeid": number.to_string(), "quorum_votes": "1" })
    });
    json!({
        "nodelist": asking.world.hosts().map(entry).chain(unseen).collect::<Value>(),
        "preferred_node": asking.world.hosts[&asking.at].node,
        "totem": totem(asking),
        "config_digest": asking.world.digest("corosync.conf"),
    })
}

fn options(asking: &RequestContext) -> Value {
    let mut all: BTreeSet<String> = BTreeSet::new();
    for guest in asking.world.guests().filter(|guest| sees_guest(asking, guest)) {
        all.extend(guest.tags());
    }
    if asking.may("/", "Sys.Audit") {
        let mut all = json!({
            "allowed-tags": all, "description": "", "mac_prefix": "BC:24:11",
        });
        if let Some(policy) = &asking.world.shutdown_policy {
            all["ha"] = json!({ "shutdown_policy": policy });
        }
        all
    } else {
        json!({ "allowed-tags": all })
    }
}

/// `Mon Nov 23 04:35:33 2026`, as the HA manager writes it.
fn ha_date(at: Timestamp) -> String {
    at.strftime("%a %b %e %H:%M:%S %Y").to_string()
}

fn ha_services(asking: &RequestContext) -> Vec<Guest> {
    asking.world.guests().filter(|guest| guest.ha.is_some()).cloned().collect()
}

fn sid(guest: &Guest) -> String {
    format!("{}:{}", guest.kind, guest.vmid)
}

fn master(asking: &RequestContext) -> Option<HostName> {
    let quorate = |host: &&Host| asking.world.quorate(&host.name);
    asking.world.hosts().find(quorate).map(|host| host.name.clone())
}

fn ha_current(asking: &RequestContext) -> Value {
    let world = &asking.world;
    let here = &world.hosts[&asking.at].node;
    let quorate = world.quorate(&asking.at);
    let quorum = if quorate { "OK".to_owned() } else { format!("No quorum on node '{here}'!") };
    let mut entries = vec![json!({
        "id": "quorum", "type": "quorum", "node": here,
        "quorate": u8::from(quorate), "status": quorum,
    })];
    let services = ha_services(asking);
    let second = world.now().as_second();
    let date = ha_date(world.now());
    if let Some(master) = master(asking) {
        let node = &world.hosts[&master].node;
        entries.push(json!({
            "id": "master", "type": "master", "node": node, "timestamp": second,
            "status": format!("{node} (active, {date})"),
        }));
    }
    if asking.is_pve_9() {
        entries.push(json!({
            "id": "fencing", "type": "fencing", "node": here, "armed-state": "armed",
            "status": "armed (CRM watchdog active)",
        }));
    }
    for host in world.hosts() {
        let node = &host.node;
        let busy = services.iter().any(|guest| guest.host == host.name);
        let mode = match (world.sees(&asking.at, &host.name), busy) {
            (false, _) => "old timestamp - dead?",
            (true, true) => "active",
            (true, false) => "idle",
        };
        let watchdog = match (asking.is_pve_9(), busy) {
            (false, _) => "",
            (true, true) => ", watchdog active",
            (true, false) => ", watchdog standby",
        };
        entries.push(json!({
            "id": format!("lrm:{node}"), "type": "lrm", "node": node, "timestamp": second,
            "status": format!("{node} ({mode}{watchdog}, {date})"),
        }));
    }
    entries.extend(services.iter().map(|guest| {
        let sid = sid(guest);
        let node = &world.hosts[&guest.host].node;
        let ha = guest.ha.as_ref().expect("filtered");
        json!({
            "id": format!("service:{sid}"), "type": "service", "sid": sid, "node": node,
            "state": ha.state, "crm_state": ha.state, "request_state": ha.requested,
            "status": format!("{sid} ({node}, {})", ha.state),
        })
    }));
    Value::Array(entries)
}

fn manager_status(asking: &RequestContext) -> Value {
    let world = &asking.world;
    let quorate = if world.quorate(&asking.at) { "1" } else { "" };
    let services = ha_services(asking);
    let mut lrm = Map::new();
    let mut nodes = Map::new();
    for host in world.hosts() {
        let state = if world.ha_armed(host) { "active" } else { "wait_for_agent_lock" };
        lrm.insert(
            host.node.clone(),
            json!({
                "mode": "active", "results": {}, "state": state,
                "timestamp": world.now().as_second(),
            }),
        );
        let seen = world.sees(&asking.at, &host.name) && world.ha_sees(&host.name);
        let word = match (seen, world.in_maintenance.contains(&host.name)) {
            (false, _) => "unknown",
            (true, true) => "maintenance",
            (true, false) => "online",
        };
        nodes.insert(host.node.clone(), json!(word));
    }
    let service = |guest: &Guest| {
        let ha = guest.ha.as_ref().expect("filtered");
        let node = &world.hosts[&guest.host].node;
        (sid(guest), json!({ "node": node, "state": ha.state, "uid": world.digest(&sid(guest)) }))
    };
    let service_status: Map<String, Value> = services.iter().map(service).collect();
    let mut manager = json!({
        "node_status": nodes,
        "service_status": service_status,
        "timestamp": world.now().as_second(),
    });
    if world.ha_disarmed {
        manager["disarm"] = json!({ "mode": "freeze", "state": "disarmed" });
    }
    if let Some(master) = master(asking) {
        manager["master_node"] = json!(world.hosts[&master].node);
    }
    json!({
        "lrm_status": lrm,
        "manager_status": manager,
        "quorum": { "node": world.hosts[&asking.at].node, "quorate": quorate },
    })
}

fn ha_entry(asking: &RequestContext, guest: &Guest) -> Value {
    let ha = guest.ha.as_ref().expect("filtered");
    let mut entry = json!({
        "sid": sid(guest),
        "type": guest.kind.to_string(),
        "state": ha.requested,
        "digest": asking.world.digest("resources.cfg"),
    });
    if asking.is_pve_9() && guest.ha_stays {
        entry["failback"] = json!(0);
    }
    if !asking.is_pve_9() && !guest.ha_likes.is_empty() {
        entry["group"] = json!(home(guest));
    }
    entry
}

/// The name of a guest's HA group or rule; each guest has its own.
fn home(guest: &Guest) -> String {
    format!("home-{}", guest.vmid)
}

/// `host1:2,host2:1`, by the names of the nodes.
fn liked_nodes(asking: &RequestContext, guest: &Guest) -> String {
    let node = |(host, likes): (&HostName, &u32)| {
        let node = &asking.world.hosts[host].node;
        if guest.ha_avoids { node.clone() } else { format!("{node}:{likes}") }
    };
    guest.ha_likes.iter().map(node).collect::<Vec<_>>().join(",")
}

fn ha_placed(asking: &RequestContext) -> Vec<Guest> {
    let mut services = ha_services(asking);
    services.retain(|guest| !guest.ha_likes.is_empty());
    services
}

fn ha_groups(asking: &RequestContext) -> Value {
    let group = |guest: &Guest| {
        json!({
            "group": home(guest),
            "type": "group",
            "nodes": liked_nodes(asking, guest),
            "restricted": u8::from(guest.ha_strict),
            "nofailback": u8::from(guest.ha_stays),
            "digest": asking.world.digest("groups.cfg"),
        })
    };
    ha_placed(asking).iter().map(group).collect()
}

fn ha_rules(asking: &RequestContext) -> Value {
    let rule = |guest: &Guest| {
        let mut rule = json!({
            "rule": home(guest),
            "type": "node-affinity",
            "resources": sid(guest),
            "nodes": liked_nodes(asking, guest),
            "strict": u8::from(guest.ha_strict),
            "digest": asking.world.digest("rules.cfg"),
        });
        if guest.ha_avoids {
            rule["affinity"] = json!("negative");
        }
        rule
    };
    ha_placed(asking).iter().map(rule).collect()
}

fn ha_resources(asking: &RequestContext) -> Value {
    ha_services(asking).iter().map(|guest| ha_entry(asking, guest)).collect()
}

fn ha_resource(asking: &RequestContext, wanted: &str) -> Answer {
    asking.need("/", "Sys.Audit")?;
    let services = ha_services(asking);
    let Some(guest) = services.iter().find(|guest| sid(guest) == wanted) else {
        return Err(failed(format!("no such resource '{wanted}'")));
    };
    Ok(ha_entry(asking, guest).into())
}

fn ha_migrate(asking: &mut RequestContext, wanted: &str) -> Answer {
    asking.need("/", "Sys.Console")?;
    asking.takes_only(&["node"], &["node"])?;
    let services = ha_services(asking);
    let Some(guest) = services.iter().find(|guest| sid(guest) == wanted) else {
        return Err(failed(format!("resource '{wanted}' is not HA managed")));
    };
    let node = asking.params["node"].clone();
    let Some(target) = asking.world.by_node(&node).map(|host| host.name.clone()) else {
        return Err(bad("node", format!("no such cluster node '{node}'")));
    };
    asking.need_quorum()?;
    asking.world.ha_set_requested(guest.vmid, HaRequested::Migrate(target));
    let data = if asking.is_pve_9() {
        json!({ "sid": wanted, "requested-node": node })
    } else {
        Value::Null
    };
    Ok(ResponseData::from(data))
}

/// The rights of the asking token itself, which every token may read.
pub(super) fn permissions(asking: &RequestContext) -> Answer {
    asking.takes_only(&["path", "userid"], &[])?;
    let major = asking.world.hosts[&asking.at].major();
    let token = match asking.params.get("userid") {
        Some(other) if *other != asking.token.id => {
            asking.need("/access", "Sys.Audit")?;
            // Other users do not exist here and have no rights.
            let user = asking.token.its_user().filter(|user| user.id == *other);
            let Some(user) = user else { return Ok(Value::Object(Map::new()).into()) };
            user
        }
        Some(_) | None => asking.token.clone(),
    };
    let as_numbers = |rights: BTreeMap<String, bool>| -> Value {
        rights.into_iter().map(|(name, deeper)| (name, json!(u8::from(deeper)))).collect()
    };
    let data: Map<String, Value> = match asking.params.get("path") {
        Some(path) => {
            let rights = asking.world.rights_on(&token, path, major);
            Map::from_iter([(path.clone(), as_numbers(rights))])
        }
        None => asking
            .world
            .all_rights(&token, major)
            .into_iter()
            .map(|(path, rights)| (path, as_numbers(rights)))
            .collect(),
    };
    Ok(Value::Object(data).into())
}

/// Whether a task belongs to the asking token; some lists show only those.
pub(super) fn is_own(asking: &RequestContext, caller: &Caller) -> bool {
    asking.token.caller() == *caller
}
