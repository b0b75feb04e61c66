//! A stay: a time in which a host has one reason to be on beside its windows and its vote, or in
//! which its power-off is delayed.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use spot_messages::{ReasonCode, phrase};
use spot_model::{HostName, Vmid};
use spot_policy::{HostSettings, Inhibitor};

use crate::facts::Guest;
use crate::facts::leases::requests;
use crate::facts::priority::outage;
use crate::facts::usage::activity::{WATCHES_FOR, burst_watch, load_record, use_state};
use crate::facts::usage::load::{SPIKES_DELAY_AT_MOST, UseState};
use crate::facts::usage::waits;
use crate::ledger::{Lease, OnKind};
use crate::plan::constraints::inhibit::ha::watchdog_delay;
use crate::plan::context::PlanContext;
use crate::plan::placement::pool::stay::{
    SHORTEST_VOTE_TURN, is_manual, may_end_early, was_rebooted_in,
};
use crate::plan::placement::postponement::is_next_sleep_overridden;
use crate::reasons::idle::early_end;
use crate::reasons::{Reason, ReasonSource};

/// A use or a passing block is assumed to last for this long at most.
pub const MAX_UNKNOWN_LENGTH: Duration = Duration::from_hours(6);
/// A guest that has a spike, or has not been measured yet, delays a sleep by this much at most
/// unless it turns out to be in use.
pub const USE_KNOWN_WITHIN: Duration = WATCHES_FOR.saturating_add(SPIKES_DELAY_AT_MOST);
/// A sleep that is due in these hours of the day meets none of PVE's timers.
const HOURS_WITHOUT_UPKEEP: Range<i8> = 7..23;

/// What a forecast assumes of everything that keeps a host on for an unknown time, such as a film
/// or a backup: that it ends at once, or that it lasts as long as it may.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    Early,
    Late,
}

/// A time in which a host has a reason to be on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForeseenStay {
    pub from: Timestamp,
    pub earliest_end: Timestamp,
    pub latest_end: Timestamp,
    /// The end that the status shows for it, if any.
    pub stated_end: Option<Timestamp>,
    pub kind: OnKind,
    pub sentence: String,
    pub source: StaySource,
    pub trust: Trust,
    /// How long before this stay its host is woken. `None` means as early as for a window.
    pub lead: Option<Duration>,
    pub guest_elsewhere: Option<GuestElsewhere>,
    /// It is a window that lasts until its backups have ended.
    pub ends_with_backup: bool,
    /// The guests may change in it, so that a backup becomes due.
    pub is_use: bool,
}

/// Where a stay comes from, which decides what takes priority over it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StaySource {
    /// A window or a backup. Quiet hours and all pauses apply.
    Schedule,
    /// A signal or upkeep. Quiet hours apply, but a plain `spot down` does not.
    Demand,
    Lease,
    Booking,
    /// It only delays a power-off, and wakes no host.
    Delay,
    Other,
}

/// A guest that is booked on one host and is still on another. If that one goes off first, the
/// guest stays there, and the booking moves to it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GuestElsewhere {
    pub vmid: Vmid,
    pub host: HostName,
    pub runs: bool,
}

/// How a stay counts when the voters are chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trust {
    /// From this time on, the stay may earn its host a turn with the vote.
    From(Timestamp),
    /// The stay does not get its host the vote, but lets it keep a vote that it has.
    KeepsVote,
    /// A person may switch the host off at any moment: it was switched on manually.
    PowerButton,
    /// The host was rebooted during this stay, which therefore earns it no turn with the vote. It
    /// still gets the vote if it can never go off.
    Rebooted,
    /// The stay has no bearing on the votes.
    Ignored,
}

impl Trust {
    pub const AT_ONCE: Trust = Trust::From(Timestamp::MIN);
}

impl ForeseenStay {
    /// A stay that may end at once, and has no bearing on the votes.
    pub fn open(from: Timestamp, kind: OnKind, sentence: String) -> ForeseenStay {
        ForeseenStay {
            from,
            earliest_end: from,
            latest_end: from + MAX_UNKNOWN_LENGTH,
            kind,
            sentence,
            stated_end: None,
            source: StaySource::Other,
            trust: Trust::Ignored,
            lead: None,
            guest_elsewhere: None,
            ends_with_backup: false,
            is_use: kind.is_use(),
        }
    }

