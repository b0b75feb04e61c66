//! Reads the snapshots of the schemas 2 to 10.

use serde_json::{Map, Value, json};
use spot_model::WolState;
use spot_planner::ledger::{Ledger, PausedBy};

pub(super) fn read(mut snapshot: Value) -> serde_json::Result<Ledger> {
    // Up to schema 5, a manual shutdown was also kept as a pause, and a missing pause meant that it
    // had ended. The first versions, which had `power_off_asked`, did not store that pause.
    let keeps_shutdowns_as_pauses = hosts(&mut snapshot)
        .all(|host| !host.contains_key("shutdown_ended") && !host.contains_key("power_off_asked"));

    let mut ledger = read_fields(snapshot)?;
    if keeps_shutdowns_as_pauses {
        for record in ledger.hosts.values_mut() {
            record.shutdown_ended = record.manual_shutdown().is_some() && record.pauses.is_empty();
            record.pauses.retain(|pause| pause.by != PausedBy::Shutdown);
        }
    }
    Ok(ledger)
}

/// Reads the fields that have kept their meaning, in any form that they have had.
pub(super) fn read_fields(mut snapshot: Value) -> serde_json::Result<Ledger> {
    for host in hosts(&mut snapshot) {
        pause_as_list(host);
        if let Some(Value::Object(card)) = host.get_mut("card") {
            flags_as_states(card);
        }
    }
    if let Some(device) = snapshot.get_mut("device") {
        name_fields_of_qdevice(device);
    }

    serde_json::from_value(snapshot)
}

fn hosts(snapshot: &mut Value) -> impl Iterator<Item = &mut Map<String, Value>> {
    let hosts = snapshot.get_mut("hosts").and_then(Value::as_object_mut);
    hosts.into_iter().flat_map(Map::values_mut).filter_map(Value::as_object_mut)
}

/// Up to schema 6, a host had one pause at most.
fn pause_as_list(host: &mut Map<String, Value>) {
    if let Some(pause) = host.remove("pause").filter(|pause| !pause.is_null()) {
        host.insert("pauses".into(), json!([pause]));
    }
}

/// Version 0.3.0 knew of a network card only whether Wake-on-LAN was enabled.
fn flags_as_states(card: &mut Map<String, Value>) {
    for (old, new) in
        [("armed_at_power_off", "at_power_off"), ("armed_for_last_wake", "at_last_wake")]
    {
        let state = match card.remove(old) {
            Some(Value::Bool(is_enabled)) => json!(is_enabled.then_some(WolState::Armed)),
            Some(state) => state,
            None => continue,
        };
        card.insert(new.into(), state);
    }
}

fn name_fields_of_qdevice(device: &mut Value) {
    if let Some([version, votes, is_voting]) = device.as_array().map(Vec::as_slice) {
        *device = json!({ "version": version, "votes": votes, "is_voting": is_voting });
    }
}
