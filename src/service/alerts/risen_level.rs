//! The warning before a guest is stopped whose load counted as use until its idle level rose. That
//! load may be a job of more than a week, so this power-off is announced even at the end of a window.

use spot_messages::BlockCode;
use spot_planner::ledger::NOTICE_BEFORE_SLEEP;
use spot_planner::status::{GuestView, ProblemKey, Status};

use super::Alert;
use super::power_off::goes_off_when_reasons_end;

pub(super) fn risen_level_alert(guest: &GuestView, status: &Status) -> Option<Alert> {
    if !guest.is_idle_by_risen_level || guest.in_use.is_some_and(|used| used.over_at.is_none()) {
        return None;
    }

    let GuestView { host, vmid, .. } = guest;
    let view = status.hosts.iter().find(|view| view.name == *host)?;
    let end = view.reasons_end().filter(|end| *end <= status.at + NOTICE_BEFORE_SLEEP)?;
    if !goes_off_when_reasons_end(view, status) {
        return None;
    }

    let sentence = format!(
        "{host} is due to be powered off at {end:.0}. The load of guest {vmid} has been the same for \
         about a week, so spot now takes it for idle load, and no longer waits for it"
    );
    let remedy = format!(
        "if that is real work, run spot up {host} with --for or --until; to keep it from being \
         interrupted again, set a threshold below that load under `in_use` in its rule"
    );
    let key = ProblemKey { guest: Some(*vmid), ..ProblemKey::of_host(BlockCode::GoesOff, host) };
    Alert::defined(key, sentence, remedy)
}
