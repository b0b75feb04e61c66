//! Energy and money by month, as a table.

use jiff::civil::Date;
use maud::{Markup, html};
use spot_planner::status::{MonthView, Thousandths, escaped};

use super::page::PageContext;

/// The page shows the present month and two before it.
const MONTHS: usize = 3;

/// Nothing, if no host has `watts`.
pub(super) fn energy(ctx: &PageContext<'_>) -> Markup {
    let rows = &ctx.status().energy.months;
    html! {
        @if !rows.is_empty() {
            section.card id="energy" data-live aria-labelledby="energy-title" {
                h2 id="energy-title" { "Energy" }
                div.scroll tabindex="0" role="region" aria-label="Energy by month" { table {
                    @for rows in rows.chunk_by(|row, next| row.month == next.month).take(MONTHS) {
                        (month(ctx, rows))
                    }
                } }
                p.small { "Figures marked ≈ are estimated, not measured." }
            }
        }
    }
}

/// The hosts in the order of the status, and their sum if there are several.
fn month(ctx: &PageContext<'_>, rows: &[MonthView]) -> Markup {
    let mut shown: Vec<_> =
        rows.iter().filter(|row| row.host.is_some() || rows.len() > 2).collect();
    shown.sort_by_key(|row| row.host.as_ref().map_or(usize::MAX, |host| ctx.place_of(host)));

    let first_day = format!("{}-01", rows[0].month).parse::<Date>();
    let name = first_day.map_or(rows[0].month.clone(), |day| day.strftime("%B %Y").to_string());

    html! { tbody {
        tr { @for title in [name.as_str(), "Used", "Saved"] { th scope="col" { (title) } } }
        @for row in shown { tr {
            td { @if let Some(host) = &row.host { (escaped(host.as_str())) } @else { "Total" } }
            td { (amount(ctx, row.kwh, row.money, row.estimated)) }
            td { (amount(ctx, row.saved_kwh, row.saved_money, true)) }
        } }
    } }
}

fn amount(
    ctx: &PageContext<'_>,
    kwh: Thousandths,
    money: Option<Thousandths>,
    is_estimate: bool,
) -> Markup {
    html! {
        span.amount { @if is_estimate { "≈ " } (format!("{:.1} kWh", kwh.number())) }
        @if let Some((money, currency)) = money.zip(ctx.status().energy.currency.as_ref()) {
            " " span.amount.dim { (format!("{:.2} {}", money.number(), escaped(currency))) }
        }
    }
}
