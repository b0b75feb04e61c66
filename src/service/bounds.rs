//! The bounds of the gate: plain data from the policy, the ledger and the settings.
//!
//! This answers the same questions as the plan but shares no code with it: the same mistake would
//! have to be made in two places before a host that should run is powered off.
//!
//! The bounds must never be derived from the plan: the gate uses them as a second opinion on it.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use spot_gate::{Bounds, MachineUses, QnetdIn};
use spot_model::{
    Answer, EvidenceKind, HostName, Mode, Observation, ObservedGuest, ObservedHost, Question, Tier,
    Vmid,
};
use spot_planner::ledger::{
    GuestRecord, GuestState, HostRecord, Lease, LeaseOrigin, Ledger, Pause, Presence, StopCause,
};
use spot_planner::reasons::dependencies::Dependencies;
use spot_policy::{
    BusyWhen, Condition, ForBackups, GuestRule, GuestTraits, Host, Inhibitor, OrElse, Otherwise,
    Policy, Qnetd, Serves,
};

use super::ServiceSettings;

/// Everything the gate may rely on in addition to the observation.
pub fn bounds(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    settings: &ServiceSettings,
    now: Timestamp,
) -> Bounds {
    let resting = |(host, record): (&HostName, &HostRecord)| {
        (record.presence() == Presence::Off).then(|| host.clone())
    };
    let asked = |lease: &Lease| {
        let stands = lease.until.is_none_or(|until| now < until);
        // A magic packet confirms nothing, so it has no effect in a dry run.
        let packet = lease.origin == LeaseOrigin::Knock && settings.mode == Mode::DryRun;
        lease.origin.asked() && stands && !packet
    };
    let by_people = |(host, record): (&HostName, &HostRecord)| {
        let asked =
            record.pause.as_ref().is_some_and(Pause::asked) || record.leases.iter().any(asked);
        let told = asked || record.drained().is_some() || ledger.test_wakes.contains_key(host);
        told.then(|| host.clone())
    };
    let leased = ledger.hosts.values().flat_map(|record| &record.leases).filter(|one| asked(one));
    let leased: BTreeSet<Vmid> = leased.filter_map(|lease| lease.guest).collect();
    // A request at a door confirms nothing either, so it starts no guest in a dry run.
    let leases = ledger.hosts.values().flat_map(|record| &record.leases);
    let at_doors = leases.filter(|one| one.origin == LeaseOrigin::Door).filter_map(|one| one.guest);
    let stopped = |by_us: bool| {
        let counts = move |(guest, record): (&Vmid, &GuestRecord)| {
            let (_, how) = record.stopped()?;
            (!by_us || how != StopCause::WithHost).then_some(*guest)
        };
        ledger.guests.iter().filter_map(counts)
    };
    // Whoever asks for a guest asks for those that it needs, too.
    let dependencies = Dependencies::of(policy, seen, ledger);
    let for_leased: BTreeSet<Vmid> =
        leased.iter().flat_map(|guest| dependencies.transitive_needs_of(*guest)).collect();
    let their_hosts = for_leased.iter().filter_map(|guest| seen.guests.get(guest));
    let woken_for_them =
        their_hosts.map(|guest| guest.host.clone()).filter(|it| !seen.is_member(it));
    let needed = dependencies.all_needed().filter(|guest| {
        ledger.guest(*guest).last.as_ref().is_none_or(|last| last.what != GuestState::Off)
    });
    let ruled = ruled(policy, seen, ledger);
    let guests_where = |may: fn(&GuestRule) -> bool| -> BTreeSet<Vmid> {
        ruled.iter().filter(|(_, rule)| may(rule)).map(|(vmid, _)| *vmid).collect()
    };
    let clocked = |open: bool| {
        let its =
            move |rule: &GuestRule| !rule.run.is_empty() && rule.window_at(now).0.is_some() == open;
        ruled.iter().filter(move |(_, rule)| its(rule)).map(|(vmid, _)| *vmid)
    };
    let may_power_off = may_power_off(policy, seen, ledger, now);
    let hooks_open = |host: &&HostName| {
        let hooks = &ledger.host(host).hooks;
        let open = |it: &Host| hooks.next_before_off(&it.before_off).is_some();
        hooks.running.is_some() || policy.host(host).is_some_and(open)
    };
    Bounds {
        mode: settings.mode,
        spare: policy.quorum().spare,
        evidence: EvidenceKind::from(policy.quorum().evidence),
        hooks_open: may_power_off.iter().filter(hooks_open).cloned().collect(),
        may_power_off,
        may_stop_guests: guests_where(stops)
            .into_iter()
            .chain(clocked(false))
            .chain(rested(policy, seen, ledger, false))
            .collect(),
        may_hibernate_guests: guests_where(hibernates),
        may_restart_guests: guests_where(|rule| rule.restart),
        may_start_guests: stopped(false)
            .chain(leased.clone())
            .chain(at_doors)
            .chain(needed)
            .chain(for_leased.clone())
            .chain(clocked(true))
            .chain(preemptible(guests_where(|rule| rule.preemptible), ledger))
            .collect(),
        never: never(policy, seen),
        frozen: frozen(ledger, seen),
        drained: ledger.drained().cloned().collect(),
        tasks_ignored: ignoring(policy, Inhibitor::Tasks),
        backups_ignored: ignoring(policy, Inhibitor::Backups),
        locks_ignored: ignoring(policy, Inhibitor::Locks),
        commanded: ledger.hosts.iter().filter_map(by_people).chain(woken_for_them).collect(),
        // In a dry run only a command stops guests, and starting them again is part of that
        // command.
        commanded_guests: stopped(true).chain(leased).chain(for_leased.clone()).collect(),
        left_for_test: left_for_test(ledger),
        here: settings.here.clone(),
        qnetd_on: qnetd_on(policy, seen),
        qnetd_in: qnetd_in(policy, seen, ledger),
        known_off: ledger.hosts.iter().filter_map(resting).collect(),
        last_left: ledger.last_left(),
        device_votes: ledger.device.map(|(_, votes, _)| votes),
        config_changed_at: ledger.config_changed,
        clock_sound: seen.clock_is_trusted(),
        machines: seen
            .machines
            .keys()
            .filter_map(|name| Some((name.clone(), uses(policy, name)?)))
            .collect(),
    }
}

