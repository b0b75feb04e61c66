//! `/nodes/{n}`: what a host reports about itself; requests for other hosts are forwarded.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::time::Duration;

use serde::Serialize;
use serde_json::{Map, Value, json};
use spot_model::{GuestKind, HostName, Mac};

use super::cluster::is_own;
use super::{
    Answer, ApiRefusal, RequestContext, ResponseData, bad, failed, guest, host_services, past,
    report,
};
use crate::guests::{Guest, GuestRunState};
use crate::power::Host;
use crate::task::{Step, Task};
use crate::world::{Storage, World};

/// The build numbers of the recorded servers.
const REPOID_8: &str = "2606ac850d46da29";
const REPOID_9: &str = "14a22df35955d97d";
/// How many entries a task list has without `limit`.
const TASK_LIMIT: u64 = 50;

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

pub(super) fn route(mut asking: RequestContext, method: &str, node: &str, rest: &[&str]) -> Answer {
    let own = format!("/nodes/{node}");
    match (method, rest) {
        // The asked host answers these two itself: the index and the request for a wake-up packet.
        ("GET", []) => {
            let newer = asking.is_pve_9().then_some("query-oci-repo-tags");
            let names = INDEX.into_iter().chain(newer);
            Ok(names.map(|name| json!({ "name": name })).collect::<Value>().into())
        }
        ("POST", ["wakeonlan"]) => wake(&mut asking, node),
        ("GET", ["status"]) => {
            asking.need(&own, "Sys.Audit")?;
            forwarded(asking, node, &[], |asking| Ok(status(asking).into()))
        }
        ("POST", ["status"]) => {
            asking.need(&own, "Sys.PowerMgmt")?;
            forwarded(asking, node, &["command"], shut_down)
        }
        ("GET", ["certificates", "info"]) => {
            forwarded(asking, node, &[], |asking| Ok(certificates(asking).into()))
        }
        ("GET", ["disks", "zfs", pool @ ..]) => {
            asking.need("/", "Sys.Audit")?;
            forwarded(asking, node, &[], |asking| zfs(asking, pool.first().copied()))
        }
        ("GET", ["version"]) => forwarded(asking, node, &[], |asking| Ok(version(asking).into())),
        ("GET", ["config"]) => {
            asking.need("/", "Sys.Audit")?;
            forwarded(asking, node, &["property"], config)
        }
        ("PUT", ["config"]) => {
            asking.need("/", "Sys.Modify")?;
            forwarded(
                asking,
                node,
                &["wakeonlan", "description", "startall-onboot-delay"],
                set_config,
            )
        }
        ("GET", ["report"]) => {
            asking.need(&own, "Sys.Audit")?;
            forwarded(asking, node, &[], |asking| {
                let takes = asking.world.hosts[&asking.at].report_takes;
                let text = report::text(asking.world, &asking.at);
                Ok(ResponseData { takes, ..ResponseData::of(&text) })
            })
        }
        ("GET", ["rrddata"]) => {
            asking.need(&own, "Sys.Audit")?;
            past::of_host(&asking, node)
        }
        ("GET", ["services"]) => {
            asking.need(&own, "Sys.Audit")?;
            forwarded(asking, node, &[], |_| Ok(services().into()))
        }
        ("GET", ["time"]) => {
            asking.need(&own, "Sys.Audit")?;
            forwarded(asking, node, &[], |asking| {
                let now = asking.world.now().as_second();
                let zone = asking.world.zone();
                let local = now + i64::from(zone.to_offset(asking.world.now()).seconds());
                let name = zone.iana_name().unwrap_or("UTC");
                Ok(json!({ "time": now, "localtime": local, "timezone": name }).into())
            })
        }
        ("GET", ["storage"]) => {
            let known = ["content", "enabled", "target", "storage", "format"];
            forwarded(asking, node, &known, |asking| Ok(storages(asking).into()))
        }
        ("GET", ["storage", storage, "content"]) => {
            asking.need(&format!("/storage/{storage}"), "Datastore.Audit")?;
            forwarded(asking, node, &["content", "vmid"], |asking| {
                Ok(snippets(asking, storage).into())
            })
        }
        ("GET", ["capabilities", "qemu", "migration"]) => {
            asking.need(&own, "Sys.Audit")?;
            forwarded(asking, node, &[], |asking| {
                if asking.is_pve_9() {
                    Ok(json!({ "has-dbus-vmstate": true }).into())
                } else {
                    Err(ApiRefusal::NotThere)
                }
            })
        }
        ("GET", ["capabilities", "qemu", "machines"]) => forwarded(asking, node, &[], |asking| {
            let versions = asking.world.hosts[&asking.at].qemu.and_older();
            let machines = versions
                .map(|qemu| json!({ "id": qemu.machine(), "type": "i440fx", "version": qemu }));
            Ok(Value::from_iter(machines).into())
        }),
        ("GET", ["replication"]) => forwarded(asking, node, &["guest"], |asking| {
            let wanted = asking.number("guest")?;
            let here = |guest: &Guest| {
                let is_wanted = wanted.is_none_or(|vmid| vmid == u64::from(guest.vmid.0));
                guest.host == asking.at && is_wanted
            };
            Ok(Value::Array(host_services::replications(asking, true, here)).into())
        }),
        ("GET", ["ceph", what @ ("mon" | "mgr" | "mds" | "osd" | "cmd-safety")]) => {
            asking.need("/", "Sys.Audit")?;
            let known: &[&str] =
                if *what == "cmd-safety" { &["service", "id", "action"] } else { &[] };
            let what = (*what).to_owned();
            forwarded(asking, node, known, move |asking| match what.as_str() {
                "mon" => host_services::monitors(asking),
                "mgr" | "mds" => host_services::daemons(asking, &what),
                "osd" => host_services::disks(asking),
                _ => host_services::safety(asking),
            })
        }
        ("GET", ["tasks"]) => {
            let known = [
                "source",
                "typefilter",
                "statusfilter",
                "vmid",
                "since",
                "until",
                "userfilter",
                "limit",
                "start",
                "errors",
            ];
            forwarded(asking, node, &known, tasks)
        }
        ("GET", ["tasks", upid, "status"]) => {
            let upid = unescaped(upid);
            forwarded(asking, node, &[], move |asking| task_status(asking, &upid))
        }
        ("GET", ["tasks", upid, "log"]) => {
            let upid = unescaped(upid);
            forwarded(asking, node, &["start", "limit"], move |asking| task_log(asking, &upid))
        }
        ("DELETE", ["tasks", upid]) => {
            let upid = unescaped(upid);
            forwarded(asking, node, &[], move |asking| stop_task(asking, &upid))
        }
        ("GET", [kind @ ("qemu" | "lxc")]) => {
            let kind = guest_kind(kind);
            forwarded(asking, node, &["full"], move |asking| Ok(guests(asking, kind).into()))
        }
        (_, [kind @ ("qemu" | "lxc"), vmid, rest @ ..]) => {
            guest::route(asking, method, node, guest_kind(kind), vmid, rest)
        }
        _ => Err(ApiRefusal::NotThere),
    }
}

