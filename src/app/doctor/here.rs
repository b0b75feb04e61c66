//! Whether `spot` runs where spot.yaml says, judged by the addresses and network cards of this
//! machine, of the hosts and of their guests.

use spot_messages::advice;
use spot_model::{Here, Vmid};

use super::{DoctorContext, DoctorFindings, FindingState};
use crate::local_machine::LocalMachine;

pub(super) fn here(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let mut results =
        checks.start("here", "`here` in spot.yaml, and this machine's addresses and network cards");
    let said = &visit.config.here;
    let proof = found(visit, &LocalMachine::this());
    if let Some((found, why)) = &proof
        && found != said
    {
        let written = match found {
            Here::Guest(guest) => format!("here: {{ vmid: {guest} }}"),
            Here::Host(_) | Here::Outside | Here::Unknown => format!("here: {}", described(found)),
        };
        return results.fault(
            "here",
            format!("{why}, so spot runs there, and spot.yaml does not say so"),
            format!(
                "write `{written}` into spot.yaml, or spot may power off the host that it runs on"
            ),
        );
    }
    let seen = if proof.is_some() { ", as its network shows" } else { "" };
    match said {
        Here::Host(host) => results.good("here", format!("spot runs on {host}{seen}")),
        Here::Guest(guest) => results.good("here", format!("spot runs in guest {guest}{seen}")),
        Here::Outside => results.good("here", "spot runs outside the cluster"),
        Here::Unknown => results.add(FindingState::Fault, advice!(REFUSALS, "not_here/unknown")),
    }
}

fn described(here: &Here) -> String {
    match here {
        Here::Host(host) => host.to_string(),
        Here::Guest(guest) => guest.to_string(),
        Here::Outside => "outside".into(),
        Here::Unknown => "not known".into(),
    }
}

/// Where this machine was found, and how.
fn found(visit: &DoctorContext<'_>, machine: &LocalMachine) -> Option<(Here, String)> {
    if let Some((host, address)) = machine.host(visit.config) {
        let why = format!("this machine has {host}'s address {address}");
        return Some((Here::Host(host.clone()), why));
    }
    let reports =
        visit.reports.iter().filter_map(|(host, report)| Some((host, report.as_ref().ok()?)));
    for (host, report) in reports {
        // Bridges and virtual interfaces may have the same address on other machines.
        let mut own = report.nics.iter().filter(|nic| !nic.made).filter_map(|nic| nic.mac);
        if let Some(mac) = own.find(|mac| machine.has_mac(*mac)) {
            let why = format!("this machine has {host}'s network card {mac}");
            return Some((Here::Host(host.clone()), why));
        }
        if let Some((mac, guest)) = report.guest_nics.iter().find(|(mac, _)| machine.has_mac(**mac))
        {
            let why = format!("this machine has the network card {mac} of guest {guest}");
            return Some((Here::Guest(Vmid(*guest)), why));
        }
    }
    None
}
