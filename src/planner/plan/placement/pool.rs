//! The pool: what should run, runs on the cheapest hosts that carry it.
//!
//! One question a turn: beside the hosts that are on for reasons of their own, which further ones
//! carry the guests that fit nowhere else? The answer is a reason for each of them. Drains, returns
//! and relief follow from it as from any other reason.

mod calm;
mod cheapest;
mod choice;
mod fetch;
mod night;
mod overflow;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;

use self::calm::{Need, Watch};
use self::choice::Choice;
pub use self::night::Carrier;
use super::capacity::arriving;
use crate::plan::scene::{Scene, Sight, StageOutput};
use crate::plan::state::HostState;
use spot_model::{HostName, Tier};
use crate::reasons::schedule::kept_off;
use crate::reasons::{Brings, Carries, Reason, Source, storage};
use spot_messages::coded;

/// A host whose reasons end sooner is no place to gather guests on, nor worth an exchange.
const LASTS: Duration = Duration::from_hours(2);
/// While hosts carry guests, they are chosen again at this interval …
const CHOSEN_EVERY: Duration = Duration::from_secs(60);
/// … and the outlook for the night at this one.
const FORESEEN_EVERY: Duration = Duration::from_mins(5);
/// While guests move or hosts come up, both stand for this long at most.
const MOVES_WITHIN: Duration = Duration::from_mins(30);

/// What the pool passes from turn to turn. Without it, only its short waits begin anew.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Pool {
    choice: Choice,
    chosen: Option<Timestamp>,
    watches: BTreeMap<HostName, Watch>,
    /// The hosts that will stay on for guests when all windows and leases have ended.
    pub night: Vec<Carrier>,
    foreseen: Option<Timestamp>,
}

/// Gives the hosts that the pool needs their reasons, and notes which others stay on anyway.
pub fn pool(scene: &mut Scene<'_>, before: &Pool) -> (Pool, StageOutput) {
    let measured = measured(scene) && !begins_in_motion(scene, before);
    let pool = Pool { watches: BTreeMap::new(), ..before.clone() };
    let mut pool = if measured { chosen(scene, pool) } else { pool };
    let mut pooled = StageOutput::default();
    let mut reasons = fetch::reasons(scene);
    for (host, settings) in scene.policy.hosts() {
        if settings.tier == Tier::Low || scene.left_alone(host) {
            continue;
        }
        let last = before.watches.get(host);
        let choice = &pool.choice;
        let need = match last {
            // While figures are missing, the previous result is kept.
            Some(last) if !measured => last.need,
            None if overflow::inherited(scene, host) => Some(Need::Room),
            None if !measured => scene.ledger.host(host).spells.open().map(|_| Need::Full),
            Some(_) | None => scene.by(Sight::Last, || need(scene, choice, host)),
        };
        let watch = Watch::after(last, need.filter(|_| !kept_off(scene, host)), scene.now);
        let began = |host: &HostName| scene.ledger.host(host).spells.last().map(|it| it.from);
        let replaced = choice.carriers.keys().any(|other| began(other) > began(host));
        let verdict = calm::judge(scene, host, watch, replaced);
        reasons.extend(verdict.on.map(|on| (host.clone(), reason(scene, choice, host, on))));
        pooled.entries.extend(verdict.entry);
        pooled.blocked.extend(verdict.blocked);
        pool.watches.insert(host.clone(), watch);
    }
    let Choice { held, carriers, .. } = &pool.choice;
    let stays = held.iter().chain(carriers.keys()).filter(|host| !kept_off(scene, host));
    scene.stays = stays.cloned().collect();
    for (host, reason) in reasons {
        scene.add_reason(&host, reason);
    }
    // Storages come last: the hosts that need them are reasons for their servers.
    for server in scene.policy.hosts().keys() {
        if scene.case(server).is_some_and(|case| !case.off_by_command) {
            for reason in storage::reasons(scene, server, &scene.desired) {
                scene.add_reason(server, reason);
            }
        }
    }
    (pool, pooled)
}

