//! How long a host would stay on without the vote. For that time, giving it the vote costs no
//! power.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode};
use spot_model::{HostName, Question};

use super::choice::is_kept_by_tag;
use super::overflow::is_helper;
use crate::facts::hosts::wake_card::is_expected_to_wake;
use crate::facts::{Guest, GuestPhase};
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::may_stop;
use crate::plan::placement::staying::{kept_for_others, only_always_on, stuck_guest};
use crate::reasons::{GuestScope, Reason, ReasonSource, idle};

/// The shortest turn with the vote: a more expensive host gets the vote only if it stays on for
/// this long.
pub const SHORTEST_VOTE_TURN: Duration = Duration::from_hours(2);
/// Two readings of the time of the same boot differ by less than this.
const SAME_BOOT_WITHIN: Duration = Duration::from_mins(1);

/// How long a host is expected to stay on without a vote, from the shortest to the longest.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum ExpectedStay {
    /// It has no reason of its own.
    #[default]
    NoReason,
    /// Its reason ends before another host could have taken the vote over.
    Briefly,
    /// It was switched on manually, or rebooted during its lease, so a person may switch it off at
    /// any moment.
    PowerButton,
    /// Its reason lasts longer than a handover takes, but is not good for two hours.
    BeyondHandover,
    /// It has no reason of its own, but an inhibitor has kept it on for two hours.
    Inhibited,
    /// Its reason lasts for two more hours, or has no known end and has held for two hours.
    TwoHoursOrMore,
    /// A guest that cannot leave, or the lack of a test wake, keeps it on whatever the time.
    Indefinitely,
}

impl ExpectedStay {
    /// Whether it is long enough for a turn with the vote.
    pub fn is_long(self) -> bool {
        self >= ExpectedStay::Inhibited
    }

    pub fn has_reason_besides_vote(self) -> bool {
        !matches!(self, ExpectedStay::NoReason | ExpectedStay::Inhibited)
    }
}

/// What keeps a host on other than its vote.
#[derive(Clone, Copy, Debug, Default)]
pub struct Stay {
    pub expected: ExpectedStay,
    /// When it could go off, if that is known.
    pub until: Option<Timestamp>,
}

impl Stay {
    /// `handover_time`: how long before its end a voter begins to pass the vote on.
    pub fn foresee(ctx: &PlanContext<'_>, host: &HostName, handover_time: Duration) -> Stay {
        let independent_reasons: Vec<&Reason> = ctx
            .reasons(host)
            .iter()
            .filter(|reason| reason.source.properties().earns_vote)
            .collect();
        let helping = stay_as_helper(ctx, host);
        let longest = independent_reasons
            .iter()
            .map(|reason| stay_for(ctx, host, reason, handover_time))
            .chain(helping)
            .max();
        if stays_indefinitely(ctx, host) {
            return Stay { expected: ExpectedStay::Indefinitely, until: None };
        }

        let is_inhibited = is_long_inhibited(ctx, host);
        let expected = match longest {
            Some(_) if is_inhibited => ExpectedStay::TwoHoursOrMore,
            Some(longest) => longest,
            None if is_inhibited => ExpectedStay::Inhibited,
            None => ExpectedStay::NoReason,
        };
        if helping.is_some() {
            return Stay { expected, until: None };
        }

        let ends: Option<Vec<Timestamp>> = independent_reasons
            .into_iter()
            .filter(|reason| !is_manual(ctx, host, reason))
            .map(fixed_end)
            .collect();
        Stay { expected, until: ends.and_then(|ends| ends.into_iter().max()) }
    }
}

/// Whether a host can never go off. A host that was switched on manually, or whose reason may end
/// soon, does not count: a person may switch it off together with the guest that keeps it on.
pub fn stays_indefinitely(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    ctx.reasons(host)
        .iter()
        .filter(|reason| reason.source.properties().earns_vote)
        .all(|reason| !is_manual(ctx, host, reason) && is_trusted(ctx, reason))
        && lasting_obstacle(ctx, host).is_some()
}

