//! What each plan notes about a host, so that a timeline can work out its later hours on demand:
//! the reasons that it has beside its windows and its vote, and what keeps it on or off.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use jiff::Timestamp;
use spot_model::request::Move;
use spot_model::{BackupJob, HostName};
use spot_policy::{HostSettings, Inhibitor, Policy};

use super::settings::{GuestTerms, HostTerms};
use super::stay::{Ending, ForeseenStay, StaySource, beginning};
use super::users::{User, users};
use crate::facts::backups::backup_needs;
use crate::facts::hosts::wake_card;
use crate::facts::input::repeated_runs;
use crate::facts::power_cycle::{
    boot_time, end_of_min_on, has_unmeasured_hook, hook_time, shortest_sleep, sleep_before_backups,
};
use crate::facts::priority::order::Wish;
use crate::facts::priority::outage;
use crate::facts::priority::pause::{ActivePause, allows_staying_on, pause_against, pauses};
use crate::ledger::backup_wakes::Outdated;
use crate::ledger::{AttemptKind, OnKind, PausedBy, SHORTEST_SLEEP, WINDOW_COUNTS_AS_OPEN};
use crate::plan::constraints::inhibit::backups::waits_for_backups;
use crate::plan::constraints::machines;
use crate::plan::constraints::rules::is_backup_running;
use crate::plan::context::PlanContext;
use crate::plan::placement::pool::stay::{LastingObstacle, SHORTEST_VOTE_TURN, lasting_obstacle};
use crate::plan::placement::staying::stuck_after_its_start;
use crate::plan::state::HostState;
use crate::reasons::DesiredState;
use crate::reasons::idle;
use crate::reasons::reason::wake_blocks::may_wake;

/// The migrations before a sleep are assumed to take this long at most.
const ASSUMED_DRAIN: Duration = Duration::from_mins(10);
/// The time by which a host is woken ahead of a window is shown only if it is longer than this.
pub const SHOWN_LEAD: Duration = Duration::from_mins(10);

/// One answer to all that is unknown about a host. Only hours that are the same under every
/// assumption are certain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Assumption {
    pub ending: Ending,
    /// All that may keep the host off does so: idleness, a signal that pauses its schedule now, a
    /// defect, `min_off` and `starts_a_day`.
    pub is_hindered: bool,
}

impl Assumption {
    pub const FEWEST_HOURS: Assumption = Assumption { ending: Ending::Early, is_hindered: true };
    pub const MOST_HOURS: Assumption = Assumption { ending: Ending::Late, is_hindered: false };
    /// Only the policy and the commands count.
    pub const AS_PLANNED: Assumption = Assumption { ending: Ending::Early, is_hindered: false };
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HostOutlook {
    pub terms: HostTerms,
    /// It is on or starting, and not on its way off.
    pub is_on: bool,
    /// Why it stays on until a person says otherwise: it is frozen or drained.
    pub set_aside: Option<String>,
    /// Why it cannot go off once it is on.
    pub obstacle: Option<(OnKind, String)>,
    /// Until when `min_on` keeps it on after its present boot.
    pub end_of_min_on: Option<Timestamp>,
    /// Its sleep is due already, and has only waited for a guest. It then gets no further notice.
    pub is_postponed: bool,
    /// Its sleep would wait for a backup that runs now.
    pub has_running_backup: bool,
    /// The times in which its sleep would wait for a backup to start.
    pub waits_for_backups: Vec<Range<Timestamp>>,
    /// Its present reasons and its bookings.
    pub stays: Vec<ForeseenStay>,
    /// The times in which a person keeps it off, so that its windows do not count.
    pub pauses: Vec<Range<Timestamp>>,
    /// The time for which idleness has paused its schedule.
    pub idle_pause: Option<Range<Timestamp>>,
    /// Its present pauses let it stay on if it is needed again soon.
    pub may_stay_on_in_pause: bool,
    /// The parts of the pauses in which not even new demand wakes the host.
    pub pauses_against_demand: Vec<Range<Timestamp>>,
    /// The whole windows whose cheapest hours are not known yet, each with its policy.
    pub unpriced: Vec<(String, Range<Timestamp>)>,
    /// It is lost, its last wake has failed, or it is off and has no wake method.
    pub may_be_broken: bool,
    /// A signal keeps it off, and nobody knows for how long.
    pub is_paused_by_signal: bool,
    /// The backup jobs that have nothing new to back up there.
    pub up_to_date: BTreeSet<String>,
    /// Why others have, unless none of their runs has been seen there.
    pub outdated: BTreeMap<String, Outdated>,
    /// The jobs that PVE repeats at its next boot if it misses a run.
    pub repeats: Vec<RepeatedJob>,
    /// Its present pause has no named end, and ends with the first backup after this time.
    pub woken_for_backups_after: Option<Timestamp>,
    /// The hosts that need it for as long as they are on.
    pub users: Vec<User>,
    /// The numbers of the guest rules in whose windows a guest may keep it on.
    pub guest_schedules: BTreeSet<usize>,
    /// The host does not go off if a window opens within this time.
    pub shortest_sleep: Duration,
    /// How long its guests may take to leave it.
    pub drain_time: Duration,
    /// How long before a window it is woken.
    pub lead: Duration,
    /// How much earlier it may be woken once the time of its `after_on` hooks is known.
    pub lead_may_grow_by: Duration,
    /// How long before the backups of each policy the host is woken.
    pub backup_leads: BTreeMap<String, Duration>,
}

/// A job with "Repeat missed", as it concerns one host.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RepeatedJob {
    pub job: String,
    /// The hosts that are woken for the repeated run.
    pub servers: BTreeSet<HostName>,
    /// The host has missed a run already.
    pub is_pending: bool,
}

