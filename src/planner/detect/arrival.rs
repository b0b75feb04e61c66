//! Decides why a host came up, and whether it therefore gets a lease to stay on. This is decided
//! once for each boot, as soon as the host has reported its boot time.
//!
//! For a host that may sleep, the first of these applies:
//!
//! 1. It was already on when `spot` first observed it.
//! 2. It was never off, and only its membership was interrupted.
//! 3. The watchdog of the HA manager reset it.
//! 4. `spot` woke it (`boot_by_wake`).
//! 5. It left by itself and was off for ten minutes or its `boot_within` at most, which is a reboot
//!    or a short interruption.
//! 6. The power returned after an outage.
//! 7. It came back within that same time after `spot` had powered it off.
//! 8. It was switched on manually.
//!
//! In the cases 1, 7 and 8 it stays on for its `lease:`. A guest that is started manually also
//! keeps its host on.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::{HostName, Tier};
use spot_policy::HostSettings;

use super::effects::{SAME_OUTAGE_WITHIN, in_same_outage, is_woken_after_boot};
use super::{BOOT_MARGIN, boot_by_wake, proofs, reboots, watchdog};
use crate::facts::priority::outage;
use crate::facts::{Facts, Guest, leases};
use crate::ledger::{
    BY_HAND, BootCause, Entry, HostRecord, Lease, LeaseOrigin, LeaveCause, NOTICE_BEFORE_SLEEP,
    OffRecord, Pause, RESTART_WITHIN,
};
use crate::reasons::votes::{QUORUM_FORMS_WITHIN, quorum_hosts};
use crate::reasons::{GuestScope, ReasonSource, schedule, signal};

/// How long a guest that a person has started keeps its host on, if it gets a day.
const MANUAL_START_LEASE: Duration = Duration::from_hours(24);
/// PVE shows the uptime of a host this soon after it has joined the cluster.
pub const UPTIME_REPORTED_WITHIN: Duration = Duration::from_mins(1);

/// Entries that follow from those just noticed, which the ledger already contains.
pub(super) fn consequences(facts: &Facts<'_>, noticed: &[Entry]) -> Vec<Entry> {
    // A witness is a host that should never have left. Witnesses are judged first: if one of them
    // lost power, that explains why the others booted.
    let (witnesses, others): (Vec<&HostName>, Vec<&HostName>) =
        undecided_hosts(facts).partition(|host| should_never_have_left(facts, host));
    let mut entries: Vec<Entry> =
        witnesses.into_iter().flat_map(|host| entries_for_returned_witness(facts, host)).collect();
    if entries.is_empty() {
        entries.extend(others.into_iter().flat_map(|host| entries_for_boot(facts, host)));
    }

    entries.extend(noticed.iter().filter_map(|entry| lease_of_started_guest(facts, entry)));
    entries
}

/// Hosts that are up and whose arrival is not decided yet.
fn undecided_hosts<'a>(facts: &'a Facts<'a>) -> impl Iterator<Item = &'a HostName> {
    facts.seen.hosts.keys().filter(|host| {
        let record = facts.ledger.host(host);
        record.member && record.is_boot_undecided()
    })
}

/// An always-on host, or a voter that was lost: its absence may be the sign of an outage.
fn should_never_have_left(facts: &Facts<'_>, host: &HostName) -> bool {
    let off = facts.ledger.host(host).off;
    let was_lost = off.is_some_and(|off| off.by == LeaveCause::Vanished && !off.is_manual());
    facts.is_always_on(host) || (was_lost && quorum_hosts(facts).keeps_on(host))
}

/// When the host booted, by its own report since it joined.
fn booted_at(facts: &Facts<'_>, host: &HostName) -> Option<Timestamp> {
    let (asked, report) = facts.seen.readiness(host, Some(facts.ledger.host(host).since?))?;
    if !report.api {
        return None;
    }
    asked.checked_sub(Duration::from_secs(report.uptime_seconds)).ok()
}