/// How long one reason keeps its host on.
fn stay_for(
    ctx: &PlanContext<'_>,
    host: &HostName,
    reason: &Reason,
    handover_time: Duration,
) -> ExpectedStay {
    let end = fixed_end(reason);
    let outlasts_handover = end.is_none_or(|end| ctx.set_timer(end - handover_time).is_running());
    let lasts_two_hours =
        end.is_none_or(|end| end >= ctx.now + SHORTEST_VOTE_TURN) && reason.lasts(ctx.now);

    if is_use_of_stopped_guest(ctx, reason) && can_be_replaced_without_wake(ctx, host) {
        ExpectedStay::Briefly
    } else if is_manual(ctx, host, reason) || was_rebooted_in(ctx, host, reason) {
        if outlasts_handover { ExpectedStay::PowerButton } else { ExpectedStay::Briefly }
    } else if lasts_two_hours && is_trusted(ctx, reason) && !may_soon_be_idle(ctx, host, reason) {
        ExpectedStay::TwoHoursOrMore
    } else if outlasts_handover {
        ExpectedStay::BeyondHandover
    } else {
        ExpectedStay::Briefly
    }
}

/// Whether `reason` is the use of a guest that PVE shows as stopped. Unless that guest starts
/// again, the reason ends soon.
fn is_use_of_stopped_guest(ctx: &PlanContext<'_>, reason: &Reason) -> bool {
    let vmid = match reason.guests {
        GuestScope::Only(vmid) => Some(vmid),
        GuestScope::All | GuestScope::None => reason.used_guest,
    };
    let phase = vmid.and_then(|vmid| ctx.guest(vmid)).map(|guest| guest.phase);

    reason.code == ReasonCode::AtWork
        && phase.is_some_and(|phase| phase.is_stopped() || phase == GuestPhase::Restarting)
}

/// Whether the usual voters are all on, and `host` is not one of them.
fn can_be_replaced_without_wake(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let quorum = &ctx.quorum_hosts;
    let mut usual = quorum.candidates.iter().filter(|voter| quorum.is_usual(voter));
    usual.all(|voter| {
        voter != host && ctx.seen.is_member(voter) && !ctx.ledger.has_begun_power_off(voter)
    })
}

/// The stay of a helper that is on because other hosts are full. Its end is unknown, so it counts
/// as long only when it has lasted for two hours.
fn stay_as_helper(ctx: &PlanContext<'_>, host: &HostName) -> Option<ExpectedStay> {
    let period = ctx.ledger.host(host).on_periods.open()?;
    if !is_helper(ctx, host) {
        return None;
    }

    let has_helped_for_long = ctx.set_timer(period.from + SHORTEST_VOTE_TURN).has_expired();
    Some(if has_helped_for_long {
        ExpectedStay::TwoHoursOrMore
    } else {
        ExpectedStay::BeyondHandover
    })
}

/// The end of a reason. `None` if it has none, or if each further use postpones it.
fn fixed_end(reason: &Reason) -> Option<Timestamp> {
    let moves_with_use = matches!(reason.code, ReasonCode::Door | ReasonCode::AtWork);
    if moves_with_use { None } else { reason.until }
}

/// Whether a reason can be relied on for a turn with the vote. One that may end at any time must
/// first have held for two hours.
fn is_trusted(ctx: &PlanContext<'_>, reason: &Reason) -> bool {
    let is_open = reason.until.is_none() || may_end_early(&reason.code);
    !is_open || ctx.set_timer(reason.since + SHORTEST_VOTE_TURN).has_expired()
}

