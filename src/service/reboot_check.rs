//! Asks the safety check whether a program may reboot a drained host.
//!
//! Like a preview, the check is answered after the observation of its turn and changes nothing. The
//! caller repeats it until the evidence has arrived.

use std::collections::BTreeSet;

use spot_backend::Backend;
use spot_messages::{Text, remedied};
use spot_model::{HostName, Observation, Question};
use tokio::sync::oneshot;

use super::{Command, CommandReply, Inbox, JobStep, Service, bounds};

type RebootCheck = (HostName, oneshot::Sender<CommandReply>);

impl<S: Backend> Service<S> {
    /// Takes the checks out of the inbox, and has this turn read what they need.
    pub(super) fn take_reboot_checks(&mut self, inbox: &mut Inbox) -> Vec<RebootCheck> {
        let mut checks = Vec::new();
        inbox.commands.retain_mut(|submission| {
            let Command::Job { step: JobStep::CheckReboot(host), .. } = &submission.command else {
                return true;
            };
            checks.extend(submission.reply_to.take().map(|reply_to| (host.clone(), reply_to)));
            false
        });
        for (host, _) in &checks {
            let Some(mut seen) = self.last_observation.clone() else { break };
            // The last look counts only in its own turn, so all of it is asked again.
            seen.turn_began = self.backend.now();
            let (_, questions) = self.judge_reboot(host, &seen);
            self.questions.extend(questions);
        }
        checks
    }

    pub(super) fn answer_reboot_checks(&mut self, checks: Vec<RebootCheck>, seen: &Observation) {
        for (host, reply_to) in checks {
            let (reply, questions) = self.judge_reboot(&host, seen);
            self.questions.extend(questions);
            self.pending_replies.push((reply_to, reply));
        }
    }

    fn judge_reboot(
        &self,
        host: &HostName,
        seen: &Observation,
    ) -> (CommandReply, BTreeSet<Question>) {
        let ledger = self.store.ledger();
        // It is the drain that keeps guests away and the other voters on while the program runs.
        let is_drained = ledger.host(host).drained().is_some() && seen.is_member(host);
        let Some(policy) = self.policy().filter(|_| is_drained) else {
            let (_, sentence, remedy) = remedied!(REPLIES, "job/unchecked", host);
            return (CommandReply::Refused { sentence, remedy }, BTreeSet::new());
        };
        let bounds = bounds(policy, seen, ledger, &self.settings, self.backend.now().civil);
        let under_way = Vec::from_iter(ledger.undertakings.values());
        match spot_gate::against_reboot(host, &under_way, seen, &bounds) {
            Some((refusal, questions)) => {
                let remedy = if refusal.waiting { Text::default() } else { refusal.remedy };
                (CommandReply::Refused { sentence: refusal.sentence, remedy }, questions)
            }
            None => (CommandReply::Accepted { sentences: vec![], follow: vec![] }, BTreeSet::new()),
        }
    }
}
