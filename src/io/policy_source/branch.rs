//! A branch of a git repository: fetched into a bare mirror, checked commit by commit, and read
//! blob by blob.
//!
//! Nothing is checked out. Files are read by their object ids, so links in the tree have no effect,
//! no filter runs, and the checked content is exactly what is read. A commit is accepted as a whole
//! or not at all.
//!
//! A branch with a **rewritten** history (it no longer contains the commit in use) is accepted with
//! a notice, because owners amend and force-push. With `verify: signed` the server is not trusted,
//! so the new commit must also be younger than the one in use. Otherwise the server could bring
//! back an old commit with a valid signature.

pub(super) mod mirror;
mod remote_url;
mod tree;

use std::ffi::OsString;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fmt, fs};

use mirror::{Mirror, MirrorError};
use remote_url::RemoteUrl;
use ring::digest::{SHA256, digest};
use spot_backend::Stopwatch;
use spot_policy::text::PolicyFile;

use super::{Commit, PolicyRevision, Reachability, SourceUpdate, evaluate};
use crate::address::{Address, is_address_not_path};

/// The mirror's name in the state folder.
const MIRROR: &str = "policies.git";
/// The longest pause; it doubles after each failure.
const LONGEST_PAUSE: Duration = Duration::from_secs(30 * 60);
const PAUSE_IF_TOO_LARGE: Duration = Duration::from_secs(24 * 3600);
/// The size limit of a listing or a commit's description.
const LISTING_BYTES: u64 = 1 << 20;
/// A mirror that was fetched but could not be read this many times is recreated.
const DAMAGED_AFTER: u32 = 3;

/// A branch of a repository, and how to reach it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Branch {
    /// The URL as git accepts it: never an option or a helper (`ext::`).
    url: RemoteUrl,
    transport: GitTransport,
    name: String,
    /// The folder (or file) in its tree; empty for the root.
    path: String,
    pub every: Duration,
    pub signers: Option<Signers>,
    /// The private key for ssh; by default ssh chooses.
    pub key: Option<PathBuf>,
    pub known_hosts: Option<PathBuf>,
}

/// Whose signatures are accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Signers {
    /// A file of allowed signers, as `ssh-keygen(1)` describes it.
    Ssh(PathBuf),
    /// A file of public keys, as `gpg --export` writes it.
    Gpg(PathBuf),
}

impl Signers {
    /// A hash of the list, to detect changes; `None` if it cannot be read.
    fn fingerprint(&self) -> Option<Vec<u8>> {
        let (Signers::Ssh(file) | Signers::Gpg(file)) = self;
        let mut list = Vec::new();
        fs::File::open(file).ok()?.take(LISTING_BYTES).read_to_end(&mut list).ok()?;
        Some(digest(&SHA256, &list).as_ref().to_vec())
    }
}

/// The only transport that git may use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GitTransport {
    Ssh,
    Https,
    Http,
    Git,
    /// A repository on this machine.
    File,
}

impl GitTransport {
    fn of(url: &str) -> Option<GitTransport> {
        let scheme = url.split_once("://").map(|(scheme, _)| scheme);
        match scheme {
            Some("https") => Some(GitTransport::Https),
            Some("http") => Some(GitTransport::Http),
            Some("ssh") => Some(GitTransport::Ssh),
            Some("git") => Some(GitTransport::Git),
            Some("file") => Some(GitTransport::File),
            Some(_) => None,
            None if url.starts_with('/') => Some(GitTransport::File),
            // `git@host:path` is ssh. A second colon would make it `helper::address`, which is
            // refused.
            None => {
                let (host, path) = url.split_once(':')?;
                let is_allowed = |b: u8| b.is_ascii_alphanumeric() || b"-_.@".contains(&b);
                let host_fits = host.bytes().all(is_allowed) && !host.is_empty();
                (host_fits && !path.is_empty() && !path.starts_with(':'))
                    .then_some(GitTransport::Ssh)
            }
        }
    }

    /// Whether an attacker on the network could change the data.
    pub fn is_insecure(self) -> bool {
        match self {
            GitTransport::Http | GitTransport::Git => true,
            GitTransport::Ssh | GitTransport::Https | GitTransport::File => false,
        }
    }

    /// The value of `GIT_ALLOW_PROTOCOL`. A redirect from http to https is allowed.
    fn allowed(self) -> &'static str {
        match self {
            GitTransport::Ssh => "ssh",
            GitTransport::Https => "https",
            GitTransport::Http => "http:https",
            GitTransport::Git => "git",
            GitTransport::File => "file",
        }
    }
}

impl fmt::Display for Branch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(&self.url.to_string()))
    }
}

