//! Sentences about migrations.

use spot_model::{HostName, Vmid};

use crate::ledger::{Harm, NotMoved};

pub(super) fn moved(guest: Vmid, from: &HostName, to: &HostName) -> String {
    format!("guest {guest} moved {from} → {to}")
}

pub(super) fn moved_by_others(guest: Vmid, from: &HostName, to: &HostName) -> String {
    format!("guest {guest} was moved {from} → {to} manually or by the HA manager")
}

pub(super) fn survived(guest: Vmid, host: &HostName) -> String {
    format!("guest {guest} runs on {host} after its migration; more guests may now migrate there")
}

pub(super) fn harmed(guest: Vmid, to: &HostName, harm: &Harm) -> String {
    format!("the move of guest {guest} to {to} failed: {}", harm.why)
}

pub(super) fn harm_dropped(guest: Vmid, to: &HostName) -> String {
    format!("guest {guest} may move to {to} again: its configuration or PVE has changed")
}

pub(super) fn left_paused(guest: Vmid, host: &HostName) -> String {
    format!("guest {guest} arrived on {host}, but is paused there")
}

pub(super) fn not_moved(guest: Vmid, why: &NotMoved) -> String {
    if *why == NotMoved::NoOtherHost {
        format!("guest {guest} is not migrated: the policy allows it only on its host")
    } else {
        format!("guest {guest} is not migrated, because it {why}")
    }
}
