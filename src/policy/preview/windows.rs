//! Describes changes in the times at which hosts are on: in detail for the coming week, and whether
//! anything changes later.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{SignedDuration, Timestamp, ToSpan};
use spot_messages::{length, list};
use spot_model::HostName;

use crate::calendar::{Opening, Window};
use crate::{Policy, Rule};

/// Windows are compared this far ahead.
const WEEK: SignedDuration = SignedDuration::from_hours(7 * 24);
/// Later changes are detected up to this limit, the same as in `spot check`.
pub(super) const HORIZON: SignedDuration = SignedDuration::from_hours(400 * 24);
/// The maximum number of periods for one host in a week; more are a mistake that `spot check`
/// reports.
pub(super) const PERIODS_AT_MOST: usize = 2_000;

/// A period in which windows keep a host on.
type WindowPeriod = (Timestamp, Timestamp);

pub(super) fn windows(before: &Policy, after: &Policy, now: Timestamp, changes: &mut Vec<String>) {
    let Ok(end) = now.checked_add(WEEK) else { return };
    for name in before.hosts().keys().filter(|name| after.host(name).is_some()) {
        let was = periods(before, name, now, end);
        let is = periods(after, name, now, end);
        if was != is {
            let zone = zone(after, name).or(zone(before, name)).unwrap_or(TimeZone::UTC);
            let later = |policy| {
                let all = now.checked_add(HORIZON).map(|all| periods(policy, name, end, all));
                weekdays(&all.unwrap_or_default(), &zone)
            };
            let changed_weekdays = &later(before) ^ &later(after);

            // The last day counts as a whole: its window may only open later than now.
            let whole = end.to_zoned(zone.clone()).end_of_day().map_or(end, |day| day.timestamp());
            // So does today: a window that was shortened may have closed already.
            let today =
                now.to_zoned(zone.clone()).start_of_day().map_or(now, |day| day.timestamp());
            let days = |policy| dates(&periods(policy, name, today, whole), &zone);

            describe_week(
                name,
                (&was, &is),
                (&days(before), &days(after)),
                &changed_weekdays,
                changes,
            );
            describe_next_window(name, &was, &is, (now, end), changes);
        }
    }
}

/// Rules whose windows change something only after the coming week.
pub(super) fn later(before: &Policy, after: &Policy, now: Timestamp, changes: &mut Vec<String>) {
    let (Ok(week), Ok(end)) = (now.checked_add(WEEK), now.checked_add(HORIZON)) else { return };
    let differ = |host: &HostName, from, end| {
        periods(before, host, from, end) != periods(after, host, from, end)
    };

    for rule in before.rules() {
        let Some(is) = after.rules().iter().find(|is| is.name == rule.name) else { continue };
        changes.extend(describe_needed_length(rule, is));

        // Variable hours, exceptions, time zones and single dates have their own sentences.
        if has_variable_hours(rule) || has_variable_hours(is) || have_same_times(rule, is) {
            continue;
        }

        let mut both = rule.hosts.iter().filter(|host| is.hosts.contains(host));
        if both.clone().any(|host| differ(host, now, week)) {
            continue;
        }
        if both.any(|host| differ(host, week, end)) {
            changes.push(format!(
                "policy {}: its windows change, but not in the next 7 days",
                rule.name
            ));
        }
    }
}

/// Whether a signal or prices decide in which part of its windows a rule has its hosts on.
pub(super) fn has_variable_hours(rule: &Rule) -> bool {
    rule.when.is_some() || rule.cheapest.is_some()
}

/// Whether the recurring windows of both rules are written with the same times.
pub(super) fn have_same_times(was: &Rule, is: &Rule) -> bool {
    recurring(was).count() == recurring(is).count()
        && recurring(was).zip(recurring(is)).all(|(was, is)| was.has_times_of(is))
}

fn recurring(rule: &Rule) -> impl Iterator<Item = &Window> {
    rule.run.iter().filter(|window| window.once().is_none())
}

