//! `GET /week`: the coming days, with the buttons that plan exceptions. Below them are the past
//! days, with the hours of each cause and the change that would save most.

use std::collections::BTreeSet;

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use maud::{Markup, html};
use spot_messages::phrase;
use spot_planner::ledger::{OnKind, Wants};
use spot_planner::status::week::{CauseTotal, DAYS, HostWeek, Week, WeekPeriod, days, kind_name};
use spot_planner::status::{HostView, plain};

use super::chart::{Chart, code};
use super::page::{PageContext, encoded, host_path};
use super::{Web, bookings, energy, login, overview, windows};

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
    let today = days.iter().position(|(_, end)| week.at < *end).unwrap_or(0);
    let ahead = Chart { ctx: &ctx, days: &days[today..days.len().min(today + DAYS as usize)] };
    let back = Chart { ctx: &ctx, days: &days[..days.len().min(today + 1)] };
    let body = html! {
        section.card id="ahead" data-live aria-labelledby="ahead-title" {
            h1 id="ahead-title" { "The coming week" }
            div.chart {
                (ahead.axis())
                @for (hours, host) in week.hosts.iter().zip(&ctx.status().hosts) {
                    (coming_row(&ahead, hours, host))
                }
            }
            (coming_legend(&ahead, &week))
        }
        (bookings::list(&ctx, None))
        (windows::coming(&ctx, &overview::windows(&ctx), past.backup))
        section.card id="past" data-live aria-labelledby="past-title" {
            h2 id="past-title" { "The past week" }
            @if let Some(trouble) = &unread {
                p.fault role="alert" { (ctx.words(&trouble.sentence)) ". " (ctx.words(&trouble.remedy)) }
            } @else {
                (best_change(&ctx, &week))
            }
            div.chart { (back.axis()) @for host in &week.hosts { (past_row(&back, host)) } }
            p.small {
                "Without a bar, the host was off or spot was not running. "
                "Energy is estimated from what each host usually draws while it is on."
            }
        }
        (energy::energy(&ctx))
    };
    ctx.draw("Week", "/week", &body)
}

fn best_change(ctx: &PageContext<'_>, week: &Week) -> Markup {
    let is_unknown = week.hosts.iter().all(|host| host.past.is_empty());
    html! {
        @if let Some(change) = &week.saves_most {
            div.hold {
                p { strong { (phrase!(WEEK, "saves_most/title")) ": " } (ctx.words(&change.sentence)) }
                (ctx.remedy(&change.remedy))
            }
        } @else if is_unknown {
            p { (phrase!(WEEK, "unknown")) }
        } @else {
            p { (phrase!(WEEK, "nothing_to_save")) }
        }
    }
}

fn coming_row(chart: &Chart<'_>, hours: &HostWeek, host: &HostView) -> Markup {
    let (ctx, name) = (chart.ctx, plain(host.name.as_str()));
    let periods = Vec::from_iter(hours.past.iter().chain(&hours.planned));
    let own = ctx.status().bookings.iter().filter(|booking| booking.host == host.name);
    let off = Vec::from_iter(own.filter(|booking| booking.wants == Wants::Off));
    let label = format!("{name}: {}", in_words(ctx, &hours.planned));
    html! {
        div.lane data-state=(host.state) {
            p.name {
                a href=(host_path(&host.name)) { (name) } " " span.state { (host.state.word()) }
            }
            (chart.bars(&label, &periods, &off))
            (bookings::buttons(ctx, host))
        }
    }
}

/// `on Tue 08:00 – 18:00, may be on from Wed 03:00`
fn in_words(ctx: &PageContext<'_>, periods: &[WeekPeriod]) -> String {
    let unbroken = periods.chunk_by(|one, next| (one.until, one.open) == (next.from, next.open));
    let spans = unbroken.map(|span| match span[0].open {
        true => format!("may be on from {}", ctx.local.when(span[0].from)),
        false => format!("on {}", ctx.period(span[0].from, span[span.len() - 1].until)),
    });
    if periods.is_empty() { "off".to_owned() } else { Vec::from_iter(spans).join(", ") }
}

fn coming_legend(chart: &Chart<'_>, week: &Week) -> Markup {
    let today = chart.days.first().map(|(day, _)| day.timestamp());
    let periods = week.hosts.iter().flat_map(|host| host.past.iter().chain(&host.planned));
    let periods = Vec::from_iter(periods.filter(|period| Some(period.until) > today));
    let kinds = BTreeSet::from_iter(periods.iter().map(|period| period.kind));
    let has_open = periods.iter().any(|period| period.open);
    let has_booked = chart.ctx.status().bookings.iter().any(|booking| booking.wants == Wants::Off);
    html! {
        ul.legend {
            @for kind in kinds { li { (key(kind)) (kind_name(kind)) } }
            @if has_open { li { span.key.open data-on="schedule" {} "pale: may be on, end unknown" } }
            li { span.key.off {} "off" }
            @if has_booked { li { span.key.booked {} "booked to be off" } }
        }
    }
}

fn past_row(chart: &Chart<'_>, host: &HostWeek) -> Markup {
    let (ctx, name) = (chart.ctx, plain(host.host.as_str()));
    let label = format!("{name}: {}", in_words(ctx, &host.past));
    html! {
        div.lane {
            p.name { a href=(host_path(&host.host)) { (name) } }
            (chart.bars(&label, &Vec::from_iter(&host.past), &[]))
            @if !host.causes.is_empty() {
                details.causes id={ "causes-of-" (encoded(host.host.as_str())) } {
                    summary {
                        @for total in by_kind(&host.causes) {
                            span.total { (key(total.kind)) " " (kind_name(total.kind)) " " (amount(&total)) } " "
                        }
                    }
                    ul.plain {
                        @for total in &host.causes {
                            li { (key(total.kind)) " " (amount(total)) ": " (ctx.words(&total.sentence)) }
                        }
                    }
                }
            }
        }
    }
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
        @if let Some(energy) = total.energy() { " (" (energy) ")" }
    }
}

fn key(kind: OnKind) -> Markup {
    html! { span.key data-on=(code(kind)) {} }
}
