//! `/nodes/{n}/qemu/{vmid}` and `/nodes/{n}/lxc/{vmid}`: config, state, power and migration of one
//! guest.
//!
//! The order of the checks is recorded: right, forwarding, parameters, guest. Most failures occur
//! in the task; only what PVE refuses at once is refused here.

use std::time::Duration;

use serde_json::{Map, Value, json};
use spot_model::{GuestKind, HostName, Mac, Vmid};

use super::node::{forwarded, live_entry};
use super::{Answer, ApiRefusal, RequestContext, bad, failed, past, versions};
use crate::flapping::GuestAction;
use crate::guests::{Guest, GuestRunState, HaRequested};
use crate::tally::SafetyRule;
use crate::task::{RESTART_PATIENCE, TaskAction};
use crate::world::World;

/// The timeout of a shutdown if the request has none.
const SHUTDOWN_TIMEOUT: u64 = 60;

pub(super) fn route(
    asking: RequestContext,
    method: &str,
    node: &str,
    kind: GuestKind,
    vmid: &str,
    rest: &[&str],
) -> Answer {
    let own = format!("/vms/{vmid}");
    let qemu = kind == GuestKind::Vm;
    let needs = match (method, rest) {
        ("GET", ["config" | "pending" | "rrddata"] | ["status", "current"]) => "VM.Audit",
        ("GET", ["migrate"]) if qemu || major_of(&asking, node) >= 9 => "VM.Migrate",
        ("POST", ["migrate"]) => "VM.Migrate",
        ("POST", ["status", "start" | "shutdown" | "stop" | "suspend" | "resume"]) => {
            "VM.PowerMgmt"
        }
        _ => return Err(ApiRefusal::NotThere),
    };
    // PVE checks the type of the number before any right, but its range only later.
    let Ok(number) = vmid.parse::<u32>() else {
        return Err(bad("vmid", format!("type check ('integer') failed - got '{vmid}'")));
    };
    asking.need(&own, needs)?;
    let vmid = Vmid(number);
    if rest == ["rrddata"] {
        return past::of_guest(&asking, vmid);
    }
    let known = known_parameters(method, rest, kind);
    forwarded(asking, node, known, |asking| {
        if number < 100 {
            return Err(bad("vmid", "invalid format - value does not look like a valid VM ID\n"));
        }
        match (method, rest) {
            ("GET", ["config"]) => {
                here(asking, kind, vmid).map(|guest| config(asking, guest).into())
            }
            ("GET", ["pending"]) => {
                here(asking, kind, vmid).map(|guest| pending(asking, guest).into())
            }
            ("GET", ["status", "current"]) => {
                here(asking, kind, vmid).map(|guest| current(asking, guest).into())
            }
            ("GET", ["migrate"]) => precondition(asking, kind, vmid),
            ("POST", ["migrate"]) => migrate(asking, kind, vmid),
            ("POST", ["status", "start"]) => start(asking, kind, vmid),
            ("POST", ["status", "shutdown"]) => shut_down(asking, kind, vmid),
            ("POST", ["status", "stop"]) => stop(asking, kind, vmid),
            ("POST", ["status", "suspend"]) => suspend(asking, kind, vmid),
            ("POST", ["status", "resume"]) => resume(asking, kind, vmid),
            _ => Err(ApiRefusal::NotThere),
        }
    })
}

fn major_of(asking: &RequestContext, node: &str) -> u32 {
    asking.world.by_node(node).map_or(8, |host| host.major())
}

