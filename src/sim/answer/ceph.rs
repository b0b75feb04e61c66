//! Responses about Ceph. Their values follow a real Ceph 18 (`tests/recorded/ceph`), and their form
//! PVE's source.

use serde_json::{Value, json};

use super::{Answer, ApiRefusal, RequestContext, failed};
use crate::ceph_state::FailureDomain;
use crate::power::Host;

/// A host without Ceph lacks its binaries.
fn require_ceph(context: &RequestContext) -> Result<(), ApiRefusal> {
    if context.world.hosts.values().all(|host| host.ceph.is_empty()) {
        return Err(failed("binary not installed: /usr/bin/ceph-mon"));
    }
    if context.world.ceph_responds() { Ok(()) } else { Err(failed("got timeout")) }
}

/// `GET /nodes/{n}/ceph/mon`: every monitor of the cluster.
pub(super) fn monitors(context: &RequestContext) -> Answer {
    require_ceph(context)?;

    let monitors = context.world.hosts.values().filter(|host| host.has_ceph_daemon("mon"));
    let entry = |host: &Host| {
        json!({
            "name": host.node, "host": host.node, "addr": format!("{}:6789/0", host.address),
            "quorum": u8::from(host.phase.in_cluster()), "rank": host.number - 1,
        })
    };
    Ok(monitors.map(entry).collect::<Value>().into())
}

/// `GET /nodes/{n}/ceph/mgr` and `/mds`: every daemon of this `kind` in the cluster.
pub(super) fn daemons(context: &RequestContext, kind: &str) -> Answer {
    require_ceph(context)?;

    let running = if kind == "mgr" { "standby" } else { "up:standby" };
    let entries: Value = context
        .world
        .hosts
        .values()
        .filter(|host| host.has_ceph_daemon(kind))
        .map(|host| {
            let state = if host.phase.in_cluster() { running } else { "stopped" };
            json!({ "name": host.node, "host": host.node, "state": state })
        })
        .collect();
    Ok(entries.into())
}

/// `GET /nodes/{n}/ceph/osd`: the tree of disks.
pub(super) fn disks(context: &RequestContext) -> Answer {
    require_ceph(context)?;

    let host = |host: &Host| {
        let disks = host.osds();
        let disk = |id: &String| json!({ "id": id, "name": format!("osd.{id}"), "type": "osd" });
        json!({
            "id": format!("-{}", host.number + 1), "name": host.node, "type": "host",
            "children": disks.map(disk).collect::<Value>(),
        })
    };

    let hosts: Value = context.world.hosts.values().map(host).collect();
    let root = json!({ "id": "-1", "name": "default", "type": "root", "children": hosts });
    let flags = if context.world.ceph.noout { "noout" } else { "" };
    Ok(json!({ "flags": flags, "root": { "leaf": 0, "children": [root] } }).into())
}

/// `GET /cluster/ceph/flags`.
pub(super) fn flags(context: &RequestContext) -> Answer {
    require_ceph(context)?;
    let names = ["nobackfill", "nodown", "noin", "noout", "norebalance", "norecover", "noscrub"];
    let flag = |name: &str| {
        let set = name == "noout" && context.world.ceph.noout;
        json!({ "name": name, "value": u8::from(set), "description": format!("{name} is set.") })
    };
    Ok(names.into_iter().map(flag).collect::<Value>().into())
}

/// `GET /nodes/{n}/ceph/cmd-safety`: Ceph's own heuristic.
pub(super) fn safety(context: &RequestContext) -> Answer {
    require_ceph(context)?;
    let service = context.params.get("service").cloned().unwrap_or_default();
    context.choice("service", &["osd", "mon", "mds"])?;
    let id = context.params.get("id").cloned().unwrap_or_default();

    let verdict = match context.world.ceph_objection(&service, &id) {
        Some(objection) => json!({ "safe": 0, "status": objection }),
        None => json!({ "safe": 1 }),
    };
    Ok(verdict.into())
}

/// `GET /nodes/{n}/ceph/pool`.
pub(super) fn pools(context: &RequestContext) -> Answer {
    require_ceph(context)?;

    let pools: Value = context
        .world
        .ceph
        .pool
        .iter()
        .map(|pool| {
            json!({
                "pool_name": "guests", "size": pool.size, "min_size": pool.min_size, "crush_rule": 0,
            })
        })
        .collect();
    Ok(pools.into())
}

/// `GET /nodes/{n}/ceph/crush`: the CRUSH map as text, of which only the rule is simulated.
pub(super) fn crush_map(context: &RequestContext) -> Answer {
    require_ceph(context)?;

    let choice = match context.world.ceph.pool.map(|pool| pool.failure_domain).unwrap_or_default() {
        FailureDomain::Host => "chooseleaf firstn 0 type host",
        FailureDomain::Osd => "choose firstn 0 type osd",
    };
    let steps = format!("\tstep take default\n\tstep {choice}\n\tstep emit\n");
    let map = format!("# rules\nrule replicated_rule {{\n\tid 0\n\ttype replicated\n{steps}}}\n");
    Ok(Value::from(map).into())
}

/// `GET /cluster/ceph/status`.
pub(super) fn status(context: &RequestContext) -> Answer {
    require_ceph(context)?;
    let world = &context.world;

    let mut checks = json!({});
    let mut add_check = |code: &str, problem: &str, applies: &dyn Fn(&Host) -> bool| {
        let detail: Vec<Value> = world
            .hosts
            .values()
            .filter(|host| applies(host))
            .map(|host| json!({ "message": format!("host {} {problem}", host.node) }))
            .collect();
        if !detail.is_empty() {
            checks[code] = json!({ "severity": "HEALTH_WARN", "detail": detail });
        }
    };
    add_check("OSD_FLAGS", "has flags noout", &|host| world.ceph.noout_for.contains(&host.name));
    add_check("OSD_DOWN", "has an OSD down", &|host| world.has_osd_down(host));
    add_check("MON_DOWN", "has its monitor down", &|host| {
        host.has_ceph_daemon("mon") && !host.phase.in_cluster()
    });

    let pgs = json!([{ "state_name": world.worst_pg_state(), "count": 32 }]);
    let health = if checks == json!({}) && !world.ceph.noout { "HEALTH_OK" } else { "HEALTH_WARN" };
    let status = json!({
        "health": { "status": health, "checks": checks },
        "pgmap": { "pgs_by_state": pgs, "num_pgs": 32 },
    });
    Ok(status.into())
}
