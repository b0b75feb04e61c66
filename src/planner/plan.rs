//! The plan: what happens next, worked out from a policy, an observation and the ledger.
//!
//! Pure and total. No input says *what changed*, so normal operation and recovery share one code
//! path. Nothing here acts: the next requests of each move are planned anew every turn, and the
//! gate judges each of them independently. Each stage returns its result as a [`StageOutput`].
//!
//! **Does not know:** clocks, sockets, the gate's clauses, how requests are sent.

pub mod constraints;
pub mod guests;
pub mod hosts;
pub mod placement;
pub mod reports;
mod scene;
mod state;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;

use spot_model::{HostName, Mac, Moment, Observation, Question, Vmid};
use crate::ledger::{Entry, HALF_AN_HOUR, Ledger};
use spot_policy::{Condition, Policy};
use crate::reasons::knock::{Called, watched_macs};
use crate::reasons::{AnnouncedEnd, Blocked, Desired, Facts, May, blocked, schedule, signal};
use spot_model::request::Move;
use spot_model::undertaking::{Stage, Undertaking};
use spot_messages::cause;

use placement::capacity::Promised;
use constraints::rights;
use guests::{pacing, place, preempt, timed};
use hosts::{ahead, power_off, questions, wake, warnings};
use placement::pool;
use reports::{forecast, outage, outcome, overdue};
pub use reports::forecast::Forecast;
pub use hosts::grounds::grounds;
pub use reports::missed::missed;
pub use reports::outcome::GuestOutcome;
pub use placement::pool::{Carrier, Pool};
pub use scene::{PlannedMove, Scene, StageOutput};
pub use state::{Courses, HostState, Sleep, Wake};
pub use hosts::ways::{MEASURED_FOR, unknown_ways};

/// After the last sign of another `spot`, nothing is moved or switched off for this long.
const STRANGER_FOR: Duration = Duration::from_secs(1800);
/// A guest on its target must be reported running within this time; otherwise its placement is
/// dropped.
const ARRIVES_WITHIN: Duration = Duration::from_secs(600);

/// State that is passed from one plan to the next and not stored.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PreviousTurn {
    /// When the last reason of each host ends, as last announced.
    pub ends: BTreeMap<HostName, AnnouncedEnd>,
    pub pool: Pool,
}

/// What happens next, and why the rest does not.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plan {
    /// The reasons and blocks of each host in the policy.
    pub desired: BTreeMap<HostName, Desired>,
    pub courses: Courses,
    /// What follows from them, as of [`Plan::restate`].
    pub states: BTreeMap<HostName, HostState>,
    pub moves: Vec<PlannedMove>,
    /// The planned wakes ahead of the next windows.
    pub ahead: BTreeMap<HostName, ahead::Estimate>,
    /// Journal entries that the plan itself produces.
    pub entries: Vec<Entry>,
    pub blocked: Vec<Blocked>,
    /// Why doors stay closed, by the holders of their leases. The service adds these.
    pub closed_doors: BTreeMap<String, Blocked>,
    /// What hosts on their way off wait for, if they do not go on in this turn.
    pub waits: BTreeMap<HostName, Blocked>,
    /// Guests that cannot migrate when their host sleeps, and what happens to them instead.
    pub forecasts: Vec<Forecast>,
    pub questions: BTreeSet<Question>,
    /// The latest time for the next look, if nothing happens earlier.
    pub revisit_at: Option<Timestamp>,
    /// The earliest time at which the next wake-up packets are due, if this turn's packets are
    /// sent.
    pub next_packets: Option<Timestamp>,
    /// When the planned migrations are expected to have ended.
    pub migrated_at: Option<Timestamp>,
    /// Conditions that do not count yet. A reading that fulfils one begins a turn at once.
    pub awaited: BTreeSet<Condition>,
    /// The addresses that magic packets are listened for.
    pub watched_macs: BTreeMap<Mac, Called>,
    /// Input for the next plan.
    pub ends: BTreeMap<HostName, AnnouncedEnd>,
    pub pool: Pool,
}

