//! Saves an accepted advice: the policy, and the price and the doors in `spot.yaml`.

use std::path::{Path, PathBuf};

use anyhow::anyhow;
use spot_advise::doors::ProposedDoor;
use spot_io::policy_source::{PolicyOrigin, PolicyRevision};

use crate::config::edit;
use crate::files;
use crate::terminal::hints;

/// `file`, unless it would stand beside the present policy and define every host twice.
pub fn named_file(file: &Path, revision: &PolicyRevision) -> anyhow::Result<PathBuf> {
    let folder = |path: &Path| std::path::absolute(path).ok()?.parent()?.canonicalize().ok();
    let is_beside = |other: &Path| {
        let is_in_same_folder = folder(other).is_some() && folder(other) == folder(file);
        is_in_same_folder && other.file_name() != file.file_name()
    };
    if let Some(other) = revision.files.iter().find(|other| is_beside(Path::new(&other.name))) {
        let why = format!(
            "{} would be in the same directory as {}, and both would define the same hosts",
            file.display(),
            other.name
        );
        anyhow::bail!("{why}; write to that file instead, or to another directory");
    }
    Ok(file.to_owned())
}

/// How the owner saves an advice if `revision` comes from git, where `spot` never commits.
pub fn change_in_clone(revision: &PolicyRevision) -> String {
    let (file, then) = match revision.names()[..] {
        [only] => (only.to_owned(), "commit and push"),
        [] => (format!("policies/{}", files::FIRST_POLICY), "commit and push"),
        _ => ("../proposal.yaml".to_owned(), "replace all policy files by it, commit and push"),
    };
    format!("run `spot advise --write {}` in your clone, and then {then}", hints::quoted(&file))
}

/// The one file of the present policy, or a first one.
pub fn usual_file(origin: &PolicyOrigin, revision: &PolicyRevision) -> anyhow::Result<PathBuf> {
    let (why, remedy) = match (origin, revision.files.as_slice()) {
        (PolicyOrigin::Branch(_), _) => (
            "the policies come from git, so --write needs a file name".to_owned(),
            change_in_clone(revision),
        ),
        (PolicyOrigin::Folder(_), [only]) => return Ok(only.name.clone().into()),
        (PolicyOrigin::Folder(path), []) => {
            let is_file = path.extension().is_some_and(|end| end == "yaml" || end == "yml");
            return Ok(if is_file { path.clone() } else { path.join(files::FIRST_POLICY) });
        }
        (PolicyOrigin::Folder(_), many) => (
            format!(
                "the policy has {} files, and the proposal is one that replaces them all",
                many.len()
            ),
            "give --write a file name outside that directory, and move it there yourself"
                .to_owned(),
        ),
    };
    Err(anyhow!("{why}; {remedy}"))
}

pub fn has_text(file: &Path, text: &str) -> bool {
    std::fs::read_to_string(file).is_ok_and(|present| present == text)
}

/// Writes the policy, and returns where the file that it replaces is kept.
pub fn write_policy(file: &Path, text: &str) -> anyhow::Result<Option<PathBuf>> {
    if file.is_file() || file.is_symlink() {
        return files::replace(file, text).map(Some);
    }

    if let Some(folder) = file.parent().filter(|folder| !folder.as_os_str().is_empty()) {
        files::create_folder(folder, 0o755)?;
    }
    files::write_file(file, text, 0o644)?;
    Ok(None)
}

/// What `spot.yaml` is to get.
pub struct ConfigAdditions<'a> {
    /// `0.35 EUR`
    pub price: Option<String>,
    pub doors: &'a [ProposedDoor],
}

impl ConfigAdditions<'_> {
    /// The additions as lines of YAML, for an owner who has to add them by hand.
    pub fn lines(&self) -> Vec<String> {
        let mut lines: Vec<_> =
            self.price.iter().map(|price| format!("price: {}", scalar(price))).collect();
        lines.extend((!self.doors.is_empty()).then(|| "doors:".to_owned()));
        lines.extend(self.doors.iter().map(|door| format!("  {}: {}", door.name, door.keys())));
        lines
    }

    /// Changes nothing else in the file, and nothing at all unless the result is valid.
    pub fn write(&self, file: &Path) -> anyhow::Result<()> {
        let mut text = edit::read(file)?;
        if let Some(price) = &self.price {
            text = edit::set(&text, &["price"], &scalar(price))?;
        }
        for door in self.doors {
            text = edit::set(&text, &["doors", &door.name], &door.keys())?;
        }

        edit::validate(file, &text)?;
        files::replace(file, &text)?;
        Ok(())
    }
}

/// A price as YAML, in quotes if its currency needs them.
fn scalar(price: &str) -> String {
    let is_plain = price.chars().all(|c| c.is_alphanumeric() || " .€$£".contains(c));
    if is_plain { price.to_owned() } else { spot_yaml::flow::quoted(price) }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::{PermissionsExt, symlink};

    use super::*;

    #[test]
    fn the_policy_behind_a_link_is_replaced_with_its_mode_and_kept_as_a_copy() {
        let top = tempfile::tempdir().unwrap();
        let [real, link] = ["real.yaml", "home.yaml"].map(|name| top.path().join(name));
        files::write_file(&real, "old", 0o640).unwrap();
        symlink(&real, &link).unwrap();

        let backup = write_policy(&link, "new").unwrap().expect("a copy");

        assert!(link.is_symlink());
        assert_eq!(fs::read_to_string(&real).unwrap(), "new");
        assert_eq!(real.metadata().unwrap().permissions().mode() & 0o777, 0o640);
        assert_eq!(fs::read_to_string(backup).unwrap(), "old");
    }
}
