//! What the journal guarantees, tested on real files.

use std::fs;

use spot_model::operation::OperationStage;
use spot_model::request::{Move, Request, RequestResult};
use spot_planner::ledger::Lease;

use super::*;

fn now(seconds: i64) -> Moment {
    let civil = Timestamp::from_second(1_790_000_000 + seconds).unwrap();
    Moment { civil, monotonic: Duration::from_secs(u64::try_from(seconds).unwrap()) }
}

fn lease(host: &str) -> Entry {
    let until = Some(now(3600).civil);
    let because = Some("a game night".into());
    Lease { by: "anna".into(), until, because, ..Lease::default() }.granted(&host.into())
}

/// A short history with entries that depend on earlier ones.
fn story(round: u64) -> Vec<Vec<Entry>> {
    let id = round + 1;
    let progress = |event| Entry::Progress { id, event };
    let host = HostName::from("host3");
    let request = Request::Wake { host: host.clone(), targets: vec![], step: None };
    vec![
        vec![lease("host3"), Entry::Frozen { host: "host2".into(), by: "anna".into() }],
        vec![
            Entry::Begun { id, purpose: Move::Wake(host.clone()), because: "anna".into() },
            progress(OperationEvent::Intended {
                request_id: id,
                request,
                at: now(1).civil,
                by_configured_votes: false,
            }),
        ],
        vec![progress(OperationEvent::Answered {
            request_id: id,
            answer: RequestResult::Sent { packets: 2, via: vec!["vmbr0".into()], failures: vec![] },
        })],
        vec![
            Entry::HostJoined { host: host.clone(), first_look: false, same_boot: false },
            progress(OperationEvent::Ended { stage: OperationStage::Done, because: "seen".into() }),
            Entry::LeaseEnded {
                host,
                why: "it has expired".into(),
                by: None,
                guest: None,
                ended_by: None,
                undone: false,
            },
            Entry::Unfrozen { host: "host2".into(), by: "anna".into() },
        ],
    ]
}

fn entries(journal: &Journal) -> Vec<Entry> {
    journal.history(&HistoryFilter::default()).unwrap().into_iter().map(|kept| kept.entry).collect()
}

#[test]
fn entries_survive_a_restart() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("state/journal.db");
    let mut store = Journal::open(&path, "home", "host1").unwrap();
    assert_eq!(store.authority().term(), 1);
    let started = Entry::Started {
        version: "0".into(),
        mode: "act".into(),
        holder: "host1".into(),
        term: store.authority().term(),
        alive: None,
        after_boot: false,
    };
    store.record(now(0), &[started, lease("host3")]).unwrap();
    let ledger = store.ledger().clone();
    drop(store);

    let again = Journal::open(&path, "home", "host1").unwrap();
    assert_eq!(*again.ledger(), ledger);
    assert_eq!(again.authority().term(), 2);
    assert_eq!(entries(again.journal()).len(), 2);
}

#[test]
fn a_second_service_is_told_which_process_holds_the_journal() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let _first = Journal::open(&path, "home", "host1").unwrap();

    let fault = Journal::open(&path, "home", "host1").map(|_| ()).unwrap_err();
    let me = std::process::id().to_string();
    assert!(matches!(&fault, JournalError::Locked { by: Some(pid), .. } if *pid == me));
    assert!(fault.to_string().starts_with("another spot (process "), "{fault}");
}

#[test]
fn a_reader_takes_no_lock_and_changes_nothing() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    assert!(matches!(Journal::read_only(&path), Err(JournalError::Absent { .. })));

    let mut store = Journal::open(&path, "home", "host1").unwrap();
    store.record(now(0), &[lease("host3")]).unwrap();
    let reader = Journal::read_only(&path).unwrap();
    assert_eq!(reader.cluster(), Some("home"));
    assert_eq!(reader.replay().unwrap(), *store.ledger());

    store.record(now(1), &[lease("host2")]).unwrap();
    assert_eq!(reader.replay().unwrap(), *store.ledger());

    drop(store);
    // The service has ended; its journal can still be read.
    let left = Journal::read_only(&path).unwrap().replay().unwrap();
    assert!(left.hosts.values().all(|host| host.leases.len() == 1) && left.hosts.len() == 2);
}

