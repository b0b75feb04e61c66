//! The page of `spot status`.

use jiff::Timestamp;
use spot_messages::BlockCode;
use spot_planner::ledger::StopCause;
use spot_planner::status::{
    CommandState, CommandView, EvidenceCode, GuestView, ModeCode, Problem, RunCode, Status,
    VoterView, VotesView,
};
use spot_service::alerts::{refused_policy_sentence, unreached_policy_sentence};

use super::host::{desired_suffix, state, why_briefly};
use super::savings::{energy, time_off};
use super::sections::{blocks, bookings, under_way, voters};
use super::{heading, section, style_lines};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, Style, escaped, table};

/// The whole cluster on one page.
pub fn status(console: &Console, status: &Status) -> String {
    status_observed_at(console, status, status.at)
}

/// The status page, with `observed` shown as the time of the observation.
pub fn status_observed_at(console: &Console, status: &Status, observed: Timestamp) -> String {
    let mut out = header(console, status, observed);
    out += &problems(console, &status.problems);
    out.push('\n');
    out += &hosts(console, status);
    out += &guests(console, status);
    out += &under_way(console, &status.operations);
    out += &bookings(console, &status.bookings);
    out += &voters(console, &VoterView::all(&status.hosts));
    out += &commands(console, status.commands.as_deref().unwrap_or_default());
    out += &blocks(console, &Vec::from_iter(status.current_blocks().cloned()));
    out += &time_off(console, status);
    out += &energy(console, status);
    if !status.gaps.is_empty() {
        out += &heading(console, "NOT VISIBLE");
        for gap in &status.gaps {
            out += &console.paragraph("  ", "  ", &escaped(gap));
        }
    }
    out
}

fn header(console: &Console, status: &Status, observed: Timestamp) -> String {
    let mut parts =
        vec![console.style(Style::Bold, status.cluster.as_deref().unwrap_or("cluster"))];
    parts.push(match &status.mode {
        ModeCode::DryRun => {
            console.style(Style::Yellow, "dry run (only manual commands are carried out)")
        }
        mode => escaped(mode.as_str()),
    });
    parts.push(if status.standalone {
        "standalone".to_owned()
    } else {
        quorum(console, status.quorate, &status.votes)
    });
    parts.push(match &status.policy.commit {
        Some(commit) => {
            // A commit is usually identified by its first characters.
            let short: String = commit.chars().take(12).collect();
            match status.policy.taken {
                Some(taken) => format!("policy {} since {}", escaped(&short), console.when(taken)),
                None => format!("policy {}", escaped(&short)),
            }
        }
        None => console.style(Style::Red, "no policy"),
    });
    let mut out = console.wrapped("", "  ", &parts.join(" · "));
    out += &format!(
        "\n{}\n",
        console.style(
            Style::Dim,
            &format!("seen {} {}", console.stamp(observed), console.local(observed).strftime("%Z"))
        )
    );
    if let (Some(subject), Some(author)) = (&status.policy.subject, &status.policy.author) {
        let committed = status.policy.committed.map(|at| format!(", {}", console.when(at)));
        let text = format!(
            "policy: \"{}\" by {}{}",
            escaped(subject),
            escaped(author),
            committed.unwrap_or_default()
        );
        out +=
            &format!("{}\n", style_lines(console, Style::Dim, &console.wrapped("", "  ", &text)));
    }
    out + &warnings(console, status)
}

fn quorum(console: &Console, quorate: Option<bool>, votes: &VotesView) -> String {
    let word = match quorate {
        Some(true) => console.style(Style::Green, "quorate"),
        Some(false) => console.style(Style::Red, "NOT quorate"),
        None => console.style(Style::Red, "quorum unknown"),
    };
    let Some(present) = votes.present else { return word };
    let Some(expected) = votes.expected else { return word };
    let Some(needed) = votes.needed else { return word };
    let spare = match votes.spare {
        Some(spare) if spare >= 0 => format!(", {spare} to spare"),
        Some(_) | None => String::new(),
    };
    let source = match votes.source {
        Some(EvidenceCode::Configured) => " as configured",
        Some(_) | None => "",
    };
    format!("{word}, {present} of {expected} votes{source} ({needed} needed{spare})")
}

/// What is wrong with the policy, the service or its configuration, unless a problem says so.
fn warnings(console: &Console, status: &Status) -> String {
    let mut out = String::new();
    // A status that was made without the service, or by an older one, lists no problems.
    if let Some(refused) = &status.policy.refused
        && !status.has_problem(BlockCode::PolicyRefused)
    {
        let text = refused_policy_sentence(&escaped(refused));
        out += &console.paragraph("! ", "  ", &text);
    }
    if let Some(unreached) = &status.policy.unreached
        && !status.has_problem(BlockCode::PolicyUnreached)
    {
        let text = unreached_policy_sentence(&escaped(unreached));
        out += &console.paragraph("! ", "  ", &text);
    }
    let mut unlisted = Vec::new();
    if !status.has_problem(BlockCode::Trouble) {
        unlisted.extend(&status.trouble);
    }
    for trouble in unlisted.into_iter().chain(&status.config_change) {
        let remedy = adapt_commands(&escaped(&trouble.remedy));
        out += &console.paragraph("! ", "  ", &escaped(&trouble.sentence));
        out += &console.paragraph("  → ", "    ", &remedy);
    }
    if status.here.is_none() {
        let (why, remedy) = spot_messages::advice!(REFUSALS, "not_here/unknown");
        out += &console.paragraph("! ", "  ", &format!("{why}; {remedy}"));
    }
    out
}

