//! Uses `inotify` to skip reading a folder that has not changed.
//!
//! The events themselves are ignored: after any event the whole folder is read, so no way of
//! replacing files needs code of its own. The kernel reports only changes that this machine writes
//! to its own disks. Links, `/etc/pve` and network folders therefore count as changed at every
//! poll.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use nix::errno::Errno;
use nix::sys::inotify::{AddWatchFlags, InitFlags, Inotify};
use nix::sys::statfs::{
    BTRFS_SUPER_MAGIC, EXT4_SUPER_MAGIC, FsType, OVERLAYFS_SUPER_MAGIC, TMPFS_MAGIC, statfs,
};

/// File systems whose changes all pass through this kernel.
const LOCAL_FILE_SYSTEMS: [FsType; 6] = [
    EXT4_SUPER_MAGIC,
    BTRFS_SUPER_MAGIC,
    OVERLAYFS_SUPER_MAGIC,
    TMPFS_MAGIC,
    // XFS and ZFS, for which nix lacks a constant on some platforms.
    FsType(0x5846_5342),
    FsType(0x2fc1_2fc1),
];

#[derive(Debug)]
pub struct FolderWatch {
    folder: PathBuf,
    watch: Option<InotifyWatch>,
}

#[derive(Debug)]
struct InotifyWatch {
    events: Inotify,
    /// Device and inode of the watched folder.
    id: (u64, u64),
}

impl FolderWatch {
    /// `path` is a folder, or a file in one.
    pub fn new(path: &Path) -> FolderWatch {
        let is_file = fs::metadata(path).is_ok_and(|found| found.is_file());
        let folder = if is_file { path.parent().unwrap_or(path) } else { path };
        FolderWatch { folder: folder.to_owned(), watch: None }
    }

    /// Whether anything may have changed since the last call.
    pub fn changed(&mut self) -> bool {
        let is_unchanged = self.watch.as_ref().is_some_and(|watch| {
            let same = id(&self.folder) == Some(watch.id);
            same && watch.events.read_events().is_err_and(|why| why == Errno::EAGAIN)
        });
        if !is_unchanged {
            // Starts before the folder is read, so that no change is missed.
            self.watch = listen(&self.folder);
        }
        !is_unchanged
    }
}

fn id(folder: &Path) -> Option<(u64, u64)> {
    fs::metadata(folder).ok().map(|found| (found.dev(), found.ino()))
}

/// `None` if the kernel cannot report changes there.
fn listen(folder: &Path) -> Option<InotifyWatch> {
    let id = id(folder)?;
    let has_links = fs::read_dir(folder)
        .ok()?
        .map(|entry| entry.and_then(|entry| entry.file_type()))
        .any(|kind| kind.is_ok_and(|kind| kind.is_symlink()));
    if has_links || !LOCAL_FILE_SYSTEMS.contains(&statfs(folder).ok()?.filesystem_type()) {
        return None;
    }

    let events = Inotify::init(InitFlags::IN_CLOEXEC | InitFlags::IN_NONBLOCK).ok()?;
    let changes = AddWatchFlags::IN_MODIFY
        | AddWatchFlags::IN_ATTRIB
        | AddWatchFlags::IN_MOVE
        | AddWatchFlags::IN_CREATE
        | AddWatchFlags::IN_DELETE
        | AddWatchFlags::IN_DELETE_SELF;
    events.add_watch(folder, changes).ok()?;
    Some(InotifyWatch { events, id })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_of_changing_a_file_is_noticed_and_links_are_always_read() {
        let top = tempfile::tempdir().unwrap();
        let folder = top.path().join("policies");
        fs::create_dir(&folder).unwrap();
        let file = folder.join("a.yaml");
        fs::write(&file, "one").unwrap();

        let mut folder_watch = FolderWatch::new(&folder);
        assert!(folder_watch.changed(), "the first time nothing is known");
        if folder_watch.watch.is_none() {
            return; // The kernel does not watch this file system, so the folder is read each time.
        }

        assert!(!folder_watch.changed());
        fs::read(&file).unwrap();
        assert!(!folder_watch.changed(), "reading changes nothing");

        let ways: [&dyn Fn(); 4] = [
            &|| fs::write(&file, "two").unwrap(),
            &|| {
                fs::write(top.path().join("new"), "three").unwrap();
                fs::rename(top.path().join("new"), &file).unwrap();
            },
            &|| fs::remove_file(&file).unwrap(),
            &|| {
                fs::rename(&folder, top.path().join("old")).unwrap();
                fs::create_dir(&folder).unwrap();
            },
        ];
        for (number, change) in ways.iter().enumerate() {
            change();
            assert!(folder_watch.changed(), "way {number}");
            assert!(!folder_watch.changed(), "way {number} is told once");
        }

        std::os::unix::fs::symlink(top.path().join("old"), folder.join("b.yaml")).unwrap();
        assert!(
            folder_watch.changed() && folder_watch.changed(),
            "inotify does not report changes behind a link"
        );
    }
}
