//! The end of a demo: the hours of each host as bars, and what their sleep has saved.

use std::time::Duration;

use jiff::Timestamp;
use spot_planner::ledger::OnKind;
use spot_planner::status::week::{HostWeek, Week};
use spot_planner::status::{ClusterHistory, EntryKind, Published, Savings};
use spot_service::journal::{HistoryFilter, Journal};
use spot_sim::Tally;

use crate::terminal::output::{Console, Style, display_width, escaped};

/// A bar has a sign for each half hour of the last day.
const CELL: Duration = Duration::from_mins(30);
const CELLS: u32 = 48;
const CELLS_PER_LABEL: usize = 12;
const LEGEND: &str = "█ schedule  ▓ asked for  ▒ vote  ░ other reasons  · off";

/// The hours of all hosts in the last days, by the journal.
pub fn week(journal: &Journal, published: &Published) -> anyhow::Result<Week> {
    let since = Week::journal_since(published.status.at);
    let kinds = EntryKind::OF_TIMELINE;
    let filter = HistoryFilter { since: Some(since), kinds, ..HistoryFilter::default() };
    let entries = journal.history(&filter).map_err(crate::connect::journal_error)?;
    let past = ClusterHistory::of(since, entries.iter().map(|stored| (stored.at, &stored.entry)));
    Ok(Week::of(published, &past.on_times, None))
}

/// The bars of the last day before `end`. The hours beside them are those of the whole demo.
pub fn bars(
    console: &Console,
    week: &Week,
    tally: &Tally,
    start: Timestamp,
    end: Timestamp,
) -> String {
    let from = start.max(end - CELL * CELLS);
    let cells = (0..CELLS).map(|nth| from + CELL * nth).take_while(|cell| *cell + CELL / 2 < end);
    let cells = Vec::from_iter(cells);
    let name = |hours: &HostWeek| escaped(hours.host.as_str());
    let width = week.hosts.iter().map(|hours| display_width(&name(hours))).max().unwrap_or(0);
    let title = if from > start { "The last day, and the hours on in all" } else { "Hours on" };
    let mut axis = String::new();
    for cell in cells.iter().step_by(CELLS_PER_LABEL) {
        axis += &format!("{:CELLS_PER_LABEL$}", console.local(*cell).strftime("%H:%M").to_string());
    }
    let mut out = format!("\n{}\n", console.style(Style::Bold, title));
    out += &format!("  {:width$}  {}\n", "", console.style(Style::Dim, axis.trim_end()));
    for hours in &week.hosts {
        let bar = String::from_iter(cells.iter().map(|cell| sign(hours, *cell + CELL / 2)));
        let on = Duration::from_secs(tally.awake_seconds(&hours.host)).as_secs_f64() / 3600.0;
        out += &format!("  {:width$}  {bar}  {on:4.1} h\n", name(hours));
    }
    out + &format!("  {:width$}  {}\n", "", console.style(Style::Dim, LEGEND))
}

fn sign(hours: &HostWeek, at: Timestamp) -> char {
    let period = hours.past.iter().find(|period| (period.from..period.until).contains(&at));
    match period.map(|period| period.kind) {
        None => '·',
        Some(OnKind::AlwaysOn | OnKind::Schedule) => '█',
        Some(OnKind::Person) => '▓',
        Some(OnKind::Vote) => '▒',
        Some(_) => '░',
    }
}

/// What was saved within `length`, compared with hosts that idle instead of sleeping.
pub fn saved(savings: &Savings, length: Duration) -> String {
    const DAY: Duration = Duration::from_hours(24);
    let off = Duration::from_secs(savings.total.asleep_seconds.unwrap_or(0));
    let off = format!("Hosts were off for {:.1} h", off.as_secs_f64() / 3600.0);
    let (Some(kwh), Some(money), Some(currency)) =
        (savings.total.kwh, savings.total.money, &savings.currency)
    else {
        return format!("{off}. With `watts:` in the policy, spot also counts energy and money.");
    };
    let saved =
        format!("{off} and saved {:.2} kWh, or {:.2} {currency}", kwh.number(), money.number());
    if length < DAY {
        return format!("{saved}.");
    }
    let a_year = money.number() * (DAY * 365).div_duration_f64(length);
    format!("{saved} ({a_year:.0} {currency} a year).")
}
