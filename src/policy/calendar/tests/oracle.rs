//! The calendar's rule evaluated minute by minute as an independent check; only the zone's offsets
//! are shared with the code above. A civil minute has occurred once the highest minute shown so far
//! reaches it.
//!
//! **Does not know:** how the calendar finds its answers.

use proptest::prelude::*;

use super::*;
use crate::stretches;
use crate::zones::zone_names;

/// The civil minutes that match; deliberately independent of cron expressions.
#[derive(Clone, Debug)]
struct Pattern {
    minutes: Vec<i8>,
    hours: Vec<i8>,
    /// Numbered from Sunday = 0; empty means any.
    weekdays: Vec<i8>,
    /// Only this one of each of them in a month; -1 is the last.
    nth: Option<i8>,
    /// Only this minute, whatever the other fields say.
    once: Option<DateTime>,
}

impl Pattern {
    fn text(&self) -> String {
        let list = |set: &[i8]| {
            let words: Vec<String> = set.iter().map(i8::to_string).collect();
            if words.is_empty() { "*".to_owned() } else { words.join(",") }
        };

        if let Some(once) = self.once {
            return once.strftime("%Y-%m-%d %H:%M").to_string();
        }

        let weekdays = match self.nth {
            Some(nth) => {
                let place = if nth < 0 { "L".to_owned() } else { nth.to_string() };
                format!("{}#{place}", list(&self.weekdays).replace(',', &format!("#{place},")))
            }
            None => list(&self.weekdays),
        };
        format!("{} {} * * {weekdays}", list(&self.minutes), list(&self.hours))
    }

    fn names(&self, civil: DateTime) -> bool {
        if let Some(once) = self.once {
            return civil == once;
        }

        let is_nth =
            |nth| civil.nth_weekday_of_month(nth, civil.weekday()).is_ok_and(|date| date == civil);
        let weekday = civil.date().weekday().to_sunday_zero_offset();
        self.minutes.contains(&civil.minute())
            && (self.hours.is_empty() || self.hours.contains(&civil.hour()))
            && (self.weekdays.is_empty() || self.weekdays.contains(&weekday))
            && self.nth.is_none_or(is_nth)
    }
}

#[derive(Clone, Debug)]
enum End {
    Minutes(i64),
    At(Pattern),
}

fn pattern() -> impl Strategy<Value = Pattern> {
    let minutes = prop::collection::vec(0i8..60, 1..3);
    let hours = prop_oneof![
        3 => prop::collection::vec(0i8..5, 1..3),
        2 => prop::collection::vec(0i8..24, 1..4),
        1 => Just(vec![]),
    ];
    let weekdays = prop_oneof![2 => Just(vec![]), 1 => prop::collection::vec(0i8..7, 1..4)];
    (minutes, hours, weekdays).prop_map(|(minutes, hours, weekdays)| Pattern {
        minutes,
        hours,
        weekdays,
        nth: None,
        once: None,
    })
}

fn end() -> impl Strategy<Value = End> {
    prop_oneof![
        prop_oneof![1i64..180, 1i64..4000].prop_map(End::Minutes),
        pattern().prop_map(End::At)
    ]
}

/// Whether the window is open at each minute of `[begin, begin + minutes)`.
fn by_the_minute(
    from: &Pattern,
    end: &End,
    except: Date,
    zone: &TimeZone,
    begin: Timestamp,
    minutes: usize,
) -> Vec<bool> {
    let mut open = Vec::with_capacity(minutes);
    let mut highest = zone.to_datetime(begin) - 1.minute();
    let mut open_until = i64::MIN;
    let mut open_now = false;
    let mut last: Option<DateTime> = None;

    for minute in 0..minutes {
        let minute = i64::try_from(minute).unwrap();
        let now = begin + SignedDuration::from_mins(minute);
        let shown = zone.to_datetime(now);
        while highest < shown {
            highest += 1.minute();
            let opens = from.names(highest) && highest.date() != except;
            match end {
                End::Minutes(length) if opens => {
                    // Openings that are adjacent by civil time leave no gap in a longer night.
                    if last.is_some_and(|last| last + length.minutes() >= highest) {
                        let hole = usize::try_from(open_until.max(0)).unwrap();
                        open.iter_mut().skip(hole).for_each(|open| *open = true);
                    }
                    last = Some(highest);
                    open_until = minute + length;
                }
                End::Minutes(_) => {}
                End::At(to) => open_now = opens || open_now && !to.names(highest),
            }
        }

        open.push(match end {
            End::Minutes(_) => minute < open_until,
            End::At(_) => open_now,
        });
    }

    open
}

/// Number of simulated days: the first seven settle the state, the others are compared.
const DAYS: usize = 24;
const SETTLED: usize = 8 * 1440;

/// The window of a generated rule, if it is valid.
fn window_of(from: &Pattern, end: &End, except: Date, zone: &TimeZone) -> Option<Window> {
    let from_text = from.text();
    let to_text = match end {
        End::Minutes(_) => String::new(),
        End::At(to) => to.text(),
    };
    let until = match end {
        End::Minutes(length) => {
            Until::For(Duration::from_secs(u64::try_from(length * 60).unwrap()))
        }
        End::At(_) => Until::To(&to_text),
    };

    let excepts = vec![Except::Dates { first: except, last: except }];
    let spec = WindowSpec { from: &from_text, until, except: excepts, zone: zone.clone() };
    // Equal edges are rejected, so there is nothing to compare.
    Window::new(spec).ok()
}

