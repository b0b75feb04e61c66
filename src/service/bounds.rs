//! The bounds of the gate: plain data from the policy, the ledger and the settings.
//!
//! This answers the same questions as the plan but shares no code with it: the same mistake would
//! have to be made in two places before a host that should run is powered off.
//!
//! The bounds must never be derived from the plan: the gate uses them as a second opinion on it.

mod commands;
mod guests;
mod services;
mod spare;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use jiff::Timestamp;
use spot_gate::Bounds;
use spot_model::signal::on_battery;
use spot_model::{
    Answer, EvidenceKind, HostName, Observation, PowerDeviceKind, Question, Tier, Vmid,
};
use spot_planner::facts::input::graph::Graph;
use spot_planner::ledger::{HostRecord, Ledger, Pause, Presence};
use spot_policy::{Condition, HostSettings, Inhibitor, Policy};

use super::ServiceSettings;

/// Why the policy or a person forbids the power-off of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum StaysOn {
    AlwaysOn,
    Frozen,
    /// Somebody may be working on it.
    Drained,
    Leased,
    /// It is a machine beside the cluster that may be in use, and nothing can tell.
    UseUnknown,
    /// A window is open, or the `when` of a policy holds.
    Scheduled,
    /// A backup that needs it may begin at any time.
    BackupTimeUnknown,
    /// It might not wake again.
    WakeUnproven,
    /// No wake-up packet can be sent to it, and nothing else could wake it.
    NoSender,
}

/// Whether the policy and people's commands allow the power-off of a host now. The gate then checks
/// the quorum, the guests and the running tasks.
fn may_power_off(host: &PowerOffCase<'_>) -> Result<(), StaysOn> {
    if host.rules.tier == Tier::Low {
        return Err(StaysOn::AlwaysOn);
    }
    if host.record.is_frozen() {
        return Err(StaysOn::Frozen);
    }
    if host.record.drained().is_some_and(|drain| !host.was_sent_down_after(drain.since)) {
        return Err(StaysOn::Drained);
    }

    // A person has confirmed the test, which wakes the host again at once.
    if host.is_in_test_wake() {
        return if host.can_be_reached() { Ok(()) } else { Err(StaysOn::NoSender) };
    }

    if host.has_lease() && !host.leases_are_suspended() {
        return Err(StaysOn::Leased);
    }
    if host.may_be_in_use_unnoticed() && !host.is_on_battery() {
        return Err(StaysOn::UseUnknown);
    }
    if host.was_sent_down_since_it_came_up() {
        return Ok(());
    }

    // From here on, nobody has asked for the power-off.
    if host.is_scheduled() && !host.schedule_is_suspended() {
        return Err(StaysOn::Scheduled);
    }
    if !host.backup_times_are_known() {
        return Err(StaysOn::BackupTimeUnknown);
    }
    if !host.wake_is_proven() {
        return Err(StaysOn::WakeUnproven);
    }
    if !host.can_be_reached() && !host.is_on_battery() {
        return Err(StaysOn::NoSender);
    }
    Ok(())
}

/// What [`may_power_off`] knows about one host.
struct PowerOffCase<'a> {
    name: &'a HostName,
    rules: &'a HostSettings,
    record: &'a HostRecord,
    /// The guests whose leases a `rest_when` suspends.
    suspended_guests: &'a [Vmid],
    policy: &'a Policy,
    seen: &'a Observation,
    ledger: &'a Ledger,
    now: Timestamp,
}

