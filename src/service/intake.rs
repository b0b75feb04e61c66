//! What a turn takes in before it observes: the start of the service, policies, commands and magic
//! packets. Each is journaled before it has any effect. A preview has none, and is answered after
//! the observation.

use jiff::Timestamp;
use spot_backend::Backend;
use spot_messages::{BlockCode, Text};
use spot_model::request::Move;
use spot_model::{HostName, Knock, Mode, Moment, Observation, Question, Vmid};
use spot_planner::facts::Facts;
use spot_planner::facts::priority::pause::paused;
use spot_planner::ledger::{Entry, Ledger, Wants};
use spot_planner::plan::{Plan, PreviousTurn};
use spot_planner::reasons::end_now;
use spot_planner::status::{CommandPreview, Published, booking_effects, lost_backups, mode_word};
use spot_planner::{detect, plan};
use spot_policy::Policy;

use super::commands::{
    Accepted, CommandContext, CommandForecast, Requester, confirmations, questions_to_refresh,
};
use super::{Command, CommandReply, Inbox, JobStep, Service, Submission};
use crate::journal::JournalError;

/// How many policy updates are kept while the journal cannot be written; only the newest matter.
const POLICY_UPDATES_AT_MOST: usize = 8;

impl<S: Backend> Service<S> {
    /// Journals the start of the service, policy news and commands.
    pub(super) fn process_inbox(&mut self, inbox: Inbox) -> Result<(), JournalError> {
        self.policy_updates.extend(inbox.policy);
        if self.policy_updates.len() > POLICY_UPDATES_AT_MOST {
            self.policy_updates.pop_front();
        }

        let commit_before = self.policy.as_ref().map(|in_force| in_force.commit.clone());
        let journaled = self
            .start()
            .and_then(|()| self.handle_policy_update())
            .and_then(|()| self.resume_timers())
            .and_then(|()| self.report_reachability());

        // A new policy often comes with a new backup job, or with the rights that it needs.
        if let Some(commit_before) = commit_before
            && self.policy.as_ref().is_some_and(|in_force| in_force.commit != commit_before)
        {
            self.questions.extend([
                Question::Permissions,
                Question::BackupJobs,
                Question::Storages,
            ]);
        }

        self.note_calls(&inbox.calls, self.backend.now());
        self.note_visits(&inbox.visits, self.backend.now());

        if !inbox.commands.is_empty() {
            self.recheck_senders();
        }
        // Commands are answered even if the journal cannot be written: they are refused then.
        for submission in inbox.commands {
            // A valid policy is not in force until it is journaled.
            if let Err(fault) = &journaled
                && self.policy.is_none()
            {
                self.queue_reply(submission.reply_to, journal_refusal(fault));
                continue;
            }

            let entries_before = self.store.new_entries().len();
            self.handle_command(submission);
            let of_command = &self.store.new_entries()[entries_before..];
            for entry in of_command {
                self.command_of_entry.insert(entry.seq, of_command[0].seq);
            }
        }

        for knock in inbox.knocks {
            self.handle_knock(&Knock { at: knock.at + self.backend.offset(), ..knock });
        }
        journaled.and_then(|()| self.save_timers(None))
    }

    /// Journals the start of the service, unless an earlier turn has done so.
    fn start(&mut self) -> Result<(), JournalError> {
        self.store.refresh()?;
        if self.started {
            return Ok(());
        }

        let ledger = self.store.ledger();
        let alive = self.store.last_alive();
        self.restart.previous_alive = alive;
        self.restart.was_killed = ledger.watched;

        let authority = self.store.authority();
        let mut entries = vec![Entry::Started {
            version: env!("CARGO_PKG_VERSION").to_owned(),
            mode: mode_word(self.settings.mode),
            holder: authority.holder().to_owned(),
            term: authority.term(),
            alive: alive.filter(|alive| ledger.noted_at.is_none_or(|noted_at| *alive > noted_at)),
            after_boot: alive.is_some_and(|alive| Some(alive) < self.backend.booted()),
        }];
        entries.extend(self.own_outage());
        self.store.record(self.backend.now(), &entries)?;

        self.resume_doors(self.backend.now());
        let now = self.backend.now().civil;
        self.questions.extend(detect::questions_after_restart(self.store.ledger(), now));
        self.silent_jobs = self
            .store
            .ledger()
            .hosts
            .values()
            .flat_map(|record| &record.leases)
            .filter(|lease| lease.job_user().is_some())
            .map(|lease| lease.by.clone())
            .collect();
        self.started = true;
        Ok(())
    }

