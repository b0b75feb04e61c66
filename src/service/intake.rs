//! What a turn takes in before it observes: the start of the service, policies, commands and magic
//! packets. Each is journaled before it has any effect. A preview has none, and is answered after
//! the observation.

use spot_backend::Backend;
use spot_messages::{BlockCode, Text};
use spot_model::{HostName, Knock, Moment, Observation, Question, Vmid};
use spot_planner::ledger::{Entry, Ledger, Wants};
use spot_planner::plan::{Plan, PreviousTurn};
use spot_planner::reasons::{Facts, end_now};
use spot_planner::status::{CommandPreview, PlanView, Status, booking_effects, mode_word};
use spot_planner::{detect, plan};

use super::commands::{Accepted, CommandContext, Requester, confirmations, questions_to_refresh};
use super::{Command, CommandReply, Inbox, JobStep, Service, Submission};
use crate::journal::JournalError;

/// How many policy updates are kept while the journal cannot be written; only the newest matter.
const NEWS_AT_MOST: usize = 8;

impl<S: Backend> Service<S> {
    /// Journals the start of the service, policy news and commands.
    pub(super) fn process_inbox(&mut self, inbox: Inbox) -> Result<(), JournalError> {
        self.policy_updates.extend(inbox.policy);
        if self.policy_updates.len() > NEWS_AT_MOST {
            self.policy_updates.pop_front();
        }
        let in_force = self.policy.as_ref().map(|in_force| in_force.commit.clone());
        let started = self
            .start()
            .and_then(|()| self.handle_policy_update())
            .and_then(|()| self.resume_timers())
            .and_then(|()| self.report_reachability());
        // A new policy often comes with a new backup job, or with the rights that it needs.
        if in_force.zip(self.policy.as_ref()).is_some_and(|(before, now)| before != now.commit) {
            self.questions.extend([
                Question::Permissions,
                Question::BackupJobs,
                Question::Storages,
            ]);
        }
        self.called(&inbox.calls, self.backend.now());
        self.visited(&inbox.visits, self.backend.now());
        // Commands are answered even if the journal cannot be written: they are refused then.
        for submission in inbox.commands {
            // A valid policy is not in force until it is journaled.
            if let (Err(fault), None) = (&started, &self.policy) {
                let reply = submission.reply_to.map(|answer| (answer, unwritten(fault)));
                self.pending_replies.extend(reply);
                continue;
            }
            let before = self.store.new_entries().len();
            self.handle_command(submission);
            let made = &self.store.new_entries()[before..];
            self.command_of_entry.extend(made.iter().map(|entry| (entry.seq, made[0].seq)));
        }
        for knock in inbox.knocks {
            self.handle_knock(&Knock { at: knock.at + self.backend.offset(), ..knock });
        }
        started.and_then(|()| self.save_timers(None))
    }

    fn start(&mut self) -> Result<(), JournalError> {
        self.store.refresh()?;
        if !self.started {
            let (ledger, alive) = (self.store.ledger(), self.store.last_alive());
            self.restart.previous_alive = alive;
            self.restart.was_killed = ledger.watched;
            let outage = self.own_outage();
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
            let now = self.backend.now().civil;
            self.questions.extend(detect::questions_after_restart(self.store.ledger(), now));
            let leases = self.store.ledger().hosts.values().flat_map(|record| &record.leases);
            let of_jobs = leases.filter(|lease| lease.job_user().is_some());
            self.silent_jobs = of_jobs.map(|lease| lease.by.clone()).collect();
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
        }
    }

