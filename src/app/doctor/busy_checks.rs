//! The present results of the owner's own checks for each host that may be powered off. A check
//! without a clear result keeps its host on forever, and one with a wrong result lets it be powered
//! off while in use. A running service tries them itself, because it runs sandboxed and as a
//! different user.

use spot_io::checks::{self, BusyCheck, CheckMethod};
use spot_io::machines::{ProbeResult, RealLink, probe_machine};
use spot_model::HostName;
use spot_remote::control::{Admin, ControlError};

use super::{CheckRecorder, DoctorContext, DoctorFindings, FindingState};
use crate::terminal::hints;

pub(super) async fn busy_checks(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    let machines = doctor.seen.machines.keys().filter(|name| doctor.may_sleep(name));
    for name in doctor.hosts_that_may_sleep().into_iter().chain(machines) {
        let Some(host) = doctor.host_policy(name) else { continue };
        for check_name in &host.busy_while {
            let mut results = findings.start(
                "busy_while",
                format!("asking check `{check_name}` of spot.yaml about {name}"),
            );
            let Some(check) = doctor.config.checks.get(check_name) else {
                results.fault(
                    format!(
                        "the policy of {name} names the check `{check_name}`, but spot.yaml has \
                         no such check"
                    ),
                    format!(
                        "add `{check_name}` under `checks:` in spot.yaml, or {name} is never \
                         powered off"
                    ),
                );
                continue;
            };

            if !doctor.awake.contains_key(name) && !is_running_machine(doctor, name).await {
                let consequence = format!("`{check_name}` was not run for it");
                results.add(FindingState::Unknown, doctor.unreachable(name, &consequence));
                continue;
            }
            try_check(doctor, name, check_name, check, &mut results).await;
        }
    }
}

/// Runs a check for the host `name`, through the service if that runs.
async fn try_check(
    doctor: &DoctorContext<'_>,
    name: &HostName,
    check_name: &str,
    check: &BusyCheck,
    results: &mut CheckRecorder<'_>,
) {
    if let Some(program) = privilege_wrapper(check)
        && hints::uses_systemd()
    {
        results.warning(
            format!(
                "`{check_name}` runs {program}, which fails in the service's sandbox; that counts \
                 as not in use"
            ),
            "use a command that the user spot may run itself, such as ssh with a key of its own",
        );
    }

    let request = Admin::Check { host: name.clone(), check: check_name.to_owned() };
    let result: Result<bool, String> = match doctor.ask_service(request).await {
        Ok(result) => result,
        Err(ControlError::NotRunning { .. }) => {
            results.unknown(
                format!(
                    "no service runs, so `{check_name}` is tried as your user, without the \
                     service's sandbox"
                ),
                "run spot doctor again while the service runs",
            );
            checks::logged_busy(check_name, check, name).await
        }
        Err(why) => {
            results
                .unknown(format!("the service could not try `{check_name}`: {why}"), why.remedy());
            return;
        }
    };

    match result {
        Ok(true) => results.good(format!("`{check_name}` reports {name} as in use")),
        Ok(false) => results.good(format!("`{check_name}` reports {name} as idle")),
        Err(why) => results.fault(
            format!(
                "`{check_name}` gives no clear response, so {name} is never powered off: {why}"
            ),
            "a command exits with 0 for in use and with 1 for idle; a URL answers 200, or 204 for \
             idle",
        ),
    }
}

/// The program of a check, if it is one like sudo. The service's sandbox forbids these, and their
/// exit code 1 then reads as "not in use".
fn privilege_wrapper(check: &BusyCheck) -> Option<&str> {
    let CheckMethod::Run(words) = &check.method else { return None };
    let program = words.first()?.rsplit('/').next()?;
    ["sudo", "su", "doas"].contains(&program).then_some(program)
}

/// Whether `name` is a machine that is on.
async fn is_running_machine(doctor: &DoctorContext<'_>, name: &HostName) -> bool {
    let config = &doctor.config.machines;
    let Some(machine) = config.machines.get(name) else { return false };
    let Ok(link) = RealLink::new(config) else { return false };
    matches!(probe_machine(&link, name, machine).await, ProbeResult::Serves(_))
}
