//! What a person's commands have replaced, so that `spot undo` can take back exactly one of them.

use std::collections::BTreeSet;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::Vmid;

use super::lease::{CommandNumber, Lease};
use super::pause::Pause;

/// For how many commands of a host it is remembered what they replaced.
pub(super) const UNDO_STEPS: usize = 20;

/// The instructions that a command ended or replaced.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Replaced {
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub leases: Vec<Lease>,
    /// The earlier pause of the same user.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pause: Option<Pause>,
}

impl Replaced {
    pub fn is_empty(&self) -> bool {
        self.leases.is_empty() && self.pause.is_none()
    }

    /// Leaves out what has run out by `now`.
    pub fn drop_expired(&mut self, now: Timestamp) {
        self.leases.retain(|lease| lease.until.is_none_or(|until| now < until));
        self.pause.take_if(|pause| pause.until.is_some_and(|until| until <= now));
    }

    fn commands(&self) -> impl Iterator<Item = CommandNumber> {
        let lease_commands = self.leases.iter().filter_map(|lease| lease.tag.command);
        lease_commands.chain(self.pause.as_ref().and_then(|pause| pause.command))
    }
}

/// What the latest commands for one host have replaced, the oldest command first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct UndoLog(Vec<(CommandNumber, Replaced)>);

impl UndoLog {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn replaced_by(&self, command: CommandNumber) -> Replaced {
        self.0
            .iter()
            .find(|(number, _)| *number == command)
            .map(|(_, replaced)| replaced.clone())
            .unwrap_or_default()
    }

    /// Notes what `command` replaced. A record is kept only if its command is still `in_force`, or
    /// if an undo can bring that command back into force.
    pub(super) fn note(
        &mut self,
        command: CommandNumber,
        replaced: &Replaced,
        mut in_force: BTreeSet<CommandNumber>,
    ) {
        self.0.retain(|(number, _)| *number != command);
        if !replaced.is_empty() {
            self.0.push((command, replaced.clone()));
        }

        // Newest first, so that chains are followed: if C replaced B and B replaced A, undoing C
        // brings back B, whose undo needs its record of A.
        for (number, replaced) in self.0.iter().rev() {
            if in_force.contains(number) {
                in_force.extend(replaced.commands());
            }
        }

        self.0.retain(|(number, _)| in_force.contains(number));
        self.0.drain(..self.0.len().saturating_sub(UNDO_STEPS));
    }

    /// Adds what the log of another host says about the leases for `guest`, whose request has moved
    /// here from that host.
    pub(super) fn take_over(&mut self, other: UndoLog, guest: Vmid) {
        for (command, Replaced { mut leases, .. }) in other.0 {
            leases.retain(|lease| lease.guest == Some(guest));
            let is_known = self.0.iter().any(|(known, _)| *known == command);
            if !leases.is_empty() && !is_known {
                self.0.push((command, Replaced { leases, pause: None }));
            }
        }
        self.0.sort_by_key(|(command, _)| *command);
    }

    /// Whether an undo could bring back a lease of this holder.
    pub fn has_lease_of(&self, holder: &str) -> bool {
        self.0.iter().flat_map(|(_, replaced)| &replaced.leases).any(|lease| lease.by == holder)
    }

    /// Forgets the leases of a job that has ended.
    pub(super) fn forget_job(&mut self, holder: &str) {
        for replaced in self.records_mut() {
            replaced.leases.retain(|lease| lease.by != holder || lease.job_user().is_none());
        }
    }

    pub(super) fn records_mut(&mut self) -> impl Iterator<Item = &mut Replaced> {
        self.0.iter_mut().map(|(_, replaced)| replaced)
    }
}
