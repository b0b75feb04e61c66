//! Whether each guest is in use. At every observation, its load and its signal are compared with
//! the thresholds and the condition that its rule and its host set. The same is done for a host
//! with `idle:`.
//!
//! The beginning and the end of each use are journaled, so that a restart of the service neither
//! ends nor prolongs it. A single burst of load does not count as use yet, and is not journaled. So
//! after a restart, and after a backup or a break in the network has hidden a guest's load, the
//! service waits long enough to see the next burst before it takes the guest for unused.

use std::time::Duration;

use jiff::Timestamp;
use spot_model::{
    Answer, Cpu, GuestActivity, GuestKind, HostName, IdleWatch, LoadFigures, LoadGap, LoadRecord,
    LoadSample, LoadStretch, Observation, PeakWatch, Question, Vmid,
};
use spot_policy::{Condition, GuestRule, Idle, InUse, Policy, UseSettings};

use super::load::{self, BURST_RETURNS_WITHIN, LONGEST_SPIKE, UseState};
use super::settings::{idle_rule, plain_thresholds, quiet_for, thresholds, use_settings};
use super::thresholds::Thresholds;
use super::{idle_watch, peaks};
use crate::facts::{Facts, Guest, GuestPhase};
use crate::ledger::{Entry, GuestRecord, LastUse, Ledger, StopCause};

/// A host or guest that has just come up is busy with its own start: that alone is neither use nor
/// idleness.
pub(crate) const BUSY_STARTING_FOR: Duration = Duration::from_mins(5);
/// Within this time the service sees a burst of any use that is going on. It is the longest pause
/// between two bursts, plus the time that it takes to measure a rate.
pub const WATCHES_FOR: Duration = Duration::from_secs(BURST_RETURNS_WITHIN.as_secs() + 60);
/// A rate is calculated from the counters of two observations, and those are some seconds old. So
/// it may still contain the traffic of a backup for this long after that backup was seen to end.
const RATE_LAGS_BY: Duration = Duration::from_secs(40);
/// Replications are not read in every turn. A list older than this is not trusted to show which of
/// them run.
const REPLICATIONS_KNOWN_FOR: Duration = Duration::from_mins(1);

/// The load of a guest as far as it has been watched.
pub fn load_record<'a>(facts: &Facts<'a>, guest: Guest<'_>) -> Option<&'a LoadRecord> {
    facts.seen.activity.guests.get(&guest.vmid)
}

/// For how long a running guest has been seen without use.
pub fn idle_for(facts: &Facts<'_>, guest: Guest<'_>) -> Option<Duration> {
    let run = guest.record.runs()?;
    let last_use = load_record(facts, guest).and_then(|record| record.last_use);
    let since = last_use.into_iter().chain(facts.ledger.started).fold(run.at, Timestamp::max);
    Duration::try_from(facts.now.duration_since(since)).ok()
}

/// Whether a guest runs and is in use.
pub fn use_state(facts: &Facts<'_>, guest: Guest<'_>) -> UseState {
    let (Some(record), Some(run)) = (load_record(facts, guest), guest.record.runs()) else {
        return UseState::Unused;
    };

    let this_run = LoadRecord { last_use: record.last_use.filter(|at| *at >= run.at), ..*record };
    let state = load::state(&this_run, quiet_for(facts, guest), facts.now);

    // While measurements are missing, the guest counts as possibly in use, so that its host does
    // not begin to sleep. A drain or power-off that has begun is not called off for that.
    let is_awaited = record.sample == LoadSample::Awaited;
    let lacks_measurements = is_awaited || may_have_missed_a_burst(facts, guest, record);
    if lacks_measurements && !facts.is_leaving(&guest.host) {
        return state.max(UseState::Uncertain);
    }
    state
}

/// Whether a guest may be between two bursts, of which this service could not see the first.
fn may_have_missed_a_burst(facts: &Facts<'_>, guest: Guest<'_>, record: &LoadRecord) -> bool {
    burst_watch(facts, guest, Some(record)).is_some_and(|(until, _)| facts.now < until)
}

