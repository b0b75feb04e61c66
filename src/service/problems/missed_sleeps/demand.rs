//! What keeps a host on in one turn, and whether its owner has chosen that or the cluster needs it.

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::problems::Flag;
use spot_messages::{BlockCode, ReasonCode, StateCode};
use spot_model::{HostName, Vmid};
use spot_planner::facts::storages::keeps_server_on;
use spot_planner::facts::{Blocked, Nuance};
use spot_planner::ledger::{OnCause, PausedBy};
use spot_planner::plan::Plan;
use spot_planner::reasons::{DesiredState, Reason, ReasonSource, idle};
use spot_planner::status::HostView;
use spot_planner::status::week::{cause_for_block, cause_for_reason};

use crate::problems::outcomes::{Outcomes, is_kept_on_by_policy};

pub(super) enum Demand {
    /// It has a reason to be on that the owner has chosen or the cluster needs.
    Wanted(Want),
    /// Its sleep is due.
    Due {
        /// What keeps it on; nothing while it goes off.
        obstacles: Vec<Obstacle>,
        /// It would be on anyway for now, for example for a backup or by `keep-awake`.
        is_excused: bool,
    },
    Asleep,
    /// A person or a signal has switched it off, which waits for nothing.
    SentOff,
    /// It is frozen, drained or lost, which says nothing about its sleep.
    Unjudged,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Want {
    /// A window or booking begins soon.
    Soon,
    /// A request, a door, a condition, the quorum, or room for guests.
    Other,
    Window,
}

/// One cause that keeps a host on although its sleep is due.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Obstacle {
    pub cause: OnCause,
    /// When the wait for a guest in use ends at the latest.
    pub limit: Option<Timestamp>,
}

/// How the use of a guest, or the own load of a host, stands.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Use {
    Over,
    /// It is over unless its load returns within `quiet_for`.
    Paused,
    Active,
}

/// What one reason to be on means for the sleep of its host.
#[derive(PartialEq)]
enum Role {
    Wanted(Want),
    /// A backup or upkeep, which interrupts a night without ending it.
    Excuse,
    Obstacle,
    /// The half hour of notice, and the minutes in which a guest is only watched.
    Passing,
}

pub(super) fn of(outcomes: &Outcomes<'_>, view: &HostView) -> Demand {
    let host = &view.name;
    let Some(desired) = outcomes.plan.desired.get(host) else { return Demand::Unjudged };
    if desired.left_alone.is_some() || desired.drained.is_some() || desired.off_for_test_wake {
        return Demand::Unjudged;
    }

    match view.state {
        StateCode::Off if is_sent_off(desired) => Demand::SentOff,
        StateCode::Off => Demand::Asleep,
        StateCode::On | StateCode::Starting | StateCode::ShuttingDown => {
            while_on(outcomes, view, desired)
        }
        _ => Demand::Unjudged,
    }
}

fn is_sent_off(desired: &DesiredState) -> bool {
    desired.paused_by_signal.is_some()
        || desired.pauses.iter().any(|pause| pause.by != PausedBy::Idleness)
}

fn while_on(outcomes: &Outcomes<'_>, view: &HostView, desired: &DesiredState) -> Demand {
    // A host keeps its vote and its guests for as long as its sleep waits for a guest in use.
    let waits = desired.reasons.iter().any(|reason| reason.source == ReasonSource::Postponed);
    let follows_from_wait = |reason: &&Reason| {
        waits && matches!(reason.source, ReasonSource::Votes | ReasonSource::Pool)
    };
    let reasons = desired.reasons.iter().filter(|reason| !follows_from_wait(reason));
    let wants = reasons.filter_map(|reason| match role(reason) {
        Role::Wanted(want) => Some(want),
        Role::Excuse | Role::Obstacle | Role::Passing => None,
    });
    if let Some(want) = wants.max() {
        return Demand::Wanted(want);
    }

    let host = &view.name;
    let blocks = if desired.wanted() { Vec::new() } else { blocks_of(outcomes.plan, host) };
    let serves_storage = blocks
        .iter()
        .any(|block| matches!(block.code, BlockCode::ServesGuests | BlockCode::StorageMounted));
    if serves_storage && serves_host_in_window(outcomes, host) {
        return Demand::Wanted(Want::Other);
    }

    let is_excused = is_kept_on_by_policy(view, outcomes.status)
        || desired.reasons.iter().any(|reason| role(reason) == Role::Excuse)
        || blocks.iter().any(|block| excuses_sleep(block));

    let reasons = desired.reasons.iter().filter(|reason| role(reason) == Role::Obstacle);
    let obstacles = reasons
        .map(|reason| Obstacle { cause: cause_for_reason(host, reason), limit: reason.latest_end })
        .chain(
            blocks
                .into_iter()
                .filter(|block| !excuses_sleep(block))
                .map(|block| Obstacle { cause: cause_for_block(block), limit: None }),
        )
        .collect();
    Demand::Due { obstacles, is_excused }
}

