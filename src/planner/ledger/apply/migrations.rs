//! What a migration changes in the record of its guest.

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use crate::ledger::{AttemptKind, GuestRecord, Harm, Home, LastMigration, Ledger};

impl Ledger {
    pub(super) fn moved_by_spot(
        &mut self,
        at: Timestamp,
        guest: Vmid,
        from: &HostName,
        to: &HostName,
    ) {
        let record = self.guest_moved(guest, to);
        record.placed = Some(LastMigration { from: from.clone(), to: to.clone(), at });
        record.failures.remove(&AttemptKind::Guest);
    }

    pub(super) fn moved_by_others(&mut self, at: Timestamp, guest: Vmid, to: &HostName) {
        let record = self.guest_moved(guest, to);
        record.home = Some(Home { host: to.clone(), since: Some(at) });
        record.placed = None;
        record.harms.remove(to);
    }

    pub(super) fn guest_harmed(&mut self, guest: Vmid, to: &HostName, harm: &Harm) {
        let record = self.guest_mut(guest);
        record.harms.insert(to.clone(), harm.clone());

        // Forget the failed start, so that its retry pause does not delay moving the guest back.
        if harm.start_failed {
            record.failures.remove(&AttemptKind::Guest);
        }
    }

    fn guest_moved(&mut self, guest: Vmid, to: &HostName) -> &mut GuestRecord {
        let record = self.guest_mut(guest);
        record.not_moved = None;
        record.fenced_host = None;
        record.script_run = None;
        if let Some(last) = &mut record.last {
            last.host = to.clone();
        }
        record
    }
}
