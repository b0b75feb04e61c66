//! Whether the hooks that the policies name exist. None is run, because a hook changes something.

use spot_policy::Policy;
use spot_remote::control::Admin;

use super::{DoctorContext, DoctorFindings, FindingState};
use crate::check::hooks::undefined_hook;

pub(super) async fn hooks(doctor: &DoctorContext<'_>, findings: &mut DoctorFindings) {
    for (host, settings) in doctor.policy.into_iter().flat_map(Policy::hosts) {
        for hook in settings.before_off.iter().chain(&settings.after_on) {
            let mut results =
                findings.start("hook", format!("hook `{hook}` of spot.yaml, without running it"));
            let Some(defined) = doctor.config.host_hooks.get(hook) else {
                results.add(FindingState::Fault, undefined_hook(host, hook));
                continue;
            };
            if let Some(program) = defined.missing_program(host) {
                results.fault(
                    format!("{program} of hook `{hook}` is not a program that can be run"),
                    format!(
                        "correct its path under `hooks:` in spot.yaml, or `chmod +x {program}`"
                    ),
                );
                continue;
            }

            // Another check reports a service that is off, or has an older spot.yaml.
            let request = Admin::FindHook { host: host.clone(), hook: hook.clone() };
            match doctor.ask_service::<Option<String>>(request).await.unwrap_or_default() {
                Some(program) => results.fault(
                    format!("the service cannot run {program} of hook `{hook}`, although you can"),
                    "let the user spot run it; the service does not see /root, /home and /tmp",
                ),
                None => results.good(format!("the hook `{hook}` of {host} is defined")),
            }
        }
    }
}
