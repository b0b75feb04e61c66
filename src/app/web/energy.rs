//! Energy and money by month, as a table.

use maud::{Markup, html};
use spot_planner::status::{Status, plain};

/// The page shows this many months before the present one.
const MONTHS_BEFORE: usize = 2;

/// Nothing, if no host has `watts`.
pub(super) fn energy(status: &Status) -> Markup {
    let rows = status.energy_rows(MONTHS_BEFORE);
    html! {
        @if !rows.is_empty() {
            section.card id="energy" data-live aria-labelledby="energy-title" {
                h2 id="energy-title" { "Energy" }
                div.scroll tabindex="0" role="region" aria-label="Energy by month" { table {
                    thead { tr {
                        @for title in ["Month", "Host", "Now", "Used", "Saved (estimated)"] {
                            th scope="col" { (title) }
                        }
                    } }
                    tbody { @for row in &rows { tr { @for cell in row { td { (plain(cell)) } } } } }
                } }
            }
        }
    }
}
