//! The signals that reach the command line while it waits for a host or for its program.

use std::fs::{self, File};
use std::os::unix::process::CommandExt;
use std::process::Stdio;
use std::time::Duration;

use nix::sys::signal::Signal::{self, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2};
use nix::unistd::{getpgrp, tcgetpgrp};
use tokio::process::{Child, ChildStdin, Command};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;

/// A signal for the whole process group has ended the witness within this time.
const WITNESS_DIES_WITHIN: Duration = Duration::from_millis(250);
/// Signals that follow each other within this time have one cause.
const SENT_TOGETHER_WITHIN: Duration = Duration::from_millis(50);

pub struct Signals {
    received: mpsc::Receiver<Signal>,
    /// Whether a signal has asked the command to end; all but SIGUSR1 and SIGUSR2 do.
    was_interrupted: bool,
}

impl Signals {
    /// From now on these signals no longer end the process.
    pub fn listen() -> std::io::Result<Signals> {
        let (sender, received) = mpsc::channel(8);
        let all = [SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2];
        for kind in all.into_iter().filter(|kind| !is_ignored(*kind)) {
            let mut stream = signal(SignalKind::from_raw(kind as i32))?;
            let sender = sender.clone();
            tokio::spawn(async move {
                while stream.recv().await.is_some() && sender.send(kind).await.is_ok() {}
            });
        }
        Ok(Signals { received, was_interrupted: false })
    }

    pub async fn next(&mut self) -> Signal {
        let Some(kind) = self.received.recv().await else { return std::future::pending().await };
        self.was_interrupted |= !matches!(kind, SIGUSR1 | SIGUSR2);
        kind
    }

    /// Forgets the signals that came with the last one. `timeout`, for one, signals both its child
    /// and the group.
    pub async fn skip_pending(&mut self) {
        let skip_all = async {
            loop {
                self.next().await;
            }
        };
        let _ = tokio::time::timeout(SENT_TOGETHER_WITHIN, skip_all).await;
    }

    /// The result of `work`, unless the command is asked to end before that.
    pub async fn unless_interrupted<T>(&mut self, work: impl Future<Output = T>) -> Option<T> {
        let mut work = std::pin::pin!(work);
        while !self.was_interrupted {
            tokio::select! {
                biased;
                _ = self.next() => {}
                result = &mut work => return Some(result),
            }
        }
        None
    }
}

/// An idle process in the group of `spot` and the program. The kernel does not say whether a signal
/// was sent to the whole group, but if it was, this process dies of it.
pub struct GroupWitness {
    process: Child,
    /// The witness ends when this is closed, even if `spot` is killed.
    _input: Option<ChildStdin>,
}

impl GroupWitness {
    /// `None` on a system without `cat`, where every signal is forwarded.
    pub fn start() -> Option<GroupWitness> {
        let mut cat = Command::new("cat");
        cat.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        let mut process = cat.spawn().ok()?;
        Some(GroupWitness { _input: process.stdin.take(), process })
    }

    /// Whether the signal that `spot` has just received has reached the rest of its group too.
    pub async fn was_signalled(&mut self) -> bool {
        tokio::time::timeout(WITNESS_DIES_WITHIN, self.process.wait()).await.is_ok()
    }
}

/// Ends this process by SIGINT, which is how a shell script knows that it should stop too. Returns
/// only if there is no shell.
pub fn die_of_sigint() {
    // Safe Rust cannot remove the handler of the signal, but `exec` does.
    let _ = std::process::Command::new("/bin/sh").args(["-c", "kill -INT $$"]).exec();
}

/// Whether a key at the terminal sends this signal to the program too. It must not get it twice:
/// Terraform, for one, takes a second Ctrl-C as the order to quit without saving its state.
pub fn comes_from_terminal(kind: Signal) -> bool {
    matches!(kind, SIGINT | SIGQUIT)
        && File::open("/dev/tty").is_ok_and(|terminal| tcgetpgrp(terminal) == Ok(getpgrp()))
}

/// Whether the caller has chosen to ignore a signal, as `nohup` does. The program inherits that.
fn is_ignored(kind: Signal) -> bool {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    status
        .lines()
        .find_map(|line| line.strip_prefix("SigIgn:"))
        .and_then(|digits| u64::from_str_radix(digits.trim(), 16).ok())
        .is_some_and(|mask| mask & (1 << (kind as i32 - 1)) != 0)
}
