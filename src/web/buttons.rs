//! The buttons of a host: their names and addresses, and the commands that they stand for.
//!
//! The sentences of the service name commands. Where the page has a button for one, it names that.
//!
//! **Does not know:** what a button leads to, how a page is drawn.

use crate::ledger::Wants;
use crate::status::{CommandWant, DoorShown, DoorState, HostShown, StateCode, Status};
use crate::words::advice;

/// The actions on a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Want {
    Up,
    Down,
    Empty,
    Undrain,
    Release,
    Prove,
    Freeze,
    Thaw,
}

impl Want {
    pub(super) const ALL: [Want; 8] = [
        Want::Up,
        Want::Down,
        Want::Release,
        Want::Empty,
        Want::Undrain,
        Want::Freeze,
        Want::Thaw,
        Want::Prove,
    ];

    /// The name in URLs.
    pub(super) fn word(self) -> &'static str {
        match self {
            Want::Up => "up",
            Want::Down => "down",
            Want::Empty => "empty",
            Want::Undrain => "undrain",
            Want::Release => "release",
            Want::Prove => "prove",
            Want::Freeze => "freeze",
            Want::Thaw => "thaw",
        }
    }

    /// The label of its button, and a description.
    pub(super) fn words(self, host: &HostShown) -> (String, String) {
        let paused = || host.lease.as_ref().is_some_and(|lease| lease.wants == Wants::Rest);
        match self {
            Want::Up if is_on(host) => advice!(PAGE, "up/on"),
            Want::Up => advice!(PAGE, "up"),
            Want::Down => advice!(PAGE, "down"),
            Want::Empty => advice!(PAGE, "empty"),
            Want::Undrain => advice!(PAGE, "release/drain"),
            Want::Release if host.emptying => advice!(PAGE, "release/drain"),
            Want::Release if host.proving => advice!(PAGE, "release/test"),
            Want::Release if paused() => advice!(PAGE, "release/pause"),
            Want::Release => advice!(PAGE, "release"),
            Want::Prove => advice!(PAGE, "prove"),
            Want::Freeze => advice!(PAGE, "freeze"),
            Want::Thaw => advice!(PAGE, "thaw"),
        }
    }

    /// Whether the action makes sense for the host's current state.
    pub(super) fn fits(self, host: &HostShown) -> bool {
        let (switchable, on) = (host.switchable(), is_on(host));
        match self {
            Want::Up => switchable,
            // A wake can be cancelled before the host is up.
            Want::Down => switchable && (on || host.state == StateCode::Starting),
            Want::Empty => host.tier.is_some() && on && !host.frozen && !host.emptying,
            Want::Undrain => host.emptying,
            Want::Release => {
                !host.emptying && (!host.leases.is_empty() || host.proving || host.booked.is_some())
            }
            Want::Prove => switchable && on && !host.proven && !host.proving,
            Want::Freeze => host.tier.is_some() && !host.frozen,
            Want::Thaw => host.frozen,
        }
    }

    /// The action of the host's main button.
    pub(super) fn first(host: &HostShown) -> Option<Want> {
        let first = match host.state {
            _ if host.frozen => Want::Thaw,
            StateCode::On | StateCode::Starting => Want::Down,
            StateCode::Off | StateCode::Lost | StateCode::ShuttingDown => Want::Up,
            _ => return None,
        };
        first.fits(host).then_some(first)
    }
}

/// Whether the host appears to be on.
fn is_on(host: &HostShown) -> bool {
    !host.state.is_down() && host.state != StateCode::Starting
}

pub(super) fn address(want: Want, host: &HostShown) -> String {
    format!("/ask/{}/{}", want.word(), encoded(host.name.as_str()))
}

/// The address that starts what a refused door is for.
pub(super) fn start_anyway(door: &DoorShown) -> Option<String> {
    let host = door.host.as_ref().filter(|_| door.state == DoorState::Refused)?;
    Some(format!("/ask/up/{}?door={}", encoded(host.as_str()), encoded(&door.name)))
}

/// Whether a person has turned the host off, and it is still on.
pub(super) fn turning_off(status: &Status, host: &HostShown) -> bool {
    let mut commands = status.commands.iter().flatten();
    host.should_be_off()
        && commands.any(|one| one.host == host.name && one.want == CommandWant::Down && !one.over())
}

/// A part of a sentence.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Part {
    Text(String),
    Button { label: String, address: String },
}

/// The sentence with buttons in place of the commands that they stand for.
pub(super) fn named(sentence: &str, hosts: &[HostShown]) -> Vec<Part> {
    let (mut parts, mut rest, mut from) = (Vec::new(), sentence, 0);
    while let Some(at) = rest[from..].find("spot ").map(|at| from + at) {
        let Some((want, host, after)) = command(&rest[at..], hosts) else {
            from = at + 1;
            continue;
        };
        let (before, after) = match (rest[..at].strip_suffix('`'), after.strip_prefix('`')) {
            (Some(before), Some(after)) => (before, after),
            _ => (&rest[..at], after),
        };
        let press = if before.ends_with("until ") { "you press " } else { "" };
        // A host that is still on will be off when this applies.
        let later = want == Want::Up && before.ends_with("wake it: ");
        let before = before.strip_suffix("run ").map_or(before.into(), |it| format!("{it}press "));
        parts.push(Part::Text(before + press));
        let (mut label, _) = if later { advice!(PAGE, "up") } else { want.words(host) };
        // The sentence may be about another host.
        if hosts
            .iter()
            .any(|other| other.name != host.name && sentence.contains(other.name.as_str()))
            || sentence.matches(host.name.as_str()).count() == 1
        {
            label = format!("{label} {}", host.name);
        }
        parts.push(Part::Button { label, address: address(want, host) });
        (rest, from) = (after, 0);
    }
    parts.push(Part::Text(rest.to_owned()));
    parts
}

/// The button for the command at the start of `text`, and the text after it.
fn command<'t, 'h>(
    text: &'t str,
    hosts: &'h [HostShown],
) -> Option<(Want, &'h HostShown, &'t str)> {
    let (verb, rest) = text.strip_prefix("spot ")?.split_once(' ')?;
    let want = match verb {
        "up" => Want::Up,
        "down" => Want::Down,
        "drain" => Want::Empty,
        "undrain" => Want::Undrain,
        "release" => Want::Release,
        "test-wake" => Want::Prove,
        "freeze" => Want::Freeze,
        "unfreeze" => Want::Thaw,
        _ => return None,
    };
    let end =
        rest.find(|c: char| !(c.is_alphanumeric() || "-_.".contains(c))).unwrap_or(rest.len());
    let name = rest[..end].trim_end_matches('.');
    let host = hosts.iter().find(|host| host.name.as_str() == name)?;
    // The page's own confirmation is that option; for others it has no button.
    let rest = &rest[name.len()..];
    let yes = [" --yes", ", with --yes if the lease is not yours"];
    let rest = yes.iter().find_map(|yes| rest.strip_prefix(yes)).unwrap_or(rest);
    (!rest.starts_with(" --")).then_some((want, host, rest))
}

/// Percent-encodes `text` for a URL.
pub(super) fn encoded(text: &str) -> String {
    let one = |byte: u8| match byte {
        b'a'..=b'z' | b'A'..=b'Z' | b'0'..=b'9' | b'-' | b'_' | b'.' => {
            char::from(byte).to_string()
        }
        _ => format!("%{byte:02X}"),
    };
    text.bytes().map(one).collect()
}
