//! The guests of a host, each with its state and its button: briefly on its card, and with details
//! that unfold on its page.

use maud::{Markup, html};
use spot_messages::{advice, list, phrase};
use spot_planner::ledger::StopCause;
use spot_planner::status::{
    CommandState, CommandView, CommandWant, GuestRefusals, GuestView, HostView, LeaseView,
    OtherwiseCode, RunCode, StateCode, escaped,
};

use super::buttons::{release_guest, start_guest, stop_guest};
use super::host_controls::unless_main_button;
use super::idle_load;
use super::page::{PageContext, encoded, host_path};

/// A card shows this many guests, and folds the others.
const SHOWN_ON_CARD: usize = 6;
/// The same for the page of a host.
const SHOWN_ON_PAGE: usize = 12;

/// Which guests keep their place when there is no room for all, in that order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Interest {
    Requested,
    InUse,
    CanBeStarted,
    NeedsNothing,
}

/// The guests on the card of their host. One that simply runs is only a name.
pub(super) fn on_card(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    shortened(ctx, host, SHOWN_ON_CARD, chips)
}

/// The guests on the page of their host.
pub(super) fn section(ctx: &PageContext<'_>, host: &HostView) -> Markup {
    html! {
        div.notes id="guests" data-live {
            @if on_host(ctx, host).next().is_some() {
                section.card aria-labelledby="guests-title" {
                    h2 id="guests-title" { "Guests" }
                    (shortened(ctx, host, SHOWN_ON_PAGE, rows))
                    @for guest in on_host(ctx, host) {
                        @if let Some(evidence) = guest.use_evidence() {
                            p.small { (ctx.guest(guest.vmid)) " " (evidence) "." }
                        }
                        (idle_load::learned(ctx, guest))
                    }
                }
            }
        }
    }
}

/// A field for the guests that no card shows: those that are folded, or on a host without a card.
/// It must stand outside the live parts, which would lose what is being typed.
pub(super) fn start_by_name(ctx: &PageContext<'_>) -> Markup {
    let status = ctx.status();
    let listed: usize =
        status.hosts.iter().map(|host| unfolded(on_host(ctx, host).count(), SHOWN_ON_CARD)).sum();
    let has_unlisted = listed < status.guests.len() + ctx.published.stopped.len();

    html! {
        @if ctx.offers_actions() && has_unlisted {
            form.search.other method="get" action="/ask/guest" {
                label.small for="guest" { "Start a guest by its name or number" }
                input id="guest" name="name" type="text" maxlength="63" required
                    autocapitalize="none" autocomplete="off";
                button type="submit" { (phrase!(PAGE, "start")) }
            }
        }
    }
}