fn known_parameters(method: &str, rest: &[&str], kind: GuestKind) -> &'static [&'static str] {
    match (method, rest, kind) {
        ("GET", ["config"], _) => &["current", "snapshot"],
        ("GET", ["migrate"], _) => &["target"],
        ("POST", ["migrate"], GuestKind::Vm) => &[
            "target",
            "online",
            "with-local-disks",
            "targetstorage",
            "bwlimit",
            "force",
            "migration_type",
            "migration_network",
            "with-conntrack-state",
        ],
        ("POST", ["migrate"], GuestKind::Ct) => {
            &["target", "restart", "timeout", "target-storage", "bwlimit", "online"]
        }
        ("POST", ["status", "start"], GuestKind::Vm) => {
            &["timeout", "skiplock", "machine", "targetstorage"]
        }
        ("POST", ["status", "start"], GuestKind::Ct) => &["debug", "skiplock"],
        ("POST", ["status", "shutdown"], GuestKind::Vm) => {
            &["timeout", "forceStop", "keepActive", "skiplock"]
        }
        ("POST", ["status", "shutdown"], GuestKind::Ct) => &["timeout", "forceStop"],
        ("POST", ["status", "stop"], _) => &["timeout", "overrule-shutdown", "skiplock"],
        ("POST", ["status", "suspend"], GuestKind::Vm) => &["todisk", "statestorage", "skiplock"],
        ("POST", ["status", "resume"], GuestKind::Vm) => &["skiplock", "nocheck"],
        _ => &[],
    }
}

/// The guest, if its config is on the executing host.
fn here<'a>(
    asking: &'a RequestContext,
    kind: GuestKind,
    vmid: Vmid,
) -> Result<&'a Guest, ApiRefusal> {
    let guest = asking.world.guest(vmid);
    guest.filter(|guest| guest.host == asking.at && guest.kind == kind).ok_or_else(|| {
        let folder = if kind == GuestKind::Ct { "lxc" } else { "qemu-server" };
        let node = &asking.world.hosts[&asking.at].node;
        failed(format!("Configuration file 'nodes/{node}/{folder}/{vmid}.conf' does not exist"))
    })
}

fn unlocked(guest: &Guest) -> Result<(), ApiRefusal> {
    match &guest.lock {
        None => Ok(()),
        Some(lock) => Err(failed(format!("{} is locked ({lock})", guest.kind_in_capitals()))),
    }
}

/// The MAC address of a guest's first network card, derived from its number.
fn default_mac(Vmid(number): Vmid) -> String {
    format!("BC:24:11:00:{:02X}:{:02X}", number / 256 % 256, number % 256)
}

impl World {
    /// The MAC address of a guest's first network card, as configured.
    pub fn mac_of(&self, guest: Vmid) -> Option<Mac> {
        let keys = config_keys(self.guest(guest)?);
        let (_, line) = keys.iter().rfind(|(key, _)| key == "net0")?;
        line.as_str()?.split([',', '=']).find_map(|word| word.parse().ok())
    }
}

