//! What a turn takes in before it observes: the start of the service, policies, commands and magic
//! packets. Each is journaled before it has any effect.

use std::time::Duration;

use super::commands::{Accepted, Asker, CommandContext, read_anew};
use super::{Ask, Asked, Asking, Inbox, Service};
use spot_model::{HostName, Knock, Moment, Observation};
use spot_model::Here;
use crate::journal::Fault;
use spot_planner::ledger::{Entry, HALF_AN_HOUR, Wants};
use spot_planner::plan;
use spot_planner::reasons::{AnnouncedEnd, end_now};
use spot_planner::detect;
use spot_backend::Site;
use spot_planner::status::{Effect, PlanShown, Status, mode_word};
use spot_messages::advice;

/// How many policy updates are kept while the journal cannot be written; only the newest matter.
const NEWS_AT_MOST: usize = 8;
/// If the service was down for less than this, any window that ended meanwhile had already been
/// announced, half an hour ahead. The extra minutes allow for the last heartbeat of the previous
/// service being older than its end.
const ANNOUNCED: Duration = Duration::from_secs(36 * 60);

impl<S: Site> Service<S> {
    /// Journals the start of the service, policy news and commands.
    pub(super) fn take_in(&mut self, inbox: Inbox) -> Result<(), Fault> {
        self.news.extend(inbox.policy);
        if self.news.len() > NEWS_AT_MOST {
            self.news.pop_front();
        }
        let started = self.start().and_then(|()| self.take_policy()).and_then(|()| self.reach());
        self.visited(&inbox.visits, self.site.now());
        // Commands are answered even if the journal cannot be written: they are refused then.
        for asking in inbox.asks {
            self.answer(asking);
        }
        for knock in inbox.knocks {
            self.hear_knock(&knock);
        }
        started
    }

    fn start(&mut self) -> Result<(), Fault> {
        self.store.refresh()?;
        if !self.started {
            // A power-off that was announced before the restart is not announced and delayed again.
            let (now, ledger) = (self.site.now().civil, self.store.ledger());
            let taken = ledger.policy_taken();
            let alive = self.store.alive();
            let lately = alive.is_some_and(|alive| now <= alive + ANNOUNCED);
            if lately && taken.is_none_or(|at| now > at + HALF_AN_HOUR) {
                let ended = AnnouncedEnd { at: Some(now), ..AnnouncedEnd::default() };
                let on = ledger.hosts.iter().filter(|(_, record)| record.member);
                self.before.ends = on.map(|(host, _)| (host.clone(), ended)).collect();
            }
            let booted = self.site.booted().filter(|_| self.settings.here == Here::Outside);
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
            self.store.note(self.site.now(), &entries)?;
            self.resume_doors(self.site.now());
            self.started = true;
        }
        Ok(())
    }

    /// A magic packet gets no reply; a refusal is only logged.
    fn hear_knock(&mut self, knock: &Knock) {
        let now = self.site.now();
        let blank = Observation::blank(now);
        let Some(called) = self.watched_macs.borrow().get(&knock.mac).cloned() else { return };
        let granted = match self
            .context(self.seen.as_ref().unwrap_or(&blank), now)
            .knock(knock, &called)
        {
            Ok(granted) => granted.entries,
            Err(Asked::Refused { sentence, remedy }) => {
                let from = &knock.from;
                return tracing::warn!("{from} knocked for {}: {sentence}; {remedy}", knock.mac);
            }
            Err(Asked::Confirm { sentence }) => {
                return tracing::warn!(
                    "{} knocked for {} in vain: {sentence}",
                    knock.from,
                    knock.mac
                );
            }
            Err(Asked::Taken { .. } | Asked::Shown { .. }) => return,
        };
        if let Err(fault) = self.store.note(now, &granted) {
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

    fn answer(&mut self, asking: Asking) {
        let now = self.site.now();
        let blank = Observation::blank(now);
        let context = self.context(self.seen.as_ref().unwrap_or(&blank), now);
        let asker = Asker { by: &asking.by, confirmed: asking.confirmed };
        let judged = context.judge(&asking.ask, asker);
        let said = match judged {
            Ok(granted) if matches!(asking.ask, Ask::Preview { .. }) => self.preview(granted, now),
            Ok(Accepted { entries, sentences, follow, downs, .. }) => {
                match self.store.note(now, &entries) {
                    Ok(()) => {
                        end_now(&mut self.before.ends, &entries, now.civil);
                        self.commands.downs.extend(downs);
                        Asked::Taken { sentences, follow }
                    }
                    Err(fault) => {
                        let (why, remedy) = (fault.sentence(), fault.remedy());
                        let (sentence, remedy) = advice!(REPLIES, "unwritten", why, remedy);
                        Asked::Refused { sentence, remedy: remedy.into() }
                    }
                }
            }
            Err(said) => said,
        };
        let anew = self.seen.iter().flat_map(|seen| read_anew(&asking.ask, seen));
        self.questions.extend(anew);
        if let Some(answer) = asking.answer {
            self.answers.push((answer, said));
        }
    }

    /// The plan as it would be after `granted`, made from the last observation and then discarded.
    /// The gate is not involved, because it judges by evidence taken for the request itself.
    fn preview(&mut self, granted: Accepted, now: Moment) -> Asked {
        let Accepted { entries, sentences, others, .. } = granted;
        let (Some(policy), Some(seen)) = (self.policy(), &self.seen) else {
            let (effects, plan) = Default::default();
            return Asked::Shown { sentences, others, effects, plan };
        };
        let mut ledger = self.store.ledger().clone();
        for entry in &entries {
            if let Err(fault) = detect::take(&mut ledger, now.civil, entry) {
                let (sentence, remedy) = advice!(REPLIES, "out_of_order", why = fault);
                return Asked::Refused { sentence, remedy: remedy.into() };
            }
        }
        let mut before = self.before.clone();
        end_now(&mut before.ends, &entries, now.civil);
        let plan = plan::plan(policy, seen, &ledger, now, &before);
        let status = Status::of(Some(policy), seen, &ledger, &plan, &self.service_state());
        let host_to_drain = entries.iter().filter_map(host_to_drain);
        let effect = |host| Effect::of(policy, seen, &ledger, now, (&before, &plan), host);
        let effects = host_to_drain.map(effect).collect();
        // The missing guest configurations are read now, so the next preview is complete.
        self.questions.extend(plan.questions.iter().cloned());
        let plan = Box::new(PlanShown::of(&plan, &status));
        Asked::Shown { sentences, others, effects, plan }
    }
}

/// The host that a command will drain.
fn host_to_drain(entry: &Entry) -> Option<&HostName> {
    match entry {
        Entry::LeaseGranted { host, wants: Wants::Rest, .. }
        | Entry::EmptyingAsked { host, .. }
        | Entry::ProofAsked { host, .. } => Some(host),
        _ => None,
    }
}
