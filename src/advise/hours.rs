//! The hours in which the windows of a policy leave a host off, in words.

use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Time;
use jiff::tz::TimeZone;
use spot_messages::{list, phrase};
use spot_model::HostName;
use spot_policy::Policy;

use super::week::{DAYS, day_names};

const DAY: Duration = Duration::from_hours(24);
const WEEK: Duration = Duration::from_hours(7 * 24);
/// More kinds of windows than this are not listed.
const LISTED_AT_MOST: usize = 8;

/// Windows that open and close at the same times on several days.
struct LikeWindows {
    days: Vec<usize>,
    opens: Time,
    closes: Time,
    /// The weekday on which it closes, if it lasts for more than a day.
    last_day: Option<usize>,
}

/// `off from 01:00 to 07:00`, or `off except Mon-Fri 08:30 to 17:30`, in the week after `now`.
pub(super) fn described(
    policy: &Policy,
    host: &HostName,
    now: Timestamp,
    zone: &TimeZone,
) -> String {
    let is_open = policy.opening(host, now, &[]).is_some();
    match like_windows(policy, host, now, zone).as_slice() {
        [] if is_open => phrase!(ADVISE, "hours/never"),
        [] => phrase!(ADVISE, "hours/always"),
        [daily] if daily.days.len() == DAYS.len() => {
            phrase!(ADVISE, "hours/daily", from = clock(daily.closes), until = clock(daily.opens))
        }
        many if many.len() > LISTED_AT_MOST => phrase!(ADVISE, "hours/many"),
        some => phrase!(ADVISE, "hours/except", windows = list(some.iter().map(window_text))),
    }
}

fn like_windows(
    policy: &Policy,
    host: &HostName,
    now: Timestamp,
    zone: &TimeZone,
) -> Vec<LikeWindows> {
    let weekday =
        |at| usize::from(zone.to_datetime(at).weekday().to_monday_zero_offset().unsigned_abs());
    let (mut found, mut after) = (Vec::<LikeWindows>::new(), now);
    while let Some((_, opening)) = policy.next_opening(host, after, &[])
        && opening.opens <= now + WEEK
        && let Some(end) = opening.closes
    {
        let (opens, closes) =
            (zone.to_datetime(opening.opens).time(), zone.to_datetime(end).time());
        let last_day = (end > opening.opens + DAY).then(|| weekday(end));
        let day = weekday(opening.opens);
        let mut known = found.iter_mut();
        match known.find(|it| (it.opens, it.closes, it.last_day) == (opens, closes, last_day)) {
            Some(like) => like.days.push(day),
            None => found.push(LikeWindows { days: vec![day], opens, closes, last_day }),
        }
        after = opening.opens;
    }
    for like in &mut found {
        like.days.sort_unstable();
        like.days.dedup();
    }
    found.sort_by_key(|like| (like.days[0], like.opens));
    found
}

fn window_text(windows: &LikeWindows) -> String {
    let last_day = windows.last_day.map(|day| format!("{} ", DAYS[day])).unwrap_or_default();
    let (opens, closes) = (clock(windows.opens), clock(windows.closes));
    format!("{} {opens} to {last_day}{closes}", day_names(&windows.days))
}

pub(super) fn clock(time: Time) -> String {
    time.strftime("%H:%M").to_string()
}

#[cfg(test)]
mod tests {
    use spot_policy::text::must_read;

    use super::*;

    #[test]
    fn the_hours_are_told_as_those_in_which_the_host_is_off() {
        for (run, told) in [
            ("{ from: '07:00', to: '01:00' }", "off from 01:00 to 07:00"),
            (
                "{ from: 'Sat 19:00', for: 29h }, { from: 'Mon-Fri 08:30', for: 9h }",
                "off except Mon-Fri 08:30 to 17:30 and Sat 19:00 to Mon 00:00",
            ),
            ("{ from: '00:00', for: 24h }", "never off"),
        ] {
            let policy = must_read(&format!(
                "timezone: UTC\nhosts: {{ a: {{ tier: low }}, b: {{ tier: high, mac: 'a8:a1:59:00:00:02' }} }}
policies: [{{ name: day, hosts: [b], run: [{run}] }}]"
            ));
            let wednesday = "2026-11-25T12:00:00Z".parse().unwrap();
            assert_eq!(described(&policy, &"b".into(), wednesday, &TimeZone::UTC), told);
        }
    }
}