/// The `limit` most interesting guests of a host, and the others in a folded list. Both are in the
/// order of their numbers, so that a guest keeps its place when it starts or stops.
fn shortened(
    ctx: &PageContext<'_>,
    host: &HostView,
    limit: usize,
    draw: fn(&PageContext<'_>, &[&GuestView]) -> Markup,
) -> Markup {
    let mut shown: Vec<_> = on_host(ctx, host).collect();
    shown.sort_by_cached_key(|guest| (interest(ctx, guest), guest.vmid));
    let mut folded = shown.split_off(unfolded(shown.len(), limit));
    shown.sort_by_key(|guest| guest.vmid);
    folded.sort_by_key(|guest| guest.vmid);

    html! {
        @if !shown.is_empty() { (draw(ctx, &shown)) }
        @if !folded.is_empty() {
            details.more id={ "guests-of-" (encoded(host.name.as_str())) } {
                summary { (folded.len()) " more guests" }
                (draw(ctx, &folded))
            }
        }
    }
}

/// How many of `all` guests are shown. Folding a single one would save no room.
fn unfolded(all: usize, limit: usize) -> usize {
    if all > limit + 1 { limit } else { all }
}

fn interest(ctx: &PageContext<'_>, guest: &GuestView) -> Interest {
    if guest.asked.is_some() || guest.started_on_request || request_of_user(ctx, guest).is_some() {
        Interest::Requested
    } else if guest.in_use.is_some() {
        Interest::InUse
    } else if can_start(ctx, guest) {
        Interest::CanBeStarted
    } else {
        Interest::NeedsNothing
    }
}

fn on_host<'c>(ctx: &'c PageContext<'_>, host: &HostView) -> impl Iterator<Item = &'c GuestView> {
    ctx.status().guests.iter().chain(&ctx.published.stopped).filter(|guest| guest.host == host.name)
}

fn chips(ctx: &PageContext<'_>, guests: &[&GuestView]) -> Markup {
    html! {
        ul.chips aria-label="Guests" { @for guest in guests {
            @let word = state_word(ctx, guest);
            // A full or a hollow dot says as much.
            @let is_shown_by_dot = matches!(word, "running" | "stopped");
            li data-guest=(guest.vmid) data-run=(escaped(word)) {
                span {
                    a href={ (host_path(&guest.host)) "#guest-" (guest.vmid) } {
                        @if let Some(name) = &guest.name { (escaped(name)) }
                        @else { (guest.kind) " " (guest.vmid) }
                    }
                    span.dim {
                        span.unseen[is_shown_by_dot] { " " (escaped(word)) }
                        (remarks(ctx, guest))
                    }
                }
                @if ctx.offers_actions() { " " (buttons(ctx, guest)) }
            }
        } }
    }
}

/// Whether `spot` has seen the guest stop.
fn was_seen_stopping(guest: &GuestView) -> bool {
    guest.stop_record.is_some() || guest.left_off.is_some()
}

/// A guest on a host that is off or starting counts as stopped, because PVE reports no state for it.
fn is_stopped(ctx: &PageContext<'_>, guest: &GuestView) -> bool {
    if guest.status == RunCode::Running || guest.is_out_of_reach() {
        return false;
    }
    let sleeps = ctx.status().hosts.iter().any(|host| {
        host.name == guest.host && matches!(host.state, StateCode::Off | StateCode::Starting)
    });
    was_seen_stopping(guest) || guest.is_stopped() || sleeps
}

fn can_start(ctx: &PageContext<'_>, guest: &GuestView) -> bool {
    let is_refused = ctx.published.guest_refusals.starts.contains_key(&guest.vmid);
    is_stopped(ctx, guest) && guest.asked.is_none() && !is_refused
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
                    @let word = escaped(state_word(ctx, guest));
                    " " span.dim { span.badge data-run=(word) { (word) } (remarks(ctx, guest)) }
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
    let is_stop_refused = ctx.published.guest_refusals.stops.contains_key(&guest.vmid);
    if guest.started_on_request && !is_stopping && !is_stop_refused {
        let meaning = "The guest is shut down, so that its host can sleep.";
        offered.push((stop_guest(guest.vmid), ("Stop".to_owned(), meaning.to_owned())));
    } else if request_of_user(ctx, guest).is_some() {
        let meaning = "The guest follows its rule again.";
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

fn state_word<'g>(ctx: &PageContext<'_>, guest: &'g GuestView) -> &'g str {
    let is_running = guest.status == RunCode::Running;
    if is_running && stop_command(ctx, guest).is_some_and(|stop| !stop.has_ended()) {
        "stopping"
    } else if guest.asked.is_some() && !is_running {
        "waiting"
    } else if guest.stop_record.as_ref().is_some_and(|stop| stop.how == StopCause::Hibernated) {
        "hibernated"
    } else if guest.is_out_of_reach() {
        "out of reach"
    } else if is_stopped(ctx, guest) {
        "stopped"
    } else {
        guest.status.as_str()
    }
}

/// What follows the state of a guest: its use, its request, and a stop that has failed.
fn remarks(ctx: &PageContext<'_>, guest: &GuestView) -> Markup {
    let mut remarks = Vec::new();
    if let Some(in_use) = guest.in_use {
        remarks.push(in_use.label().to_owned());
    }
    if let Some(asked) = guest.asked.as_ref().filter(|asked| asked.host != guest.host) {
        remarks.push(format!("will run on {}", escaped(asked.host.as_str())));
    }
    if let Some(until) = request_of_user(ctx, guest).and_then(|lease| lease.until) {
        remarks.push(format!("requested by you until {}", ctx.local.when(until)));
    }
    let failed_stop = stop_command(ctx, guest)
        .filter(|stop| stop.state == CommandState::Cancelled && guest.status == RunCode::Running);

    html! {
        @if !remarks.is_empty() { " (" (remarks.join(", ")) ")" }
        @if let Some(failed) = failed_stop { br; span.fault { (ctx.sentence(&failed.sentence)) } }
    }
}

fn details(ctx: &PageContext<'_>, guest: &GuestView) -> Markup {
    let status = ctx.status();
    let host = status.hosts.iter().find(|host| host.name == guest.host);
    let GuestRefusals { starts, stops } = &ctx.published.guest_refusals;
    html! { dl {
        @for (title, refusals) in [("Cannot be started", starts), ("Cannot be stopped", stops)] {
            @if let Some(refusal) = refusals.get(&guest.vmid) {
                @let remedy = host.map(|host| unless_main_button(ctx, host, &refusal.remedy));
                dt { (title) }
                dd { (ctx.sentence(&refusal.sentence)) " " (ctx.text(remedy.as_ref().unwrap_or(&refusal.remedy))) }
            }
        }
        @let has_no_stop = guest.status == RunCode::Running && !guest.started_on_request;
        @if has_no_stop && ctx.offers_actions() && !stops.contains_key(&guest.vmid) {
            dt { "No Stop button" }
            dd { "spot stops only a guest that it has started on request. Shut this one down in PVE." }
        }
        @if guest.name.is_none() { dt { "Name" } dd { "Not known yet. PVE reports it only while the host is on." } }
        @if guest.started_on_request && request_of_user(ctx, guest).is_some() {
            dt { "Your request" }
            dd { a href=(release_guest(guest.vmid)) { "End it without stopping the guest" } }
        }
        @if let Some(stop) = &guest.stop_record && stop.out_of_reach {
            dt { "Out of reach" }
            dd { "Since " (ctx.when(stop.since)) ". If it has stopped, spot will start it again." }
        } @else if let Some(stop) = &guest.stop_record {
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
