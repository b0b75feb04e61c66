//! The obstacles that keep a guest on its host by its own rule and configuration.
//!
//! The sentence of each obstacle lacks its subject, which is the guest: `has a PCI device
//! (hostpci0)`.

use spot_messages::{list, phrase};
use spot_model::request::Migration;
use spot_model::{GuestConfiguration, GuestKind, LocalVolume, Observation, Vmid, VolumeKind};
use spot_policy::{LocalDisks, Policy, STOP_TAG};

use crate::blocked;
use crate::facts::{Blocked, Facts, Guest, PlanResult};

/// Storage types whose volumes PVE can copy between hosts.
const COPIED_STORAGE_TYPES: [&str; 5] = ["dir", "btrfs", "zfspool", "lvm", "lvmthin"];
/// Of these, the types that also copy the snapshots of a container.
const TYPES_THAT_COPY_SNAPSHOTS: [&str; 2] = ["btrfs", "zfspool"];

/// The HA manager gives a container this long to shut down for a migration, whatever is requested.
/// If it still runs then, the migration fails (`pve-ha-manager`, `PVECT.pm`).
const HA_SHUTDOWN_SECONDS: u32 = 60;

/// The kinds of obstacle, in the order in which they are reported. Each kind is reported once, with
/// the first device or volume that causes it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Obstacle {
    Container,
    SlowShutdown,
    Device,
    Image,
    Mount,
    LinkedClone,
    Disk,
    Snapshots,
    Storage,
}

impl Obstacle {
    /// The key of a rule that lets the guest migrate in spite of it.
    fn lifted_by(self) -> Option<&'static str> {
        match self {
            Obstacle::Container => Some("restart: true"),
            Obstacle::Disk => Some("local_disks: move"),
            Obstacle::SlowShutdown
            | Obstacle::Device
            | Obstacle::Image
            | Obstacle::Mount
            | Obstacle::LinkedClone
            | Obstacle::Snapshots
            | Obstacle::Storage => None,
        }
    }
}

/// How a guest can leave its host by its rule and its configuration, and whether PVE must be told
/// to copy its local disks along.
pub fn migration_method(
    seen: &Observation,
    guest: Guest<'_>,
    runs: bool,
    config: &GuestConfiguration,
) -> PlanResult<(Migration, bool)> {
    if seen.standalone.is_some() {
        return or_shut_down(guest, blocked!("obstacle/standalone", guest = guest.vmid))
            .intrinsic();
    }

    let mut found = Vec::new();
    if let Err(blocker) = may_restart(guest, runs)
        && let Some(blocked) = blocker.blocked()
    {
        found.push((Obstacle::Container, blocked.clone()));
    }
    if let Some(device) = config.devices.iter().find(|device| device.prevents_migration) {
        let device = device.described();
        let blocked = if runs {
            blocked!("obstacle/device", guest = guest.vmid, device)
        } else {
            blocked!("obstacle/device_stopped", guest = guest.vmid, device)
        };
        found.push((Obstacle::Device, blocked));
    }
    if runs {
        found.extend(ha_shutdown_obstacle(guest, config));
    }
    for volume in &config.local {
        found.extend(volume_obstacle_by_rule(guest, config, volume));
        found.extend(volume_obstacle_by_pve(seen, guest, config, volume));
    }

    found.sort_by_key(|(obstacle, _)| *obstacle);
    found.dedup_by_key(|(obstacle, _)| *obstacle);
    if let Some(obstacles) = combine_obstacles(guest, &found) {
        return obstacles.intrinsic();
    }

    let method = match (runs, guest.kind) {
        (true, GuestKind::Vm) => Migration::Live,
        (true, GuestKind::Ct) => Migration::Restart,
        (false, GuestKind::Vm | GuestKind::Ct) => Migration::Offline,
    };
    Ok((method, !config.local.iter().all(is_always_copied)))
}

/// A container of the HA manager that needs more time for its shutdown, by its `startup: down=`.
fn ha_shutdown_obstacle(
    guest: Guest<'_>,
    config: &GuestConfiguration,
) -> Option<(Obstacle, Blocked)> {
    let seconds = config.shutdown_seconds.filter(|seconds| *seconds > HA_SHUTDOWN_SECONDS)?;
    (guest.kind == GuestKind::Ct && guest.ha.is_some()).then(|| {
        (Obstacle::SlowShutdown, blocked!("obstacle/ha_timeout", guest = guest.vmid, seconds))
    })
}

