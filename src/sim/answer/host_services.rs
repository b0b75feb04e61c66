//! Storages as configured, pools, PCI mappings and the defaults of backups.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::cluster::GuestEntry;
use super::{Answer, RequestContext, failed};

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
        if let Some(path) = file.directory() {
            entry["path"] = json!(path);
        }
        if let Some(base) = &file.base {
            entry["base"] = json!(format!("{base}:0.0.0.scsi-36001405a1b2c3d4e5f60718293a4b5c6"));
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
