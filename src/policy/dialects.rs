//! Recognises the syntax of other schedulers and suggests a cron expression: crontab lines with
//! their command, calendar events of systemd and PVE, Quartz with its year, `@daily`.
//!
//! Only calendar events with a time of day are accepted, because PVE's own jobs use them. For all
//! others the error names the syntax and the expression to write instead. The caller must check
//! that the suggestion is valid.

mod in_words;

use spot_yaml::reader::nearest;
use spot_yaml::times::{self, Spellings, TimeOfDay};
use spot_yaml::yaml::brief;

/// The syntax of a text, and the cron expression most likely meant.
pub(super) struct Suggestion {
    pub message: String,
    pub cron: String,
}

/// Every interpretation of `text` in another syntax, the most likely first.
pub(super) fn readings(text: &str) -> Vec<Suggestion> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let meant = |message: String, cron: Option<String>| Some(Suggestion { message, cron: cron? });
    let quoted = text.trim();
    let shown = brief(quoted);

    [
        meant("a field has a space in it".into(), without_inner_spaces(quoted)),
        meant("this is a time zone, which belongs under `timezone`".into(), without_zone(&words)),
        meant("this is a crontab's command".into(), without_command(&words)),
        meant("this is the user in a system's crontab".into(), without_user(&words)),
        meant(
            "a cron expression with seven fields: years are not accepted".into(),
            (words.len() == 7).then(|| words[..6].join(" ")),
        ),
        meant(
            format!("`{shown}` is a cloud provider's schedule, not a cron expression"),
            cloud_expression(quoted),
        ),
        meant(format!("`{shown}` is not accepted"), shorthand(quoted)),
        meant(
            format!("`{shown}` is a time of day in a form that is not accepted"),
            super::scalars::time_of_day(quoted)
                .map(|time| format!("{} {} * * *", time.minute(), time.hour())),
        ),
        meant(
            format!("`{shown}` is not an accepted way to write days and a time"),
            calendar_event(&words),
        ),
        meant(format!("`{shown}` is a schedule in words"), in_words::schedule(quoted, weekday)),
        meant(format!("`{shown}` is a date in words"), in_words::date(quoted)),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// The suggestion `cron` as days and a time, such as `Mon-Fri 08:00`, unless the person who wrote
/// `text` was using a crontab's syntax.
pub(super) fn in_style_of(text: &str, cron: String) -> String {
    if text.contains(['*', '?', '@']) {
        return cron;
    }
    as_days_and_time(&cron).filter(|event| pve_event(event).is_some()).unwrap_or(cron)
}

fn as_days_and_time(cron: &str) -> Option<String> {
    let [minute, hour, "*", "*", days] = cron.split(' ').collect::<Vec<_>>()[..] else {
        return None;
    };
    let time = format!("{:02}:{:02}", hour.parse::<u8>().ok()?, minute.parse::<u8>().ok()?);
    Some(if days == "*" { time } else { format!("{days} {time}") })
}

/// The cron expression of a calendar event that can mean only one thing: days of the week in
/// English, if any, and a time with a colon, or with `am` or `pm`.
pub(super) fn pve_event(text: &str) -> Option<String> {
    let converted = in_24_hours(text);
    let text = converted.as_deref().unwrap_or(text);
    let words: Vec<&str> = text.split_whitespace().collect();
    let (time, before) = words.split_last()?;

    let english = |days: &str| {
        let begins = |day: &str, name: &str| name.to_lowercase().starts_with(&day.to_lowercase());
        named_days(days).is_some()
            && days
                .split(|c: char| !c.is_alphabetic())
                .filter(|name| name.len() > 1)
                .all(|name| weekday(name).is_some_and(|day| begins(day, name)))
    };
    let every_year = |date: &str| date.starts_with("*-");
    let fits = match before {
        [] => true,
        [word] => english(word) || every_year(word),
        [days, date] => english(days) && every_year(date),
        _ => false,
    };

    let has_colons = (1..=2).contains(&time.matches(':').count());
    if fits && has_colons { calendar_event(&words) } else { None }
}

/// `Mon-Thu 21:00:00` for `Mon-Thu 21:00` or `Mon-Thu 9 pm`; `None` if `text` does not end in one
/// time of day.
fn in_24_hours(text: &str) -> Option<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let (days, read) = time_at_end(&words).filter(|(_, read)| !read.ends_day())?;
    Some(format!("{} {}", words[..days].join(" "), read.time))
}

