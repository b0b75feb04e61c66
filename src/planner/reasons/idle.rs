//! Use of a host, if its policy has `idle:`: its processors, and the traffic of its guests.
//!
//! A host stays on while it or one of its guests is in use. Once it has been idle for long enough
//! it sleeps early: its windows and leases end, except leases with an explicit end. The figures
//! come from the observation that every turn makes anyway.

use std::collections::BTreeMap;

use jiff::Timestamp;
use spot_messages::{about, coded, reason};
use spot_model::{Cpu, HostName, Tier};
use spot_policy::Idle;

use super::desired::{Activity, AnnouncedEnd};
use super::facts::Facts;
use super::in_use::{COMES_UP, at_work, measured_from, reaches};
use super::lease::{active, ended};
use super::reason::{GuestScope, Reason, ReasonSource};
use super::schedule::{self, paused};
use crate::ledger::{Entry, Lease, PausedBy};

/// Whether `host` is in use, if its policy defines that.
pub(super) fn work(
    facts: &Facts<'_>,
    host: &HostName,
    before: Option<Activity>,
) -> Option<Activity> {
    let idle = rule(facts, host)?;
    // A drain itself loads the processors, so the previous result is kept while guests leave.
    if facts.is_leaving(host) {
        return before;
    }
    let up = facts.ledger.host(host).ready?;
    let busy = facts.now >= up + COMES_UP && busy(facts, host, idle.below_percent);
    match before {
        _ if busy => Some(Activity::Now),
        Some(Activity::Now) => Some(Activity::Until(facts.now)),
        Some(Activity::Until(_)) | None => before,
    }
}

/// The host stays on while it is in use, and until it counts as idle.
pub(super) fn reason(facts: &Facts<'_>, host: &HostName, work: Option<Activity>) -> Option<Reason> {
    let (idle, work) = rule(facts, host).zip(work)?;
    // `spot down` switches the host off even while it is in use.
    let down = paused(facts, host).is_some_and(|paused| paused.asked())
        || super::outage::suspends(facts, host);
    let until = match work {
        Activity::Now => None,
        Activity::Until(idle_since) => Some(idle_since + idle.lasts),
    };
    let since = facts.ledger.host(host).came_up.unwrap_or(facts.now);
    let reason =
        Reason { until, ..Reason::new(ReasonSource::Use, coded!(REASONS, "at_work"), since) };
    (!down && until.is_none_or(|until| facts.now < until)).then_some(reason)
}

/// The leases and windows that end because their host is idle.
pub fn over(facts: &Facts<'_>, before: &BTreeMap<HostName, AnnouncedEnd>) -> Vec<Entry> {
    let hosts = facts.policy.hosts().keys();
    hosts.flat_map(|host| over_on(facts, host, before.get(host))).collect()
}

fn over_on(facts: &Facts<'_>, host: &HostName, before: Option<&AnnouncedEnd>) -> Vec<Entry> {
    let record = facts.ledger.host(host);
    let aside = record.mark.is_some() || facts.seen.in_maintenance.contains(host);
    let Some((idle, ready)) = rule(facts, host).zip(record.ready).filter(|_| !aside) else {
        return Vec::new();
    };
    let idle_since = match work(facts, host, before.and_then(|before| before.work)) {
        Some(Activity::Now) => return Vec::new(),
        Some(Activity::Until(idle_since)) => Some(idle_since),
        None => None,
    };
    // Time that is not measured is not idle: before the service started, and during a start.
    let guests = facts.guests_on(host).filter(|guest| !guest.preemptible());
    let started = guests.filter_map(|guest| measured_from(guest.record)).max();
    let measured = started.max(facts.ledger.started).max(Some(ready + COMES_UP));
    let since = idle_since.max(measured).unwrap_or(ready);
    let long = |from: Timestamp| from.max(since) + idle.lasts <= facts.now;
    let ends = |lease: &Lease| lease.origin.open() && long(lease.since);
    let leases: Vec<&Lease> = active(facts, host).collect();
    let why = reason!("over/idle", host, idle = about(idle.lasts));
    let leases = ended(&leases, &ends).map(|lease| lease.ended(host, why.clone(), None));
    let windows = schedule::reasons(facts, host);
    let idle_in = |one: &Reason| {
        one.source == ReasonSource::Window && one.guests == GuestScope::All && long(one.since)
    };
    let pause = (!windows.is_empty() && windows.iter().all(idle_in))
        .then(|| Entry::pause(host, PausedBy::Idleness, None, None));
    leases.chain(pause).collect()
}

fn rule(facts: &Facts<'_>, host: &HostName) -> Option<Idle> {
    let settings = facts.policy.host(host).filter(|settings| settings.tier != Tier::Low)?;
    settings.idle.filter(|_| facts.seen.is_member(host) && !facts.seen.is_machine(host))
}

/// Whether the host or one of its guests uses at least this share of its own processors, or a guest
/// carries much data. An unknown load of the host counts as use.
fn busy(facts: &Facts<'_>, host: &HostName, percent: u32) -> bool {
    let own = facts.seen.hosts.get(host).and_then(|look| look.cpu);
    // Preemptible guests do not keep a host on.
    let batch = facts.preemptible_use(host, |_| true).1;
    let own =
        own.map(|cpu| Cpu { used_millicores: cpu.used_millicores.saturating_sub(batch), ..cpu });
    let mut guests = facts.guests_on(host).filter(|guest| !guest.preemptible());
    own.is_none_or(|cpu| reaches(cpu, percent))
        || guests.any(|guest| at_work((guest.seen, guest.record), percent, facts.now))
}