/// The lines of a guest's config file, in order.
pub(super) fn config_keys(guest: &Guest) -> Vec<(String, Value)> {
    let mut keys: Vec<(String, Value)> = Vec::new();
    let mut put = |key: &str, value: Value| keys.push((key.to_owned(), value));
    put("cores", json!(guest.cores));
    let volume = |storage: &str, index: usize, gib: u64| {
        let vmid = guest.vmid;
        format!("{storage}:{vmid}/vm-{vmid}-disk-{index}.raw,size={gib}G")
    };
    match guest.kind {
        GuestKind::Vm => {
            put("memory", json!(guest.memory_mib.to_string()));
            put("name", json!(guest.name));
            let tail = guest.vmid.0;
            if !guest.disks.is_empty() {
                put("boot", json!("order=scsi0"));
            }
            put("net0", json!(format!("virtio={},bridge=vmbr0", default_mac(guest.vmid))));
            put("ostype", json!("l26"));
            put("scsihw", json!("virtio-scsi-pci"));
            put("smbios1", json!(format!("uuid=4b4f5d52-0e29-4d0e-a0c4-{tail:012}")));
            for (index, disk) in guest.disks.iter().enumerate() {
                put(&format!("scsi{index}"), json!(volume(&disk.storage, index, disk.gib)));
            }
            for (index, address) in guest.hostpci.iter().enumerate() {
                put(&format!("hostpci{index}"), json!(address));
            }
        }
        GuestKind::Ct => {
            put("arch", json!("amd64"));
            put("hostname", json!(guest.name));
            put("memory", json!(guest.memory_mib));
            put("ostype", json!("debian"));
            put("swap", json!(0));
            let hwaddr = default_mac(guest.vmid);
            put("net0", json!(format!("name=eth0,bridge=vmbr0,hwaddr={hwaddr},type=veth")));
            for (index, disk) in guest.disks.iter().enumerate() {
                let key = if index == 0 { "rootfs".into() } else { format!("mp{}", index - 1) };
                put(&key, json!(volume(&disk.storage, index, disk.gib)));
            }
        }
    }
    for (key, line) in &guest.config {
        put(key, json!(line));
    }
    if guest.onboot {
        put("onboot", json!(1));
    }
    if let Some(text) = startup(guest) {
        put("startup", json!(text));
    }
    if guest.protection {
        put("protection", json!(1));
    }
    if guest.template {
        put("template", json!(1));
    }
    if !guest.tags.is_empty() {
        put("tags", json!(guest.tags));
    }
    if let Some(lock) = &guest.lock {
        put("lock", json!(lock));
    }
    if guest.hibernated {
        let storage = guest.disks.first().map_or("local", |disk| disk.storage.as_str());
        let vmid = guest.vmid;
        put("vmstate", json!(format!("{storage}:{vmid}/vm-{vmid}-state-suspend.raw")));
        put("runningmachine", json!("pc-i440fx-9.2+pve1"));
        put("runningcpu", json!("kvm64,enforce,+kvm_pv_eoi,+kvm_pv_unhalt"));
    }
    keys
}

fn startup(guest: &Guest) -> Option<String> {
    let parts =
        [("order", guest.startup.order), ("up", guest.startup.up), ("down", guest.startup.down)];
    let written: Vec<String> = parts
        .iter()
        .filter_map(|(name, value)| value.map(|value| format!("{name}={value}")))
        .collect();
    (!written.is_empty()).then(|| written.join(","))
}

fn config(asking: &RequestContext, guest: &Guest) -> Value {
    let mut all: Map<String, Value> = config_keys(guest).into_iter().collect();
    all.insert("digest".into(), digest(asking, guest));
    Value::Object(all)
}

/// Changes with the config, like PVE's digest.
fn digest(asking: &RequestContext, guest: &Guest) -> Value {
    json!(asking.world.digest(&format!("{:?}", config_keys(guest))))
}

fn pending(asking: &RequestContext, guest: &Guest) -> Value {
    let mut entries: Vec<Value> = config_keys(guest)
        .into_iter()
        .map(|(key, value)| json!({ "key": key, "value": value }))
        .collect();
    entries.push(json!({ "key": "digest", "value": digest(asking, guest) }));
    Value::Array(entries)
}

fn current(asking: &RequestContext, guest: &Guest) -> Value {
    let mut entry = live_entry(asking, guest);
    entry["ha"] = match &guest.ha {
        None => json!({ "managed": 0 }),
        Some(ha) if asking.is_pve_9() => json!({ "managed": 1, "state": ha.state }),
        Some(ha) => json!({ "managed": 1, "state": ha.state, "group": null }),
    };
    if guest.kind == GuestKind::Vm {
        entry["qmpstatus"] = json!(guest.run.word());
        if guest.run != GuestRunState::Stopped {
            let tap = format!("tap{}i0", guest.vmid);
            entry["running-machine"] = json!(guest.qemu.machine() + "+pve0");
            entry["nics"] = json!({ tap: { "netin": 0, "netout": 0 } });
        }
    }
    entry
}

