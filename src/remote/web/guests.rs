//! The guests of the overview: each with its state, one button, and details that unfold.

use maud::{Markup, html};
use spot_messages::{advice, list, phrase};
use spot_planner::ledger::StopCause;
use spot_planner::status::{
    CommandState, CommandView, CommandWant, GuestView, LeaseView, OtherwiseCode, RunCode,
    StateCode, escaped,
};

use super::buttons::{release_guest, start_guest, stop_guest};
use super::page::{PageContext, encoded, host_path};

/// With more guests than this, each host has a folded list of its own.
const GUESTS_SHOWN: usize = 24;
/// The address of the list.
pub(super) const ADDRESS: &str = "/#guests-title";

/// On a phone the guests are below the first screen, so the headline has a link to them.
pub(super) fn shortcut(ctx: &PageContext<'_>) -> Markup {
    html! {
        @if all(ctx).next().is_some() { a.button.shortcut href="#guests-title" { "Guests ↓" } }
    }
}

/// The guests by their numbers, so that none changes its place when it starts or stops.
pub(super) fn section(ctx: &PageContext<'_>) -> Markup {
    let mut guests: Vec<_> = all(ctx).collect();
    guests.sort_by_key(|guest| guest.vmid);
    let mut folded = if guests.len() > GUESTS_SHOWN { std::mem::take(&mut guests) } else { vec![] };
    folded.sort_by_key(|guest| (ctx.place_of(&guest.host), &guest.host));

    html! {
        section.card aria-labelledby="guests-title" {
            h2 id="guests-title" { "Guests" }
            div id="guests" data-live {
                @if all(ctx).next().is_none() { p.empty { "spot has not seen any guests." } }
                (rows(ctx, &guests))
                @for guests in folded.chunk_by(|guest, next| guest.host == next.host) {
                    @let host = guests[0].host.as_str();
                    details.more id={ "guests-of-" (encoded(host)) } {
                        summary { "On " (escaped(host)) " (" (guests.len()) ")" }
                        (rows(ctx, guests))
                    }
                }
            }
            // Outside the live part, which would lose what is being typed.
            @if ctx.offers_actions() {
                form.search.other method="get" action="/ask/guest" {
                    label.small for="guest" { "Start a guest by its name or number" }
                    input id="guest" name="name" type="text" maxlength="63" required
                        autocapitalize="none" autocomplete="off";
                    button type="submit" { (phrase!(PAGE, "start")) }
                }
            }
        }
    }
}

fn all<'c>(ctx: &'c PageContext<'_>) -> impl Iterator<Item = &'c GuestView> {
    ctx.status().guests.iter().chain(&ctx.published.stopped)
}

/// Whether `spot` has seen the guest stop.
fn was_seen_stopping(guest: &GuestView) -> bool {
    guest.stop_record.is_some() || guest.left_off.is_some()
}

/// A guest on a host that is off or starting counts as stopped, because PVE reports no state for it.
fn is_stopped(ctx: &PageContext<'_>, guest: &GuestView) -> bool {
    if guest.status == RunCode::Running {
        return false;
    }
    let sleeps = ctx.status().hosts.iter().any(|host| {
        host.name == guest.host && matches!(host.state, StateCode::Off | StateCode::Starting)
    });
    was_seen_stopping(guest) || guest.is_stopped() || sleeps
}

fn can_start(ctx: &PageContext<'_>, guest: &GuestView) -> bool {
    is_stopped(ctx, guest) && guest.asked.is_none()
}

/// The longest lease that the user who is logged in has for this guest.
fn request_of_user<'c>(ctx: &'c PageContext<'_>, guest: &GuestView) -> Option<&'c LeaseView> {
    let user = &ctx.session.as_ref()?.by;
    ctx.status()
        .hosts
        .iter()
        .flat_map(|host| &host.leases)
        .filter(|lease| lease.guest == Some(guest.vmid) && lease.by == *user)
        .max_by_key(|lease| lease.until)
}

fn rows(ctx: &PageContext<'_>, guests: &[&GuestView]) -> Markup {
    html! {
        ul.guests { @for guest in guests { li {
            details id={ "guest-" (guest.vmid) } {
                summary {
                    span.name {
                        @if let Some(name) = &guest.name {
                            strong { (escaped(name)) } " " span.kind { (guest.kind) " " (guest.vmid) }
                        } @else {
                            strong { (guest.kind) " " (guest.vmid) }
                        }
                    }
                    " " span.dim { (state(ctx, guest)) }
                }
                (details(ctx, guest))
            }
            @if ctx.offers_actions() { (buttons(ctx, guest)) }
        } } }
    }
}

fn buttons(ctx: &PageContext<'_>, guest: &GuestView) -> Markup {
    let mut offered = Vec::new();
    if can_start(ctx, guest) {
        offered.push((start_guest(&guest.vmid.to_string()), advice!(PAGE, "start")));
    }

    let is_stopping = stop_command(ctx, guest).is_some_and(|stop| !stop.has_ended());
    if guest.started_on_request && !is_stopping {
        let meaning = "The guest is shut down, so that its host can sleep.";
        offered.push((stop_guest(guest.vmid), ("Stop".to_owned(), meaning.to_owned())));
    } else if request_of_user(ctx, guest).is_some() {
        let meaning = "The guest no longer keeps its host on for you.";
        offered.push((release_guest(guest.vmid), ("End request".to_owned(), meaning.to_owned())));
    }

    html! {
        @for (address, (label, meaning)) in offered {
            a.button href=(address) title=(meaning) {
                (label) span.unseen { " " (ctx.guest(guest.vmid)) }
            }
        }
    }
}

