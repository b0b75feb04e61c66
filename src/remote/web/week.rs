//! `GET /week`: for each host a calendar of the past and the next seven days, coloured by the cause
//! for which it is on, with the hours of each cause and the change that would save most.

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use jiff::{Timestamp, Zoned};
use maud::{Markup, html};
use spot_messages::phrase;
use spot_planner::ledger::OnKind;
use spot_planner::status::plain;
use spot_planner::status::week::{HostWeek, Week, WeekPeriod, days, kind_name};

use super::page::{PageContext, encoded, host_path, percent};
use super::{Web, energy, login, overview, tables};

pub(super) async fn page(State(web): State<Web>, headers: HeaderMap) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(None);
    }
    let ctx = PageContext::new(&web, &headers);
    let past = web.past(ctx.status().at).await;
    let unread = past.as_ref().err().cloned();
    let week = Week::of(&ctx.published, &past.unwrap_or_default().on_times, None);
    let days = days(&week, &ctx.local.zone);
    let body = html! {
        section.headline id="change" data-live {
            h1 { "When and why hosts were on" }
            @if let Some(trouble) = &unread {
                p.fault role="alert" { (ctx.words(&trouble.sentence)) ". " (ctx.words(&trouble.remedy)) }
            } @else { (best_change(&ctx, &week)) }
        }
        ul.legend id="legend" data-live {
            @for kind in week.kinds() { li { (key(kind)) (kind_name(kind)) } }
            li { "Pale bars are planned. Without a bar, the host is off or spot was not running." }
        }
        div.pair.weeks {
            @for host in &week.hosts {
                section.card.week id={ "week-of-" (encoded(host.host.as_str())) } data-live {
                    h2 { a href=(host_path(&host.host)) { (plain(host.host.as_str())) } }
                    (calendar(&ctx, host, &days))
                    (causes(&ctx, host))
                }
            }
        }
        p.small { "Energy is estimated from what each host usually draws while it is on." }
        div.pair {
            (tables::coming(&ctx, &overview::windows(&ctx)))
            (energy::energy(&ctx))
        }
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

/// One row for each day. The table below it says the same in words.
fn calendar(ctx: &PageContext<'_>, host: &HostWeek, days: &[(Zoned, Timestamp)]) -> Markup {
    let now = ctx.status().at;
    html! {
        div.calendar {
            span {}
            div.hours aria-hidden="true" { @for hour in ["00", "06", "12", "18"] { span { (hour) } } }
            @for (day, end) in days {
                @let (begin, end) = (day.timestamp(), *end);
                @let is_today = (begin..end).contains(&now);
                @let date = day.strftime("%a %-d").to_string();
                span.date.today[is_today] { (date) }
                svg role="img" aria-label=(date) width="100%" height="14" {
                    rect.ground width="100%" height="14" rx="2" {}
                    @for quarter in [25.0, 50.0, 75.0] {
                        line.hour x1=(percent(quarter)) x2=(percent(quarter)) y1="0" y2="14" {}
                    }
                    g { @for period in &host.past { (bar(ctx, period, begin, end)) } }
                    g.planned { @for period in &host.planned { (bar(ctx, period, begin, end)) } }
                    @if is_today {
                        @let x = percent(place(now, begin, end));
                        line.now x1=(x) x2=(x) y1="0" y2="14" {}
                    }
                }
            }
        }
    }
}

/// Where an instant lies in a day, in percent.
fn place(at: Timestamp, begin: Timestamp, end: Timestamp) -> f64 {
    100.0 * at.clamp(begin, end).duration_since(begin).div_duration_f64(end.duration_since(begin))
}

/// The part of a period that lies in the day from `begin` to `end`.
fn bar(ctx: &PageContext<'_>, period: &WeekPeriod, begin: Timestamp, end: Timestamp) -> Markup {
    let (left, right) = (place(period.from, begin, end), place(period.until, begin, end));
    html! {
        @if right > left {
            rect data-on=(code(period.kind)) x=(percent(left)) width=(percent(right - left)) height="14" {
                title {
                    (ctx.localise(&period.sentence)) ", "
                    (ctx.local.when(period.from)) " to " (ctx.local.when(period.until))
                }
            }
        }
    }
}

fn causes(ctx: &PageContext<'_>, host: &HostWeek) -> Markup {
    html! {
        @if host.causes.is_empty() { p.small { "spot has not seen this host on in the past 7 days." } } @else {
            table.causes {
                thead { tr {
                    th scope="col" { "On in the past 7 days" }
                    th scope="col" { "Hours" } th scope="col" { "Energy" }
                } }
                tbody { @for total in &host.causes { tr {
                    td { (key(total.kind)) " " (ctx.words(&total.sentence)) }
                    td { (total.hours()) }
                    td { (total.energy().unwrap_or_else(|| "–".into())) }
                } } }
            }
        }
    }
}

fn key(kind: OnKind) -> Markup {
    html! { span.key data-on=(code(kind)) title=(kind_name(kind)) {} }
}

/// The name of a kind in the JSON, by which the style sheet colours it.
fn code(kind: OnKind) -> String {
    serde_json::json!(kind).as_str().unwrap_or_default().to_owned()
}
