//! What was going on on a host when it was lost.
//!
//! A host behind a failed switch looks like one that has crashed, so its guests are recorded as
//! stopped with it. If it returns without a boot, that is taken back: they continue the same run,
//! with the same use, and a postponed sleep keeps its limit.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_model::{HostName, Vmid};

use super::entry::{Postponement, ScriptRun, StopCause};
use super::failure::{AttemptKind, Failure};
use super::guest::{EarlierRun, GuestRecord, LastGuestEvent};
use super::maintenance::MaintenanceRun;
use super::not_moved::NotMoved;

/// What the loss of a host removes from the ledger. It is kept until the host is back.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeforeLoss {
    pub lost_at: Timestamp,
    pub runs: Vec<SavedRun>,
    pub postponement: Option<Postponement>,
}

/// The fields of a [`GuestRecord`] that a stop resets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedRun {
    pub guest: Vmid,
    pub start: LastGuestEvent,
    is_resumed: bool,
    earlier_run: Option<EarlierRun>,
    maintenance: Option<MaintenanceRun>,
    script_run: Option<ScriptRun>,
    not_moved: Option<NotMoved>,
    failures: BTreeMap<AttemptKind, Failure>,
}

impl SavedRun {
    /// `None` if the guest does not run.
    pub fn of(guest: Vmid, record: &GuestRecord) -> Option<SavedRun> {
        Some(SavedRun {
            guest,
            start: record.runs()?.clone(),
            is_resumed: record.is_resumed,
            earlier_run: record.earlier_run,
            maintenance: record.maintenance.clone(),
            script_run: record.script_run,
            not_moved: record.not_moved.clone(),
            failures: record.failures.clone(),
        })
    }

    fn restore(self, record: &mut GuestRecord) {
        record.last = Some(self.start);
        record.is_resumed = self.is_resumed;
        record.earlier_run = self.earlier_run;
        record.maintenance = self.maintenance;
        record.script_run = self.script_run;
        record.not_moved = self.not_moved;
        record.failures.extend(self.failures);
    }
}

impl super::Ledger {
    /// Whether a guest ran when its host was lost, and it is not known yet whether it has stopped.
    pub fn may_still_run(&self, guest: Vmid) -> bool {
        let Some((stop, StopCause::WithHost)) = self.guest(guest).stopped() else { return false };

        self.before_loss.get(&stop.host).is_some_and(|before| {
            before.lost_at == stop.at && before.runs.iter().any(|run| run.guest == guest)
        })
    }

    /// A lost host is back, and the guests in `kept_running` have not stopped with it.
    pub(super) fn back_in_reach(
        &mut self,
        host: &HostName,
        kept_running: &BTreeSet<Vmid>,
        postponement: Option<Postponement>,
    ) {
        let Some(before) = self.before_loss.remove(host) else { return };

        for run in before.runs.into_iter().filter(|run| kept_running.contains(&run.guest)) {
            let record = self.guest_mut(run.guest);
            run.restore(record);
        }
        if let Some(postponement) = postponement {
            self.uses.postponed.insert(host.clone(), postponement);
        }
    }
}
