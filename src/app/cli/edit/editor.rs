//! The user's editor: which one it is, and how it is run.

use std::ffi::{OsStr, OsString};
use std::path::Path;
use std::process::ExitStatus;

use anyhow::Context;
use tokio::process::{Child, Command};

use crate::cli::job::is_program;

/// On Debian and PVE, `editor` is the one that `update-alternatives` has chosen.
const SYSTEM_EDITORS: [&str; 3] = ["editor", "nano", "vi"];
const HOW_TO_CHOOSE: &str = "name one in VISUAL, as in `VISUAL=nano spot edit`";

/// The exit codes with which a shell reports that it could not start a program.
const NOT_STARTED: [i32; 2] = [126, 127];

/// A command line for the shell, as for git and `crontab`: it may have options and quotes.
pub struct Editor(OsString);

impl Editor {
    pub fn find() -> anyhow::Result<Editor> {
        let chosen = ["VISUAL", "EDITOR"]
            .into_iter()
            .filter_map(std::env::var_os)
            .find(|command| !command.to_string_lossy().trim().is_empty());
        let of_system = || {
            SYSTEM_EDITORS.into_iter().find(|name| is_program(OsStr::new(name))).map(OsString::from)
        };

        let command = chosen.or_else(of_system);
        command.map(Editor).with_context(|| format!("no editor was found; {HOW_TO_CHOOSE}"))
    }

    pub fn start(&self, file: &Path) -> anyhow::Result<Child> {
        // Without the trap, Ctrl-C would end the shell while an editor such as `ed` goes on.
        let mut script = OsString::from("trap : INT QUIT; ");
        script.push(&self.0);
        script.push(" \"$1\"");

        let mut shell = Command::new("/bin/sh");
        shell.arg("-c").arg(script).arg("sh").arg(file);
        shell.spawn().context("cannot start /bin/sh for the editor")
    }

    /// An editor fails on purpose to cancel the edit, as with `:cq` in Vim.
    pub fn ensure_success(&self, status: ExitStatus) -> anyhow::Result<()> {
        let editor = self.0.display();
        match status.code() {
            Some(0) => Ok(()),
            Some(code) if NOT_STARTED.contains(&code) => {
                anyhow::bail!("the editor `{editor}` cannot be started; {HOW_TO_CHOOSE}")
            }
            Some(code @ ..128) => anyhow::bail!("the editor ended with exit code {code}"),
            Some(_) | None => anyhow::bail!("the editor was interrupted"),
        }
    }
}
