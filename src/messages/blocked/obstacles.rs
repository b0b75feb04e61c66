//! What keeps a guest from migrating. Each sentence follows the name of the guest.

use crate::Row;

pub(super) const ROWS: &[Row] = &[
    ("obstacle/needed", "{why}", ""),
    ("obstacle/standalone", "can run on no other host", "stop guest {guest}"),
    (
        "obstacle/no_restart",
        "is a container, which moves only by a restart, and no rule allows that",
        "set `restart: true` in a rule for guest {guest}",
    ),
    (
        "obstacle/no_restart_ha",
        "is an HA container, which spot does not shut down, and no rule lets it move",
        "set both `restart: true` and `otherwise: migrate` in the rule for guest {guest}",
    ),
    (
        "obstacle/qnetd",
        "runs the QDevice's server, which must not be interrupted",
        "move corosync-qnetd to a machine outside the cluster",
    ),
    (
        "obstacle/qnetd_maybe",
        "may run the QDevice's server, whose votes are needed now",
        "say in a policy where corosync-qnetd runs: `quorum: { qnetd: outside }`, or the VMID of its guest",
    ),
    (
        "obstacle/device",
        "has {device}",
        "stop guest {guest} or remove the device, because PVE cannot migrate that device live",
    ),
    (
        "obstacle/device_stopped",
        "has {device}",
        "remove the device, or map it on every host that guest {guest} may run on",
    ),
    (
        "obstacle/processor",
        "{processor}",
        "`qm set {guest} --cpu x86-64-v2-AES` (or any type that all its hosts support), then stop and start it once",
    ),
    (
        "obstacle/vlan",
        "has a VLAN tag on {bridge}, which on {target} is not VLAN-aware and has no physical port",
        "make {bridge} VLAN-aware on {target}",
    ),
    (
        "obstacle/machine",
        "runs with the machine version {machine}, which the QEMU of {target} does not have",
        "install the updates of PVE on {target}",
    ),
    (
        "obstacle/bridge",
        "needs the bridge {bridge}, which {target} does not have",
        "create and apply {bridge} on {target}",
    ),
    (
        "obstacle/hook_script",
        "needs the hook script {volume}, which {target} does not have",
        "copy the script to {target}, or let guest {guest} use one on a shared storage",
    ),
    (
        "obstacle/architecture",
        "is made for {own} processors, and {target} has {other}",
        "keep a host with {own} processors on",
    ),
    (
        "obstacle/ha_timeout",
        "may take {seconds} s to shut down, but the HA manager waits only 60 s. Its migration would fail",
        "`ha-manager set ct:{guest} --state ignored` lets spot move it with its own timeout",
    ),
    (
        "obstacle/taken_back",
        "would be moved from {not_to} back to {to} at once by the HA manager ({by} {name})",
        "{mend}; spot moves it back when its host is on again",
    ),
    ("obstacle/kept_away", "may not run on {not_to}, by {by} {name} of the HA manager", "{mend}"),
    (
        "obstacle/disarmed",
        "cannot be moved while the HA manager is disarmed ({mode})",
        "`ha-manager crm-command arm-ha` arms it again",
    ),
    (
        "obstacle/unknown_rule",
        "is under rule {name} of the HA manager, and spot does not know `{word}`",
        "move guest {guest} by hand, or switch the rule off: `ha-manager rules set … --disable 1`",
    ),
    (
        "obstacle/disk",
        "has a local disk without replication ({volume})",
        "move its disks to a shared storage, or set `local_disks: move` in its rule; each move then copies the disks, and a container is down for that time; on ZFS, `pvesr create-local-job {guest}-0 HOST` replicates it",
    ),
    (
        "obstacle/disk_file",
        "has a local disk ({volume})",
        "move its disks to a shared storage, or give its rule `local_disks: move`; each move then copies the disks, and a container is down for that time",
    ),
    (
        "obstacle/disk_stays",
        "has a local disk ({volume}), and its rule says `local_disks: stay`",
        "set `local_disks: move` in the rule of guest {guest}; each move then copies the disks, and a container is down for that time",
    ),
    (
        "obstacle/unused",
        "has an unused local volume ({volume})",
        "move that volume to a shared storage, remove it, or set `local_disks: move` in the rule of guest {guest}; each move then copies the disks, and a container is down for that time",
    ),
    (
        "obstacle/iso",
        "has a local ISO image in its drive ({volume})",
        "eject the image from guest {guest}, or keep it on a shared storage",
    ),
    (
        "obstacle/mount",
        "uses {volume} of its host",
        "if every host has that path, set `shared=1` on the mount point (make it an `mp0` if it is a `lxc.mount.entry`)",
    ),
    (
        "obstacle/linked_clone",
        "is a linked clone on a local storage ({volume})",
        "make guest {guest} a full clone, or keep it on a shared storage",
    ),
    (
        "obstacle/snapshots",
        "has snapshots on a local disk ({volume})",
        "remove the snapshots of guest {guest}, or keep it on a shared storage",
    ),
    (
        "obstacle/storage",
        "has a local disk ({volume}) on a storage of type {kind}, which PVE does not copy",
        "move the disks of guest {guest} to a shared storage",
    ),
];
