//! The journal on disk: entries are appended, kept and replayed. [`JournalStore`] holds the journal
//! together with the ledger that results from it.
//!
//! SQLite with a write-ahead log and `synchronous=FULL`: when `append` returns, its entries survive
//! a power cut, all of them or none. "Intent on disk before the request" depends on this. There is
//! one writer at a time, ensured by a lock file that the kernel releases however a process ends;
//! readers need no lock. The [`Authority`] names the writer, and its term increases by one each
//! time the journal is opened for writing, so that every intent shows which run it came from.
//!
//! After a failed write it is unknown whether the data reached the disk, so the ledger is read
//! again from disk before anything more is written.
//!
//! The journal must not interpret entries; only the ledger does.

mod error;
mod history;
mod lock;
mod migrations;
mod replay;
mod schema;
mod state_rows;

use std::path::{Path, PathBuf};
use std::time::Duration;

pub use error::JournalError;
pub use history::{ENTRIES_AT_MOST, HistoryFilter};
use jiff::Timestamp;
pub use lock::lock_conflict;
use lock::{Lock, had_a_journal, lock};
pub(crate) use migrations::upgraded_receipts;
use nix::errno::Errno;
use nix::unistd::{AccessFlags, access};
use rusqlite::{Connection, OpenFlags, OptionalExtension, params};
use spot_backend::state_files;
use spot_model::operation::{Operation, OperationEvent};
use spot_model::{HostName, Moment, Vmid};
use spot_planner::detect;
use spot_planner::ledger::{Entry, Ledger};
pub use state_rows::StateRow;

/// A table with one row, which says when a service was last running. The entries cannot tell that,
/// because a power cut that takes `spot` down leaves none.
const ALIVE_TABLE: &str = "CREATE TABLE IF NOT EXISTS alive (at INTEGER NOT NULL) STRICT;";
/// How often that row is written.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(300);
/// The number of entries between snapshots: replaying them takes a few milliseconds.
const SNAPSHOT_EVERY: u64 = 1_000;
/// The number of snapshots kept, in case the newest cannot be read.
const SNAPSHOTS: u64 = 3;
/// Entries are kept for this long, within the two limits on their number below.
const KEEP_FOR: Duration = Duration::from_secs(90 * 24 * 3600);
/// This many entries (about 15 MB) are kept whatever their age, in case the clock is wrong.
const KEEP_ENTRIES: u64 = 50_000;
/// Beyond this many entries (about 60 MB), the oldest are deleted whatever their age.
const MOST_ENTRIES: u64 = 200_000;
/// A reader may delay a checkpoint briefly, but never a commit.
const BUSY_TIMEOUT: Duration = Duration::from_secs(2);

/// The writer, and how often the journal has been opened for writing. Every intent needs it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Authority {
    holder: String,
    term: u64,
}

impl Authority {
    pub fn holder(&self) -> &str {
        &self.holder
    }

    pub fn term(&self) -> u64 {
        self.term
    }
}

/// An entry with its position in the journal.
#[derive(Clone, Debug, PartialEq)]
pub struct StoredEntry {
    pub seq: u64,
    pub at: Timestamp,
    /// The monotonic time within its term.
    pub monotonic: Duration,
    pub cluster: String,
    pub term: u64,
    pub kind: String,
    /// The host and guest concerned, as known to the ledger at that time.
    pub host: Option<HostName>,
    pub guest: Option<Vmid>,
    pub entry: Entry,
}

/// An open journal.
pub struct Journal {
    connection: Connection,
    /// Held while the journal is open for writing; `None` for readers and in memory.
    lock: Option<Lock>,
    /// The path of the file as messages show it, or "memory".
    place: String,
    /// The device and inode of the file when it was opened for writing.
    file: Option<(u64, u64)>,
    cluster: String,
}

/// The journal together with the ledger that results from it.
pub struct JournalStore {
    journal: Journal,
    authority: Authority,
    ledger: Ledger,
    /// A write failed, so the state on disk is unknown.
    must_reload: bool,
    /// When this service or the previous one was last known to be running.
    alive: Option<Timestamp>,
    /// The entries journaled since the last call of [`JournalStore::take_new_entries`].
    new_entries: Vec<StoredEntry>,
}

