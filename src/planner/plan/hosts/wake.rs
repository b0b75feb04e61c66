//! Wakes: when packets are sent, when a wake has failed, and how long the next one waits.
//!
//! Packets are sent at 0, 1, 5, 15 and 30 s and then every 30 s, until the host is seen or its
//! `boot_within` has passed. After each failed wake the pause grows.

use jiff::Timestamp;

use crate::plan::constraints::machines::storage_first;
use super::questions::overdue;
use crate::plan::scene::{Scene, StageOutput};
use crate::plan::state::{HostState, is_outside};
use super::ways::{self, EVERY, FIRST_PACKETS, Next, pause_after};
use spot_model::{Answer, HostName, PACKET, Question};
use crate::ledger::{Failure, Leaving, Tried};
use spot_policy::Host;
use crate::detect::{SILENT_FOR, wake_failed};
use crate::reasons::{Desired, May, Reason, Source, Urgency, blocked, unwoken};
use spot_model::request::{Move, Request};
use spot_model::undertaking::Stage;
use spot_messages::{about, cause, list, phrase};

#[derive(Default)]
pub struct Wakes {
    pub part: StageOutput,
    /// The earliest time at which the next packets can be due.
    pub next: Option<Timestamp>,
}

/// Wakes every host that is off and has a reason to be on, and notes them in the scene.
pub fn wake(scene: &mut Scene<'_>) -> Wakes {
    let mut wakes = Wakes::default();
    // Machines come first, because hosts wait for them.
    let mut hosts: Vec<_> = scene.policy.hosts().iter().collect();
    hosts.sort_by_key(|(host, _)| !scene.seen.is_machine(host));
    for (host, settings) in hosts {
        let wanted = |case: &&Desired| case.wanted() || ways::is_cut(scene, host);
        let Some(case) = scene.case(host).filter(wanted) else { continue };
        if case.left_alone.is_some() || left_to_owner(scene, host) {
            continue;
        }
        let absent = scene.seen.is_absent(host);
        let part = match scene.state(host) {
            HostState::Off | HostState::Lost => call(scene, host, settings, case),
            HostState::Waking(_) if absent => call(scene, host, settings, case),
            // A gap in the data neither ends a wake nor prevents one: the only host that was on may
            // have died, and a packet does no harm.
            HostState::Unknown if last_seen_off(scene, host) => call(scene, host, settings, case),
            HostState::On | HostState::Waking(_) => settle(scene, host, settings, case),
            HostState::Sleeping(_) => leaving(host, cause!("step/leaving")),
            HostState::ShutByOthers => leaving(host, cause!("shut_by_hand")),
            HostState::Unknown => StageOutput::default(),
        };
        let waits = storage_first(scene, host, case)
            .is_err_and(|not| part.blocked.first() == not.blocked());
        let sends = part.moves.iter().any(|planned| !planned.requests.is_empty());
        if sends {
            wakes.next = Some(scene.now + FIRST_PACKETS[1]);
        }
        if !part.moves.is_empty() {
            scene.called.insert(host.clone());
        }
        // A host that waits for its storage is on its way too, and so is a machine that must
        // finish its shutdown first.
        let goes = matches!(scene.state(host), HostState::Sleeping(_) | HostState::ShutByOthers);
        if waits || goes && scene.seen.is_machine(host) {
            scene.called.insert(host.clone());
        }
        wakes.part.add(part);
    }
    wakes
}

fn leaving(host: &HostName, with: String) -> StageOutput {
    StageOutput::blocked(blocked!("busy/leaving", host, with))
}

/// Whether an always-on host that is off is left to its owner to switch on: it has no address, or
/// it was shut down manually.
pub fn left_to_owner(scene: &Scene<'_>, host: &HostName) -> bool {
    let addressed = scene.policy.host(host).is_some_and(Host::can_wake);
    let case = scene.case(host);
    let asked = case.is_some_and(|case| case.reasons.iter().any(Reason::commanded));
    let shut = case.is_some_and(|case| case.paused.is_some()) && !asked;
    scene.is_low(host) && (!addressed || shut)
}

