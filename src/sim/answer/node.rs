//! `/nodes/{n}`: what a host reports about itself; requests for other hosts are forwarded.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};
use spot_model::{GuestKind, HostName, Mac};

use super::{
    Answer, ApiRefusal, PROXY_PATIENCE, RequestContext, ResponseData, bad_parameter, ceph, failed,
    guest, host_services, past, replication, report, tasks, versions,
};
use crate::guests::{Guest, GuestRunState};
use crate::power::{Host, RequestedBy};
use crate::world::{Storage, World};

/// The build numbers of the recorded servers.
const REPOID_8: &str = "2606ac850d46da29";
const REPOID_9: &str = "14a22df35955d97d";

const INDEX: [&str; 40] = [
    "aplinfo",
    "apt",
    "capabilities",
    "ceph",
    "certificates",
    "config",
    "disks",
    "dns",
    "firewall",
    "hardware",
    "hosts",
    "journal",
    "lxc",
    "migrateall",
    "netstat",
    "network",
    "qemu",
    "query-url-metadata",
    "replication",
    "report",
    "rrd",
    "rrddata",
    "scan",
    "sdn",
    "services",
    "spiceshell",
    "startall",
    "status",
    "stopall",
    "storage",
    "subscription",
    "suspendall",
    "syslog",
    "tasks",
    "termproxy",
    "time",
    "version",
    "vncshell",
    "vzdump",
    "wakeonlan",
];

/// The services of a host, and whether each runs.
const SERVICES: [(&str, bool); 19] = [
    ("chrony", true),
    ("corosync", true),
    ("cron", false),
    ("ksmtuned", false),
    ("postfix", false),
    ("pve-cluster", true),
    ("pve-firewall", false),
    ("pve-ha-crm", true),
    ("pve-ha-lrm", true),
    ("pvedaemon", true),
    ("pvefw-logger", false),
    ("pveproxy", true),
    ("pvescheduler", true),
    ("pvestatd", true),
    ("spiceproxy", false),
    ("sshd", true),
    ("syslog", false),
    ("systemd-journald", false),
    ("systemd-timesyncd", false),
];

