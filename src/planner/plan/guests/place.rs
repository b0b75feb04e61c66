//! Placement: each guest belongs on the first host of its rule's `prefer` that has a reason which
//! brings guests, and will be on for another half hour.
//!
//! A guest that was moved manually stays there until a better host has a newer reason. A guest
//! without a rule belongs where it was last put manually. Memory is a hard limit with a reserve;
//! capacity promised earlier in the same turn counts as taken.

use std::collections::BTreeMap;

use crate::plan::constraints::affinity::{along, partners_may_go};
use crate::plan::placement::capacity::{Candidate, Placement, Promised, first_cause, fit, has_room, place_all};
use crate::plan::constraints::inhibit::backed_up;
use crate::plan::constraints::load::Margin;
use crate::plan::constraints::migratable::{may_arrive, may_ever_go, may_go, migratable};
use super::pacing::migrate;
use super::preempt;
use crate::plan::placement::relief;
use crate::plan::constraints::rules::{asked_since, backoff, may_try_again, waits};
use crate::plan::scene::{Scene, StageOutput};
use super::start::{self, Waiting};
use spot_model::{GuestKind, HostName, RunState, Vmid};
use crate::ledger::StopCause;
use crate::reasons::{Blocked, Guest, May, Not, Source, blocked};
use spot_model::request::{Migration, Move, Request};
use spot_messages::{cause, reason};

/// Guests checked in detail for each target: more than ever begin at once.
const HEADS: usize = 20;

/// Moves every guest that has a better place, and starts every guest that should run. Hosts on
/// their way off are drained as a whole.
pub fn place(scene: &Scene<'_>, promised: &mut Promised) -> StageOutput {
    let moving = scene.in_flight_guests();
    let relieving = relief::leaving(scene, promised);
    let mut part = StageOutput::default();
    let mut preferences: BTreeMap<usize, Vec<Preference<'_>>> = BTreeMap::new();
    let mut starts: BTreeMap<&HostName, Vec<Waiting<'_>>> = BTreeMap::new();
    let mut spare: Vec<Waiting<'_>> = Vec::new();
    for guest in scene.guests() {
        let vmid = guest.vmid;
        if moving.contains(&vmid) {
            continue;
        }
        if !scene.seen.is_member(&guest.host) {
            part.blocked.extend(start::report_host_off(scene, promised, guest));
            continue;
        }
        let runs = guest.status == RunState::Running;
        if scene.left_alone(&guest.host) || runs && scene.leaving(&guest.host) {
            continue;
        }
        let preference = match relieving.get(&vmid) {
            Some(helper) => Some(relieves(guest, helper)),
            None => preference(scene, promised, guest),
        };
        if runs {
            if let Some(preference) = preference {
                let number = guest.rule.map_or(usize::MAX, |rule| scene.policy.rule_number(rule));
                preferences.entry(number).or_default().push(preference);
            }
        } else if let Some(one) =
            start::wanted(scene, guest).filter(|one| one.asked || !guest.preemptible())
        {
            // A guest does not wait for a host that it cannot migrate to. It starts where it is.
            let takes = |host: &HostName| {
                let deadly = may_arrive(scene, vmid, Migration::Live, host).is_err();
                let died = guest.record.stopped().is_some_and(|(_, how)| how == StopCause::Died);
                may_ever_go(scene, guest, host)
                    && has_room(scene, promised, guest, host)
                    && !(died && deadly)
            };
            let better = preference.into_iter().flat_map(|preference| preference.better);
            let better = better.into_iter().find(|(host, _)| takes(host));
            match better.map(|(host, _)| host).or(one.fetch_to.clone()) {
                Some(host) => part.add(start::fetch(scene, promised, &one, &host)),
                None => starts.entry(&guest.seen.host).or_default().push(one),
            }
        } else {
            spare.extend(preempt::wanted(scene, guest));
        }
    }
    for (host, waiting) in starts {
        part.add(start::start(scene, promised, host, waiting));
    }
    part.add(fill(scene, promised, preferences));
    part.add(preempt::start(scene, promised, spare));
    part
}

