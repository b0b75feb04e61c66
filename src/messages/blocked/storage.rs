//! Hosts that provide storage to others.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "storage_lost",
        "storage {storage} became inactive on {on} just after spot had stopped {stopped}. That may be its server, but it could also be a router",
        "{first}{fix}",
    ),
    (
        "storage_lost/several",
        "storage {storage} became inactive on {on} just after spot had stopped {stopped}. One of them may be its server, but it could also be a router",
        "{first}{fix}",
    ),
    (
        "storage_lost/undone",
        "storage {storage} became inactive on {on} just after spot had stopped {stopped}. A guest or a backup needs it, so spot undoes that sleep. If the storage then returns, that host and all its guests stay on while it is in use",
        "{fix}",
    ),
    (
        "serves_guests",
        "{host} serves storage {storage}, which guest {guest} on {on} uses",
        "stop guest {guest}, or move its disks to another storage",
    ),
    (
        "serves_guests/needed",
        "guest {guest} on {on} needs {host}",
        "stop guest {guest}, or remove {host} from `needs` in its rule",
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
        "{host} serves {storage}, which {by} has mounted outside PVE's storages",
        "add that share as a storage in PVE instead; its server then runs only while it is in use",
    ),
];
