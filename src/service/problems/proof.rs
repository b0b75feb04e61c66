//! What must be seen before a problem is over. That it is no longer found is not enough: nobody
//! misses a dead host outside its window.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::problems::{Flag, Proof};
use spot_messages::{BlockCode, ModeCode, ReasonCode, StateCode};
use spot_model::{Observation, Question, Vmid};
use spot_planner::status::{
    DoorState, DoorView, GuestView, HostView, Problem, ProblemKey, RunCode, Status,
};
use spot_policy::GuestRule;

use super::outcomes::{Outcomes, is_kept_on_by_policy, is_ready};
use super::tracked::{Ending, Tracked};

/// A count or a single event stays on the list for this long after it last occurred.
const EVENT_RETENTION: Duration = Duration::from_hours(7 * 24);
/// If the forecast of a missed backup has ended because it came true, that is known by this time.
const LOSS_SHOWS_WITHIN: Duration = Duration::from_mins(5);

/// The proof for a problem that is found in this status, and names this `cause`.
pub(super) fn required(problem: &Problem, cause: Option<&ProblemKey>, status: &Status) -> Proof {
    let host = host_of(problem, status);
    let should_be_off = host.is_some_and(HostView::should_be_off);
    let runs =
        || guest_of(problem, &status.guests).is_some_and(|guest| guest.status == RunCode::Running);
    let is_closed = || door_of(problem, status).is_some_and(|door| door.state != DoorState::Open);
    let guest_waits = problem.code == BlockCode::GuestWaits;

    let proof = match problem.code.definition().proof {
        Proof::HostOff
            if cause.and_then(|cause| cause.guest).is_some_and(|guest| stays(guest, status)) =>
        {
            Proof::GuestMayLeave
        }
        Proof::CardWorks if host.is_some_and(|host| !host.proven) => Proof::WakeProven,
        // If the guest already runs, or the door is already open, while the problem is found,
        // seeing that again cannot show that the problem is over.
        Proof::GuestRuns if runs() && guest_waits => Proof::HostSeen,
        Proof::GuestRuns if runs() => Proof::NotFound,
        Proof::DoorListens if !is_closed() => Proof::NotFound,
        // The door listens all along, but its guest would not start.
        Proof::DoorListens if refuses_its_guest(problem, status) => Proof::GuestRuns,
        proof => proof,
    };

    let delays_sleep = should_be_off && (problem.code.keeps_on() || guest_waits);
    match proof {
        Proof::NotFound | Proof::HostSeen if delays_sleep => Proof::HostOff,
        proof => proof,
    }
}

/// Whether this status would show the problem if it were still there.
pub(super) fn is_looked_for(Tracked { problem, proof, .. }: &Tracked, status: &Status) -> bool {
    if problem.code.has(Flag::Local) {
        return true;
    }

    // A turn in which nothing may be done does not look for most problems.
    let is_halted =
        status.trouble.is_some() || status.holds.iter().any(|block| block.code.blocks_all());
    let is_checked_anyway = problem.fault
        || problem.code.blocks_all()
        || (*proof == Proof::VotesSuffice && status.quorate == Some(true));
    status.is_complete() && (!is_halted || is_checked_anyway)
}

/// How a problem ends that a complete observation no longer shows; `None` while it stays.
pub(super) fn ending(
    proof: Proof,
    tracked: &Tracked,
    status: &Status,
    stopped: &[GuestView],
) -> Option<Ending> {
    let Tracked { problem, last_found, .. } = tracked;
    let host = host_of(problem, status);
    let vmid = if is_about_guest_of_door(proof, problem) {
        let Some(door) = door_of(problem, status) else { return Some(Ending::Dropped) };
        door.guest
    } else {
        problem.guest
    };
    let guest = status.guests.iter().chain(stopped).find(|guest| Some(guest.vmid) == vmid);

    if problem.fault && host.is_some_and(|host| host.is_in_transition()) {
        return None;
    }

    // If the host is no longer checked for this, the problem has disappeared without being mended.
    let is_unchecked = match problem.code {
        BlockCode::CertificateEnds => host.is_none_or(|host| host.tier.is_none()),
        BlockCode::ScrubOverdue | BlockCode::ZfsSuspended => !host.is_some_and(HostView::may_sleep),
        BlockCode::StaysOnDaily => host.is_some_and(|host| {
            host.always_on() || (host.should_be_off() && is_kept_on_by_policy(host, status))
        }),
        BlockCode::RebootLoop => host.is_some_and(|host| host.draining || host.frozen),
        _ => false,
    };
    if is_unchecked {
        return Some(Ending::Dropped);
    }

    let is_removed =
        (problem.host.is_some() && host.is_none()) || (vmid.is_some() && guest.is_none());
    let Verdict { is_solved, is_dropped } = verdict(proof, problem, guest, *last_found, status);
    if is_solved {
        Some(Ending::Solved)
    } else if is_dropped || is_removed || !tracked.is_reported() {
        Some(Ending::Dropped)
    } else {
        None
    }
}

