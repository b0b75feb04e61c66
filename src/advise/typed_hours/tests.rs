//! Known hours are written in each notation, and must be read as those hours.

use jiff::civil::{Time, time};

use super::HourRange;
use crate::answers::HostHours;
use crate::weekdays::Weekdays;

const DAYS: [&str; 7] =
    ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];

fn half_hours() -> impl Iterator<Item = Time> {
    (0..48).map(|half_hour| time(half_hour / 2, half_hour % 2 * 30, 0, 0))
}

/// The ways to write this range that have only one meaning.
fn notations_of_times(from: Time, until: Time) -> Vec<String> {
    let written = |start: &str, dash: &str, end: &str| {
        format!("{}{dash}{}", from.strftime(start), until.strftime(end))
    };
    let mut notations = vec![
        written("%H:%M", "-", "%H:%M"),
        written("%H.%M", "-", "%H.%M"),
        written("from %H:%M", " until ", "%H:%M"),
        written("%-I:%M %P", " to ", "%-I:%M %P"),
        written("%-I.%M%p", "-", "%-I.%M%p"),
    ];

    let is_clear = [from, until].iter().any(|time| !(1..=12).contains(&time.hour()));
    notations.extend(is_clear.then(|| written("%-H:%M", " – ", "%-H:%M")));

    // Beside an `am` or `pm`, `11:00` is on the twelve-hour clock too.
    if !(10..=12).contains(&until.hour()) {
        notations.push(written("%-I:%M%P", "-", "%H:%M"));
    }

    let is_short = from.duration_until(until).as_mins().rem_euclid(24 * 60) <= 12 * 60;
    if is_short {
        notations.push(written("%-I:%M", "-", "%-I:%M%P"));
        notations.push(written("%-I:%M%P", "-", "%-I:%M"));
    }

    if from.minute() == 0 && until.minute() == 0 {
        notations.push(written("%-I%P", "-", "%-I %P"));
        notations.extend(is_short.then(|| written("%-I", "-", "%-I%P")));
        notations.extend(is_clear.then(|| written("%-H", "-", "%-H")));
        notations.extend((until.hour() < 10).then(|| written("%H", "-", "%H")));
    }

    match (until.hour(), until.minute()) {
        (0, 0) => notations.extend(["24:00", "24", "midnight"].map(|end| written("%R", "-", end))),
        (12, 0) => notations.push(written("%-I:%M %P", " to ", "noon")),
        _ => {}
    }
    notations
}

/// Each range of days, also across the end of the week, with the ways to write it.
fn notations_of_days() -> Vec<(Weekdays, String)> {
    let mut notations = vec![
        (Weekdays::ALL, "daily".to_owned()),
        (Weekdays::of(0..5), "weekdays".to_owned()),
        (Weekdays::of(5..7), "weekends".to_owned()),
    ];
    for first in 0..7 {
        for last in first..first + 7 {
            let long: Vec<&str> = (first..=last).map(|day| DAYS[day % 7]).collect();
            let short: Vec<&str> = long.iter().map(|name| &name[..3]).collect();
            let written = [
                format!("{}-{}", short[0], short[last - first]),
                format!("{}..{}", short[0], short[last - first]).to_lowercase(),
                format!("{} to {}", long[0], long[last - first]),
                short.join(","),
                short.join(" & "),
                long.join(" and "),
            ];
            notations.extend(written.map(|text| (Weekdays::of(first..=last), text)));
        }
    }
    notations
}

/// Checks every way to say that a host is on, or off, in this range.
fn assert_is_read(days: &str, times: &str, range: HourRange) {
    let on = HostHours::on(vec![range]);
    let off = HostHours::Off { days: range.days, from: range.from, until: range.until };
    for (text, meant) in [
        (format!("on {days} {times}"), &on),
        (format!("On on {days}: {times}"), &on),
        (format!("{days} on {times}"), &on),
        (format!("{days} {times}"), &off),
        (format!("off {days}: {times}"), &off),
        (format!("off on {days} {times}"), &off),
        (format!("on {days} off {times}"), &off),
    ] {
        assert_eq!(text.parse().as_ref(), Ok(meant), "{text}");
    }
}

#[test]
fn all_times_are_read_in_each_notation() {
    let mut all_days = notations_of_days().into_iter().cycle();
    for from in half_hours() {
        for until in half_hours().filter(|until| *until != from) {
            for (times, (days, names)) in notations_of_times(from, until).iter().zip(&mut all_days)
            {
                assert_is_read(&names, times, HourRange { days, from, until });
            }
        }
    }
}

#[test]
fn all_days_are_read_in_each_notation() {
    for (days, names) in notations_of_days() {
        for times in ["all day", "0-24", "00:00-midnight"] {
            assert_is_read(&names, times, HourRange { days, from: Time::MIN, until: Time::MIN });
        }

        let days = Weekdays::of(days.numbers().into_iter().map(|day| day + 1));
        let night = HourRange { days, from: Time::MIN, until: time(3, 0, 0, 0) };
        assert_is_read(&names, "24:00-03:00", night);
    }
}

#[test]
fn several_ranges_are_read_with_each_separator() {
    for separator in [" ", ",", ", ", "; ", " and ", " & "] {
        let ranges = ["Fri 24:00-03:00", "07:00-09:00", "5-11pm", "Sun all day", "on Mon 19-1"];
        let hours: HostHours = format!("on {}", ranges.join(separator)).parse().unwrap();
        assert_eq!(
            hours.to_string(),
            "on Sat 00:00-03:00, Fri 07:00-09:00, Fri 17:00-23:00, Sun 00:00-24:00, Mon 19:00-01:00"
        );
    }
}

#[test]
fn a_refusal_names_the_part_that_is_wrong() {
    for (text, said) in [
        ("on Mon-Fri 9-5", "write `09:00-17:00`, `21:00-05:00` or `09:00-05:00`"),
        ("on 9:30-5:30", "write `09:30-17:30`, `21:30-05:30` or `09:30-05:30`"),
        ("on 5-11", "write `05:00-11:00` or `17:00-23:00`"),
        ("on 9-12", "write `09:00-12:00` or `21:00-24:00`"),
        ("off 7:30-midnight", "write `07:30-24:00` or `19:30-24:00`"),
        ("on 8:30-5", "`8:30-5` is ambiguous"),
        ("on 7 to midnight", "write `07:00-24:00` or `19:00-24:00`"),
        ("off Sat midnight-6", "write `00:00` or `24:00`"),
        ("off 01-07, 13-15", "only `on` takes"),
        ("on Mon-Fri 19-1, off Sat 9-12", "`on` and `off` cannot be mixed"),
        ("on Mon-Fri 19-1, Sat", "no hours follow `sat`"),
        ("on 19-1 Mon-Fri", "no hours follow `mon-fri`"),
        ("on Sat,Mon-Fry 1-7", "`mon-fry` names no days"),
        ("on 25-3", "`25` is not a time of day"),
        ("on 9h-17h", "`9h` is not a time of day"),
        ("on 9.5-17", "`9.5` is not a time of day"),
        ("on 9-späť", "`späť` is not a time of day"),
        ("on 7:00", "`7:00` has no end"),
        ("on 01-02-03", "a `-` too many"),
        ("on 0-0", "`0-0` ends when it begins"),
        ("on 24-24", "`24-24` ends when it begins"),
        ("at night", "names no hours"),
        ("off at night", "`on demand` or `always on`"),
    ] {
        let why = text.parse::<HostHours>().expect_err(text);
        assert!(why.contains(said), "{text}: {why}");
    }
}
