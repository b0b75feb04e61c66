//! Gives a new file the owner, the group, the mode and the ACL of the file that it replaces. Nobody
//! may gain access, and nobody who could read the old file may lose that.
//!
//! Only what differs is set, because `/etc/pve` refuses such changes.

use std::fs::{File, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt, PermissionsExt, fchown};
use std::path::Path;

use nix::unistd::{Gid, Group};
use rustix::fs::{XattrFlags, fgetxattr, fremovexattr, fsetxattr};
use rustix::io::Errno;

/// The extended attribute in which Linux keeps the ACL of a file.
const ACL: &str = "system.posix_acl_access";
/// Linux allows no longer value of an extended attribute.
const LONGEST_ACL_BYTES: usize = 65_536;
const READ: u32 = 0o4;

pub fn copy(old: &Path, new: &File) -> io::Result<()> {
    let old = File::open(old)?;
    let acl = read_acl(&old)?;
    let wanted = old.metadata()?;
    let created = new.metadata()?;

    if created.uid() != wanted.uid() {
        fchown(new, Some(wanted.uid()), None).map_err(|error| {
            let why = "it belongs to another user; run the command as root, for example with sudo";
            io::Error::new(error.kind(), why)
        })?;
    }

    let mut mode = wanted.mode();
    // Unless they are root, owners can only choose a group that they are in.
    if created.gid() != wanted.gid() && fchown(new, None, Some(wanted.gid())).is_err() {
        mode = mode_for_any_group(mode)
            .filter(|_| acl.is_none())
            .ok_or_else(|| cannot_keep_group(wanted.gid()))?;
    }

    match acl {
        Some(acl) => fsetxattr(new, ACL, &acl, XattrFlags::empty())?,
        // A new file inherits the default ACL of its directory.
        None if read_acl(new)?.is_some() => fremovexattr(new, ACL)?,
        None => {}
    }

    if new.metadata()?.mode() != mode {
        new.set_permissions(Permissions::from_mode(mode))?;
    }
    Ok(())
}

fn read_acl(file: &File) -> io::Result<Option<Vec<u8>>> {
    let mut acl = vec![0; LONGEST_ACL_BYTES];
    match fgetxattr(file, ACL, acl.as_mut_slice()) {
        Ok(length) => {
            acl.truncate(length);
            Ok(Some(acl))
        }
        Err(Errno::NODATA | Errno::NOTSUP | Errno::NOSYS) => Ok(None),
        Err(why) => Err(why.into()),
    }
}

/// A mode that treats the group like all other users, so that it does not matter which group the
/// file has. `None` if members of the old group would gain anything, or could no longer read.
fn mode_for_any_group(mode: u32) -> Option<u32> {
    let group = (mode >> 3) & 0o7;
    let others = mode & 0o7;

    let gains = others & !group != 0;
    let loses_reading = group & !others & READ != 0;
    (!gains && !loses_reading).then_some((mode & !0o070) | (others << 3))
}

fn cannot_keep_group(gid: u32) -> io::Error {
    let group = Group::from_gid(Gid::from_raw(gid)).ok().flatten();
    let name = group.map_or_else(|| gid.to_string(), |group| group.name);
    io::Error::other(format!(
        "you are not in its group {name}, and another group would change who can read it; run the \
         command as root, for example with sudo"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_group_may_change_only_if_it_does_not_decide_who_reads() {
        for (mode, expected) in [
            (0o644, Some(0o644)),
            (0o600, Some(0o600)),
            (0o664, Some(0o644)),
            (0o640, None),
            (0o604, None),
        ] {
            assert_eq!(mode_for_any_group(mode), expected, "{mode:o}");
        }
    }
}