/// The choice of hosts, made anew unless the figures are in motion.
fn chosen(scene: &Scene<'_>, mut pool: Pool) -> Pool {
    // A guest on its way counts on two hosts, and a host that comes up has no figures yet.
    let waking = |host| matches!(scene.state(host), HostState::Waking(_));
    let moving = arriving(scene) || scene.desired.keys().any(waking);
    let taken = scene.ledger.policy_taken();
    let lately = |at: Option<Timestamp>, every: Duration| {
        at >= taken && at.is_some_and(|at| (at..at + every).contains(&scene.now))
    };
    let free = free(scene);
    let steady = !pool.choice.carriers.is_empty() && pool.choice.certain;
    let stands =
        moving && lately(pool.chosen, MOVES_WITHIN) || steady && lately(pool.chosen, CHOSEN_EVERY);
    if free.is_empty() {
        (pool.choice, pool.chosen) = (Choice::default(), Some(scene.now));
    } else if !stands || !free.is_subset(&pool.choice.free) {
        let stays = |host: &HostName| scene.lasts(host, LASTS);
        pool.choice = Choice { free, ..scene.by(Sight::Last, || choice::now(scene, stays)) };
        pool.chosen = Some(scene.now);
    }
    if !lately(pool.foreseen, if moving { MOVES_WITHIN } else { FORESEEN_EVERY }) {
        pool.night = scene.by(Sight::Unasked, || night::carriers(scene));
        pool.foreseen = Some(scene.now);
    }
    pool
}

/// Whether the cluster was seen completely, with the memory of every host that has been on for a
/// while.
fn measured(scene: &Scene<'_>) -> bool {
    let mut hosts = scene.seen.hosts.iter();
    let known = |host: &HostName| !scene.open_to_guests(host) || !scene.unmeasured(host);
    scene.seen.whole() && scene.seen.quorate == Some(true) && hosts.all(|(host, _)| known(host))
}

/// Whether the service has started while guests move. Until they have arrived, the hosts that the
/// journal names stay chosen.
fn begins_in_motion(scene: &Scene<'_>, before: &Pool) -> bool {
    let lately = scene.ledger.started.is_some_and(|at| scene.now < at + MOVES_WITHIN);
    before.chosen.is_none() && lately && arriving(scene)
}

/// Hosts that are on without a reason of their own.
fn free(scene: &Scene<'_>) -> BTreeSet<HostName> {
    let hosts = scene.policy.hosts().keys();
    hosts.filter(|host| scene.open_to_guests(host) && !scene.wanted(host)).cloned().collect()
}

/// Why the pool needs `host` at this moment, if it does.
fn need(scene: &Scene<'_>, choice: &Choice, host: &HostName) -> Option<Need> {
    let needed = scene.ledger.host(host).spells.open().is_some();
    // The pool takes over a host that has a reason of its own only when that reason has ended.
    let carries = choice.carriers.contains_key(host) && (needed || !scene.wanted(host));
    let carries = carries.then_some(Need::Room);
    overflow::need(scene, host).or(carries)
}

fn reason(scene: &Scene<'_>, choice: &Choice, host: &HostName, on: calm::On) -> Reason {
    let calm::On { need, since, until } = on;
    let helps = overflow::helps(scene, host);
    let full: Vec<HostName> = helps.flat_map(|when| when.hosts.iter().cloned()).collect();
    if full.is_empty() {
        let said =
            choice.carriers.get(host).map_or_else(|| coded!(REASONS, "pool/room"), Carries::coded);
        return Reason { until, ..Reason::new(Source::Pool, said, since) };
    }
    let hosts = Vec::from_iter(full.iter().map(HostName::as_str)).join(" and ");
    let said = match need {
        Need::Full | Need::Room => coded!(REASONS, "pressure", hosts),
        Need::Lost => coded!(REASONS, "pressure/lost", hosts),
        Need::Past => coded!(REASONS, "pressure/room", hosts),
    };
    Reason {
        until,
        guests: Brings::All,
        ..Reason::new(Source::Pressure { hosts: full }, said, since)
    }
}