pub(super) fn route(
    mut context: RequestContext,
    method: &str,
    node: &str,
    subpath: &[&str],
) -> Answer {
    let acl_path = format!("/nodes/{node}");
    match (method, subpath) {
        // The asked host answers these two itself: the index and the request for a wake-up packet.
        ("GET", []) => {
            let newer = context.is_pve_9().then_some("query-oci-repo-tags");
            let entries: Value =
                INDEX.into_iter().chain(newer).map(|name| json!({ "name": name })).collect();
            Ok(entries.into())
        }
        ("POST", ["wakeonlan"]) => wake(&mut context, node),
        ("GET", ["status"]) => {
            context.require_privilege(&acl_path, "Sys.Audit")?;
            forwarded(context, node, &[], |context| Ok(status(context).into()))
        }
        ("POST", ["status"]) => {
            context.require_privilege(&acl_path, "Sys.PowerMgmt")?;
            forwarded(context, node, &["command"], shut_down)
        }
        ("GET", ["certificates", "info"]) => {
            forwarded(context, node, &[], |context| Ok(certificates(context).into()))
        }
        ("GET", ["disks", "zfs", pool @ ..]) => {
            context.require_privilege("/", "Sys.Audit")?;
            forwarded(context, node, &[], |context| zfs(context, pool.first().copied()))
        }
        ("GET", ["version"]) => {
            forwarded(context, node, &[], |context| Ok(version(context).into()))
        }
        ("GET", ["config"]) => {
            context.require_privilege("/", "Sys.Audit")?;
            forwarded(context, node, &["property"], config)
        }
        ("PUT", ["config"]) => {
            context.require_privilege("/", "Sys.Modify")?;
            forwarded(
                context,
                node,
                &["wakeonlan", "description", "startall-onboot-delay"],
                set_config,
            )
        }
        ("GET", ["report"]) => {
            context.require_privilege(&acl_path, "Sys.Audit")?;
            forwarded(context, node, &[], system_report)
        }
        ("GET", ["rrddata"]) => {
            context.require_privilege(&acl_path, "Sys.Audit")?;
            past::of_host(&context, node)
        }
        ("GET", ["services"]) => {
            context.require_privilege(&acl_path, "Sys.Audit")?;
            forwarded(context, node, &[], |context| Ok(Value::Array(services(context)).into()))
        }
        ("GET", ["services", name, "state"]) => {
            context.require_privilege(&acl_path, "Sys.Audit")?;
            forwarded(context, node, &[], |context| {
                let service = services(context).into_iter().find(|entry| entry["name"] == *name);
                Ok(service.ok_or_else(|| bad_parameter("service", "unknown service"))?.into())
            })
        }
        ("GET", ["time"]) => {
            context.require_privilege(&acl_path, "Sys.Audit")?;
            forwarded(context, node, &[], time)
        }
        ("GET", ["storage"]) => {
            let known = ["content", "enabled", "target", "storage", "format"];
            forwarded(context, node, &known, |context| {
                check_content_types(context)?;
                Ok(storages(context).into())
            })
        }
        ("GET", ["storage", storage, "content"]) => {
            context.require_privilege(&format!("/storage/{storage}"), "Datastore.Audit")?;
            forwarded(context, node, &["content", "vmid"], |context| {
                Ok(snippets(context, storage).into())
            })
        }
        ("GET", ["capabilities", "qemu", "migration"]) => {
            context.require_privilege(&acl_path, "Sys.Audit")?;
            forwarded(context, node, &[], migration_capabilities)
        }
        ("GET", ["capabilities", "qemu", "machines"]) => {
            forwarded(context, node, &[], machine_types)
        }
        ("GET", ["vzdump", "defaults"]) => forwarded(context, node, &["storage"], |context| {
            host_services::backup_defaults(context)
        }),
        ("GET", ["replication"]) => forwarded(context, node, &["guest"], replication::states),
        ("GET", ["replication", id, "log"]) => {
            forwarded(context, node, &["start", "limit"], |context| replication::log(context, id))
        }
        (
            "GET",
            ["ceph", what @ ("mon" | "mgr" | "mds" | "osd" | "pool" | "crush" | "cmd-safety")],
        ) => ceph(context, node, what),
        (_, ["tasks", subpath @ ..]) => tasks::route(context, method, node, subpath),
        ("GET", [kind @ ("qemu" | "lxc")]) => {
            let kind = guest_kind(kind);
            forwarded(context, node, &["full"], move |context| Ok(guests(context, kind).into()))
        }
        (_, [kind @ ("qemu" | "lxc"), vmid, subpath @ ..]) => {
            guest::route(context, method, node, guest_kind(kind), vmid, subpath)
        }
        _ => Err(ApiRefusal::NotThere),
    }
}

fn system_report(context: &mut RequestContext) -> Answer {
    let takes = context.world.report_time(&context.executing_host);
    // Only pvedaemon may make a report, and the proxy in front of it gives up.
    if takes > PROXY_PATIENCE {
        return Err(ApiRefusal::Forwarding(596, "Connection timed out", PROXY_PATIENCE));
    }

    let text = report::text(context.world, &context.executing_host);
    Ok(ResponseData { takes, ..ResponseData::new(&text) })
}

fn time(context: &mut RequestContext) -> Answer {
    let now = context.world.now().as_second();
    let zone = context.world.zone();
    let local = now + i64::from(zone.to_offset(context.world.now()).seconds());
    let name = zone.iana_name().unwrap_or("UTC");
    Ok(json!({ "time": now, "localtime": local, "timezone": name }).into())
}

fn migration_capabilities(context: &mut RequestContext) -> Answer {
    if context.is_pve_9() {
        Ok(json!({ "has-dbus-vmstate": true }).into())
    } else {
        Err(ApiRefusal::NotThere)
    }
}

