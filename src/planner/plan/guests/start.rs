//! Starts: which stopped guests are started. These are the guests that ran when their host went
//! off, those stopped by `spot`, and those that a person asked for. What was stopped manually stays
//! off.
//!
//! They start in PVE's own order (`startup: order=,up=`): one order number after the other, with
//! each guest's delay before the next. PVE's own start of `onboot` guests goes first, because ours
//! would only run into its locks. A guest that a person asked for does not wait for its turn.

use std::time::Duration;

use jiff::Timestamp;

use crate::plan::constraints::affinity::along;
use crate::plan::placement::capacity::{Candidate, Promised, first_cause, has_room, place_all};
use crate::plan::constraints::cards;

use super::pacing::migrate;
use crate::plan::constraints::rules::{backoff, unlocked, waits};
use crate::plan::scene::{Scene, StageOutput};
use super::stopping::startup_order;
use spot_model::{HostName, Question, REPORTED_WITHIN, RunState, Vmid, What};
use crate::ledger::{GuestState, StopCause, Tried};
use crate::reasons::{Blocked, Brings, Guest, May, Not, timed};
use spot_model::request::{Move, Request};
use spot_messages::cause;

/// A host that has been up for this long without a `startall` task will not run one.
const STARTALL_BEGINS_WITHIN: Duration = Duration::from_secs(900);
/// The longest `startup: up=` delay that is taken into account.
const LONGEST_DELAY: Duration = Duration::from_secs(3600);
/// How often a host is asked whether PVE has finished its own starts, while a guest waits for it.
const STARTALL_AGAIN: Duration = Duration::from_secs(2);
/// How many guests with the same order number are started at once on one host, as in PVE's own bulk
/// calls.
const STARTS_AT_ONCE: usize = 4;

/// A stopped guest that should run.
pub struct Waiting<'a> {
    pub guest: Guest<'a>,
    /// A person asked for it by its number.
    pub asked: bool,
    /// The host it moves to first, if it cannot or need not run on its present one.
    pub fetch_to: Option<HostName>,
}

/// Whether a stopped guest should be started now.
pub fn wanted<'a>(scene: &Scene<'_>, guest: Guest<'a>) -> Option<Waiting<'a>> {
    if guest.status != RunState::Stopped || timed::down(scene, guest).is_some() {
        return None;
    }
    let record = guest.record;
    let (last, should_run) = (record.last.as_ref(), scene.should_run(guest));
    // A person has asked for it since it stopped.
    let asks = |host: &HostName| {
        scene.reasons(host).iter().any(|reason| {
            let newer = last.is_none_or(|last| reason.since > last.at) || record.should_run();
            reason.guests == Brings::Only(guest.vmid) && newer
        })
    };
    let asked = scene.desired.keys().find(|host| asks(host));
    if let Some(host) = asked.filter(|host| scene.open_to_guests(host)) {
        let fetch_to = (*host != guest.host).then(|| host.clone());
        return Some(Waiting { guest, asked: true, fetch_to });
    }
    if asked.is_some() || !should_run {
        return None;
    }
    let host = &guest.host;
    let case = scene.case(host)?;
    let how = record.stopped().map(|(_, how)| how);
    let with_host = matches!(how, Some(StopCause::WithHost | StopCause::ByPolicy));
    let this_boot = last.is_some_and(|last| Some(last.at) >= scene.ledger.host(host).came);
    let gave_way = how == Some(StopCause::ByPolicy) && cards::left_over(scene, guest);
    let stopped_here = (with_host || this_boot || guest.clocked()) && !gave_way;
    // A guest that was stopped for a migration that failed is started again, and so keeps its host
    // on.
    let moved_in_vain = record.failures.get(&Tried::Restart).is_some_and(|failed| {
        let elsewhere = failed.to.as_ref().is_some_and(|to| to != host);
        elsewhere && scene.now < failed.until(Tried::Restart)
    });
    // If the host stays on, the guests that were stopped there are started again.
    let starts = case.wanted() && case.brings_guests()
        || (!scene.leaving(host) || moved_in_vain) && stopped_here;
    let open = scene.open_to_guests(host);
    let fetch_to = elsewhere(scene, guest);
    let starts = (starts || fetch_to.is_some()) && open;
    starts.then_some(Waiting { guest, asked: false, fetch_to })
}

