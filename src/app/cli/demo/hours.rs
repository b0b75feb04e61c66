//! The end of a demo: the hours of each host as bars, what their sleep has saved, and what the
//! votes have cost.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, list};
use spot_model::HostName;
use spot_planner::ledger::OnKind;
use spot_planner::status::week::{self, CauseTotal, HostWeek, Week};
use spot_planner::status::{ClusterHistory, EntryKind, Published, Savings};
use spot_service::journal::{HistoryFilter, Journal};
use spot_sim::Tally;

use super::page;
use crate::terminal::output::{self, Console, Style, display_width, escaped};

const DAY: Duration = Duration::from_hours(24);
/// A bar has a sign for each half hour of the last day.
const CELL: Duration = Duration::from_mins(30);
const CELLS: u32 = 48;
const CELLS_PER_LABEL: usize = 12;
const LEGEND: &str = "█ schedule  ▓ requested  ▒ quorum  ░ other reasons  · off";

/// The hours of all hosts in the last days, by the journal.
pub fn week(journal: &Journal, published: &Published) -> anyhow::Result<Week> {
    let since = Week::journal_since(published.status.at);
    let kinds = EntryKind::OF_TIMELINE;
    let filter = HistoryFilter { since: Some(since), kinds, ..HistoryFilter::default() };
    let entries = journal.history(&filter).map_err(crate::connect::journal_error)?;

    let past = ClusterHistory::of(since, entries.iter().map(|stored| (stored.at, &stored.entry)));
    Ok(Week::of(published, &past.on_times, None))
}

/// The hosts that could not sleep because waking them has not been tested.
pub fn kept_on_untested(week: &Week) -> Vec<HostName> {
    let is_untested = |cause: &CauseTotal| cause.code == BlockCode::Unproven.as_str();
    week.hosts
        .iter()
        .filter(|hours| hours.causes.iter().any(is_untested))
        .map(|hours| hours.host.clone())
        .collect()
}

/// The [`bars`] with their title and legend.
pub fn chart(console: &Console, week: &Week, tally: &Tally, played: &Range<Timestamp>) -> String {
    let title = if played.start + DAY < played.end {
        "When each host was on during the last day, and its total hours on"
    } else {
        "Hours on"
    };
    format!(
        "\n{}\n{}  {}\n",
        console.style(Style::Bold, title),
        bars(console, week, tally, played),
        console.style(Style::Dim, LEGEND)
    )
}

/// The bars of the last day that was `played`. The hours beside them are those of the whole demo.
pub fn bars(console: &Console, week: &Week, tally: &Tally, played: &Range<Timestamp>) -> String {
    let Range { start, end } = *played;
    let from = start.max(end - CELL * CELLS);
    let cells: Vec<_> =
        (0..CELLS).map(|nth| from + CELL * nth).take_while(|cell| *cell + CELL / 2 < end).collect();

    let name = |hours: &HostWeek| escaped(hours.host.as_str());
    let width = week.hosts.iter().map(|hours| display_width(&name(hours))).max().unwrap_or(0);

    let mut axis = String::new();
    for cell in cells.iter().step_by(CELLS_PER_LABEL) {
        axis += &format!("{:CELLS_PER_LABEL$}", console.local(*cell).strftime("%H:%M").to_string());
    }

    let mut out = format!("  {:width$}  {}\n", "", console.style(Style::Dim, axis.trim_end()));
    for hours in &week.hosts {
        let bar: String = cells.iter().map(|cell| sign(hours, *cell + CELL / 2)).collect();
        let on = Duration::from_secs(tally.awake_seconds(&hours.host)).as_secs_f64() / 3600.0;
        out += &format!("  {:width$}  {bar}  {on:4.1} h\n", name(hours));
    }
    out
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
    let off = Duration::from_secs(savings.total.asleep_seconds.unwrap_or(0));
    let off = format!("The hosts' times off add up to {:.1} h", off.as_secs_f64() / 3600.0);
    let (Some(kwh), Some(money), Some(currency)) =
        (savings.total.kwh, savings.total.money, &savings.currency)
    else {
        return format!("{off}. With `watts:` in the policy, spot also counts energy and money.");
    };

    let saved =
        format!("{off}, and saved {:.2} kWh, or {:.2} {currency}", kwh.number(), money.number());
    match a_year(money.number(), currency, length) {
        Some(yearly) => format!("{saved} ({yearly})."),
        None => format!("{saved}."),
    }
}

