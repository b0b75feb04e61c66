//! The old forms that none of the journals in `tests/journals` has.

use serde_json::{Value, json};
use spot_model::{HostName, Vmid, WolState};

use crate::journal::{HistoryFilter, Journal, StateRow};

const TIME: &str = "2030-01-07T09:00:00Z";

/// A converted journal, which had this schema, this snapshot before its first entry, and these
/// entries.
fn converted(schema: i64, snapshot: Option<Value>, entries: &[Value]) -> Journal {
    let journal = Journal::in_memory("home", "host1").unwrap().journal;
    let connection = &journal.connection;
    connection.execute_batch("CREATE TABLE converted (seq INTEGER PRIMARY KEY)").unwrap();
    connection.pragma_update(None, "user_version", schema).unwrap();

    if let Some(snapshot) = snapshot {
        connection
            .execute("INSERT INTO snapshots VALUES (0, 0, ?1)", [snapshot.to_string()])
            .unwrap();
    }
    for entry in entries {
        let insert = "INSERT INTO entries (at, monotonic, cluster, term, kind, entry)
                      VALUES (0, 0, 'home', 1, ?1 ->> '$.entry', ?1)";
        connection.execute(insert, [entry.to_string()]).unwrap();
    }

    journal.migrate().unwrap();
    journal
}

fn host3() -> HostName {
    "host3".into()
}

fn with_host3(record: Value) -> Option<Value> {
    Some(json!({ "hosts": { "host3": record } }))
}

#[test]
fn entries_that_are_no_longer_written_keep_their_kinds_and_sentences() {
    let entries = [
        json!({ "entry": "guest_started_late", "guest": 200, "host": "host2" }),
        json!({ "entry": "lease_followed", "guest": 200, "from": "host2", "to": "host3" }),
        json!({ "entry": "guest_unlisted", "guest": 201 }),
        json!({ "entry": "rest_in_vain", "host": "host2", "why": "a task runs" }),
        json!({ "entry": "lease_granted", "host": "host4", "wants": "rest", "by": "anna", "because": TIME }),
    ];
    let journal = converted(1, None, &entries);

    let history = journal.history(&HistoryFilter::default()).unwrap();
    let rows: Vec<_> = history
        .iter()
        .map(|row| format!("{}, {}: {}", row.kind, row.entry.who(), row.entry))
        .collect();
    assert_eq!(
        rows,
        [
            "guest_started_late, guest 200: guest 200 was started on host2, which had no other \
             reason to be on",
            "lease_followed, host3: guest 200 now keeps host3 on instead of host2",
            "guest_unlisted, guest 201: guest 201 is not listed: it was deleted, or spot's API \
             token cannot see it",
            "rest_in_vain, host2: host2 stays on, and guests that were stopped for its power-off \
             start again: a task runs",
            "lease_granted, host4: anna switches host4 off; it is next needed at \
             2030-01-07T09:00:00Z",
        ]
    );

    let ledger = journal.replay().unwrap();
    let leases: Vec<_> = ledger.leases().map(|(host, lease)| (host.clone(), lease.guest)).collect();
    assert_eq!(leases, [(host3(), Some(Vmid(200)))]);
}

#[test]
fn an_old_freeze_ends_a_drain() {
    for (keeps_drain, is_drained) in [(json!(null), false), (json!(true), true)] {
        let entries = [
            json!({ "entry": "emptying_asked", "host": "host3", "by": "anna" }),
            json!({ "entry": "frozen", "host": "host3", "by": "anna", "keeps_drain": keeps_drain }),
        ];
        let ledger = converted(2, None, &entries).replay().unwrap();

        assert!(ledger.host(&host3()).is_frozen());
        assert_eq!(ledger.host(&host3()).drained().is_some(), is_drained);
    }
}

