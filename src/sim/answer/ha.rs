//! `/cluster/ha`: the status of the HA manager, its resources, groups and rules.

use jiff::Timestamp;
use serde_json::{Map, Value, json};
use spot_model::HostName;

use super::cluster::audited;
use super::{Answer, ApiRefusal, RequestContext, ResponseData, bad_parameter, failed};
use crate::guests::{Guest, HaRequested};

pub(super) fn route(context: &mut RequestContext, method: &str, subpath: &[&str]) -> Answer {
    match (method, subpath) {
        ("GET", ["status", "current"]) => audited(context, &[], ha_current),
        ("GET", ["status", "manager_status"]) => audited(context, &[], manager_status),
        ("GET", ["resources"]) => audited(context, &["type"], ha_resources),
        ("GET", ["resources", sid]) => ha_resource(context, sid),
        ("GET", ["groups"]) if context.is_pve_9() => {
            context.require_privilege("/", "Sys.Audit")?;
            Err(failed("cannot index groups: ha groups have been migrated to rules"))
        }
        ("GET", ["groups"]) => audited(context, &[], ha_groups),
        ("GET", ["rules"]) if context.is_pve_9() => {
            audited(context, &["type", "resource"], ha_rules)
        }
        ("POST", ["resources", sid, "migrate" | "relocate"]) => ha_migrate(context, sid),
        _ => Err(ApiRefusal::NotThere),
    }
}

/// `Mon Nov 23 04:35:33 2026`, as the HA manager writes it.
fn ha_date(at: Timestamp) -> String {
    at.strftime("%a %b %e %H:%M:%S %Y").to_string()
}

fn ha_services(context: &RequestContext) -> Vec<Guest> {
    context.world.guests().filter(|guest| guest.ha.is_some()).cloned().collect()
}

fn sid(guest: &Guest) -> String {
    format!("{}:{}", guest.kind, guest.vmid)
}

fn master(context: &RequestContext) -> Option<HostName> {
    context
        .world
        .hosts()
        .find(|host| context.world.quorate(&host.name))
        .map(|host| host.name.clone())
}