/// A guest that prefers another host.
struct Preference<'a> {
    guest: Guest<'a>,
    /// Better hosts, the best first, with their rank.
    better: Vec<(HostName, u32)>,
    /// The rank of its present host.
    here: u32,
    /// Whether it leaves because its host is full.
    relieves: bool,
}

impl Preference<'_> {
    /// Why it moves to `host`.
    fn because(&self, host: &HostName) -> String {
        if self.relieves {
            return reason!("pressure", hosts = self.guest.host);
        }
        prefers(self.guest, host)
    }
}

/// Whether a guest prefers another host, and which.
fn preference<'a>(
    scene: &Scene<'a>,
    promised: &Promised,
    guest: Guest<'a>,
) -> Option<Preference<'a>> {
    if guest.pinned() || guest.preemptible() {
        return None;
    }
    let preferred_hosts = guest.preferred_hosts();
    let ranked = || (0u32..).zip(preferred_hosts);
    let here = ranked().find(|(_, host)| **host == guest.host).map(|(rank, _)| rank);
    let here = here.unwrap_or_else(|| u32::try_from(preferred_hosts.len()).unwrap_or(u32::MAX));
    // A guest that was put here manually stays until a newer reason wants it elsewhere.
    let home = guest.record.home.as_ref();
    let put = home.filter(|home| home.host == guest.host).and_then(|home| home.since);
    let news = |host: &HostName| {
        put.is_none_or(|put| scene.reasons(host).iter().any(|reason| reason.since > put))
    };
    let better: Vec<(HostName, u32)> = ranked()
        .filter(|(rank, host)| *rank < here && news(host) && scene.takes(host, guest.vmid))
        .filter(|(_, host)| !unsettles(scene, promised, guest, host))
        .map(|(rank, host)| (host.clone(), rank))
        .collect();
    let first = better.first()?;
    // If an even better host is coming up, the guest waits for it, so that it does not move twice.
    let mut liked_more = ranked().filter(|(rank, _)| *rank < first.1);
    if liked_more.any(|(_, host)| scene.coming(host) && news(host)) {
        return None;
    }
    Some(Preference { guest, here, relieves: false, better })
}

/// Whether a move to a better host would work against the pool.
fn unsettles(scene: &Scene<'_>, promised: &Promised, guest: Guest<'_>, to: &HostName) -> bool {
    let mut brings = scene.reasons(to).iter().filter(|reason| reason.brings(guest.vmid));
    let helps = brings.all(|reason| matches!(reason.source, Source::Pressure { .. }));
    // A guest does not return if that would fill the host and so wake a helper host.
    let fills = || {
        let limited = scene.is_low(to) && scene.policy.limits(to).next().is_some();
        let within = || promised.clone().within_limits(Some(Margin::NONE));
        let candidate = || Candidate::new(guest, vec![(to.clone(), 0)]);
        limited && guest.record.placed.is_some() && fit(scene, &within(), &[candidate()]).is_err()
    };
    relief::helps(scene, &guest.host, to) || helps && relief::rests(scene, guest) || fills()
}

/// A guest that leaves a full host.
fn relieves<'a>(guest: Guest<'a>, helper: &HostName) -> Preference<'a> {
    Preference { guest, here: 1, relieves: true, better: vec![(helper.clone(), 0)] }
}