/// All other hosts, with PVE's names for them.
fn others(asking: &RequestContext) -> Vec<(HostName, String)> {
    asking
        .world
        .hosts()
        .filter(|host| host.name != asking.at)
        .map(|host| (host.name.clone(), host.node.clone()))
        .collect()
}

/// Storages of the guest that are missing on a host.
fn lacking(asking: &RequestContext, guest: &Guest, host: &HostName) -> Vec<String> {
    let there = |storage: &str| {
        asking.world.storages.get(storage).is_some_and(|storage| {
            storage.file.hosts.as_ref().is_none_or(|hosts| hosts.contains(host))
        })
    };
    let missing = guest.disks.iter().map(|disk| disk.storage.clone());
    missing.filter(|storage| !there(storage)).collect()
}

/// HA resources on a host that must not run beside the guest.
fn blocking(asking: &RequestContext, guest: &Guest, host: &HostName) -> Option<Value> {
    let is_on_host =
        |vmid: &&Vmid| asking.world.guest(**vmid).is_some_and(|other| other.host == *host);
    let known = asking.is_pve_9() && guest.ha.is_some();
    let sids: Vec<Value> = guest
        .ha_apart
        .iter()
        .filter(is_on_host)
        .map(|vmid| json!({ "sid": sid(asking, *vmid), "cause": "resource-affinity" }))
        .collect();
    (known && !sids.is_empty()).then(|| json!({ "blocking-ha-resources": sids }))
}

/// HA resources that migrate together with the guest.
fn dependents(asking: &RequestContext, guest: &Guest, data: &mut Value) {
    let sids: Vec<String> = guest.ha_with.iter().map(|vmid| sid(asking, *vmid)).collect();
    if asking.is_pve_9() && guest.ha.is_some() && !sids.is_empty() {
        data["dependent-ha-resources"] = json!(sids);
    }
}

fn sid(asking: &RequestContext, vmid: Vmid) -> String {
    let kind = asking.world.guest(vmid).map_or(GuestKind::Vm, |guest| guest.kind);
    format!("{kind}:{vmid}")
}

fn precondition(asking: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let guest = here(asking, kind, vmid)?;
    asking.need_quorum()?;
    let running = u8::from(guest.run != GuestRunState::Stopped);
    if kind == GuestKind::Ct {
        let mut allowed = Vec::new();
        let mut not_allowed = Map::new();
        for (host, node) in others(asking) {
            match blocking(asking, guest, &host) {
                None => allowed.push(node),
                Some(why) => drop(not_allowed.insert(node, why)),
            }
        }
        let mut data = json!({
            "running": running, "allowed-nodes": allowed, "not-allowed-nodes": not_allowed,
        });
        dependents(asking, guest, &mut data);
        return Ok(data.into());
    }
    unlocked(guest)?;
    let mut allowed = Vec::new();
    let mut not_allowed = Map::new();
    for (host, node) in others(asking) {
        let missing = lacking(asking, guest, &host);
        if let Some(why) = blocking(asking, guest, &host) {
            not_allowed.insert(node, why);
        } else if missing.is_empty() {
            allowed.push(node.clone());
            // PVE also lists allowed nodes here, with an empty entry.
            not_allowed.insert(node, json!({}));
        } else {
            not_allowed.insert(node, json!({ "unavailable_storages": missing }));
        }
    }
    let local_disks: Vec<Value> = guest
        .disks
        .iter()
        .enumerate()
        .filter(|(_, disk)| !asking.world.is_shared(&disk.storage))
        .map(|(index, disk)| {
            let mut entry = json!({
                "cdrom": 0, "drivename": format!("scsi{index}"), "is_attached": 1,
                "is_tpmstate": 0, "is_unused": 0, "is_vmstate": 0, "replicate": 1, "shared": 0,
                "size": disk.gib << 30,
                "volid": format!("{}:{vmid}/vm-{vmid}-disk-{index}.raw", disk.storage),
            });
            if asking.is_pve_9() {
                entry["is_cloudinit"] = json!(0);
            }
            entry
        })
        .collect();
    let lines = asking.world.local_lines(guest);
    let further = lines.into_iter().map(|(key, volume, line)| {
        let image = u8::from(line.split(',').any(|option| option == "media=cdrom"));
        let mut entry = json!({
            "cdrom": image, "drivename": key, "is_attached": u8::from(!key.starts_with("unused")),
            "is_tpmstate": u8::from(key == "tpmstate0"), "is_vmstate": 0,
            "is_unused": u8::from(key.starts_with("unused")),
            "replicate": u8::from(!line.contains("replicate=0")), "shared": 0, "volid": volume,
        });
        if image == 0
            && let Some(snapshot) = guest.config.get("parent")
        {
            entry["referenced_in_snapshot"] = json!({ snapshot: 1 });
        }
        entry
    });
    let local_disks: Vec<Value> = local_disks.into_iter().chain(further).collect();
    let mut resources: Vec<String> =
        (0..guest.hostpci.len()).map(|index| format!("hostpci{index}")).collect();
    resources.extend(guest.config.keys().filter(|key| key.starts_with("usb")).cloned());
    let mut data = json!({
        "running": running, "local_disks": local_disks, "local_resources": resources,
    });
    if running == 0 || asking.since(versions::ALLOWED_WHILE_RUNNING) {
        data["allowed_nodes"] = json!(allowed);
        data["not_allowed_nodes"] = json!(not_allowed);
    }
    if asking.since(versions::MAPPED) {
        data["mapped-resources"] = json!([]);
    }
    if asking.since(versions::MAPPED_IN_FULL) {
        data["mapped-resource-info"] = json!({});
    }
    if asking.is_pve_9() {
        data["has-dbus-vmstate"] = json!(1);
    }
    dependents(asking, guest, &mut data);
    Ok(data.into())
}