impl HostOutlook {
    /// A host of which only the policy is known.
    pub fn by_policy(settings: &HostSettings) -> HostOutlook {
        let terms = HostTerms::of(settings);
        let lead = terms.fixed_lead.unwrap_or(Duration::from_mins(1));
        let shortest_sleep = terms.min_off.max(SHORTEST_SLEEP);
        HostOutlook { terms, shortest_sleep, lead, ..HostOutlook::default() }
    }

    pub(super) fn new(
        ctx: &PlanContext<'_>,
        host: &HostName,
        settings: &HostSettings,
    ) -> HostOutlook {
        let record = ctx.ledger.host(host);
        let state = ctx.state(host);
        let is_on = state.serves() || matches!(state, HostState::Waking(_));
        let mut outlook = HostOutlook { is_on, ..HostOutlook::by_policy(settings) };
        outlook.terms.idle_after.take_if(|_| !idle::applies_to(ctx, host));
        let Some(desired) = ctx.desired_state(host) else { return outlook };

        if let Some(cause) = desired.left_alone.as_ref().or(desired.drained.as_ref()) {
            let is_sent_off = desired.left_alone.is_none() && record.is_sent_off_after_drain();
            // The forecast for the reply to `spot up` is made before the wake has begun.
            let is_woken = desired.left_alone.is_none()
                && desired.wanted()
                && may_wake(ctx, host, &desired.reasons).is_ok();
            let is_on = is_on || is_woken;

            outlook.set_aside = (is_on && !is_sent_off).then(|| cause.sentence.clone());
            outlook.pauses.push(beginning(ctx)..Timestamp::MAX);
            outlook.pauses_against_demand.clone_from(&outlook.pauses);
            if !is_on {
                return outlook;
            }
        }

        let present = ctx
            .reasons(host)
            .iter()
            .filter_map(|reason| ForeseenStay::for_reason(ctx, host, reason));
        let booked = record.bookings.iter().map(|booking| ForeseenStay::booked(ctx, host, booking));

        outlook.add_pauses(ctx, host);
        let may_not_wake = record.failure(AttemptKind::Wake).is_some() || !settings.can_wake();
        let may_be_broken = state == HostState::Lost || (!record.member && may_not_wake);

        outlook.lead = ctx.lead(host);
        if outlook.terms.fixed_lead.is_none() {
            outlook.allow_for_starts(ctx, host);
            if has_unmeasured_hook(ctx.policy, host, &record.hooks) {
                outlook.lead_may_grow_by = outlook.terms.hooks_after_boot;
            }
        }

        HostOutlook {
            obstacle: obstacle(ctx, host),
            end_of_min_on: foreseen_end_of_min_on(ctx, host, settings, desired),
            is_postponed: ctx.ledger.uses.postponed.contains_key(host),
            has_running_backup: is_on
                && !settings.uninhibited.contains(&Inhibitor::Backups)
                && is_backup_running(ctx, host),
            waits_for_backups: waits_for_backups(ctx, host),
            stays: present
                .chain(booked)
                .chain(ForeseenStay::for_use(ctx, host))
                .chain(ForeseenStay::for_zfs_scan(ctx, host, settings).filter(|_| is_on))
                .collect(),
            may_be_broken,
            drain_time: if has_migrating_guests(ctx, host) {
                ASSUMED_DRAIN
            } else {
                Duration::ZERO
            },
            is_paused_by_signal: ctx.pausing_signal(host).is_some(),
            guest_schedules: guest_schedules(ctx, host),
            up_to_date: up_to_date(ctx, host),
            outdated: ctx.ledger.backups.wakes.outdated_on(host),
            repeats: repeated_jobs(ctx, host),
            users: users(ctx, host),
            shortest_sleep: shortest_sleep(record, settings)
                .max(sleep_before_backups(ctx, host, settings)),
            ..outlook
        }
    }

