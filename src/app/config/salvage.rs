//! Reads from a faulty `spot.yaml` just enough to reach the running service.

use std::path::Path;

use spot_yaml::yaml::{self, Value};

use super::{Config, DEFAULT_FILE, Secrets, text_of};

impl Config {
    /// The file's `socket`, `state` and `policies`, with placeholders for the cluster. `None` if
    /// the socket is in doubt, because a command must never reach the service of another file.
    pub fn salvage(path: &Path) -> Option<Config> {
        let text = text_of(path).ok()?;

        // Start from the smallest valid file, and add each key that keeps it valid.
        let pin = ["00"; 32].join(":");
        let mut valid_text = format!(
            "hosts: {{ unread: {{ url: unread.invalid, pins: '{pin}' }} }}\n\
             token: {{ id: 'unread@pve!unread', env: UNREAD }}\n"
        );
        for key in ["socket", "state", "policies"] {
            let extended = section(&text, key).map(|section| format!("{valid_text}{section}\n"));
            match extended.filter(|extended| Config::parse(path, extended, Secrets::Skip).is_ok()) {
                Some(extended) => valid_text = extended,
                None if key == "socket" && !has_default_socket(path, &text) => return None,
                None => {}
            }
        }

        Config::parse(path, &valid_text, Secrets::Skip).ok()
    }
}

/// Whether the file surely means the default socket: it is the default file, and has no key that
/// even resembles `socket`.
fn has_default_socket(path: &Path, text: &str) -> bool {
    let mut settings = text.lines().filter_map(|line| line.split('#').next());
    path == Path::new(DEFAULT_FILE) && !settings.any(|line| line.contains("sock"))
}

/// The text of a top-level key with its value. It is searched line by line, so that a syntax error
/// elsewhere does not hide it.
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
