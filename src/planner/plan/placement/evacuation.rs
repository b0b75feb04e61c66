//! What becomes of each guest when its host sleeps: it migrates, is stopped, or keeps the host on.
//!
//! [`departures`] decides it, in this order:
//!
//! 1. `may_leave_now`: a guest that is locked, or whose last request failed, waits.
//! 2. `departure`: a pinned guest is not moved, nor is a preemptible one that runs.
//! 3. `migratable` says whether it can migrate at all.
//! 4. `fallback_hosts` says where its rule lets it go. With `otherwise: shutdown` these are only
//!    the hosts in `prefer:`, however much room the others have.
//! 5. `open_targets` keeps those that stay on and can run it. For one that comes up, it waits.
//! 6. `assign_targets` chooses among them for all guests together, by their free memory.
//! 7. For a guest that is left without a target, `apply_otherwise` follows its rule: it is
//!    hibernated, is shut down, or keeps its host on.
//! 8. `keep_needed_guests` lets a guest stay that would be interrupted under one that needs it.
//!
//! The drain then spares the guests that are in use (`postponement`).

mod otherwise;
mod targets;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::time::Duration;

use spot_messages::{BlockCode, phrase};
use spot_model::request::Migration;
use spot_model::{GuestKind, HostName, Question, REPORTED_WITHIN, Vmid};
use spot_policy::Otherwise;

use self::otherwise::{
    apply_otherwise, block_for_its_rule, block_for_its_state, keeps_host_on, without_target,
};
pub use self::otherwise::{block_for_obstacle, departure_without_target, may_stop};
use self::targets::{PlacementGoal, assign_targets};
use super::capacity::{Candidate, Reservations};
use crate::facts::guests::obstacle::{missing_rule_remedy, stop_remedy};
use crate::facts::priority::outage;
use crate::facts::{Blocked, Blocker, Guest, GuestPhase, PlanResult};
use crate::ledger::{AttemptKind, NotMoved, StopCause};
use crate::plan::constraints::affinity::is_following_partner;
use crate::plan::constraints::harm::harm_allows_move;
use crate::plan::constraints::migratable::{
    may_ever_go, may_go, migratable, never_goes, why_configuration_unknown,
};
use crate::plan::constraints::needed::{Dependent, Interruption, is_unneeded};
use crate::plan::constraints::rules::{
    backoff, failed_stop, fallback_hosts, guest_waits_block, unlocked,
};
use crate::plan::constraints::shutdown::stops_anyway;
use crate::plan::constraints::stopped_ha::must_leave;
use crate::plan::context::PlanContext;

/// After this, a host's report counts as missing instead of still to come.
const REPORT_TIMEOUT: Duration = Duration::from_secs(300);
/// The number of hosts named, each with the reason why it cannot take a guest.
const MOST_REASONS_NAMED: usize = 3;

/// How one guest leaves a host that is being drained.
pub enum Departure {
    Migrate {
        to: HostName,
        how: Migration,
        local_disks: bool,
    },
    /// The guest can migrate to one of these hosts; the choice is made for all guests together. It
    /// stays unassigned while it finds no room and the hosts may be counting an arriving guest
    /// twice.
    Unassigned {
        how: Migration,
        local_disks: bool,
        hosts: Vec<(HostName, u32)>,
        /// What bars the guest from further hosts, if anything does. It is reported if none of
        /// `hosts` has room.
        if_unplaced: Option<Blocker>,
    },
    /// It moves along with a partner, without a request of its own.
    WithPartner,
    Hibernate(NotMoved),
    ShutDown(NotMoved),
}

impl Departure {
    /// Whether the guest stops, even if only for its move.
    pub fn interrupts(&self, guest: Guest<'_>) -> bool {
        match self {
            Departure::Migrate { how, .. } | Departure::Unassigned { how, .. } => {
                *how == Migration::Restart
            }
            Departure::WithPartner => guest.kind == GuestKind::Ct,
            Departure::Hibernate(_) | Departure::ShutDown(_) => true,
        }
    }

    /// Why the guest is stopped instead of being migrated, if it is.
    pub fn not_moved(&self) -> Option<&NotMoved> {
        match self {
            Departure::Migrate { .. } | Departure::Unassigned { .. } | Departure::WithPartner => {
                None
            }
            Departure::Hibernate(why) | Departure::ShutDown(why) => Some(why),
        }
    }

    /// Whether the guest moves to another host, as opposed to being stopped.
    pub fn migrates(&self) -> bool {
        self.not_moved().is_none()
    }
}

