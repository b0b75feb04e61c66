//! Whether the guests of a lost host have stopped with it, or were only out of reach.

use std::collections::BTreeSet;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Vmid};

use super::BOOT_MARGIN;
use crate::ledger::{BeforeLoss, Effect, LeaveCause, Ledger, OffRecord, SavedRun};

/// After a longer absence, a use is probably not the one for which the sleep was postponed.
const SAME_USE_WITHIN: Duration = Duration::from_hours(6);

/// Saves the runs of the guests on a host that has left without a shutdown.
pub(super) fn effect_of_leave(ledger: &Ledger, host: &HostName, off: OffRecord) -> Option<Effect> {
    if off.by != LeaveCause::Vanished || off.in_order {
        return None;
    }

    let runs: Vec<SavedRun> = ledger
        .guests
        .iter()
        .filter_map(|(guest, record)| SavedRun::of(*guest, record))
        .filter(|run| run.start.host == *host)
        .collect();
    if runs.is_empty() {
        return None;
    }

    let postponement = ledger.uses.postponed.get(host).copied();
    Some(Effect::OutOfReach(host.clone(), BeforeLoss { lost_at: off.at, runs, postponement }))
}

/// Continues the saved runs if the host has not `booted` since they began, and drops them otherwise.
pub(super) fn effect_of_return(
    ledger: &Ledger,
    at: Timestamp,
    host: &HostName,
    booted: Timestamp,
) -> Option<Effect> {
    let before = ledger.before_loss.get(host)?;

    // A loss can be noticed after the boot that follows it, so its time alone is not enough.
    let began_in_this_boot = |run: &&SavedRun| {
        let here_since = ledger.guest(run.guest).arrived().max(Some(run.start.at));
        booted + BOOT_MARGIN < before.lost_at && Some(booted) < here_since
    };
    let kept_running: BTreeSet<Vmid> = before
        .runs
        .iter()
        .filter(began_in_this_boot)
        .map(|run| run.guest)
        .filter(|guest| ledger.may_still_run(*guest))
        .collect();

    let is_same_wait = !kept_running.is_empty() && at < before.lost_at + SAME_USE_WITHIN;
    let postponement = before.postponement.filter(|_| is_same_wait);
    Some(Effect::BackInReach(host.clone(), kept_running, postponement))
}
