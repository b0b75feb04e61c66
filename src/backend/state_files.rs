//! Writes to the state directory. Only its owner may read there, whatever the umask: the journal
//! tells who used which host and when.

use std::fs::{DirBuilder, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::Path;

use tempfile::NamedTempFile;

const DRAFT_PREFIX: &str = ".tmp";

/// Creates the directory and those above it. One that exists keeps its mode.
pub fn create_directory(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(0o700).create(path)
}

/// Opens a file for reading and writing, and creates it if it is missing.
pub fn open(path: &Path) -> io::Result<File> {
    OpenOptions::new().read(true).write(true).create(true).truncate(false).mode(0o600).open(path)
}

/// Replaces a file atomically, so that a power cut leaves either the old or the new one.
pub fn replace(path: &Path, contents: &[u8]) -> io::Result<()> {
    let mut draft = Draft::of(path)?;
    draft.file.write_all(contents)?;
    draft.complete()
}

/// Deletes the drafts that a kill has left in a directory to which nobody else is writing.
pub fn remove_drafts(directory: &Path) -> io::Result<()> {
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        if entry.file_name().to_string_lossy().starts_with(DRAFT_PREFIX) {
            std::fs::remove_file(entry.path())?;
        }
    }
    Ok(())
}

/// A hidden file that gets its name only when it is complete, and is deleted otherwise.
pub struct Draft<'a> {
    file: NamedTempFile,
    destination: &'a Path,
}

impl<'a> Draft<'a> {
    pub fn of(destination: &'a Path) -> io::Result<Draft<'a>> {
        let file = NamedTempFile::with_prefix_in(
            DRAFT_PREFIX,
            destination.parent().unwrap_or(destination),
        )?;
        Ok(Draft { file, destination })
    }

    /// Where the contents are to be written.
    pub fn path(&self) -> &Path {
        self.file.path()
    }

    pub fn complete(self) -> io::Result<()> {
        self.file.as_file().sync_all()?;
        self.file.persist(self.destination)?;
        Ok(())
    }
}