/// Whether another host is on for its window, and needs a storage of `server`. With that window, the
/// owner has chosen the hours of both.
fn serves_host_in_window(outcomes: &Outcomes<'_>, server: &HostName) -> bool {
    let facts = outcomes.facts();
    let is_window =
        |reason: &Reason| matches!(role(reason), Role::Wanted(Want::Window | Want::Soon));
    outcomes
        .plan
        .desired
        .iter()
        .filter(|(user, desired)| facts.may_sleep(user) && desired.reasons.iter().any(is_window))
        .any(|(user, _)| keeps_server_on(facts, user, server))
}

fn role(reason: &Reason) -> Role {
    if reason.is_for_backups_or_upkeep() {
        return Role::Excuse;
    }

    match reason.source {
        ReasonSource::Use | ReasonSource::Postponed if reason.code == ReasonCode::AtWork => {
            let is_measured = reason.used_guest.is_some() || idle::is_own_load(reason);
            if is_measured { Role::Obstacle } else { Role::Passing }
        }
        ReasonSource::NeededGuest => Role::Obstacle,
        ReasonSource::Notice | ReasonSource::Postponed => Role::Passing,
        ReasonSource::Upkeep => Role::Excuse,
        ReasonSource::Window => Role::Wanted(Want::Window),
        ReasonSource::Ahead => Role::Wanted(Want::Soon),
        // `Use` includes a machine whose storage a host needs. If that host is on for no good
        // reason, it is reported itself.
        ReasonSource::Use
        | ReasonSource::AlwaysOn
        | ReasonSource::Signal { .. }
        | ReasonSource::Lease { .. }
        | ReasonSource::Pressure { .. }
        | ReasonSource::Pool
        | ReasonSource::Fetch
        | ReasonSource::Ceph
        | ReasonSource::Rescue
        | ReasonSource::Votes
        | ReasonSource::NextVoter
        | ReasonSource::TestWake => Role::Wanted(Want::Other),
    }
}

/// Everything that blocks the power-off of `host`, the first objection first. A mount is left out
/// while a guest uses a storage of `host`, because that guest must stop before the mount can end.
fn blocks_of<'p>(plan: &'p Plan, host: &HostName) -> Vec<&'p Blocked> {
    let first = plan.block_against_sleep(host);
    let others = plan.blocked.iter().filter(|block| {
        block.host.as_ref() == Some(host) && block.code.keeps_on() && Some(*block) != first
    });

    let mut blocks: Vec<_> = first.into_iter().chain(others).collect();
    if blocks.iter().any(|block| block.code == BlockCode::ServesGuests) {
        blocks.retain(|block| block.code != BlockCode::StorageMounted);
    }
    blocks
}

fn excuses_sleep(block: &Blocked) -> bool {
    block.code.has(Flag::ExcusesSleep) && block.nuance != Some(Nuance::Unread)
}

/// The use of a `guest`, or without one the own load of `host`.
pub(super) fn use_of(plan: &Plan, host: &HostName, guest: Option<Vmid>) -> Use {
    let over_at = match guest {
        Some(guest) => plan.reports.in_use.get(&guest).map(|in_use| in_use.over_at),
        None => plan
            .desired
            .get(host)
            .and_then(|desired| desired.reasons.iter().find(|reason| idle::is_own_load(reason)))
            .map(|reason| reason.until),
    };

    match over_at {
        None => Use::Over,
        Some(Some(_)) => Use::Paused,
        Some(None) => Use::Active,
    }
}