fn guest_kind(word: &str) -> GuestKind {
    if word == "lxc" { GuestKind::Ct } else { GuestKind::Vm }
}

/// Decodes `%21` and similar escapes in a UPID.
fn unescaped(text: &str) -> String {
    percent_encoding::percent_decode_str(text).decode_utf8_lossy().into_owned()
}

/// Forwards, checks the parameters, then executes: PVE's order.
pub(super) fn forwarded(
    mut asking: RequestContext,
    node: &str,
    known: &[&str],
    act: impl FnOnce(&mut RequestContext) -> Answer,
) -> Answer {
    let added = asking.forward(node)?;
    asking.takes_only(known, &[])?;
    let mut good = act(&mut asking)?;
    good.takes += added;
    Ok(good)
}

/// The list of the host's ZFS pools, or the status of the one with this `name`.
fn zfs(asking: &RequestContext, name: Option<&str>) -> Answer {
    let mut pools = asking.world.hosts[&asking.at].upkeep.pools.iter();
    let Some(name) = name else {
        let listed = pools.map(|pool| json!({ "name": pool.file.name, "health": pool.health() }));
        return Ok(Value::from_iter(listed).into());
    };
    let pool = pools.find(|pool| pool.file.name == name).ok_or(ApiRefusal::NotThere)?;
    let scan = pool.scan_text(asking.world.zone());
    Ok(json!({ "name": name, "state": pool.health(), "scan": scan }).into())
}