impl Journal {
    /// Opens the journal at `path` for writing, or names the process that has it open.
    pub fn open(path: &Path, cluster: &str, holder: &str) -> Result<JournalStore, JournalError> {
        let place = path.display().to_string();
        if let Some(folder) = path.parent() {
            state_files::create_directory(folder)
                .map_err(|fault| JournalError::unwritable(&place, &fault))?;
        }

        let is_empty = std::fs::metadata(path).map_or(0, |file| file.len()) == 0;
        let was_lost = had_a_journal(path) && is_empty;
        let lock = lock(path)?;
        if was_lost {
            // Starting anew is safe: what the lost journal knew is either looked up again or left
            // alone.
            tracing::warn!(
                "the journal {place} is gone or empty, and a new one begins: requests, freezes and proofs of waking are forgotten, and guests that spot had stopped stay stopped until you start them; to keep them, stop spot and restore the old journal"
            );
        }

        // SQLite would create the file for all to read. Its log gets the mode of this file.
        if !path.exists() {
            state_files::open(path).map_err(|fault| JournalError::unwritable(&place, &fault))?;
        }
        let connection = Connection::open(path).map_err(|fault| JournalError::of(&place, fault))?;
        let cluster = cluster.to_owned();
        let mut journal = Journal { connection, lock: Some(lock), place, file: None, cluster };
        journal.prepare()?;
        journal.check_integrity()?;
        journal.file = file_identity(path);
        journal.acquire(holder)
    }

    /// A journal in memory, for the demo and for tests.
    pub fn in_memory(cluster: &str, holder: &str) -> Result<JournalStore, JournalError> {
        let place = "memory".to_owned();
        let connection =
            Connection::open_in_memory().map_err(|fault| JournalError::of(&place, fault))?;
        let cluster = cluster.to_owned();
        let journal = Journal { connection, lock: None, place, file: None, cluster };
        journal.prepare()?;
        journal.acquire(holder)
    }

    /// A journal in memory that continues from the ledger of another one, so that a test can try
    /// several futures from one state.
    pub fn in_memory_after(
        ledger: Ledger,
        cluster: &str,
        holder: &str,
    ) -> Result<JournalStore, JournalError> {
        let mut store = Journal::in_memory(cluster, holder)?;
        let at = ledger.noted_at.unwrap_or(Timestamp::UNIX_EPOCH);
        store.journal.snapshot(0, at, &ledger)?;
        store.authority.term = ledger.term + 1;
        store.ledger = ledger;
        Ok(store)
    }

    /// Opens the journal for reading only: without a lock and without changes.
    pub fn read_only(path: &Path) -> Result<Journal, JournalError> {
        let place = path.display().to_string();
        // The file is not opened here: closing it would release all locks of this process on it,
        // including SQLite's.
        match access(path, AccessFlags::R_OK) {
            Err(Errno::ENOENT) => return Err(JournalError::Absent { place }),
            Err(Errno::EACCES) => return Err(JournalError::Closed { place }),
            Ok(()) | Err(_) => {}
        }

        let mut journal = match Journal::reader(path, &place) {
            // SQLite creates an index of the log beside the journal, which a full disk or a
            // read-only directory prevents. Without a log, the file alone has everything.
            Err(_) if has_no_log(&place) => Journal::reader(&as_immutable(&place), &place)?,
            opened => opened?,
        };
        journal.convert_for_reading()?;

        journal.cluster = journal
            .connection
            .query_row("SELECT cluster FROM entries ORDER BY seq DESC LIMIT 1", [], |row| {
                row.get(0)
            })
            .optional()
            .map_err(|fault| journal.fault(fault))?
            .unwrap_or_default();
        Ok(journal)
    }

    /// `source` is the path or the URI of the journal at `place`.
    fn reader(source: &Path, place: &str) -> Result<Journal, JournalError> {
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY
            | OpenFlags::SQLITE_OPEN_NO_MUTEX
            | OpenFlags::SQLITE_OPEN_URI;
        let connection = Connection::open_with_flags(source, flags)
            .map_err(|fault| JournalError::of(place, fault))?;

        let (place, cluster) = (place.to_owned(), String::new());
        let journal = Journal { connection, lock: None, place, file: None, cluster };
        journal.connection.busy_timeout(BUSY_TIMEOUT).map_err(|fault| journal.fault(fault))?;
        journal.recognise()?;
        Ok(journal)
    }

    /// The cluster's name, as in the newest entry.
    pub fn cluster(&self) -> Option<&str> {
        (!self.cluster.is_empty()).then_some(self.cluster.as_str())
    }

    fn fault(&self, fault: rusqlite::Error) -> JournalError {
        JournalError::of(&self.place, fault)
    }

