//! The lock file beside the journal: one writer at a time. The kernel releases it however a process
//! ends.

use std::fs::{File, TryLockError};
use std::io::{Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use spot_backend::state_files;

use super::JournalError;

/// The open lock file. Dropping it releases any lock that was taken on it.
pub(super) struct Lock(File);

impl Drop for Lock {
    /// Closing the file is not enough: a program that another thread is starting has a copy of it
    /// until `exec`, and would keep the lock for that long.
    fn drop(&mut self) {
        // If this fails, the lock still ends with the last copy.
        let _ = self.0.unlock();
    }
}

/// The lock file beside the journal; it remains after the service has ended.
fn lock_path(path: &Path) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".lock");
    PathBuf::from(name)
}

/// Whether a service has ever written a journal here.
pub(super) fn had_a_journal(path: &Path) -> bool {
    std::fs::metadata(lock_path(path)).is_ok_and(|file| file.len() > 0)
}

/// [`JournalError::Locked`] while another process has the journal at `path` open for writing. This
/// check releases the lock at once.
pub fn lock_conflict(path: &Path) -> Option<JournalError> {
    let mut lock = Lock(File::open(lock_path(path)).ok()?);
    match lock.0.try_lock_shared() {
        Err(TryLockError::WouldBlock) => Some(held_by(path, &mut lock.0)),
        Ok(()) | Err(TryLockError::Error(_)) => None,
    }
}

fn held_by(path: &Path, file: &mut File) -> JournalError {
    let mut by = String::new();
    // The file holds the writer's process id. It is only used in the message, so a failed read does
    // no harm.
    let _ = file.take(64).read_to_string(&mut by);
    let by = by.trim();
    let by = (!by.is_empty()).then(|| by.to_owned());
    JournalError::Locked { place: path.display().to_string(), by }
}

/// Takes the lock file; the kernel releases it however the process ends.
pub(super) fn lock(path: &Path) -> Result<Lock, JournalError> {
    let lock_path = lock_path(path);
    let place = path.display().to_string();
    let file =
        state_files::open(&lock_path).map_err(|fault| JournalError::unwritable(&place, &fault))?;
    let mut lock = Lock(file);

    match lock.0.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Err(held_by(path, &mut lock.0)),
        Err(TryLockError::Error(fault)) => return Err(JournalError::unwritable(&place, &fault)),
    }

    let write = |file: &mut File| -> std::io::Result<()> {
        file.set_len(0)?;
        file.seek(SeekFrom::Start(0))?;
        write!(file, "{}", std::process::id())
    };
    write(&mut lock.0).map_err(|fault| JournalError::unwritable(&place, &fault))?;
    Ok(lock)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_that_is_being_started_does_not_keep_the_journal_locked() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("journal.db");
        let held = lock(&path).unwrap();
        let _inherited = held.0.try_clone().unwrap();
        assert!(lock_conflict(&path).is_some());

        drop(held);
        assert!(lock_conflict(&path).is_none());
        assert!(lock(&path).is_ok());
    }
}
