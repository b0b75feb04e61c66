//! The README's home once more, with one vote for each host, so that only one host can be off.
//!
//! This run has a cluster and a service of its own, so its events and requests are logged nowhere.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use spot_planner::status::week::{OnTimes, Week};
use spot_planner::status::{CommandState, Published, Savings};
use spot_story::play::{self, CompletedTurn, Hooks, Pace, Simulation};

use super::home::{self, Home, Origin};
use super::narrator::{Annotation, EventPrinter, Format};
use super::script::Routine;
use super::{hours, past_week};
use crate::terminal::output::{self, Console, Style};

/// Simulates `days` with the default votes, and prints what they cost, compared with `saved_before`.
pub async fn show(console: &Console, days: u16, saved_before: &Savings) -> anyhow::Result<()> {
    let home = home_with_default_votes(days)?;
    let down = home.script.down().context("nobody turns a host off")?;
    let scenario = past_week::scenario(home);
    let length = scenario.lasts;
    let recorder = Rc::new(Recorder::default());
    let simulation = play::play(scenario, &recorder).await;

    let tally = simulation.world().tally();
    let broken = &tally.promises_broken;
    anyhow::ensure!(
        broken.is_empty(),
        "with the default votes, safety rules were broken: {broken:?}"
    );

    let published = recorder.latest.take().context("the service published no status")?;
    let week = Week::of(&published, &recorder.on_times.take(), None);
    let played = simulation.start..simulation.start + length;
    let period = if days == 1 { "day" } else { "days" };
    let title = format!("The same {period} with PVE's default of one vote for each host");
    output::line(&format!("\n{}", console.style(Style::Bold, &title)))?;
    output::raw(hours::bars(console, &week, &tally, &played).as_bytes())?;

    if let Some(why) = recorder.refusal.take() {
        let mut printer = EventPrinter::new(console.clone(), Format::Outcomes).within_day(down.at);
        printer.annotation(down.at, &Annotation::Typed(down.describe()))?;
        printer.annotation(down.at, &Annotation::Refused(why))?;
    }

    let extra_kwh = saved_kwh(saved_before)? - saved_kwh(&published.status.savings)?;
    let cost = hours::value_of(extra_kwh, length);
    hours::print_bold(
        console,
        &format!("Only one host can be off at a time, which costs {cost}."),
    )?;

    let remedies = "For both to sleep, give host1 more votes, or add a QDevice. On your own \
                    cluster, `spot quorum --advise` shows which is safe, and the steps.";
    Ok(output::line(&console.wrapped("", "", remedies))?)
}

fn home_with_default_votes(days: u16) -> anyhow::Result<Home> {
    let mut world = home::readme_world()?;
    world["hosts"][0]["votes"] = 1.into();

    // The cluster has no quorum without host2, so that is on from the start, with its guests.
    world["hosts"][1]["state"] = "on".into();
    for guest in world["guests"].as_array_mut().context("the built-in cluster has no guests")? {
        if guest["host"] == "host2" {
            guest["state"] = "running".into();
        }
    }

    let home = Home::new(home::readme_policy()?, Origin::Readme, world.to_string(), days)?;
    Ok(Home { script: home.script.with_routine(Routine::WITH_DEFAULT_VOTES), ..home })
}

fn saved_kwh(savings: &Savings) -> anyhow::Result<f64> {
    savings.total.kwh.map(|kwh| kwh.number()).context("the built-in policy has no watts")
}

#[derive(Default)]
struct Recorder {
    on_times: RefCell<OnTimes>,
    latest: RefCell<Option<Arc<Published>>>,
    /// Why the service has refused a command.
    refusal: RefCell<Option<String>>,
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

        let mut commands = turn.report.status().commands.iter().flatten();
        if let Some(refused) = commands.find(|command| command.state == CommandState::Refused) {
            self.refusal.borrow_mut().get_or_insert_with(|| refused.sentence.clone());
        }

        self.latest.replace(Some(turn.report.published.clone()));
        lasts
    }
}
