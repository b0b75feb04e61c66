//! Hands files that root wrote into the state folder over to the service's user.
//!
//! `spot up` and `spot test-wake` also work without the service, and are often first tried by root.
//! The journal would then belong to root, and the service could not open it.
//!
//! The folder's owner could replace a folder by a link in the meantime. So every folder is kept
//! open while the owner of its entries is changed, and no link is followed.

use std::fs::{File, Metadata, OpenOptions};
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
    let Ok(folder) = open_directory(state) else { return };
    let Ok(owner) = folder.metadata() else { return };
    if owner.uid() != 0 {
        chown_entries(&folder, &owner, DEEPEST);
    }
}

fn open_directory(folder: &Path) -> std::io::Result<File> {
    let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW;
    OpenOptions::new().read(true).custom_flags(flags.bits()).open(folder)
}

/// Gives root's files in `folder` to the user and group of `owner`. A subfolder is handed over
/// after its contents, so that the new owner cannot swap them meanwhile.
fn chown_entries(folder: &File, owner: &Metadata, levels_left: u32) {
    let open_folder = PathBuf::from(format!("/proc/self/fd/{}", folder.as_raw_fd()));
    for entry in std::fs::read_dir(&open_folder).into_iter().flatten().flatten() {
        let path = open_folder.join(entry.file_name());
        let Ok(metadata) = std::fs::symlink_metadata(&path) else { continue };
        if metadata.uid() != 0 {
            continue;
        }

        if metadata.is_dir() && levels_left > 0 {
            let Ok(inner) = open_directory(&path) else { continue };
            chown_entries(&inner, owner, levels_left - 1);
        }
        if let Err(why) = lchown(&path, Some(owner.uid()), Some(owner.gid())) {
            tracing::warn!("{} stays root's: {why}", entry.file_name().display());
        }
    }
}
