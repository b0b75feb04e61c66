//! Runs the `git` program with limits and in a controlled environment.
//!
//! git supports ssh with the owner's keys, credential helpers and proxies, which a library does
//! worse. But many settings influence it, so it runs without prompts, hooks, editor, pager or
//! background processes, and only with the transport of the owner's URL. It has its own process
//! group, which is killed as a whole at a limit, because `ssh` and `index-pack` are its children.

use std::convert::Infallible;
use std::ffi::{OsStr, OsString};
use std::fs;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::process::{Child, Command};

use crate::process::ProcessGroup;

/// How often the size of a running fetch is measured.
const SIZE_CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// Larger than any file in a repository of policies, in git's notation.
const ALLOCATED_AT_ONCE: &str = "256m";
/// How much of git's error output is kept.
const COMPLAINT_BYTES: usize = 16 << 10;
/// How long to wait for error output after git has ended; one of its children may keep the pipe
/// open.
const STDERR_GRACE: Duration = Duration::from_millis(300);
/// The longest sentence made from the error output.
const SENTENCE_CHARACTERS: usize = 300;

/// Environment variables passed to git: for its own files, the owner's `.gitconfig` and `.ssh`, an
/// ssh agent, a proxy, and systemd's credentials for a credential helper.
const INHERITED_VARIABLES: &[&str] = &[
    "PATH",
    "HOME",
    "XDG_CONFIG_HOME",
    "SSH_AUTH_SOCK",
    "CREDENTIALS_DIRECTORY",
    "http_proxy",
    "https_proxy",
    "no_proxy",
    "all_proxy",
    "HTTPS_PROXY",
    "NO_PROXY",
    "ALL_PROXY",
];

/// Options that override the owner's configuration.
const FORCED_OPTIONS: &[&str] = &[
    "core.hooksPath=/dev/null",
    "core.fsmonitor=false",
    "fetch.recurseSubmodules=false",
    "submodule.recurse=false",
    // These prevent maintenance, also in the background.
    "gc.auto=0",
    "maintenance.auto=false",
    "log.showSignature=false",
    "pack.threads=1",
    // These end transfers from a server that has stopped sending.
    "http.lowSpeedLimit=100",
    "http.lowSpeedTime=20",
    // The mirror may belong to another user, for example if root runs `spot`.
    "safe.directory=*",
];

/// Why a git command failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GitError {
    /// It could not be started.
    Absent(String),
    TimedOut(Duration),
    /// It exceeded its size limit.
    TooLarge(u64),
    /// It ended with this code and complaint.
    Exited {
        code: Option<i32>,
        complaint: String,
    },
}

/// The limits of a command.
#[derive(Clone, Copy, Debug)]
pub struct GitLimits<'a> {
    pub within: Duration,
    /// The size limit of its output.
    pub output_bytes: u64,
    /// The folder that it fills, and the size limit of that.
    pub folder: Option<(&'a Path, u64)>,
}

/// Runs git and returns its output.
pub async fn git(
    arguments: &[&OsStr],
    environment: &[(&str, OsString)],
    limits: GitLimits<'_>,
) -> Result<Vec<u8>, GitError> {
    let mut command = Command::new("git");
    for option in FORCED_OPTIONS {
        command.args(["-c", option]);
    }
    command.args(arguments).env_clear();

    for name in INHERITED_VARIABLES {
        if let Some(value) = std::env::var_os(name) {
            command.env(name, value);
        }
    }
    command.env("LC_ALL", "C").env("GIT_TERMINAL_PROMPT", "0").env("GIT_LITERAL_PATHSPECS", "1");
    command.env("GIT_NO_REPLACE_OBJECTS", "1").env("GIT_OPTIONAL_LOCKS", "0");
    // A pack of a few KiB may unpack to many GiB.
    command.env("GIT_ALLOC_LIMIT", ALLOCATED_AT_ONCE);
    for (name, value) in environment {
        command.env(name, value);
    }

    run_to_end(command, limits).await
}

/// Imports public keys from a file into a `gpg` home directory; the error is a sentence.
pub async fn gpg_import(home: &Path, keys: &Path, within: Duration) -> Result<(), String> {
    let mut command = Command::new("gpg");
    command.args(["--batch", "--quiet", "--no-autostart", "--import", "--"]).arg(keys);
    command.env_clear().env("LC_ALL", "C").env("GNUPGHOME", home);
    command.envs(std::env::var_os("PATH").map(|path| ("PATH", path)));

    let limits = GitLimits { within, output_bytes: 1 << 20, folder: None };
    run_to_end(command, limits).await.map(|_| ()).map_err(|failed| match failed {
        GitError::Absent(why) => why,
        GitError::TimedOut(_) | GitError::TooLarge(_) => "gpg did not finish".into(),
        GitError::Exited { complaint, .. } => complaint,
    })
}

