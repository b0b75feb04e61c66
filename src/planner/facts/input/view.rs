//! The input of all rules: policy, observation, ledger and time.

use std::collections::BTreeMap;
use std::ops::Deref;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::request::Move;
use spot_model::{
    BackupRun, GuestConfiguration, HostName, Observation, ObservedGuest, RunState, Tier, Vmid,
};
use spot_policy::calendar::Opening;
use spot_policy::{Condition, GuestRule, GuestTraits, Policy, RestWhen, Rule, ScheduledWindow};

use super::foreign_backups::ForeignBackups;
use super::graph::Graph;
use super::guest_storages::GuestStorages;
use super::storage_links::StorageLinks;
use super::storage_servers::StorageServers;
use crate::facts::GuestPhase;
use crate::ledger::{ConditionRecord, GuestRecord, Ledger, RESTART_WITHIN};

/// A guest that has just started takes up its memory within this time.
const MEMORY_GROWS_FOR: Duration = Duration::from_secs(300);

pub struct Facts<'a> {
    pub policy: &'a Policy,
    pub seen: &'a Observation,
    pub ledger: &'a Ledger,
    pub now: Timestamp,
    /// PVE's backups that are due or running.
    pub backups: Vec<BackupRun>,
    /// How early each host is woken for a window.
    pub leads: BTreeMap<HostName, Duration>,
    pub graph: Graph,
    pub storage_servers: StorageServers,
    pub links: StorageLinks<'a>,
    /// The open and the next windows of each host in the policy, kept because they are read many
    /// times.
    windows: BTreeMap<&'a HostName, Windows<'a>>,
    /// Every guest but templates, with its rule; found once, because every stage goes through them.
    guests: Vec<Guest<'a>>,
}

/// A guest as last seen, with its history and the rule that governs it.
#[derive(Clone, Copy)]
pub struct Guest<'a> {
    pub vmid: Vmid,
    pub seen: &'a ObservedGuest,
    pub record: &'a GuestRecord,
    pub phase: GuestPhase,
    pub rule: Option<&'a GuestRule>,
    pub has_door: bool,
    /// It serves a storage of type `pbs`.
    pub is_backup_server: bool,
}

impl<'a> Guest<'a> {
    /// A guest without what the policy and the doors say about it.
    pub fn without_rule(
        vmid: Vmid,
        observed: &'a ObservedGuest,
        record: &'a GuestRecord,
        seen: &Observation,
    ) -> Guest<'a> {
        let phase = GuestPhase::of(vmid, observed, record, seen);
        Guest {
            vmid,
            seen: observed,
            record,
            phase,
            rule: None,
            has_door: false,
            is_backup_server: false,
        }
    }

    /// Its configuration, if it was read on its present host.
    pub fn facts(self, seen: &Observation) -> Option<&GuestConfiguration> {
        let is_from_present_host =
            |facts: &&GuestConfiguration| facts.on.as_ref().is_none_or(|on| *on == self.seen.host);
        seen.guest_facts(self.vmid).filter(is_from_present_host)
    }

    /// The hosts it prefers, the best first, by its rule. Without a rule that is where it was last
    /// put by a person or another program.
    pub fn preferred_hosts(self) -> &'a [HostName] {
        match (self.rule, &self.record.home) {
            (Some(rule), _) if !rule.prefer.is_empty() => &rule.prefer,
            (_, Some(home)) => std::slice::from_ref(&home.host),
            (_, None) => &[],
        }
    }

    /// The properties of the guest that rules can match.
    pub fn traits(self) -> GuestTraits<'a> {
        GuestTraits::of(self.vmid, self.seen).or_known_name(|| self.record.name.as_deref())
    }

    /// Whether it has windows of its own.
    pub fn has_schedule(self) -> bool {
        self.rule_with_schedule().is_some()
    }

    /// Its rule, if that gives it windows of its own.
    pub(crate) fn rule_with_schedule(self) -> Option<&'a GuestRule> {
        self.rule.filter(|rule| !rule.run.is_empty())
    }

    /// The window of its own that is open `at` that time.
    pub(crate) fn own_window_open_at(self, at: Timestamp) -> Option<Opening> {
        let (open, _) = self.rule_with_schedule()?.window_at(at);
        open
    }

    /// Whether it is stopped, and a window of its own will start it.
    pub fn awaits_window(self) -> bool {
        self.has_schedule() && self.is_plainly_stopped()
    }

    /// Whether its rule lets it hibernate or shut down when its host sleeps. Whether that happens
    /// is decided in `plan/placement/evacuation.rs`.
    pub fn may_sleep_with_host(self) -> bool {
        self.rule.is_some_and(|rule| rule.otherwise.interrupts())
    }

    /// Whether it is down already, or will be down on its host when that sleeps, because its rule
    /// allows no other one. This is known without its configuration.
    pub fn stays_with_host(self) -> bool {
        let has_no_other_host = self.preferred_hosts().iter().all(|host| *host == self.host);
        !self.phase.may_be_up()
            || (has_no_other_host && self.may_sleep_with_host())
            || (self.pinned() && self.has_schedule())
    }

    /// Whether its rule lets it shut down when its host sleeps.
    pub fn may_be_shut_down(self) -> bool {
        self.rule.is_some_and(|rule| rule.otherwise.shuts_down())
    }

    pub fn pinned(self) -> bool {
        self.rule.is_some_and(|rule| rule.pinned)
    }

    /// The `apart:` group of its rule. The guests of one group run on different hosts.
    pub fn apart(self) -> Option<&'a String> {
        self.rule.and_then(|rule| rule.apart.as_ref())
    }

    /// Whether the guest runs and needs room on some host. A preemptible guest needs none, because
    /// it is shut down instead. If PVE reports no status for the guest, its last start or stop in
    /// the ledger counts.
    pub fn needs_room(self) -> bool {
        let known = self.status != RunState::Unknown || self.record.runs().is_some();
        known && !self.phase.is_stopped() && !self.preemptible()
    }

    /// How much memory it needs on a host: what it uses, or its configured size while its use is
    /// still to come.
    pub fn memory(self, now: Timestamp) -> Option<u64> {
        let has_just_started =
            self.record.runs().is_some_and(|run| now < run.at + MEMORY_GROWS_FOR);
        let used =
            if !self.phase.is_stopped() && !has_just_started { self.used_bytes } else { None };
        used.or(self.memory_bytes).or(self.record.memory_bytes)
    }

    pub fn preemptible(self) -> bool {
        self.rule.is_some_and(|rule| rule.preemptible)
    }
}

