//! `GET /history` with search and pages, and `GET /undertaking/N`: what happened, when, and why.

use std::time::Duration;

use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use axum::response::Response;
use maud::{Markup, html};
use serde::Deserialize;
use spot_model::HostName;
use spot_model::request::Move;
use spot_planner::status::{EntryKind, EntryView, ServiceTrouble, plain};
use spot_service::{HistorySearch, SearchResults};

use super::page::{PageContext, encoded, host_path};
use super::{Web, login, under_way};

/// Entries on one page.
const A_PAGE: usize = 100;
/// The most search words; further ones are ignored.
const WORDS: usize = 8;
/// The most entries of one operation; a failed wake has about a hundred.
const OF_ONE: usize = 500;
/// What is done to a guest later than this after a person's command gets a row of its own.
const CARRIED_OUT_WITHIN: Duration = Duration::from_mins(10);

#[derive(Debug, Default, Deserialize)]
pub(super) struct HistoryQuery {
    #[serde(default)]
    words: String,
    #[serde(default)]
    host: String,
    /// Not empty if the steps between the events are shown too.
    #[serde(default)]
    steps: String,
    #[serde(default)]
    before: String,
}

pub(super) async fn page(
    State(web): State<Web>,
    headers: HeaderMap,
    Query(wanted): Query<HistoryQuery>,
) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(None);
    }
    let ctx = PageContext::new(&web, &headers);
    let before: Option<u64> = wanted.before.parse().ok();
    let words = wanted.words.split_whitespace().filter(|word| operation_of(word).is_none());
    let search = HistorySearch {
        host: (!wanted.host.is_empty()).then(|| HostName::new(wanted.host.as_str())),
        operation: wanted.words.split_whitespace().find_map(operation_of),
        words: words.take(WORDS).map(str::to_owned).collect(),
        before,
        limit: A_PAGE,
    };
    let found = web.search(search).await;
    let older = found.as_ref().ok().and_then(|found| found.before);
    let address = |before: Option<u64>| {
        let words = encoded(&wanted.words);
        let before = before.map_or(String::new(), |seq| format!("&before={seq}"));
        let steps = if wanted.steps.is_empty() { "" } else { "&steps=on" };
        format!("/history?words={words}&host={}{before}{steps}", encoded(&wanted.host))
    };
    let body = html! {
        h1 { "History" }
        form.search method="get" action="/history" role="search" {
            label.unseen for="words" { "Search for" }
            input id="words" name="words" type="search" value=(wanted.words) maxlength="200"
                placeholder="Host, guest, person or #number";
            label.unseen for="host" { "Host" }
            select id="host" name="host" {
                option value="" { "All hosts" }
                @for host in &ctx.status().hosts {
                    option value=(host.name) selected[host.name.as_str() == wanted.host] {
                        (plain(host.name.as_str()))
                    }
                }
            }
            label.check {
                input type="checkbox" name="steps" checked[!wanted.steps.is_empty()];
                "With every step"
            }
            button.primary type="submit" { "Search" }
        }
        section.card id="entries" data-live[before.is_none()] aria-label="Entries, the newest first" {
            (list(&ctx, &found, wanted.words.trim().is_empty() && wanted.steps.is_empty()))
            (looked_to(&ctx, &found))
        }
        nav.pages aria-label="Pages of the history" {
            @if before.is_some() { a.button href=(address(None)) { "Newest" } }
            @if older.is_some() { a.button href=(address(older)) { "Older" } }
        }
    };
    ctx.draw("History", "/history", &body)
}

/// `#128`, the notation of an operation in the list.
fn operation_of(word: &str) -> Option<u64> {
    word.strip_prefix('#')?.parse().ok()
}

/// How far back an incomplete search has reached.
fn looked_to(ctx: &PageContext<'_>, found: &Result<SearchResults, ServiceTrouble>) -> Markup {
    let to = found.as_ref().ok().filter(|found| found.entries.len() < A_PAGE);
    html! {
        @if let Some(to) = to.and_then(|found| found.looked_to) {
            p.note { "Searched back to " (ctx.when(to)) ". “Older” searches on from there." }
        }
    }
}