/// A host is back that should never have left: after an outage, or after a reboot or crash.
fn entries_for_returned_witness(facts: &Facts<'_>, host: &HostName) -> Vec<Entry> {
    let Some(booted) = booted_at(facts, host) else { return Vec::new() };
    let off = facts.ledger.host(host).off.filter(|off| off.by != LeaveCause::BeforeFirstLook);
    match off {
        None => vec![host_up(host, booted, BootCause::Found, None)],
        Some(_) if watchdog::has_reset(facts, host, booted) => {
            vec![host_up(host, booted, BootCause::Watchdog, None)]
        }
        Some(off) if off.is_unwanted() && awaits_an_uptime(facts, host) => Vec::new(),
        Some(off) if was_an_outage(facts, host, off, booted) => vec![
            Entry::PowerWasOut { from: off.at, until: booted },
            host_up(host, booted, BootCause::PowerBack, None),
        ],
        Some(_) => vec![host_up(host, booted, BootCause::Reboot, None)],
    }
}

/// Whether to wait for the uptime of another member. The ledger has that member as running without
/// a break, but it may have booted too. That would mean an outage.
fn awaits_an_uptime(facts: &Facts<'_>, host: &HostName) -> bool {
    let joined = facts.ledger.host(host).since;
    joined.is_some_and(|joined| facts.now < joined + UPTIME_REPORTED_WITHIN)
        && facts.seen.hosts.keys().any(|other| {
            !facts.ledger.host(other).is_boot_undecided() && may_have_just_booted(facts, other)
        })
}

/// Whether a member may have booted although the ledger does not say so. PVE has no uptime of a
/// host until its first report.
fn may_have_just_booted(facts: &Facts<'_>, host: &HostName) -> bool {
    let has_no_uptime =
        facts.seen.hosts.get(host).is_some_and(|observed| observed.uptime_seconds.is_none());
    let is_member_node = facts.ledger.host(host).member && !facts.seen.is_machine(host);
    (is_member_node && has_no_uptime) || reboots::is_suspected(facts.ledger, facts.seen, host)
}

/// Whether a power outage explains why `host` went `off` and has `booted` again.
fn was_an_outage(facts: &Facts<'_>, host: &HostName, off: OffRecord, booted: Timestamp) -> bool {
    // A machine also falls silent when only its service or its cable fails.
    if facts.seen.is_machine(host) {
        return false;
    }

    let booted_after_loss = off.is_unwanted() && booted + BOOT_MARGIN >= off.at;
    let was_off_for_long = !booted_within_reboot_time(facts, host, off, booted);
    let looks_like_outage =
        booted_after_loss || was_off_for_long || outage::fell_silent_on_battery(facts);
    if !looks_like_outage {
        return false;
    }

    let others_had_power = failed_alone(facts, host, off) || led_to_a_reset(facts, off);
    !others_had_power
}

/// Whether the watchdog reset another host after this one went `off`. Then the other host still
/// had power, so there was no outage.
fn led_to_a_reset(facts: &Facts<'_>, off: OffRecord) -> bool {
    facts.ledger.hosts.iter().any(|(other, record)| {
        let new_reset =
            booted_at(facts, other).filter(|booted| watchdog::has_reset(facts, other, *booted));
        let reset = new_reset.or(record.reset_by_watchdog);
        reset.is_some_and(|reset| off.at < reset && in_same_outage(off.at, reset))
    })
}

