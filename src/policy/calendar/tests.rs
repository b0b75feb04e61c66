//! Tests of the calendar, including clock changes.

mod oracle;

use jiff::Zoned;

use super::*;

fn window(from: &str, until: &str, zone: &str) -> Window {
    Window::parse(from, until, zone).unwrap_or_else(|fault| panic!("{fault:?}"))
}

fn at(text: &str, zone_name: &str) -> Timestamp {
    let civil: DateTime = text.parse().unwrap();
    civil.to_zoned(zone(zone_name).unwrap()).unwrap().timestamp()
}

fn show(instant: Timestamp, zone_name: &str) -> String {
    let zoned: Zoned = instant.to_zoned(zone(zone_name).unwrap());
    zoned.strftime("%a %d %b %H:%M%:::z").to_string()
}

#[test]
fn a_window_is_in_the_future_until_its_first_second() {
    let zone = "Europe/Berlin";
    let window = window("0 10 * * *", "0 12 * * *", zone);
    let opens = at("2026-01-05T10:00:00", zone);

    for millis in [1, 400, 999] {
        let before = opens - Duration::from_millis(millis);
        assert_eq!(window.next_after(before).map(|next| next.opens), Some(opens), "{millis}");
        assert_eq!(window.open_at(before), None, "{millis}");
    }
}

/// The first openings after an instant, formatted for people.
fn agenda(window: &Window, from: &str, zone: &str, count: usize) -> String {
    let mut now = at(from, zone);
    let mut lines = Vec::new();
    for _ in 0..count {
        let Some(next) = window.next_after(now) else { break };
        let closes = next.closes.map_or("?".into(), |closes| show(closes, zone));
        lines.push(format!("{} - {closes}", show(next.opens, zone)));
        assert_eq!(window.open_at(next.opens), Some(next), "it is open when it opens");
        now = next.opens;
    }
    lines.join("\n")
}

#[test]
fn an_end_at_24_00_is_the_midnight_after_the_named_day() {
    let zone = "Europe/Berlin";
    for (from, to, same_as) in [
        ("17:00", "24:00", "00:00"),
        ("Sat,Sun 09:00", "Sat,Sun 24:00", "Sun,Mon 00:00"),
        ("Fri 18:00", "sun 24:00:00", "Mon 00:00"),
        ("*-*-20 08:00", "*-*-20 24:00", "*-*-21 00:00"),
        ("*-12-31 08:00", "*-12-31 24:00", "*-1-1 00:00"),
        ("Fri#L 08:00", "Fri#L 24:00", "00:00"),
        ("2026-12-24 18:00", "24:00", "2026-12-25 00:00"),
    ] {
        let openings = |to| agenda(&window(from, to, zone), "2026-10-01T12:00", zone, 12);
        assert_eq!(openings(to), openings(same_as), "{from} to {to}");
    }
}

#[test]
fn from_00_00_to_24_00_is_a_whole_day_also_when_the_clocks_change() {
    let zone = "Europe/Berlin";
    for to in ["24:00", "Sun 24:00"] {
        let sundays = window("Sun 00:00", to, zone);
        let next = |after| agenda(&sundays, after, zone, 1);
        assert_eq!(next("2026-03-28T12:00"), "Sun 29 Mar 00:00+01 - Mon 30 Mar 00:00+02");
        assert_eq!(next("2026-10-24T12:00"), "Sun 25 Oct 00:00+02 - Mon 26 Oct 00:00+01");
    }

    let weekends = window("Sat,Sun 00:00", "Sat,Sun 24:00", zone);
    let weekend = agenda(&weekends, "2026-11-26T12:00", zone, 1);
    assert_eq!(weekend, "Sat 28 Nov 00:00+01 - Mon 30 Nov 00:00+01");

    let always = window("00:00", "24:00", zone);
    assert!(!always.overlaps_itself() && !weekends.overlaps_itself());
    assert_eq!(always.open_at(at("2026-10-25T23:30", zone)).map(|open| open.closes), Some(None));
}

