//! `spot history --week`: the calendar of each host in letters, and the hours of each cause.

use jiff::Timestamp;
use spot_messages::phrase;
use spot_planner::ledger::OnKind;
use spot_planner::status::week::{CauseTotal, DAYS, HostWeek, Week, days, kind_name};

use crate::terminal::output::{Console, Style, escaped, table};

/// A day of the calendar has a letter for each half hour.
const CELLS: i32 = 48;

pub fn show(console: &Console, week: &Week) -> String {
    let mut out = format!(
        "Why each host was on in the past {DAYS} days, and the plan for the next {DAYS}:\n\n"
    );
    for host in &week.hosts {
        out += &format!("{}\n", console.style(Style::Bold, host.host.as_str()));
        // A host that is always on gets no calendar, which would be one letter throughout.
        if !host.planned.iter().any(|period| period.kind == OnKind::AlwaysOn) {
            out += &calendar(console, week, host);
        }

        let rows = causes(host).into_iter().map(|total| {
            let sentence = console.localised(&escaped(&total.sentence));
            let energy = total.energy().unwrap_or_default();
            vec![format!("  {}", letter(total.kind)), total.hours(), energy, sentence]
        });
        out += &table(console, &rows.collect::<Vec<_>>());
        out.push('\n');
    }

    let legend = week
        .kinds()
        .into_iter()
        .map(|kind| format!("{} {}", letter(kind), kind_name(kind)))
        .collect::<Vec<_>>()
        .join(", ");
    let mut paragraph = |text: &str| out += &console.paragraph("", "  ", text);
    if !legend.is_empty() {
        let blank = if week.unobserved.is_empty() {
            ""
        } else {
            ", and a blank means that spot did not run"
        };
        paragraph(&format!("{legend}. Lower-case letters are planned. A dot means off{blank}."));
    }
    if week.hosts.iter().flat_map(|host| &host.planned).any(|period| period.kind == OnKind::Upkeep)
    {
        paragraph(&phrase!(WEEK, "backup_wakes"));
    }
    if week.hosts.iter().flat_map(|host| &host.planned).any(|period| period.open) {
        paragraph(&format!("? {}.", super::agenda::MAYBE_ON_LEGEND));
    }

    match &week.saves_most {
        Some(change) => {
            let title = phrase!(WEEK, "saves_most/title");
            let sentence = escaped(&change.sentence);
            paragraph(&format!("{title}: {}", console.localised(&sentence)));
            paragraph(&format!("→ {}", escaped(&change.remedy)));
        }
        None if week.hosts.iter().all(|host| host.past.is_empty()) => {
            paragraph(&phrase!(WEEK, "unknown"));
        }
        None => paragraph(&phrase!(WEEK, "nothing_to_save")),
    }

    out
}

/// The causes of a host's hours. The minutes around its wakes and power-offs count as one.
fn causes(host: &HostWeek) -> Vec<CauseTotal> {
    let (switching, mut causes): (Vec<CauseTotal>, Vec<CauseTotal>) =
        host.causes.iter().cloned().partition(|total| total.kind == OnKind::Switching);
    causes.extend(switching.first().map(|first| CauseTotal {
        sentence: "before a schedule starts, or before a power-off".to_owned(),
        seconds: switching.iter().map(|total| total.seconds).sum(),
        watt_hours: switching.iter().map(|total| total.watt_hours).sum(),
        ..first.clone()
    }));
    causes
}

fn calendar(console: &Console, week: &Week, host: &HostWeek) -> String {
    let mut out = format!("{:10}{:12}{:12}{:12}18\n", "", "00", "06", "12");
    for (day, end) in days(week, console.local(week.at).time_zone()) {
        let begin = day.timestamp();
        let cell = end.duration_since(begin) / CELLS;
        let middles = (0..CELLS).map(|nth| begin + cell * nth + cell / 2);
        let cells: String = middles.map(|middle| cell_at(week, host, middle)).collect();
        let today = if (begin..end).contains(&week.at) { "  today" } else { "" };
        if cells.trim().is_empty() {
            continue;
        }

        let line = format!("  {:8}{cells}{today}", day.strftime("%a %d").to_string());
        out += &format!("{}\n", line.trim_end());
    }
    out
}

fn cell_at(week: &Week, host: &HostWeek, at: Timestamp) -> char {
    let periods = if at < week.at { &host.past } else { &host.planned };
    match periods.iter().find(|period| (period.from..period.until).contains(&at)) {
        Some(period) if at < week.at => letter(period.kind),
        Some(period) if period.open => '?',
        Some(period) => letter(period.kind).to_ascii_lowercase(),
        None if week.covers(at) => '.',
        None => ' ',
    }
}

fn letter(kind: OnKind) -> char {
    match kind {
        OnKind::AlwaysOn => 'O',
        OnKind::Schedule => 'S',
        OnKind::Upkeep => 'K',
        OnKind::Person => 'R',
        OnKind::InUse => 'U',
        OnKind::Guests => 'G',
        OnKind::Vote => 'Q',
        OnKind::Blocked => 'B',
        OnKind::LeftAlone => 'L',
        OnKind::Switching => '~',
    }
}