    /// If the file was moved or deleted while open, everything written to it would be lost.
    fn ensure_file_in_place(&self) -> Result<(), JournalError> {
        let Some(opened) = self.file else { return Ok(()) };
        match file_identity(Path::new(&self.place)) {
            Some(found) if found == opened => Ok(()),
            Some(_) | None => Err(JournalError::Gone { place: self.place.clone() }),
        }
    }

    /// Runs a query whose result is a single integer.
    fn number(&self, query: &str) -> Result<i64, JournalError> {
        let mut statement =
            self.connection.prepare_cached(query).map_err(|fault| self.fault(fault))?;
        statement.query_row([], |row| row.get(0)).map_err(|fault| self.fault(fault))
    }

    /// Replays the journal, and begins a new term with `holder` as its writer.
    fn acquire(self, holder: &str) -> Result<JournalStore, JournalError> {
        let ledger = self.replay()?;
        let authority = Authority { holder: holder.to_owned(), term: ledger.term + 1 };

        self.connection.execute_batch(ALIVE_TABLE).map_err(|fault| self.fault(fault))?;
        self.create_state_rows()?;

        let heartbeat = self.number("SELECT coalesce(max(at), 0) FROM alive")?;
        let heartbeat = (heartbeat > 0).then(|| from_nanoseconds(heartbeat));
        let alive = ledger.noted_at.max(heartbeat);
        Ok(JournalStore {
            journal: self,
            authority,
            ledger,
            must_reload: false,
            alive,
            new_entries: Vec::new(),
        })
    }

    fn rows<T>(
        &self,
        query: &str,
        parameters: impl rusqlite::Params,
        read: impl FnMut(&rusqlite::Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Vec<T>, JournalError> {
        let collect = || -> rusqlite::Result<Vec<T>> {
            let mut statement = self.connection.prepare_cached(query)?;
            statement.query_map(parameters, read)?.collect()
        };
        collect().map_err(|fault| self.fault(fault))
    }

    /// Simulates a disk that refuses every write, or accepts them again.
    #[cfg(test)]
    pub(crate) fn writable(&self, writable: bool) {
        self.connection.pragma_update(None, "query_only", !writable).expect("memory always obeys");
    }

    fn damaged(&self, why: String) -> JournalError {
        JournalError::Damaged { place: self.place.clone(), why }
    }

    /// Appends all of `drafts` or none; returns them with their numbers.
    fn append(
        &mut self,
        authority: &Authority,
        now: Moment,
        drafts: &[PendingEntry],
    ) -> Result<Vec<StoredEntry>, JournalError> {
        let at = nanoseconds(now.civil);
        let monotonic = i64::try_from(now.monotonic.as_millis()).unwrap_or(i64::MAX);
        let cluster = self.cluster.clone();
        let mut appended = Vec::with_capacity(drafts.len());

        let mut write = || -> rusqlite::Result<()> {
            let transaction = self
                .connection
                .transaction_with_behavior(rusqlite::TransactionBehavior::Immediate)?;
            {
                let mut insert = transaction.prepare_cached(
                    "INSERT INTO entries (at, monotonic, cluster, term, kind, host, guest, entry)
                     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)",
                )?;
                for draft in drafts {
                    let seq = insert.insert(params![
                        at,
                        monotonic,
                        cluster,
                        to_sql_integer(authority.term),
                        draft.kind,
                        draft.host.as_ref().map(HostName::as_str),
                        draft.guest.map(|guest| guest.0),
                        draft.json.to_string(),
                    ])?;
                    appended.push(StoredEntry {
                        seq: u64::try_from(seq).unwrap_or(0),
                        at: now.civil,
                        monotonic: now.monotonic,
                        cluster: cluster.clone(),
                        term: authority.term,
                        kind: draft.kind.clone(),
                        host: draft.host.clone(),
                        guest: draft.guest,
                        entry: draft.entry.clone(),
                    });
                }
            }
            transaction.commit()
        };
        write().map_err(|fault| JournalError::of(&self.place, fault))?;
        Ok(appended)
    }

    /// Writes a snapshot and deletes entries beyond the limits of age and number.
    fn snapshot(&mut self, seq: u64, now: Timestamp, ledger: &Ledger) -> Result<(), JournalError> {
        let text = serde_json::to_string(ledger).expect("a ledger is always JSON");
        let keep_since = nanoseconds(now - KEEP_FOR);
        let mut write = || -> rusqlite::Result<()> {
            let transaction = self.connection.transaction()?;
            transaction.execute(
                "INSERT OR REPLACE INTO snapshots (seq, at, ledger) VALUES (?1, ?2, ?3)",
                params![to_sql_integer(seq), nanoseconds(now), text],
            )?;
            transaction.execute(
                "DELETE FROM snapshots WHERE seq NOT IN
                     (SELECT seq FROM snapshots ORDER BY seq DESC LIMIT ?1)",
                [to_sql_integer(SNAPSHOTS)],
            )?;
            // Entries after the oldest kept snapshot are always kept.
            transaction.execute(
                "DELETE FROM entries WHERE (at < ?1 AND seq <= ?2 OR seq <= ?3)
                     AND seq <= (SELECT min(seq) FROM snapshots)",
                params![
                    keep_since,
                    to_sql_integer(seq.saturating_sub(KEEP_ENTRIES)),
                    to_sql_integer(seq.saturating_sub(MOST_ENTRIES))
                ],
            )?;
            transaction.commit()
        };
        write().map_err(|fault| JournalError::of(&self.place, fault))
    }
}

impl JournalStore {
    pub fn ledger(&self) -> &Ledger {
        &self.ledger
    }