    /// Adds the pause that is in force, and the times off that are booked.
    fn add_pauses(&mut self, ctx: &PlanContext<'_>, host: &HostName) {
        let lasts = |pause: &ActivePause| pause.outlasts_wake() || !ctx.request_ends_shutdown(host);

        let (idle, by_people): (Vec<_>, Vec<_>) =
            pauses(ctx, host).into_iter().partition(|pause| pause.by == PausedBy::Idleness);
        self.idle_pause = idle.first().map(|pause| beginning(ctx)..pause.end());
        if let Some(pause) = by_people.into_iter().find(lasts) {
            self.pauses.push(beginning(ctx)..pause.end());
        }
        self.woken_for_backups_after = pauses(ctx, host)
            .iter()
            .map(|pause| match pause.by {
                PausedBy::Shutdown => pause.end(),
                PausedBy::Command(_) | PausedBy::Booking(_) | PausedBy::Idleness => {
                    pause.end().min(pause.since + WINDOW_COUNTS_AS_OPEN)
                }
            })
            .max();
        self.may_stay_on_in_pause = allows_staying_on(ctx, host);

        let later_demand = Wish::demand(Timestamp::MAX);
        if let Some(pause) = pause_against(ctx, host, later_demand).filter(lasts) {
            self.pauses_against_demand.push(beginning(ctx)..pause.end());
        }

        for booking in &ctx.ledger.host(host).off_bookings {
            self.pauses.push(booking.from..booking.until);
            self.pauses_against_demand.push(booking.from..booking.until);
        }
    }

    /// Works out the leads of later wakes. The present lead includes time for guests only while the
    /// host sleeps, and only for its next window. Later wakes must also allow for the startup
    /// delays of the guests that stop with the host.
    fn allow_for_starts(&mut self, ctx: &PlanContext<'_>, host: &HostName) {
        let seconds_for_incoming = ctx.incoming_guests(host).seconds;
        let record = ctx.ledger.host(host);
        // A wake that has begun keeps its whole lead until the window opens.
        let has_begun = record.expected.as_ref().is_some_and(|wake| ctx.now < wake.opens);
        let boot = match record.boot_seconds() {
            Some(measured) if has_begun => {
                Duration::from_secs(measured) + hook_time(ctx.policy, host, &record.hooks)
            }
            Some(_) | None => self.lead.saturating_sub(Duration::from_secs(seconds_for_incoming)),
        };

        for (policy, jobs) in ctx.policy.backups(host) {
            let starts = backup_needs::time_after_a_sleep(ctx, host, policy);
            self.backup_leads.insert(policy.to_owned(), boot + starts.saturating_sub(jobs.before));
        }

        if seconds_for_incoming == 0
            || ctx.next_opening(host).is_some_and(|window| window.for_backups)
        {
            let restarted = ctx.guests_on(host).filter(|guest| {
                let will_stop_with_host =
                    guest.record.runs().is_some() && guest.may_sleep_with_host();
                guest.record.should_run() || will_stop_with_host
            });
            let delay_seconds = restarted
                .filter_map(|guest| ctx.seen.guest_facts(guest.vmid)?.startup_seconds)
                .map(u64::from)
                .sum();
            self.lead = boot + Duration::from_secs(delay_seconds);
        }
    }

