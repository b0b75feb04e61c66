//! The sources of policies: a folder of YAML files, or a branch of a git repository.
//!
//! A [`PolicySource`] is polled and returns [`SourceUpdate`]. A valid policy is always complete:
//! all its files come from one state and are checked together. An invalid state is reported once
//! and replaces nothing. The last valid policy is stored in the state folder, so `spot` can restart
//! despite a broken commit or an unreachable repository.

mod branch;
mod cache;
mod checkout;
mod folder;
mod ignored_files;
mod program;

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};
use std::time::Duration;

pub use branch::{Branch, GitTransport, Signers};
use cache::CachedPolicy;
pub use checkout::read_at_revision;
pub use folder::read_folder;
use jiff::Timestamp;
use spot_backend::Stopwatch;
use spot_backend::revision::SHORT_DIGITS;
pub use spot_backend::revision::{Commit, Reachability};
use spot_policy::Policy;
use spot_policy::text::{self, Diagnostic, ParsedPolicy, PolicyFile, Severity};
use spot_yaml::text::{EncodingError, HELP, decoded};

/// The most files of one policy.
const MOST_FILES: usize = 100;
/// The polling interval of a folder. A change counts once two polls have seen it.
const FOLDER_EVERY: Duration = Duration::from_secs(2);

/// The source of the policies, as configured in `spot.yaml`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PolicyOrigin {
    Folder(PathBuf),
    Branch(Box<Branch>),
}

impl fmt::Display for PolicyOrigin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PolicyOrigin::Folder(path) => write!(f, "{}", path.display()),
            PolicyOrigin::Branch(branch) => write!(f, "{branch}"),
        }
    }
}

impl PolicyOrigin {
    /// The policies to use without a service: the current ones of a folder, or the last valid ones
    /// of a branch.
    pub fn in_force(&self, state: &Path) -> PolicyRevision {
        match self {
            PolicyOrigin::Folder(path) => read_folder(path),
            PolicyOrigin::Branch(branch) => match CachedPolicy::read(state, self) {
                Ok(Some(cached)) => {
                    PolicyRevision { files: cached.files, faults: vec![], commit: cached.commit }
                }
                Err(why) => PolicyRevision::absent(branch.path(), why, ""),
                Ok(None) => PolicyRevision::absent(
                    branch.path(),
                    format!("no good commit of {branch} was fetched yet"),
                    "start the service, which fetches it; spot doctor shows what prevents it",
                ),
            },
        }
    }

    /// Whether it accepts only signed commits.
    fn signed(&self) -> bool {
        match self {
            PolicyOrigin::Folder(_) => false,
            PolicyOrigin::Branch(branch) => branch.signers.is_some(),
        }
    }

    /// The newest policies, valid or not; of a branch, those of the last fetch.
    pub async fn newest(&self, state: &Path) -> PolicyRevision {
        match self {
            PolicyOrigin::Folder(path) => read_folder(path),
            PolicyOrigin::Branch(branch) => branch.newest(state).await,
        }
    }
}

/// One state of the policies with all its files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyRevision {
    /// By name.
    pub files: Vec<PolicyFile>,
    /// Files that could not be read, and warnings about files that look like a policy but are
    /// ignored.
    pub faults: Vec<Diagnostic>,
    pub commit: Commit,
}

impl PolicyRevision {
    /// The policy that the files form together, or all faults.
    pub fn read(&self) -> ParsedPolicy {
        text::read_despite(&self.files, &self.faults, None)
    }

    /// The same, with warnings about problems that will occur after `now`.
    pub fn read_from(&self, now: Timestamp) -> ParsedPolicy {
        text::read_despite(&self.files, &self.faults, Some(now))
    }

    /// Every policy file found, including unreadable ones.
    pub fn names(&self) -> Vec<&str> {
        let unread = self
            .faults
            .iter()
            .filter(|fault| fault.severity == Severity::Error)
            .map(|fault| fault.file.as_str())
            .filter(|name| is_policy(Path::new(name)));
        let read = self.files.iter().map(|file| file.name.as_str());
        let names: BTreeSet<&str> = read.chain(unread).collect();
        names.into_iter().collect()
    }

    fn absent(name: &str, why: impl Into<String>, help: &str) -> PolicyRevision {
        let faults = vec![Diagnostic::of_file(name, why, help)];
        PolicyRevision { files: Vec::new(), faults, commit: Commit::default() }
    }
}

/// What changed in a source since the last poll.
#[derive(Clone, Debug, PartialEq)]
pub enum SourceUpdate {
    /// A valid policy, with the warnings it was read with.
    Valid { policy: Box<Policy>, commit: Commit, warnings: Vec<Diagnostic> },
    /// The last valid policy, from before a restart.
    Remembered { policy: Box<Policy>, commit: Commit },
    /// Invalid, unreadable or unsigned; `sentence` gives the first reason with its remedy, and the
    /// number of further ones.
    Refused { sentence: String, faults: Vec<Diagnostic>, files: Vec<PolicyFile> },
}

/// A source of policies that is polled.
#[derive(Debug)]
pub struct PolicySource {
    origin: PolicyOrigin,
    state: PathBuf,
    cached: Option<CachedPolicy>,
    poller: SourcePoller,
}

#[derive(Debug)]
enum SourcePoller {
    Folder(folder::FolderPoller),
    Branch(Box<branch::BranchPoller>),
}

impl PolicySource {
    /// `state` is the folder for the mirror and the last valid policy.
    pub fn new(origin: &PolicyOrigin, state: &Path) -> PolicySource {
        let poller = match origin {
            PolicyOrigin::Folder(path) => SourcePoller::Folder(folder::FolderPoller::new(path)),
            PolicyOrigin::Branch(branch) => {
                SourcePoller::Branch(Box::new(branch::BranchPoller::new(branch, state)))
            }
        };
        let cached = CachedPolicy::read(state, origin).unwrap_or_else(|why| {
            tracing::warn!("{why}");
            None
        });

        PolicySource { cached, origin: origin.clone(), state: state.to_owned(), poller }
    }

