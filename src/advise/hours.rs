//! The hours in which a policy and the votes leave a host off, in words.

use std::time::Duration;

use jiff::Timestamp;
use jiff::civil::Time;
use jiff::tz::TimeZone;
use spot_messages::list;
use spot_model::{HostName, Tier};
use spot_planner::ledger::OnKind;
use spot_planner::plan::Outlook;
use spot_planner::status::week::Timeline;
use spot_policy::Policy;

use super::week::{DAYS, day_names};

const DAY: Duration = Duration::from_hours(24);
const WEEK: Duration = Duration::from_hours(7 * 24);
/// Three weeks: one in which today's voters still matter, the one that is described for a voter,
/// and one in which its last periods end.
const DAYS_AHEAD: u32 = 21;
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

/// The ordinary week of a host that may sleep.
pub(super) struct WeekHours {
    windows: Vec<LikeWindows>,
    /// Whether a window is open now. Without `windows`, that one never closes.
    is_open: bool,
    /// When it is off, if its vote regularly keeps it on outside its windows.
    sleeps_of_voter: Option<Vec<LikeWindows>>,
    /// The other host that may sleep, if there is exactly one.
    only_other_sleeper: Option<HostName>,
}

/// `off from 01:00 to 07:00`, or `off except Mon-Fri 08:30 to 17:30`, in the week after `now`.
pub fn described(
    policy: &Policy,
    voters: &Outlook,
    host: &HostName,
    now: Timestamp,
    zone: &TimeZone,
) -> String {
    WeekHours::of(policy, voters, host, now, zone).described()
}

impl WeekHours {
    pub fn of(
        policy: &Policy,
        voters: &Outlook,
        host: &HostName,
        now: Timestamp,
        zone: &TimeZone,
    ) -> WeekHours {
        // A voter's second week is described, because the first depends on which host has the vote
        // today.
        let settled = now + WEEK;
        let hours = Timeline::by_policy(policy, voters, host, now, DAYS_AHEAD);
        let is_voter = hours
            .periods
            .iter()
            .any(|period| period.kind == OnKind::Vote && settled < period.until);

        let spans = hours.spans();
        let sleeps = spans.windows(2).map(|pair| (pair[0].1, pair[1].0));
        let own = Timeline::by_policy(policy, &Outlook::default(), host, now, DAYS_AHEAD);

        let other_sleepers: Vec<&HostName> = policy
            .hosts()
            .iter()
            .filter(|(name, settings)| *name != host && settings.tier != Tier::Low)
            .map(|(name, _)| name)
            .collect();

        WeekHours {
            only_other_sleeper: (other_sleepers.len() == 1).then(|| other_sleepers[0].clone()),
            windows: like_windows(own.spans().into_iter(), now, zone),
            is_open: own.next_sleep(now).0 > now,
            sleeps_of_voter: is_voter.then(|| like_windows(sleeps, settled, zone)),
        }
    }

    /// Whether its vote regularly keeps it on outside its windows.
    pub fn is_on_for_vote(&self) -> bool {
        self.sleeps_of_voter.is_some()
    }

    pub fn has_windows(&self) -> bool {
        self.is_open || !self.windows.is_empty()
    }

    /// The hours as a part of a sentence.
    pub fn described(&self) -> String {
        if let Some(sleeps) = &self.sleeps_of_voter {
            let otherwise =
                if sleeps.is_empty() { "" } else { "and otherwise on for its schedule or " };
            return format!(
                "{}, {otherwise}because the quorum needs its vote",
                sleeps_text(sleeps)
            );
        }

        match self.windows.as_slice() {
            [] if self.is_open => "never off".to_owned(),
            [] => "off unless something wakes it".to_owned(),
            [daily] if daily.days.len() == DAYS.len() => {
                format!("off from {} to {}", clock(daily.closes), clock(daily.opens))
            }
            many if many.len() > LISTED_AT_MOST => "off outside its many windows".to_owned(),
            some => format!("off except {}", list(some.iter().map(window_text))),
        }
    }

    /// `Needed Mon-Fri 08:30-17:30`
    fn needed(&self) -> String {
        match self.windows.as_slice() {
            [] if self.is_open => "Needed at all hours".to_owned(),
            [] => "Needed only on request".to_owned(),
            windows => format!("Needed {}", listed(windows, "in its many windows")),
        }
    }

    /// The line of a host that the quorum never lets sleep.
    pub fn sentence_of_constant_voter(&self) -> String {
        format!("{}, but always on for the quorum.", self.needed())
    }