/// Windows with a date that come or go, however far ahead. Those that are over change nothing.
pub(super) fn dated(before: &Policy, after: &Policy, now: Timestamp, changes: &mut Vec<String>) {
    fn coming(policy: &Policy, now: Timestamp) -> BTreeSet<(&String, Opening)> {
        policy
            .rules()
            .iter()
            .flat_map(|rule| rule.run.iter().map(move |window| (rule, window)))
            .filter_map(|(rule, window)| {
                let once = window.once()?;
                let comes = once.closes.is_none_or(|closes| closes > now);
                (comes && window.open_at(once.opens).is_some()).then_some((&rule.name, once))
            })
            .collect()
    }

    let was = coming(before, now);
    let is = coming(after, now);
    for (policy, Opening { opens, .. }) in &was {
        if !is.iter().any(|(name, once)| name == policy && once.opens == *opens) {
            changes.push(format!("policy {policy} no longer has its window of {opens}"));
        }
    }

    for (policy, Opening { opens, closes }) in is.difference(&was) {
        let length = length(closes.map_or(HORIZON, |at| at.duration_since(*opens)).unsigned_abs());
        changes.push(format!("the schedule {policy} starts once, at {opens}, for {length}"));
    }
}

/// A change in how much of its windows a rule needs.
fn describe_needed_length(was: &Rule, is: &Rule) -> Option<String> {
    let needed_length = |rule: &Rule| {
        let lengths: BTreeSet<Duration> = rule.run.iter().filter_map(Window::needs).collect();
        if lengths.is_empty() { "all".to_owned() } else { list(lengths.into_iter().map(length)) }
    };
    let from = needed_length(was);
    let to = needed_length(is);
    (from != to).then(|| format!("policy {} needs {to} of its window, not {from}", is.name))
}

/// The periods between two instants in which windows keep a host on, with adjacent ones merged.
fn periods(policy: &Policy, host: &HostName, from: Timestamp, end: Timestamp) -> Vec<WindowPeriod> {
    let mut found: Vec<WindowPeriod> = Vec::new();
    let mut at = from;
    for _ in 0..PERIODS_AT_MOST {
        let opening = policy.opening(host, at, &[]).map(|(_, opening)| opening);
        match opening {
            Some(opening) => {
                let closes = opening.closes.map_or(end, |closes| closes.min(end));
                match found.last_mut() {
                    Some((_, before)) if *before == at => *before = closes,
                    Some(_) | None => found.push((at, closes)),
                }
                at = closes;
            }
            None => match policy.next_opening(host, at, &[]) {
                Some((_, opening)) => at = opening.opens,
                None => break,
            },
        }
        if at >= end {
            break;
        }
    }

    found
}

/// The time zone of a host's windows.
fn zone(policy: &Policy, host: &HostName) -> Option<TimeZone> {
    policy
        .rules()
        .iter()
        .find(|rule| rule.hosts.contains(host))
        .and_then(|rule| rule.run.first())
        .map(|window| window.zone().clone())
}

/// Describes the days and the total hours that change in the coming week. `changed_weekdays` are
/// the days of the week that differ in later weeks too. Any other day is a holiday or a single
/// event, and is named by its date.
fn describe_week(
    name: &HostName,
    (was, is): (&[WindowPeriod], &[WindowPeriod]),
    (before, after): (&BTreeSet<Date>, &BTreeSet<Date>),
    changed_weekdays: &BTreeSet<i8>,
    changes: &mut Vec<String>,
) {
    let hours_before = total(was);
    let hours = total(is);
    match (was.is_empty(), is.is_empty()) {
        (_, true) => {
            changes.push(format!("{name} has no window in the next 7 days any more"));
            return;
        }
        (true, false) => {
            let hours = length(hours);
            changes.push(format!("{name} is scheduled for {hours} of the next 7 days"));
            return;
        }
        (false, false) => {}
    }

    let ChangedDays { weekly: lost_days, single: lost_dates } =
        days_only_in(before, after, changed_weekdays);
    if !lost_days.is_empty() {
        changes.push(format!("{name} no longer runs on {lost_days}"));
    }
    if !lost_dates.is_empty() {
        changes.push(format!("{name} has no window on {lost_dates}"));
    }

    let ChangedDays { weekly: new_days, single: new_dates } =
        days_only_in(after, before, changed_weekdays);
    if !new_days.is_empty() {
        changes.push(format!("{name} also runs on {new_days}"));
    }
    if !new_dates.is_empty() {
        changes.push(format!("{name} has an additional window on {new_dates}"));
    }

    if hours != hours_before {
        let hours = length(hours);
        let before = length(hours_before);
        changes.push(format!("{name} is scheduled for {hours} of the next 7 days, not {before}"));
    }
}