#[test]
fn a_journal_of_a_newer_version_is_refused() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    drop(Journal::open(&path, "home", "host1").unwrap());
    Connection::open(&path).unwrap().pragma_update(None, "user_version", 15).unwrap();

    let fault = Journal::open(&path, "home", "host1").map(|_| ()).unwrap_err();
    assert!(fault.to_string().contains("was written by a newer spot (schema 15"), "{fault}");
}

/// An entry kind introduced after the last change of the schema.
#[test]
fn an_entry_of_a_newer_version_is_not_damage() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let mut store = Journal::open(&path, "home", "host1").unwrap();
    store.record(now(0), &[lease("host3")]).unwrap();
    drop(store);
    let newer = r#"UPDATE entries SET entry = '{"entry":"host_sings"}'; DELETE FROM snapshots"#;
    Connection::open(&path).unwrap().execute_batch(newer).unwrap();

    let fault = Journal::open(&path, "home", "host1").map(|_| ()).unwrap_err();
    assert!(matches!(fault, JournalError::Newer { .. }), "{fault}");
}

#[test]
fn a_file_that_is_not_a_journal_is_left_unchanged() {
    let folder = tempfile::tempdir().unwrap();
    let text = folder.path().join("notes.txt");
    fs::write(&text, "buy milk ".repeat(100)).unwrap();
    let other = folder.path().join("other.db");
    Connection::open(&other).unwrap().execute_batch("CREATE TABLE milk (litres)").unwrap();

    for path in [&text, &other] {
        let before = fs::read(path).unwrap();
        let fault = Journal::open(path, "home", "host1").map(|_| ()).unwrap_err();
        assert!(matches!(fault, JournalError::Foreign { .. }), "{fault}");
        assert_eq!(fs::read(path).unwrap().len(), before.len());
    }
}

#[test]
fn a_full_disk_is_reported_and_leaves_no_partial_write() {
    let folder = tempfile::tempdir().unwrap();
    let mut store = Journal::open(&folder.path().join("journal.db"), "home", "host1").unwrap();
    store.record(now(0), &[lease("host3")]).unwrap();
    let before = store.ledger().clone();
    let pages = store.journal.number("PRAGMA page_count").unwrap();
    let limit = |store: &JournalStore, pages: i64| {
        store.journal.connection.pragma_update(None, "max_page_count", pages).unwrap();
    };

    limit(&store, pages);
    let many: Vec<Entry> = (0..200).map(|n| lease(&format!("host{n}"))).collect();
    let fault = store.record(now(1), &many).unwrap_err();
    assert!(matches!(fault, JournalError::Full { .. }), "{fault:?}");
    assert_eq!(fault.remedy(), "free some space; a running spot continues by itself");
    assert_eq!(*store.ledger(), before);

    // There is room again: the next write reads the ledger from disk and continues.
    limit(&store, pages + 1000);
    store.record(now(2), &many).unwrap();
    assert_eq!(entries(&store.journal).len(), 201);
    assert_eq!(store.journal.replay().unwrap(), *store.ledger());
}

#[test]
fn a_folder_without_write_access_is_reported() {
    // A file in place of the folder: even root cannot write below it.
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("state");
    fs::write(&file, "").unwrap();
    let fault = Journal::open(&file.join("journal.db"), "home", "host1").map(|_| ()).unwrap_err();
    assert!(matches!(fault, JournalError::ReadOnly { .. }), "{fault}");
    assert!(fault.remedy().starts_with("make the state directory writable"));
}

