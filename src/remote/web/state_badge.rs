//! The badges beside the name of a host: whether it is on, and whether it is frozen or drained.

use maud::{Markup, html};
use spot_planner::status::{HostView, StateCode, Status};

use super::buttons::turning_off_since;
use super::page::PageContext;

pub(super) fn badges(status: &Status, host: &HostView) -> Markup {
    let power_state = power_state(status, host);
    let set_aside = set_aside(host);
    let shows_power_state = shows_power_state(status, host);

    html! {
        @if shows_power_state { span.state { (power_state) } }
        @for (place, word) in set_aside.iter().enumerate() {
            @if shows_power_state || place > 0 { " " }
            span.state.set-aside { (word) }
        }
    }
}

/// The badge "on" would suggest that all is as usual, so a freeze or a drain takes its place.
fn shows_power_state(status: &Status, host: &HostView) -> bool {
    set_aside(host).is_empty() || power_state(status, host) != StateCode::On.word()
}

/// Since when the host is on or off. It names that state if no badge does.
pub(super) fn since(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let status = ctx.status();
    let since = turning_off_since(status, host).or(host.since);

    html! {
        @if let Some(since) = since {
            span.since {
                @if !shows_power_state(status, host) { " " (power_state(status, host)) }
                " since " (ctx.when(since))
            }
        }
    }
}

fn power_state<'h>(status: &Status, host: &'h HostView) -> &'h str {
    match turning_off_since(status, host) {
        Some(_) => "turning off",
        None => host.state.word(),
    }
}

/// A host is called drained only once no guest runs on it.
fn set_aside(host: &HostView) -> Vec<&'static str> {
    let has_guests = host.state == StateCode::On && !host.guests.is_empty();
    let drain = if has_guests { "draining" } else { "drained" };
    [host.frozen.then_some("frozen"), host.draining.then_some(drain)]
        .into_iter()
        .flatten()
        .collect()
}