/// The crash of one host is no outage: another host of the cluster ran on, and none failed with it.
fn failed_alone(facts: &Facts<'_>, host: &HostName, off: OffRecord) -> bool {
    let mut others = facts
        .seen
        .hosts
        .iter()
        .filter(|(other, _)| !facts.seen.is_machine(other) && *other != host);
    let another_ran_on = others.clone().any(|(other, observed)| {
        let record = facts.ledger.host(other);
        let booted_earlier = record.booted.is_some_and(|booted| booted < off.at);
        let uptime_agrees = observed.up_since(facts.now).is_none_or(|since| since < off.at);
        record.member && booted_earlier && uptime_agrees
    });
    let another_failed_too = others.any(|(other, _)| {
        facts.ledger.host(other).off.is_some_and(|other_off| {
            other_off.is_unwanted() && in_same_outage(other_off.at, off.at)
        })
    });

    off.by != LeaveCause::OnBattery && another_ran_on && !another_failed_too
}

/// The outage that the machine of `spot` reveals, if it runs outside the cluster. The service was
/// last `alive` before that machine `booted`. That gap counts as an outage if the service was
/// killed, or if it is longer than a reboot takes.
pub fn own_outage(was_killed: bool, alive: Timestamp, booted: Timestamp) -> Option<Entry> {
    let was_reboot = !was_killed && booted <= alive + RESTART_WITHIN;
    // After an orderly stop, the time of the power cut is unknown.
    let from = if was_killed { alive } else { booted };
    (alive < booted && !was_reboot).then_some(Entry::PowerWasOut { from, until: booted })
}

/// Why a host that may sleep is on.
enum Arrival {
    /// The host was already on when `spot` first observed it.
    Found,
    /// Only its membership was interrupted.
    NeverOff,
    Woken,
    /// The host is back from a reboot or an outage, and keeps the reasons that it had.
    Resumed(BootCause),
    /// By its button, or by itself right after its power-off.
    SwitchedOn(BootCause),
}

impl Arrival {
    fn cause(&self) -> BootCause {
        match self {
            Arrival::Found => BootCause::Found,
            Arrival::NeverOff => BootCause::Reboot,
            Arrival::Woken => BootCause::Woken,
            Arrival::Resumed(cause) | Arrival::SwitchedOn(cause) => *cause,
        }
    }
}

/// The entries for the boot of a host that may sleep; none while its cause is still open.
fn entries_for_boot(facts: &Facts<'_>, host: &HostName) -> Vec<Entry> {
    let Some(booted) = booted_at(facts, host) else { return Vec::new() };
    let Some(settings) = facts.policy.host(host) else {
        return vec![host_up(host, booted, BootCause::Found, None)];
    };

    let record = facts.ledger.host(host);
    let lease = manual_lease(record, settings, booted);
    let lease_end = lease.map(|lease| booted + lease);

    let Some(arrival) = judge_arrival(facts, host, booted) else { return Vec::new() };
    let cause = arrival.cause();
    match arrival {
        Arrival::Found => vec![host_up(host, booted, cause, lease.map(|lease| facts.now + lease))],
        Arrival::NeverOff => vec![host_up(host, booted, cause, None)],
        Arrival::Woken => {
            let mut entries = end_earlier_leases(facts, host, |_| true);
            entries.push(host_up(host, booted, cause, None));
            entries.extend(proofs::woke(facts, host, booted));
            entries
        }
        Arrival::Resumed(_) => {
            // A host that had been switched on manually is in use again.
            let was_in_use = record.leases.iter().any(|lease| lease.origin.is_manual());
            let until = if was_in_use { lease_end } else { None };
            vec![host_up(host, booted, cause, until)]
        }
        Arrival::SwitchedOn(_) => {
            // Guests that were started manually continue when their host is switched on again.
            let mut entries =
                end_earlier_leases(facts, host, |lease| lease.origin != LeaseOrigin::Start);
            entries.push(host_up(host, booted, cause, lease_end));

            // The power button ends the pause of a `spot down` that named no end.
            if cause == BootCause::ByHand && lease.is_some() {
                let why = "it was switched on manually";
                let is_open_ended = |pause: &Pause| pause.is_command() && pause.until.is_none();
                entries.extend(record.end_pauses(host, why, is_open_ended));
            }
            entries
        }
    }
}