fn machine_types(context: &mut RequestContext) -> Answer {
    let machines: Value = context.world.hosts[&context.executing_host]
        .qemu
        .and_older()
        .map(|qemu| json!({ "id": qemu.machine(), "type": "i440fx", "version": qemu }))
        .collect();
    Ok(machines.into())
}

fn ceph(context: RequestContext, node: &str, what: &str) -> Answer {
    context.require_privilege("/", "Sys.Audit")?;
    let known: &[&str] = if what == "cmd-safety" { &["service", "id", "action"] } else { &[] };
    forwarded(context, node, known, |context| match what {
        "mon" => ceph::monitors(context),
        "mgr" | "mds" => ceph::daemons(context, what),
        "osd" => ceph::disks(context),
        "pool" => ceph::pools(context),
        "crush" => ceph::crush_map(context),
        _ => ceph::safety(context),
    })
}

fn guest_kind(word: &str) -> GuestKind {
    if word == "lxc" { GuestKind::Ct } else { GuestKind::Vm }
}

/// Forwards, checks the parameters, then executes: PVE's order.
pub(super) fn forwarded(
    mut context: RequestContext,
    node: &str,
    known: &[&str],
    act: impl FnOnce(&mut RequestContext) -> Answer,
) -> Answer {
    let forwarding_takes = context.forward(node)?;
    context.check_parameters(known, &[])?;

    let mut data = act(&mut context)?;
    data.takes += forwarding_takes;
    Ok(data)
}

/// The list of the host's ZFS pools, or the status of the one with this `name`.
fn zfs(context: &RequestContext, name: Option<&str>) -> Answer {
    let pools = &context.world.hosts[&context.executing_host].upkeep.pools;
    let Some(name) = name else {
        let listed: Value = pools
            .iter()
            .map(|pool| json!({ "name": pool.file.name, "health": pool.health() }))
            .collect();
        return Ok(listed.into());
    };

    let pool = pools.iter().find(|pool| pool.file.name == name).ok_or(ApiRefusal::NotThere)?;
    let scan = pool.scan_text(context.world.zone());
    Ok(json!({ "name": name, "state": pool.health(), (pool.scan_heading()): scan }).into())
}

/// The CA of the cluster, if that is served on sockets, and the host's certificate, if its file
/// describes one.
fn certificates(context: &RequestContext) -> Value {
    let authority = context
        .world
        .authority
        .as_ref()
        .map(|pem| json!({ "filename": "pve-root-ca.pem", "pem": pem }));
    let of_host =
        context.world.hosts[&context.executing_host].upkeep.certificate.map(|(file, ends)| {
            let name = if file.acme { "pveproxy-ssl.pem" } else { "pve-ssl.pem" };
            let begins = ends - file.lifetime();
            json!({ "filename": name, "notbefore": begins.as_second(), "notafter": ends.as_second() })
        });
    authority.into_iter().chain(of_host).collect()
}

pub(super) fn version(context: &RequestContext) -> Value {
    let host = &context.world.hosts[&context.executing_host];
    let (major, minor) = host.release();
    json!({
        "release": format!("{major}.{minor}"), "repoid": repoid(host), "version": host.version,
    })
}

fn repoid(host: &Host) -> &'static str {
    if host.major() >= 9 { REPOID_9 } else { REPOID_8 }
}

fn wake(context: &mut RequestContext, node: &str) -> Answer {
    context.require_privilege(&format!("/nodes/{node}"), "Sys.PowerMgmt")?;
    context.check_parameters(&[], &[])?;

    let Some(target) = context.world.by_node(node) else {
        return Err(failed(format!("no such cluster node '{node}'")));
    };
    if target.name == context.receiving_host {
        return Err(failed(format!("'{node}' is local node, cannot wake my self!")));
    }
    let Some(property) = target.wakeonlan.clone() else {
        return Err(failed(format!("No wake on LAN MAC address defined for '{node}'!")));
    };

    let mac = property.split(',').next().unwrap_or_default().trim_start_matches("mac=").to_owned();
    if let Ok(mac) = mac.parse::<Mac>() {
        let mut frame = vec![0xff; 6];
        frame.extend(mac.0.repeat(16));
        context.world.magic_packet(&frame);
    }
    Ok(Value::String(mac).into())
}