/// The end of the page in the journal.
#[derive(Debug, Default, Deserialize)]
pub(super) struct PagingQuery {
    #[serde(default)]
    before: String,
}

/// `GET /undertaking/N`
pub(super) async fn operation(
    State(web): State<Web>,
    headers: HeaderMap,
    Path(id): Path<u64>,
    Query(back): Query<PagingQuery>,
) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(None);
    }
    let ctx = PageContext::new(&web, &headers);
    let past = web.past(ctx.status().at).await.unwrap_or_default();
    let before: Option<u64> = back.before.parse().ok();
    let search =
        HistorySearch { operation: Some(id), before, limit: OF_ONE, ..HistorySearch::default() };
    let mut found = web.search(search).await;
    let older = found.as_ref().ok().and_then(|found| found.before);
    if let Ok(found) = &mut found {
        // The entries of an operation are shown oldest first.
        found.entries.reverse();
    }
    let open = ctx.status().operations.iter().find(|operation| operation.id == id);
    let body = html! {
        nav.crumbs aria-label="Breadcrumb" { a href="/" { "Overview" } " / Action #" (id) }
        h1 {
            @match open {
                Some(operation) => (ctx.purpose(&operation.purpose)),
                None => { "Action #" (id) }
            }
        }
        section.card id="standing" data-live {
            @match open {
                Some(operation) => ul.plain { (under_way::row(&ctx, operation, &past)) },
                None => p { "This action has ended." }
            }
        }
        section.card id="entries" data-live[before.is_none()]
            aria-label="What happened, from the beginning" {
            (list(&ctx, &found, false))
            (looked_to(&ctx, &found))
        }
        nav.pages aria-label="Pages of what happened" {
            @if before.is_some() { a.button href={ "/undertaking/" (id) } { "Newest" } }
            // One search reads only a limited part of the journal.
            @if let Some(older) = older {
                a.button href={ "/undertaking/" (id) "?before=" (older) } { "Older" }
            }
        }
    };
    ctx.draw(&format!("Action #{id}"), "/undertaking", &body)
}

/// Entries as rows, with a heading for each day. With `only_events`, the steps between them are
/// left out.
pub(super) fn list(
    ctx: &PageContext<'_>,
    found: &Result<SearchResults, ServiceTrouble>,
    only_events: bool,
) -> Markup {
    let found = match found {
        Ok(found) => found,
        Err(trouble) => {
            return html! {
                p.note.bad { (ctx.sentence(&trouble.sentence)) " " (ctx.sentence(&trouble.remedy)) }
            };
        }
    };
    let date = |entry: &EntryView| ctx.local.at(entry.at).strftime("%A %-d %B %Y").to_string();
    let mut rows = without_repeats(&found.entries);
    if only_events {
        rows.retain(|(entry, _)| is_event(entry, &found.entries));
    }
    html! {
        @if rows.is_empty() { p.empty { "No entries found." } }
        ol.entries {
            @for day in rows.chunk_by(|(entry, _), (next, _)| date(entry) == date(next)) {
                li.day { (date(day[0].0)) }
                @for (entry, times) in day { (row(ctx, entry, *times)) }
            }
        }
    }
}

/// Whether an entry is more than a step, or a part of a command that has its own row.
fn is_event(entry: &EntryView, all: &[EntryView]) -> bool {
    !EntryKind::STEPS.contains(&entry.kind) && !all.iter().any(|command| is_part_of(entry, command))
}

fn is_part_of(entry: &EntryView, command: &EntryView) -> bool {
    if !EntryKind::COMMANDS.contains(&command.kind) {
        return false;
    }
    let is_of_guest = entry.guest.is_some() && entry.guest == command.guest;
    if EntryKind::ENDINGS.contains(&entry.kind) {
        return entry.at == command.at && (entry.host == command.host || is_of_guest);
    }
    let is_stop = command.kind == EntryKind::GuestStopRequested;
    let carries_it_out = match &entry.begins {
        Some(Move::Stop(guest, _)) => is_stop && command.guest == Some(*guest),
        Some(Move::Place(guest, _)) => !is_stop && command.guest == Some(*guest),
        Some(_) | None => is_stop && is_of_guest && entry.kind == EntryKind::GuestLeftAlone,
    };
    carries_it_out && (command.at..command.at + CARRIED_OUT_WITHIN).contains(&entry.at)
}

