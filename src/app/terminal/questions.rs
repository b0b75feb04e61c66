//! Questions to the user, each with the flag that answers it in advance.
//!
//! At a terminal, every question without a flag is asked, and Enter accepts the proposal. Without a
//! terminal `--yes` accepts the proposals; all remaining questions are reported at once, by the
//! names of their flags. Keys that were typed before a question is shown do not answer it.

mod progress;
mod terminal;

use std::io::{BufRead, IsTerminal, Write};

use nix::sys::termios::{self, FlushArg, LocalFlags, SetArg};
pub use progress::Progress;
use spot_pve::Secret;
pub use terminal::can_redraw;

use crate::terminal::output::{Console, escaped};

/// A secret of PVE has 36 characters.
const SECRET_AT_MOST_BYTES: usize = 4_096;
const INPUT_ENDED: &str = "the input ended before all questions were answered";

/// The user has pressed Ctrl-C at a question.
#[derive(Debug, thiserror::Error)]
#[error("cancelled")]
pub struct Interrupted;

/// The user has answered neither yes nor no, but wants to go back to the editor.
#[derive(Debug, thiserror::Error)]
#[error("the text is to be edited again")]
pub struct EditAgain;

pub struct Prompter {
    terminal: bool,
    yes: bool,
    /// Whether a yes-or-no question also takes `e`, which results in [`EditAgain`].
    offers_edit: bool,
    /// The flags of the questions that could not be asked.
    missing: Vec<String>,
}

#[derive(Clone, Copy)]
pub struct Prompt<'a> {
    pub flag: &'a str,
    pub text: &'a str,
    /// The value of the flag.
    pub given: Option<&'a str>,
    pub proposal: Option<&'a str>,
}

impl Prompter {
    pub fn new(yes: bool) -> Prompter {
        Prompter {
            terminal: std::io::stdin().is_terminal(),
            yes,
            offers_edit: false,
            missing: Vec::new(),
        }
    }

    pub fn offering_edit(&mut self) -> &mut Prompter {
        self.offers_edit = true;
        self
    }

    /// Whether questions can be asked at a terminal.
    pub fn is_interactive(&self) -> bool {
        self.terminal && !self.yes
    }

    pub fn has_terminal(&self) -> bool {
        self.terminal
    }

    /// Notes that the question of `flag` got no answer, for [`Prompter::all_answered`].
    pub fn missing(&mut self, flag: &str) {
        self.missing.push(flag.to_owned());
    }

    pub fn unanswered(&self) -> bool {
        !self.missing.is_empty()
    }

    /// Ends the command with exit code 2 if questions without an answer remain.
    pub fn all_answered(&self) -> anyhow::Result<()> {
        if self.missing.is_empty() {
            return Ok(());
        }
        anyhow::bail!(
            "there is no terminal for questions, so these options are required:\n  {}\n\
             (--yes accepts the suggested values)",
            self.missing.join("\n  ")
        )
    }

    /// `None`: there was no answer, which [`Prompter::all_answered`] reports later.
    pub fn text<T>(
        &mut self,
        question: Prompt<'_>,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> anyhow::Result<Option<T>> {
        let Prompt { flag, text, given, proposal } = question;
        if let Some(given) = given {
            let name = flag.split(' ').next().unwrap_or(flag);
            return read(given).map(Some).map_err(|why| anyhow::anyhow!("{name}: {why}"));
        }
        if self.yes
            && let Some(proposal) = proposal
        {
            return read(proposal).map(Some).map_err(anyhow::Error::msg);
        }
        if !self.terminal {
            self.missing(flag);
            return Ok(None);
        }

        loop {
            let offer = proposal.map(|proposal| format!(" [{proposal}]")).unwrap_or_default();
            let answer = read_line(&format!("{text}{offer}: "))?;
            let answer = match (answer.trim(), proposal) {
                ("", Some(proposal)) => proposal.to_owned(),
                (answer, _) => answer.to_owned(),
            };
            if answer.is_empty() {
                prompt("  An answer is needed here.\n")?;
                continue;
            }
            match read(&answer) {
                Ok(value) => return Ok(Some(value)),
                Err(why) => prompt(&format!("  {why}\n"))?,
            }
        }
    }

