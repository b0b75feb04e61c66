//! Messages as the pages show them: with a capital, a full stop, and commands as code.
//!
//! The service words its messages in lower case, so that they can be joined. Every first word gets
//! a capital here, unless it is a name.

use maud::{Markup, html};
use spot_messages::{Span, Text, with_capital};

/// Programs whose names begin sentences, and look like ordinary words.
const PROGRAMS: &str = "corosync ethtool git ha-manager journalctl lxc pct pvecm pvesm pveum qm \
    spot ssh systemctl systemd vzdump";

/// `text` with a capital, unless it begins with a name. Keys, files and addresses are known by
/// their signs and digits.
pub(super) fn capitalised(text: &str, is_name: impl Fn(&str) -> bool) -> String {
    let first = text.split([' ', '\'', ',', ':', ';']).next().unwrap_or_default();
    let is_ordinary = first.chars().all(|letter| letter.is_ascii_lowercase() || letter == '-')
        && !PROGRAMS.split(' ').any(|program| program == first)
        && !is_name(first);
    if !is_ordinary {
        return text.to_owned();
    }

    match first {
        "vm" | "ct" => first.to_ascii_uppercase() + &text[first.len()..],
        _ => with_capital(text),
    }
}

/// `anna` of `anna (at the page)`.
pub(super) fn user_name(by: &str) -> &str {
    by.split_once(" (").map_or(by, |(name, _)| name)
}

/// Shows text between backticks as code, and also the commands that have none.
pub(super) fn with_code(sentence: &str, is_host: impl Fn(&str) -> bool) -> Markup {
    let mut parts: Vec<&str> = sentence.split('`').collect();
    // An unpaired backtick at the end is shown as it is.
    let unpaired = if parts.len().is_multiple_of(2) { parts.pop() } else { None };
    html! {
        @for (place, part) in parts.iter().enumerate() {
            @if place % 2 == 1 { code { (part) } } @else { (with_commands(part, &is_host)) }
        }
        @if let Some(unpaired) = unpaired { "`" (unpaired) }
    }
}

/// Shows the commands in `words` as code. They are first wrapped in backticks, so `words` must have
/// none of its own.
fn with_commands(words: &str, is_host: &dyn Fn(&str) -> bool) -> Markup {
    let mut previous = Span::Words;
    let marked = Text::from(words).reworded(|part, span| {
        match (std::mem::replace(&mut previous, span), span) {
            (Span::Program, _) => {
                let (arguments, rest) = part.split_at(length_of_arguments(part, is_host));
                format!("{arguments}`{rest}")
            }
            (_, Span::Program) => format!("`{part}"),
            (_, Span::Unit(_)) => format!("`{part}`"),
            _ => part.to_owned(),
        }
    });

    html! {
        @for (place, part) in marked.split('`').enumerate() {
            @if place % 2 == 1 { code { (part) } } @else { (part) }
        }
    }
}

/// `words` with the name of a page or a button in place of each command that has one.
pub(super) fn with_names_of_buttons(words: &str, is_host: impl Fn(&str) -> bool) -> String {
    let is_subject = |word: &str| is_host(word) || word == "VMID" || word.parse::<u32>().is_ok();
    let mut reworded = String::new();
    let mut rest = words;
    while let Some((before, after)) = rest.split_once("spot") {
        let length =
            if after.starts_with(' ') { length_of_arguments(after, &is_subject) } else { 0 };
        let (arguments, beyond) = after.split_at(length);
        let (verb, name) = match arguments.split_whitespace().collect::<Vec<_>>()[..] {
            ["status"] => ("open", "the overview".to_owned()),
            ["why", host] if is_host(host) => ("open", format!("the page of {host}")),
            ["why", _guest] => ("open", "the page of its host".to_owned()),
            ["up", "--guest", _guest] => ("press", "the guest's Start button".to_owned()),
            _ => {
                reworded += &format!("{before}spot");
                rest = after;
                continue;
            }
        };

        let (before, beyond) =
            before.strip_suffix('`').zip(beyond.strip_prefix('`')).unwrap_or((before, beyond));
        reworded += &match before.strip_suffix("run ") {
            Some(before) => format!("{before}{verb} {name}"),
            None => format!("{before}{name}"),
        };
        rest = beyond;
    }
    reworded + rest
}

