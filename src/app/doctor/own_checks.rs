//! The present results of the owner's own checks for each host that may be powered off. A check
//! without a clear result keeps its host on forever, and one with a wrong result lets it be powered
//! off while in use. A running service tries them itself, because it has another user than this
//! command, and a sandbox.

use spot_io::checks::{self, BusyCheck, CheckMethod};
use spot_io::machines::{ProbeResult, RealLink, probe_machine};
use spot_model::HostName;
use spot_remote::control::{ControlError, Upkeep};

use super::{DoctorContext, DoctorFindings};
use crate::terminal::hints;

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
            if let Some(program) = gains_privileges(check).filter(|_| hints::uses_systemd()) {
                by.warning(told!("busy_while/privileged", check = word, program));
            }
            let asked = Upkeep::Check { host: name.clone(), check: word.clone() };
            let result: Result<bool, String> = match visit.ask_service(asked).await {
                Ok(result) => result,
                Err(ControlError::NotRunning { .. }) => {
                    by.unknown(told!("busy_while/no_service", check = word));
                    checks::busy(check, name).await
                }
                Err(why) => {
                    by.unknown(told!(
                        "busy_while/untried",
                        check = word,
                        why,
                        remedy = why.remedy()
                    ));
                    continue;
                }
            };
            match result {
                Ok(true) => by.good(told!("busy_while/busy", host = name, check = word)),
                Ok(false) => by.good(told!("busy_while/idle", host = name, check = word)),
                Err(why) => by.fault(told!("busy_while/unclear", why, host = name, check = word)),
            }
        }
    }
}

/// The sandbox forbids these programs, and their exit code 1 then reads as "not in use".
fn gains_privileges(check: &BusyCheck) -> Option<&str> {
    let CheckMethod::Run(words) = &check.method else { return None };
    let program = words.first()?.rsplit('/').next()?;
    ["sudo", "su", "doas"].contains(&program).then_some(program)
}

/// Whether `name` is a machine that is on.
async fn serves(visit: &DoctorContext<'_>, name: &HostName) -> bool {
    let setup = &visit.config.beside;
    let (Some(machine), Ok(link)) = (setup.machines.get(name), RealLink::new(setup)) else {
        return false;
    };
    matches!(probe_machine(&link, name, machine).await, ProbeResult::Serves(_))
}
