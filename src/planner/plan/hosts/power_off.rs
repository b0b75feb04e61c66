//! Power-offs: which host may go off, in what order, and what keeps the others on.
//!
//! Each host without a reason to be on passes the same checks in the same order. The first
//! objection is reported, and no guest leaves a host that could not go off anyway. Only one host at
//! a time is powered off. The gate makes its own checks after all of these.
//!
//! Once guests have left a host, it keeps its stage while it only waits: for answers, for the HA
//! manager's watchdog, for another host's power-off. What was stopped for it stays stopped. Its way
//! off ends if a guest refuses to leave, if the gate refuses the power-off, or after 20 minutes of
//! waiting (`service/sleeps.rs`); then its guests are started again.
//!
//! **Does not know:** runtime evidence; it plans with the votes in corosync.conf.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::plan::placement::capacity::Promised;
use crate::plan::guests::drain::{Drain, drain};
use super::grounds::grounds;
use crate::plan::constraints::inhibit::inhibitors;
use super::questions::backups_unseen;
use crate::plan::constraints::rules::sent_off_since;
use crate::plan::scene::{Scene, StageOutput};
use crate::plan::state::{HostState, under_way};
use spot_model::{Answer, BackupJob, HostName, Question, RunState, Vmid};
use crate::ledger::{HALF_AN_HOUR, StopCause, Tried, Wants};
use spot_policy::Host;
use crate::reasons::schedule::kept_off;
use crate::reasons::{Blocked, Desired, Guest, May, Not, blocked, outage};
use spot_model::request::{Move, Request};
use spot_messages::{cause, reason};

/// A power-off that takes longer is reported.
const SLOW_STOP: Duration = Duration::from_secs(900);
/// A host stays on for this long for a stopped guest that should run and does not yet.
const RETURNS_WITHIN: Duration = Duration::from_secs(600);

#[derive(Default)]
pub struct Off {
    pub part: StageOutput,
    /// Hosts on their way off.
    pub sleeping: BTreeSet<HostName>,
    /// What those wait for that do not go on in this turn.
    pub waits: BTreeMap<HostName, Blocked>,
}

/// Plans the drain and power-off of every host without a reason to be on, and the drain of those
/// that a person drained.
pub fn power_off(scene: &Scene<'_>, promised: &mut Promised) -> Off {
    let mut off = Off::default();
    for (host, case) in &scene.desired {
        let Some(drained) = case.drained.as_ref().filter(|_| scene.seen.is_member(host)) else {
            continue;
        };
        if case.left_alone.is_some() || to_rest(scene, host, case) {
            continue;
        }
        off.part.add(drain(scene, promised, host).planned(host, &drained.sentence));
        off.part.add(StageOutput::objections(&votes_suffice(scene, host, &BTreeSet::new()).err()));
    }
    let mut going: BTreeSet<HostName> = BTreeSet::new();
    for host in candidates(scene) {
        let (Some(settings), Some(case)) = (scene.policy.host(&host), scene.case(&host)) else {
            continue;
        };
        let (part, step) = match stopping(scene, &host) {
            Some(part) => (part, Step::Goes),
            None => one(scene, promised, &host, settings, case, &going),
        };
        let under_way = under_way(scene.ledger, &host);
        let sleeps = match step {
            Step::Goes => true,
            Step::Waits | Step::Passes => under_way,
            Step::Stays => false,
        };
        if sleeps {
            off.sleeping.insert(host.clone());
            let waits = part.blocked.first().filter(|_| matches!(step, Step::Waits | Step::Passes));
            off.waits.extend(waits.map(|blocked| (host.clone(), blocked.clone())));
        }
        // While one host goes off, no other is drained for a power-off that the votes forbid.
        let refused = !under_way && was_refused(scene, &host);
        if sleeps && !refused || matches!(step, Step::Passes) && scene.empty(&host) {
            going.insert(host);
        }
        off.part.add(part);
    }
    off
}

/// What a host without a reason to be on does in this turn.
enum Step {
    /// It goes on, or its answers are on their way.
    Goes,
    /// Something prevents it that may end …
    Waits,
    /// … or that ends by itself within minutes.
    Passes,
    /// A guest does not leave.
    Stays,
}