/// What becomes of a guest. It is undecided while an answer is missing or a request for it is in
/// flight; one that never leaves keeps its host on.
pub type GuestEvacuation<'a> = (Guest<'a>, PlanResult<Departure>);

/// The candidate for a guest whose host sleeps, with those of `hosts` as targets that it may go to.
pub fn candidate_among<'a>(
    ctx: &PlanContext<'a>,
    guest: Guest<'a>,
    hosts: &BTreeSet<&HostName>,
) -> Candidate<'a> {
    let open = fallback_hosts(ctx, guest)
        .filter(|(host, _)| hosts.contains(host) && may_ever_go(ctx, guest, host));
    Candidate::new(guest, open.map(|(host, rank)| (host.clone(), rank)).collect())
}

/// Why a guest can migrate to none of `hosts`, whichever of them are on, as far as known.
pub fn intrinsic_obstacle<'h>(
    ctx: &PlanContext<'_>,
    guest: Guest<'_>,
    hosts: impl Iterator<Item = &'h HostName>,
) -> Option<NotMoved> {
    if guest.pinned() {
        return Some(NotMoved::Pinned);
    }
    if guest.preemptible() {
        return Some(NotMoved::BatchWork);
    }
    if keeps_awake_by_rule(ctx, guest) {
        return Some(NotMoved::KeepsAwake);
    }
    if guest.phase.is_stuck() {
        return Some(NotMoved::Obstacle(format!("is {} and cannot be moved", guest.status)));
    }
    if let Err(Blocker::Intrinsic(obstacle)) = migratable(ctx, guest) {
        return Some(NotMoved::Obstacle(obstacle.sentence));
    }

    // There is no obstacle if one of the hosts may take it.
    let barred: Vec<Blocker> =
        hosts.map(|host| never_goes(ctx, guest, host)).collect::<Option<_>>()?;
    for blocker in &barred {
        if let Blocker::Intrinsic(obstacle) = blocker {
            return Some(NotMoved::Obstacle(obstacle.sentence.clone()));
        }
    }

    let why = barred
        .iter()
        .take(MOST_REASONS_NAMED)
        .map(Blocker::to_string)
        .collect::<Vec<_>>()
        .join("; ");
    Some(if why.is_empty() { NotMoved::NoOtherHost } else { NotMoved::NoHostTakesIt(why) })
}

/// Whether the rule of a guest allows neither a stop nor another host. It then stays in any case,
/// so its configuration does not matter.
fn keeps_awake_by_rule(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    guest.rule.is_some_and(|rule| rule.otherwise == Otherwise::KeepAwake)
        && fallback_hosts(ctx, guest).next().is_none()
}

/// Whether a guest would be shut down with its host, if it were not a guest of the HA manager.
pub fn stays_because_of_ha(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let is_bound_by_rule = guest.pinned() || fallback_hosts(ctx, guest).next().is_none();
    guest.ha.is_some() && guest.may_be_shut_down() && is_bound_by_rule
}

/// What a drain would report of a guest that is known to keep its host on.
pub fn why_it_stays(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Blocked {
    match departure(ctx, guest) {
        Err(Blocker::Lasting(block)) if block.code == BlockCode::GuestStays => block,
        // A lock or a missing answer hides the obstacle for now.
        Ok(_) | Err(_) => {
            let remedy =
                missing_rule_remedy(ctx.policy, guest).unwrap_or_else(|| stop_remedy(guest));
            keeps_host_on(guest, "it cannot move, and no rule allows spot to stop it", remedy)
        }
    }
}

/// Whether a guest can migrate, and its rule allows it another host.
pub fn may_be_moved(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    !guest.pinned() && fallback_hosts(ctx, guest).next().is_some() && migratable(ctx, guest).is_ok()
}

/// What would happen to each guest that uses `host` if the host were drained now.
pub fn departures<'a>(
    ctx: &PlanContext<'a>,
    reservations: &mut Reservations,
    host: &HostName,
) -> Vec<GuestEvacuation<'a>> {
    let mut evacuations = departures_by_rule(ctx, reservations, host);
    loop {
        let has_kept_a_guest = keep_needed_guests(ctx, &mut evacuations);
        // A drain by command goes on although a guest stays. What that guest needs must then stay
        // too, which takes another round.
        if !has_kept_a_guest || !ctx.drained_by_command(host) {
            return evacuations;
        }
    }
}