    fn handle_command(&mut self, submission: Submission) {
        let now = self.backend.now();
        let blank = Observation::blank(now);
        let seen = self.last_observation.as_ref().unwrap_or(&blank);
        let anew = questions_to_refresh(&submission.command, seen);
        let judged = self.judge(&submission, seen, now).map(|mut granted| {
            if matches!(submission.command, Command::Down { .. })
                && let Ok(Some(after)) = self.foresee(&granted.entries, seen, now)
            {
                granted.sentences.extend(missed_backups(&after.plan, &submission.command));
            }
            granted
        });
        let said = match judged {
            Ok(Accepted { entries, mut sentences, afterwards, follow, .. }) => {
                sentences.extend(afterwards);
                match self.store.record(now, &entries) {
                    Ok(()) => {
                        end_now(&mut self.previous_turn.ends, &entries, now.civil);
                        let hosts = entries.iter().filter_map(host_to_confirm);
                        self.questions.extend(hosts.flat_map(|host| confirmations(host, seen)));
                        CommandReply::Accepted { sentences, follow }
                    }
                    Err(fault) => unwritten(&fault),
                }
            }
            Err(said) => said,
        };
        self.questions.extend(anew);
        self.pending_replies.extend(submission.reply_to.map(|answer| (answer, said)));
    }

    fn judge(
        &self,
        submission: &Submission,
        seen: &Observation,
        now: Moment,
    ) -> Result<Accepted, CommandReply> {
        let asker = Requester { by: &submission.by, confirmed: submission.confirmed };
        let mut granted = self.context(seen, now).evaluate(&submission.command, asker)?;
        let needs_plan = |entry: &Entry| {
            matches!(entry, Entry::OffBooked { .. } | Entry::GuestStopRequested { .. })
        };
        if granted.entries.iter().any(needs_plan)
            && let Some(policy) = self.policy()
            && let Some(after) = self.foresee(&granted.entries, seen, now)?
        {
            let facts = Facts::new(policy, seen, &after.ledger, now.civil);
            for entry in &granted.entries {
                granted.sentences.extend(foreseen_effects(&facts, &after.plan, entry)?);
            }
        }
        Ok(granted)
    }

    /// A command is refused if the token can only read. The rights may just have been granted, so
    /// they are read again first.
    pub(super) async fn refresh_rights(&mut self, inbox: &Inbox) {
        let drains = inbox.commands.iter().any(|one| !one.command.hosts_to_drain().is_empty());
        let Some(seen) = self.last_observation.as_mut().filter(|_| drains) else { return };
        if seen.permissions().is_some_and(|ours| ours.read_only()) {
            self.questions.insert(Question::Permissions);
            let questions = Vec::from_iter(self.questions.iter().cloned());
            let mut anew = self.backend.observe(&questions).await;
            seen.answers.extend(anew.answers.remove_entry(&Question::Permissions));
        }
    }

    /// The questions that show whether the guests which are asked for in `inbox` run, and whether
    /// they may be stopped.
    pub(super) fn questions_about_requested_guests(&self, inbox: &Inbox) -> Vec<Question> {
        let Some(seen) = &self.last_observation else { return Vec::new() };
        let context = self.context(seen, self.backend.now());
        let guests = inbox.commands.iter().filter_map(|submission| match &submission.command {
            Command::Up { guest, from: None, .. }
            | Command::Job { step: JobStep::Lease { guest, .. }, .. } => {
                seen.guests.get(&context.number(guest.as_ref()?).ok()?)
            }
            Command::StopGuest { guest } => seen.guests.get(&context.number(guest).ok()?),
            _ => None,
        });
        let hosts = guests.map(|guest| &guest.host).filter(|host| seen.is_member(host));
        let configs = inbox.commands.iter().filter_map(|submission| match &submission.command {
            Command::StopGuest { guest } => context.number(guest).ok(),
            _ => None,
        });
        let is_readable =
            |vmid: &Vmid| seen.guests.get(vmid).is_some_and(|guest| seen.is_member(&guest.host));
        hosts
            .cloned()
            .map(Question::LiveGuests)
            .chain(configs.filter(is_readable).map(Question::Guest))
            .collect()
    }

