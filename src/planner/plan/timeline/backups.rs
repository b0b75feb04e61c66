//! The wakes for backups. Each course is followed from run to run: a host is woken if it has been in
//! use since its last backup, and a server if a host that needs it makes a backup.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_messages::phrase;
use spot_model::{BackupRun, BackupStage, HostName};
use spot_policy::Policy;

use super::host::{Assumption, HostOutlook};
use super::hours::spans;
use super::layers::CourseHours;
use super::stay::{Ending, ForeseenStay, StaySource};
use super::uncertain::{ASSUMED_BACKUP, for_backup};
use super::votes::Outlook;
use super::wake_cause::WakeCause;
use crate::facts::input::later_backups::with_later_runs;
use crate::facts::input::upkeep_runs::Run;
use crate::ledger::{OnKind, SHORTEST_SLEEP};

/// A run for which `upkeep` wants a host on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct BackupWake {
    pub at: Timestamp,
    pub host: HostName,
    /// `backup job nightly`
    pub title: String,
    /// The rule that `upkeep` implies for its storage.
    rule: String,
    /// When the run has ended, if it has.
    ended: Option<Timestamp>,
    /// If not, it depends on hours that are only possible.
    pub is_certain: bool,
    /// `because host2 is used on Tuesday`, or the same with `if`. A run that is due has none.
    pub reason: Option<String>,
}

/// One host that is wanted for the run of a job at one time.
type Wanted<'r> = (Timestamp, &'r HostName, &'r str);

/// One course on its way through the runs.
struct Walk<'w> {
    policy: &'w Policy,
    outlook: &'w Outlook,
    hours: &'w CourseHours,
    now: Timestamp,
    /// When each job has last backed up each host. None is entered for a host that is outdated.
    backed_up: BTreeMap<(&'w HostName, &'w str), Timestamp>,
    /// Since when a host has had a run of a job to repeat.
    missed: BTreeMap<(&'w HostName, &'w str), Timestamp>,
    wanted: BTreeMap<Wanted<'w>, WakeCause<'w>>,
}

/// The hosts at one run of a [`Walk`].
struct AtRun<'a, 'w> {
    walk: &'a Walk<'w>,
    run: &'w BackupRun,
    at: Timestamp,
}

/// The wakes within `times`, by the hours that the hosts have without them in each of the `courses`.
pub(super) fn wakes(
    policy: &Policy,
    backups: &[BackupRun],
    outlook: &Outlook,
    times: &Range<Timestamp>,
    courses: &[CourseHours],
) -> Vec<BackupWake> {
    let has_repeats = outlook.hosts.values().any(|host| !host.repeats.is_empty());
    if policy.upkeep_backups.is_empty() && !has_repeats {
        return Vec::new();
    }

    let foresight = outlook.hosts.values().map(HostOutlook::foresight).max().unwrap_or_default();
    let end = times.end.checked_add(foresight).unwrap_or(times.end);
    let runs = with_later_runs(policy, backups, times.start, end);
    let mut coming: Vec<_> = runs
        .iter()
        .filter_map(|run| match run.stage {
            BackupStage::Due(at) => (times.start < at && at < end).then_some((at, run)),
            BackupStage::Running { .. } | BackupStage::Ended { .. } => None,
        })
        .collect();
    coming.sort_by_key(|(at, _)| *at);

    // Each wake has one cause for each course in which it happens.
    let mut causes: BTreeMap<Wanted<'_>, Vec<WakeCause<'_>>> = BTreeMap::new();
    for hours in courses {
        for (wanted, cause) in Walk::new(policy, outlook, hours, times.start).through(&coming) {
            causes.entry(wanted).or_default().push(cause);
        }
    }

    let mut wakes = present_wakes(policy, backups, times.start);
    let zone = policy.zone().cloned().unwrap_or(TimeZone::UTC);
    for ((at, host, job), causes) in causes {
        let is_certain = causes.len() == courses.len();
        let conjunction = if is_certain { "because" } else { "if" };
        let cause = causes[0].words(host, times.start, &zone);

        let storage = runs.iter().find(|run| run.job == job).map(|run| &run.storage);
        let rule = policy.backups(host).find(|(_, jobs)| Some(&jobs.storage) == storage);
        wakes.push(BackupWake {
            at,
            host: host.clone(),
            title: phrase!(REASONS, "window/upkeep", job),
            rule: rule.map(|(name, _)| name.to_owned()).unwrap_or_default(),
            ended: None,
            is_certain,
            reason: Some(format!("{conjunction} {cause}")),
        });
    }
    wakes.sort();
    wakes
}