#[test]
fn a_mistake_with_24_00_gets_a_remedy_that_keeps_its_meaning() {
    for (from, to, remedy) in [
        ("24:00", "06:00", "`00:00`, with the following day"),
        ("Sat 24:00", "2h", "`00:00`, with the following day"),
        ("Mon-Fri 08:00", "Mo-Fr 24:00", "`Mon-Fri 24:00`"),
        ("Sat 08:00", "Sun midnight", "`Sun 24:00`"),
        ("08:00", "24:30", "from 0 to 23"),
    ] {
        let error = Window::parse(from, to, "UTC").unwrap_err();
        assert!(error.help.contains(remedy), "{from} to {to}: {error:?}");
    }
    assert!(Window::parse("2026-12-24 24:00", "2h", "UTC").is_ok());
}

#[test]
fn office_hours_open_on_working_days() {
    let office = window("0 8 * * Mon-Fri", "10h", "Europe/Berlin");
    assert_eq!(
        agenda(&office, "2026-11-26T12:00", "Europe/Berlin", 3),
        "Fri 27 Nov 08:00+01 - Fri 27 Nov 18:00+01\n\
         Mon 30 Nov 08:00+01 - Mon 30 Nov 18:00+01\n\
         Tue 01 Dec 08:00+01 - Tue 01 Dec 18:00+01"
    );

    let opening = office.open_at(at("2026-11-26T17:59:59", "Europe/Berlin")).unwrap();
    assert_eq!(show(opening.opens, "Europe/Berlin"), "Thu 26 Nov 08:00+01");
    assert_eq!(office.open_at(at("2026-11-26T18:00", "Europe/Berlin")), None);
    assert_eq!(office.open_at(at("2026-11-28T12:00", "Europe/Berlin")), None);
}

#[test]
fn a_window_may_span_midnight_the_weekend_and_the_end_of_the_month() {
    let weekend = window("0 9 * * Sat", "0 23 * * Sun", "Europe/Berlin");
    assert_eq!(
        agenda(&weekend, "2027-01-28T12:00", "Europe/Berlin", 2),
        "Sat 30 Jan 09:00+01 - Sun 31 Jan 23:00+01\n\
         Sat 06 Feb 09:00+01 - Sun 07 Feb 23:00+01"
    );
    let night = window("0 22 31 * *", "0 6 * * *", "Europe/Berlin");
    assert_eq!(
        agenda(&night, "2027-01-28T12:00", "Europe/Berlin", 2),
        "Sun 31 Jan 22:00+01 - Mon 01 Feb 06:00+01\n\
         Wed 31 Mar 22:00+02 - Thu 01 Apr 06:00+02"
    );
}

#[test]
fn an_edge_in_the_skipped_hour_moves_to_the_next_valid_time() {
    let opens = window("30 2 * * *", "1h", "Europe/Berlin");
    assert_eq!(
        agenda(&opens, "2026-03-28T12:00", "Europe/Berlin", 2),
        "Sun 29 Mar 03:00+02 - Sun 29 Mar 04:00+02\n\
         Mon 30 Mar 02:30+02 - Mon 30 Mar 03:30+02"
    );

    let closes = window("0 1 * * *", "30 2 * * *", "Europe/Berlin");
    assert_eq!(
        agenda(&closes, "2026-03-28T12:00", "Europe/Berlin", 1),
        "Sun 29 Mar 01:00+01 - Sun 29 Mar 03:00+02"
    );

    // Elapsed and civil time differ by an hour on the same evening.
    let elapsed = window("0 22 * * *", "8h", "Europe/Berlin");
    assert_eq!(
        agenda(&elapsed, "2026-03-28T12:00", "Europe/Berlin", 1),
        "Sat 28 Mar 22:00+01 - Sun 29 Mar 07:00+02"
    );

    let civil = window("0 22 * * *", "0 6 * * *", "Europe/Berlin");
    assert_eq!(
        agenda(&civil, "2026-03-28T12:00", "Europe/Berlin", 1),
        "Sat 28 Mar 22:00+01 - Sun 29 Mar 06:00+02"
    );
}