/// The CA of the cluster, if that is served on sockets, and the host's certificate, if its file
/// describes one.
fn certificates(asking: &RequestContext) -> Value {
    let authority = asking.world.authority.as_ref();
    let entry = |pem: &String| json!({ "filename": "pve-root-ca.pem", "pem": pem });
    let own = asking.world.hosts[&asking.at].upkeep.certificate.map(|(file, ends)| {
        let name = if file.acme { "pveproxy-ssl.pem" } else { "pve-ssl.pem" };
        json!({ "filename": name, "notafter": ends.as_second() })
    });
    Value::Array(authority.map(entry).into_iter().chain(own).collect())
}

pub(super) fn version(asking: &RequestContext) -> Value {
    let host = &asking.world.hosts[&asking.at];
    let (major, minor) = host.release();
    json!({
        "release": format!("{major}.{minor}"), "repoid": repoid(host), "version": host.version,
    })
}

fn repoid(host: &Host) -> &'static str {
    if host.major() >= 9 { REPOID_9 } else { REPOID_8 }
}

fn wake(asking: &mut RequestContext, node: &str) -> Answer {
    asking.need(&format!("/nodes/{node}"), "Sys.PowerMgmt")?;
    asking.takes_only(&[], &[])?;
    let Some(target) = asking.world.by_node(node) else {
        return Err(failed(format!("no such cluster node '{node}'")));
    };
    if target.name == asking.asked {
        return Err(failed(format!("'{node}' is local node, cannot wake my self!")));
    }
    let Some(property) = target.wakeonlan.clone() else {
        return Err(failed(format!("No wake on LAN MAC address defined for '{node}'!")));
    };
    let mac = property.split(',').next().unwrap_or_default().trim_start_matches("mac=").to_owned();
    if let Ok(mac) = mac.parse::<Mac>() {
        let mut frame = vec![0xff; 6];
        frame.extend(mac.0.repeat(16));
        asking.world.magic_packet(&frame);
    }
    Ok(Value::String(mac).into())
}

