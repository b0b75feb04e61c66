//! Counts the sleeps that one host has missed in a row, and the hours that each cause has cost.
//!
//! A *night* begins when the sleep of a host is due, at whatever time of day, and ends when the host
//! is off or wanted again. Its sleep is missed if a wait runs to its limit, if a cause still holds
//! when the host is wanted again, or if the host stays on for 24 hours.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};
use spot_messages::BlockCode;
use spot_messages::problems::Flag;
use spot_model::Vmid;
use spot_planner::ledger::{OnCause, OnKind, SHORTEST_SLEEP};

use super::demand::{Demand, Obstacle, Use, Want};
use super::loads::JudgedLoad;

/// The owner is warned when a host has missed this many sleeps in a row.
const MISSED_IN_A_ROW: usize = 3;
/// Each such time for which a host is kept on counts as a missed sleep.
const WHOLE_DAY: Duration = Duration::from_hours(24);
/// A sleep that is due within this time of a missed one belongs to the same night, unless a window
/// lies between them. A request or a backup may have split that night.
const SAME_NIGHT_WITHIN: Duration = Duration::from_hours(20);
/// A block disappears from the plan while its answers are read again. It still holds for this long.
const BLOCK_HOLDS_FOR: Duration = Duration::from_mins(10);

/// One turn, as far as it concerns one host. In its functions, no guest stands for the host itself.
pub(super) struct Turn<'a> {
    pub now: Timestamp,
    /// The time since the previous turn.
    pub elapsed: Duration,
    pub demand: Demand,
    pub use_of: &'a dyn Fn(Option<Vmid>) -> Use,
    /// The `at_most` that the owner has set for a guest.
    pub at_most: &'a dyn Fn(Vmid) -> Option<Duration>,
    pub load_of: &'a dyn Fn(Option<Vmid>) -> Option<JudgedLoad>,
    /// Whether a guest has been idle for long, by the thresholds that this load was judged by.
    pub is_long_idle: &'a dyn Fn(Vmid, Option<&JudgedLoad>) -> bool,
}

#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct HostNights {
    night: Option<Night>,
    /// A night that has ended while a use paused. Its sleep is missed if that use goes on.
    undecided: Option<Night>,
    /// What the last sleeps that were missed in a row have cost, the oldest first.
    missed: Vec<Vec<Cost>>,
    last_missed: Option<Timestamp>,
    /// When the last night with a lost sleep began and how it stood, unless a window has been open
    /// since.
    lost_night: Option<(Timestamp, Stage)>,
    /// When the last night began whose sleep was reported as late.
    late_night: Option<Timestamp>,
    slept_on_time: Option<Timestamp>,
    /// How long the host has waited for each guest with `at_most` since it last slept on time.
    waited: BTreeMap<Vmid, Duration>,
    /// When a sleep first waited without a limit for each guest whose use has gone on since.
    awaited_since: BTreeMap<Vmid, Timestamp>,
    /// The earliest of those times, once it is a day ago. It is kept as long as `missed` is.
    overdue_since: Option<Timestamp>,
}

#[derive(Clone, Serialize, Deserialize)]
struct Night {
    began: Timestamp,
    stage: Stage,
    /// How long the host has been kept on without an excuse, since it last missed a sleep.
    kept_on: Duration,
    costs: Vec<Cost>,
    /// What keeps the host on now, each with the time at which it was last seen.
    obstacles: Vec<(Obstacle, Timestamp)>,
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Stage {
    /// The sleep may still be on time, or be missed.
    Open,
    /// The host was wanted again before it could sleep. The night must not count a second time, but
    /// the host may yet go off by itself, as after a request in the middle of a long game.
    Interrupted,
    /// A wait has run to its limit. The night must not count a second time.
    Lost,
    /// A whole day has counted as a missed sleep. The rest is another night if it is long enough.
    AfterWholeDay,
}

/// The time for which one cause has kept a host on.
#[derive(Clone, Serialize, Deserialize)]
struct Cost {
    cause: OnCause,
    time: Duration,
    /// For a use: how the load had behaved when the sleep was missed.
    #[serde(default, rename = "judged_load")]
    load: Option<JudgedLoad>,
    /// For the use of a guest: that guest has been idle for long after the sleep was missed.
    #[serde(default)]
    was_idle_since: bool,
}

/// One cause of the sleeps that were missed in a row.
pub(super) struct MissedBy<'a> {
    pub cause: &'a OnCause,
    /// What it has cost in all.
    pub time: Duration,
    /// For a use: how the load has last behaved.
    pub load: Option<&'a JudgedLoad>,
    /// It was a main cause of each sleep, and has not been absent for long since the first.
    pub is_lasting: bool,
}

