//! Judges what the household got. It knows the diary and the facts of the home, and nothing of how
//! `spot` decides.
//!
//! It first collects every harm, whatever its cause. A harm is then forgiven for the time in which
//! an exception covers it, or in which the world made it unavoidable and the owner was warned.

use std::time::Duration;

use spot_model::Vmid;

use crate::diary::{Cause, Diary, Subject, Trouble, Warning, periods_of};
use crate::exceptions::{self, Count, Exception, ONE_WAKE_OF_A_SHARE, SHUT_DOWN_BY_OWNER};
use crate::hibernation::DESKTOP;
use crate::home::{Access, BACKUP_SERVER, HOSTS, Home, Host, PHOTOS, Shape};
use crate::periods::{
    NEVER, Period, hours, instant, length, local, minutes, overlap, widened, without,
};

const ON_FOR_NOTHING: Duration = hours(6);
/// Shorter times in which a host is on for nothing are added up over this time.
const ADDED_UP_OVER: Duration = hours(7 * 24);
/// A warning is timely if it comes this soon after the harm is plain.
const WARNED_WITHIN: Duration = hours(1);
/// Everything works again this long after a trouble has ended.
const RECOVERY: Duration = minutes(15);
/// A host may be woken this long before it is wanted, and stay on this long afterwards.
pub const AHEAD: Duration = minutes(30);
const AFTERWARDS: Duration = hours(1);
/// A host that boots more slowly than `spot` first assumes is up this late in its window.
const LATE: Duration = minutes(3);
const BACKUP_WITHIN: Duration = hours(1);

#[derive(Clone)]
pub struct Finding {
    pub count: Count,
    pub subject: Subject,
    pub period: Period,
    pub what: String,
}

struct Harm {
    finding: Finding,
    /// The other hosts and guests on which the outcome depends.
    depends_on: Vec<Subject>,
    /// It counts only if it lasts longer than this.
    tolerance: Duration,
    /// Whether somebody asked at that moment, rather than a schedule.
    is_requested: bool,
}

impl Harm {
    fn new(count: Count, subject: Subject, period: Period, what: &str) -> Harm {
        let finding = Finding { count, subject, period, what: format!("{subject} {what}") };
        Harm { finding, depends_on: Vec::new(), tolerance: Duration::ZERO, is_requested: false }
    }

    fn involves(&self, subject: Subject) -> bool {
        [Subject::Home, self.finding.subject].contains(&subject)
            || self.depends_on.contains(&subject)
    }
}

pub struct Judge<'j> {
    pub home: &'j Home,
    pub diary: &'j Diary,
    pub days: u32,
    pub whole: Period,
    /// The runs of the backup for which hosts may be on.
    allowed_backups: Vec<Period>,
}

/// What went wrong in these days, in order of time.
pub fn judge(home: &Home, diary: &Diary, days: u32) -> Vec<Finding> {
    let whole = Duration::ZERO..local(days, Duration::ZERO);
    let mut judge = Judge { home, diary, days, whole, allowed_backups: Vec::new() };
    let allowed = judge.backup_runs().filter(|run| judge.is_backup_allowed(run)).collect();
    judge.allowed_backups = allowed;

    let mut harms = judge.failed_uses();
    harms.extend(judge.missed_hours());
    harms.extend(judge.lost_backups());
    harms.extend(HOSTS.into_iter().flat_map(|host| judge.waste(host)));
    harms.extend(judge.needless_wakes());

    // Short harms are added up before they are dropped.
    let added_up: Vec<_> =
        HOSTS.into_iter().filter_map(|host| judge.added_up(host, &harms)).collect();
    harms.retain(|harm| length(&harm.finding.period) > harm.tolerance);

    let mut findings: Vec<Finding> =
        harms.iter().filter_map(|harm| judge.unforgiven(harm)).collect();
    findings.extend(added_up);
    findings.extend(judge.wrong_messages(&harms));
    findings.extend(diary.promises_broken.iter().map(|(at, what)| Finding {
        count: Count::PromisesBroken,
        subject: Subject::Home,
        period: instant(*at),
        what: what.clone(),
    }));

    findings.sort_by_key(|finding| finding.period.start);
    findings
}

/// Whether `warning` was sent in this period, or soon after it.
pub fn is_sent_during(warning: &Warning, period: &Period) -> bool {
    widened(period, Duration::ZERO, AFTERWARDS).contains(&warning.at)
}