/// A guest that did not start on the host `spot` moved it to goes back, or to the next host it
/// prefers.
fn elsewhere(scene: &Scene<'_>, guest: Guest<'_>) -> Option<HostName> {
    let record = guest.record;
    let placed = record.placed.as_ref().filter(|placed| placed.to == guest.host)?;
    // After a second move it is not moved again.
    let restarted = record
        .failures
        .get(&Tried::Restart)
        .is_some_and(|failed| failed.to.as_ref() == Some(&guest.host) && failed.at >= placed.at);
    let died =
        record.stopped().filter(|(last, how)| *how == StopCause::Died && last.at >= placed.at);
    if !restarted && died.is_none() || guest.pinned() || guest.lock.is_some() {
        return None;
    }
    let mut others = guest.preferred_hosts().iter().filter(|host| **host != guest.host);
    let other = others.find(|host| scene.takes_in(host));
    // A container returns to the host where it ran, even if that host was about to sleep.
    let open = |host: &HostName| restarted && scene.open_to_guests(host);
    let back = Some(&placed.from).filter(|host| scene.takes_in(host) || open(host));
    other.or(back).cloned()
}

/// Reports a guest that should run and whose host is off, while another host that it prefers is on:
/// `spot` cannot fetch a guest from a host that is off.
pub fn report_host_off(
    scene: &Scene<'_>,
    promised: &Promised,
    guest: Guest<'_>,
) -> Option<Blocked> {
    let (vmid, host) = (guest.vmid, &guest.host);
    if !scene.should_run(guest) || guest.preemptible() || scene.coming(host) {
        return None;
    }
    if guest.clocked() {
        let off = cause!("off", command = cause!("remedy/up_guest", vmid));
        return Some(waits(vmid, host, cause!("window_open", host, off)));
    }
    if guest.pinned() {
        return None;
    }
    let mut others = guest.preferred_hosts().iter();
    let on =
        others.find(|other| scene.takes(other, vmid) && has_room(scene, promised, guest, other))?;
    let named = guest.rule.is_some_and(|rule| rule.prefer.contains(host));
    let command = if named { cause!("remedy/up_guest", vmid) } else { cause!("remedy/up", host) };
    let wake_failed = scene.ledger.host(host).failure(Tried::Wake).is_some();
    let off = if wake_failed { cause!("off/failing") } else { cause!("off", command) };
    let why = cause!("lies_off", on, host, off);
    Some(waits(vmid, host, why))
}

/// Moves a stopped guest to the host where it will start.
pub fn fetch(
    scene: &Scene<'_>,
    promised: &mut Promised,
    one: &Waiting<'_>,
    host: &HostName,
) -> StageOutput {
    let purpose = Move::Place(one.guest.vmid, host.clone());
    let because = if one.asked { cause!("step/asked") } else { cause!("step/belongs") };
    let guest = one.guest;
    if let Err(not) = may_start(scene, guest) {
        return StageOutput::objections([&not]);
    }
    let request = migrate(scene, guest, host);
    let why = match request.and_then(|it| room(scene, promised, guest, host).map(|()| it)) {
        Ok(request) => return StageOutput::moving(purpose, because, vec![request]),
        Err(not) if not == Not::Asked || scene.unmeasured(host) => {
            return StageOutput::moving(purpose, because, vec![]);
        }
        Err(Not::Bound(Blocked { sentence, remedy, .. })) => {
            cause!("stopped_there", sentence, from = guest.host, remedy)
        }
        Err(not) => not.to_string(),
    };
    StageOutput::blocked(waits(guest.vmid, host, why))
}