fn refuses_its_guest(problem: &Problem, status: &Status) -> bool {
    problem.code == BlockCode::DoorUnusable
        && door_of(problem, status)
            .is_some_and(|door| door.state == DoorState::Refused && door.guest.is_some())
}

fn is_about_guest_of_door(proof: Proof, problem: &Problem) -> bool {
    problem.code == BlockCode::DoorUnusable && proof == Proof::GuestRuns
}

/// What a status says about the proof of a problem. If both are true, the problem is solved.
struct Verdict {
    is_solved: bool,
    is_dropped: bool,
}

fn verdict(
    proof: Proof,
    problem: &Problem,
    guest: Option<&GuestView>,
    last_found: Timestamp,
    status: &Status,
) -> Verdict {
    let host = host_of(problem, status);
    let door = door_of(problem, status);
    let is_in = |state| host.is_some_and(|host| host.state == state);
    let is_set_aside = host.is_some_and(is_set_aside);
    let is_long_past = last_found + EVENT_RETENTION <= status.at;

    match proof {
        // The announced wake has come or was called off. Neither calls for an all-clear.
        Proof::NotFound if problem.code == BlockCode::BackupWake => {
            Verdict { is_solved: false, is_dropped: true }
        }
        // While a host is lost or kept off for a repair, nothing shows whether its policy is fixed.
        Proof::NotFound
            if problem.code == BlockCode::BackupMissed
                && (is_in(StateCode::Lost) || (is_set_aside && !is_in(StateCode::On))) =>
        {
            Verdict { is_solved: false, is_dropped: is_long_past }
        }
        Proof::NotFound if problem.code == BlockCode::BackupMissed && is_in(StateCode::Off) => {
            Verdict { is_solved: last_found + LOSS_SHOWS_WITHIN <= status.at, is_dropped: false }
        }
        Proof::NotFound => Verdict { is_solved: true, is_dropped: false },
        Proof::HostSeen => Verdict {
            is_solved: host.is_none() || is_in(StateCode::On),
            is_dropped: is_set_aside || is_long_past,
        },
        // A lost host changes to off once it is known to have shut down in order.
        Proof::HostBack => Verdict {
            is_solved: host.is_some_and(is_ready),
            is_dropped: is_set_aside || is_in(StateCode::Off),
        },
        Proof::HostReady => Verdict {
            is_solved: host.is_some_and(is_ready),
            is_dropped: is_set_aside
                || (problem.code == BlockCode::LowAbsent && host.is_some_and(HostView::may_sleep)),
        },
        // A reboot does not show that the host can sleep: what kept it on comes back with it.
        Proof::HostOff | Proof::GuestMayLeave => Verdict {
            is_solved: is_in(StateCode::Off) && host.is_some_and(|host| !host.may_be_rebooting),
            is_dropped: is_set_aside
                || is_long_past
                || host.is_some_and(|host| is_kept_on_by_policy(host, status)),
        },
        Proof::WakeProven => Verdict {
            is_solved: host.is_some_and(|host| host.proven),
            is_dropped: is_set_aside || host.is_some_and(HostView::always_on),
        },
        Proof::CardWorks => card_verdict(host, status),
        Proof::VotesSuffice => votes_verdict(host),
        Proof::GuestRuns => guest_verdict(problem, host, guest),
        Proof::DoorListens => {
            let address = door.and_then(|door| door.own_address.as_ref());
            Verdict {
                is_solved: address.is_some_and(|address| address.standing_in),
                is_dropped: address.is_none(),
            }
        }
        Proof::DrainEnded => {
            Verdict { is_solved: false, is_dropped: host.is_none_or(|host| !host.draining) }
        }
        Proof::QuietWeek => Verdict {
            is_solved: false,
            is_dropped: is_long_past || (problem.code == BlockCode::DoorUnused && door.is_none()),
        },
    }
}

/// Whether a host is frozen, drained or in no policy, and is not on its way up or down.
fn is_set_aside(host: &HostView) -> bool {
    let is_unmanaged = host.frozen || host.draining || host.tier.is_none();
    is_unmanaged && !host.is_in_transition()
}

/// Only the network cards of hosts that are on and may be powered off are checked.
fn card_verdict(host: Option<&HostView>, status: &Status) -> Verdict {
    let is_draining = host.is_some_and(|host| host.draining);
    let is_judged =
        host.is_some_and(|host| host.switchable()) && !is_draining && status.mode == ModeCode::Act;
    let is_up =
        host.is_some_and(|host| matches!(host.state, StateCode::On | StateCode::ShuttingDown));
    Verdict { is_solved: is_judged && is_up, is_dropped: !is_judged && !is_draining }
}

