//! Runs a program and reads its output, for tests that use `spot` from outside.
//!
//! The output is read continuously, so that no pipe fills up. Tests wait for a line, never for a
//! time.

use std::io::{BufRead, BufReader, Read};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

/// Longer than any line takes to appear, even on a busy machine.
const LIMIT: Duration = Duration::from_secs(120);

/// A process and its output, killed when dropped.
pub struct Running {
    pub child: Child,
    pub lines: Receiver<String>,
    /// The output so far.
    pub seen: Vec<String>,
}

impl Running {
    pub fn start(command: &mut Command) -> Running {
        let mut child = command
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the program starts");

        let (sender, lines) = channel();
        let streams: [Box<dyn Read + Send>; 2] = [
            Box::new(child.stdout.take().expect("piped")),
            Box::new(child.stderr.take().expect("piped")),
        ];
        for stream in streams {
            let sender = sender.clone();
            std::thread::spawn(move || {
                // Sending fails once the test has dropped the receiver.
                let _ = BufReader::new(stream)
                    .lines()
                    .map_while(Result::ok)
                    .try_for_each(|line| sender.send(line));
            });
        }

        Running { child, lines, seen: Vec::new() }
    }

    /// Waits for a line that contains `text`.
    pub fn says(&mut self, text: &str) -> String {
        loop {
            let Ok(line) = self.lines.recv_timeout(LIMIT) else {
                panic!("never said `{text}`, but:\n{}", self.seen.join("\n"))
            };
            self.seen.push(line.clone());
            if line.contains(text) {
                return line;
            }
        }
    }

    /// Sends a signal, like a terminal or systemd.
    pub fn signal(&self, name: &str) {
        let id = self.child.id().to_string();
        let sent = Command::new("kill").args(["-s", name, &id]).status().expect("kill runs");
        assert!(sent.success(), "it still runs");
    }

    /// Waits for the end; returns the exit code and the whole output.
    pub fn ends(mut self) -> (i32, String) {
        while let Ok(line) = self.lines.recv_timeout(LIMIT) {
            self.seen.push(line);
        }
        let status = self.child.wait().expect("it has ended");
        (status.code().unwrap_or(-1), self.seen.join("\n"))
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
