//! Decides whether the user must confirm a command, and asks.

use std::io::{IsTerminal, Write};

use spot_messages::advice;
use spot_planner::status::ModeCode;
use spot_service::{Command, CommandReply};

use super::previews::{DrainPreview, preview, wait_for_card};
use super::replies::print_reply;
use super::submission::{CONFIRMED, UNCONFIRMED};
use crate::terminal::{Exit, hints, output};

/// The service's reply to a command, after any confirmation.
pub struct Submitted {
    pub reply: CommandReply,
    /// The command was done only in part: leases of others keep the host on.
    pub other_leases_remain: bool,
    /// The effects of the command, unless they were shown with a question.
    effects: Option<DrainPreview>,
}

impl Submitted {
    /// Prints the reply, and below it what will happen to each guest. What keeps a host on is left
    /// to the progress of the command if that `is_followed`.
    pub fn print(&self, is_followed: bool) -> anyhow::Result<Exit> {
        let exit = print_reply(&self.reply)?;
        if let (Exit::Success, Some(effects)) = (exit, &self.effects) {
            effects.print_guests()?;
            if !is_followed {
                effects.print_obstacles()?;
            }
        }
        Ok(exit)
    }

    /// A reply to the command as it was given, with no leases of others left over.
    fn complete(reply: CommandReply) -> Submitted {
        Submitted { reply, other_leases_remain: false, effects: None }
    }

    /// The user has said no.
    fn unconfirmed() -> Submitted {
        let (sentence, remedy) = advice!(COMMANDS, "unconfirmed");
        Submitted::complete(CommandReply::Refused { sentence, remedy: remedy.into() })
    }
}

/// What has been agreed to before a command is sent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Consent {
    /// Nothing: both the preview and the service may lead to a question.
    NotGiven,
    /// The command is sent as confirmed, but a user at a terminal is still asked about its preview.
    ExceptForPreview,
    /// `--yes`: no question is asked.
    Full,
}

impl Consent {
    pub fn from_yes_flag(yes: bool) -> Consent {
        if yes { Consent::Full } else { Consent::NotGiven }
    }
}