/// The runs that have fallen due, for which the plan has decided.
fn present_wakes(policy: &Policy, backups: &[BackupRun], now: Timestamp) -> Vec<BackupWake> {
    let mut wakes = Vec::new();
    for rule in &policy.upkeep_backups {
        let Some(jobs) = &rule.for_backups else { continue };
        for host in &rule.hosts {
            let Some(window) = jobs.open_at(&BackupRun::needing(host, backups), now) else {
                continue;
            };
            let title = match jobs.job_at(backups, host, window.opens) {
                Some(job) => phrase!(REASONS, "window/upkeep", job),
                None => rule.name.clone(),
            };
            wakes.push(BackupWake {
                at: window.opens,
                host: host.clone(),
                title,
                rule: rule.name.clone(),
                ended: window.closes,
                is_certain: true,
                reason: None,
            });
        }
    }
    wakes
}

/// Gives each host its stays for these `wakes`.
pub(super) fn add_stays(outlook: &mut Outlook, wakes: &[BackupWake], now: Timestamp) {
    for wake in wakes {
        let Some(host) = outlook.hosts.get_mut(&wake.host) else { continue };
        let lead = host.backup_leads.get(&wake.rule).copied();
        let open = ForeseenStay::open(wake.at, OnKind::Upkeep, wake.title.clone());
        let mut stay = for_backup(ForeseenStay { lead, ..open }, wake.at, wake.ended, now);

        // A host that misses the beginning of a run is not woken for the rest of it.
        let is_missed =
            host.pauses_against_demand.iter().any(|pause| pause.contains(&wake.at.max(now)));
        if is_missed {
            stay.source = StaySource::Delay;
        }
        if is_missed || !wake.is_certain {
            stay.earliest_end = stay.from;
        }
        host.stays.push(stay);

        if host.woken_for_backups_after.is_some_and(|after| after < wake.at) {
            host.end_plain_pauses(wake.at - lead.unwrap_or(host.lead));
        }
    }
}