/// What of [`HostNights`] is worth a write to the journal when it changes.
#[derive(PartialEq)]
pub(super) struct Revision {
    missed: usize,
    times: [Option<Timestamp>; 4],
    awaited_guests: usize,
    lost_night: Option<(Timestamp, Stage)>,
    night: Option<(Stage, usize)>,
    is_undecided: bool,
    idle_causes: usize,
    whole_hours: u64,
}

impl HostNights {
    pub fn revision(&self) -> Revision {
        let kept_on = self.night.iter().map(|night| night.kept_on);
        let counted: Duration = kept_on.chain(self.waited.values().copied()).sum();
        Revision {
            missed: self.missed.len(),
            times: [self.last_missed, self.late_night, self.slept_on_time, self.overdue_since],
            awaited_guests: self.awaited_since.len(),
            lost_night: self.lost_night,
            night: self.night.as_ref().map(|night| (night.stage, night.obstacles.len())),
            is_undecided: self.undecided.is_some(),
            idle_causes: self.missed.iter().flatten().filter(|cost| cost.was_idle_since).count(),
            whole_hours: counted.as_secs() / 3600,
        }
    }

    pub fn slept_on_time(&self) -> Option<Timestamp> {
        self.slept_on_time
    }

    pub fn has_missed_too_many(&self) -> bool {
        self.missed.len() >= MISSED_IN_A_ROW || self.overdue_since.is_some()
    }

    /// Since when the host has waited for a guest in use, if that is for a day or longer.
    pub fn overdue_since(&self) -> Option<Timestamp> {
        self.overdue_since
    }

    pub fn forget_present_night(&mut self) {
        self.night = None;
        self.undecided = None;
    }

    pub fn forget_missed(&mut self) {
        self.missed.clear();
    }

    pub fn note_late(&mut self) {
        self.late_night = self.night.as_ref().map(|night| night.began).or(self.late_night);
    }

    /// The main causes, if the host has just missed one sleep too many. The first has cost the most.
    pub fn causes_to_report(&self, now: Timestamp) -> Vec<MissedBy<'_>> {
        let is_recent = self.last_missed.is_some_and(|at| now < at + WHOLE_DAY);
        if !self.has_missed_too_many() || !is_recent {
            return Vec::new();
        }

        let mut causes: Vec<MissedBy<'_>> = Vec::new();
        for Cost { cause, .. } in self.missed.iter().rev().flat_map(|costs| main_costs(costs)) {
            if causes.iter().all(|known| !known.cause.is_same_as(cause)) {
                causes.push(self.missed_by(cause));
            }
        }