impl Judge<'_> {
    fn failed_uses(&self) -> Vec<Harm> {
        let mut harms = Vec::new();
        for usage in &self.diary.uses {
            let depends_on: Vec<Subject> = usage
                .needs
                .map(Subject::Guest)
                .into_iter()
                .chain([Subject::Host(usage.host)])
                .collect();
            let is_requested = self
                .home
                .apps
                .iter()
                .filter(|app| app.access != Access::Window)
                .any(|app| Subject::Guest(app.guest) == usage.subject);

            harms.push(Harm {
                depends_on: depends_on.clone(),
                tolerance: self.home.boot[usage.host],
                is_requested,
                ..Harm::new(
                    Count::UsesFailed,
                    usage.subject,
                    usage.waited.clone(),
                    "was asked for in vain",
                )
            });
            harms.extend(usage.cut_off.map(|at| Harm {
                depends_on,
                ..Harm::new(Count::UsesFailed, usage.subject, instant(at), "was cut off in use")
            }));
        }
        harms
    }

    /// Hosts and guests that were not there when the policy says so.
    fn missed_hours(&self) -> Vec<Harm> {
        let mut harms = Vec::new();
        let mut expect = |subject, host, hours: Vec<Period>, tolerance| {
            let server =
                if subject == Subject::Guest(DESKTOP) { self.storage_host() } else { None };
            let hours = hours.into_iter().map(|open| open.start..open.end.min(self.whole.end));
            for gap in without(hours, self.diary.times_up(subject)) {
                let is_edit = self.diary.windows.iter().any(|(since, _)| *since == gap.start);
                harms.push(Harm {
                    depends_on: server.into_iter().chain([host]).map(Subject::Host).collect(),
                    tolerance: if is_edit && server.is_none() {
                        self.home.boot[host]
                    } else {
                        tolerance
                    },
                    ..Harm::new(Count::UsesFailed, subject, gap, "was off in its hours")
                });
            }
        };

        for host in self.home.boot.keys() {
            expect(Subject::Host(host), *host, self.windows(host), LATE);
        }

        let host = self.home.media_host();
        // Guests are not started for half an hour or less.
        let long = self.windows(host).into_iter().filter(|open| length(open) > minutes(45));
        expect(Subject::Guest(PHOTOS), host, long.clone().collect(), self.home.boot[host]);
        if self.home.desktop.is_some() {
            let boots =
                self.storage_host().into_iter().chain([host]).map(|host| self.home.boot[host]);
            expect(Subject::Guest(DESKTOP), host, long.collect(), boots.sum());
        }

        for guest in &self.home.movers {
            let always = vec![self.whole.clone()];
            expect(Subject::Guest(*guest), self.diary.host_of[guest], always, minutes(10));
        }
        harms
    }

    fn windows(&self, host: Host) -> Vec<Period> {
        self.diary.open_windows(host, 0..self.days)
    }

    /// The host that serves the disk of the desktop.
    pub fn storage_host(&self) -> Option<Host> {
        self.home.desktop?.storage_host
    }

    fn backup_runs(&self) -> impl Iterator<Item = Period> {
        (0..self.days)
            .filter_map(|day| Some(local(day, self.home.backup.as_ref()?.time)))
            .map(|at| at..at + BACKUP_WITHIN)
    }

    /// Whether this run must take place. Without `for_backups`, that is so if the host has never
    /// been up for a run, or if people have had it on since the last one.
    fn is_backup_owed(&self, run: &Period) -> bool {
        if self.home.wakes_for_every_backup() {
            return true;
        }

        let host = self.home.media_host();
        let up = || self.diary.times_up(Subject::Host(host));
        let earlier = self.backup_runs().filter(|earlier| earlier.start < run.start);
        let Some(last) = earlier.filter(|run| up().any(|up| up.contains(&run.start))).last() else {
            return true;
        };

        let since = last.end..run.start;
        self.asked_for(host)
            .iter()
            .map(|asked| overlap(asked, &since))
            .any(|asked| !asked.is_empty() && up().any(|up| !overlap(&up, &asked).is_empty()))
    }

    /// Whether hosts may be on for this run. Without `for_backups`, the host must have been on for
    /// something else since its last backup.
    fn is_backup_allowed(&self, run: &Period) -> bool {
        let Some(last) = self.diary.backups.range(..run.start).next_back() else { return true };

        let up = self.diary.times_up(Subject::Host(self.home.media_host()));
        let up_since = up.map(|up| overlap(&up, &(*last..run.start)));
        let for_backups = self.backup_runs().map(|run| widened(&run, AHEAD, Duration::ZERO));
        let is_asked_for = |at: Duration| {
            self.asked_for(self.home.media_host()).iter().any(|asked| asked.contains(&at))
        };

        let media_host = Subject::Host(self.home.media_host());
        let mut shares = self.diary.times_excused(ONE_WAKE_OF_A_SHARE, media_host);

        self.is_backup_owed(run)
            || is_asked_for(run.start)
            || shares.any(|share| !overlap(share, &(*last..run.start)).is_empty())
            || !without(up_since, for_backups).is_empty()
    }

    fn backup_hosts(&self) -> &[Host] {
        self.home.backup.as_ref().map_or(&[], |backup| &backup.hosts)
    }

    fn lost_backups(&self) -> impl Iterator<Item = Harm> {
        let owed = self.backup_runs().filter(|run| self.is_backup_owed(run));
        owed.filter(|run| self.diary.backups.range(run.clone()).count() == 0).map(|run| {
            let hosts =
                self.backup_hosts().iter().copied().chain(self.storage_host()).map(Subject::Host);
            Harm {
                depends_on: hosts.chain([Subject::Guest(BACKUP_SERVER)]).collect(),
                // An excuse for any part of the run covers all of it.
                tolerance: BACKUP_WITHIN - Duration::from_secs(1),
                ..Harm::new(Count::BackupsLost, Subject::Guest(PHOTOS), run, "was not backed up")
            }
        })
    }

    /// When a window was open for `host`, or people wanted it on.
    fn asked_for(&self, host: Host) -> Vec<Period> {
        let mut asked = self.windows(host);
        asked.extend(periods_of(&self.diary.wanted, host));
        asked.extend(periods_of(&self.diary.by_hand, host));
        asked
    }

    /// When anybody or anything wanted `host` to be on.
    fn wanted(&self, host: Host) -> Vec<Period> {
        if !self.home.may_sleep(host) && !self.backup_hosts().contains(&host) {
            return vec![self.whole.clone()];
        }

        let mut wanted = self.asked_for(host);
        if self.backup_hosts().contains(&host) {
            let runs = self.allowed_backups.iter().cloned();
            wanted.extend(without(runs, periods_of(&self.diary.pauses, host)));
        }
        if self.storage_host() == Some(host) {
            // Whether the media host itself is on for nothing is checked separately.
            let kept_stopped = periods_of(&self.diary.unwanted, DESKTOP);
            wanted.extend(without(self.wanted(self.home.media_host()), kept_stopped));
            wanted.extend(self.allowed_backups.iter().cloned());
            wanted.extend(self.diary.times_up(Subject::Guest(DESKTOP)));
        }
        if self.home.shape == Shape::Stock && host == "host2" {
            // It is the cheaper voter, and is spared only while host3 is on for a window.
            wanted.extend(without([self.whole.clone()], self.windows("host3")));
        }
        wanted
    }

    /// The hours of a host, and the starts of guests on it, that nobody wanted.
    fn waste(&self, host: Host) -> Vec<Harm> {
        let subject = Subject::Host(host);
        let wanted = self.wanted(host);
        let up = self.diary.times_up(subject).map(|up| up.start..up.end.min(self.whole.end));
        let up = without(up, periods_of(&self.diary.held_by_policy, host));
        let mut harms: Vec<Harm> = without(up, wanted.clone())
            .into_iter()
            .map(|period| Harm {
                tolerance: ON_FOR_NOTHING,
                ..Harm::new(Count::HostsOnForNothing, subject, period, "was on for nothing")
            })
            .collect();

        for (at, guest, _) in self.diary.starts.iter().filter(|(.., on)| *on == host) {
            let start =
                |what| Harm::new(Count::UnwantedStarts, Subject::Guest(*guest), instant(*at), what);
            if periods_of(&self.diary.unwanted, *guest).any(|period| period.contains(at)) {
                harms.push(start("was started, although the owner keeps it stopped"));
            } else if !self.home.movers.contains(guest)
                && !wanted.iter().any(|period| widened(period, AHEAD, AFTERWARDS).contains(at))
            {
                harms.push(Harm { depends_on: vec![subject], ..start("was started for nobody") });
            }
        }
        harms
    }

    /// The first week in which the shorter times that `host` was on for nothing add up to too much.
    fn added_up(&self, host: Host, harms: &[Harm]) -> Option<Finding> {
        let count = Count::HostsOnForNothing;
        let subject = Subject::Host(host);
        let short = harms
            .iter()
            .filter(|harm| harm.finding.count == count && harm.finding.subject == subject)
            .flat_map(|harm| self.unforgiven_parts(harm))
            .filter(|part| length(part) <= ON_FOR_NOTHING);
        let wasted = without(short, self.may_be_on(host, AFTERWARDS));

        let is_too_much = |last: &&Period| {
            let week = last.end.saturating_sub(ADDED_UP_OVER)..last.end;
            let total: Duration =
                wasted.iter().filter(|part| week.contains(&part.start)).map(length).sum();
            total > ON_FOR_NOTHING
        };
        let what = format!("{subject} was on for nothing again and again");
        Some(Finding { count, subject, period: wasted.iter().find(is_too_much)?.clone(), what })
    }

    /// When `host` was wanted or held by the policy, with the time before and this time `after`.
    fn may_be_on(&self, host: Host, after: Duration) -> impl Iterator<Item = Period> {
        periods_of(&self.diary.held_by_policy, host)
            .chain(self.wanted(host))
            .map(move |period| widened(&period, AHEAD, after))
    }

    /// A host may also be woken to fetch a guest that should always run.
    fn needless_wakes(&self) -> impl Iterator<Item = Harm> {
        self.diary.wakes.iter().filter_map(|&(at, host)| {
            let is_then = |period: Period| period.contains(&at);
            let runs = |guest: &Vmid| self.diary.times_up(Subject::Guest(*guest)).any(is_then);
            let is_wanted = at + AHEAD > self.whole.end
                || self.may_be_on(host, RECOVERY).any(is_then)
                || exceptions::for_wake(self, host, at).is_some();

            let what = if periods_of(&self.diary.repairs, host).any(is_then) {
                "was woken during its repair"
            } else if !is_wanted && self.home.movers.iter().all(runs) {
                "was woken for nobody"
            } else {
                return None;
            };
            Some(Harm::new(Count::NeedlessWakes, Subject::Host(host), instant(at), what))
        })
    }

    fn unforgiven(&self, harm: &Harm) -> Option<Finding> {
        let period =
            self.unforgiven_parts(harm).into_iter().find(|part| length(part) > harm.tolerance)?;
        Some(Finding { period, ..harm.finding.clone() })
    }

    fn unforgiven_parts(&self, harm: &Harm) -> Vec<Period> {
        let Finding { count, period, .. } = &harm.finding;
        // The host of the storage is woken with the media host, and so shares its excuses.
        let follows_media_host = *count == Count::NeedlessWakes
            && self.storage_host().is_some_and(|host| harm.involves(Subject::Host(host)));
        let is_concerned = |subject: Subject| {
            harm.involves(subject)
                || (follows_media_host && subject == Subject::Host(self.home.media_host()))
        };

        let excused = self
            .diary
            .excused
            .iter()
            .filter(|(exception, subject, _)| {
                exception.excuses.contains(count) && is_concerned(*subject)
            })
            .map(|(exception, subject, period)| self.excused(*count, exception, *subject, period));
        let unavoidable = self
            .diary
            .troubles
            .iter()
            .filter(|trouble| {
                self.makes_unavoidable(trouble, harm) && self.is_known_in_time(trouble, harm)
            })
            .map(|trouble| widened(&trouble.period, Duration::ZERO, RECOVERY));

        without([period.clone()], excused.chain(unavoidable))
    }

    /// For how long an exception that was noted for this `period` excuses a harm. Only
    /// `for_backups` ends the owner's own shutdown of a host.
    fn excused(
        &self,
        count: Count,
        exception: &Exception,
        subject: Subject,
        period: &Period,
    ) -> Period {
        let lasts_until_boot = count == Count::BackupsLost
            && exception.words == SHUT_DOWN_BY_OWNER.words
            && !self.home.wakes_for_every_backup();
        if !lasts_until_boot {
            return period.clone();
        }

        let boot = self.diary.times_up(subject).map(|up| up.start).find(|at| *at > period.start);
        period.start..period.end.max(boot.unwrap_or(NEVER))
    }

    fn makes_unavoidable(&self, trouble: &Trouble, harm: &Harm) -> bool {
        let count = harm.finding.count;
        let is_loss = matches!(count, Count::UsesFailed | Count::BackupsLost);
        let is_own = harm.involves(trouble.subject);
        // With equal votes, the other host stands in for one that is away.
        let stands_in = self.home.shape == Shape::Stock && !is_loss;

        match trouble.cause {
            Cause::Outage | Cause::Restart => is_own && is_loss || stands_in,
            Cause::Unreachable | Cause::HiddenWakeFault => is_own || stands_in,
            Cause::LeftOff => is_own && is_loss && !harm.is_requested,
            Cause::CannotSleep | Cause::ShownWakeFault => is_own && !is_loss,
            Cause::Harmless => false,
        }
    }

    fn is_known_in_time(&self, trouble: &Trouble, harm: &Harm) -> bool {
        let plain = harm.finding.period.start.max(trouble.period.start) + harm.tolerance;
        let deadline = plain + WARNED_WITHIN;
        matches!(trouble.cause, Cause::Outage | Cause::Restart)
            || matches!(harm.finding.count, Count::UnwantedStarts | Count::NeedlessWakes)
            || deadline > self.whole.end
            || self.diary.was_warned(trouble.subject, &(trouble.period.start..deadline))
    }

    fn wrong_messages(&self, harms: &[Harm]) -> Vec<Finding> {
        let mut wrong = Vec::new();
        for warning in &self.diary.warnings {
            if !self.is_founded(warning, harms) {
                wrong.push((warning.at, "a warning without a problem", warning));
            }
            if let Some(over) = warning.over.filter(|over| self.lasts(warning, *over)) {
                wrong.push((over, "called over while it lasts", warning));
            }
        }
        for (at, warning) in &self.diary.unhelped {
            wrong.push((*at, "its remedy did not help", warning));
        }

        wrong
            .into_iter()
            .map(|(at, fault, warning)| Finding {
                count: Count::WrongMessages,
                subject: warning.subject(),
                period: instant(at),
                what: format!("{fault} ({}): {}", warning.code, warning.sentence),
            })
            .collect()
    }

    fn is_founded(&self, warning: &Warning, harms: &[Harm]) -> bool {
        let is_during = |period: &Period| is_sent_during(warning, period);
        let has_trouble = self.troubles_behind(warning).any(|trouble| is_during(&trouble.period));

        // A backup is worth a warning also if the owner has caused its loss, and beforehand.
        let has_harm = harms.iter().any(|harm| match harm.finding.count {
            Count::BackupsLost => {
                warning.code.contains("backup")
                    && widened(&harm.finding.period, hours(24), hours(24)).contains(&warning.at)
            }
            _ => {
                is_during(&harm.finding.period)
                    && self.diary.is_about(warning, harm.finding.subject)
                    && self.unforgiven(harm).is_some()
            }
        });

        has_trouble || has_harm || exceptions::for_warning(self, warning).is_some()
    }

    /// The troubles that `warning` may be about, whenever they happened.
    pub fn troubles_behind(&self, warning: &Warning) -> impl Iterator<Item = &Trouble> {
        self.diary.troubles.iter().filter(|trouble| {
            let concerns_quorum = self.home.shape == Shape::Stock
                && matches!(trouble.cause, Cause::Unreachable | Cause::HiddenWakeFault);
            trouble.cause != Cause::Restart
                && (concerns_quorum || self.diary.is_about(warning, trouble.subject))
        })
    }

    /// Whether the defect of a host that a warning was about is still there at this time.
    fn lasts(&self, warning: &Warning, at: Duration) -> bool {
        // A guest that runs again, perhaps on another host, has no problem any more.
        let runs =
            |guest: Vmid| self.diary.times_up(Subject::Guest(guest)).any(|up| up.contains(&at));
        let host = warning
            .host
            .or(warning.guest.and_then(|guest| self.diary.host_of.get(&guest).copied()));
        let Some(host) = host else { return false };

        // The reminder of a drain says nothing about a defect that its host has as well.
        if warning.code == "drained_long" {
            return periods_of(&self.diary.repairs, host).any(|repair| repair.contains(&at));
        }

        let subject = Subject::Host(host);
        let is_up = self
            .diary
            .times_up(subject)
            .any(|up| widened(&up, Duration::ZERO, RECOVERY).contains(&at));
        let is_still_on = self.diary.times_up(subject).any(|up| up.contains(&at));

        self.diary
            .troubles
            .iter()
            .filter(|trouble| {
                trouble.subject == subject
                    && trouble.period.contains(&warning.at)
                    && trouble.period.contains(&at)
            })
            .any(|trouble| match trouble.cause {
                Cause::Unreachable | Cause::LeftOff => !warning.guest.is_some_and(runs),
                Cause::HiddenWakeFault => !is_up,
                Cause::CannotSleep | Cause::ShownWakeFault => {
                    is_still_on && !self.had_other_trouble(warning)
                }
                Cause::Outage | Cause::Restart | Cause::Harmless => false,
            })
    }

    fn had_other_trouble(&self, warning: &Warning) -> bool {
        let troubles = self
            .diary
            .troubles
            .iter()
            .filter(|trouble| {
                widened(&trouble.period, Duration::ZERO, RECOVERY).contains(&warning.at)
            })
            .count();
        troubles > 1
    }
}
