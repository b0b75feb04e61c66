//! The periods in which hosts will be on, as far as that is known beforehand. The week, the agenda
//! and the setup all show these.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode, phrase};
use spot_model::{BackupRun, HostName, Tier, Vmid};
use spot_policy::calendar::Opening;
use spot_policy::{Policy, Rule, stretches};

use super::claims::{self, OnClaim, Wakes};
use super::hours::HostHours;
use super::{WeekPeriod, cause};
use crate::ledger::{NOTICE_BEFORE_SLEEP, OnKind};
use crate::plan::{
    Ending, ForeseenStay, HostOutlook, SHORTEST_VOTE_TURN, SleepVerdict, Trust, VoteOutlook,
};
use crate::reasons::schedule::is_remainder_too_short;
use crate::status::backup_runs::{ASSUMED_BACKUP, for_backups, with_later_runs};
use crate::status::{Agenda, BlockView, HostView, Published, StateCode, Status, WindowView};

/// The time by which a host is woken ahead of a window is shown only if it is longer than this.
const SHOWN_LEAD: Duration = Duration::from_mins(10);
const SHORTEST_BACKUP: Duration = Duration::from_mins(1);
/// The most backups, or windows that depend on a signal or on prices, that are shown for one rule.
const STAYS_AT_MOST: usize = 1_000;

/// The forecast of when hosts are on within a range of time, from the policy, the votes and the
/// present state of the hosts.
pub struct Outlook<'p> {
    policy: &'p Policy,
    times: Range<Timestamp>,
    windows: Vec<WindowView>,
    hosts: BTreeMap<HostName, HostOutlook>,
    /// When hosts are on for their votes, for each way in which things may end.
    voters: Vec<VotingTime>,
    /// The hosts that are on for the quorum only in place of a cheaper host.
    stand_ins: Vec<HostName>,
}

/// A time in which a host is on for its vote, if everything whose end is uncertain has this
/// `ending`.
struct VotingTime {
    ending: Ending,
    host: HostName,
    times: Range<Timestamp>,
}

impl<'p> Outlook<'p> {
    pub fn new(
        policy: &'p Policy,
        backups: &[BackupRun],
        vote_outlook: &VoteOutlook,
        from: Timestamp,
        days: u32,
    ) -> Outlook<'p> {
        let agenda = Agenda::of(policy, &[], None, from, days);
        let times = from..agenda.end();

        let mut vote_outlook = vote_outlook.clone();
        for rule in policy.rules() {
            let unpriced = unpriced_windows(rule, &times);
            for host in &rule.hosts {
                let by_policy =
                    || policy.host(host).map(HostOutlook::by_policy).unwrap_or_default();
                let outlook = vote_outlook.hosts.entry(host.clone()).or_insert_with(by_policy);

                let lead = outlook.backup_leads.get(&rule.name).copied();
                let runs = BackupRun::needing(host, backups);
                let stays = uncertain_windows(policy, rule, &runs, &times).into_iter();
                outlook.stays.extend(stays.map(|stay| ForeseenStay { lead, ..stay }));
                outlook.stays.extend(unpriced.iter().cloned());
                outlook.unpriced.extend(
                    unpriced.iter().map(|stay| (rule.name.clone(), stay.from..stay.latest_end)),
                );
            }
        }

        let voters = [Ending::Early, Ending::Late].into_iter().flat_map(|ending| {
            vote_outlook
                .periods(policy, from, times.end, ending)
                .into_iter()
                .map(move |(host, from, until)| VotingTime { ending, host, times: from..until })
        });

