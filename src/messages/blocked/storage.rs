//! Hosts that provide storage to others.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "storage_undeclared",
        "{host} serves storage {storage}, but its policy does not say so. spot may power it off while other hosts use that storage",
        "add `serves: [{ storage: {storage}, busy_when: {users} }]` to {host} in its policy{wake}{hooks}",
    ),
    (
        "serves_guests",
        "{host} serves storage {storage}, which guest {guest} on {on} uses",
        "stop guest {guest}, or move its disks to another storage",
    ),
    (
        "serves_backups",
        "{host} serves storage {storage}, and a backup on {on} may use it",
        "wait until the backup has finished",
    ),
    (
        "serves_backups/restore",
        "{host} serves storage {storage}, and a restore on {on} may use it",
        "wait until the restore has finished",
    ),
    (
        "serves_backups/due",
        "{host} serves storage {storage}, and a backup to it starts soon ({job}, at {at})",
        "wait until the backup has finished",
    ),
    (
        "storage_mounted",
        "{host} serves storage {storage}, and {by} has it mounted ({kind})",
        "before {host} goes off, `pvesm set {storage} --disable 1` and then `umount /mnt/pve/{storage}` on every other host (PVE does not unmount it); `--disable 0` when it is back",
    ),
];
