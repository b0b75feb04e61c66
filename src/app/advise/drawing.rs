//! The details of `spot advise` as a person reads them.

use std::path::Path;

use spot_advise::Home;
use spot_advise::needs::{HostNeeds, WindowText};
use spot_advise::prices::GuestGroup;
use spot_advise::trial::{OnFor, PlayedHost};
use spot_advise::votes::VoteAdvice;
use spot_messages::{about, list, phrase};

use super::report::NextStep;
use super::review::{Review, SavingsPart};
use super::{Occasion, SavedAdvice};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, Style, escaped, table};

/// The hours above the picture of a week, with two signs for each.
const HOURS: &str = "0     3     6     9     12    15    18    21    24";

pub(super) fn title(console: &Console, text: &str) -> String {
    format!("\n{}\n", console.style(Style::Bold, &text.to_uppercase()))
}

/// A paragraph; `lead` stands before its first line.
pub(super) fn text(console: &Console, lead: &str, text: &str) -> String {
    let indent = " ".repeat(lead.chars().count());
    console.wrapped(lead, &indent, &escaped(&adapt_commands(text))) + "\n"
}

pub(super) fn items(console: &Console, items: &[String]) -> String {
    items.iter().map(|item| text(console, "  - ", item)).collect()
}

pub(super) fn gaps(console: &Console, gaps: &[String]) -> String {
    if gaps.is_empty() {
        return String::new();
    }
    text(console, "", "Not everything could be read, so the advice may be incomplete:")
        + &items(console, gaps)
}

/// The details behind the summary screen: needs, votes, guests, the policy and the savings.
pub(super) fn details(console: &Console, home: &Home, review: &Review) -> String {
    let advice = &review.advice;
    let mut out = needs(console, &advice.needs) + &votes(console, &advice.votes);
    if !advice.votes.may_sleep.is_empty() {
        out += &guests(console, &review.groups);
    }
    out.extend(advice.proposal.as_ref().map(|proposal| policy(console, &proposal.text)));
    out + &savings(console, home, &review.savings, &review.assumed)
}

fn needs(console: &Console, hosts: &[HostNeeds]) -> String {
    if hosts.is_empty() {
        return String::new();
    }
    let mut out = title(console, "When each host is needed");
    out += &format!(
        "  {}\n",
        console.style(Style::Dim, "# regular use   + use now and then   j backup or replication")
    );

    for needs in hosts {
        let host = &needs.name;
        let days = needs.history_days;
        out += &format!(
            "\n  {}\n",
            console.style(Style::Bold, &format!("{host}, based on {days} days of history"))
        );
        out += &format!("       {}\n", console.style(Style::Dim, HOURS));
        for day in &needs.week {
            out += &format!("  {}  {}\n", day.day, day.half_hours);
        }

        if !needs.windows.is_empty() {
            let window = |WindowText { from, length }: &WindowText| format!("{from} for {length}");
            let hours = needs.hours_a_week;
            let windows = list(needs.windows.iter().map(window));
            out += &text(console, "  ", &format!("Its windows ({hours} h a week): {windows}."));
        } else if needs.renewed {
            out += &text(console, "  ", &format!("It gets no window. `spot up {host}` wakes it."));
        }
        out += &items(console, &needs.notes);
    }
    out
}

fn votes(console: &Console, votes: &VoteAdvice) -> String {
    let (first, more) = votes.sentences.split_first().expect("something is always said");
    title(console, "Which hosts may sleep") + &text(console, "  ", first) + &items(console, more)
}

/// Every group with what was chosen.
fn guests(console: &Console, groups: &[GuestGroup]) -> String {
    if groups.is_empty() {
        return title(console, "What keeps each host on")
            + &text(console, "  ", "No guest keeps a host on.");
    }
    let mut out = title(console, "What keeps each host on")
        + &text(
            console,
            "  ",
            "These figures are estimates. The simulated week follows further down.",
        );
    for alike in groups {
        out += &group(console, alike);
        out += &text(console, "  ", &format!("Chosen: {}.", alike.chosen));
    }
    out
}

fn group(console: &Console, group: &GuestGroup) -> String {
    let mut out = "\n".to_owned();
    for member in &group.guests {
        out += &text(
            console,
            "  ",
            &phrase!(ADVISE, "guest", guest = member.label, host = group.host, why = member.why),
        );
    }

    let count = group.guests.len();
    let together =
        (count > 1).then(|| format!("The figures are for these {count} guests together."));
    out += &text(console, "  ", &format!("{} {}", group.usage, together.unwrap_or_default()));

    let rows = group.choices.iter().map(|choice| {
        let commands = choice.commands.iter().map(|command| format!(" `{command}`"));
        let word = format!("    {}", console.style(Style::Bold, &choice.kind.to_string()));
        vec![word, escaped(&(choice.sentence.clone() + &commands.collect::<String>()))]
    });
    out + &table(console, &rows.collect::<Vec<_>>())
}

