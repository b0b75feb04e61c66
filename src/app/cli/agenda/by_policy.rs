//! The hours of hosts as far as the policy alone tells them, from the same forecast as the service's.

use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_model::Tier;
use spot_planner::plan::Outlook;
use spot_planner::status::Agenda;
use spot_planner::status::week::Timeline;
use spot_policy::Policy;

const A_DAY: Duration = Duration::from_hours(24);
/// The forecast begins at most this many days early, for a window that has long been open.
const EARLY_DAYS_AT_MOST: u32 = 7;

/// The agenda of whole days, beginning with the day of `from`, with the hours of each host.
pub fn agenda(policy: &Policy, from: Timestamp, days: u32) -> Agenda {
    let zone = policy.zone().cloned().unwrap_or_else(TimeZone::system);
    let midnight = from.to_zoned(zone).start_of_day().map_or(from, |day| day.timestamp());
    let mut agenda = Agenda::of(policy, &[], None, midnight, days);
    if agenda.cut_at.is_some() {
        return agenda;
    }

    // Quiet hours do not turn a host off, so it matters whether the host was woken before them.
    let days_before = |days: u32| midnight.checked_sub(A_DAY * days).unwrap_or(midnight);
    let first_opening = agenda.windows.first().map_or(midnight, |window| window.opens);
    let early_days = (1..EARLY_DAYS_AT_MOST)
        .find(|days| days_before(*days) < first_opening)
        .unwrap_or(EARLY_DAYS_AT_MOST);

    // One more day covers a last day of 25 hours.
    let length = early_days + days + 1;
    let timeline = Timeline::new(policy, &[], &Outlook::default(), days_before(early_days), length);

    let end = agenda.end();
    for (host, _) in policy.hosts().iter().filter(|(_, host)| host.tier != Tier::Low) {
        let mut hours = timeline.hours(host);
        hours.periods.retain(|period| midnight < period.until && period.from < end);
        agenda.hours.push(hours);
    }
    agenda
}

#[cfg(test)]
mod tests {
    use spot_policy::text::must_read;

    use super::*;
    use crate::cli::agenda::draw;
    use crate::terminal::output::Console;

    /// The hours of a Monday, as they are drawn at noon.
    fn monday(host: &str, schedule: &str) -> String {
        let policy = must_read(&format!(
            "timezone: UTC
hosts: {{ host1: {{ tier: low }}, host2: {{ tier: high, mac: 'a8:a1:59:00:00:02', {host} }} }}
policies: [{{ name: work, hosts: [host2], {schedule} }}]"
        ));
        let noon = "2026-11-23T12:00:00Z".parse().unwrap();
        let drawn = draw(&Console::stdout(noon).in_zone(TimeZone::UTC), &agenda(&policy, noon, 2));

        let (_, row) = drawn.split_once("Mon 11-23").expect(&drawn);
        row.split_whitespace().next().expect(&drawn).to_owned()
    }

    #[test]
    fn quiet_hours_delay_a_wake_but_turn_no_host_off() {
        let quiet = "quiet: [{ from: '22:00', to: '07:00' }]";
        for (window, expected) in [
            ("from: '05:00', to: '14:00'", "·······███████··········"),
            ("from: '02:00', to: '04:00'", "························"),
            ("from: '20:00', to: '02:00'", "██··················████"),
            ("from: 'Fri 18:00', to: 'Mon 09:00'", "█████████···············"),
        ] {
            assert_eq!(monday(quiet, &format!("run: [{{ {window} }}]")), expected, "{window}");
        }
    }

    #[test]
    fn a_window_that_depends_on_prices_or_a_signal_may_be_on_as_a_whole() {
        for schedule in [
            "run: [{ from: '22:00', to: '07:00', for: 4h }], cheapest: price",
            "run: [{ from: '22:00', to: '07:00' }], when: builds > 0",
        ] {
            assert_eq!(monday("", schedule), "░░░░░░░···············░░", "{schedule}");
        }
    }
}
