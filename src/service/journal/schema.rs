//! The tables of the journal: created, recognised, checked, and copied before a migration.

use std::fs;
use std::path::Path;

use rusqlite::Connection;
use rusqlite::backup::Backup;
use spot_backend::state_files::{self, Draft};

use super::{BUSY_TIMEOUT, Journal, JournalError};

/// "spot" in ASCII: a file with another id is not a journal of `spot`.
const APPLICATION_ID: i32 = 0x7370_6f74;
/// The schema of this version. A journal with a higher number is refused.
pub(super) const SCHEMA: i32 = 14;
/// The folder beside the journal that keeps the state of the older version, for going back.
const BACKUP_FOLDER: &str = concat!("before-", env!("CARGO_PKG_VERSION"));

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
        if self.schema()? == 0 {
            self.create()?;
        } else if self.is_outdated()? {
            self.keep_a_copy()?;
            self.migrate()?;
            tracing::info!("{} was written by an earlier spot and is converted", self.place);
        }
        Ok(())
    }

    /// A reader must not change the file, so it converts a copy of an older journal in memory.
    pub(super) fn convert_for_reading(&mut self) -> Result<(), JournalError> {
        if !self.is_outdated()? {
            return Ok(());
        }

        let copy = || -> rusqlite::Result<Connection> {
            let mut copy = Connection::open_in_memory()?;
            Backup::new(&self.connection, &mut copy)?.run_to_completion(
                i32::MAX,
                BUSY_TIMEOUT,
                None,
            )?;
            Ok(copy)
        };
        self.connection = copy().map_err(|fault| self.fault(fault))?;
        // The service may have converted the file just before it was copied.
        if self.is_outdated()? { self.migrate() } else { Ok(()) }
    }

    pub(super) fn schema(&self) -> Result<i64, JournalError> {
        self.number("PRAGMA user_version")
    }

    fn is_outdated(&self) -> Result<bool, JournalError> {
        Ok((1..i64::from(SCHEMA)).contains(&self.schema()?))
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
        let schema = self.schema()?;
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

    /// Copies the journal and the cached policy before the first write to them. The owner goes back
    /// by copying them over the originals, so a converted journal has a complete and current copy.
    fn keep_a_copy(&self) -> Result<(), JournalError> {
        self.check_integrity()?;

        let journal = Path::new(&self.place);
        let folder = journal.with_file_name(BACKUP_FOLDER);
        let copy = folder.join(journal.file_name().unwrap_or_default());
        let unwritable = |fault| JournalError::unwritable(&folder.display().to_string(), &fault);
        state_files::create_directory(&folder).map_err(unwritable)?;

        // An earlier copy is outdated, because the owner has gone back to it and worked on.
        if copy.exists() {
            fs::remove_file(&copy).map_err(unwritable)?;
        }
        state_files::remove_drafts(&folder).map_err(unwritable)?;

        let policy = journal.with_file_name("policies.json");
        if policy.exists() {
            let contents = fs::read(&policy).map_err(unwritable)?;
            state_files::replace(&folder.join("policies.json"), &contents).map_err(unwritable)?;
        }

        // SQLite fills an empty file, and includes what is still in the write-ahead log.
        let draft = Draft::of(&copy).map_err(unwritable)?;
        self.connection
            .execute("VACUUM INTO ?1", [draft.path().to_string_lossy()])
            .map_err(|fault| self.fault(fault))?;
        draft.complete().map_err(unwritable)?;
        // The name must be on disk too before the journal is converted.
        fs::File::open(&folder).and_then(|folder| folder.sync_all()).map_err(unwritable)?;

        tracing::info!("the state of the older version is kept in {}", folder.display());
        Ok(())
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
             PRAGMA application_id = {APPLICATION_ID};
             PRAGMA user_version = {SCHEMA};
             COMMIT;"
        );
        self.connection.execute_batch(&statements).map_err(|fault| self.fault(fault))
    }
}
