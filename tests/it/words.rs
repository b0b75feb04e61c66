//! The tables of messages are complete, and their rows can be told apart.

use std::collections::BTreeSet;

use spot_messages::{
    BLOCKED, BlockCode, CAUSES, PAGE, REASONS, REFUSALS, REPLIES, ReasonCode, Row, TABLES, Verb,
};

/// What is understood at first reading. Commands to paste (in backticks) may be longer.
const CHARACTERS_AT_MOST: usize = 90;

#[test]
fn each_sentence_has_a_unique_name_and_is_short() {
    for (about, rows) in TABLES {
        let mut names = BTreeSet::new();
        for (name, sentence, remedy) in rows {
            assert!(names.insert(name), "{about}: {name} stands twice");
            assert!(!sentence.is_empty(), "{about}: {name} says nothing");
            // A remedy may have several steps.
            for part in parts(sentence, &[". ", "\n"]).chain(parts(remedy, &[". ", "\n", "; "])) {
                let characters = part.chars().count();
                let short = characters <= CHARACTERS_AT_MOST;
                assert!(short, "{about}: {name} has {characters} characters: {part}");
            }
        }
    }
}

/// A misspelt code would silently become `Other`, and the decisions that depend on it would not
/// apply.
#[test]
fn every_code_has_a_message() {
    let has =
        |rows: &[Row], code: &str| rows.iter().any(|row| row.0.split('/').next() == Some(code));
    let all = [BLOCKED, REFUSALS, spot_messages::MACHINES].concat();
    // The service words these itself.
    use BlockCode::{HostLost, NoQuorum, PolicyRefused, PolicyUnreached, Rescue, Trouble};
    let without_row = [HostLost, NoQuorum, PolicyRefused, PolicyUnreached, Rescue, Trouble];

    let blocks = BlockCode::shown()
        .filter(|code| !without_row.contains(code))
        .map(BlockCode::as_str)
        .filter(|code| !has(&all, code));
    let reasons =
        ReasonCode::KNOWN.iter().map(ReasonCode::as_str).filter(|code| !has(REASONS, code));
    assert_eq!(blocks.chain(reasons).collect::<Vec<_>>(), Vec::<&str>::new());
}

#[test]
fn sentences_of_the_page_mark_their_commands() {
    // It is quoted in the sentence of a block, which is plain text.
    const QUOTED: &str = "remedy/up";
    for (name, sentence, remedy) in [BLOCKED, CAUSES, PAGE, REASONS, REFUSALS, REPLIES].concat() {
        if name == QUOTED {
            continue;
        }

        let text = format!("{sentence}; {remedy}").replace("[until spot", "[spot");
        for verb in Verb::ALL {
            let command = format!("spot {} {{host}}", verb.cli_name());
            // No button stands for a command with a length.
            let count = |form: &str| text.matches(form).count();
            let unmarked = count(&command) - count(&format!("[{command}"));
            assert_eq!(unmarked, count(&format!("{command} --for")), "{name}: {text}");
        }
    }
}

/// The sentences of a text, without commands to paste.
fn parts<'a>(text: &'a str, ends: &'a [&str]) -> impl Iterator<Item = String> + 'a {
    let plain: String = text.split('`').step_by(2).collect();
    let parts = ends.iter().fold(vec![plain], |parts, end| {
        parts.iter().flat_map(|part| part.split(end)).map(str::to_owned).collect()
    });
    parts.into_iter()
}
