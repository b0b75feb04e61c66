//! A command that reports success has achieved it at that moment.

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_planner::status::{CommandState, CommandView, CommandWant, Status};
use spot_sim::guests::GuestRunState;
use spot_sim::power::ApiState;
use spot_sim::{Phase, World};

#[derive(Default)]
pub(super) struct Successes {
    /// The id of each command that the last status showed as done, and since when it was.
    reported: BTreeSet<(String, Timestamp)>,
}

impl Successes {
    pub fn check(&mut self, status: &Status, world: &World) -> Vec<String> {
        let key = |command: &CommandView| (command.id.clone(), command.at);
        let done =
            status.commands.iter().flatten().filter(|command| command.state == CommandState::Done);
        let before = std::mem::replace(&mut self.reported, done.clone().map(key).collect());
        done.filter(|command| !before.contains(&key(command)) && !is_achieved(command, world))
            .map(|command| format!("`{}` wrongly reports: {}", command.id, command.sentence))
            .collect()
    }
}

fn is_achieved(command: &CommandView, world: &World) -> bool {
    let host = &command.host;
    let is_on = world.phase(host).is_some_and(Phase::in_cluster);
    let is_machine = world.host(host).is_none();
    let mut running =
        world.guests().filter(|guest| guest.host == *host && guest.run == GuestRunState::Running);

    match (command.want, command.guest) {
        (CommandWant::Up, Some(vmid)) => running.any(|guest| guest.vmid == vmid),
        (CommandWant::Up, None) => {
            is_on && (is_machine || world.api_state(host) == ApiState::Answers)
        }
        (CommandWant::StopGuest, vmid) => running.all(|guest| Some(guest.vmid) != vmid),
        // Of a standalone host, nothing can be seen after its API has closed.
        (CommandWant::Down, _) => {
            !is_on || (world.is_standalone() && world.phase(host) == Some(Phase::Closing))
        }
        (CommandWant::Drain, _) => running.next().is_none(),
        (CommandWant::TestWake, _) => is_on,
    }
}
