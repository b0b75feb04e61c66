//! The bare repository of a branch in the state folder: fetched, queried, and recreated if it is
//! damaged or too large.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::super::Commit;
use super::super::program::{self, GitError, GitLimits, bytes_in, git};
use super::{Branch, GitTransport, LISTING_BYTES, Signers};

/// The branch's reference in the mirror.
pub(super) const NEWEST: &str = "refs/spot/newest";
/// A repository of policies has a few hundred KiB. A mirror that grows beyond this limit is
/// recreated; a repository that exceeds it at once is refused.
const LARGEST_MIRROR_BYTES: u64 = 64 << 20;
/// The first fetch over a slow connection takes long.
const FETCH_TIMEOUT: Duration = Duration::from_secs(90);
/// The time limit of commands that need no network.
const LOCAL_GIT_TIMEOUT: Duration = Duration::from_secs(20);
/// The longest subject or name that is kept.
const WORDS_CHARACTERS: usize = 200;
/// A repository on this machine usually belongs to root, and git refuses to read that of another
/// user. The owner has named it in `spot.yaml`, and `upload-pack` runs none of its hooks. git does
/// not pass its own `-c` options on to that program.
const LOCAL_UPLOAD_PACK: &str = "--upload-pack=git -c 'safe.directory=*' upload-pack";

/// Why a step failed, with its remedy.
#[derive(Debug)]
pub struct MirrorError {
    pub(super) sentence: String,
    remedy: Option<&'static str>,
    /// The mirror's size limit was exceeded.
    pub(super) too_large: bool,
}

impl MirrorError {
    pub fn cause(&self) -> &str {
        &self.sentence
    }

    pub fn remedy(&self) -> Option<&'static str> {
        self.remedy
    }

    pub fn describe(&self) -> String {
        match self.remedy {
            None => self.sentence.clone(),
            Some(remedy) => format!("{}; {remedy}", self.sentence),
        }
    }
}

const NO_REPOSITORY: &str = "does not appear to be a git repository";
/// git gives that error also for a local repository that exists, but that it cannot read.
const HIDDEN_REPOSITORY: &str = "check `git` in spot.yaml; the user spot must be able to read the \
    repository, and the service cannot see /root, /home and /tmp";

/// Remedies for git's most common errors.
const REMEDIES: &[(&str, &str)] = &[
    (
        "Host key verification failed",
        "look at the server's key and add it to `known_hosts` (ssh-keyscan shows it)",
    ),
    (
        "Permission denied (publickey",
        "give the public half of spot's key the right to read this repository, and name the \
         private one as `key`",
    ),
    (
        "could not read Username",
        "it wants to know who asks: use ssh with a key, or a credential helper of git",
    ),
    ("Authentication failed", "the credential helper of git gives a wrong password or token"),
    (
        "dubious ownership",
        "on the git server, give the repository to the user that spot logs in as",
    ),
    ("couldn't find remote ref", "look at `branch` in spot.yaml, or push it"),
    ("not allowed", "an `insteadOf` of git's configuration leads to another transport"),
    ("cannot run ssh", "install the ssh client: apt install openssh-client"),
    (NO_REPOSITORY, "check `git` in spot.yaml"),
];

impl From<GitError> for MirrorError {
    fn from(failed: GitError) -> MirrorError {
        let too_large = matches!(failed, GitError::TooLarge(_));
        let (sentence, remedy) = match failed {
            GitError::Absent(why) => {
                (format!("git cannot be run: {why}"), Some("install it: apt install git"))
            }
            GitError::TimedOut(within) => {
                (format!("git did not end within {} s", within.as_secs()), None)
            }
            GitError::TooLarge(bytes) => (
                format!("it is larger than {} MiB", bytes >> 20),
                Some("keep the policies in a repository of their own"),
            ),
            GitError::Exited { complaint, .. } => {
                let known = REMEDIES.iter().find(|(part, _)| complaint.contains(part));
                (complaint.trim_end_matches('.').to_owned(), known.map(|(_, remedy)| *remedy))
            }
        };
        MirrorError { sentence, remedy, too_large }
    }
}