/// Between two attempts no host is being woken, but the cluster still needs one. So the votes
/// suffice only once the host is no longer wanted for a rescue.
fn votes_verdict(host: Option<&HostView>) -> Verdict {
    let suffice =
        host.iter().flat_map(|host| &host.reasons).all(|reason| reason.code != ReasonCode::Rescue);
    let is_on = host.is_some_and(|host| host.state == StateCode::On);
    let is_retried = host.is_some_and(|host| host.is_in_transition());
    // If another host has brought the votes, there is no all-clear about this one.
    Verdict { is_solved: suffice && is_on, is_dropped: suffice && !is_retried }
}

fn guest_verdict(problem: &Problem, host: Option<&HostView>, guest: Option<&GuestView>) -> Verdict {
    // A guest that was left off is reported once for each stop, however often its host sleeps
    // meanwhile. The person who starts or requests it needs no all-clear.
    if problem.code == BlockCode::GuestOff {
        let is_dropped =
            guest.is_some_and(|guest| guest.asked.is_some() || has_run_since(guest, problem.since));
        return Verdict { is_solved: false, is_dropped };
    }

    let was_left_off_since = guest.and_then(|guest| guest.left_off) > Some(problem.since);
    Verdict {
        is_solved: guest.is_some_and(|guest| guest.status == RunCode::Running),
        is_dropped: host.is_some_and(is_set_aside) || was_left_off_since,
    }
}

/// Whether a guest that was left off at that time has been started since.
fn has_run_since(guest: &GuestView, since: Timestamp) -> bool {
    guest.status == RunCode::Running || guest.stop_record.is_some() || guest.left_off > Some(since)
}

/// The problems that this observation cannot show, because it lacks the answer that they rest on.
pub(super) fn unjudged(seen: &Observation) -> Vec<BlockCode> {
    let sources = [
        (BlockCode::RightMissing, Question::Permissions),
        (BlockCode::TokenExpires, Question::Permissions),
        (BlockCode::BackupMissed, Question::BackupJobs),
        (BlockCode::BackupMissed, Question::Storages),
        (BlockCode::NoBackupJob, Question::BackupJobs),
    ];

    sources
        .into_iter()
        .filter(|(_, question)| seen.gap(question).is_some())
        .map(|(code, _)| code)
        // The storages of a standalone host that is off are not needed for its backups.
        .filter(|code| *code != BlockCode::BackupMissed || !seen.standalone_is_off())
        .collect()
}

pub(super) fn guest_with_unread_signal(problem: &Problem) -> Option<Vmid> {
    if problem.code == BlockCode::SignalUnread { problem.guest } else { None }
}

/// Whether every signal in the rule of a guest has a value that its condition can be judged by.
pub(super) fn signals_are_read(guest: Vmid, outcomes: &Outcomes<'_>) -> bool {
    let rule = outcomes.facts().guest(guest).and_then(|guest| guest.rule);
    rule.into_iter().flat_map(GuestRule::conditions).all(|condition| {
        let Some(signal) = outcomes.seen.signals.get(&condition.signal) else { return false };
        signal.fault.is_none()
            && signal.last.as_ref().is_some_and(|(value, _)| condition.holds(value).is_some())
    })
}

/// The guest that cannot leave, if that is why the host of this problem stays on.
pub(super) fn immobile_guest(tracked: &Tracked) -> Option<Vmid> {
    let guest = tracked.cause.as_ref()?.guest;
    if tracked.proof == Proof::GuestMayLeave { guest } else { None }
}

/// Whether a guest that could not leave is deleted, or is known to be no obstacle any more. Only one
/// that runs and whose configuration is known has a forecast.
pub(super) fn lets_host_sleep(vmid: Vmid, outcomes: &Outcomes<'_>) -> bool {
    outcomes.facts().guest(vmid).is_none_or(|guest| {
        guest.phase.is_running()
            && guest.facts(outcomes.seen).is_some()
            && !stays(vmid, outcomes.status)
    })
}

fn stays(guest: Vmid, status: &Status) -> bool {
    status.forecasts.iter().any(|forecast| forecast.guest == guest && forecast.stays)
}

pub(super) fn host_of<'a>(problem: &Problem, status: &'a Status) -> Option<&'a HostView> {
    status.hosts.iter().find(|host| problem.host.as_ref() == Some(&host.name))
}

fn guest_of<'a>(problem: &Problem, guests: &'a [GuestView]) -> Option<&'a GuestView> {
    guests.iter().find(|guest| problem.guest == Some(guest.vmid))
}

fn door_of<'a>(problem: &Problem, status: &'a Status) -> Option<&'a DoorView> {
    status.doors.iter().find(|door| problem.part.as_ref() == Some(&door.name))
}