        Outlook {
            policy,
            voters: voters.collect(),
            stand_ins: vote_outlook.stand_ins(),
            times,
            windows: agenda.windows,
            hosts: vote_outlook.hosts,
        }
    }

    /// The outlook of the running service; `None` while it has no policy.
    pub fn of(published: &'p Published, days: u32) -> Option<Outlook<'p>> {
        let Published { policy, backups, status, upkeep, .. } = published;
        let mut vote_outlook = published.vote_outlook.clone();
        for carrier in &status.night {
            vote_outlook.keep_on(&carrier.host, carrier.sentence.clone());
        }

        for host in &status.hosts {
            let outlook = vote_outlook.hosts.entry(host.name.clone()).or_default();
            let upkeep = upkeep.iter().filter(|window| window.host == host.name);
            outlook.stays.extend(upkeep.map(|window| {
                ForeseenStay::open(window.opens, OnKind::Schedule, window.policy.clone())
            }));

            // A host that a person has sent off goes off even if its next wake is in doubt.
            if down_outlasts_reasons(host) {
                outlook.obstacle.take_if(|(kind, _)| *kind == OnKind::Blocked);
            }

            outlook.stays.extend(blocked_sleep(host, status.at));
            outlook.stays.extend(blocked_power_offs(host, status));
            outlook.stays.extend(inhibited_sleep(host, status));
            if outlook.has_running_backup {
                outlook.stays.push(running_backup(status.at));
            }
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
            self.hosts.iter().find(|(_, outlook)| outlook.stays.iter().any(is_meant))?;
        Some(host)
    }

    /// Whether the guests of `host` will not let it go off.
    pub(in crate::status) fn is_kept_on_by_guests(&self, host: &HostName) -> bool {
        self.hosts
            .get(host)
            .is_some_and(|outlook| matches!(outlook.obstacle, Some((OnKind::Guests, _))))
    }

    /// The time up to which it reaches.
    pub fn end(&self) -> Timestamp {
        self.times.end
    }

    /// The hours of a host by its windows and its vote alone.
    pub fn by_policy(&self, host: &HostName) -> HostHours {
        let outlook = self.policy.host(host).map(HostOutlook::by_policy).unwrap_or_default();
        let mut claims = self.window_claims(host, &outlook, Ending::Late);
        claims.extend(self.vote_claims(host, &outlook, Ending::Early, &claims));
        HostHours { host: host.clone(), periods: self.periods(host, &outlook, claims) }
    }

    /// The hours of a host with its present pauses, leases and guests.
    pub fn hours(&self, host: &HostView) -> HostHours {
        let early = self.periods_if(host, Ending::Early);
        let late = self.periods_if(host, Ending::Late);
        HostHours { host: host.name.clone(), periods: claims::merged(&early, &late) }
    }

    /// The periods of a host if everything whose end is uncertain has this `ending`.
    fn periods_if(&self, host: &HostView, ending: Ending) -> Vec<WeekPeriod> {
        let Some(outlook) = self.hosts.get(&host.name) else { return Vec::new() };
        if outlook.never_returns_if(ending) {
            return Vec::new();
        }

        let mut claims = self.direct_claims(&host.name, outlook, ending);
        claims.extend(self.claims_of_users(outlook, ending));
        // A host that is in no policy stays as it is.
        if host.tier.is_none()
            && let Some(reason) = &host.main_reason
        {
            let times = self.times.clone();
            claims.push(OnClaim::new(times, OnKind::LeftAlone, &reason.sentence, Wakes::Always));
        }

        self.periods(&host.name, outlook, claims)
    }

    fn periods(
        &self,
        host: &HostName,
        outlook: &HostOutlook,
        claims: Vec<OnClaim>,
    ) -> Vec<WeekPeriod> {
        let quiet_until = |at| outlook.quiet_until(self.policy, host, at);
        let mut periods = claims::periods(claims, &self.times, outlook.is_on, quiet_until);
        let min_on = self.policy.host(host).map(|settings| settings.min_on).unwrap_or_default();
        claims::prolong(&mut periods, &self.times, min_on);
        periods
    }

    /// The claims on `host` for its own sake, without those of other hosts that need its storage or
    /// its guests.
    fn direct_claims(
        &self,
        host: &HostName,
        outlook: &HostOutlook,
        ending: Ending,
    ) -> Vec<OnClaim> {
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

        let mut claims = self.window_claims(host, outlook, ending);
        for stay in &outlook.stays {
            let wakes = if stay.is_routine { Wakes::OutsideQuietHours } else { Wakes::Always };
            let claim = OnClaim::new(stay.from..stay.end(ending), stay.kind, &stay.sentence, wakes);
            claims.extend(effective_claims(
                &claim,
                stay.lead.unwrap_or(outlook.lead),
                outlook,
                ending,
            ));
        }
        claims.extend(self.vote_claims(host, outlook, ending, &claims));

        if let Some(end) = outlook.end_of_min_on {
            let sentence = "its `min_on` keeps it on";
            claims.push(OnClaim::new(
                self.times.start..end,
                OnKind::Blocked,
                sentence,
                Wakes::Never,
            ));
        }

        // The guests may have left by then, so only the late forecast waits for their backup.
        if ending == Ending::Late {
            claims.extend(outlook.waits_for_backups.iter().map(|wait| {
                let times = wait.start..wait.end + ASSUMED_BACKUP;
                OnClaim::new(times, OnKind::Blocked, "a backup of its guests is due", Wakes::Never)
            }));
        }
        if let Some((kind, why)) = &outlook.obstacle {
            claims.push(throughout(*kind, why, Wakes::Never));
        }

        claims
    }

    fn window_claims(
        &self,
        host: &HostName,
        outlook: &HostOutlook,
        ending: Ending,
    ) -> Vec<OnClaim> {
        let settings = self.policy.host(host);
        // With `idle:`, a window ends early if nobody uses the host.
        let idle = if ending == Ending::Early {
            settings.and_then(|settings| settings.idle)
        } else {
            None
        };
        let min_on = settings.map(|settings| settings.min_on).unwrap_or_default();

        let mut claims = Vec::new();
        let windows = self.windows.iter().filter(|window| {
            window.host == *host && !outlook.awaits_prices(&window.policy, window.opens)
        });
        for window in windows {
            let ends = window.closes.into_iter().chain(idle.map(|idle| window.opens + idle.lasts));
            let times = window.opens..ends.min().unwrap_or(Timestamp::MAX);
            let sentence = phrase!(REASONS, "window", policy = window.policy);
            let claim = OnClaim::new(times, OnKind::Schedule, &sentence, Wakes::OutsideQuietHours);

            for mut part in effective_claims(&claim, outlook.lead, outlook, ending) {
                let is_remainder =
                    claim.times.start < part.times.start && part.times.end == claim.times.end;
                // A pause has covered the beginning of the window. What is left is too short to
                // wake the host for.
                if is_remainder && is_remainder_too_short(part.times.start, part.times.end, min_on)
                {
                    part.wakes = Wakes::Never;
                }
                claims.push(part);
            }
        }

        claims
    }

    /// The times in which `host` has the vote beyond its `direct_claims`, and the notice after each.
    fn vote_claims(
        &self,
        host: &HostName,
        outlook: &HostOutlook,
        ending: Ending,
        direct_claims: &[OnClaim],
    ) -> Vec<OnClaim> {
        let mut claims = Vec::new();
        let voting =
            self.voters.iter().filter(|voter| voter.ending == ending && voter.host == *host);
        for VotingTime { times, .. } in voting {
            let vote = cause::vote().sentence;
            if self.leaves_without_notice(host, times.end, direct_claims) {
                // The successor is ready just before its window opens.
                let until_relieved = times.start..times.end - Duration::from_secs(1);
                claims.push(OnClaim::new(until_relieved, OnKind::Vote, &vote, Wakes::Always));
                continue;
            }

            claims.push(OnClaim::new(times.clone(), OnKind::Vote, &vote, Wakes::Always));
            // A host that was told to go off does so without further notice.
            if !outlook.is_paused_at(times.end, ending) {
                let passed = phrase!(REASONS, "vote_passed");
                let notice = times.end..times.end + NOTICE_BEFORE_SLEEP;
                claims.push(OnClaim::new(notice, OnKind::Switching, &passed, Wakes::Never));
            }
        }
        claims
    }

    /// Whether `host` goes off as soon as its turn with the vote ends at `vote_end`, instead of
    /// staying on for [`NOTICE_BEFORE_SLEEP`].
    fn leaves_without_notice(
        &self,
        host: &HostName,
        vote_end: Timestamp,
        direct_claims: &[OnClaim],
    ) -> bool {
        // Only a host that has the vote in place of a cheaper one leaves at once.
        if !self.stand_ins.contains(host) {
            return false;
        }
        // The outlook ends here, but the turn with the vote may go on.
        if vote_end >= self.times.end {
            return false;
        }

        // The host gets no further notice if its own reasons to be on have only just ended.
        let direct_end = direct_claims
            .iter()
            .filter(|claim| claim.wakes != Wakes::Never && claim.times.start <= vote_end)
            .map(|claim| claim.times.end)
            .max();
        direct_end.is_some_and(|end| end < vote_end && vote_end <= end + NOTICE_BEFORE_SLEEP)
    }

    /// The times in which `server` is on because another host that needs its storage or one of its
    /// guests is on.
    fn claims_of_users(&self, server: &HostOutlook, ending: Ending) -> Vec<OnClaim> {
        let mut claims = Vec::new();
        for (user, outlook) in self.hosts.iter().filter(|(host, _)| server.users.contains(host)) {
            let sentence = format!("{user} needs its storage or one of its guests");
            let periods = self.periods(user, outlook, self.direct_claims(user, outlook, ending));
            let hours = HostHours { host: user.clone(), periods };
            let (next_sleep, _) = hours.next_sleep(self.times.start);

            for period in hours.periods {
                let follows_a_wake = !outlook.is_on || next_sleep < period.from;
                let is_kept_off = if follows_a_wake {
                    server.is_closed_to_demand_at(period.from, ending)
                } else {
                    server.is_paused_at(period.from, ending)
                };
                let wakes = if is_kept_off { Wakes::Never } else { Wakes::Always };
                claims.push(OnClaim::new(
                    period.from..period.until,
                    OnKind::Guests,
                    &sentence,
                    wakes,
                ));
            }
        }
        claims
    }
}

/// Whether the host of a window is kept off for all that is left of it.
pub(in crate::status) fn is_paused(window: &WindowView, published: &Published) -> bool {
    let Published { status, vote_outlook, upkeep, .. } = published;
    let Some(outlook) = vote_outlook.hosts.get(&window.host) else { return false };
    if status.booked.contains(window) {
        return outlook.stays.iter().all(|stay| stay.from != window.opens);
    }

    let left = window.opens.max(status.at)..window.drawn_until(None, status.at);
    // No pause applies to a host that is left alone, or to a window for upkeep.
    if left.is_empty() || outlook.set_aside.is_some() || upkeep.contains(window) {
        return false;
    }
    claims::without(left, outlook.pauses_if(Ending::Early)).is_empty()
}

/// The parts of a claim that no pause covers; a claim that always wakes its host is kept whole. If
/// the claim begins on time, the time before it is claimed too: the host is woken `lead` ahead,
/// and a host that is still on does not go off for less than its shortest sleep.
fn effective_claims(
    claim: &OnClaim,
    lead: Duration,
    outlook: &HostOutlook,
    ending: Ending,
) -> Vec<OnClaim> {
    let OnClaim { times, kind, sentence, wakes } = claim;
    if times.is_empty() {
        return Vec::new();
    }

    let parts = if *wakes == Wakes::Always {
        Vec::from([times.clone()])
    } else {
        claims::without(times.clone(), outlook.pauses_if(ending))
    };
    let begins_on_time = parts.first().is_some_and(|first| first.start == times.start);
    let mut effective: Vec<_> =
        parts.into_iter().map(|part| OnClaim::new(part, *kind, sentence, *wakes)).collect();

    if begins_on_time {
        let lead = if lead > SHOWN_LEAD { lead } else { Duration::ZERO };
        for (before, wakes) in [(lead, *wakes), (outlook.shortest_gap_if(ending), Wakes::Never)] {
            for part in
                claims::without(times.start - before..times.start, outlook.pauses_if(ending))
            {
                effective.push(OnClaim::new(part, OnKind::Switching, "it is needed soon", wakes));
            }
        }
    }

    effective
}

fn open_window(rule: &Rule, opens: Timestamp) -> ForeseenStay {
    let sentence = phrase!(REASONS, "window", policy = rule.name);
    ForeseenStay { is_routine: true, ..ForeseenStay::open(opens, OnKind::Schedule, sentence) }
}

/// The windows of a rule with `cheapest:` in which any hours may still be chosen.
fn unpriced_windows(rule: &Rule, times: &Range<Timestamp>) -> Vec<ForeseenStay> {
    if rule.cheapest.is_none() {
        return Vec::new();
    }

    let stay = |window: Opening| {
        let needs = rule.needs(window)?;
        let latest_end = window.closes?;
        let is_priced = rule.chosen(window).is_some_and(|hours| hours.price.is_some());
        let has_begun = rule.within(window).opens <= times.start;
        let trust =
            if needs < SHORTEST_VOTE_TURN { Trust::KeepsVote } else { Trust::From(window.opens) };
        (!is_priced && !has_begun).then(|| ForeseenStay {
            latest_end,
            trust,
            ..open_window(rule, window.opens)
        })
    };

    stretches::between(&rule.run, times.start, times.end)
        .take(STAYS_AT_MOST)
        .filter_map(stay)
        .collect()
}

/// The windows of a rule that depend on a signal, or end with a backup.
fn uncertain_windows(
    policy: &Policy,
    rule: &Rule,
    backups: &[BackupRun],
    times: &Range<Timestamp>,
) -> Vec<ForeseenStay> {
    if rule.when.is_some() {
        let windows = stretches::between(&rule.run, times.start, times.end).take(STAYS_AT_MOST);
        let stay = |Opening { opens, closes }| ForeseenStay {
            latest_end: closes.unwrap_or(Timestamp::MAX),
            trust: Trust::From(opens + SHORTEST_VOTE_TURN),
            ..open_window(rule, opens)
        };
        return windows.map(stay).collect();
    }

    let Some(jobs) = &rule.for_backups else { return Vec::new() };
    let stay = |Opening { opens, closes }| ForeseenStay {
        earliest_end: closes.unwrap_or(opens + jobs.before + SHORTEST_BACKUP),
        latest_end: closes.unwrap_or(times.start.max(opens + jobs.before) + ASSUMED_BACKUP),
        trust: Trust::KeepsVote,
        ..open_window(rule, opens)
    };

    let runs = with_later_runs(policy, backups, times.start, times.end);
    for_backups(jobs, &runs, times.start, times.end)
        .into_iter()
        .take(STAYS_AT_MOST)
        .map(stay)
        .collect()
}

/// The uncertain stay of a host after its reasons end, while a block stops all power-offs in the
/// cluster. Nobody knows whether the block will be lifted by then.
fn blocked_power_offs(host: &HostView, status: &Status) -> Option<ForeseenStay> {
    let stops_all = |code: &BlockCode| code.blocks_all() || code.stops_all_power_offs();
    let block = status.holds.iter().find(|block| stops_all(&block.code))?;
    let end = host.reasons_end().filter(|end| block.end().is_none_or(|lifted| *end < lifted))?;

    let stay = ForeseenStay::open(end, OnKind::Blocked, block.sentence.clone());
    let latest_end = block.end().unwrap_or(stay.latest_end);
    (host.state == StateCode::On).then_some(ForeseenStay {
        latest_end,
        lead: Some(Duration::ZERO),
        ..stay
    })
}

/// The uncertain stay of a host whose coming power-off is known to be blocked.
fn inhibited_sleep(host: &HostView, status: &Status) -> Option<ForeseenStay> {
    let SleepVerdict::Inhibited(block) = &status.coming_sleeps.get(&host.name)?.verdict else {
        return None;
    };
    let stay = ForeseenStay::open(host.reasons_end()?, OnKind::Blocked, block.sentence.clone());
    let latest_end = BlockView::from(block).end().unwrap_or(stay.latest_end);
    Some(ForeseenStay { latest_end, lead: Some(Duration::ZERO), ..stay })
}

fn running_backup(now: Timestamp) -> ForeseenStay {
    let stay = ForeseenStay::open(now, OnKind::Blocked, "a backup is running".to_owned());
    ForeseenStay { latest_end: now + ASSUMED_BACKUP, ..stay }
}

/// Whether a `spot down` will still apply when the host's reasons to be on have ended.
fn down_outlasts_reasons(host: &HostView) -> bool {
    let (downs, others): (Vec<_>, Vec<_>) =
        host.reasons.iter().partition(|reason| reason.code == ReasonCode::LeaseRest);
    let last_end = others.iter().filter_map(|reason| reason.until).max();
    downs.iter().any(|down| down.until.is_none() || down.until > last_end)
}

/// A host that should be off stays on for as long as something blocks its sleep.
fn blocked_sleep(host: &HostView, now: Timestamp) -> Option<ForeseenStay> {
    let reason = host.kept_on_by()?;
    let block = host.holds.iter().find(|block| block.code.as_str() == reason.code.as_str())?;
    let stay = ForeseenStay::open(now, OnKind::Blocked, reason.sentence.clone());
    Some(ForeseenStay { latest_end: block.end().unwrap_or(stay.latest_end), ..stay })
}
