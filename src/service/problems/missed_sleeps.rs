//! Reports a host that has waited a whole day for a guest in use, or that misses three sleeps in a row
//! for any cause. A shorter wait may be just what the owner wants: a late film and a guest that is
//! never idle look the same for one night.
//!
//! [`demand`] says what keeps a host on in one turn, and [`nights`] counts the sleeps that it has
//! missed. [`loads`] remembers the load of guests, [`pattern`] judges it, and [`remedy`] words
//! the warning. [`daily_losses`] reports hours that are lost without
//! a missed sleep. No decision about power depends on any of this.

mod daily_losses;
mod demand;
mod loads;
mod nights;
mod pattern;
mod remedy;

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use loads::{JudgedLoad, LoadHistory};
use nights::{HostNights, Turn};
use serde::{Deserialize, Serialize};
use spot_messages::BlockCode;
use spot_model::{HostName, Vmid};
use spot_planner::facts::usage::activity;
use spot_planner::facts::{Facts, blocked};
use spot_planner::status::{HostView, Problem};

use super::outcomes::Outcomes;
use crate::alerts::{Alert, AlertKey, AlertTopic, block_alert};

/// If hosts were not followed for longer than this, nobody knows how their present night has gone.
const LONGEST_GAP: Duration = Duration::from_hours(2);
/// A guest that has been idle for this long is not called never idle. Less is a lull.
const LONG_IDLE: Duration = Duration::from_hours(2);

/// The part that is saved across a restart.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct SleepRecords {
    hosts: BTreeMap<HostName, HostNights>,
}

/// What of [`SleepRecords`] is worth a write to the journal when it changes.
#[derive(Default, PartialEq)]
pub(super) struct Revision(Vec<nights::Revision>);

#[derive(Default)]
pub(super) struct MissedSleeps {
    pub records: SleepRecords,
    loads: LoadHistory,
    followed_at: Option<Timestamp>,
}

impl MissedSleeps {
    /// Goes on from the `records` of a service that was last `alive` at that time.
    pub fn resumed(records: SleepRecords, alive: Option<Timestamp>) -> MissedSleeps {
        MissedSleeps { records, loads: LoadHistory::default(), followed_at: alive }
    }

    pub fn revision(&self) -> Revision {
        Revision(self.records.hosts.values().map(HostNights::revision).collect())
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

            let cause = AlertKey {
                topic: AlertTopic::Blocked(nights::block_code(explained.cause)),
                host: Some(host.to_string()),
                guest: explained.cause.guest.map(|guest| guest.to_string()),
                part: None,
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

    /// Whether `problem` is a `stays_on_daily`, and its host has slept on time after `since`.
    pub fn has_solved(&self, problem: &Problem, since: Timestamp) -> bool {
        let nights = problem.host.as_ref().and_then(|host| self.records.hosts.get(host));
        problem.code == BlockCode::StaysOnDaily
            && nights.is_some_and(|nights| nights.slept_on_time() > Some(since))
    }
}

/// A guest that is idle only under its new rule has not shown that the old one was right.
fn is_long_idle(facts: &Facts<'_>, vmid: Vmid, load: Option<&JudgedLoad>) -> bool {
    let Some(guest) = facts.guest(vmid) else { return false };
    activity::idle_for(facts, guest).is_some_and(|idle| idle >= LONG_IDLE)
        && !load.is_some_and(|load| load.is_outdated(facts, &guest.host, Some(vmid)))
}
