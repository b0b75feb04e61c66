//! Outcomes that differ from the policy, whatever their cause. The code lists the exceptions that
//! the owner has chosen, not the possible causes, so that even a cause which nobody has foreseen
//! leads to a warning.

use std::time::Duration;

use spot_messages::problems::Flag;
use spot_messages::{BlockCode, ReasonCode, StageCode, StateCode};
use spot_model::{HostName, ObservedTask, TaskKind, Vmid};
use spot_planner::facts::{Blocked, Nuance, blocked};
use spot_planner::ledger::Wants;
use spot_planner::reasons::{GuestScope, Reason};
use spot_planner::status::{BlockView, HostView};

use super::missed_sleeps::{MissedSleeps, Trigger};
use super::outcomes::{Outcomes, is_kept_on_by_policy, is_ready};
use crate::alerts::{Alert, block_alert};

/// Added to `boot_within`, so that the warning about a failed wake, which says more, comes first.
const WAKE_IS_JUDGED_WITHIN: Duration = Duration::from_mins(2);
/// A wake that goes on, for example by another way, delays the warning by this much at most.
const WAKE_LASTS_AT_MOST: Duration = Duration::from_hours(1);
/// A task that has run for longer is taken to hang.
const WORK_LASTS_AT_MOST: Duration = Duration::from_hours(24);
/// A host that idle guests keep on is reported when it has not slept for this long.
const SLEEPLESS_FOR: Duration = Duration::from_hours(72);

/// A host that somebody may be using is reported when that alone has kept it on for this long.
const POSSIBLE_USE_LASTS: Duration = Duration::from_hours(24);

