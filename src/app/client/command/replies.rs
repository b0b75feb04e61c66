//! Prints the replies of the service.

use spot_messages::Text;
use spot_model::HostName;
use spot_service::CommandReply;

use crate::terminal::{Exit, hints, output};

/// Prints sentences of the service, with times in the local zone.
fn print_sentences<'a>(sentences: impl Iterator<Item = &'a Text>) -> anyhow::Result<()> {
    print_on(&output::Console::stdout(crate::now()), sentences)
}

pub(super) fn print_on(
    console: &output::Console,
    sentences: impl Iterator<Item = impl AsRef<str>>,
) -> anyhow::Result<()> {
    for sentence in sentences {
        let text = console.localised(&hints::adapt_commands(&output::escaped(sentence.as_ref())));
        output::line(&console.wrapped("", "  ", &text))?;
    }
    Ok(())
}

/// Prints the service's reply to a command.
pub fn print_reply(reply: &CommandReply) -> anyhow::Result<Exit> {
    match reply {
        CommandReply::Accepted { sentences, .. } => {
            print_sentences(sentences.iter())?;
            Ok(Exit::Success)
        }
        CommandReply::Refused { sentence, remedy } => {
            Ok(print_refused_reply("Not done", sentence, remedy))
        }
        CommandReply::Confirm { sentence } => {
            anyhow::bail!("it still wants a confirmation: {sentence}")
        }
        CommandReply::Preview { .. } => anyhow::bail!("it was only shown, and nothing was done"),
    }
}

/// Prints the reply for one of several hosts on one line, which begins with the outcome for `host`.
pub fn print_reply_for(host: &HostName, reply: &CommandReply) -> anyhow::Result<Exit> {
    match reply {
        CommandReply::Accepted { sentences, .. } => {
            let line = format!("Done for {host}: {}", sentences.join("; "));
            print_on(&output::Console::stdout(crate::now()), std::iter::once(line))?;
            Ok(Exit::Success)
        }
        CommandReply::Refused { sentence, remedy } => {
            Ok(print_refused_reply(&format!("Not done for {host}"), sentence, remedy))
        }
        CommandReply::Confirm { .. } | CommandReply::Preview { .. } => print_reply(reply),
    }
}

fn print_refused_reply(outcome: &str, sentence: &str, remedy: &str) -> Exit {
    let console = output::Console::stdout(crate::now());
    let why = console.localised(&output::escaped(sentence));
    print_refusal(&format!("{outcome}: {why}"), &console.localised(remedy));
    Exit::Failure
}

pub(super) fn print_refusal(sentence: &str, remedy: &str) {
    output::remark(sentence);
    if !remedy.is_empty() {
        output::remark(&format!("  → {}", output::escaped(remedy)));
    }
}
