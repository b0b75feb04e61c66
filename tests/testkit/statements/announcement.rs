//! Whether one announced time was kept.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::{BlockCode, ReasonCode};
use spot_model::request::Request;
use spot_model::{HookPoint, HostName, Vmid};
use spot_planner::ledger::Entry;
use spot_planner::status::{BlockView, HostView, Status};
use spot_sim::{Phase, World};

use super::Turn;
use super::claims::{Claim, Kind};
use super::counts::Excuse;

pub(super) const TOLERANCE: Duration = Duration::from_mins(15);

#[derive(Clone, Copy)]
pub(super) enum Verdict {
    Kept,
    /// The power-off has run into something that `spot` did not know when it named the time.
    Excused(Excuse),
    Broken,
}

pub(super) struct Announcement {
    claim: Claim,
    made: Timestamp,
    /// What kept the host from going off when the time was named.
    known_obstacles: Vec<Obstacle>,
    /// From then on it has reached the owner, if it is still shown.
    pub heard_from: Timestamp,
    pub is_heard: bool,
    /// It has disappeared from the status before its time.
    pub is_withdrawn: bool,
    /// It has had its verdict, or an event has excused it.
    pub is_settled: bool,
}

impl Announcement {
    pub fn new(claim: Claim, heard_from: Timestamp, host: &HostView, turn: &Turn<'_>) -> Self {
        Announcement {
            claim,
            made: turn.world.now(),
            known_obstacles: obstacles(host, &turn.published.status),
            heard_from,
            is_heard: false,
            is_withdrawn: false,
            is_settled: false,
        }
    }

    /// `None` while it is too early to say.
    pub fn verdict(&self, host: &HostView, turn: &Turn<'_>) -> Option<Verdict> {
        let Claim { kind, time, .. } = self.claim;
        let now = turn.world.now();
        let is_on = turn.world.phase(&host.name).is_some_and(Phase::in_cluster);
        // Whether a host obeys is not up to `spot`, so the request counts.
        let is_woken = turn.wakes(&host.name);
        let goes_off = !is_on || turn.powers_off(&host.name);
        let is_near = time <= now + TOLERANCE;
        let is_overdue = time + TOLERANCE < now;

        let has_come = match kind {
            Kind::WakesAt => is_near && (is_woken || is_on),
            Kind::GoesOffAt | Kind::NotifiedOffAt | Kind::OffAfterWindowAt => goes_off,
            Kind::StaysOffUntil => is_near || is_woken,
            Kind::RetriesWakeAt => is_woken || is_on,
            Kind::RetriesSleepAt => goes_off || self.sleep_is_tried(host, turn),
        };
        let may_come_early = matches!(kind, Kind::RetriesWakeAt | Kind::RetriesSleepAt);
        // Nothing is read in advance for these, so `spot` finds most obstacles only when it tries.
        let may_meet_news = matches!(kind, Kind::OffAfterWindowAt | Kind::RetriesSleepAt);

        if has_come {
            let is_in_time = (is_near || may_come_early) && !is_overdue;
            Some(if is_in_time { Verdict::Kept } else { Verdict::Broken })
        } else if may_meet_news
            && time <= now
            && let Some(obstacle) = self.new_obstacle(host, turn, is_overdue)
        {
            Some(Verdict::Excused(obstacle.excuse()))
        } else {
            is_overdue.then_some(Verdict::Broken)
        }
    }

    /// A try can fail before its first request. Then the journal says so, or the status names the
    /// next try once this one is due.
    fn sleep_is_tried(&self, view: &HostView, turn: &Turn<'_>) -> bool {
        let time = self.claim.time;
        let is_declined = turn.entries.iter().any(|stored| {
            matches!(&stored.entry, Entry::PowerOffDeclined { host, .. } if *host == view.name)
        });
        let runs_hook = turn.entries.iter().any(|stored| {
            matches!(&stored.entry, Entry::HookStarted { host, point: HookPoint::BeforeOff, .. } if *host == view.name)
        });
        let names_next_try =
            view.holds.iter().any(|block| block.code.is_retried() && block.until > Some(time));
        let has_failed = time <= turn.world.now() && !self.is_withdrawn && names_next_try;
        let is_later_turn = self.made < turn.world.now();
        has_failed
            || (is_later_turn && (is_declined || runs_hook || empties(&view.name, turn.requests)))
    }

