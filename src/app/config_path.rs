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
    pub fn to_read(named: Option<PathBuf>) -> ConfigPath {
        let usual =
            |path: &PathBuf| path.canonicalize().is_ok_and(|p| p == Path::new(DEFAULT_FILE));
        let near = || {
            let near = [Some(HERE.into()), own()].into_iter().flatten().find(|path| ours(path));
            near.filter(|path| !usual(path)).unwrap_or_else(|| DEFAULT_FILE.into())
        };
        ConfigPath { named: named.is_some(), path: named.unwrap_or_else(near) }
    }

    /// In `/etc/spot` if the user may write there, otherwise in the user's own folder.
    pub fn to_write(named: Option<PathBuf>) -> ConfigPath {
        let usual = Path::new(DEFAULT_FILE);
        let may_write = |folder| access(folder, AccessFlags::W_OK).is_ok();
        let for_all = geteuid().is_root() || usual.parent().is_some_and(may_write);
        let new = || if for_all { usual.into() } else { own().unwrap_or_else(|| usual.into()) };
        ConfigPath { named: named.is_some(), path: named.unwrap_or_else(new) }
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

/// `~/.config/spot/spot.yaml`, or the same below `$XDG_CONFIG_HOME`.
fn own() -> Option<PathBuf> {
    let kept = std::env::var_os("XDG_CONFIG_HOME").map(PathBuf::from);
    let kept = kept.filter(|folder| folder.is_absolute());
    let folder = kept.or_else(|| Some(std::env::home_dir()?.join(".config")))?;
    Some(folder.join("spot/spot.yaml"))
}

fn ours(path: &Path) -> bool {
    let owners = [0, geteuid().as_raw()];
    std::fs::metadata(path).is_ok_and(|file| file.is_file() && owners.contains(&file.uid()))
}
