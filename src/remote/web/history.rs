//! `GET /history` with search and pages, and `GET /action/N`: what happened, when, and why.

mod icons;

use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use axum::response::Response;
use maud::{Markup, html};
use serde::Deserialize;
use spot_messages::{purpose, with_capital};
use spot_model::HostName;
use spot_planner::ledger::Entry;
use spot_planner::status::{EntryView, ServiceTrouble, escaped};
use spot_service::{HistorySearch, SearchResults, action_rows, events, is_failure};

use self::icons::Icon;
use super::page::{PageContext, encoded, host_path};
use super::prose::user_name;
use super::{Web, login, under_way};

/// Entries on one page.
const ENTRIES_PER_PAGE: usize = 100;
/// Most entries are steps, so this many give a similar number of rows.
const ENTRIES_PER_PAGE_OF_EVENTS: usize = 500;
/// The most search words; further ones are ignored.
const WORDS: usize = 8;
/// The most entries of one operation; a failed wake has about a hundred.
const ENTRIES_PER_OPERATION: usize = 500;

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

impl HistoryQuery {
    /// A search shows every entry that matches, also if that is only a step.
    fn detail(&self) -> Detail {
        if self.words.trim().is_empty() && self.steps.is_empty() {
            Detail::EventsOnly
        } else {
            Detail::EveryStep
        }
    }
}

/// Which entries a list shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    /// The steps between the events are left out, unless they have failed.
    EventsOnly,
    EveryStep,
    /// Every step of one action, without links to its page.
    OneAction,
}

pub(super) async fn page(
    State(web): State<Web>,
    headers: HeaderMap,
    Query(wanted): Query<HistoryQuery>,
) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(&web);
    }

    let ctx = PageContext::new(&web, &headers);
    let before: Option<u64> = wanted.before.parse().ok();
    let words = wanted
        .words
        .split_whitespace()
        .filter(|word| operation_of(word).is_none())
        .take(WORDS)
        .map(str::to_owned)
        .collect();
    let search = HistorySearch {
        host: (!wanted.host.is_empty()).then(|| HostName::new(wanted.host.as_str())),
        operation: wanted.words.split_whitespace().find_map(operation_of),
        words,
        guest_names: ctx.guest_names().clone(),
        zone: Some(ctx.local.zone.clone()),
        before,
        limit: match wanted.detail() {
            Detail::EventsOnly => ENTRIES_PER_PAGE_OF_EVENTS,
            Detail::EveryStep | Detail::OneAction => ENTRIES_PER_PAGE,
        },
    };
    let found = newest_first(&web, search).await;

    let older = found.as_ref().ok().and_then(|found| found.before);
    let address = |before: Option<u64>| {
        let words = encoded(&wanted.words);
        let before = before.map_or(String::new(), |seq| format!("&before={seq}"));
        let steps = if wanted.steps.is_empty() { "" } else { "&steps=on" };
        format!("/history?words={words}&host={}{before}{steps}", encoded(&wanted.host))
    };

    let body = html! {
        h1 { "History" }
        div.notes id="demo-start" data-live { (demo_start(&ctx)) }
        form.search method="get" action="/history" role="search" {
            label.unseen for="words" { "Search for" }
            input id="words" name="words" type="search" value=(wanted.words) maxlength="200"
                placeholder="Host, guest, person or #number";
            label.unseen for="host" { "Host" }
            select id="host" name="host" {
                option value="" { "All hosts" }
                @for host in &ctx.status().hosts {
                    option value=(host.name) selected[host.name.as_str() == wanted.host] {
                        (escaped(host.name.as_str()))
                    }
                }
            }
            label.check {
                input type="checkbox" name="steps" checked[!wanted.steps.is_empty()];
                "Show all steps"
            }
            button.primary type="submit" { "Search" }
        }
        section.card id="entries" data-live[before.is_none()] aria-label="Entries, the newest first" {
            (list(&ctx, &found, wanted.detail()))
            (search_reach(&ctx, &found))
        }
        nav.pages id="pages" data-live[before.is_none()] aria-label="Pages of the history" {
            @if before.is_some() { a.button href=(address(None)) { "Newest" } }
            @if older.is_some() { a.button href=(address(older)) { "Older" } }
        }
    };
    ctx.draw("History", "/history", &body)
}

