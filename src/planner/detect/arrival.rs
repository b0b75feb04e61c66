//! How a host came up, and so whether that is a reason to stay on: decided once, when it has
//! reported its boot time.
//!
//! The first that applies: `spot` woke it; it was off for ten minutes at most, which is a reboot or
//! a short interruption; the power returned after an outage; otherwise it was switched on manually,
//! and stays on for its `lease:`. A guest that is started manually also keeps its host on.

use std::time::Duration;

use jiff::Timestamp;
use spot_messages::reason;
use spot_model::{HostName, Tier};

use super::effects::{TEN_MINUTES, near};
use super::{BOOT_MARGIN, proofs};
use crate::ledger::{BY_HAND, BootCause, Entry, Lease, LeaseOrigin, LeaveCause, Ledger, OffRecord};
use crate::reasons::votes::quorum_hosts;
use crate::reasons::{Facts, Guest, GuestScope, ReasonSource, in_use, lease, schedule, signal};

/// Entries that follow from those just noticed, which the ledger already contains.
pub(super) fn follows(facts: &Facts<'_>, noticed: &[Entry]) -> Vec<Entry> {
    let mut entries = Vec::new();
    // Always-on hosts are judged first: if one of them lost power, that explains why the others
    // booted.
    let always_on = |host: &&HostName| {
        let lost = |off: OffRecord| off.by == LeaveCause::Vanished && !off.is_manual();
        let lost = facts.ledger.host(host).off.is_some_and(lost);
        facts.is_always_on(host) || lost && quorum_hosts(facts).keeps_on(host)
    };
    let (always, others): (Vec<&HostName>, Vec<&HostName>) = undecided(facts).partition(always_on);
    for host in always {
        entries.extend(back(facts, host));
    }
    if entries.is_empty() {
        for host in others {
            entries.extend(arrived(facts, host));
        }
    }
    let started = noticed.iter().filter_map(|entry| started(facts, entry));
    entries.extend(started);
    entries
}

/// Hosts that are up and whose arrival is not decided yet.
fn undecided<'a>(facts: &'a Facts<'a>) -> impl Iterator<Item = &'a HostName> {
    facts.seen.hosts.keys().filter(|host| {
        let record = facts.ledger.host(host);
        record.member && record.undecided()
    })
}

/// When the host booted, by its own report since it joined.
fn booted(facts: &Facts<'_>, host: &HostName) -> Option<Timestamp> {
    let (asked, said) = facts.seen.readiness(host, Some(facts.ledger.host(host).since?))?;
    asked.checked_sub(Duration::from_secs(said.uptime_seconds)).ok().filter(|_| said.api)
}

/// An always-on host is back.
fn back(facts: &Facts<'_>, host: &HostName) -> Vec<Entry> {
    let Some(booted) = booted(facts, host) else { return Vec::new() };
    let record = facts.ledger.host(host);
    let up = |how| Entry::HostUp { host: host.clone(), booted, how, until: None };
    let Some(off) = record.off.filter(|off| off.by != LeaveCause::BeforeFirstLook) else {
        return vec![up(BootCause::Found)];
    };
    let outage = off.is_unwanted() && booted + BOOT_MARGIN >= off.at
        || booted > off.gone(booted) + TEN_MINUTES;
    let from = off.at;
    // A machine also falls silent when only its service or its cable fails.
    if outage && !facts.seen.is_machine(host) {
        vec![Entry::PowerWasOut { from, until: booted }, up(BootCause::PowerBack)]
    } else {
        vec![up(BootCause::Reboot)]
    }
}

/// If `spot` runs outside the cluster, its own machine shows an outage as an always-on host does:
/// between the last sign that it was `alive` and when it `booted`, it lost power, or was off for
/// longer than a reboot takes.
pub fn own_outage(ledger: &Ledger, alive: Timestamp, booted: Timestamp) -> Option<Entry> {
    let reboot = !ledger.watched && booted <= alive + TEN_MINUTES;
    // After an orderly stop, the time of the power cut is unknown.
    let from = if ledger.watched { alive } else { booted };
    (alive < booted && !reboot).then_some(Entry::PowerWasOut { from, until: booted })
}

