//! One guest of a copy: its size, its volumes, devices and bridges, its start, HA and
//! replication.

use std::collections::BTreeMap;

use serde_json::{Value, json};
use spot_model::{
    Answer, GuestConfiguration, GuestKind, LocalVolume, Observation, ObservedGuest, Question,
    RunState, Vmid, VolumeKind,
};
use spot_planner::facts::GuestPhase;
use spot_planner::ledger::{Ledger, StopCause};

use super::names::{NameKind, Names, further_bridges, is_technical, is_word};

/// The numbers of further volumes and cards begin here, above those of the simulated cluster.
const FIRST_EXTRA_NUMBER: u32 = 20;

pub(super) fn guest(
    seen: &Observation,
    ledger: &Ledger,
    vmid: Vmid,
    observed: &ObservedGuest,
    names: &mut Names<'_>,
) -> Value {
    let stopped = ledger.guests.get(&vmid).and_then(|record| record.stopped());
    let phase = GuestPhase::of(vmid, observed, ledger.guest(vmid), seen);
    let state = match (&observed.status, stopped.map(|(_, how)| how)) {
        (RunState::Stopped, Some(StopCause::Hibernated)) => "hibernated",
        (RunState::Stopped | RunState::Unknown, _) => "stopped",
        (RunState::Other(_), _) if phase.is_stopped() => "stopped",
        (RunState::Running | RunState::Other(_), _) => "running",
    };
    let tags: Vec<String> = observed.tags.iter().map(|tag| names(NameKind::Tag, tag)).collect();

    let mut guest = json!({
        "vmid": vmid, "kind": observed.kind, "host": names(NameKind::Host, observed.host.as_str()),
        "state": state, "tags": tags, "template": observed.template,
    });
    if let Some(name) = &observed.name {
        guest["name"] = names(NameKind::Guest, name).into();
    }
    if let Some(pool) = &observed.pool {
        guest["pool"] = names(NameKind::Pool, pool).into();
    }
    if let Some(bytes) = observed.memory_bytes {
        guest["memory_mib"] = (bytes >> 20).max(16).into();
    }
    if let Some(cpu) = observed.cpu {
        guest["cores"] = cpu.cores.max(1).into();
    }

    if let Some(facts) = seen.guest_facts(vmid) {
        add_volumes(&mut guest, seen, vmid, observed.kind, facts, names);
        add_devices(&mut guest, observed.kind, facts, names);
        for (bridge, number) in
            further_bridges(&facts.bridges, names).iter().zip(FIRST_EXTRA_NUMBER..)
        {
            guest["config"][format!("net{number}")] = format!("bridge={bridge}").into();
        }

        guest["onboot"] = facts.onboot.into();
        guest["startup"] = json!({
            "order": facts.startup_order, "up": facts.startup_seconds, "down": facts.shutdown_seconds,
        });
        guest["replicated_to"] = facts
            .replicated_to
            .iter()
            .filter(|host| seen.knows(host))
            .map(|host| names(NameKind::Host, host.as_str()))
            .collect();
    }

    if let Some(state) = &observed.ha {
        let is_kept_off = is_word(state) && ["stopped", "disabled", "ignored"].contains(&&**state);
        let state = if is_kept_off { state.as_str() } else { "started" };
        guest["ha"] =
            if is_disabled(seen, vmid, observed.kind) { "disabled" } else { state }.into();
        add_ha_rule(&mut guest, seen, vmid, observed.kind, names);
    }
    guest
}

