//! The result for one host: its reasons, and what else decides about it.

use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{ReasonCode, coded};
use spot_model::{HostName, Vmid};

use super::facts::Facts;
use super::reason::{GuestScope, Reason, ReasonSource};
use super::schedule::{ActivePause, paused};
use super::signal;
use crate::ledger::{Entry, HostRecord, Lease, NOTICE_BEFORE_SLEEP, PausedBy, Wants};

/// A host that is rebooted is back within this time.
const REBOOTS_WITHIN: Duration = Duration::from_mins(10);

/// Everything that decides whether one host is on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DesiredState {
    /// Its reasons to be on. Without any it should be off.
    pub reasons: Vec<Reason>,
    /// Its leases in force, also while an outage suspends them.
    pub leases: Vec<Lease>,
    /// Set if it is left exactly as it is, with the cause.
    pub left_alone: Option<ReasonText>,
    /// Set if its guests leave and none enters.
    pub drained: Option<ReasonText>,
    pub paused: Option<ActivePause>,
    /// It was shut down manually so recently that this may be a reboot.
    pub may_be_rebooting: bool,
    /// Set if a signal pauses its schedule, with the name of that signal.
    pub paused_by_signal: Option<ReasonText>,
    /// A person wants it off now, whatever its reasons: a test wake begins this way.
    pub off_by_command: bool,
}

/// A reason as it is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReasonText {
    pub code: ReasonCode,
    pub sentence: String,
    pub since: Option<Timestamp>,
    pub until: Option<Timestamp>,
}

impl ReasonText {
    fn of((code, sentence): (&'static str, String)) -> ReasonText {
        ReasonText { code: code.into(), sentence, since: None, until: None }
    }
}

/// When the last reason of a host ends, as last announced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AnnouncedEnd {
    pub at: Option<Timestamp>,
    /// Since when it has been on only because its end had not been announced.
    pub notice: Option<Timestamp>,
    /// Whether it is in use, if its policy has `idle:`.
    pub work: Option<Activity>,
}

/// Whether a host was observed in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Activity {
    Now,
    /// The first look at which it was idle again: the time between two looks counts as use.
    Until(Timestamp),
}

/// Reasons that a command has just ended get no half-hour notice.
pub fn end_now(ends: &mut BTreeMap<HostName, AnnouncedEnd>, entries: &[Entry], now: Timestamp) {
    for entry in entries {
        let (Entry::ScheduleResumed { host, .. }
        | Entry::LeaseEnded { host, .. }
        | Entry::BookingEnded { host, .. }
        | Entry::DrainRequested { host, .. }
        | Entry::DrainReleased { host, .. }
        | Entry::LeaseOrPause { host, wants: Wants::Off, .. }) = entry
        else {
            continue;
        };
        let end = ends.entry(host.clone()).or_default();
        (end.at, end.notice) = (Some(now), None);
        // The host counts as in use until now, so its idle time begins anew.
        if let Entry::ScheduleResumed { .. } = entry {
            end.work = Some(Activity::Until(now));
        }
    }
}

/// When the last of these reasons is announced to end; `None` if unknown.
fn announced<'r>(reasons: impl Iterator<Item = &'r Reason>, now: Timestamp) -> Option<Timestamp> {
    // The end of a backup, of a signal's condition or of a test wake is never announced.
    let end = |reason: &Reason| {
        let ended =
            matches!(reason.source, ReasonSource::Signal { holds: false } | ReasonSource::TestWake);
        if ended || reason.for_backups() { Some(now) } else { reason.until }
    };
    reasons.map(end).collect::<Option<Vec<Timestamp>>>()?.into_iter().max()
}

