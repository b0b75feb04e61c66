//! The forms that the saved problems and the receipts of the channels had until schema 12.

use serde_json::{Map, Value, json};

/// These no longer exist, so nothing could ever end them.
const DROPPED_PROBLEMS: &[&str] = &["always_sends", "storage_undeclared"];

/// The values of `part` that are nuances now, each with the only code that had it, if any.
const NUANCES: [(&str, Option<&str>); 4] = [
    ("after_backup", Some("guest_waits")),
    ("console", Some("task_running")),
    ("possible_use", Some("stays_on")),
    ("unread", None),
];

/// The maps of days that were kept for the triggers of `stays_on_daily`.
const DAYS: [(&str, &str); 4] = [
    ("lost_days", "blocked"),
    ("idle_guest_days", "idle_guest"),
    ("in_use_days", "guests_in_use"),
    ("no_room_days", "no_room"),
];

/// The topics of alerts that were no blocks, and their codes.
const TOPICS: [(&str, &str); 10] = [
    ("CameBack", "came_back"),
    ("FoundOn", "found_on"),
    ("Lost", "host_lost"),
    ("NoQuorum", "no_quorum"),
    ("PolicyRefused", "policy_refused"),
    ("PolicyUnreached", "policy_unreached"),
    ("PowerCut", "power_cut"),
    ("Rescue", "rescue"),
    ("Sleeps", "goes_off"),
    ("Trouble", "trouble"),
];

/// Removes one of the counts from the `saved` row.
pub(super) fn take_count(saved: &mut Value, name: &str) -> Option<Value> {
    saved.get_mut("counts")?.as_object_mut()?.remove(name)
}

/// Converts the `saved` row of problems, which must be an object.
pub(super) fn upgrade_row(saved: &mut Value) {
    if let Some(all) = saved.get_mut("tracked").and_then(Value::as_array_mut) {
        all.retain(|tracked| {
            tracked["problem"].is_object()
                && DROPPED_PROBLEMS.iter().all(|code| tracked["problem"]["code"] != *code)
        });
        all.iter_mut().for_each(upgrade_tracked);
    }

    let days: Map<String, Value> = DAYS
        .iter()
        .filter_map(|(old, trigger)| Some(((*trigger).to_owned(), take_count(saved, old)?)))
        .collect();
    if !saved["sleeps"].is_object() {
        saved["sleeps"] = json!({});
    }
    saved["sleeps"]["days"] = days.into();
}

fn upgrade_tracked(tracked: &mut Value) {
    move_nuance(&mut tracked["problem"]);
    if tracked["cause"].is_object() {
        tracked["cause"] = upgraded_key(&tracked["cause"]);
    }

    for (flag, fault) in [("follows_from_loss", "host_lost"), ("lacks_sender", "no_sender")] {
        if tracked[flag] == true {
            tracked["wake_fault"] = fault.into();
        }
    }
}

/// The receipts of a channel in today's form. They are in a file of their own, without a schema.
pub(crate) fn upgraded_receipts(mut saved: Value) -> Value {
    for receipt in saved.as_array_mut().into_iter().flatten() {
        if let Some([key, _kind, sent]) = receipt.as_array().map(Vec::as_slice) {
            *receipt = json!([upgraded_key(key), sent]);
        }
    }
    saved
}

fn upgraded_key(old: &Value) -> Value {
    let topic = &old["topic"];
    let (code, part) = if let Some(taken) = topic.get("PolicyTaken") {
        (json!("policy_taken"), &taken["commit"])
    } else if let Some(ended) = topic.get("LeaseEnded") {
        (json!("lease_ended"), &ended["holder"])
    } else {
        let known = TOPICS.iter().find(|(name, _)| topic == name);
        (known.map_or_else(|| topic["Blocked"].clone(), |(_, code)| json!(code)), &old["part"])
    };

    let guest = old["guest"].as_str().and_then(|guest| guest.parse::<u32>().ok());
    let mut key = json!({ "code": code, "host": old["host"], "guest": guest, "part": part });
    move_nuance(&mut key);
    key
}

fn move_nuance(subject: &mut Value) {
    let is_nuance = NUANCES.iter().any(|(part, code)| {
        subject["part"] == *part && code.is_none_or(|code| subject["code"] == code)
    });
    if is_nuance {
        subject["nuance"] = subject["part"].take();
    }
}