/// PVE copies a cloud-init drive and the state of a TPM in every migration (`QemuMigrate.pm`).
fn is_always_copied(volume: &LocalVolume) -> bool {
    matches!(volume.kind, VolumeKind::CloudInit | VolumeKind::TpmState)
}

/// All obstacles in one sentence, with the one rule that removes them all.
fn combine_obstacles(guest: Guest<'_>, found: &[(Obstacle, Blocked)]) -> Option<Blocked> {
    let ((kind, first), more) = found.split_first()?;
    if more.is_empty() {
        let is_tied_to_host =
            matches!(kind, Obstacle::Device | Obstacle::Mount | Obstacle::Disk | Obstacle::Storage);
        return Some(if is_tied_to_host {
            or_shut_down(guest, first.clone())
        } else {
            first.clone()
        });
    }

    let more = list(more.iter().map(|(_, blocked)| &blocked.sentence));
    let sentence = format!("{}; it also {more}", first.sentence);
    Some(Blocked { sentence, ..first.clone() }.remedy(remedy_for_all(guest, found)))
}

/// The keys of a rule that lift all of these obstacles. If one of them has no such key, a shutdown
/// is proposed. If that would not help, or an image only needs to be ejected, each obstacle keeps
/// its own remedy.
fn remedy_for_all(guest: Guest<'_>, found: &[(Obstacle, Blocked)]) -> String {
    let keys: Option<Vec<&str>> = found.iter().map(|(obstacle, _)| obstacle.lifted_by()).collect();
    let is_easy_to_remove = |(obstacle, _): &(Obstacle, Blocked)| {
        *obstacle == Obstacle::Image || obstacle.lifted_by().is_some()
    };
    if keys.is_none() && (!would_shutdown_help(guest) || found.iter().all(is_easy_to_remove)) {
        let remedies: Vec<_> =
            found.iter().map(|(_, blocked)| blocked.remedy.to_string()).collect();
        return remedies.join("; also ");
    }

    let keys = keys.unwrap_or_else(|| vec!["otherwise: shutdown"]);
    let vmid = guest.vmid;
    let copies_disks = Obstacle::Disk.lifted_by().is_some_and(|key| keys.contains(&key));
    let remedy = if guest.rule.is_some() {
        let keys = list(keys.iter().map(|key| format!("`{key}`")));
        phrase!(CAUSES, "remedy/rule_keys", keys, vmid)
    } else {
        let rule = format!("- {{ match: {{ vmid: [{vmid}] }}, {} }}", keys.join(", "));
        phrase!(CAUSES, "remedy/rule_new", rule)
    };

    if copies_disks {
        format!("{remedy}; each move then copies the disks, and a container is down for that time")
    } else {
        remedy
    }
}

/// Whether `otherwise: shutdown` in its rule would change anything. `spot` shuts down no guest of
/// the HA manager.
pub fn would_shutdown_help(guest: Guest<'_>) -> bool {
    guest.ha.is_none() && !guest.may_be_shut_down()
}

/// The shortest way to have a guest without a rule shut down with its host. `None` if it has a
/// rule, or if `spot` would not shut it down under any rule.
pub fn missing_rule_remedy(policy: &Policy, guest: Guest<'_>) -> Option<String> {
    if guest.rule.is_some() || !would_shutdown_help(guest) {
        return None;
    }
    Some(tag_or_rule_for_shutdown(policy, guest.vmid))
}

/// The tag that has a guest shut down with its host, or the rule if the policy knows no such tag.
pub fn tag_or_rule_for_shutdown(policy: &Policy, vmid: Vmid) -> String {
    let step = if policy.has_stop_tag_rule() {
        format!("give it the tag `{STOP_TAG}` in PVE")
    } else {
        let rule = format!("- {{ match: {{ vmid: [{vmid}] }}, otherwise: shutdown }}");
        phrase!(CAUSES, "remedy/rule_new", rule)
    };
    format!("to have guest {vmid} shut down with its host, {step}")
}