impl Branch {
    /// Refuses values that git would misinterpret; the error is a sentence with a remedy.
    pub fn new(url: &str, name: &str, path: &str, every: Duration) -> Result<Branch, String> {
        let transport = checked_transport(url)?;
        if is_address_not_path(name) || is_address_not_path(path) {
            return Err("an address belongs under `git`, not under `branch` or `path`".into());
        }
        if !is_branch_name(name) {
            return Err(format!("`{name}` is not a valid branch name, such as main"));
        }

        let path = path.trim_matches('/');
        let path = if path == "." { "" } else { path };
        if path.split('/').any(|part| part == "..") || path.chars().any(char::is_control) {
            return Err(format!("`{path}` is not a path inside the repository, such as policies/"));
        }

        Ok(Branch {
            url: RemoteUrl::new(url),
            transport,
            name: name.to_owned(),
            path: path.to_owned(),
            every,
            signers: None,
            key: None,
            known_hosts: None,
        })
    }

    /// Identifies the branch in the cache. It is not masked, so it must not be shown.
    pub(super) fn cache_key(&self) -> String {
        self.describe(self.url.reveal())
    }

    fn describe(&self, url: &str) -> String {
        let separator = if self.path.is_empty() { "" } else { ", " };
        format!("branch {} of {url}{separator}{}", self.name, self.path)
    }

    /// The address of the repository, without anything that may be a login.
    pub fn repository(&self) -> String {
        self.url.to_string()
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn path(&self) -> &str {
        if self.path.is_empty() { "." } else { &self.path }
    }

    pub fn transport(&self) -> GitTransport {
        self.transport
    }

    /// The files of the last fetched commit.
    pub async fn newest(&self, state: &Path) -> PolicyRevision {
        let mirror = Mirror { branch: self, folder: state.join(MIRROR) };
        let read = async { mirror.files(mirror.commit(None).await?).await };
        read.await.unwrap_or_else(|MirrorError { sentence, .. }| {
            PolicyRevision::absent(
                self.path(),
                format!("nothing was fetched of {self} yet: {sentence}"),
                "start the service, which fetches it; spot doctor shows what prevents it",
            )
        })
    }

    /// For `spot doctor`: checks that the remote has the branch, without fetching it.
    pub async fn check_remote(&self) -> Result<(), MirrorError> {
        let mirror = Mirror { branch: self, folder: PathBuf::new() };
        let took = Stopwatch::start();
        let found = mirror.remote_id_length().await;
        log_request(found.is_ok(), &took);
        found.map(drop)
    }

    fn environment(&self) -> Vec<(&'static str, OsString)> {
        let mut ssh = OsString::from("ssh -oBatchMode=yes -oConnectTimeout=15");
        if let Some(key) = &self.key {
            ssh.push(" -oIdentitiesOnly=yes -i ");
            ssh.push(quoted(key));
        }
        if let Some(known) = &self.known_hosts {
            ssh.push(" -oStrictHostKeyChecking=yes -oUserKnownHostsFile=");
            ssh.push(quoted(known));
        }

        vec![
            ("GIT_ALLOW_PROTOCOL", self.transport.allowed().into()),
            ("GIT_SSH_COMMAND", ssh),
            ("GIT_SSH_VARIANT", "ssh".into()),
        ]
    }
}

/// Git's own error is left out, because it may quote the URL.
pub(super) fn log_request(succeeded: bool, took: &Stopwatch) {
    let outcome = if succeeded { "OK" } else { "failed" };
    tracing::debug!("request to the git repository: {outcome} after {took}");
}

/// The transport of a URL, unless git would misread the URL or it contains a secret.
/// No error quotes it, because a malformed URL can have a secret anywhere.
fn checked_transport(url: &str) -> Result<GitTransport, String> {
    let transport = if has_blank_or_control(url) { None } else { GitTransport::of(url) };
    let Some(transport) = transport else {
        return Err("`git` is not a repository address: use https://…, ssh://…, git@HOST:PATH or \
                    a full path; helpers such as ext:: are refused"
            .into());
    };

    let after_scheme = url.split_once("://").map_or(url, |(_, rest)| rest);
    let has_scheme = url.contains("://");
    let authority = match url.split_once(':') {
        Some((server, _)) if !has_scheme && server.contains('@') => server,
        Some(_) | None => after_scheme,
    };
    let user = authority.split('/').next().and_then(|host| host.rsplit_once('@'));
    // The user name or the query may contain a token, and the URL is shown in many places.
    let web = url.starts_with("http://") || url.starts_with("https://");
    let has_login = user.is_some_and(|(user, _)| web || user.contains(':'));
    // In `https://ada:pass/word@host`, git would take `pass` for the port.
    let has_login_with_slash = has_scheme
        && RemoteUrl::new(url).split_at_possible_login().is_some()
        && Address::of_url(url).is_none();
    if has_login || has_login_with_slash || (web && url.contains('?')) {
        return Err(
            "the address contains a password; remove it and use git's credential helper".into()
        );
    }

    if url.starts_with('-') || user.map_or(after_scheme, |(_, host)| host).starts_with('-') {
        return Err("the address looks like an option".into());
    }
    Ok(transport)
}

fn is_branch_name(name: &str) -> bool {
    let is_invalid = name.is_empty()
        || has_blank_or_control(name)
        || name.contains(['~', '^', ':', '?', '*', '[', '\\'])
        || name.contains("..")
        || name.contains("@{")
        || name.starts_with(['-', '/', '.'])
        || name.ends_with(['/', '.'])
        || name.ends_with(".lock");
    !is_invalid
}

fn has_blank_or_control(text: &str) -> bool {
    text.chars().any(|c| c.is_control() || c == ' ')
}

/// Quotes a path for the shell in which git runs its ssh command.
fn quoted(path: &Path) -> String {
    shell_words::quote(&path.to_string_lossy()).into_owned()
}

/// A commit is checked again if the list of signers has changed.
#[derive(Debug, PartialEq, Eq)]
struct CheckedCommit {
    id: String,
    signers_hash: Option<Vec<u8>>,
}

/// A branch that is fetched regularly.
#[derive(Debug)]
pub struct BranchPoller {
    branch: Branch,
    mirror: PathBuf,
    /// The last reported commit, valid or not.
    last_reported: Option<CheckedCommit>,
    /// The mirror exceeded its size limit, so it is not downloaded again at every poll.
    too_large: bool,
    reach: Reachability,
}

impl BranchPoller {
    pub fn new(branch: &Branch, state: &Path) -> BranchPoller {
        BranchPoller {
            branch: branch.clone(),
            mirror: state.join(MIRROR),
            last_reported: None,
            too_large: false,
            reach: Reachability::default(),
        }
    }

