//! The button "Treat this load as idle" on the card of a host, and the idle loads that it has set.

use maud::{Markup, html};
use spot_planner::status::{GuestView, HostView, Problem, Status};

use super::buttons::{forget_idle_load, learn};
use super::page::PageContext;

/// For each guest that is never idle, and for which `spot learn` is the remedy: its load and the button.
pub(super) fn offers(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    let status = ctx.status();
    let guests = status.guests.iter().filter(|guest| guest.host == host.name);

    html! {
        @for guest in guests.filter(|guest| ctx.offers_actions() && is_offered(status, guest)) {
            @let name = ctx.guest(guest.vmid);
            p.small {
                (name) " is never idle"
                @if let Some(load) = guest.in_use.and_then(|used| used.evidence()) { ": " (load) }
                "."
            }
            p {
                a.button href=(learn(guest.vmid)) {
                    "Treat this load as idle" span.unseen { " for " (name) }
                }
            }
        }
    }
}

fn is_offered(status: &Status, guest: &GuestView) -> bool {
    let by_history = guest.never_idle.iter().flat_map(|found| found.remedy.guests_to_learn());
    let mut by_warning = status.problems.iter().flat_map(Problem::guests_to_learn);
    guest.in_use.is_some() && (by_history.count() > 0 || by_warning.any(|vmid| vmid == guest.vmid))
}

/// The idle load that was set for a guest, with the link that takes it back.
pub(super) fn learned(ctx: &PageContext<'_>, guest: &GuestView) -> Markup {
    html! {
        @if let Some(learned) = &guest.learned {
            p.small {
                (ctx.guest(guest.vmid)) " counts as idle at " (learned.load) ", as set by "
                (ctx.localise(&learned.by)) " at " (ctx.when(learned.at)) "."
                @if ctx.offers_actions() {
                    " " a.offer href=(forget_idle_load(guest.vmid)) { "Forget this idle load" }
                }
            }
        }
    }
}