    /// Ends the pauses without a named end `at` that time, unless they end earlier.
    pub(super) fn end_plain_pauses(&mut self, at: Timestamp) {
        let plain =
            self.pauses.iter_mut().filter(|pause| !self.pauses_against_demand.contains(pause));
        for pause in plain.chain(&mut self.idle_pause) {
            pause.end = pause.end.min(at);
        }
    }

    pub(super) fn repeats(&self, job: &str) -> Option<&RepeatedJob> {
        self.repeats.iter().find(|repeated| repeated.job == job)
    }

    /// The times in which the windows of the host do not count.
    pub fn pauses_if(&self, assumption: Assumption) -> impl Iterator<Item = Range<Timestamp>> {
        self.kept_off_if(assumption).chain(self.idle_pause.clone())
    }

    /// Those of them in which it is not woken to replace a voter either.
    pub fn kept_off_if(&self, assumption: Assumption) -> impl Iterator<Item = Range<Timestamp>> {
        self.pauses.iter().cloned().chain(self.signal_pause_if(assumption))
    }

    pub fn pauses_against_demand_if(
        &self,
        assumption: Assumption,
    ) -> impl Iterator<Item = Range<Timestamp>> {
        self.pauses_against_demand.iter().cloned().chain(self.signal_pause_if(assumption))
    }

    fn signal_pause_if(&self, assumption: Assumption) -> Option<Range<Timestamp>> {
        (self.is_paused_by_signal && assumption.is_hindered)
            .then_some(Timestamp::MIN..Timestamp::MAX)
    }

    /// How long before its beginning a reason can make a difference.
    pub fn foresight(&self) -> Duration {
        self.shortest_gap_if(Ending::Late).max(self.lead).max(SHORTEST_VOTE_TURN)
    }

    /// The shortest time between two reasons in which the host goes off. If the second one comes
    /// close while guests are still migrating, the sleep is called off.
    pub fn shortest_gap_if(&self, ending: Ending) -> Duration {
        match ending {
            // The next boot and shutdown may be faster than those so far.
            Ending::Early => self.terms.min_off.max(SHORTEST_SLEEP),
            Ending::Late => self.shortest_sleep + self.drain_time,
        }
    }

    /// The times in which it may be on for a signal or for upkeep.
    pub fn possible_demand(&self) -> impl Iterator<Item = Range<Timestamp>> {
        self.stays
            .iter()
            .filter(|stay| stay.source == StaySource::Demand)
            .map(|stay| stay.from..stay.latest_end)
    }

    /// The times in which it may already be on when a window opens, so that its `min_on` ends
    /// earlier than after a wake for that window.
    pub fn possible_stays(&self) -> impl Iterator<Item = Range<Timestamp>> {
        let uses = self.stays.iter().filter(|stay| stay.kind == OnKind::InUse);
        self.possible_demand().chain(uses.map(|stay| stay.from..stay.latest_end))
    }

    /// By how much hooks and checks delay each power-off.
    pub fn overrun_if(&self, ending: Ending) -> Duration {
        match (ending, self.terms.overrun) {
            (Ending::Late, Some(overrun)) => overrun.at_most,
            (Ending::Late, None) | (Ending::Early, _) => Duration::ZERO,
        }
    }

    /// Whether the hours that `policy` has `at` that time may move once there are prices.
    pub fn awaits_prices(&self, policy: &str, at: Timestamp) -> bool {
        self.unpriced.iter().any(|(name, window)| name == policy && window.contains(&at))
    }

    pub fn never_returns_if(&self, assumption: Assumption) -> bool {
        self.may_be_broken && assumption.is_hindered
    }

    pub fn is_paused_at(&self, at: Timestamp, assumption: Assumption) -> bool {
        self.pauses_if(assumption).any(|pause| pause.contains(&at))
    }

    /// The end of the quiet hours that keep it from being woken in time for `at`, if any do.
    pub fn quiet_until(
        &self,
        policy: &Policy,
        host: &HostName,
        at: Timestamp,
    ) -> Option<Timestamp> {
        let hidden_lead = self.lead - shown_lead(self.lead);
        let quiet = policy.quiet_now(host, at).filter(|quiet| quiet.opens + hidden_lead <= at)?;
        Some(quiet.closes.unwrap_or(Timestamp::MAX))
    }
}

fn up_to_date(ctx: &PlanContext<'_>, host: &HostName) -> BTreeSet<String> {
    let jobs = ctx.ledger.backups.wakes.needs_of(host).into_iter().flat_map(BTreeMap::keys);
    jobs.filter(|job| !ctx.ledger.is_outdated_after_present_run(host, job, ctx.now))
        .cloned()
        .collect()
}