fn last_seen_off(scene: &Scene<'_>, host: &HostName) -> bool {
    let record = scene.ledger.host(host);
    let begun = scene.ledger.waking(host).is_some();
    begun || record.since.is_some() && !record.member
}

/// The host is up: no more packets, but the undertaking stays open until it is ready.
fn settle(scene: &Scene<'_>, host: &HostName, settings: &Host, case: &Desired) -> StageOutput {
    if scene.ledger.host(host).ready.is_some() {
        return StageOutput::default();
    }
    let open = scene.ledger.waking(host);
    if !overdue(scene, host, settings) {
        let going =
            open.map(|_| StageOutput::moving(Move::Wake(host.clone()), because(case), vec![]));
        return going.unwrap_or_default();
    }
    let why = match scene.seen.answers.get(&Question::Readiness(host.clone())) {
        _ if scene.seen.quorate == Some(false) => cause!("no_quorum"),
        None => cause!("unanswered"),
        Some(stamped) => match &stamped.answer {
            Err(gap) => gap.why.clone(),
            Ok(Answer::Readiness(ready)) if !ready.quorate => cause!("no_quorum/host"),
            Ok(Answer::Readiness(ready)) if !ready.storages_missing.is_empty() => {
                cause!("storages_missing", join = ready.storages_missing.join(", "))
            }
            Ok(_) => cause!("checked_again"),
        },
    };
    let ending =
        open.map(|it| StageOutput::ending(it.id, Stage::Dropped, cause!("step/not_ready", host)));
    StageOutput::blocked(blocked!("not_ready", host, why)).and(ending.unwrap_or_default())
}

fn because(case: &Desired) -> String {
    case.reasons.first().map(|reason| reason.sentence.clone()).unwrap_or_default()
}

/// The host is on but outside the cluster, so packets do not help. Its undertaking ends without a
/// failure, because the host did wake.
fn up_already(scene: &Scene<'_>, host: &HostName, settings: &Host, case: &Desired) -> StageOutput {
    let purpose = Move::Wake(host.clone());
    let Some(open) = scene.ledger.undertaking(&purpose) else { return StageOutput::default() };
    if scene.before(open.since + settings.boot_within) {
        return StageOutput::moving(purpose, because(case), vec![]);
    }
    StageOutput::ending(open.id, Stage::Dropped, cause!("step/outside", host))
}

/// The host is off: sends packets unless something prevents it.
fn call(scene: &Scene<'_>, host: &HostName, settings: &Host, case: &Desired) -> StageOutput {
    if is_outside(scene.seen, host) {
        return up_already(scene, host, settings, case);
    }
    if let Err(not) = may_wake(scene, host, settings, case)
        && !ways::is_cut(scene, host)
    {
        return StageOutput::objections([&not]);
    }
    let purpose = Move::Wake(host.clone());
    let open = scene.ledger.undertaking(&purpose);
    let next = match settings.wake.by.is_empty() {
        true => packets(scene, host, settings),
        false => ways::next(scene, host, settings),
    };
    let requests = match (next, open) {
        (Next::Send(request), _) => vec![request],
        (Next::Wait, _) => vec![],
        // None of the host's ways is defined in spot.yaml. That is reported elsewhere.
        (Next::Spent, None) => return StageOutput::default(),
        (Next::Spent, Some(open)) => {
            let limit = about(settings.boot_within);
            let partly = open.partly.as_ref().map_or(String::new(), |why| format!(" ({why})"));
            let because = match open.ways.as_slice() {
                [] => cause!("step/not_up", host, limit, partly),
                tried => {
                    phrase!(MACHINES, "way/none", host, ways = list(tried.iter().map(|it| &it.way)))
                }
            };
            let failed = Failure::again(last_failure(scene, host, case), scene.now, None);
            let entries = wake_failed(scene, host, &because, failed.times);
            let follows = StageOutput {
                entries,
                ..StageOutput::objections(&backoff(scene, host, &failed).err())
            };
            return StageOutput::ending(open.id, Stage::Failed, because).and(follows);
        }
    };
    let unsent = open.and_then(|open| {
        let why = open.unsent.as_ref()?;
        Some(match open.ways.last().filter(|tried| tried.way != PACKET) {
            Some(tried) => blocked!(MACHINES, "not_sent", host, way = tried.way, why),
            None => blocked!("not_sent", host, why),
        })
    });
    StageOutput {
        blocked: unsent.into_iter().collect(),
        ..StageOutput::moving(purpose, because(case), requests)
    }
}