/// Where the history of a demo begins.
pub(super) fn demo_start(ctx: &PageContext<'_>) -> Markup {
    html! {
        @if let Some(start) = ctx.web.state.demo_start.get() {
            p.small {
                "This history begins at " (ctx.when(*start)) ", when the demo started. "
                "Earlier days appear only in the charts."
            }
        }
    }
}

/// Searches the journal.
pub(super) async fn newest_first(
    web: &Web,
    search: HistorySearch,
) -> Result<SearchResults, ServiceTrouble> {
    let mut found = web.search(search).await?;
    sort_each_second(&mut found.entries);
    Ok(found)
}

/// Sorts the entries within each second by time, the newest first. What a poll has seen is
/// journalled when the poll ends, and so after things that happened later. Across seconds the order
/// of the journal stays, because the clock may have been set.
fn sort_each_second(entries: &mut [EntryView]) {
    for second in entries.chunk_by_mut(|entry, next| entry.at.as_second() == next.at.as_second()) {
        second.sort_by_key(|entry| std::cmp::Reverse((entry.at, entry.seq)));
    }
}

/// `#128`, the notation of an operation in the list.
fn operation_of(word: &str) -> Option<u64> {
    word.strip_prefix('#')?.parse().ok()
}

/// How far back an incomplete search has reached.
fn search_reach(ctx: &PageContext<'_>, found: &Result<SearchResults, ServiceTrouble>) -> Markup {
    let searched_to = found
        .as_ref()
        .ok()
        .filter(|found| found.entries.len() < ENTRIES_PER_PAGE)
        .and_then(|found| found.looked_to);
    html! {
        @if let Some(to) = searched_to {
            p.note { "Searched back to " (ctx.when(to)) ". “Older” continues from there." }
        }
    }
}

/// `before` is the number of the journal entry before which the page begins.
#[derive(Debug, Default, Deserialize)]
pub(super) struct PagingQuery {
    #[serde(default)]
    before: String,
}

/// `GET /action/N`
pub(super) async fn operation(
    State(web): State<Web>,
    headers: HeaderMap,
    Path(id): Path<u64>,
    Query(paging): Query<PagingQuery>,
) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(&web);
    }

    let ctx = PageContext::new(&web, &headers);
    let past = web.past(ctx.status().at).await.unwrap_or_default();

    let before: Option<u64> = paging.before.parse().ok();
    let search = HistorySearch {
        operation: Some(id),
        before,
        limit: ENTRIES_PER_OPERATION,
        ..HistorySearch::default()
    };
    let mut found = newest_first(&web, search).await;
    let older = found.as_ref().ok().and_then(|found| found.before);
    let mut begun = None;
    if let Ok(found) = &mut found {
        // The entries of an operation are shown oldest first.
        found.entries.reverse();
        begun = found.entries.iter().find_map(EntryView::begun_move).cloned();
        found.entries = action_rows(&found.entries);
    }

    let open = ctx.status().operations.iter().find(|operation| operation.id == id);
    let host = open.map(|operation| &operation.host).or(begun.as_ref().map(|begun| begun.host()));
    let title = match (open, &begun) {
        (Some(operation), _) => ctx.purpose(&operation.purpose),
        (None, Some(begun)) => with_capital(&ctx.localise(&purpose(&begun.to_string()))),
        (None, None) => format!("Action #{id}"),
    };

    let body = html! {
        nav.crumbs aria-label="Breadcrumb" {
            a href="/" { "Overview" }
            @if let Some(host) = host { " / " a href=(host_path(host)) { (escaped(host.as_str())) } }
            " / Action #" (id)
        }
        h1 { (title) }
        // Once the action has ended, its last row says how.
        div.notes id="standing" data-live {
            @if let Some(operation) = open {
                section.card { ul.plain { (under_way::row(&ctx, operation, &past)) } }
            }
        }
        section.card id="entries" data-live[before.is_none()]
            aria-label="What happened, from the beginning" {
            (list(&ctx, &found, Detail::OneAction))
            (search_reach(&ctx, &found))
        }
        nav.pages id="pages" data-live[before.is_none()] aria-label="Pages of what happened" {
            @if before.is_some() { a.button href={ "/action/" (id) } { "Newest" } }
            // One search reads only a limited part of the journal.
            @if let Some(older) = older {
                a.button href={ "/action/" (id) "?before=" (older) } { "Older" }
            }
        }
    };
    ctx.draw(&format!("Action #{id}"), "/action", &body)
}

