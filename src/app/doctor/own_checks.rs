//! The present results of the owner's own checks for each host that may be powered off. A check
//! without a clear result keeps its host on forever, and one with a wrong result lets it be powered
//! off while in use. A running service tries them itself, because it has another user than this
//! command, and a sandbox.

use spot_io::checks::{self, BusyCheck, CheckMethod};
use spot_io::machines::{ProbeResult, RealLink, probe_machine};
use spot_model::HostName;
use spot_remote::control::{Admin, ControlError};

use super::{
    CheckRecorder, CodedMessage, DoctorContext, DoctorFindings, FIX_EARLIER_PROBLEM, FindingState,
};
use crate::terminal::hints;

pub(super) async fn own_checks(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    let machines = visit.seen.machines.keys().filter(|name| visit.sleeps(name));
    for name in visit.may_power_off().into_iter().chain(machines) {
        let Some(host) = visit.policy.and_then(|policy| policy.host(name)) else { continue };
        for word in &host.busy_while {
            let mut results = checks
                .start("busy_while", format!("asking check `{word}` of spot.yaml about {name}"));
            let Some(check) = visit.config.checks.get(word) else {
                results.fault(
                    "busy_while",
                    format!(
                        "the policy of {name} names the check `{word}`, but spot.yaml has no such \
                         check"
                    ),
                    format!(
                        "add `{word}` under `checks:` in spot.yaml, or {name} is never powered off"
                    ),
                );
                continue;
            };
            if !visit.awake.contains_key(name) && !serves(visit, name).await {
                results.record(FindingState::Unknown, not_run(visit, name, word));
                continue;
            }
            try_check(visit, name, word, check, &mut results).await;
        }
    }
}

/// Why the check called `word` was not run for the host `name`, which does not answer.
fn not_run(visit: &DoctorContext<'_>, name: &HostName, word: &str) -> CodedMessage {
    if visit.is_off(name) {
        (
            "busy_while",
            format!("{name} is off, so `{word}` was not run for it"),
            "try again while it is on".to_owned(),
        )
    } else {
        (
            "busy_while",
            format!("{name} could not be asked, so `{word}` was not run for it"),
            FIX_EARLIER_PROBLEM.to_owned(),
        )
    }
}

/// Runs the check called `word` for the host `name`, through the service if that runs.
async fn try_check(
    visit: &DoctorContext<'_>,
    name: &HostName,
    word: &str,
    check: &BusyCheck,
    results: &mut CheckRecorder<'_>,
) {
    if let Some(program) = gains_privileges(check)
        && hints::uses_systemd()
    {
        results.warning(
            "busy_while",
            format!(
                "`{word}` runs {program}, which fails in the service's sandbox; that counts as not \
                 in use"
            ),
            "use a command that the user spot may run itself, such as ssh with a key of its own",
        );
    }
    let asked = Admin::Check { host: name.clone(), check: word.to_owned() };
    let result: Result<bool, String> = match visit.ask_service(asked).await {
        Ok(result) => result,
        Err(ControlError::NotRunning { .. }) => {
            results.unknown(
                "busy_while",
                format!(
                    "no service runs, so `{word}` is tried as your user, without the service's \
                     sandbox"
                ),
                "run spot doctor again while the service runs",
            );
            checks::busy(check, name).await
        }
        Err(why) => {
            results.unknown(
                "busy_while",
                format!("the service could not try `{word}`: {why}"),
                why.remedy(),
            );
            return;
        }
    };
    match result {
        Ok(true) => results.good("busy_while", format!("`{word}` reports {name} as in use")),
        Ok(false) => results.good("busy_while", format!("`{word}` reports {name} as idle")),
        Err(why) => results.fault(
            "busy_while",
            format!("`{word}` gives no clear answer, so {name} is never powered off: {why}"),
            "a command exits with 0 for in use and with 1 for idle; a URL answers 200, or 204 for \
             idle",
        ),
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
    let setup = &visit.config.machines;
    let Some(machine) = setup.machines.get(name) else { return false };
    let Ok(link) = RealLink::new(setup) else { return false };
    matches!(probe_machine(&link, name, machine).await, ProbeResult::Serves(_))
}