fn left_for_test(ledger: &Ledger) -> BTreeMap<Vmid, HostName> {
    let guests = ledger.guests.iter();
    guests.filter_map(|(vmid, record)| Some((*vmid, record.left_for_test.clone()?.0))).collect()
}

/// The guests for which a `rest_when` holds; with `over_leases`, only one that suspends leases.
fn rested(policy: &Policy, seen: &Observation, ledger: &Ledger, over_leases: bool) -> Vec<Vmid> {
    let rested = seen.guests.iter().filter(|(vmid, guest)| {
        let mut rests = policy.guest_rest_conditions(GuestTraits::of(**vmid, guest, || None));
        rests.any(|(_, it)| {
            it.over_leases >= over_leases && ledger.conditions.counting(&it.is).is_some()
        })
    });
    rested.map(|(vmid, _)| *vmid).collect()
}

fn uses(policy: &Policy, machine: &HostName) -> Option<MachineUses> {
    let host = policy.host(machine)?;
    let mut uses = MachineUses { checks: host.busy_while.clone(), ..MachineUses::default() };
    uses.backups.extend(policy.backups(machine).map(|(_, jobs)| jobs.storage.clone()));
    for served in &host.serves {
        match served {
            Serves::Storage { name, busy_when: BusyWhen::Guests } => {
                uses.storages.insert(name.clone())
            }
            Serves::Storage { name, busy_when: BusyWhen::Backups } => {
                uses.backups.insert(name.clone())
            }
            Serves::Qnetd => false,
        };
    }
    Some(uses)
}

/// Frozen hosts, including those that the policy has renamed since.
fn frozen(ledger: &Ledger, seen: &Observation) -> BTreeSet<HostName> {
    let node_frozen =
        |look: &ObservedHost| ledger.host(&HostName::from(look.node.as_str())).frozen().is_some();
    let renamed = seen.hosts.iter().filter(|(_, look)| node_frozen(look));
    ledger.frozen().chain(renamed.map(|(name, _)| name)).cloned().collect()
}