        // Of two causes that hold together, the intended wait only follows from the other.
        causes.sort_by_key(|by| (Reverse(by.time), block_code(by.cause).has(Flag::IntendedWait)));
        causes
    }

    fn missed_by<'a>(&'a self, cause: &'a OnCause) -> MissedBy<'a> {
        let is_its = |cost: &&Cost| cost.cause.is_same_as(cause);
        let costs = || self.missed.iter().flatten().filter(is_its);

        MissedBy {
            cause,
            time: costs().map(|cost| cost.time).sum(),
            load: costs().rev().find_map(|cost| cost.load.as_ref()),
            is_lasting: self.missed.iter().all(|costs| {
                main_costs(costs).find(is_its).is_some_and(|cost| !cost.was_idle_since)
            }),
        }
    }

    pub fn follow(&mut self, turn: &Turn<'_>) {
        if let Some(mut night) = self.night.take() {
            if night.has_reached_limit(turn.now) {
                self.lose(&mut night, Stage::Lost, turn);
            }
            self.night = Some(night);
        }

        match &turn.demand {
            Demand::Due { obstacles, is_excused } => self.go_on(obstacles, *is_excused, turn),
            Demand::Wanted(_) => {
                if let Some(night) = self.night.take().filter(Night::was_worth_a_sleep) {
                    self.undecided = Some(night);
                }
            }
            Demand::Asleep => self.fall_asleep(turn.now),
            Demand::SentOff => self.note_sent_off(),
            Demand::Unjudged => self.forget_present_night(),
        }

        self.decide(turn);
        self.note_idle_guests(turn);
        self.follow_long_uses(turn);
        if matches!(turn.demand, Demand::Wanted(Want::Window)) {
            self.lost_night = None;
        }
    }

    /// Notes when a guest is still in use a day after a sleep began to wait for it. A window in
    /// between changes nothing.
    fn follow_long_uses(&mut self, turn: &Turn<'_>) {
        self.awaited_since.retain(|guest, _| (turn.use_of)(Some(*guest)) != Use::Over);
        if let Demand::Due { obstacles, .. } = &turn.demand {
            let unlimited = obstacles.iter().filter(|obstacle| obstacle.limit.is_none());
            let uses = unlimited.map(|obstacle| &obstacle.cause).filter(|cause| is_use(cause));
            for guest in uses.filter_map(|cause| cause.guest) {
                self.awaited_since.entry(guest).or_insert(turn.now);
            }
        }

        if self.missed.is_empty() {
            self.overdue_since = None;
        } else if self.overdue_since.is_none() {
            let active = self
                .awaited_since
                .iter()
                .filter(|(guest, _)| (turn.use_of)(Some(**guest)) == Use::Active);
            let earliest = active.map(|(_, since)| *since).min();
            self.overdue_since = earliest.filter(|since| *since + WHOLE_DAY <= turn.now);

            // A whole day shows more of the load than the night in which it was last judged.
            let last_costs = self.missed.last_mut().filter(|_| self.overdue_since.is_some());
            for cost in last_costs.into_iter().flatten().filter(|cost| is_use(&cost.cause)) {
                cost.load = (turn.load_of)(cost.cause.guest).or(cost.load.take());
            }
        }
    }

    fn note_idle_guests(&mut self, turn: &Turn<'_>) {
        let uses = self.missed.iter_mut().flatten().filter(|cost| is_use(&cost.cause));
        for cost in uses.filter(|cost| !cost.was_idle_since) {
            cost.was_idle_since = cost
                .cause
                .guest
                .is_some_and(|guest| (turn.is_long_idle)(guest, cost.load.as_ref()));
        }
    }

    /// Counts one turn in which the sleep is due.
    fn go_on(&mut self, obstacles: &[Obstacle], is_excused: bool, turn: &Turn<'_>) {
        let (mut night, elapsed) = match self.night.take() {
            Some(night) => (night, turn.elapsed),
            None => (self.new_night(turn.now), Duration::ZERO),
        };
        night.update_obstacles(obstacles, is_excused, turn);

        let is_allowed = self.count_allowed_waits(obstacles, elapsed, turn);
        if !is_excused && !is_allowed {
            night.count(obstacles, elapsed);
        }
        if night.kept_on >= WHOLE_DAY {
            self.count_missed(&mut night, turn);
            night.stage = Stage::AfterWholeDay;
            night.began = turn.now;
        }
        self.night = Some(night);
    }

    fn new_night(&self, now: Timestamp) -> Night {
        let same_night = self.lost_night.filter(|(began, _)| now < *began + SAME_NIGHT_WITHIN);
        Night {
            began: now,
            stage: same_night.map_or(Stage::Open, |(_, stage)| stage),
            kept_on: Duration::ZERO,
            costs: Vec::new(),
            obstacles: Vec::new(),
        }
    }

    /// Counts the waits for guests with `at_most`, and returns whether one is still within it.
    fn count_allowed_waits(
        &mut self,
        obstacles: &[Obstacle],
        elapsed: Duration,
        turn: &Turn<'_>,
    ) -> bool {
        let mut is_allowed = false;
        let uses = obstacles.iter().filter(|obstacle| is_use(&obstacle.cause));
        for guest in uses.filter_map(|obstacle| obstacle.cause.guest) {
            let Some(at_most) = (turn.at_most)(guest) else { continue };
            let waited = self.waited.entry(guest).or_default();
            *waited += elapsed;
            is_allowed |= *waited <= at_most;
        }
        is_allowed
    }

    /// Judges a night that has ended because the host is wanted again.
    fn decide(&mut self, turn: &Turn<'_>) {
        let Some(mut night) = self.undecided.take() else { return };
        let state =
            |cause: &OnCause| if is_use(cause) { (turn.use_of)(cause.guest) } else { Use::Active };

        match night.last_causes().map(state).max() {
            // A use may still end before the window opens.
            Some(Use::Active) if !matches!(turn.demand, Demand::Wanted(Want::Soon)) => {
                self.lose(&mut night, Stage::Interrupted, turn);
            }
            Some(Use::Active | Use::Paused) => self.undecided = Some(night),
            Some(Use::Over) | None => self.missed.clear(),
        }
    }

    /// Notes that the sleep of `night` is lost. It counts as missed unless all of it was excused.
    fn lose(&mut self, night: &mut Night, stage: Stage, turn: &Turn<'_>) {
        let counts = match night.stage {
            Stage::Open => !night.kept_on.is_zero(),
            Stage::AfterWholeDay => night.kept_on >= WHOLE_DAY / 2,
            Stage::Interrupted => false,
            Stage::Lost => return,
        };
        if counts {
            self.count_missed(night, turn);
        }

        night.stage = stage;
        self.lost_night = Some((night.began, stage));
    }

    fn count_missed(&mut self, night: &mut Night, turn: &Turn<'_>) {
        let mut costs = std::mem::take(&mut night.costs);
        for cost in costs.iter_mut().filter(|cost| is_use(&cost.cause)) {
            cost.load = (turn.load_of)(cost.cause.guest);
        }
        night.kept_on = Duration::ZERO;

        self.missed.push(costs);
        self.missed.drain(..self.missed.len().saturating_sub(MISSED_IN_A_ROW));
        self.last_missed = Some(turn.now);
    }

    /// A command or signal has switched the host off, which does not show that it would sleep by
    /// itself. The count of missed sleeps starts again if this sleep was not missed, or if the count
    /// has already led to a warning, whose cause the owner may have removed.
    fn note_sent_off(&mut self) {
        let is_on_time = self.night.take().is_some_and(|night| night.stage == Stage::Open);
        if is_on_time || self.has_missed_too_many() {
            self.missed.clear();
        }
    }

    fn fall_asleep(&mut self, now: Timestamp) {
        if self.night.take().is_none_or(|night| night.stage == Stage::Lost) {
            return;
        }

        self.missed.clear();
        self.waited.clear();
        self.lost_night = None;
        // A punctual sleep in the evening shows nothing about one that is late every morning.
        if self.late_night.is_none_or(|began| began + SAME_NIGHT_WITHIN <= now) {
            self.slept_on_time = Some(now);
        }
    }
}