fn add_volumes(
    guest: &mut Value,
    seen: &Observation,
    vmid: Vmid,
    kind: GuestKind,
    facts: &GuestConfiguration,
    names: &mut Names<'_>,
) {
    let listed = |name: &str| {
        seen.storages.iter().find(|storage| storage.name == name && seen.knows(&storage.host))
    };

    let mut disks = Vec::new();
    let further = if kind == GuestKind::Vm { "scsi" } else { "mp" };
    for (volume, number) in facts.local.iter().zip(FIRST_EXTRA_NUMBER..) {
        let LocalVolume { kind: purpose, linked, bytes, .. } = *volume;
        let storage = volume.storage().filter(|name| listed(name).is_some());
        // A volume outside of the known storages ties the guest to its host. In the copy, a USB
        // device or a bind mount does that.
        let Some(storage) = storage.map(|name| names(NameKind::Storage, name)) else {
            match kind {
                GuestKind::Vm => guest["config"][format!("usb{number}")] = "host=0:0".into(),
                GuestKind::Ct => guest["config"][format!("mp{number}")] = "/srv,mp=/srv".into(),
            }
            continue;
        };

        let name = format!("vm-{vmid}-disk-{number}");
        let (key, name) = match purpose {
            _ if linked => (format!("{further}{number}"), format!("base-1-disk-0/{name}")),
            VolumeKind::Disk | VolumeKind::Mount => {
                let gib = bytes.unwrap_or_default().div_ceil(1 << 30).max(1);
                disks.push(json!({ "storage": storage, "gib": gib }));
                continue;
            }
            VolumeKind::CloudInit => (format!("ide{number}"), format!("vm-{vmid}-cloudinit")),
            VolumeKind::EfiVariables => ("efidisk0".into(), name),
            VolumeKind::TpmState => ("tpmstate0".into(), name),
            VolumeKind::Unused => (format!("unused{number}"), name),
            VolumeKind::Iso => (format!("ide{number}"), "iso/image.iso,media=cdrom".into()),
        };
        guest["config"][key] = format!("{storage}:{name}").into();
    }

    let shared =
        facts.needed.iter().filter(|name| listed(name).is_some_and(|storage| storage.shared));
    disks.extend(shared.map(|name| json!({ "storage": names(NameKind::Storage, name) })));
    guest["disks"] = disks.into();
    if facts.snapshots {
        guest["config"]["parent"] = "snapshot".into();
    }
}

fn add_devices(
    guest: &mut Value,
    kind: GuestKind,
    facts: &GuestConfiguration,
    names: &mut Names<'_>,
) {
    let blocking = || facts.devices.iter().filter(|device| device.prevents_migration);
    let has_card = blocking().any(|device| device.key.starts_with("hostpci"));
    let cards: Vec<String> = if has_card { pci_lines(facts, names) } else { Vec::new() };
    if cards.is_empty() && blocking().next().is_some() {
        match kind {
            GuestKind::Vm => guest["config"]["usb0"] = "host=0:0".into(),
            GuestKind::Ct => guest["config"]["dev0"] = "/dev/dri/card0".into(),
        }
    }
    guest["hostpci"] = cards.into();

    if let Some(cpu) = &facts.cpu {
        // The name of a custom CPU type is private, so the copy has `host`, which restricts
        // migrations in the same way.
        let is_known = is_technical(cpu) && !cpu.starts_with("custom-");
        guest["config"]["cpu"] = if is_known { cpu.as_str() } else { "host" }.into();
    }
}

fn pci_lines(facts: &GuestConfiguration, names: &mut Names<'_>) -> Vec<String> {
    let mut lines: Vec<String> =
        facts.cards.iter().map(|card| names(NameKind::Card, card)).collect();
    for (name, mapping) in &facts.mappings {
        let name = names(NameKind::Card, name);
        lines.extend((0..mapping.takes).map(|_| format!("mapping={name}")));
    }
    lines
}

/// The HA manager shows a disabled guest as stopped.
fn is_disabled(seen: &Observation, vmid: Vmid, kind: GuestKind) -> bool {
    let Some(Answer::HaStatus(status)) = seen.last_answer(&Question::HaStatus) else {
        return false;
    };
    status.requested.get(&kind.service_id(vmid)).is_some_and(|state| state == "disabled")
}

fn add_ha_rule(
    guest: &mut Value,
    seen: &Observation,
    vmid: Vmid,
    kind: GuestKind,
    names: &mut Names<'_>,
) {
    let Some(Answer::HaStatus(status)) = seen.last_answer(&Question::HaStatus) else { return };
    let Some(place) = status.places.get(&format!("{kind}:{vmid}")) else { return };

    let ranks: BTreeMap<_, _> = place
        .hosts
        .iter()
        .filter(|(host, _)| seen.knows(host))
        .map(|(host, rank)| (names(NameKind::Host, host.as_str()), *rank))
        .collect();
    guest["ha_likes"] = json!(ranks);
    guest["ha_strict"] = place.strict.into();
    guest["ha_stays"] = (!place.failback).into();
}
