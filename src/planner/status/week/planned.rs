//! The periods in which hosts will be on, as far as that is known beforehand. The week, the agenda
//! and the setup all show these.
//!
//! The hours are worked out for several courses, which differ in all that the forecast does not
//! know or model. A time is certain only if they all agree on it.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::{BackupRun, HostName, Tier, Vmid};
use spot_policy::Policy;

use super::claims::{self, MinOn, OnClaim};
use super::hours::HostHours;
use super::{WeekPeriod, cause, uncertain};
use crate::ledger::{NOTICE_BEFORE_SLEEP, OnKind};
use crate::plan::outlook::own_hours::{OwnHours, OwnReason, Wakes, without};
use crate::plan::outlook::users::Need;
use crate::plan::outlook::{Assumption, Ending, ForeseenStay, HostOutlook};
use crate::plan::{Course, VoteOutlook};
use crate::status::{HostView, Published, Status};

/// A host is up this much before or after the time that the forecast shows for its wake.
const BOOT_VARIES_BY: Duration = Duration::from_mins(5);

/// The forecast of when hosts are on within a range of time, from the policy, the votes and the
/// present state of the hosts.
pub struct Outlook<'p> {
    policy: &'p Policy,
    times: Range<Timestamp>,
    votes: VoteOutlook,
    variants: Vec<Variant>,
}

/// One course of the coming days, with the times in which hosts are on for their votes.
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

impl<'p> Outlook<'p> {
    pub fn new(
        policy: &'p Policy,
        backups: &[BackupRun],
        vote_outlook: &VoteOutlook,
        from: Timestamp,
        days: u32,
    ) -> Outlook<'p> {
        let times =
            from..from.checked_add(Duration::from_hours(24) * days).unwrap_or(Timestamp::MAX);

        let mut votes = vote_outlook.clone();
        for (host, settings) in policy.hosts() {
            let outlook =
                votes.hosts.entry(host.clone()).or_insert_with(|| HostOutlook::by_policy(settings));
            uncertain::add_from_policy(outlook, policy, host, backups, &times);
        }

