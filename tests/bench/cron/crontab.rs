//! What a crontab with the owner's hours would have cost, and the least that anybody could reach.
//!
//! Cron wakes a host for each backup and allows twice its usual length. It knows how long each scrub
//! takes, never shuts down under a person who has woken the host, and its shutdowns take no time.

use std::time::Duration;

use spot_model::HostName;

use crate::Figures;
use crate::home::Activity;
use crate::times::{Period, in_hours, merged, total};

/// A host that may sleep.
pub struct Sleeper {
    pub name: HostName,
    pub windows: Vec<Period>,
    pub boot: Duration,
    pub backups: Vec<Period>,
    pub scrubs: Vec<Period>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Shutdown {
    AtTheEnd,
    /// Later, by the shortest margin that would have cut no person's use on that host.
    AfterMargin,
}

impl Sleeper {
    pub fn margin(&self, life: &[Activity]) -> Duration {
        let overrun = |used: &Period| {
            let end = self.window_at_start_of(used)?.end;
            Duration::try_from(used.end.duration_since(end)).ok()
        };
        self.uses(life).filter_map(overrun).max().unwrap_or_default()
    }

    fn window_at_start_of(&self, period: &Period) -> Option<&Period> {
        self.windows.iter().find(|window| window.contains(&period.start))
    }

    fn uses<'a>(&self, life: &'a [Activity]) -> impl Iterator<Item = &'a Period> {
        let own = life.iter().filter(|activity| activity.host == self.name && activity.is_person);
        own.map(|activity| &activity.period)
    }

    fn with_boot(&self, period: Period) -> Period {
        period.start - self.boot..period.end
    }

    fn times_under_cron(&self, life: &[Activity], shutdown: Shutdown) -> Vec<Period> {
        let margin =
            if shutdown == Shutdown::AfterMargin { self.margin(life) } else { Duration::ZERO };
        let windows = self.windows.iter().map(|window| window.start..window.end + margin);
        let backups =
            self.backups.iter().map(|run| run.start..run.end + run.end.duration_since(run.start));
        let scheduled = windows.chain(backups).chain(self.scrubs.iter().cloned());

        let by_hand = self.uses(life).filter(|used| self.window_at_start_of(used).is_none());
        merged(scheduled.map(|period| self.with_boot(period)).chain(by_hand.cloned()))
    }

    /// Its hours, the uses and the scrubs, and each backup before which it has been on for those.
    fn least_times(&self, life: &[Activity]) -> Vec<Period> {
        let wanted = merged(self.windows.iter().chain(self.uses(life)).cloned());
        let is_due = |(number, run): &(usize, &Period)| {
            let Some(last) = number.checked_sub(1).map(|last| &self.backups[last]) else {
                return true;
            };
            wanted.iter().any(|on| last.end < on.end && on.start < run.start)
        };
        let backups = self.backups.iter().enumerate().filter(is_due).map(|(_, run)| run);

        let scheduled = self.windows.iter().chain(backups).chain(&self.scrubs);
        merged(scheduled.map(|period| self.with_boot(period.clone())).chain(wanted.clone()))
    }
}

pub fn least_hours(hosts: &[Sleeper], life: &[Activity]) -> u64 {
    in_hours(hosts.iter().map(|host| total(&host.least_times(life))).sum())
}

pub fn figures(hosts: &[Sleeper], life: &[Activity], shutdown: Shutdown) -> Figures {
    let mut figures = Figures::default();
    let mut time_on = Duration::ZERO;
    for host in hosts {
        let times = host.times_under_cron(life, shutdown);
        time_on += total(&times);

        for activity in life.iter().filter(|activity| activity.host == host.name) {
            let Period { start, end } = activity.period;
            figures.count(activity, times.iter().any(|on| start < on.end && on.end < end));
        }
    }
    Figures { hours_on: in_hours(time_on), ..figures }
}
