//! The one reader of sentences that have no spans: it finds their guests, times and commands.

use super::{Span, UnitCommand};

/// After these words, a number is that of a guest.
const GUEST_NOUNS: [&str; 3] = ["guest", "vm", "ct"];

/// The commands that read `spot.yaml`.
const COMMANDS: &str = "advise agenda check doctor down drain edit freeze history init notify \
    plan quorum release reload run setup skip status test-wake undo undrain unfreeze up why";

const UNIT_COMMANDS: [(&str, UnitCommand); 6] = [
    ("systemctl reload spot", UnitCommand::Reload),
    ("systemctl start spot", UnitCommand::Start),
    ("systemctl restart spot", UnitCommand::Restart),
    ("systemctl stop spot", UnitCommand::Stop),
    ("systemctl status spot", UnitCommand::Status),
    ("journalctl -u spot", UnitCommand::Log),
];

/// The parts of `text` in order. None is empty.
pub(super) fn read(text: &str) -> Vec<(&str, Span)> {
    let mut parts = Vec::new();
    let mut after = 0;
    for (start, _) in text.char_indices() {
        let (before, rest) = text.split_at(start);
        if start < after || before.ends_with(char::is_alphanumeric) {
            continue;
        }

        let found = time(rest)
            .or_else(|| guest(before, rest))
            .or_else(|| unit_command(rest))
            .or_else(|| program(before, rest));
        if let Some((length, span)) = found {
            parts.extend([(&text[after..start], Span::Words), (&rest[..length], span)]);
            after = start + length;
        }
    }

    parts.push((&text[after..], Span::Words));
    parts.retain(|(words, _)| !words.is_empty());
    parts
}

pub(super) fn has_word(text: &str, word: &str) -> bool {
    text.match_indices(word).any(|(start, _)| {
        !text[..start].ends_with(is_in_name) && !text[start + word.len()..].starts_with(is_in_name)
    })
}

/// An option such as `--guest` is no noun: a command keeps the number.
pub(super) fn ends_with_guest_noun(text: &str) -> bool {
    let last_word = text.strip_suffix(' ').and_then(|text| text.rsplit(' ').next());
    last_word.is_some_and(|word| GUEST_NOUNS.contains(&word))
}

fn is_in_name(c: char) -> bool {
    c.is_alphanumeric() || "-_@".contains(c)
}

/// The longest beginning of `text` that has only such characters.
fn leading(text: &str, belongs: fn(char) -> bool) -> &str {
    &text[..text.len() - text.trim_start_matches(belongs).len()]
}

fn time(rest: &str) -> Option<(usize, Span)> {
    let word = leading(rest, |c| c.is_ascii_digit() || "-:.T".contains(c));
    let word = rest.get(..=word.len()).filter(|word| word.ends_with('Z'))?;
    Some((word.len(), Span::Time(word.parse().ok()?)))
}

fn guest(before: &str, rest: &str) -> Option<(usize, Span)> {
    let digits = leading(rest, char::is_alphanumeric);
    let number = digits.parse().ok()?;
    if !ends_with_guest_noun(before) {
        return None;
    }
    Some((digits.len(), Span::Guest(number)))
}

fn unit_command(rest: &str) -> Option<(usize, Span)> {
    let quote = if rest.starts_with('`') { "`" } else { "" };
    UNIT_COMMANDS.into_iter().find_map(|(typed, command)| {
        let after = rest.strip_prefix(quote)?.strip_prefix(typed)?.strip_prefix(quote)?;
        (!after.starts_with(is_in_name)).then_some((rest.len() - after.len(), Span::Unit(command)))
    })
}

fn program(before: &str, rest: &str) -> Option<(usize, Span)> {
    let command = leading(rest.strip_prefix("spot ")?, is_in_name);
    let is_in_path = before.ends_with(|c| is_in_name(c) || "./".contains(c));
    let is_command = !is_in_path && COMMANDS.split(' ').any(|known| known == command);
    is_command.then_some(("spot".len(), Span::Program))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_guests_times_and_commands_are_found() {
        for (text, expected) in [
            ("guest 201 → host2 at 2026-11-23T18:00:00Z.", &["201", "2026-11-23T18:00:00Z"][..]),
            ("spot up --guest 201", &["spot"]),
            ("run `systemctl stop spot`", &["`systemctl stop spot`"]),
            ("guest 101a, systemctl stop spot@lab, /run/spot up, spot uploads, 2026→Z", &[]),
        ] {
            let parts = read(text);
            let joined: String = parts.iter().map(|(words, _)| *words).collect();
            assert_eq!(joined, text);

            let found: Vec<_> = parts
                .into_iter()
                .filter(|(_, span)| *span != Span::Words)
                .map(|(words, _)| words)
                .collect();
            assert_eq!(found, expected);
        }
    }

    #[test]
    fn a_longer_name_does_not_name_a_shorter_one() {
        assert!(has_word("pve10 waits for pve1.", "pve1"));
        assert!(!has_word("pve10 waits for old-pve1", "pve1"));
    }
}
