//! `GET /week`: the coming days, with the buttons that plan exceptions. Below them are the past
//! days, with the hours of each cause and the change that would save most. The page of a host has
//! the same two charts.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use jiff::{Timestamp, Zoned};
use maud::{Markup, html};
use spot_messages::{phrase, with_capital};
use spot_planner::ledger::OnKind;
use spot_planner::status::week::{CauseTotal, DAYS, HostWeek, Week, days, kind_name};
use spot_planner::status::{ClusterHistory, HostView, escaped};

use super::chart::{Chart, booked_off, code, in_words};
use super::page::{PageContext, encoded, host_path};
use super::{Web, bookings, energy, login, windows};

/// Less energy than this would be shown as 0.0 kWh.
const SHOWN_WATT_HOURS: u64 = 50;
const GAPS_NOTE: &str =
    "Dotted hours are unknown. Where there is no bar, the host was off or spot was not running.";

pub(super) async fn page(State(web): State<Web>, headers: HeaderMap) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(None);
    }

    let ctx = PageContext::new(&web, &headers);
    let past = web.past(ctx.status().at).await;
    let unread = past.as_ref().err().cloned();
    let past = past.unwrap_or_default();
    let week = Week::of(&ctx.published, &past.on_times, None);
    let days = days(&week, &ctx.local.zone);
    let (past_chart, coming_chart) = charts(&ctx, &week, &days);

    let body = html! {
        section.card id="ahead" data-live aria-labelledby="ahead-title" {
            h1 id="ahead-title" { "The coming week" }
            div.chart {
                (coming_chart.axis())
                @for (hours, host) in week.hosts.iter().zip(&ctx.status().hosts) {
                    div.lane data-state=(host.shown_state()) {
                        p.name { (link(hours)) " " span.state { (host.shown_state().word()) } }
                        (coming_hours(&coming_chart, hours, &bookings::buttons(&ctx, host)))
                    }
                }
            }
            (legend(&coming_chart, &week))
        }
        (bookings::list(&ctx, None))
        (windows::coming(&ctx, past.backup))
        section.card id="past" data-live aria-labelledby="past-title" {
            h2 id="past-title" { "The past week" }
            @if let Some(trouble) = &unread {
                p.fault role="alert" { (ctx.sentence(&trouble.sentence)) " " (ctx.sentence(&trouble.remedy)) }
            } @else {
                (best_change(&ctx, &week))
            }
            div.chart {
                (past_chart.axis())
                @for hours in &week.hosts { div.lane { p.name { (link(hours)) } (past_hours(&past_chart, hours)) } }
            }
            p.small {
                (GAPS_NOTE) " "
                "Energy is estimated from what each host usually draws while it is on."
            }
        }
        (energy::energy(&ctx))
    };
    ctx.draw("Week", "/week", &body)
}

/// The coming and the past week on the page of a host.
pub(super) fn of_host(ctx: &PageContext<'_>, past: &ClusterHistory, host: &HostView) -> Markup {
    let week = Week::of(&ctx.published, &past.on_times, Some(&host.name));
    let days = days(&week, &ctx.local.zone);
    let (past_chart, coming_chart) = charts(ctx, &week, &days);
    html! {
        section.card id="timeline" data-live aria-label="Hours" {
            @for hours in &week.hosts {
                h2 { "The coming week" }
                div.chart.single { (coming_chart.axis()) (coming_hours(&coming_chart, hours, &Markup::default())) }
                (legend(&coming_chart, &week))
                h2 { "The past week" }
                div.chart.single { (past_chart.axis()) (past_hours(&past_chart, hours)) }
                p.small { (GAPS_NOTE) }
            }
        }
    }
}

/// The charts of the past and of the coming days. Today is in both.
fn charts<'a>(
    ctx: &'a PageContext<'a>,
    week: &Week,
    days: &'a [(Zoned, Timestamp)],
) -> (Chart<'a>, Chart<'a>) {
    let today = days.iter().position(|(_, end)| ctx.status().at < *end).unwrap_or(0);
    let known_since = known_since(ctx, week);
    let past_chart = Chart { ctx, known_since, days: &days[..days.len().min(today + 1)] };
    let coming_chart =
        Chart { ctx, known_since, days: &days[today..days.len().min(today + DAYS as usize)] };
    (past_chart, coming_chart)
}

/// When `spot` first observed the hosts, or else the beginning of the week.
fn known_since(ctx: &PageContext<'_>, week: &Week) -> Timestamp {
    let first_observation = week
        .hosts
        .iter()
        .filter_map(|hours| hours.past.first())
        .map(|period| period.from)
        .chain(ctx.status().savings.since)
        .min();
    first_observation.unwrap_or(week.at).max(week.from)
}

