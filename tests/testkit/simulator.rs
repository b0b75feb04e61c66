//! `spot simulate` as a process on loopback, for tests that use `spot` from outside.

use std::process::Command;

use crate::running::Running;

/// A simulated cluster that serves until it is dropped.
pub struct Simulator {
    pub process: Running,
}

impl Simulator {
    /// Serves the `world.yaml` in the working folder of `spot`. Its ports are free ones, unless the
    /// `options` have `--magic`.
    pub fn start(spot: &mut Command, options: &[&str]) -> Simulator {
        spot.args(["simulate", "--world", "world.yaml", "--listen", "127.0.0.1:0"]).args(options);
        if !options.contains(&"--magic") {
            spot.args(["--magic", "127.0.0.1:0"]);
        }

        let mut process = Running::start(spot);
        process.says("serving until");
        Simulator { process }
    }

    /// The `spot.yaml` that it has printed, without a final line break.
    pub fn config(&self) -> String {
        let config = self
            .process
            .seen
            .iter()
            .map(String::as_str)
            .skip_while(|line| *line != "hosts:")
            .take_while(|line| !line.is_empty())
            .collect::<Vec<_>>()
            .join("\n");
        assert!(config.contains("\nwake_only"), "packets would leave this machine:\n{config}");
        config
    }

    /// The address of the API of a host.
    pub fn url(&self, host: &str) -> String {
        self.word(&format!("{host} "), 1)
    }

    /// The fingerprint of the certificate of a host.
    pub fn fingerprint(&self, host: &str) -> String {
        self.word(&format!("{host} "), 2)
    }

    /// Where it receives magic packets.
    pub fn wake_address(&self) -> String {
        self.word("magic packets", 3)
    }

    /// A word of the line that it has printed with this beginning, counted from 0.
    pub fn word(&self, beginning: &str, nth: usize) -> String {
        self.process
            .seen
            .iter()
            .find(|line| line.starts_with(beginning))
            .and_then(|line| line.split_whitespace().nth(nth))
            .expect(beginning)
            .to_owned()
    }
}