/// The guests of `host` that its drain would stop, if no other guest needed them; `None` while an
/// answer about one of them is missing.
pub fn guests_to_stop(ctx: &PlanContext<'_>, host: &HostName) -> Option<BTreeSet<Vmid>> {
    let mut to_stop = BTreeSet::new();
    for (guest, departure) in departures_by_rule(ctx, &mut Reservations::in_flight(ctx), host) {
        let is_busy = ctx.ledger.has_request_for(guest.vmid) || ctx.stopping.contains(&guest.vmid);
        match departure {
            Ok(departure) if !departure.migrates() => {
                to_stop.insert(guest.vmid);
            }
            Err(Blocker::AwaitingData) if !is_busy => return None,
            Ok(_) | Err(_) => {}
        }
    }
    Some(to_stop)
}

/// Blocks each departure that would interrupt a guest while something depends on it that does not
/// stop first. Returns whether any departure was blocked.
fn keep_needed_guests(ctx: &PlanContext<'_>, evacuations: &mut [GuestEvacuation<'_>]) -> bool {
    // An undecided guest may count as stopping: the drain stops no guest until all are decided.
    let may_stop_here: BTreeSet<Vmid> = evacuations
        .iter()
        .filter(|(guest, departure)| match departure {
            Ok(Departure::Unassigned { .. }) => guest.may_sleep_with_host(),
            Ok(departure) => !departure.migrates(),
            Err(blocker) => *blocker == Blocker::AwaitingData,
        })
        .map(|(guest, _)| guest.vmid)
        .collect();

    let mut kept = false;
    let goes_first = |dependent: Dependent<'_>| stops_first(ctx, dependent, &may_stop_here);
    for (guest, departure) in evacuations {
        if departure.as_ref().is_ok_and(|departure| departure.interrupts(*guest))
            && let Err(blocker) = is_unneeded(ctx, *guest, Interruption::Drain, &goes_first)
        {
            let undecided = ctx.needs.undecided_sleeps.contains(&guest.host);
            *departure = Err(if undecided { Blocker::AwaitingData } else { blocker });
            kept = true;
        } else if is_stuck_container(*guest, departure)
            && let Err(need @ Blocker::Lasting(_)) =
                is_unneeded(&ctx.cached_only(), *guest, Interruption::Drain, &goes_first)
        {
            // Without its obstacle it would still stay, because even a move interrupts it.
            *departure = Err(need);
        }
    }
    kept
}

/// Whether a running container keeps its host on, and its remedy would be a restart or a shutdown.
fn is_stuck_container(guest: Guest<'_>, departure: &PlanResult<Departure>) -> bool {
    let stays =
        matches!(departure, Err(Blocker::Lasting(block)) if block.code == BlockCode::GuestStays);
    stays && guest.kind == GuestKind::Ct && guest.phase.is_running() && !guest.pinned()
}

/// Whether a guest or a host stops before the guest that it depends on.
fn stops_first(
    ctx: &PlanContext<'_>,
    dependent: Dependent<'_>,
    may_stop_here: &BTreeSet<Vmid>,
) -> bool {
    let stops_with_its_host = |user: Guest<'_>| {
        may_stop_here.contains(&user.vmid) || ctx.needs.stopping_together.contains(&user.vmid)
    };
    match dependent {
        Dependent::Guest(user) => stops_with_its_host(user) || stops_anyway(ctx, user),
        Dependent::Host(host) => ctx.needs.sleeping_together.contains(host),
    }
}

/// The same as [`departures`], if no guest needed another.
pub fn departures_by_rule<'a>(
    ctx: &PlanContext<'a>,
    reservations: &mut Reservations,
    host: &HostName,
) -> Vec<GuestEvacuation<'a>> {
    let mut evacuations: Vec<_> = ctx
        .guests_on(host)
        .filter(|guest| takes_part_in_drain(ctx, *guest))
        .map(|guest| (guest, departure(ctx, guest)))
        .collect();
    let goal = if ctx.drained_by_command(host) {
        PlacementGoal::AsManyAsFit
    } else {
        PlacementGoal::AllOrNone
    };
    assign_targets(ctx, reservations, &mut evacuations, goal);

    evacuations.retain_mut(|(guest, departure)| {
        if let Ok(Some(if_it_stays)) = must_leave(ctx, *guest) {
            if departure.as_ref().is_err_and(Blocker::is_lasting) {
                *departure = if_it_stays.lasting();
            }
            return true;
        }

        // Any other stopped guest that finds no host stays where it is, and keeps nothing on.
        let moves = matches!(
            departure,
            Ok(Departure::Migrate { .. } | Departure::Unassigned { .. })
                | Err(Blocker::AwaitingData)
        );
        moves || guest.status.may_run() || stuck_after_move(*guest)
    });
    evacuations
}

