//! Coming windows and guests as tables: the plan in words, and where each guest runs.

use jiff::Timestamp;
use maud::{Markup, html};
use spot_messages::{advice, phrase};
use spot_model::HostName;
use spot_planner::ledger::StopCause;
use spot_planner::status::{GuestView, OtherwiseCode, RunCode, WindowView, plain};

use super::buttons::{start_anyway, start_guest};
use super::page::{PageContext, encoded, host_path};

/// How many windows the list below the calendars shows.
const COMING: usize = 12;
/// How many hosts of one window are named.
const HOSTS: usize = 4;
/// With more guests than this, each host has a collapsed list of its own.
const GUESTS: usize = 24;

/// The coming windows; hosts that share a window share a row.
pub(super) fn coming(ctx: &PageContext<'_>, windows: &[WindowView]) -> Markup {
    let now = ctx.status().at;
    let mut rows: Vec<(&WindowView, Vec<&HostName>)> = Vec::new();
    for one in windows.iter().filter(|one| one.closes.is_none_or(|closes| closes > now)) {
        let alike = |(other, _): &&mut (&WindowView, Vec<&HostName>)| {
            (&other.policy, other.opens, other.closes) == (&one.policy, one.opens, one.closes)
        };
        // Windows are ordered by opening, so a matching row is near the end.
        let together = rows.iter_mut().rev().take_while(|(other, _)| other.opens == one.opens);
        match together.into_iter().find(alike) {
            Some((_, hosts)) => hosts.push(&one.host),
            None => rows.push((one, vec![&one.host])),
        }
    }
    for (_, hosts) in &mut rows {
        hosts.sort_by_key(|host| ctx.place_of(host));
    }
    html! {
        section.card id="coming" data-live aria-labelledby="coming-title" {
            h2 id="coming-title" { "Next windows" }
            @if rows.is_empty() { p.empty { "No policy has a window in the next 7 days." } } @else {
                div.scroll tabindex="0" role="region" aria-label="Next windows" { table {
                    thead { tr { th scope="col" { "When" } th scope="col" { "Hosts" }
                        th scope="col" { "Policy" } } }
                    tbody { @for (one, hosts) in rows.iter().take(COMING) {
                        tr.open[one.opens <= now] {
                            td { (stretch(ctx, one, now)) }
                            td {
                                @for (place, host) in hosts.iter().take(HOSTS).enumerate() {
                                    @if place > 0 { ", " }
                                    a href=(host_path(host)) { (plain(host.as_str())) }
                                }
                                @if hosts.len() > HOSTS { " and " (hosts.len() - HOSTS) " more" }
                            }
                            td { (plain(&one.named())) }
                        }
                    } }
                } }
            }
            @for door in &ctx.status().doors {
                p.small {
                    (ctx.localise(&door.describe())) "."
                    @for sentence in door.describe_address() { br; (sentence) "." }
                    @if let Some(address) = start_anyway(door).filter(|_| ctx.offers_actions()) {
                        " It stays closed now. "
                        a href=(address) { (phrase!(PAGE, "start_anyway")) }
                    }
                }
            }
        }
    }
}

/// `open until 18:00`, `Tue 08:00 – 18:00`, `Sat 09:00 – Sun 23:00`
fn stretch(ctx: &PageContext<'_>, one: &WindowView, now: Timestamp) -> Markup {
    let local = &ctx.local;
    let until = one.closes.map(|closes| {
        let same_day = local.at(closes).date() == local.at(one.opens).date();
        let clock = || local.at(closes).strftime("%H:%M").to_string();
        if same_day { clock() } else { local.when(closes) }
    });
    html! {
        @if one.opens <= now {
            "open" @if let Some(until) = &until { " until " (until) }
        } @else {
            (ctx.when(one.opens)) @if let Some(until) = &until { " – " (until) }
        }
    }
}

