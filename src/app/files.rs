//! Writes the owner's files so that nothing is lost: whole or not at all, and with a copy of what
//! they replace.
//!
//! A mode is set exactly, whatever the umask: root writes these files, and the service reads them
//! as another user.

use std::fs::Permissions;
use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use anyhow::Context;

/// The name of a policy file that `spot` writes.
pub const FIRST_POLICY: &str = "home.yaml";

/// The second line of the policy that `spot init` writes. `spot advise` puts its own title above
/// it, so that it is no longer the second line.
pub const STARTER_MARK: &str =
    "# Written by `spot init` as a starting point: change whatever does not fit.";

/// Whether `spot init` has written this policy, and no advice has replaced it.
pub fn is_starter_policy(text: &str) -> bool {
    text.lines().nth(1) == Some(STARTER_MARK)
}

/// Makes the folder and those above it. One that exists keeps its mode.
pub fn create_folder(path: &Path, mode: u32) -> anyhow::Result<()> {
    create_folders(path, mode)
        .with_context(|| format!("cannot create the directory {}", path.display()))
}

fn create_folders(path: &Path, mode: u32) -> std::io::Result<()> {
    let is_missing = |folder: &&Path| !folder.as_os_str().is_empty() && !folder.exists();
    let missing: Vec<&Path> = path.ancestors().take_while(is_missing).collect();
    std::fs::DirBuilder::new().recursive(true).mode(mode).create(path)?;
    for created in missing {
        // `a/..` counts as missing until `a` is created, but it is an old folder that keeps its
        // mode.
        if created.file_name().is_some() {
            std::fs::set_permissions(created, Permissions::from_mode(mode))?;
        }
    }
    Ok(())
}

/// Keeps a file that will be overwritten under another name, with its permissions, and without
/// overwriting earlier copies.
pub fn back_up(path: &Path) -> anyhow::Result<PathBuf> {
    /// With this many copies, the owner has to clean up before another one is made.
    const KEPT_AT_MOST: u32 = 100;
    for nth in 1..=KEPT_AT_MOST {
        let mut old = path.as_os_str().to_owned();
        old.push(if nth == 1 { ".old".to_owned() } else { format!(".old{nth}") });
        let old = PathBuf::from(old);
        match std::fs::hard_link(path, &old) {
            Ok(()) => return Ok(old),
            Err(why) if why.kind() == std::io::ErrorKind::AlreadyExists => {}
            Err(why) => {
                return Err(why).with_context(|| format!("cannot keep {}", path.display()));
            }
        }
    }
    anyhow::bail!("{} was kept {KEPT_AT_MOST} times already; move those away", path.display())
}

/// Gives an existing file a new text, and keeps a copy. Its owner, its mode and a link to it stay.
pub fn replace(path: &Path, text: &str) -> anyhow::Result<()> {
    use std::os::unix::fs::{MetadataExt, chown};
    let cannot_write = || format!("cannot write {}", path.display());
    let file = path.canonicalize().with_context(cannot_write)?;
    let old = file.metadata().with_context(cannot_write)?;

    let temporary = file.with_extension("changed");
    write_file(&temporary, text, old.mode() & 0o777)?;
    chown(&temporary, Some(old.uid()), Some(old.gid())).with_context(cannot_write)?;
    back_up(&file)?;
    std::fs::rename(&temporary, &file).with_context(cannot_write)
}

/// Writes a temporary file and renames it, so that no reader gets half a file.
pub fn write_file(path: &Path, text: &str, mode: u32) -> anyhow::Result<()> {
    let mut temporary = path.as_os_str().to_owned();
    temporary.push(".new");
    let temporary = PathBuf::from(temporary);

    // Left over from an interrupted run; its permissions may be wrong.
    let _ = std::fs::remove_file(&temporary);
    let write = || -> std::io::Result<()> {
        let mut file =
            std::fs::OpenOptions::new().write(true).create_new(true).mode(mode).open(&temporary)?;
        file.set_permissions(Permissions::from_mode(mode))?;
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        std::fs::rename(&temporary, path)
    };
    write().with_context(|| format!("cannot write {}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every usual umask takes something from these modes.
    #[test]
    fn the_umask_does_not_change_the_mode_of_a_new_file_or_folder() {
        let top = tempfile::tempdir().unwrap();
        let mode = |path: &Path| path.metadata().unwrap().permissions().mode() & 0o777;
        let before = mode(top.path());
        let inner = top.path().join("spot/policies");

        create_folder(&inner, 0o777).unwrap();
        write_file(&inner.join(FIRST_POLICY), "hosts: {}", 0o666).unwrap();

        assert_eq!([mode(&top.path().join("spot")), mode(&inner)], [0o777; 2]);
        assert_eq!(mode(&inner.join(FIRST_POLICY)), 0o666);
        assert_eq!(mode(top.path()), before);
    }
}