    /// A question at a terminal that may be left without an answer.
    pub fn optional<T>(
        &mut self,
        text: &str,
        read: impl Fn(&str) -> Result<T, String>,
    ) -> anyhow::Result<Option<T>> {
        loop {
            let answer = read_line(&format!("{text}: "))?;
            let answer = answer.trim();
            if answer.is_empty() {
                return Ok(None);
            }
            match read(answer) {
                Ok(value) => return Ok(Some(value)),
                Err(why) => prompt(&format!("  {why}\n"))?,
            }
        }
    }

    /// Reports a wrong answer. `Ok` means that the caller asks again. If the answer was `given` by
    /// a flag, or nobody can be asked, `why` is returned and ends the command.
    pub fn again(&self, given: bool, why: anyhow::Error) -> anyhow::Result<()> {
        if given || !self.is_interactive() { Err(why) } else { prompt(&format!("  {why:#}\n")) }
    }

    /// A yes-or-no choice; `--yes` accepts the proposal, which is no.
    pub fn decide(
        &mut self,
        flag: &str,
        text: &str,
        given: Option<bool>,
    ) -> anyhow::Result<Option<bool>> {
        match (given, self.yes) {
            (Some(given), _) => Ok(Some(given)),
            (None, true) => Ok(Some(false)),
            (None, false) => self.yes_or_no(flag, text, Some(false)),
        }
    }

    /// A yes-or-no choice whose proposal is yes, which Enter and `--yes` accept.
    pub fn accept(&mut self, flag: &str, text: &str) -> anyhow::Result<Option<bool>> {
        if self.yes { Ok(Some(true)) } else { self.yes_or_no(flag, text, Some(true)) }
    }

    /// Asks before something is changed. Enter alone is no answer; `--yes` is.
    pub fn consent(&mut self, flag: &str, text: &str) -> anyhow::Result<Option<bool>> {
        if self.yes { Ok(Some(true)) } else { self.yes_or_no(flag, text, None) }
    }

    /// The index of one of `items`, which the user picks at a terminal. Enter takes `proposal`.
    pub fn menu(&mut self, text: &str, items: &[String], proposal: usize) -> anyhow::Result<usize> {
        if !self.is_interactive() {
            return Ok(proposal);
        }

        let items: Vec<String> = items.iter().map(|item| escaped(item)).collect();
        let read = |answer: &str| chosen_item(&items, answer);
        let rows = items.iter().zip(1..).map(|(item, number)| format!("{number}. {item}"));

        if can_redraw() {
            discard_early_keys();
            prompt(&format!("{text}\n"))?;
            let rows: Vec<_> =
                rows.map(|row| wrapped(&format!("     {row}")).trim_start().to_owned()).collect();
            let picked = terminal::menu(&rows, proposal, read)?;
            prompt(&format!("> {}\n", items[picked]))?;
            return Ok(picked);
        }

        for row in rows {
            prompt(&format!("  {row}\n"))?;
        }
        Ok(self.optional(&format!("{text} [{}]", proposal + 1), read)?.unwrap_or(proposal))
    }

    /// Yes or no, only by a person at a terminal. Enter alone is no answer, because a no ends the
    /// command.
    pub fn confirm_in_person(&mut self, flag: &str, text: &str) -> anyhow::Result<Option<bool>> {
        self.yes_or_no(flag, text, None)
    }

