//! Wakes ahead of a window: how early a wake begins so that all guests are there when the window
//! opens.
//!
//! The lead is learned: the slowest of the latest boots with a margin, plus the time of the
//! `after_on` hooks that a backup or a storage may need, plus the transfer time of the guests at
//! the measured speed of their links, plus the delay of the last estimates. A host whose boot was
//! never measured is woken five minutes ahead. The estimate is fixed once the first packet is sent:
//! as guests arrive fewer are left to move, and a shrinking lead would cancel the wake.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::Timestamp;
use spot_messages::phrase;
use spot_model::request::{Move, Request};
use spot_model::{GuestKind, HostName, RunState, Tier};
use spot_policy::calendar::Opening;
use spot_policy::{HostSettings, WakeAhead};

use super::wake::end_of_min_off;
use crate::facts::backups::backup_needs;
use crate::facts::guests::obstacle::may_restart;
use crate::facts::input::storage_servers::{Server, host_of};
use crate::facts::leases::requests;
use crate::facts::power_cycle::hook_time;
use crate::facts::priority::order::Rank;
use crate::facts::priority::outage;
use crate::facts::priority::pause::pauses;
use crate::facts::{Facts, Guest};
use crate::ledger::{Entry, ExpectedWake, HookRecord, HostRecord};
use crate::plan::context::{IncomingGuests, PlanContext, PlannedMove};
use crate::plan::guests::pacing::{bandwidth, link, overhead};
use crate::plan::guests::start::startall_runs;
use crate::plan::guests::transfers::{Link, Network, Transfer};
use crate::reasons::ReasonSource;
use crate::reasons::schedule::is_remainder_too_short;

/// For this long after a storage server has come up, its boot and its hooks count as at least as
/// long as if they had never been measured.
const JUST_BOOTED_FOR: Duration = Duration::from_mins(30);
/// How early a host is woken whose boot was never measured.
const UNMEASURED_BOOT_TIME: Duration = Duration::from_secs(300);
/// A measured boot time gets this margin, because no two boots take equally long.
const BOOT_MARGIN: Duration = Duration::from_secs(15);
/// Windows that open later than this are ignored for now.
const LOOKAHEAD: Duration = Duration::from_secs(12 * 3600);
/// A wake begins at most this long before its window.
const LONGEST_LEAD: Duration = Duration::from_secs(4 * 3600);
/// Time to start the guests that `spot` stopped there.
const GUEST_START_TIME: Duration = Duration::from_secs(20);
/// Time for a guest that serves others to boot, unless its startup delay in PVE is longer.
const SERVER_BOOT_TIME: Duration = Duration::from_mins(2);
/// Time for a container to stop and start when it migrates by a restart.
const CONTAINER_RESTART_TIME: Duration = Duration::from_secs(30);

/// The planned wake ahead of a window.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WakeEstimate {
    pub policy: String,
    /// When the window opens and all guests are there.
    pub opens: Timestamp,
    pub boot_seconds: u64,
    /// The `after_on` hooks that follow the boot.
    pub hook_seconds: u64,
    pub guests: u32,
    pub move_seconds: u64,
    /// Added because recent wakes took longer than estimated.
    pub late_seconds: u64,
    /// When the wake began, if it has.
    pub begun: Option<Timestamp>,
    /// What makes the wake late, and until when.
    pub delay: Option<(WakeDelay, Timestamp)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WakeDelay {
    MinOff,
    QuietHours,
    /// `spot down` with a named end, or a booking to be off.
    TimeOff,
}

impl WakeEstimate {
    pub fn wakes_at(&self) -> Timestamp {
        self.delay.map_or_else(|| self.due_at(), |(_, until)| until)
    }

    /// When the wake must begin for the host to be ready in time.
    pub fn due_at(&self) -> Timestamp {
        self.begun.or_else(|| self.opens.checked_sub(self.lead()).ok()).unwrap_or(self.opens)
    }

    fn lead(&self) -> Duration {
        let seconds = self.boot_seconds + self.hook_seconds + self.move_seconds + self.late_seconds;
        Duration::from_secs(seconds).min(LONGEST_LEAD)
    }
}

/// How long before a window each host is woken.
pub fn lead_times(
    facts: &Facts<'_>,
    incoming_by_host: &BTreeMap<HostName, IncomingGuests>,
) -> BTreeMap<HostName, Duration> {
    facts
        .policy
        .hosts()
        .iter()
        .map(|(host, settings)| (host.clone(), lead(facts, host, settings, incoming_by_host)))
        .collect()
}

