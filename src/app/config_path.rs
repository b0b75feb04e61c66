//! The `spot.yaml` in use: the one given by `--config`, otherwise the first one found in the
//! present folder, in the user's configuration folder, or in `/etc/spot`.
//!
//! A file of another user in a shared folder is ignored, because it may name commands to run.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use nix::unistd::{AccessFlags, access, geteuid};

use crate::config::DEFAULT_FILE;
use crate::terminal::output;

const HERE: &str = "./spot.yaml";

/// The path of a `spot.yaml` that may not exist yet.
#[derive(Debug, Default)]
pub struct ConfigPath {
    pub path: PathBuf,
    /// Whether it was given by `--config`.
    pub named: bool,
}

impl ConfigPath {
    /// The file that a command reads; `named` is the value of `--config`.
    pub fn to_read(named: Option<PathBuf>) -> ConfigPath {
        ConfigPath { named: named.is_some(), path: named.unwrap_or_else(find_existing) }
    }

    /// The file that `spot init` creates; `named` is the value of `--config`.
    pub fn to_write(named: Option<PathBuf>) -> ConfigPath {
        ConfigPath { named: named.is_some(), path: named.unwrap_or_else(path_for_new_file) }
    }

    /// The file in use, or else the place for a new one.
    pub fn to_continue(named: Option<PathBuf>) -> ConfigPath {
        let in_use = ConfigPath::to_read(named.clone());
        if in_use.path.exists() { in_use } else { ConfigPath::to_write(named) }
    }

    pub fn is_default(&self) -> bool {
        self.path == Path::new(DEFAULT_FILE)
    }

    /// Whether it was found in the present folder.
    pub fn is_here(&self) -> bool {
        !self.named && self.path == Path::new(HERE)
    }

    /// Prints the path unless it was given or is the default.
    pub fn print_if_unusual(&self) {
        if !self.named && !self.is_default() {
            output::remark(&format!("Using {}", self.path.display()));
        }
    }
}

/// The file in the present folder or in the user's folder, and otherwise the default one.
fn find_existing() -> PathBuf {
    let candidates = [Some(PathBuf::from(HERE)), user_file()];
    let Some(path) = candidates.into_iter().flatten().find(|path| is_trusted(path)) else {
        return DEFAULT_FILE.into();
    };
    // Within `/etc/spot`, `./spot.yaml` is the default file and must be recognised as such.
    let is_default = path.canonicalize().is_ok_and(|real| real == Path::new(DEFAULT_FILE));
    if is_default { DEFAULT_FILE.into() } else { path }
}

/// In `/etc/spot` if the user may write there, otherwise in the user's own folder.
fn path_for_new_file() -> PathBuf {
    let default = Path::new(DEFAULT_FILE);
    let may_write = |folder| access(folder, AccessFlags::W_OK).is_ok();
    if geteuid().is_root() || default.parent().is_some_and(may_write) {
        return default.into();
    }
    user_file().unwrap_or_else(|| default.into())
}

/// `~/.config/spot/spot.yaml`, or the same below `$XDG_CONFIG_HOME`.
fn user_file() -> Option<PathBuf> {
    let folder = std::env::var_os("XDG_CONFIG_HOME")
        .map(PathBuf::from)
        .filter(|folder| folder.is_absolute())
        .or_else(|| Some(std::env::home_dir()?.join(".config")))?;
    Some(folder.join("spot/spot.yaml"))
}

/// Whether `path` is a file that belongs to root or to this user.
fn is_trusted(path: &Path) -> bool {
    let owners = [0, geteuid().as_raw()];
    std::fs::metadata(path).is_ok_and(|file| file.is_file() && owners.contains(&file.uid()))
}
