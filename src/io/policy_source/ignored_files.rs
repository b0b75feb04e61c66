//! Finds files that look like policies but are ignored: `home.yaml.txt` as Windows saves it,
//! `windows/office.yaml`, `.night.yaml`.
//!
//! Their owner may expect them to count, so each gets a warning. Backup files of editors and of
//! `spot init` are excepted.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use spot_policy::text::{self, Diagnostic, PolicyFile, SECTIONS, Severity};

use super::is_policy;

/// How many files are inspected; further ones get no warning.
pub(super) const LOOKED_INTO: usize = 50;
/// How many levels of subfolders are inspected.
pub(super) const DEEPEST: usize = 3;

/// Extensions of backup files.
const BACKUP_EXTENSIONS: &[&str] =
    &["old", "bak", "backup", "orig", "save", "swp", "tmp", "new", "disabled", "off"];

/// Whether a file may be a misnamed policy; `path` is relative to the folder of policies.
pub(super) fn may_be_meant(path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let ending =
        name.rsplit('.').next().unwrap_or_default().trim_end_matches(|c: char| c.is_ascii_digit());
    let package = name.contains(".dpkg-") || name.contains(".rpm");
    let prose = ["md", "sh", "py", "html"].contains(&ending);
    let policy = is_policy(path) && path.components().count() == 1;
    !(policy || prose || package || name.ends_with('~') || BACKUP_EXTENSIONS.contains(&ending))
}

/// The warnings about such files, with paths relative to the folder of policies. A subfolder with a
/// complete policy belongs to another home and gets none.
pub(super) fn warnings(found: Vec<(PathBuf, PolicyFile)>) -> Vec<Diagnostic> {
    let mut folders: BTreeMap<PathBuf, Vec<(PathBuf, PolicyFile)>> = BTreeMap::new();
    for (path, file) in found {
        let folder = path.parent().unwrap_or(Path::new("")).to_owned();
        folders.entry(folder).or_default().push((path, file));
    }

    let is_another_home = |folder: &Path, files: &[(PathBuf, PolicyFile)]| {
        let policies: Vec<_> = files
            .iter()
            .filter(|(path, _)| is_policy(path))
            .map(|(_, file)| file.clone())
            .collect();
        let policy = text::read(&policies).policy;
        folder != Path::new("") && policy.is_some_and(|policy| !policy.rules().is_empty())
    };

    folders
        .into_iter()
        .filter(|(folder, files)| !is_another_home(folder, files))
        .flat_map(|(_, files)| files)
        .filter_map(|(path, file)| warning(&path, &file.name, &file.text))
        .collect()
}

/// The warning about such a file, if its first line is one of a policy.
fn warning(path: &Path, shown: &str, text: &str) -> Option<Diagnostic> {
    let first = text
        .lines()
        .map(str::trim_end)
        .find(|line| {
            !(line.trim().is_empty() || line.starts_with(['#', '%']) || line.starts_with("---"))
        })?
        .trim_start_matches(['{', ' ', '"']);
    let starts_with_section = SECTIONS.iter().any(|key| {
        first
            .strip_prefix(key)
            .is_some_and(|rest| rest.trim_start_matches(['"', ' ']).starts_with(':'))
    });
    if !starts_with_section {
        return None;
    }

    let name = path.file_name()?.to_string_lossy();
    let stem = name.trim_start_matches('.').split('.').next().unwrap_or_default();
    let (why, help) = if path.components().count() > 1 {
        ("it is in a subfolder", "move it up, beside the other policies".to_owned())
    } else if name.starts_with('.') {
        ("its name begins with a dot", format!("rename it to `{stem}.yaml`"))
    } else {
        ("its name does not end in .yaml", format!("rename it to `{stem}.yaml`"))
    };

    let message = format!("{} is not read: {why}", path.display());
    let help = format!("{help}, or remove it if it is not meant");
    Some(Diagnostic { severity: Severity::Warning, ..Diagnostic::of_file(shown, message, help) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_with_policy_keys_is_reported_with_the_reason() {
        let policy = "# at night\n---\npolicies:\n  - name: a\n";
        for (path, why) in [
            ("windows.yaml.txt", "does not end in .yaml"),
            ("windows", "does not end in .yaml"),
            ("windows.json", "does not end in .yaml"),
            ("windows/office.yaml", "a subfolder"),
            (".night.yaml", "begins with a dot"),
        ] {
            let path = Path::new(path);
            assert!(may_be_meant(path), "{path:?}");
            let said = warning(path, "there", policy).expect("it is named").message;
            assert!(said.starts_with(&path.display().to_string()) && said.contains(why), "{said}");
            assert_eq!(warning(path, "there", "stages: [build]\n"), None);
        }
        assert!(warning(Path::new("a.json"), "", "{ \"hosts\" : {} }").is_some());

        for path in [
            "home.yaml",
            "HOME.YML",
            "home.yaml.old2",
            "home.yaml~",
            "home.yaml.dpkg-old",
            "README.md",
        ] {
            assert!(!may_be_meant(Path::new(path)), "{path}");
        }
    }
}
