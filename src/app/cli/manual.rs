//! The grammar with an example for each command and the meaning of its exit code, for `--help` and
//! the manual pages. For a mistyped command, the error suggests the name shown by `--help`.

use std::ffi::OsString;
use std::path::Path;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Command, CommandFactory};
use spot_yaml::reader::nearest;

use super::Cli;
use crate::terminal::{Exit, output};

/// The commands by task, in the order of `--help` and of the reference.
const GROUPS: [(&str, &[&str]); 7] = [
    ("See what is going on", &["status", "why", "plan", "agenda", "history", "quorum"]),
    ("Switch hosts on and off", &["up", "down", "skip", "undo", "release"]),
    ("Change hours and rules", &["edit", "learn"]),
    ("Work on a host", &["drain", "undrain", "freeze", "unfreeze"]),
    (
        "Set up and check",
        &[
            "setup",
            "init",
            "advise",
            "rights",
            "check",
            "doctor",
            "test-wake",
            "notify",
            "run",
            "reload",
        ],
    ),
    ("Try it without a cluster", &["demo", "simulate"]),
    ("Files for shells and editors", &["completions", "schema", "man"]),
];

type Lines = &'static [&'static str];

/// The usual meanings of the exit codes 0 and 1. That of 2 is the same everywhere.
const ANSWERED: Lines = &["0: success"];
const DONE: Lines = &["0: done", "1: refused or not done"];
const CLEAN: Lines = &["0: no errors", "1: errors were found"];
const PLAIN: Lines = &["0: done"];
const FAILED: &str = "2: usage, configuration or connection error";

/// For each command: its name, its examples, and the meanings of its exit codes.
const MANUAL: &[(&str, Lines, Lines)] = &[
    (
        "status",
        &["spot status", "spot status host3", "spot status --verbose", "spot status --watch"],
        ANSWERED,
    ),
    ("why", &["spot why host3", "spot why desktop"], ANSWERED),
    (
        "up",
        &[
            "spot up host3 --for 4h",
            "spot up host3 --from 18:00 --until 23:00",
            "spot up --guest desktop",
            "spot up --all",
            "spot up host3 -- make render",
        ],
        DONE,
    ),
    (
        "down",
        &[
            "spot down host3",
            "spot down host3 --for 8h",
            "spot down host3 --from Sat --for 14d",
            "spot down --all",
            "spot down --guest desktop",
        ],
        DONE,
    ),
    ("skip", &["spot skip host2", "spot skip host2 tomorrow"], DONE),
    ("undo", &["spot undo host3", "spot undo host3 --from Sat"], DONE),
    ("release", &["spot release host3"], DONE),
    ("drain", &["spot drain host3", "spot drain host2 host3 -- ./update {host}"], DONE),
    ("undrain", &["spot undrain host3"], DONE),
    ("freeze", &["spot freeze host3"], DONE),
    ("unfreeze", &["spot unfreeze host3"], DONE),
    ("learn", &["spot learn docker", "spot learn 201 --forget"], DONE),
    ("test-wake", &["spot test-wake host3"], DONE),
    ("plan", &["spot plan"], ANSWERED),
    (
        "history",
        &[
            "spot history --host host3 --since yesterday",
            "spot history --week",
            "spot history --bundle support.json",
        ],
        ANSWERED,
    ),
    (
        "quorum",
        &["spot quorum", "spot quorum --off host2,host3", "spot quorum --advise"],
        &["0: success", "1: with --off, the quorum would be lost"],
    ),
    ("doctor", &["spot doctor", "spot doctor -v"], CLEAN),
    ("notify", &["spot notify"], &["0: all were sent", "1: at least one was not sent"]),
    ("run", &["spot --config spot.yaml run"], &["0: the service was stopped"]),
    (
        "reload",
        &["spot reload"],
        &[
            "0: the service loaded spot.yaml and the newest policies",
            "1: it did not load one of them",
        ],
    ),
    ("agenda", &["spot agenda", "spot agenda --policies policies --days 14"], ANSWERED),
    (
        "edit",
        &["spot edit", "spot edit policies", "spot edit policies/home.yaml"],
        &["0: the file was saved, or is unchanged", "1: nothing could be saved, or you gave up"],
    ),
    ("check", &["spot check policies", "spot check spot.yaml", "spot check --live"], CLEAN),
    (
        "setup",
        &["spot setup", "spot setup --yes --test-wake no --arm no"],
        &["0: every step was done or left for later", "1: a step could not be finished"],
    ),
    (
        "init",
        &["spot init", "spot --config try/spot.yaml init"],
        &["0: the files were written", "1: errors were found"],
    ),
    (
        "advise",
        &[
            "spot advise",
            "spot advise --choose dns=move-once --choose shutdown --write",
            "spot advise --policy policies",
        ],
        ANSWERED,
    ),
    ("rights", &["spot rights host2 host3"], PLAIN),
    (
        "demo",
        &[
            "spot demo",
            "spot demo --setup",
            "spot demo --page 127.0.0.1:8080",
            "spot demo --story evening.yaml",
        ],
        &["0: all safety rules held", "1: a rule was broken or a story failed"],
    ),
    (
        "simulate",
        &["spot simulate --world world.yaml --listen 127.0.0.1:18006 --magic 127.0.0.1:18009"],
        PLAIN,
    ),
    ("completions", &["spot completions bash > /etc/bash_completion.d/spot"], PLAIN),
    ("man", &["spot man | man -l -", "spot man --to man"], PLAIN),
    (
        "schema",
        &["spot schema > policies/schema.json", "spot schema config > spot.schema.json"],
        PLAIN,
    ),
];