#[test]
fn an_entry_out_of_order_is_never_written() {
    let mut store = Journal::in_memory("home", "host1").unwrap();
    let ended = OperationEvent::Ended { stage: OperationStage::Done, because: "seen".into() };
    let orphan = Entry::Progress { id: 9, event: ended };
    assert!(matches!(store.record(now(0), &[orphan]), Err(JournalError::Damaged { .. })));
    assert!(entries(&store.journal).is_empty());
}

#[test]
fn an_entry_has_the_effects_that_were_stored_with_it() {
    let mut store = Journal::in_memory("home", "host1").unwrap();
    let host = HostName::from("host3");
    let leaving = spot_planner::ledger::LeaveCause::ByOthers;
    let (began, gone, config_version, seconds) = Default::default();
    let left =
        Entry::HostLeft { host: host.clone(), leaving, began, gone, config_version, seconds };
    store.record(now(0), &[left]).unwrap();
    let paused_after = |change: &str| {
        let update = format!("UPDATE entries SET entry = {change}");
        store.journal.connection.execute(&update, []).unwrap();
        store.journal.replay().unwrap().host(&host).manual_shutdown().is_some()
    };

    assert!(paused_after("entry"));
    // As if a version with other rules had written it.
    assert!(!paused_after("json_set(entry, '$.effects', json('[]'))"));
}

/// fold(snapshot + tail) = fold(all), wherever the snapshot was taken.
#[test]
fn a_snapshot_plus_later_entries_equals_a_full_replay() {
    let mut store = Journal::in_memory("home", "host1").unwrap();
    let mut ledgers = vec![];
    for (round, second) in (0..3u64).zip((0..).step_by(10)) {
        for note in story(round) {
            store.record(now(second), &note).unwrap();
            ledgers.push((store.last_seq().unwrap(), store.ledger().clone()));
        }
    }

    let whole = store.journal.replay().unwrap();
    assert_eq!(whole, *store.ledger());

    for (seq, ledger) in ledgers {
        store.journal.connection.execute("DELETE FROM snapshots", []).unwrap();
        store.journal.snapshot(seq, now(99).civil, &ledger).unwrap();
        assert_eq!(store.journal.replay().unwrap(), whole, "snapshot at {seq}");
    }
}

#[test]
fn an_unreadable_snapshot_only_costs_time() {
    let mut store = Journal::in_memory("home", "host1").unwrap();
    for note in story(0) {
        store.record(now(0), &note).unwrap();
    }
    let text = "INSERT INTO snapshots VALUES (3, 0, '{\"half\": ')";
    store.journal.connection.execute(text, []).unwrap();
    assert_eq!(store.journal.replay().unwrap(), *store.ledger());
}

#[test]
fn a_missing_entry_is_reported_as_damage() {
    let mut store = Journal::in_memory("home", "host1").unwrap();
    for note in story(0) {
        store.record(now(0), &note).unwrap();
    }
    store.journal.connection.execute("DELETE FROM entries WHERE seq = 4", []).unwrap();
    let fault = store.reopened().map(|_| ()).unwrap_err();
    assert!(fault.to_string().ends_with("is damaged: entry 4 is missing"), "{fault}");
}

#[test]
fn only_old_entries_beyond_the_minimum_are_deleted() {
    let mut store = Journal::in_memory("home", "host1").unwrap();
    let frozen = |n: u64| Entry::Frozen { host: "host2".into(), by: n.to_string() };
    for batch in 0..60 {
        let many: Vec<Entry> = (0..1_000).map(|n| frozen(batch * 1_000 + n)).collect();
        store.record(now(0), &many).unwrap();
    }
    let count =
        |store: &JournalStore| store.journal.number("SELECT count(*) FROM entries").unwrap();
    assert_eq!(count(&store), 60_000, "many, but young");

    let old = now(0).plus(KEEP_FOR * 2);
    store.record(old, &(0..1_000).map(frozen).collect::<Vec<_>>()).unwrap();
    assert_eq!(count(&store), 50_000);
    assert_eq!(store.journal.replay().unwrap(), *store.ledger());
    assert_eq!(store.journal.number("SELECT count(*) FROM snapshots").unwrap(), 3);
}

