//! Whether `spot` runs where spot.yaml says, judged by the addresses and network cards of this
//! machine, of the hosts and of their guests.

use spot_messages::advice;
use spot_model::{Here, Vmid};

use super::{DoctorContext, DoctorFindings, FindingState};
use crate::local_machine::LocalMachine;

pub(super) fn here(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let mut results = findings
        .start("here", "`here` in spot.yaml, and this machine's addresses and network cards");
    let configured = &doctor.config.here;
    let detected = detect_location(doctor, &LocalMachine::this());

    if let Some((found, why)) = &detected
        && found != configured
    {
        let written = match found {
            Here::Guest(guest) => format!("here: {{ vmid: {guest} }}"),
            Here::Host(_) | Here::Outside | Here::Unknown => format!("here: {}", described(found)),
        };
        results.fault(
            format!("{why}, so spot runs there, and spot.yaml does not say so"),
            format!(
                "write `{written}` into spot.yaml, or spot may power off the host that it runs on"
            ),
        );
        return;
    }

    let confirmation = if detected.is_some() { ", as its network shows" } else { "" };
    match configured {
        Here::Host(host) => results.good(format!("spot runs on {host}{confirmation}")),
        Here::Guest(guest) => results.good(format!("spot runs in guest {guest}{confirmation}")),
        Here::Outside => results.good("spot runs outside the cluster"),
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

/// The host or guest that has an address or a network card of this machine, and a sentence that
/// says which.
fn detect_location(doctor: &DoctorContext<'_>, machine: &LocalMachine) -> Option<(Here, String)> {
    if let Some((host, address)) = machine.host(doctor.config) {
        let why = format!("this machine has {host}'s address {address}");
        return Some((Here::Host(host.clone()), why));
    }

    let reports =
        doctor.reports.iter().filter_map(|(host, report)| Some((host, report.as_ref().ok()?)));
    for (host, report) in reports {
        // Bridges and virtual interfaces may have the same address on other machines.
        let mut physical_macs =
            report.nics.iter().filter(|nic| !nic.made).filter_map(|nic| nic.mac);
        if let Some(mac) = physical_macs.find(|mac| machine.has_mac(*mac)) {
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
