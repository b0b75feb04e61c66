//! Lays the own hours, the votes and the needs of users over each other, for one course at a time.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::{HostName, Tier};
use spot_policy::Policy;

use super::claims::{self, MinOn, OnClaim};
use super::host::{Assumption, HostOutlook};
use super::hours::{WeekPeriod, spans};
use super::own_hours::{OwnHours, OwnReason, Wakes};
use super::stay::Ending;
use super::uncertain;
use super::users::Need;
use super::votes::{Course, Outlook};
use crate::facts::input::own_times::without;
use crate::ledger::{NOTICE_BEFORE_SLEEP, OnKind};

/// A host is up this much before or after the time that the timeline shows for its wake.
const BOOT_VARIES_BY: Duration = Duration::from_mins(5);

pub(super) struct Layers<'a> {
    policy: &'a Policy,
    votes: &'a Outlook,
    times: Range<Timestamp>,
}

/// The hours of all hosts in one course.
pub(super) struct CourseHours {
    pub course: Course,
    hosts: BTreeMap<HostName, HostTimes>,
}

#[derive(Clone, Default, PartialEq)]
struct HostTimes {
    periods: Vec<WeekPeriod>,
    /// The times in which its guests may change, so that a backup becomes due.
    uses: Vec<Range<Timestamp>>,
}

/// One course, with the times in which hosts are on for their votes.
struct Variant {
    course: Course,
    voters: Vec<(HostName, Timestamp, Timestamp)>,
}

/// A host with its own reasons, which are the same in every variant.
struct Subject<'a> {
    host: &'a HostName,
    outlook: &'a HostOutlook,
    reasons: Vec<OwnReason<'a>>,
}

impl CourseHours {
    pub fn periods(&self, host: &HostName) -> &[WeekPeriod] {
        self.hosts.get(host).map_or(&[], |times| &times.periods)
    }

    pub fn uses(&self, host: &HostName) -> &[Range<Timestamp>] {
        self.hosts.get(host).map_or(&[], |times| &times.uses)
    }
}

/// The periods of a host by its windows and its vote alone.
pub(super) fn by_policy(
    policy: &Policy,
    votes: &Outlook,
    host: &HostName,
    times: &Range<Timestamp>,
) -> Vec<WeekPeriod> {
    let layers = Layers::new(policy, votes, times);
    let outlook = policy.host(host).map(HostOutlook::by_policy).unwrap_or_default();
    let mut windows = votes.own_reasons(policy, host, times);
    windows.retain(|reason| reason.is_window());
    let own = OwnHours::new(&outlook, &windows, Assumption::AS_PLANNED);

    let voters = votes.periods(policy, times.start, times.end, Ending::Early);
    let mut claims: Vec<_> = own.periods.iter().map(OnClaim::from).collect();
    claims.extend(layers.vote_claims(host, &own, &voters));
    layers.periods(host, &outlook, Assumption::AS_PLANNED, claims)
}