impl DesiredState {
    pub(super) fn of(facts: &Facts<'_>, host: &HostName) -> DesiredState {
        let record = facts.ledger.host(host);
        let left_alone = if let Some(mark) = record.frozen() {
            Some(coded!(REASONS, "frozen", by = mark.by))
        } else if facts.seen.in_maintenance.contains(host) {
            Some(coded!(REASONS, "maintenance"))
        } else {
            facts.policy.host(host).is_none().then(|| coded!(REASONS, "unmanaged"))
        };
        let drained = record.drained().map(|mark| coded!(REASONS, "emptying", by = mark.by));
        DesiredState {
            reasons: Vec::new(),
            leases: Vec::new(),
            left_alone: left_alone.map(ReasonText::of),
            drained: drained.map(ReasonText::of),
            paused: paused(facts, host),
            may_be_rebooting: facts
                .shut_down_manually(host)
                .is_some_and(|at| facts.now < at + REBOOTS_WITHIN),
            paused_by_signal: signal::schedule_pause(facts, host).map(ReasonText::of),
            off_by_command: facts.ledger.test_wakes.get(host).is_some_and(|asked| {
                let again = record.ready.is_some() && super::ways::test_goes_on(facts, host);
                record.off.is_none() && (again || record.came_up.is_none_or(|came| came <= *asked))
            }),
        }
    }

    /// Whether it has a reason to be on.
    pub fn wanted(&self) -> bool {
        !self.reasons.is_empty()
    }

    /// Whether it should be on or off; `None` if it stays as it is. A drained host goes off only if
    /// a person asks for that after the drain.
    pub fn wants(&self, record: &HostRecord) -> Option<Wants> {
        let drained = record.drained().map(|mark| mark.since);
        if self.left_alone.is_some() {
            None
        } else if self.wanted() {
            Some(Wants::On)
        } else {
            (self.drained.is_none() || record.down_since() > drained).then_some(Wants::Off)
        }
    }

    /// Whether a person's command decides, and not the schedule.
    pub fn commanded(&self) -> bool {
        self.off_by_command
            || self.reasons.iter().any(Reason::commanded)
            || !self.wanted() && self.paused.as_ref().is_some_and(ActivePause::asked)
    }

    /// Whether a person wants it off now. A `down` from before it came up was not meant for that.
    pub fn commanded_off(&self, record: &HostRecord) -> bool {
        let since_boot = record.down_since() >= record.booted.max(record.came_up);
        self.off_by_command || self.commanded() && since_boot
    }

    /// Whether a reason brings `guest` along, for long enough to be worth a migration.
    pub fn brings(&self, guest: Vmid, now: Timestamp) -> bool {
        self.reasons.iter().any(|reason| match reason.guests {
            GuestScope::Only(one) => one == guest,
            GuestScope::All => reason.lasts(now),
            GuestScope::None => false,
        })
    }

    /// Whether the guests that belong there are started.
    pub fn brings_guests(&self) -> bool {
        self.reasons.iter().any(|reason| reason.guests == GuestScope::All)
    }

    /// When its last reason ends; `None` if unknown.
    pub fn until(&self) -> Option<Timestamp> {
        let ends: Option<Vec<Timestamp>> = self.reasons.iter().map(|one| one.until).collect();
        ends?.into_iter().max()
    }

    /// The announced end of a host that has the vote in place of a cheaper one: that of its own
    /// reasons. If it then only waits for the cheaper host, it needs no further half hour.
    pub(super) fn end_beside_vote(
        &self,
        facts: &Facts<'_>,
        host: &HostName,
        before: Option<AnnouncedEnd>,
    ) -> AnnouncedEnd {
        let own = self.reasons.iter().filter(|reason| reason.source != ReasonSource::Votes);
        let at = if own.clone().next().is_some() {
            announced(own, facts.now)
        } else {
            let came_up = facts.ledger.host(host).came_up;
            let lately = |at: &Timestamp| (*at..*at + NOTICE_BEFORE_SLEEP).contains(&facts.now);
            before.and_then(|known| known.at).filter(|at| lately(at) && came_up <= Some(*at))
        };
        AnnouncedEnd { at, ..AnnouncedEnd::default() }
    }