fn stop_command<'c>(ctx: &'c PageContext<'_>, guest: &GuestView) -> Option<&'c CommandView> {
    ctx.status()
        .commands
        .iter()
        .flatten()
        .find(|command| command.want == CommandWant::StopGuest && command.guest == Some(guest.vmid))
}

fn state(ctx: &PageContext<'_>, guest: &GuestView) -> Markup {
    let is_running = guest.status == RunCode::Running;
    let stop = if is_running { stop_command(ctx, guest) } else { None };
    let word = if stop.is_some_and(|stop| !stop.has_ended()) {
        "stopping"
    } else if guest.asked.is_some() && !is_running {
        "waiting"
    } else if guest.stop_record.as_ref().is_some_and(|stop| stop.how == StopCause::Hibernated) {
        "hibernated"
    } else if is_stopped(ctx, guest) {
        "stopped"
    } else {
        guest.status.as_str()
    };

    html! {
        span.badge data-run=(escaped(word)) { (escaped(word)) } " on " (escaped(guest.host.as_str()))
        @if guest.in_use.is_some() { ", in use" }
        @if let Some(asked) = &guest.asked { ", will run on " (escaped(asked.host.as_str())) }
        @if let Some(until) = request_of_user(ctx, guest).and_then(|lease| lease.until) {
            ", requested by you until " (ctx.when(until))
        }
        @if let Some(failed) = stop.filter(|stop| stop.state == CommandState::Cancelled) {
            br; span.fault { (ctx.sentence(&failed.sentence)) }
        }
    }
}

fn details(ctx: &PageContext<'_>, guest: &GuestView) -> Markup {
    let status = ctx.status();
    let host = status.hosts.iter().find(|host| host.name == guest.host);
    html! { dl {
        @if guest.name.is_none() { dt { "Name" } dd { "Not known yet. PVE reports it only while the host is on." } }
        dt { "Host" } dd { a href=(host_path(&guest.host)) { (escaped(guest.host.as_str())) } }
        @if guest.started_on_request && request_of_user(ctx, guest).is_some() {
            dt { "Your request" }
            dd { a href=(release_guest(guest.vmid)) { "End it without stopping the guest" } }
        }
        @if let Some(stop) = &guest.stop_record {
            dt { "Stopped" }
            dd {
                (stopped_by(stop.how)) " at " (ctx.when(stop.since)) "; spot will start it again"
                @if host.is_some_and(|host| host.frozen) { " after you unfreeze its host" }
                @if let Some(why) = &stop.why { ". " (ctx.sentence(why)) } @else { "." }
            }
        } @else if let Some(since) = guest.left_off {
            dt { "Stopped" } dd { "Manually at " (ctx.when(since)) "." }
        }
        @if let Some(rule) = &guest.rule && (rule.pinned || !rule.prefer.is_empty()) {
            dt { "Preferred hosts" }
            dd { @if rule.pinned { "None: it is pinned to its host." } @else {
                @for (place, host) in rule.prefer.iter().enumerate() {
                    @if place > 0 { ", then " } (escaped(host.as_str()))
                }
            } }
        }
        @if host.is_some_and(|host| host.may_sleep()) {
            dt { "When its host sleeps" } dd { (when_host_sleeps(ctx, guest)) }
        } @else if let Some(forecast) =
            status.forecasts.iter().find(|known| known.guest == guest.vmid)
        {
            dt { "Migration" } dd { (ctx.sentence(&forecast.sentence)) }
        }
        @for (title, others) in [("Needs", &guest.needs), ("Needed by", &guest.needed_by)] {
            @if !others.is_empty() {
                dt { (title) } dd { (list(others.iter().map(|other| ctx.guest(*other)))) }
            }
        }
    } }
}

fn stopped_by(cause: StopCause) -> &'static str {
    match cause {
        StopCause::Hibernated | StopCause::ShutDown => "By spot",
        StopCause::ByPolicy => "By its policy",
        StopCause::Died => "During a migration",
        StopCause::WithHost => "With its host",
    }
}

fn when_host_sleeps(ctx: &PageContext<'_>, guest: &GuestView) -> Markup {
    if let Some(forecast) = ctx.status().forecasts.iter().find(|known| known.guest == guest.vmid) {
        return html! {
            (ctx.sentence(&forecast.sentence))
            @if let Some(remedy) = &forecast.remedy { " " (ctx.sentence(remedy)) }
        };
    }

    let rule = guest.rule.as_ref();
    let may_move =
        rule.is_some_and(|rule| !rule.pinned && rule.prefer.iter().any(|host| *host != guest.host));
    html! {
        @if may_move { "It migrates to a preferred host that is on. If there is none, it " } @else { "It " }
        @match rule.map_or(&OtherwiseCode::Migrate, |rule| &rule.otherwise) {
            OtherwiseCode::Migrate => "migrates to any other host.",
            OtherwiseCode::Hibernate => "hibernates.",
            OtherwiseCode::ShutDown => "shuts down.",
            _ => "keeps its host on.",
        }
    }
}
