//! `GET /host/NAME`: all details of one host, and all actions on it.

use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use maud::{Markup, html};
use spot_messages::text;
use spot_model::{HostName, Tier};
use spot_planner::ledger::Wants;
use spot_planner::status::{HostView, WindowView, plain};

use super::card::{card, reason};
use super::page::{PageContext, encoded, refusal};
use super::{Web, actions, history, login, overview, timeline};
use crate::service::HistorySearch;

/// How many journal entries the page shows.
const ENTRIES: usize = 50;

pub(super) async fn page(
    State(web): State<Web>,
    headers: HeaderMap,
    Path(name): Path<String>,
) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(None);
    }
    let sheet = PageContext::new(&web, &headers);
    let name = HostName::new(name);
    let Some(why) = sheet.published.why(&name) else {
        return refusal(
            StatusCode::NOT_FOUND,
            &format!("No host is named {name}."),
            "No policy names it, and the cluster does not list it.",
        );
    };
    let past = web.past(sheet.status().at).await.unwrap_or_default();
    let windows = overview::windows(&sheet);
    let search =
        HistorySearch { host: Some(name.clone()), limit: ENTRIES, ..HistorySearch::default() };
    let found = web.search(search).await;
    let shown = &why.host;
    let name = plain(name.as_str());
    let body = html! {
        nav.crumbs aria-label="Where this is" { a href="/" { "Overview" } " / " (name) }
        h1.unseen { (name) }
        (sheet.visitor())
        div.pair {
            section id="hosts" data-live { (card(&sheet, shown, &past, &windows)) }
            (actions::actions(&sheet, shown))
        }
        div.pair {
            section.card id="why" data-live aria-labelledby="why-title" {
                h2 id="why-title" {
                    // Reasons to be off do not explain why the host is on.
                    @if shown.should_be_off() {
                        "Why it powers off"
                    } @else { "Why it is " (shown.state.word()) }
                }
                ul.plain {
                    @for one in &shown.reasons { li.move { (reason(&sheet, one)) } }
                }
                @if shown.reasons.is_empty() { p.empty { "No reason is known." } }
                @if !why.changes.is_empty() {
                    h3 { "What would change that" }
                    ul { @for change in &why.changes { li { (sheet.text(change)) } } }
                }
                @if !why.holds.is_empty() {
                    h3 { "Blocked for the whole cluster" }
                    ul.plain { @for hold in &why.holds { (sheet.blocked(hold)) } }
                }
            }
            section.card id="facts" data-live aria-labelledby="facts-title" {
                h2 id="facts-title" { "Facts" }
                (facts(&sheet, shown, why.next_window.as_ref()))
            }
        }
        (timeline::of_one(&sheet, &past, &windows, shown))
        section.card id="events" data-live aria-labelledby="events-title" {
            h2 id="events-title" { "History" }
            (history::list(&sheet, &found, true))
            p { a href={ "/history?host=" (encoded(why.host.name.as_str())) } { "All entries of " (name) } }
        }
    };
    sheet.draw(&name, "/host", &body)
}

fn facts(sheet: &PageContext<'_>, host: &HostView, next: Option<&WindowView>) -> Markup {
    let row = |name: &str, value: Markup| html! { dt { (name) } dd { (value) } };
    let tier = match host.tier {
        Some(Tier::Low) => "low: always on",
        Some(Tier::Medium) => "medium",
        Some(Tier::High) => "high",
        None => "none: no policy names it",
    };
    html! { dl {
        @if let Some(node) = &host.node { (row("PVE node", html! { (plain(node)) })) }
        (row("Tier", html! { (tier) }))
        @if !host.always_on() {
            (row("Wake-on-LAN", html! {
                @if host.proven { "tested" } @else {
                    (sheet.text(&text!(PAGE, "untested", host = host.name)))
                }
            }))
        }
        @if let Some(at) = host.answering { (row("API answers since", sheet.when(at))) }
        @if let Some(at) = host.ready { (row("Ready since", sheet.when(at))) }
        @for lease in &host.leases {
            (row(
                match lease.wants { Wants::On => "Lease", Wants::Off => "Schedule paused" },
                html! {
                    (plain(&lease.by))
                    @if let Some(guest) = lease.guest { " for guest " (guest.to_string()) }
                    @if let Some(until) = lease.until { " until " (sheet.when(until)) }
                    @if let Some(because) = &lease.because { ": " (plain(because)) }
                },
            ))
        }
        @if let Some(next) = next {
            (row("Next window", html! {
                (plain(&next.policy)) ", " (sheet.when(next.opens))
                @if let Some(closes) = next.closes { " to " (sheet.when(closes)) }
            }))
        }
        @if let Some(ahead) = &host.ahead { (row("Next wake", html! { (sheet.localise(&ahead.sentence)) })) }
    } }
}
