//! Reports a host with windows that loses hours every day, although it misses no sleep: it waits
//! for guests at a time when nobody is likely to use them, or its guests fit nowhere else.

use std::time::Duration;

use spot_messages::BlockCode;
use spot_model::Vmid;
use spot_planner::facts::blocked;
use spot_planner::plan::Carrier;
use spot_planner::reasons::ReasonSource;
use spot_planner::status::{HostView, ProblemKey};
use spot_policy::Rule;

use super::demand::{self, Demand};
use super::nights::is_use;
use super::{MissedSleeps, Trigger};
use crate::alerts::{Alert, block_alert};
use crate::problems::outcomes::{Outcomes, is_kept_on_by_policy};

/// A use within this time after a window is taken to be a late film, which is what waits are for.
const LATE_USE_LASTS: Duration = Duration::from_hours(3);

impl MissedSleeps {
    /// Counts one turn for a host, and returns the warning about its daily waits.
    pub fn daily_waits(&mut self, outcomes: &Outcomes<'_>, view: &HostView) -> Option<Alert> {
        let host = &view.name;
        let awaited =
            has_windows(outcomes, view).then(|| unexpected_wait(outcomes, view)).flatten();
        if !self.loses_time_daily(Trigger::GuestsInUse, host, awaited.is_some(), outcomes) {
            return None;
        }
        // The warning about missed sleeps says more about the same waits.
        if self.records.hosts.get(host).is_some_and(|nights| nights.has_missed_too_many()) {
            return None;
        }
        self.note_late(view);

        let block = blocked!("stays_on_daily/waits", host, vmid = awaited?);
        let cause =
            ProblemKey { guest: awaited, ..ProblemKey::of_host(BlockCode::GuestInUse, host) };
        Some(Alert { cause: Some(cause), ..block_alert(&(&block).into(), outcomes.status)? })
    }

    /// Counts one turn, and returns the warning about guests that keep a host on every day. Hosts may
    /// take turns with them, so all days are counted for the host with which they began.
    pub fn daily_lack_of_room(&mut self, outcomes: &Outcomes<'_>) -> Option<Alert> {
        let status = outcomes.status;
        let losing = status.hosts.iter().find(|view| is_on_only_for_room(outcomes, view));
        let counted = self.records.days.first_host(Trigger::NoRoom);
        let host = &counted.or(losing.map(|view| &view.name))?.clone();

        self.loses_time_daily(Trigger::NoRoom, host, losing.is_some(), outcomes);
        if !self.records.days.are_enough(Trigger::NoRoom, host) {
            return None;
        }

        let carrier =
            without_room(outcomes).min_by_key(|carrier| carrier.carries.guests.first())?;
        let mut block = blocked!("stays_on_daily/room", host, guests = carrier.carries.named());
        block.guest = carrier.carries.guests.first().copied();
        // That of `spot plan` names the missing memory.
        if let Some(shown) = status.night.iter().find(|shown| shown.host == carrier.host) {
            block = block.remedy(shown.remedy.clone());
        }

        let cause = ProblemKey::of_host(BlockCode::GuestStays, host);
        Some(Alert { cause: Some(cause), ..block_alert(&(&block).into(), status)? })
    }
}

fn has_windows(outcomes: &Outcomes<'_>, view: &HostView) -> bool {
    view.may_sleep()
        && rules_of(outcomes, view).any(|rule| !rule.run.is_empty() || rule.for_backups.is_some())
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

/// Whether a host with windows is on only because the other hosts have no room for its guests.
fn is_on_only_for_room(outcomes: &Outcomes<'_>, view: &HostView) -> bool {
    let Outcomes { status, plan, .. } = *outcomes;
    let reasons = plan.desired.get(&view.name).map_or(&[][..], |desired| &desired.reasons);

    !reasons.is_empty()
        && reasons.iter().all(|reason| reason.source == ReasonSource::Pool)
        && without_room(outcomes).any(|carrier| carrier.host == view.name)
        && has_windows(outcomes, view)
        && view.switchable()
        && !is_kept_on_by_policy(view, status)
}

/// The hosts that will stay on when all windows have closed, because the others lack the memory or
/// the processors for a guest. A guest that its rule ties to such hosts is the owner's choice.
fn without_room<'a>(outcomes: &'a Outcomes<'_>) -> impl Iterator<Item = &'a Carrier> {
    let may_run_anywhere = |vmid: &Vmid| {
        let guest = outcomes.facts().guest(*vmid);
        guest.is_some_and(|guest| guest.rule.is_none() && guest.ha.is_none())
    };
    outcomes.plan.carried_over.pool.night.iter().filter(move |carrier| {
        !carrier.carries.full.is_empty() || carrier.carries.guests.iter().any(may_run_anywhere)
    })
}
