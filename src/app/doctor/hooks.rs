//! Whether the hooks that the policies name exist. None is run, because a hook changes something.

use spot_policy::Policy;
use spot_remote::control::Upkeep;

use super::{DoctorContext, DoctorFindings};

pub(super) async fn hooks(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    for (host, settings) in visit.policy.into_iter().flat_map(Policy::hosts) {
        for hook in settings.before_off.iter().chain(&settings.after_on) {
            let mut by = checks.by(told!("hook", hook));
            let Some(defined) = visit.config.host_hooks.get(hook) else {
                by.fault(told!("hook/undefined", host, hook));
                continue;
            };
            if let Some(program) = defined.missing_program(host) {
                by.fault(told!("hook/no_program", program, hook));
                continue;
            }
            // Another check reports a service that is off, or has an older spot.yaml.
            let asked = Upkeep::FindHook { host: host.clone(), hook: hook.clone() };
            match visit.ask_service::<Option<String>>(asked).await.unwrap_or_default() {
                Some(program) => by.fault(told!("hook/hidden", program, hook)),
                None => by.good(told!("hook/defined", host, hook)),
            }
        }
    }
}
