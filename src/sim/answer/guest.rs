//! `/nodes/{n}/qemu/{vmid}` and `/nodes/{n}/lxc/{vmid}`: config, state, power and migration of one
//! guest.
//!
//! The order of the checks is recorded: right, forwarding, parameters, guest. Most failures occur
//! in the task; only what PVE refuses at once is refused here.

use std::time::Duration;

use serde_json::{Map, Value, json};
use spot_model::{GuestKind, Mac, Vmid};

use super::node::{forwarded, live_entry};
use super::{Answer, ApiRefusal, RequestContext, bad_parameter, failed, migration, past};
use crate::flapping::GuestAction;
use crate::guests::{Guest, GuestRunState, HaRequested};
use crate::tally::SafetyRule;
use crate::task::TaskAction;
use crate::world::World;

/// The timeout of a shutdown if the request has none.
const SHUTDOWN_TIMEOUT: u64 = 60;

pub(super) fn route(
    context: RequestContext,
    method: &str,
    node: &str,
    kind: GuestKind,
    vmid: &str,
    subpath: &[&str],
) -> Answer {
    let acl_path = format!("/vms/{vmid}");
    let is_vm = kind == GuestKind::Vm;
    let privilege = match (method, subpath) {
        ("GET", ["config" | "pending" | "rrddata"] | ["status", "current"]) => "VM.Audit",
        ("GET", ["migrate"]) if is_vm || major_of(&context, node) >= 9 => "VM.Migrate",
        ("POST", ["migrate"]) => "VM.Migrate",
        ("POST", ["status", "start" | "shutdown" | "stop" | "suspend" | "resume"]) => {
            "VM.PowerMgmt"
        }
        _ => return Err(ApiRefusal::NotThere),
    };

    // PVE checks the type of the number before any right, but its range only later.
    let Ok(number) = vmid.parse::<u32>() else {
        return Err(bad_parameter("vmid", format!("type check ('integer') failed - got '{vmid}'")));
    };
    context.require_privilege(&acl_path, privilege)?;

    let vmid = Vmid(number);
    if subpath == ["rrddata"] {
        return past::of_guest(&context, vmid);
    }

    let known = known_parameters(method, subpath, kind);
    forwarded(context, node, known, |context| {
        if number < 100 {
            return Err(bad_parameter(
                "vmid",
                "invalid format - value does not look like a valid VM ID\n",
            ));
        }

        match (method, subpath) {
            ("GET", ["config"]) => {
                local_guest(context, kind, vmid).map(|guest| config(context, guest).into())
            }
            ("GET", ["pending"]) => {
                local_guest(context, kind, vmid).map(|guest| pending(context, guest).into())
            }
            ("GET", ["status", "current"]) => {
                local_guest(context, kind, vmid).map(|guest| current(context, guest).into())
            }
            ("GET", ["migrate"]) => migration::precondition(context, kind, vmid),
            ("POST", ["migrate"]) => migration::migrate(context, kind, vmid),
            ("POST", ["status", "start"]) => start(context, kind, vmid),
            ("POST", ["status", "shutdown"]) => shut_down(context, kind, vmid),
            ("POST", ["status", "stop"]) => stop(context, kind, vmid),
            ("POST", ["status", "suspend"]) => suspend(context, kind, vmid),
            ("POST", ["status", "resume"]) => resume(context, kind, vmid),
            _ => Err(ApiRefusal::NotThere),
        }
    })
}

fn major_of(context: &RequestContext, node: &str) -> u32 {
    context.world.by_node(node).map_or(8, |host| host.major())
}

pub(super) fn known_parameters(
    method: &str,
    subpath: &[&str],
    kind: GuestKind,
) -> &'static [&'static str] {
    match (method, subpath, kind) {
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
pub(super) fn local_guest<'a>(
    context: &'a RequestContext,
    kind: GuestKind,
    vmid: Vmid,
) -> Result<&'a Guest, ApiRefusal> {
    context
        .world
        .guest(vmid)
        .filter(|guest| guest.host == context.executing_host && guest.kind == kind)
        .ok_or_else(|| {
            let directory = if kind == GuestKind::Ct { "lxc" } else { "qemu-server" };
            let node = &context.world.hosts[&context.executing_host].node;
            failed(format!(
                "Configuration file 'nodes/{node}/{directory}/{vmid}.conf' does not exist"
            ))
        })
}

