//! The buttons of a host: their names and addresses, and the commands that they stand for.

use jiff::Timestamp;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use spot_messages::{PurposeCode, ReasonCode, SuggestedCommand, Verb, advice};
use spot_planner::ledger::Wants;
use spot_planner::status::{
    CommandView, CommandWant, DoorState, DoorView, HostView, OperationView, StateCode, Status,
};

/// The actions on a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum HostAction {
    Up,
    Down,
    Drain,
    Undrain,
    Release,
    TestWake,
    Freeze,
    Unfreeze,
    Undo,
}

impl HostAction {
    /// `None` for a command that is not for a host.
    pub(super) fn of(verb: Verb) -> Option<HostAction> {
        Some(match verb {
            Verb::Up => HostAction::Up,
            Verb::Down => HostAction::Down,
            Verb::Undo | Verb::CancelBooking | Verb::Release => HostAction::Release,
            Verb::Drain => HostAction::Drain,
            Verb::Undrain => HostAction::Undrain,
            Verb::Freeze => HostAction::Freeze,
            Verb::Unfreeze => HostAction::Unfreeze,
            Verb::TestWake => HostAction::TestWake,
            Verb::Learn => return None,
        })
    }

    pub(super) fn all() -> impl Iterator<Item = HostAction> {
        use HostAction::*;
        [Up, Down, Release, Drain, Undrain, Freeze, Unfreeze, TestWake, Undo].into_iter()
    }

