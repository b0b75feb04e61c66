//! The parts of `spot advise` as a person reads them.

use spot_messages::{about, list, phrase};

use super::report::{NextStep, PolicyPart, SavingsPart};
use crate::advise::Home;
use crate::advise::choices::GuestGroup;
use crate::advise::needs::{HostNeeds, WindowText};
use crate::advise::trial::{OnFor, PlayedHost};
use crate::advise::votes::VoteAdvice;
use crate::cli::hints::adapt_commands;
use crate::cli::output::{Console, Style, plain, table};

/// The hours above the picture of a week, with two signs for each.
const HOURS: &str = "0     3     6     9     12    15    18    21    24";

fn title(console: &Console, text: &str) -> String {
    format!("\n{}\n", console.style(Style::Bold, &text.to_uppercase()))
}

/// A paragraph; `lead` stands before its first line.
fn text(console: &Console, lead: &str, text: &str) -> String {
    let indent = " ".repeat(lead.chars().count());
    console.wrapped(lead, &indent, &plain(&adapt_commands(text))) + "\n"
}

fn items(console: &Console, items: &[String]) -> String {
    items.iter().map(|item| text(console, "  - ", item)).collect()
}

pub(super) fn gaps(console: &Console, gaps: &[String]) -> String {
    if gaps.is_empty() {
        return String::new();
    }
    text(console, "", &phrase!(ADVISE, "gap")) + &items(console, gaps)
}

pub(super) fn needs(console: &Console, hosts: &[HostNeeds]) -> String {
    if hosts.is_empty() {
        return String::new();
    }
    let mut out = title(console, &phrase!(ADVISE, "title/needs"));
    out += &format!("  {}\n", console.style(Style::Dim, &phrase!(ADVISE, "legend")));
    for needs in hosts {
        let (host, days) = (&needs.name, needs.history_days);
        out += &format!(
            "\n  {}\n",
            console.style(Style::Bold, &phrase!(ADVISE, "history", host, days))
        );
        out += &format!("       {}\n", console.style(Style::Dim, HOURS));
        for day in &needs.week {
            out += &format!("  {}  {}\n", day.day, day.half_hours);
        }
        if !needs.windows.is_empty() {
            let window =
                |WindowText { from, length }: &WindowText| phrase!(ADVISE, "window", from, length);
            let (hours, windows) = (needs.hours_a_week, list(needs.windows.iter().map(window)));
            out += &text(console, "  ", &phrase!(ADVISE, "windows", hours, windows));
        } else if needs.renewed {
            out += &text(console, "  ", &phrase!(ADVISE, "windows/none", host));
        }
        out += &items(console, &needs.notes);
    }
    out
}

pub(super) fn votes(console: &Console, votes: &VoteAdvice) -> String {
    let (first, more) = votes.sentences.split_first().expect("something is always said");
    title(console, &phrase!(ADVISE, "title/votes"))
        + &text(console, "  ", first)
        + &items(console, more)
}

pub(super) fn guests_title(console: &Console) -> String {
    title(console, &phrase!(ADVISE, "title/guests"))
        + &text(console, "  ", &phrase!(ADVISE, "guests/calculated"))
}

/// Every group with what was chosen. `unasked`: some have no answer.
pub(super) fn guests(console: &Console, groups: &[GuestGroup], unasked: bool) -> String {
    if groups.is_empty() {
        return title(console, &phrase!(ADVISE, "title/guests"))
            + &text(console, "  ", &phrase!(ADVISE, "guests/none"));
    }
    let mut out = guests_title(console);
    for one in groups {
        out += &group(console, one);
        out += &text(console, "  ", &phrase!(ADVISE, "chosen", choice = one.chosen));
    }
    if unasked {
        out += &format!("\n{}", text(console, "  ", &phrase!(ADVISE, "chosen/unasked")));
    }
    out
}

pub(super) fn group(console: &Console, group: &GuestGroup) -> String {
    let mut out = "\n".to_owned();
    for one in &group.guests {
        out += &text(
            console,
            "  ",
            &phrase!(ADVISE, "guest", guest = one.label, host = group.host, why = one.why),
        );
    }
    let count = group.guests.len();
    let together = (count > 1).then(|| phrase!(ADVISE, "group/together", count));
    out += &text(console, "  ", &format!("{} {}", group.usage, together.unwrap_or_default()));
    let rows = group.choices.iter().map(|choice| {
        let commands = choice.commands.iter().map(|command| format!(" `{command}`"));
        let word = format!("    {}", console.style(Style::Bold, &choice.kind.to_string()));
        vec![word, plain(&(choice.sentence.clone() + &commands.collect::<String>()))]
    });
    out + &table(console, &rows.collect::<Vec<_>>())
}

