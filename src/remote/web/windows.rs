//! The coming windows by day with their Skip buttons, and the doors that can wake a host in
//! between.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::civil::Date;
use maud::{Markup, html};
use spot_messages::{list, phrase};
use spot_planner::ledger::Wants;
use spot_planner::status::week::DAYS;
use spot_planner::status::{Agenda, WindowView, escaped};

use super::buttons::start_anyway;
use super::page::PageContext;
use super::{bookings, policy_editing};

/// The list is folded after the day on which it reaches this many windows.
const VISIBLE: usize = 14;
/// The most windows, including the folded ones.
const LISTED: usize = 200;

/// The card "Next windows": the windows that have not ended, by day, then the
/// wakes for backups in one row, and then the doors.
///
/// `backup` is how long past backups took; a window for a backup has no end of its own,
/// so its Skip button needs that estimate.
pub(super) fn coming(ctx: &PageContext<'_>, backup: Option<Duration>) -> Markup {
    let status = ctx.status();
    let windows = all(ctx);
    let mut coming: Vec<_> = windows
        .iter()
        .filter(|window| window.closes.is_none_or(|closes| closes > status.at))
        .take(LISTED)
        .collect();
    coming.sort_by_key(|window| window.opens);

    let is_empty = coming.is_empty();
    let (mut for_backups, mut coming): (Vec<_>, Vec<_>) =
        coming.into_iter().partition(|window| is_for_backups(ctx, window));
    // Folding a single wake would save no room.
    if for_backups.len() == 1 {
        coming.append(&mut for_backups);
        coming.sort_by_key(|window| window.opens);
    }

    let last_visible_day = coming.get(VISIBLE - 1).map_or(Date::MAX, |window| day_of(ctx, window));
    let (first, later) =
        coming.split_at(coming.partition_point(|window| day_of(ctx, window) <= last_visible_day));

    html! {
        section.card id="coming" data-live aria-labelledby="coming-title" {
            h2 id="coming-title" { "Next windows" }
            @if is_empty { p.empty { "Nothing is scheduled in the next 7 days." } } @else {
                (by_day(ctx, first, backup))
                @if !later.is_empty() {
                    details.more id="later-windows" {
                        summary { "Later windows (" (later.len()) ")" }
                        (by_day(ctx, later, backup))
                    }
                }
                (backup_wakes(ctx, &for_backups, backup))
            }
            @if ctx.published.policy.iter().any(|policy| !policy.upkeep_backups.is_empty()) {
                p.small { (phrase!(WEEK, "backup_wakes")) }
            }
            (policy_editing::how_to_change(ctx, "the regular hours"))
            @for door in ctx.status().doors.iter().filter(|door| door.host.is_some()) {
                p.small {
                    (ctx.words(&door.describe())) "."
                    @for sentence in door.describe_address() { br; (ctx.sentence(&sentence)) }
                    @if ctx.offers_actions() && let Some(address) = start_anyway(door) {
                        " It does not wake anything at the moment. "
                        a href=(address) { "Start anyway" }
                    }
                }
            }
        }
    }
}

/// All windows of a week back and ahead, by the current policy.
fn all(ctx: &PageContext<'_>) -> Vec<WindowView> {
    let Some(policy) = &ctx.published.policy else { return Vec::new() };
    let at = ctx.status().at;
    let from = at.checked_sub(Duration::from_hours(24) * DAYS).unwrap_or(at);
    Agenda::of(policy, &ctx.published.backups, None, from, 2 * DAYS)
        .with_booked(&ctx.published.upkeep)
        .with_hours(&ctx.published)
        .windows
        .iter()
        .flat_map(WindowView::listed)
        .collect()
}

/// Whether the window is only for a backup, which gives it no end.
pub(super) fn is_for_backups(ctx: &PageContext<'_>, window: &WindowView) -> bool {
    let mut rules = ctx.published.policy.iter().flat_map(|policy| policy.rules());
    window.closes.is_none()
        && (window.upkeep
            || rules.any(|rule| rule.name == window.policy && rule.for_backups.is_some()))
}