impl Deref for Guest<'_> {
    type Target = ObservedGuest;

    fn deref(&self) -> &ObservedGuest {
        self.seen
    }
}

struct Windows<'a> {
    open: Vec<ScheduledWindow<'a>>,
    next: Vec<ScheduledWindow<'a>>,
}

/// The next window of each policy that no booking skips. One that outlasts a booking opens at the
/// end of that booking.
pub(crate) fn next_windows<'a>(
    policy: &'a Policy,
    ledger: &Ledger,
    host: &HostName,
    now: Timestamp,
    backups: &[BackupRun],
) -> Vec<ScheduledWindow<'a>> {
    let record = ledger.host(host);
    let mut next: Vec<_> = policy.upcoming_windows(host, now, backups).collect();
    if record.off_bookings.is_empty() {
        return next;
    }

    for end in record.off_bookings.iter().map(|off| off.until).filter(|end| now < *end) {
        for mut remainder in policy.scheduled(host, end, &[]) {
            remainder.opening.opens = end;
            next.push(remainder);
        }
        next.extend(policy.upcoming_windows(host, end, backups));
    }

    next.retain(|window| record.booked_off_until(window.opening.opens).is_none());
    next.sort_by_key(|window| (window.policy, window.for_backups, window.opening.opens));
    next.dedup_by_key(|window| (window.policy, window.for_backups));
    next
}

