//! Draws the coming week of each host whose hours an edit changes, as `spot agenda` does.

use jiff::Timestamp;
use spot_messages::list;
use spot_model::HostName;
use spot_planner::ledger::OnKind;
use spot_planner::status::week::DAYS;
use spot_planner::status::{Agenda, BookingView};
use spot_policy::Policy;

use crate::cli::agenda::{by_policy, draw_days, legend};
use crate::terminal::output::{Console, escaped};

/// A time in which a schedule has a host on.
#[derive(PartialEq)]
struct ScheduledTime {
    from: Timestamp,
    until: Timestamp,
    is_certain: bool,
}

/// The charts with a blank line around each; empty if no hours change.
pub fn draw(before: &Policy, after: &Policy, bookings: &[BookingView], now: Timestamp) -> String {
    let mut console = Console::stdout(now);
    if let Some(zone) = after.zone() {
        console = console.in_zone(zone.clone());
    }
    let old = by_policy::agenda(before, now, DAYS);
    let new = by_policy::agenda(after, now, DAYS);

    let mut out = String::new();
    for host in after.hosts().keys() {
        let times = scheduled_times(&new, host);
        // The list says already that a host has no window left.
        let has_hours = !times.is_empty() || new.windows.iter().any(|window| window.host == *host);
        if has_hours && times != scheduled_times(&old, host) {
            let is_booked =
                bookings.iter().any(|booking| booking.host == *host && booking.from < new.end());
            out.push('\n');
            out += &console.paragraph("", "", &escaped(&title(host, after, is_booked)));
            out += &draw_days(&console, &new, host);
        }
    }

    if !out.is_empty() {
        out += &legend(&console, &out);
        out.push('\n');
    }
    out
}

/// Adjacent periods are joined, so that renaming or splitting a schedule changes no hours.
fn scheduled_times(agenda: &Agenda, host: &HostName) -> Vec<ScheduledTime> {
    let periods = agenda.hours_of(host).into_iter().flat_map(|hours| &hours.periods);

    let mut times: Vec<ScheduledTime> = Vec::new();
    for period in periods.filter(|period| period.kind == OnKind::Schedule) {
        let from = period.from.max(agenda.at);
        let until = period.until.min(agenda.end());
        let is_certain = !period.open;
        match times.last_mut() {
            Some(last) if last.until == from && last.is_certain == is_certain => last.until = until,
            Some(_) | None => times.push(ScheduledTime { from, until, is_certain }),
        }
    }
    times
}

/// Also names what the chart lacks, because the policy alone does not tell its times.
fn title(host: &HostName, policy: &Policy, is_booked: bool) -> String {
    let has_backups = policy.backups(host).next().is_some();
    let left_out: Vec<&str> = [has_backups.then_some("backups"), is_booked.then_some("bookings")]
        .into_iter()
        .flatten()
        .collect();

    if left_out.is_empty() {
        format!("The new hours of {host}:")
    } else {
        format!("The new hours of {host}, without its {}:", list(left_out))
    }
}