/// The wakes for backups are alike from day to day, so they share one row that can be opened.
fn backup_wakes(
    ctx: &PageContext<'_>,
    windows: &[&WindowView],
    backup: Option<Duration>,
) -> Markup {
    let hosts: BTreeSet<_> = windows.iter().map(|window| escaped(window.host.as_str())).collect();
    let skipped = windows.iter().filter(|window| window.paused).count();
    let next = windows.iter().find(|window| !window.paused && window.opens > ctx.status().at);

    html! {
        @if !windows.is_empty() {
            details.more id="backup-windows" {
                summary {
                    "Wakes for backups (" (windows.len())
                    @if skipped > 0 { ", " (skipped) " skipped" } ") "
                    span.small {
                        (list(&hosts))
                        @if let Some(next) = next { ", next at " (ctx.when(next.opens)) @if next.open { " if needed" } }
                    }
                }
                (by_day(ctx, windows, backup))
            }
        }
    }
}

/// A window that is open belongs to today.
fn day_of(ctx: &PageContext<'_>, window: &WindowView) -> Date {
    ctx.local.at(window.opens.max(ctx.status().at)).date()
}

fn by_day(ctx: &PageContext<'_>, windows: &[&WindowView], backup: Option<Duration>) -> Markup {
    let today = ctx.local.at(ctx.status().at).date();
    html! {
        div.days {
            @for windows in windows.chunk_by(|window, next| day_of(ctx, window) == day_of(ctx, next)) {
                @let day = day_of(ctx, windows[0]);
                div.day-group {
                    h3 {
                        @if day == today { "Today" } @else { (day.strftime("%a").to_string()) }
                        " " span.small { (day.strftime("%-d %b").to_string()) }
                    }
                    ul.rows { @for window in windows { (row(ctx, window, backup)) } }
                }
            }
        }
    }
}

/// `08:00 – 18:00`. A time has its own day only if that is not the day of the heading.
fn times(ctx: &PageContext<'_>, window: &WindowView) -> String {
    let time = |at| {
        let local = ctx.local.at(at);
        let form = if local.date() == day_of(ctx, window) { "%H:%M" } else { "%a %H:%M" };
        local.strftime(form).to_string()
    };
    match window.closes {
        Some(closes) => format!("{} – {}", time(window.opens), time(closes)),
        None => format!("from {}", time(window.opens)),
    }
}

fn row(ctx: &PageContext<'_>, window: &WindowView, backup: Option<Duration>) -> Markup {
    let now = ctx.status().at;
    let host = escaped(window.host.as_str());
    let can_switch =
        ctx.status().hosts.iter().any(|known| {
            known.name == window.host && bookings::is_possible(ctx, Wants::Off, known)
        });

    // Skip covers a backup's window for as long as past backups took, but at least for the length
    // that is assumed without any: a short backup may be due long after its window has opened.
    let measured_end = window.drawn_until(backup, now);
    let assumed_end = window.drawn_until(None, now);
    let end = measured_end.max(assumed_end);

    // Before its prices are known, a window is drawn with hours in which the host may never run.
    let policy = ctx.published.policy.as_ref();
    let is_unchosen = policy
        .is_some_and(|policy| policy.window_without_prices(&window.policy, window.opens).is_some());

    html! {
        li.skipped[window.paused] {
            p {
                strong { (host) } " " span.hours { (times(ctx, window)) }
                span.small {
                    (escaped(&window.policy))
                    @if let Some(price) = &window.cheapest { " (" (escaped(price)) ")" }
                    @if !window.remaining.is_empty() { " (partly skipped)" }
                    @if let Some(reason) = &window.reason { ", " (ctx.words(reason)) }
                }
            }
            @if window.paused { span.badge { "skipped" } }
            @else if window.opens <= now { span.badge data-run="running" { "now" } }
            @else if is_unchosen { span.badge { "hours not chosen yet" } }
            @else if ctx.offers_actions() && can_switch {
                a.button href={ (bookings::address(ctx, Wants::Off, &window.host, (window.opens, end))) "&skip=true" } {
                    "Skip" span.unseen { " " (host) " " (ctx.period(window.opens, end)) }
                }
            }
        }
    }
}
