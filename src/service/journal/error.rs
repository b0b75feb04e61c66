//! What can be wrong with the journal, each with its sentence and its remedy.

use std::fmt;
use std::io::ErrorKind;

use rusqlite::ErrorCode;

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
        source: Box<dyn std::error::Error + Send + Sync>,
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

/// What is wrong, and what the owner can do about it.
struct Description {
    sentence: String,
    remedy: String,
}

impl fmt::Display for JournalError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe().sentence)
    }
}

/// Whether the disk has no room for another file beside `place`.
fn no_room(place: &str) -> bool {
    let temporary = format!("{place}.room");
    let written = std::fs::write(&temporary, [0; 65_536]);
    let _ = std::fs::remove_file(&temporary);
    written.is_err_and(|fault| is_out_of_space(&fault))
}

/// The disk of a container on ZFS is a dataset with a quota.
fn is_out_of_space(fault: &std::io::Error) -> bool {
    matches!(fault.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded)
}

impl JournalError {
    pub(super) fn of(place: &str, source: rusqlite::Error) -> JournalError {
        let place = place.to_owned();
        match source.sqlite_error_code() {
            Some(ErrorCode::DiskFull) => JournalError::Full { place, source: Box::new(source) },
            // SQLite does not recognise an exceeded quota, nor a lack of room for the files beside
            // the journal.
            Some(ErrorCode::SystemIoFailure | ErrorCode::CannotOpen) if no_room(&place) => {
                JournalError::Full { place, source: Box::new(source) }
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
        // Whether the fault concerns the folder, the lock file or the database, the remedy is the
        // same.
        let place = place.to_owned();
        let source = Box::new(std::io::Error::new(fault.kind(), fault.to_string()));
        if is_out_of_space(fault) {
            JournalError::Full { place, source }
        } else {
            JournalError::ReadOnly { place, source }
        }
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
        self.describe().remedy
    }

    fn describe(&self) -> Description {
        let (sentence, remedy) = match self {
            JournalError::Locked { place, by } => {
                let process = by.as_ref().map_or(String::new(), |pid| format!(" (process {pid})"));
                (
                    format!("another spot{process} uses the journal {place}"),
                    "stop the other one first: systemctl stop spot (other commands work while it \
                     runs)"
                        .to_owned(),
                )
            }
            JournalError::Absent { place } => (
                format!("there is no journal {place}"),
                "start the service (spot run), or set `state:` in spot.yaml to its directory"
                    .to_owned(),
            ),
            JournalError::Closed { place } => (
                format!("this user may not read the journal {place}"),
                "run the command as root, or as the service's user".to_owned(),
            ),
            JournalError::Newer { place, what } => (
                format!("{place} was written by a newer spot ({what})"),
                "install the newer spot again, or restore the copy in the directory before-VERSION \
                 beside it"
                    .to_owned(),
            ),
            JournalError::Foreign { place } => (
                format!("{place} is not a journal of spot"),
                format!("set `state:` in spot.yaml to another directory, or move {place} away"),
            ),
            JournalError::Full { place, .. } => (
                format!("the disk with {place} is full"),
                "free some space; a running spot continues by itself".to_owned(),
            ),
            JournalError::ReadOnly { place, .. } => (
                format!("{place} cannot be written"),
                "make the state directory writable for spot's user; a running spot then continues by \
                 itself"
                    .to_owned(),
            ),
            JournalError::Gone { place } => (
                format!("{place} was moved or deleted while it was in use"),
                "put it back, or restart spot, which then begins a new journal".to_owned(),
            ),
            JournalError::Damaged { place, why } => (
                format!("{place} is damaged: {why}"),
                format!(
                    "stop spot, move {place} with its -wal and -shm files away and start it \
                     again; it then begins a new journal"
                ),
            ),
            JournalError::Unusable { place, .. } => (
                format!("the journal {place} cannot be used"),
                "check the disk (journalctl -k); a running spot continues by itself when it can \
                 write"
                    .to_owned(),
            ),
        };
        Description { sentence, remedy }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exceeded_quota_is_a_full_disk() {
        for (kind, remedy) in [
            (ErrorKind::QuotaExceeded, "free some space"),
            (ErrorKind::StorageFull, "free some space"),
            (ErrorKind::PermissionDenied, "make the state directory writable"),
        ] {
            let error = JournalError::unwritable("journal.db", &kind.into());
            assert!(error.remedy().starts_with(remedy), "{kind}: {}", error.remedy());
        }
    }
}