/// Hosts that may be powered off now, according to people's commands and the policy.
fn may_power_off(
    policy: &Policy,
    seen: &Observation,
    ledger: &Ledger,
    now: Timestamp,
) -> BTreeSet<HostName> {
    let backups = ledger.backups.runs(now);
    let jobs = seen.answers.get(&Question::BackupJobs);
    // A backup job whose next run is unknown may begin at any time.
    let jobs_known = |wanted: &ForBackups| match jobs.map(|one| &one.answer) {
        Some(Ok(Answer::BackupJobs(jobs))) => {
            !jobs.iter().any(|job| job.untimed() && job.storage.as_ref() == Some(&wanted.storage))
        }
        Some(Ok(_) | Err(_)) | None => false,
    };
    let guests = rested(policy, seen, ledger, true);
    let may = |(name, host): (&HostName, &Host)| {
        let record = ledger.host(name);
        let proving = ledger.test_wakes.contains_key(name);
        // A drained host stays on until a person asks for it to go off after the drain.
        let drained = record.drained().is_some_and(|mark| {
            record.pause.as_ref().is_none_or(|pause| !pause.asked() || pause.since <= mark.since)
        });
        let counts = |one: &Condition| ledger.conditions.counting(one).is_some();
        let suspended =
            policy.rest_conditions(name).any(|(_, rest)| rest.over_leases && counts(&rest.is));
        let kept_on = ledger.claims.any_in_force(name, now, &guests) && !proving && !suspended
            || record.frozen().is_some()
            || drained
            || host.tier == Tier::Low;
        let (shut, down): (Vec<_>, Vec<_>) = record.pause.iter().partition(|pause| !pause.asked());
        let on_command = !down.is_empty() || proving;
        let rested = policy.rest_conditions(name).any(|(_, rest)| counts(&rest.is));
        let wanted = policy.opening(name, now, &backups).is_some()
            || policy.signalled(name, now).any(|one| counts(one.condition));
        // There is no way to see whether such a machine is in use. It may go off only if `spot`
        // woke it, on a user's command, or while a UPS is on battery.
        let blind = seen.machines.get(name).is_some_and(|machine| !machine.lists_tasks)
            && host.busy_while.is_empty();
        let since_boot = down.iter().any(|pause| Some(pause.since) >= record.came_up);
        let on_battery = policy.rest_conditions(name).any(|(_, rest)| {
            let ups = seen.signals.get(&rest.is.signal).is_some_and(|signal| signal.ups);
            let counting = ledger.conditions.counting(&rest.is);
            counting.is_some_and(|it| ups || it.reading.to_lowercase().contains("battery"))
        });
        let unwatched = blind && !record.woken && !since_boot && !proving && !on_battery;
        let by_itself = (!shut.is_empty() || rested || !wanted)
            && policy.backups(name).all(|(_, wanted)| jobs_known(wanted))
            && proven(host, record);
        (!kept_on && !unwatched && (on_command || by_itself)).then(|| name.clone())
    };
    policy.hosts().iter().filter_map(may).collect()
}

/// Whether the host was seen to wake with its present wake settings, or the policy says that it
/// wakes and no wake has failed since.
fn proven(host: &Host, record: &HostRecord) -> bool {
    match &record.proof {
        Some(print) => *print == host.wake_fingerprint(),
        None => host.wake.proven && record.unproven_because.is_none(),
    }
}

/// Whether PVE shows the pool of every guest to the API token.
fn shows_pools(seen: &Observation) -> bool {
    match seen.permissions() {
        Some(ours) => {
            let mut deeper = ours.by_path.keys().filter(|path| path.starts_with("/pool"));
            ours.allow("/pool/any", "Pool.Audit")
                && deeper.all(|path| ours.allow(path, "Pool.Audit"))
        }
        // If the token's rights could not be read, any guest shown in a pool proves it.
        None => seen.guests.values().any(|guest| guest.pool.is_some()),
    }
}

