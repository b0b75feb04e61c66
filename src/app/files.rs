//! Writes the owner's files so that nothing is lost: whole or not at all, and with a copy of what
//! they replace.
//!
//! A mode is set exactly, whatever the umask: root writes these files, and the service reads them
//! as another user.

use std::fs::{File, Permissions};
use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt, PermissionsExt, fchown};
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
    let cannot_write = || format!("cannot write {}", path.display());
    let mut replacement = Replacement::begin(path).with_context(cannot_write)?;
    replacement.write(text.as_bytes()).with_context(cannot_write)?;

    back_up(&replacement.file)?;
    replacement.finish().with_context(cannot_write)
}

/// The next version of an existing file, with its owner and its mode. It is written beside that
/// file under a hidden name, and is removed again unless it is finished.
pub struct Replacement {
    /// The old file, behind any symbolic links.
    file: PathBuf,
    temporary: PathBuf,
    handle: File,
}

impl Replacement {
    /// Fails if this user cannot create a file there, or cannot give it the owner of the old one.
    pub fn begin(path: &Path) -> std::io::Result<Replacement> {
        let file = path.canonicalize()?;
        let old = file.metadata()?;

        let template = file.with_file_name(".spot-XXXXXX");
        let (descriptor, temporary) = nix::unistd::mkstemp(&template)?;
        let replacement = Replacement { file, temporary, handle: File::from(descriptor) };

        fchown(&replacement.handle, Some(old.uid()), Some(old.gid()))?;
        replacement.handle.set_permissions(old.permissions())?;
        Ok(replacement)
    }

    pub fn write(&mut self, contents: &[u8]) -> std::io::Result<()> {
        self.handle.write_all(contents)?;
        self.handle.sync_all()
    }

    /// Puts the new file in place of the old one, so that no reader gets half a file.
    pub fn finish(self) -> std::io::Result<()> {
        std::fs::rename(&self.temporary, &self.file)?;
        // The file is replaced already, so a directory that cannot be synced is no failure.
        if let Some(Ok(directory)) = self.file.parent().map(File::open) {
            let _ = directory.sync_all();
        }
        Ok(())
    }
}

impl Drop for Replacement {
    fn drop(&mut self) {
        // After `finish`, no file has this name.
        let _ = std::fs::remove_file(&self.temporary);
    }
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
