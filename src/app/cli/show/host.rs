//! The state of one host and its reasons: briefly for tables, and in full for `spot why`.

use spot_messages::ReasonCode;
use spot_planner::ledger::Wants;
use spot_planner::status::{BlockView, HostView, ReasonView, StateCode, WhyView, WindowView};

use super::heading;
use super::sections::{blocks, bookings, hosts_kept_on, problems_to_accept, under_way};
use crate::terminal::hints::adapt_commands;
use crate::terminal::output::{Console, Style, escaped};

/// All details of one host.
pub fn why(console: &Console, why: &WhyView) -> String {
    let host = &why.host;
    let since = host.state_since(&why.operations);
    let since = since.map_or(String::new(), |at| format!(" since {}", console.when(at)));
    let name = console.style(Style::Bold, host.name.as_str());
    let mut out = format!("{name} is {}{since}{}.\n", state(console, host), desired_suffix(host));
    if let Some(obstacle) = host.kept_on_by() {
        out += &console.paragraph("  still on: ", "    ", &reason(console, obstacle));
    }
    // A reason to be off does not explain why a host is on, so it is not introduced by `because`.
    let should_be_off = host.should_be_off();
    let should_be_on = host.desired == Some(Wants::On);
    for shown in &host.reasons {
        let because = if should_be_off {
            "  should be off: "
        } else if should_be_on && shown.keeps_off() {
            "  "
        } else {
            "  because "
        };
        out += &console.paragraph(because, "    ", &reason(console, shown));
    }
    if !host.guests.is_empty() {
        let list: Vec<String> = host.guests.iter().map(|guest| console.guest(*guest)).collect();
        out += &console.paragraph("  guests: ", "    ", &list.join(", "));
    }
    let test_wake = if host.proven {
        "it can be woken".to_owned()
    } else {
        format!(
            "it has not passed a test wake, so spot does not power it off by itself; run {}",
            adapt_commands(&format!("spot test-wake {}", host.name))
        )
    };
    if host.may_sleep() {
        out += &console.paragraph("  ", "    ", &next_window(console, why));
        out += &console.paragraph("  ", "    ", &test_wake);
    }
    out += &under_way(console, &why.operations);
    let all_blocks: Vec<BlockView> = host.holds.iter().chain(&why.holds).cloned().collect();
    out += &blocks(console, &all_blocks);
    out += &problems_to_accept(console, &why.problems);
    out += &bookings(console, &why.bookings);
    out += &hosts_kept_on(console, why.night.as_slice());
    let changes: Vec<String> = host.ends().map(|end| console.text(&end)).collect();
    if !changes.is_empty() {
        out += &heading(console, "WHAT CHANGES THAT");
        for change in changes {
            out += &console.paragraph("  ", "    ", &change);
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
    format!("next window: {}, {}{until}", escaped(&window.named()), console.when(*opens))
}

/// `host3 is on: its strongest reason`
pub fn host_briefly(console: &Console, host: &HostView) -> String {
    let why = why_briefly(console, host);
    let why = if why.is_empty() { why } else { format!(": {why}") };
    format!(
        "{} is {}{}{why}",
        escaped(host.name.as_str()),
        state(console, host),
        desired_suffix(host)
    )
}

pub(super) fn state(console: &Console, host: &HostView) -> String {
    let style = match &host.state {
        StateCode::On => Style::Green,
        StateCode::Off => Style::Dim,
        state if state.is_in_transition() => Style::Yellow,
        _ => Style::Red,
    };
    console.style(style, host.state.word())
}

/// The desired state of a host, if it differs from the present one.
pub(super) fn desired_suffix(host: &HostView) -> &'static str {
    if host.should_be_off() {
        ", should be off"
    } else if host.desired == Some(Wants::On) && host.state.is_down() {
        ", should be on"
    } else {
        ""
    }
}

/// The progress of a wake, the strongest reason, and the other instructions that are in force.
pub(super) fn why_briefly(console: &Console, host: &HostView) -> String {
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
    parts.extend(host.ahead.iter().map(|ahead| console.localised(&escaped(&ahead.sentence))));
    if host.testing_wake
        && host.reasons.first().is_none_or(|reason| reason.code != ReasonCode::Proving)
    {
        parts.push("its test wake is under way".to_owned());
    }
    parts.join("; ")
}

/// Whether `reason` is a person's instruction to keep a host off, drained or frozen.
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
    format!("{}{from}{until}", console.localised(&escaped(&reason.sentence)))
}
