//! Writes the owner's files so that nothing is lost: whole or not at all, and with a copy of what
//! they replace.

use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use anyhow::Context;

/// The name of a policy file that `spot` writes.
pub const FIRST_POLICY: &str = "home.yaml";

pub fn folder(path: &Path, mode: u32) -> anyhow::Result<()> {
    let mut builder = std::fs::DirBuilder::new();
    builder
        .recursive(true)
        .mode(mode)
        .create(path)
        .with_context(|| format!("cannot make the folder {}", path.display()))
}

/// Keeps a file that will be overwritten under another name, with its permissions, and without
/// overwriting earlier copies.
pub fn keep(path: &Path) -> anyhow::Result<PathBuf> {
    /// So many copies should be cleaned up first.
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

/// Writes a temporary file and renames it, so that no reader gets half a file.
pub fn put(path: &Path, text: &str, mode: u32) -> anyhow::Result<()> {
    let mut beside = path.as_os_str().to_owned();
    beside.push(".new");
    let beside = PathBuf::from(beside);
    // Left over from an interrupted run; its permissions may be wrong.
    let _ = std::fs::remove_file(&beside);
    let write = || -> std::io::Result<()> {
        let mut file =
            std::fs::OpenOptions::new().write(true).create_new(true).mode(mode).open(&beside)?;
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        std::fs::rename(&beside, path)
    };
    write().with_context(|| format!("cannot write {}", path.display()))
}