    fn yes_or_no(
        &mut self,
        flag: &str,
        text: &str,
        proposal: Option<bool>,
    ) -> anyhow::Result<Option<bool>> {
        if !self.terminal {
            self.missing(flag);
            return Ok(None);
        }

        let offer = match proposal {
            Some(true) => "Y/n",
            Some(false) => "y/N",
            None => "y/n",
        };
        loop {
            let answer = read_line(&format!("{text} [{offer}] "))?;
            match answer.trim() {
                "" if proposal.is_some() => return Ok(proposal),
                "" => prompt("  An answer is needed here.\n")?,
                "e" | "E" | "edit" if self.offers_edit => return Err(EditAgain.into()),
                answer => match yes_or_no(answer) {
                    Ok(is_yes) => return Ok(Some(is_yes)),
                    Err(why) => prompt(&format!("  {why}\n"))?,
                },
            }
        }
    }

    /// Reads a secret without echo.
    pub fn secret(&mut self, flag: &str, text: &str) -> anyhow::Result<Option<Secret>> {
        if !self.terminal {
            self.missing(flag);
            return Ok(None);
        }
        loop {
            let typed = read_without_echo(&format!("{text}: "))?;
            prompt("\n")?;
            if !typed.is_empty() {
                return Ok(Some(Secret::new(typed)));
            }
        }
    }
}

/// The index of the one item that has this number, or begins with these whole words.
fn chosen_item(items: &[String], answer: &str) -> Result<usize, String> {
    let answer = answer.to_lowercase();
    let mut named = items.iter().enumerate().filter(|(index, item)| {
        answer.parse() == Ok(index + 1) || begins_with_words(&item.to_lowercase(), &answer)
    });
    match (named.next(), named.next()) {
        (Some((index, _)), None) => Ok(index),
        _ => Err(format!("Answer with a number from 1 to {}.", items.len())),
    }
}

/// `move it` begins with the word `move`, but `move-once` and `moves` do not.
fn begins_with_words(text: &str, words: &str) -> bool {
    let Some(rest) = text.strip_prefix(words) else { return false };
    !rest.starts_with(|c: char| c.is_alphanumeric() || c == '-')
}

pub fn yes_or_no(text: &str) -> Result<bool, String> {
    match text.to_lowercase().as_str() {
        "y" | "yes" => Ok(true),
        "n" | "no" => Ok(false),
        _ => Err(format!("`{text}` is neither yes nor no")),
    }
}

fn prompt(text: &str) -> anyhow::Result<()> {
    let mut err = std::io::stderr();
    err.write_all(wrapped(text).as_bytes())?;
    Ok(err.flush()?)
}

/// One line, wrapped between words at the terminal's width. Trailing whitespace is kept: a line
/// break, or the space before the answer. Control characters are escaped, because names from the
/// cluster may contain anything.
pub fn wrapped(text: &str) -> String {
    let end = &text[text.trim_end().len()..];
    let text = text.trim_end();
    let (empty_lines, text) = text.split_at(text.len() - text.trim_start_matches('\n').len());
    let indent = &text[..text.len() - text.trim_start().len()];
    let console = Console::stdout(crate::now());
    format!("{empty_lines}{}{end}", console.wrapped(indent, indent, &escaped(text.trim())))
}

/// Drops keys that were typed before a question: an Enter pressed during a wait would accept the
/// next proposal unseen. If standard error is no terminal, a program sends the answers, perhaps in
/// advance, and they are kept.
fn discard_early_keys() {
    if std::io::stderr().is_terminal() {
        // It fails only if the input is no terminal, and then no key waits.
        let _ = termios::tcflush(std::io::stdin(), FlushArg::TCIFLUSH);
    }
}

/// Asks `question`, and reads one line.
fn read_line(question: &str) -> anyhow::Result<String> {
    discard_early_keys();
    if can_redraw() {
        return terminal::line(&wrapped(question));
    }

    prompt(question)?;
    let mut answer = Vec::new();
    if std::io::stdin().lock().read_until(b'\n', &mut answer)? == 0 {
        anyhow::bail!(INPUT_ENDED);
    }
    Ok(String::from_utf8_lossy(&answer).into_owned())
}