    pub fn authority(&self) -> &Authority {
        &self.authority
    }

    pub fn journal(&self) -> &Journal {
        &self.journal
    }

    /// Journals `entries` and applies them to the ledger: all of them or none.
    ///
    /// If this fails, the caller must not act on them, nor on anything it derived from the previous
    /// ledger.
    pub fn record(&mut self, now: Moment, entries: &[Entry]) -> Result<(), JournalError> {
        // Most steps of most turns have no entries, and then the disk need not be checked.
        if self.must_reload || !entries.is_empty() {
            self.refresh()?;
        }
        if entries.is_empty() {
            return Ok(());
        }

        let mut ledger = self.ledger.clone();
        let mut drafts = Vec::with_capacity(entries.len());
        for entry in entries {
            let mut draft = PendingEntry::of(entry, &ledger);
            let effects = detect::apply(&mut ledger, now.civil, entry)
                .map_err(|fault| self.journal.damaged(fault.to_string()))?;
            draft.json["effects"] = serde_json::json!(effects);
            drafts.push(draft);
        }

        let seq_before = self.last_seq()?;
        let appended = match self.journal.append(&self.authority, now, &drafts) {
            Ok(appended) => appended,
            Err(fault) => {
                self.must_reload = true;
                return Err(fault);
            }
        };

        self.ledger = ledger;
        let last_seq = appended.last().map_or(seq_before, |stored| stored.seq);
        self.new_entries.extend(appended);

        // Nothing is lost if a snapshot fails: replaying takes longer, and the next one is tried
        // after the next thousand entries.
        if seq_before / SNAPSHOT_EVERY != last_seq / SNAPSHOT_EVERY
            && let Err(fault) = self.journal.snapshot(last_seq, now.civil, &self.ledger)
        {
            tracing::warn!("no snapshot was written: {fault}");
        }
        Ok(())
    }

    /// Until when a service was certainly running.
    pub fn last_alive(&self) -> Option<Timestamp> {
        self.alive.max(self.ledger.noted_at)
    }

    /// Records every few minutes that the service is running.
    pub fn heartbeat(&mut self, now: Timestamp) -> Result<(), JournalError> {
        if self.last_alive().is_some_and(|alive| alive <= now && now < alive + HEARTBEAT_INTERVAL) {
            return Ok(());
        }

        self.refresh()?;
        let write = || -> rusqlite::Result<()> {
            let transaction = self.journal.connection.unchecked_transaction()?;
            transaction.execute("DELETE FROM alive", [])?;
            transaction.execute("INSERT INTO alive (at) VALUES (?1)", [nanoseconds(now)])?;
            transaction.commit()
        };
        write().map_err(|fault| self.journal.fault(fault))?;
        self.alive = Some(now);
        Ok(())
    }

    /// Tests whether the disk takes writes: writes as much as a large entry needs, and rolls that
    /// back.
    fn probe(&self) -> rusqlite::Result<()> {
        let transaction = self.journal.connection.unchecked_transaction()?;
        transaction.execute("CREATE TABLE probe AS SELECT zeroblob(65536) AS filler", [])?;
        transaction.cache_flush()?;
        transaction.rollback()
    }

    /// Reads the ledger from disk again after a failed write. It fails until the disk takes writes
    /// again, so that a turn with nothing to write does not pass for a recovery.
    pub fn refresh(&mut self) -> Result<(), JournalError> {
        self.journal.ensure_file_in_place()?;
        if self.must_reload {
            self.ledger = self.journal.replay()?;
            self.probe().map_err(|fault| self.journal.fault(fault))?;
            self.must_reload = false;
        }
        Ok(())
    }

