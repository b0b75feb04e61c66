//! Which guests may be stopped, hibernated, restarted and started.

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_model::{Observation, ObservedGuest, Tier, Vmid};
use spot_planner::facts::input::graph::Graph;
use spot_planner::ledger::{GuestState, LeaseOrigin, Ledger};
use spot_policy::{GuestRule, GuestTraits, OrElse, Otherwise, Policy};

#[derive(Default)]
pub(super) struct GuestBounds {
    pub may_stop: BTreeSet<Vmid>,
    pub may_hibernate: BTreeSet<Vmid>,
    pub may_restart: BTreeSet<Vmid>,
    /// Apart from those that a command has asked for.
    pub may_start: BTreeSet<Vmid>,
}

pub(super) fn guest_bounds(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    graph: &Graph,
    now: Timestamp,
) -> GuestBounds {
    let mut bounds = GuestBounds::default();
    for (vmid, rule) in certain_rules(policy, seen, ledger) {
        let has_hours = !rule.run.is_empty();
        let within_its_hours = has_hours && rule.window_at(now).0.is_some();
        if stops(rule) || (has_hours && !within_its_hours) {
            bounds.may_stop.insert(vmid);
        }
        if hibernates(rule) {
            bounds.may_hibernate.insert(vmid);
        }
        if rule.restart {
            bounds.may_restart.insert(vmid);
        }
        if within_its_hours || (rule.preemptible && !has_ended_since_boot(vmid, ledger)) {
            bounds.may_start.insert(vmid);
        }
    }

    bounds.may_stop.extend(with_off_condition(policy, seen, ledger, OffConditions::All));
    bounds.may_stop.extend(stopped_by_command(policy, seen, ledger, graph, now));

    let to_start_again = ledger.guests.iter().filter(|(_, record)| record.stopped().is_some());
    bounds.may_start.extend(to_start_again.map(|(vmid, _)| vmid));

    // A VM that `spot` hibernated after a request does not return with its host, but is resumed
    // for its backups.
    let resumable = seen
        .guests
        .iter()
        .filter(|(vmid, guest)| {
            guest.is_hibernated() && ledger.guest(**vmid).is_off_after_request()
        })
        .map(|(vmid, _)| *vmid);
    bounds.may_start.extend(resumable);

    let behind_open_doors = ledger
        .hosts
        .values()
        .flat_map(|record| &record.leases)
        .filter(|lease| lease.origin == LeaseOrigin::Door)
        .filter_map(|lease| lease.guest);
    bounds.may_start.extend(behind_open_doors);

    bounds
        .may_start
        .extend(graph.all_needed().filter(|vmid| !was_stopped_by_others(*vmid, ledger)));
    bounds
}

/// The guests that `spot down --guest` may stop now: `spot` started them on request, and neither a
/// running guest nor a storage needs them. A guest that boots with an always-on host is excluded,
/// because it may be the router.
pub(super) fn stopped_by_command(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    graph: &Graph,
    now: Timestamp,
) -> Vec<Vmid> {
    let is_needed = |guest: Vmid| {
        graph.users_of(guest).any(|user| ledger.guest(user).runs().is_some())
            || graph.serving_guests().contains(&guest)
    };
    let always_runs = |guest: Vmid| {
        let host = seen.guests.get(&guest).and_then(|guest| policy.host(&guest.host));
        host.is_some_and(|host| host.tier == Tier::Low)
            && seen.guest_facts(guest).is_some_and(|config| config.onboot)
    };

    ledger
        .guests
        .iter()
        .filter(|(_, record)| {
            record.started_on_request
                && record.stop_request.as_ref().is_some_and(|stop| now < stop.expires())
        })
        .map(|(vmid, _)| *vmid)
        .filter(|vmid| !is_needed(*vmid) && !always_runs(*vmid))
        .collect()
}

fn was_stopped_by_others(guest: Vmid, ledger: &Ledger) -> bool {
    ledger.guest(guest).last.as_ref().is_some_and(|last| last.what == GuestState::Off)
}

/// Whether a guest has stopped by itself since its host came up.
fn has_ended_since_boot(guest: Vmid, ledger: &Ledger) -> bool {
    ledger.since_boot(guest).is_some_and(|last| last.what == GuestState::Off)
}

/// The guests for which a `rest_when` with `over_leases` holds.
pub(super) fn with_suspended_leases(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
) -> Vec<Vmid> {
    with_off_condition(policy, seen, ledger, OffConditions::OverLeases)
}

/// Which of a guest's `rest_when` conditions are considered.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OffConditions {
    All,
    OverLeases,
}

/// The guests for which a `rest_when` holds.
fn with_off_condition(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    considered: OffConditions,
) -> Vec<Vmid> {
    let mut guests = Vec::new();
    for (vmid, guest) in seen.guests.iter() {
        let holds = policy
            .guest_rest_conditions(GuestTraits::of(*vmid, guest))
            .filter(|(_, when)| considered == OffConditions::All || when.over_leases)
            .any(|(_, when)| ledger.conditions.counting(&when.is).is_some());
        if holds {
            guests.push(*vmid);
        }
    }
    guests
}

/// Whether PVE shows the pool of every guest to the API token.
fn shows_pools(seen: &Observation) -> bool {
    match seen.permissions() {
        Some(rights) => {
            let mut pool_paths = rights.by_path.keys().filter(|path| path.starts_with("/pool"));
            rights.allow("/pool/any", "Pool.Audit")
                && pool_paths.all(|path| rights.allow(path, "Pool.Audit"))
        }
        // If the token's rights could not be read, one guest with a pool shows that pools are visible.
        None => seen.guests.values().any(|guest| guest.pool.is_some()),
    }
}

/// The rule of each guest, if it is certain which one applies.
fn certain_rules<'a>(
    policy: &'a Policy,
    seen: &Observation,
    ledger: &Ledger,
) -> Vec<(Vmid, &'a GuestRule)> {
    let by_name = policy.guest_rules().iter().any(|rule| rule.matches.name.is_some());
    let by_pool = policy.guest_rules().iter().any(|rule| rule.matches.pool.is_some());
    let pools_known = !by_pool || shows_pools(seen);

    let matcher = policy.matcher();
    let with_rule = |(vmid, guest): (&Vmid, &ObservedGuest)| {
        let last_known_name = || ledger.guest(*vmid).name.as_deref();
        let traits = GuestTraits::of(*vmid, guest).or_known_name(last_known_name);
        // A guest whose name or pool is unknown might match another rule, so none applies.
        let lacks_name = traits.name.is_none() && by_name;
        let lacks_pool = guest.pool.is_none() && !pools_known;
        if lacks_name || lacks_pool {
            return None;
        }
        Some((*vmid, matcher.rule(&traits)?))
    };
    seen.guests.iter().filter_map(with_rule).collect()
}

/// Whether the rule allows a shutdown if the guest cannot migrate.
fn stops(rule: &GuestRule) -> bool {
    match rule.otherwise {
        Otherwise::ShutDown | Otherwise::Hibernate { or: OrElse::ShutDown } => true,
        Otherwise::Hibernate { or: OrElse::Migrate | OrElse::KeepAwake }
        | Otherwise::Migrate
        | Otherwise::KeepAwake => false,
    }
}

/// Whether the rule allows hibernation if the guest cannot migrate.
fn hibernates(rule: &GuestRule) -> bool {
    match rule.otherwise {
        Otherwise::Hibernate { .. } => true,
        Otherwise::ShutDown | Otherwise::Migrate | Otherwise::KeepAwake => false,
    }
}
