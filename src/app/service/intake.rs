//! What a turn takes in before it observes: the start of the service, policies, commands and magic
//! packets. Each is journaled before it has any effect.

use std::time::Duration;

use spot_backend::Backend;
use spot_messages::advice;
use spot_model::{Here, HostName, Knock, Moment, Observation};
use spot_planner::ledger::{Entry, HALF_AN_HOUR, Wants};
use spot_planner::reasons::{AnnouncedEnd, end_now};
use spot_planner::status::{CommandPreview, PlanView, Status, mode_word};
use spot_planner::{detect, plan};

use super::commands::{Accepted, CommandContext, Requester, questions_to_refresh};
use super::{Command, CommandReply, Inbox, Service, Submission};
use crate::journal::JournalError;

/// How many policy updates are kept while the journal cannot be written; only the newest matter.
const NEWS_AT_MOST: usize = 8;
/// If the service was down for less than this, any window that ended meanwhile had already been
/// announced, half an hour ahead. The extra minutes allow for the last heartbeat of the previous
/// service being older than its end.
const ANNOUNCED: Duration = Duration::from_secs(36 * 60);

impl<S: Backend> Service<S> {
    /// Journals the start of the service, policy news and commands.
    pub(super) fn process_inbox(&mut self, inbox: Inbox) -> Result<(), JournalError> {
        self.policy_updates.extend(inbox.policy);
        if self.policy_updates.len() > NEWS_AT_MOST {
            self.policy_updates.pop_front();
        }
        let started = self
            .start()
            .and_then(|()| self.handle_policy_update())
            .and_then(|()| self.report_reachability());
        self.visited(&inbox.visits, self.backend.now());
        // Commands are answered even if the journal cannot be written: they are refused then.
        for asking in inbox.commands {
            self.handle_command(asking);
        }
        for knock in inbox.knocks {
            self.handle_knock(&knock);
        }
        started
    }

    fn start(&mut self) -> Result<(), JournalError> {
        self.store.refresh()?;
        if !self.started {
            // A power-off that was announced before the restart is not announced and delayed again.
            let (now, ledger) = (self.backend.now().civil, self.store.ledger());
            let taken = ledger.policy_in_force_since();
            let alive = self.store.last_alive();
            let lately = alive.is_some_and(|alive| now <= alive + ANNOUNCED);
            if lately && taken.is_none_or(|at| now > at + HALF_AN_HOUR) {
                let ended = AnnouncedEnd { at: Some(now), ..AnnouncedEnd::default() };
                let on = ledger.hosts.iter().filter(|(_, record)| record.member);
                self.previous_turn.ends = on.map(|(host, _)| (host.clone(), ended)).collect();
            }
            let booted = self.backend.booted().filter(|_| self.settings.here == Here::Outside);
            let outage = alive
                .zip(booted)
                .and_then(|(alive, booted)| detect::own_outage(ledger, alive, booted));
            let authority = self.store.authority();
            let entry = Entry::Started {
                version: env!("CARGO_PKG_VERSION").to_owned(),
                mode: mode_word(self.settings.mode),
                holder: authority.holder().to_owned(),
                term: authority.term(),
                alive: alive.filter(|alive| Some(*alive) > ledger.noted_at),
            };
            let entries: Vec<Entry> = [entry].into_iter().chain(outage).collect();
            self.store.record(self.backend.now(), &entries)?;
            self.resume_doors(self.backend.now());
            self.started = true;
        }
        Ok(())
    }

    /// A magic packet gets no reply; a refusal is only logged.
    fn handle_knock(&mut self, knock: &Knock) {
        let now = self.backend.now();
        let blank = Observation::blank(now);
        let Some(called) = self.watched_macs.borrow().get(&knock.mac).cloned() else { return };
        let granted = match self
            .context(self.last_observation.as_ref().unwrap_or(&blank), now)
            .knock(knock, &called)
        {
            Ok(granted) => granted.entries,
            Err(CommandReply::Refused { sentence, remedy }) => {
                let from = &knock.from;
                return tracing::warn!("{from} knocked for {}: {sentence}; {remedy}", knock.mac);
            }
            Err(CommandReply::Confirm { sentence }) => {
                return tracing::warn!(
                    "{} knocked for {} in vain: {sentence}",
                    knock.from,
                    knock.mac
                );
            }
            Err(CommandReply::Accepted { .. } | CommandReply::Preview { .. }) => return,
        };
        if let Err(fault) = self.store.record(now, &granted) {
            tracing::error!("a knock was not written down: {}", fault.sentence());
        }
    }