#[test]
fn a_window_inside_the_skipped_hour_does_not_last_until_the_next_day() {
    let swallowed = window("15 2 * * *", "45 2 * * *", "Europe/Berlin");
    assert_eq!(
        agenda(&swallowed, "2026-03-28T02:30", "Europe/Berlin", 1),
        "Mon 30 Mar 02:15+02 - Mon 30 Mar 02:45+02"
    );
    assert_eq!(swallowed.open_at(at("2026-03-29T12:00", "Europe/Berlin")), None);
}

#[test]
fn an_edge_in_the_repeated_hour_counts_at_its_first_pass() {
    let opens = window("30 2 * * *", "15m", "Europe/Berlin");
    assert_eq!(
        agenda(&opens, "2026-10-24T12:00", "Europe/Berlin", 2),
        "Sun 25 Oct 02:30+02 - Sun 25 Oct 02:45+02\n\
         Mon 26 Oct 02:30+01 - Mon 26 Oct 02:45+01"
    );

    // 02:35 in the second pass of the repeated hour.
    let second: Timestamp = "2026-10-25T01:35:00Z".parse().unwrap();
    assert_eq!(opens.open_at(second), None);
    assert_eq!(
        show(opens.next_after(second).unwrap().opens, "Europe/Berlin"),
        "Mon 26 Oct 02:30+01"
    );

    let closes = window("0 22 * * *", "30 2 * * *", "Europe/Berlin");
    assert_eq!(
        agenda(&closes, "2026-10-24T12:00", "Europe/Berlin", 1),
        "Sat 24 Oct 22:00+02 - Sun 25 Oct 02:30+02"
    );
    assert_eq!(closes.open_at(second), None);
}

#[test]
fn no_day_is_lost_if_its_midnight_is_skipped() {
    for (zone, day) in
        [("America/Santiago", "2026-09-05T12:00"), ("Africa/Cairo", "2026-04-23T12:00")]
    {
        let first = agenda(&window("0 0 * * *", "2h", zone), day, zone, 1);
        assert!(first.contains("01:00"), "{zone}: {first}");
    }

    let half = window("15 2 * * *", "1h", "Australia/Lord_Howe");
    let first = agenda(&half, "2026-10-03T12:00", "Australia/Lord_Howe", 1);
    assert!(first.starts_with("Sun 04 Oct 02:30"), "{first}");
}

#[test]
fn overlapping_openings_are_joined() {
    let hourly = window("0 8-17 * * *", "90m", "Europe/Berlin");
    assert_eq!(
        agenda(&hourly, "2026-11-26T00:00", "Europe/Berlin", 2),
        "Thu 26 Nov 08:00+01 - Thu 26 Nov 18:30+01\n\
         Fri 27 Nov 08:00+01 - Fri 27 Nov 18:30+01"
    );
    assert!(hourly.overlaps_itself());
    assert!(!window("0 8 * * *", "24h", "UTC").overlaps_itself());

    // Adjacent openings are joined too.
    let always = window("0 0 * * *", "24h", "UTC");
    let now = at("2026-11-26T12:00", "UTC");
    assert_eq!(always.open_at(now).unwrap().closes, None);
    assert_eq!(always.next_after(now), None);

    // Berlin has one day of 25 hours, but these windows are clearly meant to be open without a
    // break.
    for (from, length) in [("0 0 * * *", "24h"), ("0 0,12 * * *", "12h"), ("* * * * *", "1m")] {
        let daily = window(from, length, "Europe/Berlin");
        let run = daily.open_at(at("2026-11-26T12:00", "Europe/Berlin")).unwrap();
        assert_eq!(run.closes, None, "{from}");
        assert!(run.opens < at("2026-10-20T12:00", "Europe/Berlin"), "{from}");
    }

    let civil = window("0 8 * * *", "0 7,8 * * *", "Europe/Berlin");
    assert_eq!(
        agenda(&civil, "2026-11-26T00:00", "Europe/Berlin", 1),
        "Thu 26 Nov 08:00+01 - Fri 27 Nov 07:00+01"
    );
}