    /// Takes the previews out of the inbox. They are answered after this turn's observation, which
    /// reads again what they depend on.
    pub(super) fn take_previews(&mut self, inbox: &mut Inbox) -> Vec<Submission> {
        let is_preview = |one: &mut Submission| matches!(one.command, Command::Preview { .. });
        let previews: Vec<Submission> = inbox.commands.extract_if(.., is_preview).collect();
        if let Some(seen) = &self.last_observation {
            for Submission { command, .. } in &previews {
                self.questions.extend(questions_to_refresh(command, seen));
                self.questions.extend(awaited_card_report(command, seen));
                // PVE's report shows a guest up to ten seconds after its start.
                let hosts = command.hosts_to_drain().iter();
                let on = hosts.filter(|host| seen.is_member(host) && !seen.is_machine(host));
                self.questions.extend(on.clone().cloned().map(Question::Pools));
                self.questions.extend(on.cloned().map(Question::LiveGuests));
            }
        }
        previews
    }

    pub(super) fn answer_previews(&mut self, previews: Vec<Submission>, seen: &Observation) {
        for submission in previews {
            let said = self.preview(&submission, seen).unwrap_or_else(|refused| refused);
            self.pending_replies.extend(submission.reply_to.map(|answer| (answer, said)));
        }
    }

    /// The gate is not involved, because it judges by evidence taken for the request itself.
    fn preview(
        &mut self,
        submission: &Submission,
        seen: &Observation,
    ) -> Result<CommandReply, CommandReply> {
        let awaits_journal = self.policy.is_none() && !self.policy_updates.is_empty();
        if awaits_journal && let Some(trouble) = self.trouble.clone() {
            let (sentence, remedy) = (trouble.sentence, trouble.remedy.into());
            return Err(CommandReply::Refused { sentence, remedy });
        }
        let now = self.backend.now();
        let Accepted { entries, mut sentences, others, .. } = self.judge(submission, seen, now)?;
        let ends = self.context(seen, now).names_ended_by(&entries);
        let (Some(policy), Some(after)) = (self.policy(), self.foresee(&entries, seen, now)?)
        else {
            let (effects, plan) = Default::default();
            return Ok(CommandReply::Preview { sentences, others, effects, plan, ends });
        };
        let Foreseen { ledger, before, plan } = after;
        let status = Status::of(Some(policy), seen, &ledger, &plan, &self.service_state());
        let missed = missed_backups(&plan, &submission.command);
        let effect = |host| {
            let mut effect = CommandPreview::of(policy, seen, &ledger, now, (&before, &plan), host);
            effect.needed.retain(|sentence| !missed.iter().any(|miss| miss == sentence));
            effect.reading_card = awaited_card_report(&submission.command, seen).is_some();
            effect
        };
        let effects = entries.iter().filter_map(host_to_drain).map(effect).collect();
        sentences.extend(missed);
        // The missing guest configurations are read with the next look, for the next preview.
        self.questions.extend(plan.questions.iter().cloned());
        let plan = Box::new(PlanView::of(&plan, &status));
        Ok(CommandReply::Preview { sentences, others, effects, plan, ends })
    }

    /// Plans as if `entries` were journaled; `None` without a policy.
    fn foresee(
        &self,
        entries: &[Entry],
        seen: &Observation,
        now: Moment,
    ) -> Result<Option<Foreseen>, CommandReply> {
        let Some(policy) = self.policy() else { return Ok(None) };
        let mut ledger = self.store.ledger().clone();
        for entry in entries {
            if let Err(fault) = detect::apply(&mut ledger, now.civil, entry) {
                let sentence = format!("this conflicts with an operation in progress: {fault}");
                let remedy = "ask again when that is over: spot status".to_owned();
                return Err(CommandReply::Refused { sentence, remedy: remedy.into() });
            }
        }
        let mut before = self.previous_turn.clone();
        end_now(&mut before.ends, entries, now.civil);
        let plan = plan::plan(policy, seen, &ledger, now, &before);
        Ok(Some(Foreseen { ledger, before, plan }))
    }
}

