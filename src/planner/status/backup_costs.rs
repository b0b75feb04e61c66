//! Which backups are lost because a command keeps hosts off. The timeline says which runs would have
//! happened, and the graph whose guests need those hosts for them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, list};
use spot_model::{BackupJob, BackupStage, HostName, Vmid};

use super::week::forecast_end;
use crate::facts::input::graph::Edge;
use crate::facts::input::later_backups::{RUNS_AT_MOST, with_later_runs};
use crate::facts::{Blocked, Facts};
use crate::ledger::SHORTEST_SLEEP;
use crate::plan::{Plan, Timeline};
use crate::reasons::schedule::time_off::is_not_ready;

/// Backups that are due later than this after a time off are not affected by its end.
pub(super) const BACKUPS_AFFECTED_WITHIN: Duration = Duration::from_hours(12);

/// The hosts are followed from this long before a time off. What is due now is backed up by then.
const SETTLES_WITHIN: Duration = Duration::from_hours(2 * 24);

/// The hosts that one command keeps off, each with those times.
pub type TimesOff<'a> = [(&'a HostName, Range<Timestamp>)];

/// The coming days with the times off, and without them.
struct Comparison<'a> {
    facts: &'a Facts<'a>,
    plan: &'a Plan,
    off: &'a TimesOff<'a>,
    actual: Timeline,
    usual: Timeline,
}

/// One sentence for each job whose runs are lost. Hosts that lose the same runs share it. `facts` and
/// `plan` must already include the times off.
pub fn lost_backups(facts: &Facts<'_>, plan: &Plan, off: &TimesOff<'_>) -> Vec<String> {
    let Some(last_end) = off.iter().map(|(_, times)| times.end).max() else { return Vec::new() };
    if facts.backups.is_empty() {
        return Vec::new();
    }
    let has_no_end = last_end == Timestamp::MAX;
    let end = if has_no_end { forecast_end(facts.now) } else { last_end + BACKUPS_AFFECTED_WITHIN };

    let first_start = off.iter().map(|(_, times)| times.start).fold(end, Ord::min);
    let from = facts.now.max(first_start - SETTLES_WITHIN);

    let mut unpaused = plan.reports.outlook.clone();
    for (host, times) in off {
        unpaused.remove_pauses(host, |pause| pause.start <= times.start && pause.end == times.end);
    }
    let timeline = |outlook| Timeline::as_planned(facts.policy, &facts.backups, outlook, from..end);
    let (actual, usual) = (timeline(&plan.reports.outlook), timeline(&unpaused));
    let comparison = Comparison { facts, plan, off, actual, usual };

    let runs = with_later_runs(facts.policy, &facts.backups, from, end);
    let mut sentences = Vec::new();
    for job in facts.ledger.backups.jobs.iter().filter(|job| job.enabled) {
        let due = runs.iter().filter(|run| run.job == job.id).filter_map(|run| match run.stage {
            BackupStage::Due(at) => (facts.now < at).then_some(at),
            BackupStage::Running { .. } | BackupStage::Ended { .. } => None,
        });

        let due: Vec<_> = due.collect();
        let at_least = if due.len() < RUNS_AT_MOST { "" } else { "at least " };

        for (lost, hosts) in comparison.hosts_by_lost_runs(job, &due) {
            let id = &job.id;
            let runs = match lost[..] {
                [first, ..] if has_no_end => format!("the backup job {id} from {first:.0} on"),
                [at] => format!("the backup job {id} at {at:.0}"),
                _ => format!("{at_least}{} runs of the backup job {id}", lost.len()),
            };
            sentences.push(format!("the guests of {} will miss {runs}", list(hosts)));
        }
    }
    sentences
}

impl Comparison<'_> {
    fn hosts_by_lost_runs(
        &self,
        job: &BackupJob,
        runs: &[Timestamp],
    ) -> BTreeMap<Vec<Timestamp>, Vec<HostName>> {
        let mut covered: BTreeMap<HostName, Vec<Vmid>> = BTreeMap::new();
        for guest in self.facts.guests() {
            if job.covers(&guest.host, guest.vmid, guest.pool.as_deref()) {
                covered.entry(guest.host.clone()).or_default().push(guest.vmid);
            }
        }

        let mut hosts: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (host, guests) in covered {
            let needed = self.needed_for(job, &host, &guests);
            let is_lost = |at: &Timestamp| {
                needed.iter().all(|host| self.is_on(&self.usual, host, *at))
                    && needed.iter().any(|host| self.is_kept_off(host, *at))
            };

            let lost: Vec<_> = runs.iter().copied().filter(is_lost).collect();
            if !lost.is_empty() {
                hosts.entry(lost).or_default().push(host);
            }
        }
        hosts
    }

    /// The hosts that must be on for the backup of these `guests` of `host`. A guest that migrates
    /// before its host sleeps is backed up on its new host.
    fn needed_for(&self, job: &BackupJob, host: &HostName, guests: &[Vmid]) -> BTreeSet<HostName> {
        let stays = |vmid: Vmid| is_down_with_host(self.facts, self.plan, vmid);
        let is_needed = |edge: &&Edge| {
            edge.from == *host && edge.is_certain && edge.serving_guest().is_none_or(stays)
        };

        let servers = self.facts.graph.edges_of_job(job).iter().filter(is_needed);
        let own = (job.node.is_some() || guests.iter().copied().any(stays)).then_some(host);
        servers.map(|edge| &edge.to).chain(own).cloned().collect()
    }

    /// A host that is in no policy is taken to be on.
    fn is_on(&self, timeline: &Timeline, host: &HostName, at: Timestamp) -> bool {
        self.facts.policy.host(host).is_none() || timeline.is_on_at(host, at)
    }

    /// Whether `host` is off `at` that time, or has not booted yet, because of the command.
    fn is_kept_off(&self, host: &HostName, at: Timestamp) -> bool {
        let covers = |times: &Range<Timestamp>| {
            // A pause without a named end is over in time for the next backup.
            let has_named_end =
                self.facts.ledger.host(host).ends_of_times_off().any(|end| end == times.end);
            let last_moment = times.end - Duration::from_secs(1);

            times.start <= at
                && (at < times.end
                    || (has_named_end && is_not_ready(self.facts, host, times.end, at)))
                && !self.is_on(&self.actual, host, at.min(last_moment))
        };
        self.off.iter().any(|(off, times)| *off == host && covers(times))
            && !self.waits_for(host, at)
    }

    /// Whether the power-off of `host` waits for a run that is due in a moment.
    fn waits_for(&self, host: &HostName, at: Timestamp) -> bool {
        let is_awaited = |block: &Blocked| {
            block.code == BlockCode::ServesBackups && block.host.as_ref() == Some(host)
        };
        let outlook = self.plan.reports.outlook.hosts.get(host);
        let has_guests = outlook
            .is_some_and(|outlook| outlook.waits_for_backups.iter().any(|wait| wait.end == at));

        self.facts.seen.is_member(host)
            && at <= self.facts.now + SHORTEST_SLEEP
            && (has_guests || self.plan.blocked.iter().any(is_awaited))
    }
}

/// Whether a guest will not migrate away before its host sleeps.
pub(super) fn is_down_with_host(facts: &Facts<'_>, plan: &Plan, vmid: Vmid) -> bool {
    let Some(guest) = facts.guest(vmid) else { return false };
    if guest.stays_with_host() || guest.pinned() {
        return true;
    }
    // The plan has a forecast for each guest that cannot migrate.
    plan.reports.forecasts.iter().any(|forecast| forecast.guest == vmid)
}