fn status(asking: &RequestContext) -> Value {
    let world = &asking.world;
    let is_pve_9 = asking.is_pve_9();
    let host = &world.hosts[&asking.at];
    let (share, used) = world.used()[&asking.at];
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
fn shut_down(asking: &mut RequestContext) -> Answer {
    asking.takes_only(&["command"], &["command"])?;
    let at = asking.at.clone();
    if asking.word("command", &["reboot", "shutdown"])?.as_deref() == Some("shutdown") {
        asking.world.tell(at.as_str(), "was asked over the API to power off");
        asking.world.count_fence(&at);
        asking.world.ask_off(&at, true);
    } else {
        asking.world.reboot(&at);
    }
    Ok(Value::Null.into())
}

fn config(asking: &mut RequestContext) -> Answer {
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
    if asking.is_pve_9() {
        properties.insert(9, "location");
    }
    let wanted = asking.word("property", &properties)?;
    let host = &asking.world.hosts[&asking.at];
    let mut all = Map::new();
    if let Some(property) = &host.wakeonlan {
        all.insert("wakeonlan".into(), json!(property));
        all.insert("description".into(), json!(""));
        all.insert("digest".into(), json!(asking.world.digest(&host.node)));
    }
    if host.upkeep.certificate.is_some_and(|(file, _)| file.acme) {
        all.insert("acmedomain0".into(), json!(format!("{}.example.org", host.node)));
    }
    if let Some(wanted) = wanted {
        all.retain(|name, _| *name == wanted);
    }
    Ok(Value::Object(all).into())
}

fn set_config(asking: &mut RequestContext) -> Answer {
    if let Some(text) = asking.params.get("wakeonlan").cloned() {
        let mac = text.split(',').next().unwrap_or_default().trim_start_matches("mac=");
        if mac.parse::<Mac>().is_err() {
            let why = "invalid format - format error\nwakeonlan.mac: invalid format - value does \
                       not look like a valid unicast MAC address\n\n";
            return Err(bad("wakeonlan", why));
        }
        if !asking.world.quorate(&asking.at) {
            let node = &asking.world.hosts[&asking.at].node;
            let file = format!("/etc/pve/nodes/{node}/config.tmp.173");
            return Err(failed(format!("unable to open file '{file}' - Permission denied")));
        }
        let at = asking.at.clone();
        asking.world.host_mut(&at).wakeonlan = Some(text);
    }
    Ok(Value::Null.into())
}

fn services() -> Value {
    let entry = |(name, runs): (&str, bool)| {
        json!({
            "active-state": if runs { "active" } else { "inactive" },
            "desc": name, "name": name, "service": name,
            "state": if runs { "running" } else { "dead" },
            "unit-state": "enabled",
        })
    };
    SERVICES.into_iter().map(entry).collect()
}

fn storages(asking: &RequestContext) -> Value {
    let world = &asking.world;
    let at = &asking.at;
    let wanted = asking.params.get("storage");
    let content = asking.params.get("content");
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
        let here = file.hosts.as_ref().is_none_or(|hosts| hosts.contains(at));
        let holds = |wanted: &String| {
            wanted.split(',').any(|wanted| file.content.split(',').any(|kind| kind == wanted))
        };
        here && wanted.is_none_or(|name| *name == file.name)
            && content.is_none_or(holds)
            && (asking.may(&path, "Datastore.Audit")
                || asking.may(&path, "Datastore.AllocateSpace"))
    };
    world.storages.values().filter(seen).map(entry).collect()
}

/// The content of a storage, as far as it is simulated. PVE lists a snippet only to a token that
/// may allocate on the storage (`check_volume_access`).
fn snippets(asking: &RequestContext, storage: &str) -> Value {
    let may = asking.may(&format!("/storage/{storage}"), "Datastore.Allocate");
    let all = asking.world.hosts[&asking.at].snippets.iter();
    let seen = all.filter(|volume| may && volume.split(':').next() == Some(storage));
    seen.map(|volume| json!({ "volid": volume, "content": "snippets", "format": "snippet" }))
        .collect()
}

/// One task as the lists show it.
#[derive(Serialize)]
pub(super) struct TaskEntry<'a> {
    id: &'a str,
    node: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pid: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pstart: Option<u64>,
    starttime: i64,
    #[serde(rename = "type")]
    kind: &'a str,
    upid: &'a str,
    /// PVE shows the user of a running task together with the token (recorded).
    user: Cow<'a, str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tokenid: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    endtime: Option<i64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub status: Option<&'a str>,
    /// Whether its log is complete, as `0` or `1`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub saved: Option<&'static str>,
}

impl<'a> TaskEntry<'a> {
    pub fn of(node: &'a str, task: &'a Task) -> TaskEntry<'a> {
        let ended = task.ended.as_ref();
        let caller = &task.caller;
        TaskEntry {
            id: &task.subject,
            node,
            pid: Some(task.pid),
            pstart: Some(task.pstart),
            starttime: task.started.as_second(),
            kind: &task.kind,
            upid: &task.upid,
            user: if ended.is_some() { Cow::from(&caller.user) } else { Cow::from(caller.id()) },
            tokenid: if ended.is_some() { caller.token.as_deref() } else { None },
            endtime: ended.map(|(at, _)| at.as_second()),
            status: Some(ended.map_or("RUNNING", |(_, text)| text)),
            saved: Some(if ended.is_some() { "1" } else { "0" }),
        }
    }
}