fn policy(console: &Console, policy: &str) -> String {
    let lines =
        policy.lines().map(|line| format!("  {}", escaped(line)).trim_end().to_owned() + "\n");
    title(console, "The policy") + &lines.collect::<String>()
}

/// Why a host was on in the simulated week, with the hours for each cause.
fn on_for(host: &PlayedHost) -> String {
    let describe_cause = |(cause, hours): (&OnFor, &f64)| {
        let cause = match cause {
            OnFor::Windows => "its windows".to_owned(),
            OnFor::Use => "use".to_owned(),
            OnFor::Vote => "its vote".to_owned(),
            OnFor::Room => "guests that fit nowhere else".to_owned(),
            OnFor::Blocked => "a guest or task that keeps it on".to_owned(),
            OnFor::Changes => "boots and shutdowns".to_owned(),
        };
        format!("{cause} {hours:.0} h")
    };
    host.hours_on_for
        .iter()
        .filter(|(_, hours)| **hours > 0.5)
        .map(describe_cause)
        .collect::<Vec<_>>()
        .join(", ")
}

fn savings(console: &Console, home: &Home, savings: &SavingsPart, assumed: &[String]) -> String {
    let week = &savings.week;
    let mut out = title(console, "What it saves");

    let titles = ["  HOST", "OFF A WEEK", "SAVED A YEAR", "ON FOR"]
        .map(|title| console.style(Style::Dim, title));
    let row = |host: &PlayedHost| {
        let name = escaped(host.name.as_str());
        let saved = &savings.a_year_by_host[&host.name];
        vec![
            format!("  {name}"),
            format!("{:.0} h", host.hours_off),
            escaped(&saved.to_string()),
            on_for(host),
        ]
    };
    let rows: Vec<_> = [titles.to_vec()].into_iter().chain(week.hosts.iter().map(row)).collect();
    out += &table(console, &rows);

    let moves = if week.moves_a_day > 0.0 {
        format!("Moves of guests a day: {}. ", week.moves_a_day)
    } else {
        String::new()
    };
    let stops = week.interruptions_a_day;
    out += &format!(
        "\n{}\n",
        text(console, "  ", &format!("{moves}Stops and restarts of guests a day: {stops}."))
    );

    let missed = week.missed.iter().map(|missed| {
        let length = about(missed.until.duration_since(missed.from).unsigned_abs());
        format!(
            "{}: {} for {length}",
            home.label(missed.guest),
            console.local(missed.from).strftime("%a %d %b %H:%M")
        )
    });
    out += &match missed.collect::<Vec<_>>().as_slice() {
        [] => text(
            console,
            "  ",
            "No guest would have been off while somebody used it. A guest's own night jobs do not run while its host is off.",
        ),
        some => {
            text(console, "  ", "These guests were in use, and would have been off:")
                + &items(console, some)
        }
    };

    out + "\n"
        + &text(console, "  ", "The estimate assumes the following:")
        + &items(console, assumed)
}

pub(super) fn written(
    console: &Console,
    file: &Path,
    saved: &SavedAdvice,
    occasion: &Occasion,
) -> String {
    let verb = if saved.changed_policy { "is written to" } else { "is unchanged in" };
    let mut sentences = vec![format!("The policy {verb} {}.", file.display())];
    sentences.extend(
        saved
            .backup
            .iter()
            .map(|file| format!("The file that it replaces is kept as {}.", file.display())),
    );
    if saved.changed_config
        && let Some(file) = &occasion.config_file
    {
        sentences.push(format!(
            "Your settings are saved in {}. They take effect once the service is reloaded.",
            file.display()
        ));
    }
    format!("\n{}", text(console, "", &sentences.join(" ")))
}

pub(super) fn next_steps(console: &Console, steps: &[NextStep]) -> String {
    if steps.is_empty() {
        return String::new();
    }
    // A command stands on a line of its own, so that it can be pasted.
    let numbered = steps.iter().zip(1..).map(|(step, at)| {
        let commands = step
            .commands
            .iter()
            .map(|command| format!("       {}\n", escaped(&adapt_commands(command))));
        text(console, &format!("  {at}. "), &step.sentence) + &commands.collect::<String>()
    });
    title(console, "Next steps") + &numbered.collect::<String>()
}