/// What only the plan knows: what a booking affects, and whether a guest can be shut down.
fn foreseen_effects(
    facts: &Facts<'_>,
    plan: &Plan,
    entry: &Entry,
) -> Result<Vec<Text>, CommandReply> {
    match entry {
        Entry::OffBooked { host, booking } => {
            Ok(booking_effects(facts, plan, host, booking).into_iter().map(Text::from).collect())
        }
        Entry::GuestStopRequested { guest, .. } => {
            let obstacle = plan.blocked.iter().find(|block| {
                block.guest == Some(*guest)
                    && matches!(block.code, BlockCode::GuestRunsOn | BlockCode::StillNeeded)
            });
            match obstacle {
                None => Ok(Vec::new()),
                // The block promises a later shutdown, but a refused command is not kept.
                Some(block) if block.code == BlockCode::StillNeeded => Err(CommandReply::Refused {
                    sentence: format!("guest {guest} is not shut down, because it is still needed"),
                    remedy: format!("spot why {guest} shows what needs it; try again after that")
                        .into(),
                }),
                Some(block) => Err(CommandReply::Refused {
                    sentence: block.sentence.clone(),
                    remedy: block.remedy.clone(),
                }),
            }
        }
        _ => Ok(Vec::new()),
    }
}

fn unwritten(fault: &JournalError) -> CommandReply {
    let (why, remedy) = (fault.sentence(), fault.remedy());
    let sentence = format!("spot's journal cannot be written: {why}");
    let remedy = remedy.to_string();
    CommandReply::Refused { sentence, remedy: remedy.into() }
}

/// The state after a command that is not journaled yet.
struct Foreseen {
    ledger: Ledger,
    before: PreviousTurn,
    plan: Plan,
}

/// The report that the preview of a test wake lacks. The owner may just have armed the card.
fn awaited_card_report(command: &Command, seen: &Observation) -> Option<Question> {
    const CARD_IS_FRESH_FOR: std::time::Duration = std::time::Duration::from_secs(45);
    let host = match command {
        Command::Preview { of } => return awaited_card_report(of, seen),
        Command::TestWake { host } => host,
        _ => return None,
    };
    let report = seen.report_question(host);
    let is_fresh = seen.age(&report).is_some_and(|age| age <= CARD_IS_FRESH_FOR);
    (seen.is_member(host) && !seen.is_machine(host) && !is_fresh).then_some(report)
}

/// The backups that will miss the hosts which a `down` switches off.
fn missed_backups(plan: &Plan, command: &Command) -> Vec<Text> {
    let hosts = match command {
        Command::Preview { of } => return missed_backups(plan, of),
        Command::Down { hosts, .. } => hosts,
        _ => return Vec::new(),
    };
    let is_missed = |code: &_| matches!(code, BlockCode::BackupMissed | BlockCode::BackupHeldOff);
    let missed = plan.blocked.iter().filter(|one| is_missed(&one.code));
    let theirs = missed.filter(|one| one.host.as_ref().is_some_and(|host| hosts.contains(host)));
    theirs.map(|one| one.sentence.as_str().into()).collect()
}

/// The host that must confirm the success of a command.
fn host_to_confirm(entry: &Entry) -> Option<&HostName> {
    match entry {
        Entry::LeaseOrPause { host, wants: Wants::On, .. } | Entry::DrainRequested { host, .. } => {
            Some(host)
        }
        _ => None,
    }
}

/// The host that a command will drain.
fn host_to_drain(entry: &Entry) -> Option<&HostName> {
    match entry {
        Entry::LeaseOrPause { host, wants: Wants::Off, restored_since: None, .. }
        | Entry::DrainRequested { host, .. }
        | Entry::TestWakeRequested { host, .. } => Some(host),
        _ => None,
    }
}
