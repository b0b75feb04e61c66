//! What is in progress, and how far: hosts that start or are drained, and guests that migrate.

use std::time::Duration;

use jiff::Timestamp;
use maud::{Markup, html};
use spot_messages::with_capital;
use spot_planner::status::cluster_history::GuestDeparture;
use spot_planner::status::{
    ClusterHistory, HostView, MigrationProgressView, OperationView, PurposeCode, WakeView, about,
    escaped,
};

use super::page::{PageContext, counted};

pub(super) fn row(
    ctx: &PageContext<'_>,
    operation: &OperationView,
    past: &ClusterHistory,
) -> Markup {
    let host = ctx.status().hosts.iter().find(|host| host.name == operation.host);
    html! {
        li.move {
            p {
                a href={ "/action/" (operation.id) } { (ctx.purpose(&operation.purpose)) }
                span.dim { " since " (ctx.when(operation.since)) }
            }
            @if let Some(host) = host {
                @if operation.purpose.code() == PurposeCode::Wake && let Some(wake) = &host.wake {
                    (starting(ctx, host, wake))
                }
                @if operation.purpose.code() == PurposeCode::Empty {
                    (draining(operation, host, past))
                }
            }
            @for request in &operation.requests { p.small { (ctx.sentence(request)) } }
            @for migration in &operation.migrations {
                (moving(&ctx.guest(migration.guest), migration))
            }
        }
    }
}

/// The stages of a wake that can be observed: packets, API, ready.
fn starting(ctx: &PageContext<'_>, host: &HostView, wake: &WakeView) -> Markup {
    let elapsed = seconds_between(wake.since, ctx.status().at);
    // If `spot` has never seen the host start, the bar uses the wake's time limit.
    let limit = wake.until.map(|until| seconds_between(wake.since, until));
    let whole = wake.usual_seconds.or(limit).unwrap_or(elapsed).max(1);

    html! {
        div.progress {
            progress value=(elapsed.min(whole)) max=(whole)
                aria-label={ "Starting " (escaped(host.name.as_str())) } {}
            p.small {
                "Starting for " (about(Duration::from_secs(elapsed)))
                @match (wake.usual_seconds, wake.until) {
                    (Some(usual), _) => { "; usually ready after " (about(Duration::from_secs(usual))) },
                    (None, Some(until)) => { "; gives up at " (ctx.when(until)) },
                    (None, None) => {}
                }
                "."
            }
            ol.stages {
                @let wake_rounds = usize::try_from(wake.sent_rounds()).unwrap_or(usize::MAX);
                (stage(wake.sent_rounds() > 0, &with_capital(&format!("{} sent", counted(wake_rounds, "wake-up packet")))))
                (stage(host.answering.is_some(), "API responds"))
                (stage(host.ready.is_some(), "Ready"))
            }
        }
    }
}

pub(super) fn stage(is_done: bool, name: &str) -> Markup {
    html! {
        li.done[is_done] { span aria-hidden="true" { @if is_done { "✓" } @else { "○" } } " " (name) }
    }
}

/// How many guests have left since the drain began, out of those and the remaining ones.
fn draining(drain: &OperationView, host: &HostView, past: &ClusterHistory) -> Markup {
    let is_by_drain =
        |departure: &&GuestDeparture| departure.host == drain.host && departure.at >= drain.since;
    let gone: Vec<_> = past.departures.iter().filter(is_by_drain).collect();
    let all = gone.len() + host.guests.len();
    let pace = gone.iter().rev().find_map(|departure| departure.pace);

    html! {
        @if all > 0 {
            div.progress {
                progress value=(gone.len()) max=(all)
                    aria-label={ "Draining " (escaped(drain.host.as_str())) } {}
                p.small {
                    (gone.len()) " of " (counted(all, "guest")) " moved or stopped"
                    @if let Some(pace) = pace { ", the last at " (pace / 1_000_000) " MB/s" }
                    "."
                }
            }
        }
    }
}

/// The progress of a migration, by PVE's own log.
fn moving(guest: &str, migration: &MigrationProgressView) -> Markup {
    html! {
        div.progress {
            progress.guest value=(migration.bytes.min(migration.of_bytes))
                max=(migration.of_bytes.max(1)) aria-label={ "Migrating " (guest) } {}
            p.small { (guest) ": " (migration.describe()) }
        }
    }
}

fn seconds_between(from: Timestamp, to: Timestamp) -> u64 {
    u64::try_from(to.duration_since(from).as_secs()).unwrap_or(0)
}
