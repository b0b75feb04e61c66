//! The one runner of programs, beside those of git and of the clock: a clean environment, a process
//! group of its own, and a time limit.
//!
//! Processes that a script or `git` starts (`ssh`, `index-pack`, the other end of a pipe) are not
//! children of `spot`. If only the program itself were killed they would remain, more at every try,
//! until no new process or thread could be started.

use std::pin::pin;
use std::process::Stdio;
use std::time::Duration;

use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use spot_backend::TransportError;
use spot_backend::link::{Program, ProgramOutput};
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::process::{Child, Command};
use tokio::time::timeout;

/// The variables that a program inherits. The others may contain the secret of the API token.
const INHERITED_VARIABLES: [&str; 6] = ["PATH", "HOME", "LANG", "LC_ALL", "TZ", "SSH_AUTH_SOCK"];
/// Output beyond this is read and dropped.
const LARGEST_BYTES: usize = 1 << 20;
/// The rest of a program's error is cut off.
const LONGEST_COMPLAINT: usize = 160;
/// How long output is still read after a program has ended. What it has left running, such as the
/// master connection of `ssh`, may keep the pipes open for hours.
const OUTPUT_WITHIN: Duration = Duration::from_millis(200);
/// Waits until its input is closed, and then kills its process group.
const GUARD_SCRIPT: &str = "read -r never; kill -s KILL 0";

/// What a program wrote until it ended or was killed.
pub struct Attempt {
    pub ran: ProgramOutput,
    /// If it was killed at its limit, the sentence that says so.
    pub timeout_message: Option<String>,
}

/// Runs a program to its end. At its limit it is killed, with all that it has started.
pub async fn run(program: Program) -> Result<ProgramOutput, TransportError> {
    let Attempt { ran, timeout_message } = attempt(program).await?;
    timeout_message.map_or(Ok(ran), |why| Err(TransportError::Lost(why)))
}

/// Like [`run`], but keeps the output of a program that reaches its limit.
pub async fn attempt(program: Program) -> Result<Attempt, TransportError> {
    let Some((name, arguments)) = program.words.split_first() else {
        return Err(TransportError::Unreached("no program is named".into()));
    };

    let inherited =
        INHERITED_VARIABLES.iter().filter_map(|name| Some((name, std::env::var_os(name)?)));
    let mut child = Command::new(name)
        .args(arguments)
        .env_clear()
        .envs(inherited)
        .envs(program.environment)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .process_group(0)
        .kill_on_drop(true)
        .spawn()
        .map_err(|why| TransportError::Unreached(format!("{name} cannot be run: {why}")))?;
    let mut group = ProcessGroup::of(&child);

    let mut output = Vec::new();
    let mut errors = Vec::new();
    let ended = {
        let stdout = child.stdout.take();
        let stderr = child.stderr.take();
        let mut reading = pin!(async {
            tokio::join!(collect(stdout, &mut output), collect(stderr, &mut errors));
        });
        let mut ending = pin!(timeout(program.limit, child.wait()));
        tokio::select! {
            () = &mut reading => ending.await,
            ended = &mut ending => {
                let _ = timeout(OUTPUT_WITHIN, reading).await;
                ended
            }
        }
    };

    let seconds = program.limit.as_secs();
    let lost = |why| TransportError::Lost(format!("{name} was lost: {why}"));
    let (code, timeout_message) = match ended {
        Ok(status) => {
            let code = status.map_err(lost)?.code();
            group.disarm();
            (code, None)
        }
        Err(_elapsed) => (None, Some(format!("{name} did not end within {seconds} s"))),
    };

    let errors = String::from_utf8_lossy(&errors);
    let last = errors.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default();
    let ran = ProgramOutput {
        code,
        output: String::from_utf8_lossy(&output).into_owned(),
        complaint: last.trim().chars().take(LONGEST_COMPLAINT).collect(),
    };
    Ok(Attempt { ran, timeout_message })
}

/// Reads until the pipe is closed or broken, so that the program never waits for its reader.
async fn collect(pipe: Option<impl AsyncRead + Unpin>, kept: &mut Vec<u8>) {
    let Some(mut pipe) = pipe else { return };
    let mut part = vec![0; 8_192];
    while let Ok(length @ 1..) = pipe.read(&mut part).await {
        kept.extend_from_slice(&part[..length.min(LARGEST_BYTES - kept.len())]);
    }
}

/// The process group of a program. It is killed as a whole when this value is dropped or `spot`
/// dies, unless the program has ended by itself.
pub struct ProcessGroup {
    id: Option<Pid>,
    /// A shell in the group that kills the group if `spot` dies. It notices that by the end of a
    /// pipe which only this process holds open.
    guard: Option<Child>,
}

impl ProcessGroup {
    /// The group of a program that was started with `process_group(0)`.
    pub fn of(program: &Child) -> ProcessGroup {
        let id = program.id().and_then(|id| i32::try_from(id).ok());
        // systemd ends all processes of its unit by itself.
        let is_unit = std::env::var_os("NOTIFY_SOCKET").is_some();
        let guard = if is_unit { None } else { id.and_then(start_guard) };
        ProcessGroup { id: id.map(Pid::from_raw), guard }
    }

    /// Call this when the program has ended by itself. The group is then no longer killed, because
    /// its id may soon belong to another process.
    pub fn disarm(&mut self) {
        self.id = None;
        // The guard is killed before its pipe is closed, so that it spares what was left running.
        if let Some(mut guard) = self.guard.take() {
            let _ = guard.start_kill();
        }
    }
}

/// Without a shell there is no guard, and the program runs all the same.
fn start_guard(group: i32) -> Option<Child> {
    Command::new("/bin/sh")
        .args(["-c", GUARD_SCRIPT])
        .env_clear()
        .process_group(group)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .ok()
}

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        if let Some(group) = self.id {
            // An error means that the group has ended already.
            let _ = killpg(group, Signal::SIGKILL);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    async fn ran(script: &str) -> ProgramOutput {
        let words = ["/bin/sh", "-c", script].map(str::to_owned).to_vec();
        let limit = Duration::from_secs(20);
        run(Program { words, environment: Vec::new(), limit }).await.unwrap()
    }

    #[tokio::test]
    async fn a_program_that_writes_too_much_still_ends_by_itself() {
        let ran = ran("head -c 3000000 /dev/zero && echo done >&2").await;
        assert_eq!((ran.code, ran.output.len()), (Some(0), LARGEST_BYTES));
        assert_eq!(ran.complaint, "done");
    }

    #[tokio::test]
    async fn a_program_ends_when_spot_is_killed() {
        let mut program = Command::new("/bin/sleep").arg("300").process_group(0).spawn().unwrap();
        let mut group = ProcessGroup::of(&program);

        // That is all that the kernel does when it kills this process.
        drop(group.guard.as_mut().unwrap().stdin.take());
        let ended = timeout(Duration::from_secs(60), program.wait()).await.unwrap().unwrap();
        group.disarm();
        assert_eq!(ended.code(), None);
    }

    #[tokio::test]
    async fn a_process_that_is_left_behind_is_not_waited_for() {
        // The loop ends when its pipe is closed.
        let ran = ran("echo first; while echo more >&2; do sleep 1; done & exit 3").await;
        assert_eq!((ran.code, ran.output.as_str()), (Some(3), "first\n"));
    }
}