#[test]
fn the_history_names_the_subject_of_an_answer() {
    let mut store = Journal::in_memory("home", "host1").unwrap();
    for note in story(0) {
        store.record(now(5), &note).unwrap();
    }
    let of = |host: &str, limit| {
        let filter = HistoryFilter {
            host: Some(host.into()),
            since: Some(now(5).civil),
            limit,
            ..HistoryFilter::default()
        };
        store
            .journal
            .history(&filter)
            .unwrap()
            .into_iter()
            .map(|kept| kept.kind)
            .collect::<Vec<_>>()
            .join(" ")
    };

    assert_eq!(
        of("host3", None),
        "lease_granted begun progress progress host_came progress lease_ended"
    );
    assert_eq!(of("host3", Some(2)), "progress lease_ended");
    assert_eq!(of("host2", None), "frozen thawed");

    let late = HistoryFilter { since: Some(now(6).civil), ..HistoryFilter::default() };
    assert!(store.journal.history(&late).unwrap().is_empty());

    let all = store.journal.history(&HistoryFilter::default()).unwrap();
    let some =
        HistoryFilter { before: Some(all[3].seq), limit: Some(2), ..HistoryFilter::default() };
    assert_eq!(store.journal.history(&some).unwrap(), all[1..3]);

    use spot_messages::EntryKind::{Begun, HostCame};
    let kinds = HistoryFilter { kinds: &[Begun, HostCame], ..HistoryFilter::default() };
    let kinds = store.journal.history(&kinds).unwrap();
    assert_eq!(kinds.iter().map(|kept| &*kept.kind).collect::<Vec<_>>(), ["begun", "host_came"]);

    let begun = all.iter().find_map(|kept| match kept.entry {
        Entry::Begun { id, .. } => Some(id),
        _ => None,
    });
    let its = HistoryFilter { operation: begun, ..HistoryFilter::default() };
    let its = store.journal.history(&its).unwrap();
    assert_eq!(
        its.iter().map(|kept| &*kept.kind).collect::<Vec<_>>(),
        ["begun", "progress", "progress", "progress"]
    );
}

/// The power fails at any byte of the write-ahead log: the reopened journal contains only complete
/// writes, from the first on, and the ledger matches them.
#[test]
fn after_a_power_cut_a_prefix_of_the_entries_remains() {
    const HEADER: usize = 32;
    const FRAME: usize = 24 + 4096;

    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let mut store = Journal::open(&path, "home", "host1").unwrap();
    // Everything so far goes to the database itself, so that the log contains only the story.
    let emptied: i64 = store
        .journal
        .connection
        .query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |row| row.get(0))
        .unwrap();
    assert_eq!(emptied, 0);

    let mut lengths = vec![0];
    for round in 0..2 {
        for note in story(round) {
            store.record(now(1), &note).unwrap();
            lengths.push(entries(&store.journal).len());
        }
    }

    let all = entries(&store.journal);
    let database = fs::read(&path).unwrap();
    let log = fs::read(folder.path().join("journal.db-wal")).unwrap();
    let frames = (log.len() - HEADER) / FRAME;
    let whole = (0..=frames).map(|frame| HEADER + frame * FRAME);
    let torn = (0..frames).flat_map(|frame| {
        let begins = HEADER + frame * FRAME;
        [begins + 7, begins + 24 + 1000, begins + FRAME - 1]
    });

    let mut seen = std::collections::BTreeSet::new();
    for length in whole.chain(torn).chain([0, HEADER - 1]) {
        let after = tempfile::tempdir().unwrap();
        let path = after.path().join("journal.db");
        fs::write(&path, &database).unwrap();
        fs::write(after.path().join("journal.db-wal"), &log[..length]).unwrap();
        let store = Journal::open(&path, "home", "host1")
            .unwrap_or_else(|fault| panic!("cut at {length}: {fault}"));
        let left = entries(&store.journal);
        assert_eq!(left, all[..left.len()], "cut at {length}");
        assert!(lengths.contains(&left.len()), "cut at {length}: half a note");
        seen.insert(left.len());
    }

    assert_eq!(seen.into_iter().collect::<Vec<_>>(), lengths, "every prefix was tried");
}

