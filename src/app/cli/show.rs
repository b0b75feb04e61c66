//! Status, plan and why for people, with the most important information at the top.

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode, Text};
use spot_planner::ledger::{StopCause, Wants};
use spot_planner::status::{
    BlockView, BookingView, CarrierView, CommandState, CommandView, EvidenceCode, ForecastView,
    GuestView, HostView, ModeCode, MoveView, OperationView, PeriodSavings, PlanView, Problem,
    Purpose, ReasonView, RunCode, Savings, StateCode, Status, VoterView, VotesView, WhyView,
    WindowView,
};
use spot_service::alerts::{refused_policy_sentence, unreached_policy_sentence};

use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, Style, plain, table};

/// The whole cluster on one page.
pub fn status(console: &Console, status: &Status) -> String {
    status_seen(console, status, status.at)
}

/// The same, with this time as that of its observation.
pub fn status_seen(console: &Console, status: &Status, seen: Timestamp) -> String {
    let mut out = head(console, status, seen);
    out += &problems(console, &status.problems);
    out.push('\n');
    out += &hosts(console, status);
    out += &guests(console, status);
    out += &under_way(console, &status.operations);
    out += &bookings(console, &status.bookings);
    out += &voters(console, &VoterView::all(&status.hosts));
    out += &commands(console, status.commands.as_deref().unwrap_or_default());
    out += &held(console, &Vec::from_iter(status.current_blocks().cloned()));
    out += &spared(console, status);
    out += &used(console, status);
    if !status.gaps.is_empty() {
        out += &heading(console, "NOT VISIBLE");
        for gap in &status.gaps {
            out += &format!("{}\n", console.wrapped("  ", "  ", &plain(gap)));
        }
    }
    out
}

fn head(console: &Console, status: &Status, seen: Timestamp) -> String {
    let mut parts =
        vec![console.style(Style::Bold, status.cluster.as_deref().unwrap_or("cluster"))];
    parts.push(match &status.mode {
        ModeCode::DryRun => {
            console.style(Style::Yellow, "dry run (only manual commands are carried out)")
        }
        mode => plain(mode.as_str()),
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
                Some(taken) => format!("policy {} since {}", plain(&short), console.when(taken)),
                None => format!("policy {}", plain(&short)),
            }
        }
        None => console.style(Style::Red, "no policy"),
    });
    let mut out = console.wrapped("", "  ", &parts.join(" · "));
    out += &format!(
        "\n{}\n",
        console.style(
            Style::Dim,
            &format!("seen {} {}", console.stamp(seen), console.local(seen).strftime("%Z"))
        )
    );
    if let (Some(subject), Some(author)) = (&status.policy.subject, &status.policy.author) {
        let committed = status.policy.committed.map(|at| format!(", {}", console.when(at)));
        let text = format!(
            "policy: \"{}\" by {}{}",
            plain(subject),
            plain(author),
            committed.unwrap_or_default()
        );
        out += &format!("{}\n", styled(console, Style::Dim, &console.wrapped("", "  ", &text)));
    }
    out + &warnings(console, status)
}

/// What is wrong with the policy, the service or its configuration, unless a problem says so.
fn warnings(console: &Console, status: &Status) -> String {
    let mut out = String::new();
    // A status that was made without the service, or by an older one, lists no problems.
    if let Some(refused) = &status.policy.refused
        && !status.has_problem(BlockCode::PolicyRefused)
    {
        let text = refused_policy_sentence(&plain(refused));
        out += &format!("{}\n", console.wrapped("! ", "  ", &text));
    }
    if let Some(unreached) = &status.policy.unreached
        && !status.has_problem(BlockCode::PolicyUnreached)
    {
        let text = unreached_policy_sentence(&plain(unreached));
        out += &format!("{}\n", console.wrapped("! ", "  ", &text));
    }
    let mut unlisted = Vec::new();
    if !status.has_problem(BlockCode::Trouble) {
        unlisted.extend(&status.trouble);
    }
    for trouble in unlisted.into_iter().chain(&status.config_change) {
        let remedy = adapt_commands(&plain(&trouble.remedy));
        out += &format!("{}\n", console.wrapped("! ", "  ", &plain(&trouble.sentence)));
        out += &format!("{}\n", console.wrapped("  → ", "    ", &remedy));
    }
    if status.here.is_none() {
        let (why, remedy) = spot_messages::advice!(REFUSALS, "not_here/unknown");
        out += &format!("{}\n", console.wrapped("! ", "  ", &format!("{why}; {remedy}")));
    }
    out
}

