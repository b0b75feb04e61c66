//! The tables of the journal: created, recognised, checked, and converted from older schemas.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use jiff::Timestamp;
use rusqlite::params;

use super::{BUSY_TIMEOUT, Journal, JournalError, nanoseconds};

/// "spot" in ASCII: a file with another id is not a journal of `spot`.
const APPLICATION_ID: i32 = 0x7370_6f74;
/// The schema of this version. A journal with a higher number is refused. Schemas 3 to 10 have the
/// tables of schema 2, and entries that older versions would refuse or silently misread.
const SCHEMA: i32 = 10;
/// The folder beside the journal that keeps the state of the older version, for going back.
const BACKUP_FOLDER: &str = concat!("before-", env!("CARGO_PKG_VERSION"));
/// A table with the number of the last entry that was written in schema 1, if there is one.
const CONVERTED_TABLE: &str = "CREATE TABLE converted (seq INTEGER PRIMARY KEY) STRICT;";

impl Journal {
    pub(super) fn prepare(&self) -> Result<(), JournalError> {
        let configure = || -> rusqlite::Result<()> {
            self.connection.busy_timeout(BUSY_TIMEOUT)?;
            self.connection.pragma_update(None, "journal_mode", "WAL")?;
            // NORMAL would lose the newest commits in a power cut, and these contain the intents.
            self.connection.pragma_update(None, "synchronous", "FULL")?;
            Ok(())
        };
        configure().map_err(|fault| self.fault(fault))?;

        self.recognise()?;
        self.migrate()
    }

    /// Finds a damaged page at the start instead of in the middle of a night.
    pub(super) fn check_integrity(&self) -> Result<(), JournalError> {
        let verdict: String = self
            .connection
            .query_row("PRAGMA quick_check(1)", [], |row| row.get(0))
            .map_err(|fault| self.fault(fault))?;
        match verdict.as_str() {
            "ok" => Ok(()),
            why => Err(JournalError::Damaged { place: self.place.clone(), why: why.to_owned() }),
        }
    }

    /// Refuses a file that is not a journal of `spot`, or that a newer version wrote.
    pub(super) fn recognise(&self) -> Result<(), JournalError> {
        let application_id = self.number("PRAGMA application_id")?;
        let schema = self.number("PRAGMA user_version")?;
        let tables = self.number("SELECT count(*) FROM sqlite_schema")?;
        let is_blank = application_id == 0 && schema == 0 && tables == 0;
        if is_blank {
            Ok(())
        } else if application_id != i64::from(APPLICATION_ID) {
            Err(JournalError::Foreign { place: self.place.clone() })
        } else if schema > i64::from(SCHEMA) {
            let what = format!("schema {schema}; this one knows {SCHEMA}");
            Err(JournalError::Newer { place: self.place.clone(), what })
        } else {
            Ok(())
        }
    }

    /// Upgrades an older schema in one transaction.
    fn migrate(&self) -> Result<(), JournalError> {
        match self.number("PRAGMA user_version")? {
            0 => self.create(),
            1 => self.keep_a_copy().and_then(|()| self.convert()),
            2..=9 => {
                self.keep_a_copy()?;
                self.connection
                    .pragma_update(None, "user_version", SCHEMA)
                    .map_err(|fault| self.fault(fault))
            }
            _ => Ok(()),
        }
    }

    /// Copies the journal and the cached policy before the first write to them. An older copy is
    /// replaced, because the owner has gone back to it and worked on.
    fn keep_a_copy(&self) -> Result<(), JournalError> {
        self.check_integrity()?;

        let journal = Path::new(&self.place);
        let folder = journal.with_file_name(BACKUP_FOLDER);
        let copy = folder.join(journal.file_name().unwrap_or_default());
        let unwritable = |fault| JournalError::unwritable(&folder.display().to_string(), &fault);
        fs::create_dir_all(&folder).map_err(unwritable)?;

        // SQLite fills an empty file, and includes what is still in the write-ahead log.
        let file = fs::File::create(&copy).map_err(unwritable)?;
        // The copy is as private as the journal.
        file.set_permissions(fs::Permissions::from_mode(0o600)).map_err(unwritable)?;
        self.connection
            .execute("VACUUM INTO ?1", [copy.to_string_lossy()])
            .map_err(|fault| self.fault(fault))?;
        file.sync_all().map_err(unwritable)?;

        let policy = journal.with_file_name("policies.json");
        if policy.exists() {
            fs::copy(&policy, folder.join("policies.json")).map_err(unwritable)?;
        }

        tracing::info!("the state of the older version is kept in {}", folder.display());
        Ok(())
    }

    /// Schema 1 described hosts and guests differently. Its entries stay unchanged for the history;
    /// the ledger that results from them is stored once as a snapshot.
    fn convert(&self) -> Result<(), JournalError> {
        let ledger = self.replay()?;
        let text = serde_json::to_string(&ledger).expect("a ledger is always JSON");
        let at = nanoseconds(ledger.noted_at.unwrap_or(Timestamp::UNIX_EPOCH));
        let last = self.number("SELECT coalesce(max(seq), 0) FROM entries")?;

        let write = || -> rusqlite::Result<()> {
            let transaction = self.connection.unchecked_transaction()?;
            transaction.execute_batch(CONVERTED_TABLE)?;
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

    /// The number of the last entry written in schema 1: 0 if there is none, and `i64::MAX` while
    /// the whole journal is still in that schema.
    pub(super) fn last_legacy_seq(&self) -> Result<i64, JournalError> {
        if self.number("PRAGMA user_version")? == 1 {
            return Ok(i64::MAX);
        }
        self.number("SELECT coalesce(max(seq), 0) FROM converted")
    }

    fn create(&self) -> Result<(), JournalError> {
        let statements = format!(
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
             {CONVERTED_TABLE}
             PRAGMA application_id = {APPLICATION_ID};
             PRAGMA user_version = {SCHEMA};
             COMMIT;"
        );
        self.connection.execute_batch(&statements).map_err(|fault| self.fault(fault))
    }
}
