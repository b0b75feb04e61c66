//! The signals that reach the command line while it waits for a host or for its program.

use std::fs::{self, File};

use nix::sys::signal::Signal::{self, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2};
use nix::unistd::{getpgrp, tcgetpgrp};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::mpsc;

pub struct Signals {
    received: mpsc::Receiver<Signal>,
    /// Whether one of them has asked the command to end.
    was_interrupted: bool,
}

impl Signals {
    /// From now on these signals no longer end the process.
    pub fn listen() -> std::io::Result<Signals> {
        let (sender, received) = mpsc::channel(8);
        let all = [SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2];
        for kind in all.into_iter().filter(|kind| !is_ignored(*kind)) {
            let (mut stream, sender) = (signal(SignalKind::from_raw(kind as i32))?, sender.clone());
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

/// Whether a key at the terminal sends this signal to the program too. It must not get it twice:
/// Terraform, for one, takes a second Ctrl-C as the order to quit without saving its state.
pub fn comes_from_terminal(kind: Signal) -> bool {
    matches!(kind, SIGINT | SIGQUIT)
        && File::open("/dev/tty").is_ok_and(|terminal| tcgetpgrp(terminal) == Ok(getpgrp()))
}

/// Whether the caller has chosen to ignore a signal, as `nohup` does. The program inherits that.
fn is_ignored(kind: Signal) -> bool {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let mask = mask.and_then(|digits| u64::from_str_radix(digits.trim(), 16).ok());
    mask.is_some_and(|mask| mask & (1 << (kind as i32 - 1)) != 0)
}
