//! Energy and money by month, as a table.

use maud::{Markup, html};
use spot_planner::status::{Status, plain};

/// The page shows this many months before the present one.
const MONTHS_BEFORE: usize = 2;

/// Nothing, if no host has `watts`.
pub(super) fn energy(status: &Status) -> Markup {
    let mut rows = status.energy_rows(MONTHS_BEFORE);
    // Hosts have the order of the status here too; the sum stays last.
    let place = |name: &str| status.hosts.iter().position(|host| host.name.as_str() == name);
    for month in rows.chunk_by_mut(|one, other| one[0] == other[0]) {
        month.sort_by_key(|row| place(&row[1]).unwrap_or(usize::MAX));
    }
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