/// The rule of each guest, if it is certain which one applies.
fn ruled<'a>(
    policy: &'a Policy,
    seen: &Observation,
    ledger: &Ledger,
) -> Vec<(Vmid, &'a GuestRule)> {
    let by_name = policy.guest_rules().iter().any(|rule| rule.matches.name.is_some());
    let by_pool = policy.guest_rules().iter().any(|rule| rule.matches.pool.is_some());
    let pools_told = !by_pool || shows_pools(seen);
    let matcher = policy.matcher();
    let ruled = |(vmid, guest): (&Vmid, &ObservedGuest)| {
        let known = || ledger.guest(*vmid).name.as_deref();
        let traits = GuestTraits::of(*vmid, guest, known);
        // A guest whose name or pool is unknown might match another rule, so none applies.
        if traits.name.is_none() && by_name || guest.pool.is_none() && !pools_told {
            return None;
        }
        Some((*vmid, matcher.rule(&traits)?))
    };
    seen.guests.iter().filter_map(ruled).collect()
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

/// Preemptible guests, unless one has ended by itself since its host came up.
fn preemptible(mut guests: BTreeSet<Vmid>, ledger: &Ledger) -> BTreeSet<Vmid> {
    guests
        .retain(|guest| ledger.since_boot(*guest).is_none_or(|last| last.what != GuestState::Off));
    guests
}

/// Whether the rule allows hibernation if the guest cannot migrate.
fn hibernates(rule: &GuestRule) -> bool {
    match rule.otherwise {
        Otherwise::Hibernate { .. } => true,
        Otherwise::ShutDown | Otherwise::Migrate | Otherwise::KeepAwake => false,
    }
}

/// Hosts of tier low, and hosts that are not in any policy.
fn never(policy: &Policy, seen: &Observation) -> BTreeSet<HostName> {
    let low = policy.hosts().iter().filter(|(_, host)| host.tier == Tier::Low);
    let unnamed = seen.hosts.keys().filter(|host| policy.host(host).is_none());
    low.map(|(name, _)| name).chain(unnamed).cloned().collect()
}

/// Hosts for which an inhibitor is switched off.
fn ignoring(policy: &Policy, inhibitor: Inhibitor) -> BTreeSet<HostName> {
    let off = |host: &Host| host.uninhibited.contains(&inhibitor);
    policy.hosts().iter().filter(|(_, host)| off(host)).map(|(name, _)| name.clone()).collect()
}

/// Hosts whose power-off would stop the QDevice's server, which runs on them or in one of their
/// guests.
fn qnetd_on(policy: &Policy, seen: &Observation) -> BTreeSet<HostName> {
    let serves = |host: &Host| host.serves.contains(&Serves::Qnetd);
    let hosts = policy.hosts().iter().filter(|(_, host)| serves(host)).map(|(name, _)| name);
    let guest = match policy.quorum().qnetd {
        Some(Qnetd::Guest(guest)) => seen.guests.get(&guest).map(|look| &look.host),
        Some(Qnetd::Outside) | None => None,
    };
    hosts.chain(guest).cloned().collect()
}

fn qnetd_in(policy: &Policy, seen: &Observation, ledger: &Ledger) -> QnetdIn {
    match policy.quorum().qnetd {
        Some(Qnetd::Guest(guest)) => return QnetdIn::Guest(guest),
        Some(Qnetd::Outside) => return QnetdIn::None,
        None => {}
    }
    let on_host = policy.hosts().values().any(|host| host.serves.contains(&Serves::Qnetd));
    let (Some((_, votes)), Some((_, device, true))) = (&ledger.votes, ledger.device) else {
        return QnetdIn::None;
    };
    let (members, stopping) = (seen.members(), ledger.stopping());
    let stays = |host: &HostName| members.contains(host) && !stopping.contains(host);
    let present: u32 = votes.iter().filter(|(host, _)| stays(host)).map(|(_, votes)| votes).sum();
    let needed = (votes.values().sum::<u32>() + device) / 2 + 1;
    match on_host {
        true => QnetdIn::None,
        false if present < needed => QnetdIn::Any,
        false => QnetdIn::Undeclared,
    }
}
