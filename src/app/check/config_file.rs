//! How `spot check` tells a `spot.yaml` from a policy, and reports its faults beside those of the
//! policies.

use std::path::Path;

use spot_io::policy_source::read_folder;
use spot_policy::text::{Diagnostic, Severity};
use spot_yaml::yaml::{self, Value};

use crate::config::Config;
use crate::config_path::ConfigPath;

/// Whether a file is meant as a `spot.yaml`, by its name or by a key that no policy has. A valid
/// policy stays one, whatever its name.
pub fn is_config_file(path: &Path, config: &ConfigPath) -> bool {
    if !path.is_file() {
        return false;
    }
    let revision = read_folder(path);
    let has_config_name =
        path == config.path || path.file_stem().is_some_and(|stem| stem == "spot");
    let has_token = revision.files.iter().any(|file| has_token_key(&file.text));
    (has_config_name || has_token) && revision.read().refused()
}

fn has_token_key(text: &str) -> bool {
    let Some(root) = yaml::tree(text).root else { return false };
    let Value::Map(entries) = root.value else { return false };
    entries.iter().any(|entry| entry.key == "token")
}

/// The faults of the file as warnings, because they do not make the policies invalid. A file that
/// is missing or closed to this user has none.
pub fn warnings(path: &Path) -> Vec<Diagnostic> {
    Config::check(path)
        .unwrap_or_default()
        .into_iter()
        .map(|fault| Diagnostic { severity: Severity::Warning, ..fault })
        .collect()
}