/// The examples and the exit codes of `spot` itself.
const GENERAL_EXAMPLES: Lines =
    &["spot demo", "spot setup", "spot status", "spot up host3 --for 4h"];
const GENERAL_EXIT_CODES: Lines = &["0: success", "1: refused, not done, or errors were found"];

pub fn examples(command: &str) -> Lines {
    MANUAL
        .iter()
        .find(|(name, ..)| *name == command)
        .map_or(GENERAL_EXAMPLES, |(_, examples, _)| *examples)
}

/// The meanings of all exit codes of a command.
fn exit_codes(command: &str) -> Vec<&'static str> {
    let codes = MANUAL
        .iter()
        .find(|(name, ..)| *name == command)
        .map_or(GENERAL_EXIT_CODES, |(.., codes)| *codes);
    codes.iter().copied().chain([FAILED]).collect()
}

/// The meanings of the exit codes of a command in one line, if they differ from the usual ones.
pub fn special_exit_codes(command: &str) -> Option<String> {
    let (.., codes) = MANUAL.iter().find(|(name, ..)| *name == command)?;
    let is_usual = [ANSWERED, DONE, CLEAN, PLAIN].contains(codes);
    (!is_usual).then(|| codes.join("; "))
}

/// The visible commands by task; one that is in no group comes last.
pub fn grouped(grammar: &Command) -> Vec<(&'static str, Vec<&Command>)> {
    let named = |names: &[&str]| -> Vec<&Command> {
        names.iter().filter_map(|name| grammar.find_subcommand(name)).collect()
    };
    let in_a_group =
        |command: &Command| GROUPS.iter().any(|(_, all)| all.contains(&command.get_name()));
    let others =
        grammar.get_subcommands().filter(|command| !command.is_hide_set() && !in_a_group(command));

    GROUPS
        .iter()
        .map(|(title, names)| (*title, named(names)))
        .chain([("Other commands", others.collect())])
        .filter(|(_, all)| !all.is_empty())
        .collect()
}

/// The layout of `spot --help`: clap would list all commands under one heading.
fn overview(grammar: &Command) -> String {
    let styles = grammar.get_styles();
    let header = styles.get_header();
    let literal = styles.get_literal();

    let mut text = "{about-with-newline}\n{usage-heading} {usage}\n\n".to_owned();
    for (title, commands) in grouped(grammar) {
        text += &format!("{header}{title}:{header:#}\n");
        for command in commands {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            text += &format!("  {literal}{:<13}{literal:#}{about}\n", command.get_name());
        }
        text.push('\n');
    }
    format!("{text}{header}Options:{header:#}\n{{options}}{{after-help}}")
}

