//! The policies that a folder of a git checkout had at another revision.

use std::ffi::OsStr;
use std::io::Read;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::time::Duration;

use spot_policy::text::{LARGEST_POLICY_BYTES, PolicyFile};

use super::branch::mirror::MirrorError;
use super::program::{GitError, GitLimits, git};
use super::{is_policy, text_of};

const LOCAL_GIT_TIMEOUT: Duration = Duration::from_secs(20);
/// A longer chain of symbolic links is taken for a loop.
const MOST_LINKS: usize = 8;
/// How `git ls-tree` marks a symbolic link.
const LINK_MODE: &[u8] = b"120000";

/// The policy files of `path`, a folder or a single file; none if `revision` does not have it.
pub async fn read_at_revision(path: &Path, revision: &str) -> Result<Vec<PolicyFile>, String> {
    let path = path.canonicalize().map_err(|why| why.to_string())?;
    let only_file = if path.is_dir() { None } else { path.file_name() };
    let folder = only_file.and(path.parent()).unwrap_or(&path);

    let commit = format!("{revision}^{{commit}}");
    let id = git_in(folder, &["rev-parse", "--verify", "--quiet", "--end-of-options", &commit])
        .await
        .map_err(|fault| match fault {
            GitError::Exited { code: Some(1), .. } => {
                "git knows no such commit; check the name, or fetch it first".to_owned()
            }
            other => describe(other),
        })?;
    let id = String::from_utf8_lossy(&id).trim().to_owned();

    let names = git_in(folder, &["ls-tree", "-z", "--name-only", &id]).await.map_err(describe)?;
    let mut files = Vec::new();
    for name in String::from_utf8_lossy(&names).split('\0') {
        if only_file.map_or_else(|| is_policy(Path::new(name)), |file| file == name) {
            let bytes = read_file(folder, &id, name).await?;
            files.push(text_of(name, bytes).map_err(|fault| fault.message)?);
        }
    }
    Ok(files)
}

/// The content of a file at the commit `id`. Symbolic links are followed, as in a folder.
async fn read_file(folder: &Path, id: &str, name: &str) -> Result<Vec<u8>, String> {
    let root = git_in(folder, &["rev-parse", "--show-toplevel"]).await.map_err(describe)?;
    let root = Path::new(OsStr::from_bytes(root.trim_ascii_end()));

    let mut path = folder.join(name);
    for _ in 0..MOST_LINKS {
        let Ok(inside) = path.strip_prefix(root).map(Path::to_string_lossy) else {
            return read_unversioned(&path).map_err(|why| format!("{}: {why}", path.display()));
        };

        let blob = git_in(root, &["cat-file", "blob", &format!("{id}:./{inside}")])
            .await
            .map_err(describe)?;
        let listed = git_in(root, &["ls-tree", id, "--", &inside]).await.map_err(describe)?;
        if !listed.starts_with(LINK_MODE) {
            return Ok(blob);
        }

        path.set_file_name(OsStr::from_bytes(&blob));
        if let (Some(Ok(parent)), Some(file)) =
            (path.parent().map(Path::canonicalize), path.file_name())
        {
            path = parent.join(file);
        }
    }

    Err(format!("{name} leads through more than {MOST_LINKS} symbolic links"))
}

/// A file outside the repository is the same at every revision.
fn read_unversioned(path: &Path) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    std::fs::File::open(path)?.take(LARGEST_POLICY_BYTES as u64 + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

async fn git_in(folder: &Path, arguments: &[&str]) -> Result<Vec<u8>, GitError> {
    let mut words = vec![OsStr::new("-C"), folder.as_os_str()];
    words.extend(arguments.iter().map(OsStr::new));
    let output_bytes = LARGEST_POLICY_BYTES as u64;
    git(&words, &[], GitLimits { within: LOCAL_GIT_TIMEOUT, output_bytes, folder: None }).await
}

fn describe(fault: GitError) -> String {
    MirrorError::from(fault).describe()
}
