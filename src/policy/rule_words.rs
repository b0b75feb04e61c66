//! A named policy in words, for somebody who does not have its file at hand.

use jiff::Zoned;
use spot_messages::{length, list};

use crate::calendar::Window;
use crate::describe::Describe;
use crate::{ForBackups, Rule};

/// More exceptions than this are only counted.
const LISTED_EXCEPTIONS: usize = 4;

impl Rule {
    /// When it keeps its hosts on, as one phrase for each window and condition. Dates that are over
    /// `now` are left out, and a time zone is named only if it is not that of `now`.
    pub fn in_words(&self, now: &Zoned) -> Vec<String> {
        let is_over = |window: &&Window| {
            window.once().and_then(|once| once.closes).is_some_and(|end| end <= now.timestamp())
        };
        let windows: Vec<_> = self.run.iter().filter(|window| !is_over(window)).collect();

        let mut phrases: Vec<_> = windows.iter().map(|window| window_words(window, now)).collect();
        if windows.is_empty() && !self.run.is_empty() {
            phrases.push("its dates have passed".to_owned());
        }
        // All windows of a policy have the same exceptions.
        phrases.extend(windows.first().and_then(|window| exception_words(window, now)));

        if let Some(condition) = &self.when {
            let only = if self.run.is_empty() { "" } else { "only " };
            phrases.push(format!("{only}while {}", condition.describe()));
        }
        phrases.extend(self.for_backups.as_ref().map(backup_words));
        if let Some(full) = &self.when_full {
            let verb = if full.hosts.len() == 1 { "uses" } else { "use" };
            phrases.push(format!("when {} {verb} {}", list(&full.hosts), full.limits()));
        }
        if let Some(rest) = &self.rest_when {
            phrases.push(format!("all schedules are paused while {}", rest.describe()));
        }
        phrases
    }
}

fn window_words(window: &Window, now: &Zoned) -> String {
    let mut words = window.in_words();
    if window.zone().iana_name() != now.time_zone().iana_name()
        && let Some(zone) = window.zone().iana_name()
    {
        words += &format!(" ({zone})");
    }
    if let Some(needed) = window.needs() {
        words += &format!(", the cheapest {}", length(needed));
    }
    words
}

fn exception_words(window: &Window, now: &Zoned) -> Option<String> {
    let exceptions = window.coming_exceptions(now.date());
    match exceptions.len() {
        0 => None,
        1..=LISTED_EXCEPTIONS => Some(format!("except {}", list(exceptions))),
        many => Some(format!("with {many} exceptions by date")),
    }
}

fn backup_words(backups: &ForBackups) -> String {
    let mut words = format!("for each backup to {}", backups.storage);
    if !backups.before.is_zero() {
        words += &format!(", from {} before it", length(backups.before));
    }
    words
}

#[cfg(test)]
mod tests {
    use crate::text::must_read;

    fn words(keys: &str) -> String {
        let policy = must_read(&format!(
            "timezone: Europe/Berlin
hosts: {{ a: {{ tier: low }}, b: {{ tier: high, mac: 'a8:a1:59:00:00:02' }} }}
policies: [{{ name: day, hosts: [b], {keys} }}]"
        ));
        let now = "2036-11-24T12:00[Europe/Berlin]".parse().unwrap();
        policy.rules()[0].in_words(&now).join("; ")
    }

    #[test]
    fn every_form_of_a_window_is_told_without_cron() {
        for (window, expected) in [
            ("from: '17:00', to: '23:00'", "every day 17:00 to 23:00"),
            ("from: '0 8 * * 1-5', for: 10h", "Mon-Fri 08:00 to 18:00"),
            ("from: '0 22 * * 0,6', for: 4h", "Sat and Sun 22:00 to 02:00"),
            ("from: '0 8 * * 1-3,5', to: '0 9 * * 1-3,5'", "Mon-Wed and Fri 08:00 to 09:00"),
            ("from: 'Fri 18:00', to: 'Mon 08:00'", "Fri 18:00 to Mon 08:00"),
            ("from: '17:00', to: '24:00'", "every day 17:00 to 24:00"),
            ("from: 'Sat,Sun 09:00', to: 'Sat,Sun 24:00'", "Sat and Sun 09:00 to 24:00"),
            ("from: 'Fri 18:00', to: 'Sun 24:00'", "Fri 18:00 to Sun 24:00"),
            ("from: 'Sat 19:00', for: 29h", "Sat 19:00 for 29 h"),
            ("from: '0 8,20 * * *', for: 1h", "every day 08:00 and 20:00 for 1 h"),
            ("from: '0 */4 * * *', for: 1h", "every day (every 4 h from 00:00 to 20:00) for 1 h"),
            ("from: '0 1,3,5,7,20 * * 1', for: 1h", "Mon (5 times from 01:00 to 20:00) for 1 h"),
            ("from: '0 9 1,15 * *', for: 2h", "days 1 and 15 of the month 09:00 to 11:00"),
            ("from: '0 9 * 6-8 *', for: 2h", "every day in Jun-Aug 09:00 to 11:00"),
            (
                "from: '0 9 * * Sat#1,Fri#L', for: 2h",
                "the first Sat and last Fri of the month 09:00 to 11:00",
            ),
            ("from: '2036-12-24 18:00', for: 6h", "Wed 24 Dec 2036 18:00 to 00:00"),
            ("from: '2036-10-24 18:00', for: 6h", "its dates have passed"),
        ] {
            assert_eq!(words(&format!("run: [{{ {window} }}]")), expected);
        }
    }

    #[test]
    fn everything_that_limits_or_adds_hours_is_told() {
        let run = "run: [{ from: '08:00', for: 2h }]";
        for (keys, expected) in [
            (
                format!("{run}, except: ['05-01', '2036-01-06', '2036-12-24..2037-01-02']"),
                "every day 08:00 to 10:00; except 1 May and 24 Dec 2036 to 2 Jan 2037",
            ),
            (format!("{run}, timezone: Asia/Tokyo"), "every day 08:00 to 10:00 (Asia/Tokyo)"),
            (
                format!("{run}, when: builds > 0"),
                "every day 08:00 to 10:00; only while `builds > 0`",
            ),
            (
                "run: [{ from: '22:00', to: '06:00', for: 3h }], cheapest: price".to_owned(),
                "every day 22:00 to 06:00, the cheapest 3 h",
            ),
            (
                "for_backups: { storage: pbs, before: 10m }".to_owned(),
                "for each backup to pbs, from 10 min before it",
            ),
            (
                "when_full: { hosts: [a], memory: 85% }".to_owned(),
                "when a uses 85 % of memory for 5 min",
            ),
            (
                "rest_when: mains = battery".to_owned(),
                "all schedules are paused while `mains = battery`",
            ),
        ] {
            assert_eq!(words(&keys), expected);
        }
    }
}
