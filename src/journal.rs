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
//! **Does not know:** what entries mean; the ledger interprets them.

mod fault;

use std::fs::{File, OpenOptions, TryLockError};
use std::io::{Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use jiff::Timestamp;
use nix::errno::Errno;
use nix::unistd::{AccessFlags, access};
use rusqlite::{Connection, OpenFlags, OptionalExtension, params};

use crate::cluster::{HostName, Moment, Vmid};
use crate::ledger::{Entry, Ledger, old};
use crate::undertaking::{Event, UndertakingId};

pub use fault::Fault;

/// "spot" in ASCII: a file with another id is not a journal of `spot`.
const APPLICATION_ID: i32 = 0x7370_6f74;
/// The schema of this version. A journal with a higher number is refused.
const SCHEMA: i32 = 2;
/// The last entry written in schema 1, if there is one.
const CONVERTED: &str = "CREATE TABLE converted (seq INTEGER PRIMARY KEY) STRICT;";
/// When a service was last running: one row, because a power cut that takes `spot` down leaves no
/// entry.
const ALIVE: &str = "CREATE TABLE IF NOT EXISTS alive (at INTEGER NOT NULL) STRICT;";
/// How often that row is written.
const ALIVE_EVERY: Duration = Duration::from_secs(300);
/// The number of entries between snapshots: replaying them takes a few milliseconds.
const SNAPSHOT_EVERY: u64 = 1_000;
/// The number of snapshots kept, in case the newest cannot be read.
const SNAPSHOTS: u64 = 3;
/// Entries are kept for at least this long …
const KEEP: Duration = Duration::from_secs(90 * 24 * 3600);
/// … and at least this many of them, whatever the clock says: about 15 MB …
const KEEP_ENTRIES: u64 = 50_000;
/// … but never more than this: about 60 MB.
const MOST_ENTRIES: u64 = 200_000;
/// A reader may delay a checkpoint briefly, but never a commit.
const BUSY: Duration = Duration::from_secs(2);
/// The maximum number of past entries returned at once.
const HISTORY: u32 = 10_000;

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
pub struct Kept {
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

/// The criteria for reading past entries.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    pub host: Option<HostName>,
    pub since: Option<Timestamp>,
    /// Only entries older than this one.
    pub before: Option<u64>,
    /// Only entries of these kinds; all if empty.
    pub kinds: &'static [crate::words::EntryKind],
    /// Only entries about this undertaking.
    pub undertaking: Option<UndertakingId>,
    /// The maximum number, counted from the newest.
    pub limit: Option<u32>,
}

/// An open journal.
pub struct Journal {
    connection: Connection,
    /// Held while the journal is open for writing; `None` for readers and in memory.
    lock: Option<File>,
    place: String,
    /// The identity of the file when it was opened for writing.
    file: Option<(u64, u64)>,
    cluster: String,
}

/// The journal together with the ledger that results from it.
pub struct JournalStore {
    journal: Journal,
    authority: Authority,
    ledger: Ledger,
    /// A write failed, so the state on disk is unknown.
    stale: bool,
    /// When this service or the previous one was last known to be running.
    alive: Option<Timestamp>,
    /// Entries that have not been fetched yet.
    fresh: Vec<Kept>,
}

impl Journal {
    /// Opens the journal at `path` for writing, or names the process that has it open.
    pub fn open(path: &Path, cluster: &str, holder: &str) -> Result<JournalStore, Fault> {
        let place = path.display().to_string();
        if let Some(folder) = path.parent() {
            std::fs::create_dir_all(folder).map_err(|fault| Fault::unwritable(&place, &fault))?;
        }
        let gone = was_here(path) && std::fs::metadata(path).map_or(0, |file| file.len()) == 0;
        let lock = lock(path)?;
        if gone {
            // Nothing is requested on wrong assumptions: unknown facts are looked up or left alone.
            tracing::warn!(
                "the journal {place} is gone or empty, and a new one begins: leases, freezes and proofs of waking are forgotten, and guests that spot had stopped stay stopped until you start them; to keep them, stop spot and restore the old journal"
            );
        }
        let connection = Connection::open(path).map_err(|fault| Fault::of(&place, fault))?;
        let (lock, cluster) = (Some(lock), cluster.to_owned());
        let mut journal = Journal { connection, lock, place, file: None, cluster };
        journal.prepare()?;
        journal.sound()?;
        journal.file = file_of(path);
        journal.acquire(holder)
    }

    /// A journal in memory, for the demo and for tests.
    pub fn in_memory(cluster: &str, holder: &str) -> Result<JournalStore, Fault> {
        let place = "memory".to_owned();
        let connection = Connection::open_in_memory().map_err(|fault| Fault::of(&place, fault))?;
        let cluster = cluster.to_owned();
        let journal = Journal { connection, lock: None, place, file: None, cluster };
        journal.prepare()?;
        journal.acquire(holder)
    }

    /// The same, continued from the ledger of another journal: for a search that branches.
    pub fn in_memory_after(
        ledger: Ledger,
        cluster: &str,
        holder: &str,
    ) -> Result<JournalStore, Fault> {
        let mut store = Journal::in_memory(cluster, holder)?;
        let at = ledger.noted_at.unwrap_or(Timestamp::UNIX_EPOCH);
        store.journal.snapshot(0, at, &ledger)?;
        store.authority.term = ledger.term + 1;
        store.ledger = ledger;
        Ok(store)
    }

    /// Opens the journal for reading only: without a lock and without changes.
    pub fn read_only(path: &Path) -> Result<Journal, Fault> {
        let place = path.display().to_string();
        // The file is not opened here: closing it would release all locks of this process on it,
        // including SQLite's.
        match access(path, AccessFlags::R_OK) {
            Err(Errno::ENOENT) => return Err(Fault::Absent { place }),
            Err(Errno::EACCES) => return Err(Fault::Closed { place }),
            Ok(()) | Err(_) => {}
        }
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let connection =
            Connection::open_with_flags(path, flags).map_err(|fault| Fault::of(&place, fault))?;
        let cluster = String::new();
        let mut journal = Journal { connection, lock: None, place, file: None, cluster };
        journal.connection.busy_timeout(BUSY).map_err(|fault| journal.fault(fault))?;
        journal.recognise()?;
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

    /// The cluster's name, as in the newest entry.
    pub fn cluster(&self) -> Option<&str> {
        (!self.cluster.is_empty()).then_some(self.cluster.as_str())
    }

    fn fault(&self, fault: rusqlite::Error) -> Fault {
        Fault::of(&self.place, fault)
    }

    fn prepare(&self) -> Result<(), Fault> {
        let settle = || -> rusqlite::Result<()> {
            self.connection.busy_timeout(BUSY)?;
            self.connection.pragma_update(None, "journal_mode", "WAL")?;
            // NORMAL would lose the newest commits in a power cut, and these contain the intents.
            self.connection.pragma_update(None, "synchronous", "FULL")?;
            Ok(())
        };
        settle().map_err(|fault| self.fault(fault))?;
        self.recognise()?;
        self.migrate()
    }

    /// If the file was moved or deleted while open, everything written to it would be lost.
    fn still_there(&self) -> Result<(), Fault> {
        let Some(opened) = self.file else { return Ok(()) };
        match file_of(Path::new(&self.place)) {
            Some(found) if found == opened => Ok(()),
            Some(_) | None => Err(Fault::Gone { place: self.place.clone() }),
        }
    }

    /// Finds a damaged page at the start instead of in the middle of a night.
    fn sound(&self) -> Result<(), Fault> {
        let verdict: String = self
            .connection
            .query_row("PRAGMA quick_check(1)", [], |row| row.get(0))
            .map_err(|fault| self.fault(fault))?;
        match verdict.as_str() {
            "ok" => Ok(()),
            why => Err(Fault::Damaged { place: self.place.clone(), why: why.to_owned() }),
        }
    }

    /// Refuses a file that is not a journal of `spot`, or that a newer version wrote.
    fn recognise(&self) -> Result<(), Fault> {
        let mark = self.number("PRAGMA application_id")?;
        let schema = self.number("PRAGMA user_version")?;
        let tables = self.number("SELECT count(*) FROM sqlite_schema")?;
        let place = || self.place.clone();
        match (mark, schema) {
            (0, 0) if tables == 0 => Ok(()),
            (mark, _) if mark != i64::from(APPLICATION_ID) => {
                Err(Fault::Foreign { place: place() })
            }
            (_, schema) if schema > i64::from(SCHEMA) => {
                let what = format!("schema {schema}; this one knows {SCHEMA}");
                Err(Fault::Newer { place: place(), what })
            }
            _ => Ok(()),
        }
    }

    fn number(&self, query: &str) -> Result<i64, Fault> {
        let mut asked = self.connection.prepare_cached(query).map_err(|fault| self.fault(fault))?;
        asked.query_row([], |row| row.get(0)).map_err(|fault| self.fault(fault))
    }

    /// Upgrades an older schema in one transaction.
    fn migrate(&self) -> Result<(), Fault> {
        match self.number("PRAGMA user_version")? {
            0 => self.create(),
            1 => self.convert(),
            _ => Ok(()),
        }
    }

    /// Schema 1 described hosts and guests differently. Its entries stay unchanged for the history;
    /// the ledger that results from them is stored once as a snapshot.
    fn convert(&self) -> Result<(), Fault> {
        let ledger = self.replay()?;
        let text = serde_json::to_string(&ledger).expect("a ledger is always JSON");
        let at = nanoseconds(ledger.noted_at.unwrap_or(Timestamp::UNIX_EPOCH));
        let last = self.number("SELECT coalesce(max(seq), 0) FROM entries")?;
        let write = || -> rusqlite::Result<()> {
            let transaction = self.connection.unchecked_transaction()?;
            transaction.execute_batch(CONVERTED)?;
            transaction.execute("INSERT INTO converted (seq) VALUES (?1)", [last])?;
            transaction.execute(
                "INSERT OR REPLACE INTO snapshots (seq, at, ledger) VALUES (?1, ?2, ?3)",
                params![last, at, text],
            )?;
            transaction.pragma_update(None, "user_version", SCHEMA)?;
            transaction.commit()
        };
        write().map_err(|fault| self.fault(fault))?;
        tracing::info!("{} was written by an earlier spot and is converted", self.place);
        Ok(())
    }

    /// The last entry written in schema 1.
    fn old_until(&self) -> Result<i64, Fault> {
        if self.number("PRAGMA user_version")? == 1 {
            return Ok(i64::MAX);
        }
        self.number("SELECT coalesce(max(seq), 0) FROM converted")
    }

    fn create(&self) -> Result<(), Fault> {
        let first = format!(
            "BEGIN IMMEDIATE;
             CREATE TABLE entries (
                 seq INTEGER PRIMARY KEY,
                 at INTEGER NOT NULL,        -- nanoseconds since 1970, UTC
                 monotonic INTEGER NOT NULL, -- milliseconds since the term began
                 cluster TEXT NOT NULL,
                 term INTEGER NOT NULL,
                 kind TEXT NOT NULL,
                 host TEXT,
                 guest INTEGER,
                 entry TEXT NOT NULL         -- JSON
             ) STRICT;
             CREATE INDEX entries_by_host ON entries (host, seq);
             CREATE TABLE snapshots (
                 seq INTEGER PRIMARY KEY,    -- of the last entry it holds
                 at INTEGER NOT NULL,
                 ledger TEXT NOT NULL        -- JSON
             ) STRICT;
             {CONVERTED}
             PRAGMA application_id = {APPLICATION_ID};
             PRAGMA user_version = {SCHEMA};
             COMMIT;"
        );
        self.connection.execute_batch(&first).map_err(|fault| self.fault(fault))
    }

    fn acquire(self, holder: &str) -> Result<JournalStore, Fault> {
        let ledger = self.replay()?;
        let authority = Authority { holder: holder.to_owned(), term: ledger.term + 1 };
        self.connection.execute_batch(ALIVE).map_err(|fault| self.fault(fault))?;
        let alive = self.number("SELECT coalesce(max(at), 0) FROM alive")?;
        let alive = ledger.noted_at.max((alive > 0).then(|| instant(alive)));
        Ok(JournalStore {
            journal: self,
            authority,
            ledger,
            stale: false,
            alive,
            fresh: Vec::new(),
        })
    }

    /// The ledger that results from all entries: the newest readable snapshot, and everything after
    /// it.
    pub fn replay(&self) -> Result<Ledger, Fault> {
        let snapshots: Vec<(i64, String)> =
            self.rows("SELECT seq, ledger FROM snapshots ORDER BY seq DESC", [], |row| {
                Ok((row.get(0)?, row.get(1)?))
            })?;
        let old_until = self.old_until()?;
        for (seq, text) in snapshots {
            let read = if seq < old_until { old::snapshot(&text) } else { old::read(&text) };
            // If a snapshot cannot be read, an older one with more entries gives the same result.
            if let Ok(ledger) = read {
                return self.replay_from(ledger, seq, old_until);
            }
        }
        self.replay_from(Ledger::default(), 0, old_until)
    }

    /// Applies every entry after `seq` to `ledger`; those up to `old_until` are of schema 1.
    fn replay_from(&self, mut ledger: Ledger, seq: i64, old_until: i64) -> Result<Ledger, Fault> {
        let rows: Vec<(i64, i64, String)> = self.rows(
            "SELECT seq, at, entry FROM entries WHERE seq > ?1 ORDER BY seq",
            [seq],
            |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)),
        )?;
        for (expected, (seq, at, text)) in (seq + 1..).zip(rows) {
            if seq != expected {
                return Err(self.damaged(format!("entry {expected} is missing")));
            }
            let entry: Entry = serde_json::from_str(&text).map_err(|fault| {
                let what = format!("entry {seq} cannot be read: {fault}");
                // An unknown entry kind comes from a newer version.
                if fault.to_string().starts_with("unknown variant") {
                    Fault::Newer { place: self.place.clone(), what }
                } else {
                    self.damaged(what)
                }
            })?;
            let at = instant(at);
            let entries =
                if seq <= old_until { old::translate(&ledger, at, entry) } else { vec![entry] };
            for entry in entries {
                ledger
                    .take(at, &entry)
                    .map_err(|fault| self.damaged(format!("entry {seq} cannot follow: {fault}")))?;
            }
            if seq == old_until {
                ledger = old::over(ledger);
            }
        }
        Ok(if old_until == i64::MAX { old::over(ledger) } else { ledger })
    }

    /// Past entries, the oldest first.
    pub fn history(&self, filter: &Filter) -> Result<Vec<Kept>, Fault> {
        let limit = filter.limit.unwrap_or(HISTORY).min(HISTORY);
        let host = filter.host.as_ref().map(|host| host.as_str().to_owned());
        let since = filter.since.map_or(i64::MIN, nanoseconds);
        let before = filter.before.and_then(|seq| i64::try_from(seq).ok()).unwrap_or(i64::MAX);
        let kinds: String = filter.kinds.iter().map(|kind| format!(" {kind} ")).collect();
        let undertaking = filter.undertaking.and_then(|id| i64::try_from(id).ok());
        let rows: Vec<Row> = self.rows(
            "SELECT seq, at, monotonic, cluster, term, kind, host, guest, entry FROM entries
             WHERE (?1 IS NULL OR host = ?1) AND at >= ?2 AND seq < ?4
             AND (?5 = '' OR instr(?5, ' ' || kind || ' '))
             AND (?6 IS NULL OR kind IN ('begun', 'progress') AND entry ->> '$.id' = ?6)
             ORDER BY seq DESC LIMIT ?3",
            params![host, since, limit, before, kinds, undertaking],
            Row::read,
        )?;
        rows.into_iter().rev().map(|row| row.kept(self)).collect()
    }

    fn rows<T>(
        &self,
        query: &str,
        parameters: impl rusqlite::Params,
        read: impl FnMut(&rusqlite::Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Vec<T>, Fault> {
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

    fn damaged(&self, why: String) -> Fault {
        Fault::Damaged { place: self.place.clone(), why }
    }

    /// Appends all of `drafts` or none; returns them with their numbers.
    fn append(
        &mut self,
        authority: &Authority,
        now: Moment,
        drafts: &[Draft],
    ) -> Result<Vec<Kept>, Fault> {
        let at = nanoseconds(now.civil);
        let monotonic = i64::try_from(now.monotonic.as_millis()).unwrap_or(i64::MAX);
        let cluster = self.cluster.clone();
        let mut kept = Vec::with_capacity(drafts.len());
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
                        stored(authority.term),
                        draft.kind,
                        draft.host.as_ref().map(HostName::as_str),
                        draft.guest.map(|guest| guest.0),
                        draft.text,
                    ])?;
                    kept.push(Kept {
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
        write().map_err(|fault| Fault::of(&self.place, fault))?;
        Ok(kept)
    }

    /// Writes a snapshot and deletes entries beyond the limits of age and number.
    fn snapshot(&mut self, seq: u64, now: Timestamp, ledger: &Ledger) -> Result<(), Fault> {
        let text = serde_json::to_string(ledger).expect("a ledger is always JSON");
        let keep_since = nanoseconds(now - KEEP);
        let mut write = || -> rusqlite::Result<()> {
            let transaction = self.connection.transaction()?;
            transaction.execute(
                "INSERT OR REPLACE INTO snapshots (seq, at, ledger) VALUES (?1, ?2, ?3)",
                params![stored(seq), nanoseconds(now), text],
            )?;
            transaction.execute(
                "DELETE FROM snapshots WHERE seq NOT IN
                     (SELECT seq FROM snapshots ORDER BY seq DESC LIMIT ?1)",
                [stored(SNAPSHOTS)],
            )?;
            // Entries after the oldest kept snapshot are always kept.
            transaction.execute(
                "DELETE FROM entries WHERE (at < ?1 AND seq <= ?2 OR seq <= ?3)
                     AND seq <= (SELECT min(seq) FROM snapshots)",
                params![
                    keep_since,
                    stored(seq.saturating_sub(KEEP_ENTRIES)),
                    stored(seq.saturating_sub(MOST_ENTRIES))
                ],
            )?;
            transaction.commit()
        };
        write().map_err(|fault| Fault::of(&self.place, fault))
    }
}

impl JournalStore {
    /// Opens the same journal once more, as a restarted service would.
    pub fn reopened(self) -> Result<JournalStore, Fault> {
        self.journal.acquire(&self.authority.holder)
    }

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
    pub fn note(&mut self, now: Moment, entries: &[Entry]) -> Result<(), Fault> {
        // Most steps of most turns have no entries, and then the disk need not be checked.
        if self.stale || !entries.is_empty() {
            self.refresh()?;
        }
        if entries.is_empty() {
            return Ok(());
        }
        let mut ledger = self.ledger.clone();
        let mut drafts = Vec::with_capacity(entries.len());
        for entry in entries {
            drafts.push(Draft::of(entry, &ledger));
            ledger
                .take(now.civil, entry)
                .map_err(|fault| self.journal.damaged(fault.to_string()))?;
        }
        let before = self.last_seq()?;
        match self.journal.append(&self.authority, now, &drafts) {
            Ok(kept) => {
                self.ledger = ledger;
                let last = kept.last().map_or(before, |kept| kept.seq);
                self.fresh.extend(kept);
                if before / SNAPSHOT_EVERY != last / SNAPSHOT_EVERY {
                    // Nothing is lost without it: replaying takes longer, and the next one is tried
                    // after the next thousand entries.
                    if let Err(fault) = self.journal.snapshot(last, now.civil, &self.ledger) {
                        tracing::warn!("no snapshot was written: {fault}");
                    }
                }
                Ok(())
            }
            Err(fault) => {
                self.stale = true;
                Err(fault)
            }
        }
    }

    /// Until when a service was certainly running.
    pub fn alive(&self) -> Option<Timestamp> {
        self.alive.max(self.ledger.noted_at)
    }

    /// Records every few minutes that the service is running.
    pub fn live(&mut self, now: Timestamp) -> Result<(), Fault> {
        if self.alive().is_some_and(|alive| alive <= now && now < alive + ALIVE_EVERY) {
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

    /// Reads the ledger from disk again after a failed write.
    pub fn refresh(&mut self) -> Result<(), Fault> {
        self.journal.still_there()?;
        if self.stale {
            self.ledger = self.journal.replay()?;
            self.stale = false;
        }
        Ok(())
    }

    fn last_seq(&self) -> Result<u64, Fault> {
        let last = self.journal.number("SELECT coalesce(max(seq), 0) FROM entries")?;
        Ok(u64::try_from(last).unwrap_or(0))
    }

    /// Returns what was journaled since the last call.
    pub fn fresh(&mut self) -> Vec<Kept> {
        std::mem::take(&mut self.fresh)
    }

    /// Closes the journal and opens it again, as after a restart.
    pub fn reopen(self, holder: &str) -> Result<JournalStore, Fault> {
        self.journal.acquire(holder)
    }
}

/// An entry to be written, with its host and guest.
struct Draft {
    kind: String,
    host: Option<HostName>,
    guest: Option<Vmid>,
    text: String,
    entry: Entry,
}

impl Draft {
    fn of(entry: &Entry, ledger: &Ledger) -> Draft {
        let json = serde_json::to_value(entry).expect("an entry is always JSON");
        let word = |key: &str| json.get(key).and_then(|value| value.as_str());
        let own_host = word("host").or(word("to")).map(HostName::from);
        let own_guest = json.get("guest").and_then(serde_json::Value::as_u64);
        let own_guest = own_guest.and_then(|guest| u32::try_from(guest).ok()).map(Vmid);
        let (host, guest) = match entry {
            Entry::Begun { purpose, .. } => (Some(purpose.host().clone()), None),
            Entry::Refused { request, .. } => (Some(request.hosts()[0].clone()), request.guest()),
            Entry::Progress { id, event } => match (event, ledger.undertakings.get(id)) {
                (Event::Intended { request, .. }, _) => {
                    (Some(request.hosts()[0].clone()), request.guest())
                }
                (
                    Event::Answered { request_id, .. } | Event::Settled { request_id, .. },
                    Some(one),
                ) => {
                    let asked = one.in_flight.get(request_id);
                    let guest = asked.and_then(|asked| asked.request.guest());
                    (Some(one.purpose.host().clone()), guest)
                }
                (Event::Ended { .. }, Some(one)) => (Some(one.purpose.host().clone()), None),
                (_, None) => (None, None),
            },
            _ => (own_host, own_guest),
        };
        let kind = word("entry").expect("every entry names its kind").to_owned();
        Draft { kind, host, guest, text: json.to_string(), entry: entry.clone() }
    }
}

struct Row {
    seq: i64,
    at: i64,
    monotonic: i64,
    cluster: String,
    term: i64,
    kind: String,
    host: Option<String>,
    guest: Option<u32>,
    entry: String,
}

impl Row {
    fn read(row: &rusqlite::Row<'_>) -> rusqlite::Result<Row> {
        Ok(Row {
            seq: row.get(0)?,
            at: row.get(1)?,
            monotonic: row.get(2)?,
            cluster: row.get(3)?,
            term: row.get(4)?,
            kind: row.get(5)?,
            host: row.get(6)?,
            guest: row.get(7)?,
            entry: row.get(8)?,
        })
    }

    fn kept(self, journal: &Journal) -> Result<Kept, Fault> {
        let entry = serde_json::from_str(&self.entry).map_err(|fault| {
            journal.damaged(format!("entry {} cannot be read: {fault}", self.seq))
        })?;
        Ok(Kept {
            seq: u64::try_from(self.seq).unwrap_or(0),
            at: instant(self.at),
            monotonic: Duration::from_millis(u64::try_from(self.monotonic).unwrap_or(0)),
            cluster: self.cluster,
            term: u64::try_from(self.term).unwrap_or(0),
            kind: self.kind,
            host: self.host.map(HostName::new),
            guest: self.guest.map(Vmid),
            entry,
        })
    }
}

/// SQLite's integers are signed; the numbers stored here never come near the limit.
fn stored(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

/// Valid until the year 2262.
fn nanoseconds(at: Timestamp) -> i64 {
    i64::try_from(at.as_nanosecond()).unwrap_or(if at < Timestamp::UNIX_EPOCH {
        i64::MIN
    } else {
        i64::MAX
    })
}

fn instant(nanoseconds: i64) -> Timestamp {
    Timestamp::from_nanosecond(i128::from(nanoseconds)).expect("64 bits of nanoseconds fit")
}

/// Device and inode: the same path may lead to another file by now.
fn file_of(path: &Path) -> Option<(u64, u64)> {
    use std::os::unix::fs::MetadataExt;
    std::fs::metadata(path).ok().map(|file| (file.dev(), file.ino()))
}

/// The lock file beside the journal; it remains after the service has ended.
fn lock_path(path: &Path) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".lock");
    PathBuf::from(name)
}

/// Whether a service has ever written a journal here.
fn was_here(path: &Path) -> bool {
    std::fs::metadata(lock_path(path)).is_ok_and(|file| file.len() > 0)
}

/// [`Fault::Held`] while another process has the journal at `path` open for writing. This check
/// releases the lock at once.
pub fn held(path: &Path) -> Option<Fault> {
    let mut file = File::open(lock_path(path)).ok()?;
    match file.try_lock_shared() {
        Err(TryLockError::WouldBlock) => Some(held_by(path, &mut file)),
        Ok(()) | Err(TryLockError::Error(_)) => None,
    }
}

fn held_by(path: &Path, file: &mut File) -> Fault {
    let mut by = String::new();
    // The name is only for the sentence and may be missing.
    let _unnamed = file.take(64).read_to_string(&mut by);
    let by = by.trim();
    let by = (!by.is_empty()).then(|| by.to_owned());
    Fault::Held { place: path.display().to_string(), by }
}

/// Takes the lock file; the kernel releases it however the process ends.
fn lock(path: &Path) -> Result<File, Fault> {
    let lock_path = lock_path(path);
    let place = path.display().to_string();
    let mut file = OpenOptions::new()
        .read(true)
        .write(true)
        .create(true)
        .truncate(false)
        .open(&lock_path)
        .map_err(|fault| Fault::unwritable(&place, &fault))?;
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Err(held_by(path, &mut file)),
        Err(TryLockError::Error(fault)) => return Err(Fault::unwritable(&place, &fault)),
    }
    let write = |file: &mut File| -> std::io::Result<()> {
        file.set_len(0)?;
        file.seek(SeekFrom::Start(0))?;
        write!(file, "{}", std::process::id())
    };
    write(&mut file).map_err(|fault| Fault::unwritable(&place, &fault))?;
    Ok(file)
}

impl std::fmt::Debug for Journal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let writes = if self.lock.is_some() { "locked" } else { "unlocked" };
        write!(f, "Journal({}, {writes})", self.place)
    }
}

#[cfg(test)]
mod tests;