/// Each problem with its severity, and below it the remedy.
fn problems(console: &Console, problems: &[Problem]) -> String {
    let mut out = String::new();
    for problem in problems {
        let word = if problem.accepted { "accepted" } else { problem.severity.word() };
        let style = match (problem.fault, problem.needs_attention()) {
            (true, _) => Style::Red,
            (false, true) => Style::Yellow,
            (false, false) => Style::Dim,
        };
        let mark = console.style(style, word);
        let since = console.when(problem.since);
        let sentence = console.text(&problem.sentence.as_str().into());
        out += &console.wrapped("  ", "    ", &format!("{mark}: {sentence} (since {since})"));
        out.push('\n');
        if !problem.remedy.is_empty() {
            out += &console.wrapped("    → ", "      ", &console.text(&problem.remedy));
            out.push('\n');
        }
    }
    if out.is_empty() { out } else { heading(console, "PROBLEMS") + &out }
}

/// Styles each line separately, because within a single line a line break would be escaped.
fn styled(console: &Console, style: Style, lines: &str) -> String {
    lines.lines().map(|line| console.style(style, line)).collect::<Vec<_>>().join("\n")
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

fn heading(console: &Console, text: &str) -> String {
    format!("\n{}\n", console.style(Style::Bold, text))
}

fn hosts(console: &Console, status: &Status) -> String {
    let titles = ["HOST", "TIER", "STATE", "SINCE", "WHY"];
    let mut rows = vec![titles.map(|title| console.style(Style::Bold, title)).to_vec()];
    for host in &status.hosts {
        rows.push(vec![
            plain(host.name.as_str()),
            host.tier.map_or("-".into(), |tier| tier.to_string()),
            state(console, host) + should(host),
            host.state_since(&status.operations).map_or("-".into(), |since| console.when(since)),
            why_briefly(console, host),
        ]);
    }
    table(console, &rows)
}

/// `host3 is on: its strongest reason`
pub fn host_briefly(console: &Console, host: &HostView) -> String {
    let why = why_briefly(console, host);
    let why = if why.is_empty() { why } else { format!(": {why}") };
    format!("{} is {}{}{why}", plain(host.name.as_str()), state(console, host), should(host))
}

fn state(console: &Console, host: &HostView) -> String {
    let style = match &host.state {
        StateCode::On => Style::Green,
        StateCode::Off => Style::Dim,
        state if state.is_in_transition() => Style::Yellow,
        _ => Style::Red,
    };
    console.style(style, host.state.word())
}

/// The desired state of a host, if it differs from the present one.
fn should(host: &HostView) -> &'static str {
    match host.desired {
        _ if host.should_be_off() => ", should be off",
        Some(Wants::On) if host.state.is_down() => ", should be on",
        _ => "",
    }
}

/// The progress of a wake, the strongest reason, and the other instructions that are in force.
fn why_briefly(console: &Console, host: &HostView) -> String {
    let mut parts = Vec::new();
    if let Some(wake) = &host.wake {
        let since = console.when(wake.since);
        parts.push(format!("wake-up packets since {since}: {}", wake.wake_rounds));
    }
    let reasons = host.reasons.first().into_iter().chain(host.kept_on_by());
    let reasons = reasons.map(|shown| reason(console, shown));
    parts.extend(reasons.reduce(|to_go_off, obstacle| format!("{to_go_off}, but {obstacle}")));
    let instructions = host.reasons.iter().skip(1).filter(|other| is_instruction(other));
    parts.extend(instructions.map(|shown| reason(console, shown)));
    parts.extend(host.ahead.iter().map(|ahead| console.localised(&plain(&ahead.sentence))));
    if host.testing_wake
        && host.reasons.first().is_none_or(|reason| reason.code != ReasonCode::Proving)
    {
        parts.push("its test wake is under way".to_owned());
    }
    parts.join("; ")
}