async fn run_to_end(mut command: Command, limits: GitLimits<'_>) -> Result<Vec<u8>, GitError> {
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let child = command
        .process_group(0)
        .kill_on_drop(true)
        .spawn()
        .map_err(|why| GitError::Absent(why.to_string()))?;
    let mut running = RunningProgram { group: ProcessGroup::of(&child), child };

    tokio::time::timeout(limits.within, running.finish(limits))
        .await
        .unwrap_or(Err(GitError::TimedOut(limits.within)))
}

struct RunningProgram {
    /// Declared first, so that the group is killed while its leader still has its process id.
    group: ProcessGroup,
    child: Child,
}

impl RunningProgram {
    async fn finish(&mut self, limits: GitLimits<'_>) -> Result<Vec<u8>, GitError> {
        let mut output = self.child.stdout.take().expect("it was piped");
        let mut complaints = self.child.stderr.take().expect("it was piped");
        let mut stderr_bytes = Vec::new();

        let ended = {
            let child = &mut self.child;
            let work = async {
                let printed = read_limited(&mut output, limits.output_bytes).await?;
                let status = child.wait().await.map_err(|why| GitError::Absent(why.to_string()))?;
                Ok((printed, status))
            };
            let drain = async {
                collect_stderr(&mut complaints, &mut stderr_bytes).await;
                std::future::pending::<Infallible>().await
            };
            tokio::select! {
                ended = work => ended?,
                full = until_too_large(limits.folder) => return Err(GitError::TooLarge(full)),
                never = drain => match never {},
            }
        };

        // The program ended by itself, so there is nothing to kill.
        self.group.disarm();
        let rest = collect_stderr(&mut complaints, &mut stderr_bytes);
        let _timed_out = tokio::time::timeout(STDERR_GRACE, rest).await;

        let (printed, status) = ended;
        if status.success() {
            Ok(printed)
        } else {
            Err(GitError::Exited { code: status.code(), complaint: main_line(&stderr_bytes) })
        }
    }
}

async fn read_limited(from: &mut (impl AsyncRead + Unpin), most: u64) -> Result<Vec<u8>, GitError> {
    let mut bytes = Vec::new();
    from.take(most + 1)
        .read_to_end(&mut bytes)
        .await
        .map_err(|why| GitError::Absent(why.to_string()))?;
    if bytes.len() as u64 > most { Err(GitError::TooLarge(most)) } else { Ok(bytes) }
}

/// Reads the error output to its end, so that the pipe never fills up, and keeps its beginning.
async fn collect_stderr(from: &mut (impl AsyncRead + Unpin), stderr_bytes: &mut Vec<u8>) {
    let mut part = [0; 4096];
    while let Ok(read @ 1..) = from.read(&mut part).await {
        let room = COMPLAINT_BYTES.saturating_sub(stderr_bytes.len());
        stderr_bytes.extend_from_slice(&part[..read.min(room)]);
    }
}

/// Returns the limit once the folder exceeds it.
async fn until_too_large(folder: Option<(&Path, u64)>) -> u64 {
    let Some((folder, most)) = folder else { return std::future::pending().await };
    let mut tick = tokio::time::interval(SIZE_CHECK_INTERVAL);
    loop {
        tick.tick().await;
        if bytes_in(folder) > most {
            return most;
        }
    }
}

/// The size of a folder and its subfolders in bytes.
pub fn bytes_in(folder: &Path) -> u64 {
    let mut folders = vec![folder.to_owned()];
    let mut bytes = 0;
    while let Some(folder) = folders.pop() {
        // Files that disappear meanwhile are not counted.
        for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
            match entry.metadata() {
                Ok(found) if found.is_dir() => folders.push(entry.path()),
                Ok(found) => bytes += found.len(),
                Err(_) => {}
            }
        }
    }
    bytes
}