/// How much of the text after `spot` belongs to the command: its verb, hosts and options.
fn length_of_arguments(text: &str, is_host: &dyn Fn(&str) -> bool) -> usize {
    let mut length = 0;
    let mut previous = "";
    for with_punctuation in text.split(' ').skip(1) {
        let word = with_punctuation.trim_end_matches([',', ';', ':', '.', ')', '`']);
        let is_verb = length == 0;
        let is_value = previous.starts_with("--") && word.starts_with(char::is_numeric);
        if !(is_verb || is_value || word.starts_with("--") || is_host(word)) {
            break;
        }

        length += " ".len() + word.len();
        if word != with_punctuation {
            break;
        }
        previous = word;
    }
    length
}

/// The full stop that `text` lacks. A line of YAML gets none, which would be copied with it.
pub(super) fn full_stop(text: &str) -> &'static str {
    if text.is_empty() || text.ends_with(['.', '?', '!', '…']) || text.ends_with("}`") {
        ""
    } else {
        "."
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ordinary_words_get_a_capital_and_names_keep_their_case() {
        for (text, shown) in [
            ("it is always on", "It is always on."),
            ("vm 201 is pinned", "VM 201 is pinned."),
            ("wait, or turn on rig", "Wait, or turn on rig."),
            ("blocked: a backup runs", "Blocked: a backup runs."),
            ("would wake at 07:55", "Would wake at 07:55."),
            ("wake-up packets are lost", "Wake-up packets are lost."),
            ("host3 is off", "host3 is off."),
            ("min_on has not passed", "min_on has not passed."),
            ("spot.yaml was reloaded", "spot.yaml was reloaded."),
            ("anna's lease ended", "anna's lease ended."),
            ("rig is off", "rig is off."),
            ("anna switched it off", "anna switched it off."),
            ("backup is lost", "backup is lost."),
            ("spot doctor shows why", "spot doctor shows why."),
            ("`qm list` must answer", "`qm list` must answer."),
            ("Try again.", "Try again."),
            ("", ""),
        ] {
            let is_name = |word: &str| ["rig", "anna", "backup"].contains(&word);
            assert_eq!(capitalised(text, is_name) + full_stop(text), shown);
        }
    }

    #[test]
    fn a_command_is_replaced_only_if_a_page_or_a_button_does_the_same() {
        for (text, shown) in [
            ("cancel one; spot status lists them", "cancel one; the overview lists them"),
            ("`spot why rig` shows what spot needs", "the page of rig shows what spot needs"),
            ("or run `spot up --guest 201` once", "or press the guest's Start button once"),
            ("run `spot status --verbose`", "run `spot status --verbose`"),
            ("edit spot.yaml, then run spot check", "edit spot.yaml, then run spot check"),
        ] {
            assert_eq!(with_names_of_buttons(text, |word| word == "rig"), shown);
        }
    }

    #[test]
    fn commands_are_shown_as_code_with_and_without_backticks() {
        for (text, shown) in [
            ("spot check shows every error", "<code>spot check</code> shows every error"),
            (
                "run `spot check`, or spot doctor",
                "run <code>spot check</code>, or <code>spot doctor</code>",
            ),
            ("spot up rig --for 1h; then wait", "<code>spot up rig --for 1h</code>; then wait"),
            ("run systemctl reload spot", "run <code>systemctl reload spot</code>"),
            ("spot checks it once more", "spot checks it once more"),
        ] {
            assert_eq!(with_code(text, |word| word == "rig").into_string(), shown);
        }
    }
}