    /// `busy` mostly passes within seconds, so it counts only once the time is overdue.
    fn new_obstacle(&self, host: &HostView, turn: &Turn<'_>, is_overdue: bool) -> Option<Obstacle> {
        obstacles(host, &turn.published.status).into_iter().find(|obstacle| {
            !self.known_obstacles.contains(obstacle)
                && (is_overdue || !matches!(obstacle, Obstacle::Block(BlockCode::Busy, _)))
        })
    }

    pub fn describe(&self, host: &HostView, world: &World) -> String {
        let [time, made] = [self.claim.time, self.made]
            .map(|at| world.zone().to_datetime(at).strftime("%a %H:%M").to_string());
        let why = host.why().map_or("", |reason| &reason.sentence);
        let blocks: Vec<_> = host.holds.iter().map(|block| block.code.as_str()).collect();
        let name = &host.name;
        let state = host.state.word();
        let kind = self.claim.kind;
        format!("{name} {kind:?} {time} (said at {made}), but it is {state}: {why} {blocks:?}")
    }
}

/// What keeps a host from going off.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Obstacle {
    Block(BlockCode, Option<Vmid>),
    /// One of its guests is in use.
    Use,
    /// The cluster needs its vote.
    Vote,
    /// It keeps the vote, because another host has failed to wake.
    NoSuccessor,
    /// Its guests fit on no other host.
    NoRoom,
}

impl Obstacle {
    pub fn excuse(&self) -> Excuse {
        match self {
            Obstacle::Use => Excuse::Use,
            Obstacle::NoSuccessor => Excuse::Fault,
            Obstacle::Block(..) | Obstacle::Vote | Obstacle::NoRoom => Excuse::Obstacle,
        }
    }
}

pub(super) fn obstacles(host: &HostView, status: &Status) -> Vec<Obstacle> {
    let is_named = |block: &BlockView| {
        host.kept_on_by().is_some_and(|reason| reason.code.as_str() == block.code.as_str())
    };
    let own = host
        .holds
        .iter()
        .filter(|block| block.code.keeps_on() || block.code.is_retried() || is_named(block));
    let others = status.holds.iter().filter(|block| {
        let is_of_its_guest = block.guest.is_some_and(|guest| host.guests.contains(&guest));
        (is_of_its_guest && block.code == BlockCode::GuestWaits)
            || block.code.blocks_all()
            || block.code.stops_all_power_offs()
    });
    let mut found: Vec<_> =
        own.chain(others).map(|block| Obstacle::Block(block.code.clone(), block.guest)).collect();

    let is_on_for = |code| host.reasons.iter().any(|reason| reason.code == code);
    if is_on_for(ReasonCode::AtWork) {
        found.push(Obstacle::Use);
    }
    if is_on_for(ReasonCode::Pool) {
        found.push(Obstacle::NoRoom);
    }
    if is_on_for(ReasonCode::Votes) || is_on_for(ReasonCode::Rescue) {
        found.push(Obstacle::Vote);
        if status.holds.iter().any(|block| block.code == BlockCode::WakeFailing) {
            found.push(Obstacle::NoSuccessor);
        }
    }
    found
}

/// Whether one of these requests takes a guest off `host`.
pub(super) fn empties(host: &HostName, requests: &[Request]) -> bool {
    requests
        .iter()
        .filter(|request| request.migrates() || request.stops_guest())
        .any(|request| request.hosts().first() == Some(&host))
}
