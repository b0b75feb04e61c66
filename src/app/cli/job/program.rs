//! Runs the caller's program without a shell, and passes the terminal and signals through.

use std::ffi::{OsStr, OsString};
use std::io::{ErrorKind, stderr, stdout};
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::process::ExitStatusExt;
use std::path::Path;

use nix::sys::signal::{Signal, kill};
use nix::unistd::{Pid, dup2_stdout, getpgid, getpgrp};
use spot_model::HostName;

use super::signals::{GroupWitness, Signals, comes_from_terminal};
use crate::terminal::{hints, output};

/// The exit codes that shells use; the number of the signal is added to the last one.
const NOT_EXECUTABLE: u8 = 126;
const NOT_FOUND: u8 = 127;
const KILLED: u8 = 128;

/// Where the C library looks for programs if `PATH` is not set.
const DEFAULT_PATH: &str = "/usr/local/bin:/bin:/usr/bin";

/// Whether `name` is an executable file, or the name of one in `PATH`.
pub fn is_program(name: &OsStr) -> bool {
    let directories = std::env::var_os("PATH").unwrap_or_else(|| DEFAULT_PATH.into());
    which::which_in(name, Some(directories), ".").is_ok()
}

/// How a program has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Ending {
    /// The exit code that a shell would report.
    Code(u8),
    /// It died of SIGINT.
    Interrupted,
}

impl Ending {
    pub fn code(self) -> u8 {
        match self {
            Ending::Code(code) => code,
            Ending::Interrupted => KILLED + Signal::SIGINT as u8,
        }
    }
}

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
        output::escaped(path.rsplit('/').next().unwrap_or_default())
    }

    /// The command line, quoted for a shell.
    pub fn line(&self, host: Option<&HostName>) -> String {
        self.words_for(host)
            .into_iter()
            .map(|word| hints::quoted(&word.to_string_lossy()))
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// Why the program cannot be started for `host`, with the remedy; `None` if it can.
    pub fn why_not_runnable(&self, host: &HostName) -> Option<String> {
        let name =
            self.words_for(Some(host)).into_iter().next().filter(|word| !is_program(word))?;
        let path = Path::new(&name);
        let shown = hints::quoted(&name.to_string_lossy());
        Some(if !path.is_file() {
            format!("there is no program {shown}. Check its name and its path")
        } else if shown.contains('/') {
            format!("{shown} is not executable. Run `chmod +x {shown}`")
        } else {
            format!("{shown} is not in your PATH. Write ./{shown} for the file in this directory")
        })
    }

    /// The path and the arguments, with `host` in place of `{host}`.
    fn words_for(&self, host: Option<&HostName>) -> Vec<OsString> {
        self.words
            .iter()
            .map(|word| match word.to_str().zip(host) {
                Some((text, host)) => text.replace("{host}", host.as_str()).into(),
                None => word.clone(),
            })
            .collect()
    }

    pub async fn run(
        &self,
        host: Option<&HostName>,
        signals: &mut Signals,
    ) -> anyhow::Result<Ending> {
        let mut witness = GroupWitness::start();
        let words = self.words_for(host);
        let mut command = tokio::process::Command::new(&words[0]);
        let mut child = match command.args(&words[1..]).stdout(self.stdout.try_clone()?).spawn() {
            Ok(child) => child,
            Err(why) => {
                output::remark(&format!("{} cannot be run: {why}.", self.name()));
                let is_missing = why.kind() == ErrorKind::NotFound;
                return Ok(Ending::Code(if is_missing { NOT_FOUND } else { NOT_EXECUTABLE }));
            }
        };

        let status = loop {
            let signal = tokio::select! {
                status = child.wait() => break status?,
                signal = signals.next() => signal,
            };
            let Some(id) = child.id().map(|id| Pid::from_raw(id.cast_signed())) else { continue };

            // A signal is forwarded, unless the program has got it too: from the terminal, or as a
            // member of the process group.
            let mut child_got_signal = comes_from_terminal(signal);
            if let Some(process) = &mut witness
                && process.was_signalled().await
            {
                child_got_signal |= getpgid(Some(id)) == Ok(getpgrp());
                signals.skip_pending().await;
                // The signal has killed the witness, so the next signal needs a new one.
                witness = GroupWitness::start();
            }

            if !child_got_signal {
                // This fails only if the program has just ended.
                let _ = kill(id, signal);
            }
        };

        Ok(match status.signal() {
            Some(signal) if signal == Signal::SIGINT as i32 => Ending::Interrupted,
            Some(signal) => Ending::Code(KILLED + u8::try_from(signal)?),
            None => Ending::Code(u8::try_from(status.code().unwrap_or_default())?),
        })
    }
}
