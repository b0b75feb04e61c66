//! The terminal during `spot edit`. No signal ends the program by itself: it ends the present wait
//! with [`Interrupted`], so that the command can still say where the user's text is.

use std::io::{IsTerminal, stdin};
use std::os::unix::process::ExitStatusExt;
use std::path::Path;

use anyhow::Context;
use jiff::SignedDuration;
use nix::sys::signal::Signal::{SIGINT, SIGQUIT, SIGXFSZ};
use nix::sys::termios::{self, SetArg};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::oneshot;

use super::editor::Editor;
use crate::cli::job::Signals;
use crate::terminal::output;
use crate::terminal::questions::{EditAgain, Interrupted, Prompter};

/// An editor that ends sooner may have only passed the file on to a window of its own.
const RETURNS_AT_ONCE_WITHIN: SignedDuration = SignedDuration::from_secs(3);

pub struct Dialog {
    editor: Editor,
    signals: Signals,
    /// `--yes`, which answers only whether to save.
    yes: bool,
    has_left_editor_open: bool,
    has_editor_returned_at_once: bool,
}

impl Dialog {
    pub fn open(yes: bool) -> anyhow::Result<Dialog> {
        anyhow::ensure!(
            stdin().is_terminal(),
            "an editor needs a terminal; use `ssh -t`, or let a script write the file and run `spot \
             check`"
        );

        // With a handler, a write beyond `ulimit -f` fails like one on a full disk. The handler
        // stays installed after its stream is dropped.
        drop(signal(SignalKind::from_raw(SIGXFSZ as i32))?);
        let signals = Signals::listen()?;
        Ok(Dialog {
            editor: Editor::find()?,
            signals,
            yes,
            has_left_editor_open: false,
            has_editor_returned_at_once: false,
        })
    }

    /// Waits until the editor has ended with success.
    pub async fn run_editor(&mut self, file: &Path) -> anyhow::Result<()> {
        let started = crate::now();
        let mut process = self.editor.start(file)?;
        let status = loop {
            tokio::select! {
                status = process.wait() => break status?,
                // Keys belong to the editor, which gets their signals too.
                signal = self.signals.next() => if !matches!(signal, SIGINT | SIGQUIT) {
                    self.has_left_editor_open = true;
                    return Err(Interrupted.into());
                },
            }
        };

        self.has_editor_returned_at_once =
            crate::now().duration_since(started) < RETURNS_AT_ONCE_WITHIN;
        // A hangup can end the shell around the editor before the editor has written its rescue copy.
        self.has_left_editor_open = status.signal().is_some();
        self.signals.skip_pending().await;
        self.editor.ensure_success(status)
    }

    /// Whether the editor may still write its file, or a rescue copy beside it.
    pub fn has_left_editor_open(&self) -> bool {
        self.has_left_editor_open
    }

    pub fn has_editor_returned_at_once(&self) -> bool {
        self.has_editor_returned_at_once
    }

    /// The index of the file that the user picks.
    pub async fn pick_file(&mut self, files: Vec<String>) -> anyhow::Result<usize> {
        self.ask(move |prompter| prompter.menu("Which file do you want to edit?", &files, 0)).await
    }

    pub async fn wants_to_edit_again(&mut self) -> anyhow::Result<bool> {
        let answer = self.ask(|prompter| {
            match prompter.offering_edit().accept("--yes", "Edit it again?") {
                // `e` is the habit from the question whether to save.
                Err(answer) if answer.is::<EditAgain>() => Ok(Some(true)),
                other => other,
            }
        });
        Ok(answer.await? == Some(true))
    }

    /// Fails with [`EditAgain`] if the user wants to go back to the editor.
    pub async fn agrees(&mut self, question: &str) -> anyhow::Result<bool> {
        if self.yes {
            return Ok(true);
        }

        let question = format!("{question} (e edits again)");
        let answer =
            self.ask(move |prompter| prompter.offering_edit().consent("--yes", &question)).await?;
        Ok(answer == Some(true))
    }

    pub async fn unless_interrupted<T>(
        &mut self,
        work: impl Future<Output = T>,
    ) -> Result<T, Interrupted> {
        tokio::select! {
            biased;
            _ = self.signals.next() => Err(Interrupted),
            result = work => Ok(result),
        }
    }

    /// Asks on a thread of its own, because a signal does not end a read from the terminal. The
    /// runtime would wait for one of its own threads when the program ends.
    async fn ask<T: Send + 'static>(
        &mut self,
        question: impl FnOnce(&mut Prompter) -> anyhow::Result<T> + Send + 'static,
    ) -> anyhow::Result<T> {
        let settings = termios::tcgetattr(stdin()).context("the terminal is gone")?;
        let (sender, answer) = oneshot::channel();
        std::thread::spawn(move || {
            let answers_in_advance = false;
            // An error means that nobody waits for the answer any more.
            let _ = sender.send(question(&mut Prompter::new(answers_in_advance)));
        });

        let answer = match self.unless_interrupted(answer).await {
            Ok(answer) => answer?,
            Err(interrupted) => Err(interrupted.into()),
        };
        if answer.is_err() {
            // The question may have left the terminal without echo, and its line unfinished.
            let _ = termios::tcsetattr(stdin(), SetArg::TCSANOW, &settings);
            output::remark("");
        }
        answer
    }
}