#[test]
fn an_always_open_window_is_evaluated_quickly() {
    let now = at("2026-11-26T12:00", "UTC");
    for (from, until) in [
        ("* * * * * *", "1s"),
        ("*/2 * * * * *", "1m"),
        ("* * * * *", "1m"),
        ("* * * * *", "*/2 * * * *"),
        ("0 8 * * *", "366d"),
    ] {
        let run = window(from, until, "UTC").open_at(now).unwrap();
        assert_eq!(run.closes, None, "{from} {until}");
    }
}

#[test]
fn no_window_opens_on_an_excepted_date() {
    let berlin = zone("Europe/Berlin").unwrap();
    let date = |text: &str| text.parse::<Date>().unwrap();
    let spec = |except| WindowSpec {
        from: "0 22 * * *",
        until: Until::For(Duration::from_secs(8 * 3600)),
        except,
        zone: berlin.clone(),
    };

    let holidays = Window::new(spec(vec![
        Except::Dates { first: date("2026-12-24"), last: date("2027-01-02") },
        Except::Yearly { first: (5, 1), last: (5, 1) },
    ]))
    .unwrap();
    assert_eq!(
        agenda(&holidays, "2026-12-23T12:00", "Europe/Berlin", 2),
        "Wed 23 Dec 22:00+01 - Thu 24 Dec 06:00+01\n\
         Sun 03 Jan 22:00+01 - Mon 04 Jan 06:00+01"
    );
    // A window that opened the evening before stays open on the excepted date.
    assert!(holidays.open_at(at("2026-12-24T03:00", "Europe/Berlin")).is_some());
    assert_eq!(holidays.open_at(at("2030-05-01T23:00", "Europe/Berlin")), None);

    let over_new_year = Except::Yearly { first: (12, 24), last: (1, 2) };
    assert!(over_new_year.holds(date("2031-12-31")) && over_new_year.holds(date("2031-01-02")));
    assert!(!over_new_year.holds(date("2031-01-03")));

    let never = Window::new(spec(vec![Except::Yearly { first: (1, 1), last: (12, 31) }]));
    assert_eq!(never.unwrap_err().part, WindowPart::Whole);
}

#[test]
fn a_date_opens_once_and_a_place_in_the_month_once_a_month() {
    let eve = "Thu 31 Dec 20:00+01 - Fri 01 Jan 04:00+01";
    for (from, until, openings) in [
        ("2026-12-31 20:00", "8h", eve),
        ("2026-12-31 20:00", "2027-01-01 04:00", eve),
        ("2026-12-31 20:00", "0 4 * * *", eve),
        ("2019-12-31 20:00", "8h", ""),
        ("2027-03-28 02:30", "1h", "Sun 28 Mar 03:00+02 - Sun 28 Mar 04:00+02"),
        (
            "0 18 * * Fri#L",
            "0 9 * * Sat#1",
            "Fri 25 Dec 18:00+01 - Sat 02 Jan 09:00+01\n\
             Fri 29 Jan 18:00+01 - Sat 06 Feb 09:00+01\n\
             Fri 26 Feb 18:00+01 - Sat 06 Mar 09:00+01",
        ),
    ] {
        let window = window(from, until, "Europe/Berlin");
        assert_eq!(agenda(&window, "2026-12-01T12:00", "Europe/Berlin", 3), openings);
        assert!(!window.overlaps_itself() && window.misses_its_week().is_none(), "{from}");
    }
}

#[test]
fn a_needed_length_fits_into_the_shortest_opening() {
    for (from, to, most_hours) in [
        ("0 22 * * *", "0 7 * * *", 9),
        ("0 22 * * *", "0 7,23 * * Sun", 1),
        ("2031-12-24 18:00", "2031-12-26 18:00", 48),
    ] {
        let window = window(from, to, "Europe/Berlin");
        let most = Duration::from_hours(most_hours);
        assert_eq!(window.clone().needing(most).map(|window| window.needs()), Ok(Some(most)));
        assert_eq!(
            window.needing(most + Duration::from_secs(1)).unwrap_err().part,
            WindowPart::For
        );
    }
}

