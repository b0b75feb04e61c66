//! Counts a broken rule when `spot` interrupts a guest whose rule does not ignore its load, although
//! the simulated cluster knows that it is in use.
//!
//! This is a second opinion, and shares no code with the planner. It objects only to clear cases:
//! the use has gone on for long, the service could see it, and no limit can have been reached. A
//! default threshold counts from the guest's `idle_load`, and one of the policy from zero. After
//! `spot learn` it counts from the load that the guest really had then, and a load within the limits
//! of an idle level is protected for a week.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_model::operation::OperationEvent;
use spot_model::request::{Migration, Request};
use spot_model::{HostName, SignalValues, Vmid};
use spot_planner::ledger::{Entry, LeaseOrigin, Ledger};
use spot_policy::{GuestRule, GuestTraits, Policy, Threshold, UseSettings};
use spot_service::TurnReport;
use spot_sim::guests::{Guest, GuestRunState};
use spot_sim::{Draw, SafetyRule, World};

/// `spot` has detected a use after this time: it ignores the first five minutes after a guest's
/// start, and needs six more to see two bursts.
const USE_DETECTION_TIME: Duration = Duration::from_mins(12);
/// The manual's limit for a host that is booked to be off, and its default thresholds.
const BOOKED_AT_MOST: Duration = Duration::from_hours(6);
const CPU_PERCENT: f64 = 10.0;
const ONE_CORE_PERCENT: f64 = 90.0;
const BYTES_PER_SECOND: f64 = 1e6;
const SENT_BYTES_PER_SECOND: f64 = 30e3;
const RECEIVED_BYTES_PER_SECOND: f64 = 200e3;
/// The manual's time after which a load becomes idle load, and its limit for what is sent.
const ABOUT_A_WEEK: Duration = Duration::from_hours(156);
const SENT_LIMIT: f64 = 200e3;
/// After `spot learn`, the thresholds are this multiple of the load.
const ABOVE_LEARNED: f64 = 1.5;

/// The value of each signal's source, if it can be read.
type Sources = BTreeMap<String, Option<SignalValues>>;

#[derive(Default)]
pub(super) struct UseWatch {
    /// Since when each guest has been in use on its host, while the service could see that.
    busy_since: BTreeMap<Vmid, (HostName, Timestamp)>,
    /// The power-off of each host cannot have been due before this time.
    due_not_before: BTreeMap<HostName, Timestamp>,
    /// The guests that must not be interrupted in this turn.
    protected: BTreeSet<Vmid>,
    /// The load that each guest had when the owner called it idle.
    learned: BTreeMap<Vmid, Draw>,
}

impl UseWatch {
    /// A service that has just started has seen nothing yet.
    pub fn service_starts(&mut self) {
        self.busy_since.clear();
    }

    /// Works out which guests are so clearly in use that the coming turn must not interrupt them.
    pub fn before_turn(
        &mut self,
        policy: &Policy,
        world: &World,
        ledger: &Ledger,
        sources: &Sources,
    ) {
        self.protected.clear();
        let busy_before = std::mem::take(&mut self.busy_since);

        let now = world.now();
        for host in policy.hosts().keys().filter(|host| is_scheduled(policy, ledger, host, now)) {
            self.due_not_before.insert(host.clone(), now);
        }

        for guest in world.guests().filter(|guest| guest.run == GuestRunState::Running) {
            let vmid = guest.vmid;
            let tags = guest.tags();
            let host = &guest.host;
            let name = Some(guest.name.as_str());
            let pool = guest.pool();
            let traits = GuestTraits { vmid, kind: guest.kind, name, tags: &tags, pool };
            let Some(rule) = policy.guest_rule(&traits) else { continue };
            let Some(settings) = rule.use_settings() else { continue };
            if !is_busy(policy, settings, guest, self.learned.get(&vmid), sources, now) {
                continue;
            }

            let since =
                busy_before.get(&vmid).filter(|(on, _)| on == host).map_or(now, |(_, at)| *at);
            self.busy_since.insert(vmid, (host.clone(), since));

            let due = self.due_not_before.get(host).copied().unwrap_or(world.start());
            let is_booked_off = ledger.host(host).booked_off_until(now).is_some();
            let mut limits =
                settings.at_most.into_iter().chain(is_booked_off.then_some(BOOKED_AT_MOST));
            let is_within_limit = limits.all(|limit| now + USE_DETECTION_TIME < due + limit);
            let is_clear = since.max(guest.since) + USE_DETECTION_TIME <= now && is_within_limit;
            let may_have_become_idle = since + ABOUT_A_WEEK <= now && is_within_limits(guest, now);
            if is_clear
                && !may_have_become_idle
                && !is_overridden(policy, ledger, rule, host, traits)
            {
                self.protected.insert(vmid);
            }
        }
    }

