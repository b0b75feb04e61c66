//! The private copy that the editor works on. It stays on disk unless it is removed on purpose.

use std::cmp::Reverse;
use std::fs::{self, File, OpenOptions};
use std::io::Write as _;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use anyhow::Context;
use nix::unistd::geteuid;
use ring::digest::{SHA256, digest};

/// A new draft is dated this long after 1970, so that it shows whether an editor has ever saved it.
const NEVER_SAVED: Duration = Duration::from_hours(48);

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

        let directory = nix::unistd::mkdtemp(&temporary.join(directory_prefix(file) + "XXXXXX"))
            .map_err(|why| cannot_create(why.into()))?;
        let path = directory.join(file.file_name().unwrap_or_default());
        let draft = Draft { directory, path };

        let created = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&draft.path);
        let fill = |mut copy: File| {
            copy.write_all(text)?;
            copy.set_modified(SystemTime::UNIX_EPOCH + NEVER_SAVED)
        };
        match created.and_then(fill) {
            Ok(()) => Ok(draft),
            Err(why) => {
                draft.remove();
                Err(cannot_create(why))
            }
        }
    }

    /// The drafts that this user's earlier edits of `file` have left, the newest first.
    pub fn left_for(file: &Path) -> Vec<Draft> {
        let prefix = directory_prefix(file);
        let mut directories: Vec<_> = fs::read_dir(std::env::temp_dir())
            .into_iter()
            .flatten()
            .flatten()
            .filter(|entry| entry.file_name().to_string_lossy().starts_with(&prefix))
            .filter_map(|entry| Some((entry.path(), entry.metadata().ok()?)))
            // Anybody can create a directory of that name.
            .filter(|(_, metadata)| metadata.is_dir() && metadata.uid() == geteuid().as_raw())
            .collect();
        directories.sort_by_key(|(_, metadata)| Reverse(metadata.modified().ok()));

        let name = file.file_name().unwrap_or_default();
        directories
            .into_iter()
            .map(|(directory, _)| Draft { path: directory.join(name), directory })
            .collect()
    }

    /// Whether an editor has written it, even without a change.
    pub fn was_saved(&self) -> bool {
        let modified = self.path.metadata().and_then(|metadata| metadata.modified());
        modified.is_ok_and(|modified| modified != SystemTime::UNIX_EPOCH + NEVER_SAVED)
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

/// The directory of a draft is named after the whole path of its file, so that the next edit of that
/// file finds it.
fn directory_prefix(file: &Path) -> String {
    let file = file.canonicalize().unwrap_or_else(|_| file.to_owned());
    let hash = digest(&SHA256, file.as_os_str().as_encoded_bytes());
    let short = hash.as_ref().first_chunk().copied().map_or(0, u32::from_be_bytes);
    format!("spot-edit-{short:08x}-")
}
