//! News of policies: which one is in force, and whether their source can be reached.

use std::collections::BTreeMap;

use spot_backend::Backend;
use spot_backend::revision::Commit;
use spot_model::{HostName, Moment};
use spot_planner::ledger::Entry;
use spot_policy::Policy;
use spot_policy::preview::preview;

use super::{ActivePolicy, PolicyUpdate, Service};
use crate::journal::JournalError;

/// A source of policies is reported as unreachable after this many failures in a row: fewer may be
/// a server's restart.
const UNREACHED_AFTER: u32 = 3;

impl<S: Backend> Service<S> {
    /// A valid policy comes into force; an invalid one never replaces a valid one.
    pub(super) fn handle_policy_update(&mut self) -> Result<(), JournalError> {
        let now = self.backend.now();
        while let Some(update) = self.policy_updates.front().cloned() {
            self.journal_policy_update(update, now)?;
            self.policy_updates.pop_front();
            self.source_contacts.has_sent_update = true;
        }
        Ok(())
    }

    /// Why the newest policy of the present source was refused. Until that source has sent an
    /// update, the refusal in the journal may be that of a source which `spot.yaml` named earlier.
    pub(super) fn refusal(&self) -> Option<&String> {
        if !self.source_contacts.has_sent_update {
            return None;
        }
        self.store.ledger().policy_refused.as_ref()
    }

    fn journal_policy_update(
        &mut self,
        update: PolicyUpdate,
        now: Moment,
    ) -> Result<(), JournalError> {
        let ledger = self.store.ledger();
        // The same commit again is news only after a newer one was refused.
        let (policy, commit, ends_refusal) = match update {
            PolicyUpdate::Valid { policy, commit } => {
                (policy, commit, ledger.policy_refused.is_some())
            }
            PolicyUpdate::Remembered { policy, commit } => (policy, commit, false),
            PolicyUpdate::Refused { sentence } => {
                // The same refusal is journaled only once, also across restarts.
                if ledger.policy_refused.as_ref() == Some(&sentence) {
                    return self.store.record(now, &[]);
                }
                return self.store.record(now, &[Entry::PolicyRefused { sentence }]);
            }
        };

        if ends_refusal || ledger.policy.as_ref() != Some(&commit.id) {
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
        self.backend.name_nodes(&node_names(&policy));
        let since = match &self.policy {
            Some(in_force) if in_force.commit == commit.id => in_force.since,
            Some(_) | None => now,
        };
        self.policy = Some(ActivePolicy { policy: policy.into(), commit: commit.id, since });
        self.complete_policy();
    }

    /// Puts the chosen hours and the wakes for backups into the policy in force, so that all who ask
    /// for windows get them.
    pub(super) fn complete_policy(&mut self) {
        let Some(ActivePolicy { policy, .. }) = &mut self.policy else { return };
        let ledger = self.store.ledger();

        if let Some(with_hours) = policy.with_hours(&ledger.hours) {
            *policy = with_hours.into();
        }
        if let Some(with_backups) = policy.with_upkeep_backups(&ledger.backups.needed_hosts()) {
            *policy = with_backups.into();
        }
    }

    /// Reports the source of policies as unreachable once it has failed for a while, and its
    /// return.
    pub(super) fn report_reachability(&mut self) -> Result<(), JournalError> {
        let Some(source) = self.source.as_ref().map(|source| source.borrow().clone()) else {
            return Ok(());
        };

        let now = self.backend.now();
        if source.successes > self.source_contacts.count {
            self.source_contacts.count = source.successes;
            self.source_contacts.last = Some(now.civil);
        }

        let was_reported = self.store.ledger().policies_unreached.is_some();
        let entry = match source.trouble {
            Some(sentence) if !was_reported && source.failures >= UNREACHED_AFTER => {
                Entry::PoliciesUnreached { sentence }
            }
            None if was_reported && source.successes > 0 => Entry::PoliciesReached,
            Some(_) | None => return Ok(()),
        };
        self.store.record(now, &[entry])
    }
}

/// The name in PVE of each host of the policy.
pub(super) fn node_names(policy: &Policy) -> BTreeMap<HostName, String> {
    policy.hosts().iter().map(|(name, host)| (name.clone(), host.node.clone())).collect()
}
