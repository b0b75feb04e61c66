//! Where the other programs are installed, and how they are run and waited for.

use std::fmt::Debug;
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::Command;
use std::time::{Duration, Instant};

use spot_testkit::root;
use spot_testkit::running::Running;

use crate::fixture::run;

/// Longer than Home Assistant takes to start on a busy machine.
const LIMIT: Duration = Duration::from_mins(5);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// How much of each program's output a failed test shows.
const LINES_SHOWN: usize = 60;

/// The path of a program that `tests/install-tools` has taken from conda-forge or PyPI.
pub fn installed(program: &str) -> String {
    let directory = std::env::var_os("SPOT_NEIGHBOURS_DIR")
        .map_or_else(|| PathBuf::from("target/neighbours"), PathBuf::from);
    let path = root().join(directory).join(program);
    assert!(path.exists(), "{} is missing; run tests/install-tools neighbours", path.display());
    path.display().to_string()
}

/// The output of a command that must succeed.
#[track_caller]
pub fn output_of(command: &mut Command) -> String {
    let (code, output) = run(command);
    assert_eq!(code, 0, "{command:?}: {output}");
    output
}

/// A program that runs until it is dropped. If the test fails, the end of its output is shown.
pub struct Server {
    name: &'static str,
    process: Running,
}

impl Server {
    pub fn of(name: &'static str, process: Running) -> Server {
        Server { name, process }
    }

    /// Starts `command`, and waits until it listens at `address`.
    pub fn start(name: &'static str, command: &mut Command, address: &str) -> Server {
        let mut server = Server::of(name, Running::start(command));
        wait_until(&format!("{name} listens"), || {
            assert!(server.is_running(), "{name} has ended");
            TcpStream::connect(address)
        });
        server
    }

    /// Ends the program as systemd does, so that it can save its state.
    pub fn stop(&mut self) {
        self.process.signal("TERM");
        wait_until("it has ended", || expect_that(!self.is_running(), self.name));
    }

    /// Its output so far.
    pub fn log(&mut self) -> &[String] {
        self.process.seen.extend(self.process.lines.try_iter());
        &self.process.seen
    }

    fn is_running(&mut self) -> bool {
        self.process.child.try_wait().expect("it was started").is_none()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        if std::thread::panicking() {
            let name = self.name;
            let log = self.log();
            eprintln!("--- {name}\n{}", log[log.len().saturating_sub(LINES_SHOWN)..].join("\n"));
        }
    }
}

/// Repeats `attempt` until it succeeds. Its last error is shown if it never does.
#[track_caller]
#[expect(clippy::disallowed_methods, reason = "the other programs run in real time")]
pub fn wait_until<T, E: Debug>(what: &str, mut attempt: impl FnMut() -> Result<T, E>) -> T {
    let began = Instant::now();
    loop {
        match attempt() {
            Ok(result) => return result,
            Err(seen) => assert!(began.elapsed() < LIMIT, "waited in vain until {what}: {seen:#?}"),
        }
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// For [`wait_until`]: what was `seen` is the result, and an error unless it `is_expected`.
pub fn expect_that<T>(is_expected: bool, seen: T) -> Result<T, T> {
    if is_expected { Ok(seen) } else { Err(seen) }
}