pub(super) fn require_unlocked(guest: &Guest) -> Result<(), ApiRefusal> {
    match guest.lock_error() {
        None => Ok(()),
        Some(error) => Err(failed(error)),
    }
}

/// The MAC address of a guest's first network card, derived from its number.
fn default_mac(Vmid(number): Vmid) -> String {
    format!("BC:24:11:00:{:02X}:{:02X}", number / 256 % 256, number % 256)
}

impl World {
    /// Where the memory of a VM is saved: shared storages come first, then those with files.
    fn state_storage<'a>(&self, guest: &'a Guest) -> &'a str {
        let rank = |name: &&'a String| {
            let kind = self.storages.get(*name).map(|storage| storage.file.kind.as_str());
            let has_files = matches!(kind, Some("dir" | "nfs" | "cifs" | "cephfs" | "btrfs"));
            (self.is_shared(name), has_files.then_some(*name), std::cmp::Reverse(*name))
        };

        let takes_state = |name: &&String| {
            self.storages.get(*name).is_none_or(|storage| {
                let has = |kind: &str| storage.file.content.contains(kind);
                has("images") || has("vm-state") || !has("vm-vol")
            })
        };

        let of_disks =
            guest.disks.iter().map(|disk| &disk.storage).filter(takes_state).max_by_key(rank);
        guest.config.get("vmstatestorage").or(of_disks).map_or("local", String::as_str)
    }

    /// The MAC address of a guest's first network card, as configured.
    pub fn mac_of(&self, guest: Vmid) -> Option<Mac> {
        let keys = config_keys(self, self.guest(guest)?);
        let (_, line) = keys.iter().rfind(|(key, _)| key == "net0")?;
        line.as_str()?.split([',', '=']).find_map(|word| word.parse().ok())
    }
}

/// The lines of a guest's config file, in order.
pub(super) fn config_keys(world: &World, guest: &Guest) -> Vec<(String, Value)> {
    let mut keys = hardware_keys(guest);
    let mut add = |key: &str, value: Value| keys.push((key.to_owned(), value));
    for (key, line) in guest.current_config() {
        add(key, json!(line));
    }

    if guest.onboot {
        add("onboot", json!(1));
    }
    if let Some(text) = startup(guest) {
        add("startup", json!(text));
    }
    if guest.protection {
        add("protection", json!(1));
    }
    if guest.template {
        add("template", json!(1));
    }
    if !guest.tags.is_empty() {
        add("tags", json!(guest.tags));
    }
    if let Some(lock) = &guest.lock {
        add("lock", json!(lock));
    }

    if guest.hibernated {
        let storage = world.state_storage(guest);
        let vmid = guest.vmid;
        add("vmstate", json!(format!("{storage}:{vmid}/vm-{vmid}-state-suspend.raw")));
        add("runningmachine", json!("pc-i440fx-9.2+pve1"));
        add("runningcpu", json!("kvm64,enforce,+kvm_pv_eoi,+kvm_pv_unhalt"));
    }
    keys
}

