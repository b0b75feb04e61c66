//! The hours of several hosts as bars on one time axis of whole days.

mod legend;

use jiff::{Timestamp, Zoned};
use maud::{Markup, html};
use spot_messages::with_capital;
use spot_model::HostName;
use spot_planner::ledger::{OnKind, Wants};
use spot_planner::status::BookingView;
use spot_planner::status::week::WeekPeriod;

use super::page::{PageContext, percent};

/// The hours of each day that have a mark.
const MARKED_HOURS: [i8; 3] = [6, 12, 18];
/// The width of one pixel on a phone, in percent of a chart. A thinner colour cannot be recognised.
const THINNEST: f64 = 0.25;

/// What a chart shows of one host.
pub(super) struct Row<'a> {
    pub periods: Vec<&'a WeekPeriod>,
    pub booked_off: Vec<&'a BookingView>,
}

pub(super) struct Chart<'a> {
    pub ctx: &'a PageContext<'a>,
    /// Each day with its end.
    pub days: &'a [(Zoned, Timestamp)],
    /// Before this time, it is not known whether a host was on.
    pub known_since: Timestamp,
}

impl Chart<'_> {
    pub fn axis(&self) -> Markup {
        let now = self.ctx.status().at;
        html! {
            div.axis aria-hidden="true" {
                @for (day, end) in self.days {
                    @let is_today = (day.timestamp()..*end).contains(&now);
                    span.today[is_today] {
                        @if is_today { "Today" } @else { (day.strftime("%a").to_string()) }
                        " " span.date { (day.day()) }
                        span.marks { @for hour in MARKED_HOURS { span { (hour) } } }
                    }
                }
            }
        }
    }

    /// The row of one host. `label` describes it for screen readers.
    pub fn bars(&self, label: &str, row: &Row<'_>) -> Markup {
        let now = percent(self.position(self.ctx.status().at));
        html! {
            svg.bars role="img" aria-label=(label) width="100%" height="28" {
                @if self.begins_unknown() {
                    @let end = percent(self.position(self.known_since));
                    g.unknown {
                        rect width=(end) height="100%" { title { "Unknown" } }
                        line x1="0" x2=(end) y1="50%" y2="50%" {}
                    }
                }
                (self.periods(&row.periods, &row.booked_off))
                @for mark in self.hour_marks() {
                    @let x = percent(self.position(mark.timestamp()));
                    line.hour x1=(x) x2=(x) y1=(if mark.hour() == 12 { "60%" } else { "80%" }) y2="100%" {}
                }
                @for (day, _) in self.days.iter().skip(1) {
                    @let x = percent(self.position(day.timestamp()));
                    line.day x1=(x) x2=(x) y1="0" y2="100%" {}
                }
                line.now x1=(now) x2=(now) y1="0" y2="100%" {}
            }
        }
    }

    /// The rectangles of a row: the times that are booked off, and those in which the host is on.
    pub fn periods(&self, periods: &[&WeekPeriod], off: &[&BookingView]) -> Markup {
        html! {
            @for booking in off {
                @let why = format!("{} booked it off", booking.by);
                g.booked { (self.bar(booking.from, booking.until, &self.title(&why, booking.from, booking.until))) }
            }
            @for (period, kind) in self.coloured(periods) {
                g.open[period.open] data-on=(code(kind)) {
                    (self.bar(period.from, period.until, &self.describe(period)))
                }
            }
        }
    }

    /// The periods within the chart, each with the kind in whose colour it is drawn. A kind that
    /// lasts for only a few minutes takes the colour of its neighbour, or of the longest part of a
    /// short time on. So every colour in the legend can be found in the bars.
    fn coloured<'p>(&self, periods: &[&'p WeekPeriod]) -> Vec<(&'p WeekPeriod, OnKind)> {
        let shown: Vec<_> = periods.iter().copied().filter(|period| self.shows(period)).collect();
        let width = |run: &[&WeekPeriod]| self.width(run[0].from, run[run.len() - 1].until);

        let mut coloured = Vec::new();
        for time_on in shown.chunk_by(|period, next| period.until == next.from) {
            let runs: Vec<_> = time_on.chunk_by(|period, next| period.kind == next.kind).collect();
            let first_wide = runs.iter().find(|run| width(run) >= THINNEST);
            let widest = runs.iter().max_by(|run, other| width(run).total_cmp(&width(other)));

            let mut kind = first_wide.or(widest).map_or(time_on[0].kind, |run| run[0].kind);
            for run in &runs {
                if width(run) >= THINNEST {
                    kind = run[0].kind;
                }
                coloured.extend(run.iter().map(|period| (*period, kind)));
            }
        }
        coloured
    }

    fn hour_marks(&self) -> impl Iterator<Item = Zoned> {
        let marks_of = |day: Zoned| MARKED_HOURS.map(|hour| day.with().hour(hour).build().ok());
        self.days.iter().flat_map(move |(day, _)| marks_of(day.clone())).flatten()
    }

    fn begins_unknown(&self) -> bool {
        self.position(self.known_since) >= THINNEST
    }

    fn bar(&self, from: Timestamp, until: Timestamp, title: &str) -> Markup {
        let left = self.position(from);
        let right = self.position(until);
        html! {
            @if right > left {
                rect x=(percent(left)) width=(percent(right - left)) height="100%" { title { (title.replace('`', "")) } }
            }
        }
    }

    /// Whether a part of the period lies within the days of the chart.
    pub fn shows(&self, period: &WeekPeriod) -> bool {
        self.width(period.from, period.until) > 0.0
    }

    /// Whether the time between these instants is wide enough to be seen.
    pub fn is_visible(&self, from: Timestamp, until: Timestamp) -> bool {
        self.width(from, until) >= THINNEST
    }

    fn width(&self, from: Timestamp, until: Timestamp) -> f64 {
        self.position(until) - self.position(from)
    }

    /// The times of a period and its reason, as a sentence.
    pub fn describe(&self, period: &WeekPeriod) -> String {
        let WeekPeriod { from, until, sentence, .. } = period;
        if period.open || period.ends_with_backup {
            let times = open_times(self.ctx, period, period.ends_with_backup);
            format!("{}: {}.", with_capital(&times), self.ctx.localise(sentence))
        } else {
            self.title(sentence, *from, *until)
        }
    }

    fn title(&self, why: &str, from: Timestamp, until: Timestamp) -> String {
        format!("{}: {}.", with_capital(&self.ctx.period(from, until)), self.ctx.localise(why))
    }

    /// Where an instant lies, in percent. A day of 23 or 25 hours is as wide as the others.
    pub fn position(&self, at: Timestamp) -> f64 {
        let passed = self.days.iter().map(|(day, end)| {
            let begin = day.timestamp();
            at.clamp(begin, *end).duration_since(begin).div_duration_f64(end.duration_since(begin))
        });
        100.0 * passed.sum::<f64>() / self.days.len().max(1) as f64
    }
}

