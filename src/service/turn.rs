//! The steps of a turn: what was observed, what follows from it, and what is
//! requested.
//!
//! They have the order of [`Service::turn`]. Each step journals its result before the next one uses
//! it; the first write that fails ends the turn.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use spot_backend::Backend;
use spot_gate::{Cleared, Ruling};
use spot_model::request::{Move, Request};
use spot_model::{Moment, Observation};
use spot_planner::detect;
use spot_planner::ledger::Entry;
use spot_planner::plan::{self, Plan};
use spot_planner::reasons::{Blocked, blocked};
use spot_policy::Policy;
use spot_policy::votes::{NeverOff, Votes, never_off};

use super::bounds::bounds;
use super::debug_log::CheckInput;
use super::pace::{BUSY_INTERVAL, QUIET_INTERVAL, WAITING_INTERVAL};
use super::{Service, block_log, hooks};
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
        self.apply_chosen_hours();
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
        plan.blocked.extend(self.never_off_together(policy, now));
        if let Some(why) = self.listen_error.borrow().as_ref() {
            plan.blocked.push(blocked!("knock_deaf", why));
        }
        plan.closed_doors = closed;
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
        let requests = plan.moves.iter().flat_map(|planned| {
            planned.requests.iter().map(|request| (planned.purpose.clone(), request.clone()))
        });
        let requests: Vec<(Move, Request)> = requests.collect();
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
        self.previous_turn.ends.clone_from(&plan.ends);
        self.previous_turn.pool.clone_from(&plan.pool);
        self.previous_turn.coming_sleeps.clone_from(&plan.coming_sleeps);
        self.previous_turn.objections.clone_from(&plan.recent_objections);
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
    fn never_off_together(&mut self, policy: &Arc<Policy>, now: Moment) -> Vec<Blocked> {
        let ledger = self.store.ledger();
        // If the QDevice was never checked it may exist, and nothing is reported on a guess.
        let (Some((_, hosts)), Some(device)) = (&ledger.votes, ledger.device) else {
            return Vec::new();
        };
        let votes = Votes { hosts: hosts.clone(), device: device.votes };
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
        let sentences = self.never_off_together.iter().flat_map(|cached| &cached.sentences);
        sentences.map(|sentence| blocked!("never_together", sentence)).collect()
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
