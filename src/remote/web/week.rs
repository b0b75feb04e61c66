//! `GET /week`: the coming days, with the buttons that plan exceptions. Below them are the past
//! days, with the hours of each cause and the change that would save most. The page of a host has
//! the same two charts.

use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use jiff::{Timestamp, Zoned};
use maud::{Markup, html};
use spot_messages::phrase;
use spot_model::HostName;
use spot_planner::ledger::OnKind;
use spot_planner::status::week::{
    CauseTotal, DAYS, HostWeek, Week, WeekPeriod, days, with_whole_backups,
};
use spot_planner::status::{ClusterHistory, HostView, escaped};

use super::chart::{Chart, Row, booked_off, code, in_words};
use super::page::{PageContext, host_path};
use super::{Web, bookings, energy, login, savings, state_badge, windows};

/// Less energy than this would be shown as 0.0 kWh.
const SHOWN_WATT_HOURS: u64 = 50;

pub(super) async fn page(State(web): State<Web>, headers: HeaderMap) -> Response {
    if !web.may_read(&headers) {
        return login::login_required(&web);
    }

    let ctx = PageContext::new(&web, &headers);
    let past = web.past(ctx.status().at).await;
    let unread = past.as_ref().err().cloned();
    let past = past.unwrap_or_default();
    let week = shown_week(&ctx, &past, None);
    let days = days(&week, &ctx.local.zone);
    let (past_chart, coming_chart) = charts(&ctx, &week, &days);

    let body = html! {
        section.card id="ahead" data-live aria-labelledby="ahead-title" {
            div.title-row {
                h1 id="ahead-title" { "The coming week" }
                (bookings::all_off_button(&ctx))
            }
            div.chart {
                (coming_chart.axis())
                @for (hours, host) in week.hosts.iter().zip(&ctx.status().hosts) {
                    div.lane data-state=(host.state) {
                        p.name { (link(hours)) " " (state_badge::badges(ctx.status(), host)) }
                        (coming_bar(&coming_chart, hours))
                        (bookings::buttons(&ctx, host))
                    }
                }
            }
            (coming_legend(&coming_chart, &week))
            (coming_times(&coming_chart, &week))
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
            (savings::sum_of_last_days(&ctx))
            div.chart {
                (past_chart.axis())
                @for hours in &week.hosts {
                    div.lane { p.name { (link(hours)) } (past_bar(&past_chart, hours)) (time_on(hours)) }
                }
            }
            (past_legend(&past_chart, &week))
            (past_causes(&ctx, &week))
        }
        (energy::energy(&ctx))
    };
    ctx.draw("Week", "/week", &body)
}

/// The coming and the past week on the page of a host.
pub(super) fn of_host(ctx: &PageContext<'_>, past: &ClusterHistory, host: &HostView) -> Markup {
    let week = shown_week(ctx, past, Some(&host.name));
    let days = days(&week, &ctx.local.zone);
    let (past_chart, coming_chart) = charts(ctx, &week, &days);
    html! {
        section.card id="timeline" data-live aria-label="The coming and the past week" {
            @for hours in &week.hosts {
                h2 { "The coming week" }
                div.chart.single { (coming_chart.axis()) (coming_bar(&coming_chart, hours)) }
                (coming_legend(&coming_chart, &week))
                (coming_times(&coming_chart, &week))
                h2 { "The past week" }
                div.chart.single { (past_chart.axis()) (past_bar(&past_chart, hours)) }
                (past_legend(&past_chart, &week))
                (past_causes(ctx, &week))
            }
        }
    }
}

/// The week of one host or of all, with one period for each coming backup.
fn shown_week(ctx: &PageContext<'_>, past: &ClusterHistory, only: Option<&HostName>) -> Week {
    let mut week = Week::of(&ctx.published, &past.on_times, only);
    for hours in &mut week.hosts {
        hours.planned = with_whole_backups(&hours.planned, week.at);
    }
    week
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

/// A host from this morning on.
fn coming_row<'a>(chart: &Chart<'a>, hours: &'a HostWeek) -> Row<'a> {
    let periods =
        hours.past.iter().chain(&hours.planned).filter(|period| chart.shows(period)).collect();
    Row { periods, booked_off: booked_off(chart.ctx, &hours.host) }
}

fn past_row(hours: &HostWeek) -> Row<'_> {
    Row { periods: hours.past.iter().collect(), booked_off: Vec::new() }
}