/// The first case that applies; `None` while an outage may still be reported.
fn judge_arrival(facts: &Facts<'_>, host: &HostName, booted: Timestamp) -> Option<Arrival> {
    let record = facts.ledger.host(host);
    let Some(off) = record.off else { return Some(Arrival::Found) };

    if booted + BOOT_MARGIN < off.at {
        return Some(Arrival::NeverOff);
    }
    if watchdog::has_reset(facts, host, booted) {
        return Some(Arrival::Resumed(BootCause::Watchdog));
    }
    if boot_by_wake::was_woken(facts.ledger, host, off, booted) {
        return Some(Arrival::Woken);
    }

    let left_by_itself = !matches!(off.by, LeaveCause::BySpot | LeaveCause::BeforeFirstLook);
    if left_by_itself && booted_within_reboot_time(facts, host, off, booted) {
        return Some(Arrival::Resumed(BootCause::Reboot));
    }

    let power_came_back = outage::mains_returned(facts, host)
        .into_iter()
        .chain(facts.ledger.power_back)
        .any(|back| in_same_outage(back, booted));
    if off.by == LeaveCause::OnBattery || power_came_back {
        return Some(Arrival::Resumed(BootCause::PowerBack));
    }
    if facts.now < booted + SAME_OUTAGE_WITHIN && outage_may_be_reported(facts, off) {
        return None;
    }

    let came_back =
        off.by == LeaveCause::BySpot && booted_within_reboot_time(facts, host, off, booted);
    Some(Arrival::SwitchedOn(if came_back { BootCause::CameBack } else { BootCause::ByHand }))
}

fn booted_within_reboot_time(
    facts: &Facts<'_>,
    host: &HostName,
    off: OffRecord,
    booted: Timestamp,
) -> bool {
    booted <= off.gone(booted) + facts.reboots_within(host)
}

/// An always-on host that went off or came up at the same time may still report an outage.
fn outage_may_be_reported(facts: &Facts<'_>, off: OffRecord) -> bool {
    facts
        .policy
        .hosts()
        .iter()
        .filter(|(_, host)| host.tier == Tier::Low)
        .any(|(always_on, _)| may_report_outage(facts, always_on, off))
}

/// Whether the host `always_on` may yet show that an outage took another host `off`.
fn may_report_outage(facts: &Facts<'_>, always_on: &HostName, off: OffRecord) -> bool {
    if may_have_just_booted(facts, always_on) {
        return true;
    }

    let record = facts.ledger.host(always_on);
    let Some(own_off) = record.off else { return false };
    // It may still be booting: the first host that is back finds the slower ones lost.
    let was_just_missed =
        record.since.is_some_and(|missed| facts.now < missed + QUORUM_FORMS_WITHIN);
    if own_off.is_unwanted() && was_just_missed {
        return true;
    }

    // It is back but its boot is not judged yet, or both hosts went off together.
    record.member || in_same_outage(own_off.at, off.at)
}

/// How long a host that was switched on manually stays on. `None` with `enforce`, or if its
/// schedule has been paused since it `booted`, for example by `spot down`.
fn manual_lease(
    record: &HostRecord,
    settings: &HostSettings,
    booted: Timestamp,
) -> Option<Duration> {
    let paused_since_boot = record.paused_since().is_some_and(|since| since >= booted);
    (!settings.enforce && !paused_since_boot).then_some(settings.lease)
}

fn host_up(host: &HostName, booted: Timestamp, how: BootCause, until: Option<Timestamp>) -> Entry {
    Entry::HostUp { host: host.clone(), booted, how, until }
}

/// The entries that end the leases from before a manual shutdown of `host`, as far as `ends`
/// selects them. A holder who has asked again since keeps its leases.
fn end_earlier_leases(
    facts: &Facts<'_>,
    host: &HostName,
    ends: impl Fn(&Lease) -> bool,
) -> Vec<Entry> {
    let leases: Vec<_> = facts.ledger.host(host).leases.iter().collect();
    let is_over =
        |lease: &Lease| leases::ended_by_manual_shutdown(facts, host, lease) && ends(lease);

    leases::ended(&leases, &is_over)
        .map(|lease| {
            let why = phrase!(REASONS, "over/shut", host);
            lease.ended(host, why, Some(BY_HAND.to_owned()))
        })
        .collect()
}

