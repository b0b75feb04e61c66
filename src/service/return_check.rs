//! Tells `spot drain` whether a host and its guests are back after the caller's program.
//!
//! Like a preview, a check is answered after the observation of its turn and changes nothing.

use jiff::Timestamp;
use spot_backend::Backend;
use spot_messages::Text;
use spot_model::{HostName, Observation, Question};
use spot_planner::plan::{Plan, guest_not_back};
use tokio::sync::oneshot;

use super::commands::confirmations;
use super::{Command, CommandReply, Inbox, JobStep, Service};

pub(super) struct ReturnCheck {
    host: HostName,
    /// When the host was undrained, if its guests are checked too.
    undrained: Option<Timestamp>,
    reply_to: Option<oneshot::Sender<CommandReply>>,
}

impl<S: Backend> Service<S> {
    /// Takes the checks out of the inbox, and has this turn ask their hosts.
    pub(super) fn take_return_checks(&mut self, inbox: &mut Inbox) -> Vec<ReturnCheck> {
        let mut checks = Vec::new();
        inbox.commands.retain_mut(|submission| {
            let Command::Job { step, .. } = &submission.command else { return true };
            let (host, undrained) = match step {
                JobStep::CheckApi(host) => (host.clone(), None),
                JobStep::CheckGuests { host, since } => (host.clone(), Some(*since)),
                _ => return true,
            };
            checks.push(ReturnCheck { host, undrained, reply_to: submission.reply_to.take() });
            false
        });

        if let Some(seen) = &self.last_observation {
            self.questions.extend(checks.iter().flat_map(|check| confirmations(&check.host, seen)));
        }
        checks
    }

    pub(super) fn answer_return_checks(
        &mut self,
        checks: Vec<ReturnCheck>,
        seen: &Observation,
        plan: &Plan,
    ) {
        for check in checks {
            let reply = match self.why_not_back(&check, seen, plan) {
                Some(sentence) => CommandReply::Refused { sentence, remedy: Text::default() },
                None => CommandReply::Accepted { sentences: vec![], follow: vec![] },
            };
            self.queue_reply(check.reply_to, reply);
        }
    }

    fn why_not_back(
        &mut self,
        ReturnCheck { host, undrained, .. }: &ReturnCheck,
        seen: &Observation,
        plan: &Plan,
    ) -> Option<String> {
        let is_on = seen.is_complete() && plan.state(host).serves();
        let policy = match self.policy() {
            Some(policy) if is_on => policy,
            Some(_) | None => return Some(format!("{host} is not ready")),
        };

        let answer = seen.answer(&Question::Membership(host.clone()), std::time::Duration::ZERO);
        if answer.is_none() && !seen.is_machine(host) {
            return Some(format!("the API of {host} does not answer"));
        }

        let Some(undrained) = *undrained else {
            // Only the API was to be checked.
            return None;
        };
        let (missing, questions) =
            guest_not_back(policy, seen, self.store.ledger(), plan, host, undrained);
        self.questions.extend(questions);
        missing
    }
}
