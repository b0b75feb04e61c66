//! Reports a host that has waited a whole day for a guest in use, or that misses three sleeps in a row
//! for any cause. A shorter wait may be just what the owner wants: a late film and a guest that is
//! never idle look the same for one night.
//!
//! [`demand`] says what keeps a host on in one turn, and [`nights`] counts the sleeps that it has
//! missed. [`loads`] remembers the load of guests, [`pattern`] judges it, and [`remedy`] words
//! the warning. [`daily_losses`] reports hours that are lost without a missed sleep, and [`days`]
//! counts such days. No decision about power depends on any of this.

mod daily_losses;
mod days;
mod demand;
mod loads;
mod nights;
mod pattern;
mod remedy;

use std::collections::BTreeMap;
use std::time::Duration;

pub(super) use days::Trigger;
use days::{DaysInARow, LostTime};
use jiff::Timestamp;
use loads::{JudgedLoad, LoadHistory};
use nights::{HostNights, Turn};
use serde::{Deserialize, Serialize};
use spot_messages::BlockCode;
use spot_model::{HostName, Vmid};
use spot_planner::facts::usage::activity;
use spot_planner::facts::{Facts, blocked};
use spot_planner::status::{HostView, ProblemKey};

use super::outcomes::Outcomes;
use super::tracked::Tracked;
use crate::alerts::{Alert, block_alert};

/// If hosts were not followed for longer than this, nobody knows how their present night has gone.
const LONGEST_GAP: Duration = Duration::from_hours(2);
/// A guest that has been idle for this long is not called never idle. Less is a lull.
const LONG_IDLE: Duration = Duration::from_hours(2);

/// The part that is saved across a restart.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct SleepRecords {
    hosts: BTreeMap<HostName, HostNights>,
    days: DaysInARow,
}

impl SleepRecords {
    pub fn revision(&self) -> Revision {
        Revision(self.hosts.values().map(HostNights::revision).collect(), self.days.clone())
    }
}

/// What of [`SleepRecords`] is worth a write to the journal when it changes.
#[derive(Default, PartialEq)]
pub(super) struct Revision(Vec<nights::Revision>, DaysInARow);

#[derive(Default)]
pub(super) struct MissedSleeps {
    pub records: SleepRecords,
    loads: LoadHistory,
    lost_today: BTreeMap<(Trigger, HostName), LostTime>,
    followed_at: Option<Timestamp>,
}

impl MissedSleeps {
    /// Goes on from the `records` of a service that was last `alive` at that time.
    pub fn resumed(records: SleepRecords, alive: Option<Timestamp>) -> MissedSleeps {
        MissedSleeps { records, followed_at: alive, ..MissedSleeps::default() }
    }

    /// Follows one turn of an armed service, and returns the warnings about missed sleeps.
    pub fn follow(&mut self, outcomes: &Outcomes<'_>) -> Vec<Alert> {
        let Outcomes { status, seen, .. } = *outcomes;
        if status.is_complete() {
            self.loads.note(seen, status.at);
            self.follow_hosts(outcomes);
        }

        let warning = |(host, nights): (&HostName, &HostNights)| {
            let causes = nights.causes_to_report(status.at);
            if causes.is_empty() {
                return None;
            }

            let explained =
                remedy::explain(outcomes.facts(), host, &causes, nights.overdue_since().is_some());
            let mut block = match nights.overdue_since() {
                Some(since) => {
                    let since = format!("{since:.0}");
                    blocked!("stays_on_daily/use", host, since, cause = explained.because)
                }
                None => blocked!("stays_on_daily/sleeps", host, cause = explained.because),
            };
            if !explained.remedy.is_empty() {
                block = block.remedy(explained.remedy);
            }

            let cause = ProblemKey {
                guest: explained.cause.guest,
                ..ProblemKey::of_host(nights::block_code(explained.cause), host)
            };
            let alert = block_alert(&(&block).into(), status)?;
            Some(Alert { cause: Some(cause), details: explained.details, ..alert })
        };
        self.records.hosts.iter().filter_map(warning).collect()
    }

