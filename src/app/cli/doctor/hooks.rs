//! Whether the hooks that the policies name exist. None is run, because a hook changes something.

use nix::unistd::{AccessFlags, access};
use spot_policy::Policy;

use super::{DoctorContext, DoctorFindings};
use crate::io::checks::CheckMethod;

pub(super) fn hooks(visit: &DoctorContext<'_>, checks: &mut DoctorFindings) {
    for (host, settings) in visit.policy.into_iter().flat_map(Policy::hosts) {
        for hook in settings.before_off.iter().chain(&settings.after_on) {
            let mut by = checks.by(told!("hook", hook));
            let program = match visit.config.host_hooks.get(hook).map(|it| &it.method) {
                Some(CheckMethod::Run(words)) => words.first(),
                Some(CheckMethod::Url(_)) => None,
                None => {
                    by.fault(told!("hook/undefined", host, hook));
                    continue;
                }
            };
            let program = program.map(|path| path.replace("{host}", host.as_str()));
            match program.filter(|path| access(path.as_str(), AccessFlags::X_OK).is_err()) {
                Some(program) => by.fault(told!("hook/no_program", program, hook)),
                None => by.good(told!("hook/defined", host, hook)),
            }
        }
    }
}
