//! The notice before a power-off: whether it is due, how loud it is, and what it says.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::problems::AT_ONCE;
use spot_messages::{BlockCode, ReasonCode, StateCode};
use spot_model::{HostName, Tier};
use spot_planner::ledger::NOTICE_BEFORE_SLEEP;
use spot_planner::plan::SleepVerdict;
use spot_planner::plan::hosts::coming_sleeps::{
    END_OF_USE_ANNOUNCED, ExpectedPowerOff, is_end_announced,
};
use spot_planner::status::week::time_words;
use spot_planner::status::{
    BlockView, GuestView, HostView, ImmobileGuestView, ModeCode, OtherwiseCode, Problem,
    ProblemKey, ReasonView, Status,
};

use super::{Alert, Severity};

/// A service that has just started knows all reasons of a host to be on after this time.
const REASONS_FOUND_WITHIN: Duration = Duration::from_mins(1);
/// The end of a use is not announced if the use goes on within this time.
const BRIEF_PAUSE_IN_USE: Duration = Duration::from_mins(2);

/// What will become of a host when its last reason ends.
enum Prospect<'s> {
    /// The host goes off, and is on only for its half hour of notice.
    NoLongerNeeded,
    /// The host goes off, and has a reason to be on until then.
    ReasonEnds,
    /// The host goes off later, at a time that the forecast knows.
    Delayed { by: &'s str },
    /// Its guests will have no other place once all windows and leases have ended.
    MayCarryGuests,
    /// The cluster is expected to need its vote by then.
    MayGetVote,
    /// Its power-off would have to wait for this block.
    MayWait(BlockView),
    /// One of its guests cannot leave.
    GuestStays(&'s ImmobileGuestView),
}

/// What an announcement says.
struct Wording {
    sentence: String,
    remedy: String,
}

/// A power-off that is due to be announced.
struct Announcement<'s> {
    status: &'s Status,
    host: &'s HostView,
    /// The last reason of the host, and when it ends.
    reason: &'s ReasonView,
    end: Timestamp,
}

/// Announces that a host will be powered off within half an hour, other than at the end of a
/// window. That is a warning only if it may interrupt somebody's work.
pub(super) fn power_off_alert(host: &HostView, status: &Status) -> Option<Alert> {
    let announcement = Announcement::of(host, status)?;
    let Wording { sentence, remedy } = announcement.wording();
    let alert =
        Alert::defined(ProblemKey::of_host(BlockCode::GoesOff, &host.name), sentence, remedy)?;
    Some(Alert {
        severity: announcement.severity(),
        after: announcement.confirmed_after(),
        ..alert
    })
}

/// The time at which a notification says that `host` will be powered off, and for how long the
/// status must show that time before the notification is sent.
pub fn announced_power_off(host: &HostView, status: &Status) -> Option<(Timestamp, Duration)> {
    let announcement = Announcement::of(host, status)?;
    match announcement.prospect() {
        Prospect::NoLongerNeeded | Prospect::ReasonEnds => {
            // The end of a use moves only if that use begins again.
            let is_binding = announcement.is_certain() || announcement.has_use_ceased();
            is_binding.then(|| (announcement.time(), announcement.confirmed_after()))
        }
        Prospect::Delayed { .. } => {
            announcement.is_certain().then(|| (announcement.time(), announcement.confirmed_after()))
        }
        Prospect::MayCarryGuests
        | Prospect::MayGetVote
        | Prospect::MayWait(_)
        | Prospect::GuestStays(_) => None,
    }
}

impl<'s> Announcement<'s> {
    fn of(host: &'s HostView, status: &'s Status) -> Option<Announcement<'s>> {
        if !goes_off_when_reasons_end(host, status) {
            return None;
        }

        let end = host.reasons_end()?;
        let reason = host.reasons.iter().find(|reason| {
            reason.until == Some(end)
                && is_end_announced(&reason.code, reason.since, end, status.at)
        })?;
        let announcement = Announcement { status, host, reason, end };