fn lead(
    facts: &Facts<'_>,
    host: &HostName,
    settings: &HostSettings,
    incoming_by_host: &BTreeMap<HostName, IncomingGuests>,
) -> Duration {
    let record = facts.ledger.host(host);
    // Once the wake has begun, its estimate is fixed.
    let begun = estimate_of_begun_wake(facts, host).filter(|expected| expected.opens > facts.now);
    let fixed_lead = begun.map(|wake| wake.opens.duration_since(wake.began).unsigned_abs());

    let lead = match settings.ahead {
        WakeAhead::By(lead) => lead,
        WakeAhead::Auto => {
            let incoming = incoming_by_host.get(host).map_or(0, |incoming| incoming.seconds);
            let after_boot = Duration::from_secs(incoming + record.late_seconds());
            (storage_boot_time(facts, host) + boot_and_hooks(facts, host, settings) + after_boot)
                .min(LONGEST_LEAD)
        }
    };
    lead.max(fixed_lead.unwrap_or_default())
}

/// The expected boot time of the servers that are woken before `host`.
fn storage_boot_time(facts: &Facts<'_>, host: &HostName) -> Duration {
    let boot_time_of = |machine: &HostName| {
        let settings = facts.policy.host(machine).filter(|settings| settings.tier != Tier::Low)?;
        let record = facts.ledger.host(machine);
        // The first boot of `machine` may be measured while `host` waits for it. The lead time of
        // `host` must not shrink then, because that would cancel its wake.
        let has_just_booted =
            record.member && record.since.is_some_and(|since| facts.now < since + JUST_BOOTED_FOR);
        let unmeasured =
            UNMEASURED_BOOT_TIME + hook_time(facts.policy, machine, &HookRecord::default());
        let at_least = if has_just_booted { unmeasured } else { Duration::ZERO };
        let own = boot_and_hooks(facts, machine, settings).max(at_least);
        Some(storage_boot_time(facts, machine) + own)
    };

    let time_until_ready = |server: &Server| {
        let boot = host_of(facts.seen, server).and_then(boot_time_of);
        let Server::Guest(vmid) = server else { return boot };
        let guest = facts.guest(*vmid).filter(|guest| boot.is_some() || guest.has_schedule())?;

        let delay = guest.facts(facts.seen).and_then(|config| config.startup_seconds).unwrap_or(0);
        Some(boot.unwrap_or_default() + Duration::from_secs(delay.into()).max(SERVER_BOOT_TIME))
    };
    facts.graph.awaited_by(host).filter_map(time_until_ready).max().unwrap_or_default()
}

/// The expected time from the wake of a host until it can be used. Its hooks may have to unlock or
/// enable a storage first.
fn boot_and_hooks(facts: &Facts<'_>, host: &HostName, settings: &HostSettings) -> Duration {
    let record = facts.ledger.host(host);
    boot_allowance(record, settings) + hook_time(facts.policy, host, &record.hooks)
}

/// The time that a host is given to boot, with a margin.
fn boot_allowance(record: &HostRecord, settings: &HostSettings) -> Duration {
    record
        .boot_seconds()
        .map(|seconds| Duration::from_secs(seconds) + BOOT_MARGIN)
        .unwrap_or(UNMEASURED_BOOT_TIME)
        .min(settings.boot_within)
}

/// The estimate of a wake that has begun. It stays until the window opens, even if the host is
/// ready earlier.
fn estimate_of_begun_wake<'a>(facts: &Facts<'a>, host: &HostName) -> Option<&'a ExpectedWake> {
    let expected = facts.ledger.hosts.get(host)?.expected.as_ref()?;
    (!expected.served || facts.now < expected.opens).then_some(expected)
}

/// The estimate for the next window of every host that is woken for it.
pub fn estimates(ctx: &PlanContext<'_>) -> BTreeMap<HostName, WakeEstimate> {
    ctx.policy
        .hosts()
        .iter()
        .filter_map(|(host, settings)| {
            Some((host.clone(), announced_estimate(ctx, host, settings)?))
        })
        .collect()
}

