//! Calm: a host is woken for the pool only when the lack of room has lasted, and its guests are
//! gathered elsewhere only when room is expected to last.
//!
//! How long room lasts is learned for each time of day, from the last two weeks. A host is started
//! for the pool at most `starts_a_day` times.

use std::time::Duration;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use spot_model::HostName;
use crate::ledger::Entry;
use crate::plan::scene::Scene;
use crate::plan::state::HostState;
use crate::reasons::schedule::kept_off;
use crate::reasons::{Blocked, blocked};

/// A host is woken to replace a dearer one when that has been possible for this long.
const EXCHANGE_AFTER: Duration = Duration::from_mins(5);
/// Room counts when it has lasted for this long. If it is expected to last, guests move then.
const SETTLES: Duration = Duration::from_mins(10);
/// Room that usually lasts this long is worth moving guests and another start.
const WORTH_IT: Duration = Duration::from_hours(2);
/// Otherwise it must outlast a lunch break, and the usual break by a few minutes.
const A_BREAK: Duration = Duration::from_mins(65);
const LONGER_BY: Duration = Duration::from_mins(5);

/// Why the pool needs a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// The other hosts are full.
    Full,
    /// Guests would have no room without it.
    Room,
    /// The helper was lost, and its guests wait for it.
    Lost,
    /// The other hosts have had room again for a short time.
    Past,
}

/// Whether a host is needed, and since when without a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Watch {
    pub need: Option<Need>,
    since: Timestamp,
}

impl Watch {
    pub fn after(last: Option<&Watch>, need: Option<Need>, now: Timestamp) -> Watch {
        let same = last.filter(|last| last.need.is_some() == need.is_some());
        Watch { need, since: same.map_or(now, |last| last.since.min(now)) }
    }
}

/// A host is on for the pool.
pub struct On {
    pub need: Need,
    pub since: Timestamp,
    pub until: Option<Timestamp>,
}

#[derive(Default)]
pub struct Verdict {
    pub on: Option<On>,
    pub entry: Option<Entry>,
    pub blocked: Option<Blocked>,
}

/// Decides whether `host` is on for the pool. `replaced` says that another host has begun to carry
/// guests since this one did.
pub fn judge(scene: &Scene<'_>, host: &HostName, watch: Watch, replaced: bool) -> Verdict {
    match watch.need {
        Some(need) => needed(scene, host, need, watch.since),
        None => spared(scene, host, watch.since, replaced),
    }
}

fn needed(scene: &Scene<'_>, host: &HostName, need: Need, since: Timestamp) -> Verdict {
    let on = |since| Some(On { need, since, until: None });
    if let Some(spell) = scene.ledger.host(host).spells.open() {
        return Verdict { on: on(spell.from), ..Verdict::default() };
    }
    let is_on = is_on(scene, host);
    let waits = match need {
        Need::Full if !stayed(scene, host) => scene.policy.helps(host).map(|when| when.lasts).min(),
        Need::Room if !is_on => Some(EXCHANGE_AFTER),
        Need::Full | Need::Room | Need::Lost | Need::Past => None,
    };
    if waits.is_some_and(|waits| scene.before(since + waits)) {
        return Verdict::default();
    }
    if !is_on && !may_start(scene, host) {
        let starts = scene.policy.host(host).map_or(0, |settings| settings.starts_a_day);
        let blocked = blocked!("starts_a_day", host, starts).until(day(scene, scene.now).1);
        return Verdict { blocked: Some(blocked), ..Verdict::default() };
    }
    Verdict {
        on: on(scene.now),
        entry: Some(Entry::PoolNeeds { host: host.clone() }),
        blocked: None,
    }
}

fn spared(scene: &Scene<'_>, host: &HostName, since: Timestamp, replaced: bool) -> Verdict {
    let Some(spell) = scene.ledger.host(host).spells.last() else { return Verdict::default() };
    let room = spell.until.unwrap_or(since);
    let helps = scene.policy.helps(host).next().is_some();
    let stays = is_on(scene, host) && !kept_off(scene, host) && (helps || !replaced);
    let until = Some(gathers_at(scene, host, room)).filter(|until| stays && scene.before(*until));
    let over = spell.until.is_none() && (until.is_none() || !scene.before(room + SETTLES));
    // If the host has been off since that period, it is now on for another reason.
    let since = spell.from;
    let until = until.filter(|_| spell.until.is_none() || stayed(scene, host));
    Verdict {
        on: until.map(|until| On { need: Need::Past, since, until: Some(until) }),
        entry: over.then(|| Entry::PoolSpares { host: host.clone(), since: room }),
        blocked: None,
    }
}

/// When the guests of `host` are gathered elsewhere, if they have had room there since `room`.
fn gathers_at(scene: &Scene<'_>, host: &HostName, room: Timestamp) -> Timestamp {
    // Only a helper would be woken again.
    if scene.policy.helps(host).next().is_none() {
        return room + SETTLES;
    }
    let usual = scene.ledger.host(host).spells.usual_break(room);
    // A host that has used its last start of the day could not be woken again, so it counts as
    // needed until the day ends.
    let (began, ends) = day(scene, room);
    let needed = if starts_left(scene, host, began) { room + WORTH_IT } else { ends };
    match usual {
        Some(usual) if room + usual >= needed => room + SETTLES,
        Some(_) | None if needed == ends => ends.max(room + A_BREAK),
        Some(_) | None => room + A_BREAK.max(usual.unwrap_or_default() + LONGER_BY),
    }
}

/// Whether a host is on for the pool, or has waited since then for room to last.
pub fn stayed(scene: &Scene<'_>, host: &HostName) -> bool {
    let record = scene.ledger.host(host);
    record.spells.last().is_some_and(|spell| {
        spell.until.is_none_or(|room| {
            let same_boot = record.member && record.came.is_some_and(|came| came <= room);
            same_boot && scene.now < gathers_at(scene, host, room)
        })
    })
}

/// Whether a host may be started for the pool today.
pub fn may_start(scene: &Scene<'_>, host: &HostName) -> bool {
    starts_left(scene, host, day(scene, scene.now).0)
}

fn starts_left(scene: &Scene<'_>, host: &HostName, since: Timestamp) -> bool {
    let most = scene.policy.host(host).map_or(0, |settings| settings.starts_a_day);
    scene.ledger.host(host).spells.starts_since(since) < most as usize
}

fn is_on(scene: &Scene<'_>, host: &HostName) -> bool {
    let state = scene.state(host);
    state.serves() || matches!(state, HostState::Waking(_) | HostState::Unknown)
}

/// When the owner's day around `at` begins and ends.
fn day(scene: &Scene<'_>, at: Timestamp) -> (Timestamp, Timestamp) {
    let zone = scene.policy.zone().cloned().unwrap_or(TimeZone::UTC);
    let begins = at.to_zoned(zone).start_of_day().ok();
    let ends = begins.as_ref().and_then(|begins| begins.tomorrow().ok());
    let instant = |edge: Option<jiff::Zoned>| edge.map_or(at, |edge| edge.timestamp());
    (instant(begins), instant(ends))
}
