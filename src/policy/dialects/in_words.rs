//! Suggests the notation for a schedule or a date in English words: `first saturday`,
//! `31 Dec 2026 20:00`.

use jiff::civil::Time;

use super::time_at_end;

const FILLERS: [&str; 8] = ["every", "each", "on", "at", "of", "in", "the", "month"];
const MONTHS: [&str; 12] =
    ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const PLACES: [(&str, &str, &str); 6] = [
    ("first", "1st", "1"),
    ("second", "2nd", "2"),
    ("third", "3rd", "3"),
    ("fourth", "4th", "4"),
    ("fifth", "5th", "5"),
    ("last", "last", "L"),
];
/// The time in a suggestion for a text without one.
const EXAMPLE: Time = Time::constant(9, 0, 0, 0);

/// The cron expression for `last friday of the month` or `weekdays at 8:00`.
pub(super) fn schedule(text: &str, weekday: fn(&str) -> Option<&'static str>) -> Option<String> {
    let (words, time) = words_and_time(text);
    let days = match words.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["day" | "daily"] => "*".to_owned(),
        ["weekday" | "weekdays"] => "Mon-Fri".to_owned(),
        ["weekend" | "weekends"] => "Sat,Sun".to_owned(),
        [day] => weekday(day).or_else(|| weekday(day.strip_suffix('s')?))?.to_owned(),
        [place, day] => {
            let (.., place) =
                PLACES.iter().find(|(word, short, _)| [*word, *short].contains(&place))?;
            format!("{}#{place}", weekday(day)?)
        }
        _ => return None,
    };
    Some(format!("{} {} * * {days}", time.minute(), time.hour()))
}

/// `2026-12-31 20:00` for `31 Dec 2026 20:00` or `December 31st, 2026 8 pm`.
pub(super) fn date(text: &str) -> Option<String> {
    let (words, time) = words_and_time(text);
    let [first, second, year] = &words[..] else { return None };
    let month = |word: &str| MONTHS.iter().position(|month| word.starts_with(month));
    let (month, day) = month(first).zip(Some(second)).or_else(|| month(second).zip(Some(first)))?;
    let day: u8 = day.trim_end_matches(|c: char| !c.is_ascii_digit()).parse().ok()?;
    Some(format!("{year}-{:02}-{day:02} {}", month + 1, time.strftime("%H:%M")))
}

/// The words that matter, in lower case, and the time of day at their end.
fn words_and_time(text: &str) -> (Vec<String>, Time) {
    let text = text.to_lowercase().replace(',', " ");
    let words: Vec<&str> = text.split_whitespace().filter(|word| !FILLERS.contains(word)).collect();

    let (before, time) =
        time_at_end(&words).map_or((words.len(), EXAMPLE), |(before, read)| (before, read.time));
    (words[..before].iter().map(|word| (*word).to_owned()).collect(), time)
}
