//! The program under test in a temporary directory, with its configuration, logs and git repository.

use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context, Result, ensure};
use serde_json::{Map, Value, json};
use tempfile::TempDir;

use crate::description::Description;

const TOKEN_VARIABLE: &str = "SPOT_CLUSTER_TEST_TOKEN";

pub struct Installation {
    program: PathBuf,
    secret: String,
    directory: TempDir,
}

/// A process of `spot`, which gets SIGKILL when it is dropped.
pub struct Process {
    child: Child,
    log: PathBuf,
    /// The position in the log at which its output begins.
    log_start: usize,
}

impl Installation {
    pub fn new(cluster: &Description, program: &Path) -> Result<Installation> {
        let spot = Installation {
            program: program.to_owned(),
            secret: cluster.token.secret()?,
            directory: TempDir::with_prefix("spot-cluster-")?,
        };

        let hosts: Map<_, _> = cluster
            .hosts
            .iter()
            .map(|(name, host)| (name.clone(), json!({ "url": host.url, "pins": host.pins })))
            .collect();
        let config = json!({
            "hosts": hosts,
            "token": { "id": cluster.token.id, "env": TOKEN_VARIABLE },
            "ways": cluster.ways,
            "wake_only": cluster.wake_only,
            "policies": { "git": spot.path().join("origin.git"), "every": "10s" },
            "mode": "act",
            "here": "outside",
            "clock": "trust",
            "state": "state",
            "socket": "spot.sock",
        });
        spot.write_yaml("spot.yaml", config)?;

        fs::create_dir_all(spot.path().join("checkout/policies"))?;
        spot.git(&["init", "--initial-branch=main", "--bare", "../origin.git"])?;
        spot.git(&["init", "--initial-branch=main"])?;
        Ok(spot)
    }

    pub fn path(&self) -> &Path {
        self.directory.path()
    }

    pub fn keep_files(&mut self) {
        self.directory.disable_cleanup(true);
    }

    /// Checks, commits and pushes a policy. Returns the ID of the commit.
    pub fn push(&self, policy: Value) -> Result<String> {
        self.write_yaml("checkout/policies/test.yaml", policy)?;
        output_of(&mut self.command(&["check", "checkout/policies"]))?;

        self.git(&["add", "policies"])?;
        self.git(&["commit", "--message=Change the policy"])?;
        self.git(&["push", "../origin.git", "main"])?;
        self.git(&["rev-parse", "HEAD"])
    }

    /// Starts `spot`, and appends its output to the file named `log`.
    pub fn start(&self, arguments: &[&str], log: &str) -> Result<Process> {
        let log = self.path().join(log);
        let mut file = File::options().create(true).append(true).open(&log)?;
        writeln!(file, "$ spot {}", arguments.join(" "))?;
        let log_start = file.metadata()?.len().try_into()?;

        let child = self.command(arguments).stdout(file.try_clone()?).stderr(file).spawn()?;
        Ok(Process { child, log, log_start })
    }

    pub fn status(&self) -> Result<Value> {
        Ok(serde_json::from_str(&output_of(&mut self.command(&["status", "--json"]))?)?)
    }

    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = Command::new(&self.program);
        command
            .args(["--config", "spot.yaml", "--yes"])
            .args(arguments)
            .current_dir(self.path())
            .stdin(Stdio::null())
            .env(TOKEN_VARIABLE, &self.secret)
            // It would send the commands to the user's own service.
            .env_remove("SPOT_URL")
            .env_remove("JOURNAL_STREAM");
        command
    }

    /// Runs git in the working copy, without the user's settings and hooks.
    fn git(&self, arguments: &[&str]) -> Result<String> {
        output_of(
            Command::new("git")
                .args(["-c", "user.name=Test", "-c", "user.email=test@example.org"])
                .args(arguments)
                .current_dir(self.path().join("checkout"))
                .env_clear()
                .env("PATH", std::env::var_os("PATH").unwrap_or_default())
                .env("GIT_CONFIG_NOSYSTEM", "1"),
        )
    }

    fn write_yaml(&self, name: &str, mut document: Value) -> Result<()> {
        remove_nulls(&mut document);
        Ok(fs::write(self.path().join(name), serde_yaml::to_string(&document)?)?)
    }
}

impl Process {
    /// `None` while it runs, and -1 if a signal has ended it.
    pub fn exit_code(&mut self) -> Result<Option<i32>> {
        Ok(self.child.try_wait()?.map(|status| status.code().unwrap_or(-1)))
    }

    pub fn output(&self) -> Result<String> {
        Ok(String::from_utf8_lossy(&fs::read(&self.log)?[self.log_start..]).trim().to_owned())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn output_of(command: &mut Command) -> Result<String> {
    // The command's debug format would show the token.
    let program = command.get_program().display().to_string();
    let output = command.output().with_context(|| format!("cannot run {program}"))?;

    let stdout = String::from_utf8_lossy(&output.stdout);
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{program} failed:\n{stdout}{stderr}");
    Ok(stdout.trim().to_owned())
}

/// Leaves out the optional keys that the description of the cluster does not have.
fn remove_nulls(document: &mut Value) {
    if let Value::Object(entries) = document {
        entries.retain(|_, value| !value.is_null());
        entries.values_mut().for_each(remove_nulls);
    }
}
