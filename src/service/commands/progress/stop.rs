//! The progress of `spot down --guest`.

use spot_messages::Text;
use spot_model::Vmid;
use spot_planner::ledger::AttemptKind;
use spot_planner::status::{CommandState, CommandView, CommandWant};

use super::TurnSnapshot;

impl TurnSnapshot<'_> {
    /// Turns a failed `spot down --guest` into a success if the guest has stopped after all. A
    /// guest may still obey a shutdown after PVE has given up waiting for it.
    pub(super) fn note_late_stop(&self, command: &mut CommandView) {
        if let (CommandWant::StopGuest, Some(guest)) = (command.want, command.guest)
            && command.state == CommandState::Cancelled
            && self.ledger.guest(guest).runs().is_none()
        {
            *command = self.progress_of_stop(command.clone(), guest);
        }
    }

    /// The progress of a `spot down --guest`. Unlike the commands for hosts, it is not retried, and
    /// ends with its first failure.
    pub(super) fn progress_of_stop(&self, command: CommandView, guest: Vmid) -> CommandView {
        let record = self.ledger.guest(guest);
        if record.runs().is_none() {
            let sentence = format!("guest {guest} is shut down");
            return command.with_state(self.now, CommandState::Done, sentence);
        }

        let is_requested = self.ledger.has_request_for(guest);
        if is_requested || record.pending_stop(self.now).is_some() {
            let block = self
                .plan
                .blocked
                .iter()
                .find(|block| block.guest == Some(guest) || block.code.blocks_all());
            return match block {
                Some(block) if !is_requested => {
                    let sentence = format!("the shutdown has to wait: {}", block.sentence);
                    command.with_state(self.now, CommandState::UnderWay, sentence)
                }
                Some(_) | None => {
                    command.at_step(self.now, format!("guest {guest} is shutting down"), "")
                }
            };
        }

        let failure = record.failures.get(&AttemptKind::Guest);
        let why = failure
            .and_then(|failure| failure.because.as_deref())
            .unwrap_or("the shutdown did not begin");
        let sentence = format!("guest {guest} is still running: {why}");
        let remedy = Text::from("try again, or shut it down in PVE");
        CommandView { remedy, ..command.with_state(self.now, CommandState::Cancelled, sentence) }
    }
}
