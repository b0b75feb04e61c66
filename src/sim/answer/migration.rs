//! `/nodes/{n}/{qemu,lxc}/{vmid}/migrate`: PVE's check of a migration (`GET`), and its start
//! (`POST`).

use std::time::Duration;

use serde_json::{Map, Value, json};
use spot_model::{GuestKind, HostName, Vmid};

use super::guest::{ha_request, known_parameters, local_guest, require_unlocked};
use super::{Answer, ApiRefusal, RequestContext, bad_parameter, failed, versions};
use crate::guests::{Guest, GuestRunState, HaRequested};
use crate::task::{RESTART_PATIENCE, TaskAction};

/// All other hosts, with PVE's names for them.
fn other_hosts(context: &RequestContext) -> Vec<(HostName, String)> {
    context
        .world
        .hosts()
        .filter(|host| host.name != context.executing_host)
        .map(|host| (host.name.clone(), host.node.clone()))
        .collect()
}

/// Storages of the guest that are missing on a host.
fn missing_storages(context: &RequestContext, guest: &Guest, host: &HostName) -> Vec<String> {
    let is_available = |storage: &str| {
        context.world.storages.get(storage).is_some_and(|storage| {
            storage.file.hosts.as_ref().is_none_or(|hosts| hosts.contains(host))
        })
    };
    guest
        .disks
        .iter()
        .map(|disk| disk.storage.clone())
        .filter(|storage| !is_available(storage))
        .collect()
}

/// HA resources on a host that must not run beside the guest.
fn blocking(context: &RequestContext, guest: &Guest, host: &HostName) -> Option<Value> {
    let is_on_host =
        |vmid: &&Vmid| context.world.guest(**vmid).is_some_and(|other| other.host == *host);
    let known = context.is_pve_9() && guest.ha.is_some();
    let sids: Vec<Value> = guest
        .ha_apart
        .iter()
        .filter(is_on_host)
        .map(|vmid| json!({ "sid": sid(context, *vmid), "cause": "resource-affinity" }))
        .collect();
    (known && !sids.is_empty()).then(|| json!({ "blocking-ha-resources": sids }))
}

/// Adds the HA resources that migrate together with the guest.
fn add_dependents(context: &RequestContext, guest: &Guest, data: &mut Value) {
    let sids: Vec<String> = guest.ha_with.iter().map(|vmid| sid(context, *vmid)).collect();
    if context.is_pve_9() && guest.ha.is_some() && !sids.is_empty() {
        data["dependent-ha-resources"] = json!(sids);
    }
}

fn sid(context: &RequestContext, vmid: Vmid) -> String {
    let kind = context.world.guest(vmid).map_or(GuestKind::Vm, |guest| guest.kind);
    format!("{kind}:{vmid}")
}

pub(super) fn precondition(context: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let guest = local_guest(context, kind, vmid)?;
    context.require_quorum()?;

    let mut data = match kind {
        GuestKind::Ct => container_precondition(context, guest),
        GuestKind::Vm => {
            require_unlocked(guest)?;
            vm_precondition(context, guest)
        }
    };
    add_dependents(context, guest, &mut data);
    Ok(data.into())
}

fn container_precondition(context: &RequestContext, guest: &Guest) -> Value {
    let running = u8::from(guest.run != GuestRunState::Stopped);
    let mut allowed = Vec::new();
    let mut not_allowed = Map::new();
    for (host, node) in other_hosts(context) {
        match blocking(context, guest, &host) {
            None => allowed.push(node),
            Some(why) => {
                not_allowed.insert(node, why);
            }
        }
    }
    json!({ "running": running, "allowed-nodes": allowed, "not-allowed-nodes": not_allowed })
}

fn vm_precondition(context: &RequestContext, guest: &Guest) -> Value {
    let running = u8::from(guest.run != GuestRunState::Stopped);
    let mut allowed = Vec::new();
    let mut not_allowed = Map::new();
    for (host, node) in other_hosts(context) {
        let missing = missing_storages(context, guest, &host);
        if let Some(why) = blocking(context, guest, &host) {
            not_allowed.insert(node, why);
        } else if missing.is_empty() {
            allowed.push(node.clone());
            // PVE also lists allowed nodes here, with an empty entry.
            not_allowed.insert(node, json!({}));
        } else {
            not_allowed.insert(node, json!({ "unavailable_storages": missing }));
        }
    }

    let local_disks = local_disks(context, guest);
    let mut resources: Vec<String> =
        (0..guest.hostpci.len()).map(|index| format!("hostpci{index}")).collect();
    resources.extend(guest.config.keys().filter(|key| key.starts_with("usb")).cloned());

    let mut data = json!({
        "running": running, "local_disks": local_disks, "local_resources": resources,
    });
    if running == 0 || context.is_at_least(versions::ALLOWED_WHILE_RUNNING) {
        data["allowed_nodes"] = json!(allowed);
        data["not_allowed_nodes"] = json!(not_allowed);
    }
    if context.is_at_least(versions::MAPPED) {
        data["mapped-resources"] = json!([]);
    }
    if context.is_at_least(versions::MAPPED_IN_FULL) {
        data["mapped-resource-info"] = json!({});
    }
    if context.is_pve_9() {
        data["has-dbus-vmstate"] = json!(1);
    }
    data
}

