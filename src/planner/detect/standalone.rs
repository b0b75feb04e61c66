//! A standalone host: what is remembered while it is on, and what takes the place of PVE's answers
//! while it is off.
//!
//! No other host can say that it has left, so its silence is judged here, once. From then on it is
//! observed like a member that is off, and no other code needs a case for it.

use std::time::Duration;

use jiff::tz::TimeZone;
use spot_model::{
    Answer, HostName, Observation, ObservationPart, ObservedGuest, ObservedStorage, Question,
    ReportedStatus, RunState, StampedAnswer, StandaloneHost, StorageContent, Vmid,
};

use super::ChangeDetector;
use crate::ledger::{Entry, Inventory, Ledger, ListedGuest, ListedStorage, Presence};

/// A host that falls silent without a known cause counts as lost after this time. Until then its
/// API may only be restarting, so the observation merely counts as incomplete.
pub const LOST_AFTER: Duration = Duration::from_secs(60);
/// The lock of a hibernated guest.
const SUSPENDED: &str = "suspended";

/// Completes the observation of a standalone host that is off, from the ledger. `zone` is that of
/// the policy.
pub fn complete_standalone(seen: &mut Observation, ledger: &Ledger, zone: Option<&TimeZone>) {
    let Some(StandaloneHost { host, silent_for: Some(silent_for) }) = seen.standalone.clone()
    else {
        return;
    };

    let record = ledger.host(&host);
    let is_shutting_down =
        ledger.is_powering_off(&host) || ledger.shows_shutdown(&host, &seen.tasks, seen.at.civil);
    if record.member && !is_shutting_down && silent_for < LOST_AFTER {
        return;
    }

    let Some(observed) = seen.hosts.get_mut(&host) else { return };
    observed.member = Some(false);
    observed.listed = true;
    observed.reported = ReportedStatus::Offline;
    seen.quorate = Some(true);
    let parts = [ObservationPart::Status, ObservationPart::Resources, ObservationPart::Tasks];
    seen.gaps.retain(|gap| parts.iter().all(|part| gap.what != part.name()));

    let Some(inventory) = &ledger.inventory else { return };
    // The guests of a lost host may still be running.
    let left_in_order = is_shutting_down || record.presence() == Presence::Off;
    let status = if left_in_order { RunState::Stopped } else { RunState::Unknown };
    for guest in &inventory.guests {
        seen.guests.insert(guest.vmid, recall_guest(guest, &host, status.clone()));
    }
    let storages: Vec<_> =
        inventory.storages.iter().map(|storage| recall_storage(storage, &host)).collect();
    seen.storages = storages.into();

    // Nobody can change the jobs while the host is off.
    let mut jobs = ledger.backups.jobs.clone();
    for job in &mut jobs {
        if job.next_run.is_none_or(|next_run| next_run < seen.at.civil) {
            job.next_run = job.run_after(seen.at.civil, zone).or(job.next_run);
        }
    }
    let answer = Ok(Answer::BackupJobs(jobs));
    let asked = seen.turn_began;
    seen.answers.insert(Question::BackupJobs, StampedAnswer { asked, answer });
}

fn recall_guest(guest: &ListedGuest, host: &HostName, status: RunState) -> ObservedGuest {
    ObservedGuest {
        name: guest.name.clone(),
        template: guest.template,
        tags: guest.tags.clone().into(),
        pool: guest.pool.clone(),
        lock: guest.hibernated.then(|| SUSPENDED.to_owned()),
        memory_bytes: guest.memory_bytes,
        ..ObservedGuest::plain(guest.kind, host.clone(), status)
    }
}

fn recall_storage(storage: &ListedStorage, host: &HostName) -> ObservedStorage {
    let ListedStorage { name, kind, shared } = storage.clone();
    // The journal does not have the content of a storage, which matters only while it is in use.
    let content = StorageContent::ANY;
    let host = host.clone();
    ObservedStorage { host, name, kind, shared, content, available: false, free_bytes: None }
}

fn list_guest((vmid, guest): (&Vmid, &ObservedGuest)) -> ListedGuest {
    ListedGuest {
        vmid: *vmid,
        kind: guest.kind,
        name: guest.name.clone(),
        template: guest.template,
        tags: (*guest.tags).clone(),
        pool: guest.pool.clone(),
        hibernated: guest.lock.as_deref() == Some(SUSPENDED),
        memory_bytes: guest.memory_bytes,
    }
}

fn list_storage(storage: &ObservedStorage) -> ListedStorage {
    ListedStorage { name: storage.name.clone(), kind: storage.kind.clone(), shared: storage.shared }
}

impl ChangeDetector<'_> {
    /// Notes the guests and storages of a standalone host when they have changed.
    pub(super) fn note_inventory(&mut self) {
        let Some(StandaloneHost { host, .. }) = &self.seen.standalone else { return };
        // Until its first report after a boot, PVE lists guests without their names.
        let has_reported = self
            .seen
            .hosts
            .get(host)
            .is_some_and(|observed| observed.reported == ReportedStatus::Online)
            && self.seen.guests.values().all(|guest| guest.status != RunState::Unknown);
        if !has_reported {
            return;
        }

        let mut storages: Vec<ListedStorage> =
            self.seen.storages.iter().map(list_storage).collect();
        // PVE lists them in another order each time.
        storages.sort();
        let inventory =
            Inventory { guests: self.seen.guests.iter().map(list_guest).collect(), storages };

        if self.ledger.inventory.as_ref() != Some(&inventory) {
            self.note(Entry::InventorySeen { host: host.clone(), inventory });
        }
    }
}
