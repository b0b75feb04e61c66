//! A program and all processes that it starts, ended together.
//!
//! Processes that a script or `git` starts (`ssh`, `index-pack`, the other end of a pipe) are not
//! children of `spot`. If only the program itself were killed they would remain, more at every try,
//! until no new process or thread could be started.

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use tokio::process::Child;

/// Killed as a whole when dropped, unless its program has ended by itself.
pub struct ProcessGroup(Option<Pid>);

impl ProcessGroup {
    /// The group of a program that was started with `process_group(0)`.
    pub fn of(program: &Child) -> ProcessGroup {
        ProcessGroup(program.id().and_then(|id| i32::try_from(id).ok()).map(Pid::from_raw))
    }

    /// The program ended by itself. Its process id may soon belong to another process.
    pub fn disarm(&mut self) {
        self.0 = None;
    }
}

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        if let Some(group) = self.0 {
            // An error means that the group has ended already.
            let _gone = killpg(group, Signal::SIGKILL);
        }
    }
}