        let courses = votes.courses();
        let variants = votes
            .periods_in(policy, &times, &courses)
            .into_iter()
            .zip(courses)
            .map(|(voters, course)| Variant { course, voters })
            .collect();
        Outlook { policy, times, votes, variants }
    }

    /// The outlook of the running service; `None` while it has no policy.
    pub fn of(published: &'p Published, days: u32) -> Option<Outlook<'p>> {
        let Published { policy, backups, status, .. } = published;
        let mut vote_outlook = published.vote_outlook.clone();
        for carrier in &status.night {
            vote_outlook.keep_on(&carrier.host, carrier.sentence.clone());
        }

        for host in &status.hosts {
            let outlook = vote_outlook.hosts.entry(host.name.clone()).or_default();
            uncertain::add_from_status(outlook, host, published);
        }

        let policy = policy.as_deref()?;
        let outlook = Outlook::new(policy, backups, &vote_outlook, status.at, days);
        let moved = outlook.take_moving_bookings(&mut vote_outlook, status);
        if moved.is_empty() {
            return Some(outlook);
        }

        for (host, booking) in moved {
            vote_outlook.hosts.entry(host).or_default().stays.push(booking);
        }
        Some(Outlook::new(policy, backups, &vote_outlook, status.at, days))
    }

    /// Removes the bookings that will move to another host, and returns each with that host.
    fn take_moving_bookings(
        &self,
        vote_outlook: &mut VoteOutlook,
        status: &Status,
    ) -> Vec<(HostName, ForeseenStay)> {
        let mut moved = Vec::new();
        for (holder, outlook) in &mut vote_outlook.hosts {
            for stay in std::mem::take(&mut outlook.stays) {
                match self.next_holder(holder, &stay, status) {
                    Some(host) => moved.push((host, stay)),
                    None => outlook.stays.push(stay),
                }
            }
        }
        moved
    }

    /// The host that takes a booking over from `holder`, because it goes off with the booked guest
    /// before the booking begins.
    fn next_holder(
        &self,
        holder: &HostName,
        booking: &ForeseenStay,
        status: &Status,
    ) -> Option<HostName> {
        let guest = booking.guest_elsewhere.as_ref()?;
        let hours_of = |name: &HostName| {
            status.hosts.iter().find(|host| host.name == *name).map(|host| self.hours(host))
        };

        let goes_off = hours_of(&guest.host)?.power_off_after(status.at).earliest;
        let migrates_first =
            guest.runs && hours_of(holder)?.periods.iter().any(|period| period.from < goes_off);
        (goes_off < booking.from.min(self.end()) && !migrates_first).then(|| guest.host.clone())
    }

    /// The host that will be on for the booking of a guest `from` that time; `None` if that booking
    /// cannot move anyway.
    pub fn host_of_booking(&self, vmid: Vmid, from: Timestamp) -> Option<&HostName> {
        let is_meant = |stay: &ForeseenStay| {
            stay.from == from
                && stay.guest_elsewhere.as_ref().is_some_and(|guest| guest.vmid == vmid)
        };
        let (host, _) =
            self.votes.hosts.iter().find(|(_, outlook)| outlook.stays.iter().any(is_meant))?;
        Some(host)
    }

    /// Whether the guests of `host` will not let it go off.
    pub(in crate::status) fn is_kept_on_by_guests(&self, host: &HostName) -> bool {
        self.votes.kept_on_by_guests(host).is_some()
    }

    /// The time up to which it reaches.
    pub fn end(&self) -> Timestamp {
        self.times.end
    }

    /// The hours of a host by its windows and its vote alone.
    pub fn by_policy(&self, host: &HostName) -> HostHours {
        let outlook = self.policy.host(host).map(HostOutlook::by_policy).unwrap_or_default();
        let mut windows = self.votes.own_reasons(self.policy, host, &self.times);
        windows.retain(|reason| reason.is_window());
        let own = OwnHours::new(&outlook, &windows, Assumption::AS_PLANNED);

        let Range { start, end } = self.times;
        let voters = self.votes.periods(self.policy, start, end, Ending::Early);
        let mut claims: Vec<_> = own.periods.iter().map(OnClaim::from).collect();
        claims.extend(self.vote_claims(host, &own, &voters));
        let periods = self.periods(host, &outlook, Assumption::AS_PLANNED, claims);
        HostHours { host: host.clone(), periods }
    }

    /// The hours of a host with its present pauses, leases and guests.
    pub fn hours(&self, host: &HostView) -> HostHours {
        self.hours_of(&host.name, Some(host))
    }

    /// The certain and the possible hours of a host whose present state is not known.
    pub fn hours_without_status(&self, host: &HostName) -> HostHours {
        self.hours_of(host, None)
    }

    fn hours_of(&self, host: &HostName, view: Option<&HostView>) -> HostHours {
        let Some(subject) = self.subject(host) else {
            return HostHours { host: host.clone(), periods: Vec::new() };
        };

        let courses: Vec<_> =
            self.variants.iter().map(|variant| self.periods_in(variant, view, &subject)).collect();
        let mut periods = claims::merged(&courses);
        uncertain::add_min_on_after_votes(&mut periods, subject.outlook, self.end());
        HostHours { host: host.clone(), periods }
    }

    fn subject<'a>(&'a self, host: &'a HostName) -> Option<Subject<'a>> {
        let outlook = self.votes.hosts.get(host)?;
        Some(Subject {
            host,
            outlook,
            reasons: self.votes.own_reasons(self.policy, host, &self.times),
        })
    }

    fn periods_in(
        &self,
        variant: &Variant,
        view: Option<&HostView>,
        subject: &Subject<'_>,
    ) -> Vec<WeekPeriod> {
        let &Subject { host, outlook, .. } = subject;
        let assumption = self.votes.assumption(variant.course, host);
        if outlook.never_returns_if(assumption) {
            return Vec::new();
        }

        let mut claims = self.claims_of_users(variant, outlook, assumption);
        // A host that is in no policy stays as it is.
        if let Some(view) = view
            && view.tier.is_none()
            && let Some(reason) = &view.main_reason
        {
            let times = self.times.clone();
            claims.push(OnClaim::new(times, OnKind::LeftAlone, &reason.sentence, Wakes::Always));
        }

        let claims = self.direct_claims(variant, subject).into_iter().chain(claims).collect();
        self.periods(host, outlook, assumption, claims)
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
            let vote = cause::vote().sentence;
            if self.leaves_without_notice(host, times.end, own) {
                // The successor is ready just before its window opens.
                let until_relieved = times.start..times.end - Duration::from_secs(1);
                claims.push(OnClaim::new(until_relieved, OnKind::Vote, &vote, Wakes::Always));
                continue;
            }

            claims.push(OnClaim::new(times.clone(), OnKind::Vote, &vote, Wakes::Always));
            // A stand-in that still has a reason of its own goes off when that ends.
            let has_own_end = self.votes.is_stand_in(host)
                && own
                    .at(times.end - Duration::from_secs(1))
                    .any(|period| period.wakes != Wakes::Never);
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
    /// guests is on.
    fn claims_of_users(
        &self,
        variant: &Variant,
        server: &HostOutlook,
        assumption: Assumption,
    ) -> Vec<OnClaim> {
        let mut claims = Vec::new();
        for user in &server.users {
            let need = match assumption.ending {
                Ending::Early => user.certain,
                Ending::Late => user.possible,
            };
            let Some(subject) = self.subject(&user.host) else { continue };
            let Subject { host, outlook, .. } = subject;
            let of_user = self.votes.assumption(variant.course, host);
            if need == Need::Nothing || outlook.never_returns_if(of_user) {
                continue;
            }

            let sentence = format!("{host} needs its storage or one of its guests");
            let periods =
                self.periods(host, outlook, of_user, self.direct_claims(variant, &subject));
            for (from, until) in (HostHours { host: host.clone(), periods }).spans() {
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