/// Entries as rows, with a heading for each day.
pub(super) fn list(
    ctx: &PageContext<'_>,
    found: &Result<SearchResults, ServiceTrouble>,
    detail: Detail,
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
    let shown = match detail {
        Detail::EventsOnly => events(&found.entries).into_iter().rev().collect(),
        Detail::EveryStep | Detail::OneAction => found.entries.clone(),
    };
    let rows = without_repeats(&shown);

    html! {
        @if rows.is_empty() { p.empty { "No entries found." } }
        ol.entries {
            @for day in rows.chunk_by(|(entry, _), (next, _)| date(entry) == date(next)) {
                li.day { (date(day[0].0)) }
                @for (entry, times) in day { (row(ctx, entry, *times, detail)) }
            }
        }
    }
}

/// The time, the icon and the sentence. Steps follow each other within seconds, so they show those.
fn row(ctx: &PageContext<'_>, entry: &EntryView, times: usize, detail: Detail) -> Markup {
    let clock = match detail {
        Detail::EventsOnly => "%H:%M",
        Detail::EveryStep | Detail::OneAction => "%H:%M:%S",
    };
    html! {
        li.failed[entry.source.as_deref().is_some_and(is_failure)] data-kind=(entry.kind) {
            time datetime=(entry.at.to_string()) title=(ctx.local.stamp(entry.at)) {
                (ctx.local.at(entry.at).strftime(clock).to_string())
            }
            @if let Some(icon) = Icon::of(entry) { (icon.draw()) }
            span.what {
                (ctx.sentence_naming(&entry.shown(&ctx.local.zone, ctx.guest_names()), &names_in(entry)))
                @if times > 1 { span.dim { " (" (times) " times)" } }
                @if detail != Detail::OneAction && let Some(id) = entry.operation {
                    " " a.number href={ "/action/" (id) }
                        aria-label={ "action " (id) } { "#" (id) }
                }
            }
        }
    }
}

/// The names of the host, the user and the signal in an entry. The status may no longer have them.
fn names_in(entry: &EntryView) -> Vec<String> {
    let mut names: Vec<_> = entry.host.iter().map(HostName::to_string).collect();
    let fields = serde_json::json!(entry.source);
    for place in ["/by", "/lease/by", "/booking/by"] {
        if let Some(by) = fields.pointer(place).and_then(|by| by.as_str()) {
            names.push(user_name(by).to_owned());
        }
    }
    if let Some(Entry::ConditionChanged { condition, .. }) = entry.source.as_deref() {
        names.extend(condition.split(' ').next().map(str::to_owned));
    }
    names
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
    fn entries_of_one_second_are_in_the_order_of_their_times() {
        let written = [(4, "00:00.2"), (3, "00:00.7"), (2, "00:00.7"), (1, "05:00")];
        let mut entries = written.map(|(seq, time)| -> EntryView {
            serde_json::from_value(serde_json::json!({ "seq": seq, "who": "spot", "kind": "held",
                "at": format!("2026-11-23T10:{time}Z"), "sentence": "", "host": null,
                "guest": null }))
            .unwrap()
        });

        sort_each_second(&mut entries);
        assert_eq!(entries.map(|entry| entry.seq), [3, 2, 4, 1]);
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

        let rows: Vec<String> = without_repeats(&entries)
            .into_iter()
            .map(|(entry, times)| format!("{} {times}", entry.sentence))
            .collect();
        assert_eq!(rows, ["done 1", "sent 3", "asks 4", "began 1"]);
    }
}