fn tasks(asking: &mut RequestContext) -> Answer {
    let source = asking.word("source", &["archive", "active", "all"])?;
    let source = source.as_deref().unwrap_or("archive");
    let limit = asking.number("limit")?;
    let start = asking.number("start")?.unwrap_or(0);
    let since = asking.number("since")?;
    let until = asking.number("until")?;
    let errors_only = asking.flag("errors")?;
    let world = &asking.world;
    let node = world.hosts[&asking.at].node.clone();
    let all = asking.may(&format!("/nodes/{node}"), "Sys.Audit");
    let second = |task: &Task| u64::try_from(task.started.as_second()).unwrap_or(0);
    let matches = |task: &&Task| {
        let listed = match source {
            "active" => task.running(),
            "all" => true,
            _ => !task.running(),
        };
        let failed = task.ended.as_ref().is_some_and(|(_, text)| text != "OK");
        listed
            && task.host == asking.at
            && (all || is_own(asking, &task.caller))
            && asking.params.get("typefilter").is_none_or(|kind| *kind == task.kind)
            && asking.params.get("vmid").is_none_or(|vmid| *vmid == task.subject)
            && since.is_none_or(|since| second(task) >= since)
            && until.is_none_or(|until| second(task) <= until)
            && (!errors_only || failed)
    };
    let found: Vec<&Task> = world.listed_tasks().rev().filter(matches).collect();
    let total = found.len();
    let page = found
        .into_iter()
        .skip(usize::try_from(start).unwrap_or(usize::MAX))
        .take(usize::try_from(limit.unwrap_or(TASK_LIMIT)).unwrap_or(usize::MAX));
    let entry = |task| {
        let entry = TaskEntry::of(&node, task);
        TaskEntry { saved: if task.running() { entry.saved } else { None }, ..entry }
    };
    let data: Vec<TaskEntry<'_>> = page.map(entry).collect();
    // PVE omits the total if the list is empty.
    Ok(ResponseData { total: (total > 0).then_some(total), ..ResponseData::of(&data) })
}

/// A task of the executing host, or PVE's error.
fn own_task<'a>(asking: &'a RequestContext, upid: &str) -> Result<&'a Task, ApiRefusal> {
    if upid.split(':').count() != 9 || !upid.starts_with("UPID:") {
        return Err(bad("upid", "unable to parse worker upid"));
    }
    let task = asking.world.task(upid).filter(|task| task.host == asking.at);
    let task = task.ok_or_else(|| bad("upid", "no such task"))?;
    if !is_own(asking, &task.caller) {
        let node = &asking.world.hosts[&asking.at].node;
        asking.need(&format!("/nodes/{node}"), "Sys.Audit")?;
    }
    Ok(task)
}

fn task_status(asking: &mut RequestContext, upid: &str) -> Answer {
    let task = own_task(asking, upid)?;
    let node = &asking.world.hosts[&asking.at].node;
    let mut entry = json!({
        "upid": task.upid, "node": node, "pid": task.pid, "pstart": task.pstart,
        "starttime": task.started.as_second(), "type": task.kind, "id": task.subject,
        "user": task.caller.user, "status": if task.running() { "running" } else { "stopped" },
    });
    if let Some(token) = &task.caller.token {
        entry["tokenid"] = json!(token);
    }
    if let Some((_, text)) = &task.ended {
        entry["exitstatus"] = json!(text);
    }
    Ok(entry.into())
}