    /// Keeps a host on for another half hour if its last reason ended earlier than announced.
    pub(super) fn extend_early_end(
        &mut self,
        facts: &Facts<'_>,
        host: &HostName,
        before: Option<AnnouncedEnd>,
    ) -> AnnouncedEnd {
        let known = before.unwrap_or_default();
        if self.wanted() {
            let at = announced(self.reasons.iter(), facts.now);
            // A window that another policy cuts to end in a moment needs the same notice.
            let last = self.reasons.iter().filter(|reason| reason.until == at);
            let window = last.into_iter().any(|one| one.source == ReasonSource::Window);
            let cut =
                at.filter(|at| window && facts.now < *at && *at < facts.now + NOTICE_BEFORE_SLEEP);
            if cut.is_none() || cut >= known.at {
                return AnnouncedEnd { at, ..AnnouncedEnd::default() };
            }
        }
        let on = facts.ledger.host(host).member;
        let by_command = self.paused_by_signal.is_some()
            || self.paused.as_ref().is_some_and(|paused| paused.by != PausedBy::Shutdown);
        // After a restart the announced end is lost, but an undertaking that has begun continues.
        // A host that is left alone can go off from the moment when that ends.
        let passed = known.at.is_some_and(|at| at <= facts.now);
        if facts.is_leaving(host) || passed && self.left_alone.is_some() {
            return AnnouncedEnd { at: Some(facts.now), ..AnnouncedEnd::default() };
        }
        if !on || by_command || passed {
            return known;
        }
        // A restart does not begin the half hour after a turn anew.
        let passed = facts.ledger.voters.passed.get(host).copied();
        let resumed = passed.filter(|at| before.is_none() && facts.now < *at + NOTICE_BEFORE_SLEEP);
        let since = known.notice.or(resumed).unwrap_or(facts.now);
        let until = since + NOTICE_BEFORE_SLEEP;
        if facts.now < until {
            // A turn with the vote is as ordinary as the end of a window, so nobody is warned.
            let said = match passed.is_some_and(|at| since < at + NOTICE_BEFORE_SLEEP) {
                true => coded!(REASONS, "vote_passed"),
                false => coded!(REASONS, "notice"),
            };
            let notice = Reason::new(ReasonSource::Notice, said, since);
            self.reasons.push(Reason { until: Some(until), ..notice });
        }
        AnnouncedEnd { notice: Some(since), ..known }
    }

    /// All reasons for its present state, the decisive one first.
    pub fn texts(&self) -> Vec<ReasonText> {
        let reasons =
            self.reasons.iter().cloned().map(|Reason { code, sentence, since, until, .. }| {
                ReasonText { code, sentence, since: Some(since), until }
            });
        let paused = self.paused.iter().map(|paused| {
            let told = match &paused.by {
                PausedBy::Idleness => coded!(REASONS, "idle"),
                // It is on for another reason.
                PausedBy::Command(by) if self.wanted() => coded!(REASONS, "lease_rest/on", by),
                PausedBy::Command(by) => coded!(REASONS, "lease_rest", by),
                PausedBy::Shutdown if self.may_be_rebooting => {
                    coded!(REASONS, "shut_by_hand/lately")
                }
                PausedBy::Shutdown => coded!(REASONS, "shut_by_hand"),
            };
            // While it is drained, no window wakes it.
            let until =
                paused.until.filter(|_| paused.by != PausedBy::Shutdown || self.drained.is_none());
            ReasonText { until, ..ReasonText::of(told) }
        });
        let aside = self.left_alone.iter().chain(&self.drained).cloned();
        let rested = self.paused_by_signal.iter().cloned();
        let mut told: Vec<ReasonText> = aside.chain(reasons).chain(paused).chain(rested).collect();
        if self.off_by_command {
            told.push(ReasonText::of(coded!(REASONS, "proving")));
        }
        if told.is_empty() {
            told.push(ReasonText::of(coded!(REASONS, "nothing")));
        }
        told
    }
}