fn status(context: &RequestContext) -> Value {
    let world = &context.world;
    let is_pve_9 = context.is_pve_9();
    let host = &world.hosts[&context.executing_host];
    let (share, used) = world.used()[&context.executing_host];
    let free = host.memory_bytes.saturating_sub(used);

    let mut memory = json!({ "free": free, "total": host.memory_bytes, "used": used });
    let mut cpu = json!({
        "cores": host.cores, "cpus": host.cores, "flags": host.processor.flags, "hvm": "",
        "mhz": "2596.138", "model": host.processor.model, "sockets": 1, "user_hz": 100,
    });
    if is_pve_9 {
        memory["available"] = json!(free);
        cpu["family"] = json!("25");
        cpu["vendor"] = json!(host.processor.vendor);
    }

    let kernel = if is_pve_9 { "6.17.2-pve" } else { "6.8.12-pve" };
    json!({
        "boot-info": { "mode": "legacy-bios" },
        "cpu": share,
        "cpuinfo": cpu,
        "current-kernel": {
            "machine": "x86_64", "release": kernel, "sysname": "Linux", "version": "#1 SMP",
        },
        "idle": 0,
        "ksm": { "shared": 0 },
        "kversion": format!("Linux {kernel} #1 SMP"),
        "loadavg": ["0.10", "0.20", "0.30"],
        "memory": memory,
        "pveversion": format!("pve-manager/{}/{}", host.version, repoid(host)),
        "rootfs": {
            "avail": 76_889_739_264_u64, "free": 249_870_163_968_u64,
            "total": 270_553_174_016_u64, "used": 20_683_010_048_u64,
        },
        "swap": { "free": 0, "total": 0, "used": 0 },
        "uptime": host.uptime_seconds(world.now()),
        "wait": 0,
    })
}

/// PVE checks nothing here; the simulated cluster counts the consequences.
fn shut_down(context: &mut RequestContext) -> Answer {
    context.check_parameters(&["command"], &["command"])?;

    let at = context.executing_host.clone();
    if context.choice("command", &["reboot", "shutdown"])?.as_deref() == Some("shutdown") {
        context.world.log_event(at.as_str(), "was asked over the API to power off");
        context.world.count_fence(&at);
        context.world.request_shutdown(&at, RequestedBy::Api);
    } else {
        context.world.reboot(&at);
    }
    Ok(Value::Null.into())
}

fn config(context: &mut RequestContext) -> Answer {
    let mut properties = vec![
        "acme",
        "acmedomain0",
        "acmedomain1",
        "acmedomain2",
        "acmedomain3",
        "acmedomain4",
        "acmedomain5",
        "ballooning-target",
        "description",
        "startall-onboot-delay",
        "wakeonlan",
    ];
    if context.is_pve_9() {
        properties.insert(9, "location");
    }
    let wanted = context.choice("property", &properties)?;

    let host = &context.world.hosts[&context.executing_host];
    let mut all = Map::new();
    if let Some(property) = &host.wakeonlan {
        all.insert("wakeonlan".into(), json!(property));
        all.insert("description".into(), json!(""));
        all.insert("digest".into(), json!(context.world.digest(&host.node)));
    }
    if host.upkeep.certificate.is_some_and(|(file, _)| file.acme) {
        all.insert("acmedomain0".into(), json!(format!("{}.example.org", host.node)));
    }

    if let Some(wanted) = wanted {
        all.retain(|name, _| *name == wanted);
    }
    Ok(Value::Object(all).into())
}