fn repeated_jobs(ctx: &PlanContext<'_>, host: &HostName) -> Vec<RepeatedJob> {
    let repeated = |job: &BackupJob| {
        let edges = ctx.graph.edges_of_job(job).iter();
        let servers: BTreeSet<_> = edges
            .filter(|edge| edge.from == *host && edge.is_certain && edge.joins_hosts())
            .filter(|edge| repeated_runs::wakes(ctx.policy, job, &edge.to))
            .map(|edge| edge.to.clone())
            .collect();
        let is_pending = repeated_runs::is_pending(ctx.ledger, job, host);
        (!servers.is_empty()).then(|| RepeatedJob { job: job.id.clone(), servers, is_pending })
    };
    ctx.ledger.backups.jobs.iter().filter(|job| job.repeats).filter_map(repeated).collect()
}

/// Whether guests may have to migrate before `host` sleeps.
fn has_migrating_guests(ctx: &PlanContext<'_>, host: &HostName) -> bool {
    let is_preferred = ctx
        .policy
        .guest_rules()
        .iter()
        .any(|rule| GuestTerms::of(rule).preferred_hosts.contains(host));
    is_preferred || !ctx.runs_no_guest(host)
}

/// Until when `min_on` keeps a host on that is on, or is woken now.
fn foreseen_end_of_min_on(
    ctx: &PlanContext<'_>,
    host: &HostName,
    settings: &HostSettings,
    desired: &DesiredState,
) -> Option<Timestamp> {
    let record = ctx.ledger.host(host);
    if record.member && !ctx.ledger.is_powering_off(host) {
        let afterwards = DesiredState { reasons: Vec::new(), ..desired.clone() };
        return end_of_min_on(ctx, host, settings, afterwards.commanded_off(record))
            .filter(|end| ctx.now < *end);
    }
    if !desired.wanted() || outage::affecting(ctx, host, None).is_some() {
        return None;
    }

    let woken = ctx.ledger.operation(&Move::Wake(host.clone())).map_or(ctx.now, |wake| wake.since);
    Some(ctx.now.max(woken + boot_time(record)) + settings.min_on)
}

fn obstacle(ctx: &PlanContext<'_>, host: &HostName) -> Option<(OnKind, String)> {
    if let Some(block) = machines::why_left_on(ctx, host) {
        return Some((OnKind::Blocked, block.sentence));
    }

    // The wake that brings an untested host up also counts as its test.
    let will_be_tested = !ctx.proven(host)
        && (!ctx.state(host).serves() || ctx.ledger.test_wakes.contains_key(host));
    let obstacle = match lasting_obstacle(ctx, host) {
        Some(present) if !will_be_tested => present,
        Some(_) | None => LastingObstacle::StuckGuest(stuck_after_its_start(ctx, host)?),
    };

    Some(match obstacle {
        LastingObstacle::UnreliableWake => {
            (OnKind::Blocked, wake_card::obstacle(ctx, host)?.sentence)
        }
        LastingObstacle::StayTag => (OnKind::Guests, "the tag of a guest keeps it on".into()),
        LastingObstacle::StuckGuest(guest) => {
            (OnKind::Guests, format!("guest {} can be neither migrated nor stopped", guest.vmid))
        }
        LastingObstacle::NeededGuest => {
            (OnKind::Guests, "one of its guests is needed on another host".into())
        }
    })
}

/// A `lead` as the forecast shows it. A short one lies within its tolerance, and is left out.
pub fn shown_lead(lead: Duration) -> Duration {
    if lead > SHOWN_LEAD { lead } else { Duration::ZERO }
}

/// The rules of the guests on `host` that have windows of their own, and may not be stopped in them.
fn guest_schedules(ctx: &PlanContext<'_>, host: &HostName) -> BTreeSet<usize> {
    if ctx.policy.guest_rules().iter().all(|rule| !GuestTerms::of(rule).has_windows) {
        return BTreeSet::new();
    }

    ctx.guests_on(host)
        .filter(|guest| guest.has_schedule() && !guest.may_sleep_with_host())
        .filter_map(|guest| Some(ctx.policy.rule_number(guest.rule?)))
        .collect()
}
