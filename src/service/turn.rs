//! One turn of the service, [`Service::turn`], and its steps in their order.
//!
//! Each step journals its result before the next one uses it; the first write that fails ends the
//! turn.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use spot_backend::Backend;
use spot_gate::{Cleared, Ruling};
use spot_messages::phrase;
use spot_model::request::{Move, Request};
use spot_model::{Here, Mode, Moment, Observation};
use spot_planner::detect;
use spot_planner::facts::usage::activity;
use spot_planner::facts::{Blocked, blocked};
use spot_planner::ledger::Entry;
use spot_planner::plan::{self, Plan};
use spot_planner::reasons::signal;
use spot_planner::status::ServiceTrouble;
use spot_policy::Policy;
use spot_policy::votes::{NeverOff, Votes, never_off};

use super::bounds::bounds;
use super::debug_log::CheckInput;
use super::pace::{BUSY_INTERVAL, QUIET_INTERVAL, WAITING_INTERVAL};
use super::{Inbox, Service, TurnReport, block_log, debug_log, hooks, power_off_watch};
use crate::execute;
use crate::journal::JournalError;

/// The plan of a turn, and how soon the next one is due.
#[derive(Default)]
pub(super) struct TurnResult {
    pub plan: Plan,
    /// The number of requests sent.
    pub requests_sent: usize,
    /// The time until the next observation.
    pub pace: Duration,
}

/// The hosts that the quorum never allows to be off together, cached with the policy and the votes
/// for which they were computed.
pub(super) struct NeverOffTogether {
    policy: Arc<Policy>,
    votes: Votes,
    sentences: Vec<String>,
}

impl<S: Backend> Service<S> {
    /// Runs one turn. It never fails: problems are part of the published status.
    ///
    /// If a command asks for a guest, an extra turn first reads that guest's state from its host.
    /// Otherwise a shutdown of a few seconds ago would be journaled after the command, and so would
    /// cancel it.
    pub async fn turn(&mut self, mut inbox: Inbox) -> TurnReport {
        let questions = self.questions_about_requested_guests(&inbox);
        if questions.is_empty() {
            return self.single_turn(inbox).await;
        }

        self.questions.extend(questions);
        let commands = std::mem::take(&mut inbox.commands);
        let first = self.single_turn(inbox).await;
        let mut report = self.single_turn(Inbox { commands, ..Inbox::default() }).await;

        report.entries.splice(..0, first.entries);
        report.requests_sent += first.requests_sent;
        report
    }

    async fn single_turn(&mut self, mut inbox: Inbox) -> TurnReport {
        let began = self.backend.now();
        self.restore_due_plugs().await;
        let previews = self.take_previews(&mut inbox);
        // This must see the jobs' checks before they are taken out of the inbox below.
        let dead_jobs_ended = self.end_dead_jobs(&inbox);
        let reboot_checks = self.take_reboot_checks(&mut inbox);
        let return_checks = self.take_return_checks(&mut inbox);
        self.refresh_rights(&inbox).await;
        let inbox_journaled = self.process_inbox(inbox).and(dead_jobs_ended);

        let questions = self.next_questions();
        let mut seen = self.backend.observe(&questions).await;
        let journaled = inbox_journaled.and_then(|()| self.check_clock(&mut seen));
        self.complete_observation(&mut seen);
        debug_log::poll(&seen);

        let decided = match journaled {
            // While stopping, the state is published but nothing new is requested.
            Ok(()) if self.halting.load(Ordering::Relaxed) => Ok(self.display_only(&seen)),
            Ok(()) => self.decide_and_act(&seen).await,
            Err(fault) => Err(fault),
        };
        let mut result = match decided {
            Ok(result) => {
                self.trouble = self.missing_policy_trouble();
                result
            }
            Err(fault) => {
                self.door_addresses.silence();
                self.report_journal_fault(&fault);
                self.display_only(&seen)
            }
        };

        self.schedule_plug_restores(&seen, &mut result);
        self.door_addresses.give_orders();
        self.answer_previews(previews, &seen);
        self.answer_reboot_checks(reboot_checks, &seen);
        self.answer_return_checks(return_checks, &seen, &result.plan);
        self.tally.record_turn(self.backend.now().since(began));
        self.publish(seen, result)
    }