        // The limit of a use has a warning of its own.
        let reaches_use_limit =
            announcement.guests().any(|guest| use_limit_alert(guest, status).is_some());
        // So has the end of a use by a risen idle level.
        let has_risen_level = announcement.guests().any(|guest| guest.is_idle_by_risen_level);
        if reaches_use_limit
            || has_risen_level
            || announcement.has_user_finished()
            || announcement.is_use_likely_to_go_on()
        {
            return None;
        }
        Some(announcement)
    }

    fn guests(&self) -> impl Iterator<Item = &'s GuestView> {
        self.status.guests.iter().filter(|guest| guest.host == self.host.name)
    }

    fn has_use_ceased(&self) -> bool {
        self.reason.code == ReasonCode::AtWork
    }

    /// Whether the power-off waits for this guest for as long as it is in use.
    fn waits_for(&self, guest: &GuestView) -> bool {
        let sleep = self.status.coming_sleeps.get(&self.host.name);
        sleep.is_some_and(|sleep| sleep.awaited_guests.contains(&guest.vmid))
    }

    /// Whether the host is due to go off only because a use has paused, and it is too early to
    /// announce the end of that use.
    fn is_use_likely_to_go_on(&self) -> bool {
        self.guests()
            .filter(|guest| self.waits_for(guest))
            .filter_map(|guest| guest.in_use?.over_at)
            .any(|over_at| self.status.at + END_OF_USE_ANNOUNCED < over_at && over_at <= self.end)
    }

    fn forecast(&self) -> Option<&'s ExpectedPowerOff> {
        self.status.coming_sleeps.get(&self.host.name)?.forecast.as_ref()
    }

    /// When the host goes off, or does so at the earliest.
    fn time(&self) -> Timestamp {
        self.forecast().map_or(self.end, |forecast| forecast.at)
    }

    fn is_certain(&self) -> bool {
        self.forecast().is_none_or(|forecast| forecast.is_certain)
    }

    /// Whether the host is on for a guest, and that guest was shut down.
    fn has_user_finished(&self) -> bool {
        let is_on_for_guest = self.reason.code == ReasonCode::GuestByHand
            || self.has_use_ceased()
            || self
                .host
                .leases
                .iter()
                .any(|lease| lease.guest.is_some() && lease.until == Some(self.end));
        is_on_for_guest && self.guests().any(|guest| guest.left_off >= self.reason.since)
    }

    /// The guests that the power-off will stop.
    fn stopped_guests(&self) -> impl Iterator<Item = &'s GuestView> {
        self.guests()
            .filter(|guest| stops_with(guest, self.host) && !has_other_host(guest, self.status))
    }

    /// Whether a person's request or start is ending at a time that they have not named. That is
    /// also so once a use has outlasted it.
    fn is_unnamed_end_of_request(&self) -> bool {
        use ReasonCode::{AtWork, ByHand, GuestByHand, Knock, LeaseAwake};
        let sleep = self.status.coming_sleeps.get(&self.host.name);
        match self.reason.code {
            LeaseAwake => sleep.is_some_and(|sleep| sleep.ends_open_lease),
            Knock | ByHand | GuestByHand => true,
            AtWork => sleep.is_some_and(|sleep| sleep.awaits_requested_guest),
            _ => false,
        }
    }

    fn may_be_used(&self, guest: &GuestView) -> bool {
        let Some(in_use) = guest.in_use else { return false };
        match self.reason.code {
            ReasonCode::LeaseAwake => !self.waits_for(guest),
            ReasonCode::AtWork => in_use.over_at.is_none(),
            _ => true,
        }
    }

    /// What the power-off would have to wait for, as things stand.
    fn delay(&self) -> Option<BlockView> {
        if let SleepVerdict::Inhibited(block) = sleep_verdict(self.host, self.status) {
            return Some(block.into());
        }
        self.status
            .holds
            .iter()
            .find(|block| block.code.blocks_all() || block.code.stops_all_power_offs())
            .cloned()
    }

    fn prospect(&self) -> Prospect<'s> {
        let name = &self.host.name;
        let staying =
            self.status.forecasts.iter().find(|forecast| forecast.host == *name && forecast.stays);
        let delayed_by = self.forecast().and_then(|forecast| forecast.delayed_by.as_deref());
        let outlasts_delay = |block: &BlockView| {
            delayed_by.is_none() || block.end().is_none_or(|end| self.time() < end)
        };

        if let Some(forecast) = staying {
            Prospect::GuestStays(forecast)
        } else if let Some(block) = self.delay().filter(outlasts_delay) {
            Prospect::MayWait(block)
        } else if self.status.night.iter().any(|carrier| carrier.host == *name) {
            Prospect::MayCarryGuests
        } else if self.status.coming_sleeps.get(name).is_some_and(|sleep| sleep.may_get_vote) {
            Prospect::MayGetVote
        } else if let Some(by) = delayed_by {
            Prospect::Delayed { by }
        } else if self.reason.code == ReasonCode::Notice {
            Prospect::NoLongerNeeded
        } else {
            Prospect::ReasonEnds
        }
    }

    fn severity(&self) -> Severity {
        // A power-off that a scrub or a lasting block holds up is probably far off. Any other block
        // may end at any moment, so the power-off is announced as if it were not blocked. That is
        // also true of a needed guest, because its user may stop.
        let waits_long = self.delay().is_some_and(|block| {
            block.code == BlockCode::ZfsScan
                || (block.code.is_lasting() && block.code != BlockCode::GuestNeeded)
        });
        // A person who pressed the power button was never told when the host goes off.
        let is_unexpected = self.reason.code == ReasonCode::ByHand && !waits_long;
        // Whoever asked for the host may only have paused, which looks like an idle guest.
        let may_be_pause = self.is_unnamed_end_of_request()
            && !waits_long
            && !matches!(self.prospect(), Prospect::GuestStays(_));

        let may_cut_off_work =
            self.stopped_guests().any(|guest| may_be_pause || self.may_be_used(guest));
        if is_unexpected || may_cut_off_work { Severity::Warning } else { Severity::Remark }
    }

    /// For how long the status must show the power-off before it is announced.
    fn confirmed_after(&self) -> Duration {
        if self.reason.code == ReasonCode::Notice {
            // A service that has just started needs a few turns to find every reason.
            REASONS_FOUND_WITHIN
        } else if self.has_use_ceased() {
            // With a short `idle:`, even a brief pause comes close to the end.
            BRIEF_PAUSE_IN_USE
        } else {
            AT_ONCE
        }
    }

    fn wording(&self) -> Wording {
        let name = &self.host.name;
        let until = format!("{:.0}", self.end);
        let time = time_words(self.time(), self.is_certain());
        let to_keep_on = |sentence| Wording {
            sentence,
            remedy: format!("to keep it on longer, run spot up {name}"),
        };

        match self.prospect() {
            Prospect::NoLongerNeeded => {
                to_keep_on(format!("{name} is no longer needed and will be powered off at {time}"))
            }
            Prospect::ReasonEnds => to_keep_on(format!(
                "{name} will be powered off at {time}. It is on because {}",
                self.reason.sentence
            )),
            Prospect::Delayed { by } => to_keep_on(format!(
                "{name} stays on after {until} ({by}), and will be powered off at {time}"
            )),
            Prospect::MayCarryGuests => to_keep_on(format!(
                "{name} is due to be powered off at {until}, but it may have to stay on for guests \
                 that no other host can take"
            )),
            Prospect::MayGetVote => to_keep_on(format!(
                "{name} is due to be powered off at {until}, but it may have to stay on for its vote"
            )),
            Prospect::MayWait(block) => to_keep_on(format!(
                "{name} is not needed after {until}, but its power-off may have to wait: {}",
                block.sentence
            )),
            Prospect::GuestStays(ImmobileGuestView { sentence, remedy, .. }) => Wording {
                sentence: format!("{name} is due to be powered off at {until}, but {sentence}"),
                remedy: remedy.clone().unwrap_or_else(|| {
                    format!(
                        "to let {name} sleep, shut that guest down; `spot why {name}` shows the \
                         other remedies"
                    )
                }),
            },
        }
    }
}