fn set_config(context: &mut RequestContext) -> Answer {
    if let Some(text) = context.params.get("wakeonlan").cloned() {
        let mac = text.split(',').next().unwrap_or_default().trim_start_matches("mac=");
        if mac.parse::<Mac>().is_err() {
            let why = "invalid format - format error\nwakeonlan.mac: invalid format - value does \
                       not look like a valid unicast MAC address\n\n";
            return Err(bad_parameter("wakeonlan", why));
        }
        if !context.world.quorate(&context.executing_host) {
            let node = &context.world.hosts[&context.executing_host].node;
            let file = format!("/etc/pve/nodes/{node}/config.tmp.173");
            return Err(failed(format!("unable to open file '{file}' - Permission denied")));
        }

        let at = context.executing_host.clone();
        context.world.host_mut(&at).wakeonlan = Some(text);
    }
    Ok(Value::Null.into())
}

fn services(context: &RequestContext) -> Vec<Value> {
    let scheduler_runs = context.world.hosts[&context.executing_host].scheduler_since.is_some();
    let entry = |(name, runs): (&str, bool)| {
        let runs = if name == "pvescheduler" { scheduler_runs } else { runs };
        json!({
            "active-state": if runs { "active" } else { "inactive" },
            "desc": name, "name": name, "service": name,
            "state": if runs { "running" } else { "dead" },
            "unit-state": "enabled",
        })
    };
    SERVICES.into_iter().map(entry).collect()
}

/// PVE rejects a filter with a content type that it does not know.
fn check_content_types(context: &RequestContext) -> Result<(), ApiRefusal> {
    let filter = context.params.get("content").map_or("", String::as_str);
    match filter.split(',').find(|kind| matches!(*kind, "vm-vol" | "ct-vol" | "vm-state")) {
        Some(kind) if !context.is_at_least(versions::VOLUME_TYPES) => {
            Err(bad_parameter("content", format!("invalid format - invalid content type '{kind}'")))
        }
        Some(_) | None => Ok(()),
    }
}

fn storages(context: &RequestContext) -> Value {
    let world = &context.world;
    let at = &context.executing_host;
    let wanted = context.params.get("storage");
    let content = context.params.get("content");

    let entry = |storage: &Storage| {
        let file = &storage.file;
        let active = world.storage_active(storage, at);
        let mut entry = json!({
            "storage": file.name, "type": file.kind, "content": file.content,
            "shared": u8::from(file.shared), "enabled": u8::from(!file.disabled), "active": u8::from(active),
            "total": 0, "used": 0, "avail": 0,
        });
        if active {
            entry["total"] = json!(270_553_174_016_u64);
            entry["used"] = json!(20_683_042_816_u64);
            entry["avail"] = json!(76_889_706_496_u64);
            entry["used_fraction"] = json!(0.0764472377425402);
        }
        entry
    };

    let seen = |storage: &&Storage| {
        let file = &storage.file;
        let path = format!("/storage/{}", file.name);
        let is_on_host = file.hosts.as_ref().is_none_or(|hosts| hosts.contains(at));
        let has_content = |wanted: &String| {
            wanted.split(',').any(|wanted| file.content.split(',').any(|kind| kind == wanted))
        };
        let is_wanted =
            wanted.is_none_or(|name| *name == file.name) && content.is_none_or(has_content);
        let may_see = context.has_privilege(&path, "Datastore.Audit")
            || context.has_privilege(&path, "Datastore.AllocateSpace");
        is_on_host && is_wanted && may_see
    };

    world.storages.values().filter(seen).map(entry).collect()
}

/// The content of a storage, as far as it is simulated. PVE lists a snippet only to a token that
/// may allocate on the storage (`check_volume_access`).
fn snippets(context: &RequestContext, storage: &str) -> Value {
    let may_list = context.has_privilege(&format!("/storage/{storage}"), "Datastore.Allocate");
    context.world.hosts[&context.executing_host]
        .snippets
        .iter()
        .filter(|volume| may_list && volume.split(':').next() == Some(storage))
        .map(|volume| json!({ "volid": volume, "content": "snippets", "format": "snippet" }))
        .collect()
}

