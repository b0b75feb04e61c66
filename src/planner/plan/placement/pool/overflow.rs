//! Helpers: hosts that a policy with `when_full:` keeps on while other hosts are full.

use std::collections::BTreeSet;

use spot_model::HostName;
use spot_policy::WhenFull;

use super::hysteresis::{PoolNeed, is_on_for_pool, may_start};
use crate::facts::priority::pause::kept_off;
use crate::facts::{Blocker, Guest};
use crate::ledger::AttemptKind;
use crate::plan::constraints::load::{Margin, all_are_full};
use crate::plan::context::PlanContext;
use crate::plan::placement::capacity::{Candidate, Reservations, demand, fit};
use crate::plan::placement::evacuation::candidate_among;
use crate::plan::placement::relief::may_move_to_helper;
use crate::reasons::ReasonSource;

/// The limits for which `host` is woken, unless a person or a signal keeps it off.
pub fn helper_rules<'a>(
    ctx: &PlanContext<'a>,
    host: &HostName,
) -> impl Iterator<Item = &'a WhenFull> {
    let mut rules: Vec<&WhenFull> = ctx.policy.when_full_rules(host).collect();
    if !rules.is_empty() && kept_off(ctx, host) {
        rules.clear();
    }
    rules.into_iter()
}

/// Whether `host` is woken when other hosts are full.
pub fn is_helper(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    helper_rules(ctx, host).next().is_some()
}

/// How far below their limits the other hosts must stay without this one, if it is a helper.
pub fn margin_without(ctx: &PlanContext<'_>, host: &HostName) -> Option<Margin> {
    if !is_helper(ctx, host) {
        return None;
    }
    Some(if is_on_for_pool(ctx, host) { Margin::RETURN } else { Margin::NONE })
}

/// Whether a helper has guests of a full host, although the journal has no reason for it to be on.
/// This happens after the journal was lost.
pub fn has_inherited_guests(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let record = ctx.ledger.host(host);
    // A notice does not count: it announces the sleep of a host that has no reason to be on.
    let has_reason = ctx.reasons(host).iter().any(|reason| reason.source != ReasonSource::Notice);
    let unexplained = record.on_periods.last().is_none() && !has_reason && !ctx.is_leaving(host);
    let hosts = helper_rules(ctx, host).flat_map(|when| &when.hosts).collect();
    record.member && unexplained && guests_taken_over(ctx, host, &hosts).next().is_some()
}

/// The guests that have come to `helper` from one of `hosts`.
fn guests_taken_over<'a, 's>(
    ctx: &'s PlanContext<'a>,
    helper: &'s HostName,
    hosts: &'s BTreeSet<&HostName>,
) -> impl Iterator<Item = Guest<'a>> + 's {
    ctx.guests_on(helper).filter(|guest| {
        let came_from_there =
            guest.record.placed.as_ref().is_some_and(|placed| hosts.contains(&placed.from));
        came_from_there && guest.needs_room()
    })
}

/// Why `host` is needed as a helper, or because it was lost with guests.
pub fn need(ctx: &PlanContext<'_>, host: &HostName) -> Option<PoolNeed> {
    if helper_rules(ctx, host).any(|when| would_relieve(ctx, host, when)) {
        return Some(PoolNeed::Full);
    }

    let record = ctx.ledger.host(host);
    let waits_to_run = |guest: Guest<'_>| ctx.should_run(guest) && !guest.preemptible();
    // While the guests of a lost host are stopped, nothing shows whether they would have room
    // elsewhere, so the pool goes on needing that host.
    let lost =
        record.off.is_some_and(|off| off.is_unwanted()) && ctx.guests_on(host).any(waits_to_run);
    if lost && record.on_periods.open().is_some() {
        return Some(PoolNeed::Lost);
    }

    (is_helper(ctx, host) && !guests_can_return(ctx, host)).then_some(PoolNeed::Room)
}

/// Whether `helper` would be of use: the hosts in `when` are full, a guest there may go to it, and
/// none of those hosts is itself a helper that is about to be woken.
fn would_relieve(ctx: &PlanContext<'_>, helper: &HostName, when: &WhenFull) -> bool {
    let may_go_to_helper = |guest: Guest<'_>| {
        may_move_to_helper(ctx, guest, helper) && !never_fits(ctx, guest, helper)
    };
    all_are_full(ctx, when)
        && when.hosts.iter().any(|host| ctx.guests_on(host).any(may_go_to_helper))
        && !when.hosts.iter().any(|host| is_woken_first(ctx, host, when))
}

/// Whether `helper` has no room for a guest even if nothing is reserved for others.
fn never_fits(ctx: &PlanContext<'_>, guest: Guest<'_>, helper: &HostName) -> bool {
    let candidate = Candidate::for_host(guest, helper);
    let Err(unplaced) = fit(ctx, &Reservations::default(), &[candidate]) else { return false };
    matches!(unplaced[..], [(_, Blocker::Lasting(_))])
}

/// Whether `host` is off and will be woken to help others of `when`.
fn is_woken_first(ctx: &PlanContext<'_>, host: &HostName, when: &WhenFull) -> bool {
    let record = ctx.ledger.host(host);
    let can_be_woken = record.hold.is_none() && record.failure(AttemptKind::Wake).is_none();
    let helps_the_same_hosts =
        |rule: &WhenFull| rule.hosts.iter().all(|other| when.hosts.contains(other));
    let mut helper_rules = helper_rules(ctx, host);
    !ctx.seen.is_member(host)
        && can_be_woken
        && may_start(ctx, host)
        && helper_rules.any(|rule| helps_the_same_hosts(rule) && all_are_full(ctx, rule))
}

/// Whether the guests that a helper has taken can return without filling their hosts again. They
/// return even if their rule would let them stop, or if the helper stays on for another reason.
fn guests_can_return(ctx: &PlanContext<'_>, helper: &HostName) -> bool {
    if !is_on_for_pool(ctx, helper) || !ctx.seen.is_member(helper) {
        return true;
    }

    let hosts: BTreeSet<&HostName> = helper_rules(ctx, helper)
        .flat_map(|when| &when.hosts)
        .filter(|host| ctx.open_to_guests(host))
        .collect();
    let candidates: Vec<_> = guests_taken_over(ctx, helper, &hosts)
        .map(|guest| candidate_among(ctx, guest, &hosts))
        .filter(|candidate| !candidate.hosts.is_empty())
        .collect();

    let reservations = Reservations::in_flight(ctx).within_limits(Some(Margin::RETURN));
    demand(ctx, &reservations, &candidates).fits(|_| true, &hosts)
}