/// Whether it is a person's instruction to keep a host off, empty or as it is.
fn is_instruction(reason: &ReasonView) -> bool {
    use ReasonCode::{BookedOff, Emptying, Frozen, LeaseRest, ShutByHand};
    matches!(reason.code, BookedOff | Emptying | Frozen | LeaseRest | ShutByHand)
}

fn reason(console: &Console, reason: &ReasonView) -> String {
    let from = match reason.since {
        Some(at) if reason.code == ReasonCode::Ahead => format!(", from {}", console.when(at)),
        Some(_) | None => String::new(),
    };
    let until = match reason.until {
        Some(at) => format!(", until {}", console.when(at)),
        None if is_instruction(reason) => {
            format!(", until you run {}", console.text(&reason.remedy))
        }
        None => String::new(),
    };
    format!("{}{from}{until}", console.localised(&plain(&reason.sentence)))
}

/// The guests that use each host, and those that `spot` stopped and will start again.
fn guests(console: &Console, status: &Status) -> String {
    let mut rows = Vec::new();
    for host in &status.hosts {
        let here = status.guests.iter().filter(|guest| guest.host == host.name);
        let (away, using): (Vec<&GuestView>, _) = here.partition(|view| view.stop_record.is_some());
        let with_wish = |text: String, view: &GuestView| match &view.asked {
            None if view.in_use.is_some() => format!("{text} (in use)"),
            Some(asked) => format!(
                "{text} (needed on {} by {})",
                asked.host,
                console.localised(&plain(&asked.by))
            ),
            None if view.needed_by.is_empty() => text,
            None => format!("{text} (needed by {})", spot_messages::list(&view.needed_by)),
        };
        let mut list: Vec<String> =
            using.into_iter().map(|view| with_wish(guest(view), view)).collect();
        list.extend(
            away.into_iter().map(|view| with_wish(stopped_guest_line(console, view), view)),
        );
        if !list.is_empty() {
            let name = format!("  {}", plain(host.name.as_str()));
            rows.push(vec![name, list.join(", ")]);
        }
    }
    if rows.is_empty() {
        String::new()
    } else {
        heading(console, "GUESTS") + &table(console, &rows)
    }
}

/// `201 gpu-box`, with PVE's state if it is not simply running.
fn guest(guest: &GuestView) -> String {
    let name = guest.name.as_deref().filter(|name| !name.is_empty());
    let name = name.map_or(String::new(), |name| format!(" {}", plain(name)));
    match &guest.status {
        RunCode::Running => format!("{}{name}", guest.vmid),
        other => format!("{}{name} ({})", guest.vmid, plain(other.as_str())),
    }
}