/// The next step for a host without a reason to be on.
fn one(
    scene: &Scene<'_>,
    promised: &mut Promised,
    host: &HostName,
    settings: &Host,
    case: &Desired,
    going: &BTreeSet<HostName>,
) -> (StageOutput, Step) {
    let rest = Move::Rest(host.clone());
    let may =
        may_go_off(scene, host, settings, case).and_then(|()| votes_suffice(scene, host, going));
    if let Err(not) = may.and_then(|()| may_try_again(scene, host)) {
        return (StageOutput::objections([&not]), Step::Waits);
    }
    // A guest that stays keeps its host on. Nothing else needs to be read as long as it does.
    let mut with_guests = promised.clone();
    let drain = drain(scene, &mut with_guests, host);
    let objections = &drain.objections;
    if drain.requests.is_none() && !objections.is_empty() {
        let stays = scene.drained(host) || objections.iter().any(Not::lasts);
        return (
            StageOutput::objections(objections),
            if stays { Step::Stays } else { Step::Waits },
        );
    }
    let inhibitors = inhibitors(scene, host, settings, scene.empty(host));
    let part = StageOutput::objections(&inhibitors);
    if !part.blocked.is_empty() {
        let passes = !inhibitors.iter().any(Not::lasts);
        return (part, if passes { Step::Passes } else { Step::Waits });
    }
    // What is under way for the host continues while answers are missing.
    if !inhibitors.is_empty() {
        let requests = scene.ledger.emptying(host).then(Vec::new);
        let (drain, because) = (Drain { requests, ..Drain::default() }, cause!("step/checks"));
        let drain = drain.planned(host, &because);
        return (StageOutput::moving(rest, because, vec![]).and(drain), Step::Goes);
    }
    // A pause is named as the cause of a power-off only during its first half hour.
    let paused = scene.ledger.host(host).pause.as_ref();
    let explains = paused.is_none_or(|pause| scene.now < pause.since + HALF_AN_HOUR);
    // A drain alone switches nothing off, so it is not named as the cause.
    let told =
        Desired { drained: None, ..case.clone() }.texts().into_iter().next().filter(|_| explains);
    let because = told.map_or_else(|| reason!("nothing"), |told| told.sentence);
    *promised = with_guests;
    let part = match drain.requests {
        None => StageOutput::moving(rest, because, vec![Request::PowerOff { host: host.clone() }]),
        Some(_) => drain.planned(host, &because),
    };
    (part, Step::Goes)
}

/// The hosts that keep their stage in a turn that plans nothing.
pub fn begun(scene: &Scene<'_>) -> BTreeSet<HostName> {
    candidates(scene).into_iter().filter(|host| under_way(scene.ledger, host)).collect()
}

/// Whether the safety check has refused the power-off of a host, and may well do so again.
fn was_refused(scene: &Scene<'_>, host: &HostName) -> bool {
    let refused =
        scene.ledger.refused().any(|key| key.host.as_ref() == Some(host) && key.guest.is_none());
    let declined = scene.ledger.host(host).declined.as_ref();
    let declined = declined.is_some_and(|it| scene.now < it.again + HALF_AN_HOUR);
    (refused || declined) && !scene.ledger.stopping().contains(host)
}

/// The last refusal stands until the next try.
fn may_try_again(scene: &Scene<'_>, host: &HostName) -> May {
    let Some(declined) = &scene.ledger.host(host).declined else { return Ok(()) };
    let changed = |on: u64| scene.seen.whole() && on != grounds(host, scene.seen, scene.ledger);
    if sent_off_since(scene, host, declined.since) || declined.rests_on.is_some_and(changed) {
        return Ok(());
    }
    scene.not_before(declined.again, || Blocked::declined(host, declined))
}

fn to_rest(scene: &Scene<'_>, host: &HostName, case: &Desired) -> bool {
    case.wants(scene.ledger.host(host)) == Some(Wants::Rest)
}

/// Hosts that are on and should be off: those already on their way first, then the most expensive
/// tier.
fn candidates(scene: &Scene<'_>) -> Vec<HostName> {
    let mut hosts: Vec<&HostName> = scene
        .desired
        .iter()
        .filter(|(host, case)| to_rest(scene, host, case) && !scene.is_low(host))
        .map(|(host, _)| host)
        .filter(|host| scene.seen.is_member(host))
        .collect();

    hosts.sort_by_key(|host| {
        (!scene.leaves(host), std::cmp::Reverse((scene.tier(host), (*host).clone())))
    });
    hosts.into_iter().cloned().collect()
}

/// A power-off in flight; reported when it takes long.
fn stopping(scene: &Scene<'_>, host: &HostName) -> Option<StageOutput> {
    let power_off = Request::PowerOff { host: host.clone() };
    let mut in_flight = scene.ledger.in_flight();
    let asked = in_flight.find(|(_, _, asked)| asked.request == power_off)?.2.asked;
    let mut part =
        StageOutput::moving(Move::Rest(host.clone()), cause!("step/shutting_down"), vec![]);
    if !scene.before(asked + SLOW_STOP) {
        part.add(StageOutput::blocked(blocked!("slow_stop", host, since = asked)));
    }
    Some(part)
}