/// The time of day in which `words` end, and the number of words before it. `8 pm` has two words.
fn time_at_end(words: &[&str]) -> Option<(usize, TimeOfDay)> {
    [2, 1].into_iter().find_map(|length| {
        let before = words.len().checked_sub(length)?;
        Some((before, TimeOfDay::read(&words[before..].join(" "), Spellings::Digits)?))
    })
}

/// Joins `Mon - Fri` or `Mon, Wed` into one field.
fn without_inner_spaces(text: &str) -> Option<String> {
    let mut closed = text.to_owned();
    for sign in ["-", ",", "/", "#"] {
        closed = closed.split(sign).map(str::trim).collect::<Vec<_>>().join(sign);
    }
    (closed != text).then_some(closed)
}

fn without_zone(words: &[&str]) -> Option<String> {
    let zoned = words.first()?.split_once('=').is_some_and(|(key, _)| key.ends_with("TZ"));
    zoned.then(|| words[1..].join(" "))
}

/// The five time fields of a crontab line that continues with a command or a user.
fn without_command(words: &[&str]) -> Option<String> {
    /// Commands without a path that are common in such lines.
    const KNOWN: &[&str] = &["poweroff", "reboot", "halt", "shutdown", "wakeonlan", "etherwake"];
    let sixth = *words.get(5)?;
    let is_field = sixth.chars().all(|c| c.is_ascii_digit() || "*?,-/#LW".contains(c));
    let is_path = !is_field && sixth.contains(['/', '.', '~', '$', '_', '=']);
    let is_comment = sixth.starts_with('#');
    let is_weekday = weekday(sixth.split(['-', ',', '#']).next()?).is_some();
    let has_arguments = words.len() > 6 && !is_field && !is_weekday;
    let is_command = is_path || is_comment || has_arguments || KNOWN.contains(&sixth);
    is_command.then(|| words[..5].join(" "))
}

/// The five time fields before a user, in the form of `/etc/crontab`.
fn without_user(words: &[&str]) -> Option<String> {
    let [_, _, _, _, _, user] = words else { return None };
    let named = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || matches!(c, '-' | '_');
    let plain = user.starts_with(|c: char| c.is_ascii_lowercase()) && user.chars().all(named);

    // `mno` is a misspelt day.
    let english = times::WEEKDAY_NAMES.into_iter().flat_map(|name| [name, &name[..3]]);
    let days = DAYS.iter().flat_map(|(_, others)| others.iter().copied()).chain(english);
    let day = user.split('-').any(|part| nearest(part, days.clone()).is_some());
    (plain && !day).then(|| words[..5].join(" "))
}

/// `cron(0 8 ? * MON-FRI *)`, as used by cloud schedulers: minutes first, the year last.
fn cloud_expression(text: &str) -> Option<String> {
    let inside = text.strip_prefix("cron(").and_then(|text| text.strip_suffix(')'));
    let words: Vec<&str> = inside.unwrap_or(text).split_whitespace().collect();
    let has_year = words.len() == 6 && words[2] == "?";
    if inside.is_none() && !has_year {
        return None;
    }
    Some(words.get(..5)?.join(" "))
}

/// In crontab the week begins on Sunday, in systemd on Monday.
fn shorthand(text: &str) -> Option<String> {
    let cron = match text.to_ascii_lowercase().as_str() {
        "@hourly" | "hourly" => "0 * * * *",
        "@daily" | "daily" | "@midnight" => "0 0 * * *",
        "@weekly" => "0 0 * * Sun",
        "weekly" => "0 0 * * Mon",
        "@monthly" | "monthly" => "0 0 1 * *",
        "@yearly" | "@annually" | "yearly" | "annually" => "0 0 1 1 *",
        _ => return None,
    };
    Some(cron.to_owned())
}