impl PowerOffCase<'_> {
    /// The latest `spot down` that is in force.
    fn down_command(&self) -> Option<&Pause> {
        self.record.pauses.iter().filter(|pause| pause.is_command()).max_by_key(|pause| pause.since)
    }

    fn was_sent_down_after(&self, moment: Timestamp) -> bool {
        self.down_command().is_some_and(|down| down.since > moment)
    }

    /// An earlier `spot down` has been carried out, and asks for no further power-off.
    fn was_sent_down_since_it_came_up(&self) -> bool {
        self.down_command().is_some_and(|down| self.record.came_up <= Some(down.since))
    }

    fn is_in_test_wake(&self) -> bool {
        self.ledger.test_wakes.contains_key(self.name)
    }

    fn has_lease(&self) -> bool {
        self.ledger.claims.any_in_force(self.name, self.now, self.suspended_guests)
    }

    /// Whether a `rest_when` with `over_leases` holds, as in an outage.
    fn leases_are_suspended(&self) -> bool {
        self.policy
            .rest_conditions(self.name)
            .any(|(_, when)| when.over_leases && self.holds(&when.is))
    }

    /// Whether somebody may be using this machine without `spot` being able to tell: it reports no
    /// tasks and has no `busy_while`, `spot` did not wake it, and no `spot down` was given since it
    /// came up.
    fn may_be_in_use_unnoticed(&self) -> bool {
        self.seen.machines.get(self.name).is_some_and(|machine| !machine.lists_tasks)
            && self.rules.busy_while.is_empty()
            && !self.record.woken
            && !self.was_sent_down_since_it_came_up()
    }

    fn is_on_battery(&self) -> bool {
        self.policy.rest_conditions(self.name).any(|(_, when)| {
            let is_ups = self.seen.signals.get(&when.is.signal).is_some_and(|signal| signal.ups);
            let holding = self.ledger.conditions.counting(&when.is);
            holding.is_some_and(|record| is_ups || on_battery(&record.reading))
        })
    }

    fn is_scheduled(&self) -> bool {
        // A backup job that is limited to another node needs this host only if the host serves
        // something, such as the job's storage.
        let serves = self.seen.is_machine(self.name)
            || self.policy.host(self.name).is_some_and(|settings| !settings.serves.is_empty());
        let backups = self.ledger.backups.runs(self.now, |job, _| {
            let is_foreign = job.node.as_ref().is_some_and(|node| node != self.name);
            let mut needed = self.ledger.backups.wakes.needed_by(&job.id);
            if is_foreign && !serves && needed.all(|(host, _)| host != self.name) {
                BTreeSet::from([self.name.clone()])
            } else {
                BTreeSet::new()
            }
        });

        self.policy.opening(self.name, self.now, &backups).is_some()
            || self.policy.signalled(self.name, self.now).any(|rule| self.holds(rule.condition))
    }

    /// Whether the schedule is suspended: by a pause (such as one for idleness), by a booking to be
    /// off, or by a `rest_when` that holds.
    fn schedule_is_suspended(&self) -> bool {
        !self.record.pauses.is_empty()
            || self
                .record
                .off_bookings
                .iter()
                .any(|off| off.from <= self.now && self.now < off.until)
            || self.policy.rest_conditions(self.name).any(|(_, when)| self.holds(&when.is))
    }

    /// Whether the next run is known of every backup job for which the policy wakes it.
    fn backup_times_are_known(&self) -> bool {
        let answer = self.seen.answers.get(&Question::BackupJobs).map(|stamped| &stamped.answer);
        self.policy.backups(self.name).all(|(_, wanted)| match answer {
            Some(Ok(Answer::BackupJobs(jobs))) => !jobs
                .iter()
                .any(|job| job.untimed() && job.storage.as_ref() == Some(&wanted.storage)),
            Some(Ok(_) | Err(_)) | None => false,
        })
    }

    /// Whether the host was seen to wake with its present wake settings, or the policy says that it
    /// wakes and no wake has failed since.
    fn wake_is_proven(&self) -> bool {
        match &self.record.proof {
            Some(fingerprint) => *fingerprint == self.rules.wake_fingerprint(),
            None => self.rules.wake.proven && self.record.unproven_because.is_none(),
        }
    }

    /// Whether a wake could be sent: as a packet, by a relay that is on, or to a device.
    fn can_be_reached(&self) -> bool {
        let wake = &self.rules.wake;
        let mut devices = wake.by.iter().filter_map(|way| self.seen.ways.get(way));

        !self.seen.send_failures.contains_key(self.name)
            || wake.relay.as_ref().is_some_and(|relay| self.seen.is_member(relay))
            || devices.any(|device| device.kind != PowerDeviceKind::Meter)
    }

    fn holds(&self, condition: &Condition) -> bool {
        self.ledger.conditions.counting(condition).is_some()
    }
}

/// The verdict of [`may_power_off`] on each host of the policy.
fn verdicts<'a>(
    policy: &'a Policy,
    seen: &Observation,
    ledger: &Ledger,
    now: Timestamp,
) -> Vec<(&'a HostName, Result<(), StaysOn>)> {
    let suspended_guests = &guests::with_suspended_leases(policy, seen, ledger);
    let mut verdicts = Vec::new();
    for (name, rules) in policy.hosts() {
        let record = ledger.host(name);
        let facts =
            PowerOffCase { name, rules, record, suspended_guests, policy, seen, ledger, now };
        verdicts.push((name, may_power_off(&facts)));
    }
    verdicts
}