/// Sends a command. A user at a terminal must first confirm it if it interrupts a guest,
/// if others have leases, or if `spot` only makes a dry run. Without a terminal the leases of
/// others stay, and an outage only earns a warning.
pub async fn confirm_and_submit(
    command: Command,
    consent: Consent,
    submit: impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<Submitted> {
    let terminal = std::io::stdin().is_terminal();
    let may_ask = terminal && consent != Consent::Full;
    let is_test_wake = matches!(command, Command::TestWake { .. });

    if is_test_wake && may_ask {
        wait_for_card(&command, &submit).await?;
    }
    if may_ask && !agrees_to_release(&command, &submit).await? {
        return Ok(Submitted::unconfirmed());
    }

    let mut effects = preview(&command, &submit).await?;
    // A test wake always needs an answer: if it fails, the host has to be switched on manually.
    if let Some(shown) =
        effects.take_if(|shown| may_ask && (is_test_wake || shown.needs_confirmation()))
    {
        shown.print(&shown.sentences)?;
        return ask_and_submit(command, shown, &submit).await;
    }

    let confirmed = consent != Consent::NotGiven;
    let sentence = match submit(command.clone(), confirmed).await? {
        CommandReply::Confirm { sentence } => sentence,
        reply @ (CommandReply::Accepted { .. }
        | CommandReply::Refused { .. }
        | CommandReply::Preview { .. }) => {
            return Ok(Submitted { effects, ..Submitted::complete(reply) });
        }
    };

    if !terminal && let Some(submitted) = submit_unattended(&command, &submit).await? {
        return Ok(Submitted { effects, ..submitted });
    }
    if let Some(shown) = effects {
        shown.print(&[])?;
    }
    if confirm(&sentence).await? {
        Ok(Submitted::complete(submit(command, CONFIRMED).await?))
    } else {
        Ok(Submitted::unconfirmed())
    }
}

/// Asks before a `spot release` that would cancel the user's bookings. The answer confirms nothing
/// else, so the command is still sent without a confirmation.
async fn agrees_to_release(
    command: &Command,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<bool> {
    if matches!(command, Command::Release { .. })
        && let CommandReply::Preview { caution: Some(caution), .. } =
            submit(Command::Preview { of: Box::new(command.clone()) }, UNCONFIRMED).await?
    {
        return confirm(&caution).await;
    }
    Ok(true)
}

/// Tries to get by without the confirmation that the service wants, because there is no terminal.
/// `None` if the command does need one.
async fn submit_unattended(
    command: &Command,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<Option<Submitted>> {
    // The form of the command that leaves the leases of others alone may need no confirmation.
    if let Some(sparing_others) = command.clone().leaving_others()
        && let reply @ CommandReply::Accepted { .. } = submit(sparing_others, UNCONFIRMED).await?
    {
        let other_leases_remain = matches!(command, Command::Down { .. });
        return Ok(Some(Submitted { other_leases_remain, ..Submitted::complete(reply) }));
    }

    // The service asks to confirm `up` and a test wake only in a dry run or in an outage. In mode
    // `act` it must be an outage, so the command goes ahead, and its reply warns of the outage.
    if matches!(command, Command::Up { .. } | Command::TestWake { .. })
        && let CommandReply::Preview { plan, .. } =
            submit(Command::Preview { of: Box::new(command.clone()) }, UNCONFIRMED).await?
        && plan.mode == ModeCode::Act
    {
        return Ok(Some(Submitted::complete(submit(command.clone(), CONFIRMED).await?)));
    }
    Ok(None)
}

/// Asks the user to agree to the preview that was `shown`, and then sends the command.
async fn ask_and_submit(
    command: Command,
    mut shown: DrainPreview,
    submit: &impl AsyncFn(Command, bool) -> anyhow::Result<CommandReply>,
) -> anyhow::Result<Submitted> {
    loop {
        if !prompt_yes_no("").await? {
            return Ok(Submitted::unconfirmed());
        }

        // Someone may have started to need the host while the prompt was open. The user has
        // not agreed to that, so a worse preview is confirmed again.
        match preview(&command, submit).await? {
            Some(now) if now.is_worse_than(&shown) => {
                output::remark("The situation changed while spot waited for your answer:");
                now.print(&now.sentences)?;
                shown = now;
            }
            Some(_) | None => break,
        }
    }

    Ok(Submitted::complete(match submit(command, CONFIRMED).await? {
        // These sentences have already been shown.
        CommandReply::Accepted { follow, .. } => {
            CommandReply::Accepted { sentences: vec![], follow }
        }
        reply => reply,
    }))
}

/// Asks the user at the terminal for a confirmation. Without a terminal this is an error.
pub async fn confirm(sentence: &str) -> anyhow::Result<bool> {
    let console = output::Console::stdout(crate::now());
    let mut sentence = console.localised(&hints::adapt_commands(&output::escaped(sentence)));
    if !sentence.ends_with('.') {
        sentence.push('.');
    }

    if !std::io::stdin().is_terminal() {
        anyhow::bail!("{sentence} There is no terminal for an answer; confirm it with --yes");
    }
    prompt_yes_no(&format!("{sentence} ")).await
}

/// Asks `Go on?` after `sentence`, which may be empty. The answer is read on another thread,
/// because without a service the turns run in this process and must not be blocked.
pub async fn prompt_yes_no(sentence: &str) -> anyhow::Result<bool> {
    let mut err = std::io::stderr();
    write!(err, "{sentence}Go on? [y/N] ")?;
    err.flush()?;

    let read = || {
        let mut answer = String::new();
        std::io::stdin().read_line(&mut answer).map(|_| answer)
    };
    let answer = tokio::task::spawn_blocking(read).await??;
    Ok(matches!(answer.trim(), "y" | "Y" | "yes"))
}