#[test]
fn a_lost_journal_differs_from_a_first_start() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    assert!(!had_a_journal(&path), "the first start");
    drop(Journal::open(&path, "home", "host1").unwrap());
    std::fs::remove_file(&path).unwrap();
    assert!(had_a_journal(&path), "it was deleted");
}

#[test]
fn a_moved_journal_accepts_no_more_entries() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let mut store = Journal::open(&path, "home", "host1").unwrap();
    assert!(store.refresh().is_ok());
    std::fs::rename(&path, folder.path().join("elsewhere.db")).unwrap();
    assert!(matches!(store.refresh(), Err(JournalError::Gone { .. })));
    std::fs::write(&path, "").unwrap();
    assert!(matches!(store.refresh(), Err(JournalError::Gone { .. })), "another file of that name");
}

/// A journal of the first released version, cut after entry `last`, and the ledger it gives today.
fn released(last: i64) -> (tempfile::TempDir, Ledger) {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/journals/1/journal.db");
    std::fs::write(&path, std::fs::read(kept).unwrap()).unwrap();
    let cut = Connection::open(&path).unwrap();
    for table in ["entries", "snapshots"] {
        cut.execute(&format!("DELETE FROM {table} WHERE seq > ?1"), [last]).unwrap();
    }
    drop(cut);

    // A reader changes nothing and gets the same ledger.
    let looked = Journal::read_only(&path).unwrap().replay().unwrap();
    let store = Journal::open(&path, "home", "host1").unwrap();
    assert_eq!(*store.ledger(), looked);
    let ledger = store.ledger().clone();
    drop(store);
    assert_eq!(
        *Journal::open(&path, "home", "host1").unwrap().ledger(),
        ledger,
        "it is converted once"
    );
    (folder, ledger)
}

#[test]
fn the_state_of_an_older_version_is_copied_before_it_is_converted() {
    let schema = |path: &Path| -> i64 {
        let journal = Connection::open(path).unwrap();
        journal.query_row("PRAGMA user_version", [], |row| row.get(0)).unwrap()
    };
    let history =
        |path: &Path| Journal::read_only(path).unwrap().history(&HistoryFilter::default());
    let journals = [
        ("1", 1, 1085),
        ("2-pool", 2, 1287),
        ("3", 3, 1333),
        ("4", 4, 1589),
        ("5", 5, 1789),
        ("6", 6, 1849),
        ("7", 7, 1765),
        ("8", 8, 1721),
        ("9", 9, 1835),
        ("10", 10, 1842),
        ("10-defaults", 10, 83),
        ("11", 11, 157),
        ("13", 13, 169),
    ];

    for (name, old, entries) in journals {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("journal.db");
        let released =
            Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/journals").join(name);
        std::fs::write(&path, std::fs::read(released.join("journal.db")).unwrap()).unwrap();
        std::fs::write(folder.path().join("policies.json"), "{}").unwrap();

        // The second start must not replace the copy by the converted journal.
        for _ in 0..2 {
            drop(Journal::open(&path, "home", "host1").unwrap());
        }

        let kept = folder.path().join(concat!("before-", env!("CARGO_PKG_VERSION")));
        assert_eq!((schema(&kept.join("journal.db")), schema(&path)), (old, 14));
        let permissions = std::fs::metadata(kept.join("journal.db")).unwrap().permissions();
        assert_eq!(std::os::unix::fs::PermissionsExt::mode(&permissions) & 0o777, 0o600);
        assert_eq!(history(&kept.join("journal.db")).unwrap().len(), entries);
        assert_eq!(history(&path).unwrap().len(), entries);
        assert_eq!(std::fs::read_to_string(kept.join("policies.json")).unwrap(), "{}");
    }
}