fn coming_bar<'a>(chart: &Chart<'a>, hours: &'a HostWeek) -> Markup {
    let words = in_words(chart.ctx, &hours.planned);
    chart.bars(&format!("{}: {words}", escaped(hours.host.as_str())), &coming_row(chart, hours))
}

fn past_bar(chart: &Chart<'_>, hours: &HostWeek) -> Markup {
    let words = in_words(chart.ctx, &hours.past);
    chart.bars(&format!("{}: {words}", escaped(hours.host.as_str())), &past_row(hours))
}

fn coming_legend<'a>(chart: &Chart<'a>, week: &'a Week) -> Markup {
    let rows: Vec<_> = week.hosts.iter().map(|hours| coming_row(chart, hours)).collect();
    chart.legend(&rows, meaning_of_gaps(chart, week))
}

fn past_legend(chart: &Chart<'_>, week: &Week) -> Markup {
    let rows: Vec<_> = week.hosts.iter().map(past_row).collect();
    chart.legend(&rows, meaning_of_gaps(chart, week))
}

/// No bar is drawn for the time in which the service did not run.
fn meaning_of_gaps(chart: &Chart<'_>, week: &Week) -> &'static str {
    let was_stopped = week
        .unobserved
        .iter()
        .any(|time| chart.is_visible(time.from.max(chart.known_since), time.until));
    if was_stopped { "Off, or spot was not running" } else { "Off" }
}

/// The coming periods in words, folded.
fn coming_times<'a>(chart: &Chart<'a>, week: &'a Week) -> Markup {
    let lists = week.hosts.iter().map(|hours| {
        let line = |period: &WeekPeriod| {
            let mut period = period.clone();
            if period.kind == OnKind::Upkeep
                && let Some(reason) = hours.backup_reasons.get(&period.from)
            {
                period.sentence += &format!(", {reason}");
            }
            html! { (key(period.kind)) " " (chart.ctx.words(&chart.describe(&period))) }
        };
        let is_listed = |period: &&WeekPeriod| chart.shows(period) && is_worth_a_row(period, hours);
        (hours, hours.planned.iter().filter(is_listed).map(line).collect())
    });
    folded_by_host("coming-times", "Times and reasons", lists.collect(), &Markup::default())
}

/// A period is not if it ends in the minute of its beginning, or only leads up to a backup.
fn is_worth_a_row(period: &WeekPeriod, hours: &HostWeek) -> bool {
    let minute = |at: Timestamp| at.as_second() / 60;
    let leads_to_backup = period.kind == OnKind::Switching
        && hours.planned.iter().any(|next| next.from == period.until && next.ends_with_backup);
    !leads_to_backup && (period.open || minute(period.from) < minute(period.until))
}

/// The hours and the energy of each cause in the past week, folded.
fn past_causes(ctx: &PageContext<'_>, week: &Week) -> Markup {
    let line = |total: &CauseTotal| {
        html! { (key(total.kind)) " " (amount(total)) ": " (ctx.words(&total.sentence)) "." }
    };
    let lists = week.hosts.iter().map(|hours| (hours, hours.causes.iter().map(line).collect()));
    let note = html! {
        p.small { "Energy is estimated from what each host usually draws while it is on." }
    };
    folded_by_host("past-causes", "Hours by reason", lists.collect(), &note)
}

/// A list for each host that has any lines. The page of a host needs no heading for it.
fn folded_by_host(
    id: &str,
    title: &str,
    mut lists: Vec<(&HostWeek, Vec<Markup>)>,
    below: &Markup,
) -> Markup {
    let has_headings = lists.len() > 1;
    lists.retain(|(_, lines)| !lines.is_empty());
    html! {
        @if !lists.is_empty() {
            details.more id=(id) {
                summary { (title) }
                div.causes { @for (hours, lines) in &lists { div {
                    @if has_headings { p { strong { (escaped(hours.host.as_str())) } } }
                    ul.plain { @for line in lines { li { (line) } } }
                } } }
                (below)
            }
        }
    }
}

/// How long a host was on in the past week, beside its bar.
fn time_on(hours: &HostWeek) -> Markup {
    let sum = hours.causes.iter().cloned().reduce(|sum, cause| CauseTotal {
        seconds: sum.seconds + cause.seconds,
        watt_hours: sum.watt_hours.into_iter().chain(cause.watt_hours).reduce(u64::saturating_add),
        ..sum
    });
    html! { @if let Some(sum) = sum { p.time-on { "on for " (amount(&sum)) } } }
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