/// `55 EUR a year`, if `money` was counted for at least a day.
fn a_year(money: f64, currency: &str, length: Duration) -> Option<String> {
    if length < DAY {
        return None;
    }
    Some(format!("{:.0} {currency} a year", money * (DAY * 365).div_duration_f64(length)))
}

/// What `kwh` within `length` are worth in a year. Less than a day is not extrapolated.
pub fn value_of(kwh: f64, length: Duration) -> String {
    let money = kwh * f64::from(page::PRICE_MILLIONTHS) / 1e6;
    a_year(money, &page::price().currency, length).unwrap_or_else(|| format!("{kwh:.2} kWh"))
}

pub fn print_bold(console: &Console, sentence: &str) -> anyhow::Result<()> {
    for line in console.wrapped("", "", sentence).lines() {
        output::line(&console.style(Style::Bold, line))?;
    }
    Ok(())
}

pub fn untested_wakes(untested: &[HostName]) -> Option<String> {
    let hosts = list(untested.iter().map(|host| escaped(host.as_str())));
    let them = if untested.len() == 1 { "it" } else { "them" };
    (!untested.is_empty()).then(|| {
        format!(
            "{hosts} could not sleep, because waking {them} has not been tested. To simulate a \
             tested host, give it a `mac` and `wake: {{ proven: true }}` in the policy."
        )
    })
}

/// How the demo presents the remedy for hosts that are on only for the quorum.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum VoteRemedy {
    /// Both remedies are named, because both suit the built-in cluster.
    VotesOrQDevice,
    /// `spot quorum --advise` is named, because what is safe depends on storages and HA.
    Advice,
}

/// How long hosts were on only for the quorum within `length`, and what that has cost.
pub fn cost_of_votes(
    week: &Week,
    published: &Published,
    remedy: VoteRemedy,
    length: Duration,
) -> Option<String> {
    let mut voters = Vec::new();
    let mut hours = 0.0;
    let mut kwh = Some(0.0);
    for host in &week.hosts {
        // A cause has no remedy if guests would keep the host on anyway.
        let is_avoidable =
            |cause: &&CauseTotal| cause.kind == OnKind::Vote && !cause.remedy.is_empty();
        let seconds = host.causes.iter().filter(is_avoidable).map(|cause| cause.seconds).sum();
        let on = Duration::from_secs(seconds).as_secs_f64() / 3600.0;
        if on < 1.0 {
            continue;
        }

        voters.push(escaped(host.host.as_str()));
        hours += on;
        let watts = published.policy.as_ref()?.host(&host.host)?.watts.figures;
        kwh = kwh.zip(watts).map(|(kwh, watts)| kwh + on * (watts.idle - watts.off) / 1000.0);
    }

    let (were, their) = match voters.len() {
        0 => return None,
        1 => ("was", "its vote"),
        _ => ("were", "their votes"),
    };
    let counted = length.min(DAY * week::DAYS);
    let period = if counted < length { " of the last week" } else { "" };
    let fact = format!(
        "{} {were} on for {hours:.1} h{period} only because the cluster needed {their}.",
        list(&voters)
    );

    let amount =
        kwh.map_or("these hours".to_owned(), |kwh| format!("another {}", value_of(kwh, counted)));
    Some(match remedy {
        VoteRemedy::VotesOrQDevice => {
            format!("{fact} More votes for the always-on host or a QDevice would save {amount}.")
        }
        VoteRemedy::Advice => {
            format!("{fact} `spot quorum --advise` shows how to save {amount}.")
        }
    })
}
