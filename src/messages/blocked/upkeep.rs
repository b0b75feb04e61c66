//! ZFS pools and certificates.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    (
        "zfs_scan",
        "{host} stays on until the {kind} of its ZFS pool {pool} ends, for {limit} at most",
        "wait, or [spot down {host}]; ZFS continues after the next boot",
    ),
    (
        "zfs_suspended",
        "ZFS has suspended {pools} on {host} after I/O errors, so a shutdown may hang or lose data",
        "check the disks with `zpool status` on {host}, then run `zpool clear` for the pool",
    ),
    (
        "scrub_overdue",
        "spot has seen no ZFS scrub of {pools} on {host} since {date}",
        "run `zpool scrub {names}` on {host}{prevention}",
    ),
    (
        "scrub_overdue/in_vain",
        "spot no longer wakes {host} for the ZFS scrub, because no scrub ran after three such wakes",
        "check /etc/cron.d/zfsutils-linux on {host}, and run `zpool scrub {names}` there",
    ),
    ("certificate_ends", "the certificate of {host} expires on {date}", "{renewal}{prevention}"),
    (
        "certificate_ends/pinned",
        "PVE renews the certificate of {host} on {date} or soon after. spot would then refuse {host}",
        "replace `pins` of {host} in spot.yaml by `{key}`",
    ),
    (
        "certificate_ends/expired",
        "the certificate of {host} expired on {date}",
        "{renewal}{prevention}",
    ),
    (
        "certificate_ends/in_vain",
        "the certificate of {host} is valid until {date}, and PVE did not renew it in three wakes. spot no longer wakes {host} for the renewal",
        "`journalctl -u pve-daily-update` on {host} shows why; {renewal}",
    ),
];