fn ha_current(context: &RequestContext) -> Value {
    let world = &context.world;
    let asked_node = &world.hosts[&context.executing_host].node;
    let quorate = world.quorate(&context.executing_host);
    let quorum =
        if quorate { "OK".to_owned() } else { format!("No quorum on node '{asked_node}'!") };
    let mut entries = vec![json!({
        "id": "quorum", "type": "quorum", "node": asked_node,
        "quorate": u8::from(quorate), "status": quorum,
    })];

    let services = ha_services(context);
    let second = world.now().as_second();
    let date = ha_date(world.now());
    if let Some(master) = master(context) {
        let node = &world.hosts[&master].node;
        entries.push(json!({
            "id": "master", "type": "master", "node": node, "timestamp": second,
            "status": format!("{node} (active, {date})"),
        }));
    }
    if context.is_pve_9() {
        entries.push(json!({
            "id": "fencing", "type": "fencing", "node": asked_node, "armed-state": "armed",
            "status": "armed (CRM watchdog active)",
        }));
    }

    for host in world.hosts() {
        let node = &host.node;
        let busy = services.iter().any(|guest| guest.host == host.name);
        let mode = match (world.sees(&context.executing_host, &host.name), busy) {
            (false, _) => "old timestamp - dead?",
            (true, true) => "active",
            (true, false) => "idle",
        };
        let watchdog = match (context.is_pve_9(), busy) {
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

fn manager_status(context: &RequestContext) -> Value {
    let world = &context.world;
    let quorate = if world.quorate(&context.executing_host) { "1" } else { "" };
    let services = ha_services(context);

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

        let seen = world.sees(&context.executing_host, &host.name) && world.ha_sees(&host.name);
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
    if let Some(master) = master(context) {
        manager["master_node"] = json!(world.hosts[&master].node);
    }

    json!({
        "lrm_status": lrm,
        "manager_status": manager,
        "quorum": { "node": world.hosts[&context.executing_host].node, "quorate": quorate },
    })
}

fn ha_entry(context: &RequestContext, guest: &Guest) -> Value {
    let ha = guest.ha.as_ref().expect("filtered");
    let mut entry = json!({
        "sid": sid(guest),
        "type": guest.kind.to_string(),
        "state": ha.requested,
        "digest": context.world.digest("resources.cfg"),
    });
    if context.is_pve_9() && guest.ha_stays {
        entry["failback"] = json!(0);
    }
    if !context.is_pve_9() && !guest.ha_likes.is_empty() {
        entry["group"] = json!(rule_name(guest));
    }
    entry
}

/// The name of a guest's HA group or rule; each guest has its own.
fn rule_name(guest: &Guest) -> String {
    format!("home-{}", guest.vmid)
}

/// `host1:2,host2:1`, by the names of the nodes.
fn preferred_nodes(context: &RequestContext, guest: &Guest) -> String {
    let node = |(host, likes): (&HostName, &u32)| {
        let node = &context.world.hosts[host].node;
        if guest.ha_avoids { node.clone() } else { format!("{node}:{likes}") }
    };
    guest.ha_likes.iter().map(node).collect::<Vec<_>>().join(",")
}

fn with_node_affinity(context: &RequestContext) -> Vec<Guest> {
    let mut services = ha_services(context);
    services.retain(|guest| !guest.ha_likes.is_empty());
    services
}

fn ha_groups(context: &RequestContext) -> Value {
    let group = |guest: &Guest| {
        json!({
            "group": rule_name(guest),
            "type": "group",
            "nodes": preferred_nodes(context, guest),
            "restricted": u8::from(guest.ha_strict),
            "nofailback": u8::from(guest.ha_stays),
            "digest": context.world.digest("groups.cfg"),
        })
    };
    with_node_affinity(context).iter().map(group).collect()
}

fn ha_rules(context: &RequestContext) -> Value {
    let rule = |guest: &Guest| {
        let mut rule = json!({
            "rule": rule_name(guest),
            "type": "node-affinity",
            "resources": sid(guest),
            "nodes": preferred_nodes(context, guest),
            "strict": u8::from(guest.ha_strict),
            "digest": context.world.digest("rules.cfg"),
        });
        if guest.ha_avoids {
            rule["affinity"] = json!("negative");
        }
        rule
    };
    with_node_affinity(context).iter().map(rule).collect()
}

fn ha_resources(context: &RequestContext) -> Value {
    ha_services(context).iter().map(|guest| ha_entry(context, guest)).collect()
}

fn ha_resource(context: &RequestContext, wanted: &str) -> Answer {
    context.require_privilege("/", "Sys.Audit")?;
    let services = ha_services(context);
    let Some(guest) = services.iter().find(|guest| sid(guest) == wanted) else {
        return Err(failed(format!("no such resource '{wanted}'")));
    };
    Ok(ha_entry(context, guest).into())
}

fn ha_migrate(context: &mut RequestContext, wanted: &str) -> Answer {
    context.require_privilege("/", "Sys.Console")?;
    context.check_parameters(&["node"], &["node"])?;

    let services = ha_services(context);
    let Some(guest) = services.iter().find(|guest| sid(guest) == wanted) else {
        return Err(failed(format!("resource '{wanted}' is not HA managed")));
    };
    let node = context.params["node"].clone();
    let Some(target) = context.world.by_node(&node).map(|host| host.name.clone()) else {
        return Err(bad_parameter("node", format!("no such cluster node '{node}'")));
    };

    context.require_quorum()?;
    context.world.ha_set_requested(guest.vmid, HaRequested::Migrate(target));
    let data = if context.is_pve_9() {
        json!({ "sid": wanted, "requested-node": node })
    } else {
        Value::Null
    };
    Ok(ResponseData::from(data))
}