    pub fn reach(&self) -> &Reachability {
        &self.reach
    }

    /// The pause doubles after each failure, up to a limit.
    pub fn pause(&self) -> Duration {
        if self.too_large {
            return PAUSE_IF_TOO_LARGE;
        }
        let doubled = self.branch.every.saturating_mul(1 << self.reach.failures.min(8));
        doubled.min(LONGEST_PAUSE.max(self.branch.every))
    }

    /// Fetches the branch, and checks the newest commit if it or the list of signers is new.
    pub async fn fetch(
        &mut self,
        in_force: Option<&Commit>,
    ) -> Option<(SourceUpdate, Vec<PolicyFile>)> {
        let mirror = Mirror { branch: &self.branch, folder: self.mirror.clone() };
        let has_fetched = std::cell::Cell::new(false);
        let fetched = async {
            mirror.fetch().await?;
            has_fetched.set(true);

            let signers = self.branch.signers.as_ref().and_then(Signers::fingerprint);
            let checked = CheckedCommit { id: mirror.newest().await?, signers_hash: signers };
            if self.last_reported.as_ref() == Some(&checked) {
                return Ok(None);
            }

            let commit = mirror.commit(in_force).await?;
            let update = self.judge(&mirror, commit, in_force).await?;
            Ok::<_, MirrorError>(Some((checked, update)))
        };

        match fetched.await {
            Ok(found) => {
                self.too_large = false;
                let successes = self.reach.successes + 1;
                self.reach = Reachability { successes, ..Reachability::default() };

                let (checked, update) = found?;
                self.last_reported = Some(checked);
                Some(update)
            }
            Err(error) => {
                self.too_large = error.too_large;
                let message = format!("{} cannot be followed: {}", self.branch, error.describe());
                if self.reach.trouble.as_ref() != Some(&message) {
                    let stays = if in_force.is_some() { "; the policy in force stays" } else { "" };
                    tracing::warn!("{message}{stays}");
                }

                self.reach.failures = self.reach.failures.saturating_add(1);
                // Fetching works but reading keeps failing, so the mirror is damaged. Git does not
                // notice a file that a power cut has emptied, so the mirror is deleted and fetched
                // again.
                if has_fetched.get() && self.reach.failures == DAMAGED_AFTER {
                    mirror.delete();
                }
                self.reach.trouble = Some(message);
                None
            }
        }
    }

    async fn judge(
        &self,
        mirror: &Mirror<'_>,
        commit: Commit,
        in_force: Option<&Commit>,
    ) -> Result<(SourceUpdate, Vec<PolicyFile>), MirrorError> {
        if let Some(signers) = &self.branch.signers {
            // An unfinished check is not a result: the next fetch repeats it.
            if !mirror.signed(&commit, signers).await? {
                return Ok(refused(
                    &commit,
                    "it is not signed by any of the signers in spot.yaml; sign it (git commit \
                     --amend -S) and push it, or add its signer's key",
                ));
            }

            let older = in_force.is_some_and(|before| commit.committed <= before.committed);
            if commit.rewritten && older {
                return Ok(refused(
                    &commit,
                    "the branch was rewritten, and this commit is not younger than the one in \
                     force, so that it may have been brought back by a stranger; sign and push a \
                     new commit",
                ));
            }
        }

        Ok(evaluate(mirror.files(commit).await?))
    }
}

fn refused(commit: &Commit, why: &str) -> (SourceUpdate, Vec<PolicyFile>) {
    let sentence = format!("commit {}: {why}", commit.named());
    (SourceUpdate::Refused { sentence, faults: Vec::new(), files: Vec::new() }, Vec::new())
}

#[cfg(test)]
mod tests;
