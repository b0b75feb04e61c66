//! `docs/reference/cli.md`: every command with its options, from the grammar that `--help` shows.

use std::collections::BTreeMap;

use clap::{Arg, Command};

use super::manual;

/// For each row of a table of arguments, the first command that has it.
type Explained = BTreeMap<String, String>;

/// The whole page, in Markdown.
pub fn reference() -> String {
    let mut grammar = manual::grammar();
    grammar.build();

    let mut out =
        "# Commands\n\n<!-- Generated from src/app/cli.rs: SPOT_BLESS=1 cargo test --test it \
                   reference -->\n\n`spot --help` and `spot COMMAND --help` show the same.\n\n\
                   | task | commands |\n|---|---|\n"
            .to_owned();
    let groups = manual::grouped(&grammar);
    for (title, commands) in &groups {
        let link = |command: &&Command| format!("[`{0}`](#spot-{0})", command.get_name());
        out += &format!(
            "| {title} | {} |\n",
            commands.iter().map(link).collect::<Vec<_>>().join(", ")
        );
    }

    out += "\nThese options go with every command:\n";
    out += &table(
        &grammar.get_arguments().filter(|arg| arg.is_global_set()).map(row).collect::<String>(),
    );
    out += "\nA command exits with 0 on success, with 1 if it was refused, was not done or found \
            errors, and with 2 after a usage, configuration or connection error.\n";

    let mut explained = Explained::new();
    for (title, commands) in groups {
        out += &format!("\n## {title}\n");
        out.extend(commands.into_iter().map(|command| section(command, &mut explained)));
    }
    out
}

fn section(command: &Command, explained: &mut Explained) -> String {
    let name = command.get_name();
    let about = command.get_about().map(ToString::to_string).unwrap_or_default();
    let mut out = format!("\n### spot {name}\n\n{}.", about.trim_end_matches('.'));
    let aliases: Vec<String> =
        command.get_visible_aliases().map(|alias| format!("`{alias}`")).collect();
    if !aliases.is_empty() {
        out += &format!(" Other names: {}.", aliases.join(", "));
    }

    let usage = command.clone().render_usage().to_string();
    out.push('\n');
    if !usage.trim_end().ends_with("[OPTIONS]") {
        out += &format!("\n```text\n{}\n```\n", usage.trim_start_matches("Usage: "));
    }

    let is_listed =
        |arg: &&Arg| !arg.is_global_set() && !arg.is_hide_set() && arg.get_id() != "help";
    out += &arguments(name, command.get_arguments().filter(is_listed), explained);
    for arg in command.get_arguments().filter(is_listed) {
        if let Some(long) = arg.get_long_help() {
            out += &format!(
                "\n`{}`:\n\n```text\n{}\n```\n",
                spelled(arg),
                long.to_string().trim_end()
            );
        }
    }

    // The heading already shows the command without arguments.
    let plain = format!("spot {name}");
    let examples: Vec<&str> =
        manual::examples(name).iter().copied().filter(|example| *example != plain).collect();
    if !examples.is_empty() {
        out += &format!("\n```sh\n{}\n```\n", examples.join("\n"));
    }

    out.extend(manual::special_exit_codes(name).map(|codes| format!("\nExit code {codes}.\n")));
    out
}

/// The arguments of a command. An option that an earlier command has explained gets a link to it.
fn arguments<'a>(
    command: &str,
    all: impl Iterator<Item = &'a Arg>,
    explained: &mut Explained,
) -> String {
    let mut rows = String::new();
    let mut shared: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for arg in all {
        let first = explained.entry(row(arg)).or_insert_with(|| command.to_owned());
        if first.as_str() == command {
            rows += &row(arg);
        } else if let Some(long) = arg.get_long() {
            shared.entry(first.clone()).or_default().push(format!("`--{long}`"));
        }
    }

    let mut out = table(&rows);
    for (first, options) in shared {
        out += &format!("\nLike [`{first}`](#spot-{first}), it takes {}.\n", options.join(", "));
    }
    out
}

fn row(arg: &Arg) -> String {
    let mut help = arg.get_help().map(ToString::to_string).unwrap_or_default();
    if arg.get_action().takes_values() {
        let values: Vec<String> = arg
            .get_possible_values()
            .iter()
            .map(|value| format!("`{}`", value.get_name()))
            .collect();
        if !values.is_empty() {
            help += &format!(": {}", values.join(", "));
        }
        if let Some(default) = arg.get_default_values().first() {
            help += &format!(" [default: {}]", default.to_string_lossy());
        }
    }
    format!("| `{}` | {} |\n", spelled(arg).replace('|', "\\|"), help.replace('|', "\\|"))
}

/// A table; nothing if there are no rows.
fn table(rows: &str) -> String {
    if rows.is_empty() {
        String::new()
    } else {
        format!("\n| argument | meaning |\n|---|---|\n{rows}")
    }
}

/// `-y, --yes`, `--for <DURATION>`, `<HOST>`
fn spelled(arg: &Arg) -> String {
    match arg.get_short() {
        Some(short) => format!("-{short}, {arg}"),
        None => arg.to_string(),
    }
}
