//! Completions for bash, zsh and fish: the scripts of clap, extended by the names of hosts.
//!
//! The scripts are generated from the grammar, which also shows the commands and options that take
//! a host (their value is called `HOST`). The names come from `spot host-names` at each completion,
//! because they may change. That command gets them from the service or, without one, from the
//! files. It is quick and prints no errors, because it runs whenever the user presses TAB.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use clap_complete::Shell;
use spot_planner::status::Status;
use spot_remote::control::Query;

use crate::config::Config;
use crate::terminal::{Exit, output};
use crate::{check, client};

/// A completion that takes longer is no help.
const LIMIT: Duration = Duration::from_millis(500);

/// A command that takes hosts: as arguments, or with these options.
struct HostCommand {
    command: String,
    positional: bool,
    options: Vec<String>,
}

pub fn completions(grammar: &mut clap::Command, shell: Shell) -> anyhow::Result<Exit> {
    let mut text = Vec::new();
    clap_complete::generate(shell, grammar, "spot", &mut text);
    let text = String::from_utf8(text)?;

    let host_commands: Vec<HostCommand> =
        grammar.get_subcommands().filter_map(host_command).collect();
    let text = match shell {
        Shell::Bash => bash(&text, &host_commands),
        Shell::Zsh => zsh(&text),
        Shell::Fish => fish(text, &host_commands),
        _ => text,
    };

    output::raw(text.as_bytes())?;
    Ok(Exit::Success)
}

fn host_command(command: &clap::Command) -> Option<HostCommand> {
    let takes_host = |arg: &&clap::Arg| {
        let names = arg.get_value_names().unwrap_or_default();
        names.iter().any(|name| matches!(name.as_str(), "HOST" | "HOST,…" | "HOST|GUEST"))
    };
    let host_args: Vec<&clap::Arg> = command.get_arguments().filter(takes_host).collect();
    let host_command = HostCommand {
        command: command.get_name().to_owned(),
        positional: host_args.iter().any(|arg| arg.is_positional()),
        options: host_args.iter().filter_map(|arg| arg.get_long()).map(str::to_owned).collect(),
    };
    (!host_args.is_empty()).then_some(host_command)
}

/// A `--config` typed before the TAB applies here too.
const BASH_HOSTS: &str = r#"_spot_hosts() {
    local at config=()
    for ((at = 1; at < COMP_CWORD; at++)); do
        if [[ ${COMP_WORDS[at]} == --config ]]; then config=(--config "${COMP_WORDS[at + 1]}"); fi
    done
    spot "${config[@]}" host-names 2>/dev/null
}

"#;

/// Adds the names of hosts to clap's script. That script has a `case` arm for each command, with
/// the command's words in `opts="…"`, and within it an arm for each option, which completes file
/// names.
fn bash(text: &str, host_commands: &[HostCommand]) -> String {
    let mut out = BASH_HOSTS.to_owned();
    let mut current_command: Option<&HostCommand> = None;
    let mut option_takes_hosts = false;
    for line in text.lines() {
        let trimmed = line.trim();
        if let Some(command) =
            trimmed.strip_prefix("spot__subcmd__").and_then(|rest| rest.strip_suffix(')'))
        {
            current_command = host_commands
                .iter()
                .find(|candidate| candidate.command.replace('-', "__") == command);
        }
        let positional = current_command.is_some_and(|command| command.positional);
        if let Some(option) = trimmed.strip_prefix("--").and_then(|rest| rest.strip_suffix(')')) {
            option_takes_hosts = current_command
                .is_some_and(|command| command.options.iter().any(|known| known == option));
        }

        let word_list = trimmed.strip_prefix("opts=\"").and_then(|rest| rest.strip_suffix('"'));
        let line = match (word_list, trimmed) {
            (Some(words), _) if positional => {
                line.replace(trimmed, &format!("opts=\"{words} $(_spot_hosts)\""))
            }
            (None, "COMPREPLY=($(compgen -f \"${cur}\"))") if option_takes_hosts => {
                option_takes_hosts = false;
                line.replace("-f", "-W \"$(_spot_hosts)\" --")
            }
            _ => line.to_owned(),
        };

        // clap's script for bash also contains hidden commands.
        out += &line.replace(" host-names ", " ");
        out.push('\n');
    }
    out
}

const ZSH_HOSTS: &str = r#"_spot_hosts() {
    local -a hosts
    hosts=(${(f)"$(_call_program hosts spot host-names 2>/dev/null)"})
    compadd -a hosts
}

"#;

/// Replaces the default completion of each host argument by the names of hosts.
fn zsh(text: &str) -> String {
    let takes_host = |line: &str| {
        let positional =
            ["'*::hosts", "':host", "'::host"].iter().any(|name| line.trim().starts_with(name));
        positional || line.contains(":HOST:_default'") || line.contains(":HOST,…:_default'")
    };
    let line = |line: &str| {
        if takes_host(line) {
            line.replace(":_default'", ":_spot_hosts'") + "\n"
        } else {
            format!("{line}\n")
        }
    };
    let text: String = text.lines().map(line).collect();

    // The first line (`#compdef`) must stay the first.
    match text.split_once('\n') {
        Some((first, rest)) => format!("{first}\n\n{ZSH_HOSTS}{rest}"),
        None => text,
    }
}

fn fish(mut text: String, host_commands: &[HostCommand]) -> String {
    let names = "(spot host-names 2>/dev/null)";
    for HostCommand { command, positional, options } in host_commands {
        let on = format!("complete -c spot -n \"__fish_spot_using_subcommand {command}\"");
        if *positional {
            text += &format!("{on} -f -a \"{names}\"\n");
        }
        for option in options {
            text += &format!("{on} -l {option} -x -a \"{names}\"\n");
        }
    }
    text
}

/// All known hosts, one on each line; nothing if none are known.
pub async fn host_names(config_file: &Path) -> anyhow::Result<Exit> {
    let Ok(config) = Config::read_without_secrets(config_file) else { return Ok(Exit::Success) };
    let reply =
        tokio::time::timeout(LIMIT, client::query_service::<Status>(&config, Query::Status)).await;
    let mut names: BTreeSet<String> = match reply {
        Ok(Ok(Some(status))) => status.hosts.iter().map(|host| host.name.to_string()).collect(),
        Ok(Ok(None) | Err(_)) | Err(_) => BTreeSet::new(),
    };
    if names.is_empty() {
        names = config.hosts.iter().map(|(host, _)| host.to_string()).collect();
        if let Ok(policy) = check::current_policy(&config) {
            names.extend(policy.hosts().keys().map(ToString::to_string));
        }
    }

    // A shell evaluates this output, so only plain names are printed.
    let is_safe = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
    for name in names.iter().filter(|name| name.chars().all(is_safe) && !name.starts_with('-')) {
        output::line(name)?;
    }
    Ok(Exit::Success)
}