/// Whether a guest runs, and a [`LoadGap`] or a restart of the service may hide its use.
pub(crate) fn may_hide_a_use(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    guest.record.runs().is_some()
        && load_record(facts, guest).is_some_and(|record| {
            record.gap.is_some() || may_have_missed_a_burst(facts, guest, record)
        })
}

/// Why the service may have missed a burst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Unwatched {
    ServiceStarted,
    Gap(LoadGap),
}

/// Until when the service waits for a burst of load that it may have missed, and why. `None` if the
/// load of this guest cannot delay a scheduled stop anyway.
pub fn burst_watch(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    record: Option<&LoadRecord>,
) -> Option<(Timestamp, Unwatched)> {
    if thresholds(facts, guest).is_empty() {
        return None;
    }

    let after_start = facts.ledger.started.map(|at| (at + WATCHES_FOR, Unwatched::ServiceStarted));
    // A backup that still runs keeps the host on by itself.
    if guest.locked_by_backup() {
        return after_start;
    }

    let after_gap = record
        .and_then(|record| record.ended_gap)
        .map(|(gap, ended)| (ended + WATCHES_FOR, Unwatched::Gap(gap)));
    after_start.max(after_gap)
}

/// Spikes of load may delay an interruption that is `due` by a few minutes. This returns when those
/// minutes begin: not before the guest has finished starting and the wait for a missed burst is
/// over, because until then no load could turn out to be use.
pub fn spikes_count_from(facts: &Facts<'_>, guest: Guest<'_>, due: Timestamp) -> Timestamp {
    let watched_until =
        burst_watch(facts, guest, load_record(facts, guest)).map(|(until, _)| until);
    match measured_from(guest.record).max(watched_until) {
        Some(judged_from) if !facts.is_leaving(&guest.host) => judged_from.min(facts.now).max(due),
        Some(_) | None => due,
    }
}

/// When a guest has finished starting, so that its load counts. `None` if it does not run, or if a
/// person started it: then its load counts at once.
pub(crate) fn measured_from(record: &GuestRecord) -> Option<Timestamp> {
    if record.started_manually {
        return None;
    }
    record.runs().map(|run| run.at + BUSY_STARTING_FOR)
}

fn is_starting(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    measured_from(guest.record) > Some(facts.now)
}

/// Whether the load of a guest cannot show yet whether it is in use: it has only just started, or its
/// average has yet to show what its peaks are.
pub fn awaits_measurement(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let state = use_state(facts, guest);
    let is_new = measured_from(guest.record).is_some_and(|from| facts.now < from + WATCHES_FOR);

    is_starting(facts, guest)
        || (is_new && state == UseState::Uncertain)
        || (!state.is_in_use() && peaks::may_turn_out_to_be_use(facts, guest))
}

/// The activity of guests and hosts, with one more observation.
pub fn observe(
    policy: &Policy,
    ledger: &Ledger,
    seen: &Observation,
    before: &GuestActivity,
) -> GuestActivity {
    let now = seen.at.civil;
    let mut activity = before.clone();

    if seen.guests.is_empty() && !seen.is_complete() {
        for record in activity.guests.values_mut().chain(activity.hosts.values_mut()) {
            *record = load::after_sample(*record, LoadSample::Unmeasured, now);
        }
        return activity;
    }

    activity.suspended = seen
        .guests
        .iter()
        .filter(|(_, guest)| guest.status.is_suspended())
        .map(|(vmid, _)| (*vmid, before.suspended.get(vmid).copied().unwrap_or(now)))
        .collect();

    activity.guests.clear();
    activity.hosts.clear();
    activity.idle.clear();
    if !may_any_use_matter(policy, ledger) {
        return activity;
    }

    let facts = Facts::new(policy, seen, ledger, now);
    observe_guests(&facts, before, &mut activity);
    observe_hosts(&facts, before, &mut activity);
    activity
}

