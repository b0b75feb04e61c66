//! Status, plan and why for people. The first line answers the question, and each fact has one
//! place on a screen.

mod host;
mod plan;
mod savings;
mod sections;
mod status;
#[cfg(test)]
mod tests;

pub use host::{host_briefly, next_switch_sentence, why};
pub use plan::{plan, plan_without_service};
pub use sections::{
    blocks, bookings, forecasts, hosts_kept_on, in_progress, never_idle, problems_to_accept,
    remedy_line, unreadable_histories, voters,
};
pub use status::{Detail, how_stopped, status, status_observed_at};

use crate::terminal::output::{Console, Style};

const DRY_RUN: &str = "This is a dry run: spot switches nothing by itself, but still carries out \
                       your commands. To end the dry run, set `mode: act` in spot.yaml.";

/// `body` below its heading; nothing if `body` is empty.
fn section(console: &Console, title: &str, body: &str) -> String {
    if body.is_empty() { String::new() } else { heading(console, title) + body }
}

fn heading(console: &Console, text: &str) -> String {
    format!("\n{}\n", console.style(Style::Bold, text))
}

/// A paragraph in one style. Each line is styled separately, because `Console::style` would escape
/// the line breaks.
fn styled_paragraph(console: &Console, style: Style, text: &str) -> String {
    console.wrapped("", "", text).lines().map(|line| console.style(style, line) + "\n").collect()
}

/// The parts of a screen that have content, with an empty line between them.
fn screen(parts: &[String]) -> String {
    parts
        .iter()
        .map(|part| part.trim_start_matches('\n'))
        .filter(|part| !part.is_empty())
        .collect::<Vec<_>>()
        .join("\n")
}