/// Days that are gained or lost, as lists in words; a list may be empty.
struct ChangedDays {
    /// `Mondays and Fridays`
    weekly: String,
    single: String,
}

/// The days that `dates` has and `others` lacks.
fn days_only_in(
    dates: &BTreeSet<Date>,
    others: &BTreeSet<Date>,
    changed_weekdays: &BTreeSet<i8>,
) -> ChangedDays {
    let weekday = |date: &Date| date.weekday().to_monday_zero_offset();
    let (weekly, single): (Vec<&Date>, Vec<&Date>) =
        dates.difference(others).partition(|date| changed_weekdays.contains(&weekday(date)));
    ChangedDays {
        weekly: named_days(&weekly.into_iter().map(weekday).collect()),
        single: list(single),
    }
}

/// The next event, if it comes earlier or later than before.
fn describe_next_window(
    name: &HostName,
    was: &[WindowPeriod],
    is: &[WindowPeriod],
    (now, end): (Timestamp, Timestamp),
    changes: &mut Vec<String>,
) {
    let first = |periods: &[WindowPeriod]| periods.first().copied();
    let open = |stretch: Option<WindowPeriod>| stretch.is_some_and(|(opens, _)| opens <= now);
    let before = first(was);
    let after = first(is);

    match (open(before), open(after), after) {
        // That is among the losses.
        (true, false, _) => return,
        (false, true, Some((_, closes))) if closes < end => {
            return changes.push(format!("{name} has an open window now, until {closes}"));
        }
        (false, true, _) => return changes.push(format!("{name} has an open window now")),
        (true, true, _) | (false, false, _) => {}
    }

    let (Some((opened, closed)), Some((opens, closes))) = (before, after) else { return };
    let shift = |from: Timestamp, to: Timestamp| {
        let by = to.duration_since(from);
        let word = if by.is_negative() { "earlier" } else { "later" };
        format!("{} {word}, at {to}", length(by.unsigned_abs()))
    };
    if opened > now && opens > now && opened != opens {
        let shift = shift(opened, opens);
        changes.push(format!("the next window of {name} opens {shift}"));
    }

    // Changes beyond the week are unknown here.
    if closed != closes && closed < end && closes < end {
        let shift = shift(closed, closes);
        changes.push(format!("the next window of {name} closes {shift}"));
    }
}

fn total(periods: &[WindowPeriod]) -> Duration {
    periods.iter().map(|(opens, closes)| closes.duration_since(*opens).unsigned_abs()).sum()
}

/// The dates on which a host is on.
fn dates(periods: &[WindowPeriod], zone: &TimeZone) -> BTreeSet<Date> {
    let mut dates = BTreeSet::new();
    for (opens, closes) in periods {
        let first = opens.to_zoned(zone.clone()).date();
        // A period that ends at midnight does not touch the next day.
        let last = (*closes - SignedDuration::from_nanos(1)).to_zoned(zone.clone()).date();
        dates.extend(first.series(1.day()).take_while(|date| *date <= last));
    }
    dates
}

/// The days of the week on which a host is on in most weeks of the horizon, Monday being 0.
fn weekdays(periods: &[WindowPeriod], zone: &TimeZone) -> BTreeSet<i8> {
    const MOST_WEEKS: usize = 28;
    let dates = dates(periods, zone);
    let on =
        |day: i8| dates.iter().filter(move |date| date.weekday().to_monday_zero_offset() == day);
    (0..7).filter(|day| on(*day).count() >= MOST_WEEKS).collect()
}

const DAYS: [&str; 7] =
    ["Mondays", "Tuesdays", "Wednesdays", "Thursdays", "Fridays", "Saturdays", "Sundays"];

fn named_days(days: &BTreeSet<i8>) -> String {
    list(days.iter().filter_map(|day| DAYS.get(usize::try_from(*day).ok()?)))
}
