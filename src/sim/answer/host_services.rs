//! Storages as configured, pools, replication and Ceph.
//!
//! Replication and Ceph were not recorded: their answers follow PVE's source (`pve-manager`,
//! `pve-guest-common`), including the answers of a host without them.

use std::collections::BTreeSet;

use serde_json::{Map, Value, json};
use spot_model::GuestKind;

use super::cluster::GuestEntry;
use super::{Answer, RequestContext, failed};
use crate::guests::Guest;

/// `GET /storage`: the storages that the token may see.
pub(super) fn storages(asking: &RequestContext) -> Answer {
    asking.takes_only(&["type"], &[])?;
    let world = &asking.world;
    let seen = world.storages.values().map(|storage| &storage.file).filter(|file| {
        let path = format!("/storage/{}", file.name);
        asking.may(&path, "Datastore.Audit") || asking.may(&path, "Datastore.AllocateSpace")
    });
    let entry = |file: &crate::file::StorageFile| {
        let mut entry = json!({
            "storage": file.name, "type": file.kind, "content": file.content,
            "digest": world.digest("storage.cfg"), "shared": u8::from(file.shared),
        });
        if file.disabled {
            entry["disable"] = json!(1);
        }
        if let Some(address) = world.server_address(file) {
            entry["server"] = json!(address);
        }
        if let Some(hosts) = &file.hosts {
            let nodes = hosts.iter().map(|host| world.hosts[host].node.as_str());
            entry["nodes"] = json!(nodes.collect::<Vec<_>>().join(","));
        }
        entry
    };
    Ok(seen.map(entry).collect::<Value>().into())
}

/// `GET /pools`: the pools that the token may see.
pub(super) fn pools(asking: &RequestContext) -> Answer {
    asking.takes_only(&["poolid", "type"], &[])?;
    let all: BTreeSet<String> =
        asking.world.guests().filter_map(|guest| guest.pool.clone()).collect();
    let seen = all.into_iter().filter(|pool| asking.may(&format!("/pool/{pool}"), "Pool.Audit"));
    Ok(seen.map(|pool| json!({ "poolid": pool })).collect::<Value>().into())
}

/// `GET /pools/{poolid}`: a token that may see the pool sees all its guests.
pub(super) fn pool(asking: &RequestContext, pool: &str) -> Answer {
    asking.need(&format!("/pool/{pool}"), "Pool.Audit")?;
    asking.takes_only(&["type"], &[])?;
    let members = asking.world.guests().filter(|guest| guest.pool.as_deref() == Some(pool));
    let members = GuestEntry::of(asking, members);
    if members.is_empty() {
        return Err(failed(format!("pool '{pool}' does not exist")));
    }
    Ok(json!({ "members": members }).into())
}

/// The replication jobs of the guests that `holds` accepts, one for each target host.
pub(super) fn replications(
    asking: &RequestContext,
    live: bool,
    holds: impl Fn(&Guest) -> bool,
) -> Vec<Value> {
    let world = &asking.world;
    let seen =
        |guest: &&Guest| asking.may(&format!("/vms/{}", guest.vmid), "VM.Audit") && holds(guest);
    let mut jobs = Vec::new();
    for guest in world.guests().filter(seen) {
        let running = world.replicating.get(&guest.vmid);
        let also = running.filter(|to| !guest.replicated_to.contains(*to));
        for (number, target) in guest.replicated_to.iter().chain(also).enumerate() {
            let vmid = guest.vmid;
            let target_node = &world.hosts[target].node;
            let mut job = json!({
                "id": format!("{vmid}-{number}"), "guest": vmid.0, "jobnum": number,
                "type": "local", "target": target_node, "source": world.hosts[&guest.host].node,
                "schedule": "*/15",
            });
            if live {
                let synced = guest.replicated_to.contains(target);
                job["vmtype"] = json!(if guest.kind == GuestKind::Vm { "qemu" } else { "lxc" });
                job["last_sync"] = json!(if synced { world.now().as_second() - 300 } else { 0 });
                job["last_try"] = json!(world.now().as_second() - 300);
                job["fail_count"] = json!(0);
                job["duration"] = json!(2.5);
                if running == Some(target) {
                    job["pid"] = json!(4_000 + vmid.0);
                }
            }
            jobs.push(job);
        }
    }
    jobs
}

