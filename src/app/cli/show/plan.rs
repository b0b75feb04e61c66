//! The page of `spot plan`.

use spot_messages::BlockCode;
use spot_planner::status::{ModeCode, MoveView, PlanView};

use super::sections::{blocks, forecasts, hosts_kept_on, purpose};
use super::style_lines;
use crate::terminal::output::{Console, Style, escaped};

/// The next planned steps.
pub fn plan(console: &Console, plan: &PlanView) -> String {
    let mut out = String::new();
    if plan.mode == ModeCode::DryRun {
        let text = "Dry run: only manual commands are carried out. `mode: act` in spot.yaml lets \
                    spot act by itself.";
        out +=
            &format!("{}\n\n", style_lines(console, Style::Yellow, &console.wrapped("", "", text)));
    }
    let is_blind = plan.holds.iter().any(|block| block.code == BlockCode::Unseen);
    match plan.moves.as_slice() {
        [] if is_blind => {
            out += "Nothing is planned, because spot does not see the whole cluster.\n"
        }
        [] => out += "Nothing to do.\n",
        moves => {
            for planned_move in moves {
                out += &describe_move(console, planned_move);
            }
        }
    }
    for ahead in &plan.ahead {
        out += &format!("{} {}\n", ahead.host, console.localised(&escaped(&ahead.sentence)));
    }
    out += &blocks(console, &plan.holds);
    out += &forecasts(console, &plan.forecasts);
    out += &hosts_kept_on(console, &plan.night);
    if let Some(at) = plan.revisit_at {
        out += &format!(
            "\n{}\n",
            console.style(Style::Dim, &format!("next check {}", console.stamp(at)))
        );
    }
    out
}

/// Shown instead of a plan while no service runs.
pub fn plan_without_service(console: &Console, plan: &PlanView) -> String {
    "There is no plan, because no service runs.\n".to_owned() + &blocks(console, &plan.holds)
}

fn describe_move(console: &Console, planned_move: &MoveView) -> String {
    let purpose = console.style(Style::Bold, &purpose(console, &planned_move.purpose));
    let because = console.localised(&escaped(&planned_move.because));
    let mut out = console.paragraph(&format!("{purpose}: "), "  ", &because);
    for request in &planned_move.requests {
        out += &console.paragraph("    next: ", "      ", &console.localised(&escaped(request)));
    }
    out
}