    /// A magic packet gets no reply; a refusal is only logged.
    fn handle_knock(&mut self, knock: &Knock) {
        let Knock { from, mac, .. } = knock;
        let now = self.backend.now();
        let Some(target) = self.watched_macs.borrow().get(mac).cloned() else { return };

        let blank = Observation::blank(now);
        let seen = self.last_observation.as_ref().unwrap_or(&blank);
        let judged = self.context(seen, now).knock(knock, &target);
        match judged {
            Ok(accepted) => {
                if let Err(fault) = self.store.record(now, &accepted.entries) {
                    tracing::error!("a knock was not written down: {}", fault.sentence());
                }
            }
            Err(CommandReply::Refused { sentence, remedy }) => {
                tracing::warn!("{from} knocked for {mac}: {sentence}; {remedy}");
            }
            Err(CommandReply::Confirm { sentence }) => {
                tracing::warn!("{from} knocked for {mac} in vain: {sentence}");
            }
            Err(CommandReply::Accepted { .. } | CommandReply::Preview { .. }) => {}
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
            forecast: None,
        }
    }

    fn handle_command(&mut self, submission: Submission) {
        let reply = self.journal_command(&submission).unwrap_or_else(|refusal| refusal);
        self.queue_reply(submission.reply_to, reply);
    }

    /// Judges a command by the last observation, and journals it if it is accepted.
    fn journal_command(&mut self, submission: &Submission) -> Result<CommandReply, CommandReply> {
        let now = self.backend.now();
        let blank = Observation::blank(now);
        let seen = self.last_observation.as_ref().unwrap_or(&blank);
        self.questions.extend(questions_to_refresh(&submission.command, seen));

        let (Accepted { entries, mut sentences, afterwards, follow, .. }, _) =
            self.judge(submission, seen, now)?;
        sentences.extend(afterwards);

        self.store.record(now, &entries).map_err(|fault| journal_refusal(&fault))?;
        end_now(&mut self.previous_turn.ends, &entries, now.civil);
        for host in entries.iter().filter_map(host_to_confirm) {
            self.questions.extend(confirmations(host, seen));
        }
        Ok(CommandReply::Accepted { sentences, follow })
    }

