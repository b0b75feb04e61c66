//! The grammar with an example for each command and the meaning of its exit code, for `--help` and
//! the manual pages. For a mistyped command, the error suggests the name shown by `--help`.

use std::ffi::OsString;
use std::path::Path;

use clap::error::{ContextKind, ContextValue};
use clap::{Command, CommandFactory};
use spot_yaml::reader::nearest;

use super::{Cli, Exit, output};

const ANSWERED: &str = "0 answered, 2 could not answer";
const DONE: &str = "0 done, 1 refused or not done, 2 could not ask";
const CLEAN: &str = "0 no fault, 1 faults found, 2 could not check";
const PLAIN: &str = "0 done, 2 could not be done";

/// Examples, and the meaning of the exit code.
const MANUAL: &[(&str, &[&str], &str)] = &[
    ("status", &["spot status", "spot status --watch"], ANSWERED),
    ("why", &["spot why host3"], ANSWERED),
    (
        "up",
        &[
            "spot up host3 --for 4h",
            "spot up host3 --from 18:00 --until 23:00",
            "spot up --guest desktop",
        ],
        DONE,
    ),
    ("down", &["spot down host3", "spot down host3 --for 8h"], DONE),
    ("undo", &["spot undo host3"], DONE),
    ("release", &["spot release host3"], DONE),
    ("drain", &["spot drain host3"], DONE),
    ("undrain", &["spot undrain host3"], DONE),
    ("freeze", &["spot freeze host3"], DONE),
    ("unfreeze", &["spot unfreeze host3"], DONE),
    ("test-wake", &["spot test-wake host3"], DONE),
    ("plan", &["spot plan"], ANSWERED),
    ("history", &["spot history --host host3", "spot history --bundle support.json"], ANSWERED),
    (
        "quorum",
        &["spot quorum", "spot quorum --off host2,host3", "spot quorum --advise"],
        "0 answered, 1 with --off: the quorum would be lost, 2 could not answer",
    ),
    ("doctor", &["spot doctor"], CLEAN),
    ("notify", &["spot notify"], "0 all were sent, 1 one was not, 2 could not try"),
    ("run", &["spot --config spot.yaml run"], "0 stopped, 2 could not start"),
    ("agenda", &["spot agenda", "spot agenda --policies policies --days 14"], ANSWERED),
    ("check", &["spot check policies", "spot check --live"], CLEAN),
    (
        "init",
        &["spot init", "spot --config try/spot.yaml init"],
        "0 written, 1 faults, 2 could not",
    ),
    ("rights", &["spot rights host2 host3"], PLAIN),
    (
        "demo",
        &["spot demo", "spot demo --page 127.0.0.1:8080", "spot demo --story evening.yaml"],
        "0 all safety rules held, 1 one was broken or a story failed, 2 could not play",
    ),
    (
        "simulate",
        &["spot simulate --world world.yaml --listen 127.0.0.1:18006 --magic 127.0.0.1:18009"],
        PLAIN,
    ),
    ("completions", &["spot completions bash > /etc/bash_completion.d/spot"], PLAIN),
    ("man", &["spot man | man -l -", "spot man --to man"], PLAIN),
    ("schema", &["spot schema > policies/schema.json"], PLAIN),
];
const WHOLE: (&[&str], &str) = (
    &["spot demo", "spot init", "spot status", "spot up host3 --for 4h"],
    "0 yes or done, 1 no or not done, 2 could not be asked",
);

fn of(command: &str) -> (&'static [&'static str], &'static str) {
    let found = MANUAL.iter().find(|(name, ..)| *name == command);
    found.map_or(WHOLE, |(_, examples, codes)| (examples, codes))
}

/// The grammar as `--help` shows it.
pub fn grammar() -> Command {
    let told = |command: Command| {
        let (examples, codes) = of(command.get_name());
        command.after_help(format!("Examples:\n  {}\n\nExit code: {codes}", examples.join("\n  ")))
    };
    told(Cli::command()).mut_subcommands(told)
}