    /// The hours as the line of `host` on the screen.
    pub fn sentence(&self, host: &HostName) -> String {
        let windows = listed(&self.windows, "in its many windows");
        match (self.sleeps_of_voter.as_deref(), self.windows.as_slice()) {
            (_, []) if self.is_open => "Always on for its schedule.".to_owned(),
            (Some([]), _) => self.sentence_of_constant_voter(),
            (Some(sleeps), _) => {
                let sleeps = listed(sleeps, "during the long windows of other hosts");
                let other =
                    self.only_other_sleeper.as_ref().map_or("another host", HostName::as_str);
                format!(
                    "{}. It also stays on for the quorum while {other} is off, so it sleeps only \
                     {sleeps}.",
                    self.needed()
                )
            }
            (None, []) => format!("Off until you request it (`spot up {host}`)."),
            (None, [daily]) if daily.days.len() == DAYS.len() => {
                format!("On daily from {} to {}.", clock(daily.opens), clock(daily.closes))
            }
            (None, _) => format!("On {windows}."),
        }
    }
}

/// `Mon-Fri 08:30-17:30 and Sat 19:00 to Mon 00:00`, or `if_many`.
fn listed(periods: &[LikeWindows], if_many: &str) -> String {
    if periods.len() > LISTED_AT_MOST {
        return if_many.to_owned();
    }

    list(periods.iter().map(|like| {
        let days =
            if like.days.len() == DAYS.len() { "daily".into() } else { day_names(&like.days) };
        match like.last_day {
            Some(_) => window_text(like),
            None => format!("{days} {}-{}", clock(like.opens), end_clock(like.closes)),
        }
    }))
}

/// The times in which a voter is off.
fn sleeps_text(sleeps: &[LikeWindows]) -> String {
    match sleeps {
        [] => "never off".to_owned(),
        many if many.len() > LISTED_AT_MOST => {
            "off only during the long windows of other hosts".to_owned()
        }
        some => format!("off only {}", list(some.iter().map(window_text))),
    }
}

/// Groups the periods that begin in the week `after` that time.
fn like_windows(
    periods: impl Iterator<Item = (Timestamp, Timestamp)>,
    after: Timestamp,
    zone: &TimeZone,
) -> Vec<LikeWindows> {
    let weekday =
        |at| usize::from(zone.to_datetime(at).weekday().to_monday_zero_offset().unsigned_abs());

    let mut found = Vec::<LikeWindows>::new();
    for (from, end) in periods.filter(|(from, _)| after < *from && *from <= after + WEEK) {
        let opens = zone.to_datetime(from).time();
        let closes = zone.to_datetime(end).time();
        let last_day = (end > from + DAY).then(|| weekday(end));
        let day = weekday(from);
        match found
            .iter_mut()
            .find(|like| (like.opens, like.closes, like.last_day) == (opens, closes, last_day))
        {
            Some(like) => like.days.push(day),
            None => found.push(LikeWindows { days: vec![day], opens, closes, last_day }),
        }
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
    let opens = clock(windows.opens);
    let closes =
        if windows.last_day.is_some() { clock(windows.closes) } else { end_clock(windows.closes) };
    format!("{} {opens} to {last_day}{closes}", day_names(&windows.days))
}

pub(super) fn clock(time: Time) -> String {
    time.strftime("%H:%M").to_string()
}

/// The end of a range of hours, in which midnight is `24:00`.
pub(super) fn end_clock(time: Time) -> String {
    if time == Time::midnight() { "24:00".to_owned() } else { clock(time) }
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
            assert_eq!(
                described(&policy, &Outlook::default(), &"b".into(), wednesday, &TimeZone::UTC),
                told
            );
        }
    }

    #[test]
    fn a_voter_is_told_why_it_stays_on_between_its_windows() {
        let period = |from: &str, until: &str| {
            let at = |time: &str| format!("2026-11-{time}:00Z").parse().unwrap();
            like_windows([(at(from), at(until))].into_iter(), at("23T00:00"), &TimeZone::UTC)
        };
        let hours = WeekHours {
            windows: period("24T07:30", "24T17:00"),
            is_open: false,
            sleeps_of_voter: Some(period("27T19:00", "29T07:30")),
            only_other_sleeper: Some("host3".into()),
        };

        assert_eq!(
            hours.sentence(&"host2".into()),
            "Needed Tue 07:30-17:00. It also stays on for the quorum while host3 is off, so it \
             sleeps only Fri 19:00 to Sun 07:30."
        );
    }
}