/// Whether the drain of its host has to deal with a guest. Most stopped guests simply stay.
fn takes_part_in_drain(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let leaves_although_stopped = stuck_after_move(guest) || leaves_stopped(ctx, guest);
    guest.status.may_run() || leaves_although_stopped || must_leave(ctx, guest) != Ok(None)
}

/// Whether a stopped guest will run again but wakes no host for that: it is between its windows, or
/// batch work that was asked to finish. So it leaves with the others if it can.
fn leaves_stopped(ctx: &PlanContext<'_>, guest: Guest<'_>) -> bool {
    let unfinished = guest.preemptible() && guest.is_plainly_stopped() && guest.record.should_run();
    let will_run_again = guest.awaits_window() || unfinished;
    will_run_again && outage::affecting(ctx, &guest.host, None).is_none()
}

/// Whether a guest is stopped after a failed move although its rule does not allow stopping it.
/// Until it has left, its host does not count as drained.
fn stuck_after_move(guest: Guest<'_>) -> bool {
    let how = guest.record.stopped().map(|(_, how)| how);
    let died = how == Some(StopCause::Died);
    let stopped = died || how == Some(StopCause::ShutDown);
    guest.is_plainly_stopped()
        && stopped
        && guest.rule.map_or(died, |rule| !rule.otherwise.shuts_down())
}

/// What becomes of one guest, before the room on other hosts is shared out.
fn departure(ctx: &PlanContext<'_>, guest: Guest<'_>) -> PlanResult<Departure> {
    let vmid = guest.vmid;
    if ctx.ledger.has_request_for(vmid) || ctx.stopping.contains(&vmid) {
        return Err(Blocker::AwaitingData);
    }
    if is_following_partner(ctx, guest) {
        return Ok(Departure::WithPartner);
    }
    may_leave_now(ctx, guest)?;

    let is_running_batch_work = guest.preemptible() && !guest.is_plainly_stopped();
    if guest.pinned() || is_running_batch_work {
        let pinned = keeps_host_on(guest, "it is pinned there", stop_remedy(guest));
        let not_moved = if guest.pinned() { NotMoved::Pinned } else { NotMoved::BatchWork };
        return apply_otherwise(ctx, guest, pinned, not_moved);
    }

    // A VM that was resumed for its backup returns to the state that it had.
    if guest.record.runs_for_backup()
        && let Ok(hibernation @ Departure::Hibernate(_)) = departure_without_target(ctx, guest)
    {
        return Ok(hibernation);
    }

    if keeps_awake_by_rule(ctx, guest) {
        return block_for_its_rule(guest).lasting();
    }

    let (how, local_disks) = match migratable(ctx, guest) {
        Ok(way) => way,
        Err(Blocker::AwaitingData) => return Err(why_configuration_unknown(ctx, guest)),
        Err(blocker) => return without_target(ctx, guest, Some(blocker), None),
    };
    let OpenTargets { hosts, if_unplaced, .. } = open_targets(ctx, guest, how);
    if hosts.is_empty() {
        return without_target(ctx, guest, if_unplaced, None);
    }
    Ok(Departure::Unassigned { how, local_disks, hosts, if_unplaced })
}

/// Whether neither a failure, a lock nor its state keeps a guest where it is.
fn may_leave_now(ctx: &PlanContext<'_>, guest: Guest<'_>) -> PlanResult {
    // After a shutdown has timed out, `apply_otherwise` says what the drain waits for.
    let last_failure = guest.record.failures.get(&AttemptKind::Guest).map(|failure| failure.at);
    let has_timed_out = failed_stop(ctx, guest, AttemptKind::Stop)
        .is_some_and(|(stop, _)| Some(stop.at) == last_failure);
    if !has_timed_out {
        backoff(ctx, guest.vmid, &guest.host)?;
    }
    unlocked(ctx, guest, guest.lock.as_deref())?;
    match guest.phase {
        GuestPhase::Running | GuestPhase::Paused | GuestPhase::Suspended => Ok(()),
        GuestPhase::Stopped if stuck_after_move(guest) || leaves_stopped(ctx, guest) => Ok(()),
        GuestPhase::Stopped if must_leave(ctx, guest)?.is_some() => Ok(()),
        GuestPhase::Unreported | GuestPhase::OutOfReach => Err(unreported(ctx, guest)),
        GuestPhase::PausedByTask
        | GuestPhase::Restarting
        | GuestPhase::Resuming
        | GuestPhase::StoppedInBackup
        | GuestPhase::Unconfirmed => {
            ctx.set_timer(ctx.now + REPORTED_WITHIN);
            let why = format!("PVE still reports it as {}", guest.status);
            guest_waits_block(guest.vmid, &guest.host, why).temporary()
        }
        GuestPhase::ResumeFailed | GuestPhase::Halted | GuestPhase::Stopped => {
            block_for_its_state(guest).lasting()
        }
    }
}

