//! The icons of the history, by which the eye finds wakes, power-offs, commands and problems.
//!
//! They are drawn here, because many fonts lack the power symbol.

use maud::{Markup, html};
use spot_model::request::Move;
use spot_planner::ledger::{BootCause, Entry, LeaveCause};
use spot_planner::status::EntryView;
use spot_service::is_failure;

// The outlines, in a square of 16 units.
const SUN: &str = "M8 5a3 3 0 1 0 0 6 3 3 0 0 0 0-6M8 1v1.5M8 13.5V15M1 8h1.5M13.5 8H15\
                   M3 3l1 1M12 12l1 1M3 13l1-1M12 4l1-1";
const POWER: &str = "M8 1.5V8M4.5 4a5.7 5.7 0 1 0 7 0";
const PERSON: &str = "M8 2a3 3 0 1 0 0 6 3 3 0 0 0 0-6M2.5 14.5c0-5 11-5 11 0";
const TRIANGLE: &str = "M8 1.5 15 14H1zM8 6.5v3M8 11.8v.1";
const ARROW: &str = "M2 8h12M9.5 3.5 14 8l-4.5 4.5";
const CLOCK: &str = "M8 1.5a6.5 6.5 0 1 0 0 13 6.5 6.5 0 0 0 0-13M8 4.5V8l2.5 1.5";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Icon {
    Wake,
    PowerOff,
    Command,
    Problem,
    Migration,
    Waiting,
}

impl Icon {
    /// `None` for the many entries that are none of these.
    pub(super) fn of(view: &EntryView) -> Option<Icon> {
        let entry = view.source.as_deref()?;
        Some(match entry {
            _ if is_failure(entry) => Icon::Problem,
            Entry::HostLeft { leaving: LeaveCause::Vanished, .. }
            | Entry::HostUp { how: BootCause::Watchdog, .. }
            | Entry::HookEnded { failure: Some(_), .. }
            | Entry::WayTried { woke: false, .. }
            | Entry::DoorUnanswered { .. }
            | Entry::DrainAbandoned { .. }
            | Entry::GuestHarmed { .. }
            | Entry::GuestStartFailed { .. }
            | Entry::HostFenced { .. }
            | Entry::OtherInstanceSeen { .. }
            | Entry::PoliciesUnreached { .. }
            | Entry::PolicyRefused { .. }
            | Entry::PowerOffFailed { .. }
            | Entry::PowerWasOut { .. }
            | Entry::WakeFailed { .. } => Icon::Problem,

            // `spot` has only noticed these states, and nothing was switched.
            Entry::HostUp { how: BootCause::Found, .. }
            | Entry::HostLeft { leaving: LeaveCause::BeforeFirstLook, .. } => return None,
            Entry::Begun { purpose: Move::Wake(_), .. } | Entry::HostUp { .. } => Icon::Wake,
            Entry::Begun { purpose: Move::PowerOff(_), .. } | Entry::HostLeft { .. } => {
                Icon::PowerOff
            }

            Entry::LeaseOrPause { .. }
            | Entry::LeaseBooked { .. }
            | Entry::OffBooked { .. }
            | Entry::GuestStopRequested { .. }
            | Entry::DrainRequested { .. }
            | Entry::DrainReleased { .. }
            | Entry::Frozen { .. }
            | Entry::Unfrozen { .. }
            | Entry::TestWakeRequested { .. }
            | Entry::LinkUsed { .. }
            | Entry::LeaseEnded { ended_by: Some(_), .. } => Icon::Command,

            Entry::GuestMoved { .. } | Entry::GuestMovedAway { .. } => Icon::Migration,
            Entry::Blocked { .. } | Entry::Refused { .. } | Entry::SleepPostponed { .. } => {
                Icon::Waiting
            }
            _ => return None,
        })
    }

    pub(super) fn draw(self) -> Markup {
        let (name, outline) = match self {
            Icon::Wake => ("Wake", SUN),
            Icon::PowerOff => ("Power-off", POWER),
            Icon::Command => ("Command", PERSON),
            Icon::Problem => ("Problem", TRIANGLE),
            Icon::Migration => ("Migration", ARROW),
            Icon::Waiting => ("Waiting", CLOCK),
        };
        html! {
            span.icon data-icon=(name.to_lowercase()) role="img" aria-label=(name) title=(name) {
                svg viewBox="0 0 16 16" { path d=(outline) {} }
            }
        }
    }
}
