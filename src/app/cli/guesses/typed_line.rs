//! A command line in its parts, also one that the grammar refuses.

use std::ffi::OsString;

use clap::{Arg, CommandFactory};

use crate::cli::Cli;
use crate::terminal::hints::quoted;

/// Stands for a host that the user has not named.
pub const PLACEHOLDER: &str = "HOST";
const TIME_OPTIONS: [&str; 3] = ["--for", "--from", "--until"];

#[derive(Default)]
pub struct TypedLine {
    /// `--config` with its file.
    config: Vec<String>,
    /// The command's main name, also if an alias was typed.
    pub command: String,
    /// The arguments without an option, and the options for times with their values, in their order.
    pub words: Vec<Word>,
    /// The other options with their values, and then a program with its dashes.
    options: Vec<String>,
    /// The first option whose value the grammar takes for an option, written as `--name=value`.
    pub option_with_dashed_value: Option<String>,
}

pub struct Word {
    pub text: String,
    /// It stands where the grammar expects a host, or nothing.
    pub is_positional: bool,
}

impl TypedLine {
    /// `None` if `typed`, which begins with the program's name, has no known command.
    pub fn read(typed: &[OsString]) -> Option<TypedLine> {
        let grammar = Cli::command();
        let mut command = None;
        let mut line = TypedLine::default();

        let mut rest = typed.iter().skip(1).map(|word| word.to_string_lossy().into_owned());
        while let Some(text) = rest.next() {
            if text == "--" {
                line.options.push(text);
                line.options.extend(rest.by_ref());
            } else if text.starts_with('-') {
                let mut parts: Vec<_> = text.splitn(2, '=').map(str::to_owned).collect();
                let known = command.into_iter().chain([&grammar]);
                let option = known
                    .flat_map(clap::Command::get_arguments)
                    .find(|option| option.get_action().takes_values() && is_named(option, &text));
                if TIME_OPTIONS.contains(&text.as_str()) || option.is_some() {
                    parts.extend(rest.next());
                }

                if let (Some(option), [_, value]) = (option, &parts[..])
                    && value.starts_with('-')
                    && !option.is_allow_hyphen_values_set()
                {
                    line.option_with_dashed_value
                        .get_or_insert(format!("{text}={}", quoted(value)));
                }
                line.add_option(parts);
            } else if command.is_none() {
                command = Some(grammar.find_subcommand(&text)?);
            } else {
                line.words.push(Word { text, is_positional: true });
            }
        }

        Some(TypedLine { command: command?.get_name().to_owned(), ..line })
    }

    /// `parts` are the option and its value, if it has one.
    fn add_option(&mut self, parts: Vec<String>) {
        if parts[0] == "--config" {
            self.config = parts;
        } else if TIME_OPTIONS.contains(&parts[0].as_str()) {
            self.words.extend(parts.into_iter().map(|text| Word { text, is_positional: false }));
        } else {
            self.options.extend(parts);
        }
    }

    pub fn has_option(&self, name: &str) -> bool {
        self.options.iter().take_while(|word| *word != "--").any(|word| word == name)
    }

    pub fn undoes_all(&self) -> bool {
        ["undo", "release"].contains(&self.command.as_str()) && self.has_option("--all")
    }

    /// The whole line, with this command and these arguments in place of its own and its words.
    pub fn rewritten(&self, command: &str, arguments: &[String]) -> Vec<String> {
        let options = self.options.iter().filter(|word| !self.undoes_all() || *word != "--all");
        let mut line = vec!["spot".to_owned()];
        line.extend(self.config.iter().cloned());
        line.push(command.to_owned());
        line.extend(arguments.iter().chain(options).cloned());
        line
    }
}

fn is_named(option: &Arg, text: &str) -> bool {
    option.get_long().is_some_and(|name| text.strip_prefix("--") == Some(name))
}

/// The words as they are typed into a shell.
pub fn for_shell(words: &[String]) -> String {
    words.iter().map(|word| quoted(word)).collect::<Vec<_>>().join(" ")
}
