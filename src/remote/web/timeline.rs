//! The timeline: the history of one host and its windows, as one drawing.
//!
//! It covers a week back and a week ahead, and is three and a half times as wide as the visible
//! part. The last and the next 48 hours therefore fill the screen, and the rest is reached by
//! scrolling, without a script. Horizontal positions are percentages, so the drawing stretches
//! while its text does not.
//!
//! Past windows are those of the *current* policy; the actual states are drawn above them.

use jiff::{SignedDuration, Timestamp, ToSpan};
use maud::{Markup, html};
use spot_messages::{ReasonCode, StateCode};
use spot_planner::ledger::Wants;
use spot_planner::status::cluster_history::{HostTrack, MarkKind, TimelineMark};
use spot_planner::status::{ClusterHistory, HostView, QuietView, WindowView};

use super::page::{DAYS, PageContext, percent};

/// The height of the time axis at the top.
const AXIS: u32 = 34;

/// The vertical position and height of each element in the host's row.
#[derive(Clone, Copy)]
struct RowLayout {
    height: u32,
    state: (u32, u32),
    /// Off is a thin line in the middle of the state bar.
    rest: (u32, u32),
    window: (u32, u32),
    lease: (u32, u32),
}

const ROW: RowLayout =
    RowLayout { height: 48, state: (10, 17), rest: (17, 3), window: (32, 6), lease: (40, 4) };

pub(super) fn days_before(at: Timestamp, days: u32) -> Timestamp {
    at.checked_sub(SignedDuration::from_hours(24 * i64::from(days))).unwrap_or(Timestamp::MIN)
}

pub(super) fn draw(
    ctx: &PageContext<'_>,
    past: &ClusterHistory,
    windows: &[WindowView],
    host: &HostView,
) -> Markup {
    let drawing = TimelineScale::around(ctx);
    let height = AXIS + ROW.height + 4;
    let policy = ctx.published.policy.as_deref();
    let quiet = policy.map(|policy| QuietView::between(policy, drawing.from, 2 * DAYS));
    let quiet = quiet.unwrap_or_default();
    let label = "Timeline: what happened in the last week and the windows of the next; the page \
                 of the week and the history say the same in words";
    html! {
        section.card.timeline id="timeline" data-live aria-labelledby="timeline-title" {
            h2 id="timeline-title" {
                "Timeline" span.dim { " in " (ctx.local.at(drawing.now).strftime("%Z").to_string()) }
            }
            div.strip {
                div.window id="strip" tabindex="0" role="region"
                    aria-label="Timeline of a week back and a week ahead, scrollable" {
                    div.sheet {
                        span.now-anchor id="now" {}
                        svg role="img" aria-label=(label) width="100%" height=(height) {
                            (drawing.axis(height))
                            (drawing.quiet(AXIS, host, &quiet))
                            (drawing.host(AXIS, host, past, windows))
                            line.now x1="50%" x2="50%" y1=(AXIS - 6) y2=(height) {}
                        }
                    }
                }
            }
            ul.legend aria-label="Legend" {
                @for (class, word) in [
                    ("awake", "on"), ("waking", "starting or shutting down"), ("resting", "off"),
                    ("missing", "lost"), ("w", "window"), ("l", "lease"), ("guest", "guest moved"),
                    ("refused", "blocked"), ("failed", "failed"),
                ].into_iter().chain((!quiet.is_empty()).then_some(("quiet", "quiet hours"))) {
                    li { span class={ "key " (class) } aria-hidden="true" {} (word) }
                }
            }
        }
    }
}

/// Converts times to positions and labels.
struct TimelineScale<'a> {
    ctx: &'a PageContext<'a>,
    now: Timestamp,
    from: Timestamp,
    to: Timestamp,
}