    pub fn after_turn(&mut self, report: &TurnReport, world: &mut World) {
        let status = report.status();
        if !status.gaps.is_empty() || status.quorate != Some(true) {
            self.busy_since.clear();
        }
        for stored in &report.entries {
            self.judge(&stored.entry, world);
        }
    }

    fn judge(&mut self, entry: &Entry, world: &mut World) {
        if let Entry::IdleLoadConfirmed { guest, .. } = entry {
            let load = world.guest(*guest).and_then(|guest| guest.lasting_load(world.now()));
            self.learned.extend(load.map(|load| (*guest, load)));
        }
        // A command of this turn takes effect at once.
        if overrides(entry) {
            self.protected.clear();
        }
        if let Some(guest) = interrupts(entry).filter(|guest| self.protected.contains(guest)) {
            world.broken(SafetyRule::InUse, format!("guest {guest} was interrupted in use"));
        }
    }
}

/// Whether a window or a lease with a named end keeps `host` on.
fn is_scheduled(policy: &Policy, ledger: &Ledger, host: &HostName, now: Timestamp) -> bool {
    let record = ledger.host(host);
    let is_leased = record
        .leases
        .iter()
        .filter(|lease| lease.origin == LeaseOrigin::Requested)
        .any(|lease| lease.guest.is_none() && lease.until.is_some_and(|until| until > now));
    let is_open = policy.scheduled(host, now, &[]).next().is_some()
        && !record.off_bookings.iter().any(|off| off.covers(now));
    (is_leased || is_open) && !record.is_paused() && !is_kept_off(policy, ledger, host)
}

/// Whether a condition of the policy wants `host` off now.
fn is_kept_off(policy: &Policy, ledger: &Ledger, host: &HostName) -> bool {
    policy
        .rest_conditions(host)
        .any(|(_, condition)| ledger.conditions.counting(&condition.is).is_some())
}

/// Whether the load of a guest is low enough to become its idle level by itself.
fn is_within_limits(guest: &Guest, now: Timestamp) -> bool {
    guest.lasting_load(now).is_some_and(|load| {
        load.cpu * 100.0 * f64::from(guest.cores) < ONE_CORE_PERCENT
            && load.sent < SENT_LIMIT
            && load.traffic() < BYTES_PER_SECOND
    })
}

fn is_busy(
    policy: &Policy,
    settings: &UseSettings,
    guest: &Guest,
    learned: Option<&Draw>,
    sources: &Sources,
    now: Timestamp,
) -> bool {
    let signalled = settings.when.as_ref().is_some_and(|when| match sources.get(&when.signal) {
        Some(Some(SignalValues::One(value))) => when.holds(value) != Some(false),
        Some(Some(SignalValues::List(_))) => false,
        Some(None) | None => true,
    });

    let usual_percent = match policy.host(&guest.host).and_then(|host| host.idle) {
        Some(idle) => f64::from(idle.below_percent),
        None => CPU_PERCENT.min(ONE_CORE_PERCENT / f64::from(guest.cores)),
    };
    let has_defaults = settings.when.is_none();
    let default = |value: fn(Draw) -> f64, usual: f64| {
        let by_learning = learned.map_or(0.0, |load| value(*load) * ABOVE_LEARNED);
        by_learning.max(value(guest.idle_load()) + usual)
    };
    let percent = match settings.cpu_percent {
        Some(Threshold::From(percent)) => Some(f64::from(percent)),
        Some(Threshold::Ignore) => None,
        None => has_defaults.then_some(default(|load| load.cpu * 100.0, usual_percent)),
    };
    let rate = |threshold, usual| match threshold {
        Some(Threshold::From(spot_policy::BytesPerSecond(rate))) => Some(rate as f64),
        Some(Threshold::Ignore) => None,
        None => has_defaults.then_some(usual),
    };
    let traffic = rate(settings.traffic, default(Draw::traffic, BYTES_PER_SECOND));
    let sent = rate(settings.sent, default(|load| load.sent, SENT_BYTES_PER_SECOND));
    let received = (has_defaults && settings.traffic.is_none() && settings.sent.is_none())
        .then_some(default(|load| load.received, RECEIVED_BYTES_PER_SECOND));

    let loaded = guest.lasting_load(now).is_some_and(|load| {
        percent.is_some_and(|percent| load.cpu * 100.0 > percent)
            || traffic.is_some_and(|rate| load.traffic() > rate)
            || sent.is_some_and(|rate| load.sent > rate)
            || received.is_some_and(|rate| load.received > rate)
    });
    signalled || loaded
}