/// The estimate for the next wake of `host`, unless it is known by now that this wake will not
/// happen.
pub(super) fn announced_estimate(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
) -> Option<WakeEstimate> {
    let estimate = estimate(ctx, host, settings)?;
    if !settings.can_wake() {
        return None;
    }
    let record = ctx.ledger.host(host);
    if estimate.begun.is_some() {
        return Some(estimate);
    }

    let mut bookings = record.bookings.iter().filter(|booked| booked.since == estimate.opens);
    if bookings.clone().next().is_some() {
        let is_certain = bookings.any(|booked| requests::is_host_certain(ctx, host, booked));
        return (is_certain && !outage::keeps_off(ctx, host))
            .then_some(WakeEstimate { delay: None, ..estimate });
    }

    let is_paused = ctx.pausing_signal(host).is_some()
        || outage::against_use(ctx, host, None).is_some()
        || outage::keeps_off(ctx, host)
        || record.booked_off_until(estimate.opens).is_some();
    let is_over_by = |at: Timestamp| {
        estimate.opens <= at && ctx.policy.scheduled(host, at, &[]).next().is_none()
    };
    let is_missed = matches!(estimate.delay, Some((WakeDelay::QuietHours, end)) if is_over_by(end));
    let is_skipped = is_skipped_remainder(ctx, host, settings, estimate.opens);
    (!is_paused && !is_missed && !is_skipped).then_some(estimate)
}

/// Whether all that `opens` at that time is the rest of a window after a booking to be off, and is
/// too short for a wake.
fn is_skipped_remainder(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    opens: Timestamp,
) -> bool {
    let is_too_short = |window: Opening| {
        window.opens < opens
            && window.closes.is_some_and(|end| is_remainder_too_short(opens, end, settings.min_on))
    };

    let mut windows = ctx.policy.scheduled(host, opens, &[]).peekable();
    ctx.ledger.host(host).off_bookings.iter().any(|booking| booking.until == opens)
        && windows.peek().is_some()
        && windows.all(|window| is_too_short(window.opening))
}

fn estimate(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
) -> Option<WakeEstimate> {
    let record = ctx.ledger.hosts.get(host)?;
    if let Some(expected) = estimate_of_begun_wake(ctx, host) {
        return Some(WakeEstimate {
            policy: expected.policy.clone(),
            opens: expected.opens,
            boot_seconds: expected.boot_seconds,
            hook_seconds: 0,
            guests: expected.guests,
            move_seconds: expected.move_seconds,
            late_seconds: 0,
            begun: Some(expected.began),
            delay: None,
        });
    }

    if settings.ahead != WakeAhead::Auto || settings.tier == Tier::Low || !ctx.seen.is_absent(host)
    {
        return None;
    }
    // No window wakes a host that is drained or frozen.
    if record.drained().is_some() || ctx.left_alone(host) {
        return None;
    }

    let (opens, policy) = next_window_or_booking(ctx, host)?;
    let incoming = ctx.incoming_guests(host);
    let mut estimate = WakeEstimate {
        policy,
        opens,
        boot_seconds: boot_allowance(record, settings).as_secs(),
        hook_seconds: hook_time(ctx.policy, host, &record.hooks).as_secs(),
        guests: incoming.guests,
        move_seconds: incoming.seconds,
        late_seconds: record.late_seconds(),
        begun: None,
        delay: None,
    };

    // An open window does not wait for `min_off`.
    let min_off = end_of_min_off(ctx, host, settings).map(|end| end.min(opens));
    if let Some(end) = min_off.filter(|end| estimate.due_at() < *end) {
        estimate.delay = Some((WakeDelay::MinOff, end));
    }

    let timed_down = pauses(ctx, host).into_iter().find(|pause| pause.rank == Rank::TimedDown);
    let time_off =
        timed_down.and_then(|pause| pause.until).max(record.booked_off_until(estimate.wakes_at()));
    if let Some(end) = time_off.filter(|end| estimate.wakes_at() < *end) {
        estimate.delay = Some((WakeDelay::TimeOff, end));
    }

    let quiet = ctx.policy.quiet_now(host, estimate.wakes_at());
    if let Some(end) = quiet.and_then(|quiet| quiet.closes) {
        estimate.delay = Some((WakeDelay::QuietHours, end));
    }

    Some(estimate)
}

/// When the next window or booking of `host` begins, with the name of its policy or its author.
fn next_window_or_booking(ctx: &PlanContext<'_>, host: &HostName) -> Option<(Timestamp, String)> {
    // No wake is announced for a window that opens during a pause.
    let pause = ctx.desired_state(host).and_then(|desired| desired.paused());
    let is_after_pause = |opens: Timestamp| {
        pause.is_none_or(|pause| pause.until.is_some_and(|until| until <= opens))
    };

    let window = ctx
        .next_opening(host)
        .filter(|window| is_after_pause(window.opening.opens))
        .map(|window| (window.opening.opens, window.policy.to_owned()));
    let booked = ctx
        .ledger
        .host(host)
        .bookings
        .iter()
        .map(|booking| (booking.since, phrase!(REASONS, "booked", by = booking.by)));
    booked.chain(window).min()
}

