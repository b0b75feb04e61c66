//! Use of a guest, and the one lifetime of what a person brought up: such a guest is not stopped
//! while it is in use, for 24 hours at most.
//!
//! This only adds to leases and windows. What a person or the policy said explicitly overrides it:
//! `spot down`, `spot drain`, the end of the guest's own window, `preemptible` and an outage. A
//! lease with a named end brings no guest up in this sense (`detect/effects.rs`).

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::coded;
use spot_model::{
    Cpu, GuestActivity, GuestKind, HostName, Observation, ObservedGuest, RunState, Vmid,
};
use spot_policy::Policy;

use super::facts::{Facts, Guest};
use super::lease::stays_after;
use super::outage;
use super::reason::{GuestScope, Reason, ReasonSource};
use crate::ledger::{BroughtUp, Entry, GuestRecord, Ledger, NOTICE_BEFORE_SLEEP};

/// How long a guest that a person brought up is left running at most.
pub const LONGEST: Duration = Duration::from_hours(24);
/// A host or guest that has just come up is busy with its own start: that is neither use nor
/// idleness.
pub(super) const COMES_UP: Duration = Duration::from_mins(5);
/// On a host without `idle:`, a guest is in use from this share of its processors …
pub const PERCENT: u32 = 10;
/// … until it has been quiet for this long.
const QUIET_FOR: Duration = Duration::from_mins(20);
/// A guest whose network cards and disks carry this much is in use, whatever its processors do: a
/// backup, a copy, a film. An idle one writes its logs.
pub const BYTES_PER_SECOND: u64 = 1_000_000;

pub(super) fn reaches(cpu: Cpu, percent: u32) -> bool {
    cpu.used_millicores * 100 >= u64::from(cpu.cores) * 1000 * u64::from(percent)
}

/// From when the load of a guest counts, if no person started it.
pub(super) fn measured_from(record: &GuestRecord) -> Option<Timestamp> {
    record.runs().filter(|_| !record.started_manually).map(|last| last.at + COMES_UP)
}

/// Whether a guest is in use at this look.
pub(super) fn at_work(
    (look, record): (&ObservedGuest, &GuestRecord),
    percent: u32,
    now: Timestamp,
) -> bool {
    let rate = look.traffic.and_then(|traffic| traffic.bytes_per_second);
    let loaded = look.cpu.is_some_and(|cpu| reaches(cpu, percent))
        || rate.is_some_and(|rate| rate >= BYTES_PER_SECOND);
    loaded && !look.status.is_suspended() && measured_from(record) <= Some(now)
}

/// The share and the quiet time that define use on `host`.
fn limits(policy: &Policy, host: &HostName) -> (u32, Duration) {
    let idle = policy.host(host).and_then(|settings| settings.idle);
    idle.map_or((PERCENT, QUIET_FOR), |idle| (idle.below_percent, idle.lasts))
}

/// The activity of the guests, with one more look.
pub fn observe(
    policy: &Policy,
    ledger: &Ledger,
    seen: &Observation,
    before: &GuestActivity,
) -> GuestActivity {
    if seen.guests.is_empty() {
        return before.clone();
    }
    let now = seen.at.civil;
    let used = |(vmid, record): (&Vmid, &GuestRecord)| {
        record.brought_up.filter(|it| now < it.at + LONGEST)?;
        let look = seen.guests.get(vmid)?;
        let (percent, quiet) = limits(policy, &look.host);
        let last = before.used.get(vmid).copied();
        // Time that is not measured is not idle.
        let unmeasured = look.status == RunState::Unknown || look.cpu.is_none();
        let goes_on = unmeasured && last.is_some_and(|last| now < last + quiet);
        // A shutdown loads the processors, too.
        let counts = record.runs().is_some() && !ledger.has_request_for(*vmid);
        let busy = counts && (goes_on || at_work((look, record), percent, now));
        Some((*vmid, if busy { now } else { last? }))
    };
    let suspended = seen.guests.iter().filter(|(_, look)| look.status.is_suspended());
    let since = |vmid: &Vmid| before.suspended.get(vmid).copied().unwrap_or(now);
    GuestActivity {
        used: ledger.guests.iter().filter_map(used).collect(),
        suspended: suspended.map(|(vmid, _)| (*vmid, since(vmid))).collect(),
    }
}