/// Whether a person has only restarted a guest: its previous run ended so recently that the host
/// would still be staying on for that run.
fn was_restarted(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    guest
        .record
        .continued_run()
        .is_some_and(|run| facts.now < run.ended + leases::stays_after(facts, guest.vmid))
}

/// The lease that keeps a host on for a guest that was started manually. A guest that was only
/// restarted gets the half hour of notice. Beyond its lease, a guest keeps its host on while it is
/// in use like any other.
fn lease_of_started_guest(facts: &Facts<'_>, entry: &Entry) -> Option<Entry> {
    let Entry::GuestRunning { guest, by_others: true, host: Some(host), .. } = entry else {
        return None;
    };
    let settings = facts.policy.host(host)?;

    // The lease of an earlier start does not count here: each start gets a new one.
    let was_asked_for = leases::unsuspended(facts, host)
        .any(|lease| lease.guest == Some(*guest) && lease.origin.is_requested());
    let observed = facts.guest(*guest);
    let is_batch_work = observed.is_some_and(Guest::preemptible);
    if settings.tier == Tier::Low || was_asked_for || is_batch_work {
        return None;
    }

    let lasts = if observed.is_some_and(|guest| was_restarted(facts, guest)) {
        NOTICE_BEFORE_SLEEP
    } else if start_gets_a_day(facts, host) {
        MANUAL_START_LEASE
    } else {
        settings.lease
    };

    let started = observed.and_then(|guest| guest.up_since(facts.now)).unwrap_or(facts.now);
    let lease = Lease {
        by: BY_HAND.to_owned(),
        origin: LeaseOrigin::Start,
        until: Some(started + lasts),
        guest: Some(*guest),
        ..Lease::default()
    };
    Some(lease.granted(host))
}

/// Whether a start keeps `host` on for a day, and not only for its `lease:`. PVE shows a script's
/// start like a person's. So the day is given only on a host that a person has switched on, or that
/// is on for the quorum or for room anyway. Even there, a guest that is started in every window
/// must not keep its host on around the clock.
fn start_gets_a_day(facts: &Facts<'_>, host: &HostName) -> bool {
    if has_open_window_for_all_guests(facts, host) || is_host_requested(facts, host) {
        return false;
    }

    let is_on_for_room = facts.ledger.host(host).on_periods.open().is_some();
    !came_up_without_a_person(facts, host) || is_on_for_room || quorum_hosts(facts).keeps_on(host)
}

/// Whether `spot` has woken `host`, or the returning power has started it. A boot script may start
/// a guest before the ledger has the cause of that boot.
fn came_up_without_a_person(facts: &Facts<'_>, host: &HostName) -> bool {
    let record = facts.ledger.host(host);
    if !record.is_boot_undecided() {
        return record.woken;
    }

    let booted = booted_at(facts, host).or(record.since).unwrap_or(facts.now);
    judge_arrival(facts, host, booted)
        .is_some_and(|arrival| is_woken_after_boot(record, arrival.cause()))
}

fn has_open_window_for_all_guests(facts: &Facts<'_>, host: &HostName) -> bool {
    schedule::reasons(facts, host)
        .into_iter()
        .chain(signal::reasons(facts, host))
        .any(|reason| reason.source != ReasonSource::Ahead && reason.guests == GuestScope::All)
}

/// Whether somebody has asked for the host itself, and not only for one of its guests.
fn is_host_requested(facts: &Facts<'_>, host: &HostName) -> bool {
    leases::unsuspended(facts, host)
        .any(|lease| lease.origin.is_requested() && lease.guest.is_none())
}