fn stopped_guest_line(console: &Console, guest: &GuestView) -> String {
    let name = guest.name.as_deref().map_or(String::new(), |name| format!(" {}", plain(name)));
    let away = guest.stop_record.as_ref();
    let how = away.map_or("stopped by spot", |away| how_stopped(away.how));
    let since = away.map_or(String::new(), |away| format!(" since {}", console.when(away.since)));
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

pub fn under_way(console: &Console, operations: &[OperationView]) -> String {
    if operations.is_empty() {
        return String::new();
    }
    let mut rows = Vec::new();
    for operation in operations {
        let requests = operation.requests.iter().map(|request| console.localised(&plain(request)));
        let carried = operation
            .migrations
            .iter()
            .map(|far| format!("guest {}: {}", far.guest, far.describe()));
        let carried = carried.map(|text| console.localised(&text));
        let what = match requests.chain(carried).collect::<Vec<_>>() {
            none if none.is_empty() => "waiting".to_owned(),
            all => all.join("; "),
        };
        let since = console.when(operation.since);
        rows.push(vec![
            format!("  {}", purpose(console, &operation.purpose)),
            format!("since {since}"),
            what,
        ]);
    }
    heading(console, "UNDER WAY") + &table(console, &rows)
}

/// Each booking, with the command that cancels it.
pub fn bookings(console: &Console, bookings: &[BookingView]) -> String {
    let mut out = String::new();
    for booking in bookings {
        let BookingView { host, by, from, until, .. } = booking;
        let state = booking.state();
        let guest = booking.guest.map_or(String::new(), |guest| format!(" for guest {guest}"));
        let line = format!("{host} {state}{guest} from {from:.0} until {until:.0}, booked by {by}");
        let beginning = booking.typed_beginning(Some(console.local(*from).time_zone()));
        let cancel = adapt_commands(&format!("to cancel: spot undo {host} --from {beginning}"));
        out += &console.wrapped("  ", "    ", &console.localised(&plain(&line)));
        out += &format!("\n    {}\n", console.style(Style::Dim, &cancel));
    }
    if out.is_empty() { out } else { heading(console, "BOOKINGS") + &out }
}

/// The problems that are not accepted, each with the line that accepts it. That line is never
/// wrapped, so that it can be copied.
pub fn acceptable(console: &Console, problems: &[Problem]) -> String {
    let mut out = String::new();
    for problem in problems.iter().filter(|problem| !problem.accepted) {
        out += &console.wrapped("  ", "  ", &console.text(&problem.sentence.as_str().into()));
        let how = format!("To get no more notifications about it, {}:", Problem::HOW_TO_ACCEPT);
        out += &format!("\n{}", console.wrapped("    ", "    ", &how));
        out += &format!("\n      {}\n", plain(&problem.accept_line()));
    }
    if out.is_empty() { out } else { heading(console, "PROBLEMS") + &out }
}

/// What was asked for and is not done, or no longer.
fn commands(console: &Console, commands: &[CommandView]) -> String {
    let mut out = String::new();
    for command in commands.iter().filter(|command| command.state != CommandState::Done) {
        let by = command.by.as_deref().map_or(String::new(), |by| format!("{}, ", plain(by)));
        let asked = format!("{} ({by}{})", plain(&command.sentence), console.when(command.since));
        out += &format!("{}\n", console.wrapped("  ", "    ", &console.localised(&asked)));
        if !command.remedy.is_empty() {
            let remedy = console.text(&command.remedy);
            out += &format!("{}\n", console.wrapped("    → ", "      ", &remedy));
        }
    }
    if out.is_empty() { out } else { heading(console, "COMMANDS") + &out }
}

pub fn held(console: &Console, holds: &[BlockView]) -> String {
    let (limits, blocks): (Vec<BlockView>, Vec<BlockView>) =
        holds.iter().cloned().partition(|hold| hold.code.is_limit());
    let (needs, blocks): (Vec<BlockView>, Vec<BlockView>) =
        blocks.into_iter().partition(|hold| hold.code.is_need());
    let parts = [("BLOCKED", blocks), ("STILL NEEDED", needs), ("LIMITS", limits)].into_iter();
    let shown = parts.filter(|(_, holds)| !holds.is_empty());
    shown.map(|(title, holds)| heading(console, title) + &hold_lines(console, &holds)).collect()
}

/// Guests that will not migrate when a window opens or closes.
pub fn ahead(console: &Console, forecasts: &[ForecastView]) -> String {
    if forecasts.is_empty() {
        return String::new();
    }
    let row = |forecast: &ForecastView| {
        vec![
            format!("  {}", plain(forecast.host.as_str())),
            console.localised(&plain(&forecast.sentence)),
        ]
    };
    let rows: Vec<Vec<String>> = forecasts.iter().map(row).collect();
    heading(console, "CANNOT MIGRATE") + &table(console, &rows)
}

/// Hosts that are on for their votes, and when they pass them on.
pub fn voters(console: &Console, voters: &[VoterView]) -> String {
    let row = |voter: &VoterView| {
        let until =
            voter.until.map_or(String::new(), |until| format!(" ({})", console.when(until)));
        vec![
            format!("  {}", plain(voter.host.as_str())),
            format!("{}{until}", plain(&voter.sentence)),
        ]
    };
    let rows: Vec<Vec<String>> = voters.iter().map(row).collect();
    if rows.is_empty() {
        String::new()
    } else {
        heading(console, "VOTERS") + &table(console, &rows)
    }
}

/// Hosts that stay on for guests, and what would let each of them sleep.
pub fn night(console: &Console, carriers: &[CarrierView]) -> String {
    let lines = |carrier: &CarrierView| {
        let sentence = console.wrapped("  ", "  ", &console.localised(&plain(&carrier.sentence)));
        format!("{sentence}\n{}\n", console.wrapped("    → ", "      ", &plain(&carrier.remedy)))
    };
    let lines: String = carriers.iter().map(lines).collect();
    if lines.is_empty() {
        lines
    } else {
        heading(console, "WHEN ALL WINDOWS AND LEASES HAVE ENDED") + &lines
    }
}

/// Hours off and the resulting savings, for hosts that were ever off.
fn spared(console: &Console, status: &Status) -> String {
    let slept = |savings: &Savings| savings.total.asleep_seconds.is_some_and(|seconds| seconds > 0);
    let sleepers: Vec<&HostView> =
        status.hosts.iter().filter(|host| slept(&host.savings)).collect();
    if sleepers.is_empty() {
        return String::new();
    }
    let Some(since) = status.savings.since else { return String::new() };
    let currency = status.savings.currency.as_deref().map(plain).unwrap_or_default();
    let row = |name: &str, savings: &Savings| {
        let rendered = |spared: &PeriodSavings| spared_briefly(spared, &currency);
        vec![
            format!("  {name}"),
            rendered(&savings.day),
            rendered(&savings.week),
            rendered(&savings.total),
        ]
    };
    let since = console.local(since).strftime("%Y-%m-%d");
    let titles = ["", "24 HOURS", "7 DAYS", &format!("SINCE {since}")];
    let mut rows = vec![titles.map(|title| console.style(Style::Dim, title)).to_vec()];
    rows.extend(sleepers.iter().map(|host| row(&plain(host.name.as_str()), &host.savings)));
    if sleepers.len() > 1 {
        rows.push(row("together", &status.savings));
    }
    heading(console, "TIME OFF") + &table(console, &rows)
}

/// Energy and money in this month and the last, and what each host draws now.
fn used(console: &Console, status: &Status) -> String {
    let rows = status.energy_rows(1);
    if rows.is_empty() {
        return String::new();
    }
    let month = |rows: &[[String; 5]]| {
        let titles = [&format!("  {}", rows[0][0]), "NOW", "USED", "SAVED (ESTIMATED)"];
        let row = |[_, host, cells @ ..]: &[String; 5]| {
            [&format!("  {host}")].into_iter().chain(cells).map(|cell| plain(cell)).collect()
        };
        let mut all = vec![titles.map(|title| console.style(Style::Dim, title)).to_vec()];
        all.extend(rows.iter().map(row));
        all
    };
    let rows: Vec<Vec<String>> =
        rows.chunk_by(|row, next| row[0] == next[0]).flat_map(month).collect();
    heading(console, "ENERGY") + &table(console, &rows)
}

/// `21 h, 1.0 kWh, 0.31 EUR`
fn spared_briefly(spared: &PeriodSavings, currency: &str) -> String {
    let hours = spared.asleep_seconds.map_or("?".into(), |seconds| match seconds / 3_600 {
        0 => format!("{} min", seconds / 60),
        1..10 => format!("{:.1} h", seconds as f64 / 3_600.0),
        hours => format!("{hours} h"),
    });
    let mut parts = vec![hours];
    parts.extend(spared.kwh.map(|kwh| format!("{:.1} kWh", kwh.number())));
    parts.extend(spared.money.map(|money| format!("{:.2} {currency}", money.number())));
    parts.join(", ").trim_end().to_owned()
}

/// One block: its cause, and below it the remedy.
fn hold_lines(console: &Console, holds: &[BlockView]) -> String {
    let mut out = String::new();
    for hold in holds {
        let sentence = Text::from(hold.sentence.as_str());
        let until = hold.until.filter(|at| !sentence.names_time(*at));
        let until = until
            .map_or(String::new(), |at| format!(" ({} {})", hold.until_label(), console.when(at)));
        // Among blocks of several hosts, a sentence about the cluster needs the name of its host.
        let about = hold.host.as_ref().filter(|host| !sentence.names(host.as_str()));
        let about = about.map_or(String::new(), |host| format!("{host}: "));
        let text = format!("{about}{}{until}", console.text(&sentence));
        out += &format!("{}\n", console.wrapped("  ", "  ", &text));
        if !hold.remedy.is_empty() {
            out +=
                &format!("{}\n", console.wrapped("    → ", "      ", &console.text(&hold.remedy)));
        }
    }
    out
}

/// The next planned steps.
pub fn plan(console: &Console, plan: &PlanView) -> String {
    let mut out = String::new();
    if plan.mode == ModeCode::DryRun {
        let text = "Dry run: only manual commands are carried out. `mode: act` in spot.yaml lets \
                    spot act by itself."
            .to_owned();
        out += &format!("{}\n\n", styled(console, Style::Yellow, &console.wrapped("", "", &text)));
    }
    let is_blind = plan.holds.iter().any(|block| block.code == BlockCode::Unseen);
    match plan.moves.as_slice() {
        [] if is_blind => {
            out += "Nothing is planned, because spot does not see the whole cluster.\n"
        }
        [] => out += "Nothing to do.\n",
        moves => {
            for planned_move in moves {
                out += &planned(console, planned_move);
            }
        }
    }
    for ahead in &plan.ahead {
        out += &format!("{} {}\n", ahead.host, console.localised(&plain(&ahead.sentence)));
    }
    out += &held(console, &plan.holds);
    out += &ahead(console, &plan.forecasts);
    out += &night(console, &plan.night);
    if let Some(at) = plan.revisit_at {
        out += &format!(
            "\n{}\n",
            console.style(Style::Dim, &format!("next check {}", console.stamp(at)))
        );
    }
    out
}

/// Shown instead of a plan while no service runs.
pub fn unplanned(console: &Console, plan: &PlanView) -> String {
    "There is no plan, because no service runs.".to_owned() + "\n" + &held(console, &plan.holds)
}

fn planned(console: &Console, planned_move: &MoveView) -> String {
    let purpose = console.style(Style::Bold, &purpose(console, &planned_move.purpose));
    let because = console.localised(&plain(&planned_move.because));
    let mut out = format!("{}\n", console.wrapped(&format!("{purpose}: "), "  ", &because));
    for request in &planned_move.requests {
        out += &format!(
            "{}\n",
            console.wrapped("    next: ", "      ", &console.localised(&plain(request)))
        );
    }
    out
}

/// The purpose of an operation, with the guest's name.
fn purpose(console: &Console, purpose: &Purpose) -> String {
    console.localised(&plain(&spot_messages::purpose(&purpose.0)))
}

/// All details of one host.
pub fn why(console: &Console, why: &WhyView) -> String {
    let host = &why.host;
    let since = host.state_since(&why.operations);
    let since = since.map_or(String::new(), |at| format!(" since {}", console.when(at)));
    let name = console.style(Style::Bold, host.name.as_str());
    let mut out = format!("{name} is {}{since}{}.\n", state(console, host), should(host));
    if let Some(obstacle) = host.kept_on_by() {
        out +=
            &format!("{}\n", console.wrapped("  still on: ", "    ", &reason(console, obstacle)));
    }
    // A reason to be off does not explain why a host is on.
    let off = host.should_be_off();
    let on = host.desired == Some(Wants::On);
    for shown in &host.reasons {
        let because = if off {
            "  should be off: "
        } else if on && shown.keeps_off() {
            "  "
        } else {
            "  because "
        };
        out += &format!("{}\n", console.wrapped(because, "    ", &reason(console, shown)));
    }
    if !host.guests.is_empty() {
        let list: Vec<String> = host.guests.iter().map(|guest| console.guest(*guest)).collect();
        out += &format!("{}\n", console.wrapped("  guests: ", "    ", &list.join(", ")));
    }
    let proof = if host.proven {
        "it can be woken".to_owned()
    } else {
        format!(
            "it has not passed a test wake, so spot does not power it off by itself; run {}",
            adapt_commands(&format!("spot test-wake {}", host.name))
        )
    };
    if host.may_sleep() {
        out += &format!("{}\n", console.wrapped("  ", "    ", &next_window(console, why)));
        out += &format!("{}\n", console.wrapped("  ", "    ", &proof));
    }
    out += &under_way(console, &why.operations);
    let holds: Vec<BlockView> = host.holds.iter().chain(&why.holds).cloned().collect();
    out += &held(console, &holds);
    out += &acceptable(console, &why.problems);
    out += &bookings(console, &why.bookings);
    out += &night(console, why.night.as_slice());
    let changes: Vec<String> = host.ends().map(|end| console.text(&end)).collect();
    if !changes.is_empty() {
        out += &heading(console, "WHAT CHANGES THAT");
        for change in changes {
            out += &format!("{}\n", console.wrapped("  ", "    ", &change));
        }
    }
    out
}

/// The next window of a host, whether or not it is on now.
fn next_window(console: &Console, why: &WhyView) -> String {
    let Some(window @ WindowView { opens, closes, .. }) = &why.next_window else {
        return "next window: none".into();
    };
    let until = closes.map_or(String::new(), |at| format!(" until {}", console.when(at)));
    format!("next window: {}, {}{until}", plain(&window.named()), console.when(*opens))
}

#[cfg(test)]
mod tests {
    use spot_model::{GuestKind, Vmid};
    use spot_planner::status::{StoppedBySpotView, Thousandths};

    use super::*;

    fn shown(vmid: u32, name: &str, status: &str, cause: Option<StopCause>) -> GuestView {
        let since = "2026-11-23T17:02:00Z".parse().unwrap();
        GuestView {
            vmid: Vmid(vmid),
            kind: GuestKind::Vm,
            name: (!name.is_empty()).then(|| name.to_owned()),
            host: "host3".into(),
            status: status.into(),
            left_off: None,
            stop_record: cause.map(|how| StoppedBySpotView { how, since, why: None }),
            asked: None,
            rule: None,
            in_use: None,
            needs: Vec::new(),
            started_on_request: false,
            needed_by: Vec::new(),
        }
    }

    #[test]
    fn a_cluster_wide_block_names_the_blocked_hosts() {
        let console = Console::stdout("2026-11-23T18:00:00Z".parse().unwrap());
        let hold = |sentence: &str| BlockView {
            part: None,
            code: "config_settled".into(),
            host: Some("host3".into()),
            guest: None,
            sentence: sentence.into(),
            remedy: "".into(),
            until: None,
        };
        let both = [hold("corosync.conf changed"), hold("host3 is frozen")];
        assert_eq!(
            hold_lines(&console, &both),
            "  host3: corosync.conf changed\n  host3 is frozen\n"
        );
    }

    #[test]
    fn a_problem_stands_above_the_hosts_and_is_not_repeated_as_a_block() {
        let now = "2026-11-23T18:00:00Z".parse().unwrap();
        let failure = serde_json::json!([{ "code": "wake_failing", "host": "nas", "kind": "hosts",
            "severity": "warning", "since": now, "sentence": "nas did not wake",
            "remedy": "check its cable", "fault": true, "accepted": false }]);
        let mut all = Status::blank(now);
        all.problems = serde_json::from_value(failure.clone()).unwrap();
        all.holds = serde_json::from_value(failure).unwrap();
        let shown = status(&Console::stdout(now).in_zone(jiff::tz::TimeZone::UTC), &all);
        let (above, below) = shown.split_once("HOST").unwrap();
        assert!(above.contains("nas did not wake (since 18:00)\n    → check its cable"), "{shown}");
        assert!(!below.contains("did not wake"), "{shown}");
    }

    #[test]
    fn the_end_of_a_delay_is_shown_once() {
        let console = Console::stdout("2026-11-23T10:06:00Z".parse().unwrap())
            .in_zone(jiff::tz::TimeZone::UTC);
        let hold = |sentence: &str| BlockView {
            part: None,
            code: "min_on".into(),
            host: Some("host2".into()),
            guest: None,
            sentence: sentence.into(),
            remedy: "".into(),
            until: Some("2026-11-23T10:16:00Z".parse().unwrap()),
        };
        let both = [hold("host2 goes off at 2026-11-23T10:16:00Z"), hold("host2 stays on")];
        let lines = "  host2 goes off at 10:16\n  host2 stays on (until 10:16)\n";
        assert_eq!(hold_lines(&console, &both), lines);
    }

    #[test]
    fn a_stopped_guest_is_shown_with_its_name_and_how_and_when_it_stopped() {
        let console = Console::stdout("2026-11-23T18:00:00Z".parse().unwrap())
            .in_zone(jiff::tz::TimeZone::UTC);
        assert_eq!(guest(&shown(201, "gpu", "running", None)), "201 gpu");
        assert_eq!(guest(&shown(202, "", "paused", None)), "202 (paused)");
        for (how, said) in [
            (StopCause::Hibernated, "203 desktop (hibernated by spot since 17:02)"),
            (StopCause::ShutDown, "203 desktop (shut down by spot since 17:02)"),
        ] {
            assert_eq!(
                stopped_guest_line(&console, &shown(203, "desktop", "stopped", Some(how))),
                said
            );
        }
        assert_eq!(guest(&shown(204, "\u{1b}[2J", "running", None)), "204 \\u{1b}[2J");
    }

    #[test]
    fn a_host_is_starting_since_its_wake_began_not_since_it_went_off() {
        let now = "2026-11-23T18:01:00Z".parse().unwrap();
        let mut all = Status::blank(now);
        all.hosts = serde_json::from_value(serde_json::json!([{
            "name": "nas", "state": "waking", "since": "2026-11-23T09:00:00Z", "reasons": [],
            "holds": [], "guests": [], "frozen": false, "emptying": false, "proving": false,
            "proven": true }]))
        .unwrap();
        all.operations = serde_json::from_value(serde_json::json!([{ "id": 1, "host": "nas",
            "purpose": "wake nas", "requests": [], "since": "2026-11-23T18:00:00Z" }]))
        .unwrap();
        let console = Console::stdout(now).in_zone(jiff::tz::TimeZone::UTC);
        let rendered = why(&console, &all.why(&"nas".into()).unwrap());
        assert!(rendered.lines().next().unwrap().ends_with(" since 18:00."), "{rendered}");
        assert!(!status(&console, &all).contains("09:00"));
    }

    #[test]
    fn the_width_counts_columns_and_no_colour_codes() {
        assert_eq!(crate::terminal::output::display_width("映画 cafe\u{301}"), 9);
        let console = Console::stdout("2026-11-23T18:00:00Z".parse().unwrap());
        assert_eq!(styled(&console, Style::Yellow, "! one\n  two").lines().count(), 2);
        assert_eq!(console.style(Style::Yellow, "one\ntwo").lines().count(), 1);
        let rehearsed = PlanView { mode: ModeCode::DryRun, ..PlanView::default() };
        let drawn = plan(&console, &rehearsed);
        assert!(drawn.starts_with("Dry run: ") && !drawn.contains("\\u{"), "{drawn}");
    }

    #[test]
    fn savings_are_shown_as_far_as_known() {
        let said = |seconds, kwh: Option<u64>, money: Option<u64>| {
            let (kwh, money) = (kwh.map(Thousandths), money.map(Thousandths));
            spared_briefly(&PeriodSavings { asleep_seconds: seconds, kwh, money }, "EUR")
        };
        assert_eq!(said(Some(77_000), Some(974), Some(313)), "21 h, 1.0 kWh, 0.31 EUR");
        assert_eq!(said(Some(77_000), Some(974), None), "21 h, 1.0 kWh");
        assert_eq!(said(Some(300), None, None), "5 min");
        assert_eq!(said(None, None, None), "?");
    }
}
