//! The present results of the owner's own checks for each host that may be powered off. A check
//! without a clear result keeps its host on forever, and one with a wrong result lets it be powered
//! off while in use.

use spot_model::HostName;

use super::{DoctorContext, DoctorFindings};
use crate::io::checks;
use crate::io::machines::{ProbeResult, RealLink, probe_machine};

pub(super) async fn own_checks(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let machines = visit.seen.machines.keys().filter(|name| visit.sleeps(name));
    for name in visit.may_power_off().into_iter().chain(machines) {
        let Some(host) = visit.policy.and_then(|policy| policy.host(name)) else { continue };
        for word in &host.busy_while {
            let mut by = checks.by(told!("busy_while", host = name, check = word));
            let Some(check) = visit.config.checks.get(word) else {
                by.fault(told!("busy_while/undefined", host = name, check = word));
                continue;
            };
            if !visit.awake.contains_key(name) && !serves(visit, name).await {
                by.unknown(if visit.is_off(name) {
                    told!("busy_while/off", host = name, check = word)
                } else {
                    told!("busy_while/unasked", host = name, check = word)
                });
                continue;
            }
            match checks::busy(check, name).await {
                Ok(true) => by.good(told!("busy_while/busy", host = name, check = word)),
                Ok(false) => by.good(told!("busy_while/idle", host = name, check = word)),
                Err(why) => by.fault(told!("busy_while/unclear", why, host = name, check = word)),
            }
        }
    }
}

/// Whether `name` is a machine that is on.
async fn serves(visit: &DoctorContext<'_>, name: &HostName) -> bool {
    let setup = &visit.config.beside;
    let (Some(machine), Ok(link)) = (setup.machines.get(name), RealLink::new(setup)) else {
        return false;
    };
    matches!(probe_machine(&link, name, machine).await, ProbeResult::Serves(_))
}