    /// The name in URLs.
    pub(super) fn url_name(self) -> &'static str {
        match self {
            HostAction::Up => "up",
            HostAction::Down => "down",
            HostAction::Drain => "drain",
            HostAction::Undrain => "undrain",
            HostAction::Release => "release",
            HostAction::TestWake => "test-wake",
            HostAction::Freeze => "freeze",
            HostAction::Unfreeze => "unfreeze",
            HostAction::Undo => "undo",
        }
    }

    /// The label of its button, and a description.
    pub(super) fn label_and_description(self, host: &HostView) -> (String, String) {
        match self {
            HostAction::Up if !host.state.is_down() => {
                ("Keep on".to_owned(), "It stays on for as long as you choose.".to_owned())
            }
            HostAction::Up => advice!(PAGE, "up"),
            HostAction::Down => (
                "Turn off".to_owned(),
                "Its guests are migrated, hibernated or shut down, and then it is powered off."
                    .to_owned(),
            ),
            HostAction::Drain => (
                "Drain".to_owned(),
                "Its guests are migrated or stopped, and no others move to it. It stays on \
                 until you undrain it."
                    .to_owned(),
            ),
            HostAction::Undrain => advice!(PAGE, "release/drain"),
            HostAction::Release if host.draining => advice!(PAGE, "release/drain"),
            HostAction::Release if host.testing_wake => {
                ("Cancel test wake".to_owned(), "The test is cancelled.".to_owned())
            }
            HostAction::Release if is_paused(host) => {
                ("Resume schedule".to_owned(), "The host follows its schedule again.".to_owned())
            }
            HostAction::Release => (
                "Return to schedule".to_owned(),
                "It is no longer kept on for anybody, and turns off when nothing needs it."
                    .to_owned(),
            ),
            HostAction::TestWake => (
                "Test wake".to_owned(),
                "It is powered off and woken once, to see whether Wake-on-LAN works.".to_owned(),
            ),
            HostAction::Freeze => (
                "Freeze".to_owned(),
                "It and its guests stay exactly as they are until you unfreeze it.".to_owned(),
            ),
            HostAction::Unfreeze => ("Unfreeze".to_owned(), "spot manages it again.".to_owned()),
            HostAction::Undo => (
                "Cancel turn-off".to_owned(),
                "The host stays on for as long as it would have before you turned it off."
                    .to_owned(),
            ),
        }
    }

    /// The action with its host, as part of a sentence: `resume the schedule of host3`.
    pub(super) fn phrase(self, host: &HostView) -> String {
        let name = &host.name;
        match self {
            HostAction::Up if !host.state.is_down() => format!("keep {name} on"),
            HostAction::Up => format!("turn on {name}"),
            HostAction::Down => format!("turn off {name}"),
            HostAction::Drain => format!("drain {name}"),
            HostAction::Undrain => format!("undrain {name}"),
            HostAction::Release if host.draining => format!("undrain {name}"),
            HostAction::Release if host.testing_wake => format!("cancel the test wake of {name}"),
            HostAction::Release if is_paused(host) || is_off_without_lease(host) => {
                format!("resume the schedule of {name}")
            }
            HostAction::Release => format!("return {name} to its schedule"),
            HostAction::TestWake => format!("test waking {name}"),
            HostAction::Freeze => format!("freeze {name}"),
            HostAction::Unfreeze => format!("unfreeze {name}"),
            HostAction::Undo => format!("cancel the turn-off of {name}"),
        }
    }

    /// Whether the button of this action on `host` does what a sentence offers.
    pub(super) fn is_meant_by(self, offer: &SuggestedCommand, host: &HostView) -> bool {
        let offered = match HostAction::of(offer.verb) {
            Some(HostAction::Release) if host.draining => Some(HostAction::Undrain),
            action => action,
        };
        offered == Some(self)
            && offer.host == host.name.as_str()
            && offer.verb != Verb::CancelBooking
    }

    /// Whether the action makes sense for the host's current state.
    pub(super) fn applies_to(self, status: &Status, host: &HostView) -> bool {
        let on = is_on(host);
        let is_useful = match self {
            HostAction::Up => host.may_sleep(),
            // A wake can be cancelled before the host is up.
            HostAction::Down => host.may_sleep() && (on || host.is_in_transition()),
            HostAction::Drain => host.tier.is_some() && on && !host.draining,
            HostAction::Undrain => host.draining,
            HostAction::Release => !host.draining && (!host.leases.is_empty() || host.testing_wake),
            HostAction::TestWake => host.may_sleep() && on && !host.proven && !host.testing_wake,
            HostAction::Freeze => host.tier.is_some() && !host.frozen,
            HostAction::Unfreeze => host.frozen,
            // Undo is offered only as a main button, never in the list of actions.
            HostAction::Undo => false,
        };
        is_useful && !self.is_refused(status, host)
    }

    /// Whether the status shows that the service would refuse the action.
    pub(super) fn is_refused(self, status: &Status, host: &HostView) -> bool {
        let must_stay_on = || host.frozen || status.runs_spot(&host.name);
        match self {
            HostAction::Up | HostAction::Drain => host.frozen,
            HostAction::Down => must_stay_on(),
            HostAction::TestWake => {
                let is_requested = host.leases.iter().any(|lease| lease.wants == Wants::On);
                must_stay_on() || host.draining || is_requested
            }
            HostAction::Undrain
            | HostAction::Release
            | HostAction::Freeze
            | HostAction::Unfreeze
            | HostAction::Undo => false,
        }
    }

    /// The one or two buttons on the host's card. That which ends a freeze or a drain comes first.
    pub(super) fn main(status: &Status, host: &HostView) -> Vec<HostAction> {
        if host.frozen {
            return vec![HostAction::Unfreeze];
        }

        let switch = HostAction::switch(status, host);
        if host.draining {
            return [HostAction::Undrain].into_iter().chain(switch).collect();
        }
        match switch {
            Some(HostAction::Down) if host.state == StateCode::On => {
                vec![HostAction::Down, HostAction::Up]
            }
            Some(HostAction::Up) if is_kept_off_by_command(host) => {
                vec![HostAction::Up, HostAction::Release]
            }
            switch => switch.into_iter().collect(),
        }
    }

    /// The action that turns the host on or off, or cancels that.
    fn switch(status: &Status, host: &HostView) -> Option<HostAction> {
        if let Some(down) = pending_down(status, host) {
            return Some(if down.undoable { HostAction::Undo } else { HostAction::Up });
        }

        let action = match &host.state {
            StateCode::On | StateCode::Starting => HostAction::Down,
            StateCode::Off | StateCode::Lost | StateCode::ShuttingDown => HostAction::Up,
            _ => return None,
        };
        action.applies_to(status, host).then_some(action)
    }
}