/// `mon..fri 08:00`, `Sat *-*-1..7 02:30:00`, `8..17:0/15`, `*/15`.
fn calendar_event(words: &[&str]) -> Option<String> {
    words.first()?;

    let mut weekdays = "*".to_owned();
    let mut month = "*".to_owned();
    let mut day = "*".to_owned();
    let mut hour = "0".to_owned();
    let mut minute = "0".to_owned();

    // A part that is given twice, or a year, would be lost in the translation.
    let count = |is: fn(&str) -> bool| words.iter().filter(|word| is(word)).count();
    if count(|word| named_days(word).is_some()) > 1
        || count(|word| word.contains(':')) > 1
        || count(|word| word.matches('-').count() > 1 && word.starts_with(char::is_numeric)) > 0
    {
        return None;
    }

    for word in words {
        if let Some(named) = named_days(word) {
            weekdays = named;
        } else if let [hours, minutes, rest @ ..] = &word.split(':').collect::<Vec<_>>()[..]
            && rest.iter().all(|seconds| seconds.bytes().all(|b| b == b'0'))
        {
            hour = numbers(hours, 23)?;
            minute = numbers(minutes, 59)?;
        } else if let [.., months, days] = &word.split('-').collect::<Vec<_>>()[..] {
            month = numbers(months, 12)?;
            day = numbers(days, 31)?;
        } else if word.contains('/') && words.len() == 1 {
            hour = "*".into();
            minute = numbers(word, 59)?;
        } else {
            return None;
        }
    }

    Some(format!("{minute} {hour} {day} {month} {weekdays}"))
}

/// Converts `mon..fri,sun` to `Mon-Fri,Sun`.
fn named_days(word: &str) -> Option<String> {
    let range = |part: &str| {
        if let Some((day, place)) = part.split_once('#') {
            return Some(format!("{}#{place}", weekday(day)?));
        }
        let ends: Option<Vec<&str>> =
            part.split("..").flat_map(|piece| piece.split('-')).map(weekday).collect();
        ends.filter(|ends| ends.len() <= 2).map(|ends| ends.join("-"))
    };
    word.split(',').map(range).collect::<Option<Vec<_>>>().map(|days| days.join(","))
}

/// Converts `08`, `8..17` or `0/15` to crontab's syntax.
fn numbers(text: &str, last: u8) -> Option<String> {
    let number = |text: &str| Some(text.parse::<u8>().ok()?.to_string());
    let convert = |part: &str| match (part.split_once('/'), part.split_once("..")) {
        (Some(("*" | "0" | "00", step)), _) => Some(format!("*/{}", number(step)?)),
        (Some((first, step)), _) => Some(format!("{}-{last}/{}", number(first)?, number(step)?)),
        (None, Some((first, end))) => Some(format!("{}-{}", number(first)?, number(end)?)),
        (None, None) if part == "*" => Some("*".into()),
        (None, None) => number(part),
    };
    text.split(',').map(convert).collect::<Option<Vec<_>>>().map(|parts| parts.join(","))
}

/// Each day in crontab's spelling, with the other names for which a message suggests it.
const DAYS: [(&str, &[&str]); 7] = [
    ("Sun", &["su", "so", "sonntag", "dim", "dimanche", "dom"]),
    ("Mon", &["mo", "montag", "lun", "lundi"]),
    ("Tue", &["tu", "di", "dienstag", "mar", "mardi"]),
    ("Wed", &["we", "mi", "mittwoch", "mer", "mercredi"]),
    ("Thu", &["th", "do", "donnerstag", "jeu", "jeudi"]),
    ("Fri", &["fr", "freitag", "ven", "vendredi"]),
    ("Sat", &["sa", "samstag", "sonnabend", "sam", "samedi"]),
];

/// The day of the week that a word means, in crontab's spelling.
pub(super) fn weekday(word: &str) -> Option<&'static str> {
    let word = word.trim_end_matches('.').to_lowercase();
    let english = times::weekday(&word);
    DAYS.iter()
        .find(|(day, others)| times::weekday(day) == english || others.contains(&word.as_str()))
        .map(|(day, _)| *day)
}