/// Whether `spot` will try to power `host` off once its reasons have ended.
pub(super) fn goes_off_when_reasons_end(host: &HostView, status: &Status) -> bool {
    if status.mode != ModeCode::Act || host.state != StateCode::On || host.draining {
        return false;
    }
    if !host.switchable() || !host.proven {
        return false;
    }
    if matches!(
        sleep_verdict(host, status),
        SleepVerdict::Unread | SleepVerdict::NeededAgain | SleepVerdict::LeftOn
    ) {
        return false;
    }
    // Nothing is powered off while the clock is in doubt.
    if status.holds.iter().any(|block| block.code == BlockCode::ClockUnsure) {
        return false;
    }

    // A host that might not wake again goes off only if a person has asked for that.
    let wake_is_in_doubt = status.problems.iter().any(|problem| {
        matches!(problem.code, BlockCode::Unproven | BlockCode::NoSender)
            && problem.host.as_ref() == Some(&host.name)
    });
    let is_sent_off = host.reasons.iter().any(|reason| reason.code == ReasonCode::LeaseRest);
    is_sent_off || !wake_is_in_doubt
}

fn sleep_verdict<'s>(host: &HostView, status: &'s Status) -> &'s SleepVerdict {
    status.coming_sleeps.get(&host.name).map_or(&SleepVerdict::Free, |sleep| &sleep.verdict)
}

