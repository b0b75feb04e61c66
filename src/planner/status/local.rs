//! Times and guests as the owner reads them: local time, and names in place of numbers.

use std::collections::BTreeMap;
use std::ops::Range;

use jiff::tz::TimeZone;
use jiff::{Timestamp, Zoned};
use spot_messages::{Span, Text, web_user};
use spot_model::Vmid;

use super::{Status, escaped};

/// The names of guests, without those that several guests share.
pub type GuestNames = BTreeMap<Vmid, String>;

impl Status {
    pub fn guest_names(&self) -> GuestNames {
        guest_names(self.guests.iter().map(|guest| (guest.vmid, guest.name.as_deref())))
    }
}

/// The names with control characters escaped.
pub fn guest_names<'a>(guests: impl Iterator<Item = (Vmid, Option<&'a str>)>) -> GuestNames {
    let mut by_name: BTreeMap<String, Vec<Vmid>> = BTreeMap::new();
    for (vmid, name) in guests {
        if let Some(name) = name.filter(|name| !name.is_empty()) {
            by_name.entry(escaped(name)).or_default().push(vmid);
        }
    }

    let if_unique = |(name, guests): (String, Vec<Vmid>)| match guests[..] {
        [vmid] => Some((vmid, name)),
        _ => None,
    };
    by_name.into_iter().filter_map(if_unique).collect()
}

/// The day of `time` in its zone, from midnight to midnight.
pub fn whole_day(time: &Zoned) -> Option<Range<Timestamp>> {
    let begins = time.start_of_day().ok()?;
    let ends = begins.tomorrow().ok()?.start_of_day().ok()?;
    Some(begins.timestamp()..ends.timestamp())
}

/// The current time and the time zone; times close to now are shown shorter.
#[derive(Clone, Debug)]
pub struct LocalClock {
    pub now: Timestamp,
    pub zone: TimeZone,
}

impl LocalClock {
    pub fn at(&self, at: Timestamp) -> Zoned {
        at.to_zoned(self.zone.clone())
    }

    /// `10:15` today, `Tue 10:15` within a week, `Sun 29 Nov 23:00` within a year, otherwise with
    /// the date.
    pub fn when(&self, at: Timestamp) -> String {
        let then = self.at(at);
        let now = self.at(self.now);
        if then.date() == now.date() {
            return then.strftime("%H:%M").to_string();
        }

        let days = (then.timestamp().as_second() - now.timestamp().as_second()).abs() / 86_400;
        let form = match days {
            0..6 => "%a %H:%M",
            6..300 => "%a %-d %b %H:%M",
            _ => "%Y-%m-%d %H:%M",
        };
        then.strftime(form).to_string()
    }

    /// `2026-11-23 10:15:04`
    pub fn stamp(&self, at: Timestamp) -> String {
        self.at(at).strftime("%Y-%m-%d %H:%M:%S").to_string()
    }

    /// `text` with local times, and with the names of its guests and users as people read them.
    pub fn with_names(&self, text: &Text, names: &GuestNames) -> Text {
        // The name of the guest in the previous span, if that span was a guest with a name.
        let mut named: Option<&String> = None;
        text.reworded(|words, span| match (span, named.take()) {
            (Span::Time(at), _) => self.when(at),
            (Span::Guest(number), _) => {
                named = names.get(&Vmid(number));
                named.map_or(words, String::as_str).to_owned()
            }
            // `guest 201 (desktop)` already has the name, which is shown once.
            (Span::Words, Some(name)) => {
                web_user::reworded(words.strip_prefix(&format!(" ({name})")).unwrap_or(words))
            }
            (Span::Words, None) => web_user::reworded(words),
            (Span::Program | Span::Unit(_), _) => words.to_owned(),
        })
    }

    /// `text` with local times.
    pub fn localised(&self, text: &str) -> String {
        self.with_names(&text.into(), &GuestNames::new()).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_guest_without_a_unique_name_is_shown_by_number() {
        let guests = [(101, "nas"), (201, "desk\u{1b}"), (202, "twin"), (203, "twin"), (204, "")];
        let names = guest_names(guests.iter().map(|(vmid, name)| (Vmid(*vmid), Some(*name))));
        let clock = LocalClock { now: Timestamp::UNIX_EPOCH, zone: TimeZone::UTC };

        for (text, shown) in [
            ("guest 101 moved host1 → host2", "guest nas moved host1 → host2"),
            ("blocked: guest 201 waits", "blocked: guest desk\\u{1b} waits"),
            ("migrate vm 101 from host1", "migrate vm nas from host1"),
            ("guest 202 and guest 204 run", "guest 202 and guest 204 run"),
            ("spot up --guest 101; qm unlock 101", "spot up --guest 101; qm unlock 101"),
            ("started guest 101 (nas) there", "started guest nas there"),
            ("anna (at the page) wants guest 101", "anna (web) wants guest nas"),
            ("guest 101 runs for page user", "guest nas runs for a web user"),
            ("homepage users wait", "homepage users wait"),
            ("started guest 101 (web) there", "started guest nas (web) there"),
        ] {
            assert_eq!(clock.with_names(&text.into(), &names), shown);
        }
    }
}