/// Whether `reason` is a window that idleness can end, and has not kept `host` on for two hours yet.
fn may_soon_be_idle(ctx: &PlanContext<'_>, host: &HostName, reason: &Reason) -> bool {
    if !idle::can_end_window(ctx, host, reason) {
        return false;
    }

    // Quiet hours or a pause may have kept the host off for the first hours of the window.
    let since = ctx.ledger.host(host).came_up.map_or(reason.since, |up| up.max(reason.since));
    ctx.set_timer(since + SHORTEST_VOTE_TURN).is_running()
}

/// Whether `reason` comes from the power button of `host`, or from its use after that. Whoever uses
/// a host like a PC also switches it off without telling `spot`.
pub(in crate::plan) fn is_manual(ctx: &PlanContext<'_>, host: &HostName, reason: &Reason) -> bool {
    if matches!(reason.code, ReasonCode::GuestByHand | ReasonCode::AtWork) {
        return reason.source == ReasonSource::Use && !ctx.ledger.host(host).woken;
    }

    matches!(reason.code, ReasonCode::ByHand | ReasonCode::FoundOn | ReasonCode::CameBack)
}

/// Whether `reason` is a lease during which its host has rebooted. Somebody works on it then, and
/// each further reboot of a voter would cost the cluster its quorum.
pub fn was_rebooted_in(ctx: &PlanContext<'_>, host: &HostName, reason: &Reason) -> bool {
    let record = ctx.ledger.host(host);
    matches!(reason.source, ReasonSource::Lease { .. })
        && record
            .came_up
            .zip(record.booted)
            .is_some_and(|(came_up, booted)| booted > reason.since.max(came_up + SAME_BOOT_WITHIN))
}

/// Whether a reason with this `code` may well end before its `until`, without a command.
pub fn may_end_early(code: &ReasonCode) -> bool {
    use ReasonCode::{AtWork, Door, GuestByHand, Knock, Signal};
    matches!(code, AtWork | Door | GuestByHand | Knock | Signal)
}

/// Why a host could not go off even without any reason to be on.
pub enum LastingObstacle<'a> {
    /// It might not wake again.
    UnreliableWake,
    StayTag,
    /// This guest can neither move nor be stopped.
    StuckGuest(Guest<'a>),
    /// The policy says that something elsewhere needs one of its guests.
    NeededGuest,
}

pub fn lasting_obstacle<'a>(ctx: &PlanContext<'a>, host: &HostName) -> Option<LastingObstacle<'a>> {
    let settings = ctx.policy.host(host)?;
    if !is_expected_to_wake(ctx, host) {
        return Some(LastingObstacle::UnreliableWake);
    }
    if is_kept_by_tag(ctx, host, settings) {
        return Some(LastingObstacle::StayTag);
    }

    let guest = ctx.guest(stuck_guest(ctx, host)?)?;
    // A guest with windows of its own keeps its host on only until they close, unless another
    // one needs it.
    if guest.has_schedule() || may_stop(ctx, guest) {
        kept_for_others(ctx, host, &only_always_on).map(|_| LastingObstacle::NeededGuest)
    } else {
        Some(LastingObstacle::StuckGuest(guest))
    }
}

/// Whether an inhibitor has kept a host on for two hours.
fn is_long_inhibited(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    use BlockCode::{Busy, CephRecovery, GuestStays, RestInVain, VotesShort, ZfsScan};
    // A host whose API fails only seems inhibited, and a vote would hide that fault.
    let host_questions = [Question::Ceph(host.clone()), Question::Pools(host.clone())];
    if host_questions.iter().all(|question| ctx.seen.gap(question).is_some()) {
        return false;
    }

    ctx.ledger.blocked.iter().any(|(key, block)| {
        let is_no_inhibitor = matches!(
            key.code,
            Busy | CephRecovery | GuestStays | RestInVain | VotesShort | ZfsScan
        );
        let inhibits = key.host.as_ref() == Some(host) && key.code.keeps_on() && !is_no_inhibitor;
        inhibits && ctx.set_timer(block.since + SHORTEST_VOTE_TURN).has_expired()
    })
}
