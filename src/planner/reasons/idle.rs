//! Use of a host, if its policy has `idle:`: its own load, and the use of its guests.
//!
//! A host stays on while it or one of its guests is in use. Once it has been idle for long enough
//! it sleeps early: its windows and leases end, except leases with an explicit end.

pub(crate) mod early_end;

use jiff::Timestamp;
use spot_messages::{ReasonCode, about, coded};
use spot_model::{HostName, LoadRecord, Vmid};
use spot_policy::Idle;

use super::reason::{GuestScope, Reason, ReasonSource};
use super::schedule;
use crate::facts::Facts;
use crate::facts::leases::{active, ended};
use crate::facts::priority::outage;
use crate::facts::priority::pause::pauses;
use crate::facts::usage::activity::{
    BUSY_STARTING_FOR, load_record, may_hide_a_use, measured_from,
};
use crate::facts::usage::load::{self, UseState};
use crate::facts::usage::settings::{idle_rule, quiet_for};
use crate::ledger::{Entry, Lease, PausedBy};

/// The use of a host and its guests together, since the host became ready.
struct HostUse {
    is_active: bool,
    /// When the quiet time after the last use ends, or has ended.
    over_at: Option<Timestamp>,
    /// The guest whose use lasts longest; `None` if the host's own load lasts at least as long.
    guest: Option<Vmid>,
}

impl HostUse {
    fn of(facts: &Facts<'_>, host: &HostName, idle: Idle) -> HostUse {
        let mut host_use = HostUse { is_active: false, over_at: None, guest: None };
        let Some(ready) = facts.ledger.host(host).ready else { return host_use };

        let host_load =
            facts.seen.activity.hosts.get(host).map(|record| (None, record, idle.lasts));
        // A short `quiet_for` of a guest ends no window earlier than `idle.for` does.
        let guests = facts.guests_on(host).filter_map(|guest| {
            let record = load_record(facts, guest)?;
            Some((Some(guest.vmid), record, quiet_for(facts, guest).max(idle.lasts)))
        });

        let mut longest = UseState::Uncertain;
        for (guest, record, quiet_for) in host_load.into_iter().chain(guests) {
            let last_use = record.last_use.filter(|last| *last >= ready);
            let state = load::state(&LoadRecord { last_use, ..*record }, quiet_for, facts.now);
            host_use.is_active |= state == UseState::Active;
            host_use.over_at = host_use.over_at.max(last_use.map(|last| last + quiet_for));
            if state > longest {
                longest = state;
                host_use.guest = guest;
            }
        }

        host_use
    }
}

/// The host stays on while it is in use, and until it counts as idle.
pub(super) fn reason(facts: &Facts<'_>, host: &HostName) -> Option<Reason> {
    let host_use = HostUse::of(facts, host, idle_rule_of_member(facts, host)?);
    let until = if host_use.is_active { None } else { Some(host_use.over_at?) };

    // `spot down` switches the host off even while it is in use.
    let is_sent_off =
        pauses(facts, host).iter().any(|pause| pause.is_command()) || outage::suspends(facts, host);

    let since = facts.ledger.host(host).came_up.unwrap_or(facts.now);
    let reason = Reason::new(ReasonSource::Use, coded!(REASONS, "at_work"), since);
    let lasts = until.is_none_or(|until| facts.now < until);
    (lasts && !is_sent_off).then_some(Reason { until, used_guest: host_use.guest, ..reason })
}

/// Whether `reason` is the load of a host that none of its guests accounts for.
pub fn is_own_load(reason: &Reason) -> bool {
    reason.source == ReasonSource::Use
        && reason.code == ReasonCode::AtWork
        && reason.used_guest.is_none()
        && reason.guests == GuestScope::None
}

/// When `lease` ends at the earliest if `host` is idle. `None` if idleness does not end it.
pub fn earliest_end(facts: &Facts<'_>, host: &HostName, lease: &Lease) -> Option<Timestamp> {
    let idle = idle_rule(facts, host)?;
    lease.origin.is_open_ended().then(|| lease.since + idle.lasts)
}

/// Whether `reason` is a window, open or about to open, that idleness can end early.
pub fn can_end_window(facts: &Facts<'_>, host: &HostName, reason: &Reason) -> bool {
    reason.source.properties().is_window && !reason.for_backups() && applies_to(facts, host)
}

/// Whether `host` has an `idle:` that has an effect.
pub fn applies_to(facts: &Facts<'_>, host: &HostName) -> bool {
    idle_rule(facts, host).is_some()
}

/// The leases and windows that end because their host is idle.
pub fn over(facts: &Facts<'_>) -> Vec<Entry> {
    facts.policy.hosts().keys().flat_map(|host| ended_by_idleness(facts, host)).collect()
}

fn ended_by_idleness(facts: &Facts<'_>, host: &HostName) -> Vec<Entry> {
    let record = facts.ledger.host(host);
    let (Some(idle), Some(ready)) = (idle_rule_of_member(facts, host), record.ready) else {
        return Vec::new();
    };

    let host_use = HostUse::of(facts, host, idle);
    if host_use.is_active || record.hold.is_some() || facts.seen.in_maintenance.contains(host) {
        return Vec::new();
    }
    if facts.guests_on(host).any(|guest| may_hide_a_use(facts, guest)) {
        return Vec::new();
    }

    let counts_from = idleness_counts_from(facts, host, ready);
    if facts.now < counts_from + idle.lasts || host_use.over_at.is_some_and(|at| facts.now < at) {
        return Vec::new();
    }

    let leases: Vec<&Lease> = active(facts, host).collect();
    let why = format!("{host} has been idle for {}", about(idle.lasts));
    let is_over =
        |lease: &Lease| earliest_end(facts, host, lease).is_some_and(|end| end <= facts.now);
    let mut entries: Vec<_> =
        ended(&leases, &is_over).map(|lease| lease.ended(host, why.clone(), None)).collect();

    let windows = schedule::reasons(facts, host);
    let ends_early = |window: &Reason| {
        let is_open = window.source == ReasonSource::Window && window.guests == GuestScope::All;
        is_open && window.since + idle.lasts <= facts.now
    };
    if !windows.is_empty() && windows.iter().all(ends_early) {
        entries.push(Entry::pause(host, PausedBy::Idleness, None, None));
    }

    entries
}

/// From when the idle time of `host` is counted. Time that is not measured does not count: while
/// the host or a guest starts, and while no service runs, unless that was only a quick restart. The
/// count also begins anew when a pause of the schedule ends.
fn idleness_counts_from(facts: &Facts<'_>, host: &HostName, ready: Timestamp) -> Timestamp {
    let guests_started = facts
        .guests_on(host)
        .filter(|guest| !guest.preemptible())
        .filter_map(|guest| measured_from(guest.record));
    let unwatched_until = facts.ledger.back_from_absence;
    let resumed = facts.ledger.uses.resumed.get(host).copied();

    guests_started
        .chain(unwatched_until)
        .chain(resumed)
        .fold(ready + BUSY_STARTING_FOR, Timestamp::max)
}

/// The `idle:` of a host that is on.
fn idle_rule_of_member(facts: &Facts<'_>, host: &HostName) -> Option<Idle> {
    let idle = idle_rule(facts, host)?;
    facts.seen.is_member(host).then_some(idle)
}