impl Night {
    fn has_reached_limit(&self, now: Timestamp) -> bool {
        self.obstacles.iter().filter_map(|(obstacle, _)| obstacle.limit).any(|limit| limit <= now)
    }

    /// What kept the host on last. If that was a use, the other uses of this night count too, because
    /// guests may be busy in turns.
    fn last_causes(&self) -> impl Iterator<Item = &OnCause> {
        let last = self.obstacles.iter().map(|(obstacle, _)| &obstacle.cause);
        let was_use = last.clone().any(is_use);
        let all = self.costs.iter().map(|cost| &cost.cause);
        last.chain(all.filter(move |cause| was_use && is_use(cause)))
    }

    /// Whether the host was kept on for long enough to have slept, in a night that may still count.
    fn was_worth_a_sleep(&self) -> bool {
        matches!(self.stage, Stage::Open | Stage::AfterWholeDay) && self.kept_on >= SHORTEST_SLEEP
    }

    /// The plan shows no blocks while a backup keeps the host on, so they are taken to hold then.
    fn update_obstacles(&mut self, present: &[Obstacle], is_excused: bool, turn: &Turn<'_>) {
        self.obstacles.retain(|(known, seen)| {
            let still_holds = if is_use(&known.cause) {
                (turn.use_of)(known.cause.guest) != Use::Over
            } else {
                is_excused || turn.now < *seen + BLOCK_HOLDS_FOR
            };
            still_holds && present.iter().all(|other| !other.cause.is_same_as(&known.cause))
        });
        self.obstacles.extend(present.iter().map(|obstacle| (obstacle.clone(), turn.now)));
    }

    /// Causes that hold together each get the whole time, because removing one would save nothing.
    fn count(&mut self, obstacles: &[Obstacle], elapsed: Duration) {
        if !obstacles.is_empty() {
            self.kept_on += elapsed;
        }

        for Obstacle { cause, .. } in obstacles {
            match self.costs.iter_mut().find(|cost| cost.cause.is_same_as(cause)) {
                Some(cost) => {
                    cost.cause.clone_from(cause);
                    cost.time += elapsed;
                }
                None => self.costs.push(Cost {
                    cause: cause.clone(),
                    time: elapsed,
                    load: None,
                    was_idle_since: false,
                }),
            }
        }
    }
}

/// The main causes of one missed sleep: those that have cost at least half as much as the largest.
fn main_costs(costs: &[Cost]) -> impl Iterator<Item = &Cost> {
    let largest = costs.iter().map(|cost| cost.time).max().unwrap_or_default();
    costs.iter().filter(move |cost| cost.time >= largest / 2)
}

/// Whether `cause` is the use of a guest, or the own load of a host.
pub(super) fn is_use(cause: &OnCause) -> bool {
    cause.kind == OnKind::InUse
}

/// The code under which other problems would name this cause.
pub(super) fn block_code(cause: &OnCause) -> BlockCode {
    match cause.kind {
        OnKind::InUse => BlockCode::GuestInUse,
        OnKind::Guests => BlockCode::GuestNeeded,
        _ => cause.code.as_str().into(),
    }
}
