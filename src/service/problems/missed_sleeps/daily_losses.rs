//! Reports a host with windows that loses hours every day, although it misses no sleep: it waits
//! for guests at a time when nobody is likely to use them, or its guests fit nowhere else.

use std::time::Duration;

use spot_messages::{BlockCode, list};
use spot_model::Vmid;
use spot_planner::facts::{Blocked, blocked};
use spot_planner::reasons::{CarriedGuests, ReasonSource};
use spot_planner::status::{HostView, ProblemKey};
use spot_policy::Rule;

use super::demand::{self, Demand};
use super::nights::is_use;
use super::{MissedSleeps, Trigger};
use crate::alerts::{Alert, block_alert};
use crate::problems::outcomes::{Outcomes, is_kept_on_by_policy};

/// A use within this time after a window is taken to be a late film, which is what waits are for.
const LATE_USE_LASTS: Duration = Duration::from_hours(3);
/// A host whose guests fit nowhere else is reported when it has been on for this long.
const WITHOUT_ROOM_FOR: Duration = Duration::from_hours(5 * 24);

impl MissedSleeps {
    /// Counts one turn for a host, and returns the warning about what it loses every day.
    pub fn daily_loss(&mut self, outcomes: &Outcomes<'_>, view: &HostView) -> Option<Alert> {
        let host = &view.name;
        let now = outcomes.status.at;
        let has_windows = view.may_sleep()
            && rules_of(outcomes, view)
                .any(|rule| !rule.run.is_empty() || rule.for_backups.is_some());

        let awaited = has_windows.then(|| unexpected_wait(outcomes, view)).flatten();
        let carried = has_windows.then(|| guests_without_room(outcomes, view)).flatten();
        let waits_daily =
            self.loses_time_daily(Trigger::GuestsInUse, host, awaited.is_some(), outcomes);
        let lacks_room_daily =
            self.loses_time_daily(Trigger::NoRoom, host, carried.is_some(), outcomes);

        let (block, code, guest) = if waits_daily {
            // The warning about missed sleeps says more about the same waits.
            if self.records.hosts.get(host).is_some_and(|nights| nights.has_missed_too_many()) {
                return None;
            }
            self.note_late(view);

            let block = blocked!("stays_on_daily/waits", host, vmid = awaited?);
            (block, BlockCode::GuestInUse, awaited)
        } else if lacks_room_daily && outcomes.ledger.host(host).came_up? + WITHOUT_ROOM_FOR <= now
        {
            (lack_of_room(outcomes, view, carried?), BlockCode::GuestStays, None)
        } else {
            return None;
        };

        let cause = ProblemKey { guest, ..ProblemKey::of_host(code, host) };
        Some(Alert { cause: Some(cause), ..block_alert(&(&block).into(), outcomes.status)? })
    }
}

fn rules_of<'a>(outcomes: &'a Outcomes<'_>, view: &'a HostView) -> impl Iterator<Item = &'a Rule> {
    outcomes.policy.rules().iter().filter(|rule| rule.hosts.contains(&view.name))
}

/// The guest in use for which the sleep of a host waits, unless its owner must expect that wait.
fn unexpected_wait(outcomes: &Outcomes<'_>, view: &HostView) -> Option<Vmid> {
    let Outcomes { status, policy, ledger, .. } = *outcomes;
    let Demand::Due { obstacles, is_excused: false } = demand::of(outcomes, view) else {
        return None;
    };
    let causes = obstacles.iter().map(|obstacle| &obstacle.cause);
    let guests: Vec<Vmid> =
        causes.filter(|cause| is_use(cause)).filter_map(|cause| cause.guest).collect();
    let first = *guests.first()?;

    let is_within_min_on =
        status.at < ledger.host(&view.name).came_up? + policy.host(&view.name)?.min_on;
    if view.was_asked_for || is_within_min_on || follows_window(outcomes, view) {
        return None;
    }

    guests.iter().all(|guest| outcomes.wait_limit(*guest).is_none()).then_some(first)
}

/// Whether a window other than a backup's was open within [`LATE_USE_LASTS`].
fn follows_window(outcomes: &Outcomes<'_>, view: &HostView) -> bool {
    let now = outcomes.status.at;
    rules_of(outcomes, view).filter(|rule| !rule.run.is_empty()).any(|rule| {
        let (open, next) = rule.window_at(now - LATE_USE_LASTS);
        open.is_some() || next.is_some_and(|next| next.opens <= now)
    })
}

/// The guests for which the other hosts have no room, if nothing else keeps their host on.
fn guests_without_room<'a>(outcomes: &Outcomes<'a>, view: &HostView) -> Option<&'a CarriedGuests> {
    let Outcomes { status, plan, .. } = *outcomes;
    let reasons = &plan.desired.get(&view.name)?.reasons;
    let is_on_only_for_room =
        !reasons.is_empty() && reasons.iter().all(|reason| reason.source == ReasonSource::Pool);
    if !is_on_only_for_room || !view.switchable() || is_kept_on_by_policy(view, status) {
        return None;
    }

    let carrier = plan.carried_over.pool.night.iter().find(|carrier| carrier.host == view.name)?;
    Some(&carrier.carries).filter(|carries| !carries.full.is_empty())
}

/// Names the guests. The remedy is that of `spot plan`, which names the missing memory.
fn lack_of_room(outcomes: &Outcomes<'_>, view: &HostView, carried: &CarriedGuests) -> Blocked {
    let host = &view.name;
    let (guests, hosts) = (carried.named(), list(&carried.full));
    let block = blocked!("stays_on_daily/room", host, guests, hosts);

    match outcomes.status.night.iter().find(|carrier| carrier.host == *host) {
        Some(carrier) => block.remedy(carrier.remedy.clone()),
        None => block,
    }
}