/// Whether a guest runs on `host`, and its rule stops it when that host sleeps.
fn stops_with(guest: &GuestView, host: &HostView) -> bool {
    let otherwise = guest.rule.as_ref().map(|rule| &rule.otherwise);
    host.guests.contains(&guest.vmid)
        && matches!(otherwise, Some(OtherwiseCode::ShutDown | OtherwiseCode::Hibernate))
}

/// Whether `guest` can migrate to a host that it prefers, and that is always on.
fn has_other_host(guest: &GuestView, status: &Status) -> bool {
    let is_always_on = |name: &HostName| {
        status.hosts.iter().any(|host| host.name == *name && host.tier == Some(Tier::Low))
    };

    guest.rule.as_ref().is_some_and(|rule| rule.prefer.iter().any(is_always_on))
        && status.forecasts.iter().all(|immobile| immobile.guest != guest.vmid)
}

/// The limit of the wait for `guest`, if it is due to be announced.
fn near_use_limit(guest: &GuestView, status: &Status) -> Option<Timestamp> {
    guest.in_use?.limit.filter(|limit| *limit <= status.at + NOTICE_BEFORE_SLEEP)
}

/// Whether `problem` announces the limit of a wait that still goes on. Its alert disappears in each
/// pause of the use, but is no news when the load returns.
pub fn announces_present_wait(problem: &Problem, status: &Status) -> bool {
    let waits = |guest: &GuestView| {
        problem.guest == Some(guest.vmid) && near_use_limit(guest, status).is_some()
    };
    problem.code == BlockCode::GoesOff && status.guests.iter().any(waits)
}

/// Warns that a guest may be interrupted within half an hour, although its use goes on.
pub(super) fn use_limit_alert(guest: &GuestView, status: &Status) -> Option<Alert> {
    let in_use = guest.in_use?;
    if status.mode != ModeCode::Act {
        return None;
    }
    let limit = near_use_limit(guest, status)?;
    if in_use.over_at.is_some_and(|over_at| over_at <= limit) {
        return None;
    }

    let GuestView { host, vmid, .. } = guest;
    let sentence = format!(
        "guest {vmid} on {host} is still in use, but spot waits for it only until {limit:.0}"
    );
    let remedy = format!(
        "to keep it running, run spot up --guest {vmid}; the limit comes from `in_use.at_most`, or \
         from a booking to be off"
    );
    let key = ProblemKey { guest: Some(*vmid), ..ProblemKey::of_host(BlockCode::GoesOff, host) };
    Alert::defined(key, sentence, remedy)
}