/// The blocker for a guest whose state PVE does not know, because its host has not reported it. The
/// host itself is asked for its guests, and the gate uses the same answer.
fn unreported(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Blocker {
    let host = &guest.host;
    ctx.ask(Question::LiveGuests(host.clone()));

    let late = ctx.ledger.host(host).ready.is_some_and(|ready| ctx.now >= ready + REPORT_TIMEOUT);
    let why = if late {
        format!("{host} has not reported its state for 5 minutes (pvestatd)")
    } else {
        format!("{host} has not reported its guests yet")
    };
    Blocker::Temporary(guest_waits_block(guest.vmid, host, why))
}

/// Where a guest can go now.
struct OpenTargets {
    /// The hosts, each with its rank in the guest's preferences.
    hosts: Vec<(HostName, u32)>,
    /// What bars the guest from further hosts, if anything does.
    if_unplaced: Option<Blocker>,
    /// The host that is coming up, and for which the guest waits if none of `hosts` takes it.
    awaited: Option<HostName>,
}

/// The host that a guest waits for because it is coming up, and how the guest will move there.
pub fn awaited_target(ctx: &PlanContext<'_>, guest: Guest<'_>) -> Option<(HostName, Migration)> {
    may_leave_now(ctx, guest).ok()?;
    let (how, _) = migratable(ctx, guest).ok()?;
    let host = open_targets(ctx, guest, how).awaited?;
    may_ever_go(ctx, guest, &host).then_some((host, how))
}

/// Goes through the hosts that the rule of `guest` allows, the best first. The search ends early at
/// a host that is about to be ready, so that the guest waits for it instead of being stopped.
fn open_targets(ctx: &PlanContext<'_>, guest: Guest<'_>, how: Migration) -> OpenTargets {
    let mut lasting_causes = Vec::new();
    let mut open: Vec<(HostName, u32)> = Vec::new();
    let mut temporary = None;
    let mut obstacle = None;

    for (host, rank) in fallback_hosts(ctx, guest) {
        if !ctx.accepts_evacuees(host) {
            if ctx.is_coming_up(host) {
                let is_starting = Blocker::temporary(phrase!(CAUSES, "starting", host));
                let awaited = Some(host.clone());
                return OpenTargets { hosts: open, if_unplaced: Some(is_starting), awaited };
            }
            continue;
        }
        if ctx.awaits_memory_report(host) {
            let is_unmeasured = Blocker::temporary(phrase!(CAUSES, "memory_unread", host));
            return OpenTargets { hosts: open, if_unplaced: Some(is_unmeasured), awaited: None };
        }

        match harm_allows_move(ctx, guest, host).and_then(|()| may_go(ctx, guest, how, host)) {
            // Hosts that are on for a reason of their own are preferred to those that only stay on
            // for guests.
            Ok(()) => {
                let is_second_choice =
                    !guest.preferred_hosts().contains(host) && ctx.on_for_guests.contains(host);
                open.push((host.clone(), rank.saturating_add(is_second_choice.into())));
            }
            Err(Blocker::AwaitingData) => {
                return OpenTargets {
                    hosts: Vec::new(),
                    if_unplaced: Some(Blocker::AwaitingData),
                    awaited: None,
                };
            }
            Err(Blocker::Temporary(barred)) => temporary = temporary.or(Some(barred)),
            Err(Blocker::Intrinsic(barred)) => obstacle = obstacle.or(Some(barred)),
            Err(Blocker::Lasting(barred)) => lasting_causes.push(barred.sentence),
        }
    }

    let if_unplaced = match (temporary, obstacle) {
        (Some(why), _) => Some(Blocker::Temporary(why)),
        // While some host would take the guest, its lack of room is reported instead of the
        // obstacle.
        (None, Some(obstacle)) if open.is_empty() => Some(Blocker::Intrinsic(obstacle)),
        (None, _) if lasting_causes.is_empty() => None,
        (None, _) => {
            lasting_causes.truncate(MOST_REASONS_NAMED);
            Some(Blocker::lasting(lasting_causes.join("; ")))
        }
    };
    OpenTargets { hosts: open, if_unplaced, awaited: None }
}