    /// Adds what only the service knows to an observation of the backend.
    fn complete_observation(&mut self, seen: &mut Observation) {
        seen.is_dry_run = self.settings.mode == Mode::DryRun;
        seen.own_boot = self.backend.booted();
        if let Here::Host(host) = &self.settings.here {
            seen.own_host = Some(host.clone());
        }
        seen.send_failures = self.check_senders();
        let zone = self.policy().and_then(|policy| policy.zone());
        spot_planner::detect::complete_standalone(seen, self.store.ledger(), zone);
        detect::complete_templates(seen, self.store.ledger());
        detect::complete_backup_jobs(seen, self.store.ledger(), self.policy());
        self.interruptions.mark(seen, self.store.ledger());
        power_off_watch::drop_reports_before_retry(seen, self.store.ledger());
        seen.doors = self.observed_doors(seen);

        self.pause_signals_of_stopped_guests(seen);
        self.resume_signals(seen.at.civil);
        seen.signals = self.signals.seen(self.policy(), seen.at.civil);
        self.restart.recall_silences(&mut seen.signals);

        if let Some(policy) = self.policy() {
            self.activity = activity::observe(policy, self.store.ledger(), seen, &self.activity);
        }
        seen.activity.clone_from(&self.activity);
    }

    fn report_journal_fault(&mut self, fault: &JournalError) {
        let sentence = format!("{}; spot sends no commands to any host", fault.sentence());
        // The same fault is logged once, and not in every turn.
        if self.trouble.as_ref().is_none_or(|trouble| trouble.sentence != sentence) {
            tracing::error!("{sentence}: {}", fault.remedy());
        }
        self.trouble = Some(ServiceTrouble { sentence, remedy: fault.remedy() });
    }

    fn pause_signals_of_stopped_guests(&self, seen: &Observation) {
        let Some(policy) = self.policy() else { return };
        if !seen.is_complete() {
            return;
        }
        let mut paused = signal::of_stopped_guests(policy, seen, self.store.ledger());
        paused.retain(|name| Some(name) != self.energy.price_signal.as_ref());
        self.signals.pause(paused);
    }

    fn missing_policy_trouble(&self) -> Option<ServiceTrouble> {
        if self.policy.is_some() {
            return None;
        }
        let sentence = match self.refusal() {
            Some(why) => format!("no policy is in force: {why}"),
            None => "no policy is in force yet".to_owned(),
        };
        Some(ServiceTrouble { sentence, remedy: phrase!(CAUSES, "remedy/check") })
    }

    /// The part of a turn after the observation: detects changes, plans, runs the safety check,
    /// journals the decisions and sends the requests.
    pub(super) async fn decide_and_act(
        &mut self,
        seen: &Observation,
    ) -> Result<TurnResult, JournalError> {
        let now = self.backend.now();
        if self.time.is_repeating_time(now.civil) {
            return Ok(self.display_only(seen));
        }

        let changed = self.journal_changes(seen, now)?;
        let Some(policy) = self.policy.as_ref().map(|in_force| in_force.policy.clone()) else {
            return Ok(self.wait_for_a_policy(seen));
        };
        let hook_ended = self.follow_hooks(&policy, seen, now)?;

        let mut plan = self.plan(&policy, seen, now)?;
        let ruling = self.run_gate(&policy, &plan, seen, now);
        self.journal_decisions(&policy, &mut plan, &ruling, seen, now)?;
        self.save_timers(Some(seen))?;

        let gate_waits = ruling.refusals.iter().any(|refusal| refusal.waiting);
        let requests_sent = self.send_requests(&mut plan, ruling.cleared).await?;
        plan.refresh_states(seen, self.store.ledger(), now.civil);

        let has_new_questions = self.queue_questions(&plan, ruling.questions, seen);
        let pace = self.pace(&plan, seen, gate_waits);
        self.questions.extend(self.time.questions(seen));
        // If work is in progress and needs answers that have not been asked for yet, the next turn
        // begins at once.
        let is_working = pace == BUSY_INTERVAL || changed || hook_ended || requests_sent > 0;
        let pace = if has_new_questions && is_working { Duration::ZERO } else { pace };
        Ok(TurnResult { plan, requests_sent, pace })
    }