/// The journal entries from which the lead is learned: one when a wake begins ahead of a window,
/// with its estimate, and one when all its guests have arrived.
pub fn entries(ctx: &PlanContext<'_>, moves: &[PlannedMove]) -> Vec<Entry> {
    let mut entries = Vec::new();
    for (host, settings) in ctx.policy.hosts() {
        let record = ctx.ledger.host(host);
        // Guests wait for the host's first memory report before they move, and for PVE's own starts
        // before they start.
        let has_all_guests = || {
            let is_starting_guests = startall_runs(ctx, host);
            record.ready.is_some()
                && !ctx.awaits_memory_report(host)
                && !has_guests_coming(ctx, moves, host)
                && !is_starting_guests
        };

        match estimate_of_begun_wake(ctx, host) {
            Some(expected) if !expected.served && has_all_guests() => {
                let took = ctx.now.duration_since(expected.began).as_secs();
                entries.push(Entry::WakeServed {
                    host: host.clone(),
                    opens: expected.opens,
                    expected_seconds: expected.seconds(),
                    took_seconds: u64::try_from(took).unwrap_or(0),
                });
            }
            Some(_) => {}
            None => entries.extend(entry_of_beginning_wake(ctx, host, settings)),
        }
    }
    entries
}

/// Whether a guest is on its way to the host, or its move or start there is planned.
pub fn has_guests_coming(ctx: &PlanContext<'_>, moves: &[PlannedMove], host: &HostName) -> bool {
    let is_planned =
        moves.iter().any(|planned| matches!(&planned.purpose, Move::Place(_, to) if to == host));
    is_planned
        || ctx
            .ledger
            .requested()
            .filter_map(Request::guest_and_destination)
            .any(|(_, to)| to == host)
}

fn entry_of_beginning_wake(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
) -> Option<Entry> {
    let has_sent_packets = ctx.ledger.waking(host).is_some_and(|wake| wake.fingerprint.is_some());
    let reasons = ctx.reasons(host);
    let is_only_ahead =
        !reasons.is_empty() && reasons.iter().all(|reason| reason.source == ReasonSource::Ahead);
    // A pause ends with the wake for the next window, even if an earlier window is still open.
    // Without a fixed lead, a quick boot would shorten the lead and bring the pause back.
    let ends_pause = ctx.ledger.host(host).pauses.iter().any(|pause| pause.until.is_none())
        && reasons.iter().any(|reason| reason.source == ReasonSource::Ahead);
    if ctx.ledger.host(host).member || !has_sent_packets || !(is_only_ahead || ends_pause) {
        return None;
    }

    let estimate = estimate(ctx, host, settings)?;
    // The estimate knows no windows with `when:`. If the wake is for one of those, the fixed lead
    // would keep the host on until its next other window.
    if reasons.iter().all(|reason| reason.since < estimate.opens) {
        return None;
    }

    Some(Entry::WakeEstimated {
        host: host.clone(),
        policy: estimate.policy,
        opens: estimate.opens,
        boot_seconds: estimate.boot_seconds,
        guests: estimate.guests,
        move_seconds: estimate.hook_seconds + estimate.move_seconds + estimate.late_seconds,
    })
}

/// For each sleeping host, the guests that must move there or start between its boot and its next
/// window, and how long that takes.
pub fn guests_before_windows(facts: &Facts<'_>) -> BTreeMap<HostName, IncomingGuests> {
    let mut incoming_by_host = incoming_guests(facts);
    for host in facts.policy.hosts().keys().filter(|host| facts.seen.is_absent(host)) {
        let seconds = backup_needs::time_for_starts(facts, host).as_secs();
        if seconds > 0 {
            let incoming = incoming_by_host.entry(host.clone()).or_default();
            incoming.guests = incoming.guests.max(1);
            incoming.seconds = incoming.seconds.max(seconds);
        }
    }
    incoming_by_host
}