/// Whether the use of any guest or host can matter. In most clusters it cannot, which saves going
/// through all guests.
fn may_any_use_matter(policy: &Policy, ledger: &Ledger) -> bool {
    policy.hosts().values().any(|host| host.idle.is_some())
        || ledger.guests.values().any(|guest| guest.started_on_request && guest.runs().is_some())
        || policy.guest_rules().iter().any(may_wait)
}

/// Adds the records of the guests after this observation to `activity`.
fn observe_guests(facts: &Facts<'_>, before: &GuestActivity, activity: &mut GuestActivity) {
    for guest in facts.guests().filter(|guest| use_matters(facts, *guest)) {
        let previous = match before.guests.get(&guest.vmid) {
            Some(record) => *record,
            None => guest_record_from_journal(facts.ledger, guest, facts.now),
        };
        let watch = before.idle.get(&guest.vmid).cloned();
        let (record, watch) = next_guest_record(facts, guest, previous, watch);
        activity.idle.extend(watch.map(|watch| (guest.vmid, watch)));

        // Most guests never have load, and there may be thousands of them.
        let is_quiet = record.stretch.is_none()
            && record.peak_since.is_none()
            && record.sample == LoadSample::Quiet;
        if is_quiet && !may_have_missed_a_burst(facts, guest, &record) {
            continue;
        }
        activity.guests.insert(guest.vmid, record);
    }
}

/// Adds the records of the hosts with `idle:` to `activity`, which must have those of the guests.
fn observe_hosts(facts: &Facts<'_>, before: &GuestActivity, activity: &mut GuestActivity) {
    for host in facts.policy.hosts().keys().filter(|host| facts.ledger.host(host).member) {
        let Some(idle) = idle_rule(facts, host) else { continue };

        let previous = match before.hosts.get(host) {
            Some(record) => *record,
            None => record_from_journal(facts.ledger.uses.hosts.get(host).copied(), facts.now),
        };
        let (sample, figures) = host_sample(facts, activity, host, idle);
        let record = load::after_sample(previous, sample, facts.now);
        activity.hosts.insert(host.clone(), LoadRecord { figures, ..record });
    }
}

/// The record of a guest after this observation, and the watch of its idle load.
fn next_guest_record(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    previous: LoadRecord,
    watch: Option<IdleWatch>,
) -> (LoadRecord, Option<IdleWatch>) {
    let previous = ended_with_host(facts, guest, &previous).unwrap_or(previous);
    let figures = guest_figures(facts, guest, &previous);
    let sample = guest_sample(facts, guest, figures);

    let (is_starting, is_resting) = (is_starting(facts, guest), is_resting(facts, guest));
    let own_figures = figures.filter(|_| !is_starting && !is_resting);
    let mut watch = idle_watch::observe(facts, guest, watch, own_figures, is_resting);
    if let Some(IdleWatch { peaks, .. }) = &mut watch {
        if is_resting {
            *peaks = PeakWatch { reading: peaks.reading, ..PeakWatch::default() };
        }
        // Its minutes are read while it starts, or its first peak afterwards would count as use.
        if is_starting && sample == LoadSample::Load {
            peaks.last = Some(facts.now);
        }

        let backup = guest.locked_by_backup().then_some(facts.now);
        peaks.hidden_until = peaks.hidden_until.max(backup).max(measured_from(guest.record));
    }

    let record = match &mut watch {
        _ if sample == LoadSample::Load && is_starting => {
            load::after_load_at_start(previous, facts.now)
        }
        Some(watch) => peaks::after_sample(facts, guest, watch, previous, (sample, figures)),
        None => load::after_sample(previous, sample, facts.now),
    };

    let record = LoadRecord {
        figures: own_figures,
        last_load: if record.sample == LoadSample::Load { figures } else { record.last_load },
        ..record
    };
    (with_gap(facts, guest, record), watch)
}