impl Plan {
    pub fn revisit(&mut self, at: Timestamp) {
        self.revisit_at = Some(self.revisit_at.map_or(at, |known| known.min(at)));
    }

    /// Finds where each host stands by `ledger`, which may have this turn's requests by now.
    pub fn restate(&mut self, seen: &Observation, ledger: &Ledger, now: Timestamp) {
        self.states = self.courses.states(self.desired.keys(), seen, ledger, now);
    }

    pub fn state(&self, host: &HostName) -> HostState {
        self.states.get(host).copied().unwrap_or(HostState::Unknown)
    }

    /// Whether a move waits for answers.
    pub fn awaits(&self, purpose: &Move) -> bool {
        self.moves.iter().any(|one| one.requests.is_empty() && one.purpose == *purpose)
    }
}

/// The plan for this turn. The order of the stages sets the priorities.
pub fn plan(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    now: Moment,
    before: &PreviousTurn,
) -> Plan {
    let mut scene = scene(policy, seen, ledger, now.civil, before);
    let (pool, pooled) = pool::pool(&mut scene, &before.pool);
    let mut all = questions::ask(&scene).and(warnings::tell(&scene)).and(pooled);
    let wakes = wake::wake(&mut scene);
    all.add(wakes.part);
    let mut plan = Plan { pool, next_packets: wakes.next, ..Plan::default() };
    // Without complete data nothing is moved or switched off. What is under way continues.
    if let Err(not) = may_act(&scene) {
        all.add(StageOutput::objections([&not]));
        plan.courses.sleeping = power_off::begun(&scene);
    } else {
        let (stops, stopping) = timed::stop(&scene);
        all.add(stops);
        scene.stopping = stopping;
        let mut promised = Promised::in_flight(&scene);
        let off = power_off::power_off(&scene, &mut promised);
        all.add(off.part);
        (plan.waits, plan.courses.sleeping) = (off.waits, off.sleeping);
        scene.follow(&plan.courses);
        all.add(place::place(&scene, &mut promised));
        plan.migrated_at = pacing::begin(&scene, &mut all.moves);
        preempt::make_room(&scene, &mut all.moves);
        all.blocked.extend(overdue::tell(&scene, &all));
        all.blocked.extend(outage::tell(&scene, &all.blocked));
        plan.forecasts = forecast::look_ahead(&scene);
        all.entries.extend(ahead::entries(&scene, &all.moves));
        let filling = scene.desired.keys().filter(|host| ahead::filling(&scene, &all.moves, host));
        plan.courses.filling = filling.cloned().collect();
        all.add(unwanted(&scene, &all));
    }
    edges(&scene);
    all.blocked.iter().filter_map(|one| one.until).for_each(|until| _ = scene.before(until));
    plan.ahead = ahead::estimates(&scene);
    (plan.awaited, plan.watched_macs) = (signal::awaited(&scene), watched_macs(&scene));
    (plan.questions, plan.revisit_at) = scene.noted();
    (plan.desired, plan.ends) = (scene.desired, scene.ends);
    (plan.moves, plan.entries, plan.blocked) = (all.moves, all.entries, all.blocked);
    plan.restate(seen, ledger, now.civil);
    plan
}

/// What would happen to each guest of `host` if the host were drained now.
pub fn outcomes(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    now: Moment,
    before: &PreviousTurn,
    host: &HostName,
) -> Vec<(Vmid, GuestOutcome)> {
    let mut scene = scene(policy, seen, ledger, now.civil, before);
    pool::pool(&mut scene, &before.pool);
    wake::wake(&mut scene);
    outcome::outcomes(&scene, host)
}