pub(super) fn guests(ctx: &PageContext<'_>) -> Markup {
    let mut guests: Vec<&GuestView> = ctx.status().guests.iter().collect();
    guests.sort_by_key(|guest| (ctx.place_of(&guest.host), &guest.host));
    let mut stopped: Vec<&GuestView> = ctx.published.stopped.iter().collect();
    stopped.sort_by_key(|guest| (ctx.place_of(&guest.host), &guest.host));
    let listed = html! {
        div id="guests" data-live {
            @if guests.is_empty() {
                p.empty { "No guest runs." }
            } @else if guests.len() <= GUESTS {
                (table(ctx, &guests, "Guests"))
            } @else {
                div.homes {
                    @for guests in guests.chunk_by(|one, other| one.host == other.host) {
                        @let host = &guests[0].host;
                        @let name = plain(host.as_str());
                        details id={ "guests-of-" (encoded(host.as_str())) } {
                            summary { (name) " " span.dim { (guests.len()) } }
                            (table(ctx, guests, &format!("Guests on {name}")))
                        }
                    }
                }
            }
            @if !stopped.is_empty() {
                @let title = phrase!(PAGE, "stopped");
                details.more id="stopped-guests" {
                    summary { (title) " " span.dim { (stopped.len()) } }
                    (table(ctx, &stopped, &title))
                }
            }
        }
    };
    html! {
        section.card aria-labelledby="guests-title" {
            h2 id="guests-title" { "Guests" }
            (listed)
            // Outside the live part, which would lose what is being typed.
            @if ctx.offers_actions() {
                form.search.other method="get" action="/ask/guest" {
                    label.small for="guest" { (phrase!(PAGE, "start/other")) }
                    input id="guest" name="name" type="text" maxlength="63" required
                        autocapitalize="none" autocomplete="off";
                    button type="submit" { (phrase!(PAGE, "start")) }
                }
            }
        }
    }
}

fn table(ctx: &PageContext<'_>, guests: &[&GuestView], label: &str) -> Markup {
    html! {
        div.scroll tabindex="0" role="region" aria-label=(label) { table {
            thead { tr { th scope="col" { "Guest" } th scope="col" { "Host" }
                th scope="col" { "State" } th scope="col" { "Preferred hosts" } } }
            tbody { @for guest in guests { (row(ctx, guest)) } }
        } }
    }
}

fn row(ctx: &PageContext<'_>, guest: &GuestView) -> Markup {
    let state = match &guest.put_away {
        Some(away) => {
            let how = match away.how {
                StopCause::Hibernated => "hibernated by spot",
                StopCause::ShutDown => "stopped by spot",
                StopCause::ByPolicy => "shut down by its policy",
                StopCause::Died => "stopped during a migration",
                StopCause::WithHost => "stopped with its host",
            };
            let host = ctx.status().hosts.iter().find(|host| host.name == guest.host);
            let frozen = host.is_some_and(|host| host.frozen);
            html! { (how) " " (ctx.when(away.since)) ", will be started again" @if frozen { " after spot unfreeze" } }
        }
        None => html! {
            (plain(guest.status.as_str()))
            @if let Some(since) = guest.left_off { " manually " (ctx.when(since)) }
        },
    };
    html! { tr {
        td {
            span.vmid { (guest.vmid.to_string()) } " "
            (plain(guest.name.as_deref().unwrap_or_default())) " " span.kind { (guest.kind.to_string()) }
        }
        td { a href=(host_path(&guest.host)) { (plain(guest.host.as_str())) } }
        td {
            (state)
            @if guest.in_use.is_some() { ", in use" }
            @if let Some(asked) = &guest.asked { ", will run on " (plain(asked.host.as_str())) }
            @if !guest.needed_by.is_empty() {
                ", needed by " (spot_messages::list(&guest.needed_by))
            }
            @if !guest.needs.is_empty() { ", needs " (spot_messages::list(&guest.needs)) }
            @let stopped = guest.put_away.is_some() || guest.left_off.is_some();
            @let idle = guest.status != RunCode::Running && guest.asked.is_none();
            @if (stopped || guest.is_stopped()) && idle && ctx.offers_actions() {
                @let (label, meaning) = advice!(PAGE, "start");
                " " a.button href=(start_guest(&guest.vmid.to_string())) title=(meaning) {
                    (label) span.unseen { " guest " (guest.vmid.to_string()) }
                }
            }
        }
        td { (goes_to(guest)) }
    } }
}

/// Where the guest's rule places it: on the first of these hosts that is on.
fn goes_to(guest: &GuestView) -> String {
    let Some(rule) = &guest.rule else { return "any host".into() };
    let otherwise = match rule.otherwise {
        OtherwiseCode::Migrate => "any other host",
        OtherwiseCode::Hibernate => "hibernates",
        OtherwiseCode::ShutDown => "shuts down",
        _ => "keeps its host on",
    };
    if rule.pinned {
        return format!("never moves, {otherwise}");
    }
    let hosts: Vec<&str> = rule.prefer.iter().map(|host| host.as_str()).collect();
    if hosts.is_empty() {
        return otherwise.into();
    }
    plain(&format!("{}, else {otherwise}", hosts.join(", ")))
}