    fn last_seq(&self) -> Result<u64, JournalError> {
        let last = self.journal.number("SELECT coalesce(max(seq), 0) FROM entries")?;
        Ok(u64::try_from(last).unwrap_or(0))
    }

    /// The entries that [`Self::take_new_entries`] would return.
    pub fn new_entries(&self) -> &[StoredEntry] {
        &self.new_entries
    }

    /// Returns what was journaled since the last call.
    pub fn take_new_entries(&mut self) -> Vec<StoredEntry> {
        std::mem::take(&mut self.new_entries)
    }

    /// Closes the journal and opens it again, as after a restart.
    pub fn reopened(self) -> Result<JournalStore, JournalError> {
        self.journal.acquire(&self.authority.holder)
    }
}

/// An entry to be written, with its host and guest.
struct PendingEntry {
    kind: String,
    host: Option<HostName>,
    guest: Option<Vmid>,
    json: serde_json::Value,
    entry: Entry,
}

impl PendingEntry {
    fn of(entry: &Entry, ledger: &Ledger) -> PendingEntry {
        let json = serde_json::to_value(entry).expect("an entry is always JSON");
        let text_field = |key: &str| json.get(key).and_then(|value| value.as_str());
        let (host, guest) = match entry {
            Entry::Begun { purpose, .. } => (Some(purpose.host().clone()), None),
            Entry::Refused { request, .. } => (Some(request.hosts()[0].clone()), request.guest()),
            Entry::Progress { id, event } => subject_of_event(event, ledger.operations.get(id)),
            _ => {
                let host = text_field("host").or(text_field("to")).map(HostName::from);
                let guest = json.get("guest").and_then(serde_json::Value::as_u64);
                (host, guest.and_then(|guest| u32::try_from(guest).ok()).map(Vmid))
            }
        };
        let kind = text_field("entry").expect("every entry names its kind").to_owned();
        PendingEntry { kind, host, guest, json, entry: entry.clone() }
    }
}

/// The host and the guest that an event of an operation concerns.
fn subject_of_event(
    event: &OperationEvent,
    operation: Option<&Operation>,
) -> (Option<HostName>, Option<Vmid>) {
    let host = operation.map(|operation| operation.purpose.host().clone());
    match event {
        OperationEvent::Intended { request, .. } => {
            (Some(request.hosts()[0].clone()), request.guest())
        }
        OperationEvent::Answered { request_id, .. }
        | OperationEvent::Settled { request_id, .. } => {
            let in_flight = operation.and_then(|operation| operation.in_flight.get(request_id));
            (host, in_flight.and_then(|in_flight| in_flight.request.guest()))
        }
        OperationEvent::Ended { .. } => (host, None),
    }
}

/// SQLite's integers are signed; the numbers stored here never come near the limit.
fn to_sql_integer(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

/// A time as it is stored: nanoseconds since 1970, which fit until the year 2262.
fn nanoseconds(at: Timestamp) -> i64 {
    i64::try_from(at.as_nanosecond()).unwrap_or(if at < Timestamp::UNIX_EPOCH {
        i64::MIN
    } else {
        i64::MAX
    })
}

fn from_nanoseconds(nanoseconds: i64) -> Timestamp {
    Timestamp::from_nanosecond(i128::from(nanoseconds)).expect("64 bits of nanoseconds fit")
}

/// Whether the write-ahead log is missing or empty, as after a service that has stopped in order.
fn has_no_log(place: &str) -> bool {
    std::fs::metadata(format!("{place}-wal")).map_or(0, |log| log.len()) == 0
}

/// The URI by which SQLite reads a file without a lock, a log or any other file beside it.
fn as_immutable(place: &str) -> PathBuf {
    let path = place.replace('%', "%25").replace('?', "%3F").replace('#', "%23");
    format!("file:{path}?immutable=1").into()
}

/// Device and inode: the same path may lead to another file by now.
fn file_identity(path: &Path) -> Option<(u64, u64)> {
    use std::os::unix::fs::MetadataExt;
    std::fs::metadata(path).ok().map(|file| (file.dev(), file.ino()))
}

impl std::fmt::Debug for Journal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let writes = if self.lock.is_some() { "locked" } else { "unlocked" };
        write!(f, "Journal({}, {writes})", self.place)
    }
}

#[cfg(test)]
mod tests;
