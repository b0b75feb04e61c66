use jiff::Timestamp;
use serde_json::{Value, json};
use spot_model::GuestKind;
use spot_model::operation::Outcome;

use super::*;
use crate::entry_view;
use crate::journal::StoredEntry;

/// The sentences of the rows for these entries, each of which comes with its second.
fn rows(journal: &[(i64, Value)]) -> Vec<String> {
    let view = |(seq, (second, json)): (u64, &(i64, Value))| {
        entry_view(&StoredEntry {
            seq,
            at: Timestamp::from_second(*second).unwrap(),
            monotonic: Duration::ZERO,
            cluster: "home".into(),
            term: 1,
            kind: json["entry"].as_str().unwrap().into(),
            host: Some("host3".into()),
            guest: serde_json::from_value(json["guest"].clone()).unwrap(),
            entry: serde_json::from_value(json.clone()).unwrap(),
        })
    };
    let entries: Vec<_> = (1..).zip(journal).map(view).collect();
    events(&entries).into_iter().map(|row| row.sentence).collect()
}

fn begun(purpose: Move) -> Value {
    json!(Entry::Begun { id: 1, purpose, because: "a reason".into() })
}

fn host_is_off() -> Value {
    json!({ "entry": "host_left", "host": "host3", "leaving": "ours" })
}

fn lease_for_guest() -> Value {
    json!({ "entry": "lease_granted", "host": "host3", "wants": "awake", "by": "anna", "guest": 301 })
}

fn guest_runs() -> Value {
    json!({ "entry": "guest_back", "guest": 301, "host": "host3", "why": "started by spot" })
}

#[test]
fn a_power_off_without_votes_is_one_row_that_claims_success_only_once_the_host_is_off() {
    let journal = [(0, begun(Move::PowerOff("host3".into()))), (12, host_is_off())];

    assert_eq!(rows(&journal), ["powered off host3: a reason"]);
    assert_eq!(rows(&journal[..1]), ["began to power off host3: a reason"]);
    assert_eq!(rows(&journal[1..]), ["host3 is off"]);
}

#[test]
fn no_power_off_is_said_to_wait_while_its_host_is_being_woken() {
    let busy = json!({ "entry": "held", "code": "busy", "host": "host3", "sentence": "a task runs",
        "remedy": "" });
    let wake = begun(Move::Wake("host3".into()));

    assert_eq!(rows(&[(1, busy.clone())]), ["the power-off of host3 waits: a task runs"]);
    let during_wake = rows(&[(0, wake), (1, busy)]);
    assert!(during_wake.iter().all(|row| !row.contains("power-off")), "{during_wake:?}");
}

#[test]
fn a_start_shares_the_row_of_its_command_unless_it_is_late() {
    let start = begun(Move::Place(Vmid(301), "host3".into()));
    let started_at =
        |second| rows(&[(0, lease_for_guest()), (1, start.clone()), (second, guest_runs())]);

    let soon = started_at(4);
    assert!(soon.len() == 1 && soon[0].ends_with("; started after 4 s"), "{soon:?}");
    assert_eq!(started_at(3_600)[1..], ["started guest 301 on host3: a reason"]);
}

#[test]
fn a_start_that_fails_at_first_shows_the_failure_and_then_the_success() {
    let progress = |event| json!(Entry::Progress { id: 1, event });
    let intended = OperationEvent::Intended {
        request_id: 1,
        request: Request::StartGuest {
            guest: Vmid(301),
            kind: GuestKind::Vm,
            host: "host3".into(),
        },
        at: Timestamp::UNIX_EPOCH,
        by_configured_votes: false,
    };
    let outcome = Outcome::Failed { sentence: "out of memory".into() };
    let mut failed = progress(OperationEvent::Settled { request_id: 1, outcome });
    // The journal stores the guest of a request beside each of its entries.
    failed["guest"] = json!(301);

    let rows = rows(&[
        (0, lease_for_guest()),
        (1, begun(Move::Place(Vmid(301), "host3".into()))),
        (1, progress(intended)),
        (4, failed),
        (180, guest_runs()),
    ]);

    assert_eq!(
        rows[1..],
        ["could not start vm 301 on host3: out of memory", "started guest 301 on host3: a reason"]
    );
}

#[test]
fn a_stop_shares_the_row_of_its_command_and_a_later_stop_in_pve_has_its_own() {
    let command =
        json!({ "entry": "guest_stop_requested", "guest": 301, "host": "host3", "by": "anna" });
    let stopped = |why| json!({ "entry": "guest_left_alone", "guest": 301, "why": why });
    let ended = json!({ "event": "ended", "stage": "done", "because": "" });

    let rows = rows(&[
        (0, command),
        (1, begun(Move::Stop(Vmid(301), "host3".into()))),
        (20, stopped("anna stopped it")),
        (20, json!({ "entry": "progress", "id": 1, "event": ended })),
        (18_000, stopped("it was stopped in PVE")),
    ]);

    assert_eq!(rows.len(), 2, "{rows:?}");
    assert!(rows[0].ends_with("; shut down after 20 s"), "{rows:?}");
    assert!(rows[1].contains("it was stopped in PVE"), "{rows:?}");
}

#[test]
fn a_visit_at_a_door_is_one_row_that_names_the_client() {
    let called = Entry::DoorCalled {
        door: "door play".into(),
        caller: spot_model::door::Caller { client: [192, 0, 2, 5].into(), port: None },
        host: "host3".into(),
        guest: Some(Vmid(301)),
        reconnects: false,
    };

    let rows = rows(&[(0, json!(called)), (0, lease_for_guest())]);

    assert!(rows.len() == 1 && rows[0].starts_with("192.0.2.5 sent a request"), "{rows:?}");
}

#[test]
fn a_block_has_a_row_unless_it_is_lifted_within_a_minute() {
    let block = |entry| json!({ "entry": entry, "code": "backup_running", "host": "host3", "sentence": "a backup" });
    let lifted_at = |second| rows(&[(0, block("held")), (second, block("hold_lifted"))]);

    assert_eq!(lifted_at(20), [""; 0]);
    assert_eq!(lifted_at(600), ["the power-off of host3 waits: a backup"]);
}