    fn follow_hosts(&mut self, outcomes: &Outcomes<'_>) {
        let now = outcomes.status.at;
        let elapsed = self
            .followed_at
            .replace(now)
            .and_then(|before| Duration::try_from(now.duration_since(before)).ok())
            .filter(|elapsed| *elapsed <= LONGEST_GAP);

        let sleepers = || outcomes.status.hosts.iter().filter(|view| view.may_sleep());
        self.records.hosts.retain(|host, _| sleepers().any(|view| view.name == *host));

        for view in sleepers() {
            let host = &view.name;
            let nights = self.records.hosts.entry(host.clone()).or_default();
            if elapsed.is_none() {
                nights.forget_present_night();
            }

            nights.follow(&Turn {
                now,
                elapsed: elapsed.unwrap_or_default(),
                demand: demand::of(outcomes, view),
                use_of: &|guest| demand::use_of(outcomes.plan, host, guest),
                at_most: &|guest| outcomes.wait_limit(guest),
                load_of: &|guest| self.loads.judge(outcomes.facts(), host, guest),
                is_long_idle: &|guest, load| is_long_idle(outcomes.facts(), guest, load),
            });
        }
    }

    /// Notes that the present sleep of `host` is reported as late, so that it does not also count as
    /// on time.
    pub fn note_late(&mut self, host: &HostView) {
        if let Some(nights) = self.records.hosts.get_mut(&host.name) {
            nights.note_late();
        }
    }

    /// The owner has removed what kept `host` on, so the sleeps that it has cost need no warning.
    pub fn forget_missed(&mut self, host: &HostName) {
        if let Some(nights) = self.records.hosts.get_mut(host) {
            nights.forget_missed();
        }
    }

    /// Counts one turn, and returns whether `host` is losing time on yet another day in a row.
    pub fn loses_time_daily(
        &mut self,
        trigger: Trigger,
        host: &HostName,
        is_losing: bool,
        outcomes: &Outcomes<'_>,
    ) -> bool {
        let (now, today) = (outcomes.status.at, outcomes.today());
        let days = &mut self.records.days;
        days.end_broken_row(trigger, host, today);

        let lost = self.lost_today.entry((trigger, host.clone())).or_default();
        lost.follow(is_losing, now, today) && days.count(trigger, host, today) && lost.is_to_blame()
    }

    /// Counts a turn in which only an idle guest keeps `host` on, and returns whether that has
    /// happened on several days in a row.
    pub fn has_idle_guest_daily(&mut self, host: &HostName, outcomes: &Outcomes<'_>) -> bool {
        self.records.days.count(Trigger::IdleGuest, host, outcomes.today())
    }

    /// Whether this is a `stays_on_daily`, and its host has slept on time since it was last found.
    /// A wait for guests may come at another hour, so it also takes a whole day without one.
    pub fn has_solved(&self, Tracked { problem, last_found, .. }: &Tracked) -> bool {
        let Some(host) = &problem.host else { return false };
        let SleepRecords { hosts, days } = &self.records;
        problem.code == BlockCode::StaysOnDaily
            && hosts.get(host).is_some_and(|nights| nights.slept_on_time() > Some(*last_found))
            && !days.are_enough(Trigger::GuestsInUse, host)
    }
}

/// A guest that is idle only under its new rule has not shown that the old one was right.
fn is_long_idle(facts: &Facts<'_>, vmid: Vmid, load: Option<&JudgedLoad>) -> bool {
    let Some(guest) = facts.guest(vmid) else { return false };
    activity::idle_for(facts, guest).is_some_and(|idle| idle >= LONG_IDLE)
        && !load.is_some_and(|load| load.is_outdated(facts, &guest.host, Some(vmid)))
}