pub(super) fn policy(console: &Console, policy: &PolicyPart) -> String {
    let indented = |line: &str| format!("  {}", plain(line)).trim_end().to_owned() + "\n";
    let mut out = title(console, &phrase!(ADVISE, "title/policy"));
    out.extend(policy.text.lines().map(indented));
    if !policy.notes.is_empty() {
        out += &format!("\n{}", text(console, "  ", &policy.notes.join(" ")));
    }
    out
}

fn on_for(host: &PlayedHost) -> String {
    let said = |(cause, hours): (&OnFor, &f64)| {
        let cause = match cause {
            OnFor::Windows => phrase!(ADVISE, "on_for/windows"),
            OnFor::Use => phrase!(ADVISE, "on_for/use"),
            OnFor::Vote => phrase!(ADVISE, "on_for/vote"),
            OnFor::Room => phrase!(ADVISE, "on_for/room"),
            OnFor::Blocked => phrase!(ADVISE, "on_for/blocked"),
            OnFor::Changes => phrase!(ADVISE, "on_for/changes"),
        };
        format!("{cause} {hours:.0} h")
    };
    Vec::from_iter(host.hours_on_for.iter().filter(|(_, hours)| **hours > 0.5).map(said)).join(", ")
}

pub(super) fn savings(
    console: &Console,
    home: &Home,
    savings: &SavingsPart,
    assumed: &[String],
) -> String {
    let week = &savings.week;
    let mut out = title(console, &phrase!(ADVISE, "title/savings"));
    let titles =
        ["  HOST", "OFF A WEEK", "SAVED A YEAR", "ON FOR"].map(|it| console.style(Style::Dim, it));
    let row = |host: &PlayedHost| {
        let (name, saved) = (plain(host.name.as_str()), &savings.a_year_by_host[&host.name]);
        vec![
            format!("  {name}"),
            format!("{:.0} h", host.hours_off),
            plain(&saved.to_string()),
            on_for(host),
        ]
    };
    let rows = Vec::from_iter([titles.to_vec()].into_iter().chain(week.hosts.iter().map(row)));
    out += &table(console, &rows);
    let mut sentences = vec![match week.hosts.iter().any(|it| it.hours_off > 0.0) {
        true => phrase!(ADVISE, "saves", saving = savings.a_year),
        false => phrase!(ADVISE, "saves/nothing"),
    }];
    for PlayedHost { name: host, blocked_by, .. } in &week.hosts {
        let block = blocked_by.as_ref().map(|it| console.localised(it));
        sentences.extend(block.map(|block| phrase!(ADVISE, "saves/blocked", host, block)));
    }
    let (moves, stops, count) = (week.moves_a_day, week.interruptions_a_day, week.failed_backups);
    sentences.push(phrase!(ADVISE, "saves/guests", moves, stops));
    sentences.extend((count > 0).then(|| phrase!(ADVISE, "saves/backups", count)));
    out += &format!("\n{}\n", text(console, "  ", &sentences.join(" ")));
    let missed = week.missed.iter().map(|it| {
        let length = about(it.until.duration_since(it.from).unsigned_abs());
        format!(
            "{}: {} for {length}",
            home.label(it.guest),
            console.local(it.from).strftime("%a %d %b %H:%M")
        )
    });
    out += &match missed.collect::<Vec<_>>().as_slice() {
        [] => text(console, "  ", &phrase!(ADVISE, "missed/none")),
        some => text(console, "  ", &phrase!(ADVISE, "missed")) + &items(console, some),
    };
    out + "\n" + &text(console, "  ", &phrase!(ADVISE, "assumed")) + &items(console, assumed)
}

pub(super) fn written(console: &Console, policy: &PolicyPart) -> String {
    let written =
        policy.written.iter().map(|file| phrase!(ADVISE, "written", file = file.display()));
    let kept =
        policy.kept.iter().map(|file| phrase!(ADVISE, "written/kept", file = file.display()));
    format!("\n{}", text(console, "", &Vec::from_iter(written.chain(kept)).join(" ")))
}

pub(super) fn next_steps(console: &Console, steps: &[NextStep]) -> String {
    if steps.is_empty() {
        return String::new();
    }
    // A command stands on a line of its own, so that it can be pasted.
    let numbered = steps.iter().zip(1..).map(|(step, at)| {
        let commands = step.commands.iter().map(|it| {
            format!(
                "       {}
",
                plain(&adapt_commands(it))
            )
        });
        text(console, &format!("  {at}. "), &step.sentence) + &commands.collect::<String>()
    });
    title(console, &phrase!(ADVISE, "title/next")) + &numbered.collect::<String>()
}
