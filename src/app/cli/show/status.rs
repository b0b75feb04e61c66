//! The screen of `spot status`.

use jiff::Timestamp;
use spot_messages::{BlockCode, Text};
use spot_planner::ledger::StopCause;
use spot_planner::status::{
    BlockPlace, BlockView, CommandState, CommandView, CommandWant, EvidenceCode, GuestView,
    HostView, ModeCode, Problem, RunCode, Status, VoterView, VotesView,
};
use spot_service::alerts::{refused_policy_sentence, unreached_policy_sentence};

use super::host::{
    desired_suffix, how_to_add, instructions_to_end, is_before_boot, state, why_briefly,
};
use super::sections::{blocks, bookings, in_progress, remedy_line, voters};
use super::{DRY_RUN, savings, screen, section, styled_paragraph};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, Style, escaped, table};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Detail {
    Brief,
    /// Also the notes that are no problems, all commands, and the tables of hours and energy.
    Verbose,
}

/// The whole cluster on one screen.
pub fn status(console: &Console, status: &Status, detail: Detail) -> String {
    status_observed_at(console, status, detail, status.at)
}

/// The same, with `observed` shown as the time of the last poll.
pub fn status_observed_at(
    console: &Console,
    status: &Status,
    detail: Detail,
    observed: Timestamp,
) -> String {
    if status.is_before_first_poll() {
        let starting = "spot has just started, and is reading the cluster. Try again in a moment.";
        return console.paragraph("", "", starting);
    }

    let is_verbose = detail == Detail::Verbose;
    let if_verbose = |text: String| if is_verbose { text } else { String::new() };
    let (problems, notes): (Vec<&Problem>, Vec<&Problem>) =
        status.problems.iter().partition(|problem| problem.fault || problem.needs_attention());
    let unsent_note = status
        .unsent_warnings_note()
        .map(|note| console.paragraph("  ", "    ", &note))
        .unwrap_or_default();
    let dry_run = if status.mode == ModeCode::DryRun { DRY_RUN } else { "" };

    let mut footer = if is_verbose { String::new() } else { savings::summary(console, status) };
    footer += &policy(console, status, detail);
    footer += &last_poll(console, observed, if is_verbose { 0 } else { notes.len() });

    screen(&[
        styled_paragraph(console, Style::Yellow, dry_run),
        warnings(console, status),
        section(console, "PROBLEMS", &(problem_lines(console, &problems) + &unsent_note)),
        console.paragraph("", "  ", &quorum(console, status, detail)),
        hosts(console, status, &problems),
        remedies(console, status, &problems),
        guests(console, status),
        in_progress(console, &status.operations, &status.hosts),
        blocks(console, &other_blocks(status)),
        commands(console, status.commands.as_deref().unwrap_or_default(), detail),
        bookings(console, &status.bookings),
        gaps(console, status, detail),
        if_verbose(section(console, "NOTES", &problem_lines(console, &notes))),
        if_verbose(voters(console, &VoterView::all(&status.hosts))),
        if_verbose(savings::time_off(console, status)),
        if_verbose(savings::energy(console, status)),
        footer,
    ])
}

/// `Cluster homelab has quorum: 3 of 3 votes, 2 needed.`
fn quorum(console: &Console, status: &Status, detail: Detail) -> String {
    if status.standalone {
        return "This is a standalone host, so it needs no quorum.".to_owned();
    }

    let cluster = match &status.cluster {
        Some(name) => format!("Cluster {}", console.style(Style::Bold, name)),
        None => "The cluster".to_owned(),
    };
    let state = match status.quorate {
        Some(true) => console.style(Style::Green, "has quorum"),
        Some(false) => console.style(Style::Red, "has NO quorum"),
        None => console.style(Style::Red, "cannot be seen, so its quorum is unknown"),
    };

    let VotesView {
        present: Some(present), expected: Some(expected), needed: Some(needed), ..
    } = status.votes
    else {
        return format!("{cluster} {state}.");
    };
    let source = match (detail, &status.votes.source) {
        (Detail::Verbose, Some(EvidenceCode::Configured)) => " (counted from corosync.conf)",
        _ => "",
    };
    format!("{cluster} {state}: {present} of {expected} votes, {needed} needed{source}.")
}

