//! The result for one host: its reasons, and what else decides about it.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::{ReasonCode, Text, coded, phrase, remedy_for_reason};
use spot_model::{HostName, Vmid};

use super::reason::{GuestScope, Reason};
use super::schedule::time_off::{DelayedWindow, delayed_window};
use super::signal;
use crate::blocked;
use crate::facts::Facts;
use crate::facts::hosts::ways;
use crate::facts::priority::order::Rank;
use crate::facts::priority::pause::{ActivePause, pauses};
use crate::ledger::{Entry, HostRecord, Lease, PausedBy, Wants};

/// Everything that decides whether one host is on.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DesiredState {
    /// Its reasons to be on. Without any it should be off.
    pub reasons: Vec<Reason>,
    /// Its leases in force, also while an outage suspends them.
    pub leases: Vec<Lease>,
    /// Set if it is left exactly as it is, with the cause.
    pub left_alone: Option<ReasonText>,
    /// Set if a person has asked for its drain: its guests leave and none enters.
    pub drained: Option<ReasonText>,
    /// What has paused its schedule, the pause that lasts longest first.
    pub pauses: Vec<ActivePause>,
    /// The window for which it will be late, because a pause lasts until a named time.
    pub delayed_window: Option<DelayedWindow>,
    /// It was shut down manually so recently that this may be a reboot.
    pub may_be_rebooting: bool,
    /// It is neither a standalone host nor a machine.
    pub is_in_cluster: bool,
    /// It is a machine, whose crash looks like a manual shutdown.
    pub may_have_crashed: bool,
    /// It is a machine that stays on without a reason, because its use cannot be seen.
    pub may_be_in_use_unnoticed: bool,
    /// Set if a signal pauses its schedule, with the name of that signal.
    pub paused_by_signal: Option<ReasonText>,
    /// A test wake needs it off now, whatever its reasons. (`spot down` shows in `pauses` instead.)
    pub off_for_test_wake: bool,
}

/// A reason as it is shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReasonText {
    pub code: ReasonCode,
    pub sentence: String,
    pub since: Option<Timestamp>,
    pub until: Option<Timestamp>,
    pub schedule: Option<String>,
    /// A remedy that needs more than the name of the host, unlike those of the codes.
    own_remedy: Option<Text>,
}

impl ReasonText {
    /// How to end this reason of `host`.
    pub fn remedy(&self, host: &HostName) -> Text {
        self.own_remedy.clone().unwrap_or_else(|| remedy_for_reason(&self.code, host))
    }

    fn new((code, sentence): (&'static str, String)) -> ReasonText {
        ReasonText {
            code: code.into(),
            sentence,
            since: None,
            until: None,
            schedule: None,
            own_remedy: None,
        }
    }
}

impl From<&Reason> for ReasonText {
    fn from(reason: &Reason) -> ReasonText {
        let Reason { code, mut sentence, since, until, latest_end, schedule, .. } = reason.clone();
        if let (None, Some(end)) = (until, latest_end) {
            let end = format!("{end:.0}");
            sentence = phrase!(REASONS, "at_work/limit", use_of_guest = sentence, end);
        }
        ReasonText { code, sentence, since: Some(since), until, schedule, own_remedy: None }
    }
}

/// When the last reason of a host ends, as last announced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct AnnouncedEnd {
    pub at: Option<Timestamp>,
    /// When the half hour of notice began, if the host is on only because its power-off had not
    /// been announced.
    pub notice: Option<Timestamp>,
    /// The host's last reason was its vote. This is kept here because a stand-in may hand the vote
    /// back before the journal has named it as a voter.
    pub had_vote: bool,
}

/// Updates the announced `ends` for these new `entries`. When a command ends the reasons of a host,
/// its end counts as announced for `now`, so that the host gets no half hour of notice.
pub fn end_now(ends: &mut BTreeMap<HostName, AnnouncedEnd>, entries: &[Entry], now: Timestamp) {
    for entry in entries {
        if let Entry::OffBooked { host, booking } = entry
            && let Some(end) = ends.get_mut(host)
        {
            end.at = end.at.map(|at| at.min(booking.from));
        }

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
        end.at = Some(now);
        end.notice = None;
    }
}

impl DesiredState {
    /// The state of a host by its freeze, drain, pauses and test wake alone. The caller adds its
    /// reasons and leases.
    pub(super) fn without_reasons(facts: &Facts<'_>, host: &HostName) -> DesiredState {
        let drained = facts.ledger.host(host).drained();
        let pauses = pauses(facts, host);
        let timed = pauses.first().filter(|pause| pause.rank == Rank::TimedDown);

        DesiredState {
            reasons: Vec::new(),
            leases: Vec::new(),
            left_alone: why_left_alone(facts, host),
            drained: drained.map(|hold| ReasonText::new(coded!(REASONS, "emptying", by = hold.by))),
            delayed_window: timed.and_then(|pause| delayed_window(facts, host, pause.until?)),
            pauses,
            may_be_rebooting: facts.shut_down_manually(host).is_some()
                && facts.may_be_rebooting(host),
            is_in_cluster: facts.seen.standalone.is_none() && !facts.seen.is_machine(host),
            may_have_crashed: facts.seen.is_machine(host),
            may_be_in_use_unnoticed: facts.may_be_in_use_unnoticed(host),
            paused_by_signal: signal::schedule_pause(facts, host).map(ReasonText::new),
            off_for_test_wake: ways::test_wants_it_off(facts, host),
        }
    }

    /// The pause of its schedule that lasts longest.
    pub fn paused(&self) -> Option<&ActivePause> {
        self.pauses.first()
    }