#[test]
fn a_window_that_never_works_is_refused() {
    for (from, until, part) in [
        ("0 8 30 2 *", "1h", WindowPart::From),
        ("0 8 * * *", "0 8 31 4 *", WindowPart::To),
        ("0 8 * * *", "0 0 8 * * *", WindowPart::To),
        ("0 8 * * *", "0s", WindowPart::For),
        ("0 8 * * *", "367d", WindowPart::For),
        ("0 8 * *", "1h", WindowPart::From),
        ("0 8 * * *", "2027-12-24 18:00", WindowPart::To),
        ("2026-12-31 18:00", "2026-01-01 04:00", WindowPart::To),
        ("2026-12-31 18:00", "2026-12-31 18:00", WindowPart::To),
        ("2026-12-31 18:00", "2028-01-02 04:00", WindowPart::To),
        ("0 8 * * *", "0 25 * * *", WindowPart::To),
    ] {
        assert_eq!(Window::parse(from, until, "UTC").unwrap_err().part, part, "{from} {until}");
    }
}

#[test]
fn overlaps_of_a_window_with_itself_are_found_on_any_day() {
    for (from, until, overlaps) in [
        ("0 8 * * *", "24h", false),
        ("0 8 * * *", "24h1m", true),
        // A month of 28 days, and one of 29 in a leap year.
        ("0 8 1 * *", "28d", false),
        ("0 8 1 * *", "29d", true),
        ("0 8 1 1 *", "365d", false),
        ("0 8 1 1 *", "366d", true),
        ("*/5 * 1,31 * *", "5m", false),
        ("*/5 * 1,31 * *", "6m", true),
        // Openings far apart within a day, and one minute apart across midnight.
        ("0,59 0,23 * * *", "1m", false),
        ("0,59 0,23 * * *", "2m", true),
        ("0,59 0,23 1 * *", "2m", false),
        ("0 8,20 * * *", "0 12,23 * * *", false),
        ("0 8,20 * * *", "0 12 * * *", true),
        ("0 8,20 * * *", "0 12,23 * * Mon-Sat", true),
        ("0 8 * * Mon", "0 7 * * Mon", false),
        ("0 8 * * Mon,Tue", "0 7 * * Mon", true),
        ("* * * * * *", "1s", false),
    ] {
        assert_eq!(window(from, until, "UTC").overlaps_itself(), overlaps, "{from} {until}");
    }

    // Exceptions with a year only hide the overlap until they have passed.
    let years = Except::Dates { first: Date::new(2026, 1, 1).unwrap(), last: Date::MAX };
    let spec = WindowSpec {
        from: "0 8 * * *",
        until: Until::For(Duration::from_secs(30 * 3600)),
        except: vec![years],
        zone: TimeZone::UTC,
    };
    assert!(Window::new(spec).unwrap().overlaps_itself());
}

