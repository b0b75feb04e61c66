//! Writes the owner's files so that nothing is lost: whole or not at all, and with a copy of what
//! they replace.
//!
//! A mode is set exactly, whatever the umask: root writes these files, and the service reads them
//! as another user.

mod access;

use std::fs::{File, Permissions};
use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::{Path, PathBuf};

use anyhow::Context;
use rustix::fs::{AtFlags, CWD, StatxAttributes, StatxFlags, statx};
use tempfile::NamedTempFile;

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
            set_mode(created, mode)?;
        }
    }
    Ok(())
}

/// A file system with fixed modes, such as `/etc/pve`, may refuse. That is accepted if its own mode
/// allows nothing more.
fn set_mode(path: &Path, mode: u32) -> std::io::Result<()> {
    std::fs::set_permissions(path, Permissions::from_mode(mode)).or_else(|why| {
        let allows_more = path.metadata()?.permissions().mode() & 0o777 & !mode != 0;
        if !allows_more {
            return Ok(());
        }

        let explained = format!(
            "its file system refuses the mode {mode:o} ({why}), so other users would have access; \
             choose another directory, such as /etc/spot"
        );
        Err(std::io::Error::new(why.kind(), explained))
    })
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
        if old.symlink_metadata().is_ok() {
            continue;
        }

        // `/etc/pve` has no hard links.
        std::fs::hard_link(path, &old)
            .or_else(|_| copy(path, &old))
            .with_context(|| format!("cannot keep {}", path.display()))?;
        return Ok(old);
    }
    anyhow::bail!("{} was kept {KEPT_AT_MOST} times already; move those away", path.display())
}

/// Copies a file within its directory, with its owner and its permissions.
fn copy(path: &Path, to: &Path) -> std::io::Result<()> {
    let mut copy = Replacement::begin(path)?;
    copy.write(&std::fs::read(path)?)?;
    copy.temporary.persist(to)?;
    Ok(())
}

/// Gives an existing file a new text, and returns where the old one is kept. Its owner, its
/// permissions and a link to it stay.
pub fn replace(path: &Path, text: &str) -> anyhow::Result<PathBuf> {
    let cannot_write = || format!("cannot write {}", path.display());
    let mut replacement = Replacement::begin(path).with_context(cannot_write)?;
    replacement.write(text.as_bytes()).with_context(cannot_write)?;

    let backup = back_up(if path.is_symlink() { &replacement.file } else { path })?;
    replacement.finish().with_context(cannot_write)?;
    Ok(backup)
}

/// The next version of an existing file, with its owner and its permissions. It is written beside
/// that file under a hidden name, and is removed again unless it is finished.
pub struct Replacement {
    /// The old file, behind any symbolic links.
    file: PathBuf,
    temporary: NamedTempFile,
}

impl Replacement {
    /// Fails if this user cannot put a new file there, or if that would change who may use it.
    pub fn begin(path: &Path) -> std::io::Result<Replacement> {
        let file = path.canonicalize()?;
        if is_mount_point(&file) {
            return Err(std::io::Error::other(
                "the file itself is a mount point; change it where it is mounted from, or mount its \
                 directory instead",
            ));
        }

        let temporary = temporary_beside(&file)?;
        access::copy(&file, temporary.as_file())?;
        Ok(Replacement { file, temporary })
    }

    pub fn write(&mut self, contents: &[u8]) -> std::io::Result<()> {
        self.temporary.as_file().write_all(contents)?;
        self.temporary.as_file().sync_all()
    }

    /// Puts the new file in place of the old one, so that no reader gets half a file.
    pub fn finish(self) -> std::io::Result<()> {
        self.temporary.persist(&self.file)?;
        // The file is replaced already, so a directory that cannot be synced is no failure.
        if let Some(Ok(directory)) = self.file.parent().map(File::open) {
            let _ = directory.sync_all();
        }
        Ok(())
    }
}

/// A hidden file that only its owner may read, and that is removed when it is dropped.
fn temporary_beside(path: &Path) -> std::io::Result<NamedTempFile> {
    NamedTempFile::with_prefix_in(".spot-", path.parent().unwrap_or(path))
}

/// Linux tells this since version 5.8. Before that, only the final rename fails.
fn is_mount_point(file: &Path) -> bool {
    statx(CWD, file, AtFlags::empty(), StatxFlags::empty())
        .is_ok_and(|status| status.stx_attributes.contains(StatxAttributes::MOUNT_ROOT))
}

/// Writes a temporary file and renames it, so that no reader gets half a file.
pub fn write_file(path: &Path, text: &str, mode: u32) -> anyhow::Result<()> {
    let write = || -> std::io::Result<()> {
        let file = temporary_beside(path)?;
        set_mode(file.path(), mode)?;
        file.as_file().write_all(text.as_bytes())?;
        file.as_file().sync_all()?;
        file.persist(path)?;
        Ok(())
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

    #[test]
    fn a_copy_in_place_of_a_hard_link_has_the_same_text_and_mode() {
        let top = tempfile::tempdir().unwrap();
        let [file, old] = ["home.yaml", "home.yaml.old"].map(|name| top.path().join(name));
        write_file(&file, "hosts: {}", 0o640).unwrap();

        copy(&file, &old).unwrap();

        assert_eq!(std::fs::read_to_string(&old).unwrap(), "hosts: {}");
        assert_eq!(old.metadata().unwrap().permissions().mode() & 0o777, 0o640);
        assert_eq!(top.path().read_dir().unwrap().count(), 2);
    }

    /// Like `/etc/pve`, `/proc` refuses every change of a mode, even by root.
    #[test]
    fn a_fixed_mode_that_allows_too_much_is_explained() {
        let readable_by_all = Path::new("/proc/self/status");
        assert!(set_mode(readable_by_all, 0o644).is_ok());

        let why = set_mode(readable_by_all, 0o600).unwrap_err().to_string();
        assert!(why.contains("the mode 600") && why.contains("another directory"), "{why}");
    }
}
