//! The overview's tile for power: what the hosts draw now, what has been saved, and a bar for each
//! of the last seven days.

use std::ops::Range;
use std::time::Duration;

use jiff::{Timestamp, ToSpan, Zoned};
use maud::{Markup, html};
use spot_messages::list;
use spot_model::HostName;
use spot_planner::status::week::DAYS;
use spot_planner::status::{PeriodSavings, Thousandths, escaped};

use super::page::{PageContext, percent};

/// Savings are shown only once hosts have been off for this long in total.
const SHORTEST_SAVING: Duration = Duration::from_hours(1);
const DAY: Duration = Duration::from_hours(24);
/// The caption of the chart counts more hosts than this, instead of naming them.
const NAMED_AT_MOST: usize = 3;

pub(super) fn tile(ctx: &PageContext<'_>) -> Markup {
    let has_savings = has_savings(ctx);
    html! {
        div.tile.power id="power" {
            div.figures {
                (present_power(ctx))
                @if has_savings { (total(ctx)) } @else {
                    p {
                        span.figure.word { "Nothing saved yet" } " "
                        span.label { "Savings are shown once hosts have been off for an hour." }
                    }
                }
                a.label href="/week#past" { "See why hosts were on" }
            }
            @if has_savings { (last_days(ctx)) }
        }
    }
}

/// Nothing, if the draw of no host is known.
fn present_power(ctx: &PageContext<'_>) -> Markup {
    let hosts = &ctx.status().hosts;
    let watts = hosts.iter().filter_map(|host| host.usage.watts).reduce(u64::saturating_add);
    let unknown: Vec<_> = hosts.iter().filter(|host| host.usage.watts.is_none()).collect();

    html! {
        @if let Some(watts) = watts {
            p {
                span.figure { "≈\u{a0}" (watts) "\u{a0}W" } " "
                span.label {
                    "Current power"
                    @match unknown[..] {
                        [] => {},
                        [host] => { " (" (escaped(host.name.as_str())) " is not included)" },
                        _ => { " (" (unknown.len()) " hosts are not included)" }
                    }
                }
            }
        }
    }
}

/// The energy and the money saved since counting began. Without `watts` only the hours are known.
fn total(ctx: &PageContext<'_>) -> Markup {
    let savings = &ctx.status().savings;
    // The table in Week has the price of each hour, and knows the time in which a host boots.
    let by_months = savings.since.and_then(|since| {
        ctx.status().energy.saved_money_since(&ctx.local.at(since).strftime("%Y-%m").to_string())
    });
    let money = by_months.or(savings.total.money).zip(savings.currency.as_ref());
    let (figure, label) = match savings.total.kwh {
        Some(kwh) => (energy(kwh), "Saved"),
        None => (hours(time_off(&savings.total)), "Total time off"),
    };

    html! {
        p {
            span.figure.saved { (figure) } " "
            span.label {
                (label)
                @if let Some(since) = savings.since {
                    " since " (ctx.local.at(since).strftime("%-d\u{a0}%b").to_string())
                }
                @if let Some((money, currency)) = money {
                    (format!(" ({:.2}\u{a0}{})", money.number(), escaped(currency)))
                }
            }
        }
    }
}

/// The chart and its sum. A full bar means that every host that slept on any of these days was off all day.
fn last_days(ctx: &PageContext<'_>) -> Markup {
    let sleepers = sleepers_of_last_days(ctx);
    if sleepers.is_empty() {
        return html! { p.label { "No host was off in the last seven days." } };
    }
    let full = DAY.mul_f64(sleepers.len() as f64);

    html! {
        figure.last-days {
            figcaption.label { (caption(&sleepers)) }
            ol { @for (day, times) in &days_up_to_today(ctx) { (column(ctx, day, times, full)) } }
        }
    }
}

/// The sum of that chart, for Week.
pub(super) fn sum_of_last_days(ctx: &PageContext<'_>) -> Markup {
    let sleepers = sleepers_of_last_days(ctx);
    html! { @if has_savings(ctx) && !sleepers.is_empty() { p { (caption(&sleepers)) "." } } }
}