    /// Journals what has changed since the last observation, and returns whether anything has.
    fn journal_changes(&mut self, seen: &Observation, now: Moment) -> Result<bool, JournalError> {
        self.store.heartbeat(now.civil)?;
        self.store.record(now, &self.plugs.restored())?;

        let policy = self.policy.as_ref().map(|in_force| &*in_force.policy);
        let mut news = detect::changes(
            policy,
            self.store.ledger(),
            seen,
            now.civil,
            &mut self.previous_turn.ends,
        );
        // In the same write as the news, so that no crash comes between a boot and its hooks.
        if let Some(policy) = policy {
            let ledger = self.store.ledger();
            news.extend(hooks::due_after_boot(policy, ledger, &news, self.settings.mode));
        }

        self.store.record(seen.at, &news)?;
        self.complete_policy();
        Ok(!news.is_empty())
    }

    /// Journals the hooks that have ended and begins those of `after_on`. Returns whether one has
    /// ended.
    fn follow_hooks(
        &mut self,
        policy: &Policy,
        seen: &Observation,
        now: Moment,
    ) -> Result<bool, JournalError> {
        let ended = hooks::ended(policy, self.store.ledger(), seen, now.civil);
        self.store.record(now, &ended)?;

        let started = hooks::next_after_on(self.store.ledger(), seen, now.civil);
        self.store.record(now, &started)?;
        Ok(!ended.is_empty())
    }

    fn wait_for_a_policy(&mut self, seen: &Observation) -> TurnResult {
        self.questions = detect::questions(self.store.ledger(), seen);
        TurnResult { pace: QUIET_INTERVAL, ..TurnResult::default() }
    }

    /// Opens doors and plans. The blocks that only the service knows are added.
    fn plan(
        &mut self,
        policy: &Arc<Policy>,
        seen: &Observation,
        now: Moment,
    ) -> Result<Plan, JournalError> {
        let closed = self.open_doors(seen, now)?;
        let mut plan = plan::plan(policy, seen, self.store.ledger(), now, &self.previous_turn);

        plan.blocked.extend(closed.values().cloned());
        plan.blocked.extend(self.never_off_together(policy, seen, now));
        if let Some(why) = self.listen_error.borrow().as_ref() {
            plan.blocked.push(blocked!("knock_deaf", why));
        }
        plan.reports.closed_doors = closed;
        self.follow_door_addresses(policy, &mut plan, seen, now)?;

        self.signals.wait_for(std::mem::take(&mut plan.awaited));
        if *self.watched_macs.borrow() != plan.watched_macs {
            self.watched_macs.send_replace(plan.watched_macs.clone());
        }
        Ok(plan)
    }

    /// Has the gate judge every planned request, together with everything in flight.
    fn run_gate(&self, policy: &Policy, plan: &Plan, seen: &Observation, now: Moment) -> Ruling {
        let ledger = self.store.ledger();
        let requests: Vec<(Move, Request)> = plan
            .moves
            .iter()
            .flat_map(|planned| {
                planned.requests.iter().map(|request| (planned.purpose.clone(), request.clone()))
            })
            .collect();
        let under_way: Vec<_> = ledger.operations.values().collect();
        let bounds = bounds(policy, seen, ledger, &self.settings, now.civil);

        let ruling = spot_gate::check(&requests, &under_way, seen, &bounds);
        CheckInput { under_way: &under_way, seen, bounds: &bounds }.log_ruling(&requests, &ruling);
        ruling
    }

