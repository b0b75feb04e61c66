//! The built-in home once more, with enough votes for the always-on host that both others can sleep.
//!
//! This run has a cluster and a service of its own, so its events and requests are logged nowhere.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use serde_json::Value;
use spot_planner::status::week::{OnTimes, Week};
use spot_planner::status::{Published, Savings};
use spot_story::play::{self, CompletedTurn, Hooks, Pace, Simulation};

use super::home::{self, Home, Origin, RAISED_VOTES};
use super::{hours, past_week};
use crate::terminal::output::{self, Console, Style};

/// Simulates `days` with more votes, draws them, and prints what they save beyond `saved_before`.
pub async fn show(console: &Console, days: u16, saved_before: &Savings) -> anyhow::Result<()> {
    let scenario = past_week::scenario(home_with_more_votes(days)?);
    let length = scenario.lasts;
    let recorder = Rc::new(Recorder::default());
    let simulation = play::play(scenario, &recorder).await;

    let tally = simulation.world().tally();
    let broken = &tally.promises_broken;
    anyhow::ensure!(broken.is_empty(), "with more votes, safety rules were broken: {broken:?}");

    let published = recorder.latest.take().context("the service published no status")?;
    let week = Week::of(&published, &recorder.on_times.take(), None);
    let played = simulation.start..simulation.start + length;
    let period = if days == 1 { "day" } else { "days" };
    let title = format!("The same {period} with {RAISED_VOTES} votes for host1");
    output::line(&format!("\n{}", console.style(Style::Bold, &title)))?;
    output::raw(hours::bars(console, &week, &tally, &played).as_bytes())?;

    let extra_kwh = saved_kwh(&published.status.savings)? - saved_kwh(saved_before)?;
    let saving = format!(
        "host2 and host3 can now sleep together, which saves another {}.",
        hours::value_of(extra_kwh, length)
    );
    hours::print_bold(console, &saving)
}

fn home_with_more_votes(days: u16) -> anyhow::Result<Home> {
    let policy = home::policy(None)?;
    let mut world: Value = serde_json::from_str(&home::built_in_world(&policy)?)?;
    world["hosts"][0]["votes"] = RAISED_VOTES.into();

    Home::new(policy, Origin::BuiltIn, world.to_string(), days)
}

fn saved_kwh(savings: &Savings) -> anyhow::Result<f64> {
    savings.total.kwh.map(|kwh| kwh.number()).context("the built-in policy has no watts")
}

#[derive(Default)]
struct Recorder {
    on_times: RefCell<OnTimes>,
    latest: RefCell<Option<Arc<Published>>>,
}

impl Hooks for Recorder {
    fn turn_interval(&self) -> Option<Duration> {
        Some(spot_story::STRIDE)
    }

    fn pace(&self) -> Pace {
        Pace::OnChange
    }

    fn after_turn(&self, _: &Simulation, turn: &CompletedTurn<'_>, lasts: Duration) -> Duration {
        for stored in &turn.report.entries {
            self.on_times.borrow_mut().take(stored.at, &stored.entry);
        }
        self.latest.replace(Some(turn.report.published.clone()));
        lasts
    }
}