/// `Policy: version 1a2b3c4, "Longer evenings" by Ada, in force since Mon 06:00.`
fn policy(console: &Console, status: &Status, detail: Detail) -> String {
    let policy = &status.policy;
    let Some(commit) = &policy.commit else {
        return styled_paragraph(console, Style::Red, "There is no policy.");
    };

    // A commit is usually identified by its first characters.
    let mut parts = vec![commit.chars().take(12).collect::<String>()];
    if let (Some(subject), Some(author)) = (&policy.subject, &policy.author) {
        parts.push(format!("\"{subject}\" by {author}"));
    }
    if detail == Detail::Verbose {
        parts.extend(policy.committed.map(|at| format!("committed {}", console.when(at))));
    }
    parts.extend(policy.taken.map(|at| format!("in force since {}", console.when(at))));
    console.paragraph("", "  ", &escaped(&format!("Policy: version {}.", parts.join(", "))))
}

fn last_poll(console: &Console, observed: Timestamp, hidden_notes: usize) -> String {
    let at = console.local(observed).strftime("%Y-%m-%d %H:%M:%S %Z");
    let notes = match hidden_notes {
        0 => String::new(),
        1 => " `spot status --verbose` shows 1 note.".to_owned(),
        many => format!(" `spot status --verbose` shows {many} notes."),
    };
    styled_paragraph(console, Style::Dim, &adapt_commands(&format!("Last poll: {at}.{notes}")))
}

/// What could not be read. If that is the whole cluster, a block already names the cause, and the
/// single requests that failed with it are details.
fn gaps(console: &Console, status: &Status, detail: Detail) -> String {
    let is_explained = status.quorate.is_none()
        && status.holds.iter().any(|block| block.code == BlockCode::Unseen);
    if is_explained && detail == Detail::Brief {
        return String::new();
    }
    let lines = status.gaps.iter().map(|gap| console.paragraph("  ", "  ", &escaped(gap)));
    section(console, "NOT VISIBLE", &lines.collect::<String>())
}

/// The blocks that are neither a problem, nor a limit, nor the reason in the row of their host.
fn other_blocks(status: &Status) -> Vec<BlockView> {
    let problems: Vec<_> = status.problems.iter().collect();
    let is_listed = |block: &&BlockView| {
        let host = status.hosts.iter().find(|host| Some(&host.name) == block.host.as_ref());
        block.place(host, &problems) == BlockPlace::Blocks
    };
    status.holds.iter().filter(is_listed).cloned().collect()
}