impl<'a> Facts<'a> {
    pub fn new(
        policy: &'a Policy,
        seen: &'a Observation,
        ledger: &'a Ledger,
        now: Timestamp,
    ) -> Facts<'a> {
        let backups = ForeignBackups { policy, seen, ledger }.runs(now);
        let windows_of = |host: &'a HostName| {
            let open = policy.scheduled(host, now, &backups).collect();
            (host, Windows { open, next: next_windows(policy, ledger, host, now, &backups) })
        };
        let windows = policy.hosts().keys().map(windows_of).collect();

        let storage_servers = StorageServers::find(Some(policy), seen, ledger);
        let backup_guests = storage_servers.backup_guests(seen);
        let matcher = policy.matcher();
        let guest_with_rule = |(vmid, observed): (&Vmid, &'a ObservedGuest)| {
            let record = ledger.guest(*vmid);
            // A name that PVE has forgotten comes from the ledger.
            let traits = GuestTraits::of(*vmid, observed).or_known_name(|| record.name.as_deref());
            let has_door = seen.doors.values().any(|door| door.guest() == Some(*vmid));
            let rule = matcher.rule(&traits);
            let is_backup_server = backup_guests.contains(vmid);
            Guest {
                rule,
                has_door,
                is_backup_server,
                ..Guest::without_rule(*vmid, observed, record, seen)
            }
        };
        let guests = seen
            .guests
            .iter()
            .filter(|(_, observed)| !observed.template)
            .map(guest_with_rule)
            .collect();

        let leads = BTreeMap::new();
        let links = StorageLinks::new(policy, seen, ledger, &storage_servers);
        let graph = Graph::over(policy, seen, ledger, &storage_servers, &links);
        Facts {
            policy,
            seen,
            ledger,
            now,
            backups,
            leads,
            graph,
            storage_servers,
            links,
            windows,
            guests,
        }
    }

    pub fn is_clock_in_doubt(&self) -> bool {
        self.ledger.clock_stepped.is_some()
    }

    /// Whether the `end` of a lease or pause has come. None expires while the clock is in doubt.
    pub fn has_expired(&self, end: Timestamp) -> bool {
        end <= self.ledger.clock_stepped.unwrap_or(self.now)
    }

    /// The windows of `host` that are open now.
    pub fn open_windows(&self, host: &HostName) -> &[ScheduledWindow<'a>] {
        self.windows.get(host).map_or(&[], |windows| &windows.open)
    }

    /// The next window of each policy for this host.
    pub fn next_windows(&self, host: &HostName) -> &[ScheduledWindow<'a>] {
        self.windows.get(host).map_or(&[], |windows| &windows.next)
    }

    /// The window that opens first.
    pub fn next_opening(&self, host: &HostName) -> Option<ScheduledWindow<'a>> {
        self.next_windows(host).iter().min_by_key(|window| window.opening.opens).copied()
    }

    /// The `rest_when:` that pauses the schedule of `host` now.
    pub fn pausing_signal(
        &self,
        host: &HostName,
    ) -> Option<(&'a Rule, &'a Condition, &'a ConditionRecord)> {
        let counting = |(rule, rest): (&'a Rule, &'a RestWhen)| {
            Some((rule, &rest.is, self.ledger.conditions.counting(&rest.is)?))
        };
        self.rest_conditions(host).find_map(counting)
    }

    /// The `rest_when:` conditions that apply to `host`. A condition that is no longer fulfilled
    /// still counts for a grace period. In that time it keeps a host off, but does not switch off a
    /// host that is up.
    pub(crate) fn rest_conditions(
        &self,
        host: &HostName,
    ) -> impl Iterator<Item = (&'a Rule, &'a RestWhen)> {
        let is_up = || self.ledger.host(host).member && !self.is_leaving(host);
        self.policy
            .rest_conditions(host)
            .filter(move |(_, rest)| !(self.has_ceased(&rest.is) && is_up()))
    }

    /// Whether a condition counts only for its grace period: the last reading no longer fulfils it.
    pub(crate) fn has_ceased(&self, condition: &Condition) -> bool {
        let last = self.seen.signals.get(&condition.signal).and_then(|signal| signal.last.as_ref());
        last.is_some_and(|(reading, _)| condition.holds(reading) == Some(false))
            && self.ledger.conditions.counting(condition).is_some()
    }

    /// Whether `host` is being drained or powered off.
    pub fn is_leaving(&self, host: &HostName) -> bool {
        self.ledger.is_leaving(host)
    }

    pub fn lead(&self, host: &HostName) -> Duration {
        self.leads.get(host).copied().unwrap_or_default()
    }

    pub fn tier(&self, host: &HostName) -> Option<Tier> {
        self.policy.host(host).map(|settings| settings.tier)
    }

    pub fn is_always_on(&self, host: &HostName) -> bool {
        self.tier(host) == Some(Tier::Low)
    }

    /// Whether the policy has `host`, in a tier that may be powered off.
    pub fn may_sleep(&self, host: &HostName) -> bool {
        self.tier(host).is_some_and(|tier| tier != Tier::Low)
    }

    /// Whether `host` is a machine that somebody may be using without `spot` being able to tell: it
    /// lists no tasks, has no `busy_while`, and was not woken by `spot`.
    pub fn may_be_in_use_unnoticed(&self, host: &HostName) -> bool {
        self.seen.machines.get(host).is_some_and(|machine| !machine.lists_tasks)
            && self.policy.host(host).is_some_and(|settings| settings.busy_while.is_empty())
            && !self.ledger.host(host).woken
    }

    /// Whether `host` is known to wake with its present settings.
    pub fn proven(&self, host: &HostName) -> bool {
        let Some(settings) = self.policy.host(host) else { return false };
        self.ledger.host(host).proven(&settings.wake_fingerprint(), settings.wake.proven)
    }

    /// What a host draws while it is on, if known.
    pub fn watts(&self, host: &HostName) -> Option<f64> {
        super::watts::while_on(self.policy.host(host)?, self.ledger.host(host))
    }

    pub fn guests(&self) -> impl Iterator<Item = Guest<'a>> {
        self.guests.iter().copied()
    }

    pub fn guests_on(&self, host: &HostName) -> impl Iterator<Item = Guest<'a>> {
        self.seen.guests_on(host).filter_map(|(vmid, _)| self.guest(*vmid))
    }

    /// The guests on `host` that run, or may.
    pub fn running_on(&self, host: &HostName) -> impl Iterator<Item = Guest<'a>> {
        self.guests_on(host).filter(|guest| !guest.phase.is_stopped())
    }

    /// The guests that may be using `host` and its devices, as a stopped VM does during its backup.
    pub fn occupying(&self, host: &HostName) -> impl Iterator<Item = Guest<'a>> {
        self.guests_on(host).filter(|guest| guest.status.may_run())
    }

    /// Whether no guest runs on `host`.
    pub fn runs_no_guest(&self, host: &HostName) -> bool {
        self.running_on(host).next().is_none()
    }

    pub fn guest(&self, vmid: Vmid) -> Option<Guest<'a>> {
        let index = self.guests.binary_search_by_key(&vmid, |guest| guest.vmid).ok()?;
        Some(self.guests[index])
    }

    /// The storages that a guest needs, if that is known.
    pub fn storages_of(&self, guest: Guest<'_>) -> Option<&GuestStorages<'a>> {
        self.links.of_guest(guest.vmid)
    }

    pub fn memory(&self, guest: Guest<'_>) -> Option<u64> {
        guest.memory(self.now)
    }

    /// What the preemptible guests on `host` use: bytes of memory, and thousandths of a core. The
    /// host's own usage may include such a guest before PVE shows it running.
    pub fn preemptible_use(
        &self,
        host: &HostName,
        counts: impl Fn(Guest<'a>) -> bool,
    ) -> (u64, u64) {
        // There may be thousands of guests, and this function is called for each host.
        if !self.policy.guest_rules().iter().any(|rule| rule.preemptible) {
            return (0, 0);
        }

        let is_being_started =
            |vmid: Vmid| self.ledger.operation(&Move::Place(vmid, host.clone())).is_some();
        let mut bytes = 0;
        let mut millicores = 0;
        for guest in self.guests_on(host).filter(|guest| guest.preemptible() && counts(*guest)) {
            if !guest.phase.is_stopped() || is_being_started(guest.vmid) {
                bytes += guest.used_bytes.or(guest.memory_bytes).unwrap_or(0);
                millicores += guest.cpu.map_or(0, |cpu| cpu.used_millicores);
            }
        }

        (bytes, millicores)
    }

    /// Whether the power button of this host is ignored.
    pub fn enforced(&self, host: &HostName) -> bool {
        self.policy.host(host).is_some_and(|settings| settings.enforce)
    }

    /// If `host` boots within this time after it has left the cluster, it was only rebooted.
    pub fn reboots_within(&self, host: &HostName) -> Duration {
        let boot = self.policy.host(host).map(|settings| settings.boot_within);
        boot.unwrap_or_default().max(RESTART_WITHIN)
    }

    /// Whether `host` has left so lately that it may only be rebooting.
    pub fn may_be_rebooting(&self, host: &HostName) -> bool {
        let off = self.ledger.host(host).off;
        off.is_some_and(|off| self.now < off.gone(self.now) + self.reboots_within(host))
    }

    /// When it was shut down manually, if it has been off since.
    pub fn shut_down_manually(&self, host: &HostName) -> Option<Timestamp> {
        let off = self.ledger.host(host).off.filter(|off| off.is_manual())?;
        (!self.enforced(host)).then_some(off.at)
    }
}
