//! Runs the caller's program without a shell, and passes the terminal and signals through.

use std::ffi::OsString;
use std::io::{ErrorKind, stderr, stdout};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::process::ExitStatusExt;

use nix::sys::signal::kill;
use nix::unistd::{Pid, dup2_stdout};
use spot_messages::phrase;
use spot_model::HostName;

use super::signals::{Signals, comes_from_terminal};
use crate::terminal::{hints, output};

/// The exit codes that shells use; the number of the signal is added to the last one.
const NOT_EXECUTABLE: u8 = 126;
const NOT_FOUND: u8 = 127;
const KILLED: i32 = 128;

pub struct Program {
    /// Its path and its arguments.
    words: Vec<OsString>,
    stdout: OwnedFd,
}

impl Program {
    /// From now on `spot` prints to standard error, so a pipe gets only the program's output.
    pub fn new(words: &[OsString]) -> anyhow::Result<Program> {
        let stdout = stdout().as_fd().try_clone_to_owned()?;
        dup2_stdout(stderr())?;
        Ok(Program { words: words.to_vec(), stdout })
    }

    pub fn name(&self) -> String {
        let path = self.words[0].to_string_lossy();
        output::plain(path.rsplit('/').next().unwrap_or_default())
    }

    /// Its words as a shell would take them.
    pub fn line(&self, host: Option<&HostName>) -> String {
        let words = self.words_for(host).into_iter();
        Vec::from_iter(words.map(|word| hints::quoted(&word.to_string_lossy()))).join(" ")
    }

    /// Its words, with `host` in place of `{host}`.
    fn words_for(&self, host: Option<&HostName>) -> Vec<OsString> {
        let words = self.words.iter().map(|word| match word.to_str().zip(host) {
            Some((text, host)) => text.replace("{host}", host.as_str()).into(),
            None => word.clone(),
        });
        words.collect()
    }

    /// Returns its exit code, as a shell would report it.
    pub async fn run(&self, host: Option<&HostName>, signals: &mut Signals) -> anyhow::Result<u8> {
        let words = self.words_for(host);
        let mut command = tokio::process::Command::new(&words[0]);
        let mut child = match command.args(&words[1..]).stdout(self.stdout.try_clone()?).spawn() {
            Ok(child) => child,
            Err(why) => {
                output::remark(&phrase!(COMMANDS, "job/cannot_run", program = self.name(), why));
                return Ok(if why.kind() == ErrorKind::NotFound {
                    NOT_FOUND
                } else {
                    NOT_EXECUTABLE
                });
            }
        };
        let status = loop {
            let signal = tokio::select! {
                status = child.wait() => break status?,
                signal = signals.next() => signal,
            };
            if let Some(id) = child.id().filter(|_| !comes_from_terminal(signal)) {
                // It may have ended in this moment.
                let _ = kill(Pid::from_raw(id.cast_signed()), signal);
            }
        };
        let code = status.code().unwrap_or_else(|| KILLED + status.signal().unwrap_or_default());
        Ok(u8::try_from(code)?)
    }
}
