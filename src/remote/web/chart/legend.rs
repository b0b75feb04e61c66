//! The one legend of a chart. It lists only what the bars show.

use std::collections::BTreeSet;

use maud::{Markup, html};
use spot_messages::with_capital;
use spot_planner::status::week::kind_name;

use super::{Chart, Row, THINNEST, code};

impl Chart<'_> {
    /// `off` is what a time without a bar means.
    pub fn legend(&self, rows: &[Row<'_>], off: &str) -> Markup {
        let colours: BTreeSet<_> = rows
            .iter()
            .flat_map(|row| self.coloured(&row.periods))
            .map(|(period, kind)| (period.open, kind))
            .collect();
        let has_booking = rows
            .iter()
            .flat_map(|row| &row.booked_off)
            .any(|booking| self.width(booking.from, booking.until) > 0.0);

        html! {
            ul.legend aria-label="Legend" {
                @for (is_uncertain, kind) in colours {
                    li {
                        span.key.open[is_uncertain] data-on=(code(kind)) {}
                        @if is_uncertain { "May be on (" (kind_name(kind)) ")" }
                        @else { (with_capital(&kind_name(kind))) }
                    }
                }
                @if has_booking { li { span.key.booked {} "Booked off" } }
                @if rows.iter().any(|row| self.has_gap(row)) { li { span.key.off {} (off) } }
                @if self.begins_unknown() { li { span.key.unknown {} "Unknown" } }
                @if self.position(self.ctx.status().at) > 0.0 { li { span.key.now {} "Now" } }
            }
        }
    }

    /// Whether the empty track shows anywhere in this row.
    fn has_gap(&self, row: &Row<'_>) -> bool {
        let on: f64 = row.periods.iter().map(|period| self.width(period.from, period.until)).sum();
        100.0 - self.position(self.known_since) - on >= THINNEST
    }
}