/// When a person brought a guest up, if `spot` might stop it and nothing overrides its use.
fn protected(facts: &Facts<'_>, guest: Guest<'_>) -> Option<BroughtUp> {
    let brought = guest.record.brought_up.filter(|it| facts.now < it.at + LONGEST)?;
    let (rule, host) = (guest.rule?, facts.ledger.host(&guest.host));
    let stops = rule.otherwise.interrupts()
        || guest.has_schedule()
        || rule.restart && guest.kind == GuestKind::Ct;
    let closed = guest.has_schedule() && {
        let (open, next) = rule.window_at(brought.at);
        open.or(next).and_then(|window| window.closes).is_some_and(|closes| closes <= facts.now)
    };
    let overridden = closed
        || rule.preemptible
        || host.drained().is_some()
        || host.down_since() >= Some(brought.at)
        || outage::of(facts, &guest.host, Some(guest)).is_some();
    (stops && !overridden && facts.seen.is_member(&guest.host)).then_some(brought)
}

/// When a protected guest was last in use. What one did that had been in use before the service
/// started is unknown, so it counts as in use until then.
fn last_use(facts: &Facts<'_>, guest: Guest<'_>, brought: BroughtUp) -> Option<Timestamp> {
    let seen = facts.seen.activity.used.get(&guest.vmid).copied();
    let unseen = facts.ledger.started.filter(|_| brought.used && !facts.is_leaving(&guest.host));
    seen.max(unseen).filter(|last| *last >= brought.at)
}

/// Whether a guest keeps running because it is in use.
pub(super) fn keeps_running(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    guest.record.runs().is_some() && reason(facts, guest).is_some()
}

/// The guests on `host` that keep it on, because they are in use.
pub(super) fn reasons(facts: &Facts<'_>, host: &HostName) -> Vec<Reason> {
    if facts.is_always_on(host) {
        return Vec::new();
    }
    facts.guests_on(host).filter_map(|guest| reason(facts, guest)).collect()
}

fn reason(facts: &Facts<'_>, guest: Guest<'_>) -> Option<Reason> {
    let (vmid, brought) = (guest.vmid, protected(facts, guest)?);
    let last = last_use(facts, guest, brought)?;
    let (quiet, latest) = (last + limits(facts.policy, &guest.host).1, brought.at + LONGEST);
    let (until, said) = if guest.record.runs().is_none() {
        // As after a lease for it, its host stays on for a while after its user has shut it down.
        let shut = guest.record.shut_since(brought.at).filter(|shut| *shut < quiet)?;
        (Some(shut + stays_after(facts, vmid)), coded!(REASONS, "at_work/was", guest = vmid))
    } else if last >= facts.seen.at.civil {
        let soon = Some(latest).filter(|latest| *latest <= facts.now + NOTICE_BEFORE_SLEEP);
        (soon, coded!(REASONS, "at_work/guest", guest = vmid))
    } else {
        (Some(quiet.min(latest)), coded!(REASONS, "at_work/was", guest = vmid))
    };
    let reason = Reason::new(ReasonSource::Use, said, brought.at);
    let reason = Reason { until, guests: GuestScope::Only(vmid), ..reason };
    until.is_none_or(|until| facts.now < until).then_some(reason)
}

/// Guests whose first use has just been seen. It is journaled, so that a restart of the service in
/// a quiet moment does not end it.
pub(crate) fn begun(facts: &Facts<'_>) -> Vec<Entry> {
    let first = |(vmid, used): (&Vmid, &Timestamp)| {
        let brought = protected(facts, facts.guest(*vmid)?)?;
        let until = brought.at + LONGEST;
        (!brought.used && *used >= brought.at).then_some(Entry::GuestInUse { guest: *vmid, until })
    };
    facts.seen.activity.used.iter().filter_map(first).collect()
}