fn arrived(facts: &Facts<'_>, host: &HostName) -> Vec<Entry> {
    let Some(booted) = booted(facts, host) else { return Vec::new() };
    let record = facts.ledger.host(host);
    let Some(settings) = facts.policy.host(host) else {
        let (host, how) = (host.clone(), BootCause::Found);
        return vec![Entry::HostUp { host, booted, how, until: None }];
    };
    // `spot down` ends earlier reasons. With `enforce` the power button does not count.
    let since_down = record.pause.as_ref().is_some_and(|pause| pause.since >= booted);
    let counts = !settings.enforce && !since_down;
    let lease = Some(booted + settings.lease).filter(|_| counts);
    let found_until = Some(facts.now + settings.lease).filter(|_| counts);
    let up = |how, until| Entry::HostUp { host: host.clone(), booted, how, until };
    let Some(off) = record.off else { return vec![up(BootCause::Found, found_until)] };
    // A host that had been switched on manually is in use again.
    let again = record.leases.iter().any(|one| one.origin.is_manual());
    let as_before = lease.filter(|_| again);
    let never_off = booted + BOOT_MARGIN < off.at;
    // A host that booted before its socket was restored was given its power by somebody else.
    let restored = record.socket_restored.filter(|at| *at <= booted + BOOT_MARGIN);
    let mut calls = record.last_wake_packet.into_iter().chain(restored);
    let called = calls.any(|at| at >= off.at && booted <= at + TEN_MINUTES);
    if never_off {
        return vec![up(BootCause::Reboot, None)];
    }
    if called {
        let over = end_earlier_leases(facts, host, |_| true);
        return [over, vec![up(BootCause::Woken, None)], proofs::woke(facts, host, booted)]
            .concat();
    }
    let unseen = off.by == LeaveCause::BeforeFirstLook;
    if off.by != LeaveCause::BySpot && !unseen && booted <= off.gone(booted) + TEN_MINUTES {
        return vec![up(BootCause::Reboot, as_before)];
    }
    if off.by == LeaveCause::OnBattery
        || facts.ledger.power_back.is_some_and(|back| near(back, booted))
    {
        return vec![up(BootCause::PowerBack, as_before)];
    }
    // An always-on host that went off or came up at the same time may still report an outage.
    let mut low = facts.policy.hosts().iter().filter(|(_, host)| host.tier == Tier::Low);
    let may_say = |name: &HostName| {
        let record = facts.ledger.host(name);
        // PVE has no uptime of a host until its first report after a boot.
        let unreported = facts.seen.hosts.get(name).is_some_and(|it| it.uptime_seconds.is_none());
        let unreported = unreported && record.member && !facts.seen.is_machine(name);
        unreported || record.off.is_some_and(|other| record.member || near(other.at, off.at))
    };
    if facts.now < booted + TEN_MINUTES && low.any(|(name, _)| may_say(name)) {
        return Vec::new();
    }
    let how = if off.by == LeaveCause::BySpot && booted <= off.gone(booted) + TEN_MINUTES {
        BootCause::CameBack
    } else {
        BootCause::ByHand
    };
    // Guests that were started manually continue when their host is switched on again.
    let over = end_earlier_leases(facts, host, |lease| lease.origin != LeaseOrigin::Start);
    over.into_iter().chain([up(how, lease)]).collect()
}

/// A manual shutdown has ended earlier leases.
fn end_earlier_leases(
    facts: &Facts<'_>,
    host: &HostName,
    ends: impl Fn(&Lease) -> bool,
) -> Vec<Entry> {
    let leases = facts.ledger.host(host).leases.iter();
    let over = leases.filter(|lease| lease::is_shut(facts, host, lease) && ends(lease));
    let why = || reason!("over/shut", host);
    over.map(|lease| lease.ended(host, why(), Some(BY_HAND.to_owned()))).collect()
}

/// The lease of a guest that was started manually. Inside an open window or a lease that somebody
/// asked for, it is as short as the `lease` of its host: what is started every morning, or after an
/// update, must not keep the host on for a whole day.
fn started(facts: &Facts<'_>, entry: &Entry) -> Option<Entry> {
    let Entry::GuestRunning { guest, by_others: true, host: Some(host), .. } = entry else {
        return None;
    };
    let settings = facts.policy.host(host)?;
    let mut open = schedule::reasons(facts, host).into_iter().chain(signal::reasons(facts, host));
    let window = open.any(|one| {
        let open = matches!(one.source, ReasonSource::Window | ReasonSource::Signal { .. });
        open && one.guests == GuestScope::All
    });
    // A guest that is started again gets a new lease.
    let asks = |lease: &Lease| lease.guest == Some(*guest) && lease.origin.asked();
    let asked = lease::unsuspended(facts, host).any(asks);
    let seen = facts.guest(*guest);
    let batch = seen.is_some_and(Guest::preemptible);
    let started = seen.and_then(|guest| guest.up_since(facts.now)).unwrap_or(facts.now);
    let (by, origin) = (BY_HAND.to_owned(), LeaseOrigin::Start);
    let is_leased =
        lease::unsuspended(facts, host).any(|lease| lease.origin.asked() && lease.guest.is_none());
    let lasts = if window || is_leased { settings.lease } else { in_use::LONGEST };
    let (until, guest) = (Some(started + lasts), Some(*guest));
    (settings.tier != Tier::Low && !asked && !batch)
        .then(|| Lease { by, origin, until, guest, ..Lease::default() }.granted(host))
}