/// Writes the page of `spot` to standard output, or those of all commands into a folder.
pub fn pages(folder: Option<&Path>) -> anyhow::Result<Exit> {
    let mut grammar = Cli::command();
    grammar.build();
    let Some(folder) = folder else {
        output::raw(&page(&grammar)?)?;
        return Ok(Exit::Yes);
    };
    std::fs::create_dir_all(folder)?;
    let commands = grammar.get_subcommands().filter(|one| !one.is_hide_set());
    for command in commands.chain([&grammar]) {
        let name = command.get_display_name().unwrap_or(command.get_name());
        std::fs::write(folder.join(format!("{name}.1")), page(command)?)?;
    }
    Ok(Exit::Yes)
}

fn page(command: &Command) -> anyhow::Result<Vec<u8>> {
    let mut text = Vec::new();
    clap_mangen::Man::new(command.clone()).render(&mut text)?;
    let (examples, codes) = of(command.get_name());
    // A plain `-` would become a typographic hyphen, which does not work when copied into a shell.
    let literal = |text: &str| text.replace('\\', "\\e").replace('-', "\\-");
    let examples: Vec<String> = examples.iter().map(|one| literal(one)).collect();
    let codes = codes.replace(", ", "\n.br\n");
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

/// Names of other programs for these commands.
const MEANT: [(&str, &str); 8] = [
    ("stop", "down"),
    ("shutdown", "down"),
    ("poweroff", "down"),
    ("start", "up"),
    ("boot", "up"),
    ("maintenance", "drain"),
    ("list", "status"),
    ("show", "status"),
];

/// The error, with hidden names replaced by those that `--help` shows.
pub fn with_visible_suggestions(mut error: clap::Error) -> clap::Error {
    let typed = error.get(ContextKind::InvalidSubcommand).map(ToString::to_string);
    let word = typed.as_deref().unwrap_or_default();
    let known = MEANT.iter().find(|(other, _)| *other == word).map(|(_, meant)| *meant);
    // clap suggests neither the words in `MEANT` nor `help`, so they are added here.
    if let Some(meant) = known.or_else(|| nearest(word, ["help"].into_iter())) {
        let meant = ContextValue::Strings(vec![meant.to_owned()]);
        error.insert(ContextKind::SuggestedSubcommand, meant);
        return error;
    }
    let Some(ContextValue::Strings(names)) = error.remove(ContextKind::SuggestedSubcommand) else {
        return error;
    };
    let grammar = Cli::command();
    let shown = |name: &String| {
        let mut commands = grammar.get_subcommands().filter(|one| !one.is_hide_set());
        let command = commands
            .find(|one| one.get_name() == name || one.get_all_aliases().any(|it| it == name))?;
        let visible = command.get_visible_aliases().any(|alias| alias == name);
        Some(if visible { name.clone() } else { command.get_name().to_owned() })
    };
    let mut proposed: Vec<String> = Vec::new();
    for name in names.iter().filter_map(shown) {
        if !proposed.contains(&name) {
            proposed.push(name);
        }
    }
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
            ("thwa", "'unfreeze'"),
            ("emtpy", "'drain'"),
            ("statsu", "'status'"),
            ("wke", "'wake'"),
            ("stop", "'down'"),
            ("hlep", "'help'"),
        ] {
            let said = proposed(typed);
            assert!(said.contains(name), "{typed}: {said}");
        }
        assert!(!proposed("host-name").contains("host-names"));
    }

    #[test]
    fn every_example_of_a_command_is_valid() {
        for command in Cli::command().get_subcommands().filter(|one| !one.is_hide_set()) {
            let (examples, _) = of(command.get_name());
            assert_ne!(examples, WHOLE.0, "{}", command.get_name());
            for example in examples {
                let words = example.split(['|', '>']).next().unwrap_or_default().split_whitespace();
                let read = grammar().try_get_matches_from(words);
                assert!(read.is_ok(), "{example}: {}", read.unwrap_err());
            }
        }
    }
}
