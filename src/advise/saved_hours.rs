//! The hours that the present policy gives a host, in the form in which an owner types them.

use std::time::Duration;

use jiff::civil::Time;
use serde_yaml::Value;
use spot_model::HostName;
use spot_policy::{Rule, scalars};

use super::answers::{HostHours, HourRange};
use super::draft::{items, name};
use super::home::Home;
use super::weekdays::Weekdays;

const DAY: Duration = Duration::from_hours(24);

impl Home {
    /// `Unchanged` if typed hours cannot describe what the policy says of `host`.
    pub fn saved_hours(&self, host: &HostName) -> HostHours {
        let is_reason = |rule: &Rule| !rule.run.is_empty() || rule.when.is_some();
        if self.always_on().contains(&host) {
            return HostHours::AlwaysOn;
        }
        if !self.policy.rules().iter().any(|rule| rule.hosts.contains(host) && is_reason(rule)) {
            return HostHours::OnDemand;
        }

        let has_host = |hosts: &Value| items(hosts).iter().any(|item| name(item) == host.as_str());
        let windows: Vec<Value> = self
            .draft
            .policies
            .iter()
            .filter(|policy| policy.keys.get("hosts").is_some_and(has_host))
            .filter_map(|policy| policy.keys.get("run"))
            .flat_map(items)
            .collect();
        hours_of(&windows).unwrap_or(HostHours::Unchanged)
    }
}

/// A window on one day of the week.
struct Opening {
    /// 0 is Monday.
    day: usize,
    from: Time,
    length: Duration,
}

impl Opening {
    fn until(&self) -> Time {
        self.from.wrapping_add(self.length)
    }

    fn closing_day(&self) -> usize {
        let since_midnight = self.from.duration_since(Time::MIN).unsigned_abs() + self.length;
        (self.day + (since_midnight.as_secs() / DAY.as_secs()) as usize) % 7
    }
}

fn hours_of(windows: &[Value]) -> Option<HostHours> {
    let openings: Vec<_> = windows.iter().map(openings_of).collect::<Option<_>>()?;
    let all: Vec<_> = openings.iter().flatten().collect();
    if let Some(hours) = as_one_range(&all) {
        return Some(hours);
    }

    let ranges: Vec<_> = openings.iter().map(|window| range_of(window)).collect::<Option<_>>()?;
    (!ranges.is_empty()).then(|| HostHours::on(ranges))
}

/// The openings of one window as a range, if they are shorter than a day or fill one.
fn range_of(openings: &[Opening]) -> Option<HourRange> {
    let first = openings.first()?;
    let is_whole_day = first.length == DAY && first.from == Time::midnight();
    (first.length < DAY || is_whole_day).then(|| HourRange {
        days: Weekdays::of(openings.iter().map(|opening| opening.day)),
        from: first.from,
        until: first.until(),
    })
}

fn as_one_range(openings: &[&Opening]) -> Option<HostHours> {
    let from = openings.first()?.from;
    let until = openings.first()?.until();
    if from == until || openings.iter().any(|other| other.from != from || other.until() != until) {
        return None;
    }

    let opening_days = Weekdays::of(openings.iter().map(|opening| opening.day));
    if openings.iter().all(|opening| opening.length < DAY) {
        return Some(HostHours::on(vec![HourRange { days: opening_days, from, until }]));
    }

    // Longer windows result from hours off, if each one is followed by another within a day.
    let closing_days = || openings.iter().map(|opening| opening.closing_day());
    let wake_days = Weekdays::of(closing_days().map(|day| day + usize::from(from < until)));
    let days = Weekdays::of(closing_days());
    (wake_days == opening_days).then_some(HostHours::Off { days, from: until, until: from })
}

/// Reads a window such as `{ from: "Mon-Fri 17:00", to: "23:00" }`, or one with `for`.
fn openings_of(window: &Value) -> Option<Vec<Opening>> {
    let start = window["from"].as_str()?;
    let (days, from) = start.rsplit_once(' ').unwrap_or(("", start));
    let from = scalars::time_of_day(from)?;

    let length = match window["to"].as_str() {
        Some(until) => {
            let length = from.duration_until(scalars::time_of_day(until)?);
            if length.is_positive() { length.unsigned_abs() } else { DAY - length.unsigned_abs() }
        }
        None => scalars::duration(window["for"].as_str()?).ok()?,
    };

    let days = Weekdays::read(days)?.numbers();
    Some(days.into_iter().map(|day| Opening { day, from, length }).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offered(windows: &str) -> Option<String> {
        let windows: Vec<Value> = serde_yaml::from_str(&format!("[{windows}]")).unwrap();
        hours_of(&windows).map(|hours| hours.as_answer())
    }

    #[test]
    fn saved_windows_are_offered_as_they_would_be_typed() {
        for (windows, expected) in [
            ("{ from: '18:00', to: '23:30' }", "18:00-23:30"),
            ("{ from: '07:00', to: '01:00' }", "07:00-01:00"),
            ("{ from: 'Mon-Fri 20:00', for: 6h }", "Mon-Fri 20:00-02:00"),
            (
                "{ from: 'Tue-Fri 08:00', for: 10h }, { from: 'Sat 08:00', for: 58h }",
                "off Mon-Fri 18:00-08:00",
            ),
            (
                "{ from: 'Mon-Fri 17:00', for: 6h }, { from: 'Sat,Sun 00:00', to: '24:00' }",
                "Mon-Fri 17:00-23:00, Sat,Sun 00:00-24:00",
            ),
        ] {
            assert_eq!(offered(windows).as_deref(), Some(expected));
        }
    }

    #[test]
    fn windows_that_typed_hours_cannot_describe_are_not_offered() {
        for windows in [
            "",
            "{ from: 'Sat#1 10:00', for: 2h }",
            "{ from: 'Sat 08:00', for: 30h }",
            "{ from: 'Mon-Fri 17:00', for: 6h }, { from: 'Sat 14:00', for: 30h }",
        ] {
            assert_eq!(offered(windows), None, "{windows}");
        }
    }
}