/// The config lines for the name, processors, memory, network card, disks and PCI devices.
fn hardware_keys(guest: &Guest) -> Vec<(String, Value)> {
    let mut keys: Vec<(String, Value)> = Vec::new();
    let mut add = |key: &str, value: Value| keys.push((key.to_owned(), value));
    add("cores", json!(guest.cores));
    let volume = |storage: &str, index: usize, gib: u64| {
        let vmid = guest.vmid;
        format!("{storage}:{vmid}/vm-{vmid}-disk-{index}.raw,size={gib}G")
    };

    match guest.kind {
        GuestKind::Vm => {
            add("memory", json!(guest.memory_mib.to_string()));
            add("name", json!(guest.name));
            let tail = guest.vmid.0;
            if !guest.disks.is_empty() {
                add("boot", json!("order=scsi0"));
            }
            add("net0", json!(format!("virtio={},bridge=vmbr0", default_mac(guest.vmid))));
            add("ostype", json!("l26"));
            add("scsihw", json!("virtio-scsi-pci"));
            add("smbios1", json!(format!("uuid=4b4f5d52-0e29-4d0e-a0c4-{tail:012}")));

            for (index, disk) in guest.disks.iter().enumerate() {
                add(&format!("scsi{index}"), json!(volume(&disk.storage, index, disk.gib)));
            }
            for (index, address) in guest.hostpci.iter().enumerate() {
                add(&format!("hostpci{index}"), json!(address));
            }
        }
        GuestKind::Ct => {
            add("arch", json!("amd64"));
            add("hostname", json!(guest.name));
            add("memory", json!(guest.memory_mib));
            add("ostype", json!("debian"));
            add("swap", json!(0));
            let hwaddr = default_mac(guest.vmid);
            add("net0", json!(format!("name=eth0,bridge=vmbr0,hwaddr={hwaddr},type=veth")));

            for (index, disk) in guest.disks.iter().enumerate() {
                let line = volume(&disk.storage, index, disk.gib);
                if index == 0 {
                    add("rootfs", json!(line));
                } else {
                    // The web UI includes a new mount point in backups.
                    add(&format!("mp{}", index - 1), json!(format!("{line},backup=1")));
                }
            }
        }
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

fn config(context: &RequestContext, guest: &Guest) -> Value {
    let mut all: Map<String, Value> = config_keys(context.world, guest).into_iter().collect();
    all.insert("digest".into(), digest(context, guest));
    Value::Object(all)
}

/// Changes with the config, like PVE's digest.
fn digest(context: &RequestContext, guest: &Guest) -> Value {
    json!(context.world.digest(&format!("{:?}", config_keys(context.world, guest))))
}

fn pending(context: &RequestContext, guest: &Guest) -> Value {
    let mut entries: Vec<Value> = config_keys(context.world, guest)
        .into_iter()
        .map(|(key, value)| json!({ "key": key, "value": value }))
        .collect();
    entries.push(json!({ "key": "digest", "value": digest(context, guest) }));
    Value::Array(entries)
}

fn current(context: &RequestContext, guest: &Guest) -> Value {
    let mut entry = live_entry(context, guest);
    entry["ha"] = match &guest.ha {
        None => json!({ "managed": 0 }),
        Some(ha) if context.is_pve_9() => json!({ "managed": 1, "state": ha.state }),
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

/// HA requests return a task that ends with OK at once; the HA manager does the work later.
pub(super) fn ha_request(
    context: &mut RequestContext,
    guest: &Guest,
    kind: &str,
    text: &str,
    requested: HaRequested,
) -> Answer {
    let at = context.executing_host.clone();
    let caller = context.token.caller();
    let action = match &requested {
        HaRequested::Start => GuestAction::Start,
        HaRequested::Stop => GuestAction::Stop,
        HaRequested::Migrate(to) => GuestAction::Move { from: at.clone(), to: to.clone() },
    };
    context.world.count_request(guest.vmid, action);

    let id = context.world.begin_task(&at, kind, Some(guest.vmid), &caller, TaskAction::Nothing);
    context.world.add_to_task_log(id, text);
    context.world.queue_task_step(id, Duration::from_millis(700), crate::task::Step::Done);

    if let Some(ha) =
        context.world.guests.get_mut(&guest.vmid).and_then(|managed| managed.ha.as_mut())
    {
        match requested {
            HaRequested::Start => ha.requested = "started".into(),
            HaRequested::Stop => ha.requested = "stopped".into(),
            HaRequested::Migrate(_) => {}
        }
    }
    context.world.ha_set_requested(guest.vmid, requested);
    Ok(Value::String(context.world.upid(id)).into())
}

fn answer_with_task(
    context: &mut RequestContext,
    kind: &str,
    vmid: Vmid,
    action: TaskAction,
) -> Answer {
    let at = context.executing_host.clone();
    let caller = context.token.caller();
    let id = context.world.begin_task(&at, kind, Some(vmid), &caller, action);
    Ok(Value::String(context.world.upid(id)).into())
}

fn start(context: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    context.require_quorum()?;
    let on_host =
        context.world.guest(vmid).filter(|guest| guest.host == context.executing_host).cloned();
    if let Some(guest) = &on_host {
        if guest.ha.is_some() {
            let text = format!("Requesting HA start for {} {vmid}", guest.kind_in_capitals());
            return ha_request(context, guest, "hastart", &text, HaRequested::Start);
        }
        if kind == GuestKind::Ct && guest.run != GuestRunState::Stopped {
            return Err(failed(format!("CT {vmid} already running")));
        }
    }

    let name = if kind == GuestKind::Ct { "vzstart" } else { "qmstart" };
    answer_with_task(context, name, vmid, TaskAction::Start)
}

fn shut_down(context: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let force = context.flag("forceStop")?;
    let timeout = context.number("timeout")?;
    let guest = local_guest(context, kind, vmid)?.clone();
    let seconds = timeout.or(guest.startup.down.map(u64::from)).unwrap_or(SHUTDOWN_TIMEOUT);

    if guest.ha.is_some() {
        let text = format!("Requesting HA stop for {} {vmid}", guest.kind_in_capitals());
        return ha_request(context, &guest, "hastop", &text, HaRequested::Stop);
    }

    if kind == GuestKind::Ct && guest.run == GuestRunState::Stopped {
        return Err(failed(format!("CT {vmid} not running")));
    }
    if !matches!(guest.run, GuestRunState::Running | GuestRunState::Stopped) && !force {
        return Err(failed("VM is paused - cannot shutdown"));
    }
    if force {
        let what = format!("{kind} {vmid} was asked to stop hard where it heeds no shutdown");
        context.world.broken(SafetyRule::Guests, what);
    }

    let name = if kind == GuestKind::Ct { "vzshutdown" } else { "qmshutdown" };
    answer_with_task(
        context,
        name,
        vmid,
        TaskAction::ShutDown { force, timeout: Duration::from_secs(seconds) },
    )
}

fn stop(context: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let guest = local_guest(context, kind, vmid)?.clone();
    context.world.broken(SafetyRule::Guests, format!("{kind} {vmid} was asked to stop hard"));

    if guest.ha.is_some() {
        let text = format!("Requesting HA stop for {} {vmid}", guest.kind_in_capitals());
        return ha_request(context, &guest, "hastop", &text, HaRequested::Stop);
    }
    if kind == GuestKind::Ct && guest.run == GuestRunState::Stopped {
        return Err(failed(format!("CT {vmid} not running")));
    }

    let name = if kind == GuestKind::Ct { "vzstop" } else { "qmstop" };
    answer_with_task(context, name, vmid, TaskAction::Stop)
}

/// Pauses a guest, or suspends it to disk; the rights for the latter are checked in this order.
fn suspend(context: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    if kind == GuestKind::Ct {
        return Err(failed("checkpointing containers is not simulated"));
    }

    let to_disk = context.flag("todisk")?;
    if context.params.contains_key("statestorage") && !to_disk {
        let text = if context.is_pve_9() {
            "missing property required by 'statestorage'"
        } else {
            "missing property - 'statestorage' requires this property"
        };
        return Err(bad_parameter("todisk", text));
    }

    let guest = local_guest(context, kind, vmid)?.clone();
    if to_disk {
        context.require_privilege(&format!("/vms/{vmid}"), "VM.Config.Disk")?;
        let default_storage = context.world.state_storage(&guest).to_owned();
        let storage = context.params.get("statestorage").cloned().unwrap_or(default_storage);
        context.require_privilege(&format!("/storage/{storage}"), "Datastore.AllocateSpace")?;
    }

    if guest.run == GuestRunState::Stopped {
        return Err(failed(format!("VM {vmid} not running")));
    }
    if !to_disk {
        return answer_with_task(context, "qmpause", vmid, TaskAction::Pause);
    }

    if guest.ha.is_some() {
        return Err(failed("Cannot suspend HA managed VM to disk"));
    }
    if !guest.hostpci.is_empty() {
        return Err(failed("cannot suspend VM to disk due to passed-through PCI device(s)"));
    }
    context.require_quorum()?;
    // During a backup, it is the task that fails.
    if guest.lock.as_deref() != Some("backup") {
        require_unlocked(&guest)?;
    }
    answer_with_task(context, "qmsuspend", vmid, TaskAction::Hibernate)
}

fn resume(context: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let guest = local_guest(context, kind, vmid)?.clone();
    if guest.hibernated {
        return answer_with_task(context, "qmresume", vmid, TaskAction::Start);
    }
    if guest.run == GuestRunState::Stopped {
        return Err(failed(format!("{} {vmid} not running", guest.kind_in_capitals())));
    }
    answer_with_task(context, "qmresume", vmid, TaskAction::Resume)
}