impl<'a> Layers<'a> {
    pub fn new(policy: &'a Policy, votes: &'a Outlook, times: &Range<Timestamp>) -> Layers<'a> {
        Layers { policy, votes, times: times.clone() }
    }

    pub fn lay_out(&self, courses: &[Course]) -> Vec<CourseHours> {
        let subject = |(host, outlook)| Subject {
            host,
            outlook,
            reasons: self.votes.own_reasons(self.policy, host, &self.times),
        };
        let subjects: Vec<_> = self.votes.hosts.iter().map(subject).collect();

        let voters = self.votes.periods_in(self.policy, &self.times, courses);
        let variants =
            courses.iter().zip(voters).map(|(&course, voters)| Variant { course, voters });
        variants.map(|variant| self.hours_in(&variant, &subjects)).collect()
    }

    fn hours_in(&self, variant: &Variant, subjects: &[Subject<'_>]) -> CourseHours {
        let course = variant.course;
        let alone = |subject: &Subject<'_>| {
            (subject.host.clone(), self.times_of(variant, subject, Vec::new()))
        };
        let direct = CourseHours { course, hosts: subjects.iter().map(alone).collect() };

        // Each round follows the needs through one more link.
        let servers: Vec<_> =
            subjects.iter().filter(|subject| !subject.outlook.users.is_empty()).collect();
        let mut all = CourseHours { course, hosts: direct.hosts.clone() };
        for _ in &servers {
            let mut is_settled = true;
            for server in &servers {
                let claims = self.claims_of_users(server, &direct, &all);
                let times = self.times_of(variant, server, claims);
                is_settled &= all.hosts.get(server.host) == Some(&times);
                all.hosts.insert(server.host.clone(), times);
            }
            if is_settled {
                break;
            }
        }
        all
    }

    fn times_of(
        &self,
        variant: &Variant,
        subject: &Subject<'_>,
        of_users: Vec<OnClaim>,
    ) -> HostTimes {
        let &Subject { host, outlook, .. } = subject;
        let assumption = self.votes.assumption(variant.course, host);
        if outlook.never_returns_if(assumption) {
            return HostTimes::default();
        }

        let mut claims = self.direct_claims(variant, subject);
        claims.extend(of_users);
        let wanted: Vec<_> =
            claims.iter().filter(|claim| claim.is_use).map(|claim| claim.times.clone()).collect();
        let periods = self.periods(host, outlook, assumption, claims);

        let on: Vec<_> = spans(&periods).map(|(from, until)| from..until).collect();
        let off = without(self.times.clone(), &on);
        let uses = wanted.into_iter().flat_map(|times| without(times, &off)).collect();
        HostTimes { periods, uses }
    }

    fn periods(
        &self,
        host: &HostName,
        outlook: &HostOutlook,
        assumption: Assumption,
        mut claims: Vec<OnClaim>,
    ) -> Vec<WeekPeriod> {
        let terms = &outlook.terms;
        let min_on = match assumption.ending {
            Ending::Early => MinOn {
                shown: terms.min_on,
                reaches: terms.min_on.saturating_sub(BOOT_VARIES_BY),
                possible_stays: if assumption.is_hindered {
                    outlook.possible_stays().collect()
                } else {
                    Vec::new()
                },
            },
            Ending::Late => {
                claims.extend(uncertain::overruns(outlook, &claims, &self.times));
                let overrun = outlook.overrun_if(assumption.ending);
                let whole = self.times.end.duration_since(self.times.start).unsigned_abs();
                let shown = terms.min_on.max(terms.hooks_after_boot) + overrun.min(whole);
                MinOn { shown, reaches: shown + BOOT_VARIES_BY, possible_stays: Vec::new() }
            }
        };

        let quiet_until = |at| outlook.quiet_until(self.policy, host, at);
        claims::periods(claims, &self.times, outlook.is_on, min_on, quiet_until)
    }

    /// The claims on a host for its own sake, without those of other hosts that need its storage or
    /// its guests.
    fn direct_claims(&self, variant: &Variant, subject: &Subject<'_>) -> Vec<OnClaim> {
        let &Subject { host, outlook, .. } = subject;
        let throughout =
            |kind, why: &str, wakes| OnClaim::new(self.times.clone(), kind, why, wakes);
        if self.policy.host(host).is_some_and(|settings| settings.tier == Tier::Low) {
            return vec![throughout(
                OnKind::AlwaysOn,
                &phrase!(REASONS, "always_on"),
                Wakes::Always,
            )];
        } else if let Some(why) = &outlook.set_aside {
            return vec![throughout(OnKind::LeftAlone, why, Wakes::Always)];
        }

        let assumption = self.votes.assumption(variant.course, host);
        let own = OwnHours::new(outlook, &subject.reasons, assumption);
        let mut claims: Vec<_> = own.periods.iter().map(OnClaim::from).collect();
        match self.votes.vote_is_in_doubt_until(host) {
            // Without the turns that are in doubt, the courses disagree on their times.
            Some(until) if assumption.is_hindered => {
                let mut later_turns = variant.voters.clone();
                later_turns.retain(|(_, from, _)| until <= *from);
                claims.extend(self.vote_claims(host, &own, &later_turns));
            }
            Some(_) | None => {
                claims.extend(self.vote_claims(host, &own, &variant.voters));
                claims.extend(self.notice_of_present_voter(host, &own, &variant.voters));
            }
        }

        if let Some(end) = outlook.end_of_min_on {
            let sentence = uncertain::KEPT_BY_MIN_ON;
            claims.push(OnClaim::new(
                self.times.start..end,
                OnKind::Blocked,
                sentence,
                Wakes::Never,
            ));
        }

        if let Some((kind, why)) = &outlook.obstacle {
            claims.push(throughout(*kind, why, Wakes::Never));
        }

        claims
    }

    /// The times in which `host` has the vote beyond its `own` hours, and the notice after each.
    fn vote_claims(
        &self,
        host: &HostName,
        own: &OwnHours<'_>,
        voters: &[(HostName, Timestamp, Timestamp)],
    ) -> Vec<OnClaim> {
        let mut claims = Vec::new();
        for &(_, from, until) in voters.iter().filter(|(voter, ..)| voter == host) {
            let times = from..until;
            let vote = phrase!(REASONS, "votes/any");
            if self.leaves_without_notice(host, times.end, own) {
                // The successor is ready just before its window opens.
                let until_relieved = times.start..times.end - Duration::from_secs(1);
                claims.push(OnClaim::new(until_relieved, OnKind::Vote, &vote, Wakes::Always));
                continue;
            }

            claims.push(OnClaim::new(times.clone(), OnKind::Vote, &vote, Wakes::Always));
            // A stand-in that still has a reason of its own goes off when that ends.
            let has_own_end = self.votes.is_stand_in(host)
                && own.at(times.end - Duration::from_secs(1)).any(|period| {
                    period.wakes != Wakes::Never
                        || (period.is_ahead && own.assumption.ending == Ending::Early)
                });
            let is_present_turn = times.start <= self.times.start;
            let may_follow_use = is_present_turn && self.may_wait_for_use(host, times.end, own);
            if !has_own_end && !may_follow_use {
                claims.extend(notice_after_vote(own, times.end));
            }
        }
        claims
    }

    /// The notice of a host that is on only for its vote, and is about to pass it on.
    fn notice_of_present_voter(
        &self,
        host: &HostName,
        own: &OwnHours<'_>,
        voters: &[(HostName, Timestamp, Timestamp)],
    ) -> Option<OnClaim> {
        let now = self.times.start;
        let is_relieved = self.votes.present_voters().any(|voter| voter == host)
            && own.at(now).next().is_none()
            && !voters.iter().any(|(voter, from, _)| voter == host && *from == now);
        // A stand-in gets none if its own reasons have only just ended, which is not known here.
        let is_stand_in = self.votes.is_stand_in(host) && own.assumption.ending == Ending::Early;
        let may_leave_at_once = is_stand_in || self.may_wait_for_use(host, now, own);
        if is_relieved && !may_leave_at_once { notice_after_vote(own, now) } else { None }
    }

    /// Whether the earliest power-off of a voter that is relieved `at` that time follows a wait for
    /// a guest in use. It then gets no notice, even if that use is over a moment later.
    fn may_wait_for_use(&self, host: &HostName, at: Timestamp, own: &OwnHours<'_>) -> bool {
        let Some(outlook) = self.votes.hosts.get(host) else { return false };
        let is_in_use =
            outlook.stays.iter().any(|stay| stay.kind == OnKind::InUse && at <= stay.latest_end);
        let waits_already = outlook.is_postponed && at <= self.times.start;
        own.assumption.ending == Ending::Early && (is_in_use || waits_already)
    }

    /// Whether `host` goes off as soon as its turn with the vote ends at `vote_end`, instead of
    /// staying on for [`NOTICE_BEFORE_SLEEP`].
    fn leaves_without_notice(
        &self,
        host: &HostName,
        vote_end: Timestamp,
        own: &OwnHours<'_>,
    ) -> bool {
        // Only a host that has the vote in place of a cheaper one leaves at once.
        if !self.votes.is_stand_in(host) {
            return false;
        }
        // The outlook ends here, but the turn with the vote may go on.
        if vote_end >= self.times.end {
            return false;
        }

        // The host gets no further notice if its own reasons to be on have only just ended.
        // Those of the present voter may have ended a moment ago.
        let may_have_just_ended = own.assumption.ending == Ending::Early
            && self.votes.present_voters().any(|voter| voter == host);
        let direct_end = own
            .periods
            .iter()
            .filter(|period| period.wakes != Wakes::Never && period.times.start <= vote_end)
            .map(|period| period.times.end)
            .chain(may_have_just_ended.then_some(self.times.start))
            .max();
        direct_end.is_some_and(|end| end < vote_end && vote_end <= end + NOTICE_BEFORE_SLEEP)
    }

    /// The times in which `server` is on because another host that needs its storage or one of its
    /// guests is on. `direct` has the hours without such needs, and `all` those found so far.
    fn claims_of_users(
        &self,
        server: &Subject<'_>,
        direct: &CourseHours,
        all: &CourseHours,
    ) -> Vec<OnClaim> {
        let assumption = self.votes.assumption(all.course, server.host);
        let server = server.outlook;

        let mut claims = Vec::new();
        for user in &server.users {
            let host = &user.host;
            let need = match assumption.ending {
                Ending::Early => user.certain,
                Ending::Late => Need::Always,
            };
            let periods = match need {
                Need::Nothing => continue,
                Need::ForItsGuests => direct.periods(host),
                Need::Always => all.periods(host),
            };
            let Some(outlook) = self.votes.hosts.get(host) else { continue };

            let sentence = format!("{host} needs its storage or one of its guests");
            for (from, until) in spans(periods) {
                // A wake of the user is new demand, which takes priority over a plain `spot down`.
                let is_present_run = outlook.is_on && from == self.times.start;
                let pauses: Vec<_> = if is_present_run && user.is_overruled {
                    server.kept_off_if(assumption).collect()
                } else {
                    server.pauses_against_demand_if(assumption).collect()
                };

                let claim = |times, wakes| OnClaim::new(times, OnKind::Guests, &sentence, wakes);
                if !(is_present_run && user.is_cut_off) {
                    claims.push(claim(from..until, Wakes::Never));
                }
                // Quiet hours delay the wake of a host for a storage, but not that of a machine.
                let wakes =
                    if assumption.is_hindered { Wakes::OutsideQuietHours } else { Wakes::Always };
                let parts = without(from..until, &pauses);
                claims.extend(parts.into_iter().map(|part| claim(part, wakes)));
            }
        }
        claims
    }
}

/// The half hour after a vote has `ended`. A host that was told to go off gets none.
fn notice_after_vote(own: &OwnHours<'_>, ended: Timestamp) -> Option<OnClaim> {
    let sentence = phrase!(REASONS, "vote_passed");
    let notice = ended..ended + NOTICE_BEFORE_SLEEP;
    own.gets_notice_at(ended)
        .then(|| OnClaim::new(notice, OnKind::Switching, &sentence, Wakes::Never))
}
