//! Whether a host has booted again although it was never seen to leave. That happens if the power
//! fails and the host is back before `spot`.
//!
//! PVE's report of a host may be five minutes old, so it proves a boot only long after the previous
//! one. Otherwise it is merely a reason to ask the host for its own uptime. So is a `startall`
//! task, which a Bulk Start writes too.

use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::{HostName, Observation, REPORTED_WITHIN, TaskKind};

use super::whole_seconds;
use crate::ledger::{HostRecord, Ledger, STARTALL_BEGINS_WITHIN};

/// A host whose reported uptime is this much shorter than expected has rebooted.
const REBOOT_MARGIN: Duration = Duration::from_mins(10);
/// For how long a sign of a boot is followed up. By then the host has run its `startall`.
const SUSPECTED_FOR: Duration = STARTALL_BEGINS_WITHIN;
/// The time from the start of the kernel to `startall` differs by this much between two boots.
const STARTALL_VARIES_BY: Duration = Duration::from_secs(20);

/// When `host` booted, if that is certain and the ledger still has its previous boot.
pub(super) fn unnoticed(ledger: &Ledger, seen: &Observation, host: &HostName) -> Option<Timestamp> {
    by_report(ledger.host(host), seen, host).or_else(|| {
        let boot = LaterBoot::of(ledger, seen, host)?;
        boot.is_no_clock_step(ledger, seen, host).then_some(boot.at)
    })
}

/// Whether `host` may have booted unnoticed, so that its own uptime must be read. Until then,
/// nothing tells why its guests have stopped.
pub(crate) fn is_suspected(ledger: &Ledger, seen: &Observation, host: &HostName) -> bool {
    let Some(known_up) = known_up_at(ledger, seen, host) else { return false };
    let sign = match LaterBoot::of(ledger, seen, host) {
        Some(boot) => Some(boot.at),
        None => latest_sign(seen, host, known_up)
            .filter(|sign| seen.readiness(host, Some(*sign)).is_none()),
    };

    // An old sign is still news if the cluster was not observed in between.
    let observed_since = ledger.started.max(ledger.was_unseen.map(|(_, until)| until));
    sign.is_some_and(|sign| {
        seen.at.civil < observed_since.map_or(sign, |since| since.max(sign)) + SUSPECTED_FOR
    })
}

/// The boot that PVE's report shows. Until the host has answered itself since it joined, that
/// report may be from an earlier boot.
fn by_report(record: &HostRecord, seen: &Observation, host: &HostName) -> Option<Timestamp> {
    record.answering?;
    let now = seen.at.civil;
    let expected = Duration::from_secs(whole_seconds(now, record.booted?));
    let uptime = Duration::from_secs(seen.hosts.get(host)?.uptime_seconds?);
    (uptime.saturating_add(REBOOT_MARGIN) < expected).then(|| now - uptime)
}

/// A time at which a node ran in the boot that the ledger has. Machines beside the cluster are left
/// out, because most have no uptime of their own.
fn known_up_at(ledger: &Ledger, seen: &Observation, host: &HostName) -> Option<Timestamp> {
    let record = ledger.host(host);
    let can_be_asked = seen.hosts.get(host).is_some_and(|observed| observed.has_url);
    if !record.member || !seen.is_member(host) || !can_be_asked || seen.is_machine(host) {
        return None;
    }

    // Without quorum a host does not count as answering, but its boot is judged anyway.
    record.answering.or(record.since.filter(|_| !record.is_boot_undecided()))
}

/// The time of the latest thing that suggests a boot of `host` after it was `known_up`. The boot of
/// the machine of `spot` is one, because the same power cut may have hit both.
fn latest_sign(seen: &Observation, host: &HostName, known_up: Timestamp) -> Option<Timestamp> {
    let now = seen.at.civil;
    let reported = seen.hosts.get(host).and_then(|observed| observed.up_since(now));
    // The task of the known boot begins just after the first answer of the API.
    let tasks = startall_times(seen, host).filter(|started| known_up + REPORTED_WITHIN < *started);

    tasks.chain(reported).chain(seen.own_boot).filter(|sign| known_up < *sign && *sign <= now).max()
}

/// When root began to start the guests of `host`, at a boot or in a Bulk Start.
fn startall_times<'a>(
    seen: &'a Observation,
    host: &'a HostName,
) -> impl Iterator<Item = Timestamp> + 'a {
    seen.tasks
        .iter()
        .filter(move |task| task.host == *host)
        .filter(|task| task.kind == TaskKind::StartAll && task.is_by_root())
        .map(|task| task.started)
}

/// The time from the beginning of `boot` until its first `startall`.
fn startall_delay(seen: &Observation, host: &HostName, boot: Range<Timestamp>) -> Option<Duration> {
    let first = startall_times(seen, host).filter(|started| boot.contains(started)).min()?;
    Some(first.duration_since(boot.start).unsigned_abs())
}

/// A boot that follows from a host's own uptime, and lies after a time at which it was running.
struct LaterBoot {
    at: Timestamp,
    uptime_seconds: u64,
    known_up: Timestamp,
}

impl LaterBoot {
    fn of(ledger: &Ledger, seen: &Observation, host: &HostName) -> Option<LaterBoot> {
        let known_up = known_up_at(ledger, seen, host)?;
        let (asked, readiness) = seen.readiness(host, Some(known_up))?;
        let uptime_seconds = readiness.uptime_seconds;
        let at = asked.checked_sub(Duration::from_secs(uptime_seconds)).ok()?;
        (readiness.api && known_up < at).then_some(LaterBoot { at, uptime_seconds, known_up })
    }

    /// A step of the clock moves every boot time that is computed from an uptime. So something must
    /// confirm the boot that such a step cannot cause.
    fn is_no_clock_step(&self, ledger: &Ledger, seen: &Observation, host: &HostName) -> bool {
        let record = ledger.host(host);
        let earlier_boot = record.answering.and(record.booted);
        let uptime_has_shrunk = earlier_boot
            .is_some_and(|booted| self.uptime_seconds < whole_seconds(self.known_up, booted));

        // A Bulk Start comes at any time, but the task of a boot always after about the same delay.
        let delay = startall_delay(seen, host, self.at..self.at + STARTALL_BEGINS_WITHIN);
        let earlier_delay =
            earlier_boot.and_then(|booted| startall_delay(seen, host, booted..self.at));
        let repeats_startall = delay
            .zip(earlier_delay)
            .is_some_and(|(delay, earlier)| delay.abs_diff(earlier) <= STARTALL_VARIES_BY);

        let own_machine_booted = seen
            .own_boot
            .is_some_and(|booted| self.known_up < booted && Some(booted) <= ledger.started);

        uptime_has_shrunk
            || repeats_startall
            || (was_unobserved(ledger, self.at) && (delay.is_some() || own_machine_booted))
    }
}

/// Whether no service ran `at` that time, or it could not see the cluster.
fn was_unobserved(ledger: &Ledger, at: Timestamp) -> bool {
    let absence = ledger.noted_before.zip(ledger.started);
    let ongoing_gap = ledger.unseen_since().map(|since| (since, Timestamp::MAX));

    [absence, ledger.was_unseen, ongoing_gap]
        .into_iter()
        .flatten()
        .any(|(from, until)| (from..=until).contains(&at))
}
