//! The policy directory of a demo with a web UI. The demo follows it as the service follows its own,
//! so that `spot edit DIR` can be tried.

use std::path::{Path, PathBuf};

use spot_io::policy_source::{PolicyOrigin, PolicySource};
use spot_policy::text::PolicyFile;
use spot_service::PolicyUpdate;
use tokio::sync::mpsc;

use super::page::JournalFolder;
use crate::daemon::policies::{self, FirstRead, PolicyFeed};
use crate::files;

/// The directory of `--policies`, or else a temporary one into which `built_in` is written.
pub fn directory(
    named: Option<&Path>,
    built_in: &[PolicyFile],
    folder: &JournalFolder,
) -> anyhow::Result<PathBuf> {
    if let Some(path) = named {
        // By this link `spot edit` finds the demo that follows a policy.
        std::os::unix::fs::symlink(std::path::absolute(path)?, folder.policies())?;
        return Ok(path.to_owned());
    }

    let directory = folder.policies();
    files::create_folder(&directory, 0o700)?;
    for file in built_in {
        files::write_file(&directory.join(&file.name), &file.text, 0o600)?;
    }
    Ok(directory)
}

/// Sends the policy in `directory` to the service: now, and again whenever it changes.
pub async fn follow(
    directory: &Path,
    folder: &JournalFolder,
    updates: mpsc::Sender<PolicyUpdate>,
) -> anyhow::Result<()> {
    let mut source = PolicySource::new(&PolicyOrigin::Folder(directory.to_owned()), folder.path());
    if let Some(update) = source.reload().await {
        updates.send(policies::log_and_convert(update)).await?;
    }

    tokio::task::spawn_local(policies::follow(source, FirstRead::Done, PolicyFeed::new(updates)));
    Ok(())
}