/// The next step of a wake by packets alone.
fn packets(scene: &Scene<'_>, host: &HostName, settings: &Host) -> Next {
    let send = || Next::Send(Request::Wake { host: host.clone(), ways: settings.ways(), by: None });
    let Some(open) = scene.ledger.waking(host) else { return send() };
    // A wake fails only after enough time and enough packets. Time alone would fail it too early if
    // the clock steps forward.
    let packets = settings.boot_within.as_secs() / EVERY.as_secs() / 2;
    if scene.now >= open.since + settings.boot_within && u64::from(open.wake_rounds) >= packets {
        return Next::Spent;
    }
    let due = open.last_wake_round.map_or(open.since, |last| last + pause_after(open.wake_rounds));
    if scene.before(due) { Next::Wait } else { send() }
}

fn may_wake(scene: &Scene<'_>, host: &HostName, settings: &Host, case: &Desired) -> May {
    let record = scene.ledger.host(host);
    if !settings.can_wake() {
        return blocked!("no_mac", host).never();
    }
    unwoken::may_wake(scene, host, &case.reasons)?;
    // A lost host is woken at once, and may have lost its power together with its storage.
    let calling = scene.ledger.waking(host).is_some();
    if !calling || record.off.is_some_and(|off| off.is_unwanted()) {
        storage_first(scene, host, case)?;
    }
    if calling {
        return Ok(());
    }
    let sources = || case.reasons.iter().map(|reason| &reason.source);
    // An open window, a command and a rescue do not wait for `min_off`; an early start for a window
    // and a signal do. When a host went off before the first look is unknown.
    let early = sources().all(|source| source.urgency() == Urgency::Early);
    if let Some(off) = record.off.filter(|off| early && off.by != Leaving::BeforeFirstLook) {
        scene.not_before(off.at + settings.min_off, || blocked!("min_off", host))?;
    }
    // The host may still be shutting down, and then its packet would prove nothing.
    if let Some(off) = record.off.filter(|_| sources().any(|source| *source == Source::Proving)) {
        scene.not_before(off.at + SILENT_FOR, || blocked!("not_silent_yet", host))?;
    }
    last_failure(scene, host, case).map_or(Ok(()), |failed| backoff(scene, host, failed))
}

fn backoff(scene: &Scene<'_>, host: &HostName, failed: &Failure) -> May {
    let times = match failed.times {
        1 => "one attempt".to_owned(),
        many => format!("{many} attempts"),
    };
    scene.not_before(failed.until(Tried::Wake), || blocked!("wake_failing", host, times))
}

/// The last failed wake, unless a new reason has appeared since, or another policy, which may
/// correct an address.
fn last_failure<'a>(scene: &Scene<'a>, host: &HostName, case: &Desired) -> Option<&'a Failure> {
    let failed = scene.ledger.host(host).failure(Tried::Wake)?;
    let since = failed.at;
    let newer = |one: &Reason| {
        one.source.urgency() != Urgency::Vital && one.since > since && one.since <= scene.now
    };
    // Quorum was lost with a host that has left since then.
    let mut others = scene.ledger.hosts.iter().filter(|(other, _)| *other != host);
    let lost = scene.seen.quorate == Some(false)
        && others.any(|(_, one)| one.off.is_some_and(|off| off.at > since));
    let policy = scene.ledger.policy_taken() > Some(since);
    (!(case.reasons.iter().any(newer) || lost || policy)).then_some(failed)
}
