//! Whether `spot` runs where spot.yaml says, judged by the addresses and network cards of this
//! machine, of the hosts and of their guests.

use spot_messages::phrase;
use spot_model::{Here, Vmid};

use super::{DoctorContext, DoctorFindings};
use crate::local_machine::LocalMachine;

pub(super) fn here(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let mut by = checks.by(told!("here"));
    let said = &visit.config.here;
    let proof = found(visit, &LocalMachine::this());
    if let Some((found, why)) = &proof
        && found != said
    {
        let written = match found {
            Here::Guest(guest) => format!("here: {{ vmid: {guest} }}"),
            Here::Host(_) | Here::Outside | Here::Unknown => format!("here: {}", described(found)),
        };
        return by.fault(told!("here/wrong", why, written));
    }
    let seen = if proof.is_some() { ", as its network shows" } else { "" };
    match said {
        Here::Host(host) => by.good(told!("here/host", place = host, seen)),
        Here::Guest(guest) => by.good(told!("here/guest", place = guest, seen)),
        Here::Outside => by.good(told!("here/outside")),
        Here::Unknown => by.fault(told!("here/unknown")),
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
        let why = phrase!(DOCTOR, "here/address", host, address);
        return Some((Here::Host(host.clone()), why));
    }
    let reports =
        visit.reports.iter().filter_map(|(host, report)| Some((host, report.as_ref().ok()?)));
    for (host, report) in reports {
        // Bridges and virtual interfaces may have the same address on other machines.
        let mut own = report.nics.iter().filter(|nic| !nic.made).filter_map(|nic| nic.mac);
        if let Some(mac) = own.find(|mac| machine.has_mac(*mac)) {
            let why = phrase!(DOCTOR, "here/card", host, mac);
            return Some((Here::Host(host.clone()), why));
        }
        if let Some((mac, guest)) = report.guest_nics.iter().find(|(mac, _)| machine.has_mac(**mac))
        {
            let why = phrase!(DOCTOR, "here/guest_card", mac, guest);
            return Some((Here::Guest(Vmid(*guest)), why));
        }
    }
    None
}