#[test]
fn a_manual_shutdown_in_an_old_snapshot_keeps_its_meaning() {
    let pause = |by| json!({ "by": by, "since": TIME, "until": null });

    for (key, value, keeps_off, is_paused) in [
        ("power_off_asked", json!(null), true, false),
        ("pause", pause("by hand"), true, false),
        ("pause", pause("anna"), true, true),
        ("pause", json!(null), false, false),
    ] {
        let host = json!({ "off": { "at": TIME, "by": "others" }, key: value });
        let ledger = converted(5, with_host3(host), &[]).replay().unwrap();

        let record = ledger.host(&host3());
        let found = (record.manual_shutdown().is_some(), !record.pauses.is_empty());
        assert_eq!(found, (keeps_off, is_paused), "{key}: {value}");
    }
}

#[test]
fn a_manual_shutdown_that_was_ended_stays_ended() {
    let host = json!({ "off": { "at": TIME, "by": "others" }, "power_off_asked": null });
    let entries = [
        json!({ "entry": "lease_granted", "host": "host3", "wants": "rest", "by": "by hand" }),
        json!({ "entry": "schedule_resumed", "host": "host3", "why": "" }),
    ];
    let ledger = converted(5, with_host3(host), &entries).replay().unwrap();

    assert!(!ledger.host(&host3()).is_paused());
}

#[test]
fn a_network_card_keeps_the_state_of_its_last_wake() {
    let card =
        json!({ "wol": "disarmed", "armed_at_power_off": false, "armed_for_last_wake": true });
    let ledger = converted(4, with_host3(json!({ "card": card })), &[]).replay().unwrap();

    assert!(ledger.host(&host3()).card.is_setback(WolState::Disarmed));
}

#[test]
fn the_saved_problems_of_schema_12_keep_their_causes_days_and_suspicions() {
    let problem = |code: &str, part: Value| {
        json!({
            "code": code, "host": "host3", "guest": null, "part": part, "kind": "hosts",
            "severity": "warning", "since": TIME, "raised": TIME, "sentence": "", "remedy": "",
            "fault": false, "accepted": false
        })
    };
    let cause = json!({ "topic": { "Blocked": "guest_stays" }, "host": "host3", "guest": "200", "part": null });
    let suspicions =
        json!({ "suspicions": { "tank": { "suspects": [], "host": "host3", "at": TIME } } });
    let old = json!({
        "tracked": [
            { "problem": problem("stays_on", "possible_use".into()), "proof": "host_off", "cause": cause,
              "due": TIME, "last_found": TIME },
            { "problem": problem("wake_failing", Value::Null), "proof": "host_ready", "cause": null,
              "due": TIME, "last_found": TIME, "lacks_sender": true, "follows_from_loss": false },
        ],
        "counts": { "no_room_days": { "host3": ["2030-01-06", 4] }, "inactive_storages": suspicions },
    });
    let journal = Journal::in_memory("home", "host1").unwrap().journal;
    journal.write_state(StateRow::Problems, &old.to_string()).unwrap();
    journal.connection.pragma_update(None, "user_version", 12).unwrap();

    journal.migrate().unwrap();

    let open = crate::problems::remembered(&journal);
    let nuances: Vec<_> =
        open.iter().map(|problem| (problem.part.clone(), problem.nuance)).collect();
    assert_eq!(nuances, [(None, Some(spot_planner::facts::Nuance::PossibleUse)), (None, None)]);

    let row: Value = journal.state(StateRow::Problems).unwrap();
    assert_eq!(row["tracked"][0]["cause"]["guest"], 200);
    assert_eq!(row["tracked"][1]["wake_fault"], "no_sender");
    assert_eq!(row["sleeps"]["days"]["no_room"]["host3"][1], 4);
    assert_eq!(journal.state(StateRow::InactiveStorages), Some(suspicions));
}

#[test]
fn saved_problems_that_make_no_sense_do_not_stop_the_conversion() {
    for row in ["[]", "{", r#"{"tracked":[1],"counts":{"lost_days":{}},"sleeps":[]}"#] {
        let journal = Journal::in_memory("home", "host1").unwrap().journal;
        journal.write_state(StateRow::Problems, row).unwrap();
        journal.connection.pragma_update(None, "user_version", 12).unwrap();

        journal.migrate().unwrap();
        assert_eq!(crate::problems::remembered(&journal), [], "{row}");
    }
}