/// Runs `judge` on a single observation, for commands that have no journal.
pub fn glance<T>(policy: &Policy, seen: &Observation, judge: impl FnOnce(&Scene<'_>) -> T) -> T {
    let mut ledger = Ledger::default();
    for host in seen.hosts.keys() {
        let processor = seen.readiness(host, None).and_then(|(_, it)| it.processor.clone());
        ledger.hosts.entry(host.clone()).or_default().processor = processor;
    }
    judge(&scene(policy, seen, &ledger, seen.at.civil, &PreviousTurn::default()))
}

/// The input of all stages.
fn scene<'a>(
    policy: &'a Policy,
    seen: &'a Observation,
    ledger: &'a Ledger,
    now: Timestamp,
    before: &PreviousTurn,
) -> Scene<'a> {
    let mut facts = Facts::new(policy, seen, ledger, now);
    let fillings = ahead::fillings(&facts);
    facts.leads = ahead::leads(&facts, &fillings);
    Scene::new(facts, fillings, &before.ends)
}

/// Whether anything may be moved or switched off.
fn may_act(scene: &Scene<'_>) -> May {
    if !scene.seen.whole() {
        let gap = scene.seen.gaps.first();
        let what = gap.map_or("the cluster was not seen".into(), ToString::to_string);
        return blocked!("unseen", what).yet();
    }
    if !scene.seen.clock_sound() {
        return blocked!("clock_unsure").yet();
    }
    if let Some((at, what)) = &scene.ledger.stranger {
        scene.not_before(*at + STRANGER_FOR, || blocked!("another_spot", what))?;
    }
    rights::hidden_pool(scene).map_or(Ok(()), |pool| blocked!("pool_hidden", pool).never())
}

/// Open undertakings that are no longer wanted end once they have no request in flight: a running
/// migration is finished, never aborted.
fn unwanted(scene: &Scene<'_>, all: &StageOutput) -> StageOutput {
    let open = scene.ledger.undertakings.values().filter(|one| one.open());
    let over = open.filter(|one| {
        let wanted = all.moves.iter().any(|planned| planned.purpose == one.purpose)
            || arriving(scene, &one.purpose, one.since);
        let ends = |entry: &Entry| matches!(entry, Entry::Progress { id, .. } if *id == one.id);
        let ended = all.entries.iter().any(ends);
        !wanted && !ended && one.in_flight.is_empty()
    });
    let because = |purpose: &Move| {
        let about = |one: &&Blocked| {
            let stays = matches!(purpose, Move::Empty(host) if !scene.wanted(host));
            one.host.as_ref() == Some(purpose.host()) && (one.guest == purpose.guest() || stays)
        };
        let blocked = all.blocked.iter().find(about).map(|one| one.sentence.clone());
        blocked.unwrap_or_else(|| cause!("not_needed"))
    };
    let dropped =
        |one: &Undertaking| StageOutput::ending(one.id, Stage::Dropped, because(&one.purpose));
    over.map(dropped).fold(StageOutput::default(), StageOutput::and)
}

/// Whether a guest has reached its target, and only PVE's report that it runs is missing.
fn arriving(scene: &Scene<'_>, purpose: &Move, since: Timestamp) -> bool {
    let Move::Place(guest, host) = purpose else { return false };
    scene.guest(*guest).is_some_and(|it| it.host == *host) && scene.now < since + ARRIVES_WITHIN
}

/// Notes the next times at which the plan may change by itself.
fn edges(scene: &Scene<'_>) {
    let mut edges: Vec<Timestamp> = signal::turning(scene).into_iter().map(|(at, _)| at).collect();
    edges.extend(scene.seen.signals.values().filter_map(|signal| signal.next_edge(scene.now)));
    for (host, case) in scene.desired.iter().filter(|(host, _)| !scene.is_low(host)) {
        let lead = if scene.ledger.host(host).member { HALF_AN_HOUR } else { scene.lead(host) };
        for opens in schedule::openings(scene, host) {
            edges.extend([opens].into_iter().chain(opens.checked_sub(lead)));
        }
        edges.extend(scene.open(host).iter().filter_map(|one| one.opening.closes));
        edges.extend(case.reasons.iter().filter_map(|reason| reason.until));
        edges.extend(case.paused.as_ref().and_then(|paused| paused.until));
    }
    edges.into_iter().for_each(|at| _ = scene.before(at));
}
