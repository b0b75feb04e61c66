//! Status, plan and why for people, with the most important information at the top.

mod host;
mod plan;
mod savings;
mod sections;
mod status;
#[cfg(test)]
mod tests;

pub use host::{host_briefly, why};
pub use plan::{plan, plan_without_service};
pub use sections::{
    blocks, bookings, forecasts, hosts_kept_on, problems_to_accept, under_way, voters,
};
pub use status::{how_stopped, status, status_observed_at};

use crate::terminal::output::{Console, Style};

/// `body` below its heading; nothing if `body` is empty.
fn section(console: &Console, title: &str, body: &str) -> String {
    if body.is_empty() { String::new() } else { heading(console, title) + body }
}

fn heading(console: &Console, text: &str) -> String {
    format!("\n{}\n", console.style(Style::Bold, text))
}

/// Styles each line separately, because `Console::style` would escape the line breaks.
fn style_lines(console: &Console, style: Style, lines: &str) -> String {
    lines.lines().map(|line| console.style(style, line)).collect::<Vec<_>>().join("\n")
}