    pub fn end(&self, ending: Ending) -> Timestamp {
        match ending {
            Ending::Early => self.earliest_end,
            Ending::Late => self.latest_end,
        }
    }

    pub(super) fn ending_at(self, until: Option<Timestamp>) -> ForeseenStay {
        let until = until.unwrap_or(Timestamp::MAX);
        ForeseenStay { earliest_end: until, latest_end: until, stated_end: Some(until), ..self }
    }

    /// The stay for a present reason of `host`. `None` for windows and votes, which the
    /// forecast works out by itself.
    pub(super) fn for_reason(
        ctx: &PlanContext<'_>,
        host: &HostName,
        reason: &Reason,
    ) -> Option<ForeseenStay> {
        let is_foreseen = matches!(reason.code, ReasonCode::Window | ReasonCode::Ahead)
            || reason.kind() == OnKind::Vote;
        if is_foreseen {
            return None;
        }

        let trust = if !reason.source.properties().earns_vote || reason.kind() == OnKind::Guests {
            Trust::Ignored
        } else if is_manual(ctx, host, reason) {
            Trust::PowerButton
        } else if was_rebooted_in(ctx, host, reason) {
            Trust::Rebooted
        } else if reason.source == ReasonSource::Postponed {
            Trust::KeepsVote
        } else if reason.until.is_none() || may_end_early(&reason.code) {
            Trust::From(reason.since + SHORTEST_VOTE_TURN)
        } else {
            Trust::From(reason.since)
        };

        let kind = if reason.is_upkeep() { OnKind::Upkeep } else { reason.kind() };
        let open = ForeseenStay::open(beginning(ctx), kind, reason.sentence.clone());
        let source = source_of(reason);
        let stated_end = reason.until.or((source == StaySource::Lease).then_some(Timestamp::MAX));
        let from = reason.since.min(open.from);
        let stay = ForeseenStay { from, trust, source, stated_end, ..open };

        Some(if stay.kind == OnKind::Person || reason.source == ReasonSource::Notice {
            let stay = stay.ending_at(reason.until);
            let early_end = early_end::of_lease(ctx, host, reason).unwrap_or(Timestamp::MAX);
            // The wait for the watchdog begins only after that for the guests.
            let watchdog = watchdog_delay(ctx, host).map(|delay| USE_KNOWN_WITHIN + delay);
            let delay =
                unknown_upkeep(ctx, host, stay.latest_end).max(watchdog.unwrap_or_default());
            ForeseenStay {
                earliest_end: stay.earliest_end.min(early_end),
                latest_end: stay.latest_end.checked_add(delay).unwrap_or(Timestamp::MAX),
                ..stay
            }
        } else if reason.source.properties().follows_measurement && reason.until.is_none() {
            ForeseenStay { latest_end: Timestamp::MAX, ..stay }
        } else if let Some(until) = end_of_watch(ctx, host, reason) {
            ForeseenStay { earliest_end: until, ..stay }
        } else if matches!(reason.code, ReasonCode::Knock | ReasonCode::Signal) {
            ForeseenStay { latest_end: reason.until.unwrap_or(stay.latest_end), ..stay }
        } else {
            stay
        })
    }

    pub(super) fn booked(ctx: &PlanContext<'_>, host: &HostName, lease: &Lease) -> ForeseenStay {
        let sentence = phrase!(REASONS, "booked", by = lease.by);
        let stay = ForeseenStay::open(lease.since, OnKind::Person, sentence).ending_at(lease.until);
        let may_be_suspended = outage::suspension(ctx, host, lease).is_some();

        ForeseenStay {
            earliest_end: if may_be_suspended { stay.from } else { stay.earliest_end },
            source: StaySource::Booking,
            trust: Trust::AT_ONCE,
            guest_elsewhere: GuestElsewhere::of(ctx, host, lease),
            ..stay
        }
    }