    /// Evaluates a command, and adds what only a plan can tell: the times of its reply, the effects
    /// of a booking, the wakes for a drain, and what prevents a test wake or the stop of a guest.
    /// That plan is returned too, if one was needed.
    fn judge(
        &self,
        submission: &Submission,
        seen: &Observation,
        now: Moment,
    ) -> Result<(Accepted, Option<StateAfterCommand>), CommandReply> {
        let command = &submission.command;
        let requester = Requester { by: &submission.by, confirmed: submission.confirmed };
        let context = self.context(seen, now);
        let mut accepted = context.evaluate(command, requester)?;

        let has_effects = |entry: &Entry| {
            matches!(
                entry,
                Entry::OffBooked { .. }
                    | Entry::DrainRequested { .. }
                    | Entry::GuestStopRequested { .. }
                    | Entry::TestWakeRequested { .. }
            )
        };
        let needs_plan = states_times(command)
            || matches!(command, Command::Preview { .. })
            || accepted.entries.iter().any(has_effects);
        let policy = match self.policy() {
            Some(policy) if needs_plan => policy,
            Some(_) | None => return Ok((accepted, None)),
        };
        let forecast = self.plan_as_if(policy, &accepted.entries, seen, now)?;

        // In a dry run, the forecast only says what would happen.
        if states_times(command) && self.settings.mode == Mode::Act && seen.is_complete() {
            let before = self.published.borrow().clone();
            let times = CommandForecast::new(&before, &forecast.published);
            accepted = CommandContext { forecast: times.as_ref(), ..context }
                .evaluate(command, requester)?;
        }

        let facts = Facts::new(policy, seen, &forecast.ledger, now.civil);
        accepted.sentences.extend(backups_lost_by_down(&facts, &forecast.plan, &accepted.entries));
        accepted.sentences.extend(effects_of_bookings(&facts, &forecast.plan, &accepted.entries));
        if self.settings.mode == Mode::Act && seen.is_complete() {
            accepted.sentences.extend(wakes_for_drains(&facts, &forecast.plan, &accepted.entries));
        }
        for entry in &accepted.entries {
            if let Entry::GuestStopRequested { guest, .. } = entry {
                ensure_can_shut_down(&forecast.plan, *guest)?;
            }
            if let Entry::TestWakeRequested { host, .. } = entry
                && let Some(obstacle) = forecast.plan.against_test_wakes.get(host)
            {
                return Err(CommandReply::blocked_by(obstacle));
            }
        }
        accepted.drop_repeated_sentences();
        Ok((accepted, Some(forecast)))
    }

    /// A command is refused if the token can only read. The rights may just have been granted, so
    /// they are read again first.
    pub(super) async fn refresh_rights(&mut self, inbox: &Inbox) {
        let needs_rights =
            inbox.commands.iter().any(|submission| !submission.command.hosts_to_drain().is_empty());
        if needs_rights
            && let Some(seen) = &self.last_observation
            && seen.permissions().is_some_and(|permissions| permissions.read_only())
        {
            self.questions.insert(Question::Permissions);
            let questions = self.next_questions();
            let mut fresh = self.backend.observe(&questions).await;
            if let Some(seen) = &mut self.last_observation {
                seen.answers.extend(fresh.answers.remove_entry(&Question::Permissions));
            }
        }
    }

    /// The questions that show whether the guests which are asked for in `inbox` run, whether they
    /// may be stopped, and what their load has been.
    pub(super) fn questions_about_requested_guests(&self, inbox: &Inbox) -> Vec<Question> {
        let Some(seen) = &self.last_observation else { return Vec::new() };
        let context = self.context(seen, self.backend.now());

        let mut questions = Vec::new();
        for submission in &inbox.commands {
            questions.extend(context.questions_for_learning(&submission.command));

            let (guest, is_stop) = match &submission.command {
                Command::Up { guest: Some(guest), from: None, .. }
                | Command::Job { step: JobStep::Lease { guest: Some(guest), .. }, .. } => {
                    (guest, false)
                }
                Command::StopGuest { guest } => (guest, true),
                _ => continue,
            };
            if let Ok(vmid) = context.guest_number(guest)
                && let Some(guest) = seen.guests.get(&vmid)
                && seen.is_member(&guest.host)
            {
                questions.push(Question::LiveGuests(guest.host.clone()));
                if is_stop {
                    questions.push(Question::Guest(vmid));
                }
            }
        }
        questions
    }

