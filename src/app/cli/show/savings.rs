//! What `spot status` says about time off, energy and money.

use spot_messages::list;
use spot_planner::status::{HostView, PeriodSavings, Savings, Status};

use super::{heading, section};
use crate::terminal::output::{Console, Style, escaped, table};

/// `Power: about 86 W. Saved this month: 1.7 kWh (0.53 EUR).`, as far as these are known.
pub(super) fn summary(console: &Console, status: &Status) -> String {
    let sentences: Vec<_> =
        power(status).into_iter().chain(saved_this_month(console, status)).collect();
    if sentences.is_empty() {
        String::new()
    } else {
        console.paragraph("", "  ", &sentences.join(" "))
    }
}

fn power(status: &Status) -> Option<String> {
    let (known, unknown): (Vec<&HostView>, Vec<&HostView>) =
        status.hosts.iter().partition(|host| host.usage.watts.is_some());
    let watts = known.iter().filter_map(|host| host.usage.watts).reduce(|sum, more| sum + more)?;
    let about = if known.iter().all(|host| host.usage.measured) { "" } else { "about " };
    let without = match unknown.as_slice() {
        [] => String::new(),
        hosts => format!(", not counting {}", list(hosts.iter().map(|host| &host.name))),
    };
    Some(escaped(&format!("Power: {about}{watts} W{without}.")))
}

fn saved_this_month(console: &Console, status: &Status) -> Option<String> {
    /// Less than this is rounded to 0.0 kWh.
    const LEAST_SHOWN_KWH: f64 = 0.05;
    let this_month = console.local(status.at).strftime("%Y-%m").to_string();
    let total =
        status.energy.months.iter().find(|row| row.host.is_none() && row.month == this_month)?;
    let kwh = total.saved_kwh.number();
    if kwh < LEAST_SHOWN_KWH {
        return None;
    }

    let money = match total.saved_money.zip(status.energy.currency.as_deref()) {
        Some((money, currency)) => format!(" ({:.2} {})", money.number(), escaped(currency)),
        None => String::new(),
    };
    Some(format!("Saved this month: {kwh:.1} kWh{money}."))
}

/// Hours off and the resulting savings, for hosts that were ever off.
pub(super) fn time_off(console: &Console, status: &Status) -> String {
    let slept = |savings: &Savings| savings.total.asleep_seconds.is_some_and(|seconds| seconds > 0);
    let sleepers: Vec<&HostView> =
        status.hosts.iter().filter(|host| slept(&host.savings)).collect();
    if sleepers.is_empty() {
        return String::new();
    }
    let Some(since) = status.savings.since else { return String::new() };

    let currency = status.savings.currency.as_deref().map(escaped).unwrap_or_default();
    let row = |name: &str, savings: &Savings| {
        let rendered = |period: &PeriodSavings| savings_briefly(period, &currency);
        vec![
            format!("  {name}"),
            rendered(&savings.day),
            rendered(&savings.week),
            rendered(&savings.total),
        ]
    };

    let since = console.local(since).strftime("%Y-%m-%d");
    let titles = ["", "24 HOURS", "7 DAYS", &format!("SINCE {since}")];
    let mut rows = vec![titles.map(|title| console.style(Style::Dim, title)).to_vec()];
    rows.extend(sleepers.iter().map(|host| row(&escaped(host.name.as_str()), &host.savings)));
    if sleepers.len() > 1 {
        rows.push(row("total", &status.savings));
    }
    heading(console, "TIME OFF") + &table(console, &rows)
}

/// `21 h, 1.0 kWh, 0.31 EUR`
pub(super) fn savings_briefly(period: &PeriodSavings, currency: &str) -> String {
    let hours = period.asleep_seconds.map_or("?".into(), |seconds| match seconds / 3_600 {
        0 => format!("{} min", seconds / 60),
        1..10 => format!("{:.1} h", seconds as f64 / 3_600.0),
        hours => format!("{hours} h"),
    });
    let mut parts = vec![hours];
    parts.extend(period.kwh.map(|kwh| format!("{:.1} kWh", kwh.number())));
    parts.extend(period.money.map(|money| format!("{:.2} {currency}", money.number())));
    parts.join(", ").trim_end().to_owned()
}

/// Energy and money in this month and the last, and what each host draws now.
pub(super) fn energy(console: &Console, status: &Status) -> String {
    const EARLIER_MONTHS: usize = 1;
    let energy_rows = status.energy_rows(EARLIER_MONTHS);
    let mut rows: Vec<Vec<String>> = Vec::new();
    let mut current_month = None;
    for [month, host, cells @ ..] in &energy_rows {
        if current_month != Some(month) {
            current_month = Some(month);
            let titles = [&format!("  {month}"), "NOW", "USED", "SAVED (ESTIMATED)"];
            rows.push(titles.map(|title| console.style(Style::Dim, title)).to_vec());
        }
        let mut row = vec![escaped(&format!("  {host}"))];
        row.extend(cells.iter().map(|cell| escaped(cell)));
        rows.push(row);
    }
    section(console, "ENERGY", &table(console, &rows))
}