    /// Journals what the plan and the safety check have decided.
    fn journal_decisions(
        &mut self,
        policy: &Policy,
        plan: &mut Plan,
        ruling: &Ruling,
        seen: &Observation,
        now: Moment,
    ) -> Result<(), JournalError> {
        self.previous_turn.clone_from(&plan.carried_over);

        let ledger = self.store.ledger();
        let declined = self.power_off_watch.abandon_stalled(plan, ruling, seen, ledger, now.civil);
        plan.add_refusals(block_log::refusals(plan, &ruling.refusals, ledger, now.civil));
        let mut entries = std::mem::take(&mut plan.entries);
        entries.extend(declined);
        let cleared = ruling.cleared.iter().map(Cleared::request);
        entries.extend(cleared.filter_map(|request| plan.cause_of_stop(request)));

        let hook_entries = hooks::follow_power_offs(policy, plan, ruling, seen, ledger);
        // Hooks and a new choice of voters take effect with the next plan.
        let has_new_voters =
            entries.iter().any(|entry| matches!(entry, Entry::VotersChosen { .. }));
        if has_new_voters || !hook_entries.is_empty() {
            plan.revisit(now.civil);
        }
        entries.extend(hook_entries);

        let price = self.settings.price.as_ref();
        entries.extend(self.energy.count(policy, plan, seen, ledger, price, now));
        entries.extend(block_log::changes(
            plan,
            &ruling.refusals,
            ledger,
            seen.is_complete(),
            now.civil,
        ));
        if seen.is_complete() {
            let mode = self.settings.mode;
            entries.extend(self.on_causes.changes(policy, plan, ledger, mode, now.civil));
        }

        self.store.record(now, &entries)?;
        self.on_causes.journaled(&entries, now.civil);
        Ok(())
    }

    /// Sends the cleared requests, and returns how many there were.
    async fn send_requests(
        &mut self,
        plan: &mut Plan,
        cleared: Vec<Cleared>,
    ) -> Result<usize, JournalError> {
        let because: BTreeMap<Move, String> = plan
            .moves
            .iter()
            .map(|planned| (planned.purpose.clone(), planned.because.clone()))
            .collect();
        let requests_sent = cleared.len();
        execute::send_cleared(cleared, &because, &mut self.store, &self.backend).await?;

        // Wake-up packets that are not sent, in a dry run or after a refusal, do not shorten the
        // interval between turns.
        if requests_sent > 0
            && let Some(at) = plan.next_packets
        {
            plan.revisit(at);
        }
        Ok(requests_sent)
    }

    /// Hosts that the policy allows to be off together but the votes never do. The search covers
    /// months of windows, so it runs only when the policy or the votes change.
    fn never_off_together(
        &mut self,
        policy: &Arc<Policy>,
        seen: &Observation,
        now: Moment,
    ) -> Vec<Blocked> {
        let ledger = self.store.ledger();
        // If the QDevice was never checked it may exist, and nothing is reported on a guess.
        let (Some((_, hosts)), Some(device)) = (&ledger.votes, ledger.device) else {
            return Vec::new();
        };

        let votes =
            Votes { hosts: hosts.clone(), device: device.votes, has_ha: seen.has_ha_guests() };
        let is_cached = self
            .never_off_together
            .as_ref()
            .is_some_and(|cached| Arc::ptr_eq(&cached.policy, policy) && cached.votes == votes);
        if !is_cached {
            let found = never_off(policy, &votes, now.civil);
            let sentences = found.iter().map(NeverOff::sentence).collect();
            self.never_off_together =
                Some(NeverOffTogether { policy: policy.clone(), votes, sentences });
        }

        self.never_off_together
            .iter()
            .flat_map(|cached| &cached.sentences)
            .map(|sentence| blocked!("never_together", sentence))
            .collect()
    }

    pub(super) fn policy(&self) -> Option<&Policy> {
        self.policy.as_ref().map(|in_force| &*in_force.policy)
    }

    /// The plan for display only, while nothing may be journaled.
    pub(super) fn display_only(&self, seen: &Observation) -> TurnResult {
        let ledger = self.store.ledger();
        let now = self.backend.now();
        let plan =
            self.policy().map(|policy| plan::plan(policy, seen, ledger, now, &self.previous_turn));
        TurnResult { plan: plan.unwrap_or_default(), requests_sent: 0, pace: WAITING_INTERVAL }
    }
}
