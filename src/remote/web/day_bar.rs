//! The next 24 hours of a host as a bar on its card, from the same forecast as Week. Only the use of
//! a guest ends when the card says, and not after the hours that Week assumes.

use std::ops::Range;
use std::time::Duration;

use jiff::Zoned;
use maud::{Markup, html};
use spot_planner::status::week::{HostHours, with_whole_backups};

use super::chart::{Chart, Row, booked_off, in_words};
use super::page::{PageContext, percent};

const LENGTH: Duration = Duration::from_hours(24);
const MARKED_HOURS: [i8; 4] = [0, 6, 12, 18];
/// Where a mark has room for its label, in percent: clear of "now" and of the right edge.
const LABELLED: Range<f64> = 16.0..94.0;

pub(super) fn bar(ctx: &PageContext<'_>, hours: &HostHours) -> Markup {
    let now = ctx.status().at;
    let days = [(ctx.local.at(now), now + LENGTH)];
    let chart = Chart { ctx, days: &days, known_since: now };

    // The words have the real end of a time on, also if that is beyond the bar.
    let (on_until, _) = hours.next_sleep(now + LENGTH);
    let all = with_whole_backups(&hours.periods, now);
    let described = all.partition_point(|period| period.from < on_until);
    let label = format!("Next 24 hours: {}", in_words(ctx, &all[..described]));
    let periods: Vec<_> = all.iter().filter(|period| chart.shows(period)).collect();
    let marks: Vec<_> = marked_times(&ctx.local.at(now))
        .map(|time| (chart.position(time.timestamp()), time))
        .filter(|(x, _)| LABELLED.contains(x))
        .collect();

    html! {
        div.next-day {
            svg.bars role="img" aria-label=(label) width="100%" height="16" {
                (chart.periods(&periods, &booked_off(ctx, &hours.host)))
                @for (x, _) in &marks {
                    line.hour x1=(percent(*x)) x2=(percent(*x)) y1="65%" y2="100%" {}
                }
            }
            svg.scale aria-hidden="true" width="100%" height="16" {
                text y="13" { "now" }
                @for (x, time) in &marks {
                    " " text x=(percent(*x)) y="13" text-anchor="middle" {
                        (time.strftime("%H:%M").to_string())
                    }
                }
            }
        }
    }
}

/// The one legend for the bars of all cards.
pub(super) fn legend(ctx: &PageContext<'_>, bars: &[HostHours]) -> Markup {
    let now = ctx.status().at;
    let days = [(ctx.local.at(now), now + LENGTH)];
    let chart = Chart { ctx, days: &days, known_since: now };

    let drawn: Vec<_> = bars.iter().map(|hours| with_whole_backups(&hours.periods, now)).collect();
    let rows: Vec<_> = bars
        .iter()
        .zip(&drawn)
        .map(|(hours, periods)| Row {
            periods: periods.iter().collect(),
            booked_off: booked_off(ctx, &hours.host),
        })
        .collect();
    chart.legend(&rows, "Off")
}

/// The marked hours of today and tomorrow.
fn marked_times(now: &Zoned) -> impl Iterator<Item = Zoned> {
    [now.date()]
        .into_iter()
        .chain(now.date().tomorrow())
        .flat_map(|day| MARKED_HOURS.map(|hour| day.at(hour, 0, 0, 0)))
        .filter_map(|time| time.to_zoned(now.time_zone().clone()).ok())
}