fn is_paused(host: &HostView) -> bool {
    host.leases.first().is_some_and(|lease| lease.wants == Wants::Off)
}

/// Whether the host is off because a person has turned it off.
fn is_kept_off_by_command(host: &HostView) -> bool {
    host.state == StateCode::Off
        && is_paused(host)
        && host.reasons.iter().any(|reason| reason.code == ReasonCode::LeaseRest)
}

fn is_off_without_lease(host: &HostView) -> bool {
    !is_on(host) && host.leases.is_empty()
}

/// Whether the host appears to be on.
fn is_on(host: &HostView) -> bool {
    !host.state.is_down() && host.state != StateCode::Starting
}

pub(super) fn address(action: HostAction, host: &HostView) -> String {
    format!("/ask/{}/{}", action.url_name(), encoded(host.name.as_str()))
}

/// The address that starts a guest, given by its number or its name.
pub(super) fn start_guest(guest: &str) -> String {
    format!("/ask/guest/{}", encoded(guest))
}

pub(super) fn stop_guest(guest: spot_model::Vmid) -> String {
    format!("/ask/stop-guest/{guest}")
}

/// The address that takes the present load of a guest for its idle load.
pub(super) fn learn(guest: spot_model::Vmid) -> String {
    format!("/ask/learn/{guest}")
}

pub(super) fn forget_idle_load(guest: spot_model::Vmid) -> String {
    format!("/ask/forget/{guest}")
}

/// The address that ends the user's request for a guest.
pub(super) fn release_guest(guest: spot_model::Vmid) -> String {
    format!("/ask/release-guest/{guest}")
}

/// The address that starts what a refused door is for.
pub(super) fn start_anyway(door: &DoorView) -> Option<String> {
    let host = door.host.as_ref()?;
    if door.state != DoorState::Refused {
        return None;
    }
    Some(format!("/ask/up/{}?door={}", encoded(host.as_str()), encoded(&door.name)))
}

/// The command by which a person has turned the host off, while it is still on.
fn pending_down<'s>(status: &'s Status, host: &HostView) -> Option<&'s CommandView> {
    if !host.should_be_off() {
        return None;
    }
    status.commands.iter().flatten().find(|command| {
        command.host == host.name && command.want == CommandWant::Down && !command.has_ended()
    })
}

/// The [`pending_down`] of a host, unless something keeps the host on.
pub(super) fn turning_off<'s>(status: &'s Status, host: &HostView) -> Option<&'s CommandView> {
    pending_down(status, host).filter(|down| down.hold.is_none())
}

/// Since when a host that is still on has been turning off, by a command or because nothing needs it.
pub(super) fn turning_off_since(status: &Status, host: &HostView) -> Option<Timestamp> {
    if let Some(down) = turning_off(status, host) {
        return Some(down.since);
    }
    if !host.should_be_off() || host.main_reason.is_some() {
        return None;
    }

    let is_drain = |operation: &&OperationView| {
        operation.host == host.name && operation.purpose.code() == PurposeCode::Empty
    };
    status.operations.iter().find(is_drain).map(|drain| drain.since)
}

/// The label and the address of the button for a command that a sentence offers, unless that would
/// be refused now.
pub(super) fn offered(offer: &SuggestedCommand, status: &Status) -> Option<(String, String)> {
    if let Some(guest) = offer.guest {
        return Some(("treat this load as idle".to_owned(), learn(spot_model::Vmid(guest))));
    }

    let host = status.hosts.iter().find(|host| host.name.as_str() == offer.host)?;
    if offer.verb == Verb::CancelBooking {
        return Some(("cancel the booking".to_owned(), "/week#bookings".to_owned()));
    }

    let action = HostAction::of(offer.verb)?;
    if action.is_refused(status, host) {
        return None;
    }

    let label = match action {
        // Messages offer `up` for when the host is off, so the label ignores the host's present
        // state.
        HostAction::Up => format!("turn on {}", host.name),
        action => action.phrase(host),
    };
    Some((label, address(action, host)))
}

/// Percent-encodes `text` for a URL.
pub(super) fn encoded(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');
    utf8_percent_encode(text, ESCAPED).to_string()
}
