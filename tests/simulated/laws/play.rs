//! Gives a sequence to the real service, and keeps each reply with the instructions around it.

use std::cell::RefCell;
use std::collections::{BTreeSet, VecDeque};
use std::rc::Rc;
use std::time::Duration;

use spot_model::Vmid;
use spot_policy::text::{PolicyFile, render};
use spot_service::{Command, CommandReply};
use spot_sim::guests::GuestRunState;
use spot_story::play::{self, CompletedTurn, Hooks, Pace, ScenarioEvent, Simulation};
use spot_story::{Story, block_on_local, no_bundles};

use crate::sequence::Sequence;
use crate::served::{Demand, Watcher};
use crate::standing::Standing;

/// The longest time between two turns while nothing happens.
const STRIDE: Duration = Duration::from_mins(14);

/// One command and what came of it.
pub struct Exchange {
    pub before: Standing,
    /// The sentences of its preview; `None` if that was refused.
    pub preview: Option<Vec<String>>,
    /// The sentences of its reply; `None` if it was refused or needs a confirmation.
    pub reply: Option<Vec<String>>,
    pub after: Standing,
}

pub struct Played {
    /// In the order of the commands.
    pub exchanges: Vec<Exchange>,
    /// The guests that run in the end.
    pub running: BTreeSet<Vmid>,
    pub demands: Vec<Demand>,
}

pub fn play(sequence: &Sequence, ends: Duration) -> Played {
    let file = PolicyFile { name: "laws.yaml".into(), text: sequence.story(ends, "") };
    let reading = Story::read(&file, &no_bundles);
    let story = reading.story.unwrap_or_else(|| panic!("{}", render(&reading.faults, &[file])));
    let mut scenario = story.home();

    let mut log = Log::default();
    for (_, event) in &mut scenario.events {
        let command = event.clone();
        if let ScenarioEvent::Command { ask, .. } = event {
            *ask = Command::Preview { of: Box::new(ask.clone()) };
            log.to_come.push_back(command);
        }
    }

    let mut hosts: Vec<_> =
        sequence.steps.iter().flat_map(|step| step.orders()).map(|(_, order)| order.host).collect();
    // The story may end with an undrain.
    hosts.push(sequence.home.hosts()[0]);
    let person = Rc::new(Person { hosts, log: RefCell::new(log) });
    let simulation = block_on_local(play::play(scenario, &person));

    let world = simulation.world();
    let running = world
        .guests()
        .filter(|guest| guest.run == GuestRunState::Running)
        .map(|guest| guest.vmid)
        .collect();
    let log = person.log.take();
    Played { exchanges: log.exchanges, demands: log.watcher.demands(), running }
}

/// Looks at the preview of each command, as the command line does, and gives it in the next turn.
struct Person {
    /// The host of each command.
    hosts: Vec<&'static str>,
    log: RefCell<Log>,
}

#[derive(Default)]
struct Log {
    to_come: VecDeque<ScenarioEvent>,
    /// The command whose preview has just been shown.
    due: Option<ScenarioEvent>,
    /// What was asked and answered in this turn.
    answered: Option<(Command, CommandReply)>,
    before: Standing,
    preview: Option<Vec<String>>,
    exchanges: Vec<Exchange>,
    watcher: Watcher,
}

impl Log {
    fn note_answer(&mut self, command: &Command, reply: CommandReply, standing: Standing) {
        if matches!(command, Command::Preview { .. }) {
            self.before = standing;
            self.preview = sentences(reply);
            self.due = self.to_come.pop_front();
        } else {
            self.exchanges.push(Exchange {
                before: self.before.clone(),
                preview: self.preview.take(),
                reply: sentences(reply),
                after: standing,
            });
        }
    }
}

impl Hooks for Person {
    fn turn_interval(&self) -> Option<Duration> {
        Some(STRIDE)
    }

    fn pace(&self) -> Pace {
        Pace::OnChange
    }

    fn reactions(&self, _simulation: &Simulation) -> Vec<ScenarioEvent> {
        self.log.borrow_mut().due.take().into_iter().collect()
    }

    fn next_reaction(&self) -> Duration {
        if self.log.borrow().due.is_some() { Duration::ZERO } else { Duration::MAX }
    }

    fn on_reply(
        &self,
        _simulation: &Simulation,
        _by: &str,
        command: &Command,
        reply: &CommandReply,
    ) {
        let earlier = self.log.borrow_mut().answered.replace((command.clone(), reply.clone()));
        assert!(earlier.is_none(), "each command has a turn of its own");
    }

    fn after_turn(
        &self,
        simulation: &Simulation,
        turn: &CompletedTurn<'_>,
        lasts: Duration,
    ) -> Duration {
        let log = &mut *self.log.borrow_mut();
        let status = turn.report.status();
        if let Some((command, reply)) = log.answered.take() {
            let standing = Standing::read(status, self.hosts[log.exchanges.len()]);
            log.note_answer(&command, reply, standing);
        }
        if let Some(last) = log.exchanges.last() {
            log.watcher.look(&last.after, status, &simulation.world(), turn.at);
        }
        lasts
    }
}

fn sentences(reply: CommandReply) -> Option<Vec<String>> {
    match reply {
        CommandReply::Accepted { sentences, .. } | CommandReply::Preview { sentences, .. } => {
            Some(sentences.iter().map(ToString::to_string).collect())
        }
        CommandReply::Refused { .. } | CommandReply::Confirm { .. } => None,
    }
}