/// The volumes of a VM on local storages: its disks, then those that its `config` names.
fn local_disks(context: &RequestContext, guest: &Guest) -> Vec<Value> {
    let vmid = guest.vmid;
    let disks: Vec<Value> = guest
        .disks
        .iter()
        .enumerate()
        .filter(|(_, disk)| !context.world.is_shared(&disk.storage))
        .map(|(index, disk)| {
            let mut entry = json!({
                "cdrom": 0, "drivename": format!("scsi{index}"), "is_attached": 1,
                "is_tpmstate": 0, "is_unused": 0, "is_vmstate": 0, "replicate": 1, "shared": 0,
                "size": disk.gib << 30,
                "volid": format!("{}:{vmid}/vm-{vmid}-disk-{index}.raw", disk.storage),
            });
            if context.is_pve_9() {
                entry["is_cloudinit"] = json!(0);
            }
            entry
        })
        .collect();

    let further = context.world.local_lines(guest).into_iter().map(|(key, volume, line)| {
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

    disks.into_iter().chain(further).collect()
}

/// The parameters of a migration, except its target.
struct MigrationOptions {
    online: bool,
    with_local_disks: bool,
    restart: bool,
    with_conntrack_state: bool,
    /// How many seconds a container may take to stop.
    timeout: Option<u64>,
    /// In KiB per second; 0 means no limit.
    bwlimit: Option<u64>,
}

fn read_options(context: &RequestContext, kind: GuestKind) -> Result<MigrationOptions, ApiRefusal> {
    context.check_parameters(known_parameters("POST", &["migrate"], kind), &["target"])?;
    let online = context.flag("online")?;
    let with_local_disks = context.flag("with-local-disks")?;
    let restart = context.flag("restart")?;
    let with_conntrack_state = context.flag("with-conntrack-state")?;
    let timeout = if kind == GuestKind::Ct { context.number("timeout")? } else { None };

    for name in ["force", "migration_type", "migration_network"] {
        if context.params.contains_key(name) {
            return Err(bad_parameter(name, "Only root may use this option."));
        }
    }

    let bwlimit = match context.params.get("bwlimit").map(|text| text.parse::<u64>()) {
        Some(Ok(kib)) => Some(kib),
        Some(Err(_)) => return Err(bad_parameter("bwlimit", "type check ('number') failed")),
        None => None,
    };

    Ok(MigrationOptions {
        online,
        with_local_disks,
        restart,
        with_conntrack_state,
        timeout,
        bwlimit,
    })
}

/// PVE's refusal of a running guest, if the options do not say how to move it.
fn check_mode(guest: &Guest, options: &MigrationOptions) -> Result<(), ApiRefusal> {
    if guest.run == GuestRunState::Stopped || guest.ha.is_some() || options.online {
        return Ok(());
    }
    match guest.kind {
        GuestKind::Vm => Err(failed("can't migrate running VM without --online")),
        GuestKind::Ct if options.restart => Ok(()),
        GuestKind::Ct => {
            Err(failed("can't migrate running container without --online or --restart"))
        }
    }
}

pub(super) fn migrate(context: &mut RequestContext, kind: GuestKind, vmid: Vmid) -> Answer {
    let options = read_options(context, kind)?;
    context.require_quorum()?;

    let node = context.params["target"].clone();
    if context.world.hosts[&context.executing_host].node == node {
        return Err(bad_parameter("target", "target is local node."));
    }
    let Some(to) = context.world.by_node(&node).map(|host| host.name.clone()) else {
        return Err(failed(format!("no such cluster node '{node}'")));
    };

    let guest = local_guest(context, kind, vmid)?.clone();
    let running = guest.run != GuestRunState::Stopped;
    if kind == GuestKind::Vm {
        require_unlocked(&guest)?;
    }
    check_mode(&guest, &options)?;
    if let Some(storage) = missing_storages(context, &guest, &to).first() {
        return Err(failed(format!("storage '{storage}' is not available on node '{node}'")));
    }

    context.count_move_to_absent(&to, &format!("{kind} {vmid} was asked to move"));
    let is_replicated_live = !guest.replicated_to.is_empty() && kind == GuestKind::Vm && running;
    if is_replicated_live && !guest.replicated_to.contains(&to) {
        return Err(failed(format!(
            "Cannot live-migrate replicated VM to node '{node}' - not a replication target. Use 'force' to override."
        )));
    }
    if kind == GuestKind::Ct && running {
        context.world.count_restart_on(&guest, &to);
    }

    let at = context.executing_host.clone();
    let caller = context.token.caller();
    if guest.ha.is_some() {
        let text = format!(
            "Requesting HA migration for {} {vmid} to node {node}",
            guest.kind_in_capitals()
        );
        return ha_request(context, &guest, "hamigrate", &text, HaRequested::Migrate(to));
    }

    let local = context.world.bytes_to_copy(&guest, &to);
    let copies_disks = options.with_local_disks || !running || kind == GuestKind::Ct;
    let action = TaskAction::Migrate {
        to,
        local_bytes: if copies_disks { local } else { 0 },
        restart: kind == GuestKind::Ct && running,
        patience: options.timeout.map_or(RESTART_PATIENCE, Duration::from_secs),
        bytes_per_second: options.bwlimit.filter(|kib| *kib > 0).map(|kib| kib * 1024),
    };

    let name = if kind == GuestKind::Ct { "vzmigrate" } else { "qmigrate" };
    let id = context.world.begin_task(&at, name, Some(vmid), &caller, action);
    if options.with_conntrack_state {
        context.world.add_to_task_log(id, "migrating the conntrack state of the VM's connections");
    }
    Ok(Value::String(context.world.upid(id)).into())
}