fn migrate(asking: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    asking.takes_only(known_parameters("POST", &["migrate"], kind), &["target"])?;
    let online = asking.flag("online")?;
    let with_disks = asking.flag("with-local-disks")?;
    let restart = asking.flag("restart")?;
    let with_connections = asking.flag("with-conntrack-state")?;
    let patience = if kind == GuestKind::Ct { asking.number("timeout")? } else { None };
    for name in ["force", "migration_type", "migration_network"] {
        if asking.params.contains_key(name) {
            return Err(bad(name, "Only root may use this option."));
        }
    }
    let limit = match asking.params.get("bwlimit").map(|text| text.parse::<u64>()) {
        Some(Ok(kib)) => Some(kib),
        Some(Err(_)) => return Err(bad("bwlimit", "type check ('number') failed")),
        None => None,
    };
    asking.need_quorum()?;
    let node = asking.params["target"].clone();
    if asking.world.hosts[&asking.at].node == node {
        return Err(bad("target", "target is local node."));
    }
    let Some(to) = asking.world.by_node(&node).map(|host| host.name.clone()) else {
        return Err(failed(format!("no such cluster node '{node}'")));
    };
    let guest = here(asking, kind, vmid)?.clone();
    let running = guest.run != GuestRunState::Stopped;
    if kind == GuestKind::Vm {
        unlocked(&guest)?;
    }
    match kind {
        GuestKind::Vm if running && !online && guest.ha.is_none() => {
            return Err(failed("can't migrate running VM without --online"));
        }
        GuestKind::Ct if running && !restart && !online && guest.ha.is_none() => {
            let text = "can't migrate running container without --online or --restart";
            return Err(failed(text));
        }
        GuestKind::Vm | GuestKind::Ct => {}
    }
    if let Some(storage) = lacking(asking, &guest, &to).first() {
        return Err(failed(format!("storage '{storage}' is not available on node '{node}'")));
    }
    asking.count_move_to_absent(&to, &format!("{kind} {vmid} was asked to move"));
    let copied = !guest.replicated_to.is_empty() && kind == GuestKind::Vm && running;
    if copied && !guest.replicated_to.contains(&to) {
        return Err(failed(format!(
            "Cannot live-migrate replicated VM to node '{node}' - not a replication target. Use 'force' to override."
        )));
    }
    if kind == GuestKind::Ct && running {
        asking.world.count_restart_on(&guest, &to);
    }
    let at = asking.at.clone();
    let caller = asking.token.caller();
    if guest.ha.is_some() {
        let text = format!(
            "Requesting HA migration for {} {vmid} to node {node}",
            guest.kind_in_capitals()
        );
        return ha_request(asking, &guest, "hamigrate", &text, HaRequested::Migrate(to));
    }
    let local = asking.world.bytes_to_copy(&guest, &to);
    let takes_disks = with_disks || !running || kind == GuestKind::Ct;
    let aim = TaskAction::Migrate {
        to,
        local_bytes: if takes_disks { local } else { 0 },
        restart: kind == GuestKind::Ct && running,
        patience: patience.map_or(RESTART_PATIENCE, Duration::from_secs),
        bytes_per_second: limit.filter(|kib| *kib > 0).map(|kib| kib * 1024),
    };
    let name = if kind == GuestKind::Ct { "vzmigrate" } else { "qmigrate" };
    let id = asking.world.begin(&at, name, Some(vmid), &caller, aim);
    if with_connections {
        asking.world.log(id, "migrating the conntrack state of the VM's connections");
    }
    Ok(Value::String(asking.world.upid(id)).into())
}