    /// The data by which a command is judged.
    pub(super) fn context<'a>(&'a self, seen: &'a Observation, now: Moment) -> CommandContext<'a> {
        CommandContext {
            policy: self.policy(),
            ledger: self.store.ledger(),
            seen,
            mode: self.settings.mode,
            here: &self.settings.here,
            now,
            downs: &self.commands.downs,
        }
    }

    fn handle_command(&mut self, asking: Submission) {
        let now = self.backend.now();
        let blank = Observation::blank(now);
        let context = self.context(self.last_observation.as_ref().unwrap_or(&blank), now);
        let asker = Requester { by: &asking.by, confirmed: asking.confirmed };
        let judged = context.evaluate(&asking.command, asker);
        let said = match judged {
            Ok(granted) if matches!(asking.command, Command::Preview { .. }) => {
                self.preview(granted, now)
            }
            Ok(Accepted { entries, sentences, follow, downs, .. }) => {
                match self.store.record(now, &entries) {
                    Ok(()) => {
                        end_now(&mut self.previous_turn.ends, &entries, now.civil);
                        self.commands.downs.extend(downs);
                        CommandReply::Accepted { sentences, follow }
                    }
                    Err(fault) => {
                        let (why, remedy) = (fault.sentence(), fault.remedy());
                        let (sentence, remedy) = advice!(REPLIES, "unwritten", why, remedy);
                        CommandReply::Refused { sentence, remedy: remedy.into() }
                    }
                }
            }
            Err(said) => said,
        };
        let anew = self
            .last_observation
            .iter()
            .flat_map(|seen| questions_to_refresh(&asking.command, seen));
        self.questions.extend(anew);
        if let Some(answer) = asking.reply_to {
            self.pending_replies.push((answer, said));
        }
    }

    /// The plan as it would be after `granted`, made from the last observation and then discarded.
    /// The gate is not involved, because it judges by evidence taken for the request itself.
    fn preview(&mut self, granted: Accepted, now: Moment) -> CommandReply {
        let Accepted { entries, sentences, others, .. } = granted;
        let (Some(policy), Some(seen)) = (self.policy(), &self.last_observation) else {
            let (effects, plan) = Default::default();
            return CommandReply::Preview { sentences, others, effects, plan };
        };
        let mut ledger = self.store.ledger().clone();
        for entry in &entries {
            if let Err(fault) = detect::apply(&mut ledger, now.civil, entry) {
                let (sentence, remedy) = advice!(REPLIES, "out_of_order", why = fault);
                return CommandReply::Refused { sentence, remedy: remedy.into() };
            }
        }
        let mut before = self.previous_turn.clone();
        end_now(&mut before.ends, &entries, now.civil);
        let plan = plan::plan(policy, seen, &ledger, now, &before);
        let status = Status::of(Some(policy), seen, &ledger, &plan, &self.service_state());
        let host_to_drain = entries.iter().filter_map(host_to_drain);
        let effect = |host| CommandPreview::of(policy, seen, &ledger, now, (&before, &plan), host);
        let effects = host_to_drain.map(effect).collect();
        // The missing guest configurations are read now, so the next preview is complete.
        self.questions.extend(plan.questions.iter().cloned());
        let plan = Box::new(PlanView::of(&plan, &status));
        CommandReply::Preview { sentences, others, effects, plan }
    }
}

/// The host that a command will drain.
fn host_to_drain(entry: &Entry) -> Option<&HostName> {
    match entry {
        Entry::LeaseGranted { host, wants: Wants::Off, .. }
        | Entry::DrainRequested { host, .. }
        | Entry::TestWakeRequested { host, .. } => Some(host),
        _ => None,
    }
}