fn link(hours: &HostWeek) -> Markup {
    html! { a href=(host_path(&hours.host)) { (escaped(hours.host.as_str())) } }
}

fn best_change(ctx: &PageContext<'_>, week: &Week) -> Markup {
    let is_unknown = week.hosts.iter().all(|host| host.past.is_empty());
    html! {
        @if let Some(change) = &week.saves_most {
            div.hold {
                p { strong { (phrase!(WEEK, "saves_most/title")) } }
                p { (ctx.sentence(&change.sentence)) }
                (ctx.remedy(&change.remedy))
            }
        } @else if is_unknown {
            p { (phrase!(WEEK, "unknown")) }
        } @else {
            p { (phrase!(WEEK, "nothing_to_save")) }
        }
    }
}

/// The bar of a host from this morning on, with `beside` next to it and its periods in words below.
fn coming_hours(chart: &Chart<'_>, hours: &HostWeek, beside: &Markup) -> Markup {
    let ctx = chart.ctx;
    let label = format!("{}: {}", escaped(hours.host.as_str()), in_words(ctx, &hours.planned));
    let drawn: Vec<_> =
        hours.past.iter().chain(&hours.planned).filter(|period| chart.shows(period)).collect();
    let kinds: BTreeSet<_> = drawn.iter().map(|period| period.kind).collect();

    html! {
        (chart.bars(&label, &drawn, &booked_off(ctx, &hours.host)))
        (beside)
        @if !drawn.is_empty() {
            details.causes id={ "hours-of-" (encoded(hours.host.as_str())) } {
                summary { @for kind in kinds { span.total { (key(kind)) " " (kind_label(kind)) } " " } }
                ul.plain {
                    @for period in drawn { li { (key(period.kind)) " " (chart.describe(period)) } }
                }
            }
        }
    }
}

/// What the colours below each bar leave unexplained.
fn legend(chart: &Chart<'_>, week: &Week) -> Markup {
    let ctx = chart.ctx;
    let has_open = week.hosts.iter().flat_map(|hours| &hours.planned).any(|period| period.open);
    let has_booked = week.hosts.iter().any(|hours| !booked_off(ctx, &hours.host).is_empty());
    html! {
        ul.legend {
            li { span.key.off {} "Off" }
            @if chart.begins_unknown() { li { span.key.unknown {} "Unknown" } }
            @if has_booked { li { span.key.booked {} "Booked off" } }
            @if has_open { li { span.key.open data-on="schedule" {} "May be on" } }
            li { span.key.now {} "Now" }
        }
    }
}

fn past_hours(chart: &Chart<'_>, hours: &HostWeek) -> Markup {
    let ctx = chart.ctx;
    let label = format!("{}: {}", escaped(hours.host.as_str()), in_words(ctx, &hours.past));
    let periods: Vec<_> = hours.past.iter().collect();

    html! {
        (chart.bars(&label, &periods, &[]))
        @if !hours.causes.is_empty() {
            details.causes id={ "causes-of-" (encoded(hours.host.as_str())) } {
                summary {
                    @for total in by_kind(&hours.causes) {
                        span.total { (key(total.kind)) " " (kind_label(total.kind)) " " (amount(&total)) } " "
                    }
                }
                ul.plain {
                    @for total in &hours.causes {
                        li { (key(total.kind)) " " (amount(total)) ": " (ctx.words(&total.sentence)) "." }
                    }
                }
            }
        }
    }
}

fn kind_label(kind: OnKind) -> String {
    with_capital(&kind_name(kind))
}

/// The sums of each kind, the longest first.
fn by_kind(causes: &[CauseTotal]) -> Vec<CauseTotal> {
    let mut sums: Vec<CauseTotal> = Vec::new();
    for cause in causes {
        match sums.iter_mut().find(|sum| sum.kind == cause.kind) {
            Some(sum) => {
                sum.seconds += cause.seconds;
                sum.watt_hours =
                    sum.watt_hours.into_iter().chain(cause.watt_hours).reduce(u64::saturating_add);
            }
            None => sums.push(cause.clone()),
        }
    }

    sums.sort_by_key(|sum| std::cmp::Reverse(sum.seconds));
    sums
}

fn amount(total: &CauseTotal) -> Markup {
    html! {
        strong { (total.hours()) }
        @if let Some(energy) = total.energy() && total.watt_hours >= Some(SHOWN_WATT_HOURS) { " (" (energy) ")" }
    }
}

fn key(kind: OnKind) -> Markup {
    html! { span.key data-on=(code(kind)) {} }
}
