//! Detects failed moves that crashed or interrupted their guest, and forgets such a harm once the
//! circumstances have changed.

use std::time::Duration;

use spot_model::operation::InFlight;
use spot_model::request::{Migration, Request};
use spot_model::{HostName, RunState, Vmid};

use super::ChangeDetector;
use super::outcome::failed_at;
use crate::ledger::{Circumstances, Entry, Harm};

impl ChangeDetector<'_> {
    /// Notes the harm of a request that has failed for this reason, if it did any.
    pub(super) fn note_harm(&mut self, sent: &InFlight, why: &str) {
        if sent.was_refused() {
            return;
        }

        let harmed = match &sent.request {
            Request::Migrate { guest, from, to, how, .. } if self.harmed_by_migration(sent) => {
                Some((*guest, to, self.next_harm(*guest, from, to, *how, why)))
            }
            Request::StartGuest { guest, host, .. } => {
                self.harm_of_failed_start(*guest, host, why).map(|harm| (*guest, host, harm))
            }
            Request::Migrate { .. }
            | Request::Hibernate { .. }
            | Request::ShutDownGuest { .. }
            | Request::ResumeGuest { .. }
            | Request::Wake { .. }
            | Request::PowerOff { .. } => None,
        };

        if let Some((guest, to, harm)) = harmed {
            self.note(Entry::GuestHarmed { guest, to: to.clone(), harm: harm.into() });
        }
    }

    /// Whether a failed migration has interrupted its guest. If the target went off meanwhile, that
    /// was the cause, and not the move.
    fn harmed_by_migration(&self, sent: &InFlight) -> bool {
        let Request::Migrate { guest, from, to, how, .. } = &sent.request else { return false };
        let Some(observed) = self.seen.guests.get(guest) else { return false };
        if !self.seen.is_member(to) || self.ledger.host(to).since > Some(sent.requested_at) {
            return false;
        }

        let arrived = observed.host == *to;
        let runs = observed.status == RunState::Running;
        match how {
            Migration::Offline => false,
            Migration::Live => arrived && !runs,
            Migration::Restart if arrived => !runs,
            Migration::Restart => {
                let up_since = observed.up_since(self.at);
                let kept_running = runs && up_since.is_some_and(|since| since < sent.requested_at);
                observed.host == *from && (!kept_running || self.ignored_its_shutdown(sent))
            }
        }
    }

    /// Whether a container was asked to stop for its migration, and PVE gave up waiting. It may be
    /// half stopped.
    fn ignored_its_shutdown(&self, sent: &InFlight) -> bool {
        let Request::Migrate { timeout_seconds: Some(seconds), .. } = &sent.request else {
            return false;
        };
        let gives_up = sent.requested_at + Duration::from_secs((*seconds).into());
        failed_at(self.pending_request(sent)).is_some_and(|failed| failed >= gives_up)
    }

    /// The harm of the first failed start on the host to which `spot` has moved a guest.
    fn harm_of_failed_start(&self, guest: Vmid, host: &HostName, why: &str) -> Option<Harm> {
        let record = self.ledger.guest(guest);
        let placed = record.placed.as_ref().filter(|placed| placed.to == *host)?;
        if record.runs().is_some() || record.last_event_at().is_some_and(|at| at > placed.at) {
            return None;
        }

        let harm = match record.harms.get(host).filter(|harm| harm.at >= placed.at) {
            Some(known) if known.start_failed => return None,
            Some(known) => Harm { why: why.to_owned(), ..known.clone() },
            None => self.next_harm(guest, &placed.from, host, Migration::Offline, why),
        };
        Some(Harm { start_failed: true, ..harm })
    }

    /// The record of a harmful move to `to`, with the count of such moves raised by one.
    fn next_harm(
        &self,
        guest: Vmid,
        from: &HostName,
        to: &HostName,
        how: Migration,
        why: &str,
    ) -> Harm {
        let before = self.ledger.guest(guest).harms.get(to);
        let earlier =
            before.filter(|harm| harm.from == *from).map(|harm| harm.circumstances.clone());

        Harm {
            from: from.clone(),
            how,
            at: self.at,
            times: before.map_or(0, |harm| harm.times).saturating_add(1),
            why: why.to_owned(),
            start_failed: false,
            circumstances: self.circumstances(guest, from, to).or(earlier.unwrap_or_default()),
        }
    }

    fn circumstances(&self, guest: Vmid, from: &HostName, to: &HostName) -> Circumstances {
        Circumstances {
            configuration: self.seen.guest_facts(guest).and_then(|facts| facts.checksum),
            source_version: self.ledger.host(from).equipment.version.clone(),
            target_version: self.ledger.host(to).equipment.version.clone(),
        }
    }

    /// Forgets a harm once the guest's configuration or the PVE version of either host has changed.
    /// A guest that has not run since the move keeps the record, which names the host that it came
    /// from.
    pub(super) fn drop_outdated_harms(&mut self) {
        let mut outdated = Vec::new();
        for (guest, record) in &self.ledger.guests {
            for (to, harm) in &record.harms {
                if record.stranded_on(to).is_some() {
                    continue;
                }
                if harm.circumstances.differ_from(&self.circumstances(*guest, &harm.from, to)) {
                    outdated.push(Entry::GuestHarmDropped { guest: *guest, to: to.clone() });
                }
            }
        }

        for entry in outdated {
            self.note(entry);
        }
    }
}