/// The record of a guest that was out of reach, once it is known to have stopped with its host. Its
/// use has ended then, and must not count for its next run.
fn ended_with_host(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    previous: &LoadRecord,
) -> Option<LoadRecord> {
    let Some((stop, StopCause::WithHost)) = guest.record.stopped() else { return None };
    if previous.sample != LoadSample::Unmeasured || facts.ledger.may_still_run(guest.vmid) {
        return None;
    }

    let last_use = previous.last_use.map(|at| LastUse::Ended(at.min(stop.at)));
    Some(record_from_journal(last_use, facts.now))
}

/// The record with the beginning or the end of a gap in the measurements of a running guest.
fn with_gap(facts: &Facts<'_>, guest: Guest<'_>, record: LoadRecord) -> LoadRecord {
    let gap = if facts.ledger.may_still_run(guest.vmid) {
        Some(LoadGap::OutOfReach)
    } else if guest.locked_by_backup() && record.sample == LoadSample::Unmeasured {
        Some(LoadGap::Backup)
    } else {
        None
    };

    let ended = record.gap.filter(|_| gap.is_none()).map(|gap| (gap, record.looked));
    LoadRecord { gap, ended_gap: ended.or(record.ended_gap), ..record }
}

/// Whether a stop or a restart of this rule's guests may have to wait because they are in use.
fn may_wait(rule: &GuestRule) -> bool {
    rule.in_use != InUse::WAIT
        || rule.otherwise.interrupts()
        || rule.restart
        || !rule.run.is_empty()
}

/// Whether the use of a guest must be tracked: `spot` may interrupt the guest, or its host sleeps
/// when it is idle.
pub(crate) fn use_matters(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    // `spot down --guest` asks before it stops a guest in use.
    let is_watched = idle_rule(facts, &guest.host).is_some() || guest.record.started_on_request;
    let Some(rule) = guest.rule else { return is_watched };

    let sleeps_with_host = rule.otherwise.interrupts() && !facts.is_always_on(&guest.host);
    let restarts = rule.restart && guest.kind == GuestKind::Ct;
    let may_be_interrupted = sleeps_with_host || restarts || guest.has_schedule();
    if rule.ignores_load() {
        return false;
    }
    is_watched || may_be_interrupted || rule.in_use != InUse::WAIT
}

/// The record of a guest as the journal has it, including a spike for which a sleep still waits.
fn guest_record_from_journal(ledger: &Ledger, guest: Guest<'_>, now: Timestamp) -> LoadRecord {
    let mut record = record_from_journal(ledger.uses.guests.get(&guest.vmid).copied(), now);

    // Since its own start, the service has seen for itself whether there was a spike.
    if let Some(&spike) = ledger.uses.spikes.get(&guest.vmid)
        && ledger.started.is_some_and(|started| spike < started)
        && record.last_use.is_none_or(|last_use| spike > last_use)
    {
        record.stretch = Some(LoadStretch { since: spike, until: Some(spike), is_use: false });
    }
    record
}

/// The record at the first observation. A use that was going on counts as such until now.
fn record_from_journal(last: Option<LastUse>, now: Timestamp) -> LoadRecord {
    let stretch = last.map(|last| match last {
        LastUse::Ongoing => LoadStretch { since: now, until: None, is_use: true },
        LastUse::Ended(at) => LoadStretch { since: at, until: Some(at), is_use: true },
    });
    let last_use = stretch.map(|stretch| stretch.since);
    LoadRecord { looked: now, stretch, last_use, ..LoadRecord::default() }
}

/// Whether a guest is off, suspended or shutting down. A shutdown loads the processors, too.
fn is_resting(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let is_off = guest.record.runs().is_none() || guest.phase.is_stopped();
    let is_stopping = facts
        .ledger
        .requested()
        .any(|request| request.guest() == Some(guest.vmid) && request.stops_guest());
    is_off || is_stopping || guest.status.is_suspended()
}

