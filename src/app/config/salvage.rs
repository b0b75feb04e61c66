//! Finds the way to the running service in a `spot.yaml` that has faults.

use std::path::Path;

use spot_yaml::yaml::{self, Value};

use super::{Config, DEFAULT_FILE, text_of};

impl Config {
    /// The file's `socket`, `state` and `policies`, with placeholders for the cluster. `None` if
    /// the socket is in doubt, because a command must never reach the service of another file.
    pub fn salvage(path: &Path) -> Option<Config> {
        let text = text_of(path).ok()?;
        let pin = ["00"; 32].join(":");
        let mut kept = format!(
            "hosts: {{ unread: {{ url: unread.invalid, pins: '{pin}' }} }}\n\
             token: {{ id: 'unread@pve!unread', env: UNREAD }}\n"
        );
        for key in ["socket", "state", "policies"] {
            let longer = section(&text, key).map(|section| format!("{kept}{section}\n"));
            match longer.filter(|longer| Config::parse(path, longer, true).is_ok()) {
                Some(longer) => kept = longer,
                None if key == "socket" && !has_default_socket(path, &text) => return None,
                None => {}
            }
        }
        Config::parse(path, &kept, true).ok()
    }
}

fn has_default_socket(path: &Path, text: &str) -> bool {
    let mut settings = text.lines().filter_map(|line| line.split('#').next());
    path == Path::new(DEFAULT_FILE) && !settings.any(|line| line.contains("sock"))
}

/// A top-level key with its value, also behind a syntax error.
fn section(text: &str, key: &str) -> Option<String> {
    let begins = format!("{key}:");
    let mut lines = text.lines().skip_while(|line| !line.starts_with(&begins));
    if let Some(first) = lines.next() {
        let below = lines.take_while(|line| line.starts_with([' ', '#']) || line.is_empty());
        let whole = [first].into_iter().chain(below).collect::<Vec<_>>().join("\n");
        // The fault may be a following line that is indented by mistake.
        let complete = first.split('#').next()?.trim() != begins && !first.contains('{');
        return Some(if complete { first.to_owned() } else { whole });
    }
    // The file may be written in braces, like JSON.
    let Value::Map(entries) = yaml::tree(text).root?.value else { return None };
    let entry = entries.into_iter().find(|entry| entry.key == key)?;
    Some(format!("{key}: {}", text.get(entry.node.span)?))
}