/// The grammar as `--help` shows it.
pub fn grammar() -> Command {
    let describe = |command: Command| {
        let examples = examples(command.get_name()).join("\n  ");
        let codes = exit_codes(command.get_name()).join("\n  ");
        command.after_help(format!("Examples:\n  {examples}\n\nExit code:\n  {codes}"))
    };
    let grammar = describe(Cli::command()).mut_subcommands(describe);
    let overview = overview(&grammar);
    grammar.help_template(overview)
}

/// Writes the page of `spot` to standard output, or those of all commands into a directory.
pub fn pages(directory: Option<&Path>) -> anyhow::Result<Exit> {
    let mut grammar = Cli::command();
    grammar.build();
    let Some(directory) = directory else {
        output::raw(&page(&grammar)?)?;
        return Ok(Exit::Success);
    };

    std::fs::create_dir_all(directory)?;
    let commands = grammar.get_subcommands().filter(|command| !command.is_hide_set());
    for command in commands.chain([&grammar]) {
        let name = command.get_display_name().unwrap_or(command.get_name());
        std::fs::write(directory.join(format!("{name}.1")), page(command)?)?;
    }
    Ok(Exit::Success)
}

fn page(command: &Command) -> anyhow::Result<Vec<u8>> {
    let mut text = Vec::new();
    clap_mangen::Man::new(command.clone()).render(&mut text)?;

    let examples = examples(command.get_name());
    // A plain `-` would become a typographic hyphen, which does not work when copied into a shell.
    let literal = |text: &str| text.replace('\\', "\\e").replace('-', "\\-");
    let examples: Vec<String> = examples.iter().map(|example| literal(example)).collect();
    let codes = exit_codes(command.get_name()).join("\n.br\n");
    let more =
        format!(".SH EXAMPLES\n.nf\n{}\n.fi\n.SH \"EXIT STATUS\"\n{codes}\n", examples.join("\n"));
    text.extend(more.into_bytes());
    Ok(text)
}

/// `spot help up` is `spot up --help`.
pub fn normalise_args(args: impl Iterator<Item = OsString>) -> Vec<OsString> {
    let mut args: Vec<OsString> = args.collect();
    if args.get(1).is_some_and(|first| first == "help") {
        args.remove(1);
        args.push("--help".into());
    }
    args
}

/// Words that a user may know from other programs, each with the command that is suggested for it.
const SYNONYMS: [(&str, &str); 12] = [
    ("stop", "down"),
    ("shutdown", "down"),
    ("poweroff", "down"),
    ("start", "up"),
    ("boot", "up"),
    ("keep", "up"),
    ("maintenance", "drain"),
    ("list", "status"),
    ("show", "status"),
    ("cancel", "undo"),
    // `spot why` prints the line that accepts a problem.
    ("accept", "why"),
    ("silence", "why"),
];

const GUEST_TIP: &str = "`spot up --guest` starts a guest, and `spot down --guest` stops it again";
const SCHEDULE_TIP: &str =
    "`spot edit` changes the hours and the rules for guests, and `spot agenda` shows the hours";
const EXTEND_TIP: &str = "`spot up HOST --until 23:30` keeps a host on for longer";
const LINK_TIP: &str = "for a link that wakes a host, see \"Give the family a link\" in the manual";
const HOLIDAY_TIP: &str =
    "`spot down --all --from \"Fri 18:00\" --for 14d` keeps the hosts off for two weeks";
const END_TIP: &str = "`--from` needs an end, as in `spot down HOST --from tomorrow --for 1d`";
const SAVINGS_TIP: &str = "`spot status --verbose` shows the energy and money saved, and `spot history --week` shows what would save more";
const PAUSE_TIP: &str = "`spot freeze HOST` leaves a host and its guests as they are; with `mode: dry-run` in spot.yaml, spot switches nothing by itself";
const UNINSTALL_TIP: &str =
    "run `spot up --all` first, and then see \"Removing\" on the page \"Installing\" of the manual";