    /// Takes the previews out of the inbox. They are answered after this turn's observation, which
    /// reads again what they depend on.
    pub(super) fn take_previews(&mut self, inbox: &mut Inbox) -> Vec<Submission> {
        let is_preview =
            |submission: &mut Submission| matches!(submission.command, Command::Preview { .. });
        let previews: Vec<Submission> = inbox.commands.extract_if(.., is_preview).collect();

        if let Some(seen) = &self.last_observation {
            for Submission { command, .. } in &previews {
                self.questions.extend(questions_to_refresh(command, seen));
                self.questions.extend(awaited_reports(command, seen));
                // PVE's report shows a guest up to ten seconds after its start.
                for host in command.hosts_to_drain() {
                    if seen.is_member(host) && !seen.is_machine(host) {
                        self.questions.insert(Question::Pools(host.clone()));
                        self.questions.insert(Question::LiveGuests(host.clone()));
                    }
                }
            }
        }
        previews
    }

    pub(super) fn answer_previews(&mut self, previews: Vec<Submission>, seen: &Observation) {
        for submission in previews {
            let reply = self.preview(&submission, seen).unwrap_or_else(|refusal| refusal);
            self.queue_reply(submission.reply_to, reply);
        }
    }

    /// Shows what a command would do. The gate is not asked, because it judges by evidence that is
    /// only collected for a real request.
    fn preview(
        &mut self,
        submission: &Submission,
        seen: &Observation,
    ) -> Result<CommandReply, CommandReply> {
        let awaits_journal = self.policy.is_none() && !self.policy_updates.is_empty();
        if awaits_journal && let Some(trouble) = self.trouble.clone() {
            return Err(CommandReply::refused(trouble.sentence, trouble.remedy));
        }

        let now = self.backend.now();
        let (Accepted { entries, sentences, others, caution, .. }, forecast) =
            self.judge(submission, seen, now)?;
        let caution = (!caution.is_empty()).then(|| caution.join("; ").into_boxed_str());
        let ends = self.context(seen, now).names_ended_by(&entries);
        let (Some(policy), Some(forecast)) = (self.policy(), forecast) else {
            let effects = Vec::new();
            let plan = Box::default();
            return Ok(CommandReply::Preview { sentences, others, caution, effects, plan, ends });
        };

        let StateAfterCommand { ledger, previous_turn, plan, published } = forecast;
        let effect = |host| {
            let mut effect =
                CommandPreview::of(policy, seen, &ledger, now, (&previous_turn, &plan), host);
            effect.reading_card = !awaited_reports(&submission.command, seen).is_empty();
            effect
        };
        let effects = entries.iter().filter_map(host_to_drain).map(effect).collect();

        // The missing guest configurations are read in the next turn, for the next preview.
        self.questions.extend(plan.questions.iter().cloned());
        let plan = Box::new(published.plan);
        Ok(CommandReply::Preview { sentences, others, caution, effects, plan, ends })
    }

    /// Plans as if `entries` were journaled.
    fn plan_as_if(
        &self,
        policy: &Policy,
        entries: &[Entry],
        seen: &Observation,
        now: Moment,
    ) -> Result<StateAfterCommand, CommandReply> {
        let ledger = self.context(seen, now).ledger_after(entries).map_err(|fault| {
            CommandReply::refused(
                format!("this conflicts with an operation in progress: {fault}"),
                "ask again when that is over: spot status",
            )
        })?;

        let mut previous_turn = self.previous_turn.clone();
        end_now(&mut previous_turn.ends, entries, now.civil);
        let plan = plan::plan(policy, seen, &ledger, now, &previous_turn);

        let mut published = self.describe(&plan, seen, &ledger, now);
        // The observation may be older than the command.
        published.status.at = now.civil;
        Ok(StateAfterCommand { ledger, previous_turn, plan, published })
    }
}

/// Whether the reply to a command says when a host is switched.
fn states_times(command: &Command) -> bool {
    match command {
        Command::Preview { of } => states_times(of),
        Command::EndOnly { command, .. } => states_times(command),
        Command::Up { .. }
        | Command::Down { .. }
        | Command::Learn { .. }
        | Command::AnotherHour { .. }
        | Command::UseLink { .. } => true,
        _ => false,
    }
}