/// HA requests return a task that ends with OK at once; the HA manager does the work later.
fn ha_request(
    asking: &mut RequestContext,
    guest: &Guest,
    kind: &str,
    text: &str,
    requested: HaRequested,
) -> Answer {
    let at = asking.at.clone();
    let caller = asking.token.caller();
    let act = match &requested {
        HaRequested::Start => GuestAction::Start,
        HaRequested::Stop => GuestAction::Stop,
        HaRequested::Migrate(to) => GuestAction::Move { from: at.clone(), to: to.clone() },
    };
    asking.world.count_act(guest.vmid, act);
    let id = asking.world.begin(&at, kind, Some(guest.vmid), &caller, TaskAction::Nothing);
    asking.world.log(id, text);
    asking.world.then(id, Duration::from_millis(700), crate::task::Step::Done);
    if let Some(ha) = asking.world.guests.get_mut(&guest.vmid).and_then(|g| g.ha.as_mut()) {
        match requested {
            HaRequested::Start => ha.requested = "started".into(),
            HaRequested::Stop => ha.requested = "stopped".into(),
            HaRequested::Migrate(_) => {}
        }
    }
    asking.world.ha_set_requested(guest.vmid, requested);
    Ok(Value::String(asking.world.upid(id)).into())
}

fn begin(asking: &mut RequestContext, kind: &str, vmid: Vmid, aim: TaskAction) -> Answer {
    let at = asking.at.clone();
    let caller = asking.token.caller();
    let id = asking.world.begin(&at, kind, Some(vmid), &caller, aim);
    Ok(Value::String(asking.world.upid(id)).into())
}

fn start(asking: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    asking.need_quorum()?;
    let there = asking.world.guest(vmid).filter(|guest| guest.host == asking.at).cloned();
    if let Some(guest) = &there {
        if guest.ha.is_some() {
            let text = format!("Requesting HA start for {} {vmid}", guest.kind_in_capitals());
            return ha_request(asking, guest, "hastart", &text, HaRequested::Start);
        }
        if kind == GuestKind::Ct && guest.run != GuestRunState::Stopped {
            return Err(failed(format!("CT {vmid} already running")));
        }
    }
    let name = if kind == GuestKind::Ct { "vzstart" } else { "qmstart" };
    begin(asking, name, vmid, TaskAction::Start)
}

