//! Commands in sentences, adapted so that they work when copied. A remedy without the user's
//! `--config` would fail or concern another cluster. One that names systemd's unit does not help if
//! `spot run` was started manually or in a container.

use std::path::Path;
use std::sync::OnceLock;

use spot_messages::{Span, Text, UnitCommand};

use crate::config::DEFAULT_FILE;

/// The options to insert after `spot`; set once, before the first output. `None` if commands need
/// no change, because the service is systemd's unit `spot`.
static OPTIONS: OnceLock<Option<String>> = OnceLock::new();
/// The unit that takes the place of `spot` in commands for systemd, if it is an instance.
static INSTANCE: OnceLock<String> = OnceLock::new();
/// Exists while systemd manages services.
const SYSTEMD: &str = "/run/systemd/system";

/// Whether systemd manages the services here.
pub fn uses_systemd() -> bool {
    Path::new(SYSTEMD).is_dir()
}

/// `lab` for `/etc/spot/lab/spot.yaml`, the file of the unit `spot@lab`.
pub fn instance(config: &Path) -> Option<&str> {
    let usual = Path::new(DEFAULT_FILE);
    let directory = config.parent()?;
    let is_in_subdirectory =
        directory.parent() == usual.parent() && config.file_name() == usual.file_name();
    if is_in_subdirectory { directory.file_name()?.to_str() } else { None }
}

/// The systemd unit that reads this file, if one does.
pub fn unit(config: &Path) -> Option<String> {
    let usual = (config == Path::new(DEFAULT_FILE)).then(|| "spot".to_owned());
    usual.or_else(|| Some(format!("spot@{}", instance(config)?)))
}

/// Sets the options to insert. `named`: the user gave `--config`, so every command needs it too.
pub fn init(config: &Path, named: bool) {
    // systemd's unit reads the default file.
    let is_default = config == Path::new(DEFAULT_FILE);
    let options = if is_default && uses_systemd() {
        None
    } else if named && !is_default {
        Some(format!("--config {} ", quoted(&config.display().to_string())))
    } else {
        Some(String::new())
    };
    // An error means that it was set before, with the same arguments.
    let _ = OPTIONS.set(options);

    if !is_default
        && uses_systemd()
        && let Some(unit) = unit(config)
    {
        let _ = INSTANCE.set(unit);
    }
}

/// `text` with every command in the form that works here.
pub fn adapted(text: &Text) -> Text {
    match OPTIONS.get() {
        Some(Some(options)) => rewrite_commands(text, options),
        Some(None) | None => text.clone(),
    }
}

/// Like [`adapted`], for a plain string.
pub fn adapt_commands(text: &str) -> String {
    adapted(&text.into()).into()
}

fn rewrite_commands(text: &Text, options: &str) -> Text {
    let program = format!("spot {options}");
    let program = program.trim_end();
    text.reworded(|words, span| match (span, INSTANCE.get()) {
        (Span::Program, _) => program.to_owned(),
        (Span::Unit(_), Some(instance)) => words.replace("spot", instance),
        (Span::Unit(command), None) => without_systemd(command, program),
        (Span::Words | Span::Guest(_) | Span::Time(_), _) => words.to_owned(),
    })
}

fn without_systemd(command: UnitCommand, program: &str) -> String {
    match command {
        UnitCommand::Reload => format!("send SIGHUP to `{program} run`"),
        UnitCommand::Start => format!("{program} run"),
        UnitCommand::Restart => format!("end `{program} run` and start it again"),
        UnitCommand::Stop => format!("end `{program} run`"),
        UnitCommand::Status => format!("{program} status"),
        UnitCommand::Log => format!("the output of `{program} run`"),
    }
}

/// Quotes a word for a person's shell. `shell_words` leaves `!` bare, so bash would search its
/// history for the end of `spot@pve!spot`.
pub fn quoted(path: &str) -> String {
    let is_safe = |c: char| c.is_alphanumeric() || "/._-+:@,".contains(c);
    if path.chars().all(is_safe) {
        path.to_owned()
    } else {
        format!("'{}'", path.replace('\'', r"'\''"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_in_the_usual_one_belongs_to_an_instance_of_the_unit() {
        for (file, expected) in [
            ("/etc/spot/spot.yaml", Some("spot")),
            ("/etc/spot/lab/spot.yaml", Some("spot@lab")),
            ("/etc/spot/lab/other.yaml", None),
            ("/root/lab/spot.yaml", None),
        ] {
            assert_eq!(unit(Path::new(file)).as_deref(), expected, "{file}");
        }
    }

    #[test]
    fn a_command_in_a_sentence_gets_the_config_option() {
        for (text, typed) in [
            (
                "see spot status; `spot release host3`",
                "see spot --config a status; `spot --config a release host3`",
            ),
            ("start it: systemctl start spot", "start it: spot --config a run"),
            (
                "restart the service: systemctl restart spot",
                "restart the service: end `spot --config a run` and start it again",
            ),
            ("stop it first: systemctl stop spot", "stop it first: end `spot --config a run`"),
            ("`journalctl -u spot` shows why", "the output of `spot --config a run` shows why"),
            ("sudo -u spot spot doctor", "sudo -u spot spot --config a doctor"),
            ("spot --config a run", "spot --config a run"),
            (
                "spot demo; spot wakes it, as spot uploads; /run/spot up",
                "spot demo; spot wakes it, as spot uploads; /run/spot up",
            ),
        ] {
            assert_eq!(rewrite_commands(&text.into(), "--config a "), typed);
        }

        // In a container, with the default file.
        assert_eq!(
            rewrite_commands(&"start it: systemctl start spot".into(), ""),
            "start it: spot run"
        );
        assert_eq!(quoted("my home/it's.yaml"), r"'my home/it'\''s.yaml'");
    }

    /// Without systemd, some commands become instructions, which cannot follow the word "run".
    #[test]
    fn no_message_says_to_run_an_instruction() {
        let rows = spot_messages::TABLES.into_iter().flat_map(|(_, rows)| rows);
        for text in rows.flat_map(|(_, sentence, remedy)| [*sentence, *remedy]) {
            let adapted = rewrite_commands(&text.into(), "").to_lowercase();
            for instruction in ["end `spot", "send sighup", "the output of"] {
                assert!(!adapted.contains(&format!("run {instruction}")), "{adapted}");
            }
        }
    }
}