/// What the bookings to be off among `entries` affect.
fn effects_of_bookings(facts: &Facts<'_>, plan: &Plan, entries: &[Entry]) -> Vec<Text> {
    let bookings: Vec<_> = entries
        .iter()
        .filter_map(|entry| match entry {
            Entry::OffBooked { host, booking } => Some((host, booking)),
            _ => None,
        })
        .collect();
    booking_effects(facts, plan, &bookings).into_iter().map(Text::from).collect()
}

/// The other hosts that are woken if `entries` drain a host, as they are for its vote.
fn wakes_for_drains(facts: &Facts<'_>, plan: &Plan, entries: &[Entry]) -> Vec<Text> {
    let drained: Vec<&HostName> = entries.iter().filter_map(host_to_drain).collect();
    if drained.is_empty() {
        return Vec::new();
    }

    let mut sentences = Vec::new();
    for planned in &plan.moves {
        if let Move::Wake(host) = &planned.purpose
            && !drained.contains(&host)
            && facts.ledger.waking(host).is_none()
        {
            sentences.push(format!("{host} will be woken ({})", planned.because).into());
        }
    }
    sentences
}

/// Only the plan knows whether a guest can be shut down.
fn ensure_can_shut_down(plan: &Plan, guest: Vmid) -> Result<(), CommandReply> {
    let obstacle = plan.blocked.iter().find(|block| {
        block.guest == Some(guest)
            && matches!(block.code, BlockCode::GuestRunsOn | BlockCode::StillNeeded)
    });
    match obstacle {
        None => Ok(()),
        // The block promises a later shutdown, but a refused command is not kept.
        Some(block) if block.code == BlockCode::StillNeeded => Err(CommandReply::refused(
            format!("guest {guest} is not shut down, because it is still needed"),
            format!("spot why {guest} shows what needs it; try again after that"),
        )),
        Some(block) => Err(CommandReply::blocked_by(block)),
    }
}

fn journal_refusal(fault: &JournalError) -> CommandReply {
    let sentence = format!("spot's journal cannot be written: {}", fault.sentence());
    CommandReply::refused(sentence, fault.remedy())
}

/// The state after a command that is not journaled yet.
struct StateAfterCommand {
    ledger: Ledger,
    previous_turn: PreviousTurn,
    plan: Plan,
    /// The status, and what the hours of the hosts are worked out from.
    published: Published,
}

/// The reports that the preview of a test wake waits for. That of its host must be fresh, because
/// the owner may just have enabled Wake-on-LAN on the network card. Those of the other hosts show
/// whether they have mounted a share of it.
fn awaited_reports(command: &Command, seen: &Observation) -> Vec<Question> {
    const CARD_IS_FRESH_FOR: std::time::Duration = std::time::Duration::from_secs(45);
    let tested = match command {
        Command::Preview { of } => return awaited_reports(of, seen),
        Command::TestWake { host } if seen.is_member(host) => host,
        _ => return Vec::new(),
    };

    let is_awaited = |host: &HostName| {
        let age = seen.age(&seen.report_question(host));
        age.is_none_or(|age| host == tested && age > CARD_IS_FRESH_FOR)
    };
    seen.members().into_iter().filter(is_awaited).map(|host| seen.report_question(&host)).collect()
}

/// The backups that are lost because `entries` send hosts off.
fn backups_lost_by_down(facts: &Facts<'_>, plan: &Plan, entries: &[Entry]) -> Vec<Text> {
    let time_off = |entry| {
        let &Entry::LeaseOrPause { ref host, wants: Wants::Off, restored_since: None, .. } = entry
        else {
            return None;
        };
        let is_drained = facts.ledger.host(host).drained().is_some();
        let end = if is_drained { Timestamp::MAX } else { paused(facts, host)?.end() };
        Some((host, facts.now..end))
    };

    let off: Vec<_> = entries.iter().filter_map(time_off).collect();
    lost_backups(facts, plan, &off).into_iter().map(Text::from).collect()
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
