//! The screen of `spot plan`.

use spot_messages::BlockCode;
use spot_planner::status::{GuestView, HostView, ModeCode, MoveView, NextSwitch, PlanView};

use super::host::next_switch;
use super::sections::{
    BLOCKED, blocks, forecasts, hosts_kept_on, is_single_request, purpose, title_of,
};
use super::{DRY_RUN, screen, section, styled_paragraph};
use crate::terminal::output::{Console, Style, escaped, table};

/// The next planned steps. `hosts` and `guests` are those of the status.
pub fn plan(
    console: &Console,
    plan: &PlanView,
    hosts: &[HostView],
    guests: &[GuestView],
) -> String {
    let dry_run = if plan.mode == ModeCode::DryRun { DRY_RUN } else { "" };
    let is_blind = plan.holds.iter().any(|block| block.code == BlockCode::Unseen);
    let is_blocked = plan.holds.iter().any(|block| title_of(block) == BLOCKED);
    let now = match plan.moves.as_slice() {
        [] if is_blind => "Nothing is planned, because some data from PVE is missing.\n".into(),
        [] if is_blocked => "spot is waiting, and has nothing else to do now.\n".into(),
        [] => "Nothing to do now.\n".into(),
        moves => moves.iter().map(|planned| describe_move(console, planned)).collect(),
    };

    screen(&[
        styled_paragraph(console, Style::Yellow, dry_run),
        now,
        blocks(console, &plan.holds),
        later(console, plan, hosts),
        forecasts(console, &plan.forecasts, guests),
        hosts_kept_on(console, &plan.night),
    ])
}

/// Shown instead of a plan while no service runs.
pub fn plan_without_service(console: &Console, plan: &PlanView) -> String {
    "There is no plan, because no service runs.\n".to_owned() + &blocks(console, &plan.holds)
}

fn describe_move(console: &Console, planned: &MoveView) -> String {
    let purpose = console.style(Style::Bold, &purpose(console, &planned.purpose));
    let because = console.localised(&escaped(&planned.because));
    let mut out = console.paragraph(&format!("{purpose}: "), "  ", &because);
    if !is_single_request(&planned.purpose) {
        for request in &planned.requests {
            let request = console.localised(&escaped(request));
            out += &console.paragraph("    next: ", "      ", &request);
        }
    }
    out
}

/// The next power-off and the next wake of each host, in the order of their times.
fn later(console: &Console, plan: &PlanView, hosts: &[HostView]) -> String {
    let mut events = Vec::new();
    // The timeline leaves out the wake for a window if the host is woken earlier for anything else.
    let is_next = |name: &spot_model::HostName| {
        hosts.iter().all(|host| host.name != *name || host.ahead.is_some())
    };
    for ahead in plan.ahead.iter().filter(|ahead| is_next(&ahead.host)) {
        events.push((ahead.wakes_at, &ahead.host, console.localised(&escaped(&ahead.sentence))));
    }
    for host in hosts {
        // The planned wake is the same event in more detail.
        let is_listed = match (&host.next_switch, &host.ahead) {
            (Some(NextSwitch::On { at, .. }), Some(ahead)) => ahead.wakes_at <= *at,
            _ => false,
        };
        if !is_listed && let Some((at, words)) = next_switch(console, host, &plan.mode) {
            events.push((at, &host.name, words));
        }
    }

    events.sort();
    let rows: Vec<_> = events
        .into_iter()
        .map(|(_, host, words)| vec![escaped(&format!("  {host}")), words])
        .collect();
    section(console, "LATER", &table(console, &rows))
}