/// Words that are no command, each with a tip on where to find what the user may be looking for.
const TIPS: [(&str, &str); 16] = [
    ("schedule", SCHEDULE_TIP),
    ("set", SCHEDULE_TIP),
    ("hours", SCHEDULE_TIP),
    ("policy", SCHEDULE_TIP),
    ("extend", EXTEND_TIP),
    ("keep", EXTEND_TIP),
    ("link", LINK_TIP),
    ("holiday", HOLIDAY_TIP),
    ("saved", SAVINGS_TIP),
    ("start", GUEST_TIP),
    ("stop", GUEST_TIP),
    ("savings", SAVINGS_TIP),
    ("energy", SAVINGS_TIP),
    ("cost", SAVINGS_TIP),
    ("pause", PAUSE_TIP),
    ("uninstall", UNINSTALL_TIP),
];

/// The form that works, for an option that is unknown or missing.
fn tip_for_option(error: &clap::Error) -> Option<&'static str> {
    let option = error.get(ContextKind::InvalidArg)?.to_string();
    match error.kind() {
        ErrorKind::UnknownArgument if option == "--guest" => Some(GUEST_TIP),
        ErrorKind::MissingRequiredArgument if option.contains("--until") => Some(END_TIP),
        _ => None,
    }
}

/// The error with tips, and without suggestions of commands that `--help` does not show.
pub fn with_visible_suggestions(mut error: clap::Error) -> clap::Error {
    if let Some(tip) = tip_for_option(&error) {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
    }

    let typed = error.get(ContextKind::InvalidSubcommand).map(ToString::to_string);
    let word = typed.as_deref().unwrap_or_default();
    if let Some((_, tip)) = TIPS.iter().find(|(other, _)| *other == word) {
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![(*tip).into()]));
        // Commands that are only spelt similarly would mislead.
        error.remove(ContextKind::SuggestedSubcommand);
    }

    let known = SYNONYMS.iter().find(|(other, _)| *other == word).map(|(_, meant)| *meant);
    // clap suggests neither the words in `SYNONYMS` nor `help`, so they are added here.
    if let Some(meant) = known.or_else(|| nearest(word, ["help"].into_iter())) {
        let meant = ContextValue::Strings(vec![meant.to_owned()]);
        error.insert(ContextKind::SuggestedSubcommand, meant);
        return error;
    }

    let Some(ContextValue::Strings(mut proposed)) = error.remove(ContextKind::SuggestedSubcommand)
    else {
        return error;
    };
    let grammar = Cli::command();
    proposed.retain(|name| !grammar.find_subcommand(name).is_some_and(Command::is_hide_set));
    if !proposed.is_empty() {
        error.insert(ContextKind::SuggestedSubcommand, ContextValue::Strings(proposed));
    }
    error
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistyped_command_gets_a_suggestion() {
        let proposed = |typed: &str| {
            let error = grammar().try_get_matches_from(["spot", typed]).unwrap_err();
            with_visible_suggestions(error).to_string()
        };

        for (typed, name) in [
            ("statsu", "'status'"),
            ("wke", "'wake'"),
            ("stop", "'down'"),
            ("stop", "spot down --guest"),
            ("start", "spot up --guest"),
            ("savings", "spot status --verbose"),
            ("set", "`spot edit`"),
            ("hours", "`spot edit`"),
            ("extend", "`spot up HOST --until"),
            ("keep", "'up'"),
            ("hlep", "'help'"),
        ] {
            let error_text = proposed(typed);
            assert!(error_text.contains(name), "{typed}: {error_text}");
        }

        assert!(!proposed("keep").contains("sleep"));
        assert!(!proposed("host-name").contains("host-names"));
        let error = grammar().try_get_matches_from(["spot", "undo", "--guest", "web"]).unwrap_err();
        assert!(with_visible_suggestions(error).to_string().contains("spot down --guest"));
    }

    #[test]
    fn every_example_of_a_command_is_valid() {
        for command in Cli::command().get_subcommands().filter(|command| !command.is_hide_set()) {
            let examples = examples(command.get_name());
            assert_ne!(examples, GENERAL_EXAMPLES, "{}", command.get_name());
            for example in examples {
                let words = example.split(['|', '>']).next().unwrap_or_default().split_whitespace();
                let read = grammar().try_get_matches_from(words);
                assert!(read.is_ok(), "{example}: {}", read.unwrap_err());
            }
        }
    }
}