/// The host's live list of its VMs or containers.
fn guests(context: &RequestContext, kind: GuestKind) -> Value {
    let is_on_host = |guest: &&Guest| {
        guest.host == context.executing_host
            && guest.kind == kind
            && context.has_privilege(&format!("/vms/{}", guest.vmid), "VM.Audit")
    };
    context.world.guests().filter(is_on_host).map(|guest| live_entry(context, guest)).collect()
}

/// The current state of a guest, as its host reports it.
pub(super) fn live_entry(context: &RequestContext, guest: &Guest) -> Value {
    let runs = guest.run != GuestRunState::Stopped;
    let memory = guest.memory_mib << 20;
    let used = if runs { (memory as f64 * guest.memory) as u64 } else { 0 };
    let mut entry = json!({
        "vmid": guest.vmid.0, "name": guest.name,
        "status": guest.shown_state(context.world.now()).live_word(),
        "uptime": guest.uptime_seconds(context.world.now()), "cpu": 0, "cpus": guest.cores,
        "mem": used, "maxmem": memory, "disk": 0,
        "maxdisk": guest.disks.first().map_or(0, |disk| disk.gib << 30),
        "netin": 0, "netout": 0,
    });

    match guest.kind {
        GuestKind::Ct => {
            for name in ["diskread", "diskwrite", "swap", "maxswap"] {
                entry[name] = json!(0);
            }
            entry["type"] = json!("lxc");
        }
        GuestKind::Vm if context.is_pve_9() => entry["memhost"] = json!(used),
        GuestKind::Vm => {}
    }

    if runs {
        entry["pid"] = json!(guest.pid);
        if context.is_pve_9() {
            for what in ["cpu", "io", "memory"] {
                for how in ["some", "full"] {
                    let zero = if guest.kind == GuestKind::Ct { json!("0.00") } else { json!(0) };
                    entry[format!("pressure{what}{how}")] = zero;
                }
            }
        }
    }

    if let Some(lock) = &guest.lock {
        entry["lock"] = json!(lock);
    }
    if !guest.tags.is_empty() {
        entry["tags"] = json!(guest.tags);
    }
    if guest.template {
        entry["template"] = json!(1);
    }
    entry
}

impl World {
    /// The share of its processors and the bytes of memory that each host uses, with its guests.
    pub(crate) fn used(&self) -> BTreeMap<&HostName, (f64, u64)> {
        let mut by_guests: BTreeMap<&HostName, (f64, u64)> = BTreeMap::new();
        for guest in self.guests.values().filter(|guest| guest.run != GuestRunState::Stopped) {
            let (cores, memory) = by_guests.entry(&guest.host).or_default();
            *cores += guest.cpu_share() * f64::from(guest.cores);
            *memory += ((guest.memory_mib << 20) as f64 * guest.memory) as u64;
        }

        let used = |host: &Host| {
            let (cores, memory) = by_guests.get(&host.name).copied().unwrap_or_default();
            let host_memory = (host.memory_bytes as f64 * host.memory) as u64;
            let share = host.cpu + cores / f64::from(host.cores.max(1));
            (share.min(1.0), host_memory.max((2 << 30) + memory))
        };
        self.hosts.values().map(|host| (&host.name, used(host))).collect()
    }

    /// Forty hexadecimal digits, always the same for the same text.
    pub(crate) fn digest(&self, input: &str) -> String {
        let mut state: u64 = 0xcbf2_9ce4_8422_2325;
        let mut text = String::new();
        while text.len() < 40 {
            for byte in input.bytes().chain([u8::try_from(text.len()).unwrap_or(0)]) {
                state = (state ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
            }
            text += &format!("{state:016x}");
        }
        text.truncate(40);
        text
    }
}
