//! Refuses a cluster that may not be disposable, or on which the test cannot work.
//!
//! A check that cannot be made is a refusal too.

use std::collections::BTreeMap;

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;

use crate::api::Api;
use crate::description::{Description, Roles};

/// The texts by which PVE says that Ceph is not set up.
const NO_CEPH: [&str; 2] = ["binary not installed", "not initialized"];

pub fn check(api: &Api, cluster: &Description, confirmed: Option<&str>) -> Result<()> {
    check_nodes(api, cluster, confirmed)?;
    check_permissions(api, cluster)?;
    check_guests(api, cluster)?;

    let ha_resources: Vec<Value> = api.get(&cluster.always_on, "/cluster/ha/resources")?;
    ensure!(ha_resources.is_empty(), "it has HA resources; use a cluster without any");

    for host in cluster.hosts.keys() {
        check_no_ceph(api, host)?;
        check_no_hidden_guest(api, host, cluster.vm)?;

        let qdevice: BTreeMap<String, Value> = api.get(host, "/cluster/config/qdevice")?;
        ensure!(qdevice.is_empty(), "it has a QDevice; use a cluster without one");
    }
    Ok(())
}

/// The `quorum.spare` with which either of the two hosts may be off, but not both.
pub fn spare_votes(api: &Api, roles: Roles) -> Result<u32> {
    let nodes: Vec<Value> = api.get(roles.always_on, "/cluster/config/nodes")?;
    let votes_of = |host: &str| {
        nodes
            .iter()
            .find(|node| node["name"] == host)
            .and_then(|node| node["quorum_votes"].as_str()?.parse::<u32>().ok())
            .filter(|votes| *votes > 0)
            .with_context(|| format!("corosync.conf gives {host} no vote; give each node one"))
    };
    let always_on = votes_of(roles.always_on)?;
    let voter = votes_of(roles.voter)?;
    let sleeper = votes_of(roles.sleeper)?;

    let quorum = (always_on + voter + sleeper) / 2 + 1;
    (always_on + voter.min(sleeper))
        .checked_sub(quorum)
        .context("one power-off would cost the quorum; set `always_on` to the host with most votes")
}

fn check_nodes(api: &Api, cluster: &Description, confirmed: Option<&str>) -> Result<()> {
    let membership = api.membership(&cluster.always_on)?;
    let name = &membership.cluster_name;
    ensure!(
        confirmed == Some(name),
        "its name was not confirmed. If the hosts of {name} may be powered off, pass --confirm {name}"
    );

    for node in membership.online.iter().chain(&membership.offline) {
        ensure!(cluster.hosts.contains_key(node), "its node {node} is not in the file");
    }
    if let Some(node) = membership.offline.first() {
        bail!("{node} is offline; switch it on");
    }
    ensure!(membership.quorate, "it has no quorum");

    for host in cluster.hosts.keys() {
        let found = api.membership(host)?;
        ensure!(
            found.local == *host && found.cluster_name == *name,
            "the `url` of {host} leads to {} in the cluster {}",
            found.local,
            found.cluster_name
        );
    }
    Ok(())
}

fn check_permissions(api: &Api, cluster: &Description) -> Result<()> {
    let permissions: Value = api.get(&cluster.always_on, "/access/permissions?path=/vms")?;
    // 1 means that the privilege propagates to each guest.
    ensure!(
        permissions["/vms"]["VM.Audit"] == 1,
        "the token cannot see all guests; grant it VM.Audit on /vms"
    );
    Ok(())
}

fn check_guests(api: &Api, cluster: &Description) -> Result<()> {
    let vmid = cluster.vm;
    let guests = api.guests()?;
    if let Some(other) = guests.iter().find(|guest| guest.vmid != vmid) {
        bail!("it has guest {}, but the test VM {vmid} must be its only guest", other.vmid);
    }

    let vm = guests
        .iter()
        .find(|guest| guest.kind == "qemu" && cluster.hosts.contains_key(&guest.node))
        .with_context(|| format!("it has no VM {vmid}; create the test VM"))?;
    ensure!(api.vm_runs_on(&vm.node)?, "VM {vmid} is stopped or locked; it must be running");
    Ok(())
}

fn check_no_ceph(api: &Api, host: &str) -> Result<()> {
    match api.node::<Value>(host, "ceph/mon") {
        Ok(_) => bail!("it has Ceph; use a cluster without it"),
        Err(error) if NO_CEPH.iter().any(|text| format!("{error:#}").contains(text)) => Ok(()),
        Err(error) => Err(error.context("cannot tell whether it has Ceph")),
    }
}

/// A `NoAccess` entry hides a guest from the lists of guests and of permissions, but not from the
/// system report of its host.
fn check_no_hidden_guest(api: &Api, host: &str, test_vm: u64) -> Result<()> {
    let report: String = api.node(host, "report")?;

    for command in ["qm list", "pct list"] {
        let (_, output) = report
            .split_once(&format!("\n# {command}\n"))
            .with_context(|| format!("the system report of {host} lacks `{command}`"))?;
        let hidden = output
            .lines()
            .take_while(|line| !line.starts_with(['#', '=']))
            .filter_map(|line| line.split_whitespace().next()?.parse::<u64>().ok())
            .find(|vmid| *vmid != test_vm);
        if let Some(vmid) = hidden {
            bail!(
                "the token cannot see guest {vmid} on {host}; use a cluster without other guests"
            );
        }
    }
    Ok(())
}