/// Each problem with its severity, and below it the remedy.
fn problems(console: &Console, problems: &[Problem]) -> String {
    let mut out = String::new();
    for problem in problems {
        let word = if problem.accepted { "accepted" } else { problem.severity.word() };
        let style = if problem.fault {
            Style::Red
        } else if problem.needs_attention() {
            Style::Yellow
        } else {
            Style::Dim
        };
        let mark = console.style(style, word);
        let since = console.when(problem.since);
        let sentence = console.text(&problem.sentence.as_str().into());
        out += &console.paragraph("  ", "    ", &format!("{mark}: {sentence} (since {since})"));
        if !problem.remedy.is_empty() {
            out += &console.paragraph("    → ", "      ", &console.text(&problem.remedy));
        }
    }
    section(console, "PROBLEMS", &out)
}

fn hosts(console: &Console, status: &Status) -> String {
    let titles = ["HOST", "TIER", "STATE", "SINCE", "WHY"];
    let mut rows = vec![titles.map(|title| console.style(Style::Bold, title)).to_vec()];
    for host in &status.hosts {
        rows.push(vec![
            escaped(host.name.as_str()),
            host.tier.map_or("-".into(), |tier| tier.to_string()),
            state(console, host) + desired_suffix(host),
            host.state_since(&status.operations).map_or("-".into(), |since| console.when(since)),
            why_briefly(console, host),
        ]);
    }
    table(console, &rows)
}

/// The guests that use each host, and those that `spot` stopped and will start again.
fn guests(console: &Console, status: &Status) -> String {
    let mut rows = Vec::new();
    for host in &status.hosts {
        let on_host = status.guests.iter().filter(|guest| guest.host == host.name);
        let (stopped, active): (Vec<&GuestView>, Vec<&GuestView>) =
            on_host.partition(|view| view.stop_record.is_some());
        let mut list = Vec::new();
        for view in active {
            list.push(guest(view) + &demand_suffix(console, view));
        }
        for view in stopped {
            list.push(stopped_guest_line(console, view) + &demand_suffix(console, view));
        }
        if !list.is_empty() {
            let name = format!("  {}", escaped(host.name.as_str()));
            rows.push(vec![name, list.join(", ")]);
        }
    }
    section(console, "GUESTS", &table(console, &rows))
}

/// Who needs the guest, in brackets; empty if nobody does.
fn demand_suffix(console: &Console, guest: &GuestView) -> String {
    if let Some(lease) = &guest.asked {
        format!(" (needed on {} by {})", lease.host, console.localised(&escaped(&lease.by)))
    } else if guest.in_use.is_some() {
        " (in use)".to_owned()
    } else if guest.needed_by.is_empty() {
        String::new()
    } else {
        format!(" (needed by {})", spot_messages::list(&guest.needed_by))
    }
}

/// `201 gpu-box`, with PVE's state if it is not simply running.
pub(super) fn guest(guest: &GuestView) -> String {
    let name = guest.name.as_deref().filter(|name| !name.is_empty());
    let name = name.map_or(String::new(), |name| format!(" {}", escaped(name)));
    match &guest.status {
        RunCode::Running => format!("{}{name}", guest.vmid),
        other => format!("{}{name} ({})", guest.vmid, escaped(other.as_str())),
    }
}

pub(super) fn stopped_guest_line(console: &Console, guest: &GuestView) -> String {
    let name = guest.name.as_deref().map_or(String::new(), |name| format!(" {}", escaped(name)));
    let stop = guest.stop_record.as_ref();
    let how = stop.map_or("stopped by spot", |stop| how_stopped(stop.how));
    let since = stop.map_or(String::new(), |stop| format!(" since {}", console.when(stop.since)));
    format!("{}{name} ({how}{since})", guest.vmid)
}

pub fn how_stopped(cause: StopCause) -> &'static str {
    match cause {
        StopCause::Hibernated => "hibernated by spot",
        StopCause::ShutDown => "shut down by spot",
        StopCause::ByPolicy => "shut down by its policy",
        StopCause::Died => "stopped during its migration",
        StopCause::WithHost => "stopped with its host",
    }
}

/// The commands that are not in the state `done`, each with its remedy.
fn commands(console: &Console, commands: &[CommandView]) -> String {
    let mut out = String::new();
    for command in commands.iter().filter(|command| command.state != CommandState::Done) {
        let by = command.by.as_deref().map_or(String::new(), |by| format!("{}, ", escaped(by)));
        let asked = format!("{} ({by}{})", escaped(&command.sentence), console.when(command.since));
        out += &console.paragraph("  ", "    ", &console.localised(&asked));
        if !command.remedy.is_empty() {
            let remedy = console.text(&command.remedy);
            out += &console.paragraph("    → ", "      ", &remedy);
        }
    }
    section(console, "COMMANDS", &out)
}
