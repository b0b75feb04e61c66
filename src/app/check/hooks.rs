//! Compares the hooks that the policies name with those of `spot.yaml`; none is run.

use spot_model::HostName;
use spot_policy::Policy;
use spot_policy::text::{Diagnostic, SourceMarks};

use super::Diagnosis;
use crate::config::Config;

/// A warning for each hook that `spot.yaml` lacks, at its host.
pub fn warnings_of(policy: &Policy, marks: &SourceMarks, config: &Config) -> Vec<Diagnostic> {
    let mut warnings = Vec::new();
    for (host, settings) in policy.hosts() {
        let named = settings.before_off.iter().chain(&settings.after_on);
        for hook in named.filter(|hook| !config.host_hooks.contains_key(*hook)) {
            let Diagnosis { sentence, remedy } = undefined_hook(host, hook);
            warnings.extend(marks.hosts.get(host).map(|mark| mark.warning(sentence, remedy)));
        }
    }
    warnings
}

/// Describes a hook that only the policy names.
pub fn undefined_hook(host: &HostName, hook: &str) -> Diagnosis {
    Diagnosis {
        sentence: format!(
            "the policy gives {host} the hook `{hook}`, but spot.yaml has no such hook"
        ),
        remedy: format!("add `{hook}` under `hooks:` in spot.yaml"),
    }
}