/// What this observation shows of a guest, of which it has measured `figures`.
fn guest_sample(facts: &Facts<'_>, guest: Guest<'_>, figures: Option<LoadFigures>) -> LoadSample {
    if facts.ledger.may_still_run(guest.vmid) {
        return LoadSample::Unmeasured;
    }
    if is_resting(facts, guest) {
        return LoadSample::Quiet;
    }

    let condition = use_settings(guest).and_then(|settings| settings.when.as_ref());
    let by_signal = condition.map(|condition| signal_sample(facts, condition));
    let thresholds = thresholds(facts, guest);
    let by_load = (!thresholds.is_empty()).then(|| load_sample(guest, figures, thresholds));
    // Right after a start, PVE does not report all measurements of a guest yet. So during that time
    // only a sample that shows load is kept.
    let by_load =
        by_load.filter(|sample| *sample == LoadSample::Load || !is_starting(facts, guest));

    match (by_signal, by_load) {
        // A signal that holds, or that cannot be read, decides whatever the load is.
        (Some(decisive @ (LoadSample::Use | LoadSample::Unreadable)), _) => decisive,
        // Otherwise the load decides, unless it is quiet or not measured at all.
        (Some(sample), None | Some(LoadSample::Quiet)) | (_, Some(sample)) => sample,
        (None, None) => LoadSample::Quiet,
    }
}

fn signal_sample(facts: &Facts<'_>, condition: &Condition) -> LoadSample {
    let Some(signal) = facts.seen.signals.get(&condition.signal) else {
        return LoadSample::Awaited;
    };
    if signal.fault.is_some() {
        return LoadSample::Unreadable;
    }

    let Some((reading, _)) = &signal.last else { return LoadSample::Awaited };
    match condition.holds(reading) {
        Some(true) => LoadSample::Use,
        Some(false) => LoadSample::Quiet,
        None => LoadSample::Unreadable,
    }
}

/// The load of a guest in this observation. `None` if PVE reports none, or that of a copy.
/// `previous` is its record after the last observation.
fn guest_figures(
    facts: &Facts<'_>,
    guest: Guest<'_>,
    previous: &LoadRecord,
) -> Option<LoadFigures> {
    let is_unseen = matches!(guest.phase, GuestPhase::Unreported | GuestPhase::OutOfReach);
    if is_unseen || is_being_copied(facts, guest) {
        return None;
    }

    let may_include_a_copy = previous.sample == LoadSample::Unmeasured
        || previous.measured_since.is_some_and(|since| facts.now < since + RATE_LAGS_BY);
    let traffic = if may_include_a_copy { None } else { guest.traffic };
    Some(LoadFigures::new(guest.cpu?, traffic))
}

fn load_sample(
    guest: Guest<'_>,
    figures: Option<LoadFigures>,
    thresholds: Thresholds,
) -> LoadSample {
    let Some(figures) = figures else { return LoadSample::Unmeasured };
    if thresholds.is_load(&figures.load()) {
        return LoadSample::Load;
    }

    let has_rate_threshold = thresholds.bytes_per_second.or(thresholds.sent_per_second).is_some();
    let needs_rate = has_rate_threshold && guest.traffic.is_some();
    if needs_rate && figures.bytes_per_second.is_none() {
        LoadSample::Awaited
    } else {
        LoadSample::Quiet
    }
}

/// Whether a guest is being backed up, replicated or migrated.
fn is_being_copied(facts: &Facts<'_>, guest: Guest<'_>) -> bool {
    let replications = facts.seen.answer(&Question::Replications, REPLICATIONS_KNOWN_FOR);
    let is_replicated = matches!(replications, Some(Answer::Replications(all))
        if all.jobs.iter().any(|job| job.running && job.guest == guest.vmid));
    is_replicated || guest.locked_by_backup() || guest.locked_by_migration()
}