/// Gives the `obstacle` of a guest that keeps its host on the [`missing_rule_remedy`]. That replaces
/// the laborious remedies for local disks and devices, and is added to any other.
pub fn with_missing_rule_remedy(facts: &Facts<'_>, guest: Guest<'_>, obstacle: Blocked) -> Blocked {
    let Some(shutdown) = missing_rule_remedy(facts.policy, guest) else { return obstacle };

    let is_tied_to_host = guest.facts(facts.seen).is_some_and(|config| {
        uses_hardware_of_host(config)
            || config
                .local
                .iter()
                .any(|volume| volume_obstacle_by_rule(guest, config, volume).is_some())
    });
    let remedy =
        if is_tied_to_host { shutdown } else { format!("{}; or, {shutdown}", obstacle.remedy) };
    obstacle.remedy(remedy)
}

/// Whether a guest has a device or a path of its host, which no migration takes along.
pub fn uses_hardware_of_host(config: &GuestConfiguration) -> bool {
    config.devices.iter().any(|device| device.prevents_migration)
        || config.local.iter().any(|volume| volume.kind == VolumeKind::Mount)
}

/// The remedy for a guest that its own rule keeps on its host.
pub fn stop_remedy(guest: Guest<'_>) -> String {
    if would_shutdown_help(guest) {
        phrase!(CAUSES, "remedy/stop", vmid = guest.vmid)
    } else {
        format!("stop or migrate guest {}", guest.vmid)
    }
}

/// Adds `otherwise: shutdown` to the remedy of an obstacle, if the guest has a rule in which that
/// would help.
pub fn or_shut_down(guest: Guest<'_>, obstacle: Blocked) -> Blocked {
    if guest.rule.is_none() || !would_shutdown_help(guest) {
        return obstacle;
    }
    let remedy = phrase!(CAUSES, "remedy/or_shutdown", remedy = obstacle.remedy, vmid = guest.vmid);
    obstacle.remedy(remedy)
}

/// Whether a guest may go only where PVE has replicated its disks.
pub fn needs_replica(guest: Guest<'_>, config: &GuestConfiguration) -> bool {
    local_disks(guest) == LocalDisks::Replicated && !has_only_small_volumes(config)
}

/// Whether a guest has no local volumes of its own but a few megabytes, which go along.
fn has_only_small_volumes(config: &GuestConfiguration) -> bool {
    config.local.iter().all(|volume| volume.kind.is_small() || belongs_to_host(volume.kind))
}

/// An image or a path of the host is used by the guest, but is not its own.
fn belongs_to_host(kind: VolumeKind) -> bool {
    matches!(kind, VolumeKind::Iso | VolumeKind::Mount)
}

fn local_disks(guest: Guest<'_>) -> LocalDisks {
    guest.rule.map_or(LocalDisks::Replicated, |rule| rule.local_disks)
}

fn is_replicated(config: &GuestConfiguration, local: &LocalVolume) -> bool {
    local.replicated && !config.replicated_to.is_empty()
}

/// A volume that `local_disks:` does not let go along.
fn volume_obstacle_by_rule(
    owner: Guest<'_>,
    config: &GuestConfiguration,
    local: &LocalVolume,
) -> Option<(Obstacle, Blocked)> {
    let kind = local.kind;
    if belongs_to_host(kind) || local.linked {
        return None;
    }

    let stays = match local_disks(owner) {
        LocalDisks::Stay => true,
        LocalDisks::Replicated => {
            kind != VolumeKind::CloudInit
                && !has_only_small_volumes(config)
                && !is_replicated(config, local)
        }
        LocalDisks::Move => false,
    };
    if !stays {
        return None;
    }

    let guest = owner.vmid;
    let volume = &local.name;
    let blocked = if kind == VolumeKind::Unused {
        blocked!("obstacle/unused", guest, volume)
    } else if local_disks(owner) == LocalDisks::Stay {
        blocked!("obstacle/disk_stays", guest, volume)
    } else if volume.contains('/') {
        // PVE replicates only ZFS, whose volumes are not files.
        blocked!("obstacle/disk_file", volume).guest(guest)
    } else {
        blocked!("obstacle/disk", guest, volume)
    };
    Some((Obstacle::Disk, blocked))
}

