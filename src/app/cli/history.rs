//! `spot history`: what its options ask for, and its text.

use spot_planner::status::EntryView;
use spot_service::HistoryRequest;
use spot_service::journal::ENTRIES_AT_MOST;

use super::HistoryArgs;
use crate::terminal::output::{self, Console, Style, escaped};

/// The number of lines without `--last` and `--since`.
const USUAL_LINES: u32 = 200;

pub fn request(args: &HistoryArgs) -> anyhow::Result<HistoryRequest> {
    let console = Console::stdout(crate::now());
    let now = console.local(console.now);
    let since =
        args.since.map(|since| since.before(&now)).transpose().map_err(anyhow::Error::msg)?;
    let usual_limit = if since.is_some() { ENTRIES_AT_MOST } else { USUAL_LINES };

    Ok(HistoryRequest {
        host: args.host.clone(),
        since,
        limit: Some(args.last.unwrap_or(usual_limit)),
        only_events: !args.verbose && !args.output.json,
    })
}

/// A note if nothing was found, or if the lines do not reach back as far as `--since`.
pub fn remark(args: &HistoryArgs, wanted: &HistoryRequest, lines: usize) -> Option<String> {
    if lines > 0 {
        let is_cut = args.last.is_none() && lines >= ENTRIES_AT_MOST as usize;
        return is_cut.then(|| format!("Only the newest {lines} lines are shown."));
    }

    let console = Console::stdout(crate::now());
    let since = wanted.since.map(|at| format!(" since {}", console.when(at))).unwrap_or_default();
    match &wanted.host {
        Some(host) => Some(format!(
            "The journal has nothing about {host}{since}; spot status lists the hosts."
        )),
        None if args.output.json => None,
        None => Some(format!("Nothing has happened{since}.")),
    }
}

/// One line for each event, under the heading of its day.
pub fn events(console: &Console, entries: &[EntryView]) -> String {
    let time = |entry: &EntryView, form: &str| console.local(entry.at).strftime(form).to_string();
    let date = |entry: &EntryView| time(entry, "%A, %-d %B %Y");

    let mut days = Vec::new();
    for day in entries.chunk_by(|entry, next| date(entry) == date(next)) {
        let heading = console.style(Style::Bold, &date(&day[0]));
        let rows: Vec<_> =
            day.iter().map(|entry| vec![time(entry, "%H:%M"), sentence(console, entry)]).collect();
        days.push(format!("{heading}\n{}", output::table(console, &rows)));
    }
    days.join("\n")
}

/// One line for each entry, with its full time.
pub fn every_entry(console: &Console, entries: &[EntryView]) -> String {
    let row = |entry: &EntryView| vec![console.stamp(entry.at), sentence(console, entry)];
    output::table(console, &entries.iter().map(row).collect::<Vec<_>>())
}

/// Times in a sentence are shown relative to its entry.
fn sentence(console: &Console, entry: &EntryView) -> String {
    console.clone().at(entry.at).localised(&escaped(&entry.describe()))
}