fn task_log(asking: &mut RequestContext, upid: &str) -> Answer {
    let start = asking.number("start")?.unwrap_or(0);
    let limit = asking.number("limit")?;
    let now = asking.world.now;
    let task = match own_task(asking, upid) {
        Ok(task) => task,
        Err(ApiRefusal::Parameters(errors))
            if errors.get("upid").is_some_and(|e| e == "no such task") =>
        {
            // Recorded: status 200, and version 8 returns an object in place of the list.
            let line = json!({ "n": 1, "t": "unable to open file - No such file or directory" });
            let data = if asking.is_pve_9() { json!([line]) } else { line };
            return Ok(ResponseData { total: Some(1), ..ResponseData::of(&data) });
        }
        Err(other) => return Err(other),
    };
    let limit = match limit.unwrap_or(TASK_LIMIT) {
        0 => usize::MAX,
        limit => usize::try_from(limit).unwrap_or(usize::MAX),
    };
    let log: Vec<String> = task.log.iter().cloned().chain(task.progress(now)).collect();
    let lines = log.iter().zip(1..).skip(usize::try_from(start).unwrap_or(usize::MAX));
    let data: Value = lines.take(limit).map(|(line, n)| json!({ "n": n, "t": line })).collect();
    Ok(ResponseData { total: Some(log.len()), ..ResponseData::of(&data) })
}

fn stop_task(asking: &mut RequestContext, upid: &str) -> Answer {
    let task = own_task(asking, upid)?;
    let id = task.id;
    let running = task.running();
    let is_pve_9 = asking.is_pve_9();
    let mine = is_own(asking, &task.caller);
    if !mine {
        let node = &asking.world.hosts[&asking.at].node;
        asking.need(&format!("/nodes/{node}"), "Sys.Modify")?;
    }
    if !running {
        return Ok(Value::Null.into());
    }
    let text = if is_pve_9 { "migration problems" } else { "unexpected status" };
    asking.world.task_step(id, Step::Fail(text.into()));
    Ok(ResponseData { takes: Duration::from_secs(5), ..ResponseData::of(&Value::Null) })
}

/// The host's live list of its VMs or containers.
fn guests(asking: &RequestContext, kind: GuestKind) -> Value {
    let here = |guest: &&Guest| {
        guest.host == asking.at
            && guest.kind == kind
            && asking.may(&format!("/vms/{}", guest.vmid), "VM.Audit")
    };
    asking.world.guests().filter(here).map(|guest| live_entry(asking, guest)).collect()
}

/// The current state of a guest, as its host reports it.
pub(super) fn live_entry(asking: &RequestContext, guest: &Guest) -> Value {
    let runs = guest.run != GuestRunState::Stopped;
    let memory = guest.memory_mib << 20;
    let used = if runs { (memory as f64 * guest.memory) as u64 } else { 0 };
    let mut entry = json!({
        "vmid": guest.vmid.0, "name": guest.name,
        "status": guest.shown_state(asking.world.now()).live_word(),
        "uptime": guest.uptime_seconds(asking.world.now()), "cpu": 0, "cpus": guest.cores,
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
        GuestKind::Vm if asking.is_pve_9() => entry["memhost"] = json!(used),
        GuestKind::Vm => {}
    }
    if runs {
        entry["pid"] = json!(guest.pid);
        if asking.is_pve_9() {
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
            let own = (host.memory_bytes as f64 * host.memory) as u64;
            let share = host.cpu + cores / f64::from(host.cores.max(1));
            (share.min(1.0), own.max((2 << 30) + memory))
        };
        self.hosts.values().map(|host| (&host.name, used(host))).collect()
    }

    /// Forty hexadecimal digits, always the same for the same text.
    pub(crate) fn digest(&self, of: &str) -> String {
        let mut state: u64 = 0xcbf2_9ce4_8422_2325;
        let mut text = String::new();
        while text.len() < 40 {
            for byte in of.bytes().chain([u8::try_from(text.len()).unwrap_or(0)]) {
                state = (state ^ u64::from(byte)).wrapping_mul(0x0000_0100_0000_01b3);
            }
            text += &format!("{state:016x}");
        }
        text.truncate(40);
        text
    }
}