/// Everything the gate may rely on in addition to the observation.
pub fn bounds(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    settings: &ServiceSettings,
    now: Timestamp,
) -> Bounds {
    let graph = Graph::of(policy, seen, ledger);
    let commanded = commands::commanded(seen, ledger, &graph, settings.mode, now);
    let guests = guests::guest_bounds(policy, seen, ledger, &graph, now);
    let may_power_off: BTreeSet<HostName> = verdicts(policy, seen, ledger, now)
        .into_iter()
        .filter(|(_, verdict)| verdict.is_ok())
        .map(|(host, _)| host.clone())
        .collect();
    let known_off = ledger.hosts.iter().filter(|(_, record)| record.presence() == Presence::Off);

    Bounds {
        mode: settings.mode,
        spare: policy.quorum().spare.unwrap_or_else(|| spare::for_ha(seen, ledger)),
        spare_waived: spare::waived_for(policy, seen, ledger),
        evidence: EvidenceKind::from(policy.quorum().evidence),
        hooks_open: may_power_off
            .iter()
            .filter(|host| has_open_hook(policy, ledger, host))
            .cloned()
            .collect(),
        may_power_off,
        may_stop_guests: guests.may_stop,
        may_hibernate_guests: guests.may_hibernate,
        may_restart_guests: guests.may_restart,
        may_start_guests: &guests.may_start | &commanded.guests,
        never: never(policy, seen),
        frozen: frozen(ledger, seen),
        drained: ledger.drained().cloned().collect(),
        tasks_ignored: ignoring(policy, Inhibitor::Tasks),
        backups_ignored: ignoring(policy, Inhibitor::Backups),
        locks_ignored: ignoring(policy, Inhibitor::Locks),
        commanded: commanded.hosts,
        commanded_guests: commanded
            .guests
            .into_iter()
            .chain(guests::stopped_by_command(policy, seen, ledger, &graph, now))
            .collect(),
        left_for_test: commands::left_for_test(ledger),
        here: settings.here.clone(),
        qnetd_on: services::qnetd_on(policy, seen),
        qnetd_in: services::qnetd_in(policy, seen, ledger),
        known_off: known_off.map(|(host, _)| host.clone()).collect(),
        last_left: ledger.last_left(),
        device_votes: ledger.device.map(|device| device.votes),
        config_changed_at: ledger.config_changed,
        clock_sound: seen.clock_is_trusted(),
        machines: seen
            .machines
            .keys()
            .filter_map(|name| Some((name.clone(), services::uses(policy, seen, ledger, name)?)))
            .collect(),
    }
}

/// Whether a hook of the host is running, or one of `before_off` has yet to run.
fn has_open_hook(policy: &Policy, ledger: &Ledger, host: &HostName) -> bool {
    let hooks = &ledger.host(host).hooks;
    hooks.running.is_some()
        || policy.host(host).is_some_and(|rules| hooks.next_before_off(&rules.before_off).is_some())
}

/// Frozen hosts, including those that the policy has renamed since.
fn frozen(ledger: &Ledger, seen: &Observation) -> BTreeSet<HostName> {
    let renamed = seen
        .hosts
        .iter()
        .filter(|(_, host)| ledger.host(&HostName::from(host.node.as_str())).is_frozen());
    ledger.frozen().chain(renamed.map(|(name, _)| name)).cloned().collect()
}

/// Hosts of tier low, and hosts that are not in any policy.
fn never(policy: &Policy, seen: &Observation) -> BTreeSet<HostName> {
    let low = policy.hosts().iter().filter(|(_, host)| host.tier == Tier::Low);
    let unnamed = seen.hosts.keys().filter(|host| policy.host(host).is_none());
    low.map(|(name, _)| name).chain(unnamed).cloned().collect()
}

/// Hosts for which an inhibitor is switched off.
fn ignoring(policy: &Policy, inhibitor: Inhibitor) -> BTreeSet<HostName> {
    policy
        .hosts()
        .iter()
        .filter(|(_, host)| host.uninhibited.contains(&inhibitor))
        .map(|(name, _)| name.clone())
        .collect()
}