/// The present sample of a host's own load, and its figures. Unlike that of a guest, any load counts
/// as use at once, and so does an unknown load.
fn host_sample(
    facts: &Facts<'_>,
    activity: &GuestActivity,
    host: &HostName,
    idle: Idle,
) -> (LoadSample, Option<LoadFigures>) {
    // A drain itself loads the processors.
    if facts.is_leaving(host) || !facts.seen.is_member(host) {
        return (LoadSample::Unmeasured, None);
    }
    if facts.ledger.host(host).ready.is_none_or(|ready| facts.now < ready + BUSY_STARTING_FOR) {
        return (LoadSample::Quiet, None);
    }

    let Some(cpu) = facts.seen.hosts.get(host).and_then(|host| host.cpu) else {
        return (LoadSample::Use, None);
    };
    let guest_millicores: u64 = facts
        .guests_on(host)
        .filter(|guest| is_measured_separately(facts, activity, *guest))
        .filter_map(|guest| guest.cpu)
        .map(|cpu| cpu.used_millicores)
        .sum();
    let cpu = Cpu { used_millicores: cpu.used_millicores.saturating_sub(guest_millicores), ..cpu };

    let figures = LoadFigures::new(cpu, None);
    let is_load = figures.load().cpu >= f64::from(idle.below_percent) / 100.0;
    let sample = if is_load { LoadSample::Use } else { LoadSample::Quiet };
    (sample, Some(figures))
}

/// Whether the load of a guest is subtracted from that of its host. It is if the guest's rule
/// ignores load or has its own thresholds, if its idle level has raised the default, or if the
/// guest's own record already judges this load.
fn is_measured_separately(facts: &Facts<'_>, activity: &GuestActivity, guest: Guest<'_>) -> bool {
    let is_judged = activity.guests.get(&guest.vmid).is_some_and(|record| {
        matches!(record.sample, LoadSample::Load | LoadSample::Unmeasured)
            || record.peak_since.is_some()
    });
    use_settings(guest).is_none_or(UseSettings::names_signs)
        || thresholds(facts, guest).cpu_percent > plain_thresholds(facts, guest).cpu_percent
        || is_judged
}

/// The uses that have begun or ended since they were last journaled.
pub(crate) fn changed(facts: &Facts<'_>) -> Vec<Entry> {
    let journaled = &facts.ledger.uses;
    let mut entries = Vec::new();
    for (vmid, record) in &facts.seen.activity.guests {
        if let Some(guest) = facts.guest(*vmid)
            && let Some(last) = change_of_use(record, journaled.guests.get(vmid), facts.now)
        {
            entries.push(use_changed(&guest.host, Some(*vmid), last));
        }
    }

    for (host, record) in &facts.seen.activity.hosts {
        if facts.ledger.host(host).member
            && let Some(last) = change_of_use(record, journaled.hosts.get(host), facts.now)
        {
            entries.push(use_changed(host, None, last));
        }
    }

    entries
}

/// The beginning or end of a use that is not `journaled` yet. A pause between two bursts does not
/// count as an end.
fn change_of_use(
    record: &LoadRecord,
    journaled: Option<&LastUse>,
    now: Timestamp,
) -> Option<LastUse> {
    let last = match record.stretch.filter(|stretch| stretch.is_use) {
        Some(LoadStretch { until: None, .. }) => LastUse::Ongoing,
        Some(LoadStretch { since, until: Some(until), .. }) => {
            let is_burst = since < until && until <= since + LONGEST_SPIKE;
            let may_return = is_burst && now < until + BURST_RETURNS_WITHIN;
            if may_return { LastUse::Ongoing } else { LastUse::Ended(until) }
        }
        None => LastUse::Ended(record.last_use?),
    };

    let was_ongoing = journaled == Some(&LastUse::Ongoing);
    ((last == LastUse::Ongoing) != was_ongoing).then_some(last)
}

fn use_changed(host: &HostName, guest: Option<Vmid>, last: LastUse) -> Entry {
    let quiet_since = match last {
        LastUse::Ongoing => None,
        LastUse::Ended(at) => Some(at),
    };
    Entry::UseChanged { host: host.clone(), guest, quiet_since }
}