/// A volume that PVE does not take along, whatever the rule says.
fn volume_obstacle_by_pve(
    seen: &Observation,
    owner: Guest<'_>,
    config: &GuestConfiguration,
    local: &LocalVolume,
) -> Option<(Obstacle, Blocked)> {
    let guest = owner.vmid;
    let volume = &local.name;
    let storage =
        seen.storages.iter().find(|storage| Some(storage.name.as_str()) == local.storage());
    let kind = storage.and_then(|storage| storage.kind.as_deref());
    let loses_snapshots = match owner.kind {
        // For a running VM, PVE mirrors disks without their snapshots, unless replication has
        // copied them already.
        GuestKind::Vm => !local.kind.is_small() && !is_replicated(config, local),
        // PVE notices this only after it has stopped the container (`PVE::LXC::Migrate`).
        GuestKind::Ct => kind.is_some_and(|kind| !TYPES_THAT_COPY_SNAPSHOTS.contains(&kind)),
    };

    Some(if local.kind == VolumeKind::Iso {
        (Obstacle::Image, blocked!("obstacle/iso", guest, volume))
    } else if local.kind == VolumeKind::Mount {
        (Obstacle::Mount, blocked!("obstacle/mount", volume).guest(guest))
    } else if local.linked {
        (Obstacle::LinkedClone, blocked!("obstacle/linked_clone", guest, volume))
    } else if let Some(kind) = kind.filter(|kind| !COPIED_STORAGE_TYPES.contains(kind)) {
        (Obstacle::Storage, blocked!("obstacle/storage", guest, volume, kind))
    } else if config.snapshots && loses_snapshots {
        (Obstacle::Snapshots, blocked!("obstacle/snapshots", guest, volume))
    } else {
        return None;
    })
}