fn row(ctx: &PageContext<'_>, entry: &EntryView, times: usize) -> Markup {
    html! {
        li data-kind=(entry.kind) {
            time datetime=(entry.at.to_string()) {
                (ctx.local.at(entry.at).strftime("%H:%M:%S").to_string())
            }
            span.who {
                @match &entry.host {
                    Some(host) if host.as_str() == entry.who.as_str() => {
                        a href=(host_path(host)) { (plain(entry.who.as_str())) }
                    },
                    Some(_) | None => (ctx.localise(entry.who.as_str()))
                }
            }
            span.what {
                // Anybody can type any name at the login, so the record says where it came from.
                (ctx.sentence(&spot_messages::web_user::reworded(&entry.sentence)))
                @if times > 1 { span.dim { " (" (times) " times)" } }
                @if let Some(id) = entry.operation {
                    " " a.number href={ "/undertaking/" (id) }
                        aria-label={ "action " (id) } { "#" (id) }
                }
            }
        }
    }
}

/// Merges repeated entries of an operation: a wake repeats the same packets and answer many
/// times. Entries repeated with at most one other in between share a row, with the time of the
/// first one shown.
fn without_repeats(entries: &[EntryView]) -> Vec<(&EntryView, usize)> {
    /// A request and its answer alternate.
    const TURNS: usize = 2;
    let mut rows: Vec<(&EntryView, usize)> = Vec::new();
    for entry in entries {
        let is_same = |(other, _): &&mut (&EntryView, usize)| {
            entry.operation.is_some()
                && (entry.operation, &entry.kind, &entry.sentence)
                    == (other.operation, &other.kind, &other.sentence)
        };
        match rows.iter_mut().rev().take(TURNS).find(is_same) {
            Some((_, times)) => *times += 1,
            None => rows.push((entry, 1)),
        }
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stop_is_one_row_and_a_later_stop_in_pve_another() {
        let entry = |time: &str, kind: &str| -> EntryView {
            serde_json::from_value(serde_json::json!({ "seq": 1, "who": "guest 301", "kind": kind,
                "at": format!("2026-11-23T{time}Z"), "sentence": time, "host": "host3",
                "guest": 301 }))
            .unwrap()
        };
        let begins = Some(Move::Stop(spot_model::Vmid(301), "host3".into()));
        let entries = [
            entry("10:00:00", "guest_stop_requested"),
            entry("10:00:00", "lease_ended"),
            EntryView { begins, ..entry("10:00:01", "begun") },
            entry("10:00:20", "guest_left_alone"),
            entry("15:00:00", "guest_left_alone"),
        ];
        let shown = entries.iter().filter(|entry| is_event(entry, &entries));
        assert_eq!(Vec::from_iter(shown), [&entries[0], &entries[4]]);
    }

    #[test]
    fn wake_packets_and_their_answers_are_a_row_each() {
        let entry = |sentence: &str| -> EntryView {
            serde_json::from_value(serde_json::json!({ "seq": 1, "at": "2026-11-23T10:00:00Z",
                "who": "host3", "kind": "progress", "sentence": sentence, "host": "host3",
                "guest": null, "undertaking": 7 }))
            .unwrap()
        };
        let story = ["done", "sent", "asks", "sent", "asks", "sent", "asks", "began", "asks"];
        let entries: Vec<EntryView> = story.into_iter().map(entry).collect();
        let told: Vec<String> = without_repeats(&entries)
            .into_iter()
            .map(|(one, times)| format!("{} {times}", one.sentence))
            .collect();
        assert_eq!(told, ["done 1", "sent 3", "asks 4", "began 1"]);
    }
}
