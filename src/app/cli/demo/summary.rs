//! The outcomes that the simulated cluster counted, printed at the end of every demo.
//!
//! **Does not know:** what the service reports about itself, except its refusals, which only the
//! service knows.

use std::collections::BTreeMap;

use jiff::SignedDuration;
use serde::Serialize;
use spot_model::HostName;
use spot_sim::Tally;

use crate::terminal::output::{self, Console, Style, escaped};

#[derive(Debug, Serialize)]
pub struct DemoSummary {
    wakes: u32,
    power_offs: u32,
    migrations: u32,
    restarts: u32,
    /// Requests that the safety check refused, and commands that the service refused.
    refusals: u32,
    awake_hours: BTreeMap<HostName, f64>,
    seconds_without_quorum: u64,
    guests_lost: u32,
    /// Harm that the injected faults caused.
    bad_luck: u32,
    /// The safety rules that were broken.
    promises_broken: Vec<String>,
}

#[derive(Serialize)]
struct SummaryLine<'a> {
    summary: &'a DemoSummary,
}

impl DemoSummary {
    pub fn new(tally: &Tally, refusals: u32) -> DemoSummary {
        // Rounded to two decimal places.
        let hours = |length: &std::time::Duration| (length.as_secs_f64() / 36.0).round() / 100.0;
        DemoSummary {
            wakes: tally.wakes,
            power_offs: tally.power_offs,
            migrations: tally.migrations,
            restarts: tally.restarts,
            refusals,
            awake_hours: tally
                .awake
                .iter()
                .map(|(host, length)| (host.clone(), hours(length)))
                .collect(),
            seconds_without_quorum: tally.seconds_without_quorum(),
            guests_lost: tally.guests_lost,
            bad_luck: tally.bad_luck,
            promises_broken: tally.promises_broken.clone(),
        }
    }

    /// Whether all safety rules held.
    pub fn all_rules_held(&self) -> bool {
        self.promises_broken.is_empty()
    }

    pub fn print_json(&self) -> anyhow::Result<()> {
        output::json_line(&SummaryLine { summary: self })
    }

    /// The main counts in two lines.
    pub fn print_briefly(&self, console: &Console) -> anyhow::Result<()> {
        let Self { wakes, power_offs, migrations: live, guests_lost, .. } = self;
        let migrations = match live + self.restarts {
            0 => "0".to_owned(),
            all => format!("{all} ({live} live)"),
        };
        output::line(&format!(
            "Wakes: {wakes}, power-offs: {power_offs}, migrations: {migrations}"
        ))?;

        let mut counts = format!(
            "Guests lost: {guests_lost}, without quorum: {} s",
            self.seconds_without_quorum
        );
        if self.bad_luck > 0 {
            counts += &format!(", harm by injected faults: {}", self.bad_luck);
        }
        output::line(&console.wrapped("", "", &counts))?;

        Ok(output::raw(self.verdict(console, "Result: ").as_bytes())?)
    }

    /// A line that says that the rules held, or one for each that did not.
    fn verdict(&self, console: &Console, prefix: &str) -> String {
        if self.all_rules_held() {
            return format!("{prefix}{}\n", console.style(Style::Green, "all safety rules held"));
        }

        self.promises_broken
            .iter()
            .map(|rule| format!("  {}\n", console.style(Style::Red, &format!("broken: {rule}"))))
            .collect()
    }

    /// All counts as a table.
    pub fn print(&self, console: &Console, length: SignedDuration) -> anyhow::Result<()> {
        let awake: Vec<_> =
            self.awake_hours.iter().map(|(host, hours)| format!("{host} {hours:.1} h")).collect();
        let rows = [
            ("wakes", self.wakes.to_string()),
            ("power-offs", self.power_offs.to_string()),
            ("migrations", format!("{} live, {} by a restart", self.migrations, self.restarts)),
            ("refused by the safety check", self.refusals.to_string()),
            ("time on", format!("{}, of {} h", escaped(&awake.join(", ")), length.as_hours())),
            ("without quorum", format!("{} s", self.seconds_without_quorum)),
            ("guests lost", self.guests_lost.to_string()),
            ("harm by injected faults", self.bad_luck.to_string()),
        ];
        let rows: Vec<Vec<String>> =
            rows.into_iter().map(|(name, value)| vec![format!("  {name}"), value]).collect();

        let mut out = format!("\n{}\n", console.style(Style::Bold, "Summary"));
        out += &output::table(console, &rows);
        out += &self.verdict(console, "  ");
        Ok(output::raw(out.as_bytes())?)
    }
}