fn shut_down(asking: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let force = asking.flag("forceStop")?;
    let timeout = asking.number("timeout")?;
    let guest = here(asking, kind, vmid)?.clone();
    let waits = timeout.or(guest.startup.down.map(u64::from)).unwrap_or(SHUTDOWN_TIMEOUT);
    if guest.ha.is_some() {
        let text = format!("Requesting HA stop for {} {vmid}", guest.kind_in_capitals());
        return ha_request(asking, &guest, "hastop", &text, HaRequested::Stop);
    }
    if kind == GuestKind::Ct && guest.run == GuestRunState::Stopped {
        return Err(failed(format!("CT {vmid} not running")));
    }
    if matches!(guest.run, GuestRunState::Paused | GuestRunState::Suspended) && !force {
        return Err(failed("VM is paused - cannot shutdown"));
    }
    if force {
        let what = format!("{kind} {vmid} was asked to stop hard where it heeds no shutdown");
        asking.world.broken(SafetyRule::Guests, what);
    }
    let name = if kind == GuestKind::Ct { "vzshutdown" } else { "qmshutdown" };
    begin(asking, name, vmid, TaskAction::ShutDown { force, timeout: Duration::from_secs(waits) })
}

fn stop(asking: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let guest = here(asking, kind, vmid)?.clone();
    asking.world.broken(SafetyRule::Guests, format!("{kind} {vmid} was asked to stop hard"));
    if guest.ha.is_some() {
        let text = format!("Requesting HA stop for {} {vmid}", guest.kind_in_capitals());
        return ha_request(asking, &guest, "hastop", &text, HaRequested::Stop);
    }
    if kind == GuestKind::Ct && guest.run == GuestRunState::Stopped {
        return Err(failed(format!("CT {vmid} not running")));
    }
    let name = if kind == GuestKind::Ct { "vzstop" } else { "qmstop" };
    begin(asking, name, vmid, TaskAction::Stop)
}

/// Pauses a guest, or suspends it to disk; the rights for the latter are checked in this order.
fn suspend(asking: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    if kind == GuestKind::Ct {
        return Err(failed("checkpointing containers is not simulated"));
    }
    let to_disk = asking.flag("todisk")?;
    if asking.params.contains_key("statestorage") && !to_disk {
        let text = if asking.is_pve_9() {
            "missing property required by 'statestorage'"
        } else {
            "missing property - 'statestorage' requires this property"
        };
        return Err(bad("todisk", text));
    }
    let guest = here(asking, kind, vmid)?.clone();
    if to_disk {
        asking.need(&format!("/vms/{vmid}"), "VM.Config.Disk")?;
        let own = guest.disks.first().map_or("local", |disk| disk.storage.as_str()).to_owned();
        let storage = asking.params.get("statestorage").cloned().unwrap_or(own);
        asking.need(&format!("/storage/{storage}"), "Datastore.AllocateSpace")?;
    }
    if guest.run == GuestRunState::Stopped {
        return Err(failed(format!("VM {vmid} not running")));
    }
    if !to_disk {
        return begin(asking, "qmpause", vmid, TaskAction::Pause);
    }
    if guest.ha.is_some() {
        return Err(failed("Cannot suspend HA managed VM to disk"));
    }
    if !guest.hostpci.is_empty() {
        return Err(failed("cannot suspend VM to disk due to passed-through PCI device(s)"));
    }
    asking.need_quorum()?;
    unlocked(&guest)?;
    begin(asking, "qmsuspend", vmid, TaskAction::Hibernate)
}

fn resume(asking: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let guest = here(asking, kind, vmid)?.clone();
    if guest.hibernated {
        return begin(asking, "qmresume", vmid, TaskAction::Start);
    }
    if guest.run == GuestRunState::Stopped {
        return Err(failed(format!("{} {vmid} not running", guest.kind_in_capitals())));
    }
    begin(asking, "qmresume", vmid, TaskAction::Resume)
}