/// Fills hosts with the guests that prefer them: rule after rule in the policy's order, the guests
/// of one rule as a set.
fn fill<'a>(
    scene: &Scene<'a>,
    promised: &mut Promised,
    preferences: BTreeMap<usize, Vec<Preference<'a>>>,
) -> StageOutput {
    let mut part = StageOutput::default();
    // How many guests of each target were checked in detail. The others wait for their turn, and
    // their configuration is not read before.
    let mut heads: BTreeMap<HostName, usize> = BTreeMap::new();
    for mut preferences in preferences.into_values() {
        preferences.retain_mut(|preference| {
            let may = may_follow(scene, preference);
            part.add(StageOutput::objections(may.as_ref().err()));
            may.is_ok()
        });
        preferences.iter_mut().for_each(|preference| keep_possible(scene, preference));
        for (preference, placements) in improved(scene, promised, &preferences) {
            // Its rule keeps it away from there.
            if matches!(placements, Ok(Placement::Stays)) && kept_apart(scene, preference) {
                continue;
            }
            let placed = placements.and_then(|placement| match placement {
                Placement::At(target) => Ok(target),
                Placement::Stays | Placement::Away => Err(tight(scene, promised, preference)),
            });
            let target = match placed {
                Ok(target) => target,
                Err(why) => {
                    part.add(report_unplaced(scene, preference, why));
                    continue;
                }
            };
            let mut preferred = preference.better.iter().take_while(|(host, _)| *host != target);
            if let Some((better, _)) = preferred.find(|(host, _)| scene.unmeasured(host)) {
                let purpose = Move::Place(preference.guest.vmid, better.clone());
                part.add(StageOutput::moving(purpose, preference.because(better), vec![]));
                continue;
            }
            part.add(carry(scene, &mut heads, preference, target));
        }
    }
    part
}

/// Drops hosts that cannot take the guest while another one may. (The last one stays, so that its
/// obstacle is reported.)
fn keep_possible(scene: &Scene<'_>, preference: &mut Preference<'_>) {
    if preference.better.len() < 2 {
        return;
    }
    let how = match preference.guest.kind {
        GuestKind::Vm => Migration::Live,
        GuestKind::Ct => Migration::Restart,
    };
    let mut possible = preference.better.clone();
    possible.retain(|(host, _)| {
        let never = may_go(scene, preference.guest, how, host).is_err_and(|not| not.lasts());
        !never && may_arrive(scene, preference.guest.vmid, how, host).is_ok()
    });
    if !possible.is_empty() {
        preference.better = possible;
    }
}

/// Reports a guest without a place. While its configuration or the memory of its target is still
/// unknown, the move stays planned instead.
fn report_unplaced(scene: &Scene<'_>, preference: &Preference<'_>, why: Not) -> StageOutput {
    let (vmid, target) = (preference.guest.vmid, preference.better[0].0.clone());
    let unknown = match migratable(scene, preference.guest) {
        Err(Not::Asked) => true,
        Ok(_) => scene.unmeasured(&target),
        Err(_) => false,
    };
    if unknown {
        let because = preference.because(&target);
        return StageOutput::moving(Move::Place(vmid, target), because, vec![]);
    }
    StageOutput::blocked(waits(vmid, &target, why))
}

fn candidate<'a>(scene: &Scene<'a>, preference: &Preference<'a>) -> Candidate<'a> {
    Candidate {
        stays: Some(preference.here),
        along: along(scene, preference.guest, &preference.better[0].0),
        ..Candidate::new(preference.guest, preference.better.clone())
    }
}

/// Where each of them goes. If they do not all fit, each is placed alone.
fn improved<'w, 'a>(
    scene: &Scene<'_>,
    promised: &mut Promised,
    preferences: &'w [Preference<'a>],
) -> Vec<(&'w Preference<'a>, May<Placement>)> {
    let candidates: Vec<Candidate<'_>> =
        preferences.iter().map(|preference| candidate(scene, preference)).collect();
    if let Ok(placements) = place_all(scene, promised, &candidates) {
        return preferences.iter().zip(placements.into_iter().map(Ok)).collect();
    }
    let alone = |candidate: &Candidate<'_>| {
        let placed = place_all(scene, promised, std::slice::from_ref(candidate));
        placed.map_err(first_cause)?.pop().ok_or(Not::Asked)
    };
    preferences.iter().zip(candidates.iter().map(alone)).collect()
}