fn may_go_off(scene: &Scene<'_>, host: &HostName, settings: &Host, case: &Desired) -> May {
    let record = scene.ledger.host(host);
    let busy = |with: String| blocked!("busy", host, with).yet();
    match scene.state(host) {
        HostState::ShutByOthers => return blocked!("busy/shut", host).yet(),
        HostState::Waking(_) => return busy(cause!("starting/it")),
        _ if record.undecided() => return busy(cause!("boot_unread")),
        HostState::On
        | HostState::Sleeping(_)
        | HostState::Off
        | HostState::Lost
        | HostState::Unknown => {}
    }
    crate::plan::constraints::machines::may_go_off(scene, host, settings, case)?;
    let commanded = case.commanded();
    if let Some((guest, on)) = may_return(scene, host) {
        return busy(cause!("arriving", guest, on));
    } else if let Some(guest) = to_be_restarted(scene, host).filter(|_| !commanded) {
        return busy(cause!("arriving/again", guest));
    }

    if !commanded {
        backups_known(scene, host)?;
    }
    if !commanded && !scene.proven(host) {
        let changed = record.proof.is_some().then(|| cause!("wake_changed"));
        return match record.unproven_because.clone().or(changed) {
            Some(why) => blocked!("unproven/lost", host, why).never(),
            None => blocked!("unproven", host).never(),
        };
    }
    let at_once = case.sent_off(record) || outage::of(scene, host, None).is_some();
    if let Some(since) = record.booted.max(record.came).filter(|_| !at_once) {
        scene.not_before(since + settings.min_on, || blocked!("min_on", host))?;
    }
    let Some(failed) = record.failure(Tried::PowerOff) else { return Ok(()) };
    scene.not_before(failed.until(Tried::PowerOff), || blocked!("stop_failing", host))
}

/// A host that is on for PVE's backups stays on while their schedule is unknown.
fn backups_known(scene: &Scene<'_>, host: &HostName) -> May {
    let untimed = |job: &BackupJob| {
        let mut wanted = scene.policy.backups(host);
        job.untimed() && wanted.any(|(_, wanted)| Some(&wanted.storage) == job.storage.as_ref())
    };
    let why = match scene.seen.answers.get(&Question::BackupJobs).map(|read| &read.answer) {
        Some(Ok(Answer::BackupJobs(jobs))) if jobs.iter().any(untimed) => {
            "PVE names no next run of one"
        }
        Some(Ok(_)) => return Ok(()),
        Some(Err(gap)) => &gap.why,
        None => "spot is reading them",
    };
    backups_unseen(scene, host, why).map_or(Ok(()), Blocked::yet)
}

/// A guest that stopped with `host` and may not stay down. For a while after the host is ready or
/// its last reason has ended, it is started first, and then leaves like any other.
fn to_be_restarted(scene: &Scene<'_>, host: &HostName) -> Option<Vmid> {
    let restarts = |guest: &Guest<'_>| {
        let with_host = matches!(guest.record.stopped(), Some((_, StopCause::WithHost)));
        let stays_down = guest.rule.is_some_and(|rule| rule.otherwise.interrupts());
        with_host && guest.lies() && !stays_down && !guest.preemptible() && scene.should_run(*guest)
    };
    let guest = scene.guests_on(host).find(restarts).filter(|_| scene.open_to_guests(host))?;
    let since = scene.ledger.host(host).ready.max(scene.ends.get(host).and_then(|end| end.at))?;
    let waits = !kept_off(scene, host) && !under_way(scene.ledger, host);
    (waits && scene.before(since + RETURNS_WITHIN)).then_some(guest.vmid)
}

/// A guest that was stopped to leave `host` and does not run on its target yet. It may have to come
/// back, which is impossible once `host` is off.
fn may_return(scene: &Scene<'_>, host: &HostName) -> Option<(Vmid, HostName)> {
    scene.ledger.guests.iter().find_map(|(vmid, record)| {
        let placed = record.placed.as_ref().filter(|placed| placed.from == *host)?;
        let look = scene.seen.guests.get(vmid)?;
        let lies = look.host == placed.to && look.status == RunState::Stopped;
        let failed = record.failures.contains_key(&Tried::Restart) && record.should_run();
        let lately = failed && lies && scene.before(placed.at + RETURNS_WITHIN);
        lately.then(|| (*vmid, placed.to.clone()))
    })
}

/// A power-off that the votes forbid is not begun. This counts configured votes, and the QDevice as
/// voting; the gate decides by the votes that count at that moment.
fn votes_suffice(scene: &Scene<'_>, host: &HostName, going: &BTreeSet<HostName>) -> May {
    let voteless =
        scene.ledger.votes.as_ref().is_some_and(|(_, votes)| votes.get(host) == Some(&0));
    let members = scene.seen.members();
    let mut stay = &members - going;
    stay.retain(|one| {
        one != host && !scene.drained(one) && !scene.seen.in_maintenance.contains(one)
    });
    let Some(count) = scene.ledger.vote_count(&stay, true) else { return Ok(()) };
    let needed = count.needed.saturating_add(scene.policy.quorum().spare);
    if count.present >= needed || voteless || scene.seen.is_machine(host) {
        return Ok(());
    }
    let gone = members.difference(&stay).filter(|one| *one != host);
    let gone: String = gone.map(|one| format!(" and {one}, which is leaving,")).collect();
    let remaining = spot_model::quorum::votes(count.present);
    blocked!("votes_short", hosts = format!("{host}{gone}"), remaining, needed).host(host).never()
}