impl<'w> Walk<'w> {
    fn new(
        policy: &'w Policy,
        outlook: &'w Outlook,
        hours: &'w CourseHours,
        now: Timestamp,
    ) -> Walk<'w> {
        let mut backed_up = BTreeMap::new();
        let mut missed = BTreeMap::new();
        for (name, host) in &outlook.hosts {
            backed_up.extend(host.up_to_date.iter().map(|job| ((name, job.as_str()), now)));
            let pending = host.repeats.iter().filter(|job| job.is_pending && !host.is_on);
            missed.extend(pending.map(|job| ((name, job.job.as_str()), now)));
        }
        Walk { policy, outlook, hours, now, backed_up, missed, wanted: BTreeMap::new() }
    }

    fn through(
        mut self,
        runs: &[(Timestamp, &'w BackupRun)],
    ) -> BTreeMap<Wanted<'w>, WakeCause<'w>> {
        for &(at, run) in runs {
            self.repeat_missed_runs(at);

            let state = AtRun { walk: &self, run, at };
            let hosts = self.outlook.hosts.keys();
            let mut wanted: Vec<_> = hosts.clone().filter(|host| state.wakes(host)).collect();
            let (on, off): (Vec<_>, Vec<_>) = hosts.partition(|host| {
                self.is_on_at(host, at) || (wanted.contains(host) && state.can_be_woken(host))
            });

            // A wake that a command skips is still listed, but none that quiet hours prevent.
            wanted.retain(|host| {
                on.contains(host) || state.is_kept_off_if(Assumption::AS_PLANNED, host)
            });

            // A run without its server fails, and may get another wake.
            let may_fail = |host: &HostName| {
                let lacks = |server: &&HostName| {
                    run.upkeep_for.get(*server).is_some_and(|users| users.contains(host))
                };
                self.assumption(host).ending == Ending::Late && off.iter().any(lacks)
            };
            let on: Vec<_> = on.into_iter().filter(|host| !may_fail(host)).collect();

            let job = run.job.as_str();
            let wanted: Vec<_> =
                wanted.into_iter().map(|host| ((at, host, job), state.cause(host))).collect();
            self.wanted.extend(wanted);
            for host in on {
                self.backed_up.insert((host, job), at);
                self.missed.remove(&(host, job));
            }
            for host in
                off.into_iter().filter(|host| self.outlook.hosts[*host].repeats(job).is_some())
            {
                self.missed.entry((host, job)).or_insert(at);
            }
        }

        self.repeat_missed_runs(Timestamp::MAX);
        self.wanted
    }

    /// Wants the servers for each boot `before` that time at which PVE repeats a run.
    fn repeat_missed_runs(&mut self, before: Timestamp) {
        let Walk { outlook, hours, missed, wanted, .. } = self;
        missed.retain(|&(host, job), since| {
            let mut boots = spans(hours.periods(host)).map(|(from, _)| from);
            let Some(boot) = boots.find(|boot| *since <= *boot && *boot < before) else {
                return true;
            };

            let servers = outlook.hosts[host].repeats(job).into_iter().flat_map(|job| &job.servers);
            wanted.extend(servers.map(|server| ((boot, server, job), WakeCause::RepeatOf(host))));
            false
        });
    }

    fn assumption(&self, host: &HostName) -> Assumption {
        self.outlook.assumption(self.hours.course, host)
    }

    fn is_on_at(&self, host: &HostName, at: Timestamp) -> bool {
        spans(self.hours.periods(host)).any(|(from, until)| from <= at && at < until)
    }
}

impl<'w> AtRun<'_, 'w> {
    /// Why the run needs `host`: for its own guests, or else for those of other hosts.
    fn cause(&self, host: &HostName) -> WakeCause<'w> {
        let users = self.run.upkeep_for.get(host).into_iter().flatten();
        let (own, others): (Vec<_>, Vec<_>) = users.partition(|user| *user == host);
        if let Some(change) = self.change(host).filter(|_| !own.is_empty()) {
            return change;
        }

        let makes_backup = |user: &&HostName| self.is_on(user) || self.needs(user);
        WakeCause::NeededBy(others.into_iter().filter(makes_backup).collect())
    }

    /// Why the guests of `host` may differ from their last backup, if they do.
    fn change(&self, host: &HostName) -> Option<WakeCause<'w>> {
        let Walk { outlook, hours, backed_up, .. } = self.walk;
        let job = self.run.job.as_str();
        let Some(since) = backed_up.get(&(host, job)) else {
            let known = outlook.hosts.get(host).and_then(|host| host.outdated.get(job));
            return Some(known.map_or(WakeCause::NoBackupSeen, |why| WakeCause::Outdated(*why)));
        };

        let uses =
            hours.uses(host).iter().filter(|used| *since < used.end && used.start <= self.at);
        uses.map(|used| used.start.max(*since)).max().map(WakeCause::UseFrom)
    }

    fn is_kept_off_if(&self, assumption: Assumption, host: &HostName) -> bool {
        let Some(outlook) = self.walk.outlook.hosts.get(host) else { return true };
        outlook.pauses_against_demand_if(assumption).any(|pause| pause.contains(&self.at))
            || outlook.woken_for_backups_after.is_some_and(|after| self.at <= after)
    }

    fn can_be_woken(&self, host: &HostName) -> bool {
        let outlook = &self.walk.outlook.hosts[host];
        !self.is_kept_off(host)
            && !outlook.never_returns_if(self.walk.assumption(host))
            && outlook.quiet_until(self.walk.policy, host, self.at).is_none()
    }
}

impl Run for AtRun<'_, '_> {
    fn users_of(&self, host: &HostName) -> Option<&BTreeSet<HostName>> {
        let BackupRun { upkeep_for, storage, .. } = self.run;
        upkeep_for.get(host).filter(|_| self.walk.policy.leaves_to_upkeep(host, storage))
    }

    fn has_changes(&self, host: &HostName) -> bool {
        self.change(host).is_some()
    }

    fn is_on(&self, host: &HostName) -> bool {
        let AtRun { walk, at, .. } = *self;
        if walk.assumption(host).ending == Ending::Early {
            return walk.is_on_at(host, at);
        }

        // The server is woken ahead of the run, when its user may still be on, or on for another job.
        let from = (at - SHORTEST_SLEEP).max(walk.now);
        let mut earlier = walk.wanted.range((from - ASSUMED_BACKUP, host, "")..);
        spans(walk.hours.periods(host)).any(|(on, off)| on <= at && from < off)
            || earlier.any(|((_, woken, _), _)| *woken == host)
    }

    fn is_kept_off(&self, host: &HostName) -> bool {
        self.is_kept_off_if(self.walk.assumption(host), host)
    }

    fn target_hosts(&self) -> impl Iterator<Item = &HostName> {
        self.run.target_hosts.iter()
    }

    fn source_hosts(&self) -> impl Iterator<Item = (&HostName, &BTreeSet<HostName>)> {
        self.run.source_hosts.iter()
    }
}
