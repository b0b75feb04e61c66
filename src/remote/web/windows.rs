//! The coming windows with their Skip buttons, and the doors that can wake a host in between.

use std::time::Duration;

use maud::{Markup, html};
use spot_planner::ledger::Wants;
use spot_planner::status::{WindowView, plain};

use super::bookings;
use super::buttons::start_anyway;
use super::page::PageContext;

/// So many windows are visible at once, and so many at most after unfolding the rest.
const VISIBLE: usize = 14;
const LISTED: usize = 200;

/// `backup` is how long the backups took for which windows without an end open.
pub(super) fn coming(
    ctx: &PageContext<'_>,
    windows: &[WindowView],
    backup: Option<Duration>,
) -> Markup {
    let status = ctx.status();
    let coming = windows.iter().filter(|window| {
        window.closes.is_none_or(|closes| closes > status.at)
            && !status
                .booked
                .iter()
                .any(|it| (&it.host, &it.policy) == (&window.host, &window.policy))
    });
    let coming = Vec::from_iter(coming.take(LISTED));
    let (first, later) = coming.split_at(VISIBLE.min(coming.len()));
    html! {
        section.card id="coming" data-live aria-labelledby="coming-title" {
            h2 id="coming-title" { "Next windows" }
            @if coming.is_empty() { p.empty { "No policy has a window in the next 7 days." } } @else {
                ul.rows { @for window in first { (row(ctx, window, backup)) } }
                @if !later.is_empty() {
                    details.more id="later-windows" {
                        summary { "Later windows (" (later.len()) ")" }
                        ul.rows { @for window in later { (row(ctx, window, backup)) } }
                    }
                }
                p.small { "To change the regular hours, edit the file that the window names." }
            }
            @for door in &ctx.status().doors {
                p.small {
                    (ctx.localise(&door.describe())) "."
                    @for sentence in door.describe_address() { br; (sentence) "." }
                    @if let Some(address) = start_anyway(door).filter(|_| ctx.offers_actions()) {
                        " It does not wake anything at the moment. "
                        a href=(address) { "Start anyway" }
                    }
                }
            }
        }
    }
}

fn row(ctx: &PageContext<'_>, window: &WindowView, backup: Option<Duration>) -> Markup {
    let (now, host) = (ctx.status().at, plain(window.host.as_str()));
    let times = match window.closes {
        Some(closes) => ctx.period(window.opens, closes),
        None => format!("from {}", ctx.local.when(window.opens)),
    };
    let policy = ctx.published.policy.as_ref();
    let file = policy.and_then(|policy| policy.rule_files.0.get(&window.policy));
    let can_switch = ctx.status().hosts.iter().any(|it| it.name == window.host && it.switchable());
    // A backup that was short may be due long after its window has opened.
    let end = window.drawn_until(backup, now).max(window.drawn_until(None, now));
    html! {
        li.skipped[window.paused] {
            p {
                strong { (host) } " " span.hours { (times) }
                span.small {
                    (plain(&window.policy))
                    @if let Some(price) = &window.cheapest { " (" (plain(price)) ")" }
                    @if let Some(file) = file { " · " (plain(file)) }
                }
            }
            @if window.paused { span.badge { "skipped" } }
            @else if window.opens <= now { span.badge data-run="running" { "now" } }
            @else if ctx.offers_actions() && can_switch {
                a.button href=(bookings::address(ctx, Wants::Off, &window.host, (window.opens, end))) {
                    "Skip" span.unseen { " " (host) " " (times) }
                }
            }
        }
    }
}
