//! Storages as configured, pools and replication.
//!
//! Replication was not recorded: its answers follow PVE's source (`pve-manager`,
//! `pve-guest-common`), including the answers of a host without it.

use std::collections::BTreeSet;

use serde_json::{Value, json};
use spot_model::GuestKind;

use super::cluster::GuestEntry;
use super::{Answer, RequestContext, failed};
use crate::guests::Guest;

/// `GET /storage`: the storages that the token may see.
pub(super) fn storages(context: &RequestContext) -> Answer {
    context.check_parameters(&["type"], &[])?;
    let world = &context.world;
    let seen = world.storages.values().map(|storage| &storage.file).filter(|file| {
        let path = format!("/storage/{}", file.name);
        context.has_privilege(&path, "Datastore.Audit")
            || context.has_privilege(&path, "Datastore.AllocateSpace")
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
            let is_iscsi = matches!(file.kind.as_str(), "iscsi" | "iscsidirect" | "zfs");
            entry[if is_iscsi { "portal" } else { "server" }] = json!(address);
        }
        if let Some(hosts) = &file.hosts {
            let nodes: Vec<_> = hosts.iter().map(|host| world.hosts[host].node.as_str()).collect();
            entry["nodes"] = json!(nodes.join(","));
        }
        entry
    };
    Ok(seen.map(entry).collect::<Value>().into())
}

/// `GET /pools`: the pools that the token may see.
pub(super) fn pools(context: &RequestContext) -> Answer {
    context.check_parameters(&["poolid", "type"], &[])?;
    let all: BTreeSet<String> =
        context.world.guests().filter_map(|guest| guest.pool.clone()).collect();
    let visible: Value = all
        .into_iter()
        .filter(|pool| context.has_privilege(&format!("/pool/{pool}"), "Pool.Audit"))
        .map(|pool| json!({ "poolid": pool }))
        .collect();
    Ok(visible.into())
}

/// `GET /pools/{poolid}`: a token that may see the pool sees all its guests.
pub(super) fn pool(context: &RequestContext, pool: &str) -> Answer {
    context.require_privilege(&format!("/pool/{pool}"), "Pool.Audit")?;
    context.check_parameters(&["type"], &[])?;
    let members = context.world.guests().filter(|guest| guest.pool.as_deref() == Some(pool));
    let members = GuestEntry::list(context, members);
    if members.is_empty() {
        return Err(failed(format!("pool '{pool}' does not exist")));
    }
    Ok(json!({ "members": members }).into())
}

/// How much of a replication job is listed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ReplicationDetail {
    /// The cluster's list has only the configuration.
    Config,
    /// A host's list also has the state of each job.
    WithState,
}

/// The replication jobs of the guests that `is_wanted` accepts, one for each target host.
pub(super) fn replications(
    context: &RequestContext,
    detail: ReplicationDetail,
    is_wanted: impl Fn(&Guest) -> bool,
) -> Vec<Value> {
    let world = &context.world;
    let seen = |guest: &&Guest| {
        context.has_privilege(&format!("/vms/{}", guest.vmid), "VM.Audit") && is_wanted(guest)
    };

    let mut jobs = Vec::new();
    for guest in world.guests().filter(seen) {
        let running = world.replicating.get(&guest.vmid);
        let new_target = running.filter(|to| !guest.replicated_to.contains(*to));
        for (number, target) in guest.replicated_to.iter().chain(new_target).enumerate() {
            let vmid = guest.vmid;
            let target_node = &world.hosts[target].node;
            let mut job = json!({
                "id": format!("{vmid}-{number}"), "guest": vmid.0, "jobnum": number,
                "type": "local", "target": target_node, "source": world.hosts[&guest.host].node,
                "schedule": "*/15",
            });
            if detail == ReplicationDetail::WithState {
                let synced = guest.replicated_to.contains(target);
                job["vmtype"] = json!(if guest.kind == GuestKind::Vm { "qemu" } else { "lxc" });
                job["last_sync"] = json!(if synced { world.now().as_second() - 300 } else { 0 });
                job["last_try"] = json!(world.now().as_second() - 300);
                job["fail_count"] = json!(0);
                job["duration"] = json!(2.5);
                if let Some(error) = replication_error(context, guest, target) {
                    job["fail_count"] = json!(3);
                    job["error"] = json!(error);
                }
                if running == Some(target) {
                    job["pid"] = json!(4_000 + vmid.0);
                }
            }
            jobs.push(job);
        }
    }
    jobs
}

/// The error of a job's last run. That of a sleeping target stays until the first run after its
/// boot.
fn replication_error<'a>(
    context: &RequestContext,
    guest: &'a Guest,
    target: &spot_model::HostName,
) -> Option<&'a str> {
    const FIRST_RUN_AFTER_SECONDS: u64 = 600;

    let world = &context.world;
    let was_off = !world.sees(&guest.host, target)
        || world.hosts[target].uptime_seconds(world.now()) < FIRST_RUN_AFTER_SECONDS;
    if was_off {
        Some("command '/usr/bin/ssh -- pvesr prepare-local-job' failed: exit code 255")
    } else {
        guest.replication_error.as_deref()
    }
}

/// PVE leaves out the mappings that the token may not see.
pub(super) fn pci_mappings(context: &RequestContext) -> Answer {
    context.check_parameters(&["check-node"], &[])?;

    let visible: Value = context
        .world
        .pci_mappings()
        .into_iter()
        .filter(|(name, _)| context.has_privilege(&format!("/mapping/pci/{name}"), "Mapping.Audit"))
        .map(|(name, entries)| json!({ "id": name, "map": entries }))
        .collect();
    Ok(visible.into())
}

/// `/etc/vzdump.conf` of the executing host. Its script is shown only with `Sys.Audit`.
pub(super) fn backup_defaults(context: &RequestContext) -> Answer {
    let host = &context.world.hosts[&context.executing_host];
    let storage =
        context.params.get("storage").map_or(host.vzdump.default_storage(), String::as_str);
    context.require_privilege(&format!("/storage/{storage}"), "Datastore.Audit")?;
    if !context.world.storages.contains_key(storage) {
        return Err(failed(format!("storage '{storage}' does not exist")));
    }

    let mut defaults = json!({ "mode": host.vzdump.mode, "storage": storage });
    if let Some(script) = &host.vzdump.script
        && context.has_privilege(&format!("/nodes/{}", host.node), "Sys.Audit")
    {
        defaults["script"] = json!(script);
    }
    Ok(defaults.into())
}