/// Starts the guests on `host` that should run there.
pub fn start(
    scene: &Scene<'_>,
    promised: &mut Promised,
    host: &HostName,
    waiting: Vec<Waiting<'_>>,
) -> StageOutput {
    let mut part = StageOutput::default();
    let mut able: Vec<(u32, Waiting<'_>)> = Vec::new();
    for one in waiting {
        let vmid = one.guest.vmid;
        let place = Move::Place(vmid, host.clone());
        // The guest's configuration must be read first: it has the start order and the devices that
        // the guest needs.
        if !read(scene, vmid, host) || !cards::known(scene, vmid, host) || begun(scene, one.guest) {
            part.add(StageOutput::moving(place, cause!("step/reads"), vec![]));
            continue;
        }
        match may_start(scene, one.guest) {
            Err(not) => {
                // Its memory stays reserved.
                let _kept = room(scene, promised, one.guest, host);
                part.add(StageOutput::objections([&not]));
            }
            Ok(()) => able.push((if one.asked { 0 } else { startup_order(scene, vmid) }, one)),
        }
    }
    able.sort_by_key(|(order, one)| (*order, one.guest.vmid));
    // The host's figures are missing, or count a starting guest in addition to its promised memory.
    let unclear = scene.unmeasured(host) || scene.starting(host).next().is_some();
    // A guest without room does not delay the others.
    able.retain(|(_, one)| match room(scene, &mut promised.clone(), one.guest, host) {
        Err(why) if !unclear => {
            part.add(StageOutput::blocked(waits(one.guest.vmid, host, why)));
            false
        }
        Ok(()) | Err(_) => true,
    });
    let known = startall_over(scene, host).is_some();
    if !able.is_empty() && !known {
        scene.ask(Question::Readiness(host.clone()));
    }
    let begin = if known { turn(scene, host, &able) } else { 0 };
    let mut delayed = false;
    for (at, (_, one)) in able.iter().enumerate() {
        let begins = at < begin && !delayed;
        let has_room = room(scene, promised, one.guest, host).is_ok();
        let (guest, kind) = (one.guest.vmid, one.guest.kind);
        let start = Request::StartGuest { guest, kind, host: host.clone() };
        let requests = if begins && has_room { vec![start] } else { vec![] };
        delayed |= begins && delay(scene, guest) > Duration::ZERO;
        let because = match (one.asked, one.guest.clocked()) {
            (true, _) => cause!("step/asked"),
            (false, true) => cause!("step/window"),
            (false, false) => cause!("step/ran"),
        };
        part.add(StageOutput::moving(Move::Place(guest, host.clone()), because, requests));
    }
    part
}

/// Whether the configuration of a guest on `host` is known; if not, it is asked for. It cannot be
/// read while the host is off.
fn read(scene: &Scene<'_>, vmid: Vmid, host: &HostName) -> bool {
    let ready = scene.ledger.host(host).ready;
    let known = scene.seen.answers.get(&Question::Guest(vmid));
    let read = known.is_some_and(|it| it.answer.is_ok() || Some(it.asked.civil) >= ready);
    if !read {
        scene.ask_facts(vmid);
    }
    read
}

/// Whether a guest was started a moment ago, which PVE's report does not show yet.
fn begun(scene: &Scene<'_>, guest: Guest<'_>) -> bool {
    let start = scene.seen.start_of(guest.vmid, guest.record.last.as_ref().map(|last| last.at));
    start.is_some_and(|task| scene.before(task.ended_at.unwrap_or(task.started) + REPORTED_WITHIN))
}

/// `startup: up=`: the delay before the next guest starts.
fn delay(scene: &Scene<'_>, vmid: Vmid) -> Duration {
    let told = scene.seen.guest_facts(vmid).and_then(|facts| facts.startup_seconds);
    Duration::from_secs(told.unwrap_or(0).into())
}

/// How many guests from the front may start now: those with the same order number, or none while an
/// earlier one is starting or its delay runs.
fn turn(scene: &Scene<'_>, host: &HostName, able: &[(u32, Waiting<'_>)]) -> usize {
    let Some((first, one)) = able.first() else { return 0 };
    if one.asked {
        return able.iter().take_while(|(_, one)| one.asked).count();
    }
    let mut starting = 0;
    for guest in scene.starting(host) {
        starting += 1;
        if !read(scene, guest, host)
            || startup_order(scene, guest) < *first
            || delay(scene, guest) > Duration::ZERO
        {
            return 0;
        }
    }
    for (vmid, record) in &scene.ledger.guests {
        let lately = |at: Timestamp| scene.now < at + LONGEST_DELAY;
        let started = record.runs().filter(|last| last.host == *host && lately(last.at));
        let Some(last) = started else { continue };
        let delay = delay(scene, *vmid);
        let waits = delay > Duration::ZERO && scene.before(last.at + delay);
        if waits || !read(scene, *vmid, host) {
            return 0;
        }
    }
    let alike = able.iter().take_while(|(order, _)| order == first).count();
    alike.min(STARTS_AT_ONCE.saturating_sub(starting))
}

