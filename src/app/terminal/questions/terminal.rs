//! Line editing and menus on a terminal that can redraw its lines.

use std::fmt;
use std::io::{ErrorKind, IsTerminal};

use dialoguer::Input;
use dialoguer::console::{Key, Term};
use dialoguer::theme::Theme;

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
    Input::<String>::with_theme(&Verbatim)
        .with_prompt(last)
        .allow_empty(true)
        .interact_text_on(&terminal)
        .map_err(|error| input_error(error.into()))
}

/// Lets the user pick a row with the arrow keys, or type an answer that `read` turns into a row.
///
/// The menu of `dialoguer` takes `j`, `k` and the space bar as commands, so typing `keep` there
/// would pick the row above the marked one.
pub fn menu(
    rows: &[String],
    mut marked: usize,
    read: impl Fn(&str) -> Result<usize, String>,
) -> anyhow::Result<usize> {
    let terminal = Term::stderr();
    let mut typed = String::new();
    let mut hint = "Use the arrow keys or type a number, then Enter:".to_owned();

    loop {
        let mut text = String::new();
        for (index, row) in rows.iter().enumerate() {
            text += &format!("{} {row}\n", if index == marked { '>' } else { ' ' });
        }
        text += &super::wrapped(&format!("{hint} {typed}"));
        terminal.write_str(&text)?;

        let key = terminal.read_key().map_err(input_error)?;
        terminal.clear_line()?;
        terminal.clear_last_lines(text.matches('\n').count())?;

        match key {
            Key::ArrowDown | Key::Tab => {
                marked = (marked + 1) % rows.len();
                typed.clear();
            }
            Key::ArrowUp | Key::BackTab => {
                marked = (marked + rows.len() - 1) % rows.len();
                typed.clear();
            }
            Key::Char(character) if !character.is_control() => typed.push(character),
            Key::Backspace => drop(typed.pop()),
            Key::Enter if typed.trim().is_empty() => return Ok(marked),
            Key::Enter => match read(typed.trim()) {
                Ok(picked) => return Ok(picked),
                Err(why) => {
                    hint = why;
                    typed.clear();
                }
            },
            _ => {}
        }
    }
}

fn input_error(error: std::io::Error) -> anyhow::Error {
    match error.kind() {
        ErrorKind::Interrupted => super::Interrupted.into(),
        ErrorKind::UnexpectedEof => anyhow::anyhow!(super::INPUT_ENDED),
        _ => error.into(),
    }
}