#[test]
fn a_journal_of_schema_11_keeps_its_state() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/journals/11/journal.db");
    std::fs::write(&path, std::fs::read(kept).unwrap()).unwrap();

    let store = Journal::open(&path, "homelab", "outside").unwrap();

    let copy = folder.path().join(concat!("before-", env!("CARGO_PKG_VERSION"), "/journal.db"));
    assert_eq!(*store.ledger(), Journal::read_only(&copy).unwrap().replay().unwrap());
    assert!(store.ledger().hosts.len() > 1);
}

#[test]
fn a_journal_of_schema_13_keeps_its_history() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/journals/13/journal.db");
    std::fs::write(&path, std::fs::read(kept).unwrap()).unwrap();
    let looked = Journal::read_only(&path).unwrap().replay().unwrap();

    let store = Journal::open(&path, "homelab", "outside").unwrap();

    assert_eq!(*store.ledger(), looked);
    let history = Journal::read_only(&path).unwrap().history(&HistoryFilter::default());
    assert_eq!(history.unwrap().len(), 169);
}

#[test]
fn a_journal_of_schema_13_keeps_its_levels_its_problems_and_its_entries_about_peaks() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("journal.db");
    let kept = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/journals/13/journal.db");
    std::fs::write(&path, std::fs::read(kept).unwrap()).unwrap();

    let peaks = r#"{"effects":[],"entry":"idle_peaks_learned","guest":300,"cpu_percent":35}"#;
    let add = "INSERT INTO entries
        SELECT seq + 1, at, monotonic, cluster, term, 'idle_peaks_learned', NULL, 300, ?1
        FROM entries ORDER BY seq DESC LIMIT 1";
    Connection::open(&path).unwrap().execute(add, [peaks]).unwrap();
    let saved_problems = || {
        let read = |row: &rusqlite::Row<'_>| row.get::<_, String>(0);
        Connection::open(&path).unwrap().query_row("SELECT json FROM problems", [], read).unwrap()
    };
    let before = saved_problems();

    let store = Journal::open(&path, "homelab", "outside").unwrap();

    assert_eq!(store.ledger().uses.idle_levels[&Vmid(300)].cpu_percent, 12);
    assert_eq!(saved_problems(), before);
    let history = Journal::read_only(&path).unwrap().history(&HistoryFilter::default()).unwrap();
    let last = history.last().unwrap().entry.to_string();
    assert!(last.starts_with("guest 300 has short peaks of up to 35 % CPU"), "{last}");
}

#[test]
fn a_journal_of_schema_1_is_converted_completely() {
    let host2 = HostName::from("host2");
    let host3 = HostName::from("host3");
    let (folder, ledger) = released(i64::MAX);

    let lease = &ledger.host(&host3).leases[0];
    let until = lease.until.map(|until| until.to_string());
    assert_eq!((lease.by.as_str(), lease.because.as_deref()), ("root", Some("a lease that lasts")));
    assert!(until.is_some_and(|until| until.starts_with("2026-02-04T09:46:42")));
    assert!(ledger.claims.any_in_force(&host3, "2026-02-01T00:00:00Z".parse().unwrap(), &[]));
    assert!(ledger.host(&host2).is_frozen());
    assert!(ledger.host(&host3).proof.is_some() && ledger.host(&host3).boots.len() > 10);
    assert!(!ledger.guests[&Vmid(202)].should_run(), "it runs");
    let journal = Journal::read_only(&folder.path().join("journal.db")).unwrap();
    assert_eq!(journal.history(&HistoryFilter::default()).unwrap().len(), 1085);

    // Two minutes earlier `spot down` was in force, and guest 202 was waiting to be started again.
    let (_folder, ledger) = released(1042);
    assert_eq!(
        ledger.host(&host3).pauses.first().map(|pause| String::from(pause.by.clone())),
        Some("root".into())
    );
    assert!(ledger.host(&host3).leases.is_empty());
    assert!(ledger.host(&host2).is_frozen());
    assert!(ledger.guests[&Vmid(202)].should_run());
}