impl Outcomes<'_> {
    pub fn symptoms(&self, sleeps: &mut MissedSleeps) -> Vec<Alert> {
        let missed_sleeps = sleeps.follow(self);

        let mut found = Vec::new();
        found.extend(sleeps.daily_lack_of_room(self));
        for host in &self.status.hosts {
            found.extend(self.not_ready(host));
            found.extend(sleeps.daily_waits(self, host));
            found.extend(self.stays_on(host, sleeps));
            found.extend(self.kept_on_by_possible_use(host));
            found.extend(self.stuck_backup(host));
            found.extend(self.kept_on_by_idle_guest(host, sleeps));
        }
        found.extend(
            self.plan
                .reports
                .missing_guests
                .iter()
                .filter_map(|(guest, host)| self.guest_down(*guest, host)),
        );

        // An hour that is lost every day is the same problem, of which the missed sleeps say more.
        found.retain(|alert| missed_sleeps.iter().all(|missed| missed.key != alert.key));
        found.extend(missed_sleeps);
        found
    }

    fn not_ready(&self, host: &HostView) -> Option<Alert> {
        let is_awaited = host.desired == Some(Wants::On) && !is_ready(host);
        if !is_awaited || host.state == StateCode::ShuttingDown || is_off_by_choice(host) {
            return None;
        }

        let block = host
            .holds
            .iter()
            .rfind(|block| block.guest.is_none() && block.part.is_none() && block.nuance.is_none());
        let alert =
            self.alert(blocked!("host_not_ready", host = host.name, cause = quoted(block)), block)?;
        let margin = if host.wake.is_some() { WAKE_LASTS_AT_MOST } else { WAKE_IS_JUDGED_WITHIN };
        Some(Alert { after: self.policy.host(&host.name)?.boot_within + margin, ..alert })
    }

    fn guest_down(&self, guest: Vmid, host: &HostName) -> Option<Alert> {
        let view = self.status.hosts.iter().find(|view| view.name == *host)?;
        let blocks = || self.status.holds.iter().filter(|block| block.guest == Some(guest));
        let is_reported = blocks().any(|block| block.code == BlockCode::GuestWaits);
        let is_copy = blocks().any(|block| block.code == BlockCode::GuestCopy);
        let host_is_kept_off = !is_ready(view) && is_off_by_choice(view);
        if is_reported || is_copy || view.draining || host_is_kept_off {
            return None;
        }

        let block = blocks().next_back();
        self.alert(blocked!("guest_waits/down", guest, host, cause = quoted(block)), block)
    }

    fn stays_on(&self, view: &HostView, sleeps: &mut MissedSleeps) -> Vec<Alert> {
        let host = &view.name;
        let stuck =
            self.plan.reports.stuck_voters.iter().find(|block| block.host.as_ref() == Some(host));
        let could_be_off = view.should_be_off() || stuck.is_some();
        let is_wasted = could_be_off && !self.is_on_by_choice(view);
        // Guests with large disks may need an hour to leave, every day.
        let is_leaving = view.stage == StageCode::Draining && view.holds.is_empty();
        // Somebody may also work late in a console, every day.
        let may_be_routine = is_leaving || view.holds.iter().any(is_console);
        let is_losing = is_wasted && !may_be_routine;
        let is_daily = sleeps.loses_time_daily(Trigger::Blocked, host, is_losing, self);
        if !is_wasted {
            return Vec::new();
        }

        let block = self
            .plan
            .block_against_sleep(host)
            .or(stuck)
            .or(self.plan.carried_over.objections.of(host))
            .map(BlockView::from);
        // While the plan waits for answers it has no objection, but the last block is still shown.
        let block = block.as_ref().or(view.holds.iter().find(|block| block.code.keeps_on()));
        let block = match block {
            Some(wait) if self.is_intended_wait(view, wait) => self.lasting_obstacle(view),
            Some(_) | None => block,
        };
        let cause = quoted(block);

        let mut symptoms = vec![blocked!("stays_on", host, cause)];
        if is_daily {
            sleeps.note_late(view);
            symptoms.push(blocked!("stays_on_daily", host, cause));
        }
        symptoms.into_iter().filter_map(|symptom| self.alert(symptom, block)).collect()
    }

    /// A host that only a `busy_while` check keeps on, or a machine that a person has left on.
    /// These hours add up separately from those in which a host is plainly on in vain.
    fn kept_on_by_possible_use(&self, view: &HostView) -> Option<Alert> {
        let (uses, other_waits): (Vec<_>, Vec<_>) =
            view.holds.iter().filter(|block| self.is_intended_wait(view, block)).partition(
                |block| block.code == BlockCode::BusyWhile || is_left_to_user(view, block),
            );
        let block = *uses.first()?;
        if !view.should_be_off()
            || !other_waits.is_empty()
            || self.lasting_obstacle(view).is_some()
            || is_kept_on_by_policy(view, self.status)
        {
            return None;
        }

        let symptom =
            blocked!("stays_on/possible_use", host = view.name, cause = quoted(Some(block)));
        let alert = self.alert(symptom.nuance(Nuance::PossibleUse), Some(block))?;
        Some(Alert { after: POSSIBLE_USE_LASTS, ..alert })
    }

    /// A backup that seems to hang. With `for_backups` it is a reason to be on, for its own host or
    /// for the server of its storage, so neither would ever be reported for staying on.
    fn stuck_backup(&self, view: &HostView) -> Option<Alert> {
        let host = &view.name;
        let backup = self
            .hanging_tasks()
            .filter(|task| task.kind == TaskKind::Backup && task.host == *host)
            .min_by_key(|task| task.started)?;

        let wakes_for_backups =
            self.policy.rules_with_upkeep().any(|rule| rule.for_backups.is_some());
        if !view.may_sleep() && !wakes_for_backups {
            return None;
        }

        self.alert(blocked!("backup_stuck", host, since = format!("{:.0}", backup.started)), None)
    }

    /// A host that never sleeps, because something starts a guest every day. Each start gives the
    /// host a reason to be on, so it never counts as one that should be off.
    fn kept_on_by_idle_guest(&self, view: &HostView, sleeps: &mut MissedSleeps) -> Option<Alert> {
        let host = &view.name;
        // A guest in use gives its host a reason with another code.
        let started_guest = |reason: &Reason| match reason.guests {
            GuestScope::Only(guest) if reason.code == ReasonCode::GuestByHand => Some(guest),
            GuestScope::Only(_) | GuestScope::All | GuestScope::None => None,
        };
        let reasons = &self.plan.desired.get(host)?.reasons;
        let started: Vec<Vmid> = reasons.iter().map(started_guest).collect::<Option<_>>()?;
        let guest = started.into_iter().find(|guest| view.guests.contains(guest))?;
        if !view.switchable() || is_kept_on_by_policy(view, self.status) {
            return None;
        }

        let is_daily = sleeps.has_idle_guest_daily(host, self);
        let came_up = self.ledger.host(host).came_up?;
        if !is_daily || self.status.at < came_up + SLEEPLESS_FOR {
            return None;
        }
        self.alert(blocked!("stays_on_daily/guest", host, guest), None)
    }

    /// Whether the policy keeps a host on, or has it wait for something after which it goes off.
    fn is_on_by_choice(&self, host: &HostView) -> bool {
        let waits = host.holds.iter().any(|block| self.is_intended_wait(host, block));
        is_kept_on_by_policy(host, self.status) || (waits && self.lasting_obstacle(host).is_none())
    }

    /// What would still keep a host on when all that it waits for has ended.
    fn lasting_obstacle<'h>(&self, host: &'h HostView) -> Option<&'h BlockView> {
        host.holds.iter().find(|block| {
            block.code.keeps_on() && block.code.is_lasting() && !self.is_intended_wait(host, block)
        })
    }

    /// Whether the owner wants a power-off to wait for `block`.
    fn is_intended_wait(&self, host: &HostView, block: &BlockView) -> bool {
        if block.nuance == Some(Nuance::Unread) || is_console(block) {
            return false;
        }
        block.code.has(Flag::IntendedWait)
            || is_left_to_user(host, block)
            || (block.code.has(Flag::AwaitsTask) && self.hanging_tasks().next().is_none())
    }

    fn hanging_tasks(&self) -> impl Iterator<Item = &ObservedTask> {
        self.seen.tasks.iter().filter(|task| {
            let counts =
                task.running() && task.forgotten_at().is_none() && self.seen.is_member(&task.host);
            counts && task.started + WORK_LASTS_AT_MOST < self.status.at
        })
    }

    /// A symptom, with the remedy of its cause if that is known.
    fn alert(&self, symptom: Blocked, cause: Option<&BlockView>) -> Option<Alert> {
        let symptom = match cause.filter(|cause| !cause.remedy.is_empty()) {
            Some(cause) => symptom.remedy(cause.remedy.clone()),
            None => symptom,
        };
        let alert = block_alert(&(&symptom).into(), self.status)?;
        Some(Alert { cause: cause.map(Into::into), ..alert })
    }
}

/// Whether `block` leaves a machine on that a person has switched on.
fn is_left_to_user(host: &HostView, block: &BlockView) -> bool {
    host.may_be_in_use_unnoticed && matches!(block.code, BlockCode::Unwatched | BlockCode::NoOff)
}

/// Unlike other tasks, a console or a login does not end by itself, and may have been forgotten.
fn is_console(block: &BlockView) -> bool {
    block.code == BlockCode::TaskRunning && block.nuance == Some(Nuance::Console)
}

fn quoted(cause: Option<&BlockView>) -> String {
    cause.map_or_else(String::new, |cause| format!("; {}", cause.sentence))
}

/// Whether a person or the policy keeps a host off although it has a reason to be on.
fn is_off_by_choice(host: &HostView) -> bool {
    host.draining
        || host.holds.iter().any(|block| block.code.has(Flag::IntendedOff))
        || host.reasons.iter().any(|reason| reason.code == ReasonCode::ShutByHand)
}
