//! The buttons of a host: their names and addresses, and the commands that they stand for.

use spot_planner::ledger::Wants;
use spot_planner::status::{CommandShown, CommandWant, DoorShown, DoorState, HostShown, StateCode, Status};
use spot_messages::{Offer, Verb, advice};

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
    Undo,
}

impl From<Verb> for Want {
    fn from(verb: Verb) -> Want {
        match verb {
            Verb::Up => Want::Up,
            Verb::Down => Want::Down,
            Verb::Release => Want::Release,
            Verb::Drain => Want::Empty,
            Verb::Undrain => Want::Undrain,
            Verb::Freeze => Want::Freeze,
            Verb::Unfreeze => Want::Thaw,
            Verb::TestWake => Want::Prove,
        }
    }
}

impl Want {
    pub(super) fn all() -> impl Iterator<Item = Want> {
        Verb::ALL.into_iter().map(Want::from).chain([Want::Undo])
    }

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
            Want::Undo => "undo",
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
            Want::Undo => advice!(PAGE, "undo"),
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
            // Undo is offered only as the main button, never in the list of actions.
            Want::Undo => false,
        }
    }

    /// The action of the host's main button.
    pub(super) fn first(status: &Status, host: &HostShown) -> Option<Want> {
        let first = match host.state {
            _ if host.frozen => Want::Thaw,
            _ if let Some(down) = turning_off(status, host) => {
                return Some(if down.undoable { Want::Undo } else { Want::Up });
            }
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

/// The command by which a person has turned the host off, while it is still on.
pub(super) fn turning_off<'s>(status: &'s Status, host: &HostShown) -> Option<&'s CommandShown> {
    let mut commands = status.commands.iter().flatten().filter(|_| host.should_be_off());
    commands.find(|one| one.host == host.name && one.want == CommandWant::Down && !one.over())
}

/// The label and the address of the button for a command that a sentence offers.
pub(super) fn offered(offer: &Offer, hosts: &[HostShown]) -> Option<(String, String)> {
    let host = hosts.iter().find(|host| host.name.as_str() == offer.host)?;
    let (label, _) = match offer.verb.into() {
        // Messages offer `up` for when the host is off, so the label ignores the host's present
        // state.
        Want::Up => advice!(PAGE, "up"),
        want => want.words(host),
    };
    Some((format!("{label} {}", host.name), address(offer.verb.into(), host)))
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