/// An unavailable storage on `host` that the guest needs: a start without it would only fail.
fn missing_storage<'a>(scene: &'a Scene<'_>, vmid: Vmid, host: &HostName) -> Option<&'a str> {
    let facts = scene.seen.guest_facts(vmid)?;
    let here = scene.seen.storages.iter().filter(|storage| storage.host == *host);
    let mut missing =
        here.filter(|storage| !scene.seen.is_active(storage)).map(|one| one.name.as_str());
    missing.find(|name| facts.needed.contains(*name))
}

fn may_start(scene: &Scene<'_>, guest: Guest<'_>) -> May {
    let (vmid, host) = (guest.vmid, &guest.host);
    // Without quorum PVE starts no guest, so nothing else needs to be checked.
    if scene.seen.quorate == Some(false) {
        return waits(vmid, host, cause!("no_quorum")).yet();
    }
    backoff(scene, vmid, host)?;
    if startall_runs(scene, host) {
        return waits(vmid, host, cause!("startall", host)).yet();
    }
    let asleep = crate::plan::constraints::machines::storage_asleep(scene, vmid);
    if let Some(name) = asleep.or_else(|| missing_storage(scene, vmid, host)) {
        return waits(vmid, host, cause!("storage_inactive", name, target = host)).yet();
    }
    // A hibernated guest is locked too, and its start resumes it.
    unlocked(guest, guest.busy_lock())
}

/// Promises the guest its memory on `host`, and space for the disks that migrate with it, if there
/// is enough.
fn room(scene: &Scene<'_>, promised: &mut Promised, guest: Guest<'_>, host: &HostName) -> May {
    let mut candidate = Candidate::new(guest, vec![(host.clone(), 0)]);
    candidate.along = along(scene, guest, host);
    if guest.host == *host {
        candidate.starts_in_place = true;
        candidate.local_disks = false;
        candidate.had_capacity = had_capacity(scene, promised, guest.vmid, host);
    }
    place_all(scene, promised, &[candidate]).map(drop).map_err(first_cause)
}

/// Whether a guest ran on `host` before together with all guests that run there now or are about
/// to. PVE itself starts a guest without checking memory.
fn had_capacity(scene: &Scene<'_>, promised: &Promised, vmid: Vmid, host: &HostName) -> bool {
    let last = scene.ledger.guest(vmid).last.as_ref();
    let Some(GuestState::Stopped { how, beside }) =
        last.filter(|last| last.host == *host).map(|last| &last.what)
    else {
        return false;
    };
    let runs = scene.seen.guests_on(host).filter(|(_, look)| look.status.may_run());
    let mut all = runs.map(|(other, _)| *other).chain(promised.comes(host));
    *how != StopCause::Died && all.all(|other| other == vmid || beside.contains(&other))
}

/// Whether PVE is still starting `onboot` guests on a host that came up; if so, it is asked again
/// soon.
pub fn startall_runs(scene: &Scene<'_>, host: &HostName) -> bool {
    let runs = startall_over(scene, host) == Some(false);
    if runs {
        scene.ask(Question::Readiness(host.clone()));
        scene.before(scene.now + STARTALL_AGAIN);
    }
    runs
}

/// Whether PVE has finished its own start of `onboot` guests on a host that came up; `None` until
/// the host has reported it. The task exists only once `pve-guests` has begun, which
/// `startall-onboot-delay` can delay by up to 5 minutes.
fn startall_over(scene: &Scene<'_>, host: &HostName) -> Option<bool> {
    // A later start shows in the list of tasks.
    let runs = scene
        .seen
        .tasks
        .iter()
        .any(|task| task.host == *host && task.what == What::StartAll && task.running());
    if runs {
        return Some(false);
    }
    let since = scene.ledger.host(host).since;
    let asked = scene.seen.answers.get(&Question::Readiness(host.clone()))?.asked.civil;
    let over = scene.seen.readiness(host, since).is_some_and(|(_, said)| {
        said.startall_done.unwrap_or(said.uptime_seconds > STARTALL_BEGINS_WITHIN.as_secs())
    });
    (Some(asked) >= since).then_some(over)
}
