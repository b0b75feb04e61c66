//! Line editing and menus, by `dialoguer`, on a terminal that can redraw its lines.

use std::fmt;
use std::io::{ErrorKind, IsTerminal};

use dialoguer::console::Term;
use dialoguer::theme::Theme;
use dialoguer::{Input, Select};
use nix::sys::signal::{SigSet, Signal};
use spot_messages::phrase;

/// Prints a question as it is worded, without punctuation of its own.
struct Verbatim;

impl Theme for Verbatim {
    fn format_input_prompt(
        &self,
        out: &mut dyn fmt::Write,
        question: &str,
        _proposal: Option<&str>,
    ) -> fmt::Result {
        out.write_str(question)
    }

    fn format_input_prompt_selection(
        &self,
        out: &mut dyn fmt::Write,
        question: &str,
        answer: &str,
    ) -> fmt::Result {
        write!(out, "{question}{answer}")
    }
}

/// Whether standard error is a terminal whose cursor can be moved.
pub fn can_redraw() -> bool {
    let capable = std::env::var_os("TERM").is_some_and(|kind| kind != "dumb");
    capable && std::io::stderr().is_terminal()
}

/// Asks a question that is wrapped already. Only its last line is redrawn.
pub fn line(question: &str) -> anyhow::Result<String> {
    let terminal = Term::stderr();
    let (before, last) = question.split_at(question.rfind('\n').map_or(0, |at| at + 1));
    terminal.write_str(before)?;
    let input = Input::<String>::with_theme(&Verbatim).with_prompt(last).allow_empty(true);
    input.interact_text_on(&terminal).map_err(describe)
}

/// A menu hides the cursor, so Ctrl-C takes effect only after the cursor is shown again.
pub fn menu(items: &[String], proposal: usize) -> anyhow::Result<usize> {
    let terminal = Term::stderr();
    let interrupt = SigSet::from(Signal::SIGINT);
    interrupt.thread_block()?;
    let picked = Select::new().items(items).default(proposal).interact_on(&terminal);
    let shown = terminal.show_cursor();
    interrupt.thread_unblock()?;
    shown?;
    picked.map_err(describe)
}

fn describe(error: dialoguer::Error) -> anyhow::Error {
    let error = std::io::Error::from(error);
    match error.kind() {
        ErrorKind::Interrupted => super::Interrupted.into(),
        ErrorKind::UnexpectedEof => anyhow::anyhow!(phrase!(INIT, "ended")),
        _ => error.into(),
    }
}
