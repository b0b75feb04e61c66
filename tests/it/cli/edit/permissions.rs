//! `spot edit` does not change who may use a file, and says so early where it cannot ensure that.

use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};
use std::path::Path;
use std::process::Command;

use nix::unistd::geteuid;
use rustix::fs::{XattrFlags, getxattr, setxattr};

use super::{Desk, FILE, LATER, SAVE, answered, at_terminal};

const ACL: &str = "system.posix_acl_access";
const DEFAULT_ACL: &str = "system.posix_acl_default";
const OPENED: &str = "touch opened; :";

/// `tests/run` reads this line.
fn skip(why: &str) {
    eprintln!("skipped: {why}");
}

/// `u::rw,u:990:r,g::-,m::r,o::-` as Linux stores it: a version, and then the tag, the permissions
/// and the ID of each entry.
fn acl_for_the_service() -> Vec<u8> {
    const NO_ID: u32 = u32::MAX;
    let entries: [(u16, u16, u32); 5] =
        [(0x01, 6, NO_ID), (0x02, 4, 990), (0x04, 0, NO_ID), (0x10, 4, NO_ID), (0x20, 0, NO_ID)];

    let mut acl = 2_u32.to_le_bytes().to_vec();
    for (tag, permissions, id) in entries {
        acl.extend(tag.to_le_bytes());
        acl.extend(permissions.to_le_bytes());
        acl.extend(id.to_le_bytes());
    }
    acl
}

fn acl_of(file: &Path) -> Option<Vec<u8>> {
    let mut acl = [0; 256];
    let length = getxattr(file, ACL, acl.as_mut_slice()).ok()?;
    Some(acl[..length].to_vec())
}

#[test]
fn an_acl_is_kept_and_none_is_inherited() {
    for (path, attribute) in [(FILE, ACL), ("policies", DEFAULT_ACL)] {
        let desk = Desk::new();
        let acl = acl_for_the_service();
        if setxattr(desk.path(path), attribute, &acl, XattrFlags::empty()).is_err() {
            return skip("the file system has no ACLs");
        }
        let before = acl_of(&desk.path(FILE));

        let (code, said) = answered(desk.edit(LATER, "policies"), SAVE, "y");

        assert_eq!(code, 0, "{said}");
        assert_eq!(acl_of(&desk.path(FILE)), before, "{attribute}");
    }
}

#[test]
fn an_owner_outside_the_group_may_edit_unless_the_group_decides_who_reads() {
    if !geteuid().is_root() {
        return skip("only root can give a file a foreign group");
    }
    let as_plain_owner = "setpriv --bounding-set -chown \"$SPOT\" edit policies";
    let desk_with = |mode| {
        let desk = Desk::new();
        chown(desk.path(FILE), None, Some(5678)).expect("root may");
        fs::set_permissions(desk.path(FILE), Permissions::from_mode(mode)).expect("set");
        desk
    };

    let desk = desk_with(0o664);
    let (code, said) = answered(at_terminal(&desk.0, LATER, as_plain_owner), SAVE, "y");
    assert!(code == 0 && desk.read(FILE).contains("0 21 "), "{said}");
    assert_eq!(desk.path(FILE).metadata().expect("it exists").mode() & 0o777, 0o644);

    let desk = desk_with(0o640);
    let (code, said) = at_terminal(&desk.0, OPENED, as_plain_owner).ends();
    assert!(code == 1 && said.contains("not in its group 5678"), "{said}");
    assert!(!desk.path("opened").exists());
}

#[test]
fn no_editor_opens_for_a_file_that_is_a_mount_point() {
    if !Command::new("unshare").args(["-rm", "true"]).status().is_ok_and(|end| end.success()) {
        return skip("no mount namespace can be created");
    }
    let desk = Desk::new();

    let line = format!("unshare -rm sh -c 'mount --bind {FILE} {FILE} && \"$SPOT\" edit policies'");
    let (code, said) = at_terminal(&desk.0, OPENED, &line).ends();

    assert!(code == 1 && said.contains("is a mount point"), "{said}");
    assert!(!desk.path("opened").exists());
}
