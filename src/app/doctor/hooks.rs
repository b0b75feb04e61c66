//! Whether the hooks that the policies name exist. None is run, because a hook changes something.

use spot_policy::Policy;
use spot_remote::control::Admin;

use super::{DoctorContext, DoctorFindings, FindingState};
use crate::check::hooks::undefined_hook;

pub(super) async fn hooks(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    for (host, settings) in visit.policy.into_iter().flat_map(Policy::hosts) {
        for hook in settings.before_off.iter().chain(&settings.after_on) {
            let mut results =
                checks.start("hook", format!("hook `{hook}` of spot.yaml, without running it"));
            let Some(defined) = visit.config.host_hooks.get(hook) else {
                results.add(FindingState::Fault, undefined_hook(host, hook));
                continue;
            };
            if let Some(program) = defined.missing_program(host) {
                results.fault(
                    "hook",
                    format!("{program} of hook `{hook}` is not a program that can be run"),
                    format!(
                        "correct its path under `hooks:` in spot.yaml, or `chmod +x {program}`"
                    ),
                );
                continue;
            }
            // Another check reports a service that is off, or has an older spot.yaml.
            let asked = Admin::FindHook { host: host.clone(), hook: hook.clone() };
            match visit.ask_service::<Option<String>>(asked).await.unwrap_or_default() {
                Some(program) => results.fault(
                    "hook",
                    format!("the service cannot run {program} of hook `{hook}`, although you can"),
                    "let the user spot run it; the service does not see /root, /home and /tmp",
                ),
                None => results.good("hook", format!("the hook `{hook}` of {host} is defined")),
            }
        }
    }
}