    /// The last valid policy, if it still is valid: used until a branch has answered, or while a
    /// folder is invalid.
    pub fn remembered(&self) -> Option<SourceUpdate> {
        if let SourcePoller::Folder(poller) = &self.poller
            && !read_folder(poller.folder()).read().refused()
        {
            return None;
        }

        let cached = self.cached.as_ref()?;
        let policy = text::read(&cached.files).policy?;
        Some(SourceUpdate::Remembered { policy: Box::new(policy), commit: cached.commit.clone() })
    }

    /// Changes since the last call; the first poll of a folder always returns its state.
    pub async fn poll(&mut self) -> Option<SourceUpdate> {
        let in_force = self.cached.as_ref().map(|cached| &cached.commit);
        let found = match &mut self.poller {
            SourcePoller::Folder(poller) => poller.poll().map(evaluate),
            SourcePoller::Branch(poller) => {
                let took = Stopwatch::start();
                let found = poller.fetch(in_force).await;
                branch::log_request(poller.reach().trouble.is_none(), &took);
                found
            }
        }?;
        Some(self.keep_valid(found))
    }

    /// The current state, changed or not: the user who asks for a reload vouches that it is
    /// complete.
    pub async fn reload(&mut self) -> Option<SourceUpdate> {
        match &mut self.poller {
            SourcePoller::Folder(poller) => {
                let found = evaluate(poller.reload());
                Some(self.keep_valid(found))
            }
            SourcePoller::Branch(_) => self.poll().await,
        }
    }

    /// The time until the next poll, which grows with failed attempts.
    pub fn pause(&self) -> Duration {
        match &self.poller {
            SourcePoller::Folder(_) => FOLDER_EVERY,
            SourcePoller::Branch(poller) => poller.pause(),
        }
    }

    /// `None` for a folder, which either exists or is a fault.
    pub fn reach(&self) -> Option<&Reachability> {
        match &self.poller {
            SourcePoller::Folder(_) => None,
            SourcePoller::Branch(poller) => Some(poller.reach()),
        }
    }

    /// Stores a valid policy for a restart, and passes the update on.
    fn keep_valid(&mut self, (update, files): (SourceUpdate, Vec<PolicyFile>)) -> SourceUpdate {
        if let SourceUpdate::Valid { commit, .. } = &update {
            let cached = CachedPolicy::new(&self.origin, commit.clone(), files);
            if let Err(why) = cached.write(&self.state) {
                // The policy is used anyway; only a restart would miss it.
                tracing::warn!("the policies could not be kept for a restart: {why}");
            }
            self.cached = Some(cached);
        }
        update
    }
}

/// The result of reading a state of the policies, with the files used.
fn evaluate(found: PolicyRevision) -> (SourceUpdate, Vec<PolicyFile>) {
    let ParsedPolicy { policy, faults, .. } = found.read();
    let PolicyRevision { files, commit, .. } = found;

    let update = match policy {
        Some(policy) => SourceUpdate::Valid { policy: Box::new(policy), commit, warnings: faults },
        None => {
            let first_error = sentence(&faults);
            let sentence = match commit.author {
                Some(_) => format!("commit {}: {first_error}", commit.named()),
                None => first_error,
            };
            SourceUpdate::Refused { sentence, faults, files: files.clone() }
        }
    };
    (update, files)
}

/// The first error with its remedy, and the number of further ones.
fn sentence(faults: &[Diagnostic]) -> String {
    let errors: Vec<&Diagnostic> =
        faults.iter().filter(|fault| fault.severity == Severity::Error).collect();
    let Some((first, others)) = errors.split_first() else {
        return "the policies were refused without a reason".into();
    };

    let Diagnostic { file, line, column, message, help, .. } = first;
    let remedy = if help.is_empty() { String::new() } else { format!("; {help}") };
    let more = match others.len() {
        0 => String::new(),
        1 => " (and one more error)".to_owned(),
        more => format!(" (and {more} more errors)"),
    };
    format!("{file}:{line}:{column}: {message}{more}{remedy}")
}

/// Whether a file name belongs to a policy: `*.yaml` or `*.yml` in any case, and not hidden.
fn is_policy(path: &Path) -> bool {
    let hidden = path.file_name().is_none_or(|name| name.as_encoded_bytes().starts_with(b"."));
    has_yaml_ending(path) && !hidden
}

fn has_yaml_ending(path: &Path) -> bool {
    path.extension()
        .is_some_and(|end| ["yaml", "yml"].iter().any(|known| end.eq_ignore_ascii_case(known)))
}

fn too_many(folder: &str) -> Diagnostic {
    let help = "keep the policies in a directory of their own";
    let message = format!("more than {MOST_FILES} policy files in one directory");
    Diagnostic::of_file(folder, message, help)
}

fn none_there(folder: &str) -> Diagnostic {
    Diagnostic::of_file(
        folder,
        "there is no policy file in this directory",
        "finish `spot setup`, or write one whose name ends in .yaml or .yml",
    )
}

/// The text of a file, or a fault that says where it is not valid text.
fn text_of(name: &str, bytes: Vec<u8>) -> Result<PolicyFile, Box<Diagnostic>> {
    match decoded(bytes) {
        Ok(text) => Ok(PolicyFile { name: name.to_owned(), text }),
        Err(why @ EncodingError { line, column }) => Err(Box::new(Diagnostic {
            line,
            column,
            ..Diagnostic::of_file(name, why.to_string(), HELP)
        })),
    }
}