/// How many guests will move to each sleeping host whose window opens soon, and how long that
/// takes.
fn incoming_guests(facts: &Facts<'_>) -> BTreeMap<HostName, IncomingGuests> {
    let opening_soon: BTreeSet<&HostName> = facts
        .policy
        .hosts()
        .iter()
        .filter(|(host, settings)| settings.tier != Tier::Low && opens_soon(facts, host))
        .map(|(host, _)| host)
        .collect();
    if opening_soon.is_empty() {
        return BTreeMap::new();
    }

    let mut coming: BTreeMap<&HostName, Vec<Guest<'_>>> = BTreeMap::new();
    for guest in facts.guests() {
        if let Some(to) = goes_to(facts, &opening_soon, guest) {
            coming.entry(to).or_default().push(guest);
        }
    }

    let starts_by_host = starts_after_boot(facts);
    let incoming_at = |host: &HostName| {
        let guests = coming.get(host).map(Vec::as_slice).unwrap_or_default();
        let starts = starts_by_host.get(host).copied().unwrap_or_default();
        let start_time =
            if starts.guests > 0 { GUEST_START_TIME + starts.delays } else { Duration::ZERO };
        IncomingGuests {
            guests: u32::try_from(guests.len()).unwrap_or(u32::MAX).saturating_add(starts.guests),
            seconds: (time_for_moves(facts, host, guests) + start_time).as_secs(),
        }
    };
    opening_soon.into_iter().map(|host| (host.clone(), incoming_at(host))).collect()
}

/// The stopped guests that `spot` will start on a host once it is on.
#[derive(Clone, Copy, Default)]
struct StartsAfterBoot {
    guests: u32,
    /// The sum of their `startup: up=` delays.
    delays: Duration,
}

fn starts_after_boot<'a>(facts: &Facts<'a>) -> BTreeMap<&'a HostName, StartsAfterBoot> {
    let mut starts_by_host: BTreeMap<&HostName, StartsAfterBoot> = BTreeMap::new();
    for (vmid, record) in &facts.ledger.guests {
        let Some((last, _)) = record.stopped() else { continue };
        let config = facts.seen.guest_facts(*vmid);
        let delay = config.and_then(|config| config.startup_seconds).unwrap_or(0);
        let starts = starts_by_host.entry(&last.host).or_default();
        starts.guests += 1;
        starts.delays += Duration::from_secs(delay.into());
    }
    starts_by_host
}

fn opens_soon(facts: &Facts<'_>, host: &HostName) -> bool {
    // A window for backups brings no guests.
    facts.seen.is_absent(host)
        && facts.next_opening(host).is_some_and(|window| {
            !window.for_backups && window.opening.opens <= facts.now + LOOKAHEAD
        })
}

/// The sleeping host to which a running guest will move, unless a better one is on.
fn goes_to<'a>(
    facts: &Facts<'a>,
    opening_soon: &BTreeSet<&'a HostName>,
    guest: Guest<'a>,
) -> Option<&'a HostName> {
    let runs = guest.status == RunState::Running;
    if !runs || guest.pinned() || may_restart(guest, runs).is_err() {
        return None;
    }

    let is_wanted =
        |host: &HostName| facts.is_always_on(host) || !facts.open_windows(host).is_empty();
    for host in guest.preferred_hosts() {
        if let Some(host) = opening_soon.get(host) {
            return Some(*host);
        }
        if *host == guest.host || is_wanted(host) {
            return None;
        }
    }
    None
}

/// How long it takes until all `guests` have arrived at `target`.
fn time_for_moves(facts: &Facts<'_>, target: &HostName, guests: &[Guest<'_>]) -> Duration {
    let from: BTreeSet<&HostName> = guests.iter().map(|guest| &guest.host).collect();
    let sources: Vec<&HostName> = from.into_iter().collect();
    let mut links: Vec<Link> = sources.iter().map(|host| link(facts, host)).collect();
    links.push(link(facts, target));

    let mut restarts = Duration::ZERO;
    let mut transfers = Vec::new();
    for guest in guests {
        let bytes = match guest.kind {
            GuestKind::Vm => facts.memory(*guest).unwrap_or(0),
            GuestKind::Ct => {
                restarts += CONTAINER_RESTART_TIME;
                0
            }
        };
        let from = sources.binary_search(&&guest.host).expect("every source was collected");
        let to = sources.len();
        transfers.push(Transfer { from, to, bytes: bytes as f64, class: Transfer::FIRST_CLASS });
    }

    let speed_limit = bandwidth(facts).map(|bytes| bytes as f64);
    let network = Network { links: &links, speed_limit, overhead: overhead() };
    let at_once = facts.policy.migrations().per_host.max(1);
    network.schedule(&transfers, &[]).lasts + restarts / at_once
}
