//! The obstacles that keep a guest on its host by its own rule and configuration.
//!
//! Every obstacle is a predicate of its guest: `has a PCI device (hostpci0)`.

use spot_model::request::Migration;
use spot_model::{GuestFacts, GuestKind, LocalVolume, VolumeKind};
use spot_policy::LocalDisks;

use super::blocked::{Blocked, May};
use super::facts::Guest;
use crate::blocked;

/// How a guest can leave its host by its rule and its configuration, and whether its local disks
/// are copied along.
pub fn migration_method(
    guest: Guest<'_>,
    runs: bool,
    facts: &GuestFacts,
) -> May<(Migration, bool)> {
    may_restart(guest, runs)?;
    if let Some(device) = facts.devices.iter().find(|device| device.holds) {
        return blocked!("obstacle/device", guest = guest.vmid, device = device.described())
            .intrinsic();
    }
    facts.local.iter().try_for_each(|one| may_take_along(guest, facts, one))?;
    let how = match (runs, guest.kind) {
        (true, GuestKind::Vm) => Migration::Live,
        (true, GuestKind::Ct) => Migration::Restart,
        (false, GuestKind::Vm | GuestKind::Ct) => Migration::Offline,
    };
    Ok((how, has_disks(facts)))
}

/// Whether local disks are copied along. A cloud-init drive does not count: PVE copies it in every
/// migration (`QemuMigrate.pm`, "generated").
pub fn has_disks(facts: &GuestFacts) -> bool {
    facts.local.iter().any(|volume| volume.kind != VolumeKind::CloudInit)
}

pub fn local_disks(guest: Guest<'_>) -> LocalDisks {
    guest.rule.map_or(LocalDisks::Replicated, |rule| rule.local_disks)
}

fn may_take_along(its: Guest<'_>, facts: &GuestFacts, local: &LocalVolume) -> May {
    let (guest, volume) = (its.vmid, &local.name);
    let (disks, copied) = (local_disks(its), local.replicated && !facts.replicated_to.is_empty());
    let stays = disks == LocalDisks::Stay || disks == LocalDisks::Replicated && !copied;
    // For a running VM, PVE mirrors disks without their snapshots, unless replication has copied
    // them already.
    let snapshots = its.kind == GuestKind::Vm && facts.snapshots && !copied;
    Blocked::intrinsic(match local.kind {
        VolumeKind::Iso => blocked!("obstacle/iso", guest, volume),
        VolumeKind::Mount => blocked!("obstacle/mount", guest, volume),
        VolumeKind::CloudInit => return Ok(()),
        _ if local.linked => blocked!("obstacle/linked_clone", guest, volume),
        VolumeKind::Unused if stays => blocked!("obstacle/unused", guest, volume),
        _ if disks == LocalDisks::Stay => blocked!("obstacle/disk_stays", guest, volume),
        // PVE replicates only ZFS, whose volumes are not files.
        _ if stays && volume.contains('/') => blocked!("obstacle/disk_file", volume).guest(guest),
        _ if stays => blocked!("obstacle/disk", guest, volume),
        _ if snapshots => blocked!("obstacle/snapshots", guest, volume),
        VolumeKind::Disk | VolumeKind::Unused => return Ok(()),
    })
}

/// A running container migrates by a restart, which its rule must allow.
pub fn may_restart(guest: Guest<'_>, runs: bool) -> May {
    if runs && guest.kind == GuestKind::Ct && !guest.rule.is_some_and(|rule| rule.restart) {
        return blocked!("obstacle/no_restart", guest = guest.vmid).intrinsic();
    }
    Ok(())
}