/// A running container migrates by a restart, which its rule must allow.
pub fn may_restart(guest: Guest<'_>, runs: bool) -> PlanResult {
    if runs && guest.kind == GuestKind::Ct && !guest.rule.is_some_and(|rule| rule.restart) {
        // A rule that stops its guest names no host to move to, and an HA guest is never stopped.
        if guest.ha.is_some() && guest.may_sleep_with_host() {
            return blocked!("obstacle/no_restart_ha", guest = guest.vmid).intrinsic();
        }
        return blocked!("obstacle/no_restart", guest = guest.vmid).intrinsic();
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use jiff::Timestamp;
    use spot_model::{Moment, ObservedGuest, RunState, StandaloneHost, Vmid};
    use spot_policy::text::{PolicyFile, read};

    use super::*;
    use crate::ledger::Ledger;

    /// How guest 201 with these local volumes leaves under these rules, or what the owner is to do.
    fn leaves(kind: GuestKind, volumes: &[VolumeKind], rules: &str) -> Result<bool, String> {
        let now = Moment { civil: Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO };
        let text = format!("timezone: UTC\nhosts:\n  host1: {{ tier: low }}\n{rules}\n");
        let policy = read(&[PolicyFile { name: "home.yaml".into(), text }]).policy.unwrap();

        let mut seen = Observation::blank(now);
        let ledger = Ledger::default();
        let observed = ObservedGuest::plain(kind, "host1".into(), RunState::Running);
        seen.guests.insert(Vmid(201), observed);

        let volume = |kind: &VolumeKind| LocalVolume {
            name: "local-lvm:vm-201-disk-0".into(),
            kind: *kind,
            replicated: true,
            linked: false,
            bytes: None,
        };
        let config = GuestConfiguration {
            local: volumes.iter().map(volume).collect(),
            ..GuestConfiguration::default()
        };
        let guest = Facts::new(&policy, &seen, &ledger, now.civil).guest(Vmid(201)).unwrap();

        migration_method(&seen, guest, true, &config)
            .map(|(_, disks)| disks)
            .map_err(|blocker| blocker.blocked().unwrap().remedy.to_string())
    }

    #[test]
    fn nobody_is_told_to_let_a_guest_of_a_standalone_host_migrate() {
        let now = Moment { civil: Timestamp::UNIX_EPOCH, monotonic: Duration::ZERO };
        let policy = spot_policy::text::must_read("hosts: { host1: { tier: low } }");
        let ledger = Ledger::default();
        let mut seen = Observation::blank(now);
        seen.standalone = Some(StandaloneHost { host: "host1".into(), silent_for: None });
        let container = ObservedGuest::plain(GuestKind::Ct, "host1".into(), RunState::Running);
        seen.guests.insert(Vmid(201), container);

        let facts = Facts::new(&policy, &seen, &ledger, now.civil);
        let guest = facts.guest(Vmid(201)).unwrap();
        let blocker = migration_method(&seen, guest, true, &Default::default()).unwrap_err();
        let told = with_missing_rule_remedy(&facts, guest, blocker.blocked().unwrap().clone());

        let told = format!("{}; {}", told.sentence, told.remedy);
        assert!(told.contains("otherwise: shutdown"), "{told}");
        assert!(!["move", "migrat", "restart"].iter().any(|word| told.contains(word)), "{told}");
    }

    #[test]
    fn the_tag_counts_only_if_it_would_have_any_guest_shut_down() {
        for (rule, counts) in [
            ("match: { tag: spot-stop }, otherwise: shutdown", true),
            ("match: { tag: spot-stop, vmid: [300] }, otherwise: shutdown", false),
            ("match: { tag: spot-stop }, otherwise: keep-awake", false),
            ("match: { tag: games }, otherwise: shutdown", false),
        ] {
            let text = format!("hosts: {{ host1: {{ tier: low }} }}\nguests: [{{ {rule} }}]");
            let policy = read(&[PolicyFile { name: "home.yaml".into(), text }]).policy.unwrap();
            assert_eq!(policy.has_stop_tag_rule(), counts, "{rule}");
        }
    }

    #[test]
    fn the_rule_that_is_proposed_removes_every_obstacle() {
        let remedy = leaves(GuestKind::Ct, &[VolumeKind::Disk], "").unwrap_err();
        let rule = remedy.split('`').find(|part| part.contains("match:")).unwrap();
        let rules = format!("guests:\n  {rule}");
        assert_eq!(leaves(GuestKind::Ct, &[VolumeKind::Disk], &rules), Ok(true), "{remedy}");

        let bound = leaves(GuestKind::Ct, &[VolumeKind::Disk, VolumeKind::Mount], "").unwrap_err();
        assert!(bound.contains("otherwise: shutdown") && !bound.contains("restart"), "{bound}");
    }

    #[test]
    fn a_shutdown_is_proposed_only_for_a_rule_that_lacks_it() {
        use VolumeKind::{Disk, Mount};
        for volumes in [&[Disk][..], &[Mount], &[Disk, Mount]] {
            for (key, is_proposed) in [("restart: true", true), ("otherwise: shutdown", false)] {
                let rules = format!("guests: [{{ match: {{ any: true }}, {key} }}]");
                let remedy = leaves(GuestKind::Vm, volumes, &rules).unwrap_err();
                assert_eq!(remedy.contains("otherwise: shutdown"), is_proposed, "{remedy}");
            }
        }
    }

    #[test]
    fn no_shutdown_is_proposed_for_an_image_beside_what_a_rule_can_allow() {
        let remedy = leaves(GuestKind::Vm, &[VolumeKind::Iso, VolumeKind::Disk], "").unwrap_err();
        assert!(remedy.contains("eject") && remedy.contains("local_disks: move"), "{remedy}");
        assert!(!remedy.contains("shutdown"), "{remedy}");
    }

    #[test]
    fn small_volumes_go_along_if_they_are_the_only_ones() {
        use VolumeKind::{CloudInit, Disk, EfiVariables, TpmState};
        assert_eq!(leaves(GuestKind::Vm, &[TpmState, CloudInit], ""), Ok(false));
        assert_eq!(leaves(GuestKind::Vm, &[EfiVariables, TpmState], ""), Ok(true));
        assert!(leaves(GuestKind::Vm, &[EfiVariables, Disk], "").is_err());

        let stay = "guests: [{ match: { any: true }, local_disks: stay }]";
        assert!(leaves(GuestKind::Vm, &[TpmState], stay).is_err());
    }
}
