//! News of policies: which one is in force, and whether their source can be reached.

use std::collections::BTreeMap;

use spot_backend::Backend;
use spot_backend::revision::Commit;
use spot_model::{HostName, Moment};
use spot_planner::ledger::Entry;
use spot_policy::preview::preview;
use spot_policy::{Host, Policy};

use super::{ActivePolicy, PolicyUpdate, Service};
use crate::journal::JournalError;

/// A source of policies is reported as unreachable after this many failures in a row: fewer may be
/// a server's restart.
const UNREACHED_AFTER: u32 = 3;

impl<S: Backend> Service<S> {
    /// A valid policy comes into force; an invalid one never replaces a valid one.
    pub(super) fn handle_policy_update(&mut self) -> Result<(), JournalError> {
        let now = self.backend.now();
        while let Some(news) = self.policy_updates.front().cloned() {
            self.journal_policy_update(news, now)?;
            self.policy_updates.pop_front();
        }
        Ok(())
    }

    fn journal_policy_update(
        &mut self,
        news: PolicyUpdate,
        now: Moment,
    ) -> Result<(), JournalError> {
        let ledger = self.store.ledger();
        // The same commit again is news only after a newer one was refused.
        let (policy, commit, again) = match news {
            PolicyUpdate::Valid { policy, commit } => {
                (policy, commit, ledger.policy_refused.is_some())
            }
            PolicyUpdate::Remembered { policy, commit } => (policy, commit, false),
            PolicyUpdate::Refused { sentence } => {
                // Reported once, also across restarts.
                let new = ledger.policy_refused.as_ref() != Some(&sentence);
                return self
                    .store
                    .record(now, new.then_some(Entry::PolicyRefused { sentence }).as_slice());
            }
        };
        if again || ledger.policy.as_ref() != Some(&commit.id) {
            let entry = self.policy_entry(&policy, &commit, now);
            self.store.record(now, &[entry])?;
        }
        self.apply_policy(policy, commit, now);
        Ok(())
    }

    /// The entry for a new policy, with its changes.
    fn policy_entry(&self, policy: &Policy, commit: &Commit, now: Moment) -> Entry {
        let changes = match self.policy() {
            Some(before) => preview(before, policy, now.civil),
            None => Vec::new(),
        };
        let Commit { id, author, subject, committed, rewritten } = commit.clone();
        Entry::PolicyApplied { commit: id, author, subject, committed, rewritten, changes }
    }

    fn apply_policy(&mut self, policy: Box<Policy>, commit: Commit, now: Moment) {
        let node = |(name, host): (&HostName, &Host)| (name.clone(), host.node.clone());
        let nodes: BTreeMap<HostName, String> = policy.hosts().iter().map(node).collect();
        self.backend.name_nodes(&nodes);
        let same = self.policy.as_ref().filter(|in_force| in_force.commit == commit.id);
        let since = same.map_or(now, |in_force| in_force.since);
        self.policy = Some(ActivePolicy { policy: policy.into(), commit: commit.id, since });
        self.apply_chosen_hours();
    }

    /// Puts the chosen hours into the policy in force, so that all who ask for windows get them.
    pub(super) fn apply_chosen_hours(&mut self) {
        if let Some(ActivePolicy { policy, .. }) = &mut self.policy
            && let Some(with_hours) = policy.with_hours(&self.store.ledger().hours)
        {
            *policy = with_hours.into();
        }
    }

    /// Reports the source of policies as unreachable once it has failed for a while, and its
    /// return.
    pub(super) fn report_reachability(&mut self) -> Result<(), JournalError> {
        let Some(reach) = self.source.as_ref().map(|source| source.borrow().clone()) else {
            return Ok(());
        };
        let now = self.backend.now();
        if reach.successes > self.reached.0 {
            self.reached = (reach.successes, Some(now.civil));
        }
        let was_reported = self.store.ledger().policies_unreached.is_some();
        let entry = match (reach.trouble, was_reported) {
            (Some(sentence), false) if reach.failures >= UNREACHED_AFTER => {
                Entry::PoliciesUnreached { sentence }
            }
            (None, true) if reach.successes > 0 => Entry::PoliciesReached,
            (Some(_) | None, _) => return Ok(()),
        };
        self.store.record(now, &[entry])
    }
}
