//! The policies that a folder of a git checkout had at another revision.

use std::ffi::OsStr;
use std::path::Path;
use std::time::Duration;

use spot_messages::phrase;
use spot_policy::text::{LARGEST_FILE_BYTES, PolicyFile};

use super::branch::mirror::MirrorError;
use super::program::{GitError, GitLimits, git};
use super::{is_policy, text_of};

const READ_WITHIN: Duration = Duration::from_secs(20);

/// The policy files of `path`, a folder or a single file; none if `revision` does not have it.
pub async fn read_at_revision(path: &Path, revision: &str) -> Result<Vec<PolicyFile>, String> {
    let path = path.canonicalize().map_err(|why| why.to_string())?;
    let only_file = path.file_name().filter(|_| !path.is_dir());
    let folder = only_file.and(path.parent()).unwrap_or(&path);
    let commit = format!("{revision}^{{commit}}");
    let id = ask(folder, &["rev-parse", "--verify", "--quiet", "--end-of-options", &commit]).await;
    let id = id.map_err(|fault| match fault {
        GitError::Exited { code: Some(1), .. } => phrase!(CHECK, "against/unknown"),
        other => describe(other),
    })?;
    let id = String::from_utf8_lossy(&id).trim().to_owned();
    let names = ask(folder, &["ls-tree", "-z", "--name-only", &id]).await.map_err(describe)?;
    let mut files = Vec::new();
    for name in String::from_utf8_lossy(&names).split('\0') {
        if only_file.map_or_else(|| is_policy(Path::new(name)), |file| file == name) {
            let bytes = ask(folder, &["cat-file", "blob", &format!("{id}:./{name}")]).await;
            files.push(text_of(name, bytes.map_err(describe)?).map_err(|fault| fault.message)?);
        }
    }
    Ok(files)
}

async fn ask(folder: &Path, arguments: &[&str]) -> Result<Vec<u8>, GitError> {
    let mut words = vec![OsStr::new("-C"), folder.as_os_str()];
    words.extend(arguments.iter().map(OsStr::new));
    let output_bytes = LARGEST_FILE_BYTES as u64;
    git(&words, &[], GitLimits { within: READ_WITHIN, output_bytes, folder: None }).await
}

fn describe(fault: GitError) -> String {
    MirrorError::from(fault).describe()
}
