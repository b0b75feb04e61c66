//! Follows the first steps of the manual literally: a shell runs every `sh` block of that section
//! in an empty folder, like a new user with two terminals.
//!
//! A block that begins `# a terminal of its own` keeps running; every other one must succeed. Only
//! ports that are already in use on this machine are replaced.

use std::fs;
use std::io::{BufRead, BufReader};
use std::net::{TcpListener, UdpSocket};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

const SECTION: &str = "## First steps without a cluster";
const OF_ITS_OWN: &str = "# a terminal of its own";
const LIMIT: Duration = Duration::from_secs(120);

/// The `sh` blocks of the section, in order.
fn steps() -> Vec<String> {
    let manual = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/getting-started.md");
    let text = fs::read_to_string(manual).expect("there is a manual");
    let (_, section) = text.split_once(SECTION).expect("the section is there");
    let section = section.split("\n## ").next().expect("it has an end");
    let mut steps = Vec::new();
    let mut rest = section;
    while let Some((_, after)) = rest.split_once("```sh\n") {
        let (block, after) = after.split_once("```").expect("a block ends");
        steps.push(block.to_owned());
        rest = after;
    }
    steps
}

/// The ports of the manual are these digits and two more.
const PORTS: u16 = 180;
/// From here on, Linux lends ports to outgoing connections: any program may hold one for a minute.
const EPHEMERAL: u16 = 32768;

/// Replaces ports that are in use.
fn on_free_ports(steps: Vec<String>) -> Vec<String> {
    let free = |port: u16| {
        let at = ("127.0.0.1", port);
        TcpListener::bind(at).is_ok() && UdpSocket::bind(at).is_ok()
    };
    let all_free = |ports: &u16| (6..=9).all(|last| free(ports * 100 + last));
    let ports = (PORTS..EPHEMERAL / 100).find(all_free).expect("four ports are free");
    let (named, taken) = (format!("127.0.0.1:{PORTS}"), format!("127.0.0.1:{ports}"));
    steps.iter().map(|step| step.replace(&named, &taken)).collect()
}

#[test]
fn the_first_steps_listen_at_no_ephemeral_port() {
    let steps = steps().concat();
    let port = |rest: &str| rest.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok();
    let ports: Vec<u16> = steps.split("127.0.0.1:").skip(1).filter_map(port).collect();
    assert!(!ports.is_empty() && ports.iter().all(|port| *port < EPHEMERAL), "{ports:?}");
}

/// A shell that runs one step, with its process group.
struct Shell {
    child: Child,
    lines: Receiver<String>,
    seen: Vec<String>,
}

impl Shell {
    fn start(step: &str, folder: &Path) -> Shell {
        let program = Path::new(env!("CARGO_BIN_EXE_spot")).parent().expect("a folder");
        #[expect(clippy::disallowed_methods, reason = "the shell finds its own programs by it")]
        let path = std::env::var("PATH").unwrap_or_default();
        let mut child = Command::new("bash")
            .args(["-euo", "pipefail", "-c", &format!("exec 2>&1\n{step}")])
            .current_dir(folder)
            .env("PATH", format!("{}:{path}", program.display()))
            .env("NO_COLOR", "1")
            .env("TZ", "UTC")
            .env_remove("JOURNAL_STREAM")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .process_group(0)
            .spawn()
            .expect("a shell starts");
        let (sender, lines) = channel();
        let out = child.stdout.take().expect("piped");
        std::thread::spawn(move || {
            for line in BufReader::new(out).lines().map_while(Result::ok) {
                if sender.send(line).is_err() {
                    return;
                }
            }
        });
        Shell { child, lines, seen: Vec::new() }
    }

    fn says(&mut self, text: &str) {
        loop {
            match self.lines.recv_timeout(LIMIT) {
                Ok(line) => {
                    self.seen.push(line);
                    if self.seen.last().is_some_and(|line| line.contains(text)) {
                        return;
                    }
                }
                Err(_) => panic!("never said `{text}`, but:\n{}", self.seen.join("\n")),
            }
        }
    }

    fn succeeds(mut self, step: &str) -> String {
        while let Ok(line) = self.lines.recv_timeout(LIMIT) {
            self.seen.push(line);
        }
        let status = self.child.wait().expect("it has ended");
        let said = self.seen.join("\n");
        assert!(status.success(), "this step failed:\n{step}\n{said}");
        said
    }
}

impl Drop for Shell {
    fn drop(&mut self) {
        // Kills the shell and all its processes, which may have ended already.
        let family = format!("-{}", self.child.id());
        let _ = Command::new("kill").args(["-s", "KILL", "--", &family]).status();
        let _ = self.child.wait();
    }
}

#[test]
fn the_first_steps_lead_to_a_policy_that_saves() {
    let folder = tempfile::tempdir().expect("a folder");
    let steps = on_free_ports(steps());
    assert!(steps.len() >= 4, "the manual has its steps: {steps:?}");
    let mut running = Vec::new();
    let mut said = String::new();
    for step in &steps {
        if step.starts_with(OF_ITS_OWN) {
            let mut shell = Shell::start(step, folder.path());
            let goes_on = if step.contains("spot simulate") { "serving until" } else { "is ready" };
            shell.says(goes_on);
            running.push(shell);
        } else {
            said += &Shell::start(step, folder.path()).succeeds(step);
            said.push('\n');
        }
    }
    assert!(said.contains("No faults"), "doctor is content: {said}");
    assert!(said.contains("That saves"), "the advice lets a host sleep: {said}");
    assert!(said.contains("test-wake host3"), "the next step is named: {said}");
}