/// A host without Ceph lacks its binaries.
fn with_ceph(asking: &RequestContext) -> Result<(), super::ApiRefusal> {
    let installed = asking.world.hosts.values().any(|host| !host.ceph.is_empty());
    if installed { Ok(()) } else { Err(failed("binary not installed: /usr/bin/ceph-mon")) }
}

/// `GET /nodes/{n}/ceph/mon`: every monitor of the cluster.
pub(super) fn monitors(asking: &RequestContext) -> Answer {
    with_ceph(asking)?;
    let hosts = asking.world.hosts.values();
    let with = hosts.filter(|host| host.ceph.iter().any(|daemon| daemon == "mon"));
    let entry = |host: &crate::power::Host| {
        json!({
            "name": host.node, "host": host.node, "addr": format!("{}:6789/0", host.address),
            "quorum": u8::from(host.phase.in_cluster()), "rank": host.number - 1,
        })
    };
    Ok(with.map(entry).collect::<Value>().into())
}

/// `GET /nodes/{n}/ceph/mgr` and `/mds`: every daemon of this `kind` in the cluster.
pub(super) fn daemons(asking: &RequestContext, kind: &str) -> Answer {
    with_ceph(asking)?;
    let hosts =
        asking.world.hosts.values().filter(|host| host.ceph.iter().any(|daemon| daemon == kind));
    let running = if kind == "mgr" { "standby" } else { "up:standby" };
    let entries = hosts.map(|host| {
        let state = if host.phase.in_cluster() { running } else { "stopped" };
        json!({ "name": host.node, "host": host.node, "state": state })
    });
    Ok(entries.collect::<Value>().into())
}

/// `GET /nodes/{n}/ceph/osd`: the tree of disks.
pub(super) fn disks(asking: &RequestContext) -> Answer {
    with_ceph(asking)?;
    let host = |host: &crate::power::Host| {
        let disks = host.ceph.iter().filter(|daemon| daemon.parse::<u32>().is_ok());
        let disk = |id: &String| json!({ "id": id, "name": format!("osd.{id}"), "type": "osd" });
        json!({
            "id": format!("-{}", host.number + 1), "name": host.node, "type": "host",
            "children": disks.map(disk).collect::<Value>(),
        })
    };
    let hosts: Value = asking.world.hosts.values().map(host).collect();
    let root = json!({ "id": "-1", "name": "default", "type": "root", "children": hosts });
    let flags = if asking.world.noout { "noout" } else { "" };
    Ok(json!({ "flags": flags, "root": { "leaf": 0, "children": [root] } }).into())
}

/// `GET /cluster/ceph/flags`.
pub(super) fn flags(asking: &RequestContext) -> Answer {
    with_ceph(asking)?;
    let names = ["nobackfill", "nodown", "noin", "noout", "norebalance", "norecover", "noscrub"];
    let flag = |name: &str| {
        let set = name == "noout" && asking.world.noout;
        json!({ "name": name, "value": u8::from(set), "description": format!("{name} is set.") })
    };
    Ok(names.into_iter().map(flag).collect::<Value>().into())
}

/// `GET /nodes/{n}/ceph/cmd-safety`: Ceph's own heuristic.
pub(super) fn safety(asking: &RequestContext) -> Answer {
    with_ceph(asking)?;
    let service = asking.params.get("service").cloned().unwrap_or_default();
    asking.word("service", &["osd", "mon", "mds"])?;
    let id = asking.params.get("id").cloned().unwrap_or_default();
    let mut data = Map::new();
    data.insert("safe".into(), json!(u8::from(!asking.world.ceph_needed)));
    if asking.world.ceph_needed {
        let text = format!("stopping {service}.{id} would leave too few copies of some data");
        data.insert("status".into(), json!(text));
    }
    Ok(Value::Object(data).into())
}