/// The branch's bare repository in the state folder.
pub(super) struct Mirror<'b> {
    pub(super) branch: &'b Branch,
    /// Empty if only the remote is queried, which needs no repository.
    pub(super) folder: PathBuf,
}

impl Mirror<'_> {
    async fn git(&self, arguments: &[&str], limits: GitLimits<'_>) -> Result<Vec<u8>, GitError> {
        self.git_with(arguments, &[], limits).await
    }

    async fn git_with(
        &self,
        arguments: &[&str],
        more: &[(&'static str, OsString)],
        limits: GitLimits<'_>,
    ) -> Result<Vec<u8>, GitError> {
        let mut git_dir = OsString::from("--git-dir=");
        git_dir.push(&self.folder);
        let mut words: Vec<&OsStr> = arguments.iter().map(OsStr::new).collect();
        if !self.folder.as_os_str().is_empty() {
            words.insert(0, &git_dir);
        }

        let mut environment = self.branch.environment();
        environment.extend_from_slice(more);
        git(&words, &environment, limits).await
    }

    /// Runs a local git command that prints at most `bytes`.
    pub(super) async fn run_local(
        &self,
        arguments: &[&str],
        bytes: u64,
    ) -> Result<Vec<u8>, GitError> {
        let limits = GitLimits { within: LOCAL_GIT_TIMEOUT, output_bytes: bytes, folder: None };
        self.git(arguments, limits).await
    }

    pub(super) async fn local_line(&self, arguments: &[&str]) -> Result<String, GitError> {
        let printed = self.run_local(arguments, LISTING_BYTES).await?;
        Ok(String::from_utf8_lossy(&printed).trim().to_owned())
    }

    /// The arguments of a command that reads `reference` from the branch's repository.
    fn with_remote<'a>(&'a self, command: &[&'a str], reference: &'a str) -> Vec<&'a str> {
        let mut arguments = command.to_vec();
        if self.branch.transport == GitTransport::File {
            arguments.push(LOCAL_UPLOAD_PACK);
        }
        arguments.extend(["--", self.branch.url.reveal(), reference]);
        arguments
    }

    /// The length of the repository's object ids; an error if the branch does not exist.
    pub(super) async fn remote_id_length(&self) -> Result<usize, MirrorError> {
        let reference = format!("refs/heads/{}", self.branch.name);
        let arguments = self.with_remote(&["ls-remote", "--exit-code"], &reference);
        let limits =
            GitLimits { within: LOCAL_GIT_TIMEOUT, output_bytes: LISTING_BYTES, folder: None };

        match self.git(&arguments, limits).await {
            Ok(printed) => Ok(printed.iter().take_while(|b| b.is_ascii_hexdigit()).count()),
            Err(GitError::Exited { code: Some(2), .. }) => Err(MirrorError {
                sentence: format!("the repository has no branch `{}`", self.branch.name),
                remedy: Some("look at `branch` in spot.yaml, or push it"),
                too_large: false,
            }),
            Err(other) => Err(self.remote_error(other)),
        }
    }

    /// The error of a command that reads the branch's repository.
    fn remote_error(&self, failed: GitError) -> MirrorError {
        let is_missing = matches!(&failed, GitError::Exited { complaint, .. } if complaint.contains(NO_REPOSITORY));
        let mut error = MirrorError::from(failed);
        if self.branch.transport == GitTransport::File && is_missing {
            error.remedy = Some(HIDDEN_REPOSITORY);
        }
        error.sentence = self.branch.url.mask_in(&error.sentence);
        error
    }

    /// Creates the mirror if necessary, with the remote's object format.
    async fn prepare(&self) -> Result<(), MirrorError> {
        if self.folder.join("HEAD").exists() {
            return Ok(());
        }

        let format = match self.remote_id_length().await? {
            64 => "--object-format=sha256",
            _ => "--object-format=sha1",
        };

        spot_backend::state_files::create_directory(&self.folder).map_err(|why| MirrorError {
            sentence: format!("{} cannot be made: {why}", self.folder.display()),
            remedy: Some("check the disk and the permissions of `state` in spot.yaml"),
            too_large: false,
        })?;

        // Without a template there are no hooks, not even disabled ones.
        self.run_local(&["init", "--quiet", "--bare", "--template=", format], LISTING_BYTES)
            .await?;
        Ok(())
    }

    /// Fetches the branch with all the history that the repository has.
    pub(super) async fn fetch(&self) -> Result<(), MirrorError> {
        self.prepare().await?;
        if bytes_in(&self.folder) > LARGEST_MIRROR_BYTES {
            self.delete();
            self.prepare().await?;
        }

        let refspec = format!("+refs/heads/{}:{NEWEST}", self.branch.name);
        let command = [
            "fetch",
            "--quiet",
            "--no-tags",
            "--no-write-fetch-head",
            "--no-auto-maintenance",
            "--no-recurse-submodules",
            // Without this, git ignores the branch of a shallow clone, and still reports success.
            "--update-shallow",
        ];
        let arguments = self.with_remote(&command, &refspec);
        let limits = GitLimits {
            within: FETCH_TIMEOUT,
            output_bytes: LISTING_BYTES,
            folder: Some((&self.folder, LARGEST_MIRROR_BYTES)),
        };

        let failed = match self.git(&arguments, limits).await {
            // The fetch may have ended between two measurements.
            Ok(_) if bytes_in(&self.folder) > LARGEST_MIRROR_BYTES => {
                GitError::TooLarge(LARGEST_MIRROR_BYTES)
            }
            Ok(_) => return Ok(()),
            Err(failed) => failed,
        };

        let timed_out = matches!(failed, GitError::TimedOut(_));
        let error = self.remote_error(failed);
        if error.too_large {
            self.delete();
        }
        if timed_out {
            self.delete_partial_packs();
        }
        // After a timeout the mirror is kept, because only the connection was slow.
        if error.too_large || timed_out {
            return Err(error);
        }

        // The mirror may have been damaged by a power cut, so it is recreated; but not if the
        // remote does not answer, which explains the failure.
        if self.remote_id_length().await.is_err() {
            return Err(error);
        }
        self.delete();
        self.prepare().await?;
        self.git(&arguments, limits).await.map_err(|failed| self.remote_error(failed))?;
        Ok(())
    }

    /// Deletes the mirror; everything in it can be fetched again.
    pub(super) fn delete(&self) {
        if let Err(why) = fs::remove_dir_all(&self.folder) {
            tracing::warn!("{} cannot be removed: {why}", self.folder.display());
        }
    }

    /// Deletes partial downloads of a cancelled fetch, which git cannot use.
    fn delete_partial_packs(&self) {
        let partial_packs = fs::read_dir(self.folder.join("objects/pack"))
            .into_iter()
            .flatten()
            .flatten()
            .filter(|entry| entry.file_name().to_string_lossy().starts_with("tmp_"));
        for partial in partial_packs {
            let _ = fs::remove_file(partial.path());
        }
    }

    pub(super) async fn newest(&self) -> Result<String, GitError> {
        self.local_line(&["rev-parse", "--verify", "--end-of-options", NEWEST]).await
    }

    /// Describes the newest commit, and compares it with the one in use.
    pub(super) async fn commit(&self, in_force: Option<&Commit>) -> Result<Commit, MirrorError> {
        let id = self.newest().await?;
        let format = "--format=%an%x00%ct%x00%s";
        let arguments = ["log", "-1", "--no-notes", "--encoding=UTF-8", format, &id];
        let description = self.local_line(&arguments).await?;

        let shortened = |text: &str| text.chars().take(WORDS_CHARACTERS).collect::<String>();
        let mut parts = description.splitn(3, '\0');
        let author = parts.next().map(shortened);
        let committed = parts
            .next()
            .and_then(|seconds| seconds.parse::<i64>().ok())
            .and_then(spot_model::outside_time::from_seconds);
        let subject = parts.next().map(shortened);

        let rewritten = match in_force {
            Some(before) => !self.descends(&id, &before.id).await?,
            None => false,
        };
        Ok(Commit { id, author, subject, committed, rewritten })
    }

    /// Whether `before` is part of the history of `id`; `false` if it is not in the mirror.
    async fn descends(&self, id: &str, before: &str) -> Result<bool, GitError> {
        if !before.bytes().all(|b| b.is_ascii_hexdigit()) {
            return Ok(false);
        }
        match self.run_local(&["merge-base", "--is-ancestor", before, id], LISTING_BYTES).await {
            Ok(_) => Ok(true),
            Err(GitError::Exited { code: Some(1 | 128), .. }) => Ok(false),
            Err(other) => Err(other),
        }
    }

    /// Whether one of the signers has signed a commit; an error if this cannot be checked.
    pub(super) async fn signed(
        &self,
        commit: &Commit,
        signers: &Signers,
    ) -> Result<bool, MirrorError> {
        let home = self.folder.with_extension("gnupg");

        // Each kind of signature needs its own list; signatures of the other kind are never
        // accepted.
        let (ssh, gpg, allowed) = match signers {
            Signers::Ssh(file) => ("ssh-keygen", "false", file.display().to_string()),
            Signers::Gpg(_) => ("false", "gpg", "/dev/null".to_owned()),
        };
        let options = [
            format!("gpg.ssh.program={ssh}"),
            format!("gpg.program={gpg}"),
            format!("gpg.openpgp.program={gpg}"),
            "gpg.x509.program=false".to_owned(),
            format!("gpg.ssh.allowedSignersFile={allowed}"),
            "gpg.minTrustLevel=undefined".to_owned(),
        ];
        let mut arguments: Vec<&str> = Vec::new();
        for option in &options {
            arguments.extend(["-c", option]);
        }

        let mut keyring = Vec::new();
        if let Signers::Gpg(keys) = signers {
            // `gpg` reads keys only from its home directory, so it gets one that contains exactly
            // these.
            self.import(keys, &home).await?;
            keyring.push(("GNUPGHOME", home.clone().into_os_string()));
        }

        arguments.extend(["verify-commit", &commit.id]);
        let limits =
            GitLimits { within: LOCAL_GIT_TIMEOUT, output_bytes: LISTING_BYTES, folder: None };
        let verdict = self.git_with(&arguments, &keyring, limits).await;
        let _ = fs::remove_dir_all(&home);

        match verdict {
            Ok(_) => Ok(true),
            Err(GitError::Exited { complaint, .. }) if !complaint.contains("cannot run") => {
                Ok(false)
            }
            Err(other) => Err(other.into()),
        }
    }

    /// Creates a home directory for `gpg` that contains only the given public keys.
    async fn import(&self, keys: &Path, home: &Path) -> Result<(), MirrorError> {
        use std::os::unix::fs::DirBuilderExt;

        let _ = fs::remove_dir_all(home);
        let trouble = |why: String| MirrorError {
            sentence: format!("the keys of {} cannot be read: {why}", keys.display()),
            remedy: Some("write them with gpg --export, and install gpg: apt install gpg"),
            too_large: false,
        };

        fs::DirBuilder::new().mode(0o700).create(home).map_err(|why| trouble(why.to_string()))?;
        program::gpg_import(home, keys, LOCAL_GIT_TIMEOUT).await.map_err(trouble)
    }
}