/// Reads one line from the terminal without echo. The terminal neither shows nor interprets input
/// from the question on, because the secret may be pasted at once, and Ctrl-C must not end the
/// program and leave the terminal without echo. The password prompt of `dialoguer` does neither.
fn read_without_echo(question: &str) -> anyhow::Result<String> {
    let stdin = std::io::stdin();
    let before = termios::tcgetattr(&stdin)?;
    let mut no_echo = before.clone();
    no_echo.local_flags &= !(LocalFlags::ECHO | LocalFlags::ICANON | LocalFlags::ISIG);
    termios::tcsetattr(&stdin, SetArg::TCSANOW, &no_echo)?;

    discard_early_keys();
    let typed = prompt(question).and_then(|()| read_until_enter(stdin.lock()));

    termios::tcsetattr(&stdin, SetArg::TCSANOW, &before)?;
    typed
}

fn read_until_enter(from: impl BufRead) -> anyhow::Result<String> {
    const CTRL_C: u8 = 3;
    const CTRL_D: u8 = 4;
    const CTRL_U: u8 = 21;
    const ERASE: [u8; 2] = [8, 127];

    let mut typed = Vec::new();
    for byte in from.bytes() {
        match byte? {
            b'\n' | b'\r' => return Ok(String::from_utf8_lossy(&typed).trim().to_owned()),
            CTRL_C | CTRL_D => anyhow::bail!("cancelled; nothing was done".to_owned()),
            CTRL_U => typed.clear(),
            byte if ERASE.contains(&byte) => {
                typed.pop();
            }
            byte => typed.push(byte),
        }
        anyhow::ensure!(typed.len() <= SECRET_AT_MOST_BYTES, "that is too long for a secret");
    }
    anyhow::bail!(INPUT_ENDED)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_secret_can_be_corrected_while_typing() {
        let typed = |bytes: &[u8]| read_until_enter(bytes);
        assert_eq!(typed(b"secreX\x7ft\n").unwrap(), "secret");
        assert_eq!(typed(b"wrong\x15right\r").unwrap(), "right");
        assert!(typed(b"sec\x03").unwrap_err().to_string().contains("cancelled"));
        assert!(typed(b"sec").is_err());
    }

    #[test]
    fn a_menu_takes_a_number_or_the_words_that_begin_exactly_one_item() {
        let items = ["move it", "move-once", "Keep it on", "Web UI", "Web login"].map(String::from);
        for (answer, index) in [("move", 0), ("move-once", 1), ("keep", 2), ("web ui", 3), ("5", 4)]
        {
            assert_eq!(chosen_item(&items, answer), Ok(index), "{answer}");
        }
        for unclear in ["k", "web", "0", "6", "it"] {
            assert!(chosen_item(&items, unclear).is_err(), "{unclear}");
        }
    }

    #[test]
    fn without_a_terminal_all_open_questions_are_listed() {
        let mut prompter = Prompter { terminal: false, ..Prompter::new(false) };
        let question = |flag, given, proposal| Prompt { flag, text: "?", given, proposal };
        let plain = |text: &str| Ok::<_, String>(text.to_owned());

        assert_eq!(prompter.text(question("--a", Some("x"), None), plain).unwrap().unwrap(), "x");
        assert_eq!(prompter.text(question("--b", None, Some("y")), plain).unwrap(), None);
        assert_eq!(prompter.decide("--c", "?", None).unwrap(), None);
        assert_eq!(prompter.confirm_in_person("--d", "?").unwrap(), None);
        let error = prompter.all_answered().unwrap_err().to_string();
        assert!(error.contains("--b\n  --c\n  --d") && !error.contains("--a"), "{error}");

        let mut yes = Prompter { terminal: false, ..Prompter::new(true) };
        assert_eq!(yes.text(question("--b", None, Some("y")), plain).unwrap().unwrap(), "y");
        assert_eq!(yes.decide("--c", "?", None).unwrap(), Some(false));
        assert_eq!(yes.consent("--e", "?").unwrap(), Some(true));
        assert_eq!(
            yes.confirm_in_person("--d", "?").unwrap(),
            None,
            "--yes vouches for no certificate"
        );
    }
}