    /// The stay for a running scrub or resilver, if the next sleep of `host` would wait for it.
    pub(super) fn for_zfs_scan(
        ctx: &PlanContext<'_>,
        host: &HostName,
        settings: &HostSettings,
    ) -> Option<ForeseenStay> {
        let (pool, kind, _) = ctx.ledger.host(host).upkeep.health.running_scans().next()?;
        if settings.uninhibited.contains(&Inhibitor::Zfs) {
            return None;
        }

        // A scan earns no vote, but a voter that cannot go off is not replaced.
        let is_voter = ctx.ledger.voters.hosts.contains(host);
        let trust = if is_voter { Trust::AT_ONCE } else { Trust::Ignored };
        let sentence = format!("the {kind} of its ZFS pool {pool} is running");
        Some(ForeseenStay {
            trust,
            ..ForeseenStay::open(beginning(ctx), OnKind::Blocked, sentence)
        })
    }

    /// The stay for a guest that is in use now, if the next sleep of `host` would wait for it.
    pub(super) fn for_use(ctx: &PlanContext<'_>, host: &HostName) -> Option<ForeseenStay> {
        let guest =
            awaited_guests(ctx, host).min_by_key(|guest| !use_state(ctx, *guest).is_in_use())?;

        let sentence = phrase!(REASONS, "at_work/guest", guest = guest.vmid);
        let mut stay = ForeseenStay::open(beginning(ctx), OnKind::InUse, sentence);
        if !use_state(ctx, guest).is_in_use() {
            stay.latest_end = ctx.now + USE_KNOWN_WITHIN;
            stay.is_use = false;
        }
        Some(ForeseenStay { trust: Trust::KeepsVote, ..stay })
    }
}

impl GuestElsewhere {
    fn of(ctx: &PlanContext<'_>, holder: &HostName, booking: &Lease) -> Option<GuestElsewhere> {
        let guest = ctx.guest(booking.guest?)?;
        let runs = !guest.phase.is_stopped();
        let is_evacuated = !guest.may_sleep_with_host()
            || guest.preferred_hosts().iter().any(|host| ctx.is_always_on(host));
        if requests::is_host_certain(ctx, holder, booking) || (runs && is_evacuated) {
            return None;
        }

        Some(GuestElsewhere { vmid: guest.vmid, host: guest.host.clone(), runs })
    }
}

/// The guests that are or may be in use, and for which the next sleep of `host` would wait.
pub(in crate::plan) fn awaited_guests<'a>(
    ctx: &PlanContext<'a>,
    host: &HostName,
) -> impl Iterator<Item = Guest<'a>> {
    let waits = !is_next_sleep_overridden(ctx, host);
    ctx.running_on(host).filter(move |guest| {
        waits && use_state(ctx, *guest) != UseState::Unused && waits::delays_sleep(ctx, *guest)
    })
}

/// The end of `reason`, if that waits for a burst of load that the service may have missed. Such a
/// wait lasts for its whole time, however quiet the guest is.
fn end_of_watch(ctx: &PlanContext<'_>, host: &HostName, reason: &Reason) -> Option<Timestamp> {
    if reason.source != ReasonSource::Postponed || reason.used_guest.is_some() {
        return None;
    }

    let watches =
        ctx.running_on(host).filter_map(|guest| burst_watch(ctx, guest, load_record(ctx, guest)));
    watches.map(|(until, _)| until).find(|until| reason.until == Some(*until))
}

/// How long upkeep may delay a sleep that is due `at` that time, if the host has never told what is
/// due. PVE's timers for it fire only at night.
fn unknown_upkeep(ctx: &PlanContext<'_>, host: &HostName, at: Timestamp) -> Duration {
    let has_upkeep = ctx.policy.host(host).is_some_and(|settings| settings.upkeep);
    let is_unread = ctx.ledger.host(host).upkeep.health.zone.is_none();
    let hour = at.to_zoned(ctx.policy.zone().cloned().unwrap_or(TimeZone::UTC)).hour();

    let may_be_due = has_upkeep && is_unread && !HOURS_WITHOUT_UPKEEP.contains(&hour);
    if may_be_due { MAX_UNKNOWN_LENGTH } else { Duration::ZERO }
}

/// A forecast begins at the time of its status, which may be a moment before that of the plan.
pub(super) fn beginning(ctx: &PlanContext<'_>) -> Timestamp {
    ctx.seen.at.civil.min(ctx.now)
}

fn source_of(reason: &Reason) -> StaySource {
    if reason.kind() == OnKind::Schedule {
        StaySource::Demand
    } else if reason.kind() == OnKind::Person
        || matches!(reason.code, ReasonCode::Knock | ReasonCode::Door)
    {
        StaySource::Lease
    } else {
        StaySource::Other
    }
}
