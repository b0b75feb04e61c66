//! Hands files that root wrote into the state folder over to the service's user.
//!
//! `spot up` and `spot test-wake` also work without the service, and are often first tried by root.
//! The journal would then belong to root, and the service could not open it.
//!
//! The folder's owner could replace a folder by a link in the meantime. So every folder is kept
//! open while the owner of its entries is changed, and no link is followed.

use std::fs::{File, OpenOptions};
use std::os::fd::AsRawFd;
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, lchown};
use std::path::{Path, PathBuf};

use nix::fcntl::OFlag;
use nix::unistd::Uid;

/// The maximum depth; a repository of policies has four levels.
const DEEPEST: u32 = 8;

/// Gives root's files in `state` to the owner of that folder. Only root can do this.
pub fn restore_state_ownership(state: &Path) {
    if !Uid::effective().is_root() {
        return;
    }
    let Ok(folder) = open(state) else { return };
    let Ok(owner) = folder.metadata() else { return };
    if owner.uid() != 0 {
        entries(&folder, (owner.uid(), owner.gid()), DEEPEST);
    }
}

fn open(folder: &Path) -> std::io::Result<File> {
    let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW;
    OpenOptions::new().read(true).custom_flags(flags.bits()).open(folder)
}

/// Changes the owner of root's files in `folder`, the innermost first: until then no other user can
/// change them.
fn entries(folder: &File, owner: (u32, u32), deeper: u32) {
    let held = PathBuf::from(format!("/proc/self/fd/{}", folder.as_raw_fd()));
    for entry in std::fs::read_dir(&held).into_iter().flatten().flatten() {
        let place = held.join(entry.file_name());
        let Ok(about) = std::fs::symlink_metadata(&place) else { continue };
        if about.uid() != 0 {
            continue;
        }
        if about.is_dir() && deeper > 0 {
            let Ok(inner) = open(&place) else { continue };
            entries(&inner, owner, deeper - 1);
        }
        if let Err(why) = lchown(&place, Some(owner.0), Some(owner.1)) {
            tracing::warn!("{} stays root's: {why}", entry.file_name().display());
        }
    }
}
