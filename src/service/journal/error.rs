//! What can be wrong with the journal, each with its sentence and its remedy.

use std::fmt;

use rusqlite::ErrorCode;
use spot_messages::advice;

/// Why the journal cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum JournalError {
    Locked {
        place: String,
        by: Option<String>,
    },
    Absent {
        place: String,
    },
    Closed {
        place: String,
    },
    Newer {
        place: String,
        what: String,
    },
    Foreign {
        place: String,
    },
    Full {
        place: String,
        #[source]
        source: rusqlite::Error,
    },
    ReadOnly {
        place: String,
        #[source]
        source: Box<dyn std::error::Error + Send + Sync>,
    },
    Gone {
        place: String,
    },
    Damaged {
        place: String,
        why: String,
    },
    Unusable {
        place: String,
        #[source]
        source: rusqlite::Error,
    },
}

impl fmt::Display for JournalError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe().0)
    }
}

/// Whether the disk has no room for another file beside `place`.
fn no_room(place: &str) -> bool {
    let beside = format!("{place}.room");
    let tried = std::fs::write(&beside, [0; 65_536]);
    let _gone = std::fs::remove_file(&beside);
    tried.is_err_and(|why| why.kind() == std::io::ErrorKind::StorageFull)
}

impl JournalError {
    pub(super) fn of(place: &str, source: rusqlite::Error) -> JournalError {
        let place = place.to_owned();
        match source.sqlite_error_code() {
            Some(ErrorCode::DiskFull) => JournalError::Full { place, source },
            // Without room for the files beside it, a journal cannot even be opened.
            Some(ErrorCode::SystemIoFailure) if no_room(&place) => {
                JournalError::Full { place, source }
            }
            Some(ErrorCode::ReadOnly | ErrorCode::CannotOpen | ErrorCode::PermissionDenied) => {
                JournalError::ReadOnly { place, source: Box::new(source) }
            }
            Some(ErrorCode::DatabaseCorrupt) => {
                JournalError::Damaged { place, why: source.to_string() }
            }
            Some(ErrorCode::NotADatabase) => JournalError::Foreign { place },
            Some(_) | None => JournalError::Unusable { place, source },
        }
    }

    pub(super) fn unwritable(place: &str, fault: &std::io::Error) -> JournalError {
        // The folder, the lock file or the database: the remedy is the same.
        let source = std::io::Error::new(fault.kind(), fault.to_string());
        JournalError::ReadOnly { place: place.to_owned(), source: Box::new(source) }
    }

    /// The sentence with its cause, for places that show one line.
    pub fn sentence(&self) -> String {
        match std::error::Error::source(self) {
            Some(source) => format!("{self}: {source}"),
            None => self.to_string(),
        }
    }

    /// What the owner can do.
    pub fn remedy(&self) -> String {
        self.describe().1
    }

    fn describe(&self) -> (String, String) {
        match self {
            JournalError::Locked { place, by } => {
                let process = by.as_ref().map(|pid| format!(" (process {pid})"));
                advice!(SERVICE, "journal/held", place, what = process.unwrap_or_default())
            }
            JournalError::Absent { place } => advice!(SERVICE, "journal/absent", place),
            JournalError::Closed { place } => advice!(SERVICE, "journal/closed", place),
            JournalError::Newer { place, what } => advice!(SERVICE, "journal/newer", place, what),
            JournalError::Foreign { place } => advice!(SERVICE, "journal/foreign", place),
            JournalError::Full { place, .. } => advice!(SERVICE, "journal/full", place),
            JournalError::ReadOnly { place, .. } => advice!(SERVICE, "journal/read_only", place),
            JournalError::Gone { place } => advice!(SERVICE, "journal/gone", place),
            JournalError::Damaged { place, why } => {
                advice!(SERVICE, "journal/damaged", place, what = why)
            }
            JournalError::Unusable { place, .. } => advice!(SERVICE, "journal/unusable", place),
        }
    }
}
