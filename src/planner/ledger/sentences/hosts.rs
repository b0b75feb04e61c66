//! Sentences about the equipment, health and energy use of hosts.

use std::collections::{BTreeMap, BTreeSet};

use spot_messages::list;
use spot_model::{CpuModel, Equipment, HostName};

use crate::ledger::upkeep::{Chore, HostHealth};
use crate::ledger::{EnergyUse, Inventory};

pub(super) fn inventory(host: &HostName, inventory: &Inventory) -> String {
    let guests = list(inventory.guests.iter().map(|guest| guest.vmid));
    let guests = if guests.is_empty() { "none" } else { &guests };
    format!("{host} is standalone and has these guests: {guests}")
}

pub(super) fn mapping_shared(host: &HostName, mapping: &str, devices: u32) -> String {
    format!("the PCI mapping {mapping} has at least {devices} devices on {host}")
}

pub(super) fn equipment(host: &HostName, equipment: &Equipment) -> String {
    match &equipment.version {
        Some(version) if !equipment.addresses.is_empty() => {
            let bridges = list(&equipment.bridges);
            let addresses = list(&equipment.addresses);
            format!(
                "{host} runs PVE {version}, has the bridges {bridges}, and serves storage at \
                 {addresses}"
            )
        }
        Some(version) if !equipment.bridges.is_empty() => {
            let bridges = list(&equipment.bridges);
            format!("{host} runs PVE {version}, and has the bridges {bridges}")
        }
        Some(_) | None => {
            format!("{host} has the architecture {}", equipment.architecture())
        }
    }
}

pub(super) fn processor(host: &HostName, processor: &CpuModel) -> String {
    format!("{host} has the processor {}", processor.model)
}

pub(super) fn storages_missing(host: &HostName, storages: &BTreeSet<String>) -> String {
    if storages.is_empty() {
        return format!("all storages of {host} are active again");
    }

    let storages = list(storages);
    format!("{host} is on without {storages}; its next wake does not wait for those storages")
}

pub(super) fn health(host: &HostName, health: &HostHealth) -> String {
    if !health.has_chores() {
        return format!("{host} shows no ZFS pool and no certificate");
    }

    let mut facts = Vec::new();
    for (pool, record) in &health.pools {
        facts.push(match (record.running, record.scrubbed) {
            (_, _) if record.suspended => format!("the ZFS pool {pool} is suspended"),
            (Some((kind, _)), _) => format!("a {kind} of the ZFS pool {pool} is running"),
            (None, Some(at)) => format!("the ZFS pool {pool} was scrubbed at {at:.0}"),
            (None, None) => format!("the ZFS pool {pool} shows no scrub"),
        });
    }
    if let Some(ends) = health.certificates.iter().map(|certificate| certificate.ends).min() {
        facts.push(format!("the certificate is valid until {}", ends.strftime("%F")));
    }

    format!("on {host}, {}", list(facts))
}

pub(super) fn upkeep_due(host: &HostName, chore: Chore) -> String {
    match chore {
        Chore::Scrub => format!("the monthly ZFS scrub of {host} is due"),
        Chore::Renewal => format!("the renewal of the certificate of {host} is due"),
    }
}

pub(super) fn energy_used(used: &BTreeMap<HostName, EnergyUse>) -> String {
    let per_host: Vec<_> = used
        .iter()
        .map(|(host, energy)| format!("{host} {} Wh", energy.all().millijoules / 3_600_000))
        .collect();
    format!("energy used: {}", per_host.join(", "))
}

pub(super) fn traffic_changed(host: &HostName, sends: bool) -> String {
    if sends {
        format!("{host} has network traffic that does not belong to its guests")
    } else {
        format!("spot no longer sees {host} send or receive data of its own")
    }
}

pub(super) fn traffic_unread(host: &HostName, why: &str) -> String {
    format!(
        "the power-off of {host} waits for up to 20 minutes, because spot cannot read its network \
         traffic from PVE's history: {why}"
    )
}

pub(super) fn logins_changed(host: &HostName, logged_in: bool) -> String {
    if logged_in {
        format!("somebody is logged in to {host}")
    } else {
        format!("spot no longer sees a login on {host}")
    }
}