/// What is wrong with the policy, the service or its configuration, unless a problem says so.
fn warnings(console: &Console, status: &Status) -> String {
    let mut out = String::new();
    // A status that was made without the service lists no problems.
    if let Some(refused) = &status.policy.refused
        && !status.has_problem(BlockCode::PolicyRefused)
    {
        let text = refused_policy_sentence(&escaped(refused));
        out += &console.paragraph("! ", "  ", &text);
    }
    if let Some(unreached) = &status.policy.unreached
        && !status.has_problem(BlockCode::PolicyUnreached)
    {
        let text = unreached_policy_sentence(&escaped(unreached), status);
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
fn problem_lines(console: &Console, problems: &[&Problem]) -> String {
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
        out += &remedy_line(console, &problem.remedy);
    }
    out
}

fn hosts(console: &Console, status: &Status, problems: &[&Problem]) -> String {
    let titles = ["HOST", "TIER", "STATE", "SINCE", "WHY"];
    let mut rows = vec![titles.map(|title| console.style(Style::Bold, title)).to_vec()];
    for host in &status.hosts {
        rows.push(vec![
            escaped(host.name.as_str()),
            host.tier.map_or("-".into(), |tier| tier.to_string()),
            state(console, host) + desired_suffix(host),
            host.since.map_or("-".into(), |since| console.when(since)),
            why_briefly(console, host, &status.mode, problems),
        ]);
    }
    table(console, &rows)
}

/// What would end the blocks, commands and guests that the table of hosts names.
fn remedies(console: &Console, status: &Status, problems: &[&Problem]) -> String {
    let mut rows = Vec::new();
    for host in &status.hosts {
        let block =
            host.main_block().filter(|block| block.place(Some(host), problems) == BlockPlace::Host);
        let of_commands = instructions_to_end(host).map(|reason| &reason.remedy);
        let of_guests = remedies_for_guests(status, host);
        let to_add = how_to_add(status, host);
        let of_block = block.map(|block| &block.remedy).into_iter();
        let remedies = of_block.chain(of_commands).chain(&of_guests).chain(&to_add);
        for remedy in remedies.filter(|remedy| !remedy.is_empty()) {
            rows.push(vec![format!("  {}", escaped(host.name.as_str())), console.text(remedy)]);
        }
    }

    rows.dedup();
    section(console, "WHAT YOU CAN DO", &table(console, &rows))
}

/// The remedies for the guests that keep `host` on, unless a block or a problem has them already.
fn remedies_for_guests(status: &Status, host: &HostView) -> Vec<Text> {
    if status.staying_guests(host).is_empty() {
        return Vec::new();
    }
    if let Some(all) = status.all_staying_guests(host) {
        return vec![all.into()];
    }

    status
        .guests_without_rule(host)
        .filter(|(forecast, _)| !status.reports_staying(forecast.guest))
        .map(|(_, remedy)| remedy.into())
        .collect()
}

/// The guests of each host.
fn guests(console: &Console, status: &Status) -> String {
    let mut rows = Vec::new();
    let mut lacks_names = false;
    for host in &status.hosts {
        let mut on_host: Vec<_> =
            status.guests.iter().filter(|view| view.host == host.name).collect();
        on_host.sort_by_key(|view| view.vmid);
        lacks_names |= is_before_boot(host) && on_host.iter().any(|view| view.name.is_none());
        let list: Vec<_> = on_host.into_iter().map(|view| guest(console, view, host)).collect();
        if !list.is_empty() {
            rows.push(vec![format!("  {}", escaped(host.name.as_str())), list.join(", ")]);
        }
    }

    let mut lines = table(console, &rows);
    if lacks_names {
        let note =
            "PVE gives no names for a host that is off. spot learns them when the host is on.";
        lines += &console.paragraph("  ", "  ", note);
    }
    section(console, "GUESTS", &lines)
}

/// `desktop (201)`, with its state if it is not simply running, and with who needs it.
pub(super) fn guest(console: &Console, guest: &GuestView, host: &HostView) -> String {
    let mut notes = Vec::new();
    match (&guest.stop_record, &guest.status) {
        (Some(stop), _) if stop.out_of_reach => notes.push("out of reach".to_owned()),
        (Some(stop), _) => notes.push(how_stopped(stop.how).to_owned()),
        // PVE calls the guests of a host that is off `unknown`.
        (None, _) if is_before_boot(host) => notes.push("stopped".to_owned()),
        (None, RunCode::Running) => {}
        (None, other) => notes.push(escaped(other.as_str())),
    }

    if let Some(lease) = &guest.asked {
        let by = console.localised(&escaped(&lease.by));
        notes.push(format!("requested on {} by {by}", lease.host));
    } else if let Some(in_use) = guest.in_use {
        notes.push(in_use.label().to_owned());
    } else if !guest.needed_by.is_empty() {
        let users = guest.needed_by.iter().map(|user| console.guest(*user));
        notes.push(format!("needed by {}", spot_messages::list(users)));
    }

    let number = guest.vmid.to_string();
    let label = match guest.name.as_deref().filter(|name| !name.is_empty()) {
        Some(name) => {
            notes.insert(0, number);
            escaped(name)
        }
        None => format!("{} {number}", guest.kind.to_string().to_uppercase()),
    };
    if notes.is_empty() { label } else { format!("{label} ({})", notes.join(", ")) }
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

/// The commands that are not done, each with its remedy.
fn commands(console: &Console, commands: &[CommandView], detail: Detail) -> String {
    let is_shown = |command: &&CommandView| match command.state {
        CommandState::Done => false,
        CommandState::Late => true,
        // The row of its host or its block says what it waits for.
        CommandState::Refused if command.hold.is_some() || command.want == CommandWant::Down => {
            detail == Detail::Verbose
        }
        CommandState::Refused => true,
        CommandState::UnderWay | CommandState::Cancelled => detail == Detail::Verbose,
    };

    let mut out = String::new();
    for command in commands.iter().filter(is_shown) {
        let by = command.by.as_deref().map_or(String::new(), |by| format!("{}, ", escaped(by)));
        let line = format!("{} ({by}{})", escaped(&command.sentence), console.when(command.since));
        out += &console.paragraph("  ", "    ", &console.localised(&line));
        out += &remedy_line(console, &command.remedy);
    }
    section(console, "COMMANDS", &out)
}