pub(super) fn booked_off<'c>(ctx: &'c PageContext<'_>, host: &HostName) -> Vec<&'c BookingView> {
    ctx.status()
        .bookings
        .iter()
        .filter(|booking| booking.host == *host && booking.wants == Wants::Off)
        .collect()
}

/// `on Tue 08:00 – 18:00, may be on from Wed 03:00`
pub(super) fn in_words(ctx: &PageContext<'_>, periods: &[WeekPeriod]) -> String {
    if periods.is_empty() {
        return "off".to_owned();
    }

    let spans: Vec<_> = periods
        .chunk_by(|period, next| period.until == next.from && period.open == next.open)
        .map(|span| {
            let (first, last) = (&span[0], &span[span.len() - 1]);
            if first.open || last.ends_with_backup {
                open_times(ctx, first, last.ends_with_backup)
            } else {
                format!("on {}", ctx.period(first.from, last.until))
            }
        })
        .collect();
    spans.join(", ")
}

/// The words for a time on that begins with `first`, and whose end nobody knows.
fn open_times(ctx: &PageContext<'_>, first: &WeekPeriod, ends_with_backup: bool) -> String {
    let end = if ends_with_backup { " until the backup has ended" } else { "" };
    let from = ctx.local.when(first.from);
    if first.open {
        format!("may be on from {from}{end}")
    } else if ctx.status().at < first.from {
        format!("on from {from}{end}")
    } else {
        format!("on{end}")
    }
}

/// The name of a kind in the JSON, by which the style sheet colours it.
pub(super) fn code(kind: OnKind) -> String {
    serde_json::json!(kind).as_str().unwrap_or_default().to_owned()
}