fn has_savings(ctx: &PageContext<'_>) -> bool {
    time_off(&ctx.status().savings.total) >= SHORTEST_SAVING
}

fn sleepers_of_last_days<'c>(ctx: &'c PageContext<'_>) -> Vec<(&'c HostName, PeriodSavings)> {
    let Some((_, first)) = days_up_to_today(ctx).into_iter().next() else { return Vec::new() };
    hosts_off(ctx, &(first.start..ctx.status().at)).collect()
}

fn caption(sleepers: &[(&HostName, PeriodSavings)]) -> Markup {
    let mut sum = PeriodSavings::default();
    for (_, saved) in sleepers {
        sum.add(*saved);
    }

    let names: Vec<_> = sleepers.iter().map(|(host, _)| escaped(host.as_str())).collect();
    let hosts = match &names[..] {
        [only] => only.clone(),
        few if few.len() <= NAMED_AT_MOST => format!("{} combined", list(few)),
        many => format!("{} hosts combined", many.len()),
    };

    html! {
        "Last 7 days: "
        strong {
            (hours(time_off(&sum))) " off"
            @if let Some(kwh) = sum.kwh { ", " (energy(kwh)) " saved" }
        }
        " (" (hosts) ")"
    }
}

/// The last seven days, the earliest first, each with its times.
fn days_up_to_today(ctx: &PageContext<'_>) -> Vec<(Zoned, Range<Timestamp>)> {
    let now = ctx.local.at(ctx.status().at);
    let day_before = |days_ago: u32| {
        let day = now.checked_sub(i64::from(days_ago).days()).ok()?.start_of_day().ok()?;
        let times = day.timestamp()..day.tomorrow().ok()?.start_of_day().ok()?.timestamp();
        Some((day, times))
    };
    (0..DAYS).rev().filter_map(day_before).collect()
}

/// The hosts that were off within `times`, with what each has saved then.
fn hosts_off<'c>(
    ctx: &'c PageContext<'_>,
    times: &Range<Timestamp>,
) -> impl Iterator<Item = (&'c HostName, PeriodSavings)> {
    ctx.status()
        .hosts
        .iter()
        .filter_map(|host| ctx.published.off_periods.get_key_value(&host.name))
        .map(|(host, periods)| (host, periods.saved_within(times)))
        .filter(|(_, saved)| !time_off(saved).is_zero())
}

fn column(ctx: &PageContext<'_>, day: &Zoned, times: &Range<Timestamp>, full: Duration) -> Markup {
    let status = ctx.status();
    let is_today = times.contains(&status.at);
    let is_counted = status.savings.since.is_some_and(|since| since < times.end);

    let mut sum = PeriodSavings::default();
    let mut by_host = Vec::new();
    for (host, saved) in hosts_off(ctx, times) {
        sum.add(saved);
        by_host.push(format!("{} was off for {}", escaped(host.as_str()), hours(time_off(&saved))));
    }
    let height = 100.0 * time_off(&sum).div_duration_f64(full).min(1.0);

    html! {
        li.today[is_today] title=[(!by_host.is_empty()).then(|| by_host.join("\n"))] {
            span.day { @if is_today { "Today" } @else { (day.strftime("%a").to_string()) } } " "
            strong { @if is_counted { (hours(time_off(&sum))) } @else { "–" } } " "
            svg aria-hidden="true" width="100%" height="64" {
                rect y=(percent(100.0 - height)) width="100%" height=(percent(height)) {}
            }
            @if let Some(kwh) = sum.kwh {
                span.energy { (format!("{:.1}", kwh.number())) " " span { "kWh" } }
            }
        }
    }
}

fn time_off(saved: &PeriodSavings) -> Duration {
    Duration::from_secs(saved.asleep_seconds.unwrap_or(0))
}

fn energy(kwh: Thousandths) -> String {
    format!("{:.1}\u{a0}kWh", kwh.number())
}

/// To the nearest hour, or with a decimal if that would hide a short time.
fn hours(time: Duration) -> String {
    let hours = time.div_duration_f64(Duration::from_hours(1));
    let decimals = usize::from(0.0 < hours && hours < 0.95);
    format!("{hours:.decimals$}\u{a0}h")
}
