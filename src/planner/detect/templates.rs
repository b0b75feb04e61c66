//! Which guests are templates. PVE no longer says so once their host has been off for five minutes.

use std::collections::BTreeSet;

use spot_model::{Observation, Vmid};

use super::ChangeDetector;
use crate::ledger::{Entry, Ledger};

/// Marks the known templates of the hosts that are off.
pub fn complete_templates(seen: &mut Observation, ledger: &Ledger) {
    for vmid in &ledger.templates {
        let is_forgotten = seen
            .guests
            .get(vmid)
            .is_some_and(|guest| guest.name.is_none() && seen.is_absent(&guest.host));
        if is_forgotten && let Some(guest) = seen.guests.get_mut(vmid) {
            guest.template = true;
        }
    }
}

impl ChangeDetector<'_> {
    pub(super) fn note_templates(&mut self) {
        // A guest without a name is one of which PVE has no report.
        let templates: BTreeSet<Vmid> = self
            .seen
            .guests
            .iter()
            .filter(|(vmid, guest)| {
                guest.template || (guest.name.is_none() && self.ledger.templates.contains(vmid))
            })
            .map(|(vmid, _)| *vmid)
            .collect();

        if templates != self.ledger.templates {
            self.note(Entry::TemplatesSeen { templates });
        }
    }
}