/// The most informative line: git's own `fatal:` or `error:`, otherwise the last one.
fn main_line(stderr_bytes: &[u8]) -> String {
    let text = String::from_utf8_lossy(stderr_bytes);
    let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    let marked = |mark: &str| {
        lines.iter().find(|line| line.starts_with(mark)).map(|line| line[mark.len()..].trim())
    };

    // For ssh errors, git itself only reports that it "could not read from remote repository".
    let line = match marked("fatal:") {
        Some(vague) if vague.starts_with("Could not read from remote") => {
            let from_ssh = lines.iter().take_while(|line| !line.starts_with("fatal:"));
            from_ssh.last().copied()
        }
        Some(clear) => Some(clear),
        None => marked("error:").or(lines.last().copied()),
    };
    line.unwrap_or("it did not say why").chars().take(SENTENCE_CHARACTERS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run(arguments: &[&str], limits: GitLimits<'_>) -> Result<Vec<u8>, GitError> {
        let arguments: Vec<&OsStr> = arguments.iter().map(OsStr::new).collect();
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(git(&arguments, &[], limits))
    }

    const LIMITS: GitLimits<'static> =
        GitLimits { within: Duration::from_secs(30), output_bytes: 1 << 20, folder: None };

    #[test]
    fn output_and_errors_of_a_program_are_returned() {
        assert!(run(&["version"], LIMITS).unwrap().starts_with(b"git version"));

        let Err(GitError::Exited { code, complaint }) = run(&["cat-file", "blob", "abc"], LIMITS)
        else {
            panic!("there is no such blob")
        };
        assert_eq!(code, Some(128));
        assert!(!complaint.is_empty() && !complaint.starts_with("fatal"), "{complaint}");

        assert_eq!(
            run(&["version"], GitLimits { output_bytes: 3, ..LIMITS }),
            Err(GitError::TooLarge(3)),
            "more than was allowed"
        );
    }

    #[test]
    fn a_call_ends_with_git_unless_a_child_keeps_the_error_output_open() {
        let limits = GitLimits { within: STDERR_GRACE, ..LIMITS };
        // On a busy machine, a single call may take this long by itself.
        assert!((0..20).any(|_| run(&["version"], limits).is_ok()), "each call waited");

        let lingering = "alias.x=!echo 'fatal: no' >&2; sleep 5 >/dev/null & exit 3";
        let limits = GitLimits { within: Duration::from_secs(4), ..LIMITS };
        let failed = GitError::Exited { code: Some(3), complaint: "no".into() };
        assert_eq!(run(&["-c", lingering, "x"], limits), Err(failed));
    }

    /// An alias that would run for an hour, with a child process.
    #[test]
    fn at_the_time_limit_all_child_processes_are_killed() {
        let folder = tempfile::tempdir().unwrap();
        let fifo = folder.path().join("fifo");
        nix::unistd::mkfifo(&fifo, nix::sys::stat::Mode::S_IRWXU).unwrap();

        // Every process that has the pipe open for writing is still alive.
        let alias = format!("alias.x=!exec 7<>{}; cat <&7 & cat <&7", fifo.display());
        let limits = GitLimits { within: Duration::from_millis(1500), ..LIMITS };
        assert_eq!(run(&["-c", &alias, "x"], limits), Err(GitError::TimedOut(limits.within)));

        let (sender, receiver) = std::sync::mpsc::channel();
        let read = fifo.clone();
        std::thread::spawn(move || {
            let mut read = std::fs::File::open(read).unwrap();
            sender.send(None).unwrap();
            sender.send(Some(std::io::Read::read(&mut read, &mut [0]).unwrap()))
        });

        // Opening for reading blocks until there is a writer. Ours stays open until the reader has
        // started, because the killed processes may close theirs too early.
        let writer = std::fs::OpenOptions::new().write(true).open(fifo).unwrap();
        let within = Duration::from_secs(10);
        assert_eq!(receiver.recv_timeout(within), Ok(None), "it reads");
        drop(writer);
        assert_eq!(receiver.recv_timeout(within), Ok(Some(0)), "the end: every writer is gone");
    }

    #[test]
    fn a_program_that_fills_its_folder_is_killed() {
        let folder = tempfile::tempdir().unwrap();
        let alias = format!(
            "alias.x=!cd {} && i=0; while :; do i=$((i+1)); echo 0123456789 >> big; done",
            folder.path().display()
        );
        let limits = GitLimits { folder: Some((folder.path(), 100)), ..LIMITS };
        assert_eq!(run(&["-c", &alias, "x"], limits), Err(GitError::TooLarge(100)));
    }

    #[test]
    fn the_most_informative_line_of_an_error_is_shown() {
        for (stderr_bytes, expected) in [
            ("warning: x\nfatal: couldn't find remote ref main\n", "couldn't find remote ref main"),
            (
                "git@h: Permission denied (publickey).\nfatal: Could not read from remote repository.\n",
                "git@h: Permission denied (publickey).",
            ),
            ("error: a\nlast\n", "a"),
            ("", "it did not say why"),
        ] {
            assert_eq!(main_line(stderr_bytes.as_bytes()), expected);
        }
    }
}