impl<'a> TimelineScale<'a> {
    fn around(ctx: &'a PageContext<'a>) -> TimelineScale<'a> {
        let now = ctx.status().at;
        let from = days_before(now, DAYS);
        let to = now
            .checked_add(SignedDuration::from_hours(24 * i64::from(DAYS)))
            .unwrap_or(Timestamp::MAX);
        TimelineScale { ctx, now, from, to }
    }

    fn place(&self, at: Timestamp) -> f64 {
        let at = at.clamp(self.from, self.to);
        let part = at.duration_since(self.from).as_secs_f64();
        100.0 * part / self.to.duration_since(self.from).as_secs_f64()
    }

    /// Marks for each day and every sixth hour.
    fn axis(&self, height: u32) -> Markup {
        let mut day = self.ctx.local.at(self.from).start_of_day().ok();
        let mut ticks = Vec::new();
        for _ in 0..2 * DAYS + 2 {
            let Some(start) = day else { break };
            for hour in [0, 6, 12, 18] {
                let Ok(tick) = start.with().hour(hour).build() else { continue };
                let at = tick.timestamp();
                if self.from <= at && at <= self.to {
                    ticks.push((hour, at, tick.strftime("%a %-d %b").to_string()));
                }
            }
            day = start.checked_add(1.day()).ok();
        }
        html! {
            @for (hour, at, date) in &ticks {
                @let x = percent(self.place(*at));
                line class=(if *hour == 0 { "day" } else { "hour" }) x1=(x) x2=(x)
                    y1=(if *hour == 0 { 2 } else { AXIS - 6 }) y2=(height) {}
                @if *hour == 0 { text.date x=(x) dx="5" y="13" { (date) } }
                text.clock x=(x) dx="5" y="27" { (format!("{hour:02}")) }
            }
        }
    }

    /// Quiet hours, drawn behind everything else.
    fn quiet(&self, top: u32, host: &HostView, quiet: &[QuietView]) -> Markup {
        let height = ROW.height;
        html! {
            @for one in quiet.iter().filter(|one| one.host == host.name) {
                (self.bar("quiet", one.from, one.until.unwrap_or(self.to), (top, height),
                    &format!("quiet hours of {}", host.name)))
            }
        }
    }

    fn host(
        &self,
        top: u32,
        host: &HostView,
        past: &ClusterHistory,
        windows: &[WindowView],
    ) -> Markup {
        let below = |(offset, height): (u32, u32)| (top + offset, height);
        let RowLayout { state: awake, rest, window, lease: leased, .. } = ROW;
        let track = past.tracks.get(&host.name).cloned().unwrap_or_default();
        let own = windows.iter().filter(|one| one.host == host.name && !one.paused);
        html! {
            line.rule x1="0" x2="100%" y1=(top) y2=(top) {}
            @for (state, from, until) in self.stretches(host, &track) {
                @let place = if state == StateCode::Off { rest } else { awake };
                (self.bar(&format!("s {state}"), from, until, below(place),
                    &format!("{} {}", host.name, state.word())))
            }
            @for one in own {
                @let until = one.drawn_until(past.backup, self.now);
                @let class = if until <= self.now { "w gone" } else { "w" };
                (self.bar(class, one.opens, until, below(window), &format!("window of {}", one.named())))
            }
            @for lease in &track.leases {
                (self.bar(lease_class(lease.wants), lease.from, lease.until.unwrap_or(self.now),
                    below(leased), &leased_by(lease.wants, &lease.by)))
            }
            @if let Some(lease) = &host.lease {
                // The end of a pause may follow from the schedule.
                @let paused = host.reasons.iter().find(|one| one.code == ReasonCode::LeaseRest);
                @let until = lease.until.or_else(|| paused.and_then(|one| one.until));
                (self.bar(lease_class(lease.wants), self.now, until.unwrap_or(self.to),
                    below(leased), &leased_by(lease.wants, &lease.by)))
            }
            @if let Some(ahead) = &host.ahead {
                (self.bar("ahead", ahead.wakes_at, ahead.serves_at, below(awake), &ahead.sentence))
            }
            @for mark in &track.marks { (self.mark(top, mark)) }
        }
    }

    /// The known states; before the first journal entry, `since` of the status.
    fn stretches(
        &self,
        host: &HostView,
        track: &HostTrack,
    ) -> Vec<(StateCode, Timestamp, Timestamp)> {
        let known = track.stretches.iter().map(|one| {
            let (from, until) = (one.from.unwrap_or(self.from), one.until.unwrap_or(self.now));
            (one.state.clone(), from, until)
        });
        let known: Vec<_> = known.collect();
        match (known.is_empty(), host.since) {
            (false, _) | (true, None) => known,
            (true, Some(since)) => vec![(host.state.clone(), since, self.now)],
        }
    }

    fn bar(
        &self,
        class: &str,
        from: Timestamp,
        until: Timestamp,
        (y, height): (u32, u32),
        what: &str,
    ) -> Markup {
        let (x, end) = (self.place(from), self.place(until));
        let local = &self.ctx.local;
        html! {
            @if end > x {
                rect class=(class) x=(percent(x)) width=(percent(end - x)) y=(y) height=(height) rx="2" {
                    title { (self.ctx.localise(what)) ", " (local.when(from)) " to " (local.when(until)) }
                }
            }
        }
    }

    fn mark(&self, top: u32, mark: &TimelineMark) -> Markup {
        let radius = match mark.kind {
            MarkKind::Booted | MarkKind::Guest => 3,
            MarkKind::Refused | MarkKind::Failed => 5,
        };
        let (offset, height) = ROW.state;
        html! {
            circle class={ "m " (mark.kind.word()) } cx=(percent(self.place(mark.at)))
                cy=(top + offset + height / 2) r=(radius) {
                title { (self.ctx.local.when(mark.at)) " " (self.ctx.localise(&mark.sentence)) }
            }
        }
    }
}

fn leased_by(wants: Wants, by: &str) -> String {
    match wants {
        Wants::On => format!("requested by {by}"),
        Wants::Off => format!("schedule paused by {by}"),
    }
}

fn lease_class(wants: Wants) -> &'static str {
    match wants {
        Wants::On => "l",
        Wants::Off => "l rest",
    }
}
