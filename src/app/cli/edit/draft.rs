//! The private copy that the editor works on. It stays on disk unless it is removed on purpose.

use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use anyhow::Context;

pub struct Draft {
    /// Only the user can enter it, so it also hides the swap and backup files of the editor.
    directory: PathBuf,
    path: PathBuf,
}

impl Draft {
    /// The copy has the name of `file`, by which editors recognise YAML.
    pub fn create(file: &Path, text: &[u8]) -> anyhow::Result<Draft> {
        let temporary = std::env::temp_dir();
        let cannot_create = |why: std::io::Error| {
            anyhow::anyhow!(
                "cannot write a copy for the editor to {}: {why}; make room there, or name another \
                 directory in TMPDIR",
                temporary.display()
            )
        };

        let directory = nix::unistd::mkdtemp(&temporary.join("spot-edit-XXXXXX"))
            .map_err(|why| cannot_create(why.into()))?;
        let path = directory.join(file.file_name().unwrap_or_default());
        let draft = Draft { directory, path };

        let created = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&draft.path);
        match created.and_then(|mut copy| copy.write_all(text)) {
            Ok(()) => Ok(draft),
            Err(why) => {
                draft.remove();
                Err(cannot_create(why))
            }
        }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    pub fn read(&self) -> anyhow::Result<Vec<u8>> {
        fs::read(&self.path).with_context(|| format!("cannot read {}", self.path.display()))
    }

    /// Whether it holds any work of the user.
    pub fn differs_from(&self, original: &[u8]) -> bool {
        self.read().map_or_else(|_| self.path.exists(), |text| text != original)
    }

    /// The directory of the draft, if the editor has left a swap file or a rescue copy there.
    pub fn directory_with_rescue_copy(&self) -> Option<&Path> {
        let mut entries = fs::read_dir(&self.directory).ok()?.flatten();
        entries.any(|entry| entry.path() != self.path).then_some(&self.directory)
    }

    pub fn remove(self) {
        // What cannot be removed is private, and in a directory that the system cleans up.
        let _ = fs::remove_dir_all(self.directory);
    }
}