/// Whether another guest of its `apart` group runs on every better host.
fn kept_apart(scene: &Scene<'_>, preference: &Preference<'_>) -> bool {
    let ours = preference.guest.apart();
    let other = |guest: Guest<'_>| guest.status.may_run() && guest.apart() == ours;
    let mut better = preference.better.iter();
    ours.is_some() && better.all(|(host, _)| scene.guests_on(host).any(other))
}

/// Why a guest stays although a better host is on.
fn tight(scene: &Scene<'_>, promised: &Promised, preference: &Preference<'_>) -> Not {
    let candidate = Candidate { stays: None, ..candidate(scene, preference) };
    let unplaced = fit(scene, promised, &[candidate]).err();
    unplaced.map_or_else(|| Not::never(cause!("memory_needed")), first_cause)
}

/// Plans the migration of a guest, with its request if its turn has come.
fn carry(
    scene: &Scene<'_>,
    heads: &mut BTreeMap<HostName, usize>,
    preference: &Preference<'_>,
    target: HostName,
) -> StageOutput {
    let vmid = preference.guest.vmid;
    let because = preference.because(&target);
    let purpose = Move::Place(vmid, target.clone());
    let ahead = heads.entry(target.clone()).or_default();
    match request(scene, preference.guest, &target, *ahead) {
        Ok(requests) => {
            *ahead += 1;
            StageOutput::moving(purpose, because, requests)
        }
        // The move is wanted, but waits for an answer or for its turn.
        Err(Not::Asked) => StageOutput::moving(purpose, because, vec![]),
        Err(Not::Bound(why)) => StageOutput::blocked(cannot_come(vmid, &target, &why)),
        Err(Not::Yet(why) | Not::Never(why)) => {
            StageOutput::blocked(waits(vmid, &target, why.sentence))
        }
    }
}

/// The request to migrate a guest; none while its configuration is being read.
fn request(
    scene: &Scene<'_>,
    guest: Guest<'_>,
    target: &HostName,
    ahead: usize,
) -> May<Vec<Request>> {
    let vmid = guest.vmid;
    // Guests that `spot` migrates, or that the HA manager moves along, are on their way.
    let others = guest
        .lock
        .as_deref()
        .filter(|_| !guest.locked_by_migration() && !scene.ledger.at_work_on(vmid));
    if let Some(lock) = others {
        return Err(Not::yet(cause!("locked", lock)));
    }
    // A guest that a person asked for does not wait for its backup.
    let last = guest.record.last.as_ref();
    let asked = last.is_some_and(|last| asked_since(scene, vmid, last.at));
    if !asked {
        backed_up(scene, vmid, &guest)?;
    }
    if guest.lock.is_some() || ahead >= HEADS {
        return Err(Not::Asked);
    }
    match migrate(scene, guest, target) {
        // One that waits for an answer counts among the first.
        Err(Not::Asked) => Ok(vec![]),
        request => request.and_then(|it| partners_may_go(scene, guest, target).map(|()| vec![it])),
    }
}

fn cannot_come(vmid: Vmid, host: &HostName, obstacle: &Blocked) -> Blocked {
    blocked!("guest_cannot_come", host, guest = vmid, why = obstacle.sentence)
        .remedy(obstacle.remedy.clone())
}

fn prefers(guest: Guest<'_>, host: &HostName) -> String {
    let ruled = guest.rule.is_some_and(|rule| rule.prefer.contains(host));
    if ruled { cause!("prefers", host) } else { cause!("belongs", host) }
}

/// Removes hosts where a recent migration by restart failed, and says why if none is left.
fn may_follow(scene: &Scene<'_>, preference: &mut Preference<'_>) -> May {
    let (vmid, first) = (preference.guest.vmid, preference.better[0].0.clone());

    preference.better.retain(|(host, _)| may_try_again(scene, vmid, host).is_ok());
    match preference.better.first() {
        Some((host, _)) => backoff(scene, vmid, host),
        None => may_try_again(scene, vmid, &first),
    }
}