#[test]
fn a_clock_change_may_push_an_opening_into_the_previous_one() {
    let found = |zone_name: &str, from: &str, until: &str, first: &str, last: &str| {
        let window = window(from, until, zone_name);
        assert!(!window.overlaps_itself(), "{from} {until} overlaps on every day");
        let overlap = window.clock_overlap(first.parse().unwrap(), last.parse().unwrap());
        overlap.map(|overlap| {
            assert!(window.open_at(overlap.opens).unwrap().opens < overlap.opens, "it is one");
            show(overlap.opens, zone_name)
        })
    };

    for (zone, from, until, opens) in [
        ("Europe/Berlin", "0 22 * * *", "23h30m", Some("Sun 28 Mar 22:00+02")),
        ("America/New_York", "0 22 * * *", "23h30m", Some("Sun 14 Mar 22:00-04")),
        ("America/Santiago", "0 22 * * *", "23h30m", Some("Sun 05 Sep 22:00-03")),
        ("Africa/Cairo", "0 8 * * Mon-Fri", "23h30m", Some("Fri 30 Apr 08:00+03")),
        // The clock changes by half an hour there.
        ("Australia/Lord_Howe", "0 22 * * *", "23h45m", Some("Sun 03 Oct 22:00+11")),
        ("Australia/Lord_Howe", "0 22 * * *", "23h30m", None),
        ("Europe/Berlin", "15,45 * * * *", "20m", Some("Sun 28 Mar 03:00+02")),
        // Openings are adjacent on that night or on all others, or none opens on a Sunday.
        ("Europe/Berlin", "0 22 * * *", "23h", None),
        ("Europe/Berlin", "0 0 * * *", "24h", None),
        ("Europe/Berlin", "0 8 * * Mon-Fri", "23h30m", None),
        // `to` is a time on the local clock.
        ("Europe/Berlin", "0 22 * * *", "30 21 * * *", None),
        ("Asia/Kolkata", "0 22 * * *", "23h30m", None),
    ] {
        let found = found(zone, from, until, "2026-11-28T12:00:00Z", "2028-01-02T12:00:00Z");
        assert_eq!(found.as_deref(), opens, "{zone} {from} {until}");
    }

    // In autumn the night is longer, so nothing overlaps.
    for (zone, first, last) in [
        ("Europe/Berlin", "2026-10-20T00:00:00Z", "2026-11-20T00:00:00Z"),
        ("America/New_York", "2026-10-20T00:00:00Z", "2026-11-20T00:00:00Z"),
        ("America/Santiago", "2027-03-20T00:00:00Z", "2027-04-20T00:00:00Z"),
    ] {
        assert_eq!(found(zone, "0 22 * * *", "23h30m", first, last), None, "{zone}");
    }
}

#[test]
fn a_window_inside_the_skipped_hour_does_not_open_that_night() {
    for (zone, from, to, never_shown) in [
        ("Europe/Berlin", "15 2 * * *", "45 2 * * *", Some("2027-03-28T02:15:00")),
        ("Europe/Berlin", "0 2 * * *", "0 3 * * *", Some("2027-03-28T02:00:00")),
        ("Europe/Berlin", "*/20 1,2 * * *", "10-50/20 1,2 * * *", Some("2027-03-28T02:00:00")),
        ("Australia/Lord_Howe", "5 2 * * *", "25 2 * * *", Some("2027-10-03T02:05:00")),
        ("America/Santiago", "0 0 * * *", "30 0 * * *", Some("2027-09-05T00:00:00")),
        // Open before or after the gap, or only on other days.
        ("Europe/Berlin", "45 1 * * *", "45 2 * * *", None),
        ("Europe/Berlin", "0 2 * * *", "1 3 * * *", None),
        ("Europe/Berlin", "15 2 * * Mon-Fri", "45 2 * * *", None),
        ("Europe/Berlin", "15 2 * * *", "30m", None),
        ("Asia/Kolkata", "15 2 * * *", "45 2 * * *", None),
    ] {
        let first = "2026-11-28T12:00:00Z";
        let last = "2028-01-02T12:00:00Z";
        let window = window(from, to, zone);
        let skipped = window.clock_skips(first.parse().unwrap(), last.parse().unwrap());
        assert_eq!(skipped, never_shown.map(|at| at.parse().unwrap()), "{zone} {from} {to}");
    }
}

#[test]
fn a_window_on_29_february_is_valid() {
    let leap = window("0 8 29 2 *", "1h", "UTC");
    let now = at("2026-11-28T12:00", "UTC");
    assert!(!leap.opens_from(now) && !leap.is_excepted_from(now));
    assert_eq!(leap.next_beyond_horizon(now), Some(at("2028-02-29T08:00", "UTC")));
    assert!(leap.opens_from(at("2027-03-01T12:00", "UTC")));
}