fn compare(
    drawn: &[(Pattern, End)],
    zone_name: &str,
    middle: Timestamp,
    except_in: i32,
) -> Result<(), TestCaseError> {
    let zone = zone(zone_name).unwrap();
    let begin = middle - SignedDuration::from_hours(24 * 14);
    let except = zone.to_datetime(middle).date().saturating_add(except_in.days());

    let mut windows = Vec::new();
    let mut open = vec![false; DAYS * 1440];
    for (from, end) in drawn {
        let Some(window) = window_of(from, end, except, &zone) else { continue };
        let in_window = by_the_minute(from, end, except, &zone, begin, open.len());
        open.iter_mut().zip(in_window).for_each(|(open, is_inside)| *open |= is_inside);
        windows.push(window);
    }

    let instant = |minute: usize| begin + SignedDuration::from_mins(i64::try_from(minute).unwrap());
    for minute in (SETTLED..open.len() - 1).step_by(71) {
        let now = instant(minute);
        // The windows of a policy or of quiet hours are combined; a single window is also tested
        // alone.
        let together = (stretches::open_at(&windows, now), stretches::next_after(&windows, now));
        let alone = match &windows[..] {
            [window] => Some((window.open_at(now), window.next_after(now))),
            _ => None,
        };

        for (ours, next) in alone.into_iter().chain([together]) {
            prop_assert_eq!(ours.is_some(), open[minute], "open at {}", now);
            if let Some(run) = ours {
                if let Some(back) = open[SETTLED..minute].iter().rposition(|open| !open) {
                    prop_assert_eq!(run.opens, instant(SETTLED + back + 1), "opened, at {}", now);
                }
                if let Some(ahead) = open[minute..].iter().position(|open| !open) {
                    prop_assert_eq!(
                        run.closes,
                        Some(instant(minute + ahead)),
                        "closes, at {}",
                        now
                    );
                }
            }

            // The next opening is the next change from closed to open.
            let rise = (minute..open.len() - 1).find(|m| !open[*m] && open[*m + 1]);
            if let Some(rise) = rise {
                let opens = next.map(|next| next.opens);
                prop_assert_eq!(opens, Some(instant(rise + 1)), "next, at {}", now);
            }
            prop_assert!(next.is_none_or(|next| next.opens > now), "next is later than now");
        }
    }

    Ok(())
}

/// Zones with unusual clock changes, tested more often than the others.
const PECULIAR: [&str; 12] = [
    "Europe/Berlin",
    "America/New_York",
    "America/Santiago",
    "Africa/Cairo",
    "Australia/Lord_Howe",
    "Africa/Casablanca",
    "America/Havana",
    "Asia/Beirut",
    "America/Scoresbysund",
    "Antarctica/Troll",
    "Pacific/Chatham",
    "Europe/Dublin",
];

fn drawn_zone() -> impl Strategy<Value = String> {
    prop_oneof![
        prop::sample::select(PECULIAR.map(str::to_owned).to_vec()),
        prop::sample::select(zone_names()),
    ]
}

/// A clock change in the chosen zone if there is one, otherwise any day.
fn interesting(zone_name: &str, day: i64) -> Timestamp {
    let start: Timestamp = "2026-01-01T00:00:00Z".parse().unwrap();
    let some = start + SignedDuration::from_hours(24 * day);
    let zone = zone(zone_name).unwrap();
    zone.following(some)
        .next()
        .map(|change| change.timestamp())
        .filter(|change| change.duration_since(some).as_hours() < 24 * 400)
        .unwrap_or(some)
}

/// A clock change or another day, in whole minutes: some zones' old offsets had seconds, and no
/// clock changes within a minute.
fn middle(zone_name: &str, day: i64) -> Timestamp {
    let second = interesting(zone_name, day).as_second();
    Timestamp::from_second(second - second.rem_euclid(60)).unwrap()
}

/// Runs a few cases by default; set `PROPTEST_CASES=20000` for more.
fn config() -> ProptestConfig {
    let config = ProptestConfig::default();
    let cases = if config.cases == 256 { 16 } else { config.cases };
    ProptestConfig { cases, ..config }
}

proptest! {
    #![proptest_config(config())]
    #[test]
    fn the_result_equals_a_search_minute_by_minute(
        drawn in prop::collection::vec((pattern(), end()), 1..3), zone in drawn_zone(),
        day in 0i64..1000, except in -3i32..3,
    ) {
        compare(&drawn, &zone, middle(&zone, day), except)?;
    }

    #[test]
    fn places_in_a_month_equal_a_search_minute_by_minute(
        from in pattern(), end in end(), zone in drawn_zone(), day in 0i64..1000,
        weekdays in prop::collection::vec(0i8..7, 1..5),
        nth in prop::sample::select(vec![1, 2, 3, 4, 5, -1]), except in -3i32..3,
    ) {
        let from = Pattern { weekdays, nth: Some(nth), ..from };
        compare(&[(from, end)], &zone, middle(&zone, day), except)?;
    }

    #[test]
    fn dates_equal_a_search_minute_by_minute(
        from in pattern(), end in end(), zone_name in drawn_zone(), day in 0i64..1000,
        opens in -200i64..200, closes in prop::option::of(1i64..3000), except in -3i32..3,
    ) {
        let middle = middle(&zone_name, day);
        let opens = zone(&zone_name).unwrap().to_datetime(middle) + opens.minutes();
        let once = |at| Pattern { once: Some(at), ..from.clone() };
        let end = closes.map_or(end, |closes| End::At(once(opens + closes.minutes())));
        prop_assert!(window_of(&once(opens), &end, Date::MIN, &TimeZone::UTC).is_some());
        compare(&[(once(opens), end)], &zone_name, middle, except)?;
    }
}
