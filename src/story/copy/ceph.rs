//! Ceph in the copy of a cluster, so that it lets the same hosts sleep as the real one.

use serde_json::{Value, json};
use spot_model::ceph::is_osd;
use spot_model::{HostName, Observation, ObservedCeph};

/// What the hosts with daemons of Ceph have reported.
fn readings(seen: &Observation) -> impl Iterator<Item = &ObservedCeph> {
    seen.hosts.keys().filter_map(|host| seen.ceph(host)).filter(|ceph| !ceph.daemons.is_empty())
}

/// Adds the daemons and the flag of a host. Of one that is off, the others know the monitor and the
/// OSDs, and it is taken to have the flag.
pub(super) fn add_daemons(host: &mut Value, seen: &Observation, name: &HostName) {
    let own = seen.ceph(name);
    let daemons: Vec<&str> = own
        .map(|ceph| &ceph.daemons)
        .or_else(|| readings(seen).find_map(|ceph| ceph.layout.get(name)))
        .into_iter()
        .flatten()
        .filter_map(|daemon| daemon.split_once('.'))
        .map(|(kind, id)| if kind == "osd" { id } else { kind })
        .collect();

    if !daemons.is_empty() {
        host["ceph"] = daemons.into();
        host["noout"] = own.is_none_or(|ceph| ceph.noout).into();
    }
}

/// Adds a pool that can spare one host, or none if the real Ceph refuses that with all hosts on.
pub(super) fn add_pool(world: &mut Value, seen: &Observation) {
    let Some(any) = readings(seen).next() else { return };
    let osd_hosts =
        any.layout.values().filter(|daemons| daemons.iter().any(|name| is_osd(name))).count();
    let size = osd_hosts.min(3);
    if size == 0 {
        return;
    }

    let is_complete = any.layout.keys().all(|host| !seen.is_absent(host));
    let needed: Vec<_> = readings(seen)
        .filter(|ceph| is_complete && ceph.status.recovering_pgs == 0)
        .filter_map(|ceph| ceph.needed.as_ref())
        .collect();
    if !any.status.is_healthy && !needed.is_empty() {
        world["ceph_needed"] = true.into();
    }

    let has_spare = size > 1 && !needed.iter().any(|(daemon, _)| is_osd(daemon));
    let min_size = if has_spare { size - 1 } else { size };
    world["ceph_pool"] = json!({ "size": size, "min_size": min_size });
    if readings(seen).any(|ceph| ceph.pool_by_osd.is_some()) {
        world["ceph_pool"]["failure_domain"] = "osd".into();
    }
}