/// Whether a person or the policy has said that the guest does not wait.
fn is_overridden(
    policy: &Policy,
    ledger: &Ledger,
    rule: &GuestRule,
    host: &HostName,
    traits: GuestTraits<'_>,
) -> bool {
    let record = ledger.host(host);
    let is_ordered_off = record.down_since().is_some()
        || record.drained().is_some()
        || ledger.guest(traits.vmid).stop_request.is_some()
        || ledger.test_wakes.contains_key(host);
    let is_wanted_elsewhere =
        ledger.leases().any(|(on, lease)| on != host && lease.guest == Some(traits.vmid));
    let guest_is_kept_off = policy
        .guest_rest_conditions(traits)
        .any(|(_, condition)| ledger.conditions.counting(&condition.is).is_some());

    is_ordered_off
        || is_wanted_elsewhere
        || guest_is_kept_off
        || is_kept_off(policy, ledger, host)
        || !rule.run.is_empty()
}

/// Whether the entry records a change after which a guest in use may be interrupted.
fn overrides(entry: &Entry) -> bool {
    matches!(
        entry,
        Entry::LeaseOrPause { .. }
            | Entry::DrainRequested { .. }
            | Entry::TestWakeRequested { .. }
            | Entry::ConditionChanged { .. }
            | Entry::PolicyApplied { .. }
    )
}

/// The guest that an entry asks to be shut down, hibernated or restarted.
fn interrupts(entry: &Entry) -> Option<Vmid> {
    let Entry::Progress { event: OperationEvent::Intended { request, .. }, .. } = entry else {
        return None;
    };
    let restarts = matches!(request, Request::Migrate { how: Migration::Restart, .. });
    if restarts || request.stops_guest() { request.guest() } else { None }
}

#[cfg(test)]
mod tests {
    use spot_policy::text::{PolicyFile, read};

    use super::*;

    const WORLD: &str = "
hosts: [{ name: a }]
guests: [{ vmid: 100, kind: vm, host: a }]
script: [{ after: 1s, load: { guest: 100, cpu: 40% } }]
";

    /// Whether it breaks the rule to hibernate the busy guest after so many minutes.
    fn is_broken(in_use: &str, minutes: u64) -> bool {
        let text = format!(
            "hosts: {{ a: {{ tier: medium }} }}\n\
             guests: [{{ match: {{ any: true }}, otherwise: shutdown, in_use: {in_use} }}]\n"
        );
        let policy = read(&[PolicyFile { name: "home.yaml".into(), text }]).policy.unwrap();
        let mut world = World::read(WORLD).unwrap();
        let mut watch = UseWatch::default();

        for _ in 0..minutes {
            world.advance_to(world.now() + Duration::from_mins(1));
            watch.before_turn(&policy, &world, &Ledger::default(), &Sources::new());
        }

        let request = Request::Hibernate { guest: Vmid(100), host: "a".into() };
        let at = world.now();
        let by_configured_votes = false;
        let event = OperationEvent::Intended { request_id: 1, request, at, by_configured_votes };
        watch.judge(&Entry::Progress { id: 1, event }, &mut world);
        world.tally().broken.contains_key(&SafetyRule::InUse)
    }

    #[test]
    fn only_a_clear_use_within_its_limit_must_not_be_interrupted() {
        for (in_use, minutes, expected) in [
            ("wait", 20, true),
            ("wait", 600, true),
            ("wait", 2, false),
            ("ignore", 20, false),
            ("{ cpu: 50% }", 20, false),
            ("{ at_most: 1h }", 20, true),
            ("{ at_most: 1h }", 60, false),
        ] {
            assert_eq!(is_broken(in_use, minutes), expected, "{in_use} after {minutes} minutes");
        }
    }
}
