//! How long a host stays on without its vote: whether the vote can be entrusted to it for nothing.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode};
use spot_model::HostName;
use spot_policy::Inhibitor;

use super::overflow::helps;
use crate::plan::constraints::inhibit::untagged;
use crate::plan::context::PlanContext;
use crate::plan::placement::evacuation::stuck;
use crate::reasons::{Reason, ReasonSource};

/// A vote is handed over only for this long or more.
pub const TURN_LASTS: Duration = Duration::from_hours(2);

/// What keeps a host on other than its vote.
#[derive(Clone, Copy, Debug, Default)]
pub struct Stay {
    /// A guest that cannot leave, or the lack of a test wake, keeps it on whatever the time.
    pub for_good: bool,
    /// It stays on for two hours or more, as far as that can be foreseen.
    pub long: bool,
    /// A reason keeps it on for longer than a handover takes.
    pub goes_on: bool,
    /// The same for its power button, with which a person may switch it off at any moment.
    pub manual_goes_on: bool,
    /// It has a reason of its own, however short.
    pub wanted: bool,
    /// When it could go off, if that is known.
    pub until: Option<Timestamp>,
}

impl Stay {
    /// `handover`: how long before its end a voter begins to pass the vote on.
    pub fn of(ctx: &PlanContext<'_>, host: &HostName, handover: Duration) -> Stay {
        let mut stay = Stay::default();
        // A host that may be switched off soon is not trusted for the guest that came up with it.
        let mut settled = true;
        let mut ends = Vec::new();
        let outlasts =
            |until: Option<Timestamp>| until.is_none_or(|until| ctx.waits_until(until - handover));
        for reason in ctx.reasons(host).iter().filter(|reason| is_own(reason)) {
            stay.wanted = true;
            if is_manual(reason) {
                settled = false;
                stay.manual_goes_on |= outlasts(reason.until);
                continue;
            }
            let open = reason.until.is_none() || may_end_early(&reason.code);
            let trusted = !open || reason.since + TURN_LASTS <= ctx.now;
            // Each use moves these ends further.
            let moves = matches!(reason.code, ReasonCode::Door | ReasonCode::AtWork);
            let until = reason.until.filter(|_| !moves);
            let long = until.is_none_or(|until| until >= ctx.now + TURN_LASTS);
            settled &= trusted;
            stay.long |= trusted && long && reason.lasts(ctx.now);
            stay.goes_on |= outlasts(until);
            ends.push(until);
        }
        let helping = ctx.ledger.host(host).on_periods.open();
        if let Some(period) = helping.filter(|_| helps(ctx, host).next().is_some()) {
            (stay.wanted, stay.goes_on) = (true, true);
            stay.long |= period.from + TURN_LASTS <= ctx.now;
            ends.push(None);
        }
        stay.for_good = settled && is_bound(ctx, host);
        stay.long |= stay.for_good || is_inhibited(ctx, host);
        let ends: Option<Vec<Timestamp>> = ends.into_iter().collect();
        stay.until = ends.and_then(|ends| ends.into_iter().max()).filter(|_| !stay.for_good);
        stay
    }
}

/// Whether a reason holds whichever host has the vote.
fn is_own(reason: &Reason) -> bool {
    !matches!(
        reason.source,
        ReasonSource::Votes | ReasonSource::Rescue | ReasonSource::NextVoter | ReasonSource::Notice
    )
}

fn is_manual(reason: &Reason) -> bool {
    matches!(reason.code, ReasonCode::ByHand | ReasonCode::FoundOn | ReasonCode::CameBack)
}

/// Whether such a reason may well end before its `until`, without anybody's command.
pub fn may_end_early(code: &ReasonCode) -> bool {
    use ReasonCode::{AtWork, Door, GuestByHand, Knock, Signal};
    matches!(code, AtWork | Door | GuestByHand | Knock | Signal)
}

/// Whether a host could not go off even without any reason.
fn is_bound(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let Some(settings) = ctx.policy.host(host) else { return false };
    // A guest with windows of its own keeps its host on only until they close.
    let stays = || stuck(ctx, host).and_then(|guest| ctx.guest(guest));
    !ctx.proven(host)
        || !settings.uninhibited.contains(&Inhibitor::StayTag) && untagged(ctx, host).is_err()
        || stays().is_some_and(|guest| !guest.has_schedule())
}

/// Whether an inhibitor has kept a host on for two hours.
fn is_inhibited(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    use BlockCode::{Busy, GuestCannotCome, GuestStays, RestInVain, VotesShort};
    ctx.ledger.blocked.iter().any(|(key, block)| {
        let other =
            matches!(key.code, Busy | GuestCannotCome | GuestStays | RestInVain | VotesShort);
        let lasted = block.since + TURN_LASTS <= ctx.now;
        key.host.as_ref() == Some(host) && key.code.keeps_on() && !other && lasted
    })
}