    /// The `spot down` that is in force.
    pub fn down(&self) -> Option<&ActivePause> {
        self.pauses.iter().find(|pause| pause.is_command())
    }

    /// Whether it has a reason to be on.
    pub fn wanted(&self) -> bool {
        !self.reasons.is_empty()
    }

    /// Whether it should be on or off; `None` if it stays as it is. A drained host goes off only if
    /// a person asks for that after the drain.
    pub fn wants(&self, record: &HostRecord) -> Option<Wants> {
        if self.left_alone.is_some() {
            None
        } else if self.wanted() {
            Some(Wants::On)
        } else {
            (self.drained.is_none() || record.is_sent_off_after_drain()).then_some(Wants::Off)
        }
    }

    /// Whether a person's command decides, and not the schedule. That command may be old, so only
    /// [`DesiredState::commanded_off`] may waive a check before a power-off.
    pub fn commanded(&self) -> bool {
        let is_sent_off = !self.wanted() && self.down().is_some();
        self.off_for_test_wake || is_sent_off || self.reasons.iter().any(Reason::commanded)
    }

    /// Whether a person wants the host off now. A `spot down` from before its last boot does not
    /// count.
    pub fn commanded_off(&self, record: &HostRecord) -> bool {
        self.off_for_test_wake || (self.commanded() && record.is_sent_off_since_boot())
    }

    /// Whether a reason brings `guest` along, for long enough to be worth a migration.
    pub fn brings(&self, guest: Vmid, now: Timestamp) -> bool {
        self.reasons.iter().any(|reason| match reason.guests {
            GuestScope::Only(only) => only == guest,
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
        let ends: Option<Vec<Timestamp>> = self.reasons.iter().map(|reason| reason.until).collect();
        ends?.into_iter().max()
    }

    /// The reason that explains best why it is on: by its kind, and then the last to end. A window
    /// that is still to open explains it only if nothing else does.
    pub fn strongest(&self) -> Option<&Reason> {
        self.reasons.iter().min_by_key(|reason| {
            let end = reason.until.unwrap_or(Timestamp::MAX);
            (reason.code == ReasonCode::Ahead, reason.kind(), Reverse(end))
        })
    }

    /// All reasons for its present state, the decisive one first.
    pub fn texts(&self) -> Vec<ReasonText> {
        let strongest = self.strongest();
        let others = self.reasons.iter().filter(|reason| Some(*reason) != strongest);
        let reasons = strongest.into_iter().chain(others).map(ReasonText::from);
        let set_aside = self.left_alone.iter().chain(&self.drained).cloned();
        let mut texts: Vec<ReasonText> = set_aside.chain(reasons).collect();

        texts.extend(self.pauses.iter().map(|pause| self.describe_pause(pause)));
        texts.extend(self.paused_by_signal.clone());
        if self.off_for_test_wake {
            texts.push(ReasonText::new(coded!(REASONS, "proving")));
        }

        if texts.is_empty() {
            texts.push(ReasonText::new(coded!(REASONS, "nothing")));
        }
        texts
    }

    fn describe_shutdown(&self, pause: &ActivePause) -> (&'static str, String) {
        let drops_at = if self.drained.is_none() { pause.drops_at() } else { None };
        let drops_at = drops_at.map(|at| format!("{at:.0}"));

        if self.may_have_crashed {
            return match drops_at {
                Some(at) => coded!(REASONS, "shut_by_hand/machine_at_first", at),
                None => coded!(REASONS, "shut_by_hand/machine"),
            };
        }
        if self.may_be_rebooting {
            return coded!(REASONS, "shut_by_hand/lately");
        }
        match drops_at {
            Some(at) if self.is_in_cluster => coded!(REASONS, "shut_by_hand/at_first", at),
            Some(at) => coded!(REASONS, "shut_by_hand/standalone", at),
            None => coded!(REASONS, "shut_by_hand"),
        }
    }

    fn describe_pause(&self, pause: &ActivePause) -> ReasonText {
        let (code, mut sentence) = match &pause.by {
            PausedBy::Idleness => coded!(REASONS, "idle"),
            PausedBy::Booking(by) => coded!(REASONS, "booked_off", by),
            PausedBy::Command(by) => coded!(REASONS, "lease_rest", by),
            PausedBy::Shutdown => self.describe_shutdown(pause),
        };
        if let Some(delay) = &self.delayed_window
            && self.paused() == Some(pause)
            && !self.wanted()
        {
            sentence = format!("{sentence}, which makes it {delay}");
        }

        // While it is drained, no window wakes it.
        let has_end = pause.by != PausedBy::Shutdown || self.drained.is_none();
        let until = if has_end { pause.until } else { None };
        let since = pause.is_command().then_some(pause.since);
        ReasonText { since, until, ..ReasonText::new((code, sentence)) }
    }
}

fn why_left_alone(facts: &Facts<'_>, host: &HostName) -> Option<ReasonText> {
    if let Some(hold) = facts.ledger.host(host).frozen() {
        Some(ReasonText::new(coded!(REASONS, "frozen", by = hold.by)))
    } else if facts.seen.in_maintenance.contains(host) {
        let own_remedy = Some(blocked!("maintenance", host, node = facts.seen.node(host)).remedy);
        Some(ReasonText { own_remedy, ..ReasonText::new(coded!(REASONS, "maintenance")) })
    } else if facts.policy.host(host).is_none() {
        Some(ReasonText::new(coded!(REASONS, "unmanaged")))
    } else {
        None
    }
}
